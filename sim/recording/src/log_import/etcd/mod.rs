//! Reads the state trace that etcd raft gives to its `TraceLogger` under the build tag `with_tla`.
//!
//! The event is the whole line or its field `event`. The time is `ts` or `time`, since 1970 or as a
//! date; without one, lines count as steps. Other lines of the application are skipped.
//!
//! - A trace has only the length of each log. The terms of entries follow from who led and which
//!   appends were accepted, so they are right only if the node stores what it accepts. Entries from
//!   before the trace are unknown.
//! - It has no commands, applies or pre-votes.
//! - A crash is drawn just before the restart. The lines between a node's last written `Ready`
//!   and its restart are left out.
//! - If members change, invariants that count a majority are not judged.

mod line;
mod peer;
mod runs;
mod unwritten;

use std::borrow::Cow;

use raft_model::input::json::{JsonError, Parser};
use raft_model::input::without_colours;

use self::line::{Kind, Line};
use self::peer::Peer;
pub(super) use self::runs::{extent, starts_of_runs};
use self::unwritten::drop_unwritten;
use super::in_flight::InFlight;
use super::{LINES_SNIFFED, exported, time};
use crate::recording::{EVENTS_MAX, Event, Header, Problem, Recording, RecordingError};

/// A trace derives at most this many entries, and this many more for each line. Otherwise a small
/// file could fill the memory. The entries beyond that stay unknown.
const SPARE_ENTRIES: u64 = 500_000;
const ENTRIES_PER_LINE: u64 = 16;

/// Returns true for a line of a trace. The application's other lines may be in the same file.
pub(super) fn is_line(line: &str) -> bool {
    line.contains("\"nid\"") && line.contains("\"name\"")
}

/// If some line is one of a trace, the text with one record in a line and the oldest first. An
/// application may print much before the first.
pub(super) fn trace_in(text: &str) -> Option<Cow<'_, str>> {
    let is_event = |line: &str| line.contains("\"do\":") || line.contains("\"recording\":");
    let text = text.contains("\"nid\"").then(|| exported::as_lines(text))?;
    let lines = || text.lines().filter(|line| is_line(line) && !is_event(line));
    lines().next()?;
    let times: Vec<u64> =
        lines().take(LINES_SNIFFED).filter_map(|line| read_line(line, 0).ok()?.time_us).collect();
    let balance: i64 = times.windows(2).map(|two| two[1].cmp(&two[0]) as i64).sum();
    // A single fall is the seam between two joined files.
    if balance >= -1 {
        return Some(text);
    }
    Some(text.lines().rev().flat_map(|line| [line, "\n"]).collect())
}

pub(super) fn read(text: &str) -> Result<Recording, RecordingError> {
    let (lines, mut problems) = read_lines(text)?;
    let times: Vec<Option<u64>> = lines.iter().map(|line| line.time_us).collect();
    let mut order = time::in_order(&times);
    drop_unwritten(&mut order, &lines);
    let (mut peers, mut in_flight, mut events) =
        (Vec::<Peer>::new(), InFlight::default(), Vec::new());
    let mut spare_entries = SPARE_ENTRIES;
    for (at_us, at) in order {
        let line = &lines[at];
        if events.len() >= EVENTS_MAX {
            problems.push(Problem::TooLong);
            break;
        }
        let at = peers.iter().take_while(|peer| peer.number != line.peer).count();
        if at == peers.len() {
            peers.push(Peer::new(line.peer));
        }
        let actions = peers[at].follow(line, &mut in_flight, spare_entries);
        spare_entries = (spare_entries + ENTRIES_PER_LINE).saturating_sub(peers[at].derived());
        events.extend(actions.into_iter().map(|action| Event::new(at_us, action)));
    }
    if events.is_empty() {
        return Err(RecordingError::NoEvents(None));
    }
    // Majorities can be checked only if the voters are exactly the peers.
    let has_other_voters = |line: &Line| match line.kind {
        Kind::ChangeMembers => true,
        Kind::Send(_) => line.voters != peers.len(),
        _ => false,
    };
    let header = Header {
        made_by: "etcd raft".into(),
        steps: times.iter().all(Option::is_none),
        members_change: lines.iter().any(has_other_voters),
        ..Header::default()
    };
    Ok(Recording::of_file(header, events, Vec::new(), problems))
}

fn read_line(text: &str, number: usize) -> Result<Line, JsonError> {
    let text = without_colours(text);
    // A logger for the console writes its time and its level before the object.
    let (prefix, object) = text.split_at(text.find('{').unwrap_or(0));
    let line = Line::read(&Parser::new(object, number).value()?)?;
    Ok(Line { time_us: line.time_us.or_else(|| Some(time::read(prefix, None)?.us)), ..line })
}

fn read_lines(text: &str) -> Result<(Vec<Line>, Vec<Problem>), RecordingError> {
    let (mut lines, mut first_error, mut count, mut cut) = (Vec::new(), None::<JsonError>, 0, None);
    let mut numbered = (1..).zip(text.trim_end().lines()).peekable();
    while let Some((number, text)) = numbered.next() {
        let is_open = text.starts_with('{') && !text.trim_end().ends_with('}');
        if !is_line(text) && !is_open {
            continue;
        }
        match read_line(text, number) {
            Ok(line) => lines.push(line),
            Err(_) if numbered.peek().is_none() && !lines.is_empty() => {
                cut = Some(Problem::Cut { line: number });
            }
            Err(error) => {
                count += 1;
                first_error.get_or_insert(error);
            }
        }
    }
    if lines.is_empty() {
        return Err(RecordingError::NoEvents(first_error));
    }
    let damaged = first_error.map(|first| Problem::Damaged { count, first });
    Ok((lines, damaged.into_iter().chain(cut).collect()))
}
