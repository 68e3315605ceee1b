package raft

import (
	"math/rand"

	pb "github.com/pingcap-incubator/tinykv/proto/pkg/eraftpb"
)

func (r *Raft) resetElectionTimer() {
	r.electionElapsed = 0
	r.randomizedTimeout = r.electionTimeout + rand.Intn(r.electionTimeout)
}

func (r *Raft) becomeFollower(term uint64, lead uint64) {
	if term > r.Term {
		r.Term, r.Vote = term, None
	}
	r.State, r.Lead = StateFollower, lead
}

func (r *Raft) becomeCandidate() {
	r.Term++
	r.State, r.Vote, r.Lead = StateCandidate, r.id, None
	r.votes = map[uint64]bool{}
	r.resetElectionTimer()
}

func (r *Raft) becomeLeader() {
	r.State, r.Lead = StateLeader, r.id
	r.heartbeatElapsed, r.electionElapsed = 0, 0
	for id := range r.Prs {
		r.Prs[id] = &Progress{Next: r.RaftLog.LastIndex() + 1}
	}
	// The empty entry commits older ones without waiting for a client.
	r.propose([]*pb.Entry{{}})
}

func (r *Raft) campaign() {
	if r.State == StateLeader {
		return
	}
	r.becomeCandidate()
	index, term := r.RaftLog.LastIndex(), r.RaftLog.lastTerm()
	r.forOthers(func(id uint64) {
		r.send(pb.Message{MsgType: pb.MessageType_MsgRequestVote, To: id, Index: index, LogTerm: term})
	})
	r.countVote(r.id)
}

func (r *Raft) handleRequestVote(m pb.Message) {
	free := r.Vote == None || r.Vote == m.From
	grant := m.Term == r.Term && free && r.isUpToDate(m)
	if grant {
		r.Vote = m.From
		r.resetElectionTimer()
	}
	r.send(pb.Message{MsgType: pb.MessageType_MsgRequestVoteResponse, To: m.From, Reject: !grant})
}

// isUpToDate returns true if the candidate's log is at least as new as this peer's (section 5.4.1).
func (r *Raft) isUpToDate(m pb.Message) bool {
	if lastTerm := r.RaftLog.lastTerm(); m.LogTerm != lastTerm {
		return m.LogTerm > lastTerm
	}
	return m.Index >= r.RaftLog.LastIndex()
}

func (r *Raft) handleVoteResponse(m pb.Message) {
	if r.State == StateCandidate && m.Term == r.Term && !m.Reject {
		r.countVote(m.From)
	}
}

func (r *Raft) countVote(voter uint64) {
	r.votes[voter] = true
	if r.isMajority(len(r.votes)) {
		r.becomeLeader()
	}
}
