//! Names a history that the checker has refuted.

use std::collections::{BTreeMap, BTreeSet};

use raft_model::linearizability::Explanation;

use super::logs::{self, Server};
use super::{Cause, Fault, Followed};
use crate::recording::client_action::{AnswerOutcome, RequestOp};
use crate::recording::{Content, Recording, Symptom};

/// So many of the writes that a wrong read has seen are shown with it.
const CONTEXT_MAX: usize = 2;
/// The search for a repeated write looks at so many writes. Each costs a pass over the recording.
const RECENT_WRITES: usize = 12;

/// A wrong answer and the requests around it. Requests are positions in `all`.
struct Case<'a> {
    recording: &'a Recording,
    all: &'a [Followed],
    /// The request whose answer fits no order.
    failing: usize,
    /// The other requests that the checker needs for the contradiction.
    core: Vec<usize>,
    /// The writes of the failing request's key that began before its answer.
    writes: Vec<usize>,
}

/// What a case has turned out to be, with the requests that show it.
type Named = (Symptom, Cause, Vec<usize>);

pub(super) fn name(recording: &Recording, all: &[Followed], why: &Explanation) -> Option<Fault> {
    let mut core: Vec<usize> = why.core.iter().filter_map(|id| usize::try_from(*id).ok()).collect();
    let failing = core.pop()?;
    core.sort_unstable_by_key(|at| all[*at].answer_line());
    let is_write = |at: &usize| {
        let other = &all[*at];
        other.is_write()
            && other.has_key_of(&all[failing])
            && Some(other.line) < all[failing].answer_line()
    };
    let case =
        Case { recording, all, failing, core, writes: (0..all.len()).filter(is_write).collect() };
    let has_versions = case.writes.iter().any(|at| all[*at].request.version.is_some());
    let seen = case.writes_seen_by(failing);
    let named =
        if has_versions { case.with_versions() } else { case.with_appends(seen.as_deref()) };
    let (symptom, cause, mut requests) = named.unwrap_or_else(|| {
        (
            Symptom::AnswersContradict,
            case.deposed(failing).unwrap_or(Cause::Unknown),
            case.core.clone(),
        )
    });
    if requests.last() != Some(&failing) {
        requests.push(failing);
    }
    let context = seen.unwrap_or_default().into_iter().rev().take(CONTEXT_MAX).collect();
    Some(Fault {
        symptom,
        cause,
        sources: sources(all, &requests),
        requests,
        context,
        deadline: None,
    })
}

/// The first request that has ended with an error.
pub(super) fn error_answer(all: &[Followed]) -> Option<Fault> {
    let requests = vec![all.iter().position(|it| it.outcome() == Some(AnswerOutcome::Error))?];
    Some(Fault {
        symptom: Symptom::RequestFails,
        cause: Cause::Unknown,
        sources: sources(all, &requests),
        requests,
        context: Vec::new(),
        deadline: None,
    })
}

/// The results from which the answers of the two facts came.
fn sources(all: &[Followed], requests: &[usize]) -> [Option<usize>; 2] {
    let result =
        |from_end: usize| all[*requests.iter().rev().nth(from_end)?].last_served()?.result_line;
    [result(1), result(0)]
}

