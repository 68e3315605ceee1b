//! Buttons that start lessons.

use yew::prelude::*;

use crate::lessons::Lesson;
use crate::session::SessionAction;
use crate::ui::{PanelProps, UiAction};
use crate::widgets::icon::{Icon, icon};

pub(crate) fn lesson_links(lessons: &[&'static Lesson], panel: &PanelProps) -> Html {
    let link = |&lesson: &&'static Lesson| {
        let onclick = panel.does::<MouseEvent>(UiAction::Act(SessionAction::StartLesson(lesson)));
        html! {
            <button class="soft" {onclick} title={lesson.summary(panel.lang)}>
                { icon(Icon::Lessons) }{ lesson.title(panel.lang) }
            </button>
        }
    };
    html! { <div class="acts lesson-links">{ for lessons.iter().map(link) }</div> }
}
