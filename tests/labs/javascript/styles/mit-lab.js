// The style of the MIT lab: handlers return replies as RPCs do, and a reply echoes the arguments that a caller would
// still hold. Refusals have conflict-term hints, a snapshot gets an InstallSnapshotReply, timers go by the clock, an
// applier runs in ticks, and a new leader appends nothing.

const HEARTBEAT_MS = 100;
const MIN_TIMEOUT_MS = 400;
const TIMEOUT_SPREAD_MS = 400;

class Peer extends Raft {
  constructor() {
    super();
    this.clusterSize = this.others.length + 1;
    this.voteCount = 0;
    this.hasAnswered = {};
    this.nextIndex = {};
    this.matchIndex = {};
    this.heartbeatDue = 0;
    this.commitIndex = this.log.base;
    this.lastApplied = this.log.base;
    this.snapshotWaits = this.log.base > 0;
    this.resetElectionTimer();
  }

  onTick() {
    this.ticker();
    this.applier();
  }

  onMessage(m) {
    if (m.term > this.currentTerm) this.convertToFollower(m.term);
    if (m.type === "RequestVote") this.respond(m, this.requestVote(m));
    else if (m.type === "AppendEntries") this.respond(m, this.appendEntries(m));
    else if (m.type === "InstallSnapshot") this.respond(m, this.installSnapshot(m));
    // The refusal of a request from an earlier term can carry the present term, so the request's term decides.
    else if (m.args.term === this.currentTerm) this.handleReply(m.from, m.args, m);
  }

  onPropose(command) {
    if (this.role !== "leader") return;
    this.log.append({ term: this.currentTerm, command });
    this.save();
    this.broadcastAppendEntries();
  }

  onCompact(index, data) {
    if (index <= this.log.base) return;
    this.log.compact(index, this.log.termAt(index), data);
    this.save();
  }

  respond(request, reply) {
    const args = { term: request.term };
    if (request.type === "AppendEntries") args.prevLogIndex = request.prevLogIndex;
    if (request.type === "InstallSnapshot") args.lastIncludedIndex = request.lastIncludedIndex;
    this.send(request.from, { type: `${request.type}Reply`, term: this.currentTerm, args, ...reply });
  }

  handleReply(server, args, reply) {
    if (this.role === "candidate" && reply.type === "RequestVoteReply") this.handleVoteReply(server, reply);
    else if (this.role !== "leader") return;
    else if (reply.type === "InstallSnapshotReply") this.recordMatch(server, args.lastIncludedIndex);
    else if (reply.type === "AppendEntriesReply") this.handleAppendReply(server, args, reply);
  }

  // Background work

  ticker() {
    if (this.role === "leader") {
      if (Date.now() >= this.heartbeatDue) this.broadcastAppendEntries();
    } else if (Date.now() >= this.electionDue) {
      this.startElection();
    }
  }

  applier() {
    if (this.snapshotWaits) {
      this.snapshotWaits = false;
      this.lastApplied = this.log.base;
      this.applySnapshot(this.log.base, this.log.snapshot);
    }
    while (this.lastApplied < this.commitIndex) {
      this.lastApplied += 1;
      this.apply(this.lastApplied, this.log.at(this.lastApplied).command);
    }
  }

  resetElectionTimer() {
    this.electionDue = Date.now() + MIN_TIMEOUT_MS + Math.random() * TIMEOUT_SPREAD_MS;
  }

  convertToFollower(term) {
    if (this.role === "leader") this.resetElectionTimer(); // A leader's deadline has long passed.
    this.role = "follower";
    this.currentTerm = term;
    this.votedFor = null;
    this.save();
  }

  // RPC handlers

  requestVote(args) {
    if (args.term < this.currentTerm) return { voteGranted: false };
    if (this.votedFor !== null && this.votedFor !== args.from) return { voteGranted: false };
    const upToDate =
      args.lastLogTerm > this.log.lastTerm ||
      (args.lastLogTerm === this.log.lastTerm && args.lastLogIndex >= this.log.lastIndex);
    if (!upToDate) return { voteGranted: false };
    this.votedFor = args.from;
    this.save();
    this.resetElectionTimer();
    return { voteGranted: true };
  }

