//! Keeps examples away from the user's keys.
//!
//! Cards, shortcuts, workloads and the automatic client each have their usual keys, such as `a`.
//! Once a key is the user's, they take a numbered one instead, such as `a2`. A key is the user's if
//! the run began with it, or if they have written or deleted it on any branch.

use std::collections::BTreeSet;

use bytes::Bytes;
use raft_model::scenario::{Command, Op, REGULAR_KEYS};
use raft_world::World;

use super::Simulation;
use crate::replicas::Replicas;
use crate::request_keys::written_keys;
use crate::suggestions::{EXAMPLE_KEY, next_value, next_write};

#[derive(Clone)]
pub(super) struct UserKeys(BTreeSet<Bytes>);

impl UserKeys {
    /// The keys on the disks and in the commands of a link, except those of the automatic client.
    pub(super) fn at_start(world: &World) -> Self {
        let mut keys = Self(BTreeSet::new());
        if let Some(replicas) = world.scenario().start.as_ref().and_then(|_| Replicas::of(world)) {
            keys.0.extend(replicas.possible_keys());
        }
        if world.writes_every_us() > 0 {
            writer_keys(world).iter().for_each(|key| _ = keys.0.remove(key.as_bytes()));
        }
        world.scenario().commands.iter().for_each(|timed| keys.add(&timed.command));
        keys
    }

    fn add(&mut self, command: &Command) {
        if let Command::Request { op, .. } = command {
            self.0.extend(written_keys(op).map(|key| Bytes::copy_from_slice(key.as_bytes())));
        }
    }

    /// Returns `usual`, or else the first of `usual2`, `usual3` and so on that is not the user's.
    pub(super) fn free(&self, usual: &str) -> String {
        let (mut key, mut number) = (usual.to_owned(), 1);
        while self.0.contains(key.as_bytes()) {
            number += 1;
            key = format!("{usual}{number}");
        }
        key
    }
}

impl Simulation {
    pub fn note_user_keys(&mut self, commands: &[Command]) {
        commands.iter().for_each(|command| self.user_keys.add(command));
    }

    /// Lets examples write `key`, because a lesson's task is about it.
    pub fn release_key(&mut self, key: &str) {
        self.user_keys.0.remove(key.as_bytes());
    }

    pub fn holds_user_keys(&self) -> bool {
        !self.user_keys.0.is_empty()
    }

    /// A command that the page has worded, with free keys in place of its usual ones.
    pub fn with_free_keys(&self, command: &Command) -> Command {
        let mut command = command.clone();
        match &mut command {
            // A puzzle's goal is about its own keys, and the code editor's run has none of the user's.
            _ if self.is_puzzle() || self.is_recording() => {}
            Command::Request { op: Op::Put { key, value }, .. } => {
                let is_counted = key == EXAMPLE_KEY;
                *key = self.user_keys.free(key);
                if is_counted {
                    *value = next_value(self.world(), key);
                }
            }
            Command::WriteEvery { every_us: 1.., keys } => *keys = self.free_writer_keys(),
            _ => {}
        }
        command
    }

    /// The write that a card would send now, as `a=1`.
    pub fn next_write_text(&self) -> String {
        match self.with_free_keys(&next_write(self.world())) {
            Command::Request { op: Op::Put { key, value }, .. } => format!("{key}={value}"),
            _ => String::new(),
        }
    }

    fn free_writer_keys(&self) -> Vec<String> {
        writer_keys(self.world()).iter().map(|key| self.user_keys.free(key)).collect()
    }

    /// The command that gets the automatic client out of the way of `commands`.
    ///
    /// The client that a run begins with stops when the user begins to use the store. One that they
    /// have started goes on, with free keys. Either gives up a write to a key that it has lost.
    pub fn change_of_writer(&self, commands: &[Command]) -> Option<Command> {
        let uses_store = |it: &Command| matches!(it, Command::Request { op, .. } if !op.is_admin());
        if !commands.iter().any(uses_store) {
            return None;
        }
        let (world, keys) = (self.world(), self.free_writer_keys());
        let mut done = world.scenario().commands.iter();
        let is_chosen = done.any(|timed| matches!(timed.command, Command::WriteEvery { .. }));
        let every_us = if is_chosen { world.writes_every_us() } else { 0 };
        if keys != writer_keys(world) && (every_us > 0 || world.has_regular_write()) {
            return Some(Command::WriteEvery { every_us, keys });
        }
        (every_us != world.writes_every_us()).then(|| Command::write_every(0))
    }
}

fn writer_keys(world: &World) -> Vec<String> {
    match world.named_regular_keys() {
        [] => REGULAR_KEYS.map(String::from).into(),
        named => named.to_vec(),
    }
}

#[cfg(test)]
mod tests {
    use raft_model::scenario::Scenario;
    use raft_world::timeline::workload::{WorkloadKind, WorkloadSettings};

    use super::*;

    /// All keys that an example usually writes.
    const USUAL: [&str; 8] = ["a", "x", "y", "z", "counter", "k1", "k2", "k3"];

