//! A healthy cluster keeps its leader.
//!
//! A recording does not name every fault: the labs' testers lose and delay messages without a
//! line. So the network counts as healthy only while each message among the connected peers
//! arrives, and arrives quickly.

use raft_core::StateRole::{Candidate, Leader};
use raft_model::invariants::evidence::{Evidence, Peers};

use super::{Change, EventAtPeer, Findings};
use crate::recording::connected::Connected;
use crate::recording::{Action, Content, MessageType, Recording, Symptom};

/// Peers that return with high terms can depose a leader or two, but not more.
const LEADERS_MAX: u64 = 3;
/// A leader may campaign once, if its timer runs out just as it wins.
const OWN_CAMPAIGNS_MAX: u64 = 1;
/// No Raft has an election timeout that is shorter than twice this time.
const DELAY_US_MAX: u64 = 50_000;

pub(super) struct Quiet {
    connected: Connected,
    /// The numbers of the peers in the largest connected group.
    group: Vec<u64>,
    /// The event of the latest fault.
    since: u64,
    leaders: u64,
    /// The campaigns that a leader has begun itself.
    own_campaigns: u64,
    /// The spans of time in which the recording has no hidden faults.
    without_hidden_faults: Vec<(u64, u64)>,
}

impl Quiet {
    pub(super) fn new(recording: &Recording) -> Self {
        let expected = recording.events.iter().filter_map(|event| match event.action {
            Action::Expect { since_us, .. } => Some((since_us, event.at_us)),
            _ => None,
        });
        let can_tell = recording.has(Content::Messages)
            && recording.has(Content::Clock)
            && !recording.header.incomplete;
        let without_hidden_faults = match can_tell {
            false => Vec::new(),
            true if recording.header.hidden_faults => expected.collect(),
            true => vec![(0, u64::MAX)],
        };
        let connected = Connected::new(&recording.header.peers);
        Self {
            group: connected.group(),
            connected,
            since: 0,
            leaders: 0,
            own_campaigns: 0,
            without_hidden_faults,
        }
    }

    /// Starts the count again if the event has a fault.
    pub(super) fn watch(&mut self, recording: &Recording, event: u64) {
        for line in recording.lines_of(event) {
            let (action, at_us) = (&recording.events[line].action, recording.events[line].at_us);
            let is_network = self.connected.follow(action);
            if is_network {
                self.group = self.connected.group();
            }
            let mut spans = self.without_hidden_faults.iter();
            let is_known = spans.any(|(from_us, to_us)| (*from_us..=*to_us).contains(&at_us));
            if is_network || !is_known || self.is_disturbance(recording, line) {
                (self.since, self.leaders, self.own_campaigns) = (event, 0, 0);
            }
        }
    }

    fn is_disturbance(&self, recording: &Recording, line: usize) -> bool {
        let event = &recording.events[line];
        let is_lost = match &event.action {
            Action::Send { message, .. } => return message.kind == MessageType::TimeoutNow,
            Action::Members { .. } => return true,
            Action::Lost { .. } => true,
            Action::Receive { .. } => false,
            _ => return false,
        };
        let flight = recording.flights.all.get(recording.flights.ended_by(line));
        let Some(send) = flight.map(|flight| &recording.events[flight.send]) else { return true };
        let Some((from, _, message)) = send.action.sent() else { return true };
        match [from, message.to].map(|peer| self.group.contains(&peer)) {
            [true, true] => is_lost || event.at_us - send.at_us > DELAY_US_MAX,
            [false, true] => !is_lost,
            _ => false,
        }
    }

    pub(super) fn check(&mut self, change: &Change<'_>, findings: &mut Findings<'_>) {
        let (recording, place) = (change.recording, change.place);
        let is_in_group = self.group.contains(&recording.number_of(place.id));
        let roles = [change.before.role, change.peer.state.role];
        self.own_campaigns += u64::from(is_in_group && roles == [Some(Leader), Some(Candidate)]);
        let Some(term) = change.won_term().filter(|_| is_in_group) else { return };
        self.leaders += 1;
        if self.leaders > LEADERS_MAX || self.leaders > 2 && self.own_campaigns > OWN_CAMPAIGNS_MAX
        {
            let peers = Peers(self.group.iter().map(|peer| recording.id_of(*peer)).collect());
            let before = (EventAtPeer { event: self.since, id: 0 }, Evidence::Healthy { peers });
            let now =
                Evidence::LeadsAfterOthers { peer: place.peer(), term, others: self.leaders - 1 };
            findings.add(Symptom::EndlessElections, None, [before, (place, now)]);
        }
    }
}
