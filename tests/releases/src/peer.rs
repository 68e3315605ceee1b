//! The interface to a core of any version. It uses the protobuf types of the working tree.

pub use bytes::Bytes;
pub use prost::Message as Protobuf;
use raft_core::eraftpb::{ConfChangeV2, ConfState, Entry, HardState, Snapshot};
use raft_test_support::App;
pub use raft_test_support::{Change, Fatal, Role, View, Work};

pub use crate::plan::Settings;

/// A version of the core.
#[derive(Clone, Copy)]
pub struct Core {
    pub name: &'static str,
    pub start: fn(&Start<'_>) -> Result<Box<dyn Peer>, Fatal>,
}

/// The input of a start or restart.
pub struct Start<'a> {
    pub id: u64,
    pub seed: u64,
    pub applied: u64,
    pub settings: &'a Settings,
    /// All durable writes, in order. Each version builds its own storage from them.
    pub journal: &'a [Record],
}

/// A write to the storage.
#[derive(Clone)]
pub enum Record {
    HardState(HardState),
    Entries(Vec<Entry>),
    /// The members at an index.
    Members(u64, ConfState),
    Snapshot(Snapshot),
    /// Creates a snapshot of this state machine, and removes the log up to it.
    Compaction(App),
}

/// A call whose effects show in later [`Work`].
pub enum Call {
    Tick,
    Step(Bytes),
    Propose(Bytes),
    ProposeChange(ConfChangeV2),
    Read(Bytes),
    Transfer(u64),
    Applied(u64),
    /// From now on the storage cannot create a snapshot.
    HangDisk,
}

/// A running core with its storage.
pub trait Peer {
    /// Succeeds also if the core drops a request: that shows in the counts of writes and reads.
    fn call(&mut self, call: Call) -> Result<(), Fatal>;
    /// Applies a committed change, or refuses it if it is `None`.
    fn apply_change(&mut self, change: Option<&ConfChangeV2>) -> Result<Change, Fatal>;
    fn work(&mut self) -> Result<Option<Work>, Fatal>;
    fn write(&mut self, record: &Record) -> Result<(), Fatal>;
    /// Reports that all work up to `number` is durable. Returns the messages that waited for it.
    fn persisted(&mut self, number: u64) -> Result<Vec<Bytes>, Fatal>;
    fn view(&self) -> View;
    /// Returns true if the log contains this entry, or is compacted beyond it.
    fn has_entry(&self, index: u64, term: u64) -> bool;
    /// The number of entries that the core has read from its storage since the last call.
    fn take_entries_read(&self) -> u64;
}
