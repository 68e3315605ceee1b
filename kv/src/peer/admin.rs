//! Membership changes and leadership transfer.

use raft_core::eraftpb::{ConfChangeSingle, ConfChangeType, ConfChangeV2, Entry};
use raft_core::proto::metapb::{Peer as Member, PeerRole};
use raft_core::proto::raft_cmdpb::{
    AdminCmdType, AdminRequest, AdminResponse, ChangePeerRequest, ChangePeerResponse,
    RaftCmdRequest, RaftCmdResponse, TransferLeaderResponse,
};
use raft_core::{EntryId, Proposal, Tracer, conf_change_of};

use super::{Accepted, Answer, DriverWork, Peer};
use crate::error::{Error, Result};
use crate::error_detail::ErrorDetail;
use crate::region::check_epoch;
use crate::token::Token;

impl<T: Tracer> Peer<T> {
    pub(super) fn propose_admin(
        &mut self,
        request: &RaftCmdRequest,
        admin: &AdminRequest,
        token: Token,
    ) -> Result<Accepted> {
        match admin.cmd_type() {
            AdminCmdType::TransferLeader => self.transfer(admin, token),
            AdminCmdType::ChangePeer | AdminCmdType::ChangePeerV2 => {
                self.propose_membership(request, admin, token)
            }
            AdminCmdType::CompactLog | AdminCmdType::InvalidAdmin => {
                let data = self.encode(request)?;
                self.accept(|peer| peer.node.propose(data), token)
            }
        }
    }

    fn accept(
        &mut self,
        propose: impl FnOnce(&mut Self) -> raft_core::Result<Proposal>,
        token: Token,
    ) -> Result<Accepted> {
        match propose(self)? {
            Proposal::Appended { term, index } => Ok(self.wait_for(term, index, token)),
            Proposal::Forwarded { .. } => Err(self.not_leader()),
        }
    }

    /// Starts a leadership transfer. This needs no log entry, so the answer is immediate.
    fn transfer(&mut self, admin: &AdminRequest, token: Token) -> Result<Accepted> {
        let to = admin.transfer_leader.and_then(|transfer| transfer.peer);
        let to = to.ok_or(ErrorDetail::NoTransferTarget)?;
        let member = self.member(to.id).ok_or(ErrorDetail::NoMember)?;
        if member.role() == PeerRole::Learner {
            return Err(ErrorDetail::LearnerCannotLead.into());
        }
        self.node.transfer_leader(to.id)?;
        let response = self.admin_response(AdminResponse {
            cmd_type: AdminCmdType::TransferLeader.into(),
            transfer_leader: Some(TransferLeaderResponse {}),
            ..AdminResponse::default()
        });
        self.outbox.answers.push(Answer::new(token, response));
        Ok(Accepted::Answered)
    }

    pub(super) fn admin_response(&self, response: AdminResponse) -> RaftCmdResponse {
        RaftCmdResponse { admin_response: Some(response.into()), ..self.response(Vec::new()) }
    }

    fn propose_membership(
        &mut self,
        request: &RaftCmdRequest,
        admin: &AdminRequest,
        token: Token,
    ) -> Result<Accepted> {
        let changes = changes_of(admin)?;
        self.check_changes(&changes)?;
        // Check for reused ids only here, and not when the entry is applied. A replica whose data
        // comes from an older version may not know all former peers. It would then accept a change
        // that other replicas refuse.
        if changes.iter().any(|change| self.reuses_an_id(change)) {
            return Err(ErrorDetail::RemovedId.into());
        }
        let removes_own_vote = |change: &ChangePeerRequest| {
            change.change_type() != ConfChangeType::AddNode
                && change.peer.is_some_and(|peer| peer.id == self.me.id)
        };
        if changes.iter().any(removes_own_vote) {
            return Err(self.transfer_leadership_first(&changes)?);
        }
        let (log, term) = (self.raft().log(), self.raft().term());
        let committed_term = log.term(log.committed()).ok();
        if !(self.config.store_rules.may_change_members)(committed_term, term) {
            return Err(ErrorDetail::NothingCommittedInTerm.into());
        }
        let single = |change: &ChangePeerRequest| ConfChangeSingle {
            change_type: change.change_type,
            node_id: change.peer.map(|peer| peer.id).unwrap_or_default(),
        };
        let change = ConfChangeV2 {
            changes: changes.iter().map(single).collect(),
            context: self.encode(request)?.into(),
            ..ConfChangeV2::default()
        };
        self.accept(|peer| peer.node.propose_conf_change(change), token)
    }

    /// Transfers the leadership to the remaining voter with the longest log. A leader does this
    /// instead of proposing a change that removes its own vote. Otherwise, in a cluster of two, the
    /// other member might never learn that the change is committed.
    fn transfer_leadership_first(&mut self, changes: &[ChangePeerRequest]) -> Result<Error> {
        let stays =
            |id: u64| changes.iter().all(|change| change.peer.is_none_or(|peer| peer.id != id));
        let conf = self.storage().conf_state();
        let voters = conf.voters.iter().copied().filter(|&id| id != self.me.id && stays(id));
        let matched =
            |id: u64| self.raft().progress(id).map(|progress| progress.matched).unwrap_or_default();
        // If several voters have equally long logs, choose the first one, so that each run is the
        // same.
        let successor = voters.max_by_key(|&id| (matched(id), std::cmp::Reverse(id)));
        let successor = successor.ok_or(ErrorDetail::NoSuccessor)?;
        self.node.transfer_leader(successor)?;
        Ok(Error::NotLeader { region_id: self.region().id, leader: self.member(successor) })
    }

