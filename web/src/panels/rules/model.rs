//! The state of each invariant: it holds, it is broken, or it is not checked yet. Some invariants
//! are checked only by the *judge*, which runs the scenario to its end in the background.

use raft_sim::bugs::{self, Bug, Implementation};
use raft_sim::internal::{CheckTiming, InvariantGroup, InvariantRow};
use raft_sim::recording::{Content, Recording};
use raft_sim::search::RunVerdict;
use raft_sim::timeline::Timeline;
use raft_sim::{Invariant, Settings, Violation};

use crate::i18n::Lang;
use crate::model::violations::{has_lost_data, in_stores, peers_of};

pub(super) fn group_name(group: InvariantGroup, lang: Lang) -> &'static str {
    match group {
        InvariantGroup::Elections => lang.rules_elections(),
        InvariantGroup::Logs => lang.rules_logs(),
        InvariantGroup::Store => lang.rules_store(),
        InvariantGroup::Members => lang.rules_members(),
        InvariantGroup::AtTheEnd => lang.rules_at_the_end(),
    }
}

fn needs_judge(invariant: Invariant) -> bool {
    InvariantRow::of(invariant).timing.needs_judge()
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum InvariantState {
    Holds,
    Broken,
    /// Only the judge checks this invariant, and it has given no verdict yet.
    NotJudged,
    /// Raft does not promise the invariant in this run, for example because a disk lost data or the
    /// faults were not healed.
    NotPromised,
    /// The invariant was not checked, because the run stopped when another invariant was broken.
    Stopped,
    /// The recording lacks this content, which is needed to check the invariant.
    NotRecorded(Content),
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) struct InvariantLine {
    pub invariant: Invariant,
    pub state: InvariantState,
}

#[derive(Clone, Debug, PartialEq, Eq)]
pub(super) struct ViolationView {
    pub violation: Violation,
    /// The event that broke the invariant. `None` if only the judge found the violation.
    pub event: Option<u64>,
    /// The peers that the evidence names.
    pub peers: Vec<u64>,
    /// True if the page currently shows a moment other than the moment of the violation.
    pub is_other_moment: bool,
}

#[derive(Clone, Debug, PartialEq, Eq)]
pub(super) struct ChecksView {
    pub invariants: Vec<InvariantLine>,
    pub broken: Vec<ViolationView>,
    /// True if a disk lost durable data. Unbroken invariants then show as `NotPromised`.
    pub lost: bool,
    /// Number of checked events.
    pub events: u64,
    /// The id of the deliberate bug that the cluster runs with, if any.
    pub bug: Option<u32>,
}

impl ChecksView {
    /// Returns the states of the invariants on the current branch. `judged` is the judge's verdict
    /// on that branch, if there is one.
    pub(super) fn of(timeline: &Timeline, judged: Option<&RunVerdict>) -> Self {
        let (world, head) = (timeline.world(), timeline.head_world());
        if let Some(recording) = world.recording() {
            return Self::of_recording(recording, timeline.moment().events);
        }
        let noticed = head.violations().iter().map(|violation| {
            let violation = in_stores(violation, head);
            let event = timeline.tape().event_at(violation.at_us);
            let peers = peers_of(&violation, world);
            let is_other_moment = timeline.moment().events != event;
            ViolationView { event: Some(event), peers, violation, is_other_moment }
        });
        let found = judged.and_then(|judged| judged.finding.as_ref());
        let found = found.filter(|found| !head.violations().contains(found));
        let found = found.map(|found| in_stores(found, head)).map(|violation| ViolationView {
            event: None,
            peers: peers_of(&violation, world),
            is_other_moment: true,
            violation,
        });
        let broken: Vec<_> = noticed.chain(found).collect();
        let stopped = head.violation().is_some();
        let lost = has_lost_data(timeline);
        let state = |invariant| {
            let is_broken = broken.iter().any(|broken| broken.violation.invariant == invariant);
            match (is_broken, lost) {
                (true, _) => InvariantState::Broken,
                (false, true) => InvariantState::NotPromised,
                (false, false) => unbroken_state(invariant, judged, stopped),
            }
        };
        let line = |invariant| InvariantLine { invariant, state: state(invariant) };
        let invariants = Invariant::TABLE.iter().copied().map(line).collect();
        Self { invariants, broken, lost, events: timeline.head().events, bug: world.scenario().bug }
    }

    /// Returns the states of the invariants over a whole recording. `now` is the number of the
    /// event that the page currently shows.
    fn of_recording(recording: &Recording, now: u64) -> Self {
        let found = recording.findings().iter().map(|finding| ViolationView {
            violation: finding.violation.clone(),
            event: Some(finding.moment().events),
            peers: finding.violation.peers(),
            is_other_moment: finding.moment().events != now,
        });
        let line = |invariant| {
            let is_broken =
                recording.violations().iter().any(|broken| broken.invariant == invariant);
            let state = recording
                .missing_for(invariant)
                .map_or(InvariantState::Holds, InvariantState::NotRecorded);
            InvariantLine {
                invariant,
                state: if is_broken { InvariantState::Broken } else { state },
            }
        };
        let (invariants, events) =
            (Invariant::TABLE.iter().copied().map(line).collect(), recording.events().len() as u64);
        Self { invariants, broken: found.collect(), lost: false, events, bug: None }
    }
}

/// The state of an invariant that is not reported as broken.
fn unbroken_state(
    invariant: Invariant,
    judged: Option<&RunVerdict>,
    stopped: bool,
) -> InvariantState {
    let is_promised: fn(&RunVerdict) -> bool = match InvariantRow::of(invariant).timing {
        CheckTiming::EveryEvent | CheckTiming::EveryEventAndAtTheEnd => {
            return InvariantState::Holds;
        }
        CheckTiming::AgainstAllAnswers => |judged| judged.ordered,
        CheckTiming::BySecondRun => |judged| judged.twice,
        CheckTiming::AfterTheHeal => |judged| judged.healed,
    };
    let Some(judged) = judged else {
        return if stopped { InvariantState::Stopped } else { InvariantState::NotJudged };
    };
    match (is_promised(judged), judged.finding.is_some()) {
        (false, _) => InvariantState::NotPromised,
        // The judge stops at the first violation.
        (true, true) => InvariantState::Stopped,
        (true, false) => InvariantState::Holds,
    }
}

/// A row in the list of bugs.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) struct BugRow {
    pub id: u32,
    /// The invariant that the bug's minimal scenario breaks. If there is no such scenario, this is
    /// the first invariant in `expected`.
    pub breaks: Invariant,
    /// The invariants that may catch the bug.
    pub expected: &'static [Invariant],
    /// Why the bug is not implemented. None if it is.
    pub missing: Option<&'static str>,
    /// True if a minimal scenario shows the bug.
    pub has_scenario: bool,
    /// True if at least one invariant in `expected` is checked after every event. Otherwise only
    /// the judge can catch the bug.
    pub checked_by_page: bool,
    /// True if the bug needs settings that differ from those of the current run.
    pub other_settings: bool,
}

