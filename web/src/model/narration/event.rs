//! One thing that happened in a run, with its reason.

use std::sync::Arc;

use raft_core::eraftpb::{Entry, EntryType};
use raft_core::{EntryId, Event, StateRole};
use raft_sim::recording::Observation;
use raft_sim::timeline::Timeline;
use raft_sim::{
    ClockFault, DiskFault, Happening, HappeningKind, LinkFault, Links, Node, Op, Outcome, Request,
    World, abridged,
};

use super::Importance;
use crate::model::entry_text::written_pair;
use crate::model::stores::{hearing, store_of, voters};

/// The maximum number of earlier happenings that are searched for votes and commit counts.
const SEARCHED: usize = 4_000;

/// How the addressed peer handles a client's write.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Reception {
    /// The peer leads.
    Taken,
    /// The peer is not the leader, and the client asks no other peer.
    Refused,
    /// The peer does not lead, and the client goes on to look for the leader.
    SentOn,
    /// The peer does not run.
    Unheard,
}

#[derive(Clone, Debug, PartialEq)]
pub enum NarrationEvent {
    /// The peers start without a leader.
    Begins {
        peers: usize,
    },
    /// The peers start from disks that an earlier run has left.
    Restored {
        peers: usize,
    },
    /// The user's client has read `key` at `peer`.
    Read {
        key: String,
        value: Option<String>,
        peer: u64,
    },
    /// A client asks `peer` to write `key`.
    Asked {
        key: String,
        value: String,
        peer: u64,
        reception: Reception,
    },
    /// An entry is on a majority. `written` has the key and the value if it writes one key.
    Committed {
        index: u64,
        written: Option<(String, String)>,
        holders: Vec<u64>,
        peers: usize,
        leader: u64,
        /// True if no invariant is broken, so the commit cannot be undone.
        safe: bool,
    },
    /// A leader has committed its first entry. This also commits the entries of earlier terms, up
    /// to index `older`.
    Inherited {
        leader: u64,
        older: u64,
    },
    /// A peer campaigns. It can reach `reach` voters, including itself. `again` is true if the
    /// election of the previous term had no winner.
    Campaigns {
        peer: u64,
        term: u64,
        only_asks: bool,
        again: bool,
        /// True if the peer campaigns because its election timer ran out.
        timed_out: bool,
        reach: usize,
        peers: usize,
    },
    Leads {
        peer: u64,
        term: u64,
        voters: Vec<u64>,
        peers: usize,
    },
    /// All peers that the leader can reach have the entry, but they are not a majority.
    Stuck {
        peer: u64,
        entry: EntryId,
        written: Option<(String, String)>,
        holders: Vec<u64>,
        peers: usize,
    },
    /// Entries of a later term have overwritten the log of `peer`, starting at `from`. `written`
    /// comes from a message or an earlier `Stuck` line, because the log no longer has the entry.
    Replaced {
        peer: u64,
        from: EntryId,
        written: Option<(String, String)>,
    },
    /// A write got no answer because `peer` is down. The client retries.
    Unanswered {
        key: String,
        value: String,
        peer: u64,
    },
    /// The client has given up on a write. If `taken` is true, the write may have taken effect.
    /// `refused_by` is set if the client asked only this peer, and the peer refused.
    GaveUp {
        key: String,
        value: String,
        taken: bool,
        refused_by: Option<u64>,
    },
    /// A leader becomes a follower, because it saw the higher `term` or lost its majority.
    SteppedDown {
        peer: u64,
        term: u64,
        lost_majority: bool,
    },
    Crashed {
        peer: u64,
        led: bool,
    },
    Restarted {
        peer: u64,
    },
    Paused {
        peer: u64,
    },
    Resumed {
        peer: u64,
    },
    /// The network is partitioned.
    Cut {
        groups: Vec<Vec<u64>>,
    },
    Healed,
    /// A fault of some links was set or repaired. `leader` was the leader at that time.
    Links {
        on: Links,
        fault: LinkFault,
        leader: Option<u64>,
    },
    /// Any other fault starts or ends.
    Changed(HappeningKind),
    /// An observation from a recording. Its reason is not known.
    Recorded(Arc<Observation>),
}

