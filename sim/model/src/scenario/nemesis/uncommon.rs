//! Rare kinds of load: a state that needs several snapshot chunks, empty values, reads in a session
//! or from one peer, and more sessions than a store remembers. They are rare because they slow down
//! a run, or make it harder to tell which write a read saw.
//!
//! This module has its own random number generator, so that it does not change the other random
//! choices of a seed.

use raft_kv::{CHUNK_BYTES, SESSIONS_MAX};

use super::REQUESTS_MAX;
use crate::scenario::command::Command;
use crate::scenario::rng::{WorldRng, mix};
use crate::scenario::values::SHORT_VALUE_BYTES_MAX;
use crate::scenario::{BATCH_MAX, Op, Settings, TimedCommand};

/// Makes the random numbers of this module differ from all others of the same seed.
const SALT: u64 = 0x554E_434F_4D4D_4F4E;
/// The large state fills this many snapshot chunks, one more than a leader reads at once. Only a
/// chunk that the leader reads later can contain a write that came after the snapshot.
const PIECES: usize = 5;
/// Number of sessions beyond those that a store remembers.
const SESSIONS_MORE: usize = 40;

/// Adds rare requests to a run with this number of peers that has faults until `faults_us`.
pub(super) fn add(
    seed: u64,
    peers: u64,
    faults_us: u64,
    settings: &mut Settings,
    requests: &mut Vec<TimedCommand>,
) {
    let mut rng = WorldRng::new(mix(seed, SALT));
    if rng.chance(200) {
        let ops = requests.iter_mut().filter_map(|timed| match &mut timed.command {
            Command::Request { op, .. } => Some(op),
            _ => None,
        });
        ops.for_each(|op| vary(op, &mut rng));
    }
    if rng.chance(100) {
        add_all(requests, large_state(faults_us));
        settings.log_gc_entries = settings.log_gc_entries.min(50);
    }
    if rng.chance(60) {
        add_all(requests, many_sessions(faults_us));
        // Raise the limits. If peers sent and applied one entry at a time, opening all these
        // sessions would take longer than the run.
        settings.append_bytes_max = settings.append_bytes_max.max(2_000);
        settings.apply_bytes_max = 1 << 20;
    }
    if settings.follower_reads && rng.chance(300) {
        for timed in requests {
            if let Command::Request { op: Op::Get { .. } | Op::Scan { .. }, to, .. } =
                &mut timed.command
                && rng.chance(300)
            {
                *to = Some(1 + rng.below(peers));
            }
        }
    }
}

fn add_all(requests: &mut Vec<TimedCommand>, more: Vec<TimedCommand>) {
    if requests.len() + more.len() <= REQUESTS_MAX {
        requests.extend(more);
    }
}

/// Makes some values empty. Also wraps some reads in a batch, so that they use a session.
fn vary(op: &mut Op, rng: &mut WorldRng) {
    match op {
        Op::Put { value, .. } if rng.chance(150) => value.clear(),
        Op::Cas { expected, new, .. } => {
            for value in [expected, new].into_iter().flatten() {
                if rng.chance(300) {
                    value.clear();
                }
            }
        }
        Op::Get { .. } if rng.chance(150) => *op = Op::Batch { ops: vec![op.clone()] },
        Op::Batch { ops } => {
            // Skip reads: `vary` could wrap them in a batch, and batches cannot be nested.
            ops.iter_mut().filter(|op| op.is_write()).for_each(|op| vary(op, rng));
        }
        _ => {}
    }
}

/// Writes long values early in the run, to keys that no other request writes. These values make the
/// snapshot large.
fn large_state(faults_us: u64) -> Vec<TimedCommand> {
    let values = PIECES * CHUNK_BYTES / SHORT_VALUE_BYTES_MAX;
    let batches = values.div_ceil(BATCH_MAX);
    let zeros = "0".repeat(SHORT_VALUE_BYTES_MAX - 3);
    let put = |number: usize| Op::Put {
        key: format!("a{number:03}"),
        value: format!("{zeros}{number:03}"),
    };
    let batch = |number: usize| {
        let ops = (0..BATCH_MAX).map(|place| put(number * BATCH_MAX + place)).collect();
        // Within the first quarter of the run.
        let at_us = faults_us / 4 * (number as u64 + 1) / (batches as u64 + 1);
        let client = number as u64 % 4;
        TimedCommand {
            at_us,
            command: Command::Request { client, op: Op::Batch { ops }, to: None },
        }
    };
    (0..batches).map(batch).collect()
}

/// In the middle of the run, opens more sessions than a store remembers. The store then drops the
/// earlier sessions.
fn many_sessions(faults_us: u64) -> Vec<TimedCommand> {
    let open = |number: u64| TimedCommand {
        at_us: faults_us / 2 + 1_000 * number,
        command: Command::Request { client: 0, op: Op::OpenSession, to: None },
    };
    (0..(SESSIONS_MAX + SESSIONS_MORE) as u64).map(open).collect()
}

#[cfg(test)]
mod tests {
    use super::super::{Nemesis, NemesisSettings};
    use super::*;
    use crate::scenario::Scenario;

    /// Counts the seeds below 500 whose scenario has a matching request.
    fn seeds_with(wanted: fn(&Op) -> bool) -> usize {
        let has = |scenario: &Scenario| {
            scenario.commands.iter().any(|timed| match &timed.command {
                Command::Request { op, .. } => wanted(op),
                _ => false,
            })
        };
        let settings = NemesisSettings::default();
        (0..500).filter(|&seed| has(&Nemesis::scenario(seed, &settings))).count()
    }

    #[test]
    #[ignore = "slow: cargo xtask test slow"]
    fn few_runs_have_each_of_it() {
        let empty = seeds_with(|op| matches!(op, Op::Put { value, .. } if value.is_empty()));
        let large = seeds_with(|op| matches!(op, Op::Batch { ops } if ops.len() == BATCH_MAX));
        let sessions = seeds_with(|op| *op == Op::OpenSession);
        for (what, seeds, about) in
            [("empty", empty, 100), ("large", large, 50), ("sessions", sessions, 30)]
        {
            assert!((about / 2..=about * 3 / 2).contains(&seeds), "{what}: {seeds}");
        }
    }

    #[test]
    fn a_requested_load_is_not_changed() {
        let settings =
            NemesisSettings { requests_per_second: Some(5), ..NemesisSettings::default() };
        for seed in 0..100 {
            let commands = Nemesis::scenario(seed, &settings).commands;
            let opens = |timed: &TimedCommand| timed.command == Command::request(Op::OpenSession);
            assert!(!commands.iter().any(opens), "seed {seed}");
        }
    }
}
