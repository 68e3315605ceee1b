//! Checks during a run whether the results that clients saw are linearizable.

use std::collections::BTreeSet;

use raft_model::linearizability::{
    Answer, Call, Explanation, History, Operation, Outcome, Reason, Verdict, check_within,
};

use crate::world::World;

/// Limit of the states that a check visits. It takes a few milliseconds.
const STATES_MAX: u64 = 30_000;
/// The state limit while the simulation runs. It is lower, so that frames are not delayed.
const QUICK_STATES_MAX: u64 = 1_500;
/// Limit of the writes that are added for values of unknown origin.
const FORGOTTEN_MAX: usize = 200;

/// The verdict on the operations that a world still has in memory.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Linearizability {
    /// One order of the operations explains every result.
    Holds {
        /// The ids of the operations in this order. Operations whose effect no client saw may be
        /// missing.
        witness: Vec<u64>,
    },
    /// No order explains these results.
    Violated(Box<Contradiction>),
    /// The check reached its limit, or too many operations are no longer in memory.
    Undecided,
}

/// Results that no order of the operations explains.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Contradiction {
    /// The operations. The last one contradicts the others.
    pub requests: Vec<u64>,
    /// The earlier send time of the last two operations.
    pub from_us: u64,
    /// The later answer time of the last two operations.
    pub to_us: u64,
    /// Two facts that contradict each other.
    pub reasons: Box<[Reason; 2]>,
    /// Writes were sent more than once, without a session. Each copy may take effect, so
    /// linearizability is not guaranteed.
    pub may_apply_twice: bool,
}

impl Linearizability {
    /// Returns true if one order explains every result.
    pub fn holds(&self) -> bool {
        matches!(self, Self::Holds { .. })
    }
}

/// The latest operations of the clients, and the verdict on them.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct RecentHistory {
    /// Number of operations on keys.
    pub operations: usize,
    /// Number of clients.
    pub clients: usize,
    /// The verdict.
    pub order: Linearizability,
}

impl RecentHistory {
    /// Checks the operations that are in memory. With `quick`, the limit is lower.
    pub fn check(world: &World, quick: bool) -> Self {
        let states_max = if quick { QUICK_STATES_MAX } else { STATES_MAX };
        let check = |history: &History| check(history, world, states_max);
        let mut history = world.recent_history();
        let operations = history.operations().len();
        let clients: BTreeSet<u64> = history.operations().iter().map(|o| o.client).collect();
        // The store may hold values of writes that are not in memory. Add a write for each such
        // value.
        let whole = world.epoch() == 0 && world.requests().count() as u64 == world.last_request();
        let seen = history.clone();
        if !whole {
            add_forgotten_writes(&mut history, |value| !was_written(&seen, value));
        }
        let mut order = check(&history);
        if !whole && matches!(order, Linearizability::Violated(_)) {
            add_forgotten_writes(&mut history, |_| true);
            let excused = !matches!(check(&history), Linearizability::Violated(_));
            order = if excused { Linearizability::Undecided } else { order };
        }
        Self { operations, clients: clients.len(), order }
    }
}

fn check(history: &History, world: &World, states_max: u64) -> Linearizability {
    match check_within(history, states_max) {
        Verdict::Linearizable { witness } => Linearizability::Holds { witness },
        Verdict::Undecided => Linearizability::Undecided,
        Verdict::NotLinearizable(why) => {
            Linearizability::Violated(Box::new(explain(*why, history, world)))
        }
    }
}

fn explain(why: Explanation, history: &History, world: &World) -> Contradiction {
    let Explanation { core, reasons, keys, .. } = why;
    let last = core.get(core.len().saturating_sub(2)..).unwrap_or_default();
    let blamed = || history.operations().iter().filter(|o| last.contains(&o.id));
    let concerned = |id: u64| {
        let request = world.request(id);
        request.filter(|r| keys.iter().any(|key| r.op.touches_key(key)))
    };
    let sent_again = history.operations().iter().filter_map(|o| concerned(o.id));
    let may_apply_twice = sent_again.into_iter().any(|request| {
        request.op.is_write() && request.session.is_none() && request.may_come_twice()
    });
    Contradiction {
        from_us: blamed().map(|o| o.invoked).min().unwrap_or(0),
        to_us: blamed().filter_map(Operation::returned).max().unwrap_or(0),
        requests: core,
        reasons,
        may_apply_twice,
    }
}

/// A value that was read. `at_us` is when the answer came.
struct Read<'a> {
    key: &'a str,
    value: &'a str,
    at_us: u64,
}

/// Adds a write for each value that was read and for which `forgotten` returns true.
fn add_forgotten_writes(history: &mut History, forgotten: impl Fn(&Read<'_>) -> bool) {
    let mut values = BTreeSet::new();
    for operation in history.operations() {
        let Outcome::Done { at, answer } = &operation.outcome else { continue };
        reads(&operation.call, answer, &mut |key, value| {
            if forgotten(&Read { key, value, at_us: *at }) {
                values.insert((key.to_owned(), value.to_owned()));
            }
        });
    }
    let known = history.operations().iter().map(|operation| operation.id).max().unwrap_or(0);
    for (id, (key, value)) in (known + 1..).zip(values).take(FORGOTTEN_MAX) {
        let (call, outcome) = (Call::Put { key, value }, Outcome::Unknown);
        // This cannot fail: the id is new, and there is no answer.
        let _ = history.push(Operation { id, client: 0, invoked: 0, call, outcome });
    }
}

/// Calls `each` with every key and value in an answer.
fn reads<'a>(call: &'a Call, answer: &'a Answer, each: &mut dyn FnMut(&'a str, &'a str)) {
    match (call, answer) {
        (Call::Get { key }, Answer::Value(Some(value)))
        | (Call::Cas { key, .. }, Answer::Swapped { found: Some(Some(value)), .. }) => {
            each(key, value);
        }
        (Call::Scan { .. }, Answer::Pairs(pairs)) => {
            pairs.iter().for_each(|(key, value)| each(key, value));
        }
        (Call::Batch(calls), Answer::Batch(answers)) => {
            calls.iter().zip(answers).for_each(|(call, answer)| reads(call, answer, each));
        }
        _ => {}
    }
}

