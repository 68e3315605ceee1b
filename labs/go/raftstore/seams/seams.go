// Package seams judges a student's raftstore where it meets the course's code: at the transport, the
// callbacks and the clients, and after each HandleRaftReady. `raft-sim` adds the calls.
//
// The package imports nothing of the lab, because any package of the lab may call it. It finds the
// skeleton's fields by their names, and reads the real badger. It never decodes an entry, whose
// format is the student's. A rule whose fields are missing is not judged, and the verdict says so.
//
// Like TinyKV, it is written in Go 1.13.
package seams

import (
	"encoding/json"
	"fmt"
	"sync"
	"time"
)

// A rule has the word of sim/recording/src/recording/raftstore.rs.
type rule string

const (
	sentBeforeSaved   rule = "sent_before_saved"
	raftStateUnsaved  rule = "raft_state_unsaved"
	applyStateUnsaved rule = "apply_state_unsaved"
	regionUnsaved     rule = "region_unsaved"
	stateFalls        rule = "state_falls"
	destroyedPeerKept rule = "destroyed_peer_kept"
	storeMetaDiffers  rule = "store_meta_differs"
	membersDiffer     rule = "members_differ"
	epochReused       rule = "epoch_reused"
	replicasDiffer    rule = "replicas_differ"
	staleRead         rule = "stale_read"
	neverAnswered     rule = "never_answered"
	answeredTwice     rule = "answered_twice"
	wrongResponse     rule = "wrong_response"
	batchWrittenTwice rule = "batch_written_twice"
)

// grace is how long a raftstore may put work off, as one does that applies in another goroutine.
const grace = 300 * time.Millisecond

// RaftState is what the recorder has last seen of a Raft.
type RaftState struct {
	ID, Term, Vote, Commit, Applied uint64
	FirstIndex, LastIndex           uint64
	Role                            string
}

// A RaftRecorder is the recorder in package raft. Its arguments `raft` are of type *raft.Raft.
type RaftRecorder interface {
	// State returns false if the Raft cannot be read.
	State(raft interface{}) (RaftState, bool)
	// TermAt returns 0 for an entry that is not in the log.
	TermAt(raft interface{}, index uint64) uint64
	// Members returns the ids in Prs, or nil.
	Members(raft interface{}) []uint64
	NewEntry() interface{}
	// Write adds a line to the recording of a region, or with 0 to those of all regions.
	Write(region uint64, fields string)
	// WriteReady adds the line of a Ready.
	WriteReady(raft interface{}, fields string)
	// TakeInputs returns the number of inputs that were recorded since the last call.
	TakeInputs(raft interface{}) int
	Destroy(raft interface{})
	StopStore(store uint64)
	// NewCluster opens the recording, or begins a new case in it.
	NewCluster()
	// Locker returns the lock that the other methods take.
	Locker() sync.Locker
}

// Recorder is set by package raft.
var Recorder RaftRecorder

// guard protects all of this package but the places. Its holder may call the Recorder.
var guard sync.Mutex

var (
	judged           = map[rule]bool{}
	missing, remarks []string
	saidMissing      = map[string]bool{}
)

// Missing names a function of the skeleton that `raft-sim` has not found. It is called in an init.
func Missing(name string) { missing = append(missing, name) }

// Remark adds a sentence to the coverage. It is called in an init.
func Remark(text string) { remarks = append(remarks, text) }

// sayMissing rules out a pass.
func sayMissing(name string) {
	if !saidMissing[name] {
		saidMissing[name] = true
		text := "Recorder: the raftstore was only partly checked, because the skeleton's " + name + " is missing or declared differently."
		Recorder.Write(0, note("unread", text))
	}
}

// judge notes that a rule had the facts that it needs.
func judge(rules ...rule) {
	for _, r := range rules {
		if !judged[r] {
			judged[r] = true
			Recorder.Write(0, fmt.Sprintf(`"do":"judged","rule":"%s"`, r))
		}
	}
}

// report records the region's first violation of a rule.
func (r *region) report(broken rule, blamed culprit, format string, values ...interface{}) {
	if !r.reported[broken] {
		r.reported[broken] = true
		Recorder.Write(r.id, note(string(broken), fmt.Sprintf(format, values...))+blamed.fields())
	}
}

func note(kind, text string) string {
	return fmt.Sprintf(`"do":"note","kind":"%s","text":%s`, kind, asJSON(text))
}

func asJSON(value interface{}) string {
	text, _ := json.Marshal(value) // cannot fail for texts
	return string(text)
}
