//! Time travel: a world that can return to earlier moments and branch from them.
//!
//! A [`Timeline`] has the world at the cursor, copies of the world at earlier moments, and all
//! commands. To go back, the timeline takes an earlier copy and replays the events after it. A
//! replay repeats the run exactly, so it records nothing.
//!
//! The *cursor* is the moment that the user looks at. The *head* is the last moment of a branch. At
//! the head the run is live, and a command continues the branch. A command in the past starts a new
//! branch, which shares its past with the old branch. The old branch keeps all its events.
//!
//! | file | what it does |
//! | --- | --- |
//! | `mod.rs` | moves the cursor forward, back, or to a moment |
//! | `branching.rs` | commands and branches |
//! | `gesture.rs` | several commands that count as one |
//! | `branch.rs` | one line of history |
//! | `reported.rs` | violations that a check outside the world has found |
//! | `checkpoints.rs` | copies of the world, within a budget |
//! | `previous.rs` | the world before the last event |
//! | `phases.rs` | the world between two phases of a `Ready` |
//! | `tape.rs`, `records.rs`, `tape_writer.rs`, `chunked_list.rs` | the event log for drawing |
//! | `workload.rs` | clients that send requests to a timeline |
//! | `random_faults/` | faults that are injected and undone one after the other |
//! | `comparison/` | a second run with one setting changed |
//!
//! With [`Timeline::keep_journal`], durable writes of live progress can be copied to real storage.
//! When [`Timeline::generation`] changes, the head belongs to another branch, and the stored disks
//! must be replaced by those of [`Timeline::head_world`].

mod branch;
mod branching;
mod checkpoints;
mod chunked_list;
pub mod comparison;
mod gesture;
mod phases;
mod previous;
pub mod random_faults;
mod records;
mod reported;
mod tape;
mod tape_writer;
pub mod workload;

use raft_kv::Batches;
use raft_model::scenario::{COMMANDS_MAX, Moment, Scenario, TimedCommand, long_bytes};

use self::checkpoints::{BranchSegment, Checkpoint, Checkpoints, View, gap, spacing};
use crate::world::World;

pub use self::branch::Branch;
pub use self::branching::{BRANCHES_MAX, TimelineError};
pub use self::phases::{AtPosition, crash_at_position};
pub use self::records::{EventRow, Fate, FlightRow, Leadership, Mark, MarkKind, TermRow};
pub use self::reported::ReportedViolation;
pub use self::tape::{ROWS_MAX, Tape};

/// Default size of all copies of the world, in bytes.
const BUDGET: u64 = 96 << 20;
/// Number of events between two checks of the wall clock.
const EVENTS_PER_CLOCK_READ: u64 = 32;

/// A world with its past and its branches.
#[derive(Clone, Debug)]
pub struct Timeline {
    world: World,
    /// The commands that the scenario already had when the timeline was created.
    known: Vec<TimedCommand>,
    /// The size of the long values in all commands so far, in any branch.
    long_bytes: usize,
    start: Moment,
    branches: Vec<Branch>,
    /// Index of the current branch.
    current: usize,
    last_id: u64,
    /// The index in the current branch's `done` of the next command that a replay executes.
    next: usize,
    checkpoints: Checkpoints,
    /// `bytes` is the size of the last checkpoint. `copied` is the event number of the last
    /// checkpoint before the cursor.
    bytes: u64,
    copied: u64,
    journals: bool,
    /// Durable writes of the live run that `take_durable` has not returned yet. They are kept here
    /// when the cursor leaves the head.
    pending: Vec<(u64, Batches)>,
    generation: u64,
    replayed: u64,
}

impl Timeline {
    /// A timeline that begins with this world.
    pub fn new(world: World) -> Self {
        Self::with_budget(world, BUDGET)
    }

    /// As [`new`](Self::new), with `budget` bytes for copies of the world. The first copy is always
    /// kept. The copy of the head is kept while the cursor is elsewhere.
    pub fn with_budget(mut world: World, budget: u64) -> Self {
        let (start, tape) = (world.moment(), Tape::new(&world));
        let (id, name, fork, done) = (1, None, None, Vec::new());
        let mut checkpoints = Checkpoints::new(budget);
        let (copy, bytes) = (world.checkpoint(), world.checkpoint_bytes());
        let first = Checkpoint { branch: id, moment: start, bytes, world: Box::new(copy) };
        let view = View { path: &[], spans: &[], cursor: start.events, head: start };
        checkpoints.add(first, &view);
        Self {
            long_bytes: long_bytes(&world.scenario().commands),
            known: world.scenario().commands.clone(),
            world,
            start,
            branches: vec![Branch {
                id,
                name,
                fork,
                head: start,
                done,
                tape,
                reported: Vec::new(),
            }],
            current: 0,
            last_id: id,
            next: 0,
            checkpoints,
            bytes,
            copied: start.events,
            journals: false,
            pending: Vec::new(),
            generation: 0,
            replayed: 0,
        }
    }

