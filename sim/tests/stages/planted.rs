//! Mistakes that are planted in the reference solution fail at the stage that teaches them. The
//! nightly tests also show that they pass all earlier stages.

use raft_sim::internal::quotes_of;
use raft_sim::internal::stages::StageCheck;

use super::*;

/// A name, a check that finds it, its outcome, and a text of the solution with its
/// replacement.
type Planted = (&'static str, &'static str, &'static str, [&'static str; 2]);

#[rustfmt::skip]
const PLANTED: [Planted; 33] = [
    ("votes twice", "lost-votes", "TwoVotes", ["isFree && (", "("]),
    ("a candidate does not vote for itself", "lost-votes", "TwoVotes", ["this.votedFor = this.id;", "this.votedFor = null;"]),
    ("a candidate does not try again", "lost-votes", "NoLeader", ["if (this.role !== \"leader\") this.campaign();", "if (this.role === \"candidate\") return;\nif (this.role === \"follower\") this.campaign();"]),
    ("two votes are a majority", "split-network", "TwoLeaders", ["count > (this.others.length + 1) / 2", "count >= this.others.length / 2"]),
    ("counts a vote twice", "doubled-vote", "TwoLeaders", ["this.votes.add(m.from);", "this.votes.add(this.votes.size + 10);"]),
    ("keeps the votes of earlier campaigns", "changing-voters", "TwoLeaders", ["this.votes = new Set([this.id]);", "this.votes ??= new Set([this.id]);"]),
    ("all timeouts are equal", "first-election", "NoLeader", ["6 + Math.floor(Math.random() * 7)", "6"]),
    ("heartbeats are too rare", "quiet", "EndlessElections", ["this.timer = 2;", "this.timer = 20;"]),
    ("a heartbeat restarts no timer", "quiet", "EndlessElections", ["this.resetTimer(); // for the leader", ""]),
    ("a heartbeat clears the vote", "late-candidate", "TwoVotes", ["// of this leader", "this.votedFor = null;"]),
    ("counts an old vote", "late-vote", "TwoLeaders", ["!isOld || STAGE < 3", "!isOld || m.type === \"RequestVoteReply\""]),
    ("a reply deposes no leader", "deposed-leader", "not reached", ["(isRequest || STAGE >= 3)", "isRequest"]),
    ("an old heartbeat gets no reply", "deposed-leader", "not reached", ["else if (isRequest) this.tell", "else if (false) this.tell"]),
    ("each message restarts the timer", "deaf-leader", "NoLeader", ["const isOld =", "if (this.role !== \"leader\") this.resetTimer();\nconst isOld ="]),
    ("applies an entry twice", "first-commands", "AppliesOutOfOrder", ["if (index > this.commitIndex) this.commitIndex = index;", "if (index > this.commitIndex) [this.commitIndex, this.lastApplied] = [index, this.log.base];"]),
    ("followers do not learn of commits", "first-commands", "NoAgreement", ["leaderCommit: this.commitIndex", "leaderCommit: 0"]),
    ("one copy more than its own is enough", "no-majority", "CommitWithoutMajority", ["this.isMajority(copies)", "copies > 1"]),
    ("a late append cuts the log", "late-append", "CommittedEntryCut", ["let index = m.prevLogIndex;", "let index = m.prevLogIndex;\nif (index >= log.base) log.cutAfter(index);"]),
    ("a reply confirms the whole log", "first-commands", "CommitWithoutMajority", ["Math.max(this.matchIndex[m.from], m.matchIndex)", "this.log.lastIndex"]),
    ("does not go back after a refusal", "follower-behind", "NoAgreement", ["this.nextIndex[m.from] - 1);", "this.nextIndex[m.from]);"]),
    ("the longer log wins", "stale-candidate", "LeaderLacksEntry", ["m.lastLogTerm > lastTerm || (m.lastLogTerm === lastTerm && m.lastLogIndex >= lastIndex)", "m.lastLogIndex >= lastIndex"]),
    ("the previous term is not compared", "stale-candidate", "LogsDiffer", ["hasPrevious && log.termAt(m.prevLogIndex) === m.prevLogTerm", "hasPrevious"]),
    ("a follower confirms its whole log", "longer-follower", "match_too_far", ["success: true, matchIndex: index });\n  }\n\n  onAppendEntriesReply", "success: true, matchIndex: log.lastIndex });\n  }\n\n  onAppendEntriesReply"]),
    ("commits an entry of an old term", "old-entries", "OldTermCommitted", ["(isOwn || STAGE < 6)", "true"]),
    ("counts an old reply", "answer-of-old-term", "CommitWithoutMajority", ["!isOld || STAGE < 3", "!isOld || m.type === \"AppendEntriesReply\""]),
    ("campaign not saved", "crash-after-request", "TermLost", ["this.persist(); // the campaign", ""]),
    ("vote not saved", "crash-after-vote", "VoteLost", ["this.persist(); // the vote", ""]),
    ("answers before saving", "crash-after-append", "EntriesLost", ["if (m.entries.length > 0) this.persist();", "this.tell(m.from, \"AppendEntriesReply\", { success: true, matchIndex: index });\nthis.persist();"]),
    ("the leader's entry is not saved", "leader-restarts", "LeaderLacksEntry", ["this.persist(); // the command", ""]),
    ("snapshot not applied at the start", "snapshot-restart", "SnapshotNotSaved", ["if (STAGE >= 8 && this.log.base > 0) this.startFromSnapshot();", "this.commitIndex = this.lastApplied = this.log.base;"]),
    ("snapshot not saved", "install-restart", "EntriesLost", ["this.persist(); // the leader's snapshot", ""]),
    ("installs an old snapshot", "late-snapshot", "CommitFalls", ["if (index > this.commitIndex) {", "if (index > this.log.base) {"]),
    ("keeps entries that contradict a snapshot", "snapshot-over-tail", "TailKept", ["if (index <= this.log.lastIndex && this.log.termAt(index) !== term) this.log.cutAfter(index - 1);", ""]),
];

#[test]
fn each_planted_mistake_fails_at_the_stage_that_teaches_it() {
    let mut wrong = Vec::new();
    for (name, failing, word, [old, new]) in PLANTED {
        let (code, stage) =
            (replaced(REFERENCE, old, new), StageCheck::named(failing).unwrap().stage);
        let found = record(&code, failing).word();
        if found != word {
            wrong.push(format!("{name}: {found}"));
        }
        if more_seeds().is_some() && stage > 1 {
            wrong.extend(
                not_passed(&check(&code, stage - 1)).iter().map(|it| format!("{name}: {it}")),
            );
        }
    }
    assert!(wrong.is_empty(), "{wrong:#?}");
}

#[test]
fn a_message_that_a_helper_sends_has_the_line_of_the_caller() {
    let recording =
        record(&replaced(REFERENCE, "isFree && (", "("), "two-candidates").recording.unwrap();
    let [_, second] = quotes_of(&recording, &recording.findings()[0]).map(Option::unwrap);
    assert_eq!(second.text(), Some("this.tell(m.from, \"RequestVoteReply\", { voteGranted });"));
}

#[test]
fn a_failure_has_the_lines_that_did_its_two_facts() {
    let recording = record(&solution_of(5), "old-entries").recording.unwrap();
    let quotes = quotes_of(&recording, &recording.findings()[0]).map(Option::unwrap);
    assert_eq!(quotes[0].text(), Some("this.role = \"leader\";"));
    assert_eq!(quotes[1].text(), Some("if (index > this.commitIndex) this.commitIndex = index;"));
    assert_eq!(quotes[1].functions[..2], ["commitTo", "advanceCommit"]);
}
