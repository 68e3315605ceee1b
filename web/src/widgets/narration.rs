//! The narration under the cluster picture. It says what just happened in the run, and why.

use std::cmp::Reverse;

use raft_core::StateRole;
use raft_sim::internal::{RecordingVerdict, verdict_on};
use raft_sim::recording::{Observation, Symptom};
use raft_sim::timeline::Timeline;
use raft_sim::{Happening, HappeningKind, Node, World};
use yew::prelude::*;

use crate::explain::Subject;
use crate::i18n::Lang;
use crate::model::entry_text::shortened;
use crate::model::narration::NarrationEvent;
use crate::model::narration::{Importance, Narration, NarrationLine};
use crate::model::stores::{hearing, voters};
use crate::model::violations::{finding_here, violation_of};
use crate::platform::animation_frame::now_ms;
use crate::ui::{Dialog, UiAction};
use crate::widgets::icon::{Icon, icon};

/// The minimum display time of a sentence, in milliseconds, so that the user can read it.
const SHOWN_MS_MIN: f64 = 2_500.0;
/// If the narration gets no new line for this many milliseconds, the sentence describes the current
/// state of the cluster instead, such as who leads.
const QUIET_MS: f64 = 6_000.0;

/// The maximum number of characters of a headline that contains text from the user.
const WHAT_MAX: usize = 70;

/// What the narration shows now.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub(crate) struct NarrationView {
    pub(crate) what: String,
    pub(crate) why: String,
    /// An invariant is broken.
    pub(crate) broken: bool,
    /// A recorded run has failed here without breaking a safety invariant.
    pub(crate) stalled: bool,
    /// The progress of a long operation, in percent.
    pub(crate) done: Option<u64>,
    /// What "Why?" explains.
    pub(crate) subject: Option<Subject>,
}

impl NarrationView {
    /// Returns the sentence that is shown while a shared link opens, and the run is replayed up to
    /// the link's moment. `done` is the progress in percent.
    pub(crate) fn of_opening(done: u64, lang: Lang) -> Self {
        let (what, why) = (lang.on_the_way().into(), lang.on_the_way_hint().into());
        Self { what, why, done: Some(done), ..Self::default() }
    }

    /// Describes the stall of a recording, at the moment of its failure.
    fn of_stall(world: &World, lang: Lang) -> Option<Self> {
        let recording = world.recording()?;
        let RecordingVerdict::Stalled(stall) = verdict_on(recording) else { return None };
        let style = lang.into();
        let output = recording.test_result().and_then(|(_, text)| text.lines().next());
        let why =
            format!("{} {}", stall.window(style), shortened(output.unwrap_or_default(), WHAT_MAX));
        (world.now_us() >= stall.until_us).then(|| Self {
            what: stall.headline(style),
            why,
            stalled: true,
            ..Self::default()
        })
    }

    /// Describes the invariant that the current event of a recording breaks. Returns `None` if the
    /// event breaks no invariant.
    fn of_finding(world: &World, lang: Lang) -> Option<Self> {
        let (recording, finding) = (world.recording()?, finding_here(world)?);
        let [before, now] = lang
            .facts_of(recording, finding)
            .map(|fact| lang.with_stop(&shortened(&fact, WHAT_MAX)));
        // The context panel already shows both facts. So replace the earlier fact with the last
        // message that the peer received, if there is one.
        let why = match last_arrival(world, finding.violation.peer) {
            Some(arrival) => {
                format!("{now} {}", lang.last_received(&lang.happening_in(world, arrival)))
            }
            // This headline takes two lines, and tells the earlier fact.
            None if finding.symptom == Symptom::ClientWaits => now,
            None => format!("{before} {now}"),
        };
        Some(Self {
            what: recording.headline(finding, lang.into()),
            why,
            broken: true,
            ..Self::default()
        })
    }

