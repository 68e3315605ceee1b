//! A request tells the truth about its sender.
//!
//! It may leave long after it was built, so it is compared with all that its sender was in the
//! request's term and since.

use std::collections::{BTreeMap, BTreeSet};

use raft_core::EntryId;
use raft_model::invariants::evidence::{Evidence, Peer};

use super::MessageRule::*;
use super::{Breach, Breaches, Change, Commits, Sent, entry_at, last_entry};
use crate::recording::{MessageType, PEERS_MAX, position};

#[derive(Default)]
pub(super) struct Requests {
    /// The ids of each term's leaders.
    leaders: BTreeMap<u64, Vec<u64>>,
    /// The term and the id of each peer that has requested a vote.
    candidates: BTreeSet<(u64, u64)>,
    /// Each term and last entry that a peer has had since its start.
    log_ends: [Vec<(Option<u64>, Option<EntryId>)>; PEERS_MAX],
}

impl Requests {
    pub(super) fn follow(&mut self, change: &Change<'_>, commits: &Commits, found: &mut Breaches) {
        let id = change.place.id;
        if let Some(term) = change.won_term() {
            self.leaders.entry(term).or_default().push(id);
            // A winner's first requests may be recorded before its role.
            found.all.retain(|it| (it.rule, it.id, it.numbers[0]) != (SenderDoesNotLead, id, term));
        }
        let ends = &mut self.log_ends[position(id)];
        let now = (change.peer.state.term, last_entry(&change.peer.log, commits));
        if change.starts() {
            ends.clear();
        }
        if ends.last() != Some(&now) {
            ends.push(now);
        }
    }

    pub(super) fn check(
        &mut self,
        change: &Change<'_>,
        sent: Sent<'_>,
        commits: &Commits,
        found: &mut Breaches,
    ) {
        let Some((term, own)) = sent.term().zip(change.peer.state.term) else { return };
        found.fitting_terms += if term == own { 1 } else { -1 };
        self.candidates.extend((!sent.is_of_leader()).then_some((term, change.place.id)));
        let breach = match sent.is_of_leader() {
            // The recorded state lags behind.
            _ if term > own => None,
            false => self.of_candidate(change, sent, term),
            true if change.peer.leads() && term == own => of_leader(change, sent, commits),
            true => self.of_other_peer(change, sent, term),
        };
        if let Some(breach) = breach {
            found.add(change, [sent.line; 3], breach);
        }
    }

    fn of_other_peer(&self, change: &Change<'_>, sent: Sent<'_>, term: u64) -> Option<Breach> {
        let (state, message) = (change.peer.state, sent.message);
        let proof = match self.leaders.get(&term) {
            Some(leaders) if leaders.contains(&change.place.id) => return None,
            Some(leaders) => Some(Evidence::Leads { peer: Peer(leaders[0]), term }),
            None if !self.leaders.is_empty()
                && state.term == Some(term)
                && state.role.is_some() =>
            {
                // A winner's role may be recorded late, but nobody wins without requesting votes.
                let may_have_won = self.candidates.is_empty()
                    || self.candidates.contains(&(term, change.place.id));
                (!may_have_won).then_some(Evidence::NobodyLeads {})
            }
            None => return None,
        };
        // A recorder tells the type by the RPC's name, and a reply may be an RPC of its own.
        let is_request = message.entries.is_some()
            || message.kind == MessageType::Snapshot && message.log_term.is_some();
        Some((SenderDoesNotLead, [term, 0], proof.filter(|_| is_request)))
    }

    fn of_candidate(&self, change: &Change<'_>, sent: Sent<'_>, term: u64) -> Option<Breach> {
        let all = &self.log_ends[position(change.place.id)];
        let first = all.iter().rposition(|(own, _)| *own < Some(term))?;
        let ends: Vec<EntryId> =
            all[first..].iter().map(|(_, last)| *last).collect::<Option<_>>()?;
        let (last, log_term) = (ends[0], sent.message.log_term?);
        if ends.iter().all(|end| end.term != log_term) {
            let proof = Evidence::LogEnds { peer: change.place.peer(), last };
            return Some((WrongLastLogTerm, [log_term, last.term], Some(proof)));
        }
        // Many Rafts compare the lengths of their logs, which may be off by one on both sides.
        let index = sent.message.index?;
        let tolerance = u64::from(!change.recording.header.tasks);
        let is_wrong = ends.iter().all(|end| end.index.abs_diff(index) > tolerance);
        is_wrong.then_some((WrongLastLogIndex, [index, last.index], None))
    }
}

/// A leader's log only grows, so it still has what an earlier request describes.
fn of_leader(change: &Change<'_>, sent: Sent<'_>, commits: &Commits) -> Option<Breach> {
    let (message, peer) = (sent.message, change.peer);
    if let Some(named) = sent.entry()
        && let Some(EntryId { term, index }) = entry_at(&peer.log, named.index, commits)
        && term != named.term
    {
        if message.kind == MessageType::Snapshot {
            return Some((WrongSnapshotTerm, [named.term, term], None));
        }
        // A heartbeat need not fill the field, and nobody need compare a committed entry.
        let is_needed = message.entries > Some(0) && peer.log.entry(index).is_some();
        let proof = Evidence::HasTermAt { peer: change.place.peer(), term, index };
        return Some((WrongPrevLogTerm, [named.term, term], is_needed.then_some(proof)));
    }
    let (told, own) = message.commit.zip(peer.state.commit).filter(|(told, own)| told > own)?;
    // The new commit index may be recorded after the request, but the copies are not.
    let entry = entry_at(&peer.log, told, commits)?;
    let lacking = change.peers.iter().filter(|it| it.log.lacks(entry)).count();
    (lacking * 2 >= change.peers.len()).then_some((WrongLeaderCommit, [told, own], None))
}
