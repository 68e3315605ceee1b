//! Builds the blocks of one key, sorts them, and checks the result against the clock.

use super::versions::{Access, Claim, INITIAL, Version};
use crate::linearizability::witness::Witness;
use crate::sorting;

/// The result for one key.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Decision {
    Ordered,
    Refuted,
    /// A failed compare-and-swap does not fit into this order of the writes, but there are others.
    NeedsSearch,
}

/// The times that bind a group of operations to the others.
#[derive(Clone, Copy, Debug)]
struct Span {
    first_answer: u64,
    last_request: u64,
}

impl Span {
    const EMPTY: Self = Self { first_answer: u64::MAX, last_request: 0 };

    fn of(access: &Access) -> Self {
        Self { first_answer: access.returned, last_request: access.invoked }
    }

    fn add(&mut self, other: Self) {
        self.first_answer = self.first_answer.min(other.first_answer);
        self.last_request = self.last_request.max(other.last_request);
    }
}

/// What the answers say about a version.
#[derive(Clone, Copy, Debug)]
struct Facts {
    /// The position among the accesses of the write that has this version in [`Access::writes`].
    writer: Option<usize>,
    /// True if `writer` has a place in the order.
    is_writer_used: bool,
    /// True if the key must have had this version.
    is_required: bool,
    /// True if a compare-and-swap that expected this version failed.
    is_denied: bool,
    /// The required version whose parent this is.
    child: Option<usize>,
    reads: Span,
    /// The position in [`Orderer::writes`].
    place: Option<usize>,
}

/// A write in the order.
#[derive(Clone, Copy, Debug)]
struct Write {
    version: usize,
    /// The position among the accesses. None for the absent key at the start.
    access: Option<usize>,
    /// The earliest time at which it can take effect.
    time: u64,
    /// The first answer to the write or to a read of its version.
    deadline: u64,
}

/// Orders the operations of a key. It keeps its memory from one key to the next.
#[derive(Debug, Default)]
pub(super) struct Orderer {
    facts: Vec<Facts>,
    /// The required versions, without the initial one.
    required: Vec<usize>,
    /// The blocks after the initial one: the two times by which they are sorted, and their first
    /// version.
    blocks: Vec<(u64, u64, usize)>,
    writes: Vec<Write>,
    /// The earliest time at which another write can follow `writes` and their reads.
    now: u64,
}

impl Orderer {
    /// `accesses` may be a part of those that `versions` were made for, and may lack answers.
    pub(super) fn decide(&mut self, versions: &[Version], accesses: &[Access]) -> Decision {
        if self.collect_facts(versions, accesses).is_none()
            || self.order_blocks(versions, accesses).is_none()
        {
            return Decision::Refuted;
        }
        if !accesses.iter().any(|access| matches!(access.claim, Claim::SawOtherThan(_))) {
            return Decision::Ordered;
        }
        let is_best_order = self.extend_last_block(versions, accesses) && self.blocks.is_empty();
        match self.fit_failed_swaps(accesses) {
            Some(()) => Decision::Ordered,
            None if is_best_order => Decision::Refuted,
            None => Decision::NeedsSearch,
        }
    }

    /// Returns none if the answers contradict each other, whatever their times are.
    fn collect_facts(&mut self, versions: &[Version], accesses: &[Access]) -> Option<()> {
        let unknown = Facts {
            writer: None,
            is_writer_used: false,
            is_required: false,
            is_denied: false,
            child: None,
            reads: Span::EMPTY,
            place: None,
        };
        self.facts.clear();
        self.facts.resize(versions.len(), unknown);
        self.facts[INITIAL].is_required = true;
        self.required.clear();
        self.required.reserve(versions.len());
        for (at, access) in accesses.iter().enumerate() {
            if let (Some(write), Claim::Wrote | Claim::Nothing) = (access.writes, access.claim) {
                // Of equal swaps, the answered one took effect, or else the first that was sent.
                let writer = &mut self.facts[write].writer;
                let precedence = |swap: &Access| (!swap.is_answered(), swap.invoked);
                match writer.map(|other| &accesses[other]) {
                    Some(other) if other.is_answered() && access.is_answered() => return None,
                    Some(other) if precedence(other) <= precedence(access) => {}
                    _ => *writer = Some(at),
                }
            }
        }
        for access in accesses {
            match (access.claim, access.writes) {
                (Claim::Saw(version), _) => {
                    self.facts[version].reads.add(Span::of(access));
                    self.require(version, versions)?;
                }
                (Claim::SawOtherThan(version), _) => self.facts[version].is_denied = true,
                (Claim::Wrote, Some(write)) if versions[write].parent.is_some() => {
                    self.require(write, versions)?;
                }
                _ => {}
            }
        }
        // An answered write that nobody saw is a block of its own. That holds for an append, too:
        // the next block begins with a put, or with another append that nobody saw.
        for access in accesses.iter().filter(|access| access.claim == Claim::Wrote) {
            if let Some(write) = access.writes.filter(|write| !self.facts[*write].is_writer_used) {
                self.require(write, versions)?;
            }
        }
        Some(())
    }

    /// Marks a version and its ancestors as required. Returns none if one of them has no write, if
    /// a write would take effect twice, or if two writes would replace the same version.
    fn require(&mut self, mut version: usize, versions: &[Version]) -> Option<()> {
        while !std::mem::replace(&mut self.facts[version].is_required, true) {
            let Version { write, parent } = versions[version];
            let write = &mut self.facts[write];
            if write.writer.is_none() || std::mem::replace(&mut write.is_writer_used, true) {
                return None;
            }
            self.required.push(version);
            let Some(parent) = parent else { break };
            if self.facts[parent].child.replace(version).is_some() {
                return None;
            }
            version = parent;
        }
        Some(())
    }

