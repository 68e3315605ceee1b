// Pre-vote (thesis §9.6) with its own types. A PreVote carries the term that its sender would begin, and nobody
// adopts that term; a PreVoteReply carries the voter's real term. The role stays as it is during the poll.

const MIN_TIMEOUT_TICKS = 10;
const HEARTBEAT_TICKS = 2;

class Peer extends Raft {
  constructor() {
    super();
    this.majority = Math.floor((this.others.length + 1) / 2) + 1;
    this.preVotes = null; // A set only while a poll is open.
    this.votes = new Set();
    this.nextIndex = new Map();
    this.matchIndex = new Map();
    this.ticksSinceLeader = Infinity;
    this.ticksToHeartbeat = 0;
    this.resetTimer();
    this.commitIndex = this.log.base;
    this.lastApplied = this.log.base;
    if (this.log.base > 0) this.applySnapshot(this.log.base, this.log.snapshot);
  }

  onTick() {
    this.ticksSinceLeader++;
    if (this.role === "leader") {
      if (--this.ticksToHeartbeat <= 0) this.replicateToAll();
    } else if (--this.ticksToElection <= 0) {
      this.startPoll();
    }
  }

  onMessage(m) {
    // The term of a PreVote has not begun, so it must not depose anyone.
    if (m.type !== "PreVote" && m.term > this.currentTerm) this.adoptTerm(m.term);
    switch (m.type) {
      case "PreVote": return this.onPreVote(m);
      case "PreVoteReply": return this.onPreVoteReply(m);
      case "RequestVote": return this.onRequestVote(m);
      case "RequestVoteReply": return this.onRequestVoteReply(m);
      case "AppendEntries": return this.onAppendEntries(m);
      case "InstallSnapshot": return this.onInstallSnapshot(m);
      case "AppendEntriesReply": return this.onAppendEntriesReply(m);
    }
  }

  onPropose(command) {
    if (this.role !== "leader") return;
    this.log.append({ term: this.currentTerm, command });
    this.save();
    this.replicateToAll();
  }

  onCompact(index, data) {
    if (index <= this.log.base) return;
    this.log.compact(index, this.log.termAt(index), data);
    this.save();
  }

  resetTimer() {
    this.ticksToElection = MIN_TIMEOUT_TICKS + Math.floor(Math.random() * MIN_TIMEOUT_TICKS);
  }

  adoptTerm(term) {
    this.role = "follower";
    this.currentTerm = term;
    this.votedFor = null;
    this.preVotes = null;
    this.save();
  }

  answer(request, type, fields) {
    this.send(request.from, { type, term: this.currentTerm, ...fields });
  }

  // Elections

  askAll(type, term) {
    for (const to of this.others) {
      this.send(to, { type, term, lastLogIndex: this.log.lastIndex, lastLogTerm: this.log.lastTerm });
    }
  }

  isUpToDate({ lastLogIndex, lastLogTerm }) {
    if (lastLogTerm !== this.log.lastTerm) return lastLogTerm > this.log.lastTerm;
    return lastLogIndex >= this.log.lastIndex;
  }

  startPoll() {
    this.resetTimer();
    this.preVotes = new Set([this.id]);
    this.askAll("PreVote", this.currentTerm + 1);
  }

  // A pre-vote promises nothing, so it is not saved and resets no timer.
  onPreVote(m) {
    const hasLeader = this.role === "leader" || this.ticksSinceLeader < MIN_TIMEOUT_TICKS;
    const voteGranted = m.term > this.currentTerm && !hasLeader && this.isUpToDate(m);
    this.answer(m, "PreVoteReply", { voteGranted, proposedTerm: m.term });
  }

  // A willing voter may be terms behind, so it is the proposed term that ties a reply to the poll.
  onPreVoteReply(m) {
    if (this.preVotes === null || m.proposedTerm !== this.currentTerm + 1 || !m.voteGranted) return;
    this.preVotes.add(m.from);
    if (this.preVotes.size >= this.majority) this.startElection();
  }

  startElection() {
    this.currentTerm++;
    this.role = "candidate";
    this.votedFor = this.id;
    this.preVotes = null;
    this.votes = new Set([this.id]);
    this.resetTimer();
    this.save();
    this.askAll("RequestVote", this.currentTerm);
  }

  onRequestVote(m) {
    const isFree = this.votedFor === null || this.votedFor === m.from;
    const voteGranted = m.term === this.currentTerm && isFree && this.isUpToDate(m);
    if (voteGranted) {
      this.votedFor = m.from;
      this.preVotes = null;
      this.resetTimer();
      this.save();
    }
    this.answer(m, "RequestVoteReply", { voteGranted });
  }

