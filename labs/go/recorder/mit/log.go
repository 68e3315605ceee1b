// Reads the log and its snapshot.

package raft

import (
	"fmt"
	"reflect"
	"strings"
)

type recEntry struct {
	term    int64
	command interface{}
}

func (e recEntry) text() string { return fmt.Sprintf("[%d,%s]", e.term, recCommand(e.command)) }

// recSlots is a slice of the student's entries.
type recSlots struct {
	slice  reflect.Value
	fields *recFields
	count  int64
}

func recSlotsOf(slice reflect.Value) recSlots {
	return recSlots{slice, recFieldsOf(slice.Type().Elem()), int64(slice.Len())}
}

// slots returns the log without the slots that are allocated in advance.
func (p *recPeer) slots() (slots recSlots, ok bool) {
	log := recRaft.log.in(p.raft)
	if !log.IsValid() {
		return slots, false
	}
	for slots = recSlotsOf(log); slots.count > 1 && slots.isBlank(slots.count-1); {
		slots.count--
	}
	return slots, true
}

func (s recSlots) at(slot int64) recEntry {
	entry := s.slice.Index(int(slot))
	return recEntry{s.fields.entryTerm.number(entry), s.fields.command.value(entry)}
}

func (s recSlots) isBlank(slot int64) bool {
	entry := s.at(slot)
	return entry.term <= 0 && entry.command == nil
}

// whole returns the place of a log without a snapshot.
func (s recSlots) whole() recPlace {
	if s.count > 0 && (s.at(0).term <= 0 || recLayout.Placeholder != "" && s.at(0).text() == recLayout.Placeholder) {
		return recPlace{first: 0}
	}
	return recPlace{first: 1}
}

func (s recSlots) orWhole(place recPlace) recPlace {
	if place.snapshot == 0 {
		return s.whole()
	}
	return place
}

// last returns the index of the last slot that has an entry, or else that of the snapshot.
func (s recSlots) last(place recPlace) int64 {
	if s.count == 0 || s.isBlank(s.count-1) {
		return place.snapshot
	}
	return place.first + s.count - 1
}

func recMax(a, b int64) int64 {
	if a > b {
		return a
	}
	return b
}

// last returns the last index at the latest reading.
func (p *recPeer) last() int64 { return p.snapshot + int64(len(p.entries)) }

// holds returns true if the latest reading has the entry at this index.
func (p *recPeer) holds(index int64, entry recEntry) bool {
	if index <= p.snapshot || index > p.last() {
		return false
	}
	own := p.entries[index-p.snapshot-1]
	return own.term == entry.term && recIsSameCommand(own.command, entry.command)
}

// logEvents returns the changes of snapshot and log.
func (p *recPeer) logEvents(isLeader bool) (events []string) {
	slots, ok := p.slots()
	if !ok || recLayout.LogIsUnknown {
		return nil
	}
	if recLayout.Offsets == nil { // the log was behind nil
		recLayout.Offsets = p.guessOffsets(slots)
	}
	recLayout.learnFromFirstEntry(slots)
	place, ok := p.locate(slots)
	if !ok {
		why := recNoOffsetKnown
		if name := recGivenNames["snapshot.index"]; name != "" && recRaft.snapshotIndex != nil {
			why = "a snapshot, because the log does not continue from the index in `" + name + "`"
		}
		p.stopReadingLogs(recNoteLogsUnread, why, "snapshot.index")
		return nil
	}
	p.wasBlank = slots.count == 1 && slots.isBlank(0)
	last := p.findEnd(slots, place)
	if place.snapshot < p.snapshot {
		// An older snapshot has replaced a newer one. The next event gives the whole log again.
		p.snapshot, p.entries, p.hasLog = place.snapshot, nil, false
	} else if place.snapshot > p.snapshot {
		events = append(events, p.snapshotEvent(slots, place))
	}
	p.ownSnapshots[p.snapshot] = true
	entries := slots.slice.Slice(0, 0)
	if last > p.snapshot {
		entries = slots.slice.Slice(int(p.snapshot+1-place.first), int(last+1-place.first))
	}
	return append(events, p.entryEvents(entries, slots.fields, isLeader)...)
}

const recNoOffsetKnown = "a snapshot, because the Raft field that stores its last included index was not found"

func (p *recPeer) snapshotEvent(slots recSlots, place recPlace) string {
	term := recRaft.snapshotTerm.number(p.raft)
	if term <= 0 && place.first == place.snapshot && slots.count > 0 {
		term = slots.at(0).term
	}
	source := p.lines.ofField(&recRaft.log, false)
	if source == "" {
		source = p.lines.ofField(&recRaft.snapshotIndex, false)
	}
	return p.compact(place.snapshot, term) + source
}

func (p *recPeer) hasSnapshot() bool {
	field := recRaft.persister.in(p.raft)
	if p.hasCompacted || !field.IsValid() {
		return p.hasCompacted
	}
	persister, ok := recExport(field).Addr().Interface().(interface{ ReadSnapshot() []byte })
	return ok && len(persister.ReadSnapshot()) > 0
}

func (p *recPeer) compact(index, term int64) string {
	if covered := int(index - p.snapshot); covered < len(p.entries) {
		p.entries = p.entries[covered:]
	} else {
		p.entries = nil
	}
	if p.snapshot = index; term == 0 {
		term = -1
	}
	return `"snapshot"` + recKnown("index", index) + recKnown("term", term)
}

func (p *recPeer) entryEvents(log reflect.Value, fields *recFields, isLeader bool) (events []string) {
	same := 0
	// Most calls find a long log unchanged, or longer.
	last := len(p.entries) - 1
	if p.handlers == 0 && 0 <= last && last < log.Len() && fields.entryTerm.number(log.Index(last)) == p.entries[last].term {
		same = len(p.entries)
	}
	for ; same < log.Len() && same < len(p.entries); same++ {
		entry, known := log.Index(same), p.entries[same]
		// Comparing commands is slow. Only a handler replaces entries, and mostly near the end.
		isAtRisk := p.handlers > 0 && log.Len()-same <= 64
		if fields.entryTerm.number(entry) != known.term || isAtRisk && !reflect.DeepEqual(fields.command.value(entry), known.command) {
			break
		}
	}
	if same == log.Len() && same == len(p.entries) && p.hasLog {
		return nil
	}
	source := p.lines.ofField(&recRaft.log, same < len(p.entries))
	p.entries, p.hasLog = p.entries[:same], true
	var texts []string
	for i := same; i < log.Len(); i++ {
		entry := recEntry{fields.entryTerm.number(log.Index(i)), fields.command.value(log.Index(i))}
		p.entries = append(p.entries, entry)
		texts = append(texts, entry.text())
		if isLeader && entry.command != nil {
			events = append(events, fmt.Sprintf(`"propose","command":%s`, recCommand(entry.command)))
		}
	}
	return append(events, fmt.Sprintf(`"log","after":%d,"entries":[%s]`, p.snapshot+int64(same), strings.Join(texts, ","))+source)
}
