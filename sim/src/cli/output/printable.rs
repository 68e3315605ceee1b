//! Keeps the text of a user's file from controlling the terminal.

use std::fmt::Write as _;

use raft_model::input::without_colours;

/// Removes colour codes, and writes other control characters as `\u001b`. A string in JSON keeps
/// its value that way.
pub(super) fn printable(text: &str) -> String {
    let mut shown = String::with_capacity(text.len());
    for letter in without_colours(text).replace("\r\n", "\n").chars() {
        if is_unsafe(letter) {
            // Writing to a string cannot fail.
            let _ = write!(shown, "\\u{:04x}", u32::from(letter));
        } else {
            shown.push(letter);
        }
    }
    shown
}

/// As [`printable`], but keeps the codes that `Output::paint` writes.
pub(super) fn printable_with_colours(mut text: &str) -> String {
    let mut shown = String::new();
    while let Some((before, after)) = text.split_once("\x1b[") {
        shown += &printable(before);
        let own = ["0m", "31m", "32m", "33m"].into_iter().any(|code| after.starts_with(code));
        shown += if own { "\x1b[" } else { "\\u001b[" };
        text = after;
    }
    shown + &printable(text)
}

/// Returns true for control characters, and for those that reorder or break a line.
fn is_unsafe(letter: char) -> bool {
    let reorders = matches!(
        letter,
        '\u{61c}' | '\u{200e}' | '\u{200f}' | '\u{2028}'..='\u{202e}' | '\u{2066}'..='\u{2069}'
    );
    reorders || letter.is_control() && !matches!(letter, '\n' | '\t')
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn only_our_own_colours_reach_a_terminal() {
        let shown = printable_with_colours("\x1b[31ma\x1b[2J\x1b]0;b\x07\u{202e}\x1b[0m");
        assert_eq!(shown, "\x1b[31ma\\u001b[2J\\u001b]0;b\\u0007\\u202e\x1b[0m");
    }
}
