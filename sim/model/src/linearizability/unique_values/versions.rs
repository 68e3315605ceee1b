//! Finds the version that each operation on one key reads or writes.

use rustc_hash::FxHashMap;

use crate::linearizability::history::{Answer, Call, History, Operation, Outcome};
use crate::linearizability::possible_states::Budget;

/// The version of the absent key at the start.
pub(super) const INITIAL: usize = 0;
/// The version of every value that no sequence of writes can make.
pub(super) const IMPOSSIBLE: usize = 1;
/// Stands in a table for a text that several writes have.
const AMBIGUOUS: usize = usize::MAX;
/// Looking up this many bytes counts as one state of the budget.
const BYTES_FOR_ONE_STATE: usize = 256;

/// A value together with the write that made it.
#[derive(Clone, Copy, Debug)]
pub(super) struct Version {
    /// The version that the write itself has in [`Access::writes`]. It differs from this version
    /// only for an append, whose result depends on its place in the order.
    pub(super) write: usize,
    /// The version that an append or a compare-and-swap replaces.
    pub(super) parent: Option<usize>,
}

/// What the answer to an operation says.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Claim {
    /// There is no answer.
    Nothing,
    /// The write took effect.
    Wrote,
    /// The key had this version.
    Saw(usize),
    /// The key did not have this version: a compare-and-swap failed.
    SawOtherThan(usize),
}

/// An operation, reduced to versions.
#[derive(Clone, Copy, Debug)]
pub(super) struct Access {
    /// The position of the operation in the history.
    pub(super) operation: usize,
    pub(super) invoked: u64,
    /// The time of the answer, or `u64::MAX`.
    pub(super) returned: u64,
    /// The version that the operation makes if it takes effect. An append has one without a parent
    /// here, which stands for a result that nobody saw.
    pub(super) writes: Option<usize>,
    pub(super) claim: Claim,
}

impl Access {
    pub(super) fn is_answered(&self) -> bool {
        self.claim != Claim::Nothing
    }

    /// The access with its answer treated as unknown. None if it only reads.
    pub(super) fn loosened(&self) -> Option<Self> {
        self.writes.map(|_| Self { returned: u64::MAX, claim: Claim::Nothing, ..*self })
    }
}

/// Whether a compare-and-swap that failed counts as a possible origin of its new value.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum FailedSwaps {
    DoNotWrite,
    /// An explanation treats answers as unknown, and the swap may then have succeeded.
    MayWrite,
}

/// The versions of one key, and the operations on it.
#[derive(Debug)]
pub(super) struct Versions {
    pub(super) all: Vec<Version>,
    pub(super) accesses: Vec<Access>,
}

impl Versions {
    /// `operations` are positions in `history`. Returns none if the key needs the search, or if the
    /// budget is used up.
    pub(super) fn new(
        history: &History,
        operations: &[usize],
        failed_swaps: FailedSwaps,
        budget: &mut Budget,
    ) -> Option<Self> {
        budget.spend(operations.len())?;
        let mut origins = Origins::new(operations.len());
        let mut accesses = Vec::with_capacity(operations.len());
        for &at in operations {
            let operation = &history.operations()[at];
            let writes = match (&operation.outcome, operation.answer()) {
                (Outcome::Refused, _) => continue,
                (_, Some(Answer::Swapped { swapped: false, .. }))
                    if failed_swaps == FailedSwaps::DoNotWrite =>
                {
                    None
                }
                _ => origins.add_write(&operation.call),
            };
            let (invoked, returned) = (operation.invoked, operation.returned());
            if writes.is_some() || returned.is_some() {
                let (returned, claim) = (returned.unwrap_or(u64::MAX), Claim::Nothing);
                accesses.push(Access { operation: at, invoked, returned, writes, claim });
            }
        }
        // An empty append has no place in a text, but it creates the key.
        if origins.append_lengths.contains(&0) {
            return None;
        }
        for access in &mut accesses {
            let operation = &history.operations()[access.operation];
            if let (Call::Cas { expected, .. }, Some(new)) = (&operation.call, access.writes) {
                origins.versions[new].parent = Some(origins.find(expected.as_deref(), budget)?);
            }
            access.claim = origins.claim(operation, budget)?;
        }
        Some(Self { all: origins.versions, accesses })
    }
}

/// Finds the writes that made a value.
struct Origins<'a> {
    versions: Vec<Version>,
    /// The call of each write, by its version.
    calls: Vec<Option<&'a Call>>,
    /// The version of the absent key. It is ambiguous if an operation removes the key.
    absent: usize,
    /// The versions of the texts that a put or a compare-and-swap writes.
    written: FxHashMap<&'a str, usize>,
    /// [`Access::writes`] of each append, by the text that it adds.
    appended: FxHashMap<&'a str, usize>,
    /// The different lengths of the texts in `appended`, sorted.
    append_lengths: Vec<usize>,
    /// The results of `find_with_appends` for texts and their prefixes.
    found: FxHashMap<&'a str, usize>,
    /// The prefixes on which `find_with_appends` is working. The last is the shortest.
    pending: Vec<&'a str>,
    /// The number of operations, for the size of the tables.
    operations: usize,
}

