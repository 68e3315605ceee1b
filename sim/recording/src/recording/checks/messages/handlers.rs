//! A handler follows the receiver's rules.
//!
//! Its peer is compared at the request's arrival and at the reply. Requests that overlap are not
//! judged, because either may have changed the state. A reply alone proves nothing, since a Raft
//! may give `success` a meaning of its own: a breach is certain only if the peer has acted on it.
//!
//! Where tasks are binding, a reply means what the paper says. There `duties.rs` and `timers.rs`
//! take the place of the rules here that only guess.

use raft_core::{EntryId, StateRole};
use raft_model::invariants::evidence::Evidence;

use super::MessageRule::*;
use super::duties::REACTION_US;
use super::{Breach, Breaches, Change, Commits, EventAtPeer, Sent, entry_at, last_entry};
use crate::recording::{
    Content, MessageType, PEERS_MAX, RecordedPeer, Recording, State, Vote, position,
};

/// The shortest election timeout that the paper recommends.
const TIMEOUT_US_MIN: u64 = 150_000;

#[derive(Default)]
pub(super) struct Handlers([Receiver; PEERS_MAX]);

#[derive(Default)]
struct Receiver {
    /// The times at which the requests without a reply have arrived.
    unanswered_us: Vec<u64>,
    /// The only request without a reply.
    arrival: Option<Arrival>,
    /// The positions of a request and of the vote for it, until the peer accepts a leader.
    granted: Option<[usize; 2]>,
}

struct Arrival {
    send: usize,
    event: u64,
    before: PeerFacts,
}

/// What the rules for one request ask about its receiver.
#[derive(Clone, Copy)]
struct PeerFacts {
    state: State,
    last: Option<EntryId>,
    snapshot: u64,
    /// The peer's entry at the index that the request names.
    named: Option<EntryId>,
    lacks_named: bool,
}

impl PeerFacts {
    fn new(peer: &RecordedPeer, request: Sent<'_>, commits: &Commits) -> Self {
        Self {
            state: peer.state,
            last: last_entry(&peer.log, commits),
            snapshot: peer.log.snapshot_index(),
            named: request.entry().and_then(|it| entry_at(&peer.log, it.index, commits)),
            lacks_named: request.entry().is_some_and(|it| peer.log.lacks(it)),
        }
    }
}

impl Handlers {
    pub(super) fn begin(
        &mut self,
        recording: &Recording,
        place: EventAtPeer,
        request: Sent<'_>,
        (peer, commits): (&RecordedPeer, &Commits),
    ) {
        let receiver = &mut self.0[position(place.id)];
        let before = PeerFacts::new(peer, request, commits);
        let arrival = Arrival { send: request.line, event: place.event, before };
        let now_us = recording.events_of(place.event)[0].at_us;
        if recording.header.tasks {
            receiver.unanswered_us.retain(|at_us| now_us <= at_us + REACTION_US);
        }
        receiver.arrival = receiver.unanswered_us.is_empty().then_some(arrival);
        receiver.unanswered_us.push(now_us);
    }

    /// A message of an unknown type may change the state before a reply leaves.
    pub(super) fn disturb(&mut self, place: EventAtPeer) {
        self.0[position(place.id)].arrival = None;
    }

    /// Forgets the requests to an earlier life, and checks the time from a vote to a campaign.
    pub(super) fn follow(&mut self, change: &Change<'_>, found: &mut Breaches) {
        let (receiver, recording) = (&mut self.0[position(change.place.id)], change.recording);
        if change.starts() {
            *receiver = Receiver::default();
        }
        let state = change.peer.state;
        let campaigns = state.role == Some(StateRole::Candidate) && state.term > change.before.term;
        if let Some([send, reply]) = receiver.granted.take_if(|_| campaigns) {
            let waited_us = recording.events_of(change.place.event)[0]
                .at_us
                .saturating_sub(recording.events[reply].at_us);
            if waited_us < TIMEOUT_US_MIN
                && recording.has(Content::Clock)
                && !recording.header.tasks
            {
                found.add(
                    change,
                    [send, reply, reply],
                    (TimerNotReset, [0, waited_us / 1_000], None),
                );
            }
        }
    }

