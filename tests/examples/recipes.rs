//! Peers that follow the manual: a port from raft-rs, and a state machine on disk.

use std::mem::take;

use raft_test_support::App;
use real_core::eraftpb::{Entry, Message, Snapshot};
use real_core::{Config, RawNode, ReadState, Ready, Storage as _, conf_change_of};

use crate::adapters::{Example, Result};
use crate::storage::{Database, MemStorage};

/// The guide's loop, with `async_persist`.
pub(crate) const PORTED: u8 = 0;
/// The order of raft-rs without `async_persist`, against which the guide warns.
pub(crate) const PORTED_WITHOUT_ASYNC: u8 = 1;
pub(crate) const ON_DISK: u8 = 2;
/// A start does not reset a log that lacks the database's last entry.
pub(crate) const ON_DISK_WITHOUT_RESET: u8 = 3;

/// The number of applied entries after which a peer compacts its log.
const LOG_ENTRIES: u64 = 15;

pub(crate) struct Recipe<const KIND: u8> {
    raft: RawNode<MemStorage>,
    app: App,
    outbox: Vec<Message>,
    reads: Vec<ReadState>,
}

impl<const KIND: u8> Recipe<KIND> {
    fn drive_as_ported(&mut self) -> Result {
        while self.raft.has_ready() {
            let mut ready = self.raft.ready()?;
            self.send(take(&mut ready.messages));
            // The snapshot, the entries and the hard state, with a flush.
            self.write(&ready)?;
            // These are the `persisted_messages` of raft-rs.
            let messages = self.raft.on_persisted(ready.number)?;
            self.send(messages);
            self.apply(&ready.committed_entries)?;
            if let Some(last) = ready.committed_entries.last() {
                self.raft.on_applied(last.index)?;
            }
            self.reads.append(&mut ready.read_states);
        }
        Ok(())
    }

    fn drive_synchronously(&mut self) -> Result {
        while self.raft.has_ready() {
            let mut ready = self.raft.ready()?;
            if KIND == PORTED_WITHOUT_ASYNC {
                self.send(take(&mut ready.messages));
            }
            self.write(&ready)?;
            self.send(take(&mut ready.messages));
            self.apply(&ready.committed_entries)?;
            self.reads.append(&mut ready.read_states);
            self.raft.advance(ready)?;
        }
        Ok(())
    }

    fn send(&mut self, messages: Vec<Message>) {
        self.outbox.extend(messages);
    }

    fn write(&mut self, ready: &Ready) -> Result {
        let storage = self.raft.store_mut();
        if let Some(snapshot) = ready.snapshot.as_deref() {
            self.app = App::of(snapshot);
            storage.flush_database(&self.app);
            storage.apply_snapshot(snapshot.clone())?;
        }
        storage.append(&ready.entries)?;
        ready.hard_state.into_iter().for_each(|state| storage.set_hard_state(state));
        Ok(())
    }

    fn apply(&mut self, entries: &[Entry]) -> Result {
        for entry in entries {
            let mut text = self.app.data.to_vec();
            if let Some(change) = conf_change_of(entry)? {
                self.app.members = self.raft.apply_conf_change(&change)?;
                self.raft.store_mut().set_members(entry.index, self.app.members.clone());
            } else {
                text.extend(&entry.data);
            }
            self.app.apply_with(entry, text);
        }
        self.raft.store_mut().database.iter_mut().for_each(|it| it.current = self.app.clone());
        Ok(())
    }

    fn compact(&mut self) -> Result {
        let (storage, App { index, data, .. }) = (self.raft.store_mut(), &self.app);
        if storage.database.is_some() {
            storage.flush_database(&self.app);
        } else if App::of(&storage.snapshot()?).index < *index {
            storage.create_snapshot(*index, None, data.clone())?;
        }
        Ok(storage.compact(*index)?)
    }
}

impl<const KIND: u8> Example for Recipe<KIND> {
    fn storage_of_new_peer() -> MemStorage {
        MemStorage::default()
    }

    fn start(id: u64, mut storage: MemStorage) -> Result<Self> {
        let flushed = storage.database.take().map(|it| it.flushed);
        let app = flushed.unwrap_or(App::of(&storage.snapshot()?));
        if matches!(KIND, ON_DISK | ON_DISK_WITHOUT_RESET) {
            storage.database = Some(Database { current: app.clone(), flushed: app.clone() });
        }
        if KIND == ON_DISK && storage.term(app.index) != Ok(app.term) {
            storage.apply_snapshot(Snapshot { data: Default::default(), ..app.snapshot() })?;
        }
        let config =
            Config { applied: app.index, async_persist: KIND == PORTED, ..Config::new(id) };
        let raft = RawNode::new(&config, storage)?;
        Ok(Self { raft, app, outbox: Vec::new(), reads: Vec::new() })
    }

    fn raft(&mut self) -> &mut RawNode<MemStorage> {
        &mut self.raft
    }

    fn read(&mut self, number: usize) {
        drop(self.raft.read_index(number.to_string()));
    }

    fn drive(&mut self) -> Result {
        if KIND == PORTED { self.drive_as_ported() } else { self.drive_synchronously() }?;
        let is_long = self.app.index >= self.raft.store().truncated().index + LOG_ENTRIES;
        if is_long { self.compact() } else { Ok(()) }
    }

    fn take_messages(&mut self) -> Vec<Message> {
        take(&mut self.outbox)
    }

    fn take_replies(&mut self) -> Vec<(usize, String)> {
        let number = |context: &[u8]| str::from_utf8(context).unwrap().parse().unwrap();
        let done = Vec::from_iter(self.reads.extract_if(.., |read| read.index <= self.app.index));
        done.iter().map(|read| (number(&read.context), self.state())).collect()
    }

    fn state(&self) -> String {
        str::from_utf8(&self.app.data).unwrap().into()
    }
}

#[test]
fn the_guide_shows_the_ported_loop() {
    let guide = include_str!("../../docs/divergence.md");
    let code = guide.split("```rust\n").nth(1).and_then(|rest| rest.split("```").next()).unwrap();
    assert!(code.contains("on_persisted"));
    assert!(include_str!("recipes.rs").replace("\n        ", "\n").contains(code));
}