/// Returns true if a write in memory may have written the value.
fn was_written(history: &History, read: &Read<'_>) -> bool {
    fn writes(call: &Call, read: &Read<'_>) -> bool {
        match call {
            Call::Put { key, value } => key == read.key && value == read.value,
            Call::Cas { key, new, .. } => key == read.key && new.as_deref() == Some(read.value),
            Call::Batch(calls) => calls.iter().any(|call| writes(call, read)),
            _ => false,
        }
    }
    let before = history.operations().iter().filter(|write| write.invoked <= read.at_us);
    before.into_iter().any(|write| writes(&write.call, read))
}

#[cfg(test)]
mod tests {
    use raft_model::invariants::Invariant;
    use raft_model::scenario::{ClientFault, Command, Op, Scenario, Settings, Span};

    use super::*;
    use crate::world::Resume;

    fn put(key: &str, value: &str) -> Op {
        Op::Put { key: key.into(), value: value.into() }
    }

    fn get(key: &str) -> Op {
        Op::Get { key: key.into() }
    }

    fn ask(world: &mut World, op: Op, to: Option<u64>, wait_ms: u64) -> u64 {
        world.apply(Command::Request { client: 0, op, to }).unwrap();
        world.run_until(world.now_us() + wait_ms * 1_000);
        world.last_request()
    }

    #[test]
    fn a_correct_run_is_linearizable_and_counts_its_operations() {
        let mut world = World::new(&Scenario::new(1)).unwrap();
        world.run_until(2_000_000);
        ask(&mut world, put("k", "1"), None, 500);
        ask(&mut world, get("k"), None, 500);
        let view = RecentHistory::check(&world, false);
        assert_eq!((view.operations, view.clients), (2, 1));
        assert_eq!(view.order, Linearizability::Holds { witness: vec![1, 2] });
    }

    /// The gallery's lesson of bug 12: a deposed leader answers reads without asking whether it
    /// still leads.
    #[test]
    fn a_stale_read_is_marked_together_with_the_write_that_it_misses() {
        let settings = Settings { tick_us: 50_000, election_tick: 60, ..Settings::default() };
        let scenario = Scenario { bug: Some(12), settings, ..Scenario::new(1) };
        let mut world = World::new(&scenario).unwrap();
        world.run_until(100_000);
        world.apply(Command::Campaign { peer: 1 }).unwrap();
        world.run_until(600_000);
        let old = ask(&mut world, put("x", "old"), None, 500);
        world.apply(Command::Partition { groups: vec![vec![1, 2]] }).unwrap();
        world.apply(Command::Campaign { peer: 3 }).unwrap();
        world.run_until(world.now_us() + 500_000);
        let new = ask(&mut world, put("x", "new"), Some(3), 500);
        assert!(RecentHistory::check(&world, false).order.holds());
        let asked_us = world.now_us();
        let read = ask(&mut world, get("x"), Some(1), 500);
        assert_eq!(world.violation().unwrap().invariant, Invariant::ReadFreshness);
        let Linearizability::Violated(why) = RecentHistory::check(&world, false).order else {
            panic!("it is stale")
        };
        assert_eq!(why.requests, [old, new, read]);
        assert!(why.from_us < asked_us && asked_us < why.to_us, "{why:?}");
        let [_, Reason::HasNoPlace { operation }] = &*why.reasons else { panic!("{why:?}") };
        assert!(!why.may_apply_twice && operation.id == read, "{why:?}");
    }

    #[test]
    fn without_sessions_a_write_that_comes_twice_may_break_the_order_and_that_is_said() {
        let found = (1..40).find_map(|seed| {
            let mut world = World::new(&Scenario::new(seed)).unwrap();
            world.run_until(2_000_000);
            let delay = Span { min_us: 300_000, max_us: 500_000 };
            let fault = ClientFault::Replay { permille: 500, delay };
            world.apply(Command::Clients { fault }).unwrap();
            for round in 0..20 {
                ask(&mut world, put("x", &format!("{round}")), None, 180);
                ask(&mut world, get("x"), None, 180);
            }
            match RecentHistory::check(&world, false).order {
                Linearizability::Violated(why) => Some(why),
                _ => None,
            }
        });
        assert!(found.unwrap().may_apply_twice);
    }

    #[test]
    fn values_from_before_the_history_are_no_contradiction() {
        let mut world = World::new(&Scenario::new(1)).unwrap();
        world.run_until(2_000_000);
        ask(&mut world, put("k", "kept"), None, 900);
        let disks = world.nodes().map(|(id, node)| (id, node.disk().clone())).collect();
        let resume = Resume {
            now_us: world.now_us(),
            epoch: 1,
            last_request: 1,
            disks,
            ..Resume::default()
        };
        let mut world = World::resume(&Scenario::new(1), resume).unwrap();
        world.run_until(world.now_us() + 2_000_000);
        ask(&mut world, get("k"), None, 500);
        ask(&mut world, put("k", "new"), None, 500);
        ask(&mut world, get("k"), None, 500);
        assert!(RecentHistory::check(&world, false).order.holds());
    }
}
