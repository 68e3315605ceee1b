//! Mistakes that are planted in the reference solution fail at the stage that teaches them. The
//! nightly tests also show that they pass all earlier stages.

use super::*;

/// A name, a check that finds it, its outcome, and a text of the solution with its
/// replacement.
type Planted = (&'static str, &'static str, &'static str, [&'static str; 2]);

#[rustfmt::skip]
const PLANTED: &[Planted] = &[
    ("votes twice", "lost-votes", "TwoVotes", ["isFree && (", "("]),
    ("a candidate does not vote for itself", "lost-votes", "NoOwnVote", ["this.votedFor = this.id;", "this.votedFor = null;"]),
    ("a candidate does not try again", "lost-votes", "NoLeader", ["if (this.role !== \"leader\") this.campaign();", "if (this.role === \"candidate\") return;\nif (this.role === \"follower\") this.campaign();"]),
    ("two votes are a majority", "split-network", "TooFewVotes", ["count > (this.others.length + 1) / 2", "count >= this.others.length / 2"]),
    ("counts a vote twice", "doubled-vote", "TooFewVotes", ["this.votes.add(m.from);", "this.votes.add(this.votes.size + 10);"]),
    ("keeps the votes of earlier campaigns", "changing-voters", "TooFewVotes", ["this.votes = new Set([this.id]);", "this.votes ??= new Set([this.id]);"]),
    ("all timeouts are equal", "first-election", "TimeoutNotRandom", ["6 + Math.floor(Math.random() * 7)", "6"]),
    ("heartbeats are too rare", "quiet", "EndlessElections", ["this.timer = 2;", "this.timer = 20;"]),
    ("a heartbeat restarts no timer", "quiet", "EndlessElections", ["this.resetTimer(); // for the leader", ""]),
    ("a heartbeat clears the vote", "late-candidate", "VoteCleared", ["// of this leader", "this.votedFor = null;"]),
    ("counts an old vote", "late-vote", "TooFewVotes", ["!isOld || STAGE < 3", "!isOld || m.type === \"RequestVoteReply\""]),
    ("a reply deposes no leader", "deposed-leader", "TermOfReplyIgnored", ["(isRequest || STAGE >= 3)", "isRequest"]),
    ("an old heartbeat gets no reply", "deposed-leader", "OldRequestUnanswered", ["else if (isRequest) this.tell", "else if (false) this.tell"]),
    ("an old heartbeat restarts the timer", "deaf-leader", "TimerHeldBack", ["const isOld =", "if (m.type === \"AppendEntries\" && this.role !== \"leader\") this.resetTimer();\nconst isOld ="]),
    ("applies an entry twice", "first-commands", "AppliesOutOfOrder", ["if (index > this.commitIndex) this.commitIndex = index;", "if (index > this.commitIndex) [this.commitIndex, this.lastApplied] = [index, this.log.base];"]),
    ("followers do not learn of commits", "first-commands", "NoAgreement", ["leaderCommit: this.commitIndex", "leaderCommit: 0"]),
    ("one copy more than its own is enough", "no-majority", "CommitWithoutMajority", ["this.isMajority(copies)", "copies > 1"]),
    ("a late append cuts the log", "late-append", "CommittedEntryCut", ["let index = m.prevLogIndex;", "let index = m.prevLogIndex;\nif (index >= log.base) log.cutAfter(index);"]),
    ("a reply confirms the whole log", "first-commands", "CommitWithoutMajority", ["Math.max(this.matchIndex[m.from], m.matchIndex)", "this.log.lastIndex"]),
    ("does not go back after a refusal", "follower-behind", "NoAgreement", ["this.nextIndex[m.from] - 1);", "this.nextIndex[m.from]);"]),
    ("the longer log wins", "stale-candidate", "VoteForOlderLog", ["m.lastLogTerm > lastTerm || (m.lastLogTerm === lastTerm && m.lastLogIndex >= lastIndex)", "m.lastLogIndex >= lastIndex"]),
    ("the previous term is not compared", "unmatched-append", "MismatchAccepted", ["hasPrevious && log.termAt(m.prevLogIndex) === m.prevLogTerm", "hasPrevious"]),
    ("a follower confirms its whole log", "longer-follower", "match_too_far", ["success: true, matchIndex: index });\n  }\n\n  onAppendEntriesReply", "success: true, matchIndex: log.lastIndex });\n  }\n\n  onAppendEntriesReply"]),
    ("commits an entry of an old term", "old-entries", "OldTermCommitted", ["(isOwn || STAGE < 6)", "true"]),
    ("counts an old reply", "answer-of-old-term", "CommitWithoutMajority", ["!isOld || STAGE < 3", "!isOld || m.type === \"AppendEntriesReply\""]),
    ("campaign not saved", "crash-after-request", "TermLost", ["this.persist(); // the campaign", ""]),
    ("vote not saved", "crash-after-vote", "VoteLost", ["this.persist(); // the vote", ""]),
    ("answers before saving", "crash-after-append", "EntriesLost", ["if (m.entries.length > 0) this.persist();", "this.tell(m.from, \"AppendEntriesReply\", { success: true, matchIndex: index });\nthis.persist();"]),
    ("the leader's entry is not saved", "leader-restarts", "own_copy", ["this.persist(); // the command", ""]),
    ("snapshot not applied at the start", "snapshot-restart", "SnapshotNotSaved", ["if (STAGE >= 8 && this.log.base > 0) this.startFromSnapshot();", "this.commitIndex = this.lastApplied = this.log.base;"]),
    ("snapshot not saved", "install-restart", "EntriesLost", ["this.persist(); // the leader's snapshot", ""]),
    ("installs an old snapshot", "late-snapshot", "SnapshotGoesBack", ["if (index > this.commitIndex) {", "if (index > this.log.base) {"]),
    ("keeps entries that contradict a snapshot", "snapshot-over-tail", "TailKept", ["if (index <= this.log.lastIndex && this.log.termAt(index) !== term) this.log.cutAfter(index - 1);", ""]),

    // One for each other sentence of the tasks, and each other rule of figures 2 and 13.
    ("half is a majority", "even-split", "TooFewVotes", ["count > (this.others.length + 1) / 2", "count >= (this.others.length + 1) / 2"]),
    ("counts a refusal", "lost-votes", "TooFewVotes", [" || !m.voteGranted", ""]),
    ("a campaign restarts no timer", "many-campaigns", "CampaignTooSoon", ["this.resetTimer();\n    this.persist(); // the campaign", "this.persist();"]),
    ("draws its timeout once", "many-campaigns", "TimeoutNotRandom", ["this.timer = 6 + Math.floor(Math.random() * 7);", "this.timer = this.timeout ??= 6 + this.id + Math.floor(Math.random() * 7);"]),
    ("votes in an older term", "overtaken-request", "OldTermAccepted", ["if (isOld && m.type === \"RequestVote\") this.tell(m.from, \"RequestVoteReply\", { voteGranted: false });", "if (m.type === \"RequestVote\") this.onRequestVote(m);"]),
    ("a granted vote restarts no timer", "many-campaigns", "TimerNotReset", ["this.resetTimer();\n      this.persist(); // the vote", "this.persist();"]),
    ("a refused vote restarts the timer", "refused-votes", "TimerHeldBack", ["const isFree =", "this.resetTimer();\nconst isFree ="]),
    ("a newer term keeps the vote", "lost-votes", "VoteRefused", ["      this.votedFor = null;\n", ""]),
    ("a newer term keeps the role", "lost-votes", "RoleKept", ["      this.role = \"follower\";\n      this.votedFor", "      this.votedFor"]),
    ("no heartbeat at the win", "quiet", "FirstHeartbeatLate", ["    if (STAGE >= 2) this.replicate();\n  }\n\n  onPropose", "  }\n\n  onPropose"]),
    ("a candidate stays one", "beaten-candidate", "CandidateStays", ["this.role = \"follower\"; // of this leader", ""]),
    ("a heartbeat gets no reply", "quiet", "RequestUnanswered", ["if (STAGE < 4) return", "if (m.entries.length === 0) return this.commitTo(Math.min(m.leaderCommit, m.prevLogIndex, log.lastIndex));\nif (STAGE < 4) return"]),
    ("a heartbeat is refused", "quiet", "AppendRefused", ["if (!fits)", "if (!fits || m.entries.length === 0)"]),
    ("a refused candidate keeps its term", "candidate-behind", "TermOfReplyIgnored", ["(isRequest || STAGE >= 3)", "m.type !== \"RequestVoteReply\""]),
    ("an old heartbeat deposes", "deposed-leader", "OldTermAccepted", ["const isOld =", "if (m.type === \"AppendEntries\") this.role = \"follower\";\nconst isOld ="]),
    ("a refusal has the old term", "deposed-leader", "ReplyHidesTerm", ["this.tell(m.from, \"AppendEntriesReply\", { success: false });\n  }", "this.tell(m.from, \"AppendEntriesReply\", { success: false, term: m.term });\n  }"]),
    ("a follower takes commands", "command-at-follower", "SenderDoesNotLead", ["STAGE < 4 || this.role !== \"leader\") return;\n    this.log", "STAGE < 4) return;\n    this.log"]),
    ("sorts indexes as texts", "unequal-logs", "CommitWithoutMajority", ["this.isMajority(copies)", "index <= [this.log.lastIndex, ...Object.values(this.matchIndex)].sort()[(this.others.length >> 1)]"]),
    ("half of the copies are enough", "half-down", "CommitWithoutMajority", ["this.isMajority(copies)", "copies * 2 > this.others.length"]),
    ("keeps a conflicting entry", "conflicting-entry", "LogsDiffer", ["if (index <= log.lastIndex && log.termAt(index) !== entry.term) log.cutAfter(index - 1);", ""]),
    ("a refused append restarts no timer", "unmatched-append", "LeaderNotHeard", ["this.resetTimer(); // for the leader", "if (m.prevLogIndex < log.base || m.prevLogIndex <= log.lastIndex && log.termAt(m.prevLogIndex) === m.prevLogTerm) this.resetTimer();"]),
    ("a follower commits its whole log", "late-answer", "CommitBeyondRequest", ["Math.min(m.leaderCommit, index)", "index"]),
    ("skips the first entry", "first-commands", "AppliesOutOfOrder", ["this.lastApplied = 0;", "this.lastApplied = +(this.id === 2);"]),
    ("the length of logs does not count", "shorter-candidate", "VoteForOlderLog", [" && m.lastLogIndex >= lastIndex", ""]),
    ("a shorter log never wins", "newer-candidate", "VoteRefused", ["m.lastLogTerm > lastTerm || (m.lastLogTerm === lastTerm && m.lastLogIndex >= lastIndex)", "m.lastLogTerm >= lastTerm && m.lastLogIndex >= lastIndex"]),
    ("tells its commit index for its last", "follower-behind", "WrongLastLogIndex", ["lastLogIndex: this.log.lastIndex", "lastLogIndex: this.log.lastIndex + 1"]),
    ("keeps matchIndex from an earlier term", "match-of-old-term", "CommitWithoutMajority", ["this.matchIndex = Object.fromEntries", "this.matchIndex ??= Object.fromEntries"]),
    ("a leader's term is not saved", "old-vote-request", "TermLost", ["this.persist(); // the term", ""]),
    ("a replaced entry is not saved", "crash-after-repair", "EntriesLost", ["if (m.entries.length > 0) this.persist();", "if (log.lastIndex > (this.longest ?? log.lastIndex - m.entries.length * (this.id > 0) * (log.lastIndex < 2))) this.persist();\nthis.longest = log.lastIndex;"]),
    ("obeys an old snapshot", "snapshot-of-old-term", "OldTermAccepted", ["!isOld || STAGE < 3", "!isOld || m.type === \"InstallSnapshot\""]),
    ("a snapshot restarts no timer", "repeated-snapshot", "LeaderNotHeard", ["this.resetTimer();\n    if (index > this.commitIndex) {", "if (index > this.commitIndex) {"]),
    ("drops entries that follow a snapshot", "snapshot-before-tail", "MatchingEntriesDropped", ["index <= this.log.lastIndex && this.log.termAt(index) !== term", "index <= this.log.lastIndex"]),
    ("a follower does not refuse", "first-requests", "ClientWaits", ["this.refuse(request);", "return;"]),
    ("a write gets no reply", "first-requests", "ClientWaits", ["this.answer(command);", "if (op === \"get\") this.answer(command);"]),
    ("an append replaces", "first-requests", "WriteMissed", ["(this.data[key] ?? \"\") + value", "value"]),
    ("replies before the commit", "other-entry", "WriteLost", ["else this.raft.onPropose(request);", "else this.raft.onPropose(request), this.answer(request);"]),
    ("reads at once", "deposed-read", "WriteMissed", ["this.raft.confirmRead(() => this.answer(request))", "this.answer(request)"]),
    ("applies a retry again", "lost-answer", "WriteTwice", ["STAGE < 10 || ", "true || "]),
    ("a retry gets no reply", "lost-answer", "ClientWaits", ["    }\n    this.answer(command);", "      this.answer(command);\n    }"]),
    ("the snapshot lacks the clients", "retry-after-snapshot", "WriteTwice", ["this.lastSeq = lastSeq;", ""]),
    ("the snapshot lacks the data", "retry-after-install", "WriteMissed", ["this.data = data;", ""]),
    ("reads through the log", "only-reads", "read_in_log", ["STAGE >= 11 && request.op", "false && request.op"]),
    ("one reply confirms a read", "minority-read", "unconfirmed_read", ["this.isMajority(this.reads[0].peers.size)", "this.reads[0].peers.size > 1"]),
    ("old replies confirm a read", "read-after-old-replies", "unconfirmed_read", ["if (read.round <= m.round) ", ""]),
    ("a new leader reads before its first commit", "read-before-commit", "WriteMissed", ["if (this.log.termAt(this.commitIndex) !== this.currentTerm) return;", ""]),
    ("a new leader appends nothing", "new-leader-read", "ClientWaits", ["if (this.log.lastTerm !== this.currentTerm) this.onPropose(null);", ""]),

    // Mistakes of design that no change of one operator makes.
    ("refuses its own candidate the second time", "refused-votes", "VoteRefused", [" || this.votedFor === m.from", ""]),
    ("a refused candidate gets the vote in secret", "refused-votes", "TwoVotes", ["if (voteGranted) {", "if (true) {"]),
    ("a candidate stays one after a snapshot", "snapshot-for-candidate", "CandidateStays", ["this.role = \"follower\";\n    this.resetTimer();", "this.resetTimer();"]),
    ("its snapshot gets the present term", "snapshot-under-tail", "snapshot_term", ["index, this.log.termAt(index), data", "index, this.currentTerm, data"]),
    ("confirms its whole log below its snapshot", "append-under-tail", "match_too_far", ["const hasPrevious =", "if (m.prevLogIndex < log.base) return this.tell(m.from, \"AppendEntriesReply\", { success: true, matchIndex: log.lastIndex });\nconst hasPrevious ="]),
    ("confirms its whole log for an old snapshot", "snapshot-under-tail", "match_too_far", ["this.tell(from, \"AppendEntriesReply\", { success: true, matchIndex: index", "this.tell(from, \"AppendEntriesReply\", { success: true, matchIndex: this.log.lastIndex"]),
    ("keeps its own table of clients", "retry-after-cut", "WriteTwice", ["this.lastSeq = lastSeq;", "this.lastSeq = { ...lastSeq, ...this.lastSeq };"]),
    ("trusts a lease", "only-reads", "unconfirmed_read", ["this.round += 1;", "if (Date.now() < this.lease) return answer();\nthis.lease = Date.now() + 200;\nthis.round += 1;"]),
    ("half of the peers confirm a read", "doubled-confirmation", "unconfirmed_read", ["this.isMajority(this.reads[0].peers.size)", "this.reads[0].peers.size * 2 > this.others.length"]),
    ("counts a confirmation twice", "doubled-confirmation", "unconfirmed_read", ["read.peers.add(m.from)", "read.peers.add({})"]),
    ("echoes the highest round of any leader", "read-after-restart", "unconfirmed_read", ["{ round: m.round }", "{ round: (this.seen = Math.max(this.seen ?? 0, m.round)) }"]),
    ("rows of clients expire", "late-retry", "WriteTwice", ["  answer(request) {", "  onTick() { if (Date.now() % 10000 < 50) this.lastSeq = {}; }\n  answer(request) {"]),
    ("a commit of an earlier leadership allows reads", "read-before-commit", "WriteMissed", ["if (this.log.termAt(this.commitIndex) !== this.currentTerm) return;", "if (!(this.isReady ||= this.log.termAt(this.commitIndex) === this.currentTerm)) return;"]),
];

