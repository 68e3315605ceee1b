// Remembers the calls that a unit test makes of the student's code: what came in, what changed, and
// what was sent. They reach the recording only if the test fails, so each peer keeps just a few.

package raft

import (
	"fmt"
	"reflect"
	"sort"
	"strings"
	"sync"

	pb "github.com/pingcap-incubator/tinykv/proto/pkg/eraftpb"
)

// recIsUnitTest is true in the program of this package's own tests.
var recIsUnitTest bool

// recNumbers are the numbers that the course's tests assert.
var recNumbers = [...]*recField{
	recRole, recTerm, recVote, recFind("", "Lead", "", recIsNumber), recCommit, recApplied,
	recFind("", "stabled", "", recIsNumber), recFind("", "leadTransferee", "", recIsNumber),
}

// recValues is cheap to take and to compare, because a test may tick a hundred thousand times.
type recValues struct {
	numbers [len(recNumbers)]uint64
	log     recLogEnd
	outbox  int
}

type recLogEnd struct {
	length int
	last   [5][2]uint64 // index and term, from the end
}

// A recFact is one row of the report. field is set for a change and for a message.
type recFact struct {
	kind, text, source string
	field              *recField
}

type recTestCall struct {
	number    int
	function  string
	reached   [][]string // the functions below it, by their depth
	depth     int
	arguments []interface{}
	before    *recValues // nil for a constructor
	sender    string     // the source of its message
	effects   []recFact
	progress  [2]string // Prs before and after it
}

// recCalledPeer has the latest call of each kind.
type recCalledPeer struct {
	raft                    *Raft
	lines                   *recMarkedLines
	changing                map[*recField]*recTestCall
	withEffect, withMessage *recTestCall
	last, beforeLast        *recTestCall // of two different functions
}

var recCalls = struct {
	sync.Mutex
	count   int
	running *recTestCall
	latest  *recCalledPeer
	peers   map[interface{}]*recCalledPeer // by Raft and by RaftLog
	senders map[recMessage]string
}{peers: map[interface{}]*recCalledPeer{}, senders: map[recMessage]string{}}

// recEnter runs before each function of the student, and its result after it. owner is the receiver,
// or the address of a constructor's result.
func recEnter(function string, owner interface{}, arguments ...interface{}) func() {
	if rec.isAskingLog || rec.hasClock {
		return func() {}
	}
	recCalls.Lock()
	defer recCalls.Unlock()
	if outer := recCalls.running; outer != nil {
		return outer.reach(function)
	}
	recCalls.count++
	call := &recTestCall{number: recCalls.count, function: function, arguments: arguments}
	recCalls.running = call
	if p := recCalledPeerOf(owner); p != nil {
		p.begin(call)
	}
	return func() {
		recCalls.Lock()
		defer recCalls.Unlock()
		recCalls.running = nil
		if p := recCalledPeerOf(owner); p != nil {
			p.end(call)
		}
	}
}

func (call *recTestCall) reach(function string) (leave func()) {
	if call.depth == len(call.reached) {
		call.reached = append(call.reached, nil)
	}
	call.reached[call.depth] = recUnion(call.reached[call.depth], function)
	call.depth++
	return func() {
		recCalls.Lock()
		defer recCalls.Unlock()
		call.depth--
	}
}

// recCalledPeerOf returns nil unless the value is a Raft, a RawNode or a RaftLog, or points to one.
func recCalledPeerOf(value interface{}) *recCalledPeer {
	v := reflect.ValueOf(value)
	if v.Kind() != reflect.Ptr || v.IsNil() {
		return nil
	} else if p := recCalls.peers[value]; p != nil {
		return p
	} else if v.Elem().Kind() == reflect.Ptr {
		return recCalledPeerOf(v.Elem().Interface())
	}
	switch value := value.(type) {
	case *RawNode:
		return recCalledPeerOf(value.Raft)
	case *Raft:
		lines := recLinesOf(value, append(recNumbers[:], recLog, recOutbox))
		p := &recCalledPeer{raft: value, lines: lines, changing: map[*recField]*recTestCall{}}
		recCalls.peers[value], recCalls.peers[recRaftLog.value(value)] = p, p
		return p
	}
	return nil
}

