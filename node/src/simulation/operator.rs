//! What an operator does to a simulated cluster: upgrades, backups, and repairs after lost disks.

use std::path::PathBuf;
use std::rc::Rc;

use raft_kv::{MemEngine, PeerStorage, StoreRules};

use super::cluster::{Cluster, Machine};
use super::finding::{Verdict, ensure};
use super::network::address;
use super::plan::{MACHINES, TICK_MS};
use crate::backup::{self, Origin};
use crate::bootstrap::REGION;
use crate::limits::RETRY_TICKS;
use crate::member::Request;
use crate::options::Start;

/// Time for each member to greet the others, and to get their replies.
const GREETING_TICKS: u64 = RETRY_TICKS + 2;
/// Time for wiped members to form a cluster, if nothing stops them.
const FOUNDING_TICKS: u64 = 4 * RETRY_TICKS;

impl Cluster<'_> {
    pub(super) fn install(&mut self, machine: usize, version: usize) {
        let (present, wanted) = (self.program(machine), self.versions[version]);
        // A program that raises its version does not promise that the old one reads its rows.
        let reads_rows = wanted.version >= present.version || self.demands.may_panic;
        if reads_rows && wanted.format >= self.identity(machine).format() {
            self.crash(machine);
            self.machines[machine].version = version;
            self.restart(machine);
        }
    }

    /// A new machine gets the newest version that is in use.
    pub(super) fn start_newest(&mut self, machine: usize, start: Start) {
        if self.machines[machine].disk.kv.is_empty() {
            self.machines[machine].version =
                self.machines.iter().map(|it| it.version).max().unwrap_or(0);
        }
        self.start(machine, start);
    }

    pub(super) fn back_up(&mut self, machine: usize) {
        let member = self.machines[machine].member.as_ref().filter(|it| it.applied() > 0);
        let Some((member, state)) = member.and_then(|it| Some((it, it.state()?))) else { return };
        let origin = Origin { cluster: Some(member.cluster()), ..Origin::default() };
        let file = PathBuf::from(self.archive.backups.len().to_string());
        self.archive.backups.insert(file.clone(), backup::encode(backup::records(state), &origin));
        self.archive.last_backup = Some((file, self.oracle.reference.state_at(member.applied())));
    }

    /// Without a backup, the operator begins anew.
    pub(super) fn start_from_backup(&self) -> Start {
        self.archive.last_backup.clone().map_or(Start::New, |(file, _)| Start::Restore(file))
    }

    pub(super) fn restore(&mut self, machine: usize) {
        let state = self.archive.last_backup.clone().map(|(_, state)| state);
        self.replace_cluster(machine, self.start_from_backup());
        self.judge(|oracle| oracle.replace_cluster(state.unwrap_or_default(), true));
    }

    pub(super) fn recover(&mut self, machine: usize) {
        let has_log = |it: &usize| {
            PeerStorage::open(&self.machines[*it].disk, REGION, StoreRules::default())
                .is_ok_and(|storage| storage.is_initialized())
        };
        let survivors = Vec::from_iter((0..MACHINES).filter(has_log));
        // `--recover` refuses a folder that does not know its cluster yet.
        if survivors.iter().any(|&it| self.identity(it).cluster == 0) {
            return;
        }
        let mut folders = Vec::new();
        for survivor in survivors {
            let folder = PathBuf::from(self.archive.folders.len().to_string());
            self.archive.folders.insert(folder.clone(), self.machines[survivor].disk.clone());
            folders.push(folder);
        }
        self.replace_cluster(machine, Start::Recover(folders));
        let state = MemEngine::from_iter(backup::records(&self.machines[machine].disk.kv));
        self.judge(|oracle| oracle.replace_cluster(Rc::new(state), false));
    }

    /// Stops and wipes all machines. Then `first` founds a cluster, and two others join it.
    fn replace_cluster(&mut self, first: usize, start: Start) {
        (0..MACHINES).for_each(|machine| self.wipe(machine));
        self.network.drop_all_packets();
        self.end_recording("the operator replaces the cluster");
        self.start_newest(first, start);
        for machine in (0..MACHINES).filter(|&it| it != first).take(2) {
            self.start_newest(machine, Start::Join(address(first)));
        }
    }

    /// A node can be stopped only by a survivor that has met it and reaches it. So the network
    /// heals first, and clients read only while the survivors run.
    pub(super) fn lose_disks(
        &mut self,
        set: u8,
        are_survivors_late: bool,
        restores: bool,
    ) -> Verdict {
        self.machines.iter_mut().for_each(|it| it.paused_until_ms = 0);
        self.settle()?;
        self.network.drop_all_packets();
        self.pass(FOUNDING_TICKS)?;
        let members = self.settle()?.members;
        let ids: [u64; MACHINES] = std::array::from_fn(|it| self.identity(it).id);
        let machines =
            (0..MACHINES).filter(|&it| members.iter().any(|member| member.address == address(it)));
        let (wiped, survivors): (Vec<_>, Vec<_>) = machines.partition(|it| set >> it & 1 == 1);
        let Some(&survivor) = survivors.first() else {
            self.restore(0);
            return Ok(());
        };
        self.end_recording("disks are wiped");
        (0..MACHINES).filter(|it| !survivors.contains(it)).for_each(|it| self.wipe(it));
        let lines = self.machines.each_ref().map(|it| it.start.clone());
        if restores && let Some(&first) = wiped.first() {
            self.back_up(survivor);
            self.machines[first].start = self.start_from_backup();
        }
        wiped.iter().for_each(|&it| self.start(it, self.machines[it].start.clone()));
        if are_survivors_late {
            let until_ms = self.now_ms + FOUNDING_TICKS * TICK_MS;
            survivors.iter().for_each(|&it| self.machines[it].paused_until_ms = until_ms);
            self.pass(FOUNDING_TICKS + GREETING_TICKS)?;
        }
        // The second time, a supervisor has restarted those that stopped.
        for ticks in [GREETING_TICKS, FOUNDING_TICKS] {
            for &machine in &wiped {
                self.restart(machine);
                self.request(machine, Request::Read);
            }
            self.pass(ticks)?;
        }
        // Some keep what those starts have left on their disks. But a majority of the founders may
        // have begun a cluster, whose folders only the operator can give up.
        let listed = wiped.iter().filter(|&&it| matches!(lines[it], Start::Fixed(..))).count();
        let wipes_all = restores
            || survivors.len() <= wiped.len()
            || 2 * listed > self.identity(survivor).founders.len();
        wiped
            .iter()
            .filter(|&it| wipes_all || it % 2 == survivor % 2)
            .for_each(|&it| self.wipe(it));
        wiped.iter().for_each(|&it| self.crash(it));
        if survivors.len() <= wiped.len() {
            self.recover(survivor);
            return Ok(());
        }
        wiped.iter().for_each(|&it| _ = self.request(survivor, Request::Remove(ids[it])));
        self.pass(FOUNDING_TICKS)?;
        wiped.iter().for_each(|&it| self.machines[it].start = lines[it].clone());
        self.replace_with_old_command_lines(&wiped, &survivors)
    }

    /// A removed member whose list of peers has a survivor must join again by itself. Any other
    /// founder must serve nothing, and the operator tells it to join.
    fn replace_with_old_command_lines(
        &mut self,
        removed: &[usize],
        survivors: &[usize],
    ) -> Verdict {
        let has_survivor =
            |peers: &[String]| survivors.iter().any(|&it| peers.contains(&address(it)));
        for &machine in removed {
            self.machines[machine].version = self.versions.len() - 1;
            self.start(machine, self.machines[machine].start.clone());
            self.request(machine, Request::Read);
        }
        self.pass(3 * FOUNDING_TICKS)?;
        for &machine in removed {
            if self.machines[machine].member.as_ref().is_none_or(|it| it.applied() == 0) {
                let Machine { start, error, .. } = &self.machines[machine];
                ensure(!matches!(start, Start::Fixed(_, peers) if has_survivor(peers)), || {
                    format!("node {} did not rejoin after its removal: {error:?}", machine + 1)
                })?;
                self.wipe(machine);
                self.start_newest(machine, Start::Join(address(survivors[0])));
            }
        }
        Ok(())
    }

    /// A recording shows one cluster, whose members keep their disks.
    fn end_recording(&mut self, reason: &str) {
        if let Some(recorder) = self.recorder.take() {
            recorder.note(&format!("{reason}; the rest of the run is not recorded"));
        }
    }
}
