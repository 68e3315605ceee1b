//! Members that have lost their disks are replaced.

use super::*;

#[test]
fn a_member_that_lost_its_disk_stops_and_is_replaced_at_its_address() {
    let mut cluster = Cluster::of_three(0);
    cluster.found(2, &THREE);
    cluster.pass(50).unwrap();
    assert!(cluster.machines[2].error.take().unwrap().to_string().contains("lost its disk"));
    cluster.machines[2] = Default::default();
    cluster.act(2, &Action::Start(0));
    cluster.pass(50).unwrap();
    assert!(cluster.machines[2].error.take().unwrap().to_string().contains("remove it first"));
    cluster.ask(0, Request::Remove(3)).unwrap();
    cluster.restart(2);
    assert_eq!(cluster.ask(2, write(0)).unwrap(), "2");
    assert_eq!(cluster.status(2).id, 4);
}

#[test]
fn each_member_is_replaced_twice_with_its_first_command_line() {
    let mut cluster = Cluster::of_three(0);
    for (machine, id) in THREE.into_iter().cycle().zip(4..10) {
        let (old, other) = (cluster.status(machine).id, (machine + 1) % 3);
        cluster.found(machine, &THREE);
        if id % 2 == 0 {
            // A supervisor starts it before the operator has removed it.
            cluster.pass(30).unwrap();
            assert!(cluster.machines[machine].member.is_none());
        }
        cluster.crash(machine);
        cluster.ask(other, Request::Remove(old)).unwrap();
        cluster.pass(2).unwrap();
        // It restarts at each stage of its way back.
        for ticks in [1, 1, 10, 10, 40] {
            cluster.restart(machine);
            cluster.pass(ticks).unwrap();
            cluster.crash(machine);
        }
        assert_eq!(cluster.settle().unwrap().members.len(), 3);
        assert_eq!(cluster.status(machine).id, id);
        assert_eq!(cluster.ask(machine, write(0)).unwrap(), (id - 2).to_string());
    }
}

#[test]
fn a_member_that_has_joined_at_a_listed_address_starts_with_that_position_only() {
    let mut cluster = Cluster::of_three(0);
    cluster.wipe(2);
    cluster.ask(0, Request::Remove(3)).unwrap();
    cluster.act(2, &Action::Start(0));
    cluster.ask(2, write(0)).unwrap();
    for position in [2, 3] {
        cluster.crash(2);
        cluster.machines[2].start = Start::Fixed(position, THREE.map(address).into());
        cluster.restart(2);
        assert_eq!(cluster.machines[2].member.is_some(), position == 3);
    }
    assert_eq!(cluster.ask(2, write(0)).unwrap(), "3");
}

#[test]
fn a_wiped_member_rejoins_peers_that_advertise_other_names_than_the_listed_ones() {
    let mut cluster = Cluster::empty(0);
    let line = |id| Start::Fixed(id, THREE.map(|it| format!("listed-{}", address(it))).into());
    (1..).zip(THREE).for_each(|(id, machine)| cluster.start(machine, line(id)));
    cluster.ask(2, write(0)).unwrap();
    cluster.wipe(2);
    cluster.ask(0, Request::Remove(3)).unwrap();
    cluster.pass(2).unwrap();
    cluster.start(2, line(3));
    assert_eq!(cluster.ask(2, write(0)).unwrap(), "2");
}

#[test]
fn a_wiped_member_rejoins_if_it_first_hears_from_a_member_without_a_list() {
    let mut cluster = Cluster::empty(0);
    let line = |id| Start::Fixed(id, THREE.map(|it| format!("listed-{}", address(it))).into());
    (1..).zip(THREE).for_each(|(id, machine)| cluster.start(machine, line(id)));
    cluster.act(3, &Action::Start(0));
    cluster.ask(3, write(0)).unwrap();
    cluster.wipe(2);
    cluster.ask(3, Request::Remove(3)).unwrap();
    cluster.pass(20).unwrap();
    [0, 1, 3].into_iter().for_each(|machine| cluster.crash(machine));
    cluster.pass(2).unwrap();
    cluster.restart(3);
    cluster.start(2, line(3));
    cluster.pass(30).unwrap();
    assert!(cluster.machines[2].member.is_some());
    [0, 1].into_iter().for_each(|machine| cluster.restart(machine));
    cluster.pass(50).unwrap();
    assert_eq!(cluster.ask(2, write(0)).unwrap(), "2");
}

