//! A lesson that the user writes, as plain data, with every change that the editor offers.
//!
//! The draft keeps the parts that the user does not edit, so opening and saving a lesson loses
//! nothing.
//!
//! | file | what it does |
//! | --- | --- |
//! | `mod.rs` | the steps, and where they begin |
//! | `texts.rs` | all texts in all languages, and the answers of a question |
//! | `capture.rs` | commands that the user gives on the picture |
//! | `loss.rs` | what an edit has removed |
//! | `kept.rs` | keeps the draft in the browser |

mod capture;
mod kept;
mod loss;
mod texts;

use std::collections::BTreeMap;

use raft_model::scenario::{Moment, Scenario, ScenarioError};
use raft_page_model::first_run::first_run;
use raft_page_model::simulation::Simulation;
use raft_page_texts::Lang;
use raft_world::sharing::SharedRun;
use raft_world::sharing::lesson::{Check, Highlight, Lesson as LessonContent, Step};

use super::inside::InsideSteps;
use super::player::LessonPlayer;
use super::{LESSON_BEAT, LESSON_ID, LESSON_STEP};

pub use self::capture::{Capture, CaptureTarget};
pub use self::loss::has_task;
pub use self::texts::{LessonText, labs_of_text, text_of_labs};

/// The event count of a `Moment` that is defined only by its time. It is large enough to include
/// all events up to that time.
const ALL_EVENTS: u64 = 1_000_000_000;

/// A lesson that is being edited, with its run.
#[derive(Clone, Debug, PartialEq)]
pub struct LessonDraft {
    /// The first run and the moment at which the lesson begins. `run.scene` is unused: the lesson
    /// is in `content`.
    run: SharedRun,
    content: LessonContent,
    inside: InsideSteps,
    /// The step that the editor shows.
    shown: usize,
    capture: Option<Capture>,
    /// The run and the moment at which the editor has left the picture. `add_step` compares them with
    /// the present ones, to see whether the author has changed the run. None after a reload.
    seen: Option<(Scenario, Moment)>,
}

impl LessonDraft {
    /// A lesson with one step, which begins at the present moment.
    pub fn begin(simulation: &Simulation) -> Self {
        let run = run_so_far(simulation);
        let seen = place(&run);
        let content = LessonContent { steps: vec![new_step(None)], ..LessonContent::default() };
        Self { run, content, inside: InsideSteps::default(), shown: 0, capture: None, seen }
    }

    /// Creates a draft from an existing lesson.
    pub fn of(mut run: SharedRun) -> Self {
        let content = run.scene.take().unwrap_or_default();
        // The draft is a new lesson, so drop the built-in lesson's id and the reader's position.
        run.view.retain(|name, _| ![LESSON_ID, LESSON_STEP, LESSON_BEAT].contains(&name.as_str()));
        Self {
            inside: InsideSteps::of_view(&run.view),
            run,
            content,
            shown: 0,
            capture: None,
            seen: None,
        }
    }

    /// Copies a lesson and adds this version, because a link that names none counts as 0.1.0.
    pub fn copy_of(lesson: SharedRun) -> Self {
        Self::of(lesson.signed_without_digest())
    }

    /// Returns true if both would give the same file.
    pub fn is_same_lesson(&self, other: &Self) -> bool {
        (&self.run, &self.content, &self.inside) == (&other.run, &other.content, &other.inside)
    }

    /// The lesson with its run, ready to be shared.
    pub fn shared(&self) -> SharedRun {
        let mut shared = SharedRun { scene: Some(self.content.clone()), ..self.run.clone() };
        self.inside.write_to(&mut shared.view);
        shared
    }

    /// Why the draft is not a valid lesson. An empty field is named by its label and its step.
    pub fn refusal(&self, lang: Lang) -> Option<String> {
        let (at, label) = match self.missing_text() {
            Some(LessonText::Step(at)) => return Some(lang.step_without_text(at + 1)),
            Some(LessonText::Reveal(at)) => (at, lang.reveal_text().into()),
            Some(LessonText::Question(at)) => (at, lang.question_text().into()),
            Some(LessonText::Answer(at, answer)) => (at, lang.answer_text(answer + 1)),
            _ => return self.broken_limit(lang),
        };
        Some(lang.empty_field_of_step(&label, at + 1))
    }

    /// Names the step if the lesson is valid up to it.
    fn broken_limit(&self, lang: Lang) -> Option<String> {
        let mut shared = self.shared();
        let error = shared.validate().err()?;
        let mut steps = self.content.steps.len();
        while steps > 0 && shared.validate().err().as_ref() == Some(&error) {
            steps -= 1;
            shared.scene.iter_mut().for_each(|lesson| lesson.steps.truncate(steps));
        }
        let is_of_step = shared.validate().err().as_ref() != Some(&error);
        let why = lang.reason(&error);
        Some(if is_of_step { lang.problem_of_step(&why, steps + 1) } else { why })
    }

