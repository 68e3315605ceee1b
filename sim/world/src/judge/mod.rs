//! Runs a scenario and checks everything that a cluster must do, also after its faults are healed.
//!
//! [`judge`] needs only a scenario, so that a file describes a failure completely. [`Batch`] adds
//! up verdicts and lists the items that were not tested often enough ([`Batch::shortfall`]).

mod batch;
mod benchmark;
mod bugs;
mod coverage;
mod covered_item;
mod late_moment;
mod listener;
pub mod liveness;
mod recent_history;
mod rule_coverage;
mod world_copy;

use listener::ListenedRun;
use liveness::HealWithoutBest;
use raft_model::invariants::evidence::{Evidence, Fingerprint};
use raft_model::invariants::{Invariant, Violation};
use raft_model::scenario::nemesis::{LATE_MAX_US, Nemesis, NemesisSettings, Strike};
use raft_model::scenario::{
    Command, Scenario, ScenarioError, Settings, Shrunk, TimedCommand, shrink,
};
use raft_model::{linearizability, sorting};
use world_copy::{FailedCheck, WorldCopy};

use crate::world::{ClusterVariant, Happening, World};

pub use self::batch::{Batch, Failure, Least, name_of};
pub use self::benchmark::{BUSY_CLIENTS, BUSY_PEERS, BUSY_REQUESTS, Load, busy};
pub use self::bugs::judge_with_named_bug;
pub use self::coverage::Coverage;
pub use self::covered_item::CoveredItem;
pub use self::late_moment::{is_late_moment, moment_after, shrink_to_moment, watch_to_moment};
pub use self::recent_history::{Contradiction, Linearizability, RecentHistory};
pub use self::rule_coverage::{RuleOutcome, counting};

/// Number of heartbeats for which a cluster must be quiet.
const QUIET_HEARTBEATS: u32 = 20;
/// Number of election time-outs for which a follower is cut off.
const ABSENCE_TIMEOUTS: u64 = 1;
/// The maximum total number of events while a scenario is shrunk. They take about half a minute.
const SHRINK_EVENTS_MAX: u64 = 60_000_000;
/// The maximum number of states for the linearizability check of an incomplete history.
const UNSETTLED_STATES_MAX: u64 = 100_000;

/// The verdict on one run.
#[derive(Clone, Debug)]
pub struct Verdict {
    /// The scenario. It is all that is needed to repeat the run.
    pub scenario: Scenario,
    /// The violation, if an invariant was broken.
    pub violation: Option<Violation>,
    /// The crashes, cuts and requests that the judge has added after the scenario's last command,
    /// on the way to the violation.
    pub added_commands: Vec<TimedCommand>,
    /// Virtual length of the run.
    pub virtual_us: u64,
    /// Number of events.
    pub events: u64,
    /// The digest of the world at the end.
    pub digest: u64,
    /// The faults, messages and decisions of the run.
    pub coverage: Coverage,
}

impl Verdict {
    /// Returns true if two runs were the same.
    fn is_same_run(&self, other: &Self) -> bool {
        (self.digest, self.events) == (other.digest, other.events)
    }
}

/// Runs a scenario to its end and checks all invariants. If its last command heals everything, the
/// judge then checks that the cluster recovers (liveness): it cuts links, isolates a follower and
/// crashes a minority.
///
/// The cluster gets `variant`, even if the scenario names a bug. `ClusterVariant::of` returns the
/// variant for that bug.
///
/// # Errors
/// A scenario that cannot be run.
pub fn judge(scenario: &Scenario, variant: ClusterVariant) -> Result<Verdict, ScenarioError> {
    judge_scenario(scenario.clone(), variant)
}

fn judge_scenario(scenario: Scenario, variant: ClusterVariant) -> Result<Verdict, ScenarioError> {
    let world = new_world(&scenario, variant)?;
    Ok(run_and_check(world, scenario, ListenedRun::new(None), &StopCondition::default()))
}

