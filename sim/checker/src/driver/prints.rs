//! The last output of a child, other than its answers. This output explains why the child died or
//! hangs.

use std::collections::VecDeque;
use std::io::{self, Write};
use std::sync::{Arc, Mutex, PoisonError};

use raft_recording::go_test::begins_crash;

use super::error::shortened;

/// The number of bytes of output that are kept. It is large because Go prints the stacks of all
/// goroutines after a fatal error, and the first stack is the important one.
const KEPT_BYTES: usize = 1 << 20;
const SHOWN_LINES: usize = 14;

/// A bounded buffer, shared by the readers of stdout and stderr.
#[derive(Clone, Debug, Default)]
pub(super) struct Prints(Arc<Mutex<VecDeque<u8>>>);

impl Prints {
    pub(super) fn add(&self, bytes: &[u8]) {
        let mut kept = self.0.lock().unwrap_or_else(PoisonError::into_inner);
        kept.extend(bytes);
        let excess = kept.len().saturating_sub(KEPT_BYTES);
        kept.drain(..excess);
    }

    /// Returns an excerpt to append to an error message: the start of a panic, or else the last
    /// lines.
    pub(super) fn excerpt(&self) -> String {
        let mut kept = self.0.lock().unwrap_or_else(PoisonError::into_inner);
        let text = String::from_utf8_lossy(kept.make_contiguous());
        let mut lines: Vec<_> = text.lines().filter(|line| !line.trim().is_empty()).collect();
        lines.dedup();
        let is_panic = |line: &&str| begins_crash(line) || line.contains(" panicked at ");
        let last_lines = lines.len().saturating_sub(SHOWN_LINES);
        let first = lines.iter().rposition(is_panic).unwrap_or(last_lines);
        let shown = lines.iter().skip(first).take(SHOWN_LINES);
        let shown: String = shown.map(|line| format!("\n  {}", shortened(line))).collect();
        if shown.is_empty() { shown } else { format!("\nProgram output:{shown}") }
    }
}

impl Write for Prints {
    fn write(&mut self, bytes: &[u8]) -> io::Result<usize> {
        self.add(bytes);
        Ok(bytes.len())
    }

    fn flush(&mut self) -> io::Result<()> {
        Ok(())
    }
}
