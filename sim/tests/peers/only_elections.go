package raft

// Replaces replication.go in a lab that has only part 2AA. Nothing here touches the log.

import pb "github.com/pingcap-incubator/tinykv/proto/pkg/eraftpb"

func (r *Raft) broadcastHeartbeat() {
	if r.State == StateLeader {
		r.heartbeatElapsed = 0
		r.forOthers(func(id uint64) { r.send(pb.Message{MsgType: pb.MessageType_MsgHeartbeat, To: id}) })
	}
}

func (r *Raft) handleHeartbeat(m pb.Message) {
	if m.Term == r.Term {
		r.becomeFollower(m.Term, m.From)
		r.resetElectionTimer()
	}
	r.send(pb.Message{MsgType: pb.MessageType_MsgHeartbeatResponse, To: m.From})
}

func (r *Raft) propose([]*pb.Entry) error          { return nil }
func (r *Raft) sendAppend(uint64)                  {}
func (r *Raft) advanceCommit()                     {}
func (r *Raft) handleAppendEntries(pb.Message)     {}
func (r *Raft) handleAppendResponse(pb.Message)    {}
func (r *Raft) handleHeartbeatResponse(pb.Message) {}
func (r *Raft) handleSnapshot(pb.Message)          {}
