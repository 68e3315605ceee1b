//! Finds the runs in some files. Two runs that are judged as one contradict each other.
//!
//! A file may hold one run, a *part* of one (some of its peers, or some of its time), or several
//! runs that `cat` has joined. So each file is cut wherever a run may begin, and then the pieces
//! that belong together are joined.

use std::cmp::Ordering;
use std::collections::{BTreeMap, BTreeSet};

use raft_model::input::json::{self, Node};
use raft_model::sorting;

use super::etcd;
use super::time::{SECOND_US, has_date};

/// Pieces that are further apart in time are one run only if they name a common peer.
const GAP_US_MAX: u64 = 60 * SECOND_US;
/// A piece is compared only with this many of the latest runs.
const RUNS_COMPARED: usize = 1_000;

/// The text of one run, for [`read`](super::read).
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Run {
    /// The names of the files that have its parts.
    pub files: Vec<String>,
    /// A recording or a trace.
    pub text: String,
}

/// The lowest and the highest of some numbers.
#[derive(Clone, Copy, Default)]
struct Span(Option<(u64, u64)>);

impl Span {
    fn of(number: Option<u64>) -> Self {
        Self(number.map(|number| (number, number)))
    }

    fn add(&mut self, other: Self) {
        let both = self.0.zip(other.0).map(|(a, b)| (a.0.min(b.0), a.1.max(b.1)));
        self.0 = both.or(self.0).or(other.0);
    }

    /// The distance between two spans; 0 if they overlap, or if one is unknown.
    fn gap(self, other: Self) -> u64 {
        self.0.zip(other.0).map_or(0, |(a, b)| a.0.max(b.0).saturating_sub(a.1.min(b.1)))
    }
}

/// What the lines of one peer cover.
#[derive(Clone, Copy, Default)]
struct PeerExtent {
    times_us: Span,
    /// The first and the last.
    terms: Option<(u64, u64)>,
}

/// What a piece or a run covers.
#[derive(Default)]
pub(super) struct Extent {
    test: String,
    is_trace: bool,
    /// True if it has a first line or starts a peer, so that it is not the rest of a cut file.
    pub(super) begins: bool,
    /// True if its test is over.
    ends: bool,
    /// True if the piece before it in its file has the same, single peer.
    repeats_peer: bool,
    times_us: Span,
    peers: BTreeMap<u64, PeerExtent>,
    /// Its peers, and those that their messages name.
    named: BTreeSet<u64>,
}

impl Extent {
    pub(super) fn beginning(test: String) -> Self {
        Self { test, begins: true, ..Self::default() }
    }

    pub(super) fn of_trace() -> Self {
        Self { is_trace: true, ..Self::default() }
    }

    pub(super) fn add(&mut self, peer: u64, time_us: Option<u64>, term: Option<u64>) {
        self.add_peer(peer, PeerExtent { times_us: Span::of(time_us), terms: term.zip(term) });
    }

    pub(super) fn name(&mut self, peer: u64) {
        self.named.insert(peer);
    }

    fn add_peer(&mut self, number: u64, more: PeerExtent) {
        let peer = self.peers.entry(number).or_default();
        peer.times_us.add(more.times_us);
        let both = peer.terms.zip(more.terms).map(|(earlier, later)| (earlier.0, later.1));
        peer.terms = both.or(peer.terms).or(more.terms);
        self.times_us.add(more.times_us);
        self.name(number);
    }

    fn absorb(&mut self, piece: Self) {
        self.ends |= piece.ends;
        if self.test.is_empty() {
            self.test = piece.test;
        }
        self.named.extend(piece.named);
        piece.peers.into_iter().for_each(|(number, peer)| self.add_peer(number, peer));
    }

    fn is_near(&self, other: &Self) -> bool {
        self.times_us.gap(other.times_us) <= GAP_US_MAX
    }

