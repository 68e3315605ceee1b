//! Puts the lines of etcd raft into the order in which they took effect.
//!
//! Each member has its own clock, and the library's logger prints whole seconds. The library also
//! logs a step before it is saved, and logs a start after the first role.

use std::collections::{BTreeMap, BTreeSet, VecDeque};

use raft_model::sorting;

use super::LogLine;
use super::cases::Case;
use crate::log_import::pattern::LogEvent;
use crate::log_import::time::SECOND_US;
use crate::recording::PEERS_MAX;

/// The sender, the receiver and the term of a message, and whether it is a reply.
type Message = (u64, u64, u64, bool);

fn message(line: &LogLine<'_>, kind: &str, [from, to]: [&str; 2]) -> Option<Message> {
    let event = line.events.iter().find(|event| event.kind == kind)?;
    let is_reply = event.get("reject").is_some();
    Some((event.number(from)?, event.number(to)?, event.number("term")?, is_reply))
}

fn sent(line: &LogLine<'_>) -> Option<Message> {
    message(line, "send", ["peer", "to"])
}

fn received(line: &LogLine<'_>) -> Option<Message> {
    message(line, "receive", ["from", "peer"])
}

fn becomes_follower(line: &LogLine<'_>) -> bool {
    line.events[0].get("role") == Some("\"follower\"")
}

/// Divides a case into clusters, whose members are connected by messages. Members without any
/// message stay with the others if there is only one cluster.
pub(super) fn clusters(case: Case<'_>) -> Vec<Case<'_>> {
    let mut groups: Vec<BTreeSet<u64>> = Vec::new();
    for (from, to, ..) in case.lines.iter().filter_map(|line| sent(line).or(received(line))) {
        let has_either = |group: &BTreeSet<u64>| group.contains(&from) || group.contains(&to);
        let known: Vec<usize> = (0..groups.len()).filter(|at| has_either(&groups[*at])).collect();
        match known[..] {
            // A recording has room for only a few peers anyway.
            [] if groups.len() > PEERS_MAX => {}
            [] => groups.push(sorting::inserted([from, to])),
            [first, second] => {
                let other = groups.remove(second);
                groups[first].extend(other);
            }
            [first, ..] => groups[first].extend([from, to]),
        }
    }
    if groups.len() < 2 {
        return vec![case];
    }
    let mut cases: Vec<Case<'_>> = (0..=groups.len()).map(|_| Case::default()).collect();
    for line in case.lines {
        let own = groups.iter().position(|it| line.peer().is_some_and(|peer| it.contains(&peer)));
        cases[own.unwrap_or(groups.len())].lines.push(line);
    }
    cases.retain(|case| !case.lines.is_empty());
    cases[0].title = case.title;
    cases
}

pub(super) fn arrange(lines: &mut Vec<LogLine<'_>>) {
    let arrived: BTreeSet<Message> = lines.iter().filter_map(received).collect();
    let mut members: BTreeMap<Option<u64>, VecDeque<LogLine<'_>>> = BTreeMap::new();
    for line in lines.drain(..) {
        let own = members.entry(line.peer()).or_default();
        let is_first_role =
            |last: &LogLine<'_>| last.term() == line.term() && becomes_follower(last);
        if line.events[0].kind == "start" && own.back().is_some_and(is_first_role) {
            own.pop_back();
        }
        own.push_back(line);
    }
    let mut members: Vec<_> = members.into_values().collect();
    members.iter_mut().for_each(|own| drop_unsaved(own, &arrived));
    // A recording leaves out further peers anyway, and says so.
    let further = members.split_off(members.len().min(PEERS_MAX + 1));
    *lines = merged(members);
    lines.extend(further.into_iter().flatten());
}

/// Makes notes of the messages that a member logged but did not live to save, and so never sent. A
/// message that has arrived stays, and so do all before a start with an empty disk.
fn drop_unsaved(own: &mut VecDeque<LogLine<'_>>, arrived: &BTreeSet<Message>) {
    let (mut first_unsaved_term, mut next_vote_term) = (None, None);
    for line in own.iter_mut().rev() {
        if line.events[0].kind == "start" {
            let saved = line.term().filter(|term| *term > 0);
            let votes_again = saved == next_vote_term;
            first_unsaved_term = saved.map(|term| term.saturating_add(u64::from(!votes_again)));
        }
        if line.events.iter().any(|event| event.get("vote").is_some()) {
            next_vote_term = line.term();
        }
        let Some(message @ (_, _, term, _)) = sent(line) else { continue };
        if arrived.contains(&message) {
            first_unsaved_term = None;
        } else if first_unsaved_term.is_some_and(|first| term >= first) {
            line.events = vec![LogEvent::note(&line.text)];
        }
    }
}

/// Merges the members' lines by time, but lets no message arrive before it leaves.
fn merged(mut members: Vec<VecDeque<LogLine<'_>>>) -> Vec<LogLine<'_>> {
    let mut unsent: BTreeSet<Message> = members.iter().flatten().filter_map(sent).collect();
    let (mut lines, mut now_us) = (Vec::new(), None);
    loop {
        let rank = |own: &VecDeque<LogLine<'_>>| {
            let waits = |line| received(line).is_some_and(|it| unsent.contains(&it));
            // A request first makes its receiver a follower, one line earlier.
            let is_close = |next: &&LogLine<'_>| {
                next.time_us <= own[0].time_us.map(|it| it.saturating_add(SECOND_US))
            };
            let is_caused =
                own.get(1).filter(is_close).is_some_and(waits) && becomes_follower(&own[0]);
            (waits(&own[0]), is_caused, own[0].time_us, own[0].events[0].number("term"))
        };
        let next = members.iter_mut().filter(|own| !own.is_empty()).min_by_key(|own| rank(own));
        let Some(mut line) = next.and_then(VecDeque::pop_front) else { return lines };
        if let Some(message) = sent(&line) {
            unsent.remove(&message);
        }
        now_us = now_us.max(line.time_us);
        line.time_us = now_us;
        lines.push(line);
    }
}
