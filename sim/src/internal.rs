//! Plumbing for the page and the command line. Nothing here is promised: it may change or go in
//! any version.

pub use crate::bugs::table::{bug_explanation, bug_mistake};
pub use crate::checker::driver::directed::{Feature, all_scenarios};
#[cfg(not(target_arch = "wasm32"))]
pub use crate::checker::driver::process::system as process_group;
pub use crate::checker::driver::replay::ReplayDifference;
pub use crate::input::colour::without_colours;
pub use crate::invariants::row::{
    CheckTiming, Citation, InvariantGroup, InvariantKind, InvariantRow,
};
pub use crate::judge::late_moment::{
    is_late_moment, moment_after, shrink_to_moment, watch_to_moment,
};
pub use crate::log_import::etcd_sentences::is_etcd_log;
pub use crate::log_import::pattern::event_names;
pub use crate::log_import::patterns::with_mark_in;
pub use crate::log_import::proposal::{draft_pattern, is_proposal_comment, propose_patterns};
pub use crate::log_import::runs::{Run, runs_in};
pub use crate::log_import::template::placeholder_names;
pub use crate::recording::assertion::{AssertionFact, AssertionFactKind, FailedAssertion};
pub use crate::recording::cleared_vote::ClearedVote;
pub use crate::recording::clients::browse::{CallEnd, LogIndexes, RequestCall};
pub use crate::recording::clients::{Cause, ClientFinding, RequestEntry, Server, TiedRequest};
pub use crate::recording::coverage::{Coverage, Met};
pub use crate::recording::facts::Panic;
pub use crate::recording::peer_name::{Notation, PeerName};
pub use crate::recording::raftstore::{RaftstoreFinding, RaftstoreRule};
pub use crate::recording::reaction::{Reaction, RecordedInput};
pub use crate::recording::read::read_recorded;
pub use crate::recording::ready::{PhaseWork, RecordedDisk, RecordedPhase, RecordedReady};
pub use crate::recording::source::Quote;
pub use crate::recording::stall::{Diagnosis, Exchange, Refusal, RowStatus, Stall, StallRow};
pub use crate::recording::steps::Step;
pub use crate::recording::wording::facts::QuotedFact;
pub use crate::recording::wording::stall::{Explanation, quoted_action};
pub use crate::recording::wrong_message::{MessageRule, WrongMessage};
pub use crate::scenario::LATEST_SCENARIO_VERSION;
use crate::scenario::Scenario;
pub use crate::search::run_verdict::PlayedRun;
pub use crate::timeline::reported::ReportedViolation;
pub use crate::world::client::{Attempts, PeerReply, Proposal, ReplyKind, ServedRead};
pub use crate::world::observer::Observer;

/// The output of `go test`.
pub mod go_test {
    pub use crate::go_test::*;
}

/// The inside of a simulated peer: its last `Ready`, and the world between the phases of one.
pub mod inside {
    pub use crate::timeline::phases::{AtPosition, crash_at_position};
    pub use crate::world::hardware::node::REGION;
    pub use crate::world::ready_loop::changes::{Change, Effect, Field};
    pub use crate::world::ready_loop::summary::{
        Input, Marks, MessageSummary, Phase, Position, ReadySummary, Reply, SavedState,
        StateRecords,
    };
    pub use crate::world::ready_loop::{ReadyLoop, WaitingClient};
}

/// The one verdict of all commands and of the page.
pub mod verdict {
    pub use crate::checker::verdict::cause::{Cause, Harm, Signature};
    pub use crate::checker::verdict::causes::{Causes, FailedRun, Group};
    pub use crate::checker::verdict::fix::{Baseline, Observation};
    pub use crate::checker::verdict::gap::Gap;
    pub use crate::checker::verdict::regions::region_to_show;
    pub use crate::checker::verdict::scenarios::{Asked, Searched};
    pub use crate::checker::verdict::stored_keys::unit_test_named;
    pub use crate::checker::verdict::test_run::{TestFacts, TestResult};
    pub use crate::checker::verdict::{Colour, Evidence, Failure, Presentation, Verdict};

    /// The verdict on a simulated run that the judge has finished.
    pub fn of_judged(run: &crate::judge::Verdict) -> Verdict {
        let gaps = [
            run.coverage.has_lost_durable_data().then_some(Gap::DiskLostData),
            (run.coverage.undecided() > 0).then_some(Gap::HistoryUndecided),
        ];
        Verdict::of_checked(1, run.violation.is_some(), gaps.into_iter().flatten().collect())
    }

    /// The verdict on a simulated world, up to its present.
    pub fn of_world(world: &crate::World) -> Verdict {
        let gap = world.has_lost_durable_data().then_some(Gap::DiskLostData);
        Verdict::of_checked(1, !world.violations().is_empty(), Vec::from_iter(gap))
    }
}

/// The stages in which a student writes a Raft in JavaScript, and their checks.
pub mod stages {
    #[cfg(all(feature = "cli", not(target_arch = "wasm32")))]
    pub use crate::checker::driver::javascript::quickjs::QuickJs;
    pub use crate::checker::driver::javascript::{
        CODE_BYTES_MAX, Engine, FILE, LIMITS, Limits, Script, StartEngine, runtime,
    };
    pub use crate::checker::driver::stages::job::{Job, JobUpdate, do_job, outcome_of};
    pub use crate::checker::driver::stages::live::{LIVE_PEERS, LIVE_US_MAX};
    pub use crate::checker::driver::stages::shown::Shown;
    pub use crate::checker::driver::stages::tally::{Outcome, Tally};
    pub use crate::checker::driver::stages::{STAGES, StageCheck};
    pub use crate::checker::driver::{mistake::Mistake, text::Text};
}

/// Answers about any logs: can they occur, who can win, what is safe, and how are they repaired?
pub mod what_if {
    pub use crate::what_if::answers::Answers;
    pub use crate::what_if::logs::{ENTRIES_MAX, Logs};
    pub use crate::what_if::parse::report::{ParseError, Reading, Skipped, TEXT_BYTES_MAX};
    pub use crate::what_if::parse::{Parsed, parse};
    pub use crate::what_if::repair::wording::RepairTable;
    pub use crate::what_if::repair::{Method, Pair, Repair, RoundTrip};
    pub use crate::what_if::wording::{AnswerText, assumptions};
    pub use crate::what_if::worksheet::repair::RepairView;
    pub use crate::what_if::worksheet::view::{Card, EntryMark, Row, View};
    pub use crate::what_if::worksheet::{Action, FIGURE_7, FIGURE_8, Worksheet};
}

/// The time by which a run has settled after its last command.
pub fn settled_us(scenario: &Scenario) -> u64 {
    scenario.settled_us()
}
