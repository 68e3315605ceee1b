//! The whole life of a cluster whose founders keep their command lines. Members are replaced, the
//! cluster is restored and moves, and then a second cluster gets the old addresses.

use std::mem::{swap, take};
use std::panic::catch_unwind;

use super::*;
use crate::simulation::plan::MACHINES;

/// The machines to which the cluster moves.
const NEW: [usize; 2] = [3, 4];
const SPARE: usize = 5;

fn usual_line(machine: usize) -> Start {
    Start::Fixed(machine as u64 + 1, THREE.map(address).into())
}

struct Life {
    cluster: Cluster<'static>,
    rng: Rng,
    /// The machines of the current members.
    machines: Vec<usize>,
    /// The machine that has joined a restored cluster last, after a spare one. Its id is no position.
    late: Option<usize>,
    writes: u64,
}

impl Life {
    fn shuffled(&mut self, machines: &[usize]) -> Vec<usize> {
        let mut machines = machines.to_vec();
        machines.sort_by_cached_key(|_| self.rng.number());
        machines
    }

    fn write_at(&mut self, machine: usize) {
        self.cluster.pass(20).unwrap();
        let it = &self.cluster.machines[machine];
        assert!(it.member.is_some(), "machine {machine} has stopped: {:?}", it.error);
        self.writes += 1;
        assert_eq!(self.cluster.ask(machine, write(0)).unwrap(), self.writes.to_string());
        assert_eq!(self.cluster.settle().unwrap().members.len(), self.machines.len());
    }

    fn add(&mut self, machine: usize, start: Start) {
        self.cluster.start(machine, start);
        self.machines.push(machine);
        self.write_at(machine);
    }

    fn join(&mut self, machine: usize) {
        self.add(machine, Start::Join(address(self.machines[0])));
    }

    fn retire(&mut self, machine: usize) {
        let id = self.cluster.status(machine).id;
        self.machines.retain(|&it| it != machine);
        self.cluster.wipe(machine);
        self.cluster.ask(self.machines[0], Request::Remove(id)).unwrap();
        self.cluster.pass(2 + self.rng.below(20u64)).unwrap();
    }

    fn replace(&mut self, machine: usize) {
        self.retire(machine);
        if self.late == Some(machine) {
            self.join(machine);
            return self.restart_with_usual_lines();
        }
        self.add(machine, usual_line(machine));
    }

    /// Restores or recovers on any machine, and lets the others join in any order.
    fn rebuild(&mut self) {
        self.cluster.back_up(0);
        self.cluster.archive.folders.insert("old".into(), self.cluster.machines[0].disk.clone());
        let (file, state) = self.cluster.archive.last_backup.clone().unwrap();
        take(&mut self.machines).into_iter().for_each(|it| self.cluster.wipe(it));
        self.cluster.network.drop_all_packets();
        self.cluster.oracle.replace_cluster(state, true).unwrap();
        let (recovers, has_spare) = (self.rng.below(2) == 0, self.rng.below(3) == 0);
        let order = self.shuffled(if has_spare { &[0, 1, 2, SPARE] } else { &THREE });
        self.add(
            order[0],
            if recovers { Start::Recover(vec!["old".into()]) } else { Start::Restore(file) },
        );
        order[1..].iter().for_each(|&it| self.join(it));
        self.late = order.get(THREE.len()).copied();
        if has_spare {
            self.retire(SPARE);
        }
        self.restart_with_usual_lines();
    }

    fn restart_with_usual_lines(&mut self) {
        self.cluster.pass(10).unwrap();
        let ids = THREE.map(|it| self.cluster.status(it).id);
        THREE.into_iter().for_each(|it| self.cluster.crash(it));
        for machine in THREE {
            self.cluster.machines[machine].start = usual_line(machine);
            self.cluster.restart(machine);
            let it = &self.cluster.machines[machine];
            assert!(it.member.is_some(), "the usual line fails: {:?}", it.error);
            for member in self.cluster.status(machine).members {
                let place = ids.iter().position(|&id| id == member.id);
                assert!(
                    place.is_none_or(|it| address(it) == member.address),
                    "{member:?} in {ids:?}"
                );
            }
        }
        self.write_at(0);
    }

