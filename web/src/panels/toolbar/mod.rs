//! The toolbar at the top: a description of the run, the state of the invariants, and the menu.

mod menu;

pub(crate) use self::menu::LessonMenu;
pub(crate) use crate::widgets::popup_menu::entry as menu_entry;

use std::rc::Rc;

use raft_sim::internal::raftstore_findings;
use raft_sim::internal::verdict::{Failure, Verdict};
use raft_sim::{Settings, Violation};
use wasm_bindgen::JsCast;
use web_sys::HtmlAnchorElement;
use yew::prelude::*;

use self::menu::Menu;
use crate::model::entry_text::shortened;
use crate::model::simulation::Simulation;
use crate::model::violations::has_lost_data;
use crate::platform::theme::Theme;
use crate::platform::url;
use crate::ui::{Dialog, PanelProps, ShownMessages, Tool, UiAction, ViewSettings, use_view};
use crate::widgets::icon::{Icon, icon};

/// The maximum number of characters of a cluster's name in the toolbar.
const NAME_MAX: usize = 16;

#[derive(Properties, PartialEq)]
pub(crate) struct ToolbarProps {
    pub(crate) panel: PanelProps,
    pub(crate) theme: Theme,
    /// True if the bar is narrow. The description of the run is then in the menu.
    pub(crate) narrow: bool,
    pub(crate) shown_messages: ShownMessages,
    pub(crate) show_fate: bool,
}

/// The toolbar's data about the run.
#[derive(Clone, Debug, PartialEq)]
struct ToolbarView {
    saved: bool,
    /// The number of broken invariants. For a recording, this counts over the whole recording. For
    /// a simulated run, it is 0 or 1.
    broken: usize,
    /// True if a command wiped, rolled back or damaged a disk, or made it lie about syncs. The
    /// badge then no longer claims that all invariants hold.
    lost_data: bool,
    /// The verdict on a recording.
    verdict: Option<Verdict>,
    seed: u64,
    peers: usize,
    /// The usual delay of a message.
    latency_us: u64,
    /// True if the network loses messages and its latency varies by more than a factor of ten.
    unreliable: bool,
    /// Virtual seconds per real second. `None` in slow motion, where the speed adapts to the
    /// events.
    speed: Option<f64>,
}

impl ToolbarView {
    fn of(simulation: &Simulation) -> Self {
        let (world, playback) = (simulation.world(), simulation.playback());
        let Settings { latency, loss_permille, .. } = world.scenario().settings;
        Self {
            saved: simulation.is_saved(),
            broken: match world.recording() {
                Some(recording) => {
                    count_invariants(recording.violations()) + raftstore_findings(recording).len()
                }
                None => world.violations().len().min(1),
            },
            lost_data: has_lost_data(simulation.timeline()),
            verdict: simulation.verdict_on_recording(),
            seed: world.scenario().seed,
            peers: world.nodes().count(),
            latency_us: u64::midpoint(latency.min_us, latency.max_us),
            unreliable: loss_permille > 0 && latency.max_us / 10 > latency.min_us,
            speed: (!playback.is_slow_motion()).then(|| playback.speed()),
        }
    }
}

/// Counts the distinct invariants in `violations`. Several violations may break the same invariant.
fn count_invariants(violations: &[Violation]) -> usize {
    let is_first = |&at: &usize| {
        violations[..at].iter().all(|earlier| earlier.invariant != violations[at].invariant)
    };
    (0..violations.len()).filter(is_first).count()
}

