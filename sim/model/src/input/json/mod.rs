//! Reads JSON, including common variants of it.
//!
//! Besides the standard (RFC 8259), the parser accepts variants that have only one possible
//! meaning. These are a trailing comma, comments, `1.0` or `"1"` for an integer, a number for a
//! string, `null` for a missing field, Python's quotes and keywords, and Clojure's EDN. An error
//! names the line, the field and the problem. A comment begins with `//` or `#`.

mod number;
mod parse;
mod problem;
mod read;

use std::borrow::Cow;
use std::fmt;

use serde::de::DeserializeOwned;

pub use self::number::Decimal;
pub use self::parse::Parser;
pub use problem::{JsonKind, JsonProblem};

/// A value with its position in the text.
#[derive(Clone, Debug)]
pub struct Node<'a> {
    /// The number of the line, from 1.
    pub line: usize,
    pub value: Value<'a>,
    /// True if the text is EDN.
    pub(crate) is_edn: bool,
}

/// A value in JSON.
#[derive(Clone, Debug)]
pub enum Value<'a> {
    Null,
    Bool(bool),
    /// The digits, as they are in the text.
    Number(&'a str),
    Text(Cow<'a, str>),
    List(Vec<Node<'a>>),
    Object(Vec<(Cow<'a, str>, Node<'a>)>),
}

/// The reason why a text cannot be read.
///
/// It is boxed because every function that reads a value returns it.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct JsonError(Box<Mistake>);

/// A value that cannot be read.
#[derive(Clone, Debug, PartialEq, Eq)]
struct Mistake {
    /// The number of the line, from 1, or 0 if it is not known yet.
    line: usize,
    /// The path of the value, such as `commands[3].at_us`.
    field: String,
    problem: JsonProblem,
}

impl JsonError {
    pub fn new(line: usize, problem: impl Into<JsonProblem>) -> Self {
        Self(Box::new(Mistake { line, field: String::new(), problem: problem.into() }))
    }

    /// The same error, in the field with this name.
    pub fn in_field(mut self, name: &str) -> Self {
        self.0.field = name.into();
        self
    }

    /// The line, counted from 1.
    pub fn line(&self) -> usize {
        self.0.line
    }

    /// The path of the value, such as `commands[3].at_us`. Empty for the whole text.
    pub fn field(&self) -> &str {
        &self.0.field
    }

    /// The problem with the value.
    pub fn problem(&self) -> &JsonProblem {
        &self.0.problem
    }

    /// The error without the line.
    pub fn reason(&self) -> String {
        let Mistake { field, problem, .. } = &*self.0;
        if field.is_empty() { problem.to_string() } else { format!("{field}: {problem}") }
    }
}

impl fmt::Display for JsonError {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "line {}: {}", self.line(), self.reason())
    }
}

impl std::error::Error for JsonError {}

impl<'a> Node<'a> {
    /// The value as a string. None for null, lists and objects.
    pub fn text(&self) -> Option<Cow<'a, str>> {
        match &self.value {
            Value::Text(text) => Some(text.clone()),
            Value::Number(word) => Some(number_text(word)),
            Value::Bool(is) => Some(if *is { "true" } else { "false" }.into()),
            Value::Null | Value::List(_) | Value::Object(_) => None,
        }
    }

    /// The value as a number, even if it is in quotes.
    pub fn number(&self) -> Option<Decimal> {
        match &self.value {
            Value::Number(word) => Decimal::parse(word),
            Value::Text(text) => Decimal::parse(text.trim()),
            _ => None,
        }
    }

    pub fn is_null(&self) -> bool {
        matches!(self.value, Value::Null)
    }

    /// The value of a member, which may be null.
    pub fn member(&self, name: &str) -> Option<&Node<'a>> {
        let Value::Object(members) = &self.value else { return None };
        members.iter().find(|(other, _)| other == name).map(|(_, node)| node)
    }

    /// The value of a member. None if it is missing or null.
    pub fn get(&self, name: &str) -> Option<&Node<'a>> {
        self.member(name).filter(|node| !node.is_null())
    }
}

/// Describes a value in an error.
impl fmt::Display for Node<'_> {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match &self.value {
            Value::Null => f.write_str("null"),
            Value::Bool(is) => write!(f, "{is}"),
            Value::Number(word) => f.write_str(word),
            Value::Text(text) => {
                let shown: String = text.chars().take(40).collect();
                write!(f, "{shown:?}")
            }
            Value::List(_) => f.write_str("a list"),
            Value::Object(_) => f.write_str("an object"),
        }
    }
}

/// The string for a number. It is the same for `1` and `1.0`.
fn number_text(word: &str) -> Cow<'_, str> {
    let whole = Decimal::parse(word).and_then(Decimal::whole);
    whole.map_or(Cow::Borrowed(word), |whole| whole.to_string().into())
}

/// Reads a text that contains one value.
pub fn parse(text: &str) -> Result<Node<'_>, JsonError> {
    let mut parser = Parser::new(text, 1);
    let node = parser.value()?;
    if parser.is_end() {
        return Ok(node);
    }
    Err(JsonError::new(parser.line(), JsonProblem::Trailing))
}

/// Reads JSON, including the variants that the module accepts.
///
/// # Errors
/// Returns the first error in the text.
pub fn from_json<T: DeserializeOwned>(json: &str) -> Result<T, JsonError> {
    T::deserialize(parse(json)?)
}

/// Removes white space from both ends of a text, `//` comments from its start, and a Markdown code
/// fence around it.
pub fn without_frame(text: &str) -> &str {
    let mut text = text.trim();
    while text.starts_with("```") || text.starts_with("//") {
        text = text.split_once('\n').map_or("", |(_, rest)| rest.trim_start());
    }
    text.strip_suffix("```").unwrap_or(text).trim_end()
}

#[cfg(test)]
mod tests;
