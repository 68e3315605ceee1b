//! The first wrong message behind a failure.
//!
//! An invariant breaks at the peer that a wrong message has misled, often in correct code. The
//! rules here are those of figures 2 and 13 that tie a message to the state of its sender or its
//! receiver, so they point at the peer that made the mistake. `checks/messages` finds the breaches.
//!
//! Correct Rafts bend many of these rules: a lease ignores a newer term, a heartbeat skips the log
//! check. So a breach is *certain* only if no such design explains it. Only a certain one is a
//! finding by itself, or the cause of a failure that follows it. Any other is listed among the
//! facts of that failure.
//!
//! A student's Raft is held to its *tasks*, whose sentences are binding. There each breach is a
//! finding, from the stage on that teaches its rule.

use raft_model::invariants::evidence::Evidence;
use raft_model::scenario::Moment;

use super::source::Quote;
use super::stall::{Diagnosis, Stall};
use super::{Action, Finding, MessageType, Recording, Symptom, stage};

/// A wrong message explains a fact that follows within this time.
const EFFECT_US: u64 = 3_000_000;

/// The ways to send or handle a message wrongly.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum MessageRule {
    SenderDoesNotLead,
    WrongLastLogTerm,
    WrongLastLogIndex,
    WrongPrevLogTerm,
    WrongLeaderCommit,
    WrongSnapshotTerm,

    OldTermAccepted,
    NewerTermIgnored,
    RoleKept,
    ReplyHidesTerm,
    VoteForOlderLog,
    VoteRefused,
    MismatchAccepted,
    EntriesNotStored,
    CommitBeyondRequest,
    OlderSnapshotInstalled,
    MatchingEntriesDropped,

    TermOfReplyIgnored,
    TooFewVotes,
    TimerNotReset,

    // Only tasks demand these.
    NoOwnVote,
    VoteCleared,
    CandidateStays,
    RequestUnanswered,
    OldRequestUnanswered,
    AppendRefused,
    FirstHeartbeatLate,
    LeaderNotHeard,
    TimerHeldBack,
    CampaignTooSoon,
    TimeoutNotRandom,
}

impl MessageRule {
    /// The symptoms that a breach can cause. The first is the one that the rule is there to prevent.
    #[rustfmt::skip]
    pub(super) fn symptoms(self) -> &'static [Symptom] {
        use Symptom::*;
        match self {
            Self::SenderDoesNotLead | Self::OldTermAccepted | Self::NewerTermIgnored | Self::RoleKept => &[
                TwoLeaders, TwoVotes, TermFalls, LeaderCutsLog, CommittedEntryCut, LogsDiffer,
                TermsOutOfOrder, LeaderLacksEntry, CommitWithoutMajority, FollowerCommitsAlone,
                CommitsDiffer, AppliesDiffer, NoAgreement,
            ],
            Self::WrongLastLogTerm | Self::WrongLastLogIndex => &[LeaderLacksEntry, NoLeader],
            Self::WrongPrevLogTerm | Self::MismatchAccepted => &[
                LogsDiffer, TermsOutOfOrder, IndexesOutOfOrder, CommitsDiffer, AppliesDiffer,
                FollowerCommitsAlone, CommitWithoutMajority, NoAgreement,
            ],
            Self::WrongLeaderCommit | Self::CommitBeyondRequest => &[FollowerCommitsAlone, CommitsDiffer, AppliesDiffer],
            Self::WrongSnapshotTerm => &[TailKept, CommittedEntryCut, NoAgreement],
            Self::ReplyHidesTerm | Self::TermOfReplyIgnored => &[NoLeader, NoAgreement],
            Self::VoteForOlderLog => &[LeaderLacksEntry],
            Self::EntriesNotStored => &[CommitWithoutMajority, NoAgreement],
            Self::OlderSnapshotInstalled => &[
                SnapshotGoesBack, SnapshotErased, CommittedEntryCut, CommitFalls, AppliesOutOfOrder,
                CommitWithoutMajority, NoAgreement,
            ],
            Self::MatchingEntriesDropped => &[CommittedEntryCut, CommitWithoutMajority],
            Self::TooFewVotes => &[TwoLeaders, LeaderLacksEntry, CommittedEntryCut],
            Self::TimerNotReset | Self::LeaderNotHeard | Self::FirstHeartbeatLate | Self::CandidateStays => &[EndlessElections],
            Self::NoOwnVote | Self::VoteCleared => &[TwoVotes, OwnVoteGivenAway, TwoLeaders],
            Self::RequestUnanswered | Self::OldRequestUnanswered | Self::AppendRefused => &[NoAgreement],
            Self::VoteRefused | Self::TimerHeldBack | Self::CampaignTooSoon | Self::TimeoutNotRandom => &[NoLeader],
        }
    }
}

/// A message that a peer has sent or handled against a rule.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct WrongMessage {
    /// What is wrong.
    pub rule: MessageRule,
    /// The id of the peer at fault.
    pub(super) id: u64,
    /// When it sent the message, or got it.
    pub(super) moment: Moment,
    /// The position of the message's `Send`.
    pub(super) send: usize,
    /// The position of the event whose source has sent or handled the message.
    pub(super) line: usize,
    /// The number in the message, and the number in the peer's state that disagrees.
    pub(super) numbers: [u64; 2],
    /// The state that proves the breach, if it is certain.
    pub(super) proof: Option<Evidence>,
}