    fn shared<'a>(&'a self, other: &'a Self) -> impl Iterator<Item = (PeerExtent, PeerExtent)> {
        other.peers.iter().filter_map(|(peer, new)| Some((*self.peers.get(peer)?, *new)))
    }

    /// Returns true if `piece` can be a part of this run.
    fn admits(&self, piece: &Self) -> bool {
        let is_other_test =
            self.test != piece.test && !self.test.is_empty() && !piece.test.is_empty();
        let is_foreign = !self.is_near(piece) && self.named.is_disjoint(&piece.named);
        if is_other_test || is_foreign || self.is_trace != piece.is_trace {
            return false;
        }
        // A peer that restarts may begin a new file while the others run on.
        let restarts = piece.peers.len() == 1
            && (piece.repeats_peer && self.is_near(piece)
                || self.times_us.gap(piece.times_us) == 0);
        let goes_on = |(old, new): (PeerExtent, PeerExtent)| {
            let order = old.times_us.0.zip(new.times_us.0).map(|(old, new)| old.1.cmp(&new.0));
            let keeps_term = old.terms.zip(new.terms).is_none_or(|(old, new)| old.1 <= new.0);
            let is_rest = !piece.begins && keeps_term && order != Some(Ordering::Greater);
            !self.ends && (is_rest || restarts && order == Some(Ordering::Less))
        };
        self.shared(piece).all(goes_on)
    }

    /// Returns true if the lines show that `next` is a new cluster, which does not continue this one.
    fn is_replaced_by(&self, next: &Self) -> bool {
        let times = self.times_us.0.zip(next.times_us.0);
        let is_earlier = times.is_some_and(|(own, next)| next.1 < own.0);
        // By a clock with a date, a new cluster begins only when all of the old one has ended.
        let is_meanwhile = times.is_some_and(|(own, next)| has_date(own.0) && next.0 < own.1);
        let starts_again = |(old, new): (PeerExtent, PeerExtent)| {
            let overlaps =
                old.times_us.0.zip(new.times_us.0).is_some_and(|(old, new)| new.0 < old.1);
            match old.terms.zip(new.terms) {
                _ if is_meanwhile => false,
                Some(((first, last), (again, _))) => {
                    again <= 1 && if overlaps { first <= 1 } else { last > again }
                }
                None => overlaps,
            }
        };
        let all_start_again =
            self.shared(next).next().is_some() && self.shared(next).all(starts_again);
        let have_others = [self, next].iter().all(|run| run.named.len() > 1);
        let are_strangers = have_others && self.named.is_disjoint(&next.named);
        !is_earlier && (!next.test.is_empty() || are_strangers || all_start_again)
    }
}

/// Groups pieces into runs, each with what it covers.
///
/// The rest of a run follows its beginning, in whichever order the files were given. Pieces that
/// are close in time are joined first, so that a distant one cannot take the place of a near one.
pub(super) fn group<T>(mut pieces: Vec<(Extent, T)>) -> Vec<(Extent, Vec<T>)> {
    sorting::sort_by_key(&mut pieces, |(extent, _)| {
        let terms = extent.peers.values().filter_map(|peer| peer.terms).min();
        (!extent.begins).then_some((extent.times_us.0, terms))
    });
    let pieces = pieces.into_iter().map(|(extent, piece)| (extent, vec![piece])).collect();
    let near = joined(pieces, &|run, piece| run.is_near(piece));
    joined(near, &|run, piece| !run.is_near(piece))
}

/// Each piece joins the nearest run in time that admits it.
fn joined<T>(
    pieces: Vec<(Extent, Vec<T>)>,
    may_join: &dyn Fn(&Extent, &Extent) -> bool,
) -> Vec<(Extent, Vec<T>)> {
    let mut runs: Vec<(Extent, Vec<T>)> = Vec::new();
    for (extent, piece) in pieces {
        let older = runs.len().saturating_sub(RUNS_COMPARED);
        let fits = |run: &Extent| may_join(run, &extent) && run.admits(&extent);
        let fitting = runs[older..].iter_mut().filter(|(run, _)| fits(run));
        match fitting.min_by_key(|(run, _)| run.times_us.gap(extent.times_us)) {
            Some((run, parts)) => {
                run.absorb(extent);
                parts.extend(piece);
            }
            None => runs.push((extent, piece)),
        }
    }
    runs
}

