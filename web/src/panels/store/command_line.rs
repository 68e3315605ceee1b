//! Parses console commands: `put x 8`, `get x @2`, `batch put x 1; delete y`.

use raft_sim::{Op, abridged};

/// In a `cas` command, this word stands for "the key has no value".
const ABSENT: &str = "-";
/// The separator between the start and the end of a range.
const RANGE: &str = "..";

/// The commands of the console, each with an example.
pub(super) const EXAMPLES: [(&str, &str); 6] = [
    ("put", "put x 8"),
    ("get", "get x"),
    ("delete", "delete x"),
    ("cas", "cas x 7 8"),
    ("scan", "scan a z"),
    ("batch", "batch put x 1; get y"),
];

#[derive(Clone, Debug, PartialEq, Eq)]
pub(super) struct TypedRequest {
    pub(super) op: Op,
    /// The peer that the line names with `@`, as in `get x @2`. The request goes only to this peer.
    pub(super) to: Option<u64>,
}

/// The reason why a line is not a valid request.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(super) enum LineError {
    UnknownCommand(String),
    /// The command has wrong arguments. `example` shows the correct usage.
    Usage {
        command: &'static str,
        example: &'static str,
    },
    OpenQuote,
}

#[derive(Clone, Debug, PartialEq, Eq)]
struct Word {
    text: String,
    /// True if the word was in quotes. Then it is plain text, even if it looks like `-`, `;`, `@2`
    /// or `a..b`.
    is_quoted: bool,
}

impl Word {
    fn is(&self, text: &str) -> bool {
        !self.is_quoted && self.text == text
    }

    /// Splits the word at the first `sign`. Returns `None` if the word is quoted or does not
    /// contain `sign`.
    fn parts(&self, sign: &str) -> Option<(String, String)> {
        let (before, after) = self.text.split_once(sign).filter(|_| !self.is_quoted)?;
        Some((before.into(), after.into()))
    }

    fn peer(&self) -> Option<u64> {
        self.text.strip_prefix('@').filter(|_| !self.is_quoted)?.parse().ok()
    }
}

/// Parses a line of the console. Returns `Ok(None)` if the line has no command.
pub(super) fn parse(line: &str) -> Result<Option<TypedRequest>, LineError> {
    let mut words = words(line)?;
    let to = words.last().and_then(Word::peer);
    if to.is_some() {
        words.pop();
    }
    if words.is_empty() {
        return Ok(None);
    }
    Ok(Some(TypedRequest { op: operation(&words)?, to }))
}

/// Splits a line at spaces and semicolons. Quotes hold a word together.
fn words(line: &str) -> Result<Vec<Word>, LineError> {
    let mut words = Vec::new();
    let mut word: Option<Word> = None;
    let mut in_quotes = false;
    let mut signs = line.chars();
    while let Some(sign) = signs.next() {
        let new = || Word { text: String::new(), is_quoted: false };
        match sign {
            '"' => {
                in_quotes = !in_quotes;
                word.get_or_insert_with(new).is_quoted = true;
            }
            '\\' if in_quotes => {
                word.get_or_insert_with(new).text.extend(signs.next());
            }
            ';' if !in_quotes => {
                words.extend(word.take());
                words.push(Word { text: ";".into(), is_quoted: false });
            }
            _ if sign.is_whitespace() && !in_quotes => words.extend(word.take()),
            _ => word.get_or_insert_with(new).text.push(sign),
        }
    }
    if in_quotes {
        return Err(LineError::OpenQuote);
    }
    words.extend(word);
    Ok(words)
}

