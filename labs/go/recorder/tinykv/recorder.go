// Records the tests of TinyKV's projects 2 and 3A for the Raft playground. MIT or Apache-2.0.
// Put this file into the folder `raft`, and change one word in raft.go:
//
//	func (r *Raft) Step(   ->   func (r *Raft) recStep(
//
// Then `go test ./raft -run 2AB` writes one file for each test into `raft/recordings`. Undo both steps before you hand in.
//
// Such a recording shows less than one of `raft-sim record`. The test's result is missing, a partition shows only as
// lost messages, and a crash shows only when the peer starts again. The recorder finds the skeleton's fields by their
// names, also in nested structs. If it misses one, the recording says so, and you can name it:
//
//	RAFT_SIM_FIELDS=commit=RaftLog.agreed go test ./raft -run 2AB
//
// This is one file so that it is easy to add. It is in Go 1.13, as TinyKV is. `raft-sim peers` uses its reader, too.

package raft

import (
	"bytes"
	"encoding/json"
	"fmt"
	"hash/crc32"
	"os"
	"path/filepath"
	"reflect"
	"regexp"
	"runtime"
	"sort"
	"strings"
	"sync"
	"time"
	"unicode/utf8"
	"unsafe"

	pb "github.com/pingcap-incubator/tinykv/proto/pkg/eraftpb"
)

// Step records the student's Step.
func (r *Raft) Step(m pb.Message) error {
	defer recCall(r, &m)()
	return r.recStep(m)
}

// RecDescribe turns the data of an entry into text.
var RecDescribe = func(data []byte) string { return string(data) }

// recGivenFile is set by `raft-sim record`, which runs one test and adds more hooks.
var recGivenFile = os.Getenv("RAFT_RECORDING")

var recBytesMax = 64 << 20 // ends the recording of an endless loop
var recIsDriven bool       // true under `raft-sim peers`, which calls the reader itself and needs no file

// rec is the recording of the running test.
var rec struct {
	sync.Mutex
	file               *os.File
	size               int // of the file, in bytes
	test               string
	hasClock           bool // true under raftstore; the unit tests count steps
	hasMembers         bool // true in a test that may change the members
	start              time.Time
	at, caseAt, lastID int64
	group              *recGroup
	isolated           map[uint64]bool
	isAskingLog        bool // true while the reader calls the student's LastIndex
}

// A recGroup is the peers of one Raft. Under `raft-sim`, each region of the raftstore has its own.
type recGroup struct {
	field    string // names the region in each line
	peers    map[uint64]*recPeer
	inFlight map[recMessage][]int64
}

func recNewGroup(field string) *recGroup {
	return &recGroup{field, map[uint64]*recPeer{}, map[recMessage][]int64{}}
}

var recPeerInRegion = func(*Raft) *recPeer { return nil }

// recPeer is one life of a Raft in a test.
type recPeer struct {
	*recReader
	group     *recGroup
	id        uint64
	isWritten bool // false until the file has its start
	isOver    bool // true once its store has stopped or destroyed it
	depth     int  // of nested calls
	inputs    int  // since the last Ready of a raftstore
	applied   uint64
}

// recCall runs before a method of the student, and its result after it. m may be nil.
func recCall(r *Raft, m *pb.Message) func() {
	if recIsDriven || r == nil { // newRaft is not written yet
		return func() {}
	}
	rec.Lock()
	defer rec.Unlock()
	p := recPeerOf(r)
	if rec.size > recBytesMax || recID.path == nil || p.isOver {
		return func() {}
	}
	if p.depth++; p.depth == 1 {
		p.look() // a test may have changed the Raft directly
	}
	if m != nil {
		p.input(m)
	}
	return func() {
		rec.Lock()
		defer rec.Unlock()
		if p.depth--; p.depth == 0 && !p.isOver {
			p.look()
			p.requestID = 0
		}
	}
}

