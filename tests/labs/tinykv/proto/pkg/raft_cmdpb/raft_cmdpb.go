// Package raft_cmdpb has the types of TinyKV's generated package, without protobuf.
package raft_cmdpb

import (
	"encoding/json"

	"github.com/pingcap-incubator/tinykv/proto/pkg/eraftpb"
	"github.com/pingcap-incubator/tinykv/proto/pkg/metapb"
)

type CmdType string

const CmdType_Get, CmdType_Put, CmdType_Delete, CmdType_Snap CmdType = "Get", "Put", "Delete", "Snap"

func (t CmdType) String() string { return string(t) }

type (
	GetRequest struct {
		Cf  string
		Key []byte
	}
	PutRequest struct {
		Cf         string
		Key, Value []byte
	}
	Request struct {
		CmdType     CmdType
		Get, Delete *GetRequest
		Put         *PutRequest
	}
	ChangePeerRequest struct {
		ChangeType eraftpb.ConfChangeType
		Peer       *metapb.Peer
	}
	SplitRequest struct {
		SplitKey    []byte
		NewRegionId uint64 // the new peers get the ids after it
	}
	AdminRequest struct {
		CmdType        CmdType
		ChangePeer     *ChangePeerRequest
		CompactLog     *eraftpb.Entry // the last one to drop
		TransferLeader *metapb.Peer
		Split          *SplitRequest
	}
	RaftRequestHeader struct {
		RegionId    uint64
		Peer        *metapb.Peer
		RegionEpoch metapb.RegionEpoch
	}
	RaftCmdRequest struct {
		Header       RaftRequestHeader
		Requests     []*Request
		AdminRequest *AdminRequest
	}

	GetResponse  struct{ Value []byte }
	SnapResponse struct{ Region *metapb.Region }
	Response     struct {
		CmdType CmdType
		Get     *GetResponse
		Snap    *SnapResponse
	}
	RaftResponseHeader struct{ Error error }
	RaftCmdResponse    struct {
		Header    *RaftResponseHeader
		Responses []*Response
	}
)

func (r *RaftCmdRequest) Marshal() ([]byte, error)    { return json.Marshal(r) }
func (r *RaftCmdRequest) Unmarshal(data []byte) error { return json.Unmarshal(data, r) }