fn operation(words: &[Word]) -> Result<Op, LineError> {
    let Some((first, rest)) = words.split_first() else {
        return Err(usage("batch"));
    };
    let name = first.text.to_ascii_lowercase();
    let Some((command, _)) = EXAMPLES.iter().find(|(command, _)| *command == name) else {
        return Err(LineError::UnknownCommand(first.text.clone()));
    };
    let text = |word: &Word| word.text.clone();
    let held = |word: &Word| (!word.is(ABSENT)).then(|| word.text.clone());
    Ok(match (*command, rest) {
        ("put", [key, value]) => Op::Put { key: text(key), value: text(value) },
        // Also accept `put x=8`, because the logs show entries in this form.
        ("put", [both]) => match both.parts("=") {
            Some((key, value)) => Op::Put { key, value },
            None => return Err(usage(command)),
        },
        ("get", [key]) => Op::Get { key: text(key) },
        ("delete", [key]) => match key.parts(RANGE) {
            Some((start, end)) => Op::DeleteRange { start, end },
            None => Op::Delete { key: text(key) },
        },
        ("cas", [key, expected, new]) => {
            Op::Cas { key: text(key), expected: held(expected), new: held(new) }
        }
        ("scan", []) => Op::Scan { start: String::new(), end: String::new(), limit: 0 },
        ("scan", [range]) => {
            let (start, end) = range.parts(RANGE).unwrap_or_else(|| (text(range), String::new()));
            Op::Scan { start, end, limit: 0 }
        }
        ("scan", [start, end]) => Op::Scan { start: text(start), end: text(end), limit: 0 },
        ("scan", [start, end, limit]) => match limit.text.parse() {
            Ok(limit) => Op::Scan { start: text(start), end: text(end), limit },
            Err(_) => return Err(usage(command)),
        },
        ("batch", ops) => {
            let parts = ops.split(|word| word.is(";")).filter(|part| !part.is_empty());
            let ops = parts.map(operation).collect::<Result<Vec<_>, _>>()?;
            if ops.is_empty() || ops.iter().any(|op| matches!(op, Op::Batch { .. })) {
                return Err(usage(command));
            }
            Op::Batch { ops }
        }
        _ => return Err(usage(command)),
    })
}

fn usage(name: &str) -> LineError {
    let known = EXAMPLES.iter().find(|(command, _)| *command == name);
    let (command, example) = known.copied().unwrap_or(EXAMPLES[0]);
    LineError::Usage { command, example }
}

/// Formats `op` as a console command. Returns `None` if the console has no command for `op`.
pub(super) fn line_of(op: &Op) -> Option<String> {
    let held = |value: &Option<String>| value.as_deref().map_or_else(|| ABSENT.into(), quoted);
    Some(match op {
        Op::Put { key, value } => format!("put {} {}", quoted(key), quoted(value)),
        Op::Get { key } => format!("get {}", quoted(key)),
        Op::Delete { key } => format!("delete {}", quoted(key)),
        Op::DeleteRange { start, end } => format!("delete {start}{RANGE}{end}"),
        Op::Cas { key, expected, new } => {
            format!("cas {} {} {}", quoted(key), held(expected), held(new))
        }
        Op::Scan { start, end, limit: 0 } if start.is_empty() && end.is_empty() => "scan".into(),
        Op::Scan { start, end, limit: 0 } => format!("scan {} {}", quoted(start), quoted(end)),
        Op::Scan { start, end, limit } => {
            format!("scan {} {} {limit}", quoted(start), quoted(end))
        }
        Op::Batch { ops } => {
            let ops: Option<Vec<_>> = ops.iter().map(line_of).collect();
            format!("batch {}", ops?.join("; "))
        }
        Op::Members { .. } | Op::TransferLeader { .. } | Op::OpenSession => return None,
    })
}

/// Puts `text` in quotes if the parser would misread it otherwise. A long value is abridged.
fn quoted(text: &str) -> String {
    let text = abridged(text);
    let is_plain = !text.is_empty()
        && text != ABSENT
        && !text.starts_with('@')
        && !text.contains(RANGE)
        && !text.contains(|sign: char| sign.is_whitespace() || matches!(sign, '"' | ';' | '='));
    if is_plain {
        return text.into();
    }
    format!("\"{}\"", text.replace('\\', "\\\\").replace('"', "\\\""))
}

/// The history of sent lines, for the Up and Down keys.
#[derive(Debug, Default)]
pub(super) struct SentLines {
    lines: Vec<String>,
    /// Number of steps back from the line that is being typed.
    back: usize,
    /// The text that the user had typed before pressing Up. It is restored when the user steps
    /// forward past the newest line.
    draft: String,
}

