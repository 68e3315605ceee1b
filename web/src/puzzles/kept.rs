//! Keeps the reader's own work in localStorage: for each puzzle the attempt and the last solution,
//! both as links, and one name for all puzzles.

use super::{Attempt, Ending, Puzzle, ending_with};
use crate::platform::kept::Kept;
use crate::storage::{KeptWork, work_mirror};

const NAME: &str = "raft-playground-name";

fn solution_key(puzzle: &Puzzle) -> String {
    format!("raft-playground-solution-{}", puzzle.stored_id())
}

impl Attempt {
    pub(crate) fn storage(puzzle: &Puzzle) -> KeptWork {
        KeptWork::open(format!("raft-playground-puzzle-{}", puzzle.stored_id()))
    }

    /// The reader's own attempt, which may be a new one.
    pub(crate) fn stored_in(storage: &KeptWork, puzzle: &'static Puzzle) -> Self {
        Self::as_stored(storage, puzzle).with_kept_name()
    }

    fn as_stored(storage: &KeptWork, puzzle: &'static Puzzle) -> Self {
        let stored = storage.text().and_then(|link| Self::from_link(link).ok());
        stored.unwrap_or_else(|| Self::new(puzzle))
    }

    /// The reader's own attempt, if `linked` is that one, or holds nothing but the puzzle.
    pub(crate) fn own_for(linked: &Self, storage: &KeptWork) -> Option<Self> {
        let stored = Self::as_stored(storage, linked.puzzle);
        let is_blank = linked.moves.is_empty() && linked.name.is_empty();
        let own = match stored.clone().merged_with(linked) {
            None if is_blank => Some(stored),
            None => stored.with_kept_name().merged_with(linked),
            merged => merged,
        };
        own.map(Self::with_kept_name).filter(|own| own.name.trim().starts_with(&linked.name))
    }

    pub(crate) fn kept(puzzle: &'static Puzzle) -> Self {
        Self::stored_in(&Self::storage(puzzle), puzzle)
    }

    pub(crate) fn kept_solution(puzzle: &Puzzle) -> Option<Self> {
        let link = Kept::ForAllTabs.get(&solution_key(puzzle))?;
        Some(Self::from_link(&link).ok()?.with_kept_name())
    }

    /// Returns false if the browser refuses to keep it.
    pub(crate) fn keep_as_solution(&self) -> bool {
        self.to_link().is_ok_and(|link| work_mirror::set(&solution_key(self.puzzle), &link))
    }

    /// Up to 0.7.0, localStorage holds a solution only as the attempt. Call this before replacing that.
    pub(crate) fn keep_if_first_solution(&self) {
        if self.has_cause()
            && Self::kept_solution(self.puzzle).is_none()
            && ending_with(self, self.puzzle.bug()) == Ending::Goal
        {
            self.keep_as_solution();
        }
    }

    pub(crate) fn with_kept_name(mut self) -> Self {
        if let Some(name) = Kept::ForAllTabs.get(NAME) {
            self.set_name(&name);
        }
        self
    }

    /// This attempt as the reader's own. None if it bears the name of somebody else.
    pub(crate) fn adopted(&self) -> Option<Self> {
        if !self.name.trim().is_empty()
            && Kept::ForAllTabs.get(NAME).is_none_or(|it| it.trim().is_empty())
        {
            self.keep_name();
        }
        let own = self.clone().with_kept_name();
        [own.name.trim(), ""].contains(&self.name.trim()).then_some(own)
    }

    pub(crate) fn keep_name(&self) {
        work_mirror::set(NAME, &self.name);
    }
}
