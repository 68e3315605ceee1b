//! The panel of the current lesson: the text, the task and the question of the current step.

mod editor;
mod list;
mod task_line;

use std::rc::Rc;

use raft_sim::Violation;
use raft_sim::lesson::Check;
use yew::prelude::*;

use self::editor::Editor;
pub(crate) use self::list::LessonList;
pub(crate) use self::task_line::TaskLine;
use crate::i18n::Lang;
use crate::lessons::{LessonAction, LessonPlayer, QuestionView, progress};
use crate::model::violations::violation_of;
use crate::session::{DraftAction, SessionAction};
use crate::ui::{PanelProps, Tool, UiAction, use_view};
use crate::widgets::icon::{Icon, icon};
use crate::widgets::tool_frame::ToolFrame;

#[derive(Clone, Debug, PartialEq)]
struct LessonView {
    title: String,
    at: usize,
    steps: usize,
    text: String,
    task: Option<TaskView>,
    question: Option<QuestionView>,
    /// `Some` only in the last step. It holds the id under which the lesson is stored as
    /// finished. The id is `None` for a lesson that a user wrote, because such a lesson is not
    /// stored.
    ends: Option<Option<&'static str>>,
}

/// The task that the current step gives the reader.
#[derive(Clone, Debug, PartialEq)]
struct TaskView {
    text: String,
    done: bool,
    can_show: bool,
    /// The headline of the violation, if the task was to break an invariant.
    broken: Option<String>,
}

impl LessonView {
    fn of(player: &LessonPlayer, broken: Option<&Violation>, lang: Lang) -> Self {
        let broken = broken.map(|violation| lang.violation(violation).headline);
        let task = player.check().map(|check| TaskView {
            text: match player.task(lang) {
                "" => lang.check(&check),
                task => task.into(),
            },
            done: player.is_done(),
            can_show: player.can_show(),
            broken: broken.filter(|_| matches!(check, Check::Violation { .. })),
        });
        let ends = player.is_last().then(|| player.lesson().map(|lesson| lesson.id));
        Self {
            title: player.title(lang).into(),
            at: player.at(),
            steps: player.len(),
            text: player.text(lang).into(),
            question: player.question(lang),
            task,
            ends,
        }
    }

    /// Returns true if the step's task is not done yet, or if its question still needs the right
    /// answer.
    fn is_open(&self) -> bool {
        self.task.as_ref().is_some_and(|task| !task.done)
            || self.question.as_ref().is_some_and(|asked| asked.given != Some(asked.right))
    }
}

/// Shows the lesson editor if it is open, or else the current lesson, or else the list of lessons.
#[component]
pub(crate) fn LessonPanel(panel: &PanelProps) -> Html {
    let lang = panel.lang;
    let view = use_view(|| {
        let broken = panel.session.read(|simulation| violation_of(simulation.world()));
        panel.session.read_lesson(|player| LessonView::of(player, broken.as_ref(), lang))
    });
    if panel.session.writes_lesson() {
        return html! { <Editor ..panel.clone() /> };
    }
    match &*view {
        Some(view) => lesson(view, panel),
        None => html! { <LessonList ..panel.clone() /> },
    }
}

fn does(what: LessonAction, panel: &PanelProps) -> Callback<MouseEvent> {
    panel.does(UiAction::Act(SessionAction::Lesson(what)))
}

