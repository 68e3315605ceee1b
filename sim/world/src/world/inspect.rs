//! Read access to the world, for tools. Nothing here changes a run.

use std::sync::Arc;

use raft_core::StateRole;
use raft_core::proto::errorpb;
use raft_kv::{Batches, Peer};
use raft_model::digest::Digest;
use raft_model::network::MessageInFlight;
use raft_model::scenario::{
    ActiveFilter, ClientFault, CrashPoint, LinkState, MachineState, Op, Outcome,
};

use super::World;
use crate::world::client::{ClientMessage, Clients, Request};
use crate::world::counters::Counters;
use crate::world::events::{Happening, HappeningKind};
use crate::world::hardware::Node;

impl World {
    pub(super) fn note(&mut self, what: HappeningKind) {
        self.counters.happened(&what);
        self.remember_happening(|_| what);
    }

    pub(super) fn note_delivered(&mut self, flight: &Arc<MessageInFlight>) {
        self.counters.delivered(flight);
        self.because = flight.follows;
        self.remember_happening(|_| HappeningKind::Delivered(flight.clone()));
        self.because = self.happened;
    }

    pub(super) fn note_lost(&mut self, flight: Arc<MessageInFlight>) {
        if self.because == 0 {
            self.because = flight.follows;
        }
        self.note(HappeningKind::Lost(flight));
    }

    /// Notes a happening that the happening number `cause` has caused. If `cause` is none, the
    /// happening has the same cause as the other happenings of this event.
    pub(super) fn note_because(&mut self, cause: Option<u64>, what: HappeningKind) {
        let root = self.because;
        self.because = cause.unwrap_or(root);
        self.note(what);
        if root != 0 {
            self.because = root;
        }
    }

    pub(super) fn note_invoked(&mut self, request: u64) {
        self.remember_happening(|clients| {
            let op = clients.get(request).map_or(Op::OpenSession, |asked| asked.op.clone());
            HappeningKind::Invoked { request, op: Arc::new(op) }
        });
    }

    pub(super) fn note_declined(&mut self, request: u64, target: u64, error: &errorpb::Error) {
        self.remember_happening(|clients| {
            let refusal = clients.get(request).and_then(|asked| asked.refusal_in(error));
            HappeningKind::Declined { request, target, error: Arc::new(error.clone()), refusal }
        });
    }

    pub(super) fn note_ended(&mut self, request: u64) {
        let Some(ended) = self.clients.get(request).filter(|r| r.outcome.is_some()) else { return };
        self.counters.ended(ended);
        self.remember_happening(|clients| {
            let ended = clients.get(request);
            let outcome = ended.and_then(|ended| ended.outcome.clone()).unwrap_or(Outcome::Unknown);
            let refusal = ended.and_then(|ended| ended.refusal.clone());
            HappeningKind::Ended { request, outcome: Arc::new(outcome), refusal }
        });
    }

    /// The text of a happening; empty if happenings are not remembered.
    pub(super) fn happening_text(&self, words: &impl ToString) -> String {
        if self.happenings.is_some() { words.to_string() } else { String::new() }
    }

    /// Counts a happening. `what` is called only if happenings are remembered.
    fn remember_happening(&mut self, what: impl FnOnce(&Clients) -> HappeningKind) {
        self.happened += 1;
        let (number, at_us) = (self.happened, self.now_us);
        let follows = Some(self.because).filter(|&because| because != 0);
        if follows.is_none() {
            self.because = number;
        }
        let (event, cause) = (self.events_handled, self.cause);
        let Some(happenings) = &mut self.happenings else { return };
        let what = what(&self.clients);
        happenings.push(Happening { number, at_us, event, cause, follows, what });
    }

    /// Stops storing happenings, and only counts them from now on. This changes neither the run nor
    /// its digest.
    pub(crate) fn remember_nothing(&mut self) {
        self.happenings = None;
    }

    /// The totals of this world's happenings.
    pub(crate) fn counters(&self) -> &Counters {
        &self.counters
    }

    /// The totals, so that the judge can count undecided histories.
    pub(crate) fn counters_mut(&mut self) -> &mut Counters {
        &mut self.counters
    }

    /// The machines in the order of their ids.
    pub fn nodes(&self) -> impl Iterator<Item = (u64, &Node)> {
        self.nodes.iter()
    }

    /// Machine `id`.
    pub fn node(&self, id: u64) -> Option<&Node> {
        self.nodes.get(id)
    }

    /// The leader. If several peers lead, returns the peer with the highest term, because a deposed
    /// leader may not know yet that it was deposed.
    pub fn leader(&self) -> Option<u64> {
        let leaders = self.nodes().filter(|(id, _)| self.role(*id) == Some(StateRole::Leader));
        leaders.map(|(id, _)| (self.term(id), id)).max().map(|(_, id)| id)
    }

    /// The role of the peer on machine `id`; none if no peer runs there, or if it was not recorded.
    pub fn role(&self, id: u64) -> Option<StateRole> {
        match self.recorded_peer(id) {
            Some(peer) => peer.state.role.filter(|_| !peer.is_down),
            None => Some(self.node(id)?.peer()?.raft().role()),
        }
    }

    /// The term of the peer on machine `id`; none if no peer runs there, or if it was not recorded.
    pub fn term(&self, id: u64) -> Option<u64> {
        match self.recorded_peer(id) {
            Some(peer) => peer.state.term.filter(|_| !peer.is_down),
            None => Some(self.node(id)?.peer()?.raft().term()),
        }
    }

