package raft

import (
	"strings"
	"testing"

	pb "github.com/pingcap-incubator/tinykv/proto/pkg/eraftpb"
)

func TestUnitCommit2AB(t *testing.T) {
	rows := []struct{ prev uint64 }{{prev: 2}, {prev: 1}, {prev: 2}}
	for _, row := range rows {
		t.Log("next row")
		disk := NewMemoryStorage()
		disk.Append([]pb.Entry{{Index: 1, Term: 1}, {Index: 2, Term: 1}})
		follower := newRaft(newTestConfig(1, disk))
		follower.becomeFollower(1, None)
		follower.handleAppendEntries(pb.Message{MsgType: pb.MessageType_MsgAppend, Term: 1, Index: row.prev, LogTerm: 1, Commit: 9})
		if follower.RaftLog.committed != row.prev {
			t.Errorf("got %d, want %d", follower.RaftLog.committed, row.prev)
		}
	}
}

func TestUnitLead2AA(t *testing.T) {
	cluster := newNetwork()
	cluster.send(local(2, pb.MessageType_MsgHup))
	lead := cluster.peers[2].Lead
	cluster.peers[3].tick()
	if lead != 2 {
		t.Fatalf("got %d, want 2", lead)
	}
}

func TestOnePeer2AB(t *testing.T) {
	leader := newRaft(newTestConfig(1, NewMemoryStorage()))
	leader.becomeCandidate()
	leader.becomeLeader()
	leader.Step(proposal(1, "x=1"))
	if match := leader.Prs[1].Match; match != 2 {
		t.Errorf("got %d%s, want 2\nlog.go:1: diff\n%s-last entry", match, strings.Repeat(" 0", 200), strings.Repeat("+entry\n", 150))
		t.Error("a later message")
	}
}
