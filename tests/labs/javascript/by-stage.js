// The reference solution. With a lower STAGE it does only what the stages up to that one teach.
const STAGE = 11;

class Peer extends Raft {
  constructor() {
    super();
    this.lastApplied = 0;
    this.round = 0;
    this.reads = [];
    if (STAGE >= 8 && this.log.base > 0) this.startFromSnapshot();
    this.resetTimer();
  }

  resetTimer() {
    this.timer = 6 + Math.floor(Math.random() * 7);
  }

  isMajority(count) {
    return count > (this.others.length + 1) / 2;
  }

  persist() {
    if (STAGE >= 7) this.save();
  }

  tell(to, type, fields) {
    this.send(to, { type, term: this.currentTerm, ...fields });
  }

  onTick() {
    if (--this.timer > 0) return;
    if (this.role !== "leader") this.campaign();
    else if (STAGE >= 2) this.replicate();
  }

  onMessage(m) {
    const isRequest = !m.type.endsWith("Reply");
    if (m.term > this.currentTerm && (isRequest || STAGE >= 3)) {
      if (this.role === "leader") this.resetTimer();
      this.currentTerm = m.term;
      this.role = "follower";
      this.votedFor = null;
      this.persist(); // the term
    }
    const isOld = m.term < this.currentTerm;
    if (isOld && m.type === "RequestVote") this.tell(m.from, "RequestVoteReply", { voteGranted: false });
    else if (!isOld || STAGE < 3) this[`on${m.type}`](m);
    else if (isRequest) this.tell(m.from, "AppendEntriesReply", { success: false });
  }

  campaign() {
    this.currentTerm += 1;
    this.role = "candidate";
    this.votedFor = this.id;
    this.votes = new Set([this.id]);
    this.resetTimer();
    this.persist(); // the campaign
    const last = STAGE >= 5 ? { lastLogIndex: this.log.lastIndex, lastLogTerm: this.log.lastTerm } : {};
    for (const to of this.others) this.tell(to, "RequestVote", last);
  }

  onRequestVote(m) {
    const { lastIndex, lastTerm } = this.log;
    const isUpToDate = m.lastLogTerm > lastTerm || (m.lastLogTerm === lastTerm && m.lastLogIndex >= lastIndex);
    const isFree = this.votedFor === null || this.votedFor === m.from;
    const voteGranted = isFree && (isUpToDate || STAGE < 5);
    if (voteGranted) {
      this.votedFor = m.from;
      this.resetTimer();
      this.persist(); // the vote
    }
    this.tell(m.from, "RequestVoteReply", { voteGranted });
  }

  onRequestVoteReply(m) {
    if (this.role !== "candidate" || !m.voteGranted) return;
    this.votes.add(m.from);
    if (!this.isMajority(this.votes.size)) return;
    this.role = "leader";
    this.nextIndex = Object.fromEntries(this.others.map((id) => [id, this.log.lastIndex + 1]));
    this.matchIndex = Object.fromEntries(this.others.map((id) => [id, 0]));
    if (STAGE >= 2) this.replicate();
  }

  onPropose(command) {
    if (STAGE < 4 || this.role !== "leader") return;
    this.log.append({ term: this.currentTerm, command });
    this.persist(); // the command
    this.replicate();
  }

  replicate() {
    this.timer = 2;
    for (const to of this.others) {
      if (STAGE < 4) this.tell(to, "AppendEntries");
      else if (this.nextIndex[to] <= this.log.base) this.sendSnapshot(to);
      else this.sendEntries(to, this.nextIndex[to] - 1);
    }
  }

  sendEntries(to, prevLogIndex) {
    const [prevLogTerm, entries] = [this.log.termAt(prevLogIndex), this.log.after(prevLogIndex)];
    this.tell(to, "AppendEntries", { prevLogIndex, prevLogTerm, entries, leaderCommit: this.commitIndex });
  }

  onAppendEntries(m) {
    const { log } = this;
    this.role = "follower"; // of this leader
    this.resetTimer(); // for the leader
    if (STAGE < 4) return this.tell(m.from, "AppendEntriesReply", { success: true });
    const hasPrevious = m.prevLogIndex <= log.lastIndex;
    const fits = m.prevLogIndex < log.base || (hasPrevious && log.termAt(m.prevLogIndex) === m.prevLogTerm);
    if (!fits) return this.tell(m.from, "AppendEntriesReply", { success: false });
    let index = m.prevLogIndex;
    for (const entry of m.entries) {
      if (++index <= log.base) continue;
      if (index <= log.lastIndex && log.termAt(index) !== entry.term) log.cutAfter(index - 1);
      if (index > log.lastIndex) log.append(entry);
    }
    if (m.entries.length > 0) this.persist(); // the entries
    this.commitTo(Math.min(m.leaderCommit, index));
    this.tell(m.from, "AppendEntriesReply", { success: true, matchIndex: index });
  }

