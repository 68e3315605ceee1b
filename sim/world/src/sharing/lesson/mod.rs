//! A lesson about a run: steps with a text, a question, and a task that is checked.
//!
//! | file | what it holds |
//! | --- | --- |
//! | `mod.rs` | the lesson and its steps |
//! | `reveal.rs` | the second beat of a step, and the pictures |
//! | `question.rs` | questions with several answers |
//! | `texts.rs` | translations, and the texts of one language |
//! | `check.rs`, `holds.rs` | conditions on a world, and whether they hold |
//!
//! Lessons come from unknown authors. All texts are plain, have a limited length and no control
//! characters, and are never interpreted as markup.

mod check;
mod holds;
mod question;
mod reveal;
mod texts;

use std::collections::BTreeMap;

use raft_model::input::bounded;
use raft_model::scenario::{Command, HOUR_US, Moment, Quantity, Scenario, ScenarioError, in_range};
use serde::{Deserialize, Serialize};

use self::texts::{LANGUAGES_MAX, validate_languages};
use crate::world::World;

pub use self::check::{Check, On, PeerRole, RequestState, Sending};
pub use self::question::Question;
pub use self::reveal::{Picture, Reveal};
pub use self::texts::{LessonTexts, QuestionTexts, StepTexts};

pub const STEPS_MAX: usize = 50;
const TITLE_BYTES_MAX: u64 = 300;
const TEXT_BYTES_MAX: u64 = 4_000;
const COMMANDS_MAX: usize = 32;
const KEY_BYTES_MAX: u64 = 256;
const LABS_MAX: usize = 8;
const WORDS_MAX: usize = 12;
/// The limit of a chapter, a source, a word and the label of an act.
const LABEL_BYTES_MAX: u64 = 120;
const LAB_BYTES_MAX: u64 = 40;
/// The highest playback speed, in virtual milliseconds per real second.
const PERMILLE_MAX: u64 = 1_024_000;

/// A lesson about a run.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct Lesson {
    /// The title, of 1 to 300 bytes.
    pub title: String,
    /// One sentence on what the lesson shows, of up to 300 bytes.
    #[serde(default, skip_serializing_if = "String::is_empty")]
    pub summary: String,
    /// Title and summary in other languages, by language code.
    #[serde(
        default,
        skip_serializing_if = "BTreeMap::is_empty",
        deserialize_with = "bounded::map::<_, _, LANGUAGES_MAX>"
    )]
    pub translations: BTreeMap<String, LessonTexts>,
    /// Maps a university course to the lab that this lesson helps with, for example `6.5840` to
    /// `3A`.
    #[serde(default, skip_serializing_if = "BTreeMap::is_empty")]
    pub labs: BTreeMap<String, String>,
    /// The playback speed. None keeps the previous speed.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub speed: Option<Speed>,
    /// The list of steps. It has 1 to 50 items.
    #[serde(deserialize_with = "bounded::list::<_, _, STEPS_MAX>")]
    pub steps: Vec<Step>,
}

/// The playback speed of a lesson.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "snake_case", deny_unknown_fields)]
pub enum Speed {
    /// The speed is low enough to follow each message, but waiting times are shortened.
    SlowMotion,
    /// A constant speed, in virtual milliseconds per real second. 1,000 is real time.
    Permille(u32),
}