    pub(super) fn end(
        &mut self,
        change: &Change<'_>,
        reply: Sent<'_>,
        commits: &Commits,
        found: &mut Breaches,
    ) {
        let (receiver, recording) = (&mut self.0[position(change.place.id)], change.recording);
        receiver.granted.take_if(|_| {
            reply.message.kind != MessageType::VoteResponse && reply.message.reject != Some(true)
        });
        // Where replies do not name their requests, some requests get none.
        match reply.request.is_some() || recording.header.tasks {
            true => drop(receiver.unanswered_us.pop()),
            false => receiver.unanswered_us.clear(),
        }
        let Some(Arrival { send, event, before }) = receiver.arrival.take() else { return };
        let Some(request) = Sent::at(recording, send).filter(|it| answers(reply, *it)) else {
            return;
        };
        let after = PeerFacts::new(change.peer, request, commits);
        let call = Call { change, request, reply, before, after };
        let own_rules = match request.message.kind {
            MessageType::Vote => {
                receiver.granted =
                    call.is_accepted().then_some([send, reply.line]).or(receiver.granted);
                call.of_vote()
            }
            MessageType::Snapshot => call.of_snapshot(),
            MessageType::Append if call.is_binding() && !call.is_accepted() => {
                call.of_refused_append()
            }
            _ => {
                if request.message.entries > Some(0) && after.last != before.last {
                    found.fitting_indexes += if call.has_acted() { 1 } else { -1 };
                }
                call.of_append()
            }
        };
        if let Some((rule, numbers, proof)) = call.of_term().or(own_rules) {
            let lines = [send, recording.lines_of(event).start, reply.line];
            found.add(change, lines, (rule, numbers, proof.filter(|_| reply.request.is_some())));
        }
    }
}

fn answers(reply: Sent<'_>, request: Sent<'_>) -> bool {
    let fits = reply.message.to == request.from
        && reply.message.kind.in_core() == request.message.kind.response().in_core();
    reply.request.map_or(fits, |line| line == request.line)
}

/// A request, its reply, and the receiver at both.
struct Call<'a> {
    change: &'a Change<'a>,
    request: Sent<'a>,
    reply: Sent<'a>,
    before: PeerFacts,
    after: PeerFacts,
}

