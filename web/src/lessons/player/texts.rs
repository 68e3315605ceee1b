//! The texts and highlights that a panel shows for the running lesson.

use raft_sim::lesson::{Check, Highlight};

use super::LessonPlayer;
use crate::i18n::Lang;
use crate::lessons::Lesson;
use crate::model::selection::Selection;
use crate::model::simulation::Simulation;

#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) struct QuestionView {
    pub(crate) text: String,
    pub(crate) answers: Vec<String>,
    pub(crate) right: usize,
    /// The last answer of the reader.
    pub(crate) given: Option<usize>,
    /// Why that answer is right or wrong. Empty if the lesson does not say.
    pub(crate) reason: String,
}

impl LessonPlayer {
    /// The built-in lesson, with its group and its labs. `None` for a user's lesson.
    pub(crate) fn lesson(&self) -> Option<&'static Lesson> {
        self.gallery
    }

    pub(crate) fn title(&self, lang: Lang) -> &str {
        self.content.title_in(lang.code())
    }

    /// The number of steps.
    pub(crate) fn len(&self) -> usize {
        self.content.steps.len()
    }

    /// The number of the step, from 0.
    pub(crate) fn at(&self) -> usize {
        self.at
    }

    pub(crate) fn text(&self, lang: Lang) -> &str {
        self.step().map_or("", |step| step.text_in(lang.code()))
    }

    /// The text of the task. Empty if the step has no task, or if the task has a
    /// [`check`](Self::check) but no text.
    pub(crate) fn task(&self, lang: Lang) -> &str {
        self.step().map_or("", |step| step.task_in(lang.code()))
    }

    /// The check of the step's task. None if the step has no task.
    pub(crate) fn check(&self) -> Option<Check> {
        self.step()?.check.clone()
    }

    pub(crate) fn question(&self, lang: Lang) -> Option<QuestionView> {
        let question = self.step()?.question.as_ref()?;
        let (given, code) = (self.now().given, lang.code());
        Some(QuestionView {
            text: question.text_in(code).into(),
            answers: question.answers_in(code).map(Into::into).collect(),
            right: usize::try_from(question.right).unwrap_or(usize::MAX),
            given,
            reason: given.map_or("", |given| question.reason_in(given, code)).into(),
        })
    }

    pub(crate) fn highlight(&self) -> Option<Highlight> {
        self.step()?.highlight.clone()
    }

    /// The selection that shows the highlight of the step.
    pub(crate) fn selected(&self, simulation: &Simulation) -> Option<Selection> {
        Some(match self.highlight()? {
            Highlight::Peer { peer } => Selection::Peer(peer),
            Highlight::Key { key } => Selection::Key(key.into()),
            Highlight::Entry { peer, index } => {
                let peer = simulation.world().node(peer)?.peer()?;
                let log = peer.raft().log();
                if index > log.last_index() {
                    return None;
                }
                Selection::Entry { index, term: log.term(index).ok()? }
            }
            Highlight::Link { .. } => return None,
        })
    }
}
