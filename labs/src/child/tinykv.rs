//! Prepares a Raft of TinyKV, also one whose `RawNode` is not written yet.
//!
//! The command `peers` only requires the field `role`. It can read the rest of the state from
//! `Ready`, but then cannot show source lines.

use super::sources::{self, Prepared, embed};
use crate::error::{Error, Result};
use crate::hooks::{Hook, hook};
use crate::marks::Marks;
use crate::overlay::Overlay;
use crate::progress::{Part, Progress};
use crate::tinykv_reader;

/// The first Go in which a file can ask for a newer language than its `go.mod`.
pub(super) const GO: u32 = 21;

const FILES: &[(&str, &str)] = embed![
    "tinykv/config.go",
    "tinykv/disk.go",
    "tinykv/main.go",
    "tinykv/members.go",
    "tinykv/parts.go",
    "tinykv/peer.go",
    "tinykv/reader.go"
];
const EXPORT: &str = include_str!("../../go/recorder/tinykv/export.go");
const RAW_NODE: &str = include_str!("../../go/child/_rawnode/rawnode.go");

/// The functions of part 2AC, with their receivers.
const OF_RAW_NODE: [(&str, &str); 4] =
    [("", "NewRawNode"), ("RawNode", "HasReady"), ("RawNode", "Ready"), ("RawNode", "Advance")];

/// The skeleton's `RawNode.Step` drops replies from peers that are not in `Prs`. The tests before 2AC
/// do not use it, so a lab may still fill `Prs` only in a leader.
const UNFILTERED_STEP: Hook = hook("RawNode", "Step", &["Message"], "return $0.Raft.Step($1)");

const NO_RAW_NODE: &str = "Using raft-sim's RawNode instead of yours (2AC).";
const LEFT_TO_RAFTSTORE: &str = "Removing the leader of a two-peer cluster is not tested here, \
                                 because your raftstore may handle that case. From part 3B on, \
                                 `raft-sim stress` and `check` test it with the raftstore in \
                                 TestRaftSimRemoveLeaderOfTwo3B.";

pub(super) fn prepare(
    overlay: &mut Overlay,
    progress: &Progress,
    marks: Marks,
) -> Result<Prepared> {
    if progress.is_skeleton() {
        return Err(Error::Unwritten("newRaft"));
    }
    tinykv_reader::add(overlay, marks)?;
    tinykv_reader::put(overlay, &overlay.lab().package.clone(), "export", EXPORT);
    sources::add(overlay, FILES);
    let mut notes = Vec::new();
    if progress.lacks(Part::RawNode) {
        replace_raw_node(overlay, progress)?;
        if progress.lacks(Part::Members) {
            UNFILTERED_STEP.add(overlay, &overlay.lab().raft_files())?;
        }
        notes.push(NO_RAW_NODE.to_owned());
    }
    let has_own_store = progress.has(Part::Raftstore) || progress.lacks(Part::Raftstore);
    notes.extend((has_own_store && progress.has(Part::Members)).then(|| LEFT_TO_RAFTSTORE.into()));
    set_parts(
        overlay,
        "raftsim/tinykv/parts.go",
        &[
            ("hasRawNode", !progress.lacks(Part::RawNode)),
            ("hasRaftstore", !progress.lacks(Part::Raftstore)),
            ("hasTransfers", progress.has(Part::Transfers)),
            ("hasMembers", progress.has(Part::Members)),
            ("removesLeaderOfTwo", !has_own_store),
        ],
    )?;
    Ok(Prepared { main_package: "raftsim/tinykv", snapshots: progress.has(Part::Snapshots), notes })
}

/// Sets the constants that tell one of our files which parts of the lab are written.
fn set_parts(overlay: &mut Overlay, file: &str, parts: &[(&str, bool)]) -> Result<()> {
    overlay.edit(&[file.to_owned()], |file, edits| {
        for (name, value) in file.nodes().filter_map(|it| it.child("Names").zip(it.child("Values")))
        {
            if parts.contains(&(name.text(), false)) {
                edits.replace(value, "false");
            }
        }
    })?;
    Ok(())
}

fn replace_raw_node(overlay: &mut Overlay, progress: &Progress) -> Result<()> {
    overlay.edit(&overlay.lab().raft_files(), |file, edits| {
        for function in file.functions() {
            if OF_RAW_NODE.contains(&(function.receiver_type(), function.name.text())) {
                edits.insert(function.name.end(), "Unfinished");
            }
        }
    })?;
    let file = format!("{}/raft_sim_rawnode.go", overlay.lab().package);
    overlay.put(&file, sources::with_lab_imports(overlay, RAW_NODE));
    set_parts(overlay, &file, &[("raftSimReplicates", !progress.is_unwritten(Part::Replication))])
}
