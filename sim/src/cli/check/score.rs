//! The score of the course's tests. It is the tester's own: a violation that it misses costs nothing.

use std::collections::BTreeMap;

use raft_checker::verdict::TestResult;
use raft_labs::label_of;
use serde::Serialize;
use serde_json::{Value, json};

use crate::output::counted;
use crate::summary::{Outcome, is_of_course};

pub(super) struct Score(Vec<TestScore>);

#[derive(Serialize)]
struct TestScore {
    test: String,
    /// Without those that were set aside or cut short.
    runs: u64,
    failed: u64,
}

impl TestScore {
    fn has_passed(&self) -> bool {
        self.runs > 0 && self.failed == 0
    }
}

impl Score {
    /// Tests and runs come with their packages. A test that skips itself is left out.
    pub(super) fn new<'a>(
        tests: impl Iterator<Item = (&'a str, &'a str)>,
        runs: &[(&str, &Outcome)],
    ) -> Self {
        let score = |(package, test): (&str, &str)| {
            let own = runs.iter().filter(|(its, run)| *its == package && run.name == test);
            let count =
                |result| own.clone().filter(|(_, run)| run.result == Some(result)).count() as u64;
            let failed = count(TestResult::Failed);
            let passed = own.clone().filter(|(_, run)| run.observation.is_complete).count() as u64;
            let runs = failed + passed;
            (runs > 0 || count(TestResult::Skipped) == 0).then(|| TestScore {
                test: test.into(),
                runs,
                failed,
            })
        };
        Self(tests.filter(|(_, test)| is_of_course(test)).filter_map(score).collect())
    }

    /// Such as `3A 3/3   3B 9/10   TestRejoin3B failed 2 of 6 runs`.
    pub(super) fn text(&self) -> String {
        let mut parts = BTreeMap::<&str, (u64, u64)>::new();
        for test in &self.0 {
            let (passed, all) = parts.entry(label_of(&test.test).unwrap_or("other")).or_default();
            (*passed, *all) = (*passed + u64::from(test.has_passed()), *all + 1);
        }
        let mut texts = Vec::from_iter(
            parts.iter().map(|(part, (passed, all))| format!("{part} {passed}/{all}")),
        );
        let failed = self.0.iter().find(|it| it.failed > 0);
        texts.extend(
            failed.map(|it| {
                format!("{} failed {} of {}", it.test, it.failed, counted(it.runs, "run"))
            }),
        );
        let unfinished = self.0.iter().filter(|it| it.runs == 0).count();
        texts.extend((unfinished > 0).then(|| format!("{unfinished} without a result")));
        if texts.is_empty() { "not run".into() } else { texts.join("   ") }
    }

    /// The reason why no cause fails a test. None if a test has failed.
    pub(super) fn without_failure(&self) -> Option<&'static str> {
        match self.0.iter().all(|it| it.runs == 0) {
            true => Some("no course test ran"),
            false => self.0.iter().all(|it| it.failed == 0).then_some("no course test failed"),
        }
    }

    pub(super) fn json(&self) -> Value {
        let (passed, others): (Vec<_>, Vec<_>) = self.0.iter().partition(|it| it.has_passed());
        json!({ "passed": passed.len(), "tests": self.0.len(), "not_passed": others })
    }
}

#[cfg(test)]
mod tests {
    use raft_checker::verdict::Observation;

    use super::*;

    #[test]
    fn a_run_with_a_violation_passes_only_if_the_test_has_finished() {
        for is_complete in [false, true] {
            let outcome =
                Outcome::new("TestOne", 0, Observation::new(Vec::new(), is_complete, None), None);
            let run = Outcome { result: Some(TestResult::Broken), ..outcome };
            let score = Score::new([("raft", "TestOne")].into_iter(), &[("raft", &run)]);
            assert_eq!(score.json()["passed"], u64::from(is_complete));
        }
    }
}
