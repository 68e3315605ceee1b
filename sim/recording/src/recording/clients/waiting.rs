//! Finds a request that has no answer although the faults are long over, and the reason.

use raft_core::StateRole;

use super::{Cause, Deadline, Fault, Followed};
use crate::recording::connected::Connected;
use crate::recording::{Action, Blockage, Event, Recording, Symptom};

/// A clerk or a handler that does nothing for so long is stuck. No lab waits that long on purpose.
const SILENCE_US: u64 = 5_000_000;
/// A student's clients give up on a call soon after this time.
const SILENCE_IN_TASKS_US: u64 = 1_000_000;

/// A test that has failed counts as a deadline for the requests that have waited so long on a whole
/// network. Such a test has mostly run into its time limit.
const WAIT_IN_TEST_US: u64 = 10_000_000;

/// The deadlines, each with the latest time at which a request must have begun to count.
fn deadlines(recording: &Recording) -> Vec<(Deadline, u64)> {
    let (mut connected, mut last_fault_us) = (Connected::new(&recording.header.peers), 0);
    let mut deadlines = Vec::new();
    for (line, Event { at_us, action, .. }) in recording.events.iter().enumerate() {
        last_fault_us = if connected.follow(action) { *at_us } else { last_fault_us };
        match action {
            Action::Expect { since_us, peers, .. } => {
                deadlines
                    .push((Deadline { line, since_us: *since_us, peers: peers.clone() }, *at_us));
            }
            Action::End { passed: false, .. }
                if !recording.header.hidden_faults
                    && last_fault_us + WAIT_IN_TEST_US <= *at_us
                    && connected.group() == recording.header.peers =>
            {
                let deadline = Deadline { line, since_us: last_fault_us, peers: connected.group() };
                deadlines.push((deadline, at_us - WAIT_IN_TEST_US));
            }
            _ => {}
        }
    }
    deadlines
}

pub(super) fn find(recording: &Recording, all: &[Followed]) -> Option<Fault> {
    let (deadline, request) =
        deadlines(recording).into_iter().find_map(|(deadline, latest_us)| {
            let is_due = |it: &Followed| {
                it.line < deadline.line && recording.events[it.line].at_us <= latest_us
            };
            let waits =
                |it: &Followed| is_due(it) && it.answer_line().is_none_or(|at| at > deadline.line);
            all.iter().position(waits).map(|request| (deadline, request))
        })?;
    let (cause, source) = waiting_service(recording, deadline.line).unwrap_or_else(|| {
        cause_in_calls(recording, &all[request], deadline.since_us, deadline.line)
    });
    Some(Fault {
        symptom: Symptom::ClientWaits,
        cause,
        requests: vec![request],
        context: Vec::new(),
        sources: [None, source],
        deadline: Some(deadline),
    })
}

/// Finds a service that is stuck at the deadline. One whose line is known comes first.
fn waiting_service(recording: &Recording, deadline: usize) -> Option<(Cause, Option<usize>)> {
    let mut waiting: Vec<(u64, usize)> = Vec::new();
    for (line, event) in recording.events[..deadline].iter().enumerate() {
        match event.action {
            Action::Blocked { peer, how: Blockage::ServiceWaits, .. } => waiting.push((peer, line)),
            Action::Apply { peer, .. } | Action::Crash { peer, .. } => {
                waiting.retain(|it| it.0 != peer);
            }
            _ => {}
        }
    }
    let (peer, line) =
        waiting.into_iter().min_by_key(|(_, line)| recording.events[*line].source.is_none())?;
    Some((Cause::ServiceWaits { peer }, Some(line)))
}

fn cause_in_calls(
    recording: &Recording,
    followed: &Followed,
    since_us: u64,
    deadline: usize,
) -> (Cause, Option<usize>) {
    let at_us = |line: usize| recording.events[line].at_us;
    let Some(last) = followed.calls.iter().rfind(|call| call.line < deadline) else {
        return (Cause::Unknown, None);
    };
    let silence_us = if recording.header.tasks { SILENCE_IN_TASKS_US } else { SILENCE_US };
    if at_us(last.line) + silence_us <= at_us(deadline) {
        return match last.result_line.is_some() || last.has_failed {
            true => (Cause::ClerkStopsCalling, last.result_line),
            false => (Cause::HandlerNeverReturns { peer: last.to }, None),
        };
    }
    let Some((line, leader)) = last_leader(recording, deadline) else {
        return (Cause::Unknown, None);
    };
    let recent = followed.calls.iter().filter(|call| at_us(call.line) >= since_us.max(at_us(line)));
    let to_leader: Vec<_> = recent.clone().filter(|call| call.to == leader).collect();
    match to_leader.iter().rev().find_map(|call| call.result_line) {
        None if to_leader.is_empty() => {
            (Cause::LeaderNeverAsked { leader, calls: recent.count() }, None)
        }
        None => (Cause::HandlerNeverReturns { peer: leader }, None),
        result => (Cause::LeaderAskedInVain { leader, calls: to_leader.len() }, result),
    }
}

/// The winner of the highest term, with the line of its win.
fn last_leader(recording: &Recording, deadline: usize) -> Option<(usize, u64)> {
    let lines = recording.events[..deadline].iter().enumerate().rev();
    let wins = lines.filter_map(|(line, event)| match event.action {
        Action::State { peer, state } if state.role == Some(StateRole::Leader) => {
            Some((state.term, line, peer))
        }
        _ => None,
    });
    wins.max_by_key(|(term, ..)| *term).map(|(_, line, peer)| (line, peer))
}

impl Recording {
    /// Returns true if the service is to blame for a client that waits, whatever else has stalled:
    /// it is stuck at a known line, or other clients still get answers.
    pub(in crate::recording) fn is_service_stuck(&self) -> bool {
        self.clients.faults.iter().any(|fault| {
            let Some(Deadline { line: deadline, .. }) = fault.deadline else { return false };
            let has_line = fault.sources[1].is_some_and(|line| self.events[line].source.is_some());
            let is_recent =
                |line: usize| self.events[line].at_us + SILENCE_US > self.events[deadline].at_us;
            matches!(fault.cause, Cause::ServiceWaits { .. }) && has_line
                || self.clients.requests.iter().filter_map(Followed::answer_line).any(is_recent)
        })
    }
}
