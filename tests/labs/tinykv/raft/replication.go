package raft

import pb "github.com/pingcap-incubator/tinykv/proto/pkg/eraftpb"

// maxEntriesPerAppend limits the size of a message.
const maxEntriesPerAppend = 3

func (r *Raft) propose(entries []*pb.Entry) error {
	if r.State != StateLeader {
		return ErrProposalDropped
	}
	l := r.RaftLog
	for _, entry := range entries {
		l.entries = append(l.entries, pb.Entry{Term: r.Term, Index: l.LastIndex() + 1, Data: entry.Data})
	}
	r.Prs[r.id].Match = l.LastIndex()
	r.advanceCommit()
	r.forOthers(r.sendAppend)
	return nil
}

// sendAppend sends a peer the next entries that it lacks, or the snapshot if they are gone.
func (r *Raft) sendAppend(to uint64) {
	l, prev := r.RaftLog, r.Prs[to].Next-1
	prevTerm, err := l.Term(prev)
	if err != nil {
		r.sendSnapshot(to)
		return
	}
	m := pb.Message{MsgType: pb.MessageType_MsgAppend, To: to, Index: prev, LogTerm: prevTerm, Commit: l.committed}
	entries := l.between(prev, prev+maxEntriesPerAppend)
	for i := range entries {
		m.Entries = append(m.Entries, &entries[i])
	}
	r.send(m)
}

func (r *Raft) sendSnapshot(to uint64) {
	// If the snapshot is not ready, the answer to the next heartbeat leads here again.
	if snapshot, err := r.RaftLog.storage.Snapshot(); err == nil {
		r.send(pb.Message{MsgType: pb.MessageType_MsgSnapshot, To: to, Snapshot: &snapshot})
	}
}

func (r *Raft) broadcastHeartbeat() {
	if r.State != StateLeader {
		return
	}
	r.heartbeatElapsed = 0
	r.forOthers(func(id uint64) {
		commit := min(r.RaftLog.committed, r.Prs[id].Match)
		r.send(pb.Message{MsgType: pb.MessageType_MsgHeartbeat, To: id, Commit: commit})
	})
}

// acceptLeader follows the sender. It returns false if the sender's term is over.
func (r *Raft) acceptLeader(m pb.Message) bool {
	if m.Term < r.Term {
		return false
	}
	r.becomeFollower(m.Term, m.From)
	r.resetElectionTimer()
	return true
}

func (r *Raft) confirm(to, index uint64) {
	r.send(pb.Message{MsgType: pb.MessageType_MsgAppendResponse, To: to, Index: index})
}

// refuse names the commit index, up to which every leader's log matches.
func (r *Raft) refuse(to uint64) {
	r.send(pb.Message{MsgType: pb.MessageType_MsgAppendResponse, To: to, Index: r.RaftLog.committed, Reject: true})
}

func (r *Raft) handleAppendEntries(m pb.Message) {
	if !r.acceptLeader(m) || !r.RaftLog.hasEntry(m.Index, m.LogTerm) {
		r.refuse(m.From)
		return
	}
	r.RaftLog.store(m.Entries)
	last := m.Index + uint64(len(m.Entries))
	r.RaftLog.commitTo(min(m.Commit, last))
	r.confirm(m.From, last)
}

func (r *Raft) handleHeartbeat(m pb.Message) {
	if r.acceptLeader(m) {
		r.RaftLog.commitTo(min(m.Commit, r.RaftLog.LastIndex()))
	}
	r.send(pb.Message{MsgType: pb.MessageType_MsgHeartbeatResponse, To: m.From})
}

func (r *Raft) handleSnapshot(m pb.Message) {
	if !r.acceptLeader(m) {
		r.refuse(m.From)
		return
	}
	l, last := r.RaftLog, m.Snapshot.Metadata
	if last.Index > l.committed && !l.hasEntry(last.Index, last.Term) {
		l.restore(m.Snapshot)
	}
	l.commitTo(last.Index)
	r.confirm(m.From, last.Index)
}

func (r *Raft) handleHeartbeatResponse(m pb.Message) {
	if r.State == StateLeader && m.Term == r.Term && r.Prs[m.From].Match < r.RaftLog.LastIndex() {
		r.sendAppend(m.From)
	}
}

func (r *Raft) handleAppendResponse(m pb.Message) {
	if r.State != StateLeader || m.Term != r.Term {
		return
	}
	progress, index := r.Prs[m.From], min(m.Index, r.RaftLog.LastIndex())
	if !m.Reject {
		progress.Match = max(progress.Match, index)
		r.advanceCommit()
	}
	if next := max(progress.Match, index) + 1; next != progress.Next {
		progress.Next = next
		if progress.Match < r.RaftLog.LastIndex() {
			r.sendAppend(m.From)
		}
	}
}

func (r *Raft) advanceCommit() {
	l := r.RaftLog
	for index := l.LastIndex(); index > l.committed; index-- {
		copies := 0
		for _, progress := range r.Prs {
			if progress.Match >= index {
				copies++
			}
		}
		if r.isMajority(copies) && l.hasEntry(index, r.Term) {
			l.commitTo(index)
		}
	}
}
