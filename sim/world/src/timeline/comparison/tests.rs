//! Tests of two runs side by side.

use raft_model::scenario::{Command, Op, Reads, Scenario, Settings};

use super::*;
use crate::world::World;

fn timeline() -> Timeline {
    Timeline::new(World::new(&Scenario::new(7)).unwrap())
}

fn beside(here: &mut Timeline, change: SettingChange, until_us: u64) -> Comparison {
    let mut compare = Comparison::new(here, change).unwrap();
    for step in 1..=100 {
        here.run_until(until_us / 100 * step, || true);
        compare.follow(here, || true);
    }
    compare
}

#[test]
fn with_pre_vote_the_first_campaign_is_where_two_runs_part() {
    let mut here = timeline();
    let compare = beside(&mut here, SettingChange::PreVote(true), 2_000_000);
    let divergence = compare.divergence().unwrap();
    let (here_did, there_did) =
        (divergence.here.as_ref().unwrap(), divergence.there.as_ref().unwrap());
    assert_eq!((here_did.kind, there_did.kind), (EventKind::Tick, EventKind::Tick));
    assert_eq!(here_did.at_us, there_did.at_us);
    // A vote request waits until the new term is durable. A pre-vote request does not, because
    // it changes no term.
    assert_eq!(here_did.sent, []);
    assert_eq!(there_did.sent[0].0, Some(MessageType::MsgRequestPreVote));
    assert_eq!(there_did.sent[0].1.len(), 4);
    assert_eq!(compare.world().now_us(), here.world().now_us());
}

#[test]
fn a_setting_without_effect_gives_identical_runs() {
    let mut here = timeline();
    let compare = beside(&mut here, SettingChange::Reads(Reads::Log), 2_000_000);
    assert_eq!(compare.divergence(), None);
    assert_eq!(
        compare.progress.event - compare.other.start().events,
        here.world().events_handled()
    );
    assert_eq!(compare.world().digest(), {
        let settings = Settings { reads: Reads::Log, ..Default::default() };
        let scenario = Scenario { settings, ..Scenario::new(7) };
        let mut world = World::new(&scenario).unwrap();
        world.run_until(2_000_000);
        world.digest()
    });
}

#[test]
fn commands_are_applied_to_both_runs_at_the_same_time() {
    let mut here = timeline();
    let mut compare = beside(&mut here, SettingChange::Reads(Reads::Log), 2_000_000);
    here.apply(Command::request(Op::Get { key: "k".into() })).unwrap();
    compare.follow(&here, || true);
    assert_eq!(compare.world().last_request(), 1);
    assert_eq!(compare.divergence(), None);
    here.run_until(3_000_000, || true);
    compare.follow(&here, || true);
    let divergence = compare.divergence().unwrap();
    assert!(divergence.here.as_ref().unwrap().at_us > 2_000_000);
    assert_eq!(divergence.here.as_ref().unwrap().kind, EventKind::Asked);
}

#[test]
fn both_go_back_together_and_stand_after_the_same_event_where_they_part() {
    let mut here = timeline();
    let mut compare = beside(&mut here, SettingChange::PreVote(true), 2_000_000);
    let event = compare.divergence().unwrap().event;
    for number in [event, event - 1, event - 3] {
        here.go_to_event(number);
        compare.follow(&here, || true);
        assert_eq!(compare.world().events_handled(), number);
        assert_eq!(compare.world().now_us(), here.world().now_us());
    }
}

#[test]
fn another_branch_is_compared_from_the_start_on() {
    let mut here = timeline();
    let mut compare = beside(&mut here, SettingChange::PreVote(true), 2_000_000);
    let first = compare.divergence().cloned();
    here.go_to_time(1_000_000);
    here.apply(Command::Crash { peer: 1 }).unwrap();
    here.run_until(1_500_000, || true);
    compare.follow(&here, || true);
    compare.follow(&here, || true);
    assert!(!compare.world().node(1).unwrap().is_up());
    assert_eq!(compare.divergence().is_some(), first.is_some_and(|d| d.event > 0));
}

#[test]
fn a_long_seek_is_spread_over_several_frames() {
    let mut here = timeline();
    here.run_until(5_000_000, || true);
    let mut compare = Comparison::new(&here, SettingChange::PreVote(true)).unwrap();
    compare.follow(&here, || false);
    assert!(compare.is_behind() && compare.world().now_us() < 5_000_000);
    compare.follow(&here, || true);
    assert!(!compare.is_behind() && compare.divergence().is_some());
}

