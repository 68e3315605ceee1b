//! Timelines: going back and forth in time, and branches.

/// The same allocator as in the command line, because the measured times depend on it.
#[global_allocator]
static ALLOCATOR: mimalloc::MiMalloc = mimalloc::MiMalloc;

use raft_model::scenario::{Command, Moment, Scenario};
use raft_world::timeline::{BRANCHES_MAX, Fate, MarkKind, Timeline, TimelineError};
use raft_world::{EventKind, World};

use crate::cluster::*;

fn timeline(seed: u64) -> Timeline {
    Timeline::new(World::new(&Scenario::new(seed)).unwrap())
}

/// Returns a random command.
fn anything(dice: &mut Dice, peers: u64, round: u64) -> Command {
    let peer = dice.roll(peers) + 1;
    match dice.roll(9) {
        0 => Command::Crash { peer },
        1 => Command::Restart { peer },
        2 => Command::Partition { groups: vec![vec![peer, peer % peers + 1]] },
        3 => Command::Heal,
        4 => Command::Pause { peer },
        5 => Command::HealAll,
        6 => Command::request(get_op("k")),
        _ => Command::request(put_op("k", &round.to_string())),
    }
}

/// Runs a cluster with random commands at random moments. Returns some moments with their digests.
fn run_random_commands(
    timeline: &mut Timeline,
    dice: &mut Dice,
    rounds: u64,
) -> Vec<(Moment, u64)> {
    let peers = timeline.world().scenario().peers;
    let mut seen = Vec::new();
    for round in 0..rounds {
        match dice.roll(3) {
            0 => {
                timeline.apply(anything(dice, peers, round)).unwrap();
            }
            1 => (0..dice.roll(200)).for_each(|_| {
                timeline.step();
            }),
            _ => {
                let at_us = timeline.world().now_us() + dice.roll(700_000);
                assert!(timeline.run_until(at_us, || true));
            }
        }
        assert!(timeline.is_at_head());
        seen.push((timeline.moment(), timeline.world().digest()));
    }
    seen
}

/// Everything that the tape of a timeline contains, as texts.
fn told(timeline: &Timeline) -> Vec<String> {
    let tape = timeline.tape();
    let all = (0, u64::MAX - 1);
    let mut told: Vec<_> = tape.events_between(all.0, all.1).map(|e| format!("{e:?}")).collect();
    told.extend((1..=tape.last_event()).map(|number| format!("{:?}", tape.cause_of(number))));
    told.extend(tape.flights_between(all.0, all.1).map(|flight| format!("{flight:?}")));
    told.extend(tape.marks_between(all.0, all.1).map(|mark| format!("{mark:?}")));
    told.extend(tape.commits_between(all.0, all.1).map(|mark| format!("{mark:?}")));
    told.extend(tape.requests_between(all.0, all.1).map(|mark| format!("{mark:?}")));
    told.extend(tape.commands_between(all.0, all.1).map(|mark| format!("{mark:?}")));
    told.extend(tape.leaderships_between(all.0, all.1).map(|leadership| format!("{leadership:?}")));
    told.extend(tape.terms_between(all.0, all.1).map(|row| format!("{row:?}")));
    told
}

/// Repeats the run without ever going back, on a new timeline.
fn straight(timeline: &Timeline) -> Timeline {
    let mut again = Timeline::new(World::new(&timeline.scenario()).unwrap());
    while again.moment().events < timeline.head().events {
        assert!(again.step());
    }
    again.run_until(timeline.head().at_us, || true);
    again
}

fn check_replays(seeds: u64) {
    for seed in 0..seeds {
        let mut dice = Dice::new(seed);
        let world = World::new(&scenario(seed, &mut dice)).unwrap();
        let mut timeline = Timeline::new(world);
        let seen = run_random_commands(&mut timeline, &mut dice, 60);
        let (head, commands) = (timeline.head(), timeline.scenario().commands);
        for _ in 0..40 {
            let (moment, digest) = seen[usize::try_from(dice.roll(60)).unwrap()];
            timeline.go_to(moment);
            assert_eq!(timeline.moment(), moment, "seed {seed}");
            assert_eq!(timeline.world().digest(), digest, "seed {seed}, {moment:?}");
            let by_then = timeline.world().scenario().commands.len();
            assert!(by_then <= commands.len());
        }
        assert_eq!((timeline.head(), timeline.branches().len()), (head, 1));
        timeline.go_to(head);
        assert_eq!(timeline.world().digest(), seen[59].1);
        assert_eq!(timeline.world().scenario().commands, commands);
    }
}

