//! The messages with which the testers of 6.5840 and TinyKV fail a test.

/// What a tester says is wrong.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Complaint {
    /// Peers have applied different commands at one index.
    AppliesDiffer,
    /// A term has two leaders.
    TwoLeaders,
    /// No leader was elected in time.
    NoLeader,
    /// A peer without a majority claims to lead.
    UnexpectedLeader,
    /// A command was not committed in time.
    NoAgreement,
    /// The first command did not get index 1.
    FirstIndex,
    /// A minority has committed a command.
    CommitWithoutMajority,
    /// A peer has skipped or repeated an index.
    ApplyOutOfOrder,
    /// A snapshot cannot be decoded, or is of another index than it claims.
    WrongSnapshot,
    /// The log was not compacted.
    LogTooLarge,
    /// The clients' history is not linearizable.
    NotLinearizable,
    /// A write took effect twice.
    DuplicateWrite,
    /// A value lacks a write, or has another's.
    WrongValue,
}

use Complaint::*;

/// The fixed parts of the messages, in lower case.
const PHRASES: [(Complaint, &[&str]); 13] = [
    (AppliesDiffer, &["apply error", "commit index=", "committed values"]),
    (TwoLeaders, &["(>1) leaders"]),
    (NoLeader, &["expected one leader", "can't get leader of region"]),
    (UnexpectedLeader, &["expected no leader"]),
    (NoAgreement, &["failed to reach agreement"]),
    (FirstIndex, &["got index 2 but expected 1"]),
    (CommitWithoutMajority, &["committed but no majority"]),
    (ApplyOutOfOrder, &["apply out of order"]),
    (WrongSnapshot, &["snapshot doesn't match", "snapshot decode error"]),
    (LogTooLarge, &["log size too large", "raft size too large", "logs were not trimmed"]),
    (NotLinearizable, &["not linearizable"]),
    (DuplicateWrite, &["duplicate element"]),
    (
        WrongValue,
        &["wrong value", "missing element", "wrong order for element", "wrong number of puts"],
    ),
];

/// The same for the wrong replies that no lesson is about.
const WRONG_REPLIES: [&str; 22] = [
    // TinyKV
    "panic: expected value ",
    "panic: len(resp.responses)",
    "panic: resp.responses[",
    // kvsrv and its lock
    "not in return",
    "in returned values",
    "get value err",
    "wrong version",
    "more than once",
    "two clients acquired lock",
    // shardctrler
    "groups, got",
    "missing group",
    "invalid group",
    "too much larger than min",
    "non-minimal transfer",
    "wrong servers for gid",
    "num wrong",
    "shards wrong",
    // shardkv
    "): expected:",
    ") returns ",
    "wrong expecting",
    "appends in val",
    "puts on server",
];

/// The known messages in a text.
pub fn complaints_in(text: &str) -> impl Iterator<Item = Complaint> + use<> {
    let text = text.to_ascii_lowercase();
    let found = PHRASES.iter().filter(move |(_, all)| all.iter().any(|it| text.contains(it)));
    found.map(|(complaint, _)| *complaint)
}

/// Returns true if the tester has seen something that no delay can excuse. Its other messages may
/// be about a deadline, or assume that no election took place.
pub fn shows_wrong_data(failure: &str) -> bool {
    let text = failure.to_ascii_lowercase();
    WRONG_REPLIES.iter().any(|phrase| text.contains(phrase))
        || complaints_in(failure).any(|complaint| match complaint {
            AppliesDiffer | TwoLeaders | ApplyOutOfOrder | WrongSnapshot | NotLinearizable
            | DuplicateWrite | WrongValue => true,
            NoLeader
            | UnexpectedLeader
            | NoAgreement
            | FirstIndex
            | CommitWithoutMajority
            | LogTooLarge => false,
        })
}
