//! Message filters.

use raft_core::eraftpb::MessageType;
use raft_model::scenario::{
    Command, FilterAction, FlightFault, Links, MessageFilter, MessageKind, Quantity, ScenarioError,
};
use raft_world::{HappeningKind, World};

use super::*;

fn rule(on: Links, kinds: &[MessageKind], what: FilterAction) -> MessageFilter {
    MessageFilter { on, kinds: kinds.to_vec(), what, for_us: None, count: None }
}

fn make(world: &mut World, rule: MessageFilter) {
    apply(world, Command::Rule { rule });
}

fn follower_of(leader: u64) -> u64 {
    leader % 5 + 1
}

/// The times of sending and arrival of all messages of this type from `from` to `to` that were sent
/// after `since_us` and arrived.
fn arrived(
    world: &World,
    (from, to): (u64, u64),
    of: MessageType,
    since_us: u64,
) -> Vec<(u64, u64)> {
    let flights = world.happenings().filter_map(|happening| match &happening.what {
        HappeningKind::Delivered(flight) if (flight.from, flight.to) == (from, to) => {
            let kind = flight.message.message.as_deref()?.msg_type;
            (kind == of as i32 && flight.sent_us > since_us)
                .then_some((flight.sent_us, happening.at_us))
        }
        _ => None,
    });
    flights.collect()
}

const APPEND: MessageType = MessageType::MsgAppend;
const BEAT: MessageType = MessageType::MsgHeartbeat;

#[test]
fn a_rule_drops_the_messages_that_it_names_for_its_time_and_no_others() {
    let (mut world, leader) = led(1);
    let (deaf, other) = (follower_of(leader), follower_of(follower_of(leader)));
    let on = Links::One { from: leader, to: deaf };
    let appends = rule(on, &[MessageKind::Appends], FilterAction::Drop);
    make(&mut world, MessageFilter { for_us: Some(400_000), ..appends });
    let start_us = world.now_us();
    put(&mut world, "k", "v");
    world.run_until(start_us + 390_000);
    assert_eq!(arrived(&world, (leader, deaf), APPEND, start_us), []);
    assert!(!arrived(&world, (leader, deaf), BEAT, start_us).is_empty(), "heartbeats get through");
    assert!(!arrived(&world, (leader, other), APPEND, start_us).is_empty(), "others hear of it");
    assert_eq!(world.message_filters().count(), 1);
    run_for(&mut world, 2 * SECOND);
    assert_eq!(world.message_filters().count(), 0);
    let set =
        |w: &HappeningKind| matches!(w, HappeningKind::RuleSet { id: 1, rule } if rule.on == on);
    assert_eq!(count(&world, set), 1);
    assert!(happened(&world, &HappeningKind::RuleEnded { id: 1, released: 0 }));
    let later = arrived(&world, (leader, deaf), APPEND, start_us + 400_000);
    assert!(!later.is_empty(), "and then it catches up");
}

#[test]
fn messages_held_by_a_filter_arrive_when_it_ends() {
    let (mut world, leader) = led(2);
    let far = follower_of(leader);
    let on = Links::One { from: leader, to: far };
    make(&mut world, MessageFilter { for_us: Some(300_000), ..rule(on, &[], FilterAction::Hold) });
    let (start_us, end_us) = (world.now_us(), world.now_us() + 300_000);
    world.run_until(end_us - 1);
    let held: Vec<u64> = world.flights().filter(|f| f.held).map(|f| f.id).collect();
    let rule = world.message_filters().next().unwrap();
    assert!(held.len() > 2 && rule.held == held, "{held:?}");
    apply(&mut world, Command::Flight { id: held[0], fault: FlightFault::Drop });
    world.run_until(end_us);
    let all: Vec<(u64, u64)> = arrived(&world, (leader, far), BEAT, start_us);
    assert!(all.len() + 1 >= held.len().min(3) && all.iter().all(|(_, at_us)| *at_us == end_us));
    let released = held.len() - 1;
    assert!(happened(&world, &HappeningKind::RuleEnded { id: 1, released }));
}

#[test]
fn a_rule_that_is_cleared_ends_and_the_others_hold_on() {
    let (mut world, leader) = led(3);
    let into = |peer| rule(Links::Into { peer }, &[], FilterAction::Hold);
    let (one, two) = (follower_of(leader), follower_of(follower_of(leader)));
    make(&mut world, into(one));
    make(&mut world, into(two));
    run_for(&mut world, 200_000);
    apply(&mut world, Command::ClearRules { id: Some(1) });
    apply(&mut world, Command::ClearRules { id: Some(77) });
    assert!(world.flights().all(|flight| flight.held == (flight.to == two) || flight.to != one));
    assert_eq!(world.message_filters().map(|rule| rule.id).collect::<Vec<_>>(), [2]);
    apply(&mut world, Command::ClearRules { id: None });
    assert!(world.message_filters().next().is_none() && world.flights().all(|f| !f.held));
    make(&mut world, into(one));
    apply(&mut world, Command::HealAll);
    assert!(world.message_filters().next().is_none(), "healing ends rules, too");
}

