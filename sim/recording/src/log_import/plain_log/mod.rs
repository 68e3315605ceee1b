//! Converts plain logs into recordings, using a file of patterns.
//!
//! | file | what it does |
//! | --- | --- |
//! | `cases.rs` | matches the lines of a file, and divides them into tests |
//! | `order.rs`, `clock.rs` | order the lines of each peer |
//! | `etcd.rs` | finds the clusters of etcd, and merges the lines of their members |
//! | `events.rs`, `messages.rs` | make the events of a recording |

mod cases;
mod clock;
mod etcd;
mod events;
mod messages;
mod order;

use std::borrow::Cow;
use std::fmt::Write as _;

use raft_model::input::without_colours;

use self::cases::{Case, LogFile};
use self::events::Events;
use super::Patterns;
use super::doubts::Doubt;
use super::exported::as_lines;
use super::pattern::{LogEvent, quoted};
use super::runs::{self, Extent, Run};
use crate::recording::source::QUOTED_CHARS_MAX;
use crate::recording::{Header, Recording};

/// A recording quotes all matched lines if there are at most this many. Otherwise it quotes those
/// that its verdict points to.
const QUOTED_LINES_MAX: usize = 20_000;

/// A line that a pattern matches.
struct LogLine<'a> {
    file: &'a str,
    number: usize,
    text: Cow<'a, str>,
    time_us: Option<u64>,
    events: Vec<LogEvent>,
}

/// An event with its time and its line. An event that is only assumed has no line.
type TimedEvent<'a> = (u64, LogEvent, Option<&'a LogLine<'a>>);

/// A number that only rises while a peer runs.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
enum Counter {
    Term,
    Commit,
    Applied,
}

impl LogLine<'_> {
    fn place(&self) -> String {
        format!("{}:{}", self.file, self.number)
    }

    fn peer(&self) -> Option<u64> {
        self.events.iter().find_map(|event| event.number("peer"))
    }

    fn term(&self) -> Option<u64> {
        self.counters().find(|((_, counter), _)| *counter == Counter::Term).map(|(_, term)| term)
    }

    /// The counters that the line sets, each with its peer.
    fn counters(&self) -> impl Iterator<Item = ((u64, Counter), u64)> {
        const FIELDS: [(Counter, &str, &str); 3] = [
            (Counter::Term, "state", "term"),
            (Counter::Commit, "state", "commit"),
            (Counter::Applied, "apply", "index"),
        ];
        self.events.iter().flat_map(|event| {
            FIELDS.iter().filter(|(_, kind, _)| *kind == event.kind).filter_map(
                |(counter, _, name)| Some(((event.number("peer")?, *counter), event.number(name)?)),
            )
        })
    }
}

impl Patterns {
    /// The text of a recording with the events of a log. A line with an invalid value becomes a
    /// note, and a line without a pattern is left out.
    pub fn translate(&self, log: &str) -> String {
        self.translate_logs(&[("log", log)]).pop().map(|run| run.text).unwrap_or_default()
    }

    /// Makes one recording of each run in these logs, which are given by name and text. Logs of
    /// different peers are parts of one run.
    pub fn translate_logs(&self, logs: &[(&str, &str)]) -> Vec<Run> {
        let texts: Vec<_> = logs.iter().map(|(name, log)| (*name, as_lines(log))).collect();
        let logs: Vec<_> = texts.iter().map(|(name, text)| (*name, &**text)).collect();
        let files = logs.iter().map(|(name, log)| LogFile::read(self, name, log));
        let mut runs = runs::group(files.map(|file| (extent(&file, self), file)).collect());
        let others: Vec<_> = (0..runs.len()).map(|at| runs::perhaps_the_same(&runs, at)).collect();
        for (at, other) in others.into_iter().enumerate() {
            let doubt = other.map(|other| (Doubt::MayBeOneRun, runs[other].1[0].name.to_owned()));
            runs[at].1[0].doubts.extend(doubt);
        }
        runs.into_iter().map(|(_, files)| recording(files, &logs, self)).collect()
    }
}

fn extent(file: &LogFile<'_>, patterns: &Patterns) -> Extent {
    let mut titles = file.cases.iter().map(|case| &case.title);
    // etcd logs each term, so its terms tell the rest of a run from another. A lab may log only some.
    let mut extent = match patterns.etcd_line {
        Some(_) if titles.clone().all(String::is_empty) => Extent::default(),
        _ => Extent::beginning(titles.next().cloned().unwrap_or_default()),
    };
    for line in file.cases.iter().flat_map(|case| &case.lines) {
        if let Some(peer) = line.peer() {
            extent.add(peer, line.time_us, line.term());
        }
        let others = line.events.iter().flat_map(|event| ["to", "from"].map(|it| event.number(it)));
        others.flatten().for_each(|peer| extent.name(peer));
    }
    extent
}