/// A world that remembers requests and compares answers.
fn new_world(scenario: &Scenario, variant: ClusterVariant) -> Result<World, ScenarioError> {
    let mut world = World::with_variant(scenario, variant)?;
    world.end_at_first_violation();
    world.keep_history_for_judge();
    world.compare_answers();
    Ok(world)
}

/// As [`judge`], and calls `listener` with each happening in order. During the checks of a healed
/// cluster, only the latest happenings are reported after each step. If `inside` is true, the
/// decisions inside the peers are reported, too.
///
/// # Errors
/// A scenario that cannot be run.
pub fn watch(
    scenario: &Scenario,
    variant: ClusterVariant,
    inside: bool,
    listener: &mut dyn FnMut(&Happening),
) -> Result<Verdict, ScenarioError> {
    late_moment::watch_to_moment(scenario, variant, 0, inside, Some(listener))
}

/// When to stop.
struct StopCondition {
    time_us: u64,
    /// The only invariant that matters, if there is one.
    invariant: Option<Invariant>,
    /// The scenario goes on at least until this time, unless `time_us` is earlier.
    moment_us: u64,
}

impl Default for StopCondition {
    fn default() -> Self {
        Self { time_us: u64::MAX, invariant: None, moment_us: 0 }
    }
}

fn run_and_check(
    mut world: World,
    scenario: Scenario,
    observer: ListenedRun<'_>,
    until: &StopCondition,
) -> Verdict {
    rule_coverage::reset();
    observer.prepare(&mut world);
    finish_and_check(world, scenario, observer, until)
}

/// As [`judge`], but `steer` runs the world first and may apply commands. The verdict's scenario
/// contains these commands, so [`judge`] repeats the run. `steer` must stop before the last
/// command that it has scheduled.
pub(crate) fn judge_steered(
    scenario: &Scenario,
    variant: ClusterVariant,
    steer: &mut dyn FnMut(&mut World),
) -> Result<Verdict, ScenarioError> {
    let mut world = new_world(scenario, variant)?;
    let observer = ListenedRun::new(None);
    rule_coverage::reset();
    observer.prepare(&mut world);
    steer(&mut world);
    let scenario = world.scenario().clone();
    Ok(finish_and_check(world, scenario, observer, &StopCondition::default()))
}

/// Runs the rest of a scenario and checks the world.
fn finish_and_check(
    mut world: World,
    scenario: Scenario,
    mut observer: ListenedRun<'_>,
    until: &StopCondition,
) -> Verdict {
    let end_of_scenario_us = end_of_scenario_us(&scenario).max(until.moment_us);
    observer.run_until(&mut world, scenario.last_command_us().min(until.time_us));
    let is_at_heal =
        is_healed(&scenario) && world.violation().is_none() && world.now_us() < until.time_us;
    let without_best = is_at_heal.then(|| HealWithoutBest::prepare(&mut world)).flatten();
    observer.run_until(&mut world, end_of_scenario_us.min(until.time_us));
    let recovery = if is_healed(&scenario) {
        let quiet_us =
            end_of_scenario_us.max(scenario.last_command_us().saturating_add(settle_us(&scenario)));
        check_recovery(&mut world, quiet_us, &mut observer, until)
            .and_then(|()| without_best.map_or(Ok(()), HealWithoutBest::check))
    } else {
        check_linearizability(&mut world, false).map_err(FailedCheck::from)
    };
    if recovery.is_ok() {
        world.compare_states();
    }
    let failed = world.violation().cloned().map(FailedCheck::from).or(recovery.err());
    let added_commands = match &failed {
        Some(failed) => failed.commands_after(scenario.commands.len(), &world),
        None => Vec::new(),
    };
    observer.report(&world);
    let (counters, branches) = (world.counters().clone(), rule_coverage::counts());
    let has_lost_durable_data = world.has_lost_durable_data();
    let coverage = Coverage { counters, branches, has_lost_durable_data, ..Coverage::default() };
    Verdict {
        scenario,
        violation: failed.map(|failed| failed.violation),
        added_commands,
        virtual_us: world.now_us(),
        events: world.events_handled(),
        digest: world.digest(),
        coverage,
    }
}

