//! Drops the lines whose effects reached neither the disk nor the network before a crash. A node
//! may forget a term or a vote from these lines.
//!
//! These are the lines after its last `Ready`. That `Ready` and its lines may be lost, too, because
//! it is traced before it is written.

use std::collections::BTreeMap;

use super::line::{Kind, Line};

/// An arrival is compared with this many lines of its sender's last `Ready`.
const LINES_COMPARED: usize = 100;

/// The lines of a node that may not be on its disk yet, by their positions.
#[derive(Default)]
struct Pending {
    /// The lines after its last `Ready`.
    open: Vec<usize>,
    /// The lines of that `Ready`, which is the last of them. Empty if it is known to be written.
    ready: Vec<usize>,
    is_restarting: bool,
}

pub(super) fn drop_unwritten(order: &mut Vec<(u64, usize)>, lines: &[Line]) {
    if lines.iter().all(|line| line.kind != Kind::Ready) {
        return;
    }
    let (mut nodes, mut is_dropped) = (BTreeMap::<u64, Pending>::new(), vec![false; lines.len()]);
    for &(_, at) in order.iter() {
        let line = &lines[at];
        // Messages leave only after the write.
        if let Kind::Receive(from, message) = &line.kind
            && let Some(sender) = nodes.get_mut(from).filter(|_| *from != line.peer)
            && (sender.ready.iter().take(LINES_COMPARED))
                .any(|at| matches!(&lines[*at].kind, Kind::Send(sent) if sent == message))
        {
            sender.ready.clear();
        }
        let node = nodes.entry(line.peer).or_default();
        let mut lost = Vec::new();
        match line.kind {
            Kind::Init => (lost, node.is_restarting) = (std::mem::take(&mut node.open), true),
            Kind::BecomeFollower if std::mem::take(&mut node.is_restarting) => {
                let ready = std::mem::take(&mut node.ready);
                if ready.last().is_some_and(|ready| has_lost(&lines[*ready], line)) {
                    lost = ready;
                }
                node.open.push(at);
            }
            Kind::Ready => {
                node.open.push(at);
                node.ready = std::mem::take(&mut node.open);
            }
            _ => node.open.push(at),
        }
        for at in lost {
            is_dropped[at] = true;
        }
    }
    order.retain(|(_, at)| !is_dropped[*at]);
}

/// Returns true if a node restarts without what it had at this `Ready`.
fn has_lost(ready: &Line, restart: &Line) -> bool {
    let (had, has) = (ready.state, restart.state);
    let differs = has.vote != had.vote || restart.last_index != ready.last_index;
    has.term < had.term || has.term == had.term && differs
}
