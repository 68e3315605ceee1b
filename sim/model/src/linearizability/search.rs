//! The search for an order (Wing & Gong 1993, Lowe 2017, Horn & Kroening 2015).
//!
//! The search works on a part of the history: the *jobs* that concern certain keys. `partition.rs`
//! makes the parts, and explains jobs, slots and twins.
//!
//! The search goes from answer to answer. Single-key operations need no search, see
//! `possible_states.rs`. Only the positions of multi-key operations are searched: first as late as
//! possible, then earlier. Three techniques keep the search short:
//!
//! - A *dead end* is a state from which no valid order continues. The search records which keys
//!   caused it. It then jumps back to the last choice that concerns one of these keys, and skips
//!   the choices in between.
//! - The search remembers the possible states of these keys at the dead end. If it comes back with
//!   the same states or a subset of them, it fails at once, whatever the other keys hold.
//! - After backtracking, the search first tries to place an operation where it fitted before.

use std::collections::BTreeMap;
use std::rc::Rc;

use super::bitset::GrowingSet;
use super::key_effects::{KeyEffect, NOTHING, UNSEEN};
use super::partition::{Event, Job, KeyGroup, Kind, Role};
use super::possible_states::{Budget, Link, Log, PossibleStates, State, Target};
use crate::sorting;

/// The result of a search.
#[derive(Debug)]
pub(super) enum Ending {
    /// There is an order. For each operation: the moment by which it must take effect, and its
    /// index.
    Found(Vec<(u32, usize)>),
    /// There is no order.
    Refuted {
        /// The moment of the first answer that no order explains.
        moment: u32,
        /// The operation that got this answer.
        operation: usize,
        /// The keys that caused the failure, by their index in the part.
        keys: Vec<usize>,
    },
    /// The budget was too small, or too many operations were in progress at once.
    GaveUp,
}

/// Searches for an order of the operations of `part`.
pub(super) fn search(part: &KeyGroup, budget: &mut Budget) -> Ending {
    match part.slots {
        0..=64 => run::<1>(part, budget),
        65..=256 => run::<4>(part, budget),
        257..=2_048 => run::<32>(part, budget),
        2_049..=16_384 => run::<256>(part, budget),
        _ => Ending::GaveUp,
    }
}

fn run<const W: usize>(part: &KeyGroup, budget: &mut Budget) -> Ending {
    let mut search = Search::<W>::new(part, *budget);
    let ending = search.run();
    *budget = search.log.budget;
    ending.unwrap_or(Ending::GaveUp)
}

/// The keys that caused a dead end.
type BlamedKeys = GrowingSet;

/// A choice that the search makes before it handles an answer.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum Choice {
    /// Let an operation on several keys take effect.
    Place(u32),
    /// Handle the answer now, without placing another operation before it.
    Proceed,
}

/// The data needed to undo one change.
#[derive(Debug)]
enum Undo<const W: usize> {
    States(u32, Rc<Vec<State<W>>>),
    Opened(u32),
    Closed(u32),
    Placed(u32),
}

/// A point of the search that has several choices. Backtracking returns to it.
#[derive(Debug)]
struct Node {
    /// The position of the event.
    event: usize,
    /// The length of the undo list at this node; `links` is the length of the link list.
    /// Backtracking truncates both lists to these lengths.
    undo: usize,
    links: usize,
    step: u32,
    /// The present choice.
    choice: Choice,
    /// True if [`Choice::Proceed`] was already tried here.
    proceeded: bool,
    /// The jobs that the search has already tried to place at this node.
    tried: Vec<u32>,
    /// Unanswered jobs that the search tried here, and that changed none of the keys in `blame`.
    /// The search tries them again if `blame` grows.
    idle: Vec<u32>,
    blame: Option<BlamedKeys>,
}

/// The search remembers where it failed, so that it does not try the same again. It keeps the
/// states of the keys that caused the failure, and the multi-key operations on these keys that had
/// not taken effect.
#[derive(Debug)]
struct DeadEnd<const W: usize> {
    blame: BlamedKeys,
    states: Vec<(usize, Rc<Vec<State<W>>>)>,
    missing: Vec<u32>,
}

/// The position of a job within one step of the search: before the step's multi-key operation, that
/// operation itself, or after it.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
enum StepPart {
    Before,
    Several,
    After,
}

/// Number of dead ends that are remembered for each moment.
const DEAD_ENDS_MAX: usize = 64;

