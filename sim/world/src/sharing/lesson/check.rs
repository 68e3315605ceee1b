//! Conditions on a world at one moment. They decide whether a task of a lesson is done.

use raft_model::invariants::Invariant;
use raft_model::scenario::{Quantity, Role, ScenarioError, in_range};
use serde::{Deserialize, Serialize};

use super::{KEY_BYTES_MAX, store};

const DEPTH_MAX: u32 = 4;
const PARTS_MAX: usize = 8;
const VALUE_BYTES_MAX: u64 = 1_024;

/// A condition on the present state of a world. Checking it changes nothing.
///
/// A peer that is down meets no condition on its role, term, vote, log or state machine.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "snake_case", deny_unknown_fields)]
pub enum Check {
    /// A majority of the voters follow the leader in its term. The leader counts as one of them.
    Leader,
    /// A peer believes that it is the leader.
    Leads {
        /// The id of the peer, from 1.
        peer: u64,
    },
    /// The number of peers that consider themselves leader is between `at_least` and `at_most`.
    /// Their terms may differ.
    Leaders {
        /// The lowest value that meets the condition.
        #[serde(default)]
        at_least: u64,
        /// The highest value that meets the condition. None means no limit.
        #[serde(default, skip_serializing_if = "Option::is_none")]
        at_most: Option<u64>,
    },
    /// A peer has this role.
    Role {
        /// The id of the peer, from 1.
        peer: u64,
        /// The expected role.
        role: PeerRole,
    },
    /// At least this many peers are candidates of the same term, and that term has no leader.
    SplitVote {
        /// The lowest value that meets the condition.
        at_least: u64,
    },
    /// The term of a peer, or the highest term of all peers, is between `at_least` and `at_most`.
    Term {
        /// The id of the peer, from 1. None means the highest term of all peers.
        #[serde(default, skip_serializing_if = "Option::is_none")]
        peer: Option<u64>,
        /// The lowest value that meets the condition.
        #[serde(default)]
        at_least: u64,
        /// The highest value that meets the condition. None means no limit.
        #[serde(default, skip_serializing_if = "Option::is_none")]
        at_most: Option<u64>,
    },
    /// A key has this value in the state machines of the peers that `on` selects.
    Value {
        /// The key whose value is checked.
        key: String,
        /// The expected value. None means that the key does not exist.
        #[serde(default)]
        value: Option<String>,
        /// The peers whose state machines are checked.
        #[serde(default)]
        on: On,
    },
    /// A peer's commit index is at least this high.
    Committed {
        /// The id of the peer, from 1.
        peer: u64,
        /// The lowest value that meets the condition.
        at_least: u64,
    },
    /// A peer's log has at least this many entries that it does not know to be committed.
    Uncommitted {
        /// The id of the peer, from 1.
        peer: u64,
        /// The lowest value that meets the condition.
        at_least: u64,
    },
    /// A peer's log lacks at least this many entries compared with the longest log.
    Behind {
        /// The id of the peer, from 1.
        peer: u64,
        /// The lowest value that meets the condition.
        at_least: u64,
    },
    /// A peer's log has an entry of this term at this index.
    Entry {
        /// The id of the peer, from 1.
        peer: u64,
        /// The position in the log that is checked.
        index: u64,
        /// The expected term of the entry.
        term: u64,
    },
    /// All peers that run have the same log, the same term and the same commit index.
    Agree,
    /// A peer has dropped its log at least up to this index, because the log was compacted or
    /// replaced by a snapshot.
    Truncated {
        /// The id of the peer, from 1.
        peer: u64,
        /// The lowest value that meets the condition.
        at_least: u64,
    },
    /// The leader sends entries to the peer `to` in the mode `by`.
    Sending {
        /// The id of the peer, from 1.
        to: u64,
        /// The expected way of sending.
        by: Sending,
    },
    /// A peer runs.
    Up {
        /// The id of the peer, from 1.
        peer: u64,
    },
    /// A peer does not run, because it crashed or stopped by itself.
    Down {
        /// The id of the peer, from 1.
        peer: u64,
    },
    /// A peer was started at least this many times. The first start counts.
    Started {
        /// The id of the peer, from 1.
        peer: u64,
        /// The lowest value that meets the condition.
        at_least: u64,
    },
    /// The link from `from` to `to` is cut. The opposite direction may still work.
    Cut {
        /// The id of the sender.
        from: u64,
        /// The id of the receiver.
        to: u64,
    },
    /// A store has this role in the leader's configuration.
    Member {
        /// The id of the store whose role is checked.
        store: u64,
        /// The role of the store.
        role: Role,
    },
    /// The leader's configuration is a joint one.
    Joint,
    /// The last completed read of a key returned this value.
    Read {
        /// The key that was read.
        key: String,
        /// The expected value. None means that the key does not exist.
        #[serde(default)]
        value: Option<String>,
    },
    /// The number of client requests in `state` is between `at_least` and `at_most`. Old requests
    /// that the world has forgotten do not count.
    Requests {
        /// The state of the requests that count.
        state: RequestState,
        /// The lowest value that meets the condition.
        #[serde(default)]
        at_least: u64,
        /// The highest value that meets the condition. None means no limit.
        #[serde(default, skip_serializing_if = "Option::is_none")]
        at_most: Option<u64>,
    },
    /// A client has waited this long for a read that it sent only to this peer.
    Unanswered {
        /// The id of the peer, from 1.
        peer: u64,
        /// The shortest waiting time, in microseconds.
        for_us: u64,
    },
    /// The invariant `rule` is broken. Without `rule`, any broken invariant meets the condition.
    Violation {
        /// The id of the invariant, such as `I7`. None means any invariant.
        #[serde(default, skip_serializing_if = "Option::is_none")]
        rule: Option<String>,
    },
    /// The virtual time has reached this value.
    Time {
        /// The virtual time, in microseconds.
        at_least_us: u64,
    },
    /// All of these conditions hold.
    All {
        /// The list of conditions. It has 1 to 8 items.
        of: Vec<Check>,
    },
    /// At least one of these conditions holds.
    Any {
        /// The list of conditions. It has 1 to 8 items.
        of: Vec<Check>,
    },
    /// A condition does not hold.
    Not {
        /// The condition that must not hold.
        check: Box<Check>,
    },
    /// The last entry of a peer's log has this index and this term.
    LastEntry {
        /// The id of the peer, from 1.
        peer: u64,
        /// The expected index of the last entry.
        index: u64,
        /// The expected term of the last entry.
        term: u64,
    },
    /// A peer has voted for this candidate in its present term.
    Voted {
        /// The id of the voter, from 1.
        peer: u64,
        /// The id of the candidate, from 1.
        candidate: u64,
    },
}

