//! The command `merge`: adds up the parts of a sweep that ran on many machines.
//!
//! With `--json`, `parts_lost` and `parts_unfinished` name the parts to run again, and `causes`
//! groups the failures. `programs` has the parts that each version of `raft-sim` ran.
//!
//! Parts of different versions are added up, too, with a warning: versions may run the same seed
//! differently.

use std::collections::{BTreeMap, BTreeSet};
use std::path::{Path, PathBuf};

use raft_checker::verdict::{Colour, Gap, Verdict};
use raft_model::linearizability::too_many_undecided;
use raft_model::scenario::Scenario;
use raft_model::scenario::nemesis::FaultClass;
use raft_world::judge::{CoveredItem, Least};
use raft_world::sharing::PROGRAM_VERSION;
use serde::{Deserialize, Serialize};
use serde_json::{Value, json};

use crate::args::MergeArgs;
use crate::formats::Format;
use crate::output::{Output, counted, too_hard};
use crate::{files, findings};

/// The result of one part, as `sweep --json` prints it.
#[derive(Clone, Debug, Deserialize)]
struct Part {
    /// The version of `raft-sim` that ran the part.
    #[serde(default = "unnamed_program")]
    program: String,
    /// The seeds of the whole sweep.
    range: String,
    options: String,
    /// `aimed` or `plain`. Parts of versions without this field are plain.
    #[serde(default = "plain")]
    search: String,
    classes: Vec<FaultClass>,
    least_hits: u64,
    shard: String,
    seeds: u64,
    seeds_planned: u64,
    virtual_seconds: f64,
    wall_seconds: f64,
    events: u64,
    failures: Vec<Failure>,
    coverage: BTreeMap<String, Value>,
    least: Option<LeastSeeds>,
    undecided: u64,
}

/// A part without this field is from 0.2.0.
fn unnamed_program() -> String {
    "0.2.0".into()
}

fn plain() -> String {
    "plain".into()
}

/// The seeds with the fewest commits, elections and reads.
#[derive(Clone, Copy, Debug, Serialize, Deserialize)]
struct LeastSeeds {
    commits: SeedCount,
    elections: SeedCount,
    reads: SeedCount,
}

#[derive(Clone, Copy, Debug, Serialize, Deserialize)]
struct SeedCount {
    seed: u64,
    /// The style of the aimed run; none if the sweep ran with `--plain`.
    #[serde(default)]
    style: Option<u64>,
    count: u64,
}

/// A seed that breaks a rule.
#[derive(Clone, Debug, Serialize, Deserialize)]
struct Failure {
    seed: u64,
    violation: BrokenRule,
    scenario: Scenario,
    digest: String,
    /// The command line that repeats the run before shrinking. Earlier versions did not write this
    /// field.
    #[serde(default)]
    command_line: Option<String>,
    link: Option<String>,
    file: Option<String>,
}

#[derive(Clone, Debug, Serialize, Deserialize)]
struct BrokenRule {
    invariant: String,
    name: String,
}

/// Failures that break the same rule and have the same kinds of commands.
#[derive(Debug, Serialize)]
struct Cause {
    invariant: String,
    name: String,
    /// The kinds of the commands that are left after shrinking.
    commands: Vec<String>,
    seeds: Vec<u64>,
    smallest: Failure,
}

/// Adds up the parts, and lists the parts that are missing or unfinished.
pub(crate) fn merge(args: &MergeArgs, out: &Output) -> Result<u8, String> {
    let (mut parts, mut count) = (BTreeMap::<u64, Part>::new(), 0);
    let mut sweep: Option<(PathBuf, Part)> = None;
    for path in &args.files {
        for part in read(path)? {
            let (number, of) = shard(&part.shard)
                .ok_or_else(|| format!("{}: invalid shard {:?}", files::name(path), part.shard))?;
            match &sweep {
                Some((first, known)) if !is_same_sweep(known, &part) => {
                    let names = [first, path].map(|path| files::name(path));
                    return Err(format!("{} and {} are from different sweeps", names[0], names[1]));
                }
                Some(_) => {}
                None => sweep = Some((path.clone(), part.clone())),
            }
            count = of;
            // If a part was run several times, keep only the result with the most seeds.
            let known = parts.get(&number).map_or(0, |known| known.seeds);
            if part.seeds >= known {
                parts.insert(number, part);
            }
        }
    }
    let Some((_, sweep)) = sweep else {
        return Err("no shard results found in the input".into());
    };
    let lost: Vec<u64> = (0..count).filter(|number| !parts.contains_key(number)).collect();
    let total = Total::of(parts.values(), &sweep);
    say(&total, &lost, count, &sweep, out);
    out.tell(&json!({
        "range": sweep.range,
        "options": sweep.options,
        "search": sweep.search,
        "programs": total.programs,
        "parts": count,
        "parts_lost": lost,
        "parts_unfinished": total.unfinished,
        "seeds": total.seeds,
        "virtual_seconds": total.virtual_s,
        "wall_seconds": total.wall_s,
        "events": total.events,
        "violations": total.violations,
        "causes": total.causes,
        "coverage": total.coverage,
        "least": total.least,
        "undecided": total.undecided,
        "shortfall": total.shortfall,
        "verdict": total.verdict(&lost).presentation().json,
    }));
    Ok(total.verdict(&lost).exit_code())
}

