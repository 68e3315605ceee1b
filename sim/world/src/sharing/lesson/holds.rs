//! Tells whether a [`Check`] holds in a world.

use raft_core::proto::metapb;
use raft_core::{ProgressState, StateRole};
use raft_kv::{Peer, key_layout};
use raft_model::scenario::{Outcome, Reply, Role};

use super::{Check, On, PeerRole, RequestState, Sending};
use crate::world::World;
use crate::world::client::Request;
use crate::world::hardware::EventBuffer;

impl Check {
    /// Returns true if the condition holds now.
    pub fn holds(&self, world: &World) -> bool {
        match self {
            Self::Violation { rule } => world
                .violations()
                .iter()
                .any(|violation| rule.as_ref().is_none_or(|rule| violation.invariant.id() == rule)),
            Self::Time { at_least_us } => world.now_us() >= *at_least_us,
            Self::All { of } => of.iter().all(|check| check.holds(world)),
            Self::Any { of } => of.iter().any(|check| check.holds(world)),
            Self::Not { check } => !check.holds(world),
            Self::Value { key, value, on } => has_value(world, key, value.as_deref(), *on),
            Self::Read { key, value } => last_read(world, key).as_ref() == Some(value),
            Self::Requests { state, at_least, at_most } => {
                let requests = world.requests().filter(|request| state.is_of(request));
                within(requests.count() as u64, *at_least, *at_most)
            }
            Self::Unanswered { peer, for_us } => world.requests().any(|request| {
                let is_read = matches!(request.op, raft_model::scenario::Op::Get { .. });
                is_read
                    && request.only == Some(*peer)
                    && request.outcome.is_none()
                    && world.now_us().saturating_sub(request.invoked_us) >= *for_us
            }),
            Self::Cut { from, to } => !world.is_connected(*from, *to),
            Self::Up { peer } => world.node(*peer).is_some_and(crate::world::hardware::Node::is_up),
            Self::Down { peer } => world.node(*peer).is_some_and(|node| !node.is_up()),
            Self::Started { peer, at_least } => {
                // The lower 32 bits count starts. The upper 32 bits count power cuts.
                let starts = world.node(*peer).map_or(0, |node| node.incarnation() & 0xffff_ffff);
                starts >= *at_least
            }
            _ => self.holds_of_peers(world),
        }
    }

    /// Checks conditions on a single peer.
    fn holds_of_peers(&self, world: &World) -> bool {
        match self {
            Self::Leads { peer } => role(world, *peer) == Some(StateRole::Leader),
            Self::Role { peer, role: wanted } => role(world, *peer) == Some(wanted.state()),
            Self::Committed { peer, at_least } => {
                of_peer(world, *peer, |peer| peer.raft().log().committed() >= *at_least)
            }
            Self::Uncommitted { peer, at_least } => of_peer(world, *peer, |peer| {
                let log = peer.raft().log();
                log.last_index().saturating_sub(log.committed()) >= *at_least
            }),
            Self::Behind { peer, at_least } => of_peer(world, *peer, |peer| {
                longest(world).saturating_sub(peer.raft().log().last_index()) >= *at_least
            }),
            Self::Entry { peer, index, term } => of_peer(world, *peer, |peer| {
                let log = peer.raft().log();
                *index <= log.last_index() && log.term(*index).is_ok_and(|found| found == *term)
            }),
            Self::LastEntry { peer, index, term } => of_peer(world, *peer, |peer| {
                peer.raft().log().last_id().is_ok_and(|id| (id.index, id.term) == (*index, *term))
            }),
            Self::Voted { peer, candidate } => {
                of_peer(world, *peer, |peer| peer.raft().vote() == *candidate)
            }
            Self::Truncated { peer, at_least } => {
                of_peer(world, *peer, |peer| peer.storage().truncated().index >= *at_least)
            }
            Self::Term { peer: Some(peer), at_least, at_most } => {
                of_peer(world, *peer, |peer| within(peer.raft().term(), *at_least, *at_most))
            }
            _ => self.holds_of_the_cluster(world),
        }
    }

    /// Checks conditions that need several peers.
    fn holds_of_the_cluster(&self, world: &World) -> bool {
        match self {
            Self::Leader => is_followed(world),
            Self::Leaders { at_least, at_most } => {
                let leads = |peer: &&Peer<EventBuffer>| peer.raft().role() == StateRole::Leader;
                within(peers(world).filter(leads).count() as u64, *at_least, *at_most)
            }
            Self::SplitVote { at_least } => is_split(world, *at_least),
            Self::Term { at_least, at_most, .. } => {
                let terms = peers(world).map(|peer| peer.raft().term());
                within(terms.max().unwrap_or(0), *at_least, *at_most)
            }
            Self::Agree => agree(world),
            Self::Sending { to, by } => leader(world).is_some_and(|leader| {
                // A store that was removed and added again has a peer with a new id.
                let at = |peer: &&metapb::Peer| peer.store_id == *to;
                let peer = leader.region().peers.iter().find(at);
                let progress = peer.and_then(|peer| leader.raft().progress(peer.id));
                progress.is_some_and(|progress| progress.state == by.state())
            }),
            Self::Member { store, role } => {
                leader(world).is_some_and(|leader| member(leader, *store) == *role)
            }
            Self::Joint => leader(world).is_some_and(|leader| {
                !leader.raft().tracker().conf_state().voters_outgoing.is_empty()
            }),
            _ => false,
        }
    }
}