  appendEntries(args) {
    if (args.term < this.currentTerm) return { success: false };
    this.role = "follower";
    this.resetElectionTimer();

    // There is no term to compare inside the snapshot, so the leader is sent on to its end.
    if (args.prevLogIndex < this.log.base) {
      return { success: false, conflictTerm: null, conflictIndex: this.log.base + 1 };
    }
    if (args.prevLogIndex > this.log.lastIndex) {
      return { success: false, conflictTerm: null, conflictIndex: this.log.lastIndex + 1 };
    }
    const conflictTerm = this.log.termAt(args.prevLogIndex);
    if (conflictTerm !== args.prevLogTerm) {
      let conflictIndex = args.prevLogIndex;
      while (conflictIndex > this.log.base + 1 && this.log.termAt(conflictIndex - 1) === conflictTerm) conflictIndex--;
      return { success: false, conflictTerm, conflictIndex };
    }

    // Only a conflict cuts the log: a late request must not remove entries that came after it.
    for (let i = 0; i < args.entries.length; i++) {
      const index = args.prevLogIndex + 1 + i;
      if (index > this.log.lastIndex || this.log.termAt(index) !== args.entries[i].term) {
        this.log.cutAfter(index - 1);
        this.log.append(...args.entries.slice(i));
        this.save();
        break;
      }
    }
    const matchIndex = args.prevLogIndex + args.entries.length;
    const committed = Math.min(args.leaderCommit, matchIndex);
    if (committed > this.commitIndex) this.commitIndex = committed;
    return { success: true, matchIndex };
  }

  installSnapshot(args) {
    if (args.term < this.currentTerm) return {};
    this.role = "follower";
    this.resetElectionTimer();

    const index = args.lastIncludedIndex;
    if (index <= this.commitIndex) return {};
    const hasEntry = index <= this.log.lastIndex && this.log.termAt(index) === args.lastIncludedTerm;
    this.log.compact(index, args.lastIncludedTerm, args.data);
    if (!hasEntry) this.log.cutAfter(index);
    this.save();
    this.commitIndex = index;
    this.snapshotWaits = true;
    return {};
  }

  // The candidate

  startElection() {
    this.currentTerm += 1;
    this.role = "candidate";
    this.votedFor = this.id;
    this.save();
    this.voteCount = 1;
    this.hasAnswered = {};
    this.resetElectionTimer();
    for (const server of this.others) {
      this.send(server, {
        type: "RequestVote",
        term: this.currentTerm,
        candidateId: this.id,
        lastLogIndex: this.log.lastIndex,
        lastLogTerm: this.log.lastTerm,
      });
    }
  }

  handleVoteReply(server, reply) {
    if (this.hasAnswered[server]) return; // Unlike an RPC, a request here can be answered twice.
    this.hasAnswered[server] = true;
    if (reply.voteGranted) this.voteCount += 1;
    if (this.voteCount <= this.clusterSize / 2) return;
    this.role = "leader";
    for (const other of this.others) {
      this.nextIndex[other] = this.log.lastIndex + 1;
      this.matchIndex[other] = 0;
    }
    this.broadcastAppendEntries();
  }

  // The leader

  broadcastAppendEntries() {
    this.heartbeatDue = Date.now() + HEARTBEAT_MS;
    for (const server of this.others) this.replicate(server);
  }

  replicate(server) {
    const prevLogIndex = this.nextIndex[server] - 1;
    if (prevLogIndex < this.log.base) {
      this.send(server, {
        type: "InstallSnapshot",
        term: this.currentTerm,
        leaderId: this.id,
        lastIncludedIndex: this.log.base,
        lastIncludedTerm: this.log.baseTerm,
        data: this.log.snapshot,
      });
    } else {
      this.send(server, {
        type: "AppendEntries",
        term: this.currentTerm,
        leaderId: this.id,
        prevLogIndex,
        prevLogTerm: this.log.termAt(prevLogIndex),
        entries: this.log.after(prevLogIndex),
        leaderCommit: this.commitIndex,
      });
    }
  }

  handleAppendReply(server, args, reply) {
    if (reply.success) {
      this.recordMatch(server, reply.matchIndex);
      return;
    }
    if (args.prevLogIndex !== this.nextIndex[server] - 1) return; // The leader has moved on since.
    const sharedEnd = this.lastIndexOfTerm(reply.conflictTerm, args.prevLogIndex);
    const hint = sharedEnd === null ? reply.conflictIndex : sharedEnd + 1;
    this.nextIndex[server] = Math.max(hint, this.matchIndex[server] + 1);
    this.replicate(server);
  }

  lastIndexOfTerm(term, limit) {
    if (term === null) return null;
    for (let index = limit; index >= this.log.base; index--) {
      if (this.log.termAt(index) === term) return index;
    }
    return null;
  }

  recordMatch(server, index) {
    this.matchIndex[server] = Math.max(this.matchIndex[server], index);
    this.nextIndex[server] = Math.max(this.nextIndex[server], index + 1);
    for (let n = this.log.lastIndex; n > this.commitIndex && this.log.termAt(n) === this.currentTerm; n--) {
      let count = 1;
      for (const other of this.others) {
        if (this.matchIndex[other] >= n) count += 1;
      }
      if (count > this.clusterSize / 2) {
        this.commitIndex = n;
        break;
      }
    }
  }
}
