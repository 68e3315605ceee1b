// Package rsm runs the requests of a state machine in the order of Raft's log.
package rsm

import (
	"math/rand"
	"sync"
	"time"

	"6.5840/labgob"
	"6.5840/labrpc"
	"6.5840/raft1"
	"6.5840/tester1"
)

// patience is the time after which Submit gives up.
const patience = 600 * time.Millisecond

type StateMachine interface {
	DoOp(request any) any
	Snapshot() []byte
	Restore(snapshot []byte)
}

// An Op is a command of Raft. Its number tells it from an equal request.
type Op struct {
	Number  int64
	Request any
}

type RSM struct {
	Raft *raft.Raft

	mu      sync.Mutex
	waiting map[int64]chan any // by the number of the Op
}

func MakeRSM(servers []*labrpc.ClientEnd, me int, persister *tester.Persister, maxraftstate int, sm StateMachine) *RSM {
	labgob.Register(Op{})
	if snapshot := persister.ReadSnapshot(); len(snapshot) > 0 {
		sm.Restore(snapshot)
	}
	applyCh := make(chan raft.ApplyMsg)
	rsm := &RSM{Raft: raft.Make(servers, me, persister, applyCh).(*raft.Raft), waiting: map[int64]chan any{}}
	go func() {
		for message := range applyCh {
			if message.SnapshotValid {
				sm.Restore(message.Snapshot)
				continue
			}
			op := message.Command.(Op)
			rsm.answer(op.Number, sm.DoOp(op.Request))
			if maxraftstate >= 0 && persister.RaftStateSize() >= maxraftstate {
				rsm.Raft.Snapshot(message.CommandIndex, sm.Snapshot())
			}
		}
	}()
	return rsm
}

// Submit returns the result of the request, or nil if it may or may not have taken effect.
func (rsm *RSM) Submit(request any) any {
	op, done := Op{rand.Int63(), request}, make(chan any, 1)
	rsm.mu.Lock()
	rsm.waiting[op.Number] = done
	rsm.mu.Unlock()
	defer rsm.answer(op.Number, nil)
	if _, _, leads := rsm.Raft.Start(op); !leads {
		return nil
	}
	select {
	case result := <-done:
		return result
	case <-time.After(patience):
		return nil
	}
}

func (rsm *RSM) answer(number int64, result any) {
	rsm.mu.Lock()
	defer rsm.mu.Unlock()
	if done, ok := rsm.waiting[number]; ok {
		delete(rsm.waiting, number)
		done <- result
	}
}
