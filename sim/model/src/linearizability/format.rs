//! Histories as JSON lines. The format is documented in `docs/histories.md`.

use serde::Serialize;
use strum::{IntoStaticStr, VariantArray};
use thiserror::Error;

use super::history::{Answer, Call, History, HistoryError, Operation, Outcome};
use crate::sorting;

/// The maximum length of an event. The answer to a scan may contain many values.
pub const LINE_BYTES_MAX: usize = 32 << 20;
/// The maximum length of a history in bytes.
pub const BYTES_MAX: usize = 1 << 28;
/// The maximum number of operations in a history.
pub(crate) const OPERATIONS_MAX: usize = 1_000_000;

/// Why a history cannot be read.
#[derive(Debug, Error)]
#[error("line {line}: {why}")]
pub struct FormatError {
    /// The number of the line, from 1.
    pub line: usize,
    /// The problem with that line.
    #[source]
    pub why: LineError,
}

/// The problem with a line.
#[derive(Debug, Error)]
#[non_exhaustive]
pub enum LineError {
    /// The line is not JSON, or a field is missing or has the wrong type.
    #[error("{}", in_line(.0))]
    Json(#[from] serde_json::Error),
    /// The line or the history is too long.
    #[error("the history exceeds the limit of {max} {what}")]
    TooMuch {
        /// The unit that exceeds its limit.
        what: &'static str,
        /// The limit.
        max: usize,
    },
    /// An operation lacks a field.
    #[error("{f} requires the field {field:?}")]
    Missing {
        /// The operation.
        f: &'static str,
        /// The name of the missing field.
        field: &'static str,
    },
    /// The answer to an operation lacks a field.
    #[error("an ok event for {f} requires the field {field:?}")]
    MissingAnswer {
        /// The operation.
        f: &'static str,
        /// The name of the missing field.
        field: &'static str,
    },
    /// A process began an operation before its previous operation ended.
    #[error("process {process} still has a pending operation from line {began}")]
    Busy {
        /// The id of the process with the open operation.
        process: u64,
        /// The line on which the last operation began.
        began: usize,
    },
    /// A process got an answer without an operation.
    #[error("process {0} has no pending operation to complete")]
    NotBegun(u64),
    /// Only some of the lines have a time.
    #[error("`time` must be set on every line or on none")]
    Time,
    /// The operation is not valid.
    #[error("{0}")]
    History(#[from] HistoryError),
}

/// The text of a JSON error without the line number, which [`FormatError`] adds.
fn in_line(error: &serde_json::Error) -> String {
    error.to_string().replace(" at line 1 column ", " at column ")
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize)]
#[serde(rename_all = "snake_case")]
pub(super) enum Type {
    Invoke,
    Ok,
    Fail,
    Info,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, VariantArray, IntoStaticStr)]
#[serde(rename_all = "snake_case")]
#[strum(serialize_all = "snake_case")]
pub(super) enum F {
    Put,
    Append,
    Get,
    Delete,
    DeleteRange,
    Scan,
    Cas,
    Batch,
}

/// A field that may be missing (`None`) or null (`Some(None)`). Null stands for an absent key.
type Nullable = Option<Option<String>>;

/// The arguments and results of an operation. The fields depend on the operation.
#[derive(Clone, Debug, Default, PartialEq, Serialize)]
struct Fields {
    #[serde(skip_serializing_if = "Option::is_none")]
    f: Option<F>,
    #[serde(skip_serializing_if = "Option::is_none")]
    key: Option<String>,
    #[serde(skip_serializing_if = "Option::is_none")]
    value: Nullable,
    #[serde(skip_serializing_if = "Option::is_none")]
    start: Option<String>,
    #[serde(skip_serializing_if = "Option::is_none")]
    end: Option<String>,
    #[serde(skip_serializing_if = "Option::is_none")]
    limit: Option<u32>,
    #[serde(skip_serializing_if = "Option::is_none")]
    expected: Nullable,
    #[serde(skip_serializing_if = "Option::is_none")]
    new: Nullable,
    #[serde(skip_serializing_if = "Option::is_none")]
    calls: Option<Vec<Fields>>,
    #[serde(skip_serializing_if = "Option::is_none")]
    pairs: Option<Vec<(String, String)>>,
    #[serde(skip_serializing_if = "Option::is_none")]
    swapped: Option<bool>,
    #[serde(skip_serializing_if = "Option::is_none")]
    found: Nullable,
    #[serde(skip_serializing_if = "Option::is_none")]
    answers: Option<Vec<Fields>>,
}

