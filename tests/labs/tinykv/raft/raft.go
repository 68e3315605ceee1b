// Package raft is a small Raft with the interface of TinyKV's project 2.
package raft

import (
	"errors"

	pb "github.com/pingcap-incubator/tinykv/proto/pkg/eraftpb"
)

// None is the id of no peer.
const None uint64 = 0

type StateType uint64

const (
	StateFollower StateType = iota
	StateCandidate
	StateLeader
)

var ErrProposalDropped = errors.New("the peer does not lead")

type Config struct {
	ID            uint64
	peers         []uint64 // for tests; otherwise the storage names the peers
	ElectionTick  int
	HeartbeatTick int
	Storage       Storage
	Applied       uint64
}

// Progress is the leader's view of one peer's log.
type Progress struct{ Match, Next uint64 }

// Raft is one peer. It has no thread and no clock.
type Raft struct {
	id      uint64
	Term    uint64
	Vote    uint64
	RaftLog *RaftLog
	Prs     map[uint64]*Progress
	State   StateType
	Lead    uint64
	votes   map[uint64]bool
	msgs    []pb.Message

	heartbeatTimeout, heartbeatElapsed int
	electionTimeout, electionElapsed   int
	randomizedTimeout                  int
}

func newRaft(c *Config) *Raft {
	saved, members, err := c.Storage.InitialState()
	if err != nil {
		panic(err)
	}
	r := &Raft{
		id: c.ID, Term: saved.Term, Vote: saved.Vote,
		RaftLog: newLog(c.Storage), Prs: map[uint64]*Progress{},
		heartbeatTimeout: c.HeartbeatTick, electionTimeout: c.ElectionTick,
	}
	for _, id := range append(members.Nodes, c.peers...) {
		r.Prs[id] = &Progress{}
	}
	r.RaftLog.commitTo(saved.Commit)
	r.RaftLog.applied = max(r.RaftLog.applied, c.Applied)
	r.resetElectionTimer()
	return r
}

func (r *Raft) tick() {
	if r.State == StateLeader {
		if r.heartbeatElapsed++; r.heartbeatElapsed >= r.heartbeatTimeout {
			r.Step(pb.Message{MsgType: pb.MessageType_MsgBeat})
		}
	} else if r.electionElapsed++; r.electionElapsed >= r.randomizedTimeout {
		r.Step(pb.Message{MsgType: pb.MessageType_MsgHup})
	}
}

// Step handles one message, from a peer or from the application.
func (r *Raft) Step(m pb.Message) error {
	if m.Term > r.Term {
		r.becomeFollower(m.Term, None)
	}
	switch m.MsgType {
	case pb.MessageType_MsgHup:
		r.campaign()
	case pb.MessageType_MsgBeat:
		r.broadcastHeartbeat()
	case pb.MessageType_MsgPropose:
		return r.propose(m.Entries)
	case pb.MessageType_MsgRequestVote:
		r.handleRequestVote(m)
	case pb.MessageType_MsgRequestVoteResponse:
		r.handleVoteResponse(m)
	case pb.MessageType_MsgAppend:
		r.handleAppendEntries(m)
	case pb.MessageType_MsgAppendResponse:
		r.handleAppendResponse(m)
	case pb.MessageType_MsgHeartbeat:
		r.handleHeartbeat(m)
	case pb.MessageType_MsgHeartbeatResponse:
		r.handleHeartbeatResponse(m)
	case pb.MessageType_MsgSnapshot:
		r.handleSnapshot(m)
	}
	return nil
}

func (r *Raft) send(m pb.Message) {
	m.From, m.Term = r.id, r.Term
	r.msgs = append(r.msgs, m)
}

func (r *Raft) forOthers(do func(id uint64)) {
	for id := range r.Prs {
		if id != r.id {
			do(id)
		}
	}
}

func (r *Raft) isMajority(count int) bool { return count > len(r.Prs)/2 }
