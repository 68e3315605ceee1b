//! Splits a file into the events of a history. An event may be on one line or on several, and all
//! events may be in a list. In Jepsen's log, each line is an event.

use super::format::{BYTES_MAX, FormatError, LINE_BYTES_MAX, LineError};
use super::jepsen_log;
use crate::input::json::{JsonError, Node, Parser};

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
    bytes: usize,
    /// True if the values are items of a list.
    in_list: bool,
    depth: usize,
    /// The quote character that ends the current string. None outside of strings.
    quote: Option<u8>,
    is_escaped: bool,
    in_comment: bool,
    /// None until the first event shows it.
    syntax: Option<Syntax>,
}

impl Default for Entries {
    fn default() -> Self {
        Self {
            text: Vec::new(),
            begun: 1,
            line: 1,
            bytes: 0,
            in_list: false,
            depth: 0,
            quote: None,
            is_escaped: false,
            in_comment: false,
            syntax: None,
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
            if self.syntax.is_none()
                && matches!(byte, b' ' | b'\t')
                && jepsen_log::is_level(&self.text)
            {
                self.syntax = Some(Syntax::JepsenLog);
            }
            let has_ended = match self.syntax {
                Some(Syntax::JepsenLog) => self.go_on_in_log(byte),
                _ if self.text.is_empty() => self.begin(byte),
                _ => self.go_on(byte),
            };
            if has_ended {
                self.end(each)?;
            }
            self.line += usize::from(byte == b'\n');
            if self.text.len() > LINE_BYTES_MAX {
                return Err(self.too_long());
            }
        }
        Ok(())
    }

    /// Ends the stream. Reads the value that has begun, if there is one.
    pub(super) fn finish(
        &mut self,
        each: &mut impl FnMut(Node<'_>, Syntax) -> Result<(), FormatError>,
    ) -> Result<(), FormatError> {
        if self.text.is_empty() { Ok(()) } else { self.end(each) }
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
            _ => self.too_much("bytes in a line", LINE_BYTES_MAX),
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
            b'[' if !self.in_list => self.in_list = true,
            b']' if self.in_list => self.in_list = false,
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
        let is_comment = self.quote.is_none() && byte == b'/' && self.text.last() == Some(&b'/');
        self.in_comment |= is_comment;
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
        // An EDN tag and a comment both begin with `#`. Without a `{`, the text is a comment.
        if bytes.starts_with(b"#") && !bytes.contains(&b'{') {
            return Ok(());
        }
        let text = std::str::from_utf8(&bytes).map_err(|error| {
            let byte = bytes.get(error.valid_up_to()).copied().unwrap_or_default();
            let why = format!("it is no text: it has the byte {byte:#04x}; save it in UTF-8");
            FormatError::json(&JsonError::new(self.begun, why))
        })?;
        let syntax = *self.syntax.get_or_insert(Syntax::JsonOrEdn);
        let node = match syntax {
            Syntax::JsonOrEdn => Parser::new(text, self.begun).value().map(Some),
            Syntax::JepsenLog => jepsen_log::event(text, self.begun),
        };
        if let Some(node) = node.map_err(|error| FormatError::json(&error))? {
            each(node, syntax)?;
        }
        // Reuse the memory.
        self.text = bytes;
        self.text.clear();
        Ok(())
    }
}
