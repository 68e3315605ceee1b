//! What `record` and `stress` share: which of a course's tests run, and one judged run of one.

use std::fs::File;
use std::io::{self, Read as _, Seek as _, SeekFrom};
use std::path::Path;

use raft_checker::verdict::{Cause, FailedRun, Failure, TestFacts, TestResult, region_to_show};
use raft_labs::record::{Recorder, Test, TestRun};
use raft_labs::{Noise, is_of_tester};
use raft_recording::{Coverage, Recording, read_recorded};

use crate::findings;
use crate::lab::{Code, Stop};
use crate::output::{Output, counted};
use crate::summary::save;

/// An endless loop with a `DPrintf` prints gigabytes. Only this many bytes at the end of the output
/// are kept.
const OUTPUT_BYTES_MAX: u64 = 32 << 20;

/// The tests that run.
pub(crate) struct Selection {
    pub(crate) tests: Vec<Test>,
    /// Says that `-run` asks for tests which cannot run.
    pub(crate) gap: Option<String>,
}

impl Selection {
    /// Says which tests are left out. Those of unwritten parts run only if `-run` names them.
    pub(crate) fn new(
        code: &Code,
        recorder: &Recorder,
        has_run_flag: bool,
        skip: Option<&str>,
        out: &Output,
    ) -> Result<Self, Stop> {
        let mut tests: Vec<Test> = recorder.tests_without(skip)?.into_iter().cloned().collect();
        let is_written = |test: &Test| code.progress.includes_test(test.package(), &test.name);
        let unwritten = tests.iter().filter(|test| !is_written(test)).count() as u64;
        if unwritten > 0 && has_run_flag {
            out.say(&format!(
                "including {} from later parts, as selected by -run",
                counted(unwritten, "test")
            ));
        } else if unwritten > 0 {
            tests.retain(is_written);
            out.detail(&format!("skipping {} from later parts", counted(unwritten, "test")));
        }
        if tests.is_empty() {
            return Err(Stop::NoVerdict(
                "all tests are for parts that are not implemented yet".into(),
            ));
        }
        recorder.note().iter().for_each(|note| out.say_note(note));
        let left_out = recorder.left_out();
        if let Some((_, reason)) = left_out.first() {
            let count = counted(left_out.len() as u64, "test");
            out.say_note(&format!("skipping {count}: {reason}"));
        }
        let asked = left_out.first().filter(|_| has_run_flag);
        let gap = asked
            .map(|(name, _)| format!("-run also matches tests that were skipped, such as {name}"));
        Ok(Self { tests, gap })
    }
}

/// One run of a test, and what it has shown.
pub(crate) struct JudgedTest {
    pub(crate) name: String,
    pub(crate) run: TestRun,
    /// Of the region that shows the run best, if there are several.
    pub(crate) recording: Option<Recording>,
    /// Of all regions.
    pub(crate) coverage: Option<Coverage>,
    pub(crate) result: TestResult,
    /// Empty unless the run counts against the lab.
    pub(crate) causes: Vec<Cause>,
    pub(crate) noise: Option<Noise>,
}

/// The names of a run's files that could be written.
pub(crate) struct SavedFiles {
    pub(crate) recording: Option<String>,
    pub(crate) output: Option<String>,
}

