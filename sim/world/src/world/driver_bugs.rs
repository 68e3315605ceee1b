//! Mistakes of a driver, for the bug zoo.

/// Mistakes in the driver: the code that starts peers, writes their data and sends their messages.
/// The default has no mistakes.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct DriverBugs {
    /// The driver writes the two engines one after the other, so a crash may keep only one write.
    pub torn_batches: bool,
    /// The driver starts a peer from its records without verifying their checksums.
    pub unchecked_records: bool,
    /// The driver sends messages and answers before the writes that they depend on are durable.
    pub early_messages: bool,
    /// The driver ignores disk errors.
    pub ignored_errors: bool,
    /// The driver never writes the vote.
    pub forgotten_votes: bool,
    /// The driver writes entries, but never the term. After a restart the peer has the term of its
    /// last entry.
    pub forgotten_terms: bool,
    /// The driver does not delete entries that were truncated from the log. After a restart it
    /// reads these entries as the rest of the log.
    pub kept_tails: bool,
    /// The driver reports a leader's entries as durable while they are still being written.
    pub early_receipts: bool,
    /// The driver mistakes an earlier snapshot for a later one, and reports the later snapshot as
    /// durable.
    pub stale_receipts: bool,
    /// The driver sends no snapshots.
    pub unsent_snapshots: bool,
    /// Leaders do not check their quorum, so they do not step down after they lose the quorum.
    pub unchecked_quorum: bool,
    /// The order in which the driver sends messages.
    pub order: SendOrder,
    /// The mistake of the store.
    pub store: StoreBug,
}

/// A mistake of a store between its clients and the log.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub enum StoreBug {
    /// No mistake.
    #[default]
    None,
    /// The store acknowledges a batch, but loses the batch's last write.
    LosesEndOfBatch,
    /// The store also deletes the key at the exclusive end of a range.
    DeletesEndOfRange,
    /// The store counts one deleted key too many.
    MiscountsRange,
    /// The store returns one pair more than a scan's limit.
    ScansTooMuch,
    /// The store treats an empty value as a missing key.
    MissesEmptyValues,
    /// If a comparison fails, the store does not return the present value.
    HidesWhatItFound,
    /// The store answers a repeated command with an empty answer.
    ForgetsAnswers,
    /// The store acknowledges a write whose entry was replaced by another entry.
    AcknowledgesLostWrites,
    /// The store never answers a write whose entry was replaced by another entry.
    HidesLostWrites,
    /// The store does not delete users' keys from the disk.
    KeepsDeleted,
}

/// The order in which a driver sends the messages of one piece of work.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub enum SendOrder {
    /// The order in which the peer produced the messages. This order is correct.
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
