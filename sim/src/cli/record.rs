//! The command `record`: runs the tests of a lab, and writes one recording for each.
//!
//! | file | meaning |
//! | --- | --- |
//! | `TestX.jsonl` | the test passed; the next run replaces the recording |
//! | `TestX-failed.jsonl` | it failed; later failures get a number, so none is lost |
//! | `TestX-broken.jsonl` | it passed, but a rule of Raft was broken |
//! | `TestX-interrupted.jsonl` | the user has stopped it |
//! | a `.log` beside each of the last three | the end of the test's output |
//!
//! The exit code is 1 if a test fails or an invariant is broken, 2 if the tests cannot be built, and
//! 3 if there is no verdict: after an interruption, for another lab's folder, or if the Raft cannot
//! be read.

use std::fs::{self, File};
use std::io::{self, Read as _, Seek as _, SeekFrom};
use std::path::PathBuf;
use std::sync::atomic::{AtomicBool, Ordering};

use raft_labs::record::{Clock, Recorder, Test, TestOptions, TestRun};
use raft_labs::{Error, Lab};
use raft_sim::internal::{Coverage, RecordingVerdict, add_quotes, coverage_of, verdict_on};
use raft_sim::recording::Recording;
use serde_json::json;

use crate::args::RecordArgs;
use crate::output::{Colour, Output, Progress, counted};
use crate::{BROKEN, CLEAN, TOO_LITTLE, findings, interrupt, lab};

/// An endless loop with a `DPrintf` prints gigabytes. Only this many bytes at the end of the output
/// are kept.
const OUTPUT_BYTES_MAX: u64 = 32 << 20;

/// The result of one run of a test.
pub(crate) struct Outcome {
    pub(crate) run: TestRun,
    pub(crate) recording: Option<Recording>,
    /// The path of the test's files, without their extensions.
    pub(crate) stem: PathBuf,
    /// The number of clean runs of the test before this one.
    earlier_passes: u64,
}

impl Outcome {
    /// Judges the run. Its files will have the path `stem`, with their extensions.
    pub(crate) fn new(lab: &Lab, test: &Test, mut run: TestRun, stem: PathBuf) -> Self {
        let mut recording = run.recording.as_deref().and_then(|text| Recording::read(text).ok());
        if let Some((text, recording)) = run.recording.as_mut().zip(recording.as_mut()) {
            let quotes = add_quotes(recording, test.package(), &|file| lab.source(file));
            text.insert_str(text.find('\n').unwrap_or(0), &format!("\n{quotes}"));
        }
        Self { run, recording, stem, earlier_passes: 0 }
    }

    fn breaks_invariant(&self) -> bool {
        self.recording.as_ref().is_some_and(|recording| !recording.findings().is_empty())
    }

    pub(crate) fn is_clean(&self) -> bool {
        self.run.failure.is_none() && !self.breaks_invariant()
    }

    fn has_failed(&self) -> bool {
        self.run.failure.is_some() && !self.run.is_interrupted
    }

    /// A test that the user has stopped may hang, and then its recording says why.
    fn has_stalled(&self) -> bool {
        self.recording
            .as_ref()
            .is_some_and(|it| matches!(verdict_on(it), RecordingVerdict::Stalled(_)))
    }

    /// Ranks the outcome. The user should open the outcome with the highest rank.
    fn rank(&self) -> [bool; 4] {
        [
            self.has_failed(),
            self.breaks_invariant(),
            self.run.is_interrupted,
            self.recording.is_some(),
        ]
    }

    pub(crate) fn output(&self) -> Result<Vec<u8>, Error> {
        let read = || -> io::Result<Vec<u8>> {
            let (mut file, mut bytes) = (File::open(&self.run.output)?, Vec::new());
            file.seek(SeekFrom::Start(file.metadata()?.len().saturating_sub(OUTPUT_BYTES_MAX)))?;
            file.read_to_end(&mut bytes).map(|_| bytes)
        };
        read().map_err(Error::at(&self.run.output))
    }

    pub(crate) fn file(&self, ending: &str) -> PathBuf {
        self.stem.with_added_extension(ending)
    }
}

pub(crate) fn record(args: &RecordArgs, out: &Output) -> Result<u8, String> {
    // After Ctrl-C, the test that hangs still gets its recording.
    let interrupted = interrupt::catch()?;
    let Some(lab) = lab::find(&args.folder, out)? else { return Ok(TOO_LITTLE) };
    out.say(&format!("building package {}; the first build can take a minute", lab.package()));
    let built = out.waiting("building", || {
        Recorder::build_for(&lab.lab, lab.service.as_ref(), Clock::Real, &test_options(args))
    });
    if interrupted.load(Ordering::Relaxed) {
        return Ok(lab::give_up("interrupted during the build", out));
    }
    let mut recorder = built.map_err(|error| error.to_string())?;
    recorder.name_fields(&args.fields);
    let session = Session { lab: lab.lab, recorder, args, interrupted: &interrupted, out };
    session.record_tests().map_err(|error| error.to_string())
}