#[test]
fn a_rule_delays_and_it_copies_as_often_as_it_says() {
    let (mut world, leader) = led(4);
    let far = follower_of(leader);
    let on = Links::One { from: leader, to: far };
    let slow = rule(on, &[MessageKind::Heartbeats], FilterAction::Delay { delay_us: 700_000 });
    make(&mut world, MessageFilter { count: Some(2), ..slow });
    let start_us = world.now_us();
    run_for(&mut world, 2 * SECOND);
    let beats = arrived(&world, (leader, far), BEAT, start_us);
    let late = beats.iter().filter(|(sent_us, at_us)| at_us - sent_us > 700_000).count();
    assert!(late == 2 && beats.len() > 4, "{beats:?}");
    assert_eq!(world.message_filters().next().unwrap().left, Some(0));

    let twice = rule(Links::All, &[], FilterAction::Duplicate { delay_us: 5_000 });
    make(&mut world, MessageFilter { count: Some(7), ..twice });
    run_for(&mut world, 2 * SECOND);
    assert_eq!(count(&world, |what| matches!(what, HappeningKind::Duplicated(_))), 7);
}

#[test]
fn a_rule_draws_no_chance() {
    // The random numbers of a message decide about its loss and its copies. A filter that matches
    // no message must not change them. Nor may a filter that drops all messages of a peer that is
    // down.
    let run = |rules: &[MessageFilter]| {
        let (mut world, leader) = led(5);
        let down = follower_of(leader);
        apply(&mut world, Command::Crash { peer: down });
        let fault = raft_model::scenario::LinkFault::Duplicate { permille: 300 };
        apply(&mut world, Command::Link { on: Links::All, fault });
        rules.iter().for_each(|rule| make(&mut world, rule.clone()));
        let start = world.happened();
        put(&mut world, "k", "v");
        run_for(&mut world, 3 * SECOND);
        let delivered = |what: &HappeningKind| match what {
            HappeningKind::Delivered(flight) => Some((flight.from, flight.to, flight.sent_us)),
            _ => None,
        };
        let times =
            world.happenings_after(start).filter_map(|h| Some((h.at_us, delivered(&h.what)?)));
        times.collect::<Vec<_>>()
    };
    let plain = run(&[]);
    let down = {
        let (_, leader) = led(5);
        follower_of(leader)
    };
    let meets_none = rule(Links::All, &[MessageKind::Snapshots], FilterAction::Drop);
    let to_the_dead = rule(Links::Into { peer: down }, &[], FilterAction::Drop);
    assert!(plain.len() > 50);
    assert_eq!(run(&[meets_none, to_the_dead]), plain);
}

#[test]
fn rules_that_say_nonsense_are_refused() {
    let refused = |rule: MessageFilter| {
        let command = Command::Rule { rule };
        command.validate(5).unwrap_err()
    };
    let on_all = |what| rule(Links::All, &[], what);
    assert_eq!(
        refused(rule(Links::Of { peer: 9 }, &[], FilterAction::Drop)),
        ScenarioError::NoPeer(9)
    );
    assert_eq!(
        refused(on_all(FilterAction::Delay { delay_us: 0 })).quantity(),
        Some(Quantity::Delay)
    );
    let never = MessageFilter { for_us: Some(0), ..on_all(FilterAction::Drop) };
    assert_eq!(refused(never).quantity(), Some(Quantity::TimeOfFilter));
    let none = MessageFilter { count: Some(0), ..on_all(FilterAction::Drop) };
    assert_eq!(refused(none).quantity(), Some(Quantity::NumberOfMessages));
    let long = r#"{"rule":{"rule":{"what":"drop","kinds":["votes","votes","votes","votes","votes","votes","votes","votes"]}}}"#;
    assert!(serde_json::from_str::<Command>(long).is_err(), "more kinds than there are");
}

#[test]
fn one_rule_too_many_ends_the_oldest() {
    let (mut world, _) = led(6);
    for _ in 0..65 {
        make(&mut world, rule(Links::All, &[MessageKind::Snapshots], FilterAction::Drop));
    }
    let ids: Vec<u64> = world.message_filters().map(|rule| rule.id).collect();
    assert_eq!((ids.len(), ids[0], ids[63]), (64, 2, 65));
    assert!(happened(&world, &HappeningKind::RuleEnded { id: 1, released: 0 }));
}
