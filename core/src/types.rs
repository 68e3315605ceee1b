//! Basic types that all other modules use.

/// The id that means "no peer", for example an unknown leader.
pub const NONE: u64 = 0;

/// True if the compiler makes specialised copies of the most frequently used code. False for wasm,
/// because the copies would enlarge the browser's download. For the same reason `inline(always)`
/// applies only outside of wasm.
pub(crate) const COPIES_FOR_SPEED: bool = !cfg!(target_family = "wasm");

/// The role of a peer in its current term.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub enum StateRole {
    /// Follows a leader, or waits for one.
    #[default]
    Follower,
    /// Asks the voters whether they would vote for it (thesis 9.6).
    PreCandidate,
    /// Asks the voters for their votes.
    Candidate,
    /// Leads the cluster in this term.
    Leader,
}
