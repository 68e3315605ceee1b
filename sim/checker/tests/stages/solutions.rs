//! Correct Rafts pass, and a stage asks for no more and no less than it teaches.

use raft_checker::driver::stages::STAGES;

use super::*;

#[track_caller]
fn assert_passes(code: &str, stage: u8) {
    assert_passes_from(1, code, stage);
}

/// By day, a check of random runs makes only its first.
#[track_caller]
fn assert_passes_from(first: u8, code: &str, stage: u8) {
    let all = match more_seeds().is_some() || stage <= 5 {
        true => check_stages(code, first..=stage),
        false => {
            (first..=stage).flat_map(StageCheck::of_stage).map(|it| record(code, it.name)).collect()
        }
    };
    assert_eq!(not_passed(&all), [""; 0], "stage {stage}");
    assert_eq!(all.len(), STAGES[usize::from(first) - 1..stage.into()].concat().len());
}

#[test]
#[ignore = "slow: cargo xtask test slow"]
fn the_reference_passes_everything() {
    assert_passes(REFERENCE, 11);
}

#[test]
fn the_reference_passes_the_directed_checks_of_the_first_stage() {
    let checks = StageCheck::of_stage(1).filter(|it| it.random_seeds().is_none());
    let all: Vec<_> = checks.map(|it| record(REFERENCE, it.name)).collect();
    assert!(!all.is_empty());
    assert_eq!(not_passed(&all), [""; 0]);
}

#[test]
#[ignore = "slow: cargo xtask test slow-variants"]
fn a_solution_in_another_style_passes_everything() {
    assert_passes(OTHER_STYLE, 11);
}

#[test]
#[ignore = "slow: cargo xtask test slow-variants"]
fn a_slow_solution_that_sends_one_entry_at_a_time_reaches_every_check() {
    let changes = [
        ["6 + Math.floor(Math.random() * 7)", "20 + Math.floor(Math.random() * 20)"],
        ["this.timer = 2;", "this.timer = 4;"],
        ["// the command\n    this.replicate();", ""],
        ["this.log.after(prevLogIndex)", "this.log.after(prevLogIndex, 1)"],
    ];
    assert_passes(
        &changes
            .iter()
            .fold(REFERENCE.into(), |code: String, [old, new]| replaced(&code, old, new)),
        11,
    );
}

#[test]
#[ignore = "slow: cargo xtask test slow"]
fn each_stage_has_a_solution_that_passes_it_and_fails_the_next() {
    for stage in 1..11 {
        // The store's stages leave the Raft as it is.
        let first = if stage > 8 && more_seeds().is_none() { 9 } else { 1 };
        assert_passes_from(first, &solution_of(stage), stage);
        let mut next = StageCheck::of_stage(stage + 1);
        assert!(
            next.any(|it| record(&solution_of(stage), it.name).outcome != Outcome::Passed),
            "{stage}"
        );
    }
}

/// A student's timers differ from the reference's, and so do the runs of a check.
#[test]
#[ignore = "slow: cargo xtask test slow-variants"]
fn a_partial_solution_passes_whatever_its_timers_draw() {
    // After three draws, a vote of an older term is on its way in `late-candidate`.
    for skipped in more_seeds().map_or(3..=3, |seeds| 1..=seeds / 50) {
        for stage in 1..=5 {
            let draws = format!("for (let turn = 0; turn < {skipped}; turn++) Math.random();\n");
            assert_passes(&(draws + &solution_of(stage)), stage);
        }
    }
}

#[test]
#[ignore = "slow: cargo xtask test slow"]
fn the_skeleton_passes_nothing_and_is_told_that_nobody_campaigns() {
    let all = check_stages(SKELETON, 1..=1);
    assert_eq!(not_passed(&all).len(), STAGES[0].len());
    let Some(stall) = all[0].recording.as_ref().unwrap().stall() else {
        panic!("no stall");
    };
    assert_eq!(format!("{:?}", stall.rows[stall.chosen].diagnosis), "NobodyCampaigns");
}

#[test]
#[ignore = "slow: cargo xtask test slow"]
fn a_check_that_is_not_reached_says_what_it_has_waited_for() {
    let Checked { outcome: Outcome::NotReached { awaited }, recording, .. } =
        record(&solution_of(7), "snapshot-install")
    else {
        panic!("it is reached");
    };
    assert!(
        awaited.en.contains("`onCompact`") && awaited.zh.contains("`onCompact`"),
        "{awaited:?}"
    );
    assert!(recording.unwrap().findings().is_empty());
}

#[test]
#[ignore = "slow: cargo xtask test slow"]
fn a_solution_without_snapshots_passes_no_check_of_their_stage() {
    let directed = StageCheck::of_stage(8).filter(|it| it.random_seeds().is_none());
    let all: Vec<_> = directed.map(|it| check(&solution_of(7), it.name)).collect();
    assert_eq!(not_passed(&all).len(), all.len());
}

#[test]
fn peers_share_no_variables_and_a_crash_loses_them() {
    let counting = replaced(
        REFERENCE,
        "    super();\n",
        "    super();\n    if (++starts > 1) throw starts;\n",
    );
    assert_eq!(record(&format!("let starts = 0;\n{counting}"), "all-restart").word(), "passed");
}

#[test]
fn a_print_between_two_changes_shows_no_state_that_never_was() {
    let line = "      this.currentTerm = m.term;\n";
    let printing =
        replaced(REFERENCE, line, &format!("{line}console.log(m, this.log, new Set([1]));\n"));
    let Checked { outcome, recording, .. } = record(&printing, "deposed-leader");
    assert_eq!(outcome, Outcome::Passed);
    assert!(recording.unwrap().to_string().contains(r#"\"entries\":[]} [1]","source":["peer.js:"#));
}
