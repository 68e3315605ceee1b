//! Conversion between records and a stream of bytes.
//!
//! The stream is an encoded `RaftSnapshotData`. It contains the records one after another, each
//! with a tag and its length. It can therefore be cut at any position, and the receiver can decode
//! the first records before the last ones arrive.

use bytes::Bytes;
use prost::Message;
use raft_core::proto::raft_serverpb::{KeyValue, RaftSnapshotData};

use crate::engine::Record;
use crate::error_detail::ErrorDetail;
use crate::key::Key;
use crate::key_layout;

/// The protobuf tag of a record: field 3 of `RaftSnapshotData`, wire type 2 (length-delimited).
const RECORD_TAG: u8 = 3 << 3 | 2;
/// The maximum number of bytes of an encoded length.
const LENGTH_BYTES_MAX: usize = 10;

/// Some records of a snapshot.
#[derive(Debug)]
pub(crate) struct RecordBatch {
    pub(crate) records: Vec<Record>,
    pub(crate) last: bool,
}

/// Encodes records into chunks of a fixed size.
#[derive(Clone, Debug, Default)]
pub(super) struct Encoder {
    /// Encoded bytes that do not belong to a chunk yet.
    rest: Bytes,
    /// True if there are no more records.
    at_end: bool,
}

impl Encoder {
    /// Returns the next `size` bytes, and true at the end of the stream. Only the last chunk may be
    /// smaller. `read` returns the next records, with at least the given number of bytes unless
    /// there are no more.
    pub(super) fn next(
        &mut self,
        size: usize,
        mut read: impl FnMut(usize) -> RecordBatch,
    ) -> (Bytes, bool) {
        while self.rest.len() < size && !self.at_end {
            let RecordBatch { records, last } = read(size - self.rest.len());
            let pair = |(key, value): Record| KeyValue { key: key.to_bytes(), value };
            let data = records.into_iter().map(pair).collect();
            let more = RaftSnapshotData { data, ..RaftSnapshotData::default() };
            let mut bytes = Vec::with_capacity(self.rest.len() + more.encoded_len());
            bytes.extend_from_slice(&self.rest);
            more.encode_raw(&mut bytes);
            (self.rest, self.at_end) = (bytes.into(), last);
        }
        let data = self.rest.split_to(size.min(self.rest.len()));
        (data, self.at_end && self.rest.is_empty())
    }
}

/// Decodes the received bytes into records.
#[derive(Clone, Debug, Default)]
pub(super) struct Decoder {
    /// The incomplete record at the end of the received bytes.
    rest: Vec<u8>,
    records: Vec<Record>,
}

impl Decoder {
    /// Handles the next bytes.
    ///
    /// # Errors
    /// Returns the reason if they cannot belong to a snapshot.
    pub(super) fn take(&mut self, data: &[u8]) -> Result<(), ErrorDetail> {
        self.rest.extend_from_slice(data);
        let whole = whole_records(&self.rest)?;
        if whole == 0 {
            return Ok(());
        }
        let rest = self.rest.split_off(whole);
        let data = std::mem::replace(&mut self.rest, rest);
        let data = RaftSnapshotData::decode(Bytes::from(data))
            .map_err(|_| ErrorDetail::UndecodableChunk)?;
        // A snapshot may contain only user data and sessions. It must not overwrite the store's own
        // records, such as its identity.
        if !data.data.iter().all(|pair| key_layout::is_state(&pair.key)) {
            return Err(ErrorDetail::ForeignKeys);
        }
        // Copy the data, because each slice would keep the whole decoded chunk in memory.
        let copy = |pair: &KeyValue| (Key::from(&pair.key), Bytes::copy_from_slice(&pair.value));
        self.records.extend(data.data.iter().map(copy));
        Ok(())
    }

    /// Returns true if the stream may end here.
    pub(super) fn is_complete(&self) -> bool {
        self.rest.is_empty()
    }

    pub(super) fn into_records(self) -> Vec<Record> {
        self.records
    }
}