#[component]
pub(crate) fn Toolbar(props: &ToolbarProps) -> Html {
    let panel = &props.panel;
    let lang = panel.lang;
    let view = use_view(|| panel.session.read(ToolbarView::of));
    let embedded = panel.session.is_embedded();
    let shows_recording = panel.session.shows_recording();
    let in_puzzle = panel.session.puzzle().is_some();
    html! {
        <header class="toolbar">
            <h1 class="page-name">{ logo() }<span>{ lang.page_name() }</span></h1>
            if !embedded && !props.narrow {
                { run(&view, panel) }
                if shows_recording {
                    <button
                        class="quiet only-icon close-recording" aria-label={lang.close_recording()}
                        onclick={panel.does::<MouseEvent>(UiAction::ReturnToOwnRun)}
                    >
                        { icon(Icon::Close) }
                    </button>
                } else if in_puzzle {
                    <button
                        class="quiet only-icon" aria-label={lang.leave_puzzle()} title={lang.leave_puzzle()}
                        onclick={panel.does::<MouseEvent>(UiAction::LeavePuzzle)}
                    >
                        { icon(Icon::Close) }
                    </button>
                }
            }
            <span class="grow" />
            { invariants_badge(&view, panel) }
            if embedded {
                { whole_page(panel) }
            } else {
                <button
                    class="quiet wide-only share-button" aria-haspopup="dialog" aria-label={lang.share()}
                    onclick={panel.does::<MouseEvent>(UiAction::Open(Some(Dialog::Share)))}
                >
                    { icon(Icon::Share) }<span>{ lang.share() }</span>
                </button>
                <button
                    class="quiet wide-only" aria-haspopup="dialog" hidden={in_puzzle}
                    onclick={panel.does::<MouseEvent>(UiAction::Open(Some(Dialog::NewRun)))}
                >
                    { icon(Icon::Plus) }{ lang.new_run() }
                </button>
                <Menu
                    panel={panel.clone()} theme={props.theme} narrow={props.narrow.then(|| run(&view, panel))}
                    speed={view.speed} shown_messages={props.shown_messages} show_fate={props.show_fate}
                    {shows_recording} {in_puzzle}
                />
            }
        </header>
    }
}

#[derive(Properties, PartialEq)]
pub(crate) struct CodeEditorToolbarProps {
    pub(crate) panel: PanelProps,
    pub(crate) theme: Theme,
}

/// The toolbar above the code editor.
#[component]
pub(crate) fn CodeEditorToolbar(props: &CodeEditorToolbarProps) -> Html {
    let (panel, lang) = (&props.panel, props.panel.lang);
    let is_live = panel.session.is_live();
    let mut view = panel.session.read(ToolbarView::of);
    if is_live {
        // The recording reaches into the future.
        (view.broken, view.verdict) =
            (panel.session.read(|now| now.world().findings().len()), None);
    }
    // A check that breaks no rule may still not pass, so only the editor says that all is well.
    let has_badge = is_live || view.verdict == Some(Verdict::Fail(Failure::Violation));
    let help = panel.does::<MouseEvent>(UiAction::Open(Some(Dialog::Help)));
    html! {
        <header class="toolbar">
            <h1 class="page-name" aria-label={lang.page_name()}>{ logo() }<span>{ lang.page_name() }</span></h1>
            <p class="run"><b>{ lang.write_your_raft() }</b>if is_live { <span>{ lang.playing_live() }</span> }</p>
            <button
                class="quiet only-icon close-recording" aria-label={lang.leave_code_editor()}
                onclick={panel.does::<MouseEvent>(UiAction::ReturnToOwnRun)}
            >
                { icon(Icon::Close) }
            </button>
            <span class="grow" />
            if has_badge { { invariants_badge(&view, panel) } } else { { rules_button(panel) } }
            <LessonMenu panel={panel.clone()} theme={props.theme}>
                { menu_entry(Icon::Help, lang.help(), help, Html::default()) }
            </LessonMenu>
        </header>
    }
}

/// Draws the page's logo: five peers on a ring.
pub(crate) fn logo() -> Html {
    const PEERS: [(&str, &str); 5] =
        [("12", "4"), ("19.6", "9.5"), ("16.7", "18.5"), ("7.3", "18.5"), ("4.4", "9.5")];
    html! {
        <svg class="logo" viewBox="0 0 24 24" aria-hidden="true">
            <path d="M12 4l7.6 5.5-2.9 9H7.3l-2.9-9z" />
            { for PEERS.iter().map(|(x, y)| html! { <circle cx={*x} cy={*y} r="2.8" /> }) }
        </svg>
    }
}

/// Describes the current run, and says whether it is saved in the browser.
fn run(view: &ToolbarView, panel: &PanelProps) -> Html {
    let lang = panel.lang;
    if let Some(shown) = panel.session.shown_recording() {
        return html! {
            <p class="run recorded"><b>{ lang.your_raft() }</b>{ " " }{ lang.recorded_in(&shown.name) }</p>
        };
    }
    if let Some(puzzle) = panel.session.puzzle() {
        return html! { <p class="run"><b>{ lang.puzzle_number(puzzle.number()) }</b>{ lang.with_hidden_bug() }</p> };
    }
    let place = match view.latency_us {
        _ if view.unreliable => lang.place_wifi(),
        0..=1_000 => lang.place_rack(),
        1_001..=8_000 => lang.place_city(),
        8_001..=60_000 => lang.place_country(),
        _ => lang.place_continents(),
    };
    let name = panel.session.cluster_name();
    let (class, word, hint) = if panel.session.is_observing() {
        ("memory", lang.watching_badge(), lang.watching())
    } else if panel.session.side_branch().is_some() {
        ("memory", lang.unsaved_branch(), lang.branch_is_not_saved())
    } else if !view.saved {
        ("memory", lang.memory_only(), lang.memory_only_hint())
    } else if panel.session.is_relaxed() {
        ("saved", lang.saved(), lang.warning_relaxed())
    } else {
        ("saved", lang.saved(), lang.saved_hint())
    };
    html! {
        <p class="run" title={lang.seed_is(view.seed)}>
            if !name.is_empty() { <b title={name.clone()}>{ shortened(&name, NAME_MAX) }</b> }
            { if view.peers == 1 { lang.one_peer().into() } else { lang.peers_at(view.peers, place) } }
            <span {class} title={hint}>{ word }</span>
        </p>
    }
}

