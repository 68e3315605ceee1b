//! What `record` and `peers` share: finding the lab, and saying why a result is not green.

use std::path::Path;

use raft_labs::{Lab, Service};
use raft_sim::TextStyle;
use raft_sim::internal::Coverage;
use raft_sim::recording::Content;
use serde_json::json;

use crate::TOO_LITTLE;
use crate::output::{Colour, Output};

/// The recorder's notes on a part of the Raft that many rules need begin like this.
const GRAVE_NOTES: [&str; 2] = ["the named field is missing", "logs are not read after"];

/// The student's code that a command runs.
pub(crate) struct Code {
    pub(crate) lab: Lab,
    /// The key-value lab above the Raft, if the user has named it.
    pub(crate) service: Option<Service>,
}

impl Code {
    /// The package that the user has named.
    pub(crate) fn package(&self) -> &str {
        self.service.as_ref().map_or(&self.lab.package, Service::package)
    }
}

/// Finds the code of `folder`. Returns none, and says why, if the folder is a lab that cannot run.
pub(crate) fn find(folder: &Path, out: &Output) -> Result<Option<Code>, String> {
    let lab = Lab::find(folder).map_err(|error| error.to_string())?;
    let service = Service::find(&lab, folder);
    let Some(other) = lab.other_lab(folder).filter(|_| service.is_none()) else {
        return Ok(Some(Code { lab, service }));
    };
    let raft = lab.root.join(&lab.package);
    let here = std::env::current_dir().unwrap_or_default();
    let what = match other.contains("shard") {
        true => "belongs to the sharded lab (shardkv), which has several groups",
        false => "is neither your Raft nor your key-value lab on it",
    };
    let reason = format!(
        "package {other} {what}, and raft-sim runs neither its code nor its tests. For the Raft, \
         name the folder {}",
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
