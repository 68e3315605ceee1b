//! Live play.

use raft_checker::driver::stages::LIVE_US_MAX;
use raft_checker::verdict::Failure;
use raft_model::scenario::{Command, Op, TimedCommand};
use raft_recording::{Action, Event};

use super::*;

const SECOND_US: u64 = 1_000_000;

fn job(code: &str, commands: &[(u64, Command)], until_us: u64) -> Job {
    let timed = |(second, command): &(u64, Command)| TimedCommand {
        at_us: second * SECOND_US,
        command: command.clone(),
    };
    Job::Live {
        code: code.into(),
        stage: 8,
        seed: 7,
        commands: commands.iter().map(timed).collect(),
        until_us,
    }
}

fn play(code: &str, commands: &[(u64, Command)], until_us: u64) -> Recording {
    match &answers(&job(code, commands, until_us))[..] {
        [JobUpdate::Played { run, mistake: None }] => Recording::read(&run.recording).unwrap(),
        other => panic!("{other:?}"),
    }
}

fn put(value: &str) -> Command {
    Command::request(Op::Put { key: "k".into(), value: value.into() })
}

#[test]
fn a_new_fault_changes_nothing_before_its_time() {
    let before = |recording: Recording| -> Vec<Event> {
        recording.events().iter().filter(|it| it.at_us < 3 * SECOND_US).cloned().collect()
    };
    let calm = play(REFERENCE, &[(1, put("a"))], 4 * SECOND_US);
    let harmed = play(REFERENCE, &[(1, put("a")), (3, Command::Crash { peer: 2 })], 6 * SECOND_US);
    assert!(harmed.events().iter().any(|it| it.action == Action::Crash { peer: 2, error: None }));
    assert_eq!(before(calm), before(harmed));
}

#[test]
fn all_five_peers_apply_a_write_after_the_faults_are_healed() {
    let commands = [
        (1, Command::Crash { peer: 1 }),
        (2, Command::isolate(2)),
        (4, Command::HealAll),
        (7, put("é\"")),
    ];
    let recording = play(REFERENCE, &commands, 8 * SECOND_US);
    let is_write = |it: &&Event| matches!(&it.action, Action::Apply { command: Some(text), .. } if &**text == "k=é\"");
    assert_eq!(recording.events().iter().filter(is_write).count(), 5);
    assert_eq!(Failure::of(&recording), None);
}

#[test]
fn a_write_before_the_first_election_waits_for_the_leader() {
    let recording = play(REFERENCE, &[(0, put("a"))], 3 * SECOND_US);
    let applied = recording.events().iter().filter(|it| matches!(it.action, Action::Apply { .. }));
    assert_eq!(applied.count(), 5);
}

#[test]
fn the_order_of_role_and_term_in_a_campaign_changes_nothing() {
    let changes = |campaign: &str| -> Vec<Action> {
        let code = format!(
            "class Peer extends Raft {{ onMessage() {{}} onTick() {{ if (!this.currentTerm) {{ {campaign} }} }} }}"
        );
        play(&code, &[], SECOND_US).events().iter().map(|it| it.action.clone()).collect()
    };
    assert_eq!(
        changes("this.role = 'candidate'; this.currentTerm++;"),
        changes("this.currentTerm++; this.role = 'candidate';")
    );
}

#[test]
fn silent_peers_give_a_recording_of_at_most_a_minute_without_a_verdict() {
    let recording = play(SKELETON, &[(1, put("a"))], u64::MAX);
    assert_eq!(recording.end_us(), LIVE_US_MAX);
    assert_eq!(Failure::of(&recording), None);
}

#[test]
fn a_mistake_ends_the_recording() {
    let code = replaced(REFERENCE, "this.persist(); // the command", "this.log.push(command);");
    let [JobUpdate::Played { run, mistake: Some(mistake) }] =
        &answers(&job(&code, &[(2, put("a"))], LIVE_US_MAX))[..]
    else {
        panic!("no mistake");
    };
    assert_eq!((&*mistake.kind, mistake.at_us), ("no_array", Some(2 * SECOND_US)));
    assert_eq!(Recording::read(&run.recording).unwrap().end_us(), 2 * SECOND_US);
}

#[test]
fn impossible_commands_are_refused() {
    let unordered = vec![(2, Command::Heal), (1, Command::Heal)];
    for commands in
        [vec![(1, Command::Crash { peer: 6 })], vec![(1, Command::Pause { peer: 1 })], unordered]
    {
        let all = answers(&job(REFERENCE, &commands, 3 * SECOND_US));
        assert!(
            matches!(&all[..], [JobUpdate::Mistake { mistake }] if mistake.kind == "bad_job"),
            "{all:?}"
        );
    }
}