const FILE_BYTES_MAX: u64 = 512 << 20;

/// Reads the results in a file. The file has no result if the machine stopped early. It has several
/// results if files were concatenated.
fn read(path: &Path) -> Result<Vec<Part>, String> {
    files::parse_text(path, Format::SweepPart, FILE_BYTES_MAX, |text| {
        parts_in(&text, &files::name(path))
    })
}

fn parts_in(text: &str, name: &str) -> Result<Vec<Part>, String> {
    let mut parts = Vec::new();
    for part in serde_json::Deserializer::from_str(text).into_iter() {
        match part {
            Ok(part) => parts.push(part),
            // The file is truncated, so this part has to be run again.
            Err(error) if error.is_eof() => break,
            Err(error) => {
                return Err(format!("{name} is not valid `raft-sim sweep --json` output: {error}"));
            }
        }
    }
    Ok(parts)
}

fn shard(text: &str) -> Option<(u64, u64)> {
    let (number, of) = text.split_once('/')?;
    let (number, of) = (number.parse().ok()?, of.parse().ok()?);
    (number < of).then_some((number, of))
}

fn is_same_sweep(a: &Part, b: &Part) -> bool {
    let parts = |part: &Part| shard(&part.shard).map(|(_, of)| of);
    (&a.range, &a.options, &a.search, parts(a)) == (&b.range, &b.options, &b.search, parts(b))
}

#[derive(Debug, Default)]
struct Total {
    seeds: u64,
    virtual_s: f64,
    wall_s: f64,
    events: u64,
    violations: usize,
    undecided: u64,
    coverage: Value,
    least: Option<LeastSeeds>,
    causes: Vec<Cause>,
    /// The parts that each version of `raft-sim` ran.
    programs: BTreeMap<String, Vec<String>>,
    /// Parts that ran only some of their seeds.
    unfinished: Vec<String>,
    shortfall: Vec<String>,
}

impl Total {
    fn of<'a>(parts: impl Iterator<Item = &'a Part>, sweep: &Part) -> Self {
        let mut total = Self { coverage: json!({}), ..Self::default() };
        let mut failures = Vec::new();
        for part in parts {
            total.programs.entry(part.program.clone()).or_default().push(part.shard.clone());
            total.seeds += part.seeds;
            total.virtual_s += part.virtual_seconds;
            total.wall_s += part.wall_seconds;
            total.events += part.events;
            total.undecided += part.undecided;
            add(&mut total.coverage, &json!(part.coverage));
            total.least = match (total.least, part.least) {
                (Some(a), Some(b)) => Some(a.min(b)),
                (a, b) => a.or(b),
            };
            if part.seeds < part.seeds_planned {
                let Part { shard, seeds, seeds_planned, .. } = part;
                total.unfinished.push(format!("{shard}: {seeds} of {seeds_planned} seeds"));
            }
            failures.extend(part.failures.iter().cloned());
        }
        total.violations = failures.len();
        total.causes = causes(failures);
        let least = Least { hits: sweep.least_hits, ..Least::default() };
        if least.hits > 0 && total.causes.is_empty() {
            total.shortfall = least.missing(&sweep.classes, |item| {
                // A part lists every item that its version knows, except messages that did not
                // occur. An item that none of the versions could count is not demanded.
                let unlisted = if matches!(item, CoveredItem::Message(_)) { 0 } else { u64::MAX };
                total.coverage[item.group()][item.name()].as_u64().unwrap_or(unlisted)
            });
            let seeds = total.least.map(LeastSeeds::seeds);
            total.shortfall.extend(seeds.into_iter().flat_map(|seeds| least.idle_seeds(seeds)));
        }
        total.shortfall.extend(too_many_undecided(total.undecided, total.seeds));
        total
    }

    /// A pass needs all seeds of every part, and enough coverage.
    fn verdict(&self, lost: &[u64]) -> Verdict {
        let is_enough = lost.is_empty() && self.unfinished.is_empty() && self.shortfall.is_empty();
        let gap = (!is_enough).then_some(Gap::LowCoverage);
        Verdict::of_checked(self.seeds, !self.causes.is_empty(), Vec::from_iter(gap))
    }
}

