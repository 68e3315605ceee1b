//! Changes that the stored members already contain.
//!
//! An application that rebuilds its state machine from the log applies such changes a second time.
//! [`Storage::members_index`] says which ones they are, and they leave the members as they are.
//! For a storage that does not say it, see `unindexed.rs`.

use alloc::vec::Vec;
use core::ops::Range;

use super::first::MembersAtStart;
use super::unindexed::{UnindexedReplay, changed};
use crate::confchange::restore;
use crate::error::Result;
use crate::proto::eraftpb::{ConfChangeV2, ConfState, Entry};
use crate::raft::{Raft, check_range};
use crate::storage::Storage;
use crate::trace::Tracer;
use crate::tracker::ProgressTracker;

/// The part of the log whose changes the stored members may contain.
#[derive(Clone, Debug)]
pub(super) struct Replay {
    /// The applied index at the start.
    after: u64,
    /// The commit index at the start.
    committed: u64,
    pub(super) up_to: u64,
    /// The members from `Config::peers`.
    given: ConfState,
    has_begun: bool,
    /// True without an index, if earlier members are known but not those at the applied index. A
    /// refused change between them makes `historic` wrong, so it only serves to check a snapshot.
    is_uncertain: bool,
    /// The members at the replayed entry, if the storage knows where they began. The application
    /// needs them for a snapshot that it takes during the replay.
    historic: Option<ProgressTracker>,
    /// The index of the last change that was replayed.
    previous: Option<u64>,
    pub(super) unindexed: Option<UnindexedReplay>,
}

impl<S: Storage, T: Tracer> Raft<S, T> {
    /// Starts with the `stored` members, or with the `given` ones if there are none. A crash can
    /// lose the commit index, so they may contain the `last_change` beyond it.
    pub(in crate::raft) fn start_with_members(
        &mut self,
        stored: &ConfState,
        given: &ConfState,
        last_change: u64,
    ) -> Result<()> {
        if *stored == ConfState::default() {
            self.starts_with_first_members = !given.voters.is_empty();
            return self.restore_members(given);
        }
        let (after, last) = (self.log.applied(), self.log.last_index());
        let index = self.log.storage().members_index();
        if let Some(index) = index {
            check_range("index of the members", index, 0, last)?;
            // The application has applied this entry before.
            self.log.commit_to(index);
        }
        self.restore_members(stored)?;
        let up_to = index.unwrap_or(last_change.max(self.log.committed()));
        if up_to == 0 {
            self.starts_with_first_members = true;
        } else if self.log.first_index() == Ok(1) {
            let at_start = MembersAtStart { stored: stored.clone(), up_to, given: given.clone() };
            self.changes.get().at_start = Some(at_start.into());
        }
        if after < up_to {
            let unindexed = index.is_none().then(|| UnindexedReplay::new(&self.tracker));
            let (committed, given) = (self.log.committed(), given.clone());
            self.changes.get().replay = Some(Replay {
                after,
                committed,
                up_to,
                given,
                has_begun: false,
                is_uncertain: false,
                historic: None,
                previous: None,
                unindexed,
            });
        }
        Ok(())
    }

    /// See [`RawNode::is_replaying`](crate::RawNode::is_replaying).
    pub(crate) fn is_replaying(&self) -> bool {
        self.changes
            .replay()
            .is_some_and(|it| self.log.applied() < it.up_to.min(self.log.last_index()))
    }

    /// Ends the replay at the commit index, so that the application may take a snapshot for a voter
    /// without which the rest may never commit.
    ///
    /// If the members already contain the one remaining change, it is committed, and their quorums
    /// overlap those before it. It must fit them, because the voter will apply it to them again.
    pub(in crate::raft) fn end_replay_for_snapshot(&mut self) {
        self.with_replay(|raft, replay| {
            let committed = raft.log.committed();
            let mut rest = raft.decoded_changes_in(committed + 1..replay.up_to + 1);
            let fits = |(_, change)| changed(raft.tracker.clone(), &change).is_some();
            if raft.log.applied() == committed
                && replay.unindexed.as_ref().is_some_and(|it| it.in_doubt.is_empty())
                && rest.next().is_none_or(|found| found.is_ok_and(fits))
                && rest.next().is_none()
            {
                replay.up_to = replay.up_to.min(committed);
            }
        });
    }

    /// Begins the replay with the first `batch` that has a change. A replay of several batches
    /// begins with its first one, because the application may take a snapshot between them.
    #[cold]
    pub(super) fn begin_replay(&mut self, batch: &[Entry]) {
        let (Some(first), Some(last)) = (batch.first(), batch.last()) else { return };
        self.with_replay(|raft, replay| {
            // An uncommitted change was the last one, so only new peers need the members before it.
            let end = if replay.after == 0 { replay.up_to } else { replay.committed };
            let change = batch.iter().find(|entry| entry.entry_type != 0 && entry.index <= end);
            let is_first_of_several =
                first.index == replay.after + 1 && last.index < replay.committed;
            if replay.has_begun || change.is_none() && !is_first_of_several {
                return;
            }
            let earlier = raft.log.storage().earlier_members(first.index - 1);
            let earlier = earlier.filter(|(_, members)| !members.voters.is_empty());
            // Reading the applied entries is worth it only for a change.
            if change.is_some() || earlier.as_ref().map_or(0, |(at, _)| *at) == replay.after {
                replay.has_begun = true;
                raft.find_historic_members(replay, earlier, change.unwrap_or(first).index);
            }
        });
    }

