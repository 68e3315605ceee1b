//! A cache of painted messages. Most messages look alike, so each look is painted once and then
//! copied in every frame.

use std::collections::{HashMap, VecDeque};
use std::rc::Rc;

use wasm_bindgen::JsCast;
use web_sys::{CanvasRenderingContext2d, HtmlCanvasElement, window};

use super::message_icon::{DOT_REACH, Look, REACH};
use crate::widgets::canvas::Palette;

/// The minimum capacity of `Sprites::cards`.
const KEPT: usize = 64;

/// A canvas with one message.
pub(super) struct Sprite {
    pub(super) canvas: HtmlCanvasElement,
    /// Half of the canvas size, in whole device pixels.
    pub(super) middle: (f64, f64),
    context: CanvasRenderingContext2d,
}

/// The cached sprites for one colour theme and one scale.
#[derive(Default)]
pub(super) struct Sprites {
    colours: Rc<Palette>,
    /// Device pixels per unit of the picture.
    scale: f64,
    /// The sprites of dots (see `Look::is_dot`). There are few different dots, so all are kept.
    /// Their canvases are small, because copying transparent pixels takes time, too.
    dots: Vec<(Look, Sprite)>,
    /// The sprites of all messages that are not dots. This module calls them *cards*.
    cards: HashMap<Rc<Look>, Sprite>,
    /// The keys of `cards`, oldest first. Creating a canvas is slow, so a full cache reuses the
    /// canvas of its oldest card.
    order: VecDeque<Rc<Look>>,
    /// The capacity of the card cache. It must exceed the number of cards in flight. Otherwise each
    /// card would be repainted in every frame.
    room: usize,
}

impl Sprites {
    /// Prepares the cache for a frame. `cards` is the number of messages drawn as cards, not dots.
    pub(super) fn prepare(&mut self, colours: &Rc<Palette>, scale: f64, cards: usize) {
        if self.colours != *colours || self.scale.to_bits() != scale.to_bits() {
            *self = Self { colours: Rc::clone(colours), scale, ..Self::default() };
        }
        self.room = KEPT.max(cards * 3 / 2);
    }

    /// Returns the sprite for `look`, and paints it first if it is not cached. Returns `None` if
    /// the browser fails to paint it.
    pub(super) fn of(&mut self, look: &Look) -> Option<&Sprite> {
        if look.is_dot() { self.dot(look) } else { self.card(look) }
    }

    fn dot(&mut self, look: &Look) -> Option<&Sprite> {
        let known = self.dots.iter().position(|(dot, _)| dot == look);
        if known.is_none() {
            let sprite = Sprite::new(DOT_REACH, self.scale)?;
            sprite.paint(look, self.scale, &self.colours)?;
            self.dots.push((look.clone(), sprite));
        }
        Some(&self.dots[known.unwrap_or(self.dots.len() - 1)].1)
    }

    fn card(&mut self, look: &Look) -> Option<&Sprite> {
        if !self.cards.contains_key(look) {
            let sprite = if self.order.len() < self.room {
                Sprite::new(REACH, self.scale)?
            } else {
                self.order.pop_front().and_then(|oldest| self.cards.remove(&oldest))?
            };
            sprite.paint(look, self.scale, &self.colours)?;
            let look = Rc::new(look.clone());
            self.order.push_back(Rc::clone(&look));
            self.cards.insert(look, sprite);
        }
        self.cards.get(look)
    }
}

impl Sprite {
    fn new(reach: (f64, f64), scale: f64) -> Option<Self> {
        let middle = ((reach.0 * scale).ceil(), (reach.1 * scale).ceil());
        let canvas = window()?.document()?.create_element("canvas").ok()?;
        let canvas: HtmlCanvasElement = canvas.dyn_into().ok()?;
        #[expect(clippy::cast_possible_truncation, clippy::cast_sign_loss, reason = "a few pixels")]
        let side = |half: f64| (half * 2.0) as u32;
        canvas.set_width(side(middle.0));
        canvas.set_height(side(middle.1));
        let context = canvas.get_context("2d").ok()??.dyn_into().ok()?;
        Some(Self { canvas, middle, context })
    }

    /// Clears the canvas and paints `look` on it.
    fn paint(&self, look: &Look, scale: f64, colours: &Palette) -> Option<()> {
        let Self { context, middle, .. } = self;
        context.clear_rect(0.0, 0.0, middle.0 * 2.0, middle.1 * 2.0);
        context.save();
        let placed = context.set_transform(scale, 0.0, 0.0, scale, middle.0, middle.1);
        let done = placed.ok().and_then(|()| look.paint(context, colours));
        context.restore();
        done
    }
}