    /// Describes the last event of a recording: first its most important effect, then the others.
    fn of_recorded_event(world: &World, lang: Lang) -> Self {
        let event = world.events_handled();
        let all = || world.happenings().filter(|happening| happening.event == event);
        let importance = |happening: &&Happening| match &happening.what {
            HappeningKind::Recorded { observation, .. } => {
                Some(Importance::of_observation(observation))
            }
            _ => None,
        };
        let text =
            |happening: &Happening| lang.with_stop(&lang.happening_in(world, &happening.what));
        let main = all().rev().max_by_key(importance);
        let others = all().filter(|other| main.is_some_and(|main| main.number != other.number));
        let sent = world.flights().filter(|flight| flight.sent_by == event).filter_map(|flight| {
            let (from, message) = world.recording()?.message(flight.id)?;
            Some(lang.sent_message(&message.sentence(from, lang.into())))
        });
        let mut texts = main.into_iter().chain(others).map(text).chain(sent);
        let (what, why) = match texts.next() {
            Some(first) => (first, texts.take(3).collect::<Vec<_>>()),
            None if event == 0 => {
                (lang.recording_begins().into(), vec![lang.recording_begins_hint().into()])
            }
            None => (lang.nothing_changes().into(), Vec::new()),
        };
        Self {
            what: shortened(&what, WHAT_MAX),
            why: shortened(&why.join(" "), 2 * WHAT_MAX),
            ..Self::default()
        }
    }
}

/// Nobody waits for an election timeout of so many ticks. The puzzles have one.
const NEVER_TICKS: u32 = 5_000;

/// Chooses the line of the `Narration` that the sentence shows. It remembers the shown line, and
/// the real time at which that line appeared.
#[derive(Default)]
pub(crate) struct Narrator {
    line: Option<NarrationLine>,
    since_ms: f64,
    narration: Narration,
    /// The number of the newest line of the narration.
    newest: Option<u64>,
    /// True if nothing has happened for `QUIET_MS`. Then the sentence describes the current state
    /// of the cluster instead of `line`.
    is_quiet: bool,
    /// True if `line` tells something unexpected, and so stays twice as long.
    is_surprise: bool,
}

impl Narrator {
    /// Returns what to narrate at the current moment. Keeps a line long enough to read, unless a
    /// fault or a more important event occurs.
    pub(crate) fn follow(
        &mut self,
        timeline: &Timeline,
        run_id: u64,
        is_playing: bool,
        lang: Lang,
    ) -> NarrationView {
        let world = timeline.world();
        if let Some(violation) = violation_of(world) {
            let words = lang.invariant(violation.invariant);
            let what = lang.rule_is_broken_in_words(words.name);
            let why = words.broken.to_owned();
            let subject = Some(Subject { event: world.events_handled(), happening: None });
            return NarrationView { what, why, subject, broken: true, ..NarrationView::default() };
        }
        self.narration.follow(timeline, run_id);
        if world.recording().is_some() {
            // Describe every event while paused, and only important ones while playing.
            let line = self
                .choose(now_ms(), is_playing)
                .or_else(|| self.line.clone())
                .filter(|_| is_playing);
            let failure = NarrationView::of_stall(world, lang)
                .or_else(|| NarrationView::of_finding(world, lang));
            return failure.unwrap_or_else(|| match line {
                Some(line) => NarrationView {
                    what: shortened(&lang.told(&line.what).0, WHAT_MAX),
                    ..NarrationView::default()
                },
                None => NarrationView::of_recorded_event(world, lang),
            });
        }
        let line = self.choose(now_ms(), is_playing);
        // Without a line the sentence tells who leads, and the last change of roles explains that.
        let is_of_roles = |line: &&NarrationLine| {
            matches!(
                line.what,
                NarrationEvent::Leads { .. }
                    | NarrationEvent::Campaigns { .. }
                    | NarrationEvent::SteppedDown { .. }
                    | NarrationEvent::Crashed { led: true, .. }
            )
        };
        let subject = line
            .as_ref()
            .or_else(|| self.narration.lines.iter().find(is_of_roles))
            .and_then(Subject::of_line);
        // A leader beside an old one is a greater surprise than its election.
        let has_rival = |line: &NarrationLine| match line.what {
            NarrationEvent::Leads { peer, .. } => {
                world.leader() == Some(peer) && deserted_leader(world, peer).is_some()
            }
            _ => false,
        };
        self.is_surprise = line.as_ref().is_some_and(|line| {
            has_rival(line) || matches!(line.what, NarrationEvent::Restored { .. })
        });
        let line_awaits_election = line.as_ref().map(|line| {
            use NarrationEvent::{Begins, Crashed};
            matches!(line.what, Begins { .. } | Crashed { led: true, .. })
        });
        let (what, why) = match (line.filter(|line| !has_rival(line)), world.leader()) {
            (Some(line), _) => lang.told(&line.what),
            (None, Some(leader)) => match deserted_leader(world, leader) {
                Some(old) => (lang.two_leaders(leader), lang.no_majority_behind(old)),
                None => (lang.still_leads(leader), lang.rings_refill().into()),
            },
            (None, None) => (lang.nobody_leads().into(), lang.rings_run_out().into()),
        };
        let awaits_election = line_awaits_election.unwrap_or(world.leader().is_none());
        let why = match awaits_election && world.scenario().settings.election_tick >= NEVER_TICKS {
            true => lang.user_starts_elections().into(),
            false => why,
        };
        NarrationView { what, why, subject, ..NarrationView::default() }
    }

