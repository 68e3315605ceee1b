//! The cluster of the page: its history, its speed, and which writes the browser has saved.
//!
//! | file | what it does |
//! | --- | --- |
//! | `mod.rs` | time, commands and clients |
//! | `captions.rs` | waits for the reader of a caption |
//! | `steps.rs` | moves from step to step, and from caption to caption |
//! | `phases.rs` | moves through the phases of a peer's `Ready` |
//! | `outcomes.rs` | goes to the outcomes of the last gesture |
//! | `spans.rs` | plays and shares a part of the run |
//! | `branches.rs` | keeps what is done in the past apart from the saved run |
//! | `own_writes.rs` | knows which writes of the user exist only in memory |
//! | `examples.rs` | gives cards, shortcuts and automatic clients keys that are not the user's |
//! | `restorations.rs` | writes a deleted key back |
//! | `paste.rs` | runs pasted commands in order |
//! | `verdicts.rs` | takes in the violations that the judge and *Store* find |
//! | `recording.rs` | plays a recording |
//! | `saving.rs` | starts from what the browser has saved, and says what it has to save |
//! | `request_saves.rs` | knows which requests are saved |

mod branches;
mod captions;
mod examples;
mod outcomes;
mod own_writes;
mod paste;
mod phases;
mod recording;
mod request_saves;
#[cfg(test)]
mod restart_search;
mod restorations;
mod saving;
mod spans;
mod steps;
mod verdicts;
#[cfg(test)]
mod workload_tests;

use std::collections::{BTreeMap, BTreeSet};
use std::sync::atomic::{AtomicU64, Ordering};

use raft_model::scenario::{Command, Scenario, ScenarioError};
use raft_world::World;
use raft_world::sharing::SharedRun;
use raft_world::timeline::random_faults::RandomFaults;
use raft_world::timeline::workload::{WorkloadSettings, Workloads};
use raft_world::timeline::{Timeline, TimelineError};

use self::examples::UserKeys;
use self::own_writes::OwnWrite;
use self::phases::PhaseCursor;
use self::request_saves::RequestSaves;
use self::restorations::Restoration;
use crate::narration::Narration;
use crate::playback::PlaybackClock;
use crate::reader::{Describe, Reader};
use crate::slow_motion;

pub use self::branches::last_request_of;
pub use self::own_writes::writes_to_store;
pub use self::paste::{Paste, PasteEnd};
pub use self::phases::PhaseMove;
pub use self::restorations::{LostKey, Restored};
pub use self::saving::LoadError;
pub use self::spans::RunSpan;
pub use self::verdicts::JUDGED;

static STARTED: AtomicU64 = AtomicU64::new(0);

#[derive(Clone)]
pub struct Simulation {
    serial: u64,
    timeline: Timeline,
    phase_cursor: Option<PhaseCursor>,
    playback: PlaybackClock,
    reader: Reader,
    /// The cluster is being saved. Requests then count as finished only when their results are
    /// durable.
    saved: bool,
    /// The id of the only branch that is saved.
    kept_branch: u64,
    /// The workloads and random faults of the kept branch, while a side branch is shown.
    kept_generators: Option<(Workloads, RandomFaults)>,
    /// The number of the first batch that holds the kept branch.
    saved_from: u64,
    /// The number of the last batch that the database has made durable.
    durable: u64,
    saves: RequestSaves,
    own_writes: Vec<OwnWrite>,
    user_keys: UserKeys,
    restorations: Vec<Restoration>,
    /// Peers whose stored records are damaged. They are down until the user wipes their disks.
    damaged: BTreeSet<u64>,
    /// The value of `Timeline::generation` at the last full save. If it differs now, the newest
    /// state is on another branch, and all records must be saved again.
    generation: u64,
    /// As in the latest cluster record.
    saved_setup: saving::Setup,
    /// The machines and settings of a saved cluster's first run, if they have changed since.
    first: Option<Scenario>,
    /// The scenario begins with so many commands that continue a join or the automatic client from
    /// before a reload.
    resumed_commands: usize,
    /// Playback pauses once when it reaches this time.
    stop_us: Option<u64>,
    workloads: Workloads,
    random_faults: RandomFaults,
    pastes: Vec<Paste>,
    /// If set, playback pauses as soon as the narration gets a line after this one.
    last_line: Option<u64>,
    kept_outcomes: Option<outcomes::KeptOutcomes>,
    /// The recording is the beginning of a run whose rest is being computed. At its end, playback
    /// waits instead of pausing.
    is_unfinished: bool,
    kind: RunKind,
}

