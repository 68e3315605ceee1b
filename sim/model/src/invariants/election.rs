//! I1 election safety, I2 one vote a term, I5 leader completeness.

use raft_core::StateRole;

use super::checker_state::CheckerState;
use super::evidence::{Evidence, Peer, PeerNumber};
use super::fact::{DurableNumbers, SentMessage, State};
use super::{BrokenInvariant, Invariant};

/// I1: a term has at most one leader in the whole run. I5: a new leader has every entry that was
/// committed in an earlier term. It is enough to check the last of these entries, because log
/// matching (I4) covers all entries before it.
pub(super) fn check_leader(seen: &CheckerState, id: u64, now: &State) -> Option<BrokenInvariant> {
    let peer = seen.peer(id);
    let before = &peer.state;
    let unchanged = (before.term, before.role, before.leader) == (now.term, now.role, now.leader);
    if unchanged {
        return None;
    }
    let term = now.term;
    let followed = if now.role == StateRole::Leader { id } else { now.leader };
    if let Some(&leader) = seen.leaders.get(&term).filter(|&&leader| leader != followed)
        && followed != 0
        && seen.unbroken(Invariant::ElectionSafety)
    {
        let peer = Peer(id);
        let now = if followed == id {
            Evidence::LeadsToo { peer }
        } else {
            Evidence::Follows { peer, leader: Peer(followed) }
        };
        let before = Evidence::Leads { peer: Peer(leader), term };
        return BrokenInvariant::new(Invariant::ElectionSafety, before, now);
    }
    if !now.begins_to_lead(before) {
        return None;
    }
    let committed = seen.committed_before(term).filter(|entry| !peer.log.covers(*entry))?;
    BrokenInvariant::of_entry(
        Invariant::LeaderCompleteness,
        committed,
        Evidence::CommittedEarlier { entry: committed },
        Evidence::LeaderLacksIt { term, last: now.last },
    )
}

/// I2, in memory: a peer does not change its vote within a term, as long as its process runs.
pub(super) fn check_vote_in_memory(
    seen: &CheckerState,
    id: u64,
    now: &State,
) -> Option<BrokenInvariant> {
    let before = &seen.peer(id).state;
    let kept = now.term != before.term || before.vote == 0 || now.vote == before.vote;
    if kept { None } else { changed(id, now.term, before.vote, now.vote) }
}

/// I2, on the disk: the durable vote does not change within a term.
pub(super) fn check_vote_on_disk(
    seen: &CheckerState,
    id: u64,
    now: DurableNumbers,
) -> Option<BrokenInvariant> {
    let before = seen.peer(id).disk.hard;
    let kept = now.term != before.term || before.vote == 0 || now.vote == before.vote;
    if kept { None } else { changed(id, now.term, before.vote, now.vote) }
}

/// I2, after a restart: the peer must remember each vote that it sent. It may forget a vote that it
/// never sent.
pub(super) fn check_vote_after_restart(
    seen: &CheckerState,
    id: u64,
    now: &State,
) -> Option<BrokenInvariant> {
    let sent = seen.peer(id).vote_in(now.term).filter(|&vote| vote != now.vote)?;
    changed(id, now.term, sent, now.vote)
}

/// I2, when a vote is sent: the peer sent no other vote in this term, and this vote is on its disk.
/// If the disk already has a later term, the vote need not be on the disk, because the peer can
/// never return to the term of the vote.
pub(super) fn check_sent_vote(
    seen: &CheckerState,
    id: u64,
    message: &SentMessage,
) -> Option<BrokenInvariant> {
    let (term, candidate) = (message.term, message.vote(id)?);
    let peer = seen.peer(id);
    if let Some(other) = peer.vote_in(term).filter(|&other| other != candidate) {
        return changed(id, term, other, candidate);
    }
    let disk = peer.disk.hard;
    // A candidate may ask for votes before its own vote is durable. The request promises nothing to
    // others.
    if candidate == id || disk.term > term || (disk.term, disk.vote) == (term, candidate) {
        return None;
    }
    let (peer, candidate) = (Peer(id), Peer(candidate));
    let before = Evidence::DiskHasVote { peer, term: disk.term, vote: PeerNumber(disk.vote) };
    BrokenInvariant::new(Invariant::VoteOnce, before, Evidence::SendsVote { peer, term, candidate })
}

fn changed(id: u64, term: u64, before: u64, now: u64) -> Option<BrokenInvariant> {
    let before = Evidence::Voted { peer: Peer(id), candidate: Peer(before), term };
    let now = match now {
        0 => Evidence::VoteForgotten {},
        _ => Evidence::VotesFor { candidate: Peer(now) },
    };
    BrokenInvariant::new(Invariant::VoteOnce, before, now)
}

impl State {
    /// Returns true if the peer won an election since `before`.
    pub(super) fn begins_to_lead(&self, before: &Self) -> bool {
        let leads = |state: &Self| state.role == StateRole::Leader;
        leads(self) && !(leads(before) && before.term == self.term)
    }
}
