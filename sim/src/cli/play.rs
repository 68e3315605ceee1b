//! The command `play`: judges a recording, and tells what led to the first broken invariant.

use std::collections::VecDeque;
use std::io::Read as _;
use std::path::Path;
use std::sync::Arc;

use raft_sim::recording::Recording;
use raft_sim::recording::import::{self, LineMeaning, Patterns};
use raft_sim::{Happening, HappeningKind, MessageKind, TextStyle, World, text};

use crate::args::PlayArgs;
use crate::output::{Output, counted};
use crate::{BROKEN, CLEAN, files, findings};

/// The maximum size of a file in bytes.
const FILE_BYTES_MAX: u64 = 512 << 20;

pub(crate) fn play(args: &PlayArgs, out: &Output) -> Result<u8, String> {
    let texts: Vec<String> = args.files.iter().map(|path| read(path)).collect::<Result<_, _>>()?;
    let name = args.files.iter().map(|path| files::name(path)).collect::<Vec<_>>().join(", ");
    let mut text = texts.join("\n");
    if let Some(patterns) = &args.patterns {
        text = translate(&text, patterns, out)?;
    }
    let recording = import::read(&text);
    let recording =
        Arc::new(recording.map_err(|error| format!("{name} is no recording: {error}"))?);
    let digest = format!("{:016x}", say_events(&recording, args, out).digest());
    out.say("");
    findings::say(&recording, out);
    findings::say_unjudged(&recording, out);
    out.say(&format!(
        "{}, {} until {}, digest {digest}",
        counted(recording.header().peers.len() as u64, "peer"),
        counted(recording.events().len() as u64, "event"),
        recording.time(recording.end_us(), TextStyle::English),
    ));
    findings::say_how_to_open(&name, out);
    let mut json = findings::json(&recording);
    json["digest"] = digest.into();
    out.tell(&json);
    Ok(if recording.findings().is_empty() { CLEAN } else { BROKEN })
}

/// Converts a plain log into a recording, and prints how many lines match the patterns.
fn translate(log: &str, path: &Path, out: &Output) -> Result<String, String> {
    let (name, patterns) = (files::name(path), Patterns::read(&read(path)?));
    if let Some(error) = patterns.errors().first() {
        return Err(findings::printable(&format!("{name}: {error}")));
    }
    let (mut all, mut understood, mut invalid) = (0, 0, None);
    for line in log.lines().filter(|line| !line.trim().is_empty()) {
        all += 1;
        match patterns.meaning(line) {
            LineMeaning::Events(_) => understood += 1,
            LineMeaning::Invalid(error) => invalid = invalid.or(Some(format!("; {error}"))),
            LineMeaning::Unknown => {}
        }
    }
    let invalid = findings::printable(&invalid.unwrap_or_default());
    let summary = format!("{name} understands {understood} of {}{invalid}", counted(all, "line"));
    if understood == 0 {
        return Err(summary);
    }
    out.say(&summary);
    Ok(patterns.translate(log))
}

fn read(path: &Path) -> Result<String, String> {
    let (name, mut bytes) = (files::name(path), Vec::new());
    let read =
        files::open(path).and_then(|file| file.take(FILE_BYTES_MAX + 1).read_to_end(&mut bytes));
    if read.map_err(|error| format!("{name}: {error}"))? as u64 > FILE_BYTES_MAX {
        return Err(format!("{name} has more than {} MiB", FILE_BYTES_MAX >> 20));
    }
    // A damaged byte must affect only its own line, not the whole file.
    text::decode_damaged(&bytes).map_err(|error| format!("{name}: {error}"))
}

/// Plays the recording, and prints the last events up to the first broken invariant (all events
/// with `--all`). Returns the world at the end of the recording.
fn say_events(recording: &Arc<Recording>, args: &PlayArgs, out: &Output) -> World {
    let until = recording.findings().first().map_or(u64::MAX, |first| first.moment().events);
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
