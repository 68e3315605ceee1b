//! What a peer owes for a message: to take its term, to follow, to reply, to vote.
//!
//! These rules judge only a Raft whose tasks are binding. It may keep an inbox and an outbox until
//! its next tick, so a *duty* is broken only if it is still open after [`REACTION_US`].

use raft_core::{EntryId, StateRole};
use raft_model::invariants::evidence::Evidence;

use super::MessageRule::{self, *};
use super::{Breaches, Change, Commits, EventAtPeer, Sent, WrongMessage, last_entry};
use crate::recording::{
    Action, MessageType, Observation, PEERS_MAX, RecordedPeer, Recording, State, Vote, position,
};

/// A tick in an inbox, a tick in an outbox, and some writes.
pub(super) const REACTION_US: u64 = 150_000;
/// The next tick, and some writes.
const FIRST_HEARTBEAT_US: u64 = 80_000;
/// The longest election timeout. For so long after a start or a leader's message, a peer may
/// ignore candidates (section 6 of the paper).
const LEASE_US: u64 = 2_000_000;

#[derive(Default)]
pub(super) struct Duties([Account; PEERS_MAX]);

#[derive(Default)]
struct Account {
    /// The fields as they were set. A [`RecordedPeer`] drops role and vote when the term changes.
    state: State,
    /// The latest term in which the peer has sent a vote, or has heard from a leader.
    decided_term: u64,
    /// The latest term in which it may have heard from a leader.
    led_term: u64,
    lease_end_us: u64,
    /// The position of its latest vote, or request for votes.
    ballot: Option<usize>,
    open: Vec<Duty>,
}

struct Duty {
    owed: Owed,
    rule: MessageRule,
    due_us: u64,
    /// The message that it is about, and its term.
    send: usize,
    term: u64,
    /// The event in which the duty arose.
    event: u64,
}

#[derive(Clone, Copy, PartialEq)]
enum Owed {
    Term,
    /// A candidate of the same term owes it only to a leader.
    FollowerRole {
        to_leader: bool,
    },
    Reply {
        to: u64,
    },
    Vote,
    /// The first grant may have been lost.
    VoteAgain {
        to: u64,
    },
    Heartbeat {
        to: u64,
    },
}

impl Duties {
    /// Sees a peer before a message arrives.
    pub(super) fn receive(
        &mut self,
        recording: &Recording,
        place: EventAtPeer,
        sent: Sent<'_>,
        (peer, commits): (&RecordedPeer, &Commits),
    ) {
        let account = &mut self.0[position(place.id)];
        let Some((term, own)) = sent.term().zip(account.state.term) else { return };
        let now_us = recording.events_of(place.event)[0].at_us;
        // A type of the user's own may be a leader's heartbeat.
        if term >= own
            && (sent.is_of_leader() || matches!(sent.message.kind, MessageType::Other(_)))
        {
            (account.lease_end_us, account.led_term) = (now_us + LEASE_US, term);
            account.decided_term =
                account.decided_term.max(if sent.is_of_leader() { term } else { 0 });
        }
        let (is_vote, to_leader) = (sent.message.kind == MessageType::Vote, sent.is_of_leader());
        let may_ignore = is_vote && (peer.leads() || now_us < account.lease_end_us);
        let is_newer = term > own && (sent.is_request() || sent.is_reply());
        let ignored = if sent.is_reply() { TermOfReplyIgnored } else { NewerTermIgnored };
        let (role, reply) = (Owed::FollowerRole { to_leader }, Owed::Reply { to: sent.from });
        let is_beaten =
            to_leader && term == own && account.state.role == Some(StateRole::Candidate);
        let needs_reply = to_leader && sent.message.kind != MessageType::Heartbeat;
        let is_free = is_vote && term >= own && term > account.decided_term;
        let has_voted =
            account.ballot.is_some() && account.state.vote == Some(Vote::For(sent.from));
        let asks_again = is_vote && term == own && has_voted && account.led_term < term;
        let duties = [
            (is_newer && !may_ignore, Owed::Term, ignored),
            (is_newer, role, RoleKept),
            (is_beaten, role, CandidateStays),
            (term < own && sent.is_request(), reply, OldRequestUnanswered),
            (term >= own && needs_reply, reply, RequestUnanswered),
            (is_free && !may_ignore && is_up_to_date(sent, peer, commits), Owed::Vote, VoteRefused),
            (asks_again, Owed::VoteAgain { to: sent.from }, VoteRefused),
        ];
        let (due_us, send, event) = (now_us + REACTION_US, sent.line, place.event);
        let owed = duties.into_iter().filter(|(is_owed, ..)| *is_owed);
        account.open.extend(owed.map(|(_, owed, rule)| Duty {
            owed,
            rule,
            due_us,
            send,
            term,
            event,
        }));
    }

