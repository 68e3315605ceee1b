package test_raftstore

// Requests that are open while the leader changes. The course's many clients meet this by chance.

import (
	"sync/atomic"
	"testing"
	"time"

	"github.com/pingcap-incubator/tinykv/kv/config"
	"github.com/pingcap-incubator/tinykv/kv/util/engine_util"
	pb "github.com/pingcap-incubator/tinykv/proto/pkg/eraftpb"
	"github.com/pingcap-incubator/tinykv/proto/pkg/raft_cmdpb"
	rspb "github.com/pingcap-incubator/tinykv/proto/pkg/raft_serverpb"
)

// begin sends a request to a store. The channel gets the response, or nil if that is no success.
func (c *Cluster) begin(store uint64, key []byte, req *raft_cmdpb.Request) chan *raft_cmdpb.Response {
	region, done := c.GetRegion(key), make(chan *raft_cmdpb.Response, 1)
	request := NewRequest(region.Id, region.RegionEpoch, []*raft_cmdpb.Request{req})
	request.Header.Peer = NewPeer(store, store)
	go func() {
		if resp, _ := c.CallCommand(&request, patience); resp != nil && resp.Header.Error == nil {
			done <- append(resp.Responses, &raft_cmdpb.Response{})[0]
		}
		close(done)
	}()
	return done
}

func TestReplacedWrite2B(t *testing.T) {
	c, key := start(t), []byte("a0")
	c.AddFilter(&PartitionFilter{[]uint64{1}, []uint64{2, 3}})
	put := NewPutCfCmd(engine_util.CfDefault, key, []byte("replaced"))
	// The new leader's empty entry takes the place of the first.
	first, second := c.begin(1, key, put), c.begin(1, key, put)
	c.MustPut([]byte("b"), []byte("new"))
	c.ClearFilters()
	if <-first != nil || <-second != nil {
		c.expect(key, "replaced")
	}
}

// A lastCommit lets only store 1 commit, and nobody hear of it.
type lastCommit struct{ known atomic.Uint64 }

func (f *lastCommit) Before(msg *rspb.RaftMessage) bool {
	if msg.FromPeer.StoreId == 1 {
		f.known.CompareAndSwap(0, msg.Message.Commit)
		return msg.Message.Commit <= f.known.Load()
	}
	return msg.ToPeer.StoreId == 1 || msg.Message.MsgType != pb.MessageType_MsgAppendResponse
}

// The new leader applies a write of the old one and a read in the same Ready.
func TestReadAfterElection2B(t *testing.T) {
	cfg := config.NewTestConfig()
	cfg.RaftLogGcCountLimit = 1000 // or its proposals would come between the two
	c, key := NewTestCluster(3, cfg), []byte("a0")
	c.Start()
	defer c.Shutdown()
	c.MustTransferLeader(1, NewPeer(1, 1))
	c.write("a", 1)
	c.AddFilter(&lastCommit{})
	c.MustPut(key, []byte("new"))
	c.StopServer(1)
	time.Sleep(3 * time.Second)
	get := NewGetCfCmd(engine_util.CfDefault, key)
	reads := []chan *raft_cmdpb.Response{c.begin(2, key, get), c.begin(3, key, get)}
	time.Sleep(100 * time.Millisecond)
	c.ClearFilters()
	for _, read := range reads {
		if resp := <-read; resp != nil && string(resp.Get.Value) != "new" {
			t.Fatalf("get wrong value %s", resp.Get.Value)
		}
	}
}
