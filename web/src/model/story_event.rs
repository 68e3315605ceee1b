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

use super::entry_text::written_pair;
use super::observations;
use super::stores::{hearing, store_of, voters};

/// Happenings that are searched for votes.
const SEARCHED: usize = 4_000;

/// The handling of a write by the peer that the client asks.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Reception {
    /// The peer leads.
    Taken,
    /// The peer does not lead, and the client asks no other.
    Refused,
    /// The peer does not lead, and the client goes on to look for the leader.
    SentOn,
    /// The peer does not run.
    Unheard,
}

#[derive(Clone, Debug, PartialEq)]
pub enum StoryEvent {
    /// The peers start, and none of them leads.
    Begins {
        peers: usize,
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
        /// No rule is broken, so nothing can undo it.
        safe: bool,
    },
    /// The first entry of a leader is committed, and with it entries of earlier terms up to `older`.
    Inherited {
        leader: u64,
        older: u64,
    },
    /// `reach` peers can hear it, itself among them. `again`: nobody won the term before.
    Campaigns {
        peer: u64,
        term: u64,
        only_asks: bool,
        again: bool,
        /// Its election timer has just run out.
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
    /// An entry is on all peers that its leader reaches, and they are no majority.
    Stuck {
        peer: u64,
        entry: EntryId,
        written: Option<(String, String)>,
        holders: Vec<u64>,
        peers: usize,
    },
    /// A stuck entry of `peer`, and what followed it, gave way to the log of a later term. Only the story
    /// knows what was written: in a log it is no more.
    Replaced {
        peer: u64,
        from: EntryId,
        written: Option<(String, String)>,
    },
    /// The client of a write has waited in vain for a peer that is down, and asks again.
    Unanswered {
        key: String,
        value: String,
        peer: u64,
    },
    /// The client of a write gets no answer any more. If a peer took it, it may have taken effect.
    /// `refused_by` is the only peer that it asked, if that one does not lead.
    GaveUp {
        key: String,
        value: String,
        taken: bool,
        refused_by: Option<u64>,
    },
    /// A leader follows again, because it heard of `term` or lost its majority.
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
    /// The network is in parts.
    Cut {
        groups: Vec<Vec<u64>>,
    },
    Healed,
    /// Some links work otherwise from now on. `leader` led at that time.
    Links {
        on: Links,
        fault: LinkFault,
        leader: Option<u64>,
    },
    /// Any other fault, or the end of one.
    Changed(HappeningKind),
    /// Something that a recording tells, without its reason.
    Recorded(Arc<Observation>),
}

impl StoryEvent {
    /// Of two things that just happened, the one with the higher weight is shown.
    pub fn weight(&self) -> u8 {
        match self {
            Self::Begins { .. } => 0,
            Self::Asked { .. } => 1,
            Self::Recorded(observation) => observations::weight(observation).unwrap_or(0),
            // The time of a rule is over by itself.
            Self::Committed { .. }
            | Self::Inherited { .. }
            | Self::Unanswered { .. }
            | Self::GaveUp { .. }
            | Self::Changed(HappeningKind::RuleEnded { .. }) => 2,
            Self::Campaigns { .. } | Self::SteppedDown { .. } => 3,
            Self::Leads { .. } | Self::Stuck { .. } | Self::Replaced { .. } => 4,
            _ => 5,
        }
    }

    /// None for what only details tell. Whether somebody campaigns `again`, and whether a replaced entry was
    /// stuck, is left open.
    pub fn of(timeline: &Timeline, happening: &Happening) -> Option<Self> {
        let world = timeline.world();
        match &happening.what {
            HappeningKind::Recorded { observation, .. } => {
                observations::weight(observation).map(|_| Self::Recorded(Arc::clone(observation)))
            }
            HappeningKind::Role { .. } => Self::of_role(world, happening),
            HappeningKind::Invoked { .. }
            | HappeningKind::Committed { .. }
            | HappeningKind::Inside { .. }
            | HappeningKind::Unanswered { .. }
            | HappeningKind::Ended { .. } => Self::of_write(world, happening),
            _ => Self::of_fault(timeline, happening),
        }
    }

    /// A write on its way from the question to the answer.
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
                    Self::Replaced { peer: *peer, from, written: None }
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

    /// The first entry of a new leader says nothing to a client, but it may commit writes that the earlier
    /// leader left. `from` is the commit index before it.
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
                // Peers that no group names are one more group.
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

    /// The last entry of a leader, if it is on all that hear the leader and they are too few.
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

    /// Both as one, if they were done together: a link has two directions, and to mend one of a network that
    /// is in parts takes a list of those that are open.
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

    /// A part of what "Heal everything" does.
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

    /// A commit of which only the index is known.
    pub fn of_commit(world: &World, index: u64) -> Self {
        let logs = world.nodes().filter_map(|(_, node)| Some(node.peer()?.raft().log()));
        let mut logs = logs.filter(|log| log.committed() >= index);
        let entry =
            logs.find_map(|log| log.slice(index, index + 1, u64::MAX).ok()?.into_iter().next());
        let written = entry.as_ref().and_then(written_pair);
        let safe = world.violations().is_empty();
        Self::Committed { index, written, holders: Vec::new(), peers: 0, leader: 0, safe }
    }

    /// A person did it, or may have: who acts wants to read of it at once.
    pub fn is_fault(&self) -> bool {
        self.weight() == 5
    }
}

fn reception(world: &World, request: &Request) -> Reception {
    let is_up = world.node(request.target).is_some_and(Node::is_up);
    match world.role(request.target) {
        // After a step back the story is rebuilt, and the peer may have changed since.
        _ if matches!(request.outcome, Some(Outcome::Done(_))) => Reception::Taken,
        Some(StateRole::Leader) => Reception::Taken,
        _ if !is_up => Reception::Unheard,
        _ if request.only.is_some() => Reception::Refused,
        _ => Reception::SentOn,
    }
}

/// An entry from any log that has it: its leader may be down by now.
fn entry(world: &World, EntryId { index, term }: EntryId) -> Option<Entry> {
    let logs = world.nodes().filter_map(|(_, node)| Some(node.peer()?.raft().log()));
    let mut logs = logs.filter(|log| log.term(index).ok() == Some(term));
    logs.find_map(|log| log.slice(index, index + 1, u64::MAX).ok()?.into_iter().next())
}

/// Some peer knows that the entry is committed.
fn is_committed(world: &World, id: EntryId) -> bool {
    term_of_committed(world, id.index) == Some(id.term)
}

/// Another entry is committed in its place.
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

/// Returns the peer's notes from before an event, the latest first.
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

/// The peers that have an entry, as far as its leader knew when it committed it.
fn holders(world: &World, happening: &Happening, leader: u64, index: u64) -> Vec<u64> {
    let counted = noted_before(world, happening, leader).find_map(|event| match event {
        Event::CommitCounted { halves, .. } => halves.first(),
        _ => None,
    });
    let reached = counted.into_iter().flat_map(|half| &half.reached);
    reached.filter(|(_, at)| *at >= index).map(|(id, _)| store_of(world, *id)).collect()
}

/// The peers that elected a leader, itself among them.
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
