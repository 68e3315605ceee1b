//! Finds the reason of a failure among all that a test and the student's `DPrintf` have printed.

use std::io;

use raft_model::input::without_colours;

const LINES_MAX: usize = 24;
const LINE_CHARS_MAX: usize = 300;
/// A test's messages and the two accesses of a race are kept whole, unless they are endless.
const REPORT_LINES_MAX: usize = 200;
const REPORT_LINE_CHARS_MAX: usize = 10_000;

/// Go begins a report with one of these. A stack follows.
const CRASHES: [&str; 2] = ["panic: ", "fatal error: "];
const RACE: &str = "WARNING: DATA RACE";
const APPLY_ERROR: &str = "apply error:";
/// TinyKV's logger begins the message of `log.Fatalf` with this.
const FATAL: &str = "[fatal]";

/// The last message that was printed, which is that of `log.Fatalf` if the test ends with one.
#[derive(Default)]
struct LastMessage {
    lines: Vec<String>,
    /// True if the first line is a logger's, so that the next ones continue it.
    is_logged: bool,
    is_fatal: bool,
    /// Other goroutines may print between a fatal message and the exit.
    is_complete: bool,
}

impl LastMessage {
    fn add(&mut self, line: &str) {
        let digits = line.bytes().take(8).map(|it| if it.is_ascii_digit() { b'0' } else { it });
        let has_time = matches!(&digits.collect::<Vec<_>>()[..], b"0000/00/" | b"00:00:00");
        let is_fatal = line.contains(FATAL);
        self.is_complete |= self.is_fatal && (has_time || is_fatal);
        if self.is_complete {
            return;
        }
        if has_time || is_fatal || !self.is_logged {
            *self = Self { is_logged: has_time || is_fatal, is_fatal, ..Self::default() };
        }
        self.lines.truncate(LINES_MAX - 1);
        self.lines.push(line.trim().to_owned());
    }
}

/// What a test has printed.
#[derive(Debug, Default)]
pub(super) struct Printed {
    /// The reports of the tester and of Go. Without any, the last message.
    pub(super) excerpt: String,
    pub(super) has_race: bool,
    pub(super) is_skipped: bool,
}

pub(super) fn read(
    lines: impl Iterator<Item = io::Result<Vec<u8>>>,
    test: &str,
) -> io::Result<Printed> {
    let (mut printed, mut reports, mut stack) = (Printed::default(), Vec::new(), Vec::new());
    let (mut in_report, mut in_stack, mut last) = (false, false, LastMessage::default());
    let (mut stack_max, mut has_testers_reason) = (LINES_MAX, false);
    for line in lines {
        let line = cut(&String::from_utf8_lossy(&line?), REPORT_LINE_CHARS_MAX);
        let line = without_colours(&line).into_owned();
        printed.is_skipped |= line.starts_with(&format!("--- SKIP: {test} "));
        let is_first_race = line.contains(RACE) && !std::mem::replace(&mut printed.has_race, true);
        if is_first_race {
            stack.clear();
            stack_max = REPORT_LINES_MAX;
        } else if line.starts_with("Goroutine ") || line.starts_with("======") && in_stack {
            // The accesses have ended.
            stack_max = LINES_MAX;
        }
        in_stack |= is_first_race || CRASHES.iter().any(|start| line.starts_with(start));
        let (is_indented, is_title) = (line.starts_with([' ', '\t']), line.starts_with("--- FAIL"));
        // The place in a stack has no colon after its number.
        let is_place = |word: &str| word.contains(".go:") && word.ends_with(':');
        let is_message = is_indented && line.split_whitespace().next().is_some_and(is_place);
        has_testers_reason |=
            ["--- FAIL", "Fatal: ", APPLY_ERROR].iter().any(|it| line.contains(it));
        in_report =
            is_title || is_message || line.starts_with("Fatal: ") || in_report && is_indented;
        if is_title || line.starts_with("===") || ["", "FAIL", "PASS"].contains(&line.trim()) {
            continue;
        }
        match line.find(APPLY_ERROR) {
            _ if in_stack && !printed.has_race && repeats_frame(&stack, &line) => drop(stack.pop()),
            _ if in_stack && stack.len() < stack_max => {
                stack.push(cut(line.trim(), LINE_CHARS_MAX));
            }
            _ if in_stack || reports.len() == REPORT_LINES_MAX => {}
            Some(at) => reports.push(line[at..].trim_end().to_owned()),
            None if in_report => reports.push(line.trim().to_owned()),
            None => {}
        }
        if !in_report && !in_stack {
            last.add(&cut(&line, LINE_CHARS_MAX));
        }
    }
    // The stacks after a timeout begin with those of Go's own package `testing`.
    if stack.first().is_some_and(|first| first.contains("test timed out")) {
        stack.truncate(1);
    }
    // After `log.Fatalf`, the tester gives no reason, and its earlier messages are only logs.
    let is_exit = last.is_fatal || last.is_logged && !has_testers_reason;
    if stack.is_empty() && (is_exit || reports.is_empty()) {
        reports.splice(..0, last.lines);
    }
    let lines = if printed.has_race { [stack, reports] } else { [reports, stack] }.concat();
    printed.excerpt = lines.join("\n");
    Ok(printed)
}

