//! The three answers about some logs.

use super::conflict::{Cell, Conflict};
use super::history::History;
use super::logs::{Logs, PEERS_MAX, highest_term};
use super::round::{Round, gets_vote, majority};
use super::safety::{loss, safe_prefix};

/// Some logs, and what is known about them.
#[derive(Clone, Debug)]
pub struct Answers {
    pub(super) input: Logs,
    pub(super) history: History,
}

impl Answers {
    /// Searches a history of the logs.
    pub fn of(input: Logs) -> Self {
        Self { history: History::of(&input.logs), input }
    }

    /// `None` if the question is undecided.
    pub fn can_occur(&self) -> Option<bool> {
        match self.history {
            History::Found(_) => Some(true),
            History::Impossible(_) => Some(false),
            History::Undecided => None,
        }
    }

    /// For logs that cannot occur by themselves: the size of the smallest cluster in which the search
    /// finds a history for them.
    ///
    /// Only a lack of votes depends on the size. Further peers help most if their logs are empty, and
    /// with one fewer than there are logs, any peer can win.
    pub fn peers_needed(&self) -> Option<usize> {
        let History::Impossible(Conflict::NoMajority { .. }) = self.history else { return None };
        let count = self.peers().len();
        (count + 1..2 * count).find(|count| self.padded(*count).can_occur() == Some(true))
    }

    fn padded(&self, count: usize) -> Self {
        Self::of(self.input.clone().padded(count))
    }

    /// The smallest cluster that has these logs and can elect `leader`, with all peers up.
    pub(super) fn cluster_led_by(&self, leader: usize) -> Option<Self> {
        let mut clusters = (self.peers().len()..=PEERS_MAX).map(|count| {
            let mut cluster = self.padded(count);
            cluster.input.peers.iter_mut().for_each(|peer| peer.is_down = false);
            cluster
        });
        clusters.find(|cluster| cluster.has_runs() && cluster.winners().contains(&leader))
    }

    /// A peer that is alone wins every term at once, so the core cannot play its history.
    pub(super) fn has_runs(&self) -> bool {
        self.can_occur() == Some(true) && self.peers().len() > 1
    }

    /// The peers that can win the next election, counted from 0.
    pub fn winners(&self) -> Vec<usize> {
        self.peers().filter(|&peer| self.voters_for(peer).len() >= self.majority()).collect()
    }

    /// The terms of the safe entries. `None` if the logs cannot occur.
    pub fn safe(&self) -> Option<&[u64]> {
        (self.can_occur() != Some(false)).then(|| safe_prefix(&self.input.logs))
    }

    pub(super) fn peers(&self) -> std::ops::Range<usize> {
        0..self.input.logs.len()
    }

    /// The user's number for `index`.
    pub(super) fn shown(&self, index: usize) -> i128 {
        self.input.first_index.shown(index)
    }

    pub(super) fn majority(&self) -> usize {
        majority(&self.input.logs)
    }

    pub(super) fn is_down(&self, peer: usize) -> bool {
        self.input.peers[peer].is_down
    }

    pub(super) fn voters_for(&self, candidate: usize) -> Vec<usize> {
        let logs = &self.input.logs;
        let reached =
            self.peers().filter(|&voter| !self.is_down(voter) && !self.is_down(candidate));
        reached.filter(|&voter| gets_vote(&logs[candidate], &logs[voter])).collect()
    }

    /// The log up to this entry.
    pub(super) fn prefix(&self, (peer, index): Cell) -> &[u64] {
        &self.input.logs[peer][..index]
    }

    pub(super) fn has(&self, peer: usize, entry: Cell) -> bool {
        self.input.logs[peer].starts_with(self.prefix(entry))
    }

    pub(super) fn is_on_majority(&self, entry: Cell) -> bool {
        self.peers().filter(|&peer| self.has(peer, entry)).count() >= self.majority()
    }

    pub(super) fn is_safe(&self, entry: Cell) -> bool {
        self.safe().is_some_and(|safe| safe.starts_with(self.prefix(entry)))
    }

    /// The rounds that lose an entry that is not safe. `None` if the search finds none.
    pub(super) fn loss(&self, entry: Cell) -> Option<Vec<Round>> {
        loss(&self.input.logs, self.prefix(entry), self.next_term())
    }

    /// The first term after the history.
    pub(super) fn next_term(&self) -> u64 {
        1 + match &self.history {
            History::Found(rounds) => rounds.last().map_or(0, |round| round.term),
            _ => highest_term(&self.input.logs),
        }
    }
}
