//! Explains why a cluster made no progress.
//!
//! The explanation follows the way of a command in four rows: did commands arrive, did a leader
//! last, were appends accepted, were entries applied? Each row looks at the *window*: the time from
//! the last fault to the failure, and the largest group of peers that were connected in it.
//!
//! A row reports what was recorded. It decides no verdict: only a run that has failed gets rows.

mod appends;
mod applies;
mod blocked_store;
mod leaders;
mod origins;
mod window;

use raft_model::scenario::Moment;

use self::window::Window;
use super::course::Course;
use super::raftstore_rule::RaftstoreRule;
use super::source::Quote;
use super::wrong_message::WrongMessage;
use super::{Action, Blockage, Content, Recording, Symptom};

/// The lack of commands explains a failure only if the window is at least this long.
const WITHOUT_COMMANDS_US: u64 = 3_000_000;
/// So many equal refusals are a loop, even if hidden faults go on.
const REFUSALS_IN_ANY_CASE: usize = 100;

/// Why a run made no progress.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Stall {
    /// The time of the last fault.
    pub since_us: u64,
    /// The time of the failure.
    pub until_us: u64,
    /// The numbers of the peers that ran and reached each other in between.
    pub peers: Vec<u64>,
    /// Commands, leaders, appends and applies.
    pub rows: [StallRow; 4],
    /// The row that explains the most.
    pub chosen: usize,
    /// The wrong message that has caused it.
    pub wrong_message: Option<WrongMessage>,
    /// The earlier violations that it follows from.
    pub follows: Vec<Symptom>,
    /// True if it explains the first finding about a lack of progress, and false if it is a later stall.
    pub is_of_finding: bool,
    /// True if the recording also violates safety.
    pub(crate) has_violation: bool,
}

/// The answer to one of the four questions.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct StallRow {
    /// What the recording shows.
    pub diagnosis: Diagnosis,
    /// The events that the row counts, each with its term. The first shows the trouble best.
    pub ticks: Vec<(Moment, u64)>,
    /// The positions of the events whose sources explain the row.
    lines: Vec<usize>,
    /// The one among them that the headline is about.
    main_line: Option<usize>,
    /// For a follower that stays behind: its exchanges with the leader, in the order of time.
    pub(super) repetitions: Vec<Repetition>,
    /// The number of that follower, and the last indexes of its snapshot and of its log.
    pub(super) follower_log: Option<(u64, [u64; 2])>,
}

/// Equal requests with equal replies.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) struct Repetition {
    pub(super) exchange: Exchange,
    pub(super) outcome: Outcome,
    pub(super) count: usize,
    /// The positions of the last request and of its reply.
    pub(super) request: usize,
    pub(super) reply: Option<usize>,
}

/// What became of a request.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(super) enum Outcome {
    Unanswered,
    Accepted,
    AcceptedWithoutEntries,
    Refused,
    RefusedWithNewerTerm,
}

/// What a row has found. Peers have the user's numbers.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Diagnosis {
    Unrecorded(Content),
    LaterStage,
    NeedsLeader,

    CommandsArrived,
    NoCommands,

    LeaderLasts { leader: u64 },
    NoMajority,
    TooShort,
    NobodyCampaigns,
    RoleNeverChanges { peer: u64 },
    CandidateWaits { candidate: u64 },
    VotesUncounted { candidate: u64 },
    VotesRefused,
    VotesUnanswered,
    WaitsForRemoved { peer: u64, removed: u64 },
    LeaderCampaigns,
    LeaderSilent { for_us: u64 },
    // Without a time, the peer had not yet heard from the new leader.
    FollowerImpatient { after_us: Option<u64> },

    LogsAgree,
    Refused { exchange: Exchange, why: Refusal },
    Unanswered { exchange: Exchange },
    AcceptedInVain { exchange: Exchange },
    StaysBehind { leader: u64, follower: u64 },

    EntriesApplied,
    NotCommitted { leader: u64, index: u64 },
    CommitNotLearned { follower: u64, index: u64 },
    NotApplied { peer: u64, index: u64, last_us: Option<u64> },
    Deadlock { peer: u64 },
    StoreBlocked { store: u64, function: &'static str },
}

