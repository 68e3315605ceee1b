// This file makes the recorder a package of its own, so that the child of `raft-sim peers` reads a
// student's Raft with the same code. It is never added to a student's package.

package raft

import (
	"bytes"
	"reflect"
	"strings"
	"sync"
)

// Raft takes the place of the student's type, without which recorder.go does not compile.
type Raft struct{}

type (
	// A Field is the path to a field of the student's.
	Field = recField
	// Callers is the stack of a goroutine.
	Callers = recCallers
	// A Holder is a goroutine that takes a lock.
	Holder = recHolder
)

var (
	Named, Is, IsNumber = recNamed, recIs, recIsNumber
	Exported, Command   = recExport, recCommand

	// The student's files call this, and Applying.
	Mark = recMark

	Here, Goroutine       = recHere, recGoroutine
	Blocked, ServiceWaits = recBlocked, recServiceWaits
	SourceOfPanic         = recSourceOfPanic

	AnswerOf, ReplyText, IsRefusal = recAnswerOf, recReplyText, recIsRefusal

	// OnMake runs at the start of Make in a key-value lab, and its result at the end. It gets
	// pointers to Make's channel and to Make's result.
	OnMake func(me int64, applyChannel, made interface{}) func()
	// BeforeApply gets each ApplyMsg in the goroutine that is about to send it.
	BeforeApply = func(message interface{}) {}
)

func Applying(channel, message interface{}) interface{} {
	BeforeApply(message)
	return recApplying(channel, message)
}

// A ClerkCall takes the place of Call of the tester's Clnt, in the labs since 2025.
type ClerkCall = func(server, method string, args, reply interface{}) bool

// ClerkCalls has the ClerkCall of each Clnt.
var ClerkCalls sync.Map

func CallOf(client interface{}) ClerkCall {
	call, _ := ClerkCalls.Load(client)
	return call.(ClerkCall)
}

// LongLock is the time after which a lock that is still held counts as stuck.
const LongLock = recLongLock

// Find returns the field of a struct, or nil.
func (names recNames) Find(t reflect.Type) Field { return names.find(t) }

// Number returns the field of v, or -1.
func (f recField) Number(v reflect.Value) int64 { return f.number(v) }

// Value returns the field of v, or nil.
func (f recField) Value(v reflect.Value) interface{} { return f.value(v) }

// Source returns the field `source` of an event, or nothing.
func (callers recCallers) Source() string { return callers.source() }

// A Cluster makes the readers of one run. Its results are parts of events, as in a recording.
type Cluster struct {
	cluster *recCluster
	written bytes.Buffer
}

func NewCluster(peers int) *Cluster {
	c := &Cluster{}
	c.cluster = recNewCluster(&c.written, peers)
	c.cluster.asksState = true
	return c
}

// TakeNotes returns the lines with the new notes on what cannot be read.
func (c *Cluster) TakeNotes() (notes []string) {
	recGuard.Lock()
	defer recGuard.Unlock()
	for _, line := range strings.Split(c.written.String(), "\n") {
		if strings.Contains(line, `"do":"note"`) {
			notes = append(notes, line)
		}
	}
	c.written.Reset()
	return notes
}

// A Reader reads one life of a peer.
type Reader struct{ peer *recPeer }

// NewReader must be called before the peer starts.
func (c *Cluster) NewReader(me int, applyChannel reflect.Value) Reader {
	recGuard.Lock()
	defer recGuard.Unlock()
	p := c.cluster.addPeer(int64(me))
	p.handlers = 1 // any entry may have changed between two readings
	if lines, ok := p.lines.(*recMarkedLines); ok {
		lines.applyChannel = applyChannel.Pointer()
	}
	return Reader{p}
}

// Watch must be called when the constructor returns, before the Raft's goroutines run.
func (r Reader) Watch(raft interface{}) {
	recGuard.Lock()
	defer recGuard.Unlock()
	r.peer.read(reflect.ValueOf(raft))
	if r.peer.isFirstLife {
		r.peer.readState()
	}
}

// Changes returns the events since the last call. It gets the result of GetState. All goroutines
// must rest.
func (r Reader) Changes(term int, leads bool) []string {
	r.peer.told = &recState{term: int64(term), role: "follower"}
	if leads {
		r.peer.told.role = "leader"
	}
	return r.peer.changes()
}

// SnapshotIndex returns the last index that the log's snapshot replaces.
func (r Reader) SnapshotIndex() int64 { return r.peer.snapshot }

// Compacted tells the reader that the service has called Snapshot with this index.
func (r Reader) Compacted(index int64) {
	r.peer.hasCompacted, r.peer.lastApplied, r.peer.askedSnapshot = true, index, r.peer.appliedUpTo
}

// Applied returns the events of a message that the student's own service gets.
func (r Reader) Applied(message reflect.Value) []string { return r.peer.applied(message) }

func (r Reader) Request(method string, args reflect.Value) string {
	return r.peer.request(method, args)
}

func (r Reader) Reply(method string, args, reply reflect.Value) string {
	return r.peer.reply(method, args, reply)
}

// NoteRequest must be called before the handler of another peer's request runs.
func (r Reader) NoteRequest(from int, method string, args reflect.Value) {
	recGuard.Lock()
	defer recGuard.Unlock()
	r.peer.noteRequest(int64(from), method, args)
}

// NoteApply tells the reader of a command that our own service has got.
func (r Reader) NoteApply(index int64, command interface{}) { r.peer.noteApply(index, command) }

// FollowReply returns a function that gives the source of the reply once a handler has filled it.
func (r Reader) FollowReply(method string, reply reflect.Value) func() string {
	recGuard.Lock()
	defer recGuard.Unlock()
	return r.peer.lines.followReply(strings.TrimPrefix(method, "Raft."), reply)
}

func (r Reader) SourceOfApply(isSnapshot bool, index int64) string {
	return r.peer.lines.ofApply(isSnapshot, index)
}
