//! How a driver writes a `Ready`: in parts, between which the write may fail or the peer may crash.

use raft_core::eraftpb::{Entry, MessageType};
use raft_core::{Ready, SnapshotStatus, Storage as _};
use raft_test_support::{App, Disk, Write};

use super::peer::Peer;
use super::{Mode, trace};

/// A write that fails after some of its parts.
#[derive(Clone, Copy, Debug)]
pub(super) struct Failure {
    /// The number of complete parts, modulo the number of all parts.
    pub(super) after_parts: usize,
    pub(super) reaction: Reaction,
}

/// The reaction of a driver to a failed write.
#[derive(Clone, Copy, Debug)]
pub(super) enum Reaction {
    /// Drops the `Ready` and continues with the next one.
    GoOn,
    /// Reports the failure to the peer.
    Report,
    /// Writes the same `Ready` again.
    Retry,
    /// Stops the peer. The complete parts are on disk.
    Crash,
}

impl Peer {
    /// The `Ready` that the disk would write now.
    pub(super) fn next_write(&self) -> Option<&Ready> {
        let open = self.open.iter().find(|open| !open.written)?;
        (self.disk_stalls_for == 0 && open.due <= self.now).then_some(&open.ready)
    }

    /// Writes the oldest `Ready` that is not written.
    pub(super) fn write(&mut self, failure: Option<Failure>) {
        let Some(ready) = self.next_write().cloned() else { return };
        let disk = self.node.as_mut().unwrap().store_mut();
        let mut parts = parts_of(disk, &ready);
        let failure = failure.filter(|_| !parts.is_empty());
        let complete = failure.map_or(parts.len(), |failure| failure.after_parts % parts.len());
        let missing = parts.split_off(complete);
        let between = parts.last().cloned().zip(missing.first().cloned());
        parts.into_iter().for_each(|part| disk.write(ready.number, vec![part]).unwrap());
        match failure.map(|failure| failure.reaction) {
            None => {
                if ready.must_sync {
                    disk.sync(ready.number);
                }
                self.open.iter_mut().find(|open| !open.written).unwrap().written = true;
            }
            Some(Reaction::Retry) => self.write(None),
            Some(Reaction::Crash) => {
                disk.sync(ready.number);
                match between {
                    Some((Write::Snapshot(_), _)) => {
                        self.modes.note(Mode::CrashAfterSnapshot, true);
                    }
                    Some((_, Write::Entries(_))) => self.modes.note(Mode::CrashAmidEntries, true),
                    between => self.modes.note(Mode::CrashBeforeHardState, between.is_some()),
                }
                self.crash(0);
            }
            Some(reaction) => self.give_up_write(matches!(reaction, Reaction::Report)),
        }
    }

    fn give_up_write(&mut self, reports: bool) {
        let in_background = self.config.async_persist;
        // In the synchronous mode a later `Ready` repeats the data of the earlier ones. An
        // incomplete write therefore affects all `Ready`s that are not advanced.
        let written = self.open.iter().take_while(|open| open.written && in_background).count();
        let lost: Vec<Ready> = self.open.drain(written..).map(|open| open.ready).collect();
        trace(|| format!("peer {} gives up Ready {}", self.config.id, lost[0].number));
        let reports = reports || in_background;
        self.modes.note(if reports { Mode::WriteFailed } else { Mode::ReadyGivenUp }, true);
        let node = self.wake().unwrap();
        if reports {
            node.write_failed(lost[0].number).unwrap();
        }
        // The messages are lost. The leader must be informed about a lost snapshot.
        for message in lost.iter().flat_map(|ready| &ready.messages) {
            if message.msg_type() == MessageType::MsgSnapshot {
                node.report_snapshot(message.to, SnapshotStatus::Failure);
            }
        }
    }
}

/// The writes for `ready` in the documented order, with the entries in two halves.
fn parts_of(disk: &Disk, ready: &Ready) -> Vec<Write> {
    let snapshot = ready.snapshot.as_deref();
    // The first half would remove the entries of the second half that an earlier `Ready` has
    // written, so skip those that are in the log. A new snapshot leaves none there.
    let log_stays = snapshot
        .is_none_or(|snapshot| App::of(&disk.log().snapshot().unwrap()) == App::of(snapshot));
    let stored = |entry: &&Entry| log_stays && disk.term(entry.index) == Ok(entry.term);
    let entries = &ready.entries[ready.entries.iter().take_while(stored).count()..];
    let halves = <[_; 2]>::from(entries.split_at(entries.len() / 2));
    let halves = halves.into_iter().filter(|half| !half.is_empty());
    (snapshot.cloned().map(Write::Snapshot).into_iter())
        .chain(halves.map(|half| Write::Entries(half.to_vec())))
        .chain(ready.hard_state.map(Write::HardState))
        .collect()
}