/// The size of the complete records at the start of `stream`.
fn whole_records(stream: &[u8]) -> Result<usize, ErrorDetail> {
    let mut whole = 0;
    loop {
        let Some((&tag, after)) = stream[whole..].split_first() else { return Ok(whole) };
        if tag != RECORD_TAG {
            return Err(ErrorDetail::UndecodableChunk);
        }
        let Ok(length) = prost::decode_length_delimiter(after) else {
            let cut = after.len() < LENGTH_BYTES_MAX;
            return if cut { Ok(whole) } else { Err(ErrorDetail::UndecodableChunk) };
        };
        let header = 1 + prost::length_delimiter_len(length);
        match length.checked_add(header) {
            Some(length) if length <= stream.len() - whole => whole += length,
            _ => return Ok(whole),
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn records() -> Vec<Record> {
        let sizes = [0usize, 1, 200, 3, 70_000, 0, 127, 128];
        let record = |(n, size): (u8, usize)| {
            (key_layout::data("default", &[b'k', n]), Bytes::from(vec![b'v'; size]))
        };
        (0..).zip(sizes).map(record).collect()
    }

    /// All chunks of a stream whose records are read one by one.
    fn cut(size: usize) -> Vec<Bytes> {
        let mut records = records().into_iter();
        let mut encoder = Encoder::default();
        let mut chunks = Vec::new();
        loop {
            let (chunk, last) = encoder.next(size, |_| {
                let records: Vec<_> = records.by_ref().take(1).collect();
                RecordBatch { last: records.is_empty(), records }
            });
            chunks.push(chunk);
            if last {
                return chunks;
            }
        }
    }

    #[test]
    fn chunks_have_the_requested_size_wherever_records_end() {
        for size in [1, 7, 100, 65_536, 1 << 20] {
            let chunks = cut(size);
            let (last, full) = chunks.split_last().unwrap();
            assert!(full.iter().all(|chunk| chunk.len() == size), "{size}");
            assert!(last.len() <= size, "{size}");
            let mut decoder = Decoder::default();
            for chunk in &chunks {
                decoder.take(chunk).unwrap();
            }
            assert!(decoder.is_complete());
            assert_eq!(decoder.into_records(), records(), "{size}");
        }
    }

    #[test]
    fn a_record_keeps_no_other_part_of_its_chunk_in_memory() {
        let pair = |n: u8| KeyValue {
            key: key_layout::data("default", &[n; 100]).to_bytes(),
            value: vec![n; 10].into(),
        };
        let data = RaftSnapshotData { data: (0..3).map(pair).collect(), ..Default::default() };
        let mut decoder = Decoder::default();
        decoder.take(&data.encode_to_vec()).unwrap();
        for (key, value) in decoder.into_records() {
            assert!(value.is_unique());
            let key_bytes = key.to_bytes();
            drop(key);
            assert!(key_bytes.is_unique());
        }
    }

    #[test]
    fn a_stream_that_stops_in_a_record_is_not_whole() {
        let stream = cut(1 << 20).concat();
        for end in 1..300 {
            let mut decoder = Decoder::default();
            decoder.take(&stream[..end]).unwrap();
            let records = decoder.records.len();
            let mut whole = Decoder::default();
            whole.take(&stream[..end - decoder.rest.len()]).unwrap();
            assert_eq!((whole.is_complete(), whole.records.len()), (true, records));
        }
        let mut decoder = Decoder::default();
        decoder.take(&stream[..stream.len() - 1]).unwrap();
        assert!(!decoder.is_complete());
    }

    #[test]
    fn bytes_that_are_no_records_are_refused() {
        let endless = [RECORD_TAG, 255, 255, 255, 255, 255, 255, 255, 255, 255, 255, 255];
        let huge = [RECORD_TAG, 255, 255, 255, 255, 255, 255, 255, 255, 255, 1];
        let garbled = [RECORD_TAG, 2, 255, 255];
        assert!(Decoder::default().take(b"nonsense").is_err());
        assert!(Decoder::default().take(&endless).is_err());
        assert!(Decoder::default().take(&garbled).is_err());
        let mut decoder = Decoder::default();
        assert_eq!((decoder.take(&huge), decoder.is_complete()), (Ok(()), false));
    }

    #[test]
    fn keys_that_are_not_state_are_refused() {
        let keys = [
            key_layout::raft_state(1),
            key_layout::raft_log(1, 6),
            key_layout::apply_state(1),
            key_layout::region_state(1),
            key_layout::STORE_IDENT.into(),
            b"other_k"[..].into(),
            Key::from(b""),
        ];
        for key in keys {
            let pair = KeyValue { key: key.to_bytes(), value: Bytes::new() };
            let data = RaftSnapshotData { data: vec![pair], ..RaftSnapshotData::default() };
            assert!(Decoder::default().take(&data.encode_to_vec()).is_err(), "{key:?}");
        }
    }
}
