//! The items that a sweep counts and must cover, with their names in the sweep's output.

use std::fmt;

use raft_core::eraftpb::MessageType;
use raft_model::scenario::nemesis::{FaultClass, NemesisSettings};

use super::{Coverage, RuleOutcome, name_of};
use crate::world::counters::Effect;

/// A fault, effect, message or answer of a rule that may occur in a run.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum CoveredItem {
    /// A class of faults was used.
    Fault(FaultClass),
    /// A fault or a request had this effect.
    Effect(Effect),
    /// A message of this type arrived.
    Message(MessageType),
    /// A rule gave this answer.
    Rule(RuleOutcome),
}

/// The types of messages between peers that a sweep must meet. Chunks of snapshots are counted
/// separately, and all other types never leave a peer.
const MESSAGES: [MessageType; 11] = [
    MessageType::MsgAppend,
    MessageType::MsgAppendResponse,
    MessageType::MsgRequestVote,
    MessageType::MsgRequestVoteResponse,
    MessageType::MsgHeartbeat,
    MessageType::MsgHeartbeatResponse,
    MessageType::MsgReadIndex,
    MessageType::MsgReadIndexResp,
    MessageType::MsgTimeoutNow,
    MessageType::MsgRequestPreVote,
    MessageType::MsgRequestPreVoteResponse,
];

impl CoveredItem {
    /// All items.
    pub fn all() -> impl Iterator<Item = Self> {
        let messages = (0..).map_while(|kind| MessageType::try_from(kind).ok());
        let faults = FaultClass::ALL.into_iter().map(Self::Fault);
        let effects = Effect::ALL.into_iter().map(Self::Effect);
        let rules = RuleOutcome::ALL.into_iter().map(Self::Rule);
        faults.chain(effects).chain(messages.map(Self::Message)).chain(rules)
    }

    /// The items that a sweep with these fault classes must cover. If a default class is missing,
    /// only the given classes are required.
    pub(crate) fn required(classes: &[FaultClass]) -> Vec<Self> {
        let faults = classes.iter().copied().map(Self::Fault);
        let usual = NemesisSettings::default().classes;
        // No other item depends on operations, and parts of sweeps before 0.8.0 lack them.
        if !usual.iter().all(|class| class.is_operation() || classes.contains(class)) {
            return faults.collect();
        }
        let rules = RuleOutcome::ALL.into_iter().filter(|rule| rule.out_of_reach().is_none());
        let effects = Effect::ALL.into_iter().map(Self::Effect);
        let messages = MESSAGES.into_iter().map(Self::Message);
        faults.chain(effects).chain(messages).chain(rules.map(Self::Rule)).collect()
    }

    /// The number of times that this item occurred in the runs.
    pub fn count(self, coverage: &Coverage) -> u64 {
        match self {
            Self::Fault(class) => coverage.faults.get(&class).copied().unwrap_or(0),
            Self::Effect(effect) => coverage.effect(effect),
            Self::Message(kind) => coverage.messages(kind),
            Self::Rule(outcome) => coverage.branch(outcome),
        }
    }

    /// The group in the output of a sweep.
    pub fn group(self) -> &'static str {
        match self {
            Self::Fault(_) => "faults",
            Self::Effect(_) => "effects",
            Self::Message(_) => "messages",
            Self::Rule(_) => "rules",
        }
    }

    /// The name in its group.
    pub fn name(self) -> String {
        match self {
            Self::Fault(class) => name_of(&class),
            Self::Effect(effect) => name_of(&effect),
            Self::Message(kind) => kind.as_str_name().into(),
            Self::Rule(outcome) => outcome.name().into(),
        }
    }
}

impl fmt::Display for CoveredItem {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let kind = match self {
            Self::Fault(_) => "fault class",
            Self::Effect(_) => "effect",
            Self::Message(_) => "message",
            Self::Rule(_) => "rule",
        };
        write!(f, "{kind} {}", self.name())
    }
}
