//! Makes a component part of the [deferred code](crate::platform::deferred_code).

use wasm_bindgen_futures::spawn_local;
use yew::functional::{FunctionProvider, Hook, HookContext};
use yew::prelude::*;

use crate::i18n::language;
use crate::platform::deferred_code::DeferredCode;
use crate::platform::typing;

/// Draws the function component `C` once its code is loaded. Components inside `C` are not deferred
/// with it.
#[component]
pub(crate) fn Deferred<C>(props: &C::Properties) -> Html
where
    C: FunctionProvider + 'static,
    C::Properties: Clone,
{
    let redraw = use_force_update();
    match DeferredCode::loaded() {
        Some(_) => html! { <Loaded<C> ..props.clone() /> },
        None => html! { <Loading on_loaded={move |()| redraw.force_update()} /> },
    }
}

/// A component of its own, because the number of a component's hooks must never change.
#[component]
fn Loaded<C>(props: &C::Properties) -> HtmlResult
where
    C: FunctionProvider + 'static,
{
    use_typed_text();
    use_body::<C>(props)
}

/// The new component may have the text field that the user is already typing for.
#[hook]
fn use_typed_text() {
    use_effect_with((), |()| typing::hand_over());
}

/// A callback of a deferred component. The code of an ordinary one is in the first download.
pub(crate) fn deferred_callback<E>(work: impl Fn(E) + 'static) -> Callback<E> {
    Callback::from(move |event| {
        if let Some(code) = DeferredCode::loaded() {
            code.run(|| work(event));
        }
    })
}

struct Body<'a, C: FunctionProvider>(&'a C::Properties);

fn use_body<C: FunctionProvider>(props: &C::Properties) -> Body<'_, C> {
    Body(props)
}

impl<C: FunctionProvider> Hook for Body<'_, C> {
    type Output = HtmlResult;

    fn run(self, hooks: &mut HookContext) -> HtmlResult {
        DeferredCode::loaded()
            .map_or(Ok(Html::default()), |code| code.run(|| C::run(hooks, self.0)))
    }
}

#[derive(Properties, PartialEq)]
struct LoadingProps {
    on_loaded: Callback<()>,
}

#[component]
fn Loading(props: &LoadingProps) -> Html {
    let has_failed = use_state(|| false);
    let (failure, on_loaded) = (has_failed.setter(), props.on_loaded.clone());
    use_effect_with(*has_failed, move |has_failed| {
        if !has_failed {
            spawn_local(async move {
                match DeferredCode::load().await {
                    Some(_) => on_loaded.emit(()),
                    None => failure.set(true),
                }
            });
        }
    });
    let lang = language::shown();
    html! {
        <div class="deferred" role="status">
            if *has_failed {
                <p>{ lang.with_stop(lang.code_not_loaded()) }</p>
                <button class="soft" onclick={move |_| has_failed.set(false)}>{ lang.load_code_again() }</button>
            } else {
                { lang.code_loads() }
            }
        </div>
    }
}