/// Where a run comes from, as far as that changes what the page checks or tells.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum RunKind {
    Ordinary,
    /// The page has just read its disks from IndexedDB.
    Restored,
    /// Its bug is a secret, and only the puzzle's own invariant ends it.
    Puzzle,
    /// The code editor plays the student's Raft.
    Live,
    /// The judge has added the commands after these, and has found its violation.
    Judged {
        given_commands: usize,
    },
}

impl Simulation {
    pub fn new(scenario: &Scenario, running: bool) -> Result<Self, ScenarioError> {
        Ok(Self::of(World::new(scenario)?, RunKind::Ordinary, running))
    }

    /// The paused run of a puzzle.
    pub fn of_puzzle(scenario: &Scenario) -> Result<Self, ScenarioError> {
        Ok(Self::of(World::new(scenario)?, RunKind::Puzzle, false))
    }

    pub fn is_puzzle(&self) -> bool {
        self.kind == RunKind::Puzzle
    }

    fn of(mut world: World, kind: RunKind, running: bool) -> Self {
        if kind != RunKind::Puzzle {
            world.compare_answers_if_buggy();
        }
        match kind {
            RunKind::Restored => Narration::start_after_reload(&mut world),
            RunKind::Puzzle => Narration::start_puzzle(&mut world),
            _ => Narration::start(&mut world),
        }
        let timeline = Timeline::new(world);
        Self {
            serial: STARTED.fetch_add(1, Ordering::Relaxed),
            phase_cursor: None,
            kept_branch: timeline.branch().id(),
            kept_generators: None,
            saved_from: 0,
            saved_setup: saving::Setup::of(timeline.world()),
            first: None,
            resumed_commands: 0,
            user_keys: UserKeys::at_start(timeline.world()),
            restorations: Vec::new(),
            timeline,
            playback: PlaybackClock::new(running),
            reader: Reader::default(),
            saved: false,
            durable: 0,
            saves: RequestSaves::default(),
            own_writes: Vec::new(),
            damaged: BTreeSet::new(),
            generation: 0,
            stop_us: None,
            workloads: Workloads::default(),
            random_faults: RandomFaults::default(),
            pastes: Vec::new(),
            last_line: None,
            kept_outcomes: None,
            is_unfinished: false,
            kind,
        }
    }

    /// The world at the moment that is shown.
    pub fn world(&self) -> &World {
        self.timeline.world()
    }

    /// Tells this run from all others of this visit.
    pub fn serial(&self) -> u64 {
        self.serial
    }

    /// Changes when another run or branch is shown. What was derived from the old one is void then.
    pub fn history_id(&self) -> (u64, u64) {
        (self.serial, self.timeline.generation())
    }

    pub fn timeline(&self) -> &Timeline {
        &self.timeline
    }

    pub fn timeline_mut(&mut self) -> &mut Timeline {
        &mut self.timeline
    }

    /// Returns true if virtual time is running. Time stops after a violation.
    pub fn is_running(&self) -> bool {
        self.playback.is_running() && self.world().violation().is_none()
    }

    pub fn playback(&self) -> &PlaybackClock {
        &self.playback
    }

    pub fn playback_mut(&mut self) -> &mut PlaybackClock {
        &mut self.playback
    }

    /// Plays or pauses, and cancels the pause at the next narration line. A recording that has
    /// ended plays again from its start.
    pub fn set_running(&mut self, running: bool) {
        self.last_line = None;
        if running && self.has_played_all() {
            self.timeline.go_to(self.timeline.start());
        }
        self.playback.set_running(running);
    }

    /// Applies a command. In the past, this starts a new branch.
    pub fn apply(&mut self, command: Command) -> Result<(), TimelineError> {
        self.timeline.apply(command).map(drop)
    }

    /// Applies the commands of one gesture. One undo takes all of them back.
    pub fn apply_all(&mut self, commands: &[Command]) -> Result<(), TimelineError> {
        self.timeline.apply_gesture(commands)
    }

    /// Applies commands that the user has worded. The automatic client gets out of their way.
    pub fn apply_own(&mut self, commands: &[Command]) -> Result<(), TimelineError> {
        self.note_user_keys(commands);
        self.apply_gesture(commands)
    }

    /// As [`apply_own`](Self::apply_own), for commands that the page has worded.
    pub fn apply_gesture(&mut self, commands: &[Command]) -> Result<(), TimelineError> {
        self.apply_all(&[self.change_of_writer(commands).as_slice(), commands].concat())?;
        self.note_own_writes(commands);
        Ok(())
    }

