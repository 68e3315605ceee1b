//! What a recorder says about its own recording.
//!
//! A note's `kind` decides its effect on the verdict, and its text is only shown. Recorders up to
//! version 0.3.0 wrote no kind, so their sentences are listed here.

use std::collections::BTreeMap;

use super::raftstore_rule::RaftstoreRule;
use super::{Action, Line};

/// A recorder begins its notes with this. Other notes tell what a test does.
pub(super) const PREFIX: &str = "Recorder: ";

const RELEASED_SENTENCES: [(&str, NoteKind); 3] = [
    ("the named field is missing", NoteKind::Unread),
    ("logs are not read after", NoteKind::LogsUnread),
    ("the recording is full", NoteKind::LinesLost),
];

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum NoteKind {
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
    Violation(RaftstoreRule),
}

impl NoteKind {
    const ALL: [Self; 9] = [
        Self::Remark,
        Self::Unread,
        Self::LogsUnread,
        Self::LogsMisread,
        Self::LinesLost,
        Self::LogNamed,
        Self::SnapshotIndexNamed,
        Self::CommitNamed,
        Self::GivesUp,
    ];

    pub(super) fn word(self) -> &'static str {
        match self {
            Self::Remark => "remark",
            Self::Unread => "unread",
            Self::LogsUnread => "logs_unread",
            Self::LogsMisread => "logs_misread",
            Self::LinesLost => "lines_lost",
            Self::LogNamed => "log_named",
            Self::SnapshotIndexNamed => "snapshot_index_named",
            Self::CommitNamed => "commit_named",
            Self::GivesUp => "gives_up",
            Self::Violation(rule) => rule.word(),
        }
    }

    pub(super) fn named(word: &str) -> Option<Self> {
        let own = Self::ALL.into_iter().find(|kind| kind.word() == word);
        own.or_else(|| RaftstoreRule::named(word).map(Self::Violation))
    }

    fn of_released_sentence(text: &str) -> Option<Self> {
        let sentence = text.strip_prefix(PREFIX)?;
        let known = RELEASED_SENTENCES.iter().find(|(start, _)| sentence.starts_with(start));
        Some(known.map_or(Self::Remark, |(_, kind)| *kind))
    }
}

/// The kinds of a recording's notes, by their texts. The released [`Action::Note`] cannot get a field.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub(super) struct NoteKinds(BTreeMap<String, NoteKind>);

impl NoteKinds {
    pub(super) fn new(lines: &[Line]) -> Self {
        let mut kinds = BTreeMap::new();
        for line in lines {
            if let Action::Note { text } = &line.action
                && let Some(kind) = line.note.or_else(|| NoteKind::of_released_sentence(text))
            {
                kinds.insert(text.clone(), kind);
            }
        }
        Self(kinds)
    }

    /// None if the action is not a recorder's note.
    pub(super) fn of(&self, action: &Action) -> Option<NoteKind> {
        let Action::Note { text } = action else { return None };
        self.0.get(text).copied()
    }

    pub(super) fn has(&self, kind: NoteKind) -> bool {
        self.0.values().any(|known| *known == kind)
    }

    /// Removes the facts that the recorder has taken back, so that they accuse nobody.
    pub(super) fn drop_misread(&self, lines: &mut Vec<Line>) {
        if !self.has(NoteKind::LogsMisread) {
            return;
        }
        lines.retain_mut(|line| {
            if let Action::State { state, .. } = &mut line.action {
                state.commit = None;
            }
            !matches!(line.action, Action::Log { .. } | Action::Snapshot { .. })
        });
    }
}
