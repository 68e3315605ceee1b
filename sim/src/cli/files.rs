//! Opens the user's files, reads scenarios from files and links, and makes links to the page.

use std::fs::{self, File};
use std::io::{self, BufRead, BufReader, Cursor, Read as _};
use std::path::Path;

use raft_model::input::text::DecodedText;
use raft_model::scenario::Scenario;
use raft_model::scenario::nemesis::NemesisSettings;
use raft_world::bugs::Bug;
use raft_world::judge::{RunConfig, is_late_moment, moment_after};
use raft_world::sharing::{LINK_BYTES_MAX, LinkError, SharedRun, looks_like_link};

use crate::args::{RunSelection, SeedOptions};
use crate::formats::{Format, or_debug_log};

/// The maximum size of a file. It is larger than the limit of the page, because a sweep may write
/// longer scenarios.
const FILE_BYTES_MAX: u64 = 32 << 20;
/// So many bytes of a file show its format.
const START_BYTES: u64 = 64 << 10;

/// The configuration for runs from seeds.
///
/// # Errors
/// The core's design rules the bug out.
pub(crate) fn trial(drawn: &SeedOptions) -> Result<RunConfig, String> {
    let mut trial = match drawn.bug {
        None => RunConfig::honest(NemesisSettings::default()),
        Some(bug) => bug
            .trial()
            .ok_or_else(|| format!("bug {} cannot occur in this core (docs/zoo.md)", bug.id))?,
    };
    trial.nemesis = drawn.adapt(trial.nemesis);
    Ok(trial)
}

/// The run that the command line names.
pub(crate) struct SelectedRun {
    pub(crate) scenario: Scenario,
    pub(crate) trial: RunConfig,
    /// The moment of the link or the file, if the run must go on behind its usual end to reach it.
    pub(crate) moment_us: Option<u64>,
}

/// Reads or draws the selected run.
///
/// # Errors
/// The file cannot be read or is not a scenario, or there are options that are only valid for
/// seeds.
pub(crate) fn selected_run(which: &RunSelection) -> Result<SelectedRun, String> {
    if let (Some(_), Some(option)) = (&which.scenario, which.drawn.first_of_seeds()) {
        return Err(format!("{option} requires --seed and cannot be used with a scenario file"));
    }
    let Some(path) = &which.scenario else {
        let trial = trial(&which.drawn)?;
        let seed = which.seed.unwrap_or(0);
        // An aimed run chooses its faults while it runs, so the scenario is known only afterwards.
        let aimed = which.style.map(|style| trial.run_aimed(seed, style)).transpose();
        let aimed = aimed.map_err(|error| error.to_string())?;
        let scenario = aimed.map_or_else(|| trial.scenario(seed), |run| run.verdict.scenario);
        return Ok(SelectedRun { scenario, trial, moment_us: None });
    };
    let SharedRun { mut scenario, moment, .. } = read(path)?;
    scenario.bug = bug(&scenario, which)?;
    let drawn = SeedOptions { bug: scenario.bug.and_then(Bug::by_id), ..which.drawn.clone() };
    let moment_us = moment.map(|it| it.at_us).filter(|at_us| is_late_moment(&scenario, *at_us));
    Ok(SelectedRun { scenario, trial: trial(&drawn)?, moment_us })
}

/// Returns the bug for a scenario from a file. The file or the command line may name the bug. If
/// both do, they must name the same bug, because a failure is specific to its bug.
fn bug(scenario: &Scenario, which: &RunSelection) -> Result<Option<u32>, String> {
    match (scenario.bug, which.drawn.bug.map(|bug| bug.id)) {
        _ if which.honest => Ok(None),
        (Some(own), Some(asked)) if own != asked => Err(format!(
            "{} enables bug {own}, not {asked}; use --honest to run it without a bug",
            which.scenario.as_deref().map(name).unwrap_or_default()
        )),
        (own, asked) => Ok(own.or(asked)),
    }
}

/// The name of a file, as messages to the user show it.
pub(crate) fn name(path: &Path) -> String {
    if path == Path::new("-") { "standard input".into() } else { path.display().to_string() }
}

/// Lets `parse` read a file, or the standard input, for a command that reads the formats `own`.
///
/// # Errors
/// The file cannot be opened, is for another command, or `parse` refuses it.
pub(crate) fn parse_stream<T>(
    path: &Path,
    own: &[Format],
    parse: impl FnOnce(Box<dyn BufRead>) -> Result<T, String>,
) -> Result<T, String> {
    let (name, mut start) = (name(path), Vec::new());
    let failed = |error: io::Error| format!("{name}: {error}");
    let mut file: Box<dyn BufRead> = match path == Path::new("-") {
        true => Box::new(io::stdin().lock()),
        false => Box::new(BufReader::new(File::open(path).map_err(failed)?)),
    };
    let length = file.by_ref().take(START_BYTES).read_to_end(&mut start).map_err(failed)?;
    let may_be_for_play = match Format::of(&start, (length as u64) < START_BYTES) {
        Some(format) if !own.contains(&format) => return Err(format.advice(&name)),
        format => {
            format.is_none() && !start.trim_ascii().is_empty() && !own.contains(&Format::EtcdLog)
        }
    };
    parse(Box::new(Cursor::new(start).chain(file)))
        .map_err(|reason| if may_be_for_play { or_debug_log(&reason) } else { reason })
}

