use super::*;

/// The timeouts until a leader with a hung disk steps down, if the others write in `their_timeouts`.
fn timeouts_in_office(their_timeouts: u32) -> u32 {
    let mut node = leading(in_background);
    node.propose("a").unwrap();
    let steps_down = |&timeouts: &u32| {
        for follower in [2, 3] {
            node.step(ack(follower, if timeouts > their_timeouts { 2 } else { 1 })).unwrap();
        }
        node.tick_many(ELECTION_TICK).unwrap();
        node.raft().role() == Follower
    };
    (1..100).find(steps_down).unwrap()
}

#[test]
fn the_slower_the_others_write_the_longer_a_leader_with_a_hung_disk_stays() {
    assert_eq!([0, 1, 2, 3, 5, 20, 99].map(timeouts_in_office), [3, 3, 8, 13, 22, 33, 33]);
}

#[test]
fn a_change_on_the_leaders_disk_is_no_reason_to_step_down() {
    let mut node = leading(in_background);
    node.propose_conf_change(add(4)).unwrap();
    work(&mut node);
    node.step(ack(2, 2)).unwrap();
    node.propose("a").unwrap();
    node.tick_many(5 * ELECTION_TICK).unwrap();
    assert_eq!(node.raft().role(), Leader);
}
