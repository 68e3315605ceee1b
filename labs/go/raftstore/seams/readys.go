package seams

// Writes one line for each Ready, with its phases in the order of the student's calls.
// sim/recording/src/recording/read/ready.rs has the fields.

import "fmt"

// readyBytesMax bounds the lines of Readys that no finding points to.
const readyBytesMax = 16 << 20

var (
	readyBytes int
	// The numbers go on after a restart and in a new cluster, so that a finding can name a Ready.
	readyCounts = map[[2]uint64]int{} // by region and store
)

// A readyLine is one call of HandleRaftReady, or a single phase outside of it.
type readyLine struct {
	Number    int      `json:"number"`
	Inputs    int      `json:"inputs,omitempty"`
	IsOutside bool     `json:"outside,omitempty"`
	IsSparse  bool     `json:"sparse,omitempty"`
	Disk      *disk    `json:"disk,omitempty"`
	Phases    []*phase `json:"phases"`

	peer      *peer
	hasNews   bool // more than heartbeats
	isWritten bool
}

// A disk has term, vote, commit and last index of raftdb, and applied and truncated index of kvdb.
type disk [6]uint64

// readDisk returns nil if the disk cannot be read, or is as it was at the last call.
func (p *peer) readDisk() *disk {
	raftState, hasRaftState := p.savedRaftState()
	applyState, hasApplyState := p.savedApplyState()
	hard := raftState.get("HardState")
	now := &disk{
		hard.get("Term").number(), StoreOf(hard.get("Vote").number()), hard.get("Commit").number(), raftState.get("LastIndex").number(),
		applyState.get("AppliedIndex").number(), applyState.get("TruncatedState", "Index").number(),
	}
	if !hasRaftState || !hasApplyState || p.disk != nil && *p.disk == *now {
		return nil
	}
	p.disk = now
	return now
}

// lineFor returns the line to which a call belongs.
func (p *peer) lineFor(call callSite) *readyLine {
	if !p.ready.isHandled || !call.isInReady {
		return &readyLine{peer: p, IsOutside: true}
	}
	if p.line == nil {
		// Another goroutine may have applied entries since the last Ready.
		hasChanged := p.readDisk() != nil
		p.line = &readyLine{peer: p, Disk: p.disk, hasNews: hasChanged}
	}
	return p.line
}

// endLine runs when HandleRaftReady returns or panics.
func (p *peer) endLine() {
	line, inputs := p.line, Recorder.TakeInputs(p.raft)
	if p.line = nil; line == nil {
		return
	}
	line.IsSparse = readyBytes > readyBytesMax
	if isBlamed := line.Number > 0; isBlamed || line.hasNews && !p.isSparse {
		line.Inputs, p.isSparse = inputs, line.IsSparse
		line.write()
	}
}

func (l *readyLine) takeNumber() {
	if place := [2]uint64{l.peer.region.id, l.peer.store}; l.Number == 0 {
		readyCounts[place]++
		l.Number = readyCounts[place]
	}
}

func (l *readyLine) write() {
	l.takeNumber()
	object := asJSON(l)
	l.isWritten, readyBytes = true, readyBytes+len(object)
	Recorder.WriteReady(l.peer.raft, object[1:len(object)-1])
}

// A culprit is what a finding points to. Each part may be missing.
type culprit struct {
	store uint64
	phase *phase
	stack stack
}

// fields returns the fields of the finding's note. It sees to it that the phase gets written.
func (c culprit) fields() string {
	about := ""
	if c.phase != nil {
		line := c.phase.line
		if line.takeNumber(); !line.isWritten && line != line.peer.line {
			line.write()
		}
		about = fmt.Sprintf(`,"about":{"peer":%d,"ready":%d,"phase":%d}`, c.store, line.Number, c.phase.position)
	} else if c.store != 0 {
		about = fmt.Sprintf(`,"about":{"peer":%d}`, c.store)
	}
	return about + c.stack.source()
}

// report records a violation that no single call has caused.
func (p *peer) report(broken rule, format string, values ...interface{}) {
	p.region.report(broken, culprit{store: p.store}, format, values...)
}