/// Returns true if the last command heals everything.
fn is_healed(scenario: &Scenario) -> bool {
    scenario.commands.last().is_some_and(|last| last.command == Command::HealAll)
}

/// The time at which the judge takes over the run. After this time, the judge sends requests, cuts
/// links and crashes peers. Before it, the judge changes only a copy of the world.
fn end_of_scenario_us(scenario: &Scenario) -> u64 {
    if is_healed(scenario) {
        scenario.after_last_command_us(NemesisSettings::default().calm_timeouts.into())
    } else {
        scenario.settled_us()
    }
}

/// Checks that a healed cluster recovers.
fn check_recovery(
    world: &mut World,
    quiet_us: u64,
    observer: &mut ListenedRun<'_>,
    until: &StopCondition,
) -> Result<(), FailedCheck> {
    if world.violation().is_some() || world.now_us() >= until.time_us {
        return Ok(());
    }
    // Only the judge may disturb the cluster now.
    world.silence_regular_client();
    liveness::converges(world)?;
    if until.invariant == Some(Invariant::Convergence) && until.time_us <= quiet_us {
        return Ok(());
    }
    observer.run_until(world, quiet_us);
    liveness::stays_quiet(world, QUIET_HEARTBEATS)?;
    observer.report(world);
    if until.invariant == Some(Invariant::Quiet) {
        return Ok(());
    }
    check_leader_change_with_cut_links(world)?;
    if until.invariant == Some(Invariant::Convergence) {
        return Ok(());
    }
    check_linearizability(world, true)?;
    if matches!(until.invariant, Some(Invariant::Linearizability | Invariant::AcknowledgedWrites)) {
        return Ok(());
    }
    if world.present().settings.pre_vote {
        liveness::returns_quietly(world, ABSENCE_TIMEOUTS)?;
    }
    // Each seed gives another minority.
    let voters = liveness::voters(world);
    let minority = voters.len().saturating_sub(1) / 2;
    let first = world.scenario().seed % (voters.len() as u64).max(1);
    let first = usize::try_from(first).unwrap_or_default();
    let dead: Vec<_> = voters.iter().cycle().skip(first).take(minority).copied().collect();
    // A pre-vote keeps a stale candidate from raising terms. The check uses a copy of the world,
    // so it is no part of the run's digest.
    let disturbed = !world.present().settings.pre_vote && voters.len() >= 3;
    let copy = disturbed.then(|| WorldCopy::of(world));
    liveness::majority_suffices(world, &dead)?;
    copy.map_or(Ok(()), |mut copy| copy.check(liveness::campaigns_despite_stale_candidate))
}

/// Checks that a new leader takes over when all links to the old leader are cut. Only clusters with
/// pre-vote and check-quorum must pass. The check uses a copy of the world, in which the links stay
/// cut.
fn check_leader_change_with_cut_links(world: &mut World) -> Result<(), FailedCheck> {
    let Settings { pre_vote, check_quorum, .. } = world.present().settings;
    // With two voters, both are needed.
    if !pre_vote || !check_quorum || liveness::voters(world).len() < 3 {
        return Ok(());
    }
    WorldCopy::of(world).check(liveness::serves_while_cut)
}

