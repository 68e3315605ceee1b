//! Runs one seed in one style, with moves that follow the state of the cluster.

use super::moves::{Focus, Mix, Move};
use super::situation::{Cluster, Situation, Situations};
use crate::judge::{RunConfig, Verdict, judge_steered};
use crate::nemesis::{self, FaultClass, Nemesis};
use crate::rng::{WorldRng, mix};
use crate::scenario::{COMMANDS_MAX, PEERS_MAX, Reads, ScenarioError, Span};
use crate::world::World;

/// Separates the random stream of a style from the other streams of the same seed.
const STYLE_SALT: u64 = 0x0053_5459_4C45;
/// Separates the random stream of the moves from the other streams of the same seed.
const MOVES_SALT: u64 = 0x004D_4F56_4553;
/// Share of the styles that have only plain faults, in thousandths. Moves aim at the states that
/// we thought of. Plain faults also reach the others.
const PLAIN_PERMILLE: u32 = 250;
/// A style with moves draws its focus from this list, unless it gets a narrow one.
const FOCUSES: [Focus; 10] = {
    use Focus::{Leaders, Leases, Reads};
    [Leaders, Leaders, Leaders, Leaders, Leaders, Leaders, Leaders, Reads, Reads, Leases]
};
/// Share of the styles with moves that get one of two narrow focuses instead, in thousandths.
const NARROW_PERMILLE: u32 = 120;
/// Separates the random stream that chooses these styles from the other streams of the same seed.
const NARROW_SALT: u64 = 0x4E41_5252_4F57;
/// Share of the styles with another focus than `Leaders` that are forced to have three peers, in
/// thousandths.
const SMALL_PERMILLE: u32 = 600;
/// An upper bound for the number of commands of one move.
const MOVE_COMMANDS_MAX: usize = 100;
/// The longest pause between two moves, in hops. A hop is the time of one message and its write.
const PAUSE_HOPS_MAX: u64 = 3;
/// The maximum number of draws to find a move that fits the cluster.
const DRAWS_MAX: u32 = 8;

/// A run of the search, for [`Guide::learn`](super::Guide::learn).
#[derive(Clone, Debug)]
pub struct AimedRun {
    /// The verdict. Its scenario contains the commands of all moves.
    pub verdict: Verdict,
    /// The seed that drew the style.
    pub style: u64,
    pub(super) situations: Situations,
}

impl From<Verdict> for AimedRun {
    /// A plain run. Its seed is also its style, and it has no recorded situations.
    fn from(verdict: Verdict) -> Self {
        Self { style: verdict.scenario.seed, verdict, situations: Situations::default() }
    }
}

impl RunConfig {
    /// Runs `seed` in the style that the seed `style` draws. The two numbers decide the whole run.
    /// A sweep uses the same number for both, unless its [`Guide`](super::Guide) chooses a style.
    ///
    /// # Errors
    /// The settings give a scenario that is not valid.
    pub fn run_aimed(&self, seed: u64, style: u64) -> Result<AimedRun, ScenarioError> {
        let (mut plan, moves) = self.draw_style(style);
        plan.scenario.seed = seed;
        let mut mover = Mover {
            rng: WorldRng::new(mix(seed, MOVES_SALT)),
            moves,
            classes: &self.nemesis.classes,
            situations: Situations::default(),
            strikes: plan.classes,
        };
        let mut steer = |world: &mut World| mover.steer(world, plan.healed_us);
        let mut verdict = judge_steered(&plan.scenario, self.variant, &mut steer)?;
        for (class, strikes) in mover.strikes {
            *verdict.coverage.faults.entry(class).or_default() += u64::from(strikes);
        }
        Ok(AimedRun { verdict, style, situations: mover.situations })
    }

    /// Draws the scenario that a run begins with, and the mix of its moves.
    fn draw_style(&self, style: u64) -> (Nemesis, Mix) {
        let mut rng = WorldRng::new(mix(style, STYLE_SALT));
        if rng.chance(PLAIN_PERMILLE) {
            return (self.plan(style), Mix::default());
        }
        let usual = rng.pick(&FOCUSES);
        let focus = self.narrow_focus(style).unwrap_or(usual);
        let mut plan = self.quieter(style, focus, &mut rng).plan(style);
        let scenario = &mut plan.scenario;
        if matches!(focus, Focus::Reads | Focus::Leases | Focus::Transfers) {
            let (settings, leases) = (&mut scenario.settings, focus != Focus::Reads);
            settings.reads = if leases { Reads::Lease } else { Reads::Index };
            // With check-quorum or pre-vote, a deposed leader would soon learn of the later term.
            (settings.check_quorum, settings.pre_vote) = (leases, leases && settings.pre_vote);
        }
        if focus == Focus::Members {
            // A slow peer must get all entries, and be elected before it has applied them.
            let settings = &mut scenario.settings;
            (settings.append_bytes_max, settings.appends_in_flight_max) = (1 << 20, 256);
            (settings.check_quorum, settings.pre_vote) = (false, false);
            // Leases need check-quorum.
            settings.reads = Reads::Index;
        }
        let allows = |class| self.nemesis.classes.contains(&class);
        if allows(FaultClass::Members) {
            let spares = if focus == Focus::Members { 2 } else { rng.below(3) };
            scenario.spares = scenario.spares.max(spares.min(PEERS_MAX - scenario.peers));
        }
        // Short logs make snapshots frequent.
        let entries_max = rng.pick(&[2, 10, u64::MAX, u64::MAX]);
        scenario.settings.log_gc_entries = scenario.settings.log_gc_entries.min(entries_max);
        if focus == Focus::Members || entries_max < u64::MAX && rng.chance(900) {
            // With a slow state machine, snapshots and members are older than the commit index.
            scenario.settings.apply_bytes_max = 1;
        }
        (self.tweak)(&mut scenario.settings);
        // If the user has set a request rate, moves add no client requests.
        let may_request = self.nemesis.requests_per_second.is_none();
        (plan, Mix::draw(&mut rng, focus, &|made: Move| made.class().map_or(may_request, allows)))
    }

