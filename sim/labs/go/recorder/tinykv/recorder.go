// Records the tests of TinyKV's project 2 for the Raft playground. MIT or Apache-2.0.
//
// Put this file into the folder `raft`, and change one word in raft.go:
//
//	func (r *Raft) Step(   ->   func (r *Raft) recStep(
//
// Then `go test ./raft -run 2AB` writes one file for each test into `raft/recordings`.
// Undo both steps before you hand in.
//
// Such a recording shows less than one of `raft-sim record`. The test's result is missing, a
// partition shows only as lost messages, and a crash shows only when the peer starts again.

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

// recBytesMax ends the recording of an endless loop.
const recBytesMax = 64 << 20

// recGivenFile is set by `raft-sim record`, which runs one test and adds more hooks.
var recGivenFile = os.Getenv("RAFT_RECORDING")

// rec is the recording of the running test.
var rec struct {
	sync.Mutex
	file       *os.File
	size       int // of the file, in bytes
	test       string
	hasClock   bool // true under raftstore; the unit tests count steps
	start      time.Time
	at, caseAt int64
	lastID     int64
	peers      map[uint64]*recPeer
	inFlight   map[recMessage][]int64
	isolated   map[uint64]bool
}

// recPeer is the recorded state of one Raft.
type recPeer struct {
	raft              *Raft
	id                uint64
	started           bool
	depth             int      // of nested calls
	change            []string // events that are not written yet
	state             recState
	snapshot, applied uint64
	entries           []pb.Entry // after the snapshot
	sent              int        // the number of recorded messages in raft.msgs
	lastSent          recMessage
	request           recMessage // the message that it is handling
	requestID         int64
}

type recState struct {
	term, vote, commit uint64
	role               StateType
}

// recMessage is the content of a message, by which its arrival finds its departure.
type recMessage struct {
	kind                                   pb.MessageType
	from, to, term, index, logTerm, commit uint64
	entries                                int
	reject                                 bool
}

var recRoles = map[StateType]string{StateFollower: "follower", StateCandidate: "candidate", StateLeader: "leader"}

// recCall runs before a method of the student, and its result after it. m may be nil.
func recCall(r *Raft, m *pb.Message) func() {
	if r == nil || r.RaftLog == nil { // newRaft is not written yet
		return func() {}
	}
	rec.Lock()
	defer rec.Unlock()
	p := recPeerOf(r)
	if rec.size > recBytesMax {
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
		if p.depth--; p.depth == 0 {
			p.look()
			p.requestID = 0
		}
	}
}

// recPeerOf notices new tests, new clusters within a test, and restarts.
func recPeerOf(r *Raft) *recPeer {
	if p := rec.peers[r.id]; p != nil && p.raft == r {
		return p
	}
	recOpenFile(r)
	if old := rec.peers[r.id]; old != nil {
		if rec.hasClock || old.raft.RaftLog.storage == r.RaftLog.storage {
			recEvent(`"peer":%d,"do":"crash"`, r.id)
		} else {
			recEvent(`"do":"case"`)
			recNewCase()
		}
		rec.caseAt = rec.at
	}
	rec.peers[r.id] = &recPeer{raft: r, id: r.id}
	return rec.peers[r.id]
}

func recNewCase() {
	rec.peers, rec.inFlight, rec.isolated = map[uint64]*recPeer{}, map[recMessage][]int64{}, map[uint64]bool{}
}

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
func recOpenFile(r *Raft) {
	hasClock := strings.Contains(fmt.Sprintf("%T", r.RaftLog.storage), "raftstore.")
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
	if err != nil {
		fmt.Fprintln(os.Stderr, "recorder.go:", err)
		os.Exit(1)
	}
	rec.file.Close()
	rec.file, rec.test, rec.hasClock = file, test, hasClock
	rec.start, rec.at, rec.caseAt, rec.lastID, rec.size = time.Now(), 0, 0, 0, 0
	recNewCase()
	fmt.Fprintf(file, `{"recording":1,"made_by":"TinyKV","test":"%s","steps":%t}`+"\n", test, !hasClock)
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
	if rec.size += len(lines); rec.size > recBytesMax {
		const note = "Recorder: the recording is full. The rest of the test is missing."
		lines += fmt.Sprintf(`{"at":%d,"do":"note","text":"%s"}`+"\n", rec.at, note)
	}
	rec.file.WriteString(lines)
}

