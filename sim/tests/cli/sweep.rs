//! `sweep` and `merge`.

use super::*;

#[test]
fn a_clean_sweep_prints_its_coverage() {
    let args = "sweep --seeds 0..6 --faults-for 5s";
    let clean = run(&format!("{args} --json"));
    assert_eq!(clean.code, 0, "{clean:?}");
    let summary = clean.json();
    assert_eq!((&summary["seeds"], &summary["violations"]), (&6.into(), &0.into()));
    assert!(summary["virtual_seconds"].as_f64().unwrap() > 30.0);
    assert!(summary["coverage"]["messages"]["MsgAppend"].as_u64().unwrap() > 0);
    assert_eq!(summary["failures"], Value::Array(Vec::new()));
    assert_eq!((&summary["undecided"], &summary["shortfall"]), (&0.into(), &Value::Array(vec![])));
    let words = run(args);
    assert_eq!(words.code, 0);
    assert!(words.out.contains("no violation found"), "{}", words.out);
    assert!(words.out.contains("; 0 histories "), "{}", words.out);
    assert!(!words.out.contains('\x1b') && words.err.is_empty(), "no terminal, no colour");
}

#[test]
fn every_seed_can_be_run_twice() {
    assert_eq!(run("sweep --seeds 0..4 --faults-for 5s --twice").code, 0);
}

#[test]
fn a_sweep_that_met_too_little_is_no_success() {
    let little = run("sweep --seeds 0..2 --faults-for 2s --least 100 --json");
    assert_eq!(little.code, 3, "{little:?}");
    assert!(!little.json()["shortfall"].as_array().unwrap().is_empty());
}

#[test]
#[ignore = "slow: cargo xtask test slow"]
fn the_run_that_did_least_can_be_repeated() {
    let sweep = run("sweep --seeds 0..80 --faults-for 2s --json").json();
    let faults = raft_model::scenario::nemesis::NemesisSettings {
        faults_us: Some(2_000_000),
        ..Default::default()
    };
    let [seed, style, count] =
        ["seed", "style", "count"].map(|field| sweep["least"]["commits"][field].as_u64().unwrap());
    let again = raft_world::judge::RunConfig::honest(faults).run_aimed(seed, style).unwrap();
    assert_eq!(again.verdict.coverage.commits(), count);
}

#[test]
fn a_folder_that_cannot_be_made_is_refused_before_anything_is_run() {
    let file = folder("plain").join("file");
    fs::write(&file, "").unwrap();
    let out = file.join("folder");
    let out = out.to_str().unwrap();
    for command in ["sweep --seeds 0..1000000", "zoo"] {
        let refused = run(&format!("{command} --out {out}"));
        assert_eq!((refused.code, refused.out.as_str()), (2, ""), "{command}");
        assert!(refused.err.contains(out), "{}", refused.err);
    }
}

#[test]
#[cfg(target_os = "linux")]
fn a_full_disk_is_an_error() {
    let full = fs::OpenOptions::new().write(true).open("/dev/full").unwrap();
    let output = Command::new(env!("CARGO_BIN_EXE_raft-sim"))
        .args(["run", "--seed", "1", "--faults-for", "1s"])
        .stdout(full)
        .output()
        .unwrap();
    assert_eq!(output.status.code(), Some(2));
    let err = String::from_utf8(output.stderr).unwrap();
    assert_mentions(&err, &["error: ", "output", "os error 28"]);
}

#[test]
fn a_shard_without_seeds_is_reported() {
    let empty = run("sweep --seeds 0..2 --shard 2/3");
    assert_eq!(empty.code, 0, "{empty:?}");
    assert_eq!(empty.out.lines().count(), 1, "{empty:?}");
    assert_mentions(&empty.out, &["2/3", "0..2", "no seed"]);
    assert_eq!(run("sweep --seeds 0..2 --shard 2/3 --json").json()["seeds_planned"], 0);
}

