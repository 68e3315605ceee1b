//! The sentences that etcd raft logs about elections and starts.
//!
//! The library hands each sentence to its application's logger, which puts a level and a time around
//! it. So a sentence is looked for anywhere in a line, and no logger needs a reader of its own.

use raft_model::input::without_colours;

use super::exported::as_lines;
use super::pattern::{LogEvent, quoted};

/// The line of a file of patterns that turns these sentences on.
pub(super) const DIRECTIVE: &str = "use etcd";

#[derive(Clone, Copy, PartialEq)]
enum Meaning {
    Start,
    Role(&'static str),
    SendsRequest,
    IgnoresRequest,
    Replies { reject: bool },
    GetsReply { reject: bool },
}

use Meaning::*;

/// `%p` is the member that logs and `%o` another one, both in hexadecimal. `%t` is a term, and `%_`
/// stands for numbers that do not matter.
///
/// The lines of a pre-vote, and of a request that a lease makes its receiver ignore, are left out.
/// They lack the message's term, so its two ends could not be joined.
const SENTENCES: [(&str, Meaning); 11] = [
    ("newRaft %p [peers: [%_], term: %t,", Start),
    ("%p became follower at term %t", Role("follower")),
    ("%p became pre-candidate at term %t", Role("pre_candidate")),
    ("%p became candidate at term %t", Role("candidate")),
    ("%p became leader at term %t", Role("leader")),
    ("%p [logterm: %_] sent MsgVote request to %o at term %t", SendsRequest),
    ("%p [logterm: %_] cast MsgVote for %o [%_] at term %t", Replies { reject: false }),
    ("%p [logterm: %_] rejected MsgVote from %o [%_] at term %t", Replies { reject: true }),
    ("%p [term: %_] ignored a MsgVote message with lower term from %o [term: %t]", IgnoresRequest),
    ("%p received MsgVoteResp from %o at term %t", GetsReply { reject: false }),
    ("%p received MsgVoteResp rejection from %o at term %t", GetsReply { reject: true }),
];

/// What stands just before a message of zap as JSON, of capnslog and of the library's own logger.
const LOGGERS: [&str; 3] = ["\"msg\":\"", "| raft: ", " INFO: "];
/// No logger's prefix is longer.
const PREFIX_BYTES_MAX: usize = 1_000;

#[derive(Default, PartialEq)]
struct Values {
    peer: u64,
    other: u64,
    term: u64,
}

/// Returns true if the library has written a line of this log.
pub fn is_etcd_log(log: &str) -> bool {
    as_lines(log).lines().any(|line| is_of_library(&without_colours(line)))
}

/// Many labs copy `1 became leader at term 2`, and their other lines are worth a guess.
fn is_of_library(line: &str) -> bool {
    find(line).is_some_and(|(prefix, meaning, values)| {
        matches!(meaning, Start)
            || values.peer > u64::from(u16::MAX)
            || LOGGERS.iter().any(|end| prefix.ends_with(end))
            || prefix.to_ascii_lowercase().contains("\tinfo\t")
    })
}

/// The events of a line; none if it has no known sentence.
pub(super) fn events(line: &str) -> Option<Vec<LogEvent>> {
    let (_, meaning, Values { peer, other, term }) = find(line)?;
    let event = |kind, more: &[(&'static str, String)]| {
        let mut event = LogEvent::new(kind, &[("peer", peer), ("term", term)]);
        event.fields.extend_from_slice(more);
        event
    };
    let request = |kind, end| event(kind, &[(end, other.to_string()), ("type", quoted("vote"))]);
    let reply = |kind, end, reject: bool| {
        let name = ("type", quoted("vote_response"));
        event(kind, &[(end, other.to_string()), name, ("reject", reject.to_string())])
    };
    let role = |role| event("state", &[("role", quoted(role))]);
    let vote = || event("state", &[("vote", other.to_string())]);
    Some(match meaning {
        Start => vec![LogEvent::new("start", &[("peer", peer)]), role("follower")],
        Role(name) => vec![role(name)],
        SendsRequest => vec![request("send", "to")],
        IgnoresRequest => vec![request("receive", "from")],
        Replies { reject: true } => vec![request("receive", "from"), reply("send", "to", true)],
        Replies { .. } => vec![request("receive", "from"), vote(), reply("send", "to", false)],
        GetsReply { .. } if other == peer => vec![vote()],
        GetsReply { reject } => vec![reply("receive", "from", reject)],
    })
}

/// Writes the members of one of the [`events`] in hexadecimal, as its line does.
pub(super) fn restore_ids(event: &mut LogEvent) {
    for (name, value) in &mut event.fields {
        if let ("peer" | "to" | "from" | "vote", Ok(id)) = (*name, value.parse::<u64>()) {
            *value = format!("{id:x}");
        }
    }
}

/// Returns true if a line has different sentences, of which [`events`] reads only the first.
pub(super) fn has_several(line: &str) -> bool {
    let mut all = sentences(line, line.len()).map(|(_, meaning, values)| (meaning, values));
    all.next().is_some_and(|first| all.any(|it| it != first))
}

/// The first sentence of a line, with the text before it.
fn find(line: &str) -> Option<(&str, Meaning, Values)> {
    line.contains("term").then(|| sentences(line, PREFIX_BYTES_MAX).next())?
}

/// The sentences that begin within so many bytes.
fn sentences(line: &str, bytes: usize) -> impl Iterator<Item = (&str, Meaning, Values)> {
    let places = line.char_indices().take_while(move |(at, _)| *at < bytes);
    // A container's log escapes the tab of zap's console, and an export its line breaks.
    let starts = places.map(|(at, _)| line.split_at(at)).filter(|(prefix, _)| {
        prefix.is_empty() || [" ", "\t", "\"", "\\t", "\\n"].iter().any(|it| prefix.ends_with(it))
    });
    starts.filter_map(|(prefix, text)| {
        SENTENCES.iter().find_map(|(form, meaning)| Some((prefix, *meaning, scan(form, text)?)))
    })
}

fn scan(form: &str, text: &str) -> Option<Values> {
    let (mut parts, mut values) = (form.split('%'), Values::default());
    let mut rest = text.strip_prefix(parts.next()?)?;
    for (name, fixed) in parts.map(|part| part.split_at(1)) {
        let ends = |it: char| if name == "_" { it == ']' } else { !it.is_alphanumeric() };
        let (word, later) = rest.split_at(rest.find(ends).unwrap_or(rest.len()));
        match name {
            "p" => values.peer = member(word)?,
            "o" => values.other = member(word)?,
            "t" => values.term = word.parse().ok()?,
            _ => {}
        }
        rest = later.strip_prefix(fixed)?;
    }
    Some(values)
}

fn member(word: &str) -> Option<u64> {
    u64::from_str_radix(word, 16).ok()
}