/// A step of a lesson.
///
/// With [`play_us`](Self::play_us), virtual time stops when the step has played, and the reader's
/// actions do not affect later steps. Without `play_us`, virtual time keeps running in a step that
/// has commands or a check. The next step then begins at the moment that the reader has reached.
/// Lessons of version 0.1.0 have no `play_us`.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct Step {
    /// The text, of 1 to 4,000 bytes.
    pub text: String,
    /// The reader's task in words, of up to 4,000 bytes. If it is empty, the page describes the
    /// check.
    #[serde(default, skip_serializing_if = "String::is_empty")]
    pub task: String,
    /// Text and task in other languages, by language code.
    #[serde(
        default,
        skip_serializing_if = "BTreeMap::is_empty",
        deserialize_with = "bounded::map::<_, _, LANGUAGES_MAX>"
    )]
    pub translations: BTreeMap<String, StepTexts>,
    /// The part of the page that the step highlights.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub highlight: Option<Highlight>,
    /// A new run that begins with this step, such as the same scenario without its bug. None means
    /// that the current run continues.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub scenario: Option<Box<Scenario>>,
    /// The moment of the run at which the step begins. None means the present moment.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub moment: Option<Moment>,
    /// The commands that run when the step begins, at most 32.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub commands: Vec<Command>,
    /// The virtual time that passes after these commands, at most an hour. Then time stops. If the
    /// step has a task, time runs again from the reader's first action until the task is done.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub play_us: Option<u64>,
    /// A question for the reader, if the step has one.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub question: Option<Question>,
    /// The condition that ends the task, if there is one.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub check: Option<Check>,
    /// The commands that solve the task, at most 32. The page can show them to the reader.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub solution: Vec<SolutionCommand>,
    /// The name of the chapter that begins with this step, of up to 120 bytes.
    #[serde(default, skip_serializing_if = "String::is_empty")]
    pub chapter: String,
    /// The picture above the text. None means [`Picture::Both`].
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub picture: Option<Picture>,
    /// Up to 12 words of the texts that the page sets in bold, each of up to 120 bytes.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub words: Vec<String>,
    /// The sections and figures of the Raft paper that the step explains, such as `§5.4.2, Figure 8`.
    #[serde(default, skip_serializing_if = "String::is_empty")]
    pub paper: String,
    /// The sections of Ongaro's thesis that the step explains, such as `§9.6`.
    #[serde(default, skip_serializing_if = "String::is_empty")]
    pub thesis: String,
    /// The label of the button that starts the [`reveal`](Self::reveal), of up to 120 bytes.
    #[serde(default, skip_serializing_if = "String::is_empty")]
    pub act: String,
    /// What happens once the reader has acted or guessed.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub reveal: Option<Reveal>,
}

/// A command of a solution.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct SolutionCommand {
    /// The command. The page executes it when it shows the solution to the reader.
    pub command: Command,
    /// The delay before the next command, at most an hour.
    #[serde(default, skip_serializing_if = "is_zero")]
    pub wait_us: u64,
}

/// A part of the page that is highlighted.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "snake_case", deny_unknown_fields)]
pub enum Highlight {
    /// One peer of the cluster.
    Peer {
        /// The id of the peer.
        peer: u64,
    },
    /// The link from one peer to another.
    Link {
        /// The id of the sender.
        from: u64,
        /// The id of the receiver.
        to: u64,
    },
    /// An entry in the log of a peer.
    Entry {
        /// The id of the peer.
        peer: u64,
        /// The index of the entry.
        index: u64,
    },
    /// A key of the store.
    Key {
        /// The key, of 1 to 256 bytes.
        key: String,
    },
}

impl Lesson {
    /// Checks the limits that an author can exceed. Reading does not, so that a draft can be stored.
    ///
    /// Returns an error if a text is too long or has control characters, or if a step does not fit
    /// its cluster. `stores` is the number of stores until a step starts a new scenario.
    pub(crate) fn validate(&self, mut stores: u64) -> Result<(), ScenarioError> {
        text(Quantity::Title, &self.title, 1, TITLE_BYTES_MAX)?;
        text(Quantity::Summary, &self.summary, 0, TITLE_BYTES_MAX)?;
        validate_languages(&self.translations)?;
        self.translations.values().try_for_each(LessonTexts::validate)?;
        in_range(Quantity::NumberOfCourses, self.labs.len() as u64, 0, LABS_MAX as u64)?;
        for (course, part) in &self.labs {
            text(Quantity::NameOfCourse, course, 1, LAB_BYTES_MAX)?;
            text(Quantity::PartOfCourse, part, 1, LAB_BYTES_MAX)?;
        }
        if let Some(Speed::Permille(permille)) = self.speed {
            in_range(Quantity::Speed, permille.into(), 1, PERMILLE_MAX)?;
        }
        in_range(Quantity::NumberOfSteps, self.steps.len() as u64, 1, STEPS_MAX as u64)?;
        for step in &self.steps {
            if let Some(scenario) = &step.scenario {
                World::validate_scenario(scenario)?;
                stores = scenario.at_end().stores();
            }
            let solution = step.solution.iter().map(|it| &it.command);
            let revealed = step.reveal.iter().flat_map(|it| &it.commands);
            let commands = step.commands.iter().chain(solution).chain(revealed);
            stores = commands.fold(stores, |stores, command| command.stores_after(stores));
            step.validate(stores)?;
        }
        Ok(())
    }
}

