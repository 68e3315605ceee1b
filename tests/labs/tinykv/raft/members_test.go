package raft

import (
	"testing"

	pb "github.com/pingcap-incubator/tinykv/proto/pkg/eraftpb"
)

// The request reaches the old leader through a follower.
func TestTransferToSlowFollower3A(t *testing.T) {
	nw := newNetwork()
	nw.send(local(1, pb.MessageType_MsgHup))
	nw.isolate(3)
	nw.send(proposal(1, "x=1"))
	nw.recover()
	nw.send(pb.Message{MsgType: pb.MessageType_MsgTransferLeader, From: 3, To: 2})
	if got := nw.peers[3].State; got != StateLeader {
		t.Errorf("state = %v, want leader", got)
	}
}

// The leader is the last member, so it commits what nobody else has.
func TestCommitAfterRemoveNode3A(t *testing.T) {
	nw := newNetwork()
	nw.send(local(1, pb.MessageType_MsgHup))
	leader := nw.peers[1]
	leader.removeNode(2)
	leader.removeNode(3)
	nw.send(proposal(1, "x=1"))
	if got := leader.RaftLog.committed; got != 2 {
		t.Errorf("committed = %d, want 2", got)
	}
}

// Two of four members are no majority.
func TestAddNode3A(t *testing.T) {
	nw := newNetwork()
	nw.peers[4] = newRaft(newTestConfig(4, NewMemoryStorage()))
	nw.send(local(1, pb.MessageType_MsgHup))
	nw.peers[1].addNode(4)
	nw.peers[1].Step(proposal(1, "x=1"))
	for _, m := range nw.peers[1].readMessages() {
		if m.To == 2 {
			nw.send(m)
		}
	}
	if got := nw.peers[1].RaftLog.committed; got != 1 {
		t.Errorf("committed = %d, want 1", got)
	}
}
