//! The command `zoo`: searches for seeds that catch each bug.

use std::ops::ControlFlow;
use std::path::{Path, PathBuf};

use raft_checker::verdict::Colour;
use raft_model::invariants::Invariant;
use raft_world::bugs::{Bug, Implementation, MinimalScenario, ZOO};
use raft_world::search::{Detection, first_aimed_detection, first_detection};
use serde_json::{Value, json};

use crate::args::ZooArgs;
use crate::output::{Output, Progress, counted};
use crate::parallel::in_order;
use crate::{DONE, MISMATCH, files};

/// The distance between the start seeds of two searches. No search tries this many seeds.
const START: u64 = 1_000_000_000;

pub(crate) fn zoo(args: &ZooArgs, out: &Output) -> Result<u8, String> {
    let bugs: Vec<&Bug> = if args.id.is_empty() { ZOO.iter().collect() } else { args.id.clone() };
    let starts = args.starts.get() as u64;
    files::prepare(args.out.as_deref())?;
    // Do not print panics: a buggy core may fail its own assertions.
    std::panic::set_hook(Box::new(|_| {}));
    if args.markdown {
        out.say(HEAD);
    }
    let mut progress = Progress::new(out, "searches", bugs.len() as u64 * starts);
    let hunts = bugs.iter().flat_map(|bug| (0..starts).map(move |start| (*bug, start)));
    let detect = if args.plain { first_detection } else { first_aimed_detection };
    let work = |(bug, start): (&Bug, u64)| {
        let detection = detect(bug, args.from.wrapping_add(start.wrapping_mul(START)), args.seeds);
        detection.map(|detection| (bug.is_survived(&detection.scenario), detection))
    };
    let mut detections = Vec::new();
    let mut results = Vec::new();
    let mut failed = None;
    let mut rest = bugs.iter();
    in_order(hunts, args.jobs, None, work, |detection| {
        progress.step("");
        detections.push(detection);
        if detections.len() == args.starts.get() {
            progress.clear();
            if let Some(bug) = rest.next() {
                let mut result = BugResult::new(bug, std::mem::take(&mut detections), args.seeds);
                if let Some(folder) = &args.out {
                    failed = result.write(folder, args.tries).err();
                }
                result.report(out, args.markdown);
                results.push(result);
            }
        }
        if failed.is_some() { ControlFlow::Break(()) } else { ControlFlow::Continue(()) }
    });
    progress.clear();
    if let Some(reason) = failed {
        return Err(reason);
    }
    let missing = results.iter().filter(|result| result.missing.is_some()).count();
    let caught = results.iter().filter(|result| result.is_caught()).count();
    let free = results.len() - missing - caught;
    let shown = results.iter().filter(|result| result.shows_bug()).count();
    if !args.markdown {
        out.say(&format!(
            "{caught} caught, {free} not caught, {missing} impossible; {shown} \
             reproduced by their minimal scenarios"
        ));
    }
    let fair = results.iter().all(|result| result.honest != Some(false));
    let all_shown = results.iter().all(|result| result.minimal.is_none() || result.shows_bug());
    Ok(if free == 0 && fair && all_shown { DONE } else { MISMATCH })
}

/// The result for a bug.
struct BugResult<'a> {
    bug: &'a Bug,
    /// The detection of the search from each start seed. None if that search did not catch the bug.
    detections: Vec<Option<Detection>>,
    /// True if a cluster without the bug breaks no invariant in the scenarios that caught the bug.
    /// None if the bug was not caught.
    honest: Option<bool>,
    /// The maximum number of seeds that the search from each start seed tries.
    tried: u64,
    missing: Option<&'static str>,
    /// The minimal scenario of the bug, and the invariant that it breaks.
    minimal: Option<(&'static MinimalScenario, Option<Invariant>)>,
    /// The file with the shrunk scenario, and the number of its commands.
    written: Option<(PathBuf, usize)>,
}

/// The head of the table that `--markdown` prints.
const HEAD: &str = "\
| # | bug | caught by | seeds | explanation | invariant | commands |
| --- | --- | --- | --- | --- | --- | --- |";

impl<'a> BugResult<'a> {
    fn new(bug: &'a Bug, detections: Vec<Option<(bool, Detection)>>, tried: u64) -> Self {
        let honest =
            detections.iter().flatten().map(|(honest, _)| *honest).reduce(|all, one| all && one);
        let detections = detections.into_iter().map(|detection| Some(detection?.1)).collect();
        let missing = match bug.make {
            Implementation::Missing(reason) => Some(reason),
            Implementation::Broken(_) => None,
        };
        let minimal = MinimalScenario::of(bug.id).map(|minimal| (minimal, minimal.caught()));
        Self { bug, detections, honest, tried, missing, minimal, written: None }
    }

    fn is_caught(&self) -> bool {
        self.median().is_some()
    }

    /// Returns true if the minimal scenario breaks the invariant that it names.
    fn shows_bug(&self) -> bool {
        self.minimal.is_some_and(|(minimal, invariant)| invariant == Some(minimal.invariant))
    }