fn test_options(args: &RecordArgs) -> TestOptions {
    let race = args.race.then(|| "-race".to_owned());
    let tags = args.tags.as_ref().map(|tags| format!("-tags={tags}"));
    let test_flags = [
        Some(format!("-test.timeout={}", args.timeout)),
        args.short.then(|| "-test.short".to_owned()),
        args.cpu.map(|cpu| format!("-test.cpu={cpu}")),
    ];
    TestOptions {
        run: args.run.clone().unwrap_or_default(),
        build_flags: race.into_iter().chain(tags).collect(),
        test_flags: test_flags.into_iter().flatten().collect(),
    }
}

/// One call of the command, after the build.
struct Session<'a> {
    lab: Lab,
    recorder: Recorder,
    args: &'a RecordArgs,
    interrupted: &'a AtomicBool,
    out: &'a Output,
}

impl Session<'_> {
    fn record_tests(&self) -> Result<u8, Error> {
        let Self { args, out, .. } = *self;
        let tests = self.recorder.tests_without(args.skip.as_deref())?;
        fs::create_dir_all(&args.out).map_err(Error::at(&args.out))?;
        let packages = self.say_plan(&tests);
        let (mut to_open, mut coverage, mut passes) = (None::<Outcome>, Coverage::default(), 0);
        let count = args.count.get() as u64;
        let mut progress = Progress::new(out, "runs", count.saturating_mul(tests.len() as u64));
        for (position, test) in (0..).zip(tests) {
            // A test that fails early leaves out the rest of its runs.
            progress.at(count.saturating_mul(position));
            let outcome = self.repeat(test, &mut coverage, &mut progress)?;
            save(&outcome)?;
            if args.verbose {
                let output = outcome.output()?;
                String::from_utf8_lossy(&output).lines().for_each(|line| out.say(line));
            }
            say_test(test, &outcome, out);
            passes +=
                outcome.earlier_passes + u64::from(outcome.is_clean() && !outcome.run.is_skipped);
            let stops = args.failfast && outcome.run.failure.is_some();
            if to_open.as_ref().is_none_or(|best| outcome.rank() > best.rank()) {
                to_open = Some(outcome);
            }
            if stops || self.is_interrupted() {
                break;
            }
        }
        progress.clear();
        let is_broken = to_open.as_ref().is_some_and(|it| it.has_failed() || it.breaks_invariant());
        let gaps = if is_broken { Vec::new() } else { self.gaps(&coverage, passes) };
        out.say("");
        to_open.iter().for_each(|outcome| say_verdict(outcome, gaps.is_empty(), out));
        match coverage.met.events {
            0 => out.say("checked: nothing, because no Raft took a step"),
            _ => findings::say_coverage(&coverage, &packages, out),
        }
        lab::say_gaps(&gaps, out);
        if !gaps.is_empty() {
            out.tell(&json!({ "verdict": "none", "gaps": gaps }));
        }
        if let Some(outcome) = to_open.filter(|outcome| outcome.recording.is_some()) {
            out.say_how_to_open(&[&outcome.file("jsonl").to_string_lossy()]);
        }
        Ok(if is_broken {
            BROKEN
        } else if gaps.is_empty() {
            CLEAN
        } else {
            TOO_LITTLE
        })
    }

    fn is_interrupted(&self) -> bool {
        self.interrupted.load(Ordering::Relaxed)
    }

    /// Says which tests run and which do not. Returns the packages of the tests.
    fn say_plan(&self, tests: &[&Test]) -> String {
        let mut packages: Vec<_> = tests.iter().map(|test| test.package()).collect();
        packages.dedup();
        let (packages, out) = (packages.join(" and "), self.out);
        out.say(&format!("running {} of package {packages}", counted(tests.len() as u64, "test")));
        if let Some((_, reason)) = self.recorder.left_out().first() {
            let count = counted(self.recorder.left_out().len() as u64, "test");
            out.say(&out.paint(Colour::Yellow, &format!("leaving out {count}: {reason}")));
        }
        if self.args.ignored.cover || self.args.ignored.coverprofile.is_some() {
            out.say(&out.paint(Colour::Yellow, "coverage is not measured; use `go test -cover`"));
        }
        packages
    }

    /// The reasons why passing tests are not green.
    fn gaps(&self, coverage: &Coverage, passes: u64) -> Vec<String> {
        let passes = if passes == 1 { "1 pass".to_owned() } else { format!("{passes} passes") };
        let asked = self.recorder.left_out().first().filter(|_| self.args.run.is_some());
        let gaps = [
            self.is_interrupted().then(|| format!("interrupted after {passes}")),
            asked.map(|(name, _)| {
                format!("-run also selects tests that were left out, such as {name}")
            }),
            lab::unread(coverage).filter(|_| coverage.met.events > 0),
        ];
        gaps.into_iter().flatten().collect()
    }

    /// Runs the test until something goes wrong, `-count` times at most.
    fn repeat(
        &self,
        test: &Test,
        coverage: &mut Coverage,
        progress: &mut Progress,
    ) -> Result<Outcome, Error> {
        let count = self.args.count.get() as u64;
        let mut passes = 0;
        loop {
            let outcome = self.judge(self.recorder.run(test, self.interrupted)?, test, passes);
            outcome.recording.iter().for_each(|recording| coverage.add(coverage_of(recording)));
            passes += 1;
            if passes == count
                || !outcome.is_clean()
                || outcome.run.is_skipped
                || self.is_interrupted()
            {
                progress.clear();
                return Ok(outcome);
            }
            progress.step("");
        }
    }

    fn judge(&self, run: TestRun, test: &Test, earlier_passes: u64) -> Outcome {
        let folder = &self.args.out;
        let mut outcome = Outcome::new(&self.lab, test, run, folder.join(&test.name));
        outcome.earlier_passes = earlier_passes;
        if !outcome.is_clean() {
            // A failure may be rare, so its files get a name that no later run overwrites.
            let word = match outcome.run.failure {
                Some(_) if outcome.run.is_interrupted => "interrupted",
                Some(_) => "failed",
                None => "broken",
            };
            let mut number = 1;
            outcome.stem = folder.join(format!("{}-{word}", test.name));
            while outcome.file("log").exists() || outcome.file("jsonl").exists() {
                number += 1;
                outcome.stem = folder.join(format!("{}-{word}-{number}", test.name));
            }
        }
        outcome
    }
}