/// Only a pipe is read before it is known to be too large.
fn decode(file: impl BufRead, path: &Path, bytes_max: u64) -> Result<DecodedText, String> {
    let (name, mut bytes) = (name(path), Vec::new());
    let (limit, unit) =
        if bytes_max < 1 << 20 { (bytes_max >> 10, "KiB") } else { (bytes_max >> 20, "MiB") };
    let fits = |length: u64| match length <= bytes_max {
        true => Ok(()),
        false => Err(format!("{name} exceeds this command's limit of {limit} {unit}")),
    };
    fits(path.metadata().map_or(0, |file| file.len()))?;
    let read = file.take(bytes_max + 1).read_to_end(&mut bytes);
    fits(read.map_err(|error| format!("{name}: {error}"))? as u64)?;
    DecodedText::decode(&bytes).map_err(|error| format!("{name}: {error}"))
}

/// # Errors
/// As [`parse_stream`], or the file is too large or does not even begin like text.
pub(crate) fn parse_decoded<T>(
    path: &Path,
    own: &[Format],
    bytes_max: u64,
    parse: impl FnOnce(DecodedText) -> Result<T, String>,
) -> Result<T, String> {
    parse_stream(path, own, |file| parse(decode(file, path, bytes_max)?))
}

/// # Errors
/// As [`parse_decoded`], or a character is invalid.
pub(crate) fn parse_text<T>(
    path: &Path,
    own: Format,
    bytes_max: u64,
    parse: impl FnOnce(String) -> Result<T, String>,
) -> Result<T, String> {
    parse_decoded(path, &[own], bytes_max, |text| {
        parse(text.exact().map_err(|error| format!("{}: {error}", name(path)))?)
    })
}

/// Reads a text in which a damaged byte affects only its own line.
///
/// # Errors
/// As [`parse_decoded`].
pub(crate) fn read_log(path: &Path, own: &[Format], bytes_max: u64) -> Result<String, String> {
    parse_decoded(path, own, bytes_max, |text| Ok(text.lossy()))
}

fn read(path: &Path) -> Result<SharedRun, String> {
    // The argument may be a link, unless a file has this name.
    if let Some(link) = path.to_str().filter(|text| looks_like_link(text) && !path.exists()) {
        return SharedRun::from_link(link).map_err(|error| refused("the link", &error));
    }
    parse_text(path, Format::Scenario, FILE_BYTES_MAX, |text| {
        SharedRun::from_text(&text).map_err(|error| refused(&name(path), &error))
    })
}

fn refused(name: &str, error: &LinkError) -> String {
    match error {
        LinkError::Scenario(error) => format!("cannot run {name}: {error}"),
        LinkError::Empty => format!("{name} is not a valid scenario: it is empty"),
        // Text that is not JSON is read as a link. This error means that it is not a link either.
        LinkError::Version(_) => {
            format!("{name} is not a valid scenario: it is neither JSON nor a link")
        }
        LinkError::Content(reason) => format!("{name} is not a valid scenario: {reason}"),
        other => format!("{name} is not a valid scenario: {other}"),
    }
}

/// Creates the output folder in advance, so that an error shows before a long run starts.
///
/// # Errors
/// The folder cannot be created.
pub(crate) fn prepare(folder: Option<&Path>) -> Result<(), String> {
    let made = folder.map_or(Ok(()), fs::create_dir_all);
    made.map_err(|error| format!("{}: {error}", folder.unwrap_or(Path::new("")).display()))
}

/// Writes a scenario to a file.
///
/// # Errors
/// The file cannot be written.
pub(crate) fn write(path: &Path, scenario: &Scenario) -> Result<(), String> {
    write_line(path, json(scenario))
}

/// Writes a scenario to a file, with the moment that its run must reach.
///
/// # Errors
/// The file cannot be written.
pub(crate) fn write_run(
    path: &Path,
    scenario: &Scenario,
    moment_us: Option<u64>,
) -> Result<(), String> {
    write_line(path, json_of_run(scenario, moment_us))
}

fn write_line(path: &Path, line: String) -> Result<(), String> {
    let name = path.display();
    let folder = path.parent().filter(|folder| !folder.as_os_str().is_empty());
    let made = folder.map_or(Ok(()), fs::create_dir_all);
    made.and_then(|()| fs::write(path, line + "\n")).map_err(|error| format!("{name}: {error}"))
}

/// A scenario as one line of JSON.
pub(crate) fn json(scenario: &Scenario) -> String {
    // This cannot fail: all keys are field names and all numbers are integers.
    serde_json::to_string(scenario).unwrap_or_default()
}

/// As [`json`], but with a moment it is the object of a link.
pub(crate) fn json_of_run(scenario: &Scenario, moment_us: Option<u64>) -> String {
    match moment_us {
        Some(at_us) => format!(r#"{{"scenario":{},"moment":{{"at_us":{at_us}}}}}"#, json(scenario)),
        None => json(scenario),
    }
}

/// A run that opens after all events up to `moment_us`.
pub(crate) fn shared(scenario: &Scenario, moment_us: Option<u64>) -> SharedRun {
    SharedRun { moment: moment_us.map(moment_after), ..SharedRun::from(scenario.clone()) }
}

/// The URL that opens a run in the page. None if the run is too long for a link.
pub(crate) fn link(shared: &SharedRun, page: &str) -> Option<String> {
    let text = shared.to_link().ok()?;
    let link = format!("{page}#{text}");
    (link.len() <= LINK_BYTES_MAX).then_some(link)
}