    /// The world at the cursor.
    pub fn world(&self) -> &World {
        &self.world
    }

    /// The moment of the cursor.
    pub fn moment(&self) -> Moment {
        self.world.moment()
    }

    /// The first moment.
    pub fn start(&self) -> Moment {
        self.start
    }

    /// The end of the current branch.
    pub fn head(&self) -> Moment {
        self.branch().head
    }

    /// Returns true if the cursor is at the end of the current branch.
    pub fn is_at_head(&self) -> bool {
        self.moment() == self.head()
    }

    /// The current branch.
    pub fn branch(&self) -> &Branch {
        &self.branches[self.current]
    }

    fn branch_mut(&mut self) -> &mut Branch {
        &mut self.branches[self.current]
    }

    /// The recorded history of the current branch.
    pub fn tape(&self) -> &Tape {
        &self.branch().tape
    }

    /// Returns the world at the end of the current branch, wherever the cursor is. While the cursor
    /// is elsewhere, this world is a checkpoint, whose scenario has no commands.
    pub fn head_world(&self) -> &World {
        let head = self.head();
        let kept = self.checkpoints.before(&self.path(), head);
        match kept.filter(|copy| copy.moment == head && !self.is_at_head()) {
            Some(copy) => &copy.world,
            None => &self.world,
        }
    }

    /// The scenario of the current branch with all its commands.
    pub fn scenario(&self) -> Scenario {
        let commands = self.commands(self.branch().done.len());
        Scenario { commands, ..self.world.scenario().clone() }
    }

    /// Handles the next event, live or replayed, unless it is later than `time_us`. Returns true if
    /// there was one.
    fn advance(&mut self, time_us: u64) -> bool {
        let (handled, head) = (self.world.events_handled(), self.head().events);
        let done = self.branch().done.get(self.next).filter(|done| done.event == handled + 1);
        if let Some(timed) = done.map(|done| done.timed.clone()) {
            // Schedule a replayed command only when it is the next event, as the live run did. So
            // the queue never holds future commands, which a new branch would have to remove.
            if timed.at_us > time_us || self.world.plan((*timed).clone()).is_err() {
                return false;
            }
            self.next += 1;
        } else if self.world.next_event_us().is_none_or(|next| next > time_us) {
            return false;
        }
        let upcoming = (handled >= head).then(|| self.world.upcoming()).flatten();
        self.world.step();
        self.end_if_reported();
        let (moment, stepped) = (self.moment(), self.world.events_handled() > handled);
        if let Some(upcoming) = upcoming.filter(|_| stepped) {
            let branch = &mut self.branches[self.current];
            branch.tape.record(&self.world, upcoming);
            branch.head = moment;
            self.bound_tapes();
        } else if stepped {
            self.replayed += 1;
            self.arrive();
        }
        stepped
    }

    /// If the cursor is at the head and the journal is enabled, lets the world collect its durable
    /// writes again.
    fn arrive(&mut self) {
        if self.journals && self.world.events_handled() == self.head().events {
            self.world.keep_journal();
        }
    }

    /// Moves one event forward. Returns false if there is no event, or if a violation has already
    /// ended the run.
    pub fn step(&mut self) -> bool {
        let stepped = self.advance(u64::MAX);
        self.copy_by(spacing(self.bytes));
        stepped
    }

    /// Moves one event back. Returns false at the beginning.
    pub fn step_back(&mut self) -> bool {
        let events = self.world.events_handled();
        let back = events > self.start.events;
        if back {
            self.go_to_event(events - 1);
        }
        back
    }

    /// Moves one tick of virtual time forward.
    pub fn tick(&mut self) {
        let tick_us = self.world.scenario().settings.tick_us;
        self.run_until(self.world.now_us().saturating_add(tick_us), || true);
    }

    /// Moves one tick of virtual time back.
    pub fn tick_back(&mut self) {
        let tick_us = self.world.scenario().settings.tick_us;
        self.go_to_time(self.world.now_us().saturating_sub(tick_us));
    }