impl<'a> Origins<'a> {
    fn new(operations: usize) -> Self {
        let mut versions = Vec::with_capacity(2 * operations + 2);
        versions.extend([INITIAL, IMPOSSIBLE].map(|write| Version { write, parent: None }));
        let mut calls = Vec::with_capacity(operations + 2);
        calls.resize(versions.len(), None);
        Self {
            versions,
            calls,
            absent: INITIAL,
            written: FxHashMap::default(),
            appended: FxHashMap::default(),
            append_lengths: Vec::new(),
            found: FxHashMap::default(),
            pending: Vec::new(),
            operations,
        }
    }

    /// Returns the version that `call` writes, or none if it only reads.
    fn add_write(&mut self, call: &'a Call) -> Option<usize> {
        let write = self.versions.len();
        let entry = match call {
            Call::Put { value, .. } | Call::Cas { new: Some(value), .. } => {
                Some((&mut self.written, value))
            }
            Call::Append { value, .. } => {
                if let Err(at) = self.append_lengths.binary_search(&value.len()) {
                    self.append_lengths.insert(at, value.len());
                }
                Some((&mut self.appended, value))
            }
            Call::Delete { .. } | Call::Cas { new: None, .. } => None,
            _ => return None,
        };
        match entry {
            Some((table, text)) => {
                if table.is_empty() {
                    table.reserve(self.operations);
                }
                let first = table.entry(text).or_insert(write);
                if *first != write {
                    // Equal swaps share a version: they replace the same one, so only one succeeds.
                    if matches!(call, Call::Cas { .. })
                        && self.calls.get(*first) == Some(&Some(call))
                    {
                        return Some(*first);
                    }
                    *first = AMBIGUOUS;
                }
            }
            None => self.absent = AMBIGUOUS,
        }
        self.versions.push(Version { write, parent: None });
        self.calls.push(Some(call));
        Some(write)
    }

    /// Returns none if the answer needs the search.
    fn claim(&mut self, operation: &'a Operation, budget: &mut Budget) -> Option<Claim> {
        Some(match (&operation.call, operation.answer()) {
            (_, None) => Claim::Nothing,
            (_, Some(Answer::Value(value))) => Claim::Saw(self.find(value.as_deref(), budget)?),
            (Call::Cas { expected, .. }, Some(Answer::Swapped { swapped, found })) => match found {
                // The answer contradicts itself, and the search has a sentence for that.
                Some(found) if (found == expected) != *swapped => return None,
                _ if *swapped => Claim::Wrote,
                Some(found) => Claim::Saw(self.find(found.as_deref(), budget)?),
                // An append that nobody saw could make the expected value by chance.
                None if !self.appended.is_empty() => return None,
                None => Claim::SawOtherThan(self.find(expected.as_deref(), budget)?),
            },
            _ => Claim::Wrote,
        })
    }

    /// Returns the version that has `value`. Returns none if there may be several, or if the budget
    /// is used up.
    fn find(&mut self, value: Option<&'a str>, budget: &mut Budget) -> Option<usize> {
        let version = match value {
            None => self.absent,
            Some(text) if text.is_empty() || self.appended.is_empty() => self.written_version(text),
            Some(text) => self.find_with_appends(text, budget)?,
        };
        (version != AMBIGUOUS).then_some(version)
    }

    fn written_version(&self, text: &str) -> usize {
        self.written.get(text).copied().unwrap_or(IMPOSSIBLE)
    }

    /// Takes appends off the end of `text` in every possible way. The loop replaces a recursion,
    /// because one text can hold more appends than the stack has room for.
    fn find_with_appends(&mut self, text: &'a str, budget: &mut Budget) -> Option<usize> {
        if let Some(version) = self.found.get(text) {
            return Some(*version);
        }
        if self.found.is_empty() {
            self.found.reserve(self.operations);
            // An append takes an absent key as empty.
            self.found.insert("", either(self.absent, self.written_version("")));
        }
        let mut version = IMPOSSIBLE;
        self.pending.push(text);
        while let Some(&text) = self.pending.last() {
            budget.spend(self.append_lengths.len() + text.len() / BYTES_FOR_ONE_STATE)?;
            match self.origin(text) {
                Ok(origin) => {
                    version = origin;
                    self.found.insert(text, version);
                    self.pending.pop();
                }
                Err(prefix) => self.pending.push(prefix),
            }
        }
        Some(version)
    }

    /// Returns the version of `text`, or a prefix whose version must be found first.
    fn origin(&mut self, text: &'a str) -> Result<usize, &'a str> {
        let mut last_append = None;
        for length in self.append_lengths.iter().take_while(|length| **length <= text.len()) {
            let Some((prefix, end)) = text.split_at_checked(text.len() - length) else { continue };
            let Some(&write) = self.appended.get(end) else { continue };
            match *self.found.get(prefix).ok_or(prefix)? {
                IMPOSSIBLE => {}
                parent if parent == AMBIGUOUS || write == AMBIGUOUS || last_append.is_some() => {
                    return Ok(AMBIGUOUS);
                }
                parent => last_append = Some(Version { write, parent: Some(parent) }),
            }
        }
        let appended = last_append.map_or(IMPOSSIBLE, |version| {
            self.versions.push(version);
            self.versions.len() - 1
        });
        Ok(either(appended, self.written_version(text)))
    }
}

/// The version of a value that may have come about in two ways.
fn either(one: usize, other: usize) -> usize {
    match (one, other) {
        (IMPOSSIBLE, version) | (version, IMPOSSIBLE) => version,
        _ => AMBIGUOUS,
    }
}
