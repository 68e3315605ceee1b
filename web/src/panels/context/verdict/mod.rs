//! The verdict on a recording. It shows a broken invariant with the two facts that contradict each
//! other, or why the run stalled, or else the latest important events. What the verdict covers
//! always stands below.

mod clients;
mod covered;
mod raftstore;
mod stalled;

use std::sync::Arc;

use raft_checker::verdict;
use raft_checker::verdict::Verdict::{Fail, Inconclusive, Pass};
use raft_core::{EntryId, StateRole};
use raft_page_lessons::lessons::{lessons_for_output, lessons_for_symptom};
use raft_page_model::entry_text::{command_text, shortened};
use raft_page_model::selection::Selection;
use raft_page_model::violations::finding_here;
use raft_page_state::action::{RunAction, UiAction};
use raft_page_state::screen::Content;
use raft_page_state::tool::Tool;
use raft_page_texts::Lang;
use raft_page_texts::explain::LogEnd;
use raft_recording::{Finding, Panic, PeerName, Recording, Sighting};
use yew::prelude::*;

use self::clients::{AboutClients, blame, way_to_requests};
use self::covered::covered;
use self::stalled::Stalled;
use crate::widgets::assertion::assertion_message;
use crate::widgets::copy::copy;
use crate::widgets::deferred::{Deferred, deferred_callback};
use crate::widgets::event_details::log_end;
use crate::widgets::lesson_links::lesson_links;
use crate::widgets::panel::PanelProps;
use crate::widgets::picture::{SmallPeer, small_peer};
use crate::widgets::quote::{self, quote};

/// At most this many characters of a failed test's output, or of a recorded note, are shown.
const OUTPUT_MAX: usize = 200;

#[component]
pub(super) fn Verdict(panel: &PanelProps) -> Html {
    let (lang, copied) = (panel.lang, use_state(Html::default));
    let (recording, now) = panel.page.read(|simulation| {
        let world = simulation.world();
        (world.recording().cloned(), finding_here(world).map(Finding::moment))
    });
    // Remember the run and the index of the shown finding. The finding then stays visible while the
    // user steps through the events that led to it.
    let shown = use_mut_ref(|| (0, 0));
    let Some(recording) = recording else { return Html::default() };
    let (run_id, findings) = (panel.state().simulation().serial(), recording.findings());
    let (of_run, last) = *shown.borrow();
    let here = findings.iter().position(|finding| Some(finding.moment()) == now);
    let at = here.unwrap_or(if of_run == run_id { last } else { 0 });
    *shown.borrow_mut() = (run_id, at);
    let (style, verdict) = (lang.into(), verdict::Verdict::of(&recording));
    let (is_stalled, assertion) = (recording.is_about_stall(), recording.failed_assertion());
    let of_clients = findings.get(at).filter(|it| !is_stalled && recording.is_about_clients(it));
    let is_of_check = matches!(panel.state().content(), Content::Editor(_));
    let content = match (verdict, findings.get(at)) {
        _ if recording.is_saved_for_panic() && here.is_none() => stopped(&recording, lang),
        _ if of_clients.is_some() => {
            html! { <Deferred<AboutClients> panel={panel.clone()} {at} /> }
        }
        _ if is_stalled => {
            html! { <Deferred<Stalled> key={run_id} panel={panel.clone()} /> }
        }
        (_, Some(finding)) => broken(&recording, finding, here.is_some(), &copied, panel),
        // The code editor gives its own verdict, which also knows a check that was not reached.
        _ if is_of_check => Html::default(),
        _ if recording.panic().is_some() => stopped(&recording, lang),
        _ if assertion.is_some() || !recording.raftstore_findings().is_empty() => Html::default(),
        (Fail(_), _) => {
            let headline = finding_of_test(&recording).unwrap_or(lang.failed_without_rule());
            html! { <header><h2>{ shortened(headline, OUTPUT_MAX) }</h2></header> }
        }
        (Inconclusive(gaps), _) => html! {
            <header>
                <h2>{ lang.no_verdict() }</h2>
                { for gaps.iter().map(|gap| html! { <p class="hint">{ gap.reason(style) }</p> }) }
                if gaps.contains(&verdict::Gap::GuessedPatterns) { <p class="hint">{ lang.confirm_patterns() }</p> }
            </header>
        },
        (Pass(_), _) => html! { <header><h2>{ lang.no_judged_rule_broken() }</h2></header> },
    };
    let caution = recording.caution(style).filter(|_| !findings.is_empty());
    html! {
        <>
            if let Some(it) = &assertion {
                <header><h2>{ assertion_message(it) }</h2></header>
                { it.quote.as_ref().map(|line| quote(line, None, lang)) }
                { way_inside(it.moment.events, Some(recording.id_of(it.peer)), panel) }
            }
            { raftstore::violations(&recording, panel) }
            { content }
            { raftstore::timeout(&recording) }
            if let Some(caution) = caution { <p class="advice caution">{ caution }</p> }
            { covered(&recording, is_of_check, lang) }
            if let Some(finding) = of_clients {
                { acts(&recording, finding, here.is_some(), &copied, panel) }
            } else {
                { way_to_requests(&recording, panel) }
            }
            { test_result(&recording, panel) }
        </>
    }
}

