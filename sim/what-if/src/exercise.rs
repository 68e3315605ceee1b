//! Random logs with a trap, for practice and for exams.

use raft_model::scenario::WorldRng;
use strum::VariantArray;

use super::answers::Answers;
use super::conflict::Conflict;
use super::history::History;
use super::logs::{Log, Logs};
use super::round::{Round, can_win, ranking};

const PEERS: usize = 5;
const TERMS: u64 = 5;

/// A case in which the obvious answer is wrong.
#[derive(Clone, Copy, Debug, PartialEq, Eq, VariantArray)]
pub(super) enum Trap {
    UnsafeOnMajority,
    LongestLogLoses,
    /// Each log alone looks right.
    Impossible,
}

impl Trap {
    pub(super) const ALL: [Self; Self::VARIANTS.len()] = *Self::VARIANTS.as_array().unwrap();

    pub(super) fn is_in(self, answers: &Answers) -> bool {
        let logs = &answers.input.logs;
        match (self, &answers.history) {
            (Self::UnsafeOnMajority, History::Found(_)) => (answers.peers())
                .flat_map(|peer| (1..=logs[peer].len()).map(move |index| (peer, index)))
                .any(|entry| answers.is_on_majority(entry) && !answers.is_safe(entry)),
            (Self::LongestLogLoses, History::Found(_)) => {
                let longest = logs.iter().map(Vec::len).max();
                answers.winners().iter().all(|&peer| Some(logs[peer].len()) < longest)
            }
            (Self::Impossible, History::Impossible(why)) => {
                !matches!(why, Conflict::FallingTerm(_))
            }
            _ => false,
        }
    }
}

pub(super) fn exercise(seed: u64) -> Logs {
    let rng = &mut WorldRng::new(seed);
    let trap = rng.pick(&Trap::ALL);
    loop {
        let mut logs = random_logs(rng, PEERS, TERMS, 1);
        if logs.iter().any(|log| log.first() != Some(&1)) {
            continue;
        }
        if trap == Trap::Impossible {
            let log = &mut logs[rng.position(PEERS)];
            let at = rng.position(log.len());
            log[at] = 1 + rng.below(TERMS);
        }
        let answers = Answers::of(Logs::unnamed(logs));
        if trap.is_in(&answers) {
            return answers.input;
        }
    }
}

/// The logs after random rounds, whose leaders append `appended_min` to two entries.
pub(super) fn random_logs(
    rng: &mut WorldRng,
    peers: usize,
    terms: u64,
    appended_min: usize,
) -> Vec<Log> {
    let mut logs = vec![Log::new(); peers];
    for term in 1..=terms {
        let winners: Vec<_> =
            ranking(&logs).into_iter().rev().filter(|&it| can_win(&logs[it], &logs)).collect();
        // The winner with the oldest log causes the most conflicts.
        let leader = winners[if rng.chance(500) { 0 } else { rng.position(winners.len()) }];
        let appended = appended_min + rng.position(3 - appended_min);
        let (length, reach) = (logs[leader].len() + appended, rng.pick(&[0, 0, 200, 400, 1_000]));
        let index = |_| if rng.chance(reach) { rng.position(length + 2).min(length) } else { 0 };
        Round { term, leader, appended, received: (0..peers).map(index).collect() }
            .apply(&mut logs);
    }
    logs
}