impl BugRow {
    /// Returns true if `words` occurs in the bug's name, in its description, or in the name of the
    /// invariant that it breaks. Also returns true if `words` is the bug's number or the id of an
    /// invariant in `expected`. `words` must be in lower case.
    pub(super) fn has(&self, words: &str, lang: Lang) -> bool {
        let words = words.trim();
        let texts = [
            lang.bug(self.id).unwrap_or_default(),
            lang.bug_story(self.id).unwrap_or_default(),
            lang.invariant(self.breaks).name,
        ];
        let is_id = |invariant: &Invariant| invariant.id().eq_ignore_ascii_case(words);
        texts.iter().any(|text| text.to_ascii_lowercase().contains(words))
            || self.id.to_string() == words
            || self.expected.iter().any(is_id)
    }
}

/// Returns a row for each known bug. `settings` are the settings of the current run.
pub(super) fn bugs(settings: Settings) -> Vec<BugRow> {
    let line = |bug: &Bug| {
        let (missing, other_settings) = match bug.make {
            Implementation::Missing(why) => (Some(why), false),
            Implementation::Broken(broken) => {
                let mut tweaked = settings;
                (broken.tweak)(&mut tweaked);
                (None, tweaked != settings)
            }
        };
        let minimal = bugs::MinimalScenario::of(bug.id);
        BugRow {
            id: bug.id,
            breaks: minimal.map_or(bug.expected[0], |minimal| minimal.invariant),
            expected: bug.expected,
            missing,
            has_scenario: minimal.is_some(),
            checked_by_page: bug.expected.iter().any(|&invariant| !needs_judge(invariant)),
            other_settings,
        }
    };
    bugs::ZOO.iter().map(line).collect()
}

#[cfg(test)]
mod tests {
    use super::*;
    use raft_sim::search::judge_run;
    use raft_sim::{Command, DiskFault, Scenario, World};

    fn timeline(scenario: &Scenario) -> Timeline {
        Timeline::new(World::new(scenario).unwrap())
    }

    fn state(view: &ChecksView, invariant: Invariant) -> InvariantState {
        view.invariants.iter().find(|line| line.invariant == invariant).unwrap().state
    }

    #[test]
    fn in_a_correct_run_all_invariants_hold_that_the_page_checks() {
        let mut timeline = timeline(&Scenario::new(1));
        timeline.run_until(2_000_000, || true);
        let view = ChecksView::of(&timeline, None);
        assert_eq!((view.invariants.len(), view.broken.len()), (Invariant::TABLE.len(), 0));
        for line in &view.invariants {
            let holds = !needs_judge(line.invariant);
            let expected = if holds { InvariantState::Holds } else { InvariantState::NotJudged };
            assert_eq!(line.state, expected, "{}", line.invariant);
        }
        let judged = judge_run(&timeline.scenario()).unwrap();
        let view = ChecksView::of(&timeline, Some(&judged));
        assert_eq!(
            state(&view, Invariant::Linearizability),
            InvariantState::NotPromised,
            "no sessions"
        );
        assert_eq!(state(&view, Invariant::Convergence), InvariantState::NotPromised, "not healed");
    }

