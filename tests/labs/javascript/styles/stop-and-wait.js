// Stop and wait: an append has at most one entry, and each follower has one numbered request in flight, which is
// repeated until it is answered. Timers are slow (1.2 to 2.4 s, heartbeats every 250 ms), so a candidate asks silent
// voters again. The saved snapshot is applied by whichever handler runs first.

const MIN_TIMEOUT_TICKS = 24;
const REPEAT_TICKS = 5;

// The leader's line to one follower.
class Line {
  constructor(to, nextIndex) {
    this.to = to;
    this.nextIndex = nextIndex;
    this.matchIndex = 0;
    this.serial = 0; // A repeat keeps its number, so that a slow answer to the first copy still counts.
    this.isBusy = false;
    this.quietTicks = 0;
  }
}

class Peer extends Raft {
  constructor() {
    super();
    this.needed = Math.floor((this.others.length + 1) / 2) + 1;
    this.isAwake = false;
    this.unanswered = new Set();
    this.supporters = 0;
    this.lines = [];
    this.rewindTimer();
  }

  wakeUp() {
    if (this.isAwake) return;
    this.isAwake = true;
    if (this.log.base > 0) this.loadSnapshot();
  }

  rewindTimer() {
    this.waited = 0;
    this.patience = MIN_TIMEOUT_TICKS + Math.floor(Math.random() * (MIN_TIMEOUT_TICKS + 1));
  }

  tell(to, type, fields) {
    this.send(to, { type, term: this.currentTerm, ...fields });
  }

  onTick() {
    this.wakeUp();
    if (this.role === "leader") {
      for (const line of this.lines) {
        if (++line.quietTicks >= REPEAT_TICKS) this.transmit(line);
      }
    } else if (++this.waited >= this.patience) {
      this.stand();
    } else if (this.role === "candidate" && this.waited % REPEAT_TICKS === 0) {
      this.askForVotes();
    }
  }

  onMessage(m) {
    this.wakeUp();
    if (m.term > this.currentTerm) {
      this.currentTerm = m.term;
      this.votedFor = null;
      this.role = "follower";
      this.save();
    }
    const isOld = m.term < this.currentTerm;
    if (m.type === "RequestVote") {
      this.tell(m.from, "RequestVoteReply", { voteGranted: !isOld && this.considerCandidate(m) });
    } else if (m.type === "AppendEntries" || m.type === "InstallSnapshot") {
      // The number of an old term's request is not echoed: its sender may use it again in this term.
      this.tell(m.from, "AppendEntriesReply", isOld ? { success: false } : { serial: m.serial, ...this.receive(m) });
    } else if (!isOld && m.type === "RequestVoteReply" && this.role === "candidate") {
      this.noteVote(m);
    } else if (!isOld && m.type === "AppendEntriesReply" && this.role === "leader") {
      this.noteAnswer(m);
    }
  }

  onPropose(command) {
    this.wakeUp();
    if (this.role !== "leader") return;
    this.log.append({ term: this.currentTerm, command });
    this.save();
    for (const line of this.lines) {
      if (!line.isBusy) this.transmit(line);
    }
  }

  onCompact(index, data) {
    this.wakeUp();
    if (index <= this.log.base) return;
    this.log.compact(index, this.log.termAt(index), data);
    this.save();
  }

  // Elections

  stand() {
    this.role = "candidate";
    this.currentTerm++;
    this.votedFor = this.id;
    this.save();
    this.supporters = 1;
    this.unanswered = new Set(this.others);
    this.rewindTimer();
    this.askForVotes();
  }

  askForVotes() {
    for (const to of this.unanswered) {
      this.tell(to, "RequestVote", { lastLogIndex: this.log.lastIndex, lastLogTerm: this.log.lastTerm });
    }
  }

  considerCandidate({ from, lastLogIndex, lastLogTerm }) {
    const { lastIndex, lastTerm } = this.log;
    const logIsGood = lastLogTerm > lastTerm || (lastLogTerm === lastTerm && lastLogIndex >= lastIndex);
    if (this.votedFor === null && logIsGood) {
      this.votedFor = from;
      this.save();
    }
    const isGranted = this.votedFor === from && logIsGood;
    if (isGranted) this.rewindTimer();
    return isGranted;
  }

