//! What happens to a cluster under load: faults, upgrades, and requests of clients and operators.

use bytes::Bytes;
use raft_core::eraftpb::ConfChangeTransition::{Auto, Explicit, Implicit};
use raft_core::eraftpb::ConfChangeType::{AddLearnerNode, AddNode, RemoveNode};
use raft_core::eraftpb::{ConfChangeSingle, ConfChangeV2, ConfState};
use raft_test_support::{Fatal, Rng, all_members};

use super::{Cluster, FOREVER, RESTART_TICKS};
use crate::node::REFUSE;
use crate::peer::Call;
use crate::plan::{Target, WARM_UP_TICKS};

impl Cluster {
    pub(super) fn events(&mut self) -> Result<(), Fatal> {
        let mut rng = self.rng(0);
        if self.shared.now == WARM_UP_TICKS {
            self.begin_lasting_faults(&mut rng);
        }
        self.upgrade();
        self.crash_and_partition(&mut rng);
        self.write_and_read(&mut rng)?;
        self.transfer_and_change(&mut rng)
    }

    /// Falls back to any member if no peer has the role.
    fn pick(&self, target: Target, rng: &mut Rng) -> u64 {
        let any = rng.pick(&all_members(self.shared.safety.members()));
        let found = match target {
            Target::Any => None,
            Target::Leader => self.leader(),
            Target::Follower => self.running.keys().copied().find(|id| Some(*id) != self.leader()),
        };
        found.or(any).unwrap_or_default()
    }

    fn begin_lasting_faults(&mut self, rng: &mut Rng) {
        let only = self.shared.plan.slow_disk.map(|target| vec![self.pick(target, rng)]);
        self.slow_disks = only.unwrap_or_else(|| self.ids.clone());
        if self.shared.plan.loses_follower {
            self.stop(self.pick(Target::Follower, rng), self.shared.plan.load_ticks);
        }
        if self.shared.plan.loses_leader {
            self.stop(self.pick(Target::Leader, rng), FOREVER);
        }
        if self.shared.plan.adds_stopped_voter {
            self.stop(self.shared.plan.voters + 1, self.shared.plan.load_ticks);
        }
    }

    /// Restarts the peers at equal intervals, so that each mix of versions gets the same time.
    fn upgrade(&mut self) {
        let elapsed = self.shared.now - WARM_UP_TICKS;
        let due = elapsed * (self.ids.len() as u64 + 1) / self.shared.plan.load_ticks;
        if self.setup.upgrade.is_some() && due > self.upgraded {
            self.upgraded = due;
            self.stop(due, RESTART_TICKS);
        }
    }

    fn crash_and_partition(&mut self, rng: &mut Rng) {
        let ticks = rng.between(1, self.shared.plan.outage_ticks);
        if rng.chance(self.shared.plan.crash_rate) {
            self.stop(self.pick(Target::Any, rng), ticks);
        }
        if self.shared.now < self.heals_at {
            return;
        }
        self.network.heal();
        if rng.chance(self.shared.plan.partition_rate) {
            let group = [self.pick(Target::Any, rng), self.pick(Target::Any, rng)];
            self.shared.note(group[0], format_args!("cut off with {} for {ticks} ticks", group[1]));
            self.network.isolate(&self.ids, |id| group.contains(&id), rng.chance(250));
            self.heals_at = self.shared.now + ticks;
        }
    }

    fn write_and_read(&mut self, rng: &mut Rng) -> Result<(), Fatal> {
        let bytes = |number: u64| Bytes::copy_from_slice(&number.to_be_bytes());
        let times = |rate: u64, rng: &mut Rng| (rate + rng.below(1_000)) / 1_000;
        for _ in 0..times(self.shared.plan.write_rate, rng) {
            let id = self.pick(self.shared.plan.writer, rng);
            self.call(id, Call::Propose(bytes(rng.number())))?;
        }
        for _ in 0..times(self.shared.plan.read_rate, rng) {
            let id = self.pick(self.shared.plan.reader, rng);
            let context = bytes(self.shared.safety.ask(id));
            self.call(id, Call::Read(context))?;
        }
        Ok(())
    }

    fn transfer_and_change(&mut self, rng: &mut Rng) -> Result<(), Fatal> {
        let Some(leader) = self.leader() else { return Ok(()) };
        if rng.chance(self.shared.plan.transfer_rate) {
            let to = self.pick(Target::Any, rng);
            self.shared.note(leader, format_args!("transfer to {to}"));
            self.transferee = Some(to);
            self.call(leader, Call::Transfer(to))?;
        }
        let node_id = self.shared.plan.voters + 1;
        if self.shared.plan.adds_stopped_voter
            && !self.shared.safety.members().voters.contains(&node_id)
        {
            let changes = vec![ConfChangeSingle { change_type: AddNode.into(), node_id }];
            self.call(leader, Call::ProposeChange(ConfChangeV2 { changes, ..Default::default() }))?;
        }
        if rng.chance(self.shared.plan.change_rate)
            && let Some(change) = self.draw_change(&self.running[&leader].app.members, rng)
        {
            self.call(leader, Call::ProposeChange(change))?;
        }
        Ok(())
    }

    /// Draws only changes that fit `members`, so that each error of a change is the core's.
    fn draw_change(&self, members: &ConfState, rng: &mut Rng) -> Option<ConfChangeV2> {
        let mut change = ConfChangeV2::default();
        if !members.voters_outgoing.is_empty() {
            return (!members.auto_leave).then_some(change);
        }
        let stays = self.shared.plan.settings.preferred.or(rng.pick(&members.voters))?;
        let mut ids = self.ids.clone();
        ids.retain(|id| *id != stays && !self.shared.safety.was_removed(*id));
        for _ in 0..rng.between(1, 2) {
            let node_id = rng.pick(&ids)?;
            ids.retain(|id| *id != node_id);
            let other = if members.voters.contains(&node_id) { RemoveNode } else { AddNode };
            let kind = if rng.chance(300) { AddLearnerNode } else { other };
            change.changes.push(ConfChangeSingle { change_type: kind.into(), node_id });
        }
        change.set_transition(rng.pick(&[Auto, Auto, Implicit, Explicit])?);
        if rng.chance(self.shared.plan.refusal_permille) {
            change.context = REFUSE.into();
        }
        Some(change)
    }
}
