//! The quick calls of [`RawNode`] and the inlined rules do the same as the plain ones.

use alloc::vec::Vec;

use proptest::prelude::*;

use crate::eraftpb::Message;
use crate::tests::harness::cases;
use crate::{Config, MemStorage, RawNode, Ready, Rules};

const PEERS: usize = 3;

#[derive(Clone, Debug)]
enum Event {
    Ticks(usize, u32),
    Propose(usize),
    Read(usize),
    /// Takes a `Ready`. Without `true` its write fails, and the application gives it up.
    Work(usize, bool),
    Deliver(usize),
    Lose(usize),
    /// Works and delivers until nothing is left to do.
    Settle,
}

fn any_event() -> impl Strategy<Value = Event> {
    let peer = || 0..PEERS;
    prop_oneof![
        2 => (peer(), 0..25u32).prop_map(|(at, ticks)| Event::Ticks(at, ticks)),
        3 => peer().prop_map(Event::Propose),
        1 => peer().prop_map(Event::Read),
        5 => (peer(), prop::bool::weighted(0.9)).prop_map(|(at, ok)| Event::Work(at, ok)),
        6 => (0..4usize).prop_map(Event::Deliver),
        1 => (0..4usize).prop_map(Event::Lose),
        1 => Just(Event::Settle),
    ]
}

struct Cluster {
    quick: bool,
    peers: Vec<RawNode<MemStorage>>,
    in_flight: Vec<Message>,
    /// The quick driver uses this one for all peers.
    ready: Ready,
    readies: Vec<Ready>,
}

impl Cluster {
    fn new(quick: bool, seed: u64) -> Self {
        let peer = |id| {
            let mut config = Config { seed, heartbeat_tick: 3, ..Config::new(id) };
            if !quick {
                config.rules = Rules::default().into();
            }
            RawNode::new(&config, MemStorage::with_voters([1, 2, 3])).unwrap()
        };
        let peers = (1..=3).map(peer).collect();
        Self { quick, peers, in_flight: Vec::new(), ready: Ready::default(), readies: Vec::new() }
    }

    fn handle(&mut self, event: &Event) {
        match *event {
            Event::Ticks(at, ticks) if self.quick => self.peers[at].tick_many(ticks).unwrap(),
            Event::Ticks(at, ticks) => (0..ticks).for_each(|_| self.peers[at].tick().unwrap()),
            Event::Propose(at) => drop(self.peers[at].propose("data")),
            Event::Read(at) => drop(self.peers[at].read_index("read")),
            Event::Work(at, written) => self.work(at, written),
            Event::Deliver(pick) if pick < self.in_flight.len() => self.deliver(pick),
            Event::Lose(pick) if pick < self.in_flight.len() => drop(self.in_flight.remove(pick)),
            Event::Deliver(_) | Event::Lose(_) => {}
            Event::Settle => {
                while !self.in_flight.is_empty() || self.peers.iter().any(RawNode::has_ready) {
                    (0..PEERS).for_each(|at| self.work(at, true));
                    self.handle(&Event::Deliver(0));
                }
            }
        }
    }

    fn deliver(&mut self, pick: usize) {
        let mut message = self.in_flight.remove(pick);
        let peer = &mut self.peers[usize::try_from(message.to).unwrap() - 1];
        // A peer that has lost its leader refuses forwarded requests.
        let _ = if self.quick { peer.step_from(&mut message) } else { peer.step(message) };
    }

    fn work(&mut self, at: usize, written: bool) {
        let (peer, ready) = (&mut self.peers[at], &mut self.ready);
        if !peer.has_ready() {
            return;
        }
        if self.quick {
            peer.ready_into(ready).unwrap();
        } else {
            *ready = peer.ready().unwrap();
        }
        self.readies.push(ready.clone());
        if !written {
            return;
        }
        peer.store_mut().append(&ready.entries).unwrap();
        if let Some(state) = ready.hard_state {
            peer.store_mut().set_hard_state(state);
        }
        self.in_flight.extend(ready.messages.iter().cloned());
        if self.quick {
            peer.advance_ref(ready).unwrap();
        } else {
            peer.advance(core::mem::take(ready)).unwrap();
        }
    }

    fn clocks(&self) -> Vec<(u64, u32, u32)> {
        let rafts = self.peers.iter().map(RawNode::raft);
        rafts.map(|raft| (raft.ticks, raft.election_elapsed, raft.heartbeat_elapsed())).collect()
    }
}

proptest! {
    #![proptest_config(ProptestConfig::with_cases(cases(200)))]

    #[test]
    fn the_quick_calls_give_the_same_readies_and_clocks(
        seed in 0..100u64,
        events in prop::collection::vec(any_event(), 0..150),
    ) {
        let (mut quick, mut plain) = (Cluster::new(true, seed), Cluster::new(false, seed));
        for event in [Event::Ticks(0, 20), Event::Settle].iter().chain(&events) {
            quick.handle(event);
            plain.handle(event);
            prop_assert_eq!(quick.clocks(), plain.clocks());
        }
        prop_assert!(plain.readies.iter().any(|ready| !ready.committed_entries.is_empty()));
        prop_assert_eq!(quick.readies, plain.readies);
    }
}

#[test]
fn a_peer_does_not_keep_the_outbox_of_a_burst() {
    let mut cluster = Cluster::new(true, 1);
    cluster.handle(&Event::Ticks(0, 20));
    cluster.handle(&Event::Settle);
    // The first burst makes the shared `Ready` large.
    for follower in [1, 2] {
        (0..1_000).for_each(|_| cluster.handle(&Event::Propose(follower)));
        cluster.work(follower, true);
        assert_eq!(cluster.ready.messages.len(), 1_000);
        assert!(cluster.peers[follower].raft.msgs.capacity() <= 256);
    }
}

#[test]
fn a_timer_fires_with_the_first_tick_after_the_idle_ones() {
    let mut cluster = Cluster::new(true, 1);
    cluster.handle(&Event::Ticks(0, 20));
    cluster.handle(&Event::Settle);
    // The first peer sends a heartbeat, and the others campaign.
    for peer in &mut cluster.peers {
        peer.tick_many(peer.raft().idle_ticks()).unwrap();
        assert!(!peer.has_ready());
        assert_eq!(peer.raft().idle_ticks(), 0);
        peer.tick().unwrap();
        assert!(peer.has_ready());
    }
}
