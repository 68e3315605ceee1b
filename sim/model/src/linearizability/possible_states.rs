//! The states that one key may be in, given the answers so far.
//!
//! Between two multi-key operations, the keys are independent of each other, so no search is
//! needed. Each key has a set with all states that some order of its own operations allows. These
//! observations keep the set small:
//!
//! - A job is *placed* (gets its position in the order) only when an answer requires it: when a job
//!   returns, or when an operation on several keys is placed. Other pending jobs may be placed just
//!   before it. These jobs form a *chain*.
//! - A read takes effect at the first state that allows its answer. A write in a chain matters only
//!   if the next job of the chain sees it. A *blind* write has no condition on the old value. If no
//!   job sees a blind write, it fits just before any other blind write.
//! - An append to a text that is never read changes nothing. It fits wherever the key holds such a
//!   text, and in front of any blind write.
//! - A state can be dropped if another one allows everything that it allows.

use std::rc::Rc;

use super::bitset::BitSet;
use super::key_effects::{KeyEffect, NOTHING, UNSEEN, Value};
use super::partition::{Job, Role};

/// A state that a key may be in.
#[derive(Clone, Copy, Debug)]
pub(super) struct State<const W: usize> {
    pub(super) value: Value,
    /// The index in [`Log::links`] of the last job in the chain that led to this state.
    pub(super) trace: u32,
    /// The slots of the jobs that took effect and have not returned.
    done: BitSet<W>,
    /// The slots of blind writes and appends that have not returned, and that may have been
    /// overwritten before any job saw them. The search may treat such a job as done, or let it take
    /// effect later.
    hidden: BitSet<W>,
}

/// One job of a chain.
#[derive(Clone, Copy, Debug)]
pub(super) struct Link {
    pub(super) before: u32,
    pub(super) job: u32,
    /// The step of the search. A multi-key operation has the same step in the chains of all its
    /// keys.
    pub(super) step: u32,
    /// The event that required the job to be placed.
    pub(super) event: u32,
}

/// The number of states that the search may still look at.
#[derive(Clone, Copy, Debug)]
pub(super) struct Budget {
    pub(super) left: u64,
}

impl Budget {
    /// Returns none if the budget is used up.
    pub(super) fn spend(&mut self, states: usize) -> Option<()> {
        let left = self.left.checked_sub(states as u64);
        self.left = left.unwrap_or_default();
        left.map(drop)
    }
}

/// The chains of jobs of all keys, and the budget.
#[derive(Debug)]
pub(super) struct Log {
    /// The first link marks the beginning of all chains, and belongs to no job.
    pub(super) links: Vec<Link>,
    pub(super) step: u32,
    pub(super) event: u32,
    pub(super) budget: Budget,
}

impl Log {
    pub(super) fn new(budget: Budget) -> Self {
        let beginning = Link { before: 0, job: 0, step: 0, event: 0 };
        Self { links: vec![beginning], step: 0, event: 0, budget }
    }

    fn push(&mut self, before: u32, job: u32) -> u32 {
        let at = u32::try_from(self.links.len()).unwrap_or(u32::MAX);
        self.budget.left = self.budget.left.saturating_sub(1);
        self.links.push(Link { before, job, step: self.step, event: self.event });
        at
    }
}

/// A job that must be placed now.
#[derive(Clone, Copy, Debug)]
pub(super) struct Target<'a> {
    pub(super) job: u32,
    pub(super) effect: &'a KeyEffect,
    /// This operation's bit in the key's bit sets. None for an operation on several keys.
    pub(super) slot: Option<u32>,
}

/// The possible states of one key, and its jobs in progress.
#[derive(Clone, Debug)]
pub(super) struct PossibleStates<const W: usize> {
    pub(super) states: Rc<Vec<State<W>>>,
    /// `reads` and `writes` hold the jobs that concern only this key, were sent and have not
    /// returned. Both lists are in the order of sending.
    reads: Vec<u32>,
    writes: Vec<u32>,
    read_slots: BitSet<W>,
    open_slots: BitSet<W>,
    blind_slots: BitSet<W>,
    append_slots: BitSet<W>,
}

