//! One peer with a driver that does everything that the documentation allows.

use std::collections::VecDeque;
use std::mem;

use raft_core::eraftpb::{ConfState, Entry, Message, MessageType};
use raft_core::{Config, DroppedRead, Outcome, RawNode, ReadState, Ready, Response, Storage as _};
use raft_test_support::{App, Disk};

use super::checks::check_promise;
use super::settings::{Contexts, Habits, Machine, Reports};
use super::slowness::Worker;
use super::{Mode, Modes, trace};

/// The driver takes no further `Ready` while this many are open.
const OPEN_MAX: usize = 4;

/// The visible results of a peer's work.
#[derive(Default)]
pub(super) struct Output {
    pub(super) messages: Vec<Message>,
    pub(super) reads: Vec<ReadState>,
    pub(super) dropped_reads: Vec<DroppedRead>,
    /// The state machine after each entry or snapshot.
    pub(super) applied: Vec<App>,
    /// The indices of the entries that changed the members.
    pub(super) changes: Vec<u64>,
}

/// A `Ready` that is not advanced or reported yet.
pub(super) struct Open {
    pub(super) ready: Ready,
    pub(super) written: bool,
    /// The tick before which the write cannot be complete.
    pub(super) due: u32,
}

pub(super) struct Peer {
    pub(super) config: Config,
    pub(super) habits: Habits,
    pub(super) modes: Modes,
    /// Empty on a new peer.
    pub(super) first_members: ConfState,
    pub(super) node: Option<RawNode<Disk>>,
    /// The disk while the peer is stopped.
    pub(super) disk: Disk,
    /// The state machine on its own disk.
    pub(super) saved_app: App,
    /// An earlier state of the disk, to which it may fall back.
    pub(super) backup: Option<Disk>,
    pub(super) open: VecDeque<Open>,
    /// Batches that are not applied yet, each with its earliest tick. Used with `async_persist`.
    pub(super) unapplied: VecDeque<(u32, VecDeque<Entry>)>,
    /// The highest index of stored members that a start has found.
    pub(super) replays_until: u64,
    /// The number of this peer's ticks so far.
    pub(super) now: u32,
    pub(super) flusher: Worker,
    pub(super) applier: Worker,
    /// The number of ticks for which the disk completes no write.
    pub(super) disk_stalls_for: u32,
    /// The same for the apply thread. Used with `async_persist`.
    pub(super) apply_stalls_for: u32,
    /// Idle ticks that the peer has not been told of.
    missed_ticks: u32,
    reads: u64,
    starts: u64,
}

impl Peer {
    /// Creates a peer that has never run. Without members it waits until it is added.
    pub(super) fn new(config: Config, habits: Habits, members: ConfState) -> Self {
        let first_members =
            if habits.stores_first_members { members } else { ConfState::default() };
        let app = App { members: first_members.clone(), ..App::default() };
        let mut disk = match habits.liberty {
            Some(liberty) => Disk::plain(app.members, liberty),
            None => Disk::new(app, habits.snapshots),
        };
        disk.methods = habits.methods;
        disk.members_beside_log = habits.machine == Machine::Replayed;
        let mut peer = Self {
            config,
            habits,
            modes: Modes::default(),
            first_members,
            node: None,
            disk,
            saved_app: App::default(),
            backup: None,
            open: VecDeque::new(),
            unapplied: VecDeque::new(),
            replays_until: 0,
            now: 0,
            flusher: Worker::default(),
            applier: Worker::default(),
            disk_stalls_for: 0,
            apply_stalls_for: 0,
            missed_ticks: 0,
            reads: 0,
            starts: 0,
        };
        peer.start();
        peer
    }

