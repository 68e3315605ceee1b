// Package raftstore is a small raftstore with the names of TinyKV's projects 2B to 3B.
package raftstore

import (
	"fmt"
	"sync"
	"time"

	"github.com/pingcap-incubator/tinykv/kv/config"
	"github.com/pingcap-incubator/tinykv/kv/raftstore/message"
	"github.com/pingcap-incubator/tinykv/kv/raftstore/meta"
	"github.com/pingcap-incubator/tinykv/kv/util/engine_util"
	pb "github.com/pingcap-incubator/tinykv/proto/pkg/eraftpb"
	"github.com/pingcap-incubator/tinykv/proto/pkg/metapb"
	"github.com/pingcap-incubator/tinykv/proto/pkg/raft_cmdpb"
	rspb "github.com/pingcap-incubator/tinykv/proto/pkg/raft_serverpb"
	"github.com/pingcap-incubator/tinykv/raft"
)

type Transport interface {
	Send(msg *rspb.RaftMessage) error
}

type Scheduler interface {
	// RegionHeartbeat returns what the leader should do next, or nil.
	RegionHeartbeat(region *metapb.Region, leader *metapb.Peer) *raft_cmdpb.AdminRequest
}

type regionItem struct{ region *metapb.Region }

// regionRanges has the initialized regions of a store, by their StartKey.
type regionRanges map[string]*regionItem

func (all regionRanges) Ascend(visit func(*regionItem) bool) {
	for _, item := range all {
		visit(item)
	}
}

type storeMeta struct {
	sync.Mutex
	regions      map[uint64]*metapb.Region
	regionRanges regionRanges
}

// A Store runs all its peers in one goroutine.
type Store struct {
	ID        uint64
	Config    *config.Config
	Engines   *engine_util.Engines
	Transport Transport
	Scheduler Scheduler
	storeMeta *storeMeta
	peers     map[uint64]*peerMsgHandler
}

// Run returns when stop receives something.
func (s Store) Run(inbox <-chan any, stop <-chan bool) {
	s.storeMeta = &storeMeta{regions: map[uint64]*metapb.Region{}, regionRanges: regionRanges{}}
	s.peers = map[uint64]*peerMsgHandler{}
	s.loadPeers()
	ticker := time.NewTicker(s.Config.RaftBaseTickInterval)
	defer ticker.Stop()
	for {
		select {
		case <-stop:
			return
		case now := <-ticker.C:
			for _, d := range s.peers {
				d.HandleMsg(now)
			}
		case msg := <-inbox:
			if d := s.receiver(msg); d != nil {
				d.HandleMsg(msg)
			}
		}
		for _, d := range s.peers {
			d.HandleRaftReady()
		}
	}
}

func (s *Store) loadPeers() {
	for key := range *s.Engines.Kv.NewTransaction() {
		var id uint64
		if _, err := fmt.Sscanf(key, meta.RegionStateFormat, &id); err != nil {
			continue
		}
		if state, _ := meta.GetRegionLocalState(s.Engines.Kv, id); state.State == rspb.PeerState_Normal {
			s.createPeer(state.Region, state.Region.PeerOn(s.ID)).setRegion(state.Region)
		}
	}
}

func (s *Store) createPeer(region *metapb.Region, peer *metapb.Peer) *peerMsgHandler {
	storage := NewPeerStorage(s.Engines, region)
	node, _ := raft.NewRawNode(&raft.Config{
		ID: peer.Id, ElectionTick: 10, HeartbeatTick: 2, Storage: storage, Applied: storage.applyState.AppliedIndex,
	})
	d := &peerMsgHandler{ctx: s, Meta: peer, RaftGroup: node, peerStorage: storage, peerCache: map[uint64]*metapb.Peer{}}
	s.peers[region.Id] = d
	return d
}

// receiver finds the peer for a message. A leader's heartbeat creates one that was added.
func (s *Store) receiver(msg any) *peerMsgHandler {
	if command, ok := msg.(*message.MsgRaftCmd); ok {
		return s.peers[command.Request.Header.RegionId]
	}
	m := msg.(*rspb.RaftMessage)
	if d := s.peers[m.RegionId]; d != nil || m.Message.MsgType != pb.MessageType_MsgHeartbeat || s.overlaps(m.Region) {
		return d
	}
	old, err := meta.GetRegionLocalState(s.Engines.Kv, m.RegionId)
	if err == nil && old.Region.RegionEpoch.ConfVer >= m.Region.RegionEpoch.ConfVer {
		return nil
	}
	return s.createPeer(&metapb.Region{Id: m.RegionId}, m.ToPeer)
}

// overlaps returns true while another region of the store has keys of this one.
func (s *Store) overlaps(region *metapb.Region) bool {
	for _, item := range s.storeMeta.regionRanges {
		if other := item.region; other.Id != region.Id && (other.Contains(region.StartKey) || region.Contains(other.StartKey)) {
			return true
		}
	}
	return false
}