    pub fn inside(&self) -> &InsideSteps {
        &self.inside
    }

    pub fn inside_mut(&mut self) -> &mut InsideSteps {
        &mut self.inside
    }

    pub fn content(&self) -> &LessonContent {
        &self.content
    }

    /// Use this only to change fields on which no other part of the lesson depends.
    pub fn content_mut(&mut self) -> &mut LessonContent {
        &mut self.content
    }

    pub fn step(&self, at: usize) -> Option<&Step> {
        self.content.steps.get(at)
    }

    pub fn step_mut(&mut self, at: usize) -> Option<&mut Step> {
        self.content.steps.get_mut(at)
    }

    pub fn shown(&self) -> usize {
        self.shown.min(self.content.steps.len().saturating_sub(1))
    }

    pub fn show(&mut self, at: usize) {
        self.shown = at;
    }

    /// Returns true if a step begins on a run in which something may have been written.
    pub fn has_history(&self) -> bool {
        let mut runs = (0..self.content.steps.len()).map(|at| self.run_of(at));
        runs.any(|run| run.start.is_some() || !run.commands.is_empty())
    }

    /// The run in which a step takes place.
    pub fn run_of(&self, at: usize) -> &Scenario {
        let steps = self.content.steps.iter().take(at + 1);
        let mut runs = steps.filter_map(|step| step.scenario.as_deref());
        runs.next_back().unwrap_or(&self.run.scenario)
    }

    /// The moment at which a step begins. None if the step continues from the previous step.
    pub fn moment_of(&self, at: usize) -> Option<Moment> {
        let step = self.step(at)?;
        let start = Moment::default();
        match at {
            0 => Some(step.moment.or(self.run.moment).unwrap_or(start)),
            _ => step.moment.or(step.scenario.as_ref().map(|_| start)),
        }
    }

    /// Adds a step at the end. It begins with the picture if the author has changed that, and else
    /// continues from the previous step. Returns true if it begins with the picture.
    pub fn add_step(&mut self, simulation: &Simulation, highlight: Option<Highlight>) -> bool {
        let takes_picture = self.may_take(simulation) && self.is_changed(simulation);
        self.content.steps.push(new_step(highlight));
        self.shown = self.content.steps.len() - 1;
        if takes_picture {
            self.begin_here(self.shown, simulation);
        }
        takes_picture
    }

    /// Returns false if the picture is the one that the editor has left. After a reload, that is the
    /// picture of any step.
    fn is_changed(&self, simulation: &Simulation) -> bool {
        let here = place(&run_so_far(simulation));
        if self.seen.is_some() {
            return self.seen != here;
        }
        let (shared, seed) = (self.shared(), simulation.world().scenario().seed);
        let steps = (0..self.content.steps.len()).filter(|at| self.run_of(*at).seed == seed);
        let mut pictures = steps
            .flat_map(|at| [(at, false), (at, true)])
            .filter_map(|(at, is_reveal)| LessonPlayer::open_at(&shared, at, is_reveal).ok());
        !pictures.any(|(_, picture)| place(&run_so_far(&picture)) == here)
    }

    /// Returns false if a lesson would give away the user's keys or a puzzle's bug with this run, and
    /// for a recording, which cannot be played on.
    fn may_take(&self, simulation: &Simulation) -> bool {
        let shown = simulation.world().scenario().at_start();
        let start = &simulation.world().scenario().start;
        let mut runs = (0..self.content.steps.len()).map(|at| self.run_of(at));
        let is_of_lesson = runs.any(|run| run.at_start() == shown && run.start == *start);
        // The logs on a disk also hold the keys that were deleted.
        let is_clean = start.is_none() && !simulation.holds_user_keys();
        !simulation.is_puzzle() && !simulation.is_recording() && (is_of_lesson || is_clean)
    }

    /// Remembers the run and moment that the picture shows, so that `add_step` does not treat them
    /// as a change by the user.
    pub fn note_picture(&mut self, simulation: &Simulation) {
        self.seen = place(&run_so_far(simulation));
    }

    /// Makes step `at` begin at the run and moment that the picture shows.
    pub fn begin_here(&mut self, at: usize, simulation: &Simulation) {
        let here = run_so_far(simulation);
        self.seen = place(&here);
        let goes_on = at > 0
            && *self.run_of(at - 1) == here.scenario
            && self.only_time_passes_before(at)
            && self.moment_of_run(at - 1) <= here.moment;
        self.change_runs(|run, steps| {
            let Some((step, own)) = steps.get_mut(at) else { return };
            own.clone_from(&here.scenario);
            if at == 0 {
                (step.scenario, step.moment) = (None, None);
                *run = here;
            } else {
                step.moment = here.moment;
                step.scenario = (!goes_on).then(|| Box::new(here.scenario));
            }
        });
    }

