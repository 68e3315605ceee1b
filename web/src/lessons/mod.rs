//! Guided lessons about Raft. Each runs a real cluster.
//!
//! | file | what it holds |
//! | --- | --- |
//! | `gallery/` | the lessons, one JSON file each |
//! | `gallery.rs` | the list of lessons, and where the ids of released versions lead |
//! | `player/` | plays a lesson, from the page or from a user |
//! | `progress.rs` | the lessons that the reader has finished |
//! | `test_output.rs` | the lessons for the output of a lab's test |
//! | `draft/` | the lesson that the user writes, as plain data |
//! | `check_form/` | every condition of a task as a form |
//!
//! # How to write a lesson
//!
//! `gallery/returning-peer.json` has an example of everything. `docs/lessons.md` describes the
//! fields, `docs/scenario.md` the run and its settings, `docs/faults.md` the commands.
//!
//! **Write `gallery/<id>.json`**, and add the id to the list in `gallery.rs`.
//!
//! **Write `gallery/<id>.test.json`**. For each step, `expects` lists the claims of the step's text
//! as [checks](raft_sim::lesson::Check). For each task, `other_way` lists other commands that solve
//! the task. Only the tests use this file.
//!
//! **Play the lesson** with `cargo test -p raft-web --lib lessons`. The tests play it quickly,
//! slowly, with `other_way`, with "Show me", and by skipping every task. A failing test prints all
//! peers and logs. `raft-sim replay gallery/<id>.json` shows the run before the first step.
//!
//! # Guidelines for a good lesson
//!
//! The tests check these guidelines as far as they can.
//!
//! **Text.** A step describes what the reader sees, in one or two short sentences of at most 220
//! characters in total. A task names buttons by their exact labels, in “quotes”.
//!
//! **Time.** Time is paused while the reader reads. `play_us` sets how long time runs when a step
//! begins. Choose it so that the text is true when time stops. The same commands at the same moment
//! give the same run, so a text may name the peer that acts first. Avoid this after a task that has
//! several solutions.
//!
//! **Task.** A task asks for one thing. Time is paused until the reader acts, and pauses again when
//! the `check` holds. The next step describes the result. If a task needs several commands, time
//! runs between the commands. Set `election_tick` to 10000 then, so that no peer starts an election
//! by itself.
//!
//! **Check.** The check also requires the state that the next step needs, such as which peers are
//! up.
//!
//! **Question.** The question comes last and asks about what the reader has just seen. Each answer
//! has a reason.
//!
//! **Numbers.** Terms begin at 0 and logs at 1 (`"first_index": 1`).
//!
//! **Several runs.** To compare two runs, or to repeat a run without its bug, let a step begin
//! another run (`scenario`). To show the consequence of a bug, name the invariant that ends the run
//! (`end_rule`).

pub(crate) mod check_form;
pub(crate) mod draft;
mod gallery;
mod player;
pub(crate) mod progress;
mod test_output;
#[cfg(test)]
mod tests;

pub(crate) use self::gallery::{Group, Lesson, renewed};
pub(crate) use self::player::{LessonAction, LessonPlayer, QuestionView};
pub(crate) use self::test_output::{lessons_for_output, lessons_for_symptom};

/// The view setting of a link that holds the id of a built-in lesson. `LESSON_STEP` holds the
/// reader's position in the lesson.
pub(crate) const LESSON_ID: &str = "story";
pub(crate) const LESSON_STEP: &str = "step";
