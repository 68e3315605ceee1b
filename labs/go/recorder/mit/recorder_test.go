package raft

import (
	"io/ioutil"
	"reflect"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
)

type entry struct {
	Term    int
	Command interface{}
}

// readerOf forgets all that was learnt, and reads this Raft as it is after its constructor.
func readerOf(raft interface{}) *recPeer {
	recFindState, recLayout = sync.Once{}, recLearnt{}
	p := recNewCluster(ioutil.Discard, 3).addPeer(0)
	p.handlers = 1
	p.read(reflect.ValueOf(raft))
	p.changes()
	return p
}

func expect(t *testing.T, p *recPeer, want string) {
	t.Helper()
	if got := strings.Join(p.changes(), " "); !strings.Contains(got, want) {
		t.Errorf("got %s, want %s", got, want)
	}
}

func TestALogIsLocatedHoweverItIsKept(t *testing.T) {
	a, b, c := entry{1, "a"}, entry{1, "b"}, entry{2, "c"}
	type named struct {
		currentTerm, lastIncludedIndex int
		log                            []entry
	}
	type first struct {
		currentTerm, firstIndex int
		log                     []entry
	}
	type misnamed struct {
		currentTerm, wantedSnapshotIndex, gone int
		log                                    []entry
	}
	type unnamed struct {
		currentTerm, last, gone int
		log                     []entry
	}
	for name, test := range map[string]struct{ start, full, compacted interface{} }{
		"placeholder":      {named{0, 0, []entry{{}}}, named{2, 0, []entry{{}, a, b, c}}, named{2, 2, []entry{{Term: 1}, c}}},
		"no placeholder":   {named{0, 0, nil}, named{2, 0, []entry{a, b, c}}, named{2, 2, []entry{c}}},
		"with a term":      {named{0, -1, []entry{{Term: 1}}}, named{2, -1, []entry{{Term: 1}, a, b, c}}, named{2, 2, []entry{c}}},
		"last entry stays": {named{0, 0, []entry{{}}}, named{2, 0, []entry{{}, a, b, c}}, named{2, 2, []entry{b, c}}},
		"allocated early":  {named{0, 0, make([]entry, 9)}, named{2, 0, []entry{{}, a, b, c, {}}}, named{2, 2, []entry{b, c, {}}}},
		"first index":      {first{0, 1, nil}, first{2, 1, []entry{a, b, c}}, first{2, 3, []entry{c}}},
		"next index":       {first{0, 0, []entry{{}}}, first{2, 0, []entry{{}, a, b, c}}, first{2, 3, []entry{c}}},
		"misleading name":  {misnamed{0, 0, 0, nil}, misnamed{2, 0, 0, []entry{a, b, c}}, misnamed{2, 9, 2, []entry{c}}},
		"unknown name":     {unnamed{0, 0, 0, []entry{{}}}, unnamed{2, 3, 0, []entry{{}, a, b, c}}, unnamed{2, 3, 2, []entry{b, c}}},
	} {
		t.Run(name, func(t *testing.T) {
			raft := reflect.New(reflect.TypeOf(test.start))
			raft.Elem().Set(reflect.ValueOf(test.start))
			p := readerOf(raft.Interface())
			raft.Elem().Set(reflect.ValueOf(test.full))
			expect(t, p, `"log","after":0,"entries":[[1,"a"],[1,"b"],[2,"c"]]`)
			raft.Elem().Set(reflect.ValueOf(test.compacted))
			Reader{p}.Compacted(2)
			if got := p.changes(); len(got) != 1 || !strings.HasPrefix(got[0], `"snapshot","index":2`) {
				t.Errorf("got %s, want only a snapshot up to 2", got)
			}
		})
	}
}

func TestAnOffsetBehindAnEmptyLogIsTheNextIndex(t *testing.T) {
	raft := &struct {
		currentTerm, logOffset int
		log                    []entry
	}{log: []entry{{}}}
	p := readerOf(raft)
	raft.log = append(raft.log, entry{1, "a"}, entry{1, "b"})
	p.changes()
	raft.logOffset, raft.log = 3, nil
	Reader{p}.Compacted(2)
	expect(t, p, `"snapshot","index":2`)
	raft.log = []entry{{1, "c"}}
	expect(t, p, `"log","after":2,"entries":[[1,"c"]]`)
}

