//! The verdict on simulated runs. The checker decides it, and knows no world.

use raft_checker::verdict::{Gap, Verdict};
use raft_world::{World, judge};

/// The verdict on a run that the judge has finished.
pub(crate) fn of_judged(run: &judge::Verdict) -> Verdict {
    let gaps = [
        run.coverage.has_lost_durable_data().then_some(Gap::DiskLostData),
        (run.coverage.undecided() > 0).then_some(Gap::HistoryUndecided),
    ];
    Verdict::of_checked(1, run.violation.is_some(), gaps.into_iter().flatten().collect())
}

/// The verdict on a world, up to its present.
pub(crate) fn of_world(world: &World) -> Verdict {
    let gap = world.has_lost_durable_data().then_some(Gap::DiskLostData);
    Verdict::of_checked(1, !world.violations().is_empty(), Vec::from_iter(gap))
}