// recPeerOf notices new tests, new clusters within a test, and restarts.
func recPeerOf(r *Raft) *recPeer {
	id := recID.number(r)
	if p := recPeerInRegion(r); p != nil {
		return p
	} else if p := rec.group.peers[id]; p != nil && (p.raft == r || recID.path == nil) {
		return p
	}
	recOpenFile(strings.Contains(fmt.Sprintf("%T", recStorage.value(r)), "raftstore."))
	if old := rec.group.peers[id]; old != nil {
		if disk := recStorage.value(r); rec.hasClock || disk != nil && disk == recStorage.value(old.raft) {
			recEvent(`"peer":%d,"do":"crash"`, id)
		} else {
			recEvent(`"do":"case"`)
			recNewCase()
		}
		rec.caseAt = rec.at
	}
	rec.group.peers[id] = &recPeer{recReader: recNewReader(r), group: rec.group, id: id}
	return rec.group.peers[id]
}

func init()       { recNewCase() }
func recNewCase() { rec.group, rec.isolated = recNewGroup(""), map[uint64]bool{} }

var recTestFrame = regexp.MustCompile(`\.(Test\w+)[.\w]*\(.*\n.*\ntesting\.tRunner`)

func recRunningTest(inOtherGoroutine bool) string {
	for size := 1 << 14; ; size *= 8 {
		stacks := make([]byte, size)
		used := runtime.Stack(stacks, inOtherGoroutine)
		if found := recTestFrame.FindSubmatch(stacks[:used]); found != nil {
			return string(found[1])
		} else if used < size {
			return "test"
		}
	}
}

// recOpenFile starts a recording, unless the running test has one.
func recOpenFile(hasClock bool) {
	path, test := recGivenFile, "test"
	if path == "" {
		test = recRunningTest(hasClock)
		path = filepath.Join("recordings", test+".jsonl")
	}
	if test == rec.test {
		return
	}
	os.Mkdir(filepath.Dir(path), 0777) // Create reports a failure
	file, err := os.Create(path)
	rec.file.Close()
	rec.file, rec.test, rec.hasClock = file, test, hasClock
	rec.start, rec.at, rec.caseAt, rec.lastID, rec.size = time.Now(), 0, 0, 0, 0
	if err != nil {
		recLinesLost(path, err)
	}
	recNewCase()
	// Before project 3, Prs need not name the members: it may lack the peer itself.
	rec.hasMembers = strings.Contains(recRunningTest(hasClock), "3A")
	header := `{"recording":1,"made_by":"TinyKV","test":"%s","steps":%t,"members_change":%t}` + "\n"
	recWrite(fmt.Sprintf(header, test, !hasClock, rec.hasMembers))
	for _, field := range []*recField{recID, recTerm, recVote, recRole, recCommit, recLog, recApplied, recOutbox, recMembers} {
		if field.path == nil && (field != recMembers || rec.hasMembers) {
			kind := map[bool]string{true: "unread", false: "remark"}[field.isGiven]
			recWrite(recNoteLine(kind, field.complaint()))
		}
	}
}

func recAdvanceTime() {
	if !rec.hasClock {
		rec.at += 1000
	} else if now := time.Since(rec.start).Microseconds(); now > rec.at {
		rec.at = now
	} else {
		rec.at++
	}
}

// recEvent writes a line with a moment of its own.
func recEvent(format string, values ...interface{}) {
	recAdvanceTime()
	recWrite(fmt.Sprintf(`{"at":%d,%s}`+"\n", rec.at, fmt.Sprintf(format, values...)))
}

func recWrite(lines string) {
	if rec.size > recBytesMax {
		return
	}
	if rec.size+len(lines) > recBytesMax {
		lines += recNoteLine("lines_lost", "the recording is full. The rest of the test is missing.")
	}
	if _, err := rec.file.WriteString(lines); err != nil {
		recLinesLost(rec.file.Name(), err)
	}
	rec.size += len(lines)
}

func recNoteLine(kind, text string) string {
	return fmt.Sprintf(`{"at":%d,"do":"note","kind":"%s","text":%s}`+"\n", rec.at, kind, recJSON("Recorder: "+text))
}

