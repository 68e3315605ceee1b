//! Removes the colour codes that programs write into their logs.

use std::borrow::Cow;

/// The text without the sequences by which a terminal sets colours or moves its cursor.
///
/// A log may also print the escape byte as data. A terminal's parser would drop the text after it,
/// and with that an event, so only these complete codes are removed.
pub fn without_colours(text: &str) -> Cow<'_, str> {
    let Some((start, coded)) = text.split_once('\x1b') else { return text.into() };
    let mut plain = start.to_owned();
    for piece in coded.split('\x1b') {
        match after_code(piece) {
            Some(rest) => plain += rest,
            None => plain.extend(["\x1b", piece]),
        }
    }
    plain.into()
}

/// The text after a code such as `[1;32m` (ECMA-48, section 5.4), or after the `(B` of `tput sgr0`.
fn after_code(text: &str) -> Option<&str> {
    let Some(code) = text.strip_prefix('[') else { return text.strip_prefix("(B") };
    code.trim_start_matches(|it| matches!(it, '0'..='?')).strip_prefix(|it| matches!(it, '@'..='~'))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn an_escape_byte_that_begins_no_code_takes_no_text_with_it() {
        for after in ["^", "P", "X", "]", "_", " ", ""] {
            let line = format!("key=\x1b{after} S1 leads term 2");
            assert_eq!(without_colours(&format!("\x1b[1;31m{line}\x1b(B\x1b[m")), line);
        }
    }
}
