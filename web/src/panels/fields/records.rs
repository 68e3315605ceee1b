//! Decodes the records on a peer's disk into readable text.

use bytes::Bytes;
use raft_core::eraftpb::Entry;
use raft_core::proto::raft_serverpb::{RaftApplyState, RaftLocalState, RegionLocalState};
use raft_kv::{MemEngine, key_layout};
use raft_sim::{Node, abridged};

use super::model::{Section, Table, Title};
use crate::i18n::Lang;

/// The cluster has only one region.
const REGION: u64 = 1;
/// At most this many of an engine's durable records are listed.
const RECORDS_MAX: usize = 60;

/// Lists the records of one engine: first those on the disk, then the writes that wait for a sync.
/// `title` selects the raft engine or the kv engine.
pub(super) fn engine(title: Title, node: &Node, lang: Lang) -> Section {
    let raft = title == Title::RaftEngine;
    let engine: &MemEngine = if raft { &node.disk().raft } else { &node.disk().kv };
    // Leave out the first records, because the newest log entries have the last keys.
    let left_out = engine.len().saturating_sub(RECORDS_MAX);
    let shown = engine.iter().skip(left_out);
    let mut rows: Vec<(Vec<String>, bool)> =
        shown.map(|(key, value)| (vec![key_name(key), record(key, value, lang)], false)).collect();
    for batches in node.unsynced() {
        let batch = if raft { &batches.raft } else { &batches.kv };
        for (key, value) in batch.iter() {
            let what = value.map_or_else(|| "delete".into(), |value| record(key, value, lang));
            rows.push((vec![key_name(key), what], true));
        }
    }
    let table = Some(Table { head: vec!["key", "value"], rows, left_out });
    Section { title, fields: Vec::new(), table }
}

/// Formats a key as its meaning and its bytes in hex. The key layout is that of TinyKV's
/// `meta/keys.go`.
pub(super) fn key_name(key: &[u8]) -> String {
    let meaning = if let Some(index) = key_layout::raft_log_index(key) {
        format!("raft_log({REGION}, {index})")
    } else if *key == *key_layout::raft_state(REGION) {
        format!("raft_state({REGION})")
    } else if *key == *key_layout::apply_state(REGION) {
        format!("apply_state({REGION})")
    } else if *key == *key_layout::region_state(REGION) {
        format!("region_state({REGION})")
    } else if let Some(client) = key_layout::session_client(key) {
        format!("session({REGION}, {client})")
    } else if let Some((family, user)) = key_layout::user_key(key) {
        format!("{family}_{}", String::from_utf8_lossy(user))
    } else {
        String::new()
    };
    let hex: String = key.iter().map(|byte| format!("{byte:02x}")).collect();
    if meaning.is_empty() { hex } else { format!("{meaning} = {hex}") }
}

pub(super) fn record(key: &[u8], value: &Bytes, lang: Lang) -> String {
    if key_layout::raft_log_index(key).is_some() {
        return decoded(value, |entry: &Entry| {
            format!("term {} {}", entry.term, lang.entry_command(entry))
        });
    }
    if *key == *key_layout::raft_state(REGION) {
        return decoded(value, |state: &RaftLocalState| {
            let hard = state.hard_state.unwrap_or_default();
            let (term, vote, commit) = (hard.term, hard.vote, hard.commit);
            let last = format!("{}@{}", state.last_index, state.last_term);
            format!("term {term} vote {vote} commit {commit}, last {last}")
        });
    }
    if *key == *key_layout::apply_state(REGION) {
        return decoded(value, |state: &RaftApplyState| {
            let truncated = state.truncated_state.unwrap_or_default();
            let (applied, index, term) = (state.applied_index, truncated.index, truncated.term);
            format!("applied {applied}, truncated {index}@{term}")
        });
    }
    if *key == *key_layout::region_state(REGION) {
        return decoded(value, |state: &RegionLocalState| {
            let region = state.region.clone().unwrap_or_default();
            let peers: Vec<String> = region.peers.iter().map(|peer| peer.id.to_string()).collect();
            format!("peers {}", peers.join(" "))
        });
    }
    if key_layout::user_key(key).is_some() {
        return abridged(value).into_owned();
    }
    format!("{} bytes", value.len())
}

fn decoded<M: prost::Message + Default>(value: &Bytes, word: impl Fn(&M) -> String) -> String {
    M::decode(value.clone()).map_or_else(|error| error.to_string(), |message| word(&message))
}
