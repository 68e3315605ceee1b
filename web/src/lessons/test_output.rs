//! Finds the lessons that explain the usual causes of a failed lab test.

use raft_sim::recording::Symptom;

use super::Lesson;

/// Phrases from the test output of 6.5840 and TinyKV, in lower case, each with the lessons on its
/// usual causes. Names of unit tests come first, because they are more specific than general
/// messages.
const CAUSES: [(&str, &[&str]); 18] = [
    ("onlycommitslogfromcurrentterm", &["commit-rule-broken"]),
    ("followerappendentries", &["shrinking-log"]),
    ("followercheckm", &["heartbeat-check"]),
    ("testvoter2", &["newer-log"]),
    ("leadersyncfollowerlog", &["log-repair"]),
    ("apply error", DISAGREEMENT),
    ("committed values do not match", DISAGREEMENT),
    ("(>1) leaders", &["late-vote", "lost-vote"]),
    ("expected one leader", &["timer-restart", "split-vote"]),
    ("expected no leader", &["late-vote", "partition"]),
    ("failed to reach agreement", &["log-repair", "timer-restart", "split-vote"]),
    ("got index 2 but expected 1", &["first-entry"]),
    ("committed but no majority", &["match-index", "partition"]),
    ("apply out of order", &["snapshot"]),
    ("log size too large", &["snapshot"]),
    ("logs were not trimmed", &["snapshot"]),
    ("not linearizable", &["stale-read", "lost-answer", "same-index"]),
    ("duplicate element", &["lost-answer"]),
];

/// The mistakes that let two peers apply different commands.
const DISAGREEMENT: &[&str] =
    &["commit-rule-broken", "shrinking-log", "heartbeat-check", "match-index", "lost-vote"];

/// The lessons on the mistakes that cause `symptom`. They are more specific than the lessons from
/// [`lessons_for_output`].
pub(crate) fn lessons_for_symptom(symptom: Symptom) -> Vec<&'static Lesson> {
    use Symptom::*;
    let ids: &[&str] = match symptom {
        TwoLeaders => &["late-vote"],
        TwoVotes | OwnVoteGivenAway | VoteLost | TermLost => &["lost-vote"],
        EntriesLost => &["power-cut"],
        CommittedEntryCut => &["shrinking-log"],
        LeaderLacksEntry => &["newer-log"],
        OldTermCommitted => &["commit-rule-broken"],
        CommitWithoutMajority => &["match-index", "shrinking-log"],
        FollowerCommitsAlone | CommitsDiffer => &["heartbeat-check"],
        LogsDiffer | TermsOutOfOrder | NoAgreement => &["log-repair"],
        NoLeader => &["timer-restart", "split-vote"],
        EndlessElections => &["timer-restart"],
        TailKept
        | SnapshotGoesBack
        | AppliesBehindSnapshot
        | SnapshotNotApplied
        | SnapshotNotSaved
        | SnapshotErased
        | WrongSnapshotSent
        | WrongSnapshotApplied => &["snapshot"],
        WriteTwice | RefusedPutTakesEffect => &["lost-answer"],
        WriteMissed => &["stale-read"],
        WriteLost | ValueNeverWritten | AnswersContradict | RequestFails | ClientWaits
        | TermFalls | CommitFalls | LeaderCutsLog | AppliesDiffer | AppliesOutOfOrder => &[],
    };
    ids.iter().filter_map(|id| Lesson::by_id(id)).collect()
}

/// The lessons for the output of a test. Empty if it has no known message.
pub(crate) fn lessons_for_output(output: &str) -> Vec<&'static Lesson> {
    // Skip the lines in which `go test -v` names tests that start or pass. Their names must not
    // match `CAUSES`.
    let lines = output.lines().filter(|line| !line.contains("--- PASS") && !line.contains("=== "));
    let output = lines.collect::<Vec<_>>().join("\n").to_ascii_lowercase();
    let mut lessons = Vec::new();
    for (_, ids) in CAUSES.iter().filter(|(words, _)| output.contains(words)) {
        for lesson in ids.iter().filter_map(|id| Lesson::by_id(id)) {
            if !lessons.contains(&lesson) {
                lessons.push(lesson);
            }
        }
    }
    lessons
}

#[cfg(test)]
mod tests {
    use super::*;

    fn ids(output: &str) -> Vec<&'static str> {
        lessons_for_output(output).iter().map(|lesson| lesson.id).collect()
    }

    #[test]
    fn every_message_leads_to_its_lessons() {
        for (words, lessons) in CAUSES {
            assert_eq!(ids(&words.to_uppercase()), lessons, "{words}");
        }
    }

    #[test]
    fn a_test_that_passed_leads_nowhere() {
        let name = "TestFollowerAppendEntries2AB";
        assert_eq!(ids(&format!("=== RUN {name}\n--- PASS: {name}")), [""; 0]);
        assert_eq!(ids(&format!("=== RUN {name}\n--- FAIL: {name}")), ["shrinking-log"]);
    }
}
