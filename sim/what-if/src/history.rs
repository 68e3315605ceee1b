//! Finds a history from empty logs, by undoing one term after the other.
//!
//! Shorter logs make every earlier election easier. So to undo a term, the search empties each log
//! that its leader can have sent, and takes the term's entries from the leader, which must then get
//! a majority. This leaves no choice. Choices come only with *unused* terms, of which no entry is
//! left: in each, any peer that can win may have copied its log to others.
//!
//! Such a history never overwrites an entry. Overwritten entries can matter in one way only: one of
//! an unused term lets a peer win a later unused term. So before it says "no", the search runs again
//! and grants each such candidate that entry for free. If only this search succeeds, the answer is
//! "undecided".

use std::collections::BTreeSet;

use super::conflict::Conflict;
use super::logs::{Log, common_length, highest_term, last_term};
use super::round::{Round, after, can_win, gets_vote, ranking};

#[derive(Clone, Debug, PartialEq, Eq)]
pub(super) enum History {
    Found(Vec<Round>),
    Impossible(Conflict),
    Undecided,
}

impl History {
    pub(super) fn of(logs: &[Log]) -> Self {
        if let Some(conflict) = Conflict::of_each(logs).into_iter().flatten().next() {
            return Self::Impossible(conflict);
        }
        // Each unused term empties a log, so more of them than peers are of no use.
        let (highest, peers) = (highest_term(logs), logs.len());
        let mut generous = Search::new(logs, true);
        if generous.undo(logs, highest + peers as u64, peers).is_none() {
            return generous.obstacle.map_or(Self::Undecided, |(_, why)| Self::Impossible(why));
        }
        let mut search = Search::new(logs, false);
        let found =
            (0..=peers).find_map(|unused| search.undo(logs, highest + unused as u64, unused));
        found.map_or(Self::Undecided, |rounds| Self::Found(with_few_faults(rounds, logs)))
    }
}

struct Search {
    used_terms: BTreeSet<u64>,
    grants_overwritten_entries: bool,
    failed: BTreeSet<(u64, usize, Vec<usize>)>,
    /// The earliest term that could not be undone, with the fewest peers in its way.
    obstacle: Option<((u64, usize), Conflict)>,
}

impl Search {
    fn new(logs: &[Log], grants_overwritten_entries: bool) -> Self {
        let used_terms = raft_model::sorting::inserted(logs.iter().flatten().copied());
        Self { used_terms, grants_overwritten_entries, failed: BTreeSet::new(), obstacle: None }
    }

    /// Returns rounds up to `term` that lead to `logs`. At most `unused` of them append nothing.
    fn undo(&mut self, logs: &[Log], term: u64, unused: usize) -> Option<Vec<Round>> {
        let used = highest_term(logs);
        if used == 0 {
            return Some(Vec::new());
        }
        if !self.failed.insert((term, unused, logs.iter().map(Vec::len).collect())) {
            return None;
        }
        let peers = ranking(logs);
        if let Some(rounds) = self.undo_used_term(logs, peers[0], unused) {
            return Some(rounds);
        }
        if term == used || unused == 0 {
            return None;
        }
        peers.into_iter().find_map(|leader| {
            let (before, round) = undone(logs, term, leader);
            if before == logs || !self.can_win_unused_term(&logs[leader], logs, term) {
                return None;
            }
            Some([self.undo(&before, term - 1, unused - 1)?, vec![round]].concat())
        })
    }

    fn undo_used_term(&mut self, logs: &[Log], leader: usize, unused: usize) -> Option<Vec<Round>> {
        let term = last_term(&logs[leader]);
        let (before, round) = undone(logs, term, leader);
        if can_win(&before[leader], &before) {
            return Some([self.undo(&before, term - 1, unused)?, vec![round]].concat());
        }
        let refusing = (0..logs.len()).filter(|&peer| !gets_vote(&before[leader], &before[peer]));
        let newer: Vec<_> = refusing.map(|peer| (peer, before[peer].len())).collect();
        let (order, first) = ((term, newer.len()), (leader, before[leader].len() + 1));
        if self.obstacle.as_ref().is_none_or(|(known, _)| order < *known) {
            self.obstacle = Some((order, Conflict::NoMajority { first, newer }));
        }
        None
    }

    fn can_win_unused_term(&self, candidate: &[u64], logs: &[Log], term: u64) -> bool {
        // After the last used term, a peer that wins an unused term can do all its copying in it.
        let end = term.min(self.used_terms.last().copied().unwrap_or(0));
        let overwritten = (last_term(candidate) + 1..end).rfind(|it| !self.used_terms.contains(it));
        match overwritten.filter(|_| self.grants_overwritten_entries) {
            Some(term) => can_win(&[term], logs),
            None => can_win(candidate, logs),
        }
    }
}

/// The shortest logs before `leader` won `term`, and the round that leads from them to `logs`.
fn undone(logs: &[Log], term: u64, leader: usize) -> (Vec<Log>, Round) {
    let (mut before, mut received) = (logs.to_vec(), vec![0; logs.len()]);
    for peer in (0..logs.len()).filter(|&it| it != leader && logs[leader].starts_with(&logs[it])) {
        received[peer] = std::mem::take(&mut before[peer]).len();
    }
    before[leader].retain(|&own| own != term);
    let appended = logs[leader].len() - before[leader].len();
    (before, Round { term, leader, appended, received })
}

/// Lets each entry arrive as early as the later elections allow, and skips no term without need.
fn with_few_faults(mut rounds: Vec<Round>, end: &[Log]) -> Vec<Round> {
    let (mut logs, mut term) = (vec![Log::new(); end.len()], 0);
    for at in 0..rounds.len() {
        let Round { leader, appended, .. } = rounds[at];
        term = if appended == 0 { term + 1 } else { rounds[at].term };
        rounds[at].term = term;
        let source = &end[leader][..logs[leader].len() + appended];
        for peer in (0..end.len()).filter(|&peer| peer != leader) {
            let least = rounds[at].received[peer].max(logs[peer].len());
            for index in (least..=common_length(source, &end[peer])).rev() {
                let known = std::mem::replace(&mut rounds[at].received[peer], index);
                if after(logs.clone(), &rounds[at..]).is_some_and(|logs| logs == end) {
                    break;
                }
                rounds[at].received[peer] = known;
            }
        }
        rounds[at].apply(&mut logs);
    }
    rounds
}
