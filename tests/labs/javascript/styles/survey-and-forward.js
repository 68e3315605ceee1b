// Message types of its own. After a refusal the leader does not guess: it sends a Survey, and the Outline that comes
// back lists where each term ends in the follower's log. A follower passes a proposal on to its leader in a Forward,
// and a Committed tells followers of a commit between heartbeats.

const MIN_TIMEOUT_TICKS = 10;
const HEARTBEAT_TICKS = 3;

// The last entry of each term in the log, newest first, and then the end of the snapshot.
function outlineOf(log) {
  const ends = [];
  for (let index = log.lastIndex; index > log.base; index--) {
    const term = log.termAt(index);
    if (ends.length === 0 || ends[ends.length - 1].term !== term) ends.push({ index, term });
  }
  return [...ends, { index: log.base, term: log.baseTerm }];
}

// The last index known to be the same in both logs. Entries of one term come from one leader, so two logs that both
// have some agree up to the earlier of the two ends.
function lastSharedIndex(ours, theirs) {
  for (const end of theirs) {
    const own = ours.find(({ term }) => term === end.term);
    if (own) return Math.min(own.index, end.index);
  }
  return 0;
}

class Peer extends Raft {
  constructor() {
    super();
    this.half = (this.others.length + 1) / 2;
    this.leaderId = null;
    this.backers = new Set();
    this.cursors = {};
    this.ticketsSeen = new Set();
    this.heartbeatIn = 0;
    this.restartTimer();
    this.lastApplied = 0;
    this.commitIndex = this.log.base;
    this.catchServiceUp();
    this.handlers = {
      RequestVote: (m) => this.gotVoteRequest(m),
      RequestVoteReply: (m) => this.role === "candidate" && this.gotVote(m),
      AppendEntries: (m) => this.gotEntries(m),
      InstallSnapshot: (m) => this.gotSnapshot(m),
      Survey: (m) => this.gotSurvey(m),
      Committed: (m) => this.gotCommitted(m),
      AppendEntriesReply: (m) => this.role === "leader" && this.gotAppendReply(m),
      Outline: (m) => this.role === "leader" && this.gotOutline(m),
      Forward: (m) => this.role === "leader" && this.gotForward(m),
    };
  }

  onTick() {
    if (this.role === "leader") {
      if (--this.heartbeatIn <= 0) this.supplyAll();
    } else if (--this.electionIn <= 0) {
      this.callElection();
    }
  }

  onMessage(m) {
    if (m.term < this.currentTerm) {
      this.turnAway(m);
      return;
    }
    if (m.term > this.currentTerm) this.beginTerm(m.term, "follower", null);
    this.handlers[m.type](m);
    this.catchServiceUp();
  }

  // A Forward is sent once. If it is lost, so is the command, as with any peer that does not lead.
  onPropose(command) {
    if (this.role === "leader") this.takeCommand(command);
    else if (this.leaderId !== null) this.mail(this.leaderId, "Forward", { command, ticket: this.drawTicket() });
  }

  onCompact(index, data) {
    if (index <= this.log.base) return;
    this.log.compact(index, this.log.termAt(index), data);
    this.save();
  }

  mail(to, type, fields = {}) {
    this.send(to, { type, term: this.currentTerm, ...fields });
  }

  // A counter would begin again after a crash.
  drawTicket() {
    return `${this.id}/${Date.now()}/${Math.random()}`;
  }

  turnAway({ from, type }) {
    if (type === "RequestVote") this.mail(from, "RequestVoteReply", { voteGranted: false });
    if (type === "Survey") this.mail(from, "Outline", { ends: outlineOf(this.log) });
    if (type === "AppendEntries" || type === "InstallSnapshot") {
      this.mail(from, "AppendEntriesReply", { success: false });
    }
  }

  restartTimer() {
    this.electionIn = MIN_TIMEOUT_TICKS + Math.floor(Math.random() * MIN_TIMEOUT_TICKS);
  }

  beginTerm(term, role, votedFor) {
    this.currentTerm = term;
    this.role = role;
    this.votedFor = votedFor;
    this.leaderId = null;
    this.save();
  }

  catchServiceUp() {
    while (this.lastApplied < this.commitIndex) {
      if (this.lastApplied < this.log.base) {
        this.lastApplied = this.log.base;
        this.applySnapshot(this.log.base, this.log.snapshot);
      } else {
        this.lastApplied++;
        this.apply(this.lastApplied, this.log.at(this.lastApplied).command);
      }
    }
  }

  // Elections

  callElection() {
    this.beginTerm(this.currentTerm + 1, "candidate", this.id);
    this.backers = new Set([this.id]);
    this.restartTimer();
    for (const to of this.others) {
      this.mail(to, "RequestVote", { lastLogIndex: this.log.lastIndex, lastLogTerm: this.log.lastTerm });
    }
  }

  gotVoteRequest({ from, lastLogIndex, lastLogTerm }) {
    const logOrder = Math.sign(lastLogTerm - this.log.lastTerm) || Math.sign(lastLogIndex - this.log.lastIndex);
    const voteGranted = logOrder >= 0 && (this.votedFor === null || this.votedFor === from);
    if (voteGranted && this.votedFor === null) {
      this.votedFor = from;
      this.save();
    }
    if (voteGranted) this.restartTimer();
    this.mail(from, "RequestVoteReply", { voteGranted });
  }