impl Case<'_> {
    /// Splits the value of a read into the writes that made it. None if no writes can make it.
    fn writes_seen_by(&self, read: usize) -> Option<Vec<usize>> {
        let by_value: BTreeMap<&str, usize> =
            self.writes.iter().map(|at| (&*self.all[*at].request.value, *at)).collect();
        let lengths: BTreeSet<usize> =
            by_value.keys().map(|it| it.len()).filter(|it| *it > 0).collect();
        let (mut rest, mut seen) = (&*self.all[read].read()?.value, Vec::new());
        while !rest.is_empty() {
            let longest = |length: &usize| Some((*length, *by_value.get(rest.get(..*length)?)?));
            let (length, write) = lengths.iter().rev().find_map(longest)?;
            rest = &rest[length..];
            seen.push(write);
        }
        Some(seen)
    }

    fn is_unique(&self, write: usize) -> bool {
        let value = &self.all[write].request.value;
        !value.is_empty()
            && self.writes.iter().filter(|it| self.all[**it].request.value == *value).count() == 1
    }

    fn indexes_of(&self, write: usize) -> Option<Vec<u64>> {
        let entries = logs::entries_of(self.recording, self.all, &self.all[write])?;
        Some(entries.iter().map(|entry| entry.index).collect())
    }

    fn server_of(&self, request: usize) -> Option<Server> {
        logs::server_of(self.recording, &self.all[request])
    }

    fn deposed(&self, request: usize) -> Option<Cause> {
        let server = self.server_of(request).filter(|server| server.was_deposed)?;
        Some(Cause::OtherEntryAwaited { peer: server.peer })
    }

    fn with_appends(&self, seen: Option<&[usize]>) -> Option<Named> {
        self.all[self.failing].read()?;
        let Some(seen) = seen else { return Some(self.never_written()) };
        let mut once = BTreeSet::new();
        if let Some(&write) = seen.iter().find(|it| !once.insert(**it) && self.is_unique(**it)) {
            return Some((Symptom::WriteTwice, self.cause_of_twice(write), vec![write]));
        }
        // The second effect of a write may follow a put that has erased its first.
        if let Some(&write) = seen
            .iter()
            .rev()
            .take(RECENT_WRITES)
            .find(|write| self.is_repeated_after_other(**write))
        {
            let mut requests = self.core.clone();
            requests.retain(|other| *other != write);
            requests.push(write);
            return Some((Symptom::WriteTwice, self.cause_of_twice(write), requests));
        }
        let (write, witness) = self.missed(seen)?;
        Some(self.name_missed(write, witness))
    }

    fn never_written(&self) -> Named {
        (
            Symptom::ValueNeverWritten,
            self.deposed(self.failing).unwrap_or(Cause::Unknown),
            Vec::new(),
        )
    }

    /// Returns true if a write has two entries, and between them lies one that the read should
    /// have seen in place of it.
    fn is_repeated_after_other(&self, write: usize) -> bool {
        let is_put = |at: usize| self.all[at].request.op == RequestOp::Put;
        let indexes = self.indexes_of(write).unwrap_or_default();
        let &[first, .., last] = indexes.as_slice() else { return false };
        let erases = |other: &usize| *other != write && (is_put(write) || is_put(*other));
        let others = self.writes.iter().copied().rev().take(RECENT_WRITES).filter(erases);
        let mut others = others.filter_map(|other| self.indexes_of(other)?.first().copied());
        let applied = self.server_of(self.failing).map_or(u64::MAX, |server| server.applied);
        last <= applied && others.any(|index| first < index && index < last)
    }

    fn cause_of_twice(&self, write: usize) -> Cause {
        match self.indexes_of(write).as_deref() {
            Some(&[index]) => Cause::EntryAppliedTwice { index },
            Some(&[first, .., second]) => {
                let until = self.all[self.failing].answer_line().unwrap_or_default();
                match logs::peer_with_snapshot_between(self.recording, [first, second], until) {
                    Some(peer) => Cause::RetryAppliedAfterSnapshot { first, second, peer },
                    None => Cause::RetryApplied { first, second },
                }
            }
            _ => Cause::Unknown,
        }
    }

    /// Finds a write that the failing read lacks, and that no put can have erased. Returns it with
    /// the request that proves its effect: the write itself, or an earlier read.
    fn missed(&self, seen: &[usize]) -> Option<(usize, usize)> {
        let (all, began) = (self.all, self.all[self.failing].line);
        let is_put = |at: &usize| all[*at].request.op == RequestOp::Put;
        let bases: Vec<usize> = match seen.first().filter(|first| is_put(first)) {
            Some(first) => {
                let value = &all[*first].request.value;
                self.writes.iter().copied().filter(|at| all[*at].request.value == *value).collect()
            }
            None => self
                .writes
                .iter()
                .copied()
                .filter(|at| is_put(at) && all[*at].request.value.is_empty())
                .collect(),
        };
        let is_missed = |write: &usize| {
            let follows =
                |base: &usize| all[*base].confirmed_at().is_some_and(|it| it < all[*write].line);
            !seen.contains(write) && self.is_unique(*write) && bases.iter().all(follows)
        };
        let is_earlier = |at: &usize| all[*at].answer_line().is_some_and(|line| line < began);
        let confirmed = self.writes.iter().copied().filter(|at| all[*at].confirmed_at().is_some());
        let by_itself = confirmed.filter(is_earlier).rfind(is_missed).map(|write| (write, write));
        let by_read =
            |read: usize| Some((self.writes_seen_by(read)?.into_iter().find(is_missed)?, read));
        by_itself.or_else(|| self.core.iter().copied().filter(is_earlier).find_map(by_read))
    }

    fn name_missed(&self, write: usize, witness: usize) -> Named {
        let requests = if write == witness { vec![write] } else { vec![write, witness] };
        let indexes = self.indexes_of(write);
        if indexes.as_ref().is_some_and(Vec::is_empty) {
            let cause = self.deposed(write).unwrap_or(Cause::NeverCommitted);
            let symptom = if write == witness { Symptom::WriteLost } else { Symptom::WriteMissed };
            return (symptom, cause, requests);
        }
        let index = indexes.and_then(|indexes| indexes.first().copied());
        let cause = match self.server_of(self.failing).zip(index) {
            Some((Server { peer, was_deposed: true, .. }, _)) => Cause::OtherEntryAwaited { peer },
            Some((Server { peer, applied, has_appended, .. }, index)) if applied < index => {
                match has_appended || !self.recording.has(Content::Logs) {
                    true => Cause::ReadBeforeApply { peer, applied, index },
                    false => Cause::ReadWithoutEntry { peer, applied, index },
                }
            }
            Some((Server { peer, loaded_snapshot, .. }, index)) if index <= loaded_snapshot => {
                Cause::SnapshotLacksWrite { peer, index }
            }
            Some((Server { peer, .. }, index)) => Cause::AppliedWithoutEffect { peer, index },
            None => Cause::Unknown,
        };
        (Symptom::WriteMissed, cause, requests)
    }

    fn with_versions(&self) -> Option<Named> {
        let (all, failing) = (self.all, &self.all[self.failing]);
        let is_refused = |at: usize| {
            matches!(all[at].outcome(), Some(AnswerOutcome::WrongVersion | AnswerOutcome::NoKey))
        };
        let seen = self.writes_seen_by(self.failing).and_then(|seen| seen.first().copied());
        let refused =
            seen.or(failing.is_write().then_some(self.failing)).filter(|at| is_refused(*at));
        if let Some(put) = refused.filter(|put| seen.is_some() || self.was_retried(*put)) {
            let cause = if self.was_retried(put) { Cause::RefusedOnRetry } else { Cause::Unknown };
            return Some((
                Symptom::RefusedPutTakesEffect,
                self.deposed(put).filter(|_| cause == Cause::Unknown).unwrap_or(cause),
                vec![put],
            ));
        }
        if seen.is_none() && failing.read().is_some_and(|read| !read.value.is_empty()) {
            return Some(self.never_written());
        }
        // The key had at most this version at the failing request, if its answer is true.
        let version = match failing.read() {
            Some(read) => read.version.unwrap_or(0),
            None if is_refused(self.failing) => failing.request.version?.checked_sub(1)?,
            None => failing.request.version?,
        };
        if failing.confirmed_at().is_some()
            && self.indexes_of(self.failing).is_some_and(|it| it.is_empty())
        {
            let cause = self.deposed(self.failing).unwrap_or(Cause::NeverCommitted);
            return Some((Symptom::WriteLost, cause, self.core.clone()));
        }
        let is_missed = |at: &usize| {
            let is_earlier = all[*at].confirmed_at().is_some_and(|line| line < failing.line);
            is_earlier && all[*at].request.version >= Some(version)
        };
        let write = self.writes.iter().copied().rfind(is_missed)?;
        Some(self.name_missed(write, write))
    }

    /// Returns true if a put has reached the log more than once, or may have.
    fn was_retried(&self, put: usize) -> bool {
        self.indexes_of(put).map_or(self.all[put].calls.len() > 1, |indexes| indexes.len() > 1)
    }
}
