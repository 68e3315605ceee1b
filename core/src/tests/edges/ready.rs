use super::*;
use crate::{DropReason, DroppedRead, Error, PersistConfirmation, ReadState, Ready};

/// `Ready`s with a few fields each, as an application may have left them.
fn used_readies() -> [Ready; 7] {
    let read_states = || [ReadState::default()].into();
    let dropped_reads =
        || [DroppedRead { reason: DropReason::TimedOut, context: "".into() }].into();
    [
        Ready { must_sync: true, ..Ready::default() },
        Ready { read_states: read_states(), ..Ready::default() },
        Ready { dropped_reads: dropped_reads(), ..Ready::default() },
        Ready { read_states: read_states(), dropped_reads: dropped_reads(), ..Ready::default() },
        Ready { entries: [empty()].into(), ..Ready::default() },
        Ready { snapshot: Some(Snapshot::default().into()), ..Ready::default() },
        Ready { messages: [Message::default()].into(), ..Ready::default() },
    ]
}

#[test]
fn readies_that_differ_in_any_field_are_not_equal() {
    assert!(used_readies().iter().all(|ready| *ready != Ready::default()));
}

#[test]
fn a_ready_that_is_filled_again_keeps_none_of_its_work() {
    for mut ready in used_readies() {
        peer(|_| {}).ready_into(&mut ready).unwrap();
        assert_eq!(ready, Ready { number: 1, ..Ready::default() });
    }
}

#[test]
fn confirmations_that_wait_for_earlier_readies_are_no_new_work() {
    let mut node = leading(|config| config.self_ack = SelfAck::OnPersist);
    node.propose("a").unwrap();
    for _ in 0..3 {
        node.ready().unwrap();
        node.set_priority(0);
        assert!(!node.has_ready());
    }
}

#[test]
fn a_proposal_keeps_its_data_and_its_context() {
    let mut node = lone_leader();
    node.propose_with_context("data", "context").unwrap();
    let expected = Entry { context: "context".into(), ..data_entry(1, 2, "data") };
    assert_eq!(turn(&mut node).entries, [expected]);
}

#[test]
fn a_part_of_a_batch_can_be_reported_as_applied() {
    let mut node = peer(in_background);
    node.step(append(0, &[empty(), empty()], 2)).unwrap();
    let ready = node.ready().unwrap();
    persist(&mut node, &ready);
    node.on_persisted(ready.number).unwrap();
    assert_eq!(node.ready().unwrap().committed_entries.len(), 2);
    node.on_applied(1).unwrap();
    assert_eq!(node.raft().log().applied(), 1);
}

#[test]
fn an_empty_entry_is_accepted_even_beyond_the_limit_of_uncommitted_bytes() {
    let mut node = leading(|config| config.max_uncommitted_size = 1);
    node.propose("large").unwrap();
    assert!(node.propose("").is_ok());
}

#[test]
fn entries_of_an_earlier_leadership_make_no_room_for_uncommitted_bytes() {
    let mut raft =
        stored_with(1, &[1, 2, 3], terms(&[1]), |config| config.max_uncommitted_size = 9);
    lead(&mut raft);
    raft.step(propose(1, "large")).unwrap();
    raft.receive(PersistConfirmation::Applied { index: 1, size: 0, payload: 5 }).unwrap();
    assert_eq!(raft.uncommitted_size, 5);
}

#[test]
fn the_next_ready_reuses_the_vectors_of_an_advanced_one_unless_they_are_unusually_large() {
    for (capacity, kept) in [(200, 200), (300, 0)] {
        let mut node = peer(|_| {});
        let mut ready = node.ready().unwrap();
        (ready.entries, ready.messages) =
            (Vec::with_capacity(capacity), Vec::with_capacity(capacity));
        ready.committed_entries = Vec::with_capacity(capacity);
        node.advance(ready).unwrap();
        let Ready { entries, committed_entries, messages, .. } = node.ready().unwrap();
        assert_eq!(
            [entries.capacity(), committed_entries.capacity(), messages.capacity()],
            [kept; 3]
        );
    }
}

#[test]
fn uncommitted_entries_of_earlier_terms_count_until_they_are_committed() {
    let command = |data| data_entry(1, 0, data);
    let entries = [stating(empty(), &[1, 2, 3]), command("123"), command("45"), command("678")];
    for (commit, max, uncommitted) in [(0, 9, 8), (2, 6, 5), (0, 5, 5)] {
        let mut node = peer(|it| (it.max_uncommitted_size, it.max_size_per_msg) = (max, 0));
        node.step(append(0, &entries, commit)).unwrap();
        work(&mut node);
        lead(node.raft_mut());
        work(&mut node);
        let dropped = DropReason::UncommittedSize { proposed: 2, uncommitted, max };
        for _ in 0..2 {
            assert_eq!(node.propose("ab"), Err(Error::ProposalDropped(dropped)));
        }
        node.step(Message { term: 2, ..ack(2, 5) }).unwrap();
        assert!(node.propose("ab").is_ok());
    }
}
