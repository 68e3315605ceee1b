//! Replays a stored run without the child, and finds the first difference from it.
//!
//! A replay executes the stored plan again, and gives each question its stored answer. That works
//! only while the simulator asks the stored questions. Another version may draw other delays or
//! direct a scenario differently, and no answer exists for a question that was never asked.

use std::fmt;

use serde::Serialize;

use super::error::{ChildError, shortened};
use super::protocol::Child;
use super::run::{Defect, Run};
use super::stored::StoredRun;

/// The first difference between a stored run and its replay.
#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
#[serde(tag = "in", rename_all = "snake_case")]
pub enum ReplayDifference {
    /// The replay asks another question, or one of the two runs ends before the other.
    Question {
        /// The number of the question, from 1.
        number: usize,
        /// The stored question. None if the stored run has ended.
        was: Option<String>,
        /// The question of the replay. None if the replay has ended.
        is: Option<String>,
    },
    /// The replay refuses an answer that the stored run accepted.
    Answer {
        /// The number of the question, from 1.
        number: usize,
        /// The stored answer.
        was: String,
        /// What is wrong with it.
        reason: String,
    },
    /// All questions are the same, but the answers result in other events.
    Digest {
        /// The stored digest, in hexadecimal.
        was: String,
        /// The digest of the replay.
        is: String,
    },
}

impl Run {
    /// Replays a run from its stored answers, so it does not need the user's Raft program.
    /// [`StoredRun::verify_answers`] also checks that the result is the stored run.
    ///
    /// # Errors
    /// The plan is not valid, or leads to other questions than the stored ones.
    pub fn replay(stored: &StoredRun) -> Result<Self, ChildError> {
        Self::with(&mut Replay::new(stored), &stored.plan)
    }
}

impl StoredRun {
    /// Replays a stored run. The inner result is the stored run, or the first difference from it.
    ///
    /// # Errors
    /// The plan is not valid.
    pub fn verify_answers(&self) -> Result<Result<Run, ReplayDifference>, ChildError> {
        let mut replay = Replay::new(self);
        let result = Run::with(&mut replay, &self.plan);
        let Replay { answered, unexpected, .. } = replay;
        let was = self.exchanges.get(answered).map(|next| next.question.clone());
        let number = answered + 1;
        if unexpected.is_some() {
            return Ok(Err(ReplayDifference::Question { number, was, is: unexpected }));
        }
        let run = result?;
        if was.is_none() && run.stored.digest == self.digest {
            return Ok(Ok(run));
        }
        Ok(Err(match run.defect {
            Some(Defect::Child(ChildError::Protocol { reason, answer, .. })) if was.is_some() => {
                ReplayDifference::Answer { number: answered, was: answer, reason }
            }
            _ if was.is_some() => ReplayDifference::Question { number, was, is: None },
            _ => {
                let [was, is] = [self.digest, run.stored.digest].map(|it| format!("{it:016x}"));
                ReplayDifference::Digest { was, is }
            }
        }))
    }

    /// The version of `raft-sim` that made a stored run. It comes from a file, so it can be any
    /// text.
    pub fn program(&self) -> &str {
        &self.program
    }
}

impl fmt::Display for ReplayDifference {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::Question { number, was, is } => {
                let [was, is] = [was, is]
                    .map(|line| shortened(line.as_deref().unwrap_or("none: the run has ended")));
                write!(f, "the first difference is request {number}\n  was: {was}\n  is:  {is}")
            }
            Self::Answer { number, was, reason } => write!(
                f,
                "the first difference is reply {number}, which is now rejected: {reason}\n  {was}"
            ),
            Self::Digest { was, is } => write!(
                f,
                "all requests match, but the replies produce different events: expected digest \
                 {was}, found {is}"
            ),
        }
    }
}

/// Takes the place of the child in a replay. It returns the stored answers as long as the questions
/// match the stored questions.
struct Replay<'a> {
    stored: &'a StoredRun,
    answered: usize,
    /// The question that has no stored answer.
    unexpected: Option<String>,
}

impl<'a> Replay<'a> {
    fn new(stored: &'a StoredRun) -> Self {
        Self { stored, answered: 0, unexpected: None }
    }
}

impl Child for Replay<'_> {
    fn release(&self) -> Option<&'static str> {
        self.stored.release()
    }

    fn ask(&mut self, question: &str) -> Result<String, ChildError> {
        match (self.stored.exchanges.get(self.answered), &self.stored.unanswered) {
            (Some(next), _) if next.question == question => {
                self.answered += 1;
                Ok(next.answer.clone())
            }
            (None, Some(error)) => Err(error.clone()),
            _ => {
                self.unexpected = Some(question.into());
                Err(ChildError::NotStored(self.answered as u64 + 1))
            }
        }
    }
}