impl NarrationEvent {
    pub fn importance(&self) -> Importance {
        match self {
            Self::Begins { .. } => Importance::Background,
            Self::Asked { .. } => Importance::Request,
            Self::Recorded(observation) => {
                Importance::of_observation(observation).unwrap_or(Importance::Background)
            }
            // `RuleEnded` ranks low, unlike other changes of faults, because a message
            // filter can expire without an action of the user.
            Self::Committed { .. }
            | Self::Inherited { .. }
            | Self::Unanswered { .. }
            | Self::GaveUp { .. }
            | Self::Changed(HappeningKind::RuleEnded { .. }) => Importance::Progress,
            Self::Campaigns { .. } | Self::SteppedDown { .. } => Importance::Election,
            Self::Restored { .. }
            | Self::Read { .. }
            | Self::Leads { .. }
            | Self::Stuck { .. }
            | Self::Replaced { .. } => Importance::Major,
            _ => Importance::Fault,
        }
    }

    /// Converts a happening. Returns `None` if it is only a detail. The narration later fills in
    /// `again` of a campaign and `written` of a replaced entry.
    pub fn of(timeline: &Timeline, happening: &Happening) -> Option<Self> {
        let world = timeline.world();
        match &happening.what {
            HappeningKind::Recorded { observation, .. } => Importance::of_observation(observation)
                .map(|_| Self::Recorded(Arc::clone(observation))),
            HappeningKind::Role { .. } => Self::of_role(world, happening),
            HappeningKind::Invoked { .. }
            | HappeningKind::Committed { .. }
            | HappeningKind::Inside { .. }
            | HappeningKind::Unanswered { .. }
            | HappeningKind::Ended { .. } => Self::of_write(world, happening),
            _ => Self::of_fault(timeline, happening),
        }
    }

    /// Converts a happening that belongs to a write, from the request to the answer.
    fn of_write(world: &World, happening: &Happening) -> Option<Self> {
        Some(match &happening.what {
            HappeningKind::Invoked { op, request } => {
                let Op::Put { key, value } = &**op else { return None };
                let request = world.request(*request)?;
                let (peer, reception) = (request.target, reception(world, request));
                Self::Asked { key: key.clone(), value: abridged(value).into(), peer, reception }
            }
            HappeningKind::Committed {
                peer,
                from,
                last,
                by: Some(raft_core::CommitBasis::Counted),
                ..
            } => {
                let holders = holders(world, happening, *peer, last.index);
                let entry = entry(world, *last)?;
                if entry.data.is_empty() {
                    let is_first = entry.entry_type == i32::from(EntryType::EntryNormal);
                    return Self::of_first_entry(world, *peer, *from, last.index)
                        .filter(|_| is_first);
                }
                let (written, peers) = (written_pair(&entry), voters(world, *peer).len());
                let safe = world.violations().is_empty();
                Self::Committed { index: last.index, written, holders, peers, leader: *peer, safe }
            }
            HappeningKind::Inside { peer, event } => match &**event {
                Event::CommitCounted { .. } => return Self::of_stuck_entry(world, *peer, event),
                Event::Conflict { index, existing, .. } => {
                    let from = EntryId { index: *index, term: *existing };
                    let written = sent_entry(world, from).and_then(written_pair);
                    Self::Replaced { peer: *peer, from, written }
                }
                _ => return None,
            },
            HappeningKind::Unanswered { request, target, .. } => {
                let request = world.request(*request).filter(|request| request.only.is_none())?;
                let Op::Put { key, value } = &request.op else { return None };
                let (key, value) = (key.clone(), abridged(value).into());
                let is_down = !world.node(*target)?.is_up();
                is_down.then_some(Self::Unanswered { key, value, peer: *target })?
            }
            HappeningKind::Ended { request, outcome, .. } => {
                let request = world.request(*request)?;
                if let (Op::Get { key }, Outcome::Done(raft_sim::Reply::Value(value)), 0) =
                    (&request.op, &**outcome, request.client)
                {
                    let value = value.as_ref().map(|value| abridged(value).into());
                    return Some(Self::Read { key: key.clone(), value, peer: request.target });
                }
                let Op::Put { key, value } = &request.op else { return None };
                let taken = match &**outcome {
                    Outcome::Done(_) => return None,
                    Outcome::Refused(_) => false,
                    Outcome::Unknown => true,
                };
                let refused_by = request.only.filter(|_| !taken);
                Self::GaveUp { key: key.clone(), value: abridged(value).into(), taken, refused_by }
            }
            _ => return None,
        })
    }

