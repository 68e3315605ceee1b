//! Proposals that wait for their log entries.

use std::collections::VecDeque;

use raft_core::EntryId;

use crate::token::Token;

/// The unanswered proposals of this peer, oldest first.
#[derive(Clone, Debug, Default)]
pub(crate) struct Proposals {
    waiting: VecDeque<(EntryId, Token)>,
}

/// The proposals that an applied entry completes.
#[derive(Debug, Default, PartialEq, Eq)]
pub(crate) struct ResolvedProposals {
    /// Proposals whose entries can no longer be applied. Their clients get a "stale command" error.
    pub(crate) stale: Vec<Token>,
    /// The proposal of the applied entry.
    pub(crate) proposer: Option<Token>,
}

impl Proposals {
    pub(crate) fn push(&mut self, id: EntryId, token: Token) {
        self.waiting.push_back((id, token));
    }

    pub(crate) fn len(&self) -> usize {
        self.waiting.len()
    }

    /// Returns the proposals that are complete when entry `id` is applied. Both the index and the
    /// term must match, because another leader may have written a different entry at the same
    /// index. After an entry of a later term, no entry of an earlier term can follow.
    pub(crate) fn resolve(&mut self, id: EntryId) -> ResolvedProposals {
        let mut resolved = ResolvedProposals::default();
        while let Some(&(waiting, token)) = self.waiting.front() {
            if waiting == id {
                resolved.proposer = Some(token);
            } else if waiting.index <= id.index || waiting.term < id.term {
                resolved.stale.push(token);
            } else {
                break;
            }
            self.waiting.pop_front();
        }
        resolved
    }

    /// Removes and returns the proposals that an installed snapshot up to `id` makes stale. Their
    /// results are unknown: the snapshot may or may not contain their commands.
    pub(crate) fn take_covered(&mut self, id: EntryId) -> Vec<Token> {
        let gone = self
            .waiting
            .partition_point(|(waiting, _)| waiting.index <= id.index || waiting.term < id.term);
        self.waiting.drain(..gone).map(|(_, token)| token).collect()
    }

    /// Removes and returns all proposals.
    pub(crate) fn take_all(&mut self) -> Vec<Token> {
        self.waiting.drain(..).map(|(_, token)| token).collect()
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn waiting(ids: &[(u64, u64)]) -> Proposals {
        let mut proposals = Proposals::default();
        for (&(term, index), token) in ids.iter().zip(1..) {
            proposals.push(EntryId::new(term, index), Token(token));
        }
        proposals
    }

    fn resolved(stale: &[u64], proposer: Option<u64>) -> ResolvedProposals {
        let stale = stale.iter().map(|&token| Token(token)).collect();
        ResolvedProposals { stale, proposer: proposer.map(Token) }
    }

    #[test]
    fn a_proposal_is_answered_when_its_own_entry_is_applied() {
        let mut proposals = waiting(&[(2, 7), (2, 8)]);
        assert_eq!(proposals.resolve(EntryId::new(2, 6)), resolved(&[], None));
        assert_eq!(proposals.resolve(EntryId::new(2, 7)), resolved(&[], Some(1)));
        assert_eq!(proposals.resolve(EntryId::new(2, 8)), resolved(&[], Some(2)));
        assert_eq!(proposals.len(), 0);
    }

    #[test]
    fn an_overwritten_slot_makes_it_and_all_later_ones_stale() {
        let mut proposals = waiting(&[(2, 7), (2, 8)]);
        assert_eq!(proposals.resolve(EntryId::new(3, 7)), resolved(&[1, 2], None));
    }

    #[test]
    fn a_proposal_of_a_later_term_waits_on() {
        let mut proposals = waiting(&[(2, 7), (4, 8)]);
        assert_eq!(proposals.resolve(EntryId::new(3, 7)), resolved(&[1], None));
        assert_eq!(proposals.resolve(EntryId::new(4, 8)), resolved(&[], Some(2)));
    }

    #[test]
    fn skipped_proposals_are_stale() {
        let mut proposals = waiting(&[(2, 7), (2, 9)]);
        assert_eq!(proposals.resolve(EntryId::new(2, 9)), resolved(&[1], Some(2)));
    }
}
