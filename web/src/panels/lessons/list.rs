//! The list of all lessons, grouped by subject. The chosen lesson's summary is below the list.

use std::rc::Rc;

use wasm_bindgen_futures::spawn_local;
use yew::prelude::*;

use crate::lessons::{Group, Lesson, LessonPlayer, progress};
use crate::session::{DraftAction, OpenOptions, SessionAction};
use crate::ui::{PanelProps, Tool, UiAction};
use crate::widgets::icon::Icon;
use crate::widgets::picture::{SmallPeer, five, small_peer};
use crate::widgets::rows;
use crate::widgets::tool_frame::ToolFrame;

#[component]
pub(crate) fn LessonList(panel: &PanelProps) -> Html {
    let lang = panel.lang;
    let under_way = panel.session.read_lesson(LessonPlayer::lesson).flatten();
    // Read the progress from the browser's storage once per run, and not in every frame.
    let finished = use_memo(panel.session.run_id(), |_| progress::finished());
    let chosen = use_state_eq(|| None::<&'static str>);
    let asks = use_state_eq(|| None::<&'static str>);
    let first = || Lesson::all().find(|lesson| !finished.contains(lesson));
    let shown = (*chosen)
        .and_then(Lesson::by_id)
        .or(under_way)
        .or_else(progress::next)
        .or_else(first)
        .or_else(|| Lesson::all().next());
    let row = |lesson: &'static Lesson| {
        let is_shown = shown == Some(lesson);
        let class = classes!(
            finished.contains(&lesson).then_some("done"),
            (under_way == Some(lesson)).then_some("current"),
        );
        let choose = {
            let chosen = chosen.clone();
            Callback::from(move |_: MouseEvent| chosen.set(Some(lesson.id)))
        };
        html! {
            <li key={lesson.id} {class}>
                <button
                    data-row="" aria-pressed={is_shown.to_string()} onclick={choose}
                    tabindex={rows::reached(is_shown, false, true)}
                >
                    { lesson.title(lang) }
                </button>
            </li>
        }
    };
    let group = |group: Group| {
        let lessons = Lesson::all().filter(move |lesson| lesson.group == group);
        html! {
            <section key={group.name(lang)}>
                <h3>{ group.name(lang) }</h3>
                <ol class="stops">{ for lessons.map(row) }</ol>
            </section>
        }
    };
    // Split the groups so that both columns have about the same height.
    let (left, right) = Group::ALL.split_at(2);
    let count = Lesson::all().count();
    let write = {
        let (session, on) = (Rc::clone(&panel.session), panel.on.clone());
        Callback::from(move |_: MouseEvent| {
            session.write_lesson(true);
            on.emit(UiAction::Show(Tool::Lesson));
        })
    };
    let write_label =
        if panel.session.draft().is_some() { lang.go_on_writing() } else { lang.write_lesson() };
    html! {
        <ToolFrame
            panel={panel.clone()} title={lang.tool_lessons()} aside={lang.lessons_done(finished.len(), count)}
        >
            <div class="lesson-list" role="group" onkeydown={|event: KeyboardEvent| rows::move_along(&event)}>
                <div>
                    { for left.iter().copied().map(group) }
                    <button class="link" onclick={write}>{ write_label }</button>
                    { back_to_mine(panel) }
                </div>
                <div>{ for right.iter().copied().map(group) }</div>
            </div>
            if let Some(lesson) = shown {
                { lens(lesson, under_way == Some(lesson), &asks, panel) }
            }
        </ToolFrame>
    }
}

/// Shows the chosen lesson's summary and the controls that start it.
fn lens(
    lesson: &'static Lesson,
    is_under_way: bool,
    asks: &UseStateHandle<Option<&'static str>>,
    panel: &PanelProps,
) -> Html {
    let lang = panel.lang;
    let labs: Vec<_> = lesson.labs().map(|(course, part)| format!("{course} {part}")).collect();
    let labs = labs.join(", ");
    let (label, begin) = if is_under_way {
        (lang.go_on(), UiAction::Show(Tool::Lesson))
    } else {
        (lang.begin_lesson(), UiAction::Act(SessionAction::StartLesson(lesson)))
    };
    html! {
        <div class="lens lesson-lens" aria-live="polite">
            { picture() }
            <div>
                <h3>{ lesson.title(lang) }</h3>
                <p>{ lesson.summary(lang) }</p>
                if !labs.is_empty() { <small>{ lang.helps_with(&labs) }</small> }
            </div>
            <div class="ways">
                <button class="main" onclick={panel.does::<MouseEvent>(begin)}>{ label }</button>
                { write_from(lesson, asks, panel) }
            </div>
        </div>
    }
}

/// A button that starts a draft from a built-in lesson. If a draft exists, the button first asks
/// for confirmation, because the new draft replaces it.
fn write_from(
    lesson: &'static Lesson,
    asks: &UseStateHandle<Option<&'static str>>,
    panel: &PanelProps,
) -> Html {
    let (lang, session) = (panel.lang, Rc::clone(&panel.session));
    let must_ask = session.draft().is_some() && **asks != Some(lesson.id);
    let label = match **asks == Some(lesson.id) {
        true => lang.replace_draft(),
        false => lang.write_from_this(),
    };
    if must_ask {
        let asks = asks.clone();
        let onclick = Callback::from(move |_: MouseEvent| asks.set(Some(lesson.id)));
        return html! { <button class="link" {onclick}>{ label }</button> };
    }
    let on = panel.on.clone();
    let onclick = Callback::from(move |_: MouseEvent| {
        session.write_from(lesson.run().clone());
        on.emit(UiAction::Act(SessionAction::Draft(DraftAction::ShowStep(0))));
        on.emit(UiAction::Show(Tool::Lesson));
    });
    html! { <button class="link" {onclick}>{ label }</button> }
}

/// A button that returns to the user's saved cluster. A lesson runs on a separate cluster.
fn back_to_mine(panel: &PanelProps) -> Html {
    if !panel.session.can_go_back() {
        return Html::default();
    }
    let session = Rc::clone(&panel.session);
    let onclick = Callback::from(move |_: MouseEvent| {
        let session = Rc::clone(&session);
        spawn_local(async move {
            session.open_cluster(session.cluster(), OpenOptions::default()).await;
        });
    });
    html! { <button class="link" {onclick}>{ panel.lang.back_to_mine() }</button> }
}

/// Draws five peers, of which one has crashed.
fn picture() -> Html {
    let places = five((48, 42), 27.0);
    let ring: Vec<String> = places.iter().map(|(x, y)| format!("{x} {y}")).collect();
    let peer = |(at, &place): (usize, &(i32, i32))| {
        let look = if at == 1 { SmallPeer::Down } else { SmallPeer::Follower };
        small_peer(place, 8, look, (None, 1, false))
    };
    html! {
        <svg viewBox="0 0 112 80" aria-hidden="true">
            <path class="path" d={format!("M{}Z", ring.join("L"))} />
            { for places.iter().enumerate().map(peer) }
            <path class="bolt" d={Icon::Crash.path()} transform="translate(84 12) scale(.8)" />
        </svg>
    }
}
