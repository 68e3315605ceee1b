//! A trace: a run as lines of JSON, for other tools and for [`verify`].
//!
//! The first line contains the scenario, and the last one the result. Between them there is a line
//! for each [`Happening`], and a digest after a fixed number of events. [`Trace`] makes one line at
//! a time, so that a run can have any length. A trace from a file is never trusted: [`Verifier`]
//! runs its scenario again and compares every line.
//!
//! Unlike `raft-sim run`, a trace does not judge recovery and linearizability. The page saves and
//! opens traces of up to 32 MiB, which is some minutes of a busy cluster.

mod verify;

use std::collections::VecDeque;

use raft_model::network::MessageInFlight;
use raft_model::scenario::{Quantity, RUN_US_MAX, Scenario, ScenarioError, in_range};
use serde::{Deserialize, Serialize};

use crate::sharing::link::SharedRun;
use crate::sharing::origin::{self, PROGRAM_VERSION};
use crate::world::{Happening, HappeningKind, World};

pub use self::verify::{TraceError, Verifier, verify};

/// Version of the format that this crate writes.
pub(crate) const TRACE_VERSION: u32 = 1;
/// Default number of events between two digests.
const DIGEST_EVERY: u64 = 1_000;
/// The maximum number of events between two lines. It keeps the time to verify a file in proportion
/// to its length.
const DIGEST_EVERY_MAX: u64 = 10_000;
/// The maximum length of the first line. It contains the scenario, so it may be as long as the
/// longest file that the command line reads.
pub const HEADER_BYTES_MAX: usize = 32 << 20;

/// The first line: what was run.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct Header {
    /// The version of the format, see `TRACE_VERSION`.
    pub trace: u32,
    /// The version of the program that wrote the trace. The first version did not write this field.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub program: Option<String>,
    /// Time at which the trace ends, unless an invariant is broken earlier.
    pub until_us: u64,
    /// Events between two digests. It is 1 to 10,000. The line of a digest has `events`, `at_us`
    /// and `digest`.
    pub digest_every: u64,
    /// True if the trace includes the decisions inside the peers.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub inside: bool,
    /// The run.
    pub scenario: Scenario,
}

/// The line of a happening. Fields that do not apply are left out. `n` counts from 1. A tick is an
/// event, too, and event 0 is the start. The `cause` of a command is 0.
#[derive(Serialize)]
struct HappeningLine<'a> {
    n: u64,
    at_us: u64,
    event: u64,
    cause: u64,
    kind: &'static str,
    #[serde(skip_serializing_if = "Option::is_none")]
    peer: Option<u64>,
    #[serde(skip_serializing_if = "Option::is_none")]
    request: Option<u64>,
    #[serde(skip_serializing_if = "Option::is_none")]
    term: Option<u64>,
    #[serde(skip_serializing_if = "Option::is_none")]
    index: Option<u64>,
    #[serde(skip_serializing_if = "Option::is_none")]
    flight: Option<MessageLine<'a>>,
    text: String,
}

/// A message between peers.
#[derive(Serialize)]
struct MessageLine<'a> {
    id: u64,
    from: u64,
    to: u64,
    sent_us: u64,
    #[serde(rename = "type")]
    kind: &'a str,
    term: u64,
    index: u64,
    log_term: u64,
    commit: u64,
    entries: usize,
    reject: bool,
}

#[derive(Serialize)]
struct DigestLine {
    events: u64,
    at_us: u64,
    digest: String,
}

/// The last line: how the run ended.
#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
pub struct Totals {
    /// Number of events.
    pub events: u64,
    /// Number of happenings.
    pub happenings: u64,
    /// Virtual time.
    pub at_us: u64,
    /// The digest at the end.
    pub digest: String,
    /// The last violation, if an invariant was broken.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub violation: Option<Broken>,
}

/// A violation in the form in which a trace writes it.
#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
pub struct Broken {
    /// The id of the invariant.
    pub rule: &'static str,
    /// Time of the violation.
    pub at_us: u64,
    /// The peer that broke the invariant, or 0 if no single peer did.
    pub peer: u64,
    /// The earlier of the two facts that disagree.
    pub before: String,
    /// The later fact, which contradicts `before`.
    pub now: String,
}

#[derive(Serialize)]
struct EndLine<'a> {
    end: &'a Totals,
}