fn lesson(view: &LessonView, panel: &PanelProps) -> Html {
    let lang = panel.lang;
    let class = if view.is_open() { "soft" } else { "main" };
    let next = match view.ends {
        None => html! {
            <button {class} onclick={does(LessonAction::Next, panel)}>{ lang.next_step() }</button>
        },
        Some(id) => {
            let finish = panel.on.reform(move |_: MouseEvent| {
                if let Some(id) = id {
                    progress::add(id);
                }
                UiAction::Act(SessionAction::Lesson(LessonAction::Leave))
            });
            html! { <button {class} onclick={finish}>{ lang.finish_lesson() }</button> }
        }
    };
    let aside = html! {
        <>
            <span class="lesson-steps" role="img" aria-label={lang.step_of(view.at + 1, view.steps)}>
                { for (0..view.steps).map(|step| html! {
                    <i class={(step <= view.at).then_some("done")} />
                }) }
            </span>
            { next }
        </>
    };
    html! {
        <ToolFrame panel={panel.clone()} title={view.title.clone()} {aside}>
            <div class="two lesson">
                <div>
                    <p class="lesson-text" role="status">{ &view.text }</p>
                    if let Some(task) = &view.task { { task_card(task, panel) } }
                </div>
                if let Some(asked) = &view.question { { question(asked, panel) } }
            </div>
            <p class="lesson-ways">
                if view.at > 0 {
                    <button class="link" onclick={does(LessonAction::Back, panel)}>{ lang.back_step() }</button>
                }
                <button class="link" onclick={does(LessonAction::Restart, panel)}>{ lang.restart_step() }</button>
                <button class="link" onclick={does(LessonAction::Leave, panel)}>{ lang.leave_lesson() }</button>
                { write_on(panel) }
            </p>
        </ToolFrame>
    }
}

/// For a lesson that a user wrote, a button that opens the editor. The button continues the
/// existing draft, or else creates a draft from this lesson.
fn write_on(panel: &PanelProps) -> Html {
    let lang = panel.lang;
    let is_of_page = panel.session.read_lesson(|player| player.lesson().is_some());
    if is_of_page != Some(false) {
        return Html::default();
    }
    let session = Rc::clone(&panel.session);
    if session.draft().is_some() {
        let onclick = Callback::from(move |_: MouseEvent| session.write_lesson(true));
        return html! { <button class="link" {onclick}>{ lang.go_on_writing() }</button> };
    }
    let Some(source) = session.read_lesson(LessonPlayer::source).flatten() else {
        return Html::default();
    };
    let onclick = panel.on.reform(move |_: MouseEvent| {
        session.write_from(source.clone());
        UiAction::Act(SessionAction::Draft(DraftAction::ShowStep(0)))
    });
    html! { <button class="link" {onclick}>{ lang.write_from_this() }</button> }
}

fn task_card(task: &TaskView, panel: &PanelProps) -> Html {
    let lang = panel.lang;
    let state = if task.done { lang.task_done() } else { lang.task_open() };
    html! {
        <div class={classes!("task", task.done.then_some("done"))}>
            <i>if task.done { { icon(Icon::Check) } }</i>
            <div>
                <strong>{ &task.text }</strong>
                <span role="status">{ state }</span>
                if task.can_show && !task.done {
                    <button class="link" onclick={does(LessonAction::Show, panel)}>{ lang.show_me() }</button>
                }
                if let Some(broken) = &task.broken {
                    <p class="problem">{ broken }</p>
                    <button class="link" onclick={panel.does::<MouseEvent>(UiAction::Show(Tool::Rules))}>
                        { lang.both_facts() }
                    </button>
                }
            </div>
        </div>
    }
}

/// Draws a question. The reader may answer again, and sees the reason for each given answer.
fn question(asked: &QuestionView, panel: &PanelProps) -> Html {
    let lang = panel.lang;
    let answer = |(number, text): (usize, &String)| {
        let is_given = asked.given == Some(number);
        let is_right = is_given && number == asked.right;
        let class = is_given.then_some(if is_right { "right" } else { "wrong" });
        html! {
            <button
                key={number} {class} aria-pressed={is_given.to_string()}
                onclick={does(LessonAction::Answer(number), panel)}
            >
                <span>{ text }</span>
                if is_given { { icon(if is_right { Icon::Check } else { Icon::Close }) } }
            </button>
        }
    };
    let feedback = asked.given.map(|given| match (asked.reason.as_str(), given == asked.right) {
        ("", true) => lang.answer_right(),
        ("", false) => lang.answer_wrong(),
        (reason, _) => reason,
    });
    html! {
        <fieldset class="question">
            <legend>{ &asked.text }</legend>
            { for asked.answers.iter().enumerate().map(answer) }
            <p role="status">{ feedback.map(ToOwned::to_owned) }</p>
        </fieldset>
    }
}
