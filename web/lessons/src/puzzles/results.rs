//! The table of "Check results": finds links in pasted text, and replays them a little in each
//! frame.

use std::rc::Rc;

use raft_model::scenario::TimedCommand;
use raft_page_texts::{InWords, Lang, capital};
use raft_world::sharing::{PROGRAM_VERSION, SharedRun};

use super::pasted_links::{is_address, links_in};
use super::replay::Replay;
use super::{Attempt, Ending, Puzzle, ResultError};

pub const TEXT_BYTES_MAX: usize = 4 << 20;
pub const ROWS_MAX: usize = 1_000;

#[derive(Clone, Debug, PartialEq)]
pub struct ResultRow {
    /// The place in the order of pasting, from 1.
    pub number: usize,
    /// The line of the pasted text, from 1.
    pub line: usize,
    pub link: String,
    /// None until the link has been read.
    pub attempt: Option<Result<Attempt, ResultError>>,
    /// None until the moves have been replayed.
    pub ending: Option<Ending>,
    /// The terms that had a leader, in the order of the elections.
    pub terms: Vec<u64>,
    /// The position of another student's row with the same moves at the same times.
    pub same_as: Option<usize>,
    /// True if another row of this student and puzzle counts in place of this one.
    pub is_repeat: bool,
    /// The version that made the result, unless it is this one. Its moves may act differently here.
    pub other_version: Option<String>,
}

/// What a row says, from the best to the worst.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum ResultStatus {
    Solved,
    /// The moves break the goal, but the cause is not named.
    CauseMissing,
    NotSolved,
    Unreadable,
    Replaying,
}

/// Why a text was not added to the table.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum PasteError {
    TooLong,
    TooManyLinks,
    NoNewLink,
}

impl InWords for PasteError {
    fn in_words(&self, lang: Lang) -> String {
        match self {
            Self::TooLong => lang.paste_too_long(TEXT_BYTES_MAX >> 20),
            Self::TooManyLinks => lang.paste_too_many(ROWS_MAX),
            Self::NoNewLink => lang.paste_without_link().into(),
        }
    }
}

#[derive(Default)]
pub struct ResultTable {
    rows: Vec<Rc<ResultRow>>,
    /// The number of rows that are finished. They are checked in their order.
    checked: usize,
    replay: Option<Replay>,
    revision: u64,
}

impl ResultRow {
    pub fn attempt(&self) -> Option<&Attempt> {
        self.attempt.as_ref()?.as_ref().ok()
    }

    pub fn puzzle(&self) -> Option<&'static Puzzle> {
        self.attempt().map(|attempt| attempt.puzzle)
    }

    pub fn status(&self) -> ResultStatus {
        match (&self.attempt, self.ending) {
            (Some(Err(_)), _) => ResultStatus::Unreadable,
            (None, _) | (_, None) => ResultStatus::Replaying,
            (Some(Ok(attempt)), Some(Ending::Goal)) if attempt.has_cause() => ResultStatus::Solved,
            (_, Some(Ending::Goal)) => ResultStatus::CauseMissing,
            _ => ResultStatus::NotSolved,
        }
    }

    pub fn name(&self, lang: Lang) -> String {
        let name =
            self.attempt().map(|attempt| attempt.name.trim()).filter(|name| !name.is_empty());
        name.map_or_else(|| lang.nameless_result(self.number), Into::into)
    }

    pub fn status_text(&self, lang: Lang) -> String {
        let text = match (self.status(), &self.attempt) {
            (_, Some(Err(error))) => capital(lang.reason(error)),
            (ResultStatus::Solved, _) => lang.result_solved().into(),
            (ResultStatus::CauseMissing, _) => lang.result_without_cause().into(),
            (ResultStatus::NotSolved, _) => lang.result_not_solved().into(),
            (ResultStatus::Replaying | ResultStatus::Unreadable, _) => {
                lang.result_replaying().into()
            }
        };
        // Two students may have one name, so the verdict stays.
        if self.is_repeat { lang.result_repeated(&text) } else { text }
    }

    /// The number of guesses, if the goal is broken and the last guess is right.
    pub fn tries(&self) -> Option<usize> {
        let attempt = self.attempt().filter(|_| self.status() == ResultStatus::Solved)?;
        Some(attempt.guesses.len())
    }

    fn read(&mut self) -> Result<Attempt, ResultError> {
        if is_address(&self.link) {
            let is_of_puzzle = self.link.contains("puzzle=");
            return Err(if is_of_puzzle {
                ResultError::PuzzleAddress
            } else {
                ResultError::OtherAddress
            });
        }
        let shared = SharedRun::from_link(&self.link).map_err(ResultError::Link)?;
        self.other_version = shared.origin().program.filter(|version| version != PROGRAM_VERSION);
        Attempt::of_link(&shared)
    }

    /// The puzzle and the name, without regard to case and extra spaces. None without a name.
    fn student(&self) -> Option<(&'static Puzzle, String)> {
        let attempt = self.attempt()?;
        let name = Vec::from_iter(attempt.name.split_whitespace()).join(" ").to_lowercase();
        (!name.is_empty()).then_some((attempt.puzzle, name))
    }

    fn moves(&self) -> Option<(&'static Puzzle, &[TimedCommand])> {
        let attempt = self.attempt().filter(|attempt| !attempt.moves.is_empty())?;
        Some((attempt.puzzle, &attempt.moves))
    }
}

