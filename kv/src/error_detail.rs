//! An enum for the reasons of errors. `Error` and the protocol carry these reasons only as text,
//! which a program cannot easily match or translate.

use raft_core::proto::errorpb;
use raft_core::proto::metapb::Region;

use crate::error::Error;

/// Generates `ErrorDetail`. Each input line has the form `Name ErrorVariant "text in the error"`.
macro_rules! details {
    ($($detail:ident $error:ident $text:literal)+) => {
        /// Why a request is [invalid](Error::Invalid), a peer is [busy](Error::Busy), or a
        /// [snapshot](Error::Snapshot) is refused.
        #[derive(Clone, Copy, Debug, PartialEq, Eq)]
        pub enum ErrorDetail {
            $(#[doc = concat!("“", $text, "”.")] $detail,)+
        }

        impl ErrorDetail {
            /// Every detail.
            pub const ALL: &[Self] = &[$(Self::$detail),+];
        }

        impl From<ErrorDetail> for Error {
            fn from(detail: ErrorDetail) -> Self {
                match detail {
                    $(ErrorDetail::$detail => Self::$error($text),)+
                }
            }
        }
    };
}

details! {
    UnknownCommandType Invalid "unknown command type"
    NoBody Invalid "the request's body is missing"
    NoRequests Invalid "no requests"
    ZeroSequence Invalid "sessions and their commands count from 1"
    OpenSessionNotAlone Invalid "opening a session is a command of its own"
    NoReceiver Invalid "the message has no receiver"
    OtherRegion Invalid "the message is for another region"
    NoTransferTarget Invalid "no peer to transfer to"
    NoMember Invalid "the peer is no member"
    LearnerCannotLead Invalid "a learner cannot lead"
    RemovedId Invalid "the id was that of a peer that was removed"
    NoSuccessor Invalid "nobody is left to lead"
    NoChange Invalid "no change"
    ChangeWithoutPeer Invalid "a change without a peer"
    TwoChanges Invalid "two changes of one peer or store"
    ZeroId Invalid "peers and stores count from 1"
    OtherStore Invalid "the peer is on another store"
    StoreHasPeer Invalid "the store has another peer of the region"
    AlreadyVoter Invalid "the peer votes already"
    AlreadyLearner Invalid "the peer is a learner already"
    NoSender Invalid "the message has no sender"
    SnapshotWithoutItsRecords Invalid "a snapshot without its records"
    EmptyMessage Invalid "the message is empty"
    NoHeader Invalid "no header"
    NoPeer Invalid "no peer"
    AdminNotAlone Invalid "an administrative request stands alone"
    UnknownAdmin Invalid "unknown administrative request"
    NotRead Invalid "not a read"
    NoEpoch Invalid "no region epoch"
    StoreNotEmpty Invalid "the store is not empty"
    AlreadyBootstrapped Invalid "the store is bootstrapped already"
    SnapshotWithoutMembers Invalid "a snapshot without members"
    NothingCommittedInTerm Busy "nothing of this leader's term is committed yet"
    SnapshotWithoutMessage Snapshot "its message is missing"
    MessageOfOtherSnapshot Snapshot "its message is another snapshot's"
    SnapshotWithoutRegion Snapshot "it has no region"
    SnapshotOfOtherRegion Snapshot "it is of another region"
    NoMemberOfSnapshot Snapshot "this peer is no member in it"
    EarlierChunksLost Snapshot "what came before is lost"
    NoFirstChunk Snapshot "its beginning is missing"
    MissingChunk Snapshot "a piece is missing"
    ChunkChecksum Snapshot "its checksum is wrong"
    SnapshotChecksum Snapshot "the checksum of the whole is wrong"
    SnapshotCutOff Snapshot "its end is missing"
    UndecodableChunk Snapshot "it does not decode"
    ForeignKeys Snapshot "it has keys that are not state"
}

impl Error {
    /// Returns the reason of an `Invalid`, `Busy` or `Snapshot` error as an enum, for example to
    /// translate it. Returns `None` for other errors.
    pub fn detail(&self) -> Option<ErrorDetail> {
        ErrorDetail::ALL.iter().copied().find(|&detail| Self::from(detail) == *self)
    }

    /// Converts a protocol error back, as the inverse of [`to_pb`](Self::to_pb). The region in
    /// `KeyNotInRegion` gets only its id and its key range. Returns `None` for errors such as
    /// `TooLarge`, whose values the protocol carries only as text.
    pub fn from_pb(error: &errorpb::Error) -> Option<Self> {
        let has_text = |known: &Self| known.to_string() == error.message;
        Some(if let Some(other) = &error.not_leader {
            Self::NotLeader { region_id: other.region_id, leader: other.leader }
        } else if error.stale_command.is_some() {
            Self::StaleCommand
        } else if let Some(outside) = &error.key_not_in_region {
            let (start_key, end_key) = (outside.start_key.clone(), outside.end_key.clone());
            let region = Region { id: outside.region_id, start_key, end_key, ..Region::default() };
            Self::KeyNotInRegion { key: outside.key.to_vec(), region: Box::new(region) }
        } else if let Some(epoch) = &error.epoch_not_match {
            Self::EpochNotMatch(epoch.current_regions.clone())
        } else if let Some(store) = &error.store_not_match {
            Self::StoreNotMatch { request: store.request_store_id, actual: store.actual_store_id }
        } else if let Some(region) = &error.region_not_found {
            Self::RegionNotFound(region.region_id)
        } else if let Some(session) = &error.session_expired {
            Self::SessionExpired(session.client_id)
        } else if let Some(stale) = &error.stale_sequence {
            // `StaleSequence` and `AnswerForgotten` both use this field. Only the text differs.
            let (client, last) = (stale.client_id, stale.last);
            let forgotten = Some(Self::AnswerForgotten { client, sequence: last }).filter(has_text);
            forgotten.unwrap_or(Self::StaleSequence { client, last })
        } else {
            ErrorDetail::ALL.iter().map(|&detail| detail.into()).find(has_text)?
        })
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn an_error_gives_back_its_detail() {
        for &detail in ErrorDetail::ALL {
            assert_eq!(Error::from(detail).detail(), Some(detail));
        }
        assert_eq!(Error::StaleCommand.detail(), None);
    }

    #[test]
    fn a_client_gets_the_same_error_as_the_peer_had() {
        let region = Region { id: 1, start_key: "b".into(), ..Region::default() };
        let typed = [
            Error::NotLeader { region_id: 1, leader: None },
            Error::StaleCommand,
            Error::KeyNotInRegion { key: b"a".to_vec(), region: region.clone().into() },
            Error::EpochNotMatch(vec![region]),
            Error::StoreNotMatch { request: 1, actual: 2 },
            Error::RegionNotFound(7),
            Error::SessionExpired(7),
            Error::StaleSequence { client: 7, last: 3 },
            Error::AnswerForgotten { client: 7, sequence: 3 },
        ];
        for error in ErrorDetail::ALL.iter().map(|&detail| detail.into()).chain(typed) {
            assert_eq!(Error::from_pb(&error.to_pb()), Some(error));
        }
        assert_eq!(Error::from_pb(&Error::TooLarge { bytes: 2, max: 1 }.to_pb()), None);
    }
}
