//! The command `sweep`: runs many seeds. `docs/sweeping.md` says when a sweep has tested too
//! little, and lists the fields of `--json`.

use std::collections::BTreeMap;
use std::io::{Write as _, stderr};
use std::ops::ControlFlow;
use std::path::{Path, PathBuf};
use std::time::Instant;

use raft_checker::verdict::Colour;
use raft_checker::verdict::{self, Gap};
use raft_model::invariants::Invariant;
use raft_model::linearizability::too_many_undecided;
use raft_model::scenario::{Scenario, ScenarioError};
use raft_world::judge::{Batch, Coverage, CoveredItem, Least, RunConfig, Verdict};
use raft_world::search::{AimedRun, Guide, Round, SeedRunner};
use serde_json::{Map, Value, json};

use crate::args::SweepArgs;
use crate::output::{Output, Progress, counted, seconds, too_hard, violation_json};
use crate::parallel::in_order;
use crate::{DONE, files};

/// A sweep with at least this number of seeds must cover every kind of fault and message.
const SEEDS_OF_A_SWEEP: u64 = 1_000;

/// Maps a seed to the style with which the aimed search ran that seed.
type Styles = BTreeMap<u64, u64>;

/// A seed whose run broke an invariant.
struct Failure {
    seed: u64,
    /// The scenario of the seed, before it was shrunk.
    drawn: Scenario,
    /// The digest of the run of `drawn`.
    drawn_digest: u64,
    /// The command line that repeats the run of `drawn`.
    command: String,
    /// The verdict on the shrunk scenario. If the scenario was not shrunk, this is the verdict on
    /// `drawn`.
    verdict: Verdict,
}

pub(crate) fn sweep(args: &SweepArgs, out: &Output) -> Result<u8, String> {
    let runner = SeedRunner { config: files::trial(&args.drawn)?, twice: args.twice };
    files::prepare(args.out.as_deref())?;
    let (part, parts) = args.shard;
    let range = args.seeds.clone();
    let planned = (range.end - range.start).saturating_sub(part).div_ceil(parts);
    tell_command_of_panics();

    let start = Instant::now();
    let (batch, failures, styles) = run_seeds(&runner, planned, args, out)?;
    let short = if failures.is_empty() {
        shortfall(&batch, &runner.config, planned, args)
    } else {
        Vec::new()
    };
    let wall_s = start.elapsed().as_secs_f64();
    match planned {
        0 => out.say(&format!(
            "shard {part}/{parts} of {}..{} contains no seeds",
            range.start, range.end
        )),
        _ => say_summary(&batch, planned, wall_s, &short, out),
    }
    let told = failures.iter().map(|failure| failure_json(failure, args.out.as_deref(), out));
    // A shard may have no seed. It then has nothing to judge, and must not fail its job.
    let verdict = (planned > 0).then(|| verdict_on(&batch, &short));
    out.tell(&json!({
        "program": raft_world::sharing::PROGRAM_VERSION,
        "range": format!("{}..{}", range.start, range.end),
        "options": args.drawn.words().trim(),
        "search": if args.plain { "plain" } else { "aimed" },
        "classes": runner.config.nemesis.classes,
        "least_hits": hits(range.end - range.start, args),
        "seeds": batch.seeds,
        "seeds_planned": planned,
        "shard": format!("{part}/{parts}"),
        "virtual_seconds": seconds(batch.virtual_us),
        "wall_seconds": wall_s,
        "events": batch.events,
        "violations": failures.len(),
        "failures": told.collect::<Vec<_>>(),
        "coverage": coverage_json(&batch.coverage),
        "least": least_json(&batch, &styles),
        "undecided": batch.coverage.undecided(),
        "shortfall": short,
        "verdict": verdict.as_ref().map(|it| it.presentation().json),
    }));
    Ok(verdict.map_or(DONE, |it| it.exit_code()))
}

fn verdict_on(batch: &Batch, shortfall: &[String]) -> verdict::Verdict {
    let gap = (!shortfall.is_empty()).then_some(Gap::LowCoverage);
    verdict::Verdict::of_checked(batch.seeds, !batch.failures.is_empty(), Vec::from_iter(gap))
}

/// Returns the minimum number of hits for each coverage item in a sweep of `seeds` seeds.
fn hits(seeds: u64, args: &SweepArgs) -> u64 {
    let honest = args.drawn.bug.is_none();
    let usual = if seeds >= SEEDS_OF_A_SWEEP && honest { Least::default().hits } else { 0 };
    args.least.unwrap_or(usual)
}

