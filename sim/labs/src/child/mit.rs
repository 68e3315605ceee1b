//! Prepares a Raft of 6.824/6.5840 for virtual time.

use regex_lite::Regex;

use super::sources::{self, Prepared, embed};
use crate::error::{Error, Result};
use crate::overlay::Overlay;

/// The first Go with `testing/synctest`.
pub(super) const GO: u32 = 25;

const FILES: &[(&str, &str)] = embed![
    "life/life.go",
    "mit/cluster.go",
    "mit/fields.go",
    "mit/layout.go",
    "mit/main.go",
    "mit/messages.go",
    "mit/network.go",
    "mit/peer.go",
    "mit/proposals.go",
    "mit/service.go",
    "sync/sync.go",
];

/// The child finds the student's fields with the recorder's code.
const RECORDER: &[(&str, &str)] = &[
    ("recorder/export.go", include_str!("../../go/recorder/mit/export.go")),
    ("recorder/recorder.go", include_str!("../../go/recorder/mit/recorder.go")),
];

const SAVES_NOTHING: &str = "persist() is empty (lab 3C), so expect findings after each crash.";
const NO_SNAPSHOTS: &str =
    "Snapshots are not tried, because Snapshot(index, snapshot) is missing or empty.";

/// The parameters and results of a function, with the brace that opens its body.
const SIGNATURE: &str = r"\((?:[^{}]|\{\})*?\)(?:[^{}\n]|\{\})*\{";

pub(super) fn prepare(overlay: &mut Overlay) -> Result<Prepared> {
    let (files, code) = (sources::raft_files(overlay), sources::raft_code(overlay)?);
    let has = |pattern: &str| Regex::new(pattern).map(|pattern| pattern.is_match(&code));
    if has(r"RequestVoteArgs struct \{\s*\}")? && code.matches(".Call(").count() <= 1 {
        return Err(Error::Unwritten("RequestVote"));
    }
    sources::add(overlay, FILES);
    sources::add(overlay, RECORDER);
    redirect_calls(overlay)?;
    sources::replace_import(overlay, &files, "sync", "sync")?;
    recover_in_goroutines(overlay, &files, &code)?;
    overlay.replace(&files, r"\btime\.Sleep\(", "raftsimLife.Late(time.Sleep)(")?;
    import_life(overlay, &files)?;

    // Until 2020 each student invented an interface for snapshots, which we cannot call.
    let snapshots = has(r"\*Raft\)\s*Snapshot\(\w+ int,\s*\w+ \[\]byte\)\s*\{\s*[^\s}]")?;
    let saves = !has(r"\) persist\(\)\s*\{\s*\}")?;
    let notes = [(saves, SAVES_NOTHING), (snapshots, NO_SNAPSHOTS)];
    let notes =
        notes.iter().filter(|(written, _)| !written).map(|(_, note)| (*note).to_owned()).collect();
    Ok(Prepared { main_package: "raftsim/mit", snapshots, notes })
}

/// Makes `ClientEnd.Call` call the end's name, which is a `link` of `network.go`.
fn redirect_calls(overlay: &mut Overlay) -> Result<()> {
    let labrpc = overlay.lab().sibling("labrpc");
    let call =
        r"func \((\w+) \*ClientEnd\) Call\((\w+) string,\s*(\w+)[^,]*,\s*(\w+) [^)]*\) bool \{";
    let redirected = "${0} return ${1}.endname.\
        (interface{ Call(string, interface{}, interface{}) bool }).Call(${2}, ${3}, ${4});";
    if overlay.replace(&overlay.lab().go_files(&labrpc), call, redirected)? == 0 {
        let folder = overlay.lab().root.join(labrpc);
        return Err(Error::Missing { what: "`ClientEnd.Call`".to_owned(), folder });
    }
    Ok(())
}

/// Defers `life.Recover` in each function that a `go` statement starts.
fn recover_in_goroutines(overlay: &mut Overlay, files: &[String], code: &str) -> Result<()> {
    let statement = Regex::new(r"\bgo\s+(?:[\w\[\]]+\.)*(\w+)\(")?;
    let names: Vec<_> = statement.captures_iter(code).map(|found| found[1].to_owned()).collect();
    let names = names.join("|");
    let heads = format!(r"\bgo func ?|^func (?:\([^)]*\) *)?(?:{names})|\b(?:{names}) :?= func");
    let pattern = format!(r"(?m)^([^/\n]*?(?:{heads}){SIGNATURE})(\s)");
    overlay.replace(files, &pattern, "${1} defer raftsimLife.Recover();${2}").map(drop)
}

/// Imports package `life` on the line of the `package` clause.
fn import_life(overlay: &mut Overlay, files: &[String]) -> Result<()> {
    let import =
        format!("${{0}}; import raftsimLife \"{}\"", sources::import_path(overlay, "life"));
    overlay.replace(files, r"(?m)^package \w+", &import)?;
    for file in files {
        // Go refuses an import that a file does not use.
        overlay.put(file, overlay.read(file)? + "\nvar _ = raftsimLife.Recover\n");
    }
    Ok(())
}