    /// Fills `writes`. Returns none if no order of the blocks agrees with the clock.
    ///
    /// A block must come before another one if its first answer precedes the other's last request.
    /// If this sort puts two blocks the wrong way round, each of them must precede the other.
    fn order_blocks(&mut self, versions: &[Version], accesses: &[Access]) -> Option<()> {
        self.blocks.clear();
        for &first in self.required.iter().filter(|version| versions[**version].parent.is_none()) {
            let (mut span, mut next) = (Span::EMPTY, Some(first));
            while let Some(version) = next {
                span.add(Span::of(&accesses[self.facts[versions[version].write].writer?]));
                span.add(self.facts[version].reads);
                next = self.facts[version].child;
            }
            self.blocks.push((span.first_answer.min(span.last_request), span.last_request, first));
        }
        sorting::sort(&mut self.blocks);
        self.writes.clear();
        self.writes.reserve(self.required.len() + 1);
        self.now = 0;
        self.add_block(INITIAL, versions, accesses)?;
        for at in 0..self.blocks.len() {
            self.add_block(self.blocks[at].2, versions, accesses)?;
        }
        // Swaps that expect each other's values in a circle belong to no block.
        (self.writes.len() == self.required.len() + 1).then_some(())
    }

    /// Adds a version and its descendants. Returns none if one of them comes after its deadline.
    fn add_block(&mut self, first: usize, versions: &[Version], accesses: &[Access]) -> Option<()> {
        let mut next = Some(first);
        while let Some(version) = next {
            let access = self.facts[versions[version].write].writer;
            let write = access.map_or(Span::EMPTY, |at| Span::of(&accesses[at]));
            let facts = &mut self.facts[version];
            let time = self.now.max(write.last_request);
            let deadline = write.first_answer.min(facts.reads.first_answer);
            if time > deadline {
                return None;
            }
            self.now = time.max(facts.reads.last_request);
            facts.place = Some(self.writes.len());
            self.writes.push(Write { version, access, time, deadline });
            next = facts.child;
        }
        Some(())
    }

    /// A swap that expected the last version may have failed because an unanswered swap had
    /// replaced it. Adds such swaps to the order. Returns false if other unanswered writes might
    /// have served better.
    fn extend_last_block(&mut self, versions: &[Version], accesses: &[Access]) -> bool {
        let mut is_best = true;
        // For each version: the unanswered swap of it that was sent first, and if there are more.
        let mut swaps: Vec<Option<(u64, usize, bool)>> = vec![None; versions.len()];
        for (write, facts) in self.facts.iter().enumerate() {
            let unused = facts.writer.filter(|_| !facts.is_writer_used);
            let Some(access) = unused.map(|at| &accesses[at]) else { continue };
            let Some(parent) = versions[write].parent else {
                is_best = false;
                continue;
            };
            swaps[parent] = Some(match swaps[parent] {
                Some((invoked, other, _)) if invoked <= access.invoked => (invoked, other, true),
                other => (access.invoked, write, other.is_some()),
            });
        }
        while let Some(last) = self.writes.last().filter(|last| self.facts[last.version].is_denied)
            && let Some((_, write, has_others)) = swaps[last.version]
            && self.add_block(write, versions, accesses).is_some()
        {
            is_best &= !(has_others && self.facts[write].is_denied);
        }
        is_best
    }

    /// A failed swap must take effect after the version that it expected was replaced, or else
    /// before that version was written. Delays the write in the second case, and returns none if
    /// that is impossible. A delay affects only swaps that expected an earlier version.
    fn fit_failed_swaps(&mut self, accesses: &[Access]) -> Option<()> {
        let failed = accesses.iter().filter_map(|access| match access.claim {
            Claim::SawOtherThan(version) => Some((self.facts[version].place?, access)),
            _ => None,
        });
        // Most swaps fit after the replacement. Skip the sort if all do.
        if failed.clone().all(|(place, swap)| self.is_replaced_in_time(place, swap)) {
            return Some(());
        }
        let mut failed: Vec<(usize, &Access)> = failed.collect();
        sorting::sort_by_key(&mut failed, |(place, _)| *place);
        for (place, swap) in failed.into_iter().rev() {
            if !self.is_replaced_in_time(place, swap) {
                let write = &mut self.writes[place];
                write.time = write.time.max(swap.invoked);
                if write.access.is_none() || write.time > write.deadline {
                    return None;
                }
            }
        }
        Some(())
    }

    fn is_replaced_in_time(&self, place: usize, swap: &Access) -> bool {
        self.writes.get(place + 1).is_some_and(|next| next.time <= swap.returned)
    }

    /// Adds the order that `decide` has found for `accesses`.
    pub(super) fn add_to(&self, witness: &mut Witness, accesses: &[Access]) {
        // The write at a place has an odd rank, and its reads have the even rank after it.
        let after = |place: usize| (self.writes[place].time, 2 * place + 2);
        for (place, write) in self.writes.iter().enumerate() {
            if let Some(at) = write.access {
                witness.add(write.time, 2 * place + 1, accesses[at].operation);
            }
        }
        for access in accesses {
            let (time, rank) = match access.claim {
                Claim::Nothing | Claim::Wrote => continue,
                Claim::Saw(version) => self.facts[version].place.map_or((0, 0), after),
                Claim::SawOtherThan(version) => match self.facts[version].place {
                    Some(place) if self.is_replaced_in_time(place, access) => after(place + 1),
                    _ => (0, 0),
                },
            };
            witness.add(time.max(access.invoked), rank, access.operation);
        }
    }
}
