//! The command `play`: judges a recording, and tells what led to the first broken rule.

use std::collections::VecDeque;
use std::io::Read as _;
use std::path::Path;
use std::sync::Arc;

use raft_sim::recording::Recording;
use raft_sim::{Happening, HappeningKind, MessageKind, TextStyle, World, text};

use crate::args::PlayArgs;
use crate::output::{Output, counted};
use crate::{BROKEN, CLEAN, files, findings};

/// The most bytes of a file.
const FILE_BYTES_MAX: u64 = 512 << 20;

pub(crate) fn play(args: &PlayArgs, out: &Output) -> Result<u8, String> {
    let texts: Vec<String> = args.files.iter().map(|path| read(path)).collect::<Result<_, _>>()?;
    let name = args.files.iter().map(|path| files::name(path)).collect::<Vec<_>>().join(", ");
    let recording = Recording::read(&texts.join("\n"));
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

fn read(path: &Path) -> Result<String, String> {
    let (name, mut bytes) = (files::name(path), Vec::new());
    let read =
        files::open(path).and_then(|file| file.take(FILE_BYTES_MAX + 1).read_to_end(&mut bytes));
    if read.map_err(|error| format!("{name}: {error}"))? as u64 > FILE_BYTES_MAX {
        return Err(format!("{name} has more than {} MiB", FILE_BYTES_MAX >> 20));
    }
    // A damaged byte must lose only its line.
    Ok(text::decode(&bytes).unwrap_or_else(|_| String::from_utf8_lossy(&bytes).into_owned()))
}

/// Plays the recording, and returns the world at its end.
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
    latest.iter().for_each(|happening| out.say(&line(recording, happening)));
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
