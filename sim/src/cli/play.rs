//! The command `play`: judges a recording, and tells what led to the first broken invariant.

use std::collections::VecDeque;
use std::path::PathBuf;
use std::sync::Arc;

use raft_checker::verdict::{Cause, Colour, Failure, Verdict};
use raft_model::scenario::{MessageKind, TextStyle};
use raft_recording::go_test::failure_in;
use raft_recording::log_import::{self, LineMeaning, Patterns, Run, propose_patterns, runs_in};
use raft_recording::{Finding, Recording};
use raft_world::{Happening, HappeningKind, World};
use serde_json::{Value, json};

use crate::args::PlayArgs;
use crate::formats::Format;
use crate::output::{Output, counted, joined, verdict_json};
use crate::{USAGE, files, findings};

/// The maximum size of a file in bytes.
const FILE_BYTES_MAX: u64 = 512 << 20;

/// A file's name and text.
type TextFile<'a> = (&'a str, &'a str);

/// Judges each run in the files on its own.
pub(crate) fn play(args: &PlayArgs, out: &Output) -> Result<u8, String> {
    // With patterns, a log may look like a table of terms.
    let own = [Format::Recording, Format::EtcdLog, Format::TypedLogs];
    let own = &own[..if args.patterns.is_some() { 3 } else { 2 }];
    let read = |path: &PathBuf| files::read_log(path, own, FILE_BYTES_MAX);
    let texts: Vec<String> = args.files.iter().map(read).collect::<Result<_, _>>()?;
    let names: Vec<String> = args.files.iter().map(|path| files::name(path)).collect();
    let files = names.iter().zip(&texts).map(|(name, text)| (name.as_str(), text.as_str()));
    let (logs, recordings): (Vec<_>, Vec<_>) =
        files.partition(|(_, text)| args.patterns.is_some() || is_plain_log(text));
    let mut runs = runs_in(&recordings);
    let patterns = (!logs.is_empty()).then(|| patterns_for(&logs, args, out)).transpose()?;
    runs.extend(patterns.iter().flat_map(|it| it.patterns.translate_logs(&logs)));
    let judge = |run: &Run| {
        play_run(run, patterns.as_ref(), runs.len() > 1, args, out)
            .or_else(|reason| say_failure_alone(run, &logs, &reason, out).ok_or(reason))
    };
    if let [only] = &runs[..] {
        return judge(only).map(|verdict| verdict.exit_code());
    }
    let mut verdicts = Vec::new();
    for (number, run) in (1..).zip(&runs) {
        out.say(&format!("run {number} of {}: {}", runs.len(), run.files.join(", ")));
        verdicts.extend(judge(run).inspect_err(|reason| out.error(reason)));
        out.say("");
    }
    let failed = verdicts.iter().filter(|verdict| matches!(verdict, Verdict::Fail(_))).count();
    out.say(&format!("{} runs checked separately: {failed} failed", runs.len()));
    let has_unreadable = verdicts.len() < runs.len();
    Ok(if failed == 0 && has_unreadable { USAGE } else { Verdict::worst_of(verdicts).exit_code() })
}

