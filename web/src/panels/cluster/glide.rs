//! Moves the peers to their new places when the number of machines changes.

use yew::prelude::*;

use super::geometry::Layout;
use crate::platform::animation_frame::{next_frame, now_ms};

const GLIDE_MS: f64 = 450.0;

struct Glide {
    run_id: u64,
    shown: Layout,
    /// The layout at which the current movement began, and its time.
    start: Option<(Layout, f64)>,
}

/// Returns the layout to draw on the way to `wanted`. The movement takes real time, so it also ends
/// while the run is paused. Another run appears at once.
#[hook]
pub(super) fn use_glide(wanted: Layout, run_id: u64, reduced_motion: bool) -> Layout {
    let state = use_mut_ref(|| Glide { run_id, shown: wanted, start: None });
    let redraw = use_force_update();
    let mut glide = state.borrow_mut();
    if std::mem::replace(&mut glide.run_id, run_id) != run_id || reduced_motion {
        glide.start = None;
    } else if glide.shown.count != wanted.count {
        glide.start = Some((glide.shown, now_ms()));
    }
    let progress = glide.start.map(|(from, at_ms)| (from, (now_ms() - at_ms) / GLIDE_MS));
    let moving = progress.filter(|(_, share)| *share < 1.0);
    glide.shown = moving.map_or(wanted, |(from, share)| wanted.coming_from(&from, share));
    // All draws of one frame share one request for the next.
    let frame = use_mut_ref(|| false);
    if moving.is_none() {
        glide.start = None;
    } else if !frame.replace(true) {
        wasm_bindgen_futures::spawn_local(async move {
            next_frame().await;
            frame.replace(false);
            redraw.force_update();
        });
    }
    glide.shown
}
