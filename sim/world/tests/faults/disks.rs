//! Disks that are slow, full, damaged or lose data, and drivers that use them wrongly.

use raft_core::Rules;
use raft_model::invariants::Invariant;
use raft_model::scenario::nemesis::{FaultClass, Nemesis, NemesisSettings};
use raft_model::scenario::{Command, CrashPoint, DiskFault, Span};
use raft_world::hardware::DiskError;
use raft_world::judge::RunConfig;
use raft_world::{DriverBugs, Failure, HappeningKind, SendOrder, World};

use super::*;
use crate::support::assert_mentions;

fn set(world: &mut World, peer: u64, fault: DiskFault) {
    apply(world, Command::Disk { peer, fault });
}

fn is_up(world: &World, id: u64) -> bool {
    world.node(id).unwrap().peer().is_some()
}

fn failure(world: &World, id: u64) -> &str {
    world.node(id).unwrap().failure().expect("it stopped by itself")
}

#[test]
fn a_slow_disk_delays_only_its_own_peer() {
    let (mut world, leader) = led(1);
    let slow = leader % 5 + 1;
    set(&mut world, slow, DiskFault::Slow { sync: Span { min_us: 700_000, max_us: 700_000 } });
    put(&mut world, "k", "v");
    run_for(&mut world, 200_000);
    assert!(world.node(slow).unwrap().is_writing());
    assert_eq!(on_disk(&world, leader, "k").as_deref(), Some("v"));
    run_for(&mut world, 3 * SECOND);
    assert_eq!(on_disk(&world, slow, "k").as_deref(), Some("v"), "it comes after all");
}

#[test]
fn on_a_full_disk_a_peer_stops_with_a_reason_and_starts_when_there_is_room() {
    let (mut world, leader) = led(2);
    let full = leader % 5 + 1;
    set(&mut world, full, DiskFault::Full);
    run_for(&mut world, SECOND);
    assert!(is_up(&world, full), "it reads and has nothing to write");
    put(&mut world, "k", "v");
    run_for(&mut world, SECOND);
    assert_eq!(failure(&world, full), DiskError::Full.to_string());
    apply(&mut world, Command::Restart { peer: full });
    run_for(&mut world, SECOND);
    assert_eq!(failure(&world, full), DiskError::Full.to_string(), "and still is");
    set(&mut world, full, DiskFault::Mend);
    apply(&mut world, Command::Restart { peer: full });
    run_for(&mut world, SECOND);
    assert_eq!(on_disk(&world, full, "k").as_deref(), Some("v"));
}

#[test]
fn a_write_that_fails_stops_the_peer_once() {
    let (mut world, leader) = led(3);
    set(&mut world, leader, DiskFault::FailWrite);
    put(&mut world, "k", "v");
    assert_eq!(failure(&world, leader), DiskError::Write.to_string());
    apply(&mut world, Command::Restart { peer: leader });
    put(&mut world, "k", "w");
    run_for(&mut world, SECOND);
    assert!(is_up(&world, leader));
    assert_eq!(on_disk(&world, leader, "k").as_deref(), Some("w"));
}

#[test]
fn a_sync_that_fails_stops_the_peer_and_leaves_the_write_to_chance() {
    let mut kept = [0; 2];
    for seed in 0..20 {
        let (mut world, leader) = led(seed);
        set(&mut world, leader, DiskFault::FailSync);
        put(&mut world, "k", "v");
        assert_eq!(failure(&world, leader), DiskError::Sync.to_string());
        let lost = |w: &HappeningKind| matches!(w, HappeningKind::Unsynced { lost: 1, .. });
        kept[count(&world, lost)] += 1;
        apply(&mut world, Command::Restart { peer: leader });
        run_for(&mut world, 2 * SECOND);
        assert_eq!(on_disk(&world, leader, "k").as_deref(), Some("v"));
    }
    assert!(kept[0] > 0 && kept[1] > 0, "{kept:?}");
}

