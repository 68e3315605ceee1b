//! Splits a file into the events of a history. An event may be on one line or on several, and all
//! events may be in a list. In Jepsen's log, each line is an event.

use super::format::{BYTES_MAX, FormatError, LINE_BYTES_MAX, LineError};
use super::jepsen_log::JepsenLog;
use crate::input::json::{JsonError, Node, Parser};
use crate::input::without_colours;

/// A log may begin after this many lines of a shell, of Leiningen or of Java.
const PREAMBLE_LINES_MAX: usize = 1_000;

/// How the events of a file are written.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Syntax {
    JsonOrEdn,
    JepsenLog,
}

/// Splits a stream of bytes into JSON or EDN values, one for each event. It buffers only the
/// current value, up to `LINE_BYTES_MAX` bytes.
#[derive(Debug)]
pub(super) struct Entries {
    /// The bytes of the current value that were read so far.
    text: Vec<u8>,
    /// The line on which the value began.
    begun: usize,
    pub(super) line: usize,
    /// True if U+FFFD stands for invalid bytes of the file. Only comments and a log may have those.
    pub(super) has_invalid_characters: bool,
    bytes: usize,
    /// The closing bracket, if the values are items of a list.
    list_end: Option<u8>,
    depth: usize,
    /// The quote character that ends the current string. None outside of strings.
    quote: Option<u8>,
    is_escaped: bool,
    in_comment: bool,
    has_values: bool,
    /// True if the file begins with something else than a value, and is read line by line.
    by_lines: bool,
    log: Option<JepsenLog>,
    /// Why the first line is no event. It counts unless a log follows.
    preamble_error: Option<FormatError>,
}

impl Default for Entries {
    fn default() -> Self {
        Self {
            text: Vec::new(),
            begun: 1,
            line: 1,
            has_invalid_characters: false,
            bytes: 0,
            list_end: None,
            depth: 0,
            quote: None,
            is_escaped: false,
            in_comment: false,
            has_values: false,
            by_lines: false,
            log: None,
            preamble_error: None,
        }
    }
}

impl FormatError {
    pub(super) fn json(error: &JsonError) -> Self {
        let why = <serde_json::Error as serde::de::Error>::custom(error.reason());
        Self { line: error.line(), why: why.into() }
    }
}

