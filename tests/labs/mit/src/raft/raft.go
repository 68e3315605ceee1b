// Package raft is a small Raft with the interface of MIT's 6.5840, lab 3.
package raft

import (
	"bytes"
	"sync"
	"sync/atomic"
	"time"

	"6.5840/labgob"
	"6.5840/labrpc"
)

const (
	tickInterval      = 10 * time.Millisecond
	heartbeatInterval = 100 * time.Millisecond
	electionTimeout   = 300 * time.Millisecond // each wait is between this and twice this
	nobody            = -1
)

type Role int

const (
	Follower Role = iota
	Candidate
	Leader
)

// An ApplyMsg gives the service a committed command or a snapshot.
type ApplyMsg struct {
	CommandValid bool
	Command      interface{}
	CommandIndex int

	SnapshotValid bool
	Snapshot      []byte
	SnapshotTerm  int
	SnapshotIndex int
}

type LogEntry struct {
	Term    int
	Command interface{}
}

// Raft is one peer.
type Raft struct {
	mu        sync.Mutex
	peers     []*labrpc.ClientEnd
	persister *Persister
	me        int
	dead      int32
	applyCh   chan ApplyMsg
	applyCond *sync.Cond

	currentTerm       int
	votedFor          int
	log               []LogEntry // log[0] has the term of the snapshot's last entry
	lastIncludedIndex int
	snapshot          []byte

	role        Role
	commitIndex int
	lastApplied int
	electionAt  time.Time
	heartbeatAt time.Time
	votes       map[int]bool
	nextIndex   []int
	matchIndex  []int
}

// Make starts a peer with the state that the persister holds.
func Make(peers []*labrpc.ClientEnd, me int, persister *Persister, applyCh chan ApplyMsg) *Raft {
	rf := &Raft{peers: peers, persister: persister, me: me, applyCh: applyCh}
	rf.applyCond = sync.NewCond(&rf.mu)
	rf.votedFor = nobody
	rf.log = []LogEntry{{}}
	rf.readPersist(persister.ReadRaftState())
	rf.snapshot = persister.ReadSnapshot()
	rf.commitIndex, rf.lastApplied = rf.lastIncludedIndex, rf.lastIncludedIndex
	rf.resetElectionTimer()
	go rf.ticker()
	go rf.applier()
	return rf
}

// GetState returns the term, and true if the peer leads it.
func (rf *Raft) GetState() (int, bool) {
	rf.mu.Lock()
	defer rf.mu.Unlock()
	return rf.currentTerm, rf.role == Leader
}

// Start appends a command if the peer leads, and returns the entry's index and term.
func (rf *Raft) Start(command interface{}) (int, int, bool) {
	rf.mu.Lock()
	defer rf.mu.Unlock()
	if rf.role != Leader {
		return -1, rf.currentTerm, false
	}
	rf.log = append(rf.log, LogEntry{rf.currentTerm, command})
	rf.persist()
	rf.advanceCommit()
	rf.broadcast()
	return rf.lastIndex(), rf.currentTerm, true
}

// Kill ends the peer's goroutines.
func (rf *Raft) Kill() {
	atomic.StoreInt32(&rf.dead, 1)
	rf.mu.Lock()
	defer rf.mu.Unlock()
	rf.applyCond.Signal()
}

func (rf *Raft) killed() bool { return atomic.LoadInt32(&rf.dead) == 1 }

func (rf *Raft) lastIndex() int { return rf.lastIncludedIndex + len(rf.log) - 1 }

func (rf *Raft) entry(index int) LogEntry { return rf.log[index-rf.lastIncludedIndex] }

func (rf *Raft) isMajority(count int) bool { return count > len(rf.peers)/2 }

// observeTerm makes the peer a follower if the term is newer than its own.
func (rf *Raft) observeTerm(term int) {
	if term > rf.currentTerm {
		rf.currentTerm, rf.votedFor, rf.role = term, nobody, Follower
		rf.persist()
	}
}

type savedState struct {
	Term, VotedFor, LastIncludedIndex int
	Log                               []LogEntry
}

func (rf *Raft) persist() {
	var buffer bytes.Buffer
	state := savedState{rf.currentTerm, rf.votedFor, rf.lastIncludedIndex, rf.log}
	if err := labgob.NewEncoder(&buffer).Encode(state); err != nil {
		panic(err)
	}
	rf.persister.Save(buffer.Bytes(), rf.snapshot)
}

func (rf *Raft) readPersist(data []byte) {
	if len(data) == 0 {
		return
	}
	var state savedState
	if err := labgob.NewDecoder(bytes.NewReader(data)).Decode(&state); err != nil {
		panic(err)
	}
	rf.currentTerm, rf.votedFor = state.Term, state.VotedFor
	rf.lastIncludedIndex, rf.log = state.LastIncludedIndex, state.Log
}

func (rf *Raft) ticker() {
	for !rf.killed() {
		rf.tick()
		time.Sleep(tickInterval)
	}
}

func (rf *Raft) tick() {
	rf.mu.Lock()
	defer rf.mu.Unlock()
	switch now := time.Now(); {
	case rf.role == Leader && !now.Before(rf.heartbeatAt):
		rf.broadcast()
	case rf.role != Leader && !now.Before(rf.electionAt):
		rf.startElection()
	}
}

// applier sends without the lock, because the service may call Snapshot before it reads on.
func (rf *Raft) applier() {
	for message, ok := rf.nextToApply(); ok; message, ok = rf.nextToApply() {
		rf.applyCh <- message
	}
}

// nextToApply waits for a committed entry or a snapshot. It returns false after Kill.
func (rf *Raft) nextToApply() (ApplyMsg, bool) {
	rf.mu.Lock()
	defer rf.mu.Unlock()
	for !rf.killed() && rf.lastApplied >= min(rf.commitIndex, rf.lastIndex()) {
		rf.applyCond.Wait()
	}
	if rf.killed() {
		return ApplyMsg{}, false
	}
	if index := rf.lastIncludedIndex; rf.lastApplied < index {
		rf.lastApplied = index
		return ApplyMsg{SnapshotValid: true, Snapshot: rf.snapshot, SnapshotTerm: rf.log[0].Term, SnapshotIndex: index}, true
	}
	rf.lastApplied++
	return ApplyMsg{CommandValid: true, Command: rf.entry(rf.lastApplied).Command, CommandIndex: rf.lastApplied}, true
}