/// A log that gives no recording may still say that its test has failed.
fn say_failure_alone(
    run: &Run,
    logs: &[TextFile<'_>],
    reason: &str,
    out: &Output,
) -> Option<Verdict> {
    let mut own = logs.iter().filter(|(name, _)| run.files.iter().any(|file| file == name));
    say_failure(&own.find_map(|(_, log)| failure_in(log))?, out);
    let verdict = Verdict::Fail(Failure::Other);
    out.say_verdict(&verdict, "");
    out.say(&format!("{reason}. To see what the peers did, run the test with `raft-sim record`."));
    let json =
        json!({ "files": run.files, "passed": false, "violations": [], "problems": [reason] });
    out.tell(&joined(json, verdict_json(&verdict)));
    Some(verdict)
}

fn say_failure(text: &str, out: &Output) {
    out.say("The test failed:");
    findings::say_indented(text, out);
}

fn is_plain_log(text: &str) -> bool {
    !(text.trim().is_empty() || log_import::is_recording(text) || log_import::read(text).is_ok())
}

fn play_run(
    run: &Run,
    patterns: Option<&LogPatterns>,
    is_one_of_many: bool,
    args: &PlayArgs,
    out: &Output,
) -> Result<Verdict, String> {
    let name = run.files.join(", ");
    let read = out.waiting("checking", || log_import::read(&run.text));
    let recording = Arc::new(read.map_err(|error| match patterns {
        Some(patterns) => {
            format!("{} matched no peer events in {name}{}", patterns.name, patterns.invalid)
        }
        None => format!("{name} is not a valid recording: {error}"),
    })?);
    let understood = recording.lines_understood();
    let summary = patterns.zip(understood).map(|(patterns, counts)| patterns.summary(counts));
    summary.iter().for_each(|summary| out.say(summary));
    let digest = format!("{:016x}", say_events(&recording, args, out).digest());
    out.say("");
    if let Some((false, output)) = recording.test_result().filter(|(_, text)| !text.is_empty()) {
        say_failure(output, out);
    }
    findings::say(&recording, Cause::named_in(&recording).as_ref(), out);
    let verdict = Verdict::of(&recording);
    out.say_verdict(&verdict, "");
    let doubts = recording.doubts(TextStyle::English);
    doubts.iter().for_each(|doubt| out.say(&out.paint(Colour::Yellow, doubt)));
    findings::say_unjudged(&recording, out);
    out.say(&format!(
        "{}, {} up to {}, digest {digest}",
        counted(recording.header().peers.len() as u64, "peer"),
        counted(recording.events().len() as u64, "event"),
        recording.time(recording.end_us(), TextStyle::English),
    ));
    let patterns_file = args.patterns.as_deref().map(files::name);
    let given: Vec<_> = patterns_file.iter().chain(&run.files).map(String::as_str).collect();
    out.say_how_to_open(&given);
    let mut json = findings::json(&recording);
    json["digest"] = digest.into();
    if is_one_of_many {
        json["files"] = json!(run.files);
    }
    if let Some([understood, all]) = understood {
        let unmatched = all.saturating_sub(understood);
        json["log"] = json!({
            "lines": all,
            "understood": understood,
            "unmatched": unmatched,
            "proposed_patterns": patterns.and_then(|patterns| patterns.proposal.as_ref()),
        });
        let more = summary.filter(|_| unmatched > 0).into_iter().chain(doubts);
        if let Some(problems) = json["problems"].as_array_mut() {
            problems.extend(more.map(Value::from));
        }
    }
    out.tell(&json);
    Ok(verdict)
}

/// The patterns for the plain logs among the files.
#[derive(Default)]
struct LogPatterns {
    patterns: Patterns,
    /// The name for messages.
    name: String,
    /// The text of the patterns, if they were guessed.
    proposal: Option<String>,
    /// The first value that does not fit its field, as the end of a message; or empty.
    invalid: String,
}

impl LogPatterns {
    fn summary(&self, [understood, all]: [u64; 2]) -> String {
        format!("{} matched {understood} of {}{}", self.name, counted(all, "line"), self.invalid)
    }
}

/// Reads the file of `--patterns`, or else proposes patterns and prints them.
fn patterns_for(
    logs: &[TextFile<'_>],
    args: &PlayArgs,
    out: &Output,
) -> Result<LogPatterns, String> {
    let Some(path) = &args.patterns else {
        let Some(proposal) = propose_patterns(logs) else {
            let has_failure = logs.iter().any(|(_, log)| failure_in(log).is_some());
            let none = LogPatterns { name: "raft-sim".into(), ..LogPatterns::default() };
            return if has_failure { Ok(none) } else { Err(not_understood(logs[0])) };
        };
        out.say(&format!(
            "{} is a plain log, so it was parsed with the inferred patterns below. To adjust \
             them, save them to a file and pass it with --patterns:\n\
             \n{proposal}",
            logs[0].0
        ));
        let (patterns, name) = (Patterns::read(&proposal), "the inferred patterns".into());
        return Ok(LogPatterns {
            patterns,
            name,
            proposal: Some(proposal),
            invalid: String::new(),
        });
    };
    let text = files::read_log(path, &[Format::Patterns], FILE_BYTES_MAX)?;
    let (name, patterns) = (files::name(path), Patterns::read(&text));
    if let Some(error) = patterns.errors().first() {
        return Err(format!("{name}: {error}"));
    }
    let mut lines = logs.iter().flat_map(|(_, log)| log.lines());
    let invalid = lines.find_map(|line| match patterns.meaning(line) {
        LineMeaning::Invalid(error) => Some(format!("; {error}")),
        _ => None,
    });
    Ok(LogPatterns { patterns, name, proposal: None, invalid: invalid.unwrap_or_default() })
}

fn not_understood((name, text): TextFile<'_>) -> String {
    let is_json = text.trim_start().starts_with("{\"");
    let error = log_import::read(text).err().filter(|_| is_json);
    format!(
        "{name} is not a valid recording{}. No log patterns could be inferred either; if it is a \
         plain log, describe its format with --patterns (docs/other-rafts.md)",
        error.map(|error| format!(": {error}")).unwrap_or_default()
    )
}

/// Plays the recording, and prints the last events up to the first broken invariant (all events
/// with `--all`). Returns the world at the end of the recording.
fn say_events(recording: &Arc<Recording>, args: &PlayArgs, out: &Output) -> World {
    let of_raftstore = recording.raftstore_findings().first().map(|first| first.moment);
    let first = recording.findings().first().map(Finding::moment).into_iter().chain(of_raftstore);
    // A recording that was saved for one of its failures tells the way to that one.
    let is_named = Cause::named_in(recording).is_some() || recording.failed_assertion().is_some();
    let until = recording
        .opening_moment()
        .filter(|_| is_named)
        .or(first.min())
        .map_or(u64::MAX, |moment| moment.events);
    let mut world = World::playing(Arc::clone(recording));
    let (mut latest, mut told) = (VecDeque::new(), 0);
    while world.step() {
        for happening in world.happenings_after(told) {
            if args.all {
                out.say(&line(recording, happening));
            } else if happening.event == until || happening.event < until && !is_routine(happening)
            {
                latest.push_back(happening.clone());
            }
        }
        latest.drain(..latest.len().saturating_sub(args.last));
        told = world.happened();
    }
    for happening in &latest {
        out.say(&line(recording, happening));
    }
    world
}

fn is_routine(happening: &Happening) -> bool {
    match &happening.what {
        HappeningKind::Delivered(flight) => {
            flight.message.message.as_deref().map(MessageKind::of) == Some(MessageKind::Heartbeats)
        }
        other => matches!(other, HappeningKind::Lost(_)),
    }
}

fn line(recording: &Recording, happening: &Happening) -> String {
    let sentence = happening.what.in_recording(recording, TextStyle::English);
    findings::printable(&format!(
        "{:>10}  {sentence}",
        recording.time(happening.at_us, TextStyle::English)
    ))
}
