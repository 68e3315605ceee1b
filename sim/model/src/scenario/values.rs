//! The sizes of values. Long values need limits and abbreviations that short ones do not.

use std::borrow::Cow;

use super::command::Command;
use super::outcome::{Outcome, Reply};
use super::{Op, Quantity, ScenarioError, TimedCommand, in_range};

/// The longest value.
pub(crate) const VALUE_BYTES_MAX: usize = 64 << 10;
/// The longest value that texts show in full. Longer values count towards [`LONG_BYTES_MAX`].
pub(crate) const SHORT_VALUE_BYTES_MAX: usize = 1_024;
/// Maximum total size of the long values in the commands of a run. The limit on the number of
/// commands already bounds the size of the short values.
pub const LONG_BYTES_MAX: usize = 32 << 20;
/// The bytes that a text shows of each end of a long value.
const END_BYTES: usize = 8;

/// Formats a value for display. For a value of more than 1,024 bytes, shows only its two ends and
/// its length.
pub fn abridged<V: AsRef<[u8]> + ?Sized>(value: &V) -> Cow<'_, str> {
    abridge(value.as_ref())
}

fn abridge(value: &[u8]) -> Cow<'_, str> {
    let length = value.len();
    if length <= SHORT_VALUE_BYTES_MAX {
        return String::from_utf8_lossy(value);
    }
    let start = String::from_utf8_lossy(&value[..END_BYTES]);
    let end = String::from_utf8_lossy(&value[length - END_BYTES..]);
    // Cutting a multi-byte character leaves replacement characters. Remove them.
    let is_cut = char::REPLACEMENT_CHARACTER;
    format!("{}…{} ({length} B)", start.trim_end_matches(is_cut), end.trim_start_matches(is_cut))
        .into()
}

/// The size of the long values in these commands.
pub fn long_bytes(commands: &[TimedCommand]) -> usize {
    commands.iter().map(|timed| timed.command.long_bytes()).sum()
}

/// Returns an error if `bytes`, the total size of a run's long values, exceeds the limit.
pub fn validate_long_bytes(bytes: usize) -> Result<(), ScenarioError> {
    in_range(
        Quantity::LongValuesKib,
        bytes.div_ceil(1_024) as u64,
        0,
        (LONG_BYTES_MAX / 1_024) as u64,
    )
}

impl Command {
    /// The size of its long values.
    pub fn long_bytes(&self) -> usize {
        let Self::Request { op, .. } = self else { return 0 };
        op.bytes_in_values_above(SHORT_VALUE_BYTES_MAX)
    }
}

impl Op {
    /// Returns true if the operation reads or writes `key`, by name or as part of a range.
    pub fn touches_key(&self, key: &str) -> bool {
        match self {
            Self::Put { key: own, .. }
            | Self::Get { key: own }
            | Self::Delete { key: own }
            | Self::Cas { key: own, .. } => own == key,
            Self::Scan { start, end, .. } | Self::DeleteRange { start, end } => {
                key >= start.as_str() && (end.is_empty() || key < end.as_str())
            }
            Self::Batch { ops } => ops.iter().any(|op| op.touches_key(key)),
            _ => false,
        }
    }

    /// The size of its values.
    pub fn value_bytes(&self) -> usize {
        self.bytes_in_values_above(0)
    }

    fn bytes_in_values_above(&self, length: usize) -> usize {
        let size = |value: &String| if value.len() > length { value.len() } else { 0 };
        match self {
            Self::Put { value, .. } => size(value),
            Self::Cas { expected, new, .. } => expected.iter().chain(new).map(size).sum(),
            Self::Batch { ops } => ops.iter().map(|op| op.bytes_in_values_above(length)).sum(),
            _ => 0,
        }
    }
}

impl Outcome {
    /// The size of the values that were read, with their keys if it was a scan.
    pub fn value_bytes(&self) -> usize {
        if let Self::Done(reply) = self { reply.value_bytes() } else { 0 }
    }
}

impl Reply {
    fn value_bytes(&self) -> usize {
        match self {
            Self::Value(Some(value)) | Self::Swapped { previous: Some(value), .. } => value.len(),
            Self::Pairs(pairs) => pairs.iter().map(|(key, value)| key.len() + value.len()).sum(),
            Self::Batch(replies) => replies.iter().map(Self::value_bytes).sum(),
            _ => 0,
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_long_value_is_shown_by_its_ends_and_no_letter_is_cut() {
        let short = "x".repeat(SHORT_VALUE_BYTES_MAX);
        assert_eq!(abridged(&short), short);
        let long = format!("a{short}z");
        assert_eq!(abridged(&long), "axxxxxxx…xxxxxxxz (1026 B)");
        assert_eq!(abridged(&"值".repeat(400)), "值值…值值 (1200 B)");
    }

    #[test]
    fn only_long_values_count_for_the_limit_of_a_run() {
        let value = |length| Some("x".repeat(length));
        let swap = Op::Cas { key: "k".into(), expected: value(1_024), new: value(1_025) };
        let batch = Op::Batch { ops: vec![swap.clone(), swap, Op::Get { key: "k".into() }] };
        assert_eq!(batch.value_bytes(), 2 * (1_024 + 1_025));
        assert_eq!(Command::request(batch).long_bytes(), 2 * 1_025);
    }
}