#[test]
#[ignore = "slow: cargo xtask test slow"]
fn a_replay_is_the_run_itself_at_any_moment() {
    check_replays(12);
}

#[test]
fn a_replay_of_one_seed_is_the_run_itself_at_any_moment() {
    check_replays(1);
}

#[test]
fn the_recorded_commands_give_the_same_run() {
    for seed in 0..5 {
        let mut dice = Dice::new(seed);
        let mut timeline = timeline(seed);
        run_random_commands(&mut timeline, &mut dice, 60);
        assert_eq!(straight(&timeline).world().digest(), timeline.world().digest());
    }
}

#[test]
fn so_many_events_back_and_forward_again_is_where_one_was() {
    let mut timeline = timeline(1);
    let mut dice = Dice::new(1);
    run_random_commands(&mut timeline, &mut dice, 60);
    timeline.step();
    for events in [1, 2, 63, 64, 65, 500] {
        let (moment, digest) = (timeline.moment(), timeline.world().digest());
        (0..events).for_each(|_| assert!(timeline.step_back()));
        assert_eq!(timeline.moment().events, moment.events - events);
        (0..events).for_each(|_| assert!(timeline.step()));
        assert_eq!((timeline.moment(), timeline.world().digest()), (moment, digest));
    }
    timeline.go_to_event(3);
    (0..3).for_each(|_| assert!(timeline.step_back()));
    assert!(!timeline.step_back(), "before the start there is nothing");
    assert_eq!(timeline.moment(), Moment::default());
}

#[test]
fn ticks_and_times_can_be_reached_in_both_directions() {
    let mut timeline = timeline(1);
    timeline.run_until(5 * SECOND, || true);
    let digest = timeline.world().digest();
    timeline.tick_back();
    assert_eq!(timeline.moment().at_us, 5 * SECOND - 50_000);
    timeline.tick();
    assert_eq!((timeline.world().digest(), timeline.is_at_head()), (digest, true));
    timeline.go_to_time(2 * SECOND);
    let mut other = World::new(&Scenario::new(1)).unwrap();
    other.run_until(2 * SECOND);
    assert_eq!(timeline.world().digest(), other.digest());
}

#[test]
fn a_run_stops_when_there_is_no_time_and_goes_on_later() {
    let mut timeline = timeline(1);
    let mut slices = 1;
    while !timeline.run_until(3 * SECOND, || false) {
        slices += 1;
    }
    assert!(slices > 10, "{slices}");
    let mut other = World::new(&Scenario::new(1)).unwrap();
    other.run_until(3 * SECOND);
    assert_eq!(timeline.world().digest(), other.digest());
}

fn check_branches(seeds: u64) {
    for seed in 0..seeds {
        let mut dice = Dice::new(seed);
        let mut timeline = timeline(seed);
        run_random_commands(&mut timeline, &mut dice, 40);
        let mut ends = vec![(1, timeline.head(), timeline.world().digest(), told(&timeline))];
        for round in 0..6 {
            let events = dice.roll(timeline.head().events);
            timeline.go_to_event(events);
            let at = timeline.moment();
            assert!(timeline.apply(anything(&mut dice, 5, round)).unwrap());
            assert_eq!(timeline.branch().forked_at(), Some(at));
            assert!(timeline.is_at_head());
            run_random_commands(&mut timeline, &mut dice, 20);
            let id = timeline.branch().id();
            ends.push((id, timeline.head(), timeline.world().digest(), told(&timeline)));
            let straight = straight(&timeline);
            assert_eq!(straight.world().digest(), timeline.world().digest(), "seed {seed}");
            assert_eq!(told(&straight), told(&timeline), "seed {seed}");
        }
        for _ in 0..2 {
            for (id, head, digest, tape) in &ends {
                timeline.switch(*id).unwrap();
                assert_eq!((timeline.moment(), timeline.world().digest()), (*head, *digest));
                assert_eq!(&told(&timeline), tape);
                timeline.go_to_event(dice.roll(head.events));
                timeline.run_until(head.at_us, || true);
                assert_eq!(timeline.world().digest(), *digest);
            }
        }
    }
}

#[test]
#[ignore = "slow: cargo xtask test slow"]
fn a_command_in_the_past_starts_a_branch() {
    check_branches(6);
}

#[test]
fn a_command_in_the_past_of_one_seed_starts_a_branch() {
    check_branches(1);
}

