//! Draws the style of a run: its cluster, its planned commands, its moves and its length.

use raft_model::scenario::nemesis::{self, FaultClass, Nemesis, NemesisSettings, Strike};
use raft_model::scenario::{
    Command, Op, PEERS_MAX, Reads, Scenario, Settings, Span, WorldRng, mix,
};

use super::moves::{Focus, Mix, Move};
use crate::judge::RunConfig;

/// Separates the random stream of a style from the other streams of the same seed.
const SALT: u64 = 0x0053_5459_4C45;
/// The default duration of the faults, in ticks. For the same number of events, many short runs
/// catch more bugs than a few long runs, because each run tries another style.
const FAULTS_TICKS: u64 = 600;
/// The faults end early after this number of events. Otherwise a few runs, in which clients ask
/// again and again, would take much of the time.
const EVENTS_MAX: u64 = 8_000;
/// Share of the styles that have only plain faults, in thousandths. Moves aim at the states that
/// we thought of. Plain faults also reach the others.
const PLAIN_PERMILLE: u32 = 250;
/// Share of the plain styles that are not shortened, in thousandths. A bug may need a long history.
const LONG_PERMILLE: u32 = 100;
/// A style with moves draws its focus from this list, unless it gets a narrow one.
const FOCUSES: [Focus; 10] = {
    use Focus::{Leaders, Leases, Reads};
    [Leaders, Leaders, Leaders, Leaders, Leaders, Leaders, Reads, Reads, Leases, Leases]
};
/// Share of the styles with moves that get one of three narrow focuses instead, in thousandths.
const NARROW_PERMILLE: u32 = 250;
/// Share of the styles that are forced to have three peers if that suits their focus, in
/// thousandths.
const SMALL_PERMILLE: u32 = 800;

/// All choices that are made before a run.
pub(super) struct Style {
    /// The cluster, with the faults and requests that are planned in advance.
    pub(super) plan: Nemesis,
    /// The faults of `plan`.
    pub(super) strikes: Vec<Strike>,
    pub(super) moves: Mix,
    /// The number of events after which the faults end at the latest.
    pub(super) events_max: u64,
}

impl Style {
    /// Draws style `number`. Values that the user has set in `config` do not change.
    pub(super) fn draw(config: &RunConfig, number: u64) -> Self {
        let mut rng = WorldRng::new(mix(number, SALT));
        let is_plain = rng.chance(PLAIN_PERMILLE);
        if is_plain && rng.chance(LONG_PERMILLE) {
            let (plan, strikes) = config.plan(number);
            return Self { plan, strikes, moves: Mix::default(), events_max: u64::MAX };
        }
        let asked = &config.nemesis;
        let (_, Scenario { mut settings, .. }, _) = nemesis::without_commands(number, asked);
        (config.tweak)(&mut settings);
        let mut own = config.clone();
        own.nemesis.faults_us.get_or_insert(FAULTS_TICKS * settings.tick_us);
        if is_plain {
            let (plan, strikes) = own.plan(number);
            let events_max = events_max(asked, &plan.scenario);
            return Self { plan, strikes, moves: Mix::default(), events_max };
        }

        let focus = draw_focus(asked, &mut rng);
        make_room_for_moves(&mut own.nemesis, focus, settings.tick_us, &mut rng);
        let (mut plan, strikes) = own.plan(number);
        suit_focus(&mut plan.scenario.settings, focus);
        let allows = |class| asked.classes.contains(&class);
        if allows(FaultClass::Members) {
            let scenario = &mut plan.scenario;
            let spares = if focus == Focus::Members { 2 } else { rng.below(3) };
            scenario.spares = scenario.spares.max(spares.min(PEERS_MAX - scenario.peers));
        }
        shorten_logs(&mut plan.scenario, &mut rng);
        (config.tweak)(&mut plan.scenario.settings);
        // Wrong clocks break leases even in a correct cluster. So with leases, moves change clocks
        // only if the user has asked for the leases.
        let may_bend =
            settings.reads == Reads::Lease || plan.scenario.settings.reads != Reads::Lease;
        let is_allowed = |made: Move| match made.class() {
            Some(class) => allows(class) && (may_bend || !class.bends_time()),
            // If the user has set a request rate, moves add no client requests.
            None => asked.requests_per_second.is_none(),
        };
        let moves = Mix::draw(&mut rng, focus, &is_allowed);
        let events_max = events_max(asked, &plan.scenario);
        Self { plan, strikes, moves, events_max }
    }
}

