//! `raft-recorder` records clusters of both libraries, and `raft-recording` judges the result.

use std::collections::BTreeSet;
use std::path::Path;
use std::{fs, io, mem};

use raft_recorder::{Recorder, entries, message, state};
use raft_recording::{Action, Recording};

const PEERS: [u64; 3] = [1, 2, 3];

/// A node with the loop that an application of its library has.
trait Node: Sized {
    type Message;
    /// Starts from the disk of `crashed`, or from an empty one.
    fn start(id: u64, crashed: Option<&Self>, recorder: &Recorder) -> Self;
    fn recorded(message: &Self::Message) -> raft_recorder::Message;
    fn step(&mut self, message: Self::Message);
    fn campaign(&mut self);
    fn tick(&mut self);
    fn propose(&mut self, data: &[u8]);
    fn compact(&mut self, recorder: &Recorder);
    fn handle_ready(&mut self, recorder: &Recorder) -> Vec<Self::Message>;
}

type RaftCore = raft_core::RawNode<raft_core::MemStorage>;
type RaftRs = raft::RawNode<raft::storage::MemStorage>;

impl Node for RaftCore {
    type Message = raft_core::eraftpb::Message;

    fn start(id: u64, crashed: Option<&Self>, recorder: &Recorder) -> Self {
        let config =
            raft_core::Config { pre_vote: true, check_quorum: false, ..raft_core::Config::new(id) };
        let empty = || raft_core::MemStorage::with_voters(PEERS);
        let node =
            Self::new(&config, crashed.map_or_else(empty, |old| old.store().clone())).unwrap();
        let state = state!(node.raft().hard_state(), node.raft().role());
        recorder
            .change(id)
            .start()
            .state(state)
            .append(entries!(node.raft().log().all_entries().unwrap()));
        node
    }

    fn recorded(message: &Self::Message) -> raft_recorder::Message {
        message!(message)
    }

    fn step(&mut self, message: Self::Message) {
        self.step(message).unwrap();
    }

    fn campaign(&mut self) {
        self.campaign().unwrap();
    }

    fn tick(&mut self) {
        self.tick().unwrap();
    }

    fn propose(&mut self, data: &[u8]) {
        self.propose(data.to_vec()).unwrap();
    }

    fn compact(&mut self, recorder: &Recorder) {
        let index = self.raft().log().applied();
        recorder.change(self.raft().id()).compact(index, self.raft().log().term(index).unwrap());
        self.store_mut().create_snapshot(index, None, vec![0]).unwrap();
        self.store_mut().compact(index).unwrap();
    }

    fn handle_ready(&mut self, recorder: &Recorder) -> Vec<Self::Message> {
        if !self.has_ready() {
            return Vec::new();
        }
        let mut ready = self.ready().unwrap();
        let mut change = recorder.change(self.raft().id());
        change.state(state!(self.raft().hard_state(), self.raft().role()));
        if let Some(snapshot) = ready.snapshot.take() {
            let end = snapshot.metadata.as_ref().unwrap();
            change.install_snapshot(end.index, end.term);
            self.store_mut().apply_snapshot(*snapshot).unwrap();
        }
        self.store_mut().append(&ready.entries).unwrap();
        if let Some(state) = ready.hard_state {
            self.store_mut().set_hard_state(state);
        }
        let messages = mem::take(&mut ready.messages);
        change.append(entries!(ready.entries)).apply(entries!(ready.committed_entries));
        change.send(messages.iter().map(Self::recorded));
        self.advance(ready).unwrap();
        messages
    }
}

impl Node for RaftRs {
    type Message = raft::eraftpb::Message;

    fn start(id: u64, crashed: Option<&Self>, recorder: &Recorder) -> Self {
        let config = raft::Config { pre_vote: true, ..raft::Config::new(id) };
        let empty = || raft::storage::MemStorage::new_with_conf_state((PEERS, []));
        let store = crashed.map_or_else(empty, |old| old.store().clone());
        let node =
            Self::new(&config, store, &slog::Logger::root(slog::Discard, slog::o!())).unwrap();
        let state = state!(node.raft.hard_state(), node.raft.state);
        recorder.change(id).start().state(state).append(entries!(node.raft.raft_log.all_entries()));
        node
    }

    fn recorded(message: &Self::Message) -> raft_recorder::Message {
        message!(message)
    }

    fn step(&mut self, message: Self::Message) {
        self.step(message).unwrap();
    }

    fn campaign(&mut self) {
        self.campaign().unwrap();
    }

    fn tick(&mut self) {
        self.tick();
    }

    fn propose(&mut self, data: &[u8]) {
        self.propose(Vec::new(), data.to_vec()).unwrap();
    }

    fn compact(&mut self, recorder: &Recorder) {
        // This storage keeps the entry that it is compacted to.
        let index = self.raft.raft_log.applied - 1;
        recorder.change(self.raft.id).compact(index, self.raft.raft_log.term(index).unwrap());
        self.store().wl().compact(index + 1).unwrap();
    }