// recLinesLost ends the recording, and makes sure that nobody takes it for a whole one.
func recLinesLost(path string, cause error) {
	// `raft-sim` looks for these words. Unlike os.Stderr, a lab cannot redirect print.
	print(fmt.Sprintf("\nrecorder.go: lines are lost after byte %d: %v\n", rec.size, cause))
	if rec.size = recBytesMax + 1; recGivenFile == "" {
		os.Remove(path)
		os.Exit(1)
	}
}

// flush writes the present change. The file has no buffer, because a failing test may panic.
func (p *recPeer) flush() {
	if len(p.change) == 0 {
		return
	}
	at := rec.caseAt // a unit test has built all peers before their first step
	if p.isWritten || rec.hasClock {
		recAdvanceTime()
		at = rec.at
	}
	var lines strings.Builder
	for _, event := range p.change {
		fmt.Fprintf(&lines, `{"at":%d,%s"peer":%d,"do":%s}`+"\n", at, p.group.field, p.id, event)
	}
	recWrite(lines.String())
	p.isWritten, p.change = true, nil
}

func (p *recPeer) input(m *pb.Message) {
	switch content := p.content(m, p.numberOf(m.From), p.id); {
	case m.MsgType == pb.MessageType_MsgHup:
		p.inputs++
		p.add(`"timeout"`)
	case m.MsgType == pb.MessageType_MsgBeat || p.depth > 1:
	case m.MsgType == pb.MessageType_MsgPropose:
		for _, entry := range m.Entries {
			if entry != nil {
				p.inputs++
				p.add(`"propose","command":%s`, recCommand(*entry))
			}
		}
	case m.MsgType == pb.MessageType_MsgTransferLeader && len(p.group.inFlight[content]) == 0:
		// This is a client's request. Its From is not a sender, but the next leader.
		recEvent(`%s"do":"note","text":"Peer %d is asked to transfer leadership to peer %d."`, p.group.field, p.id, content.from)
	case m.From != 0:
		p.receive(content)
	}
}

func (p *recPeer) receive(m recMessage) {
	sender, inFlight := p.group.peers[m.from], p.group.inFlight
	if len(inFlight[m]) == 0 && sender != nil && sender != p && !rec.hasClock {
		sender.look()
	}
	if len(inFlight[m]) == 0 {
		recEvent(`%s"peer":%d,"do":%s,"by_test":%t`, p.group.field, m.from, m.event(p.group.depart(m)), !rec.hasClock)
	}
	// Of equal messages, the older ones are the more likely to be lost.
	ids := inFlight[m]
	p.request, p.requestID = m, ids[len(ids)-1]
	if inFlight[m] = ids[:len(ids)-1]; len(ids) == 1 {
		delete(inFlight, m)
	}
	p.inputs++
	p.add(`"receive","id":%d`, p.requestID)
}

// depart gives the message its number.
func (g *recGroup) depart(m recMessage) int64 {
	rec.lastID++
	g.inFlight[m] = append(g.inFlight[m], rec.lastID)
	return rec.lastID
}

// look records all changes since the last call.
func (p *recPeer) look() {
	if !p.started {
		p.add(`"start"`)
		p.applied = recApplied.number(p.raft)
	}
	p.read(p.storage())
	if rec.hasMembers {
		p.readMembers()
	}
	p.lookAtApplied()
	p.readOutbox(p.id, func(m recMessage, source string) {
		p.add("%s%s", p.sendEvent(p.group.depart(m), m), source)
	})
	p.lines.follow()
	p.flush()
}

func (p *recPeer) lookAtApplied() {
	applied := recApplied.number(p.raft)
	if p.applied >= applied {
		return
	}
	apply := func(entries []pb.Entry) {
		for _, entry := range recEntriesAfter(p.applied, entries) {
			if entry.Index == p.applied+1 && entry.Index <= applied {
				p.add("%s%s", recApplyEvent(entry), p.lines.of(recApplied, false))
				p.applied++
			}
		}
	}
	// The raftstore compacts the log while it applies, which is before Advance raises applied.
	apply(p.compacted)
	if p.applied < p.snapshot && p.snapshot <= applied {
		p.applied = p.snapshot
		p.add("%s", p.applySnapshotEvent(p.snapshot))
	}
	apply(p.entries)
}

