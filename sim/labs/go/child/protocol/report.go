//go:build go1.21

package protocol

import (
	"encoding/json"
	"maps"
)

type Entry struct {
	Term    int64
	Command string
}

func (e Entry) MarshalJSON() ([]byte, error) { return json.Marshal([]any{e.Term, e.Command}) }

// A Snapshot is known by its last entry. The term is 0 if it is unknown.
type Snapshot struct{ Index, Term int64 }

// A Log has the entries after its snapshot.
type Log struct {
	Snapshot Snapshot
	Entries  []Entry
}

// A Reporter turns the states of one peer into changes. Each start needs a new one.
type Reporter struct {
	Peer  int
	state Event
	log   *Log
}

// State reports term, role, vote and commit index if one of them has changed.
func (r *Reporter) State(a *Answer, state Event) {
	if !maps.Equal(state, r.state) {
		r.state = maps.Clone(state)
		a.Add(r.Peer, "state", state)
	}
}

// Log reports a new snapshot, and the entries from the first changed one on.
func (r *Reporter) Log(a *Answer, log Log) {
	var old Log
	if r.log != nil {
		old = *r.log
	}
	dropped := int(log.Snapshot.Index - old.Snapshot.Index)
	if dropped > 0 {
		event := Event{"index": log.Snapshot.Index}
		if log.Snapshot.Term > 0 {
			event["term"] = log.Snapshot.Term
		}
		a.Add(r.Peer, "snapshot", event)
		old.Entries = old.Entries[min(dropped, len(old.Entries)):]
	}
	same := 0
	for dropped >= 0 && same < min(len(old.Entries), len(log.Entries)) && old.Entries[same] == log.Entries[same] {
		same++
	}
	if r.log == nil || same < max(len(old.Entries), len(log.Entries)) {
		changed := append([]Entry{}, log.Entries[same:]...)
		a.Add(r.Peer, "log", Event{"after": log.Snapshot.Index + int64(same), "entries": changed})
	}
	r.log = &log
}
