//! Ordered maps for the records of a peer, and batches of writes.

use std::collections::{BTreeMap, VecDeque};

use bytes::Bytes;
use prost::Message;

use crate::error::{Error, Result};
use crate::key::Key;
pub use crate::record_map::Record;
use crate::record_map::RecordMap;

/// A key and its new value. `None` is a deletion.
pub(crate) type Write = (Key, Option<Bytes>);

/// Writes that take effect together, in this order. An empty value is a valid value and not a
/// deletion.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct WriteBatch {
    writes: Vec<Write>,
}

impl WriteBatch {
    /// Writes `value` at `key`.
    pub fn put(&mut self, key: Key, value: Bytes) {
        self.writes.push((key, Some(value)));
    }

    /// Writes an encoded message at `key`.
    pub fn put_message(&mut self, key: Key, message: &impl Message) {
        self.put(key, message.encode_to_vec().into());
    }

    /// Removes `key`.
    pub fn delete(&mut self, key: Key) {
        self.writes.push((key, None));
    }

    /// Reserves memory for `count` more writes.
    pub(crate) fn reserve(&mut self, count: usize) {
        self.writes.reserve(count);
    }

    /// The writes after the first `count`.
    pub(crate) fn after(&self, count: usize) -> &[Write] {
        self.writes.get(count..).unwrap_or_default()
    }

    /// Adds these writes after the present ones.
    pub(crate) fn extend_from(&mut self, writes: &[Write]) {
        self.writes.extend_from_slice(writes);
    }

    /// Adds the writes of `other` after the present ones. If both write a key, `other` wins.
    pub fn extend(&mut self, other: Self) {
        self.writes.extend(other.writes);
    }

    /// The writes in order. `None` is a deletion.
    pub fn iter(&self) -> impl Iterator<Item = (&Key, Option<&Bytes>)> {
        self.writes.iter().map(|(key, value)| (key, value.as_ref()))
    }

    /// The number of writes.
    pub fn len(&self) -> usize {
        self.writes.len()
    }

    /// Returns true if there are no writes.
    pub fn is_empty(&self) -> bool {
        self.writes.is_empty()
    }
}

/// An ordered map in memory. A view can read an older state while the map changes.
#[derive(Clone, Debug, Default)]
pub struct MemEngine {
    records: RecordMap,
    views: Vec<View>,
    opened: u64,
}

/// The id of a view of a [`MemEngine`].
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct ViewId(u64);

/// A read-only view of some key ranges, as they were when the view was opened. Opening a view
/// copies nothing. If a key changes before the view has read it, the view saves the old value.
#[derive(Clone, Debug)]
struct View {
    id: ViewId,
    /// The ranges that were not read yet, in order.
    ranges: VecDeque<(Key, Key)>,
    /// The old values of the keys that have changed since the view was opened. `None` means that
    /// the key did not exist.
    kept: BTreeMap<Key, Option<Bytes>>,
}

impl MemEngine {
    /// The value at `key`.
    pub fn get(&self, key: &[u8]) -> Option<&Bytes> {
        self.records.get(&key.into())
    }

    /// The decoded message at `key`, or `None` if the key does not exist.
    ///
    /// # Errors
    /// Returns [`Error::Corrupt`] if the value cannot be decoded.
    pub fn get_message<M: Message + Default>(&self, key: &[u8]) -> Result<Option<M>> {
        let Some(value) = self.get(key) else {
            return Ok(None);
        };
        M::decode(value.clone()).map(Some).map_err(|error| Error::corrupt(key, &error))
    }

