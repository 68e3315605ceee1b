// Drives the Raft as TinyKV's raftstore does: it compacts between Ready and Advance, and its tester
// drops messages without a word.
package raft_test

import (
	"testing"

	"github.com/pingcap-incubator/tinykv/kv/raftstore"
	pb "github.com/pingcap-incubator/tinykv/proto/pkg/eraftpb"
	"github.com/pingcap-incubator/tinykv/raft"
)

type store struct {
	id, applied uint64
	disk        raftstore.PeerStorage
	node        *raft.RawNode
}

func snapshot(index, term uint64) pb.Snapshot {
	members := &pb.ConfState{Nodes: []uint64{1, 2, 3}}
	return pb.Snapshot{Metadata: &pb.SnapshotMetadata{Index: index, Term: term, ConfState: members}}
}

func (s *store) start() {
	s.node, _ = raft.NewRawNode(&raft.Config{ID: s.id, ElectionTick: 10, HeartbeatTick: 2, Storage: s.disk, Applied: s.applied})
}

func (s *store) handleReady() []pb.Message {
	ready := s.node.Ready()
	if !raft.IsEmptySnap(&ready.Snapshot) {
		s.disk.ApplySnapshot(ready.Snapshot)
		s.applied = ready.Snapshot.Metadata.Index
	}
	if !raft.IsEmptyHardState(ready.HardState) {
		s.disk.SetHardState(ready.HardState)
	}
	s.disk.Append(ready.Entries)
	for _, entry := range ready.CommittedEntries {
		if s.applied = entry.Index; entry.Index%7 == 0 {
			last, _ := s.disk.LastIndex()
			rest, _ := s.disk.Entries(entry.Index+1, last+1)
			s.disk.ApplySnapshot(snapshot(entry.Index, entry.Term))
			s.disk.Append(rest)
		}
	}
	s.node.Advance(ready)
	return ready.Messages
}

func TestStores2C(t *testing.T) {
	var stores []*store
	for id := uint64(1); id <= 3; id++ {
		s := &store{id: id, applied: 5, disk: raftstore.PeerStorage{MemoryStorage: raft.NewMemoryStorage()}}
		s.disk.ApplySnapshot(snapshot(5, 5))
		s.disk.SetHardState(pb.HardState{Term: 5, Commit: 5})
		s.start()
		stores = append(stores, s)
	}
	for tick := 0; tick < 1200; tick++ {
		alone := uint64(tick/60%3 + 1)
		if tick > 900 && tick%50 == 0 {
			stores[tick%3].start()
		}
		for _, s := range stores {
			if s.node.Tick(); tick%3 == 0 {
				_ = s.node.Propose([]byte{'a' + byte(tick%26)})
			}
			for _, m := range s.handleReady() {
				if m.From != alone && m.To != alone {
					_ = stores[m.To-1].node.Step(m)
				}
			}
		}
	}
}