impl Call<'_> {
    fn is_binding(&self) -> bool {
        self.change.recording.header.tasks
    }

    fn is_accepted(&self) -> bool {
        self.reply.message.reject == Some(false)
    }

    /// Returns true if the peer has given its vote, or taken the entries or the snapshot.
    fn has_acted(&self) -> bool {
        let Self { before, after, request, .. } = self;
        match request.message.kind {
            MessageType::Vote => {
                self.is_accepted()
                    && after.state.vote == Some(Vote::For(request.from))
                    && (after.state.term, after.state.vote)
                        != (before.state.term, before.state.vote)
            }
            // Up to the commit index, the service may have taken a snapshot meanwhile.
            MessageType::Snapshot => {
                Some(after.snapshot) == request.message.index
                    && before
                        .state
                        .commit
                        .is_some_and(|it| it.max(before.snapshot) < after.snapshot)
            }
            _ => {
                self.is_accepted()
                    && after.last != before.last
                    && after.last.is_some_and(|it| Some(it.index) == request.message.last_index())
            }
        }
    }

    fn of_term(&self) -> Option<Breach> {
        let (term, peer) = (self.request.term()?, self.change.place.peer());
        let (before, after) = self.before.state.term.zip(self.after.state.term)?;
        let proof = |value| self.has_acted().then_some(Evidence::HadTerm { peer, value });
        let is_snapshot = self.request.message.kind == MessageType::Snapshot;
        if term < before && (self.has_acted() || self.is_accepted() && self.is_binding()) {
            // A snapshot holds only committed entries, whoever sends it.
            Some((OldTermAccepted, [term, before], proof(before).filter(|_| !is_snapshot)))
        } else if term < before {
            let told = self.reply.message.term.filter(|told| *told <= term)?;
            // An empty reply does not reject, either.
            let has_effect =
                (self.before.state, self.before.last) != (self.after.state, self.after.last);
            match self.is_accepted() && has_effect && !is_snapshot {
                true => Some((OldTermAccepted, [term, before], None)),
                false => Some((ReplyHidesTerm, [told, before], None)),
            }
        } else if term > after && (self.request.is_of_leader() || self.has_acted()) {
            Some((NewerTermIgnored, [term, after], proof(after)))
        } else {
            let keeps_role = self.request.is_of_leader()
                && !self.is_binding()
                && before < term
                && term == after
                && self.after.state.role.is_some_and(|role| role != StateRole::Follower);
            let leads = self.change.peer.leads().then_some(Evidence::Leads { peer, term });
            keeps_role.then_some((RoleKept, [term, after], leads))
        }
    }

    fn of_vote(&self) -> Option<Breach> {
        let Self { change, request, before, after, .. } = self;
        let (last, named) =
            before.last.filter(|_| after.last == before.last).zip(request.entry())?;
        // If the request misstates the log, or counts in another way, the voter is not to blame.
        let candidate = &change.peers.get(position(change.recording.id_of(request.from)))?.log;
        if candidate.last_index() != Some(named.index)
            || candidate.term(named.index) != Some(named.term)
        {
            return None;
        }
        let numbers = [named.index, last.index];
        if (named.term, named.index) < (last.term, last.index) {
            // An entry of the request's term shows that the election is over.
            let counts = self.has_acted() && Some(last.term) < request.term();
            let proof = Evidence::LogEnds { peer: change.place.peer(), last };
            return counts.then_some((VoteForOlderLog, numbers, Some(proof)));
        }
        let is_free = after.state.term == request.term() && after.state.vote == Some(Vote::Nobody);
        let is_refused = self.reply.message.reject == Some(true) && !self.is_binding();
        (is_free && is_refused).then_some((VoteRefused, numbers, None))
    }

    /// A peer may refuse what it has committed already, and give a hint.
    fn of_refused_append(&self) -> Option<Breach> {
        let Self { request, before, after, .. } = self;
        let index = request.message.index.unwrap_or(0);
        let fits = |facts: &PeerFacts| {
            facts.named == request.entry()
                && index >= facts.snapshot.max(facts.state.commit.unwrap_or(0))
        };
        let is_current = request.term() == after.state.term;
        (is_current && fits(before) && fits(after)).then_some((AppendRefused, [index, 0], None))
    }

    fn of_append(&self) -> Option<Breach> {
        let Self { change, request, before, after, .. } = self;
        let is_current = self.is_accepted() && request.term() >= before.state.term;
        let end = request.message.last_index().filter(|_| is_current)?;
        let has_entries = request.message.entries > Some(0);
        // After a restart, a peer may notice only now that its own snapshot is committed.
        let is_new = |it: &u64| Some(*it) > before.state.commit && *it > before.snapshot;
        let new_commit = after.state.commit.filter(is_new);
        let confirms = self.is_binding() && self.reply.message.index >= request.message.index;
        if before.lacks_named
            && after.lacks_named
            && (has_entries || confirms || new_commit.is_some())
        {
            let (named, peer) = (request.entry()?, change.place.peer());
            // If the request misstates the entry, the logs may well match.
            let leader = &change.peers.get(position(change.recording.id_of(request.from)))?.log;
            let own = after.named.filter(|_| {
                self.has_acted()
                    && leader.entry(named.index).is_some_and(|it| it.term == named.term)
            });
            let proof =
                own.map(|EntryId { term, index }| Evidence::HasTermAt { peer, term, index });
            return Some((MismatchAccepted, [named.index, named.term], proof));
        }
        let (confirmed, last) =
            (self.reply.message.index.unwrap_or(end), change.peer.log.last_index()?);
        if has_entries && last < confirmed {
            return Some((EntriesNotStored, [confirmed, last], None));
        }
        let allowed = end.min(request.message.commit?);
        // An entry of the leader's own term is known to match, whichever request has brought it.
        let is_known = |it: u64| {
            self.is_binding()
                && Some(it) <= request.message.commit
                && change.peer.log.term(it) == request.term()
        };
        new_commit
            .filter(|it| *it > allowed && !is_known(*it))
            .map(|it| (CommitBeyondRequest, [allowed, it], None))
    }

    fn of_snapshot(&self) -> Option<Breach> {
        let Self { change, request, before, after, .. } = self;
        let index = request.message.index.filter(|index| *index == after.snapshot)?;
        if index < before.snapshot {
            let proof =
                Evidence::HasSnapshotUpTo { peer: change.place.peer(), index: before.snapshot };
            return Some((OlderSnapshotInstalled, [index, before.snapshot], Some(proof)));
        }
        let had = before.last?.index;
        let drops = before.named? == request.entry()? && change.peer.log.last_index()? < had;
        drops.then_some((MatchingEntriesDropped, [index, had], None))
    }
}
