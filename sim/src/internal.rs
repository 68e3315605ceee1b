//! Plumbing for the page and the command line. Nothing here is promised: it may change or go in
//! any version.

pub use crate::bugs::table::{bug_explanation, bug_mistake};
#[cfg(not(target_arch = "wasm32"))]
pub use crate::checker::driver::process::system as process_group;
#[cfg(not(target_arch = "wasm32"))]
pub use crate::checker::driver::{
    check::{announced_stage, scenarios_for},
    process::{at_stage, repeat_run, shrink_keeping},
};
pub use crate::checker::driver::{
    directed::{Feature, all_scenarios, is_only_for_tasks, needs_of},
    replay::{ReplayDifference, program_of, verify_answers},
    run::features_of,
};
pub use crate::input::colour::without_colours;
pub use crate::invariants::row::{
    CheckTiming, Citation, InvariantGroup, InvariantKind, InvariantRow,
};
pub use crate::judge::late_moment::{
    is_late_moment, moment_after, shrink_to_moment, watch_to_moment,
};
pub use crate::log_import::doubts::{
    doubts_about, is_arrival_assumed, lines_understood, log_lines_of,
};
pub use crate::log_import::etcd_sentences::is_etcd_log;
pub use crate::log_import::pattern::event_names;
pub use crate::log_import::patterns::with_mark_in;
pub use crate::log_import::plain_log::translate as translate_logs;
pub use crate::log_import::proposal::{draft_pattern, is_proposal_comment, propose_patterns};
pub use crate::log_import::runs::{Run, runs_in};
pub use crate::log_import::template::placeholder_names;
pub use crate::recording::assertion::{
    AssertionFact, AssertionFactKind, FailedAssertion, failed_assertion,
};
pub use crate::recording::cleared_vote::{ClearedVote, cleared_vote};
pub use crate::recording::clients::browse::{
    CallEnd, LogIndexes, RequestCall, calls_of, is_about_clients, peer_behind, requests_in,
    tied_request,
};
pub use crate::recording::clients::history::history_of;
pub use crate::recording::clients::{
    Cause, ClientFinding, RequestEntry, Server, TiedRequest, client_finding,
};
pub use crate::recording::coverage::{Coverage, Met, coverage_of};
pub use crate::recording::facts::{
    Panic, expect_only_elections, package_of, panic_in, stage_of, stall_in,
};
pub use crate::recording::harm::{
    is_about_stall, is_harmless, is_saved_for_panic, main_finding, named_finding, opening_moment,
};
pub use crate::recording::peer_name::{Notation, PeerName};
pub use crate::recording::raftstore::{
    RaftstoreFinding, RaftstoreRule, last_timeout, raftstore_findings, region_of,
};
pub use crate::recording::reaction::{Reaction, RecordedInput, inputs_of, reaction_of};
pub use crate::recording::read::read_recorded;
pub use crate::recording::ready::{PhaseWork, RecordedDisk, RecordedPhase, RecordedReady};
pub use crate::recording::source::{Quote, add_quotes, quotes_of};
pub use crate::recording::stall::{Diagnosis, Exchange, Refusal, RowStatus, Stall, StallRow};
pub use crate::recording::steps::{Step, last_steps, step_of_fact};
pub use crate::recording::wording::advice::{advice_after_facts, advice_on};
pub use crate::recording::wording::clients::blame_for;
pub use crate::recording::wording::coverage::caution_on;
pub use crate::recording::wording::facts::{QuotedFact, quoted_facts};
pub use crate::recording::wording::stall::{Explanation, quoted_action};
pub use crate::recording::write::first_line_opening_at;
pub use crate::recording::wrong_message::{MessageRule, WrongMessage, stage_of_broken_task};
pub use crate::scenario::LATEST_SCENARIO_VERSION;
use crate::scenario::Scenario;
pub use crate::search::run_verdict::PlayedRun;
pub use crate::timeline::branching::restore_branches;
pub use crate::timeline::gesture::{apply_gesture, gesture_around};
pub use crate::timeline::reported::{ReportedViolation, report_violation, reported_violations};
pub use crate::world::checks::answers::compare_answers_if_buggy;
pub use crate::world::client::{Attempts, PeerReply, Proposal, ReplyKind, ServedRead, attempts_of};
pub use crate::world::observer::{Observer, observer_of, set_observer};
pub use crate::world::requests::{committed_term, rules_out};

/// The output of `go test`.
pub mod go_test {
    pub use crate::go_test::*;
}

/// The inside of a simulated peer: its last `Ready`, and the world between the phases of one.
pub mod inside {
    pub use crate::timeline::phases::{AtPosition, crash_at_position, world_at_position};
    pub use crate::world::breakpoint::{disk_contents, ready_loop};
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
        CODE_BYTES_MAX, Engine, FILE, LIMITS, Limits, Script, StartEngine, runtime, with_sources,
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
