//! Logs that have occurred, in the model and in the simulator.

use std::ops::Range;

use raft_model::scenario::{Command, Op, Scenario, Settings, WorldRng};
use raft_world::World;

use super::{answers, seeds};
use crate::answers::Answers;
use crate::exercise::{Trap, exercise, random_logs};
use crate::history::History;
use crate::logs::{Logs, common_length};
use crate::round::{after, ranking};
use crate::run::{log_of, play};
use crate::worksheet::{FIGURE_7, FIGURE_8};

#[test]
fn the_figures_of_the_paper_have_their_known_answers() {
    for (text, winners, safe) in [(FIGURE_7, [0, 1, 3, 4], 9), (FIGURE_8, [0, 1, 2, 4], 1)] {
        let answers = answers(text);
        assert_eq!(answers.can_occur(), Some(true));
        assert_eq!((answers.winners(), answers.safe().unwrap().len()), (winners.to_vec(), safe));
    }
}

#[test]
fn a_peer_that_is_down_has_no_vote_but_may_return() {
    let answers = answers("1 2 4/1 2/1 2/1/1 3 down");
    assert_eq!((answers.winners(), answers.safe()), (vec![0, 1, 2], Some(&[1][..])));
}

#[test]
fn an_excerpt_of_a_cluster_needs_at_most_that_many_peers() {
    let mut needing_more = 0;
    for seed in seeds(10) {
        let rng = &mut WorldRng::new(seed);
        let (peers, terms) = (3 + rng.position(7), rng.below(10));
        let mut logs = random_logs(rng, peers, terms, 1);
        logs.truncate(2 + rng.position(peers - 2));
        let answers = Answers::of(Logs::unnamed(logs.clone()));
        let needed = answers.peers_needed();
        assert_eq!(needed.is_some(), answers.can_occur() == Some(false), "{logs:?}");
        assert!(needed <= Some(peers), "{needed:?} of {peers}: {logs:?}");
        needing_more += usize::from(needed.is_some());
    }
    assert!(needing_more > 0);
}

#[test]
fn more_peers_help_only_against_a_lack_of_votes() {
    let needed = ["1 1 2 4 4/1 1 2 3 3 3", "1 2/1 3/1 4", "1 1 3/1 2 3", "2 1/2"];
    assert_eq!(needed.map(|text| answers(text).peers_needed()), [Some(3), Some(5), None, None]);
}

/// Logs that pass the checks of pairs, with more branches than random rounds give.
fn paths_of_random_tree(rng: &mut WorldRng, peers: usize, terms: u64) -> Vec<Vec<u64>> {
    let mut paths = vec![Vec::new()];
    for term in 1..=terms {
        let mut path = paths[rng.position(paths.len())].clone();
        for _ in 0..rng.pick(&[0, 1, 1, 1, 2]) {
            path.push(term);
            paths.push(path.clone());
        }
    }
    let chosen: Vec<_> = (0..peers).map(|_| &paths[rng.position(paths.len())]).collect();
    (0..peers).map(|_| chosen[rng.position(peers)].clone()).collect()
}

fn check_random_logs(seeds: Range<u64>) {
    let (mut undecided, mut long_losses) = (0, 0);
    for seed in seeds.clone() {
        let rng = &mut WorldRng::new(seed);
        let (peers, terms, has_occurred) = (1 + rng.position(9), rng.below(16), seed % 2 == 0);
        let logs = match has_occurred {
            true => random_logs(rng, peers, terms, 0),
            false => paths_of_random_tree(rng, peers, terms),
        };
        let answers = Answers::of(Logs::unnamed(logs.clone()));
        match &answers.history {
            History::Found(rounds) => {
                assert!(rounds.is_sorted_by(|a, b| a.term < b.term), "{logs:?}");
                assert_eq!(after(vec![Vec::new(); peers], rounds).as_ref(), Some(&logs));
            }
            History::Undecided => undecided += 1,
            History::Impossible(why) if has_occurred => panic!("{logs:?}: {why:?}"),
            History::Impossible(_) => continue,
        }
        // Whatever loses an entry also loses those after it.
        let safe = answers.safe().unwrap();
        let first_unsafe = (0..peers).map(|peer| (peer, common_length(safe, &logs[peer]) + 1));
        let last_safe = (ranking(&logs)[0], safe.len());
        for entry in first_unsafe.filter(|&(peer, at)| at <= logs[peer].len()).chain([last_safe]) {
            let loss = answers.loss(entry);
            assert_eq!(loss.is_none(), answers.is_safe(entry), "{entry:?} of {logs:?}");
            let Some(rounds) = loss else { continue };
            let end = after(logs.clone(), &rounds).unwrap();
            assert!(!end.iter().any(|log| log.starts_with(answers.prefix(entry))), "{logs:?}");
            long_losses += usize::from(rounds.len() > 1);
        }
    }
    println!("{undecided} of {seeds:?} undecided; {long_losses} losses take several elections");
    assert!(undecided * 1_000 <= seeds.end && long_losses > 0);
}

