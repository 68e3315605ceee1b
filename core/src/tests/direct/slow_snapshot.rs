//! A large snapshot takes a long time, and each additional copy makes it slower.

use crate::tests::harness::*;
use crate::tests::timed::Timed;
use crate::{ProgressState, SnapshotStatus};

/// Peer 3 needs a snapshot of leader 1, but none arrives.
fn waiting() -> Timed {
    let mut all = Timed::of(3, |_| {});
    all.elect(1);
    all.network.separate(&[3], &[1, 2]);
    all.propose(1, "large");
    all.compact(1, 0);
    all.mend();
    all.lose(MsgSnapshot);
    all
}

fn copies_in(all: &mut Timed, election_timeouts: u32) -> usize {
    let before = all.count_sent(MsgSnapshot);
    all.tick(ELECTION_TICK * election_timeouts);
    all.count_sent(MsgSnapshot) - before
}

#[test]
fn direct_wait_for_a_snapshot_doubles_with_each_copy_up_to_a_limit() {
    let mut all = waiting();
    let copies = copies_in(&mut all, 120);
    assert!((5..=7).contains(&copies), "{copies}");
    let later = [1, 2, 3].map(|_| copies_in(&mut all, 128));
    assert_eq!(later, [1, 1, 1], "it is never given up for good");
}

#[test]
fn direct_receiver_that_lost_a_snapshot_gets_the_next() {
    let mut all = waiting();
    copies_in(&mut all, 10);
    all.mend();
    copies_in(&mut all, 16);
    assert_eq!((all.state(3), all.progress(1, 3).state), (all.state(1), ProgressState::Replicate));
}

#[test]
fn direct_progress_makes_the_next_wait_short_again() {
    let mut all = waiting();
    copies_in(&mut all, 60);
    all.mend();
    copies_in(&mut all, 70);
    assert_eq!(all.state(3), all.state(1));
    all.network.separate(&[3], &[1, 2]);
    all.propose(1, "larger");
    all.compact(1, 0);
    all.mend();
    all.lose(MsgSnapshot);
    assert_eq!(copies_in(&mut all, 3), 2);
}

/// Data that was in flight when the peer went offline is lost, so the next snapshot need not wait.
#[test]
fn direct_peer_that_was_away_is_sent_a_snapshot_soon_after_it_returns() {
    let mut all = waiting();
    copies_in(&mut all, 60);
    let disk = all.disk(3);
    all.crash(3);
    all.tick(30);
    all.restart(3, disk);
    all.mend();
    copies_in(&mut all, 3);
    assert_eq!(all.state(3), all.state(1));
}

#[test]
fn direct_reported_failure_does_not_lengthen_the_wait() {
    let mut all = waiting();
    for _ in 0..6 {
        all.tick(1);
        all.at(1).report_snapshot(3, SnapshotStatus::Failure);
    }
    assert_eq!(copies_in(&mut all, 4), 2, "the next attempt, and one more after the first wait");
}

/// The state machine is damaged but the log is not, so the snapshot contains no new entries.
#[test]
fn direct_requested_snapshot_may_end_where_the_receivers_log_does() {
    for compacted in [false, true] {
        let mut all = Timed::of(3, |_| {});
        all.elect(1);
        all.propose(1, "state");
        if compacted {
            all.compact(3, 0);
        }
        all.compact(1, 0);
        let last = all.last(3);
        all.at(3).request_snapshot().unwrap();
        all.tick(3);
        assert_eq!(all.count_sent(MsgSnapshot), 1);
        assert_eq!((all.last(3), all.state(3)), (last, all.state(1)));
        all.propose(1, "later");
        all.tick(2);
        assert_eq!(all.state(3), ["state", "later"]);
    }
}

/// A large snapshot may arrive after the request has expired.
#[test]
fn direct_requested_snapshot_is_taken_after_the_request_has_expired() {
    let mut all = Timed::of(3, |_| {});
    all.elect(1);
    all.propose(1, "state");
    all.compact(1, 0);
    all.lose(MsgSnapshot);
    all.at(3).request_snapshot().unwrap();
    all.run();
    let late = all.sent.iter().rfind(|m| kind(m) == MsgSnapshot).unwrap().clone();
    all.tick(ELECTION_TICK + 5);
    let before = all.at(3).raft().log().storage().clone();
    assert_eq!(all.at(3).step(late.clone()), Ok(crate::Outcome::Handled));
    all.run();
    assert_ne!(crate::Storage::snapshot(&before), crate::Storage::snapshot(&all.disk(3)));
    let again = all.at(3).step(late).unwrap();
    assert!(matches!(again, crate::Outcome::Ignored(_)), "once is enough: {again:?}");
}
