// `raft-sim` adds these tests to kv/test_raftstore. Their requests are open while the leader changes,
// which the course's clients seldom meet. Any request may fail; only a success is judged.

package test_raftstore

import (
	"sync"
	"testing"
	"time"

	"github.com/pingcap-incubator/tinykv/kv/config"
	"github.com/pingcap-incubator/tinykv/kv/util/engine_util"
	"github.com/pingcap-incubator/tinykv/proto/pkg/eraftpb"
	"github.com/pingcap-incubator/tinykv/proto/pkg/metapb"
	"github.com/pingcap-incubator/tinykv/proto/pkg/raft_cmdpb"
	"github.com/pingcap-incubator/tinykv/proto/pkg/raft_serverpb"
)

// recOpenTime lets a request outlast an election.
const recOpenTime = 6 * time.Second

func recStartWithKey(key []byte) (*Cluster, *metapb.Region, *metapb.Peer) {
	cfg := config.NewTestConfig()
	cfg.RaftLogGcCountLimit = 1000 // or its proposals would come between ours
	cluster := NewTestCluster(3, cfg)
	cluster.Start()
	cluster.MustPut(key, []byte("old"))
	region := cluster.GetRegion(key)
	return cluster, region, cluster.LeaderOfRegion(region.Id)
}

// A recReply is a successful response. scan reads from the transaction of a Snap, if there is one.
type recReply struct {
	response *raft_cmdpb.RaftCmdResponse
	scan     func(key []byte) []byte
}

// recBegin sends a request to a peer. The channel gets the reply, or nil if that is no success.
func recBegin(cluster *Cluster, region *metapb.Region, peer *metapb.Peer, command *raft_cmdpb.Request) chan *recReply {
	request := NewRequest(region.Id, region.RegionEpoch, []*raft_cmdpb.Request{command})
	request.Header.Peer = peer
	done := make(chan *recReply, 1)
	go func() {
		defer close(done)
		response, txn := cluster.CallCommand(&request, recOpenTime)
		if response == nil || response.Header != nil && response.Header.Error != nil {
			return
		}
		reply := &recReply{response: response}
		if txn != nil {
			reply.scan = func(key []byte) []byte {
				value, _ := engine_util.GetCFFromTxn(txn, "default", key)
				return value
			}
		}
		done <- reply
	}()
	return done
}

func recLacksValue(response *raft_cmdpb.RaftCmdResponse, value string) bool {
	return response != nil && len(response.Responses) == 1 && response.Responses[0].Get != nil &&
		string(response.Responses[0].Get.Value) != value
}

// A leader that is cut off proposes writes, and the next leader's entries take their indexes.
func TestRaftSimReplacedWrite2B(t *testing.T) {
	key := []byte("k")
	cluster, region, leader := recStartWithKey(key)
	defer cluster.Shutdown()

	keys := [][]byte{[]byte("a"), []byte("b")}
	for _, key := range keys {
		cluster.MustPut(key, []byte("old"))
	}
	cluster.AddFilter(recIsolation{leader.StoreId})
	var writes []chan *recReply
	for _, key := range keys {
		writes = append(writes, recBegin(cluster, region, leader, NewPutCfCmd("default", key, []byte("written"))))
	}
	time.Sleep(50 * time.Millisecond) // for these writes to take the first indexes
	cluster.MustPut(key, []byte("new"))
	cluster.ClearFilters()
	for i, write := range writes {
		if <-write == nil {
			continue
		}
		response, _ := cluster.Request(keys[i], []*raft_cmdpb.Request{NewGetCfCmd("default", keys[i])}, recOpenTime)
		if recLacksValue(response, "written") {
			t.Fatal("get wrong value: a deposed leader acknowledged a Put whose entry was overwritten. Match a proposal by its index and its term")
		}
	}
	// The log must pass every index that the old leader has proposed, also for retries of MustPut.
	for i := 0; i < 10; i++ {
		cluster.MustPut(key, []byte("new"))
	}
	// Its old proposals must not keep it from answering when it leads again.
	cluster.AddFilter(recOnlyLeader{leader.StoreId})
	time.Sleep(recOpenTime)
	cluster.ClearFilters()
	cluster.MustPut(key, []byte("last"))
}

