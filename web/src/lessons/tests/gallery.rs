//! Plays every lesson of the page as different readers would, and checks its texts.

use std::fs;
use std::path::Path;

use raft_sim::lesson::{Check, SolutionCommand};
use raft_sim::{Command, from_json};
use serde::Deserialize;

use super::reader::Reader;
use crate::lessons::{Lesson, LessonAction};

/// The expectations for a lesson, from `gallery/<id>.test.json`.
#[derive(Debug, Deserialize)]
#[serde(deny_unknown_fields)]
struct Expected {
    steps: Vec<ExpectedStep>,
}

#[derive(Debug, Default, Deserialize)]
#[serde(default, deny_unknown_fields)]
struct ExpectedStep {
    /// The claims of the step's text. They hold when time is paused, before the task.
    expects: Vec<Check>,
    /// Other commands with which a reader may do the task.
    other_way: Vec<SolutionCommand>,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum ReadingStyle {
    /// Does each task as soon as the step begins.
    Quick,
    /// Thinks for ten minutes whenever time runs, and tries something else in between.
    Slow,
    /// Does each task in another way.
    Own,
    /// Lets the page do each task.
    Shown,
    /// Presses "Next step" at once.
    Skips,
}

fn expected(lesson: &Lesson) -> Expected {
    let file = Path::new("src/lessons/gallery").join(format!("{}.test.json", lesson.id));
    let text = fs::read_to_string(&file).unwrap_or_else(|_| panic!("there is no {file:?}"));
    from_json(&text).unwrap_or_else(|error| panic!("{}: {error}", lesson.id))
}

fn read(lesson: &Lesson, style: ReadingStyle) {
    let (content, expected) = (lesson.run().scene.as_ref().unwrap(), expected(lesson));
    assert_eq!(content.steps.len(), expected.steps.len(), "steps of {}.test.json", lesson.id);
    let mut reader = Reader::open(lesson.run());
    for (at, (step, expected)) in content.steps.iter().zip(&expected.steps).enumerate() {
        let place = |reader: &Reader| format!("{} {style:?} {}", lesson.id, reader.state());
        assert_eq!(reader.player.at(), at);
        let has_task = step.check.is_some();
        let is_last = at + 1 == content.steps.len();
        if style == ReadingStyle::Quick && has_task {
            reader.try_out(&step.solution, false);
        } else if style != ReadingStyle::Skips || is_last {
            reader.look_on();
            for check in &expected.expects {
                assert!(reader.holds(check), "{check:?} in {}", place(&reader));
            }
            assert!(!reader.player.is_done(), "done already: {}", place(&reader));
        }
        match style {
            ReadingStyle::Slow if has_task => reader.try_out(&step.solution, true),
            ReadingStyle::Slow => try_something_else(&mut reader),
            ReadingStyle::Own if has_task => {
                assert!(!expected.other_way.is_empty(), "no other way: {}", place(&reader));
                reader.try_out(&expected.other_way, false);
            }
            ReadingStyle::Shown if has_task => {
                reader.act(LessonAction::Show);
                reader.look_on();
            }
            _ => {}
        }
        let is_done = !has_task || reader.player.is_done() || style == ReadingStyle::Skips;
        assert!(is_done, "the task is not done: {}", place(&reader));
        if !is_last {
            reader.act(LessonAction::Next);
        }
    }
    assert!(reader.player.is_last());
}

/// Lets time run and breaks something. The next step must not depend on it.
fn try_something_else(reader: &mut Reader) {
    reader.simulation.playback_mut().set_running(true);
    reader.wait(5_000_000);
    if reader.simulation.world().violation().is_none() {
        reader.command(&Command::isolate(1));
        reader.wait(5_000_000);
    }
}

fn read_in_every_style(id: &str) {
    let lesson = Lesson::by_id(id).unwrap();
    let styles = [
        ReadingStyle::Shown,
        ReadingStyle::Quick,
        ReadingStyle::Skips,
        ReadingStyle::Own,
        ReadingStyle::Slow,
    ];
    styles.into_iter().for_each(|style| read(lesson, style));
}

macro_rules! lessons {
    ($($name:ident $id:literal)+) => {
        $(#[test]
        fn $name() {
            read_in_every_style($id);
        })+

        #[test]
        fn every_lesson_has_a_test() {
            for lesson in Lesson::all() {
                assert!([$($id),+].contains(&lesson.id), "{}", lesson.id);
            }
        }
    };
}

lessons! {
    first_election "first-election"
    split_vote "split-vote"
    leader_crash "leader-crash"
    returning_peer "returning-peer"
    replication "replication"
    partition "partition"
    newer_log "newer-log"
    log_repair "log-repair"
    commit_rule "commit-rule"
    first_entry "first-entry"
    power_cut "power-cut"
    snapshot "snapshot"
    lost_answer "lost-answer"
    same_index "same-index"
    stale_read "stale-read"
    lease_drift "lease-drift"
    leader_transfer "leader-transfer"
    members "members"
    timer_restart "timer-restart"
    lost_vote "lost-vote"
    late_vote "late-vote"
    shrinking_log "shrinking-log"
    heartbeat_check "heartbeat-check"
    commit_rule_broken "commit-rule-broken"
    match_index "match-index"
}