func (p *recCalledPeer) begin(call *recTestCall) {
	before := p.values()
	if p.last != nil && p.last.function != call.function {
		p.beforeLast = p.last
	}
	call.before, p.last, recCalls.latest = &before, call, p
	call.progress[0] = p.progress(call)
	p.lines.follow()
	for i, argument := range call.arguments {
		if m, ok := argument.(pb.Message); ok {
			content := recContentOf(&m, m.From, m.To)
			call.arguments[i], call.sender, p.withMessage = content.text("from", m.From), recCalls.senders[content], call
			// Without a sender, the recording has no line for it.
			if m.From == 0 {
				RecTester(`"do":"note","text":"The test gives peer %d this message: %s."`, recID.number(p.raft), call.arguments[i])
			}
		}
	}
}

func (p *recCalledPeer) end(call *recTestCall) {
	p.last, recCalls.latest = call, p
	old, now := recValues{}, p.values()
	if call.before != nil {
		old = *call.before
	}
	add := func(kind string, field *recField, source, text string) {
		call.effects = append(call.effects, recFact{kind, text, source, field})
		p.changing[field], p.withEffect = call, call
	}
	for i, field := range recNumbers {
		if old.numbers[i] != now.numbers[i] {
			add("changed", field, p.lines.of(field, false), fmt.Sprint(field.name(), " ", old.text(i), " → ", now.text(i)))
		}
	}
	if old.log != now.log {
		add("changed", recLog, p.lines.of(recLog, false), fmt.Sprint("entries ", old.log, " → ", now.log))
	}
	if call.progress[1] = p.progress(call); call.progress[0] != call.progress[1] {
		p.changing[recMembers] = call
	}
	for i := old.outbox; i < now.outbox; i++ {
		m := &recOutbox.value(p.raft).([]pb.Message)[i]
		content, source := recContentOf(m, m.From, m.To), p.lines.ofMessage(i)
		recCalls.senders[content] = source
		add("sent", recOutbox, source, content.text("to", m.To))
	}
}

func (p *recCalledPeer) values() (values recValues) {
	for i, field := range recNumbers {
		values.numbers[i] = field.number(p.raft)
	}
	entries, _ := recLog.value(p.raft).([]pb.Entry)
	values.log.length = len(entries)
	for i := 0; i < len(entries) && i < len(values.log.last); i++ {
		entry := &entries[len(entries)-1-i]
		values.log.last[i] = [2]uint64{entry.Index, entry.Term}
	}
	if outbox := recOutbox.in(p.raft); outbox.IsValid() {
		values.outbox = outbox.Len()
	}
	return values
}

// progress returns Prs as a text, such as `{1: Match 0 Next 1, 2: Match 0 Next 1}`. It returns
// nothing for another type, and for the many ticks of a follower.
func (p *recCalledPeer) progress(call *recTestCall) string {
	members := recMembers.in(p.raft)
	if members.Kind() != reflect.Map || call.function == "tick" && (call.before == nil || call.before.text(0) != "leader") {
		return ""
	}
	var texts []string
	for each := members.MapRange(); each.Next(); {
		text := fmt.Sprint(each.Key(), ":")
		for i, one := 0, reflect.Indirect(each.Value()); one.Kind() == reflect.Struct && i < one.NumField(); i++ {
			if recIsNumber(one.Field(i).Type()) {
				text += fmt.Sprint(" ", one.Type().Field(i).Name, " ", one.Field(i))
			}
		}
		texts = append(texts, text)
	}
	sort.Strings(texts)
	return "{" + strings.Join(texts, ", ") + "}"
}

func (values recValues) text(i int) string {
	if recNumbers[i] == recRole {
		if role, ok := recRoles[StateType(values.numbers[i])]; ok {
			return role
		}
	}
	return fmt.Sprint(values.numbers[i])
}

