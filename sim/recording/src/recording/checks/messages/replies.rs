//! A caller heeds its replies: it takes a newer term, and leads only with a majority of votes.

use std::collections::BTreeSet;

use raft_model::invariants::evidence::{Evidence, Peers};

use super::MessageRule::{TermOfReplyIgnored, TooFewVotes};
use super::{Breaches, Change, EventAtPeer, Sent};
use crate::recording::{Action, MessageType, PEERS_MAX, RecordedPeer, Recording, position};

/// A caller may take this long to get its lock and read a reply.
const REACTION_US: u64 = 50_000;

#[derive(Default)]
pub(super) struct Replies([Caller; PEERS_MAX]);

#[derive(Default)]
struct Caller {
    /// The term and the position of its newest vote request.
    campaign: Option<(u64, usize)>,
    /// True if a vote or its refusal has arrived during that campaign.
    has_reply: bool,
    /// The term and the sender of each reply that may have granted a vote.
    votes: BTreeSet<(Option<u64>, u64)>,
    /// The positions of the sending and the arrival of a reply with a newer term.
    newer: Option<[usize; 2]>,
}

impl Replies {
    pub(super) fn receive(
        &mut self,
        recording: &Recording,
        place: EventAtPeer,
        reply: Sent<'_>,
        peer: &RecordedPeer,
    ) {
        let caller = &mut self.0[position(place.id)];
        let asked = reply.request.and_then(|line| Sent::at(recording, line)?.term());
        caller.has_reply |=
            reply.message.kind == MessageType::VoteResponse && reply.message.reject.is_some();
        if reply.message.kind == MessageType::VoteResponse && reply.message.reject != Some(true) {
            caller.votes.insert((asked.max(reply.term()), reply.from));
            caller.votes.insert((asked.or(reply.term()), reply.from));
        }
        // A caller may drop the replies to its earlier terms unread.
        if reply.term() > peer.state.term
            && !recording.header.tasks
            && (asked.is_none() || asked == peer.state.term)
        {
            caller.newer.get_or_insert([reply.line, recording.lines_of(place.event).start]);
        }
    }

    pub(super) fn follow(&mut self, change: &Change<'_>, found: &mut Breaches) {
        let (caller, recording) = (&mut self.0[position(change.place.id)], change.recording);
        if change.starts() {
            *caller = Caller::default();
        }
        let Some((term, send)) = caller.campaign.filter(|it| Some(it.0) == change.won_term())
        else {
            return;
        };
        let peers = &recording.header.peers;
        let has_voted =
            |peer: &&u64| [None, Some(term)].iter().any(|it| caller.votes.contains(&(*it, **peer)));
        let (votes, all) = (peers.iter().filter(has_voted).count() as u64 + 1, peers.len() as u64);
        // Without a reply, the votes may have come in a way that the recording does not show.
        let can_count =
            !recording.header.members_change && change.peer.voters.is_none() && caller.has_reply;
        let is_state =
            |line: &usize| matches!(recording.events[*line].action, Action::State { .. });
        if can_count
            && votes * 2 <= all
            && let Some(line) = recording.lines_of(change.place.event).rfind(is_state)
        {
            let (voters, peer) = (Peers((1..=all).collect()), change.place.peer());
            let proof = Evidence::NoMajority { voters, peer, term };
            found.add(change, [send, line, line], (TooFewVotes, [votes, all], Some(proof)));
        }
    }

    pub(super) fn check_request(
        &mut self,
        change: &Change<'_>,
        request: Sent<'_>,
        found: &mut Breaches,
    ) {
        let (caller, recording) = (&mut self.0[position(change.place.id)], change.recording);
        if request.message.kind == MessageType::Vote
            && request.term() > caller.campaign.map(|(term, _)| term)
        {
            caller.campaign = request.term().map(|term| (term, request.line));
            caller.has_reply = false;
        }
        let at_us = |line: usize| recording.events[line].at_us;
        if let Some([send, arrival]) =
            caller.newer.take_if(|it| at_us(it[1]) + REACTION_US <= at_us(request.line))
            && let Some(reply) = Sent::at(recording, send)
            && let Some((told, own)) = reply.term().zip(change.peer.state.term)
            && own < told
        {
            // The code that reads a reply follows the call.
            let lines = [send, arrival, reply.request.unwrap_or(request.line)];
            found.add(change, lines, (TermOfReplyIgnored, [told, own], None));
        }
    }
}
