//! The conditions that a lesson can check, on typical runs.

use raft_model::scenario::{Command, LinkFault, Links, MemberChange, Op, Role, Scenario, Settings};
use raft_world::World;
use raft_world::bugs::MinimalScenario;
use raft_world::sharing::SharedRun;
use raft_world::sharing::lesson::{Check, On, PeerRole, RequestState, Sending};

fn world(peers: u64, change: impl FnOnce(&mut Settings)) -> World {
    let mut scenario = Scenario { peers, ..Scenario::new(11) };
    change(&mut scenario.settings);
    World::new(&scenario).unwrap()
}

/// Runs until the condition holds.
fn until(world: &mut World, check: &Check) {
    let end_us = world.now_us() + 20_000_000;
    while !check.holds(world) {
        assert!(world.now_us() < end_us && world.step(), "{check:?} at {}", world.now_us());
    }
}

fn elected(world: &mut World) -> u64 {
    until(world, &Check::Leader);
    (1..=9).find(|&peer| Check::Leads { peer }.holds(world)).unwrap()
}

fn do_it(world: &mut World, command: Command) {
    world.apply(command).unwrap();
}

fn put(value: &str) -> Command {
    Command::request(Op::Put { key: "k".into(), value: value.into() })
}

fn value(value: Option<&str>, on: On) -> Check {
    Check::Value { key: "k".into(), value: value.map(Into::into), on }
}

fn not(check: Check) -> Check {
    Check::Not { check: Box::new(check) }
}

fn done(at_least: u64) -> Check {
    Check::Requests { state: RequestState::Done, at_least, at_most: None }
}

#[test]
fn first_election_and_replication() {
    let mut world = world(5, |_| {});
    assert!(!Check::Leader.holds(&world) && not(Check::Leader).holds(&world));
    assert!(Check::Leaders { at_least: 0, at_most: Some(0) }.holds(&world));
    assert!(Check::Role { peer: 1, role: PeerRole::Follower }.holds(&world));
    let leader = elected(&mut world);
    assert!(Check::Leaders { at_least: 1, at_most: Some(1) }.holds(&world));
    assert!(Check::Role { peer: leader, role: PeerRole::Leader }.holds(&world));
    assert!(Check::Term { peer: None, at_least: 1, at_most: None }.holds(&world));
    assert!(!Check::Term { peer: Some(leader), at_least: 99, at_most: None }.holds(&world));
    assert!(value(None, On::All).holds(&world));
    do_it(&mut world, put("v"));
    until(&mut world, &value(Some("v"), On::Majority));
    until(&mut world, &value(Some("v"), On::All));
    until(&mut world, &done(1));
    until(&mut world, &Check::Agree);
    assert!(Check::Committed { peer: leader, at_least: 2 }.holds(&world));
    assert!(value(Some("v"), On::Peer { peer: leader }).holds(&world));
    assert!(!value(Some("w"), On::Majority).holds(&world));
    assert!(Check::Sending { to: leader % 5 + 1, by: Sending::Replicate }.holds(&world));
}

#[test]
fn split_vote() {
    let mut world = world(4, |_| {});
    let split = Check::SplitVote { at_least: 2 };
    assert!(!split.holds(&world));
    do_it(&mut world, Command::Campaign { peer: 1 });
    do_it(&mut world, Command::Campaign { peer: 2 });
    assert!(split.holds(&world) && !Check::SplitVote { at_least: 3 }.holds(&world));
    until(&mut world, &Check::Leader);
    assert!(!split.holds(&world));
}

#[test]
fn leader_crash_and_power_cut() {
    let mut world = world(3, |_| {});
    let leader = elected(&mut world);
    do_it(&mut world, put("v"));
    until(&mut world, &done(1));
    do_it(&mut world, Command::Crash { peer: leader });
    assert!(Check::Down { peer: leader }.holds(&world) && !Check::Leader.holds(&world));
    until(&mut world, &Check::All { of: vec![Check::Leader, not(Check::Leads { peer: leader })] });
    for peer in 1..=3 {
        do_it(&mut world, Command::Crash { peer });
    }
    assert!(Check::Leaders { at_least: 0, at_most: Some(0) }.holds(&world));
    for peer in 1..=3 {
        do_it(&mut world, Command::Restart { peer });
        assert!(Check::Up { peer }.holds(&world));
    }
    assert!(Check::Started { peer: leader, at_least: 2 }.holds(&world));
    assert!(!Check::Started { peer: leader, at_least: 3 }.holds(&world));
    until(&mut world, &value(Some("v"), On::All));
}

