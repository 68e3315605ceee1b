//! Mistakes in a file of patterns.

use thiserror::Error;

/// A pattern that cannot be used.
#[derive(Clone, Debug, PartialEq, Eq, Error)]
#[error("line {line} of the patterns: {problem}")]
pub struct PatternError {
    /// The line of the pattern, counted from 1.
    pub line: usize,
    /// Why the pattern cannot be used.
    pub problem: PatternProblem,
}

/// The mistake in a pattern.
#[derive(Clone, Debug, PartialEq, Eq, Error)]
pub enum PatternProblem {
    /// The template, the arrow or the event is missing.
    #[error("write a line of the log, then =>, then an event such as state")]
    Incomplete,
    /// There is no placeholder with this name.
    #[error("there is no placeholder {{{0}}}; {{*}} stands for any text")]
    Placeholder(String),
    /// There is no event with this name.
    #[error("there is no event {0}")]
    Event(String),
    /// This word after the name of an event does not set a field of the event.
    #[error("{0} does not set a field of this event")]
    Field(String),
    /// The event needs this field.
    #[error("the event needs {{{0}}}")]
    Missing(&'static str),
    /// This field cannot have this value.
    #[error("{0} cannot be {1}")]
    Value(&'static str, String),
}
