// The state pattern: one class for each role, with private fields, so that the votes or the followers of a role end
// with it. Peer only compares terms and passes each call on. The leader tells of a commit at once, and searches
// for the place where two logs agree with steps that double.

class ElectionTimer {
  static #MIN_TICKS = 8;
  #ticksLeft = 0;

  constructor() {
    this.reset();
  }

  reset() {
    this.#ticksLeft = Math.round(ElectionTimer.#MIN_TICKS * (1 + Math.random()));
  }

  tickAndCheck() {
    return --this.#ticksLeft <= 0;
  }
}

// Moves the commit index, and keeps the service up with it.
class Committer {
  #peer;
  #lastApplied = 0;

  constructor(peer) {
    this.#peer = peer;
  }

  commit(index) {
    const peer = this.#peer;
    if (index <= peer.commitIndex) return;
    peer.commitIndex = index;
    if (this.#lastApplied < peer.log.base) {
      this.#lastApplied = peer.log.base;
      peer.applySnapshot(peer.log.base, peer.log.snapshot);
    }
    while (this.#lastApplied < index) {
      const { command } = peer.log.at(++this.#lastApplied);
      if (command !== null) peer.apply(this.#lastApplied, command);
    }
  }
}

// By default a role refuses requests and ignores the rest. That is also how a message of an older term is handled.
class Role {
  #context;

  constructor(context) {
    this.#context = context;
  }

  get peer() { return this.#context.peer; }
  get log() { return this.#context.peer.log; }
  get timer() { return this.#context.timer; }
  get committer() { return this.#context.committer; }

  become(NextRole) {
    return this.#context.become(NextRole);
  }

  isMajority(count) {
    return 2 * count > this.peer.others.length + 1;
  }

  tell(to, type, fields) {
    this.peer.send(to, { type, term: this.peer.currentTerm, ...fields });
  }

  enter() {}
  propose() {}
  onRequestVoteReply() {}
  onAppendEntriesReply() {}
  onInstallSnapshotReply() {}

  tick() {
    if (this.timer.tickAndCheck()) this.become(Candidate);
  }

  onRequestVote(m) {
    this.tell(m.from, "RequestVoteReply", { voteGranted: false });
  }

  onAppendEntries(m) {
    this.tell(m.from, "AppendEntriesReply", { success: false });
  }

  onInstallSnapshot(m) {
    this.tell(m.from, "InstallSnapshotReply", { installedIndex: 0 });
  }
}

class Follower extends Role {
  enter() {
    this.peer.role = "follower";
  }

  onRequestVote(m) {
    if (!this.#mayVoteFor(m)) {
      super.onRequestVote(m);
      return;
    }
    this.peer.votedFor = m.from;
    this.peer.save();
    this.timer.reset();
    this.tell(m.from, "RequestVoteReply", { voteGranted: true });
  }

  onAppendEntries(m) {
    this.timer.reset();
    if (!this.#contains(m.prevLogIndex, m.prevLogTerm)) {
      this.tell(m.from, "AppendEntriesReply", { success: false, missingIndex: m.prevLogIndex });
      return;
    }
    this.#store(m.prevLogIndex, m.entries);
    const matchIndex = m.prevLogIndex + m.entries.length;
    this.committer.commit(Math.min(m.leaderCommit, matchIndex));
    this.tell(m.from, "AppendEntriesReply", { success: true, matchIndex });
  }

  onInstallSnapshot({ from, lastIncludedIndex: index, lastIncludedTerm: term, data }) {
    this.timer.reset();
    if (index > this.peer.commitIndex) {
      const keepsTail = this.#contains(index, term);
      this.log.compact(index, term, data);
      if (!keepsTail) this.log.cutAfter(index);
      this.peer.save();
      this.committer.commit(index);
    }
    this.tell(from, "InstallSnapshotReply", { installedIndex: index });
  }

  #mayVoteFor({ from, lastLogIndex, lastLogTerm }) {
    if (this.peer.votedFor !== null && this.peer.votedFor !== from) return false;
    return lastLogTerm === this.log.lastTerm ? lastLogIndex >= this.log.lastIndex : lastLogTerm > this.log.lastTerm;
  }

  // The snapshot is committed, so it contains whatever a current leader has there.
  #contains(index, term) {
    return index < this.log.base || (index <= this.log.lastIndex && this.log.termAt(index) === term);
  }

  #store(prevLogIndex, entries) {
    const firstNew = entries.findIndex((entry, i) => !this.#contains(prevLogIndex + 1 + i, entry.term));
    if (firstNew < 0) return;
    this.log.cutAfter(prevLogIndex + firstNew);
    for (const entry of entries.slice(firstNew)) this.log.append(entry);
    this.peer.save();
  }
}

class Candidate extends Role {
  #voters = new Set();

  enter() {
    const peer = this.peer;
    peer.currentTerm++;
    peer.role = "candidate";
    peer.votedFor = peer.id;
    peer.save();
    this.#voters.add(peer.id);
    this.timer.reset();
    for (const to of peer.others) {
      this.tell(to, "RequestVote", { lastLogIndex: this.log.lastIndex, lastLogTerm: this.log.lastTerm });
    }
  }

  onRequestVoteReply(m) {
    if (m.voteGranted) this.#voters.add(m.from);
    if (this.isMajority(this.#voters.size)) this.become(Leader);
  }

  onAppendEntries(m) {
    this.become(Follower).onAppendEntries(m);
  }

  onInstallSnapshot(m) {
    this.become(Follower).onInstallSnapshot(m);
  }
}

class Leader extends Role {
  static #HEARTBEAT_TICKS = 2;
  #followers = new Map();
  #idleTicks = 0;

  enter() {
    this.peer.role = "leader";
    this.timer.reset(); // It rests now, and the next role finds it fresh.
    for (const id of this.peer.others) this.#followers.set(id, { next: this.log.lastIndex + 1, match: 0, stride: 1 });
    this.propose(null);
  }

  tick() {
    if (++this.#idleTicks >= Leader.#HEARTBEAT_TICKS) this.#updateAll();
  }

  propose(command) {
    this.log.append({ term: this.peer.currentTerm, command });
    this.peer.save();
    this.#updateAll();
  }

  onAppendEntriesReply(m) {
    if (m.success) {
      this.#confirm(m.from, m.matchIndex);
      return;
    }
    const follower = this.#followers.get(m.from);
    if (m.missingIndex !== follower.next - 1 || m.missingIndex <= follower.match) return; // Outdated.
    // A stride stops at the snapshot, which is sent only if the follower lacks even its last entry.
    const floor = Math.max(follower.match + 1, Math.min(this.log.base + 1, m.missingIndex));
    follower.next = Math.max(floor, follower.next - follower.stride);
    follower.stride *= 2;
    this.#update(m.from);
  }

  onInstallSnapshotReply(m) {
    this.#confirm(m.from, m.installedIndex);
  }

  #confirm(id, index) {
    const follower = this.#followers.get(id);
    if (index <= follower.match) return;
    Object.assign(follower, { match: index, next: index + 1, stride: 1 });
    const committable = this.#findCommittable();
    if (committable === null) return;
    this.committer.commit(committable);
    this.#updateAll();
  }

  #findCommittable() {
    const matches = Array.from(this.#followers.values(), ({ match }) => match).sort((a, b) => b - a);
    // The follower at `rank` shares its entries with those before it and with the leader.
    const index = matches.find((_, rank) => this.isMajority(rank + 2));
    return index > this.peer.commitIndex && this.log.termAt(index) === this.peer.currentTerm ? index : null;
  }

  #updateAll() {
    this.#idleTicks = 0;
    for (const id of this.#followers.keys()) this.#update(id);
  }

  #update(id) {
    const prevLogIndex = this.#followers.get(id).next - 1;
    if (prevLogIndex < this.log.base) {
      const { base, baseTerm, snapshot } = this.log;
      this.tell(id, "InstallSnapshot", { lastIncludedIndex: base, lastIncludedTerm: baseTerm, data: snapshot });
    } else {
      this.tell(id, "AppendEntries", {
        prevLogIndex,
        prevLogTerm: this.log.termAt(prevLogIndex),
        entries: this.log.after(prevLogIndex),
        leaderCommit: this.peer.commitIndex,
      });
    }
  }
}

class Peer extends Raft {
  #context;
  #state;
  #refuser;

  constructor() {
    super();
    // The timer outlives the roles, so that a refused candidate's newer term does not reset it.
    this.#context = {
      peer: this,
      timer: new ElectionTimer(),
      committer: new Committer(this),
      become: (NextRole) => this.#become(NextRole),
    };
    this.#refuser = new Role(this.#context);
    this.#become(Follower);
    this.#context.committer.commit(this.log.base);
  }

  #become(NextRole) {
    this.#state = new NextRole(this.#context);
    this.#state.enter();
    return this.#state;
  }

  onTick() {
    this.#state.tick();
  }

  onMessage(m) {
    if (m.term > this.currentTerm) {
      this.#become(Follower);
      this.currentTerm = m.term;
      this.votedFor = null;
      this.save();
    }
    const receiver = m.term === this.currentTerm ? this.#state : this.#refuser;
    receiver[`on${m.type}`](m);
  }

  onPropose(command) {
    this.#state.propose(command);
  }

  onCompact(index, data) {
    if (index <= this.log.base) return;
    this.log.compact(index, this.log.termAt(index), data);
    this.save();
  }
}