#[test]
fn undo_goes_to_just_before_a_command_and_leaves_it_out_of_the_branch_that_follows() {
    let mut timeline = timeline(1);
    timeline.run_until(3 * SECOND, || true);
    assert!(!timeline.undo());
    let before = timeline.world().digest();
    for peer in [1, 2] {
        timeline.apply(Command::Crash { peer }).unwrap();
    }
    timeline.run_until(4 * SECOND, || true);
    let up = |timeline: &Timeline| {
        timeline.world().nodes().filter(|(_, node)| node.is_up()).map(|(id, _)| id).collect()
    };
    let up_now = |timeline: &Timeline| -> Vec<u64> { up(timeline) };
    assert!(timeline.undo());
    assert_eq!(up_now(&timeline), [2, 3, 4, 5]);
    assert!(timeline.undo());
    assert_eq!(timeline.world().digest(), before);
    assert!(!timeline.undo(), "nothing was done before");
    timeline.go_to(timeline.head());
    timeline.undo();
    timeline.apply(Command::Crash { peer: 5 }).unwrap();
    assert_eq!(up_now(&timeline), [2, 3, 4], "the second one is not done, the third is");
    timeline.run_until(4 * SECOND, || true);
    assert_eq!(up_now(&timeline), [2, 3, 4]);
    assert_eq!(straight(&timeline).world().digest(), timeline.world().digest());
    assert_eq!(timeline.branch().commands().count(), 2);
}

#[test]
fn branches_are_named_removed_and_bounded() {
    let mut timeline = timeline(1);
    timeline.run_until(SECOND, || true);
    let fork = |timeline: &mut Timeline| {
        timeline.go_to_event(10);
        timeline.apply(Command::Heal)
    };
    fork(&mut timeline).unwrap();
    timeline.run_until(SECOND, || true);
    timeline.rename(2, " the other ").unwrap();
    assert_eq!(timeline.branch().name(), Some("the other"));
    assert_eq!(timeline.rename(2, "  "), Err(TimelineError::Name));
    timeline.step_back();
    timeline.apply(Command::Crash { peer: 1 }).unwrap();
    assert_eq!((timeline.branch().id(), timeline.branch().parent()), (3, Some(2)));
    assert_eq!(timeline.remove(2, false), Err(TimelineError::Grown(2)));
    assert_eq!(timeline.remove(1, true), Err(TimelineError::First));
    assert_eq!(timeline.remove(7, true), Err(TimelineError::NoBranch(7)));
    timeline.remove(2, true).unwrap();
    assert_eq!((timeline.branch().id(), timeline.branches().len()), (1, 1));
    assert!(timeline.is_at_head());
    while timeline.branches().len() < BRANCHES_MAX {
        timeline.switch(1).unwrap();
        assert!(fork(&mut timeline).unwrap());
    }
    timeline.switch(1).unwrap();
    let digest = timeline.world().digest();
    assert_eq!(fork(&mut timeline), Err(TimelineError::Branches));
    timeline.go_to(timeline.head());
    assert_eq!(timeline.world().digest(), digest, "nothing was done");
    assert_eq!(timeline.apply(Command::Heal), Ok(false), "the head may still go on");
}

#[test]
fn a_command_that_does_not_fit_starts_no_branch() {
    let mut timeline = timeline(1);
    timeline.run_until(SECOND, || true);
    timeline.step_back();
    assert!(timeline.apply(Command::Crash { peer: 6 }).is_err());
    assert_eq!(timeline.branches().len(), 1);
}

#[test]
fn where_a_rule_is_broken_a_branch_ends_but_its_past_is_open() {
    let bugs = raft_world::DriverBugs { early_receipts: true, ..raft_world::DriverBugs::default() };
    // A single peer is the whole quorum. With this bug it counts an entry before its disk has
    // written it.
    let scenario = Scenario { peers: 1, ..Scenario::new(1) };
    let world = World::with_driver_bugs(&scenario, raft_core::Rules::default(), bugs).unwrap();
    let mut timeline = Timeline::new(world);
    while timeline.world().violation().is_none() && timeline.head().at_us < 60 * SECOND {
        timeline.apply(Command::request(put_op("k", "v"))).unwrap();
        timeline.run_until(timeline.head().at_us + SECOND, || true);
    }
    let broken = timeline.world().violation().cloned();
    assert!(broken.is_some() && !timeline.step());
    assert_eq!(timeline.apply(Command::Heal), Err(TimelineError::Broken));
    let marks = timeline.tape().marks_between(timeline.head().at_us, u64::MAX);
    assert!(marks.into_iter().any(|mark| mark.kind == MarkKind::Violation));
    assert!(timeline.step_back());
    assert_eq!(timeline.world().violation(), None);
    assert!(timeline.step());
    assert_eq!(timeline.world().violation(), broken.as_ref(), "it is broken again");
    timeline.step_back();
    assert_eq!(timeline.apply(Command::Heal), Ok(true));
}

