//! The removal of a peer.
//!
//! A peer that applies its own removal stays for a while. It may be the only peer that knows that
//! the change is committed, and the others may need its vote to elect a leader. It therefore asks
//! the members whether it may leave. A leader sends a removal notice when a quorum of the new
//! members has the change on disk.
//!
//! The leader sends the same notice to a peer that missed its own removal. The leader hears from
//! such a peer in one of two ways. A voter campaigns (TinyKV `handleStaleMsg`, `handleGCPeerMsg`).
//! A peer without a vote asks the members after a long silence.

use raft_core::eraftpb::{Message, MessageType};
use raft_core::proto::metapb::{Peer as Member, RegionEpoch};
use raft_core::proto::raft_cmdpb::RaftCmdResponse;
use raft_core::proto::raft_serverpb::RaftMessage;
use raft_core::{NONE, Tracer};

use super::{Answer, DriverWork, Peer};
use crate::engine::Batches;
use crate::error::Error;
use crate::region::is_epoch_stale;
use crate::storage::PeerStorage;

/// The number of election time-outs without a message after which a peer without a vote asks
/// whether it is still a member. A peer with a vote campaigns instead.
const SILENT_TIMEOUTS: u64 = 4;

/// The relation of a peer to its region.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum MembershipStatus {
    /// The peer is a member, or waits for the snapshot that contains the members.
    Member,
    /// The peer has applied its own removal and waits for a removal notice.
    Removed,
    /// The peer has received a removal notice and will be destroyed.
    Leaving,
    /// The peer is destroyed.
    Destroyed,
}

impl MembershipStatus {
    pub(super) fn of(storage: &PeerStorage, me: u64) -> Self {
        let member = storage.member(me).is_some();
        if member || !storage.is_initialized() { Self::Member } else { Self::Removed }
    }
}

impl<T: Tracer> Peer<T> {
    /// Returns true if the peer is destroyed. It then does nothing more.
    pub fn is_destroyed(&self) -> bool {
        self.membership == MembershipStatus::Destroyed
    }

    pub(super) fn is_leaving(&self) -> bool {
        self.membership == MembershipStatus::Leaving
    }

    pub(super) fn update_membership(&mut self) {
        self.membership = MembershipStatus::of(self.storage(), self.me.id);
        if let Some(me) = self.storage().member(self.me.id) {
            self.me = me;
        }
    }

    /// Handles a removal notice. A peer that has applied its own removal accepts any notice. Any
    /// other peer accepts it only if `epoch` is newer than its own, because a sender with an older
    /// epoch may not know yet that this peer was added.
    pub(super) fn handle_removal_notice(&mut self, epoch: Option<&RegionEpoch>) {
        let alive = matches!(self.membership, MembershipStatus::Member | MembershipStatus::Removed);
        if alive && (self.is_epoch_behind(epoch) || self.membership == MembershipStatus::Removed) {
            self.membership = MembershipStatus::Leaving;
        }
    }

    fn is_epoch_behind(&self, epoch: Option<&RegionEpoch>) -> bool {
        let own = self.region().region_epoch.unwrap_or_default();
        epoch.is_some_and(|epoch| is_epoch_stale(&own, epoch))
    }

    /// Handles a message for another peer on this store. There are two cases:
    ///
    /// - The sender has a newer epoch and treats the other peer as a member. Then the other peer is
    ///   new, and this one was removed.
    /// - Otherwise the sender does not know that this peer has replaced the other one. The sender
    ///   may itself be removed.
    ///
    /// Removal notices for the other peer are ignored.
    pub(super) fn handle_misaddressed(&mut self, message: &RaftMessage) {
        let epoch = message.region_epoch.as_ref();
        if message.is_tombstone {
            return;
        }
        if is_for_members_only(message) && self.is_epoch_behind(epoch) {
            self.handle_removal_notice(epoch);
        } else if let Some(from) = &message.from_peer {
            self.refuse_removed_sender(from, epoch);
        }
    }

    /// Returns true if `from` is no longer a member, so that the core must not get its message.
    /// Sends it a removal notice once a quorum knows the change. A sender with a newer epoch is
    /// accepted, because it may be a new member that this peer does not know yet.
    pub(super) fn refuse_removed_sender(
        &mut self,
        from: &Member,
        epoch: Option<&RegionEpoch>,
    ) -> bool {
        let own = self.region().region_epoch.unwrap_or_default();
        let theirs = epoch.copied().unwrap_or_default();
        let is_settled =
            self.membership == MembershipStatus::Member && self.storage().is_initialized();
        if !is_settled || self.member(from.id).is_some() || is_epoch_stale(&own, &theirs) {
            return false;
        }
        if self.is_change_known() {
            let word = RaftMessage { is_tombstone: true, ..self.envelope(*from) };
            self.outbox.messages.push(word);
        } else if !self.is_leader()
            && let Some(leader) = self.member(self.raft().leader())
        {
            // Only the leader sends removal notices, and the removed peer may not know the leader.
            // So ask the leader on its behalf.
            let question = RaftMessage {
                from_peer: Some(*from),
                region_epoch: epoch.copied(),
                ..self.envelope(leader)
            };
            self.outbox.messages.push(question);
        }
        true
    }

