//! The command `record`: runs the tests of a lab, and writes one recording for each.
//!
//! | file | meaning |
//! | --- | --- |
//! | `TestX.jsonl` | the test passed; the next run replaces the recording |
//! | `TestX-failed.jsonl` | it failed; later failures get a number, so none is lost |
//! | `TestX-broken.jsonl` | it passed, but a rule of Raft was broken |
//! | `TestX-failed.log`, `TestX-broken.log` | the end of the test's output |
//!
//! The exit code is 1 if a test fails or an invariant is broken, and 2 if the tests cannot be
//! built.

use std::fs::{self, File};
use std::io::{self, Read as _, Seek as _, SeekFrom};
use std::path::{Path, PathBuf};
use std::sync::Arc;
use std::sync::atomic::{AtomicBool, Ordering};

use raft_labs::record::{Recorder, Test, TestOptions, TestRun};
use raft_labs::{Error, Lab};
use raft_sim::recording::{Action, Recording};
use serde_json::json;

use crate::args::RecordArgs;
use crate::output::{Colour, Output, counted};
use crate::{BROKEN, CLEAN, findings};

/// An endless loop with a `DPrintf` prints gigabytes. Only this many bytes at the end of the output
/// are kept.
const OUTPUT_BYTES_MAX: u64 = 32 << 20;

/// The result of one run of a test.
struct Outcome {
    run: TestRun,
    recording: Option<Recording>,
    /// The path of the test's files, without their extensions.
    stem: PathBuf,
}

impl Outcome {
    fn breaks_invariant(&self) -> bool {
        self.recording.as_ref().is_some_and(|recording| !recording.findings().is_empty())
    }

    fn is_clean(&self) -> bool {
        self.run.failure.is_none() && !self.breaks_invariant()
    }

    /// Ranks the outcome. The user should open the outcome with the highest rank.
    fn rank(&self) -> [bool; 3] {
        [self.run.failure.is_some(), self.breaks_invariant(), self.recording.is_some()]
    }

    fn output(&self) -> Result<Vec<u8>, Error> {
        let read = || -> io::Result<Vec<u8>> {
            let (mut file, mut bytes) = (File::open(&self.run.output)?, Vec::new());
            file.seek(SeekFrom::Start(file.metadata()?.len().saturating_sub(OUTPUT_BYTES_MAX)))?;
            file.read_to_end(&mut bytes).map(|_| bytes)
        };
        read().map_err(Error::at(&self.run.output))
    }

    fn file(&self, ending: &str) -> PathBuf {
        self.stem.with_added_extension(ending)
    }
}

pub(crate) fn record(args: &RecordArgs, out: &Output) -> Result<u8, String> {
    // After Ctrl-C, the test that hangs still gets its recording.
    let interrupted = Arc::new(AtomicBool::new(false));
    let flag = Arc::clone(&interrupted);
    ctrlc::set_handler(move || flag.store(true, Ordering::Relaxed))
        .map_err(|error| error.to_string())?;
    record_tests(args, &interrupted, out).map_err(|error| error.to_string())
}

fn record_tests(args: &RecordArgs, interrupted: &AtomicBool, out: &Output) -> Result<u8, Error> {
    let lab = Lab::find(&args.folder)?;
    out.say(&format!("building {}; the first build can take a minute", lab.package));
    let recorder = Recorder::build(&lab, test_options(args))?;
    fs::create_dir_all(&args.out).map_err(Error::at(&args.out))?;
    out.say(&format!("running {}", counted(recorder.tests().len() as u64, "test")));
    let mut to_open: Option<Outcome> = None;
    for test in recorder.tests() {
        let outcome = repeat(&recorder, test, args, interrupted)?;
        save(&outcome)?;
        if args.verbose {
            out.say(String::from_utf8_lossy(&outcome.output()?).trim_end());
        }
        say_test(test, &outcome, out);
        let stops = args.failfast && outcome.run.failure.is_some();
        if to_open.as_ref().is_none_or(|best| outcome.rank() > best.rank()) {
            to_open = Some(outcome);
        }
        if stops || interrupted.load(Ordering::Relaxed) {
            break;
        }
    }
    let Some(outcome) = to_open else { return Ok(CLEAN) };
    say_what_to_open(&outcome, out);
    Ok(if outcome.is_clean() { CLEAN } else { BROKEN })
}