impl Entries {
    /// Reads the next bytes, and calls `each` with every value that ends in them.
    pub(super) fn feed(
        &mut self,
        bytes: &[u8],
        each: &mut impl FnMut(Node<'_>, Syntax) -> Result<(), FormatError>,
    ) -> Result<(), FormatError> {
        for &byte in bytes {
            self.bytes += 1;
            if self.bytes > BYTES_MAX {
                return Err(self.too_much("bytes", BYTES_MAX));
            }
            let has_ended = match self.by_lines {
                true => self.go_on_in_log(byte),
                false if self.text.is_empty() => self.begin(byte),
                false => self.go_on(byte),
            };
            if has_ended {
                self.end(each)?;
            }
            self.line += usize::from(byte == b'\n');
            if self.text.len() > LINE_BYTES_MAX {
                return Err(self.preamble_error.take().unwrap_or_else(|| self.too_long()));
            }
        }
        Ok(())
    }

    /// Ends the stream. Reads the value that has begun, if there is one.
    pub(super) fn finish(
        &mut self,
        each: &mut impl FnMut(Node<'_>, Syntax) -> Result<(), FormatError>,
    ) -> Result<(), FormatError> {
        if !self.text.is_empty() {
            self.end(each)?;
        }
        if self.log.as_ref().is_some_and(|log| !log.has_events) {
            return Err(self.refusal("the log contains no client operations".into()));
        }
        self.preamble_error.take().map_or(Ok(()), Err)
    }

    fn refusal(&self, why: String) -> FormatError {
        FormatError::json(&JsonError::new(self.begun, why))
    }

    fn too_much(&self, what: &'static str, max: usize) -> FormatError {
        FormatError { line: self.begun, why: LineError::TooMuch { what, max } }
    }

    /// Returns the error for a value that is longer than `LINE_BYTES_MAX`. The usual cause is a
    /// missing bracket in an earlier line, so a syntax error is reported if there is one.
    fn too_long(&self) -> FormatError {
        let text = String::from_utf8_lossy(&self.text);
        let mut parser = Parser::new(&text, self.begun);
        match parser.value() {
            Err(error) if self.depth > 0 && !parser.is_end() => FormatError::json(&error),
            _ => self.too_much("bytes per line", LINE_BYTES_MAX),
        }
    }

    /// Handles a byte of Jepsen's log. Returns true if a line that is not empty ends here.
    fn go_on_in_log(&mut self, byte: u8) -> bool {
        if self.text.is_empty() && byte.is_ascii_whitespace() {
            return false;
        }
        self.begun = self.line;
        self.text.push(byte);
        byte == b'\n'
    }

    /// Handles a byte between two values.
    fn begin(&mut self, byte: u8) -> bool {
        if self.in_comment {
            self.in_comment = byte != b'\n';
            return false;
        }
        match byte {
            b',' | b' ' | b'\t' | b'\r' | b'\n' => {}
            // Skip the rest of the line: it is a comment, or a code fence of Markdown.
            b'/' | b';' | b'`' => self.in_comment = true,
            b'[' if self.list_end.is_none() => self.list_end = Some(b']'),
            b'(' if self.list_end.is_none() => self.list_end = Some(b')'),
            _ if self.list_end == Some(byte) => self.list_end = None,
            _ if !self.has_values && self.list_end.is_none() && !b"{#".contains(&byte) => {
                self.by_lines = true;
                return self.go_on_in_log(byte);
            }
            _ => {
                (self.begun, self.depth) = (self.line, 0);
                (self.quote, self.is_escaped) = (None, false);
                return self.go_on(byte);
            }
        }
        false
    }

    /// Handles a byte of a value. Returns true if the value ends here.
    fn go_on(&mut self, byte: u8) -> bool {
        if self.text == b"#" && !byte.is_ascii_alphabetic() && byte != b'{' {
            self.text.clear();
            self.in_comment = byte != b'\n';
            return false;
        }
        let is_comment = byte == b';' || byte == b'/' && self.text.last() == Some(&b'/');
        self.in_comment |= is_comment && self.quote.is_none() && self.depth > 0;
        self.text.push(byte);
        if self.in_comment {
            self.in_comment = byte != b'\n';
            return false;
        }
        if let Some(quote) = self.quote {
            let ends = !self.is_escaped && byte == quote;
            self.is_escaped = !self.is_escaped && byte == b'\\';
            if ends {
                self.quote = None;
            }
            // A string cannot continue on the next line, so the error is on this line.
            return byte == b'\n' || (ends && self.depth == 0);
        }
        match byte {
            b'"' | b'\'' => self.quote = Some(byte),
            b'{' | b'[' | b'(' => self.depth += 1,
            b'}' | b']' | b')' => {
                self.depth = self.depth.saturating_sub(1);
                return self.depth == 0;
            }
            b'\n' | b',' => return self.depth == 0,
            _ => {}
        }
        false
    }

    fn end(
        &mut self,
        each: &mut impl FnMut(Node<'_>, Syntax) -> Result<(), FormatError>,
    ) -> Result<(), FormatError> {
        let bytes = std::mem::take(&mut self.text);
        if self.by_lines {
            self.end_line(&bytes, each)?;
        } else {
            self.end_value(&bytes, each)?;
        }
        // Reuse the memory.
        self.text = bytes;
        self.text.clear();
        Ok(())
    }

    fn end_line(
        &mut self,
        bytes: &[u8],
        each: &mut impl FnMut(Node<'_>, Syntax) -> Result<(), FormatError>,
    ) -> Result<(), FormatError> {
        let text = String::from_utf8_lossy(bytes);
        let text = without_colours(&text);
        self.log = self.log.take().or_else(|| JepsenLog::beginning_with(&text));
        let Some(log) = &mut self.log else {
            if self.preamble_error.is_none() {
                self.preamble_error = self.end_value(bytes, each).err();
            }
            return self
                .preamble_error
                .take_if(|_| self.line > PREAMBLE_LINES_MAX)
                .map_or(Ok(()), Err);
        };
        self.preamble_error = None;
        let event = log.line(&text, self.begun).map_err(|why| self.refusal(why))?;
        event.map_or(Ok(()), |event| each(event, Syntax::JepsenLog))
    }

    fn end_value(
        &mut self,
        bytes: &[u8],
        each: &mut impl FnMut(Node<'_>, Syntax) -> Result<(), FormatError>,
    ) -> Result<(), FormatError> {
        // An EDN tag and a comment both begin with `#`. Without a `{`, the text is a comment.
        if bytes.starts_with(b"#") && !bytes.contains(&b'{') {
            return Ok(());
        }
        let text = &*String::from_utf8_lossy(bytes);
        if self.has_invalid_characters && text.contains(char::REPLACEMENT_CHARACTER) {
            return Err(self.refusal("invalid UTF-8 or UTF-16; save the file as UTF-8".into()));
        }
        self.has_values = true;
        let node = Parser::new(text, self.begun).value().map_err(|it| FormatError::json(&it))?;
        // With `--logging-json`, each line of the log is an object.
        let field = |name| node.get(name).filter(|_| node.get("process").is_none())?.text();
        let Some((logger, message)) = field("logger_name").zip(field("message")) else {
            return each(node, Syntax::JsonOrEdn);
        };
        let event = self.log.get_or_insert_default().message(&logger, &message, self.begun);
        event.map_err(|why| self.refusal(why))?.map_or(Ok(()), |it| each(it, Syntax::JepsenLog))
    }
}
