use super::*;

fn reconfigure(node: &mut TestNode, change: impl FnOnce(&mut Config)) -> crate::Result<()> {
    let mut config = config(1, &[1, 2, 3]);
    change(&mut config);
    node.reconfigure(&config)
}

fn ticks_until_campaign(node: &mut TestNode) -> u32 {
    let campaigns = |_: &u32| {
        node.tick().unwrap();
        node.raft().role() != Follower
    };
    (1..1000).find(campaigns).unwrap()
}

#[test]
fn only_another_election_timeout_restarts_the_timer() {
    for (election_tick, expected) in [(10, 1..2), (100, 100..200)] {
        let mut node = peer(|config| config.election_tick = 10);
        node.set_randomized_election_timeout(10);
        for _ in 0..9 {
            node.tick().unwrap();
        }
        reconfigure(&mut node, |config| config.election_tick = election_tick).unwrap();
        let ticks = ticks_until_campaign(&mut node);
        assert!(expected.contains(&ticks), "{ticks} ticks with a time-out of {election_tick}");
    }
}

#[test]
fn invalid_settings_are_refused_and_change_nothing() {
    let mut node = peer(|config| config.election_tick = 10);
    assert!(reconfigure(&mut node, |config| config.election_tick = 0).is_err());
    assert!((10..20).contains(&ticks_until_campaign(&mut node)));
}

#[test]
fn a_leader_goes_on_reporting_a_lost_quorum_only_with_pre_vote_alone() {
    let with = |switches| move |it: &mut Config| (it.pre_vote, it.check_quorum) = switches;
    for (silent_ticks, switches, reports) in [
        (30, (true, false), true),
        (30, (true, true), false),
        (30, (false, false), false),
        (0, (true, false), false),
    ] {
        let mut node = leading(|_| {});
        reconfigure(&mut node, with((true, false))).unwrap();
        for _ in 0..silent_ticks {
            node.tick().unwrap();
        }
        work(&mut node);
        reconfigure(&mut node, with(switches)).unwrap();
        node.tick().unwrap();
        let heartbeat = work(&mut node).remove(0);
        assert_eq!(heartbeat.reject, reports, "{silent_ticks} ticks, {switches:?}");
    }
}
