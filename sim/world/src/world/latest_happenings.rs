//! The happenings that a world remembers.

use std::collections::VecDeque;
use std::ops::Deref;

use crate::world::events::{Happening, HappeningKind};

const COUNT_MAX: usize = 2_000;
/// Maximum size of the values in the requests and answers of the stored happenings.
const BYTES_MAX: usize = 16 << 20;

/// The latest happenings, oldest first.
#[derive(Clone, Debug, Default)]
pub(super) struct LatestHappenings {
    all: VecDeque<Happening>,
    value_bytes: usize,
}

impl LatestHappenings {
    /// Adds a happening and drops old ones. The size limit never drops a happening of the current
    /// event, because tools read these happenings after the event.
    pub(super) fn push(&mut self, happening: Happening) {
        let event = happening.event;
        self.value_bytes += value_bytes(&happening);
        self.all.push_back(happening);
        loop {
            let (is_long, is_large) = (self.all.len() > COUNT_MAX, self.value_bytes > BYTES_MAX);
            let is_excess = |oldest: &mut Happening| is_long || (is_large && oldest.event < event);
            let Some(oldest) = self.all.pop_front_if(is_excess) else { return };
            self.value_bytes -= value_bytes(&oldest);
        }
    }

    /// The size of the values in the requests and answers of the stored happenings.
    pub(super) fn value_bytes(&self) -> usize {
        self.value_bytes
    }
}

impl Deref for LatestHappenings {
    type Target = VecDeque<Happening>;

    fn deref(&self) -> &VecDeque<Happening> {
        &self.all
    }
}

fn value_bytes(happening: &Happening) -> usize {
    match &happening.what {
        HappeningKind::Invoked { op, .. } => op.value_bytes(),
        HappeningKind::Ended { outcome, .. } => outcome.value_bytes(),
        _ => 0,
    }
}
