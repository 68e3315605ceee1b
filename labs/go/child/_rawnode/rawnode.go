package raft

// Part 2AC for a student who has not written it yet. The overlay adds this file to package raft.
// It needs only the skeleton's names. The child skips a Ready that brings nothing new.

import pb "github.com/pingcap-incubator/tinykv/proto/pkg/eraftpb"

// No test of 2AA needs the log, so until 2AB it may be nil, and its methods may panic. The builder
// sets this value.
const raftSimReplicates = true

func NewRawNode(config *Config) (*RawNode, error) { return &RawNode{Raft: newRaft(config)}, nil }

func (rn *RawNode) HasReady() bool { return true }

func (rn *RawNode) Ready() Ready {
	r := rn.Raft
	ready := Ready{HardState: pb.HardState{Term: r.Term, Vote: r.Vote}, Messages: r.msgs}
	if raftSimReplicates && r.RaftLog != nil {
		ready.HardState.Commit = r.RaftLog.committed
		ready.Entries, ready.CommittedEntries = r.RaftLog.unstableEntries(), r.RaftLog.nextEnts()
	}
	return ready
}

func (rn *RawNode) Advance(ready Ready) {
	rn.Raft.msgs = nil
	for _, entry := range ready.Entries {
		rn.Raft.RaftLog.stabled = entry.Index
	}
	for _, entry := range ready.CommittedEntries {
		rn.Raft.RaftLog.applied = entry.Index
	}
}
