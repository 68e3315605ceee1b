//! I17 exactly once, for answers. A store must give exactly one answer to each attempt that it did
//! not refuse, unless its process stops first. This module detects a second answer. A missing
//! answer is detected when the whole cluster is idle.
//!
//! An attempt may reach a peer several times, because the network can copy messages. Each copy
//! counts.

use std::collections::hash_map::Entry;

use rustc_hash::FxHashMap;

use super::checker_state::CheckerState;
use super::evidence::{Evidence, Peer};
use super::fact::Fact;
use super::{BrokenInvariant, Invariant};

/// The number of answers that are still due, by store, request and attempt.
#[derive(Clone, Debug, Default)]
pub(crate) struct PendingAnswers {
    counts: FxHashMap<Attempt, u32>,
    /// The latest attempt, which is not in `counts` yet. A store refuses most attempts at once, so
    /// this field saves an insertion into the map and a removal.
    latest: Option<Attempt>,
}

/// A store, a request and the number of an attempt.
type Attempt = (u64, u64, u32);

impl PendingAnswers {
    pub(super) fn add(&mut self, fact: &Fact<'_>) {
        match *fact {
            Fact::Asked { store, request, attempt } => {
                if let Some(earlier) = self.latest.replace((store, request, attempt)) {
                    *self.counts.entry(earlier).or_default() += 1;
                }
            }
            Fact::Refused { store, request, attempt }
            | Fact::Replied { store, request, attempt } => self.remove((store, request, attempt)),
            Fact::Stopped { store } => {
                self.latest.take_if(|(of, ..)| *of == store);
                self.counts.retain(|(of, ..), _| *of != store);
            }
            _ => {}
        }
    }

    fn remove(&mut self, attempt: Attempt) {
        if self.latest == Some(attempt) {
            self.latest = None;
        } else if let Entry::Occupied(mut count) = self.counts.entry(attempt) {
            *count.get_mut() -= 1;
            if *count.get() == 0 {
                count.remove();
            }
        }
    }

    /// Returns the number of answers that `store` must still give, and the lowest id of a request
    /// that waits for such an answer.
    pub(crate) fn of_store(&self, store: u64) -> (usize, Option<u64>) {
        let all = || self.counts.iter().chain(self.latest.as_ref().zip(Some(&1)));
        let due = || all().filter(|((of, ..), _)| *of == store);
        let count = due().map(|(_, count)| *count as usize).sum();
        (count, due().map(|((_, request, _), _)| *request).min())
    }

    fn contains(&self, attempt: Attempt) -> bool {
        self.latest == Some(attempt) || self.counts.contains_key(&attempt)
    }
}

/// I17: a store must not answer an attempt that never reached it, or that it has answered or
/// refused before.
pub(super) fn check_reply(
    seen: &CheckerState,
    (store, request, attempt): Attempt,
) -> Option<BrokenInvariant> {
    if seen.pending_answers.contains((store, request, attempt)) {
        return None;
    }
    let attempt = attempt.into();
    let before = Evidence::OwesNoAnswer { store: Peer(store), attempt, request };
    BrokenInvariant::new(Invariant::ExactlyOnce, before, Evidence::AnswersOnceMore {})
}
