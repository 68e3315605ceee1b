package raft

import (
	"slices"
	"sync"
)

// A Persister is the disk of one peer.
type Persister struct {
	mu        sync.Mutex
	raftstate []byte
	snapshot  []byte
}

func MakePersister() *Persister { return new(Persister) }

// Copy returns a disk to which the peer's earlier life cannot write.
func (ps *Persister) Copy() *Persister {
	state, snapshot := ps.read()
	return &Persister{raftstate: state, snapshot: snapshot}
}

// Save writes both parts atomically.
func (ps *Persister) Save(raftstate []byte, snapshot []byte) {
	ps.mu.Lock()
	defer ps.mu.Unlock()
	ps.raftstate, ps.snapshot = slices.Clone(raftstate), slices.Clone(snapshot)
}

func (ps *Persister) ReadRaftState() []byte {
	state, _ := ps.read()
	return state
}

func (ps *Persister) ReadSnapshot() []byte {
	_, snapshot := ps.read()
	return snapshot
}

func (ps *Persister) read() (state, snapshot []byte) {
	ps.mu.Lock()
	defer ps.mu.Unlock()
	return slices.Clone(ps.raftstate), slices.Clone(ps.snapshot)
}

func (ps *Persister) RaftStateSize() int { return len(ps.ReadRaftState()) }
