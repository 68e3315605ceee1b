//! The puzzle that the user solves, and the results that the user checks.

use raft_sim::timeline::TimelineError;
use raft_sim::{Command, SharedRun};

use super::notices::NoticeKind;
use super::{Session, SessionAction};
use crate::model::simulation::Simulation;
use crate::platform::animation_frame::now_ms;
use crate::puzzles::results::ResultTable;
use crate::puzzles::{Attempt, HINTS, MOVES_MAX, Puzzle, ResultError, is_allowed};

/// The time of a frame that may go into replaying results, in milliseconds.
const CHECK_MS: f64 = 12.0;
/// How long a run with another bug plays on after the time at which the reader's run ended.
const WATCH_AFTER_US: u64 = 1_000_000;

#[derive(Clone, Debug, PartialEq)]
pub(crate) enum PuzzleAction {
    /// Open a puzzle where the reader has left it.
    Start(&'static Puzzle),
    /// Remove all moves. Hints and guesses stay.
    StartAgain,
    /// Remove the last move.
    Undo,
    Hint,
    /// Name the cause at this position.
    Guess(usize),
    SetName(String),
    /// Play the reader's moves with another bug, or with none.
    Watch(Option<u32>),
    StopWatching,
}

pub(super) struct OpenPuzzle {
    attempt: Attempt,
    /// While another run is watched: its bug, and the reader's own run.
    watched: Option<(Option<u32>, Simulation)>,
    /// True while the attempt is as a link gave it. It may be somebody else's, so it must not
    /// replace the attempt that the browser keeps.
    is_from_link: bool,
}

impl Session {
    pub(crate) fn puzzle(&self) -> Option<&'static Puzzle> {
        self.puzzle.borrow().as_ref().map(|open| open.attempt.puzzle)
    }

    /// The reader's attempt so far.
    pub(crate) fn attempt(&self) -> Option<Attempt> {
        let mut attempt = self.puzzle.borrow().as_ref()?.attempt.clone();
        self.read_own_run(|simulation| attempt.follow(simulation));
        Some(attempt)
    }

    /// Reads the run with the reader's moves, even while another run is watched.
    pub(crate) fn read_own_run<T>(&self, read: impl FnOnce(&Simulation) -> T) -> T {
        match self.puzzle.borrow().as_ref().and_then(|open| open.watched.as_ref()) {
            Some((_, own)) => read(own),
            None => self.read(read),
        }
    }

    /// While the reader's moves are played on another Raft: the bug of that Raft, if it has one.
    #[expect(clippy::option_option, reason = "a correct Raft can be watched, too")]
    pub(crate) fn watched_bug(&self) -> Option<Option<u32>> {
        Some(self.puzzle.borrow().as_ref()?.watched.as_ref()?.0)
    }

    /// Opens the puzzle of a link. Returns false if the link is not the result of a puzzle.
    pub(super) fn open_result(&self, shared: &SharedRun) -> Result<bool, TimelineError> {
        match Attempt::of_link(shared) {
            Ok(attempt) => self.open_attempt(attempt, true)?,
            Err(ResultError::NoResult) => return Ok(false),
            Err(error) => self.show_notice(NoticeKind::ResultRefused(error)),
        }
        Ok(true)
    }

    fn open_attempt(&self, attempt: Attempt, is_from_link: bool) -> Result<(), TimelineError> {
        let simulation = attempt.play()?;
        let playback = simulation.playback().clone();
        self.replace_in_memory(simulation);
        *self.simulation.borrow_mut().playback_mut() = playback;
        self.simulation.borrow_mut().set_running(attempt.moves.is_empty());
        self.remove_notices_about_run();
        *self.puzzle.borrow_mut() = Some(OpenPuzzle { attempt, watched: None, is_from_link });
        Ok(())
    }

