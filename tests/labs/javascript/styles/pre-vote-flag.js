// Pre-vote as a flag on RequestVote, where the request and a granting reply both carry the term to come. A peer with
// a live leader ignores candidates (thesis §4.2.3), so a leader that hears no majority steps down (check-quorum,
// §6.2). A new leader appends an empty entry, which is skipped when applying.

const ELECTION_TICKS = 10;
const HEARTBEAT_TICKS = 2;
const QUORUM_CHECK_TICKS = 2 * ELECTION_TICKS;

class Peer extends Raft {
  constructor() {
    super();
    this.quorum = Math.floor((this.others.length + 1) / 2) + 1;
    this.leaderId = null;
    this.ballot = null; // { preVote, term, granted } while this peer campaigns.
    this.followers = [];
    this.restartClock();
    this.applied = this.log.base;
    if (this.log.base > 0) {
      this.applySnapshot(this.log.base, this.log.snapshot);
      this.commitIndex = this.log.base;
    }
  }

  restartClock() {
    this.elapsed = 0;
    this.timeout = ELECTION_TICKS + Math.floor(Math.random() * ELECTION_TICKS);
  }

  onTick() {
    this.elapsed++;
    if (this.role !== "leader") {
      if (this.elapsed >= this.timeout) this.campaign({ preVote: true });
    } else if (this.elapsed % QUORUM_CHECK_TICKS === 0 && !this.takeAttendance()) {
      this.stepDown(this.currentTerm);
    } else if (this.elapsed % HEARTBEAT_TICKS === 0) {
      this.broadcast();
    }
  }

  // Says whether a quorum has answered since the last call.
  takeAttendance() {
    const present = 1 + this.followers.filter((follower) => follower.active).length;
    for (const follower of this.followers) follower.active = false;
    return present >= this.quorum;
  }

  hasLiveLeader() {
    return this.role === "leader" || (this.leaderId !== null && this.elapsed < ELECTION_TICKS);
  }

  // Within the same term the vote stays.
  stepDown(term) {
    if (this.role === "leader") this.restartClock();
    this.role = "follower";
    this.leaderId = null;
    this.ballot = null;
    if (term > this.currentTerm) {
      this.currentTerm = term;
      this.votedFor = null;
      this.save();
    }
  }

  onMessage(m) {
    if (m.term < this.currentTerm) {
      this.refuseStale(m);
      return;
    }
    if (m.term > this.currentTerm) {
      if (m.type === "RequestVote" && this.hasLiveLeader()) return;
      const termHasNotBegun = m.preVote && (m.type === "RequestVote" || m.voteGranted);
      if (!termHasNotBegun) this.stepDown(m.term);
    }
    if (m.type === "RequestVote") this.vote(m);
    else if (m.type === "RequestVoteReply") this.countVote(m);
    else if (m.type === "AppendEntriesReply") this.trackFollower(m);
    else this.obeyLeader(m);
  }

  // This is also how a peer with a high term gets back in although its vote requests are ignored.
  refuseStale(m) {
    if (m.type === "RequestVote") {
      this.answerVote(m, false);
    } else if (m.type === "AppendEntries" || m.type === "InstallSnapshot") {
      this.send(m.from, { type: "AppendEntriesReply", term: this.currentTerm, success: false });
    }
  }

  campaign({ preVote }) {
    const term = this.currentTerm + 1;
    this.restartClock();
    this.leaderId = null;
    this.ballot = { preVote, term, granted: new Set([this.id]) };
    const request = { type: "RequestVote", term, lastLogIndex: this.log.lastIndex, lastLogTerm: this.log.lastTerm };
    if (preVote) {
      this.role = "follower";
      request.preVote = true;
    } else {
      this.currentTerm = term;
      this.votedFor = this.id;
      this.role = "candidate";
      this.save();
    }
    for (const to of this.others) this.send(to, request);
  }

  vote(m) {
    const lead = m.lastLogTerm - this.log.lastTerm || m.lastLogIndex - this.log.lastIndex;
    const mayVote = m.preVote
      ? m.term > this.currentTerm
      : this.votedFor === m.from || (this.votedFor === null && this.leaderId === null);
    const voteGranted = mayVote && lead >= 0;
    if (voteGranted && !m.preVote) {
      this.votedFor = m.from;
      this.ballot = null;
      this.restartClock();
      this.save();
    }
    this.answerVote(m, voteGranted);
  }

  answerVote(m, voteGranted) {
    const reply = { type: "RequestVoteReply", term: voteGranted ? m.term : this.currentTerm, voteGranted };
    if (m.preVote) reply.preVote = true;
    this.send(m.from, reply);
  }

