//! Fits text into the rows of a small terminal.

use super::COLUMNS;

/// The lines of a text behind a margin, which only the first line shows.
pub(crate) fn wrapped(margin: &str, text: &str) -> Vec<String> {
    let blanks = " ".repeat(margin.len());
    // One column stays free for the mark of a cut.
    let options =
        textwrap::Options::new(COLUMNS - 1).word_splitter(textwrap::WordSplitter::NoHyphenation);
    let options = options.initial_indent(margin).subsequent_indent(&blanks);
    textwrap::wrap(&text.replace(char::is_control, " "), options)
        .into_iter()
        .map(String::from)
        .collect()
}

pub(crate) fn cut(mut lines: Vec<String>, rows: usize) -> Vec<String> {
    if lines.len() > rows {
        lines.truncate(rows);
        lines.last_mut().into_iter().for_each(|last| last.push('…'));
    }
    lines
}
