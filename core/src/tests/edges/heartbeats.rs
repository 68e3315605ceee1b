use bytes::Bytes;

use super::*;
use crate::{Appends, Ignored, Outcome};

#[test]
fn a_heartbeat_says_why_its_commit_index_was_not_taken() {
    let ignored = Outcome::Ignored;
    for (term, commit, outcome, committed) in [
        (1, 0, Outcome::Handled, 1),
        (1, 1, Outcome::Handled, 1),
        (1, 2, Outcome::Handled, 2),
        (1, 3, ignored(Ignored::CommitBeyondLog { commit: 3, last: 2 }), 1),
        (2, 2, ignored(Ignored::CommitUnchecked { commit: 2, committed: 1 }), 1),
    ] {
        let mut node = peer(|_| {});
        node.step(append(0, &[empty(), empty()], 1)).unwrap();
        assert_eq!(node.step(Message { term, commit, ..from(2, MsgHeartbeat) }), Ok(outcome));
        assert_eq!(node.raft().log().committed(), committed);
    }
}

#[test]
fn with_share_commit_a_follower_replies_with_its_commit_index() {
    let mut node = peer(|config| config.share_commit = true);
    node.step(append(0, &[empty()], 1)).unwrap();
    node.step(from(2, MsgHeartbeat)).unwrap();
    assert_eq!(Vec::from_iter(work(&mut node).iter().map(|reply| reply.commit)), [1, 1]);
}

#[test]
fn rounds_of_reads_repeat_the_order_to_campaign_only_once_between_two_beats() {
    let mut node = leading(|_| {});
    node.read_index("r").unwrap();
    node.transfer_leader(2).unwrap();
    work(&mut node);
    let context = Bytes::copy_from_slice(&1u64.to_le_bytes());
    for _ in 0..3 {
        node.step(Message { context: context.clone(), ..from(2, MsgHeartbeatResponse) }).unwrap();
    }
    assert_eq!(kinds(&work(&mut node)), [MsgTimeoutNow]);
}

#[test]
fn as_in_etcd_an_eager_heartbeat_takes_back_the_commit_index_that_was_sent() {
    let mut node = leading(|config| config.appends = Appends::Eager);
    node.propose("a").unwrap();
    node.step(ack(2, 2)).unwrap();
    let sent_commit = |node: &TestNode| node.raft().progress(3).unwrap().sent_commit;
    assert_eq!(sent_commit(&node), 2);
    node.tick().unwrap();
    assert_eq!(sent_commit(&node), 1);
}

#[test]
fn the_two_timers_of_a_leader_are_independent() {
    let mut node = leading(|config| (config.heartbeat_tick, config.check_quorum) = (3, true));
    assert_eq!((node.raft().idle_ticks(), node.raft_mut().skip_idle_ticks(5)), (2, 2));
    assert_eq!(node.raft().heartbeat_elapsed(), 2);
    let beats = (3..20).filter(|_| node.tick().is_ok() && !work(&mut node).is_empty());
    assert_eq!(Vec::from_iter(beats), [3, 6, 9, 12, 15, 18]);
    assert_eq!(node.raft().role(), Leader);
    node.tick().unwrap();
    assert_eq!(node.raft().role(), Follower);
}

#[test]
fn the_application_can_ask_for_a_check_of_the_quorum() {
    let mut raft = leader(1, &[1, 2, 3]);
    raft.step(msg(MsgCheckQuorum, 1, 1)).unwrap();
    assert_eq!(raft.role, Follower);
}

#[test]
fn a_leader_learns_priorities_from_acknowledgements_too() {
    let mut node = leading(|_| {});
    node.step(Message { deprecated_priority: 7, ..ack(2, 1) }).unwrap();
    assert_eq!(node.raft().progress(2).unwrap().priority, 7);
}
