//! The questions and answers of a run. A child cannot be cloned, but its answers can be replayed.

use std::fmt;

use serde::{Deserialize, Serialize};

use super::error::ChildError;
use super::plan::Plan;
use super::protocol::Child;
use crate::input::json::from_json;

const VERSION: u32 = 1;

/// A question and its answer, as the lines that went through the pipes.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(super) struct Exchange {
    pub(super) question: String,
    pub(super) answer: String,
}

/// All data that determines a run. Its text form is a header, followed by the questions and
/// answers.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct StoredRun {
    /// The faults of the run.
    pub plan: Plan,
    /// The digest of the run's recording.
    pub digest: u64,
    pub(super) exchanges: Vec<Exchange>,
    /// The reason why the last question has no answer.
    pub(super) unanswered: Option<ChildError>,
}

#[derive(Serialize, Deserialize)]
struct Header {
    answers: u32,
    digest: String,
    questions: usize,
    plan: Plan,
    unanswered: Option<ChildError>,
}

impl StoredRun {
    /// Reads the text that `Display` writes.
    ///
    /// # Errors
    /// Returns the reason if the text is something else, or is not complete.
    pub fn read(text: &str) -> Result<Self, String> {
        let mut lines = text.lines().map(str::trim).filter(|line| !line.is_empty());
        let first = lines.next().ok_or("it is empty")?;
        let Header { answers, digest, questions, plan, unanswered } =
            from_json(first).map_err(|error| error.to_string())?;
        if answers != VERSION {
            return Err(format!("it has version {answers}, and this program knows {VERSION}"));
        }
        let digest = u64::from_str_radix(&digest, 16).map_err(|_| "its digest is damaged")?;
        let mut exchanges = Vec::new();
        while let Some((question, answer)) = lines.next().zip(lines.next()) {
            exchanges.push(Exchange { question: question.into(), answer: answer.into() });
        }
        if exchanges.len() != questions {
            return Err(format!("it has {} answers instead of {questions}", exchanges.len()));
        }
        Ok(Self { plan, digest, exchanges, unanswered })
    }

    /// Compares two runs. Returns a text with the first question that they answer differently, and
    /// with both answers. Returns none if all questions and answers are equal.
    pub fn first_difference(&self, other: &Self) -> Option<String> {
        let count = self.exchanges.len().max(other.exchanges.len());
        let mut pairs = (0..count).map(|at| (self.exchanges.get(at), other.exchanges.get(at)));
        let (first, second) = pairs.find(|(first, second)| first != second)?;
        let answer = |exchange: Option<&Exchange>| {
            super::prints::shortened(exchange.map_or("no answer", |exchange| &exchange.answer))
        };
        let (question, first, second) =
            (&first.or(second)?.question, answer(first), answer(second));
        Some(format!("  question: {question}\n  first:    {first}\n  then:     {second}"))
    }
}

impl fmt::Display for StoredRun {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let header = Header {
            answers: VERSION,
            digest: format!("{:016x}", self.digest),
            questions: self.exchanges.len(),
            plan: self.plan.clone(),
            unanswered: self.unanswered.clone(),
        };
        writeln!(f, "{}", serde_json::to_string(&header).map_err(|_| fmt::Error)?)?;
        let mut exchanges = self.exchanges.iter();
        exchanges.try_for_each(|Exchange { question, answer }| writeln!(f, "{question}\n{answer}"))
    }
}

/// Takes the place of the child in a replay. It returns the stored answers as long as the questions
/// match the stored questions.
pub(super) struct Replay<'a> {
    stored: &'a StoredRun,
    asked: usize,
}

impl<'a> Replay<'a> {
    pub(super) fn new(stored: &'a StoredRun) -> Self {
        Self { stored, asked: 0 }
    }
}

impl Child for Replay<'_> {
    fn ask(&mut self, question: &str) -> Result<String, ChildError> {
        let next = self.stored.exchanges.get(self.asked);
        self.asked += 1;
        match (next, &self.stored.unanswered) {
            (Some(next), _) if next.question == question => Ok(next.answer.clone()),
            (None, Some(error)) => Err(error.clone()),
            _ => Err(ChildError::NotStored(self.asked as u64)),
        }
    }
}
