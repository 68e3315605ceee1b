//! Reads the lines of a recording.

mod assertion;
mod ready;

use std::str::FromStr;
use std::sync::Arc;

use raft_core::StateRole;
use raft_model::input::json::{JsonError, JsonKind, JsonProblem, Node, Parser, Value};
use raft_model::scenario::Moment;
use strum::VariantNames;

use super::note::{Note, NoteKind};
use super::raftstore_rule::RaftstoreRule;
use super::ready::RecordedReady;
use super::{
    Action, Answer, AnswerOutcome, ClientAction, EVENTS_MAX, Entry, Event, Header, Message,
    MessageType, Problem, Recording, RecordingError, Request, Source, State, VERSION, Vote,
};

type Result<T, E = JsonError> = std::result::Result<T, E>;

const ACTIONS: &[&str] = &[
    "start",
    "crash",
    "state",
    "log",
    "snapshot",
    "apply",
    "propose",
    "timeout",
    "send",
    "receive",
    "lost",
    "reply",
    "partition",
    "heal",
    "note",
    "case",
    "expect",
    "end",
    "members",
    "snapshot_bytes",
    "blocked",
    "request",
    "call",
    "result",
    "call_failed",
    "answer",
];
/// A source names at most this many places.
const PLACES_MAX: usize = 4;
/// That of a panic may have a recursion before the callers that matter.
const PLACES_OF_PANIC_MAX: usize = 64;

/// Reads a recording line by line, so that a page can pause in between.
#[derive(Debug, Default)]
pub struct Reader {
    header: Header,
    events: Vec<Event>,
    readys: Vec<RecordedReady>,
    lines: usize,
    other_version: Option<u64>,
    damaged: u64,
    first_error: Option<JsonError>,
    /// The number of the latest line, if that line ends in the middle of an object.
    cut_line: Option<usize>,
    too_long: bool,
    length: Length,
}

/// What the headers say about the number of events. It lets a recording prove that it is whole.
#[derive(Debug, Default)]
struct Length {
    /// The headers that promise a later count.
    promises: u64,
    /// The headers that have a count.
    counts: u64,
    events: u64,
}

impl Length {
    fn read(&mut self, header: &Node<'_>) {
        // A recording up to 0.3.0 may have anything in these fields, so another form is no damage.
        self.promises += u64::from(matches!(optional(header, "counted", flag), Ok(Some(true))));
        if let Ok(Some(events)) = optional(header, "events", number) {
            self.counts += 1;
            self.events = self.events.saturating_add(events);
        }
    }

    fn is_met_by(&self, events: usize) -> bool {
        self.promises <= self.counts && self.events <= events as u64
    }
}

impl Reader {
    /// Reads the next line.
    pub(crate) fn read_line(&mut self, line: &str) {
        self.lines += 1;
        // Each of several joined files may begin with a byte order mark.
        let line = line.trim_start_matches('\u{feff}').trim().trim_end_matches('\u{1a}');
        let is_frame = ["//", "#", "```"].iter().any(|start| line.starts_with(start));
        if matches!(line, "" | "[" | "]") || is_frame {
            return;
        }
        self.cut_line = None;
        if let Err(error) = self.read_values(line.trim_end_matches(',')) {
            self.damaged += 1;
            self.first_error.get_or_insert(error);
            self.cut_line = (line.starts_with('{') && !line.ends_with('}')).then_some(self.lines);
        }
    }

    /// Reads all objects in a line. A line has two objects if a file without a final line break was
    /// joined to another file.
    fn read_values(&mut self, line: &str) -> Result<()> {
        let mut parser = Parser::new(line, self.lines);
        while !parser.is_end() {
            let node = parser.value()?;
            match optional(&node, "recording", number)? {
                Some(VERSION) if ready::is_ready(&node) => self.read_ready(&node)?,
                Some(VERSION) => {
                    self.header.read(&node)?;
                    self.length.read(&node);
                }
                Some(other) => self.other_version = Some(other),
                None if self.events.len() == EVENTS_MAX => self.too_long = true,
                None => {
                    let event = Event::read(&node)?;
                    self.events.push(Event { at_us: required(&node, "at", time)?, ..event });
                }
            }
        }
        Ok(())
    }