/// Two members have moved with their old list of peers, and the third was wiped and removed.
fn left_by_its_members() -> Cluster<'static> {
    let mut cluster = Cluster::of_three(0);
    for (old, new) in [(0, 3), (1, 4)] {
        cluster.crash(old);
        cluster.machines.swap(old, new);
        cluster.settle().unwrap();
    }
    cluster.wipe(2);
    cluster.ask(3, Request::Remove(3)).unwrap();
    cluster.pass(2).unwrap();
    cluster
}

#[test]
fn a_wiped_member_rejoins_peers_that_have_left_their_listed_addresses() {
    let mut cluster = left_by_its_members();
    cluster.found(2, &THREE);
    assert_eq!(cluster.ask(2, write(0)).unwrap(), "2");
}

#[test]
fn a_founder_with_another_list_stops_although_it_names_an_address_that_a_member_has_left() {
    for founders in [&[0, 2, 5][..], &[1, 2], &[2, 1, 0], &[0, 1, 2, 5]] {
        let mut cluster = left_by_its_members();
        cluster.found(2, founders);
        cluster.pass(50).unwrap();
        assert!(cluster.has_stopped_with(2, "--abandon-cluster"), "{founders:?}");
    }
}

#[test]
fn a_founder_with_another_list_stops_although_it_names_the_address_of_a_dead_member() {
    for founders in [&[0, 2, 5][..], &[0, 2]] {
        let mut cluster = Cluster::of_three(0);
        for machine in [3, 4] {
            cluster.start(machine, Start::Join(address(1)));
            cluster.ask(machine, write(0)).unwrap();
        }
        cluster.wipe(2);
        cluster.ask(1, Request::Remove(3)).unwrap();
        cluster.wipe(0);
        cluster.pass(2).unwrap();
        cluster.found(2, founders);
        cluster.pass(50).unwrap();
        assert!(cluster.has_stopped_with(2, "--abandon-cluster"), "{founders:?}");
    }
}

#[test]
fn a_founder_with_another_list_stops_although_an_old_list_has_brought_an_address_back() {
    let mut cluster = left_by_its_members();
    [3, 4].into_iter().for_each(|machine| cluster.crash(machine));
    cluster.pass(2).unwrap();
    cluster.restart(4);
    cluster.found(2, &[0, 2, 5]);
    cluster.pass(50).unwrap();
    assert!(cluster.has_stopped_with(2, "--abandon-cluster"));
}

#[test]
fn a_founder_with_another_list_is_refused_if_it_claims_the_id_of_a_member() {
    for founders in [[0, 2, 5], [1, 2, 5], [2, 0, 5]] {
        let mut cluster = Cluster::of_three(0);
        cluster.wipe(2);
        cluster.ask(0, Request::Remove(3)).unwrap();
        cluster.pass(2).unwrap();
        cluster.found(2, &founders);
        cluster.pass(50).unwrap();
        assert!(cluster.has_stopped_with(2, "--abandon-cluster"), "{founders:?}");
    }
}

#[test]
fn another_cluster_may_have_the_listed_address_of_a_member_that_was_no_founder() {
    let mut cluster = Cluster::of_three(0);
    for machine in [4, 3] {
        cluster.start(machine, Start::Join(address(0)));
        cluster.ask(machine, write(0)).unwrap();
    }
    cluster.crash(0);
    cluster.machines[0].start = Start::Fixed(1, [0, 1, 2, 3].map(address).into());
    cluster.restart(0);
    cluster.wipe(3);
    cluster.ask(0, Request::Remove(5)).unwrap();
    cluster.pass(20).unwrap();
    cluster.found(3, &[3, 5]);
    cluster.pass(50).unwrap();
    assert!(cluster.machines[3].member.is_some(), "{:?}", cluster.machines[3].error);
}

#[test]
fn a_later_member_is_replaced_with_its_usual_line_if_its_position_is_a_removed_id() {
    let mut cluster = Cluster::of_three(0);
    cluster.start(3, Start::Join(address(0)));
    cluster.ask(3, write(0)).unwrap();
    cluster.wipe(2);
    cluster.ask(0, Request::Remove(3)).unwrap();
    let list = [0, 1, 3];
    for machine in [0, 1] {
        cluster.crash(machine);
        cluster.machines[machine].start =
            Start::Fixed(machine as u64 + 1, list.map(address).into());
        cluster.restart(machine);
    }
    cluster.settle().unwrap();
    cluster.wipe(3);
    cluster.ask(0, Request::Remove(4)).unwrap();
    cluster.pass(2).unwrap();
    cluster.found(3, &list);
    cluster.pass(50).unwrap();
    assert!(cluster.machines[3].member.is_some(), "{:?}", cluster.machines[3].error);
    assert_eq!(cluster.ask(3, write(0)).unwrap(), "3");
}
