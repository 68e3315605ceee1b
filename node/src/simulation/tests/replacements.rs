//! Members that have lost their disks are replaced.

use super::*;

#[test]
fn a_member_that_lost_its_disk_stops_and_is_replaced_at_its_address() {
    for start in [listed(2, &THREE), Start::Join(address(0))] {
        let mut cluster = Cluster::of_three(0);
        cluster.wipe(2);
        cluster.start(2, start);
        cluster.pass(50).unwrap();
        assert!(cluster.has_stopped_with(2, "remove it first"));
        cluster.ask(0, Request::Remove(3)).unwrap();
        cluster.restart(2);
        assert_eq!(cluster.ask(2, write(0)).unwrap(), "2");
        assert_eq!(cluster.status(2).id, 4);
    }
}

#[test]
fn each_member_is_replaced_twice_with_its_first_command_line() {
    let mut cluster = Cluster::of_three(0);
    for (machine, id) in THREE.into_iter().cycle().zip(4..10) {
        let (old, other) = (cluster.status(machine).id, (machine + 1) % 3);
        cluster.start_wiped(machine, &THREE);
        if id % 2 == 0 {
            // A supervisor starts it before the operator has removed it.
            cluster.pass(60).unwrap();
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
fn a_wiped_member_rejoins_peers_that_advertise_other_names_than_the_listed_ones() {
    let mut cluster = Cluster::of_three(0);
    cluster.wipe(2);
    cluster.ask(0, Request::Remove(3)).unwrap();
    cluster.start(2, Start::Fixed(3, THREE.map(|it| format!("node:0{}", it + 1)).into()));
    assert_eq!(cluster.ask(2, write(0)).unwrap(), "2");
}

#[test]
fn a_wiped_member_rejoins_through_the_one_listed_address_that_still_has_a_member() {
    let mut cluster = Cluster::of_three(0);
    cluster.crash(0);
    cluster.machines.swap(0, 3);
    cluster.settle().unwrap();
    cluster.wipe(2);
    cluster.ask(3, Request::Remove(3)).unwrap();
    cluster.start_wiped(2, &THREE);
    assert_eq!(cluster.ask(2, write(0)).unwrap(), "2");
}

#[test]
fn a_wiped_member_waits_for_a_leader_and_then_rejoins() {
    let mut cluster = Cluster::of_three(0);
    cluster.wipe(2);
    cluster.ask(0, Request::Remove(3)).unwrap();
    cluster.pass(20).unwrap();
    cluster.crash(0);
    cluster.start_wiped(2, &THREE);
    cluster.pass(100).unwrap();
    cluster.restart(0);
    assert_eq!(cluster.ask(2, write(0)).unwrap(), "2");
}

#[test]
fn a_copy_of_another_members_folder_does_not_start_with_the_usual_command_line() {
    // If the second machine has created the cluster, its id is the first one's position.
    for (original, copy) in [(0, 1), (1, 0)] {
        let mut cluster = Cluster::empty(0);
        cluster.write_cluster(original, Start::New);
        for machine in THREE {
            cluster.machines[machine].start = listed(machine, &THREE);
            cluster.start(machine, listed(machine, &THREE));
        }
        cluster.ask(copy, write(0)).unwrap();
        cluster.crash(copy);
        cluster.machines[copy].disk = cluster.machines[original].disk.clone();
        cluster.restart(copy);
        assert!(matches!(cluster.machines[copy].error, Some(Error::Config(_))));
        assert_eq!(cluster.members().count(), 2);
    }
}