#[test]
fn a_stalled_peer_hears_of_its_failed_sync_when_it_goes_on() {
    let (mut world, leader) = led(4);
    set(&mut world, leader, DiskFault::FailSync);
    send(&mut world, put_op("k", "v"), None);
    run_while(&mut world, SECOND, |world| !world.node(leader).unwrap().is_writing());
    apply(&mut world, Command::Pause { peer: leader });
    run_for(&mut world, 100_000);
    assert!(is_up(&world, leader));
    apply(&mut world, Command::Resume { peer: leader });
    assert!(!is_up(&world, leader));
}

#[test]
fn writes_that_wait_for_a_sync_are_lost_in_a_crash_from_some_point_on() {
    let write_back_us = 10 * SECOND;
    let mut seen = [0; 2];
    for seed in 0..10 {
        let (mut world, leader) = led_with(seed, |settings| settings.write_back_us = write_back_us);
        put(&mut world, "k", "v");
        assert_eq!(on_disk(&world, leader, "k"), None, "applied, not synced");
        assert_eq!(get(&mut world, "k").as_deref(), Some("v"), "the peer knows it");
        apply(&mut world, Command::Crash { peer: leader });
        seen[0] +=
            count(&world, |w| matches!(w, HappeningKind::Unsynced { lost, .. } if *lost > 0));
        seen[1] +=
            count(&world, |w| matches!(w, HappeningKind::Unsynced { kept, .. } if *kept > 0));
        apply(&mut world, Command::Restart { peer: leader });
        run_for(&mut world, 3 * SECOND);
        // The entry was durable before any peer acknowledged it. Only its effect on the store is
        // lost, and the peer applies it again.
        assert_eq!(get(&mut world, "k").as_deref(), Some("v"));
        run_for(&mut world, write_back_us + SECOND);
        assert_eq!(on_disk(&world, leader, "k").as_deref(), Some("v"), "synced by itself");
    }
    assert!(seen[0] > 0 && seen[1] > 0, "{seen:?}");
}

#[test]
fn the_next_sync_includes_earlier_writes() {
    let (mut world, leader) = led_with(5, |settings| settings.write_back_us = 60 * SECOND);
    put(&mut world, "first", "v");
    assert_eq!(on_disk(&world, leader, "first"), None);
    put(&mut world, "second", "v");
    assert_eq!(on_disk(&world, leader, "first").as_deref(), Some("v"));
    assert_eq!(on_disk(&world, leader, "second"), None);
}

#[test]
fn the_journal_contains_every_change_of_a_faulty_disk() {
    let (mut world, leader) = led_with(6, |settings| settings.write_back_us = 300_000);
    let other = leader % 5 + 1;
    world.keep_journal();
    let mut disks: std::collections::BTreeMap<_, _> =
        world.nodes().map(|(id, node)| (id, node.disk().clone())).collect();
    let mut compare = |world: &mut World| {
        for (id, batches) in world.take_durable() {
            disks.get_mut(&id).unwrap().write(&batches);
        }
        for (id, node) in world.nodes() {
            assert_eq!(disks[&id], *node.repaired_disk(), "n{id}");
        }
    };
    set(&mut world, other, DiskFault::KeepImage);
    put(&mut world, "k", "v");
    set(&mut world, other, DiskFault::Corrupt { record: 1 });
    compare(&mut world);
    set(&mut world, other, DiskFault::Mend);
    put(&mut world, "k", "w");
    apply(&mut world, Command::Crash { peer: leader });
    compare(&mut world);
    set(&mut world, other, DiskFault::RollBack);
    compare(&mut world);
    set(&mut world, other, DiskFault::Wipe);
    compare(&mut world);
}

/// The name of the damaged record that caused the peer's last failure.
fn damaged_record(world: &World, id: u64) -> String {
    let last = world.happenings().rev().find_map(|happening| match &happening.what {
        HappeningKind::Failed { peer, failure, .. } if *peer == id => Some(&**failure),
        _ => None,
    });
    match last {
        Some(Failure::Disk(DiskError::Damaged { record, .. })) => record.clone(),
        other => panic!("{other:?}"),
    }
}