/// The test of `raft-node` judges rules of its own, and its output is the one that is broken.
fn finding_of_test(recording: &Recording) -> Option<&str> {
    let (passed, output) = recording.test_result()?;
    (!passed && recording.header().made_by == "raft-node").then_some(output)
}

/// Renders the peer that has stopped by itself.
fn stopped(recording: &Recording, lang: Lang) -> Html {
    let Some(panic) = recording.panic() else { return Html::default() };
    let (race, Panic { peer, error, quote: line }) = (panic.race().map(str::to_owned), panic);
    let title =
        if race.is_some() { lang.peer_has_race(peer) } else { lang.peer_stopped_itself(peer) };
    let error = race.as_deref().unwrap_or(error);
    html! {
        <>
            <header><h2>{ title }</h2></header>
            <p class="advice"><samp>{ shortened(error, OUTPUT_MAX) }</samp></p>
            { line.map(|line| quote(&line, None, lang)) }
        </>
    }
}

fn broken(
    recording: &Arc<Recording>,
    finding: &Finding,
    is_here: bool,
    copied: &UseStateHandle<Html>,
    panel: &PanelProps,
) -> Html {
    let lang = panel.lang;
    let facts = finding.sightings.iter().zip(lang.facts_of(recording, finding));
    let fact = |((seen, fact), line): ((&Sighting, String), Option<_>)| {
        html! {
            <div>
                { figure(recording, finding, seen, &fact, panel) }
                { line.map(|line| quote(&line, None, lang)) }
            </div>
        }
    };
    html! {
        <>
            <header>
                <h2>{ lang.facts_disagree() }</h2>
                if recording.stage().is_none() {
                    <p class="hint">{ lang.invariant(finding.violation.invariant).says }</p>
                }
            </header>
            <div class="sightings">{ for facts.zip(recording.quotes_of(finding)).map(fact) }</div>
            if let Some(cleared) = recording.cleared_vote(finding) {
                <p class="advice">{ cleared.headline(recording, lang.into()) }</p>
                { cleared.quote.map(|line| quote(&line, None, lang)) }
            }
            if let Some(note) = recording.note_before(finding.moment().events) {
                <p class="advice"><b>{ lang.latest_note() }</b>{ shortened(note, OUTPUT_MAX) }</p>
            }
            <p class="advice"><b>{ lang.where_to_look() }</b>{ recording.advice_on(finding, lang.into()) }</p>
            { blame(recording, finding, lang) }
            { acts(recording, finding, is_here, copied, panel) }
        </>
    }
}

