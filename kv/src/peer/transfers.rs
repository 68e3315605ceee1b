//! Sending and receiving snapshots.

use raft_core::eraftpb::Message;
use raft_core::proto::metapb::Peer as Member;
use raft_core::proto::raft_serverpb::{RaftMessage, RaftSnapshotData, SnapshotAck, SnapshotChunk};
use raft_core::{EntryId, SnapshotStatus, Tracer};

use super::Peer;
use crate::error::Result;
use crate::error_detail::ErrorDetail;
use crate::snapshot::{CHUNK_BYTES, Sender, Transfer};

type Chunks = Vec<(SnapshotChunk, Option<Message>)>;

impl<T: Tracer> Peer<T> {
    /// The snapshots that this peer is sending. Each item is the id of the receiving peer and the
    /// number of chunks that it has acknowledged.
    pub fn transfers(&self) -> impl Iterator<Item = (u64, u64)> + '_ {
        self.senders.iter().map(|sender| (sender.to.id, sender.done()))
    }

    /// The snapshot that this peer is receiving, as the id of its sender and the number of received
    /// chunks.
    pub fn incoming_transfer(&self) -> Option<(u64, u64)> {
        self.receiver.incoming()
    }

    /// Starts to send a snapshot. Opens a view of its records and returns the first chunks. An
    /// earlier transfer to the same peer ends.
    pub(super) fn begin_transfer(&mut self, to: Member, message: Message) -> Vec<RaftMessage> {
        self.end_transfer(to.id);
        let id = message.snapshot.as_deref().map(EntryId::of_snapshot).unwrap_or_default();
        self.begin_catch_up(to.id, id.index);
        let view = self.node.store_mut().open_view();
        self.senders.push(Sender::new(to, id, message, view, CHUNK_BYTES));
        self.fill(self.senders.len() - 1)
    }

    /// Creates chunks of a transfer until its window is full.
    fn fill(&mut self, position: usize) -> Vec<RaftMessage> {
        let sender = &mut self.senders[position];
        let (to, view, storage) = (sender.to, sender.view, self.node.store_mut());
        let chunks = sender.fill(|bytes_min| storage.read_view(view, bytes_min));
        self.address(to, chunks)
    }

    fn address(&self, to: Member, chunks: Chunks) -> Vec<RaftMessage> {
        let address = |(chunk, message): (SnapshotChunk, Option<Message>)| RaftMessage {
            snapshot_chunk: Some(Box::new(chunk)),
            message: message.map(Box::new),
            ..self.envelope(to)
        };
        chunks.into_iter().map(address).collect()
    }

    fn end_transfer(&mut self, to: u64) {
        let mut ended = self.senders.extract_if(.., |sender| sender.to.id == to);
        if let Some(sender) = ended.next() {
            self.node.store_mut().close_view(sender.view);
        }
    }

    /// Ends all transfers, because this peer is no longer the leader. The new leader will send
    /// snapshots.
    pub(super) fn abandon_transfers(&mut self) {
        self.catch_ups.clear();
        for sender in std::mem::take(&mut self.senders) {
            self.node.store_mut().close_view(sender.view);
        }
    }

    pub(super) fn transfer_acknowledged(&mut self, from: u64, ack: &SnapshotAck) {
        let Some(position) = self.senders.iter().position(|sender| sender.to.id == from) else {
            return;
        };
        match self.senders[position].acknowledged(ack) {
            Transfer::Continues => {
                let chunks = self.fill(position);
                self.outbox.messages.extend(chunks);
            }
            Transfer::Finished => {
                self.end_transfer(from);
                self.report_snapshot(from, SnapshotStatus::Finish);
            }
            Transfer::Failed => self.fail_transfer(from),
        }
    }

    /// Ends a transfer after a failure. The receiver needs another snapshot.
    fn fail_transfer(&mut self, to: u64) {
        self.end_transfer(to);
        self.end_catch_up(to);
        self.report_snapshot(to, SnapshotStatus::Failure);
    }

    pub(super) fn tick_transfers(&mut self) {
        let timeout = self.config.election_tick;
        self.receiver.tick(timeout);
        for position in (0..self.senders.len()).rev() {
            let to = self.senders[position].to;
            match self.senders[position].tick(timeout) {
                Ok(chunks) => {
                    let chunks = self.address(to, chunks);
                    self.outbox.messages.extend(chunks);
                }
                Err(_) => self.fail_transfer(to.id),
            }
        }
    }

    /// Handles a received chunk. The last chunk also contains the message for the core.
    pub(super) fn receive_chunk(
        &mut self,
        chunk: &SnapshotChunk,
        from: Member,
        message: Option<Message>,
    ) -> Result<()> {
        if chunk.last {
            self.check_snapshot(chunk, message.as_ref())?;
        }
        let id = EntryId::new(chunk.term, chunk.index);
        let committed = self.raft().log().committed();
        let news = (self.config.rules.accept_snapshot)(id.index, committed);
        self.receiver.drop_stale(committed);
        let received = self.receiver.receive(chunk, from.id, news);
        let snapshot_ack = Some(received.ack);
        let ack = RaftMessage { snapshot_ack, ..self.envelope(from) };
        self.outbox.messages.push(ack);
        if let Some(message) = message.filter(|_| received.complete) {
            self.node.step(message)?;
            let pending = self.raft().log().pending_snapshot().map(EntryId::of_snapshot);
            if let Some(id) = pending {
                self.receiver.accept(id);
            }
        }
        match received.refused {
            Some(detail) => Err(detail.into()),
            None => Ok(()),
        }
    }

    /// Rejects a snapshot that does not match its chunks or does not contain this peer (TinyKV
    /// `checkSnapshot`).
    fn check_snapshot(&self, chunk: &SnapshotChunk, message: Option<&Message>) -> Result<()> {
        let snapshot = message.and_then(|message| message.snapshot.as_deref());
        let snapshot = snapshot.ok_or(ErrorDetail::SnapshotWithoutMessage)?;
        if EntryId::of_snapshot(snapshot) != EntryId::new(chunk.term, chunk.index) {
            return Err(ErrorDetail::MessageOfOtherSnapshot.into());
        }
        let data: Result<RaftSnapshotData, _> = prost::Message::decode(snapshot.data.clone());
        let region = data.ok().and_then(|data| data.region);
        let region = region.ok_or(ErrorDetail::SnapshotWithoutRegion)?;
        if region.id != self.region().id {
            return Err(ErrorDetail::SnapshotOfOtherRegion.into());
        }
        if region.peers.iter().all(|peer| peer.id != self.me.id) {
            return Err(ErrorDetail::NoMemberOfSnapshot.into());
        }
        Ok(())
    }
}