/// A request that a leader sends again and again.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub struct Exchange {
    pub(super) leader: u64,
    pub(super) follower: u64,
    pub(super) is_snapshot: bool,
    /// The entry before those of an append, or the last one of a snapshot.
    pub(super) index: Option<u64>,
}

/// How a refused request relates to the follower's state. It does not say whose mistake that is.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Refusal {
    LogEnds { last: u64 },
    OtherTerm,
    BelowSnapshot { snapshot: u64 },
    AtSnapshot,
    NewerTerm,
    HasTheEntry,
    Unexplained,
}

/// Whether a row has found trouble.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum RowStatus {
    /// This step works.
    Fine,
    /// This step fails.
    Trouble,
    /// The recording cannot tell.
    Unknown,
}

impl Diagnosis {
    /// True if a thread of one peer waits for ever.
    pub fn is_blocked(self) -> bool {
        matches!(self, Self::Deadlock { .. } | Self::StoreBlocked { .. })
    }

    /// Whether this is trouble.
    pub fn status(self) -> RowStatus {
        use Diagnosis::*;
        match self {
            Unrecorded(_) | LaterStage | NeedsLeader | NoMajority | TooShort => RowStatus::Unknown,
            CommandsArrived | LeaderLasts { .. } | LogsAgree | EntriesApplied => RowStatus::Fine,
            _ => RowStatus::Trouble,
        }
    }
}

impl StallRow {
    /// The user's lines that took part, each with the action that it did.
    pub fn quoted<'a>(&self, recording: &'a Recording) -> Vec<(&'a Action, Quote)> {
        let quote = |line: &usize| Some((&recording.events[*line].action, recording.quote(*line)?));
        self.lines.iter().filter_map(quote).collect()
    }

    /// The line that did what the headline says.
    pub fn main_quote(&self, recording: &Recording) -> Option<Quote> {
        let main_line = self.main_line.filter(|_| !self.has_returned_with_lock(recording));
        main_line.iter().chain(&self.lines).find_map(|line| recording.quote(*line))
    }

    fn blocked_at(&self, wanted: Blockage, recording: &Recording) -> Option<Quote> {
        let is_it =
            |action: &Action| matches!(action, Action::Blocked { how, .. } if *how == wanted);
        self.quoted(recording).into_iter().find(|(action, _)| is_it(action)).map(|it| it.1)
    }

    /// Returns true if the holder of a lock waits for the same lock.
    pub fn is_self_deadlock(&self, recording: &Recording) -> bool {
        let mut actions = self.lines.iter().map(|line| &recording.events[*line].action);
        actions.any(|action| matches!(action, Action::Blocked { own_lock: true, .. }))
    }

    /// Returns true if the function that took the lock has returned, and its caller locks again.
    /// Then an `Unlock` is missing, and the second `Lock` is innocent.
    fn has_returned_with_lock(&self, recording: &Recording) -> bool {
        let [took, waits] = [Blockage::TookLock, Blockage::WaitsWithLock]
            .map(|how| self.blocked_at(how, recording).map(|it| it.functions).unwrap_or_default());
        let innermost_running = took.iter().position(|function| waits.contains(function));
        innermost_running.is_some_and(|depth| depth > 0) && self.is_self_deadlock(recording)
    }

    pub(super) fn quotes(&self, recording: &Recording) -> Vec<Quote> {
        self.quoted(recording).into_iter().map(|(_, quote)| quote).collect()
    }

    /// The higher the rank, the more the row explains. A blocked thread explains all other trouble.
    /// Commands may be missing only because no leader took them.
    fn rank(&self) -> Option<(u8, usize)> {
        let class = match self.diagnosis {
            _ if self.diagnosis.status() != RowStatus::Trouble => return None,
            blocked if blocked.is_blocked() => 2,
            Diagnosis::NoCommands => 0,
            _ => 1,
        };
        Some((class, self.ticks.len()))
    }
}

