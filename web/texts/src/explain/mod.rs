//! What several panels say in words about the world: why an event happened, and which actions are
//! available. Everything here needs texts; data that needs none belongs in `web/model/`.

pub mod available_actions;
pub mod caption;
mod causes;
mod event_details;
pub mod live_actions;
mod reasoning;
mod subject;

pub use event_details::{Effect, EventDetails};
pub use reasoning::{Fact, LogEnd, Reasoning, Shown, Side};
pub use subject::{InsideQuestion, Subject, main_happening_since};