    /// Sorts the searches by the number of seeds that they needed, and returns the detection of the
    /// middle search. A search that did not catch the bug sorts last.
    fn median(&self) -> Option<&Detection> {
        let mut detections: Vec<_> = self.detections.iter().map(Option::as_ref).collect();
        detections.sort_by_key(|detection| detection.map_or(u64::MAX, |detection| detection.seeds));
        detections.get(detections.len() / 2).copied().flatten()
    }

    /// Writes the minimal scenario to a file. Also shrinks the scenario that caught the bug, and
    /// writes the result.
    fn write(&mut self, folder: &Path, tries: usize) -> Result<(), String> {
        if let Some((minimal, _)) = self.minimal {
            files::write(
                &folder.join(format!("story-{:02}.json", minimal.bug)),
                &minimal.scenario(),
            )?;
        }
        let (Some(detection), Some(trial)) = (self.median(), self.bug.trial()) else {
            return Ok(());
        };
        let small = trial.shrink(&detection.scenario, &detection.violation, tries, || {}).scenario;
        let path = folder.join(format!("bug-{:02}.json", self.bug.id));
        files::write(&path, &small)?;
        self.written = Some((path, small.commands.len()));
        Ok(())
    }

    fn report(&self, out: &Output, markdown: bool) {
        if markdown {
            return out.say(&self.row());
        }
        let Bug { id, name, expected, .. } = self.bug;
        let verdict = match (self.missing, self.median()) {
            (Some(reason), _) => out.paint(Colour::Yellow, &format!("impossible: {reason}")),
            (None, None) => out.paint(Colour::Red, "not caught"),
            (None, Some(Detection { violation, seeds, seed, .. })) => {
                let invariant = violation.invariant;
                let as_expected = expected.contains(&invariant);
                let colour = if as_expected { Colour::Green } else { Colour::Yellow };
                let odd = if as_expected { "" } else { ", not the expected invariant" };
                let seeds = counted(*seeds, "seed");
                let text = format!("{invariant} after {seeds} (seed {seed}){odd}");
                out.paint(colour, &text)
            }
        };
        let explanation = match self.minimal {
            Some((minimal, _)) if self.shows_bug() => {
                format!("; minimal scenario violates {}", minimal.invariant.id())
            }
            Some(_) => out.paint(Colour::Red, "; minimal scenario does not reproduce it"),
            None => String::new(),
        };
        let unfair = match self.honest {
            Some(false) => out.paint(Colour::Red, "; also fails without the bug"),
            _ => String::new(),
        };
        let written = self.written.as_ref().map_or_else(String::new, |(path, commands)| {
            format!("; {} in {}", counted(*commands as u64, "command"), path.display())
        });
        out.say(&format!("{id:>2} {name}: {verdict}{unfair}{explanation}{written}"));
        out.tell(&self.json());
    }

    /// Formats this result as a row of the table that `--markdown` prints.
    fn row(&self) -> String {
        let Bug { id, name, .. } = self.bug;
        let (invariant, seeds) = match (self.missing, self.median()) {
            (Some(reason), _) => (format!("impossible: {reason}"), String::new()),
            (None, None) => ("not caught".into(), format!("> {}", self.tried)),
            (None, Some(detection)) => {
                (detection.violation.invariant.to_string(), detection.seeds.to_string())
            }
        };
        let [explanation, its_invariant, commands] = match self.minimal {
            None => [String::new(), String::new(), String::new()],
            Some((minimal, caught)) => {
                let caught = caught.map_or("none", Invariant::id);
                let commands = minimal.scenario().commands.len();
                [minimal.story.into(), caught.into(), commands.to_string()]
            }
        };
        format!(
            "| {id} | {name} | {invariant} | {seeds} | {explanation} | {its_invariant} | {commands} |"
        )
    }

    fn json(&self) -> Value {
        let Bug { id, name, expected, .. } = self.bug;
        let median = self.median();
        let invariant = median.map(|detection| detection.violation.invariant);
        let starts = self
            .detections
            .iter()
            .map(|detection| detection.as_ref().map(|detection| detection.seeds));
        json!({
            "id": id,
            "name": name,
            "caught": self.is_caught(),
            "invariant": invariant.map(raft_model::invariants::Invariant::id),
            "seeds": median.map(|detection| detection.seeds),
            "events": median.map(|detection| detection.events),
            "seed": median.map(|detection| detection.seed),
            "starts": starts.collect::<Vec<_>>(),
            "expected": expected.iter().map(|invariant| invariant.id()).collect::<Vec<_>>(),
            "honest": self.honest,
            "as_expected": invariant.is_some_and(|invariant| expected.contains(&invariant)),
            "missing": self.missing,
            "directed": self.shows_bug(),
            "story": self.minimal.map(|(minimal, _)| minimal.story),
            "file": self.written.as_ref().map(|(path, _)| path.display().to_string()),
            "commands": self.written.as_ref().map(|(_, commands)| commands),
        })
    }
}
