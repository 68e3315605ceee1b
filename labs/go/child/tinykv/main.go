//go:build go1.21

// This program runs the package raft of TinyKV as a child of the simulator. It takes the place of
// the raftstore: it ticks, steps, and handles each Ready.
package main

import (
	"encoding/json"
	"fmt"

	pb "github.com/pingcap-incubator/tinykv/proto/pkg/eraftpb"
	raft "github.com/pingcap-incubator/tinykv/raft"

	"raftsim/protocol"
	_ "raftsim/rand"
)

// The values of the course's tests of the raftstore.
const (
	tickUs         = 50_000
	electionTicks  = 10
	heartbeatTicks = 2
	firstIndex     = 5
)

type cluster struct {
	disks    map[int]*disk
	running  map[int]*peer
	inFlight map[int64][]byte
	lastID   int64

	membersField membersField
	logStart     uint64
	// The index of the entry that has removed each former member. It is nil if members never change.
	removedAt map[uint64]uint64
}

func main() {
	c := &cluster{disks: map[int]*disk{}, running: map[int]*peer{}, inFlight: map[int64][]byte{}}
	protocol.NewServer().Serve(c.handle)
}

func (c *cluster) handle(q protocol.Question, a *protocol.Answer) {
	defer func() {
		if value := recover(); value != nil {
			delete(c.running, q.Peer)
			text, _ := json.Marshal(protocol.DescribePanic(value)) // cannot fail for a string
			a.AddText(q.Peer, `"crash","error":`+string(text)+readerOf(new(raft.Raft), 0).SourceOfPanic())
		}
	}()
	var err error
	switch q.Do {
	case "hello":
		err = c.hello(q.Peers, a)
	case "voters":
		c.setFirstMembers(q.Voters)
	case "lose":
		delete(c.inFlight, q.ID)
	case "crash":
		delete(c.running, q.Peer)
	case "start":
		err = c.start(q.Peer, a)
	default:
		err = c.drive(q, a)
	}
	if err != nil {
		a.Error = err.Error()
	}
}

func (c *cluster) hello(peers int, a *protocol.Answer) error {
	notes, err := readerOf(new(raft.Raft), 0).Complaints()
	for _, note := range notes {
		a.Events = append(a.Events, protocol.Event{"do": "note", "kind": "unread", "text": "Recorder: " + note})
	}
	if err == nil {
		c.membersField, err = findMembersField()
	}
	peersFromStorage := c.membersField == nil
	if protocol.HasSnapshots() || hasRaftstore && peersFromStorage {
		c.logStart = firstIndex
	}
	changesMembers := hasMembers && peersFromStorage
	a.Hello = &protocol.Hello{
		Protocol: protocol.Version, MadeBy: "TinyKV", TickUs: tickUs, Snapshots: protocol.HasSnapshots(),
		Transfers: hasTransfers, Members: changesMembers, LeaderOfTwo: changesMembers && removesLeaderOfTwo,
	}
	var voters []uint64
	for id := 1; id <= peers; id++ {
		a.Peers, voters = append(a.Peers, id), append(voters, uint64(id))
	}
	for _, id := range a.Peers {
		c.disks[id] = newDisk(voters, c.logStart)
	}
	return err
}

// drive gives a running peer one input. Like the raftstore, it goes on if the Raft refuses that.
func (c *cluster) drive(q protocol.Question, a *protocol.Answer) error {
	p := c.running[q.Peer]
	switch {
	case p == nil:
		return fmt.Errorf("peer %d is down", q.Peer)
	case (q.Do == "saved") != (p.saving != nil):
		return fmt.Errorf("unexpected request %q for the current disk state of peer %d", q.Do, q.Peer)
	case q.Do == "saved":
		if err := p.finishReady(a); err != nil {
			return err
		}
	case q.Do == "tick":
		p.tick(a)
	case q.Do == "compact":
		p.disk.compact()
		p.mustAdvance = true
	case q.Do == "propose":
		if p.reader.Leads() {
			_ = p.node.Propose([]byte(q.Command))
		}
	case q.Do == "transfer":
		p.transfer(q.To)
	case q.Do == "add":
		p.proposeChange(pb.ConfChange{ChangeType: pb.ConfChangeType_AddNode, NodeId: q.Member})
	case q.Do == "remove":
		p.proposeChange(pb.ConfChange{ChangeType: pb.ConfChangeType_RemoveNode, NodeId: q.Member})
	case q.Do == "deliver":
		m, err := c.take(q.ID, q.Keep)
		if err != nil {
			return err
		}
		if p.accepts(m) {
			p.reader.Receive(m, q.ID)
			_ = p.node.Step(m)
		}
	default:
		return fmt.Errorf("unknown request %q", q.Do)
	}
	return p.handleReadies(a)
}

func (c *cluster) take(id int64, keep bool) (m pb.Message, err error) {
	data, found := c.inFlight[id]
	if !found {
		return m, fmt.Errorf("message %d is not in flight", id)
	}
	if !keep {
		delete(c.inFlight, id)
	}
	err = m.Unmarshal(data)
	return m, err
}

// send encodes the message, so that two peers never share an entry.
func (c *cluster) send(from *peer, m pb.Message, a *protocol.Answer) error {
	data, err := m.Marshal()
	if err != nil {
		return err
	}
	c.lastID++
	c.inFlight[c.lastID] = data
	a.AddText(from.id, from.reader.Send(m, c.lastID))
	return nil
}
