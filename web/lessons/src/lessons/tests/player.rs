use raft_model::scenario::{Command, Op, TimedCommand};
use raft_page_texts::Lang;
use raft_world::sharing::SharedRun;
use raft_world::sharing::lesson::{Check, On};

use super::reader::Reader;
use crate::lessons::{Lesson, LessonAction, renewed};

/// A lesson with two runs of three peers. The election time-out is so long that no peer starts an
/// election by itself.
const LESSON: &str = r#"{
  "scenario": {
    "version": 1, "seed": 1, "peers": 3, "settings": { "election_tick": 10000, "first_index": 1 }
  },
  "scene": {
    "title": "Crash",
    "speed": { "permille": 1000 },
    "steps": [
      { "text": "Peer 1 is elected.", "commands": [{ "campaign": { "peer": 1 } }], "play_us": 300000 },
      {
        "text": "Crash another one.", "play_us": 100000,
        "check": { "down": { "peer": 3 } },
        "solution": [{ "command": { "crash": { "peer": 3 } } }]
      },
      {
        "text": "It is down.", "play_us": 200000,
        "question": {
          "text": "Does peer 1 lead?", "answers": ["No", "Yes"], "right": 1, "reasons": ["Two do.", "So."]
        }
      },
      {
        "text": "Another cluster.", "play_us": 0, "moment": { "at_us": 500000 },
        "scenario": { "version": 1, "seed": 2, "peers": 5 }
      },
      { "text": "The end.", "play_us": 100000 }
    ]
  }
}"#;

fn open() -> Reader {
    Reader::open(&SharedRun::from_json(LESSON).unwrap())
}

/// Returns a reader who has reached `step` and watched it until time paused.
fn open_at(step: usize) -> Reader {
    let mut reader = open();
    while reader.player.step_number() < step {
        reader.act(LessonAction::Next);
    }
    reader.look_on();
    reader
}

fn now_us(reader: &Reader) -> u64 {
    reader.simulation.world().now_us()
}

fn branches(reader: &Reader) -> usize {
    reader.simulation.timeline().branches().len()
}

#[test]
fn the_card_writes_the_key_of_a_task_even_if_the_lessons_run_has_written_it() {
    let mut shared = SharedRun::from_json(LESSON).unwrap();
    let command = Command::request(Op::Put { key: "a".into(), value: "1".into() });
    shared.scenario.commands.push(TimedCommand { at_us: 0, command });
    let check = Check::Value { key: "a".into(), value: Some("2".into()), on: On::default() };
    shared.scene.as_mut().unwrap().steps[1].check = Some(Check::All { of: vec![check] });
    let mut reader = Reader::open(&shared);
    reader.look_on();
    assert!(reader.simulation.next_write_text().starts_with("a2="));
    reader.act(LessonAction::Next);
    reader.look_on();
    assert!(reader.simulation.next_write_text().starts_with("a="));
}

#[test]
fn time_runs_only_as_long_as_a_step_needs_it() {
    let mut reader = open();
    reader.look_on();
    assert_eq!(now_us(&reader), 300_000);
    reader.act(LessonAction::Next);
    reader.look_on();
    assert_eq!(now_us(&reader), 400_000);
    assert!(!reader.player.is_done());
    reader.command(&Command::isolate(2));
    assert!(reader.simulation.is_running(), "the reader has begun with the task");
    reader.command(&Command::Crash { peer: 3 });
    assert!(reader.player.is_done() && !reader.simulation.is_running());
    reader.command(&Command::Restart { peer: 3 });
    assert!(reader.player.is_done(), "what was done is done");
}

#[test]
fn what_the_reader_tries_changes_no_later_step() {
    let mut reader = open_at(0);
    reader.command(&Command::Crash { peer: 1 });
    reader.simulation.timeline_mut().run_until(9_000_000, || true);
    reader.act(LessonAction::Next);
    assert_eq!(now_us(&reader), 300_000);
    assert!(reader.holds(&Check::Leads { peer: 1 }) && !reader.simulation.is_in_the_past());
    assert_eq!(branches(&reader), 2, "it stays as a branch");
}

#[test]
fn what_held_before_the_task_does_not_solve_it() {
    let mut reader = open_at(2);
    reader.act(LessonAction::Back);
    reader.act(LessonAction::Again);
    reader.look_on();
    assert!(!reader.player.is_done());
    reader.simulation.timeline_mut().go_to_time(0);
    assert!(!reader.player.watch(&mut reader.simulation));
}

#[test]
fn going_back_in_steps_goes_back_in_time_and_forward_again_to_the_same_moment() {
    let mut reader = open_at(2);
    let (moment, branches_before) = (reader.simulation.timeline().moment(), branches(&reader));
    reader.act(LessonAction::Back);
    assert!(reader.holds(&Check::Down { peer: 3 }) && reader.player.is_done());
    reader.act(LessonAction::Next);
    reader.look_on();
    assert_eq!((reader.player.step_number(), reader.simulation.timeline().moment()), (2, moment));
    assert_eq!(branches(&reader), branches_before);
}

