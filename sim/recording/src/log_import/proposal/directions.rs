//! Tests the guessed messages against the roles in the log.
//!
//! Words alone cannot tell whether `S0 gets append from S1: true` is the line of a handler or of a
//! caller. But requests go from a leader or a candidate to the others, and replies go back.

use std::collections::BTreeSet;

use raft_model::input::without_colours;

use super::draft::Draft;
use crate::go_test::TestLine;
use crate::log_import::Patterns;
use crate::log_import::pattern::LogEvent;

/// The peers that have a reason to send requests.
#[derive(Default)]
struct Callers {
    latest_leader: Option<u64>,
    /// The candidates since the latest election, and its winner.
    candidates: BTreeSet<u64>,
}

impl Callers {
    fn follow(&mut self, event: &LogEvent) {
        let Some((peer, role)) = event.number("peer").zip(event.get("role")) else { return };
        match role.trim_matches('"') {
            "leader" if self.latest_leader != Some(peer) => {
                *self = Self { latest_leader: Some(peer), candidates: BTreeSet::from([peer]) };
            }
            "leader" | "candidate" => drop(self.candidates.insert(peer)),
            _ => {
                self.candidates.remove(&peer);
                self.latest_leader.take_if(|leader| *leader == peer);
            }
        }
    }

    /// 1 if a message goes the way that its type should, -1 if it goes the other way, or else 0.
    fn support(&self, event: &LogEvent) -> i64 {
        let Some(kind) = event.get("type") else { return 0 };
        let calls = |end| {
            let peer = event.number(end).or_else(|| event.number("peer"));
            i64::from(match kind.contains("vote") {
                true => peer.is_some_and(|peer| self.candidates.contains(&peer)),
                false => peer == self.latest_leader,
            })
        };
        (calls("from") - calls("to")) * if kind.contains("_response") { -1 } else { 1 }
    }
}

/// Corrects or removes the messages that the log contradicts. `patterns` are those of the drafts.
pub(super) fn correct(drafts: &mut [Draft], patterns: &Patterns, logs: &[(&str, &str)]) {
    let mut support = vec![0; drafts.len()];
    for (_, log) in logs {
        let mut callers = Callers::default();
        for line in log.lines().map(without_colours) {
            if matches!(TestLine::of(&line), TestLine::Run | TestLine::Passed) {
                callers = Callers::default();
            }
            let Some(found) = patterns.find(&line) else { continue };
            let events = || found.events.iter().flatten();
            events().for_each(|event| callers.follow(event));
            support[Draft::position(&found)] += events().map(|it| callers.support(it)).sum::<i64>();
        }
    }
    for (draft, support) in drafts.iter_mut().zip(support) {
        for event in draft.plain.iter_mut().chain(&mut draft.likely) {
            // A second vote often goes to a peer that should not be a candidate. It must stay.
            if !event.contains(" type=") || event.contains("vote_response") {
                continue;
            }
            let may_be_reply = draft.names_outcome && !event.contains("_response");
            if may_be_reply && support < 0 {
                *event += "_response";
            } else if support < 0 || may_be_reply && support == 0 {
                // The pattern stays, so that no shorter one takes its lines.
                *event = "note text=message".into();
            }
        }
    }
}
