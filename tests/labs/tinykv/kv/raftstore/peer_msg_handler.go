package raftstore

import (
	"errors"
	"slices"
	"time"

	"github.com/pingcap-incubator/tinykv/kv/raftstore/message"
	pb "github.com/pingcap-incubator/tinykv/proto/pkg/eraftpb"
	"github.com/pingcap-incubator/tinykv/proto/pkg/metapb"
	"github.com/pingcap-incubator/tinykv/proto/pkg/raft_cmdpb"
	rspb "github.com/pingcap-incubator/tinykv/proto/pkg/raft_serverpb"
	"github.com/pingcap-incubator/tinykv/raft"
)

var (
	errNotLeader = errors.New("not the leader")
	errStale     = errors.New("another entry took the command's place")
	errEpoch     = errors.New("the region has changed")
)

type proposal struct {
	index, term uint64
	cb          *message.Callback
}

type peerMsgHandler struct {
	ctx         *Store
	Meta        *metapb.Peer
	RaftGroup   *raft.RawNode
	peerStorage *PeerStorage
	peerCache   map[uint64]*metapb.Peer
	proposals   []proposal
	stopped     bool
}

func response(err error, responses ...*raft_cmdpb.Response) *raft_cmdpb.RaftCmdResponse {
	return &raft_cmdpb.RaftCmdResponse{Header: &raft_cmdpb.RaftResponseHeader{Error: err}, Responses: responses}
}

func (d *peerMsgHandler) Region() *metapb.Region { return d.peerStorage.region }
func (d *peerMsgHandler) IsLeader() bool         { return d.RaftGroup.Raft.State == raft.StateLeader }

func (d *peerMsgHandler) setRegion(region *metapb.Region) {
	d.peerStorage.region = region
	d.ctx.storeMeta.regions[region.Id] = region
	d.ctx.storeMeta.regionRanges[string(region.StartKey)] = &regionItem{region}
	for _, peer := range region.Peers {
		d.peerCache[peer.Id] = peer
	}
}

func (d *peerMsgHandler) HandleMsg(msg any) {
	switch msg := msg.(type) {
	case time.Time:
		d.onTick()
	case *message.MsgRaftCmd:
		d.proposeRaftCommand(msg.Request, msg.Callback)
	case *rspb.RaftMessage:
		d.onRaftMsg(msg)
	}
}

func (d *peerMsgHandler) onTick() {
	if d.RaftGroup.Tick(); !d.IsLeader() {
		return
	}
	admin, state := d.ctx.Scheduler.RegionHeartbeat(d.Region(), d.Meta), d.peerStorage.applyState
	if admin == nil && state.AppliedIndex-state.TruncatedState.Index > d.ctx.Config.RaftLogGcCountLimit {
		term, _ := d.peerStorage.Term(state.AppliedIndex)
		admin = &raft_cmdpb.AdminRequest{CmdType: "CompactLog", CompactLog: &pb.Entry{Index: state.AppliedIndex, Term: term}}
	}
	if admin != nil {
		header := raft_cmdpb.RaftRequestHeader{RegionId: d.Region().Id, RegionEpoch: d.Region().RegionEpoch}
		d.proposeRaftCommand(&raft_cmdpb.RaftCmdRequest{Header: header, AdminRequest: admin}, nil)
	}
}

func (d *peerMsgHandler) onRaftMsg(msg *rspb.RaftMessage) {
	own := d.Region()
	isOfRemoved := msg.Region.RegionEpoch.ConfVer < own.RegionEpoch.ConfVer && own.PeerOn(msg.FromPeer.StoreId) == nil
	switch {
	case msg.ToPeer.Id > d.Meta.Id:
		d.destroyPeer()
	case msg.ToPeer.Id < d.Meta.Id || isOfRemoved:
	case msg.Message.Snapshot != nil && d.ctx.overlaps(contentOf(msg.Message.Snapshot).Region):
	default:
		d.peerCache[msg.FromPeer.Id] = msg.FromPeer
		d.RaftGroup.Step(*msg.Message)
	}
}

func (d *peerMsgHandler) destroyPeer() {
	d.peerStorage.destroy()
	delete(d.ctx.peers, d.Region().Id)
	delete(d.ctx.storeMeta.regions, d.Region().Id)
	if len(d.Region().Peers) > 0 {
		delete(d.ctx.storeMeta.regionRanges, string(d.Region().StartKey))
	}
	d.stopped = true
}

func (d *peerMsgHandler) proposeRaftCommand(msg *raft_cmdpb.RaftCmdRequest, cb *message.Callback) {
	data, _ := msg.Marshal()
	index := d.RaftGroup.Raft.RaftLog.LastIndex() + 1
	switch admin := msg.AdminRequest; {
	case !d.IsLeader():
		cb.Done(response(errNotLeader))
	case admin != nil && admin.TransferLeader != nil:
		d.RaftGroup.TransferLeader(admin.TransferLeader.Id)
	case admin != nil && admin.ChangePeer != nil:
		d.RaftGroup.ProposeConfChange(pb.ConfChange{ChangeType: admin.ChangePeer.ChangeType, NodeId: admin.ChangePeer.Peer.Id, Context: data})
	case d.RaftGroup.Propose(data) != nil:
		cb.Done(response(errNotLeader))
	default:
		d.proposals = append(d.proposals, proposal{index, d.RaftGroup.Raft.Term, cb})
	}
}

// takeCallback returns nil if the entry is not one of this peer's proposals.
func (d *peerMsgHandler) takeCallback(entry pb.Entry) (cb *message.Callback) {
	d.proposals = slices.DeleteFunc(d.proposals, func(p proposal) bool {
		if p.index == entry.Index && p.term == entry.Term {
			cb = p.cb
		} else if p.index <= entry.Index {
			p.cb.Done(response(errStale))
		}
		return p.index <= entry.Index
	})
	return cb
}

func (d *peerMsgHandler) HandleRaftReady() {
	if d.stopped || !d.RaftGroup.HasReady() {
		return
	}
	ready := d.RaftGroup.Ready()
	d.peerStorage.SaveReadyState(&ready)
	d.Send(ready.Messages)
	if !raft.IsEmptySnap(&ready.Snapshot) {
		d.setRegion(d.Region())
	}
	for _, entry := range ready.CommittedEntries {
		if d.apply(entry); d.stopped {
			return
		}
	}
	d.RaftGroup.Advance(ready)
}

func (d *peerMsgHandler) Send(messages []pb.Message) {
	for i, m := range messages {
		if to := d.peerCache[m.To]; to != nil {
			d.ctx.Transport.Send(&rspb.RaftMessage{RegionId: d.Region().Id, FromPeer: d.Meta, ToPeer: to, Message: &messages[i], Region: d.Region()})
		}
	}
}
