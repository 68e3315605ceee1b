//! Cuts a line of a log into the parts that stay and the parts that change from line to line.

use crate::log_import::{template, time};

/// The end of a longer line is not looked at.
const LINE_BYTES_MAX: usize = 400;

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum TokenKind {
    /// A time, with its placeholder.
    Time(&'static str),
    Number,
    Word,
    /// A list of values, an address or a place in the source code.
    Data,
    /// A blank, an arrow or another mark.
    Mark,
}

#[derive(Clone, Copy, Debug)]
pub(super) struct Token<'a> {
    pub(super) kind: TokenKind,
    pub(super) text: &'a str,
}

pub(super) fn tokens(line: &str) -> Vec<Token<'_>> {
    let (mut all, mut rest, mut has_time) = (Vec::<Token<'_>>::new(), line.trim(), false);
    while !rest.is_empty() && line.len() - rest.len() < LINE_BYTES_MAX {
        let is_first = all.iter().all(|token| token.kind == TokenKind::Mark);
        let follows_value = all.last().is_some_and(|token| token.kind != TokenKind::Mark);
        let time = (!has_time && !follows_value).then(|| time_token(rest, is_first)).flatten();
        has_time |= time.is_some();
        let (kind, length) = time.unwrap_or_else(|| token(rest, follows_value));
        let (text, later) = rest.split_at(length);
        all.push(Token { kind, text });
        rest = later;
    }
    all
}

/// A clock counts anywhere in a line, but a number only at its start.
fn time_token(text: &str, is_first: bool) -> Option<(TokenKind, usize)> {
    let rest = time::read(text, None).filter(|_| data(text).is_none())?.after_suffix;
    let (written, digits) = (&text[..text.len() - rest.len()], time::digits(text));
    let is_clock = written.matches(':').count() > 1;
    // One digit is rather a peer, unless a peer such as `S1` follows.
    let is_count = written.len() > 1 || rest.starts_with(" S");
    // A much copied logger for 6.5840 prints six digits that count 100 µs.
    let is_padded = written.len() == 6 && digits == 6;
    let placeholder = if is_padded { "{time:100us}" } else { "{time}" };
    (is_clock || is_first && is_count).then_some((TokenKind::Time(placeholder), written.len()))
}

fn token(text: &str, follows_value: bool) -> (TokenKind, usize) {
    let run = |is: fn(char) -> bool| text.len() - text.trim_start_matches(is).len();
    let sign = usize::from(text.starts_with('-') && !follows_value);
    let first = text.chars().next().unwrap_or(' ');
    if let Some(length) = data(text) {
        (TokenKind::Data, length)
    } else if let digits @ 1.. = time::digits(&text[sign..]) {
        (TokenKind::Number, sign + digits)
    } else if first.is_ascii_alphabetic() {
        (TokenKind::Word, run(|it| it.is_ascii_alphabetic() || matches!(it, '_' | '\'')))
    } else if first.is_alphabetic() {
        (TokenKind::Word, run(|it| it.is_alphabetic() && !it.is_ascii()))
    } else if first.is_whitespace() {
        (TokenKind::Mark, run(char::is_whitespace))
    } else {
        let is_arrow = ["->", "<-", "=>"].iter().any(|arrow| text.starts_with(arrow));
        (TokenKind::Mark, if is_arrow { 2 } else { first.len_utf8() })
    }
}

/// The length of `0xc000123`, `4aa1c0de`, `raft.go:17` or `[{1 101} {1 102}]`.
fn data(text: &str) -> Option<usize> {
    let name = text.trim_start_matches(|it: char| it.is_ascii_alphanumeric() || it == '_');
    if let Some(line) = name.strip_prefix(".go:") {
        return Some(text.len() - line.len() + time::digits(line));
    }
    if text.starts_with("0x") || template::hexadecimal_id(text).is_some() {
        return Some(text.len() - name.len());
    }
    // A word in braces would be read as a placeholder.
    if let Some((_, rest)) = template::placeholder(text) {
        return Some(text.len() - rest.len());
    }
    let mut depth = 0;
    for (at, byte) in text.bytes().enumerate() {
        match byte {
            b'[' | b'{' => depth += 1,
            b']' | b'}' if depth == 1 => {
                return (at == 1 || text[..at].contains([' ', ','])).then_some(at + 1);
            }
            b']' | b'}' if depth > 1 => depth -= 1,
            b'0'..=b'9' | b' ' | b',' | b'-' if depth > 0 => {}
            b'<' | b'n' | b'i' | b'l' | b'>' if depth > 1 => {}
            _ => return None,
        }
    }
    None
}
