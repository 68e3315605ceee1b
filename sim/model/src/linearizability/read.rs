//! Reads a history from the events of a file.

use std::collections::BTreeMap;

use super::entries::{Entries, Syntax};
use super::format::{F, FormatError, LineError, OPERATIONS_MAX, Type};
use super::history::{Answer, Call, History, Operation, Outcome};
use super::value_types::ValueTypes;
use crate::input::json::{Decimal, JsonError, Node, Value};
use crate::input::text::DecodedText;

/// The process that causes faults in Jepsen. Its events are not operations.
const NEMESIS: &str = "nemesis";
/// Jepsen's test of a single register names no key, so the reader uses this name.
const REGISTER: &str = "register";
/// The maximum number of decimals of a time. They are enough for nanoseconds.
const PLACES: i32 = 9;

type Read<T> = Result<T, FormatError>;

fn refuse<T>(node: &Node<'_>, why: LineError) -> Read<T> {
    Err(FormatError { line: node.line, why })
}

/// The error for a value of the wrong type.
fn misplaced(node: &Node<'_>, field: &str, expected: &str) -> FormatError {
    let why = format!("{field}: expected {expected}, found {node}");
    FormatError::json(&JsonError::new(node.line, why))
}

/// Reads a string field. Missing and null are the same.
fn text(node: &Node<'_>, field: &str) -> Read<Option<String>> {
    let text = |node: &Node<'_>| {
        let text = node.text().ok_or_else(|| misplaced(node, field, "a string"));
        text.map(std::borrow::Cow::into_owned)
    };
    node.get(field).map(text).transpose()
}

/// Reads a string field. Returns `None` if the field is missing, and `Some(None)` if it is null.
fn nullable(node: &Node<'_>, field: &str) -> Read<Option<Option<String>>> {
    node.member(field).map(|_| text(node, field)).transpose()
}

fn whole<T: TryFrom<i128>>(node: &Node<'_>, field: &str) -> Read<Option<T>> {
    let whole = |node: &Node<'_>| {
        let number = node.number().and_then(Decimal::whole).and_then(|n| T::try_from(n).ok());
        number.ok_or_else(|| misplaced(node, field, "a non-negative integer"))
    };
    node.get(field).map(whole).transpose()
}

fn list<'n, 'a>(node: &'n Node<'a>, field: &str) -> Read<Option<&'n [Node<'a>]>> {
    match node.get(field) {
        None => Ok(None),
        Some(Node { value: Value::List(items), .. }) => Ok(Some(items)),
        Some(other) => Err(misplaced(other, field, "a list")),
    }
}

/// Reads a field whose text must be one of `names`, and returns the value for that name. Upper and
/// lower case are the same.
fn name<T: Copy>(node: &Node<'_>, field: &str, names: &[(&str, T)]) -> Read<Option<T>> {
    let Some(given) = node.get(field) else { return Ok(None) };
    let given_text = given.text().ok_or_else(|| misplaced(given, field, "a name"))?;
    let lower = given_text.trim().to_ascii_lowercase();
    if let Some((_, found)) = names.iter().find(|(name, _)| *name == lower) {
        return Ok(Some(*found));
    }
    let all: Vec<_> = names.iter().map(|(name, _)| format!("`{name}`")).collect();
    let why =
        format!("{field}: unknown variant `{given_text}`, expected one of {}", all.join(", "));
    Err(FormatError::json(&JsonError::new(given.line, why)))
}

fn operation(node: &Node<'_>) -> Read<Option<F>> {
    let ours = F::ALL.map(|f| (f.name(), f));
    let jepsens = [("read", F::Get), ("write", F::Put)];
    name(node, "f", &[ours.as_slice(), &jepsens].concat())
}

