//! The buttons that try out, share, close or discard the draft. Only a valid lesson can be shared.

use std::rc::Rc;

use yew::prelude::*;

use super::form::LessonForm;
use crate::platform::{files, url};
use crate::session::SessionAction;
use crate::ui::UiAction;
use crate::widgets::copy::copy;

pub(super) fn hand_on(form: &LessonForm, status: &UseStateHandle<Html>) -> Html {
    let lang = form.lang();
    let session = &form.panel.session;
    let close = form.panel.does::<MouseEvent>(UiAction::CloseTool);
    let throw = {
        let session = Rc::clone(session);
        Callback::from(move |_: MouseEvent| session.throw_draft())
    };
    html! {
        <>
            { ways_on(form, status) }
            if session.is_draft_kept() {
                <p class="hint">{ lang.draft_kept() }</p>
            } else {
                <p class="problem" role="alert">{ lang.draft_not_kept() }</p>
            }
            <div class="acts">
                <button class="soft" onclick={close}>{ lang.close_draft() }</button>
                <button class="soft danger" onclick={throw}>{ lang.throw_draft() }</button>
            </div>
        </>
    }
}

fn ways_on(form: &LessonForm, status: &UseStateHandle<Html>) -> Html {
    let lang = form.lang();
    let shared = form.draft.shared();
    if let Err(error) = shared.validate() {
        let why = lang.reason(&error);
        return html! { <p class="problem" role="status">{ lang.lesson_refused(&why) }</p> };
    }
    let shared = Rc::new(shared);
    let attempt = form
        .panel
        .does::<MouseEvent>(UiAction::Act(SessionAction::Open(Box::new((*shared).clone()))));
    let link = {
        let (shared, status) = (Rc::clone(&shared), status.clone());
        Callback::from(move |_: MouseEvent| match shared.to_link() {
            Ok(link) => copy(format!("{}#{link}", url::page()), lang, status.clone()),
            Err(_) => status.set(lang.lesson_too_long().into()),
        })
    };
    let save = {
        let status = status.clone();
        Callback::from(move |_: MouseEvent| {
            let name = format!("raft-lesson-{}.json", shared.scenario.seed);
            match shared.to_file() {
                Ok(json) => drop(files::save(&name, "application/json", &json)),
                Err(error) => status.set(lang.reason(&error).into()),
            }
        })
    };
    html! {
        <>
            <div class="acts">
                <button class="soft" onclick={attempt}>{ lang.try_lesson() }</button>
                <button class="main" onclick={link}>{ lang.copy_lesson_link() }</button>
                <button class="soft" onclick={save}>{ lang.save_lesson() }</button>
            </div>
            <p role="status">{ (**status).clone() }</p>
        </>
    }
}
