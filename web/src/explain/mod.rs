//! What several panels say in words about the world: why an event happened, and which actions are
//! available. Everything here needs the texts of `i18n`; data that needs none belongs in `model`.

pub(crate) mod available_actions;
pub(crate) mod caption;
mod causes;
mod event_details;
pub(crate) mod live_actions;
mod reasoning;
mod subject;

pub(crate) use event_details::{Effect, EventDetails};
pub(crate) use reasoning::{Fact, LogEnd, Reasoning, Shown, Side};
pub(crate) use subject::{InsideQuestion, Subject, main_happening_since};
