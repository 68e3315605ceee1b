//! Random operations, in any order in which a peer could ask for them.

use alloc::vec::Vec;

use rand_core::{Rng, SeedableRng};
use rand_xoshiro::Xoshiro256PlusPlus;

use super::Fixture;
use super::failure::{Check, Checked, Failure};
use super::model::Model;
use super::run::{Reopen, Run};
use super::scripts::{
    add_learner, commands, joint_members, leave_joint, replace_voter, simple_members,
};
use crate::proto::eraftpb::Entry;

/// Many short runs keep the steps of a failure readable.
const RUNS: u32 = 20;
const OPERATIONS_PER_RUN: u32 = 40;

pub(super) fn check<F: Fixture>(fixture: &mut F, seed: u64) -> Result<(), Failure> {
    let mut random = Random { rng: Xoshiro256PlusPlus::seed_from_u64(seed), last_id: 3 };
    (0..RUNS).try_for_each(|_| {
        Run::play(fixture, Check::RandomOperations, Reopen::AtTheEnd, |run| {
            (0..OPERATIONS_PER_RUN).try_for_each(|_| {
                random.operate(run)?;
                random.read(run)
            })
        })
    })
}

struct Random {
    rng: Xoshiro256PlusPlus,
    /// The highest id of a peer so far.
    last_id: u64,
}

impl Random {
    /// Returns a number in `min..=max`.
    fn between(&mut self, min: u64, max: u64) -> u64 {
        min + self.rng.next_u64() % (max - min + 1)
    }

    /// Returns the first of four unused ids.
    fn new_ids(&mut self) -> u64 {
        self.last_id += 4;
        self.last_id - 3
    }

    /// Returns one to four entries, of which the last may change the members.
    fn entries(&mut self, model: &Model) -> Vec<Entry> {
        let mut entries = commands(self.between(0, 3));
        let members = model.members_at(model.applied);
        let context = Vec::from(self.rng.next_u64().to_le_bytes()).into();
        entries.push(match (self.between(0, 5), members.voters.last()) {
            (0 | 1, _) if !members.voters_outgoing.is_empty() => leave_joint(),
            (0, _) => add_learner(self.new_ids()),
            (1, Some(&voter)) => replace_voter(voter, self.new_ids()),
            _ => Entry { context, ..Entry::default() },
        });
        entries
    }

    fn operate<F: Fixture>(&mut self, run: &mut Run<'_, F>) -> Checked {
        let model = &run.model;
        let (last, committed, applied) = (model.last().index, model.committed(), model.applied);
        let (snapshot, compacted) = (model.snapshot_index, model.compacted);
        let entries = self.entries(model);
        // A `Ready` repeats a snapshot only before the peer applies later entries.
        let repeats = applied > model.start.index && applied == model.log.truncated().index;
        let requests = applied > model.start.index && applied == last;
        match self.between(0, 15) {
            0 if model.hard_state.vote == 0 => run.vote(self.between(1, 3)),
            0 => run.enter_next_term(),
            1 | 2 if committed < last => {
                run.replace_tail(self.between(committed + 1, last), entries)
            }
            3 if applied < last => run.repeat_entries(self.between(applied, last - 1), entries),
            4 if committed < last => run.commit(self.between(committed + 1, last)),
            5..=7 if applied < last => run.apply(self.between(1, last - applied)),
            8 | 9 if snapshot < applied => run.create_snapshot(),
            8..=10 if compacted < snapshot => run.compact(self.between(compacted + 1, snapshot)),
            11 => {
                let id = run.of_next_term(self.between(committed + 1, last + 3));
                let members = if self.between(0, 1) == 0 { joint_members } else { simple_members };
                run.receive_snapshot(id, members(self.new_ids()), commands(self.between(0, 2)))
            }
            12 if repeats || requests => run.receive_snapshot_at_applied(),
            13 | 14 => run.reopen(),
            _ => run.append(entries),
        }
    }

    fn read<F: Fixture>(&mut self, run: &mut Run<'_, F>) -> Checked {
        match self.between(0, 4) {
            0 => run.compare()?.ranges(),
            1 => run.compare()?.errors(),
            2 => run.compare()?.size_limits(),
            3 => run.read_snapshot(),
            _ => run.read_snapshots_reaching(),
        }
    }
}
