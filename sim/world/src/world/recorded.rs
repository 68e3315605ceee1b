//! A world that plays a recording. Its machines run no real peers. Each event plays the next change
//! of the recording, which updates a [`RecordedPeer`] and begins or ends flights.

use std::sync::Arc;

use bytes::Bytes;
use raft_core::eraftpb::{self, MessageType as CoreType};
use raft_core::proto::raft_serverpb::RaftMessage;
use raft_model::network::MessageInFlight;
use raft_model::scenario::Scenario;
use raft_recording::{
    Action, Finding, Flight, Message, MessageType, Observation, RecordedPeer, Recording, STEP_US,
    position,
};

use super::events::{EventKind, HappeningKind};
use super::queue::ScheduledEvent;
use super::{Resume, World};
use crate::world::variant::ClusterVariant;

/// A recording, and its peers at the present moment.
#[derive(Clone, Debug)]
pub(super) struct Playing {
    recording: Arc<Recording>,
    peers: Vec<RecordedPeer>,
    pub(super) flights_sent: u64,
}

impl World {
    /// Creates a world at the beginning of `recording`. This world refuses all commands. It keeps
    /// playing after an invariant is broken, so [`violation`](Self::violation) always returns none.
    pub fn playing(recording: Arc<Recording>) -> Self {
        let peers = vec![RecordedPeer::default(); recording.header().peers.len().max(1)];
        let mut scenario = Scenario { peers: peers.len() as u64, ..Scenario::new(0) };
        scenario.settings.first_index = 1;
        if recording.header().steps {
            scenario.settings.tick_us = STEP_US;
        }
        let mut world =
            Self::with_machines_off(&scenario, Resume::default(), ClusterVariant::default());
        world.schedule_change(&recording);
        world.playing = Some(Playing { recording, peers, flights_sent: 0 });
        world
    }

    /// The recording that this world plays.
    pub fn recording(&self) -> Option<&Arc<Recording>> {
        self.playing.as_ref().map(|playing| &playing.recording)
    }

    /// The recorded peer on machine `id`.
    pub fn recorded_peer(&self, id: u64) -> Option<&RecordedPeer> {
        self.playing.as_ref()?.peers.get(position(id))
    }

    /// The number that is shown for machine `id`. It differs from the id only in a recording.
    pub fn peer_number(&self, id: u64) -> u64 {
        self.recording().map_or(id, |recording| recording.number_of(id))
    }

    /// The findings of the recording up to the present moment.
    pub fn findings(&self) -> &[Finding] {
        let all = self.recording().map_or(&[][..], |recording| recording.findings());
        &all[..all.partition_point(|finding| finding.moment().events <= self.events_handled)]
    }

    fn schedule_change(&mut self, recording: &Recording) {
        let line = recording.lines_of(self.events_handled + 1).start;
        let Some(event) = recording.events().get(line) else { return };
        let peer = event.action.peer().map_or(0, |number| recording.id_of(number));
        let ends_flight = matches!(event.action, Action::Receive { .. } | Action::Lost { .. });
        let flight = if ends_flight { recording.flights.ended_by(line) as u64 + 1 } else { 0 };
        let kind = if ends_flight { EventKind::Arrival } else { EventKind::Recorded };
        let cause = self.flight(flight).map_or(0, |flight| flight.sent_by);
        self.queue.push_caused(event.at_us, cause, ScheduledEvent::Recorded { kind, peer, flight });
    }

    /// Plays the next change of the recording. `id` is the peer that changes, and `flight` is the
    /// message that arrives or is lost. Each is 0 if the change has none.
    pub(super) fn play_change(&mut self, id: u64, flight: u64) {
        let Some(mut playing) = self.playing.take() else { return };
        let recording = Arc::clone(&playing.recording);
        let mut seen = Vec::new();
        for event in recording.events_of(self.events_handled) {
            match (&event.action, playing.peers.get_mut(position(id))) {
                (Action::Receive { .. }, Some(peer)) => self.play_arrival(&recording, flight, peer),
                (Action::Lost { .. }, _) => {
                    self.flights.remove(flight).into_iter().for_each(|lost| self.note_lost(lost));
                }
                (action, Some(peer)) => {
                    peer.follow(action, &mut seen);
                }
                (action, None) => {
                    self.play_cluster_line(action, &mut playing);
                    seen.push(Observation::Line(action.clone()));
                }
            }
        }
        for observation in seen {
            self.note(HappeningKind::Recorded { peer: id, observation: Arc::new(observation) });
        }
        // Messages leave last, so that an append finds its entries in the sender's log.
        for line in recording.lines_of(self.events_handled) {
            for flight in &recording.flights.all[recording.flights.begun_by(line)] {
                playing.flights_sent += 1;
                self.play_sending(&playing, id, flight);
            }
        }
        if let Some(RecordedPeer { state, log, applied, .. }) = playing.peers.get(position(id)) {
            for number in [Some(id), state.term, state.commit, log.last_index(), *applied] {
                self.trace.number(number.unwrap_or(u64::MAX));
            }
        }
        self.playing = Some(playing);
        self.schedule_change(&recording);
    }

