// The layout says how the student's fields map to the paper's indexes and votes.
//
// Names only suggest a layout. The facts decide: what a new peer holds, what peers send, accept and
// apply, and that an entry keeps its index when a snapshot shortens the log. A guess goes when
// another fits the facts better.
//
// If no guess fits, either the recorder or the Raft is wrong. The recorder writes its best reading,
// and `raft-sim` tests that against the peers' messages and applies before it reports a finding.

package raft

import (
	"bytes"
	"encoding/json"
	"fmt"
	"io/ioutil"
	"os"
	"path/filepath"
	"reflect"
	"regexp"
	"sort"
	"strconv"
)

// recLayout is the same for all peers.
var recLayout recLearnt

type recLearnt struct {
	HasBegun, HasSeenEntry bool
	StartedPeers           uint64 // a bit for each daemon that has had a life

	Roles map[string]string // from the student's constants to the format's names

	Placeholder    string // the only entry of a new peer, if it has one
	HasPlaceholder bool   // the first entry came into log[1]

	Bias                          int64 // 1 if the first entry has index 0
	BiasIsSettled, BiasIsDisputed bool

	Offsets           []recOffset // the likeliest first
	OffsetIsConfirmed bool
	Ends              []recEnd
	EndIsConfirmed    bool
	LogIsUnknown      bool

	FirstCommit, FirstSentCommit int64 // their values while nothing is committed
	CommitIsRelative             *bool // commitIndex counts from the snapshot

	NoVoteIsZero  bool
	VoteIsNext    bool // a vote is the candidate's number plus 1
	VoteIsCount   bool // a candidate counts its votes there
	VoteIsUnknown bool
}

// beginLayout makes the guesses from the first peer of a test, whose log is still empty.
func (p *recPeer) beginLayout() {
	recLayout.HasBegun, recLayout.Roles = true, map[string]string{}
	recLayout.FirstCommit = recRaft.commit.number(p.raft)
	recLayout.FirstSentCommit = recLayout.FirstCommit
	if slots, ok := p.slots(); ok {
		if slots.count == 1 {
			recLayout.Placeholder = slots.at(0).text()
		}
		recLayout.Offsets, recLayout.Ends = p.guessOffsets(slots), p.guessEnds()
	}
}

// learnFromFirstEntry tells a placeholder from a slot that was only allocated in advance.
func (l *recLearnt) learnFromFirstEntry(slots recSlots) {
	place := slots.whole()
	if l.HasSeenEntry || slots.last(place) == 0 {
		return
	}
	l.HasSeenEntry, l.HasPlaceholder = true, place.first == 0
	if recRaft.commit != nil && l.FirstCommit == -1 && !l.HasPlaceholder {
		l.Bias = 1
	}
	sort.SliceStable(l.Offsets, func(i, j int) bool { return l.Offsets[i].oddness() < l.Offsets[j].oddness() })
}

// testBias compares the prevLogIndex of a request with the place of its first entry in the log.
func (p *recPeer) testBias(prev int64, entry recEntry) {
	// With a placeholder, the slots have the paper's indexes, and any other number is a mistake.
	fromOne, fromZero := p.holds(prev+1, entry), p.holds(prev+2, entry) && !recLayout.HasPlaceholder
	if fromOne == fromZero {
		return
	}
	bias := int64(0)
	if fromZero {
		bias = 1
	}
	// Before the first entry, both 0 and -1 may just mean "none". So that request cannot overrule.
	if recLayout.BiasIsDisputed = bias != recLayout.Bias && prev+bias == 0; !recLayout.BiasIsDisputed {
		recLayout.Bias, recLayout.BiasIsSettled = bias, true
	}
}

// index returns the field of v as the paper counts, or -1.
func (f recField) index(v reflect.Value) int64 {
	if f == nil || recLayout.BiasIsDisputed {
		return -1
	}
	return f.number(v) + recLayout.Bias
}

// smallNumbers lists the numbers of the Raft that begin as an index would, without the excluded.
func (p *recPeer) smallNumbers(excluded *regexp.Regexp) (fields []recField) {
	for _, field := range recFieldsIn(p.raft) {
		if !recIsNumber(field.of) || excluded != nil && excluded.MatchString(field.name) {
			continue
		}
		if value := field.path.number(p.raft); -1 <= value && value <= 1 {
			fields = append(fields, field.path)
		}
	}
	return fields
}

// stopReadingLogs turns the rules about logs and commit indexes off, for all peers.
func (p *recPeer) stopReadingLogs(kind, why, part string) {
	recLayout.LogIsUnknown = true
	text := fmt.Sprintf("logs are not read after %s.", why)
	if recGivenNames[part] == "" {
		text += fmt.Sprintf(" %s `%s = NAME`.", recHowToName, part)
	}
	p.cluster.note(kind, text)
}

// A daemon sees only a part of the facts, and a restarted one has missed the first. So daemons keep
// the layout in a file.
func (c *recCluster) layoutFile() string {
	folder, name := filepath.Split(c.path)
	return filepath.Join(folder, "."+name+".layout")
}

func (c *recCluster) loadLayout() {
	var loaded recLearnt
	text, err := ioutil.ReadFile(c.layoutFile())
	if err == nil && !bytes.Equal(text, c.layout) && json.Unmarshal(text, &loaded) == nil {
		recLayout = loaded
	} else if c.layout != nil {
		return
	}
	c.layout = recJSON(recLayout)
}

func (c *recCluster) saveLayout() {
	text := recJSON(recLayout)
	if bytes.Equal(text, c.layout) {
		return
	}
	c.layout = text
	// A daemon may be killed while it writes.
	draft := c.layoutFile() + strconv.Itoa(os.Getpid())
	if err := ioutil.WriteFile(draft, text, 0666); err != nil {
		recLinesLost(c.path, err)
	} else if os.Rename(draft, c.layoutFile()) != nil { // Windows refuses while another one reads
		ioutil.WriteFile(c.layoutFile(), text, 0666)
	}
}