    fn check_changes(&self, changes: &[ChangePeerRequest]) -> Result<()> {
        if changes.is_empty() {
            return Err(ErrorDetail::NoChange.into());
        }
        for (position, change) in changes.iter().enumerate() {
            let peer = change.peer.ok_or(ErrorDetail::ChangeWithoutPeer)?;
            let twice = |other: &ChangePeerRequest| {
                other.peer.is_some_and(|p| p.id == peer.id || p.store_id == peer.store_id)
            };
            if changes[..position].iter().any(twice) {
                return Err(ErrorDetail::TwoChanges.into());
            }
            self.check_change(change, &peer)?;
        }
        Ok(())
    }

    /// A new peer must not use the id of a former one, because it could receive late messages for
    /// the old peer.
    fn reuses_an_id(&self, change: &ChangePeerRequest) -> bool {
        let id = change.peer.map(|peer| peer.id).unwrap_or_default();
        self.member(id).is_none() && self.storage().was_member(id)
    }

    fn check_change(&self, change: &ChangePeerRequest, peer: &Member) -> Result<()> {
        if peer.id == 0 || peer.store_id == 0 {
            return Err(ErrorDetail::ZeroId.into());
        }
        let member = self.member(peer.id);
        if member.is_some_and(|member| member.store_id != peer.store_id) {
            return Err(ErrorDetail::OtherStore.into());
        }
        let occupied = |other: &Member| other.store_id == peer.store_id && other.id != peer.id;
        if change.change_type() != ConfChangeType::RemoveNode
            && self.region().peers.iter().any(occupied)
        {
            return Err(ErrorDetail::StoreHasPeer.into());
        }
        match (change.change_type(), member.map(|member| member.role())) {
            (ConfChangeType::RemoveNode, None) => Err(ErrorDetail::NoMember.into()),
            (ConfChangeType::AddNode, Some(PeerRole::Voter)) => {
                Err(ErrorDetail::AlreadyVoter.into())
            }
            (ConfChangeType::AddLearnerNode, Some(PeerRole::Learner)) => {
                Err(ErrorDetail::AlreadyLearner.into())
            }
            _ => Ok(()),
        }
    }

    /// Applies a membership change. It has no effect if the members have changed since the
    /// proposal, or if the core refuses it.
    pub(super) fn apply_membership(
        &mut self,
        entry: &Entry,
        work: &mut DriverWork,
    ) -> Result<RaftCmdResponse> {
        let unknown = |error| {
            Error::Inconsistent(format!("membership change {}: {error}", EntryId::of(entry)))
        };
        let change = conf_change_of(entry).map_err(unknown)?.unwrap_or_default();
        let request: RaftCmdRequest = prost::Message::decode(change.context.clone())
            .map_err(|error| Error::corrupt(b"membership change", &error))?;
        let known =
            self.check_still_valid(&request).inspect_err(|_| self.node.refuse_conf_change())?;
        let conf_state = self.node.apply_conf_change(&change)?;
        let changes = change.changes.len().max(1) as u64;
        let batch = &mut work.batches.kv;
        self.node.store_mut().set_members(conf_state, &known, changes, batch);
        // This peer will tell others that it knows the change, so it must not forget the change in
        // a crash.
        work.must_sync = true;
        self.members_changed_at = entry.index;
        self.update_membership();
        self.forget_non_members();
        Ok(self.admin_response(AdminResponse {
            cmd_type: AdminCmdType::ChangePeer.into(),
            change_peer: Some(ChangePeerResponse { region: Some(self.region().clone()) }),
            ..AdminResponse::default()
        }))
    }

    /// Checks the change against the current members and returns the peers that it names. When the
    /// core itself ends a joint configuration, there is no request, and the change is always valid.
    fn check_still_valid(&self, request: &RaftCmdRequest) -> Result<Vec<Member>> {
        let Some(admin) = &request.admin_request else {
            return Ok(Vec::new());
        };
        let epoch = request.header.as_ref().and_then(|header| header.region_epoch.as_ref());
        check_epoch(epoch, Some(admin.cmd_type()), self.region())?;
        let changes = changes_of(admin)?;
        self.check_changes(&changes)?;
        Ok(changes.iter().filter_map(|change| change.peer).collect())
    }

    /// Ends the snapshot transfers to removed members, and drops the state that this peer keeps
    /// about non-members.
    fn forget_non_members(&mut self) {
        let storage = self.node.store_mut();
        self.senders.retain(|sender| {
            let member = storage.member(sender.to.id).is_some();
            if !member {
                storage.close_view(sender.view);
            }
            member
        });
        self.catch_ups.retain(|follower| storage.member(follower.peer()).is_some());
        self.non_members.clear();
        self.reported_commits.retain(|id, _| storage.member(*id).is_some());
    }
}

/// The changes in an administrative request.
fn changes_of(admin: &AdminRequest) -> Result<Vec<ChangePeerRequest>> {
    let changes = match admin.cmd_type() {
        AdminCmdType::ChangePeer => admin.change_peer.map(|change| vec![change]),
        AdminCmdType::ChangePeerV2 => admin.change_peer_v2.clone().map(|changes| changes.changes),
        _ => None,
    };
    changes.ok_or(ErrorDetail::NoBody.into())
}
