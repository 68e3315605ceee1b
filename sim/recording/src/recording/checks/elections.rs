//! Each term has at most one leader, each peer votes at most once in a term, and terms never
//! decrease.

use std::collections::BTreeMap;

use raft_core::StateRole;
use raft_model::invariants::evidence::{Evidence, Peer};

use super::{Change, EventAtPeer, Findings, OutgoingMessage};
use crate::recording::{Content, MessageType, Recording, Symptom, Vote};

#[derive(Clone, Default)]
pub(super) struct Elections {
    /// True if each vote that a peer gives to another has a line of a response.
    sees_responses: bool,
    /// The first leader of each term.
    leaders: BTreeMap<u64, EventAtPeer>,
    /// The first vote of each peer in each term.
    votes: BTreeMap<(u64, u64), Ballot>,
}

/// A vote for the peer with the id `candidate`.
#[derive(Clone, Copy)]
pub(super) struct Ballot {
    pub(super) place: EventAtPeer,
    pub(super) term: u64,
    pub(super) candidate: u64,
}

impl Ballot {
    /// The vote that a message gives. A candidate's request shows its vote for itself.
    pub(super) fn in_message(change: &Change<'_>, sent: &OutgoingMessage<'_>) -> Option<Self> {
        let (place, state, message) = (change.place, change.peer.state, sent.message);
        let term = sent.term()?;
        let campaigns = state.role == Some(StateRole::Candidate) && state.term == Some(term);
        let candidate = match message.kind {
            MessageType::VoteResponse if message.reject == Some(false) => {
                change.recording.id_of(message.to)
            }
            MessageType::Vote if campaigns => place.id,
            _ => return None,
        };
        Some(Self { place, term, candidate })
    }

    pub(super) fn fact(self) -> (EventAtPeer, Evidence) {
        let Self { place, term, candidate } = self;
        (place, Evidence::Voted { peer: place.peer(), candidate: Peer(candidate), term })
    }
}

impl Elections {
    pub(super) fn new(recording: &Recording) -> Self {
        let sent = |kind| {
            let messages = recording.events.iter().filter_map(|it| Some(it.action.sent()?.2));
            messages.filter(move |message| message.kind == kind)
        };
        // The peer protocol reports each message. So if nobody grants a vote, nobody has sent one.
        let would_see = recording.header.is_of_driver()
            && sent(MessageType::Vote).next().is_some()
            && sent(MessageType::VoteResponse).all(|response| response.reject.is_some());
        Self {
            sees_responses: recording.has(Content::VoteResponses) || would_see,
            ..Self::default()
        }
    }

    pub(super) fn forget(&mut self, id: u64) {
        self.votes.retain(|(voter, _), _| *voter != id);
    }

    pub(super) fn check(&mut self, change: &Change<'_>, findings: &mut Findings<'_>) {
        let (place, peer) = (change.place, change.place.peer());
        if let Some((old, new)) = change.before.term.zip(change.peer.state.term)
            && new < old
        {
            let before = (change.earlier(), Evidence::HadTerm { peer, value: old });
            findings.add(
                Symptom::TermFalls,
                None,
                [before, (place, Evidence::HasNow { value: new })],
            );
        }
        // Ignore votes in lost messages. To crash a peer, a test first disconnects the peer and
        // then copies its disk. The peer may still vote after the copy, but such a vote never
        // arrives. The editor's stages crash a peer at once.
        let sent = change.sent().filter(|sent| !sent.is_lost || change.recording.header.tasks);
        let ballots = sent.filter_map(|sent| Ballot::in_message(change, &sent));
        for ballot in ballots.chain(self.ballot_in_state(change)) {
            let first = *self.votes.entry((place.id, ballot.term)).or_insert(ballot);
            if first.candidate != ballot.candidate {
                let has_led = self.leaders.get(&ballot.term).is_some_and(|it| it.id == place.id);
                let gave_up = first.candidate == place.id
                    && !has_led
                    && change.peer.state.role == Some(StateRole::Follower)
                    && change.before.role == Some(StateRole::Follower);
                let symptom = if gave_up { Symptom::OwnVoteGivenAway } else { Symptom::TwoVotes };
                findings.add(symptom, None, [first.fact(), ballot.fact()]);
            }
        }
        if let Some(term) = change.won_term() {
            let first = *self.leaders.entry(term).or_insert(place);
            if first.id != place.id {
                let leads =
                    |place: EventAtPeer| (place, Evidence::Leads { peer: place.peer(), term });
                findings.add(Symptom::TwoLeaders, None, [leads(first), leads(place)]);
            }
        }
    }

    /// Returns the vote that the peer's state shows. This vote counts only if the recording cannot show
    /// vote responses, because a vote is not binding until it is sent.
    fn ballot_in_state(&self, change: &Change<'_>) -> Option<Ballot> {
        let (recording, state) = (change.recording, change.peer.state);
        let (Vote::For(number), term) = (state.vote?, state.term?) else { return None };
        let candidate = recording.id_of(number);
        // Many Rafts store the leader as their vote when they learn of the leader. This is
        // harmless.
        let has_won = self.leaders.get(&term).is_some_and(|leader| leader.id == candidate);
        let is_unsent = recording.has(Content::Messages) && candidate == change.place.id;
        let counts = !(self.sees_responses || has_won || is_unsent);
        (counts && candidate != 0).then_some(Ballot { place: change.place, term, candidate })
    }
}
