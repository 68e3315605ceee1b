//! An action on the cluster from outside, such as a fault or a client's request.

use serde::{Deserialize, Serialize};

use crate::input::bounded;
use crate::scenario::faults::{
    ClientFault, ClockFault, CrashPoint, DiskFault, FlightFault, LinkFault, Links, ProcessFault,
};
use crate::scenario::message_filter::MessageFilter;
use crate::scenario::new_settings::NewSettings;
use crate::scenario::{
    HOUR_US, Op, PEERS_MAX, Quantity, STORES_MAX, ScenarioError, in_range, validate_key,
};
use crate::sorting;

const WAYS_MAX: usize = STORES_MAX * STORES_MAX;

/// An action on the cluster from outside, such as a fault or a client's request.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "snake_case", deny_unknown_fields)]
pub enum Command {
    /// Stops a peer at once. Writes that its disk has not finished are lost. The command does
    /// nothing if the peer is down.
    Crash {
        /// The id of the peer, from 1.
        peer: u64,
    },
    /// Stops a peer at this point of its next write. If the peer crashes earlier, the command is
    /// cancelled.
    CrashAt {
        /// The id of the peer, from 1.
        peer: u64,
        /// The point of the write.
        point: CrashPoint,
    },
    /// Pauses a peer. Up to 1,000 messages and requests and 100 ticks wait for the peer. Writes
    /// that its disk has begun still become durable.
    Pause {
        /// The id of the peer, from 1.
        peer: u64,
    },
    /// Resumes a paused peer. It gets all waiting input at once, in the order of arrival.
    Resume {
        /// The id of the peer, from 1.
        peer: u64,
    },
    /// Changes a machine's clock. The change survives restarts.
    Clock {
        /// The id of the peer, from 1.
        peer: u64,
        /// The change to apply.
        fault: ClockFault,
    },
    /// Changes a machine's disk.
    Disk {
        /// The id of the peer, from 1.
        peer: u64,
        /// The change to apply.
        fault: DiskFault,
    },
    /// Starts a peer from its disk. The command does nothing if the peer is up.
    Restart {
        /// The id of the peer, from 1.
        peer: u64,
    },
    /// Cuts every link between peers of different groups, in both directions. All peers that are in
    /// no group form one more group. The command replaces an earlier partition.
    Partition {
        /// The ids of the peers in each group.
        #[serde(deserialize_with = "bounded::lists::<_, STORES_MAX>")]
        groups: Vec<Vec<u64>>,
    },
    /// Cuts every link except these. The command replaces an earlier partition.
    OnlyLinks {
        /// The links that stay open, as sender and receiver.
        #[serde(deserialize_with = "bounded::list::<_, _, WAYS_MAX>")]
        ways: Vec<(u64, u64)>,
    },
    /// Repairs every link that is cut or clogged. Messages that waited arrive at once. Loss, copies
    /// and delays stay as they are.
    Heal,
    /// Ends all faults. Links, clocks and disks work again, message filters end, requests of
    /// clients arrive once, stalled peers resume, and peers that are down start. Lost data stays
    /// lost.
    HealAll,
    /// Makes a peer's election timer fire now.
    Campaign {
        /// The id of the peer, from 1.
        peer: u64,
    },
    /// Changes the share of messages that every link loses.
    SetLoss {
        /// The share of lost messages, in thousandths.
        permille: u32,
    },
    /// Changes how some links treat messages.
    Link {
        /// The links that change.
        on: Links,
        /// The new behaviour of the links.
        fault: LinkFault,
    },
    /// Changes one message on its way. The command does nothing if the message has arrived or was
    /// lost.
    Flight {
        /// The number of the message.
        id: u64,
        /// The change to apply.
        fault: FlightFault,
    },
    /// Adds a filter for messages that are sent from now on. If several filters match a message,
    /// the first one decides. Filters are numbered from 1, in the order in which they are added.
    Rule {
        /// The filter.
        rule: MessageFilter,
    },
    /// Removes message filters. Messages that they held arrive at once.
    ClearRules {
        /// The filter to remove. None means all.
        #[serde(default, skip_serializing_if = "Option::is_none")]
        id: Option<u64>,
    },
    /// Changes how messages between clients and peers travel.
    Clients {
        /// The change to apply.
        fault: ClientFault,
    },
    /// A client sends a request. Without sessions, the client does not wait for the answers to its
    /// earlier requests.
    Request {
        /// The number of the client, from 0. Each client remembers its own leader.
        #[serde(default)]
        client: u64,
        /// The operation on the store.
        op: Op,
        /// The only peer to ask. None means that the client looks for the leader.
        #[serde(default)]
        to: Option<u64>,
    },
    /// Starts or stops the regular client, which writes one key after the other and pauses after
    /// each write.
    WriteEvery {
        /// The pause. 0 means that the client stops.
        every_us: u64,
        /// The keys to write. None means [`REGULAR_KEYS`].
        #[serde(default, skip_serializing_if = "Vec::is_empty")]
        #[serde(deserialize_with = "bounded::list::<_, _, REGULAR_KEYS_MAX>")]
        keys: Vec<String>,
    },
    /// Adds a peer as a learner, and promotes it when it has caught up. The command waits for a
    /// leader as long as necessary. A request that changes the role of this peer cancels it.
    AddPeer {
        /// A machine, or the next free id: then a new machine starts.
        peer: u64,
    },
    /// Changes settings of all machines in the same instant. The command does nothing if the
    /// result would be invalid, such as a heartbeat that is slower than the election time-out.
    Configure(Box<NewSettings>),
}