/// Checks the answers of all clients for linearizability (I16). If `settled` is true, the outcome
/// of each unanswered write is known, and the final state is checked, too (I18). Otherwise a
/// history that takes too long to check is accepted.
pub(crate) fn check_linearizability(world: &mut World, settled: bool) -> Result<(), Violation> {
    // A history cannot express a write that took effect twice because its client has no session. It
    // also lacks the writes of an earlier run. In these cases, the answers were compared with the
    // log instead.
    let Settings { sessions, .. } = world.present().settings;
    if world.violation().is_some() || !sessions || world.epoch() > 0 {
        return Ok(());
    }
    if world.is_history_given_up() {
        world.counters_mut().undecided += 1;
        return Ok(());
    }
    let verdict = if settled {
        world.judge_end()
    } else {
        linearizability::check_within(&world.history(), UNSETTLED_STATES_MAX)
    };
    if settled && matches!(verdict, linearizability::Verdict::Undecided) {
        world.counters_mut().undecided += 1;
    }
    let linearizability::Verdict::NotLinearizable(why) = verdict else { return Ok(()) };
    // If the answers alone are linearizable, the final state contradicts them.
    let seen =
        !settled || matches!(world.judge_history(), linearizability::Verdict::NotLinearizable(_));
    let invariant = if seen { Invariant::Linearizability } else { Invariant::AcknowledgedWrites };
    let at_us = world.now_us();
    let evidence = why.reasons.map(|reason| Evidence::NoOrder { reason });
    Err(Violation::new(invariant, at_us, 0, None, Box::new(evidence)))
}

/// After this time, all messages that a fault has delayed have arrived, and every client has had
/// time to ask all peers.
fn settle_us(scenario: &Scenario) -> u64 {
    LATE_MAX_US + (scenario.at_end().stores() + 1) * scenario.settings.client_timeout_us
}

/// The configuration for runs from seeds.
#[derive(Clone, Debug)]
pub struct RunConfig {
    /// Settings of the fault generator.
    pub nemesis: NemesisSettings,
    /// The difference to an honest cluster.
    pub variant: ClusterVariant,
    /// Changes settings after they were drawn.
    pub tweak: fn(&mut Settings),
    /// The bug of the zoo that the scenarios name.
    pub bug: Option<u32>,
}

impl RunConfig {
    /// An honest cluster whose rules count their answers.
    pub fn honest(nemesis: NemesisSettings) -> Self {
        Self { nemesis, variant: counting(), tweak: |_| {}, bug: None }
    }

    /// The scenario of a seed.
    pub fn scenario(&self, seed: u64) -> Scenario {
        self.plan(seed).0.scenario
    }

    pub(crate) fn plan(&self, seed: u64) -> (Nemesis, Vec<Strike>) {
        let (mut nemesis, strikes) = Nemesis::with_strikes(seed, &self.nemesis);
        (self.tweak)(&mut nemesis.scenario.settings);
        nemesis.scenario.bug = self.bug;
        (nemesis, strikes)
    }

    /// Runs a seed.
    ///
    /// # Errors
    /// The settings give a scenario that is not valid.
    pub fn run(&self, seed: u64) -> Result<Verdict, ScenarioError> {
        let (nemesis, _) = self.plan(seed);
        let mut verdict = judge_scenario(nemesis.scenario, self.variant)?;
        verdict.coverage.faults =
            sorting::inserted(nemesis.classes.into_iter().map(|(c, n)| (c, n.into())));
        Ok(verdict)
    }

    /// As [`run`](Self::run), but without comparing answers with the log, for measurements of the
    /// world itself.
    ///
    /// # Errors
    /// As [`run`](Self::run).
    pub fn run_load(&self, seed: u64) -> Result<Verdict, ScenarioError> {
        let scenario = self.scenario(seed);
        let mut world = World::with_variant(&scenario, self.variant)?;
        world.keep_history_for_judge();
        Ok(run_and_check(world, scenario, ListenedRun::new(None), &StopCondition::default()))
    }

    /// Runs a seed twice. Two runs that differ break I20.
    ///
    /// # Errors
    /// As [`run`](Self::run).
    pub fn run_twice(&self, seed: u64) -> Result<Verdict, ScenarioError> {
        let verdict = self.run(seed)?;
        self.again(verdict)
    }

