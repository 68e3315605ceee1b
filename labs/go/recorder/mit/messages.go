// Describes requests and replies.

package raft

import (
	"bytes"
	"encoding/gob"
	"fmt"
	"reflect"
	"regexp"
	"strings"
)

// recFields are the fields of an entry, a request or a reply.
type recFields struct {
	entryTerm, entryIndex, command                      recField
	term, index, logTerm, entries, commit, preVote, yes recField
	numbers, indexes                                    []recField // those that may be an index, and those that are named so
	hasBytes                                            bool
}

var recFieldsByType = map[reflect.Type]*recFields{} // under recGuard

func recFieldsOf(t reflect.Type) *recFields {
	if recFieldsByType[t] == nil {
		recFieldsByType[t] = &recFields{
			entryTerm:  recEntryTermNames.find(t),
			entryIndex: recEntryIndexNames.find(t),
			command:    recEntryCommandNames.find(t),
			term:       recMessageTermNames.find(t),
			index:      recMessageIndexNames.find(t),
			logTerm:    recMessageLogTermNames.find(t),
			entries:    recMessageEntriesNames.find(t),
			commit:     recMessageCommitNames.find(t),
			preVote:    recMessagePreVoteNames.find(t),
			yes:        recMessageYesNames.find(t),
		}
		recFieldsByType[t].listNumbers(t)
	}
	return recFieldsByType[t]
}

var (
	recNoIndex = regexp.MustCompile(`term|commit|appl|^leader(id)?$`)
	recAnIndex = regexp.MustCompile(`index|idx`)
)

func (f *recFields) listNumbers(t reflect.Type) {
	for _, field := range recFieldsIn(reflect.New(recPointee(t))) {
		f.hasBytes = f.hasBytes || field.of == reflect.TypeOf([]byte{})
		if recIsNumber(field.of) && !recNoIndex.MatchString(field.name) {
			if f.numbers = append(f.numbers, field.path); recAnIndex.MatchString(field.name) {
				f.indexes = append(f.indexes, field.path)
			}
		}
	}
}

// span returns the prevLogIndex of a request or -1, and the number of its entries.
func (f *recFields) span(args reflect.Value) (prev, count int64) {
	if entries := f.entries.in(args); entries.IsValid() {
		count = int64(entries.Len())
	}
	return f.index.index(args), count
}

// recMessageType returns the type of a call in the words of a recording, or else the student's name.
func recMessageType(method string, args reflect.Value) string {
	name := strings.ToLower(method)
	if recFieldsOf(args.Type()).preVote.value(args) == true || strings.Contains(name, "prevote") || strings.HasPrefix(name, "pre") {
		return "pre_vote"
	}
	for _, known := range []string{"vote", "snapshot", "append", "heartbeat"} {
		if strings.Contains(name, known) {
			return known
		}
	}
	return method
}

// awaitVote has the reply counted while readRole may need it.
func (p *recPeer) awaitVote(id int64, reply reflect.Type) {
	if !recKnowsFollower() {
		p.voteCalls[id] = reply
	}
}

func (p *recPeer) countVote(id int64, encoded []byte) {
	if of := p.voteCalls[id]; of != nil {
		reply := reflect.New(of)
		gob.NewDecoder(bytes.NewReader(encoded)).DecodeValue(reply)
		if recFieldsOf(of).yes.value(reply) != false {
			p.votes++
		}
	}
}