    /// Takes the term from the vote request of a removed peer, if this peer was refused a vote in
    /// its own term and knows no leader.
    ///
    /// A member that missed the removal may vote for the removed peer in each term. If this peer
    /// did not learn these terms, it would always ask that member too late. In all other cases a
    /// removed peer must not change the term: it would depose a leader or end a campaign.
    pub(super) fn keep_up_with_removed_candidate(&mut self, message: &RaftMessage) {
        let raft = self.raft();
        if let Some(request) = &message.message
            && request.msg_type() == MessageType::MsgRequestVote
            && raft.leader() == NONE
            && self.vote_refused_in == Some(raft.term())
        {
            self.node.learn_term(request.from, request.term);
        }
    }

    pub(super) fn record_refused_vote(&mut self, message: &Message) {
        let refuses = message.reject && message.msg_type() == MessageType::MsgRequestVoteResponse;
        if refuses && message.term >= self.raft().term() {
            self.vote_refused_in = Some(message.term);
        }
    }

    /// Returns true if this peer is the leader and a quorum knows the last membership change.
    fn is_change_known(&self) -> bool {
        let durable = self.raft().log().applied() >= self.members_changed_at;
        let knows = |id: &u64| {
            *id == self.me.id
                || self
                    .reported_commits
                    .get(id)
                    .is_some_and(|&commit| commit >= self.members_changed_at)
        };
        let conf = self.storage().conf_state();
        let quorum = |voters: &[u64]| {
            voters.is_empty() || 2 * voters.iter().filter(|id| knows(id)).count() > voters.len()
        };
        self.is_leader() && durable && quorum(&conf.voters) && quorum(&conf.voters_outgoing)
    }

    /// Records the commit index in an answer from another peer.
    pub(super) fn record_reported_commit(&mut self, message: &Message) {
        let answer = matches!(
            message.msg_type(),
            MessageType::MsgAppendResponse | MessageType::MsgHeartbeatResponse
        );
        if answer && message.commit > 0 {
            let known = self.reported_commits.entry(message.from).or_default();
            *known = message.commit.max(*known);
        }
    }

    /// Asks the other peers whether this peer may leave. A removed peer does this, and also a peer
    /// that may have missed its removal.
    pub(super) fn tick_removal(&mut self) {
        let timeout = u64::from(self.config.election_tick);
        let asks = self.ticks.is_multiple_of(timeout)
            && (self.membership == MembershipStatus::Removed
                || self.lacks_contact(SILENT_TIMEOUTS * timeout));
        if !asks {
            return;
        }
        let known = self.region().peers.iter().chain(self.non_members.values());
        let others = known.filter(|peer| peer.id != self.me.id);
        let questions: Vec<_> = others.map(|to| self.envelope(*to)).collect();
        self.outbox.messages.extend(questions);
    }

    /// Returns true if the peer has no vote and has received no message for this number of ticks.
    fn lacks_contact(&self, ticks: u64) -> bool {
        let conf = self.storage().conf_state();
        let votes = conf.voters.contains(&self.me.id) || conf.voters_outgoing.contains(&self.me.id);
        self.membership == MembershipStatus::Member
            && !votes
            && self.ticks - self.last_message_at >= ticks
    }

    pub(super) fn destroy(&mut self) -> DriverWork {
        let mut batches = Batches::default();
        self.node.store_mut().destroy(&mut batches);
        self.membership = MembershipStatus::Destroyed;
        self.abandon_transfers();
        let term = self.raft().term();
        // The result of a proposal is unknown, because other peers may still commit it. A read
        // changes nothing, so it is simply refused.
        let unknown = Error::StaleCommand.to_response(term);
        let refused = Error::RegionNotFound(self.region().id).to_response(term);
        let proposals = self.proposals.take_all().into_iter().map(|token| (token, &unknown));
        let reads = self.reads.take_all().into_iter().map(|token| (token, &refused));
        let answer =
            |(token, response): (_, &RaftCmdResponse)| Answer::new(token, response.clone());
        let answers = proposals.chain(reads).map(answer).collect();
        DriverWork { batches, must_sync: true, answers, destroyed: true, ..DriverWork::default() }
    }
}

/// Returns true if only members receive messages of this type.
fn is_for_members_only(message: &RaftMessage) -> bool {
    use MessageType::{
        MsgAppend, MsgHeartbeat, MsgRequestPreVote, MsgRequestVote, MsgSnapshot, MsgTimeoutNow,
    };
    let is_request = |message: &Message| {
        matches!(
            message.msg_type(),
            MsgAppend
                | MsgHeartbeat
                | MsgSnapshot
                | MsgRequestVote
                | MsgRequestPreVote
                | MsgTimeoutNow
        )
    };
    message.snapshot_chunk.is_some() || message.message.as_deref().is_some_and(is_request)
}