  gotVote({ from, voteGranted }) {
    if (voteGranted) this.backers.add(from);
    if (this.backers.size <= this.half) return;
    this.role = "leader";
    this.restartTimer(); // It rests until this peer steps down.
    this.ticketsSeen = new Set();
    for (const id of this.others) this.cursors[id] = { next: this.log.lastIndex + 1, match: 0, wantsOutline: false };
    this.supplyAll();
  }

  // The leader

  // A Forward counts only in its own term, so this leader's memory is enough to take a doubled one just once.
  gotForward({ command, ticket }) {
    if (this.ticketsSeen.has(ticket)) return;
    this.ticketsSeen.add(ticket);
    this.takeCommand(command);
  }

  takeCommand(command) {
    this.log.append({ term: this.currentTerm, command });
    this.save();
    this.supplyAll();
  }

  supplyAll() {
    this.heartbeatIn = HEARTBEAT_TICKS;
    for (const to of this.others) this.supply(to);
  }

  supply(to) {
    const prevLogIndex = this.cursors[to].next - 1;
    const { base, baseTerm, snapshot } = this.log;
    if (prevLogIndex < base) {
      this.mail(to, "InstallSnapshot", { lastIncludedIndex: base, lastIncludedTerm: baseTerm, data: snapshot });
      return;
    }
    this.mail(to, "AppendEntries", {
      prevLogIndex,
      prevLogTerm: this.log.termAt(prevLogIndex),
      entries: this.log.after(prevLogIndex),
      leaderCommit: this.commitIndex,
    });
  }

  gotAppendReply({ from, success, matchIndex }) {
    const cursor = this.cursors[from];
    if (!success) {
      // If the Survey or its answer is lost, the next heartbeat is refused too, and brings another.
      cursor.wantsOutline = true;
      this.mail(from, "Survey");
    } else if (matchIndex > cursor.match) {
      cursor.match = matchIndex;
      cursor.next = Math.max(cursor.next, matchIndex + 1);
      this.tallyCopies();
    }
  }

  // An outline only moves `next`. Nothing is committed on its word.
  gotOutline({ from, ends }) {
    const cursor = this.cursors[from];
    if (!cursor.wantsOutline) return;
    cursor.wantsOutline = false;
    const next = Math.max(cursor.match, lastSharedIndex(outlineOf(this.log), ends)) + 1;
    if (next >= cursor.next) return;
    cursor.next = next;
    this.supply(from);
  }

  tallyCopies() {
    const matches = this.others.map((id) => this.cursors[id].match);
    const isStored = (index) => 1 + matches.filter((match) => match >= index).length > this.half;
    const index = Math.max(...matches.filter(isStored));
    if (index <= this.commitIndex || this.log.termAt(index) !== this.currentTerm) return;
    this.commitIndex = index;
    for (const to of this.others) this.mail(to, "Committed", { index });
  }

  // The follower

  heardLeader(id) {
    this.role = "follower";
    this.leaderId = id;
    this.restartTimer();
  }

  // Below the base all is committed, and so is as on the leader.
  shares(index, term) {
    return index < this.log.base || (index <= this.log.lastIndex && this.log.termAt(index) === term);
  }

  gotSurvey({ from }) {
    this.heardLeader(from);
    this.mail(from, "Outline", { ends: outlineOf(this.log) });
  }

  // The leader commits only at entries of its own term. Having that entry means having all before it.
  gotCommitted({ from, term, index }) {
    this.heardLeader(from);
    if (index > this.commitIndex && this.shares(index, term)) this.commitIndex = index;
  }

  gotEntries({ from, prevLogIndex, prevLogTerm, entries, leaderCommit }) {
    this.heardLeader(from);
    if (!this.shares(prevLogIndex, prevLogTerm)) {
      this.mail(from, "AppendEntriesReply", { success: false });
      return;
    }
    const matchIndex = prevLogIndex + entries.length;
    // Matching entries form a prefix, so counting them finds where the news begin.
    const known = entries.filter(({ term }, offset) => this.shares(prevLogIndex + 1 + offset, term)).length;
    if (known < entries.length) {
      this.log.cutAfter(prevLogIndex + known);
      this.log.append(...entries.slice(known));
      this.save();
    }
    this.commitIndex = Math.max(this.commitIndex, Math.min(leaderCommit, matchIndex));
    this.mail(from, "AppendEntriesReply", { success: true, matchIndex });
  }

  gotSnapshot({ from, lastIncludedIndex, lastIncludedTerm, data }) {
    this.heardLeader(from);
    if (lastIncludedIndex > this.commitIndex) {
      const sharesEnd = this.shares(lastIncludedIndex, lastIncludedTerm);
      this.log.compact(lastIncludedIndex, lastIncludedTerm, data);
      if (!sharesEnd) this.log.cutAfter(lastIncludedIndex);
      this.save();
      this.commitIndex = lastIncludedIndex;
    }
    this.mail(from, "AppendEntriesReply", { success: true, matchIndex: lastIncludedIndex });
  }
}
