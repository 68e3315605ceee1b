//! Prepares a Raft of TinyKV, also one whose `RawNode` is not written yet.

use regex_lite::Regex;

use super::sources::{self, Prepared, embed};
use crate::error::{Error, Result};
use crate::go_text::{raft_code, raft_files};
use crate::overlay::Overlay;

/// The first Go in which a file can ask for a newer language than its `go.mod`.
pub(super) const GO: u32 = 21;

const FILES: &[(&str, &str)] =
    embed!["tinykv/disk.go", "tinykv/main.go", "tinykv/observe.go", "tinykv/peer.go"];
const RAW_NODE: &str = include_str!("../../go/child/_rawnode/rawnode.go");

/// The functions of part 2AC with the bodies that the skeleton gives them.
const UNWRITTEN_RAW_NODE: [&str; 4] = [
    r"func NewRawNode\([^{]*\{\s*return nil, nil\s*\}",
    r"RawNode\) HasReady\([^{]*\{\s*return false\s*\}",
    r"RawNode\) Ready\([^{]*\{\s*return Ready\{\}\s*\}",
    r"RawNode\) Advance\([^{]*\{\s*\}",
];

pub(super) fn prepare(overlay: &mut Overlay) -> Result<Prepared> {
    let code = raft_code(overlay)?;
    let has = |pattern: &str| Regex::new(pattern).map(|pattern| pattern.is_match(&code));
    if has(r"(?m)^func newRaft\(.*\n(?:[ \t].*\n|\n)*?\treturn nil\s*\}")? {
        return Err(Error::Unwritten("newRaft"));
    }
    sources::add(overlay, FILES);
    let note = if has(&UNWRITTEN_RAW_NODE.join("|"))? {
        replace_raw_node(overlay)?;
        Some("Your RawNode (2AC) is not finished, so ours takes its place, without snapshots.")
    } else if has(r"Raft\) handleSnapshot\([^{]*\{\s*\}")? {
        Some("Snapshots are not tried, because handleSnapshot (2C) is empty.")
    } else {
        None
    };
    let notes = note.map(String::from).into_iter().collect();
    Ok(Prepared { main_package: "raftsim/tinykv", snapshots: note.is_none(), notes })
}

fn replace_raw_node(overlay: &mut Overlay) -> Result<()> {
    let functions = r"(?m)^(func NewRawNode|func \(\w+ \*RawNode\) (?:HasReady|Ready|Advance))\(";
    overlay.replace(&raft_files(overlay), functions, "${1}Unfinished(")?;
    let file = format!("{}/raftsim_rawnode.go", overlay.lab().package);
    overlay.put(&file, sources::with_lab_imports(overlay, RAW_NODE));
    Ok(())
}