type store interface{ size() int }

type memoryStore struct{ items []*entry }

func (s *memoryStore) size() int { return len(s.items) }

func TestFieldsAreFoundBehindPointersAndInterfaces(t *testing.T) {
	type saved struct {
		voted_for *int
		cur_term  uint32
	}
	type Raft struct {
		saved
		commitIdx atomic.Int32
		store     store
	}
	log, candidate := &memoryStore{[]*entry{nil}}, 2
	raft := &Raft{store: log}
	p := readerOf(raft)
	raft.saved, log.items = saved{&candidate, 3}, append(log.items, &entry{3, "x"})
	raft.commitIdx.Store(1)
	expect(t, p, `"entries":[[3,"x"]] "state","term":3,"vote":2,"commit":0 "state","term":3,"vote":2,"commit":1`)
}

func TestNumbersThatCountFromOneAreShifted(t *testing.T) {
	raft := &struct{ currentTerm, votedFor, role, commitIndex int }{commitIndex: 1}
	p := readerOf(raft)
	raft.currentTerm, raft.votedFor, raft.role, raft.commitIndex = 1, 1, 1, 3
	expect(t, p, `"term":1,"role":"candidate","vote":0,"commit":2`)
}

func TestASimilarFieldDoesNotHideTheRightOne(t *testing.T) {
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
	recGivenNames = map[string]string{"log": "pendingLog", "vote": "vote_total"}
	defer func() { recGivenNames = nil }()
	for _, test := range []struct {
		names recNames
		in    interface{}
		want  string
	}{
		{recVoteNames, Raft{}, "votedFor"},
		{recRoleNames, Raft{}, "state"},
		{recLogNames, Raft{}, "entries"},
		{recMessageTermNames, request{}, "LeaderTerm"},
		{recLogNames.orGiven("log"), Raft{}, "pendingLog"},
		{recVoteNames.orGiven("vote"), Raft{}, "voteTotal"},
	} {
		owner := reflect.TypeOf(test.in)
		if got := owner.FieldByIndex(test.names.find(owner)).Name; got != test.want {
			t.Errorf("got %q, want %q", got, test.want)
		}
	}
}

func TestEntriesWithIndexesTeachWhatAnEmptyLogMeans(t *testing.T) {
	type indexed struct{ Term, Index int }
	raft := &struct {
		currentTerm, lastIncludedIndex int
		log                            []indexed
	}{}
	p := readerOf(raft)
	raft.log = []indexed{{1, 1}, {1, 2}, {1, 3}}
	p.changes()
	raft.lastIncludedIndex, raft.log = 2, raft.log[2:]
	Reader{p}.Compacted(2)
	expect(t, p, `"snapshot","index":2`)
	p.noteRequest(1, "InstallSnapshot", reflect.ValueOf(&snapshotArgs{4, 4}))
	raft.lastIncludedIndex, raft.log = 4, nil // installed, just behind the end of the log
	expect(t, p, `"snapshot","index":4`)
}

func TestACountInTheFieldOfTheVoteIsNoVote(t *testing.T) {
	raft := &struct {
		currentTerm, votedFor int
		role                  string
	}{0, -1, "follower"}
	p := readerOf(raft)
	raft.currentTerm, raft.votedFor, raft.role = 1, 1, "candidate"
	expect(t, p, `"term":1,"role":"candidate","vote":0`)
	raft.votedFor, raft.role = 2, "leader"
	expect(t, p, `"term":1,"role":"leader","vote":0`)
	raft.currentTerm, raft.role = 2, "follower"
	expect(t, p, `"term":2,"role":"follower","vote":2`)
}

func TestANumberEndsTheLogOnlyIfItFollowsTheLogAndThePeerConfirmsIt(t *testing.T) {
	for next, want := range map[int]string{4: `"log","after":1,"entries":[]`, 3: ``} {
		raft := &struct {
			currentTerm, nextIndex int
			role                   string
			log                    []entry
		}{0, 1, "follower", []entry{{}}}
		p := readerOf(raft)
		raft.nextIndex, raft.log = next, append(raft.log, entry{1, "a"}, entry{1, "b"}, entry{1, "c"})
		p.changes()
		raft.nextIndex = 2
		if events := p.changes(); events != nil {
			t.Errorf("%s before the refusal", events)
		}
		p.noteRefusal(recEntryID{3, 1})
		if got := strings.Join(p.changes(), " "); got != want {
			t.Errorf("got %s, want %s", got, want)
		}
	}
}

