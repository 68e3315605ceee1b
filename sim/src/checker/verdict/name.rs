//! The names of causes, such as `two-votes/RequestVote`.
//!
//! A name has the broken rule and the student's function. It has no line, seed or peer, so it survives
//! edits. A saved recording names its cause, and then opens at it.

use super::cause::{Cause, Signature, word_of};
use crate::recording::source::Origin;
use crate::recording::{Recording, Symptom};

/// The keys of stalls in version 0.5.0, each with a diagnosis that such a stall may have now.
const RELEASED_STALLS: [(&str, &str); 6] = [
    ("stall/nothing-sent", "stays-behind"),
    ("stall/refused-needs-snapshot", "refused-log-ends"),
    ("stall/refused-needs-snapshot", "refused-other-term"),
    ("stall/refused-after-older-snapshot", "refused-log-ends"),
    ("stall/refused-at-snapshot", "refused-other-term"),
    ("stall/refused-at-snapshot", "refused-unexplained"),
];

/// The keys of version 0.5.0 whose causes can show in a run without logs. Most go on with a function.
const RELEASED_KEYS_OF_ELECTIONS: &str = "\
    two-leaders two-votes own-vote-given-away vote-lost term-lost term-falls no-leader \
    endless-elections sender-does-not-lead old-term-accepted newer-term-ignored role-kept \
    reply-hides-term vote-refused term-of-reply-ignored too-few-votes timer-not-reset panic process \
    stall/nobody-campaigns stall/candidate-waits stall/votes-uncounted stall/votes-refused \
    stall/votes-unanswered stall/leader-campaigns stall/leader-silent stall/follower-impatient \
    stall/deadlock";

pub(super) fn is_released_key_of_elections(key: &str) -> bool {
    let rule = key.split('/').next();
    RELEASED_KEYS_OF_ELECTIONS.split(' ').any(|it| it == key || Some(it) == rule)
}

impl Cause {
    /// What tells this cause from others, before and after an edit.
    pub fn key(&self) -> String {
        let own = self.quote.as_ref().and_then(|quote| quote.functions.first());
        let (rule, detail) = match &self.signature {
            Signature::Violation(symptom, function) => (word_of(symptom), function.as_ref()),
            Signature::WrongMessage(rule, function) => (word_of(rule), function.as_ref()),
            Signature::Service(fault) => (fault.clone(), None),
            Signature::Raftstore(rule) => (rule.word().into(), None),
            Signature::Stall(diagnosis) => ("stall".into(), Some(diagnosis)),
            Signature::Panic(_) => ("panic".into(), own),
            Signature::Race(_) => ("race".into(), own),
            Signature::Message(words) | Signature::UnitTest(words) => ("test".into(), Some(words)),
            Signature::Child(error) => ("process".into(), Some(error)),
            Signature::Stuck(function) => ("stuck".into(), Some(function)),
        };
        detail.map_or_else(|| rule.clone(), |detail| format!("{rule}/{detail}"))
    }

    /// Returns true for its [key](Self::key), and for one that an earlier version may have given it.
    pub fn has_key(&self, key: &str) -> bool {
        use Symptom::{AppliesBehindSnapshot, AppliesDiffer, AppliesOutOfOrder, SnapshotGoesBack};
        let is_released = match &self.signature {
            Signature::Stall(diagnosis) => RELEASED_STALLS.contains(&(key, diagnosis)),
            Signature::Stuck(_) => key == "process/reported",
            // A deep stack was cut before the lab's own frames.
            Signature::Race(_) => key == "race",
            // The second apply of an index could lack its line.
            Signature::Violation(
                symptom @ (AppliesOutOfOrder
                | AppliesDiffer
                | AppliesBehindSnapshot
                | SnapshotGoesBack),
                _,
            ) => key == word_of(symptom),
            _ => false,
        };
        // Up to version 0.6.0, a key could have our name for TinyKV's `Step`.
        is_released || key.replace("/recStep", "/Step") == self.key()
    }

    /// Its [key](Self::key), except that a tester's message is named after the `test` that printed it.
    pub fn name(&self, test: &str) -> String {
        if self.is_explained() { self.key() } else { format!("test/{test}") }
    }

    /// Adds this cause to the `text` of a recording that has it.
    pub fn name_in(&self, text: &str) -> String {
        let origin = Origin { cause: Some(self.key()), finding: self.finding, ..Origin::default() };
        let (header, events) = text.split_once('\n').unwrap_or((text, ""));
        format!("{header}\n{origin}\n{events}")
    }

    /// The cause for which a recording was saved.
    pub fn named_in(recording: &Recording) -> Option<Self> {
        let key = recording.origin.cause.as_ref()?;
        Self::all_in(recording).into_iter().find(|cause| cause.has_key(key))
    }
}
