//! Chooses the region that shows a run of TinyKV's raftstore best. Each region has a recording.

use super::cause::{Cause, Harm};
use crate::external::recording::Recording;
use crate::external::recording::raftstore::raftstore_findings;

/// The position of the region in which the test has failed, if that shows why. Otherwise that of the
/// region with the earliest violation, or of the region in which the test has failed, or the first.
pub fn region_to_show(regions: &[Recording]) -> usize {
    let rank = |at: &usize| {
        let region = &regions[*at];
        let is_explained = Cause::all_in(region).iter().any(|cause| cause.harm != Harm::Minor);
        let has_failed = !region.origin.fails_elsewhere
            && region.test_result().is_some_and(|(passed, _)| !passed);
        let of_raft = region.findings().iter().map(|it| it.moment().at_us);
        let first_us =
            of_raft.chain(raftstore_findings(region).iter().map(|it| it.moment.at_us)).min();
        (!is_explained, !(is_explained && has_failed), first_us.unwrap_or(u64::MAX), !has_failed)
    };
    (0..regions.len()).min_by_key(rank).unwrap_or(0)
}