/// Converts an event of Jepsen's register test into the format of this module. Jepsen puts all
/// arguments into `value`. If the test has several keys, `value` is a pair of the key and the
/// arguments.
fn from_jepsen(mut node: Node<'_>) -> Read<Node<'_>> {
    let is_register = matches!(operation(&node)?, Some(F::Get | F::Put | F::Cas));
    let Value::Object(members) = &mut node.value else { return Ok(node) };
    let at = members.iter().position(|(name, _)| name == "value");
    let has_key = members.iter().any(|(name, _)| name == "key");
    let Some(at) = at.filter(|_| is_register && !has_key) else { return Ok(node) };
    let (line, is_edn) = (members[at].1.line, node.is_edn);
    let is_cas =
        members.iter().any(|(name, node)| name == "f" && node.text().as_deref() == Some("cas"));
    let made = |value| Node { line, value, is_edn };
    let (_, mut value) = members.remove(at);
    let mut key = made(Value::Text(REGISTER.into()));
    if let Value::List(items) = &mut value.value
        && items.len() == 2
        && (!is_cas || matches!(items[1].value, Value::List(_)))
    {
        let item = items.pop();
        key = items.pop().unwrap_or(key);
        value = item.unwrap_or(value);
    }
    members.push(("key".into(), key));
    match value.value {
        Value::List(mut items) if is_cas && items.len() == 2 => {
            members.extend(items.pop().map(|new| ("new".into(), new)));
            members.extend(items.pop().map(|expected| ("expected".into(), expected)));
            members.push(("swapped".into(), made(Value::Bool(true))));
        }
        _ => members.push(("value".into(), value)),
    }
    Ok(node)
}

fn call(node: &Node<'_>) -> Read<Call> {
    let Some(f) = operation(node)? else {
        return refuse(node, LineError::Missing { f: "invoke", field: "f" });
    };
    let missing =
        |field| FormatError { line: node.line, why: LineError::Missing { f: f.name(), field } };
    let needed = |field| text(node, field)?.ok_or_else(|| missing(field));
    let end = || text(node, "end").map(Option::unwrap_or_default);
    Ok(match f {
        F::Put => Call::Put { key: needed("key")?, value: needed("value")? },
        F::Append => Call::Append { key: needed("key")?, value: needed("value")? },
        F::Get => Call::Get { key: needed("key")? },
        F::Delete => Call::Delete { key: needed("key")? },
        F::DeleteRange => Call::DeleteRange { start: needed("start")?, end: end()? },
        F::Scan => {
            let limit = whole(node, "limit")?.unwrap_or_default();
            Call::Scan { start: needed("start")?, end: end()?, limit }
        }
        F::Cas => Call::Cas {
            key: needed("key")?,
            expected: nullable(node, "expected")?.ok_or_else(|| missing("expected"))?,
            new: nullable(node, "new")?.ok_or_else(|| missing("new"))?,
        },
        F::Batch => {
            let calls = list(node, "calls")?.ok_or_else(|| missing("calls"))?;
            Call::Batch(calls.iter().map(call).collect::<Result<_, _>>()?)
        }
    })
}

fn answer(call: &Call, node: &Node<'_>) -> Read<Answer> {
    let missing = |f: F, field| {
        let why = LineError::MissingAnswer { f: f.name(), field };
        FormatError { line: node.line, why }
    };
    Ok(match call {
        Call::Put { .. } | Call::Append { .. } | Call::Delete { .. } | Call::DeleteRange { .. } => {
            Answer::Done
        }
        Call::Get { .. } => {
            Answer::Value(nullable(node, "value")?.ok_or_else(|| missing(F::Get, "value"))?)
        }
        Call::Scan { .. } => {
            let pairs = list(node, "pairs")?.ok_or_else(|| missing(F::Scan, "pairs"))?;
            Answer::Pairs(pairs.iter().map(pair).collect::<Result<_, _>>()?)
        }
        Call::Cas { .. } => {
            let swapped = name(node, "swapped", &[("true", true), ("false", false)])?;
            let swapped = swapped.ok_or_else(|| missing(F::Cas, "swapped"))?;
            Answer::Swapped { swapped, found: nullable(node, "found")? }
        }
        Call::Batch(calls) => {
            let answers = list(node, "answers")?.filter(|answers| answers.len() == calls.len());
            let answers = answers.ok_or_else(|| missing(F::Batch, "answers"))?;
            let answers = calls.iter().zip(answers).map(|(call, node)| answer(call, node));
            Answer::Batch(answers.collect::<Result<_, _>>()?)
        }
    })
}

/// Returns true if the end of an operation on a register names the call `begun`. Only an `ok` has
/// the arguments.
fn repeats(end: &Node<'_>, kind: Type, begun: &Call) -> Read<bool> {
    if kind == Type::Ok {
        return Ok(call(end)? == *begun);
    }
    Ok(matches!(
        (operation(end)?, begun),
        (Some(F::Get), Call::Get { .. })
            | (Some(F::Put), Call::Put { .. })
            | (Some(F::Cas), Call::Cas { .. })
    ))
}

fn pair(node: &Node<'_>) -> Read<(String, String)> {
    let texts = match &node.value {
        Value::List(items) if items.len() == 2 => (items[0].text(), items[1].text()),
        _ => (None, None),
    };
    match texts {
        (Some(key), Some(value)) => Ok((key.into_owned(), value.into_owned())),
        _ => Err(misplaced(node, "pairs", "a [key, value] pair")),
    }
}

/// An operation that has not ended.
#[derive(Debug)]
struct Begun {
    line: usize,
    process: u64,
    id: u64,
    time: u128,
    call: Call,
}

/// An operation that has ended. Its times are in billionths of the unit that the file uses.
#[derive(Debug)]
struct Ended {
    line: usize,
    begun: Begun,
    time: u128,
    outcome: Outcome,
}

#[derive(Debug, Default)]
struct Reader {
    /// The operations that have not ended, by id if the event has one, otherwise by process.
    begun: BTreeMap<(bool, u64), Begun>,
    ended: Vec<Ended>,
    timed: Option<bool>,
    /// The number of the last event: its line number, or the next free number if several events are
    /// on one line. It is the default for the id and the time of an operation.
    name: usize,
    operations: usize,
    /// True if the file has porcupine's format, in which a missing key has an empty value.
    is_porcupine: bool,
    value_types: ValueTypes,
}

impl Reader {
    /// Reads one more event.
    fn add(&mut self, node: Node<'_>, syntax: Syntax) -> Read<()> {
        let line = node.line;
        self.name = line.max(self.name + 1);
        if !matches!(node.value, Value::Object(_)) {
            return Err(misplaced(&node, "event", "an object"));
        }
        if node.get("process").and_then(Node::text).is_some_and(|text| text == NEMESIS) {
            return Ok(());
        }
        let node = from_jepsen(node)?;
        self.value_types.note(&node);
        let missing = |field: &str| {
            FormatError::json(&JsonError::new(line, format!("missing field `{field}`")))
        };
        let process = whole(&node, "process")?.ok_or_else(|| missing("process"))?;
        let kind = name(&node, "type", &Type::ALL)?.ok_or_else(|| missing("type"))?;
        let id: Option<u64> = whole(&node, "id")?;
        let time = node.get("time");
        if *self.timed.get_or_insert(time.is_some()) != time.is_some() {
            return refuse(&node, LineError::Time);
        }
        let time = match time {
            None => Some(self.name as u128 * 10_u128.pow(PLACES.unsigned_abs())),
            Some(time) => time.number().and_then(|number| number.in_parts(PLACES)),
        };
        let time = time.ok_or_else(|| {
            misplaced(node.get("time").unwrap_or(&node), "time", "a non-negative number")
        })?;
        let which = id.map_or((false, process), |id| (true, id));
        if kind == Type::Invoke {
            self.is_porcupine |= node.is_edn && node.get("key").is_some();
            return self.begin(&node, which, process, time);
        }
        let Some(begun) = self.begun.remove(&which) else {
            return refuse(&node, LineError::NotBegun(process));
        };
        // A log repeats the operation at its end, so a difference shows a lost or damaged line.
        if syntax == Syntax::JepsenLog && !repeats(&node, kind, &begun.call)? {
            let began = begun.line;
            let why = format!(
                "process {process} completes a different operation from the one it invoked on \
                 line {began}"
            );
            return Err(FormatError::json(&JsonError::new(line, why)));
        }
        let outcome = match kind {
            // `finish` sets `at`, because the time unit is known only after all events were read.
            Type::Ok => Outcome::Done { at: 0, answer: answer(&begun.call, &node)? },
            Type::Fail => Outcome::Refused,
            Type::Info | Type::Invoke => Outcome::Unknown,
        };
        self.ended.push(Ended { line, begun, time, outcome });
        Ok(())
    }

    fn begin(&mut self, node: &Node<'_>, which: (bool, u64), process: u64, time: u128) -> Read<()> {
        if let Some(Begun { line: began, .. }) = self.begun.get(&which) {
            return refuse(node, LineError::Busy { process, began: *began });
        }
        self.operations += 1;
        if self.operations > OPERATIONS_MAX {
            let why = LineError::TooMuch { what: "operations", max: OPERATIONS_MAX };
            return refuse(node, why);
        }
        let (line, name) = (node.line, self.name as u64);
        let id = if which.0 { which.1 } else { name };
        self.begun.insert(which, Begun { line, process, id, time, call: call(node)? });
        Ok(())
    }

    /// Ends the file. Operations that have not ended have an unknown result.
    fn finish(mut self) -> Read<History> {
        let open = std::mem::take(&mut self.begun).into_values().map(|begun| Ended {
            line: begun.line,
            time: begun.time,
            begun,
            outcome: Outcome::Unknown,
        });
        self.ended.extend(open);
        let unit = unit(self.ended.iter().flat_map(|ended| [ended.begun.time, ended.time]));
        let time = |time: u128| u64::try_from(time / unit).unwrap_or(u64::MAX);
        let mut history = History::new();
        for Ended { line, begun, time: end, mut outcome } in self.ended {
            if let Outcome::Done { at, .. } = &mut outcome {
                *at = time(end);
            }
            let Begun { process: client, id, time: sent, call, .. } = begun;
            let operation = Operation { id, client, invoked: time(sent), call, outcome };
            history.push(operation).map_err(|why| FormatError { line, why: why.into() })?;
        }
        Ok(if self.is_porcupine { history.without_empty_values() } else { history })
    }
}

/// Returns the time unit: the largest power of ten that divides all times. The unit is larger if
/// the times would otherwise not fit into 64 bits.
fn unit(times: impl Iterator<Item = u128>) -> u128 {
    let (mut unit, mut last) = (10_u128.pow(PLACES.unsigned_abs()), 0);
    for time in times {
        while !time.is_multiple_of(unit) {
            unit /= 10;
        }
        last = time.max(last);
    }
    while last / unit > u64::MAX.into() {
        unit *= 10;
    }
    unit
}

/// Reads a history from its lines. Empty lines and comments are skipped.
///
/// # Errors
///
/// Returns the first event that is not valid.
pub fn read_history<S: AsRef<str>>(
    lines: impl IntoIterator<Item = S>,
) -> Result<History, FormatError> {
    let (mut entries, mut reader) = (Entries::default(), Reader::default());
    let mut add = |node: Node<'_>, syntax| reader.add(node, syntax);
    for line in lines {
        entries.feed(line.as_ref().as_bytes(), &mut add)?;
        entries.feed(b"\n", &mut add)?;
    }
    entries.finish(&mut add)?;
    reader.finish()
}

/// Reads a history from a file, and warns if it has one value as a number and as a string.
///
/// # Errors
///
/// Returns the first event that is not valid.
pub fn load_history(file: &DecodedText) -> Result<(History, Option<String>), FormatError> {
    let (mut entries, mut reader) = (Entries::default(), Reader::default());
    entries.has_invalid_characters = file.has_errors;
    let mut add = |node: Node<'_>, syntax| reader.add(node, syntax);
    entries.feed(file.text.as_bytes(), &mut add)?;
    entries.finish(&mut add)?;
    let warning = reader.value_types.warning.take();
    Ok((reader.finish()?, warning))
}
