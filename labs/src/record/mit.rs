//! Adds the recorder to a lab of 6.824 or 6.5840. Every edit stays within its line.
//!
//! Recording about doubles the CPU time of these tests, which mostly sleep. On two shared cores, a
//! student's `TestFigure8Unreliable` took 36 to 40 s with the recorder (4 to 7 s of CPU, a
//! recording of 2.6 MB), and 36 to 37 s without it (3 s of CPU).

use super::service;
use crate::daemon;
use crate::error::Result;
use crate::hooks::{self, Hook, hook};
use crate::lab::Course;
use crate::marks::{self, Marks};
use crate::mit_recorder::{FILE, mit_recorder};
use crate::overlay::Overlay;
use crate::syntax::{Edits, File, Node};

/// The files for the Raft's package.
const FILES: [(&str, &str); 5] = [
    ("blocked", include_str!("../../go/recorder/mit/blocked.go")),
    ("hooks", include_str!("../../go/recorder/mit/hooks.go")),
    ("lines", include_str!("../../go/recorder/mit/lines.go")),
    ("marks", marks::GO),
    ("orphan", daemon::ORPHAN),
];
const TESTER: &str = include_str!("../../go/recorder/mit/tester.go");

// A hook that finds no place in the tester loses only its own lines of the recording.
const CLEANUP: Hook = hook("config|Groups", "cleanup", &[], r#"recTester("cleanup", 0)"#);
const NETWORK_HOOKS: [Hook; 2] = [
    hook("config|ServerGrp", "connect", &["int"], r#"recTester("connect", $1)"#),
    hook("config|ServerGrp", "disconnect", &["int"], r#"recTester("disconnect", $1)"#),
];

/// Returns the packages with tests.
pub(super) fn add_recorder(overlay: &mut Overlay, marks: Marks) -> Result<Vec<String>> {
    let lab = overlay.lab().clone();
    let files =
        if overlay.service().is_some() { lab.raft_files() } else { lab.go_files(&lab.package) };
    if marks == Marks::With {
        marks::mark_assignments(overlay)?;
        marks::mark_calls(overlay)?;
        marks::mark_applies(overlay)?;
        hooks::begin_goroutines_with(overlay, &lab.raft_files(), "defer recPanics()")?;
    }
    hooks::hook_make(overlay)?;
    replace_locks(overlay, &files)?;
    overlay.edit(&files, hook_appliers)?;
    overlay.put(&format!("{}/raft_sim_recorder.go", lab.package), mit_recorder());
    for (name, text) in FILES {
        overlay.put(&format!("{}/raft_sim_{name}.go", lab.package), text);
    }

    let (package, network_hooks) = match overlay.service().cloned() {
        Some(own) => {
            if !own.tests_state_machine() {
                service::hook_clerk(overlay, &own)?;
            }
            (own.tested_package().to_owned(), &service::NETWORK_HOOKS[..])
        }
        None => (lab.package.clone(), &NETWORK_HOOKS[..]),
    };
    let tester =
        if lab.course == Course::Mit2025 { lab.sibling("tester1") } else { package.clone() };
    for hook in network_hooks.iter().chain([&CLEANUP]) {
        hook.add(overlay, &lab.go_files(&tester))?;
    }
    overlay.edit(&lab.go_files(&tester), hook_crashes)?;
    let clause = hooks::package_clause(overlay, &tester)?;
    overlay.put(&format!("{tester}/raft_sim_tester.go"), TESTER.replace("package raft", &clause));
    for writer in [&tester, &package].into_iter().filter(|it| **it != lab.package) {
        let clause = hooks::package_clause(overlay, writer)?;
        overlay.put(&format!("{writer}/raft_sim_file.go"), FILE.replace("package raft", &clause));
    }
    Ok(vec![package])
}

/// Records each message that the tester takes from a peer.
fn hook_appliers(file: &File, edits: &mut Edits) {
    for range in file.all("RangeStmt") {
        if let [Some(message), Some(channel), Some(body)] =
            ["Key", "X", "Body"].map(|it| range.child(it))
            && channel.text() == "applyCh"
            && message.text() != "_"
        {
            edits.begin(body, &format!("recApplied(applyCh, {})", message.text()));
        }
    }
}

/// After `DeleteServer` the peer is cut off, and the tester has not yet taken its disk.
fn hook_crashes(file: &File, edits: &mut Edits) {
    for statement in file.all("ExprStmt").filter(|it| it.is_in_block()) {
        let call = statement.child("X").filter(|call| call.callee() == "DeleteServer");
        let call = call.filter(|it| it.called_on().is_some_and(|it| it.name() == "net"));
        // Since 2025 the argument is `ServerName(group, peer)`.
        let peer = call.and_then(|it| it.nodes().last()).filter(|it| it.place().1 == "Args");
        if let Some(peer) = peer {
            edits.insert(statement.end(), format!(r#"; recTester("crash", {})"#, peer.text()));
        }
    }
}

/// Replaces all locks of the package, so that literals and parameters still fit the Raft's lock.
/// Only the Raft's lock records.
fn replace_locks(overlay: &mut Overlay, files: &[String]) -> Result<()> {
    // An embedded lock has the name of its type, so that name changes, too.
    let parsed = overlay.parse(files)?;
    let is_embedded = |lock: &Node<'_>| {
        let field = lock.ancestors().find(|it| !it.is("StarExpr"));
        let list = field.filter(|it| it.child("Names").is_none()).and_then(Node::parent);
        list.is_some_and(|list| list.place().0 == "StructType")
    };
    let locks = parsed.iter().flat_map(|file| lock_types(file));
    let embedded: Vec<_> = locks.filter(is_embedded).map(Node::name).collect();
    overlay.edit(files, |file, edits| {
        if file.package().is_some_and(|name| name.text().ends_with("_test")) {
            return;
        }
        for lock in lock_types(file) {
            edits.replace(lock, "recMutex");
            // Go refuses an unused import.
            edits.append(file, &format!("var _ {}", lock.text()));
        }
        let names = file.all("Ident").filter(|it| embedded.contains(&it.text()));
        names.for_each(|name| edits.replace(name, "recMutex"));
    })?;
    Ok(())
}

fn lock_types(file: &File) -> impl Iterator<Item = Node<'_>> {
    let has_locks =
        |path: &&str| matches!(path.rsplit(['/', '-']).next(), Some("sync" | "deadlock"));
    let uses = file.imports().map(Node::unquoted).filter(has_locks).flat_map(|it| file.uses_of(it));
    uses.filter(|it| matches!(it.name(), "Mutex" | "RWMutex"))
}

#[cfg(test)]
mod with_go {
    use crate::overlay::testing::assert_edits;

    #[test]
    #[ignore = "needs Go: cargo xtask test labs"]
    fn an_embedded_lock_is_replaced_under_any_alias_and_receiver() {
        let code = "package raft; import (s `sync`)
            type Raft struct{ ‹s.Mutex›«recMutex» } // sync.Mutex
            func (node *Raft) f() { s.NewCond(&node.‹Mutex›«recMutex») }«\nvar _ s.Mutex\n»";
        assert_edits(code, super::replace_locks);
    }
}