    fn move_away(&mut self) {
        NEW.into_iter().for_each(|it| self.join(it));
        let order = self.shuffled(&THREE);
        self.retire(order[0]);
        // One listed peer is left.
        if self.cluster.identity(order[2]).founders.is_empty() {
            // A restored cluster has no list, so a greeting from a new machine may stop the node.
            self.retire(order[1]);
            self.join(order[1]);
        } else {
            self.replace(order[1]);
        }
        order[1..].iter().for_each(|&it| self.retire(it));
    }

    /// Runs both clusters on one network. Each has its own oracle.
    fn pass_beside(&mut self, second: &mut Cluster<'_>, ticks: u64) {
        for _ in 0..ticks {
            second.now_ms = self.cluster.now_ms;
            self.cluster.pass(1).unwrap();
            swap(&mut self.cluster.network, &mut second.network);
            second.pass(1).unwrap();
            swap(&mut self.cluster.network, &mut second.network);
        }
        assert_eq!(self.cluster.status(NEW[0]).members.len(), NEW.len(), "strangers have joined");
    }

    fn reuse_old_addresses(&mut self) {
        let mut second = Cluster::empty(self.rng.number());
        // A paused machine leaves its packets to the other cluster.
        for machine in 0..MACHINES {
            let other = if NEW.contains(&machine) { &mut second } else { &mut self.cluster };
            other.machines[machine].paused_until_ms = u64::MAX;
        }
        let joins = self.rng.below(2) == 0;
        if joins {
            second.start(SPARE, Start::New);
            self.pass_beside(&mut second, 40);
            self.abandon_if_stopped(&mut second, SPARE);
        }
        for machine in self.shuffled(&THREE) {
            second.start(
                machine,
                if joins { Start::Join(address(SPARE)) } else { usual_line(machine) },
            );
            let ticks = self.rng.below(15);
            self.pass_beside(&mut second, ticks);
        }
        self.pass_beside(&mut second, 30);
        if !joins {
            THREE.into_iter().for_each(|it| self.abandon_if_stopped(&mut second, it));
        }
        for (count, machine) in (1..).zip(THREE) {
            let request = second.request(machine, write(0));
            let reply = (0..200).find_map(|_| {
                self.pass_beside(&mut second, 1);
                second.oracle.replies.remove(&request)
            });
            assert_eq!(reply, Some(Ok(count.to_string())), "{:?}", second.machines[machine].error);
        }
        self.write_at(NEW[0]);
    }

    fn abandon_if_stopped(&self, second: &mut Cluster<'static>, founder: usize) {
        if second.machines[founder].member.is_none() {
            assert!(
                ["--join", "--abandon-cluster"]
                    .iter()
                    .all(|it| second.has_stopped_with(founder, it))
            );
            second.machines[founder].abandon_cluster = self.cluster.oracle.cluster();
            second.restart(founder);
        }
    }
}

fn live(seed: u64) {
    let (cluster, rng) = (Cluster::of_three(seed), Rng::new(seed));
    let mut life = Life { cluster, rng, machines: THREE.into(), late: None, writes: 1 };
    for _ in 0..life.rng.below(5) {
        match life.rng.below(6) {
            machine @ 0..3 => life.replace(machine),
            3 => life.restart_with_usual_lines(),
            _ => life.rebuild(),
        }
    }
    life.move_away();
    life.reuse_old_addresses();
}

fn check_lives(seeds: u64) {
    let failed = Vec::from_iter((0..seeds).filter(|&seed| catch_unwind(|| live(seed)).is_err()));
    assert!(failed.is_empty(), "these seeds fail: {failed:?}");
}

#[test]
#[ignore = "slow: cargo xtask test slow"]
fn the_usual_command_lines_last_and_no_write_reaches_another_cluster() {
    check_lives(std::env::var("NODE_SEEDS").map_or(100, |seeds| seeds.parse().unwrap()));
}

#[test]
fn the_usual_command_lines_last_with_a_few_seeds() {
    check_lives(4);
}
