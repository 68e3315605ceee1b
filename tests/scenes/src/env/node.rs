//! One peer with its disk and two queues: writes of the log, and entries to apply. In etcd, two
//! threads do this work.

use std::collections::VecDeque;

use raft_core::describe::{Level, log_line};
use raft_core::eraftpb::Entry;
use raft_core::{Config, EntryId, Event, RawNode, Ready, Response, Storage, Tracer};
use raft_test_support::Disk;

use crate::safety::View;

/// The log lines of a peer that are not yet printed.
#[derive(Debug, Default)]
pub(crate) struct Log(Vec<(Level, String)>);

impl Log {
    pub(crate) fn take(&mut self) -> Vec<(Level, String)> {
        std::mem::take(&mut self.0)
    }
}

impl Tracer for Log {
    fn trace(&mut self, id: u64, event: Event) {
        self.0.extend(log_line(id, &event));
    }
}

/// A pending write of the log, with the responses that wait for it.
#[derive(Debug)]
pub(crate) struct AppendWork {
    pub(crate) ready: Ready,
    pub(crate) responses: Vec<Response>,
}

/// One peer.
pub(crate) struct Node {
    pub(crate) id: u64,
    pub(crate) config: Config,
    pub(crate) raw: RawNode<Disk, Log>,
    /// The last index of the log that `add-nodes` has given to the peer.
    last_given: u64,
    pub(crate) append_work: VecDeque<AppendWork>,
    pub(crate) apply_work: VecDeque<Vec<Entry>>,
}

impl Node {
    /// Starts a peer from its disk.
    pub(crate) fn start(config: Config, disk: Disk, last_given: u64) -> raft_core::Result<Self> {
        let mut rules = *config.rules;
        if disk.last() == last_given && disk.hard_state().term == 0 {
            // No leader has written the snapshot of `add-nodes`. Although it has term 1, the peer
            // starts in term 0, as in etcd.
            rules.term_at_start = |stored, _| stored;
        }
        let with_rules = Config { rules: rules.into(), ..config.clone() };
        let raw = RawNode::with_tracer(&with_rules, disk, Log::default())?;
        Ok(Self {
            id: config.id,
            config,
            raw,
            last_given,
            append_work: VecDeque::new(),
            apply_work: VecDeque::new(),
        })
    }

    /// Restarts a peer after a power failure. Only the data on disk is left.
    pub(crate) fn restart(&self) -> raft_core::Result<Self> {
        let disk = self.raw.store().clone();
        let config = Config { applied: disk.app.index, ..self.config.clone() };
        Self::start(config, disk, self.last_given)
    }

    /// The current state for the safety checker.
    pub(crate) fn view(&self) -> raft_core::Result<View> {
        let raft = self.raw.raft();
        let (hard_state, log) = (raft.hard_state(), raft.log());
        let index = log.first_index()?.saturating_sub(1);
        Ok(View {
            id: self.id,
            term: hard_state.term,
            role: raft.role(),
            commit: hard_state.commit,
            truncated: EntryId::new(log.term(index)?, index),
            entries: log.all_entries()?,
            voters: {
                let voters = &raft.tracker().configuration().voters;
                [&voters.incoming, &voters.outgoing].map(|half| half.as_slice().to_vec())
            },
        })
    }

    /// The state after a crash at this moment, for the safety checker.
    pub(crate) fn view_of_disk(&self) -> raft_core::Result<View> {
        let disk = self.raw.store();
        let (hard_state, log) = (disk.hard_state(), disk.log());
        let index = log.first_index()?.saturating_sub(1);
        Ok(View {
            id: self.id,
            term: hard_state.term,
            commit: hard_state.commit.max(index),
            truncated: EntryId::new(log.term(index)?, index),
            entries: log.all_entries().to_vec(),
            ..View::default()
        })
    }
}
