//! Runs with random faults from a seed. The safety rules must always hold, and the healed cluster
//! must agree at the end.
//!
//! A failure prints its seed and its scenario. `SEEDS=10000 cargo test --release -p raft-world
//! --test suite seeds:: -- --ignored` runs more seeds.

use raft_model::linearizability::Verdict;
use raft_model::scenario::nemesis::{Nemesis, NemesisSettings};
use raft_world::judge::{liveness, watch};
use raft_world::{ClusterVariant, Happening, HappeningKind, World};

/// Returns the number of seeds to run: the variable `SEEDS`, or 20.
fn seeds() -> u64 {
    std::env::var("SEEDS").ok().and_then(|seeds| seeds.parse().ok()).unwrap_or(20)
}

/// The users' data on a disk.
fn data(disk: &raft_kv::Engines) -> Vec<(Vec<u8>, Vec<u8>)> {
    let records = disk.kv.iter().filter(|(key, _)| raft_kv::key_layout::user_key(key).is_some());
    records.map(|(key, value)| (key.to_vec(), value.to_vec())).collect()
}

fn nemesis(seed: u64) -> Nemesis {
    Nemesis::new(seed, &NemesisSettings::default())
}

/// Runs all faults, and then lets the cluster recover for the time that the nemesis sets.
fn run(nemesis: &Nemesis) -> World {
    let mut world = World::new(&nemesis.scenario).unwrap();
    world.keep_history();
    world.run_until(nemesis.well_us);
    world
}

fn check(world: &mut World, nemesis: &Nemesis) {
    let explain = |world: &World| {
        let (seed, classes) = (nemesis.scenario.seed, &nemesis.classes);
        let scenario = serde_json::to_string(world.scenario()).unwrap();
        format!("seed {seed}, {classes:?}: {scenario}")
    };
    let lives = |world: &mut World| {
        liveness::converges(world)?;
        world.run_until(nemesis.quiet_us);
        liveness::stays_quiet(world, 20)
    };
    lives(world).unwrap_or_else(|violation| panic!("{violation} {}", explain(world)));
    // After this time all writes are durable, also those that need no sync.
    world.run_until(world.now_us() + world.scenario().settings.write_back_us + 1_000_000);
    let members = liveness::members(world);
    let disk = |id: &u64| data(world.node(*id).unwrap().disk());
    let states: Vec<_> = members.iter().map(disk).collect();
    assert!(states.windows(2).all(|pair| pair[0] == pair[1]), "{}", explain(world));
    let verdict = world.judge_history();
    assert!(matches!(verdict, Verdict::Linearizable { .. }), "{verdict:?} {}", explain(world));
    // The others must also make progress after a minority has crashed for good. Each seed selects
    // another minority.
    let voters = liveness::voters(world);
    let minority = voters.len().saturating_sub(1) / 2;
    let first = usize::try_from(nemesis.scenario.seed).unwrap() % voters.len();
    let dead: Vec<_> = voters.iter().cycle().skip(first).take(minority).copied().collect();
    let suffices = liveness::majority_suffices(world, &dead);
    suffices.unwrap_or_else(|violation| panic!("{violation} {}", explain(world)));
}

fn check_seeds(seeds: u64) {
    for seed in 0..seeds {
        let nemesis = nemesis(seed);
        check(&mut run(&nemesis), &nemesis);
    }
}

#[test]
#[ignore = "slow: cargo xtask test slow"]
fn every_seed_is_safe_under_faults_and_agrees_after_healing() {
    check_seeds(seeds());
}

#[test]
fn two_seeds_are_safe_under_faults_and_agree_after_healing() {
    check_seeds(2);
}

#[test]
#[ignore = "slow: cargo xtask test slow"]
fn every_seed_gives_the_same_digest_twice() {
    let digest = |seed| run(&nemesis(seed)).digest();
    for seed in 0..20 {
        assert_eq!(digest(seed), digest(seed), "seed {seed}");
    }
    assert_ne!(digest(1), digest(2));
}

#[test]
fn one_seed_gives_the_same_digest_twice() {
    assert_eq!(run(&nemesis(0)).digest(), run(&nemesis(0)).digest());
}

fn check_reasons_for_stops(seeds: u64) {
    for seed in 0..seeds {
        let mut scenario = nemesis(seed).scenario;
        // Compact the log early, so that peers often need snapshots.
        (scenario.settings.log_gc_ticks, scenario.settings.log_gc_entries) = (1, 2);
        let mut listener = |happening: &Happening| {
            if let HappeningKind::Failed { reason, .. } = &happening.what {
                assert!(reason.contains("its disk"), "seed {seed}: {reason}");
            }
        };
        let verdict = watch(&scenario, ClusterVariant::default(), false, &mut listener).unwrap();
        assert_eq!(verdict.violation, None, "seed {seed}");
    }
}

/// A store stops if it finds an error in its own records. The next start repairs that, so no other
/// rule notices it.
#[test]
#[ignore = "slow: cargo xtask test slow"]
fn no_peer_stops_but_for_its_disk() {
    check_reasons_for_stops(seeds());
}

#[test]
fn no_peer_of_one_seed_stops_but_for_its_disk() {
    check_reasons_for_stops(1);
}
