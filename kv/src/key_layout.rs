//! The key layout of TinyKV. All integers are big-endian `u64`.
//!
//! | key | bytes | engine |
//! | --- | --- | --- |
//! | [`raft_log`] | `01 02 region 01 index` | raft |
//! | [`raft_state`] | `01 02 region 02` | raft |
//! | [`apply_state`] | `01 02 region 03` | kv |
//! | [`session`] | `01 02 region 04 client` | kv |
//! | [`region_state`] | `01 03 region 01` | kv |
//! | [`PREPARE_BOOTSTRAP`] | `01 01` | kv |
//! | [`STORE_IDENT`] | `01 02` | kv |
//! | [`data`] | `<cf>_` and the user key | kv |
//!
//! TinyKV has no sessions. Their keys follow the pattern of the other records of a region.

use crate::key::{Key, SHORT};

const LOCAL: u8 = 0x01;
const REGION_RAFT: u8 = 0x02;
const REGION_META: u8 = 0x03;
const RAFT_LOG: u8 = 0x01;
const RAFT_STATE: u8 = 0x02;
const APPLY_STATE: u8 = 0x03;
const SESSION: u8 = 0x04;
const REGION_STATE: u8 = 0x01;

/// The key that exists while a store is being created.
pub const PREPARE_BOOTSTRAP: [u8; 2] = [LOCAL, 0x01];
/// The key of the store's identity.
pub const STORE_IDENT: [u8; 2] = [LOCAL, 0x02];
/// The column families of the store.
pub const CFS: [&str; 3] = ["default", "write", "lock"];

/// The length of a log entry's key.
const RAFT_LOG_LEN: usize = 19;

fn region_key(kind: u8, region: u64, suffix: u8, number: Option<u64>) -> Key {
    let mut bytes = [0; SHORT];
    (bytes[0], bytes[1], bytes[10]) = (LOCAL, kind, suffix);
    bytes[2..10].copy_from_slice(&region.to_be_bytes());
    bytes[11..RAFT_LOG_LEN].copy_from_slice(&number.unwrap_or(0).to_be_bytes());
    Key::padded(bytes, if number.is_some() { 19 } else { 11 })
}

/// The key of a log entry. The value is an `Entry`.
pub fn raft_log(region: u64, index: u64) -> Key {
    region_key(REGION_RAFT, region, RAFT_LOG, Some(index))
}

/// The key of the log's state. The value is a `RaftLocalState`.
pub fn raft_state(region: u64) -> Key {
    region_key(REGION_RAFT, region, RAFT_STATE, None)
}

/// The key of the applied index. The value is a `RaftApplyState`.
pub fn apply_state(region: u64) -> Key {
    region_key(REGION_RAFT, region, APPLY_STATE, None)
}

/// The key of a session. The value is a `SessionState`.
pub fn session(region: u64, client: u64) -> Key {
    region_key(REGION_RAFT, region, SESSION, Some(client))
}

/// The client id in the key of a session, or `None` for other keys.
pub fn session_client(key: &[u8]) -> Option<u64> {
    suffix(key, SESSION)
}

/// The key range of all sessions of a region.
pub fn sessions(region: u64) -> (Key, Key) {
    let bound = |suffix| region_key(REGION_RAFT, region, suffix, None);
    (bound(SESSION), bound(SESSION + 1))
}

/// The key range of all user keys in `cf`.
pub fn family(cf: &str) -> (Key, Key) {
    (data(cf, b""), data_end(cf, b""))
}

/// The key of the region. The value is a `RegionLocalState`.
pub fn region_state(region: u64) -> Key {
    region_key(REGION_META, region, REGION_STATE, None)
}

/// The index in the key of a log entry, or `None` for other keys.
pub fn raft_log_index(key: &[u8]) -> Option<u64> {
    suffix(key, RAFT_LOG)
}

/// The number at the end of a key of this kind.
fn suffix(key: &[u8], kind: u8) -> Option<u64> {
    let fits = key.len() == RAFT_LOG_LEN && key.starts_with(&[LOCAL, REGION_RAFT]);
    let number = key.get(RAFT_LOG_LEN - 8..).filter(|_| fits && key[10] == kind)?;
    Some(u64::from_be_bytes(number.try_into().ok()?))
}

/// The key of the user's `key` in column family `cf`.
pub fn data(cf: &str, key: &[u8]) -> Key {
    Key::of(&[cf.as_bytes(), b"_", key])
}

/// The end of the key range for user keys before `end` in `cf`. An empty `end` means the end of the
/// column family.
pub fn data_end(cf: &str, end: &[u8]) -> Key {
    if end.is_empty() {
        // This key is greater than all keys with this prefix.
        Key::of(&[cf.as_bytes(), &[b'_' + 1]])
    } else {
        data(cf, end)
    }
}

/// The column family and the user key in an engine key, or `None` for other keys.
pub fn user_key(key: &[u8]) -> Option<(&'static str, &[u8])> {
    CFS.into_iter().find_map(|cf| {
        let rest = key.strip_prefix(cf.as_bytes())?.strip_prefix(b"_")?;
        Some((cf, rest))
    })
}

/// Returns true if the key belongs to the state machine, as a user key or a session.
pub fn is_state(key: &[u8]) -> bool {
    match key.first() {
        Some(&LOCAL) => session_client(key).is_some(),
        _ => user_key(key).is_some(),
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn keys_are_tinykvs_byte_for_byte() {
        let region = [0, 0, 0, 0, 0, 0, 0, 1];
        let log = [&[1, 2][..], &region, &[1, 0, 0, 0, 0, 0, 0, 0, 6]].concat();
        assert_eq!(raft_log(1, 6)[..], log);
        assert_eq!(raft_state(1)[..], [&[1, 2][..], &region, &[2]].concat());
        assert_eq!(apply_state(1)[..], [&[1, 2][..], &region, &[3]].concat());
        assert_eq!(region_state(1)[..], [&[1, 3][..], &region, &[1]].concat());
        assert_eq!(data("default", b"k")[..], b"default_k"[..]);
        assert_eq!((PREPARE_BOOTSTRAP, STORE_IDENT), ([1, 1], [1, 2]));
        let own = [&[1, 2][..], &region, &[4, 0, 0, 0, 0, 0, 0, 0, 9]].concat();
        assert_eq!(session(1, 9)[..], own, "not TinyKV's: it has no sessions");
    }

    #[test]
    fn the_index_is_read_back_from_a_log_key_only() {
        assert_eq!(raft_log_index(&raft_log(7, 300)), Some(300));
        assert_eq!(raft_log_index(&raft_state(7)), None);
        assert_eq!(raft_log_index(b"default_0123456789a"), None);
        assert_eq!(raft_log_index(b""), None);
    }

    #[test]
    fn log_keys_sort_by_index() {
        assert!(raft_log(1, 255) < raft_log(1, 256));
        assert!(raft_log(1, u64::MAX) < raft_state(1));
    }

    #[test]
    fn a_users_key_comes_back_with_its_column_family() {
        assert_eq!(user_key(&data("lock", b"a_b")), Some(("lock", &b"a_b"[..])));
        assert_eq!(user_key(&apply_state(1)), None);
        assert!(data("default", &[0xff; 9]) < data_end("default", b""));
        assert!(data_end("default", b"") < data("lock", b""));
    }
}
