//! Reads the lines that Jepsen logs for a register, such as
//! `INFO  jepsen.util - 0 :invoke :cas [3 4]`. Each becomes an event as in `history.edn`.

use super::format::Type;
use crate::input::json::{JsonError, Node, Value};

const LEVELS: [&str; 6] = ["TRACE", "DEBUG", "INFO", "WARN", "ERROR", "FATAL"];
/// The logger that writes the events.
const LOGGER: &str = "jepsen.util";
const EXAMPLE: &str = "INFO jepsen.util - 0 :invoke :read nil";
/// The number of characters of a damaged field that an error shows.
const SHOWN_MAX: usize = 40;

/// Returns true if a log line begins with this word.
pub(super) fn is_level(word: &[u8]) -> bool {
    LEVELS.iter().any(|level| level.as_bytes() == word)
}

/// Returns the event of a line, or none if the line is not about a client.
pub(super) fn event(text: &str, line: usize) -> Result<Option<Node<'_>>, JsonError> {
    read(text, line).map_err(|why| JsonError::new(line, why))
}

fn read(mut rest: &str, line: usize) -> Result<Option<Node<'_>>, String> {
    let has_type = rest.split_whitespace().any(|word| type_name(word).is_some());
    let [level, logger, dash] = [(); 3].map(|()| next_word(&mut rest));
    // An event behind another logger's name is damaged. To skip it could change the verdict.
    if !is_level(level.as_bytes()) || dash != "-" || (logger != LOGGER && has_type) {
        return Err(format!("a line of Jepsen's log looks like `{EXAMPLE}`"));
    }
    if logger != LOGGER {
        return Ok(None);
    }
    if rest.contains(LOGGER) && rest.split_whitespace().filter_map(type_name).count() > 1 {
        return Err("the line holds two events".into());
    }
    let [process, kind, f] = [(); 3].map(|()| next_word(&mut rest));
    if process == ":nemesis" {
        return Ok(None);
    }
    if process.parse::<u64>().is_err() {
        return Err(wrong(process, "process", "the number of a process"));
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
        let value = arguments(f, text, line).ok_or_else(|| wrong(text, "value", expected))?;
        members.push(("value".into(), value));
    }
    Ok(Some(node(Value::Object(members), line)))
}

fn node(value: Value<'_>, line: usize) -> Node<'_> {
    Node { line, value, is_edn: false }
}

/// Takes the next word off `rest`. The word is empty at the end of the line.
fn next_word<'a>(rest: &mut &'a str) -> &'a str {
    let text = rest.trim_start();
    let word;
    (word, *rest) = text.split_once(char::is_whitespace).unwrap_or((text, ""));
    word
}

fn type_name(word: &str) -> Option<&str> {
    word.strip_prefix(':').filter(|name| Type::ALL.iter().any(|(known, _)| known == name))
}

fn wrong(text: &str, field: &str, expected: &str) -> String {
    if text.is_empty() {
        return format!("the line ends before the {field}");
    }
    let shown: String = text.chars().take(SHOWN_MAX).collect();
    format!("`{shown}` stands where {expected} is expected")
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