impl<const W: usize> PossibleStates<W> {
    pub(super) fn new() -> Self {
        let (done, hidden) = (BitSet::EMPTY, BitSet::EMPTY);
        Self {
            states: Rc::new(vec![State { value: NOTHING, trace: 0, done, hidden }]),
            reads: Vec::new(),
            writes: Vec::new(),
            read_slots: BitSet::EMPTY,
            open_slots: BitSet::EMPTY,
            blind_slots: BitSet::EMPTY,
            append_slots: BitSet::EMPTY,
        }
    }

    pub(super) fn open(&mut self, at: u32, job: &Job) {
        match job.role {
            Role::Read => self.read_slots.add(job.slot),
            Role::Unanswered => self.open_slots.add(job.slot),
            Role::Blind => self.blind_slots.add(job.slot),
            Role::Append => self.append_slots.add(job.slot),
            Role::Conditional => {}
        }
        let open = if job.role == Role::Read { &mut self.reads } else { &mut self.writes };
        let place = open.partition_point(|other| *other < at);
        open.insert(place, at);
    }

    pub(super) fn close(&mut self, at: u32, job: &Job) {
        let Self { read_slots, open_slots, blind_slots, append_slots, .. } = self;
        for slots in [read_slots, open_slots, blind_slots, append_slots] {
            slots.remove(job.slot);
        }
        self.reads.retain(|other| *other != at);
        self.writes.retain(|other| *other != at);
    }

    /// The states with the slot of a finished job cleared, and duplicates merged.
    pub(super) fn forget(&self, slot: u32) -> Vec<State<W>> {
        let mut kept = Vec::with_capacity(self.states.len());
        for state in self.states.iter() {
            let mut state = *state;
            state.done.remove(slot);
            self.keep(&mut kept, state);
        }
        kept
    }

    /// Returns true if every continuation of the history that is valid from `other` is also valid
    /// from `one`. The search then does not need `other`.
    fn covers(&self, one: &State<W>, other: &State<W>) -> bool {
        one.value == other.value
            && (0..W).all(|w| {
                let of = |bits: &BitSet<W>| bits.words().get(w).copied().unwrap_or_default();
                let (reads, open) = (of(&self.read_slots), of(&self.open_slots));
                let (done, hidden) = (of(&one.done), of(&one.hidden));
                let (other_done, other_hidden) = (of(&other.done), of(&other.hidden));
                other_done & reads & !done == 0
                    && done & open & !other_done == 0
                    && other_hidden & !hidden == 0
                    && (done ^ other_done) & !(reads | open | hidden) == 0
            })
    }

    /// Returns true if each state in `other` is covered by a state in `states`. Both lists must
    /// belong to the same moment.
    pub(super) fn all_covered(&self, states: &[State<W>], other: &[State<W>]) -> bool {
        other.iter().all(|other| states.iter().any(|one| self.covers(one, other)))
    }

    /// Adds `state` unless a kept state covers it. Removes the kept states that `state` covers.
    fn keep(&self, kept: &mut Vec<State<W>>, state: State<W>) -> bool {
        if kept.iter().any(|other| self.covers(other, &state)) {
            return false;
        }
        kept.retain(|other| !self.covers(&state, other));
        kept.push(state);
        true
    }

    /// Applies every pending read that this state allows. Returns true if any read was applied.
    fn read(&self, state: &mut State<W>, jobs: &[Job], log: &mut Log) -> bool {
        let mut any = false;
        for at in &self.reads {
            let Some(job) = jobs.get(*at as usize) else { continue };
            let Some((_, effect)) = job.single() else { continue };
            if !state.done.has(job.slot) && effect.admits(state.value) {
                state.done.add(job.slot);
                state.trace = log.push(state.trace, *at);
                any = true;
            }
        }
        any
    }

    fn write(&self, state: &State<W>, target: Target<'_>, log: &mut Log) -> State<W> {
        let mut next = *state;
        next.value = target.effect.after(state.value);
        next.trace = log.push(state.trace, target.job);
        if let Some(slot) = target.slot {
            next.done.add(slot);
            next.hidden.remove(slot);
        }
        if target.effect.is_blind() {
            next.hidden.add_all_but(&self.blind_slots, &next.done);
        }
        if target.effect.is_blind() || state.value == UNSEEN {
            next.hidden.add_all_but(&self.append_slots, &next.done);
        }
        next
    }

