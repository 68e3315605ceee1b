// A Ready loop: messages, proposals and compactions only wait in an inbox. Each tick steps through all of them in
// memory, saves once for the whole batch, and only then commits as a leader, sends and applies.

const MIN_TIMEOUT_TICKS = 12; // The inboxes add up to two ticks to each round trip.
const HEARTBEAT_TICKS = 2;

const drawTimeout = () => MIN_TIMEOUT_TICKS + Math.floor(Math.random() * MIN_TIMEOUT_TICKS);

class Peer extends Raft {
  constructor() {
    super();
    this.inbox = [];
    this.pending = []; // Messages that wait for the save of their batch.
    this.mustSave = false;
    this.quorum = Math.floor((this.others.length + 1) / 2) + 1;
    this.voters = [];
    this.progress = new Map();
    this.electionCountdown = drawTimeout();
    this.heartbeatCountdown = 0;
    this.commitIndex = this.log.base;
    this.appliedIndex = 0;
  }

  onMessage(m) {
    this.inbox.push(() => this.stepMessage(m));
  }

  onPropose(command) {
    if (this.role === "leader") this.inbox.push(() => this.stepProposal(command));
  }

  onCompact(index, data) {
    this.inbox.push(() => this.stepCompaction(index, data));
  }

  onTick() {
    for (const step of this.inbox.splice(0)) step();
    this.stepClock();

    if (this.mustSave) this.save();
    this.mustSave = false;

    // From here on the disk holds the whole log, so the leader may count its own copy.
    if (this.role === "leader") {
      this.advanceCommit();
      this.queueAppends();
    }
    // A reply that a later step has overtaken is as good as one that the network has delayed.
    for (const [to, message] of this.pending.splice(0)) this.send(to, message);
    this.applyReady();
  }

  // Steps. None of them saves, sends or applies.

  queue(to, type, fields) {
    this.pending.push([to, { type, term: this.currentTerm, ...fields }]);
  }

  setHardState(term, votedFor) {
    if (term !== this.currentTerm || votedFor !== this.votedFor) this.mustSave = true;
    this.currentTerm = term;
    this.votedFor = votedFor;
  }

  stepClock() {
    if (this.role === "leader") {
      if (--this.heartbeatCountdown > 0) return;
      this.heartbeatCountdown = HEARTBEAT_TICKS;
      this.markAllDue();
    } else if (--this.electionCountdown <= 0) {
      this.electionCountdown = drawTimeout();
      this.setHardState(this.currentTerm + 1, this.id);
      this.role = "candidate";
      this.voters = [this.id];
      const { lastIndex: lastLogIndex, lastTerm: lastLogTerm } = this.log;
      for (const to of this.others) this.queue(to, "RequestVote", { lastLogIndex, lastLogTerm });
    }
  }

  stepProposal(command) {
    if (this.role !== "leader") return; // An earlier step of the batch may have deposed this peer.
    this.log.append({ term: this.currentTerm, command });
    this.mustSave = true;
    this.markAllDue();
  }

  stepCompaction(index, data) {
    if (index <= this.log.base) return; // A leader's snapshot came first.
    this.log.compact(index, this.log.termAt(index), data);
    this.mustSave = true;
  }

  stepMessage(m) {
    if (m.term > this.currentTerm) {
      this.role = "follower";
      this.setHardState(m.term, null);
    }
    const isCurrent = m.term === this.currentTerm;
    switch (m.type) {
      case "RequestVote":
        this.queue(m.from, "RequestVoteReply", { voteGranted: isCurrent && this.tryToVote(m) });
        break;
      case "AppendEntries":
      case "InstallSnapshot":
        this.queue(m.from, "AppendEntriesReply", isCurrent ? this.stepFromLeader(m) : { success: false });
        break;
      case "RequestVoteReply":
        if (isCurrent && this.role === "candidate" && m.voteGranted) this.stepVoteWon(m.from);
        break;
      case "AppendEntriesReply":
        if (isCurrent && this.role === "leader") this.stepProgress(this.progress.get(m.from), m);
        break;
    }
  }

  tryToVote(m) {
    if (this.votedFor !== null && this.votedFor !== m.from) return false;
    if (m.lastLogTerm < this.log.lastTerm) return false;
    if (m.lastLogTerm === this.log.lastTerm && m.lastLogIndex < this.log.lastIndex) return false;
    this.setHardState(this.currentTerm, m.from);
    this.electionCountdown = drawTimeout();
    return true;
  }

