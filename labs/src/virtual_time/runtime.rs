//! Edits a known Go, in the overlay only. `go/virtual/_runtime/runtime.go` says what for.

use std::process::Command;

use self::Anchor::{Before, Call, Linkname, Top};
use crate::error::{Error, Result};
use crate::overlay::Overlay;
use crate::syntax::{Edits, File};
use crate::toolchain::{GO_WITHOUT_OLD_TIMERS, Toolchain};

const ADDED: &str = include_str!("../../go/virtual/_runtime/runtime.go");

/// One change of a file in Go's folder `src`.
struct Edit {
    file: &'static str,
    /// The name of the function that is changed, if the anchor is in one.
    function: &'static str,
    /// It must be there exactly once.
    anchor: Anchor,
    /// The compiler checks the names that this uses.
    with: &'static str,
}

#[derive(Clone, Copy)]
enum Anchor {
    /// A statement goes to the top of the function.
    Top,
    /// A statement goes before the one with this expression.
    Before(&'static str),
    /// Another function is called in place of this one.
    Call(&'static str),
    /// A `//go:linkname` gets another target than this one.
    Linkname(&'static str),
}

const fn edit(
    file: &'static str,
    function: &'static str,
    anchor: Anchor,
    with: &'static str,
) -> Edit {
    Edit { file, function, anchor, with }
}

#[rustfmt::skip]
const EDITS: [Edit; 23] = [
    edit("runtime/proc.go", "main", Before("&firstmoduledata"), "raftSimStart()"),
    // Turns
    edit("runtime/proc.go", "runqput", Top, "if raftSimEnqueue(gp, next) { return }"),
    edit("runtime/proc.go", "findRunnable", Before("netpollinited() && netpollAnyWaiters()"), "if gp := raftSimDequeue(); gp != nil { return gp, false, false }"),
    edit("runtime/synctest.go", "changegstatus", Top, "raftSimFollow(gp, oldval, newval)"),
    edit("runtime/traceback.go", "goroutineheader", Before(r#"", synctest bubble ""#), "raftSimPrintTurn(gp)"),
    edit("runtime/debug.go", "GOMAXPROCS", Top, "if raftSim.isOn { n = 0 }"),
    // Badger binds a goroutine to a thread, and each of its turns would then switch threads.
    edit("runtime/proc.go", "LockOSThread", Top, "if getg().bubble != nil { return }"),
    // Badger's cache wakes a goroutine when a buffer from a `sync.Pool` is full.
    edit("runtime/mgc.go", "clearpools", Top, "if raftSim.isOn { poolcleanup = nil }"),
    // Random numbers
    edit("runtime/rand.go", "randinit", Before("globalRand.state.Init"), "clear(seed[:])"),
    edit("runtime/rand.go", "rand", Top, "if raftSim.isOn { return raftSimOfInstant() }"),
    // Badger's skiplist would be a plain list with the same number throughout an instant.
    edit("runtime/rand.go", "legacy_fastrand", Top, "if raftSim.isOn { return uint32(raftSimFileRand()) }"),
    edit("runtime/select.go", "selectgo", Call("cheaprandn"), "raftSimOrderBelow"),
    edit("runtime/time.go", "maybeAdd", Call("cheaprand"), "raftSimOrder"),
    edit("math/rand/rand.go", "", Linkname("runtime.rand"), "runtime.raftSimProgramRand"),
    edit("math/rand/v2/rand.go", "", Linkname("runtime.rand"), "runtime.raftSimProgramRand"),
    edit("os/tempfile.go", "", Linkname("runtime.rand"), "runtime.raftSimFileRand"),
    // The clock
    edit("runtime/time.go", "timeSleep", Top, "ns = raftSimLate(ns)"),
    edit("runtime/time.go", "newTimer", Top, "when = raftSimLateMoment(when)"),
    edit("runtime/time.go", "newTimer", Top, "if raftSim.hasOldTimers { c = nil }"),
    edit("runtime/time.go", "resetTimer", Top, "when = raftSimLateMoment(when)"),
    edit("runtime/synctest.go", "synctestRun", Before("synctestidle_c"), "raftSimClockMoved()"),
    edit("runtime/sema.go", "internal_sync_nanotime", Call("nanotime"), "time_runtimeNano"),
    // A signal would reach the bubble from outside, which Go forbids.
    edit("os/signal/signal.go", "Notify", Top, "if c != nil { return }"),
];

/// Adds the edits to the overlay.
pub(crate) fn add(overlay: &mut Overlay, go: &Toolchain) -> Result<()> {
    let sources = go.sources()?;
    for edit in &EDITS {
        let path = sources.join(edit.file);
        let edited = overlay.parse_go_source(&path)?.and_then(|file| edit.apply(&file));
        overlay.put_go_source(path, edited.ok_or_else(|| edit.misfit())?);
    }
    overlay.put_go_source(sources.join("runtime/raft_sim.go"), ADDED.to_owned());
    overlay.edit(&overlay.own_files(), |file, edits| {
        let names = file.uses_of("runtime").filter_map(|it| it.child("Sel"));
        names.filter(|it| it.text() == "Gosched").for_each(|it| edits.replace(it, "RaftSimYield"));
    })?;
    Ok(())
}

/// Sets what a program needs to run in a bubble, with or without the edits. `debug` are further
/// settings for `GODEBUG`.
pub(crate) fn set_variables(command: &mut Command, go: &Toolchain, debug: &[&str]) {
    let users = std::env::var("GODEBUG").ok();
    // Go refuses its own old timers in a bubble, so the edits bring them back.
    let timers = (go.minor < GO_WITHOUT_OLD_TIMERS).then_some("asynctimerchan=0");
    let settings = users.as_deref().into_iter().chain(timers).chain(debug.iter().copied());
    command.env("GODEBUG", settings.collect::<Vec<_>>().join(","));
    command.env("RAFT_SIM_OLD_TIMERS", go.has_old_timers.to_string());
    // Runs are short, so memory is cheaper than collections.
    command.env("GOMAXPROCS", "1").env("GOGC", "800");
}

impl Edit {
    /// None if the anchor is missing, or is there more than once.
    fn apply(&self, file: &File) -> Option<String> {
        let body = file.functions().find(|it| it.name.text() == self.function).map(|it| it.body);
        let mut edits = Edits::default();
        match self.anchor {
            Top => edits.begin(body?, self.with),
            Before(expression) => {
                for node in body?.nodes().filter(|it| it.text() == expression) {
                    edits.precede(node.ancestors().find(|it| it.is_in_block())?, self.with);
                }
            }
            Call(name) => {
                for call in body?.nodes().filter(|it| it.callee() == name) {
                    edits.replace(call.child("Fun")?, self.with);
                }
            }
            // A directive is a comment, and so no node.
            Linkname(target) => {
                let (old, new) = (format!(" {target}\n"), format!(" {}\n", self.with));
                return (file.text.matches(&old).count() == 1)
                    .then(|| file.text.replace(&old, &new));
            }
        }
        (edits.len() == 1).then(|| edits.apply(&file.text))
    }

    fn misfit(&self) -> Error {
        let place = match self.function {
            "" => self.file.to_owned(),
            function => format!("`{function}` in {}", self.file),
        };
        Error::NoVirtualTime(format!("cannot patch your Go: {place} contains unexpected code"))
    }
}

#[cfg(test)]
mod with_go {
    use super::*;
    use crate::syntax::Parser;

    fn edited(code: &str) -> Option<String> {
        let folder = tempfile::TempDir::new().unwrap();
        let file =
            Parser::new(folder.path(), folder.path()).parse("a.go", format!("package a;{code}"));
        let text = edit("a.go", "second", Call("draw"), "seeded").apply(&file.unwrap())?;
        Some(text.replace("package a;", ""))
    }

    #[test]
    #[ignore = "needs Go: cargo xtask test labs"]
    fn an_edit_changes_only_its_function() {
        let text = "func first() {\n\tdraw()\n}\n\nfunc (t *T) second() {\n\tdraw()\n}\n";
        let seeded = "func first() {\n\tdraw()\n}\n\nfunc (t *T) second() {\n\tseeded()\n}\n";
        assert_eq!(edited(text).unwrap(), seeded);
    }

    #[test]
    #[ignore = "needs Go: cargo xtask test labs"]
    fn an_anchor_that_is_missing_or_there_twice_does_not_fit() {
        for text in [
            "func first() {\n\tdraw()\n}\n",
            "func second() {\n}\n\nfunc third() {\n\tdraw()\n}\n",
            "func second() {\n\tdraw()\n\tdraw()\n}\n",
        ] {
            assert_eq!(edited(text), None, "{text}");
        }
    }
}
