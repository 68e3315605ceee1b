//! The client's handling of answers.

use raft_core::proto::errorpb;
use raft_core::proto::raft_cmdpb::{AdminResponse, RaftCmdResponse, Response};
use raft_model::scenario::{Outcome, Reply};

use super::Request;

/// The reaction of a client to an answer.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) enum Next {
    /// The request ends with this outcome.
    End(Outcome),
    /// The client tries again. It asks the peer in `hint`, or the next peer if there is no hint.
    Retry { hint: Option<u64> },
    /// The client sends nothing, and waits for the replies to its other attempts.
    Wait,
}

impl Request {
    /// Decides what to do after this answer.
    pub(crate) fn read(&self, response: &RaftCmdResponse) -> Next {
        if let Some(error) = response.header.as_ref().and_then(|header| header.error.as_ref()) {
            return self.read_error(error);
        }
        if let Some(admin) = &response.admin_response {
            return Next::End(Outcome::Done(read_admin(admin)));
        }
        read_result(response, self.op.batch_size())
            .map_or(Next::Retry { hint: None }, |reply| Next::End(Outcome::Done(reply)))
    }

    /// Decides what to do after this answer to `attempt`. None if the client ignores the answer.
    pub(crate) fn receive(
        &mut self,
        attempt: u32,
        response: &RaftCmdResponse,
        ends_at_refusal: bool,
    ) -> Option<Next> {
        let next = self.read(response);
        let error = response.header.as_ref().and_then(|header| header.error.as_ref());
        if let Some(error) = error.filter(|_| ends_at_refusal && self.only.is_some())
            && let Some(next) = self.read_refusal(attempt, error)
        {
            return Some(next);
        }
        // A result counts whichever attempt it belongs to, an error only for the latest attempt.
        (attempt == self.attempts || matches!(next, Next::End(Outcome::Done(_)))).then_some(next)
    }

    /// Handles an error of the only peer to ask. None if the usual rules apply.
    fn read_refusal(&mut self, attempt: u32, error: &errorpb::Error) -> Option<Next> {
        let record = self.record.as_mut()?;
        record.unanswered.retain(|other| *other != attempt);
        // These errors may answer the repetition of a command that has taken effect.
        record.is_in_doubt |= error.session_expired.is_some() || error.stale_sequence.is_some();
        record.is_refused |= error.server_is_busy.is_none();
        let (waits, is_in_doubt) = (!record.unanswered.is_empty(), record.is_in_doubt);
        record.is_refused.then(|| match self.may_have_effect() {
            true if waits => Next::Wait,
            true if is_in_doubt || self.copied => Next::End(Outcome::Unknown),
            _ => Next::End(Outcome::Refused(error.message.clone())),
        })
    }

    /// Returns true if the only peer to ask has refused the request.
    pub(crate) fn is_refused(&self) -> bool {
        self.record.as_ref().is_some_and(|record| record.is_refused)
    }

    fn read_error(&self, error: &errorpb::Error) -> Next {
        match &error.not_leader {
            // The request must go only to this peer, so the client cannot follow the hint to the
            // leader.
            Some(_) if self.only.is_some() && !self.may_have_effect() => {
                Next::End(Outcome::Refused(error.message.clone()))
            }
            Some(not_leader) => {
                Next::Retry { hint: not_leader.leader.map(|leader| leader.store_id) }
            }
            None if error.server_is_busy.is_some() => Next::Retry { hint: None },
            None if error.region_not_found.is_some() && self.only.is_none() => {
                Next::Retry { hint: None }
            }
            // This attempt cannot take effect any more, but an earlier attempt may have taken
            // effect.
            None if error.session_expired.is_some() || error.stale_sequence.is_some() => {
                Next::End(if self.may_have_effect() {
                    Outcome::Unknown
                } else {
                    Outcome::Refused(error.message.clone())
                })
            }
            // An earlier attempt may still take effect, so this refusal does not end the request.
            None if error.stale_command.is_some() || self.may_have_effect() => {
                Next::Retry { hint: None }
            }
            None => Next::End(Outcome::Refused(error.message.clone())),
        }
    }
}

/// Reads the result from an answer without an error. `batch_size` is none if the request is not a
/// batch.
pub(crate) fn read_result(response: &RaftCmdResponse, batch_size: Option<usize>) -> Option<Reply> {
    let responses = &response.responses;
    match batch_size {
        None => read_reply(responses.first()?),
        Some(size) if size == responses.len() => {
            responses.iter().map(read_reply).collect::<Option<_>>().map(Reply::Batch)
        }
        Some(_) => None,
    }
}

/// Reads the result of an administrative operation.
fn read_admin(response: &AdminResponse) -> Reply {
    let region = response.change_peer.as_ref().and_then(|change| change.region.as_ref());
    region.map_or(Reply::Written, |region| {
        Reply::Members(region.peers.iter().map(|peer| peer.store_id).collect())
    })
}

/// Reads one response of a store.
pub(crate) fn read_reply(response: &Response) -> Option<Reply> {
    let text = |bytes: &[u8]| String::from_utf8_lossy(bytes).into_owned();
    if let Some(get) = &response.get {
        Some(Reply::Value((!get.not_found).then(|| text(&get.value))))
    } else if let Some(scan) = &response.scan {
        let pairs = scan.pairs.iter().map(|pair| (text(&pair.key), text(&pair.value)));
        Some(Reply::Pairs(pairs.collect()))
    } else if let Some(deleted) = &response.delete_range {
        Some(Reply::Deleted(deleted.deleted))
    } else if let Some(swap) = &response.compare_and_swap {
        let previous = (!swap.previous_absent).then(|| text(&swap.previous));
        Some(Reply::Swapped { done: swap.swapped, previous })
    } else if let Some(opened) = &response.open_session {
        Some(Reply::Opened(opened.client_id))
    } else {
        (response.put.is_some() || response.delete.is_some()).then_some(Reply::Written)
    }
}