/// Makes the lines of a trace, without line feeds.
#[derive(Clone, Debug)]
pub struct Trace {
    header: Header,
    world: World,
    /// Number of the last happening that was written.
    written: u64,
    lines: VecDeque<String>,
    totals: Option<Totals>,
}

impl Header {
    /// The trace of a whole run.
    pub fn new(scenario: &Scenario) -> Self {
        let until_us = SharedRun::from(scenario.clone()).end_us();
        Self {
            trace: TRACE_VERSION,
            program: Some(PROGRAM_VERSION.into()),
            until_us,
            digest_every: DIGEST_EVERY,
            inside: false,
            scenario: scenario.clone(),
        }
    }

    fn validate(&self) -> Result<(), ScenarioError> {
        if self.program.as_deref().is_some_and(|program| !origin::is_version(program)) {
            return Err(ScenarioError::NoPlainText(Quantity::VersionOfProgram));
        }
        World::validate_scenario(&self.scenario)?;
        let latest_us = SharedRun::from(self.scenario.clone()).end_us().saturating_add(RUN_US_MAX);
        in_range(Quantity::EndOfTrace, self.until_us, 0, latest_us)?;
        in_range(Quantity::EventsBetweenDigests, self.digest_every, 1, DIGEST_EVERY_MAX)
    }
}

impl Trace {
    /// Starts the run of a trace.
    ///
    /// # Errors
    /// Returns an error if the scenario is not valid, or too long for a trace.
    pub fn new(header: Header) -> Result<Self, ScenarioError> {
        header.validate()?;
        let mut world = World::new(&header.scenario)?;
        if header.inside {
            world.listen();
        }
        let first = line(&header);
        let (bytes, bytes_max) = (first.len() as u64, HEADER_BYTES_MAX as u64);
        in_range(Quantity::FirstLineBytes, bytes, 0, bytes_max)?;
        let mut trace =
            Self { header, world, written: 0, lines: VecDeque::from([first]), totals: None };
        trace.write_happenings();
        Ok(trace)
    }

    /// The world at the end of the lines so far.
    pub fn world(&self) -> &World {
        &self.world
    }

    /// The result, after the last line.
    pub fn totals(&self) -> Option<&Totals> {
        self.totals.as_ref().filter(|_| self.lines.is_empty())
    }

    /// Handles one more event, or ends the run.
    fn advance(&mut self) {
        let until_us = self.header.until_us;
        let due = self.world.next_event_us().is_some_and(|next_us| next_us <= until_us);
        if !due || self.world.violation().is_some() {
            self.world.run_until(until_us);
            return self.end();
        }
        self.world.step();
        self.write_happenings();
        let events = self.world.events_handled();
        if events.is_multiple_of(self.header.digest_every) {
            let (at_us, digest) = (self.world.now_us(), digest(&self.world));
            self.lines.push_back(line(&DigestLine { events, at_us, digest }));
        }
    }

    fn write_happenings(&mut self) {
        let written = std::mem::replace(&mut self.written, self.world.happened());
        // The new happenings are the last ones.
        let new = self.world.happenings().rev().take_while(|happening| happening.number > written);
        let mut lines: Vec<_> = new.map(|happening| line(&HappeningLine::of(happening))).collect();
        lines.reverse();
        self.lines.extend(lines);
    }

    fn end(&mut self) {
        let world = &self.world;
        let violation = world.violations().last().map(|violation| Broken {
            rule: violation.invariant.id(),
            at_us: violation.at_us,
            peer: violation.peer,
            before: violation.before.clone(),
            now: violation.now.clone(),
        });
        let totals = Totals {
            events: world.events_handled(),
            happenings: world.happened(),
            at_us: world.now_us(),
            digest: digest(world),
            violation,
        };
        self.lines.push_back(line(&EndLine { end: &totals }));
        self.totals = Some(totals);
    }
}

impl Iterator for Trace {
    type Item = String;

    fn next(&mut self) -> Option<String> {
        loop {
            if let Some(line) = self.lines.pop_front() {
                return Some(line);
            }
            if self.totals.is_some() {
                return None;
            }
            self.advance();
        }
    }
}

fn digest(world: &World) -> String {
    format!("{:016x}", world.digest())
}

fn line(of: &impl Serialize) -> String {
    // This cannot fail: all keys are texts and all numbers are integers.
    serde_json::to_string(of).unwrap_or_default()
}

