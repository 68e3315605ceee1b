package raftstore

import (
	"slices"

	"github.com/pingcap-incubator/tinykv/kv/raftstore/message"
	"github.com/pingcap-incubator/tinykv/kv/raftstore/meta"
	"github.com/pingcap-incubator/tinykv/kv/util/engine_util"
	pb "github.com/pingcap-incubator/tinykv/proto/pkg/eraftpb"
	"github.com/pingcap-incubator/tinykv/proto/pkg/metapb"
	"github.com/pingcap-incubator/tinykv/proto/pkg/raft_cmdpb"
	rspb "github.com/pingcap-incubator/tinykv/proto/pkg/raft_serverpb"
)

func (d *peerMsgHandler) apply(entry pb.Entry) {
	var (
		change  pb.ConfChange
		command raft_cmdpb.RaftCmdRequest
		batch   engine_util.WriteBatch
	)
	if entry.EntryType == pb.EntryType_EntryConfChange {
		change.Unmarshal(entry.Data)
		entry.Data = change.Context
	}
	command.Unmarshal(entry.Data)
	cb, resp := d.takeCallback(entry), response(nil)
	switch admin := command.AdminRequest; {
	case command.Header.RegionEpoch != d.Region().RegionEpoch:
		resp = response(errEpoch)
	case admin == nil:
		resp = response(nil, d.execute(command.Requests[0], &batch, cb))
	case admin.CompactLog != nil:
		d.compactLog(admin.CompactLog)
	case admin.Split != nil:
		d.split(admin.Split, &batch)
	case change.ChangeType == pb.ConfChangeType_RemoveNode && change.NodeId == d.Meta.Id:
		d.destroyPeer()
		return
	default:
		d.changePeer(admin.ChangePeer.Peer, change, &batch)
	}
	d.peerStorage.applyState.AppliedIndex = entry.Index
	batch.SetMeta(meta.ApplyStateKey(d.Region().Id), d.peerStorage.applyState)
	batch.WriteToDB(d.ctx.Engines.Kv)
	cb.Done(resp)
}

func (d *peerMsgHandler) execute(request *raft_cmdpb.Request, batch *engine_util.WriteBatch, cb *message.Callback) *raft_cmdpb.Response {
	resp := &raft_cmdpb.Response{CmdType: request.CmdType}
	switch {
	case request.Put != nil:
		batch.SetCF(request.Put.Cf, request.Put.Key, request.Put.Value)
	case request.Get != nil:
		value, _ := engine_util.GetCF(d.ctx.Engines.Kv, request.Get.Cf, request.Get.Key)
		resp.Get = &raft_cmdpb.GetResponse{Value: value}
	case request.Delete != nil:
		batch.DeleteCF(request.Delete.Cf, request.Delete.Key)
	case cb != nil:
		resp.Snap, cb.Txn = &raft_cmdpb.SnapResponse{Region: d.Region()}, d.ctx.Engines.Kv.NewTransaction()
	}
	return resp
}

func (d *peerMsgHandler) compactLog(last *pb.Entry) {
	if state := &d.peerStorage.applyState.TruncatedState; last.Index > state.Index {
		state.Index, state.Term = last.Index, last.Term
		d.peerStorage.loadLog()
	}
}

func (d *peerMsgHandler) changePeer(peer *metapb.Peer, change pb.ConfChange, batch *engine_util.WriteBatch) {
	region := *d.Region()
	region.RegionEpoch.ConfVer++
	region.Peers = slices.DeleteFunc(slices.Clone(region.Peers), func(it *metapb.Peer) bool { return it.Id == peer.Id })
	if change.ChangeType == pb.ConfChangeType_AddNode {
		region.Peers = append(region.Peers, peer)
	}
	d.setRegion(&region)
	meta.WriteRegionState(batch, &region, rspb.PeerState_Normal)
	d.RaftGroup.ApplyConfChange(change)
}

func (d *peerMsgHandler) split(request *raft_cmdpb.SplitRequest, batch *engine_util.WriteBatch) {
	left := *d.Region()
	left.RegionEpoch.Version++
	right := metapb.Region{Id: request.NewRegionId, StartKey: request.SplitKey, EndKey: left.EndKey, RegionEpoch: left.RegionEpoch}
	left.EndKey = request.SplitKey
	for _, peer := range left.Peers {
		right.Peers = append(right.Peers, &metapb.Peer{Id: right.Id + peer.StoreId, StoreId: peer.StoreId})
	}
	d.setRegion(&left)
	d.ctx.createPeer(&right, right.PeerOn(d.ctx.ID)).setRegion(&right)
	meta.WriteRegionState(batch, &left, rspb.PeerState_Normal)
	meta.WriteRegionState(batch, &right, rspb.PeerState_Normal)
}
