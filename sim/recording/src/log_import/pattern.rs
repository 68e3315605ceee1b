//! One pattern: a template, and the events that a matching line stands for.

use std::fmt;

use super::pattern_error::PatternProblem;
use super::template::{self, Captures, Shape, Template};

/// The kinds of events, each with its required fields and its optional fields.
const KINDS: [(&str, &str, &str); 14] = [
    ("state", "peer", "term role vote commit"),
    ("log", "peer index term", "command"),
    ("truncate", "peer after", ""),
    ("snapshot", "peer index", "term"),
    ("apply", "peer index", "command snapshot"),
    ("propose", "peer command", ""),
    ("timeout", "peer", ""),
    ("start", "peer", ""),
    ("crash", "peer", "error"),
    ("send", "peer to type", "id term index log_term entries commit reject success granted"),
    ("receive", "peer from", "type id term index reject success granted"),
    ("reply", "peer from", "type id term reject success granted"),
    ("note", "text", ""),
    ("case", "", ""),
];

/// The names of all events, for a message.
pub fn event_names() -> String {
    KINDS.map(|(name, ..)| name).join(", ")
}

const ROLES: [&str; 4] = ["follower", "candidate", "leader", "pre_candidate"];

#[derive(Clone, Debug)]
pub(super) struct Pattern {
    pub(super) template: Template,
    events: Vec<EventPattern>,
}

#[derive(Clone, Debug)]
struct EventPattern {
    kind: &'static str,
    fields: Vec<(&'static str, Source)>,
}

#[derive(Clone, Debug)]
enum Source {
    Constant(String),
    Placeholder(String),
}

/// An event of a log. The values of its fields are JSON.
#[derive(Clone, Debug)]
pub(super) struct LogEvent {
    pub(super) kind: &'static str,
    pub(super) fields: Vec<(&'static str, String)>,
}

impl Pattern {
    pub(super) fn read(line: &str) -> Result<Self, PatternProblem> {
        // Split at the last arrow, because the template may contain arrows, too.
        let sides = line.rsplit_once("=>").filter(|(template, _)| !template.trim().is_empty());
        let (template, meaning) = sides.ok_or(PatternProblem::Incomplete)?;
        let (template, mut events) = (Template::read(template.trim())?, Vec::new());
        for event in meaning.split(';') {
            events.push(EventPattern::read(event, &template)?);
        }
        Ok(Self { template, events })
    }

    pub(super) fn events(&self, captures: &Captures<'_>) -> Result<Vec<LogEvent>, PatternProblem> {
        let mut events = Vec::new();
        for pattern in &self.events {
            let mut fields = Vec::new();
            for (name, source) in &pattern.fields {
                let value = match source {
                    Source::Constant(value) => value,
                    Source::Placeholder(name) => captures.get(name).unwrap_or_default(),
                };
                fields.push(json_field(name, value)?);
            }
            events.push(LogEvent { kind: pattern.kind, fields });
        }
        Ok(events)
    }
}

impl EventPattern {
    /// Reads `send type=vote to={vote}`. The other fields come from placeholders with their names.
    fn read(text: &str, template: &Template) -> Result<Self, PatternProblem> {
        let mut words = text.split_whitespace();
        let kind = words.next().ok_or(PatternProblem::Incomplete)?;
        let known = KINDS.iter().find(|known| known.0 == kind);
        let &(kind, needed, optional) = known.ok_or_else(|| PatternProblem::Event(kind.into()))?;
        let (mut settings, mut fields): (Vec<&str>, _) = (words.collect(), Vec::new());
        for name in needed.split_whitespace().chain(optional.split_whitespace()) {
            let sets = |word: &&str| word.split_once('=').is_some_and(|(field, _)| field == name);
            if let Some(at) = settings.iter().position(sets) {
                fields.push((name, Source::read(name, settings.remove(at), template)?));
            } else if template.has(name) {
                fields.push((name, Source::Placeholder(name.into())));
            } else if needed.split_whitespace().any(|other| other == name) {
                return Err(PatternProblem::Missing(name));
            }
        }
        match settings.first() {
            Some(&word) if needed.is_empty() => Err(PatternProblem::Field(word.into())),
            Some(&word) => {
                let names: Vec<_> =
                    [needed, optional].map(str::split_whitespace).into_iter().flatten().collect();
                Err(PatternProblem::OtherField { word: word.into(), fields: names.join(", ") })
            }
            None => Ok(Self { kind, fields }),
        }
    }
}

impl Source {
    /// Reads `name=value` or `name={placeholder}`.
    fn read(name: &'static str, word: &str, template: &Template) -> Result<Self, PatternProblem> {
        let value = &word[name.len() + 1..];
        match value.strip_prefix('{').and_then(|value| value.strip_suffix('}')) {
            Some(other) if template.has(other) => Ok(Self::Placeholder(other.into())),
            Some(other) => Err(PatternProblem::Placeholder(other.into())),
            None => json_field(name, value).map(|_| Self::Constant(value.into())),
        }
    }
}

/// The name and the value of a field as a recording has them.
fn json_field(name: &'static str, value: &str) -> Result<(&'static str, String), PatternProblem> {
    let word = value.to_ascii_lowercase();
    let name = if name == "granted" { "success" } else { name };
    let json = match (name, word.as_str()) {
        ("vote", "-1") | ("snapshot", "true" | "false") => Some(word),
        ("reject", "true" | "1") | ("success", "false" | "0") => Some("true".into()),
        ("reject", "false" | "0") | ("success", "true" | "1") => Some("false".into()),
        ("reject" | "success" | "snapshot", _) => None,
        ("role", word) => role(word).map(quoted),
        _ if template::field(name) == Some((name, Shape::Number)) => {
            value.parse::<u64>().ok().map(|number| number.to_string())
        }
        _ => Some(quoted(value)),
    };
    let json = json.ok_or_else(|| PatternProblem::Value(name, value.into()))?;
    Ok((if name == "success" { "reject" } else { name }, json))
}

/// Reads a role in lower case: `leader`, `stateleader` or just `l`.
fn role(word: &str) -> Option<&'static str> {
    let word = word.strip_prefix("state").unwrap_or(word);
    let word = if word == "precandidate" { "pre" } else { word };
    ROLES.into_iter().find(|role| !word.is_empty() && role.starts_with(word))
}

pub(super) fn quoted(text: &str) -> String {
    // This cannot fail: every string can be written as JSON.
    serde_json::to_string(text).unwrap_or_default()
}

impl LogEvent {
    pub(super) fn new(kind: &'static str, numbers: &[(&'static str, u64)]) -> Self {
        let fields = numbers.iter().map(|(name, number)| (*name, number.to_string())).collect();
        Self { kind, fields }
    }

    pub(super) fn note(text: &str) -> Self {
        Self { kind: "note", fields: vec![("text", quoted(text))] }
    }

    pub(super) fn number(&self, name: &str) -> Option<u64> {
        self.get(name)?.parse().ok()
    }

    pub(super) fn get(&self, name: &str) -> Option<&str> {
        self.fields.iter().find(|(other, _)| *other == name).map(|(_, value)| value.as_str())
    }
}

/// Writes `state peer=1 term=2`.
impl fmt::Display for LogEvent {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(self.kind)?;
        self.fields.iter().try_for_each(|(name, value)| write!(f, " {name}={value}"))
    }
}