/// These are in code that their stage adds. Once that code runs, they break an earlier task, too: a
/// peer votes twice, or a read is stale or gets no answer.
const ALSO_EARLIER: [&str; 5] = [
    "a heartbeat clears the vote",
    "a new leader reads before its first commit",
    "a new leader appends nothing",
    "trusts a lease",
    "a commit of an earlier leadership allows reads",
];

#[test]
#[ignore = "slow: cargo xtask test slow"]
fn each_planted_mistake_fails_at_the_stage_that_teaches_it() {
    let mut wrong = Vec::new();
    for (name, failing, word, [old, new]) in PLANTED.iter().copied() {
        let (code, stage) =
            (replaced(REFERENCE, old, new), StageCheck::named(failing).unwrap().stage);
        let found = record(&code, failing).word();
        if found != word {
            wrong.push(format!("{name}: {found}"));
        }
        if more_seeds().is_some() && !ALSO_EARLIER.contains(&name) {
            wrong.extend(
                not_passed(&check_stages(&code, 1..=stage - 1))
                    .iter()
                    .map(|it| format!("{name}: {it}")),
            );
        }
    }
    assert!(wrong.is_empty(), "{wrong:#?}");
}

/// Mistakes that take several edits: a check, its outcome, and the texts with their replacements.
#[rustfmt::skip]
const DESIGNS: [(&str, &str, &[[&str; 2]]); 3] = [
    ("early-append", "EntriesNotStored", &[
        ["if (!fits) return", "if (!hasPrevious && m.entries.length > 0 && this.early === undefined) this.early = m;\nif (!fits) return"],
        ["if (m.entries.length > 0) this.persist();", "if (this.early?.prevLogIndex < log.lastIndex) log.cutAfter(this.early.prevLogIndex), log.append(...this.early.entries), (this.early = null);\nif (m.entries.length > 0) this.persist();"],
    ]),
    ("equal-requests", "WriteMissed", &[
        ["STAGE >= 11 && request.op", "false && request.op"],
        ["else this.raft.onPropose(request);", "else this.raft.onPropose(request), ((this.waiting ??= {})[this.raft.log.lastIndex] = request);"],
        ["this.answer(command);", "const waiting = this.waiting?.[index];\nif (waiting?.op === op && waiting.key === key && waiting.value === value) this.answer(waiting);"],
    ]),
    ("read-after-refusal", "WriteMissed", &[
        ["if (this.log.termAt(this.commitIndex) !== this.currentTerm) return;", ""],
        ["for (const to of this.others) this.tell(to, \"Confirm\", { round: this.round });", "this.replicate();"],
        ["leaderCommit: this.commitIndex }", "leaderCommit: this.commitIndex, round: this.round }"],
        ["if (!fits) return this.tell(m.from, \"AppendEntriesReply\", { success: false }", "this.tell(m.from, \"ConfirmReply\", { round: m.round });\nif (!fits) return this.tell(m.from, \"AppendEntriesReply\", { success: false }"],
    ]),
];