    /// Runs up to and including `at_us`: it replays recorded events up to the head, and then runs
    /// live. Stops early if `in_time` returns false, so that the caller can limit the wall-clock
    /// time. Returns false if it stopped for this reason.
    pub fn run_until(&mut self, at_us: u64, in_time: impl Fn() -> bool) -> bool {
        let mut until_look = EVENTS_PER_CLOCK_READ;
        while self.advance(at_us) {
            self.copy_by(spacing(self.bytes));
            until_look -= 1;
            if until_look == 0 {
                until_look = EVENTS_PER_CLOCK_READ;
                if !in_time() {
                    return false;
                }
            }
        }
        self.set_clock(at_us);
        true
    }

    /// Sets the clock to a later time, but not beyond the next event or command.
    fn set_clock(&mut self, at_us: u64) {
        let live = self.world.events_handled() >= self.head().events;
        let known = self.branch().done.get(self.next).map(|done| done.timed.at_us);
        let limit_us = known.filter(|_| !live).map_or(at_us, |known| known.min(at_us));
        if self.world.next_event_us().is_none_or(|next| next > limit_us) {
            self.world.run_until(limit_us);
        }
        let moment = self.moment();
        if live && self.head().is_before(moment) {
            self.branch_mut().head = moment;
        }
    }

    /// Moves to a moment of the current branch. A moment outside the branch is clamped to its start
    /// or head.
    pub fn go_to(&mut self, moment: Moment) {
        let events = moment.events.clamp(self.start.events, self.head().events);
        let at_us = moment.at_us.clamp(self.start.at_us, self.head().at_us);
        let target = Moment { events, at_us };
        if target == self.moment() {
            return;
        }
        self.load_copy_before(target);
        while self.world.events_handled() < events && self.advance(at_us) {
            let left = events - self.world.events_handled();
            self.copy_by(gap(left, self.bytes));
        }
        self.set_clock(at_us);
    }

    /// Moves to the moment just after event `number`.
    pub fn go_to_event(&mut self, number: u64) {
        let number = number.clamp(self.start.events, self.head().events);
        let known = self.tape().event(number).map(|event| event.at_us);
        if let Some(at_us) = known {
            return self.go_to(Moment { events: number, at_us });
        }
        // The event is so old that its time is no longer recorded.
        let first = self.tape().event(self.tape().first_event()).map(|event| event.at_us);
        self.load_copy_before(Moment { events: number, at_us: first.unwrap_or(self.head().at_us) });
        while self.world.events_handled() < number && self.advance(u64::MAX) {
            let left = number - self.world.events_handled();
            self.copy_by(gap(left, self.bytes));
        }
    }

    /// Moves to a time of the current branch, after all events until then.
    pub fn go_to_time(&mut self, at_us: u64) {
        let at_us = at_us.clamp(self.start.at_us, self.head().at_us);
        let tape = self.tape();
        if tape.begins_us() <= at_us {
            return self.go_to(Moment { events: tape.event_at(at_us), at_us });
        }
        self.load_copy_before(Moment { events: u64::MAX, at_us });
        while self.advance(at_us) {
            self.copy_by(spacing(self.bytes));
        }
        self.set_clock(at_us);
    }

    /// Moves to the moment just before the last command at or before the cursor. Returns false if
    /// there was none.
    pub fn undo(&mut self) -> bool {
        let events = self.world.events_handled();
        let (tape, branch) = (self.tape(), self.branch());
        let marked = tape.last_command(events).map(|mark| (mark.event, mark.at_us));
        let done = branch.done[..branch.commands_until(events)].last();
        let last = marked.or_else(|| done.map(|done| (done.event, done.timed.at_us)));
        if let Some((event, at_us)) = last {
            let first = *self.gesture_around(event).start();
            self.go_to(Moment { events: first.saturating_sub(1), at_us });
        }
        last.is_some()
    }

    /// Loads the nearest checkpoint before `target`, unless the present world is nearer.
    fn load_copy_before(&mut self, target: Moment) {
        let path = self.path();
        let Some(copy) = self.checkpoints.before(&path, target) else { return };
        let (here, from, branch) = (self.moment(), copy.moment, copy.branch);
        if here.is_before(target) && here.events >= from.events {
            return;
        }
        let at_head = self.is_at_head();
        let world = match from == self.head() {
            true => self.checkpoints.take(branch, from).map(|copy| *copy.world),
            false => Some((*copy.world).clone()),
        };
        let Some(world) = world else { return };
        let before = std::mem::replace(&mut self.world, world);
        self.keep_head(before, at_head);
        self.settle();
    }

