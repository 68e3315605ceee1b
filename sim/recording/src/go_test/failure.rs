//! Tells one failure of a test from another, by the text that reports it.

use super::complaint::shows_wrong_data;
use super::line::{FATAL_ERROR, RACE, TIMEOUT, begins_crash, begins_with_place};

/// So many words tell a message from the others. Later ones are often values.
const WORDS_OF_MESSAGE: usize = 5;

/// The part of a failure that stays the same from run to run.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Failure {
    /// A data race, with the line of its first access.
    Race(String),
    /// A panic, with its line.
    Panic(String),
    /// The first words of the tester's message or of a timeout, without numbers.
    Message(String),
}

impl Failure {
    /// Reads the report of a failure.
    pub fn of(text: &str) -> Self {
        // The tester's message comes first if there is one. A later panic may be its consequence.
        let first = text.lines().next().unwrap_or_default();
        if first.contains(RACE) {
            Self::Race(first_own_line(text).unwrap_or_default().to_owned())
        } else if begins_crash(first) && !first.starts_with(TIMEOUT) && !is_complaint(text) {
            Self::Panic(first_own_line(text).unwrap_or(first).to_owned())
        } else {
            let words = first.split([' ', '(']).map(|word| word.trim_end_matches([':', ',']));
            let words = words.filter(|it| !it.is_empty() && it.chars().all(char::is_alphabetic));
            Self::Message(words.take(WORDS_OF_MESSAGE).collect::<Vec<_>>().join(" "))
        }
    }
}

/// TinyKV's tester fails a test with a plain panic, such as "request timeout".
fn is_complaint(stack: &str) -> bool {
    !is_of_go(stack) && first_own_line(stack).is_some_and(|it| it.contains("test_raftstore/"))
}

fn is_of_go(failure: &str) -> bool {
    ["runtime error", FATAL_ERROR, RACE].iter().any(|it| failure.contains(it))
}

/// Returns true if the test may have failed because it waited for progress in vain. A plain panic
/// counts, because TinyKV's tester reports a timeout with one.
pub fn may_be_stall(failure: &str) -> bool {
    !is_of_go(failure) && !shows_wrong_data(failure)
}

/// The places of a stack that are in the lab, such as `raft/raft.go:7`, the innermost first. Only
/// the lab's paths are relative.
pub fn own_lines(stack: &str) -> impl Iterator<Item = &str> {
    let places = stack.lines().filter_map(|line| line.trim().split(" +0x").next());
    places.filter(|place| place.contains(".go:") && !place.contains(": ")).filter(|place| {
        // The stack may come from another system than the one that reads it.
        let is_absolute = place.starts_with('/') || place.get(1..2) == Some(":");
        !is_absolute && !place.contains("raft_sim_") && !place.starts_with("raftsim/")
    })
}

/// The first of [`own_lines`].
pub fn first_own_line(stack: &str) -> Option<&str> {
    own_lines(stack).next()
}

/// The function in the line above a place of a stack, as `send` in `raft.(*Raft).send.func1(0xc000)`.
pub fn function_in(call: &str) -> Option<&str> {
    let path = call.rsplit_once('(')?.0.rsplit('/').next()?;
    path.split('.').skip(1).find(|part| !part.starts_with('('))
}

/// The lines of the first message in a test's report. `start` is as much of it as is known: its further
/// lines may look like the next message.
pub fn first_message<'a>(report: &'a str, start: &str) -> impl Iterator<Item = &'a str> {
    let known = start.lines().filter(|line| !line.trim().is_empty()).count().max(1);
    let goes_on = |line: &&str| !begins_with_place(line) && !begins_crash(line);
    report.lines().take(known).chain(report.lines().skip(known).take_while(goes_on))
}

/// The two accesses of a race, each with its kind, such as `Previous write`, and its stack.
pub fn accesses_of_race(report: &str) -> Vec<(&str, Vec<&str>)> {
    let mut accesses = Vec::new();
    for line in report.lines().take_while(|line| !line.starts_with("Goroutine ")) {
        match (line.split_once(" at 0x"), accesses.last_mut()) {
            (Some((kind, _)), _) if line.ends_with(':') => accesses.push((kind, Vec::new())),
            (_, Some((_, stack))) => stack.push(line),
            _ => {}
        }
    }
    accesses.truncate(2);
    accesses
}
