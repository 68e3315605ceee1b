// Handlers never send: they put messages into an outbox, which the next tick empties. So a message may leave when its
// sender has another term or role, which to the others is just a slow network. Entries and snapshots are applied in
// ticks too, and votes are bits of a number.

const MIN_TIMEOUT_TICKS = 12; // The outboxes add up to two ticks to each round trip.
const HEARTBEAT_TICKS = 2;
const MOST_ENTRIES = 50;

const bitOf = (id) => 1 << id;
const countBits = (bits) => (bits === 0 ? 0 : (bits & 1) + countBits(bits >> 1));

const REFUSALS = {
  RequestVote: { type: "RequestVoteReply", voteGranted: false },
  AppendEntries: { type: "AppendEntriesReply", success: false },
  InstallSnapshot: { type: "AppendEntriesReply", success: false },
};

class Peer extends Raft {
  constructor() {
    super();
    this.outbox = [];
    this.ticks = 0;
    this.voteBits = 0;
    this.next = [];
    this.match = [];
    this.heartbeatAt = 0;
    this.lastApplied = 0; // The first tick sees that the snapshot is ahead of this.
    this.commitIndex = this.log.base;
    this.postponeElection();
  }

  onTick() {
    this.ticks++;
    for (const { to, message } of this.outbox.splice(0)) this.send(to, message);
    this.feedService();
    if (this.role === "leader") {
      if (this.ticks >= this.heartbeatAt) this.postHeartbeats();
    } else if (this.ticks >= this.electionAt) {
      this.runForLeader();
    }
  }

  onMessage(m) {
    if (m.term > this.currentTerm) {
      if (this.role === "leader") this.postponeElection();
      this.currentTerm = m.term;
      this.votedFor = null;
      this.role = "follower";
      this.save();
    }
    if (m.term === this.currentTerm) this[`handle${m.type}`](m);
    else if (m.type in REFUSALS) this.post(m.from, REFUSALS[m.type]);
  }

  onPropose(command) {
    if (this.role !== "leader") return;
    this.log.append({ term: this.currentTerm, command });
    this.save();
    for (const id of this.others) this.postEntries(id);
  }

  onCompact(index, data) {
    if (index <= this.log.base) return;
    this.log.compact(index, this.log.termAt(index), data);
    this.save();
  }

  // The term is stamped now: at the next tick it may be one for which the message is not true.
  post(to, message) {
    this.outbox.push({ to, message: { ...message, term: this.currentTerm } });
  }

  feedService() {
    if (this.lastApplied < this.log.base) {
      this.lastApplied = this.log.base;
      this.applySnapshot(this.log.base, this.log.snapshot);
    }
    while (this.lastApplied < this.commitIndex) {
      const index = ++this.lastApplied;
      this.apply(index, this.log.at(index).command);
    }
  }

  postponeElection() {
    this.electionAt = this.ticks + MIN_TIMEOUT_TICKS * (1 + Math.random());
  }

  isMajority(count) {
    return 2 * count > this.others.length + 1;
  }

  runForLeader() {
    this.role = "candidate";
    this.currentTerm += 1;
    this.votedFor = this.id;
    this.save();
    this.voteBits = bitOf(this.id);
    this.postponeElection();
    for (const id of this.others) {
      this.post(id, { type: "RequestVote", lastLogIndex: this.log.lastIndex, lastLogTerm: this.log.lastTerm });
    }
  }

  handleRequestVote(m) {
    const { lastIndex, lastTerm } = this.log;
    const isBehind = m.lastLogTerm < lastTerm || (m.lastLogTerm === lastTerm && m.lastLogIndex < lastIndex);
    if (isBehind || (this.votedFor ?? m.from) !== m.from) {
      this.post(m.from, REFUSALS.RequestVote);
      return;
    }
    this.votedFor = m.from;
    this.save();
    this.postponeElection();
    this.post(m.from, { type: "RequestVoteReply", voteGranted: true });
  }

  handleRequestVoteReply(m) {
    if (this.role !== "candidate" || !m.voteGranted) return;
    this.voteBits |= bitOf(m.from);
    if (!this.isMajority(countBits(this.voteBits))) return;
    this.role = "leader";
    for (const id of this.others) {
      this.next[id] = this.log.lastIndex + 1;
      this.match[id] = 0;
    }
    this.postHeartbeats();
  }

