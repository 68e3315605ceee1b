//! Plays a lesson step by step, forwards and backwards. Built-in lessons and users' lessons are
//! played in the same way.
//!
//! A step with `play_us` is timed: time runs only as long as the step needs. The next step
//! continues from the end of the timed step, and ignores what the reader has tried since.
//! The comment on `raft_sim::lesson::Step` has the details.
//!
//! | file | what it does |
//! | --- | --- |
//! | `mod.rs` | goes from step to step |
//! | `task.rs` | the task of a step |
//! | `texts.rs` | what a panel shows |
//! | `open_at.rs` | opens a lesson at one of its steps, for its author |
//! | `position.rs` | moments to which a lesson comes back, and the reader's position in a link |

mod open_at;
mod position;
mod task;
mod texts;

use std::collections::BTreeMap;
use std::rc::Rc;

use raft_sim::lesson::{Lesson as LessonContent, Speed, Step};
use raft_sim::timeline::TimelineError;
use raft_sim::{Moment, Scenario, SharedRun};

use self::position::BranchMoment;
pub(crate) use self::position::ReaderPosition;
pub(crate) use self::texts::QuestionView;
use super::Lesson;
use crate::model::simulation::Simulation;

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum LessonAction {
    Next,
    /// Go back to the beginning of the previous step.
    Back,
    /// Go back to the moment when this step began.
    Restart,
    Answer(usize),
    /// Do the task while the reader watches.
    Show,
    /// End the lesson, and keep the cluster.
    Leave,
}

#[derive(Clone, Copy, Debug, Default)]
struct StepProgress {
    /// The branch and moment at which the step began, after its commands.
    began: Option<BranchMoment>,
    /// The branch and moment at which the step finished playing and time paused, before the
    /// reader's first action.
    played: Option<BranchMoment>,
    /// The branch and moment at which the reader solved the step's task.
    done: Option<BranchMoment>,
    given: Option<usize>,
}

/// A lesson, with the progress of the reader.
pub(crate) struct LessonPlayer {
    /// The built-in lesson that is played. `None` for a user's lesson.
    gallery: Option<&'static Lesson>,
    content: Rc<LessonContent>,
    /// The run and the moment at which the lesson begins.
    first_run: (Scenario, Option<Moment>),
    at: usize,
    progress: Vec<StepProgress>,
    /// True while the step waits for the simulation to reach the step's starting moment.
    arriving: bool,
    /// True while a timed step plays. Time pauses automatically at the end of `play_us`.
    plays: bool,
    /// True once the reader has started to work on the task.
    tries: bool,
    /// While the page shows the solution: the index of the next command, and the time when it is
    /// due.
    shows: Option<(usize, u64)>,
    /// The number of the present run. It counts the steps that begin another run, up to and
    /// including the present step.
    run: usize,
    /// The simulations of the runs that are not shown now, by run number.
    other_runs: BTreeMap<usize, Simulation>,
    /// Changes when another run is shown.
    run_changes: u64,
    /// True if the lesson was opened from a link with a reader's position. The link's run then
    /// includes that reader's commands.
    is_resumed: bool,
}

impl LessonPlayer {
    /// Creates a player for the lesson of an opened run. Returns `None` if the run has no lesson.
    pub(crate) fn of(shared: &SharedRun) -> Option<Self> {
        let gallery = Lesson::of_link(shared);
        let content = match gallery {
            Some(lesson) => lesson.run().scene.clone()?,
            None => shared.scene.clone()?,
        };
        let first_run = gallery.map_or(shared, Lesson::run);
        Some(Self {
            gallery,
            first_run: (first_run.scenario.clone(), first_run.moment),
            at: 0,
            progress: vec![StepProgress::default(); content.steps.len()],
            content: Rc::new(content),
            arriving: false,
            plays: false,
            tries: false,
            shows: None,
            run: 0,
            other_runs: BTreeMap::new(),
            run_changes: 0,
            is_resumed: false,
        })
    }