fn test_options(args: &RecordArgs) -> TestOptions {
    let race = args.race.then(|| "-race".to_owned());
    let tags = args.tags.as_ref().map(|tags| format!("-tags={tags}"));
    TestOptions {
        run: args.run.clone().unwrap_or_default(),
        build_flags: race.into_iter().chain(tags).collect(),
        test_flags: vec![format!("-test.timeout={}", args.timeout)],
    }
}

/// Runs the test until something goes wrong, `-count` times at most.
fn repeat(
    recorder: &Recorder,
    test: &Test,
    args: &RecordArgs,
    interrupted: &AtomicBool,
) -> Result<Outcome, Error> {
    let mut runs = 0;
    loop {
        let outcome = judge(recorder.run(test, interrupted)?, test, &args.out);
        runs += 1;
        if runs == args.count.get() || !outcome.is_clean() {
            return Ok(outcome);
        }
    }
}

fn judge(run: TestRun, test: &Test, folder: &Path) -> Outcome {
    let recording = run.recording.as_deref().and_then(|text| Recording::read(text).ok());
    let mut outcome = Outcome { run, recording, stem: folder.join(&test.name) };
    if !outcome.is_clean() {
        // A failure may be rare, so its files get a name that no later run overwrites.
        let word = if outcome.run.failure.is_some() { "failed" } else { "broken" };
        let mut number = 1;
        outcome.stem = folder.join(format!("{}-{word}", test.name));
        while outcome.file("log").exists() || outcome.file("jsonl").exists() {
            number += 1;
            outcome.stem = folder.join(format!("{}-{word}-{number}", test.name));
        }
    }
    outcome
}

fn save(outcome: &Outcome) -> Result<(), Error> {
    let (recording, log) = (outcome.file("jsonl"), outcome.file("log"));
    if let Some(text) = &outcome.run.recording {
        fs::write(&recording, text).map_err(Error::at(&recording))?;
    }
    if !outcome.is_clean() {
        fs::write(&log, outcome.output()?).map_err(Error::at(&log))?;
    }
    Ok(())
}

fn say_test(test: &Test, outcome: &Outcome, out: &Output) {
    let (failure, recording) = (outcome.run.failure.as_deref(), outcome.recording.as_ref());
    let file = recording.map(|_| outcome.file("jsonl").display().to_string());
    let result = match failure {
        Some(_) => out.paint(Colour::Red, "FAIL"),
        None => out.paint(Colour::Green, "ok  "),
    };
    let without_file = format!("{} (no Raft took a step)", test.name);
    out.say(&format!("{result}  {}", file.as_ref().unwrap_or(&without_file)));
    let invariant = recording.and_then(|it| Some(findings::summary(it, it.findings().first()?)));
    for line in failure.and_then(|text| text.lines().next()).into_iter().chain(invariant.as_deref())
    {
        out.say(&format!("      {}", findings::printable(line)));
    }
    let mut line = recording.map_or_else(|| json!({ "passed": failure.is_none() }), findings::json);
    (line["test"], line["file"], line["failure"]) = (json!(test.name), json!(file), json!(failure));
    out.tell(&line);
}

fn say_what_to_open(outcome: &Outcome, out: &Output) {
    out.say("");
    if let Some(failure) = &outcome.run.failure {
        out.say(&format!("from {}:", outcome.file("log").display()));
        failure.lines().for_each(|line| out.say(&format!("  {}", findings::printable(line))));
    } else if outcome.breaks_invariant() {
        out.say("The tests pass, but a rule of Raft is broken:");
    }
    let Some(recording) = &outcome.recording else { return };
    findings::say(recording, out);
    for event in recording.events() {
        if let Action::Note { text } = &event.action
            && text.starts_with("Recorder: ")
        {
            out.say(&out.paint(Colour::Yellow, text));
        }
    }
    findings::say_how_to_open(&outcome.file("jsonl").display().to_string(), out);
}
