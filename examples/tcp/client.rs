//! Gives each typed line exactly one answer, in order. It repeats a request until the state machine
//! has the result or the time is up.
//!
//! A service with many clients gives each its own session, so that they need not take turns.

use std::collections::VecDeque;

use raft_core::prost::Message as _;
use raft_core::{Error, MemStorage, RawNode, Ready};

use crate::contacts::Contacts;
use crate::machine::{Machine, RequestId};
use crate::request::Request;

/// The time after which a request counts as lost and is repeated.
pub(crate) const RETRY_TICKS: u32 = 25;
/// The time after which the client gives up.
pub(crate) const TIMEOUT_TICKS: u32 = 500;

pub(crate) struct Client {
    /// The lines that wait for their turn.
    pub(crate) lines: VecDeque<Vec<u8>>,
    /// The id of the latest request.
    id: RequestId,
    pending: Option<Pending>,
}

struct Pending {
    request: Request,
    line: String,
    age_ticks: u32,
    /// The age at which the request is submitted again.
    retry_ticks: u32,
    /// True if Raft has accepted an attempt. A proposal may then take effect at any later time.
    was_accepted: bool,
    /// The index that the state machine must reach before it answers the read.
    read_index: Option<u64>,
}

impl Client {
    /// `starts` must be on disk already, or the next start could use the same request ids.
    pub(crate) fn new(peer: u64, starts: u64) -> Self {
        Self { lines: VecDeque::new(), id: RequestId { peer, starts, sequence: 0 }, pending: None }
    }

    pub(crate) fn tick(&mut self) {
        if let Some(pending) = &mut self.pending {
            pending.age_ticks += 1;
        }
    }

    /// Takes what a `Ready` says about the pending request.
    pub(crate) fn observe(&mut self, ready: &Ready) {
        let Some(pending) = &mut self.pending else { return };
        let context = self.id.encode_to_vec();
        if let Some(read) = ready.read_states.iter().find(|read| read.context == context) {
            pending.read_index.get_or_insert(read.index);
        }
        // A new leader may never have seen the request.
        let is_dropped = ready.dropped_reads.iter().any(|read| read.context == context);
        if is_dropped || ready.soft_state.is_some() {
            pending.retry_ticks = pending.age_ticks + 1;
        }
    }

    /// Starts or repeats a request if that is due. Returns the next answer, if there is one.
    pub(crate) fn poll(
        &mut self,
        raft: &mut RawNode<MemStorage>,
        machine: &Machine,
        contacts: &Contacts,
    ) -> Option<String> {
        if self.pending.is_none() {
            let line = self.lines.pop_front()?;
            self.id.sequence += 1;
            match Request::parse(&line, self.id, contacts) {
                Ok(request) => self.pending = Some(Pending::new(request, &line)),
                Err(error) => return Some(format!("refused: {error}")),
            }
        }
        let pending = self.pending.as_mut()?;
        let answer = pending.result(self.id, machine).or_else(|| pending.attempt(self.id, raft))?;
        self.pending = None;
        Some(answer)
    }
}

impl Pending {
    fn new(request: Request, line: &[u8]) -> Self {
        let line = String::from_utf8_lossy(line).into_owned();
        Self { request, line, age_ticks: 0, retry_ticks: 0, was_accepted: false, read_index: None }
    }

    fn result(&self, id: RequestId, machine: &Machine) -> Option<String> {
        if self.read_index.is_some_and(|index| index <= machine.applied) {
            return Some(format!("all: {}", machine.commands.join("; ")));
        }
        let session = machine.session(id.peer).filter(|session| session.request == id)?;
        Some(match &session.refusal {
            Some(reason) => format!("refused: {reason}"),
            None => format!("done: {}", self.line),
        })
    }

    /// Submits the request if that is due. Returns an answer if the client gives up.
    fn attempt(&mut self, id: RequestId, raft: &mut RawNode<MemStorage>) -> Option<String> {
        if self.age_ticks >= TIMEOUT_TICKS {
            return Some(self.give_up("no leader has answered in time"));
        }
        if self.age_ticks >= self.retry_ticks && self.read_index.is_none() {
            self.retry_ticks = self.age_ticks + RETRY_TICKS;
            match self.request.submit(id, raft) {
                Ok(()) => self.was_accepted = true,
                // The obstacle may pass, for example with an election.
                Err(Error::ProposalDropped(_) | Error::ReadDropped(_)) => {}
                Err(error) => return Some(self.give_up(&error.to_string())),
            }
        }
        None
    }

    fn give_up(&self, reason: &str) -> String {
        if self.was_accepted && !matches!(self.request, Request::Read) {
            format!("unknown: {} ({reason})", self.line)
        } else {
            format!("refused: {reason}")
        }
    }
}
