//! What the page needs to draw any request of a recording, not only those of a finding.
//!
//! A request's *position* is its place among all requests, in the order of their beginning.

use std::collections::BTreeMap;

use raft_model::scenario::Moment;

use super::{Cause, TiedRequest};
use crate::recording::client_action::Request;
use crate::recording::{Action, Finding, RecordedPeer, Recording, position};

/// A Raft hides at most so many entries in a row from its service: one for each idle leader.
const HIDDEN_IN_A_ROW_MAX: usize = 64;

impl Recording {
    /// Each request with the moments of its beginning and of its answer, by position.
    pub fn requests(&self) -> impl ExactSizeIterator<Item = (&Request, Moment, Option<Moment>)> {
        self.clients.requests.iter().map(|followed| {
            let answered = followed.answer_line().map(|line| self.moment_of(line));
            (&followed.request, self.moment_of(followed.line), answered)
        })
    }

    /// The request at a position. It costs a few passes over the recording.
    pub fn tied_request(&self, position: usize) -> Option<TiedRequest> {
        (position < self.clients.requests.len()).then(|| self.tied(position))
    }
}

/// One attempt of a clerk to get a request done.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct RequestCall {
    /// The moment at which the call leaves.
    pub moment: Moment,
    /// The user's number of the called peer.
    pub peer: u64,
    /// How the call has ended.
    pub end: CallEnd,
}

/// How a call ends for its clerk.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum CallEnd {
    /// The clerk gets a result.
    Result,
    /// The call or its result is lost.
    Failed,
    /// The call does not end.
    Open,
}

impl Recording {
    /// The calls of the request that began at the moment `asked`.
    pub fn calls_of(&self, asked: Moment) -> Vec<RequestCall> {
        let line = self.lines_of(asked.events).start;
        let followed = self.clients.requests.iter().find(|followed| followed.line == line);
        let calls = followed.iter().flat_map(|followed| &followed.calls).map(|call| {
            let end = match call.result_line {
                _ if call.has_failed => CallEnd::Failed,
                Some(_) => CallEnd::Result,
                None => CallEnd::Open,
            };
            RequestCall { moment: self.moment_of(call.line), peer: call.to, end }
        });
        calls.collect()
    }

    /// Returns true if a finding is about what clients were told, not about Raft.
    pub fn is_about_clients(&self, finding: &Finding) -> bool {
        self.fault_behind(finding).is_some()
    }

    /// The user's number of the peer at which a fault of the service shows: the one that its cause
    /// names, or else the one that gave the wrong answer.
    pub fn peer_behind(&self, finding: &Finding) -> Option<u64> {
        let fault = self.fault_behind(finding)?;
        match fault.cause {
            Cause::RetryAppliedAfterSnapshot { peer, .. }
            | Cause::OtherEntryAwaited { peer }
            | Cause::ServiceWaits { peer }
            | Cause::HandlerNeverReturns { peer }
            | Cause::LeaderAskedInVain { leader: peer, .. } => Some(peer),
            _ if fault.deadline.is_some() => None,
            _ => Some(self.clients.requests[*fault.requests.last()?].last_served()?.to),
        }
    }
}

/// Translates the indexes that a service has got into those of the logs. They differ if a Raft
/// hides entries, such as a new leader's no-op.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct LogIndexes {
    /// The first event of each case but the first.
    cases: Vec<u64>,
    /// The index in the logs, by case and by the service's index.
    indexes: BTreeMap<(usize, u64), u64>,
}

impl LogIndexes {
    /// Looks up each applied command in the log of the first peer that applies it.
    pub fn of(recording: &Recording) -> Self {
        let mut peers = vec![RecordedPeer::default(); recording.header.peers.len()];
        let (mut found, mut seen) = (Self::default(), Vec::new());
        for (line, event) in recording.events.iter().enumerate() {
            let id = event.action.peer().map_or(0, |number| recording.id_of(number));
            let Some(peer) = peers.get_mut(position(id)) else {
                peers.iter_mut().for_each(|peer| peer.follow_cluster(&event.action));
                if event.action == Action::Case {
                    found.cases.push(recording.moment_of(line).events);
                }
                continue;
            };
            peer.follow(&event.action, &mut seen);
            seen.clear();
            if let Action::Apply { index, command, snapshot: false, .. } = &event.action {
                found.add(peer, *index, command.as_deref());
            }
        }
        found
    }

    fn add(&mut self, peer: &RecordedPeer, index: u64, command: Option<&str>) {
        let case = self.cases.len();
        let before = self.indexes.range((case, 0)..(case, index)).next_back();
        let first = before.map_or(index, |((_, got), at)| at.saturating_add(index - got));
        // A snapshot may have replaced the entry, and a later entry may have the same command.
        if first <= peer.log.snapshot_index() {
            return;
        }
        let mut entries = peer.log.entries_from(first).take(HIDDEN_IN_A_ROW_MAX);
        let holder = entries.find(|(at, entry)| match entry.command.as_deref().zip(command) {
            Some((stored, applied)) => stored == applied,
            None => *at == first,
        });
        if let Some((at, _)) = holder {
            self.indexes.entry((case, index)).or_insert(at);
        }
    }

    /// The number of the test's case that has this event. Each case has new logs.
    pub fn case_of(&self, event: u64) -> usize {
        self.cases.partition_point(|first| *first <= event)
    }

    /// The place in the logs of the entry that a service has got as `index`. None if the recording
    /// cannot tell.
    pub fn get(&self, case: usize, index: u64) -> Option<u64> {
        if index == 0 { Some(0) } else { self.indexes.get(&(case, index)).copied() }
    }
}
