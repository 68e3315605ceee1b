//! I12 outbox: a message must not promise anything that a crash could undo.

use raft_core::EntryId;
use raft_core::eraftpb::MessageType;

use super::checker_state::CheckerState;
use super::evidence::{Evidence, Peer};
use super::fact::SentMessage;
use super::{BrokenInvariant, Invariant};

/// A message may leave only when its term is durable, and an acknowledgement only when the entries
/// are durable, too. A leader may send entries before it has written them itself.
pub(super) fn check_sent(
    seen: &CheckerState,
    id: u64,
    message: &SentMessage,
) -> Option<BrokenInvariant> {
    let peer = seen.peer(id);
    if peer.gone {
        return None;
    }
    let disk = &peer.disk;
    if message.term > disk.hard.term && !message.is_hypothetical() {
        let peer = Peer(id);
        let before = Evidence::DiskHasTerm { peer, term: disk.hard.term };
        let (kind, term) = (message.kind.as_str_name().into(), message.term);
        return BrokenInvariant::new(
            Invariant::Outbox,
            before,
            Evidence::Sends { peer, message: kind, term },
        );
    }
    let index = message.acknowledges()?;
    // A later leader may have replaced the acknowledged entries since the answer was made. In that
    // case the disk is already in the later term.
    let replaced = disk.hard.term > message.term;
    let below = index <= disk.log.base().index;
    let in_term = peer.state.term == message.term;
    let own = if in_term { peer.log.term(index) } else { None };
    let covered = disk.log.term(index).is_some_and(|term| own.is_none_or(|own| own == term));
    if covered || below || replaced {
        return None;
    }
    let entry = EntryId::new(own.unwrap_or(message.term), index);
    let peer = Peer(id);
    let before = Evidence::DiskLogEnds { peer, last: disk.log.last_id() };
    BrokenInvariant::of_entry(
        Invariant::Outbox,
        entry,
        before,
        Evidence::Acknowledges { peer, entry },
    )
}

impl SentMessage {
    /// The last index that the message acknowledges.
    fn acknowledges(&self) -> Option<u64> {
        match self.kind {
            MessageType::MsgAppendResponse if !self.reject => Some(self.index),
            _ => self.holds.map(|id| id.index),
        }
    }

    /// Returns true for pre-votes and their grants. They name a term that no peer has entered yet.
    fn is_hypothetical(&self) -> bool {
        match self.kind {
            MessageType::MsgRequestPreVote => true,
            MessageType::MsgRequestPreVoteResponse => !self.reject,
            _ => false,
        }
    }
}
