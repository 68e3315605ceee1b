//! Prints the table, each cause of failure with its verdict, and what the search covers.

use std::fs;

use raft_labs::Error;
use raft_labs::record::{Clock, Test};
use serde_json::{Value, json};

use super::cause::{Cause, RunResult};
use super::search::{Group, Results, Run};
use super::suite::Suite;
use crate::output::{Colour, Output, counted};
use crate::{BROKEN, CLEAN, TOO_LITTLE, findings, lab, record};

/// So many other runs of a cause are named.
const OTHER_RUNS_MAX: usize = 5;

const SET_ASIDE: &str = "set aside: runs that failed after long pauses, in a way that a slow computer \
                         could explain. They are not counted against you.";
const VIRTUAL_TIME: &str = "Failures are more or less frequent here than in real time, and a pass does \
                            not replace `go test`.";
const REAL_TIME: &str =
    "These runs shared the computer. Confirm a missed deadline with plain `go test`.";
const AFTER_PAUSES: &str = "This failure came only with pauses in your goroutines. If the test got a wrong \
                            result, look at the function that gave it, such as Start for an index: does \
                            it rely on something that it read or did before an Unlock?";
const DOES_NOT_REPEAT: &str = "Look for what a seed cannot decide: files that outlive a run, the network, \
                               or an order that depends on addresses.";

/// Writes the files of the reported runs, prints the report, and returns the exit code.
pub(super) fn say(suite: &Suite<'_>, results: &Results<'_>, out: &Output) -> Result<u8, Error> {
    let Results { table, groups, others, coverage, seeds } = results;
    let is_search = suite.args.seed.is_none();
    for run in groups.iter().map(|group| &group.example).chain(others) {
        save(run)?;
        if suite.args.verbose && !is_search {
            let output = run.outcome.output()?;
            String::from_utf8_lossy(&output).lines().for_each(|line| out.say(line));
        }
    }
    if is_search || table.rows.len() > 1 {
        out.say("");
        table.lines(out).iter().for_each(|line| out.say(line));
    }
    if is_search && table.all.set_aside > 0 {
        out.say(SET_ASIDE);
    }
    for (number, group) in (1..).zip(groups) {
        out.say("");
        if is_search {
            say_heading(group, number, groups.len(), out);
        }
        say_failure(suite, group, out);
    }
    others.iter().for_each(|run| say_other(suite, run, out));

    let gaps = if groups.is_empty() { gaps(suite, results) } else { Vec::new() };
    out.say("");
    if groups.is_empty() && gaps.is_empty() {
        let passes = counted(table.all.passed, "run");
        out.say(&out.paint(Colour::Green, &format!("no failure: {passes} passed")));
    }
    let package = table.rows.first().map_or("", |(test, _)| test.package());
    say_coverage(suite, results, package, out);
    lab::say_gaps(&gaps, out);
    let (verdict, code) = match (groups.is_empty(), gaps.is_empty()) {
        (false, _) => ("failed", BROKEN),
        (true, true) => ("clean", CLEAN),
        (true, false) => ("none", TOO_LITTLE),
    };
    out.tell(&json!({
        "verdict": verdict,
        "virtual_time": suite.clock == Clock::Virtual,
        "seeds": format!("{}..{}", seeds.start, seeds.end),
        "shard": format!("{}/{}", suite.args.shard.0, suite.args.shard.1),
        "tests": table.json(),
        "causes": groups.iter().map(|group| group_json(suite, group)).collect::<Value>(),
        "other_runs": others.iter().map(|run| run_json(suite, run)).collect::<Value>(),
        "covered": findings::coverage_json(coverage, package),
        "gaps": gaps,
    }));
    Ok(code)
}

fn save(run: &Run<'_>) -> Result<(), Error> {
    record::save(&run.outcome)?;
    // `record` keeps no output of a clean run. Here the student has asked for this one.
    let log = run.outcome.file("log");
    match run.outcome.is_clean() {
        true => fs::write(&log, run.outcome.output()?).map_err(Error::at(&log)),
        false => Ok(()),
    }
}

fn say_heading(group: &Group<'_>, number: u64, causes: usize, out: &Output) {
    let what = match &group.cause {
        Cause::Invariant(symptom) => {
            format!("the rule \"{}\" is broken", symptom.invariant().name())
        }
        Cause::Race(place) => format!("a data race at {place}"),
        Cause::Panic(place) => format!("a panic at {place}"),
        Cause::Message(_) => "a check of the test fails".to_owned(),
    };
    let runs = counted(group.runs.len() as u64, "run");
    out.say(&out.paint(
        Colour::Red,
        &findings::printable(&format!("cause {number} of {causes}, in {runs}: {what}")),
    ));
}

fn say_failure(suite: &Suite<'_>, group: &Group<'_>, out: &Output) {
    let Group { example, runs, unrepeated, .. } = group;
    say_run(suite, example, Colour::Red, "FAIL", out);
    record::say_verdict(&example.outcome, false, out);
    let has_paused =
        |(test, seed): &(&Test, u64)| suite.noise(test, *seed).is_some_and(|it| it.has_pauses());
    if matches!(group.cause, Cause::Message(_)) && runs.iter().all(has_paused) {
        out.say(AFTER_PAUSES);
    }
    if *unrepeated > 0 {
        let text = format!("{unrepeated} of {} did not repeat.", counted(runs.len() as u64, "run"));
        out.say(&out.paint(Colour::Yellow, &format!("{text} {DOES_NOT_REPEAT}")));
    }
    if suite.clock == Clock::Virtual && runs.len() > 1 {
        let others = runs
            .iter()
            .filter(|(test, seed)| (&test.name, *seed) != (&example.test.name, example.seed));
        let names: Vec<_> = others
            .take(OTHER_RUNS_MAX)
            .map(|(test, seed)| format!("{} {seed}", test.name))
            .collect();
        let more = if runs.len() > OTHER_RUNS_MAX + 1 { ", …" } else { "" };
        out.say(&format!("other seeds: {}{more}", names.join(", ")));
    }
    say_files(suite, example, out);
}

