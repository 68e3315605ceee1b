// TinyKV's style: entries know their `index`, and a new leader appends an empty one. A Heartbeat has no log check,
// and its reply triggers the append that a follower lacks. Every change of role or term resets the timer, and a
// candidate that a majority has refused gives up.

const ELECTION_TICKS = 10;
const HEARTBEAT_TICKS = 2;

class Peer extends Raft {
  constructor() {
    super();
    this.peerIds = [this.id, ...this.others];
    this.quorum = Math.floor(this.peerIds.length / 2) + 1;
    this.votes = new Map();
    this.progress = new Map();
    this.resetTimers();
    this.commitIndex = this.log.base;
    this.applied = 0;
    this.applyCommitted();
  }

  onTick() {
    if (this.role === "leader") {
      if (++this.heartbeatElapsed < HEARTBEAT_TICKS) return;
      this.heartbeatElapsed = 0;
      for (const to of this.others) this.sendHeartbeat(to);
    } else if (++this.electionElapsed >= this.electionTimeout) {
      this.becomeCandidate();
    }
  }

  onMessage(m) {
    if (m.term < this.currentTerm) {
      this.rejectStale(m);
      return;
    }
    if (m.term > this.currentTerm) this.becomeFollower(m.term);
    if (m.type === "RequestVote") this.handleRequestVote(m);
    else if (this.role === "leader") this.stepLeader(m);
    else if (this.role === "candidate") this.stepCandidate(m);
    else this.stepFollower(m);
    this.applyCommitted();
  }

  onPropose(command) {
    if (this.role === "leader") this.proposeEntry(command);
  }

  onCompact(index, data) {
    if (index <= this.log.base) return;
    this.log.compact(index, this.log.termAt(index), data);
    this.save();
  }

  // Roles

  resetTimers() {
    this.heartbeatElapsed = 0;
    this.electionElapsed = 0;
    this.electionTimeout = ELECTION_TICKS + Math.floor(Math.random() * ELECTION_TICKS);
  }

  // So even a refused candidate resets the timer. A peer with a better log still runs first sooner or later, unless
  // the candidate's clock is for good about twice as fast.
  becomeFollower(term) {
    this.role = "follower";
    this.resetTimers();
    if (term === this.currentTerm) return;
    this.currentTerm = term;
    this.votedFor = null;
    this.save();
  }

  becomeCandidate() {
    this.role = "candidate";
    this.resetTimers();
    this.currentTerm++;
    this.votedFor = this.id;
    this.votes = new Map([[this.id, true]]);
    this.save();
    for (const to of this.others) {
      this.sendTo(to, "RequestVote", { lastLogIndex: this.log.lastIndex, lastLogTerm: this.log.lastTerm });
    }
  }

  becomeLeader() {
    this.role = "leader";
    this.resetTimers();
    this.progress = new Map(this.peerIds.map((id) => [id, { match: 0, next: this.log.lastIndex + 1 }]));
    this.proposeEntry(null);
  }

  stepFollower(m) {
    const isFromLeader = m.type === "Heartbeat" || m.type === "AppendEntries" || m.type === "InstallSnapshot";
    if (!isFromLeader) return;
    this.becomeFollower(m.term);
    if (m.type === "Heartbeat") this.handleHeartbeat(m);
    else if (m.type === "AppendEntries") this.handleAppendEntries(m);
    else this.handleSnapshot(m);
  }

  stepCandidate(m) {
    if (m.type !== "RequestVoteReply") {
      this.stepFollower(m);
      return;
    }
    if (!this.votes.has(m.from)) this.votes.set(m.from, m.voteGranted);
    const granted = [...this.votes.values()].filter(Boolean).length;
    if (granted >= this.quorum) this.becomeLeader();
    else if (this.votes.size - granted >= this.quorum) this.becomeFollower(this.currentTerm);
  }

  stepLeader(m) {
    if (m.type === "AppendEntriesReply") this.handleAppendReply(m);
    // This is the only retry of a lost append or snapshot.
    if (m.type === "HeartbeatReply" && this.progress.get(m.from).match < this.log.lastIndex) this.sendAppend(m.from);
  }

  // Sending

  sendTo(to, type, fields = {}) {
    this.send(to, { type, term: this.currentTerm, ...fields });
  }

  rejectStale(m) {
    if (m.type === "RequestVote") this.sendTo(m.from, "RequestVoteReply", { voteGranted: false });
    if (m.type === "Heartbeat") this.sendTo(m.from, "HeartbeatReply");
    if (m.type === "AppendEntries" || m.type === "InstallSnapshot") {
      this.sendTo(m.from, "AppendEntriesReply", { success: false });
    }
  }