  countVote(m) {
    const ballot = this.ballot;
    // A late pre-vote has the very term of the real election; only the flag tells it from a vote.
    if (!ballot || !m.voteGranted || m.term !== ballot.term || Boolean(m.preVote) !== ballot.preVote) return;
    ballot.granted.add(m.from);
    if (ballot.granted.size < this.quorum) return;
    if (ballot.preVote) this.campaign({ preVote: false });
    else this.takeOffice();
  }

  takeOffice() {
    this.role = "leader";
    this.ballot = null;
    this.restartClock();
    this.followers = this.others.map((id) => ({ id, next: this.log.lastIndex + 1, match: 0, active: false }));
    this.appendOwn(null);
  }

  onPropose(command) {
    if (this.role === "leader") this.appendOwn(command);
  }

  appendOwn(command) {
    this.log.append({ term: this.currentTerm, command });
    this.save();
    this.broadcast();
  }

  broadcast() {
    for (const follower of this.followers) this.update(follower);
  }

  update({ id, next }) {
    const { log, currentTerm: term } = this;
    if (next <= log.base) {
      const snapshot = { lastIncludedIndex: log.base, lastIncludedTerm: log.baseTerm, data: log.snapshot };
      this.send(id, { type: "InstallSnapshot", term, ...snapshot });
    } else {
      const suffix = { prevLogIndex: next - 1, prevLogTerm: log.termAt(next - 1), entries: log.after(next - 1) };
      this.send(id, { type: "AppendEntries", term, ...suffix, leaderCommit: this.commitIndex });
    }
  }

  trackFollower(m) {
    if (this.role !== "leader") return;
    const follower = this.followers.find(({ id }) => id === m.from);
    follower.active = true;
    if (m.success) {
      follower.match = Math.max(follower.match, m.matchIndex);
      follower.next = Math.max(follower.next, follower.match + 1);
      this.commitIfStored(follower.match);
    } else if (m.refusedIndex === follower.next - 1) {
      // Going back to the follower's commit index finds common ground in one step.
      follower.next = Math.max(follower.match, m.committed) + 1;
      this.update(follower);
    }
  }

  commitIfStored(limit) {
    for (let index = limit; index > this.commitIndex && this.log.termAt(index) === this.currentTerm; index--) {
      const copies = 1 + this.followers.filter(({ match }) => match >= index).length;
      if (copies >= this.quorum) {
        this.commitIndex = index;
        this.applyCommitted();
        return;
      }
    }
  }

  obeyLeader(m) {
    this.stepDown(m.term);
    this.leaderId = m.from;
    this.restartClock();
    const result = m.type === "InstallSnapshot" ? this.installSnapshot(m) : this.appendEntries(m);
    this.send(m.from, { type: "AppendEntriesReply", term: this.currentTerm, ...result });
    this.applyCommitted();
  }

  appendEntries({ prevLogIndex, prevLogTerm, entries, leaderCommit }) {
    const log = this.log;
    if (prevLogIndex > log.lastIndex || (prevLogIndex >= log.base && log.termAt(prevLogIndex) !== prevLogTerm)) {
      return { success: false, refusedIndex: prevLogIndex, committed: this.commitIndex };
    }
    let index = prevLogIndex;
    let changed = false;
    for (const entry of entries) {
      index++;
      if (index <= log.base) continue;
      if (index <= log.lastIndex && log.termAt(index) !== entry.term) log.cutAfter(index - 1);
      if (index > log.lastIndex) {
        log.append(entry);
        changed = true;
      }
    }
    if (changed) this.save();
    this.commitIndex = Math.max(this.commitIndex, Math.min(leaderCommit, index));
    return { success: true, matchIndex: index };
  }

  installSnapshot({ lastIncludedIndex: index, lastIncludedTerm: term, data }) {
    if (index > this.commitIndex) {
      // What follows a conflicting entry is wrong too.
      if (index <= this.log.lastIndex && this.log.termAt(index) !== term) this.log.cutAfter(index - 1);
      this.log.compact(index, term, data);
      this.save();
      this.applySnapshot(index, data);
      this.commitIndex = index;
      this.applied = index;
    }
    return { success: true, matchIndex: index };
  }

  applyCommitted() {
    while (this.applied < this.commitIndex) {
      const { command } = this.log.at(++this.applied);
      if (command !== null) this.apply(this.applied, command);
    }
  }

  onCompact(index, data) {
    if (index <= this.log.base) return;
    this.log.compact(index, this.log.termAt(index), data);
    this.save();
  }
}
