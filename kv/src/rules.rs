//! The decisions that keep the store consistent, collected in one file.
//!
//! Like the rules of the core they are pure functions. A simulator can replace one of them by a
//! broken one and prove that its checkers notice, and a student can see what goes wrong without it.

use std::fmt;

use raft_core::eraftpb::ConfState;

/// The treatment of a command in a session (thesis 6.3).
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum SessionVerdict {
    /// The command is new. Execute it.
    Execute,
    /// The command repeats the last one. Return the same answer again.
    Repeat,
    /// The command is an old copy. A later one was already executed.
    Stale,
    /// The session is unknown.
    Expired,
}

/// The rules of a store. `StoreRules::default()` contains the correct ones.
#[derive(Clone, Copy)]
pub struct StoreRules {
    /// Decides whether a read can be served. See [`may_serve`].
    pub may_serve: fn(applied: u64, read_index: u64) -> bool,
    /// Decides how to treat a command in a session. See [`session_verdict`].
    pub session_verdict: fn(last: Option<u64>, sequence: u64) -> SessionVerdict,
    /// The last index in a snapshot. See [`snapshot_index`].
    pub snapshot_index: fn(applied: u64, committed: u64) -> u64,
    /// Decides whether a snapshot contains the sessions. See [`snapshot_sessions`].
    pub snapshot_sessions: fn() -> bool,
    /// The members after installing a snapshot. See [`snapshot_members`].
    pub snapshot_members: fn(own: &ConfState, snapshot: ConfState) -> ConfState,
    /// Decides whether all chunks of a snapshot show the same state. See [`snapshot_stands_still`].
    pub snapshot_stands_still: fn() -> bool,
    /// The time at which a session was last used. See [`session_used`].
    pub session_used: fn(index: u64) -> u64,
    /// Decides whether a leader may propose a membership change. See [`may_change_members`].
    pub may_change_members: fn(committed_term: Option<u64>, term: u64) -> bool,
    /// The last index that a leader removes from the log. See [`compact_to`].
    pub compact_to: fn(first: u64, applied: u64, count_limit: u64) -> Option<u64>,
}

impl Default for StoreRules {
    fn default() -> Self {
        Self {
            may_serve,
            session_verdict,
            snapshot_index,
            snapshot_sessions,
            snapshot_members,
            snapshot_stands_still,
            session_used,
            may_change_members,
            compact_to,
        }
    }
}

impl fmt::Debug for StoreRules {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.debug_struct("StoreRules").finish_non_exhaustive()
    }
}

/// A read waits until its read index is applied (section 8), because the state machine may lag
/// behind the log.
pub fn may_serve(applied: u64, read_index: u64) -> bool {
    applied >= read_index
}

/// A higher number than the last one is a new command, and the same number is a repetition (thesis
/// 6.3). Gaps are allowed, because the client may have given up a command that never reached the
/// log.
pub fn session_verdict(last: Option<u64>, sequence: u64) -> SessionVerdict {
    match last {
        None => SessionVerdict::Expired,
        Some(last) if sequence > last => SessionVerdict::Execute,
        Some(last) if sequence == last => SessionVerdict::Repeat,
        Some(_) => SessionVerdict::Stale,
    }
}

/// A snapshot contains the state machine, so it ends at the applied index (section 7). It does not
/// contain entries that are committed but not applied.
pub fn snapshot_index(applied: u64, _committed: u64) -> u64 {
    applied
}

/// A snapshot contains the sessions, because they are part of the state machine. Otherwise a peer
/// that got a command's effect from a snapshot would not recognise a retry of that command (thesis
/// 6.3).
pub fn snapshot_sessions() -> bool {
    true
}

/// The members come from the snapshot (section 6), because the log no longer contains the earlier
/// membership changes.
pub fn snapshot_members(_own: &ConfState, snapshot: ConfState) -> ConfState {
    snapshot
}

/// The state machine continues to change while a snapshot is sent in chunks. All chunks must show
/// the state after the same entry (section 7). If a chunk contained a later write, this write would
/// be applied twice.
pub fn snapshot_stands_still() -> bool {
    true
}

/// The time of the last use is the index of the session's last command. The session with the lowest
/// index is removed first (thesis 6.3).
pub fn session_used(index: u64) -> u64 {
    index
}

/// A leader changes the members only after an entry of its own term is committed (Ongaro's
/// correction of thesis 4.1). Before that, the new leader cannot know whether a change of the
/// previous leader is committed.
pub fn may_change_members(committed_term: Option<u64>, term: u64) -> bool {
    committed_term == Some(term)
}

/// If at least `count_limit` applied entries follow the entry at `first`, the leader removes all
/// except the last applied entry (TinyKV `onRaftGCLogTick`). Entries that are not applied must
/// stay, because no other copy of their effect exists.
pub fn compact_to(first: u64, applied: u64, count_limit: u64) -> Option<u64> {
    let due = applied > first && applied - first >= count_limit;
    due.then(|| applied - 1).filter(|&index| index >= first)
}

/// The last index that a replica removes from its own log, independently of the leader. If it has
/// more than twice `count_limit` applied entries, it keeps `count_limit` of them. The leader's
/// proposals are not enough: the leader measures only its own log, which may be much shorter after
/// a snapshot.
///
/// This is not a replaceable rule: a follower that needs a removed entry gets a snapshot.
pub(crate) fn excess_entries(truncated: u64, applied: u64, count_limit: u64) -> Option<u64> {
    let keep = count_limit.max(1);
    let long = applied.saturating_sub(truncated) > keep.saturating_mul(2);
    long.then(|| applied - keep)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_session_executes_each_number_once() {
        assert_eq!(session_verdict(None, 1), SessionVerdict::Expired);
        assert_eq!(session_verdict(Some(0), 1), SessionVerdict::Execute);
        assert_eq!(session_verdict(Some(1), 1), SessionVerdict::Repeat);
        assert_eq!(session_verdict(Some(2), 1), SessionVerdict::Stale);
        assert_eq!(session_verdict(Some(2), 9), SessionVerdict::Execute);
    }

    #[test]
    fn the_log_is_dropped_once_the_limit_is_reached_and_not_before() {
        assert_eq!(compact_to(6, 5, 10), None, "nothing is applied");
        assert_eq!(compact_to(6, 15, 10), None);
        assert_eq!(compact_to(6, 16, 10), Some(15));
        assert_eq!(compact_to(6, 7, 0), Some(6));
        assert_eq!(compact_to(6, 6, 0), None, "the last applied entry stays");
    }

    #[test]
    fn no_log_is_longer_than_twice_the_limit() {
        assert_eq!(excess_entries(5, 25, 10), None);
        assert_eq!(excess_entries(5, 26, 10), Some(16));
        assert_eq!(excess_entries(5, 7, 0), None);
        assert_eq!(excess_entries(5, 8, 0), Some(7), "the last applied entry stays");
        assert_eq!(excess_entries(9, 5, 10), None);
        assert_eq!(excess_entries(0, u64::MAX, u64::MAX), None);
    }
}
