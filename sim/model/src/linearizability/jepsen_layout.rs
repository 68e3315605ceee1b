//! Finds the logger and the message in a line of Jepsen or Maelstrom.
//!
//! | writer | layout |
//! | --- | --- |
//! | log4j, in early versions | `LEVEL time logger - message`, with or without the time |
//! | unilog's default, on the console | `LEVEL [date time] thread - logger message` |
//! | `jepsen.store` | `date time LEVEL [thread] logger: message`, with or without date and time |

const LEVELS: [&str; 6] = ["TRACE", "DEBUG", "INFO", "WARN", "ERROR", "FATAL"];

pub(super) fn is_level(word: &str) -> bool {
    LEVELS.contains(&word)
}

/// Returns the logger and the message; none if the line does not begin a message.
pub(super) fn split(line: &str) -> Option<(&str, &str)> {
    let mut rest = without_time(line);
    if !is_level(next_word(&mut rest)) {
        return None;
    }
    rest = without_time(rest);
    let Some(bracketed) = rest.strip_prefix('[') else {
        let logger = next_word(&mut rest);
        return (next_word(&mut rest) == "-").then_some((logger, rest));
    };
    let (inside, mut rest) = bracketed.split_once("] ")?;
    if without_time(inside).is_empty() {
        (_, rest) = rest.split_once(" - ")?;
        return Some((next_word(&mut rest), rest));
    }
    Some((next_word(&mut rest).strip_suffix(':')?, rest))
}

/// Skips dates and times, also those that a CI system puts before each line.
fn without_time(mut text: &str) -> &str {
    loop {
        let mut rest = text;
        let word = next_word(&mut rest);
        if !word.starts_with(|it: char| it.is_ascii_digit()) || !word.contains(['-', ':']) {
            return text.trim_start();
        }
        text = rest;
    }
}

/// Takes the next word off `rest`. The word is empty at the end of the line.
pub(super) fn next_word<'a>(rest: &mut &'a str) -> &'a str {
    let text = rest.trim_start();
    let word;
    (word, *rest) = text.split_once(char::is_whitespace).unwrap_or((text, ""));
    word
}