// String leaves out the numbers that are 0.
func (values recValues) String() string {
	text := ""
	for i, field := range recNumbers {
		if field == recRole && field.path != nil {
			text += values.text(i) + ", "
		} else if values.numbers[i] != 0 {
			text += field.name() + " " + values.text(i) + ", "
		}
	}
	return fmt.Sprint(text, "entries ", values.log)
}

func (end recLogEnd) String() string {
	text := ""
	for i := 0; i < end.length && i < len(end.last); i++ {
		text = fmt.Sprintf(" %d:t%d%s", end.last[i][0], end.last[i][1], text)
	}
	if end.length > len(end.last) {
		text = "…" + text
	}
	return "[" + strings.TrimSpace(text) + "]"
}

// facts describes the call that has last changed an asserted field, and after it the last change of
// role and the latest calls.
func (p *recCalledPeer) facts(isAsserted func(*recField) bool) (facts []recFact) {
	var first *recTestCall
	for field, call := range p.changing {
		if isAsserted(field) && (first == nil || call.number > first.number) {
			first = call
		}
	}
	var calls []*recTestCall
	latest := []*recTestCall{first, p.changing[recRole], p.withEffect, p.withMessage, p.last}
	// The last call may only have read the result of the one before it.
	if p.last != p.withEffect && p.last != p.withMessage {
		latest = append(latest, p.beforeLast)
	}
	for _, call := range latest {
		if call != nil && (first == nil || call.number >= first.number) {
			calls = append(calls, call)
		}
	}
	sort.Slice(calls, func(i, j int) bool { return calls[i].number < calls[j].number })
	for i, call := range calls {
		if i == 0 || call != calls[i-1] {
			facts = append(facts, call.facts(isAsserted(recMembers))...)
		}
	}
	return facts
}

// Nearly each call of a leader changes Prs, so only an assertion that reads it gets to see it.
func (call *recTestCall) facts(showsProgress bool) []recFact {
	var arguments []string
	for _, argument := range call.arguments {
		switch argument.(type) {
		case string, uint64, int, bool:
			arguments = append(arguments, fmt.Sprint(argument))
		default:
			arguments = append(arguments, "…")
		}
	}
	facts := []recFact{{"call", call.function + "(" + strings.Join(arguments, ", ") + ")", call.sender, nil}}
	if call.before != nil {
		facts = append(facts, recFact{kind: "before", text: call.before.String()})
	}
	old, now := call.progress[0], call.progress[1]
	if showsProgress && old != "" {
		facts = append(facts, recFact{"before", recMembers.name() + " " + old, "", recMembers})
	}
	// Handlers come before their helpers, because a screen may cut the list.
	var reached []string
	for _, functions := range call.reached {
		reached = recUnion(reached, functions...)
	}
	if reached != nil {
		facts = append(facts, recFact{kind: "ran", text: strings.Join(reached, ", ")})
	}
	if showsProgress && now != old {
		facts = append(facts, recFact{"changed", recMembers.name() + " → " + now, "", recMembers})
	}
	return append(facts, call.effects...)
}

func recUnion(names []string, more ...string) []string {
	for _, name := range more {
		if !recContains(names, name) {
			names = append(names, name)
		}
	}
	return names
}

func recContains(names []string, wanted string) bool {
	for _, name := range names {
		if name == wanted {
			return true
		}
	}
	return false
}

func (f *recField) name() string {
	name := strings.Split(f.names, "|")[0]
	return name[strings.LastIndex(name, ".")+1:]
}

func recContentOf(m *pb.Message, from, to uint64) recMessage {
	return (&recReader{numberOf: func(id uint64) uint64 { return id }}).content(m, from, to)
}

// text has the names of eraftpb.proto, and leaves out the fields that are 0.
func (m recMessage) text(direction string, peer uint64) string {
	text, names := m.kind.String(), []string{" " + direction, ", term", ", index", ", log_term", ", entries", ", commit"}
	for i, value := range []uint64{peer, m.term, m.index, m.logTerm, uint64(m.entries), m.commit} {
		if value != 0 {
			text += fmt.Sprint(names[i], " ", value)
		}
	}
	if m.reject {
		text += ", reject"
	}
	return text
}