fn acts(
    recording: &Arc<Recording>,
    finding: &Finding,
    is_here: bool,
    copied: &UseStateHandle<Html>,
    panel: &PanelProps,
) -> Html {
    html! {
        <p class="acts">
            { ways(recording.findings(), finding, is_here, panel) }
            { copy_button(recording, copied, panel.lang) }
        </p>
    }
}

fn copy_button(recording: &Arc<Recording>, copied: &UseStateHandle<Html>, lang: Lang) -> Html {
    let onclick = {
        let (recording, copied) = (Arc::clone(recording), copied.clone());
        deferred_callback(move |_: MouseEvent| copy(report(&recording, lang), lang, copied.clone()))
    };
    html! {
        <>
            <button class="soft" {onclick}>{ lang.copy_a_report() }</button>
            <span role="status">{ (**copied).clone() }</span>
        </>
    }
}

fn go_to(event: u64, panel: &PanelProps) -> Callback<MouseEvent> {
    panel.does(UiAction::Act(RunAction::GoToEvent(event)))
}

/// Renders the button that goes to an event, and shows the inside of its peer.
fn way_inside(event: u64, peer: Option<u64>, panel: &PanelProps) -> Html {
    let (go, on) = (go_to(event, panel), panel.on.clone());
    let onclick = move |click| {
        go.emit(click);
        if let Some(peer) = peer {
            on.emit(UiAction::SelectInTool(Selection::Peer(peer)));
            on.emit(UiAction::Show(Tool::Inside));
        }
    };
    html! { <p class="acts"><button class="main" {onclick}>{ panel.lang.go_to_violation() }</button></p> }
}

/// Renders the buttons that move the run to this finding and to the next finding. If the run is
/// already at this finding (`is_here`), the first button goes one event back.
fn ways(all: &[Finding], finding: &Finding, is_here: bool, panel: &PanelProps) -> Html {
    let (lang, event) = (panel.lang, finding.moment().events);
    let (target, label) = if is_here {
        (event - 1, lang.before_violation())
    } else {
        (event, lang.go_to_violation())
    };
    let next = all.iter().position(|other| other.moment().events > event).unwrap_or(0);
    let next_event = all[next].moment().events;
    html! {
        <>
            <button class="main" onclick={go_to(target, panel)}>{ label }</button>
            if next_event != event {
                <button class="soft" onclick={go_to(next_event, panel)}>
                    { if next == 0 { lang.first_broken_rule().into() } else { lang.next_broken_rule(next + 1, all.len()) } }
                </button>
            }
        </>
    }
}

/// Renders one fact, with the state of its peer at that time. A click goes to that time.
fn figure(
    recording: &Recording,
    finding: &Finding,
    seen: &Sighting,
    fact: &str,
    panel: &PanelProps,
) -> Html {
    let Sighting { moment, id, peer } = seen;
    let look = match peer.state.role {
        _ if peer.is_down => SmallPeer::Down,
        Some(StateRole::Leader) => SmallPeer::Leader,
        Some(StateRole::Candidate | StateRole::PreCandidate) => SmallPeer::Candidate,
        _ => SmallPeer::Follower,
    };
    let log = finding.index.and_then(|index| {
        let end = index.min(peer.log.last_index()?);
        let near = peer.log.entries_from(end.saturating_sub(1)).take_while(|(at, _)| *at <= end);
        let entries: Vec<_> = near
            .map(|(at, entry)| {
                (EntryId::new(entry.term, at), command_text(entry.command.as_deref()))
            })
            .collect();
        Some(LogEnd {
            last: entries.last()?.0,
            entries,
            committed: peer.state.commit.unwrap_or(0),
            peer: *id,
        })
    });
    let named = (Some(PeerName::of(recording, *id)), peer.state.term.unwrap_or(0), false);
    // Its facts say where the log ended before, and the moment has only the end after.
    let is_within_append = finding.symptom == raft_recording::Symptom::IndexesOutOfOrder;
    html! {
        <button onclick={go_to(moment.events, panel)}>
            <span>{ shortened(fact, 120) }</span>
            <span class="then">
                if *id != 0 {
                    <span class="compared" aria-hidden="true">
                        <svg viewBox="-20 -29 40 48">{ small_peer((0, 0), 15, look, named) }</svg>
                        { log.as_ref().map(log_end) }
                    </span>
                }
                <small>
                    <time>{ recording.time(moment.at_us, panel.lang.into()) }</time>
                    { finding.index.filter(|_| !is_within_append).and(peer.log.last_index()).map(|last| panel.lang.log_up_to(last)) }
                </small>
            </span>
        </button>
    }
}

