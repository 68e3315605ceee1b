//! Messages in flight, and cut links.

use std::collections::{BTreeSet, VecDeque};

/// `overflow` drops a message if more than this number are in flight.
const CAPACITY: usize = 400;

/// A network that delivers the messages `M` when the test says so.
#[derive(Clone, Debug)]
pub struct Network<M> {
    in_flight: VecDeque<M>,
    /// The cut links, from sender to receiver.
    cut: BTreeSet<(u64, u64)>,
    /// The peers without any link.
    disconnected: BTreeSet<u64>,
}

impl<M> Default for Network<M> {
    fn default() -> Self {
        Self { in_flight: VecDeque::new(), cut: BTreeSet::new(), disconnected: BTreeSet::new() }
    }
}

impl<M> Network<M> {
    /// Returns true if there are no messages.
    pub fn is_empty(&self) -> bool {
        self.in_flight.is_empty()
    }

    /// Queues a message behind those in flight. The test decides when it arrives.
    pub fn send(&mut self, message: M) {
        self.in_flight.push_back(message);
    }

    /// Queues several messages in order.
    pub fn send_all(&mut self, messages: impl IntoIterator<Item = M>) {
        self.in_flight.extend(messages);
    }

    /// The messages in flight, oldest first.
    pub fn in_flight(&self) -> impl Iterator<Item = &M> {
        self.in_flight.iter()
    }

    /// Removes the messages that `select` accepts. It sees each message once, oldest first.
    pub fn take_all(&mut self, select: impl FnMut(&M) -> bool) -> Vec<M> {
        let (taken, left): (Vec<_>, Vec<_>) = self.in_flight.drain(..).partition(select);
        self.in_flight.extend(left);
        taken
    }

    /// Removes the oldest message.
    pub fn take_oldest(&mut self) -> Option<M> {
        self.in_flight.pop_front()
    }

    /// Removes the message at position `pick`, modulo the number of messages in flight.
    pub fn take(&mut self, pick: usize) -> Option<M> {
        let place = pick.checked_rem(self.in_flight.len())?;
        self.in_flight.remove(place)
    }

    /// Like `take`, but only if more than `CAPACITY` messages are in flight.
    pub fn overflow(&mut self, pick: usize) -> Option<M> {
        if self.in_flight.len() > CAPACITY { self.take(pick) } else { None }
    }

    /// Returns true if the link is not cut and both peers are connected.
    pub fn carries(&self, from: u64, to: u64) -> bool {
        let connected = |id| !self.disconnected.contains(&id);
        connected(from) && connected(to) && !self.cut.contains(&(from, to))
    }

    /// Cuts the links from the peers in `group` to all other peers, and the links back unless
    /// `one_way` is true.
    pub fn isolate(&mut self, peers: &[u64], group: impl Fn(u64) -> bool, one_way: bool) {
        for (&from, &to) in peers.iter().flat_map(|from| peers.iter().map(move |to| (from, to))) {
            if group(from) != group(to) && (group(from) || !one_way) {
                self.cut.insert((from, to));
            }
        }
    }

    /// Cuts one link in one direction.
    pub fn cut(&mut self, from: u64, to: u64) {
        self.cut.insert((from, to));
    }

    /// Cuts all links between two groups in both directions.
    pub fn separate(&mut self, some: &[u64], others: &[u64]) {
        for &one in some {
            self.cut.extend(others.iter().flat_map(|&other| [(one, other), (other, one)]));
        }
    }

    /// Cuts all links of these peers, including the links between them.
    pub fn disconnect(&mut self, peers: &[u64]) {
        self.disconnected.extend(peers);
    }

    /// Repairs all links.
    pub fn heal(&mut self) {
        self.cut.clear();
        self.disconnected.clear();
    }
}
