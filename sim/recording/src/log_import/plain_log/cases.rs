//! Divides a log into its cases: each test builds a new cluster, whose terms begin again.

use std::collections::BTreeMap;

use raft_model::input::without_colours;

use super::{LogLine, order};
use crate::go_test::{TestLine, failure_in, output_of_event};
use crate::log_import::doubts::Doubt;
use crate::log_import::pattern::LogEvent;
use crate::log_import::time::SECOND_US;
use crate::log_import::{Patterns, etcd_sentences};

/// Threads of the peers of an ended test may print for this long, or within this many lines.
const LEFT_OVER_US_MAX: u64 = 2 * SECOND_US;
const LEFT_OVER_LINES_MAX: usize = 500;

/// The matched lines of one cluster.
#[derive(Default)]
pub(super) struct Case<'a> {
    /// The line that begins the test; empty if there is none.
    pub(super) title: String,
    pub(super) lines: Vec<LogLine<'a>>,
}

impl Case<'_> {
    /// Begins a new case at each of these positions, which rise.
    pub(super) fn cut_at(mut self, starts: Vec<usize>) -> Vec<Self> {
        let later = |start| Self { title: String::new(), lines: self.lines.split_off(start) };
        let mut cases: Vec<Self> = starts.into_iter().rev().map(later).collect();
        cases.push(self);
        cases.reverse();
        cases
    }
}

/// What a line of a file adds.
enum Part<'a> {
    /// The beginning or the end of a test, with the title of what follows.
    Border(String),
    Line(LogLine<'a>),
}

/// The matched lines of one file.
#[derive(Default)]
pub(super) struct LogFile<'a> {
    pub(super) name: &'a str,
    pub(super) cases: Vec<Case<'a>>,
    /// The number of lines that were understood, and of all lines that are not blank.
    pub(super) understood: [u64; 2],
    /// Each with its place.
    pub(super) doubts: Vec<(Doubt, String)>,
    /// What Go and the tester say about a failed test.
    pub(super) failure: Option<String>,
}

impl<'a> LogFile<'a> {
    pub(super) fn read(patterns: &Patterns, name: &'a str, log: &'a str) -> Self {
        let (mut file, mut parts) =
            (Self { name, failure: failure_in(log), ..Self::default() }, Vec::new());
        // The tester prints its title only after it has started the peers, so `=== RUN` is better.
        let is_verbose = log.contains("=== RUN ");
        for (number, text) in (1..).zip(log.lines()).filter(|(_, text)| !text.trim().is_empty()) {
            let text = without_colours(text);
            let found = patterns.find(&text);
            let events = found.as_ref().and_then(|found| found.events.as_ref().ok());
            let text = output_of_event(&text).map_or(text, Into::into);
            let kind = TestLine::of(&text);
            let is_title = matches!(kind, TestLine::Run | TestLine::Title);
            let is_end =
                matches!(kind, TestLine::Passed | TestLine::TestFailed | TestLine::PackageFailed);
            file.understood[0] += u64::from(events.is_some() || is_title);
            file.understood[1] += 1;
            let is_border = if is_verbose { kind == TestLine::Run } else { is_title || is_end };
            if is_border || events.is_some_and(|all| all.iter().any(|it| it.kind == "case")) {
                let title = if is_title { text.trim().into() } else { String::new() };
                parts.push(Part::Border(title));
            }
            let Some(found) = found else { continue };
            let mut events = found.events.unwrap_or_else(|_| vec![LogEvent::note(&text)]);
            events.retain(|event| event.kind != "case");
            if Some(found.pattern_line) == patterns.etcd_line && etcd_sentences::has_several(&text)
            {
                file.doubts.push((Doubt::SeveralRecords, format!("{name}:{number}")));
            }
            let line = LogLine { file: name, number, text, time_us: found.time_us, events };
            parts.extend((!line.events.is_empty()).then_some(Part::Line(line)));
        }
        for case in cases_of(parts) {
            let (cases, doubt) = order::in_order(case);
            file.cases.extend(cases);
            file.doubts.extend(doubt);
        }
        drop_left_overs(&mut file.cases);
        file
    }
}

/// The cases that have lines, the oldest first.
fn cases_of(mut parts: Vec<Part<'_>>) -> Vec<Case<'_>> {
    let lines = parts.iter().filter_map(|part| match part {
        Part::Line(line) => Some(line),
        Part::Border(_) => None,
    });
    if order::is_newest_first(lines) {
        parts.reverse();
    }
    let (mut cases, mut case) = (Vec::new(), Case::default());
    for part in parts {
        match part {
            Part::Border(title) => {
                cases.push(std::mem::replace(&mut case, Case { title, lines: Vec::new() }));
            }
            Part::Line(line) => case.lines.push(line),
        }
    }
    cases.into_iter().chain([case]).filter(|case| !case.lines.is_empty()).collect()
}

/// Drops the lines that the peers of one test print after the next test has begun. Such a line goes
/// on from the old peer's term or index, and the new peer later shows a lower one.
fn drop_left_overs(cases: &mut [Case<'_>]) {
    let mut earlier: Option<BTreeMap<_, u64>> = None;
    for case in cases {
        let start_us = case.lines.iter().find_map(|line| line.time_us).unwrap_or(0);
        let (mut lowest_later, mut last) = (BTreeMap::new(), BTreeMap::new());
        for (at, line) in case.lines.iter_mut().enumerate().rev() {
            let is_early = at < LEFT_OVER_LINES_MAX
                && line
                    .time_us
                    .is_none_or(|time_us| time_us.abs_diff(start_us) <= LEFT_OVER_US_MAX);
            let mut is_left_over = false;
            for (counter, value) in line.counters() {
                let lowest = lowest_later.entry(counter).or_insert(value);
                *lowest = value.min(*lowest);
                let goes_on = earlier.as_ref().is_some_and(|old| old.get(&counter) <= Some(&value));
                is_left_over |= *lowest < value && goes_on;
                last.entry(counter).or_insert(value);
            }
            if is_early && is_left_over {
                line.events = vec![LogEvent::note(&line.text)];
            }
        }
        earlier = Some(last);
    }
}
