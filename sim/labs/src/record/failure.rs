//! Finds the reason of a failure among all that a test and the student's `DPrintf` have printed.

use std::io::{self, BufRead};

const LINES_MAX: usize = 24;
const LINE_CHARS_MAX: usize = 300;

/// Go begins a report with one of these. A stack follows.
const CRASHES: [&str; 3] = ["panic: ", "fatal error: ", "WARNING: DATA RACE"];

/// Returns the reports of the tester and of Go. Without any, the last line: that of `log.Fatalf`.
pub(super) fn excerpt(output: impl BufRead) -> io::Result<String> {
    let (mut kept, mut last) = (Vec::new(), String::new());
    let (mut in_report, mut in_stack) = (false, false);
    for line in output.split(b'\n') {
        let line: String = String::from_utf8_lossy(&line?).chars().take(LINE_CHARS_MAX).collect();
        let is_title = line.starts_with("--- FAIL");
        in_stack |= CRASHES.iter().any(|start| line.starts_with(start));
        in_report =
            is_title || line.starts_with("Fatal: ") || in_report && line.starts_with([' ', '\t']);
        if is_title || ["", "FAIL"].contains(&line.trim()) {
            continue;
        }
        if let Some(at) = line.find("apply error:") {
            kept.push(line[at..].trim_end().to_owned());
        } else if in_report || in_stack {
            kept.push(line.trim().to_owned());
        }
        if kept.len() == LINES_MAX {
            break;
        }
        last = line;
    }
    Ok(if kept.is_empty() { last.trim().to_owned() } else { kept.join("\n") })
}

#[cfg(test)]
mod tests {
    use super::*;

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
            ("snapshot decode error\n", "snapshot decode error"),
        ] {
            let output = [b"S0 votes \xff\n  indented\n", printed.as_bytes()].concat();
            assert_eq!(excerpt(&output[..]).unwrap(), reason);
        }
    }

    #[test]
    fn a_long_stack_is_cut() {
        let output = format!("panic: test timed out\n{}", "frame\n".repeat(1000));
        assert_eq!(excerpt(output.as_bytes()).unwrap().lines().count(), LINES_MAX);
    }
}