// Fields.

// A recField is a field of the skeleton, wherever the student has moved it.
type recField struct {
	key, names, without string
	isGiven             bool
	path                []int // nil if it is missing
}

var (
	recID      = recFind("id", "id|me", "peers", recIsNumber)
	recTerm    = recFind("term", "Term|currentTerm", "terms", recIsNumber)
	recVote    = recFind("vote", "Vote|votedFor", "votes", recIsNumber)
	recRole    = recFind("role", "State|role", "roles", recIs(StateLeader))
	recCommit  = recFind("commit", "committed|commitIndex", "commits", recIsNumber)
	recApplied = recFind("applied", "applied|lastApplied", "applied entries", recIsNumber)
	recLog     = recFind("log", "entries|ents|log|logs", "logs", recIs([]pb.Entry{}))
	recOutbox  = recFind("outbox", "msgs|messages|outbox", "messages", recIs([]pb.Message{}))
	recMembers = recFind("members", "Prs|peers", "members", func(reflect.Type) bool { return true })
	recPending = recFind("", "pendingSnapshot", "", recIs(&pb.Snapshot{}))
	recStorage = recFind("", "storage", "", func(t reflect.Type) bool { return t.Kind() == reflect.Interface })
	recRaftLog = recFind("", "RaftLog", "", func(t reflect.Type) bool { return t.Kind() == reflect.Ptr })
)

func recIsNumber(t reflect.Type) bool { return t.Kind() >= reflect.Int && t.Kind() <= reflect.Uint64 }

func recIs(example interface{}) func(reflect.Type) bool {
	return func(t reflect.Type) bool { return t == reflect.TypeOf(example) }
}

// recCopyName matches the fields in which students keep an earlier state.
var recCopyName = regexp.MustCompile(`(?i)^(pre|old|last|saved)`)

// recFind returns the outermost field of Raft that fits and has one of the names.
func recFind(key, names, without string, fits func(reflect.Type) bool) *recField {
	found := &recField{key: key, names: names, without: without}
	for _, pair := range strings.Split(os.Getenv("RAFT_SIM_FIELDS"), ",") {
		if key != "" && strings.HasPrefix(pair, key+"=") {
			found.names, found.isGiven = strings.TrimPrefix(pair[len(key)+1:], "r."), true
		}
	}
	type place struct {
		t    reflect.Type
		name string
		path []int
	}
	own := reflect.TypeOf((*Raft)(nil)).Elem()
	for queue := []place{{t: own}}; len(queue) > 0; queue = queue[1:] {
		for i, outer := 0, queue[0]; i < outer.t.NumField(); i++ {
			field := outer.t.Field(i)
			inner := place{field.Type, outer.name + "." + strings.ToLower(field.Name), append(append([]int{}, outer.path...), i)}
			for _, name := range strings.Split(strings.ToLower(found.names), "|") {
				if strings.HasSuffix(inner.name, "."+name) && fits(inner.t) {
					found.path = inner.path
					return found
				}
			}
			if inner.t.Kind() == reflect.Ptr {
				inner.t = inner.t.Elem()
			}
			isOwn := field.Anonymous || inner.t.PkgPath() == own.PkgPath() && !recCopyName.MatchString(field.Name)
			if inner.t.Kind() == reflect.Struct && len(inner.path) < 3 && (isOwn || found.isGiven) {
				queue = append(queue, inner)
			}
		}
	}
	return found
}

// complaint says that the field is missing.
func (f *recField) complaint() string {
	if f.isGiven {
		return fmt.Sprintf("the named field is missing: Raft has no field `%s` with a suitable type for `%s`.", f.names, f.key)
	}
	return fmt.Sprintf("%s are not recorded because Raft has no field that looks like `%s`. Specify the field in "+
		"raft-sim.fields, next to your raft.go: `%s = NAME`.", f.without, strings.Split(f.names, "|")[0], f.key)
}

