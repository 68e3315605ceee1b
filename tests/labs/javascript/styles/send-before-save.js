// The leader writes in parallel with its followers (thesis §10.2.1): it sends a new entry at once, saves it at its
// next tick, and counts its own copy only then. So a majority of followers can commit an entry that the leader's disk
// does not have. Each entry is sent once, in the hope that it arrives; a refusal takes the hope back.

const MIN_TIMEOUT_TICKS = 8;
const HEARTBEAT_TICKS = 2;

class Peer extends Raft {
  constructor() {
    super();
    this.majority = Math.floor((this.others.length + 1) / 2) + 1;
    this.savedIndex = this.log.lastIndex;
    this.electorate = new Set(); // The others that have voted for this peer.
    this.sentUpTo = new Map();
    this.storedUpTo = new Map();
    this.ticksInOffice = 0;
    this.drawTimeout();
    this.delivered = 0;
    this.commitUpTo(this.log.base);
  }

  // Every save goes through here, because any of them also writes the leader's newest entries.
  persist() {
    this.save();
    this.savedIndex = this.log.lastIndex;
  }

  drawTimeout() {
    this.ticksLeft = MIN_TIMEOUT_TICKS + Math.floor(Math.random() * MIN_TIMEOUT_TICKS);
  }

  onTick() {
    if (this.role !== "leader") {
      if (--this.ticksLeft === 0) this.beginElection();
      return;
    }
    if (this.savedIndex < this.log.lastIndex) this.persist();
    this.countCopies();
    if (++this.ticksInOffice % HEARTBEAT_TICKS === 0) this.streamToAll();
  }

  // If the leader crashes and forgets the entry, it never leads this term again. So no other entry gets the same
  // index and term.
  onPropose(command) {
    if (this.role !== "leader") return;
    this.log.append({ term: this.currentTerm, command });
    this.streamToAll();
  }

  onCompact(index, data) {
    if (index <= this.log.base) return;
    this.log.compact(index, this.log.termAt(index), data);
    this.persist();
  }

  onMessage(m) {
    if (m.term > this.currentTerm) {
      this.role = "follower";
      this.currentTerm = m.term;
      this.votedFor = null;
      this.persist(); // With it a deposed leader's log is saved: a follower may confirm only what is on its disk.
    }
    switch (m.type) {
      case "RequestVote":
        this.whenAskedForVote(m);
        break;
      case "RequestVoteReply":
        this.whenVoteArrives(m);
        break;
      case "AppendEntries":
        if (this.acceptLeader(m)) this.whenEntriesArrive(m);
        break;
      case "InstallSnapshot":
        if (this.acceptLeader(m)) this.whenSnapshotArrives(m);
        break;
      case "AppendEntriesReply":
        this.whenFollowerAnswers(m);
        break;
    }
  }

  beginElection() {
    this.drawTimeout();
    this.electorate.clear();
    this.currentTerm++;
    this.votedFor = this.id;
    this.role = "candidate";
    this.persist();
    const request = {
      type: "RequestVote",
      term: this.currentTerm,
      lastLogIndex: this.log.lastIndex,
      lastLogTerm: this.log.lastTerm,
    };
    this.others.forEach((to) => this.send(to, request));
  }

  whenAskedForVote(m) {
    const mineIsNewer =
      this.log.lastTerm > m.lastLogTerm || (this.log.lastTerm === m.lastLogTerm && this.log.lastIndex > m.lastLogIndex);
    const isTaken = this.votedFor !== null && this.votedFor !== m.from;
    const voteGranted = m.term === this.currentTerm && !isTaken && !mineIsNewer;
    if (voteGranted) {
      this.drawTimeout();
      this.votedFor = m.from;
      this.persist();
    }
    this.send(m.from, { type: "RequestVoteReply", term: this.currentTerm, voteGranted });
  }

  whenVoteArrives(m) {
    if (m.term !== this.currentTerm || this.role !== "candidate" || !m.voteGranted) return;
    if (this.electorate.add(m.from).size + 1 < this.majority) return;
    this.role = "leader";
    this.ticksInOffice = 0;
    this.drawTimeout(); // For when it is deposed.
    this.sentUpTo = new Map(this.others.map((id) => [id, this.log.lastIndex]));
    this.storedUpTo = new Map(this.others.map((id) => [id, 0]));
    this.onPropose(null); // An empty entry commits the entries of earlier terms.
  }

