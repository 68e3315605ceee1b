//! Pre-vote without check-quorum. A leader that has lost its quorum does not step down. It must not
//! prevent its remaining followers from electing another leader.

use crate::tests::harness::*;
use crate::tests::timed::Timed;

fn of(count: u64) -> Timed {
    let mut all = Timed::of(count, |config| config.pre_vote = true);
    all.elect(1);
    all.tick(20);
    all
}

/// Sends requests to all leaders at each tick. Returns true if a command is committed in the end.
fn works(all: &mut Timed, ticks: u32, mut change: impl FnMut(&mut Timed, u32)) -> bool {
    let committed = |all: &Timed| all.committed(2).max(all.committed(3));
    let mut before = 0;
    for tick in 0..ticks {
        if tick == ticks / 2 {
            before = committed(all);
        }
        change(all, tick);
        for leader in all.leaders() {
            all.propose(leader, "again");
        }
        all.tick(1);
    }
    committed(all) > before
}

/// Peer 1 reaches peer 2 but receives nothing. Peer 2 has an entry that peer 3 lacks.
#[test]
fn direct_follower_that_still_hears_a_lonely_leader_is_elected() {
    let mut all = of(3);
    all.network.separate(&[1], &[3]);
    all.network.cut(2, 1);
    all.propose(1, "only 2 has this");
    assert!(works(&mut all, 160, |_, _| {}));
    assert_eq!(all.leaders(), [1, 2], "1 knows of nothing");
    all.mend();
    all.tick(40);
    assert_eq!((all.leaders().len(), all.state(1) == all.state(3)), (1, true));
}

/// The same with five peers, one of which is offline. The leader reaches one peer, or one after
/// another, and clients send requests all the time.
#[test]
fn direct_connected_majority_finds_a_leader_whomever_the_old_one_reaches() {
    for both_ways in [false, true] {
        for period in [1, 7, 10, 25, 1000] {
            let mut all = of(5);
            all.crash(5);
            let works = works(&mut all, 600, |all, tick| {
                let reached = 2 + u64::from(tick / period) % 3;
                all.mend();
                for id in (2..=4).filter(|&id| id != reached) {
                    all.network.separate(&[1], &[id]);
                }
                if !both_ways {
                    all.network.cut(reached, 1);
                }
            });
            assert!(works, "both ways {both_ways}, period {period}: {:?} lead", all.leaders());
        }
    }
}

/// With pre-vote, a peer that returns does not disturb the cluster. A leader that gets its quorum
/// back continues to lead.
#[test]
fn direct_leader_that_gets_its_quorum_back_leads_on_in_its_term() {
    let mut all = of(5);
    let term = all.term(1);
    let disks = [3, 4, 5].map(|id| (id, all.disk(id)));
    for id in 3..=5 {
        all.crash(id);
    }
    all.tick(100);
    assert_eq!(all.leaders(), [1], "nobody else could lead");
    for (id, disk) in disks {
        all.restart(id, disk);
    }
    all.tick(100);
    assert_eq!((all.leaders(), all.term(1)), ([1].into(), term));
}

#[test]
fn direct_peer_that_is_cut_off_and_returns_disturbs_no_leader_with_a_quorum() {
    let mut all = of(5);
    let term = all.term(1);
    for round in 0..10 {
        let away = 2 + round % 4;
        all.network.separate(&[away], &[1, 2, 3, 4, 5]);
        all.propose(1, "while it is away");
        all.tick(35);
        all.mend();
        all.tick(15);
        assert_eq!((all.leaders(), all.term(1)), ([1].into(), term));
    }
    let marked = all.sent.iter().any(|m| kind(m) == MsgHeartbeat && m.reject);
    assert!(!marked, "a quorum always answered");
}