// in returns the field of a Raft. The result is invalid if the field is missing or behind nil.
func (f *recField) in(r *Raft) (field reflect.Value) {
	v := reflect.ValueOf(r)
	for _, i := range f.path {
		if v = reflect.Indirect(v); !v.IsValid() {
			return v
		}
		field = v.Field(i)
		v = field
	}
	return field
}

func (f *recField) value(r *Raft) interface{} {
	if v := f.in(r); v.IsValid() {
		return reflect.NewAt(v.Type(), unsafe.Pointer(v.UnsafeAddr())).Elem().Interface()
	}
	return nil
}

func (f *recField) number(r *Raft) uint64 { return recNumber(f.in(r)) }

// recNumber returns 0 for a negative number, which can only mean "nobody".
func recNumber(v reflect.Value) uint64 {
	switch {
	case v.Kind() >= reflect.Uint:
		return v.Uint()
	case v.IsValid() && v.Int() > 0:
		return uint64(v.Int())
	}
	return 0
}

// The reader.

// recLines gives the student's lines that have changed a field since the last follow, as an event's `source`, or nothing.
type recLines interface {
	follow()
	of(field *recField, wantsFirst bool) string
	ofClearedVote(old, now recState) string
	ofMessage(position int) string
}

// recNewLines is replaced by `raft-sim`, which adds marks to the student's files.
var recNewLines = func(*Raft) recLines { return recNoLines{} }

type recNoLines struct{}

func (recNoLines) follow()                            {}
func (recNoLines) of(*recField, bool) string          { return "" }
func (recNoLines) ofClearedVote(_, _ recState) string { return "" }
func (recNoLines) ofMessage(int) string               { return "" }

// A recReader turns the states of one Raft into events, each from the value of `do` on.
type recReader struct {
	raft           *Raft
	lines          recLines
	numberOf       func(id uint64) uint64 // in the recording
	storage        func() Storage         // the Raft's own, or a cache of it
	started        bool
	change         []string // events that are not written yet
	state          recState
	voters         []uint64
	snapshot       uint64
	snapshotSource string     // the line that has set pendingSnapshot
	entries        []pb.Entry // after the snapshot
	compacted      []pb.Entry // the committed entries that the latest snapshot has replaced
	sent           int        // the number of messages in the outbox that were read
	lastSent       recMessage
	request        recMessage // the message that the Raft is handling, if the id is not 0
	requestID      int64
}

type recState struct {
	term, vote, commit uint64
	role               string
}

var recRoles = map[interface{}]string{StateFollower: "follower", StateCandidate: "candidate", StateLeader: "leader"}

func recNewReader(r *Raft) *recReader {
	storage := func() Storage { own, _ := recStorage.value(r).(Storage); return own }
	return &recReader{raft: r, storage: storage, lines: recNewLines(r), numberOf: func(id uint64) uint64 { return id }}
}

// add adds a line to the present change.
func (r *recReader) add(format string, values ...interface{}) {
	r.change = append(r.change, fmt.Sprintf(format, values...))
}

// read adds the changes of the snapshot, the log and the state. storage may be nil.
func (r *recReader) read(storage Storage) {
	r.readSnapshot(storage)
	r.readLog(storage)
	r.readState(storage)
	r.started = true
}

