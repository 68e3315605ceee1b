//! Plants pairs of mistakes, and runs the course's tests. If a cause is said to fail a test, mending its
//! mistake must let that test get further.
//!
//! The oracle is the same test with each mistake alone. `FIRST_PAIR` and `BLAME_PAIRS` choose the pairs.

use std::collections::BTreeMap;
use std::sync::OnceLock;
use std::sync::atomic::AtomicBool;

use raft_checker::verdict::{
    Cause, Causes, FailedRun, Failure, TestFacts, TestResult, region_to_show,
};
use raft_labs::record::{Clock, Recorder, Test, TestOptions};
use raft_labs::{Lab, is_of_tester};
use raft_model::scenario::WorldRng;
use raft_recording::read_recorded;

use crate::copy::{add_mistake, mistake_names};
use crate::peers::taught;

const SEEDS: u64 = 2;

struct Mistake {
    name: String,
    /// Those of a taught mistake. Any other is a patch.
    edits: Vec<&'static str>,
    /// False if it only stalls the lab or fails a test.
    violates: bool,
    alone: OnceLock<Runs>,
}

/// What a test has shown with a seed.
struct Outcome {
    /// The first line of the tester's message.
    failure: Option<String>,
    keys: Vec<String>,
    /// The keys of the causes that are said to fail the test.
    blamed: Vec<String>,
}

type Runs = BTreeMap<(String, u64), Outcome>;

fn mistakes(lab: &str) -> Vec<Mistake> {
    let mistake = |name, edits, violates| Mistake { name, edits, violates, alone: OnceLock::new() };
    let patches =
        mistake_names(if lab == "mit" { "mit/mistakes" } else { "tinykv/mistakes/raftstore" });
    let taught = taught::mistakes().into_iter().filter(|it| it.lab == lab).map(|it| {
        let only_fails = ["stall", "test", "race", "panic", "process"]
            .iter()
            .any(|rule| it.cause.starts_with(rule));
        mistake(it.what.into(), it.edits, !only_fails)
    });
    patches.into_iter().map(|name| mistake(name, Vec::new(), true)).chain(taught).collect()
}

/// None if the mistakes are in the same lines, or do not compile together.
fn run_tests(lab: &str, planted: &[&Mistake]) -> Option<Runs> {
    let (folder, checked) = taught::planted(lab, &[]);
    let root = folder.0.path();
    let fits = |it: &&Mistake| match lab {
        _ if !it.edits.is_empty() => it.edits.iter().all(|edit| taught::apply(edit, root)),
        "mit" => add_mistake(lab, &it.name, root),
        _ => add_mistake("tinykv", &format!("raftstore/{}", it.name), root),
    };
    planted.iter().all(fits).then_some(())?;
    let options = TestOptions {
        build_flags: vec!["-ldflags=-w".into()],
        test_flags: vec!["-test.timeout=150s".into()],
        ..TestOptions::default()
    };
    let build =
        if lab == "mit" { Recorder::build_raft_package } else { Recorder::build_other_packages };
    let recorder =
        build(&Lab::find(&root.join(checked)).unwrap(), Clock::Virtual, &options).ok()?;
    let runs = recorder.tests().iter().flat_map(|test| (0..SEEDS).map(move |seed| (test, seed)));
    Some(
        runs.map(|(test, seed)| ((test.name.clone(), seed), judge(&recorder, test, seed)))
            .collect(),
    )
}

