//! Characters, brackets and words: what a line consists of before it has a meaning.

use raft_model::input::without_colours;

/// The characters between the cells of a table. A line uses the first of them that it has.
pub(super) const SEPARATORS: [char; 4] = ['|', ';', ',', '\t'];
pub(super) const INDEXES: &str = "index indices idx slot 索引 下标";
const OPENERS: [char; 3] = ['(', '[', '{'];
const CLOSERS: [char; 3] = [')', ']', '}'];

/// The lines of a text, without colour codes, invisible and control characters.
pub(super) fn visible_lines(text: &str) -> Vec<String> {
    let visible = |c: char| match c {
        '\u{feff}'
        | '\u{200b}'..='\u{200f}'
        | '\u{202a}'..='\u{202e}'
        | '\u{2066}'..='\u{2069}' => None,
        c if c != '\t' && (c.is_whitespace() || c.is_control()) => Some(' '),
        c => Some(c),
    };
    let text = without_colours(text).replace("\r\n", "\n");
    let lines = text.split(['\n', '\r', '\u{b}', '\u{2028}']);
    lines.map(|line| line.chars().filter_map(visible).collect()).collect()
}

/// A line in ASCII punctuation, without markup and a spreadsheet's quotes.
pub(super) fn plain(line: &str) -> String {
    let ascii = |c: char| match c {
        '\u{ff01}'..='\u{ff5e}' => char::from_u32(u32::from(c) - 0xfee0).unwrap_or(c),
        '、' => ',',
        '。' => '.',
        '【' => '[',
        '】' => ']',
        '⟨' => '<',
        '⟩' => '>',
        '“' | '”' => '"',
        '│' | '┃' | '║' => '|',
        '–' | '—' | '−' | '∅' | '\u{2500}'..='\u{257f}' => '-',
        '→' => ' ',
        c => c,
    };
    let line: String =
        with_primes(line).chars().map(ascii).filter(|c| !"*`'$".contains(*c)).collect();
    let line = line.replace('…', "...").replace('←', "<-").replace("->", " ").replace("=>", " ");
    let line = line.replace("<br>", "").replace("<p>", "");
    let is_sequence = line.contains("<<") && line.contains(">>");
    let line = if is_sequence {
        line.replace("<<", "[").replace(">>", "]")
    } else {
        line.replace("<>", "[]")
    };
    without_quotes(&with_braces(&with_assignments(&line)))
}

/// Keeps the mark of `2'`, which is another entry than `2`, if the line opens no quotation.
fn with_primes(line: &str) -> String {
    let is_prime = line.split_once(['\'', '’']).is_some_and(|(before, after)| {
        before.ends_with(char::is_alphanumeric) && !after.starts_with(char::is_alphabetic)
    });
    if is_prime { line.replace(['\'', '’'], "′") } else { line.into() }
}

/// Writes the command `x <- 3` as `x=3`. Any other arrow begins a remark.
fn with_assignments(line: &str) -> String {
    let mut parts = line.split("<-");
    let first = parts.next().unwrap_or_default().to_owned();
    parts.fold(first, |before, after| {
        match before.trim_end().ends_with(char::is_alphabetic) && starts_with_digit(after.trim()) {
            true => format!("{}={}", before.trim_end(), after.trim_start()),
            false => before + "<-" + after,
        }
    })
}

/// Writes `<1, x>` as `{1, x}`.
fn with_braces(line: &str) -> String {
    let mut parts = line.split('<');
    let first = parts.next().unwrap_or_default().to_owned();
    parts.fold(first, |before, after| {
        match after.starts_with(char::is_alphanumeric) && after.contains('>') {
            true => before + "{" + &after.replacen('>', "}", 1),
            false => before + "<" + after,
        }
    })
}

/// A quoted cell stays one cell: its separators become spaces.
fn without_quotes(line: &str) -> String {
    let parts: Vec<&str> = line.split('"').collect();
    let is_quoted = |at: usize| at % 2 == 1 && at + 1 < parts.len();
    let unquoted = |(at, part): (usize, &&str)| match is_quoted(at) {
        true => split_outside(part, &SEPARATORS).join(" "),
        false => (*part).to_owned(),
    };
    parts.iter().enumerate().map(unquoted).collect()
}

/// The characters that no brackets enclose, with their offsets. Opening brackets are among them.
pub(super) fn outside(text: &str) -> impl Iterator<Item = (usize, char)> {
    let mut depth = 0_usize;
    text.char_indices().filter(move |(_, c)| {
        let is_outside = depth == 0;
        depth += usize::from(OPENERS.contains(c));
        depth = depth.saturating_sub(CLOSERS.contains(c).into());
        is_outside
    })
}