impl SentLines {
    pub(super) fn add(&mut self, line: String) {
        self.back = 0;
        if self.lines.last() != Some(&line) {
            self.lines.push(line);
        }
    }

    /// Steps back in the history and returns that line. Returns `None` at the oldest line.
    pub(super) fn earlier(&mut self, shown: String) -> Option<String> {
        let at = self.lines.len().checked_sub(self.back + 1)?;
        if self.back == 0 {
            self.draft = shown;
        }
        self.back += 1;
        self.lines.get(at).cloned()
    }

    pub(super) fn later(&mut self) -> Option<String> {
        self.back = self.back.checked_sub(1)?;
        match self.back {
            0 => Some(std::mem::take(&mut self.draft)),
            back => self.lines.get(self.lines.len() - back).cloned(),
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn typed(line: &str) -> Op {
        parse(line).unwrap().unwrap().op
    }

    #[test]
    fn every_request_can_be_typed_as_it_is_shown() {
        let put = |key: &str, value: &str| Op::Put { key: key.into(), value: value.into() };
        let scan = |start: &str, end: &str, limit| Op::Scan {
            start: start.into(),
            end: end.into(),
            limit,
        };
        let cas = |expected: Option<&str>, new: Option<&str>| Op::Cas {
            key: "n".into(),
            expected: expected.map(Into::into),
            new: new.map(Into::into),
        };
        let ops = [
            put("x", "8"),
            put("a key", "with \"quotes\"; and \\"),
            put("@2", ""),
            put("a..b", "-"),
            put("1=1", "true"),
            Op::Get { key: "键".into() },
            Op::Delete { key: "x".into() },
            Op::DeleteRange { start: "a".into(), end: String::new() },
            cas(None, Some("1")),
            cas(Some("-"), None),
            scan("", "", 0),
            scan("a", "z", 0),
            scan("a", "", 10),
            Op::Batch { ops: vec![put("x", "1;2"), Op::Get { key: "y".into() }] },
        ];
        for op in ops {
            let line = line_of(&op).unwrap();
            assert_eq!(typed(&line), op, "{line}");
        }
        for (_, example) in EXAMPLES {
            assert_eq!(line_of(&typed(example)).as_deref(), Some(example));
        }
    }

    #[test]
    fn a_line_may_name_the_peer_and_look_as_in_the_logs() {
        let asked = parse("  GET x  @2 ").unwrap().unwrap();
        assert_eq!(asked, TypedRequest { op: Op::Get { key: "x".into() }, to: Some(2) });
        assert_eq!(typed("put x=7"), typed("put x 7"));
        assert_eq!(typed("scan a..z"), typed("scan a z"));
        assert_eq!(parse("   "), Ok(None));
    }

    #[test]
    fn what_is_no_request_is_explained() {
        let why = |line| parse(line).unwrap_err();
        assert_eq!(why("set x 8"), LineError::UnknownCommand("set".into()));
        assert_eq!(why("put x"), LineError::Usage { command: "put", example: "put x 8" });
        assert_eq!(why("get"), LineError::Usage { command: "get", example: "get x" });
        assert_eq!(why("put x dark blue"), why("put x"));
        assert_eq!(why("put x \"dark blue"), LineError::OpenQuote);
        assert_eq!(why("batch put x 1; pu y 2"), LineError::UnknownCommand("pu".into()));
        assert_eq!(why("batch batch get x"), why("batch"));
    }

    #[test]
    fn earlier_lines_come_back_and_so_does_the_draft() {
        let mut lines = SentLines::default();
        assert_eq!(lines.earlier("dra".into()), None);
        lines.add("get x".into());
        lines.add("get y".into());
        lines.add("get y".into());
        assert_eq!(lines.earlier("dra".into()).as_deref(), Some("get y"));
        assert_eq!(lines.earlier("get y".into()).as_deref(), Some("get x"));
        assert_eq!(lines.earlier("get x".into()), None);
        assert_eq!(lines.later().as_deref(), Some("get y"));
        assert_eq!(lines.later().as_deref(), Some("dra"));
        assert_eq!(lines.later(), None);
    }
}