    #[test]
    fn after_a_wiped_disk_no_invariant_is_promised() {
        let mut timeline = timeline(&Scenario::new(1));
        timeline.run_until(2_000_000, || true);
        assert!(!ChecksView::of(&timeline, None).lost);
        let wipe = Command::Disk { peer: 1, fault: DiskFault::Wipe };
        timeline.apply(wipe).unwrap();
        let view = ChecksView::of(&timeline, None);
        assert!(
            view.lost
                && view.invariants.iter().all(|line| line.state == InvariantState::NotPromised)
        );
    }

    #[test]
    fn an_invariant_that_breaks_before_the_one_that_ends_the_run_is_shown_at_once() {
        let scenario = bugs::MinimalScenario::of(39).unwrap().scenario();
        let scenario = Scenario { end_rule: Some("I6".into()), ..scenario };
        let mut timeline = timeline(&scenario);
        timeline.run_until(2_500_000, || true);
        let view = ChecksView::of(&timeline, None);
        assert_eq!(state(&view, Invariant::SnapshotFidelity), InvariantState::Broken);
        assert_eq!(state(&view, Invariant::StateMachineSafety), InvariantState::Holds);
        assert!(view.broken[0].is_other_moment);
        timeline.run_until(10_000_000, || true);
        let view = ChecksView::of(&timeline, None);
        assert_eq!(view.broken.len(), 2);
        assert_eq!(view.broken[1].event, Some(timeline.head().events));
    }

    #[test]
    fn a_broken_invariant_is_shown_with_its_facts_and_peers_also_from_the_past() {
        let minimal = bugs::MinimalScenario::of(4).unwrap();
        let mut timeline = timeline(&minimal.scenario());
        timeline.run_until(u64::MAX / 2, || true);
        let view = ChecksView::of(&timeline, None);
        let broken = &view.broken[0];
        assert_eq!(broken.violation.invariant, minimal.invariant);
        assert!(!broken.is_other_moment && !broken.peers.is_empty());
        assert_eq!(state(&view, minimal.invariant), InvariantState::Broken);
        assert_eq!(state(&view, Invariant::Convergence), InvariantState::Stopped);
        timeline.step_back();
        let past = ChecksView::of(&timeline, None);
        assert!(past.broken[0].is_other_moment);
        assert_eq!(past.broken[0].violation, view.broken[0].violation);
        assert_eq!(past.broken[0].event, Some(timeline.head().events));
    }

    #[test]
    fn a_violation_that_only_a_judge_notices_shows_after_the_verdict() {
        let only_judged = |minimal: &&bugs::MinimalScenario| needs_judge(minimal.invariant);
        let minimal = bugs::MinimalScenario::all().find(only_judged).unwrap();
        let scenario = minimal.scenario();
        let mut timeline = timeline(&scenario);
        timeline.run_until(scenario.commands.last().unwrap().at_us, || true);
        let judged = judge_run(&scenario).unwrap();
        let view = ChecksView::of(&timeline, Some(&judged));
        assert_eq!(state(&view, minimal.invariant), InvariantState::Broken);
        assert_eq!(view.broken[0].event, None);
    }

    #[test]
    fn every_bug_has_a_line_and_those_that_cannot_be_made_say_why() {
        let lines = bugs(Settings::default());
        assert_eq!(lines.len(), bugs::ZOO.len());
        assert!(lines.iter().all(|line| !line.has_scenario || line.missing.is_none()));
        let without_scenario =
            lines.iter().filter(|line| !line.has_scenario && line.missing.is_none());
        assert!(without_scenario.map(|line| line.id).eq(68..=70), "a scenario or a reason");
        assert!(
            lines.iter().any(|line| !line.checked_by_page)
                && lines.iter().any(|line| line.other_settings)
        );
    }

    #[test]
    fn a_bug_is_found_by_its_words_its_number_and_its_invariant() {
        let all = bugs(Settings::default());
        let found = |words: &str| {
            let has = |row: &&BugRow| row.has(words, Lang::En);
            all.iter().filter(has).map(|row| row.id).collect::<Vec<_>>()
        };
        assert_eq!(found("").len(), bugs::ZOO.len());
        assert!(found("votes twice").contains(&4));
        assert!(found("i14").contains(&45) && !found("i14").contains(&1));
        assert!(found("47").contains(&47));
        assert!(all.iter().find(|row| row.id == 4).unwrap().has("投两次票", Lang::Zh));
    }
}