#[test]
fn a_tape_is_not_changed_by_looking_back() {
    let mut dice = Dice::new(3);
    let mut timeline = timeline(3);
    for round in 0..40 {
        timeline.apply(anything(&mut dice, 5, round)).unwrap();
        timeline.run_until(timeline.head().at_us + dice.roll(400_000), || true);
        timeline.go_to_event(dice.roll(timeline.head().events));
        timeline.run_until(timeline.head().at_us + dice.roll(200_000), || true);
    }
    assert_eq!(timeline.branches().len(), 1);
    assert_eq!(told(&timeline), told(&straight(&timeline)));
}

#[test]
fn a_tape_records_messages_and_their_fate() {
    let mut dice = Dice::new(4);
    let mut timeline = timeline(4);
    let faults = Command::SetLoss { permille: 100 };
    timeline.apply(faults).unwrap();
    run_random_commands(&mut timeline, &mut dice, 120);
    let tape = timeline.tape();
    let mut fates = std::collections::BTreeMap::new();
    for flight in tape.flights_between(0, u64::MAX - 1) {
        *fates.entry(format!("{:?}", flight.fate)).or_insert(0) += 1;
        if flight.sent_by > 0 {
            assert_eq!(tape.event(flight.sent_by).unwrap().at_us, flight.sent_us);
        }
        let Some(ended_us) = flight.ended_us else {
            assert_eq!((flight.fate, flight.ended_in), (Fate::Flying, 0));
            assert!(timeline.world().flight(flight.id).is_some());
            continue;
        };
        let end = tape.event(flight.ended_in).unwrap();
        assert_eq!((end.kind, end.at_us, end.subject), (EventKind::Arrival, ended_us, flight.id));
        assert_eq!(tape.cause_of(flight.ended_in).unwrap_or(0), flight.sent_by);
        assert_eq!(flight.settled_in == 0, flight.fate == Fate::Waiting);
    }
    for fate in ["Flying", "Delivered", "LostOnTheWay", "LostAtThePeer"] {
        assert!(fates.contains_key(fate), "{fates:?}");
    }
    let (from_us, to_us) = (2 * SECOND, 3 * SECOND);
    let all = tape.flights_between(0, u64::MAX - 1);
    let of_window = all.filter(|f| f.sent_us <= to_us && f.ended_us.is_none_or(|e| e >= from_us));
    assert!(of_window.eq(tape.flights_between(from_us, to_us)));
    let times: Vec<_> = tape.events_between(from_us, to_us).map(|(_, e)| e.at_us).collect();
    assert!(times.len() > 100 && times.is_sorted());
    assert!(times[0] >= from_us && times[times.len() - 1] <= to_us);
}

#[test]
fn a_tape_records_leaders_requests_and_commits() {
    let mut timeline = timeline(5);
    while leader(timeline.world()).is_none() {
        assert!(timeline.step());
    }
    let asked_us = timeline.world().now_us() + 2 * SECOND;
    timeline.run_until(asked_us, || true);
    let first = leader(timeline.world()).unwrap();
    timeline.apply(Command::Request { client: 0, op: put_op("k", "v"), to: Some(first) }).unwrap();
    let crashed_us = asked_us + 2 * SECOND;
    timeline.run_until(crashed_us, || true);
    timeline.apply(Command::Crash { peer: first }).unwrap();
    let end_us = crashed_us + 5 * SECOND;
    timeline.run_until(end_us, || true);
    let second = leader(timeline.world()).unwrap();
    let tape = timeline.tape();
    let leaderships: Vec<_> = tape.leaderships_between(0, end_us).collect();
    assert_eq!(u64::from(leaderships[0].peer), first);
    assert_eq!(leaderships[0].until_us, Some(crashed_us));
    let last = leaderships.last().unwrap();
    assert_eq!((u64::from(last.peer), last.until_us), (second, None));
    assert_eq!(tape.term_at(end_us), last.term);
    assert_eq!(tape.term_at(leaderships[0].from_us), leaderships[0].term);
    let commit = tape.commits_between(asked_us, crashed_us).next().unwrap();
    assert_eq!(tape.commit_of(commit.index), Some(commit));
    assert_eq!(tape.committed_at(commit.at_us), commit.index);
    assert_eq!(tape.committed_at(0), tape.commits_between(0, end_us).next().unwrap().index - 1);
    assert!(tape.flights_between(0, end_us).all(|flight| flight.bytes > 0));
    let done = tape.requests_between(0, end_us).map(|mark| mark.kind).collect::<Vec<_>>();
    assert_eq!(done, [MarkKind::Asked, MarkKind::Done]);
}