#[test]
fn minority_partition_and_log_repair() {
    let mut world = world(5, |_| {});
    let old = elected(&mut world);
    let friend = old % 5 + 1;
    do_it(&mut world, Command::Partition { groups: vec![vec![old, friend]] });
    let third = friend % 5 + 1;
    assert!(Check::Cut { from: old, to: third }.holds(&world));
    assert!(!Check::Cut { from: old, to: friend }.holds(&world));
    let to = Some(old);
    for value in ["lost", "lost too"] {
        let op = Op::Put { key: "k".into(), value: value.into() };
        do_it(&mut world, Command::Request { client: 1, op, to });
    }
    until(&mut world, &Check::Uncommitted { peer: old, at_least: 2 });
    until(&mut world, &Check::Leaders { at_least: 2, at_most: None });
    do_it(&mut world, put("kept"));
    until(&mut world, &value(Some("kept"), On::Majority));
    assert!(value(None, On::Peer { peer: old }).holds(&world));
    assert!(
        Check::Requests { state: RequestState::Waiting, at_least: 2, at_most: None }.holds(&world)
    );
    do_it(&mut world, Command::Heal);
    until(&mut world, &Check::All { of: vec![Check::Agree, value(Some("kept"), On::All)] });
    assert!(Check::Leaders { at_least: 1, at_most: Some(1) }.holds(&world));
}

#[test]
fn the_rule_that_each_broken_cluster_breaks() {
    let broken = |rule: Option<&str>| Check::Violation { rule: rule.map(Into::into) };
    // Figure 8 of the Raft paper, a vote that is lost in a restart, a stale read, and a wrong
    // change of members.
    for bug in [1, 2, 12, 44] {
        let told = MinimalScenario::of(bug).unwrap();
        let world = SharedRun::from(told.scenario()).play().unwrap();
        assert!(broken(Some(told.invariant.id())).holds(&world), "bug {bug}");
        assert!(broken(None).holds(&world) && !broken(Some("L4")).holds(&world), "bug {bug}");
    }
    assert!(!broken(None).holds(&world(3, |_| {})));
}

#[test]
fn a_disruptive_server_raises_terms_unless_it_asks_first() {
    for pre_vote in [false, true] {
        let mut world = world(3, |settings| settings.pre_vote = pre_vote);
        let leader = elected(&mut world);
        let away = leader % 3 + 1;
        do_it(&mut world, Command::isolate(away));
        let at_most = |term| Check::Term { peer: None, at_least: 0, at_most: Some(term) };
        let term = (1..99).find(|&term| at_most(term).holds(&world)).unwrap();
        let raised = Check::Term { peer: Some(away), at_least: term + 2, at_most: None };
        if pre_vote {
            until(&mut world, &Check::Role { peer: away, role: PeerRole::PreCandidate });
            let later = Check::Time { at_least_us: world.now_us() + 5_000_000 };
            until(&mut world, &later);
            assert!(!raised.holds(&world) && Check::Leads { peer: leader }.holds(&world));
        } else {
            until(&mut world, &raised);
        }
    }
}

#[test]
fn a_read_and_what_it_returned() {
    let mut world = world(3, |_| {});
    elected(&mut world);
    let read = |value: Option<&str>| Check::Read { key: "k".into(), value: value.map(Into::into) };
    assert!(!read(None).holds(&world), "nobody has read yet");
    let get = || Command::request(Op::Get { key: "k".into() });
    do_it(&mut world, get());
    until(&mut world, &read(None));
    do_it(&mut world, put("v"));
    until(&mut world, &done(2));
    do_it(&mut world, get());
    until(&mut world, &read(Some("v")));
    assert!(!read(None).holds(&world), "the last one counts");
}

#[test]
fn a_read_that_a_lonely_leader_cannot_answer() {
    let mut world = world(3, |_| {});
    let leader = elected(&mut world);
    let unanswered = |peer| Check::Unanswered { peer, for_us: 200_000 };
    do_it(&mut world, Command::isolate(leader));
    do_it(&mut world, put("v"));
    let op = Op::Get { key: "k".into() };
    do_it(&mut world, Command::Request { client: 1, op, to: Some(leader) });
    let asked_us = world.now_us();
    assert!(!unanswered(leader).holds(&world), "it was asked just now");
    until(&mut world, &unanswered(leader));
    assert!(world.now_us() >= asked_us + 200_000);
    assert!(!unanswered(leader % 3 + 1).holds(&world), "nobody asked that one for a value");
}

