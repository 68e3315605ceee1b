//! Keeps finished `DriverWork` values, so that later work can reuse their memory.

use raft_kv::DriverWork;

/// A pool of unused `DriverWork` values, at most one for each machine. A clone of the pool is
/// empty, because nobody reads their old content.
#[derive(Debug, Default)]
#[expect(clippy::vec_box, reason = "the work moves to a machine and back without being copied")]
pub(super) struct SpareWork(Vec<Box<DriverWork>>);

impl SpareWork {
    pub(super) fn take(&mut self) -> Box<DriverWork> {
        self.0.pop().unwrap_or_default()
    }

    pub(super) fn give(&mut self, work: Box<DriverWork>) {
        self.0.push(work);
    }
}

impl Clone for SpareWork {
    fn clone(&self) -> Self {
        Self::default()
    }
}
