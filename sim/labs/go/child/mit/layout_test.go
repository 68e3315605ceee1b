package main

import (
	"fmt"
	"reflect"
	"sync/atomic"
	"testing"

	"raftsim/protocol"
)

func TestALogIsLocatedHoweverItIsKept(t *testing.T) {
	type entries = []protocol.Entry
	entry := func(term int64, command string) protocol.Entry { return protocol.Entry{Term: term, Command: command} }
	a, b, empty, c := entry(1, "a"), entry(1, "b"), entry(2, ""), entry(2, "c")
	none, upToB := protocol.Snapshot{}, protocol.Snapshot{Index: 2, Term: 1}
	for name, test := range map[string]struct {
		log      entries
		snapshot protocol.Snapshot
		want     string
	}{
		"no placeholder":             {entries{a, b}, none, "{{0 0} [{1 a} {1 b}]}"},
		"placeholder of term -1":     {entries{entry(-1, "0"), a}, none, "{{0 0} [{1 a}]}"},
		"only a placeholder":         {entries{entry(1, "")}, upToB, "{{2 1} []}"},
		"only an empty entry":        {entries{empty}, upToB, "{{2 1} [{2 }]}"},
		"last compacted entry stays": {entries{b, empty, c}, upToB, "{{2 1} [{2 } {2 c}]}"},
		"placeholder was an entry":   {entries{entry(1, "c")}, upToB, "{{2 1} []}"},
		"log is not shortened yet":   {entries{{}, a, b, empty}, upToB, "{{2 1} [{2 }]}"},
		"snapshot is not saved yet":  {entries{{}, empty, c}, none, "{{2 0} [{2 } {2 c}]}"},
	} {
		l := layout{compacted: true}
		proposed := proposals{"a": {1, 1}, "b": {2, 1}, "c": {4, 2}}
		if got := fmt.Sprint(l.locate(test.log, test.snapshot, proposed)); got != test.want {
			t.Errorf("%s: got %s, want %s", name, got, test.want)
		}
	}
}

func TestFieldsAreFoundBehindPointersAndInGroups(t *testing.T) {
	type entry struct {
		LogTerm uint32
		Data    any
	}
	type log struct{ entries []*entry }
	type saved struct {
		voted_for *int
		log       *log
	}
	raft := &struct {
		saved
		commitIdx atomic.Int32
	}{}
	raft.commitIdx.Store(7)
	if commit, _ := number(commitField.in(reflect.ValueOf(raft))); commit != 7 {
		t.Errorf("commit index: got %d", commit)
	}
	state := reflect.ValueOf(&raft.saved)
	if _, voted := number(voteField.in(state)); voted || !voteField.in(state).IsValid() || logField.in(state).IsValid() {
		t.Error("nil pointers must read as no vote and no log")
	}
	raft.log = &log{[]*entry{nil, {3, "x"}, nil}}
	if got := fmt.Sprint(readEntries(logField.in(state))); got != "[{0 } {3 x}]" {
		t.Errorf("log: got %s", got)
	}
}

func TestASimilarFieldDoesNotHideTheRightOne(t *testing.T) {
	type entry struct {
		Term int
		Msg  any
	}
	type log struct{ entries []entry }
	type Raft struct {
		voteTotal, votedFor int
		status              bool
		state               int
		pendingLog, queue   []entry
		saved               log
	}
	type request struct {
		LastEntry           entry
		LogTerm, LeaderTerm int
	}
	for _, test := range []struct {
		field *field
		in    any
		want  string
	}{
		{voteField, Raft{}, "votedFor"},
		{roleField, Raft{}, "state"},
		{logField, Raft{}, "entries"},
		{entryCommandField, entry{}, "Msg"},
		{termField, request{}, "LeaderTerm"},
	} {
		owner := reflect.TypeOf(test.in)
		if got := owner.FieldByIndex(test.field.path(owner)).Name; got != test.want {
			t.Errorf("got %q, want %q", got, test.want)
		}
	}
}
