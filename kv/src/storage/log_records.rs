//! Encoded log entries, shared by the replicas of a region that run in one process.

use bytes::Bytes;
use prost::Message;
use raft_core::eraftpb::Entry;

/// The cache covers this many log indices. A peer that lags further encodes entries itself.
const ENTRIES_MAX: u64 = 256;
/// Entries with more data than this are not cached. This limits the cache to about 8 MiB.
const ENTRY_BYTES_MAX: usize = 16 << 10;

/// The latest entries with their encoded bytes. An entry is at position `index % ENTRIES_MAX`.
#[derive(Debug, Default)]
pub(crate) struct LogRecords(Vec<(Entry, Bytes)>);

impl LogRecords {
    /// The encoded entry. Only the first peer that appends an entry encodes it.
    pub(super) fn record(&mut self, entry: &Entry) -> Bytes {
        if entry.data.len() > ENTRY_BYTES_MAX || !entry.context.is_empty() {
            return entry.encode_to_vec().into();
        }
        let position = usize::try_from(entry.index % ENTRIES_MAX).unwrap_or_default();
        if position >= self.0.len() {
            // The filler is a valid pair, because the default entry encodes to zero bytes.
            self.0.resize_with(position + 1, Default::default);
        }
        let (known, record) = &mut self.0[position];
        let numbers = |of: &Entry| (of.index, of.term, of.entry_type, of.sync_log);
        // Peers of one process share the data of an entry, so its address identifies it.
        if numbers(known) != numbers(entry) || !std::ptr::eq(&known.data[..], &entry.data[..]) {
            (*known, *record) = (entry.clone(), entry.encode_to_vec().into());
        }
        record.clone()
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn only_the_same_entry_gets_the_same_record() {
        let first = Entry { term: 2, index: 7, data: "data".into(), ..Entry::default() };
        let others = [
            Entry { term: 3, ..first.clone() },
            Entry { index: 7 + ENTRIES_MAX, ..first.clone() },
            Entry { entry_type: 1, ..first.clone() },
            Entry { sync_log: true, ..first.clone() },
            Entry { context: "context".into(), ..first.clone() },
            Entry { data: "atad".into(), ..first.clone() },
            Entry { data: first.data.slice(..2), ..first.clone() },
            Entry::default(),
        ];
        let mut records = LogRecords::default();
        for other in others {
            let record = records.record(&first);
            assert_eq!(record, first.encode_to_vec());
            assert_eq!(records.record(&first).as_ptr(), record.as_ptr());
            assert_eq!(records.record(&other), other.encode_to_vec(), "{other:?}");
        }
    }
}
