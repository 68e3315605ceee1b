//! Who a node is and whom it has met. This record is on its disk, but is not replicated.

use std::collections::{BTreeMap, BTreeSet};

use raft_kv::{Batches, Engines};
use serde::{Deserialize, Serialize};

use crate::error::{Error, Result};

const KEY: &[u8] = b"node";
/// The format of release 0.4.0: the log carries commands, and each member runs them.
pub(crate) const COMMANDS_FORMAT: u8 = 1;
/// The log carries the writes of commands. A cluster switches to it once all members know it.
pub(crate) const WRITES_FORMAT: u8 = 2;

pub(crate) type Contacts = BTreeMap<u64, Contact>;

/// What is known of a member. An empty or zero field is unknown.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub(crate) struct Contact {
    pub(crate) address: String,
    /// Its address in its own list of peers, if it advertises another one. Releases up to 0.6.0
    /// neither send this nor pass it on.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub(crate) listed_address: Option<String>,
    /// A random id of its data. A member with another one has forgotten its votes.
    pub(crate) disk: u64,
    /// Grows with each start of the member.
    pub(crate) start: u64,
    /// Its [`Command::VERSION`](crate::Command::VERSION).
    pub(crate) version: u32,
    /// The newest format that it knows. Release 0.4.0 neither sends this nor passes it on.
    #[serde(default)]
    pub(crate) format: u8,
}

impl Contact {
    pub(crate) fn contradicts(&self, disk: u64) -> bool {
        self.disk != 0 && disk != 0 && self.disk != disk
    }

    /// Takes over what is newer in `other`. The first disk id stays.
    pub(crate) fn merge(&mut self, other: &Self) {
        if self.contradicts(other.disk) {
            return;
        }
        let is_newer = other.start > self.start;
        if !other.address.is_empty() && (is_newer || self.address.is_empty()) {
            self.address.clone_from(&other.address);
        }
        if is_newer || other.start == self.start && self.listed_address.is_none() {
            self.listed_address.clone_from(&other.listed_address);
        }
        if is_newer {
            (self.start, self.version, self.format) = (other.start, other.version, other.format);
        } else if other.start == self.start {
            self.format = self.format.max(other.format);
        }
        self.disk = self.disk.max(other.disk);
    }
}

#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub(crate) struct Identity {
    /// 0 until the cluster has committed its id, or has welcomed this node.
    pub(crate) cluster: u64,
    /// 0 until the cluster has assigned one.
    pub(crate) id: u64,
    pub(crate) own: Contact,
    /// The fixed list of first members, by which one that starts late recognises its cluster.
    pub(crate) founders: Vec<String>,
    pub(crate) others: Contacts,
    pub(crate) removed: bool,
    /// The [`Command::name`](crate::Command::name) of the data. Release 0.4.0 stored none.
    pub(crate) program: Option<String>,
    /// The id of a cluster that was here first, and for which this node has stopped.
    pub(crate) earlier_cluster: Option<u64>,
    /// True if a member of the earlier cluster knows this node with another disk.
    #[serde(default)]
    pub(crate) has_lost_disk: bool,
    /// The index at which the state has differed from that of a majority.
    pub(crate) differs_at: Option<u64>,
    /// The ids of the clusters whose data the operator has given up.
    #[serde(default)]
    pub(crate) abandoned: BTreeSet<u64>,
    /// Their addresses. Members that join later learn them too.
    #[serde(default)]
    pub(crate) removed_founders: BTreeSet<String>,
    /// True after the switch to [`WRITES_FORMAT`]. It is stored as the record's first byte, so that
    /// release 0.4.0 refuses the file from then on.
    #[serde(skip)]
    pub(crate) logs_writes: bool,
}

impl Identity {
    pub(crate) fn new(id: u64, disk: u64) -> Self {
        Self { id, own: Contact { disk, ..Contact::default() }, ..Self::default() }
    }

    pub(crate) fn load(engines: &Engines) -> Result<Self> {
        match engines.raft.get(KEY).and_then(|record| record.split_first()) {
            Some((&format @ (COMMANDS_FORMAT | WRITES_FORMAT), json)) => {
                serde_json::from_slice(json)
                    .map(|it| Self { logs_writes: format == WRITES_FORMAT, ..it })
                    .map_err(|error| Error::Damaged(format!("invalid node identity: {error}")))
            }
            Some((found, _)) => Err(Error::Config(format!(
                "unsupported data format {found} (this program supports up to {WRITES_FORMAT})"
            ))),
            None => Err(Error::Config("not a node data file".into())),
        }
    }

    pub(crate) fn format(&self) -> u8 {
        if self.logs_writes { WRITES_FORMAT } else { COMMANDS_FORMAT }
    }

    pub(crate) fn save(&self, batches: &mut Batches) {
        let json = serde_json::to_vec(self).unwrap_or_default();
        batches.raft.put(KEY.into(), [&[self.format()], &json[..]].concat().into());
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_listed_address_holds_until_the_next_start_even_if_an_old_release_drops_it() {
        let mut known = Contact::default();
        let listed = Some("db1:7100");
        for (start, heard, expected) in [
            (1, None, None),
            (1, listed, listed),
            (1, None, listed),
            (2, None, None),
            (1, listed, None),
        ] {
            let listed_address = heard.map(String::from);
            known.merge(&Contact { start, listed_address, ..Contact::default() });
            assert_eq!(known.listed_address.as_deref(), expected);
        }
    }
}
