//! What one term can do to logs.
//!
//! A peer handles terms in rising order, so any run of Raft can be sorted by term without changing
//! its logs. It is then a list of *rounds*: a peer wins a term, appends any number of entries, and
//! gets some prefix of its log through to each follower.

use raft_core::{EntryId, rules};

use super::logs::{Log, last_term};

#[derive(Clone, Debug, PartialEq, Eq)]
pub(super) struct Round {
    pub(super) term: u64,
    pub(super) leader: usize,
    /// The number of entries that the leader appends.
    pub(super) appended: usize,
    /// For each peer, the index up to which it receives the leader's log.
    pub(super) received: Vec<usize>,
}

impl Round {
    /// The round in which `leader` appends a no-op and repairs every log.
    pub(super) fn repair(logs: &[Log], term: u64, leader: usize) -> Self {
        Self { term, leader, appended: 1, received: vec![logs[leader].len() + 1; logs.len()] }
    }

    /// Changes the logs, whether or not the leader can win.
    pub(super) fn apply(&self, logs: &mut [Log]) {
        logs[self.leader].extend(std::iter::repeat_n(self.term, self.appended));
        let source = logs[self.leader].clone();
        for (log, &index) in logs.iter_mut().zip(&self.received) {
            let prefix = &source[..index.min(source.len())];
            // Only a conflict shortens a log (5.3).
            if !log.starts_with(prefix) {
                *log = prefix.to_vec();
            }
        }
    }
}

/// The logs after `rounds`, or `None` if one of their leaders cannot win.
pub(super) fn after(mut logs: Vec<Log>, rounds: &[Round]) -> Option<Vec<Log>> {
    for round in rounds {
        can_win(&logs[round.leader], &logs).then(|| round.apply(&mut logs))?;
    }
    Some(logs)
}

pub(super) fn gets_vote(candidate: &[u64], voter: &[u64]) -> bool {
    let last = |log: &[u64]| EntryId { term: last_term(log), index: log.len() as u64 };
    rules::log_is_up_to_date(last(candidate), last(voter))
}

pub(super) fn votes(candidate: &[u64], logs: &[Log]) -> usize {
    logs.iter().filter(|voter| gets_vote(candidate, voter)).count()
}

pub(super) fn majority(logs: &[Log]) -> usize {
    rules::quorum(logs.len())
}

/// Returns true if a peer with the log `candidate` can win while all peers are up.
pub(super) fn can_win(candidate: &[u64], logs: &[Log]) -> bool {
    votes(candidate, logs) >= majority(logs)
}

/// The peers, from the most up-to-date log to the least.
pub(super) fn ranking(logs: &[Log]) -> Vec<usize> {
    let mut peers: Vec<usize> = (0..logs.len()).collect();
    raft_model::sorting::sort_by_key(&mut peers, |&peer| {
        (logs.len() - votes(&logs[peer], logs), peer)
    });
    peers
}
