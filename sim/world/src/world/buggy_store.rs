//! The mistakes of a [`StoreBug`]: wrong commands and wrong answers. The Raft peers work correctly.
//! The mistake happens before a command enters the log or after the command is read from the log.

use bytes::Bytes;
use raft_core::proto::raft_cmdpb::{CmdType, RaftCmdRequest, RaftCmdResponse, Response};
use raft_kv::{Batches, DriverWork, Token, WriteBatch, key_layout};

use super::World;
use crate::world::client::token::attempt_of;
use crate::world::driver_bugs::StoreBug;

impl World {
    /// The command that the store executes in place of `command`.
    pub(super) fn change_command(&self, command: &RaftCmdRequest) -> RaftCmdRequest {
        let mut command = command.clone();
        match self.driver_bugs.store {
            StoreBug::LosesEndOfBatch => {
                if let [_, .., last] = command.requests.as_mut_slice()
                    && let Some(put) = &mut last.put
                {
                    // Write the key to a column family that no client reads.
                    put.cf = key_layout::CFS[1].into();
                }
            }
            StoreBug::DeletesEndOfRange => {
                let ranges = command.requests.iter_mut().filter_map(|r| r.delete_range.as_mut());
                for range in ranges.filter(|range| !range.end_key.is_empty()) {
                    range.end_key = [&range.end_key[..], &[0]].concat().into();
                }
            }
            StoreBug::ScansTooMuch => {
                let scans = command.requests.iter_mut().filter_map(|r| r.scan.as_mut());
                scans.filter(|scan| scan.limit > 0).for_each(|scan| scan.limit += 1);
            }
            _ => {}
        }
        command
    }

    /// Changes the answers and the writes in `work` as the enabled store bug requires.
    pub(super) fn change_answers(&self, work: &mut DriverWork) {
        match self.driver_bugs.store {
            StoreBug::None => {}
            StoreBug::ForgetsAnswers => {
                let again: Vec<_> =
                    work.executed.iter().filter(|command| !command.effect).collect();
                for answer in &mut work.answers {
                    let session = self.session_of(answer.token);
                    if again.iter().any(|c| session == Some((c.client, c.sequence))) {
                        answer.response.responses.clear();
                    }
                }
            }
            StoreBug::AcknowledgesLostWrites => {
                for answer in &mut work.answers {
                    if is_stale(&answer.response) && self.asked_to_put(answer.token) {
                        answer.response = RaftCmdResponse {
                            responses: vec![put_response()],
                            ..RaftCmdResponse::default()
                        };
                    }
                }
            }
            StoreBug::HidesLostWrites => work.answers.retain(|a| !is_stale(&a.response)),
            StoreBug::KeepsDeleted => keep_deleted(&mut work.batches),
            bug => {
                let responses = work.answers.iter_mut().flat_map(|a| &mut a.response.responses);
                responses.for_each(|response| change(bug, response));
            }
        }
    }

    fn session_of(&self, token: Token) -> Option<(u64, u64)> {
        self.clients.get(attempt_of(token).0)?.session
    }

    fn asked_to_put(&self, token: Token) -> bool {
        let request = self.clients.get(attempt_of(token).0);
        request.is_some_and(|request| matches!(request.op, raft_model::scenario::Op::Put { .. }))
    }
}

fn is_stale(response: &RaftCmdResponse) -> bool {
    let error = response.header.as_ref().and_then(|header| header.error.as_ref());
    error.is_some_and(|error| error.stale_command.is_some())
}

fn put_response() -> Response {
    Response { cmd_type: CmdType::Put.into(), put: Some(Default::default()), ..Default::default() }
}

/// Changes `response` as `bug` requires.
fn change(bug: StoreBug, response: &mut Response) {
    match bug {
        StoreBug::MiscountsRange => {
            if let Some(range) = &mut response.delete_range {
                range.deleted += 1;
            }
        }
        StoreBug::MissesEmptyValues => {
            if let Some(get) = &mut response.get {
                get.not_found |= get.value.is_empty();
            }
        }
        StoreBug::HidesWhatItFound => {
            if let Some(swap) = response.compare_and_swap.as_mut().filter(|swap| !swap.swapped) {
                (swap.previous_absent, swap.previous) = (true, Bytes::new());
            }
        }
        _ => {}
    }
}

/// Removes the deletions of user keys from `batches`, so that these keys stay on the disk.
fn keep_deleted(batches: &mut Batches) {
    let mut kept = WriteBatch::default();
    for (key, value) in batches.kv.iter() {
        match value {
            Some(value) => kept.put(key.clone(), value.clone()),
            None if key_layout::user_key(key).is_some() => {}
            None => kept.delete(key.clone()),
        }
    }
    batches.kv = kept;
}
