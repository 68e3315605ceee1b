//! Short tests of single lines: boundaries, rare orders of calls, and fields that only one reader
//! needs. `cargo xtask mutants` shows which lines have none.

mod backoff;
mod disk_stall;
mod elections;
mod events;
mod heartbeats;
mod joins;
mod log;
mod members;
mod progress;
mod reads;
mod ready;
mod restarts;
mod sent_snapshots;
mod settings;
mod snapshots;
mod writes;

use alloc::vec::Vec;

use crate::eraftpb::{ConfChangeType, ConfChangeV2, ConfState, Entry, Message, Snapshot};
use crate::tests::harness::*;
use crate::{Config, MemStorage, RawNode, SelfAck};

/// Peer 1 of three, as a follower in term 0.
fn peer(change: impl FnOnce(&mut Config)) -> TestNode {
    peer_on(MemStorage::new(), change)
}

fn peer_on(storage: MemStorage, change: impl FnOnce(&mut Config)) -> TestNode {
    let mut config = config(1, &[1, 2, 3]);
    change(&mut config);
    RawNode::new(&config, storage).unwrap()
}

fn in_background(config: &mut Config) {
    (config.async_persist, config.self_ack) = (true, SelfAck::OnPersist);
}

/// Handles all `Ready`s in either mode. Returns their messages.
fn work(node: &mut TestNode) -> Vec<Message> {
    if !node.raft().settings.async_persist {
        return settle(node);
    }
    let mut messages = Vec::new();
    while node.has_ready() {
        let mut ready = node.ready().unwrap();
        persist(node, &ready);
        messages.append(&mut ready.messages);
        messages.extend(node.on_persisted(ready.number).unwrap());
        node.on_applied(node.raft().log.applying_index()).unwrap();
    }
    messages
}

/// Peer 1 leads term 1, and all three peers have committed its first entry.
fn leading(change: impl FnOnce(&mut Config)) -> TestNode {
    let mut node = peer(change);
    node.campaign().unwrap();
    for message in [vote_answer(2, 1, true), ack(2, 1), ack(3, 1)] {
        work(&mut node);
        node.step(message).unwrap();
    }
    work(&mut node);
    node
}

/// A message to peer 1 in term 1.
fn from(sender: u64, kind: MessageType) -> Message {
    Message { term: 1, ..msg(kind, sender, 1) }
}

fn ack(sender: u64, index: u64) -> Message {
    Message { index, ..from(sender, MsgAppendResponse) }
}

/// An append of leader 2 that begins after `index`. All entries get term 1.
fn append(index: u64, entries: &[Entry], commit: u64) -> Message {
    let numbered = entries.iter().zip(index + 1..);
    let entries =
        numbered.map(|(entry, index)| Entry { term: 1, index, ..entry.clone() }).collect();
    Message { index, log_term: index.min(1), entries, commit, ..from(2, MsgAppend) }
}

fn snapshot_message(snapshot: Snapshot) -> Message {
    Message { snapshot: Some(snapshot.into()), ..from(2, MsgSnapshot) }
}

fn add(id: u64) -> ConfChangeV2 {
    conf_change(ConfChangeType::AddNode, id).into()
}

fn empty() -> Entry {
    Entry::default()
}

fn voters(ids: &[u64]) -> ConfState {
    ConfState { voters: ids.into(), ..ConfState::default() }
}

fn stating(mut entry: Entry, ids: &[u64]) -> Entry {
    entry.state_members(&voters(ids));
    entry
}
