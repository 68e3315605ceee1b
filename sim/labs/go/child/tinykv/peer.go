//go:build go1.21

package main

// One life of a peer: its start, and the handling of each Ready.

import (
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
	cluster  *cluster
	id       int
	node     *raft.RawNode
	disk     *disk
	saving   *write
	rounds   int
	reporter protocol.Reporter

	// The message whose Readies are being handled, if the id is not 0.
	received   pb.Message
	receivedID int64
}

// A write is a Ready whose messages wait for the disk.
type write struct {
	ready  raft.Ready
	result disk
}

func (c *cluster) start(id int, a *protocol.Answer) error {
	d := c.disks[id]
	if d == nil {
		return fmt.Errorf("there is no peer %d", id)
	}
	config := newConfig(id, d)
	if peers := privateField[[]uint64](config, "peers"); peers != nil && !c.peersFromStorage {
		*peers = d.members().Nodes
	}
	node, err := raft.NewRawNode(config)
	if err != nil {
		return fmt.Errorf("NewRawNode (%s) fails: %w", protocol.PlaceOf(raft.NewRawNode), err)
	}
	if node == nil || node.Raft == nil || node.Raft.RaftLog == nil {
		return fmt.Errorf("NewRawNode (%s) returns no Raft with a log", protocol.PlaceOf(raft.NewRawNode))
	}
	p := &peer{cluster: c, id: id, node: node, disk: d, reporter: protocol.Reporter{Peer: id}}
	c.running[id] = p
	return p.handleReadies(a)
}

func newConfig(id int, d *disk) *raft.Config {
	return &raft.Config{ID: uint64(id), ElectionTick: electionTicks, HeartbeatTick: heartbeatTicks, Storage: d, Applied: d.applied}
}

// takesPeersFromStorage tries out a Raft. Before part 2B, it may know only Config.peers.
func takesPeersFromStorage() bool {
	// A panic means no. If it has another cause, the real start reports it.
	defer func() { _ = recover() }()
	node, err := raft.NewRawNode(newConfig(1, &disk{peers: 3}))
	return err == nil && len(node.Raft.Prs) > 1
}

func (p *peer) tick(a *protocol.Answer) {
	term := p.node.Raft.Term
	if p.node.Tick(); p.node.Raft.Term > term {
		a.Add(p.id, "timeout", protocol.Event{})
	}
}

// handleReadies goes on until the Raft has no work or the disk is busy.
func (p *peer) handleReadies(a *protocol.Answer) error {
	for p.node.HasReady() {
		if p.rounds++; p.rounds > maxRounds {
			return fmt.Errorf("HasReady stays true: Ready returns the same work again after Advance (%s). "+
				"Advance must clear the messages and the snapshot, and move stabled and applied.",
				protocol.PlaceOf((*raft.RawNode).Advance))
		}
		ready := p.node.Ready()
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
	p.rounds, p.receivedID = 0, 0
	p.observe(p.disk, a)
	return nil
}

// finishReady makes the write durable, then applies, sends and advances.
func (p *peer) finishReady(a *protocol.Answer) error {
	ready := p.saving.ready
	*p.disk, p.saving = p.saving.result, nil
	p.apply(ready, a)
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
	p.node.Advance(ready)
	for _, m := range toItself {
		_ = p.node.Step(m)
	}
	return nil
}

func (p *peer) apply(ready raft.Ready, a *protocol.Answer) {
	if hasSnapshot(ready) {
		a.Add(p.id, "apply", protocol.Event{"index": ready.Snapshot.Metadata.Index, "snapshot": true})
	}
	for _, entry := range ready.CommittedEntries {
		if entry.Index > 0 {
			a.Add(p.id, "apply", protocol.Event{"index": entry.Index, "command": string(entry.Data)})
		}
		if entry.Index > p.disk.applied {
			p.disk.applied, p.rounds = entry.Index, 0
		}
	}
}
