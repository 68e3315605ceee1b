//! Disks that are slow, hang, fail or forget.

use raft_core::eraftpb::ConfChangeType::{AddNode, RemoveNode};
use raft_core::eraftpb::MessageType::{MsgRequestPreVote, MsgRequestVote};
use raft_core::{Config, Error, StateRole};

use super::cluster::{Cluster, in_background, simple};

#[test]
fn a_candidate_asks_for_votes_only_when_its_term_is_on_disk() {
    let mut cluster = Cluster::new(3, in_background);
    cluster[1].disk_hangs = true;
    cluster.campaign(1);
    assert_eq!(cluster.count_sent(MsgRequestVote), 0);
    cluster[1].disk_hangs = false;
    cluster.run();
    assert_eq!(cluster.leaders(), [1]);
}

#[test]
fn a_pre_vote_does_not_wait_for_the_disk_but_the_election_after_it_does() {
    let mut cluster =
        Cluster::new(3, |config| (config.async_persist, config.pre_vote) = (true, true));
    cluster[1].disk_hangs = true;
    cluster.campaign(1);
    assert_eq!((cluster.count_sent(MsgRequestPreVote), cluster.count_sent(MsgRequestVote)), (2, 0));
}

#[test]
fn a_successor_asks_for_votes_only_when_its_term_is_on_disk() {
    let mut cluster = Cluster::with_leader(3, in_background);
    cluster[2].disk_hangs = true;
    cluster[1].node.transfer_leader(2).unwrap();
    cluster.run();
    assert_eq!((cluster[2].node.raft().role(), cluster.leaders()), (StateRole::Candidate, vec![1]));
}

#[test]
fn a_candidate_keeps_its_term_while_its_vote_is_being_written() {
    let mut cluster = Cluster::new(3, in_background);
    cluster[1].disk_hangs = true;
    cluster.campaign(1);
    cluster[1].node.tick_many(100).unwrap();
    cluster[1].disk_hangs = false;
    cluster.run();
    assert_eq!((cluster.leaders(), cluster[1].node.raft().term()), (vec![1], 1));
}

#[test]
fn a_leader_whose_disk_hangs_hands_over() {
    for check_quorum in [false, true] {
        let mut cluster = Cluster::with_leader(3, |config| {
            (config.async_persist, config.check_quorum) = (true, check_quorum);
        });
        cluster[1].disk_hangs = true;
        cluster.propose(1, "a");
        cluster.tick(30);
        assert_eq!(cluster.leaders(), [2]);
        cluster.propose(2, "b");
        cluster.tick(100);
        assert_eq!((cluster.leaders(), cluster.texts()), (vec![2], vec!["", "ab", "ab"]));
    }
}

#[test]
fn a_leader_whose_writes_all_fail_hands_over() {
    let mut cluster = Cluster::with_leader(3, in_background);
    cluster[1].disk_hangs = true;
    cluster.propose(1, "a");
    for _ in 0..30 {
        let oldest = cluster[1].unwritten[0].number;
        cluster[1].unwritten.clear();
        cluster[1].node.write_failed(oldest).unwrap();
        cluster.tick(1);
    }
    assert_eq!(cluster.leaders(), [2]);
}

#[test]
fn a_leader_whose_disk_is_always_behind_but_works_stays() {
    let mut cluster = Cluster::with_leader(3, in_background);
    for _ in 0..10 {
        cluster[1].disk_hangs = true;
        cluster.propose(1, "a");
        cluster.tick(15);
        cluster[1].disk_hangs = false;
        cluster.run();
    }
    assert_eq!((cluster.leaders(), cluster[1].node.raft().term()), (vec![1], 1));
}

#[test]
fn the_only_voter_stays_leader_while_its_disk_hangs() {
    let mut cluster = Cluster::with_leader(1, in_background);
    cluster[1].disk_hangs = true;
    cluster.propose(1, "a");
    cluster.tick(100);
    assert_eq!(cluster.leaders(), [1]);
}

#[test]
fn a_follower_that_has_its_old_tail_again_is_repaired_and_never_applies_it() {
    // The old tail is shorter than the leader's log, as long, or longer.
    for old_entries in 1..=3 {
        let mut cluster = Cluster::with_leader(3, |_| {});
        cluster.isolate(1);
        (0..old_entries).for_each(|_| cluster.propose(1, "old"));
        let backup = cluster[1].node.store().clone();
        cluster.campaign(2);
        cluster.propose(2, "new");
        cluster.network.heal();
        cluster.tick(2);
        assert_eq!(cluster.texts(), ["new"; 3]);
        cluster.restart_at(1, backup, 0);
        cluster.tick(1);
        assert_eq!(cluster.texts(), ["new"; 3], "{old_entries} old entries");
    }
}

#[test]
fn a_ready_of_another_peer_is_refused_even_if_that_has_the_same_id() {
    let mut groups = [(); 2].map(|()| Cluster::new(1, |_| {}));
    let [own, other] = groups.each_mut().map(|group| {
        group[1].node.campaign().unwrap();
        group[1].node.ready().unwrap()
    });
    assert_eq!(own, other);
    let node = &mut groups[0][1].node;
    assert!(matches!(node.advance_ref(&other), Err(Error::UnknownReady { .. })));
    assert!(matches!(node.advance(other), Err(Error::UnknownReady { .. })));
    assert_eq!(node.raft().role(), StateRole::Candidate, "its vote is not on disk");
}

