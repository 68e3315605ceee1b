//! Carries out a plan: the requests of clients, and the faults.

use super::cluster::{Cluster, Machine};
use super::finding::Verdict;
use super::network::{Faults, address};
use super::plan::{Action, MACHINES, Plan, TICK_MS};
use crate::member::{Member, Request};
use crate::options::Start;
use crate::wire::Call;

impl Cluster<'_> {
    pub(super) fn run(&mut self, plan: &Plan) -> Verdict {
        self.create(&Vec::from_iter(0..plan.founders), Start::New);
        let mut tick = 0;
        for step in &plan.steps {
            self.pass(step.tick - std::mem::replace(&mut tick, step.tick))?;
            self.recorder.iter().for_each(|recorder| recorder.note(&step.to_string()));
            self.act(step.machine, &step.action);
        }
        self.settle().map(drop)
    }

    pub(super) fn act(&mut self, machine: usize, action: &Action) {
        let Machine { member, crash_in_flush, paused_until_ms, .. } = &mut self.machines[machine];
        match *action {
            Action::Write(ref calls) => self.write(machine, calls, None),
            Action::WriteAsLeader(ref calls) => self.write_as_leaders(calls),
            Action::Retry { age } => {
                if let Some(call) = self.writes_with_keys.iter().nth_back(age) {
                    self.request(machine, Request::Write(call.clone()));
                }
            }
            Action::Read => drop(self.request(machine, Request::Read)),
            Action::Start(through) => self.start_newest(machine, Start::Join(address(through))),
            Action::Add(other) => {
                let id = other as u64 + 1;
                self.start_newest(other, Start::Wait(id));
                self.request(machine, Request::Add { id, address: address(other) });
            }
            Action::Remove(other) => {
                let id = self.identity(other).id;
                self.request(machine, Request::Remove(id));
            }
            Action::Crash => self.crash(machine),
            Action::CrashInFlush { written } => *crash_in_flush = Some(written),
            Action::Shutdown => member.iter_mut().for_each(|it| it.shut_down()),
            Action::Pause { ticks } => *paused_until_ms = self.now_ms + ticks * TICK_MS,
            Action::SetClock { offset_ms } => self.machines[machine].clock_offset_ms = offset_ms,
            Action::Partition(set) => self.network.faults.partition = set,
            Action::CutInbound => self.network.faults.cut_inbound |= 1 << machine,
            Action::Unreliable => self.network.faults.unreliable = true,
            Action::Heal => self.network.faults = Faults::default(),
            Action::Install(version) => self.install(machine, version),
            Action::Backup => self.back_up(machine),
            Action::Restore => self.restore(machine),
            Action::Recover => self.recover(machine),
            Action::Move => {
                let verdict = self.move_all();
                self.judge(|_| verdict);
            }
            Action::Wipe { set, are_survivors_down, ref calls } => {
                let verdict = self.lose_disks(set, are_survivors_down, calls);
                self.judge(|_| verdict);
            }
        }
    }

    pub(super) fn write(&mut self, machine: usize, calls: &[Call], term: Option<u64>) {
        let call = Call { term, ..calls[self.machines[machine].version].clone() };
        self.writes_with_keys.extend(call.idempotency_key.is_some().then(|| call.clone()));
        self.request(machine, Request::Write(call));
    }

    fn write_as_leaders(&mut self, calls: &[Call]) {
        for machine in 0..MACHINES {
            let status = self.machines[machine].member.as_deref().map(Member::status);
            if let Some(status) = status.filter(|it| it.leader == Some(it.id)) {
                self.write(machine, calls, Some(status.term));
            }
        }
    }
}