    /// Returns `Inherited` if the commit of a new leader's first, empty entry also commits writes
    /// of an earlier leader. `from` is the commit index before this commit.
    fn of_first_entry(world: &World, leader: u64, from: u64, index: u64) -> Option<Self> {
        let logs = world.nodes().filter_map(|(_, node)| Some(node.peer()?.raft().log()));
        let mut logs = logs.filter(|log| log.committed() >= index);
        let left = logs.find_map(|log| log.slice(from + 1, index, u64::MAX).ok())?;
        let older = left.iter().rfind(|entry| !entry.data.is_empty())?.index;
        Some(Self::Inherited { leader, older })
    }

    fn of_role(world: &World, happening: &Happening) -> Option<Self> {
        let HappeningKind::Role { peer, term, to, .. } = happening.what else { return None };
        let peers = voters(world, peer).len();
        Some(match to {
            StateRole::Follower => return Self::of_step_down(world, happening),
            StateRole::Leader => {
                Self::Leads { peer, term, voters: electors(world, happening, peer, term), peers }
            }
            StateRole::Candidate | StateRole::PreCandidate => Self::Campaigns {
                peer,
                term,
                only_asks: to == StateRole::PreCandidate,
                again: false,
                timed_out: has_timed_out(world, happening, peer),
                reach: hearing(world, peer).len(),
                peers,
            },
        })
    }

    fn of_fault(timeline: &Timeline, happening: &Happening) -> Option<Self> {
        let world = timeline.world();
        Some(match &happening.what {
            HappeningKind::Crashed { peer, .. } => {
                let mut led = leaders_at(timeline, happening.at_us);
                Self::Crashed { peer: *peer, led: led.any(|leader| leader == *peer) }
            }
            HappeningKind::Started { peer } if happening.event > 0 => {
                Self::Restarted { peer: *peer }
            }
            HappeningKind::Paused { peer } => Self::Paused { peer: *peer },
            HappeningKind::Resumed { peer, .. } => Self::Resumed { peer: *peer },
            HappeningKind::Partitioned { groups } => {
                // Peers that are in no group form an additional group.
                let named = |id: &u64| groups.iter().any(|group| group.contains(id));
                let others: Vec<u64> =
                    world.nodes().map(|(id, _)| id).filter(|id| !named(id)).collect();
                let all = groups.iter().cloned().chain([others]);
                Self::Cut { groups: all.filter(|group| !group.is_empty()).collect() }
            }
            HappeningKind::Healed | HappeningKind::HealedAll => Self::Healed,
            HappeningKind::LinkSet { on, fault } => {
                let leader = leaders_at(timeline, happening.at_us).last();
                Self::Links { on: *on, fault: *fault, leader }
            }
            HappeningKind::LossSet { permille } => {
                let fault = LinkFault::Loss { permille: *permille };
                Self::Links { on: Links::All, fault, leader: None }
            }
            fault @ (HappeningKind::OnlyLinks { .. }
            | HappeningKind::RuleSet { .. }
            | HappeningKind::RuleEnded { .. }
            | HappeningKind::Meddled { .. }
            | HappeningKind::Armed { .. }
            | HappeningKind::ClockSet { .. }
            | HappeningKind::DiskSet { .. }
            | HappeningKind::Failed { .. }
            | HappeningKind::ClientsSet { .. }
            | HappeningKind::WritesSet { .. }) => Self::Changed(fault.clone()),
            _ => return None,
        })
    }

    fn of_step_down(world: &World, happening: &Happening) -> Option<Self> {
        let HappeningKind::Role { peer, term, from: StateRole::Leader, .. } = happening.what else {
            return None;
        };
        let at_once = world.happenings().rev().skip_while(|other| other.number > happening.number);
        let lost_majority =
            at_once.take_while(|other| other.event == happening.event).find_map(|other| {
                match &other.what {
                    HappeningKind::Inside { peer: inside, event } if *inside == peer => {
                        match **event {
                            Event::QuorumLost { .. } => Some(true),
                            Event::HigherTerm { .. } => Some(false),
                            _ => None,
                        }
                    }
                    _ => None,
                }
            })?;
        Some(Self::SteppedDown { peer, term, lost_majority })
    }