    fn read_ready(&mut self, node: &Node<'_>) -> Result<()> {
        match &mut self.readys {
            all if all.len() == EVENTS_MAX => self.too_long = true,
            all => all.push(ready::ready(node)?),
        }
        Ok(())
    }

    /// Orders and judges the events.
    ///
    /// # Errors
    /// The text has no events of peers, or has another version of the format.
    pub(crate) fn finish(self) -> Result<Recording, RecordingError> {
        if let Some(version) = self.other_version {
            return Err(RecordingError::Version(version));
        }
        if self.events.iter().all(|event| event.action.peer().is_none()) {
            return Err(RecordingError::NoEvents(self.first_error));
        }
        Ok(self.judge())
    }

    fn judge(mut self) -> Recording {
        self.header.incomplete |= !self.length.is_met_by(self.events.len());
        let count = self.damaged - u64::from(self.cut_line.is_some());
        let problems = [
            self.first_error.filter(|_| count > 0).map(|first| Problem::Damaged { count, first }),
            self.cut_line.map(|line| Problem::Cut { line }),
            self.too_long.then_some(Problem::TooLong),
        ];
        let problems = problems.into_iter().flatten().collect();
        Recording::of_file(self.header, self.events, self.readys, problems)
    }
}

/// Reads what a lab's recorder has written. Unlike a user's file it may lack all events of peers, as
/// on a full disk, and its notes then say why.
pub fn read_recorded(text: &str) -> Recording {
    let mut reader = Reader::default();
    text.lines().for_each(|line| reader.read_line(line));
    reader.judge()
}

impl Header {
    /// Adds the fields of a line. A file may have several header lines.
    fn read(&mut self, node: &Node<'_>) -> Result<()> {
        self.peers.extend(optional(node, "peers", numbers)?.unwrap_or_default());
        let texts = [
            ("made_by", &mut self.made_by),
            ("test", &mut self.test),
            ("package", &mut self.package),
        ];
        for (name, field) in texts {
            if let Some(text) = optional(node, name, text)? {
                *field = text;
            }
        }
        if let Some(moment) = node.get("open_at") {
            let events = required(moment, "events", number)?;
            self.open_at = Some(Moment { events, at_us: required(moment, "at_us", number)? });
        }
        self.steps |= optional(node, "steps", flag)? == Some(true);
        self.members_change |= optional(node, "members_change", flag)? == Some(true);
        self.incomplete |= optional(node, "incomplete", flag)? == Some(true);
        self.hidden_faults |= optional(node, "hidden_faults", flag)? == Some(true);
        self.tasks |= optional(node, "tasks", flag)? == Some(true);
        self.steady |= optional(node, "steady", flag)? == Some(true);
        self.elections_only |= optional(node, "elections_only", flag)? == Some(true);
        self.set_aside = optional(node, "set_aside", text)?.or(self.set_aside.take());
        self.stage = optional(node, "stage", number)?.or(self.stage);
        // A recording up to 0.3.0 may have anything in these fields, so another form is no damage.
        self.region = optional(node, "region", number).ok().flatten().or(self.region);
        self.cause = optional(node, "cause", text).ok().flatten().or(self.cause.take());
        let finding = optional(node, "finding", number).ok().flatten();
        self.finding = finding.and_then(|it| it.try_into().ok()).or(self.finding);
        self.fails_elsewhere |= matches!(optional(node, "fails_elsewhere", flag), Ok(Some(true)));
        let rules = optional(node, "raftstore_rules", |all| list(all, text)).ok().flatten();
        self.raftstore_rules
            .extend(rules.iter().flatten().filter_map(|it| it.parse::<RaftstoreRule>().ok()));
        if let Some(&[understood, all]) = optional(node, "understood", numbers)?.as_deref() {
            self.understood = Some([understood, all]);
        }
        for (name, texts) in [("doubts", &mut self.doubts), ("quotes", &mut self.quotes)] {
            if let Some(Value::Object(members)) = node.get(name).map(|field| &field.value) {
                for (key, value) in members {
                    texts.insert(key.to_string(), text(value)?);
                }
            }
        }
        Ok(())
    }
}

