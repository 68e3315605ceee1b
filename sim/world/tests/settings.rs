//! Settings that make a run easier to watch: a client that writes, distances, and a log from 1 on.

use raft_model::scenario::nemesis::NemesisSettings;
use raft_model::scenario::{
    Command, LinkFault, Links, MemberChange, Op, Outcome, Role, Scenario, Settings, Span,
};
use raft_world::judge::RunConfig;
use raft_world::{HappeningKind, World};

/// A scenario with a client that writes every 200 ms.
fn writing() -> Scenario {
    let mut scenario = Scenario::new(3);
    scenario.settings.write_every_us = 200_000;
    scenario
}

#[test]
fn a_regular_client_writes_one_key_after_the_other_without_commands() {
    let scenario = writing();
    let mut world = World::new(&scenario).unwrap();
    world.run_until(20_000_000);
    assert_eq!(world.scenario().commands, []);
    let writes: Vec<_> = world.requests().collect();
    assert!(writes.len() > 30, "{}", writes.len());
    for pair in writes.windows(2) {
        assert_eq!(pair[1].invoked_us, pair[0].ended_us.unwrap() + 200_000);
        assert_ne!(pair[0].op, pair[1].op);
    }
    let mut again = World::new(&scenario).unwrap();
    again.run_until(20_000_000);
    assert_eq!(again.digest(), world.digest());
}

#[test]
fn a_regular_client_finds_the_next_leader() {
    let mut world = World::new(&writing()).unwrap();
    world.run_until(5_000_000);
    world.apply(Command::Crash { peer: world.leader().unwrap() }).unwrap();
    world.run_until(12_000_000);
    let written = world.requests().rev().find(|request| request.outcome.is_some()).unwrap();
    assert!(matches!(written.outcome, Some(Outcome::Done(_))) && written.invoked_us > 6_000_000);
}

#[test]
fn a_regular_client_starts_and_stops_by_command() {
    let mut world = World::new(&Scenario::new(3)).unwrap();
    world.run_until(2_000_000);
    assert_eq!(world.last_request(), 0);
    world.apply(Command::write_every(100_000)).unwrap();
    world.run_until(5_000_000);
    let written = world.last_request();
    assert!(written > 10, "{written}");
    world.apply(Command::write_every(0)).unwrap();
    world.run_until(8_000_000);
    assert!(world.last_request() <= written + 1);
    assert!(Command::write_every(u64::MAX).validate(5).is_err());
}

#[test]
fn messages_of_clients_are_seen_on_their_way() {
    let mut world = World::new(&Scenario::new(3)).unwrap();
    world.run_until(2_000_000);
    let leader = world.leader().unwrap();
    let op = Op::Put { key: "k".into(), value: "v".into() };
    world.apply(Command::Request { client: 7, op, to: Some(leader) }).unwrap();
    let [question] = world.client_messages().collect::<Vec<_>>()[..] else { panic!() };
    assert_eq!((question.client, question.peer, question.is_answer), (7, leader, false));
    world.run_until(question.arrives_us);
    assert_eq!(world.client_messages().count(), 0, "it has arrived");
    while world.client_messages().count() == 0 {
        assert!(world.step());
    }
    let answer = world.client_messages().next().unwrap();
    assert!(answer.is_answer && !answer.lost);
    world.run_until(answer.arrives_us);
    assert_eq!(world.client_messages().count(), 0);
    assert!(world.request(1).unwrap().outcome.is_some());
}

#[test]
fn a_message_to_a_far_store_takes_longer_also_after_its_link_was_mended() {
    let mut scenario = Scenario::new(3);
    scenario.settings.latency = Span { min_us: 10_000, max_us: 10_000 };
    scenario.settings.far_stores = 2;
    scenario.settings.far_latency = Span { min_us: 50_000, max_us: 50_000 };
    let mut world = World::new(&scenario).unwrap();
    let slow = LinkFault::Delay { span: Span { min_us: 1, max_us: 1 } };
    for fault in [slow, LinkFault::Mend] {
        world.apply(Command::Link { on: Links::All, fault }).unwrap();
    }
    world.run_until(5_000_000);
    let travelled = world.happenings().filter_map(|happening| match &happening.what {
        HappeningKind::Delivered(flight) => {
            Some((flight.from.max(flight.to) > 3, flight.arrives_us - flight.sent_us))
        }
        _ => None,
    });
    let mut found = [0; 2];
    for (far, travelled_us) in travelled {
        assert_eq!(travelled_us, if far { 50_000 } else { 10_000 });
        found[usize::from(far)] += 1;
    }
    assert!(found.iter().all(|&count| count > 20), "{found:?}");
}

#[test]
fn members_change_in_a_log_that_begins_at_index_1() {
    let mut scenario = writing();
    (scenario.peers, scenario.spares) = (3, 1);
    scenario.settings.first_index = 1;
    let mut world = World::new(&scenario).unwrap();
    world.run_until(3_000_000);
    let leader = world.node(world.leader().unwrap()).unwrap().peer().unwrap().raft();
    assert_eq!((leader.log().first_index(), leader.term()), (Ok(1), 1));
    let gone = world.leader().unwrap() % 3 + 1;
    for (store, role) in [(4, Role::Learner), (4, Role::Voter), (gone, Role::Gone)] {
        let changes = vec![MemberChange { store, role }];
        world.apply(Command::request(Op::Members { changes })).unwrap();
        world.run_until(world.now_us() + 3_000_000);
    }
    assert_eq!(world.violation(), None);
    let new = world.node(4).unwrap().peer().unwrap();
    assert_eq!(new.region().peers.len(), 3);
    let leader = world.node(world.leader().unwrap()).unwrap().peer().unwrap();
    assert_eq!(new.region(), leader.region());
    world.apply(Command::write_every(0)).unwrap();
    world.run_until(world.now_us() + 3_000_000);
    let state = |store| world.node(store).unwrap().peer().unwrap().storage().fingerprint();
    assert_eq!(state(4), state(world.leader().unwrap()));
}

#[test]
fn settings_that_version_0_1_0_does_not_know_are_written_only_if_they_are_used() {
    let keys = |settings| serde_json::to_value(settings).unwrap().as_object().unwrap().len();
    assert_eq!(keys(Settings::default()), 21);
    assert_eq!(keys(Settings { first_index: 1, ..Settings::default() }), 22);
    let mut odd = Scenario::new(1);
    odd.settings.first_index = 3;
    assert!(World::new(&odd).is_err());
}

fn check_logs_from_index_1(seeds: u64) {
    let tweak = |settings: &mut Settings| settings.first_index = 1;
    let run = RunConfig { tweak, ..RunConfig::honest(NemesisSettings::default()) };
    for seed in 0..seeds {
        let verdict = run.run(seed).unwrap();
        assert_eq!(verdict.violation, None, "seed {seed}");
        assert!(verdict.coverage.commits() > 0, "seed {seed}");
    }
}

#[test]
#[ignore = "slow: cargo xtask test slow"]
fn every_rule_holds_under_faults_if_the_log_begins_at_index_1() {
    check_logs_from_index_1(60);
}

#[test]
fn every_rule_holds_for_one_seed_if_the_log_begins_at_index_1() {
    check_logs_from_index_1(1);
}
