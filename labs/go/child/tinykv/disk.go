//go:build go1.21

package main

import (
	"bytes"
	"fmt"
	"slices"

	pb "github.com/pingcap-incubator/tinykv/proto/pkg/eraftpb"
	raft "github.com/pingcap-incubator/tinykv/raft"

	"raftsim/protocol"
)

// A disk is a raft.Storage that outlives crashes. It behaves like the course's PeerStorage.
type disk struct {
	voters         []uint64 // as of the applied entry; none on an empty disk
	hard           pb.HardState
	base, baseTerm uint64     // the last compacted entry
	entries        []pb.Entry // after base; never changed in place
	applied        uint64
}

// newDisk returns the disk of a first member. The raftstore begins its log at index 5 and term 5,
// so that a peer with an empty disk always needs a snapshot.
func newDisk(voters []uint64, start uint64) *disk {
	return &disk{voters: voters, hard: pb.HardState{Term: start, Commit: start}, base: start, baseTerm: start, applied: start}
}

func (d *disk) last() uint64 { return d.base + uint64(len(d.entries)) }

func (d *disk) members() *pb.ConfState { return &pb.ConfState{Nodes: slices.Clone(d.voters)} }

func (d *disk) InitialState() (pb.HardState, pb.ConfState, error) { return d.hard, *d.members(), nil }
func (d *disk) FirstIndex() (uint64, error)                       { return d.base + 1, nil }
func (d *disk) LastIndex() (uint64, error)                        { return d.last(), nil }

func (d *disk) Entries(lo, hi uint64) ([]pb.Entry, error) {
	switch {
	case lo <= d.base:
		return nil, raft.ErrCompacted
	case lo > hi || hi > d.last()+1:
		return nil, raft.ErrUnavailable
	}
	return slices.Clone(d.entries[lo-d.base-1 : hi-d.base-1]), nil
}

func (d *disk) Term(index uint64) (uint64, error) {
	if index == d.base {
		return d.baseTerm, nil
	}
	entries, err := d.Entries(index, index+1)
	if err != nil {
		return 0, err
	}
	return entries[0].Term, nil
}

func (d *disk) Snapshot() (pb.Snapshot, error) {
	term, err := d.Term(d.applied)
	metadata := &pb.SnapshotMetadata{ConfState: d.members(), Index: d.applied, Term: term}
	return pb.Snapshot{Data: []byte("snapshot"), Metadata: metadata}, err
}

// compact keeps the last applied entry. The raftstore does so too, and Rafts may rely on it.
func (d *disk) compact() {
	if d.applied > d.base+1 && d.applied <= d.last() {
		dropped := d.applied - 1 - d.base
		d.base, d.baseTerm, d.entries = d.applied-1, d.entries[dropped-1].Term, d.entries[dropped:]
	}
}

func hasSnapshot(ready raft.Ready) bool {
	return ready.Snapshot.Metadata != nil && ready.Snapshot.Metadata.Index > 0
}

// after returns the disk as it will be when the Ready is saved, and true if that needs a write.
func (d disk) after(ready raft.Ready) (result disk, changed bool) {
	if !sameHardState(ready.HardState, pb.HardState{}) && !sameHardState(ready.HardState, d.hard) {
		d.hard, changed = ready.HardState, true
	}
	if hasSnapshot(ready) {
		last := ready.Snapshot.Metadata
		d.base, d.baseTerm, d.applied, d.entries, changed = last.Index, last.Term, last.Index, nil, true
		if last.ConfState != nil {
			d.voters = slices.Clone(last.ConfState.Nodes)
		}
	}
	if entries := entriesAfter(d.base, ready.Entries); len(entries) > 0 {
		first := entries[0].Index
		if first > d.last()+1 && !hasRawNode {
			panic(fmt.Sprintf("unstableEntries leaves a gap: its entries start at index %d, but the persisted log ends at %d. "+
				"It must return every entry after stabled", first, d.last()))
		} else if first > d.last()+1 {
			panic(fmt.Sprintf("Ready (%s) leaves a gap: its Entries start at index %d, but the persisted log ends at %d. "+
				"Entries must contain every entry after stabled, and Snapshot must be the pendingSnapshot that replaced the log",
				protocol.PlaceOf((*raft.RawNode).Ready), first, d.last()))
		}
		kept := first - d.base - 1
		changed = changed || !slices.EqualFunc(d.entries[kept:], entries, sameEntry)
		d.entries = append(slices.Clip(d.entries[:kept]), entries...)
	}
	return d, changed
}

func entriesAfter(index uint64, entries []pb.Entry) []pb.Entry {
	for len(entries) > 0 && entries[0].Index <= index {
		entries = entries[1:]
	}
	return entries
}

func sameHardState(a, b pb.HardState) bool {
	return a.Term == b.Term && a.Vote == b.Vote && a.Commit == b.Commit
}

func sameEntry(a, b pb.Entry) bool { return a.Term == b.Term && bytes.Equal(a.Data, b.Data) }
