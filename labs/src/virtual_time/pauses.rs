//! Finds the *sites* in the student's code: the places at which a goroutine may pause.
//!
//! | the student's statement | with its site |
//! | --- | --- |
//! | `rf.mu.Lock()`, `ch <- x`, `select {` | `Pause(1); rf.mu.Lock()` |
//! | `rf.mu.Unlock()` | `rf.mu.Unlock(); Pause(2)` |
//! | `defer rf.mu.Unlock()` | `defer Pause(3); defer rf.mu.Unlock()` |
//! | `for {`, and a loop that polls: `for !rf.killed() {` | `for { Pause(4);` |
//!
//! Sites are counted, not named by their lines, so added prints do not change a run. The tester
//! gets none: a pause there would expose its own races.

use std::collections::BTreeSet;

use super::noise::import_where_used;
use crate::error::Result;
use crate::hooks::{Hook, hook};
use crate::lab::is_of_tester;
use crate::overlay::Overlay;
use crate::syntax::Node;

const BRAKE: Hook = hook("Raft", "Start", &[], "raftsimNoise.Brake()");

/// Adds the sites to the Raft, and to the service if one runs.
pub(super) fn add(overlay: &mut Overlay) -> Result<()> {
    let mut files = overlay.own_files();
    files.retain(|file| !is_of_tester(file));
    add_sites(overlay, &files)?;
    // A service's load waits at its clerks.
    if overlay.service().is_none() {
        BRAKE.add(overlay, &files)?;
    }
    import_where_used(overlay, &files)
}

pub(super) fn add_sites(overlay: &mut Overlay, files: &[String]) -> Result<()> {
    let parsed = overlay.parse(files)?;
    let functions = parsed.iter().flat_map(|file| file.functions());
    let polling = functions.filter(|it| it.body.nodes().any(is_atomic_read));
    let polling = polling.map(|it| it.name.text()).chain(["killed", "Killed"]).collect();
    // Site 0 is in `labrpc`, before each call.
    let mut number = 0;
    overlay.edit(files, |file, edits| {
        for (at, text) in file.nodes().filter_map(|node| site(node, &polling)) {
            number += 1;
            edits.insert(at, text.replace('@', &format!("raftsimNoise.Pause({number})")));
        }
    })?;
    Ok(())
}

/// The position and the text of a statement's site, with `@` for the pause. `polling` are the
/// functions whose result another goroutine can change without a lock.
fn site(statement: Node<'_>, polling: &BTreeSet<&str>) -> Option<(usize, &'static str)> {
    let call = statement.child("X").or_else(|| statement.child("Call"));
    let method = call.filter(|it| it.child("Args").is_none()).map_or("", Node::callee);
    match (statement.kind(), method) {
        ("ExprStmt", "Lock" | "RLock") | ("SendStmt" | "SelectStmt", _) => {
            Some((statement.position_before()?, "@; "))
        }
        ("ExprStmt", "Unlock" | "RUnlock") if statement.is_in_block() => {
            Some((statement.end(), "; @"))
        }
        ("DeferStmt", "Unlock" | "RUnlock") => Some((statement.start(), "defer @; ")),
        // A site limits the passes in a millisecond, so a loop that only computes gets none.
        ("ForStmt", _) if statement.child("Post").is_none() => {
            let polls = |it: Node<'_>| is_atomic_read(it) || polling.contains(it.callee());
            let condition = statement.child("Cond");
            let waits = condition.is_none_or(|it| it.text() == "true" || it.nodes().any(polls));
            waits.then_some((statement.child("Body")?.start() + 1, " @;"))
        }
        _ => None,
    }
}

fn is_atomic_read(node: Node<'_>) -> bool {
    ["Load", "CompareAndSwap"].iter().any(|start| node.callee().starts_with(start))
}

#[cfg(test)]
mod with_go {
    use super::*;
    use crate::overlay::testing::assert_edits;

    #[test]
    #[ignore = "needs Go: cargo xtask test labs"]
    fn locks_sends_selects_and_waiting_loops_get_sites() {
        let code = "package raft
            func (rf *Raft) over() bool { return rf.dead.Load() }
            func f(ticks <-chan int) {
                «P(1); »rf.peer(i).mu.Lock()
                «defer P(2); »defer rf.mu.Unlock()
                print(`é`); rf.locks[i].RUnlock()«; P(3)» // rf.mu.Lock()
                go func() { «P(4); »kv.waitCh(i) <- op }()
                for atomic.LoadInt32(&rf.dead) == 0 {« P(5);»}
                for !rf.over() {« P(6);»}
                for{« P(7);»}
                «P(8); »outer:
                select { case <-done: break outer; case ch <- 1: default: «P(9); »ch <- 1 }
                «P(10); »for rf.mu.Lock(); i < n; rf.mu.Unlock() {}
                for i > 0 && rf.termAt(i) == term { i-- }
                for i := range peers { return <-ch }
            }";
        assert_edits(&code.replace("P(", "raftsimNoise.Pause("), add_sites);
    }
}
