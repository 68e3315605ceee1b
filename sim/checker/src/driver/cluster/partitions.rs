//! Partitions, and the disconnection that takes the place of a crash in a Raft that saves nothing.

use raft_recording::Action;

use super::Cluster;

impl Cluster<'_> {
    /// Cuts the network. The peers that are in no group form one more group.
    pub(in crate::driver) fn partition(&mut self, groups: &[Vec<u64>]) {
        self.network.partition(groups);
        let rest = self.ids().filter(|id| !groups.iter().any(|group| group.contains(id))).collect();
        self.groups = [groups, &[rest]].concat();
        self.record_groups();
    }

    /// Ends all cuts. Held messages stay held.
    pub(in crate::driver) fn reconnect(&mut self) {
        self.network.heal();
        self.groups.clear();
        self.record_groups();
    }

    /// Like a crash, a disconnection outlasts partitions and their ends.
    pub(super) fn set_disconnected(&mut self, id: u64, is_disconnected: bool) {
        if self.peer(id).is_disconnected != is_disconnected {
            self.peer_mut(id).is_disconnected = is_disconnected;
            self.record_groups();
        }
    }

    fn record_groups(&mut self) {
        let alone: Vec<u64> = self.ids().filter(|&id| self.peer(id).is_disconnected).collect();
        let mut groups = match self.groups.is_empty() {
            true if alone.is_empty() => return self.record(Action::Heal),
            true => vec![self.ids().collect()],
            false => self.groups.clone(),
        };
        groups.iter_mut().for_each(|group| group.retain(|id| !alone.contains(id)));
        groups.retain(|group| !group.is_empty());
        groups.extend(alone.into_iter().map(|id| vec![id]));
        groups.iter_mut().flatten().for_each(|id| *id = self.number(*id));
        self.record(Action::Partition { groups });
    }
}