  postHeartbeats() {
    this.heartbeatAt = this.ticks + HEARTBEAT_TICKS;
    for (const id of this.others) this.postEntries(id);
  }

  postEntries(id) {
    // The new request replaces one that still waits for the same follower.
    this.outbox = this.outbox.filter(({ to, message }) => to !== id || message.type !== "AppendEntries");
    const prevLogIndex = this.next[id] - 1;
    if (prevLogIndex >= this.log.base) {
      this.post(id, {
        type: "AppendEntries",
        prevLogIndex,
        prevLogTerm: this.log.termAt(prevLogIndex),
        entries: this.log.after(prevLogIndex, MOST_ENTRIES),
        leaderCommit: this.commitIndex,
      });
    } else {
      const { base: lastIncludedIndex, baseTerm: lastIncludedTerm, snapshot: data } = this.log;
      this.post(id, { type: "InstallSnapshot", lastIncludedIndex, lastIncludedTerm, data });
    }
  }

  handleAppendEntriesReply(m) {
    if (this.role !== "leader") return;
    const id = m.from;
    if (m.success) {
      this.match[id] = Math.max(this.match[id], m.matchIndex);
      this.next[id] = Math.max(this.next[id], m.matchIndex + 1);
      this.commitWhatIsStored();
    } else if (m.tryIndex !== undefined && m.tryIndex < this.next[id]) {
      this.next[id] = Math.max(m.tryIndex, this.match[id] + 1);
      this.postEntries(id);
    }
  }

  commitWhatIsStored() {
    for (let index = this.commitIndex + 1; index <= this.log.lastIndex; index++) {
      const holders = this.others.filter((id) => this.match[id] >= index);
      if (!this.isMajority(holders.length + 1)) return;
      if (this.log.termAt(index) === this.currentTerm) this.commitIndex = index;
    }
  }

  handleAppendEntries(m) {
    this.role = "follower";
    this.postponeElection();
    const tryIndex = this.findGap(m.prevLogIndex, m.prevLogTerm);
    if (tryIndex !== null) {
      this.post(m.from, { ...REFUSALS.AppendEntries, tryIndex });
      return;
    }
    const matchIndex = m.prevLogIndex + m.entries.length;
    // Entries inside the snapshot are committed, and need no comparing.
    for (let index = Math.max(m.prevLogIndex, this.log.base) + 1; index <= matchIndex; index++) {
      const offset = index - m.prevLogIndex - 1;
      if (index <= this.log.lastIndex && this.log.termAt(index) === m.entries[offset].term) continue;
      if (index <= this.log.lastIndex) this.log.cutAfter(index - 1);
      this.log.append(...m.entries.slice(offset));
      this.save();
      break;
    }
    this.commitIndex = Math.max(this.commitIndex, Math.min(m.leaderCommit, matchIndex));
    this.post(m.from, { type: "AppendEntriesReply", success: true, matchIndex });
  }

  // Null if the log fits; else where the leader should begin. Round trips are slow, so a whole term is skipped.
  findGap(prevLogIndex, prevLogTerm) {
    if (prevLogIndex > this.log.lastIndex) return this.log.lastIndex + 1;
    if (prevLogIndex <= this.log.base || this.log.termAt(prevLogIndex) === prevLogTerm) return null;
    const wrongTerm = this.log.termAt(prevLogIndex);
    let first = prevLogIndex;
    while (first - 1 > this.commitIndex && this.log.termAt(first - 1) === wrongTerm) first--;
    return first;
  }

  handleInstallSnapshot(m) {
    this.role = "follower";
    this.postponeElection();
    const index = m.lastIncludedIndex;
    if (index > this.commitIndex) {
      const tailFits = this.findGap(index, m.lastIncludedTerm) === null;
      if (!tailFits) this.log.cutAfter(this.commitIndex);
      this.log.compact(index, m.lastIncludedTerm, m.data);
      this.commitIndex = index;
      this.save();
    }
    this.post(m.from, { type: "AppendEntriesReply", success: true, matchIndex: index });
  }
}
