//! The sender of snapshots.

use std::collections::VecDeque;

use raft_core::EntryId;
use raft_core::eraftpb::Message;
use raft_core::proto::metapb::Peer;
use raft_core::proto::raft_serverpb::{SnapshotAck, SnapshotChunk, SnapshotProgress};

use super::WINDOW;
use super::stream::{Encoder, RecordBatch};
use crate::engine::ViewId;

/// The sender resends its chunks after `RESEND_TIMEOUTS` election time-outs without progress. It
/// does so at most `TRIES_MAX` times in a row.
const RESEND_TIMEOUTS: u32 = 1;
const TRIES_MAX: u32 = 10;
/// The number of election time-outs without an answer after which a transfer is given up.
pub(crate) const PATIENCE_TIMEOUTS: u32 = RESEND_TIMEOUTS * (TRIES_MAX + 1);

/// The transfer of a snapshot to one peer.
#[derive(Clone, Debug)]
pub(crate) struct Sender {
    pub(crate) to: Peer,
    pub(crate) view: ViewId,
    id: EntryId,
    /// The `MsgSnapshot` for the last chunk.
    message: Message,
    /// The size of a full chunk.
    chunk_bytes: usize,
    stream: Encoder,
    /// The chunks that are not yet acknowledged. The first one has the number `acknowledged`.
    window: VecDeque<SnapshotChunk>,
    acknowledged: u64,
    total: crc32fast::Hasher,
    made_last: bool,
    silent_ticks: u32,
    tries: u32,
}

/// The state of a transfer.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Transfer {
    /// The transfer continues.
    Continues,
    /// The receiver has everything.
    Finished,
    /// The receiver refused or lost the snapshot, or was silent for too long.
    Failed,
}

impl Sender {
    /// Starts a transfer with chunks of `chunk_bytes` bytes.
    pub(crate) fn new(
        to: Peer,
        id: EntryId,
        message: Message,
        view: ViewId,
        chunk_bytes: usize,
    ) -> Self {
        Self {
            to,
            view,
            id,
            message,
            chunk_bytes,
            stream: Encoder::default(),
            window: VecDeque::new(),
            acknowledged: 0,
            total: crc32fast::Hasher::new(),
            made_last: false,
            silent_ticks: 0,
            tries: 0,
        }
    }

    /// The number of acknowledged chunks.
    pub(crate) fn done(&self) -> u64 {
        self.acknowledged
    }

    /// Creates and returns chunks until the window is full. `read` returns the next records of the
    /// view, with at least the given number of bytes.
    pub(crate) fn fill(
        &mut self,
        mut read: impl FnMut(usize) -> RecordBatch,
    ) -> Vec<(SnapshotChunk, Option<Message>)> {
        let mut out = Vec::new();
        while !self.made_last && self.window.len() < WINDOW {
            let chunk = self.make(&mut read);
            out.push(self.with_message(chunk.clone()));
            self.window.push_back(chunk);
        }
        out
    }

    fn make(&mut self, read: impl FnMut(usize) -> RecordBatch) -> SnapshotChunk {
        let (data, last) = self.stream.next(self.chunk_bytes, read);
        self.total.update(&data);
        self.made_last = last;
        SnapshotChunk {
            index: self.id.index,
            term: self.id.term,
            number: self.acknowledged + self.window.len() as u64,
            checksum: crc32fast::hash(&data),
            total_checksum: if last { self.total.clone().finalize() } else { 0 },
            data,
            last,
            acknowledged: 0,
        }
    }

    /// Prepares a chunk for sending: sets its count of acknowledged chunks, and adds the
    /// `MsgSnapshot` to the last chunk.
    fn with_message(&self, chunk: SnapshotChunk) -> (SnapshotChunk, Option<Message>) {
        let chunk = SnapshotChunk { acknowledged: self.acknowledged, ..chunk };
        let message = chunk.last.then(|| self.message.clone());
        (chunk, message)
    }

    /// Handles an answer from the receiver.
    pub(crate) fn acknowledged(&mut self, ack: &SnapshotAck) -> Transfer {
        if EntryId::new(ack.term, ack.index) != self.id {
            return Transfer::Continues;
        }
        match ack.progress() {
            SnapshotProgress::Complete => return Transfer::Finished,
            SnapshotProgress::Refused => return Transfer::Failed,
            // An answer with a lower number is outdated. A receiver that has lost chunks answers
            // with `Refused`.
            SnapshotProgress::Wanted => {}
        }
        let made = self.acknowledged + self.window.len() as u64;
        while self.acknowledged < ack.next.min(made) {
            self.window.pop_front();
            self.acknowledged += 1;
            (self.silent_ticks, self.tries) = (0, 0);
        }
        let all = self.made_last && self.window.is_empty();
        if all { Transfer::Finished } else { Transfer::Continues }
    }

    /// Advances the clock by one tick. Returns the chunks that must be sent again.
    pub(crate) fn tick(
        &mut self,
        election_tick: u32,
    ) -> Result<Vec<(SnapshotChunk, Option<Message>)>, Transfer> {
        self.silent_ticks += 1;
        if self.silent_ticks < RESEND_TIMEOUTS * election_tick {
            return Ok(Vec::new());
        }
        (self.silent_ticks, self.tries) = (0, self.tries + 1);
        if self.tries > TRIES_MAX {
            return Err(Transfer::Failed);
        }
        Ok(self.window.iter().map(|chunk| self.with_message(chunk.clone())).collect())
    }
}
