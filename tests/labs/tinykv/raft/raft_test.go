package raft

import (
	"fmt"
	"sort"
	"testing"

	pb "github.com/pingcap-incubator/tinykv/proto/pkg/eraftpb"
)

func newTestConfig(id uint64, storage Storage) *Config {
	return &Config{ID: id, peers: []uint64{1, 2, 3}, ElectionTick: 10, HeartbeatTick: 1, Storage: storage}
}

func (r *Raft) readMessages() []pb.Message {
	taken := r.msgs
	r.msgs = nil
	return taken
}

// A network delivers the messages of three peers until none is left.
type network struct {
	peers    map[uint64]*Raft
	isolated uint64
}

func newNetwork() *network {
	nw := &network{peers: map[uint64]*Raft{}}
	for id := uint64(1); id <= 3; id++ {
		nw.peers[id] = newRaft(newTestConfig(id, NewMemoryStorage()))
	}
	return nw
}

func (nw *network) isolate(id uint64) {
	nw.isolated = id
}

func (nw *network) recover() {
	nw.isolated = None
}

func (nw *network) send(queue ...pb.Message) {
	for i := 0; i < len(queue); i++ {
		m := queue[i]
		if m.From != m.To && (m.From == nw.isolated || m.To == nw.isolated) {
			continue
		}
		nw.peers[m.To].Step(m)
		sent := nw.peers[m.To].readMessages()
		sort.SliceStable(sent, func(a, b int) bool { return sent[a].To < sent[b].To })
		queue = append(queue, sent...)
	}
}

func local(id uint64, kind pb.MessageType) pb.Message {
	return pb.Message{From: id, To: id, MsgType: kind}
}

func proposal(id uint64, command string) pb.Message {
	m := local(id, pb.MessageType_MsgPropose)
	m.Entries = []*pb.Entry{{Data: []byte(command)}}
	return m
}

func (nw *network) expectCommitted(t *testing.T, want string) {
	t.Helper()
	for id := uint64(1); id <= 3; id++ {
		got := ""
		for _, entry := range nw.peers[id].RaftLog.nextEnts() {
			got += fmt.Sprintf("(%d,%s)", entry.Term, entry.Data)
		}
		if got != want {
			t.Errorf("#%d: ents = %s, want %s", id, got, want)
		}
	}
}

func TestLeaderElection2AA(t *testing.T) {
	for i, test := range []struct {
		isolated uint64
		want     StateType
	}{{None, StateLeader}, {3, StateLeader}, {1, StateCandidate}} {
		nw := newNetwork()
		nw.isolate(test.isolated)
		nw.send(local(1, pb.MessageType_MsgHup))
		if got := nw.peers[1].State; got != test.want {
			t.Errorf("#%d: state = %v, want %v", i, got, test.want)
		}
	}
}

func TestFollowerStartElection2AA(t *testing.T) {
	r := newRaft(newTestConfig(1, NewMemoryStorage()))
	for i := 1; i < 2*r.electionTimeout; i++ {
		r.tick()
	}
	if sent := len(r.readMessages()); r.Term != 1 || sent != 2 {
		t.Errorf("term = %d with %d messages, want 1 with 2", r.Term, sent)
	}
}

func TestLogReplication2AB(t *testing.T) {
	nw := newNetwork()
	nw.send(local(1, pb.MessageType_MsgHup))
	nw.send(proposal(1, "x=1"))
	nw.send(local(1, pb.MessageType_MsgBeat))
	nw.expectCommitted(t, "(1,)(1,x=1)")
}

// An old leader returns with a longer log, and must not win.
func TestOldLeaderRejoins2AB(t *testing.T) {
	nw := newNetwork()
	nw.send(local(1, pb.MessageType_MsgHup))
	nw.isolate(1)
	nw.send(proposal(1, "x=1"), proposal(1, "x=2"), proposal(1, "x=3"))
	nw.send(local(2, pb.MessageType_MsgHup))
	nw.send(proposal(2, "y=1"))
	nw.recover()
	nw.send(local(1, pb.MessageType_MsgBeat))
	nw.send(local(1, pb.MessageType_MsgHup))
	if nw.peers[1].State == StateLeader {
		t.Fatal("state = leader, want candidate")
	}
	nw.send(local(2, pb.MessageType_MsgHup))
	nw.send(local(2, pb.MessageType_MsgBeat))
	nw.expectCommitted(t, "(1,)(2,)(2,y=1)(4,)")
}

func TestRawNodeRestart2AC(t *testing.T) {
	storage := NewMemoryStorage()
	node := must(NewRawNode(newTestConfig(1, storage)))
	node.Campaign()
	node.Step(pb.Message{MsgType: pb.MessageType_MsgRequestVoteResponse, From: 2, To: 1, Term: 1})
	rd := node.Ready()
	storage.SetHardState(rd.HardState)
	storage.Append(rd.Entries)
	node.Advance(rd)

	node = must(NewRawNode(newTestConfig(1, storage)))
	node.Tick()
	if r := node.Raft; r.Term != 1 || r.RaftLog.LastIndex() != 1 {
		t.Errorf("term = %d, last index = %d, want 1 and 1", r.Term, r.RaftLog.LastIndex())
	}
}

func TestRestoreSnapshot2C(t *testing.T) {
	storage := NewMemoryStorage()
	storage.ApplySnapshot(pb.Snapshot{Metadata: &pb.SnapshotMetadata{Index: 7, Term: 1, ConfState: &pb.ConfState{}}})
	storage.SetHardState(pb.HardState{Term: 1, Commit: 7})
	nw := newNetwork()
	nw.peers[1] = newRaft(newTestConfig(1, storage))
	nw.send(local(1, pb.MessageType_MsgHup))
	nw.send(local(1, pb.MessageType_MsgBeat))
	nw.expectCommitted(t, "(2,)")
}
