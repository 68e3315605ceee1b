// Close to the paper: timeouts of 150 to 300 ms by Date.now(), a heartbeat each tick that also carries the new
// entries, going back one entry for each refusal, and no field beyond the documented ones. Volatile state is in
// variables outside the class, and the rules are plain functions.

const MIN_TIMEOUT_MS = 150;
const MAX_TIMEOUT_MS = 300;

let electionDeadline = 0;
let lastApplied = 0;
let votesReceived = new Set();
let nextIndex = {};
let matchIndex = {};

function resetElectionTimer() {
  electionDeadline = Date.now() + MIN_TIMEOUT_MS + Math.random() * (MAX_TIMEOUT_MS - MIN_TIMEOUT_MS);
}

function isMajority(peer, count) {
  return count > (peer.others.length + 1) / 2;
}

function contains(log, index, term) {
  return index <= log.lastIndex && log.termAt(index) === term;
}

// Rules for all servers

function applyCommitted(peer) {
  while (peer.commitIndex > lastApplied) {
    lastApplied++;
    peer.apply(lastApplied, peer.log.at(lastApplied).command);
  }
}

function resetStateMachine(peer) {
  lastApplied = peer.log.base;
  peer.commitIndex = peer.log.base;
  peer.applySnapshot(peer.log.base, peer.log.snapshot);
}

function enterTerm(peer, term) {
  if (peer.role === "leader") resetElectionTimer(); // Its deadline is from before it led.
  peer.currentTerm = term;
  peer.votedFor = null;
  peer.role = "follower";
}

// Receivers. Each returns the results of its call; the caller saves before it sends them.

function requestVote(peer, { term, from, lastLogIndex, lastLogTerm }) {
  if (term < peer.currentTerm) return { voteGranted: false };
  const { lastIndex, lastTerm } = peer.log;
  const upToDate = lastLogTerm === lastTerm ? lastLogIndex >= lastIndex : lastLogTerm > lastTerm;
  if ((peer.votedFor !== null && peer.votedFor !== from) || !upToDate) return { voteGranted: false };
  peer.votedFor = from;
  resetElectionTimer();
  return { voteGranted: true };
}

function appendEntries(peer, { term, prevLogIndex, prevLogTerm, entries, leaderCommit }) {
  const log = peer.log;
  // 1. An old leader.
  if (term < peer.currentTerm) return { success: false };
  peer.role = "follower";
  resetElectionTimer();
  // 2. The log check. What is in the snapshot is committed, and so passes it.
  if (prevLogIndex >= log.base && !contains(log, prevLogIndex, prevLogTerm)) return { success: false };
  entries.forEach((entry, offset) => {
    const index = prevLogIndex + 1 + offset;
    if (index <= log.base || contains(log, index, entry.term)) return;
    // 3. A conflict removes all that follows it.
    if (index <= log.lastIndex) log.cutAfter(index - 1);
    // 4. A new entry.
    log.append(entry);
  });
  // 5. A late request may cover less than is committed already.
  const lastNewIndex = prevLogIndex + entries.length;
  peer.commitIndex = Math.max(peer.commitIndex, Math.min(leaderCommit, lastNewIndex));
  return { success: true, matchIndex: lastNewIndex };
}

function installSnapshot(peer, { term, lastIncludedIndex, lastIncludedTerm, data }) {
  if (term < peer.currentTerm) return {};
  peer.role = "follower";
  resetElectionTimer();
  if (lastIncludedIndex <= peer.commitIndex) return {};
  const retainRest = contains(peer.log, lastIncludedIndex, lastIncludedTerm);
  peer.log.compact(lastIncludedIndex, lastIncludedTerm, data);
  if (!retainRest) peer.log.cutAfter(lastIncludedIndex);
  return {};
}

// Rules for candidates

function startElection(peer) {
  peer.role = "candidate";
  peer.currentTerm++;
  peer.votedFor = peer.id;
  votesReceived = new Set([peer.id]);
  resetElectionTimer();
  peer.save();
  const { lastIndex: lastLogIndex, lastTerm: lastLogTerm } = peer.log;
  for (const to of peer.others) {
    peer.send(to, { type: "RequestVote", term: peer.currentTerm, lastLogIndex, lastLogTerm });
  }
}

