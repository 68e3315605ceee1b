//! The records of the state machine, with a fingerprint to compare replicas.

use std::ops::Deref;

use bytes::Bytes;

use crate::engine::{MemEngine, Record, ViewId, Write};
use crate::key::Key;
use crate::key_layout;

/// The kv engine as a peer sees it, including unwritten data.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub(crate) struct StateMachine {
    engine: MemEngine,
    totals: Totals,
}

/// Sums over the user data and the sessions.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub(crate) struct Totals {
    /// The sum of the fingerprints of all records.
    fingerprint: u64,
    /// The size of all keys and values.
    bytes: u64,
}

impl Totals {
    fn add(&mut self, key: &[u8], value: &[u8]) {
        self.fingerprint = self.fingerprint.wrapping_add(fingerprint(key, value));
        self.bytes += (key.len() + value.len()) as u64;
    }

    fn subtract(&mut self, key: &[u8], value: &[u8]) {
        self.fingerprint = self.fingerprint.wrapping_sub(fingerprint(key, value));
        self.bytes -= (key.len() + value.len()) as u64;
    }
}

impl StateMachine {
    pub(crate) fn new(engine: MemEngine) -> Self {
        let mut totals = Totals::default();
        let records = engine.iter().filter(|(key, _)| key_layout::is_state(key));
        records.for_each(|(key, value)| totals.add(key, value));
        Self { engine, totals }
    }

    /// A fingerprint of the user data and the sessions. It does not depend on the order of the
    /// writes, so it is equal on replicas that have applied the same entries.
    pub(crate) fn fingerprint(&self) -> u64 {
        self.totals.fingerprint
    }

    /// The size of the user data and the sessions in bytes.
    pub(crate) fn bytes(&self) -> u64 {
        self.totals.bytes
    }

    pub(crate) fn totals(&self) -> Totals {
        self.totals
    }

    pub(crate) fn put(&mut self, key: &Key, value: Bytes) {
        let is_state = key_layout::is_state(key);
        if is_state {
            self.totals.add(key, &value);
        }
        if let Some(before) = self.engine.put(key.clone(), value).filter(|_| is_state) {
            self.totals.subtract(key, &before);
        }
    }

    pub(crate) fn delete(&mut self, key: &Key) {
        if let Some(before) = self.engine.delete(key).filter(|_| key_layout::is_state(key)) {
            self.totals.subtract(key, &before);
        }
    }

    /// Applies the `writes` of another state machine that started from the same state. `after`
    /// holds that machine's totals after the writes.
    pub(crate) fn repeat(&mut self, writes: &[Write], after: Totals) {
        self.engine.write_all(writes);
        self.totals = after;
    }

    /// See [`MemEngine::open_view`].
    pub(crate) fn open_view(&mut self, ranges: impl IntoIterator<Item = (Key, Key)>) -> ViewId {
        self.engine.open_view(ranges)
    }

    /// See [`MemEngine::read_view`].
    pub(crate) fn read_view(&mut self, id: ViewId, bytes_min: usize) -> Vec<Record> {
        self.engine.read_view(id, bytes_min)
    }

    /// See [`MemEngine::move_view`].
    pub(crate) fn move_view(&mut self, id: ViewId) {
        self.engine.move_view(id);
    }

    /// See [`MemEngine::close_view`].
    pub(crate) fn close_view(&mut self, id: ViewId) {
        self.engine.close_view(id);
    }
}

impl Deref for StateMachine {
    type Target = MemEngine;

    fn deref(&self) -> &MemEngine {
        &self.engine
    }
}

/// The fingerprint of one record.
fn fingerprint(key: &[u8], value: &[u8]) -> u64 {
    let mix = |hash: u64, word: u64| {
        let mixed = (hash ^ word).wrapping_mul(0xFF51_AFD7_ED55_8CCD);
        mixed ^ (mixed >> 32)
    };
    let fold = |hash: u64, bytes: &[u8]| {
        let (words, rest) = bytes.as_chunks::<8>();
        let last = rest.iter().rev().fold(0, |word, &byte| word << 8 | u64::from(byte));
        let hash = words.iter().fold(hash, |hash, word| mix(hash, u64::from_le_bytes(*word)));
        mix(mix(hash, last), bytes.len() as u64)
    };
    fold(fold(0x9E37_79B9_7F4A_7C15, key), value)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_size_is_that_of_the_users_data_and_the_sessions() {
        let key = |key: &'static str| key_layout::data("lock", key.as_bytes());
        let mut engine = StateMachine::default();
        engine.put(&key("a"), Bytes::from("123"));
        engine.put(&key("a"), Bytes::from("12"));
        engine.put(&key("b"), Bytes::from("1"));
        engine.put(&key_layout::apply_state(1), Bytes::from("no part of it"));
        assert_eq!(engine.bytes(), 15);
        assert_eq!(StateMachine::new(engine.engine.clone()), engine);
        engine.delete(&key("a"));
        engine.delete(&key("none"));
        engine.delete(&key_layout::apply_state(1));
        assert_eq!(engine.bytes(), 7);
    }

    #[test]
    fn the_fingerprint_depends_on_the_content_and_not_on_its_history() {
        let key = |key: &'static str| key_layout::data("default", key.as_bytes());
        let mut engine = StateMachine::default();
        let empty = engine.fingerprint();
        engine.put(&key("a"), Bytes::from("1"));
        engine.put(&key("b"), Bytes::from("2"));
        let both = engine.fingerprint();
        let mut other = StateMachine::default();
        for (name, value) in [("b", "3"), ("c", "1"), ("a", "1"), ("b", "2")] {
            other.put(&key(name), Bytes::from(value));
        }
        assert_ne!(other.fingerprint(), both);
        other.delete(&key("c"));
        assert_eq!(other.fingerprint(), both);
        other.put(&key_layout::apply_state(1), Bytes::from("where it stands is another matter"));
        assert_eq!(other.fingerprint(), both);
        other.put(&key_layout::session(1, 7), Bytes::from("sessions are part of it"));
        assert_ne!(other.fingerprint(), both);
        engine.delete(&key("a"));
        engine.delete(&key("b"));
        assert_eq!(engine.fingerprint(), empty);
        engine.put(&key("ab"), Bytes::from("c"));
        other = StateMachine::new([(key("a"), Bytes::from("bc"))].into_iter().collect());
        assert_ne!(engine.fingerprint(), other.fingerprint());
    }
}
