//! Moves a member of a cluster that ran on `raft-core` to the node.

use std::collections::BTreeMap;
use std::path::Path;

use prost::Message as _;
use raft_core::EntryId;
use raft_core::eraftpb::{Entry, HardState};
use raft_core::proto::raft_serverpb::RaftLocalState;
use raft_kv::{Batches, MemEngine, command, key_layout};

use crate::bootstrap::{self, REGION};
use crate::command::Command;
use crate::data;
use crate::error::{Error, Result};
use crate::identity::Identity;
use crate::json;
use crate::machine::Program;
use crate::rng::random_id;
use crate::wire::{Batch, Call};

/// One member's Raft state, from which [`write`](Self::write) makes a node's file.
///
/// Stop all members and import each. Indices, terms and votes stay, so Raft decides about
/// uncommitted entries as after any restart. The commands must use neither the time nor random
/// numbers, and the log must change no members.
#[derive(Clone, Debug)]
#[non_exhaustive]
pub struct Import<C> {
    /// The id of this member.
    pub id: u64,
    /// The ids of all members.
    pub voters: Vec<u64>,
    /// How many members the cluster began with. Members that differ in it refuse each other.
    pub first_members: usize,
    /// The known addresses of members.
    pub addresses: BTreeMap<u64, String>,
    /// Random numbers by which the members know each other's data, if they have such.
    pub disk_ids: BTreeMap<u64, u64>,
    /// Term, vote and commit index.
    pub hard_state: HardState,
    /// Commands that build the state up to `applied`.
    pub state: Vec<C>,
    /// The committed entry after which `log` begins.
    pub applied: EntryId,
    /// The term and the command of each later entry.
    pub log: Vec<(u64, Option<C>)>,
}

impl<C: Command> Import<C> {
    /// A member with an empty state and log.
    pub fn new(id: u64, voters: Vec<u64>) -> Self {
        Self {
            id,
            first_members: voters.len(),
            voters,
            addresses: BTreeMap::new(),
            disk_ids: BTreeMap::new(),
            hard_state: HardState::default(),
            state: Vec::new(),
            applied: EntryId::default(),
            log: Vec::new(),
        }
    }

    /// Creates the file, whole or not at all.
    ///
    /// # Errors
    /// The file exists or cannot be written, `id` is no voter, or a command panics.
    pub fn write(mut self, file: &Path) -> Result<()> {
        if !self.voters.contains(&self.id) {
            return Err(Error::Removed);
        }
        self.voters.sort_unstable();
        let mut batches = bootstrap::founder(&self.identity()?, &self.voters, self.applied)?;
        let state = encode_batch(&self.state)?.into();
        let writes =
            (Program::of::<C>().procedure)(self.applied.index, &state, &MemEngine::default());
        batches.kv.extend(writes.map_err(Error::Apply)?);
        self.write_log(&mut batches)?;
        data::create(file, &batches)
    }

    fn identity(&self) -> Result<Identity> {
        let disk = self.disk_ids.get(&self.id).copied().map_or_else(random_id, Ok)?;
        let mut identity = Identity::new(self.id, disk, C::name());
        identity.founders = vec![String::new(); self.first_members];
        for id in self.voters.iter().filter(|&&id| id != self.id) {
            let contact = identity.others.entry(*id).or_default();
            contact.address = self.addresses.get(id).cloned().unwrap_or_default();
            contact.disk = self.disk_ids.get(id).copied().unwrap_or_default();
        }
        Ok(identity)
    }

    fn write_log(&self, batches: &mut Batches) -> Result<()> {
        let (region, mut last) = (bootstrap::region(&self.voters), self.applied);
        for (term, call) in &self.log {
            last = EntryId::new(*term, last.index + 1);
            let put = command::put("", "", encode_batch(call.as_slice())?);
            let data =
                command::command(&region, Default::default(), vec![put]).encode_to_vec().into();
            let entry = Entry { term: last.term, index: last.index, data, ..Entry::default() };
            batches.raft.put_message(key_layout::raft_log(REGION, last.index), &entry);
        }
        let commit = self.hard_state.commit.max(self.applied.index);
        let hard_state = Some(HardState { commit, ..self.hard_state });
        let state = RaftLocalState { hard_state, last_index: last.index, last_term: last.term };
        batches.raft.put_message(key_layout::raft_state(REGION), &state);
        Ok(())
    }
}

fn encode_batch<C: Command>(commands: &[C]) -> Result<Vec<u8>> {
    let calls = commands.iter().map(|it| Ok(Call { json: json::encode(it)?, ..Call::default() }));
    let calls = calls.collect::<Result<_, _>>().map_err(Error::Refused)?;
    Ok(Batch { calls, ..Batch::default() }.encode_to_vec())
}