fn events_max(asked: &NemesisSettings, scenario: &Scenario) -> u64 {
    // A high request rate would use up the events before the first fault.
    if asked.faults_us.is_some() || asked.requests_per_second.is_some() {
        u64::MAX
    } else if opens_many_sessions(scenario) {
        2 * EVENTS_MAX
    } else {
        EVENTS_MAX
    }
}

/// Returns true if the run opens more sessions than a store remembers. Only such runs have a
/// command that opens a session.
fn opens_many_sessions(scenario: &Scenario) -> bool {
    let mut commands = scenario.commands.iter().map(|timed| &timed.command);
    commands.any(|command| matches!(command, Command::Request { op: Op::OpenSession, .. }))
}

/// Each move of a narrow focus prepares the next. So such a focus is not drawn if the user has left
/// out a fault class that one of the moves needs, or has set a request rate.
fn draw_focus(asked: &NemesisSettings, rng: &mut WorldRng) -> Focus {
    use FaultClass::{Campaigns, Clogs, Members, Partitions, SlowDisks, Transfers};
    let (narrow, needed) = rng.pick(&[
        (Focus::Transfers, &[Transfers, Clogs, Partitions, Campaigns][..]),
        (Focus::Members, &[Members, SlowDisks, Partitions, Campaigns]),
        (Focus::Snapshots, &[Partitions]),
    ]);
    let fits = asked.requests_per_second.is_none()
        && needed.iter().all(|class| asked.classes.contains(class));
    if rng.chance(NARROW_PERMILLE) && fits { narrow } else { rng.pick(&FOCUSES) }
}

/// Removes planned faults and requests that would undo what the moves prepare.
fn make_room_for_moves(
    nemesis: &mut NemesisSettings,
    focus: Focus,
    tick_us: u64,
    rng: &mut WorldRng,
) {
    // Moves count on the machines and the settings of the start.
    nemesis.classes.retain(|class| !class.is_operation());
    if focus == Focus::Leaders {
        let kept_permille = rng.pick(&[0, 100, 300]);
        // Late copies of reads make a history with many open requests too hard to judge.
        let is_kept =
            |class: &FaultClass| rng.chance(kept_permille) && *class != FaultClass::ClientCopies;
        return nemesis.classes.retain(is_kept);
    }
    // Among three peers, one late answer makes a majority. The focus on snapshots needs more peers,
    // so that a voter can be removed while another voter is cut off.
    if focus != Focus::Snapshots && rng.chance(SMALL_PERMILLE) {
        nemesis.peers.get_or_insert(3);
    }
    // Plain faults include clock faults, which break leases even in a correct cluster.
    nemesis.classes.clear();
    // The moves send the requests that matter. A fixed rate also leaves out the rare heavy loads.
    nemesis.requests_per_second.get_or_insert(rng.pick(&[1, 2, 5]));
    // A leader must be replaced within one election time-out, while it still trusts its lease.
    let up_to = |max_us: u64| Span { min_us: 1 + max_us / 4, max_us: 1 + max_us };
    nemesis.latency.get_or_insert(up_to(tick_us / 4));
    nemesis.sync.get_or_insert(up_to(tick_us / 8));
}

