//! The record of a branch's history. The page draws the time slider and the space-time diagram from
//! it.
//!
//! The timeline adds a record after each new event, but never during a replay. A tape keeps about
//! [`ROWS_MAX`] events and messages, and a quarter as many marks. It drops older records one chunk
//! at a time. [`Tape::first_event`] returns the first event that is left. The tapes of two branches
//! share the memory of their common past.

use std::sync::Arc;

use super::chunked_list::{CHUNK_LENGTH, ChunkedList};
use super::records::{
    EventRow, FROM_OUTSIDE, Fate, FlightRow, Leadership, Mark, MarkKind, TermRow,
};
use crate::world::{EventKind, World};

/// The number of events, and of messages, that a tape keeps before it drops old ones. A tape may
/// keep fewer if the timeline has several branches.
pub const ROWS_MAX: u64 = 1 << 18;
/// The largest number of events that [`Tape::chain`] returns.
const CHAIN_MAX: usize = 256;

/// The record of a branch's history.
#[derive(Clone, Debug)]
pub struct Tape {
    pub(super) begins_us: u64,
    pub(super) events: ChunkedList<EventRow>,
    pub(super) flights: ChunkedList<FlightRow>,
    /// For each chunk of `flights`: the number of messages in flight, and the latest time at which
    /// a message of the chunk ended.
    pub(super) ends: Vec<(u32, u64)>,
    /// Rare events, such as elections and faults.
    pub(super) marks: ChunkedList<Mark>,
    pub(super) commits: ChunkedList<Mark>,
    pub(super) requests: ChunkedList<Mark>,
    pub(super) commands: ChunkedList<Mark>,
    pub(super) leaderships: ChunkedList<Leadership>,
    pub(super) terms: ChunkedList<TermRow>,
    /// The last recorded term of each peer, by id.
    pub(super) term_of: Vec<u64>,
    pub(super) term: u64,
    /// Numbers of the entries in `leaderships` whose leader still leads.
    pub(super) open_leaderships: Vec<u64>,
    pub(super) committed: u64,
    /// The number of recorded violations.
    pub(super) violations: usize,
    /// The number of the last happening of the world that was recorded.
    pub(super) happened: u64,
}

impl Tape {
    /// The number of the first event in the record.
    pub fn first_event(&self) -> u64 {
        self.events.first()
    }

    /// The number of the last event in the record.
    pub fn last_event(&self) -> u64 {
        self.events.last()
    }

    /// The virtual time from which the record is complete, in microseconds.
    pub fn begins_us(&self) -> u64 {
        self.begins_us
    }

    /// Event `number`. Returns none if it was dropped or did not happen yet.
    pub fn event(&self, number: u64) -> Option<&EventRow> {
        self.events.get(number)
    }

    /// The number of the last event at or before a time. If there is none, returns the number
    /// before the first event.
    pub fn event_at(&self, at_us: u64) -> u64 {
        self.events.partition(|event| event.at_us <= at_us) - 1
    }

    /// The events between two times, both included.
    pub fn events_between(
        &self,
        from_us: u64,
        to_us: u64,
    ) -> impl DoubleEndedIterator<Item = (u64, &EventRow)> {
        let end = self.event_at(to_us);
        let first = self.events.partition(|event| event.at_us < from_us);
        self.events.range(first, end)
    }

    /// The number of the event that scheduled event `number`. Returns none if event `number` came
    /// from outside or was dropped from the tape.
    pub fn cause_of(&self, number: u64) -> Option<u64> {
        let back = self.events.get(number)?.back;
        (back != FROM_OUTSIDE).then(|| number.saturating_sub(back.into()))
    }

    /// Returns event `number` and its chain of causes, as far as the tape reaches back. A chain
    /// ends at a clock tick, because the cause of a tick is only the previous tick.
    pub fn chain(&self, number: u64) -> Vec<u64> {
        let mut chain = Vec::new();
        let mut next = self.events.get(number).map(|_| number);
        while let Some(number) = next.filter(|_| chain.len() < CHAIN_MAX) {
            chain.push(number);
            let ticks = self.events.get(number).is_some_and(|e| e.kind == EventKind::Tick);
            let cause = self.cause_of(number).filter(|_| !ticks);
            next = cause.filter(|&cause| self.events.get(cause).is_some());
        }
        chain
    }

    /// The record of message `id`. Returns none if it was dropped.
    pub fn flight(&self, id: u64) -> Option<&FlightRow> {
        self.flights.get(id)
    }

