//! The lines that Go's package `testing`, its runtime, `go test` and the testers write.

use raft_model::input::json;

pub(super) const RACE: &str = "WARNING: DATA RACE";
pub(super) const TIMEOUT: &str = "panic: test timed out";
pub(super) const FATAL_ERROR: &str = "fatal error: ";
pub(super) const TEST_FAILED: &str = "--- FAIL: ";
pub(super) const APPLY_ERROR: &str = "apply error:";

/// The kind of a line in the output of a test.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum TestLine {
    /// `=== RUN` of a test that is no subtest.
    Run,
    /// A subtest begins, passes or is skipped, or a test pauses or goes on.
    Progress,
    /// The tester's `Test (3A): …`.
    Title,
    /// A test or a package has passed, or is skipped.
    Passed,
    /// `--- FAIL` of a test or a subtest.
    TestFailed,
    /// `FAIL`, alone or with a package.
    PackageFailed,
    /// `go test` says how the process has ended.
    Exit,
    /// A line of `t.Log` or `t.Fatal`, which look the same.
    Message,
    /// The tester ends the test, and does not report through `testing`.
    Fatal,
    /// The first line of a panic or a fatal error.
    Crash,
    /// The first line of a report of the race detector.
    Race,
    /// A line of the tested program, or a further line of a report.
    Other,
}

impl TestLine {
    /// Reads a line without colour codes.
    pub fn of(line: &str) -> Self {
        // A print without a line break, or a prefix of a CI system, may stand before these marks.
        let after = |mark: &str| line.split_once(mark).map(|(_, rest)| rest);
        let unless_subtest =
            |kind, test: &str| if test.contains('/') { Self::Progress } else { kind };
        let has = |marks: &[&str]| marks.iter().any(|mark| line.contains(mark));
        let starts = |marks: &[&str]| marks.iter().any(|mark| line.starts_with(mark));
        if let Some(test) = after("=== RUN ") {
            return unless_subtest(Self::Run, test);
        }
        if let Some(test) = after("--- PASS").or_else(|| after("--- SKIP")) {
            return unless_subtest(Self::Passed, test);
        }
        match line.trim() {
            _ if has(&[TEST_FAILED]) => Self::TestFailed,
            _ if has(&[RACE]) => Self::Race,
            _ if starts(&["=== PAUSE ", "=== CONT ", "=== NAME "]) => Self::Progress,
            _ if starts(&["Test (", "Test: "]) => Self::Title,
            "FAIL" => Self::PackageFailed,
            _ if is_summary(line, "FAIL") => Self::PackageFailed,
            "PASS" => Self::Passed,
            _ if starts(&["  ... Passed", "ok  \t"])
                || starts(&["ok "]) && is_summary(line, "ok") =>
            {
                Self::Passed
            }
            _ if starts(&["exit status ", "signal: killed", "*** Test killed"]) => Self::Exit,
            _ if begins_crash(line) => Self::Crash,
            _ if starts(&["Fatal: "]) || has(&[APPLY_ERROR]) => Self::Fatal,
            text if starts(&[" ", "\t"]) && begins_with_place(text) => Self::Message,
            _ => Self::Other,
        }
    }
}

/// Returns true for the line with which Go begins the report of a crash. A stack follows.
pub fn begins_crash(line: &str) -> bool {
    line.starts_with("panic: ") || line.starts_with(FATAL_ERROR)
}

/// Returns true for `FAIL 6.5840/raft 2.004s`. A terminal turns its tabs into blanks.
fn is_summary(line: &str, result: &str) -> bool {
    let mut words = line.split_whitespace().skip_while(|word| *word != result);
    let Some(end) = line.contains(result).then(|| words.nth(2)).flatten() else { return false };
    let seconds = end.strip_suffix('s').and_then(|it| it.split_once('.'));
    let is_time =
        seconds.is_some_and(|(whole, part)| is_number(whole) && is_number(part) && part.len() == 3);
    is_time && words.next().is_none() || ["[build", "[setup"].contains(&end)
}

/// Returns true for `config.go:5: no leader`.
pub(super) fn begins_with_place(text: &str) -> bool {
    let place = text.split_whitespace().next().and_then(|word| word.split_once(".go:"));
    place.and_then(|(_, line)| line.strip_suffix(':')).is_some_and(is_number)
}

fn is_number(text: &str) -> bool {
    text.parse::<u64>().is_ok()
}

/// The printed line inside a line of `go test -json`.
pub(crate) fn output_of_event(line: &str) -> Option<String> {
    if !line.starts_with('{') || !line.contains("\"Action\":") {
        return None;
    }
    Some(json::parse(line).ok()?.get("Output")?.text()?.trim_end().to_owned())
}
