//! Finds the lessons that explain the usual causes of a failed lab test.

use raft_recording::Symptom;
use raft_recording::go_test::{Complaint, TestLine, complaints_in};

use super::Lesson;

/// Parts of the names of TinyKV's unit tests, in lower case, each with the lessons on the usual
/// causes of its failure.
const UNIT_TESTS: [(&str, &[&str]); 5] = [
    ("onlycommitslogfromcurrentterm", &["commit-rule-broken"]),
    ("followerappendentries", &["shrinking-log"]),
    ("followercheckm", &["heartbeat-check"]),
    ("testvoter2", &["newer-log"]),
    ("leadersyncfollowerlog", &["log-repair"]),
];

fn ids_for_complaint(complaint: Complaint) -> &'static [&'static str] {
    use Complaint::*;
    match complaint {
        AppliesDiffer => {
            &["commit-rule-broken", "shrinking-log", "heartbeat-check", "match-index", "lost-vote"]
        }
        TwoLeaders => &["late-vote", "lost-vote"],
        NoLeader => &["timer-restart", "split-vote"],
        UnexpectedLeader => &["late-vote", "partition"],
        NoAgreement => &["log-repair", "timer-restart", "split-vote"],
        FirstIndex => &["first-entry"],
        CommitWithoutMajority => &["match-index", "partition"],
        ApplyOutOfOrder | WrongSnapshot | LogTooLarge => &["snapshot"],
        NotLinearizable => &["stale-read", "lost-answer", "same-index"],
        DuplicateWrite => &["lost-answer"],
        WrongValue => &[],
    }
}

/// The lessons on the mistakes that cause `symptom`. They are more specific than the lessons from
/// [`lessons_for_output`].
pub fn lessons_for_symptom(symptom: Symptom) -> Vec<&'static Lesson> {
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
        LogsDiffer | TermsOutOfOrder | IndexesOutOfOrder | NoAgreement => &["log-repair"],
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
        WrongMessage(_) => return lessons_for_symptom(symptom.as_violation()),
    };
    ids.iter().filter_map(|id| Lesson::by_id(id)).collect()
}

/// The lessons for the output of a test. Empty if it has no known message.
pub fn lessons_for_output(output: &str) -> Vec<&'static Lesson> {
    // Skip the lines in which `go test -v` names tests that start or pass. Their names must not
    // match `UNIT_TESTS`.
    let lines = output.lines().filter(|line| {
        !matches!(TestLine::of(line), TestLine::Run | TestLine::Progress | TestLine::Passed)
    });
    let output = lines.collect::<Vec<_>>().join("\n").to_ascii_lowercase();
    let mut lessons = Vec::new();
    // The name of a unit test says more than a general message, so it comes first.
    let named = UNIT_TESTS.iter().filter(|(name, _)| output.contains(name)).map(|(_, ids)| *ids);
    for ids in named.chain(complaints_in(&output).map(ids_for_complaint)) {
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
        let messages = [
            "apply error",
            "(>1) leaders",
            "expected one leader",
            "expected no leader",
            "failed to reach agreement",
            "got index 2 but expected 1",
            "committed but no majority",
            "log size too large",
            "not linearizable",
            "duplicate element",
        ];
        let messages =
            messages.map(|it| (it, ids_for_complaint(complaints_in(it).next().unwrap())));
        for (words, lessons) in UNIT_TESTS.into_iter().chain(messages) {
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
