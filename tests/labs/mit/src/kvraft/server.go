// Package kvraft is a small key-value service with the interface of MIT's 6.5840 until 2024.
package kvraft

import (
	"bytes"
	"sync"
	"time"

	"6.5840/labgob"
	"6.5840/labrpc"
	"6.5840/raft"
)

// patience is the time after which a handler tells its clerk to try another server.
const patience = 600 * time.Millisecond

// An Op is a request of a clerk, and a command of Raft.
type Op struct {
	Kind, Key, Value string
	Clerk            int64
	Number           int
}

type Reply struct {
	WrongLeader bool
	Value       string
}

// state is all that a snapshot holds.
type state struct {
	Values    map[string]string
	LastWrite map[int64]int // the number of each clerk's latest write
}

type applied struct {
	op    Op
	value string
}

type KVServer struct {
	mu           sync.Mutex
	rf           *raft.Raft
	persister    *raft.Persister
	maxraftstate int
	state        state
	waiting      map[int]chan applied // by the index of the entry
}

func StartKVServer(servers []*labrpc.ClientEnd, me int, persister *raft.Persister, maxraftstate int) *KVServer {
	labgob.Register(Op{})
	kv := &KVServer{persister: persister, maxraftstate: maxraftstate, waiting: map[int]chan applied{}}
	kv.restore(persister.ReadSnapshot())
	applyCh := make(chan raft.ApplyMsg)
	kv.rf = raft.Make(servers, me, persister, applyCh)
	go kv.applier(applyCh)
	return kv
}

func (kv *KVServer) Kill() { kv.rf.Kill() }

// Do handles all requests.
func (kv *KVServer) Do(op *Op, reply *Reply) {
	done := make(chan applied, 1)
	kv.mu.Lock()
	index, _, leads := kv.rf.Start(*op)
	if leads {
		kv.waiting[index] = done
	}
	kv.mu.Unlock()
	if !leads {
		reply.WrongLeader = true
		return
	}
	select {
	case result := <-done:
		reply.WrongLeader = result.op != *op
		reply.Value = result.value
	case <-time.After(patience):
		reply.WrongLeader = true
	}
}

func (kv *KVServer) applier(applyCh chan raft.ApplyMsg) {
	for message := range applyCh {
		kv.mu.Lock()
		if message.SnapshotValid {
			kv.restore(message.Snapshot)
		} else {
			kv.apply(message.CommandIndex, message.Command.(Op))
		}
		kv.mu.Unlock()
	}
}

func (kv *KVServer) apply(index int, op Op) {
	if op.Kind != "Get" && op.Number > kv.state.LastWrite[op.Clerk] {
		kv.state.LastWrite[op.Clerk] = op.Number
		if op.Kind == "Put" {
			delete(kv.state.Values, op.Key)
		}
		kv.state.Values[op.Key] += op.Value
	}
	if done, ok := kv.waiting[index]; ok {
		delete(kv.waiting, index)
		done <- applied{op, kv.state.Values[op.Key]}
	}
	if kv.maxraftstate >= 0 && kv.persister.RaftStateSize() >= kv.maxraftstate {
		var snapshot bytes.Buffer
		if err := labgob.NewEncoder(&snapshot).Encode(kv.state); err != nil {
			panic(err)
		}
		kv.rf.Snapshot(index, snapshot.Bytes())
	}
}

func (kv *KVServer) restore(snapshot []byte) {
	kv.state = state{map[string]string{}, map[int64]int{}}
	if len(snapshot) > 0 {
		if err := labgob.NewDecoder(bytes.NewReader(snapshot)).Decode(&kv.state); err != nil {
			panic(err)
		}
	}
}
