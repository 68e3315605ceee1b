package test_raftstore

import (
	"sync"

	pb "github.com/pingcap-incubator/tinykv/proto/pkg/eraftpb"
	"github.com/pingcap-incubator/tinykv/proto/pkg/metapb"
	"github.com/pingcap-incubator/tinykv/proto/pkg/raft_cmdpb"
)

// An operator is repeated to the region's leader until it is done.
type operator struct {
	request raft_cmdpb.AdminRequest
	isDone  func(region *metapb.Region, leader *metapb.Peer) bool
}

type MockSchedulerClient struct {
	mu        sync.Mutex
	regions   map[uint64]*metapb.Region
	operators map[uint64]*operator
}

func (s *MockSchedulerClient) RegionHeartbeat(region *metapb.Region, leader *metapb.Peer) *raft_cmdpb.AdminRequest {
	s.mu.Lock()
	defer s.mu.Unlock()
	if old := s.regions[region.Id]; old != nil && old.RegionEpoch.ConfVer+old.RegionEpoch.Version > region.RegionEpoch.ConfVer+region.RegionEpoch.Version {
		return nil
	}
	s.regions[region.Id] = region
	if op := s.operators[region.Id]; op != nil && !op.isDone(region, leader) {
		return &op.request
	}
	delete(s.operators, region.Id)
	return nil
}

func (s *MockSchedulerClient) schedule(regionID uint64, op operator) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.operators[regionID] = &op
}

func (s *MockSchedulerClient) isBusy(regionID uint64) bool {
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.operators[regionID] != nil
}

func (s *MockSchedulerClient) changePeer(regionID uint64, change pb.ConfChangeType, peer *metapb.Peer) {
	request := raft_cmdpb.AdminRequest{ChangePeer: &raft_cmdpb.ChangePeerRequest{ChangeType: change, Peer: peer}}
	s.schedule(regionID, operator{request, func(region *metapb.Region, _ *metapb.Peer) bool {
		return (region.PeerOn(peer.StoreId) != nil) == (change == pb.ConfChangeType_AddNode)
	}})
}

func (s *MockSchedulerClient) RemovePeer(regionID uint64, peer *metapb.Peer) {
	s.changePeer(regionID, pb.ConfChangeType_RemoveNode, peer)
}

// GetRegion returns nil while no leader has reported the key's region.
func (s *MockSchedulerClient) GetRegion(key []byte) *metapb.Region {
	s.mu.Lock()
	defer s.mu.Unlock()
	for _, region := range s.regions {
		if region.Contains(key) {
			return region
		}
	}
	return nil
}