    pub(super) fn follow(&mut self, change: &Change<'_>, found: &mut Breaches) {
        let (recording, place) = (change.recording, change.place);
        let now_us = recording.events_of(place.event)[0].at_us;
        if change.starts() {
            self.0[position(place.id)] =
                Account { lease_end_us: now_us + LEASE_US, ..Account::default() };
        }
        for ((id, account), peer) in (1..).zip(&mut self.0).zip(change.peers) {
            for duty in account.open.extract_if(.., |duty| peer.is_down || duty.due_us < now_us) {
                if recording.header.steady && !peer.is_down {
                    found.all.extend(duty.breach(recording, id, account.state));
                }
            }
        }
        let account = &mut self.0[position(place.id)];
        let before = account.state;
        recording.lines_of(place.event).for_each(|line| account.follow_line(change, line));
        account.check_votes(change, before, found);
        account.check_old_message(change, before, found);
        if let Some((term, send)) = change.won_term().zip(account.ballot) {
            let (rule, due_us, event) =
                (FirstHeartbeatLate, now_us + FIRST_HEARTBEAT_US, place.event);
            let has_none = |to: &&u64| change.sent().all(|sent| sent.message.to != **to);
            let others =
                recording.header.peers.iter().filter(|it| recording.id_of(**it) != place.id);
            let duty = |&to| Duty { owed: Owed::Heartbeat { to }, rule, due_us, send, term, event };
            account.open.extend(others.filter(has_none).map(duty));
        }
    }
}

/// Before stage 5 a request describes no log, and is up to date only for a peer without entries.
fn is_up_to_date(request: Sent<'_>, peer: &RecordedPeer, commits: &Commits) -> bool {
    let order = |it: EntryId| (it.term, it.index);
    let logs = request.entry().zip(last_entry(&peer.log, commits));
    peer.log.last_index() == Some(0) || logs.is_some_and(|(named, own)| order(named) >= order(own))
}

impl Account {
    fn follow_line(&mut self, change: &Change<'_>, line: usize) {
        let (action, sent) =
            (&change.recording.events[line].action, Sent::at(change.recording, line));
        if let Action::State { state, .. } = action {
            let State { term, role, vote, .. } = self.state;
            self.state = State {
                term: state.term.or(term),
                role: state.role.or(role),
                vote: state.vote.or(vote),
                commit: None,
            };
            if change.starts() && matches!(state.vote, Some(Vote::For(_))) {
                self.decided_term = state.term.unwrap_or(0);
            }
        }
        if let Some(sent) = sent.filter(|it| it.is_grant() || it.message.kind == MessageType::Vote)
        {
            (self.ballot, self.decided_term) =
                (Some(line), self.decided_term.max(sent.term().unwrap_or(0)));
        }
        let (own, role, decided_term) =
            (self.state.term.unwrap_or(0), self.state.role, self.decided_term);
        let campaigns = |term| {
            sent.is_some_and(|it| it.message.kind == MessageType::Vote && it.term() == Some(term))
        };
        self.open.retain(|&Duty { owed, term, .. }| !match owed {
            Owed::Term => own >= term,
            Owed::FollowerRole { to_leader } => {
                own > term
                    || own == term && role == Some(StateRole::Follower)
                    || !to_leader && campaigns(term)
            }
            Owed::Reply { to } => sent.is_some_and(|it| it.message.to == to && !it.is_request()),
            Owed::Vote => {
                own > term
                    || decided_term >= term
                    || matches!(action, Action::Log { .. } | Action::Snapshot { .. })
            }
            Owed::VoteAgain { to } => {
                own > term || sent.is_some_and(|it| it.message.to == to && it.is_grant())
            }
            Owed::Heartbeat { to } => {
                role != Some(StateRole::Leader) || sent.is_some_and(|it| it.message.to == to)
            }
        });
    }

