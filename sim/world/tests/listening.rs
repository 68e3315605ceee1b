//! Happenings inside the peers explain their decisions. Recording them does not change the run.

use raft_core::rules::VoteVerdict;
use raft_core::{CommitBasis, Event, Rejected};
use raft_model::scenario::{Command, Op, Scenario};
use raft_world::{HappeningKind, World};

/// A run with elections, requests, a partition and a crash.
fn eventful(seed: u64, listens: bool) -> World {
    let mut world = World::new(&Scenario::new(seed)).unwrap();
    if listens {
        world.listen();
    }
    let put = |n: u64| Op::Put { key: format!("k{n}"), value: "v".into() };
    for round in 0..6 {
        world.run_until((round + 1) * 1_000_000);
        world.apply(Command::Request { client: 0, op: put(round), to: None }).unwrap();
        match round {
            1 => world.apply(Command::Partition { groups: vec![vec![1, 2]] }).unwrap(),
            3 => world.apply(Command::Heal).unwrap(),
            4 => world.apply(Command::Crash { peer: 1 }).unwrap(),
            _ => {}
        }
    }
    world.run_until(8_000_000);
    world
}

#[test]
fn listening_does_not_change_the_run() {
    for seed in 0..20 {
        let (silent, told) = (eventful(seed, false), eventful(seed, true));
        assert_eq!(silent.digest(), told.digest(), "seed {seed}");
        let inside = |world: &World| {
            world.happenings().filter(|h| matches!(h.what, HappeningKind::Inside { .. })).count()
        };
        assert_eq!(inside(&silent), 0, "seed {seed}");
        assert!(inside(&told) > 0, "seed {seed}");
    }
}

/// All other happenings are the same, in the same order.
#[test]
fn listening_adds_events_and_removes_none() {
    let rest = |world: &World| -> Vec<String> {
        let rest = world.happenings().filter(|h| !matches!(h.what, HappeningKind::Inside { .. }));
        let mut rest: Vec<_> = rest.map(|h| format!("{} {}", h.at_us, h.what)).collect();
        // The world keeps a limited number of happenings. With those inside the peers, fewer of the
        // others are left.
        rest.drain(..rest.len().saturating_sub(200));
        rest
    };
    for seed in 0..5 {
        assert_eq!(rest(&eventful(seed, false)), rest(&eventful(seed, true)), "seed {seed}");
    }
}

#[test]
#[ignore = "slow: cargo xtask test slow"]
fn a_refused_vote_is_reported_with_its_rule_and_facts() {
    // A peer that missed a write campaigns. Peers that have the write must refuse their vote.
    let refusals = (0..200).flat_map(|seed| {
        let world = eventful(seed, true);
        let refusal = |what: &HappeningKind| match what {
            HappeningKind::Inside { peer, event } => match &**event {
                Event::Rejected(Rejected::Vote { candidate, verdict, .. }) => {
                    let behind = matches!(verdict, VoteVerdict::LogBehind { theirs, own } if {
                        (theirs.term, theirs.index) < (own.term, own.index)
                    });
                    let text = what.to_string();
                    let names = format!("n{peer} refuses n{candidate} ");
                    Some((behind, text.starts_with(&names), text))
                }
                _ => None,
            },
            _ => None,
        };
        world.happenings().filter_map(|h| refusal(&h.what)).collect::<Vec<_>>()
    });
    let refusals: Vec<_> = refusals.collect();
    assert!(refusals.iter().all(|(_, named, _)| *named), "{refusals:?}");
    let behind = refusals.iter().find(|(behind, ..)| *behind);
    assert!(behind.is_some_and(|(_, _, text)| text.contains("that log ends at ")), "{behind:?}");
}

/// Each happening names an earlier one as its cause. The cause of a message is the happening that
/// made its sender send it.
#[test]
fn happenings_name_their_causes() {
    for seed in 0..5 {
        let world = eventful(seed, true);
        let all: Vec<_> = world.happenings().collect();
        assert!(all.iter().all(|h| h.follows.is_none_or(|cause| cause < h.number)), "seed {seed}");
        let find = |number: u64| all.iter().find(|h| h.number == number);
        // An acknowledgement leads to a count, the count to a new commit index, and that to
        // messages.
        let counted = all.iter().find(|h| {
            matches!(h.what, HappeningKind::Committed { by: Some(CommitBasis::Counted), .. })
        });
        let counted = counted.unwrap();
        let count = find(counted.follows.unwrap()).unwrap();
        let HappeningKind::Inside { event, .. } = &count.what else { panic!("{:?}", count.what) };
        assert!(matches!(**event, Event::CommitCounted { .. }), "{event:?}");
        let answer = find(count.follows.unwrap()).unwrap();
        assert!(matches!(answer.what, HappeningKind::Delivered(_)), "{:?}", answer.what);
        let told = all.iter().find(|h| {
            matches!(h.what, HappeningKind::Delivered(_)) && h.follows == Some(answer.number)
        });
        assert!(told.is_some(), "seed {seed}: what the commit led to arrives");
    }
}

/// A client sends a request again only after it was refused or not answered. The causes lead back
/// to the first attempt.
#[test]
fn a_repeated_request_has_a_cause() {
    let mut declined = 0;
    for seed in 0..20 {
        let world = eventful(seed, true);
        let all: Vec<_> = world.happenings().collect();
        let find = |number: u64| all.iter().find(|h| h.number == number);
        for retried in all.iter().filter(|h| matches!(h.what, HappeningKind::Retried { .. })) {
            let Some(cause) = retried.follows.and_then(find) else { continue };
            assert!(
                !matches!(cause.what, HappeningKind::Inside { .. } | HappeningKind::Role { .. }),
                "seed {seed}: {}",
                cause.what
            );
        }
        declined += all.iter().filter(|h| matches!(h.what, HappeningKind::Declined { .. })).count();
    }
    assert!(declined > 0);
}