impl Event {
    /// Reads a line without its time. The caller reads `at`.
    pub fn read(node: &Node<'_>) -> Result<Self> {
        let action = Action::read(node)?;
        let is_panic = matches!(action, Action::Crash { error: Some(_), .. });
        let count = if is_panic { PLACES_OF_PANIC_MAX } else { PLACES_MAX };
        Ok(Self { at_us: 0, action, source: node.get("source").and_then(|it| source(it, count)) })
    }
}

fn note(node: &Node<'_>) -> Result<Note> {
    let text = required(node, "text", text)?;
    let kind = node.get("kind").and_then(Node::text).as_deref().and_then(NoteKind::named);
    Ok(Note {
        kind: kind.or_else(|| NoteKind::of_sentence(&text)),
        culprit: ready::culprit(node),
        assertion: assertion::of_note(node),
        text,
    })
}

/// A recording of 0.2.0 may have anything in this field, so another form is no damage.
fn source(node: &Node<'_>, count: usize) -> Option<Source> {
    let places = match &node.value {
        Value::List(places) => &places[..places.len().min(count)],
        _ => std::slice::from_ref(node),
    };
    places.iter().map(|place| Some(place.text()?.into())).collect()
}

impl Action {
    fn read(node: &Node<'_>) -> Result<Self> {
        let must = |name| required(node, name, number);
        let may = |name| optional(node, name, number);
        let peer = || must("peer");
        let command = || optional(node, "command", shared_text);
        Ok(match required(node, "do", word)?.as_str() {
            "start" => Self::Start { peer: peer()? },
            "crash" => Self::Crash { peer: peer()?, error: optional(node, "error", text)? },
            "state" => Self::State { peer: peer()?, state: state(node)? },
            "log" => {
                // Go writes an empty list as null.
                node.member("entries").ok_or_else(|| missing(node, "entries"))?;
                let entries = optional(node, "entries", |all| list(all, entry))?;
                Self::Log {
                    peer: peer()?,
                    after: must("after")?,
                    entries: entries.unwrap_or_default(),
                }
            }
            "snapshot" => {
                Self::Snapshot { peer: peer()?, index: must("index")?, term: may("term")? }
            }
            "apply" => {
                let snapshot = optional(node, "snapshot", flag)? == Some(true);
                Self::Apply { peer: peer()?, index: must("index")?, command: command()?, snapshot }
            }
            "propose" => Self::Propose { peer: peer()?, command: command()?.unwrap_or_default() },
            "timeout" => Self::Timeout { peer: peer()? },
            "send" => Self::Send { peer: peer()?, id: must("id")?, message: message(node)?.into() },
            "receive" => Self::Receive { peer: peer()?, id: must("id")? },
            "lost" => Self::Lost { id: must("id")? },
            "reply" => {
                let reject = optional(node, "reject", flag)?;
                Self::Reply { id: must("id")?, term: may("term")?, reject }
            }
            "partition" => {
                Self::Partition { groups: required(node, "groups", |all| list(all, numbers))? }
            }
            "heal" => Self::Heal,
            "note" => Self::Note(note(node)?.into()),
            "case" => Self::Case,
            "expect" => {
                let peers = required(node, "peers", numbers)?;
                Self::Expect {
                    since_us: required(node, "since", time)?,
                    peers,
                    command: command()?,
                }
            }
            "end" => {
                let text = optional(node, "text", text)?.unwrap_or_default();
                Self::End { passed: required(node, "passed", flag)?, text }
            }
            other => Self::read_rare(node, other)?,
        })
    }