/// The peers whose state machines are checked.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "snake_case", deny_unknown_fields)]
pub enum On {
    /// A majority of all stores that hold a peer.
    #[default]
    Majority,
    /// All peers that run.
    All,
    /// One peer.
    Peer {
        /// The id of the peer, from 1.
        peer: u64,
    },
}

/// The role of a peer that runs.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum PeerRole {
    /// The peer follows a leader, or waits for one.
    Follower,
    /// The peer asks whether it could win an election, before it raises its term.
    PreCandidate,
    /// The peer asks for votes.
    Candidate,
    /// The peer leads.
    Leader,
}

/// The mode in which a leader sends entries to a peer.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum Sending {
    /// One append at a time, until the leader knows where the logs agree.
    Probe,
    /// Many appends, without waiting for answers.
    Replicate,
    /// A snapshot, because the leader has dropped the entries that the peer needs.
    Snapshot,
}

/// The state of a request.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum RequestState {
    /// The client waits for an answer.
    Waiting,
    /// The request took effect.
    Done,
    /// The request was refused.
    Refused,
    /// The client gave up, and the request may or may not have taken effect.
    Unknown,
}

impl Check {
    /// The keys whose values the condition looks at.
    pub fn keys(&self) -> Vec<&str> {
        match self {
            Self::Value { key, .. } | Self::Read { key, .. } => vec![key],
            Self::All { of } | Self::Any { of } => of.iter().flat_map(Self::keys).collect(),
            Self::Not { check } => check.keys(),
            _ => Vec::new(),
        }
    }

    /// Returns an error if the condition does not fit a cluster with this number of stores, or is
    /// too large.
    pub(crate) fn validate(&self, stores: u64) -> Result<(), ScenarioError> {
        self.validate_within(stores, DEPTH_MAX)
    }

    fn validate_within(&self, stores: u64, depth: u32) -> Result<(), ScenarioError> {
        let key = |key: &str| in_range(Quantity::KeyLength, key.len() as u64, 1, KEY_BYTES_MAX);
        let value = |value: &Option<String>| {
            let length = value.as_ref().map_or(0, |value| value.len() as u64);
            in_range(Quantity::ValueLength, length, 0, VALUE_BYTES_MAX)
        };
        match self {
            Self::Leads { peer }
            | Self::Role { peer, .. }
            | Self::Term { peer: Some(peer), .. }
            | Self::Committed { peer, .. }
            | Self::Uncommitted { peer, .. }
            | Self::Behind { peer, .. }
            | Self::Entry { peer, .. }
            | Self::LastEntry { peer, .. }
            | Self::Truncated { peer, .. }
            | Self::Sending { to: peer, .. }
            | Self::Up { peer }
            | Self::Down { peer }
            | Self::Started { peer, .. }
            | Self::Unanswered { peer, .. }
            | Self::Member { store: peer, .. } => store(*peer, stores),
            Self::Cut { from: a, to: b } | Self::Voted { peer: a, candidate: b } => {
                store(*a, stores).and_then(|()| store(*b, stores))
            }
            Self::Value { key: name, value: wanted, on } => {
                if let On::Peer { peer } = on {
                    store(*peer, stores)?;
                }
                key(name).and_then(|()| value(wanted))
            }
            Self::Read { key: name, value: wanted } => key(name).and_then(|()| value(wanted)),
            Self::Violation { rule: Some(rule) } => {
                let known = Invariant::with_id(rule).is_some();
                if known { Ok(()) } else { Err(ScenarioError::NoRule(rule.clone())) }
            }
            Self::All { of } | Self::Any { of } => {
                in_range(Quantity::NumberOfPartsOfCheck, of.len() as u64, 1, PARTS_MAX as u64)?;
                of.iter().try_for_each(|part| part.deeper(stores, depth))
            }
            Self::Not { check } => check.deeper(stores, depth),
            Self::Leader
            | Self::Leaders { .. }
            | Self::SplitVote { .. }
            | Self::Term { .. }
            | Self::Agree
            | Self::Joint
            | Self::Requests { .. }
            | Self::Violation { rule: None }
            | Self::Time { .. } => Ok(()),
        }
    }

    fn deeper(&self, stores: u64, depth: u32) -> Result<(), ScenarioError> {
        let Some(depth) = depth.checked_sub(1) else { return Err(ScenarioError::DeepCheck) };
        self.validate_within(stores, depth)
    }
}