impl Step {
    fn validate(&self, stores: u64) -> Result<(), ScenarioError> {
        text(Quantity::TextOfStep, &self.text, 1, TEXT_BYTES_MAX)?;
        text(Quantity::TaskOfStep, &self.task, 0, TEXT_BYTES_MAX)?;
        validate_languages(&self.translations)?;
        self.translations.values().try_for_each(StepTexts::validate)?;
        if let Some(highlight) = &self.highlight {
            highlight.validate(stores)?;
        }
        let commands = self.commands.len() as u64;
        in_range(Quantity::StepCommands, commands, 0, COMMANDS_MAX as u64)?;
        self.commands.iter().try_for_each(|command| command.validate(stores))?;
        in_range(Quantity::TimeOfStep, self.play_us.unwrap_or(0), 0, HOUR_US)?;
        let solution = self.solution.len() as u64;
        in_range(Quantity::SolutionCommands, solution, 0, COMMANDS_MAX as u64)?;
        for SolutionCommand { command, wait_us } in &self.solution {
            command.validate(stores)?;
            in_range(Quantity::WaitingTimeOfSolution, *wait_us, 0, HOUR_US)?;
        }
        validate_labels(&self.chapter, &self.act, &self.words)?;
        text(Quantity::SourceOfStep, &self.paper, 0, LABEL_BYTES_MAX)?;
        text(Quantity::SourceOfStep, &self.thesis, 0, LABEL_BYTES_MAX)?;
        self.reveal.as_ref().map_or(Ok(()), |reveal| reveal.validate(stores))?;
        self.question.as_ref().map_or(Ok(()), Question::validate)?;
        self.check.as_ref().map_or(Ok(()), |check| check.validate(stores))
    }
}

impl Highlight {
    fn validate(&self, stores: u64) -> Result<(), ScenarioError> {
        match self {
            Self::Peer { peer } | Self::Entry { peer, .. } => store(*peer, stores),
            Self::Link { from, to } => store(*from, stores).and_then(|()| store(*to, stores)),
            Self::Key { key } => in_range(Quantity::KeyLength, key.len() as u64, 1, KEY_BYTES_MAX),
        }
    }
}

#[allow(clippy::trivially_copy_pass_by_ref, reason = "serde wants it so")]
fn is_zero(number: &u64) -> bool {
    *number == 0
}

fn store(id: u64, stores: u64) -> Result<(), ScenarioError> {
    if (1..=stores).contains(&id) { Ok(()) } else { Err(ScenarioError::NoPeer(id)) }
}

fn validate_labels(chapter: &str, act: &str, words: &[String]) -> Result<(), ScenarioError> {
    text(Quantity::Chapter, chapter, 0, LABEL_BYTES_MAX)?;
    text(Quantity::Act, act, 0, LABEL_BYTES_MAX)?;
    in_range(Quantity::NumberOfWords, words.len() as u64, 0, WORDS_MAX as u64)?;
    words.iter().try_for_each(|word| text(Quantity::Word, word, 1, LABEL_BYTES_MAX))
}

/// Checks that a text is plain and not too long.
fn text(what: Quantity, text: &str, min: u64, max: u64) -> Result<(), ScenarioError> {
    in_range(what, text.len() as u64, min, max)?;
    // Characters that change the direction of writing can disguise a text.
    let turns = |c: char| matches!(c, '\u{202a}'..='\u{202e}' | '\u{2066}'..='\u{2069}');
    let odd = |c: char| (c.is_control() && c != '\n') || turns(c);
    if text.chars().any(odd) { Err(ScenarioError::NoPlainText(what)) } else { Ok(()) }
}