    fn handle_ready(&mut self, recorder: &Recorder) -> Vec<Self::Message> {
        if !self.has_ready() {
            return Vec::new();
        }
        let mut ready = self.ready();
        let mut change = recorder.change(self.raft.id);
        if let Some(end) = ready.snapshot().metadata.as_ref() {
            change.install_snapshot(end.index, end.term);
            self.store().wl().apply_snapshot(ready.snapshot().clone()).unwrap();
        }
        self.store().wl().append(ready.entries()).unwrap();
        change.append(entries!(ready.entries())).apply(entries!(ready.committed_entries()));
        let mut messages = [ready.take_messages(), ready.take_persisted_messages()].concat();
        let mut light = self.advance(ready);
        self.store().wl().set_hardstate(self.raft.hard_state());
        messages.append(&mut light.take_messages());
        change.state(state!(self.raft.hard_state(), self.raft.state));
        change.apply(entries!(light.committed_entries())).send(messages.iter().map(Self::recorded));
        self.advance_apply();
        messages
    }
}

/// Only the leader ticks, so no random timeout decides anything.
struct Cluster<N> {
    nodes: [N; 3],
    recorder: Recorder,
    now_us: u64,
    cut_off: u64,
}

impl<N: Node> Cluster<N> {
    fn node(&mut self, id: u64) -> &mut N {
        &mut self.nodes[usize::try_from(id - 1).unwrap()]
    }

    fn settle(&mut self) {
        for _ in 0..12 {
            let sent: Vec<_> =
                self.nodes.iter_mut().flat_map(|node| node.handle_ready(&self.recorder)).collect();
            self.now_us += 5_000;
            self.recorder.set_time_us(self.now_us);
            for message in sent {
                let recorded = N::recorded(&message);
                if ![recorded.from, recorded.to].contains(&self.cut_off) {
                    self.recorder.receive(recorded);
                    self.node(recorded.to).step(message);
                }
            }
        }
    }

    fn elect(&mut self, id: u64) {
        self.node(id).campaign();
        self.settle();
    }

    fn write(&mut self, leader: u64, data: &[u8]) {
        self.recorder.change(leader).propose(data);
        self.node(leader).propose(data);
        for _ in 0..3 {
            self.node(leader).tick();
            self.settle();
        }
    }
}

/// Two elections, an entry that is lost, a restart and a snapshot.
fn record<N: Node>(name: &str, keeps_disk: bool) -> Recording {
    let path = Path::new(env!("CARGO_TARGET_TMPDIR")).join(format!("{name}.jsonl"));
    let recorder = Recorder::create(&path, name).unwrap();
    recorder.set_time_us(0);
    let nodes = PEERS.map(|id| N::start(id, None, &recorder));
    let mut cluster = Cluster { nodes, recorder: recorder.clone(), now_us: 0, cut_off: 0 };
    cluster.elect(1);
    cluster.write(1, b"x=\"1\"");
    cluster.cut_off = 1;
    recorder.partition(&[&[2, 3]]);
    cluster.write(1, b"lost");
    recorder.change(3).crash();
    *cluster.node(3) = N::start(3, keeps_disk.then_some(cluster.node(3)), &recorder);
    cluster.elect(2);
    cluster.write(2, &[0xff, 0]);
    cluster.write(2, &[0xff, 1]);
    cluster.node(2).compact(&recorder);
    cluster.cut_off = 0;
    recorder.heal();
    cluster.write(2, b"y=1");
    cluster.write(2, b"last");
    recorder.finish().unwrap();
    Recording::read(&fs::read_to_string(path).unwrap()).unwrap()
}

fn assert_complete_and_sound(recording: &Recording) {
    assert_eq!(recording.problems(), []);
    assert!(recording.violations().is_empty(), "{:?}", recording.violations());
    let (mut commands, mut finished, mut installed) =
        (BTreeSet::new(), BTreeSet::new(), Vec::new());
    for event in recording.events() {
        match &event.action {
            Action::Apply { peer, snapshot: true, .. } => installed.push(*peer),
            Action::Apply { peer, command: Some(command), .. } if !command.is_empty() => {
                commands.insert(&**command);
                finished.extend((&**command == "last").then_some(*peer));
            }
            _ => {}
        }
    }
    assert_eq!((finished, installed), (PEERS.into(), vec![1]));
    assert!(commands.len() == 5 && commands.contains("x=\"1\""), "{commands:?}");
    assert!(recording.events().iter().any(|event| matches!(event.action, Action::Receive { .. })));
}

#[test]
fn a_cluster_of_raft_core_is_recorded() {
    assert_complete_and_sound(&record::<RaftCore>("raft-core", true));
}

#[test]
fn a_cluster_of_raft_rs_is_recorded() {
    assert_complete_and_sound(&record::<RaftRs>("raft-rs", true));
}

#[test]
fn a_peer_that_loses_its_disk_breaks_a_rule() {
    assert!(!record::<RaftRs>("lost-disk", false).violations().is_empty());
}

#[test]
fn a_full_disk_is_reported_at_the_end() {
    let recorder = Recorder::new(io::Cursor::new([0; 100]), "full");
    recorder.finish().unwrap();
    recorder.note(&"long ".repeat(20));
    assert_eq!(recorder.finish().unwrap_err().kind(), io::ErrorKind::WriteZero);
}
