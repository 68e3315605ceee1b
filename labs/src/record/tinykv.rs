//! Adds the recorder to TinyKV. Every edit stays within its line.

use super::{assertions, raftstore};
use crate::error::Result;
use crate::hooks::{Hook, hook};
use crate::lab::STORE_TESTS;
use crate::marks::Marks;
use crate::overlay::Overlay;
use crate::tinykv_reader;

const HOOKS: &str = include_str!("../../go/recorder/tinykv/hooks.go");
const STORE: &str = include_str!("../../go/recorder/tinykv/store.go");

const RAFT_HOOKS: [Hook; 10] = [
    hook("Raft", "Step", &[], "defer recCall($0, &$1)()"),
    hook("Raft", "addNode|removeNode", &[], "defer recChangeMembers($0)()"),
    hook("Raft", "tick|readMessages", &[], "defer recCall($0, nil)()"),
    // Some tests call these handlers without `Step`.
    hook(
        "Raft",
        "handleAppendEntries|handleHeartbeat|handleSnapshot",
        &["Message"],
        "defer recCall($0, &$1)()",
    ),
    hook("RawNode", "Ready|Advance", &[], "defer recCall($0.Raft, nil)()"),
    hook("network", "send", &[], "recNetwork($0.peers)"),
    hook("network", "isolate", &[], "recIsolate($0.peers, $1)"),
    hook("network", "recover", &[], "recRecover()"),
    hook("network", "cut", &[], r#"recNote($0.peers, "cuts the link %d-%d", $1, $2)"#),
    hook("network", "ignore", &[], r#"recNote($0.peers, "drops every %v", $1)"#),
];

const STORE_HOOKS: [Hook; 2] = [
    hook("Cluster", "AddFilter", &[], "recAddFilter($1)"),
    hook("Cluster", "ClearFilters", &[], "recClearFilters()"),
];

/// Returns the packages with tests.
pub(super) fn add_recorder(overlay: &mut Overlay, marks: Marks) -> Result<Vec<String>> {
    let lab = overlay.lab().clone();
    let (raft, store) = (lab.package.clone(), lab.sibling(STORE_TESTS));
    tinykv_reader::add(overlay, marks)?;
    if marks == Marks::With {
        assertions::add(overlay)?;
    }
    for (package, hooks) in [(&raft, &RAFT_HOOKS[..]), (&store, &STORE_HOOKS[..])] {
        for hook in hooks {
            hook.add(overlay, &lab.go_files(package))?;
        }
    }
    tinykv_reader::put(overlay, &raft, "hooks", HOOKS);
    tinykv_reader::put(overlay, &store, "store", STORE);
    raftstore::add(overlay)?;
    Ok(vec![raft, store])
}

/// Says why a test cannot be recorded, if it cannot.
pub(super) fn refusal(test: &str) -> Option<&'static str> {
    test.contains("3C").then_some(
        "project 3C tests cannot be recorded: they test the scheduler and do not run Raft",
    )
}
