//! Writes the files of a run, and tells the user what went wrong and what to do next.

use std::path::Path;
use std::rc::Rc;

use raft_checker::driver::process::Program;
use raft_checker::driver::{ChildError, Defect, Directed, Faults, Mistake, Run};
use raft_checker::verdict::{Cause, Colour, Verdict};
use serde_json::{Value, json};

use super::{Source, Subject};
use crate::args::PeersArgs;
use crate::excerpt::Excerpt;
use crate::findings;
use crate::output::{Output, Progress, counted, quoted};
use crate::summary::{Example, Group, Reported, save};

/// A run of a search that has failed.
pub(super) struct Failed {
    pub(super) subject: Rc<Subject>,
    pub(super) run: Run,
}

impl Example for Failed {
    fn report(
        &self,
        group: &Group,
        stem: Option<&str>,
        is_in_full: bool,
        out: &Output,
    ) -> Reported {
        let Self { subject, run } = self;
        if is_in_full {
            return follow_up(run, Some(&group.cause), stem, &subject.program, subject, out);
        }
        let name = out.unused_name(stem.unwrap_or(&run.stored.plan.to_string()));
        Report::write(run, Some(&group.cause), &subject.source, &name, &subject.args, out)
            .into_reported()
    }
}

/// Minimises a failed run, writes its files, prints its cause, and checks that it reproduces.
pub(super) fn follow_up(
    found: &Run,
    cause: Option<&Cause>,
    stem: Option<&str>,
    program: &Program,
    subject: &Subject,
    out: &Output,
) -> Reported {
    let same_cause = |run: &Run| {
        Cause::all_in_run(run)
            .into_iter()
            .find(|it| cause.is_some_and(|cause| cause.signature == it.signature))
    };
    let tries = subject.args.tries;
    let mut progress = Progress::new(out, "minimisation attempts", tries as u64);
    let step = |left| progress.step(&format!(", {left} commands"));
    // Several causes may share the run, so a copy is minimised.
    let is_random = matches!(found.stored.plan.faults, Faults::Timed(_));
    let copy = (is_random && !is_slow(found)).then(|| Run::replay(&found.stored).ok()).flatten();
    let mut smaller = copy.map(|copy| match cause {
        Some(_) => copy.shrink_keeping(program, tries, |run| same_cause(run).is_some(), step),
        None => copy.shrink(program, tries, step),
    });
    progress.clear();
    smaller.iter_mut().for_each(|run| subject.annotate(run));
    let run = smaller.as_ref().unwrap_or(found);
    let about = match &run.stored.plan.faults {
        Faults::Directed { name, .. } => Directed::named(name).map_or("", |it| it.about).into(),
        Faults::Timed(_) if size(run) == size(found) => size(found),
        Faults::Timed(_) => format!("{}, minimised to {}", size(found), size(run)),
    };
    let name = out.unused_name(stem.unwrap_or(&found.stored.plan.to_string()));
    let cause = same_cause(run);
    let report = Report::write(run, cause.as_ref(), &subject.source, &name, &subject.args, out);
    out.say(&format!("{}: {about}", found.stored.plan));
    report.say_failure(out);
    report.say_files(out);
    let again = if is_slow(run) { None } else { Run::new(program, &run.stored.plan).ok() };
    let difference = again.map(|again| run.stored.first_difference(&again.stored));
    if let Some(Some(lines)) = &difference {
        let text = "Your Raft is not deterministic, so --repeat may not reproduce the failure. The \
             recording is still accurate, and --replay reproduces it.";
        say_lines(out, Colour::Yellow, &format!("{text}\n{lines}"));
    }
    let mut reported = report.into_reported();
    reported.json["repeats"] = difference.map(|lines| lines.is_none()).into();
    reported
}

fn is_slow(run: &Run) -> bool {
    run.defect.as_ref().is_some_and(Defect::is_slow)
}

fn size(run: &Run) -> String {
    let peers = counted(run.recording.header().peers.len() as u64, "peer");
    format!("{peers} and {}", counted(run.recording.events().len() as u64, "event"))
}

/// A run whose files are written, as far as they can be.
pub(super) struct Report<'a> {
    run: &'a Run,
    /// The cause for which it is shown.
    cause: Option<&'a Cause>,
    recording: Option<String>,
    answers: Option<String>,
    /// The command line that reproduces the run.
    repeat: Option<String>,
    /// What has stopped a script, in words and as data.
    mistake: Option<(String, Box<Mistake>)>,
    source: &'a Source,
}

