//! Adds the reader of a TinyKV Raft to its package. `record` and `peers` use the same one.

use crate::error::{Error, Result};
use crate::marks::{self, Marks};
use crate::overlay::Overlay;

const RECORDER: &str = include_str!("../go/recorder/tinykv/recorder.go");
const LINES: &str = include_str!("../go/recorder/tinykv/lines.go");

/// The start of the imports in our files. A student may have renamed the module.
const MODULE: &str = "github.com/pingcap-incubator/tinykv/";

pub(crate) fn add(overlay: &mut Overlay, marks: Marks) -> Result<()> {
    let (package, files) = (overlay.lab().package.clone(), overlay.lab().raft_files());
    // The student may have added the one-file recorder already, and renamed `Step` for it.
    for file in &files {
        if overlay.read(file)?.contains("var recGivenFile =") {
            overlay.put(file, "package raft\n");
        }
    }
    let found = overlay.edit(&files, |file, edits| {
        let steps = file.functions().filter(|it| it.is("Raft", "Step") || it.is("Raft", "recStep"));
        steps.for_each(|step| edits.replace(step.name, "Step"));
    })?;
    if found == 0 {
        let what = "`func (r *Raft) Step`".to_owned();
        return Err(Error::Missing { what, folder: overlay.lab().root.join(package) });
    }
    if marks == Marks::With {
        marks::mark_assignments(overlay)?;
    }
    let recorder = without_step(RECORDER);
    for (name, text) in [("recorder", &*recorder), ("lines", LINES), ("marks", marks::GO)] {
        put(overlay, &package, name, text);
    }
    Ok(())
}

/// The one-file recorder without its wrapper of `Step`. A hook does that job under the overlay, so
/// that stacks show the student's own name.
pub(crate) fn without_step(recorder: &str) -> String {
    let (before, wrapper) = recorder.split_once("// Step records").unwrap_or((recorder, ""));
    [before, wrapper.split_once("\n}\n").unwrap_or_default().1].concat()
}

/// Adds one of our files to a package of the lab.
pub(crate) fn put(overlay: &mut Overlay, package: &str, name: &str, text: &str) {
    let module = overlay.lab().import_path(&overlay.lab().sibling(""));
    overlay.put(&format!("{package}/raft_sim_{name}.go"), text.replace(MODULE, &module));
}
