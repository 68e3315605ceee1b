//! Verifies a trace: runs its scenario again and compares every line.
//!
//! Lines are compared byte for byte, and end with LF, CR LF or CR. A line that is missing or extra is
//! a difference, too. If another version wrote the trace and its run differs,
//! `raft-sim verify --json` prints `program` and `difference` (`line`, `event`, `was`, `is`), and
//! the page opens the trace at the first difference.

use std::io::{self, BufRead};

use raft_model::input::json::from_json;
use raft_model::scenario::ScenarioError;
use serde::Deserialize;
use thiserror::Error;

use super::{HEADER_BYTES_MAX, Header, TRACE_VERSION, Totals, Trace};
use crate::sharing::origin::{FIRST_VERSION, PROGRAM_VERSION};
use crate::world::World;

/// Longest line except for the first. It can hold an append of the usual 1 MiB with every byte escaped.
const LINE_BYTES_MAX: usize = 8 << 20;
/// The maximum number of characters of a line that an error shows.
const SHOWN_CHARS_MAX: usize = 2_000;

/// Why a trace is wrong.
#[derive(Debug, Error)]
pub enum TraceError {
    /// The first line is not valid.
    #[error("invalid trace header on line 1: {0}")]
    Header(String),
    /// The trace has another version of the format.
    #[error("unsupported trace version {0}, expected {TRACE_VERSION}")]
    Version(u32),
    /// The trace's scenario is not valid.
    #[error("cannot run the trace's scenario: {0}")]
    Scenario(#[from] ScenarioError),
    /// A line is too long.
    #[error("line {0} exceeds the maximum line length")]
    Long(u64),
    /// Another version of the program wrote the trace, and this version gives a different run.
    #[error(
        "this trace was written by version {program} and runs differently in version \
         {PROGRAM_VERSION}\n\
         the first difference is at event {event}, line {line}\n  \
         the trace: {was}\n  \
         the run:   {is}"
    )]
    OtherRun {
        /// The version that wrote the trace.
        program: String,
        /// The first line that differs, counted from 1.
        line: u64,
        /// The event of this line.
        event: u64,
        /// The line in the trace.
        was: String,
        /// The line of the run.
        is: String,
    },
    /// A line is different.
    #[error("line {line} differs\n  the trace: {read}\n  the run:   {run}")]
    Differs {
        /// The first line that differs, counted from 1.
        line: u64,
        /// The line in the trace.
        read: String,
        /// The line of the run.
        run: String,
    },
    /// The trace ends before the run.
    #[error("the trace ends before line {line}\n  the run:   {run}")]
    Short {
        /// Number of the missing line.
        line: u64,
        /// The line of the run.
        run: String,
    },
    /// The trace goes on after the end of the run.
    #[error("the run ends before line {line}\n  the trace: {read}")]
    Beyond {
        /// Number of the extra line.
        line: u64,
        /// The line in the trace.
        read: String,
    },
    /// The trace cannot be read.
    #[error("cannot read the trace: {0}")]
    Read(#[from] io::Error),
}

/// Compares the lines of a trace with its run. For each line, it simulates at most the events
/// between two digests.
#[derive(Clone, Debug)]
pub struct Verifier {
    trace: Trace,
    line: u64,
    /// The other version that wrote the lines; none if this version wrote them.
    elsewhere: Option<String>,
    /// The position of the last happening that is the same in the trace and in the run.
    last: Seen,
}

/// The position of a line in the run. Lines of all versions have these fields.
#[derive(Clone, Copy, Debug, Default, Deserialize)]
#[serde(default)]
struct Seen {
    n: u64,
    at_us: u64,
    event: u64,
    events: u64,
    end: Option<End>,
}

/// The content of the last line.
#[derive(Clone, Copy, Debug, Default, Deserialize)]
#[serde(default)]
struct End {
    at_us: u64,
    events: u64,
}

impl Seen {
    /// Returns none if `line` is not a line of a trace.
    fn of(line: &str) -> Option<Self> {
        let mut seen: Self = serde_json::from_str(line).ok()?;
        if let Some(End { at_us, events }) = seen.end {
            (seen.at_us, seen.events) = (at_us, events);
        }
        (seen.n > 0 || seen.events > 0 || seen.end.is_some()).then_some(seen)
    }

    /// The event of this line.
    fn event(self) -> u64 {
        self.event.max(self.events)
    }

    /// Returns true if a program could have written this line after `last`. Most edited or damaged
    /// lines fail this check.
    fn follows(self, last: Self) -> bool {
        let counts = self.n == 0 || self.n == last.n + 1;
        counts && self.at_us >= last.at_us && self.event() >= last.event
    }
}

