//! A member starts from an old copy of its disk, and elects a leader that lacks acknowledged writes.

use super::*;
use crate::identity::Identity;

/// Returns true if the second leader has reused the term of the lost writes.
fn lose_writes(seed: u64, begins_term: bool, lost: u64, later: u64, is_busy: bool) -> bool {
    let case =
        format!("seed {seed}, new term {begins_term}, {lost} lost, {later} later, busy {is_busy}");
    let mut cluster = Cluster::of_three(seed);
    let others = [1, 2].map(|it| (cluster.leader() + it) % 3);
    let [intact, copied, absent] = if begins_term {
        [others[0], others[1], cluster.leader()]
    } else {
        [cluster.leader(), others[0], others[1]]
    };
    let copy = cluster.machines[copied].disk.clone();
    cluster.crash(absent);
    (0..lost).for_each(|_| drop(cluster.ask(intact, write(0)).unwrap()));
    let term = cluster.status(intact).term;
    THREE.into_iter().for_each(|it| cluster.crash(it));
    // The packets that are still under way get lost.
    cluster.pass(40).unwrap();
    cluster.machines[copied].disk = copy;
    [copied, absent].into_iter().for_each(|it| cluster.restart(it));
    cluster.pass_unjudged(60);
    let other_write = || Request::Write(Call { json: "100".into(), ..Call::default() });
    for _ in 0..later {
        cluster.request(copied, other_write());
        cluster.pass_unjudged(3);
    }
    let has_reused_term = cluster.status(copied).term == term;

    // Whether or not the members have met again, a recovery from all has the lost writes, or fails.
    let check_recovery = |cluster: &Cluster<'static>| {
        let recover = |machines: &[usize]| recovered(&cluster.disks(machines), cluster.program(0));
        let own = count(&recover(&[intact]).unwrap());
        assert_eq!(own, Some(1 + lost), "{case}");
        match recover(&THREE) {
            // No file says that the last write was committed.
            Ok(state) => assert!(count(&state) == own && later <= has_reused_term.into(), "{case}"),
            Err(_) => assert!(count(&recover(&[copied, absent]).unwrap()) > Some(1), "{case}"),
        }
    };
    check_recovery(&cluster);
    let leader = cluster.leader();
    let follower = copied + absent - leader;
    cluster.restart(intact);
    // The leader then needs the intact member, which so logs an entry before it is committed.
    if is_busy {
        cluster.crash(follower);
        cluster.request(leader, other_write());
        cluster.pass_unjudged(5);
        cluster.restart(follower);
    }
    cluster.pass_unjudged(40);
    let Identity { lost_by_leader, differs_at, .. } = cluster.identity(intact);
    // If both logs end at the same index, the digests may differ first.
    assert!(lost_by_leader.or(differs_at).is_some(), "{case}");
    cluster.restart(intact);
    assert_eq!(cluster.members().count(), 2, "{case}");
    check_recovery(&cluster);
    has_reused_term
}

#[test]
fn the_member_that_has_the_writes_stops_for_good_and_keeps_them() {
    // A commit index reaches the disk with the next write, so at least two are lost. After 20
    // writes, a member has compacted the entries that the other lacks.
    for lost in [2, 3, 20] {
        for (later, is_busy) in [(0, false), (1, true), (2, true), (3, false), (30, false)] {
            lose_writes(lost + later, false, lost, later, is_busy);
            // A split vote leads to another term.
            assert!((0..8).any(|seed| lose_writes(seed, true, lost, later, is_busy)));
        }
    }
}

#[test]
fn idle_seconds_with_a_young_key_are_no_writes_that_hinder_a_recovery() {
    let mut cluster = Cluster::of_three(0);
    let [intact, copied, absent] = [0, 1, 2].map(|it| (cluster.leader() + it) % 3);
    let call = Call { json: "1".into(), idempotency_key: Some("k".into()), ..Call::default() };
    cluster.ask(intact, Request::Write(call)).unwrap();
    cluster.pass(10).unwrap();
    let copy = cluster.machines[copied].disk.clone();
    cluster.crash(absent);
    (0..2).for_each(|_| drop(cluster.ask(intact, write(0)).unwrap()));
    THREE.into_iter().for_each(|it| cluster.crash(it));
    cluster.pass(40).unwrap();
    cluster.machines[copied].disk = copy;
    [copied, absent].into_iter().for_each(|it| cluster.restart(it));
    cluster.pass_unjudged(60 + 5000 / TICK_MS);
    assert_eq!(count(&recovered(&cluster.disks(&THREE), cluster.program(0)).unwrap()), Some(4));
}

#[test]
fn a_recovery_keeps_the_writes_if_their_member_has_won_the_next_election() {
    let mut cluster = Cluster::of_three(0);
    let [intact, copied, absent] = [0, 1, 2].map(|it| (cluster.leader() + it) % 3);
    let copy = cluster.machines[copied].disk.clone();
    cluster.crash(absent);
    for _ in 0..3 {
        cluster.ask(intact, write(0)).unwrap();
        [intact, copied].into_iter().for_each(|it| cluster.crash(it));
        [intact, copied].into_iter().for_each(|it| cluster.restart(it));
        cluster.pass(60).unwrap();
    }
    THREE.into_iter().for_each(|it| cluster.crash(it));
    cluster.pass(40).unwrap();
    cluster.machines[copied].disk = copy;
    [copied, absent].into_iter().for_each(|it| cluster.restart(it));
    cluster.pass_unjudged(60);
    cluster.crash(cluster.leader());
    cluster.restart(intact);
    cluster.pass_unjudged(60);
    assert!([copied, absent].iter().any(|&it| cluster.identity(it).lost_by_leader.is_some()));
    assert_eq!(count(&recovered(&cluster.disks(&THREE), cluster.program(0)).unwrap()), Some(4));
}
