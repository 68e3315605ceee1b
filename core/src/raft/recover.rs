//! Start from the storage.

use alloc::vec::Vec;

use super::{Raft, check_range};
use crate::EntryId;
use crate::config::Config;
use crate::error::Result;
use crate::proto::eraftpb::{ConfState, Entry};
use crate::storage::{RaftState, Storage, members_before_replay};
use crate::trace::{Event, Tracer};
use crate::types::NONE;

impl<S: Storage, T: Tracer> Raft<S, T> {
    /// Restores the members, the term, the commit index and the applied index.
    pub(super) fn recover(&mut self, config: &Config, stored: RaftState) -> Result<()> {
        let RaftState { hard_state, conf_state: stored } = stored;
        let given = ConfState { voters: config.peers.clone(), ..ConfState::default() };
        let has_members = stored != ConfState::default();
        let conf_state = if has_members { &stored } else { &given };
        self.log.limit_applying(match config.max_committed_size_per_ready {
            0 => config.max_size_per_msg,
            limit => limit,
        });
        self.recover_commit(hard_state.commit)?;
        self.recover_applied(config.applied)?;
        self.commit_earlier_changes()?;
        let earlier = if has_members { self.members_before_replay(&stored, &given)? } else { None };
        self.restore_members(earlier.as_ref().unwrap_or(conf_state))?;
        let starts_with_members = !conf_state.voters.is_empty();
        if has_members && !given.voters.is_empty() {
            self.trace_ignored_peers(given.voters, &stored);
        }
        self.starts_with_first_members =
            starts_with_members && (!has_members || self.log.applied() == 0);
        let last = self.log.last_id()?;
        self.last_at_start = last;
        self.recover_term(last.term)?;
        self.trace(|raft| Event::Started {
            voters: raft.tracker.configuration().voters.ids().iter().collect(),
            term: raft.term,
            committed: raft.log.committed(),
            applied: raft.log.applied(),
            last,
        });
        Ok(())
    }

    /// Restores the commit index. The stored value may be lower than the index of a snapshot,
    /// because it is not always flushed ([`Ready::must_sync`](crate::Ready::must_sync)). Everything
    /// in a snapshot is committed.
    fn recover_commit(&mut self, commit: u64) -> Result<()> {
        check_range("commit index", commit, 0, self.log.last_index())?;
        self.log.commit_to(commit);
        Ok(())
    }

    /// Restores the applied index. Everything that was applied is also committed.
    fn recover_applied(&mut self, applied: u64) -> Result<()> {
        if applied != 0 {
            check_range("applied index", applied, self.log.applied(), self.log.last_index())?;
        }
        self.log.commit_to(applied);
        self.log.applied_to(applied);
        Ok(())
    }

    /// Commits the membership changes that a later change in the log proves to be committed.
    /// Without `validate_conf_changes` a leader also appends a change behind an uncommitted one, so
    /// only the changes that it has marked with `sync_log` are proofs.
    fn commit_earlier_changes(&mut self) -> Result<()> {
        let committed = self.log.committed();
        let changes = self.conf_changes_in(committed + 1..self.log.last_index() + 1)?;
        let is_proof = |change: &Entry| self.settings.validate_conf_changes || change.sync_log;
        let proven = changes.windows(2).rfind(|pair| is_proof(&pair[1]));
        let earlier_change = proven.map_or(0, |pair| pair[0].index);
        self.log.commit_to((self.rules.commit_at_start)(committed, earlier_change));
        Ok(())
    }

    /// Returns the members at the applied index, if the `stored` ones already contain changes that
    /// the application will apply again. `given` are the first members according to the `Config`.
    fn members_before_replay(
        &self,
        stored: &ConfState,
        given: &ConfState,
    ) -> Result<Option<ConfState>> {
        let (applied, end) = (self.log.applied(), self.log.last_index() + 1);
        if self.conf_changes_in(applied + 1..self.log.committed() + 1)?.is_empty() {
            return Ok(None);
        }
        let (index, before) = match self.log.storage().earlier_members(applied) {
            Some(earlier) => earlier,
            None if self.log.first_index()? == 1 => (0, ConfState::default()),
            None => return Ok(None),
        };
        // A storage without members has not seen a change yet.
        let before = if before.voters.is_empty() { given } else { &before };
        if before.voters.is_empty() && !self.log_names_members() {
            return Ok(None);
        }
        let changes = self.conf_changes_in(index.saturating_add(1)..end)?;
        Ok(members_before_replay(applied, before, &changes, stored))
    }

    /// Becomes a follower in the stored term, or in the term of the last entry if that is newer.
    fn recover_term(&mut self, last_term: u64) -> Result<()> {
        check_range("term of the last entry", last_term, 0, EntryId::LIMIT)?;
        let stored = self.term;
        self.become_follower((self.rules.term_at_start)(stored, last_term), NONE);
        if self.term_on_disk {
            self.promise_to_wait();
        }
        self.term_on_disk &= self.term == stored;
        Ok(())
    }

    /// Reports that the configured peers differ from the stored members. The stored members are
    /// used, because they include all later changes.
    fn trace_ignored_peers(&mut self, given: Vec<u64>, stored: &ConfState) {
        let same =
            |ids: &[u64]| ids.len() == given.len() && given.iter().all(|id| ids.contains(id));
        if !same(&stored.voters) {
            let stored = stored.clone();
            self.trace(|_| Event::PeersIgnored { given, stored });
        }
    }
}