/// The number of possible clients. Client numbers start at 0.
pub const CLIENTS_MAX: u64 = 1_000;
/// The keys of the regular client, unless a command names others.
pub const REGULAR_KEYS: [&str; 3] = ["x", "y", "z"];
const REGULAR_KEYS_MAX: usize = 16;

impl ProcessFault {
    /// The command with this effect on `peer`.
    pub fn command(self, peer: u64) -> Command {
        match self {
            Self::Crash => Command::Crash { peer },
            Self::Restart => Command::Restart { peer },
            Self::Pause => Command::Pause { peer },
            Self::Resume => Command::Resume { peer },
            Self::Campaign => Command::Campaign { peer },
        }
    }
}

impl Command {
    /// The peer of this command, if it concerns exactly one.
    pub fn peer(&self) -> Option<u64> {
        match self {
            Self::Crash { peer }
            | Self::CrashAt { peer, .. }
            | Self::Pause { peer }
            | Self::Resume { peer }
            | Self::Clock { peer, .. }
            | Self::Disk { peer, .. }
            | Self::Restart { peer }
            | Self::AddPeer { peer }
            | Self::Campaign { peer } => Some(*peer),
            Self::Partition { .. }
            | Self::OnlyLinks { .. }
            | Self::Heal
            | Self::HealAll
            | Self::SetLoss { .. }
            | Self::Link { .. }
            | Self::Flight { .. }
            | Self::Rule { .. }
            | Self::ClearRules { .. }
            | Self::Clients { .. }
            | Self::Request { .. }
            | Self::Configure(_)
            | Self::WriteEvery { .. } => None,
        }
    }

    /// The number of stores after this command, in a cluster that had `stores` before it.
    pub fn stores_after(&self, stores: u64) -> u64 {
        match self {
            Self::AddPeer { peer } if *peer == stores + 1 => PEERS_MAX.min(*peer),
            _ => stores,
        }
    }

    /// A request of client 0 to the leader.
    pub fn request(op: Op) -> Self {
        Self::Request { client: 0, op, to: None }
    }

    /// Lets the regular client write [`REGULAR_KEYS`], or stops it with 0.
    pub fn write_every(every_us: u64) -> Self {
        Self::WriteEvery { every_us, keys: Vec::new() }
    }

    /// Cuts off a peer from all others.
    pub fn isolate(peer: u64) -> Self {
        Self::Partition { groups: vec![vec![peer]] }
    }

    /// Splits the cluster into two halves that are connected only by `middle`.
    pub fn bridge(left: &[u64], middle: u64, right: &[u64]) -> Self {
        let half = |side: &[u64]| {
            let members: Vec<u64> = side.iter().copied().chain([middle]).collect();
            pairs(&members)
        };
        let mut ways = half(left);
        ways.extend(half(right));
        Self::OnlyLinks { ways }
    }

    /// Connects each peer only with its two neighbours.
    pub fn ring(peers: u64) -> Self {
        let both = |a: u64| [(a, a % peers + 1), (a % peers + 1, a)];
        let mut ways: Vec<_> = (1..=peers).flat_map(both).filter(|(a, b)| a != b).collect();
        sorting::sort(&mut ways);
        // In a ring of two peers, both neighbours are the same peer.
        ways.dedup();
        Self::OnlyLinks { ways }
    }

