//go:build go1.21

package main

// Describes states, logs and messages in the words of a recording.

import (
	"reflect"

	pb "github.com/pingcap-incubator/tinykv/proto/pkg/eraftpb"
	raft "github.com/pingcap-incubator/tinykv/raft"

	"raftsim/protocol"
)

var roles = map[raft.StateType]string{raft.StateFollower: "follower", raft.StateCandidate: "candidate", raft.StateLeader: "leader"}

// privateField returns a field of the skeleton, or nil if the student has changed it.
func privateField[T any](structPointer any, name string) *T {
	field := reflect.ValueOf(structPointer).Elem().FieldByName(name)
	if !field.IsValid() || field.Type() != reflect.TypeOf((*T)(nil)).Elem() {
		return nil
	}
	return (*T)(field.Addr().UnsafePointer())
}

// observe reports the peer's memory. The disk, with the pending write, fills in for changed fields.
func (p *peer) observe(d *disk, a *protocol.Answer) {
	r := p.node.Raft
	role, known := roles[r.State]
	if !known {
		role = "pre_candidate"
	}
	commit := d.hard.Commit
	if committed := privateField[uint64](r.RaftLog, "committed"); committed != nil {
		commit = *committed
	}

	entries := entriesOf(r.RaftLog, d)
	log := protocol.Log{
		Snapshot: protocol.Snapshot{Index: int64(d.base), Term: int64(d.baseTerm)},
		Entries:  make([]protocol.Entry, len(entries)),
	}
	for i, entry := range entries {
		log.Entries[i] = protocol.Entry{Term: int64(entry.Term), Command: string(entry.Data)}
	}
	p.reporter.Log(a, log)
	p.reporter.State(a, protocol.Event{"term": r.Term, "role": role, "vote": r.Vote, "commit": commit})
}

// entriesOf returns the entries in memory if they are the whole log, and else those on the disk.
func entriesOf(log *raft.RaftLog, d *disk) []pb.Entry {
	if memory := privateField[[]pb.Entry](log, "entries"); memory != nil {
		if entries := entriesAfter(d.base, *memory); d.base+uint64(len(entries)) == log.LastIndex() {
			return entries
		}
	}
	return d.entries
}

var responses = map[pb.MessageType]pb.MessageType{
	pb.MessageType_MsgRequestVote: pb.MessageType_MsgRequestVoteResponse,
	pb.MessageType_MsgAppend:      pb.MessageType_MsgAppendResponse,
	pb.MessageType_MsgHeartbeat:   pb.MessageType_MsgHeartbeatResponse,
}

func isResponseTo(request, m pb.Message) bool {
	response, expected := responses[request.MsgType]
	return expected && m.MsgType == response && m.To == request.From
}

// describe names only the fields whose meaning the course's tests fix.
func describe(id int64, m pb.Message) protocol.Event {
	event := protocol.Event{"id": id, "to": m.To, "type": m.MsgType.String(), "term": m.Term}
	switch m.MsgType {
	case pb.MessageType_MsgRequestVote:
		event["index"], event["log_term"] = m.Index, m.LogTerm
	case pb.MessageType_MsgRequestVoteResponse:
		event["reject"] = m.Reject
	case pb.MessageType_MsgAppend:
		event["index"], event["log_term"] = m.Index, m.LogTerm
		event["entries"], event["commit"] = len(m.Entries), m.Commit
	case pb.MessageType_MsgAppendResponse:
		if event["reject"] = m.Reject; !m.Reject {
			event["index"] = m.Index
		}
	case pb.MessageType_MsgHeartbeat:
		event["commit"] = m.Commit
	case pb.MessageType_MsgSnapshot:
		if m.Snapshot != nil && m.Snapshot.Metadata != nil {
			event["index"], event["log_term"] = m.Snapshot.Metadata.Index, m.Snapshot.Metadata.Term
		}
	}
	return event
}
