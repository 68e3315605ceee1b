//! Plays each lesson from its file, and compares its end with its claim.

use std::ops::Range;

use raft_model::scenario::{Command, WorldRng};
use raft_world::World;
use raft_world::sharing::SharedRun;

use super::{answers, seeds};
use crate::answers::Answers;
use crate::claims::Claim;
use crate::exercise::random_logs;
use crate::logs::Logs;
use crate::run::{log_of, play};
use crate::worksheet::{FIGURE_7, FIGURE_8};

pub(super) fn play_through(run: &SharedRun) -> World {
    let run = SharedRun::from_json(&run.to_json()).unwrap();
    let mut world = World::new(&run.scenario).unwrap();
    world.reach(run.moment.unwrap());
    for step in run.scene.unwrap_or_default().steps {
        if let Some(scenario) = step.scenario {
            world = World::new(&scenario).unwrap();
        }
        play(&mut world, &step.commands, step.play_us.unwrap()).unwrap();
        if let Some(reveal) = step.reveal {
            play(&mut world, &reveal.commands, reveal.play_us).unwrap();
        }
    }
    world
}

fn check_all_runs(answers: &Answers) {
    let input = &answers.input;
    let end = |claim| {
        play_through(&answers.run(claim).unwrap_or_else(|| panic!("{claim:?} of\n{input}")))
    };
    for world in [end(Claim::Occurs), play_through(&answers.cluster().unwrap())] {
        assert_eq!((world.leader(), world.requests().count()), (None, 0), "{input}");
        for peer in answers.peers() {
            let expected = (!answers.is_down(peer)).then(|| input.logs[peer].clone());
            assert_eq!(log_of(&world, peer), expected, "{input}");
        }
    }
    for peer in answers.peers() {
        if answers.winners().contains(&peer) {
            assert_eq!(end(Claim::Wins(peer)).leader(), Some(peer as u64 + 1), "{input}");
        } else {
            assert!(answers.run(Claim::Wins(peer)).is_none(), "{peer} of\n{input}");
        }
        let mut entries = (1..=input.logs[peer].len()).map(|index| (peer, index));
        if let Some(entry) = entries.find(|&entry| !answers.is_safe(entry)) {
            let world = end(Claim::IsLost(entry));
            let has_it = |peer| log_of(&world, peer).unwrap().starts_with(answers.prefix(entry));
            assert!(!answers.peers().any(has_it), "{entry:?} of\n{input}");
        }
    }
}

#[test]
#[ignore = "slow: cargo xtask test slow"]
fn the_runs_of_the_figures_and_of_extreme_logs_end_as_they_claim() {
    let long: Vec<_> = (12..=20).map(|length| "1 ".repeat(length)).collect();
    let many_terms = (1..=20).map(|term| format!("{} ", term * 49)).collect::<String>() + "/-/1,";
    for text in [
        FIGURE_7,
        FIGURE_8,
        "1 2/1 2/1 3",
        "-/-/-",
        "1 1 3/1 4/2/1 1 3/1 4",
        "1 999/1/1 down",
        "1 3 70/1",
        &long.join("/"),
        &many_terms,
    ] {
        check_all_runs(&answers(text));
    }
}

#[test]
fn an_explored_cluster_writes_nothing_by_itself() {
    let answers = answers("1 1 1 2 2/1 1 1/1 1 3 3/1 1/1 1");
    for leader in answers.winners() {
        let mut world = play_through(&answers.cluster().unwrap());
        while world.leader().is_none() {
            play(&mut world, &[Command::Campaign { peer: leader as u64 + 1 }], 5_000_000).unwrap();
        }
        let (before, after) = (&answers.input.logs[leader], log_of(&world, leader).unwrap());
        assert_eq!(after[..after.len() - 1], *before, "only a no-op is new");
    }
}

fn check_runs_of_random_logs(seeds: Range<u64>) {
    for seed in seeds {
        let rng = &mut WorldRng::new(seed);
        let (peers, terms) = (1 + rng.position(9), rng.below(11));
        let mut input = Logs::unnamed(random_logs(rng, peers, terms, 0));
        input.peers.iter_mut().for_each(|peer| peer.is_down = rng.chance(150));
        let answers = Answers::of(input);
        if answers.has_runs() {
            check_all_runs(&answers);
        }
    }
}

#[test]
#[ignore = "slow: cargo xtask test slow"]
fn the_runs_of_random_logs_end_as_they_claim() {
    check_runs_of_random_logs(seeds(50));
}

#[test]
fn the_runs_of_a_few_random_logs_end_as_they_claim() {
    check_runs_of_random_logs(0..2);
}