#[test]
fn a_task_that_is_done_again_begins_the_later_steps_again() {
    let mut reader = open_at(2);
    reader.act(LessonAction::Back);
    reader.act(LessonAction::Again);
    reader.look_on();
    reader.command(&Command::Crash { peer: 2 });
    reader.command(&Command::Crash { peer: 3 });
    reader.act(LessonAction::Next);
    assert!(reader.holds(&Check::Down { peer: 2 }), "the reader has done that, too");
}

#[test]
fn after_a_new_start_a_later_task_and_question_are_open_again() {
    let mut reader = open_at(1);
    reader.command(&Command::Crash { peer: 3 });
    reader.act(LessonAction::Next);
    reader.act(LessonAction::Answer(1));
    reader.act(LessonAction::GoTo(0));
    reader.act(LessonAction::Next);
    reader.look_on();
    assert_eq!(reader.player.step_number(), 1);
    assert!(!reader.player.is_done() && reader.holds(&Check::Up { peer: 3 }));
    reader.command(&Command::Crash { peer: 3 });
    reader.act(LessonAction::Next);
    assert!(reader.player.view(Lang::En).question.unwrap().is_open);
}

#[test]
fn a_skipped_task_is_solved_from_its_beginning() {
    let mut reader = open_at(1);
    reader.command(&Command::Crash { peer: 2 });
    reader.act(LessonAction::Next);
    assert_eq!(reader.player.step_number(), 1, "Next first shows the solution");
    assert!(reader.holds(&Check::Down { peer: 3 }) && reader.holds(&Check::Up { peer: 2 }));
}

#[test]
fn a_step_can_begin_another_run_and_the_first_one_comes_back() {
    let mut reader = open_at(3);
    let seed = |reader: &Reader| reader.simulation.world().scenario().seed;
    assert_eq!((seed(&reader), now_us(&reader)), (2, 500_000));
    let serial = reader.simulation.serial();
    reader.act(LessonAction::Back);
    assert!(seed(&reader) == 1 && reader.holds(&Check::Down { peer: 3 }));
    assert_ne!(reader.simulation.serial(), serial);
    reader.act(LessonAction::Next);
    assert_eq!((seed(&reader), now_us(&reader)), (2, 500_000));
}

#[test]
fn a_guess_is_final_and_shows_the_reasons_until_the_step_is_played_again() {
    let mut reader = open_at(2);
    let seen = |reader: &Reader| {
        let view = reader.player.view(Lang::En);
        let question = view.question.unwrap();
        (question.given, question.right, view.text)
    };
    reader.act(LessonAction::Answer(7));
    assert_eq!(seen(&reader), (None, None, "It is down.".into()));
    reader.act(LessonAction::Answer(0));
    reader.act(LessonAction::Answer(1));
    assert_eq!(seen(&reader), (Some(0), Some(1), "Two do. So.".into()));
    reader.act(LessonAction::Again);
    assert_eq!(seen(&reader), (None, None, "It is down.".into()));
    reader.act(LessonAction::Next);
    assert_eq!(seen(&reader), (None, Some(1), "So.".into()), "Next reveals the answer");
}

#[test]
fn the_answer_of_a_step_with_two_beats_comes_after_its_reveal_has_played() {
    let lesson = Lesson::by_id("newer-log").unwrap();
    let mut reader = Reader::open(&lesson.link());
    let asked = reader.player.view(Lang::En);
    reader.act(LessonAction::Answer(0));
    let playing = reader.player.view(Lang::En);
    assert!(reader.simulation.is_running() && playing.text == asked.text);
    assert_eq!(playing.question.map(|it| (it.given, it.right)), Some((Some(0), None)));
    reader.look_on();
    let told = reader.player.view(Lang::En);
    assert!(told.is_told && told.text != asked.text && told.question.unwrap().right == Some(1));
    reader.act(LessonAction::Back);
    assert_eq!(reader.player.view(Lang::En), asked);
}

#[test]
fn a_link_opens_where_the_reader_was() {
    for step in 0..5 {
        let mut reader = open_at(step);
        if step == 1 {
            reader.command(&Command::Crash { peer: 3 });
        }
        let mut again = Reader::resume(&reader.link());
        let place = |reader: &Reader| {
            (reader.player.step_number(), now_us(reader), reader.player.is_done())
        };
        assert_eq!(place(&again), place(&reader));
        again.act(LessonAction::Next);
        reader.act(LessonAction::Next);
        again.look_on();
        reader.look_on();
        assert_eq!(place(&again), place(&reader), "after step {step}");
        while again.player.step_number() > 0 {
            again.act(LessonAction::Back);
        }
        again.look_on();
        assert_eq!((now_us(&again), again.simulation.world().scenario().seed), (300_000, 1));
    }
}