    /// Continues the lesson at `position`, the reader's position from a link.
    pub(crate) fn resume(&mut self, position: &str, simulation: &mut Simulation) {
        self.set_speed(simulation);
        self.is_resumed = true;
        let branch = simulation.timeline().branch().id();
        let at = |moment: Moment| BranchMoment { branch, moment };
        let position = ReaderPosition::parse(position);
        self.at = usize::min(position.step, self.progress.len().saturating_sub(1));
        self.run = self.run_of(self.at);
        for (progress, began) in self.progress.iter_mut().zip(position.began) {
            progress.began = began.map(at);
        }
        // A link does not store when the earlier tasks were solved. Use the start of the next step
        // instead.
        for step in 0..self.at {
            self.progress[step].done = self.progress[step + 1].began;
        }
        self.note(|progress| progress.done = position.done.map(at));
        self.arriving = false;
    }

    /// Encodes the reader's position for a link.
    pub(crate) fn position(&self, simulation: &Simulation) -> String {
        // The link holds only the present branch. The earlier steps of this run began on that
        // branch, so their moments need no branch id.
        let now = simulation.timeline().moment();
        let moment = |noted: Option<BranchMoment>| {
            noted.map(|noted| noted.moment).filter(|moment| moment.at_us <= now.at_us)
        };
        let began = self.progress.iter().take(self.at + 1).enumerate();
        let began = began
            .map(|(at, progress)| moment(progress.began.filter(|_| self.run_of(at) == self.run)));
        let position =
            ReaderPosition { step: self.at, began: began.collect(), done: moment(self.now().done) };
        position.to_text()
    }

    /// The content of a user's lesson, for a link to the present run. If the present run is not the
    /// first run, the first step gets the first run's scenario. `None` for a built-in lesson.
    pub(crate) fn shared_content(&self) -> Option<LessonContent> {
        if self.gallery.is_some() {
            return None;
        }
        let mut content = (*self.content).clone();
        if let Some(first) = content.steps.first_mut().filter(|_| self.run > 0)
            && first.scenario.is_none()
        {
            first.scenario = Some(Box::new(self.first_run.0.clone()));
            first.moment = first.moment.or(self.first_run.1);
        }
        Some(content)
    }

    fn step(&self) -> Option<&Step> {
        self.content.steps.get(self.at)
    }

    fn now(&self) -> StepProgress {
        self.progress.get(self.at).copied().unwrap_or_default()
    }

    fn note(&mut self, note: impl FnOnce(&mut StepProgress)) {
        if let Some(progress) = self.progress.get_mut(self.at) {
            note(progress);
        }
    }

    pub(crate) fn is_last(&self) -> bool {
        self.at + 1 >= self.content.steps.len()
    }

    /// Changes when the lesson shows another run.
    pub(crate) fn run_changes(&self) -> u64 {
        self.run_changes
    }

    pub(crate) fn set_speed(&self, simulation: &mut Simulation) {
        let playback = simulation.playback_mut();
        match self.content.speed {
            None => {}
            Some(Speed::SlowMotion) => playback.start_slow_motion(),
            Some(Speed::Permille(permille)) => playback.set_speed(f64::from(permille) / 1_000.0),
        }
    }

    /// Starts the first step. If the step has no moment or run of its own, it starts at the moment
    /// in the argument `stands`. If this returns a moment, the caller must seek to that moment and
    /// then call `arrive`.
    ///
    /// # Errors
    /// A command of the step has failed.
    pub(crate) fn start(
        &mut self,
        simulation: &mut Simulation,
        stands: Option<Moment>,
    ) -> Result<Option<Moment>, TimelineError> {
        self.set_speed(simulation);
        let has_moment =
            self.step().is_some_and(|step| step.moment.is_some() || step.scenario.is_some());
        if let (false, Some(moment)) = (has_moment, stands) {
            self.arriving = true;
            return Ok(Some(moment));
        }
        self.enter(0, simulation)
    }