  streamToAll() {
    this.others.forEach((to) => this.streamTo(to));
  }

  // After a loss, the next heartbeat does not fit the follower's log, and is refused.
  streamTo(to) {
    const term = this.currentTerm;
    const prevLogIndex = this.sentUpTo.get(to);
    if (prevLogIndex < this.log.base) {
      const { base, baseTerm, snapshot } = this.log;
      const fields = { lastIncludedIndex: base, lastIncludedTerm: baseTerm, data: snapshot };
      this.send(to, { type: "InstallSnapshot", term, ...fields });
      this.sentUpTo.set(to, base);
      return;
    }
    const fields = { prevLogIndex, prevLogTerm: this.log.termAt(prevLogIndex), entries: this.log.after(prevLogIndex) };
    this.send(to, { type: "AppendEntries", term, ...fields, leaderCommit: this.commitIndex });
    this.sentUpTo.set(to, this.log.lastIndex);
  }

  whenFollowerAnswers(m) {
    if (m.term !== this.currentTerm || this.role !== "leader") return;
    const stored = this.storedUpTo.get(m.from);
    if (m.success) {
      this.storedUpTo.set(m.from, Math.max(stored, m.matchIndex));
      this.sentUpTo.set(m.from, Math.max(this.sentUpTo.get(m.from), m.matchIndex));
      this.countCopies();
    } else if (m.gap && m.gap.to > stored) {
      // The gap begins where the follower is sure to agree, so that this retry is not refused in turn.
      this.sentUpTo.set(m.from, Math.max(stored, m.gap.after));
      this.streamTo(m.from);
    }
  }

  countCopies() {
    const disks = [this.savedIndex, ...this.storedUpTo.values()];
    const onMajority = disks.filter((index) => disks.filter((other) => other >= index).length >= this.majority);
    const index = Math.max(...onMajority);
    if (index > this.commitIndex && this.log.termAt(index) === this.currentTerm) this.commitUpTo(index);
  }

  answerLeader(m, fields) {
    this.send(m.from, { type: "AppendEntriesReply", term: this.currentTerm, ...fields });
  }

  acceptLeader(m) {
    if (m.term < this.currentTerm) {
      this.answerLeader(m, { success: false });
      return false;
    }
    this.role = "follower";
    this.drawTimeout();
    return true;
  }

  // Committed entries, also those in the snapshot, are the same on every current leader.
  differsAt(index, term) {
    return index > this.commitIndex && (index > this.log.lastIndex || this.log.termAt(index) !== term);
  }

  whenEntriesArrive(m) {
    if (this.differsAt(m.prevLogIndex, m.prevLogTerm)) {
      // A last entry of this term came from this leader.
      const after = this.log.lastTerm === m.term ? this.log.lastIndex : this.commitIndex;
      this.answerLeader(m, { success: false, gap: { after, to: m.prevLogIndex } });
      return;
    }
    const matchIndex = m.prevLogIndex + m.entries.length;
    const news = [...m.entries];
    while (news.length > 0 && !this.differsAt(matchIndex - news.length + 1, news[0].term)) news.shift();
    if (news.length > 0) {
      this.log.cutAfter(matchIndex - news.length);
      this.log.append(...news);
      this.persist();
    }
    this.answerLeader(m, { success: true, matchIndex });
    this.commitUpTo(Math.min(m.leaderCommit, matchIndex));
  }

  whenSnapshotArrives(m) {
    const index = m.lastIncludedIndex;
    if (index > this.commitIndex) {
      const dropTail = this.differsAt(index, m.lastIncludedTerm);
      this.log.compact(index, m.lastIncludedTerm, m.data);
      if (dropTail) this.log.cutAfter(index);
      this.persist();
    }
    this.answerLeader(m, { success: true, matchIndex: index });
    this.commitUpTo(index);
  }

  commitUpTo(index) {
    if (index <= this.commitIndex) return;
    this.commitIndex = index;
    if (this.delivered < this.log.base) {
      this.delivered = this.log.base;
      this.applySnapshot(this.log.base, this.log.snapshot);
    }
    while (this.delivered < index) {
      this.delivered++;
      this.apply(this.delivered, this.log.at(this.delivered).command);
    }
  }
}
