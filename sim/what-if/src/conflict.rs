//! The reasons why logs cannot occur.

use super::logs::{Log, common_length};

/// A peer and an index.
pub(super) type Cell = (usize, usize);

#[derive(Clone, Debug, PartialEq, Eq)]
pub(super) enum Conflict {
    /// This entry has a lower term than the one before it.
    FallingTerm(Cell),
    /// Two peers share the entry at `shared`, but differ at an earlier index.
    LogMatching { peers: [usize; 2], shared: usize, differing: usize },
    /// A term begins at two indexes.
    TwoLeaders([Cell; 2]),
    /// Whoever wrote the `first` entry of a term cannot have won: too many peers had the `newer`
    /// entries.
    NoMajority { first: Cell, newer: Vec<Cell> },
}

impl Conflict {
    /// Finds a conflict within one log or between two. Without one, the logs are paths in a tree,
    /// and the entries of each term lie on one path.
    fn among(logs: &[Log]) -> Option<Self> {
        let pairs = || (0..logs.len()).flat_map(|b| (0..b).map(move |a| (a, b)));
        let falling = |(peer, log): (usize, &Log)| {
            Some(Self::FallingTerm((peer, log.windows(2).position(|two| two[0] > two[1])? + 2)))
        };
        let mismatch = |(a, b): (usize, usize)| {
            let differing = common_length(&logs[a], &logs[b]) + 1;
            let shared = (differing..=logs[a].len())
                .find(|index| logs[a].get(index - 1) == logs[b].get(index - 1))?;
            Some(Self::LogMatching { peers: [a, b], shared, differing })
        };
        let two_leaders = |(a, b): (usize, usize)| {
            logs[a].iter().find_map(|&term| {
                let (one, other) = (first_index(&logs[a], term)?, first_index(&logs[b], term)?);
                (one != other).then_some(Self::TwoLeaders([(a, one), (b, other)]))
            })
        };
        (logs.iter().enumerate().find_map(falling))
            .or_else(|| pairs().find_map(mismatch))
            .or_else(|| pairs().find_map(two_leaders))
    }

    /// For each log, its conflict with itself or with those above it that have none.
    pub(super) fn of_each(logs: &[Log]) -> Vec<Option<Self>> {
        let mut fitting = Vec::new();
        let check = |(peer, log): (usize, &Log)| {
            fitting.push(log.clone());
            Self::among(&fitting).inspect(|_| fitting[peer].clear())
        };
        logs.iter().enumerate().map(check).collect()
    }

    /// The id of the page's lesson on the rule that forbids this.
    pub(super) fn lesson(&self) -> &'static str {
        match self {
            Self::FallingTerm(_) | Self::TwoLeaders(_) => "first-election",
            Self::LogMatching { .. } => "log-repair",
            Self::NoMajority { .. } => "newer-log",
        }
    }

    /// The entries that cannot be right, and those that show it.
    pub(super) fn cells(&self) -> (Vec<Cell>, Vec<Cell>) {
        match *self {
            Self::FallingTerm((peer, index)) => (vec![(peer, index)], vec![(peer, index - 1)]),
            Self::LogMatching { peers: [a, b], shared, differing } => {
                (vec![(a, differing), (b, differing)], vec![(a, shared), (b, shared)])
            }
            Self::TwoLeaders(cells) => (cells.to_vec(), Vec::new()),
            Self::NoMajority { first, ref newer } => (vec![first], newer.clone()),
        }
    }
}

fn first_index(log: &[u64], term: u64) -> Option<usize> {
    Some(log.iter().position(|&own| own == term)? + 1)
}
