//! Were appends accepted?

use std::collections::BTreeMap;

use raft_core::EntryId;

use super::window::{Call, GRACE_US, Window};
use super::{Diagnosis, Exchange, REFUSALS_IN_ANY_CASE, Refusal, StallRow};
use crate::external::recording::{Content, MessageType};

/// A request must come this often to count as repeated.
const REPEATS_MIN: usize = 3;

#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
enum Outcome {
    Unanswered,
    Accepted,
    Refused,
}

pub(super) fn row(window: &Window<'_>) -> StallRow {
    if !window.recording.would_show(Content::Messages) {
        return window.row(Diagnosis::Unrecorded(Content::Messages), &[], &[]);
    }
    let Some(leader) = window.leader else { return window.row(Diagnosis::NeedsLeader, &[], &[]) };
    let followers = window.peers.iter().filter(|peer| **peer != leader);
    let rows = followers.filter_map(|follower| trouble_of(window, leader, *follower));
    rows.max_by_key(|row| row.ticks.len()).unwrap_or_else(|| {
        let accepted = window.calls.iter().filter(|call| {
            exchange(call).is_some()
                && call.request.entries != Some(0)
                && outcome(call) == Outcome::Accepted
        });
        let ticks: Vec<usize> = accepted.map(|call| call.sent).collect();
        let has_logs = window.recording.has(Content::Logs);
        let diagnosis = match (has_logs, window.is_long()) {
            (false, _) => Diagnosis::Unrecorded(Content::Logs),
            (true, false) => Diagnosis::TooShort,
            (true, true) => Diagnosis::LogsAgree,
        };
        window.row(diagnosis, &ticks, &[])
    })
}

fn exchange(call: &Call<'_>) -> Option<Exchange> {
    let is_snapshot = call.request.kind == MessageType::Snapshot;
    let (leader, follower, index) = (call.from, call.request.to, call.request.index);
    (is_snapshot || call.request.kind == MessageType::Append).then_some(Exchange {
        leader,
        follower,
        is_snapshot,
        index,
    })
}

fn outcome(call: &Call<'_>) -> Outcome {
    match call.answer {
        None => Outcome::Unanswered,
        Some((_, answer)) if answer.reject == Some(true) => Outcome::Refused,
        Some(_) => Outcome::Accepted,
    }
}

/// Returns true if the follower lacks an entry that the leader has had for a while.
fn lags(window: &Window<'_>, leader: u64, follower: u64) -> bool {
    let (log, own) = (&window.peer_before_grace(leader).log, &window.peer(follower).log);
    let lacks = |index| match log.entry(index) {
        Some(entry) => own.lacks(EntryId::new(entry.term, index)),
        None => own.last_index().is_some_and(|last| last < index),
    };
    window.is_long() && log.last_index().is_some_and(lacks)
}

/// Finds the exchange with this follower that repeats, if the follower does not catch up.
fn trouble_of(window: &Window<'_>, leader: u64, follower: u64) -> Option<StallRow> {
    let mut groups: BTreeMap<(Outcome, Exchange), Vec<&Call<'_>>> = BTreeMap::new();
    for call in window.calls.iter().filter(|call| call.request.to == follower) {
        if let Some(exchange) = exchange(call) {
            groups.entry((outcome(call), exchange)).or_default().push(call);
        }
    }
    // Only a repetition that goes on to the end has kept the follower behind.
    groups.retain(|_, calls| {
        let is_recent =
            |call: &&Call<'_>| window.time_of(call.sent) + 3 * GRACE_US > window.until_us;
        calls.len() >= REPEATS_MIN && calls.last().is_some_and(is_recent)
    });
    // A leader may go round several refused appends. The lowest shows where it gets no further.
    let refused = groups.iter().find(|((outcome, _), _)| *outcome == Outcome::Refused);
    let most = refused.or_else(|| groups.iter().max_by_key(|(_, calls)| calls.len()));
    let loops = refused.is_some_and(|(_, calls)| calls.len() >= REFUSALS_IN_ANY_CASE);
    if !loops && !lags(window, leader, follower) {
        return None;
    }
    let Some((&(outcome, exchange), calls)) = most else {
        return Some(window.row(Diagnosis::NothingSent { leader, follower }, &[], &[]));
    };
    let last = calls.last()?;
    let diagnosis = match outcome {
        Outcome::Refused => Diagnosis::Refused { exchange, why: why_refused(window, last) },
        Outcome::Unanswered => Diagnosis::Unanswered { exchange },
        Outcome::Accepted if last.request.entries == Some(0) => {
            Diagnosis::NothingSent { leader, follower }
        }
        Outcome::Accepted => Diagnosis::AcceptedInVain { exchange },
    };
    let ticks: Vec<usize> =
        calls.iter().map(|call| call.answer.map_or(call.sent, |it| it.0)).collect();
    let lines = [Some(last.sent), last.answer.map(|(line, _)| line)];
    Some(window.row(diagnosis, &ticks, &lines.into_iter().flatten().collect::<Vec<_>>()))
}

fn why_refused(window: &Window<'_>, call: &Call<'_>) -> Refusal {
    let (request, log) = (call.request, &window.peer(call.request.to).log);
    let answered = call.answer.and_then(|(_, answer)| answer.term);
    if request.term.is_some() && answered > request.term {
        return Refusal::NewerTerm;
    }
    let (Some(index), Some(last), MessageType::Append) =
        (request.index, log.last_index(), &request.kind)
    else {
        return Refusal::Unexplained;
    };
    let is_at_own_snapshot = index > 0 && window.peer(call.from).log.snapshot_index() == index;
    let own = if index == 0 { request.log_term } else { log.term(index) };
    match own.zip(request.log_term) {
        _ if index > last && has_confirmed_snapshot(window, call, last) => {
            Refusal::AfterOlderSnapshot { snapshot: last }
        }
        _ if index > last && is_at_own_snapshot => Refusal::NeedsSnapshot,
        _ if index > last => Refusal::LogEnds { last },
        _ if index < log.snapshot_index() => {
            Refusal::BelowSnapshot { snapshot: log.snapshot_index() }
        }
        Some((own, asked)) if own == asked => Refusal::HasTheEntry,
        // Every log has the same committed entry there, so one side has the wrong term for it.
        _ if index == log.snapshot_index() => Refusal::AtSnapshot,
        Some(_) if is_at_own_snapshot && window.peer(request.to).state.commit >= Some(index) => {
            Refusal::AtSnapshot
        }
        Some(_) if is_at_own_snapshot => Refusal::NeedsSnapshot,
        Some(_) => Refusal::OtherTerm,
        None => Refusal::Unexplained,
    }
}

/// Returns true if the leader of this call has got, in the same term, the follower's answer to a
/// snapshot up to this index.
fn has_confirmed_snapshot(window: &Window<'_>, call: &Call<'_>, index: u64) -> bool {
    let recording = window.recording;
    recording.flights.all.iter().any(|flight| {
        let has_arrived =
            flight.end.is_some_and(|end| recording.events[end].action.peer() == Some(call.from));
        has_arrived
            && recording.request_of(flight).is_some_and(|it| {
                (&it.kind, it.to, it.term, it.index)
                    == (&MessageType::Snapshot, call.request.to, call.request.term, Some(index))
            })
    })
}
