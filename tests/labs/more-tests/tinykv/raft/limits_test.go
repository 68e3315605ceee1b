package raft

import "testing"

// The course demands this of every Raft, although one with fixed timeouts usually elects a leader.
func TestElectionTimeoutRandomized2AA(t *testing.T) {
	peer, timeouts := newRaft(newTestConfig(1, NewMemoryStorage())), map[int]bool{}
	for round := 0; round < 50; round++ {
		peer.becomeFollower(peer.Term+1, 2)
		ticks := 0
		for ; peer.State == StateFollower && ticks < 100; ticks++ {
			peer.tick()
		}
		timeouts[ticks] = true
	}
	if len(timeouts) < 2 {
		t.Errorf("got the timeouts %v, want several", timeouts)
	}
}