    /// The messages that were on their way between two times, both included, in the order of
    /// sending.
    pub fn flights_between(&self, from_us: u64, to_us: u64) -> impl Iterator<Item = &FlightRow> {
        let chunks = self.flights.chunks().zip(&self.ends);
        let early = chunks.take_while(move |(chunk, _)| {
            chunk.first().is_some_and(|flight| flight.sent_us <= to_us)
        });
        let some = early.filter(move |(_, (flying, end))| *flying > 0 || *end >= from_us);
        some.flat_map(|(chunk, _)| chunk.iter()).filter(move |flight| {
            flight.sent_us <= to_us && flight.ended_us.is_none_or(|end| end >= from_us)
        })
    }

    /// Rare events between two times: elections, faults, crashes, starts, partitions and the broken
    /// invariant.
    pub fn marks_between(&self, from_us: u64, to_us: u64) -> impl Iterator<Item = &Mark> {
        between(&self.marks, from_us, to_us)
    }

    /// The marks between two times at which the highest committed index rose.
    pub fn commits_between(&self, from_us: u64, to_us: u64) -> impl Iterator<Item = &Mark> {
        between(&self.commits, from_us, to_us)
    }

    /// Returns the mark of the commit at which the entry at `index` first became committed.
    pub fn commit_of(&self, index: u64) -> Option<&Mark> {
        self.commits.get(self.commits.partition(|mark| mark.index < index))
    }

    /// Returns the highest committed index at `at_us`. If that time is before the first recorded
    /// commit, returns the index of that commit minus 1.
    pub fn committed_at(&self, at_us: u64) -> u64 {
        let later = self.commits.partition(|mark| mark.at_us <= at_us);
        match self.commits.get(later - 1) {
            Some(mark) => mark.index,
            None => self.commits.get(later).map_or(0, |mark| mark.index.saturating_sub(1)),
        }
    }

    /// The requests of clients between two times: when they were sent, what happened to each
    /// attempt, and how they ended.
    pub fn requests_between(&self, from_us: u64, to_us: u64) -> impl Iterator<Item = &Mark> {
        between(&self.requests, from_us, to_us)
    }

    /// The commands from outside between two times.
    pub fn commands_between(&self, from_us: u64, to_us: u64) -> impl Iterator<Item = &Mark> {
        between(&self.commands, from_us, to_us)
    }

    /// The last command in event `last` or before it.
    pub fn last_command(&self, last: u64) -> Option<&Mark> {
        self.commands.get(self.commands.partition(|mark| mark.event <= last) - 1)
    }

    /// The leaderships between two times, in the order of election.
    pub fn leaderships_between(
        &self,
        from_us: u64,
        to_us: u64,
    ) -> impl Iterator<Item = &Leadership> {
        let leaderships = self.leaderships.from(0).map(|(_, leadership)| leadership);
        leaderships.filter(move |leadership| {
            leadership.from_us <= to_us && leadership.until_us.is_none_or(|until| until >= from_us)
        })
    }

    /// The changes of terms between two times.
    pub fn terms_between(&self, from_us: u64, to_us: u64) -> impl Iterator<Item = &TermRow> {
        let first = self.terms.partition(|row| row.at_us < from_us);
        let rows = self.terms.from(first).map(|(_, row)| row);
        rows.take_while(move |row| row.at_us <= to_us)
    }

    /// The highest term of all peers at a time, or 0 if the record does not go back so far.
    pub fn term_at(&self, at_us: u64) -> u64 {
        let end = self.terms.partition(|row| row.at_us <= at_us) - 1;
        let mut rows = self.terms.range(0, end).rev().map(|(_, row)| row);
        rows.find(|row| row.highest).map_or(0, |row| row.term)
    }

    /// Creates the tape of a branch that forks at the present event of `world`. Both tapes share
    /// the chunks of their common past.
    pub(super) fn fork(&self, world: &World) -> Self {
        let mut tape = self.clone();
        let last = world.events_handled();
        tape.events.truncate(last);
        tape.flights.truncate(world.flights_sent());
        tape.flights.change(
            |flight| flight.ended_in > last || flight.settled_in > last,
            |flight| {
                flight.settled_in = 0;
                flight.fate = Fate::Waiting;
                if flight.ended_in > last {
                    (flight.ended_in, flight.ended_us, flight.fate) = (0, None, Fate::Flying);
                }
            },
        );
        for marks in [&mut tape.marks, &mut tape.commits, &mut tape.requests, &mut tape.commands] {
            let end = marks.partition(|mark| mark.event <= last) - 1;
            marks.truncate(end);
        }
        tape.leaderships
            .truncate(tape.leaderships.partition(|leadership| leadership.from_event <= last) - 1);
        tape.leaderships.change(
            |leadership| leadership.until_event > last,
            |leadership| (leadership.until_us, leadership.until_event) = (None, 0),
        );
        tape.terms.truncate(tape.terms.partition(|row| row.event <= last) - 1);
        tape.update_derived(world);
        tape
    }