    fn read_rare(node: &Node<'_>, name: &str) -> Result<Self> {
        let must = |name| required(node, name, number);
        Ok(match name {
            "members" => {
                Self::Members { peer: must("peer")?, voters: required(node, "voters", numbers)? }
            }
            "snapshot_bytes" => Self::SnapshotBytes {
                peer: must("peer")?,
                index: must("index")?,
                holds: must("holds")?,
                place: choice(node, "in")?,
            },
            "blocked" => Self::Blocked {
                peer: must("peer")?,
                how: choice(node, "how")?,
                own_lock: matches!(optional(node, "own_lock", flag), Ok(Some(true))),
            },
            other => Self::Client(client_action(node, other)?.into()),
        })
    }
}

fn client_action(node: &Node<'_>, name: &str) -> Result<ClientAction> {
    let must = |name| required(node, name, number);
    let or_empty = |name| Ok(optional(node, name, text)?.unwrap_or_default().into());
    let version = || optional(node, "version", number);
    Ok(match name {
        "request" => ClientAction::Request(Request {
            id: must("id")?,
            client: must("client")?,
            op: choice(node, "op")?,
            key: required(node, "key", text)?.into(),
            value: or_empty("value")?,
            version: version()?,
        }),
        "call" => {
            ClientAction::Call { id: must("id")?, request: must("request")?, to: must("to")? }
        }
        "result" => {
            ClientAction::Result { id: must("id")?, peer: must("peer")?, text: or_empty("text")? }
        }
        "call_failed" => ClientAction::CallFailed { id: must("id")? },
        "answer" => {
            let outcome = node.get("outcome").map(|_| choice(node, "outcome"));
            let outcome = outcome.unwrap_or(Ok(AnswerOutcome::Ok))?;
            ClientAction::Answer(Answer {
                id: must("id")?,
                outcome,
                value: or_empty("value")?,
                version: version()?,
            })
        }
        other => return Err(unknown(node, other, ACTIONS)),
    })
}

/// Reads a field that must be one of `words`, and returns the position of that word.
fn choice<T: FromStr + VariantNames>(node: &Node<'_>, name: &str) -> Result<T> {
    let given = required(node, name, word)?;
    given.parse().map_err(|_| unknown(node, &given, T::VARIANTS))
}

fn state(node: &Node<'_>) -> Result<State> {
    Ok(State {
        term: optional(node, "term", number)?,
        role: optional(node, "role", role)?,
        vote: node.member("vote").map(vote).transpose()?,
        commit: optional(node, "commit", position)?,
    })
}

fn message(node: &Node<'_>) -> Result<Message> {
    let may = |name| optional(node, name, position);
    Ok(Message {
        to: required(node, "to", number)?,
        kind: MessageType::from_name(&required(node, "type", text)?),
        term: may("term")?,
        index: may("index")?,
        log_term: may("log_term")?,
        entries: may("entries")?,
        commit: may("commit")?,
        reject: optional(node, "reject", flag)?,
        answers: may("answers")?,
        by_test: optional(node, "by_test", flag)? == Some(true),
    })
}

fn entry(node: &Node<'_>) -> Result<Entry> {
    let (term, command, more) = match &node.value {
        Value::List(parts) => (parts.first().unwrap_or(node), parts.get(1), parts.get(2)),
        _ => (node, None, None),
    };
    let command = command.filter(|command| !command.is_null()).map(shared_text).transpose()?;
    // A program may report its own entries, whose third item means something else.
    let stated_index = more.and_then(|it| it.member("stated_index")).map(position).transpose()?;
    Ok(Entry { term: position(term)?, command, stated_index })
}

pub(crate) fn role(node: &Node<'_>) -> Result<StateRole> {
    Ok(match word(node)?.trim_start_matches("state") {
        "follower" => StateRole::Follower,
        "pre_candidate" | "precandidate" => StateRole::PreCandidate,
        "candidate" => StateRole::Candidate,
        "leader" => StateRole::Leader,
        other => {
            return Err(unknown(
                node,
                other,
                &["follower", "pre_candidate", "candidate", "leader"],
            ));
        }
    })
}