    pub(super) fn start(&mut self) {
        if self.node.is_some() {
            return;
        }
        let mut disk = mem::take(&mut self.disk);
        if self.habits.machine == Machine::OwnDisk && self.saved_app.index > disk.app.index {
            disk.app = self.saved_app.clone();
        }
        if disk.app.index == 0 {
            disk.app.members = self.first_members.clone();
        }
        let (stored, applied) = (disk.initial_state().unwrap(), disk.app.index);
        self.replays_until = self.replays_until.max(disk.stored_members().0);
        trace(|| {
            format!(
                "peer {} starts at {applied} of {}: {stored:?}, {:?}",
                self.config.id,
                disk.last(),
                self.habits
            )
        });
        let mut config = Config { applied, ..self.config.clone() };
        if let Some(change) = self.habits.other_config {
            change(&mut config);
        }
        let mut node = RawNode::new(&config, disk).unwrap();
        if self.habits.sets_start_id {
            node.set_start_id(self.starts);
        }
        let (raft, hard_state) = (node.raft(), stored.hard_state);
        for (mode, met) in [
            (Mode::TermFromLog, raft.term() > hard_state.term),
            (Mode::CommitFromLog, raft.log().committed() > hard_state.commit.max(applied)),
            (Mode::ReplayOfMembers, applied < self.replays_until),
        ] {
            self.modes.note(mode, met);
        }
        self.node = Some(node);
        self.starts += 1;
        if self.habits.contexts != Contexts::Unique {
            self.reads = 0;
        }
    }

    /// Stops the peer. `pick` decides how many of the writes that are not synced survive.
    pub(super) fn crash(&mut self, pick: usize) {
        if let Some(mut node) = self.node.take() {
            self.disk = mem::take(node.store_mut());
            self.disk.crash(pick);
        }
        self.open.clear();
        self.unapplied.clear();
        self.missed_ticks = 0;
    }

    /// Stops the peer after a last sync.
    pub(super) fn shut_down(&mut self) {
        if let Some(node) = self.wake() {
            node.store_mut().sync(u64::MAX);
        }
        self.crash(0);
    }

    pub(super) fn restart(&mut self) {
        self.shut_down();
        self.start();
    }

    /// The id of this peer and the number of its starts.
    pub(super) fn life(&self) -> (u64, u64) {
        (self.config.id, self.starts)
    }

    pub(super) fn node(&self) -> Option<&RawNode<Disk>> {
        self.node.as_ref()
    }

    /// The peer for a call, after it has got the ticks that it has missed.
    pub(super) fn wake(&mut self) -> Option<&mut RawNode<Disk>> {
        let node = self.node.as_mut()?;
        self.modes.note(Mode::TickMany, self.missed_ticks > 1);
        node.tick_many(mem::take(&mut self.missed_ticks)).unwrap();
        Some(node)
    }

    pub(super) fn store(&self) -> &Disk {
        self.node().map_or(&self.disk, RawNode::store)
    }

    pub(super) fn tick(&mut self) {
        self.now += 1;
        if self.store().is_creating_snapshot() {
            self.compact(u64::MAX);
        }
        self.disk_stalls_for = self.disk_stalls_for.saturating_sub(1);
        self.apply_stalls_for = self.apply_stalls_for.saturating_sub(1);
        let Some(node) = &mut self.node else { return };
        if !self.habits.sleeps {
            return node.tick().unwrap();
        }
        self.missed_ticks += 1;
        if self.missed_ticks > node.raft().idle_ticks() {
            self.wake();
        }
    }

    pub(super) fn step(&mut self, mut message: Message) -> Option<raft_core::Result<Outcome>> {
        let borrows = self.habits.borrows;
        let node = self.wake()?;
        Some(if borrows { node.step_from(&mut message) } else { node.step(message) })
    }

    pub(super) fn next_read_context(&mut self) -> Vec<u8> {
        self.reads += u64::from(self.habits.contexts != Contexts::AlwaysTheSame);
        self.reads.to_le_bytes().to_vec()
    }

    /// From now on each read gets a context that this peer has never used.
    pub(super) fn use_fresh_contexts(&mut self) {
        (self.habits.contexts, self.reads) = (Contexts::Unique, self.starts << 32);
    }

    /// Returns true if the driver has work that no stall prevents.
    pub(super) fn busy(&self) -> bool {
        self.open.front().is_some_and(|open| open.written)
            || self.next_write().is_some()
            || self.may_apply()
            || self.may_take_ready()
    }

    fn may_take_ready(&self) -> bool {
        // With `async_persist` a slow disk does not stop the messages.
        let queues = self.config.async_persist && self.next_write().is_none();
        (queues || self.open.len() < OPEN_MAX) && self.node().is_some_and(RawNode::has_ready)
    }

