//! The values in an [`Evidence`](super::Evidence), and how they are written.

use raft_core::EntryId;
use serde::{Deserialize, Serialize};

use crate::linearizability::Reason;
use crate::scenario::{Outcome, Reply};

/// Decides how the values in a sentence are written. The default methods write English, as the
/// command line shows it.
pub trait Wording {
    /// A peer: `n3`.
    fn peer(&self, id: u64) -> String {
        format!("n{id}")
    }

    /// Several peers: `[1, 3]`.
    fn peers(&self, ids: &[u64]) -> String {
        format!("{ids:?}")
    }

    /// A peer that a vote or a field names: `3`. 0 means no peer.
    fn peer_or_none(&self, id: u64) -> String {
        id.to_string()
    }

    /// The unit of a [`Duration`].
    fn seconds(&self) -> &'static str {
        "s"
    }

    /// A log entry: `7@2`.
    fn entry(&self, id: EntryId) -> String {
        id.to_string()
    }

    /// The word for a missing value.
    fn nothing(&self) -> String {
        "nothing".into()
    }

    /// The store's reply, such as a value or the number of deleted keys.
    fn reply(&self, reply: &Reply) -> String {
        reply.to_string()
    }

    /// Describes the outcome of a request. None means that no answer came.
    fn outcome(&self, outcome: Option<&Outcome>) -> String {
        outcome.map_or_else(|| "no answer".into(), Outcome::to_string)
    }

    /// The reason why the operations of the clients have no valid order.
    fn no_order(&self, reason: &Reason) -> String {
        reason.to_string()
    }
}

/// The default [`Wording`]: English, as the command line shows it.
#[derive(Clone, Copy, Debug)]
pub struct Plain;

impl Wording for Plain {}

/// A value in the sentence of an [`Evidence`](super::Evidence).
pub trait Value {
    /// The value as text.
    fn show(&self, wording: &dyn Wording) -> String;

    /// The peer that the value names, if it names one.
    fn peer(&self) -> Option<u64> {
        None
    }

    /// As [`peer`](Self::peer), with the peers of a list or a vote.
    fn mentioned_peers(&self) -> Vec<u64> {
        Vec::from_iter(self.peer())
    }

    /// Replaces the id of each peer in the value by `name(id)`.
    fn rename(&mut self, _name: &dyn Fn(u64) -> u64) {}
}

/// The id of a peer, written as a name.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Peer(pub u64);

/// The id of a peer in a field, such as a vote. 0 means no peer.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct PeerNumber(pub u64);

/// Several peers, written as a list of numbers.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Peers(pub Vec<u64>);

/// A hash. Only the stored text of a fact has it, because it tells a reader nothing.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Fingerprint(pub u64);

/// The responses of a store to one request. `None` stands for a response without a result.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Replies(pub Vec<Option<Reply>>);

/// Microseconds, written as seconds with one decimal.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Duration(pub u64);

impl Value for Peer {
    fn show(&self, wording: &dyn Wording) -> String {
        wording.peer(self.0)
    }

    fn peer(&self) -> Option<u64> {
        Some(self.0)
    }

    fn rename(&mut self, name: &dyn Fn(u64) -> u64) {
        self.0 = name(self.0);
    }
}

impl Value for PeerNumber {
    fn show(&self, wording: &dyn Wording) -> String {
        wording.peer_or_none(self.0)
    }

    fn mentioned_peers(&self) -> Vec<u64> {
        Vec::from_iter((self.0 != 0).then_some(self.0))
    }

    fn rename(&mut self, name: &dyn Fn(u64) -> u64) {
        self.0 = name(self.0);
    }
}

impl Value for Peers {
    fn show(&self, wording: &dyn Wording) -> String {
        wording.peers(&self.0)
    }

    fn mentioned_peers(&self) -> Vec<u64> {
        self.0.clone()
    }

    fn rename(&mut self, name: &dyn Fn(u64) -> u64) {
        self.0.iter_mut().for_each(|id| *id = name(*id));
    }
}

impl Value for Duration {
    fn show(&self, wording: &dyn Wording) -> String {
        format!("{}.{} {}", self.0 / 1_000_000, self.0 / 100_000 % 10, wording.seconds())
    }
}

impl Value for Fingerprint {
    fn show(&self, _: &dyn Wording) -> String {
        format!("{:016x}", self.0)
    }
}

impl Value for EntryId {
    fn show(&self, wording: &dyn Wording) -> String {
        wording.entry(*self)
    }
}

impl Value for u64 {
    fn show(&self, _: &dyn Wording) -> String {
        self.to_string()
    }
}

impl Value for String {
    fn show(&self, _: &dyn Wording) -> String {
        self.clone()
    }
}

/// A value of the store. None means that the key does not exist.
impl Value for Option<String> {
    fn show(&self, wording: &dyn Wording) -> String {
        self.clone().unwrap_or_else(|| wording.nothing())
    }
}

/// The outcome of a request. None means that no answer came.
impl Value for Option<Outcome> {
    fn show(&self, wording: &dyn Wording) -> String {
        wording.outcome(self.as_ref())
    }
}

impl Value for Reason {
    fn show(&self, wording: &dyn Wording) -> String {
        wording.no_order(self)
    }
}

impl Value for Replies {
    fn show(&self, wording: &dyn Wording) -> String {
        let one = |reply: &Option<Reply>| match reply {
            None => wording.nothing(),
            Some(Reply::Pairs(pairs)) => {
                let pairs: Vec<_> =
                    pairs.iter().map(|(key, value)| format!("{key}={value}")).collect();
                format!("{{{}}}", pairs.join(", "))
            }
            Some(reply) => wording.reply(reply),
        };
        let all: Vec<String> = self.0.iter().map(one).collect();
        match all.as_slice() {
            [] => wording.nothing(),
            [only] => only.clone(),
            several => format!("[{}]", several.join(", ")),
        }
    }
}
