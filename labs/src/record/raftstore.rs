//! Adds the calls of package `seams`, which judges TinyKV's raftstore, and our own test.
//!
//! The hooks stand in functions of the course, or find a function of the student in any file of
//! its package. Every edit stays within its line.

use crate::error::Result;
use crate::hooks::{self, Hook, hook};
use crate::lab::{ENGINES, RAFTSTORE, STORE_TESTS};
use crate::overlay::Overlay;
use crate::tinykv_reader;

const SEAMS: &str = "raftsim/seams";
const CALLBACKS: &str = "kv/raftstore/message";
const KEYS: &str = "kv/raftstore/meta";

macro_rules! seams {
    ($($name:literal),*) => {
        [$(($name, include_str!(concat!("../../go/raftstore/seams/", $name, ".go")))),*]
    };
}

#[rustfmt::skip]
const FILES: [(&str, &str); 12] = seams![
    "callbacks", "clients", "disk", "peer", "places", "region", "replicas", "seams", "send",
    "source", "timeouts", "values"
];
const REGIONS: &str = include_str!("../../go/raftstore/regions.go");
const LEADER_OF_TWO: &str = include_str!("../../go/raftstore/leader_of_two_test.go");

/// The functions of the course's tester that our test calls.
const OF_LEADER_OF_TWO: [&str; 6] =
    ["NewTestCluster", "NewPeer", "NewPutCfCmd", "MustPut", "MustTransferLeader", "RemovePeer"];

/// Without these, no peer has a store and a region.
const PLACE_HOOKS: [Hook; 2] = [
    hook("Cluster", "Start", &[], "raftsimSeams.NewCluster()"),
    hook("Cluster", "StartServer", &[], "raftsimSeams.StartStore($1, $0.engines[$1])"),
];

const HANDLER: &str = "peerMsgHandler|peer";

/// A run cannot pass without these.
#[rustfmt::skip]
const RULE_HOOKS: [(&str, Hook); 8] = [
    (RAFTSTORE, hook(HANDLER, "HandleRaftReady", &[], "defer raftsimSeams.HandleRaftReady($0)()")),
    (RAFTSTORE, hook(HANDLER, "proposeRaftCommand", &[], "defer raftsimSeams.Propose($0, $1, $2)()")),
    (RAFTSTORE, hook("PeerStorage", "SaveReadyState", &[], "raftsimSeams.SaveReadyState($0, $1)")),
    (CALLBACKS, hook("Callback", "Done", &[], "raftsimSeams.Done($0)")),
    (STORE_TESTS, hook("MockTransport", "Send", &[], "raftsimSeams.Send($1)")),
    (STORE_TESTS, hook("Cluster", "StopServer", &[], "defer raftsimSeams.StopStore($1)")),
    (STORE_TESTS, hook("Cluster", "Request", &["[]byte"], "defer raftsimSeams.Request($1, $2, &$r1, &$r2)()")),
    (STORE_TESTS, hook("NodeSimulator", "CallCommandOnStore", &[], "defer raftsimSeams.Call($1, $2, &$r1)()")),
];

/// These only say where a test has failed.
#[rustfmt::skip]
const FAILURE_HOOKS: [(&str, Hook); 7] = [
    (RAFTSTORE, hook(HANDLER, "HandleMsg", &[], "defer raftsimSeams.HandleMsg($0)()")),
    (STORE_TESTS, hook("", "NewPeer", &["uint64", "uint64"], "raftsimSeams.NewPeer($1, $2)")),
    (STORE_TESTS, hook("Cluster", "MustHavePeer", &["uint64"], r#"defer raftsimSeams.WaitForRegion("adding a peer", $1)()"#)),
    (STORE_TESTS, hook("Cluster", "MustNonePeer", &["uint64"], r#"defer raftsimSeams.WaitForRegion("removing a peer", $1)()"#)),
    (STORE_TESTS, hook("Cluster", "MustTransferLeader", &["uint64"], r#"defer raftsimSeams.WaitForRegion("a transfer of leadership", $1)()"#)),
    (STORE_TESTS, hook("", "MustGetCf", &[], r#"defer raftsimSeams.WaitForKey("one store's value of key", $3)()"#)),
    (STORE_TESTS, hook("", "MustGetCfNone", &[], r#"defer raftsimSeams.WaitForKey("one store's deletion of key", $3)()"#)),
];

/// The functions with which `seams` reads the disk.
const PROVIDED: [(&str, &[&str]); 2] = [
    (ENGINES, &["GetCF", "GetCFFromTxn", "GetMeta"]),
    (KEYS, &["ApplyStateKey", "GetRegionLocalState", "RaftLogKey", "RaftStateKey"]),
];

pub(super) fn add(overlay: &mut Overlay) -> Result<()> {
    let lab = overlay.lab().clone();
    let (seams, tests) = (lab.sibling(SEAMS), lab.sibling(STORE_TESTS));
    if !overlay.has_raftstore()? {
        return Ok(());
    }
    for (name, text) in FILES {
        tinykv_reader::put(overlay, &seams, name, text);
    }
    tinykv_reader::put(overlay, &lab.package, "regions", REGIONS);
    for hook in &PLACE_HOOKS {
        hook.require(overlay, &tests)?;
    }
    let files_of = |package| lab.source_files(&lab.sibling(package));
    let mut missing = Vec::new();
    for (package, hook) in &RULE_HOOKS {
        if hook.add(overlay, &files_of(package))? == 0 {
            missing.push(format!("Missing({:?})", hook.methods));
        }
    }
    for (package, hook) in &FAILURE_HOOKS {
        hook.add(overlay, &files_of(package))?;
    }
    let hooked = [RAFTSTORE, CALLBACKS, STORE_TESTS].map(files_of).concat();
    hooks::import_where_used(overlay, &hooked, "raftsimSeams", &seams)?;
    call_at_start(overlay, &tests, &missing)?;
    for (package, functions) in PROVIDED {
        let declared = declared(overlay, &files_of(package), functions)?;
        let calls: Vec<_> = declared.iter().map(|it| format!("Provide({it:?}, {it})")).collect();
        call_at_start(overlay, &lab.sibling(package), &calls)?;
    }
    if declared(overlay, &files_of(STORE_TESTS), &OF_LEADER_OF_TWO)? == OF_LEADER_OF_TWO {
        tinykv_reader::put(overlay, &tests, "leader_of_two_test", LEADER_OF_TWO);
    }
    Ok(())
}

/// Those of the functions and methods that the files have.
fn declared<'a>(overlay: &Overlay, files: &[String], names: &[&'a str]) -> Result<Vec<&'a str>> {
    let files = overlay.parse(files)?;
    let functions = || files.iter().flat_map(|file| file.functions());
    Ok(names.iter().copied().filter(|name| functions().any(|it| it.name.text() == *name)).collect())
}

/// Adds an `init` with calls of package `seams`.
fn call_at_start(overlay: &mut Overlay, package: &str, calls: &[String]) -> Result<()> {
    if !calls.is_empty() {
        let clause = hooks::package_clause(overlay, package)?;
        let path = overlay.lab().import_path(&overlay.lab().sibling(SEAMS));
        let calls = calls.join("; raftsimSeams.");
        let text = format!(
            "{clause}\nimport raftsimSeams {path:?}\nfunc init() {{ raftsimSeams.{calls} }}\n"
        );
        overlay.put(&format!("{package}/raft_sim_seams.go"), text);
    }
    Ok(())
}
