//! The members that the log states.
//!
//! **Invariant: entry 1 and each membership change carry the members that were in force before
//! them.** So a new peer learns the first members from entry 1, and the members at any index are
//! those in the next change.
//!
//! A change has them in a field of its data that other decoders skip, so its contexts stay the
//! application's. Entry 1 is a leader's no-op, which must have no data, so it has that field in its
//! context. Entries of raft-rs and of versions before 0.8.0 state nothing.

use bytes::Bytes;
use prost::Message as _;

use super::{Changer, conf_change_of, restore};
use crate::error::ConfChangeError;
use crate::proto::eraftpb::{ConfState, Entry, StatedMembers};
use crate::tracker::ProgressTracker;

impl Entry {
    /// The members before this entry, if its leader has stated them.
    pub(crate) fn stated_members(&self) -> Option<ConfState> {
        let encoded = match (self.entry_type, self.index) {
            (0, 1) => &self.context,
            (0, _) => return None,
            _ => &self.data,
        };
        let members = StatedMembers::decode(&encoded[..]).ok()?.members?;
        ConfState::decode(members).ok().filter(|members| !members.voters.is_empty())
    }

    /// States `members` in a change or in the first no-op. Empty ones revoke what a copy of an older
    /// change states.
    pub(crate) fn state_members(&mut self, members: &ConfState) {
        let field = StatedMembers { members: Some(members.encode_to_vec().into()) }.encode_to_vec();
        let encoded = if self.entry_type == 0 { &mut self.context } else { &mut self.data };
        *encoded = [&encoded[..], &field].concat().into();
    }

    /// Removes the context of the first no-op, which an application would take for its own.
    #[cold]
    pub(crate) fn hide_stated_members(&mut self) {
        if self.entry_type == 0 && self.stated_members().is_some() {
            self.context = Bytes::new();
        }
    }
}

/// Calculates the members at `index` from the `changes` that follow the members `before`. The log
/// does not show a refusal, so the result counts only if the changes also pass the `stored` members.
pub(crate) fn members_at(
    index: u64,
    before: &ConfState,
    changes: impl Iterator<Item = Entry>,
    stored: &ConfState,
) -> Option<ConfState> {
    let tracker_of = |state: &ConfState| restore(&ProgressTracker::new(1, 0), state, 0).ok();
    let (mut members, stored) = (tracker_of(before)?, tracker_of(stored)?);
    let is_stored = |members: &ProgressTracker| members.configuration() == stored.configuration();
    let (mut at_index, mut has_passed_stored) = (None, stored.configuration().is_empty());
    for entry in changes {
        members = entry.stated_members().as_ref().and_then(tracker_of).unwrap_or(members);
        has_passed_stored |= is_stored(&members);
        if entry.index > index {
            at_index.get_or_insert_with(|| members.conf_state());
        }
        let change = conf_change_of(&entry).ok()??;
        match (Changer { tracker: &members, last_index: 0 }).change(&change) {
            // raft-rs commits such a change, and no peer applies it.
            Err(ConfChangeError::NoVoters) => {}
            changed => members = changed.ok()?,
        }
    }
    (has_passed_stored || is_stored(&members))
        .then(|| at_index.unwrap_or_else(|| members.conf_state()))
}
