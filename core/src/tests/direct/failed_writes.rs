//! Failed writes: a peer must not acknowledge data that was never written, and no data of an
//! abandoned `Ready` may be lost.

use alloc::vec;
use alloc::vec::Vec;

use crate::eraftpb::{ConfChangeType, Entry, HardState, Message};
use crate::error::Error;
use crate::tests::harness::*;
use crate::{Config, Event, MemStorage, RawNode, Storage as _};

fn append(term: u64, index: u64, commit: u64) -> Message {
    let entries = vec![entry(term, index)];
    Message {
        term,
        index: index - 1,
        log_term: (index - 1).min(1),
        entries,
        commit,
        ..msg(MsgAppend, 2, 1)
    }
}

fn follower(async_persist: bool) -> RawNode<MemStorage> {
    let config = Config { async_persist, ..Config::new(1) };
    RawNode::new(&config, MemStorage::with_voters([1, 2, 3])).unwrap()
}

#[test]
fn the_next_ready_makes_up_for_one_that_was_given_up() {
    let mut node = follower(false);
    node.step(append(1, 1, 0)).unwrap();
    node.step(append(1, 2, 1)).unwrap();
    // The application stops at the first error and never calls `advance`.
    let given_up = node.ready().unwrap();
    assert_eq!(given_up.committed_entries, [entry(1, 1)]);
    node.step(append(1, 3, 2)).unwrap();
    let ready = turn(&mut node);
    assert_eq!(ready.entries, entries_of(&[1, 1, 1]));
    assert_eq!(ready.hard_state, Some(HardState { term: 1, vote: 0, commit: 2 }));
    assert!(ready.must_sync);
    assert_eq!(ready.committed_entries, [], "those of the first one come first");
    assert_eq!(turn(&mut node).committed_entries, entries_of(&[1, 1]));
    assert_eq!(node.raft().log().applied(), 2);
}

#[test]
fn a_vote_that_was_not_written_is_written_before_it_is_repeated() {
    let mut node = follower(false);
    let request = Message { term: 5, ..msg(MsgRequestVote, 2, 1) };
    node.step(request.clone()).unwrap();
    node.ready().unwrap();
    node.step(request).unwrap();
    let ready = turn(&mut node);
    assert_eq!(kinds(&ready.messages), [MsgRequestVoteResponse]);
    assert_eq!(ready.hard_state, Some(HardState { term: 5, vote: 2, commit: 0 }));
}

#[test]
fn a_snapshot_that_was_not_written_comes_again() {
    let mut node = follower(false);
    let incoming = Some(snapshot(1, 9, &[1, 2, 3]).into());
    node.step(Message { term: 1, snapshot: incoming.clone(), ..msg(MsgSnapshot, 2, 1) }).unwrap();
    let given_up = node.ready().unwrap();
    assert_eq!(given_up.snapshot, incoming);
    // The snapshot was written completely, but not the rest. It is handed out again, and the
    // storage accepts it.
    node.store_mut().apply_snapshot(*given_up.snapshot.unwrap()).unwrap();
    node.step(append(1, 10, 10)).unwrap();
    let ready = turn(&mut node);
    assert_eq!((ready.snapshot, ready.entries), (incoming, vec![entry(1, 10)]));
    assert_eq!(turn(&mut node).committed_entries, [entry(1, 10)]);
}

#[test]
fn a_failed_write_that_is_reported_is_repeated_at_once() {
    for async_persist in [false, true] {
        let mut node = follower(async_persist);
        node.step(append(1, 1, 0)).unwrap();
        let ready = node.ready().unwrap();
        assert!(!node.has_ready());
        node.write_failed(ready.number).unwrap();
        assert!(node.has_ready());
        let again = node.ready().unwrap();
        assert_eq!((again.entries, again.hard_state), (ready.entries, ready.hard_state));
        let unknown = Error::UnknownReady { number: 9, last: 2 };
        assert_eq!(node.write_failed(9), Err(unknown));
    }
}

/// A lone peer receives no messages, and it may not campaign while the change is not applied.
#[test]
fn a_lone_peer_gets_a_given_up_batch_again_when_its_timer_runs_out() {
    let mut disk = MemStorage::with_voters([1]);
    let change: Entry = conf_change(ConfChangeType::AddLearnerNode, 2).into();
    disk.append(&[Entry { term: 1, index: 1, ..change }]).unwrap();
    disk.set_hard_state(HardState { term: 1, vote: 1, commit: 1 });
    let mut node = RawNode::restart(&Config::new(1), disk).unwrap();
    assert_eq!(node.ready().unwrap().committed_entries.len(), 1);
    for _ in 0..60 {
        node.tick().unwrap();
        settle(&mut node);
    }
    assert_eq!(node.raft().role(), Leader);
}

/// Several writes are in progress. The application reports a later one but has dropped the first
/// one.
#[test]
fn missing_entries_of_an_earlier_write_are_noticed_before_they_are_acknowledged() {
    type Cause = fn(&mut RawNode<MemStorage>);
    let causes: [Cause; 2] = [
        |node| assert!(node.step(append(1, 1, 0)).is_ok()),
        |node| assert!(node.step(Message { term: 1, ..msg(MsgRequestVote, 2, 1) }).is_ok()),
    ];
    for cause in causes {
        let mut node = follower(true);
        cause(&mut node);
        node.ready().unwrap();
        node.step(Message { term: 1, ..msg(MsgHeartbeat, 2, 1) }).unwrap();
        let later = node.ready().unwrap();
        assert_eq!(node.on_persisted(later.number), Err(Error::NotWritten(later.number)));
        let again = node.ready().unwrap();
        persist(&mut node, &again);
        let promised = node.on_persisted(again.number).unwrap();
        assert_eq!(promised.len(), 1, "{promised:?}");
        assert_eq!(node.store().initial_state().unwrap().hard_state.term, 1);
    }
}

