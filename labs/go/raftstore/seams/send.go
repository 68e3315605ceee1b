package seams

// A vote or an acknowledgement may leave only when the disk has it.

import "fmt"

// readyState tells a Ready that lacked something from a SaveReadyState that lost it.
type readyState struct {
	isHandled  bool   // HandleRaftReady runs
	persist    *phase // its call of SaveReadyState, or nil
	term, vote uint64
	lastIndex  uint64
	lastTerm   uint64
}

func (r readyState) isUnsaved() bool { return r.isHandled && r.persist == nil }

// SaveReadyState runs at the start of that method, and its result at the end.
func SaveReadyState(storage, ready interface{}) func() {
	regionID, store, _ := PlaceOf(storage)
	guard.Lock()
	defer guard.Unlock()
	p := regionWith(regionID).peers[store]
	if p == nil {
		return func() {}
	}
	persist := p.beginPersist(valueOf(ready), here().callSite())
	p.ready.persist = persist
	if state := valueOf(ready).get("HardState"); state.get("Term").number() > 0 {
		p.ready.term, p.ready.vote = state.get("Term").number(), state.get("Vote").number()
	}
	if persist.Entries != nil {
		p.ready.lastIndex = persist.Entries[1]
		p.ready.lastTerm = Recorder.TermAt(p.raft, p.ready.lastIndex)
	}
	return persist.endWrite
}

// Send runs when the transport gets a message.
func Send(envelope interface{}) {
	message := valueOf(envelope).get("Message")
	kind, _ := message.get("MsgType").plain().(fmt.Stringer)
	if kind == nil {
		return
	}
	guard.Lock()
	defer guard.Unlock()
	p := regionWith(valueOf(envelope).get("RegionId").number()).peers[valueOf(envelope).get("FromPeer", "StoreId").number()]
	if p == nil || p.isDestroyed || p.isStopped {
		return
	}
	name, to := kind.String(), valueOf(envelope).get("ToPeer", "StoreId").number()
	p.receivers[message.get("To").number()] = true
	send := p.addSend(name, to, here())
	isPromise := name == "MsgRequestVote" || name == "MsgRequestVoteResponse" || name == "MsgAppendResponse"
	if isPromise && !message.get("Reject").isTrue() {
		p.checkPromise(name, to, message, send)
	}
}

func (p *peer) checkPromise(name string, to uint64, message value, send culprit) {
	// A later message of the same batch may have ended the term, and with it the promise.
	raft, ok := Recorder.State(p.raft)
	if !ok || raft.Term != message.get("Term").number() {
		return
	}
	saved, isRead := p.savedRaftState()
	// Destroy deletes this state, and some peers repeat their last messages after it.
	if !isRead || !saved.exists() && p.hasTombstone() {
		return
	}
	judge(sentBeforeSaved, raftStateUnsaved)
	lack, wasInReady := p.lackOnDisk(name, message, raft, saved)
	if lack == "" {
		return
	}
	sent := fmt.Sprintf("Store %d sends %s in term %d to store %d, but %s.", p.store, name, raft.Term, to, lack)
	switch {
	case p.ready.isUnsaved() && !wasInReady:
		p.region.report(sentBeforeSaved, send, "%s SaveReadyState has not run for this Ready.", sent)
	case wasInReady:
		p.region.report(raftStateUnsaved, culprit{store: p.store, phase: p.ready.persist}, "%s The Ready included this update, but SaveReadyState did not persist it.", sent)
	default:
		p.region.report(raftStateUnsaved, culprit{store: p.store, phase: send.phase}, "%s The Ready passed to SaveReadyState did not include this update.", sent)
	}
}

// lackOnDisk says what the message promises and the disk lacks, and whether a Ready has had that.
func (p *peer) lackOnDisk(name string, message value, raft RaftState, saved value) (string, bool) {
	term, vote := saved.get("HardState", "Term").number(), saved.get("HardState", "Vote").number()
	candidate := message.get("To").number()
	if name == "MsgRequestVote" {
		candidate = raft.ID
	}
	switch index := message.get("Index").number(); {
	case term < raft.Term:
		return fmt.Sprintf("the term on disk is %d", term), p.ready.term == raft.Term
	case name == "MsgAppendResponse" && index <= raft.LastIndex:
		return p.lackOfEntries(index, raft, saved), p.wasEntryInReady(index, raft)
	case name != "MsgAppendResponse" && raft.Vote == candidate && vote != candidate:
		return "its vote is not on disk", p.ready.term == raft.Term && p.ready.vote == candidate
	}
	return "", false
}

func (p *peer) wasEntryInReady(index uint64, raft RaftState) bool {
	if index < raft.FirstIndex {
		return !p.ready.isUnsaved() // in a snapshot
	}
	// A new leader may have overwritten the entries of an earlier Ready.
	return p.ready.lastIndex >= index && Recorder.TermAt(p.raft, p.ready.lastIndex) == p.ready.lastTerm
}

// lackOfEntries compares the log up to an index with the disk.
func (p *peer) lackOfEntries(upTo uint64, raft RaftState, saved value) string {
	last, lastTerm := saved.get("LastIndex").number(), saved.get("LastTerm").number()
	if last < upTo {
		return fmt.Sprintf("the LastIndex on disk is %d, not %d", last, upTo)
	}
	if term := Recorder.TermAt(p.raft, last); last == upTo && term != 0 && term != lastTerm {
		return fmt.Sprintf("the LastTerm on disk is %d, not %d", lastTerm, term)
	}
	for index := upTo; index > p.entriesSavedUpTo && index >= raft.FirstIndex; index-- {
		entry, isRead := p.savedEntry(index)
		if term := Recorder.TermAt(p.raft, index); isRead && entry.get("Term").number() != term && !p.isTruncated(index) {
			return fmt.Sprintf("entry %d (term %d) is not on disk", index, term)
		}
	}
	// Only committed entries stay as they are.
	if upTo > raft.Commit {
		upTo = raft.Commit
	}
	if upTo > p.entriesSavedUpTo {
		p.entriesSavedUpTo = upTo
	}
	return ""
}

// isTruncated knows of a compaction before the Raft does.
func (p *peer) isTruncated(index uint64) bool {
	return index <= p.storage.get("applyState", "TruncatedState", "Index").number()
}
