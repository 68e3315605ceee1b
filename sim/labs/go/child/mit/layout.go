//go:build go1.25

package main

// Reads the state and the log of the student's Raft. All goroutines rest, so no lock is needed.

import (
	"fmt"
	"reflect"

	"raftsim/protocol"
	recorder "raftsim/recorder"
)

const nobody = int64(-1)

var (
	voteField   = newField(recorder.Vote)
	roleField   = newField(recorder.Role)
	commitField = newField(recorder.Commit)
	logField    = newField(recorder.Log)

	entryTermField    = newField(recorder.EntryTerm)
	entryCommandField = newField(recorder.EntryCommand)
)

// logOf returns the log if its entries have commands, which locate needs to find their indexes.
func logOf(raft reflect.Value) reflect.Value {
	if log := logField.in(raft); log.IsValid() && entryCommandField.path(log.Type().Elem()) != nil {
		return log
	}
	return reflect.Value{}
}

// A layout says what the values in the student's fields mean.
type layout struct {
	follower any      // the role of a new peer
	hasVote  bool     // false also if "no vote" looks like a vote for peer 0
	shift    int64    // 1 if the Raft counts its entries from 0
	missing  []string // a note for each field that was not found
	// ownIndexes is true if the Raft hides entries from the service, so that their indexes differ.
	ownIndexes bool
	compacted  bool
}

// learnLayout looks at a peer that has just started with an empty disk.
func learnLayout(raft reflect.Value, peers int) *layout {
	l := &layout{follower: roleOf(raft)}
	l.hasVote = voteField.in(raft).IsValid() && voteOf(raft, peers) == nobody
	commit, hasCommit := number(commitField.in(raft))
	if commit == -1 {
		l.shift = 1
	}
	require := func(found bool, what, example string) {
		if !found {
			l.missing = append(l.missing, fmt.Sprintf("The %s is not shown, because Raft has no field like %s.", what, example))
		}
	}
	require(l.hasVote, "vote", "`votedFor int` that begins as -1")
	require(hasCommit, "commit index", "`commitIndex int`")
	require(logOf(raft).IsValid(), "log", "`log []Entry` with Term and Command")
	return l
}

func roleOf(raft reflect.Value) any {
	role := roleField.in(raft)
	if value, ok := number(role); ok {
		return value
	}
	// A flag such as isLeader always gives the same text, as it cannot show a candidate.
	return role.String()
}

func voteOf(raft reflect.Value, peers int) int64 {
	vote, ok := number(voteField.in(raft))
	if !ok || vote < 0 || vote >= int64(peers) {
		return nobody
	}
	return vote
}

func (l *layout) observe(p *peer, a *protocol.Answer) {
	raft := reflect.ValueOf(p.raft)
	state := protocol.Event{"term": max(p.term, 0), "role": "follower"}
	if p.leads {
		state["role"] = "leader"
	} else if roleOf(raft) != l.follower {
		state["role"] = "candidate"
	}
	if l.hasVote {
		state["vote"] = voteOf(raft, len(p.cluster.peers))
	}
	if commit, ok := number(commitField.in(raft)); ok {
		state["commit"] = max(commit+l.shift, 0)
	}
	if slice := logOf(raft); slice.IsValid() {
		// A Raft may shorten its log now and save the snapshot later.
		p.raiseSnapshot(findSnapshot(p.persister, raft))
		log := l.locate(readEntries(slice), p.snapshot, p.cluster.proposals)
		for i, entry := range log.Entries {
			log.Entries[i].Command = asProposed(entry.Command)
		}
		p.snapshot = log.Snapshot
		p.reporter.Log(a, log)
	}
	p.reporter.State(a, state)
}

func readEntries(slice reflect.Value) []protocol.Entry {
	entryType := slice.Type().Elem()
	termPath, commandPath := entryTermField.path(entryType), entryCommandField.path(entryType)
	entries := make([]protocol.Entry, slice.Len())
	for i := range entries {
		if entry := reflect.Indirect(slice.Index(i)); entry.IsValid() {
			// Behind a nil pointer the field is not valid, which reads as zero.
			term, _ := entry.FieldByIndexErr(termPath)
			command, _ := entry.FieldByIndexErr(commandPath)
			entries[i].Term, _ = number(term)
			entries[i].Command = commandText(command)
		}
	}
	// Some Rafts allocate their log in advance.
	for len(entries) > 0 && entries[len(entries)-1] == (protocol.Entry{}) {
		entries = entries[:len(entries)-1]
	}
	return entries
}

func commandText(command reflect.Value) string {
	if !command.IsValid() || command.IsNil() {
		return ""
	}
	if command.Elem().Kind() == reflect.String {
		return command.Elem().String()
	}
	return fmt.Sprint(reflect.Indirect(command.Elem()))
}

// isPlaceholder judges a log's first entry. A leader's empty entry has a later term than the snapshot.
// Some Rafts turn an old entry into the placeholder by overwriting its term.
func isPlaceholder(first protocol.Entry, snapshot protocol.Snapshot, proposed proposals) bool {
	id, found := proposed[first.Command]
	return first.Term <= snapshot.Term && (!found || id.index > 0 && id.term != first.Term)
}

// locate finds the indexes of the entries. It relies on no field, because students keep the offset
// of their log in many ways, with or without a placeholder in front.
func (l *layout) locate(entries []protocol.Entry, snapshot protocol.Snapshot, proposed proposals) protocol.Log {
	if len(entries) > 0 && isPlaceholder(entries[0], snapshot, proposed) {
		entries = entries[1:]
	}
	for position, entry := range entries {
		id := proposed[entry.Command]
		if id.index == 0 || id.term != entry.Term {
			continue
		}
		before := id.index - int64(position) - 1
		if !l.compacted {
			l.ownIndexes = l.ownIndexes || before != 0
			continue
		}
		if before > snapshot.Index {
			snapshot = protocol.Snapshot{Index: before}
		}
		entries = entries[min(int(snapshot.Index-before), len(entries)):]
		break
	}
	return protocol.Log{Snapshot: snapshot, Entries: entries}
}
