//! The positions of painted messages, and the tooltip of the one under the pointer.

use std::cell::{Cell, RefCell};
use std::rc::Rc;

use web_sys::{Element, HtmlElement};
use yew::prelude::*;

use super::animation::{Moving, paint};
use super::geometry::{Point, tenths};
use super::sprites::Sprites;
use crate::widgets::canvas::{ElementSize, surface, use_colours};

/// The pointer is on a message if it is within this distance of the message's centre, in units of
/// the picture.
pub(super) const NEAR: f64 = 16.0;

/// The id and position of each message between peers in the most recently painted frame.
#[derive(Clone, Default)]
pub(super) struct MessagePlaces(Rc<RefCell<Vec<(u64, Point)>>>);

impl MessagePlaces {
    /// Returns the id of the message nearest to `at`, if the message's centre is within `reach`.
    pub(super) fn at(&self, at: Point, reach: f64) -> Option<u64> {
        let places = self.0.borrow();
        let distance = |(_, place): &(u64, Point)| place.distance(at);
        let nearest = places.iter().min_by(|a, b| distance(a).total_cmp(&distance(b)));
        nearest.filter(|place| distance(place) < reach).map(|&(id, _)| id)
    }
}

/// The canvas with the animated objects, the tooltip, and the tooltip's pointer handlers.
pub(super) struct AnimationLayer {
    pub(super) canvas: Html,
    pub(super) tooltip: Html,
    pub(super) over: Callback<PointerEvent>,
    pub(super) out: Callback<PointerEvent>,
}

/// Paints `moving` and shows a tooltip for the message under the pointer.
#[hook]
pub(super) fn use_animation_layer(
    moving: Moving,
    size: ElementSize,
    places: MessagePlaces,
    text: impl Fn(u64) -> Option<String> + 'static,
) -> AnimationLayer {
    let (canvas, element) = (use_node_ref(), use_node_ref());
    let colours = use_colours();
    let sprites = use_mut_ref(Sprites::default);
    let tooltip = use_memo((), |()| Tooltip::default());
    let renew = {
        let (tooltip, places, element) = (Rc::clone(&tooltip), places.clone(), element.clone());
        Rc::new(move || tooltip.renew(&element, size, &places, &text))
    };
    {
        let (canvas, renew) = (canvas.clone(), Rc::clone(&renew));
        use_effect(move || {
            if let Some(surface) = surface(&canvas, size.pixels) {
                paint(&surface, &moving, size.unit, &colours, &mut sprites.borrow_mut());
            }
            let of_peers = moving.messages.iter().filter(|message| message.id > 0);
            *places.0.borrow_mut() = of_peers.map(|message| (message.id, message.at)).collect();
            // Update the tooltip, because messages also move while the pointer does not.
            renew();
        });
    }
    let over = {
        let (canvas, tooltip, renew) = (canvas.clone(), Rc::clone(&tooltip), Rc::clone(&renew));
        Callback::from(move |event: PointerEvent| {
            let frame = canvas.cast::<Element>().map(|canvas| canvas.get_bounding_client_rect());
            let place = |frame: web_sys::DomRect| {
                let (x, y) = (f64::from(event.client_x()), f64::from(event.client_y()));
                (x - frame.left(), y - frame.top())
            };
            // Show no tooltip while the user drags.
            tooltip.pointer.set(frame.map(place).filter(|_| event.buttons() == 0));
            renew();
        })
    };
    let out = Callback::from(move |_: PointerEvent| {
        tooltip.pointer.set(None);
        renew();
    });
    AnimationLayer {
        canvas: html! { <canvas class="moving" ref={canvas} aria-hidden="true" /> },
        tooltip: html! { <span class="tip" ref={element} hidden=true aria-hidden="true" /> },
        over,
        out,
    }
}

/// Shows the text of the message under the pointer, beside the pointer.
#[derive(Default)]
struct Tooltip {
    /// The pointer's position in the picture, in pixels. None if it is outside or dragging.
    pointer: Cell<Option<(f64, f64)>>,
    /// The message whose text is shown.
    shown: Cell<Option<u64>>,
}

impl Tooltip {
    fn renew(
        &self,
        element: &NodeRef,
        size: ElementSize,
        places: &MessagePlaces,
        text: &impl Fn(u64) -> Option<String>,
    ) {
        let (width, height) = (f64::from(size.pixels.0), f64::from(size.pixels.1));
        let under = |(x, y)| {
            let at = Point { x: x / size.unit, y: y / size.unit };
            Some((places.at(at, NEAR)?, x, y))
        };
        let what = self.pointer.get().and_then(under);
        let id = what.map(|(id, ..)| id);
        if self.shown.replace(id) == id {
            return;
        }
        let Some(tip) = element.cast::<HtmlElement>() else { return };
        let words = id.and_then(text);
        tip.set_hidden(words.is_none());
        tip.set_text_content(words.as_deref());
        if let Some((_, x, y)) = what {
            beside(&tip, ("left", "right"), x, width);
            beside(&tip, ("top", "bottom"), y, height);
        }
    }
}

/// Positions `element` beside the coordinate `at`, on the side that has more room.
fn beside(element: &HtmlElement, (near, far): (&str, &str), at: f64, length: f64) {
    let (side, other, distance) =
        if at * 2.0 < length { (near, far, at) } else { (far, near, length - at) };
    // Use the DOM API, because the Content Security Policy forbids `style` attributes.
    let style = element.style();
    let _ = style.set_property(side, &format!("{}px", tenths(distance + 12.0)));
    let _ = style.remove_property(other);
}
