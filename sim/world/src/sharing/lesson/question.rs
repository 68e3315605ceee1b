//! A question with several answers.

use std::collections::BTreeMap;

use raft_model::input::bounded;
use raft_model::scenario::{Quantity, ScenarioError, in_range};
use serde::{Deserialize, Serialize};

use super::texts::{LANGUAGES_MAX, validate_languages};
use super::{QuestionTexts, TEXT_BYTES_MAX, text};

const ANSWERS_MIN: u64 = 2;
pub(super) const ANSWERS_MAX: usize = 4;
const ANSWER_BYTES_MAX: u64 = 400;

/// A question with several answers.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct Question {
    /// The wording of the question.
    pub text: String,
    /// Two to four answers.
    #[serde(deserialize_with = "bounded::list::<_, _, ANSWERS_MAX>")]
    pub answers: Vec<String>,
    /// The number of the right answer, counted from 0.
    pub right: u64,
    /// Explains why the right answer is right. [`reasons`](Self::reasons) can explain each answer.
    #[serde(default)]
    pub why: String,
    /// For each answer, a text that explains why it is right or wrong. A text may be empty. The
    /// list is empty if the author gave only `why`.
    #[serde(
        default,
        skip_serializing_if = "Vec::is_empty",
        deserialize_with = "bounded::list::<_, _, ANSWERS_MAX>"
    )]
    pub reasons: Vec<String>,
    /// The texts in other languages, by language code.
    #[serde(
        default,
        skip_serializing_if = "BTreeMap::is_empty",
        deserialize_with = "bounded::map::<_, _, LANGUAGES_MAX>"
    )]
    pub translations: BTreeMap<String, QuestionTexts>,
}

impl Question {
    /// Returns true if `answer` is the position of the right answer, counted from 0.
    pub fn is_right(&self, answer: usize) -> bool {
        usize::try_from(self.right) == Ok(answer)
    }

    pub(super) fn validate(&self) -> Result<(), ScenarioError> {
        let answers = self.answers.len() as u64;
        in_range(Quantity::NumberOfAnswers, answers, ANSWERS_MIN, ANSWERS_MAX as u64)?;
        in_range(Quantity::RightAnswer, self.right, 0, answers - 1)?;
        text(Quantity::Explanation, &self.why, 0, TEXT_BYTES_MAX)?;
        validate_texts(&self.text, &self.answers, &self.reasons, 1)?;
        if !self.reasons.is_empty() {
            in_range(Quantity::NumberOfReasons, self.reasons.len() as u64, answers, answers)?;
        }
        validate_languages(&self.translations)?;
        for texts in self.translations.values() {
            validate_texts(&texts.text, &texts.answers, &texts.reasons, 0)?;
        }
        Ok(())
    }
}

/// Checks the texts of a question. `min` is 0 for a translation, because its texts may be empty.
fn validate_texts(
    question: &str,
    answers: &[String],
    reasons: &[String],
    min: u64,
) -> Result<(), ScenarioError> {
    text(Quantity::Question, question, min, TEXT_BYTES_MAX)?;
    answers.iter().try_for_each(|answer| text(Quantity::Answer, answer, min, ANSWER_BYTES_MAX))?;
    reasons.iter().try_for_each(|reason| text(Quantity::Reason, reason, 0, TEXT_BYTES_MAX))
}
