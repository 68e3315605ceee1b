//! Recognizes facts that cannot break an invariant, because another peer has reported the same.
//!
//! Every peer appends, stores and executes each entry. The first report is checked in full. For the
//! other peers it is enough to see that their report is equal.

use super::checker_state::CheckerState;
use super::fact::{Fact, Logged};
use super::slots::Slot;
use super::terms::Terms;

impl CheckerState {
    /// Returns true if `fact` only repeats an earlier report, and so needs no check.
    #[cfg_attr(not(any(debug_assertions, target_arch = "wasm32")), inline(always))]
    pub(super) fn is_repeat(&self, fact: &Fact<'_>) -> bool {
        match *fact {
            Fact::Appended { peer, entry } => self.continues(&self.peer(peer).log, entry),
            Fact::Stored { peer, entry } => self.continues(&self.peer(peer).disk.log, entry),
            Fact::Loaded { peer, entry } => self.reloads(peer, entry),
            Fact::Executed { command, .. } => self.clients.was_just_executed(command),
            _ => false,
        }
    }

    /// As [`add`](Self::add), for a repeat. It changes at most the log of the reporting peer.
    #[cfg_attr(not(any(debug_assertions, target_arch = "wasm32")), inline(always))]
    pub(super) fn add_repeat(&mut self, fact: &Fact<'_>) {
        match *fact {
            Fact::Appended { peer, entry } | Fact::Loaded { peer, entry } => {
                self.peer_mut(peer).log.push(entry.id);
            }
            Fact::Stored { peer, entry } => self.peer_mut(peer).disk.log.push(entry.id),
            _ => {}
        }
    }

    /// Returns true if `entry` comes right after the end of `log`, as it did in another log.
    /// Membership changes have more rules, so they never count.
    #[inline]
    fn continues(&self, log: &Terms, entry: Logged) -> bool {
        let (last, id) = (log.last_id(), entry.id);
        let slot = Slot { term: id.term, hash: entry.hash, previous_term: last.term };
        !entry.change
            && id.index.checked_sub(1) == Some(last.index)
            && last.term <= id.term
            && self.slots.get(id.index, id.term) == Some(slot)
    }

    /// Returns true if a starting peer loads a committed entry that it was seen to store.
    fn reloads(&self, peer: u64, entry: Logged) -> bool {
        let seen = self.peer(peer);
        entry.id.index <= self.committed.last()
            && seen.disk.log.term(entry.id.index) == Some(entry.id.term)
            && self.continues(&seen.log, entry)
    }
}
