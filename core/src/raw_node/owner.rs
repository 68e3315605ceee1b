//! The mark that ties a [`Ready`](super::Ready) to the peer that handed it out.

use core::fmt;
use core::sync::atomic::{AtomicUsize, Ordering};

/// Identifies a [`RawNode`](super::RawNode) and its clones within a process. The id of a peer is
/// not enough, because a process may run peers with the same id in many groups.
///
/// The default belongs to no peer. Every peer accepts a `Ready` with it.
#[derive(Clone, Copy, Default, PartialEq, Eq)]
pub struct Owner(usize);

impl Owner {
    pub(super) fn unique() -> Self {
        static NEXT: AtomicUsize = AtomicUsize::new(1);
        Self(NEXT.fetch_add(1, Ordering::Relaxed))
    }
}

/// The number depends on other peers of the process, so it must not show in any output.
impl fmt::Debug for Owner {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str("Owner")
    }
}
