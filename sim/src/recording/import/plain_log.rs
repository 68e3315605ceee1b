//! Converts a plain log into a recording, using a file of patterns. `docs/other-rafts.md` describes
//! the patterns.

use std::fmt::Write as _;

use super::in_flight::InFlight;
use super::pattern::{LogEvent, Pattern, quoted};
use super::pattern_error::PatternError;
use super::time;
use crate::recording::Header;

/// The patterns of a file, such as `{time} S{peer} leads term {term} => state role=leader`.
#[derive(Clone, Debug, Default)]
pub struct Patterns {
    /// Each pattern with its line number in the file.
    patterns: Vec<(usize, Pattern)>,
    errors: Vec<PatternError>,
}

/// The meaning of one line of a log.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum LineMeaning {
    /// No pattern matches.
    Unknown,
    /// The events as text, such as `state peer=1 term=2`.
    Events(String),
    /// A pattern matches, but a value does not fit its field.
    Invalid(PatternError),
}

/// The time and the events of a line.
type Match = (Option<u64>, Result<Vec<LogEvent>, PatternError>);

impl Patterns {
    /// Reads a file of patterns. Invalid patterns are skipped, and listed in
    /// [`errors`](Self::errors).
    pub fn read(text: &str) -> Self {
        let mut all = Self::default();
        for (line, text) in (1..).zip(text.lines()).filter(|(_, text)| is_pattern(text)) {
            match Pattern::read(text) {
                Ok(pattern) => all.patterns.push((line, pattern)),
                Err(problem) => all.errors.push(PatternError { line, problem }),
            }
        }
        all
    }

    /// Returns true if a text is a file of patterns rather than a log.
    pub fn is_file(text: &str) -> bool {
        let mut start = text.lines().filter(|line| is_pattern(line)).take(super::LINES_SNIFFED);
        start.any(|line| line.contains("=>") && line.contains("{peer}"))
    }

    /// The mistakes in the file.
    pub fn errors(&self) -> &[PatternError] {
        &self.errors
    }

    /// The meaning of a line by the first pattern that matches it.
    pub fn meaning(&self, line: &str) -> LineMeaning {
        match self.find(line) {
            None => LineMeaning::Unknown,
            Some((_, Err(error))) => LineMeaning::Invalid(error),
            Some((_, Ok(events))) => {
                let events: Vec<String> = events.iter().map(ToString::to_string).collect();
                LineMeaning::Events(events.join("; "))
            }
        }
    }

    /// The text of a recording with the events of a log. A line with an invalid value becomes a
    /// note, and a line without a pattern is left out.
    pub fn translate(&self, log: &str) -> String {
        let (mut times, mut lines) = (Vec::new(), Vec::new());
        for line in log.lines() {
            if let Some((time_us, events)) = self.find(line) {
                times.push(time_us);
                lines.push((line, events.unwrap_or_else(|_| vec![note(line)])));
            }
        }
        let header = Header { steps: times.iter().all(Option::is_none), ..Header::default() };
        let (mut text, mut in_flight) = (format!("{header}\n"), InFlight::default());
        for (at_us, at) in time::in_order(&times) {
            let (line, events) = &lines[at];
            for event in events {
                let LogEvent { kind, fields } =
                    recorded(event, &mut in_flight).unwrap_or_else(|| note(line));
                // Writing to a string cannot fail.
                let _ = write!(text, "{{\"at\":{at_us},\"do\":\"{kind}\"");
                for (name, value) in fields {
                    let _ = write!(text, ",\"{name}\":{value}");
                }
                text += "}\n";
            }
        }
        text
    }

    fn find(&self, text: &str) -> Option<Match> {
        self.patterns.iter().find_map(|&(line, ref pattern)| {
            let captures = pattern.template.find(text)?;
            let events =
                pattern.events(&captures).map_err(|problem| PatternError { line, problem });
            Some((captures.time_us, events))
        })
    }
}

fn is_pattern(line: &str) -> bool {
    line.trim_start().chars().next().is_some_and(|first| first != '#')
}

fn note(line: &str) -> LogEvent {
    LogEvent { kind: "note", fields: vec![("text", quoted(line))] }
}

/// Converts a log event to the kind and the fields that a recording uses. Returns none if a
/// received message has no send event in the log, or if an entry has the index 0.
fn recorded<'a>(event: &'a LogEvent, in_flight: &mut InFlight<&'a LogEvent>) -> Option<LogEvent> {
    let (mut kind, mut fields) = (event.kind, event.fields.clone());
    fields.retain(|(name, _)| *name != "id");
    match kind {
        "log" => {
            let after = event.get("index")?.parse::<u64>().ok()?.checked_sub(1)?;
            let command = event.get("command").map(|command| format!(",{command}"));
            let entries = format!("[[{}{}]]", event.get("term")?, command.unwrap_or_default());
            fields.extend([("after", after.to_string()), ("entries", entries)]);
        }
        "truncate" => {
            kind = "log";
            fields.push(("entries", "[]".into()));
        }
        "send" => fields.push(("id", in_flight.send(event).to_string())),
        "receive" => {
            let (id, _) = in_flight.receive(|sent| is_same_message(sent, event))?;
            fields.push(("id", id.to_string()));
        }
        _ => {}
    }
    Some(LogEvent { kind, fields })
}

fn is_same_message(sent: &LogEvent, received: &LogEvent) -> bool {
    let agrees =
        |name| sent.get(name).zip(received.get(name)).is_none_or(|(one, other)| one == other);
    sent.get("peer") == received.get("from")
        && sent.get("to") == received.get("peer")
        && ["type", "id", "term", "index"].into_iter().all(agrees)
}
