//! Commands and events in the English of the terminal, of reports and of traces.
//!
//! A saved trace contains these sentences, and verification compares them, so they must not change.
//! The page therefore has its own sentences, in plainer words and in two languages.

pub(crate) mod peer_event;