/// The position of another run that is not known to be separate from the one at `at`.
pub(super) fn perhaps_the_same<T>(runs: &[(Extent, T)], at: usize) -> Option<usize> {
    let own = &runs[at].0;
    let is_doubtful = |other: &Extent| {
        let have_lines = !own.peers.is_empty() && !other.peers.is_empty();
        have_lines && !own.is_replaced_by(other) && !other.is_replaced_by(own)
    };
    let near = at.saturating_sub(RUNS_COMPARED)..runs.len().min(at + RUNS_COMPARED);
    near.into_iter().find(|other| *other != at && is_doubtful(&runs[*other].0))
}

/// The runs in these recordings and traces, which are given by name and text.
pub fn runs_in(files: &[(&str, &str)]) -> Vec<Run> {
    let traces: Vec<_> = files.iter().map(|(_, text)| etcd::trace_in(text)).collect();
    let mut pieces = Vec::new();
    for (&(name, text), trace) in files.iter().zip(&traces) {
        let (is_trace, text) = (trace.is_some(), trace.as_deref().unwrap_or(text));
        let starts = if is_trace { etcd::starts_of_runs(text) } else { starts_of_headers(text) };
        if files.len() == 1 && starts.is_empty() {
            return vec![Run { files: vec![name.into()], text: text.into() }];
        }
        let (mut start, mut previous_peer) = (0, None);
        for end in starts.into_iter().chain([text.len()]) {
            let piece = &text[std::mem::replace(&mut start, end)..end];
            let mut extent = if is_trace { etcd::extent(piece) } else { extent(piece) };
            let only_peer = extent.peers.keys().next().copied().filter(|_| extent.peers.len() == 1);
            extent.repeats_peer = std::mem::replace(&mut previous_peer, only_peer) == only_peer;
            pieces.push((extent, (name, piece)));
        }
    }
    let run = |(_, parts): (Extent, Vec<(&str, &str)>)| {
        let (names, texts): (Vec<_>, Vec<_>) = parts.into_iter().unzip();
        let mut files: Vec<String> = names.into_iter().map(String::from).collect();
        files.dedup();
        Run { files, text: texts.join("\n") }
    };
    group(pieces).into_iter().map(run).collect()
}

/// The offsets of the first lines that follow events. A line that only adds a fact to an earlier
/// first line, such as quotes, begins nothing.
fn starts_of_headers(text: &str) -> Vec<usize> {
    const ADDITIONS: [&str; 7] =
        ["members_change", "incomplete", "quotes", "package", "hidden_faults", "counted", "events"];
    let (mut starts, mut offset, mut has_events) = (Vec::new(), 0, false);
    // A file without a final line break ends in the line that begins the next one.
    for line in text.split_inclusive('\n').flat_map(split_objects) {
        let header = line.contains("\"recording\"").then(|| parsed(line)).flatten();
        if let Some(header) = header.filter(|node| node.get("recording").is_some()) {
            let has = |name: &&str| header.get(name).is_some();
            let only_adds =
                ADDITIONS.iter().any(has) && !["peers", "test", "made_by"].iter().any(has);
            if !only_adds && std::mem::take(&mut has_events) {
                starts.push(offset);
            }
        } else {
            has_events |= line.contains("\"do\"");
        }
        offset += line.len();
    }
    starts
}

fn split_objects(line: &str) -> impl Iterator<Item = &str> {
    let (first, second) = line.split_at(line.rfind("{\"recording\"").unwrap_or(0));
    [first, second].into_iter()
}

fn parsed(line: &str) -> Option<Node<'_>> {
    json::parse(line.trim_start_matches('\u{feff}').trim().trim_end_matches(',')).ok()
}

fn extent(recording: &str) -> Extent {
    let mut extent = Extent::default();
    for node in recording.lines().filter_map(parsed) {
        let number = |name| u64::try_from(node.get(name)?.number()?.in_parts(0)?).ok();
        let text = |name| node.get(name).and_then(Node::text).unwrap_or_default();
        let action = text("do");
        extent.begins |= node.get("recording").is_some()
            || action == "start"
                && number("peer").is_some_and(|it| !extent.peers.contains_key(&it));
        extent.ends |= action == "end";
        if extent.test.is_empty() {
            extent.test = text("test").into();
        }
        number("to").into_iter().for_each(|peer| extent.name(peer));
        if let Some(peer) = number("peer") {
            extent.add(peer, number("at"), number("term").filter(|_| action == "state"));
        }
    }
    extent
}
