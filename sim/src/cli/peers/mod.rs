//! The command `peers`: finds the run that breaks the user's own Raft.
//!
//! The exit code is 0 if nothing was found, 1 for a failure, 2 if the Raft could not be built or
//! started or a file is damaged, and 3 if there is no verdict: the search was interrupted or did
//! not do what the user asked for, or the stored answers of another version do not give their run
//! again.

mod gaps;
mod report;
mod script;
mod search;
mod stages;

use std::path::Path;
use std::sync::atomic::Ordering;

use raft_labs::ChildProgram;
use raft_sim::foreign::{Check, Program, Run, StoredRun, check_protocol};
use raft_sim::internal::{ReplayDifference, program_of, verify_answers};
use raft_sim::{PROGRAM_VERSION, text};
use serde_json::json;

use self::report::{Report, printable_lines, say_lines};
use self::script::ScriptFile;
use crate::args::PeersArgs;
use crate::lab::Code;
use crate::output::{Colour, Output};
use crate::{BROKEN, CLEAN, TOO_LITTLE, interrupt, lab};

/// The user's Raft.
struct Subject {
    program: Program,
    source: Source,
}

/// The code that a report quotes.
enum Source {
    Lab(Code),
    Script(ScriptFile),
    /// A program of `--exec`, or stored answers.
    Unknown,
}

pub(crate) fn peers(args: &PeersArgs, out: &Output) -> Result<u8, String> {
    if let Some(path) = &args.replay {
        return replay(path, args, out);
    }
    if args.as_child {
        return script::answer_questions(args);
    }
    if args.stage.is_some() && args.script().is_none() {
        return Err("--stage is for a Raft in JavaScript, such as peer.js".into());
    }
    let repeated = args.repeat.as_deref().map(read).transpose()?;
    let Some(subject) = build(args, out)? else { return Ok(TOO_LITTLE) };
    match args.repeat.as_deref().zip(repeated) {
        Some((path, stored)) => repeat(&subject, path, &stored, args, out),
        None if args.check => check(&subject.program, out),
        None => match &subject.source {
            Source::Script(script) if stages::are_wanted(args) => {
                stages::check(script, &subject, args, out)
            }
            _ => search::search(&subject, args, out),
        },
    }
}

/// Returns none, and says why, if there is nothing to judge.
fn build(args: &PeersArgs, out: &Output) -> Result<Option<Subject>, String> {
    // Children have their own process groups, so the terminal's Ctrl-C does not reach them.
    let interrupted = interrupt::catch()?;
    let (mut program, source) = match (args.script(), args.lab_folder()) {
        (Some(path), _) => {
            let script = ScriptFile::read(path)?;
            (script.program(stages::reached(args)), Source::Script(script))
        }
        (_, None) => (Program::shell(args.exec.as_deref().unwrap_or_default()), Source::Unknown),
        (_, Some(folder)) => {
            let Some(lab) = lab::find(folder, out)? else { return Ok(None) };
            out.say(&format!(
                "building package {}; the first build can take a minute",
                lab.package()
            ));
            let built = out.waiting("building", || {
                ChildProgram::build_with_service(&lab.lab, lab.service.as_ref())
            });
            if interrupted.load(Ordering::Relaxed) {
                lab::give_up("interrupted during the build", out);
                return Ok(None);
            }
            let mut built = built.map_err(|error| printable_lines(&error.to_string()))?;
            built.name_fields(&args.fields);
            built.notes().iter().for_each(|note| say_lines(out, Colour::Yellow, note));
            (Program::new(move || built.command()), Source::Lab(lab))
        }
    };
    (program.timeout, program.interrupted) = (args.timeout, interrupted);
    Ok(Some(Subject { program, source }))
}

