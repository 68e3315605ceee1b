//! Were appends accepted?

use std::cmp::Reverse;
use std::collections::BTreeMap;

use raft_core::EntryId;

use super::window::{Call, GRACE_US, Window};
use super::{Diagnosis, Exchange, Outcome, REFUSALS_IN_ANY_CASE, Refusal, Repetition, StallRow};
use crate::recording::{Content, Message, MessageType};

/// A request must come this often to count as repeated.
const REPEATS_MIN: usize = 3;
/// A leader has had the reply to a request, and the time to read it, this long after the request.
const STEP_DOWN_US: u64 = 100_000;
/// A row lists this many repetitions, and a snapshot.
const REPETITIONS_MAX: usize = 3;

pub(super) fn row(window: &Window<'_>) -> StallRow {
    if window.recording.header.elections_only {
        return window.row(Diagnosis::LaterStage, &[], &[]);
    }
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
    let log = &window.peer(follower).log;
    let follower_log = log.last_index().map(|last| (follower, [log.snapshot_index(), last]));
    let Some((&(outcome, exchange, _), calls)) = most else {
        // No request repeats, as when a leader backs up slowly. The last one shows how far it got.
        let groups = calls_by_kind(window, follower);
        let all = groups.values().filter_map(|calls| repetition(calls.last()?, calls.len()));
        let repetitions = Vec::from_iter(all.max_by_key(|it| it.request));
        let row =
            window.row(Diagnosis::StaysBehind { leader, follower }, &[], &lines_of(&repetitions));
        return Some(StallRow { repetitions, follower_log, ..row });
    };
    let last = calls.last()?;
    let diagnosis = match outcome {
        Outcome::Refused => Diagnosis::Refused { exchange, why: why_refused(window, last) },
        Outcome::Unanswered => Diagnosis::Unanswered { exchange },
        Outcome::RefusedWithNewerTerm => Diagnosis::Refused { exchange, why: Refusal::NewerTerm },
        Outcome::AcceptedWithoutEntries => Diagnosis::StaysBehind { leader, follower },
        Outcome::Accepted => Diagnosis::AcceptedInVain { exchange },
    };
    let ticks: Vec<usize> =
        calls.iter().map(|call| call.answer.map_or(call.sent, |it| it.0)).collect();
    let repetitions = repetitions(window, &groups, last);
    let row = window.row(diagnosis, &ticks, &lines_of(&repetitions));
    // An empty request is the leader's doing, and so is one that follows a newer term.
    let reply = last.answer.filter(|_| matches!(outcome, Outcome::Refused | Outcome::Accepted));
    let main_line = Some(reply.map_or(last.sent, |(line, _)| line));
    Some(StallRow { main_line, repetitions, follower_log, ..row })
}

/// The group that ends with the call `main`, the most frequent others, and the latest snapshot.
fn repetitions(
    window: &Window<'_>,
    groups: &BTreeMap<CallKind, Vec<&Call<'_>>>,
    main: &Call<'_>,
) -> Vec<Repetition> {
    let all = groups.values().filter_map(|calls| repetition(calls.last()?, calls.len()));
    let mut all = Vec::from_iter(all);
    all.sort_by_key(|it| (it.request != main.sent, Reverse(it.count)));
    // The replies to the last requests of a loop are still under way when the run ends.
    let answered = Vec::from_iter(all.iter().filter_map(|it| it.reply.and(Some(it.exchange))));
    all.retain(|it| {
        it.request == main.sent || it.reply.is_some() || !answered.contains(&it.exchange)
    });
    all.truncate(REPETITIONS_MAX);
    if all.iter().all(|it| !it.exchange.is_snapshot) {
        all.extend(latest_snapshot(window, main));
    }
    all.sort_by_key(|it| it.request);
    all
}

fn lines_of(repetitions: &[Repetition]) -> Vec<usize> {
    repetitions.iter().flat_map(|it| [Some(it.request), it.reply]).flatten().collect()
}

fn repetition(last: &Call<'_>, count: usize) -> Option<Repetition> {
    let (request, reply) = (last.sent, last.answer.map(|(line, _)| line));
    Some(Repetition { exchange: exchange(last)?, outcome: outcome(last), count, request, reply })
}

/// The last snapshot that the follower has answered in the term of this call, unless it has a newer
/// one by now. One reply moves the leader's indexes for good, even if it came before the window.
fn latest_snapshot(window: &Window<'_>, call: &Call<'_>) -> Option<Repetition> {
    let (recording, Message { to, term, .. }) = (window.recording, call.request);
    let answered = recording.flights.all.iter().filter_map(|reply| {
        let (sent, (_, _, answer)) = (reply.request?, recording.events[reply.send].action.sent()?);
        let (from, _, request) = recording.events[sent].action.sent()?;
        let fits =
            (&request.kind, request.to, request.term) == (&MessageType::Snapshot, *to, *term);
        let answer = Some((reply.send, answer));
        (fits && window.time_of(reply.send) <= window.until_us).then_some(Call {
            sent,
            from,
            request,
            arrived: None,
            answer,
        })
    });
    let answered = Vec::from_iter(answered);
    let own = window.peer(*to).log.snapshot_index();
    let last = answered.last().filter(|last| last.request.index >= Some(own))?;
    let is_alike = |it: &&Call<'_>| (exchange(it), outcome(it)) == (exchange(last), outcome(last));
    repetition(last, answered.iter().filter(is_alike).count())
}

fn why_refused(window: &Window<'_>, call: &Call<'_>) -> Refusal {
    let (request, log) = (call.request, &window.peer(call.request.to).log);
    let (Some(index), Some(last), MessageType::Append) =
        (request.index, log.last_index(), &request.kind)
    else {
        return Refusal::Unexplained;
    };
    let own = if index == 0 { request.log_term } else { log.term(index) };
    match own.zip(request.log_term) {
        _ if index > last => Refusal::LogEnds { last },
        _ if index < log.snapshot_index() => {
            Refusal::BelowSnapshot { snapshot: log.snapshot_index() }
        }
        Some((own, asked)) if own == asked => Refusal::HasTheEntry,
        _ if index > 0 && index == log.snapshot_index() => Refusal::AtSnapshot,
        Some(_) => Refusal::OtherTerm,
        None => Refusal::Unexplained,
    }
}
