//! The invariants of Raft, judged from outside.
//!
//! The checks in `raft-model` see every write of our own peers, and may assume our design. The
//! checks here see only some facts, and must accept every correct Raft. So a check fails only if
//! two recorded facts contradict each other, never because a fact is unknown.
//!
//! `docs/recording.md` lists when each invariant counts as broken. Each is reported once.

mod applies;
mod clients;
mod commits;
mod elections;
mod logs;
pub(super) mod messages;
mod progress;
mod quiet;
mod restarts;
mod snapshots;

use raft_core::{EntryId, StateRole};
use raft_model::invariants::Violation;
use raft_model::invariants::evidence::{Evidence, Peer};
use raft_model::scenario::Moment;

use super::contents::is_staged;
use super::finding::Occurrence;
use super::wrong_message::WrongMessage;
use super::{
    Action, Finding, Message, MessageType, Observation, RecordedPeer, Recording, Sighting, State,
    Symptom, position, stage,
};

pub(super) use self::commits::HIDDEN_ENTRIES_MAX;

/// The event and the id of the peer that a fact is about.
#[derive(Clone, Copy, Debug, Default)]
struct EventAtPeer {
    event: u64,
    id: u64,
}

impl EventAtPeer {
    fn peer(self) -> Peer {
        Peer(self.id)
    }
}

/// One change of a peer, and the cluster after it.
struct Change<'a> {
    recording: &'a Recording,
    place: EventAtPeer,
    before: State,
    /// If the change takes a snapshot: the entries that the peer had at and after its index.
    around_snapshot: Option<(EntryId, EntryId)>,
    peer: &'a RecordedPeer,
    peers: &'a [RecordedPeer],
    seen: &'a [Observation],
}

/// A message that a change has sent.
struct OutgoingMessage<'a> {
    message: &'a Message,
    request: Option<&'a Message>,
    is_lost: bool,
}

impl OutgoingMessage<'_> {
    /// The term of the message. Many Rafts leave the term of a positive response unset or stale, so
    /// the result is at least the request's term. A response to another kind of message is an old
    /// one that was sent again.
    fn term(&self) -> Option<u64> {
        use MessageType::{Append, AppendResponse, Heartbeat, HeartbeatResponse, Snapshot};
        let Message { kind, reject, .. } = self.message;
        let fits = |request: &&Message| {
            request.kind.response() == *kind
                || matches!(request.kind, Append | Heartbeat | Snapshot)
                    && matches!(kind, AppendResponse | HeartbeatResponse)
        };
        let accepted = self.request.filter(fits).filter(|_| *reject == Some(false));
        accepted.and_then(|request| request.term).max(self.message.term)
    }
}

impl Change<'_> {
    /// Returns the place of this peer at the event just before the change.
    fn earlier(&self) -> EventAtPeer {
        EventAtPeer { event: self.place.event - 1, ..self.place }
    }

    /// Returns true if the peer led this term before the change, and still does.
    fn keeps_leading(&self) -> bool {
        let led = self.before.role == Some(StateRole::Leader);
        led && self.peer.leads() && self.before.term == self.peer.state.term
    }

    /// The term that the peer has just won.
    fn won_term(&self) -> Option<u64> {
        self.peer.state.term.filter(|_| self.peer.leads() && !self.keeps_leading())
    }

    fn starts(&self) -> bool {
        matches!(self.seen.first(), Some(Observation::Started { .. }))
    }

    fn sent(&self) -> impl Iterator<Item = OutgoingMessage<'_>> {
        let Recording { events, flights, .. } = self.recording;
        self.recording.lines_of(self.place.event).filter_map(|line| {
            let (_, _, message) = events[line].action.sent()?;
            let flight = flights.all.get(flights.begun_by(line).start)?;
            let is_lost =
                flight.end.is_some_and(|end| matches!(events[end].action, Action::Lost { .. }));
            Some(OutgoingMessage { message, request: self.recording.request_of(flight), is_lost })
        })
    }
}

/// The first finding of each invariant.
struct Findings<'a> {
    recording: &'a Recording,
    all: Vec<Finding>,
}

impl Findings<'_> {
    fn add(&mut self, symptom: Symptom, index: Option<u64>, facts: [(EventAtPeer, Evidence); 2]) {
        let covers = |earlier: Symptom| {
            earlier.invariant() == symptom.invariant()
                && (symptom.is_harmless() || !earlier.is_harmless())
        };
        if let Some(found) = self.all.iter_mut().rfind(|found| covers(found.symptom)) {
            found.occurrences.extend((found.symptom == symptom).then(|| occurrence(index, &facts)));
            return;
        }
        let finding = finding(self.recording, symptom, index, facts);
        // A skipped apply is detected late, so insert the finding in the order of time.
        let at = self.all.partition_point(|found| found.moment() <= finding.moment());
        self.all.insert(at, finding);
    }
}

