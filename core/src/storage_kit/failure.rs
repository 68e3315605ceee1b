//! The checks of the kit, and the report of one that fails.

use alloc::format;
use alloc::string::String;
use alloc::vec::Vec;
use core::fmt::{self, Debug};

/// A property of a storage on which the core relies.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub enum Check {
    /// A new storage has its first members and no entries.
    NewStorage,
    /// The storage keeps term, vote and commit index, also if only one of them changes.
    HardState,
    /// The storage returns each range of the appended entries, and their terms.
    Append,
    /// Reads before the log fail with `Compacted`, and reads after it with `Unavailable`.
    OutOfRange,
    /// `entries` returns as many entries as fit into `max_size`, and at least one.
    MaxSize,
    /// The storage keeps all fields of an entry.
    EntryFields,
    /// Entries replace all stored entries from their first index on, also a longer tail.
    ConflictingTail,
    /// Writing the same entries again changes nothing.
    RepeatedEntries,
    /// The storage keeps all five fields of the members, and names their index correctly if at all.
    Members,
    /// A compaction keeps the later entries, and the term of the entry before the first.
    Compaction,
    /// The storage has a snapshot that contains all removed entries and only applied ones.
    CreatedSnapshot,
    /// A snapshot and `earlier_members` name the members at their own index.
    SnapshotMembers,
    /// `snapshot_reaching` never returns a snapshot that ends before the requested index.
    SnapshotReaching,
    /// A received snapshot replaces the members and a shorter log.
    ReceivedSnapshot,
    /// A received snapshot replaces the members that were stored for an earlier change, also after a
    /// restart.
    MembersBeforeSnapshot,
    /// A received snapshot replaces a conflicting log, also a longer one.
    SnapshotOverConflict,
    /// The storage accepts the same snapshot again, and keeps the entries after it.
    RepeatedSnapshot,
    /// The storage of a joining peer is empty, and keeps a vote and a snapshot.
    EmptyStorage,
    /// The storage keeps the order of a long log, and all 64 bits of indices, terms and ids.
    LargeNumbers,
    /// The storage answers as `MemStorage` does after random operations.
    RandomOperations,
}

/// A wrong answer of a storage, and the steps that lead to it. Entries are written as `index@term`.
#[derive(Clone, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub struct Failure {
    /// The check that failed.
    pub check: Check,
    /// What the kit did, from the creation of the storage on.
    pub steps: Vec<String>,
    /// The call of the storage or of the fixture whose result was wrong.
    pub call: String,
    /// The right result.
    pub expected: String,
    /// The actual result.
    pub found: String,
}

impl fmt::Display for Failure {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        writeln!(f, "the check {:?} failed after these steps:", self.check)?;
        for (number, step) in (1u64..).zip(&self.steps) {
            writeln!(f, "  {number}. {step}")?;
        }
        write!(f, "call:     {}\nexpected: {}\nfound:    {}", self.call, self.expected, self.found)
    }
}

impl core::error::Error for Failure {}

/// A [`Failure`] without its check and its steps.
pub(super) struct Mismatch {
    call: String,
    expected: String,
    found: String,
}

/// The result of a step or a comparison.
pub(super) type Checked<T = ()> = Result<T, Mismatch>;

impl Mismatch {
    pub(super) fn new(call: &str, expected: impl Into<String>, found: impl Into<String>) -> Self {
        Self { call: call.into(), expected: expected.into(), found: found.into() }
    }

    pub(super) fn into_failure(self, check: Check, steps: Vec<String>) -> Failure {
        Failure { check, steps, call: self.call, expected: self.expected, found: self.found }
    }
}

pub(super) fn equal<T: Debug + PartialEq>(call: &str, expected: &T, found: &T) -> Checked {
    if expected == found {
        return Ok(());
    }
    Err(Mismatch::new(call, format!("{expected:?}"), format!("{found:?}")))
}

pub(super) fn succeeds<T>(call: &str, result: Result<T, impl Debug>) -> Checked<T> {
    result.map_err(|error| Mismatch::new(call, "no error", format!("Err({error:?})")))
}

pub(super) fn within(call: &str, min: u64, max: u64, found: u64) -> Checked {
    if (min..=max).contains(&found) {
        return Ok(());
    }
    let expected = if min == max { format!("{min}") } else { format!("{min} to {max}") };
    Err(Mismatch::new(call, expected, format!("{found}")))
}
