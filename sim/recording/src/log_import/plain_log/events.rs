//! Turns the matched lines of a run into the events of a recording.

use std::collections::BTreeMap;

use super::cases::Case;
use super::messages::{Messages, grants_vote};
use super::{Counter, LogLine, TimedEvent};
use crate::log_import::doubts::Doubt;
use crate::log_import::pattern::LogEvent;
use crate::log_import::{Patterns, time};
use crate::recording::STEP_US;

/// The time between two cases. Their own clocks may start again, or be hours apart.
const PAUSE_US: u64 = 100 * STEP_US;

/// The events of a run, and what was assumed for them, each with the place of its first line.
pub(super) struct Events<'a> {
    pub(super) all: Vec<TimedEvent<'a>>,
    pub(super) doubts: Vec<(Doubt, String)>,
    messages: Messages,
    are_proposed: bool,
    /// True if the patterns are guesses and have found no line for a restart.
    assumes_restarts: bool,
    counters: BTreeMap<(u64, Counter), u64>,
    roles: BTreeMap<u64, &'a str>,
}

impl<'a> Events<'a> {
    pub(super) fn new(cases: &'a [Case<'a>], patterns: &Patterns) -> Self {
        let are_proposed = patterns.are_proposed;
        let lines = || cases.iter().flat_map(|case| &case.lines);
        let has_starts = lines().flat_map(|line| &line.events).any(|event| event.kind == "start");
        let mut events = Self {
            all: Vec::new(),
            doubts: Vec::new(),
            messages: Messages::new(lines(), are_proposed || patterns.etcd_line.is_some()),
            are_proposed,
            assumes_restarts: are_proposed && !has_starts,
            counters: BTreeMap::new(),
            roles: BTreeMap::new(),
        };
        let mut start_us = 0;
        for case in cases {
            start_us = events.add_case(case, start_us).saturating_add(PAUSE_US);
        }
        let arrivals = events.messages.assumed_arrivals();
        if !arrivals.is_empty() {
            events.doubts.push((Doubt::ArrivalsAssumed, String::new()));
        }
        events.all.extend(arrivals);
        events
    }

    /// Returns the time of the case's last line.
    fn add_case(&mut self, case: &'a Case<'a>, start_us: u64) -> u64 {
        if start_us > 0 {
            self.all.push((start_us, LogEvent::new("case", &[]), None));
        }
        if !case.title.is_empty() {
            self.all.push((start_us, LogEvent::note(&case.title), None));
        }
        self.messages.begin_case(start_us);
        self.counters.clear();
        self.roles.clear();
        let times: Vec<Option<u64>> = case.lines.iter().map(|line| line.time_us).collect();
        let order = time::in_order(&times);
        let lines: Vec<&LogLine<'_>> = order.iter().map(|(_, at)| &case.lines[*at]).collect();
        let mut at_us = start_us;
        for (((since_us, _), line), is_stray) in
            order.iter().zip(&lines).zip(stray_campaigns(&lines))
        {
            at_us = start_us.saturating_add(*since_us);
            if is_stray && self.are_proposed {
                self.doubt(Doubt::LineSkipped, line);
                self.all.push((at_us, LogEvent::note(&line.text), Some(line)));
            } else {
                self.add_line(line, at_us);
            }
        }
        at_us
    }

    fn add_line(&mut self, line: &'a LogLine<'a>, at_us: u64) {
        let falls = |(key, value): ((u64, Counter), u64)| {
            let old = self.counters.get(&key).filter(|_| key.1 != Counter::Term)?;
            // A peer that had applied only entry 1 begins with it again.
            (value < *old || (key.1, value, *old) == (Counter::Applied, 1, 1)).then_some(key.0)
        };
        let restarted = line.counters().find_map(falls).filter(|_| self.assumes_restarts);
        if let Some(peer) = restarted {
            self.assume_restart(peer, line, at_us);
        }
        for event in &line.events {
            match (event.kind, event.number("peer"), event.get("role")) {
                ("start", Some(peer), _) => {
                    self.counters.retain(|(other, _), _| *other != peer);
                    self.roles.remove(&peer);
                }
                ("state", Some(peer), Some(role)) => drop(self.roles.insert(peer, role)),
                _ => {}
            }
        }
        for ((peer, counter), value) in line.counters() {
            let old = self.counters.insert((peer, counter), value);
            let has_role = line.events.iter().any(|event| event.get("role").is_some());
            // A leader that gets a new term has stepped down.
            let leads = self.roles.get(&peer) == Some(&"\"leader\"");
            if counter == Counter::Term && old.is_some_and(|old| old != value) && leads && !has_role
            {
                self.roles.remove(&peer);
            }
        }
        for event in &line.events {
            let event = self.recorded(event, at_us).unwrap_or_else(|| LogEvent::note(&line.text));
            self.all.push((at_us, event, Some(line)));
        }
    }

    /// Restarts a peer just before a line whose index has gone back. The true restart was earlier,
    /// so the peer keeps the term and the role that it has shown since.
    fn assume_restart(&mut self, peer: u64, line: &LogLine<'_>, at_us: u64) {
        self.counters.retain(|(other, counter), _| *other != peer || *counter == Counter::Term);
        let mut state = LogEvent::new("state", &[("peer", peer)]);
        state.fields.extend(self.term_of(peer).map(|term| ("term", term.to_string())));
        state.fields.extend(self.roles.get(&peer).map(|role| ("role", (*role).into())));
        let start = LogEvent::new("start", &[("peer", peer)]);
        self.all.extend([start, state].map(|event| (at_us, event, None)));
        self.doubt(Doubt::RestartAssumed, line);
    }

    fn doubt(&mut self, doubt: Doubt, line: &LogLine<'_>) {
        if self.doubts.iter().all(|(other, _)| *other != doubt) {
            self.doubts.push((doubt, line.place()));
        }
    }

    fn term_of(&self, peer: u64) -> Option<u64> {
        self.counters.get(&(peer, Counter::Term)).copied()
    }

    /// Converts a log event to the kind and the fields that a recording uses. Returns none if a
    /// received message has no send event in the log, or if an entry has the index 0.
    fn recorded(&mut self, event: &LogEvent, at_us: u64) -> Option<LogEvent> {
        let mut event = event.clone();
        match event.kind {
            "log" => {
                let after = event.number("index")?.checked_sub(1)?;
                let command = event.get("command").map(|command| format!(",{command}"));
                let entries = format!("[[{}{}]]", event.get("term")?, command.unwrap_or_default());
                event.fields.extend([("after", after.to_string()), ("entries", entries)]);
            }
            "truncate" => {
                event.kind = "log";
                event.fields.push(("entries", "[]".into()));
            }
            "send" => {
                // A vote is for the voter's term. If the candidate has another, a line is missing.
                let [own, other] = ["peer", "to"].map(|name| self.term_of(event.number(name)?));
                if event.get("term").is_none() && grants_vote(&event) && own == other {
                    event.fields.extend(own.map(|term| ("term", term.to_string())));
                }
                // A request with a term counts as a vote for oneself, but a killed peer sends some.
                if self.are_proposed && event.get("type") == Some("\"vote\"") {
                    event.fields.retain(|(name, _)| *name != "term");
                }
                return self.messages.send(&event, at_us);
            }
            "receive" | "reply" => return self.messages.receive(&event, at_us, &mut self.all),
            _ => {}
        }
        Some(event)
    }
}

/// Marks the campaigns whose terms do not fit between the other terms of their peers. The timer of
/// a killed peer often fires once more, while its successor prints under the same number.
fn stray_campaigns(lines: &[&LogLine<'_>]) -> Vec<bool> {
    let mut is_stray = vec![false; lines.len()];
    // Each peer's latest term that is no campaign's, and its campaigns since then.
    let mut peers: BTreeMap<u64, (u64, Vec<(usize, u64)>)> = BTreeMap::new();
    for (at, line) in lines.iter().enumerate() {
        let Some(peer) = line.peer() else { continue };
        if line.events.iter().any(|event| event.kind == "start") {
            peers.remove(&peer);
        }
        let Some(term) = line.term() else { continue };
        let (settled, campaigns) = peers.entry(peer).or_default();
        let is_campaign = line.events.iter().any(|it| it.get("role") == Some("\"candidate\""));
        if is_campaign && term < *settled {
            is_stray[at] = true;
            continue;
        }
        while let Some((earlier, _)) = campaigns.pop_if(|(_, higher)| *higher > term) {
            is_stray[earlier] = true;
        }
        if is_campaign {
            campaigns.push((at, term));
        } else {
            *settled = term;
            campaigns.clear();
        }
    }
    is_stray
}
