// Package test_raftstore is a tester with the names of TinyKV's.
package test_raftstore

import (
	"time"

	"github.com/Connor1996/badger"
	"github.com/pingcap-incubator/tinykv/kv/config"
	"github.com/pingcap-incubator/tinykv/kv/raftstore"
	"github.com/pingcap-incubator/tinykv/kv/raftstore/meta"
	"github.com/pingcap-incubator/tinykv/kv/util/engine_util"
	pb "github.com/pingcap-incubator/tinykv/proto/pkg/eraftpb"
	"github.com/pingcap-incubator/tinykv/proto/pkg/metapb"
	"github.com/pingcap-incubator/tinykv/proto/pkg/raft_cmdpb"
	rspb "github.com/pingcap-incubator/tinykv/proto/pkg/raft_serverpb"
)

const patience = 6 * time.Second

type Cluster struct {
	cfg             *config.Config
	simulator       NodeSimulator
	schedulerClient MockSchedulerClient
	engines         map[uint64]*engine_util.Engines
	stops           map[uint64]chan bool
	leader          uint64 // the store that has answered last
}

func NewPeer(storeID, peerID uint64) *metapb.Peer { return &metapb.Peer{Id: peerID, StoreId: storeID} }

func NewPutCfCmd(cf string, key, value []byte) *raft_cmdpb.Request {
	return &raft_cmdpb.Request{CmdType: raft_cmdpb.CmdType_Put, Put: &raft_cmdpb.PutRequest{Cf: cf, Key: key, Value: value}}
}

func NewGetCfCmd(cf string, key []byte) *raft_cmdpb.Request {
	return &raft_cmdpb.Request{CmdType: raft_cmdpb.CmdType_Get, Get: &raft_cmdpb.GetRequest{Cf: cf, Key: key}}
}

func NewDeleteCfCmd(cf string, key []byte) *raft_cmdpb.Request {
	return &raft_cmdpb.Request{CmdType: raft_cmdpb.CmdType_Delete, Delete: &raft_cmdpb.GetRequest{Cf: cf, Key: key}}
}

func NewSnapCmd() *raft_cmdpb.Request { return &raft_cmdpb.Request{CmdType: raft_cmdpb.CmdType_Snap} }

func NewRequest(regionID uint64, epoch metapb.RegionEpoch, reqs []*raft_cmdpb.Request) raft_cmdpb.RaftCmdRequest {
	return raft_cmdpb.RaftCmdRequest{Header: raft_cmdpb.RaftRequestHeader{RegionId: regionID, RegionEpoch: epoch}, Requests: reqs}
}

func NewTestCluster(count uint64, cfg *config.Config) *Cluster {
	c := &Cluster{cfg: cfg, leader: 1, engines: map[uint64]*engine_util.Engines{}, stops: map[uint64]chan bool{}}
	c.simulator.trans.inboxes = map[uint64]chan any{}
	s := &c.schedulerClient
	s.regions, s.operators = map[uint64]*metapb.Region{}, map[uint64]*operator{}
	for id := uint64(1); id <= count; id++ {
		c.engines[id] = &engine_util.Engines{Kv: engine_util.CreateDB(), Raft: engine_util.CreateDB()}
		c.simulator.trans.inboxes[id], c.stops[id] = make(chan any, 10000), make(chan bool)
	}
	return c
}

func (c *Cluster) Start() {
	region := &metapb.Region{Id: 1, RegionEpoch: metapb.RegionEpoch{ConfVer: 1, Version: 1}}
	for id := range c.engines {
		region.Peers = append(region.Peers, NewPeer(id, id))
	}
	for id, engines := range c.engines {
		var batch engine_util.WriteBatch
		meta.WriteRegionState(&batch, region, rspb.PeerState_Normal)
		batch.WriteToDB(engines.Kv)
		c.StartServer(id)
	}
}

