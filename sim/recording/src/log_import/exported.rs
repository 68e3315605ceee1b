//! Logs that a tool has exported as JSON: as an array, indented, or inside one object.

use std::borrow::Cow;

use raft_model::input::json;

/// A part of a text, with its offset in the whole.
type Slice<'a> = (usize, &'a str);

/// A text with one record in each line. A record keeps the number of its first line if that is free.
pub(super) fn as_lines(text: &str) -> Cow<'_, str> {
    let Some(records) = records(text) else { return text.into() };
    let (mut lines, mut written, mut line, mut counted) = (String::new(), 0, 0, 0);
    for (offset, record) in records {
        line += text[std::mem::replace(&mut counted, offset)..offset].matches('\n').count();
        lines.extend(std::iter::repeat_n('\n', line.saturating_sub(written)));
        let string = record.starts_with('"').then(|| json::parse(record).ok()?.text()).flatten();
        match string {
            Some(text) => lines += &text.trim_end().replace('\n', " "),
            None => lines.extend(scanned(record).filter(|it| !it.is_blank()).map(|it| it.letter)),
        }
        lines.push('\n');
        written = written.max(line) + 1;
    }
    lines.into()
}

/// `None` for a text that is not JSON, and for JSON Lines.
fn records(text: &str) -> Option<Vec<Slice<'_>>> {
    let first = values((0, text)).next().filter(|(_, value)| value.starts_with(['[', '{']))?;
    let rest = &text[first.0 + first.1.len()..];
    let is_line = !first.1.contains('\n') && rest.trim_start_matches(' ').starts_with(['\r', '\n']);
    if first.1.starts_with('{') && is_line && !rest.trim().is_empty() {
        return None;
    }
    let mut records = Vec::new();
    for value in values((0, text)) {
        match value.1.chars().next()? {
            '[' => records.extend(elements(value)?),
            '{' if rest.trim().is_empty() => records.extend(wrapped(value).unwrap_or(vec![value])),
            // A line that is cut off would take the following ones with it.
            '{' if value.1.contains('\n')
                && json::parse(value.1).is_err()
                && value.1.ends_with('}') =>
            {
                return None;
            }
            '{' => records.push(value),
            _ => return None,
        }
    }
    Some(records)
}

/// The records of an object such as `{"events": […], "next": "…"}`: they are its largest part.
fn wrapped(mut object: Slice<'_>) -> Option<Vec<Slice<'_>>> {
    const DEPTH_MAX: usize = 4;
    for _ in 0..DEPTH_MAX {
        object = values(content(object)).max_by_key(|(_, value)| value.len())?;
        if !object.1.starts_with('{') {
            return elements(object);
        }
    }
    None
}

/// The elements of an array of objects or strings.
fn elements(array: Slice<'_>) -> Option<Vec<Slice<'_>>> {
    let is_record = |(_, value): &Slice<'_>| value.starts_with(['{', '"']);
    let all: Vec<_> = values(content(array)).collect();
    (array.1.starts_with('[') && all.iter().all(is_record)).then_some(all)
}

/// What is between the brackets. A file that is cut off has no closing one.
fn content((offset, value): Slice<'_>) -> Slice<'_> {
    let closer = if value.starts_with('[') { ']' } else { '}' };
    let rest = value.get(1..).unwrap_or_default();
    (offset + 1, rest.strip_suffix(closer).unwrap_or(rest))
}

/// The values and keys in a text, without what is nested in them.
fn values((base, text): Slice<'_>) -> impl Iterator<Item = Slice<'_>> {
    let mut letters = scanned(text);
    std::iter::from_fn(move || {
        let is_between =
            |it: &Scanned| it.depth == 0 && !it.is_in_string && " \t\r\n,:".contains(it.letter);
        let start = letters.find(|it| !is_between(it))?.offset;
        let last = letters
            .find(|it| it.depth == 0 && !it.is_in_string && " \t\r\n,:]}\"".contains(it.letter));
        let end = last.map_or(text.len(), |it| it.offset + usize::from(!is_between(&it)));
        Some((base + start, &text[start..end]))
    })
}

/// A character, and the state after it.
struct Scanned {
    offset: usize,
    letter: char,
    depth: usize,
    is_in_string: bool,
}

impl Scanned {
    fn is_blank(&self) -> bool {
        self.letter == '\n' || self.letter.is_ascii_whitespace() && !self.is_in_string
    }
}

fn scanned(text: &str) -> impl Iterator<Item = Scanned> {
    let (mut depth, mut is_in_string, mut is_escaped) = (0_usize, false, false);
    text.char_indices().map(move |(offset, letter)| {
        match letter {
            _ if std::mem::take(&mut is_escaped) => {}
            '\\' => is_escaped = is_in_string,
            '"' => is_in_string = !is_in_string,
            '[' | '{' if !is_in_string => depth += 1,
            ']' | '}' if !is_in_string => depth = depth.saturating_sub(1),
            _ => {}
        }
        Scanned { offset, letter, depth, is_in_string }
    })
}