    /// Returns `Stuck` for the leader's last entry if only a minority has it, and one of two things
    /// holds: the leader can reach no other peer that lacks the entry, or another entry is already
    /// committed at the same index.
    fn of_stuck_entry(world: &World, peer: u64, counted: &Event) -> Option<Self> {
        let Event::CommitCounted { commit, term, halves, .. } = counted else { return None };
        let reached = &halves.first()?.reached;
        let index = reached.iter().map(|(_, index)| *index).max().filter(|last| last > commit)?;
        let holders = reached.iter().filter(|(_, at)| *at == index);
        let holders: Vec<u64> = holders.map(|(id, _)| store_of(world, *id)).collect();
        let peers = reached.len();
        let id = EntryId { index, term: *term };
        let hear = hearing(world, peer);
        let is_alone = hear.len() * 2 <= peers && hear.iter().all(|id| holders.contains(id));
        if holders.len() * 2 > peers || !(is_alone || is_lost(world, id)) {
            return None;
        }
        let entry = entry(world, id);
        if entry.as_ref().is_some_and(|entry| entry.data.is_empty()) || is_committed(world, id) {
            return None;
        }
        let written = entry.as_ref().and_then(written_pair);
        Some(Self::Stuck { peer, entry: id, written, holders, peers })
    }

    /// Joins two events that come from one user action. A fault in both directions of a link takes
    /// two commands. Repairing a link in a partitioned network also sends the list of open links.
    pub(super) fn joined(&self, next: &Self) -> Option<Self> {
        // "Heal everything" also mends clocks and disks that were never broken.
        if *self == Self::Healed && next.is_healing() {
            return Some(Self::Healed);
        }
        let Self::Links { on, fault, leader } = *self else { return None };
        let both = match (on, next) {
            (Links::One { from, to }, Self::Links { on: back, fault: same, .. })
                if fault == *same && *back == (Links::One { from: to, to: from }) =>
            {
                Links::Between { a: from.min(to), b: from.max(to) }
            }
            (on, Self::Changed(HappeningKind::OnlyLinks { .. })) if fault == LinkFault::Mend => on,
            _ => return None,
        };
        Some(Self::Links { on: both, fault, leader })
    }

    /// Returns true if "Heal everything" can cause this event.
    fn is_healing(&self) -> bool {
        match self {
            Self::Restarted { .. }
            | Self::Resumed { .. }
            | Self::Changed(HappeningKind::RuleEnded { .. }) => true,
            Self::Changed(HappeningKind::ClockSet { fault, .. }) => {
                *fault == ClockFault::Rate { permille: 1_000 }
            }
            Self::Changed(HappeningKind::DiskSet { fault, .. }) => *fault == DiskFault::Mend,
            _ => false,
        }
    }

    /// Creates a `Committed` event when only the index is known.
    pub fn of_commit(world: &World, index: u64) -> Self {
        let logs = world.nodes().filter_map(|(_, node)| Some(node.peer()?.raft().log()));
        let mut logs = logs.filter(|log| log.committed() >= index);
        let entry =
            logs.find_map(|log| log.slice(index, index + 1, u64::MAX).ok()?.into_iter().next());
        let written = entry.as_ref().and_then(written_pair);
        let safe = world.violations().is_empty();
        Self::Committed { index, written, holders: Vec::new(), peers: 0, leader: 0, safe }
    }
}

fn reception(world: &World, request: &Request) -> Reception {
    let is_up = world.node(request.target).is_some_and(Node::is_up);
    match world.role(request.target) {
        // Check the outcome first. After a step back, the narration is rebuilt from old happenings,
        // and the peer's present role may differ from its role when the request arrived.
        _ if matches!(request.outcome, Some(Outcome::Done(_))) => Reception::Taken,
        Some(StateRole::Leader) => Reception::Taken,
        _ if !is_up => Reception::Unheard,
        _ if request.only.is_some() => Reception::Refused,
        _ => Reception::SentOn,
    }
}