    pub(super) fn act_in_puzzle(&self, what: PuzzleAction) -> Result<(), TimelineError> {
        if let PuzzleAction::Start(puzzle) = what {
            return self.open_attempt(
                Attempt::kept(puzzle).unwrap_or_else(|| Attempt::new(puzzle)),
                false,
            );
        }
        let Some(mut attempt) = self.attempt() else { return Ok(()) };
        let is_broken = self.read_own_run(|own| own.timeline().head_world().violation().is_some());
        match what {
            PuzzleAction::StartAgain => {
                (attempt.moves, attempt.end_us) = (Vec::new(), attempt.puzzle.start_us());
                return self.open_attempt(attempt, false);
            }
            PuzzleAction::Undo => {
                return if attempt.undo() { self.open_attempt(attempt, false) } else { Ok(()) };
            }
            PuzzleAction::Hint => attempt.hints = (attempt.hints + 1).min(HINTS),
            PuzzleAction::Guess(cause) if is_broken => attempt.guess(cause),
            PuzzleAction::Start(_) | PuzzleAction::Guess(_) => {}
            PuzzleAction::SetName(name) => attempt.set_name(&name),
            PuzzleAction::Watch(bug) => return self.watch(&attempt, bug),
            PuzzleAction::StopWatching => {
                self.stop_watching();
                return Ok(());
            }
        }
        if let Some(open) = &mut *self.puzzle.borrow_mut() {
            (open.attempt, open.is_from_link) = (attempt, false);
        }
        Ok(())
    }

    fn watch(&self, attempt: &Attempt, bug: Option<u32>) -> Result<(), TimelineError> {
        let mut other = Simulation::new(&attempt.puzzle.scenario(bug, &attempt.moves), false)?;
        let first_us = attempt.moves.first().map_or(attempt.end_us, |first| first.at_us);
        other.timeline_mut().run_until(first_us.saturating_sub(1), || true);
        *other.playback_mut() = self.read(|own| own.playback().clone());
        other.stop_at(Some(attempt.end_us + WATCH_AFTER_US));
        other.set_running(true);
        self.stop_watching();
        let own = self.show_other_run(other);
        if let Some(open) = &mut *self.puzzle.borrow_mut() {
            open.watched = Some((bug, own));
        }
        Ok(())
    }

    fn stop_watching(&self) {
        let watched = self.puzzle.borrow_mut().as_mut().and_then(|open| open.watched.take());
        if let Some((_, own)) = watched {
            self.show_other_run(own);
        }
    }

    fn show_other_run(&self, next: Simulation) -> Simulation {
        let left = self.simulation.replace(next);
        self.detach_shown_run();
        self.forget_run();
        left
    }

    /// Returns false if a puzzle is open and does not allow a move of these commands now.
    pub(crate) fn allows_move(&self, commands: &[Command]) -> bool {
        let Some(puzzle) = self.puzzle() else { return true };
        let (moves, now_us) =
            self.read(|now| (now.timeline().branch().commands().count(), now.world().now_us()));
        commands.iter().all(is_allowed)
            && moves + commands.len() <= MOVES_MAX
            && now_us >= puzzle.start_us()
            && self.watched_bug().is_none()
    }

    /// Returns true, and says why, if a puzzle is open and `action` has no place in it.
    pub(super) fn puzzle_refuses(&self, action: &SessionAction) -> bool {
        let refuses = match action {
            SessionAction::Paste(_)
            | SessionAction::StartWorkload(_)
            | SessionAction::ServeReads(..) => self.puzzle().is_some(),
            _ => !action.commands().is_empty() && !self.allows_move(action.commands()),
        };
        if refuses {
            self.show_notice(NoticeKind::NotInPuzzle);
        }
        refuses
    }

    /// Keeps the reader's attempt in the browser. `has_moved` is true after a move.
    pub(super) fn keep_attempt(&self, has_moved: bool) {
        let is_own = self.puzzle.borrow_mut().as_mut().is_some_and(|open| {
            open.is_from_link &= !has_moved;
            !open.is_from_link
        });
        if let Some(attempt) = self.attempt().filter(|_| is_own) {
            attempt.keep();
        }
    }

    pub(crate) fn read_results<T>(&self, read: impl FnOnce(&ResultTable) -> T) -> T {
        read(&self.results.borrow())
    }

    pub(crate) fn edit_results<T>(&self, edit: impl FnOnce(&mut ResultTable) -> T) -> T {
        let outcome = edit(&mut self.results.borrow_mut());
        self.mark_changed();
        outcome
    }

    /// Replays results for a part of one frame. Returns true if a row has changed.
    pub(super) fn check_results(&self) -> bool {
        let deadline = now_ms() + CHECK_MS;
        self.results.borrow_mut().check(|| now_ms() < deadline)
    }
}