#[test]
fn a_slow_follower_falls_behind_and_gets_a_snapshot() {
    let mut world = world(3, |settings| settings.log_gc_entries = 5);
    let leader = elected(&mut world);
    let slow = leader % 3 + 1;
    do_it(&mut world, Command::Link { on: Links::Of { peer: slow }, fault: LinkFault::Cut });
    for n in 0..20 {
        do_it(&mut world, put(&n.to_string()));
    }
    until(&mut world, &Check::Behind { peer: slow, at_least: 20 });
    assert!(!Check::Behind { peer: leader, at_least: 1 }.holds(&world));
    until(&mut world, &Check::Truncated { peer: leader, at_least: 10 });
    assert!(!Check::Truncated { peer: slow, at_least: 10 }.holds(&world));
    do_it(&mut world, Command::Heal);
    do_it(&mut world, Command::HealAll);
    until(&mut world, &Check::Sending { to: slow, by: Sending::Snapshot });
    until(&mut world, &Check::Truncated { peer: slow, at_least: 10 });
    until(&mut world, &Check::Agree);
}

#[test]
fn members_come_and_go_and_leadership_is_handed_over() {
    let mut scenario = Scenario { peers: 3, spares: 1, ..Scenario::new(11) };
    scenario.settings.tick_us = 20_000;
    let mut world = World::new(&scenario).unwrap();
    let leader = elected(&mut world);
    let member = |role| Check::Member { store: 4, role };
    assert!(member(Role::Gone).holds(&world));
    let change = |role| {
        let changes = vec![MemberChange { store: 4, role }];
        Command::request(Op::Members { changes })
    };
    do_it(&mut world, change(Role::Learner));
    until(&mut world, &member(Role::Learner));
    do_it(&mut world, change(Role::Voter));
    until(&mut world, &member(Role::Voter));
    until(&mut world, &Check::Sending { to: 4, by: Sending::Replicate });
    let two = [(4, Role::Learner), (leader % 3 + 1, Role::Learner)];
    let changes = two.map(|(store, role)| MemberChange { store, role }).to_vec();
    do_it(&mut world, Command::request(Op::Members { changes }));
    until(&mut world, &Check::Joint);
    until(&mut world, &Check::All { of: vec![not(Check::Joint), member(Role::Learner)] });
    let heir = (leader + 1) % 3 + 1;
    do_it(&mut world, Command::request(Op::TransferLeader { to: heir }));
    until(&mut world, &Check::Leads { peer: heir });
    do_it(&mut world, change(Role::Gone));
    until(&mut world, &member(Role::Gone));
}

#[test]
fn an_entry_is_known_by_its_index_and_its_term() {
    let mut world = world(3, |_| {});
    let leader = elected(&mut world);
    do_it(&mut world, put("v"));
    until(&mut world, &done(1));
    let found = (1..20).find_map(|index| {
        (1..9)
            .find(|&term| Check::Entry { peer: leader, index, term }.holds(&world))
            .map(|term| (index, term))
    });
    let (index, term) = found.unwrap();
    assert!(!Check::Entry { peer: leader, index, term: term + 1 }.holds(&world));
    assert!(!Check::Entry { peer: leader, index: 1_000, term }.holds(&world));
    let any = Check::Any { of: vec![Check::Joint, Check::Entry { peer: leader, index, term }] };
    assert!(any.holds(&world) && !Check::Any { of: vec![Check::Joint] }.holds(&world));
}

#[test]
fn checks_of_missing_peers_are_false() {
    let world = world(3, |_| {});
    for check in [
        Check::Up { peer: 9 },
        Check::Down { peer: 9 },
        Check::Leads { peer: 0 },
        Check::Committed { peer: 9, at_least: 0 },
        value(None, On::Peer { peer: 9 }),
        Check::Member { store: 1, role: Role::Voter },
    ] {
        assert!(!check.holds(&world), "{check:?}");
    }
}

#[test]
fn votes_and_last_entries() {
    let mut world = world(3, |settings| settings.first_index = 1);
    let voted = |peer, candidate| Check::Voted { peer, candidate };
    assert!(!voted(2, 1).holds(&world));
    assert!(Check::LastEntry { peer: 1, index: 0, term: 0 }.holds(&world));
    do_it(&mut world, Command::Campaign { peer: 1 });
    until(&mut world, &Check::All { of: vec![voted(1, 1), voted(2, 1), voted(3, 1)] });
    until(&mut world, &Check::LastEntry { peer: 3, index: 1, term: 1 });
    assert!(!Check::LastEntry { peer: 3, index: 1, term: 2 }.holds(&world));
}
