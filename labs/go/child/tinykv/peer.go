//go:build go1.21

package main

// One life of a peer: its start, and the handling of each Ready.

import (
	"errors"
	"fmt"
	"slices"
	"sort"

	pb "github.com/pingcap-incubator/tinykv/proto/pkg/eraftpb"
	raft "github.com/pingcap-incubator/tinykv/raft"

	"raftsim/protocol"
)

// maxRounds limits the Readies after one input that apply nothing new.
const maxRounds = 100

type peer struct {
	cluster *cluster
	id      int
	node    *raft.RawNode
	disk    *disk
	saving  *write
	rounds  int
	reader  reader

	appliedTerm uint64 // of the last entry that it has applied in this life

	// The raftstore compacts while it handles a Ready, so a Raft may rely on an Advance after it.
	mustAdvance bool
}

// A write is a Ready whose messages wait for the disk.
type write struct {
	ready  raft.Ready
	result disk
}

func (c *cluster) start(id int, a *protocol.Answer) error {
	d := c.disks[id]
	if d == nil {
		return fmt.Errorf("unknown peer %d", id)
	}
	node, err := raft.NewRawNode(newConfig(id, d, c.membersField))
	if err != nil {
		return fmt.Errorf("NewRawNode (%s) failed: %w", protocol.PlaceOf(raft.NewRawNode), err)
	}
	if !hasRawNode && node.Raft == nil {
		return errors.New("newRaft returned nil")
	} else if node == nil || node.Raft == nil {
		return fmt.Errorf("NewRawNode (%s) returned a nil RawNode or Raft", protocol.PlaceOf(raft.NewRawNode))
	}
	p := &peer{cluster: c, id: id, node: node, disk: d, reader: readerOf(node.Raft, id)}
	c.running[id] = p
	p.observe(d, a)
	p.reportMembers(a)
	return p.handleReadies(a)
}

func (p *peer) tick(a *protocol.Answer) {
	term := p.reader.Term()
	if p.node.Tick(); p.reader.Term() > term {
		a.Add(p.id, "timeout", protocol.Event{})
	}
}

// handleReadies goes on until the Raft has no work or the disk is busy.
func (p *peer) handleReadies(a *protocol.Answer) error {
	for !p.isRemoved() && (p.mustAdvance || p.node.HasReady()) {
		p.mustAdvance = false
		// Ready may take the messages and the snapshot away, so the reader looks before it, too.
		p.observe(p.disk, a)
		ready := p.node.Ready()
		if p.rounds++; p.rounds > maxRounds {
			return whyEndless(ready)
		}
		result, changed := p.disk.after(ready)
		p.saving = &write{ready, result}
		p.observe(&result, a)
		if a.Saving = changed; changed {
			return nil
		}
		if err := p.finishReady(a); err != nil {
			return err
		}
		// The raftstore takes one Ready for each input, so endless empty ones do no harm there.
		if len(ready.Messages)+len(ready.CommittedEntries) == 0 {
			break
		}
	}
	p.rounds = 0
	p.reader.Receive(pb.Message{}, 0)
	p.observe(p.disk, a)
	return nil
}

// whyEndless explains a Ready that still has work after maxRounds.
func whyEndless(ready raft.Ready) error {
	switch {
	case hasRawNode:
		return fmt.Errorf("HasReady stays true: Ready returns the same work again after Advance (%s). "+
			"Advance must clear the messages and the snapshot, and update stabled and applied.",
			protocol.PlaceOf((*raft.RawNode).Advance))
	case len(ready.Messages) > 0:
		// Our Advance clears the messages, so only a message to itself can have caused these.
		return errors.New("a peer answers its own messages forever. " +
			"Skip its own id when it broadcasts, and never reply to a response.")
	default:
		return errors.New("RaftLog returns the same entries again and again. " +
			"nextEnts must return only those after applied, and unstableEntries only those after stabled.")
	}
}

// finishReady makes the write durable, then sends, applies and advances.
func (p *peer) finishReady(a *protocol.Answer) error {
	ready := p.saving.ready
	*p.disk, p.saving = p.saving.result, nil
	// Most Rafts send in the order of a map, which Go shuffles.
	messages := slices.Clone(ready.Messages)
	sort.SliceStable(messages, func(i, j int) bool { return messages[i].To < messages[j].To })
	var toItself []pb.Message
	for _, m := range messages {
		if to := int(m.To); to == p.id {
			toItself = append(toItself, m)
		} else if p.cluster.disks[to] != nil {
			if err := p.cluster.send(p, m, a); err != nil {
				return err
			}
		}
	}
	if p.apply(ready, a); p.isRemoved() {
		return nil
	}
	p.node.Advance(ready)
	for _, m := range toItself {
		_ = p.node.Step(m)
	}
	return nil
}

func (p *peer) apply(ready raft.Ready, a *protocol.Answer) {
	if hasSnapshot(ready) {
		a.AddText(p.id, p.reader.ApplySnapshot(ready.Snapshot.Metadata.Index))
		p.reportMembers(a)
	}
	for _, entry := range ready.CommittedEntries {
		if entry.Index == 0 || p.isRemoved() {
			continue
		}
		a.AddText(p.id, p.reader.Apply(entry))
		if entry.Index > p.disk.applied {
			p.disk.applied, p.appliedTerm, p.rounds = entry.Index, entry.Term, 0
			p.applyChange(entry, a)
		}
	}
}
