//! Writes the files of a run, and tells the user what went wrong and what to do next.

use std::path::{Path, PathBuf};

use raft_sim::foreign::{ChildError, Defect, Run};
use raft_sim::internal::stages::Mistake;
use raft_sim::internal::{RecordingVerdict, add_quotes, stage_of, verdict_on};
use serde_json::{Value, json};

use super::Source;
use crate::args::PeersArgs;
use crate::output::{Colour, Output, quoted};
use crate::{files, findings};

/// A run whose files are written.
pub(super) struct Report<'a> {
    run: &'a Run,
    recording: PathBuf,
    answers: PathBuf,
    /// The command line that repeats the run.
    repeat: String,
    /// What has stopped a script, in words and as data.
    mistake: Option<(String, Box<Mistake>)>,
}

impl<'a> Report<'a> {
    pub(super) fn write(
        run: &'a mut Run,
        source: &Source,
        name: &str,
        args: &PeersArgs,
    ) -> Result<Self, String> {
        let mut mistake = None;
        match source {
            Source::Lab(code) => {
                add_quotes(&mut run.recording, code.package(), &|file| code.lab.source(file));
            }
            Source::Script(file) => {
                file.script.quote_in(&mut run.recording);
                mistake = Mistake::in_run(run).map(|it| (file.describe(&it), it));
            }
            Source::Unknown => {}
        }
        files::prepare(Some(&args.out))?;
        let write = |extension: &str, text: String| {
            let path = args.out.join(format!("{name}.{extension}"));
            std::fs::write(&path, text).map_err(|error| format!("{}: {error}", path.display()))?;
            Ok::<_, String>(path)
        };
        let recording = write("jsonl", run.recording.to_string())?;
        let answers = write("answers", run.stored.to_string())?;
        let path = |path: &Path| quoted(&path.to_string_lossy());
        let options = match (args.lab_folder(), &args.exec) {
            (Some(folder), _) => {
                let field = |field| format!(" --field {}", quoted(&format!("{field}")));
                format!(
                    "{}{} --repeat",
                    path(folder),
                    args.fields.iter().map(field).collect::<String>()
                )
            }
            (None, Some(line)) => format!("--exec {} --repeat", quoted(line)),
            (None, None) => match args.script() {
                Some(file) => {
                    let stage = stage_of(&run.recording).map(|stage| format!(" --stage {stage}"));
                    format!("{}{} --repeat", path(file), stage.unwrap_or_default())
                }
                None => "--replay".into(),
            },
        };
        let first = args.repeat.as_ref().or(args.replay.as_ref()).unwrap_or(&answers);
        let repeat = format!("raft-sim peers {options} {}", path(first));
        Ok(Self { run, recording, answers, repeat, mistake })
    }

    /// Prints the report as text, and returns it as JSON.
    pub(super) fn say(&self, out: &Output) -> Value {
        let Run { recording, defect, stored, .. } = self.run;
        let mut json = findings::json(recording);
        if let Some((text, mistake)) = &self.mistake {
            say_lines(out, Colour::Yellow, text);
            json["mistake"] = json!(mistake);
        } else if let Some(Defect::Child(error)) = defect {
            match error {
                ChildError::Panic { error, .. } if !error.contains('\n') => {
                    findings::say_panic(recording, out);
                }
                _ => say_lines(out, Colour::Red, &error.to_string()),
            }
            json["error"] = error.to_string().into();
            if let RecordingVerdict::Stalled(stall) = verdict_on(recording) {
                findings::say_stall(recording, stall, out);
            }
        } else {
            findings::say(recording, out);
        }
        if defect.is_none() {
            findings::say_unjudged(recording, out);
        }
        let (file, digest) = (self.recording.to_string_lossy(), format!("{:016x}", stored.digest));
        self.say_files(out);
        json["recording"] = file.into();
        json["answers"] = self.answers.to_string_lossy().into();
        json["repeat"] = self.repeat.as_str().into();
        json["digest"] = digest.into();
        json
    }

    /// Prints what the user can do with the files.
    pub(super) fn say_files(&self, out: &Output) {
        let file = self.recording.to_string_lossy();
        out.say("");
        out.say(&format!("read it: raft-sim play {}", quoted(&file)));
        out.say(&format!("repeat it: {}", self.repeat));
        out.say_how_to_open(&[&file]);
    }
}

/// Prints a text that may contain a child's output. Only the first line is coloured.
pub(super) fn say_lines(out: &Output, colour: Colour, text: &str) {
    let mut lines = text.lines().map(findings::printable);
    out.say(&out.paint(colour, &lines.next().unwrap_or_default()));
    lines.for_each(|line| out.say(&line));
}

pub(super) fn printable_lines(text: &str) -> String {
    text.lines().map(findings::printable).collect::<Vec<_>>().join("\n")
}