fn vote(node: &Node<'_>) -> Result<Vote> {
    if node.is_null() || is_negative(node) { Ok(Vote::Nobody) } else { number(node).map(Vote::For) }
}

/// Reads an index or a term. A negative number becomes 0, because many Rafts write -1 for the
/// position before the first entry.
fn position(node: &Node<'_>) -> Result<u64> {
    number(node).or_else(|error| if is_negative(node) { Ok(0) } else { Err(error) })
}

fn is_negative(node: &Node<'_>) -> bool {
    node.number().is_some_and(|number| number.whole().is_some_and(i128::is_negative))
}

pub(crate) fn number(node: &Node<'_>) -> Result<u64> {
    // This is a fast path: nearly all numbers are plain digits, and a long recording has millions
    // of them.
    if let Value::Number(digits) = node.value
        && let Ok(number) = digits.parse()
    {
        return Ok(number);
    }
    let whole = node.number().and_then(|number| u64::try_from(number.whole()?).ok());
    whole.ok_or_else(|| unexpected(node, JsonKind::WholeNumber))
}

/// Reads a time in microseconds, and drops any fraction.
fn time(node: &Node<'_>) -> Result<u64> {
    let rounded = || u64::try_from(node.number()?.in_parts(0)?).ok();
    number(node).or_else(|error| rounded().ok_or(error))
}

fn numbers(node: &Node<'_>) -> Result<Vec<u64>> {
    list(node, number)
}

pub(crate) fn text(node: &Node<'_>) -> Result<String> {
    node.text().map(String::from).ok_or_else(|| unexpected(node, JsonKind::Text))
}

/// Reads a command. A long one keeps only its start, and a hash by which it can be compared.
fn shared_text(node: &Node<'_>) -> Result<Arc<str>> {
    const BYTES_MAX: usize = 1_000;
    const CHARS_KEPT: usize = 100;
    let whole = text(node)?;
    if whole.len() <= BYTES_MAX {
        return Ok(whole.into());
    }
    let start: String = whole.chars().take(CHARS_KEPT).collect();
    let hash = crc32fast::hash(whole.as_bytes());
    Ok(format!("{start}… ({} bytes, CRC {hash:08x})", whole.len()).into())
}

fn word(node: &Node<'_>) -> Result<String> {
    text(node).map(|text| text.trim().to_ascii_lowercase())
}

pub(crate) fn flag(node: &Node<'_>) -> Result<bool> {
    word(node)?.parse().map_err(|_| unexpected(node, JsonKind::Flag))
}

fn list<T>(node: &Node<'_>, read: fn(&Node<'_>) -> Result<T>) -> Result<Vec<T>> {
    let Value::List(items) = &node.value else { return Err(unexpected(node, JsonKind::List)) };
    items.iter().map(read).collect()
}

pub(crate) fn optional<T>(
    node: &Node<'_>,
    name: &str,
    read: fn(&Node<'_>) -> Result<T>,
) -> Result<Option<T>> {
    node.get(name).map(|field| read(field).map_err(|error| error.in_field(name))).transpose()
}

pub(crate) fn required<T>(
    node: &Node<'_>,
    name: &str,
    read: fn(&Node<'_>) -> Result<T>,
) -> Result<T> {
    optional(node, name, read)?.ok_or_else(|| missing(node, name))
}

fn missing(node: &Node<'_>, name: &str) -> JsonError {
    JsonError::new(node.line, JsonProblem::MissingField(name.into()))
}

pub(crate) fn unexpected(node: &Node<'_>, expected: JsonKind) -> JsonError {
    JsonError::new(node.line, JsonProblem::Unexpected { found: node.to_string(), expected })
}

fn unknown(node: &Node<'_>, name: &str, known: &'static [&'static str]) -> JsonError {
    JsonError::new(node.line, JsonProblem::UnknownVariant { name: name.into(), known })
}
