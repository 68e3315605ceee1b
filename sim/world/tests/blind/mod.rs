//! Mistakes outside the zoo. They show how well the search finds what it was not made for.
//!
//! A model wrote each set without reading or running the search. The comment on a mistake describes
//! a run in which it does harm. These runs were derived from the code, and were not executed. After a
//! change of the search for one of these mistakes, only a new set gives a fair measure.

mod first;
mod second;
mod third;

use raft_model::scenario::nemesis::NemesisSettings;
use raft_world::ClusterVariant;
use raft_world::judge::RunConfig;
use raft_world::search::{AimedSearch, SeedRunner};

/// The name of a mistake, and the cluster that makes it.
type Mistake = (&'static str, fn() -> ClusterVariant);

/// The first seeds of `raft-sim zoo --starts 5`.
const STARTS: [u64; 5] = [0, 1_000_000_000, 2_000_000_000, 3_000_000_000, 4_000_000_000];
/// The median of the seeds until a mistake is caught must be lower than this.
const SEEDS_LIMIT: u64 = 300;
/// The exception. No move aims at this mistake, and about one seed in 1,000 catches it.
const RARE: (&str, u64) = ("a voter protects its leader for as long as it knows one", 1_500);

/// The number of seeds that a sweep from `start` needs to break a rule; at most `limit`.
fn seeds_until_caught(variant: ClusterVariant, start: u64, limit: u64) -> u64 {
    let config = RunConfig { variant, ..RunConfig::honest(NemesisSettings::default()) };
    let (runner, mut search) = (SeedRunner { config, twice: false }, AimedSearch::default());
    let is_caught =
        |seeds: &u64| search.run(&runner, start + seeds - 1).unwrap().violation.is_some();
    (1..limit).find(is_caught).unwrap_or(limit)
}

/// Prints the seeds for each mistake, and returns the names of those that need too many.
fn missed(mistakes: &[Mistake]) -> Vec<&'static str> {
    let is_missed = |(name, variant): &&Mistake| {
        let limit = if *name == RARE.0 { RARE.1 } else { SEEDS_LIMIT };
        let mut seeds = STARTS.map(|start| seeds_until_caught(variant(), start, limit));
        seeds.sort_unstable();
        println!("{seeds:>3?}  {name}");
        seeds[STARTS.len() / 2] >= limit
    };
    mistakes.iter().filter(is_missed).map(|(name, _)| *name).collect()
}

#[test]
#[ignore = "takes minutes: cargo xtask test long-native"]
fn the_first_set_is_caught_soon() {
    assert_eq!(missed(&first::MISTAKES), [""; 0]);
}

#[test]
#[ignore = "takes minutes: cargo xtask test long-native"]
fn the_second_set_is_caught_soon() {
    assert_eq!(missed(&second::MISTAKES), [""; 0]);
}

#[test]
#[ignore = "takes minutes: cargo xtask test long-native"]
fn the_third_set_is_caught_soon() {
    assert_eq!(missed(&third::MISTAKES), [""; 0]);
}

/// A complete heal hides this mistake, because the peer with the best log wins.
#[test]
#[ignore = "slow: cargo xtask test slow"]
fn a_vote_rule_that_fails_only_without_the_best_log_is_caught() {
    let (_, refuses_shorter_logs) = first::MISTAKES[0];
    let is_caught_soon = |start| seeds_until_caught(refuses_shorter_logs(), start, 20) < 20;
    assert!(STARTS.into_iter().any(is_caught_soon));
}
