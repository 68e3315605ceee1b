//! Shows the lesson's task in one line while another tool is open or something is selected.

use raft_sim::lesson::Check;
use yew::prelude::*;

use crate::lessons::LessonPlayer;
use crate::ui::{PanelProps, Tool, UiAction, use_view};
use crate::widgets::icon::{Icon, icon};

/// The text of the task line and the state of the task.
#[derive(Clone, Debug, PartialEq)]
struct LineView {
    text: String,
    is_done: bool,
    /// True while the author of a lesson captures commands.
    is_capturing: bool,
}

/// One line with the task and a link back to the lesson. The line is hidden if there is no lesson.
#[component]
pub(crate) fn TaskLine(panel: &PanelProps) -> Html {
    let (lang, session) = (panel.lang, &panel.session);
    let view = use_view(|| {
        let capture = session.draft().and_then(|draft| draft.capture());
        if let Some(capture) = capture {
            let text = lang.recording_for(capture.step + 1);
            return Some(LineView { text, is_done: false, is_capturing: true });
        }
        let of_player = |player: &LessonPlayer| {
            let check = player.check().map(|check: Check| lang.check(&check));
            let text = match (player.task(lang), check) {
                ("", Some(check)) => check,
                // The step has no task, so show the title of the lesson.
                ("", None) => player.title(lang).into(),
                (task, _) => task.into(),
            };
            LineView { text, is_done: player.is_done(), is_capturing: false }
        };
        session.read_lesson(of_player).filter(|_| !session.writes_lesson())
    });
    let Some(view) = &*view else {
        // Return a hidden element, not nothing. If this component is empty and its next sibling is
        // replaced, Yew cannot insert a node before it.
        return html! { <aside class="task-line" hidden=true /> };
    };
    let back = if view.is_capturing { lang.back_to_writing() } else { lang.back_to_lesson() };
    html! {
        <aside class={classes!("task-line", view.is_done.then_some("done"))} aria-label={lang.task_text()}>
            if view.is_capturing {
                <i class="record" />
            } else {
                <i class="tick">if view.is_done { { icon(Icon::Check) } }</i>
            }
            <span title={view.text.clone()}>{ &view.text }</span>
            <button class="link" onclick={panel.does::<MouseEvent>(UiAction::Show(Tool::Lesson))}>
                { back }
            </button>
        </aside>
    }
}
