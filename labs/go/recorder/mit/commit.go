// Reads the commit index, and tests it against what the peer applies and tells its followers.

package raft

import "reflect"

// recCommitIndex converts the value of a field that is `first` while nothing is committed.
func recCommitIndex(value, first int64) int64 {
	switch {
	case first == 1: // the first index that is not committed
		value--
	case first == -1 && recLayout.BiasIsDisputed:
		return -1
	case first == -1:
		value += recLayout.Bias
	}
	return recMax(value, 0)
}

// readCommit returns the commit index, or -1. The log has been read before.
func (p *recPeer) readCommit() int64 {
	commit := recCommitIndex(recRaft.commit.number(p.raft), recLayout.FirstCommit)
	if recLayout.LogIsUnknown || recRaft.commit == nil || commit < 0 {
		return -1
	}
	if p.snapshot > 0 && p.commitIsRelative(commit) {
		commit += p.snapshot
	}
	p.highestCommit = recMax(p.highestCommit, commit)
	// Either alone is a mistake that Rafts make.
	if recGivenNames["commit"] == "" && p.appliedUpTo > p.highestCommit && p.sentCommit > p.highestCommit {
		p.stopReadingLogs(recNoteLogsMisread, "a commit, because the field assumed to be commitIndex disagrees with both the leader's messages and the entries it applied", "commit")
		return -1
	}
	return commit
}

// commitIsRelative returns true if the field has fallen with the first snapshot, and has since
// stayed within a leader's log when it is counted from the snapshot.
func (p *recPeer) commitIsRelative(commit int64) bool {
	if recLayout.CommitIsRelative == nil {
		hasFallen := commit == p.state.commit-p.snapshot || commit < p.state.commit && p.state.commit <= p.snapshot+commit && commit < p.snapshot
		recLayout.CommitIsRelative = &hasFallen
	}
	if p.state.role == "leader" && p.snapshot <= commit && commit <= p.last() && p.last() < p.snapshot+commit {
		*recLayout.CommitIsRelative = false
	}
	return *recLayout.CommitIsRelative
}

// commitOfRequest returns the leaderCommit of a request, or -1.
func (p *recPeer) commitOfRequest(field recField, args reflect.Value) int64 {
	if isRelative := recLayout.CommitIsRelative; field == nil || isRelative != nil && *isRelative {
		return -1
	}
	value := field.number(args)
	if !recLayout.HasSeenEntry && value <= 0 {
		recLayout.FirstSentCommit = value
	}
	commit := recCommitIndex(value, recLayout.FirstSentCommit)
	p.sentCommit = recMax(p.sentCommit, commit)
	return commit
}