pub(crate) fn save(outcome: &Outcome) -> Result<(), Error> {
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
    let Outcome { run, recording, earlier_passes, .. } = outcome;
    let (failure, recording) = (run.failure.as_deref(), recording.as_ref());
    let file = recording.map(|_| outcome.file("jsonl").display().to_string());
    let (colour, word, result) = match failure {
        Some(_) if run.is_interrupted => (Colour::Yellow, "stop", "interrupted"),
        Some(_) => (Colour::Red, "FAIL", "failed"),
        None if run.is_skipped => (Colour::Yellow, "skip", "skipped"),
        None => (Colour::Green, "ok  ", "passed"),
    };
    let name = file.clone().unwrap_or_else(|| format!("{} (no Raft took a step)", test.name));
    let runs = match (*earlier_passes + 1, outcome.is_clean()) {
        (1, _) => String::new(),
        (runs, true) => format!(", {runs} runs"),
        (runs, false) => format!(", in run {runs}"),
    };
    out.say(&format!("{}  {name}{runs}", out.paint(colour, word)));
    let verdict = recording.and_then(findings::one_line);
    for line in failure.and_then(|text| text.lines().next()).into_iter().chain(verdict.as_deref()) {
        out.say(&format!("      {}", findings::printable(line)));
    }
    let mut line = recording.map_or_else(|| json!({ "passed": failure.is_none() }), findings::json);
    (line["test"], line["file"], line["failure"]) = (json!(test.name), json!(file), json!(failure));
    (line["package"], line["result"]) = (json!(test.package()), json!(result));
    line["runs"] = json!(earlier_passes + 1);
    out.tell(&line);
}

pub(crate) fn say_verdict(outcome: &Outcome, can_be_green: bool, out: &Output) {
    if let Some(failure) = outcome.run.failure.as_ref().filter(|_| outcome.has_failed()) {
        out.say(&format!("from {}:", outcome.file("log").display()));
        failure.lines().for_each(|line| out.say(&format!("  {}", findings::printable(line))));
    } else if outcome.run.failure.is_none() && outcome.breaks_invariant() {
        out.say("The tests pass, but a rule of Raft is broken:");
    }
    let has_news = outcome.has_failed() || outcome.breaks_invariant() || outcome.has_stalled();
    if let Some(recording) = outcome.recording.as_ref().filter(|_| has_news || can_be_green) {
        findings::say(recording, out);
    }
}
