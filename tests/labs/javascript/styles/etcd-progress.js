// etcd's flow control. The leader probes a follower with one append at a time; once the logs match it pipelines a
// window of appends and raises `next` before any answer; while a snapshot is on its way it sends only heartbeats.
// Entries have a `kind`, and the empty one of a new leader is not applied.

const ELECTION_TICKS = 10;
const HEARTBEAT_TICKS = 2;
const MOST_ENTRIES = 4;
const MOST_IN_FLIGHT = 8;
const SNAPSHOT_PATIENCE = 4; // In heartbeats. No transport reports a lost snapshot here.

// What the leader knows about one follower.
class Progress {
  constructor(id, next) {
    this.id = id;
    this.match = 0;
    this.enter("probe", next);
  }

  enter(state, next) {
    this.state = state;
    this.next = next;
    this.probeSent = false;
    this.inFlight = []; // The last index of each unanswered append.
    this.snapshotAge = 0;
  }

  get isPaused() {
    if (this.state === "probe") return this.probeSent;
    return this.state === "snapshot" || this.inFlight.length >= MOST_IN_FLIGHT;
  }

  sentEntries(count) {
    if (this.state === "probe") {
      this.probeSent = true;
    } else if (count > 0) {
      this.next += count;
      this.inFlight.push(this.next - 1);
    }
  }

  accepted(index) {
    if (index < this.match) return;
    this.match = index;
    if (this.state === "replicate") {
      this.next = Math.max(this.next, index + 1);
      this.inFlight = this.inFlight.filter((last) => last > index);
    } else if (index >= this.next - 1) {
      // Anything less answers an append from before the probe or the snapshot.
      this.enter("replicate", index + 1);
    }
  }

  isFreshRejection(index) {
    if (this.state === "snapshot" || index <= this.match) return false;
    return this.state === "replicate" || index === this.next - 1;
  }

  rejected(index, hint) {
    const guess = this.state === "probe" ? Math.min(index - 1, hint) : this.match;
    this.enter("probe", Math.max(this.match, guess) + 1);
  }

  // A probe or a snapshot may be lost, so no pause lasts.
  heartbeat() {
    this.probeSent = false;
    if (this.state === "snapshot" && ++this.snapshotAge >= SNAPSHOT_PATIENCE) this.enter("probe", this.next);
  }
}

class Peer extends Raft {
  constructor() {
    super();
    this.quorum = Math.floor((this.others.length + 1) / 2) + 1;
    this.granted = {};
    this.tracker = [];
    this.resetClock();
    this.applied = 0;
    if (this.log.base > 0) this.restoreService();
  }

  resetClock() {
    this.elapsed = 0;
    this.timeout = ELECTION_TICKS + Math.floor(Math.random() * ELECTION_TICKS);
  }

  emit(to, type, fields) {
    this.send(to, { type, term: this.currentTerm, ...fields });
  }

  onTick() {
    this.elapsed++;
    if (this.role === "leader" && this.elapsed >= HEARTBEAT_TICKS) {
      this.elapsed = 0;
      for (const progress of this.tracker) this.sendHeartbeat(progress);
    } else if (this.role !== "leader" && this.elapsed >= this.timeout) {
      this.campaign();
    }
  }

  onMessage(m) {
    if (m.term > this.currentTerm) {
      this.currentTerm = m.term;
      this.role = "follower";
      this.votedFor = null;
      this.save();
    }
    if (m.type === "RequestVote") {
      this.handleVoteRequest(m);
    } else if (m.type === "AppendEntries" || m.type === "InstallSnapshot") {
      this.handleLeaderRequest(m);
    } else if (m.term === this.currentTerm) {
      if (m.type === "RequestVoteReply" && this.role === "candidate") this.handleVote(m);
      if (m.type === "AppendEntriesReply" && this.role === "leader") this.handleAppendReply(m);
    }
  }

  onPropose(command) {
    if (this.role === "leader") this.appendOwn("normal", command);
  }

  onCompact(index, data) {
    if (index <= this.log.base) return;
    this.log.compact(index, this.log.termAt(index), data);
    this.save();
  }

  // Elections

  campaign() {
    this.resetClock();
    this.currentTerm++;
    this.role = "candidate";
    this.votedFor = this.id;
    this.granted = { [this.id]: true };
    this.save();
    const last = { lastLogIndex: this.log.lastIndex, lastLogTerm: this.log.lastTerm };
    for (const to of this.others) this.emit(to, "RequestVote", last);
  }

  handleVoteRequest(m) {
    const isUpToDate =
      m.lastLogTerm === this.log.lastTerm ? m.lastLogIndex >= this.log.lastIndex : m.lastLogTerm > this.log.lastTerm;
    const voteGranted = m.term === this.currentTerm && [null, m.from].includes(this.votedFor) && isUpToDate;
    if (voteGranted) {
      this.votedFor = m.from;
      this.save();
      this.resetClock();
    }
    this.emit(m.from, "RequestVoteReply", { voteGranted });
  }

