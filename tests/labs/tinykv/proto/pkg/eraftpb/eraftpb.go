// Package eraftpb has the types of TinyKV's generated package, without protobuf.
package eraftpb

import "encoding/json"

type MessageType int32

const (
	MessageType_MsgHup                 MessageType = 0
	MessageType_MsgBeat                MessageType = 1
	MessageType_MsgPropose             MessageType = 2
	MessageType_MsgAppend              MessageType = 3
	MessageType_MsgAppendResponse      MessageType = 4
	MessageType_MsgRequestVote         MessageType = 5
	MessageType_MsgRequestVoteResponse MessageType = 6
	MessageType_MsgSnapshot            MessageType = 7
	MessageType_MsgHeartbeat           MessageType = 8
	MessageType_MsgHeartbeatResponse   MessageType = 9
	MessageType_MsgTransferLeader      MessageType = 11
	MessageType_MsgTimeoutNow          MessageType = 12
)

var MessageType_name = map[int32]string{
	0:  "MsgHup",
	1:  "MsgBeat",
	2:  "MsgPropose",
	3:  "MsgAppend",
	4:  "MsgAppendResponse",
	5:  "MsgRequestVote",
	6:  "MsgRequestVoteResponse",
	7:  "MsgSnapshot",
	8:  "MsgHeartbeat",
	9:  "MsgHeartbeatResponse",
	11: "MsgTransferLeader",
	12: "MsgTimeoutNow",
}

func (t MessageType) String() string { return MessageType_name[int32(t)] }

type EntryType int32

const (
	EntryType_EntryNormal EntryType = iota
	EntryType_EntryConfChange
)

type Entry struct {
	EntryType   EntryType
	Term, Index uint64
	Data        []byte
}

type HardState struct{ Term, Vote, Commit uint64 }

type ConfState struct{ Nodes []uint64 }

type SnapshotMetadata struct {
	ConfState   *ConfState
	Index, Term uint64
}

type Snapshot struct {
	Data     []byte
	Metadata *SnapshotMetadata
}

type Message struct {
	MsgType        MessageType
	To, From, Term uint64
	LogTerm, Index uint64
	Entries        []*Entry
	Commit         uint64
	Snapshot       *Snapshot
	Reject         bool
}

func (m *Message) Marshal() ([]byte, error)    { return json.Marshal(m) }
func (m *Message) Unmarshal(data []byte) error { return json.Unmarshal(data, m) }
