// `raft-sim` adds this file beside recorder.go if the lab has a raftstore. It gives each region its own
// group of peers, and lets package seams see what the recorder has read.

package raft

import (
	"fmt"
	"sort"
	"sync"

	pb "github.com/pingcap-incubator/tinykv/proto/pkg/eraftpb"
	"github.com/pingcap-incubator/tinykv/raftsim/seams"
)

func init() { seams.Recorder, recPeerInRegion = recRegions{}, recFindInRegion }

var (
	recGroups      = map[uint64]*recGroup{}
	recRegionPeers = map[*Raft]*recPeer{}
)

func recGroupOf(region uint64) *recGroup {
	if recGroups[region] == nil {
		recGroups[region] = recNewGroup(fmt.Sprintf(`"region":%d,`, region))
	}
	return recGroups[region]
}

func recFindInRegion(r *Raft) *recPeer {
	if p := recRegionPeers[r]; p != nil {
		return p
	}
	region, store, ok := seams.PlaceOf(recStorage.value(r))
	if !ok {
		return nil
	}
	p := &recPeer{recReader: recNewReader(r), id: store, group: recGroupOf(region)}
	p.numberOf = seams.StoreOf
	if storage := p.storage(); storage != nil {
		cache := &recCachedLog{Storage: storage, hasCommits: seams.WatchCommits(storage, "Raft")}
		p.storage = func() Storage { return cache }
	}
	if old := p.group.peers[store]; old != nil {
		old.destroy()
	}
	recRegionPeers[r], p.group.peers[store] = p, p
	return p
}

// destroy records that the peer leaves the members and stops. So its successor may start empty.
func (p *recPeer) destroy() {
	if p.isWritten && !p.isOver {
		p.readMembers()
		others := []uint64{}
		for _, id := range p.voters {
			if id != p.id {
				others = append(others, id)
			}
		}
		p.add(`"members","voters":%s`, recJSON(others))
		p.add(`"crash"`)
		p.flush()
	}
	p.isOver = true
}

// recRegions is the seams.RaftRecorder.
type recRegions struct{}

func (recRegions) State(raft interface{}) (seams.RaftState, bool) {
	rec.Lock()
	defer rec.Unlock()
	p := recRegionPeers[raft.(*Raft)]
	if p == nil || !p.started || rec.size > recBytesMax || recTerm.path == nil || recLog.path == nil {
		return seams.RaftState{}, false
	}
	return seams.RaftState{
		ID: recID.number(p.raft), Term: p.state.term, Vote: p.state.vote, Commit: p.state.commit, Applied: p.applied,
		FirstIndex: p.snapshot + 1, LastIndex: p.snapshot + uint64(len(p.entries)), Role: p.state.role,
	}, true
}

func (recRegions) TermAt(raft interface{}, index uint64) uint64 {
	rec.Lock()
	defer rec.Unlock()
	p := recRegionPeers[raft.(*Raft)]
	if p == nil {
		return 0
	}
	entries := p.entries
	at := sort.Search(len(entries), func(i int) bool { return entries[i].Index >= index })
	if at == len(entries) || entries[at].Index != index {
		return 0
	}
	return entries[at].Term
}

func (recRegions) Members(raft interface{}) []uint64 {
	return recIDsIn(recMembers.in(raft.(*Raft)), 0)
}

func (recRegions) NewEntry() interface{} { return new(pb.Entry) }

func (recRegions) Write(region uint64, fields string) {
	if region != 0 {
		fields = fmt.Sprintf(`"region":%d,%s`, region, fields)
	}
	RecTester("%s", fields)
}

// WriteReady takes neither time nor room from the events, so they are the same without it.
func (recRegions) WriteReady(raft interface{}, fields string) {
	rec.Lock()
	defer rec.Unlock()
	if p := recRegionPeers[raft.(*Raft)]; p != nil && !p.isOver && rec.size <= recBytesMax {
		line := fmt.Sprintf(`{"at":%d,%s"peer":%d,"do":"ready","recording":1,"counted":false,%s}`+"\n", rec.at, p.group.field, p.id, fields)
		recBytesMax += len(line)
		recWrite(line)
	}
}

func (recRegions) TakeInputs(raft interface{}) (count int) {
	rec.Lock()
	defer rec.Unlock()
	if p := recRegionPeers[raft.(*Raft)]; p != nil {
		count, p.inputs = p.inputs, 0
	}
	return count
}

func (recRegions) Destroy(raft interface{}) {
	rec.Lock()
	defer rec.Unlock()
	if p := recRegionPeers[raft.(*Raft)]; p != nil {
		p.destroy()
	}
}

func (recRegions) StopStore(store uint64) {
	RecTester(`"peer":%d,"do":"crash"`, store)
	rec.Lock()
	defer rec.Unlock()
	for _, group := range recGroups {
		if p := group.peers[store]; p != nil {
			p.isOver = true
		}
	}
}

func (recRegions) NewCluster() {
	rec.Lock()
	defer rec.Unlock()
	if rec.file != nil {
		recEvent(`"do":"case"`)
	}
	recOpenFile(true)
	for _, p := range recRegionPeers {
		p.isOver = true
	}
	recGroups = map[uint64]*recGroup{}
}

func (recRegions) Locker() sync.Locker { return &rec }

// A recCachedLog spares the recorder from reading the whole log from badger at each step.
type recCachedLog struct {
	Storage
	hasCommits func() bool
	entries    []pb.Entry
}

// Entries trusts the cache if its last entries are still on disk, as recCommonPrefix does.
func (c *recCachedLog) Entries(low, high uint64) ([]pb.Entry, error) {
	const compared = 32
	known := recEntriesAfter(low-1, c.entries)
	known = known[:len(known)-len(recEntriesAfter(high-1, known))]
	if len(known) > 0 && known[0].Index != low {
		known = nil
	}
	if !c.hasCommits() && uint64(len(known)) == high-low {
		return known, nil
	}
	if kept := len(known) - compared; kept > 0 {
		tail, err := c.Storage.Entries(low+uint64(kept), high)
		if err == nil && recCommonPrefix(known[kept:], tail) == compared {
			c.entries = append(known[:kept], tail...)
			return c.entries, nil
		}
	}
	entries, err := c.Storage.Entries(low, high)
	c.entries = append([]pb.Entry(nil), entries...)
	return entries, err
}