    /// Makes step `at` continue the previous step's run, starting at the time that the picture
    /// shows.
    pub fn go_on_at(&mut self, at: usize, simulation: &Simulation) {
        let moment = Moment { events: ALL_EVENTS, at_us: simulation.world().now_us() };
        self.change_runs(|_, steps| {
            let before = at.checked_sub(1).and_then(|at| steps.get(at)).map(|(_, run)| run.clone());
            if let (Some((step, own)), Some(before)) = (steps.get_mut(at), before) {
                (step.scenario, step.moment, *own) = (None, Some(moment), before);
            }
        });
    }

    /// Makes step `at` continue from the end of the previous step.
    pub fn go_on_from_last(&mut self, at: usize) {
        self.change_runs(|_, steps| {
            if let Some((step, _)) = steps.get_mut(at).filter(|_| at > 0) {
                (step.scenario, step.moment) = (None, None);
            }
        });
    }

    pub fn swap_steps(&mut self, a: usize, b: usize) {
        if a.max(b) < self.content.steps.len() {
            self.change_runs(|_, steps| steps.swap(a, b));
            self.inside.swap(a, b);
            self.shown = b;
        }
    }

    /// Removes a step, unless it is the only step.
    pub fn remove_step(&mut self, at: usize) {
        if at < self.content.steps.len() && self.content.steps.len() > 1 {
            self.change_runs(|_, steps| drop(steps.remove(at)));
            self.inside.remove(at);
            self.shown = at.saturating_sub(1);
        }
    }

    /// Sets the invariant whose violation ends the run of step `at`. With `None`, any violation
    /// ends the run.
    pub fn set_end_rule(&mut self, at: usize, invariant: Option<String>) {
        let steps = self.content.steps.iter_mut().take(at + 1);
        let run = steps.filter_map(|step| step.scenario.as_deref_mut()).next_back();
        run.unwrap_or(&mut self.run.scenario).end_rule = invariant;
    }

    /// Returns true if no step between the start of the run and step `at` has commands or a task.
    fn only_time_passes_before(&self, at: usize) -> bool {
        let steps = self.content.steps[..at].iter().rev();
        let begins = steps.clone().position(|step| step.scenario.is_some());
        let mut steps = steps.take(begins.map_or(at, |begins| begins + 1));
        steps.all(|step| step.commands.is_empty() && step.check.is_none() && step.reveal.is_none())
    }

    /// The moment at which step `at` begins, or else the moment of the nearest earlier step that
    /// has one.
    fn moment_of_run(&self, at: usize) -> Option<Moment> {
        (0..=at).rev().find_map(|at| self.moment_of(at))
    }

    /// Applies `change`, which may reorder the steps or change where they begin. A step's moment is
    /// valid only in the run for which it was chosen. So if the steps before it now use another
    /// run, the step gets its own copy of its old run.
    fn change_runs(&mut self, change: impl FnOnce(&mut SharedRun, &mut Vec<(Step, Scenario)>)) {
        let steps = std::mem::take(&mut self.content.steps);
        let mut run = self.run.scenario.clone();
        let with_run = |step: Step| {
            if let Some(other) = &step.scenario {
                run.clone_from(other);
            }
            (step, run.clone())
        };
        let mut steps: Vec<_> = steps.into_iter().map(with_run).collect();
        change(&mut self.run, &mut steps);
        let mut run = self.run.scenario.clone();
        let with_own_run = |(mut step, own): (Step, Scenario)| {
            if step.moment.is_some() && step.scenario.is_none() && own != run {
                step.scenario = Some(Box::new(own));
            }
            if let Some(other) = &step.scenario {
                run.clone_from(other);
            }
            step
        };
        self.content.steps = steps.into_iter().map(with_own_run).collect();
    }
}

/// A cluster that holds nothing of the user's, and has just elected its first leader.
pub fn fresh_cluster() -> Result<Simulation, ScenarioError> {
    let mut scenario = first_run();
    scenario.settings.write_every_us = 0;
    let mut simulation = Simulation::new(&scenario, false)?;
    let is_settled = Check::All { of: vec![Check::Leader, Check::Agree] };
    while !is_settled.holds(simulation.world()) && simulation.step(1) > 0 {}
    Ok(simulation)
}

/// Time is paused in a new step, so that its text stays true.
fn new_step(highlight: Option<Highlight>) -> Step {
    Step { highlight, play_us: Some(0), ..Step::default() }
}

/// The run up to the present moment, without the commands that follow.
fn run_so_far(simulation: &Simulation) -> SharedRun {
    let mut run = simulation.shared(BTreeMap::new());
    let timeline = simulation.timeline();
    let now = timeline.moment().events;
    let later = timeline.branch().commands().rev().take_while(|(event, _)| *event > now);
    for (_, later) in later {
        let commands = &mut run.scenario.commands;
        if let Some(at) = commands.iter().rposition(|command| command == later) {
            commands.remove(at);
        }
    }
    run
}

fn place(run: &SharedRun) -> Option<(Scenario, Moment)> {
    Some((run.scenario.clone(), run.moment?))
}