    /// Chooses the line to show now. Returns `None` if nothing has happened recently.
    fn choose(&mut self, now_ms: f64, is_playing: bool) -> Option<NarrationLine> {
        let seen = self.line.as_ref().map_or(0, |line| line.number);
        // After a step back, the shown line may not have happened yet.
        let is_in_run = self.line.as_ref().is_some_and(|line| self.narration.lines.contains(line));
        let newest = self.narration.lines.first().map(|line| line.number);
        let has_news = std::mem::replace(&mut self.newest, newest) != newest;
        if !is_playing && is_in_run && !has_news {
            // Keep the current sentence: the user may have paused to read it.
            return self.line.clone().filter(|_| !self.is_quiet);
        }
        let news = self.narration.lines.iter().take_while(|line| !is_in_run || line.number > seen);
        if !is_in_run {
            self.line = None;
        }
        // While paused, show the latest line. While playing, show the most important new line.
        let next = match is_playing && is_in_run {
            true => news.min_by_key(|line| Reverse(line.what.importance())),
            false => self.narration.lines.first(),
        };
        let age_ms = now_ms - self.since_ms;
        let importance = |line: &NarrationLine| line.what.importance();
        let waits = is_playing
            && is_in_run
            && age_ms < SHOWN_MS_MIN * if self.is_surprise { 2.0 } else { 1.0 };
        let may_replace = |next: &&NarrationLine| {
            !waits
                || importance(next) == Importance::Fault
                || self.line.as_ref().is_none_or(|shown| importance(next) > importance(shown))
        };
        if let Some(next) =
            next.filter(may_replace).filter(|next| self.line.as_ref() != Some(*next))
        {
            (self.line, self.since_ms) = (Some(next.clone()), now_ms);
        }
        self.is_quiet = is_playing && now_ms - self.since_ms > QUIET_MS;
        self.line.clone().filter(|_| !self.is_quiet)
    }
}

/// Returns the last message that a recorded peer has received since it was last started.
fn last_arrival(world: &World, peer: u64) -> Option<&HappeningKind> {
    let is_start = |what: &HappeningKind| match what {
        HappeningKind::Recorded { observation, .. } => {
            matches!(**observation, Observation::Started { .. })
        }
        _ => false,
    };
    let latest = world.happenings().rev().map(|happening| &happening.what);
    let mut own =
        latest.filter(|what| what.peer() == Some(peer)).take_while(|what| !is_start(what));
    own.find(|what| matches!(what, HappeningKind::Delivered(_)))
}