// add adds a line to the peer's present change.
func (p *recPeer) add(format string, values ...interface{}) {
	p.change = append(p.change, fmt.Sprintf(format, values...))
}

// flush writes the present change. The file has no buffer, because a failing test may panic.
func (p *recPeer) flush() {
	if len(p.change) == 0 {
		return
	}
	at := rec.caseAt // a unit test has built all peers before their first step
	if p.started || rec.hasClock {
		recAdvanceTime()
		at = rec.at
	}
	var lines strings.Builder
	for _, event := range p.change {
		fmt.Fprintf(&lines, `{"at":%d,"peer":%d,"do":%s}`+"\n", at, p.id, event)
	}
	recWrite(lines.String())
	p.started, p.change = true, nil
}

// recCommand returns a short JSON text. Long and binary commands stay distinct by a checksum.
func recCommand(data []byte) []byte {
	text := RecDescribe(data)
	if !utf8.ValidString(text) || strings.IndexFunc(text, func(c rune) bool { return c < ' ' }) >= 0 {
		text = fmt.Sprintf("%08x", crc32.ChecksumIEEE(data))
	} else if len(text) > 40 {
		text = fmt.Sprintf("%.28s… %08x", text, crc32.ChecksumIEEE(data))
	}
	quoted, _ := json.Marshal(text) // cannot fail for a string
	return quoted
}

func (p *recPeer) input(m *pb.Message) {
	switch {
	case m.MsgType == pb.MessageType_MsgHup:
		p.add(`"timeout"`)
	case m.MsgType == pb.MessageType_MsgBeat || p.depth > 1:
	case m.MsgType == pb.MessageType_MsgPropose:
		for _, entry := range m.Entries {
			if entry != nil {
				p.add(`"propose","command":%s`, recCommand(entry.Data))
			}
		}
	case m.From != None:
		p.receive(recContent(m, m.From, p.id))
	}
}

func (p *recPeer) receive(m recMessage) {
	sender := rec.peers[m.from]
	if len(rec.inFlight[m]) == 0 && sender != nil && sender != p && !rec.hasClock {
		sender.look()
	}
	if len(rec.inFlight[m]) == 0 {
		recEvent(`"peer":%d,"do":%s,"by_test":%t`, m.from, m.depart(), !rec.hasClock)
	}
	// Of equal messages, the older ones are the more likely to be lost.
	ids := rec.inFlight[m]
	p.request, p.requestID = m, ids[len(ids)-1]
	if rec.inFlight[m] = ids[:len(ids)-1]; len(ids) == 1 {
		delete(rec.inFlight, m)
	}
	p.add(`"receive","id":%d`, p.requestID)
}

func recContent(m *pb.Message, from, to uint64) recMessage {
	content := recMessage{m.MsgType, from, to, m.Term, m.Index, m.LogTerm, m.Commit, len(m.Entries), m.Reject}
	if m.Snapshot != nil && m.Snapshot.Metadata != nil {
		content.index, content.logTerm = m.Snapshot.Metadata.Index, m.Snapshot.Metadata.Term
	}
	return content
}

func (m recMessage) isResponse() bool { return strings.HasSuffix(m.kind.String(), "Response") }

// depart gives the message a number and returns its event.
func (m recMessage) depart() string {
	rec.lastID++
	rec.inFlight[m] = append(rec.inFlight[m], rec.lastID)
	event := fmt.Sprintf(`"send","id":%d,"to":%d,"type":"%s","term":%d`, rec.lastID, m.to, m.kind, m.term)
	switch m.kind {
	case pb.MessageType_MsgAppend:
		event += fmt.Sprintf(`,"index":%d,"log_term":%d,"entries":%d,"commit":%d`, m.index, m.logTerm, m.entries, m.commit)
	case pb.MessageType_MsgRequestVote, pb.MessageType_MsgSnapshot:
		event += fmt.Sprintf(`,"index":%d,"log_term":%d`, m.index, m.logTerm)
	case pb.MessageType_MsgAppendResponse:
		event += fmt.Sprintf(`,"index":%d`, m.index)
	case pb.MessageType_MsgHeartbeat:
		event += fmt.Sprintf(`,"commit":%d`, m.commit)
	}
	if m.isResponse() {
		event += fmt.Sprintf(`,"reject":%t`, m.reject)
	}
	return event
}