#[test]
fn a_leader_stays_unless_the_others_write_much_faster() {
    for (own, others, leader) in [(22, 22, 1), (35, 35, 1), (70, 25, 1), (200, 35, 2)] {
        let mut cluster = Cluster::with_leader(3, in_background);
        (1..=3).for_each(|id| cluster[id].flush_ticks = if id == 1 { own } else { others });
        cluster.propose(1, "a");
        cluster.tick(1_000);
        assert_eq!((cluster.leaders()[0].min(2), cluster[2].text.as_str()), (leader, "a"), "{own}");
        assert_eq!(cluster[1].node.raft().term() == 1, leader == 1);
    }
}

#[test]
fn a_leader_whose_disk_hangs_stays_if_the_others_are_no_quorum() {
    for down_from_tick in [0, 5] {
        let mut cluster = Cluster::with_leader(3, |config| {
            (config.async_persist, config.pre_vote, config.check_quorum) = (true, true, true);
        });
        cluster[1].disk_hangs = true;
        cluster[1].node.propose("a").unwrap();
        cluster.tick(down_from_tick);
        cluster.isolate(3);
        cluster.tick(100);
        cluster.read(1, "r");
        assert_eq!((cluster.leaders(), cluster[1].reads.len()), (vec![1], 1));
        cluster.network.heal();
        cluster.tick(20);
        assert_ne!(cluster.leaders(), [1], "the others are a quorum again");
    }
}

fn elect_with_slow_disks(seeds: u64) {
    for flushes in [[9, 9], [19, 19], [25, 25], [0, 40]] {
        for seed in 0..seeds {
            let mut cluster = Cluster::new(2, |config| {
                (config.async_persist, config.seed) = (true, seed);
                (config.pre_vote, config.check_quorum) = (seed & 1 == 0, seed & 2 == 0);
            });
            [cluster[1].flush_ticks, cluster[2].flush_ticks] = flushes;
            cluster.tick(200 * flushes[1]);
            for id in [1, 2] {
                assert!(cluster[id].applied > 0, "{flushes:?}, seed {seed}");
                assert!(cluster[id].node.raft().randomized_election_timeout() < 20);
            }
        }
    }
}

#[test]
#[ignore = "slow: cargo xtask test slow"]
fn elections_end_although_storing_a_vote_takes_longer_than_the_timeout() {
    elect_with_slow_disks(20);
}

#[test]
fn the_elections_of_two_seeds_end_although_storing_a_vote_is_slow() {
    elect_with_slow_disks(2);
}

#[test]
fn campaigns_without_any_reply_do_not_lengthen_the_timeout() {
    let mut cluster = Cluster::new(3, in_background);
    cluster.isolate(1);
    cluster.tick(200);
    assert!(cluster[1].node.raft().term() >= 10);
}

#[test]
fn a_long_timeout_is_forgotten_during_a_partition() {
    let mut cluster = Cluster::new(3, in_background);
    cluster.isolate(1);
    for (flush_ticks, ticks, is_long) in [(30, 500, true), (0, 1_500, false)] {
        cluster[1].flush_ticks = flush_ticks;
        cluster.tick(ticks);
        assert_eq!(cluster[1].node.raft().randomized_election_timeout() >= 20, is_long);
    }
}

#[test]
fn a_leader_whose_disk_hangs_hands_over_to_members_that_it_cannot_apply() {
    let mut cluster = Cluster::with_leader(4, in_background);
    cluster[1].disk_hangs = true;
    cluster.change(simple(RemoveNode, 4));
    cluster.isolate(4);
    cluster.propose(1, "a");
    cluster.tick(30);
    assert_eq!((cluster.leaders(), cluster[2].text.as_str()), (vec![2], "a"));
}

/// The disk of peer 1 hangs before it has a snapshot for peer 3, so nothing can be committed.
fn assert_that_the_others_take_over(mut cluster: Cluster) {
    cluster.propose(1, "a");
    cluster[2].compact();
    let applied = cluster[1].applied;
    cluster[1].node.store_mut().compact(applied).unwrap();
    cluster[1].disk_hangs = true;
    cluster.network.heal();
    cluster.propose(1, "b");
    cluster.tick(300);
    assert_eq!((cluster.leaders(), cluster[3].text.as_str()), (vec![1], ""));
    cluster.tick(100);
    assert_eq!(cluster.texts(), ["a", "ab", "ab"]);
}

#[test]
fn a_leader_whose_disk_hangs_gives_way_although_a_follower_waits_for_its_snapshot() {
    let mut cluster = Cluster::with_leader(3, in_background_with_pre_vote);
    cluster.isolate(3);
    assert_that_the_others_take_over(cluster);
}

#[test]
fn a_leader_whose_disk_hangs_gives_way_although_a_new_voter_waits_for_its_snapshot() {
    let mut cluster = Cluster::with_leader(2, in_background_with_pre_vote);
    cluster.start_new_peer();
    cluster.isolate(3);
    cluster.change(simple(AddNode, 3));
    assert_that_the_others_take_over(cluster);
}

fn in_background_with_pre_vote(config: &mut Config) {
    (config.async_persist, config.pre_vote) = (true, true);
}

#[test]
fn a_timeout_grows_to_four_times_its_length_however_slow_the_disks_are() {
    let mut cluster = Cluster::new(2, in_background);
    [cluster[1].flush_ticks, cluster[2].flush_ticks] = [200, 200];
    let timeouts = (0..1_500).map(|_| {
        cluster.tick(1);
        cluster[1].node.raft().randomized_election_timeout()
    });
    assert_eq!(timeouts.max().map(|ticks| ticks / 40), Some(1));
}
