// Package raft_serverpb has the types of TinyKV's generated package, without protobuf.
package raft_serverpb

import (
	"github.com/pingcap-incubator/tinykv/proto/pkg/eraftpb"
	"github.com/pingcap-incubator/tinykv/proto/pkg/metapb"
)

type RaftMessage struct {
	RegionId         uint64
	FromPeer, ToPeer *metapb.Peer
	Message          *eraftpb.Message
	Region           *metapb.Region // as the sender has it
}

type RaftLocalState struct {
	HardState           eraftpb.HardState
	LastIndex, LastTerm uint64
}

type RaftTruncatedState struct{ Index, Term uint64 }

type RaftApplyState struct {
	AppliedIndex   uint64
	TruncatedState RaftTruncatedState
}

type PeerState string

const PeerState_Normal, PeerState_Tombstone PeerState = "Normal", "Tombstone"

type RegionLocalState struct {
	State  PeerState
	Region *metapb.Region
}

type RaftSnapshotData struct {
	Region *metapb.Region
	Data   map[string][]byte
}