impl JudgedTest {
    pub(crate) fn new(code: &Code, test: &Test, mut run: TestRun, noise: Option<Noise>) -> Self {
        let mut texts: Vec<_> =
            run.recording.take().into_iter().chain(run.other_regions.drain(..)).collect();
        let mut regions: Vec<_> = texts.iter().map(|text| read_recorded(text)).collect();
        regions.iter_mut().for_each(|region| code.limit_to_written_parts(region));
        let shown = (!regions.is_empty()).then(|| region_to_show(&regions));
        let mut recording = shown.map(|at| regions.remove(at));
        (run.recording, run.other_regions) = (shown.map(|at| texts.remove(at)), texts);
        let facts = TestFacts {
            failure: run.failure.as_deref(),
            unit_test: code.has_unit_tests_in(test.package()).then_some(&test.name),
            is_skipped: run.is_skipped,
            is_interrupted: run.is_interrupted,
            is_stuck: run.is_stuck(),
            has_heavy_noise: noise.is_some_and(|noise| noise.is_heavy()),
            is_of_tester,
        };
        if let Some(recording) = &mut recording {
            code.annotate(recording, test.package());
        }
        let (result, causes) = facts.judge(recording.as_mut());
        if let Some((text, recording)) = run.recording.as_mut().zip(recording.as_ref()) {
            let header = recording.header();
            text.insert_str(text.find('\n').unwrap_or(0), &format!("\n{header}"));
        }
        let mut coverage = recording.as_ref().map(|it| it.coverage().clone());
        if let Some(coverage) = &mut coverage {
            regions.iter().for_each(|region| coverage.add(region.coverage()));
        }
        Self { name: test.name.clone(), run, recording, coverage, result, causes, noise }
    }

    pub(crate) fn is_clean(&self) -> bool {
        matches!(self.result, TestResult::Passed | TestResult::Skipped)
    }

    pub(crate) fn as_failed(&self, seed: u64, reproduces: Option<bool>) -> FailedRun {
        FailedRun {
            name: self.name.clone(),
            seed,
            failure: self.recording.as_ref().and_then(Failure::of).unwrap_or(Failure::Other),
            fails_test: self.result == TestResult::Failed,
            has_pauses: self.noise.is_some_and(|noise| noise.has_pauses()),
            has_virtual_time: self.noise.is_some(),
            reproduces,
        }
    }

    fn output(&self) -> Vec<u8> {
        let read = || -> io::Result<Vec<u8>> {
            let (mut file, mut bytes) = (File::open(&self.run.output)?, Vec::new());
            file.seek(SeekFrom::Start(file.metadata()?.len().saturating_sub(OUTPUT_BYTES_MAX)))?;
            file.read_to_end(&mut bytes).map(|_| bytes)
        };
        read().unwrap_or_else(|error| format!("cannot read the test output: {error}\n").into())
    }

    pub(crate) fn say_output(&self, out: &Output) {
        String::from_utf8_lossy(&self.output()).lines().for_each(|line| out.say(line));
    }

    /// Writes the files whose path is `stem` and an extension. The recording opens at `cause`.
    pub(crate) fn save(
        &self,
        stem: &Path,
        with_output: bool,
        cause: Option<&Cause>,
        out: &Output,
    ) -> SavedFiles {
        let save = |ending, bytes: &[u8]| save(&stem.with_added_extension(ending), bytes, out);
        let named = |text: &String| cause.map_or_else(|| text.clone(), |it| it.name_in(text));
        SavedFiles {
            recording: self
                .run
                .recording
                .as_ref()
                .map(named)
                .and_then(|text| save("jsonl", text.as_bytes())),
            output: with_output.then(|| save("log", &self.output())).flatten(),
        }
    }

    /// Prints the tester's message, and what the recording shows about `cause`.
    pub(crate) fn say_failure(&self, cause: Option<&Cause>, files: &SavedFiles, out: &Output) {
        match &self.run.failure {
            Some(_) if self.run.is_interrupted => {}
            Some(failure) => {
                out.say(&format!("from {}:", files.output.as_deref().unwrap_or("the test")));
                findings::say_indented(failure, out);
            }
            None => out.say("The test passed, but the run violated an invariant:"),
        }
        self.recording.iter().for_each(|recording| findings::say(recording, cause, out));
    }
}

impl SavedFiles {
    /// The recording, or else the output.
    pub(crate) fn best(&self) -> Option<String> {
        self.recording.clone().or_else(|| self.output.clone())
    }
}