/// Lists what the sweep did not test often enough.
fn shortfall(batch: &Batch, trial: &RunConfig, planned: u64, args: &SweepArgs) -> Vec<String> {
    let hits = hits(planned, args);
    let least = Least { hits, ..Least::default() };
    let met = (hits > 0).then(|| batch.shortfall(&trial.nemesis.classes, &least));
    let none =
        (batch.seeds == 0 && planned > 0).then(|| "no seeds started within the time limit".into());
    let hard = too_many_undecided(batch.coverage.undecided(), batch.seeds);
    none.into_iter().chain(met.into_iter().flatten()).chain(hard).collect()
}

/// Runs the `planned` seeds of this shard round by round, and prints each failure when it is found.
/// Returns the totals, the failures, and the styles of the aimed seeds with the fewest commits,
/// elections and reads.
fn run_seeds(
    runner: &SeedRunner,
    planned: u64,
    args: &SweepArgs,
    out: &Output,
) -> Result<(Batch, Vec<Failure>, Styles), String> {
    let (part, parts) = args.shard;
    let deadline = args.time.map(|time| Instant::now() + time);
    let mut progress = Progress::new(out, "seeds", planned).at_most(args.time);
    let (mut batch, mut guide, mut failures) = (Batch::default(), Guide::default(), Vec::new());
    let (mut refused, mut enough, mut end, mut styles) = (None, false, 0, Styles::new());
    // If a round has fewer runs than seeds, the deadline has passed.
    while !enough && batch.seeds == end && end < planned {
        let round = (!args.plain).then(|| guide.round());
        end = round.as_ref().map_or(planned, |round| planned.min(end.saturating_add(round.seeds)));
        let seeds = (batch.seeds..end).map(|position| args.seeds.start + part + position * parts);
        let work =
            |seed| run(runner, seed, round.as_ref(), args).map_err(|error| error.to_string());
        in_order(seeds, args.jobs, deadline, work, |result| {
            match result {
                Err(error) => refused = Some(error),
                Ok((run, failure)) => {
                    guide.learn(&run);
                    styles.extend((!args.plain).then_some((run.verdict.scenario.seed, run.style)));
                    batch.add(run.verdict);
                    styles.retain(|seed, _| batch.least.iter().flatten().any(|of| of.0 == *seed));
                    if let Some(failure) = failure {
                        progress.clear();
                        refused = say_failure(&failure, args.out.as_deref(), out).err();
                        failures.push(failure);
                    }
                    progress.step(&format!(", {} failed", failures.len()));
                }
            }
            enough = failures.len() >= args.stop_after.get() || refused.is_some();
            if enough { ControlFlow::Break(()) } else { ControlFlow::Continue(()) }
        });
    }
    progress.clear();
    refused.map_or(Ok((batch, failures, styles)), Err)
}

/// Runs a seed, and shrinks its scenario if the run fails. `round` chooses the style of an aimed
/// run. If `round` is `None`, the run has only the random faults of the seed.
fn run(
    runner: &SeedRunner,
    seed: u64,
    round: Option<&Round>,
    args: &SweepArgs,
) -> Result<(AimedRun, Option<Failure>), ScenarioError> {
    let style = round.map(|round| round.style(seed));
    let aim = style.map(|style| format!(" --style {style}")).unwrap_or_default();
    let command = format!("raft-sim run --seed {seed}{aim}{}", args.drawn.words());
    RUNNING.set(Some(format!("seed {seed} panicked: {command}")));
    let run = match style {
        None => runner.run(seed)?.into(),
        Some(style) => runner.run_aimed(seed, style)?,
    };
    let verdict = &run.verdict;
    let failure = match &verdict.violation {
        None => None,
        Some(violation) => {
            let (drawn, drawn_digest) = (verdict.scenario.clone(), verdict.digest);
            // A `Determinism` violation cannot be shrunk, because a single run does not show it.
            let single = violation.invariant != Invariant::Determinism;
            let verdict = if single {
                runner.shrink(&drawn, violation, args.shrink_tries, |_| {})?.0
            } else {
                verdict.clone()
            };
            Some(Failure { seed, drawn, drawn_digest, command, verdict })
        }
    };
    RUNNING.set(None);
    Ok((run, failure))
}

thread_local! {
    /// The line to print if the run on this thread panics.
    static RUNNING: std::cell::Cell<Option<String>> = const { std::cell::Cell::new(None) };
}

