//! The records in a tape: short plain values for events, messages, marks and terms.

use crate::world::EventKind;

/// The record of an event.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct EventRow {
    /// The virtual time, in microseconds.
    pub at_us: u64,
    /// The number of the message or the request; 0 if the event is about neither.
    pub subject: u64,
    /// The number of this event minus the number of the event that scheduled it. [`FROM_OUTSIDE`]
    /// if no event scheduled it.
    pub(super) back: u32,
    /// The kind of the event.
    pub kind: EventKind,
    /// The id of the peer; 0 if the event is about no peer.
    pub peer: u8,
}

/// The value of `EventRow::back` for an event that no other event scheduled.
pub(super) const FROM_OUTSIDE: u32 = 0;

/// The state of a message.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
#[repr(u8)]
pub enum Fate {
    /// The message is on its way, or held.
    Flying,
    /// The message reached its receiver.
    Delivered,
    /// The message waits at a paused peer.
    Waiting,
    /// The message was lost on the way.
    LostOnTheWay,
    /// The link was cut at the time when the message should have arrived.
    LostAtACut,
    /// The receiver was down, or had no room for the message.
    LostAtThePeer,
}

impl Fate {
    /// Returns true if the message was lost.
    pub fn is_lost(self) -> bool {
        matches!(self, Self::LostOnTheWay | Self::LostAtACut | Self::LostAtThePeer)
    }
}

/// The record of a message between peers.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct FlightRow {
    /// The number of the message.
    pub id: u64,
    /// The virtual time at which the message was sent. For a copy, the time at which it was made.
    pub sent_us: u64,
    /// The virtual time at which the message arrived or was lost. None means that it is still on
    /// its way.
    pub ended_us: Option<u64>,
    /// The number of the event that sent the message.
    pub sent_by: u64,
    /// The number of the event in which the message arrived or was lost; 0 before that.
    pub ended_in: u64,
    /// The number of the event in which the receiver handled the message, or in which it was lost;
    /// 0 before that. It differs from `ended_in` if the receiver was paused.
    pub settled_in: u64,
    /// The sender's term.
    pub term: u64,
    /// The number of the message type in `eraftpb`; -1 for messages that belong to the transfer of
    /// a snapshot.
    pub kind: i8,
    /// The state of the message: arrived, lost, or in flight.
    pub fate: Fate,
    /// The id of the sender.
    pub from: u8,
    /// The id of the receiver.
    pub to: u8,
    /// The number of entries in the message.
    pub entries: u32,
    /// The encoded length, in bytes.
    pub bytes: u32,
    /// The index of the last entry. Without entries, the index that the message names.
    pub index: u64,
}

impl FlightRow {
    /// Returns true if the message contains the entry at this index, or acknowledges exactly this
    /// index.
    pub fn concerns(&self, index: u64) -> bool {
        use raft_core::eraftpb::MessageType::MsgAppendResponse;
        let carries = self.index >= index && index + u64::from(self.entries) > self.index;
        carries || (i32::from(self.kind) == i32::from(MsgAppendResponse) && self.index == index)
    }
}

/// The kind of a mark.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
#[repr(u8)]
pub enum MarkKind {
    /// A peer campaigns, or asks whether it could win.
    Candidate,
    /// A peer was elected.
    Leader,
    /// An entry, and all before it, is committed for the first time.
    Commit,
    /// A peer crashed.
    Crash,
    /// A peer stopped by itself.
    Failure,
    /// A peer started from its disk.
    Start,
    /// A peer is paused.
    Pause,
    /// A paused peer resumes.
    Resume,
    /// The network was split into groups, or all links except some were cut.
    Partition,
    /// A fault of some links changed.
    Links,
    /// Links work again.
    Heal,
    /// A client sent a request. [`Mark::index`] holds the request's number.
    Asked,
    /// A request was answered. [`Mark::index`] holds the request's number.
    Done,
    /// A request was refused; the index is its number.
    Refused,
    /// A client gave up its request; the index is its number.
    Unknown,
    /// A client sent a request again, to this peer; the index is the request's number.
    Retried,
    /// A client's attempt was lost on its way to the peer; the index is the request's number.
    AttemptLost,
    /// The answer to a client was lost; the index is the request's number.
    AnswerLost,
    /// A command came from outside.
    Command,
    /// An invariant was broken.
    Violation,
}

/// A notable event, such as an election or a crash. The page shows it as a mark on the time slider.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Mark {
    /// The virtual time, in microseconds.
    pub at_us: u64,
    /// The number of the event in which this happened.
    pub event: u64,
    /// The kind of the mark.
    pub kind: MarkKind,
    /// The id of the peer; 0 if the mark is about no peer.
    pub peer: u8,
    /// The term; 0 if the mark has none.
    pub term: u64,
    /// The index of the entry or the number of the request. For a change of the network, the number
    /// of links that are cut afterwards. 0 for all other marks.
    pub index: u64,
    /// True for the start of a request that reads or writes keys.
    pub asks_for_keys: bool,
}

/// The time during which a peer led.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Leadership {
    /// The id of the leader.
    pub peer: u8,
    /// The term of the leader.
    pub term: u64,
    /// The virtual time of the election, in microseconds.
    pub from_us: u64,
    /// The virtual time at which the leader stepped down or stopped. None means that it still
    /// leads.
    pub until_us: Option<u64>,
    /// The number of the event in which the peer won the election.
    pub from_event: u64,
    /// The number of the event in which the leader stepped down or stopped; 0 while it leads.
    pub until_event: u64,
}

/// A peer changed its term.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct TermRow {
    /// The virtual time, in microseconds.
    pub at_us: u64,
    /// The number of the event in which this happened.
    pub event: u64,
    /// The id of the peer.
    pub peer: u8,
    /// The new term.
    pub term: u64,
    /// True if no peer had such a high term before.
    pub highest: bool,
}
