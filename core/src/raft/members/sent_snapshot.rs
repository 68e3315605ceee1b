//! The members in a snapshot that a leader sends.
//!
//! The application has put them there, and may have taken those of another index. So the leader
//! looks at the next change. It remembers where the changes are, because it sends no heartbeat
//! while it reads the log.

use alloc::boxed::Box;

use super::decoded;
use crate::confchange::{may_be_approximate, restore};
use crate::error::StorageError;
use crate::proto::eraftpb::{ConfState, Entry, Snapshot};
use crate::raft::Raft;
use crate::storage::Storage;
use crate::trace::Tracer;

type Result<T> = core::result::Result<T, StorageError>;

/// What the changes after a snapshot show about its members.
#[derive(Clone, Debug)]
pub(super) enum SnapshotMembers {
    /// No change follows.
    Current,
    /// The next change states them.
    Stated(ConfState),
    /// The next change states nothing, and the snapshot has the members before it.
    Earlier,
    /// The snapshot may come from a [replay](crate::confchange::Replay).
    Approximate,
}

impl<S: Storage, T: Tracer> Raft<S, T> {
    /// Gives a snapshot the members that the log states for its index. Otherwise it gets the
    /// current ones if it has none, provided that no change was applied after it.
    pub(in crate::raft) fn with_members(&mut self, mut snapshot: Snapshot) -> Result<Snapshot> {
        let metadata = snapshot.metadata.get_or_insert_default();
        let (index, members) = (metadata.index, metadata.conf_state.get_or_insert_default());
        let is_checked = self.settings.safeguards || self.changes.has_doubtful_members();
        if !is_checked && !members.voters.is_empty() {
            return Ok(snapshot);
        }
        match self.snapshot_members(index, members)? {
            SnapshotMembers::Stated(stated) => *members = stated,
            SnapshotMembers::Approximate => {
                return Err(StorageError::Corrupt("a snapshot from a replay"));
            }
            _ if !members.voters.is_empty() => {}
            SnapshotMembers::Earlier => {
                return Err(StorageError::Corrupt("a snapshot without members"));
            }
            SnapshotMembers::Current => *members = self.tracker.conf_state(),
        }
        Ok(snapshot)
    }

    fn snapshot_members(&mut self, index: u64, members: &ConfState) -> Result<SnapshotMembers> {
        if index.saturating_add(1) < self.log.first_index()? {
            let is_current = index >= self.changes.last_index();
            return Ok(if is_current {
                SnapshotMembers::Current
            } else {
                SnapshotMembers::Earlier
            });
        }
        if let Some(known) = self.changes.sent_snapshot().filter(|it| it.0 == index) {
            return Ok(known.1.clone());
        }
        let members = restore(&self.tracker, members, 0).ok().map(|it| it.configuration);
        let is_current = members.as_ref() == Some(self.tracker.configuration());
        // An unapplied change would only state the current members.
        let end = if is_current { self.log.applying_index() } else { self.log.last_index() };
        let next = self.known_changes(index, end).next().transpose()?;
        if next.as_ref().is_none_or(|next| next.index > self.unsearched_end) {
            self.unsearched_end = self.unsearched_end.min(index);
        }
        let found = match (next.as_ref().and_then(Entry::stated_members), next) {
            (Some(stated), _) => SnapshotMembers::Stated(stated),
            (None, Some(next)) if next.index <= self.log.applying_index() => {
                let changes = self
                    .known_changes(index, self.replay_end)
                    .map(|it| it.map(|entry| decoded(&entry)));
                let members = members.filter(|members| !members.is_empty());
                match members.map(|members| may_be_approximate(&members, changes)).transpose()? {
                    Some(true) => SnapshotMembers::Approximate,
                    _ => SnapshotMembers::Earlier,
                }
            }
            // The snapshot may contain this one change. Its quorums overlap those before it, and
            // there is no later index for a new snapshot.
            _ => return Ok(SnapshotMembers::Current),
        };
        self.changes.get().sent_snapshot = Some(Box::new((index, found.clone())));
        Ok(found)
    }

    /// The changes after `index` and up to `end`. Of the entries that were handed out since the
    /// start, it reads only these changes.
    fn known_changes(&self, index: u64, end: u64) -> impl Iterator<Item = Result<Entry>> {
        let handed_out = self.changes.handed_out().map(|at| (at - 1, at));
        let unapplied = (self.log.applying_index(), self.log.last_index());
        let parts = [(0, self.unsearched_end)].into_iter().chain(handed_out).chain([unapplied]);
        parts.flat_map(move |(after, last)| {
            self.changes_in(after.max(index).saturating_add(1)..last.min(end) + 1)
        })
    }
}
