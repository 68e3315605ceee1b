use core::cell::Cell;

use super::*;
use crate::error::StorageError;
use crate::{Ignored, Outcome, RaftState, ReadOnly, Storage};

/// A follower of leader 2. It began with an empty log, and has applied an entry since.
fn follower() -> TestNode {
    let mut node = peer(|_| {});
    node.step(append(0, &[empty()], 1)).unwrap();
    work(&mut node);
    node
}

/// Begins a read, and returns the reply that the leader would send.
fn read(node: &mut TestNode) -> Message {
    node.read_index("r").unwrap();
    let entries = work(node).pop().unwrap().entries;
    Message { index: 1, entries, ..from(2, MsgReadIndexResp) }
}

/// Lets at most `limit` ticks with heartbeats pass. Returns their number if a read was dropped.
fn wait(node: &mut TestNode, limit: u32) -> Option<u32> {
    (1..=limit).find(|_| {
        node.step(Message { term: node.raft().term(), ..from(2, MsgHeartbeat) }).unwrap();
        node.tick().unwrap();
        !turn(node).dropped_reads.is_empty()
    })
}

fn read_until_dropped(node: &mut TestNode) -> Option<u32> {
    read(node);
    wait(node, 200)
}

#[test]
fn reads_are_dropped_eight_timeouts_after_the_oldest_began() {
    let mut node = follower();
    wait(&mut node, 30);
    read(&mut node);
    wait(&mut node, 30);
    assert_eq!(read_until_dropped(&mut node), Some(50));
}

#[test]
fn a_late_reply_doubles_the_wait_until_the_leader_changes_and_a_repeated_one_does_not() {
    let mut node = follower();
    let answered = read(&mut node);
    node.step(answered.clone()).unwrap();
    read_until_dropped(&mut node);
    node.step(answered).unwrap();
    let late = read(&mut node);
    assert_eq!(wait(&mut node, 200), Some(80));
    node.step(late).unwrap();
    assert_eq!([(); 2].map(|()| read_until_dropped(&mut node)), [Some(160); 2]);
    node.step(Message { term: 2, ..from(2, MsgHeartbeat) }).unwrap();
    work(&mut node);
    assert_eq!(read_until_dropped(&mut node), Some(80));
}

#[test]
fn a_reply_without_an_id_is_no_sign_that_the_leader_is_only_slow() {
    let mut node = follower();
    let reply = read(&mut node);
    wait(&mut node, 30);
    node.step(Message { entries: [data_entry(0, 0, "r")].into(), ..reply }).unwrap();
    assert_eq!(wait(&mut node, 200), Some(50));
}

#[test]
fn start_ids_are_told_apart_even_if_the_transport_drops_the_context() {
    let [(mut old_reply, _), (_, mut restarted)] = [1, 2].map(|start| {
        let mut node = follower();
        node.set_start_id(start);
        (read(&mut node), node)
    });
    old_reply.entries[0].context.clear();
    assert_eq!(restarted.step(old_reply), Ok(Outcome::Ignored(Ignored::OutdatedRead)));
}

#[test]
fn a_request_that_returns_to_its_sender_is_no_new_read_whichever_form_of_the_id_it_has() {
    let request = read(&mut follower()).entries.remove(0);
    for entry in [Entry { index: 0, ..request.clone() }, Entry { context: "".into(), ..request }] {
        let returned = Message { entries: [entry].into(), ..msg(MsgReadIndex, 1, 1) };
        assert_eq!(leading(|_| {}).step(returned), Ok(Outcome::Ignored(Ignored::OutdatedRead)));
    }
}

#[test]
fn a_leader_uses_no_lease_while_its_successor_catches_up() {
    let mut node =
        leading(|config| (config.read_only, config.check_quorum) = (ReadOnly::LeaseBased, true));
    node.tick().unwrap();
    let context = work(&mut node).remove(0).context;
    node.step(Message { context, priority: 10, ..from(2, MsgHeartbeatResponse) }).unwrap();
    node.propose("a").unwrap();
    node.read_index("before").unwrap();
    node.transfer_leader(2).unwrap();
    node.read_index("during").unwrap();
    assert_eq!(
        Vec::from_iter(turn(&mut node).read_states.into_iter().map(|it| it.context)),
        ["before"]
    );
}

/// A storage that reads only so many terms.
struct Flaky(MemStorage, Cell<u32>);

impl Storage for Flaky {
    fn initial_state(&self) -> Result<RaftState, StorageError> {
        self.0.initial_state()
    }

    fn entries(&self, low: u64, high: u64, max_size: u64) -> Result<Vec<Entry>, StorageError> {
        self.0.entries(low, high, max_size)
    }

    fn term(&self, index: u64) -> Result<u64, StorageError> {
        self.1.set(self.1.get().checked_sub(1).ok_or(StorageError::Corrupt("flaky"))?);
        self.0.term(index)
    }

    fn first_index(&self) -> Result<u64, StorageError> {
        self.0.first_index()
    }

    fn last_index(&self) -> Result<u64, StorageError> {
        self.0.last_index()
    }

    fn snapshot(&self) -> Result<Snapshot, StorageError> {
        self.0.snapshot()
    }
}

#[test]
fn a_read_that_a_storage_error_kept_waiting_after_the_first_commit_goes_on_at_the_next_beat() {
    let mut node =
        RawNode::new(&config(1, &[1, 2, 3]), Flaky(MemStorage::new(), 99.into())).unwrap();
    node.campaign().unwrap();
    node.step(vote_answer(2, 1, true)).unwrap();
    node.read_index("r").unwrap();
    let ready = node.ready().unwrap();
    persist_to(&mut node.store_mut().0, &ready);
    node.advance(ready).unwrap();
    node.store().1.set(1);
    node.step(ack(2, 1)).unwrap();
    assert_eq!((node.raft().log().committed(), node.raft().reads.sent()), (1, 0));
    node.store().1.set(99);
    node.tick().unwrap();
    assert_eq!(node.raft().reads.sent(), 1);
}
