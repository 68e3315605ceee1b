//! After a crash, a peer still has the term, the vote and the entries that it has confirmed in
//! messages.

use raft_core::EntryId;
use raft_model::invariants::evidence::Evidence;

use super::elections::Ballot;
use super::{Change, EventAtPeer, Findings, OutgoingMessage};
use crate::recording::{MessageType, Observation, PEERS_MAX, Symptom, Vote, position};

#[derive(Default)]
pub(super) struct Restarts([Promises; PEERS_MAX]);

/// The term, vote and entry that a peer has confirmed in messages. Anything else may be lost in a
/// crash.
#[derive(Default)]
struct Promises {
    term: Option<(EventAtPeer, u64)>,
    vote: Option<Ballot>,
    entry: Option<(EventAtPeer, EntryId)>,
    /// True from a start of the peer until the next line that shows its log.
    awaits_log: bool,
}

impl Restarts {
    pub(super) fn forget(&mut self, id: u64) {
        self.0[position(id)] = Promises::default();
    }

    pub(super) fn check(&mut self, change: &Change<'_>, findings: &mut Findings<'_>) {
        let promises = &mut self.0[position(change.place.id)];
        if change.before.term.is_none() {
            promises.check_state(change, findings);
        }
        promises.awaits_log |= change.starts();
        if promises.awaits_log && change.peer.log.last_index().is_some() {
            promises.awaits_log = false;
            promises.check_log(change, findings);
        }
        // Stop tracking a vote or entry that a running peer removes. Other checks judge the
        // removal.
        if change.peer.state.vote == Some(Vote::Nobody) {
            promises.vote = None;
        }
        if change.seen.iter().any(|seen| matches!(seen, Observation::Removed { .. })) {
            promises.entry = None;
        }
        change.sent().filter(|sent| !sent.is_lost).for_each(|sent| promises.add(change, &sent));
    }
}

impl Promises {
    fn check_state(&self, change: &Change<'_>, findings: &mut Findings<'_>) {
        let (place, peer, state) = (change.place, change.place.peer(), change.peer.state);
        let Some(term) = state.term else { return };
        if let Some((earlier, value)) = self.term.filter(|(_, told)| term < *told) {
            let before = (earlier, Evidence::HadTerm { peer, value });
            findings.add(
                Symptom::TermLost,
                None,
                [before, (place, Evidence::RestartsInTerm { peer, term })],
            );
        }
        if let Some(ballot) = self.vote.filter(|ballot| ballot.term == term)
            && state.vote == Some(Vote::Nobody)
        {
            let now = (place, Evidence::RestartsWithoutVote { peer, term });
            findings.add(Symptom::VoteLost, None, [ballot.fact(), now]);
        }
    }

    fn check_log(&mut self, change: &Change<'_>, findings: &mut Findings<'_>) {
        let peer = change.place.peer();
        // If the term has risen since the restart, a new leader may have overwritten the log.
        let is_as_started =
            change.starts() || change.peer.state.term <= self.term.map(|(_, term)| term);
        if let Some((earlier, entry)) =
            self.entry.take_if(|(_, entry)| change.peer.log.lacks(*entry))
            && is_as_started
        {
            let before = (earlier, Evidence::Acknowledges { peer, entry });
            let now = (change.place, Evidence::RestartsWithout { peer, entry });
            findings.add(Symptom::EntriesLost, Some(entry.index), [before, now]);
        }
    }

    fn add(&mut self, change: &Change<'_>, sent: &OutgoingMessage<'_>) {
        let place = change.place;
        // A message of another term is a pre-vote, or it was queued before the peer changed its
        // term.
        let Some(term) = sent.term().filter(|term| change.peer.state.term == Some(*term)) else {
            return;
        };
        if self.term.is_none_or(|(_, told)| told != term) {
            self.term = Some((place, term));
        }
        self.vote = Ballot::in_message(change, sent).or(self.vote);
        if let Some(entry) = confirmed_entry(change, sent)
            && self.entry.is_none_or(|(_, told)| told.index < entry.index)
        {
            self.entry = Some((place, entry));
        }
    }
}

/// The last entry that a message confirms. That of a snapshot counts only for a Raft that names its
/// stage: the labs' recorders cannot be sure of a snapshot's term, nor of the time of its write.
fn confirmed_entry(change: &Change<'_>, sent: &OutgoingMessage<'_>) -> Option<EntryId> {
    let (log, message) = (&change.peer.log, sent.message);
    let index = match message.kind {
        MessageType::AppendResponse if message.reject == Some(false) => {
            message.index.or_else(|| sent.request?.last_index())?
        }
        MessageType::SnapshotResponse => log.snapshot_index(),
        _ => return None,
    };
    let term = match log.entry(index) {
        Some(entry) => entry.term,
        None => log.term(index).filter(|_| index > 0 && change.recording.header.stage.is_some())?,
    };
    Some(EntryId::new(term, index))
}