struct Search<'a, const W: usize> {
    part: &'a KeyGroup,
    possible_states: Vec<PossibleStates<W>>,
    /// Operations on several keys that were sent and have not returned.
    several: Vec<u32>,
    placed: Vec<bool>,
    /// For each operation: the event at which it was last placed successfully.
    fitted: Vec<Option<usize>>,
    log: Log,
    undo: Vec<Undo<W>>,
    nodes: Vec<Node>,
    dead: BTreeMap<usize, Vec<DeadEnd<W>>>,
    at: usize,
    furthest: usize,
}

/// The result of a step. An impossible step returns the keys that are to blame.
type Step = Result<(), BlamedKeys>;

impl<'a, const W: usize> Search<'a, W> {
    fn new(part: &'a KeyGroup, budget: Budget) -> Self {
        Self {
            part,
            possible_states: (0..part.keys).map(|_| PossibleStates::new()).collect(),
            several: Vec::new(),
            placed: vec![false; part.jobs.len()],
            fitted: vec![None; part.jobs.len()],
            log: Log::new(budget),
            undo: Vec::new(),
            nodes: Vec::new(),
            dead: BTreeMap::new(),
            at: 0,
            furthest: 0,
        }
    }

    /// Returns none if the budget is used up.
    fn run(&mut self) -> Option<Ending> {
        while let Some(event) = self.part.events.get(self.at).copied() {
            let step = match event.kind {
                Kind::Invoke => {
                    self.open(event.job);
                    self.at += 1;
                    Ok(())
                }
                Kind::Forget => {
                    self.forget(event.job);
                    Ok(())
                }
                Kind::Return => self.answer(event)?,
            };
            if let Err(blame) = step
                && let Err(keys) = self.backtrack(blame)?
            {
                let event = self.part.events.get(self.furthest)?;
                let operation = self.part.jobs.get(event.job as usize)?.operation;
                let keys = keys.iter().collect();
                return Some(Ending::Refuted { moment: event.moment, operation, keys });
            }
        }
        Some(Ending::Found(self.order()))
    }