fn recording(files: Vec<LogFile<'_>>, logs: &[(&str, &str)], patterns: &Patterns) -> Run {
    let (are_proposed, is_etcd) = (patterns.are_proposed, patterns.etcd_line.is_some());
    // A log does not say when its tester cuts a link.
    let mut header = Header { hidden_faults: true, members_change: is_etcd, ..Header::default() };
    let count = |which: usize| files.iter().map(|file| file.understood[which]).sum();
    header.understood = Some([count(0), count(1)]);
    let names = files.iter().map(|file| file.name.to_owned()).collect();
    let mut doubts: Vec<_> = files.iter().flat_map(|file| file.doubts.clone()).collect();
    let failure = files.iter().find_map(|file| file.failure.clone());
    let cases = ordered(merged_cases(files), is_etcd, &mut doubts);
    let lines = || cases.iter().flat_map(|case| &case.lines);
    let Events { all: mut events, doubts: assumed, .. } = Events::new(&cases, patterns);
    if let Some(failure) = failure {
        let end_us = events.iter().map(|(at_us, ..)| *at_us).max().unwrap_or(0);
        let fields = vec![("passed", "false".into()), ("text", quoted(&failure))];
        events.push((end_us, LogEvent { kind: "end", fields }, None));
    }
    doubts.extend(is_etcd.then(|| (Doubt::EtcdLog, String::new())));
    doubts.extend(assumed);
    doubts.extend(are_proposed.then(|| (Doubt::Proposed, String::new())));
    header.set_aside = doubts.iter().find_map(|(doubt, place)| doubt.gap(place));
    for (doubt, place) in doubts {
        header.doubts.entry(doubt.key().into()).or_insert(place);
    }
    let quotes_all = lines().count() <= QUOTED_LINES_MAX;
    for line in lines().filter(|_| quotes_all) {
        header.quotes.insert(line.place(), line.text.chars().take(QUOTED_CHARS_MAX).collect());
    }
    header.steps = lines().all(|line| line.time_us.is_none());
    // A case that begins in the middle of a run lacks the lines before it.
    header.incomplete = are_proposed || header.set_aside.is_some();
    let mut text = String::new();
    for event in &events {
        write_event(&mut text, event);
    }
    if !quotes_all && let Ok(mut recording) = Recording::read(&format!("{header}\n{text}")) {
        let log = |file: &str| logs.iter().find(|(name, _)| *name == file).map(|(_, log)| *log);
        recording.add_quotes("", &|file| Some(without_colours(log(file)?).into()));
        header.quotes = recording.header.quotes;
    }
    text.insert_str(0, &format!("{header}\n"));
    Run { files: names, text }
}

/// The cases of a run. Each file has its peers' part of each case.
fn merged_cases(files: Vec<LogFile<'_>>) -> Vec<Case<'_>> {
    let mut cases: Vec<Case<'_>> = Vec::new();
    for (at, part) in files.into_iter().flat_map(|file| file.cases.into_iter().enumerate()) {
        match cases.get_mut(at) {
            Some(case) => case.lines.extend(part.lines),
            None => cases.push(part),
        }
    }
    cases
}

/// Cuts the cases where the order of their lines is unknown, or where they have several clusters.
fn ordered<'a>(
    cases: Vec<Case<'a>>,
    is_etcd: bool,
    doubts: &mut Vec<(Doubt, String)>,
) -> Vec<Case<'a>> {
    let mut all = Vec::new();
    for case in cases {
        let clusters = if is_etcd { etcd::clusters(case) } else { vec![case] };
        doubts.extend(clusters.get(1).map(|it| (Doubt::SeveralClusters, it.lines[0].place())));
        for case in clusters {
            let starts = order::unconfirmed_steps_back(&case.lines, is_etcd);
            doubts.extend(starts.first().map(|at| (Doubt::OrderUnknown, case.lines[*at].place())));
            all.extend(case.cut_at(starts));
        }
    }
    all.iter_mut().filter(|_| is_etcd).for_each(|case| etcd::arrange(&mut case.lines));
    all
}

fn write_event(text: &mut String, (at_us, LogEvent { kind, fields }, line): &TimedEvent<'_>) {
    // Writing to a string cannot fail.
    let _ = write!(text, "{{\"at\":{at_us},\"do\":\"{kind}\"");
    let source = line.map(|line| ("source", quoted(&line.place())));
    for (name, value) in fields.iter().chain(&source) {
        let _ = write!(text, ",\"{name}\":{value}");
    }
    *text += "}\n";
}