fn judge(recorder: &Recorder, test: &Test, seed: u64) -> Outcome {
    let run = recorder.run_seed(test, seed, &AtomicBool::new(false)).unwrap();
    let mut regions =
        Vec::from_iter(run.recording.iter().chain(&run.other_regions).map(|it| read_recorded(it)));
    let shown = region_to_show(&regions);
    let facts = TestFacts {
        failure: run.failure.as_deref(),
        unit_test: None,
        is_skipped: run.is_skipped,
        is_interrupted: false,
        is_stuck: run.is_stuck(),
        has_heavy_noise: recorder.noise(test, seed).is_heavy(),
        is_of_tester,
    };
    let (result, causes) = facts.judge(regions.get_mut(shown));
    let failed = FailedRun {
        name: test.name.clone(),
        seed,
        failure: Failure::Other,
        fails_test: result == TestResult::Failed,
        has_pauses: false,
        has_virtual_time: true,
        reproduces: None,
    };
    let mut groups = Causes::default();
    groups.add(&causes, &failed, &());
    let blamed = groups
        .by_harm()
        .into_iter()
        .filter(|it| it.failed_test().is_some() && it.cause.is_explained());
    Outcome {
        failure: run
            .failure
            .as_ref()
            .filter(|_| failed.fails_test)
            .and_then(|it| it.lines().next())
            .map(String::from),
        keys: causes.iter().map(Cause::key).collect(),
        blamed: blamed.map(|it| it.cause.key()).collect(),
    }
}

/// Returns the number of blames that the oracle could judge, and the wrong ones.
fn wrong_blames(lab: &str, pair: [&Mistake; 2], both: &Runs) -> (usize, Vec<String>) {
    let (mut judged, mut wrong) = (0, Vec::new());
    for (run @ (test, _), outcome) in both {
        for key in &outcome.blamed {
            let alone = pair.map(|it| it.alone.get_or_init(|| run_tests(lab, &[it]).unwrap()));
            let (own, other) = match alone.map(|runs| runs.values().any(|it| it.keys.contains(key)))
            {
                [true, false] => (alone[0], alone[1]),
                [false, true] => (alone[1], alone[0]),
                // Nothing tells which mistake the student would mend.
                _ => continue,
            };
            judged += 1;
            // If each mistake fails the test at the same point, both must be mended.
            let suffices = own.iter().any(|((name, _), it)| name == test && it.failure.is_some());
            if !suffices && other[run].failure == outcome.failure {
                wrong.push(format!(
                    "{:?}: {key} in {run:?}, {:?}",
                    pair.map(|it| &it.name),
                    outcome.failure
                ));
            }
        }
    }
    (judged, wrong)
}

mod with_go_long {
    use super::*;

    fn assert_no_wrong_blame(lab: &str, pairs: usize) {
        let number = |name, default| std::env::var(name).map_or(default, |it| it.parse().unwrap());
        let all = mistakes(lab);
        let violations = Vec::from_iter(all.iter().filter(|it| it.violates));
        let try_pair = |draw: usize| {
            let rng = &mut WorldRng::new(draw as u64);
            let pair = [violations[rng.position(violations.len())], &all[rng.position(all.len())]];
            let (judged, wrong) = wrong_blames(lab, pair, &run_tests(lab, &pair)?);
            println!("{lab} {draw} {:?}: {judged} blames, {wrong:#?}", pair.map(|it| &it.name));
            // A pair without a blame proves nothing.
            (judged > 0).then_some(wrong)
        };
        let tried = (number("FIRST_PAIR", 0)..)
            .take(20 * number("BLAME_PAIRS", pairs))
            .filter_map(try_pair);
        let results = Vec::from_iter(tried.take(number("BLAME_PAIRS", pairs)));
        assert_eq!(results.len(), number("BLAME_PAIRS", pairs), "hardly any cause is blamed");
        assert_eq!(results.concat(), [""; 0]);
    }

    #[test]
    #[ignore = "needs Go: cargo xtask test long-blame"]
    fn mending_the_blamed_cause_lets_a_test_of_6824_get_further() {
        assert_no_wrong_blame("mit", 35);
    }

    #[test]
    #[ignore = "needs Go: cargo xtask test long-blame"]
    fn mending_the_blamed_cause_lets_a_test_of_the_raftstore_get_further() {
        assert_no_wrong_blame("raftstore", 15);
    }
}
