//! The stages of a Raft that is being written, as far as they change how a run ends or is judged.
//! `docs/javascript.md` lists all eleven.

/// The first stage, in which a Raft only elects.
pub(crate) const ELECT: u64 = 1;
/// From this stage on, a leader sends heartbeats.
pub(crate) const HEARTBEATS: u64 = 2;
/// From this stage on, replies count for their terms, and old messages for nothing.
pub const TERMS: u64 = 3;
/// From this stage on, a Raft takes commands.
pub const REPLICATE: u64 = 4;
/// From this stage on, a new leader must cope with logs that differ from its own.
pub const REPAIR: u64 = 5;
/// From this stage on, a leader may count copies only of an entry of its own term.
pub(crate) const COMMIT_SAFELY: u64 = 6;
/// The last stage without a store.
pub const SNAPSHOTS: u64 = 8;
/// The last stage, in which reads add no entries.
pub const READS: u64 = 11;

/// A Raft that names no stage is finished.
pub fn is_reached(named: Option<u64>, stage: u64) -> bool {
    named.is_none_or(|named| named >= stage)
}