impl LeastSeeds {
    fn min(self, other: Self) -> Self {
        let less = |a: SeedCount, b: SeedCount| if b.count < a.count { b } else { a };
        Self {
            commits: less(self.commits, other.commits),
            elections: less(self.elections, other.elections),
            reads: less(self.reads, other.reads),
        }
    }

    fn seeds(self) -> [(u64, u64); 3] {
        [self.commits, self.elections, self.reads].map(|least| (least.seed, least.count))
    }
}

/// Adds each number in `more` to the number with the same name in `sum`.
fn add(sum: &mut Value, more: &Value) {
    match (sum, more) {
        (Value::Object(sum), Value::Object(more)) => {
            for (name, more) in more {
                add(sum.entry(name).or_insert(Value::Null), more);
            }
        }
        (sum, more) => {
            let both = sum.as_u64().unwrap_or(0) + more.as_u64().unwrap_or(0);
            *sum = if more.is_object() { more.clone() } else { both.into() };
        }
    }
}

/// Puts failures with the same cause together. The causes with most seeds come first.
fn causes(failures: Vec<Failure>) -> Vec<Cause> {
    let mut causes: BTreeMap<(String, BTreeSet<String>), Vec<Failure>> = BTreeMap::new();
    for failure in failures {
        let kinds = failure.scenario.commands.iter().map(|timed| kind(&timed.command)).collect();
        causes.entry((failure.violation.invariant.clone(), kinds)).or_default().push(failure);
    }
    let size =
        |failure: &Failure| (failure.scenario.commands.len(), failure.scenario.peers, failure.seed);
    let cause = |((invariant, kinds), mut failures): ((String, BTreeSet<String>), Vec<Failure>)| {
        failures.sort_by_key(size);
        let mut seeds: Vec<u64> = failures.iter().map(|failure| failure.seed).collect();
        seeds.sort_unstable();
        let smallest = failures.swap_remove(0);
        let name = smallest.violation.name.clone();
        Cause { invariant, name, commands: kinds.into_iter().collect(), seeds, smallest }
    };
    let mut causes: Vec<Cause> = causes.into_iter().map(cause).collect();
    causes.sort_by_key(|cause| std::cmp::Reverse(cause.seeds.len()));
    causes
}

/// The name of a command in JSON, such as `crash`.
fn kind(command: &raft_model::scenario::Command) -> String {
    match serde_json::to_value(command) {
        Ok(Value::String(name)) => name,
        Ok(Value::Object(fields)) => fields.keys().next().cloned().unwrap_or_default(),
        _ => String::new(),
    }
}

fn say(total: &Total, lost: &[u64], parts: u64, sweep: &Part, out: &Output) {
    out.say(&format!(
        "{} of {} shards of {}: {}, {:.1} virtual hours, {} events; {}",
        parts - lost.len() as u64,
        parts,
        sweep.range,
        counted(total.seeds, "seed"),
        total.virtual_s / 3_600.0,
        total.events,
        too_hard(total.undecided)
    ));
    let warn = |line: &str| out.say(&out.paint(Colour::Yellow, line));
    for (program, parts) in total.programs.iter().filter(|(program, _)| *program != PROGRAM_VERSION)
    {
        warn(&findings::printable(&format!(
            "version {program} ran {}; these seeds may behave differently in version \
             {PROGRAM_VERSION}",
            parts.join(", ")
        )));
    }
    for number in lost {
        warn(&format!("missing shard: rerun with --shard {number}/{parts}"));
    }
    for part in &total.unfinished {
        warn(&format!("incomplete: shard {part}"));
    }
    for line in &total.shortfall {
        warn(&format!("insufficient coverage: {line}"));
    }
    for cause in &total.causes {
        let Cause { invariant, name, commands, seeds, smallest } = cause;
        let rule = out.paint(Colour::Red, &format!("{invariant} {name}"));
        let kinds = if commands.is_empty() { "no commands".into() } else { commands.join(", ") };
        out.say(&format!("{rule}, with {kinds}: {}", counted(seeds.len() as u64, "seed")));
        let length = counted(smallest.scenario.commands.len() as u64, "command");
        let place =
            smallest.link.as_ref().or(smallest.file.as_ref()).or(smallest.command_line.as_ref());
        let place = place.map(|place| format!(": {place}")).unwrap_or_default();
        out.say(&format!("  smallest run: seed {}, with {length}{place}", smallest.seed));
    }
    out.say_verdict(&total.verdict(lost), "");
}
