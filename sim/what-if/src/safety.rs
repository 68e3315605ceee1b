//! Finds the entries that every future leader has.
//!
//! More peers may lead later than can win now: a leader's repair can shorten a log, whose peer then
//! votes for somebody new. But take any log as a threshold. Suppose that it cannot win, and that all
//! more up-to-date logs have the same longest prefix that is not more up-to-date. A repair among
//! these logs never cuts one back to the threshold. So they block all other peers forever, and what
//! they share is safe. For any other entry, a search finds the elections that lose it.

use std::collections::{BTreeMap, BTreeSet};

use super::logs::{Log, common_length};
use super::round::{Round, after, can_win, gets_vote, ranking, votes};

/// The most states that the search for a loss keeps.
const STATES_MAX: usize = 20_000;

/// The entries, from the first on, that are certain to be safe.
pub(super) fn safe_prefix(logs: &[Log]) -> &[u64] {
    let ranked: Vec<&Log> = ranking(logs).into_iter().map(|peer| &logs[peer]).collect();
    let blocks_the_rest = |&count: &usize| {
        let threshold = ranked[count];
        let prefix = |log: &Log| {
            let end = (0..=log.len()).rfind(|&end| gets_vote(threshold, &log[..end]));
            log[..end.unwrap_or(0)].to_vec()
        };
        !can_win(threshold, logs)
            && !gets_vote(threshold, ranked[count - 1])
            && ranked[..count].iter().all(|log| prefix(log) == prefix(ranked[0]))
    };
    let leaders = &ranked[..(1..logs.len()).find(blocks_the_rest).unwrap_or(logs.len())];
    &ranked[0][..leaders.iter().map(|log| common_length(log, ranked[0])).min().unwrap_or(0)]
}

/// Rounds from `term` on, after which no log has the last entry of `prefix`.
pub(super) fn loss(logs: &[Log], prefix: &[u64], term: u64) -> Option<Vec<Round>> {
    let winner = ranking(logs).into_iter().find(|&peer| !logs[peer].starts_with(prefix))?;
    let mut rounds = repairs_that_elect(winner, logs, term)?;
    rounds.push(Round::repair(logs, term + rounds.len() as u64, winner));
    // Our leaders append a no-op. Keep each that does not spoil a later election.
    for at in 0..rounds.len() - 1 {
        rounds[at].appended = 1;
        rounds[at].appended = after(logs.to_vec(), &rounds).is_some().into();
    }
    Some(rounds)
}

/// Searches repairs after which `winner` can win. It goes on from the state with the most votes.
fn repairs_that_elect(winner: usize, start: &[Log], term: u64) -> Option<Vec<Round>> {
    let (mut open, mut seen) = (BTreeMap::new(), BTreeSet::new());
    let (mut logs, mut rounds) = (start.to_vec(), Vec::<Round>::new());
    while !can_win(&start[winner], &logs) {
        for (leader, peer, index) in repairs(&logs, &start[winner]) {
            let mut next = logs.clone();
            next[peer] = logs[leader][..index].to_vec();
            let mut unordered = next.clone();
            raft_model::sorting::sort(&mut unordered);
            if seen.len() >= STATES_MAX || !seen.insert(unordered) {
                continue;
            }
            let mut rounds = rounds.clone();
            let (term, received) = (term + rounds.len() as u64, vec![0; logs.len()]);
            let mut round = (rounds.pop_if(|last| last.leader == leader)).unwrap_or(Round {
                term,
                leader,
                appended: 0,
                received,
            });
            round.received[peer] = index;
            rounds.push(round);
            let refusals = next.len() - votes(&start[winner], &next);
            open.insert((refusals, rounds.len(), seen.len()), (next, rounds));
        }
        (logs, rounds) = open.pop_first()?.1;
    }
    Some(rounds)
}

/// Each leader, each peer that refuses `candidate`, and the first index at which the two conflict.
fn repairs(logs: &[Log], candidate: &[u64]) -> Vec<(usize, usize, usize)> {
    let mut repairs = Vec::new();
    for leader in ranking(logs).into_iter().filter(|&peer| can_win(&logs[peer], logs)) {
        for (peer, log) in logs.iter().enumerate().filter(|(_, log)| !gets_vote(candidate, log)) {
            let index = common_length(log, &logs[leader]) + 1;
            if index <= log.len().min(logs[leader].len()) {
                repairs.push((leader, peer, index));
            }
        }
    }
    repairs
}