#[test]
fn each_unsafe_design_fails_the_check_that_is_made_for_it() {
    let outcomes = DESIGNS.map(|(check, _, edits)| {
        let code = edits
            .iter()
            .fold(REFERENCE.into(), |code: String, [old, new]| replaced(&code, old, new));
        record(&code, check).word()
    });
    assert_eq!(outcomes, DESIGNS.map(|(_, word, _)| word));
}

#[test]
fn a_message_that_a_helper_sends_has_the_line_of_the_caller() {
    let recording =
        record(&replaced(REFERENCE, "isFree && (", "("), "two-candidates").recording.unwrap();
    let [_, second] = recording.quotes_of(&recording.findings()[0]).map(Option::unwrap);
    assert_eq!(second.text(), Some("this.tell(m.from, \"RequestVoteReply\", { voteGranted });"));
}

#[test]
fn a_failure_has_the_lines_that_did_its_two_facts() {
    let recording = record(&solution_of(5), "old-entries").recording.unwrap();
    let quotes = recording.quotes_of(&recording.findings()[0]).map(Option::unwrap);
    assert_eq!(quotes[0].text(), Some("this.role = \"leader\";"));
    assert_eq!(quotes[1].text(), Some("if (index > this.commitIndex) this.commitIndex = index;"));
    assert_eq!(quotes[1].functions[..2], ["commitTo", "advanceCommit"]);
}