impl<'a> HappeningLine<'a> {
    fn of(happening: &'a Happening) -> Self {
        let Happening { number, at_us, event, cause, what, .. } = happening;
        let (term, index) = match what {
            HappeningKind::Role { term, .. } => (Some(*term), None),
            HappeningKind::Committed { last, .. } => (Some(last.term), Some(last.index)),
            _ => (None, None),
        };
        Self {
            n: *number,
            at_us: *at_us,
            event: *event,
            cause: *cause,
            kind: kind(what),
            peer: what.peer(),
            request: request(what),
            term,
            index,
            flight: flight(what).map(MessageLine::of),
            text: what.to_string(),
        }
    }
}

impl<'a> MessageLine<'a> {
    fn of(flight: &'a MessageInFlight) -> Self {
        let inner = flight.message.message.as_deref();
        Self {
            id: flight.id,
            from: flight.from,
            to: flight.to,
            sent_us: flight.sent_us,
            kind: inner.map_or("", |message| message.msg_type().as_str_name()),
            term: inner.map_or(0, |message| message.term),
            index: inner.map_or(0, |message| message.index),
            log_term: inner.map_or(0, |message| message.log_term),
            commit: inner.map_or(0, |message| message.commit),
            entries: inner.map_or(0, |message| message.entries.len()),
            reject: inner.is_some_and(|message| message.reject),
        }
    }
}

fn flight(what: &HappeningKind) -> Option<&MessageInFlight> {
    match what {
        HappeningKind::Delivered(flight)
        | HappeningKind::Lost(flight)
        | HappeningKind::Duplicated(flight)
        | HappeningKind::Meddled { flight, .. } => Some(flight),
        _ => None,
    }
}

fn request(what: &HappeningKind) -> Option<u64> {
    match what {
        HappeningKind::Invoked { request, .. }
        | HappeningKind::AttemptLost { request, .. }
        | HappeningKind::AttemptCopied { request, .. }
        | HappeningKind::AnswerLost { request }
        | HappeningKind::Declined { request, .. }
        | HappeningKind::Unanswered { request, .. }
        | HappeningKind::Retried { request, .. }
        | HappeningKind::Ended { request, .. } => Some(*request),
        _ => None,
    }
}

fn kind(what: &HappeningKind) -> &'static str {
    match what {
        HappeningKind::Delivered(_) => "delivered",
        HappeningKind::Lost(_) => "lost",
        HappeningKind::Duplicated(_) => "duplicated",
        HappeningKind::Meddled { .. } => "meddled",
        HappeningKind::Refused { .. } => "refused",
        HappeningKind::Inside { .. } => "inside",
        HappeningKind::Role { .. } => "role",
        HappeningKind::Committed { .. } => "committed",
        HappeningKind::Crashed { .. } => "crashed",
        HappeningKind::Armed { .. } => "armed",
        HappeningKind::Reached { .. } => "reached",
        HappeningKind::Paused { .. } => "paused",
        HappeningKind::Resumed { .. } => "resumed",
        HappeningKind::ClockSet { .. } => "clock_set",
        HappeningKind::DiskSet { .. } => "disk_set",
        HappeningKind::Unsynced { .. } => "unsynced",
        HappeningKind::Torn { .. } => "torn",
        HappeningKind::Started { .. } => "started",
        HappeningKind::Failed { .. } => "failed",
        HappeningKind::Partitioned { .. } => "partitioned",
        HappeningKind::OnlyLinks { .. } => "only_links",
        HappeningKind::Healed => "healed",
        HappeningKind::HealedAll => "healed_all",
        HappeningKind::LinkSet { .. } => "link_set",
        HappeningKind::LossSet { .. } => "loss_set",
        HappeningKind::RuleSet { .. } => "rule_set",
        HappeningKind::RuleEnded { .. } => "rule_ended",
        HappeningKind::Invoked { .. } => "invoked",
        HappeningKind::ClientsSet { .. } => "clients_set",
        HappeningKind::Joining { .. } => "joining",
        HappeningKind::Configured { .. } => "configured",
        HappeningKind::WritesSet { .. } => "writes_set",
        HappeningKind::Recorded { .. } => "recorded",
        HappeningKind::AttemptLost { .. } => "attempt_lost",
        HappeningKind::AttemptCopied { .. } => "attempt_copied",
        HappeningKind::AnswerLost { .. } => "answer_lost",
        HappeningKind::Declined { .. } => "declined",
        HappeningKind::Unanswered { .. } => "unanswered",
        HappeningKind::Retried { .. } => "retried",
        HappeningKind::Ended { .. } => "ended",
    }
}
