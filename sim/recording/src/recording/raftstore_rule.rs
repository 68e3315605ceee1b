//! The names of the rules that `raftstore.rs` describes.

/// A rule of the raftstore, named by its violation.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum RaftstoreRule {
    SentBeforeSaved,
    RaftStateUnsaved,
    ApplyStateUnsaved,
    RegionUnsaved,
    StateFalls,
    DestroyedPeerKept,
    StoreMetaDiffers,
    MembersDiffer,
    EpochReused,
    ReplicasDiffer,
    StaleRead,
    NeverAnswered,
    AnsweredTwice,
    WrongResponse,
    BatchWrittenTwice,
}

impl RaftstoreRule {
    /// All rules with their words in the format, in the order of their declaration.
    const WORDS: [(Self, &str); 15] = [
        (Self::SentBeforeSaved, "sent_before_saved"),
        (Self::RaftStateUnsaved, "raft_state_unsaved"),
        (Self::ApplyStateUnsaved, "apply_state_unsaved"),
        (Self::RegionUnsaved, "region_unsaved"),
        (Self::StateFalls, "state_falls"),
        (Self::DestroyedPeerKept, "destroyed_peer_kept"),
        (Self::StoreMetaDiffers, "store_meta_differs"),
        (Self::MembersDiffer, "members_differ"),
        (Self::EpochReused, "epoch_reused"),
        (Self::ReplicasDiffer, "replicas_differ"),
        (Self::StaleRead, "stale_read"),
        (Self::NeverAnswered, "never_answered"),
        (Self::AnsweredTwice, "answered_twice"),
        (Self::WrongResponse, "wrong_response"),
        (Self::BatchWrittenTwice, "batch_written_twice"),
    ];

    /// All rules.
    pub(crate) fn all() -> impl ExactSizeIterator<Item = Self> {
        Self::WORDS.into_iter().map(|(rule, _)| rule)
    }

    /// Its word in recordings and in JSON.
    pub fn word(self) -> &'static str {
        Self::WORDS[self as usize].1
    }

    pub(super) fn named(word: &str) -> Option<Self> {
        Self::all().find(|rule| rule.word() == word)
    }

    /// True if a client has got wrong data, or a replica holds some.
    pub fn is_wrong_result(self) -> bool {
        matches!(self, Self::ReplicasDiffer | Self::StaleRead | Self::WrongResponse)
    }
}

#[test]
fn the_words_are_in_order_and_the_recorder_has_the_same() {
    let recorder = include_str!("../../../../labs/go/raftstore/seams/seams.go");
    for (rule, word) in RaftstoreRule::WORDS {
        assert_eq!(rule.word(), word);
        assert!(recorder.contains(&format!("rule = \"{word}\"")), "{word}");
    }
    assert_eq!(recorder.matches(" rule = ").count(), RaftstoreRule::all().len());
}
