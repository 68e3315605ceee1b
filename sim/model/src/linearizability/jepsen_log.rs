//! Reads the lines that Jepsen logs for a register, such as
//! `INFO  jepsen.util - 0 :invoke :cas [3 4]`. Each becomes an event as in `history.edn`.

use super::format::Type;
use super::jepsen_layout::{self, is_level, next_word};
use crate::input::json::{Node, Value};

/// The loggers that write the events, in older and in newer versions.
const LOGGERS: [&str; 2] = ["jepsen.util", "jepsen.print"];
/// `jepsen.core` logs this once in each test, before the first event.
const TEST_BEGINS: &str = "Relative time begins now";
const EXAMPLE: &str = "INFO jepsen.util - 0 :invoke :read nil";
/// The number of characters of a damaged field that an error shows.
const SHOWN_MAX: usize = 40;

/// Reads a log line by line.
#[derive(Debug, Default)]
pub(super) struct JepsenLog {
    /// True for `history.txt`, which has the events without a logger's prefix.
    is_bare: bool,
    /// True if the latest message may go on in further lines, as a stack trace does.
    may_go_on: bool,
    pub(super) has_events: bool,
}

impl JepsenLog {
    /// A reader for the log that begins with this line; none if the line is not Jepsen's.
    pub(super) fn beginning_with(line: &str) -> Option<Self> {
        let is_bare = begins_with_event(line);
        (has_event(line) || jepsen_layout::split(line).is_some())
            .then(|| Self { is_bare, ..Self::default() })
    }

    /// Returns the event of a line, or none if the line is not about a client.
    pub(super) fn line<'a>(
        &mut self,
        text: &'a str,
        line: usize,
    ) -> Result<Option<Node<'a>>, String> {
        let bare = (self.is_bare && begins_with_event(text)).then_some((LOGGERS[0], text));
        if let Some((logger, message)) = bare.or_else(|| jepsen_layout::split(text)) {
            return self.message(logger, message, line);
        }
        // Other programs print to the same console, but a piece of an event must not be skipped.
        let is_prose = text.starts_with(char::is_uppercase)
            && !text.split_whitespace().any(|word| is_level(word) || type_name(word).is_some());
        self.may_go_on |= is_prose;
        if self.may_go_on && !has_event(text) { Ok(None) } else { Err(damaged()) }
    }

    /// Like [`line`](Self::line), for a line whose logger is known.
    pub(super) fn message<'a>(
        &mut self,
        logger: &str,
        text: &'a str,
        line: usize,
    ) -> Result<Option<Node<'a>>, String> {
        if self.has_events && text.trim() == TEST_BEGINS {
            return Err("a second test starts here; check each test's jepsen.log separately".into());
        }
        let kind = text.split_whitespace().nth(1).and_then(type_name);
        let is_prose = text.trim_start().starts_with(char::is_alphabetic) && kind.is_none();
        if !LOGGERS.contains(&logger) || is_prose {
            self.may_go_on = true;
            // An event behind another logger's name is damaged. To skip it could change the verdict.
            return if has_event(text) { Err(damaged()) } else { Ok(None) };
        }
        // These end with an error, which is printed with its line breaks.
        self.may_go_on = matches!(kind, Some("fail" | "info"));
        let event = event(text, line)?;
        self.has_events |= event.is_some();
        Ok(event)
    }
}

fn damaged() -> String {
    format!("expected a Jepsen log line such as `{EXAMPLE}`")
}

/// Returns true if a text begins with a process, a type and an operation.
fn begins_with_event(mut text: &str) -> bool {
    let [process, kind, f] = [(); 3].map(|()| next_word(&mut text));
    (process == ":nemesis" || process.parse::<u64>().is_ok())
        && type_name(kind).is_some()
        && f.starts_with(':')
}

fn has_event(mut text: &str) -> bool {
    while !text.is_empty() && !begins_with_event(text) {
        next_word(&mut text);
    }
    !text.is_empty()
}

fn event(mut rest: &str, line: usize) -> Result<Option<Node<'_>>, String> {
    let [process, kind, f] = [(); 3].map(|()| next_word(&mut rest));
    if has_event(rest) {
        return Err("found two events on one line".into());
    }
    if process == ":nemesis" {
        return Ok(None);
    }
    if process.parse::<u64>().is_err() {
        return Err(wrong(process, "process", "a process number"));
    }
    let kind =
        type_name(kind).ok_or_else(|| wrong(kind, "type", ":invoke, :ok, :fail or :info"))?;
    let expected = match f {
        ":read" => "a number, nil or [key value]",
        ":write" => "a number or [key number]",
        ":cas" => "[old new] or [key [old new]]",
        _ => return Err(wrong(f, "operation", ":read, :write or :cas")),
    };
    let f = f.trim_start_matches(':');
    let mut members = vec![
        ("process".into(), node(Value::Number(process), line)),
        ("type".into(), node(Value::Text(kind.into()), line)),
        ("f".into(), node(Value::Text(f.into()), line)),
    ];
    // After `:fail` and `:info` comes the value again or an error such as `:timed-out`.
    if matches!(kind, "invoke" | "ok") {
        let text = rest.trim();
        // A client may add an error to any event, such as `:not-found` to a read of nil.
        let before_error = || arguments(f, text.split_once('\t')?.0, line);
        let value = arguments(f, text, line)
            .or_else(before_error)
            .ok_or_else(|| wrong(text, "value", expected))?;
        members.push(("value".into(), value));
    }
    Ok(Some(node(Value::Object(members), line)))
}

fn node(value: Value<'_>, line: usize) -> Node<'_> {
    Node { line, value, is_edn: false }
}

fn type_name(word: &str) -> Option<&str> {
    word.strip_prefix(':').filter(|name| Type::ALL.iter().any(|(known, _)| known == name))
}

fn wrong(text: &str, field: &str, expected: &str) -> String {
    if text.is_empty() {
        return format!("unexpected end of line: missing {field}");
    }
    let shown: String = text.chars().take(SHOWN_MAX).collect();
    format!("expected {expected}, found `{shown}`")
}

/// Reads the value of an event, with or without a key.
fn arguments<'a>(f: &str, text: &'a str, line: usize) -> Option<Node<'a>> {
    let number = |text: &'a str| text.parse::<i64>().ok().map(|_| node(Value::Number(text), line));
    let value = |text| if text == "nil" { Some(node(Value::Null, line)) } else { number(text) };
    let list = |first, second| node(Value::List(vec![first, second]), line);
    let without_key = |text| match f {
        "cas" => pair(text).and_then(|(old, new)| Some(list(value(old)?, value(new)?))),
        "write" => number(text),
        _ => value(text),
    };
    without_key(text).or_else(|| {
        let (key, rest) = pair(text)?;
        Some(list(number(key)?, without_key(rest)?))
    })
}

/// Splits `[first rest]`.
fn pair(text: &str) -> Option<(&str, &str)> {
    let mut rest = text.strip_prefix('[')?.strip_suffix(']')?;
    Some((next_word(&mut rest), rest.trim()))
}
