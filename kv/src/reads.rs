//! Reads without a log entry (section 8, thesis 6.4). Each read requests a read index, waits until
//! this index is applied, and then reads from the state machine.

use std::collections::VecDeque;

use bytes::Bytes;
use raft_core::proto::raft_cmdpb::Request;

use crate::token::Token;

/// The unanswered reads of this peer.
#[derive(Clone, Debug)]
pub(crate) struct Reads {
    /// Distinguishes this start of the peer from earlier ones.
    salt: u64,
    asked: u64,
    /// Sorted by number, which is the order of the requests.
    waiting: VecDeque<Read>,
}

/// A read that waits.
#[derive(Clone, Debug)]
pub(crate) struct Read {
    number: u64,
    pub(crate) token: Token,
    pub(crate) requests: Vec<Request>,
    /// The tick at which the read is given up.
    deadline: u64,
    /// The read index, when it is known.
    pub(crate) index: Option<u64>,
}

impl Reads {
    pub(crate) fn new(salt: u64) -> Self {
        Self { salt, asked: 0, waiting: VecDeque::new() }
    }

    pub(crate) fn len(&self) -> usize {
        self.waiting.len()
    }

    /// Creates a unique context for the next read.
    pub(crate) fn next_context(&mut self) -> Bytes {
        self.asked += 1;
        [self.salt.to_be_bytes(), self.asked.to_be_bytes()].concat().into()
    }

    /// Adds a read. It belongs to the context that `next_context` has just returned.
    pub(crate) fn push(&mut self, token: Token, requests: Vec<Request>, deadline: u64) {
        self.waiting.push_back(Read { number: self.asked, token, requests, deadline, index: None });
    }

    /// The position of the read with this context.
    fn position(&self, context: &[u8]) -> Option<usize> {
        let (salt, number) = context.split_first_chunk::<8>()?;
        let number = u64::from_be_bytes(number.try_into().ok()?);
        let position = self.waiting.binary_search_by_key(&number, |read| read.number);
        position.ok().filter(|_| u64::from_be_bytes(*salt) == self.salt)
    }

    /// Sets the read index. An answer to an unknown read is ignored.
    pub(crate) fn confirm(&mut self, context: &[u8], index: u64) {
        if let Some(read) = self.position(context).and_then(|at| self.waiting.get_mut(at)) {
            read.index.get_or_insert(index);
        }
    }

    /// Removes a read that the core will not answer.
    pub(crate) fn drop_read(&mut self, context: &[u8]) -> Option<Token> {
        let read = self.waiting.remove(self.position(context)?)?;
        Some(read.token)
    }

    /// Removes and returns the reads that can be served now, in the order of the requests.
    pub(crate) fn take_servable(&mut self, may_serve: impl Fn(u64) -> bool) -> Vec<Read> {
        let servable = |read: &Read| read.index.is_some_and(&may_serve);
        if !self.waiting.iter().any(servable) {
            return Vec::new();
        }
        self.take(servable)
    }

    /// Removes and returns the reads that have waited too long.
    pub(crate) fn take_expired(&mut self, tick: u64) -> Vec<Token> {
        // The deadlines increase along the queue, so it is enough to check the first read.
        if self.waiting.front().is_none_or(|read| read.deadline > tick) {
            return Vec::new();
        }
        self.take(|read| read.deadline <= tick).into_iter().map(|read| read.token).collect()
    }

    /// Removes and returns all reads.
    pub(crate) fn take_all(&mut self) -> Vec<Token> {
        self.waiting.drain(..).map(|read| read.token).collect()
    }

    fn take(&mut self, wanted: impl Fn(&Read) -> bool) -> Vec<Read> {
        // The wanted reads are nearly always at the front, where removal from a `VecDeque` is
        // cheap.
        let (mut taken, mut position) = (Vec::new(), 0);
        while let Some(read) = self.waiting.get(position) {
            if wanted(read) {
                taken.extend(self.waiting.remove(position));
            } else {
                position += 1;
            }
        }
        taken
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn reads(count: u64) -> (Reads, Vec<Bytes>) {
        let mut reads = Reads::new(7);
        let ask = |number| {
            let context = reads.next_context();
            reads.push(Token(number), Vec::new(), 10 * number);
            context
        };
        let contexts = (1..=count).map(ask).collect();
        (reads, contexts)
    }

    fn tokens(reads: &[Read]) -> Vec<u64> {
        reads.iter().map(|read| read.token.0).collect()
    }

    #[test]
    fn a_read_is_served_once_its_index_is_applied() {
        let (mut reads, contexts) = reads(3);
        reads.confirm(&contexts[0], 9);
        reads.confirm(&contexts[2], 8);
        assert_eq!(tokens(&reads.take_servable(|index| index <= 8)), [3]);
        assert_eq!(tokens(&reads.take_servable(|index| index <= 9)), [1]);
        assert_eq!(tokens(&reads.take_servable(|_| true)), [0; 0], "2 is not confirmed");
        assert_eq!(reads.len(), 1);
    }

    #[test]
    fn an_answer_to_a_read_of_an_earlier_start_confirms_nothing() {
        let (mut reads, contexts) = reads(1);
        let mut earlier = Reads::new(6);
        assert_ne!(earlier.next_context(), contexts[0]);
        let mut old = contexts[0].to_vec();
        old[7] = 6;
        reads.confirm(&old, 1);
        reads.confirm(b"short", 1);
        reads.confirm(b"", 1);
        assert_eq!(tokens(&reads.take_servable(|_| true)), [0; 0]);
    }

    #[test]
    fn reads_expire_in_order_and_each_is_taken_once() {
        let (mut reads, contexts) = reads(3);
        assert_eq!(reads.take_expired(9), []);
        assert_eq!(reads.take_expired(20), [Token(1), Token(2)]);
        assert_eq!(reads.drop_read(&contexts[0]), None);
        assert_eq!(reads.drop_read(&contexts[2]), Some(Token(3)));
        assert_eq!(reads.take_all(), []);
    }

    #[test]
    fn a_second_confirmation_does_not_lower_the_index() {
        let (mut reads, contexts) = reads(1);
        reads.confirm(&contexts[0], 9);
        reads.confirm(&contexts[0], 1);
        assert!(reads.take_servable(|index| index <= 1).is_empty());
    }
}
