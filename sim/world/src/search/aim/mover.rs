//! Runs a world through its faults, with moves that follow the state of the cluster.

use std::collections::VecDeque;

use raft_model::scenario::nemesis::{FaultClass, Nemesis, Strike};
use raft_model::scenario::{COMMANDS_MAX, Command, Scenario, TimedCommand, WorldRng, mix};

use super::moves::Mix;
use super::situation::{Cluster, Situation, Situations};
use super::style::Style;
use crate::world::World;

/// Separates the random stream of the moves from the other streams of the same seed.
const SALT: u64 = 0x004D_4F56_4553;
/// An upper bound for the number of commands of one move.
const MOVE_COMMANDS_MAX: usize = 100;
/// The longest pause between two moves, in hops. A hop is the time of one message and its write.
const PAUSE_HOPS_MAX: u64 = 3;
/// The maximum number of draws to find a move that fits the cluster.
const DRAWS_MAX: u32 = 8;

/// Makes the moves of one run.
pub(super) struct Mover<'a> {
    rng: WorldRng,
    moves: Mix,
    /// The planned commands that the world does not know yet. The world gets each command shortly
    /// before its time, so that the faults can end early.
    planned: VecDeque<TimedCommand>,
    /// The faults end at this time or after `events_max` events, whichever comes first.
    end_us: u64,
    events_max: u64,
    /// The classes of faults that are allowed.
    classes: &'a [FaultClass],
    /// The situations so far.
    pub(super) situations: Situations,
    /// The planned faults, and the faults of the moves so far. After [`steer`](Self::steer), only
    /// the faults that have begun.
    pub(super) strikes: Vec<Strike>,
}

impl<'a> Mover<'a> {
    /// Returns the scenario that a run in this style begins with, and the mover of that run.
    pub(super) fn new(style: Style, classes: &'a [FaultClass]) -> (Scenario, Self) {
        let Style { plan: Nemesis { mut scenario, healed_us, .. }, strikes, moves, events_max } =
            style;
        let mut planned = VecDeque::from(std::mem::take(&mut scenario.commands));
        // `steer` adds the final heal itself.
        planned.pop_back();
        let mover = Self {
            rng: WorldRng::new(mix(scenario.seed, SALT)),
            moves,
            planned,
            end_us: healed_us,
            events_max,
            classes,
            situations: Situations::default(),
            strikes,
        };
        (scenario, mover)
    }

    /// Runs the world and makes moves until the faults end or an invariant is broken. Then
    /// schedules the final heal.
    pub(super) fn steer(&mut self, world: &mut World) {
        let settings = world.scenario().settings;
        // The time of a message and of the write that it causes. Moves at about this distance fall
        // between the steps of an election or of a commit.
        let hop_us = (settings.latency.max_us + settings.sync.max_us).max(settings.tick_us / 2);
        let mut planned_us = 0;
        loop {
            let pause_us = 1 + self.rng.below(PAUSE_HOPS_MAX * hop_us);
            let until_us = self.end_us.min(world.now_us() + pause_us);
            planned_us = planned_us.max(until_us);
            while let Some(timed) = self.planned.pop_front_if(|timed| timed.at_us <= until_us) {
                plan(world, timed);
            }
            run_until_election(world, until_us);
            let is_over =
                world.now_us() >= self.end_us || world.events_handled() >= self.events_max;
            if is_over || world.violation().is_some() {
                break;
            }
            let cluster = Cluster::of(world);
            self.situations.insert(Situation::of(world, &cluster));
            let commands = world.scenario().commands.len() + self.planned.len();
            if commands + MOVE_COMMANDS_MAX < COMMANDS_MAX {
                self.make_move(world, &cluster);
            }
        }
        plan(world, TimedCommand { at_us: planned_us, command: Command::HealAll });
        let ended_us = if world.violation().is_some() { world.now_us() } else { planned_us };
        self.strikes.retain(|&(at_us, _)| at_us <= ended_us);
    }

    fn make_move(&mut self, world: &mut World, cluster: &Cluster) {
        for _ in 0..DRAWS_MAX {
            let Some(made) = self.moves.next(&mut self.rng) else { return };
            let commands = made.commands(world, cluster, self.classes, &mut self.rng);
            if commands.is_empty() {
                continue;
            }
            self.strikes.extend(made.begun_fault(&commands).map(|class| (world.now_us(), class)));
            for command in commands {
                let applied = world.apply(command);
                debug_assert_eq!(applied, Ok(()), "{made:?}");
            }
            return;
        }
    }
}

fn plan(world: &mut World, timed: TimedCommand) {
    let planned = world.plan(timed);
    debug_assert_eq!(planned, Ok(()));
}

/// Runs the world until this time, or until a peer becomes leader. The moment before a new leader's
/// first commit is too short to be hit by chance.
fn run_until_election(world: &mut World, time_us: u64) {
    let elections = world.counters().elections;
    while world.next_event_us().is_some_and(|next| next <= time_us) && world.step() {
        if world.counters().elections > elections {
            return;
        }
    }
    world.run_until(time_us);
}
