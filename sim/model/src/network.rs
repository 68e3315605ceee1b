//! Links between peers, and the messages on them.

use raft_core::describe;
use raft_core::proto::raft_serverpb::RaftMessage;

use crate::scenario::{
    ClientFault, LinkFault, LinkState, Links, PEERS_MAX, STORES_MAX, Settings, Span, WorldRng,
    abridged,
};

/// Maximum number of messages that a clogged link holds. Further messages are lost.
const HELD_MAX: u32 = 1_000;
/// The largest entry that a text shows in full. Any request with short values fits this limit.
const SHOWN_ENTRY_BYTES_MAX: usize = 40 << 10;

/// A message between two peers that is under way.
#[derive(Clone, Debug, PartialEq)]
pub struct MessageInFlight {
    /// The number of the message. Messages are numbered in the order of sending.
    pub id: u64,
    /// Sender.
    pub from: u64,
    /// Receiver.
    pub to: u64,
    /// Time of sending.
    pub sent_us: u64,
    /// Number of the event that sent it; 0 at the start. A copy has the number of its original.
    pub sent_by: u64,
    /// Time of arrival, if it arrives.
    pub arrives_us: u64,
    /// The time at which the message is lost. None if it will arrive.
    pub dies_us: Option<u64>,
    /// True if the network holds the message back until a command or the end of a filter releases
    /// it.
    pub held: bool,
    /// Number of the happening that caused the message; 0 if there was none.
    pub follows: u64,
    /// The message itself.
    pub message: RaftMessage,
}

impl MessageInFlight {
    /// The message in words. The data of very large entries is [`abridged`].
    pub fn text(&self) -> String {
        let Some(mut message) = self.message.message.clone() else { return String::new() };
        for entry in message.entries.iter_mut().filter(|e| e.data.len() > SHOWN_ENTRY_BYTES_MAX) {
            entry.data = abridged(&entry.data).into_owned().into();
        }
        describe::message(&message)
    }

    /// Returns the time at which the message arrives or is lost. It does not apply to a held
    /// message.
    pub fn ends_us(&self) -> u64 {
        self.dies_us.unwrap_or(self.arrives_us)
    }
}

/// The arrival time or the loss of a message; see [`MessageInFlight`].
#[derive(Clone, Copy, Debug)]
pub struct Transit {
    pub id: u64,
    pub arrives_us: u64,
    pub dies_us: Option<u64>,
    pub held: bool,
}

/// The link from one peer to another, with its faults.
#[derive(Clone, Copy, Debug)]
struct Link {
    /// True if a partition or a topology separates the two peers.
    apart: bool,
    cut: bool,
    /// True if the link is clogged, or copies or delays some messages. If false, sending skips
    /// these checks.
    faulty: bool,
    clogged: bool,
    held: u32,
    loss_permille: u32,
    duplicate_permille: u32,
    replay_permille: u32,
    tail_permille: u32,
    tail_max_us: u64,
    /// The delay without a fault.
    usual_delay: Span,
    delay: Span,
    replay: Span,
    /// The arrival time of the last message. If links keep the order of messages, the next message
    /// must not arrive earlier.
    last_us: u64,
}

impl Link {
    fn new(settings: &Settings, usual_delay: Span) -> Self {
        Self {
            apart: false,
            cut: false,
            faulty: false,
            clogged: false,
            held: 0,
            loss_permille: settings.loss_permille,
            duplicate_permille: 0,
            replay_permille: 0,
            tail_permille: 0,
            tail_max_us: 0,
            usual_delay,
            delay: usual_delay,
            replay: usual_delay,
            last_us: 0,
        }
    }

