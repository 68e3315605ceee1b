//! The application around a core: it writes, applies and answers reads.

use std::collections::VecDeque;
use std::fmt::Arguments;

use bytes::{Buf as _, Bytes};
use raft_core::conf_change_of;
use raft_core::eraftpb::{ConfChangeV2, Entry};
use raft_test_support::{App, Change, Fatal, Role, SafetyChecker, View, Work, mix};

use crate::counts::{Count, Counts};
use crate::peer::{Call, Core, Peer, Record, Start};
use crate::plan::{Plan, Recovery};

/// The context of a membership change that every peer refuses.
pub(crate) const REFUSE: &[u8] = b"refuse";

/// The command that a client writes after the last fault.
pub(crate) const PROBE: &[u8] = b"probe";

/// The reason why a node cannot continue.
pub(crate) enum Failure {
    /// Ends the run.
    Violation(Fatal),
    /// Stops the node, which restarts later.
    Error(Fatal),
}

impl From<Fatal> for Failure {
    fn from(error: Fatal) -> Self {
        Self::Error(error)
    }
}

/// The state that all nodes of a run share.
pub(crate) struct Shared {
    pub(crate) plan: Plan,
    pub(crate) now: u64,
    pub(crate) safety: SafetyChecker,
    pub(crate) counts: Counts,
    pub(crate) outbox: Vec<Bytes>,
    /// True if a leader has applied [`PROBE`], and so could reply to the client.
    pub(crate) has_recovered: bool,
    pub(crate) trace: bool,
}

impl Shared {
    pub(crate) fn note(&self, id: u64, event: Arguments<'_>) {
        if self.trace {
            println!("tick {}, peer {id}: {event}", self.now);
        }
    }

    pub(crate) fn count_error(&mut self, id: u64, error: &str) {
        self.note(id, format_args!("error: {error}"));
        self.counts[Count::Errors] += 1;
    }
}

/// The state of a node that survives a crash and an upgrade.
#[derive(Clone)]
pub(crate) struct Durable {
    journal: Vec<Record>,
    /// The state machine at the start of the log.
    snapshot: App,
    /// The state machine after the highest entry that the node has ever applied.
    applied: App,
}

impl Durable {
    pub(crate) fn new(first: &App) -> Self {
        let journal = vec![Record::Members(0, first.members.clone())];
        Self { journal, snapshot: first.clone(), applied: first.clone() }
    }
}

/// A running node.
pub(crate) struct Node {
    id: u64,
    peer: Box<dyn Peer>,
    pub(crate) durable: Durable,
    pub(crate) app: App,
    pub(crate) view: View,
    /// The term and the vote that were last handed to the disk.
    vote: (u64, u64),
    /// Work with the tick at which its flush ends. A crash loses it.
    flushing: VecDeque<(u64, Work)>,
    unapplied: VecDeque<Entry>,
    /// True while a snapshot that replaces the unapplied entries is on its way to the disk.
    superseded: bool,
    /// The indices that confirmed reads wait for.
    reads: Vec<u64>,
}

impl Node {
    pub(crate) fn start(
        id: u64,
        core: Core,
        durable: Durable,
        shared: &Shared,
    ) -> Result<Self, Fatal> {
        let plan = &shared.plan;
        let mut app = durable.applied.clone();
        if plan.recovery != Recovery::Resume {
            app = App { members: app.members, ..durable.snapshot.clone() };
        }
        shared.note(id, format_args!("starts {} with applied {}", core.name, app.index));
        let (seed, settings) = (mix(plan.seed, shared.now), &plan.settings);
        let start = Start { id, seed, applied: app.index, settings, journal: &durable.journal };
        let peer = (core.start)(&start)?;
        // Without `members_index`, a start has to search the unapplied log for a change.
        peer.take_entries_read();
        let view = peer.view();
        let vote = (view.term, view.vote);
        Ok(Self {
            id,
            peer,
            durable,
            app,
            view,
            vote,
            flushing: VecDeque::new(),
            unapplied: VecDeque::new(),
            superseded: false,
            reads: Vec::new(),
        })
    }

    pub(crate) fn call(&mut self, call: Call, shared: &mut Shared) -> Result<(), Failure> {
        if let Err(error) = self.peer.call(call) {
            shared.count_error(self.id, &error);
        }
        self.check(shared)
    }

    fn check(&mut self, shared: &mut Shared) -> Result<(), Failure> {
        let (before, now) = (self.view, self.peer.view());
        self.view = now;
        if (before.term, before.role, before.leader) != (now.term, now.role, now.leader) {
            shared.note(self.id, format_args!("{now:?}"));
        }
        shared.counts[Count::EntriesRead] += self.peer.take_entries_read();
        let has_entry = |index, term| self.peer.has_entry(index, term);
        shared.safety.saw(self.id, before, now, has_entry).map_err(Failure::Violation)
    }

    /// Does the work of one tick. A flush that begins now takes `flush_ticks`.
    pub(crate) fn drive(&mut self, flush_ticks: u64, shared: &mut Shared) -> Result<(), Failure> {
        let mut budget = shared.plan.applies_per_tick.unwrap_or(u64::MAX);
        for _ in 0..10_000 {
            self.apply_some(&mut budget, shared)?;
            self.check(shared)?;
            if let Some((_, work)) = self.flushing.pop_front_if(|(end, _)| *end <= shared.now) {
                self.finish(work, &mut budget, shared)?;
            } else if let Some(work) = self.peer.work()? {
                self.begin(work, flush_ticks, shared)?;
            } else {
                let answered = self.reads.extract_if(.., |index| *index <= self.app.index);
                shared.counts[Count::ReadsAnswered] += answered.count() as u64;
                return Ok(self.compact(&shared.plan)?);
            }
        }
        Err(Failure::Error("the core never runs out of work".to_owned()))
    }