    /// The run and the moment that is shown, for a link or a file. `view` holds view settings.
    pub fn shared(&self, view: BTreeMap<String, String>) -> SharedRun {
        let mut shared = SharedRun {
            scenario: self.given_scenario(),
            moment: Some(self.timeline.moment()),
            view,
            scene: None,
        };
        shared.view.extend(self.is_ended_by_judge().then(|| (JUDGED.into(), "1".into())));
        shared.sign(self.timeline.world());
        shared
    }

    /// Handles events at once, regardless of the speed. Returns their number.
    pub fn step(&mut self, events: u64) -> u64 {
        let step = |_: &u64| {
            self.continue_paste();
            self.continue_restorations();
            self.apply_due_commands();
            self.timeline.step()
        };
        (0..events).take_while(step).count() as u64
    }

    /// Returns true if time has passed or a command was given.
    pub fn has_begun(&self) -> bool {
        self.timeline.branches().iter().any(|branch| branch.head() != self.timeline.start())
    }

    pub fn is_in_the_past(&self) -> bool {
        !self.timeline.is_at_head()
    }

    /// Returns true if the last thing that happened is a command, and time is paused, so that
    /// nothing follows from it.
    pub fn waits_for_play(&self) -> bool {
        let last = self.timeline.branch().commands().next_back();
        let is_now = last.is_some_and(|(_, timed)| timed.at_us == self.world().now_us());
        is_now && !self.playback.is_running() && self.world().violation().is_none()
    }

    /// If a past moment is shown, starts a new branch there, so that the later commands are not
    /// replayed. Does nothing if there are too many branches.
    pub fn leave_future(&mut self) {
        if self.is_in_the_past() {
            let _ = self.timeline.fork();
        }
    }

    /// Advances virtual time for one frame, while `in_time` returns true. Returns true if anything
    /// changed.
    pub fn frame(&mut self, frame_ms: f64, in_time: impl Fn() -> bool) -> bool {
        self.frame_with_caption(frame_ms, None, in_time)
    }

    /// As [`frame`](Self::frame), and in slow motion waits until the caption has been read.
    pub fn frame_with_caption(
        &mut self,
        frame_ms: f64,
        describe: Option<Describe<'_>>,
        in_time: impl Fn() -> bool,
    ) -> bool {
        let before = (self.timeline.moment(), self.playback.is_slowed());
        slow_motion::adapt(&mut self.playback, self.timeline.world());
        let describe = describe.filter(|_| self.playback.is_slow_motion());
        self.continue_paste();
        self.continue_restorations();
        let allowance_us = describe.map_or(u64::MAX, |it| self.allowance_us(it, frame_ms));
        let advance_us = self.playback.frame(frame_ms).min(allowance_us);
        if self.pastes_at_full_speed() {
            self.hurry_paste(&in_time);
        } else if advance_us > 0 {
            let target_us = self.world().now_us() + advance_us;
            let stop_us = self.stop_us.or(self.end_us());
            let target_us = stop_us.map_or(target_us, |stop_us| target_us.min(stop_us));
            let reached = self.stop_at_news(target_us)
                || match describe {
                    Some(describe) => self.run_to_caption(target_us, describe, in_time),
                    None => self.run_until(target_us, in_time),
                };
            self.playback.set_slowed(!reached);
            let waits = self.is_unfinished && self.stop_us.is_none();
            if !waits && stop_us.is_some_and(|stop_us| self.world().now_us() >= stop_us) {
                self.stop_us = None;
                self.playback.set_running(false);
            }
        }
        before != (self.timeline.moment(), self.playback.is_slowed())
    }

    /// Runs to `target_us`, and applies the commands of workloads and random faults on the way.
    /// Returns false if the run stopped early.
    pub fn run_until(&mut self, target_us: u64, in_time: impl Fn() -> bool) -> bool {
        // The user may have gone back in time since the last frame.
        self.apply_due_commands();
        loop {
            let next = self.next_command_us().filter(|_| self.timeline.is_at_head());
            let Some(next_us) = next.filter(|&next_us| next_us <= target_us) else {
                return self.timeline.run_until(target_us, in_time);
            };
            let next_us = next_us.max(self.world().now_us());
            let reached = self.timeline.run_until(next_us, &in_time);
            if !reached || self.world().violation().is_some() || !in_time() {
                return false;
            }
            self.apply_due_commands();
        }
    }

    pub fn workloads(&self) -> &Workloads {
        &self.workloads
    }