/// Changes the settings that the moves of a focus depend on.
fn suit_focus(settings: &mut Settings, focus: Focus) {
    match focus {
        Focus::Leaders => {}
        Focus::Reads => {
            // With check-quorum or pre-vote, a deposed leader would soon learn of the later term.
            (settings.check_quorum, settings.pre_vote) = (false, false);
            settings.reads = Reads::Index;
        }
        Focus::Leases | Focus::Transfers => {
            (settings.reads, settings.check_quorum) = (Reads::Lease, true);
        }
        Focus::Members => {
            // A slow peer must get all entries, and be elected before it has applied them.
            (settings.append_bytes_max, settings.appends_in_flight_max) = (1 << 20, 256);
            slow_down_state_machines(settings);
            (settings.check_quorum, settings.pre_vote) = (false, false);
            // Leases need check-quorum.
            settings.reads = Reads::Index;
        }
        Focus::Snapshots => {
            // Entries that arrive together are committed together.
            (settings.append_bytes_max, settings.log_gc_entries) = (1 << 20, 2);
            settings.log_gc_ticks = 1;
            slow_down_state_machines(settings);
        }
    }
}

/// Gives half of the styles short logs, which make snapshots frequent.
fn shorten_logs(scenario: &mut Scenario, rng: &mut WorldRng) {
    if !rng.chance(500) {
        return;
    }
    scenario.settings.log_gc_entries = scenario.settings.log_gc_entries.min(rng.pick(&[2, 10]));
    // A slow state machine would need too long to open a thousand sessions.
    if rng.chance(800) && !opens_many_sessions(scenario) {
        slow_down_state_machines(&mut scenario.settings);
    }
}

/// Lets peers apply one entry for each sync, so that snapshots and members are often older than the
/// commit index.
fn slow_down_state_machines(settings: &mut Settings) {
    (settings.apply_bytes_max, settings.write_back_us) = (1, 0);
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::bugs::{Bug, ZOO};
    use crate::world::World;

    #[test]
    fn every_style_gives_a_valid_scenario() {
        let nemesis = NemesisSettings { faults_us: Some(1_000_000), ..NemesisSettings::default() };
        let config = RunConfig::honest(nemesis);
        for style in 0..3_000 {
            let scenario = Style::draw(&config, style).plan.scenario;
            assert_eq!(World::validate_scenario(&scenario), Ok(()), "style {style}");
        }
    }

    /// The search for a bug would skip an invalid scenario, and so count a seed that it never ran.
    #[test]
    fn every_style_fits_the_settings_of_every_bug() {
        for mut config in ZOO.iter().filter_map(Bug::trial) {
            config.nemesis.faults_us = Some(1);
            for style in 0..200 {
                let scenario = Style::draw(&config, style).plan.scenario;
                assert_eq!(
                    World::validate_scenario(&scenario),
                    Ok(()),
                    "bug {:?}, style {style}",
                    config.bug
                );
            }
        }
    }

    #[test]
    fn a_narrow_focus_needs_all_of_its_faults() {
        let narrow = |classes: Vec<FaultClass>| {
            let asked = NemesisSettings { classes, ..Default::default() };
            let focuses = (0..200).map(|seed| draw_focus(&asked, &mut WorldRng::new(seed)));
            focuses.filter(|focus| !FOCUSES.contains(focus)).count()
        };
        assert!(narrow(NemesisSettings::default().classes) > 10);
        assert_eq!(narrow(vec![FaultClass::Transfers, FaultClass::Clogs]), 0);
    }

    #[test]
    fn a_few_styles_are_long_and_none_is_cut_short_if_the_user_sets_duration_or_load() {
        let unlimited = |nemesis: NemesisSettings| {
            let config = RunConfig::honest(nemesis);
            (0..200).filter(|&style| Style::draw(&config, style).events_max == u64::MAX).count()
        };
        let usual = NemesisSettings::default;
        assert!((1..20).contains(&unlimited(usual())));
        assert_eq!(unlimited(NemesisSettings { faults_us: Some(1_000_000), ..usual() }), 200);
        assert_eq!(unlimited(NemesisSettings { requests_per_second: Some(1), ..usual() }), 200);
    }
}