    /// Performs an action of the reader. If it returns a moment, the caller must seek to that
    /// moment and then call `arrive`.
    ///
    /// # Errors
    /// A command of the step has failed.
    pub(crate) fn act(
        &mut self,
        what: LessonAction,
        simulation: &mut Simulation,
    ) -> Result<Option<Moment>, TimelineError> {
        match what {
            LessonAction::Next => self.next(simulation),
            LessonAction::Back => self.come_back(self.at.saturating_sub(1), simulation),
            LessonAction::Restart => {
                self.note(|progress| (progress.done, progress.given) = (None, None));
                let moment = self.come_back(self.at, simulation)?;
                // Start a new branch. Otherwise the reader's earlier commands would be replayed.
                if self.step().is_some_and(|step| step.check.is_some()) {
                    simulation.leave_future();
                }
                Ok(moment)
            }
            LessonAction::Answer(answer) => {
                self.note(|progress| progress.given = Some(answer));
                Ok(None)
            }
            LessonAction::Show => self.show(simulation).map(|()| None),
            LessonAction::Leave => {
                simulation.stop_at(None);
                Ok(None)
            }
        }
    }

    /// Goes to the next step. If that step was played before and is still valid, returns to the
    /// moment at which it began.
    fn next(&mut self, simulation: &mut Simulation) -> Result<Option<Moment>, TimelineError> {
        if self.is_last() {
            return Ok(None);
        }
        let next = self.at + 1;
        let is_known = self.progress[next].began.is_some();
        let is_timed = self.step().is_some_and(|step| step.play_us.is_some());
        let began = self.now().began.map(|began| began.branch);
        let is_unchanged =
            began.is_none_or(|branch| branch == BranchMoment::here(simulation).branch);
        if is_known && (is_timed || is_unchanged && simulation.is_in_the_past()) {
            return self.come_back(next, simulation);
        }
        if is_timed {
            self.finish_step(simulation)?;
        }
        self.enter(next, simulation)
    }

    /// Goes to the end of a timed step. Solves an unsolved task, because the next step's text
    /// assumes that the task is solved.
    fn finish_step(&mut self, simulation: &mut Simulation) -> Result<(), TimelineError> {
        let open = self.step().is_some_and(|step| step.check.is_some()) && !self.is_done();
        if open && !self.can_show() {
            return Ok(());
        }
        match self.now().done {
            Some(done) => done.go(simulation)?,
            None => self.finish_play(simulation)?,
        }
        if open {
            self.solve(simulation)?;
        }
        simulation.leave_future();
        Ok(())
    }

    /// Advances to the moment at which time pauses before the reader's first action.
    fn finish_play(&mut self, simulation: &mut Simulation) -> Result<(), TimelineError> {
        let StepProgress { began, played, .. } = self.now();
        if let Some(played) = played {
            return played.go(simulation);
        }
        if let Some(began) = began {
            began.go(simulation)?;
            if self.has_acted(simulation, u64::MAX) {
                simulation.leave_future();
            }
        }
        simulation.timeline_mut().run_until(self.end_us(), || true);
        self.note(|progress| progress.played = Some(BranchMoment::here(simulation)));
        Ok(())
    }

    /// The time until which the step plays.
    fn end_us(&self) -> u64 {
        let play_us = self.step().and_then(|step| step.play_us).unwrap_or(0);
        self.now().began.map_or(0, |began| began.moment.at_us + play_us)
    }

    /// Goes to the moment when a step began.
    fn come_back(
        &mut self,
        at: usize,
        simulation: &mut Simulation,
    ) -> Result<Option<Moment>, TimelineError> {
        let run = self.run_of(at);
        let is_there = run == self.run || self.other_runs.contains_key(&run);
        let Some(began) = self.progress.get(at).and_then(|step| step.began).filter(|_| is_there)
        else {
            // The step cannot be restored, for example because a link does not hold the earlier
            // runs.
            return self.start_over(simulation);
        };
        if run != self.run {
            self.show_run(run, None, simulation)?;
        }
        self.at = at;
        began.go(simulation)?;
        self.set_pace(simulation, false);
        Ok(None)
    }

    /// Restarts the lesson.
    fn start_over(&mut self, simulation: &mut Simulation) -> Result<Option<Moment>, TimelineError> {
        self.progress.fill(StepProgress::default());
        self.at = 0;
        let (scenario, moment) = self.first_run.clone();
        self.show_run(0, Some(&scenario), simulation)?;
        self.start(simulation, moment)
    }