    /// The records with keys in `start..end`, in key order.
    pub fn range<'a>(
        &'a self,
        start: &[u8],
        end: &[u8],
    ) -> impl DoubleEndedIterator<Item = (&'a Key, &'a Bytes)> + use<'a> {
        self.records.range(&start.into(), &end.into()).map(|(key, value)| (key, value))
    }

    /// All records in key order.
    pub fn iter(&self) -> impl Iterator<Item = (&Key, &Bytes)> {
        self.records.iter().map(|(key, value)| (key, value))
    }

    /// The number of records.
    pub fn len(&self) -> usize {
        self.records.len()
    }

    /// Returns true if there are no records.
    pub fn is_empty(&self) -> bool {
        self.len() == 0
    }

    /// Writes `value` at `key` and returns the old value.
    pub fn put(&mut self, key: Key, value: Bytes) -> Option<Bytes> {
        if !self.views.is_empty() {
            self.keep(&key);
        }
        self.records.insert(key, value)
    }

    /// Deletes `key` and returns the old value.
    pub fn delete(&mut self, key: &Key) -> Option<Bytes> {
        self.keep(key);
        self.records.remove(key)
    }

    /// Applies a batch.
    pub fn write(&mut self, batch: &WriteBatch) {
        self.write_all(&batch.writes);
    }

    pub(crate) fn write_all(&mut self, writes: &[Write]) {
        for (key, value) in writes {
            match value {
                Some(value) => self.put(key.clone(), value.clone()),
                None => self.delete(key),
            };
        }
    }

    /// Like [`write`](Self::write), but takes the batch by value and so avoids cloning its records.
    pub fn write_owned(&mut self, mut batch: WriteBatch) {
        self.write_from(&mut batch);
    }

    fn write_from(&mut self, batch: &mut WriteBatch) {
        for (key, value) in batch.writes.drain(..) {
            match value {
                Some(value) => self.put(key, value),
                None => self.delete(&key),
            };
        }
    }

    /// Opens a view of these ranges. They must be in order and must not overlap. Close the view
    /// when it is no longer needed, because an open view keeps old values forever.
    pub fn open_view(&mut self, ranges: impl IntoIterator<Item = (Key, Key)>) -> ViewId {
        self.opened += 1;
        let id = ViewId(self.opened);
        let ranges = ranges.into_iter().collect();
        self.views.push(View { id, ranges, kept: BTreeMap::new() });
        id
    }

    /// The next records of a view in key order, until they have at least `bytes_min` bytes of keys
    /// and values or the view ends. Empty at the end of the view, or if the view does not exist.
    pub fn read_view(&mut self, id: ViewId, bytes_min: usize) -> Vec<Record> {
        let view = self.views.iter_mut().find(|view| view.id == id);
        view.map(|view| view.read(&self.records, bytes_min)).unwrap_or_default()
    }

    /// Changes a view so that its remaining part shows the current state.
    pub(crate) fn move_view(&mut self, id: ViewId) {
        if let Some(view) = self.views.iter_mut().find(|view| view.id == id) {
            view.kept.clear();
        }
    }

    /// Returns true if all records of a view were read.
    pub fn is_view_at_end(&self, id: ViewId) -> bool {
        self.views.iter().find(|view| view.id == id).is_none_or(|view| view.ranges.is_empty())
    }

    /// Closes a view.
    pub fn close_view(&mut self, id: ViewId) {
        self.views.retain(|view| view.id != id);
    }

    /// Stores the old value of `key` in all views that have not read it yet. Called before each
    /// change.
    fn keep(&mut self, key: &Key) {
        for view in &mut self.views {
            let unread = view.ranges.iter().any(|(start, end)| key >= start && key < end);
            if unread && !view.kept.contains_key(key) {
                let value = self.records.get(key).cloned();
                view.kept.insert(key.clone(), value);
            }
        }
    }
}

impl View {
    fn read(&mut self, records: &RecordMap, bytes_min: usize) -> Vec<Record> {
        let (mut read, mut bytes) = (Vec::new(), 0);
        while let Some((start, end)) = self.ranges.front_mut() {
            if bytes >= bytes_min {
                break;
            }
            let then = self.kept.range::<Key, _>(&*start..).next().filter(|(key, _)| *key < end);
            let key = match (records.range(start, end).next(), then) {
                (Some((now, _)), Some((then, _))) => now.min(then).clone(),
                (Some((key, _)), None) | (None, Some((key, _))) => key.clone(),
                (None, None) => {
                    self.ranges.pop_front();
                    continue;
                }
            };
            // The first key after this one.
            *start = Key::of(&[&key, &[0]]);
            let value = match self.kept.remove(&key) {
                Some(kept) => kept,
                None => records.get(&key).cloned(),
            };
            if let Some(value) = value {
                bytes += key.len() + value.len();
                read.push((key, value));
            }
        }
        // Drop the leading ranges that have no records left, so that `is_view_at_end` is true right
        // after the last record.
        while self.ranges.front().is_some_and(|(start, end)| {
            records.range(start, end).next().is_none()
                && self.kept.range::<Key, _>(start..).next().is_none_or(|(key, _)| key >= end)
        }) {
            self.ranges.pop_front();
        }
        read
    }
}

/// Two engines are equal if their records are equal. Views do not matter.
impl PartialEq for MemEngine {
    fn eq(&self, other: &Self) -> bool {
        self.records == other.records
    }
}

impl Eq for MemEngine {}

impl FromIterator<Record> for MemEngine {
    fn from_iter<I: IntoIterator<Item = Record>>(records: I) -> Self {
        let mut engine = Self::default();
        records.into_iter().for_each(|(key, value)| drop(engine.put(key, value)));
        engine
    }
}