    fn set(&mut self, fault: LinkFault, settings: &Settings) {
        match fault {
            LinkFault::Loss { permille } => self.loss_permille = permille,
            LinkFault::Duplicate { permille } => self.duplicate_permille = permille,
            LinkFault::Delay { span } => self.delay = span,
            LinkFault::Tail { permille, max_us } => {
                (self.tail_permille, self.tail_max_us) = (permille, max_us);
            }
            LinkFault::Replay { permille, delay } => {
                (self.replay_permille, self.replay) = (permille, delay);
            }
            LinkFault::Cut => self.cut = true,
            LinkFault::Clog => self.clogged = true,
            LinkFault::Burst => (self.clogged, self.held) = (false, 0),
            LinkFault::Mend => {
                let new = Self::new(settings, self.usual_delay);
                *self = Self { apart: self.apart, last_us: self.last_us, ..new };
            }
        }
        self.note_faults();
    }

    /// Ends each fault that `other` does not have, too.
    fn keep_faults_of(&mut self, other: &Self) {
        self.cut &= other.cut;
        self.clogged &= other.clogged;
        self.loss_permille = self.loss_permille.min(other.loss_permille);
        self.duplicate_permille = self.duplicate_permille.min(other.duplicate_permille);
        self.replay_permille = self.replay_permille.min(other.replay_permille);
        self.tail_permille = self.tail_permille.min(other.tail_permille);
        if other.delay == other.usual_delay {
            self.delay = self.usual_delay;
        }
        self.note_faults();
    }

    fn note_faults(&mut self) {
        let rates = self.duplicate_permille + self.replay_permille + self.tail_permille;
        self.faulty = self.clogged || rates > 0;
    }
}

/// Faults between clients and peers.
#[derive(Clone, Copy, Debug, Default)]
struct ClientLinks {
    /// True if there is any fault.
    faulty: bool,
    loss_permille: u32,
    duplicate_permille: u32,
    replay_permille: u32,
    replay: Option<Span>,
}

/// All links between peers, with their faults.
#[derive(Clone, Debug)]
pub struct Network {
    settings: Settings,
    peers: u64,
    /// The link from peer `from` to peer `to` is at index `(from - 1) * PEERS_MAX + (to - 1)`.
    /// Machines that do not exist yet have links, too, so that they start under the standing faults.
    links: Vec<Link>,
    sent: u64,
    clients: ClientLinks,
}

impl Network {
    pub fn new(peers: u64, settings: &Settings) -> Self {
        let links = vec![Link::new(settings, settings.latency); STORES_MAX * STORES_MAX];
        let clients = ClientLinks::default();
        let mut network = Self { settings: *settings, peers, links, sent: 0, clients };
        network.configure(peers, settings);
        network
    }

    /// Sets the number of machines and the usual delays. A link that a fault has slowed stays slow.
    pub fn configure(&mut self, peers: u64, settings: &Settings) {
        (self.peers, self.settings.latency) = (peers, settings.latency);
        self.each(|from, to, link| {
            let usual = settings.latency_between(from.min(peers), to.min(peers), peers);
            if std::mem::replace(&mut link.usual_delay, usual) == link.delay {
                link.delay = usual;
            }
        });
    }

    /// Adds the next machine. Its link with a peer has the faults that all other links of that peer
    /// have in the same direction, so no fault returns that was mended link by link.
    pub fn add_machine(&mut self, settings: &Settings) {
        let (old, new) = (1..=self.peers, self.peers + 1);
        self.configure(new, settings);
        for (peer, other) in old.clone().flat_map(|a| old.clone().map(move |b| (a, b))) {
            let ways = [((peer, new), (peer, other)), ((new, peer), (other, peer))];
            for (way, model) in ways.into_iter().filter(|_| peer != other) {
                let (at, model) = (self.position(way.0, way.1), self.position(model.0, model.1));
                if let Ok([link, model]) = self.links.get_disjoint_mut([at, model]) {
                    link.keep_faults_of(model);
                }
            }
        }
    }

    fn position(&self, from: u64, to: u64) -> usize {
        let (row, column) = (from.wrapping_sub(1), to.wrapping_sub(1));
        if row >= self.peers || column >= self.peers {
            // There is no such link.
            return usize::MAX;
        }
        usize::try_from(row * PEERS_MAX + column).unwrap_or(usize::MAX)
    }

    fn each(&mut self, mut action: impl FnMut(u64, u64, &mut Link)) {
        let mut links = self.links.iter_mut();
        for from in 1..=PEERS_MAX {
            (1..=PEERS_MAX).zip(&mut links).for_each(|(to, link)| action(from, to, link));
        }
    }

