//! What the page's editor asks of its worker, and how the worker does it.

use raft_model::scenario::TimedCommand;
use serde::{Deserialize, Serialize};

use super::shown::Shown;
use super::tally::{Outcome, Tally};
use super::{STAGES, StageCheck, live};
use crate::driver::error::ChildError;
use crate::driver::javascript::{Script, StartEngine};
use crate::driver::mistake::Mistake;
use crate::driver::plan::Plan;
use crate::driver::run::Run;

/// The most runs for making a failing random run smaller. The student waits for them.
const SHRINK_TRIES: usize = 60;

/// Work on a student's `code`.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(tag = "do", rename_all = "snake_case")]
pub enum Job {
    /// Compiles the code, and runs none of it.
    Syntax { code: String },
    /// Runs one check. The page gives the checks to several workers: see `check-queue.js`.
    Check { code: String, check: String },
    /// Runs one check, and answers with its recording even if it is passed.
    Record { code: String, check: String },
    /// Runs five peers under these commands, for at most a minute.
    Live { code: String, stage: u8, seed: u64, commands: Vec<TimedCommand>, until_us: u64 },
}

/// News of a job.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(tag = "is", rename_all = "snake_case")]
pub enum JobUpdate {
    /// A check has `done` of its `runs`.
    Running { check: String, done: u64, runs: u64 },
    /// A check is over. Unless it passes, it has a run.
    Checked { check: String, outcome: Outcome, run: Option<Shown> },
    /// A live run is over. A mistake has ended it early.
    Played { run: Shown, mistake: Option<Mistake> },
    /// The job cannot be done, and no run shows why.
    Mistake { mistake: Mistake },
    /// The last answer of each job.
    Done,
}

impl JobUpdate {
    /// The text that the worker posts.
    pub fn to_json(&self) -> String {
        // This cannot fail: all keys are field names.
        serde_json::to_string(self).unwrap_or_default()
    }
}

/// Does the job whose JSON is `job`, and calls `tell` with each answer.
pub fn do_job(job: &str, start: StartEngine<'_>, tell: &mut dyn FnMut(JobUpdate)) {
    let job = serde_json::from_str(job).map_err(|error| Mistake::bad_job(&error.to_string()));
    if let Err(mistake) = job.and_then(|job| work(job, start, tell)) {
        tell(JobUpdate::Mistake { mistake: *mistake });
    }
    tell(JobUpdate::Done);
}

fn work(
    job: Job,
    start: StartEngine<'_>,
    tell: &mut dyn FnMut(JobUpdate),
) -> Result<(), Box<Mistake>> {
    match job {
        Job::Syntax { code } => Script::compile(&code, start).map(drop),
        Job::Check { code, check } => {
            let check = named(&check)?;
            Worker { script: Script::compile(&code, start)?, start, tell }.check(check)
        }
        Job::Record { code, check } => {
            let check = named(&check)?;
            Worker { script: Script::compile(&code, start)?, start, tell }.record(check)
        }
        Job::Live { code, stage, seed, commands, until_us } => {
            let script = Script::compile(&code, start)?;
            let mut peers = script.peers(start, known(stage)?, true)?;
            let run = live::play(&mut peers, seed, commands, until_us).map_err(mistake)?;
            let mistake = Mistake::in_run(&run).map(|mistake| *mistake);
            tell(JobUpdate::Played { run: Shown::new(run, &script), mistake });
            Ok(())
        }
    }
}

/// The outcome of one check, without a recording.
pub fn outcome_of(script: &Script, check: StageCheck, start: StartEngine<'_>) -> Outcome {
    let mut worker = Worker { script: script.clone(), start, tell: &mut drop };
    match worker.decide(check, check.runs()) {
        Ok(run) => Outcome::of(&run),
        Err(mistake) => Outcome::Mistake(*mistake),
    }
}

fn named(check: &str) -> Result<StageCheck, Box<Mistake>> {
    StageCheck::named(check).ok_or_else(|| Mistake::bad_job(&format!("unknown check {check:?}")))
}

fn known(stage: u8) -> Result<u8, Box<Mistake>> {
    match (1..=STAGES.len()).contains(&stage.into()) {
        true => Ok(stage),
        false => Err(Mistake::bad_job(&format!("unknown stage {stage}"))),
    }
}

#[expect(clippy::needless_pass_by_value, reason = "for `map_err`")]
fn mistake(error: ChildError) -> Box<Mistake> {
    Mistake::of_error(&error)
}

struct Worker<'a> {
    script: Script,
    start: StartEngine<'a>,
    tell: &'a mut dyn FnMut(JobUpdate),
}

impl Worker<'_> {
    fn run(&self, check: StageCheck, plan: &Plan, sources: bool) -> Result<Run, Box<Mistake>> {
        Run::with(&mut self.script.peers(self.start, check.stage, sources)?, plan).map_err(mistake)
    }

    fn check(&mut self, check: StageCheck) -> Result<(), Box<Mistake>> {
        let run = self.decide(check, check.runs())?;
        let outcome = Outcome::of(&run);
        if !outcome.passes() {
            return self.show(check, run);
        }
        (self.tell)(JobUpdate::Checked { check: check.name.into(), outcome, run: None });
        Ok(())
    }

    fn record(&mut self, check: StageCheck) -> Result<(), Box<Mistake>> {
        // The first of many random runs is as good to look at as any other.
        let runs = if check.random_seeds().is_some() { 1 } else { check.runs() };
        let run = self.decide(check, runs)?;
        self.show(check, run)
    }

    /// Returns the run that decides a check.
    fn decide(&mut self, check: StageCheck, runs: u64) -> Result<Run, Box<Mistake>> {
        let mut tally = Tally::new(runs);
        for plan in check.plans() {
            let done = tally.done().min(runs - 1);
            (self.tell)(JobUpdate::Running { check: check.name.into(), done, runs });
            if tally.add(self.run(check, &plan, false)?).is_break() {
                break;
            }
        }
        tally.deciding().ok_or_else(|| Mistake::bad_job("the check has no runs"))
    }

    /// Makes a run smaller, repeats it with sources, and tells of it.
    fn show(&mut self, check: StageCheck, run: Run) -> Result<(), Box<Mistake>> {
        let run = match Mistake::in_run(&run) {
            // A mistake has its line, and an endless loop would make each try slow.
            Some(_) => run,
            None => {
                let keeps = run.same_defect();
                run.shrink_with(|plan| self.run(check, plan, false).ok(), SHRINK_TRIES, keeps, drop)
            }
        };
        let outcome = Outcome::of(&run);
        let shown = run.with_sources(|plan| self.run(check, plan, true))?;
        let run = Some(Shown::new(shown, &self.script));
        (self.tell)(JobUpdate::Checked { check: check.name.into(), outcome, run });
        Ok(())
    }
}
