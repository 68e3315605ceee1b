//! Peers' numbers as the user's own log writes them, so that the user can search it for them.

use std::fmt;

use super::Recording;

/// The key under which a recording's first line says that it comes from etcd's log.
const ETCD_LOG: &str = "etcd_log";

/// How the numbers of peers are written.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub enum Notation {
    /// As a recording stores them.
    #[default]
    Decimal,
    /// As etcd logs its member ids.
    Hexadecimal,
}

/// A peer's number, which is displayed in its notation.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct PeerName {
    /// The number in the recording.
    pub number: u64,
    /// That of all peers in the recording.
    pub notation: Notation,
}

impl Notation {
    /// The notation of the file from which `recording` was made.
    pub fn of(recording: &Recording) -> Self {
        if recording.header.doubts.contains_key(ETCD_LOG) {
            Self::Hexadecimal
        } else {
            Self::Decimal
        }
    }

    /// The peer with this number.
    pub fn name(self, number: u64) -> PeerName {
        PeerName { number, notation: self }
    }
}

impl PeerName {
    /// The peer that has `id` in the world of `recording`.
    pub fn of(recording: &Recording, id: u64) -> Self {
        Notation::of(recording).name(recording.number_of(id))
    }
}

impl From<u64> for PeerName {
    fn from(number: u64) -> Self {
        Notation::Decimal.name(number)
    }
}

impl fmt::Display for PeerName {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self.notation {
            Notation::Decimal => write!(f, "{}", self.number),
            Notation::Hexadecimal => write!(f, "{:x}", self.number),
        }
    }
}