#[test]
#[ignore = "slow: cargo xtask test slow"]
fn random_logs_get_a_history_and_each_unsafe_entry_a_loss() {
    check_random_logs(seeds(1));
}

#[test]
fn a_few_random_logs_get_a_history_and_each_unsafe_entry_a_loss() {
    check_random_logs(0..100);
}

fn check_logs_of_the_simulator(seeds: Range<u64>) {
    let (mut diverged, mut undecided, mut all) = (0, 0, 0);
    for seed in seeds {
        let rng = &mut WorldRng::new(seed);
        let peers = 3 + rng.position(5);
        let settings = Settings {
            first_index: 1,
            append_bytes_max: 1,
            loss_permille: 100,
            ..Settings::default()
        };
        let scenario = Scenario { peers: peers as u64, settings, ..Scenario::new(seed) };
        let mut world = World::new(&scenario).unwrap();
        for _ in 0..100 {
            let peer = 1 + rng.below(scenario.peers);
            let commands = match rng.below(5) {
                0 => vec![Command::Partition { groups: vec![(1..=peer).collect()] }],
                1 => vec![Command::isolate(world.leader().unwrap_or(peer))],
                2 => vec![Command::Crash { peer }, Command::Restart { peer }],
                3 => vec![Command::Campaign { peer }],
                _ => vec![Command::request(Op::Put { key: "x".into(), value: "1".into() })],
            };
            play(&mut world, &commands, rng.below(200_000)).unwrap();
            // An entry that is only in memory may still be lost.
            while world.nodes().any(|(_, node)| node.is_writing()) {
                world.step();
            }
            let logs: Vec<_> = (0..peers).map(|peer| log_of(&world, peer).unwrap()).collect();
            let answers = Answers::of(Logs::unnamed(logs.clone()));
            assert_ne!(answers.can_occur(), Some(false), "seed {seed}: {logs:?}");
            for (peer, (_, node)) in world.nodes().enumerate() {
                let committed = node.peer().unwrap().raft().log().committed().try_into().unwrap();
                assert!(answers.is_safe((peer, committed)), "seed {seed}: {logs:?}");
            }
            all += 1;
            undecided += usize::from(answers.can_occur().is_none());
            diverged += usize::from(!logs.iter().any(|a| logs.iter().all(|b| a.starts_with(b))));
        }
    }
    println!("{all} states, {diverged} with conflicting logs, {undecided} undecided");
    assert!(diverged * 20 > all);
}

#[test]
#[ignore = "slow: cargo xtask test slow"]
fn logs_of_the_simulator_are_never_impossible_and_committed_entries_are_safe() {
    check_logs_of_the_simulator(seeds(50));
}

#[test]
fn logs_of_a_few_simulated_runs_are_never_impossible() {
    check_logs_of_the_simulator(0..4);
}

#[test]
fn each_exercise_has_a_trap_and_all_traps_come_up() {
    let drawn: Vec<_> = seeds(50).map(|seed| Answers::of(exercise(seed))).collect();
    assert!(drawn.iter().all(|answers| Trap::ALL.iter().any(|trap| trap.is_in(answers))));
    assert!(Trap::ALL.iter().all(|trap| drawn.iter().any(|answers| trap.is_in(answers))));
}
