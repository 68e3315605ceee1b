// Package kvraft is a small key-value service with versions, in the shape of MIT's 6.5840 since 2025.
package kvraft

import (
	"encoding/json"

	"6.5840/kvraft1/rsm"
	"6.5840/kvsrv1/rpc"
	"6.5840/labgob"
	"6.5840/labrpc"
	"6.5840/tester1"
)

type KVServer struct {
	rsm    *rsm.RSM
	values map[string]rpc.Reply // only the state machine's goroutine uses them
}

func StartKVServer(servers []*labrpc.ClientEnd, _ tester.Tgid, me int, persister *tester.Persister, maxraftstate int) []any {
	labgob.Register(rpc.GetArgs{})
	labgob.Register(rpc.PutArgs{})
	kv := &KVServer{values: map[string]rpc.Reply{}}
	kv.rsm = rsm.MakeRSM(servers, me, persister, maxraftstate, kv)
	return []any{kv, kv.rsm.Raft}
}

func (kv *KVServer) Get(args *rpc.GetArgs, reply *rpc.Reply) { *reply = kv.submit(*args) }

func (kv *KVServer) Put(args *rpc.PutArgs, reply *rpc.Reply) { *reply = kv.submit(*args) }

func (kv *KVServer) submit(request any) rpc.Reply {
	if reply, ok := kv.rsm.Submit(request).(rpc.Reply); ok {
		return reply
	}
	return rpc.Reply{Err: rpc.ErrWrongLeader}
}

func (kv *KVServer) DoOp(request any) any {
	put, isPut := request.(rpc.PutArgs)
	if !isPut {
		if stored, ok := kv.values[request.(rpc.GetArgs).Key]; ok {
			return stored
		}
		return rpc.Reply{Err: rpc.ErrNoKey}
	}
	switch stored, ok := kv.values[put.Key]; {
	case !ok && put.Version != 0:
		return rpc.Reply{Err: rpc.ErrNoKey}
	case stored.Version != put.Version:
		return rpc.Reply{Err: rpc.ErrVersion}
	}
	kv.values[put.Key] = rpc.Reply{Value: put.Value, Version: put.Version + 1, Err: rpc.OK}
	return rpc.Reply{Err: rpc.OK}
}

func (kv *KVServer) Snapshot() []byte {
	snapshot, err := json.Marshal(kv.values)
	if err != nil {
		panic(err)
	}
	return snapshot
}

func (kv *KVServer) Restore(snapshot []byte) {
	clear(kv.values)
	if err := json.Unmarshal(snapshot, &kv.values); err != nil {
		panic(err)
	}
}