    /// Recomputes the fields that are derived from the lists.
    fn update_derived(&mut self, world: &World) {
        let open = |(number, leadership): (u64, &Leadership)| {
            (leadership.until_event == 0).then_some(number)
        };
        self.open_leaderships = self.leaderships.from(0).filter_map(open).collect();
        self.ends = self.flights.chunks().map(|chunk| ends(chunk)).collect();
        self.committed = self.commits.get(self.commits.last()).map_or(0, |mark| mark.index);
        let terms = |row: (u64, &TermRow)| row.1.highest.then_some(row.1.term);
        self.term = self.terms.from(0).rev().find_map(terms).unwrap_or(self.term);
        self.violations = world.violations().len();
        self.happened = world.happened();
        self.term_of.clear();
        for (_, row) in self.terms.from(0) {
            let at = usize::from(row.peer);
            if self.term_of.len() <= at {
                self.term_of.resize(at + 1, 0);
            }
            self.term_of[at] = row.term;
        }
    }

    /// Drops the oldest chunk of each list that is longer than `rows` allows.
    pub(super) fn bound(&mut self, rows: u64) {
        let most = rows + CHUNK_LENGTH as u64;
        if self.events.len() > most {
            self.events.drop_chunk();
        }
        if self.flights.len() > most {
            self.flights.drop_chunk();
            self.ends.remove(0);
        }
        for marks in [&mut self.marks, &mut self.commits, &mut self.requests, &mut self.commands] {
            if marks.len() > most / 4 {
                marks.drop_chunk();
            }
        }
        if self.leaderships.len() > most / 4 {
            self.leaderships.drop_chunk();
            let first = self.leaderships.first();
            self.open_leaderships.retain(|&number| number >= first);
        }
        if self.terms.len() > most / 4 {
            self.terms.drop_chunk();
        }
        if self.events.first() > 1 {
            let event = self.events.get(self.events.first()).map_or(0, |event| event.at_us);
            self.begins_us = self.begins_us.max(event);
        }
        if self.flights.first() > 1 {
            let flight = self.flights.get(self.flights.first()).map_or(0, |flight| flight.sent_us);
            self.begins_us = self.begins_us.max(flight);
        }
    }

    /// The number of events in the record.
    pub(super) fn rows(&self) -> u64 {
        self.events.len()
    }

    /// The memory addresses of the chunks of events. They show which chunks several tapes share, so
    /// that each chunk is counted once.
    pub(super) fn addresses(&self) -> impl Iterator<Item = usize> {
        self.events.chunks().map(|chunk| Arc::as_ptr(chunk).addr())
    }

    /// The approximate memory of all lists, in bytes, including the chunks that other tapes share.
    pub fn bytes(&self) -> u64 {
        let marks = [&self.marks, &self.commits, &self.requests, &self.commands];
        self.events.len() * size_of::<EventRow>() as u64
            + self.flights.len() * size_of::<FlightRow>() as u64
            + marks.iter().map(|marks| marks.len()).sum::<u64>() * size_of::<Mark>() as u64
            + self.leaderships.len() * size_of::<Leadership>() as u64
            + self.terms.len() * size_of::<TermRow>() as u64
    }
}

/// Returns the number of messages of a chunk that are in flight, and the latest time at which a
/// message of the chunk ended.
pub(super) fn ends(chunk: &[FlightRow]) -> (u32, u64) {
    chunk.iter().fold((0, 0), |(flying, end), flight| match flight.ended_us {
        None => (flying + 1, end),
        Some(at_us) => (flying, end.max(at_us)),
    })
}

fn between(marks: &ChunkedList<Mark>, from_us: u64, to_us: u64) -> impl Iterator<Item = &Mark> {
    let first = marks.partition(|mark| mark.at_us < from_us);
    let marks = marks.from(first).map(|(_, mark)| mark);
    marks.take_while(move |mark| mark.at_us <= to_us)
}

impl MarkKind {
    /// The list that holds marks of this kind.
    pub(super) fn roll(self, tape: &mut Tape) -> &mut ChunkedList<Mark> {
        match self {
            Self::Commit => &mut tape.commits,
            Self::Asked
            | Self::Done
            | Self::Refused
            | Self::Unknown
            | Self::Retried
            | Self::AttemptLost
            | Self::AnswerLost => &mut tape.requests,
            Self::Command => &mut tape.commands,
            _ => &mut tape.marks,
        }
    }
}
