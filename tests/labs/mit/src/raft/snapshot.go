package raft

type InstallSnapshotArgs struct {
	Term              int
	LeaderId          int
	LastIncludedIndex int
	LastIncludedTerm  int
	Data              []byte
}

type InstallSnapshotReply struct {
	Term int
}

// Snapshot replaces the log up to an applied index by the service's state (section 7).
func (rf *Raft) Snapshot(index int, snapshot []byte) {
	rf.mu.Lock()
	defer rf.mu.Unlock()
	if index > rf.lastIncludedIndex {
		rf.compact(index, rf.entry(index).Term, snapshot)
	}
}

// InstallSnapshot takes the leader's snapshot, unless the peer has committed as much.
func (rf *Raft) InstallSnapshot(args *InstallSnapshotArgs, reply *InstallSnapshotReply) {
	rf.mu.Lock()
	defer rf.mu.Unlock()
	if rf.acceptLeader(args.Term) && args.LastIncludedIndex > rf.commitIndex {
		rf.compact(args.LastIncludedIndex, args.LastIncludedTerm, args.Data)
		rf.commitTo(args.LastIncludedIndex)
	}
	reply.Term = rf.currentTerm
}

func (rf *Raft) compact(index, term int, snapshot []byte) {
	log := []LogEntry{{Term: term}}
	if rf.hasEntry(index, term) {
		log = append(log, rf.log[index+1-rf.lastIncludedIndex:]...)
	}
	rf.log, rf.lastIncludedIndex, rf.snapshot = log, index, snapshot
	rf.persist()
}

func (rf *Raft) sendInstallSnapshot(peer int, args *InstallSnapshotArgs) {
	var reply InstallSnapshotReply
	if !rf.peers[peer].Call("Raft.InstallSnapshot", args, &reply) {
		return
	}
	rf.mu.Lock()
	defer rf.mu.Unlock()
	rf.observeTerm(reply.Term)
	if rf.role == Leader && rf.currentTerm == args.Term {
		rf.noteMatch(peer, args.LastIncludedIndex)
	}
}