#[test]
fn a_failing_run_prints_how_to_get_its_scenario() {
    let long = run("run --seed 1 --bug 4 --faults-for 60s --requests 50");
    assert_eq!(long.code, 1, "{long:?}");
    let hint = "raft-sim shrink --seed 1 --bug 4 --requests 50 --faults-for 60s --out FILE";
    assert!(long.out.contains(hint), "{}", long.out);
    let out = folder("long").join("long.json");
    let path = out.to_str().unwrap();
    let written = run(&format!("run --seed 1 --bug 4 --faults-for 60s --requests 50 --out {path}"));
    assert_eq!(written.code, 1, "{written:?}");
    assert!(written.out.contains(&format!("written to {path}")), "{}", written.out);
    let digest = |text: &str| text.lines().find(|line| line.contains("digest")).unwrap().to_owned();
    let again = run(&format!("run {path} --bug 4"));
    assert_eq!((again.code, digest(&again.out)), (1, digest(&long.out)));
    assert!(run("run --seed 1 --peers 1 --faults-for 1s").out.contains("\n1 peer, "));
}

#[test]
fn the_time_ends_a_sweep() {
    let short = run("sweep --seeds 0..1000000 --faults-for 1s --time 300ms --least 0 --json");
    assert_eq!(short.code, 0, "{short:?}");
    let seeds = short.json()["seeds"].as_u64().unwrap();
    assert!((1..1_000_000).contains(&seeds), "{seeds}");
}

/// The seeds that failed, and the number of all seeds.
fn failed(summary: &Value) -> (Vec<u64>, u64) {
    let failures = summary["failures"].as_array().unwrap();
    let seeds = failures.iter().map(|failure| failure["seed"].as_u64().unwrap());
    (seeds.collect(), summary["seeds"].as_u64().unwrap())
}

#[test]
#[ignore = "slow: cargo xtask test slow"]
fn shards_share_the_seeds_and_the_number_of_threads_changes_nothing() {
    let args =
        "sweep --seeds 10..21 --bug 5 --stop-after 99 --shrink-tries 0 --json --faults-for 9s";
    let whole = failed(&run(args).json());
    assert!(!whole.0.is_empty());
    assert_eq!(whole.1, 11);
    let shards = (0..3).map(|part| failed(&run(&format!("{args} --shard {part}/3")).json()));
    let (mut seeds, mut count) = (Vec::new(), 0);
    for (failures, number) in shards {
        seeds.extend(failures);
        count += number;
    }
    seeds.sort_unstable();
    assert_eq!((seeds, count), whole);
    let with_jobs = |jobs: u32| {
        let mut summary = run(&format!("{args} --jobs {jobs}")).json();
        summary.as_object_mut().unwrap().remove("wall_seconds");
        summary
    };
    assert_eq!(with_jobs(1), with_jobs(4));
}

#[test]
#[ignore = "slow: cargo xtask test slow"]
fn a_sweep_learns_the_same_on_any_number_of_threads_and_prints_how_to_repeat_a_failure() {
    // More seeds than the first round has, so later ones get the styles of earlier ones.
    let args = "sweep --seeds 0..160 --shard 1/2 --bug 7 --stop-after 99 --shrink-tries 0 --faults-for 3s --json";
    let with_jobs = |jobs: u32| {
        let mut summary = run(&format!("{args} --jobs {jobs}")).json();
        summary.as_object_mut().unwrap().remove("wall_seconds");
        summary
    };
    let summary = with_jobs(1);
    assert_eq!(summary, with_jobs(3));
    let is_guided = |failure: &&Value| {
        let own = format!("--style {} ", failure["seed"]);
        !failure["command_line"].as_str().unwrap().contains(&own)
    };
    let failure = summary["failures"].as_array().unwrap().iter().find(is_guided).unwrap();
    let line = failure["command_line"].as_str().unwrap().strip_prefix("raft-sim ").unwrap();
    let again = run(&format!("{line} --json")).json();
    assert_eq!(
        (&again["digest"], &again["violation"]),
        (&failure["digest_drawn"], &failure["violation"])
    );
}

