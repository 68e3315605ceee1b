//! Finds the bad disks of a cluster that a release up to 0.8.0 has saved.
//!
//! Those releases stored torn writes, corrupt records and wiped disks without their `DiskDamage`.
//! Most such peers refuse to start. The others start, and violate an invariant when they apply an
//! entry, which would end the run at every visit. So a copy of the cluster runs first.
//!
//! No trial shows all damage. If the rest ends a run later, the next start needs a trial again.

use prost::Message as _;
use raft_core::eraftpb::{Entry, EntryType};
use raft_core::proto::raft_cmdpb::RaftCmdRequest;
use raft_kv::{Engines, key_layout};
use raft_model::scenario::Scenario;

use super::{Resume, World};

/// A trial ends after this many events, even if no entry was applied.
const EVENTS_MAX: usize = 50_000;

#[derive(Clone, Copy, PartialEq, Eq)]
enum Trial {
    /// All running members have applied a new entry.
    Works,
    Stalls,
    Violates,
}

impl Resume {
    /// Marks the disks with an unreadable command, and the one or two further ones without which the
    /// cluster works. If there are none, or if others would do as well, it marks all as untrusted.
    pub fn mark_damage(&mut self, scenario: &Scenario) {
        let unreadable = self.disks.iter().filter(|(_, disk)| has_unreadable_command(disk));
        self.mark_inconsistent(&Vec::from_iter(unreadable.map(|(&id, _)| id)));
        // With a bug, a violation says nothing about the disks.
        if scenario.bug.is_some() || self.trial(scenario, &[]) != Trial::Violates {
            return;
        }
        let ids = || scenario.store_ids();
        let pairs = ids().flat_map(|a| ids().filter(move |b| *b > a).map(move |b| vec![a, b]));
        let explains = |suspects: &Vec<u64>| self.trial(scenario, suspects) == Trial::Works;
        let mut found: Vec<_> = ids().map(|id| vec![id]).filter(explains).collect();
        if found.is_empty() {
            found.extend(pairs.filter(explains));
        }
        match &found[..] {
            [bad] => self.mark_inconsistent(bad),
            _ => ids().for_each(|id| self.damage.entry(id).or_default().untrusted = true),
        }
    }

    fn mark_inconsistent(&mut self, ids: &[u64]) {
        ids.iter().for_each(|&id| self.damage.entry(id).or_default().inconsistent = true);
    }

    fn trial(&self, scenario: &Scenario, without: &[u64]) -> Trial {
        let mut resume = self.clone();
        resume.mark_inconsistent(without);
        // A snapshot would replace the records that the trial is about.
        let mut scenario = scenario.clone();
        scenario.settings.log_gc_entries = u32::MAX.into();
        let Ok(mut world) = World::resume(&scenario, resume) else { return Trial::Stalls };
        for _ in 0..EVENTS_MAX {
            if !world.step() {
                break;
            }
            if has_applied_new_entry(&world) {
                return Trial::Works;
            }
        }
        if world.violation().is_some() { Trial::Violates } else { Trial::Stalls }
    }
}

/// A peer decodes a command only when it applies it. As the leader it would first send it to all
/// others, and stop them, too.
fn has_unreadable_command(disk: &Engines) -> bool {
    let log = disk.raft.iter().filter(|(key, _)| key_layout::raft_log_index(key).is_some());
    log.filter_map(|(_, value)| Entry::decode(value.clone()).ok()).any(|it| {
        it.entry_type() == EntryType::EntryNormal && RaftCmdRequest::decode(it.data).is_err()
    })
}

/// A new leader appends an entry, and the invariants compare the stores that apply it.
fn has_applied_new_entry(world: &World) -> bool {
    let Some(leader) = world.leader().and_then(|id| world.node(id)?.peer()) else { return false };
    let last = leader.raft().log().last_index();
    let members = leader.region().peers.iter().filter_map(|member| world.node(member.store_id));
    let mut running = members.filter(|node| node.is_up());
    running.all(|node| node.peer().is_some_and(|peer| peer.storage().applied_index() == last))
}
