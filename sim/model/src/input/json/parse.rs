//! Parses text into values.

use std::borrow::Cow;

use super::number::Decimal;
use super::{JsonError, JsonProblem, Node, Value};

/// The maximum depth of nested lists and objects.
const DEPTH_MAX: usize = 100;
/// The maximum number of values in a text. They take about a hundred megabytes.
const NODES_MAX: usize = 2_000_000;

/// Reads one value after the other.
#[derive(Debug)]
pub struct Parser<'a> {
    text: &'a str,
    at: usize,
    line: usize,
    depth: usize,
    nodes: usize,
    /// True if an object had keywords as names. The text is then EDN.
    is_edn: bool,
}

impl<'a> Parser<'a> {
    /// Parses a text that begins on this line of its file.
    pub fn new(text: &'a str, line: usize) -> Self {
        Self { text, at: 0, line, depth: 0, nodes: 0, is_edn: false }
    }

    /// The line of the next value.
    pub(crate) fn line(&self) -> usize {
        self.line
    }

    fn rest(&self) -> &'a str {
        self.text.get(self.at..).unwrap_or_default()
    }

    /// The next byte. All of the syntax is ASCII, and a byte is much quicker to get than a character.
    fn byte(&self) -> Option<u8> {
        self.text.as_bytes().get(self.at).copied()
    }

    fn peek(&self) -> Option<char> {
        self.rest().chars().next()
    }

    fn error(&self, problem: impl Into<JsonProblem>) -> JsonError {
        JsonError::new(self.line, problem)
    }

    /// Skips a character if it is the next one. Returns true if it was.
    fn take(&mut self, letter: u8) -> bool {
        let is_next = self.byte() == Some(letter);
        self.at += usize::from(is_next);
        is_next
    }

    /// Skips white space and comments.
    fn skip(&mut self) {
        // Unicode has further white space beyond ASCII.
        while matches!(self.byte(), Some(..=b' ' | b'#' | b'/' | b';' | 0x80..)) {
            let rest = self.rest();
            let text = rest.trim_start();
            let (space, _) = rest.split_at(rest.len() - text.len());
            self.at += space.len();
            if text.is_empty() {
                // If something is missing at the end, report the last line that is not empty.
                return;
            }
            self.line += space.matches('\n').count();
            let is_comment = match self.is_edn {
                true => text.starts_with(';'),
                false => text.starts_with("//") || (text.starts_with('#') && !is_tag(text)),
            };
            if !is_comment {
                return;
            }
            self.at += text.find('\n').unwrap_or(text.len());
        }
    }

    /// Returns true at the end of the text.
    pub fn is_end(&mut self) -> bool {
        self.skip();
        self.rest().is_empty()
    }

    /// Reads a value.
    pub fn value(&mut self) -> Result<Node<'a>, JsonError> {
        self.skip();
        self.nodes += 1;
        if self.nodes > NODES_MAX {
            return Err(self.error(format!("the input exceeds the limit of {NODES_MAX} values")));
        }
        let line = self.line;
        let value = match self.byte() {
            Some(b'{') => self.within(Self::object)?,
            Some(b'[') => self.within(|parser| parser.list(b']'))?,
            Some(b'(') if self.is_edn => self.within(|parser| parser.list(b')'))?,
            Some(quote @ (b'"' | b'\'')) => Value::Text(self.text(quote)?),
            Some(b'#') => return self.tagged(),
            _ => self.word()?,
        };
        Ok(Node { line, value, is_edn: self.is_edn })
    }

    fn within(
        &mut self,
        read: impl FnOnce(&mut Self) -> Result<Value<'a>, JsonError>,
    ) -> Result<Value<'a>, JsonError> {
        self.depth += 1;
        if self.depth > DEPTH_MAX {
            return Err(self.error(format!("nesting depth exceeds the limit of {DEPTH_MAX}")));
        }
        self.at += 1;
        let value = read(self)?;
        self.depth -= 1;
        Ok(value)
    }

    /// Reads the separator after an item: a comma, which is also allowed after the last item, or
    /// nothing before the end.
    fn comma(&mut self, end: u8) -> Result<(), JsonError> {
        self.skip();
        if self.take(b',') || self.is_edn || self.byte() == Some(end) {
            return Ok(());
        }
        Err(self.error(JsonProblem::NoComma { end: end.into(), found: self.peek() }))
    }

    fn list(&mut self, end: u8) -> Result<Value<'a>, JsonError> {
        let mut items = Vec::new();
        loop {
            self.skip();
            if self.take(end) {
                return Ok(Value::List(items));
            }
            items.push(self.value()?);
            self.comma(end)?;
        }
    }

    fn object(&mut self) -> Result<Value<'a>, JsonError> {
        let mut members = Vec::new();
        loop {
            self.skip();
            if self.take(b'}') {
                return Ok(Value::Object(members));
            }
            self.is_edn |= self.byte() == Some(b':');
            let name = match self.byte() {
                Some(quote @ (b'"' | b'\'')) => self.text(quote)?,
                _ if self.is_edn => self.value()?.text().unwrap_or_default(),
                _ => return Err(self.error(JsonProblem::NoName(self.peek()))),
            };
            self.skip();
            if !self.is_edn && !self.take(b':') {
                return Err(
                    self.error(JsonProblem::NoColon { name: name.into(), found: self.peek() })
                );
            }
            members.push((name, self.value()?));
            self.comma(b'}')?;
        }
    }

    /// EDN's `#name value`, and its sets.
    fn tagged(&mut self) -> Result<Node<'a>, JsonError> {
        self.is_edn = true;
        self.at += 1;
        let (line, is_edn) = (self.line, true);
        if self.byte() == Some(b'{') {
            let value = self.within(|parser| parser.list(b'}'))?;
            return Ok(Node { line, value, is_edn });
        }
        let end = self.rest().find(|c: char| c.is_whitespace() || "{[(\"".contains(c));
        self.at += end.unwrap_or(self.rest().len());
        // A tag counts as a level, because tags can be nested.
        self.depth += 1;
        if self.depth > DEPTH_MAX {
            return Err(self.error("too many nested tags"));
        }
        let value = self.value()?;
        self.depth -= 1;
        Ok(value)
    }

    fn text(&mut self, quote: u8) -> Result<Cow<'a, str>, JsonError> {
        self.at += 1;
        let rest = self.rest();
        let special = |byte| byte == quote || byte == b'\\' || byte == b'\n';
        let plain = rest.bytes().position(special).unwrap_or(rest.len());
        let (start, _) = rest.split_at(plain);
        self.at += plain;
        if self.take(quote) {
            return Ok(Cow::Borrowed(start));
        }
        let mut text = start.to_owned();
        loop {
            let letter = self.peek().filter(|letter| *letter != '\n');
            let letter = letter.ok_or_else(|| {
                let shown: String = text.chars().take(20).collect();
                self.error(JsonProblem::NoEnd(shown))
            })?;
            self.at += letter.len_utf8();
            match letter {
                '\\' => text.push(self.escaped()?),
                letter if letter == quote.into() => return Ok(Cow::Owned(text)),
                letter => text.push(letter),
            }
        }
    }

    fn escaped(&mut self) -> Result<char, JsonError> {
        let letter = self.peek().unwrap_or_default();
        self.at += letter.len_utf8();
        Ok(match letter {
            'n' => '\n',
            't' => '\t',
            'r' => '\r',
            'b' => '\u{8}',
            'f' => '\u{c}',
            '"' | '\'' | '\\' | '/' => letter,
            'u' => {
                let first = self.unit()?;
                // A character beyond 16 bits is written as two units of UTF-16.
                let is_first = (0xd800..0xdc00).contains(&first) && self.rest().starts_with("\\u");
                let second = if is_first {
                    self.at += 2;
                    Some(self.unit()?)
                } else {
                    None
                };
                let mut letters = char::decode_utf16([first].into_iter().chain(second));
                let letter = letters.next().and_then(Result::ok);
                letter.ok_or_else(|| self.error(format!("unpaired surrogate \\u{first:04x}")))?
            }
            _ => return Err(self.error(format!("invalid escape sequence \\{letter}"))),
        })
    }

    fn unit(&mut self) -> Result<u16, JsonError> {
        let digits = self.rest().get(..4).filter(|digits| !digits.starts_with('+'));
        let unit = digits.and_then(|digits| u16::from_str_radix(digits, 16).ok());
        self.at += 4;
        unit.ok_or_else(|| self.error("expected four hexadecimal digits after \\u"))
    }

    /// Reads a number, an EDN keyword, or a literal such as `true` or `null`.
    fn word(&mut self) -> Result<Value<'a>, JsonError> {
        let rest = self.rest();
        let ends = |c: char| {
            matches!(c, ',' | '[' | ']' | '{' | '}' | '(' | ')' | '"' | '\'' | ';')
                || c.is_whitespace()
        };
        let (word, _) = rest.split_at(rest.find(ends).unwrap_or(rest.len()));
        let value = match word {
            "null" | "nil" | "None" => Value::Null,
            "true" | "True" => Value::Bool(true),
            "false" | "False" => Value::Bool(false),
            "NaN" | "Infinity" | "-Infinity" => Value::Number(word),
            "" => return Err(self.error(JsonProblem::NoValue(self.peek()))),
            _ if Decimal::parse(word).is_some() => Value::Number(word),
            _ if self.is_edn => Value::Text(word.strip_prefix(':').unwrap_or(word).into()),
            _ => {
                let shown: String = word.chars().take(40).collect();
                return Err(self.error(JsonProblem::Word(shown)));
            }
        };
        self.at += word.len();
        Ok(value)
    }
}

/// Returns true if a text begins with an EDN tag and an object, as in `#jepsen.history.Op{…}`.
fn is_tag(text: &str) -> bool {
    let name = text.trim_start_matches(|c: char| c.is_alphanumeric() || "#._-/".contains(c));
    name.starts_with('{')
}
