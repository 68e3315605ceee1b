//! Removes the colour codes that programs write into their logs.

use std::borrow::Cow;

use anstream::adapter::strip_str;

/// The text without the sequences that control a terminal. An unfinished one ends with its line.
pub fn without_colours(text: &str) -> Cow<'_, str> {
    if !text.contains('\x1b') {
        return text.into();
    }
    Vec::from_iter(text.split('\n').map(|line| strip_str(line).to_string())).join("\n").into()
}
