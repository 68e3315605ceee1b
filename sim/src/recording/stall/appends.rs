//! Were appends accepted?

use std::collections::BTreeMap;

use raft_core::EntryId;

use super::window::{Call, GRACE_US, Window};
use super::{Diagnosis, Exchange, REFUSALS_IN_ANY_CASE, Refusal, StallRow};
use crate::recording::{Content, MessageType};

/// A request must come this often to count as repeated.
const REPEATS_MIN: usize = 3;
/// A leader has had the reply to a request, and the time to read it, this long after the request.
const STEP_DOWN_US: u64 = 100_000;

#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
enum Outcome {
    Unanswered,
    Accepted,
    AcceptedWithoutEntries,
    Refused,
    RefusedWithNewerTerm,
}

pub(super) fn row(window: &Window<'_>) -> StallRow {
    if !window.recording.would_show(Content::Messages) {
        return window.row(Diagnosis::Unrecorded(Content::Messages), &[], &[]);
    }
    let Some(leader) = window.leader else { return window.row(Diagnosis::NeedsLeader, &[], &[]) };
    let followers = window.peers.iter().filter(|peer| **peer != leader);
    let rows = followers.filter_map(|follower| trouble_of(window, leader, *follower));
    rows.max_by_key(|row| row.ticks.len()).unwrap_or_else(|| {
        let accepted = window
            .calls
            .iter()
            .filter(|call| exchange(call).is_some() && outcome(call) == Outcome::Accepted);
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
        Some((_, answer)) if answer.reject == Some(true) => {
            match call.request.term.is_some() && answer.term > call.request.term {
                true => Outcome::RefusedWithNewerTerm,
                false => Outcome::Refused,
            }
        }
        Some(_) if call.request.entries == Some(0) => Outcome::AcceptedWithoutEntries,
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

/// All that a diagnosis says about a call. The number is the term of the entry that the request names.
type CallKind = (Outcome, Exchange, Option<u64>);

/// Groups the calls to a follower, so that what is true of one call is true of its whole group.
fn calls_by_kind<'a>(
    window: &'a Window<'_>,
    follower: u64,
) -> BTreeMap<CallKind, Vec<&'a Call<'a>>> {
    let (mut groups, mut last_sent_us) = (BTreeMap::<_, Vec<_>>::new(), BTreeMap::new());
    for call in &window.calls {
        last_sent_us.insert((call.from, call.request.term), window.time_of(call.sent));
    }
    for call in window.calls.iter().filter(|call| call.request.to == follower) {
        // A leader that steps down has done what such a refusal asks for.
        let is_heeded = outcome(call) == Outcome::RefusedWithNewerTerm
            && last_sent_us[&(call.from, call.request.term)]
                < window.time_of(call.sent) + STEP_DOWN_US;
        if let Some(exchange) = exchange(call).filter(|_| !is_heeded) {
            groups.entry((outcome(call), exchange, call.request.log_term)).or_default().push(call);
        }
    }
    groups
}

/// Finds the exchange with this follower that repeats, if the follower does not catch up.
fn trouble_of(window: &Window<'_>, leader: u64, follower: u64) -> Option<StallRow> {
    let mut groups = calls_by_kind(window, follower);
    // Only a repetition that goes on to the end has kept the follower behind.
    groups.retain(|_, calls| {
        let is_recent =
            |call: &&Call<'_>| window.time_of(call.sent) + 3 * GRACE_US > window.until_us;
        calls.len() >= REPEATS_MIN && calls.last().is_some_and(is_recent)
    });
    // A leader may go round several refused appends. The lowest shows where it gets no further.
    let refused = groups.iter().find(|((outcome, ..), _)| {
        matches!(outcome, Outcome::Refused | Outcome::RefusedWithNewerTerm)
    });
    let most = refused.or_else(|| {
        groups
            .iter()
            .max_by_key(|(kind, calls)| (kind.0 != Outcome::AcceptedWithoutEntries, calls.len()))
    });
    let loops = refused.is_some_and(|(_, calls)| calls.len() >= REFUSALS_IN_ANY_CASE);
    if !loops && !lags(window, leader, follower) {
        return None;
    }
    let Some((&(outcome, exchange, _), calls)) = most else {
        return Some(window.row(Diagnosis::NothingSent { leader, follower }, &[], &[]));
    };
    let last = calls.last()?;
    let diagnosis = match outcome {
        Outcome::Refused => Diagnosis::Refused { exchange, why: why_refused(window, last) },
        Outcome::Unanswered => Diagnosis::Unanswered { exchange },
        Outcome::RefusedWithNewerTerm => Diagnosis::Refused { exchange, why: Refusal::NewerTerm },
        Outcome::AcceptedWithoutEntries => Diagnosis::NothingSent { leader, follower },
        Outcome::Accepted => Diagnosis::AcceptedInVain { exchange },
    };
    let ticks: Vec<usize> =
        calls.iter().map(|call| call.answer.map_or(call.sent, |it| it.0)).collect();
    let lines = [Some(last.sent), last.answer.map(|(line, _)| line)];
    Some(window.row(diagnosis, &ticks, &lines.into_iter().flatten().collect::<Vec<_>>()))
}

fn why_refused(window: &Window<'_>, call: &Call<'_>) -> Refusal {
    let (request, log) = (call.request, &window.peer(call.request.to).log);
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