/// Returns another peer that still acts as a leader but cannot reach a majority.
fn deserted_leader(world: &World, leader: u64) -> Option<u64> {
    let leads = |node: &Node| node.peer().is_some_and(|p| p.raft().role() == StateRole::Leader);
    let others = world.nodes().filter(|(id, node)| *id != leader && leads(node));
    let mut others = others.map(|(id, _)| id);
    others.find(|id| hearing(world, *id).len() * 2 <= voters(world, *id).len())
}

/// Draws the narration. With `on`, it offers "Why?".
pub(crate) fn narration(view: &NarrationView, on: Option<&Callback<UiAction>>, lang: Lang) -> Html {
    let NarrationView { what, why, broken, stalled, done, subject } = view;
    let ask = on.zip(*subject).map(|(on, subject)| {
        on.reform(move |_: MouseEvent| UiAction::Open(Some(Dialog::Why(subject))))
    });
    html! {
        <div class={classes!("sentence", broken.then_some("broken"), stalled.then_some("stalled"))} role="status">
            if *broken { { icon(Icon::Alert) } }
            if *stalled { { icon(Icon::Clock) } }
            <div>
                if let Some(onclick) = ask {
                    <button class="soft ask-why" {onclick} aria-haspopup="dialog">{ lang.ask_why() }</button>
                }
                <p class="what">{ what }</p>
                <p class="why">{ why }</p>
                if let Some(done) = done {
                    <progress max="100" value={done.to_string()} aria-label={what.clone()} />
                }
            </div>
        </div>
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::model::narration::NarrationEvent;

    fn line(number: u64, what: NarrationEvent) -> NarrationLine {
        NarrationLine { number, event: number, at_us: 0, what }
    }

    fn asked(number: u64) -> NarrationLine {
        line(
            number,
            NarrationEvent::Asked {
                key: "x".into(),
                value: "1".into(),
                peer: 1,
                reception: crate::model::narration::Reception::Taken,
            },
        )
    }

    #[test]
    fn a_sentence_can_be_read_unless_something_more_important_happens() {
        let mut narrator = Narrator::default();
        narrator.narration.lines = vec![asked(1)];
        assert_eq!(narrator.choose(0.0, true).unwrap().number, 1);
        narrator.narration.lines.insert(0, asked(2));
        assert_eq!(narrator.choose(1_000.0, true).unwrap().number, 1, "it is still read");
        narrator.narration.lines.insert(0, line(3, NarrationEvent::Crashed { peer: 1, led: true }));
        assert_eq!(narrator.choose(1_100.0, true).unwrap().number, 3);
        narrator.narration.lines.insert(0, asked(4));
        assert_eq!(narrator.choose(4_000.0, true).unwrap().number, 4);
        assert_eq!(narrator.choose(12_000.0, true), None, "nothing happens any more");
    }

    #[test]
    fn the_sentence_stays_when_the_run_is_stopped() {
        let mut narrator = Narrator::default();
        narrator.narration.lines = vec![line(3, NarrationEvent::Crashed { peer: 1, led: true })];
        assert_eq!(narrator.choose(0.0, true).unwrap().number, 3);
        narrator.narration.lines.insert(0, asked(4));
        assert_eq!(narrator.choose(100.0, true).unwrap().number, 3, "it is still read");
        assert_eq!(narrator.choose(110.0, false).unwrap().number, 3, "also when time stands still");
        assert_eq!(narrator.choose(4_000.0, true).unwrap().number, 4);
        assert_eq!(narrator.choose(20_000.0, true), None);
        assert_eq!(narrator.choose(20_001.0, false), None);
    }

    #[test]
    fn who_steps_through_time_reads_the_latest_thing() {
        let mut narrator = Narrator::default();
        narrator.narration.lines =
            vec![line(3, NarrationEvent::Crashed { peer: 1, led: true }), asked(2)];
        assert_eq!(narrator.choose(0.0, false).unwrap().number, 3);
        narrator.narration.lines.insert(0, asked(4));
        assert_eq!(narrator.choose(1.0, false).unwrap().number, 4);
        narrator.narration.lines = vec![asked(2)];
        assert_eq!(narrator.choose(2.0, false).unwrap().number, 2);
    }
}
