//! The environment of a scene: peers, their network and their output.

mod commands;
mod drive;
mod inspect;
mod network;
mod node;
mod output;
mod patience;
mod setup;

use std::collections::BTreeSet;

use raft_core::{Error, RawNode};
use raft_test_support::{Disk, Network};

use self::network::Packet;
use self::node::{Log, Node};
use self::output::Output;
use crate::safety::SafetyChecker;
use crate::script::Call;
use crate::{Result, Trouble, nonsense};

/// The state that commands of a scene use and change.
#[derive(Default)]
pub(crate) struct Env {
    /// The peers with the ids `1..`.
    nodes: Vec<Node>,
    /// Messages between peers, and confirmations from the threads of a peer.
    network: Network<Packet>,
    /// The packets that wait for `release-msgs`.
    held: Vec<Packet>,
    out: Output,
    safety: SafetyChecker,
    /// True if a peer breaks a rule on purpose. A violation of safety is then expected.
    lawless: bool,
    /// The violations that were already printed.
    told: BTreeSet<String>,
}

impl Env {
    /// The output since the start of the last command.
    pub(crate) fn printed(&self) -> &str {
        self.out.text()
    }

    /// Runs a command, and then the commands in its input lines. Returns their output.
    pub(crate) fn run(&mut self, call: Call, input: &[String]) -> Result<String> {
        self.out.take();
        if call.name == "propose-conf-change" {
            let done = self.propose_conf_change(call, input);
            return self.finish(done);
        }
        let mut done = self.run_one(call);
        if done.is_ok() {
            for line in input {
                done = Call::parse(line).and_then(|call| self.run_one(call));
                match &done {
                    // The other commands still run after a refused one.
                    Err(Trouble::Refused(reason)) if !self.out.is_quiet() => self.out.raw(reason),
                    Err(_) => break,
                    Ok(()) => continue,
                }
                done = Ok(());
            }
        }
        self.finish(done)
    }

    /// The output of a command, including the reason if it was refused. Empty output becomes `ok`.
    fn finish(&mut self, done: Result<()>) -> Result<String> {
        match done {
            Ok(()) => {}
            // Refusals are printed even if all other output is disabled.
            Err(Trouble::Refused(reason)) if self.out.is_quiet() => return Ok(reason),
            Err(Trouble::Refused(reason)) => self.out.raw(&reason),
            Err(nonsense) => return Err(nonsense),
        }
        let text = self.out.take();
        Ok(if text.is_empty() { "ok".to_owned() } else { text })
    }

    fn run_one(&mut self, mut call: Call) -> Result<()> {
        match call.name.clone().as_str() {
            "add-nodes" => self.add_nodes(&mut call)?,
            "restart" => self.restart(&mut call)?,
            "crash-before-hard-state" => self.crash_before_hard_state(&mut call)?,
            "log-level" => {
                let level: String = call.need("a log level")?;
                self.out.set_level_by_name(&level)?;
            }
            "process-ready"
            | "process-append-thread"
            | "process-apply-thread"
            | "stabilize"
            | "deliver-msgs"
            | "hold-msgs"
            | "release-msgs"
            | "duplicate-msgs"
            | "send-msg"
            | "send-snapshot" => self.drive(&mut call)?,
            "await" => self.wait(&mut call)?,
            // A place for a debugger to stop.
            "_breakpoint" => {}
            "raft-log" | "raft-state" | "status" | "logs" | "state-machine" | "compact" => {
                self.look(&mut call)?;
            }
            _ => self.act_on_one(&mut call)?,
        }
        call.finish()
    }

    fn node(&mut self, id: u64) -> Result<&mut Node> {
        let position = id.checked_sub(1).and_then(|position| usize::try_from(position).ok());
        match position.and_then(|position| self.nodes.get_mut(position)) {
            Some(node) => Ok(node),
            None => nonsense(format!("there is no peer {id}")),
        }
    }

    /// The peers that a command names, or all peers.
    fn named_or_all(&mut self, call: &mut Call) -> Result<Vec<u64>> {
        let ids = call.words("a peer")?;
        if ids.is_empty() {
            return Ok(self.nodes.iter().map(|node| node.id).collect());
        }
        for &id in &ids {
            self.node(id)?;
        }
        Ok(ids)
    }

    /// Lets a peer do something, prints its log lines, and checks its new state.
    fn act<R>(
        &mut self,
        id: u64,
        deed: impl FnOnce(&mut RawNode<Disk, Log>) -> raft_core::Result<R>,
    ) -> Result<R> {
        let node = self.node(id)?;
        let done = deed(&mut node.raw);
        for (level, text) in node.raw.tracer_mut().take() {
            self.out.log(level, &text);
        }
        self.observe(id)?;
        done.map_err(|error| refused(&error))
    }

    fn observe(&mut self, id: u64) -> Result<()> {
        let view = self.node(id)?.view().map_err(|error| refused(&error))?;
        let verdict = self.safety.observe(view);
        self.heed(verdict)
    }

    /// Handles a violated safety property. It ends the scene, unless the scene breaks a rule on
    /// purpose. Then it is printed.
    fn heed(&mut self, verdict: std::result::Result<(), String>) -> Result<()> {
        match verdict {
            Err(violation) if !self.lawless => nonsense(format!("broken: {violation}")),
            Err(violation) => {
                if self.told.insert(violation.clone()) {
                    self.out.line(&format!("BROKEN {violation}"));
                }
                Ok(())
            }
            Ok(()) => Ok(()),
        }
    }
}

/// The text of a refusal in etcd, or our own text if etcd has none.
fn refused(error: &Error) -> Trouble {
    Trouble::Refused(match error {
        Error::ProposalDropped(_) => "raft proposal dropped".to_owned(),
        Error::StepLocalMsg(_) => "raft: cannot step raft local message".to_owned(),
        Error::StepPeerNotFound(_) => "raft: cannot step as peer not found".to_owned(),
        Error::Storage(error) => error.to_string(),
        other => other.to_string(),
    })
}
