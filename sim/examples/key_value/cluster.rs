//! Answers the simulator's questions. It keeps what the simulator knows only by its id: messages,
//! calls and disks.

use std::collections::BTreeMap;

use raft_core::eraftpb::Message;
use raft_core::{Config, MemStorage, SnapshotStatus};
use serde::Deserialize;
use serde_json::{Value, json};

use crate::Result;
use crate::server::{Output, Server};
use crate::store::Request;

const TICK_US: u64 = 30_000;
const CALL_TIMEOUT_US: u64 = 1_000_000;

#[derive(Default, Deserialize)]
#[serde(default)]
pub(crate) struct Question {
    pub(crate) ask: u64,
    r#do: String,
    peers: u64,
    seed: u64,
    peer: u64,
    keep: bool,
    /// It also holds the `id` of the other questions.
    #[serde(flatten)]
    request: Request,
}

struct Call {
    request: Request,
    to: u64,
    value: Option<String>,
}

#[derive(Default)]
pub(crate) struct Cluster {
    reads_locally: bool,
    peers: u64,
    seed: u64,
    servers: BTreeMap<u64, Server>,
    /// The disks of the servers that are down.
    disks: BTreeMap<u64, MemStorage>,
    messages: BTreeMap<u64, Message>,
    calls: BTreeMap<u64, Call>,
    /// The server that has answered each client last.
    leaders: BTreeMap<u64, u64>,
    last_id: u64,
    out: Output,
}

impl Cluster {
    pub(crate) fn new(reads_locally: bool) -> Self {
        Self { reads_locally, ..Self::default() }
    }

    pub(crate) fn answer(&mut self, question: &Question) -> Result<Value> {
        let (peer, id) = (question.peer, question.request.id);
        match question.r#do.as_str() {
            "hello" => return Ok(self.hello(question)),
            "start" => {
                let disk = self.disks.remove(&peer).ok_or("the peer runs already")?;
                let seed = self.seed ^ self.last_id << 8 ^ peer;
                // As in the courses, a leader that is cut off does not step down.
                let config =
                    Config { seed, pre_vote: false, check_quorum: false, ..Config::new(peer) };
                self.servers.insert(peer, Server::start(config, disk, &mut self.out)?);
            }
            "crash" => {
                let server = self.servers.remove(&peer).ok_or("the peer is down")?;
                self.disks.insert(peer, server.raft.store().clone());
            }
            "tick" => running(&mut self.servers, peer)?.raft.tick()?,
            "deliver" => self.end_message(id, question.keep, Some(peer))?,
            "lose" => self.end_message(id, false, None)?,
            "compact" => running(&mut self.servers, peer)?.compact(&mut self.out)?,
            "request" => {
                let leader = self.leaders.get(&question.request.client).copied();
                self.call(question.request.clone(), leader.unwrap_or(1));
            }
            "serve" => {
                let request = self.calls.get(&id).ok_or("no such call")?.request.clone();
                running(&mut self.servers, peer)?.serve(
                    id,
                    request,
                    self.reads_locally,
                    &mut self.out,
                )?;
            }
            "return" | "fail" => self.end_call(id, question.r#do == "return")?,
            // `store` matters only to servers that decide on their snapshots themselves.
            _ => {}
        }
        if let Some(server) = self.servers.get_mut(&peer) {
            server.drive(&mut self.out)?;
        }
        Ok(json!({ "events": self.take_events() }))
    }

    fn hello(&mut self, question: &Question) -> Value {
        (self.peers, self.seed) = (question.peers, question.seed);
        let ids: Vec<u64> = (1..=self.peers).collect();
        self.disks = ids.iter().map(|id| (*id, MemStorage::with_voters(ids.clone()))).collect();
        json!({
            "protocol": 1, "peers": ids, "made_by": "raft-core", "tick_us": TICK_US,
            "snapshots": true, "store": "append", "call_timeout_us": CALL_TIMEOUT_US,
        })
    }

    /// Gives a message to its receiver, or loses it if there is none.
    fn end_message(&mut self, id: u64, keep: bool, receiver: Option<u64>) -> Result {
        let message =
            if keep { self.messages.get(&id).cloned() } else { self.messages.remove(&id) };
        let message = message.ok_or("no such message")?;
        if let Some(sender) =
            self.servers.get_mut(&message.from).filter(|_| message.snapshot.is_some())
        {
            let status = receiver.map_or(SnapshotStatus::Failure, |_| SnapshotStatus::Finish);
            let _ = sender.raft.report_snapshot(message.to, status);
        }
        if let Some(peer) = receiver {
            // Raft tolerates lost messages, so an error can be ignored here.
            let _ = running(&mut self.servers, peer)?.raft.step(message);
        }
        Ok(())
    }

    fn call(&mut self, request: Request, to: u64) {
        self.last_id += 1;
        self.out
            .events
            .push(json!({ "do": "call", "id": self.last_id, "request": request.id, "to": to }));
        self.calls.insert(self.last_id, Call { request, to, value: None });
    }

    /// The client: it takes a value, or else tries the next server.
    fn end_call(&mut self, id: u64, has_returned: bool) -> Result {
        let Call { request, to, value } = self.calls.remove(&id).ok_or("no such call")?;
        self.servers.values_mut().for_each(|server| server.forget(id));
        match value.filter(|_| has_returned) {
            Some(value) => {
                self.leaders.insert(request.client, to);
                self.out.events.push(json!({ "do": "answer", "id": request.id, "value": value }));
            }
            None => self.call(request, to % self.peers + 1),
        }
        Ok(())
    }

    fn take_events(&mut self) -> Vec<Value> {
        let Output { mut events, messages, results } = std::mem::take(&mut self.out);
        for message in messages {
            self.last_id += 1;
            let snapshot = message.snapshot.as_ref().and_then(|it| it.metadata.as_ref());
            let kind = format!("{:?}", message.msg_type());
            events.push(json!({
                "peer": message.from, "do": "send", "id": self.last_id, "to": message.to,
                "reject": kind.ends_with("Response").then_some(message.reject), "type": kind,
                "term": message.term, "index": snapshot.map_or(message.index, |it| it.index),
                "entries": message.entries.len(), "commit": message.commit,
            }));
            self.messages.insert(self.last_id, message);
        }
        for (id, value) in results {
            if let Some(call) = self.calls.get_mut(&id) {
                let text = value.as_deref().unwrap_or("not the leader");
                events.push(json!({ "do": "result", "id": id, "peer": call.to, "text": text }));
                call.value = value;
            }
        }
        events
    }
}

fn running(servers: &mut BTreeMap<u64, Server>, peer: u64) -> Result<&mut Server> {
    Ok(servers.get_mut(&peer).ok_or("the peer is down")?)
}
