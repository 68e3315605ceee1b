package raft

import (
	"slices"
	"time"
)

type AppendEntriesArgs struct {
	Term         int
	LeaderId     int
	PrevLogIndex int
	PrevLogTerm  int
	Entries      []LogEntry
	LeaderCommit int
}

type AppendEntriesReply struct {
	Term          int
	Success       bool
	ConflictIndex int // after a refusal, the index from which the leader tries again
}

func (rf *Raft) broadcast() {
	rf.heartbeatAt = time.Now().Add(heartbeatInterval)
	// A leader that steps down must not campaign at once.
	rf.resetElectionTimer()
	for peer := range rf.peers {
		if peer != rf.me {
			rf.replicate(peer)
		}
	}
}

// replicate sends a peer the entries that it lacks, or the snapshot if they are gone.
func (rf *Raft) replicate(peer int) {
	prev := rf.nextIndex[peer] - 1
	if prev < rf.lastIncludedIndex {
		args := InstallSnapshotArgs{rf.currentTerm, rf.me, rf.lastIncludedIndex, rf.log[0].Term, rf.snapshot}
		go rf.sendInstallSnapshot(peer, &args)
		return
	}
	entries := slices.Clone(rf.log[prev+1-rf.lastIncludedIndex:])
	args := AppendEntriesArgs{rf.currentTerm, rf.me, prev, rf.entry(prev).Term, entries, rf.commitIndex}
	go rf.sendAppendEntries(peer, &args)
}

func (rf *Raft) sendAppendEntries(peer int, args *AppendEntriesArgs) {
	var reply AppendEntriesReply
	if !rf.peers[peer].Call("Raft.AppendEntries", args, &reply) {
		return
	}
	rf.mu.Lock()
	defer rf.mu.Unlock()
	rf.observeTerm(reply.Term)
	if rf.role != Leader || rf.currentTerm != args.Term {
		return
	}
	if reply.Success {
		rf.noteMatch(peer, args.PrevLogIndex+len(args.Entries))
	} else if rf.nextIndex[peer] == args.PrevLogIndex+1 {
		rf.nextIndex[peer] = min(reply.ConflictIndex, rf.lastIndex()+1)
		rf.replicate(peer)
	}
}

func (rf *Raft) noteMatch(peer, index int) {
	rf.matchIndex[peer] = max(rf.matchIndex[peer], index)
	rf.nextIndex[peer] = rf.matchIndex[peer] + 1
	rf.advanceCommit()
}

func (rf *Raft) advanceCommit() {
	rf.matchIndex[rf.me] = rf.lastIndex()
	for index := rf.lastIndex(); index > rf.commitIndex; index-- {
		copies := 0
		for _, match := range rf.matchIndex {
			if match >= index {
				copies++
			}
		}
		if rf.isMajority(copies) && rf.entry(index).Term == rf.currentTerm {
			rf.commitTo(index)
		}
	}
}

func (rf *Raft) commitTo(index int) {
	rf.commitIndex = max(rf.commitIndex, index)
	rf.applyCond.Signal()
}

// acceptLeader follows the leader of a term. It returns false if that term is over.
func (rf *Raft) acceptLeader(term int) bool {
	rf.observeTerm(term)
	if term < rf.currentTerm {
		return false
	}
	rf.role = Follower
	rf.resetElectionTimer()
	return true
}

// AppendEntries answers a leader (section 5.3).
func (rf *Raft) AppendEntries(args *AppendEntriesArgs, reply *AppendEntriesReply) {
	rf.mu.Lock()
	defer rf.mu.Unlock()
	accepted := rf.acceptLeader(args.Term)
	reply.Term = rf.currentTerm
	if !accepted {
		return
	}
	if !rf.hasEntry(args.PrevLogIndex, args.PrevLogTerm) {
		reply.ConflictIndex = rf.conflictIndex(args.PrevLogIndex)
		return
	}
	rf.storeEntries(args.PrevLogIndex+1, args.Entries)
	rf.commitTo(min(args.LeaderCommit, args.PrevLogIndex+len(args.Entries)))
	reply.Success = true
}

func (rf *Raft) hasEntry(index, term int) bool {
	return index >= rf.lastIncludedIndex && index <= rf.lastIndex() && rf.entry(index).Term == term
}

// conflictIndex lets the leader skip a whole term for each refusal.
func (rf *Raft) conflictIndex(index int) int {
	if index < rf.lastIncludedIndex || index > rf.lastIndex() {
		return rf.lastIndex() + 1
	}
	for index > rf.lastIncludedIndex+1 && rf.entry(index-1).Term == rf.entry(index).Term {
		index--
	}
	return index
}

func (rf *Raft) storeEntries(first int, entries []LogEntry) {
	for len(entries) > 0 && rf.hasEntry(first, entries[0].Term) {
		first, entries = first+1, entries[1:]
	}
	if len(entries) > 0 {
		rf.log = append(rf.log[:first-rf.lastIncludedIndex], entries...)
		rf.persist()
	}
}