fn invariants_badge(view: &ToolbarView, panel: &PanelProps) -> Html {
    let lang = panel.lang;
    let instead_of_rules = match view.verdict {
        Some(Verdict::Fail(Failure::Stall)) => Some((Icon::Clock, lang.stalled_badge())),
        Some(Verdict::Fail(Failure::Other)) => Some((Icon::Alert, lang.test_failed_badge())),
        Some(Verdict::Inconclusive(_)) => Some((Icon::Help, lang.no_verdict())),
        Some(Verdict::Fail(Failure::Violation) | Verdict::Pass(_)) | None => None,
    };
    if let Some((sign, text)) = instead_of_rules {
        let onclick = panel.on.reform(|_: MouseEvent| UiAction::LeaveTools);
        return html! {
            <>
                <button class="rules-badge stalled" {onclick}>{ icon(sign) }{ text }</button>
                if !panel.session.is_embedded() { { rules_button(panel) } }
            </>
        };
    }
    let (sound, sound_hint) = match panel.session.shows_recording() {
        true => (lang.no_rule_broken(), lang.no_rule_broken_hint()),
        false => (lang.all_rules_hold(), lang.rules_hold_hint()),
    };
    let broken = match view.broken {
        0 => None,
        1 => Some(lang.one_rule_broken().into()),
        count => Some(lang.rules_broken(count)),
    };
    let (class, status) = if let Some(count) = broken.clone() {
        let status = html! { <strong role="alert">{ count }</strong> };
        ("rules-badge broken", html! { <>{ icon(Icon::Alert) }{ status }</> })
    } else if view.lost_data {
        ("rules-badge unsure", html! { <>{ icon(Icon::Disk) }{ lang.disk_lost_data() }</> })
    } else {
        ("rules-badge", html! { <>{ icon(Icon::Check) }{ sound }</> })
    };
    if panel.session.is_embedded() {
        // An embedded page has no Rules tool to open, so the badge is not a button.
        return html! { <span {class}>{ status }</span> };
    }
    let show = panel.does::<MouseEvent>(UiAction::Show(Tool::Rules));
    let hint = if view.lost_data { lang.disk_lost() } else { sound_hint };
    // Set `aria-label`, because the text of an alert is not part of the button's accessible name.
    html! { <button {class} onclick={show} title={hint} aria-label={broken}>{ status }</button> }
}

/// Opens the rules where no badge does.
fn rules_button(panel: &PanelProps) -> Html {
    let (name, onclick) =
        (panel.lang.tool_rules(), panel.does::<MouseEvent>(UiAction::Show(Tool::Rules)));
    html! {
        <button class="quiet only-icon rules-button" {onclick} aria-label={name} title={name}>{ icon(Icon::Rules) }</button>
    }
}

/// A link from the embedded page to the full page, which opens with the same run and selection.
pub(crate) fn whole_page(panel: &PanelProps) -> Html {
    let session = Rc::clone(&panel.session);
    let view_settings =
        ViewSettings { selected: panel.selected.clone(), ..ViewSettings::default() };
    // Build the URL only when the user presses the link, so that the full page opens at the moment
    // that is shown then.
    let renew = Callback::from(move |event: PointerEvent| {
        let link = event.target_dyn_into::<HtmlAnchorElement>();
        if let (Some(link), Ok(text)) = (link, session.shared(view_settings.to_map()).to_link()) {
            link.set_href(&format!("{}#{text}", url::page()));
        }
    });
    let onclick = renew.reform(|event: MouseEvent| event.unchecked_into());
    html! {
        <a class="whole" href={url::page()} target="_blank" rel="noopener"
            onpointerdown={renew} {onclick}
        >
            { panel.lang.open_whole_page() }
        </a>
    }
}