/// Shows the result of the recorded test. Also links to lessons about the first finding, or else
/// about the test's output.
fn test_result(recording: &Recording, panel: &PanelProps) -> Html {
    let is_of_check = matches!(panel.state().content(), Content::Editor(_));
    let (lang, result) = (panel.lang, recording.test_result().filter(|_| !is_of_check));
    let output = result.map_or("", |(_, output)| output.trim());
    let lessons = recording.main_finding().map(|first| lessons_for_symptom(first.symptom));
    let lessons =
        lessons.filter(|some| !some.is_empty()).unwrap_or_else(|| lessons_for_output(output));
    html! {
        <>
            if matches!(result, Some((true, _))) {
                <p class="advice">{ lang.test_has_passed() }</p>
            } else if result.is_some() && (recording.findings().is_empty() || !output.is_empty()) {
                <p class="advice">
                    <b>{ lang.test_has_failed() }</b>{ " " }<samp>{ shortened(output, OUTPUT_MAX) }</samp>
                </p>
            }
            if !lessons.is_empty() {
                <p class="advice">{ lang.lessons_on_mistake() }</p>
                { lesson_links(&lessons, panel) }
            }
        </>
    }
}

/// Formats all findings as Markdown, for an issue or a question to a teacher.
fn report(recording: &Recording, lang: Lang) -> String {
    let (header, style) = (recording.header(), lang.into());
    let mut text = format!("{} {}\n", header.made_by, header.test);
    if let Some(stall) = recording.stall() {
        text += &format!("\n## {}\n\n{}\n\n", stall.headline(style), stall.window(style));
        stall.rows.iter().for_each(|row| text += &format!("- {}\n", stall.title(row, style)));
        let row = &stall.rows[stall.chosen];
        if let Some(it) = row.explanation(recording, style) {
            text += &format!("\n{} {}\n\n", it.headline, it.facts);
            row.quoted(recording)
                .iter()
                .for_each(|(_, it)| text += &format!("- {}\n", quote::as_text(it)));
            text += &format!("\n{}{}\n", lang.where_to_look(), it.advice);
        }
    }
    for finding in recording.findings() {
        let invariant = lang.invariant(finding.violation.invariant);
        text += &format!("\n## {}\n\n", recording.headline(finding, style));
        // These sentences speak of things that no stage has, such as changes of members.
        if recording.stage().is_none() {
            text += &format!("{} {}\n\n", invariant.id, invariant.says);
        }
        let facts = finding.sightings.iter().zip(lang.facts_of(recording, finding));
        for ((seen, fact), line) in facts.zip(recording.quotes_of(finding)) {
            let line = line.map(|line| format!(" ({})", quote::as_text(&line))).unwrap_or_default();
            text += &format!("- {}: {fact}{line}\n", recording.time(seen.moment.at_us, style));
        }
        if let Some(cleared) = recording.cleared_vote(finding) {
            let line = cleared.quote.as_ref().map(quote::as_text).unwrap_or_default();
            text += &format!("\n{} {line}\n", cleared.headline(recording, style));
        }
        text += &format!("\n{}{}\n", lang.where_to_look(), recording.advice_on(finding, style));
        text.extend(recording.blame_for(finding, style).map(|blame| format!("\n{blame}\n")));
    }
    text += &format!("\n{}: {}\n", lang.checked(), covered::checked(recording, lang));
    text.trim_start().into()
}
