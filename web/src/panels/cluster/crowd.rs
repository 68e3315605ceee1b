//! Paints messages as *signs*: small, simple shapes without text. The picture uses signs when very
//! many messages are in flight.
//!
//! Hundreds of full-size icons would hide each other. Painting a sign is also four times as fast as
//! copying a [sprite](super::sprites).

use std::f64::consts::TAU;

use rustc_hash::{FxBuildHasher, FxHashSet};
use web_sys::CanvasRenderingContext2d;

use super::animation::MovingMessage;
use super::geometry::Point;
use super::message_icon::{BLANK_CARD, Shape};
use crate::widgets::canvas::Palette;

/// The cell size of the grid that `visible` uses. Two signs of the same shape in the same cell look
/// like one sign, so only the first is painted.
const HIDING: f64 = 8.0;

/// Paints messages that are [signs](super::message_icon::Look::is_sign).
pub(super) fn paint(
    context: &CanvasRenderingContext2d,
    signs: &[&MovingMessage],
    colours: &Palette,
) -> Option<()> {
    context.set_line_width(2.0);
    context.set_line_cap("round");
    context.set_line_join("round");
    let signs = visible(signs);
    // Set each colour once for many signs, because the browser must parse the colour string.
    for same_term in signs.chunk_by(|a, b| a.term == b.term) {
        let hue = colours.hue(same_term[0].term.unwrap_or_default());
        context.set_stroke_style_str(&hue.line);
        context.set_fill_style_str(&hue.line);
        for message in same_term {
            small_sign(context, message.look.shape, message.at)?;
        }
        context.set_fill_style_str(&hue.tint);
        for message in same_term.iter().filter(|message| message.look.shape == Shape::Entry) {
            card(context, message.at);
        }
    }
    Some(())
}

/// Drops each sign that another sign of the same shape would hide. A busy link has many of them.
fn visible<'a>(signs: &[&'a MovingMessage]) -> Vec<&'a MovingMessage> {
    let mut seen = FxHashSet::with_capacity_and_hasher(signs.len(), FxBuildHasher);
    #[expect(clippy::cast_possible_truncation, reason = "screens are small")]
    let square = |at: f64| (at / HIDING) as i16;
    let is_first = |sign: &&MovingMessage| {
        seen.insert((sign.look.shape, square(sign.at.x), square(sign.at.y)))
    };
    signs.iter().copied().filter(is_first).collect()
}

/// Paints the sign of a heartbeat or of an answer. `card` paints the sign of an entry.
fn small_sign(
    context: &CanvasRenderingContext2d,
    shape: Shape,
    Point { x, y }: Point,
) -> Option<()> {
    context.begin_path();
    match shape {
        Shape::Heartbeat => {
            context.move_to(x, y + 4.0);
            context.bezier_curve_to(x - 10.0, y - 2.0, x - 2.0, y - 7.0, x, y - 2.0);
            context.bezier_curve_to(x + 2.0, y - 7.0, x + 10.0, y - 2.0, x, y + 4.0);
            context.fill();
        }
        Shape::Beat | Shape::Stored => {
            let radius = if shape == Shape::Stored { 4.5 } else { 2.0 };
            context.arc(x, y, radius, 0.0, TAU).ok()?;
            context.fill();
        }
        Shape::Refused => {
            for side in [-4.0, 4.0] {
                context.move_to(x - side, y - 4.0);
                context.line_to(x + side, y + 4.0);
            }
            context.stroke();
        }
        _ => {}
    }
    Some(())
}

fn card(context: &CanvasRenderingContext2d, at: Point) {
    let (wide, high) = BLANK_CARD;
    // Edges on whole pixels are sharp, and quick to paint.
    let (left, top) = ((at.x - wide).round(), (at.y - high).round());
    context.fill_rect(left, top, wide * 2.0, high * 2.0);
    context.stroke_rect(left, top, wide * 2.0, high * 2.0);
}
