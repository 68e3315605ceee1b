//! A simulated reader who plays a lesson as on the page, but without a browser.

use raft_sim::lesson::{Check, SolutionCommand};
use raft_sim::{Command, Moment, SharedRun};

use crate::lessons::{LESSON_STEP, LessonAction, LessonPlayer};
use crate::model::simulation::Simulation;

const FRAME_MS: f64 = 50.0;
/// The maximum real time for which a step may play.
const PLAY_MS_MAX: f64 = 60_000.0;
/// The thinking time of a slow reader, in virtual time.
const THINKS_US: u64 = 600_000_000;
/// The interval at which the task is checked while the reader waits.
const THINK_STEP_US: u64 = 50_000;

pub(super) struct Reader {
    pub(super) simulation: Simulation,
    pub(super) player: LessonPlayer,
    frame_ms: f64,
}

impl Reader {
    /// Opens a run with its lesson, as a session does.
    pub(super) fn open(shared: &SharedRun) -> Self {
        let mut simulation = Simulation::new(&shared.scenario, false).unwrap();
        let mut player = LessonPlayer::of(shared).unwrap();
        let moment = player.start(&mut simulation, shared.moment).unwrap();
        let mut reader = Self { simulation, player, frame_ms: 0.0 };
        reader.arrive(moment);
        reader
    }

    /// Opens a link that holds a reader's position, as a session does.
    pub(super) fn resume(shared: &SharedRun) -> Self {
        let mut simulation = Simulation::new(&shared.scenario, false).unwrap();
        let mut player = LessonPlayer::of(shared).unwrap();
        player.resume(&shared.view[LESSON_STEP], &mut simulation);
        let mut reader = Self { simulation, player, frame_ms: 0.0 };
        reader.arrive(shared.moment);
        reader
    }

    /// Goes to a moment that the lesson needs.
    fn arrive(&mut self, moment: Option<Moment>) {
        if let Some(moment) = moment {
            self.simulation.timeline_mut().run_until(moment.at_us, || true);
            self.simulation.timeline_mut().go_to(moment);
            self.player.arrive(&mut self.simulation).unwrap();
        }
    }

    pub(super) fn act(&mut self, what: LessonAction) {
        let moment = self.player.act(what, &mut self.simulation);
        let moment = moment.unwrap_or_else(|error| panic!("{what:?}: {error}\n{}", self.state()));
        self.arrive(moment);
        self.player.watch(&mut self.simulation);
    }

    pub(super) fn command(&mut self, command: &Command) {
        let done = self.simulation.apply(command.clone());
        done.unwrap_or_else(|error| panic!("{command:?}: {error}\n{}", self.state()));
        self.player.watch(&mut self.simulation);
    }

    /// Lets one frame of the page pass.
    fn frame(&mut self) {
        self.frame_ms += FRAME_MS;
        if self.simulation.frame(self.frame_ms, || true) {
            self.player.watch(&mut self.simulation);
        }
    }

    /// Runs frames until time pauses.
    pub(super) fn look_on(&mut self) {
        let began_ms = self.frame_ms;
        while self.simulation.is_running() {
            self.frame();
            let passed_ms = self.frame_ms - began_ms;
            assert!(passed_ms < PLAY_MS_MAX, "time runs for more than a minute\n{}", self.state());
        }
    }

    /// Executes commands, then runs frames until time pauses. If `thinks` is true, the reader waits
    /// a long time between two commands.
    pub(super) fn try_out(&mut self, commands: &[SolutionCommand], thinks: bool) {
        for (at, SolutionCommand { command, wait_us }) in commands.iter().enumerate() {
            if thinks && at > 0 {
                self.think();
            }
            self.command(command);
            let until_us = self.simulation.world().now_us() + wait_us;
            while self.simulation.is_running() && self.simulation.world().now_us() < until_us {
                self.frame();
            }
        }
        self.look_on();
    }

    /// Does nothing for a long time. Time passes only if the lesson lets it run.
    fn think(&mut self) {
        self.wait(THINKS_US);
    }

    /// Does nothing for a while.
    pub(super) fn wait(&mut self, us: u64) {
        let until_us = self.simulation.world().now_us() + us;
        while self.simulation.is_running() && self.simulation.world().now_us() < until_us {
            let next_us = self.simulation.world().now_us() + THINK_STEP_US;
            self.simulation.timeline_mut().run_until(next_us, || true);
            self.player.watch(&mut self.simulation);
        }
    }

    pub(super) fn holds(&self, check: &Check) -> bool {
        check.holds(self.simulation.world())
    }

    /// The peers and their logs, for messages of failed tests.
    pub(super) fn state(&self) -> String {
        let world = self.simulation.world();
        let mut text = format!("step {} at {} us", self.player.at() + 1, world.now_us());
        for violation in world.violations() {
            text += &format!("\n{violation}");
        }
        for (id, node) in world.nodes() {
            let Some(peer) = node.peer() else {
                text += &format!("\n{id} down {:?}", node.failure());
                continue;
            };
            let (raft, log) = (peer.raft(), peer.raft().log());
            let first = peer.storage().truncated().index + 1;
            let terms = (first..=log.last_index()).map(|index| log.term(index).unwrap_or(0));
            text += &format!(
                "\n{id} {:?} of term {}, vote {}, log from {first} {:?}, committed {}, {} of {} ticks",
                raft.role(),
                raft.term(),
                raft.vote(),
                terms.collect::<Vec<_>>(),
                log.committed(),
                raft.election_elapsed(),
                raft.randomized_election_timeout(),
            );
        }
        text
    }
}