  onAppendEntriesReply(m) {
    if (STAGE < 4 || this.role !== "leader") return;
    if (m.success) {
      this.matchIndex[m.from] = Math.max(this.matchIndex[m.from], m.matchIndex);
      this.nextIndex[m.from] = this.matchIndex[m.from] + 1;
      this.advanceCommit();
      if (STAGE >= 11) this.answerReads();
    } else if (STAGE >= 5) {
      this.nextIndex[m.from] = Math.max(this.matchIndex[m.from] + 1, this.nextIndex[m.from] - 1);
    }
  }

  advanceCommit() {
    for (let index = this.log.lastIndex; index > this.commitIndex; index--) {
      const copies = 1 + this.others.filter((id) => this.matchIndex[id] >= index).length;
      const isOwn = this.log.termAt(index) === this.currentTerm;
      if (this.isMajority(copies) && (isOwn || STAGE < 6)) this.commitTo(index);
    }
  }

  commitTo(index) {
    if (index > this.commitIndex) this.commitIndex = index;
    while (this.lastApplied < this.commitIndex) {
      this.lastApplied += 1;
      this.apply(this.lastApplied, this.log.at(this.lastApplied).command);
    }
  }

  onCompact(index, data) {
    if (STAGE < 8) return;
    this.log.compact(index, this.log.termAt(index), data);
    this.persist(); // the own snapshot
  }

  sendSnapshot(to) {
    const { base, baseTerm, snapshot } = this.log;
    this.tell(to, "InstallSnapshot", { lastIncludedIndex: base, lastIncludedTerm: baseTerm, data: snapshot });
  }

  onInstallSnapshot({ from, lastIncludedIndex: index, lastIncludedTerm: term, data }) {
    this.role = "follower";
    this.resetTimer();
    if (index > this.commitIndex) {
      if (index <= this.log.lastIndex && this.log.termAt(index) !== term) this.log.cutAfter(index - 1);
      this.log.compact(index, term, data);
      this.persist(); // the leader's snapshot
      this.startFromSnapshot();
    }
    this.tell(from, "AppendEntriesReply", { success: true, matchIndex: index });
  }

  startFromSnapshot() {
    this.commitIndex = this.lastApplied = this.log.base;
    this.applySnapshot(this.log.base, this.log.snapshot);
  }

  confirmRead(answer) {
    if (this.log.lastTerm !== this.currentTerm) this.onPropose(null);
    this.round += 1;
    this.reads.push({ round: this.round, peers: new Set([this.id]), answer });
    for (const to of this.others) this.tell(to, "Confirm", { round: this.round });
  }

  onConfirm(m) {
    this.tell(m.from, "ConfirmReply", { round: m.round });
  }

  onConfirmReply(m) {
    for (const read of this.reads) if (read.round <= m.round) read.peers.add(m.from);
    this.answerReads();
  }

  answerReads() {
    if (this.log.termAt(this.commitIndex) !== this.currentTerm) return;
    while (this.reads.length > 0 && this.isMajority(this.reads[0].peers.size)) this.reads.shift().answer();
  }
}

class Store extends Service {
  data = {};
  lastSeq = {};

  onRequest(request) {
    if (this.raft.role !== "leader") this.refuse(request);
    else if (STAGE >= 11 && request.op === "get") this.raft.confirmRead(() => this.answer(request));
    else this.raft.onPropose(request);
  }

  onApply(index, command) {
    if (command === null) return;
    const { client, seq, op, key, value } = command;
    if (STAGE < 10 || seq > (this.lastSeq[client] ?? 0)) {
      if (op === "put") this.data[key] = value;
      if (op === "append") this.data[key] = (this.data[key] ?? "") + value;
      this.lastSeq[client] = seq;
    }
    this.answer(command);
  }

  answer(request) {
    this.reply(request, this.data[request.key]);
  }

  takeSnapshot() {
    return JSON.stringify([this.data, this.lastSeq]);
  }

  onSnapshot(index, text) {
    const [data, lastSeq] = JSON.parse(text);
    this.data = data;
    this.lastSeq = lastSeq;
  }
}