    /// Returns the possible states after `target` has taken effect. The list is empty if `target`
    /// cannot take effect. Returns none if the budget is used up.
    pub(super) fn place(
        &self,
        target: Target<'_>,
        jobs: &[Job],
        log: &mut Log,
    ) -> Option<Vec<State<W>>> {
        log.budget.spend(W * self.states.len())?;
        let mut reached: Vec<State<W>> = Vec::with_capacity(self.states.len());
        let mut placed: Vec<State<W>> = Vec::with_capacity(self.states.len());
        for state in self.states.iter() {
            let mut state = *state;
            self.read(&mut state, jobs, log);
            if target.slot.is_some_and(|slot| state.done.has(slot)) {
                self.finish(&mut placed, state, target);
            } else {
                self.keep(&mut reached, state);
            }
        }
        let mut at = 0;
        while let Some(state) = reached.get(at).copied() {
            log.budget.spend(W + (reached.len() + placed.len()) / 16)?;
            at += 1;
            if let Some(slot) = target.slot
                && (state.hidden.has(slot) || state.done.has(slot))
            {
                self.finish(&mut placed, state, target);
                if state.done.has(slot) {
                    continue;
                }
            }
            if target.effect.admits(state.value) {
                let mut next = self.write(&state, target, log);
                self.read(&mut next, jobs, log);
                self.finish(&mut placed, next, target);
            }
            self.spread(&state, target, jobs, log, &mut reached);
        }
        Some(placed)
    }

    /// Adds a state in which the target is placed, and clears the target's slot in that state.
    fn finish(&self, placed: &mut Vec<State<W>>, mut state: State<W>, target: Target<'_>) {
        if let Some(slot) = target.slot {
            state.done.remove(slot);
            state.hidden.remove(slot);
        }
        self.keep(placed, state);
    }

    /// Adds the states that one more write can reach from `state`.
    fn spread(
        &self,
        state: &State<W>,
        target: Target<'_>,
        jobs: &[Job],
        log: &mut Log,
        reached: &mut Vec<State<W>>,
    ) {
        for at in &self.writes {
            let Some(job) = jobs.get(*at as usize) else { continue };
            let Some((_, effect)) = job.single() else { continue };
            if *at == target.job || state.done.has(job.slot) || !effect.admits(state.value) {
                continue;
            }
            // A blind write matters even if it does not change the value: it can hide other writes.
            let idle = !effect.is_blind() && effect.after(state.value) == state.value;
            if job.role == Role::Unanswered && (idle || self.waits(job, state, jobs)) {
                continue;
            }
            if job.role == Role::Append && state.value == UNSEEN {
                continue;
            }
            let links = log.links.len();
            let slot = Some(job.slot);
            let mut next = self.write(state, Target { job: *at, effect, slot }, log);
            let read = self.read(&mut next, jobs, log);
            let matters = read
                || job.role == Role::Append
                || (job.role == Role::Conditional && !effect.is_blind())
                || self.is_seen(&next, target, jobs);
            let known = |other: &State<W>| self.covers(other, &next);
            if !matters || reached.iter().any(known) {
                log.links.truncate(links);
                continue;
            }
            reached.push(next);
        }
    }

    /// Returns true if the target or another open job sees the value of this state.
    fn is_seen(&self, state: &State<W>, target: Target<'_>, jobs: &[Job]) -> bool {
        target.effect.sees(state.value)
            || self.writes.iter().filter_map(|at| jobs.get(*at as usize)).any(|job| {
                !state.done.has(job.slot)
                    && job.single().is_some_and(|(_, effect)| effect.sees(state.value))
            })
    }

    /// Returns true if the twin of `job` is still pending and has not taken effect. Twins are
    /// interchangeable, so the search tries them only in the order of sending.
    fn waits(&self, job: &Job, state: &State<W>, jobs: &[Job]) -> bool {
        let twin = job.twin.filter(|twin| self.writes.binary_search(twin).is_ok());
        let twin = twin.and_then(|twin| jobs.get(twin as usize));
        twin.is_some_and(|twin| !state.done.has(twin.slot))
    }
}