    /// Returns the narrow focus of a style, if it has one. Each move of such a focus prepares the
    /// next. So there is none if the user has left out a fault class that one of the moves needs,
    /// or has set a request rate.
    fn narrow_focus(&self, style: u64) -> Option<Focus> {
        use FaultClass::{Campaigns, Clogs, Members, Partitions, SlowDisks, Transfers};
        let mut rng = WorldRng::new(mix(style, NARROW_SALT));
        if !rng.chance(NARROW_PERMILLE) || self.nemesis.requests_per_second.is_some() {
            return None;
        }
        let (focus, needed) = rng.pick(&[
            (Focus::Transfers, [Transfers, Clogs, Partitions, Campaigns]),
            (Focus::Members, [Members, SlowDisks, Partitions, Campaigns]),
        ]);
        needed.iter().all(|class| self.nemesis.classes.contains(class)).then_some(focus)
    }

    /// The configuration for a style with moves. Values that the user has set do not change.
    fn quieter(&self, style: u64, focus: Focus, rng: &mut WorldRng) -> Self {
        let (_, mut plain, plain_us) = nemesis::without_commands(style, &self.nemesis);
        (self.tweak)(&mut plain.settings);
        let mut quieter = self.clone();
        let nemesis = &mut quieter.nemesis;
        if focus == Focus::Leaders {
            // Few plain faults remain, because many would undo what the moves prepare.
            let kept_permille = rng.pick(&[0, 100, 300]);
            // Late copies of reads make a history with many open requests too hard to judge.
            nemesis
                .classes
                .retain(|class| rng.chance(kept_permille) && *class != FaultClass::ClientCopies);
            // Moves cause more events in a second, so the run is shortened to keep its cost the
            // same.
            nemesis.faults_us.get_or_insert(plain_us * 2 / 3);
        } else {
            // Among three peers, one late answer makes a majority.
            if rng.chance(SMALL_PERMILLE) {
                nemesis.peers.get_or_insert(3);
            }
            // Plain faults include clock faults, which break leases even in a correct cluster.
            nemesis.classes.clear();
            // A leader must be replaced within one election time-out, while it still trusts its lease.
            let up_to = |max_us: u64| Span { min_us: 1 + max_us / 4, max_us: 1 + max_us };
            let tick_us = plain.settings.tick_us;
            nemesis.latency.get_or_insert(up_to(tick_us / 4));
            nemesis.sync.get_or_insert(up_to(tick_us / 8));
            nemesis.faults_us.get_or_insert(plain_us / 3);
        }
        quieter
    }
}

/// Makes the moves of one run.
struct Mover<'a> {
    rng: WorldRng,
    moves: Mix,
    /// The classes of faults that are allowed.
    classes: &'a [FaultClass],
    /// The situations so far.
    situations: Situations,
    /// The faults so far. A class may occur more than once.
    strikes: Vec<(FaultClass, u32)>,
}

impl Mover<'_> {
    /// Runs the world and makes moves until `end_us`, or until an invariant is broken.
    fn steer(&mut self, world: &mut World, end_us: u64) {
        let settings = world.scenario().settings;
        // The time of a message and of the write that it causes. Moves at about this distance fall
        // between the steps of an election or of a commit.
        let hop_us = (settings.latency.max_us + settings.sync.max_us).max(settings.tick_us / 2);
        loop {
            let until_us = world.now_us() + 1 + self.rng.below(PAUSE_HOPS_MAX * hop_us);
            run_until_election(world, until_us.min(end_us));
            let is_full = world.scenario().commands.len() + MOVE_COMMANDS_MAX > COMMANDS_MAX;
            if world.now_us() >= end_us || world.violation().is_some() || is_full {
                return;
            }
            let cluster = Cluster::of(world);
            self.situations.insert(Situation::of(world, &cluster));
            self.make_move(world, &cluster);
        }
    }

    fn make_move(&mut self, world: &mut World, cluster: &Cluster) {
        for _ in 0..DRAWS_MAX {
            let Some(made) = self.moves.next(&mut self.rng) else { return };
            let commands = made.commands(world, cluster, self.classes, &mut self.rng);
            if commands.is_empty() {
                continue;
            }
            self.strikes.extend(made.begun_fault(&commands).map(|class| (class, 1)));
            for command in commands {
                let applied = world.apply(command);
                debug_assert_eq!(applied, Ok(()), "{made:?}");
            }
            return;
        }
    }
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

#[cfg(test)]
mod tests {
    use super::*;
    use crate::nemesis::NemesisSettings;

    #[test]
    fn every_style_gives_a_valid_scenario() {
        let nemesis = NemesisSettings { faults_us: Some(1_000_000), ..NemesisSettings::default() };
        let config = RunConfig::honest(nemesis);
        for style in 0..3_000 {
            assert_eq!(config.draw_style(style).0.scenario.validate(), Ok(()), "style {style}");
        }
    }

    #[test]
    fn a_narrow_focus_needs_all_of_its_faults() {
        let narrow = |classes: Vec<FaultClass>| {
            let config = RunConfig::honest(NemesisSettings { classes, ..Default::default() });
            (0..200).filter_map(|style| config.narrow_focus(style)).count()
        };
        assert!(narrow(NemesisSettings::default().classes) > 10);
        assert_eq!(narrow(vec![FaultClass::Transfers, FaultClass::Clogs]), 0);
    }
}
