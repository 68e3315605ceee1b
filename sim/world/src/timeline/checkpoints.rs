//! Copies of the world along its history, so that each moment needs only a short replay.

use raft_model::scenario::Moment;

use crate::world::World;

/// Maximum number of checkpoints. Each keeps the messages of its happenings alive: up to a megabyte
/// that the budget does not count, and more than all the rest if the logs are short.
const COUNT_MAX: usize = 96;
/// Lower bound for the wanted number of events between two checkpoints.
const DENSE: u64 = 64;
/// Lower and upper bound for the number of events between two checkpoints far from the cursor.
const SPACING: (u64, u64) = (2_048, 16_384);
/// Copying this many bytes takes about as long as handling one event.
const BYTES_PER_EVENT: u64 = 10_000;
/// When the checkpoints exceed their limits, old ones are thinned out: the wanted distance between
/// two checkpoints is at least their age in events, divided by this number.
const AGE_PER_EVENT: u64 = 32;

/// A part of a branch's history: the id of the branch that owns the part, and the last moment of
/// the part.
pub(super) type BranchSegment = (u64, Moment);

/// A copy of the world.
#[derive(Clone, Debug)]
pub(super) struct Checkpoint {
    /// The branch that owns this moment of the history.
    pub(super) branch: u64,
    pub(super) moment: Moment,
    pub(super) bytes: u64,
    pub(super) world: Box<World>,
}

/// The position of the cursor and the shape of the branches. They decide which checkpoints are
/// worth keeping.
pub(super) struct View<'a> {
    /// The history of the current branch, latest part first.
    pub(super) path: &'a [BranchSegment],
    /// For each branch: its id, and the numbers of the events at its fork and at its head.
    pub(super) spans: &'a [(u64, u64, u64)],
    /// The event of the cursor.
    pub(super) cursor: u64,
    /// The end of the current branch. A checkpoint at this moment is never dropped.
    pub(super) head: Moment,
}

/// All copies, by branch and moment.
#[derive(Clone, Debug)]
pub(super) struct Checkpoints {
    all: Vec<Checkpoint>,
    bytes: u64,
    budget: u64,
}

impl Checkpoints {
    pub(super) fn new(budget: u64) -> Self {
        Self { all: Vec::new(), bytes: 0, budget }
    }

    pub(super) fn len(&self) -> usize {
        self.all.len()
    }

    pub(super) fn bytes(&self) -> u64 {
        self.bytes
    }

    /// Returns the latest checkpoint on `path` that is not after `moment`.
    pub(super) fn before(&self, path: &[BranchSegment], moment: Moment) -> Option<&Checkpoint> {
        let usable = self.all.iter().filter(|copy| {
            let part = path.iter().find(|(branch, _)| *branch == copy.branch);
            let is_before = |end: &Moment| copy.moment.is_before(*end);
            part.is_some_and(|(_, end)| is_before(end)) && is_before(&moment)
        });
        usable.max_by_key(|copy| copy.moment)
    }

    /// Removes and returns the checkpoint of `branch` at exactly `moment`.
    pub(super) fn take(&mut self, branch: u64, moment: Moment) -> Option<Checkpoint> {
        let at = self.place(branch, moment).ok()?;
        Some(self.remove(at))
    }

    fn place(&self, branch: u64, moment: Moment) -> Result<usize, usize> {
        self.all.binary_search_by_key(&(branch, moment), |copy| (copy.branch, copy.moment))
    }

    fn remove(&mut self, at: usize) -> Checkpoint {
        let copy = self.all.remove(at);
        self.bytes -= copy.bytes;
        copy
    }

    /// Adds a copy, and drops others if there are too many.
    pub(super) fn add(&mut self, copy: Checkpoint, view: &View<'_>) {
        if let Err(at) = self.place(copy.branch, copy.moment) {
            self.bytes += copy.bytes;
            self.all.insert(at, copy);
            self.prune(view);
        }
    }

    /// Drops the copies of a branch.
    pub(super) fn forget(&mut self, branch: u64) {
        self.all.retain(|copy| copy.branch != branch);
        self.bytes = self.all.iter().map(|copy| copy.bytes).sum();
    }

    /// Drops checkpoints. They should be dense around the cursor, evenly spaced in the recent past,
    /// and sparse in the distant past. Drops those that are too close together first. While a limit
    /// is exceeded, also drops the least useful checkpoints.
    fn prune(&mut self, view: &View<'_>) {
        loop {
            let worth = |at| (at, self.worth(at, view));
            let all = (0..self.all.len()).map(worth).filter_map(|(at, worth)| Some((at, worth?)));
            let Some((at, worth)) = all.min_by_key(|(_, worth)| *worth) else { return };
            let is_full = self.bytes > self.budget || self.all.len() > COUNT_MAX;
            if worth >= SCALE && !is_full {
                return;
            }
            self.remove(at);
        }
    }

    /// Returns the distance between the two neighbours of a checkpoint, divided by the wanted
    /// distance and multiplied by [`SCALE`]. Returns none if the checkpoint must be kept.
    fn worth(&self, at: usize, view: &View<'_>) -> Option<u64> {
        let copy = &self.all[at];
        let part = view.path.iter().find(|(branch, _)| *branch == copy.branch);
        if at == 0 || (part.is_some() && copy.moment == view.head) {
            return None;
        }
        let span = view.spans.iter().find(|(branch, ..)| *branch == copy.branch);
        let (_, begin, end) = *span.unwrap_or(&(0, 0, 0));
        let neighbour = |at: Option<usize>| {
            let other = self.all.get(at?).filter(|other| other.branch == copy.branch);
            other.map(|other| other.moment.events)
        };
        let before = neighbour(at.checked_sub(1)).unwrap_or(begin);
        let after = neighbour(Some(at + 1)).unwrap_or(end.max(copy.moment.events));
        let wanted = match part {
            Some(_) => gap(view.cursor.abs_diff(copy.moment.events), copy.bytes),
            None => spacing(copy.bytes),
        };
        let age = end.saturating_sub(copy.moment.events) / AGE_PER_EVENT;
        let is_full = self.bytes > self.budget || self.all.len() > COUNT_MAX;
        let wanted = if is_full { wanted.max(age) } else { wanted };
        Some((after - before).saturating_mul(SCALE) / wanted.max(1))
    }
}

/// The worth of a checkpoint whose neighbours have exactly the wanted distance.
const SCALE: u64 = 1_024;

/// Returns the number of events between two checkpoints of a world of `bytes` bytes. Within the
/// bounds of `SPACING`, copying then takes a twentieth of the run time.
pub(super) fn spacing(bytes: u64) -> u64 {
    (20 * bytes / BYTES_PER_EVENT).clamp(SPACING.0, SPACING.1)
}

/// Returns the wanted number of events between two checkpoints that are `distance` events from the
/// cursor. Checkpoints are denser near the cursor, so that a step back is fast. A large world gets
/// larger gaps, because it takes longer to copy.
pub(super) fn gap(distance: u64, bytes: u64) -> u64 {
    let dense = (bytes / BYTES_PER_EVENT / 2).max(DENSE);
    (distance / 2).max(dense).min(spacing(bytes))
}
