//! Prepares a Raft of 6.824/6.5840 for virtual time.

use super::sources::{self, Prepared, embed};
use crate::error::{Error, Result};
use crate::hooks::{self, Hook, hook};
use crate::marks::{self, Marks};
use crate::mit_recorder::mit_recorder;
use crate::overlay::Overlay;
use crate::progress::{Part, Progress};

/// The first Go with `testing/synctest`.
pub(super) const GO: u32 = 25;

const FILES: &[(&str, &str)] = embed![
    "life/life.go",
    "mit/clerk.go",
    "mit/cluster.go",
    "mit/network.go",
    "mit/pauses.go",
    "mit/peer.go",
    "mit/persister.go",
    "mit/service.go",
    "mit/store.go",
    "sync/sync.go",
];

const MAIN: &str = include_str!("../../go/child/mit/main.go");

/// The child reads the student's Raft with the recorder's code.
const RECORDER: &[(&str, &str)] = &[
    ("recorder/blocked.go", include_str!("../../go/recorder/mit/blocked.go")),
    ("recorder/clients.go", include_str!("../../go/recorder/mit/clients.go")),
    ("recorder/lines.go", include_str!("../../go/recorder/mit/lines.go")),
    ("recorder/marks.go", marks::GO),
    ("recorder/export.go", include_str!("../../go/recorder/mit/export.go")),
];

/// Makes `ClientEnd.Call` call the end's name, which is a `link` of `network.go`.
const CALL: Hook = hook(
    "ClientEnd",
    "Call",
    &["string"],
    "return $0.endname.(interface{ Call(string, interface{}, interface{}) bool }).Call($1, $2, $3)",
);

/// Since 2026 `tester.Annotate` calls the tester's process, which does not exist here.
const NO_TESTER: Hook = hook("RPCClnt", "RPCMarshall", &["string"], "if $0 == nil { return true }");

const NO_SNAPSHOTS: &str =
    "Snapshots are not tested because your Raft has no Snapshot(index, snapshot) method.";

pub(super) fn prepare(
    overlay: &mut Overlay,
    progress: &Progress,
    marks: Marks,
) -> Result<Prepared> {
    if progress.is_skeleton() {
        return Err(Error::Unwritten("RequestVote"));
    }
    sources::add(overlay, FILES);
    sources::add(overlay, RECORDER);
    sources::add(overlay, &[("recorder/recorder.go", &mit_recorder())]);
    sources::add(overlay, &[("mit/main.go", &MAIN.replace("raft.Make)", "raft.RaftSimMake)"))]);
    add_exports(overlay)?;
    if marks == Marks::With {
        marks::mark_assignments(overlay)?;
        marks::mark_applies(overlay)?;
        marks::mark_saves(overlay, "raftsimLife.Saving")?;
    }
    CALL.require(overlay, &overlay.lab().sibling("labrpc"))?;
    let sockets = overlay.lab().go_files(&overlay.lab().sibling("tester1/sockrpc"));
    NO_TESTER.add(overlay, &sockets)?;
    run_in_lives(overlay, &overlay.lab().raft_files())?;

    // Until 2020 each student invented an interface for snapshots, which we cannot call.
    let snapshots = progress.has(Part::Snapshots);
    let has_interface = snapshots || progress.lacks(Part::Snapshots);
    let notes = Vec::from_iter((!has_interface).then(|| NO_SNAPSHOTS.to_owned()));
    Ok(Prepared { main_package: "raftsim/mit", snapshots, notes })
}

/// Adds a file to the Raft's package that exports its constructor, and imports the marks.
fn add_exports(overlay: &mut Overlay) -> Result<()> {
    let text = format!(
        "{}\nimport raftsimRecorder \"{}\"\nvar RaftSimMake = {}\n\
         var recMark, recApplying = raftsimRecorder.Mark, raftsimRecorder.Applying\n\
         func recMake(_ interface{{}}, me int64, applyCh, made interface{{}}) func() {{ \
         return raftsimRecorder.OnMake(me, applyCh, made) }}\n",
        hooks::package_clause(overlay, &overlay.lab().package)?,
        sources::import_path(overlay, "recorder"),
        hooks::constructor(overlay)?,
    );
    overlay.put(&format!("{}/raft_sim_exports.go", overlay.lab().package), text);
    Ok(())
}

/// Lets the goroutines of these files wait in virtual time, and end with their peer.
pub(super) fn run_in_lives(overlay: &mut Overlay, files: &[String]) -> Result<()> {
    sources::replace_import(overlay, files, &["sync"], "sync")?;
    hooks::begin_goroutines_with(overlay, files, "defer raftsimLife.Recover()")?;
    overlay.edit(files, |file, edits| {
        let sleeps = file.uses_of("time").filter(|it| it.name() == "Sleep");
        sleeps.for_each(|sleep| edits.wrap(sleep, "raftsimLife.Late(", ")"));
    })?;
    hooks::import_where_used(overlay, files, "raftsimLife", "raftsim/life")
}
