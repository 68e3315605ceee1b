//! The names of the rules that `raftstore.rs` describes.

use strum::{EnumString, IntoStaticStr, VariantArray};

/// A rule of the raftstore, named by its violation.
#[derive(
    Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, EnumString, IntoStaticStr, VariantArray,
)]
#[strum(serialize_all = "snake_case")]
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
    /// All rules.
    pub(crate) fn all() -> impl ExactSizeIterator<Item = Self> {
        Self::VARIANTS.iter().copied()
    }

    /// Its word in recordings and in JSON.
    pub fn word(self) -> &'static str {
        self.into()
    }

    /// True if a client has got wrong data, or a replica holds some.
    pub fn is_wrong_result(self) -> bool {
        matches!(self, Self::ReplicasDiffer | Self::StaleRead | Self::WrongResponse)
    }
}

#[test]
fn the_recorder_has_the_same_words() {
    let recorder = include_str!("../../../../labs/go/raftstore/seams/seams.go");
    for word in RaftstoreRule::all().map(RaftstoreRule::word) {
        assert!(recorder.contains(&format!("rule = \"{word}\"")), "{word}");
    }
    assert_eq!(recorder.matches(" rule = ").count(), RaftstoreRule::all().len());
}
