//! The animated parts of the picture: messages and timers.
//!
//! This layer changes in every frame, and there may be hundreds of messages. So it is painted on a
//! canvas between the links and the peers. With SVG, the browser would lay out and paint the whole
//! drawing after each change. That takes longer than everything else on the page.

use std::f64::consts::TAU;
use std::rc::Rc;

use web_sys::CanvasRenderingContext2d;

use super::crowd;
use super::geometry::Point;
use super::message_icon::Look;
use super::sprites::{Sprite, Sprites};
use crate::widgets::canvas::{Palette, Surface};

/// The animated objects at one moment.
#[derive(Default)]
pub(super) struct Moving {
    pub(super) messages: Vec<MovingMessage>,
    pub(super) timers: Vec<Timer>,
    /// True if there are so many messages that they are drawn without texts and tails.
    pub(super) is_crowded: bool,
}

pub(super) struct MovingMessage {
    /// The id of a message in flight between peers. 0 for a client's message or a lost message.
    pub(super) id: u64,
    pub(super) look: Look,
    pub(super) at: Point,
    /// The start of the message's tail. None if the message does not move.
    pub(super) tail: Option<Point>,
    pub(super) term: Option<u64>,
}

/// The remaining time of a peer's election timer.
pub(super) struct Timer {
    pub(super) at: Point,
    pub(super) radius: f64,
    /// The remaining fraction, from 0 to 1.
    pub(super) left: f64,
    /// True if the peer's clock is faulty.
    pub(super) odd: bool,
}

/// Paints the timers and the messages. `unit` is the number of CSS pixels per unit of the picture's
/// coordinates.
pub(super) fn paint(
    surface: &Surface,
    moving: &Moving,
    unit: f64,
    colours: &Rc<Palette>,
    sprites: &mut Sprites,
) -> Option<()> {
    let (context, scale) = (&surface.context, surface.ratio * unit);
    context.set_transform(scale, 0.0, 0.0, scale, 0.0, 0.0).ok()?;
    moving.timers.iter().try_for_each(|each| timer(context, each, colours))?;
    let (signs, others): (Vec<_>, Vec<_>) =
        moving.messages.iter().partition(|message| moving.is_crowded && message.look.is_sign());
    if moving.is_crowded {
        crowd::paint(context, &signs, colours)?;
    } else {
        tails(context, moving, colours);
    }
    // Copy the sprites to whole device pixels, so that they are not blurred.
    context.set_transform(1.0, 0.0, 0.0, 1.0, 0.0, 0.0).ok()?;
    let cards = others.iter().filter(|message| !message.look.is_dot()).count();
    sprites.prepare(colours, scale, cards);
    for MovingMessage { look, at, .. } in others {
        let Sprite { canvas, middle, .. } = sprites.of(look)?;
        let (x, y) = ((at.x * scale).round() - middle.0, (at.y * scale).round() - middle.1);
        context.draw_image_with_html_canvas_element(canvas, x, y).ok()?;
    }
    Some(())
}

/// Paints a short line behind each message. It shows the direction even while time is paused.
fn tails(context: &CanvasRenderingContext2d, moving: &Moving, colours: &Palette) {
    context.set_line_width(3.0);
    context.set_line_cap("round");
    context.set_global_alpha(0.3);
    // Set the colour only when it changes, because the browser must parse the colour string. Most
    // messages have the same term.
    let mut last = None;
    for message in &moving.messages {
        let Some(from) = message.tail else { continue };
        let colour = message.term.map_or(&*colours.ink, |term| colours.term(term));
        if last.replace(colour) != Some(colour) {
            context.set_stroke_style_str(colour);
        }
        context.begin_path();
        context.move_to(from.x, from.y);
        context.line_to(message.at.x, message.at.y);
        context.stroke();
    }
    context.set_global_alpha(1.0);
}

/// Paints an election timer as an arc that shrinks towards the top. When the arc is gone, the peer
/// asks for votes.
fn timer(context: &CanvasRenderingContext2d, timer: &Timer, colours: &Palette) -> Option<()> {
    let Point { x, y } = timer.at;
    context.set_line_width(3.0);
    context.set_line_cap("round");
    context.begin_path();
    context.arc(x, y, timer.radius, 0.0, TAU).ok()?;
    context.set_stroke_style_str(&colours.line);
    context.stroke();
    if timer.odd {
        context.set_line_dash(&js_sys::Array::of2(&2.into(), &5.into())).ok()?;
    }
    context.begin_path();
    context.arc(x, y, timer.radius, -TAU / 4.0, timer.left * TAU - TAU / 4.0).ok()?;
    context.set_stroke_style_str(&colours.line_strong);
    context.stroke();
    if timer.odd {
        context.set_line_dash(&js_sys::Array::new()).ok()?;
    }
    Some(())
}