#[test]
fn a_damaged_record_is_never_served_the_peer_stops_and_names_it() {
    let (mut world, leader) = led(7);
    let victim = leader % 5 + 1;
    put(&mut world, "k", "v");
    run_for(&mut world, SECOND);
    let records = {
        let disk = world.node(victim).unwrap().disk();
        (disk.raft.iter().count() + disk.kv.iter().count()) as u64
    };
    let mut names = std::collections::BTreeSet::new();
    for record in 0..records {
        apply(&mut world, Command::Crash { peer: victim });
        set(&mut world, victim, DiskFault::Corrupt { record });
        apply(&mut world, Command::Restart { peer: victim });
        let name = damaged_record(&world, victim);
        assert_mentions(failure(&world, victim), &[&name, "checksum"]);
        names.insert(name);
        let fault = DiskFault::Corrupt { record };
        assert!(happened(&world, &HappeningKind::DiskSet { peer: victim, fault }));
        set(&mut world, victim, DiskFault::Mend);
    }
    assert!(names.contains("log entry 6"), "{names:?}");
    assert!(names.contains("key k"), "{names:?}");
    apply(&mut world, Command::Restart { peer: victim });
    run_for(&mut world, SECOND);
    assert!(is_up(&world, victim) && !world.node(victim).unwrap().is_outside_the_model());
}

/// The seed decides which half of the write is on the disk.
#[test]
fn a_torn_write_is_noticed_at_the_next_start_and_taken_back() {
    let mut torn = 0;
    for seed in 0..10 {
        let (mut world, leader) = led(seed);
        put(&mut world, "k", "old");
        set(&mut world, leader, DiskFault::Tear);
        send(&mut world, put_op("k", "new"), None);
        run_for(&mut world, SECOND);
        assert!(!is_up(&world, leader));
        assert_eq!(count(&world, |w| matches!(w, HappeningKind::Torn { .. })), 1);
        apply(&mut world, Command::Restart { peer: leader });
        if world.node(leader).unwrap().failure().is_some() {
            torn += 1;
            assert!(failure(&world, leader).contains("is torn"), "{}", failure(&world, leader));
            run_for(&mut world, SECOND);
            assert!(!is_up(&world, leader));
        }
        set(&mut world, leader, DiskFault::Mend);
        apply(&mut world, Command::Restart { peer: leader });
        run_for(&mut world, 3 * SECOND);
        assert_eq!(on_disk(&world, leader, "k").as_deref(), Some("new"), "the others had it");
    }
    assert!(torn > 5, "{torn}");
}

/// Without checksums, a driver notices a torn write only if the records contradict each other.
#[test]
fn a_driver_that_checks_no_checksum_may_see_a_torn_write_all_the_same() {
    let bugs = DriverBugs { unchecked_records: true, ..DriverBugs::default() };
    let is_seen = |seed| {
        let (mut world, leader) = with_driver_bugs(seed, bugs);
        for round in 0..5 {
            world.apply(Command::Disk { peer: leader, fault: DiskFault::Tear }).unwrap();
            let op = put_op("k", &round.to_string());
            world.apply(Command::Request { client: 0, op, to: None }).unwrap();
            world.run_until(world.now_us() + SECOND);
            world.apply(Command::Restart { peer: leader }).unwrap();
            world.run_until(world.now_us() + SECOND);
        }
        let refused =
            world.node(leader).unwrap().failure().is_some_and(|why| !why.contains("torn"));
        let rule = world.violation().map(|violation| violation.invariant);
        refused || rule == Some(Invariant::DiskMirror)
    };
    assert!((0..40).any(is_seen));
}