impl Stall {
    /// Returns none if nothing failed, or if no row has trouble.
    pub(super) fn find(recording: &Recording) -> Option<Self> {
        let at_end = || Self::of(Window::of_failed_test(recording)?, false);
        let Some(finding) = recording.first_of_liveness() else { return at_end() };
        // A test goes on after leader churn, and may then stall for another reason.
        let is_other = |it: &Self| {
            it.diagnosis().is_blocked()
                || matches!(it.rows[1].diagnosis, Diagnosis::LeaderLasts { .. })
                    && it.since_us > finding.moment().at_us
        };
        let later = (finding.symptom == Symptom::EndlessElections).then(at_end).flatten();
        later.filter(is_other).or_else(|| Self::of(Window::of_finding(recording, finding)?, true))
    }

    /// The line at fault: that of the wrong message behind it, or else that of the chosen row.
    pub fn main_quote(&self, recording: &Recording) -> Option<Quote> {
        let message = self.wrong_message.as_ref().filter(|it| it.is_certain(recording));
        message
            .and_then(|it| it.quote(recording))
            .or_else(|| self.rows[self.chosen].main_quote(recording))
    }

    /// What the chosen row has found.
    pub fn diagnosis(&self) -> Diagnosis {
        self.rows[self.chosen].diagnosis
    }

    fn of(window: Window<'_>, is_of_finding: bool) -> Option<Self> {
        let recording = window.recording;
        let rows = [
            commands(&window),
            leaders::row(&window),
            appends::row(&window),
            applies::row(&window),
        ];
        let chosen = (0..rows.len()).rev().max_by_key(|at| rows[*at].rank())?;
        let row = &rows[chosen];
        let explains = match row.diagnosis {
            _ if row.rank().is_none() || recording.is_service_stuck() => false,
            // The finding on a waiting client says better why its command does not arrive.
            Diagnosis::NoCommands if !recording.clients.is_empty() => false,
            Diagnosis::NoCommands if recording.has_polled_a_store() => false,
            _ if is_of_finding => true,
            Diagnosis::Refused { .. } if row.ticks.len() >= REFUSALS_IN_ANY_CASE => true,
            _ if recording.header.hidden_faults => false,
            Diagnosis::NoCommands => window.until_us - window.since_us >= WITHOUT_COMMANDS_US,
            _ => true,
        };
        let follows = origins::find(&window, row.diagnosis);
        let Window { since_us, until_us, peers, .. } = window;
        let has_violation =
            recording.findings.iter().any(|it| !it.violation.invariant.is_liveness())
                || recording.raftstore_lines.iter().any(|it| it.1 != RaftstoreRule::NeverAnswered);
        explains.then_some(Self {
            since_us,
            until_us,
            peers,
            rows,
            chosen,
            wrong_message: None,
            follows,
            is_of_finding,
            has_violation,
        })
    }
}

fn commands(window: &Window<'_>) -> StallRow {
    let proposals = window.lines_with(|action| matches!(action, Action::Propose { .. }));
    // The labs' recorders write each command. Other recordings may leave them out.
    let recording = window.recording;
    let writes_commands = recording.course() != Course::None
        || recording.header.stage.is_some()
        || recording.events.iter().any(|event| matches!(event.action, Action::Propose { .. }));
    let diagnosis = match proposals.is_empty() {
        false => Diagnosis::CommandsArrived,
        true if !window.has_commands() => Diagnosis::LaterStage,
        true if window.leader.is_none() => Diagnosis::NeedsLeader,
        true if writes_commands && recording.has(Content::Logs) => Diagnosis::NoCommands,
        true => Diagnosis::Unrecorded(Content::Clients),
    };
    window.row(diagnosis, &proposals, &[])
}