/// Prints the command line of a run that panics, so that the panic can be reproduced.
fn tell_command_of_panics() {
    let hook = std::panic::take_hook();
    std::panic::set_hook(Box::new(move |panic| {
        if let Some(line) = RUNNING.take() {
            let _ = writeln!(stderr(), "{line}");
        }
        hook(panic);
    }));
}

/// Returns two file paths for a failing seed: one for the shrunk scenario and one for the original
/// scenario.
fn paths(folder: &Path, seed: u64) -> [PathBuf; 2] {
    [folder.join(format!("seed-{seed}.json")), folder.join(format!("seed-{seed}.drawn.json"))]
}

fn say_failure(failure: &Failure, folder: Option<&Path>, out: &Output) -> Result<(), String> {
    let Failure { seed, drawn, drawn_digest, command, verdict } = failure;
    if let Some(violation) = &verdict.violation {
        out.say(&format!("seed {seed}: {}", out.violation(violation)));
    }
    let (before, after) = (drawn.commands.len(), verdict.scenario.commands.len());
    out.say(&format!(
        "  {after} of {}, {}, digest {:016x}",
        counted(before as u64, "command"),
        counted(verdict.scenario.peers, "peer"),
        verdict.digest
    ));
    out.say(&format!("  original run, digest {drawn_digest:016x}: {command}"));
    match folder {
        None => out.say(&files::json(&verdict.scenario)),
        Some(folder) => {
            let [small, whole] = paths(folder, *seed);
            files::write(&small, &verdict.scenario)?;
            files::write(&whole, drawn)?;
            out.say(&format!("  written to {} and {}", small.display(), whole.display()));
        }
    }
    out.say_link(&verdict.scenario, "");
    Ok(())
}

fn failure_json(failure: &Failure, folder: Option<&Path>, out: &Output) -> Value {
    let Failure { seed, drawn, drawn_digest, command, verdict } = failure;
    json!({
        "seed": seed,
        "violation": verdict.violation.as_ref().map(violation_json),
        "digest": format!("{:016x}", verdict.digest),
        "command_line": command,
        "digest_drawn": format!("{drawn_digest:016x}"),
        "commands_drawn": drawn.commands.len(),
        "commands": verdict.scenario.commands.len(),
        "scenario": verdict.scenario,
        "file": folder.map(|folder| paths(folder, *seed)[0].display().to_string()),
        "link": out.link(&verdict.scenario),
    })
}

fn say_summary(batch: &Batch, planned: u64, wall_s: f64, short: &[String], out: &Output) {
    let Batch { seeds, events, virtual_us, coverage, .. } = batch;
    let virtual_s = seconds(*virtual_us);
    let seeds = match *seeds {
        all if all == planned => counted(all, "seed"),
        some => format!("{some} of {}", counted(planned, "seed")),
    };
    out.say(&format!(
        "{seeds}, {virtual_s:.0} virtual s, {events} events in {wall_s:.1} s; {}, {}, {}; {}",
        counted(coverage.commits(), "commit"),
        counted(coverage.elections(), "election"),
        counted(coverage.reads(), "read"),
        too_hard(coverage.undecided())
    ));
    for line in short {
        out.say(&out.paint(Colour::Yellow, &format!("insufficient coverage: {line}")));
    }
    let details = match batch.failures.len() {
        0 => String::new(),
        seeds => format!(" in {}", counted(seeds as u64, "seed")),
    };
    out.say_verdict(&verdict_on(batch, short), &details);
}

fn coverage_json(coverage: &Coverage) -> Value {
    let mut groups: BTreeMap<&str, Map<String, Value>> = BTreeMap::new();
    for item in CoveredItem::all() {
        let count = item.count(coverage);
        // Leave out message types that did not occur: most types are never sent between peers.
        if count > 0 || !matches!(item, CoveredItem::Message(_)) {
            groups.entry(item.group()).or_default().insert(item.name(), count.into());
        }
    }
    let mut json = json!(groups);
    json["commits"] = coverage.commits().into();
    json["elections"] = coverage.elections().into();
    json["reads"] = coverage.reads().into();
    json
}

fn least_json(batch: &Batch, styles: &Styles) -> Value {
    let seed = |(seed, count)| json!({ "seed": seed, "style": styles.get(&seed), "count": count });
    match batch.least {
        None => Value::Null,
        Some([commits, elections, reads]) => json!({
            "commits": seed(commits),
            "elections": seed(elections),
            "reads": seed(reads),
        }),
    }
}
