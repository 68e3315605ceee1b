//! Detection of two mistakes in applications: a committed membership change that is never applied,
//! and members that are never stored. Without these checks a mistake would stay unnoticed until
//! peers count different majorities, which can elect two leaders.

use alloc::boxed::Box;

use super::Raft;
use crate::confchange::restore;
use crate::error::{Error, Result};
use crate::proto::eraftpb::{ConfState, Entry};
use crate::storage::Storage;
use crate::trace::{Event, Tracer};

/// Committed membership changes that the application has not yet applied. The memory is allocated
/// only when there is a change.
#[derive(Clone, Debug, Default)]
pub(crate) struct PendingChanges(Option<Box<Changes>>);

#[derive(Clone, Debug, Default)]
struct Changes {
    /// The number of changes that were handed out and not yet applied.
    due: u32,
    /// True if the application has applied or refused a change since the start.
    any_taken: bool,
    /// True if the application reported the entry at `last` as applied, but has not yet passed all
    /// changes to `apply_conf_change` or `refuse_conf_change`.
    overdue: bool,
    /// Index of the last change that was handed out.
    last: u64,
    /// Index of the last change that was applied while the storage still had older members.
    unstored: u64,
    /// The members before the first change, if the peer started with them or has learned them.
    first_members: Option<ConfState>,
}

impl PendingChanges {
    /// Index of the last change that was handed out since the start, or 0.
    pub(super) fn last_index(&self) -> u64 {
        self.0.as_ref().map_or(0, |changes| changes.last)
    }

    /// Returns true if a change was handed out and is neither applied nor refused.
    pub(super) fn any_due(&self) -> bool {
        self.0.as_ref().is_some_and(|changes| changes.due > 0)
    }

    /// Returns true if the first change since the start is due.
    pub(super) fn is_first_due(&self) -> bool {
        self.0.as_ref().is_some_and(|changes| changes.due > 0 && !changes.any_taken)
    }

    pub(super) fn first_members(&self) -> Option<&ConfState> {
        self.0.as_ref()?.first_members.as_ref()
    }

    pub(super) fn note_first_members(&mut self, members: ConfState) {
        self.0.get_or_insert_default().first_members = Some(members);
    }

    /// Counts the membership changes among entries that are handed out.
    pub(crate) fn hand_out(&mut self, committed: &[Entry]) {
        for entry in committed.iter().filter(|entry| entry.entry_type != 0) {
            let changes = self.0.get_or_insert_default();
            changes.due += 1;
            changes.last = entry.index;
        }
    }

    /// Handles a change that the application has applied or refused.
    pub(crate) fn take(&mut self) {
        if let Some(changes) = &mut self.0 {
            changes.due = changes.due.saturating_sub(1);
            changes.overdue &= changes.due > 0;
            changes.any_taken = true;
        }
    }

    /// Resets the counters, because a snapshot replaced these changes or they will be handed out
    /// again.
    pub(super) fn forget(&mut self) {
        if let Some(changes) = &mut self.0 {
            (changes.due, changes.overdue) = (0, false);
        }
    }
}

impl<S: Storage, T: Tracer> Raft<S, T> {
    /// Checks, after the application has reported a batch as applied, that it has not skipped a
    /// membership change. A skipped change is an error only at the next report, because the
    /// application may still apply the change until then.
    pub(crate) fn check_changes(&mut self) -> Result<()> {
        self.check_overdue_change()?;
        let Some(changes) = &mut self.changes.0 else { return Ok(()) };
        let (last, unstored) = (changes.last, changes.unstored);
        let settled = last <= self.log.applied();
        changes.overdue = changes.due > 0 && settled;
        // While a newer change is being applied, the storage may correctly lack it. If the storage
        // cannot be read now, the check runs again after the next batch.
        if unstored > 0
            && settled
            && self.log.storage().first_index().is_ok_and(|first| first > unstored)
        {
            changes.unstored = 0;
            if self.outdated_members().is_some() {
                return Err(Error::MembersNotStored(unstored));
            }
        }
        Ok(())
    }

    /// Reports once that the application has skipped a change in a batch that it has reported.
    #[inline]
    pub(super) fn check_overdue_change(&mut self) -> Result<()> {
        let overdue = self.changes.0.as_ref().filter(|changes| changes.overdue);
        let Some(index) = overdue.map(|changes| changes.last) else { return Ok(()) };
        self.changes.forget();
        self.trace(|_| Event::ConfChangeNotApplied { index });
        Err(Error::ConfChangeNotApplied(index))
    }

    /// Checks the stored members after all entries up to `index` were applied. They should be
    /// stored together with the applied index. An application that stores members only in snapshots
    /// must do so before it compacts the log.
    pub(super) fn check_members(&mut self, before: u64, index: u64) {
        let change = self.changes.last_index();
        if before < change && change <= index {
            self.check_members_after(change);
        }
    }

    #[cold]
    fn check_members_after(&mut self, change: u64) {
        if let Some(stored) = self.outdated_members() {
            self.changes.0.get_or_insert_default().unstored = change;
            let members = self.tracker.conf_state();
            self.trace(|_| Event::MembersNotStored { index: change, stored, members });
        }
    }

    /// Returns the stored members if they differ from the current ones. Returns `None` while a
    /// snapshot is being written, because the storage cannot contain the snapshot's members yet.
    #[cold]
    fn outdated_members(&self) -> Option<ConfState> {
        if self.log.pending_snapshot().is_some() {
            return None;
        }
        let stored = self.log.storage().initial_state().ok()?.conf_state;
        let restored = restore(&self.tracker, &stored, 0);
        let same = restored.is_ok_and(|r| r.configuration() == self.tracker.configuration());
        (!same).then_some(stored)
    }
}