    /// Prepares a checkpoint that was just loaded: restores its commands, and makes the run live if
    /// the checkpoint is at the head.
    fn settle(&mut self) {
        let events = self.world.events_handled();
        self.next = self.branch().commands_until(events);
        self.copied = events;
        let commands = self.commands(self.next);
        self.world.set_commands(commands);
        self.arrive();
    }

    /// Saves the head's world and its durable writes when the cursor leaves the head.
    fn keep_head(&mut self, mut world: World, at_head: bool) {
        if self.branch().head.events == world.events_handled() {
            self.pending.append(&mut world.take_durable());
        }
        if at_head {
            let bytes = world.checkpoint_bytes();
            self.add_copy(world.moment(), world.into_checkpoint(), bytes);
        }
    }

    /// Adds a checkpoint if the latest checkpoint is at least `events` events before the cursor.
    fn copy_by(&mut self, events: u64) {
        let handled = self.world.events_handled();
        if handled < self.copied.saturating_add(events) {
            return;
        }
        let moment = self.moment();
        let last = self.checkpoints.before(&self.path(), moment);
        self.copied = last.map_or(0, |copy| copy.moment.events);
        if handled < self.copied.saturating_add(events) {
            return;
        }
        self.copied = handled;
        let (copy, bytes) = (self.world.checkpoint(), self.world.checkpoint_bytes());
        self.bytes = bytes;
        self.add_copy(moment, copy, bytes);
    }

    fn add_copy(&mut self, moment: Moment, world: World, bytes: u64) {
        let path = self.path();
        let spans: Vec<_> = self.branches.iter().map(Branch::span).collect();
        let branch = owner(&path, moment);
        let (cursor, head) = (self.world.events_handled(), self.head());
        let copy = Checkpoint { branch, moment, bytes, world: Box::new(world) };
        self.checkpoints.add(copy, &View { path: &path, spans: &spans, cursor, head });
    }

    /// Returns the current branch and its ancestors, latest first. Each comes with the last of its
    /// moments that the current branch shares.
    fn path(&self) -> Vec<BranchSegment> {
        self.path_of(self.branch())
    }

    fn path_of(&self, branch: &Branch) -> Vec<BranchSegment> {
        let mut end = Moment { events: u64::MAX, at_us: u64::MAX };
        let mut path = vec![(branch.id, end)];
        let mut fork = branch.fork;
        while let Some((parent, moment)) = fork {
            end = end.min(moment);
            path.push((parent, end));
            let parent = self.branches.iter().find(|branch| branch.id == parent);
            fork = parent.and_then(|branch| branch.fork);
        }
        path
    }

    /// Returns the initial commands, merged by time with the first `done` commands of the branch.
    fn commands(&self, done: usize) -> Vec<TimedCommand> {
        let mut commands = self.known.clone();
        for done in &self.branch().done[..done] {
            if commands.len() <= COMMANDS_MAX {
                let at = commands.partition_point(|c| c.at_us <= done.timed.at_us);
                commands.insert(at, (*done.timed).clone());
            }
        }
        commands
    }

    /// Collects durable writes at the head from now on, for [`take_durable`](Self::take_durable).
    pub fn keep_journal(&mut self) {
        self.journals = true;
        self.arrive();
    }

    /// Takes the durable writes of the live run since the last call, in order. Replays write
    /// nothing. After the [`generation`](Self::generation) has changed, the writes apply to the
    /// disks that [`head_world`](Self::head_world) had at the time of the change.
    pub fn take_durable(&mut self) -> Vec<(u64, Batches)> {
        let mut writes = std::mem::take(&mut self.pending);
        writes.append(&mut self.world.take_durable());
        writes
    }

    /// Counts how often the head moved to another branch.
    pub fn generation(&self) -> u64 {
        self.generation
    }

    /// Number of copies of the world, and their approximate size in bytes.
    pub fn kept(&self) -> (usize, u64) {
        (self.checkpoints.len(), self.checkpoints.bytes())
    }

    /// Number of events that were replayed.
    pub fn replayed(&self) -> u64 {
        self.replayed
    }
}

/// Returns the id of the oldest branch on `path` that contains `moment`.
fn owner(path: &[BranchSegment], moment: Moment) -> u64 {
    let parts = path.iter().take_while(|(_, end)| moment.is_before(*end));
    parts.last().map_or(0, |(branch, _)| *branch)
}