// recOnlyLeader lets no other store stay leader or become one.
type recOnlyLeader struct{ store uint64 }

func (f recOnlyLeader) Before(envelope *raft_serverpb.RaftMessage) bool {
	switch envelope.Message.MsgType {
	case eraftpb.MessageType_MsgAppend, eraftpb.MessageType_MsgHeartbeat:
		return envelope.FromPeer.StoreId == f.store
	case eraftpb.MessageType_MsgRequestVoteResponse:
		return envelope.ToPeer.StoreId == f.store
	}
	return true
}

func (f recOnlyLeader) After() {}

// recHiddenCommit lets only the leader commit, and nobody hear of it.
type recHiddenCommit struct {
	sync.Mutex
	leader, commit uint64
	hasAppend      bool
}

func (f *recHiddenCommit) Before(envelope *raft_serverpb.RaftMessage) bool {
	f.Lock()
	defer f.Unlock()
	message := envelope.Message
	if envelope.FromPeer.StoreId != f.leader {
		return envelope.ToPeer.StoreId == f.leader || message.MsgType != eraftpb.MessageType_MsgAppendResponse
	}
	if !f.hasAppend && message.MsgType == eraftpb.MessageType_MsgAppend && len(message.Entries) > 0 {
		f.hasAppend, f.commit = true, message.Commit
	}
	return !f.hasAppend || message.Commit <= f.commit
}

func (f *recHiddenCommit) After() {}

// recReadAfterElection makes a new leader apply the last write of the old one and a read in the same
// Ready. It returns true if isStale holds for a reply to that read.
func recReadAfterElection(key []byte, write *raft_cmdpb.Request, newRead func() *raft_cmdpb.Request, isStale func(*recReply) bool) bool {
	cluster, region, leader := recStartWithKey(key)
	defer cluster.Shutdown()

	time.Sleep(200 * time.Millisecond) // for the followers to catch up
	cluster.AddFilter(&recHiddenCommit{leader: leader.StoreId})
	if <-recBegin(cluster, region, leader, write) == nil {
		return false
	}
	cluster.StopServer(leader.StoreId)
	time.Sleep(3 * time.Second)
	var reads []chan *recReply
	beginReads := func() {
		for _, peer := range region.Peers {
			if peer.StoreId != leader.StoreId {
				reads = append(reads, recBegin(cluster, region, peer, newRead()))
			}
		}
	}
	beginReads()
	time.Sleep(100 * time.Millisecond)
	cluster.ClearFilters()
	// Some leaders repeat an unacknowledged append only with their next proposal.
	beginReads()
	for _, read := range reads {
		if reply := <-read; reply != nil && isStale(reply) {
			return true
		}
	}
	return false
}

func TestRaftSimReadAfterElection2B(t *testing.T) {
	key := []byte("k")
	newGet := func() *raft_cmdpb.Request { return NewGetCfCmd("default", key) }
	missesPut := func(reply *recReply) bool { return recLacksValue(reply.response, "new") }
	if recReadAfterElection(key, NewPutCfCmd("default", key, []byte("new")), newGet, missesPut) {
		t.Fatal("get wrong value: a Get at a new leader missed an acknowledged Put. Write the batch with the earlier entries before you read")
	}
}

// Labs handle each kind of request in its own code, so this test uses the other write and the other read.
func TestRaftSimScanAfterElection2B(t *testing.T) {
	key := []byte("k")
	missesDelete := func(reply *recReply) bool { return reply.scan != nil && string(reply.scan(key)) == "old" }
	if recReadAfterElection(key, NewDeleteCfCmd("default", key), NewSnapCmd, missesDelete) {
		t.Fatal("get wrong value: a Snap at a new leader missed an acknowledged Delete. Write the batch with the earlier entries before you read")
	}
}