fn kinds(timeline: &Timeline, event: u64) -> Vec<EventKind> {
    let chain = timeline.tape().chain(event);
    chain.iter().map(|&event| timeline.tape().event(event).unwrap().kind).collect()
}

/// After the answer to a heartbeat, a leader may send an entry again. If this copy is acknowledged
/// first, the causes of the commit begin with the tick of that heartbeat.
#[test]
fn the_causes_of_a_commit_begin_with_the_request_or_with_a_heartbeat() {
    let (arrival, synced) = (EventKind::Arrival, EventKind::Synced);
    let mut requests = 0;
    for seed in 0..10 {
        let mut timeline = timeline(seed);
        while leader(timeline.world()).is_none() {
            assert!(timeline.step());
        }
        let vote = timeline.moment().events;
        assert_eq!(kinds(&timeline, vote), [arrival, synced, arrival, synced, EventKind::Tick]);
        timeline.run_until(timeline.world().now_us() + 3 * SECOND, || true);
        let to = leader(timeline.world());
        timeline.apply(Command::Request { client: 0, op: put_op("k", "v"), to }).unwrap();
        let asked = timeline.tape().last_command(u64::MAX).unwrap().event;
        timeline.run_until(timeline.world().now_us() + SECOND, || true);
        let at_us = timeline.tape().event(asked).unwrap().at_us;
        let commit = timeline.tape().commits_between(at_us, u64::MAX).next().unwrap().event;
        let kinds = kinds(&timeline, commit);
        if timeline.tape().chain(commit).last() == Some(&asked) {
            requests += 1;
            assert_eq!(kinds[..4], [arrival, synced, arrival, synced]);
            assert_eq!(kinds[4..], [EventKind::Asked, EventKind::Command]);
        } else {
            assert_eq!(kinds.last(), Some(&EventKind::Tick));
        }
    }
    assert!(requests >= 5, "{requests} of 10");
}

/// Applies the journal to copies of the disks. They must stay equal to the disks at the head.
#[test]
fn only_live_progress_at_the_head_is_journalled() {
    let mut dice = Dice::new(6);
    let mut timeline = timeline(6);
    timeline.keep_journal();
    let disks = |world: &World| world.nodes().map(|(id, node)| (id, node.disk().clone())).collect();
    let mut saved: std::collections::BTreeMap<u64, raft_kv::Engines> = disks(timeline.world());
    let mut generation = timeline.generation();
    for round in 0..80 {
        let head = timeline.head();
        match dice.roll(5) {
            0 => timeline.go_to_event(dice.roll(head.events + 1)),
            1 => timeline.go_to(head),
            2 if dice.roll(4) == 0 || timeline.is_at_head() => {
                timeline.apply(anything(&mut dice, 5, round)).unwrap();
            }
            3 => {
                timeline.run_until(head.at_us + dice.roll(300_000), || true);
            }
            _ => {
                timeline.run_until(timeline.moment().at_us + dice.roll(900_000), || true);
            }
        }
        if dice.roll(2) == 0 {
            let writes = timeline.take_durable();
            if generation == timeline.generation() {
                for (id, batches) in writes {
                    saved.get_mut(&id).unwrap().write(&batches);
                }
            } else {
                (saved, generation) = (disks(timeline.head_world()), timeline.generation());
            }
            assert!(saved == disks(timeline.head_world()), "round {round}");
        }
    }
    assert!(generation > 0);
}

/// Runs five peers with requests until this number of events has happened.
fn long(events: u64) -> Timeline {
    let mut timeline = timeline(1);
    let mut number = 0;
    while timeline.head().events < events {
        number += 1;
        let key = format!("k{}", number % 20);
        timeline.apply(Command::request(put_op(&key, &number.to_string()))).unwrap();
        timeline.run_until(timeline.head().at_us + 100_000, || true);
    }
    timeline
}

#[test]
#[ignore = "slow: cargo xtask test slow"]
fn any_of_a_hundred_thousand_events_is_near() {
    let mut timeline = long(100_000);
    let mut dice = Dice::new(1);
    let mut most = 0;
    for _ in 0..200 {
        let event = dice.roll(timeline.head().events);
        let before = timeline.replayed();
        timeline.go_to_event(event);
        assert_eq!(timeline.moment().events, event);
        most = most.max(timeline.replayed() - before);
    }
    assert!(most <= 8_192, "{most} events replayed");
    let before = timeline.replayed();
    (0..200).for_each(|_| assert!(timeline.step_back()));
    let each = (timeline.replayed() - before) / 200;
    assert!(each <= 128, "{each} events replayed for each step back");
}
