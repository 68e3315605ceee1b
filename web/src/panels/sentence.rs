//! The sentence under the cluster picture that says what just happened, and why.

use yew::prelude::*;

use crate::ui::{PanelProps, use_view};
use crate::widgets::sentence::{SentenceView, Shown, sentence};

#[component]
pub(crate) fn Sentence(panel: &PanelProps) -> Html {
    let shown = use_mut_ref(Shown::default);
    let view = use_view(|| {
        if let Some(done) = panel.session.seek_percent() {
            return SentenceView::of_opening(done, panel.lang);
        }
        panel.session.read(|simulation| {
            let (opened, runs) = (panel.session.open_count(), simulation.is_running());
            shown.borrow_mut().follow(simulation.timeline(), opened, runs, panel.lang)
        })
    });
    sentence(&view)
}