// request returns the fields that describe a request of this peer.
func (p *recPeer) request(method string, args reflect.Value) string {
	fields, kind := recFieldsOf(args.Type()), recMessageType(method, args)
	term := fields.term.number(args)
	if kind == "vote" {
		if p.askedInTerm != term || p.voteCalls == nil {
			p.askedInTerm, p.votes, p.voteCalls = term, 0, map[int64]reflect.Type{}
		}
	} else if kind == "append" && p.hasState && p.state.term == 0 && term > 0 {
		p.cluster.note(recNoteRemark, "Raft modifies its state without holding its lock, so states and logs may be recorded late or not at all.")
	}
	entries := fields.entries.in(args)
	if !recLayout.BiasIsSettled && fields.index != nil && entries.IsValid() && entries.Len() > 0 {
		p.testBias(fields.index.number(args), recSlotsOf(entries).at(0))
	}
	index, count := fields.span(args)
	if kind == "snapshot" {
		index = p.indexOfSnapshot(fields, args)
	} else if count == 1 && p.isPlaceholder(recSlotsOf(entries), index+1, term) {
		count = 0
	}
	event := `"type":` + string(recJSON(kind)) + recKnown("term", term)
	event += recKnown("index", index) + recKnown("log_term", fields.logTerm.number(args))
	if entries.IsValid() {
		event += recKnown("entries", count)
	}
	return event + recKnown("commit", p.commitOfRequest(fields.commit, args))
}

// isPlaceholder returns true if the only entry of a request just marks a heartbeat: it lacks a term
// or a command, and the sender's log does not have it at this index.
func (p *recPeer) isPlaceholder(entries recSlots, index, term int64) bool {
	entry := entries.at(0)
	// A no-op has no command either. Only the log of its term's leader is sure to have it.
	wouldHoldNoOp := p.state.role == "leader" && p.state.term == term && index > p.snapshot && p.hasLog && !recLayout.LogIsUnknown
	lacksCommand := entries.fields.command != nil && entry.command == nil
	return (entry.term <= 0 || lacksCommand && wouldHoldNoOp) && !p.holds(index, entry)
}

// indexOfSnapshot prefers a field that names a snapshot of the sender, as the sender's offset does.
// Another may count as the service does.
func (p *recPeer) indexOfSnapshot(fields *recFields, args reflect.Value) int64 {
	found := int64(0)
	for _, field := range fields.indexes {
		if index := field.index(args); p.ownSnapshots[index] {
			found = recMax(found, index)
		} else if p.ownSnapshots[index-1] && recLayout.Offsets[0].IsNext {
			found = recMax(found, index-1)
		}
	}
	if found == 0 {
		return fields.index.index(args)
	}
	return found
}

// entryNamedBy returns no entry for a request of an older term.
func (p *recPeer) entryNamedBy(args reflect.Value) recEntryID {
	fields := recFieldsOf(args.Type())
	if fields.term.number(args) < p.state.term {
		return recEntryID{}
	}
	return recEntryID{fields.index.index(args), fields.logTerm.number(args)}
}

// noteRequest runs before the handler of a request.
func (p *recPeer) noteRequest(from int64, method string, args reflect.Value) {
	p.callers[from] = true
	kind := recMessageType(method, args)
	if kind == "append" || kind == "snapshot" {
		p.noteLeadersEntry(p.entryNamedBy(args))
	}
	if fields := recFieldsOf(args.Type()); fields.hasBytes || kind == "snapshot" {
		for _, field := range fields.numbers {
			// The number may be that of the entry after the snapshot.
			for _, index := range []int64{field.index(args), field.index(args) - 1} {
				p.receivedSnapshots[index] = index > 0
			}
		}
	}
}

// reply returns the fields that describe a reply of this peer.
func (p *recPeer) reply(method string, args, reply reflect.Value) string {
	fields, kind := recFieldsOf(reply.Type()), recMessageType(method, args)
	if kind == "append" && fields.yes.value(reply) == false {
		p.noteRefusal(p.entryNamedBy(args))
	}
	term := fields.term.number(reply)
	event := `"type":` + string(recJSON(kind+"_response")) + recKnown("term", term)
	if yes := fields.yes.in(reply); yes.IsValid() {
		return fmt.Sprintf(`%s,"reject":%t`, event, !yes.Bool())
	}
	if kind == "snapshot" { // the paper's reply has only a term
		return fmt.Sprintf(`%s,"reject":%t`, event, term > recFieldsOf(args.Type()).term.number(args))
	}
	return event
}