/// Returns true if `line` is the place of a frame that the stack has already, whose call is the
/// stack's last line. A recursion would otherwise leave no room for the callers behind it.
fn repeats_frame(stack: &[String], line: &str) -> bool {
    let follows_call = stack.last().is_some_and(|call| call.ends_with(')'));
    follows_call && line.starts_with('\t') && stack.iter().any(|place| place == line.trim())
}

fn cut(text: &str, chars: usize) -> String {
    text.char_indices()
        .nth(chars)
        .map_or_else(|| text.into(), |(at, _)| format!("{}…", &text[..at]))
}

#[cfg(test)]
mod tests {
    use super::*;

    fn read(output: impl io::BufRead, test: &str) -> io::Result<Printed> {
        super::read(output.split(b'\n'), test)
    }

    #[test]
    fn the_reason_is_found_among_debug_output() {
        for (printed, reason) in [
            (
                "--- FAIL: TestA (1s)\r\n    config.go:5: no leader\r\nS1 ticks\nFAIL\n",
                "config.go:5: no leader",
            ),
            ("12:00:01 apply error: commit index=6\nS1 ticks\n", "apply error: commit index=6"),
            (
                "Fatal: one(1) failed\n   test.go:9\ninfo: x\n--- FAIL: TestA\n",
                "Fatal: one(1) failed\ntest.go:9",
            ),
            ("panic: boom\n\nraft.tick()\n\traft.go:7\n", "panic: boom\nraft.tick()\nraft.go:7"),
            (
                "=== RUN   TestA\n    config.go:5: no leader\n--- FAIL: TestA\n",
                "config.go:5: no leader",
            ),
            (
                "panic: test timed out after 2s\n\ntesting.alarm()\n",
                "panic: test timed out after 2s",
            ),
            ("snapshot decode error\n", "snapshot decode error"),
            (
                "2026/01/02 10:00:01 has empty hard state\ny.AssertTruef\n\t/y/error.go:62\n",
                "2026/01/02 10:00:01 has empty hard state\ny.AssertTruef\n/y/error.go:62",
            ),
            (
                "    a.go:1: hi\n2026/01/02 10:00:01 wrong\n",
                "2026/01/02 10:00:01 wrong\na.go:1: hi",
            ),
            (
                "panic: boom\nf(0x1)\n\ta.go:7\nf(0x2)\n\ta.go:7\ng()\n\ta.go:9\n",
                "panic: boom\nf(0x1)\na.go:7\ng()\na.go:9",
            ),
            (
                "10:00:00 S1 ticks\n2026/01/02 10:00:01 wrong\nwant: 1\ngot: 2\n",
                "2026/01/02 10:00:01 wrong\nwant: 1\ngot: 2",
            ),
            (
                "    a.go:1: hi\n\x1b[0;31m[fatal] wrong\nwant: 1\n\x1b[0m\n10:00:01 late\nlater\n",
                "[fatal] wrong\nwant: 1\na.go:1: hi",
            ),
        ] {
            let output = [b"S0 votes \xff\n  indented\n", printed.as_bytes()].concat();
            assert_eq!(read(&output[..], "TestA").unwrap().excerpt, reason);
        }
    }

    #[test]
    fn a_long_stack_is_cut() {
        let output = format!("panic: boom\n{}", "frame\n".repeat(1000));
        assert_eq!(read(output.as_bytes(), "TestA").unwrap().excerpt.lines().count(), LINES_MAX);
    }

    #[test]
    fn a_long_message_and_both_accesses_of_a_race_are_kept_whole() {
        let message = format!("a.go:1: got {}, want 1{}", "0".repeat(2000), "\n+entry".repeat(50));
        let output = format!("    {}\n", message.replace('\n', "\n        "));
        assert_eq!(read(output.as_bytes(), "TestA").unwrap().excerpt, message);

        let frames = "f()\na.go:1\n".repeat(20);
        let race = format!("{RACE}\nRead at 0x1:\n{frames}Previous write at 0x1:\n{frames}");
        let output = format!("{race}Goroutine 7 (running) created at:\n{frames}");
        assert_eq!(read(output.as_bytes(), "TestA").unwrap().excerpt, race.trim_end());
    }

    #[test]
    fn a_race_is_reported_whatever_came_before_it() {
        let noise = "    a.go:1: noise\n".repeat(100) + &"panic: boom\n".repeat(100);
        let printed =
            read(format!("{noise}S1 {RACE}\nWrite at 0x1\nPASS\n").as_bytes(), "TestA").unwrap();
        assert!(printed.has_race && printed.excerpt.starts_with("S1 WARNING: DATA RACE\nWrite at"));
    }
}