func (r *recReader) readState(storage Storage) {
	// The driver's storage has all that Ready has named, so it can stand in for a missing field.
	var saved pb.HardState
	hasSaved := recIsDriven && storage != nil
	if hasSaved {
		saved, _, _ = storage.InitialState()
	}
	number := func(field *recField, saved uint64) uint64 {
		if field.path == nil {
			return saved
		}
		return field.number(r.raft)
	}
	old, now := r.state, recState{number(recTerm, saved.Term), number(recVote, saved.Vote), number(recCommit, saved.Commit), ""}
	if value := recRole.value(r.raft); value != nil {
		if now.role = recRoles[value]; now.role == "" {
			now.role = "pre_candidate"
		}
	}
	if r.state = now; now == old && r.started {
		return
	}
	text := func(field *recField, value interface{}) string {
		if field.path == nil && (!hasSaved || field == recRole) {
			return ""
		}
		return fmt.Sprintf(`,"%s":%v`, field.key, value)
	}
	term, role := text(recTerm, now.term), text(recRole, `"`+now.role+`"`)
	vote, commit := text(recVote, r.numberOf(now.vote)), text(recCommit, now.commit)
	if source := r.lines.ofClearedVote(old, now); source != "" {
		old.vote = 0
		r.add(`"state"%s%s`, text(recVote, 0), source)
	}
	switch {
	case !r.started:
		r.add(`"state"%s%s%s%s`, term, role, vote, commit)
		return
	case now.role != old.role && (now.role == "leader" || now.term == old.term):
		r.add(`"state"%s%s%s%s`, term, role, vote, r.lines.of(recRole, false))
	case now.term != old.term:
		r.add(`"state"%s%s%s%s`, term, role, vote, r.lines.of(recTerm, false))
	case now.vote != old.vote:
		r.add(`"state"%s%s`, vote, r.lines.of(recVote, false))
	}
	if now.commit != old.commit {
		r.add(`"state"%s%s`, commit, r.lines.of(recCommit, false))
	}
}

func (r *recReader) readSnapshot(storage Storage) {
	index, term, source := uint64(0), uint64(0), ""
	if storage != nil {
		if first, err := storage.FirstIndex(); err == nil && first > r.snapshot+1 {
			index = first - 1
			term, _ = storage.Term(index) // a Storage keeps this term
		}
	}
	if pending, _ := recPending.value(r.raft).(*pb.Snapshot); pending != nil && pending.Metadata != nil {
		if line := r.lines.of(recPending, false); line != "" {
			r.snapshotSource = line
		}
		if pending.Metadata.Index > index {
			index, term, source = pending.Metadata.Index, pending.Metadata.Term, r.snapshotSource
		}
	}
	r.compact(index, term, source)
}

// compact notes a snapshot, unless a later one is known. The term is 0 if it is unknown.
func (r *recReader) compact(index, term uint64, source string) {
	if index <= r.snapshot {
		return
	}
	rest := recEntriesAfter(index, r.entries)
	if r.compacted = nil; index <= r.state.commit {
		r.compacted = r.entries[:len(r.entries)-len(rest)]
	}
	r.snapshot, r.entries = index, rest
	knownTerm := map[bool]string{true: fmt.Sprintf(`,"term":%d`, term)}[term > 0]
	r.add(`"snapshot","index":%d%s%s`, index, knownTerm, source)
}

// recEntriesAfter begins at the first entry after index. A faulty log may repeat older ones behind it.
func recEntriesAfter(index uint64, entries []pb.Entry) []pb.Entry {
	mayBeAfter := func(i int) bool { return entries[i].Index > index || entries[0].Index+uint64(i) > index }
	for len(entries) > 0 && entries[0].Index <= index {
		entries = entries[sort.Search(len(entries), mayBeAfter):]
	}
	return entries
}

// lastIndex asks the student's log. It returns 0 if that has no answer.
func (r *recReader) lastIndex() uint64 {
	rec.isAskingLog = true
	defer func() { rec.isAskingLog, _ = false, recover() }() // the Raft's own call will show the panic
	return recRaftLog.value(r.raft).(interface{ LastIndex() uint64 }).LastIndex()
}

