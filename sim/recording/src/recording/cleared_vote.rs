//! The assignment behind a second vote. The line that grants it is usually correct: it finds no
//! vote.

use raft_model::invariants::evidence::Evidence;
use raft_model::scenario::Moment;

use super::source::Quote;
use super::wrong_message::MessageRule;
use super::{Action, Finding, Recording, Symptom, Vote};

/// A running peer has cleared its vote between its two votes of one term.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct ClearedVote {
    /// The moment just after it.
    pub moment: Moment,
    /// The line that did it.
    pub quote: Option<Quote>,
    pub(super) id: u64,
    pub(super) term: u64,
}

impl Recording {
    /// None for other findings, and if the finding's wrong message says the same.
    pub fn cleared_vote(&self, finding: &Finding) -> Option<ClearedVote> {
        let (Symptom::TwoVotes | Symptom::OwnVoteGivenAway, Evidence::Voted { term, .. }) =
            (finding.symptom, &finding.violation.evidence[0])
        else {
            return None;
        };
        let [first, second] = &finding.sightings;
        let has_voted = matches!(first.peer.state.vote, Some(Vote::For(_)));
        let is_told =
            finding.wrong_message.as_ref().is_some_and(|it| it.rule == MessageRule::VoteCleared);
        if !has_voted || first.peer.state.term != Some(*term) || is_told {
            return None;
        }
        let [from, to] = [first, second].map(|seen| self.lines_of(seen.moment.events).end);
        let (number, action) = (self.number_of(first.id), |line: usize| &self.events[line].action);
        let own = (from..to).filter(|line| action(*line).peer() == Some(number));
        // Another term, or a restart that does not restore the vote, loses it for another reason.
        let mut has_started = false;
        let mut in_term = own.take_while(|line| match action(*line) {
            Action::Start { .. } => {
                has_started = true;
                true
            }
            Action::State { state, .. } => {
                has_started &= !matches!(state.vote, Some(Vote::For(_)));
                !(has_started && state.vote.is_some()) && state.term.is_none_or(|it| it == *term)
            }
            _ => true,
        });
        let line = in_term.find(|line| {
            matches!(action(*line), Action::State { state, .. } if state.vote == Some(Vote::Nobody))
        })?;
        let (moment, quote) = (self.moment_of(line), self.quote(line));
        Some(ClearedVote { moment, quote, id: first.id, term: *term })
    }
}
