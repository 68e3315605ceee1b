//! Finds the failures in the output of any number of tests, among the program's own prints.

use raft_model::input::without_colours;

use super::complaint::complaints_in;
use super::line::{APPLY_ERROR, TEST_FAILED, TIMEOUT, TestLine, output_of_event};

/// The most lines that are kept of messages, of a stack, and of the list of failed tests.
const LINES_MAX: usize = 12;
const LINE_CHARS_MAX: usize = 300;

/// The report of the first test that has failed in a log, and then the lines that name the failed
/// tests. None if the log shows no failure.
pub fn failure_in(log: &str) -> Option<String> {
    let (mut report, mut results) = (Report::default(), Vec::new());
    for line in log.lines() {
        let output = output_of_event(line);
        let line = without_colours(output.as_deref().unwrap_or(line));
        let kind = TestLine::of(&line);
        let names_failure =
            kind == TestLine::TestFailed || kind == TestLine::PackageFailed && results.is_empty();
        if names_failure && results.len() < LINES_MAX {
            results.push(shown(from(&line, TEST_FAILED)));
        }
        if !report.is_complete {
            report.add(kind, &line);
        }
    }
    (report.has_failed || report.seems_failed)
        .then(|| [report.messages, report.stack, results].concat().join("\n"))
}

/// What one test has reported so far.
#[derive(Default)]
struct Report {
    messages: Vec<String>,
    stack: Vec<String>,
    /// The program's latest line, which is the reason if `log.Fatal` has ended the process.
    last_print: String,
    in_message: bool,
    in_stack: bool,
    /// True after a line that the program could have printed itself. A pass overrules it.
    seems_failed: bool,
    has_failed: bool,
    has_result: bool,
    is_complete: bool,
}

impl Report {
    fn add(&mut self, kind: TestLine, line: &str) {
        use TestLine::*;
        let is_indented = line.starts_with([' ', '\t']);
        self.in_message &= kind == Other && is_indented;
        match kind {
            Run | Title | Passed if self.has_failed => self.is_complete = true,
            // In a joined log, the next run follows a crash without any result.
            Run if self.seems_failed => self.is_complete = true,
            Run | Passed => *self = Self::default(),
            Title | Progress => {}
            TestFailed => {
                self.is_complete = self.has_result && !is_indented;
                (self.has_failed, self.has_result, self.in_stack) = (true, true, false);
            }
            PackageFailed | Exit => self.end_process(kind, line),
            Message | Fatal => {
                let is_known = |text| complaints_in(text).next().is_some();
                // A peer in its own process can end with an apply error while the test passes.
                self.has_failed |= line.split_once(APPLY_ERROR).is_some_and(|it| is_known(it.1));
                self.seems_failed |= kind == Fatal || is_known(line);
                // Of many messages, the last one has ended the test.
                if self.messages.len() >= LINES_MAX {
                    self.messages.clear();
                }
                self.messages.push(shown(from(line, APPLY_ERROR)));
                self.in_message = true;
            }
            Crash | Race => {
                self.seems_failed = true;
                self.has_failed |= kind == Race;
                if self.stack.is_empty() {
                    self.stack.push(shown(line));
                    // The stacks after a timeout begin with those of Go's own package `testing`.
                    self.in_stack = !line.starts_with(TIMEOUT);
                }
            }
            Other => self.add_other(line),
        }
    }

    fn add_other(&mut self, line: &str) {
        // The race detector frames its report with such lines.
        self.in_stack &= !line.starts_with("======");
        let lines = match line.trim() {
            "" => return,
            _ if self.in_message => &mut self.messages,
            _ if self.in_stack => &mut self.stack,
            text => return text.clone_into(&mut self.last_print),
        };
        if lines.len() < LINES_MAX {
            lines.push(shown(line));
        }
    }

    fn end_process(&mut self, kind: TestLine, line: &str) {
        if !self.seems_failed && !self.has_result && self.messages.is_empty() {
            let exit = if kind == TestLine::Exit { line } else { "" };
            let reason = [self.last_print.as_str(), exit].into_iter().filter(|it| !it.is_empty());
            self.messages.extend(reason.map(shown));
        }
        (self.seems_failed, self.in_stack) = (true, false);
        self.is_complete = kind == TestLine::PackageFailed;
    }
}

/// The line from this mark on; all of it if it lacks the mark.
fn from<'a>(line: &'a str, mark: &str) -> &'a str {
    &line[line.find(mark).unwrap_or(0)..]
}

fn shown(line: &str) -> String {
    line.trim().chars().take(LINE_CHARS_MAX).collect()
}
