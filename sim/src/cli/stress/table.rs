//! Counts the results of each test, and lays them out.

use raft_checker::verdict::{Colour, TestResult};
use raft_labs::record::Test;
use serde_json::{Value, json};
use textwrap::core::display_width;

use crate::output::Output;

/// The results of one test, or of all.
#[derive(Clone, Copy, Debug, Default)]
pub(super) struct Counts {
    pub(super) passed: u64,
    pub(super) failed: u64,
    pub(super) broken: u64,
    /// Runs that say nothing about the lab: noise may have failed them, or they were stuck.
    pub(super) set_aside: u64,
    pub(super) skipped: u64,
}

impl Counts {
    fn add(&mut self, result: TestResult) {
        match result {
            TestResult::Passed => self.passed += 1,
            TestResult::Failed => self.failed += 1,
            TestResult::Broken => self.broken += 1,
            TestResult::SetAside | TestResult::Stuck => self.set_aside += 1,
            TestResult::Skipped => self.skipped += 1,
            TestResult::Interrupted => {}
        }
    }

    pub(super) fn runs(&self) -> u64 {
        self.passed + self.failed + self.broken + self.set_aside
    }
}

#[derive(Debug)]
pub(super) struct Table {
    pub(super) rows: Vec<(Test, Counts)>,
    pub(super) all: Counts,
}

impl Table {
    pub(super) fn new(tests: &[Test]) -> Self {
        let rows = tests.iter().map(|test| (test.clone(), Counts::default())).collect();
        Self { rows, all: Counts::default() }
    }

    pub(super) fn add(&mut self, row: usize, result: TestResult) {
        self.rows[row].1.add(result);
        self.all.add(result);
    }

    /// The tests in their order, and their sum.
    pub(super) fn lines(&self, out: &Output) -> Vec<String> {
        lay_out(&self.named_rows().chain(self.sum()).collect::<Vec<_>>(), out)
    }

    /// The sum and the worst tests come first, because a terminal may be too low for all.
    pub(super) fn live_text(&self, out: &Output) -> String {
        let mut rows: Vec<_> = self.sum().into_iter().chain(self.named_rows()).collect();
        rows.sort_by_key(|(_, counts)| (counts.failed == 0, counts.broken == 0));
        lay_out(&rows, out).join("\n")
    }

    fn named_rows(&self) -> impl Iterator<Item = (&str, Counts)> {
        self.rows.iter().map(|(test, counts)| (test.name.as_str(), *counts))
    }

    fn sum(&self) -> Option<(&str, Counts)> {
        (self.rows.len() > 1).then_some(("all", self.all))
    }

    pub(super) fn json(&self) -> Value {
        let row = |(test, counts): &(Test, Counts)| {
            let Counts { passed, failed, broken, set_aside, skipped } = counts;
            json!({
                "test": test.name,
                "passed": passed,
                "failed": failed,
                "broken": broken,
                "set_aside": set_aside,
                "skipped": skipped,
            })
        };
        self.rows.iter().map(row).collect()
    }
}

fn lay_out(rows: &[(&str, Counts)], out: &Output) -> Vec<String> {
    let width = rows.iter().map(|(name, _)| display_width(name)).max().unwrap_or_default();
    let mut lines = vec![format!("{:width$}  passed  failed    violations  set aside", "test")];
    for (name, Counts { passed, failed, broken, set_aside, skipped }) in rows {
        let padding = " ".repeat(width - display_width(name));
        let line = format!("{name}{padding}  {passed:6}  {failed:6}  {broken:12}  {set_aside:9}");
        lines.push(match (failed + broken, skipped) {
            (1.., _) => out.paint(Colour::Red, &line),
            (0, 1..) => format!("{line}  ({skipped} skipped)"),
            (0, 0) => line,
        });
    }
    lines
}
