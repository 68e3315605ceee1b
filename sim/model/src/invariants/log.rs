//! I3 leader append-only, I4 log matching, I9 truncation, I10 order.

use raft_core::{EntryId, StateRole};

use super::checker_state::CheckerState;
use super::evidence::{Evidence, Fingerprint, Peer};
use super::fact::{DurableNumbers, Logged, State};
use super::slots::Slot;
use super::terms::Terms;
use super::{BrokenInvariant, Invariant, OrCheck};

/// Checks I9, I3 and I10 after an event.
pub(super) fn check_state(seen: &CheckerState, id: u64, now: &State) -> Option<BrokenInvariant> {
    let peer = seen.peer(id);
    let before = &peer.state;
    if let Some(lost) = peer.lost_from {
        if lost <= before.commit && seen.unbroken(Invariant::Truncation) {
            return cut(id, before.commit, Evidence::CutsMemory { from: lost });
        }
        let leads_on = now.role == StateRole::Leader && peer.leads() && now.term == before.term;
        if leads_on && seen.unbroken(Invariant::LeaderAppendOnly) {
            let (peer, term, last) = (Peer(id), now.term, before.last);
            let led = Evidence::LeadsWithLog { peer, term, last };
            let lost = Evidence::ReplacesOwnEntries { from: lost };
            return BrokenInvariant::new(Invariant::LeaderAppendOnly, led, lost);
        }
    }
    let State { base, applied, commit, last, term, installing, .. } = *now;
    // When a peer accepts a snapshot, `base` and `commit` advance at once. `applied` advances only
    // when the snapshot is installed, so it may be below `base` until then.
    let in_order = (base <= applied || installing)
        && base <= commit
        && applied <= commit
        && commit <= last.index
        && last.term <= term;
    if in_order {
        return None;
    }
    let now = Evidence::LogNumbers { peer: Peer(id), term, base, applied, commit, last };
    BrokenInvariant::new(Invariant::LogOrder, Evidence::MustNotDecrease {}, now)
}

fn cut(id: u64, commit: u64, now: Evidence) -> Option<BrokenInvariant> {
    let before = Evidence::KnowsCommitted { peer: Peer(id), commit };
    BrokenInvariant::new(Invariant::Truncation, before, now)
}

/// I10: a new entry leaves no gap, and its term is not lower than the term of the previous entry.
/// Also checks I4.
pub(super) fn check_appended(
    seen: &CheckerState,
    id: u64,
    entry: Logged,
) -> Option<BrokenInvariant> {
    let log = &seen.peer(id).log;
    follows(id, log, entry).or_check(seen, || matching(seen, id, log, entry))
}

/// Checks I10 and I4 for the entries that a peer loads from its disk when it starts.
pub(super) fn check_loaded(seen: &CheckerState, id: u64, entry: Logged) -> Option<BrokenInvariant> {
    check_appended(seen, id, entry)
}

fn follows(id: u64, log: &Terms, entry: Logged) -> Option<BrokenInvariant> {
    let EntryId { term, index } = entry.id;
    let previous = index.checked_sub(1).and_then(|index| log.term(index));
    // Entries that a snapshot has replaced cannot be compared.
    if previous.is_some_and(|previous| previous <= term) || index <= log.base().index {
        return None;
    }
    let before = match previous {
        Some(term) => Evidence::HasTermAt { peer: Peer(id), term, index: index - 1 },
        None => Evidence::LogEnds { peer: Peer(id), last: log.last_id() },
    };
    BrokenInvariant::of_entry(
        Invariant::LogOrder,
        entry.id,
        before,
        Evidence::Appends { entry: entry.id },
    )
}

/// I4: two entries with the same index and term have the same data, and their predecessors have the
/// same term.
fn matching(seen: &CheckerState, id: u64, log: &Terms, entry: Logged) -> Option<BrokenInvariant> {
    let EntryId { term, index } = entry.id;
    let first = seen.slots.get(index, term)?;
    let previous_term = log.term(index.checked_sub(1)?)?;
    let now = Slot { term, hash: entry.hash, previous_term };
    if now == first {
        return None;
    }
    let (peer, entry) = (Peer(id), entry.id);
    let (known, data) = (Fingerprint(first.hash), Fingerprint(now.hash));
    let (before, now) = match first.previous_term == previous_term {
        true => (
            Evidence::LogHasCommand { entry, data: known, previous_term },
            Evidence::PeerHasOtherCommand { peer, entry, data, previous_term },
        ),
        false => (
            Evidence::LogHas { entry, data: known, previous_term: first.previous_term },
            Evidence::PeerHas { peer, entry, data, previous_term },
        ),
    };
    BrokenInvariant::of_entry(Invariant::LogMatching, entry, before, now)
}

/// I9: a snapshot must not replace the log if it ends before the commit index, because that removes
/// committed entries.
pub(super) fn check_replaced(
    seen: &CheckerState,
    id: u64,
    base: EntryId,
) -> Option<BrokenInvariant> {
    let commit = seen.peer(id).state.commit;
    if base.index >= commit {
        return None;
    }
    let before = Evidence::KnowsCommitted { peer: Peer(id), commit };
    let now = Evidence::SnapshotReplacesLog { last: base };
    BrokenInvariant::of_entry(Invariant::Truncation, base, before, now)
}

/// I9 and I4, on the disk. A peer may write the same entry again.
pub(super) fn check_stored(seen: &CheckerState, id: u64, entry: Logged) -> Option<BrokenInvariant> {
    let disk = &seen.peer(id).disk;
    let EntryId { term, index } = entry.id;
    let other = disk.log.term(index).is_some_and(|own| own != term);
    let is_committed = index <= disk.hard.commit && index > disk.log.base().index;
    if other && is_committed && seen.unbroken(Invariant::Truncation) {
        return cut(id, disk.hard.commit, Evidence::CutsStorage { from: index });
    }
    matching(seen, id, &disk.log, entry)
}

/// I9, on the disk: the log never ends before the commit index.
pub(super) fn check_stored_end(
    seen: &CheckerState,
    id: u64,
    hard: DurableNumbers,
) -> Option<BrokenInvariant> {
    let commit = seen.peer(id).disk.hard.commit;
    if hard.last >= commit {
        return None;
    }
    cut(id, commit, Evidence::CutsStorage { from: hard.last + 1 })
}
