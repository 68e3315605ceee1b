//! The card that offers "Raft in five minutes".

use yew::prelude::*;

use super::icon::Icon;
use super::picture::{SmallPeer, five, small_peer};
use crate::lessons::Lesson;
use crate::session::SessionAction;
use crate::ui::{PanelProps, UiAction};

pub(crate) fn story_offer(panel: &PanelProps) -> Html {
    let (lang, story) = (panel.lang, Lesson::story());
    let peer = |(at, place)| {
        let look = if at == 1 { SmallPeer::Leader } else { SmallPeer::Follower };
        small_peer(place, 9, look, (None, 1, false))
    };
    html! {
        <button class="story-offer" onclick={panel.does::<MouseEvent>(UiAction::Act(SessionAction::StartLesson(story)))}>
            <svg viewBox="0 0 180 84" aria-hidden="true">
                { small_peer((24, 46), 20, SmallPeer::Down, (None, 0, false)) }
                <path class="bolt" d={Icon::Crash.path()} transform="translate(36 10) scale(.9)" />
                <path class="arrow" d="M62 46h24m-6-6 6 6-6 6" />
                { for five((136, 45), 29.0).into_iter().enumerate().map(peer) }
            </svg>
            <span><strong>{ story.title(lang) }</strong><span>{ story.summary(lang) }</span></span>
            <span class="main">{ lang.begin_lesson() }</span>
        </button>
    }
}