    fn run() -> Simulation {
        let mut run = Simulation::new(&Scenario::new(1), false).unwrap();
        play(&mut run);
        run
    }

    fn play(run: &mut Simulation) {
        run.run_until(run.world().now_us() + 2_000_000, || true);
    }

    fn press(run: &mut Simulation, command: &Command) {
        run.apply_gesture(&[run.with_free_keys(command)]).unwrap();
    }

    /// The value is one that a card writes, too.
    fn write_usual_keys(run: &mut Simulation) {
        for key in USUAL {
            run.apply_own(&[Command::request(Op::Put { key: key.into(), value: "1".into() })])
                .unwrap();
        }
    }

    fn start_examples(run: &mut Simulation) {
        press(run, &Command::write_every(100_000));
        for kind in WorkloadKind::ALL {
            run.start_workload(WorkloadSettings { kind, ..WorkloadSettings::default() }).unwrap();
        }
        for _ in 0..2 {
            press(run, &next_write(run.world()));
        }
    }

    fn value(run: &Simulation, key: &str) -> Option<Bytes> {
        Replicas::of(run.world()).unwrap().newest.get(key.as_bytes()).cloned()
    }

    fn assert_spared(run: &mut Simulation) {
        play(run);
        assert_eq!(USUAL.map(|key| value(run, key)), USUAL.map(|_| Some("1".into())));
        assert!(["x2", "y2", "z2"].iter().any(|key| value(run, key).is_some()), "nothing ran");
    }

    fn reloaded(run: &Simulation) -> Simulation {
        Simulation::load(&run.stored_data(), false).unwrap().unwrap()
    }

    #[test]
    fn examples_spare_keys_that_are_written_or_still_on_their_way() {
        let mut run = run();
        write_usual_keys(&mut run);
        start_examples(&mut run);
        assert_spared(&mut run);
        assert_eq!(run.next_write_text(), "a2=3");
    }

    #[test]
    fn examples_spare_the_keys_of_an_earlier_visit_and_of_a_link() {
        let mut run = run();
        write_usual_keys(&mut run);
        play(&mut run);
        let mut linked = Simulation::new(run.world().scenario(), false).unwrap();
        linked.run_until(run.world().now_us(), || true);
        for mut run in [reloaded(&run), linked] {
            start_examples(&mut run);
            assert_spared(&mut run);
        }
    }

    #[test]
    fn running_clients_leave_a_key_that_the_user_takes_also_after_a_reload() {
        let mut run = run();
        start_examples(&mut run);
        play(&mut run);
        // The second round comes after the requests that were on their way.
        for _ in 0..2 {
            write_usual_keys(&mut run);
            play(&mut run);
        }
        assert_spared(&mut run);
        let mut run = reloaded(&run);
        assert_eq!(run.world().named_regular_keys(), ["x2", "y2", "z2"]);
        assert!(run.world().writes_every_us() > 0 && !run.was_changed_by_user());
        assert_spared(&mut run);
    }

    #[test]
    fn the_automatic_client_does_not_retry_a_write_to_a_key_that_the_user_has_taken() {
        for (seed, is_chosen) in (0..8).flat_map(|seed| [(seed, false), (seed, true)]) {
            let mut scenario = Scenario::new(seed);
            scenario.settings.write_every_us = 100_000;
            let mut run = Simulation::new(&scenario, false).unwrap();
            if is_chosen {
                // As in a link of 0.8.0, which names no keys.
                run.apply(Command::write_every(100_000)).unwrap();
            }
            play(&mut run);
            let old = run.world().leader().unwrap();
            run.apply(Command::Crash { peer: old }).unwrap();
            while run.world().leader().is_none_or(|it| it == old) {
                run.step(1);
            }
            for key in REGULAR_KEYS {
                let (op, to) =
                    (Op::Put { key: key.into(), value: "mine".into() }, run.world().leader());
                run.apply_own(&[Command::Request { client: 0, op, to }]).unwrap();
            }
            (0..3).for_each(|_| play(&mut run));
            let values = REGULAR_KEYS.map(|key| value(&run, key));
            assert_eq!(values, REGULAR_KEYS.map(|_| Some("mine".into())), "seed {seed}");
        }
    }

    #[test]
    fn a_card_in_the_past_does_not_free_a_key_of_the_kept_branch() {
        let mut run = run();
        let before = run.timeline.moment();
        write_usual_keys(&mut run);
        play(&mut run);
        run.timeline.go_to(before);
        start_examples(&mut run);
        run.return_to_kept_branch();
        start_examples(&mut run);
        assert_spared(&mut run);
    }

    #[test]
    fn a_fresh_cluster_has_the_same_run_with_named_keys_as_without() {
        let (mut named, mut plain) = (run(), run());
        press(&mut named, &Command::write_every(100_000));
        plain.apply(Command::write_every(100_000)).unwrap();
        play(&mut named);
        play(&mut plain);
        assert_eq!(named.world().digest(), plain.world().digest());
        assert_eq!(named.next_write_text(), "a=1");
    }
}
