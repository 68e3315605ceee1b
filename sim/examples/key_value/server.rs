//! One server: a Raft peer, its store, and the calls that wait for it.

use std::collections::BTreeMap;

use raft_core::eraftpb::{Entry, Message};
use raft_core::{Config, MemStorage, RawNode, ReadState, StateRole, Storage};
use serde_json::{Value, json};

use crate::Result;
use crate::store::{Request, Store};

/// What the servers have done during one question.
#[derive(Default)]
pub(crate) struct Output {
    /// Lines of the recording.
    pub(crate) events: Vec<Value>,
    pub(crate) messages: Vec<Message>,
    /// The handled calls, each with its value. None tells the client to try another server.
    pub(crate) results: Vec<(u64, Option<String>)>,
}

pub(crate) struct Server {
    /// Its storage plays the disk: a crash keeps that, and nothing else.
    pub(crate) raft: RawNode<MemStorage>,
    store: Store,
    applied: u64,
    /// The requests that wait for their entry or their read index, by the id of their call.
    waiting: BTreeMap<u64, Request>,
    reads: Vec<ReadState>,
}

impl Server {
    pub(crate) fn start(config: Config, disk: MemStorage, out: &mut Output) -> Result<Self> {
        let snapshot = disk.truncated();
        let store = match snapshot.index {
            0 => Store::default(),
            _ => serde_json::from_slice(&disk.snapshot()?.data)?,
        };
        let raft = RawNode::new(&Config { applied: snapshot.index, ..config }, disk)?;
        let server = Self {
            raft,
            store,
            applied: snapshot.index,
            waiting: BTreeMap::new(),
            reads: Vec::new(),
        };
        server.report_snapshot(out);
        server.report_log(snapshot.index, server.raft.store().all_entries(), out);
        server.report_state(out);
        Ok(server)
    }

    fn id(&self) -> u64 {
        self.raft.raft().id()
    }

    pub(crate) fn serve(
        &mut self,
        call: u64,
        request: Request,
        reads_locally: bool,
        out: &mut Output,
    ) -> Result {
        if self.raft.status().soft_state.role != StateRole::Leader {
            out.results.push((call, None));
        } else if request.op == "get" && reads_locally {
            out.results.push((call, Some(self.store.get(&request.key).into())));
        } else {
            let is_taken = match request.op.as_str() {
                "get" => self.raft.read_index(call.to_be_bytes().to_vec()).is_ok(),
                _ => self.raft.propose(serde_json::to_vec(&request)?).is_ok(),
            };
            if is_taken {
                self.waiting.insert(call, request);
            } else {
                out.results.push((call, None));
            }
        }
        Ok(())
    }

    /// The client has given up on this call.
    pub(crate) fn forget(&mut self, call: u64) {
        self.waiting.remove(&call);
    }

    pub(crate) fn compact(&mut self, out: &mut Output) -> Result {
        if self.applied > self.raft.store().truncated().index {
            let disk = self.raft.store_mut();
            disk.create_snapshot(self.applied, None, serde_json::to_vec(&self.store)?)?;
            disk.compact(self.applied)?;
            self.report_snapshot(out);
        }
        Ok(())
    }

    /// Does the work that Raft asks for, in the order that `Ready` describes.
    pub(crate) fn drive(&mut self, out: &mut Output) -> Result {
        while self.raft.has_ready() {
            let mut ready = self.raft.ready()?;
            if let Some(snapshot) = ready.snapshot.take() {
                self.store = serde_json::from_slice(&snapshot.data)?;
                self.raft.store_mut().apply_snapshot(*snapshot)?;
                self.applied = self.raft.store().truncated().index;
                self.report_snapshot(out);
                self.report_log(self.applied, &[], out);
                out.events.push(json!({ "peer": self.id(), "do": "apply", "index": self.applied, "snapshot": true }));
            }
            self.raft.store_mut().append(&ready.entries)?;
            if let Some(first) = ready.entries.first() {
                self.report_log(first.index - 1, &ready.entries, out);
            }
            if let Some(hard_state) = ready.hard_state {
                self.raft.store_mut().set_hard_state(hard_state);
            }
            self.report_state(out);
            out.messages.append(&mut ready.messages);
            ready.committed_entries.iter().for_each(|entry| self.apply(entry, out));
            self.reads.append(&mut ready.read_states);
            self.answer_reads(out);
            self.raft.advance(ready)?;
        }
        Ok(())
    }

    fn apply(&mut self, entry: &Entry, out: &mut Output) {
        self.applied = entry.index;
        out.events.push(json!({ "peer": self.id(), "do": "apply", "index": entry.index, "command": command(entry) }));
        // A new leader's entry is empty.
        if let Ok(write) = serde_json::from_slice::<Request>(&entry.data) {
            self.store.apply(&write);
            let done = self.waiting.extract_if(.., |_, request| request.id == write.id);
            out.results.extend(done.map(|(call, _)| (call, Some(String::new()))));
        }
    }

    fn answer_reads(&mut self, out: &mut Output) {
        for read in self.reads.extract_if(.., |read| read.index <= self.applied) {
            let call = read.context[..].try_into().map_or(0, u64::from_be_bytes);
            if let Some(request) = self.waiting.remove(&call) {
                out.results.push((call, Some(self.store.get(&request.key).into())));
            }
        }
    }

    fn report_state(&self, out: &mut Output) {
        let status = self.raft.status();
        let (role, state) = (format!("{:?}", status.soft_state.role), status.hard_state);
        let (term, vote, commit) = (state.term, state.vote, state.commit);
        out.events.push(json!({ "peer": self.id(), "do": "state", "role": role, "term": term, "vote": vote, "commit": commit }));
    }

    fn report_snapshot(&self, out: &mut Output) {
        let last = self.raft.store().truncated();
        out.events.push(
            json!({ "peer": self.id(), "do": "snapshot", "index": last.index, "term": last.term }),
        );
    }

    fn report_log(&self, after: u64, entries: &[Entry], out: &mut Output) {
        let entries: Vec<_> =
            entries.iter().map(|entry| json!([entry.term, command(entry)])).collect();
        out.events
            .push(json!({ "peer": self.id(), "do": "log", "after": after, "entries": entries }));
    }
}

/// A finding ties a write to those entries whose text has its value as a word.
fn command(entry: &Entry) -> String {
    let write = serde_json::from_slice::<Request>(&entry.data);
    write.map(|it| format!("{} {} {}", it.op, it.key, it.value)).unwrap_or_default()
}