impl PeerRole {
    fn state(self) -> StateRole {
        match self {
            Self::Follower => StateRole::Follower,
            Self::PreCandidate => StateRole::PreCandidate,
            Self::Candidate => StateRole::Candidate,
            Self::Leader => StateRole::Leader,
        }
    }
}

impl Sending {
    fn state(self) -> ProgressState {
        match self {
            Self::Probe => ProgressState::Probe,
            Self::Replicate => ProgressState::Replicate,
            Self::Snapshot => ProgressState::Snapshot,
        }
    }
}

impl RequestState {
    fn is_of(self, request: &Request) -> bool {
        self == match request.outcome {
            None => Self::Waiting,
            Some(Outcome::Done(_)) => Self::Done,
            Some(Outcome::Refused(_)) => Self::Refused,
            Some(Outcome::Unknown) => Self::Unknown,
        }
    }
}

fn within(number: u64, at_least: u64, at_most: Option<u64>) -> bool {
    number >= at_least && at_most.is_none_or(|at_most| number <= at_most)
}

/// The peers that run.
fn peers(world: &World) -> impl Iterator<Item = &Peer<EventBuffer>> {
    world.nodes().filter_map(|(_, node)| node.peer())
}

fn of_peer(world: &World, id: u64, check: impl FnOnce(&Peer<EventBuffer>) -> bool) -> bool {
    world.node(id).and_then(crate::world::hardware::Node::peer).is_some_and(check)
}

fn role(world: &World, id: u64) -> Option<StateRole> {
    world.node(id)?.peer().map(|peer| peer.raft().role())
}

fn leader(world: &World) -> Option<&Peer<EventBuffer>> {
    world.node(world.leader()?)?.peer()
}

/// Returns true if a majority of the voters follow the leader, in each half of a joint
/// configuration.
fn is_followed(world: &World) -> bool {
    let Some(leader) = leader(world).map(Peer::raft) else { return false };
    let follows = |&&id: &&u64| {
        peers(world).map(Peer::raft).any(|peer| {
            peer.id() == id && peer.leader() == leader.id() && peer.term() == leader.term()
        })
    };
    let most = |voters: &[u64]| voters.iter().filter(follows).count() * 2 > voters.len();
    let members = leader.tracker().conf_state();
    most(&members.voters) && (members.voters_outgoing.is_empty() || most(&members.voters_outgoing))
}

fn is_split(world: &World, at_least: u64) -> bool {
    let count = |role: StateRole, term: u64| {
        let has =
            |peer: &&Peer<EventBuffer>| (peer.raft().role(), peer.raft().term()) == (role, term);
        peers(world).filter(has).count() as u64
    };
    peers(world).map(|peer| peer.raft().term()).any(|term| {
        let candidates = count(StateRole::Candidate, term);
        candidates >= at_least.max(1) && count(StateRole::Leader, term) == 0
    })
}

fn longest(world: &World) -> u64 {
    peers(world).map(|peer| peer.raft().log().last_index()).max().unwrap_or(0)
}

fn agree(world: &World) -> bool {
    let state = |peer: &Peer<EventBuffer>| {
        let (raft, log) = (peer.raft(), peer.raft().log());
        (raft.term(), log.last_index(), log.last_term().ok(), log.committed())
    };
    let mut states = peers(world).map(state);
    let first = states.next();
    first.is_some() && states.all(|state| Some(state) == first)
}

fn member(leader: &Peer<EventBuffer>, store: u64) -> Role {
    let members = leader.raft().tracker().conf_state();
    let has = |ids: &[u64]| {
        ids.iter()
            .any(|&id| leader.region().peers.iter().any(|p| p.id == id && p.store_id == store))
    };
    if has(&members.voters) {
        Role::Voter
    } else if has(&members.learners) || has(&members.learners_next) {
        Role::Learner
    } else {
        Role::Gone
    }
}

fn has_value(world: &World, key: &str, value: Option<&str>, on: On) -> bool {
    let name = key_layout::data("default", key.as_bytes());
    let has = |peer: &Peer<EventBuffer>| {
        peer.kv().get(&name).map(|bytes| &bytes[..]) == value.map(str::as_bytes)
    };
    match on {
        On::Peer { peer } => of_peer(world, peer, has),
        On::All => peers(world).next().is_some() && peers(world).all(has),
        On::Majority => {
            let holders = world.nodes().filter(|(_, node)| !node.disk().raft.is_empty()).count();
            peers(world).filter(|peer| has(peer)).count() * 2 > holders
        }
    }
}

/// The result of the last completed read of a key.
fn last_read(world: &World, key: &str) -> Option<Option<String>> {
    let read = |request: &Request| match (&request.op, &request.outcome) {
        (
            raft_model::scenario::Op::Get { key: asked },
            Some(Outcome::Done(Reply::Value(value))),
        ) if asked == key => Some((request.ended_us, value.clone())),
        _ => None,
    };
    world.requests().filter_map(read).max_by_key(|(ended_us, _)| *ended_us).map(|(_, value)| value)
}