func TestACommitIndexThatFallsBelowTheFirstSnapshotCountsFromIt(t *testing.T) {
	raft := &struct {
		currentTerm, commitIndex, lastIncludedIndex int
		log                                         []entry
	}{}
	p := readerOf(raft)
	raft.commitIndex, raft.log = 2, []entry{{1, "a"}, {1, "b"}, {1, nil}}
	p.changes()
	raft.commitIndex, raft.lastIncludedIndex, raft.log = 0, 3, nil
	Reader{p}.Compacted(2)
	expect(t, p, `"commit":3`)
}

func TestACommandHasTheSameTextOnAllPeers(t *testing.T) {
	type PutArgs struct{ Key, Value string }
	type op struct {
		Id   int
		Req  interface{}
		Done chan bool
		own  *int
	}
	text := func(command interface{}) string { return string(recCommand(command)) }
	atLeader := text(&op{7, &PutArgs{"k", "a"}, make(chan bool), new(int)})
	if atFollower := text(op{Id: 7, Req: PutArgs{"k", "a"}}); atLeader != atFollower || !strings.HasPrefix(atLeader, `"Put k a #`) {
		t.Errorf("got %s and %s", atLeader, atFollower)
	}
	if atLeader == text(op{Id: 8, Req: PutArgs{"k", "a"}}) {
		t.Error("two commands have one text")
	}
}

func TestASnapshotMayEndAtTheFirstEntry(t *testing.T) {
	raft := &struct {
		currentTerm, lastIncludedIndex int
		log                            []entry
	}{log: []entry{{}}}
	p := readerOf(raft)
	raft.log = append(raft.log, entry{1, "a"}, entry{1, "b"})
	p.changes()
	raft.lastIncludedIndex, raft.log = 1, []entry{{Term: 1}, {1, "b"}}
	Reader{p}.Compacted(1)
	if got := p.changes(); len(got) != 1 || got[0] != `"snapshot","index":1,"term":1` {
		t.Errorf("got %s, want only a snapshot up to 1", got)
	}
}

func TestASnapshotOfThePlaceholderMovesNoEntry(t *testing.T) {
	raft := &struct {
		currentTerm, lastIncludedIndex int
		log                            []entry
	}{0, -1, []entry{{}}}
	p := readerOf(raft)
	raft.log = append(raft.log, entry{1, "a"}, entry{1, "b"})
	p.changes()
	raft.lastIncludedIndex, raft.log = 0, raft.log[1:]
	if got := p.changes(); got != nil {
		t.Errorf("got %s, want no change", got)
	}
}

func TestTheOffsetBesideTheLogWinsOverOneThatRunsAhead(t *testing.T) {
	type store struct {
		last int
		log  []entry
	}
	raft := &struct {
		currentTerm, wantedSnapshotIndex int
		saved                            store
	}{}
	p := readerOf(raft)
	raft.saved.log = []entry{{1, "a"}, {1, "b"}, {1, "c"}, {1, "d"}}
	p.changes()
	raft.wantedSnapshotIndex, raft.saved = 2, store{2, raft.saved.log[2:]}
	Reader{p}.Compacted(2)
	expect(t, p, `"snapshot","index":2`)
	raft.wantedSnapshotIndex = 3
	if got := p.changes(); got != nil {
		t.Errorf("got %s before the log is cut", got)
	}
}

func TestAPeerThatCampaignsAtOnceLeadsOnlyWithVotes(t *testing.T) {
	type voteArgs struct{ Term int }
	type voteReply struct{ VoteGranted bool }
	for granted, want := range map[bool]string{true: `"role":"leader"`, false: `"role":"follower"`} {
		raft := &struct{ currentTerm, votedFor, role int }{1, 0, 1}
		p := readerOf(raft)
		p.request("RequestVote", reflect.ValueOf(&voteArgs{1}))
		p.awaitVote(2, reflect.TypeOf(voteReply{}))
		p.receiveReply(2, recEncode(recEncode(voteReply{granted})), true)
		raft.role = 2
		expect(t, p, want)
	}
}