// Shutdown does not wait long, because a store may have panicked.
func (c *Cluster) Shutdown() {
	for _, stop := range c.stops {
		select {
		case stop <- true:
		case <-time.After(time.Second):
		}
	}
}

func (c *Cluster) StartServer(id uint64) {
	store := raftstore.Store{ID: id, Config: c.cfg, Engines: c.engines[id], Transport: &c.simulator.trans, Scheduler: &c.schedulerClient}
	go store.Run(c.simulator.trans.inboxes[id], c.stops[id])
}

func (c *Cluster) StopServer(id uint64) {
	c.stops[id] <- true
}

func (c *Cluster) AddFilter(filter Filter) {
	c.simulator.trans.filter.Store(&filter)
}

func (c *Cluster) ClearFilters() {
	c.simulator.trans.filter.Store(nil)
}

func (c *Cluster) GetRegion(key []byte) *metapb.Region { return c.schedulerClient.GetRegion(key) }

// LeaderOfRegion is right only for the first region, and after a request.
func (c *Cluster) LeaderOfRegion(regionID uint64) *metapb.Peer { return NewPeer(c.leader, c.leader) }

func (c *Cluster) CallCommand(request *raft_cmdpb.RaftCmdRequest, timeout time.Duration) (*raft_cmdpb.RaftCmdResponse, *badger.Txn) {
	return c.simulator.CallCommandOnStore(request.Header.Peer.StoreId, request, timeout)
}

func (c *Cluster) Request(key []byte, reqs []*raft_cmdpb.Request, timeout time.Duration) (*raft_cmdpb.RaftCmdResponse, *badger.Txn) {
	for tries, end := 0, time.Now().Add(timeout); tries < 10 || time.Now().Before(end); tries++ {
		if region := c.GetRegion(key); region != nil {
			request := NewRequest(region.Id, region.RegionEpoch, reqs)
			request.Header.Peer = &metapb.Peer{StoreId: c.leader}
			if resp, txn := c.CallCommand(&request, 500*time.Millisecond); resp != nil && resp.Header.Error == nil {
				return resp, txn
			}
		}
		c.leader = c.leader%uint64(len(c.engines)) + 1
		time.Sleep(10 * time.Millisecond)
	}
	panic("request timeout")
}

func (c *Cluster) MustPut(key, value []byte) {
	c.Request(key, []*raft_cmdpb.Request{NewPutCfCmd(engine_util.CfDefault, key, value)}, patience)
}

func (c *Cluster) await(regionID uint64) {
	for end := time.Now().Add(patience); c.schedulerClient.isBusy(regionID); time.Sleep(10 * time.Millisecond) {
		if time.Now().After(end) {
			panic("operator timeout")
		}
	}
}

func (c *Cluster) MustTransferLeader(regionID uint64, peer *metapb.Peer) {
	isDone := func(_ *metapb.Region, leader *metapb.Peer) bool { return leader.Id == peer.Id }
	c.schedulerClient.schedule(regionID, operator{raft_cmdpb.AdminRequest{TransferLeader: peer}, isDone})
	c.await(regionID)
}

func (c *Cluster) MustHavePeer(regionID uint64, peer *metapb.Peer) {
	c.schedulerClient.changePeer(regionID, pb.ConfChangeType_AddNode, peer)
	c.await(regionID)
}

func (c *Cluster) MustNonePeer(regionID uint64, peer *metapb.Peer) {
	c.schedulerClient.RemovePeer(regionID, peer)
	c.await(regionID)
}

func (c *Cluster) MustSplit(regionID uint64, key []byte, newID uint64) {
	request := raft_cmdpb.AdminRequest{CmdType: "Split", Split: &raft_cmdpb.SplitRequest{SplitKey: key, NewRegionId: newID}}
	c.schedulerClient.schedule(regionID, operator{request, func(region *metapb.Region, _ *metapb.Peer) bool { return !region.Contains(key) }})
	c.await(regionID)
}