// wholeLog returns the entries after the snapshot, and false if they cannot be read.
func (r *recReader) wholeLog(storage Storage) ([]pb.Entry, bool) {
	entries, isRead := recLog.value(r.raft).([]pb.Entry)
	if !isRead && !recIsDriven {
		return nil, false
	}
	var first, lastSaved uint64
	if entries = recEntriesAfter(r.snapshot, entries); len(entries) > 0 {
		first = entries[0].Index
	} else {
		first = r.lastIndex() + 1
	}
	if first <= r.snapshot+1 && isRead || storage == nil {
		return entries, first <= r.snapshot+1
	}
	if lastSaved, _ = storage.LastIndex(); !isRead {
		first = lastSaved + 1
	}
	if first <= r.snapshot+1 {
		return nil, true
	}
	if first > lastSaved+1 {
		// Only a snapshot can have brought the log this far, although pendingSnapshot lacks it.
		r.compact(first-1, 0, r.lines.of(recLog, true))
		return entries, true
	}
	// The Raft keeps only the newest entries in memory.
	saved, err := storage.Entries(r.snapshot+1, first)
	return append(saved[:len(saved):len(saved)], entries...), err == nil
}

func (r *recReader) readLog(storage Storage) {
	entries, isRead := r.wholeLog(storage)
	same := recCommonPrefix(r.entries, entries)
	if !isRead || same == len(entries) && same == len(r.entries) && r.started {
		return
	}
	source := r.lines.of(recLog, same < len(r.entries))
	r.entries = append(r.entries[:same], entries[same:]...)
	var texts []string
	for i, entry := range entries[same:] {
		text := fmt.Sprintf("%d,%s", entry.Term, recCommand(entry))
		if entry.Index != r.snapshot+uint64(same+i+1) {
			text += fmt.Sprintf(`,{"stated_index":%d}`, entry.Index)
		}
		texts = append(texts, "["+text+"]")
	}
	r.add(`"log","after":%d,"entries":[%s]%s`, r.snapshot+uint64(same), strings.Join(texts, ","), source)
}

// recCommonPrefix compares from the end and stops after 32 equal entries, because logs get long.
func recCommonPrefix(a, b []pb.Entry) int {
	same := len(a)
	if len(b) < same {
		same = len(b)
	}
	for i := same - 1; i >= 0 && same-i <= 32; i-- {
		if a[i].Term != b[i].Term || !bytes.Equal(a[i].Data, b[i].Data) {
			same = i
		}
	}
	return same
}

func (r *recReader) readMembers() {
	ids := recIDsIn(recMembers.in(r.raft), 0)
	for i, id := range ids {
		ids[i] = r.numberOf(id)
	}
	sort.Slice(ids, func(i, j int) bool { return ids[i] < ids[j] })
	if ids != nil && !reflect.DeepEqual(ids, r.voters) {
		r.voters = ids
		r.add(`"members","voters":%s`, recJSON(ids))
	}
}

// recIDsIn returns the keys of a map, the numbers of a slice, or the first such in a struct.
func recIDsIn(v reflect.Value, depth int) (ids []uint64) {
	switch v = reflect.Indirect(v); {
	case v.Kind() == reflect.Map && recIsNumber(v.Type().Key()):
		ids = []uint64{}
		for _, key := range v.MapKeys() {
			ids = append(ids, recNumber(key))
		}
	case v.Kind() == reflect.Slice && recIsNumber(v.Type().Elem()):
		ids = []uint64{}
		for i := 0; i < v.Len(); i++ {
			ids = append(ids, recNumber(v.Index(i)))
		}
	case v.Kind() == reflect.Struct && depth < 2:
		for i := 0; i < v.NumField() && ids == nil; i++ {
			ids = recIDsIn(v.Field(i), depth+1)
		}
	}
	return ids
}

func recJSON(value interface{}) string {
	text, _ := json.Marshal(value) // cannot fail for texts and numbers
	return string(text)
}

