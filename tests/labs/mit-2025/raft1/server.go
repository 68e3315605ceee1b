package raft

import (
	"slices"
	"sync"

	"6.5840/labrpc"
	"6.5840/raftapi"
	"6.5840/tester1"
)

// rfsrv is the tester's service on top of a Raft.
type rfsrv struct {
	raft raftapi.Raft

	mu      sync.Mutex
	applied []interface{}
}

func NewRfsrv(ends []*labrpc.ClientEnd, me int, persister *tester.Persister) []any {
	applyCh := make(chan ApplyMsg)
	rs := &rfsrv{raft: Make(ends, me, persister, applyCh)}
	go func() {
		for m := range applyCh {
			rs.mu.Lock()
			rs.applied = append(rs.applied, m.Command)
			rs.mu.Unlock()
		}
	}()
	return []any{rs.raft, rs}
}

func (rs *rfsrv) Propose(command int, leads *bool) { _, _, *leads = rs.raft.Start(command) }

func (rs *rfsrv) HasApplied(command int, has *bool) {
	rs.mu.Lock()
	defer rs.mu.Unlock()
	*has = slices.Contains(rs.applied, any(command))
}
