//! Finds where a new cluster begins in traces that were joined into one file.

use std::collections::BTreeMap;

use super::line::{Kind, Line};
use super::{is_line, read_line};
use crate::log_import::runs::Extent;

/// A trace with more nodes is taken as one run.
const NODES_MAX: usize = 64;

/// The time from one start of a node to its next.
#[derive(Clone, Copy)]
struct Life {
    /// The offsets of its first and its last line.
    offsets: [usize; 2],
    /// The term and the last index with which it begins; none if it has only its `InitState`.
    first: Option<[u64; 2]>,
    last: [u64; 2],
}

fn lines(text: &str) -> impl Iterator<Item = (usize, Line)> {
    let mut end = 0;
    text.split_inclusive('\n').filter_map(move |line| {
        end += line.len();
        Some((end - line.len(), is_line(line).then(|| read_line(line, 0))?.ok()?))
    })
}

pub(in crate::log_import) fn extent(trace: &str) -> Extent {
    let (mut extent, mut nodes) = (Extent::of_trace(), Vec::new());
    for (_, line) in lines(trace) {
        let is_init = line.kind == Kind::Init;
        if nodes.len() < NODES_MAX && !nodes.contains(&line.peer) {
            nodes.push(line.peer);
            extent.begins |= is_init;
        }
        if let Kind::Receive(from, _) = line.kind {
            extent.name(from);
        }
        extent.add(line.peer, line.time_us, line.state.term.filter(|term| *term > 0));
    }
    extent
}

fn lives(trace: &str) -> BTreeMap<u64, Vec<Life>> {
    let mut nodes: BTreeMap<u64, Vec<Life>> = BTreeMap::new();
    for (offset, line) in lines(trace) {
        let lives = nodes.entry(line.peer).or_default();
        if line.kind == Kind::Init || lives.is_empty() {
            lives.push(Life { offsets: [offset; 2], first: None, last: [0; 2] });
        }
        // A node that starts applies its members before it loads its term.
        let has_loaded = |life: &&mut Life| life.first.is_some() || line.kind != Kind::Other;
        if let Some(life) = lives.last_mut().filter(has_loaded).filter(|_| line.kind != Kind::Init)
        {
            life.last = [line.state.term.unwrap_or(0), line.last_index];
            (life.offsets[1], life.first) = (offset, life.first.or(Some(life.last)));
        }
    }
    nodes.values_mut().for_each(|lives| lives.retain(|life| life.first.is_some()));
    nodes
}

/// The offsets at which all nodes that have run start again from nothing. One node that does so
/// has lost its disk, which is a finding.
pub(in crate::log_import) fn starts_of_runs(trace: &str) -> Vec<usize> {
    let nodes = lives(trace);
    let mut offsets: Vec<usize> =
        nodes.values().flat_map(|lives| lives.iter().skip(1)).map(|life| life.offsets[0]).collect();
    offsets.sort_unstable();
    offsets.retain(|offset| nodes.len() <= NODES_MAX && begins_run(&nodes, *offset));
    offsets
}

fn begins_run(nodes: &BTreeMap<u64, Vec<Life>>, offset: usize) -> bool {
    let (mut returning, mut has_forgotten) = (0, false);
    for lives in nodes.values() {
        let (earlier, later) =
            lives.split_at(lives.partition_point(|life| life.offsets[0] < offset));
        let Some(old) = earlier.last() else { continue };
        if old.offsets[1] > offset {
            return false;
        }
        let Some([term, index]) = later.first().and_then(|life| life.first) else { continue };
        // A new cluster begins in term 1, or as the first one did if it has a prepared storage.
        let [first_term, first_index] = lives[0].first.unwrap_or_default();
        if term > first_term.max(1) || term > 1 && index > first_index {
            return false;
        }
        returning += 1;
        has_forgotten |= term < old.last[0] || index < old.last[1];
    }
    returning > 1 && has_forgotten
}