    fn enter(
        &mut self,
        at: usize,
        simulation: &mut Simulation,
    ) -> Result<Option<Moment>, TimelineError> {
        let step = self.content.steps.get(at).cloned().unwrap_or_default();
        if let Some(scenario) = &step.scenario {
            self.show_run(self.run_of(at), Some(scenario), simulation)?;
        }
        self.at = at;
        if let Some(moment) = step.moment {
            simulation.playback_mut().set_running(false);
            self.arriving = true;
            return Ok(Some(moment));
        }
        self.begin(simulation).map(|()| None)
    }

    /// The number of the run to which a step belongs.
    fn run_of(&self, at: usize) -> usize {
        self.content.steps.iter().take(at + 1).filter(|step| step.scenario.is_some()).count()
    }

    /// Switches to run number `run`. Starts it from `scenario` if one is given, and otherwise
    /// restores it from `other_runs`.
    fn show_run(
        &mut self,
        run: usize,
        scenario: Option<&Scenario>,
        simulation: &mut Simulation,
    ) -> Result<(), TimelineError> {
        let left = self.other_runs.remove(&run);
        let mut next = match (scenario, left) {
            (Some(scenario), _) => Simulation::new(scenario, false)?,
            (None, Some(left)) => left,
            (None, None) => return Ok(()),
        };
        *next.playback_mut() = simulation.playback().clone();
        let left = std::mem::replace(simulation, next);
        if run != self.run {
            self.other_runs.insert(self.run, left);
        }
        self.run = run;
        self.run_changes += 1;
        Ok(())
    }

    /// Starts the step after the simulation has reached its moment.
    ///
    /// # Errors
    /// A command of the step has failed.
    pub(crate) fn arrive(&mut self, simulation: &mut Simulation) -> Result<(), TimelineError> {
        if std::mem::take(&mut self.arriving) {
            return self.begin(simulation);
        }
        // The lesson was opened from a link. If the link was made while the step was playing, the
        // rest of the step still has to play.
        let end_us = self.end_us();
        self.plays = end_us > simulation.world().now_us();
        simulation.stop_at(self.plays.then_some(end_us));
        if !self.plays {
            self.note(|progress| progress.played = Some(BranchMoment::here(simulation)));
        }
        Ok(())
    }

    fn begin(&mut self, simulation: &mut Simulation) -> Result<(), TimelineError> {
        let commands = self.step().map(|step| step.commands.clone()).unwrap_or_default();
        let acts = !commands.is_empty();
        let done = commands.into_iter().try_for_each(|command| simulation.apply(command));
        let began = Some(BranchMoment::here(simulation));
        self.forget_later_steps();
        self.note(|progress| *progress = StepProgress { began, ..StepProgress::default() });
        self.set_pace(simulation, acts);
        done
    }

    /// Resets the progress of all later steps, because they now continue from another moment.
    fn forget_later_steps(&mut self) {
        let later = self.progress.iter_mut().skip(self.at + 1);
        later.for_each(|progress| *progress = StepProgress::default());
    }

    /// Starts or pauses time for the present step. `acts` is true if the step has just executed
    /// commands.
    fn set_pace(&mut self, simulation: &mut Simulation, acts: bool) {
        (self.tries, self.shows) = (false, None);
        let Some(step) = self.step() else { return };
        let lets_time_run = match step.play_us {
            Some(play_us) => play_us > 0,
            None => step.check.is_some() || acts,
        };
        self.plays = step.play_us.is_some();
        simulation.stop_at((self.plays && lets_time_run).then_some(self.end_us()));
        simulation.playback_mut().set_running(lets_time_run);
        self.stand_still(simulation);
    }

    /// If a timed step has just finished playing, notes the moment at which time paused.
    fn stand_still(&mut self, simulation: &mut Simulation) {
        let is_over = simulation.stop_us().is_none() || simulation.world().violation().is_some();
        if !is_over || !std::mem::take(&mut self.plays) {
            return;
        }
        match self.now().played {
            // Go to the noted event, not only to its time. The next step's commands may have the
            // same time, and they must not be shown yet.
            Some(played) if simulation.is_in_the_past() => drop(played.go(simulation)),
            None if !self.has_acted(simulation, u64::MAX) => {
                self.note(|progress| progress.played = Some(BranchMoment::here(simulation)));
            }
            _ => {}
        }
    }
}
