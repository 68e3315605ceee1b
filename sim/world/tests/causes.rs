//! Every event has the number of the event that caused it.

use std::collections::BTreeMap;

use raft_core::eraftpb::MessageType;
use raft_model::network::MessageInFlight;
use raft_model::scenario::{Command, Scenario, TimedCommand};
use raft_world::{EventKind, Happening, HappeningKind, NextEvent, World};

use crate::cluster::*;

/// Runs event by event until `end` returns true. Returns all events.
fn events(world: &mut World, end: impl Fn(&World) -> bool) -> BTreeMap<u64, NextEvent> {
    let mut events = BTreeMap::new();
    while !end(world) && world.now_us() < 20 * SECOND {
        let upcoming = world.upcoming().unwrap();
        assert!(world.step());
        assert_eq!((upcoming.number, upcoming.at_us), (world.events_handled(), world.now_us()));
        assert!(upcoming.cause < upcoming.number, "{upcoming:?}");
        for happening in world.happenings().rev().take_while(|h| h.event == upcoming.number) {
            assert_eq!((happening.cause, happening.at_us), (upcoming.cause, upcoming.at_us));
        }
        events.insert(upcoming.number, upcoming);
    }
    events
}

fn delivered(world: &World, kind: MessageType) -> Vec<(&Happening, &MessageInFlight)> {
    let of_kind =
        |flight: &MessageInFlight| flight.message.message.as_ref().unwrap().msg_type() == kind;
    let all = world.happenings().filter_map(|happening| match &happening.what {
        HappeningKind::Delivered(flight) => Some((happening, &**flight)),
        _ => None,
    });
    all.filter(|(_, flight)| of_kind(flight)).collect()
}

#[test]
fn a_vote_is_caused_by_the_sync_of_the_vote_and_that_by_the_question() {
    let mut world = World::new(&Scenario::new(1)).unwrap();
    let events = events(&mut world, |world| leader(world).is_some());
    let votes = delivered(&world, MessageType::MsgRequestVoteResponse);
    assert!(!votes.is_empty());
    for (happening, vote) in votes {
        assert_eq!(happening.cause, vote.sent_by);
        let sync = events[&vote.sent_by];
        assert_eq!((sync.kind, sync.peer), (EventKind::Synced, vote.from));
        let question = events[&sync.cause];
        assert_eq!((question.kind, question.peer), (EventKind::Arrival, vote.from));
        assert_eq!(events[&question.cause].kind, EventKind::Synced, "of the candidate's own vote");
        let timer = events[&events[&question.cause].cause];
        assert_eq!((timer.kind, timer.peer), (EventKind::Tick, vote.to));
    }
}

#[test]
fn a_commit_leads_back_to_the_clients_request() {
    let mut world = World::new(&Scenario::new(2)).unwrap();
    let to = Some(elect(&mut world));
    world.run_until(world.now_us() + 5 * SECOND);
    let command = Command::Request { client: 0, op: put_op("k", "v"), to };
    let timed = TimedCommand { at_us: world.now_us(), command };
    world.plan(timed).unwrap();
    let before = world.happened();
    let commits = |world: &World| {
        let new = world
            .happenings()
            .find(|h| h.number > before && matches!(h.what, HappeningKind::Committed { .. }));
        new.map(|happening| happening.event)
    };
    let events = events(&mut world, |world| commits(world).is_some());
    let mut kinds = Vec::new();
    let mut number = commits(&world).unwrap();
    while number != 0 {
        kinds.push(events[&number].kind);
        number = events[&number].cause;
    }
    let expected = [
        EventKind::Arrival,
        EventKind::Synced,
        EventKind::Arrival,
        EventKind::Synced,
        EventKind::Asked,
        EventKind::Command,
    ];
    assert_eq!(kinds, expected, "acknowledged, stored, appended, stored, asked, requested");
}

/// A fault of a message on its way does not change its cause, which is the event that sent it.
#[test]
fn a_message_that_was_held_or_moved_is_still_caused_by_its_sender() {
    use raft_model::scenario::{LinkFault, Links};
    let mut world = World::new(&Scenario::new(3)).unwrap();
    elect(&mut world);
    world.apply(Command::Link { on: Links::All, fault: LinkFault::Clog }).unwrap();
    world.run_until(world.now_us() + SECOND);
    let held: Vec<u64> = world.flights().filter(|f| f.held).map(|f| f.id).collect();
    assert!(!held.is_empty());
    let before = world.happened();
    world.apply(Command::Heal).unwrap();
    let mut seen = 0;
    for happening in world.happenings().filter(|h| h.number > before) {
        if let HappeningKind::Delivered(flight) = &happening.what {
            assert_eq!(happening.cause, flight.sent_by);
            assert!(flight.sent_by > 0 && flight.sent_by < happening.event);
            seen += usize::from(held.contains(&flight.id));
        }
    }
    assert!(seen > 0);
}

#[test]
fn a_planned_command_is_as_one_of_the_scenario() {
    for seed in 0..5 {
        let mut dice = Dice::new(seed);
        let mut world = World::new(&scenario(seed, &mut dice)).unwrap();
        let start = world.clone();
        torment(&mut world, &mut dice);
        let mut again = start;
        for timed in world.scenario().commands.clone() {
            again.plan(timed).unwrap();
        }
        again.run_until(world.now_us());
        assert_eq!((again.digest(), again.scenario()), (world.digest(), world.scenario()));
        let late = TimedCommand { at_us: 0, command: Command::Heal };
        assert!(again.plan(late).is_err(), "what is past is past");
        assert_eq!(again.digest(), world.digest());
    }
}
