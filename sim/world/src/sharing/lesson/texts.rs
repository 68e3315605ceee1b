//! The texts of a lesson in several languages.
//!
//! Each part of a lesson has its texts in the language of its author, and may have translations by
//! language code, such as `zh`. A text without a translation is shown in the author's language.

use std::collections::BTreeMap;

use raft_model::input::bounded;
use raft_model::scenario::{Quantity, ScenarioError, in_range};
use serde::{Deserialize, Serialize};

use super::question::ANSWERS_MAX;
use super::{Lesson, Question, Step, TEXT_BYTES_MAX, TITLE_BYTES_MAX, text, validate_labels};

pub(super) const LANGUAGES_MAX: usize = 8;
const LANGUAGE_BYTES_MAX: u64 = 16;

/// The texts of a lesson in another language. If a text is empty, the author's text is shown.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct LessonTexts {
    /// See [`Lesson::title`].
    #[serde(default, skip_serializing_if = "String::is_empty")]
    pub title: String,
    /// See [`Lesson::summary`].
    #[serde(default, skip_serializing_if = "String::is_empty")]
    pub summary: String,
}

/// The texts of a step in another language. If a text is empty, the author's text is shown.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct StepTexts {
    /// See [`Step::text`].
    #[serde(default, skip_serializing_if = "String::is_empty")]
    pub text: String,
    /// See [`Step::task`].
    #[serde(default, skip_serializing_if = "String::is_empty")]
    pub task: String,
    /// See [`Step::chapter`].
    #[serde(default, skip_serializing_if = "String::is_empty")]
    pub chapter: String,
    /// See [`Step::act`].
    #[serde(default, skip_serializing_if = "String::is_empty")]
    pub act: String,
    /// The text of [`Step::reveal`].
    #[serde(default, skip_serializing_if = "String::is_empty")]
    pub reveal: String,
    /// See [`Step::words`].
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub words: Vec<String>,
}

/// The texts of a question in another language. If a text is empty or missing, the author's text is
/// shown.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct QuestionTexts {
    /// See [`Question::text`].
    #[serde(default, skip_serializing_if = "String::is_empty")]
    pub text: String,
    /// See [`Question::answers`].
    #[serde(
        default,
        skip_serializing_if = "Vec::is_empty",
        deserialize_with = "bounded::list::<_, _, ANSWERS_MAX>"
    )]
    pub answers: Vec<String>,
    /// See [`Question::reasons`].
    #[serde(
        default,
        skip_serializing_if = "Vec::is_empty",
        deserialize_with = "bounded::list::<_, _, ANSWERS_MAX>"
    )]
    pub reasons: Vec<String>,
}

impl Lesson {
    /// Returns the title in `language`. Without a translation, returns the author's text.
    pub fn title_in(&self, language: &str) -> &str {
        translated(self.translations.get(language).map(|texts| &texts.title), &self.title)
    }

    /// Returns the summary in `language`. Without a translation, returns the author's text.
    pub fn summary_in(&self, language: &str) -> &str {
        translated(self.translations.get(language).map(|texts| &texts.summary), &self.summary)
    }
}

impl Step {
    /// Returns the step's text in `language`. Without a translation, returns the author's text.
    pub fn text_in(&self, language: &str) -> &str {
        translated(self.translations.get(language).map(|texts| &texts.text), &self.text)
    }

    /// Returns the task in `language`. Without a translation, returns the author's text.
    pub fn task_in(&self, language: &str) -> &str {
        translated(self.translations.get(language).map(|texts| &texts.task), &self.task)
    }

    /// Returns the chapter in `language`. Without a translation, returns the author's text.
    pub fn chapter_in(&self, language: &str) -> &str {
        translated(self.translations.get(language).map(|texts| &texts.chapter), &self.chapter)
    }

    /// Returns the label of the act in `language`. Without a translation, returns the author's.
    pub fn act_in(&self, language: &str) -> &str {
        translated(self.translations.get(language).map(|texts| &texts.act), &self.act)
    }

    /// Returns the text of the reveal in `language`. Without a translation, returns the author's
    /// text. Empty if the step has no reveal.
    pub fn reveal_in(&self, language: &str) -> &str {
        let text = self.translations.get(language).map(|texts| &texts.reveal);
        self.reveal.as_ref().map_or("", |reveal| translated(text, &reveal.text))
    }

    /// Returns the bold words in `language`. Without a translation, returns the author's words.
    pub fn words_in(&self, language: &str) -> &[String] {
        let words = self.translations.get(language).map(|texts| &texts.words);
        words.filter(|words| !words.is_empty()).unwrap_or(&self.words)
    }
}

impl Question {
    /// Returns the question in `language`. Without a translation, returns the author's text.
    pub fn text_in(&self, language: &str) -> &str {
        translated(self.translations.get(language).map(|texts| &texts.text), &self.text)
    }

    /// Returns the answers in `language`. An answer without a translation is the author's text.
    pub fn answers_in(&self, language: &str) -> impl Iterator<Item = &str> {
        let texts = self.translations.get(language);
        let answers = self.answers.iter().enumerate();
        answers.map(move |(n, own)| translated(texts.and_then(|texts| texts.answers.get(n)), own))
    }

    /// Returns why `answer` is right or wrong, in `language`. Without a translation, returns the
    /// author's text, which may be empty.
    pub fn reason_in(&self, answer: usize, language: &str) -> &str {
        let of_right = if self.is_right(answer) { &*self.why } else { "" };
        let own = self.reasons.get(answer).map_or(of_right, |reason| reason);
        let texts = self.translations.get(language);
        translated(texts.and_then(|texts| texts.reasons.get(answer)), own)
    }
}

fn translated<'a>(text: Option<&'a String>, own: &'a str) -> &'a str {
    text.filter(|text| !text.is_empty()).map_or(own, |text| text)
}

impl LessonTexts {
    pub(super) fn validate(&self) -> Result<(), ScenarioError> {
        text(Quantity::Title, &self.title, 0, TITLE_BYTES_MAX)?;
        text(Quantity::Summary, &self.summary, 0, TITLE_BYTES_MAX)
    }
}

impl StepTexts {
    pub(super) fn validate(&self) -> Result<(), ScenarioError> {
        text(Quantity::TextOfStep, &self.text, 0, TEXT_BYTES_MAX)?;
        text(Quantity::TextOfStep, &self.reveal, 0, TEXT_BYTES_MAX)?;
        validate_labels(&self.chapter, &self.act, &self.words)?;
        text(Quantity::TaskOfStep, &self.task, 0, TEXT_BYTES_MAX)
    }
}

pub(super) fn validate_languages<T>(
    translations: &BTreeMap<String, T>,
) -> Result<(), ScenarioError> {
    in_range(Quantity::NumberOfLanguages, translations.len() as u64, 0, LANGUAGES_MAX as u64)?;
    translations
        .keys()
        .try_for_each(|code| text(Quantity::LanguageCode, code, 1, LANGUAGE_BYTES_MAX))
}