    /// Changes the faults of some links.
    pub fn set(&mut self, on: Links, fault: LinkFault) {
        let settings = self.settings;
        self.each(|from, to, link| {
            if on.contain(from, to) {
                link.set(fault, &settings);
            }
        });
    }

    pub fn partition(&mut self, groups: &[Vec<u64>]) {
        // All peers that no group names form one more group.
        let group = |id| groups.iter().position(|group| group.contains(&id));
        self.each(|from, to, link| link.apart = group(from) != group(to));
    }

    /// Cuts all links except these. A later machine is connected to the peers that keep a link.
    pub fn only(&mut self, ways: &[(u64, u64)]) {
        let peers = self.peers;
        self.each(|from, to, link| {
            link.apart = match (from > peers, to > peers) {
                (false, false) => !ways.contains(&(from, to)),
                (true, true) => false,
                (true, false) => ways.iter().all(|way| way.1 != to),
                (false, true) => ways.iter().all(|way| way.0 != from),
            };
        });
    }

    /// Ends all partitions, cuts and clogs. Loss, delays and copies stay.
    pub fn heal(&mut self) {
        let settings = self.settings;
        self.each(|_, _, link| {
            (link.apart, link.cut) = (false, false);
            link.set(LinkFault::Burst, &settings);
        });
    }

    /// Removes all faults from every link, and all loss.
    pub fn heal_all(&mut self) {
        self.settings.loss_permille = 0;
        self.clients = ClientLinks::default();
        self.heal();
        self.set(Links::All, LinkFault::Mend);
    }

    /// Returns true if messages from `from` to `to` get through.
    pub fn is_connected(&self, from: u64, to: u64) -> bool {
        self.links.get(self.position(from, to)).is_some_and(|link| !link.apart && !link.cut)
    }

    /// The state of the link from `from` to `to`; none if there is no such link.
    pub fn link(&self, from: u64, to: u64) -> Option<LinkState> {
        let link = self.links.get(self.position(from, to))?;
        Some(LinkState {
            cut: link.apart || link.cut,
            apart: link.apart,
            clogged: link.clogged,
            loss_permille: link.loss_permille,
            duplicate_permille: link.duplicate_permille,
            replay_permille: link.replay_permille,
            tail_permille: link.tail_permille,
            delay: link.delay,
            usual_delay: link.usual_delay,
        })
    }

    /// Draws when a message that is sent now arrives, and whether it is lost on the way.
    pub fn draw_transit(&mut self, from: u64, to: u64, now_us: u64, rng: &mut WorldRng) -> Transit {
        self.sent += 1;
        let (fifo, position) = (self.settings.fifo, self.position(from, to));
        let mut way =
            Transit { id: self.sent, arrives_us: now_us, dies_us: Some(now_us), held: false };
        let Some(link) = self.links.get_mut(position) else { return way };
        let mut travel = rng.in_span(link.delay);
        // Draw the random loss even if the link is cut, so that a cut does not change later random
        // numbers.
        let unlucky = rng.chance(link.loss_permille);
        let mut lost = unlucky || link.apart || link.cut;
        if link.faulty {
            if rng.chance(link.tail_permille) {
                travel += rng.below(link.tail_max_us) + 1;
            }
            if link.clogged && !lost {
                lost = link.held >= HELD_MAX;
                link.held += 1;
                way.held = !lost;
            }
        }
        way.arrives_us = now_us + travel;
        if fifo {
            way.arrives_us = way.arrives_us.max(link.last_us);
            link.last_us = way.arrives_us;
        }
        way.dies_us = lost.then_some(now_us + travel / 2);
        way
    }

    /// Number of the last message.
    pub fn sent(&self) -> u64 {
        self.sent
    }

    /// Returns true if the link is clogged, or copies or delays some messages.
    pub fn is_faulty(&self, from: u64, to: u64) -> bool {
        self.links.get(self.position(from, to)).is_some_and(|link| link.faulty)
    }