    fn play_arrival(&mut self, recording: &Recording, flight: u64, peer: &mut RecordedPeer) {
        let Some(flight) = self.flights.remove(flight) else { return };
        self.note_delivered(&flight);
        if let Some((_, message)) = recording.message(flight.id)
            && message.kind == MessageType::VoteResponse
            && recording.request(flight.id).unwrap_or(message).term == peer.state.term
            && let Some(reject) = message.reject
            && peer.votes.iter().all(|(voter, _)| *voter != flight.from)
        {
            peer.votes.push((flight.from, !reject));
        }
    }

    fn play_cluster_line(&mut self, action: &Action, playing: &mut Playing) {
        match action {
            Action::Partition { groups } => {
                let ids = |group: &Vec<u64>| {
                    group.iter().map(|peer| playing.recording.id_of(*peer)).collect()
                };
                // A peer belongs to the first group that names it.
                let alone = self.scenario.store_ids().map(|id| vec![id]);
                self.network.partition(&groups.iter().map(ids).chain(alone).collect::<Vec<_>>());
            }
            Action::Heal => self.network.heal(),
            Action::Case => {
                self.network.heal();
                playing.peers.iter_mut().for_each(RecordedPeer::begin_case);
            }
            _ => {}
        }
    }

    fn play_sending(&mut self, playing: &Playing, from: u64, flight: &Flight) {
        let (recording, id) = (&playing.recording, playing.flights_sent);
        let Some((_, message)) = recording.message(id) else { return };
        let usual_us = recording.usual_delay_us();
        let (arrives_us, dies_us) = match flight.end.map(|line| &recording.events()[line]) {
            Some(end) if end.action.peer().is_some() => (end.at_us, None),
            Some(loss) => (self.now_us + usual_us, Some(loss.at_us)),
            None => (recording.end_us() + usual_us, None),
        };
        let to = recording.id_of(message.to);
        let drawn = in_core(message, recording.request_of(flight), &playing.peers[position(from)]);
        let drawn = Some(eraftpb::Message { from, to, ..drawn }.into());
        self.flights.push(Arc::new(MessageInFlight {
            id,
            from,
            to,
            sent_us: self.now_us,
            sent_by: self.events_handled,
            arrives_us,
            dies_us,
            held: false,
            follows: self.because,
            message: RaftMessage { message: drawn, ..RaftMessage::default() },
        }));
    }
}

/// Converts a recorded message for drawing. The result has only the last entry, with that entry's
/// command as data. [`Recording::message`] has the message as it was recorded.
fn in_core(
    message: &Message,
    request: Option<&Message>,
    sender: &RecordedPeer,
) -> eraftpb::Message {
    let reject = message.reject == Some(true);
    let is_empty = request.unwrap_or(message).entries == Some(0);
    let kind = match message.kind {
        // The paper's heartbeat is an append without entries.
        MessageType::Append if is_empty => Some(CoreType::MsgHeartbeat),
        MessageType::AppendResponse if request.is_some() && is_empty && !reject => {
            Some(CoreType::MsgHeartbeatResponse)
        }
        _ => message.kind.in_core(),
    };
    let last = message.last_index().filter(|_| message.entries > Some(0)).map(|index| {
        // Use the sender's log only if the sender is still in the term of the message. In a later
        // term, it may have replaced the entry.
        let entry = sender.log.entry(index).filter(|_| message.term == sender.state.term);
        let command = entry.and_then(|entry| entry.command.as_deref()).unwrap_or("?");
        let (term, data) = (entry.map_or(0, |entry| entry.term), Bytes::from(command.to_owned()));
        eraftpb::Entry { term, index, data, ..eraftpb::Entry::default() }
    });
    eraftpb::Message {
        msg_type: kind.map_or(-1, i32::from),
        term: message.term.unwrap_or(0),
        index: message.index.or_else(|| request.filter(|_| !reject)?.last_index()).unwrap_or(0),
        entries: last.into_iter().collect(),
        reject,
        ..eraftpb::Message::default()
    }
}
