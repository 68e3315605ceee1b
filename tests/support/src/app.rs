//! A state machine for tests.

use bytes::Bytes;
use raft_core::eraftpb::{ConfState, Entry, Snapshot, SnapshotMetadata};

use crate::rng::{mix, mix_bytes};

/// The state machine of a peer, and the members after its last applied entry.
#[derive(Clone, Debug, Default, PartialEq)]
pub struct App {
    /// The index of the last applied entry.
    pub index: u64,
    /// The term of the last applied entry.
    pub term: u64,
    /// The members after the last applied entry.
    pub members: ConfState,
    /// The application data. A snapshot contains exactly these bytes.
    pub data: Bytes,
}

impl App {
    /// The state of a new cluster with these voters.
    pub fn with_voters(voters: impl Into<Vec<u64>>) -> Self {
        let members = ConfState { voters: voters.into(), ..ConfState::default() };
        Self { members, ..Self::default() }
    }

    /// The state in `snapshot`.
    pub fn of(snapshot: &Snapshot) -> Self {
        let metadata = snapshot.metadata.clone().unwrap_or_default();
        let (index, term) = (metadata.index, metadata.term);
        let mut members = metadata.conf_state.unwrap_or_default();
        lists_of(&mut members).into_iter().for_each(|ids| ids.sort_unstable());
        Self { index, term, members, data: snapshot.data.clone() }
    }

    /// A snapshot of the current state.
    pub fn snapshot(&self) -> Snapshot {
        let (index, term) = (self.index, self.term);
        let metadata = SnapshotMetadata { conf_state: Some(self.members.clone()), index, term };
        Snapshot { data: self.data.clone(), metadata: Some(metadata) }
    }

    /// Applies `entry` by mixing its hash into `data`, which is thus a digest of all applied
    /// entries. Does not change `members`.
    pub fn apply(&mut self, entry: &Entry) {
        let digest = mix(mix_bytes(0, &self.data), hash(entry));
        self.apply_with(entry, digest.to_le_bytes().to_vec());
    }

    /// Applies `entry`, which changes the data to `data`.
    pub fn apply_with(&mut self, entry: &Entry, data: impl Into<Bytes>) {
        assert_eq!(entry.index, self.index + 1, "entries are applied in order, each of them once");
        (self.index, self.term, self.data) = (entry.index, entry.term, data.into());
    }
}

pub(crate) fn lists_of(members: &mut ConfState) -> [&mut Vec<u64>; 4] {
    let ConfState { voters, learners, voters_outgoing, learners_next, .. } = members;
    [voters, learners, voters_outgoing, learners_next]
}

/// A hash of the content of an entry, without its index and term.
pub fn hash(entry: &Entry) -> u64 {
    let kind = u64::from(entry.entry_type.unsigned_abs());
    mix_bytes(mix_bytes(kind, &entry.data), &entry.context)
}