#[test]
fn a_link_to_a_step_that_plays_lets_it_play_on() {
    let mut reader = open();
    reader.simulation.timeline_mut().run_until(50_000, || true);
    let mut again = Reader::resume(&reader.link());
    again.simulation.playback_mut().set_running(true);
    again.look_on();
    assert_eq!(now_us(&again), 300_000);
}

/// The lesson of a user as version 0.1.0 wrote it.
const RELEASED: &str = r#"{
  "scenario": { "version": 1, "seed": 7, "peers": 3 },
  "moment": { "events": 0, "at_us": 0 },
  "scene": {
    "title": "Mine",
    "steps": [
      { "text": "first" },
      {
        "text": "then", "moment": { "events": 200, "at_us": 2000000 },
        "commands": [{ "crash": { "peer": 1 } }], "check": { "up": { "peer": 1 } },
        "question": { "text": "Why?", "answers": ["a", "b"], "right": 1, "why": "so" }
      },
      { "text": "last" }
    ]
  }
}"#;

#[test]
fn a_lesson_of_a_released_version_is_played_as_it_was() {
    let mut reader = Reader::open(&SharedRun::from_json(RELEASED).unwrap());
    assert!(!reader.simulation.is_running(), "nothing happens in the first step");
    reader.act(LessonAction::Next);
    assert!(reader.holds(&Check::Down { peer: 1 }) && reader.simulation.is_running());
    reader.act(LessonAction::Answer(1));
    assert_eq!(reader.player.view(Lang::En).text, "so");
    reader.command(&Command::Restart { peer: 1 });
    assert!(reader.player.is_done() && reader.simulation.is_running(), "time runs on");
    reader.simulation.timeline_mut().run_until(5_000_000, || true);
    reader.act(LessonAction::Next);
    assert_eq!(now_us(&reader), 5_000_000, "the next step begins where the reader is");
}

#[test]
fn every_released_lesson_leads_to_one_that_is_shown() {
    let released = "first-election split-vote leader-crash disruptive-server pre-vote leader-transfer \
        lost-vote lost-disk replication partition log-repair commit-rule commit-rule-broken power-cut \
        stale-read read-index lease-drift snapshot flow-control members members-broken";
    for id in released.split_whitespace() {
        let lesson = Lesson::by_id(id).unwrap_or_else(|| panic!("{id} leads nowhere"));
        assert!(Lesson::all().any(|shown| shown == lesson), "{id}");
    }
    assert_eq!(released.split_whitespace().count(), 21);
    assert!(Lesson::by_id("no-such").is_none());
}

/// A link that version 0.1.0 created at step index 3 of the lesson `id`.
fn released_link(id: &str) -> SharedRun {
    let json =
        r#"{ "scenario": { "version": 1, "seed": 7, "peers": 5 }, "moment": { "at_us": 900000 } }"#;
    let mut shared = SharedRun::from_json(json).unwrap();
    shared.view = [("story", id), ("step", "3 1.50000 20.350000 20.350000 90.1350000")]
        .map(|(name, text)| (name.into(), text.into()))
        .into();
    shared
}

#[test]
fn a_link_into_an_older_lesson_opens_the_present_one_from_its_beginning() {
    for id in ["first-election", "pre-vote"] {
        let shared = renewed(&released_link(id)).unwrap();
        let reader = Reader::open(&shared);
        assert_eq!(reader.player.lesson(), Lesson::by_id(id));
        assert_eq!(reader.player.step_number(), 0);
        assert!(renewed(&shared).is_none(), "it is the present one");
    }
    assert!(renewed(&released_link("no-such")).is_none(), "the run opens without a lesson");
}

#[test]
fn a_link_into_a_lesson_of_the_page_opens_where_the_reader_was() {
    let lesson = Lesson::by_id("returning-peer").unwrap();
    let mut reader = Reader::open(&lesson.link());
    reader.act(LessonAction::GoTo(2));
    let mut shared = reader.link();
    assert!(renewed(&shared).is_none() && shared.scene.is_none());
    let again = Reader::resume(&shared);
    assert_eq!((again.player.lesson(), again.player.step_number()), (Some(lesson), 2));
    shared.view.insert("beat".into(), "999".into());
    assert_eq!(Reader::resume(&shared).player.step_number(), 0);
}

#[test]
fn a_link_into_a_lesson_names_this_version() {
    let link = Reader::open(&Lesson::story().link()).link().signed_by_somebody();
    assert_eq!(link.origin().program.as_deref(), Some(raft_world::sharing::PROGRAM_VERSION));
}
