//! Finds the root cause of each failure of a run.
//!
//! A failure has another as its root only along known links. `chains.rs` in `raft-recording` has
//! those between the rules of Raft and of the raftstore, and this file adds stalls and the tester's
//! message.

use std::cmp::Reverse;

use raft_recording::RaftstoreRule::{self, *};
use raft_recording::Symptom;

use super::cause::{Cause, Harm, Signature};

/// For each of a run's failures, which come in the order of time, the position of its root cause.
pub(super) fn roots(causes: &[Cause]) -> Vec<usize> {
    let mut roots = Vec::new();
    for (position, later) in causes.iter().enumerate() {
        let links = (0..position).filter(|at| causes[*at].leads_to(later));
        let link = links.min_by_key(|at| (causes[*at].harm, Reverse(*at)));
        roots.push(link.map_or(position, |at| roots[at]));
    }
    roots
}

impl Cause {
    fn leads_to(&self, later: &Self) -> bool {
        let (symptom, rule) = (self.symptom, self.raftstore_rule());
        let can_stall = symptom.is_some_and(Symptom::can_stall)
            || rule.is_some_and(RaftstoreRule::can_stall)
            || matches!(self.harm, Harm::NoProgress | Harm::Crash);
        match (later.symptom, later.raftstore_rule()) {
            _ if self.signature == later.signature => true,
            _ if !self.has_consequences() => false,
            // One step of one peer can violate several invariants.
            _ if self.event.is_some() && self.event == later.event => true,
            (Some(later), _) if !later.invariant().is_liveness() => {
                symptom.is_some_and(|it| it.leads_to(later))
                    || rule.is_some_and(|it| it.leads_to_symptom(later))
            }
            (_, Some(later)) => {
                symptom.is_some_and(|it| later.follows_symptom(it))
                    || rule.is_some_and(|it| it.leads_to(later))
            }
            // The second `Done` of a callback may wait for ever.
            _ if rule == Some(AnsweredTwice) && later.is_explained() => {
                self.quote.is_some() && self.quote == later.quote
            }
            _ if later.is_explained() => can_stall,
            // A tester sees what is committed and what clients get, but no vote.
            _ => {
                can_stall
                    || self.harm == Harm::WrongResult
                    || rule.is_some()
                    || symptom.is_some_and(Symptom::commits_early)
            }
        }
    }

    fn raftstore_rule(&self) -> Option<RaftstoreRule> {
        let Signature::Raftstore(rule) = self.signature else { return None };
        Some(rule)
    }
}
