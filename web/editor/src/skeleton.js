// Every peer runs this class. `Raft` gives it the paper's state:
//   this.currentTerm, this.votedFor, this.log, this.commitIndex
//   this.role    "follower", "candidate" or "leader"
//   this.id, this.others    its own id, and those of the others
// Add fields and methods of your own as you like.
class Peer extends Raft {
  // Runs at the start, and again after each crash.
  constructor() {
    super();
    this.resetTimer();
  }

  resetTimer() {
    this.timer = 6 + Math.floor(Math.random() * 7); // in ticks
  }

  // Runs every 50 ms.
  onTick() {
    // Stage 1: count down. At 0, begin a new term and ask for votes:
    //   this.send(to, { type: "RequestVote", term: ... })
    // Stage 2: a leader sends AppendEntries every second tick.
  }

  /** @param {object} m A message from the peer `m.from`. */
  onMessage(m) {
    // Stage 1: answer RequestVote, and count the votes:
    //   { type: "RequestVoteReply", term: ..., voteGranted: ... }
    // Stage 3: a newer term makes you a follower, and a message
    // of an older term counts for nothing.
  }

  /** @param {string} command From a client. */
  onPropose(command) {
    // Stage 4: a leader appends the command, and replicates it.
  }

  /** @type {(index: number, data: string) => void} */
  onCompact(index, data) {
    // Stage 8: `data` replaces the log up to `index`.
  }
}
