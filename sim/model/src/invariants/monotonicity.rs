//! I11 monotonicity.

use super::checker_state::CheckerState;
use super::evidence::{Evidence, Peer};
use super::fact::{DurableNumbers, FollowerProgress, State};
use super::{BrokenInvariant, Invariant};

fn went_back(before: Evidence, now: u64) -> Option<BrokenInvariant> {
    BrokenInvariant::new(Invariant::Monotonicity, before, Evidence::HasNow { value: now })
}

/// Checks that term, commit index and applied index in memory do not decrease while the process
/// runs.
pub(super) fn check_state(seen: &CheckerState, id: u64, now: &State) -> Option<BrokenInvariant> {
    let (peer, before) = (Peer(id), &seen.peer(id).state);
    if now.term < before.term {
        return went_back(Evidence::HadTerm { peer, value: before.term }, now.term);
    }
    if now.commit < before.commit {
        return went_back(Evidence::HadCommit { peer, value: before.commit }, now.commit);
    }
    if now.applied < before.applied {
        return went_back(Evidence::HadApplied { peer, value: before.applied }, now.applied);
    }
    None
}

/// Checks that the term and the commit index on the disk do not decrease.
pub(super) fn check_stored(
    seen: &CheckerState,
    id: u64,
    now: DurableNumbers,
) -> Option<BrokenInvariant> {
    durable(id, seen.peer(id).disk.hard, (now.term, now.commit))
}

fn durable(id: u64, before: DurableNumbers, (term, commit): (u64, u64)) -> Option<BrokenInvariant> {
    let peer = Peer(id);
    if term < before.term {
        return went_back(Evidence::HadDurableTerm { peer, value: before.term }, term);
    }
    if commit < before.commit {
        return went_back(Evidence::HadDurableCommit { peer, value: before.commit }, commit);
    }
    None
}

/// Checks that a peer does not restart with a lower term, commit index or applied index than its
/// disk has. A peer may forget a term that was never durable, because I12 ensures that no message
/// has mentioned that term.
pub(super) fn check_started(seen: &CheckerState, id: u64, now: &State) -> Option<BrokenInvariant> {
    let peer = seen.peer(id);
    if !peer.known {
        return None;
    }
    if let Some(broken) = durable(id, peer.disk.hard, (now.term, now.commit)) {
        return Some(broken);
    }
    let applied = peer.disk.applied;
    if now.applied < applied {
        let before = Evidence::HadDurableApplied { peer: Peer(id), value: applied };
        return went_back(before, now.applied);
    }
    None
}

/// Checks a leader's progress for one follower. The next index must be above the match index, and
/// the match index must not decrease while the leader stays in its term.
pub(super) fn check_progress(
    seen: &CheckerState,
    id: u64,
    now: FollowerProgress,
) -> Option<BrokenInvariant> {
    let FollowerProgress { of, matched, next } = now;
    let peer = Peer(id);
    if next <= matched {
        let before = Evidence::KnowsMatch { peer, of: Peer(of), index: matched };
        let now = Evidence::WouldSendNext { index: next };
        return BrokenInvariant::new(Invariant::Monotonicity, before, now);
    }
    let known = seen.peer(id).progress.iter().find(|known| known.of == of)?;
    if matched >= known.matched {
        return None;
    }
    went_back(Evidence::HadMatch { peer, of: Peer(of), value: known.matched }, matched)
}