/// Splits at ASCII characters that no brackets enclose.
pub(super) fn split_outside<'a>(text: &'a str, separators: &[char]) -> Vec<&'a str> {
    let ends = outside(text).filter(|(_, c)| separators.contains(c)).map(|(at, _)| at);
    let mut start = 0;
    ends.chain([text.len()]).map(|end| &text[std::mem::replace(&mut start, end + 1)..end]).collect()
}

pub(super) fn separator_of(text: &str) -> Option<char> {
    SEPARATORS.into_iter().find(|it| outside(text).any(|(_, c)| c == *it))
}

/// A word, a number or a pair of brackets with its content. `term 2` is one item.
#[derive(Clone, Copy)]
pub(super) struct Item<'a> {
    pub(super) start: usize,
    pub(super) text: &'a str,
}

impl Item<'_> {
    pub(super) fn end(self) -> usize {
        self.start + self.text.len()
    }
}

pub(super) fn items(text: &str) -> Vec<Item<'_>> {
    let (mut items, mut start) = (Vec::<Item<'_>>::new(), 0);
    for (at, c) in outside(text).chain([(text.len(), ' ')]) {
        let is_blank = c == ' ' || SEPARATORS.contains(&c);
        if !(is_blank || c == '[' || OPENERS.contains(&c) && text[..at].ends_with(CLOSERS)) {
            continue;
        }
        let labels_it = |last: &mut Item<'_>| {
            is_term_label(last.text.trim_end_matches([':', '=']))
                && matches!(&text[last.end()..start], "" | " ")
                && starts_with_digit(&text[start..at])
        };
        start = items.pop_if(labels_it).map_or(start, |label| label.start);
        items.extend((start < at).then(|| Item { start, text: &text[start..at] }));
        start = at + usize::from(is_blank);
    }
    items
}

/// The opening bracket and the content of an item in brackets.
pub(super) fn group(item: &str) -> Option<(char, &str)> {
    let bracket = item.chars().next().filter(|c| OPENERS.contains(c))?;
    Some((bracket, item[1..].strip_suffix(CLOSERS).unwrap_or(&item[1..])))
}

pub(super) fn starts_with_digit(text: &str) -> bool {
    text.starts_with(|c: char| c.is_ascii_digit())
}

pub(super) fn is_number(text: &str) -> bool {
    !text.is_empty() && text.bytes().all(|byte| byte.is_ascii_digit())
}

pub(super) fn is_term_label(word: &str) -> bool {
    word.eq_ignore_ascii_case("term") || word == "任期"
}

pub(super) fn has_index_label(text: &str) -> bool {
    let text = text.to_ascii_lowercase();
    INDEXES.split(' ').any(|label| text.contains(label))
}

const DOWN_MARKS: [&str; 6] = ["down", "crashed", "dead", "offline", "宕机", "崩溃"];

/// Returns true for the word that marks a peer as down.
pub(super) fn is_down_mark(word: &str) -> bool {
    DOWN_MARKS.iter().any(|mark| mark.eq_ignore_ascii_case(word.trim()))
}

/// The first such word anywhere in a text. Chinese has no spaces between its words.
pub(super) fn down_mark_in(text: &str) -> Option<&'static str> {
    let words = || text.split(|sign: char| !sign.is_ascii_alphabetic());
    DOWN_MARKS.into_iter().find(|mark| match mark.is_ascii() {
        true => words().any(|word| word.eq_ignore_ascii_case(mark)),
        false => text.contains(mark),
    })
}

/// Returns true for a word that stands where there is no entry.
pub(super) fn is_filler(item: &str) -> bool {
    let word = group(item).map_or(item, |(_, content)| content);
    word.trim_matches(['-', '_', ' ']).is_empty() && !item.ends_with(OPENERS)
        || word.eq_ignore_ascii_case("empty")
        || word == "空"
}

/// Returns true for what programs and people write for a missing entry. Prose has these words, too.
pub(super) fn means_nothing(word: &str) -> bool {
    let words =
        ["n/a", "#n/a", "na", "nan", "null", "nil", "none", "nothing", "blank", "missing", "无"];
    words.iter().any(|it| it.eq_ignore_ascii_case(word))
}

/// Returns true if each number is one more than the one before it.
pub(super) fn counts_up(numbers: &[u64]) -> bool {
    numbers.windows(2).all(|two| two[1].checked_sub(two[0]) == Some(1))
}
