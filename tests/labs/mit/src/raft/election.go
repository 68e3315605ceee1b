package raft

import (
	"math/rand"
	"time"
)

type RequestVoteArgs struct {
	Term         int
	CandidateId  int
	LastLogIndex int
	LastLogTerm  int
}

type RequestVoteReply struct {
	Term        int
	VoteGranted bool
}

func (rf *Raft) resetElectionTimer() {
	rf.electionAt = time.Now().Add(electionTimeout + time.Duration(rand.Int63n(int64(electionTimeout))))
}

func (rf *Raft) startElection() {
	rf.currentTerm++
	rf.role, rf.votedFor = Candidate, rf.me
	rf.persist()
	rf.resetElectionTimer()
	rf.votes = map[int]bool{}
	rf.countVote(rf.me)
	args := RequestVoteArgs{rf.currentTerm, rf.me, rf.lastIndex(), rf.entry(rf.lastIndex()).Term}
	for peer := range rf.peers {
		if peer != rf.me {
			go rf.sendRequestVote(peer, &args)
		}
	}
}

func (rf *Raft) sendRequestVote(peer int, args *RequestVoteArgs) {
	var reply RequestVoteReply
	if !rf.peers[peer].Call("Raft.RequestVote", args, &reply) {
		return
	}
	rf.mu.Lock()
	defer rf.mu.Unlock()
	rf.observeTerm(reply.Term)
	if rf.role == Candidate && rf.currentTerm == args.Term && reply.VoteGranted {
		rf.countVote(peer)
	}
}

func (rf *Raft) countVote(voter int) {
	rf.votes[voter] = true
	if rf.isMajority(len(rf.votes)) {
		rf.becomeLeader()
	}
}

func (rf *Raft) becomeLeader() {
	rf.role = Leader
	rf.nextIndex = make([]int, len(rf.peers))
	rf.matchIndex = make([]int, len(rf.peers))
	for peer := range rf.peers {
		rf.nextIndex[peer] = rf.lastIndex() + 1
	}
	rf.broadcast()
}

// RequestVote answers a candidate (section 5.2).
func (rf *Raft) RequestVote(args *RequestVoteArgs, reply *RequestVoteReply) {
	rf.mu.Lock()
	defer rf.mu.Unlock()
	rf.observeTerm(args.Term)
	reply.Term = rf.currentTerm
	free := rf.votedFor == nobody || rf.votedFor == args.CandidateId
	if args.Term == rf.currentTerm && free && rf.isUpToDate(args) {
		rf.votedFor = args.CandidateId
		rf.persist()
		rf.resetElectionTimer()
		reply.VoteGranted = true
	}
}

// isUpToDate returns true if the candidate's log is at least as new as this peer's (section 5.4.1).
func (rf *Raft) isUpToDate(args *RequestVoteArgs) bool {
	if lastTerm := rf.entry(rf.lastIndex()).Term; args.LastLogTerm != lastTerm {
		return args.LastLogTerm > lastTerm
	}
	return args.LastLogIndex >= rf.lastIndex()
}