    /// Repeats the run of a verdict. Two runs that differ break I20.
    ///
    /// # Errors
    /// As [`run`](Self::run).
    pub fn again(&self, mut verdict: Verdict) -> Result<Verdict, ScenarioError> {
        let again = judge(&verdict.scenario, self.variant.on_other_word_size())?;
        if verdict.violation.is_none() && !verdict.is_same_run(&again) {
            let [first, second] = [&verdict, &again].map(|run| Fingerprint(run.digest));
            let evidence = Box::new([
                Evidence::RunEndedWith { digest: first, events: verdict.events },
                Evidence::RunEndedOtherwise { digest: second, events: again.events },
            ]);
            let (invariant, at_us) = (Invariant::Determinism, verdict.virtual_us);
            verdict.violation = Some(Violation::new(invariant, at_us, 0, None, evidence));
        }
        Ok(verdict)
    }

    /// Returns true if replaying the scenario alone, without the judge's extra steps, breaks the
    /// same invariant in time.
    pub(crate) fn reproduces_by_replay(&self, scenario: &Scenario, violation: &Violation) -> bool {
        self.count_replay(scenario, 0, violation).0
    }

    /// As [`reproduces_by_replay`](Self::reproduces_by_replay), with the number of events of the
    /// run.
    fn count_replay(
        &self,
        scenario: &Scenario,
        moment_us: u64,
        violation: &Violation,
    ) -> (bool, u64) {
        let Ok(mut world) = World::with_variant(scenario, self.variant) else { return (false, 0) };
        world.end_at_first_violation();
        world.remember_nothing();
        world.run_until(end_of_scenario_us(scenario).max(moment_us).min(violation.at_us));
        let broken = world.violation().is_some_and(|v| v.invariant == violation.invariant);
        (broken, world.events_handled())
    }

    /// Searches for the smallest scenario that breaks the same invariant no later than `violation`.
    /// If replaying `scenario` reproduces the violation, replaying the result does, too. The search
    /// makes at most `tries` runs and calls `tried` for each. It also limits the total number of
    /// events, because a run without progress can have millions.
    pub fn shrink(
        &self,
        scenario: &Scenario,
        violation: &Violation,
        tries: usize,
        mut tried: impl FnMut(),
    ) -> Shrunk {
        self.shrink_in_steps(scenario, 0, violation, tries, |_| tried())
    }

    /// Like [`shrink`](Self::shrink). `tried` also gets the number of commands of a run that breaks
    /// the invariant again. Each run goes on at least until `moment_us`.
    pub(crate) fn shrink_in_steps(
        &self,
        scenario: &Scenario,
        moment_us: u64,
        violation: &Violation,
        tries: usize,
        mut tried: impl FnMut(Option<usize>),
    ) -> Shrunk {
        let (alone, mut events) = self.count_replay(scenario, moment_us, violation);
        let mut fails = |scenario: &Scenario| {
            if events > SHRINK_EVENTS_MAX {
                tried(None);
                return false;
            }
            let (fails, more) = if alone {
                self.count_replay(scenario, moment_us, violation)
            } else {
                self.breaks_again(scenario, moment_us, violation)
            };
            events += more;
            tried(fails.then_some(scenario.commands.len()));
            fails
        };
        let shrunk = shrink(scenario, tries, &mut fails);
        Shrunk { finished: shrunk.finished && events <= SHRINK_EVENTS_MAX, ..shrunk }
    }