/// The two engines of a peer.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Engines {
    /// The log entries and `RaftLocalState`.
    pub raft: MemEngine,
    /// The user data, `RaftApplyState` and `RegionLocalState`.
    pub kv: MemEngine,
}

impl Engines {
    /// Applies both batches.
    pub fn write(&mut self, batches: &Batches) {
        self.raft.write(&batches.raft);
        self.kv.write(&batches.kv);
    }

    /// Like [`write`](Self::write), but takes the batches by value and so avoids cloning their
    /// records.
    pub fn write_owned(&mut self, mut batches: Batches) {
        self.write_from(&mut batches);
    }

    /// Like [`write_owned`](Self::write_owned), but drains `batches`, so that the caller can reuse
    /// their memory.
    pub fn write_from(&mut self, batches: &mut Batches) {
        self.raft.write_from(&mut batches.raft);
        self.kv.write_from(&mut batches.kv);
    }
}

/// One batch for each engine. Both must be written as one atomic unit.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Batches {
    /// The batch for the raft engine.
    pub raft: WriteBatch,
    /// The batch for the kv engine.
    pub kv: WriteBatch,
}

impl Batches {
    /// Returns true if there are no writes.
    pub fn is_empty(&self) -> bool {
        self.raft.is_empty() && self.kv.is_empty()
    }

    pub(crate) fn clear(&mut self) {
        self.raft.writes.clear();
        self.kv.writes.clear();
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn bytes(text: &'static str) -> Bytes {
        Bytes::from_static(text.as_bytes())
    }

    #[test]
    fn a_batch_takes_effect_in_order() {
        let mut batch = WriteBatch::default();
        batch.put(Key::from("a"), bytes("1"));
        batch.put(Key::from("b"), bytes(""));
        batch.delete(Key::from("a"));
        batch.put(Key::from("c"), bytes("1"));
        batch.put(Key::from("c"), bytes("2"));
        let mut engine = MemEngine::default();
        engine.write(&batch);
        assert_eq!(engine.get(b"a"), None);
        assert_eq!(engine.get(b"b"), Some(&bytes("")), "an empty value is a value");
        assert_eq!(engine.get(b"c"), Some(&bytes("2")));
        let mut owner = MemEngine::default();
        owner.write_owned(batch);
        assert_eq!(owner, engine);
    }

    #[test]
    fn a_range_is_half_open_and_an_inverted_one_is_empty() {
        let engine: MemEngine =
            ["a", "b", "c"].into_iter().map(|key| (Key::from(key), bytes("x"))).collect();
        let keys = |start: &str, end: &str| {
            engine
                .range(start.as_bytes(), end.as_bytes())
                .map(|(key, _)| key.to_bytes())
                .collect::<Vec<_>>()
        };
        assert_eq!(keys("a", "c"), ["a", "b"]);
        assert_eq!(keys("c", "a"), [""; 0]);
    }

    /// A view that is read in small steps during changes must return the records from the time when
    /// it was opened.
    #[test]
    fn a_view_shows_the_past_while_the_engine_changes() {
        for bytes_min in [1, 3, 100] {
            let key = |n: u32| Key::from(&format!("k{n:02}"));
            let mut engine: MemEngine = (0..30).map(|n| (key(3 * n), key(n).to_bytes())).collect();
            let past: Vec<_> = engine.iter().map(|(k, v)| (k.clone(), v.clone())).collect();
            let wanted: Vec<_> =
                past.iter().filter(|(k, _)| *k < key(20) || *k >= key(40)).cloned().collect();
            let view = engine.open_view([(key(0), key(20)), (key(40), key(99))]);
            let mut read = Vec::new();
            for step in 0..200 {
                read.extend(engine.read_view(view, bytes_min));
                engine.put(key((step * 7) % 90), bytes("new"));
                engine.delete(&key((step * 11) % 90));
                engine.put(key((step * 13) % 90), bytes("newer"));
            }
            assert_eq!(read, wanted, "{bytes_min}");
            assert!(engine.is_view_at_end(view));
            assert_eq!(engine.views[0].kept, BTreeMap::new(), "what was read is not kept");
            engine.close_view(view);
            assert!(engine.views.is_empty());
            assert_eq!(engine.read_view(view, 1), []);
        }
    }

    #[test]
    fn a_view_of_nothing_is_at_its_end_once_it_is_read() {
        let mut engine = MemEngine::default();
        let view = engine.open_view([("a".into(), "b".into())]);
        engine.put("a1".into(), bytes("later"));
        assert_eq!(engine.read_view(view, 1), []);
        assert!(engine.is_view_at_end(view));
    }
}