    fn job(&self, at: u32) -> Option<&'a Job> {
        self.part.jobs.get(at as usize)
    }

    fn possible(&mut self, key: u32) -> Option<&mut PossibleStates<W>> {
        self.possible_states.get_mut(key as usize)
    }

    fn is_placed(&self, job: u32) -> bool {
        self.placed.get(job as usize).copied().unwrap_or_default()
    }

    fn touches(&self, job: u32, blame: &BlamedKeys) -> bool {
        let effects = self.job(job).map(|job| job.effects.iter());
        effects.is_some_and(|mut effects| effects.any(|(key, _)| blame.has(*key as usize)))
    }

    /// Returns true if placing job `at` may resolve the dead end that the keys in `blame` caused.
    /// An unanswered job can help only while some operation can still see its writes, and only
    /// after its twin was placed.
    fn matters(&self, at: u32, blame: &BlamedKeys, moment: u32) -> bool {
        let Some(job) = self.job(at) else { return false };
        if job.role != Role::Unanswered {
            return self.touches(at, blame);
        }
        let mut seen = job.effects.iter().zip(&job.seen);
        job.twin.is_none_or(|twin| self.is_placed(twin) || !self.several.contains(&twin))
            && seen.any(|((key, _), until)| *until >= moment && blame.has(*key as usize))
    }

    fn open(&mut self, at: u32) {
        let Some(job) = self.job(at) else { return };
        match job.single() {
            Some((key, _)) => {
                if let Some(possible) = self.possible(key) {
                    possible.open(at, job);
                }
            }
            None => self.several.push(at),
        }
        self.undo.push(Undo::Opened(at));
    }

    fn close(&mut self, at: u32) {
        let Some(job) = self.job(at) else { return };
        match job.single() {
            Some((key, _)) => {
                if let Some(possible) = self.possible(key) {
                    possible.close(at, job);
                }
            }
            None => self.several.retain(|other| *other != at),
        }
        self.undo.push(Undo::Closed(at));
        self.at += 1;
    }

    fn forget(&mut self, at: u32) {
        if let Some(job) = self.job(at)
            && let Some((key, _)) = job.single()
            && let Some(states) = self.possible(key).map(|possible| possible.forget(job.slot))
        {
            self.set(key, states);
        }
        self.close(at);
    }

    fn set(&mut self, key: u32, states: Vec<State<W>>) {
        if let Some(possible) = self.possible(key) {
            let before = std::mem::replace(&mut possible.states, Rc::new(states));
            self.undo.push(Undo::States(key, before));
        }
    }

    /// Handles an answer. Other operations may have to take effect before it.
    fn answer(&mut self, event: Event) -> Option<Step> {
        self.furthest = self.furthest.max(self.at);
        self.log.event = u32::try_from(self.at).ok()?;
        let mut missing = self.several.iter().copied().filter(|job| !self.is_placed(*job));
        let Some(first) = missing.next() else { return self.proceed(event) };
        let fits = |job: &u32| self.fitted.get(*job as usize) == Some(&Some(self.at));
        let choice = match [first].into_iter().chain(missing).find(fits) {
            Some(job) => Choice::Place(job),
            None if self.must_place(event) => Choice::Place(event.job),
            None => Choice::Proceed,
        };
        if let Some(blame) = self.find_dead_end()? {
            return Some(Err(blame));
        }
        self.nodes.push(Node {
            event: self.at,
            undo: self.undo.len(),
            links: self.log.links.len(),
            step: self.log.step,
            choice,
            proceeded: false,
            tried: Vec::new(),
            idle: Vec::new(),
            blame: None,
        });
        self.choose(choice, event)
    }

    fn must_place(&self, event: Event) -> bool {
        let several = self.job(event.job).is_some_and(|job| job.single().is_none());
        several && !self.is_placed(event.job)
    }

    fn choose(&mut self, choice: Choice, event: Event) -> Option<Step> {
        self.log.budget.spend(1)?;
        if let Some(node) = self.nodes.last_mut() {
            node.choice = choice;
            match choice {
                Choice::Place(job) => node.tried.push(job),
                Choice::Proceed => node.proceeded = true,
            }
        }
        match choice {
            Choice::Place(job) => self.place(job),
            Choice::Proceed => self.proceed(event),
        }
    }

    /// Handles the answer of a single-key operation, or of a multi-key operation that is already
    /// placed.
    fn proceed(&mut self, event: Event) -> Option<Step> {
        let job = self.job(event.job)?;
        if let Some((key, effect)) = job.single() {
            let target = Target { job: event.job, effect, slot: Some(job.slot) };
            let states = self.compute(key, target)?;
            if states.is_empty() {
                return Some(Err(BlamedKeys::of(key as usize)));
            }
            self.log.step += 1;
            self.set(key, states);
        }
        self.close(event.job);
        Some(Ok(()))
    }

    fn compute(&mut self, key: u32, target: Target<'_>) -> Option<Vec<State<W>>> {
        self.possible_states.get(key as usize)?.place(target, &self.part.jobs, &mut self.log)
    }

    /// Places a multi-key operation. The keys that caused the last dead end are handled first.
    fn place(&mut self, at: u32) -> Option<Step> {
        let job = self.job(at)?;
        let blame = self.nodes.last().and_then(|node| node.blame.clone()).unwrap_or_default();
        let (first, then): (Vec<_>, Vec<_>) =
            job.effects.iter().partition(|(key, _)| blame.has(*key as usize));
        let mut next = Vec::with_capacity(job.effects.len());
        let mut idle = job.role == Role::Unanswered && !first.is_empty();
        for (key, effect) in &first {
            match self.compute(*key, Target { job: at, effect, slot: None })? {
                states if states.is_empty() => return Some(Err(BlamedKeys::of(*key as usize))),
                states => {
                    let possible = self.possible_states.get(*key as usize)?;
                    idle = idle && possible.all_covered(&possible.states, &states);
                    next.push((*key, states));
                }
            }
        }
        if idle {
            let node = self.nodes.last_mut()?;
            node.tried.retain(|tried| *tried != at);
            node.idle.push(at);
            return Some(Err(blame));
        }
        for (key, effect) in then {
            match self.compute(*key, Target { job: at, effect, slot: None })? {
                states if states.is_empty() => return Some(Err(BlamedKeys::of(*key as usize))),
                states => next.push((*key, states)),
            }
        }
        for (key, states) in next {
            self.set(key, states);
        }
        *self.placed.get_mut(at as usize)? = true;
        *self.fitted.get_mut(at as usize)? = Some(self.at);
        self.undo.push(Undo::Placed(at));
        self.log.step += 1;
        Some(Ok(()))
    }

    /// Returns to the last choice that could have made a difference, and tries an alternative.
    /// Returns an error if no alternative is left.
    fn backtrack(&mut self, mut blame: BlamedKeys) -> Option<Step> {
        while let Some(node) = self.nodes.last() {
            let (undo, links, step, event) = (node.undo, node.links, node.step, node.event);
            let irrelevant = match node.choice {
                Choice::Place(job) => !node.idle.contains(&job) && !self.touches(job, &blame),
                Choice::Proceed => false,
            };
            self.take_back(undo, links, step);
            self.at = event;
            if irrelevant {
                self.nodes.pop();
                continue;
            }
            let event = *self.part.events.get(event)?;
            let node = self.nodes.last_mut()?;
            let all = node.blame.get_or_insert_default();
            if all.add_all(&blame) {
                node.idle.clear();
            }
            let all = all.clone();
            match self.next_choice(event, &all) {
                Some(choice) => {
                    self.log.event = u32::try_from(self.at).ok()?;
                    match self.choose(choice, event)? {
                        Ok(()) => return Some(Ok(())),
                        Err(next) => blame = next,
                    }
                }
                None => {
                    let node = self.nodes.pop()?;
                    if node.tried.len() + usize::from(node.proceeded) > 1 {
                        self.remember_dead_end(&all)?;
                    }
                    blame = all;
                }
            }
        }
        Some(Err(blame))
    }

    /// Returns the next untried choice of the last node that can affect the keys in `blame`.
    fn next_choice(&self, event: Event, blame: &BlamedKeys) -> Option<Choice> {
        let node = self.nodes.last()?;
        // Always try to proceed without a placement first, unless the job must be placed.
        if self.must_place(event) {
            if !node.tried.contains(&event.job) {
                return Some(Choice::Place(event.job));
            }
        } else if !node.proceeded {
            return Some(Choice::Proceed);
        }
        let untried = |job: &u32| {
            !self.is_placed(*job)
                && !node.tried.contains(job)
                && !node.idle.contains(job)
                && self.matters(*job, blame, event.moment)
        };
        let mut untried = self.several.iter().copied().filter(untried);
        untried.next().map(Choice::Place)
    }

    fn take_back(&mut self, undo: usize, links: usize, step: u32) {
        while self.undo.len() > undo {
            match self.undo.pop() {
                Some(Undo::States(key, states)) => {
                    if let Some(possible) = self.possible(key) {
                        possible.states = states;
                    }
                }
                Some(Undo::Opened(at)) => match self.job(at).map(|job| (job, job.single())) {
                    Some((job, Some((key, _)))) => {
                        if let Some(possible) = self.possible(key) {
                            possible.close(at, job);
                        }
                    }
                    _ => self.several.retain(|other| *other != at),
                },
                Some(Undo::Closed(at)) => match self.job(at).map(|job| (job, job.single())) {
                    Some((job, Some((key, _)))) => {
                        if let Some(possible) = self.possible(key) {
                            possible.open(at, job);
                        }
                    }
                    _ => {
                        let place = self.several.partition_point(|other| *other < at);
                        self.several.insert(place, at);
                    }
                },
                Some(Undo::Placed(at)) => {
                    if let Some(placed) = self.placed.get_mut(at as usize) {
                        *placed = false;
                    }
                }
                None => {}
            }
        }
        self.log.links.truncate(links);
        self.log.step = step;
    }

    /// Returns the multi-key operations on the keys in `blame` that were sent and have not taken
    /// effect.
    fn missing(&self, blame: &BlamedKeys) -> Vec<u32> {
        let missing = |job: &u32| !self.is_placed(*job) && self.touches(*job, blame);
        self.several.iter().copied().filter(missing).collect()
    }

    /// Stores the states that led to a dead end, so that `find_dead_end` can avoid the same search.
    /// Returns none if the budget is used up.
    fn remember_dead_end(&mut self, blame: &BlamedKeys) -> Option<()> {
        let states = blame.iter().filter_map(|key| {
            self.possible_states.get(key).map(|possible| (key, Rc::clone(&possible.states)))
        });
        let states: Vec<_> = states.collect();
        self.log.budget.spend(states.len())?;
        let dead = DeadEnd { blame: blame.clone(), states, missing: self.missing(blame) };
        let all = self.dead.entry(self.at).or_default();
        if all.len() >= DEAD_ENDS_MAX {
            all.remove(0);
        }
        all.push(dead);
        Some(())
    }

    /// If the current state is a known dead end, returns the keys that caused it. Otherwise returns
    /// `Some(None)`. Returns `None` if the budget is used up.
    fn find_dead_end(&mut self) -> Option<Option<BlamedKeys>> {
        let Some(all) = self.dead.get(&self.at) else { return Some(None) };
        self.log.budget.spend(all.len())?;
        for dead in all.iter().rev() {
            if self.is_no_better(dead) {
                return Some(Some(dead.blame.clone()));
            }
        }
        Some(None)
    }

    /// Returns true if the current state offers no option that `dead` did not have. The search must
    /// then fail here, too.
    fn is_no_better(&self, dead: &DeadEnd<W>) -> bool {
        let missing = self.missing(&dead.blame);
        let optional = |job: &u32| self.job(*job).is_some_and(|job| job.role == Role::Unanswered);
        missing.iter().all(|job| dead.missing.contains(job))
            && dead.missing.iter().all(|job| missing.contains(job) || optional(job))
            && dead.states.iter().all(|(key, states)| {
                self.possible_states.get(*key).is_some_and(|possible| {
                    Rc::ptr_eq(&possible.states, states)
                        || possible.all_covered(states, &possible.states)
                })
            })
    }

    /// The order that was found.
    fn order(&self) -> Vec<(u32, usize)> {
        let mut order = Vec::new();
        for (key, possible) in (0..).zip(&self.possible_states) {
            // The order within one step: the operations that led to a multi-key operation, then the
            // multi-key operation for all its keys, then the operations that followed.
            let (mut step, mut turn) = (0, StepPart::Before);
            for (at, link) in self.chain(key, possible).into_iter().enumerate() {
                let several = self.job(link.job).is_some_and(|job| job.single().is_none());
                turn = match turn {
                    _ if several => StepPart::Several,
                    StepPart::Several | StepPart::After if link.step == step => StepPart::After,
                    _ => StepPart::Before,
                };
                step = link.step;
                let place = if several { (0, 0) } else { (key, at) };
                order.push((step, turn, place, link));
            }
        }
        sorting::sort_by_key(&mut order, |(step, turn, place, _)| (*step, *turn, *place));
        order.dedup_by_key(|(.., link)| link.job);
        let found = order.iter().filter_map(|(.., link)| {
            let moment = self.part.events.get(link.event as usize)?.moment;
            Some((moment, self.job(link.job)?.operation))
        });
        found.collect()
    }

    /// The operations that led to the state of a key.
    fn chain(&self, key: u32, possible: &PossibleStates<W>) -> Vec<Link> {
        let mut chain = Vec::new();
        let mut at = possible.states.first().map_or(0, |state| state.trace);
        while let Some(link) = self.log.links.get(at as usize).filter(|_| at != 0) {
            chain.push(*link);
            at = link.before;
        }
        chain.reverse();
        let mut placed = vec![false; self.part.jobs.len()];
        for link in &chain {
            if let Some(placed) = placed.get_mut(link.job as usize) {
                *placed = true;
            }
        }
        // An operation whose effect is never seen goes to the first place where it changes nothing.
        // Such a place is before a blind write. An append also fits wherever the key's text is
        // irrelevant.
        let mut hidden = Vec::new();
        for (at, job) in (0..).zip(&self.part.jobs) {
            let unseen = matches!(job.role, Role::Blind | Role::Append)
                && job.single().is_some_and(|(of, _)| of == key)
                && !placed.get(at as usize).copied().unwrap_or_default();
            if unseen && let Some(place) = self.unseen_position(job, key, &chain) {
                hidden.push((place, at));
            }
        }
        sorting::sort(&mut hidden);
        let mut hidden = hidden.into_iter().peekable();
        let mut whole = Vec::with_capacity(chain.len());
        for (place, link) in chain.into_iter().enumerate() {
            while let Some((_, job)) = hidden.next_if(|(before, _)| *before == place) {
                whole.push(Link { job, ..link });
            }
            whole.push(link);
        }
        whole
    }

    fn unseen_position(&self, job: &Job, key: u32, chain: &[Link]) -> Option<usize> {
        let sent = |link: &Link| {
            self.part.events.get(link.event as usize).is_some_and(|e| e.moment > job.invoked)
        };
        let first = chain.partition_point(|link| !sent(link));
        let mut value = NOTHING;
        let mut hides = |link: &Link| {
            let effects = self.job(link.job).map(|job| job.effects.as_slice()).unwrap_or_default();
            let effect = effects.iter().find(|(of, _)| *of == key).map(|(_, effect)| effect);
            let before = value;
            value = effect.map_or(value, |effect| effect.after(value));
            let is_lost = job.role == Role::Append && before == UNSEEN;
            is_lost || effect.is_some_and(KeyEffect::is_blind)
        };
        let hides: Vec<bool> = chain.iter().map(&mut hides).collect();
        let place = hides.iter().skip(first).position(|hides| *hides);
        place.map(|at| first + at)
    }
}