    /// A candidate votes for itself, and a vote lasts for its term.
    fn check_votes(&self, change: &Change<'_>, before: State, found: &mut Breaches) {
        let (recording, state) = (change.recording, self.state);
        let Some((send, term)) = self.ballot.zip(state.term) else { return };
        let mut lines = recording.lines_of(change.place.event);
        let asks = lines.contains(&send)
            && Sent::at(recording, send)
                .is_some_and(|it| it.message.kind == MessageType::Vote && it.term() == state.term);
        if asks && state.vote != Some(Vote::For(recording.number_of(change.place.id))) {
            found.add(change, [send; 3], (NoOwnVote, [term, 0], None));
        }
        let sets_vote = |line: &usize| matches!(recording.events[*line].action, Action::State { state, .. } if state.vote.is_some());
        if before.term == state.term
            && matches!((before.vote, state.vote), (Some(Vote::For(_)), Some(Vote::Nobody)))
            && Sent::at(recording, send).is_some_and(|it| it.term() == state.term)
            && let Some(line) = lines.rfind(sets_vote)
        {
            found.add(
                change,
                [send, line, line],
                (VoteCleared, [term, 0], Some(Evidence::VoteForgotten {})),
            );
        }
    }

    /// A message of an older term deposes nobody, and changes no log.
    fn check_old_message(&self, change: &Change<'_>, before: State, found: &mut Breaches) {
        let recording = change.recording;
        let Some(sent) = Sent::arriving(recording, change.place.event)
            .filter(|it| it.is_request() || it.is_reply())
        else {
            return;
        };
        let Some((term, own)) = sent.term().zip(before.term).filter(|(term, own)| term < own)
        else {
            return;
        };
        let removes = change.seen.iter().any(|seen| matches!(seen, Observation::Removed { .. }));
        let obeys = |line: &usize| match recording.events[*line].action {
            Action::State { state, .. } => {
                state.role == Some(StateRole::Follower) && self.state.term == before.term
            }
            Action::Log { .. } => removes,
            Action::Snapshot { index, .. } => {
                sent.message.kind == MessageType::Snapshot && sent.message.index == Some(index)
            }
            _ => false,
        };
        if let Some(line) = recording.lines_of(change.place.event).find(obeys) {
            found.add(change, [sent.line, line, line], (OldTermAccepted, [term, own], None));
        }
    }
}

impl Duty {
    fn breach(&self, recording: &Recording, id: u64, state: State) -> Option<WrongMessage> {
        let own = state.term?;
        // A peer that ignores the term has no reason to follow.
        if matches!(self.owed, Owed::FollowerRole { .. }) && own != self.term {
            return None;
        }
        let mut lines = recording.lines_of(self.event);
        let line = match self.owed {
            Owed::Heartbeat { .. } => {
                lines.find(|line| matches!(recording.events[*line].action, Action::State { .. }))?
            }
            // The last thing that the handler did, or else the arrival.
            _ => lines.next_back()?,
        };
        let other = if let Owed::Heartbeat { to } = self.owed { to } else { own };
        let (rule, moment, send) = (self.rule, recording.moment_of(line), self.send);
        Some(WrongMessage {
            rule,
            id,
            moment,
            send,
            line,
            numbers: [self.term, other],
            proof: None,
        })
    }
}
