//! The recipes of `docs/library.md` for a lost disk and a lost majority, step by step.

use std::collections::BTreeMap;

use raft_core::eraftpb::ConfChangeType::{self, AddLearnerNode, AddNode, RemoveNode};
use raft_core::eraftpb::{
    ConfChange, ConfChangeSingle, ConfChangeTransition, ConfChangeV2, ConfState, Entry, HardState,
    Message, Snapshot, SnapshotMetadata,
};
use raft_core::{
    Config, EntryId, Malformed, MemStorage, RawNode, Result, StartError, Storage, conf_change_of,
};

use super::cluster::{Cluster, Peer, config, machine_of};

/// The survivor with the newest log among those that have every entry known to be committed.
fn choose_survivor<S: Storage>(survivors: &[RawNode<S>]) -> Result<Option<&RawNode<S>>> {
    let mut committed = EntryId::default();
    for log in survivors.iter().map(|peer| peer.raft().log()) {
        committed = committed.max(EntryId::new(log.term(log.committed())?, log.committed()));
    }
    let complete = survivors.iter().filter(|peer| peer.raft().log().holds(committed));
    Ok(complete.max_by_key(|peer| peer.raft().log().last_id().ok()))
}

/// The storage of the only voter of a new cluster. `text` is the survivor's state machine.
fn recover<S: Storage>(survivor: &RawNode<S>, mut text: String, id: u64) -> Result<MemStorage> {
    let log = survivor.raft().log();
    let EntryId { term, index } = log.last_id()?;
    for entry in log.slice(log.applied() + 1, index + 1, u64::MAX)? {
        if conf_change_of(&entry)?.is_none() {
            text.push_str(&String::from_utf8_lossy(&entry.data));
        }
    }
    let conf_state = Some(ConfState { voters: vec![id], ..ConfState::default() });
    let metadata = Some(SnapshotMetadata { conf_state, index, term });
    let mut storage = MemStorage::new();
    storage.apply_snapshot(Snapshot { metadata, data: text.into() })?;
    let term = term.max(survivor.raft().term());
    storage.set_hard_state(HardState { term, vote: 0, commit: index });
    Ok(storage)
}

impl Peer {
    fn restart_on(storage: MemStorage, id: u64, applied: u64, text: String) -> Self {
        let config = Config { applied, ..config(id) };
        Self::new(RawNode::restart(&config, storage).unwrap(), config, text)
    }

    fn restarted(&self) -> Self {
        Self::restart_on(self.node.store().clone(), self.config.id, self.applied, self.text.clone())
    }
}

impl Cluster {
    /// A cluster in which peer 1 leads, and all peers have applied the command `a`.
    fn of(size: u64) -> Self {
        let mut cluster = Self::with_leader(size, |_| ());
        cluster.propose(1, "a");
        cluster
    }

    fn join(&mut self, id: u64) {
        let config = config(id);
        let node = RawNode::join(&config, MemStorage::new()).unwrap();
        self.start(Peer::new(node, config, String::new()));
    }

    /// Returns the peer as it would restart from its disk.
    fn stop(&mut self, id: u64) -> Peer {
        self.peers.remove(&machine_of(id)).unwrap().restarted()
    }

    fn leads(&self, id: u64) -> bool {
        self.leaders().contains(&id)
    }

    fn conf_state(&self, id: u64) -> ConfState {
        self[id].node.raft().tracker().conf_state()
    }

    /// Runs until no message is left, and loses those that `arrives` does not accept.
    fn run_with(&mut self, arrives: impl Fn(&Message) -> bool) {
        loop {
            self.work();
            self.network.take_all(|message| !arrives(message));
            if !self.round() {
                return;
            }
        }
    }

    fn propose_change(&mut self, leader: u64, kind: ConfChangeType, node_id: u64) {
        let change = ConfChange { change_type: kind.into(), node_id, ..ConfChange::default() };
        self[leader].node.propose_conf_change(change).unwrap();
    }

    fn commit_change(&mut self, leader: u64, kind: ConfChangeType, id: u64) {
        self.propose_change(leader, kind, id);
        self.tick(3);
    }

    /// Adds a peer that has joined: as a learner, and as a voter when it has caught up.
    fn add(&mut self, leader: u64, id: u64) {
        self.commit_change(leader, AddLearnerNode, id);
        let applied = self[leader].applied;
        assert_eq!(self[id].applied, applied);
        self.commit_change(leader, AddNode, id);
    }