    /// Starts clients that send requests repeatedly. In the past, this starts a new branch.
    pub fn start_workload(&mut self, settings: WorkloadSettings) -> Result<(), TimelineError> {
        self.go_live()?;
        self.workloads.start(settings, self.timeline.head().at_us);
        Ok(())
    }

    /// Makes the shown moment the head of a branch.
    fn go_live(&mut self) -> Result<(), TimelineError> {
        if self.world().violation().is_some() {
            return Err(TimelineError::Broken);
        }
        if self.is_in_the_past() {
            self.timeline.fork()?;
        }
        self.follow_branch();
        Ok(())
    }

    pub fn stop_workload(&mut self, id: u64) {
        self.workloads.stop(id);
    }

    /// The time from one random fault to the next. None while they are stopped.
    pub fn random_faults_every_us(&self) -> Option<u64> {
        self.random_faults.every_us()
    }

    /// Starts random faults, or changes their interval. A start in the past begins a new branch.
    pub fn start_random_faults(&mut self, every_us: u64) -> Result<(), TimelineError> {
        if self.random_faults.every_us().is_none() {
            self.go_live()?;
        }
        self.random_faults.start(every_us, &mut self.timeline);
        Ok(())
    }

    pub fn stop_random_faults(&mut self) {
        self.random_faults.stop(&mut self.timeline);
    }

    /// The time at which a workload or the random faults apply their next command.
    pub fn next_command_us(&self) -> Option<u64> {
        self.workloads.next_us().into_iter().chain(self.random_faults.next_us()).min()
    }

    pub fn apply_due_commands(&mut self) {
        self.random_faults.apply_due(&mut self.timeline);
        self.workloads.send_due_requests(&mut self.timeline, &|key| self.user_keys.free(key));
    }

    /// Stops virtual time at `stop_us`, once.
    pub fn stop_at(&mut self, stop_us: Option<u64>) {
        self.stop_us = stop_us;
    }

    pub fn stop_us(&self) -> Option<u64> {
        self.stop_us
    }

    /// Returns true during a first visit, until the user does something to the cluster.
    pub fn is_untouched(&self) -> bool {
        self.is_untouched_at(self.world())
    }

    fn is_untouched_at(&self, world: &World) -> bool {
        world.writes_every_us() > 0 && !self.was_changed_by_user() && !self.has_chosen_writes()
    }

    /// Returns true if a command has set the write interval of the automatic client.
    fn has_chosen_writes(&self) -> bool {
        let of_branch = self.timeline.branch().commands().map(|(_, timed)| timed);
        let mut commands = self.world().scenario().commands.iter().chain(of_branch);
        commands.any(|it| matches!(it.command, Command::WriteEvery { .. }))
    }

    /// The scenario with which this cluster began, also if it was changed and reloaded since.
    pub fn first_scenario(&self) -> &Scenario {
        self.first.as_ref().unwrap_or(self.world().scenario())
    }

    /// Returns true if there were commands since the cluster was started or loaded.
    pub fn was_changed_by_user(&self) -> bool {
        let scenario = self.timeline.head_world().scenario();
        scenario.commands.len() > self.resumed_commands
            || self.timeline.branch().commands().next().is_some()
            || self.next_command_us().is_some()
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn simulation() -> Simulation {
        Simulation::new(&Scenario::new(1), true).unwrap()
    }

    #[test]
    fn frames_advance_virtual_time_at_the_pace() {
        let mut simulation = simulation();
        for frame in 0..=60 {
            simulation.frame(f64::from(frame) * 1_000.0 / 60.0, || true);
        }
        let now_us = simulation.world().now_us();
        assert!((249_000..=250_000).contains(&now_us), "{now_us}");
    }

    #[test]
    fn a_frame_without_enough_time_is_reported_and_shortened() {
        let mut simulation = simulation();
        simulation.playback_mut().set_speed(64.0);
        simulation.frame(0.0, || true);
        simulation.frame(100.0, || false);
        assert!(simulation.playback().is_slowed());
        assert!(simulation.world().now_us() < 6_400_000);
    }

    #[test]
    fn random_faults_go_on_while_a_script_steps() {
        let mut run = Simulation::new(&Scenario::new(311), false).unwrap();
        run.start_random_faults(1_000_000).unwrap();
        let before = run.timeline.branch().commands().count();
        while run.world().now_us() < 6_000_000 {
            run.step(50);
        }
        assert!(run.timeline.branch().commands().count() > before + 1);
    }
}
