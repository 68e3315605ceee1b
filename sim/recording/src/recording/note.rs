//! What a recorder says about its own recording.
//!
//! A note's `kind` decides its effect on the verdict, and its text is only shown.

use strum::{EnumString, IntoStaticStr};

use super::assertion::Assertion;
use super::raftstore_rule::RaftstoreRule;
use super::ready::Culprit;
use super::{Action, Event};

/// A recorder begins its notes with this. Other notes tell what a test does.
pub(super) const PREFIX: &str = "Recorder: ";

/// The notes in recordings up to 0.3.0 have no `kind`, and begin with these words.
const SENTENCES_WITHOUT_KIND: [(&str, NoteKind); 3] = [
    ("the named field is missing", NoteKind::Unread),
    ("logs are not read after", NoteKind::LogsUnread),
    ("the recording is full", NoteKind::LinesLost),
];

/// A text for the reader, and what a recorder adds to it.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Note {
    /// What the reader sees.
    pub text: String,
    /// None if a test or a peer has written the note.
    pub(super) kind: Option<NoteKind>,
    /// What the violation of a rule of the raftstore points to.
    pub(super) culprit: Option<Culprit>,
    /// What has led to the failure of a unit test.
    pub(super) assertion: Option<Assertion>,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, EnumString, IntoStaticStr)]
#[strum(serialize_all = "snake_case")]
pub(super) enum NoteKind {
    /// No effect on the verdict.
    Remark,
    /// A part of the state that rules need is not read.
    Unread,
    /// From this line on, logs and commit indexes are not recorded.
    LogsUnread,
    /// The logs and commit indexes of the whole recording cannot be trusted.
    LogsMisread,
    /// Lines of the run are missing.
    LinesLost,
    /// The student has named the field of the log, so it is no guess.
    LogNamed,
    /// The same for the index of the snapshot.
    SnapshotIndexNamed,
    /// The same for the commit index.
    CommitNamed,
    /// The tester has waited in vain for this region.
    GivesUp,
    /// The recorder has seen the raftstore violate a rule.
    #[strum(disabled)]
    Violation(RaftstoreRule),
}

impl NoteKind {
    pub(super) fn word(self) -> &'static str {
        if let Self::Violation(rule) = self { rule.word() } else { self.into() }
    }

    pub(super) fn named(word: &str) -> Option<Self> {
        word.parse().or_else(|_| word.parse().map(Self::Violation)).ok()
    }

    pub(super) fn of_sentence(text: &str) -> Option<Self> {
        let sentence = text.strip_prefix(PREFIX)?;
        let known = SENTENCES_WITHOUT_KIND.iter().find(|(start, _)| sentence.starts_with(start));
        Some(known.map_or(Self::Remark, |(_, kind)| *kind))
    }

    /// Returns true if one of the events is a note of this kind.
    pub(super) fn is_among(self, events: &[Event]) -> bool {
        events.iter().any(|event| event.action.note_kind() == Some(self))
    }
}

/// Removes the facts that the recorder has taken back, so that they accuse nobody.
pub(super) fn drop_misread(events: &mut Vec<Event>) {
    if !NoteKind::LogsMisread.is_among(events) {
        return;
    }
    events.retain_mut(|event| {
        if let Action::State { state, .. } = &mut event.action {
            state.commit = None;
        }
        !matches!(event.action, Action::Log { .. } | Action::Snapshot { .. })
    });
}
