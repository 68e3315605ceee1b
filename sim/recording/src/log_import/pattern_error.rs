//! Mistakes in a file of patterns.

use thiserror::Error;

use super::pattern::event_names;
use super::template::placeholder_names;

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
    #[error("expected a log line, then =>, then an event such as state")]
    Incomplete,
    /// There is no placeholder with this name.
    #[error(
        "unknown placeholder {{{0}}}; available: {names} (any text)",
        names = placeholder_names()
    )]
    Placeholder(String),
    /// There is no event with this name.
    #[error("unknown event {0}; available: {names}", names = event_names())]
    Event(String),
    /// This word after the name of an event does not set a field of the event.
    #[error("{0} does not set a field of this event")]
    Field(String),
    /// As [`Field`](Self::Field), for an event that has other fields.
    #[error("{word} does not set a field of this event; available fields: {fields}")]
    OtherField {
        /// The word after the name of the event.
        word: String,
        /// The names of the event's fields.
        fields: String,
    },
    /// The event needs this field.
    #[error("this event requires {{{0}}}")]
    Missing(&'static str),
    /// This field cannot have this value.
    #[error("invalid value for {0}: {1}")]
    Value(&'static str, String),
}
