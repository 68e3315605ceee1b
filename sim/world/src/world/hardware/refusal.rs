//! The answer with which a store refuses a request.

use std::sync::Arc;

use raft_core::proto::raft_cmdpb::RaftCmdResponse;
use raft_kv::Error;

/// An error, and the response that reports the error to a client.
#[derive(Clone, Debug)]
pub(crate) struct RefusalAnswer {
    pub(crate) error: Arc<Error>,
    pub(crate) response: Arc<RaftCmdResponse>,
    term: u64,
}

impl RefusalAnswer {
    /// Returns the answer for this error and term, and caches it in `last`. A follower refuses many
    /// requests with the same error, and formatting the answer costs more than the refusal.
    pub(crate) fn reuse(last: &mut Option<Self>, error: Error, term: u64) -> &Self {
        last.take_if(|last| last.term != term || *last.error != error);
        last.get_or_insert_with(|| {
            let response = Arc::new(error.to_response(term));
            Self { error: Arc::new(error), response, term }
        })
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn an_answer_is_reused_only_for_the_same_error_in_the_same_term() {
        let mut last = None;
        let mut answer = |error: Error, term| {
            let response = RefusalAnswer::reuse(&mut last, error.clone(), term).response.clone();
            assert_eq!(*response, error.to_response(term));
            response
        };
        let first = answer(Error::StaleCommand, 1);
        assert!(Arc::ptr_eq(&first, &answer(Error::StaleCommand, 1)));
        answer(Error::StaleCommand, 2);
        answer(Error::RegionNotFound(1), 2);
    }
}
