//! The state machine.

use std::collections::BTreeMap;

use serde::{Deserialize, Serialize};

/// A request of a client. A write is also the command of an entry.
#[derive(Clone, Debug, Default, Deserialize, Serialize)]
#[serde(default)]
pub(crate) struct Request {
    /// It rises with each request of a client, and stays the same in a retry.
    pub(crate) id: u64,
    pub(crate) client: u64,
    pub(crate) op: String,
    pub(crate) key: String,
    pub(crate) value: String,
}

/// All that a snapshot holds.
#[derive(Default, Deserialize, Serialize)]
pub(crate) struct Store {
    values: BTreeMap<String, String>,
    /// The id of each client's latest write.
    last_writes: BTreeMap<u64, u64>,
}

impl Store {
    pub(crate) fn get(&self, key: &str) -> &str {
        self.values.get(key).map_or("", String::as_str)
    }

    /// Executes a write, unless it is a retry of one that has taken effect.
    pub(crate) fn apply(&mut self, write: &Request) {
        let last = self.last_writes.entry(write.client).or_default();
        if write.id > *last {
            *last = write.id;
            let value = self.values.entry(write.key.clone()).or_default();
            if write.op == "put" {
                value.clear();
            }
            value.push_str(&write.value);
        }
    }
}