    /// Checks the values of the command for a cluster of `peers` peers.
    ///
    /// # Errors
    /// Returns the first value that is not valid.
    pub fn validate(&self, peers: u64) -> Result<(), ScenarioError> {
        let known = |id: u64| {
            if (1..=peers).contains(&id) { Ok(()) } else { Err(ScenarioError::NoPeer(id)) }
        };
        match self {
            Self::AddPeer { peer } if *peer == peers + 1 => {
                in_range(Quantity::NumberOfStores, *peer, 1, PEERS_MAX)
            }
            Self::AddPeer { peer }
            | Self::Crash { peer }
            | Self::CrashAt { peer, .. }
            | Self::Pause { peer }
            | Self::Resume { peer }
            | Self::Restart { peer }
            | Self::Campaign { peer } => known(*peer),
            Self::Clock { peer, fault } => known(*peer).and_then(|()| fault.validate()),
            Self::Disk { peer, fault } => known(*peer).and_then(|()| fault.validate()),
            Self::Partition { groups } => {
                let mut seen = Vec::new();
                for &id in groups.iter().flatten() {
                    known(id)?;
                    if seen.contains(&id) {
                        return Err(ScenarioError::TwoGroups(id));
                    }
                    seen.push(id);
                }
                Ok(())
            }
            Self::OnlyLinks { ways } => {
                in_range(Quantity::NumberOfWays, ways.len() as u64, 0, peers * peers)?;
                ways.iter().try_for_each(|&(from, to)| known(from).and_then(|()| known(to)))
            }
            Self::Heal | Self::HealAll | Self::ClearRules { .. } => Ok(()),
            Self::SetLoss { permille } => in_range(Quantity::Loss, (*permille).into(), 0, 1_000),
            Self::Link { on, fault } => on.validate(known).and_then(|()| fault.validate()),
            Self::Flight { fault, .. } => fault.validate(),
            Self::Rule { rule } => rule.validate(known),
            Self::Clients { fault } => fault.validate(),
            Self::Request { client, op, to } => {
                in_range(Quantity::Client, *client, 0, CLIENTS_MAX - 1)?;
                to.map_or(Ok(()), known)?;
                op.validate(peers)
            }
            Self::Configure(new) => new.validate(),
            Self::WriteEvery { every_us, keys } => {
                in_range(Quantity::PauseBetweenWrites, *every_us, 0, HOUR_US)?;
                in_range(Quantity::NumberOfKeys, keys.len() as u64, 0, REGULAR_KEYS_MAX as u64)?;
                keys.iter().try_for_each(|key| validate_key(key))
            }
        }
    }
}

/// The links between any two members, in both directions.
fn pairs(members: &[u64]) -> Vec<(u64, u64)> {
    let others = |&a: &u64| members.iter().filter(move |&&b| a != b).map(move |&b| (a, b));
    members.iter().flat_map(others).collect()
}

#[cfg(test)]
mod tests {
    use super::*;

    fn ways(command: Command) -> Vec<(u64, u64)> {
        match command {
            Command::OnlyLinks { ways } => ways,
            other => panic!("{other:?}"),
        }
    }

    #[test]
    fn a_ring_leaves_each_peer_its_two_neighbours() {
        let five = ways(Command::ring(5));
        assert_eq!(five.len(), 10);
        let of_one: Vec<_> = five.iter().filter(|(from, _)| *from == 1).collect();
        assert_eq!(of_one, [&(1, 2), &(1, 5)]);
        assert_eq!(ways(Command::ring(2)), [(1, 2), (2, 1)]);
        assert_eq!(ways(Command::ring(1)), []);
    }

    #[test]
    fn a_bridge_joins_its_halves_by_one_peer() {
        let open = ways(Command::bridge(&[1, 2], 3, &[4, 5]));
        assert!(open.contains(&(1, 3)) && open.contains(&(3, 5)) && open.contains(&(4, 5)));
        assert!(!open.contains(&(1, 4)) && !open.contains(&(5, 2)));
    }

    #[test]
    fn a_command_that_does_not_fit_the_cluster_is_refused_by_name() {
        use crate::scenario::Span;
        let refused = |command: Command| command.validate(3).unwrap_err().to_string();
        let cut = |on| Command::Link { on, fault: LinkFault::Cut };
        assert!(refused(cut(Links::One { from: 1, to: 4 })).contains("no peer 4"));
        assert!(refused(cut(Links::Of { peer: 0 })).contains("no peer 0"));
        assert!(refused(Command::OnlyLinks { ways: vec![(1, 2), (2, 9)] }).contains("no peer 9"));
        assert!(
            refused(Command::OnlyLinks { ways: vec![(1, 2); 10] })
                .contains(&Quantity::NumberOfWays.to_string())
        );
        let link = |fault| Command::Link { on: Links::All, fault };
        let never = Span { min_us: 0, max_us: 0 };
        assert!(refused(link(LinkFault::Delay { span: never })).contains("delay"));
        assert!(refused(link(LinkFault::Loss { permille: 1_001 })).contains("loss"));
        assert!(refused(link(LinkFault::Tail { permille: 1, max_us: 0 })).contains("extra delay"));
        let clock = |fault| Command::Clock { peer: 1, fault };
        assert!(refused(clock(ClockFault::Rate { permille: 0 })).contains("clock rate"));
        assert!(refused(clock(ClockFault::Jump { ticks: 0 })).contains("clock jump"));
        let slow = DiskFault::Slow { sync: never };
        assert!(refused(Command::Disk { peer: 1, fault: slow }).contains("disk sync"));
        let storm = ClientFault::Storm { copies: 101 };
        assert!(refused(Command::Clients { fault: storm }).contains("copies"));
        let op = Op::Get { key: "k".into() };
        let request = Command::Request { client: CLIENTS_MAX, op, to: None };
        assert!(refused(request).contains("client"));
        assert!(refused(Command::Pause { peer: 4 }).contains("no peer 4"));
    }
}
