//! The requests and faults of one run. Any part of a plan is a plan, which makes it easy to shrink.

use std::fmt;

use crate::rng::Rng;
use crate::wire::Call;

/// Makes the commands of one version of the program.
pub(super) type Generator = Box<dyn Fn(&mut Rng) -> Result<Call, String>>;

/// Machines count from 0. Those that are no founders can join.
pub(super) const MACHINES: usize = 6;
pub(super) const TICK_MS: u64 = 50;
const HOUR_MS: i64 = 3_600_000;
const STEPS: usize = 170;

#[derive(Clone, Debug)]
pub(super) struct Plan {
    pub(super) seed: u64,
    pub(super) founders: usize,
    pub(super) steps: Vec<Step>,
}

#[derive(Clone, Debug)]
pub(super) struct Step {
    pub(super) tick: u64,
    pub(super) machine: usize,
    pub(super) action: Action,
}

#[derive(Clone, Debug)]
pub(super) enum Action {
    /// A command for each version. The machine writes that of its own.
    Write(Vec<Call>),
    /// The same at each member that believes to lead, bound to its term.
    WriteAsLeader(Vec<Call>),
    /// Repeats one of the last writes with an idempotency key.
    Retry {
        age: usize,
    },
    Read,
    /// Starts the machine. At its first start it joins through this one.
    Start(usize),
    /// Starts this other machine, if it is new, and adds it.
    Add(usize),
    Remove(usize),
    Crash,
    CrashInFlush {
        written: bool,
    },
    Shutdown,
    Pause {
        ticks: u64,
    },
    /// Sets the wall clock, which the commands see while this machine leads.
    SetClock {
        offset_ms: i64,
    },
    /// Drops the packets between the machines in this bit set and the others.
    Partition(u8),
    /// Drops the packets to the machine.
    CutInbound,
    /// Loses, repeats and delays packets.
    Unreliable,
    Heal,
    /// Restarts the machine with this version of the program.
    Install(usize),
    Backup,
    /// Replaces the cluster by one from the last backup.
    Restore,
    /// Replaces the cluster by one from the disks of all its members.
    Recover,
    /// Moves each member to the next machine, all at once, with a new list of peers.
    Move,
    /// Wipes the members in this bit set and reuses their command lines. Then repairs the cluster.
    Wipe {
        set: u8,
        are_survivors_down: bool,
        /// What a client writes at each of them.
        calls: Vec<Call>,
    },
}

impl Plan {
    pub(super) fn random(seed: u64, versions: &[Generator]) -> Result<Self, String> {
        let rng = &mut Rng::new(seed);
        let (founders, mut tick) = ([3, 3, 1, 2, 5][rng.below(5_usize)], 0);
        // Some plans are slow, so that faults outlast timeouts, and some remove many members.
        let (pace, removals) = ([1, 1, 4][rng.below(3_usize)], [0, 8][rng.below(2_usize)]);
        let mut steps = Vec::new();
        let has_disasters = rng.below(4) == 0;
        let calls = |rng: &mut Rng, key: Option<String>| {
            let with_key = |call| Call { idempotency_key: key.clone(), ..call };
            versions.iter().map(|generate| generate(rng).map(with_key)).collect::<Result<_, _>>()
        };
        for number in 0..STEPS {
            // A few gaps are long enough for requests to time out.
            let gap = if rng.below(150) == 0 { 300 } else { [1, 2, 10 * pace][rng.below(3_usize)] };
            tick += rng.below::<u64>(gap);
            let among = if rng.below(2) == 0 { founders } else { MACHINES };
            let action = match rng.below(113 + removals) {
                0..35 => Action::Write(calls(rng, None)?),
                35..50 => Action::Write(calls(rng, Some(number.to_string()))?),
                50..60 => Action::Read,
                60..62 => Action::SetClock { offset_ms: rng.below(2 * HOUR_MS) - HOUR_MS },
                62..78 => Action::Start(rng.below(founders)),
                78..80 => Action::Add(rng.below(MACHINES)),
                80..82 | 113.. => Action::Remove(rng.below(MACHINES)),
                82..84 => Action::Crash,
                84..86 => Action::CrashInFlush { written: rng.below(2) == 0 },
                86 => Action::Shutdown,
                87..89 => Action::Pause { ticks: rng.below(40) },
                89..92 => Action::Partition(rng.below(1 << MACHINES)),
                92 => Action::CutInbound,
                93..96 => Action::Unreliable,
                96..100 => Action::Heal,
                100..102 => Action::WriteAsLeader(calls(rng, None)?),
                102..107 if versions.len() > 1 => {
                    Action::Install(rng.below(versions.len()).max(rng.below(versions.len())))
                }
                107 if has_disasters => Action::Backup,
                108 if has_disasters => match rng.below(6) {
                    0 => Action::Restore,
                    1 => Action::Recover,
                    2 => Action::Move,
                    kind => Action::Wipe {
                        set: rng.below(1 << MACHINES),
                        are_survivors_down: kind > 3,
                        calls: calls(rng, None)?,
                    },
                },
                _ => Action::Retry { age: rng.below(4) },
            };
            steps.push(Step { tick, machine: rng.below(among), action });
        }
        Ok(Self { seed, founders, steps })
    }