    /// Finds the members before the entry at `next`. Unless the storage has stated exactly these,
    /// they count only if the log leads from them to the stored ones.
    fn find_historic_members(
        &mut self,
        replay: &mut Replay,
        earlier: Option<(u64, ConfState)>,
        next: u64,
    ) {
        let is_stated = earlier.is_some();
        let (at, base) = earlier.unwrap_or_else(|| (0, replay.given.clone()));
        let has_base = is_stated || self.log.first_index() == Ok(1) && !base.voters.is_empty();
        replay.is_uncertain = has_base && replay.unindexed.is_some();
        let applied = at.saturating_add(1)..replay.after + 1;
        let Some((before, is_derived)) = self.members_after(&base, applied) else { return };
        let is_certain = is_stated && !is_derived;
        replay.is_uncertain &= !is_certain;
        let needs_path = !is_certain || replay.unindexed.is_some();
        let path =
            needs_path.then(|| self.path_from(before.clone(), next..replay.up_to + 1)).flatten();
        let counts = is_certain || path.is_some();
        replay.historic = (counts || replay.is_uncertain).then(|| before.clone());
        // The next snapshot will replace them in the storage.
        if is_stated && at == 0 {
            self.changes.get().first_members = Some(base);
        }
        if let Some(unindexed) = &mut replay.unindexed {
            unindexed.follow(self, before, path.unwrap_or_default(), is_derived);
        }
    }

    /// The members after the entries at `indices`, and whether these contain a change. The result
    /// is then wrong if the application has refused it, which the log does not show.
    fn members_after(
        &self,
        base: &ConfState,
        indices: Range<u64>,
    ) -> Option<(ProgressTracker, bool)> {
        let is_known = !base.voters.is_empty() || self.log_names_members();
        let base = restore(&self.tracker, base, 0).ok().filter(|_| is_known)?;
        self.decoded_changes_in(indices).try_fold((base, false), |(members, _), found| {
            Some((changed(members, &found.ok()?.1)?, true))
        })
    }

    /// The first changes at `indices`, if they lead from `members` to the current ones.
    fn path_from(
        &self,
        mut members: ProgressTracker,
        indices: Range<u64>,
    ) -> Option<Vec<(u64, ConfChangeV2)>> {
        let (mut changes, mut path) = (self.decoded_changes_in(indices), Vec::new());
        while members.configuration() != self.tracker.configuration() {
            let (index, change) = changes.next()?.ok()?;
            members = changed(members, &change)?;
            path.push((index, change));
        }
        Some(path)
    }

    /// Returns the members after `change` if the stored members contain it. Otherwise the caller
    /// must apply it.
    pub(super) fn replay_change(&mut self, change: &ConfChangeV2) -> Result<Option<ConfState>> {
        let Some(index) = self.changes.next_due() else { return Ok(None) };
        let replayed = self.with_replay(|raft, replay| {
            if index > replay.up_to {
                return Ok(None);
            }
            let snapshot = raft.unconfirmed_snapshot(index, replay);
            replay.previous = Some(index);
            // A change that does not fit shows that uncertain members are wrong.
            let next = replay.historic.clone().and_then(|it| changed(it, change));
            if next.is_some() || replay.is_uncertain {
                replay.historic = next;
            }
            if let Some(unindexed) = &mut replay.unindexed {
                unindexed.check_snapshot(raft, change, snapshot)?;
                return unindexed.apply(raft, change, index..replay.up_to + 1);
            }
            let historic = replay.historic.as_ref().filter(|_| index < replay.up_to);
            Ok(Some(historic.unwrap_or(&raft.tracker).conf_state()))
        });
        replayed.unwrap_or(Ok(None))
    }

    /// The index of a snapshot since the previous change, if it has the current members, and the log
    /// does not lead to them from the earlier ones. Without earlier ones there is no telling.
    fn unconfirmed_snapshot(&self, index: u64, replay: &Replay) -> Option<u64> {
        let historic = replay.historic.as_ref().map(ProgressTracker::configuration);
        let differs = historic.map_or(replay.is_uncertain, |it| it != self.tracker.configuration());
        let previous = replay.previous.filter(|_| differs && replay.unindexed.is_some())?;
        let (at, members) = self.log.storage().earlier_members(index - 1)?;
        // The storage may list them in any order.
        let members = restore(&self.tracker, &members, 0).ok()?;
        (at >= previous && members.configuration() == self.tracker.configuration()).then_some(at)
    }

    /// Handles a change that the application has refused.
    pub(super) fn replay_refusal(&mut self) {
        self.with_replay(|raft, replay| replay.unindexed.as_mut().map(|it| it.refuse(raft)));
    }

    /// Handles changes that the application has neither applied nor refused.
    pub(super) fn replay_omission(&mut self) {
        self.with_replay(|raft, replay| replay.unindexed.as_mut().map(|it| it.leave_path(raft)));
    }

    fn with_replay<R>(&mut self, work: impl FnOnce(&mut Self, &mut Replay) -> R) -> Option<R> {
        let mut replay = self.changes.get().replay.take()?;
        // A leader may have replaced the end of the log.
        replay.up_to = replay.up_to.min(self.log.last_index());
        let result = work(self, &mut replay);
        self.changes.get().replay = Some(replay);
        Some(result)
    }
}
