// A whole Raft that does much differently: functions and variables outside the class, deadlines by
// the clock, an empty entry after each election, small appends that are sent ahead of their replies,
// hints in refusals, a leader that resigns without a majority, and applies only in ticks. Its store
// has commands that are texts, waits for indexes, and confirms reads by rounds of heartbeats.

const BATCH = 3;
let deadline = 0;
let heartbeatAt = 0;
let applied = 0;
let ballots = {};
let round = 0;
/** What a leader knows of each follower: next, match, heardAt, and round. */
const progress = new Map();

const quorum = (raft) => ((raft.others.length + 1) >> 1) + 1;
const wait = () => (deadline = Date.now() + 400 + Math.random() * 400);
const post = (raft, to, message) => raft.send(to, { ...message, term: raft.currentTerm });

function stand(raft) {
  wait();
  raft.votedFor = raft.id;
  raft.currentTerm++;
  raft.save();
  raft.role = "candidate";
  ballots = { [raft.id]: true };
  const { lastIndex: lastLogIndex, lastTerm: lastLogTerm } = raft.log;
  raft.others.forEach((to) => post(raft, to, { type: "RequestVote", candidateId: raft.id, lastLogIndex, lastLogTerm }));
}

function lead(raft) {
  raft.role = "leader";
  raft.others.forEach((id) => progress.set(id, { next: raft.log.lastIndex + 1, match: 0, heardAt: Date.now(), round: 0 }));
  offer(raft, null);
}

function offer(raft, command) {
  raft.log.append({ term: raft.currentTerm, command });
  raft.save();
  raft.others.forEach((to) => feed(raft, to));
}

function feed(raft, to) {
  const { log } = raft;
  const follower = progress.get(to);
  if (follower.next <= log.base) {
    const snapshot = { lastIncludedIndex: log.base, lastIncludedTerm: log.baseTerm, data: log.snapshot };
    return post(raft, to, { type: "InstallSnapshot", ...snapshot });
  }
  const prevLogIndex = follower.next - 1;
  const entries = log.after(prevLogIndex, BATCH);
  follower.next += entries.length;
  const previous = { prevLogIndex, prevLogTerm: log.termAt(prevLogIndex) };
  post(raft, to, { type: "AppendEntries", ...previous, entries, leaderCommit: raft.commitIndex, round });
}

function vote(raft, m) {
  const lead = m.lastLogTerm - raft.log.lastTerm || m.lastLogIndex - raft.log.lastIndex;
  const voteGranted = m.term === raft.currentTerm && lead >= 0 && (raft.votedFor ?? m.candidateId) === m.candidateId;
  if (voteGranted) {
    raft.votedFor = m.candidateId;
    wait();
  }
  return { type: "RequestVoteReply", voteGranted };
}

function take(raft, m) {
  const { log } = raft;
  const refuse = (retryAt) => ({ type: "AppendEntriesReply", success: false, retryAt });
  if (m.term < raft.currentTerm) return refuse(0);
  if (m.prevLogIndex > log.lastIndex) return refuse(log.lastIndex + 1);
  if (m.prevLogIndex >= log.base && log.termAt(m.prevLogIndex) !== m.prevLogTerm) {
    return refuse(Math.max(log.base, raft.commitIndex) + 1);
  }
  const isNew = ({ term }, at) => {
    const index = m.prevLogIndex + 1 + at;
    return index > log.lastIndex || (index > log.base && log.at(index).term !== term);
  };
  const first = m.entries.findIndex(isNew);
  if (first >= 0) {
    log.cutAfter(m.prevLogIndex + first);
    log.append(...m.entries.slice(first));
  }
  const matchIndex = m.prevLogIndex + m.entries.length;
  raft.commitIndex = Math.max(raft.commitIndex, Math.min(m.leaderCommit, matchIndex));
  return { type: "AppendEntriesReply", success: true, matchIndex };
}

function install(raft, { term, lastIncludedIndex: index, lastIncludedTerm, data }) {
  const { log } = raft;
  if (term === raft.currentTerm && index > log.base) {
    if (index > log.lastIndex || log.termAt(index) !== lastIncludedTerm) log.cutAfter(Math.min(index, log.lastIndex));
    log.compact(index, lastIncludedTerm, data);
  }
  return { type: "InstallSnapshotReply", upTo: term === raft.currentTerm ? index : 0 };
}

function confirmed(raft, from, index) {
  const follower = progress.get(from);
  if (index <= follower.match) return;
  follower.match = index;
  follower.next = Math.max(follower.next, index + 1);
  const matches = [raft.log.lastIndex, ...[...progress.values()].map(({ match }) => match)];
  const agreed = matches.sort((a, b) => b - a)[quorum(raft) - 1];
  const isNew = agreed > Math.max(raft.commitIndex, raft.log.base);
  if (isNew && raft.log.termAt(agreed) === raft.currentTerm) raft.commitIndex = agreed;
  if (follower.next <= raft.log.lastIndex) feed(raft, from);
}

