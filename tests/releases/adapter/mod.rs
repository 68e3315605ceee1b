//! Implements [`Peer`]. The parent module names the core as `tested`.
//!
//! The self-test compiles this file with the core of 0.2.0, too, so it uses no newer call.

mod storage;

use raft_core::eraftpb::ConfChangeV2;
use raft_releases::peer::{
    Bytes, Call, Change, Core, Fatal, Peer, Protobuf, Record, Role, Settings, Start, View, Work,
};

use self::storage::{BareStorage, Store};
use super::tested::{self, ConfChangeError, Config, Error, RawNode, ReadOnly, StateRole, eraftpb};

pub(crate) fn core(name: &'static str) -> Core {
    let start = |start: &Start<'_>| {
        if start.settings.bare_storage {
            start_on::<BareStorage>(start)
        } else {
            start_on::<tested::MemStorage>(start)
        }
    };
    Core { name, start }
}

fn start_on<S: Store>(start: &Start<'_>) -> Result<Box<dyn Peer>, Fatal> {
    let settings = start.settings;
    let config = Config {
        seed: start.seed,
        applied: start.applied,
        pre_vote: settings.pre_vote,
        check_quorum: settings.check_quorum,
        read_only: if settings.leases { ReadOnly::LeaseBased } else { ReadOnly::Safe },
        async_persist: settings.async_persist,
        heartbeat_tick: settings.heartbeat_tick.try_into().map_err(text)?,
        max_pending_reads: settings.max_pending_reads.try_into().map_err(text)?,
        max_inflight_msgs: settings.max_inflight_msgs.try_into().map_err(text)?,
        max_size_per_msg: settings.max_size_per_msg,
        max_uncommitted_size: settings.max_uncommitted_size,
        priority: i64::from(settings.preferred == Some(start.id)),
        ..Config::new(start.id)
    };
    let mut store = S::default();
    let Settings { async_persist, names_index, .. } = *settings;
    start.journal.iter().try_for_each(|record| store.write(record, names_index))?;
    let node = RawNode::new(&config, store).map_err(text)?;
    Ok(Box::new(Adapter { node, async_persist, names_index, unwritten: None }))
}

struct Adapter<S: Store> {
    node: RawNode<S>,
    async_persist: bool,
    names_index: bool,
    /// In the synchronous mode, the `Ready` that waits for the disk.
    unwritten: Option<tested::Ready>,
}

impl<S: Store> Peer for Adapter<S> {
    fn call(&mut self, call: Call) -> Result<(), Fatal> {
        let node = &mut self.node;
        let result = match call {
            Call::Tick => node.tick(),
            Call::Step(bytes) => node.step(Protobuf::decode(bytes).map_err(text)?).map(drop),
            Call::Propose(data) => node.propose(data).map(drop),
            Call::ProposeChange(change) => {
                node.propose_conf_change(convert::<eraftpb::ConfChangeV2>(&change)?).map(drop)
            }
            Call::Read(context) => node.read_index(context),
            Call::Transfer(to) => node.transfer_leader(to).map(drop),
            Call::Applied(index) => node.on_applied(index),
            Call::HangDisk => return node.store_mut().hang(),
        };
        match result {
            // A removed peer may still send replies, which causes `StepPeerNotFound`.
            Err(Error::ProposalDropped(_) | Error::ReadDropped(_) | Error::StepPeerNotFound(_)) => {
                Ok(())
            }
            other => other.map_err(text),
        }
    }

    fn apply_change(&mut self, change: Option<&ConfChangeV2>) -> Result<Change, Fatal> {
        let Some(change) = change else {
            self.node.refuse_conf_change();
            return Ok(Change::Refused);
        };
        match self.node.apply_conf_change(&convert(change)?) {
            Err(Error::ConfChange(ConfChangeError::Superseded(_))) => Ok(Change::Superseded),
            other => convert(&other.map_err(text)?).map(Change::Made),
        }
    }

    fn work(&mut self) -> Result<Option<Work>, Fatal> {
        if self.unwritten.is_some() || !self.node.has_ready() {
            return Ok(None);
        }
        let ready = self.node.ready().map_err(text)?;
        let mut work = Work {
            number: ready.number,
            hard_state: ready.hard_state.as_ref().map(convert).transpose()?,
            snapshot: ready.snapshot.as_ref().map(convert).transpose()?,
            entries: convert_all(&ready.entries)?,
            committed: convert_all(&ready.committed_entries)?,
            reads: ready.read_states.iter().map(|it| (it.context.clone(), it.index)).collect(),
            ..Work::default()
        };
        if self.async_persist {
            work.now = encode(&ready.messages);
        } else {
            self.unwritten = Some(ready);
        }
        Ok(Some(work))
    }

    fn write(&mut self, record: &Record) -> Result<(), Fatal> {
        self.node.store_mut().write(record, self.names_index)
    }

    fn persisted(&mut self, number: u64) -> Result<Vec<Bytes>, Fatal> {
        let Some(mut ready) = self.unwritten.take() else {
            return Ok(encode(&self.node.on_persisted(number).map_err(text)?));
        };
        let messages = std::mem::take(&mut ready.messages);
        self.node.advance(ready).map_err(text)?;
        Ok(encode(&messages))
    }

    fn view(&self) -> View {
        let raft = self.node.raft();
        let role = match raft.role() {
            StateRole::Follower => Role::Follower,
            StateRole::PreCandidate => Role::PreCandidate,
            StateRole::Candidate => Role::Candidate,
            StateRole::Leader => Role::Leader,
        };
        let (committed, last) = (raft.log().committed(), raft.log().last_index());
        View { term: raft.term(), vote: raft.vote(), role, leader: raft.leader(), committed, last }
    }

    fn has_entry(&self, index: u64, term: u64) -> bool {
        let log = self.node.raft().log();
        log.term(index).map_or(index <= log.committed(), |found| found == term)
    }

    fn take_entries_read(&self) -> u64 {
        self.node.store().take_entries_read()
    }
}

/// Converts between the protobuf types of two versions.
fn convert<T: Protobuf + Default>(value: &impl Protobuf) -> Result<T, Fatal> {
    T::decode(&*value.encode_to_vec()).map_err(text)
}

fn convert_all<T: Protobuf + Default>(values: &[impl Protobuf]) -> Result<Vec<T>, Fatal> {
    values.iter().map(convert).collect()
}

fn encode(messages: &[eraftpb::Message]) -> Vec<Bytes> {
    messages.iter().map(|message| message.encode_to_vec().into()).collect()
}

fn text(error: impl std::fmt::Debug) -> Fatal {
    format!("{error:?}")
}
