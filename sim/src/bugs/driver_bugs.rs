//! Mistakes of a driver, for the bug zoo.

/// Mistakes in the program that writes, sends and starts for the peers. The default has none.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct DriverBugs {
    /// It writes the two engines one after the other, so that a crash may leave only one of the
    /// writes.
    pub torn_batches: bool,
    /// It starts from its records without comparing their checksums.
    pub unchecked_records: bool,
    /// It sends messages and answers before the writes that they depend on are durable.
    pub early_messages: bool,
    /// It ignores errors of the disk.
    pub ignored_errors: bool,
    /// It never writes the vote.
    pub forgotten_votes: bool,
    /// It never writes the term, only entries. After a restart the term is that of the last entry.
    pub forgotten_terms: bool,
    /// It does not delete entries that were cut off the log. After a restart it reads them as the
    /// rest of the log.
    pub kept_tails: bool,
    /// It reports a leader's entries as durable while they are being written.
    pub early_receipts: bool,
    /// It mistakes an earlier snapshot for a later one, and reports the later snapshot as durable.
    pub stale_receipts: bool,
    /// It sends no snapshots.
    pub unsent_snapshots: bool,
    /// Its leaders do not check their quorum, and do not step down when they have lost it.
    pub unchecked_quorum: bool,
    /// The order in which it sends messages.
    pub order: SendOrder,
    /// The mistake of its store.
    pub store: StoreBug,
}

/// A mistake of a store between its clients and the log.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub enum StoreBug {
    /// No mistake.
    #[default]
    None,
    /// It acknowledges a batch, but loses its last write.
    LosesEndOfBatch,
    /// It also deletes the key at the end of a range.
    DeletesEndOfRange,
    /// It counts one deleted key too many.
    MiscountsRange,
    /// It returns one pair more than a scan's limit.
    ScansTooMuch,
    /// It treats an empty value as a missing key.
    MissesEmptyValues,
    /// If a comparison fails, it does not return the present value.
    HidesWhatItFound,
    /// It answers a repeated command with an empty answer.
    ForgetsAnswers,
    /// It acknowledges writes whose entry was replaced by another one.
    AcknowledgesLostWrites,
    /// It never answers writes whose entry was replaced by another one.
    HidesLostWrites,
    /// It does not delete keys of users on the disk.
    KeepsDeleted,
}

/// The order in which a driver sends the messages of one piece of work.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub enum SendOrder {
    /// The order of the peer, which is right.
    #[default]
    Peer,
    /// The order of a hash map, which is different in each process.
    Map,
    /// The order of a hash with as many bits as the machine's word. The word size is simulated, so
    /// that the runs differ as they would between a native program and a browser.
    Hash {
        /// The size of the word, 32 or 64.
        bits: u32,
    },
}

impl SendOrder {
    /// The same order on a machine with the other word size.
    pub(crate) fn on_other_word_size(self) -> Self {
        match self {
            Self::Hash { bits } => Self::Hash { bits: 96 - bits.min(64) },
            order => order,
        }
    }
}
