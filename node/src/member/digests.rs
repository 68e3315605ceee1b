//! Compares this member's state with that of the others.
//!
//! Logged writes keep equal states equal. But members may differ from the time when each ran the
//! commands itself, or through bad memory. So each greeting has the sender's applied index and its
//! digest there. Any difference is reported. If a majority agrees against a member, that one
//! stops and never starts again: it would serve reads until the next comparison.

use std::collections::{BTreeMap, VecDeque};

use super::Member;
use crate::error::Error;

/// A member that lags by more steps is compared when it has caught up.
const DIGESTS_KEPT: usize = 4096;

#[derive(Default)]
pub(super) struct Digests {
    /// Recent applied indices with their digests, in order.
    own: VecDeque<(u64, u64)>,
    /// The same from each member's last greeting, until it is compared.
    pub(super) received: BTreeMap<u64, (u64, u64)>,
    /// Each differing member's digest minus the own one. A digest is a sum over rows, so two members
    /// that agree have the same offset, even if they were compared at different indices.
    offsets: BTreeMap<u64, u64>,
}

impl Member {
    pub(super) fn digest(&self) -> Option<(u64, u64)> {
        let storage = self.peer()?.storage();
        (self.applied() > 0).then(|| (self.applied(), storage.fingerprint()))
    }

    pub(super) fn note_digest(&mut self) {
        let new = self.digest().filter(|it| self.digests.own.back() != Some(it));
        self.digests.own.extend(new);
        if self.digests.own.len() > DIGESTS_KEPT {
            self.digests.own.pop_front();
        }
    }

    pub(super) fn compare_digests(&mut self) {
        if self.digests.received.is_empty() {
            return;
        }
        self.note_digest();
        let applied = self.applied();
        let due = self.digests.received.extract_if(.., |_, (index, _)| *index <= applied);
        for (id, (index, digest)) in Vec::from_iter(due) {
            let Digests { own, offsets, .. } = &mut self.digests;
            let Ok(position) = own.binary_search_by_key(&index, |it| it.0) else { continue };
            let offset = digest.wrapping_sub(own[position].1);
            if offset == 0 {
                offsets.remove(&id);
                continue;
            }
            offsets.insert(id, offset);
            self.warn(format!("state mismatch between member {id} and this member"));
            let agreeing =
                self.voters().filter(|it| self.digests.offsets.get(&it.id) == Some(&offset));
            if 2 * agreeing.count() > self.voters().count() {
                self.identity.differs_at = Some(index);
                self.failure = Some(error(index));
            }
        }
    }

    pub(super) fn differs_from(&self) -> Vec<u64> {
        self.digests.offsets.keys().copied().filter(|&id| self.member(id).is_some()).collect()
    }
}

pub(super) fn error(index: u64) -> Error {
    Error::Damaged(format!(
        "the state at entry {index} has diverged from the majority. Keep a copy of this folder, remove this member and rejoin with an empty folder"
    ))
}
