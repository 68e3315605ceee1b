//! The command line of a peer, and the ids and addresses that a user types.

use std::collections::BTreeMap;
use std::path::PathBuf;

use raft_node::{Options, Start};

use crate::Result;

pub(crate) const USAGE: &str = "usage: tcp [--data FOLDER] [--new | --join] ID ADDRESS...";

pub(crate) struct Arguments {
    pub(crate) id: u64,
    /// The addresses by id. The address of this peer is always among them.
    pub(crate) addresses: BTreeMap<u64, String>,
    pub(crate) folder: PathBuf,
    /// Wait until a running cluster adds this peer.
    pub(crate) join: bool,
    /// Create the journal of a new cluster, and exit.
    pub(crate) new: bool,
}

impl Arguments {
    pub(crate) fn parse(args: &[String]) -> Result<Self> {
        let (mut folder, mut join, mut words) = ("raft-data", false, Vec::new());
        let (mut new, mut args) = (false, args.iter().map(String::as_str));
        while let Some(arg) = args.next() {
            match arg {
                "--data" => folder = args.next().ok_or("--data requires a folder")?,
                "--join" => join = true,
                "--new" => new = true,
                _ if arg.starts_with('-') => return Err(format!("unknown option {arg}").into()),
                _ => words.push(arg),
            }
        }
        let [id, list @ ..] = words.as_slice() else { return Err("missing peer id".into()) };
        let id = parse_id(id)?;
        if new && (id != 1 || join) {
            return Err("only peer 1 takes --new, and not with --join".into());
        }
        let first_id = if list.len() == 1 { id } else { 1 };
        let mut addresses = BTreeMap::new();
        for (id, &address) in (first_id..=u64::MAX).zip(list) {
            if port_of(address)? != 0 && addresses.values().any(|other| other == address) {
                return Err(format!("duplicate peer address {address}").into());
            }
            addresses.insert(id, address.to_owned());
        }
        if !addresses.contains_key(&id) {
            return Err(format!("missing address for peer {id}").into());
        }
        Ok(Self { id, addresses, folder: std::path::absolute(folder)?, join, new })
    }

    pub(crate) fn journal(&self) -> PathBuf {
        self.folder.join(self.file_name())
    }

    fn file_name(&self) -> String {
        format!("{}.journal", self.id)
    }

    pub(crate) fn options(&self) -> Result<Options> {
        let (journal, list) = (self.journal(), Vec::from_iter(self.addresses.values().cloned()));
        let start = match (journal.exists(), self.join, list.len()) {
            _ if self.new => Start::New,
            (false, true, _) | (true, _, 1) => Start::Wait(self.id),
            (false, false, 1) => {
                let advice = "pass the addresses of the others, --join, or --new";
                return Err(format!("{} does not exist: {advice}", journal.display()).into());
            }
            _ => Start::Fixed(self.id, list),
        };
        let mut options = Options::new(&self.folder, start);
        options.file_name = self.file_name();
        options.listen = self.addresses.get(&self.id).cloned();
        // This command line takes any address, and has no option for TLS.
        options.insecure = true;
        Ok(options)
    }
}

pub(crate) fn parse_id(text: &str) -> Result<u64> {
    let id = text.parse().ok().filter(|&id| id > 0);
    id.ok_or_else(|| format!("invalid id {text:?}: expected a positive integer").into())
}

/// Checks the form of an address and returns its port. It asks no name server, which could block.
pub(crate) fn port_of(address: &str) -> Result<u16> {
    let parts = address.rsplit_once(':').filter(|(host, _)| (1..=255).contains(&host.len()));
    let port = parts.and_then(|(_, port)| port.parse().ok());
    port.ok_or_else(|| format!("invalid address {address:?}: expected HOST:PORT").into())
}
