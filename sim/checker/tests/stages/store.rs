//! The clients of a student's store, and live play with one.

use raft_model::scenario::{Command, Op, TimedCommand};
use raft_recording::{Action, AnswerOutcome, ClientAction};

use super::*;

fn answers_in(recording: &Recording) -> Vec<(AnswerOutcome, String)> {
    let answer = |action: &Action| match action {
        Action::Client(line) => match &**line {
            ClientAction::Answer(it) => Some((it.outcome, it.value.to_string())),
            _ => None,
        },
        _ => None,
    };
    recording.events().iter().filter_map(|event| answer(&event.action)).collect()
}

fn play(commands: &[(u64, Command)], seconds: u64) -> Recording {
    let timed = |(second, command): &(u64, Command)| TimedCommand {
        at_us: second * 1_000_000,
        command: command.clone(),
    };
    let commands = commands.iter().map(timed).collect();
    let job = Job::Live {
        code: REFERENCE.into(),
        stage: 11,
        seed: 1,
        commands,
        until_us: seconds * 1_000_000,
    };
    let [JobUpdate::Played { run, mistake: None }] = &answers(&job)[..] else {
        panic!("not played")
    };
    Recording::read(&run.recording).unwrap()
}

#[test]
fn a_value_outlasts_the_leader_that_wrote_it() {
    let put = (0, Command::request(Op::Put { key: "x".into(), value: "8".into() }));
    let written = play(std::slice::from_ref(&put), 2);
    let leads =
        |action: &Action| matches!(action, Action::Propose { .. }).then(|| action.peer())?;
    let peer = written.events().iter().find_map(|event| leads(&event.action)).unwrap();
    let get = (2, Command::request(Op::Get { key: "x".into() }));
    let recording = play(&[put, (2, Command::Crash { peer }), get], 5);
    assert_eq!(
        answers_in(&recording),
        [(AnswerOutcome::Ok, String::new()), (AnswerOutcome::Ok, "8".into())]
    );
    assert!(recording.findings().is_empty());
}

#[test]
fn a_client_repeats_a_write_only_from_the_stage_of_retries_on() {
    let gives_up = |check| {
        let recording = record(REFERENCE, check).recording.unwrap();
        let answers = answers_in(&recording);
        assert_eq!(answers.len(), recording.requests().len());
        answers.iter().any(|(outcome, _)| *outcome == AnswerOutcome::Maybe)
    };
    assert!(gives_up("store-restart") && !gives_up("lost-answer"));
}

#[test]
fn a_wrong_reply_has_the_line_that_gave_it() {
    let reply = r#"if (request.op === "get") return this.reply(request, "wrong");"#;
    let code =
        replaced(REFERENCE, "onRequest(request) {", &format!("onRequest(request) {{\n{reply}"));
    let recording = record(&code, "store-restart").recording.unwrap();
    let step = recording.step_of_fact(recording.main_finding().unwrap(), 1).unwrap();
    assert_eq!((1..).zip(code.lines()).find(|(_, it)| *it == reply).unwrap().0, step.lines[0]);
}