#[test]
fn a_wiped_disk_puts_the_peer_outside_of_rafts_model() {
    let (mut world, leader) = led(8);
    put(&mut world, "k", "v");
    run_for(&mut world, SECOND);
    let wiped = leader % 5 + 1;
    set(&mut world, wiped, DiskFault::Wipe);
    assert!(!is_up(&world, wiped));
    assert_eq!(on_disk(&world, wiped, "k"), None);
    assert!(world.node(wiped).unwrap().is_outside_the_model());
    let event = HappeningKind::DiskSet { peer: wiped, fault: DiskFault::Wipe };
    assert!(happened(&world, &event) && event.to_string().contains("outside Raft's model"));
    apply(&mut world, Command::Restart { peer: wiped });
    assert_eq!(world.node(wiped).unwrap().peer().unwrap().raft().term(), 5, "the first day");
}

#[test]
fn a_lying_disk_loses_what_it_reported_as_synced_in_a_crash_and_not_before() {
    let (mut world, leader) = led(8);
    let liar = leader % 5 + 1;
    put(&mut world, "k", "before");
    run_for(&mut world, SECOND);
    set(&mut world, liar, DiskFault::Lie);
    put(&mut world, "k", "since");
    run_for(&mut world, SECOND);
    assert_eq!(on_disk(&world, liar, "k").as_deref(), Some("since"));
    assert!(!world.node(liar).unwrap().is_outside_the_model(), "nothing is lost yet");
    apply(&mut world, Command::Crash { peer: liar });
    assert_eq!(on_disk(&world, liar, "k").as_deref(), Some("before"));
    assert!(world.node(liar).unwrap().is_outside_the_model());
    let lost =
        |w: &HappeningKind| matches!(w, HappeningKind::Unsynced { peer, .. } if *peer == liar);
    assert!(count(&world, lost) > 0);
}

#[test]
fn a_lying_disk_that_is_mended_in_time_loses_nothing() {
    let (mut world, leader) = led(8);
    let liar = leader % 5 + 1;
    set(&mut world, liar, DiskFault::Lie);
    put(&mut world, "k", "v");
    run_for(&mut world, SECOND);
    set(&mut world, liar, DiskFault::Mend);
    apply(&mut world, Command::Crash { peer: liar });
    assert_eq!(on_disk(&world, liar, "k").as_deref(), Some("v"));
    assert!(!world.node(liar).unwrap().is_outside_the_model());
}

#[test]
fn an_acknowledged_write_that_all_disks_lied_about_is_lost_and_no_rule_is_called_broken() {
    let (mut world, _) = led(8);
    (1..=5).for_each(|peer| set(&mut world, peer, DiskFault::Lie));
    put(&mut world, "k", "v");
    (1..=5).for_each(|peer| apply(&mut world, Command::Crash { peer }));
    (1..=5).for_each(|peer| apply(&mut world, Command::Restart { peer }));
    run_for(&mut world, 5 * SECOND);
    assert!((1..=5).all(|id| on_disk(&world, id, "k").is_none()));
    assert!(!DiskFault::Lie.is_survivable());
}

#[test]
fn a_disk_is_rolled_back_to_the_copy_that_was_kept() {
    let (mut world, leader) = led(9);
    let old = leader % 5 + 1;
    set(&mut world, old, DiskFault::RollBack);
    assert!(is_up(&world, old), "there is no copy");
    put(&mut world, "k", "then");
    run_for(&mut world, SECOND);
    set(&mut world, old, DiskFault::KeepImage);
    put(&mut world, "k", "now");
    run_for(&mut world, SECOND);
    assert_eq!(on_disk(&world, old, "k").as_deref(), Some("now"));
    set(&mut world, old, DiskFault::RollBack);
    assert_eq!(on_disk(&world, old, "k").as_deref(), Some("then"));
    let event = HappeningKind::DiskSet { peer: old, fault: DiskFault::RollBack };
    assert!(happened(&world, &event) && event.to_string().contains("outside Raft's model"));
}

fn with_driver_bugs(seed: u64, bugs: DriverBugs) -> (World, u64) {
    let mut world = World::with_driver_bugs(&Scenario::new(seed), Rules::default(), bugs).unwrap();
    let leader = elect(&mut world);
    run_for(&mut world, SECOND);
    (world, leader)
}