  handleVote(m) {
    if (m.voteGranted) this.granted[m.from] = true;
    if (Object.keys(this.granted).length < this.quorum) return;
    this.role = "leader";
    this.resetClock();
    this.tracker = this.others.map((id) => new Progress(id, this.log.lastIndex + 1));
    this.appendOwn("empty", null);
  }

  // The leader

  appendOwn(kind, command) {
    this.log.append({ term: this.currentTerm, kind, command });
    this.save();
    for (const progress of this.tracker) this.fillWindow(progress);
  }

  fillWindow(progress) {
    while (!progress.isPaused && progress.next <= this.log.lastIndex) this.sendNext(progress);
  }

  sendNext(progress) {
    if (progress.next <= this.log.base) {
      const { base, baseTerm, snapshot } = this.log;
      progress.enter("snapshot", base + 1);
      const fields = { lastIncludedIndex: base, lastIncludedTerm: baseTerm, data: snapshot };
      this.emit(progress.id, "InstallSnapshot", fields);
      return;
    }
    const entries = this.log.after(progress.next - 1, MOST_ENTRIES);
    this.sendAppend(progress.id, progress.next - 1, entries);
    progress.sentEntries(entries.length);
  }

  // A heartbeat follows all that was sent. Its answer either frees the window or reveals a loss.
  sendHeartbeat(progress) {
    progress.heartbeat();
    if (progress.isPaused) this.sendAppend(progress.id, Math.max(progress.next - 1, this.log.base), []);
    else this.sendNext(progress);
  }

  sendAppend(to, prevLogIndex, entries) {
    const prevLogTerm = this.log.termAt(prevLogIndex);
    this.emit(to, "AppendEntries", { prevLogIndex, prevLogTerm, entries, leaderCommit: this.commitIndex });
  }

  handleAppendReply(m) {
    const progress = this.tracker.find(({ id }) => id === m.from);
    if (m.success) {
      progress.accepted(m.matchIndex);
      this.maybeCommit();
      this.fillWindow(progress);
    } else if (m.rejection && progress.isFreshRejection(m.rejection.index)) {
      const { index, hintIndex, hintTerm } = m.rejection;
      progress.rejected(index, this.skipTermsAbove(hintTerm, hintIndex));
      this.sendNext(progress);
    }
  }

  maybeCommit() {
    // The leader's log is the longest, so the quorum needs one follower less.
    const index = this.tracker.map(({ match }) => match).sort((a, b) => b - a)[this.quorum - 2];
    if (index > this.commitIndex && this.log.termAt(index) === this.currentTerm) this.commitTo(index);
  }

  // The follower

  handleLeaderRequest(m) {
    if (m.term < this.currentTerm) {
      this.emit(m.from, "AppendEntriesReply", { success: false });
      return;
    }
    this.role = "follower";
    this.resetClock();
    if (m.type === "AppendEntries") this.handleEntries(m);
    else this.handleSnapshot(m);
  }

  handleEntries(m) {
    if (this.lacks(m.prevLogIndex, m.prevLogTerm)) {
      const hintIndex = this.skipTermsAbove(m.prevLogTerm, Math.min(m.prevLogIndex, this.log.lastIndex));
      const rejection = { index: m.prevLogIndex, hintIndex, hintTerm: this.log.termAt(hintIndex) };
      this.emit(m.from, "AppendEntriesReply", { success: false, rejection });
      return;
    }
    const conflict = m.entries.findIndex(({ term }, offset) => this.lacks(m.prevLogIndex + offset + 1, term));
    if (conflict !== -1) {
      this.log.cutAfter(m.prevLogIndex + conflict);
      this.log.append(...m.entries.slice(conflict));
      this.save();
    }
    const matchIndex = m.prevLogIndex + m.entries.length;
    this.emit(m.from, "AppendEntriesReply", { success: true, matchIndex });
    this.commitTo(Math.min(m.leaderCommit, matchIndex));
  }

  handleSnapshot({ from, lastIncludedIndex: index, lastIncludedTerm: term, data }) {
    if (index > this.commitIndex) {
      const tailIsWrong = this.lacks(index, term);
      this.log.compact(index, term, data);
      if (tailIsWrong) this.log.cutAfter(index);
      this.save();
      this.restoreService();
    }
    this.emit(from, "AppendEntriesReply", { success: true, matchIndex: index });
  }

  // The log

  // Entries inside the snapshot are committed, and so are the same as the leader's.
  lacks(index, term) {
    return index > this.log.lastIndex || (index >= this.log.base && this.log.termAt(index) !== term);
  }

  // Terms only grow along a log. If the other log has `term` at `start`, no entry of a higher term before it can match.
  skipTermsAbove(term, start) {
    let index = start;
    while (index > this.log.base && this.log.termAt(index) > term) index--;
    return index;
  }

  restoreService() {
    this.commitIndex = this.log.base;
    this.applied = this.log.base;
    this.applySnapshot(this.log.base, this.log.snapshot);
  }

  commitTo(index) {
    this.commitIndex = Math.max(this.commitIndex, index);
    while (this.applied < this.commitIndex) {
      const { kind, command } = this.log.at(++this.applied);
      if (kind === "normal") this.apply(this.applied, command);
    }
  }
}
