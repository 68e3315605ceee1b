//! Access to the stored rows, which a command loses when it exceeds its time.

use std::panic::{RefUnwindSafe, resume_unwind};
use std::thread;

use raft_kv::MemEngine;

pub(crate) trait Stored: Sync + RefUnwindSafe {
    /// Calls `read` once, or not at all if the access has ended.
    fn try_read(&self, read: &mut dyn FnMut(&MemEngine));
}

impl Stored for MemEngine {
    fn try_read(&self, read: &mut dyn FnMut(&MemEngine)) {
        read(self);
    }
}

impl dyn Stored + '_ {
    /// Does not return if the access has ended. `read` may hold a lock, so it must run no code of
    /// the application.
    pub(crate) fn read<T>(&self, read: impl FnOnce(&MemEngine) -> T) -> T {
        let (mut read, mut result) = (Some(read), None);
        self.try_read(&mut |stored| result = read.take().map(|read| read(stored)));
        result.unwrap_or_else(|| stop_thread())
    }
}

fn stop_thread() -> ! {
    if cfg!(panic = "unwind") && !thread::panicking() {
        resume_unwind(Box::new("the command was abandoned"));
    }
    // Unwinding would abort the process.
    loop {
        thread::park();
    }
}
