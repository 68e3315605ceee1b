//! What `record` and `peers` share: finding the lab, and saying why a result is not green.

use std::path::Path;

use raft_labs::Lab;
use raft_sim::TextStyle;
use raft_sim::internal::Coverage;
use raft_sim::recording::Content;
use serde_json::json;

use crate::TOO_LITTLE;
use crate::output::{Colour, Output};

/// The recorder's notes on a part of the Raft that many rules need begin like this.
const GRAVE_NOTES: [&str; 2] = ["the named field is missing", "logs are not read after"];

/// Finds the Raft of `folder`. Returns none, and says why, if the folder is another lab.
pub(crate) fn find(folder: &Path, out: &Output) -> Result<Option<Lab>, String> {
    let lab = Lab::find(folder).map_err(|error| error.to_string())?;
    let Some(other) = lab.other_lab(folder) else { return Ok(Some(lab)) };
    let raft = lab.root.join(&lab.package);
    let here = std::env::current_dir().unwrap_or_default();
    let reason = format!(
        "package {other} is not your Raft, and raft-sim runs neither its code nor its tests. For \
         the Raft, name the folder {}",
        raft.strip_prefix(here).unwrap_or(&raft).display()
    );
    give_up(&reason, out);
    Ok(None)
}

/// Says why the command ends before anything is judged, and returns the exit code.
pub(crate) fn give_up(reason: &str, out: &Output) -> u8 {
    say_gaps(&[reason.to_owned()], out);
    out.tell(&json!({ "verdict": "none", "gaps": [reason] }));
    TOO_LITTLE
}

/// Says why runs without a finding are not green.
pub(crate) fn say_gaps(gaps: &[String], out: &Output) {
    for gap in gaps {
        out.say(
            &out.paint(
                Colour::Yellow,
                &format!("no verdict: {}", gap.replace(char::is_control, " ")),
            ),
        );
    }
}

/// The reason why most rules were off because a part of the Raft was not read, if they were.
pub(crate) fn unread(coverage: &Coverage) -> Option<String> {
    let is_grave = |note: &&String| GRAVE_NOTES.iter().any(|start| note.starts_with(start));
    if let Some(note) = coverage.notes.iter().find(is_grave) {
        return Some(note.clone());
    }
    let names = coverage.unread_state().into_iter().map(|it| it.name(TextStyle::English));
    let names: Vec<_> = names.collect();
    // A test that plays a peer's part turns the rules off, however well the Raft is read.
    (!names.is_empty() && coverage.has(Content::OwnCluster))
        .then(|| format!("many rules were off, because the run shows no {}", names.join(", no ")))
}
