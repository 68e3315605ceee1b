//! Files of release 0.4.0, whose logs carry commands. `tests/samples/README.md` describes them.

use prost::Message as _;
use raft_kv_native::NativeStore;

use super::*;
use crate::identity::WRITES_FORMAT;
use crate::machine;
use crate::wire::Batch;

macro_rules! disks {
    ($folder:literal: $($id:literal),+) => {
        [$(open(include_bytes!(concat!("../../../../tests/samples/0.4.0/", $folder, "/", $id, ".redb")))),+]
    };
}

fn open(bytes: &[u8]) -> Engines {
    let folder = tempfile::tempdir().unwrap();
    let file = folder.path().join("node.redb");
    std::fs::write(&file, bytes).unwrap();
    NativeStore::open(file).unwrap().1
}

/// The version has been raised too, which the manual of 0.4.0 allows.
#[test]
fn three_stopped_members_replay_their_commands_and_go_on_with_writes() {
    let mut cluster = Cluster::new(&[Program::of::<Careless>()], Demands::default(), 0);
    for (machine, disk) in disks!("killed-nodes": 1, 2, 3).into_iter().enumerate() {
        assert_ne!(count(&disk.kv), Some(6), "the effects are only in the log");
        cluster.machines[machine].disk = disk;
        cluster.machines[machine].start = listed(machine, &THREE);
        cluster.restart(machine);
    }
    // The oracle knows no commands that it has not seen proposed.
    cluster.pass_unjudged(60);
    for key in ["1", "3", "new"] {
        let call = Call { json: "1".into(), idempotency_key: Some(key.into()), ..Call::default() };
        cluster.request(0, Request::Write(call));
    }
    cluster.pass_unjudged(30);
    for member in cluster.members() {
        let status = member.status();
        assert_eq!(count(member.state().unwrap()), Some(8));
        assert_eq!((status.format, status.digest), (WRITES_FORMAT, cluster.status(0).digest));
    }
    assert_eq!(cluster.members().count(), 3);
}

#[test]
fn a_recovery_leaves_out_the_logged_command_that_ended_the_cluster() {
    for disks in [&disks!("panicked-node": 1)[..], &disks!("panicked-nodes": 1, 2, 3)] {
        assert_eq!(count(&recovered(disks, Program::of::<Careless>()).unwrap()), Some(2));
    }
}

#[test]
fn a_recovery_never_leaves_out_a_command_that_has_run() {
    let (disks, program) = (disks!("killed-nodes": 1), Program::of::<Careless>());
    let broken = Program { execute: |_, _| Err("a panic".into()), ..program };
    assert!(matches!(recovered(&disks, broken), Err(Error::Apply(_))));
    assert_eq!(count(&recovered(&disks, program).unwrap()), Some(6));
}

#[test]
fn a_logged_command_keeps_its_effect_although_json_changes_its_row_and_reply() {
    #[derive(Serialize, Deserialize)]
    struct Mark;

    impl Command for Mark {
        type Reply = Option<()>;

        fn apply(self, state: &mut State<'_>) -> Result<Option<()>, String> {
            COUNT.put(state, &(), &1);
            Table::new("marks").put(state, &(), &Some(None::<u64>));
            Ok(Some(()))
        }
    }

    let (program, mut stored) = (Program::of::<Mark>(), MemEngine::default());
    assert!((program.execute)("null", &mut State::new(&stored, 0, 0)).unwrap().is_err());
    let calls = vec![Call { json: "null".into(), ..Call::default() }];
    let batch = Batch { member: 1, calls, ..Batch::default() };
    stored.write_owned((program.procedure)(1, &batch.encode_to_vec().into(), &stored).unwrap());
    assert_eq!(count(&stored), Some(1));
    assert_eq!(machine::outcomes(&stored, &batch), Some(vec![Ok("null".into())]));
}
