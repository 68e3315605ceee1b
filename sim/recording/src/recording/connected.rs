//! Follows which peers of a recording run and reach each other.

use super::Action;

/// The peers have the user's numbers.
#[derive(Clone, Debug)]
pub(super) struct Connected {
    all: Vec<u64>,
    down: Vec<u64>,
    groups: Vec<Vec<u64>>,
}

impl Connected {
    pub(super) fn new(peers: &[u64]) -> Self {
        Self { all: peers.to_vec(), down: Vec::new(), groups: vec![peers.to_vec()] }
    }

    /// Returns true if the line is about a peer's start or crash, or about the network.
    pub(super) fn follow(&mut self, action: &Action) -> bool {
        match action {
            Action::Start { peer } => self.down.retain(|down| down != peer),
            Action::Crash { peer, .. } if !self.down.contains(peer) => self.down.push(*peer),
            Action::Partition { groups } => self.groups.clone_from(groups),
            Action::Heal => self.groups = vec![self.all.clone()],
            Action::Case => *self = Self::new(&self.all),
            _ => return false,
        }
        true
    }

    /// The largest group of running peers that reach each other.
    pub(super) fn group(&self) -> Vec<u64> {
        let running = |group: &Vec<u64>| -> Vec<u64> {
            let members = self.all.iter().filter(|peer| group.contains(peer));
            members.filter(|peer| !self.down.contains(peer)).copied().collect()
        };
        self.groups.iter().map(running).max_by_key(Vec::len).unwrap_or_default()
    }
}