  // Without a log check, a follower may only be told to commit what it is known to have.
  sendHeartbeat(to) {
    this.sendTo(to, "Heartbeat", { commit: Math.min(this.commitIndex, this.progress.get(to).match) });
  }

  sendAppend(to) {
    const prevLogIndex = this.progress.get(to).next - 1;
    if (prevLogIndex < this.log.base) {
      this.sendTo(to, "InstallSnapshot", {
        lastIncludedIndex: this.log.base,
        lastIncludedTerm: this.log.baseTerm,
        data: this.log.snapshot,
      });
      return;
    }
    this.sendTo(to, "AppendEntries", {
      prevLogIndex,
      prevLogTerm: this.log.termAt(prevLogIndex),
      entries: this.log.after(prevLogIndex),
      leaderCommit: this.commitIndex,
    });
  }

  broadcastAppend() {
    for (const to of this.others) this.sendAppend(to);
  }

  // Handling

  proposeEntry(command) {
    const index = this.log.lastIndex + 1;
    this.log.append({ term: this.currentTerm, index, command });
    this.save();
    this.progress.set(this.id, { match: index, next: index + 1 });
    this.broadcastAppend();
  }

  handleRequestVote(m) {
    const canVote = this.votedFor === null || this.votedFor === m.from;
    const isUpToDate =
      m.lastLogTerm > this.log.lastTerm ||
      (m.lastLogTerm === this.log.lastTerm && m.lastLogIndex >= this.log.lastIndex);
    if (canVote && isUpToDate) {
      this.votedFor = m.from;
      this.electionElapsed = 0;
      this.save();
    }
    this.sendTo(m.from, "RequestVoteReply", { voteGranted: canVote && isUpToDate });
  }

  handleHeartbeat(m) {
    this.commitTo(m.commit);
    this.sendTo(m.from, "HeartbeatReply");
  }

  handleAppendEntries(m) {
    if (m.prevLogIndex >= this.log.base && !this.matchesTerm(m.prevLogIndex, m.prevLogTerm)) {
      const rejection = { success: false, rejectedIndex: m.prevLogIndex, lastIndex: this.log.lastIndex };
      this.sendTo(m.from, "AppendEntriesReply", rejection);
      return;
    }
    const firstNew = m.entries.find(({ index, term }) => index > this.log.base && !this.matchesTerm(index, term));
    if (firstNew) {
      this.log.cutAfter(firstNew.index - 1);
      this.log.append(...m.entries.filter(({ index }) => index >= firstNew.index));
      this.save();
    }
    const matchIndex = m.prevLogIndex + m.entries.length;
    this.commitTo(Math.min(m.leaderCommit, matchIndex));
    this.sendTo(m.from, "AppendEntriesReply", { success: true, matchIndex });
  }

  handleSnapshot(m) {
    if (m.lastIncludedIndex > this.commitIndex) {
      // Figure 13: without the snapshot's last entry, the entire log is discarded.
      if (!this.matchesTerm(m.lastIncludedIndex, m.lastIncludedTerm)) this.log.cutAfter(this.log.base);
      this.log.compact(m.lastIncludedIndex, m.lastIncludedTerm, m.data);
      this.save();
      this.commitTo(m.lastIncludedIndex);
    }
    this.sendTo(m.from, "AppendEntriesReply", { success: true, matchIndex: m.lastIncludedIndex });
  }

  handleAppendReply(m) {
    const progress = this.progress.get(m.from);
    if (!m.success) {
      if (m.rejectedIndex !== progress.next - 1) return; // It answers an earlier attempt.
      progress.next = Math.max(progress.match + 1, Math.min(m.rejectedIndex, m.lastIndex + 1));
      this.sendAppend(m.from);
    } else if (m.matchIndex > progress.match) {
      progress.match = m.matchIndex;
      progress.next = m.matchIndex + 1;
      if (this.maybeCommit()) this.broadcastAppend();
    }
  }

  // The log

  matchesTerm(index, term) {
    return index <= this.log.lastIndex && this.log.termAt(index) === term;
  }

  maybeCommit() {
    const matches = this.peerIds.map((id) => this.progress.get(id).match).sort((a, b) => b - a);
    const index = matches[this.quorum - 1];
    if (index <= this.commitIndex || !this.matchesTerm(index, this.currentTerm)) return false;
    this.commitTo(index);
    return true;
  }

  commitTo(index) {
    if (index > this.commitIndex) this.commitIndex = index;
  }

  applyCommitted() {
    if (this.applied < this.log.base) {
      this.applied = this.log.base;
      this.applySnapshot(this.log.base, this.log.snapshot);
    }
    while (this.applied < this.commitIndex) {
      const entry = this.log.at(++this.applied);
      this.apply(entry.index, entry.command);
    }
  }
}