  stepVoteWon(voter) {
    if (!this.voters.includes(voter)) this.voters.push(voter);
    if (this.voters.length < this.quorum) return;
    this.role = "leader";
    this.electionCountdown = drawTimeout(); // For the day it steps down.
    this.heartbeatCountdown = 0;
    this.progress = new Map(this.others.map((id) => [id, { next: this.log.lastIndex + 1, match: 0, due: true }]));
    this.stepProposal(null); // Commits what earlier leaders have left.
  }

  stepProgress(progress, m) {
    if (m.success) {
      progress.match = Math.max(progress.match, m.matchIndex);
      progress.next = Math.max(progress.next, progress.match + 1);
    } else if (m.backTo !== undefined && m.backTo + 1 < progress.next) {
      progress.next = Math.max(progress.match, m.backTo) + 1;
      progress.due = true;
    }
  }

  stepFromLeader(m) {
    this.role = "follower";
    this.electionCountdown = drawTimeout();
    return m.type === "AppendEntries" ? this.stepEntries(m) : this.stepSnapshot(m);
  }

  stepEntries(m) {
    const matchIndex = m.prevLogIndex + m.entries.length;
    if (m.prevLogIndex > this.log.lastIndex) return { success: false, backTo: this.log.lastIndex };
    if (!this.agreesAt(m.prevLogIndex, m.prevLogTerm)) return { success: false, backTo: this.commitIndex };
    let known = 0;
    while (known < m.entries.length && this.agreesAt(m.prevLogIndex + known + 1, m.entries[known].term)) known++;
    if (known < m.entries.length) {
      this.log.cutAfter(m.prevLogIndex + known);
      this.log.append(...m.entries.slice(known));
      this.mustSave = true;
    }
    this.commitIndex = Math.max(this.commitIndex, Math.min(m.leaderCommit, matchIndex));
    return { success: true, matchIndex };
  }

  stepSnapshot({ lastIncludedIndex, lastIncludedTerm, data }) {
    if (lastIncludedIndex > this.commitIndex) {
      const keepTail = this.agreesAt(lastIncludedIndex, lastIncludedTerm);
      this.log.compact(lastIncludedIndex, lastIncludedTerm, data);
      if (!keepTail) this.log.cutAfter(lastIncludedIndex);
      this.commitIndex = lastIncludedIndex;
      this.mustSave = true;
    }
    return { success: true, matchIndex: lastIncludedIndex };
  }

  // A current leader has every committed entry, also those that are now in the snapshot.
  agreesAt(index, term) {
    if (index <= this.commitIndex) return true;
    return index <= this.log.lastIndex && this.log.termAt(index) === term;
  }

  markAllDue() {
    for (const progress of this.progress.values()) progress.due = true;
  }

  // After the save

  advanceCommit() {
    const matches = Array.from(this.progress.values(), ({ match }) => match);
    const ascending = [...matches, this.log.lastIndex].sort((a, b) => a - b);
    const index = ascending[ascending.length - this.quorum];
    if (index <= this.commitIndex || this.log.termAt(index) !== this.currentTerm) return;
    this.commitIndex = index;
    this.markAllDue();
  }

  // One request for each follower, however many steps have asked for it.
  queueAppends() {
    const log = this.log;
    for (const [to, progress] of this.progress) {
      if (!progress.due) continue;
      progress.due = false;
      const prevLogIndex = progress.next - 1;
      if (prevLogIndex < log.base) {
        this.queue(to, "InstallSnapshot", {
          lastIncludedIndex: log.base,
          lastIncludedTerm: log.baseTerm,
          data: log.snapshot,
        });
      } else {
        this.queue(to, "AppendEntries", {
          prevLogIndex,
          prevLogTerm: log.termAt(prevLogIndex),
          entries: log.after(prevLogIndex),
          leaderCommit: this.commitIndex,
        });
      }
    }
  }

  applyReady() {
    // Both a start and an installed snapshot leave the service behind the log's base.
    if (this.appliedIndex < this.log.base) {
      this.appliedIndex = this.log.base;
      this.applySnapshot(this.log.base, this.log.snapshot);
    }
    if (this.appliedIndex === this.commitIndex) return;
    for (const { command } of this.log.after(this.appliedIndex, this.commitIndex - this.appliedIndex)) {
      this.apply(++this.appliedIndex, command);
    }
  }
}
