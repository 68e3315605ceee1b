//! The state of a recorded peer. This peer runs no Raft code: the lines of the recording set its
//! state.

use std::sync::Arc;

use raft_core::{EntryId, StateRole};

use super::note::NoteKind;
use super::{Action, Entry, RecordedLog, State, Vote};

/// A peer at one moment of a recording.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct RecordedPeer {
    /// The state now, or before the crash if the peer is down.
    pub state: State,
    /// The log now, or before the crash if the peer is down.
    pub log: RecordedLog,
    /// The index that the state machine got last.
    pub applied: Option<u64>,
    /// True from a crash to the next start.
    pub is_down: bool,
    /// The error that stopped the peer.
    pub error: Option<Arc<str>>,
    /// The answers to the peer's vote requests in this term, with the ids of their senders.
    pub votes: Vec<(u64, bool)>,
    /// The numbers of the peers that it counts for a majority; none if no line names them.
    pub(super) voters: Option<Arc<[u64]>>,
    has_run: bool,
}

/// The effect of a line, compared with the moment before it. Peers have the user's numbers.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Observation {
    /// The peer starts. `again` is true if the peer has run before.
    Started { peer: u64, again: bool },
    /// The peer has another role or another term.
    Role { peer: u64, term: Option<u64>, from: Option<StateRole>, to: Option<StateRole> },
    /// The peer has set its vote to another peer.
    Voted { peer: u64, candidate: u64 },
    /// The peer's commit index has changed. `entry` is the entry at the new index.
    Committed { peer: u64, index: u64, entry: Option<Entry>, leads: bool },
    /// The peer has removed `first` and all later entries.
    Removed { peer: u64, first: EntryId },
    /// The peer has added the entries from `first` to `last`. `entry` is the last one.
    Appended { peer: u64, first: u64, last: u64, entry: Entry },
    /// Any other line, which needs no comparison.
    Line(Action),
}

impl RecordedPeer {
    /// Returns true if the peer runs and believes that it is the leader.
    pub fn leads(&self) -> bool {
        !self.is_down && self.state.role == Some(StateRole::Leader)
    }

    /// Forgets everything for the next case of a test. A peer that was down will count as restarted.
    pub fn begin_case(&mut self) {
        *self = Self { has_run: self.is_down, ..Self::default() };
    }

    /// Follows a line without a peer. After a recorder has given up on the logs, the entries that
    /// it has written may be outdated.
    pub(super) fn follow_cluster(&mut self, action: &Action) {
        match action {
            Action::Case => *self = Self::default(),
            _ if action.note_kind() == Some(NoteKind::LogsUnread) => {
                (self.log, self.state.commit) = (RecordedLog::default(), None);
            }
            _ => {}
        }
    }

    /// Follows one of the peer's lines, and adds its effects to `seen`.
    pub fn follow(&mut self, action: &Action, seen: &mut Vec<Observation>) {
        let again = std::mem::replace(&mut self.has_run, true);
        match *action {
            Action::Start { peer } => {
                *self = Self { has_run: true, ..Self::default() };
                return seen.push(Observation::Started { peer, again });
            }
            // Threads of a killed peer may run on for a while.
            _ if self.is_down => return,
            Action::Send { .. } | Action::Receive { .. } => return,
            Action::State { peer, state } => return self.set_state(peer, state, seen),
            Action::Log { peer, after, ref entries } => {
                return self.set_log(peer, after, entries, seen);
            }
            Action::Crash { ref error, .. } => {
                (self.is_down, self.error) = (true, error.as_deref().map(Arc::from));
            }
            Action::Snapshot { index, .. } if index == self.log.snapshot_index() => return,
            Action::Snapshot { index, term, .. } => self.log.compact(index, term),
            Action::Apply { index, .. } => self.applied = Some(index),
            Action::Members { ref voters, .. } => self.voters = Some(voters[..].into()),
            _ => {}
        }
        seen.push(Observation::Line(action.clone()));
    }

    fn set_state(&mut self, peer: u64, given: State, seen: &mut Vec<Observation>) {
        let old = self.state;
        // A vote and a leadership end with their term, even if no line says so.
        let is_new_term = old.term.zip(given.term).is_some_and(|(old, new)| old != new);
        let old_vote = old.vote.filter(|_| !is_new_term);
        let old_role = old.role.filter(|role| !is_new_term || *role != StateRole::Leader);
        let new = State {
            term: given.term.or(old.term),
            role: given.role.or(old_role),
            vote: given.vote.or(old_vote),
            commit: given.commit.or(old.commit),
        };
        self.state = new;
        if is_new_term {
            self.votes.clear();
        }
        if (new.term, new.role) != (old.term, old.role) {
            seen.push(Observation::Role { peer, term: new.term, from: old.role, to: new.role });
        }
        if let Some(Vote::For(candidate)) = new.vote
            && new.vote != old_vote
            && candidate != peer
        {
            seen.push(Observation::Voted { peer, candidate });
        }
        if let Some(index) = new.commit.filter(|index| *index != old.commit.unwrap_or(0)) {
            let entry = self.log.entry(index).cloned();
            seen.push(Observation::Committed { peer, index, entry, leads: self.leads() });
        }
    }

    fn set_log(&mut self, peer: u64, after: u64, entries: &[Entry], seen: &mut Vec<Observation>) {
        let (first, last) =
            (self.log.first_difference(after, entries), after + entries.len() as u64);
        if let Some(old) = self.log.entry(first) {
            seen.push(Observation::Removed { peer, first: EntryId::new(old.term, first) });
        }
        if let Some(entry) = entries.last().filter(|_| first <= last) {
            seen.push(Observation::Appended { peer, first, last, entry: entry.clone() });
        }
        self.log.replace(after, entries);
    }
}
