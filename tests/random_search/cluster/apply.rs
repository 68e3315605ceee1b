//! How a driver applies entries and membership changes, and how it stores its state machine.

use raft_core::eraftpb::{ConfChangeV2, Entry};
use raft_core::{ConfChangeError, Error, Storage as _, conf_change_of};
use raft_test_support::{App, Methods, Snapshots};

use super::peer::{Output, Peer};
use super::{Mode, trace};

/// The context of the changes that the drivers of some clusters refuse.
pub(super) const REFUSE: &str = "refuse";

impl Peer {
    pub(super) fn may_apply(&self) -> bool {
        self.apply_stalls_for == 0
            && self.unapplied.front().is_some_and(|(due, _)| *due <= self.now)
    }

    /// Lets the apply thread apply at most `count` entries of its oldest batch.
    pub(super) fn apply_some(&mut self, count: usize, out: &mut Output) {
        if !self.may_apply() {
            return;
        }
        let (_, batch) = &mut self.unapplied[0];
        let entries: Vec<_> = batch.drain(..count.min(batch.len())).collect();
        let whole = self.unapplied.pop_front_if(|(_, batch)| batch.is_empty()).is_some();
        self.modes.note(Mode::PartOfBatch, !whole);
        if !self.apply(&entries, out) {
            self.unapplied.clear();
        }
        let Some(node) = self.wake() else { return };
        node.on_applied(node.store().app.index).unwrap();
    }

    /// Returns false if it stops early, because a received snapshot contains the entries.
    pub(super) fn apply(&mut self, entries: &[Entry], out: &mut Output) -> bool {
        for entry in entries {
            match conf_change_of(entry).unwrap() {
                None => self.wake().unwrap().store_mut().app.apply(entry),
                Some(change) => match self.apply_change(entry, &change, out) {
                    Ok(()) => {}
                    Err(Error::ConfChange(ConfChangeError::Superseded(_))) => return false,
                    Err(error) => panic!("{error} at {}: {}", entry.index, self.describe()),
                },
            }
            out.applied.push(self.store().app.clone());
        }
        true
    }

    fn apply_change(
        &mut self,
        entry: &Entry,
        change: &ConfChangeV2,
        out: &mut Output,
    ) -> Result<(), Error> {
        let (refuses, replays) = (
            self.habits.refuses_changes && change.context == REFUSE,
            entry.index <= self.replays_until,
        );
        let skips =
            self.habits.skips_stored_changes && entry.index <= self.store().stored_members().0;
        let id = self.config.id;
        trace(|| {
            format!("peer {id} at {}: {change:?}, refuses: {refuses}, skips: {skips}", entry.index)
        });
        for (mode, met) in [
            (Mode::RefusedChange, refuses),
            (Mode::ReplayOfRefusal, replays && refuses),
            (Mode::SkippedChange, skips),
            (Mode::BareReplay, replays && self.habits.methods == Methods::Required),
            (Mode::IndexedReplay, replays && self.habits.methods == Methods::All),
            (Mode::ReplayWithoutSnapshot, replays && self.habits.snapshots != Snapshots::Stored),
        ] {
            self.modes.note(mode, met);
        }
        let node = self.wake().unwrap();
        if refuses || skips {
            node.refuse_conf_change();
            let disk = node.store_mut();
            disk.app.apply(entry);
            if skips {
                disk.app.members = disk.stored_members().1;
            }
            return Ok(());
        }
        let members = node.apply_conf_change(change)?;
        trace(|| format!("peer {id} stores {members:?}"));
        let joint = !members.voters_outgoing.is_empty();
        node.store_mut().app.apply(entry);
        node.store_mut().set_members(members);
        out.changes.push(entry.index);
        self.modes.note(Mode::JointMembers, joint);
        Ok(())
    }

    /// Returns false while the driver takes its stored members instead of applying the changes.
    pub(super) fn knows_members_at(&self, index: u64) -> bool {
        index >= self.replays_until || !self.habits.skips_stored_changes
    }

    /// Writes the state machine to its own disk. This can happen at any time.
    pub(super) fn save_app(&mut self) {
        self.saved_app = self.store().app.clone();
    }

    /// Creates the snapshot that a follower waits for, if it must reach at least `index`.
    pub(super) fn create_awaited_snapshot(&mut self, index: u64) {
        if self.node().is_some_and(|node| node.awaited_snapshots().any(|(_, at)| at >= index)) {
            self.compact(2);
        }
    }

    /// Creates a snapshot of the applied entries and removes all but `keep` entries before it.
    pub(super) fn compact(&mut self, keep: u64) {
        let Some(node) = &mut self.node else { return };
        let disk = node.store_mut();
        if disk.snapshots == Snapshots::Stored
            && disk.app.index > App::of(&disk.log().snapshot().unwrap()).index
        {
            trace(|| format!("peer {} takes a snapshot at {}", self.config.id, disk.app.index));
            disk.store_app(Some(disk.app.index.saturating_sub(keep))).unwrap();
        }
    }
}