    /// Lets the flushes that are under way end in this tick.
    pub(crate) fn speed_up(&mut self) {
        self.flushing.iter_mut().for_each(|(end, _)| *end = 0);
    }

    fn begin(
        &mut self,
        mut work: Work,
        flush_ticks: u64,
        shared: &mut Shared,
    ) -> Result<(), Failure> {
        shared.outbox.append(&mut work.now);
        for (mut context, index) in work.reads.drain(..) {
            let number = context.try_get_u64().unwrap_or(u64::MAX);
            if shared.safety.serve(self.id, number, index).map_err(Failure::Violation)? {
                self.reads.push(index);
            }
        }
        let vote = work.hard_state.map_or(self.vote, |state| (state.term, state.vote));
        let flushes = vote != self.vote || work.snapshot.is_some() || !work.entries.is_empty();
        self.vote = vote;
        self.flushing.push_back((shared.now + if flushes { flush_ticks } else { 0 }, work));
        Ok(())
    }

    fn finish(&mut self, work: Work, budget: &mut u64, shared: &mut Shared) -> Result<(), Failure> {
        let restores = work.snapshot.is_some();
        if let Some(snapshot) = work.snapshot {
            self.app = App::of(&snapshot);
            shared.note(self.id, format_args!("restores a snapshot at {}", self.app.index));
            shared.safety.restore(self.id, &self.app).map_err(Failure::Violation)?;
            self.write(Record::Snapshot(snapshot))?;
            (self.durable.snapshot, self.durable.applied) = (self.app.clone(), self.app.clone());
            self.unapplied.clear();
            self.superseded = false;
        }
        if !work.entries.is_empty() {
            self.write(Record::Entries(work.entries))?;
        }
        if let Some(state) = work.hard_state {
            self.write(Record::HardState(state))?;
        }
        self.unapplied.extend(work.committed);
        let async_persist = shared.plan.settings.async_persist;
        if !async_persist {
            self.apply_some(budget, shared)?;
        }
        shared.outbox.extend(self.peer.persisted(work.number)?);
        if restores && async_persist {
            self.peer.call(Call::Applied(self.app.index))?;
        }
        Ok(())
    }

    fn write(&mut self, record: Record) -> Result<(), Fatal> {
        self.peer.write(&record)?;
        self.durable.journal.push(record);
        Ok(())
    }

    fn apply_some(&mut self, budget: &mut u64, shared: &mut Shared) -> Result<(), Failure> {
        let before = self.app.index;
        while let Some(entry) = self.unapplied.pop_front_if(|_| *budget > 0 && !self.superseded) {
            *budget -= 1;
            self.apply(&entry, shared)?;
        }
        if self.app.index > before && shared.plan.settings.async_persist {
            self.peer.call(Call::Applied(self.app.index))?;
        }
        Ok(())
    }

    fn apply(&mut self, entry: &Entry, shared: &mut Shared) -> Result<(), Failure> {
        let change = conf_change_of(entry).map_err(|error| error.to_string())?;
        if let Some(change) = &change {
            self.apply_change(entry.index, change, shared)?;
        }
        if self.superseded {
            return Ok(());
        }
        self.app.apply(entry);
        // During a replay the members may be ahead of the entries. At its end both must be right.
        if !self.is_replaying() {
            let first =
                shared.safety.apply(self.id, &self.app, entry).map_err(Failure::Violation)?;
            let is_write = change.is_none() && !entry.data.is_empty();
            shared.counts[Count::WritesApplied] += u64::from(first && is_write);
            shared.has_recovered |= entry.data == PROBE && self.view.role == Role::Leader;
            self.durable.applied = self.app.clone();
        }
        Ok(())
    }

    fn apply_change(
        &mut self,
        index: u64,
        change: &ConfChangeV2,
        shared: &mut Shared,
    ) -> Result<(), Fatal> {
        let skips = shared.plan.recovery == Recovery::ReplayWithoutChanges && self.is_replaying();
        let result = self.peer.apply_change((!skips && change.context != REFUSE).then_some(change));
        shared.note(self.id, format_args!("entry {index} is {change:?}: {result:?}"));
        match result {
            Ok(Change::Made(members)) => {
                self.app.members = members.clone();
                self.write(Record::Members(index, members))?;
            }
            Ok(Change::Refused) => {}
            Ok(Change::Superseded) => self.superseded = true,
            // The API promises that the members stay the same, so the node can continue.
            Err(error) => shared.count_error(self.id, &error),
        }
        Ok(())
    }

    fn is_replaying(&self) -> bool {
        self.app.index < self.durable.applied.index
    }

    fn compact(&mut self, plan: &Plan) -> Result<(), Fatal> {
        let applied = self.app.index - self.durable.snapshot.index;
        let is_due = plan.compact_after.is_some_and(|limit| applied >= limit);
        // A new member refuses a snapshot that does not name it.
        let is_outdated =
            plan.compact_after.is_some() && self.app.members != self.durable.snapshot.members;
        if (is_due || is_outdated) && !self.is_replaying() {
            self.write(Record::Compaction(self.app.clone()))?;
            self.durable.snapshot = self.app.clone();
        }
        Ok(())
    }
}
