// `raft-sim` adds this test to kv/test_raftstore. The course's own tests meet its situation only
// now and then.

package test_raftstore

import (
	"sync/atomic"
	"testing"
	"time"

	"github.com/pingcap-incubator/tinykv/kv/config"
	"github.com/pingcap-incubator/tinykv/proto/pkg/eraftpb"
	"github.com/pingcap-incubator/tinykv/proto/pkg/raft_cmdpb"
	"github.com/pingcap-incubator/tinykv/proto/pkg/raft_serverpb"
)

// recCommitLoss drops each message in which store 1 announces the commit of its change of members.
type recCommitLoss struct{ index uint64 }

func (f *recCommitLoss) Before(envelope *raft_serverpb.RaftMessage) bool {
	if envelope.FromPeer.StoreId != 1 || envelope.Message == nil {
		return true
	}
	for _, entry := range envelope.Message.Entries {
		if entry.EntryType == eraftpb.EntryType_EntryConfChange {
			atomic.CompareAndSwapUint64(&f.index, 0, entry.Index)
		}
	}
	index := atomic.LoadUint64(&f.index)
	return index == 0 || envelope.Message.Commit < index
}

func (f *recCommitLoss) After() {}

// The leader of two peers is asked to remove itself, and its last messages are lost. Whether it
// refuses, hands over or waits, the region must go on.
func TestRaftSimRemoveLeaderOfTwo3B(t *testing.T) {
	cluster := NewTestCluster(2, config.NewTestConfig())
	cluster.Start()
	defer cluster.Shutdown()
	key := []byte("k")
	cluster.MustPut(key, []byte("before"))
	cluster.MustTransferLeader(1, NewPeer(1, 1))
	cluster.MustPut(key, []byte("with two peers"))

	cluster.AddFilter(&recCommitLoss{})
	cluster.schedulerClient.RemovePeer(1, NewPeer(1, 1))
	time.Sleep(3 * time.Second)
	cluster.ClearFilters()
	cluster.Request(key, []*raft_cmdpb.Request{NewPutCfCmd("default", key, []byte("after"))}, time.Second)
}
