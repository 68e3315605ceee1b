//! The rules of TinyKV's raftstore, which lies between a Raft, its disk and its clients.
//!
//! Judging them takes the peers' databases, which no recording holds. So the recorder judges them
//! during the run (`labs/go/raftstore/seams`). It writes each violation as a note whose `kind` is the
//! rule's word, and the first line lists the rules that had the facts they need.

use raft_model::scenario::Moment;

use super::note::NoteKind;
use super::raftstore_rule::RaftstoreRule;
use super::ready::RecordedReady;
use super::source::Quote;
use super::{Action, Recording};

/// The first violation of a rule of the raftstore.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct RaftstoreFinding<'a> {
    /// The rule.
    pub rule: RaftstoreRule,
    /// The moment just after it.
    pub moment: Moment,
    /// What the recorder has seen, in English.
    pub facts: &'a str,
    /// The user's line that did it.
    pub quote: Option<Quote>,
    /// The user's number of the peer. A recording of 0.4.0 lacks it.
    pub peer: Option<u64>,
    /// If one call did it: its Ready, and its position among the phases.
    pub phase: Option<(&'a RecordedReady, usize)>,
}

impl RaftstoreFinding<'_> {
    /// The moment from which it can have effects. Members are compared after a peer's step, in which
    /// the peer has already counted them.
    pub fn onset(&self, recording: &Recording) -> Moment {
        if self.rule != RaftstoreRule::MembersDiffer {
            return self.moment;
        }
        let earlier = &recording.events[..recording.lines_of(self.moment.events).start];
        let step = earlier.iter().rposition(
            |event| matches!(event.action, Action::State { peer, .. } if Some(peer) == self.peer),
        );
        step.map_or(self.moment, |line| recording.moment_of(line))
    }
}

impl Recording {
    /// The violations of the raftstore's rules, in the order of time.
    pub fn raftstore_findings(&self) -> Vec<RaftstoreFinding<'_>> {
        let finding = |&(line, rule): &(usize, RaftstoreRule)| {
            let Action::Note(note) = &self.events[line].action else { return None };
            let (moment, quote) = (self.moment_of(line), self.quote(line));
            let culprit = note.culprit.filter(|it| self.id_of(it.peer) != 0);
            let (peer, phase) =
                (culprit.map(|it| it.peer), culprit.and_then(|it| it.phase_in(&self.readys)));
            Some(RaftstoreFinding { rule, moment, facts: &note.text, quote, peer, phase })
        };
        self.raftstore_lines.iter().filter_map(finding).collect()
    }
}

/// The position of the first violation of each rule.
pub(super) fn find_lines(recording: &Recording) -> Vec<(usize, RaftstoreRule)> {
    let mut lines: Vec<(usize, RaftstoreRule)> = Vec::new();
    for (line, event) in recording.events.iter().enumerate() {
        if let Some(NoteKind::Violation(rule)) = event.action.note_kind()
            && lines.iter().all(|(_, known)| *known != rule)
        {
            lines.push((line, rule));
        }
    }
    lines
}

impl Recording {
    /// What a failed test has last waited for in vain, with a line for each peer of the region.
    pub fn last_timeout(&self) -> Option<&str> {
        self.test_result().filter(|(passed, _)| !passed)?;
        let mut actions = self.events.iter().rev().map(|event| &event.action);
        match actions.find(|action| action.note_kind() == Some(NoteKind::GivesUp))? {
            Action::Note(note) => Some(&note.text),
            _ => None,
        }
    }

    /// Returns true if the tester has given up while it read a store's disk. It sends nothing then.
    pub fn has_polled_a_store(&self) -> bool {
        const NOTE: &str = "The test timed out waiting for a store to ";
        let mut actions = self.events.iter().rev().map(|event| &event.action);
        actions.any(|action| matches!(action, Action::Note(note) if note.text.starts_with(NOTE)))
    }

    /// The id of the region that the recording shows, if a raftstore ran.
    pub fn region(&self) -> Option<u64> {
        self.header.region
    }
}