/// A write fails, and its entries are replaced before the write is repeated.
#[test]
fn replaced_entries_of_a_failed_write_need_not_be_stored() {
    let by_snapshot = {
        let snapshot = Some(snapshot(1, 9, &[1, 2, 3]).into());
        Message { term: 1, snapshot, ..msg(MsgSnapshot, 2, 1) }
    };
    let by_new_leader = Message { term: 2, entries: vec![entry(2, 1)], ..msg(MsgAppend, 3, 1) };
    for replacement in [by_snapshot, by_new_leader] {
        let mut node = follower(true);
        node.step(append(1, 1, 0)).unwrap();
        node.ready().unwrap();
        let heartbeat =
            Message { term: replacement.term, ..msg(MsgHeartbeat, replacement.from, 1) };
        node.step(heartbeat).unwrap();
        node.ready().unwrap();
        node.write_failed(1).unwrap();
        node.step(replacement).unwrap();
        let ready = node.ready().unwrap();
        let too_early = node.on_persisted(ready.number);
        assert_eq!(too_early, Err(Error::NotWritten(ready.number)), "nothing is on disk yet");
        let ready = node.ready().unwrap();
        persist(&mut node, &ready);
        assert!(node.on_persisted(ready.number).is_ok());
    }
}

#[test]
fn one_report_may_stand_for_several_writes() {
    let mut node = follower(true);
    for index in 1..=3 {
        node.step(append(1, index, 0)).unwrap();
        let ready = node.ready().unwrap();
        persist(&mut node, &ready);
    }
    let acknowledged: Vec<_> =
        node.on_persisted(3).unwrap().iter().map(|message| message.index).collect();
    assert_eq!(acknowledged, [1, 2, 3]);
}

fn committed_change() -> Message {
    let change: Entry = conf_change(ConfChangeType::AddNode, 4).into();
    let entries = vec![Entry { term: 1, index: 1, ..change }];
    Message { term: 1, entries, commit: 1, ..msg(MsgAppend, 2, 1) }
}

#[test]
fn a_change_that_the_application_forgets_is_an_error() {
    let storage = MemStorage::with_voters([1, 2, 3]);
    let mut node = RawNode::with_tracer(&Config::new(1), storage, Vec::new()).unwrap();
    node.step(committed_change()).unwrap();
    let mut results = Vec::new();
    for index in 2..=4 {
        let ready = node.ready().unwrap();
        node.store_mut().append(&ready.entries).unwrap();
        results.push(node.advance(ready));
        node.step(append(1, index, 1)).unwrap();
    }
    assert_eq!(results, [Ok(()), Err(Error::ConfChangeNotApplied(1)), Ok(())]);
    assert!(node.tracer().contains(&Event::ConfChangeNotApplied { index: 1 }));
}

#[test]
fn members_that_are_not_stored_are_missed_when_the_log_lets_go_of_the_change() {
    for stores in [false, true] {
        let storage = MemStorage::with_voters([1, 2, 3]);
        let mut node = RawNode::with_tracer(&Config::new(1), storage, Vec::new()).unwrap();
        node.step(committed_change()).unwrap();
        let ready = node.ready().unwrap();
        node.store_mut().append(&ready.entries).unwrap();
        let change = crate::conf_change_of(&ready.committed_entries[0]).unwrap().unwrap();
        let members = node.apply_conf_change(&change).unwrap();
        if stores {
            node.store_mut().set_conf_state(members);
        }
        node.advance(ready).unwrap();
        let told = |event: &Event| matches!(event, Event::MembersNotStored { index: 1, .. });
        assert_eq!(node.tracer().iter().any(told), !stores);
        node.store_mut().compact(1).unwrap();
        node.step(append(1, 2, 1)).unwrap();
        let ready = node.ready().unwrap();
        let expected = if stores { Ok(()) } else { Err(Error::MembersNotStored(1)) };
        assert_eq!(node.advance(ready), expected);
    }
}

#[test]
fn members_that_an_unwritten_snapshot_replaces_need_not_be_stored() {
    let storage = MemStorage::with_voters([1, 2, 3]);
    let mut node = RawNode::new(&Config::new(1), storage).unwrap();
    node.step(committed_change()).unwrap();
    let ready = node.ready().unwrap();
    node.store_mut().append(&ready.entries).unwrap();
    let change = crate::conf_change_of(&ready.committed_entries[0]).unwrap().unwrap();
    let members = node.apply_conf_change(&change).unwrap();
    node.store_mut().set_conf_state(members);
    node.store_mut().compact(1).unwrap();
    // During this write a snapshot with newer members arrives.
    let newer = Some(snapshot(1, 5, &[1, 2, 3, 4, 5]).into());
    node.step(Message { term: 1, snapshot: newer, ..msg(MsgSnapshot, 2, 1) }).unwrap();
    assert_eq!(node.advance(ready), Ok(()));
}