#[test]
fn without_its_first_events_a_run_is_compared_at_the_same_time() {
    let mut here = timeline();
    here.run_until(3_000_000, || true);
    for change in SettingChange::all(&here.scenario()) {
        let mut compare = Comparison::new(&here, change).unwrap();
        compare.forgotten = true;
        compare.follow(&here, || true);
        assert_eq!(compare.world().now_us(), 3_000_000, "{change:?}");
    }
}

#[test]
fn every_setting_change_changes_one_setting() {
    let scenario = Scenario { bug: Some(4), ..Scenario::new(7) };
    assert_eq!(SettingChange::all(&scenario).len(), 14);
    for change in SettingChange::all(&scenario) {
        let changed = change.apply_to(&scenario);
        assert_ne!(changed, scenario, "{change:?}");
        assert_eq!(World::validate_scenario(&changed), Ok(()), "{change:?}");
    }
    assert_eq!(SettingChange::Bug(Some(9)).apply_to(&scenario).bug, Some(9));
}

#[test]
fn a_wrong_reply_stops_the_second_run_if_its_bug_is_the_change() {
    let scenario = crate::bugs::MinimalScenario::of(58).unwrap().scenario();
    let mut here = Timeline::new(World::new(&Scenario { bug: None, ..scenario }).unwrap());
    let compare = beside(&mut here, SettingChange::Bug(Some(58)), 2_000_000);
    assert!(here.world().violation().is_none() && compare.world().violation().is_some());
}

#[test]
fn a_link_names_each_change_and_a_timeout_becomes_ticks() {
    let scenario = Scenario::new(1);
    for change in SettingChange::all(&scenario).into_iter().chain([SettingChange::Bug(Some(4))]) {
        assert_eq!(SettingChange::parse(&change.to_string()), Some(change));
    }
    let ticks = |us| SettingChange::ElectionTimeout(us).apply_to(&scenario).settings.election_tick;
    let tick_us = scenario.settings.tick_us;
    assert_eq!([30 * tick_us, 30 * tick_us + 1, u64::MAX].map(ticks), [30, 31, u32::MAX]);
}

#[test]
fn the_second_run_keeps_its_setting_when_the_first_one_is_configured() {
    use raft_model::scenario::NewSettings;
    let configure = |here: &mut Timeline, ticks| {
        let new = NewSettings {
            election_tick: Some(ticks),
            log_gc_entries: Some(ticks.into()),
            ..NewSettings::default()
        };
        here.run_until(here.world().now_us() + 1_000_000, || true);
        here.apply(Command::Configure(Box::new(new))).unwrap();
    };
    let mut here = Timeline::new(World::new(&Scenario::new(1)).unwrap());
    configure(&mut here, 40);
    let uncured = SettingChange::ElectionTimeout(500_000);
    assert!(SettingChange::all(&here.scenario()).contains(&uncured));
    let mut comparison = Comparison::new(&here, uncured).unwrap();
    configure(&mut here, 50);
    here.run_until(3_000_000, || true);
    comparison.follow(&here, || true);
    let second = comparison.world().present().settings;
    assert_eq!((second.election_tick, second.log_gc_entries), (10, 50));
}

#[test]
fn a_configure_that_does_nothing_rules_out_no_change() {
    use raft_model::scenario::{NewSettings, TimedCommand};
    let mut scenario = Scenario::new(1);
    let changes = SettingChange::all(&scenario);
    let invalid = NewSettings { reads: Some(Reads::Lease), ..NewSettings::default() };
    assert!(invalid.applied_to(scenario.settings).is_err());
    let command = Command::Configure(Box::new(invalid));
    scenario.commands.push(TimedCommand { at_us: 1_000, command });
    assert_eq!(SettingChange::all(&scenario), changes);
}

#[test]
fn the_second_run_keeps_its_loss_whether_it_begins_before_or_after_a_healing() {
    for command in [Command::HealAll, Command::SetLoss { permille: 1 }] {
        let mut here = timeline();
        let early = beside(&mut here, SettingChange::Loss(1_000), 100_000);
        here.apply(command).unwrap();
        let late = Comparison::new(&here, SettingChange::Loss(1_000)).unwrap();
        here.run_until(3_000_000, || true);
        assert!(here.world().leader().is_some());
        for mut comparison in [early, late] {
            comparison.follow(&here, || true);
            assert_eq!(comparison.world().leader(), None);
        }
    }
}
