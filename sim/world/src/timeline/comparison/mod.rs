//! Runs a second simulation with one setting changed, and finds the first event that differs.

mod setting_change;
#[cfg(test)]
mod tests;

use raft_core::eraftpb::MessageType;
use raft_model::scenario::{Moment, ScenarioError, TimedCommand};

use crate::timeline::{EventRow, FlightRow, Tape, Timeline};
use crate::world::{EventKind, World};

pub use self::setting_change::SettingChange;

/// Memory limit for the history of the second run, in bytes.
const BUDGET: u64 = 24 << 20;
/// Limit of the messages that are listed for one event.
const SENT_MAX: u64 = 40;

/// A summary of the first event that differs, in one of the two runs.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct EventSummary {
    /// The virtual time of the event.
    pub at_us: u64,
    /// The kind of the event.
    pub kind: EventKind,
    /// The id of the event's peer; 0 if the event belongs to no peer.
    pub peer: u64,
    /// Sent messages: type and receivers. A chunk of a snapshot has no type.
    pub sent: Vec<(Option<MessageType>, Vec<u64>)>,
}

/// The first event in which two runs differ.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Divergence {
    /// The number of the event.
    pub event: u64,
    /// The event in the present run. None if it has no such event.
    pub here: Option<EventSummary>,
    /// The event in the second run. None if that run has no such event.
    pub there: Option<EventSummary>,
}

/// The position up to which the two histories were compared.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
struct CompareProgress {
    /// The last event that is the same in both runs.
    event: u64,
    /// The last message that is the same in both runs.
    flight: u64,
}

/// Compares two runs. The "present run" is the one that the user controls. The "second run" has one
/// setting changed, and gets the same commands at the same times.
#[derive(Debug)]
pub struct Comparison {
    change: SettingChange,
    other: Timeline,
    /// The id of the present run's branch. `done` counts the branch's commands that the second run
    /// has applied.
    branch: u64,
    done: usize,
    progress: CompareProgress,
    divergence: Option<Divergence>,
    /// The first events of the present run are no longer in memory, so nothing can be compared.
    forgotten: bool,
    /// The second run has not reached the present time yet.
    behind: bool,
}

impl Comparison {
    /// Starts the second run from the same beginning.
    ///
    /// # Errors
    /// The changed scenario is not valid.
    pub fn new(here: &Timeline, change: SettingChange) -> Result<Self, ScenarioError> {
        let mut scenario = change.apply_to(&here.scenario());
        let with_renewal = |timed: TimedCommand| {
            let (at_us, renewal) = (timed.at_us, change.renewal_after(&timed.command));
            [Some(timed), renewal.map(|command| TimedCommand { at_us, command })]
        };
        scenario.commands =
            scenario.commands.into_iter().flat_map(with_renewal).flatten().collect();
        let mut world = World::new(&scenario)?;
        // The description of the difference needs the decisions inside the peers.
        world.listen();
        world.observe_like(here.world());
        // A bug that both runs share may be the secret of a puzzle.
        if matches!(change, SettingChange::Bug(_)) {
            world.compare_answers_if_buggy();
        }
        let other = Timeline::with_budget(world, BUDGET);
        let start = here.start();
        let forgotten = here.tape().first_event() > start.events + 1 || start != other.start();
        let first = |tape: &Tape| (1..=SENT_MAX).find(|&id| tape.flight(id).is_some());
        let flight = first(here.tape()).unwrap_or(1) - 1;
        Ok(Self {
            change,
            other,
            branch: here.branch().id(),
            done: here.branch().commands().count(),
            progress: CompareProgress { event: start.events, flight },
            divergence: None,
            forgotten,
            behind: true,
        })
    }

    /// The setting in which the second run differs.
    pub fn change(&self) -> SettingChange {
        self.change
    }

    /// The second run, with its history.
    pub fn timeline(&self) -> &Timeline {
        &self.other
    }

    /// The second world. It follows the time of the present one.
    pub fn world(&self) -> &World {
        self.other.world()
    }

    /// The first event that differs, as far as the runs were compared.
    pub fn divergence(&self) -> Option<&Divergence> {
        self.divergence.as_ref()
    }

    /// Returns true if the first events are no longer in memory, so that nothing can be compared.
    pub fn is_forgotten(&self) -> bool {
        self.forgotten
    }

    /// Returns true until the second run has reached the present time.
    pub fn is_behind(&self) -> bool {
        self.behind
    }

    /// Advances the second run to the present time while `in_time` returns true, and compares the
    /// new events.
    pub fn follow(&mut self, here: &Timeline, in_time: impl Fn() -> bool) {
        self.behind = !self.take_commands(here, &in_time) || !self.seek_to(here, &in_time);
        if self.divergence.is_none() && !self.forgotten {
            self.search(here.tape());
        }
    }

