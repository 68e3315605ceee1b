//! Violations that a check outside the world has found, such as the judge's.
//!
//! Such a result holds only for the run that was checked. So it belongs to a branch: a fork inherits
//! it only if it lies before the fork, and a new command drops it if it lies ahead.

use raft_model::invariants::Violation;
use raft_model::scenario::Moment;

use super::{Branch, Timeline};

/// A violation, and its place on a branch.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct ReportedViolation {
    /// What the check has found.
    pub violation: Violation,
    /// The event after which the invariant is broken. It may lie beyond the head.
    pub moment: Moment,
    /// True if the world stops at that event, as it does at a violation that it finds itself.
    pub ends_run: bool,
}

impl Timeline {
    /// Adds a violation to the current branch, in place of an earlier report of the same invariant.
    /// One that ends the run must lie beyond the head.
    pub fn report_violation(&mut self, reported: ReportedViolation) {
        let all = &mut self.branch_mut().reported;
        all.retain(|earlier| earlier.violation.invariant != reported.violation.invariant);
        all.push(reported);
    }

    /// The violations that were reported for the current branch.
    pub fn reported_violations(&self) -> &[ReportedViolation] {
        &self.branch().reported
    }
}

impl Branch {
    /// The reports that still hold if the run takes another course after this event.
    pub(super) fn reported_until(&self, event: u64) -> Vec<ReportedViolation> {
        self.reported.iter().filter(|it| it.moment.events <= event).cloned().collect()
    }
}

impl Timeline {
    /// Ends the run if a violation was reported for the event that has just been handled.
    pub(super) fn end_if_reported(&mut self) {
        let events = self.world.events_handled();
        let mut all = self.branches[self.current].reported.iter();
        if let Some(reported) = all.find(|it| it.ends_run && it.moment.events == events) {
            self.world.end_with(&reported.violation);
        }
    }
}

#[cfg(test)]
mod tests {
    use raft_model::invariants::Invariant;
    use raft_model::invariants::evidence::Evidence;
    use raft_model::scenario::{Command, Scenario};

    use super::*;
    use crate::world::World;

    const EVENT: u64 = 200;

    fn doomed() -> Timeline {
        let mut timeline = Timeline::new(World::new(&Scenario::new(1)).unwrap());
        let evidence = Box::new([Evidence::AllAgree {}, Evidence::NobodyLeads {}]);
        let violation = Violation::new(Invariant::Convergence, 0, 0, None, evidence);
        let moment = Moment { events: EVENT, at_us: 0 };
        timeline.report_violation(ReportedViolation { violation, moment, ends_run: true });
        timeline
    }

    fn end_of(timeline: &mut Timeline) -> Option<u64> {
        timeline.run_until(20_000_000, || true);
        timeline.world().violation().map(|_| timeline.moment().events)
    }

    #[test]
    fn the_run_ends_at_the_reported_event_also_in_a_replay() {
        let mut timeline = doomed();
        assert_eq!(end_of(&mut timeline), Some(EVENT));
        timeline.go_to_event(10);
        assert_eq!(timeline.world().violation(), None);
        assert_eq!(end_of(&mut timeline), Some(EVENT));
    }

    #[test]
    fn an_earlier_command_voids_the_report_only_on_its_own_branch() {
        let mut timeline = doomed();
        timeline.apply(Command::Heal).unwrap();
        assert_eq!(end_of(&mut timeline), None);

        let mut timeline = doomed();
        end_of(&mut timeline);
        timeline.go_to_event(10);
        timeline.apply(Command::Heal).unwrap();
        assert_eq!(end_of(&mut timeline), None);
        timeline.switch(1).unwrap();
        assert_eq!(end_of(&mut timeline), Some(EVENT));
    }
}