/// Sends a write and crashes the leader while its disk is writing.
fn crash_in_mid_write(world: &mut World, leader: u64) {
    send(world, put_op("k", "v"), None);
    run_while(world, SECOND, |world| !world.node(leader).unwrap().is_writing());
    apply(world, Command::Crash { peer: leader });
}

#[test]
fn a_driver_that_writes_the_engines_one_by_one_tears_a_write_and_an_honest_one_never() {
    let torn = |bugs: DriverBugs| -> usize {
        (0..20)
            .map(|seed| {
                let (mut world, leader) = with_driver_bugs(seed, bugs);
                crash_in_mid_write(&mut world, leader);
                count(&world, |w| matches!(w, HappeningKind::Torn { .. }))
            })
            .sum()
    };
    assert!(torn(DriverBugs { torn_batches: true, ..DriverBugs::default() }) > 5);
    assert_eq!(torn(DriverBugs::default()), 0);
}

#[test]
fn a_driver_that_checks_no_checksum_serves_a_damaged_record() {
    let served =
        |bugs: DriverBugs| {
            let (mut world, leader) = with_driver_bugs(21, bugs);
            put(&mut world, "k", "value");
            run_for(&mut world, SECOND);
            let records = world.node(leader).unwrap().disk().raft.iter().count();
            let kv = world.node(leader).unwrap().disk().kv.iter().map(|(key, _)| key.clone());
            let at = kv.into_iter().position(|key| key[..] == b"default_k"[..]).unwrap();
            apply(&mut world, Command::Crash { peer: leader });
            let record = (records + at) as u64;
            set(&mut world, leader, DiskFault::Corrupt { record });
            apply(&mut world, Command::Restart { peer: leader });
            world.node(leader).unwrap().peer().map(|peer| {
                String::from_utf8(peer.kv().get(b"default_k").unwrap().to_vec()).unwrap()
            })
        };
    assert_eq!(served(DriverBugs::default()), None);
    let served = served(DriverBugs { unchecked_records: true, ..DriverBugs::default() });
    assert!(served.is_some_and(|value| value != "value"));
}

#[test]
fn a_driver_that_sends_early_is_caught_at_its_first_message() {
    let scenario = Scenario::new(22);
    let bugs = DriverBugs { early_messages: true, ..DriverBugs::default() };
    let mut world = World::with_driver_bugs(&scenario, Rules::default(), bugs).unwrap();
    world.run_until(2 * SECOND);
    assert_eq!(world.violation().unwrap().invariant, Invariant::Outbox);
}

#[test]
fn a_driver_that_ignores_errors_goes_on_without_its_write() {
    let (mut world, leader) =
        with_driver_bugs(23, DriverBugs { ignored_errors: true, ..DriverBugs::default() });
    set(&mut world, leader, DiskFault::Full);
    send(&mut world, put_op("k", "v"), None);
    world.run_until(world.now_us() + SECOND);
    assert!(is_up(&world, leader));
    assert_eq!(on_disk(&world, leader, "k"), None, "it says so, and has nothing");
    assert_eq!(world.violation().unwrap().peer, leader);
}

/// The rule that a cluster with this bug in its drivers breaks under random faults.
fn caught(bugs: DriverBugs, change: fn(&mut Settings)) -> Invariant {
    let nemesis = NemesisSettings { faults_us: Some(10 * SECOND), ..NemesisSettings::default() };
    let trial = RunConfig { nemesis, variant: bugs.into(), tweak: change, bug: None };
    let verdicts = (0..100).map(|seed| trial.run(seed).unwrap());
    verdicts.filter_map(|verdict| verdict.violation).next().expect("it shows").invariant
}

/// Compacts logs early, so that a peer that was away needs a snapshot.
fn short_logs(settings: &mut Settings) {
    (settings.log_gc_ticks, settings.log_gc_entries) = (1, 2);
}