impl WrongMessage {
    /// The line that sent or handled it.
    pub fn quote(&self, recording: &Recording) -> Option<Quote> {
        recording.quote(self.line)
    }

    /// Returns false if a correct Raft may do the same.
    pub fn is_certain(&self, recording: &Recording) -> bool {
        self.proof.is_some() || recording.header.tasks
    }

    /// The stage whose task has the rule.
    pub(super) fn stage(&self, recording: &Recording) -> u64 {
        use MessageRule::*;
        use MessageType::{Snapshot, Vote};
        let sent = recording.events[self.send].action.sent();
        match (self.rule, sent.map(|(_, _, message)| &message.kind)) {
            (_, Some(Snapshot)) => stage::SNAPSHOTS,
            (WrongLastLogTerm | WrongLastLogIndex | VoteForOlderLog, _) => stage::REPAIR,
            (
                WrongPrevLogTerm | WrongLeaderCommit | MismatchAccepted | EntriesNotStored
                | CommitBeyondRequest,
                _,
            ) => stage::REPLICATE,
            (ReplyHidesTerm | OldRequestUnanswered, _) => stage::TERMS,
            (VoteCleared | FirstHeartbeatLate, _) => stage::HEARTBEATS,
            (_, Some(Vote)) => stage::ELECT,
            (OldTermAccepted | TimerHeldBack, _) => stage::TERMS,
            (_, Some(MessageType::Append | MessageType::Heartbeat)) => stage::HEARTBEATS,
            // What remains is about replies.
            _ => stage::TERMS,
        }
    }

    fn explains(&self, recording: &Recording, finding: &Finding) -> bool {
        let Some((from, _, message)) = recording.events[self.send].action.sent() else {
            return false;
        };
        let is_close = finding.sightings.iter().any(|seen| {
            let takes_part = [from, message.to].contains(&recording.number_of(seen.id));
            self.moment <= seen.moment
                && seen.moment.at_us <= self.moment.at_us + EFFECT_US
                && (takes_part || self.proof.is_some())
        });
        let mut between =
            (self.moment.events..finding.moment().events).flat_map(|it| recording.events_of(it));
        is_close
            && self.rule.symptoms().contains(&finding.symptom)
            && between.all(|event| event.action != Action::Case)
    }
}

impl Recording {
    /// Gives each failure the first breach that explains it, and prefers the certain ones.
    pub(super) fn explain_by(&mut self, breaches: &[WrongMessage]) {
        let behind_stall = self.stall.as_ref().and_then(|it| behind_stall(it, breaches));
        let is_of_finding = self.stall.as_ref().is_some_and(|it| it.is_of_finding);
        for at in 0..self.findings.len() {
            let finding = &self.findings[at];
            let since = self.earliest_cause_of(finding);
            let fitting = breaches
                .iter()
                .filter(|it| since <= it.moment.events && it.explains(self, finding));
            let message = match finding.violation.evidence[0] {
                Evidence::Healthy { .. } => behind_stall.filter(|_| is_of_finding),
                _ => fitting.min_by_key(|it| it.proof.is_none()),
            };
            self.findings[at].wrong_message = message.cloned();
        }
        if let Some(stall) = &mut self.stall {
            stall.wrong_message = behind_stall.cloned();
        }
    }

    /// The wrong messages that a report tells.
    pub(super) fn wrong_messages(&self) -> impl Iterator<Item = &WrongMessage> {
        let of_findings = self.findings.iter().map(|it| &it.wrong_message);
        of_findings.chain(self.stall.iter().map(|it| &it.wrong_message)).flatten()
    }
}

/// A stall lasts, so its cause must still recur in its second half.
fn behind_stall<'a>(stall: &Stall, breaches: &'a [WrongMessage]) -> Option<&'a WrongMessage> {
    use Diagnosis::*;
    let symptom = match stall.diagnosis() {
        VotesRefused => Symptom::NoLeader,
        FollowerImpatient { .. } | LeaderSilent { .. } => Symptom::EndlessElections,
        Refused { .. } | AcceptedInVain { .. } => Symptom::NoAgreement,
        _ => return None,
    };
    let since = |from_us: u64| {
        breaches.iter().filter(move |it| {
            (from_us..=stall.until_us).contains(&it.moment.at_us)
                && it.rule.symptoms().contains(&symptom)
        })
    };
    let late =
        since(stall.since_us.midpoint(stall.until_us)).min_by_key(|it| it.proof.is_none())?;
    let mut alike = since(stall.since_us).filter(|it| it.rule == late.rule);
    alike.next().filter(|_| alike.next().is_some())
}

impl Recording {
    /// The stage of the task that a finding breaks. None if it breaks an invariant.
    pub fn stage_of_broken_task(&self, finding: &Finding) -> Option<u64> {
        let message = finding.own_message().filter(|_| self.header.tasks)?;
        Some(message.stage(self))
    }
}
