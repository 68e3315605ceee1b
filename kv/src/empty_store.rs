//! A store without a peer, and the tombstone of its removed peer.
//!
//! The tombstone stops late messages from creating the removed peer again. It also contains the
//! last region that this peer knew. With this region the store can answer a peer that was offline
//! for a long time (TinyKV `handleStaleMsg`). Such a peer needs the answer, because all members
//! that it knows may have been removed since.

use raft_core::eraftpb::MessageType;
use raft_core::proto::metapb::{Peer as Member, Region, RegionEpoch};
use raft_core::proto::raft_serverpb::{RaftMessage, RegionLocalState};

use crate::engine::Engines;
use crate::error::{Error, Result};
use crate::error_detail::ErrorDetail;
use crate::key_layout;
use crate::peer::{Outbox, PeerConfig};
use crate::region::is_epoch_stale;

/// A store without a peer.
#[derive(Clone, Debug)]
pub(crate) struct EmptyStore {
    pub(crate) engines: Engines,
    pub(crate) outbox: Outbox,
    /// Counts the messages that `answer` has forwarded, so that it chooses the members in turn.
    forwarded: usize,
}

impl EmptyStore {
    pub(crate) fn new(engines: Engines, outbox: Outbox) -> Self {
        Self { engines, outbox, forwarded: 0 }
    }

    /// Returns the peer that this message creates (TinyKV `maybeCreatePeer`).
    ///
    /// # Errors
    /// Returns the reason if the message creates no peer. If its sender may have been removed, the
    /// outbox contains an answer.
    pub(crate) fn new_peer(
        &mut self,
        config: &PeerConfig,
        message: &RaftMessage,
    ) -> Result<Member> {
        let region_id = config.region_id;
        let to = message.to_peer.ok_or(ErrorDetail::NoReceiver)?;
        if message.region_id != region_id {
            return Err(ErrorDetail::OtherRegion.into());
        }
        if to.store_id != config.peer.store_id {
            let (request, actual) = (to.store_id, config.peer.store_id);
            return Err(Error::StoreNotMatch { request, actual });
        }
        let tombstone: Option<RegionLocalState> =
            self.engines.kv.get_message(&key_layout::region_state(region_id))?;
        let has_tombstone = tombstone.is_some();
        let RegionLocalState { region, removed, .. } = tombstone.unwrap_or_default();
        let region = region.unwrap_or_default();
        let epoch = message.region_epoch.unwrap_or_default();
        // A new peer needs a newer epoch than the tombstone, because a sender with an older epoch
        // may still address an earlier peer of this store. It also needs another id than the
        // removed peer: that peer may have missed membership changes, so a late message to it can
        // have a newer epoch too.
        let is_news = is_epoch_stale(&epoch_of(&region), &epoch);
        let is_new = is_news && removed.is_none_or(|removed| removed.id != to.id);
        if is_initial(message) && (is_new || !has_tombstone) {
            return Ok(to);
        }
        if is_epoch_stale(&epoch, &epoch_of(&region)) && !message.is_tombstone {
            self.answer(&region, message);
        }
        Err(Error::RegionNotFound(region_id))
    }

    /// Answers a sender whose epoch is older than the tombstone. If the sender is not in the
    /// tombstone's region, it gets a removal notice. Otherwise the store asks another member on
    /// behalf of the sender, because that member may know of a later removal.
    fn answer(&mut self, region: &Region, message: &RaftMessage) {
        let Some(from) = message.from_peer else { return };
        let answer = RaftMessage {
            region_id: region.id,
            region_epoch: region.region_epoch,
            ..RaftMessage::default()
        };
        // The peer was removed before its first snapshot, so it knew no members.
        if region.peers.is_empty() {
            return;
        }
        if region.peers.iter().all(|member| member.id != from.id) {
            let (from_peer, to_peer) = (message.to_peer, Some(from));
            let removal = RaftMessage { from_peer, to_peer, is_tombstone: true, ..answer };
            return self.outbox.messages.push(removal);
        }
        let own = message.to_peer.map(|to| to.store_id);
        let is_other = |member: &&Member| member.id != from.id && Some(member.store_id) != own;
        let others: Vec<_> = region.peers.iter().filter(is_other).collect();
        if let Some(&&member) = others.get(self.forwarded % others.len().max(1)) {
            self.forwarded = self.forwarded.wrapping_add(1);
            // The forwarded message has the epoch of the tombstone, so that only stores with a
            // newer epoch forward it again.
            let (from_peer, to_peer) = (Some(from), Some(member));
            self.outbox.messages.push(RaftMessage { from_peer, to_peer, ..answer });
        }
    }
}