  noteVote({ from, voteGranted }) {
    const isFirstAnswer = this.unanswered.delete(from);
    if (!isFirstAnswer || !voteGranted || ++this.supporters < this.needed) return;
    this.role = "leader";
    this.rewindTimer(); // It rests until this peer is deposed.
    this.lines = this.others.map((to) => new Line(to, this.log.lastIndex + 1));
    for (const line of this.lines) this.transmit(line);
  }

  // Sending the log

  transmit(line) {
    if (!line.isBusy) line.serial++;
    line.isBusy = true;
    line.quietTicks = 0;
    const { to, serial, nextIndex } = line;
    const log = this.log;
    if (nextIndex <= log.base) {
      const snapshot = { lastIncludedIndex: log.base, lastIncludedTerm: log.baseTerm, data: log.snapshot };
      this.tell(to, "InstallSnapshot", { serial, ...snapshot });
      return;
    }
    this.tell(to, "AppendEntries", {
      serial,
      prevLogIndex: nextIndex - 1,
      prevLogTerm: log.termAt(nextIndex - 1),
      entries: nextIndex <= log.lastIndex ? [log.at(nextIndex)] : [],
      leaderCommit: this.commitIndex,
    });
  }

  noteAnswer(m) {
    const line = this.lines.find(({ to }) => to === m.from);
    if (!line.isBusy || m.serial !== line.serial) return;
    line.isBusy = false;
    if (m.success) {
      line.matchIndex = m.matchIndex;
      line.nextIndex = m.matchIndex + 1;
      this.tryToCommit(m.matchIndex);
    } else {
      line.nextIndex = Math.min(line.nextIndex - 1, m.logLength + 1);
    }
    if (line.nextIndex <= this.log.lastIndex) this.transmit(line);
  }

  // A line moves entry by entry, so only the index just confirmed can have gained a majority. (It jumps only over
  // what is committed or is of earlier terms.)
  tryToCommit(index) {
    if (index <= this.commitIndex || this.log.termAt(index) !== this.currentTerm) return;
    const copies = 1 + this.lines.filter(({ matchIndex }) => matchIndex >= index).length;
    if (copies >= this.needed) this.commitThrough(index);
  }

  // Receiving the log

  receive(m) {
    this.role = "follower";
    this.rewindTimer();
    return m.type === "InstallSnapshot" ? this.receiveSnapshot(m) : this.receiveEntry(m);
  }

  // The snapshot holds only committed entries, which the leader has too.
  has(index, term) {
    if (index > this.log.lastIndex) return false;
    return index < this.log.base || this.log.termAt(index) === term;
  }

  receiveEntry({ prevLogIndex, prevLogTerm, entries: [entry], leaderCommit }) {
    if (!this.has(prevLogIndex, prevLogTerm)) return { success: false, logLength: this.log.lastIndex };
    const matchIndex = entry ? prevLogIndex + 1 : prevLogIndex;
    if (entry && !this.has(matchIndex, entry.term)) {
      this.log.cutAfter(prevLogIndex);
      this.log.append(entry);
      this.save();
    }
    this.commitThrough(Math.min(leaderCommit, matchIndex));
    return { success: true, matchIndex };
  }

  receiveSnapshot({ lastIncludedIndex, lastIncludedTerm, data }) {
    if (lastIncludedIndex > this.commitIndex) {
      if (!this.has(lastIncludedIndex, lastIncludedTerm)) this.log.cutAfter(this.commitIndex);
      this.log.compact(lastIncludedIndex, lastIncludedTerm, data);
      this.save();
      this.loadSnapshot();
    }
    return { success: true, matchIndex: lastIncludedIndex };
  }

  // The service

  loadSnapshot() {
    this.commitIndex = this.log.base;
    this.applySnapshot(this.log.base, this.log.snapshot);
  }

  // Each entry is applied as it is committed, so there is no separate lastApplied.
  commitThrough(index) {
    while (this.commitIndex < index) {
      this.commitIndex++;
      this.apply(this.commitIndex, this.log.at(this.commitIndex).command);
    }
  }
}
