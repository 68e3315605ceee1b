//! How a new leader repairs the log of one follower.
//!
//! The leader begins with `nextIndex` behind its last entry, and lowers it after each rejection until
//! the follower has the entry before it. The methods differ in how far one rejection lowers it.

pub(crate) mod wording;

use std::ops::RangeInclusive;

use serde::{Deserialize, Serialize};
use strum::VariantArray;

use super::answers::Answers;
use super::logs::{common_length, last_term};
use super::parse::names_leader;
use super::round::{can_win, ranking};

pub use self::wording::RepairTable;

/// How a leader lowers `nextIndex`.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize, VariantArray)]
pub enum Method {
    /// By one.
    #[default]
    Figure2,
    /// By the follower's `XTerm`, `XIndex` and `XLen`, as the labs of 6.824 suggest.
    FastBackup,
    /// As `raft-core` and etcd do. The leader first appends a no-op.
    Core,
}

impl Method {
    /// All methods.
    pub const ALL: [Self; Self::VARIANTS.len()] = *Self::VARIANTS.as_array().unwrap();
}

/// One `AppendEntries` and its reply.
#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
pub struct RoundTrip {
    pub(super) next_index: usize,
    pub(super) prev_log_index: usize,
    pub(super) prev_log_term: u64,
    /// The number of entries in the request.
    pub(super) entries: usize,
    pub(super) success: bool,
    /// What a rejection tells the leader.
    #[serde(flatten)]
    pub(super) hint: Option<Hint>,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize)]
#[serde(untagged)]
pub(super) enum Hint {
    /// The follower's log is too short. Its length counts the dummy entry at index 0.
    Length { x_len: usize },
    /// The follower's conflicting term, and its first entry of that term.
    Term { x_term: u64, x_index: usize },
    /// The follower's last entry that may match.
    Entry { hint_index: usize, hint_term: u64 },
}

/// The repair of one log by one method.
#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
pub struct Repair {
    /// The last one succeeds.
    pub round_trips: Vec<RoundTrip>,
    /// The indexes that the follower deletes.
    pub(super) deleted: Vec<usize>,
    /// The indexes that the follower appends.
    pub(super) copied: Vec<usize>,
    /// The follower's indexes behind the leader's log, if nothing conflicts with them yet.
    pub(super) kept: Vec<usize>,
}

impl Repair {
    /// The logs must satisfy Log Matching. `term` is that of the leader's no-op.
    pub(super) fn of(leader: &[u64], follower: &[u64], term: u64, method: Method) -> Self {
        let no_op = (method == Method::Core).then_some(term);
        let (mut next_index, mut round_trips) = (leader.len() + 1, Vec::new());
        let leader: Vec<u64> = leader.iter().copied().chain(no_op).collect();
        let common = common_length(&leader, follower);
        loop {
            let prev_log_index = next_index - 1;
            let (success, prev_log_term) =
                (prev_log_index <= common, last_term(&leader[..prev_log_index]));
            let hint = method.hint(follower, prev_log_index, prev_log_term).filter(|_| !success);
            let entries = leader.len() - prev_log_index;
            round_trips.push(RoundTrip {
                next_index,
                prev_log_index,
                prev_log_term,
                entries,
                success,
                hint,
            });
            if success {
                break;
            }
            next_index =
                hint.map_or(prev_log_index, |hint| hint.next_index(&leader[..prev_log_index]));
        }
        let indexes = |range: RangeInclusive<usize>| range.collect::<Vec<_>>();
        let rest = indexes(common + 1..=follower.len());
        // Only a conflict shortens a log (5.3).
        let (deleted, kept) = if common < leader.len() { (rest, vec![]) } else { (vec![], rest) };
        Self { round_trips, deleted, copied: indexes(common + 1..=leader.len()), kept }
    }
}

impl Method {
    fn hint(self, follower: &[u64], index: usize, term: u64) -> Option<Hint> {
        Some(match (self, follower.get(..index)) {
            (Self::Figure2, _) => return None,
            (Self::FastBackup, None) => Hint::Length { x_len: follower.len() + 1 },
            (Self::FastBackup, Some(prefix)) => {
                let x_term = last_term(prefix);
                let before = prefix.iter().rposition(|it| *it != x_term);
                Hint::Term { x_term, x_index: before.map_or(1, |at| at + 2) }
            }
            (Self::Core, _) => {
                let hint_index = last_up_to(follower, index, term);
                Hint::Entry { hint_index, hint_term: last_term(&follower[..hint_index]) }
            }
        })
    }
}

impl Hint {
    fn next_index(self, leader: &[u64]) -> usize {
        match self {
            Self::Length { x_len } => x_len,
            Self::Term { x_term, x_index } => {
                leader.iter().rposition(|term| *term == x_term).map_or(x_index, |at| at + 2)
            }
            Self::Entry { hint_index, hint_term } => last_up_to(leader, hint_index, hint_term) + 1,
        }
    }
}

/// The last index up to `index` whose term is at most `term`.
fn last_up_to(log: &[u64], index: usize, term: u64) -> usize {
    log.iter().take(index).rposition(|own| *own <= term).map_or(0, |at| at + 1)
}

/// A leader and one of its followers, counted from 0.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Pair {
    /// The peer that has just won.
    pub leader: usize,
    /// Another peer.
    pub follower: usize,
}

impl Answers {
    /// The pair to ask about; `None` for a peer that is alone.
    ///
    /// Without a choice, the leader is the peer that is named so, or else the first that can win. The
    /// follower is the peer that takes the most round trips.
    pub fn pair(&self, leader: Option<usize>, follower: Option<usize>) -> Option<Pair> {
        let logs = &self.input.logs;
        let named = || self.peers().find(|&peer| names_leader(&self.input.peers[peer].name));
        let winner =
            || self.peers().find(|&peer| !self.is_down(peer) && can_win(&logs[peer], logs));
        let candidates = [leader.filter(|it| *it < logs.len()), named(), winner()];
        let mut candidates = candidates.into_iter().flatten().chain(ranking(logs));
        let leader = candidates.find(|peer| leader.is_some() || Some(*peer) != follower)?;
        let work = |&follower: &usize| {
            let repair = self.repair(Pair { leader, follower }, Method::Figure2);
            repair
                .map(|repair| (repair.round_trips.len(), repair.deleted.len() + repair.kept.len()))
        };
        let followers = || self.peers().filter(|peer| *peer != leader);
        let chosen = followers().find(|peer| Some(*peer) == follower);
        Some(Pair { leader, follower: chosen.or_else(|| followers().rev().max_by_key(work))? })
    }

    /// `None` if the two logs violate Log Matching, on which each method relies.
    pub fn repair(&self, pair: Pair, method: Method) -> Option<Repair> {
        let logs = [pair.leader, pair.follower].map(|peer| self.input.logs[peer].clone());
        let mut rest = logs[0].iter().zip(&logs[1]).skip(common_length(&logs[0], &logs[1]));
        let fit = rest.all(|(one, other)| one != other);
        fit.then(|| Repair::of(&logs[0], &logs[1], self.next_term(), method))
    }
}