#[test]
#[ignore = "slow: cargo xtask test slow"]
fn drivers_that_forget_keep_or_mix_up_what_they_write_are_caught() {
    let honest = DriverBugs::default();
    let any = |_: &mut Settings| {};
    let votes = caught(DriverBugs { forgotten_votes: true, ..honest }, any);
    assert!(matches!(votes, Invariant::VoteOnce | Invariant::DiskMirror), "{votes}");
    let terms = caught(DriverBugs { forgotten_terms: true, ..honest }, any);
    assert_eq!(terms, Invariant::Outbox);
    let tails = caught(DriverBugs { kept_tails: true, ..honest }, any);
    assert_eq!(tails, Invariant::DiskMirror);
    let early = caught(DriverBugs { early_receipts: true, ..honest }, any);
    assert_eq!(early, Invariant::CommitDurability);
    let stale = caught(DriverBugs { stale_receipts: true, ..honest }, short_logs);
    assert_eq!(stale, Invariant::Outbox);
}

#[test]
fn a_driver_that_sends_no_snapshots_breaks_convergence() {
    let bugs = DriverBugs { unsent_snapshots: true, ..DriverBugs::default() };
    assert_eq!(caught(bugs, short_logs), Invariant::Convergence);
}

/// The order in which messages are sent decides how long each one travels.
#[test]
fn a_driver_with_a_random_send_order_gives_different_runs() {
    for order in [SendOrder::Map, SendOrder::Hash { bits: 64 }, SendOrder::Hash { bits: 32 }] {
        let variant = DriverBugs { order, ..DriverBugs::default() }.into();
        let nemesis = NemesisSettings { faults_us: Some(SECOND), ..NemesisSettings::default() };
        let trial = RunConfig { nemesis, variant, tweak: |_| {}, bug: None };
        let verdict = trial.run_twice(1).unwrap();
        assert_eq!(verdict.violation.map(|v| v.invariant), Some(Invariant::Determinism));
    }
}

#[test]
fn a_crash_point_holds_for_writes_that_wait_for_a_sync_too() {
    let (mut world, leader) = led_with(24, |settings| settings.write_back_us = SECOND);
    let follower = leader % 5 + 1;
    apply(&mut world, Command::CrashAt { peer: follower, point: CrashPoint::AfterAnswers });
    put(&mut world, "k", "v");
    run_for(&mut world, SECOND);
    assert!(!is_up(&world, follower));
}

#[test]
fn healing_all_mends_every_disk_and_starts_every_peer() {
    let (mut world, leader) = led(25);
    let faults = [
        DiskFault::Full,
        DiskFault::FailSync,
        DiskFault::FailWrite,
        DiskFault::Corrupt { record: 3 },
        DiskFault::Slow { sync: Span { min_us: SECOND, max_us: SECOND } },
    ];
    for (peer, fault) in (1..).zip(faults) {
        set(&mut world, peer, fault);
    }
    send(&mut world, put_op("k", "v"), None);
    run_for(&mut world, 5 * SECOND);
    assert!((1..=5).any(|id| !is_up(&world, id)), "led by n{leader}");
    apply(&mut world, Command::HealAll);
    assert!((1..=5).all(|id| is_up(&world, id)));
    run_for(&mut world, 5 * SECOND);
    put(&mut world, "k", "w");
}

#[test]
fn amnesia_may_break_the_rules_but_no_peer() {
    let classes = vec![FaultClass::Amnesia, FaultClass::Crashes, FaultClass::Partitions];
    let settings =
        NemesisSettings { classes, faults_us: Some(10 * SECOND), ..NemesisSettings::default() };
    for seed in 0..12 {
        let nemesis = Nemesis::new(seed, &settings);
        let mut world = World::new(&nemesis.scenario).unwrap();
        world.run_until(nemesis.well_us);
        if world.violation().is_some() {
            assert!(world.nodes().any(|(_, node)| node.is_outside_the_model()), "seed {seed}");
        }
    }
}
