//! The simulated network. It encodes and decodes packets, so the wire format is tested too.

use std::collections::BTreeMap;

use super::plan::{MACHINES, TICK_MS};
use crate::rng::Rng;
use crate::wire::{Body, Control, Greeting, Packet};

#[derive(Default)]
pub(super) struct Faults {
    /// Bit sets of machines.
    pub(super) partition: u8,
    pub(super) cut_inbound: u8,
    pub(super) unreliable: bool,
}

pub(super) struct Network {
    pub(super) faults: Faults,
    /// For each machine, its packets by time of arrival and number.
    queues: [BTreeMap<(u64, u64), Box<Packet>>; MACHINES],
    /// The last greeting of each machine that was encoded.
    greetings: [Option<Greeting>; MACHINES],
    sent: u64,
    rng: Rng,
}

pub(super) fn address(machine: usize) -> String {
    format!("node:{}", machine + 1)
}

impl Network {
    pub(super) fn new(seed: u64) -> Self {
        Self {
            faults: Faults::default(),
            queues: Default::default(),
            greetings: Default::default(),
            sent: 0,
            rng: Rng::new(seed),
        }
    }

    pub(super) fn drop_all_packets(&mut self) {
        self.queues = Default::default();
    }

    pub(super) fn send(&mut self, now_ms: u64, from: usize, address: &str, packet: Packet) {
        let Ok(("node", port)) = crate::address::split(address) else { return };
        let (to, Faults { partition, cut_inbound, unreliable }) =
            (usize::from(port) - 1, &self.faults);
        if ((partition >> from) ^ (partition >> to) | cut_inbound >> to) & 1 == 1 {
            return;
        }
        let mut sometimes = || *unreliable && self.rng.below(8) == 0;
        let copies = 1 + u8::from(sometimes()) - u8::from(sometimes());
        let delay_ms = if sometimes() { 60 * TICK_MS } else { 0 };
        let Some(packet) = self.through_wire_format(from, packet) else { return };
        for copy in std::iter::repeat_n(Box::new(packet), copies.into()) {
            self.sent += 1;
            let arrival = now_ms + 1 + self.rng.below(delay_ms);
            self.queues[to].insert((arrival, self.sent), copy);
        }
    }

    /// Most greetings repeat the last one but for its digest, and their JSON would take half of a run.
    fn through_wire_format(&mut self, from: usize, packet: Packet) -> Option<Packet> {
        if let Body::Control(Control::Greeting(greeting)) = &packet.body {
            let last = &mut self.greetings[from];
            last.iter_mut().for_each(|it| it.digest = greeting.digest);
            if last.as_ref() == Some(greeting) {
                return Some(packet);
            }
            *last = Some(greeting.clone());
        }
        Packet::decode(packet.encode().into())
    }

    pub(super) fn has_packet(&self, now_ms: u64, machine: usize) -> bool {
        self.queues[machine].first_key_value().is_some_and(|(key, _)| key.0 <= now_ms)
    }

    pub(super) fn receive(&mut self, now_ms: u64, machine: usize) -> Option<Packet> {
        Some(*self.queues[machine].first_entry().filter(|it| it.key().0 <= now_ms)?.remove())
    }
}