  onRequestVoteReply(m) {
    if (this.role !== "candidate" || m.term !== this.currentTerm || !m.voteGranted) return;
    this.votes.add(m.from);
    if (this.votes.size >= this.majority) this.becomeLeader();
  }

  // The leader

  becomeLeader() {
    this.role = "leader";
    this.preVotes = null; // Late votes can win the election while the next poll is already open.
    this.resetTimer(); // It stands still from now on, and so is fresh when this peer steps down.
    for (const id of this.others) {
      this.nextIndex.set(id, this.log.lastIndex + 1);
      this.matchIndex.set(id, 0);
    }
    this.replicateToAll();
  }

  replicateToAll() {
    this.ticksToHeartbeat = HEARTBEAT_TICKS;
    for (const to of this.others) this.replicateTo(to);
  }

  replicateTo(to) {
    const prevLogIndex = this.nextIndex.get(to) - 1;
    if (prevLogIndex < this.log.base) {
      this.send(to, {
        type: "InstallSnapshot",
        term: this.currentTerm,
        lastIncludedIndex: this.log.base,
        lastIncludedTerm: this.log.baseTerm,
        data: this.log.snapshot,
      });
      return;
    }
    this.send(to, {
      type: "AppendEntries",
      term: this.currentTerm,
      prevLogIndex,
      prevLogTerm: this.log.termAt(prevLogIndex),
      entries: this.log.after(prevLogIndex),
      leaderCommit: this.commitIndex,
    });
  }

  onAppendEntriesReply(m) {
    if (this.role !== "leader" || m.term !== this.currentTerm) return;
    const match = this.matchIndex.get(m.from);
    const next = this.nextIndex.get(m.from);
    if (m.success) {
      if (m.matchIndex <= match) return;
      this.matchIndex.set(m.from, m.matchIndex);
      this.nextIndex.set(m.from, Math.max(next, m.matchIndex + 1));
      this.advanceCommit();
      return;
    }
    // A late or doubled refusal lowers nothing, and then causes no retry either.
    const lowered = Math.max(match, m.retryAfter) + 1;
    if (lowered >= next) return;
    this.nextIndex.set(m.from, lowered);
    this.replicateTo(m.from);
  }

  advanceCommit() {
    const longestFirst = [this.log.lastIndex, ...this.matchIndex.values()].sort((a, b) => b - a);
    const index = longestFirst[this.majority - 1];
    if (index > this.commitIndex && this.log.termAt(index) === this.currentTerm) this.commitUpTo(index);
  }

  // The follower

  followLeader() {
    this.role = "follower";
    this.preVotes = null;
    this.ticksSinceLeader = 0;
    this.resetTimer();
  }

  // What the snapshot covers is committed, so every current leader agrees with it.
  holds(index, term) {
    return index <= this.log.base || (index <= this.log.lastIndex && this.log.termAt(index) === term);
  }

  refuse(m, retryAfter) {
    this.answer(m, "AppendEntriesReply", { success: false, retryAfter });
  }

  onAppendEntries(m) {
    if (m.term < this.currentTerm) return this.refuse(m, this.log.lastIndex);
    this.followLeader();
    if (!this.holds(m.prevLogIndex, m.prevLogTerm)) {
      return this.refuse(m, Math.min(m.prevLogIndex - 1, this.log.lastIndex));
    }
    const firstNew = m.entries.findIndex((entry, i) => !this.holds(m.prevLogIndex + 1 + i, entry.term));
    if (firstNew >= 0) {
      this.log.cutAfter(m.prevLogIndex + firstNew);
      this.log.append(...m.entries.slice(firstNew));
      this.save();
    }
    const matchIndex = m.prevLogIndex + m.entries.length;
    this.commitUpTo(Math.min(m.leaderCommit, matchIndex));
    this.answer(m, "AppendEntriesReply", { success: true, matchIndex });
  }

  onInstallSnapshot(m) {
    if (m.term < this.currentTerm) return this.refuse(m, this.log.lastIndex);
    this.followLeader();
    const index = m.lastIncludedIndex;
    if (index > this.commitIndex) {
      const tailFits = this.holds(index, m.lastIncludedTerm);
      this.log.compact(index, m.lastIncludedTerm, m.data);
      if (!tailFits) this.log.cutAfter(index);
      this.save();
      this.commitIndex = index;
      this.lastApplied = index;
      this.applySnapshot(index, m.data);
    }
    this.answer(m, "AppendEntriesReply", { success: true, matchIndex: index });
  }

  commitUpTo(index) {
    if (index > this.commitIndex) this.commitIndex = index;
    while (this.lastApplied < this.commitIndex) {
      this.lastApplied++;
      this.apply(this.lastApplied, this.log.at(this.lastApplied).command);
    }
  }
}
