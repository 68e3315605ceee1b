package raft

import pb "github.com/pingcap-incubator/tinykv/proto/pkg/eraftpb"

// Ready is the application's work: first save, then send and apply, then call Advance.
type Ready struct {
	pb.HardState     // empty if it has not changed
	Entries          []pb.Entry
	Snapshot         pb.Snapshot
	CommittedEntries []pb.Entry
	Messages         []pb.Message
}

// RawNode is the application's handle on a Raft.
type RawNode struct {
	Raft  *Raft
	saved pb.HardState
}

func NewRawNode(config *Config) (*RawNode, error) {
	rn := &RawNode{Raft: newRaft(config)}
	rn.saved = rn.hardState()
	return rn, nil
}

func (rn *RawNode) Tick() { rn.Raft.tick() }

func (rn *RawNode) Step(m pb.Message) error { return rn.Raft.Step(m) }

func (rn *RawNode) Campaign() error { return rn.Step(pb.Message{MsgType: pb.MessageType_MsgHup}) }

func (rn *RawNode) Propose(data []byte) error {
	return rn.Step(pb.Message{MsgType: pb.MessageType_MsgPropose, Entries: []*pb.Entry{{Data: data}}})
}

func (rn *RawNode) hardState() pb.HardState {
	return pb.HardState{Term: rn.Raft.Term, Vote: rn.Raft.Vote, Commit: rn.Raft.RaftLog.committed}
}

func (rn *RawNode) HasReady() bool {
	l := rn.Raft.RaftLog
	work := len(rn.Raft.msgs) + len(l.unstableEntries()) + len(l.nextEnts())
	return work > 0 || l.pendingSnapshot != nil || rn.hardState() != rn.saved
}

func (rn *RawNode) Ready() Ready {
	l := rn.Raft.RaftLog
	rd := Ready{Entries: l.unstableEntries(), CommittedEntries: l.nextEnts(), Messages: rn.Raft.msgs}
	if state := rn.hardState(); state != rn.saved {
		rd.HardState = state
	}
	if l.pendingSnapshot != nil {
		rd.Snapshot = *l.pendingSnapshot
	}
	return rd
}

func (rn *RawNode) Advance(rd Ready) {
	l := rn.Raft.RaftLog
	if !IsEmptyHardState(rd.HardState) {
		rn.saved = rd.HardState
	}
	l.stabled += uint64(len(rd.Entries))
	l.applied += uint64(len(rd.CommittedEntries))
	l.pendingSnapshot = nil
	rn.Raft.msgs = nil
	l.maybeCompact()
}
