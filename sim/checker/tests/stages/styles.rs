//! Correct Rafts in twelve styles pass. Their author knew the API and the tasks, but not the checks.

use std::fs;
use std::path::Path;

use raft_checker::driver::javascript::Script;
use raft_checker::driver::stages::outcome_of;

use super::*;

/// By day, a style makes no random runs. Returns the checks whose situations it rules out.
#[track_caller]
fn ruled_out_by(style: &str) -> Vec<&'static str> {
    let folder = Path::new(env!("CARGO_MANIFEST_DIR")).join("../../tests/labs/javascript/styles");
    let code = fs::read_to_string(folder.join(style).with_extension("js")).unwrap();
    let script = Script::compile(&code, &QuickJs::start).unwrap();
    let is_due = |check: &StageCheck| check.random_seeds().is_none() || more_seeds().is_some();
    let is_ruled_out = |check: &StageCheck| {
        let outcome = outcome_of(&script, *check, &QuickJs::start);
        assert!(outcome.passes(), "{}: {outcome:?}", check.name);
        outcome == Outcome::RuledOut
    };
    (1..=8)
        .flat_map(StageCheck::of_stage)
        .filter(is_due)
        .filter(is_ruled_out)
        .map(|it| it.name)
        .collect()
}

/// A test for each style, with the checks that it may rule out.
macro_rules! styles {
    (#[$step:meta] $($name:ident: $ruled_out:expr,)+) => {$(
        #[test]
        #[$step]
        fn $name() {
            let wanted: &[&str] = &$ruled_out;
            assert_eq!(ruled_out_by(&stringify!($name).replace('_', "-")), wanted);
        }
    )+};
}

styles! {
    #[ignore = "slow: cargo xtask test slow"]
    mit_lab: [],
    pre_vote_flag: ["late-vote"],
}

styles! {
    #[ignore = "slow: cargo xtask test slow-variants"]
    etcd_progress: [],
    outbox: [],
    paper_timeouts: [],
    pre_vote_types: ["late-vote"],
    ready_loop: [],
    role_classes: [],
    send_before_save: [],
    stop_and_wait: [],
    survey_and_forward: [],
    tinykv: [],
}
