//! One peer with a driver that does everything that the documentation allows.

use std::collections::VecDeque;

use raft_core::eraftpb::{ConfState, Entry, Message, MessageType};
use raft_core::{
    ConfChangeError, Config, Error, RawNode, ReadState, Ready, SelfAck, SnapshotStatus,
    Storage as _, conf_change_of,
};
use raft_test_support::{App, Disk, Snapshots, Write};

/// The visible results of a peer's work.
#[derive(Default)]
pub(crate) struct Output {
    pub(crate) messages: Vec<Message>,
    pub(crate) reads: Vec<ReadState>,
    /// The state machine after each entry or snapshot.
    pub(crate) applied: Vec<App>,
}

/// The reaction of a driver to a failed write.
#[derive(Clone, Copy, Debug)]
pub(crate) enum AfterFailure {
    /// Drops the `Ready` and continues with the next one.
    GoOn,
    /// Reports the failure to the peer.
    Report,
    /// Writes the same `Ready` again.
    Retry,
    /// Stops the peer.
    Crash,
}

/// A `Ready` that is not advanced yet.
struct Open {
    ready: Ready,
    written: bool,
}

pub(crate) struct Peer {
    pub(crate) config: Config,
    /// True if the state machine is only in memory and restarts from the last snapshot. Otherwise
    /// the state machine has its own disk, and may be ahead of the synced commit index.
    rebuilds: bool,
    first_members: ConfState,
    pub(crate) node: Option<RawNode<Disk>>,
    /// The disk while the peer is stopped.
    disk: Disk,
    /// The state machine on its own disk.
    saved_app: App,
    open: VecDeque<Open>,
    /// Batches that are not applied yet. Used with `async_persist`.
    unapplied: VecDeque<Vec<Entry>>,
}

impl Peer {
    /// Creates a peer that has never run. Without members it waits until it is added.
    pub(crate) fn new(config: Config, rebuilds: bool, first_members: ConfState) -> Self {
        let mut peer = Self {
            config,
            rebuilds,
            first_members,
            node: None,
            disk: Disk::new(App::default(), Snapshots::Stored),
            saved_app: App::default(),
            open: VecDeque::new(),
            unapplied: VecDeque::new(),
        };
        peer.start();
        peer
    }

    pub(crate) fn start(&mut self) {
        if self.node.is_some() {
            return;
        }
        let mut disk = core::mem::take(&mut self.disk);
        if !self.rebuilds && self.saved_app.index > disk.app.index {
            disk.app = self.saved_app.clone();
        }
        if disk.app.index == 0 {
            disk.app.members = self.first_members.clone();
        }
        let config = Config { applied: disk.app.index, ..self.config.clone() };
        self.node = Some(RawNode::new(&config, disk).unwrap());
    }

    /// Stops the peer. All data that is not synced may be lost.
    pub(crate) fn crash(&mut self, pick: usize) {
        if let Some(mut node) = self.node.take() {
            self.disk = core::mem::take(node.store_mut());
            self.disk.crash(pick);
        }
        self.open.clear();
        self.unapplied.clear();
    }

    pub(crate) fn app(&self) -> &App {
        self.node.as_ref().map_or(&self.disk.app, |node| &node.store().app)
    }

    /// The commit index that other peers may rely on. A peer that counts its own entries
    /// immediately may still lose them, so only applied entries are certain.
    pub(crate) fn committed(&self) -> u64 {
        match &self.node {
            Some(node) if self.config.self_ack == SelfAck::OnPersist => {
                node.raft().log().committed()
            }
            _ => 0,
        }
    }

    pub(crate) fn busy(&self) -> bool {
        !self.open.is_empty()
            || !self.unapplied.is_empty()
            || self.node.as_ref().is_some_and(RawNode::has_ready)
    }

    pub(crate) fn take_ready(&mut self, out: &mut Output) {
        let Some(node) = self.node.as_mut().filter(|node| node.has_ready()) else {
            return;
        };
        if self.open.len() >= 4 {
            return;
        }
        let mut ready = node.ready().unwrap();
        if self.config.async_persist {
            send(node, core::mem::take(&mut ready.messages), out);
            if !ready.committed_entries.is_empty() {
                self.unapplied.push_back(core::mem::take(&mut ready.committed_entries));
            }
        }
        out.reads.append(&mut ready.read_states);
        self.open.push_back(Open { ready, written: false });
    }

    /// Writes the oldest `Ready` that is not written. The write may fail after some of its parts.
    pub(crate) fn write(&mut self, failure: Option<(usize, AfterFailure)>) {
        let Some(node) = &mut self.node else { return };
        let Some(place) = self.open.iter().position(|open| !open.written) else { return };
        let joins = self.first_members == ConfState::default() && node.store().app.index == 0;
        if joins && node.raft().log().pending_snapshot().is_none() {
            // The new peer has learned the first members, which are not part of any `Ready`.
            self.first_members = node.raft().tracker().conf_state();
            node.store_mut().app.members = self.first_members.clone();
        }
        let written = write(node.store_mut(), &self.open[place].ready, failure.map(|f| f.0));
        let Some((parts, after)) = failure.filter(|_| !written) else {
            self.open[place].written = true;
            return;
        };
        // In the synchronous mode a later `Ready` repeats the data of the earlier ones. An
        // incomplete write therefore affects all `Ready`s that are not advanced.
        let doubtful = if self.config.async_persist { place } else { 0 };
        let unapplied = self.open.iter().any(|open| !open.ready.committed_entries.is_empty());
        match after {
            AfterFailure::Crash => return self.crash(parts),
            AfterFailure::Retry => {
                write(node.store_mut(), &self.open[place].ready, None);
                self.open[place].written = true;
                return;
            }
            // Unapplied entries would be repeated only after the next event, and there may be none.
            AfterFailure::GoOn if !self.config.async_persist && !unapplied => {}
            AfterFailure::GoOn | AfterFailure::Report => {
                node.write_failed(self.open[doubtful].ready.number).unwrap();
            }
        }
        // The messages are lost. The leader must be informed about a lost snapshot.
        for message in self.open.drain(doubtful..).flat_map(|open| open.ready.messages) {
            if message.msg_type == i32::from(MessageType::MsgSnapshot) {
                node.report_snapshot(message.to, SnapshotStatus::Failure);
            }
        }
    }

