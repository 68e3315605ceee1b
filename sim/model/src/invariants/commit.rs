//! The invariants of committed entries: state machine safety (I6), commit durability (I7) and the
//! commit rule (I8).

use raft_core::{EntryId, StateRole};

use super::checker_state::CheckerState;
use super::evidence::{Evidence, Fingerprint, Peer, Peers};
use super::fact::{Logged, State};
use super::{BrokenInvariant, Invariant, OrCheck};

/// Checks I8, I6 and I7 when a commit index has changed. It is enough to check the entry at the new
/// commit index, because log matching (I4) covers all entries before it.
pub(super) fn check_state(seen: &CheckerState, id: u64, now: &State) -> Option<BrokenInvariant> {
    let peer = seen.peer(id);
    if now.commit == peer.state.commit {
        return None;
    }
    let term = peer.log.term(now.commit)?;
    let entry = EntryId::new(term, now.commit);
    // A leader may learn from other peers that an older entry is committed.
    let heard = seen.committed.covers(entry);
    let is_new = seen.unbroken(Invariant::CommitRule);
    if now.role == StateRole::Leader && term != now.term && !heard && is_new {
        let before = Evidence::Leads { peer: Peer(id), term: now.term };
        let now = Evidence::CommitsOtherTerm { entry };
        return BrokenInvariant::of_entry(Invariant::CommitRule, entry, before, now);
    }
    contradiction(seen, id, now.commit).or_check(seen, || undurable(seen, id, entry))
}

/// I6: an entry that a peer considers committed must equal the entry that was committed first at
/// that index.
fn contradiction(seen: &CheckerState, id: u64, commit: u64) -> Option<BrokenInvariant> {
    let index = commit.min(seen.committed.last());
    let (first, own) = (seen.committed.term(index)?, seen.peer(id).log.term(index)?);
    if first == own {
        return None;
    }
    let (first, own) = (EntryId::new(first, index), EntryId::new(own, index));
    let before = Evidence::WasCommitted { entry: first };
    let now = Evidence::HoldsForCommitted { peer: Peer(id), entry: own };
    BrokenInvariant::of_entry(Invariant::StateMachineSafety, own, before, now)
}

/// I7: when an entry is first committed, it must be on the disks of a quorum, in both halves of a
/// joint configuration. Peers that are down count, because their disks keep the entry. A peer may
/// know that an entry is committed before the entry is on its own disk. Even the leader may still
/// be writing the entry.
fn undurable(seen: &CheckerState, id: u64, entry: EntryId) -> Option<BrokenInvariant> {
    if entry.index <= seen.committed.last() {
        return None;
    }
    let members = &seen.peer(id).members;
    let has_quorum = |half: &[u64]| 2 * seen.holders(half, entry).count() > half.len();
    let lacking = members.halves().filter(|half| !has_quorum(half)).count();
    if lacking == 0 || members.incoming.is_empty() {
        return None;
    }
    // If only one half has a quorum, the leader ignored the other half.
    let one_half = members.is_joint() && lacking == 1;
    let invariant = if one_half { Invariant::Membership } else { Invariant::CommitDurability };
    let with_holders =
        |half: &[u64]| (Peers(half.to_vec()), Peers(seen.holders(half, entry).collect()));
    let (voters, holders) = with_holders(&members.incoming);
    let before = if members.is_joint() {
        let (outgoing, outgoing_holders) = with_holders(&members.outgoing);
        Evidence::OnDisksOfBoth { voters, holders, outgoing, outgoing_holders }
    } else {
        Evidence::OnDisks { voters, holders }
    };
    BrokenInvariant::of_entry(invariant, entry, before, Evidence::Commits { peer: Peer(id), entry })
}

/// I6: a peer applies committed entries in order and once, and the state machine is then the same
/// on every peer.
pub(super) fn check_applied(
    seen: &CheckerState,
    id: u64,
    entry: Logged,
    state: Option<u64>,
) -> Option<BrokenInvariant> {
    let EntryId { term, index } = entry.id;
    let applied = seen.peer(id).applied;
    let peer = Peer(id);
    let applies = || Evidence::Applies { peer, entry: entry.id };
    let broken = |before: Evidence, now: Evidence| {
        BrokenInvariant::of_entry(Invariant::StateMachineSafety, entry.id, before, now)
    };
    if index != applied + 1 {
        let before = Evidence::HadAppliedUpTo { peer, index: applied };
        return broken(before, Evidence::ItApplies { entry: entry.id });
    }
    if index > seen.committed.last() {
        let last = seen.committed.last_id();
        return broken(Evidence::NobodyCommittedAfter { last }, applies());
    }
    if let Some(first) = seen.committed.term(index).filter(|&first| first != term) {
        return broken(Evidence::WasCommitted { entry: EntryId::new(first, index) }, applies());
    }
    if let Some(slot) = seen.slots.get(index, term).filter(|slot| slot.hash != entry.hash) {
        let before = Evidence::LoggedWith { entry: entry.id, data: Fingerprint(slot.hash) };
        return broken(before, Evidence::AppliesWith { peer, data: Fingerprint(entry.hash) });
    }
    let (known, own) = (seen.state_at(index)?, state?);
    if known == own {
        return None;
    }
    let before = Evidence::StateAfter { state: Fingerprint(known), entry: entry.id };
    broken(before, Evidence::StateOf { peer, state: Fingerprint(own) })
}
