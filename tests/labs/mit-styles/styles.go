package raft

// The log of the Raft in ../mit, in each style that sim/tests/peers/variants.rs draws. The variable
// STYLE has words such as `head=term`, so that one build serves many variants.

import (
	"os"
	"slices"
	"strings"
)

var style = strings.Fields(os.Getenv("STYLE"))

func is(choice string) bool { return slices.Contains(style, choice) }

func oneIf(condition bool) int {
	if condition {
		return 1
	}
	return 0
}

func newEntry(index, term int, command interface{}) LogEntry {
	return LogEntry{Term: term, Command: command}
}

// covered returns the index of the snapshot's last entry.
func (rf *Raft) covered() int { return rf.logOffset - oneIf(is("offset=next")) }

// heads returns what precedes the first entry in the slice. last is the snapshot's last entry.
func (rf *Raft) heads(last LogEntry) []LogEntry {
	switch isWhole := rf.covered() == 0; {
	case isWhole && is("dummy=none"), !isWhole && is("head=none"):
		return nil
	case isWhole && is("dummy=command"):
		return []LogEntry{newEntry(0, 0, "dummy")}
	case isWhole, is("head=blank"):
		return []LogEntry{{}}
	case is("head=term"):
		last.Command = nil
	}
	return []LogEntry{last}
}

func (rf *Raft) slot(index int) int { return index - rf.covered() - 1 + len(rf.heads(LogEntry{})) }

func (rf *Raft) lastIndex() int {
	switch {
	case is("end=slice"):
		return len(rf.log) - 1 - rf.slot(0)
	case is("end=length"):
		return rf.logEnd - 1 - rf.slot(0)
	}
	return rf.logEnd
}

func (rf *Raft) entry(index int) LogEntry {
	if index == rf.covered() {
		return LogEntry{Term: rf.lastIncludedTerm}
	}
	return rf.log[rf.slot(index)]
}

func (rf *Raft) after(index int) []LogEntry {
	return slices.Clone(rf.log[rf.slot(index+1):rf.slot(rf.lastIndex()+1)])
}

// write replaces the log from this index on.
func (rf *Raft) write(first int, entries ...LogEntry) {
	if is("end=slice") || is("end=cached") {
		rf.log = rf.log[:rf.slot(first)]
	}
	copied := copy(rf.log[rf.slot(first):], entries)
	rf.log = append(rf.log, entries[copied:]...)
	last := first + len(entries) - 1
	if is("end=length") {
		rf.logEnd = rf.slot(last) + 1
	} else if !is("end=slice") {
		rf.logEnd = last
	}
	rf.keep("highest", max(rf.extra, last))
	rf.keep("appended", rf.extra+len(entries))
	rf.keep("verified", last)
	rf.keep("received", last)
}

// restart makes a log of the entries behind a snapshot.
func (rf *Raft) restart(index int, last LogEntry, entries []LogEntry) {
	rf.logOffset, rf.lastIncludedTerm = index+oneIf(is("offset=next")), last.Term
	if rf.log = rf.heads(last); is("spare=blank") {
		rf.log = append(rf.log, make([]LogEntry, 16)...)
	}
	rf.write(index+1, entries...)
}

func (rf *Raft) compact(index, term int, snapshot []byte) {
	last, tail := newEntry(index, term, "dummy"), []LogEntry(nil)
	if rf.hasEntry(index, term) || is("mistake=tail-kept") && index < rf.lastIndex() {
		last.Command, tail = rf.entry(index).Command, rf.after(index)
	}
	rf.keep("snapshots", rf.extra+1)
	rf.keep("dropped", index-rf.covered())
	rf.restart(index, last, tail)
	rf.snapshot = snapshot
	rf.persist()
}

// keep sets a number that the Raft does not need, and that resembles an offset or an end.
func (rf *Raft) keep(meaning string, value int) {
	if is("extra=" + meaning) {
		rf.extra = value
	}
}

func (rf *Raft) storeEntries(first int, entries []LogEntry) {
	rf.keep("verified", max(rf.extra, first+len(entries)-1))
	rf.keep("received", first+len(entries)-1)
	for len(entries) > 0 && rf.hasEntry(first, entries[0].Term) && !is("mistake=stale-truncate") {
		first, entries = first+1, entries[1:]
	}
	if len(entries) > 0 {
		if rf.write(first, entries...); !is("mistake=log-not-saved") {
			rf.persist()
		}
	}
}

func (rf *Raft) afterMismatch(index int) {
	if is("mismatch=truncates") && rf.covered() < index && index <= rf.lastIndex() {
		rf.write(index)
		rf.persist()
	}
}

// markHeartbeat spares a follower that has the whole log the comparison.
func (rf *Raft) markHeartbeat(peer int, args *AppendEntriesArgs) {
	if !is("heartbeat=plain") && len(args.Entries) == 0 && rf.matchIndex[peer] == rf.lastIndex() {
		args.IsHeartbeat, args.PrevLogTerm = true, 0
		if !is("heartbeat=no-term") {
			args.PrevLogIndex = -oneIf(is("heartbeat=negative"))
		}
	}
}

// replyTerm leaves out a term that tells the caller nothing new.
func (rf *Raft) replyTerm(asked int) int {
	return rf.currentTerm * oneIf(is("reply=full") || asked < rf.currentTerm)
}