impl<'a> Report<'a> {
    pub(super) fn write(
        run: &'a Run,
        cause: Option<&'a Cause>,
        source: &'a Source,
        name: &str,
        args: &PeersArgs,
        out: &Output,
    ) -> Self {
        let mistake = match source {
            Source::Script(file) => Mistake::in_run(run).map(|it| (file.describe(&it), it)),
            _ => None,
        };
        let write = |ending, text: String| {
            save(&args.out.join(format!("{name}.{ending}")), text.as_bytes(), out)
        };
        let text = run.recording.to_string();
        let recording = write("jsonl", cause.map(|it| it.name_in(&text)).unwrap_or(text));
        let answers = write("answers", run.stored.to_string());
        let given = args.repeat.as_deref().or(args.replay.as_deref());
        let repeat =
            given.or(answers.as_deref().map(Path::new)).map(|it| repeat_line(run, it, args));
        Self { run, cause, recording, answers, repeat, mistake, source }
    }

    /// Prints the report on a run that stands alone, and returns it as JSON.
    pub(super) fn say_with_verdict(self, out: &Output) -> Value {
        self.say_failure(out);
        out.say_verdict(&Verdict::of(&self.run.recording), "");
        if self.run.defect.is_none() {
            findings::say_unjudged(&self.run.recording, out);
        }
        self.say_files(out);
        self.into_reported().json
    }

    fn say_failure(&self, out: &Output) {
        let (Run { recording, defect, .. }, cause) = (self.run, self.cause);
        let error = match defect {
            Some(Defect::Child(ChildError::Panic { .. })) if recording.panic().is_some() => None,
            Some(Defect::Child(error)) => Some(error.to_string()),
            _ => None,
        };
        match (&self.mistake, recording.stall()) {
            (Some((text, _)), _) => say_lines(out, Colour::Yellow, text),
            // A flood or a hang is only the effect of its stall.
            (_, Some(_)) => {
                findings::say(recording, cause, out);
                error.iter().for_each(|text| {
                    out.say(&printable_lines(&format!("The run ended because {text}")));
                });
            }
            _ => {
                error.iter().for_each(|text| say_lines(out, Colour::Red, text));
                findings::say(recording, cause, out);
            }
        }
        if defect.is_some() {
            say_slips(self.run, self.source, out);
        }
    }

    /// Prints what the user can do with the files.
    pub(super) fn say_files(&self, out: &Output) {
        out.say("");
        self.recording
            .iter()
            .for_each(|it| out.say(&format!("read it: raft-sim play {}", quoted(it))));
        self.repeat.iter().for_each(|line| out.say(&format!("reproduce it: {line}")));
        self.recording.iter().for_each(|file| out.say_how_to_open(&[file]));
    }

    fn into_reported(self) -> Reported {
        let mut json = findings::json(&self.run.recording);
        match (&self.mistake, &self.run.defect) {
            (Some((_, mistake)), _) => json["mistake"] = json!(mistake),
            (_, Some(Defect::Child(error))) => json["error"] = error.to_string().into(),
            _ => {}
        }
        if matches!(self.source, Source::Script(_)) {
            json["slips"] = json!(Mistake::slips_in(self.run));
        }
        (json["recording"], json["answers"]) = (json!(self.recording), json!(self.answers));
        (json["repeat"], json["repeats"]) = (json!(self.repeat), Value::Null);
        json["digest"] = format!("{:016x}", self.run.stored.digest).into();
        let excerpt = self
            .cause
            .map(|it| Excerpt::new(it, Some(&self.run.recording), json["error"].as_str()));
        Reported { file: self.recording, json, excerpt }
    }
}

/// Prints the slips of JavaScript in a run that has not passed.
pub(super) fn say_slips(run: &Run, source: &Source, out: &Output) {
    let Source::Script(file) = source else { return };
    for slip in Mistake::slips_in(run) {
        say_lines(out, Colour::Yellow, &format!("Possible cause: {}", file.describe(&slip)));
    }
}

fn repeat_line(run: &Run, answers: &Path, args: &PeersArgs) -> String {
    let path = |path: &Path| quoted(&path.to_string_lossy());
    let stage = run.recording.stage().filter(|_| args.stage.is_some());
    let stage = stage.map(|stage| format!(" --stage {stage}")).unwrap_or_default();
    let options = match (args.lab_folder(), &args.exec, args.script()) {
        (Some(folder), ..) => {
            let part = args.part.iter().map(|part| format!(" --part {}", quoted(part)));
            let fields =
                args.fields.iter().map(|it| format!(" --field {}", quoted(&it.to_string())));
            format!("{}{} --repeat", path(folder), part.chain(fields).collect::<String>())
        }
        (_, Some(line), _) => format!("--exec {}{stage} --repeat", quoted(line)),
        (.., Some(file)) => format!("{}{stage} --repeat", path(file)),
        _ => "--replay".into(),
    };
    format!("raft-sim peers {options} {}", path(answers))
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
