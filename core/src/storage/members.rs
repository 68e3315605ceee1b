//! The members at an earlier index of a log, for snapshots and for new peers.

use alloc::collections::BTreeSet;
use alloc::vec::Vec;

use super::Storage;
use crate::confchange::{Changer, conf_change_of, restore};
use crate::proto::eraftpb::{ConfChangeType, ConfChangeV2, ConfState, Entry};
use crate::tracker::ProgressTracker;
use crate::types::NONE;

/// Calculates the members at `index`. `before` are the members before the first of `entries`.
/// Returns `None` if the changes in the log do not lead to `latest`, because the members were set
/// manually or the application refused a change.
pub(super) fn members_at(
    index: u64,
    before: &ConfState,
    entries: &[Entry],
    latest: &ConfState,
) -> Option<ConfState> {
    // Only a log that begins with changes names its first members itself.
    if before.voters.is_empty() && entries.first().is_some_and(|first| first.entry_type == 0) {
        return None;
    }
    let mut members = tracker_of(before)?;
    let latest = tracker_of(latest)?;
    let mut at_index = None;
    let mut leads_to_latest = members.configuration() == latest.configuration();
    for entry in entries.iter().filter(|entry| entry.entry_type != 0) {
        if entry.index > index && at_index.is_none() {
            at_index = Some(members.conf_state());
        }
        members = after(members, entry);
        leads_to_latest |= members.configuration() == latest.configuration();
    }
    leads_to_latest.then(|| at_index.unwrap_or_else(|| members.conf_state()))
}

pub(super) fn changes_of(entries: &[Entry]) -> Vec<ConfChangeV2> {
    entries.iter().filter_map(|entry| conf_change_of(entry).ok()?).collect()
}

/// Returns false if `members` cannot be the result of `change`, because none of its peers has the
/// role that it gives them.
pub(crate) fn may_contain(members: &ConfState, change: &ConfChangeV2) -> bool {
    let ConfState { voters, learners, learners_next, .. } = members;
    change.changes.is_empty()
        || change.changes.iter().any(|step| match (&step.node_id, step.change_type()) {
            (&NONE, _) => true,
            (id, ConfChangeType::AddNode) => voters.contains(id),
            (id, ConfChangeType::AddLearnerNode) => {
                learners.contains(id) || learners_next.contains(id)
            }
            (id, ConfChangeType::RemoveNode) => !voters.contains(id),
        })
}

/// Returns true if `first` are what remains of `latest` when the `changes` are undone: they have
/// each peer that the log begins by removing, and none that it begins by adding.
pub(crate) fn precede(first: &ConfState, changes: &[ConfChangeV2], latest: &ConfState) -> bool {
    let mut named = BTreeSet::from([NONE]);
    let steps = changes.iter().flat_map(|change| &change.changes);
    !first.voters.is_empty()
        && log_explains(first, changes, latest)
        && steps.filter(|step| named.insert(step.node_id)).all(|step| {
            first.voters.contains(&step.node_id)
                == (step.change_type() == ConfChangeType::RemoveNode)
        })
}

/// Returns true if one of the `changes` names each peer whose role differs between `before` and
/// `latest`. Otherwise the application has set `latest` manually.
pub(super) fn log_explains(
    before: &ConfState,
    changes: &[ConfChangeV2],
    latest: &ConfState,
) -> bool {
    let named: Vec<u64> =
        changes.iter().flat_map(|it| &it.changes).map(|step| step.node_id).collect();
    let has_all =
        |of: &[u64], ids: &[u64]| ids.iter().all(|id| of.contains(id) || named.contains(id));
    let same = |one, other| has_all(one, other) && has_all(other, one);
    same(&before.voters, &latest.voters) && same(&before.learners, &latest.learners)
}

/// The first members of the cluster, if `storage` states them.
pub(crate) fn first_members(storage: &impl Storage) -> Option<ConfState> {
    let (_, members) = stated_members(storage, 0)?;
    (!members.voters.is_empty()).then_some(members)
}

/// Like [`Storage::earlier_members`], which a storage may implement without regard to its snapshot.
pub(crate) fn stated_members(storage: &impl Storage, index: u64) -> Option<(u64, ConfState)> {
    storage.earlier_members(index).or_else(|| in_snapshot(storage, index))
}

/// The members in the snapshot of `storage` and its index, if the log continues from there and the
/// snapshot does not go beyond `index`.
pub(super) fn in_snapshot<S: Storage + ?Sized>(
    storage: &S,
    index: u64,
) -> Option<(u64, ConfState)> {
    let metadata = storage.snapshot().ok()?.metadata?;
    let members = metadata.conf_state.filter(|members| !members.voters.is_empty())?;
    let usable = storage.first_index().ok()?.saturating_sub(1)..=index;
    usable.contains(&metadata.index).then_some((metadata.index, members))
}

/// The members after the change in `entry`. Every peer refuses a change that cannot be applied.
fn after(members: ProgressTracker, entry: &Entry) -> ProgressTracker {
    let changer = Changer { tracker: &members, last_index: 0 };
    let change = conf_change_of(entry).ok().flatten();
    change.and_then(|change| changer.change(&change).ok()).unwrap_or(members)
}

fn tracker_of(state: &ConfState) -> Option<ProgressTracker> {
    restore(&ProgressTracker::new(1, 0), state, 0).ok()
}
