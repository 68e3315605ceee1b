//! The narration under the cluster picture that says what just happened, and why.

use yew::prelude::*;

use crate::ui::{PanelProps, use_view};
use crate::widgets::narration::{NarrationView, Narrator, narration};

#[component]
pub(crate) fn NarrationPanel(panel: &PanelProps) -> Html {
    let narrator = use_mut_ref(Narrator::default);
    let view = use_view(|| {
        if let Some(done) = panel.session.seek_percent() {
            return NarrationView::of_opening(done, panel.lang);
        }
        panel.session.read(|simulation| {
            let (opened, runs) = (panel.session.open_count(), simulation.is_running());
            narrator.borrow_mut().follow(simulation.timeline(), opened, runs, panel.lang)
        })
    });
    narration(&view)
}