    /// Stops all peers, and starts the best of them as peer `id + 10`, which is returned.
    fn recover(&mut self) -> u64 {
        let ids: Vec<_> = self.peers.values().map(|peer| peer.node.raft().id()).collect();
        let stopped: BTreeMap<_, _> = ids.into_iter().map(|id| (id, self.stop(id))).collect();
        let survivors: Vec<_> = stopped.values().map(|peer| peer.node.clone()).collect();
        let survivor = choose_survivor(&survivors).unwrap().unwrap();
        let (old, new) = (survivor.raft().id(), survivor.raft().id() + 10);
        let storage = recover(survivor, stopped[&old].text.clone(), new).unwrap();
        let text = String::from_utf8(storage.snapshot().unwrap().data.to_vec()).unwrap();
        let applied = storage.last_index().unwrap();
        self.start(Peer::restart_on(storage, new, applied, text));
        self.tick(20);
        assert!(self.leads(new));
        assert_eq!(self.conf_state(new), voters([new]));
        new
    }

    /// Restarts all peers. Then each must have these members, and this text after the command `z`.
    fn assert_after_restart(&mut self, members: &[u64], text: &str) {
        self.peers.values_mut().for_each(|peer| *peer = peer.restarted());
        self.campaign(members[0]);
        self.propose(members[0], "z");
        for &id in members {
            assert_eq!(self.conf_state(id), voters(members), "peer {id}");
            assert_eq!(self[id].text, text, "peer {id}");
        }
    }
}

fn voters(ids: impl Into<Vec<u64>>) -> ConfState {
    ConfState { voters: ids.into(), ..ConfState::default() }
}

#[test]
fn the_manual_shows_the_functions_that_are_tested_here() {
    let (_, manual) =
        include_str!("../../docs/library.md").split_once("## A lost majority").unwrap();
    let code = manual.split("```rust\n").nth(1).and_then(|rest| rest.split("```").next()).unwrap();
    assert!(code.contains("fn choose_survivor") && code.contains("fn recover"));
    assert!(include_str!("recovery.rs").contains(code));
}

#[test]
fn a_new_cluster_continues_from_the_best_survivor() {
    let mut cluster = Cluster::of(5);
    let behind = cluster.stop(5);
    cluster.propose(1, "b");
    let best = cluster.stop(4);
    cluster.propose(1, "c");
    assert_eq!(cluster[1].text, "abc");
    cluster.peers.clear();
    cluster.start(best);
    cluster.start(behind);
    cluster.tick(100);
    assert!(!cluster.leads(4) && !cluster.leads(5));

    assert_eq!(cluster.recover(), 14);
    assert_eq!(cluster[14].text, "ab", "only the lost majority had `c`");
    cluster.propose(14, "d");
    for id in [15, 16] {
        cluster.join(id);
        cluster.add(14, id);
    }
    cluster.assert_after_restart(&[14, 15, 16], "abdz");
    cluster.stop(14);
    cluster.campaign(15);
    cluster.propose(15, "e");
    assert_eq!(cluster[16].text, "abdze");
}

#[test]
fn an_acknowledged_write_stays_although_the_survivor_does_not_know_that_it_is_committed() {
    let mut cluster = Cluster::of(3);
    cluster.stop(3);
    let committed = cluster[1].applied;
    cluster[1].node.propose("b").unwrap();
    cluster.run_with(|message| message.commit <= committed);
    assert_eq!(cluster.stop(1).text, "ab");
    assert_eq!(cluster[2].node.raft().log().committed(), committed);

    cluster.recover();
    cluster.assert_after_restart(&[12], "abz");
}

#[test]
fn a_write_that_was_never_committed_takes_effect_also_after_a_compaction() {
    let mut cluster = Cluster::of(3);
    cluster[1].compact();
    cluster.stop(2);
    cluster.stop(3);
    cluster.propose(1, "b");
    assert_eq!(cluster[1].text, "a");

    cluster.recover();
    cluster.assert_after_restart(&[11], "abz");
}

#[test]
fn membership_changes_in_the_log_bring_no_old_member_back() {
    let mut cluster = Cluster::of(3);
    let before = cluster[2].clone();
    cluster.join(4);
    cluster.commit_change(1, AddNode, 4);
    cluster.propose(1, "b");
    cluster.propose_change(1, AddNode, 5);
    cluster.run_with(|message| message.to == 2);
    cluster.propose(1, "c");
    // The disk of peer 2 has both changes, and its state machine has neither.
    let mut disk = before.node.store().clone();
    disk.append(cluster[2].node.store().all_entries()).unwrap();
    let changes = disk.all_entries().iter().filter(|entry| entry.entry_type != 0);
    let [first, second] = changes.map(|entry| entry.index).collect::<Vec<_>>()[..] else {
        unreachable!("two changes were proposed")
    };
    for commit in [first - 1, first, second] {
        let mut storage = disk.clone();
        storage.set_hard_state(HardState { commit, ..before.node.raft().hard_state() });
        let mut cluster = Cluster::default();
        cluster.start(Peer::restart_on(storage, 2, before.applied, before.text.clone()));

        cluster.recover();
        cluster.assert_after_restart(&[12], "abcz");
        cluster.join(13);
        cluster.add(12, 13);
        cluster.assert_after_restart(&[12, 13], "abczz");
    }
}