impl ResultTable {
    pub fn rows(&self) -> &[Rc<ResultRow>] {
        &self.rows
    }

    /// Changes whenever a row changes.
    pub fn revision(&self) -> u64 {
        self.revision
    }

    /// Empties the table, and returns what it held.
    pub fn clear(&mut self) -> Self {
        let revision = self.revision + 1;
        std::mem::replace(self, Self { revision, ..Self::default() })
    }

    /// Brings cleared rows back. The rows that were added since come after them.
    pub fn put_back(&mut self, cleared: Self) {
        let revision = self.revision + 1;
        for row in std::mem::replace(self, Self { revision, ..cleared }).rows {
            if !self.has(&row.link) {
                self.push(row.line, row.link.clone());
            }
        }
    }

    /// Adds a row for each link in `text` that the table does not have.
    ///
    /// # Errors
    /// Nothing was added.
    pub fn add(&mut self, text: &str) -> Result<(), PasteError> {
        if text.len() > TEXT_BYTES_MAX {
            return Err(PasteError::TooLong);
        }
        let mut links: Vec<(usize, String)> = Vec::new();
        for (line, link) in links_in(text).filter(|(_, link)| !self.has(link)) {
            // A mail may quote a result again. But several students may send the same wrong address.
            let is_repeated = |(at, other): &(usize, String)| {
                *other == link && (*at == line || !is_address(&link))
            };
            if !links.iter().any(is_repeated) {
                links.push((line, link));
            }
            if links.len() > ROWS_MAX {
                break;
            }
        }
        if links.is_empty() {
            return Err(PasteError::NoNewLink);
        }
        if self.rows.len() + links.len() > ROWS_MAX {
            return Err(PasteError::TooManyLinks);
        }
        for (line, link) in links {
            self.push(line, link);
        }
        self.revision += 1;
        Ok(())
    }

    fn has(&self, link: &str) -> bool {
        self.rows.iter().any(|row| row.link == link)
    }

    fn push(&mut self, line: usize, link: String) {
        self.rows.push(Rc::new(ResultRow {
            number: self.rows.len() + 1,
            line,
            link,
            attempt: None,
            ending: None,
            terms: Vec::new(),
            same_as: None,
            is_repeat: false,
            other_version: None,
        }));
    }

    pub fn is_checking(&self) -> bool {
        self.checked < self.rows.len()
    }

    /// Checks rows while `in_time` returns true. Returns true if a row has changed.
    pub fn check(&mut self, in_time: impl Fn() -> bool) -> bool {
        let before = self.revision;
        while self.is_checking() && in_time() {
            let row = Rc::make_mut(&mut self.rows[self.checked]);
            if row.attempt.is_none() {
                row.attempt = Some(row.read());
                self.replay = row.attempt().and_then(|read| Replay::new(read, read.puzzle.bug()));
                self.revision += 1;
            }
            if let Some(replay) = &mut self.replay {
                let Some(ending) = replay.run(&in_time) else { break };
                (row.ending, row.terms) = (Some(ending), replay.terms());
            }
            self.replay = None;
            self.note_same_moves(self.checked);
            self.note_repeat(self.checked);
            self.checked += 1;
            self.revision += 1;
        }
        self.revision != before
    }

    fn note_same_moves(&mut self, at: usize) {
        let row = Rc::clone(&self.rows[at]);
        let Some(moves) = row.moves() else { return };
        let student = row.student();
        let is_of_another = |other: &ResultRow| student.is_none() || other.student() != student;
        for other in 0..at {
            if self.rows[other].moves() == Some(moves) && is_of_another(&self.rows[other]) {
                self.note_same_as(at, other);
                self.note_same_as(other, at);
            }
        }
    }

    fn note_same_as(&mut self, at: usize, other: usize) {
        if self.rows[at].same_as.is_none() {
            Rc::make_mut(&mut self.rows[at]).same_as = Some(other);
        }
    }

    /// Of a student's rows, the first with the best result counts.
    fn note_repeat(&mut self, at: usize) {
        let Some(student) = self.rows[at].student() else { return };
        let counts =
            |row: &Rc<ResultRow>| !row.is_repeat && row.student().as_ref() == Some(&student);
        if let Some(earlier) = self.rows[..at].iter().position(counts) {
            let is_better = self.rows[at].status() < self.rows[earlier].status();
            Rc::make_mut(&mut self.rows[if is_better { earlier } else { at }]).is_repeat = true;
        }
    }
}