fn finding(
    recording: &Recording,
    symptom: Symptom,
    index: Option<u64>,
    facts: [(EventAtPeer, Evidence); 2],
) -> Finding {
    let occurrences = vec![occurrence(index, &facts)];
    let [(earlier, before), (later, now)] = facts;
    let sightings = [earlier, later].map(|place| sighting(recording, place));
    let Sighting { moment, id, peer } = &sightings[1];
    let entry = index.and_then(|index| Some(EntryId::new(peer.log.term(index)?, index)));
    let evidence = Box::new([before, now]);
    let violation = Violation::new(symptom.invariant(), moment.at_us, *id, entry, evidence);
    Finding { symptom, violation, index, sightings, wrong_message: None, occurrences }
}

fn occurrence(index: Option<u64>, facts: &[(EventAtPeer, Evidence); 2]) -> Occurrence {
    let places = facts.each_ref().map(|(place, _)| place);
    Occurrence { events: places.map(|it| it.event), ids: places.map(|it| it.id), index }
}

/// Rebuilds the state of peer `id` at `event` by replaying its lines. The checks keep no earlier
/// states, because only a finding needs one and findings are rare.
fn sighting(recording: &Recording, EventAtPeer { event, id }: EventAtPeer) -> Sighting {
    let end = if event == 0 { 0 } else { recording.lines_of(event).end };
    let (mut peer, mut seen) = (RecordedPeer::default(), Vec::new());
    let number = (id != 0).then(|| recording.number_of(id));
    for line in &recording.events[..end] {
        if line.action == Action::Case {
            peer = RecordedPeer::default();
        } else if line.action.peer() == number {
            peer.follow(&line.action, &mut seen);
            seen.clear();
        }
    }
    let at_us = recording.events[..end].last().map_or(0, |last| last.at_us);
    Sighting { moment: Moment { events: event, at_us }, id, peer }
}

/// The facts that the checks remember about one cluster. Each new test case resets them.
#[derive(Default)]
struct Checks {
    restarts: restarts::Restarts,
    elections: elections::Elections,
    logs: logs::Logs,
    commits: commits::Commits,
    applies: applies::Applies,
    messages: messages::Messages,
}

impl Checks {
    /// Runs all checks on one change. Their order ensures that a cause is reported before its
    /// effects.
    fn check(
        &mut self,
        change: &Change<'_>,
        findings: &mut Findings<'_>,
        breaches: &mut messages::Breaches,
    ) {
        if change.peer.is_down {
            return;
        }
        self.restarts.check(change, findings);
        self.elections.check(change, findings);
        snapshots::check(change, &self.commits, findings);
        self.logs.check(change, findings);
        self.commits.check(change, findings);
        self.commits.check_applies(change, findings);
        self.applies.check(change, findings);
        self.messages.check(change, &self.commits, breaches);
    }
}

/// Checks a whole recording. Returns the findings, the breaches of the rules for messages, and true
/// if a test case was skipped because the test impersonates a peer (see `is_staged`).
pub(super) fn judge(recording: &Recording) -> (Vec<Finding>, Vec<WrongMessage>, bool) {
    let mut breaches = messages::Breaches::default();
    let mut findings = Findings { recording, all: Vec::new() };
    let mut peers = vec![RecordedPeer::default(); recording.header.peers.len()];
    let elections = elections::Elections::new(recording);
    let new_checks = || Checks { elections: elections.clone(), ..Checks::default() };
    let (mut checks, mut seen) = (new_checks(), Vec::new());
    let mut skips = is_staged(&recording.events);
    let (mut has_skipped, mut quiet) = (skips, quiet::Quiet::new(recording));
    for event in 1..=recording.end().events {
        quiet.watch(recording, event);
        let lines = recording.events_of(event);
        let Some(number) = lines[0].action.peer() else {
            if lines[0].action == Action::Case {
                checks = new_checks();
                skips = is_staged(&recording.events[recording.lines_of(event).end..]);
                has_skipped |= skips;
            }
            peers.iter_mut().for_each(|peer| peer.follow_cluster(&lines[0].action));
            if !skips {
                progress::check_deadline(event, &checks.applies, &peers, &mut findings);
            }
            continue;
        };
        let place = EventAtPeer { event, id: recording.id_of(number) };
        let peer = &mut peers[position(place.id)];
        let starts = matches!(lines[0].action, Action::Start { .. });
        // A peer that has left the members is gone. One that starts under its number is new.
        if starts && peer.voters.as_ref().is_some_and(|voters| !voters.contains(&number)) {
            checks.restarts.forget(place.id);
            checks.elections.forget(place.id);
        }
        let before = if starts { State::default() } else { peer.state };
        let around_snapshot = snapshots::entries_around(lines, &peer.log).filter(|_| !starts);
        checks.messages.prepare(recording, place, peer, &checks.commits);
        seen.clear();
        for line in lines {
            peer.follow(&line.action, &mut seen);
        }
        let peer = &peers[position(place.id)];
        let change =
            Change { recording, place, before, around_snapshot, peer, peers: &peers, seen: &seen };
        if !skips {
            checks.check(&change, &mut findings, &mut breaches);
            quiet.check(&change, &mut findings);
        }
    }
    clients::report(&mut findings);
    let mut breaches = breaches.trusted(recording);
    if recording.header.elections_only {
        findings.all.retain(|finding| finding.symptom.is_of_elections());
        breaches.retain(|breach| breach.stage(recording) < stage::REPLICATE);
    }
    (findings.all, breaches, has_skipped)
}
