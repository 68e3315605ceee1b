//! The counts that are worse than in old releases because a later release mended a worse fault.
//!
//! Such a count is still printed. It fails if it exceeds its bound, and against any other release.

use self::Runs::{Alone, Upgrade};
use crate::counts::Count::{
    self, EntriesRead, LeaderlessTicks, ReadsAnswered, Wait, WritesApplied,
};

/// The runs of today's core that a comparison is about.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(crate) enum Runs {
    Alone,
    Upgrade,
}

struct Safeguard {
    reason: &'static str,
    missing_in: &'static [&'static str],
    /// A workload, its runs, a count, and the percentage by which the total may be worse.
    costs: &'static [(&'static str, Runs, Count, u64)],
}

const SAFEGUARDS: &[Safeguard] = &[
    Safeguard {
        reason: "a vote request waits for the candidate's flush",
        missing_in: &["0.1.0", "0.2.0"],
        costs: &[
            ("transfers", Alone, LeaderlessTicks, 10),
            ("transfers", Upgrade, LeaderlessTicks, 10),
            ("slow-elections", Upgrade, LeaderlessTicks, 10),
            ("slow-elections", Upgrade, ReadsAnswered, 15),
        ],
    },
    Safeguard {
        reason: "a start searches the uncommitted entries for membership changes",
        missing_in: &["0.1.0", "0.2.0"],
        costs: &[
            ("slow-disks", Upgrade, EntriesRead, 15),
            ("slow-disk-in-quorum", Upgrade, EntriesRead, 50),
            ("slow-elections", Upgrade, EntriesRead, 15),
            ("slow-network", Upgrade, EntriesRead, 15),
            ("hung-leader", Upgrade, EntriesRead, 35),
            ("write-overload", Upgrade, EntriesRead, 5),
            ("leader-overload", Upgrade, EntriesRead, 20),
            ("follower-overload", Upgrade, EntriesRead, 20),
        ],
    },
    Safeguard {
        reason: "a leader with a stalled disk waits, in case all disks are slow",
        missing_in: &["0.3.0"],
        costs: &[
            ("hung-leader-lagging", Alone, Wait, 800),
            ("hung-leader-lagging", Upgrade, Wait, 800),
            ("hung-leader-joining", Alone, Wait, 800),
            ("hung-leader-joining", Upgrade, Wait, 800),
        ],
    },
    Safeguard {
        reason: "an election timeout grows at most fourfold",
        missing_in: &["0.4.0"],
        costs: &[
            ("slow-disks-recover", Alone, WritesApplied, 85),
            ("slow-disks-recover", Alone, ReadsAnswered, 85),
            ("slow-disks-recover", Alone, LeaderlessTicks, 15),
            ("slow-disks-recover", Upgrade, LeaderlessTicks, 10),
        ],
    },
];

/// Returns the reason why a total may be `percent` worse than with `release`, if there is one.
pub(crate) fn reason(
    release: &str,
    workload: &str,
    runs: Runs,
    count: Count,
    percent: u64,
) -> Option<&'static str> {
    let covers = |&(name, kind, counted, bound): &(&str, Runs, Count, u64)| {
        (name, kind, counted) == (workload, runs, count) && percent <= bound
    };
    let mut missing = SAFEGUARDS.iter().filter(|it| it.missing_in.contains(&release));
    missing.find(|it| it.costs.iter().any(covers)).map(|it| it.reason)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_cost_is_accepted_only_within_its_bound_and_against_older_releases() {
        let (workload, runs, count, bound) = SAFEGUARDS[0].costs[0];
        assert!(reason("0.2.0", workload, runs, count, bound).is_some());
        assert!(reason("0.2.0", workload, runs, count, bound + 1).is_none());
        assert!(reason("0.3.0", workload, runs, count, bound).is_none());
        assert!(reason("0.2.0", workload, runs, Count::Violations, 1).is_none());
    }
}