    /// Applies new commands of the present run to the second one. Returns false if time ran out.
    fn take_commands(&mut self, here: &Timeline, in_time: &impl Fn() -> bool) -> bool {
        let branch = here.branch();
        let new: Vec<_> = branch.commands().skip(self.done).map(|(_, timed)| timed).collect();
        let late = |timed: &&&TimedCommand| timed.at_us < self.other.head().at_us;
        if branch.id() != self.branch || new.first().is_some_and(|timed| late(&timed)) {
            // The user has switched branches or changed the past. Restart the comparison.
            if let Ok(anew) = Self::new(here, self.change) {
                *self = anew;
            }
            return true;
        }
        for timed in new {
            self.other.go_to(self.other.head());
            if !self.other.run_until(timed.at_us, in_time) {
                return false;
            }
            // Ignore the error. After a violation the second world accepts no commands, and it
            // stays at the violation so that the user can see it.
            let _ = self.other.apply(self.change.command_for_second_run(&timed.command));
            let _ = self.change.renewal_after(&timed.command).map(|it| self.other.apply(it));
            self.done += 1;
        }
        true
    }

    /// Moves the second run to the present time. Before the difference, it also moves to the same
    /// event as the present run. Returns false if time ran out.
    fn seek_to(&mut self, here: &Timeline, in_time: &impl Fn() -> bool) -> bool {
        let Moment { events, at_us } = here.moment();
        let there = self.other.moment();
        if there.at_us == at_us && (there.events == events || self.has_diverged_by(events)) {
            return true;
        }
        if at_us < self.other.head().at_us {
            self.other.go_to_time(at_us);
        } else if !self.other.run_until(at_us, in_time) {
            return false;
        }
        // Several events may have the same time. Before the difference, both runs must stop after
        // the same event.
        if !self.has_diverged_by(events) && self.other.moment().events > events {
            self.other.go_to(Moment { events, at_us });
        }
        true
    }

    /// Returns true if event `events` comes after the difference, or if nothing can be compared.
    fn has_diverged_by(&self, events: u64) -> bool {
        let after = |divergence: &Divergence| events > divergence.event;
        self.forgotten || self.divergence.as_ref().is_some_and(after)
    }

    fn search(&mut self, here: &Tape) {
        let there = self.other.tape();
        let last = here.last_event().min(there.last_event());
        let mut first = None;
        while first.is_none() && self.progress.event < last {
            let number = self.progress.event + 1;
            match (here.event(number), there.event(number)) {
                (Some(a), Some(b)) if !is_same_event(a, b) => first = Some(number),
                _ => self.progress.event = number,
            }
        }
        let sent = loop {
            let id = self.progress.flight + 1;
            break match (here.flight(id), there.flight(id)) {
                (Some(a), Some(b)) if is_same_flight(a, b) => {
                    self.progress.flight = id;
                    continue;
                }
                (Some(a), Some(b)) => Some(a.sent_by.min(b.sent_by)),
                (Some(a), None) => Some(a.sent_by),
                (None, Some(b)) => Some(b.sent_by),
                (None, None) => None,
            };
        };
        // Ignore a difference after event `last`: the run that is behind may still send the same
        // message.
        let sent = sent.filter(|&event| event <= last);
        let Some(event) = [first, sent].into_iter().flatten().min() else { return };
        let summary = |tape| summary(tape, event, self.progress.flight);
        self.progress.event = event - 1;
        self.divergence = Some(Divergence { event, here: summary(here), there: summary(there) });
    }
}

fn is_same_event(a: &EventRow, b: &EventRow) -> bool {
    (a.at_us, a.kind, a.peer, a.subject) == (b.at_us, b.kind, b.peer, b.subject)
}

fn is_same_flight(a: &FlightRow, b: &FlightRow) -> bool {
    let content = |row: &FlightRow| {
        let FlightRow { sent_us, sent_by, term, kind, from, to, entries, .. } = *row;
        (sent_us, sent_by, term, kind, from, to, entries)
    };
    content(a) == content(b)
}

fn summary(tape: &Tape, event: u64, identical_events: u64) -> Option<EventSummary> {
    let row = tape.event(event)?;
    let mut sent: Vec<(Option<MessageType>, Vec<u64>)> = Vec::new();
    let ids = identical_events.saturating_sub(SENT_MAX)..=identical_events + SENT_MAX;
    for flight in ids.filter_map(|id| tape.flight(id)).filter(|row| row.sent_by == event) {
        let kind = MessageType::try_from(i32::from(flight.kind)).ok();
        let to = u64::from(flight.to);
        match sent.iter_mut().find(|(other, _)| *other == kind) {
            Some((_, receivers)) => receivers.push(to),
            None => sent.push((kind, vec![to])),
        }
    }
    Some(EventSummary { at_us: row.at_us, kind: row.kind, peer: row.peer.into(), sent })
}
