//! I19 disk mirror: memory and disk of a peer agree.

use raft_core::EntryId;

use super::checker_state::CheckerState;
use super::evidence::{Evidence, Peer, PeerNumber};
use super::fact::{DurableNumbers, Logged, State};
use super::{BrokenInvariant, Invariant};

fn differs(disk: Evidence, now: Evidence) -> Option<BrokenInvariant> {
    BrokenInvariant::new(Invariant::DiskMirror, disk, now)
}

/// The durable last index must not be higher than the last entry that was written.
pub(super) fn check_stored(
    seen: &CheckerState,
    id: u64,
    hard: DurableNumbers,
) -> Option<BrokenInvariant> {
    let last = seen.peer(id).disk.log.last();
    if hard.last <= last {
        return None;
    }
    let disk = Evidence::DurableUpTo { peer: Peer(id), index: last };
    differs(disk, Evidence::StateSaysUpTo { index: hard.last })
}

/// A peer starts with exactly the durable state.
pub(super) fn check_started(
    seen: &CheckerState,
    id: u64,
    now: &State,
    base: EntryId,
) -> Option<BrokenInvariant> {
    let peer = seen.peer(id);
    let (disk, hard) = (&peer.disk, peer.disk.hard);
    let kept = (disk.log.base(), disk.log.last_id(), hard.term, hard.vote, disk.applied);
    let found = (base, now.last, now.term, now.vote, now.applied);
    if !peer.known || kept == found {
        return None;
    }
    let (base, last, term, vote, applied) = kept;
    let (peer, vote) = (Peer(id), PeerNumber(vote));
    let disk = Evidence::DurableState { peer, base, last, term, vote, applied };
    let (base, last, term, vote, applied) = found;
    let vote = PeerNumber(vote);
    differs(disk, Evidence::StartsWithState { base, last, term, vote, applied })
}

/// A peer starts with exactly the durable entries.
pub(super) fn check_loaded(seen: &CheckerState, id: u64, entry: Logged) -> Option<BrokenInvariant> {
    let EntryId { term, index } = entry.id;
    let kept = seen.peer(id).disk.log.term(index).filter(|&kept| kept != term)?;
    let disk = Evidence::DurableEntry { peer: Peer(id), entry: EntryId::new(kept, index) };
    differs(disk, Evidence::StartsWithEntry { entry: entry.id })
}

/// If no write is pending, memory and disk agree. The applied index on the disk may be older,
/// because entries can be applied again.
pub(super) fn check_idle(seen: &CheckerState, id: u64) -> Option<BrokenInvariant> {
    let peer = seen.peer(id);
    let (disk, hard, state) = (&peer.disk, peer.disk.hard, &peer.state);
    let kept = (disk.log.last_id(), hard.term, hard.vote);
    let held = (peer.log.last_id(), state.term, state.vote);
    if kept == held {
        return None;
    }
    let (last, term, vote) = kept;
    let disk = Evidence::DurableLog { peer: Peer(id), last, term, vote: PeerNumber(vote) };
    let (last, term, vote) = held;
    differs(disk, Evidence::LogInMemory { last, term, vote: PeerNumber(vote) })
}