    /// Returns true if `scenario` breaks the same invariant no later than `violation`. Also returns
    /// the number of events of the run.
    fn breaks_again(
        &self,
        scenario: &Scenario,
        moment_us: u64,
        violation: &Violation,
    ) -> (bool, u64) {
        let invariant = violation.invariant;
        // Only a healed cluster can break a liveness invariant, so a scenario without a heal need
        // not be run.
        let world = new_world(scenario, self.variant);
        let Some(world) = world.ok().filter(|_| is_healed(scenario) || !invariant.is_liveness())
        else {
            return (false, 0);
        };
        let until =
            StopCondition { time_us: violation.at_us, invariant: Some(invariant), moment_us };
        let verdict = run_and_check(world, scenario.clone(), ListenedRun::new(None), &until);
        if invariant == Invariant::Determinism {
            let again = new_world(scenario, self.variant.on_other_word_size());
            let again = again.map(|world| {
                run_and_check(world, scenario.clone(), ListenedRun::new(None), &until)
            });
            return again.map_or((false, 0), |again| {
                (!verdict.is_same_run(&again), verdict.events + again.events)
            });
        }
        let again = verdict.violation.is_some_and(|again| again.invariant == invariant);
        (again, verdict.events)
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::world::{DriverBugs, SendOrder};

    #[test]
    fn only_a_healed_run_must_recover() {
        let mut scenario = Scenario::new(1);
        let all = Command::Partition { groups: vec![vec![1], vec![2], vec![3], vec![4]] };
        scenario.commands = vec![TimedCommand { at_us: 1_000_000, command: all }];
        assert_eq!(judge(&scenario, ClusterVariant::default()).unwrap().violation, None);
        scenario.commands.push(TimedCommand { at_us: 2_000_000, command: Command::HealAll });
        let healed = judge(&scenario, ClusterVariant::default()).unwrap();
        assert_eq!(healed.violation, None);
        assert!(healed.coverage.commits() > 0 && healed.coverage.reads() > 0);
    }

    #[test]
    fn a_cluster_that_elects_no_leader_breaks_convergence() {
        let rules = raft_core::Rules { vote_in_term: |_, _, vote| vote, ..Default::default() };
        let mut scenario = Scenario::new(1);
        let campaigns = |at_us| {
            (1..=5).map(move |peer| TimedCommand { at_us, command: Command::Campaign { peer } })
        };
        scenario.commands = campaigns(1_000).chain(campaigns(5_000_000)).collect();
        scenario.commands.push(TimedCommand { at_us: 6_000_000, command: Command::HealAll });
        let verdict = judge(&scenario, ClusterVariant::from(rules)).unwrap();
        assert_eq!(verdict.violation.map(|v| v.invariant), Some(Invariant::Convergence));
    }

    fn short() -> NemesisSettings {
        NemesisSettings { faults_us: Some(5_000_000), ..NemesisSettings::default() }
    }

    #[test]
    fn i20_refuses_a_run_that_depends_on_a_map_or_a_hash() {
        for order in [SendOrder::Map, SendOrder::Hash { bits: 64 }] {
            let flaws = DriverBugs { order, ..DriverBugs::default() };
            let variant = ClusterVariant { flaws, ..ClusterVariant::default() };
            let trial = RunConfig { variant, ..RunConfig::honest(short()) };
            let invariant =
                trial.run_twice(1).unwrap().violation.map(|violation| violation.invariant);
            assert_eq!(invariant, Some(Invariant::Determinism), "{order:?}");
        }
    }

    #[test]
    fn i20_accepts_runs_with_and_without_a_listener() {
        let scenario = RunConfig::honest(short()).scenario(1);
        let mut heard = 0;
        let watched =
            watch(&scenario, ClusterVariant::default(), true, &mut |_| heard += 1).unwrap();
        let alone = judge(&scenario, counting()).unwrap();
        assert!(watched.is_same_run(&alone) && heard > 1_000, "{heard}");
    }

    fn compare_verdicts(seeds: u64) {
        let nemesis = NemesisSettings { faults_us: Some(5_000_000), ..NemesisSettings::default() };
        let trial = RunConfig::honest(nemesis);
        for seed in 0..seeds {
            let (one, two) = (trial.run(seed).unwrap(), trial.run(seed).unwrap());
            assert_eq!((one.digest, &one.coverage), (two.digest, &two.coverage));
            assert_eq!(trial.run_twice(seed).unwrap().violation, None);
            let plain = judge(&one.scenario, ClusterVariant::default()).unwrap();
            assert_eq!((plain.digest, plain.events), (one.digest, one.events));
        }
    }

    #[test]
    #[ignore = "slow: cargo xtask test slow"]
    fn a_verdict_is_the_same_twice_and_counting_changes_nothing() {
        compare_verdicts(3);
    }

    #[test]
    fn the_verdict_of_one_seed_is_the_same_twice() {
        compare_verdicts(1);
    }
}