/// Finds the entry in the log of any running peer, because its leader may be down by now.
fn entry(world: &World, EntryId { index, term }: EntryId) -> Option<Entry> {
    let logs = world.nodes().filter_map(|(_, node)| Some(node.peer()?.raft().log()));
    let mut logs = logs.filter(|log| log.term(index).ok() == Some(term));
    logs.find_map(|log| log.slice(index, index + 1, u64::MAX).ok()?.into_iter().next())
}

/// Finds an entry that no log has any more in the messages that carried it.
fn sent_entry(world: &World, id: EntryId) -> Option<&Entry> {
    world.happenings().rev().take(SEARCHED).find_map(|happening| {
        let (HappeningKind::Delivered(flight) | HappeningKind::Lost(flight)) = &happening.what
        else {
            return None;
        };
        let entries = &flight.message.message.as_deref()?.entries;
        entries.iter().find(|entry| (entry.index, entry.term) == (id.index, id.term))
    })
}

/// Returns true if a running peer knows that the entry is committed.
fn is_committed(world: &World, id: EntryId) -> bool {
    term_of_committed(world, id.index) == Some(id.term)
}

/// Returns true if a different entry is committed at the same index.
fn is_lost(world: &World, id: EntryId) -> bool {
    term_of_committed(world, id.index).is_some_and(|term| term != id.term)
}

fn term_of_committed(world: &World, index: u64) -> Option<u64> {
    let logs = world.nodes().filter_map(|(_, node)| Some(node.peer()?.raft().log()));
    logs.filter(|log| log.committed() >= index).find_map(|log| log.term(index).ok())
}

/// Returns the peers that considered themselves leader at `at_us`, the latest term last.
fn leaders_at(timeline: &Timeline, at_us: u64) -> impl Iterator<Item = u64> {
    let led = timeline.tape().leaderships_between(at_us, at_us);
    led.map(|leadership| u64::from(leadership.peer))
}

/// Returns the peer's trace events from before `happening`, the latest first.
fn noted_before<'a>(
    world: &'a World,
    happening: &'a Happening,
    peer: u64,
) -> impl Iterator<Item = &'a Event> {
    let earlier = world.happenings().rev().skip_while(|other| other.number >= happening.number);
    earlier.take(SEARCHED).filter_map(move |other| match &other.what {
        HappeningKind::Inside { peer: inside, event } if *inside == peer => Some(&**event),
        _ => None,
    })
}

/// Returns true if the election timer of a peer has run out in the event of this happening.
fn has_timed_out(world: &World, happening: &Happening, peer: u64) -> bool {
    let recent = world.happenings().rev().take_while(|other| other.event >= happening.event);
    recent.filter(|other| other.event == happening.event).any(|other| {
        matches!(&other.what, HappeningKind::Inside { peer: inside, event }
            if *inside == peer && matches!(**event, Event::ElectionTimedOut { .. }))
    })
}

/// Returns the peers that had the entry at `index`, as the leader knew them at the commit.
fn holders(world: &World, happening: &Happening, leader: u64, index: u64) -> Vec<u64> {
    let counted = noted_before(world, happening, leader).find_map(|event| match event {
        Event::CommitCounted { halves, .. } => halves.first(),
        _ => None,
    });
    let reached = counted.into_iter().flat_map(|half| &half.reached);
    reached.filter(|(_, at)| *at >= index).map(|(id, _)| store_of(world, *id)).collect()
}

/// Returns the peers that voted for `leader`, including the leader itself.
fn electors(world: &World, happening: &Happening, leader: u64, in_term: u64) -> Vec<u64> {
    let votes = noted_before(world, happening, leader)
        .take_while(|event| !matches!(event, Event::CampaignStarted { .. }));
    let mut voters: Vec<u64> = votes
        .filter_map(|event| match event {
            Event::VoteReceived { ballot: raft_core::Ballot::Vote, from, granted: true, term }
                if *term == in_term =>
            {
                Some(store_of(world, *from))
            }
            _ => None,
        })
        .chain([leader])
        .collect();
    voters.sort_unstable();
    voters.dedup();
    voters
}
