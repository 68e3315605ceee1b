//! A client that writes one key after the other, so that there is always something to watch.
//!
//! The client's writes are not commands, so a scenario does not grow during a long run.

use raft_model::scenario::{CLIENTS_MAX, Command, Op, REGULAR_KEYS, TimedCommand, mix};

use super::{ScheduledEvent, World};
use crate::world::client::Request;
use crate::world::events::HappeningKind;

/// The number of this client. Commands use only lower client numbers.
const REGULAR_CLIENT: u64 = CLIENTS_MAX;

impl Request {
    /// Returns true if the request comes from the
    /// [regular client](raft_model::scenario::Settings::write_every_us), and not from a command.
    pub fn is_regular(&self) -> bool {
        self.client == REGULAR_CLIENT
    }

    /// Returns false if the world has sent the request by itself, as the regular client or as the
    /// operator.
    pub fn is_of_command(&self) -> bool {
        self.client < CLIENTS_MAX
    }
}

/// The state of this client.
#[derive(Clone, Debug, Default)]
pub(super) struct RegularClient {
    /// The pause after a write. 0 if the client does not write.
    every_us: u64,
    /// Empty for [`REGULAR_KEYS`].
    keys: Vec<String>,
    /// The id of the write request that the client waits for.
    pending: Option<u64>,
    written: u64,
    /// Number of the latest pause. The event that ends an earlier pause is ignored.
    pause: u64,
}

impl World {
    /// Sets the pause between writes. With 0, the client stops.
    pub(super) fn start_regular_client(&mut self, every_us: u64) {
        self.regular_client.every_us = every_us;
        if self.regular_client.pending.is_none() {
            self.wait_for_next_write();
        }
    }

    /// Stops the client for the judge. That is no event of this run, but the scenario gets the
    /// command that does the same, so that a replay repeats the run.
    pub(crate) fn silence_regular_client(&mut self) {
        if self.regular_client.every_us > 0 {
            let command = Command::write_every(0);
            self.scenario.commands.push(TimedCommand { at_us: self.now_us, command });
        }
        self.start_regular_client(0);
    }

    /// As [`start_regular_client`](Self::start_regular_client), for a command.
    pub(super) fn set_regular_client(&mut self, every_us: u64, keys: Vec<String>) {
        self.regular_client.keys = keys;
        self.note(HappeningKind::WritesSet { every_us });
        self.start_regular_client(every_us);
    }

    /// Returns the pause between two writes of the regular client, or 0 if the client is off.
    pub fn writes_every_us(&self) -> u64 {
        self.regular_client.every_us
    }

    /// The keys that a command has named for the regular client.
    pub fn named_regular_keys(&self) -> &[String] {
        &self.regular_client.keys
    }

    /// Returns true if the regular client waits for a write. It does so even after a stop.
    pub fn has_regular_write(&self) -> bool {
        self.regular_client.pending.is_some()
    }

    /// Returns true for its write to a key that a command has since taken from the regular client.
    /// Sent again, it would overwrite what the key's new owner has written.
    pub(super) fn is_regular_write_outdated(&self, request: u64) -> bool {
        let RegularClient { pending, keys, .. } = &self.regular_client;
        let is_left = |it: &Request| matches!(&it.op, Op::Put { key, .. } if !keys.contains(key));
        *pending == Some(request)
            && !keys.is_empty()
            && self.clients.get(request).is_some_and(is_left)
    }

    fn wait_for_next_write(&mut self) {
        let client = &mut self.regular_client;
        client.pause += 1;
        if client.every_us > 0 {
            let (at_us, pause) = (self.now_us + client.every_us, client.pause);
            self.queue.push(at_us, ScheduledEvent::RegularWrite { pause });
        }
    }

    pub(super) fn write_regularly(&mut self, pause: u64) {
        if self.regular_client.pause != pause {
            return;
        }
        self.regular_client.written += 1;
        let op = self.regular_client.write(self.scenario.seed);
        // Compute the id in advance: `invoke` may create a second request, which opens a session.
        self.regular_client.pending = Some(self.clients.last_id() + 1);
        self.invoke(REGULAR_CLIENT, op, None);
    }

    /// A request has ended. If the client waited for this request, the client's next pause begins.
    pub(super) fn regular_write_ended(&mut self, request: u64) {
        if self.regular_client.pending.take_if(|pending| *pending == request).is_some() {
            self.wait_for_next_write();
        }
    }
}

impl RegularClient {
    /// Creates the latest write. Values have one digit, so that an entry fits its cell on the page.
    /// Two consecutive values always differ.
    fn write(&self, seed: u64) -> Op {
        let count = if self.keys.is_empty() { REGULAR_KEYS.len() } else { self.keys.len() };
        let at = usize::try_from(mix(seed, self.written) % count as u64).unwrap_or_default();
        let key = self.keys.get(at).map_or_else(|| REGULAR_KEYS[at].into(), String::clone);
        Op::Put { key, value: (self.written * 7 % 10).to_string() }
    }
}
