//! A file of patterns for a plain log. `docs/other-rafts.md` describes it.

use raft_model::input::without_colours;
use raft_model::scenario::TextStyle;

use super::pattern::{LogEvent, Pattern};
use super::pattern_error::PatternError;
use super::{etcd_sentences, time};
use crate::go_test::{TestLine, output_of_event};

/// The first line of proposed patterns. While a file has it, its patterns count as guesses.
pub(super) const PROPOSED: &str =
    "# Proposed from the log. Delete this line when you have checked them.";
const PROPOSED_IN_CHINESE: &str = "# 根据日志猜测。核对之后请删除此行。";

/// Returns true for [`PROPOSED`] in any language.
pub(super) fn marks_proposal(line: &str) -> bool {
    [PROPOSED, PROPOSED_IN_CHINESE].contains(&line.trim())
}

/// The same patterns, with the line that marks them as proposed in the reader's language.
pub fn with_mark_in(patterns: &str, style: TextStyle) -> String {
    match style {
        TextStyle::Chinese => patterns.replace(PROPOSED, PROPOSED_IN_CHINESE),
        _ => patterns.replace(PROPOSED_IN_CHINESE, PROPOSED),
    }
}

/// The patterns of a file, such as `{time} S{peer} leads term {term} => state role=leader`.
#[derive(Clone, Debug, Default)]
pub struct Patterns {
    /// Each pattern with its line number in the file.
    patterns: Vec<(usize, Pattern)>,
    errors: Vec<PatternError>,
    pub(super) are_proposed: bool,
    /// The number of the line that turns on the sentences of etcd raft.
    pub(super) etcd_line: Option<usize>,
}

/// The meaning of one line of a log.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum LineMeaning {
    /// No pattern matches.
    Unknown,
    /// The events as text, such as `state peer=1 term=2`.
    Events(String),
    /// A pattern matches, but a value does not fit its field.
    Invalid(PatternError),
}

/// What a pattern makes of a line.
pub(super) struct Match {
    /// The number of the pattern's line in its file.
    pub(super) pattern_line: usize,
    pub(super) time_us: Option<u64>,
    pub(super) events: Result<Vec<LogEvent>, PatternError>,
}

impl Patterns {
    /// Reads a file of patterns. Invalid patterns are skipped, and listed in
    /// [`errors`](Self::errors).
    pub fn read(text: &str) -> Self {
        let are_proposed = text.lines().any(marks_proposal);
        let mut all = Self { are_proposed, ..Self::default() };
        for (line, text) in (1..).zip(text.lines()).filter(|(_, text)| is_pattern(text)) {
            match Pattern::read(text) {
                Ok(pattern) => all.patterns.push((line, pattern)),
                Err(_) if text.trim() == etcd_sentences::DIRECTIVE => all.etcd_line = Some(line),
                Err(problem) => all.errors.push(PatternError { line, problem }),
            }
        }
        all
    }

    /// Returns true if a text is a file of patterns rather than a log.
    pub fn is_file(text: &str) -> bool {
        let mut start = text.lines().filter(|line| is_pattern(line)).take(super::LINES_SNIFFED);
        start.any(|line| {
            line.contains("=>") && line.contains("{peer}")
                || line.trim() == etcd_sentences::DIRECTIVE
        })
    }

    /// The mistakes in the file.
    pub fn errors(&self) -> &[PatternError] {
        &self.errors
    }

    /// The meaning of a line by the first pattern that matches it.
    pub fn meaning(&self, line: &str) -> LineMeaning {
        let line = without_colours(line);
        let found = self.find(&line);
        let is_etcd = found.as_ref().is_some_and(|it| Some(it.pattern_line) == self.etcd_line);
        match found.map(|found| found.events) {
            None if begins_test(&line) => LineMeaning::Events("case".into()),
            None => LineMeaning::Unknown,
            Some(Err(error)) => LineMeaning::Invalid(error),
            Some(Ok(mut events)) => {
                if is_etcd {
                    events.iter_mut().for_each(etcd_sentences::restore_ids);
                }
                let events: Vec<String> = events.iter().map(ToString::to_string).collect();
                LineMeaning::Events(events.join("; "))
            }
        }
    }

    /// Matches a line that has no colour codes.
    pub(super) fn find(&self, text: &str) -> Option<Match> {
        let printed = output_of_event(text);
        let printed = printed.and_then(|it| self.find_written(&without_colours(&it)));
        printed.or_else(|| self.find_written(text)).or_else(|| {
            let (pattern_line, events) = (self.etcd_line?, etcd_sentences::events(text)?);
            Some(Match { pattern_line, time_us: time::stamp_in(text), events: Ok(events) })
        })
    }

    fn find_written(&self, text: &str) -> Option<Match> {
        self.patterns.iter().find_map(|&(line, ref pattern)| {
            let captures = pattern.template.find(text)?;
            let events =
                pattern.events(&captures).map_err(|problem| PatternError { line, problem });
            Some(Match { pattern_line: line, time_us: captures.time_us, events })
        })
    }
}

/// Returns true for the line with which `go test` or the tester of 6.5840 begins a test.
fn begins_test(line: &str) -> bool {
    matches!(TestLine::of(line), TestLine::Run | TestLine::Title)
}

fn is_pattern(line: &str) -> bool {
    line.trim_start().chars().next().is_some_and(|first| first != '#')
}