    /// Draws the arrival times of the copies of a message that is sent now.
    pub fn copies(&self, from: u64, to: u64, now_us: u64, rng: &mut WorldRng) -> [Option<u64>; 2] {
        let Some(link) = self.links.get(self.position(from, to)) else { return [None, None] };
        let twice = rng.chance(link.duplicate_permille).then(|| now_us + rng.in_span(link.delay));
        let old = rng.chance(link.replay_permille).then(|| now_us + rng.in_span(link.replay));
        [twice, old]
    }

    /// A copy of a message. It arrives at `at_us`, even if the original is lost.
    pub fn copy(&mut self, flight: &MessageInFlight, at_us: u64) -> MessageInFlight {
        self.sent += 1;
        let id = self.sent;
        MessageInFlight { id, arrives_us: at_us, dies_us: None, held: false, ..flight.clone() }
    }

    /// Draws how long a message of a client travels.
    pub fn client_latency(&self, rng: &mut WorldRng) -> u64 {
        rng.in_span(self.settings.latency)
    }

    /// Changes the faults between clients and peers.
    pub fn set_clients(&mut self, fault: ClientFault) {
        let ways = &mut self.clients;
        match fault {
            ClientFault::Loss { permille } => ways.loss_permille = permille,
            ClientFault::Duplicate { permille } => ways.duplicate_permille = permille,
            ClientFault::Replay { permille, delay } => {
                (ways.replay_permille, ways.replay) = (permille, Some(delay));
            }
            ClientFault::Storm { .. } => {}
        }
        let rates = ways.loss_permille + ways.duplicate_permille + ways.replay_permille;
        ways.faulty = rates > 0;
    }

    /// The faults between clients and peers that are set now.
    pub fn client_faults(&self) -> Vec<ClientFault> {
        let ClientLinks { loss_permille, duplicate_permille, replay_permille, replay, .. } =
            self.clients;
        let loss = ClientFault::Loss { permille: loss_permille };
        let duplicate = ClientFault::Duplicate { permille: duplicate_permille };
        let delay = replay.unwrap_or(self.settings.latency);
        let replay = ClientFault::Replay { permille: replay_permille, delay };
        let all =
            [(loss_permille, loss), (duplicate_permille, duplicate), (replay_permille, replay)];
        all.into_iter().filter(|(permille, _)| *permille > 0).map(|(_, fault)| fault).collect()
    }

    /// Draws whether a message from or to a client is lost.
    pub fn loses_for_client(&self, rng: &mut WorldRng) -> bool {
        self.clients.faulty && rng.chance(self.clients.loss_permille)
    }

    /// Draws when the copies of a client's attempt arrive, counted from now.
    pub fn client_copies(&self, rng: &mut WorldRng) -> [Option<u64>; 2] {
        let ways = &self.clients;
        if !ways.faulty {
            return [None, None];
        }
        let twice = rng.chance(ways.duplicate_permille).then(|| self.client_latency(rng));
        let late = rng.chance(ways.replay_permille);
        [twice, ways.replay.filter(|_| late).map(|delay| rng.in_span(delay))]
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_clogged_link_holds_a_limited_number_of_messages() {
        let mut network = Network::new(2, &Settings::default());
        let mut rng = WorldRng::new(1);
        network.set(Links::All, LinkFault::Clog);
        let mut send = |network: &mut Network| network.draw_transit(1, 2, 0, &mut rng);
        for _ in 0..HELD_MAX {
            assert!(send(&mut network).held);
        }
        let beyond = send(&mut network);
        assert!(!beyond.held && beyond.dies_us.is_some());
        network.set(Links::All, LinkFault::Burst);
        assert!(!send(&mut network).held);
        network.set(Links::All, LinkFault::Clog);
        assert!(send(&mut network).held, "there is room again");
    }

    #[test]
    fn an_unknown_peer_has_no_link() {
        let network = Network::new(3, &Settings::default());
        assert!(network.is_connected(3, 1));
        assert!(!network.is_connected(0, 1) && !network.is_connected(1, 4));
    }
}
