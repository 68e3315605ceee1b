package raftstore

import (
	"encoding/json"
	"strings"

	"github.com/pingcap-incubator/tinykv/kv/raftstore/meta"
	"github.com/pingcap-incubator/tinykv/kv/util/engine_util"
	pb "github.com/pingcap-incubator/tinykv/proto/pkg/eraftpb"
	"github.com/pingcap-incubator/tinykv/proto/pkg/metapb"
	rspb "github.com/pingcap-incubator/tinykv/proto/pkg/raft_serverpb"
	"github.com/pingcap-incubator/tinykv/raft"
)

// origin is the index and the term after which the log of a new region begins.
const origin = 5

// PeerStorage writes to the engines, and answers the Raft from a copy in memory.
type PeerStorage struct {
	*raft.MemoryStorage
	Engines    *engine_util.Engines
	region     *metapb.Region
	raftState  *rspb.RaftLocalState
	applyState *rspb.RaftApplyState
}

func NewPeerStorage(engines *engine_util.Engines, region *metapb.Region) *PeerStorage {
	ps := &PeerStorage{raft.NewMemoryStorage(), engines, region, &rspb.RaftLocalState{}, &rspb.RaftApplyState{}}
	if len(region.Peers) > 0 {
		ps.startAfter(origin, origin)
		ps.raftState.HardState = pb.HardState{Term: origin, Commit: origin}
	}
	engine_util.GetMeta(engines.Raft, meta.RaftStateKey(region.Id), ps.raftState)
	engine_util.GetMeta(engines.Kv, meta.ApplyStateKey(region.Id), ps.applyState)
	ps.loadLog()
	return ps
}

func (ps *PeerStorage) startAfter(index, term uint64) {
	ps.raftState.LastIndex, ps.raftState.LastTerm = index, term
	ps.applyState = &rspb.RaftApplyState{AppliedIndex: index, TruncatedState: rspb.RaftTruncatedState{Index: index, Term: term}}
}

func (ps *PeerStorage) loadLog() {
	start := ps.applyState.TruncatedState
	ps.MemoryStorage.ApplySnapshot(pb.Snapshot{Metadata: &pb.SnapshotMetadata{Index: start.Index, Term: start.Term}})
	for index := start.Index + 1; index <= ps.raftState.LastIndex; index++ {
		var entry pb.Entry
		if err := engine_util.GetMeta(ps.Engines.Raft, meta.RaftLogKey(ps.region.Id, index), &entry); err != nil {
			panic(err)
		}
		ps.Append([]pb.Entry{entry})
	}
}

func (ps *PeerStorage) InitialState() (pb.HardState, pb.ConfState, error) {
	var members pb.ConfState
	for _, peer := range ps.region.Peers {
		members.Nodes = append(members.Nodes, peer.Id)
	}
	return ps.raftState.HardState, members, nil
}

func (ps *PeerStorage) data() map[string][]byte {
	data := map[string][]byte{}
	for stored, value := range *ps.Engines.Kv.NewTransaction() {
		if key, ok := strings.CutPrefix(stored, engine_util.CfDefault+"_"); ok && ps.region.Contains([]byte(key)) {
			data[key] = value
		}
	}
	return data
}

func (ps *PeerStorage) clearData(batch *engine_util.WriteBatch) {
	for key := range ps.data() {
		batch.SetCF(engine_util.CfDefault, []byte(key), nil)
	}
}

func (ps *PeerStorage) Snapshot() (pb.Snapshot, error) {
	_, members, _ := ps.InitialState()
	term, err := ps.Term(ps.applyState.AppliedIndex)
	data, _ := json.Marshal(rspb.RaftSnapshotData{Region: ps.region, Data: ps.data()})
	return pb.Snapshot{Data: data, Metadata: &pb.SnapshotMetadata{ConfState: &members, Index: ps.applyState.AppliedIndex, Term: term}}, err
}

func contentOf(snapshot *pb.Snapshot) (content rspb.RaftSnapshotData) {
	json.Unmarshal(snapshot.Data, &content)
	return content
}

func (ps *PeerStorage) applySnapshot(snapshot *pb.Snapshot) {
	var batch engine_util.WriteBatch
	if len(ps.region.Peers) > 0 {
		ps.clearData(&batch)
	}
	content := contentOf(snapshot)
	for key, value := range content.Data {
		batch.SetCF(engine_util.CfDefault, []byte(key), value)
	}
	ps.region = content.Region
	ps.startAfter(snapshot.Metadata.Index, snapshot.Metadata.Term)
	ps.loadLog()
	batch.SetMeta(meta.ApplyStateKey(ps.region.Id), ps.applyState)
	meta.WriteRegionState(&batch, ps.region, rspb.PeerState_Normal)
	batch.WriteToDB(ps.Engines.Kv)
}

func (ps *PeerStorage) SaveReadyState(ready *raft.Ready) {
	if !raft.IsEmptySnap(&ready.Snapshot) {
		ps.applySnapshot(&ready.Snapshot)
	}
	var batch engine_util.WriteBatch
	ps.Append(ready.Entries)
	for _, entry := range ready.Entries {
		batch.SetMeta(meta.RaftLogKey(ps.region.Id, entry.Index), entry)
		ps.raftState.LastIndex, ps.raftState.LastTerm = entry.Index, entry.Term
	}
	if !raft.IsEmptyHardState(ready.HardState) {
		ps.raftState.HardState = ready.HardState
	}
	batch.SetMeta(meta.RaftStateKey(ps.region.Id), ps.raftState)
	batch.WriteToDB(ps.Engines.Raft)
}

func (ps *PeerStorage) destroy() {
	var kv, log engine_util.WriteBatch
	ps.clearData(&kv)
	kv.DeleteMeta(meta.ApplyStateKey(ps.region.Id))
	meta.WriteRegionState(&kv, ps.region, rspb.PeerState_Tombstone)
	kv.WriteToDB(ps.Engines.Kv)
	log.DeleteMeta(meta.RaftStateKey(ps.region.Id))
	log.WriteToDB(ps.Engines.Raft)
}
