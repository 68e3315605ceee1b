//! The one Undo for work that an action has destroyed.
//!
//! The code that drops a draft, a run or a table calls [`Session::offer_undo`], with a sentence that
//! says what went and a function that brings it back. One notice shows the newest offer, in every
//! view and in dialogs. Taking it uncovers the offer before it.
//!
//! This is not [`SessionAction::Undo`](super::SessionAction::Undo), which moves within a run.

use std::cell::RefCell;
use std::rc::Rc;

use super::Session;
use crate::i18n::Lang;

/// An offer may hold a whole run, so the oldest ones are dropped.
const OFFERS_MAX: usize = 20;

type Restore = Box<dyn FnOnce(&Rc<Session>)>;

struct Offer {
    what_went: Box<dyn Fn(Lang) -> String>,
    restore: Restore,
}

/// The newest offer is the last.
#[derive(Default)]
pub(super) struct UndoStack(RefCell<Vec<Offer>>);

impl Session {
    /// Tells the user what went, in a sentence with its full stop, and offers to call `restore`.
    /// If `restore` would replace work that was done meanwhile, it must offer that in turn.
    ///
    /// The caller may have any part of the session borrowed.
    pub(crate) fn offer_undo<T: Into<String>>(
        &self,
        what_went: impl Fn(Lang) -> T + 'static,
        restore: impl FnOnce(&Rc<Self>) + 'static,
    ) {
        let what_went = Box::new(move |lang| what_went(lang).into());
        self.push_offer(Offer { what_went, restore: Box::new(restore) });
    }

    fn push_offer(&self, offer: Offer) {
        let mut offers = self.undo.0.borrow_mut();
        if offers.len() == OFFERS_MAX {
            offers.remove(0);
        }
        offers.push(offer);
        self.revision.set(self.revision.get() + 1);
        self.wake();
    }

    /// What the next Undo brings back.
    pub(crate) fn undo_text(&self, lang: Lang) -> Option<String> {
        self.undo.0.borrow().last().map(|offer| (offer.what_went)(lang))
    }

    pub(crate) fn undo_loss(self: &Rc<Self>) {
        let Some(offer) = self.undo.0.borrow_mut().pop() else { return };
        (offer.restore)(self);
        self.save();
        self.mark_changed();
    }

    /// Drops all offers. The user has seen each of them.
    pub(crate) fn dismiss_undo(&self) {
        self.undo.0.take();
        self.mark_changed();
    }
}
