//! The members at each index of a log.

use super::Storage;
use crate::confchange::{Changer, conf_change_of, restore};
use crate::proto::eraftpb::{ConfState, Entry};
use crate::tracker::ProgressTracker;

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

/// Returns the members at `applied` if the `stored` ones are newer, that is, if they are the result
/// of a change after `applied`. `before` are the members before the first of `changes`.
pub(crate) fn members_before_replay(
    applied: u64,
    before: &ConfState,
    changes: &[Entry],
    stored: &ConfState,
) -> Option<ConfState> {
    let (done, replayed) =
        changes.split_at(changes.partition_point(|entry| entry.index <= applied));
    let (first, stored) = (tracker_of(before)?, tracker_of(stored)?);
    let at_applied = done.iter().fold(first, after);
    let is_stored = |members: &ProgressTracker| members.configuration() == stored.configuration();
    let mut later = replayed.iter().scan(at_applied.clone(), |members, change| {
        *members = after(members.clone(), change);
        Some(is_stored(members))
    });
    if is_stored(&at_applied) || !later.any(|found| found) {
        return None;
    }
    // The application may have refused a change in `done`, and `at_applied` would then be wrong. So
    // keep the stored members if the replay works with them, too.
    let end = replayed.iter().fold(at_applied.clone(), after);
    let from_stored = replayed.iter().try_fold(stored, |members, entry| changed(&members, entry));
    let works = from_stored.is_some_and(|members| members.configuration() == end.configuration());
    (done.is_empty() || !works).then(|| at_applied.conf_state())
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

/// The members after the change in `entry`, or `None` if it cannot be applied.
fn changed(members: &ProgressTracker, entry: &Entry) -> Option<ProgressTracker> {
    Changer { tracker: members, last_index: 0 }.change(&conf_change_of(entry).ok()??).ok()
}

/// Like [`changed`]. Every peer refuses a change that cannot be applied.
fn after(members: ProgressTracker, entry: &Entry) -> ProgressTracker {
    changed(&members, entry).unwrap_or(members)
}

fn tracker_of(state: &ConfState) -> Option<ProgressTracker> {
    restore(&ProgressTracker::new(1, 0), state, 0).ok()
}
