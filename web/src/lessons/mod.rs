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
//! `gallery/returning-peer.json` has an example of everything. `docs/link.md` describes the fields,
//! `docs/scenario.md` the run and its settings, `docs/faults.md` the commands.
//!
//! 1. **Write `gallery/<id>.json`**, and add the id to the list in `gallery.rs`.
//! 2. **Write `gallery/<id>.test.json`**: for each step what its text claims (`expects`), as
//!    [checks](raft_sim::lesson::Check), and for each task other commands with which a reader may do
//!    it (`other_way`). It is not part of the page.
//! 3. **Play it**: `cargo test -p raft-web --lib lessons`. The tests read it quickly, slowly, in the
//!    other way, with "Show me", and by skipping everything. Where something fails, they print all
//!    peers and logs. `raft-sim replay gallery/<id>.json` shows the run before the first step.
//!
//! The rules for a good lesson, as far as tests can check them:
//!
//! - A step says in one or two short sentences what one sees: 220 characters at most. Tasks name the
//!   buttons of the page as they are, in “quotes”.
//! - Time is paused while one reads. `play_us` says how long it runs when a step begins; stop
//!   where the text is true. The same commands at the same moment give the same run, so a text may
//!   say which peer is first. After a task that can be done in several ways it had better not.
//! - A task is one thing to do. Time is paused until the reader does it, and again once the
//!   `check` holds: the next step tells what comes of it. If a task needs several commands, time
//!   runs between them, so nobody may campaign by itself then: give the run an `election_tick` of
//!   10000.
//! - The check is strict: it also says what the next step needs, such as the peers that are still up.
//! - The question comes last and asks for what was just seen. Each answer has its reason.
//! - Terms begin at 0 and logs at 1 (`"first_index": 1`).
//! - To compare, or to repeat a run without its bug, let a step begin another run (`scenario`). To
//!   show what a bug leads to, name the rule that ends the run (`end_rule`).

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

/// View settings of a link: the id of a lesson of the page, and the place of the reader.
pub(crate) const LESSON_ID: &str = "story";
pub(crate) const LESSON_STEP: &str = "step";
