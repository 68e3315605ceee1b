//! Connects the world to its checkers.
//!
//! The [invariants](raft_model::invariants) and the [linearizability](raft_model::linearizability)
//! checker know nothing of a world. These files read the peers and clients after each event, and
//! report what has changed.
//!
//! | file | what it does |
//! | --- | --- |
//! | `observe.rs` | reports each change of a peer to the invariants, as a fact |
//! | `reference_store/` | a second, simple store that applies the committed log |
//! | `answers.rs` | compares answers and stored data with the reference store |
//! | `history.rs` | collects what clients saw, for the linearizability checker |

pub(crate) mod answers;
pub(super) mod history;
pub(super) mod observe;
mod reference_store;
