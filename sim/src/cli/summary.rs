//! The end of `check`, `peers`, `stress` and `record`: the coverage, the causes by harm, the verdict.

use std::fs;
use std::path::Path;
use std::rc::Rc;

use raft_sim::internal::Coverage;
use raft_sim::internal::verdict::{self, Causes, Gap, Verdict};
use serde_json::{Value, json};

use crate::findings::{self, printable};
use crate::output::{Colour, Output, counted, verdict_json};

/// The runs that have failed with one cause.
pub(crate) type Group = verdict::Group<Rc<dyn Example>>;

/// A failed run that a command keeps, to show its cause.
pub(crate) trait Example {
    /// Saves the run's files. Also prints all about the cause, if `is_in_full`.
    fn report(&self, group: &Group, is_in_full: bool, out: &Output) -> Reported;
}

pub(crate) struct Reported {
    /// The saved file that tells most.
    pub(crate) file: Option<String>,
    pub(crate) json: Value,
}

/// What the runs of one or more searches have shown.
#[derive(Default)]
pub(crate) struct Summary {
    pub(crate) runs: u64,
    pub(crate) causes: Causes<Rc<dyn Example>>,
    pub(crate) coverage: Coverage,
    /// What was asked for and has not run.
    pub(crate) not_done: Vec<Gap>,
    /// Why searches have ended before they could find further causes.
    pub(crate) early_ends: Vec<String>,
    /// The tests have run without a recorder, so the verdict is the tester's.
    pub(crate) is_unrecorded: bool,
    packages: Vec<String>,
}

/// A summary that is printed.
pub(crate) struct Conclusion {
    pub(crate) verdict: Verdict,
    /// An object with `verdict`, `gaps`, `covered` and `ended_early`.
    pub(crate) json: Value,
    pub(crate) causes: Vec<Value>,
}

impl Summary {
    pub(crate) fn add_package(&mut self, package: &str) {
        if !self.packages.iter().any(|known| known == package) {
            self.packages.push(package.into());
        }
    }

    pub(crate) fn add_gaps(&mut self, reasons: impl IntoIterator<Item = Option<String>>) {
        self.not_done.extend(reasons.into_iter().flatten().map(Gap::Other));
    }

    /// Prints the summary. `extent` ends the line of a pass.
    pub(crate) fn conclude(self, are_all_in_full: bool, extent: &str, out: &Output) -> Conclusion {
        let Self { runs, causes, coverage, not_done, early_ends, is_unrecorded, packages } = self;
        let (groups, packages) = (causes.by_harm(), packages.join(" and "));
        let failure = groups.first().map(|it| it.failure);
        let (verdict, judge) = match is_unrecorded {
            true => (Verdict::of_tester(runs, failure, not_done), ", by the tester alone"),
            false => (Verdict::of_runs(failure, &coverage, not_done), ""),
        };
        out.say("");
        match coverage.met.events {
            _ if is_unrecorded => out.say(&printable(&format!(
                "checked: package {packages}, only by its own tests. Nothing is recorded, so the \
                 verdict is the tester's, and no rule of Raft is judged"
            ))),
            0 => out.say("checked: nothing but what tests check, because no Raft took a step"),
            _ => findings::say_coverage(&coverage, &packages, out),
        }
        let in_full = if are_all_in_full { groups.len() } else { 1 };
        let how = if is_unrecorded { "-v shows all" } else { "`raft-sim play FILE` shows one" };
        let causes = say_causes(&groups, in_full, how, out);
        out.say("");
        for reason in early_ends.iter().filter(|_| !groups.is_empty()) {
            out.say(&out.paint(Colour::Yellow, &format!("there may be more causes: {reason}")));
        }
        let details = match groups.len() {
            0 => format!(" in {}{extent}", counted(runs, "run")),
            count => format!(": {} in {}", counted(count as u64, "cause"), counted(runs, "run")),
        };
        out.say_verdict(&verdict, &(details + judge));
        let mut json = verdict_json(&verdict);
        json["covered"] = findings::coverage_json(&coverage, &packages);
        json["covered"]["recorded"] = json!(!is_unrecorded);
        json["ended_early"] = json!(early_ends);
        Conclusion { verdict, json, causes }
    }
}

/// Prints so many causes in full, and the others in a line each, with `how` to see more of them.
/// Returns all as JSON.
fn say_causes(groups: &[Group], in_full: usize, how: &str, out: &Output) -> Vec<Value> {
    let (mut all, mut lines) = (Vec::new(), Vec::new());
    for (number, group) in (1..).zip(groups) {
        let (harm, is_in_full) = (group.harm_name(), number <= in_full);
        let test = group.failed_test().map(|test| format!(", fails {test}")).unwrap_or_default();
        let runs = counted(group.runs.len() as u64, "run") + &test;
        let consequences: Vec<_> = group.consequences.iter().map(|it| &it.line).collect();
        if is_in_full {
            let heading = format!("cause {number} of {} ({harm}), in {runs}", groups.len());
            out.say("");
            out.say(&out.paint(Colour::Red, &heading));
        }
        let Reported { file, mut json } = group.example.report(group, is_in_full, out);
        let then = consequences.first().map(|worst| format!("Worst consequence: {worst}"));
        if is_in_full {
            then.iter().for_each(|then| out.say(&printable(then)));
        } else {
            let then = then.map(|then| format!(" {then}")).unwrap_or_default();
            let file = file.map(|file| format!(", {file}")).unwrap_or_default();
            lines.push(format!("{number:>3}. {harm}: {}{then} [{runs}{file}]", group.cause.line));
        }
        (json["harm"], json["cause"]) = (json!(harm), json!(group.cause.line));
        (json["consequences"], json["count"]) = (json!(consequences), json!(group.runs.len()));
        all.push(json);
    }
    if !lines.is_empty() {
        out.say(&format!("\nother causes, the worst first; {how} in full:"));
        lines.iter().for_each(|line| out.say(&printable(line)));
    }
    all
}

/// Writes a file of a run, and returns its name. A file that cannot be written must not cost the
/// finding, so that is only a warning.
pub(crate) fn save(path: &Path, bytes: &[u8], out: &Output) -> Option<String> {
    let folder = path.parent().map_or(Ok(()), fs::create_dir_all);
    let name = path.display().to_string();
    let Err(error) = folder.and_then(|()| fs::write(path, bytes)) else { return Some(name) };
    out.warn(&format!("{name} cannot be saved: {error}. Name another folder with --out."));
    None
}