fn epoch_of(region: &Region) -> RegionEpoch {
    region.region_epoch.unwrap_or_default()
}

/// Returns true if a new peer can receive this message: a vote request, or a heartbeat from a
/// leader that does not know the peer's log (TinyKV `IsInitialMsg`).
fn is_initial(message: &RaftMessage) -> bool {
    message.message.as_ref().is_some_and(|message| match message.msg_type() {
        MessageType::MsgRequestVote | MessageType::MsgRequestPreVote => true,
        MessageType::MsgHeartbeat => message.commit == 0,
        _ => false,
    })
}

#[cfg(test)]
mod tests {
    use raft_core::eraftpb::Message;
    use raft_core::proto::raft_serverpb::PeerState;

    use super::*;
    use crate::engine::Batches;
    use crate::region::single_region;

    /// TinyKV's TestIsInitialMsg.
    #[test]
    fn votes_and_heartbeats_that_commit_nothing_may_create_a_peer() {
        let initial = |msg_type: MessageType, commit| {
            let message = Message { msg_type: msg_type.into(), commit, ..Message::default() };
            is_initial(&RaftMessage { message: Some(Box::new(message)), ..RaftMessage::default() })
        };
        assert!(initial(MessageType::MsgRequestVote, 0));
        assert!(initial(MessageType::MsgRequestPreVote, 0));
        assert!(initial(MessageType::MsgHeartbeat, 0));
        assert!(!initial(MessageType::MsgHeartbeat, 100));
        assert!(!initial(MessageType::MsgAppend, 0));
        assert!(!is_initial(&RaftMessage::default()));
    }

    fn peer(id: u64) -> Member {
        Member { id, store_id: id, role: 0 }
    }

    /// Store 1 after the removal of peer 1. Peers 2, 3 and 4 are left, with epoch 5.
    fn empty_store() -> EmptyStore {
        let region_epoch = Some(RegionEpoch { conf_ver: 5, version: 1 });
        let state = RegionLocalState {
            state: PeerState::Tombstone.into(),
            region: Some(Region { region_epoch, ..single_region(1, 2..=4) }),
            removed: Some(peer(1)),
            ..RegionLocalState::default()
        };
        let (mut engines, mut batches) = (Engines::default(), Batches::default());
        batches.kv.put_message(key_layout::region_state(1), &state);
        engines.write(&batches);
        EmptyStore::new(engines, Outbox::default())
    }

    /// The result of a vote request from peer `from` to peer `to` on store 1.
    fn asked(
        empty_store: &mut EmptyStore,
        from: u64,
        to: u64,
        conf_ver: u64,
    ) -> (bool, Vec<RaftMessage>) {
        let vote = MessageType::MsgRequestVote.into();
        let message = RaftMessage {
            region_id: 1,
            from_peer: Some(peer(from)),
            to_peer: Some(Member { id: to, store_id: 1, role: 0 }),
            region_epoch: Some(RegionEpoch { conf_ver, version: 1 }),
            message: Some(Box::new(Message { msg_type: vote, ..Message::default() })),
            ..RaftMessage::default()
        };
        let created = empty_store.new_peer(&PeerConfig::new(peer(1), 1), &message).is_ok();
        (created, std::mem::take(&mut empty_store.outbox.messages))
    }

    #[test]
    fn a_removed_sender_is_informed_and_others_are_asked_for_newer_members() {
        let mut empty_store = empty_store();
        let (_, told) = asked(&mut empty_store, 9, 1, 4);
        assert!(told[0].is_tombstone);
        assert_eq!((told[0].to_peer, told[0].region_epoch.unwrap().conf_ver), (Some(peer(9)), 5));
        let mut handed_to = Vec::new();
        for _ in 0..3 {
            let (_, forwarded) = asked(&mut empty_store, 3, 1, 4);
            assert_eq!((forwarded[0].is_tombstone, forwarded[0].from_peer), (false, Some(peer(3))));
            assert_eq!(forwarded[0].region_epoch.unwrap().conf_ver, 5);
            handed_to.push(forwarded[0].to_peer.unwrap().id);
        }
        assert_eq!(handed_to, [2, 4, 2]);
        assert_eq!(asked(&mut empty_store, 9, 1, 5), (false, Vec::new()), "it may know more");
    }

    #[test]
    fn a_new_peer_needs_a_new_id_and_a_newer_epoch() {
        for (to, conf_ver, created) in
            [(1, 6, false), (7, 6, true), (7, 5, false), (7, 4, false), (0, 6, true)]
        {
            assert_eq!(asked(&mut empty_store(), 2, to, conf_ver).0, created, "{to} {conf_ver}");
        }
    }
}