    /// Returns the state of machine `id`. Tools use it to decide which faults they can apply to the
    /// machine.
    pub fn machine_state(&self, id: u64) -> Option<MachineState> {
        let node = self.node(id)?;
        let raft = node.peer().filter(|_| !node.is_paused()).map(Peer::raft);
        Some(MachineState {
            is_up: node.is_up(),
            has_peer: node.peer().is_some(),
            is_paused: node.is_paused(),
            may_campaign: raft
                .is_some_and(|raft| raft.is_promotable() && raft.role() != StateRole::Leader),
            is_frozen: node.is_frozen(),
            is_on_time: node.tick_us() == self.scenario.settings.tick_us,
            disk: node.disk_state(),
        })
    }

    /// The step of its next write at which machine `id` will crash. None if no crash is planned.
    pub fn crash_point(&self, id: u64) -> Option<CrashPoint> {
        self.node(id)?.armed
    }

    /// The faults between clients and peers that are set now.
    pub fn client_faults(&self) -> Vec<ClientFault> {
        self.network.client_faults()
    }

    /// Messages between peers on their way, in the order of sending.
    pub fn flights(&self) -> impl Iterator<Item = &MessageInFlight> {
        self.flights.iter()
    }

    /// Returns true if a disk has lost data that was durable. Raft promises nothing after that.
    pub fn has_lost_durable_data(&self) -> bool {
        self.checker.is_disabled()
    }

    /// The oldest held message of each link, in the order of sending.
    pub(crate) fn oldest_held_flights(&self) -> impl Iterator<Item = &MessageInFlight> {
        self.flights.oldest_held()
    }

    /// Requests of clients in the order in which they were sent. The oldest finished ones are
    /// forgotten.
    pub fn requests(&self) -> impl DoubleEndedIterator<Item = &Request> {
        self.clients.iter()
    }

    /// Messages between clients and peers on their way.
    pub fn client_messages(&self) -> impl Iterator<Item = ClientMessage> {
        let open = self.clients.iter().filter(|request| request.outcome.is_none());
        open.flat_map(|request| request.messages(self.now_us))
    }

    /// Request `id`.
    pub fn request(&self, id: u64) -> Option<&Request> {
        self.clients.get(id)
    }

    /// Number of the last request; 0 if there was none.
    pub fn last_request(&self) -> u64 {
        self.clients.last_id()
    }

    /// The number of earlier runs of this cluster. Each run ended with a power cut of all peers,
    /// and the next run started from their disks.
    pub fn epoch(&self) -> u64 {
        self.epoch
    }

    /// The latest happenings, oldest first.
    pub fn happenings(&self) -> impl DoubleEndedIterator<Item = &Happening> {
        self.happenings.as_deref().into_iter().flatten()
    }

    /// The happenings after number `number`, oldest first, as far as they are remembered.
    pub fn happenings_after(&self, number: u64) -> impl Iterator<Item = &Happening> {
        let new = usize::try_from(self.happened.saturating_sub(number)).unwrap_or(usize::MAX);
        let all = self.happenings.iter();
        all.flat_map(move |all| all.range(all.len().saturating_sub(new)..))
    }

    /// Number of messages between peers so far. It is also the number of the last one.
    pub fn flights_sent(&self) -> u64 {
        self.playing.as_ref().map_or(self.network.sent(), |playing| playing.flights_sent)
    }

    /// Number of the last happening.
    pub fn happened(&self) -> u64 {
        self.happened
    }

    /// Number of events so far.
    pub fn events_handled(&self) -> u64 {
        self.events_handled
    }

    /// Returns true if messages from `from` to `to` can arrive at the moment. Random losses do not
    /// count.
    pub fn is_connected(&self, from: u64, to: u64) -> bool {
        self.network.is_connected(from, to)
    }

    /// The state of the link from `from` to `to`; none if there is no such link.
    pub fn link(&self, from: u64, to: u64) -> Option<LinkState> {
        self.network.link(from, to)
    }

    /// The active message filters, oldest first.
    pub fn message_filters(&self) -> impl Iterator<Item = &ActiveFilter> {
        self.message_filters.iter()
    }

    /// From now on, reports every decision inside a peer as a happening. This changes neither the
    /// run nor its digest, but costs time and memory.
    pub fn listen(&mut self) {
        if !std::mem::replace(&mut self.listens, true) {
            (1..=self.present.stores()).for_each(|id| self.start_ready_loop(id));
        }
        for node in self.nodes.iter_mut() {
            if let Some(store) = node.store_mut() {
                store.tracer_mut().listens = true;
                if let Some(peer) = store.peer_mut() {
                    peer.tracer_mut().listens = true;
                }
            }
        }
    }

    /// Collects durable writes from now on, for [`take_durable`](Self::take_durable).
    pub fn keep_journal(&mut self) {
        self.journal.get_or_insert_default();
    }

    /// The durable writes since the last call, in order. They add up to [`Node::repaired_disk`].
    pub fn take_durable(&mut self) -> Vec<(u64, Batches)> {
        self.journal.as_mut().map(std::mem::take).unwrap_or_default()
    }

    /// A digest of everything that happened and of the present state. Equal runs have equal
    /// digests, natively and in a browser.
    pub fn digest(&self) -> u64 {
        let mut digest = Digest::new();
        digest.number(self.trace.value());
        digest.number(self.events_handled);
        digest.number(self.now_us);
        for (id, node) in self.nodes.iter() {
            digest.number(id);
            digest.number(node.incarnation);
            for (key, value) in node.disk().raft.iter().chain(node.disk().kv.iter()) {
                digest.bytes(key);
                digest.bytes(value);
            }
            if let Some(peer) = node.peer() {
                let state = peer.raft().hard_state();
                digest.number(state.term);
                digest.number(state.vote);
                digest.number(state.commit);
                digest.number(peer.raft().log().last_index());
                digest.number(u64::from(peer.raft().election_elapsed()));
            }
        }
        digest.value()
    }
}