impl Verifier {
    /// Reads the first line.
    ///
    /// # Errors
    /// The line is too long, is not a valid header, or has a scenario that cannot be run.
    pub fn new(header: &str) -> Result<Self, TraceError> {
        if header.len() > HEADER_BYTES_MAX {
            return Err(TraceError::Long(1));
        }
        let header: Header =
            from_json(header).map_err(|error| TraceError::Header(error.to_string()))?;
        if header.trace != TRACE_VERSION {
            return Err(TraceError::Version(header.trace));
        }
        let program = header.program.clone().unwrap_or_else(|| FIRST_VERSION.into());
        let mut trace = Trace::new(header)?;
        // Skip the header line instead of comparing it: another version may have left out settings
        // that this version writes.
        trace.next();
        let elsewhere = Some(program).filter(|program| program != PROGRAM_VERSION);
        Ok(Self { trace, line: 1, elsewhere, last: Seen::default() })
    }

    /// Compares the next line.
    ///
    /// # Errors
    /// The line differs from the line of the run, or the run has already ended.
    pub fn line(&mut self, read: &str) -> Result<(), TraceError> {
        self.line += 1;
        if read.trim().is_empty() {
            // Editors add empty lines at the end.
            return Ok(());
        }
        let line = self.line;
        let Some(run) = self.trace.next() else {
            return Err(TraceError::Beyond { line, read: shown(read) });
        };
        if run == read {
            if self.elsewhere.is_some() {
                self.last = Seen::of(read).filter(|seen| seen.n > 0).unwrap_or(self.last);
            }
            return Ok(());
        }
        Err(self.difference(read, &run))
    }

    /// The error for a line that differs.
    fn difference(&self, read: &str, run: &str) -> TraceError {
        let (line, was, is) = (self.line, shown(read), shown(run));
        let there = Seen::of(read).filter(|there| there.follows(self.last));
        match (&self.elsewhere, there, Seen::of(run)) {
            (Some(program), Some(there), Some(here)) => {
                let event = there.event().min(here.event());
                TraceError::OtherRun { program: program.clone(), line, event, was, is }
            }
            _ => TraceError::Differs { line, read: was, run: is },
        }
    }

    /// The world at the last line that was compared.
    pub fn world(&self) -> &World {
        self.trace.world()
    }

    /// Checks that the run ends where the trace ends, and returns the run's totals. Call this after
    /// the last line.
    ///
    /// # Errors
    /// The trace ends before its run does.
    pub fn finish(mut self) -> Result<Totals, TraceError> {
        if let Some(run) = self.trace.next() {
            return Err(TraceError::Short { line: self.line + 1, run: shown(&run) });
        }
        // The run has no more lines, so `totals` is set and this error cannot occur.
        self.trace.totals.ok_or_else(|| TraceError::Header(String::new()))
    }
}

fn shown(line: &str) -> String {
    let mut shown: String = line.chars().take(SHOWN_CHARS_MAX).collect();
    if shown.len() < line.len() {
        shown.push('…');
    }
    shown
}

/// Verifies a whole trace. It keeps only one line in memory.
///
/// # Errors
/// Returns the first difference, or the reason why the trace cannot be read.
pub fn verify(from: &mut dyn BufRead) -> Result<Totals, TraceError> {
    let mut verifier: Option<Verifier> = None;
    let mut number = 0;
    let mut bytes = Vec::new();
    loop {
        number += 1;
        bytes.clear();
        let bytes_max = if verifier.is_none() { HEADER_BYTES_MAX } else { LINE_BYTES_MAX };
        if !read_line(from, bytes_max, &mut bytes)? {
            let empty = TraceError::Header("the file is empty".into());
            return verifier.map_or(Err(empty), Verifier::finish);
        }
        // Invalid UTF-8 needs no error of its own: the line then differs from the line of the run.
        let text = &*String::from_utf8_lossy(&bytes);
        if text.len() > bytes_max {
            return Err(TraceError::Long(number));
        }
        match &mut verifier {
            None if text.trim().is_empty() => {}
            None => verifier = Some(Verifier::new(text)?),
            Some(verifier) => verifier.line(text)?,
        }
    }
}

/// Reads a line without its end, or more than `bytes_max` of it. Returns false after the last line.
fn read_line(from: &mut dyn BufRead, bytes_max: usize, line: &mut Vec<u8>) -> io::Result<bool> {
    while line.len() <= bytes_max {
        let ahead = from.fill_buf()?;
        let length = ahead.iter().take_while(|byte| !b"\r\n".contains(byte)).count();
        let end = ahead.get(length).copied();
        line.extend_from_slice(&ahead[..length]);
        from.consume(length + usize::from(end.is_some()));
        match end {
            None if length == 0 => return Ok(!line.is_empty()),
            None => continue,
            Some(b'\r') if from.fill_buf()?.starts_with(b"\n") => from.consume(1),
            Some(_) => {}
        }
        break;
    }
    Ok(true)
}
