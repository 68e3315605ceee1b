package raft

import (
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