fn say_other(suite: &Suite<'_>, run: &Run<'_>, out: &Output) {
    out.say("");
    match run.result {
        RunResult::Passed => {
            say_run(suite, run, Colour::Green, "ok  ", out);
            out.say("Any change but a print gives a seed another run. After a fix, search again without --seed.");
        }
        RunResult::Skipped => say_run(suite, run, Colour::Yellow, "skip", out),
        RunResult::Stuck => {
            say_run(suite, run, Colour::Yellow, "stuck", out);
            out.say("If that loop should end, it is a mistake. If it polls, add a time.Sleep or use --real-time.");
            out.say(&findings::printable(&run.obstacle()));
        }
        _ => {
            say_run(suite, run, Colour::Yellow, "set aside", out);
            record::say_verdict(&run.outcome, false, out);
        }
    }
    say_files(suite, run, out);
}

fn say_run(suite: &Suite<'_>, run: &Run<'_>, colour: Colour, word: &str, out: &Output) {
    let title = format!("{}  {}", out.paint(colour, word), run.test.name);
    let Some(noise) = suite.noise(run.test, run.seed) else { return out.say(&title) };
    let repeats = if run.repeats == Some(true) { ", the same in a second run" } else { "" };
    out.say(&format!(
        "{title}, seed {}, digest {:016x}{repeats}",
        run.seed,
        run.outcome.run.digest()
    ));
    out.say(&format!("noise: {noise}"));
}

fn say_files(suite: &Suite<'_>, run: &Run<'_>, out: &Output) {
    out.say(&format!("your prints: {}", run.outcome.file("log").display()));
    if suite.clock == Clock::Virtual {
        out.say(&format!("repeat it: {}", suite.repeat_line(run.test, run.seed)));
    }
    if run.outcome.recording.is_some() {
        out.say_how_to_open(&[&run.outcome.file("jsonl").to_string_lossy()]);
    }
}

fn say_coverage(suite: &Suite<'_>, results: &Results<'_>, package: &str, out: &Output) {
    match results.coverage.met.events {
        0 => out.say("checked: only what the tests check, because no Raft took a step"),
        _ => findings::say_coverage(&results.coverage, package, out),
    }
    if let Some((_, reason)) = suite.recorder.left_out().first() {
        let count = counted(suite.recorder.left_out().len() as u64, "test");
        out.say(&out.paint(Colour::Yellow, &format!("left out {count}: {reason}")));
    }
    let (seeds, (part, parts)) = (&results.seeds, suite.args.shard);
    let shard = if parts > 1 { format!(", part {part}/{parts}") } else { String::new() };
    match suite.clock {
        Clock::Virtual if suite.args.seed.is_some() => {}
        Clock::Virtual => {
            out.say(&format!("seeds {}..{}{shard}. {VIRTUAL_TIME}", seeds.start, seeds.end));
        }
        Clock::Real => out.say(REAL_TIME),
    }
}

/// The reasons why a search without a failure is not green.
fn gaps(suite: &Suite<'_>, results: &Results<'_>) -> Vec<String> {
    let Results { table, others, coverage, .. } = results;
    let unpassed = table.rows.iter().find(|(_, counts)| counts.passed + counts.skipped == 0);
    let stuck = others.iter().find(|run| run.result == RunResult::Stuck);
    let left_out = suite.recorder.left_out().first().filter(|_| suite.args.run.is_some());
    let gaps = [
        suite
            .is_interrupted()
            .then(|| format!("interrupted after {}", counted(table.all.runs(), "run"))),
        stuck.map(|run| format!("a run of {} was stuck", run.test.name)),
        unpassed.map(|(test, _)| format!("no run of {} has passed", test.name)),
        (unpassed.is_none() && table.all.passed == 0)
            .then(|| "all tests skip themselves".to_owned()),
        left_out
            .map(|(name, _)| format!("-run also selects tests that were left out, such as {name}")),
        lab::unread(coverage).filter(|_| coverage.met.events > 0),
    ];
    gaps.into_iter().flatten().collect()
}

fn group_json(suite: &Suite<'_>, group: &Group<'_>) -> Value {
    let mut json = run_json(suite, &group.example);
    let runs = group.runs.iter().map(|(test, seed)| json!({ "test": test.name, "seed": seed }));
    (json["runs"], json["unrepeated"]) = (runs.collect(), group.unrepeated.into());
    json
}

fn run_json(suite: &Suite<'_>, run: &Run<'_>) -> Value {
    let Run { test, seed, result, repeats, outcome } = run;
    json!({
        "test": test.name,
        "seed": seed,
        "result": match result {
            RunResult::Passed => "passed",
            RunResult::Skipped => "skipped",
            RunResult::Interrupted => "interrupted",
            RunResult::Failed(_) => "failed",
            RunResult::Broken(_) => "broken",
            RunResult::SetAside => "set aside",
            RunResult::Stuck => "stuck",
        },
        "failure": outcome.run.failure,
        "digest": format!("{:016x}", outcome.run.digest()),
        "repeats": repeats,
        "repeat": (suite.clock == Clock::Virtual).then(|| suite.repeat_line(test, *seed)),
        "file": outcome.recording.as_ref().map(|_| outcome.file("jsonl").display().to_string()),
        "output": outcome.file("log").display().to_string(),
        "recording": outcome.recording.as_ref().map(findings::json),
    })
}