    /// Reports the oldest `Ready` as done, if it is written.
    pub(crate) fn finish(&mut self, out: &mut Output) {
        let Some(node) = &mut self.node else { return };
        let Some(Open { mut ready, .. }) = self.open.pop_front_if(|open| open.written) else {
            return;
        };
        if let Some(snapshot) = &ready.snapshot {
            node.store_mut().app = App::of(snapshot);
            self.unapplied.clear();
            out.applied.push(node.store().app.clone());
        }
        if self.config.async_persist {
            let messages = node.on_persisted(ready.number).unwrap();
            send(node, messages, out);
            return;
        }
        send(node, core::mem::take(&mut ready.messages), out);
        let committed = core::mem::take(&mut ready.committed_entries);
        self.apply(&committed, out);
        if let Some(node) = &mut self.node {
            node.advance(ready).unwrap();
        }
    }

    /// Applies the oldest batch.
    pub(crate) fn apply_batch(&mut self, out: &mut Output) {
        let Some(batch) = self.unapplied.pop_front() else { return };
        self.apply(&batch, out);
        if let Some(node) = &mut self.node {
            node.on_applied(node.store().app.index).unwrap();
        }
    }

    fn apply(&mut self, entries: &[Entry], out: &mut Output) {
        let Some(node) = &mut self.node else { return };
        for entry in entries {
            let change = conf_change_of(entry).unwrap();
            let members = change.map(|change| node.apply_conf_change(&change));
            if let Some(Err(Error::ConfChange(ConfChangeError::Superseded(_)))) = members {
                // A received snapshot, which is not written yet, contains this entry.
                return;
            }
            let app = &mut node.store_mut().app;
            app.apply(entry);
            // All peers refuse the same changes.
            if let Some(Ok(members)) = members {
                app.members = members;
            }
            out.applied.push(app.clone());
        }
    }

    /// Writes the state machine to its own disk. This can happen at any time.
    pub(crate) fn save_app(&mut self) {
        self.saved_app = self.app().clone();
    }

    /// Creates a snapshot of the applied entries and removes all but `keep` entries before it.
    pub(crate) fn compact(&mut self, keep: u64) {
        let Some(node) = &mut self.node else { return };
        let disk = node.store_mut();
        if disk.app.index > App::of(&disk.snapshot().unwrap()).index {
            let _ = disk.store_app(Some(disk.app.index.saturating_sub(keep)));
        }
    }
}

/// Writes the data of `ready` in several parts, between which the peer may crash. With `fail_after`
/// the write fails after this number of parts. Returns true if it was successful.
fn write(disk: &mut Disk, ready: &Ready, fail_after: Option<usize>) -> bool {
    let mut parts = Vec::new();
    if ready.snapshot.is_some() {
        // A snapshot and the entries after it replace the log in one step.
        parts.push(Write::all_of(ready));
    } else {
        // Skip entries that are already in the log. Writing them again would first remove the
        // entries after them.
        let there = |entry: &&Entry| disk.term(entry.index) == Ok(entry.term);
        let known = ready.entries.iter().take_while(there).count();
        let entries = &ready.entries[known..];
        let halves = entries.split_at(entries.len() / 2);
        parts.push(vec![Write::Entries(halves.0.to_vec())]);
        parts.push(vec![Write::Entries(halves.1.to_vec())]);
        parts.push(ready.hard_state.into_iter().map(Write::HardState).collect());
    }
    for (number, part) in parts.into_iter().enumerate() {
        if fail_after == Some(number) {
            return false;
        }
        disk.write(ready.number, part).unwrap();
    }
    if ready.must_sync || ready.snapshot.is_some() {
        disk.sync(ready.number);
    }
    true
}

/// Checks and sends messages.
fn send(node: &RawNode<Disk>, messages: Vec<Message>, out: &mut Output) {
    for message in messages {
        check_promise(node.store(), &message);
        out.messages.push(message);
    }
}

/// Checks that the disk contains the data that a message depends on.
fn check_promise(disk: &Disk, message: &Message) {
    let log = disk.synced();
    let state = log.initial_state().unwrap().hard_state;
    match MessageType::try_from(message.msg_type).unwrap() {
        MessageType::MsgRequestVoteResponse if !message.reject => {
            let voted =
                state.term > message.term || state.term == message.term && state.vote == message.to;
            assert!(voted, "{state:?} on disk, {message:?}");
        }
        MessageType::MsgAppendResponse if !message.reject => {
            let last = log.last_index().unwrap();
            let holds =
                state.term > message.term || state.term == message.term && last >= message.index;
            assert!(holds, "{state:?} and {last} on disk, {message:?}");
        }
        _ => {}
    }
}