// recCommand returns a short JSON text. Long and binary commands stay distinct by a checksum.
func recCommand(entry pb.Entry) string {
	var change pb.ConfChange
	if entry.EntryType == pb.EntryType_EntryConfChange && change.Unmarshal(entry.Data) == nil {
		verb := map[bool]string{true: "add", false: "remove"}[change.ChangeType == pb.ConfChangeType_AddNode]
		return fmt.Sprintf(`"%s peer %d"`, verb, change.NodeId)
	}
	text := RecDescribe(entry.Data)
	if !utf8.ValidString(text) || strings.IndexFunc(text, func(c rune) bool { return c < ' ' }) >= 0 {
		text = fmt.Sprintf("%08x", crc32.ChecksumIEEE(entry.Data))
	} else if len(text) > 40 {
		text = fmt.Sprintf("%.28s… %08x", text, crc32.ChecksumIEEE(entry.Data))
	}
	return recJSON(text)
}

func recApplyEvent(entry pb.Entry) string {
	return fmt.Sprintf(`"apply","index":%d,"command":%s`, entry.Index, recCommand(entry))
}

func (r *recReader) applySnapshotEvent(index uint64) string {
	return fmt.Sprintf(`"apply","index":%d,"snapshot":true%s`, index, r.snapshotSource)
}

// Messages.

// recMessage is the content of a message, by which its arrival finds its departure.
type recMessage struct {
	kind                                   pb.MessageType
	from, to, term, index, logTerm, commit uint64
	entries                                int
	reject                                 bool
}

func (r *recReader) content(m *pb.Message, from, to uint64) recMessage {
	content := recMessage{m.MsgType, from, to, m.Term, m.Index, m.LogTerm, m.Commit, len(m.Entries), m.Reject}
	if m.Snapshot != nil && m.Snapshot.Metadata != nil {
		content.index, content.logTerm = m.Snapshot.Metadata.Index, m.Snapshot.Metadata.Term
	}
	if m.MsgType == pb.MessageType_MsgTransferLeader {
		content.from = r.numberOf(m.From) // a follower passes it on as it is
	}
	return content
}

func (m recMessage) isResponse() bool { return strings.HasSuffix(m.kind.String(), "Response") }

// event names only the fields whose meaning the course's tests fix.
func (m recMessage) event(id int64) string {
	event := fmt.Sprintf(`"send","id":%d,"to":%d,"type":"%s","term":%d`, id, m.to, m.kind, m.term)
	switch {
	case m.kind == pb.MessageType_MsgAppend:
		event += fmt.Sprintf(`,"index":%d,"log_term":%d,"entries":%d,"commit":%d`, m.index, m.logTerm, m.entries, m.commit)
	case m.kind == pb.MessageType_MsgRequestVote, m.kind == pb.MessageType_MsgSnapshot:
		event += fmt.Sprintf(`,"index":%d,"log_term":%d`, m.index, m.logTerm)
	case m.kind == pb.MessageType_MsgAppendResponse && !m.reject:
		event += fmt.Sprintf(`,"index":%d`, m.index)
	case m.kind == pb.MessageType_MsgHeartbeat:
		event += fmt.Sprintf(`,"commit":%d`, m.commit)
	}
	if m.isResponse() {
		event += fmt.Sprintf(`,"reject":%t`, m.reject)
	}
	return event
}

// sendEvent names the request of a response, because some Rafts answer with their earlier term.
func (r *recReader) sendEvent(id int64, m recMessage) string {
	if r.requestID != 0 && m.isResponse() && m.to == r.request.from {
		return fmt.Sprintf(`%s,"answers":%d`, m.event(id), r.requestID)
	}
	return m.event(id)
}

// readOutbox calls found for each message that is new in the outbox of the peer with this id.
func (r *recReader) readOutbox(id uint64, found func(m recMessage, source string)) {
	messages, _ := recOutbox.value(r.raft).([]pb.Message)
	content := func(i int) recMessage { return r.content(&messages[i], id, r.numberOf(messages[i].To)) }
	if r.sent > len(messages) || r.sent > 0 && content(r.sent-1) != r.lastSent {
		r.sent = 0 // the messages that were read have been taken away
	}
	for ; r.sent < len(messages); r.sent++ {
		if r.lastSent = content(r.sent); r.lastSent.to != 0 {
			found(r.lastSent, r.lines.ofMessage(r.sent))
		}
	}
}
