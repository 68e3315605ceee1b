//! Confirmations of writes that overlap, fail or come late.

use super::*;
use crate::eraftpb::HardState;
use crate::{Appends, Ballot, EntryId, Ignored, Outcome, PersistConfirmation, Ready, Response};

/// The only voter, which counts its entries when they are on disk.
fn alone() -> TestNode {
    let mut node =
        peer(|config| (config.peers, config.self_ack) = ([1].into(), SelfAck::OnPersist));
    node.campaign().unwrap();
    work(&mut node);
    node
}

fn ready_with(node: &mut TestNode, command: &'static str) -> Ready {
    node.propose(command).unwrap();
    node.ready().unwrap()
}

fn finish(node: &mut TestNode, ready: Ready) {
    persist(node, &ready);
    node.advance(ready).unwrap();
}

#[test]
fn proposals_in_one_ready_share_a_confirmation_unless_appends_are_eager() {
    for (appends, count) in [(Appends::Coalesced, 1), (Appends::Eager, 2)] {
        let mut node = leading(|config| {
            in_background(config);
            config.appends = appends;
        });
        node.propose("a").unwrap();
        let number = ready_with(&mut node, "b").number;
        let is_append =
            |it: &&Response| matches!(it, Response::Own(PersistConfirmation::Append { .. }));
        assert_eq!(node.responses(number).filter(is_append).count(), count);
    }
}

#[test]
fn a_ready_confirms_no_entry_that_was_proposed_after_it() {
    let mut node = alone();
    let ready = ready_with(&mut node, "a");
    node.propose("b").unwrap();
    finish(&mut node, ready);
    assert_eq!(node.raft().log().committed(), 2);
}

#[test]
fn a_failed_write_concerns_its_own_ready_and_not_the_one_before() {
    let mut node = alone();
    let first = ready_with(&mut node, "a");
    finish(&mut node, first);
    let (written, failed) = (ready_with(&mut node, "b"), ready_with(&mut node, "c"));
    node.write_failed(failed.number).unwrap();
    finish(&mut node, written);
    assert_eq!((node.raft().log().applied(), node.raft().log().committed()), (2, 3));
    assert_eq!(node.ready().unwrap().committed_entries, [data_entry(1, 3, "b")]);
}

#[test]
fn the_committed_entries_of_a_failed_write_are_in_the_next_ready() {
    let mut node = alone();
    let first = ready_with(&mut node, "a");
    finish(&mut node, first);
    let failed = ready_with(&mut node, "b");
    node.write_failed(failed.number).unwrap();
    assert_eq!(node.ready().unwrap().committed_entries, [data_entry(1, 2, "a")]);
}

#[test]
fn the_replies_of_a_failed_write_wait_for_the_next_ready_and_earlier_ones_do_not() {
    let mut node = peer(in_background);
    for message in [from(2, MsgRequestVote), append(0, &[empty()], 0)] {
        node.step(message).unwrap();
        node.ready().unwrap();
    }
    node.write_failed(2).unwrap();
    let is_message = |response: &&Response| matches!(response, Response::Send(_));
    assert_eq!(
        [1, 2, 3].map(|number| node.responses(number).filter(is_message).count()),
        [1, 0, 1]
    );
}

#[test]
fn a_follower_does_not_count_the_vote_or_the_entry_that_it_wrote_in_another_role() {
    let mut node = peer(|_| {});
    node.step(from(2, MsgHeartbeat)).unwrap();
    for (confirmation, kind) in [
        (PersistConfirmation::Vote { ballot: Ballot::Vote, term: 1 }, MsgRequestVoteResponse),
        (PersistConfirmation::Append { term: 1, index: 0 }, MsgAppendResponse),
    ] {
        let ignored = Ignored::NotForRole { kind, role: Follower };
        assert_eq!(node.receive(confirmation), Ok(Outcome::Ignored(ignored)));
    }
}

#[test]
fn a_granted_vote_needs_that_vote_or_a_later_term_on_disk_and_a_refusal_only_its_term() {
    let raft = fresh(1, &[1, 2, 3]);
    let on_disks = |kind, reject| {
        let response = Response::Send(Message { term: 2, reject, ..msg(kind, 1, 3) });
        [(1, 3), (2, 0), (2, 3), (3, 0)]
            .map(|(term, vote)| raft.is_persisted(&response, HardState { term, vote, commit: 0 }))
    };
    assert_eq!(on_disks(MsgRequestVoteResponse, false), [false, false, true, true]);
    assert_eq!(on_disks(MsgRequestVoteResponse, true), [false, true, true, true]);
    assert_eq!(on_disks(MsgRequestPreVoteResponse, false), [true; 4]);
}

#[test]
fn a_write_of_the_current_term_needs_its_entry_or_the_one_that_replaced_it_on_disk() {
    let is_persisted = |stored: &[u64], term| {
        let mut node = peer(|_| {});
        node.step(Message { term: 3, entries: [entry(3, 1)].into(), ..from(2, MsgAppend) })
            .unwrap();
        node.store_mut().append(&entries_of(stored)).unwrap();
        let write =
            PersistConfirmation::Stored { term, last: Some(EntryId::new(2, 1)), snapshot: None };
        node.raft().is_persisted(&Response::Own(write), HardState::default())
    };
    assert_eq!(
        [&[][..], &[1], &[2], &[3]].map(|it| is_persisted(it, 3)),
        [false, false, true, true]
    );
    assert!(is_persisted(&[], 2));
}
