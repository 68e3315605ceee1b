//! Message filters drop, hold, delay or copy messages of chosen kinds on chosen links. Filters use
//! no random numbers. So a filter does not change the random choices of a run. It ignores messages
//! that a cut, a clog or random loss takes anyway.

use std::fmt;

use raft_core::eraftpb::{Message, MessageType};
use serde::{Deserialize, Serialize};
use strum::VariantArray;

use crate::input::bounded;
use crate::say;
use crate::scenario::faults::{Links, Millis};
use crate::scenario::wording::{TextStyle, describe, display_sentences};
use crate::scenario::{HOUR_US, Quantity, ScenarioError, in_range};

/// Maximum number of active filters. Adding another filter ends the oldest.
const RULES_MAX: usize = 64;
/// Maximum number of messages that a filter holds. Further messages are lost, as on a clogged link.
const HELD_MAX: usize = 1_000;
const KINDS_MAX: usize = MessageKind::ALL.len();

/// A kind of message between peers.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize, VariantArray)]
#[serde(rename_all = "snake_case")]
pub enum MessageKind {
    /// Appends, with entries or without.
    Appends,
    /// Answers to appends and to snapshots.
    Answers,
    /// Heartbeats and their answers.
    Heartbeats,
    /// Requests for a vote or a pre-vote, and their answers.
    Votes,
    /// Snapshots.
    Snapshots,
    /// Requests for a read index, and their answers.
    Reads,
    /// All other messages, such as forwarded proposals.
    Others,
}

impl MessageKind {
    /// All kinds.
    pub const ALL: [Self; Self::VARIANTS.len()] = *Self::VARIANTS.as_array().unwrap();

    /// The group of a message of the core.
    pub fn of(message: &Message) -> Self {
        MessageType::try_from(message.msg_type).map_or(Self::Others, Self::of_type)
    }

    /// The group of a message type.
    pub fn of_type(message: MessageType) -> Self {
        use MessageType::*;
        match message {
            MsgAppend => Self::Appends,
            MsgAppendResponse => Self::Answers,
            MsgHeartbeat | MsgHeartbeatResponse => Self::Heartbeats,
            MsgRequestVote
            | MsgRequestVoteResponse
            | MsgRequestPreVote
            | MsgRequestPreVoteResponse => Self::Votes,
            MsgSnapshot => Self::Snapshots,
            MsgReadIndex | MsgReadIndexResp => Self::Reads,
            MsgPropose | MsgTransferLeader | MsgTimeoutNow | MsgHup | MsgBeat | MsgUnreachable
            | MsgSnapStatus | MsgCheckQuorum => Self::Others,
        }
    }

    /// The name of the kind, for use in the middle of a sentence.
    pub fn name(self, style: TextStyle) -> &'static str {
        match self {
            Self::Appends => say!(style, &"appends", &"追加消息"),
            // Traces contain the terminal's name.
            Self::Answers if matches!(style, TextStyle::Terminal) => "answers to appends",
            Self::Answers => say!(style, &"append replies", &"追加的回复"),
            Self::Heartbeats => say!(style, &"heartbeats", &"心跳"),
            Self::Votes => say!(style, &"votes", &"投票消息"),
            Self::Snapshots => say!(style, &"snapshots", &"快照"),
            Self::Reads => say!(style, &"read indexes", &"读索引消息"),
            Self::Others => say!(style, &"other messages", &"其他消息"),
        }
    }
}

/// The action of a filter.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "snake_case", deny_unknown_fields)]
pub enum FilterAction {
    /// The message is lost, together with the copies that the link makes of it.
    Drop,
    /// The message is held until the filter ends.
    Hold,
    /// The message arrives later.
    Delay {
        /// The additional delay.
        delay_us: u64,
    },
    /// The message is copied.
    Duplicate {
        /// The time between the arrival of the original and the arrival of the copy.
        delay_us: u64,
    },
}

describe! {
    FilterAction;

    Drop
        "drop" "丢弃"
        "are dropped" "被丢弃";
    Hold
        "hold" "扣住"
        "are held" "被扣住";
    Delay { delay_us: time = 80_000 }
        "delay" "延迟"
        "arrive {delay_us} later" "晚 {delay_us} 到达";
    Duplicate { delay_us: time = 5_000 }
        "duplicate" "复制"
        "arrive twice, the copy {delay_us} later" "到达两次，副本晚 {delay_us}";
}

/// A filter for messages that are sent from now on.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct MessageFilter {
    /// The links whose messages are filtered.
    #[serde(default)]
    pub on: Links,
    /// The kinds of messages; empty for all kinds.
    #[serde(default, deserialize_with = "bounded::list::<_, _, KINDS_MAX>")]
    pub kinds: Vec<MessageKind>,
    /// The action for these messages.
    pub what: FilterAction,
    /// The lifetime of the filter. None means until the filter is cleared.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub for_us: Option<u64>,
    /// The number of messages that the filter affects. None means all. The filter does not end
    /// after the last of them. The messages that it holds arrive only when it ends.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub count: Option<u32>,
}