#[test]
fn a_plain_sweep_runs_what_its_seeds_draw() {
    let swept = run("sweep --seeds 3..4 --faults-for 5s --plain --json").json();
    let single = run("run --seed 3 --faults-for 5s --json").json();
    assert_eq!((&swept["search"], &swept["events"]), (&"plain".into(), &single["events"]));
}

#[test]
#[ignore = "slow: cargo xtask test slow"]
fn the_parts_of_a_sweep_are_added_up_and_each_cause_is_shown_once() {
    let folder = folder("merge");
    let sweep =
        "sweep --seeds 10..40 --bug 4 --stop-after 99 --shrink-tries 200 --faults-for 9s --json";
    let whole = run(sweep).json();
    let file = |part: u32| folder.join(format!("{part}.json")).display().to_string();
    for part in 0..3 {
        fs::write(file(part), run(&format!("{sweep} --shard {part}/3")).out).unwrap();
    }
    let merged = run(&format!("merge {} {} {} --json", file(2), file(0), file(1)));
    assert_eq!(merged.code, 1, "{merged:?}");
    let merged = merged.json();
    for same in ["seeds", "events", "violations", "undecided", "coverage"] {
        assert_eq!(merged[same], whole[same], "{same}");
    }
    let causes = merged["causes"].as_array().unwrap();
    let seeds = causes.iter().map(|cause| cause["seeds"].as_array().unwrap().len());
    assert_eq!(seeds.sum::<usize>() as u64, whole["violations"].as_u64().unwrap());
    assert!(causes.len() < whole["failures"].as_array().unwrap().len(), "{causes:?}");

    // A machine that stopped leaves no result, or half of one.
    fs::write(file(1), "").unwrap();
    let half: String = fs::read_to_string(file(2)).unwrap().chars().take(500).collect();
    fs::write(file(2), half).unwrap();
    let rest = run(&format!("merge {} {} {}", file(0), file(1), file(2)));
    assert!(rest.out.contains("--shard 1/3") && rest.out.contains("--shard 2/3"), "{rest:?}");
    // A log of all machines keeps what is whole.
    let log = [0, 2].map(|part| fs::read_to_string(file(part)).unwrap()).concat();
    let rest = run_with(&["merge", "-", "--json"], &log);
    assert_eq!(rest.json()["parts_lost"], serde_json::json!([1, 2]), "{rest:?}");
}

#[test]
fn every_part_asks_the_same_of_the_whole_sweep() {
    for (seeds, hits) in [(999, 0), (1_000, 100)] {
        // The first part has two seeds, the last has one.
        for shard in ["0/600", "599/600"] {
            let part =
                run(&format!("sweep --seeds 0..{seeds} --shard {shard} --faults-for 1s --json"));
            assert_eq!(part.json()["least_hits"], hits, "{seeds} seeds, part {shard}");
        }
    }
}

#[test]
fn parts_of_different_sweeps_are_not_added_up() {
    let folder = folder("merge-wrong");
    let file = |name: &str| folder.join(name).display().to_string();
    fs::write(file("a"), run("sweep --seeds 0..2 --faults-for 1s --json").out).unwrap();
    fs::write(file("b"), run("sweep --seeds 0..3 --faults-for 1s --json").out).unwrap();
    fs::write(file("p"), run("sweep --seeds 0..2 --faults-for 1s --plain --json").out).unwrap();
    fs::write(file("c"), "{\"seeds\": 3}").unwrap();
    let twice = run(&format!("merge {} {} --json", file("a"), file("a")));
    assert_eq!((twice.code, &twice.json()["seeds"]), (0, &2.into()));
    for (files, reason) in [
        (format!("{} {}", file("a"), file("b")), "different sweeps"),
        (format!("{} {}", file("a"), file("p")), "different sweeps"),
        (file("c"), "`raft-sim sweep --json`"),
        (file("none"), "none"),
    ] {
        let refused = run(&format!("merge {files}"));
        assert_eq!(refused.code, 2, "{refused:?}");
        assert!(refused.err.contains(reason), "{}", refused.err);
    }
}