// look records all changes since the last call.
func (p *recPeer) look() {
	r := p.raft
	if !p.started {
		p.add(`"start"`)
		p.applied = r.RaftLog.applied
	}
	p.lookAtSnapshot()
	p.lookAtLog()
	if now := (recState{r.Term, r.Vote, r.RaftLog.committed, r.State}); now != p.state || !p.started {
		role, ok := recRoles[now.role]
		if !ok {
			role = "pre_candidate"
		}
		p.state = now
		p.add(`"state","term":%d,"role":"%s","vote":%d,"commit":%d`, now.term, role, now.vote, now.commit)
	}
	p.lookAtApplied()
	p.lookAtMessages()
	p.flush()
}

func (p *recPeer) lookAtSnapshot() {
	var index, term uint64
	if storage := p.raft.RaftLog.storage; storage != nil {
		if first, err := storage.FirstIndex(); err == nil && first > p.snapshot+1 {
			index = first - 1
			term, _ = storage.Term(index) // a Storage keeps this term
		}
	}
	pending, _ := p.logField("pendingSnapshot").(*pb.Snapshot)
	if pending != nil && pending.Metadata != nil && pending.Metadata.Index > index {
		index, term = pending.Metadata.Index, pending.Metadata.Term
	}
	if index > p.snapshot {
		p.snapshot, p.entries = index, recEntriesAfter(index, p.entries)
		p.add(`"snapshot","index":%d,"term":%d`, index, term)
	}
}

// logField returns a field of the skeleton's RaftLog, or nil if the student has removed it.
func (p *recPeer) logField(name string) interface{} {
	field := reflect.ValueOf(p.raft.RaftLog).Elem().FieldByName(name)
	if !field.IsValid() {
		return nil
	}
	return reflect.NewAt(field.Type(), unsafe.Pointer(field.UnsafeAddr())).Elem().Interface()
}

func recEntriesAfter(index uint64, entries []pb.Entry) []pb.Entry {
	for len(entries) > 0 && entries[0].Index <= index {
		entries = entries[1:]
	}
	return entries
}

func (p *recPeer) lookAtLog() {
	entries, ok := p.logField("entries").([]pb.Entry)
	entries = recEntriesAfter(p.snapshot, entries)
	isWhole := func() bool { return len(entries) == 0 || entries[0].Index == p.snapshot+1 }
	if log, has := interface{}(p.raft.RaftLog).(interface{ allEntries() []pb.Entry }); has && !(ok && isWhole()) {
		entries, ok = recEntriesAfter(p.snapshot, log.allEntries()), true
	}
	if !ok || !isWhole() {
		return
	}
	same := recCommonPrefix(p.entries, entries)
	if same == len(entries) && same == len(p.entries) && p.started {
		return
	}
	p.entries = append(p.entries[:same], entries[same:]...)
	var texts []string
	for _, entry := range entries[same:] {
		texts = append(texts, fmt.Sprintf("[%d,%s]", entry.Term, recCommand(entry.Data)))
	}
	p.add(`"log","after":%d,"entries":[%s]`, p.snapshot+uint64(same), strings.Join(texts, ","))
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

func (p *recPeer) lookAtApplied() {
	applied := p.raft.RaftLog.applied
	if p.applied < p.snapshot && p.snapshot <= applied {
		p.applied = p.snapshot
		p.add(`"apply","index":%d,"snapshot":true`, p.snapshot)
	}
	for p.snapshot <= p.applied && p.applied < applied && p.applied-p.snapshot < uint64(len(p.entries)) {
		p.add(`"apply","index":%d,"command":%s`, p.applied+1, recCommand(p.entries[p.applied-p.snapshot].Data))
		p.applied++
	}
}

func (p *recPeer) lookAtMessages() {
	messages := p.raft.msgs
	content := func(i int) recMessage { return recContent(&messages[i], p.id, messages[i].To) }
	if p.sent > len(messages) || p.sent > 0 && content(p.sent-1) != p.lastSent {
		p.sent = 0 // the recorded messages were taken away
	}
	for ; p.sent < len(messages); p.sent++ {
		m := content(p.sent)
		if p.lastSent = m; m.to == None {
			continue
		}
		if p.requestID != 0 && m.isResponse() && m.to == p.request.from {
			p.add(`%s,"answers":%d`, m.depart(), p.requestID)
		} else {
			p.add("%s", m.depart())
		}
	}
}
