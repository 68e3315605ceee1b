//! The value of each key after each entry, and the effect of each request.

use std::collections::BTreeMap;
use std::ops::Bound;

use bytes::Bytes;
use raft_core::proto::raft_cmdpb::{
    CmdType, CompareAndSwapRequest, CompareAndSwapResponse, DeleteRangeResponse, DeleteResponse,
    GetResponse, KvPair, OpenSessionResponse, PutResponse, Request, Response, ScanResponse,
};
use raft_kv::{MemEngine, key_layout};
use raft_model::sorting;

use super::Difference;

/// A log index, and the value that a key has from that index on. None means that the key does not
/// exist.
type Version = (u64, Option<Bytes>);

/// The user's keys in the first column family. The clients of a world use no other family.
#[derive(Clone, Debug, Default)]
pub(super) struct Values {
    versions: BTreeMap<Bytes, Vec<Version>>,
}

/// The user's keys in an engine.
fn pairs(engine: &MemEngine) -> impl Iterator<Item = (&[u8], &Bytes)> {
    engine.iter().filter_map(|(key, value)| {
        let (family, key) = key_layout::user_key(key)?;
        (family == key_layout::CFS[0]).then_some((key, value))
    })
}

impl Values {
    /// Reads the pairs of an engine, which has applied the entry at `index`.
    pub(super) fn of_engine(engine: &MemEngine, index: u64) -> Self {
        let version = |(key, value): (&[u8], &Bytes)| {
            (Bytes::copy_from_slice(key), vec![(index, Some(value.clone()))])
        };
        Self { versions: sorting::inserted(pairs(engine).map(version)) }
    }

    fn get(&self, key: &[u8], version: u64) -> Option<&Bytes> {
        value_at(self.versions.get(key)?, version)
    }

    /// The pairs from `start` to `end`, without `end`. An empty `end` means the end of the store.
    fn range<'a>(
        &'a self,
        start: &'a Bytes,
        end: &'a Bytes,
        version: u64,
    ) -> impl Iterator<Item = (&'a Bytes, &'a Bytes)> {
        let from = (Bound::Included(start), Bound::Unbounded);
        let keys = self.versions.range::<Bytes, _>(from);
        let keys = keys.take_while(move |(key, _)| end.is_empty() || *key < end);
        keys.filter_map(move |(key, versions)| Some((key, value_at(versions, version)?)))
    }

    fn set(&mut self, key: &Bytes, index: u64, value: Option<Bytes>) {
        let versions = self.versions.entry(key.clone()).or_default();
        versions.pop_if(|(since, _)| *since == index);
        versions.push((index, value));
    }

    /// Drops the values that were overwritten at or before the entry at `index`.
    pub(super) fn forget_before(&mut self, index: u64) {
        for versions in self.versions.values_mut() {
            let later = versions.partition_point(|(since, _)| *since <= index);
            versions.drain(..later.saturating_sub(1));
        }
    }

    /// The response to a read of the state after the entry at `version`. Returns none if the
    /// request does not read keys.
    pub(super) fn read(&self, request: &Request, version: u64) -> Option<Response> {
        let response = Response { cmd_type: request.cmd_type, ..Response::default() };
        match request.cmd_type() {
            CmdType::Get => {
                let value = self.get(&request.get.as_ref()?.key, version);
                let not_found = value.is_none();
                let value = value.cloned().unwrap_or_default();
                Some(Response { get: Some(GetResponse { value, not_found }), ..response })
            }
            CmdType::Scan => {
                let scan = request.scan.as_ref()?;
                let limit = if scan.limit == 0 { usize::MAX } else { scan.limit as usize };
                let pairs = self.range(&scan.start_key, &scan.end_key, version).take(limit);
                let pair = |(key, value): (&Bytes, &Bytes)| KvPair {
                    key: key.clone(),
                    value: value.clone(),
                };
                let pairs = pairs.map(pair).collect();
                Some(Response { scan: Some(ScanResponse { pairs }.into()), ..response })
            }
            _ => None,
        }
    }

    /// Executes a request of the entry at `index`. Returns none if the request is not about keys.
    pub(super) fn execute(&mut self, request: &Request, index: u64) -> Option<Response> {
        let response = Response { cmd_type: request.cmd_type, ..Response::default() };
        match request.cmd_type() {
            CmdType::Put => {
                let put = request.put.as_ref()?;
                self.set(&put.key, index, Some(put.value.clone()));
                Some(Response { put: Some(PutResponse {}), ..response })
            }
            CmdType::Delete => {
                self.set(&request.delete.as_ref()?.key, index, None);
                Some(Response { delete: Some(DeleteResponse {}), ..response })
            }
            CmdType::DeleteRange => {
                let range = request.delete_range.as_ref()?;
                let removed = self.range(&range.start_key, &range.end_key, index);
                let removed: Vec<Bytes> = removed.map(|(key, _)| key.clone()).collect();
                removed.iter().for_each(|key| self.set(key, index, None));
                let deleted = removed.len() as u64;
                Some(Response { delete_range: Some(DeleteRangeResponse { deleted }), ..response })
            }
            CmdType::CompareAndSwap => {
                let swap = self.compare_and_swap(request.compare_and_swap.as_ref()?, index);
                Some(Response { compare_and_swap: Some(swap.into()), ..response })
            }
            _ => self.read(request, index),
        }
    }

    fn compare_and_swap(
        &mut self,
        swap: &CompareAndSwapRequest,
        index: u64,
    ) -> CompareAndSwapResponse {
        let previous = self.get(&swap.key, index).cloned();
        let expected = (!swap.expect_absent).then_some(&swap.expected);
        let swapped = previous.as_ref() == expected;
        if swapped {
            self.set(&swap.key, index, (!swap.delete).then(|| swap.value.clone()));
        }
        CompareAndSwapResponse {
            swapped,
            previous_absent: previous.is_none(),
            previous: previous.unwrap_or_default(),
        }
    }

    /// The first key whose value in an engine differs from the value after the entry at `version`.
    pub(super) fn difference(&self, engine: &MemEngine, version: u64) -> Option<Difference> {
        let (start, end) = (Bytes::new(), Bytes::new());
        let mut expected = self.range(&start, &end, version).peekable();
        for (key, found) in pairs(engine) {
            if let Some((missing, value)) = expected.next_if(|(wanted, _)| wanted[..] < *key) {
                return Some(Difference {
                    key: missing.clone(),
                    expected: Some(value.clone()),
                    found: None,
                });
            }
            let wanted = expected.next_if(|(wanted, _)| wanted[..] == *key);
            let expected = wanted.map(|(_, value)| value.clone());
            if expected.as_ref() != Some(found) {
                let key = Bytes::copy_from_slice(key);
                return Some(Difference { key, expected, found: Some(found.clone()) });
            }
        }
        let (key, value) = expected.next()?;
        Some(Difference { key: key.clone(), expected: Some(value.clone()), found: None })
    }
}

/// The value of the latest version up to the entry at `index`.
fn value_at(versions: &[Version], index: u64) -> Option<&Bytes> {
    let later = versions.partition_point(|(since, _)| *since <= index);
    versions.get(later.checked_sub(1)?)?.1.as_ref()
}

/// The response to the entry at `index`, which opens a session.
pub(super) fn session_opened(index: u64) -> Response {
    let open_session = Some(OpenSessionResponse { client_id: index });
    Response { cmd_type: CmdType::OpenSession.into(), open_session, ..Response::default() }
}