    /// Plans with each single write, and then with the first two writes, the first three, and so on.
    pub(super) fn short_plans(&self) -> Vec<Self> {
        let mut writes = self.steps.clone();
        only_writes(&mut writes);
        let parts = writes.chunks(1).chain((2..writes.len()).map(|count| &writes[..count]));
        parts.map(|steps| Self { steps: steps.to_vec(), ..*self }).collect()
    }

    /// Drops steps for as long as the plan `fails`.
    pub(super) fn shrink(&mut self, mut fails: impl FnMut(&Self) -> bool) {
        let mut attempt = |plan: &mut Self, change: &dyn Fn(&mut Vec<Step>)| {
            let mut smaller = plan.clone();
            change(&mut smaller.steps);
            fails(&smaller).then(|| *plan = smaller).is_some()
        };
        let mut size = self.steps.len();
        while size > 0 {
            attempt(self, &only_writes);
            let (mut start, before) = (0, self.steps.len());
            while start < self.steps.len() {
                if !attempt(self, &|steps| drop(steps.drain(start..steps.len().min(start + size))))
                {
                    start += size;
                }
            }
            if size > 1 || self.steps.len() == before {
                size /= 2;
            }
        }
    }
}

/// Most bugs in a command need neither faults nor a second writer.
fn only_writes(steps: &mut Vec<Step>) {
    for step in steps.iter_mut() {
        if let Action::WriteAsLeader(calls) = &step.action {
            step.action = Action::Write(calls.clone());
        }
    }
    steps.retain(|step| matches!(step.action, Action::Write(_)));
    (20..).zip(steps).for_each(|(tick, step)| (step.tick, step.machine) = (tick, 0));
}

impl fmt::Display for Step {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let node = self.machine + 1;
        write!(f, "{} ms: ", self.tick * TICK_MS)?;
        match &self.action {
            Action::Write(calls) => write!(f, "node {node} writes {}", commands(calls)),
            Action::WriteAsLeader(calls) => write!(f, "the leader writes {}", commands(calls)),
            Action::Retry { .. } => {
                write!(f, "node {node} retries a write with the same idempotency key")
            }
            Action::Install(0) => write!(f, "node {node} restarts with the old version"),
            Action::Install(_) => write!(f, "node {node} restarts with the new version"),
            Action::Backup => write!(f, "node {node} takes a backup"),
            Action::Restore => write!(f, "node {node} restores the last backup"),
            Action::Recover => write!(f, "node {node} recovers from all disks"),
            Action::Move => write!(f, "all members move to other addresses"),
            Action::Wipe { set, .. } => write!(f, "nodes {:?} lose their disks", nodes(*set)),
            Action::Read => write!(f, "node {node} reads"),
            Action::Start(_) => write!(f, "node {node} starts"),
            Action::Add(other) => write!(f, "node {node} adds node {}", other + 1),
            Action::Remove(other) => write!(f, "node {node} removes node {}", other + 1),
            Action::Crash => write!(f, "node {node} crashes"),
            Action::CrashInFlush { .. } => write!(f, "node {node} crashes during its next flush"),
            Action::Shutdown => write!(f, "node {node} shuts down"),
            Action::Pause { ticks } => write!(f, "node {node} pauses for {} ms", ticks * TICK_MS),
            Action::SetClock { offset_ms } => {
                write!(f, "the clock of node {node} is off by {offset_ms} ms")
            }
            Action::Partition(set) => {
                write!(f, "nodes {:?} are partitioned from the others", nodes(*set))
            }
            Action::CutInbound => write!(f, "node {node} stops receiving packets"),
            Action::Unreliable => write!(f, "the network drops, duplicates and delays packets"),
            Action::Heal => write!(f, "the network heals"),
        }
    }
}

fn nodes(set: u8) -> Vec<usize> {
    (1..=MACHINES).filter(|node| set >> (node - 1) & 1 == 1).collect()
}

fn commands(calls: &[Call]) -> String {
    Vec::from_iter(calls.iter().map(|it| format!("{:.200}", it.json))).join(", or if upgraded ")
}