function hearReply(raft, m) {
  if (m.type === "RequestVoteReply") {
    if (raft.role !== "candidate") return;
    ballots[m.from] ||= m.voteGranted;
    if (Object.values(ballots).filter(Boolean).length >= quorum(raft)) lead(raft);
  } else if (raft.role === "leader") {
    const follower = progress.get(m.from);
    follower.heardAt = Date.now();
    follower.round = Math.max(follower.round, m.round ?? 0);
    if (m.success !== false) return confirmed(raft, m.from, m.matchIndex ?? m.upTo);
    const next = Math.max(m.retryAt, follower.match + 1);
    if (m.retryAt > 0 && next < follower.next) follower.next = next;
  }
}

const HANDLERS = { RequestVote: vote, AppendEntries: take, InstallSnapshot: install };

class Peer extends Raft {
  constructor() {
    super();
    wait();
  }

  onTick() {
    if (applied < this.log.base) this.applySnapshot((applied = this.log.base), this.log.snapshot);
    while (applied < this.commitIndex) this.apply(++applied, this.log.at(applied).command);
    const now = Date.now();
    if (this.role !== "leader") return now >= deadline && stand(this);
    if ([...progress.values()].filter(({ heardAt }) => now - heardAt < 3000).length + 1 < quorum(this)) {
      this.role = "follower";
      wait();
    } else if (now >= heartbeatAt) {
      heartbeatAt = now + 100;
      this.others.forEach((to) => feed(this, to));
    }
  }

  onMessage(m) {
    if (m.term > this.currentTerm) {
      [this.currentTerm, this.votedFor] = [m.term, null];
      this.save();
      if (this.role === "leader") wait();
      this.role = "follower";
    }
    const isCurrent = m.term === this.currentTerm;
    if (!(m.type in HANDLERS)) return isCurrent && hearReply(this, m);
    if (isCurrent && m.type !== "RequestVote") {
      this.role = "follower";
      wait();
    }
    const reply = HANDLERS[m.type](this, m);
    this.save();
    post(this, m.from, { ...reply, round: isCurrent ? m.round : 0 });
  }

  onPropose(command) {
    if (this.role === "leader") offer(this, command);
  }

  onCompact(index, data) {
    this.log.compact(index, this.log.termAt(index), data);
  }
}

class Store extends Service {
  values = new Map();
  sessions = new Map();
  /** The write that was proposed at each index. */
  writes = new Map();
  reads = [];

  onRequest(request) {
    const { raft } = this;
    if (raft.role !== "leader") return this.refuse(request);
    if (request.op === "get") {
      this.reads.push({ request, term: raft.currentTerm, round: ++round });
      raft.others.forEach((to) => feed(raft, to));
    } else {
      raft.onPropose(JSON.stringify(request));
      this.writes.set(raft.log.lastIndex, request);
    }
  }

  onTick() {
    const { raft } = this;
    const isCurrent = (read) => raft.role === "leader" && read.term === raft.currentTerm;
    this.reads.filter((read) => !isCurrent(read)).forEach((read) => this.refuse(read.request));
    this.reads = this.reads.filter(isCurrent);
    if (this.reads.length === 0 || raft.log.termAt(applied) !== raft.currentTerm) return;
    const confirmations = (read) => [...progress.values()].filter((it) => it.round >= read.round).length + 1;
    while (this.reads.length > 0 && confirmations(this.reads[0]) >= quorum(raft)) {
      const { request } = this.reads.shift();
      this.reply(request, this.values.get(request.key));
    }
  }

  onApply(index, text) {
    const [write, waiting] = [JSON.parse(text), this.writes.get(index)];
    if (write && write.seq > (this.sessions.get(write.client) ?? 0)) {
      this.sessions.set(write.client, write.seq);
      const before = write.op === "append" ? this.values.get(write.key) : undefined;
      this.values.set(write.key, (before ?? "") + write.value);
    }
    if (!waiting) return;
    this.writes.delete(index);
    if (waiting.client === write?.client && waiting.seq === write.seq) this.reply(waiting);
    else this.refuse(waiting);
  }

  takeSnapshot() {
    return JSON.stringify({ values: [...this.values], sessions: [...this.sessions] });
  }

  onSnapshot(index, text) {
    const { values, sessions } = JSON.parse(text);
    this.values = new Map(values);
    this.sessions = new Map(sessions);
  }
}