function requestVoteReturned(peer, { from, voteGranted }) {
  if (peer.role !== "candidate" || !voteGranted) return;
  votesReceived.add(from);
  if (!isMajority(peer, votesReceived.size)) return;
  peer.role = "leader";
  nextIndex = Object.fromEntries(peer.others.map((id) => [id, peer.log.lastIndex + 1]));
  matchIndex = Object.fromEntries(peer.others.map((id) => [id, 0]));
  for (const to of peer.others) callFollower(peer, to);
}

// Rules for leaders

function callFollower(peer, to) {
  const { log, currentTerm: term, commitIndex: leaderCommit } = peer;
  if (nextIndex[to] <= log.base) {
    const { base: lastIncludedIndex, baseTerm: lastIncludedTerm, snapshot: data } = log;
    peer.send(to, { type: "InstallSnapshot", term, lastIncludedIndex, lastIncludedTerm, data });
  } else {
    const prevLogIndex = nextIndex[to] - 1;
    const prevLogTerm = log.termAt(prevLogIndex);
    const entries = log.after(prevLogIndex);
    peer.send(to, { type: "AppendEntries", term, prevLogIndex, prevLogTerm, entries, leaderCommit });
  }
}

function appendEntriesReturned(peer, reply) {
  if (peer.role !== "leader") return;
  const from = reply.from;
  if (reply.success) {
    matchIndex[from] = Math.max(matchIndex[from], reply.matchIndex);
    nextIndex[from] = Math.max(nextIndex[from], matchIndex[from] + 1);
    advanceCommitIndex(peer);
  } else if (nextIndex[from] > Math.max(matchIndex[from] + 1, peer.log.base)) {
    // A refusal may be late or doubled. Going back too far costs only some entries or a snapshot sent again.
    nextIndex[from]--;
    callFollower(peer, from);
  }
}

// The reply does not say which snapshot it answers, so it proves nothing. The next append finds out.
function installSnapshotReturned(peer, { from }) {
  if (peer.role !== "leader" || nextIndex[from] > peer.log.base) return;
  nextIndex[from] = peer.log.base + 1;
  callFollower(peer, from);
}

function advanceCommitIndex(peer) {
  for (let n = peer.log.lastIndex; n > peer.commitIndex; n--) {
    const copies = 1 + peer.others.filter((id) => matchIndex[id] >= n).length;
    if (isMajority(peer, copies) && peer.log.termAt(n) === peer.currentTerm) {
      peer.commitIndex = n;
      return;
    }
  }
}

const RECEIVERS = { RequestVote: requestVote, AppendEntries: appendEntries, InstallSnapshot: installSnapshot };

const CALLERS = {
  RequestVoteReply: requestVoteReturned,
  AppendEntriesReply: appendEntriesReturned,
  InstallSnapshotReply: installSnapshotReturned,
};

// A term and an index identify an entry and all before it, so this changes whenever the persistent state does.
function fingerprint({ currentTerm, votedFor, log }) {
  return [currentTerm, votedFor, log.base, log.lastIndex, log.lastTerm].join();
}

class Peer extends Raft {
  constructor() {
    super();
    resetElectionTimer();
    if (this.log.base > 0) resetStateMachine(this);
  }

  onTick() {
    if (this.role === "leader") {
      for (const to of this.others) callFollower(this, to);
    } else if (Date.now() >= electionDeadline) {
      startElection(this);
    }
  }

  onMessage(m) {
    const before = fingerprint(this);
    if (m.term > this.currentTerm) enterTerm(this, m.term);
    const results = RECEIVERS[m.type]?.(this, m);
    // "Updated on stable storage before responding to RPCs."
    if (fingerprint(this) !== before) this.save();
    if (results) this.send(m.from, { type: `${m.type}Reply`, term: this.currentTerm, ...results });
    else if (m.term === this.currentTerm) CALLERS[m.type](this, m);
    if (lastApplied < this.log.base) resetStateMachine(this);
    applyCommitted(this);
  }

  onPropose(command) {
    if (this.role !== "leader") return;
    this.log.append({ term: this.currentTerm, command });
    this.save();
  }

  onCompact(index, data) {
    if (index <= this.log.base) return;
    this.log.compact(index, this.log.termAt(index), data);
    this.save();
  }
}