/// One event.
#[derive(Clone, Debug, Serialize)]
struct Line {
    process: u64,
    #[serde(rename = "type")]
    kind: Type,
    #[serde(skip_serializing_if = "Option::is_none")]
    id: Option<u64>,
    #[serde(skip_serializing_if = "Option::is_none")]
    time: Option<u64>,
    #[serde(flatten)]
    fields: Fields,
}

impl Type {
    pub(super) const ALL: [(&str, Self); 4] =
        [("invoke", Self::Invoke), ("ok", Self::Ok), ("fail", Self::Fail), ("info", Self::Info)];
}

impl F {
    pub(super) const ALL: [Self; Self::VARIANTS.len()] = *Self::VARIANTS.as_array().unwrap();

    pub(super) fn name(self) -> &'static str {
        self.into()
    }
}

fn call_fields(call: &Call) -> Fields {
    let mut fields = Fields::default();
    let (f, of) = match call {
        Call::Put { key, value } => {
            fields.value = Some(Some(value.clone()));
            (F::Put, Some(key))
        }
        Call::Append { key, value } => {
            fields.value = Some(Some(value.clone()));
            (F::Append, Some(key))
        }
        Call::Get { key } => (F::Get, Some(key)),
        Call::Delete { key } => (F::Delete, Some(key)),
        Call::DeleteRange { start, end } => {
            (fields.start, fields.end) = (Some(start.clone()), Some(end.clone()));
            (F::DeleteRange, None)
        }
        Call::Scan { start, end, limit } => {
            (fields.start, fields.end) = (Some(start.clone()), Some(end.clone()));
            fields.limit = (*limit != 0).then_some(*limit);
            (F::Scan, None)
        }
        Call::Cas { key, expected, new } => {
            (fields.expected, fields.new) = (Some(expected.clone()), Some(new.clone()));
            (F::Cas, Some(key))
        }
        Call::Batch(calls) => {
            fields.calls = Some(calls.iter().map(call_fields).collect());
            (F::Batch, None)
        }
    };
    (fields.f, fields.key) = (Some(f), of.cloned());
    fields
}

fn answer_fields(answer: &Answer) -> Fields {
    let mut fields = Fields::default();
    match answer {
        Answer::Done => {}
        Answer::Value(value) => fields.value = Some(value.clone()),
        Answer::Pairs(pairs) => fields.pairs = Some(pairs.clone()),
        Answer::Swapped { swapped, found } => {
            (fields.swapped, fields.found) = (Some(*swapped), found.clone());
        }
        Answer::Batch(answers) => {
            fields.answers = Some(answers.iter().map(answer_fields).collect());
        }
    }
    fields
}

/// Returns the history as JSON lines, sorted by time. A refused operation ends with `fail`, and an
/// operation with an unknown outcome ends with `info`. Both lines have the time of the call.
///
/// # Errors
///
/// This cannot fail, because every history can be written as JSON.
pub fn write_history(history: &History) -> Result<Vec<String>, serde_json::Error> {
    let mut lines: Vec<(u64, bool, Line)> = Vec::new();
    for operation in history.operations() {
        let Operation { id, client, invoked, call, outcome } = operation;
        let line = |kind, time, fields| Line {
            process: *client,
            kind,
            id: Some(*id),
            time: Some(time),
            fields,
        };
        lines.push((*invoked, false, line(Type::Invoke, *invoked, call_fields(call))));
        let (kind, at, fields) = match outcome {
            Outcome::Done { at, answer } => (Type::Ok, *at, answer_fields(answer)),
            Outcome::Refused => (Type::Fail, *invoked, Fields::default()),
            Outcome::Unknown => (Type::Info, *invoked, Fields::default()),
        };
        lines.push((at, true, line(kind, at, fields)));
    }
    sorting::sort_by_key(&mut lines, |(at, ends, _)| (*at, *ends));
    lines.iter().map(|(.., line)| serde_json::to_string(line)).collect()
}