impl MessageFilter {
    pub(crate) fn validate(
        &self,
        known: impl Fn(u64) -> Result<(), ScenarioError>,
    ) -> Result<(), ScenarioError> {
        self.on.validate(known)?;
        in_range(Quantity::NumberOfKinds, self.kinds.len() as u64, 0, KINDS_MAX as u64)?;
        match self.what {
            FilterAction::Drop | FilterAction::Hold => {}
            FilterAction::Delay { delay_us } => in_range(Quantity::Delay, delay_us, 1, HOUR_US)?,
            FilterAction::Duplicate { delay_us } => {
                in_range(Quantity::DelayOfCopy, delay_us, 0, HOUR_US)?;
            }
        }
        in_range(Quantity::TimeOfFilter, self.for_us.unwrap_or(1), 1, HOUR_US)?;
        in_range(Quantity::NumberOfMessages, self.count.unwrap_or(1).into(), 1, u32::MAX.into())
    }

    /// Returns true if a message of this kind from `from` to `to` matches.
    pub(crate) fn fits(&self, from: u64, to: u64, kind: MessageKind) -> bool {
        self.on.contain(from, to) && (self.kinds.is_empty() || self.kinds.contains(&kind))
    }
}

/// An active filter.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct ActiveFilter {
    /// The number of the filter. The filters of a run are numbered from 1.
    pub id: u64,
    /// The filter.
    pub rule: MessageFilter,
    /// Time at which it ends by itself.
    pub until_us: Option<u64>,
    /// Number of messages that the filter can still affect. None means no limit.
    pub left: Option<u32>,
    /// Numbers of the messages that it holds.
    pub held: Vec<u64>,
}

/// The active filters, oldest first.
#[derive(Clone, Debug, Default)]
pub struct ActiveFilters {
    made: u64,
    active: Vec<ActiveFilter>,
}

impl ActiveFilters {
    /// Adds a filter. Returns its number, and the oldest filter if that filter was removed to make
    /// room.
    pub fn add(&mut self, filter: &MessageFilter, now_us: u64) -> (u64, Option<ActiveFilter>) {
        self.made += 1;
        let oldest = (self.active.len() == RULES_MAX).then(|| self.active.remove(0));
        let until_us = filter.for_us.map(|for_us| now_us + for_us);
        let (id, left, held) = (self.made, filter.count, Vec::new());
        self.active.push(ActiveFilter { id, rule: filter.clone(), until_us, left, held });
        (id, oldest)
    }

    /// Removes a filter.
    pub fn remove(&mut self, id: u64) -> Option<ActiveFilter> {
        let position = self.active.iter().position(|active| active.id == id)?;
        Some(self.active.remove(position))
    }

    /// Removes all filters.
    pub fn clear(&mut self) -> Vec<ActiveFilter> {
        std::mem::take(&mut self.active)
    }

    pub fn is_empty(&self) -> bool {
        self.active.is_empty()
    }

    pub fn iter(&self) -> impl Iterator<Item = &ActiveFilter> {
        self.active.iter()
    }

    /// Returns the action for a message that is sent now. Uses the first filter that matches and
    /// has not reached its message limit.
    pub fn act(&mut self, id: u64, from: u64, to: u64, message: &Message) -> Option<FilterAction> {
        let kind = MessageKind::of(message);
        let mut all = self.active.iter_mut();
        let active =
            all.find(|active| active.left != Some(0) && active.rule.fits(from, to, kind))?;
        active.left = active.left.map(|left| left - 1);
        match active.rule.what {
            FilterAction::Hold if active.held.len() == HELD_MAX => Some(FilterAction::Drop),
            FilterAction::Hold => {
                active.held.push(id);
                Some(FilterAction::Hold)
            }
            what => Some(what),
        }
    }
}

display_sentences!(FilterAction);

impl fmt::Display for MessageKind {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(self.name(TextStyle::Terminal))
    }
}

impl fmt::Display for MessageFilter {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{}: ", self.on)?;
        if self.kinds.is_empty() {
            f.write_str("all messages")?;
        }
        for (n, kind) in self.kinds.iter().enumerate() {
            write!(f, "{}{kind}", if n == 0 { "" } else { ", " })?;
        }
        write!(f, " {}", self.what)?;
        if let Some(for_us) = self.for_us {
            write!(f, " for {}", Millis(for_us))?;
        }
        match self.count {
            Some(count) => write!(f, ", {count} of them"),
            None => Ok(()),
        }
    }
}
