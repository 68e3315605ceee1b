//! Reads the state trace that etcd raft gives to its `TraceLogger` under the build tag `with_tla`.
//!
//! The event is the whole line or its field `event`. The time is `ts` or `time`, since 1970 or as a
//! date; without one, lines count as steps. Other lines of the application are skipped.
//!
//! - A trace has only the length of each log. The terms of entries follow from who led and which
//!   appends were accepted, so they are right only if the node stores what it accepts. Entries from
//!   before the trace are unknown.
//! - It has no commands, applies or pre-votes.
//! - A crash is drawn just before the restart. The lines between a node's last `Ready` and its
//!   restart are left out.
//! - If members change, invariants that count a majority are not judged.

mod line;
mod peer;

pub(super) use self::line::event;
use self::line::{Kind, Line};
use self::peer::Peer;
use super::in_flight::InFlight;
use super::time;
use crate::input::json::{JsonError, Parser};
use crate::recording::{EVENTS_MAX, Event, Header, Problem, Recording, RecordingError};

/// Returns true for a line of a trace. The application's other lines may be in the same file.
pub(super) fn is_line(line: &str) -> bool {
    line.contains("\"nid\"") && line.contains("\"name\"")
}

pub(super) fn read(text: &str) -> Result<Recording, RecordingError> {
    let (lines, mut problems) = read_lines(text)?;
    let times: Vec<Option<u64>> = lines.iter().map(|line| line.time_us).collect();
    let mut order = time::in_order(&times);
    drop_unfinished(&mut order, &lines);
    let (mut peers, mut in_flight, mut events) =
        (Vec::<Peer>::new(), InFlight::default(), Vec::new());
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
        let actions = peers[at].follow(line, &mut in_flight);
        events.extend(actions.into_iter().map(|action| Event { at_us, action }));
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
    Ok(Recording::with_problems(header, events, problems))
}

fn read_lines(text: &str) -> Result<(Vec<Line>, Vec<Problem>), RecordingError> {
    let (mut lines, mut first_error, mut count, mut cut) = (Vec::new(), None::<JsonError>, 0, None);
    let mut numbered = (1..).zip(text.trim_end().lines()).peekable();
    while let Some((number, text)) = numbered.next() {
        let is_open = text.starts_with('{') && !text.trim_end().ends_with('}');
        if !is_line(text) && !is_open {
            continue;
        }
        // A logger for the console writes its time and its level before the object.
        let (prefix, object) = text.split_at(text.find('{').unwrap_or(0));
        match Parser::new(object, number).value().and_then(|node| Line::read(&node)) {
            Ok(line) => {
                let time_us = line.time_us.or_else(|| Some(time::read(prefix, None)?.0));
                lines.push(Line { time_us, ..line });
            }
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

/// Drops the lines between a node's last `Ready` and its restart. Their effects reached neither the
/// disk nor the network, so the node may forget a vote from these lines.
fn drop_unfinished(order: &mut Vec<(u64, usize)>, lines: &[Line]) {
    if lines.iter().all(|line| line.kind != Kind::Ready) {
        return;
    }
    let mut restarting = Vec::new();
    order.reverse();
    order.retain(|&(_, at)| {
        let Line { kind, peer, .. } = &lines[at];
        match kind {
            Kind::Init => restarting.push(*peer),
            Kind::Ready => restarting.retain(|other| other != peer),
            _ => return !restarting.contains(peer),
        }
        true
    });
    order.reverse();
}
