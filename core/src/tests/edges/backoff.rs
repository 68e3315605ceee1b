use super::*;

/// Returns the ticks until the next campaign, if the random timeout is the shortest one.
fn next_campaign(node: &mut TestNode) -> u32 {
    node.set_randomized_election_timeout(10);
    let term = node.raft().term();
    let ticks = (1..).find(|_| node.tick().is_ok() && node.raft().term() > term);
    work(node);
    ticks.unwrap()
}

/// A candidate in term 2, which has got a vote for its campaign in term 1.
fn after_a_late_vote(storage: MemStorage) -> TestNode {
    let mut node = peer_on(storage, |_| {});
    assert_eq!([(); 2].map(|()| next_campaign(&mut node)), [10, 10]);
    node.step(vote_answer(2, node.raft().term() - 1, true)).unwrap();
    node
}

#[test]
fn a_late_vote_doubles_the_timeout_until_no_vote_has_come_for_more_than_eight_timeouts() {
    let mut node = after_a_late_vote(MemStorage::new());
    assert_eq!([(); 6].map(|()| next_campaign(&mut node)), [20, 20, 20, 20, 20, 10]);
}

#[test]
fn a_vote_is_not_late_if_the_peer_timed_out_as_a_follower() {
    let mut node = peer(|_| {});
    node.step(from(2, MsgHeartbeat)).unwrap();
    next_campaign(&mut node);
    node.step(vote_answer(3, 1, true)).unwrap();
    assert_eq!(next_campaign(&mut node), 10);
}

#[test]
fn only_an_entry_of_the_current_term_ends_a_long_timeout() {
    for (entry_term, ticks) in [(1, 20), (3, 10)] {
        let mut node = after_a_late_vote(terms(&[1]));
        let entries = [entry(entry_term, 2)].to_vec();
        node.step(Message { term: 3, entries, ..append(1, &[], 2) }).unwrap();
        work(&mut node);
        assert_eq!(next_campaign(&mut node), ticks);
    }
}

#[test]
fn a_vote_that_takes_more_than_half_a_timeout_to_store_is_late() {
    for (flush_ticks, ticks) in [(5, 10), (6, 20), (7, 20)] {
        let mut node = peer(in_background);
        node.campaign().unwrap();
        node.tick_many(flush_ticks).unwrap();
        work(&mut node);
        assert_eq!(next_campaign(&mut node), ticks, "{flush_ticks}");
    }
}