    pub(super) fn take_ready(&mut self, spare: &mut Ready, out: &mut Output) {
        if !self.may_take_ready() {
            return;
        }
        let (habits, in_background) = (self.habits, self.config.async_persist);
        let node = self.wake().unwrap();
        let mut ready = if habits.borrows {
            node.ready_into(spare).unwrap();
            mem::take(spare)
        } else {
            node.ready().unwrap()
        };
        out.reads.append(&mut ready.read_states);
        out.dropped_reads.append(&mut ready.dropped_reads);
        if in_background {
            if habits.early_vote_requests {
                ready.messages.extend(vote_requests(node, ready.number));
            }
            send(node, mem::take(&mut ready.messages), out);
            if !ready.committed_entries.is_empty() {
                let batch = mem::take(&mut ready.committed_entries).into();
                self.unapplied.push_back((self.applier.submit(self.now), batch));
            }
        }
        let due = if ready.must_sync { self.flusher.submit(self.now) } else { 0 };
        self.open.push_back(Open { ready, written: false, due });
        let writes = self.open.iter().filter(|open| open.ready.must_sync).take(2).count();
        self.modes.note(Mode::SeveralWrites, in_background && writes > 1);
        self.modes.note(Mode::SeveralOpen, !in_background && self.open.len() > 1);
        self.modes.note(Mode::SlowApply, self.unapplied.len() > 1);
    }

    /// Reports the oldest `Ready` as done, if it is written.
    pub(super) fn finish(&mut self, spare: &mut Ready, out: &mut Output) {
        let Some(mut ready) = self.next_written(out) else { return };
        if self.config.async_persist {
            return self.report_written(ready.number, out);
        }
        send(self.node.as_ref().unwrap(), ready.messages.clone(), out);
        self.apply(&ready.committed_entries, out);
        let borrows = self.habits.borrows;
        self.modes.note(Mode::Borrowing, borrows && !ready.committed_entries.is_empty());
        let Some(node) = self.wake() else { return };
        if borrows {
            node.advance_ref(&ready).unwrap();
            mem::swap(spare, &mut ready);
        } else {
            node.advance(ready).unwrap();
        }
    }

    /// Takes the oldest `Ready` if it is written, and gives its snapshot to the state machine.
    fn next_written(&mut self, out: &mut Output) -> Option<Ready> {
        let ready = self.open.pop_front_if(|open| open.written)?.ready;
        if let Some(snapshot) = &ready.snapshot {
            self.node.as_mut()?.store_mut().app = App::of(snapshot);
            self.unapplied.clear();
            out.applied.push(App::of(snapshot));
            self.modes.note(Mode::SnapshotInstalled, true);
        }
        Some(ready)
    }

    fn report_written(&mut self, mut number: u64, out: &mut Output) {
        let reports = self.habits.reports;
        while reports == Reports::Together
            && let Some(later) = self.next_written(out)
        {
            number = later.number;
            self.modes.note(Mode::SeveralReported, true);
        }
        self.modes.note(Mode::OwnConfirmations, reports == Reports::Confirmations);
        let node = self.wake().unwrap();
        if reports != Reports::Confirmations {
            let messages = node.on_persisted(number).unwrap();
            return send(node, messages, out);
        }
        for response in node.take_responses(number) {
            match response {
                Response::Send(message) => send(node, vec![message], out),
                Response::Own(confirmation) => drop(node.receive(confirmation).unwrap()),
            }
        }
    }

    /// The settings and habits, for the text of a failure.
    pub(super) fn describe(&self) -> String {
        format!("flushes take {} ticks, {:?}, {:?}", self.flusher.ticks, self.habits, self.config)
    }
}

/// Copies of the vote requests that wait for `Ready` `number`.
fn vote_requests(node: &RawNode<Disk>, number: u64) -> impl Iterator<Item = Message> {
    node.responses(number).filter_map(|response| match response {
        Response::Send(sent) if sent.msg_type() == MessageType::MsgRequestVote => {
            Some(sent.clone())
        }
        _ => None,
    })
}

fn send(node: &RawNode<Disk>, messages: Vec<Message>, out: &mut Output) {
    for message in messages {
        check_promise(node.raft(), &message);
        out.messages.push(message);
    }
}