fn check(program: &Program, out: &Output) -> Result<u8, String> {
    let checks = check_protocol(program).map_err(|error| error.to_string())?;
    for Check { name, problem } in &checks {
        match problem {
            None => out.say(&format!("ok     {name}")),
            Some(problem) => say_lines(out, Colour::Red, &format!("WRONG  {name}: {problem}")),
        }
    }
    out.tell(&json!({ "checks": checks }));
    Ok(if checks.iter().all(|check| check.problem.is_none()) { CLEAN } else { BROKEN })
}

fn repeat(
    Subject { program, source }: &Subject,
    path: &Path,
    stored: &StoredRun,
    args: &PeersArgs,
    out: &Output,
) -> Result<u8, String> {
    let mut run = Run::new(program, &stored.plan).map_err(|error| error.to_string())?;
    let is_same = stored.first_difference(&run.stored).is_none();
    // If the stored answers lead to other questions, the user's Raft is not the reason.
    let difference = if is_same { None } else { verify_answers(stored).ok().and_then(Result::err) };
    match &difference {
        Some(difference @ ReplayDifference::Question { .. }) => {
            say_lines(out, Colour::Yellow, &explain(path, stored, difference));
            out.say("your Raft gets the faults of the file, but this is not the stored run");
        }
        _ if is_same => out.say("your Raft gives the stored answers again"),
        _ => out.say(
            "your Raft gives other answers now: it has changed, or it does not repeat its runs",
        ),
    }
    let mut json = Report::write(&mut run, source, &name(path, "again"), args)?.say(out);
    if run.defect.is_none() {
        out.say("one run proves little: search again without --repeat");
    }
    json["repeats"] = is_same.into();
    json["difference"] = json!(difference);
    out.tell(&json);
    Ok(code(&run))
}

fn replay(path: &Path, args: &PeersArgs, out: &Output) -> Result<u8, String> {
    let stored = read(path)?;
    let invalid = |error| printable_lines(&format!("{}: {error}", path.display()));
    match verify_answers(&stored).map_err(invalid)? {
        Ok(mut run) => {
            out.say("the stored answers give the same run, with the same digest");
            let mut json =
                Report::write(&mut run, &Source::Unknown, &name(path, "replayed"), args)?.say(out);
            json["same"] = true.into();
            out.tell(&json);
            Ok(code(&run))
        }
        Err(difference) if program_of(&stored) == PROGRAM_VERSION => {
            Err(printable_lines(&explain(path, &stored, &difference)))
        }
        Err(difference) => {
            say_lines(out, Colour::Yellow, &explain(path, &stored, &difference));
            out.say(&format!(
                "{}, which was written with it, still shows the run; --repeat gives its faults to \
                 your Raft",
                path.with_extension("jsonl").display()
            ));
            let program = program_of(&stored);
            out.tell(&json!({ "same": false, "program": program, "difference": difference }));
            Ok(TOO_LITTLE)
        }
    }
}

/// Says why the stored answers do not give their run again, and where it begins to differ.
fn explain(path: &Path, stored: &StoredRun, difference: &ReplayDifference) -> String {
    let why = match program_of(stored) {
        PROGRAM_VERSION => {
            format!("it was changed, or another build of {PROGRAM_VERSION} wrote it")
        }
        program => format!(
            "version {program} wrote it, and version {PROGRAM_VERSION} runs it another way, or it \
             was changed"
        ),
    };
    format!("{}: {why}\n{difference}", path.display())
}

/// The base name for the files of a second run. These files must not replace the first run's files.
fn name(path: &Path, suffix: &str) -> String {
    format!("{}-{suffix}", path.file_stem().unwrap_or_default().display())
}

fn code(run: &Run) -> u8 {
    if run.defect.is_some() { BROKEN } else { CLEAN }
}

fn read(path: &Path) -> Result<StoredRun, String> {
    let name = path.display();
    let bytes = std::fs::read(path).map_err(|error| format!("{name}: {error}"))?;
    let text = text::decode(&bytes).map_err(|error| format!("{name}: {error}"))?;
    let refuse = |reason| printable_lines(&format!("{name} cannot be read as answers: {reason}"));
    StoredRun::read(&text).map_err(refuse)
}