#[test]
fn a_learner_in_a_joint_configuration_can_be_the_survivor() {
    let mut cluster = Cluster::of(3);
    cluster.join(4);
    let changes = [(AddLearnerNode, 4), (AddLearnerNode, 3)]
        .map(|(kind, node_id)| ConfChangeSingle { change_type: kind.into(), node_id });
    let transition = ConfChangeTransition::Explicit.into();
    let change = ConfChangeV2 { transition, changes: changes.into(), ..ConfChangeV2::default() };
    cluster[1].node.propose_conf_change(change).unwrap();
    cluster.tick(3);
    assert_eq!(cluster.conf_state(4).voters_outgoing, [1, 2, 3]);
    cluster.peers.retain(|&machine, _| machine == 4);

    cluster.recover();
    cluster.assert_after_restart(&[14], "az");
}

/// Figure 8 of the paper: the leader of term 4 has committed entry 2 of term 2. Peer 4 has learned
/// that from an append that ended there. Peer 5 still has its own entry from term 3.
#[test]
fn a_log_with_a_committed_entry_is_chosen_before_a_newer_log_without_it() {
    let survivor = |id, last_term, hard_state| {
        let mut storage = MemStorage::with_voters([1, 2, 3, 4, 5]);
        let entry = |index, term| Entry { index, term, ..Entry::default() };
        storage.append(&[entry(1, 1), entry(2, last_term)]).unwrap();
        storage.set_hard_state(hard_state);
        RawNode::restart(&Config::new(id), storage).unwrap()
    };
    for (commit, chosen) in [(2, 4), (1, 5)] {
        let survivors = [
            survivor(4, 2, HardState { term: 4, vote: 0, commit }),
            survivor(5, 3, HardState { term: 3, vote: 5, commit: 1 }),
        ];
        assert_eq!(choose_survivor(&survivors).unwrap().unwrap().raft().id(), chosen);
    }
}

#[test]
fn old_members_that_return_cannot_change_the_new_cluster_but_can_form_their_own() {
    let mut cluster = Cluster::of(3);
    let (one, two) = (cluster.stop(1), cluster.stop(2));
    cluster.recover();
    cluster.propose(13, "b");
    let term = cluster[13].node.raft().term();

    cluster.start(one);
    cluster.tick(100);
    assert!(cluster[1].node.raft().term() > term && !cluster.leads(1));
    cluster.start(two);
    cluster.campaign(1);
    cluster.propose(1, "x");
    cluster.tick(5);
    assert!(cluster.rejections.contains(&Malformed::WrongReceiver(3).into()));
    assert!(cluster.leads(13));
    assert_eq!(cluster[13].node.raft().term(), term);
    assert_eq!(cluster[13].text, "ab");
    assert_eq!(cluster[1].text, "ax", "only the application can keep clients away from it");
}

/// Peers 1 and 2 commit `b`. Then peer 2 loses its disk, and peer 1, which is returned, is down.
fn lose_a_disk() -> (Cluster, Peer) {
    let mut cluster = Cluster::of(3);
    let behind = cluster.stop(3);
    cluster.propose(1, "b");
    let leader = cluster.stop(1);
    assert_eq!(leader.text, "ab");
    cluster.stop(2);
    cluster.start(behind);
    (cluster, leader)
}

#[test]
fn a_peer_that_lost_its_disk_and_keeps_its_id_loses_an_acknowledged_write() {
    let (mut cluster, _) = lose_a_disk();
    let restart = RawNode::restart(&Config::new(2), MemStorage::new());
    assert_eq!(restart.err(), Some(StartError::Empty.into()));
    cluster.join(2);
    cluster.campaign(3);
    cluster.propose(3, "c");
    assert_eq!(cluster[3].text, "ac");
}

#[test]
fn a_peer_that_lost_its_disk_and_takes_a_new_id_loses_nothing() {
    let (mut cluster, leader) = lose_a_disk();
    cluster.join(12);
    cluster.tick(100);
    assert!(!cluster.leads(3));
    assert!(cluster.rejections.contains(&Malformed::WrongReceiver(2).into()));

    cluster.start(leader);
    cluster.tick(100);
    assert!(cluster.leads(1));
    cluster.commit_change(1, RemoveNode, 2);
    cluster.add(1, 12);
    cluster.assert_after_restart(&[1, 3, 12], "abz");
}
