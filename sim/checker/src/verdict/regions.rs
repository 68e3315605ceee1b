//! Chooses the region that shows a run of TinyKV's raftstore best. Each region has a recording.

use raft_recording::Recording;

use super::cause::Cause;

/// The position of the region in which the test has failed, unless only another one shows a cause.
/// Among equals, the earliest violation wins.
pub fn region_to_show(regions: &[Recording]) -> usize {
    let rank = |at: &usize| {
        let region = &regions[*at];
        let is_explained = Cause::all_in(region).iter().any(Cause::has_consequences);
        let has_failed = !region.header.fails_elsewhere
            && region.test_result().is_some_and(|(passed, _)| !passed);
        let of_raft = region.findings().iter().map(|it| it.moment().at_us);
        let first_us =
            of_raft.chain(region.raftstore_findings().iter().map(|it| it.moment.at_us)).min();
        let is_explained_failure = is_explained && has_failed;
        (!is_explained_failure, !is_explained, !has_failed, first_us.unwrap_or(u64::MAX))
    };
    (0..regions.len()).min_by_key(rank).unwrap_or(0)
}
