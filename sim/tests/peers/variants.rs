//! A search for false alarms: correct variants of the Go Raft, drawn from seeds.
//!
//! A variant has a *shape*, which is its names and types and needs a build, and a *style*, which
//! `tests/labs/mit-styles` reads from the environment. Each variant must pass, and must fail with a
//! planted mistake. `FIRST_VARIANT` and `VARIANTS` choose the seeds of the long searches.

use std::fs;
use std::ops::Range;
use std::process::Command;
use std::sync::Arc;

use raft_checker::driver::process::Program;
use raft_checker::driver::{Plan, Run};
use raft_checker::verdict::Verdict;
use raft_labs::{ChildProgram, Lab};

use crate::peers::Folder;
use crate::peers::verdicts::{Edit, lab, rename};

const STYLES: &str = include_str!("../../../tests/labs/mit-styles/styles.go");

#[rustfmt::skip]
const CHOICES: [(&str, &[&str]); 9] = [
    ("dummy", &["none", "blank", "command"]),
    ("head", &["none", "blank", "term", "entry"]),
    ("offset", &["last", "next"]),
    ("end", &["slice", "cached", "index", "length"]),
    ("spare", &["none", "blank"]),
    ("extra", &["none", "delivered", "highest", "appended", "verified", "received", "snapshots", "dropped"]),
    ("mismatch", &["keeps", "truncates"]),
    ("heartbeat", &["plain", "zero", "negative", "no-term"]),
    ("reply", &["full", "terse"]),
];

/// Each mistake, and the scenario for it.
const MISTAKES: [(&str, &str); 4] = [
    ("tail-kept", "snapshot-over-tail"),
    ("stale-truncate", "late-append"),
    ("log-not-saved", "all-restart"),
    ("commit-old-term", "old-entries"),
];

/// The first row has the names in the source. Each row makes two shapes: entries with and without
/// their indexes.
const NAMES: [[&str; 4]; 4] = [
    ["logOffset", "logEnd", "commitIndex", "PrevLogIndex"],
    ["lastIncludedIndex", "lastLogIndex", "commitIndex", "PrevLogIndex"],
    ["base", "size", "committed", "PrevIdx"],
    ["snapshotIdx", "stableIndex", "lastCommitted", "PreLogIndex"],
];
const VARIANTS_PER_BUILD: u64 = 25;

/// Leads each use of the log through `styles.go`.
#[rustfmt::skip]
const EDITS: [Edit<'_>; 19] = [
    ("raft.go", "lastIncludedIndex int", "extra, logEnd, logOffset, lastIncludedTerm int"),
    ("raft.go", "rf.log = []LogEntry{{}}", "rf.restart(0, LogEntry{}, nil)"),
    ("raft.go", "rf.log = append(rf.log, LogEntry{rf.currentTerm, command})", "rf.write(rf.lastIndex()+1, newEntry(rf.lastIndex()+1, rf.currentTerm, command))"),
    ("raft.go", "Raft) lastIndex(", "Raft) _("),
    ("raft.go", "Raft) entry(", "Raft) _("),
    ("raft.go", "term, nobody, Follower", r#"term, nobody, Follower; rf.keep("verified", rf.commitIndex)"#),
    ("raft.go", "LastIncludedIndex int", "Index, LastTerm int"),
    ("raft.go", "rf.log}", "rf.lastIncludedTerm, rf.after(rf.covered())}"),
    ("raft.go", "rf.lastIncludedIndex, rf.log = state.LastIncludedIndex, state.Log", r#"rf.restart(state.Index, newEntry(state.Index, state.LastTerm, "dummy"), state.Log)"#),
    ("raft.go", "rf.lastApplied++", r#"rf.lastApplied++; rf.keep("delivered", rf.lastApplied)"#),
    ("replication.go", "LeaderCommit int", "LeaderCommit int; IsHeartbeat bool"),
    ("replication.go", "rf.log[prev+1-rf.lastIncludedIndex:]", "rf.after(prev)"),
    ("replication.go", "entries, rf.commitIndex}", "entries, rf.commitIndex, false}; rf.markHeartbeat(peer, &args)"),
    ("replication.go", "if !rf.hasEntry(args", "if args.IsHeartbeat { rf.commitTo(args.LeaderCommit) } else if !rf.hasEntry(args"),
    ("replication.go", "rf.conflictIndex(args.PrevLogIndex)", "rf.conflictIndex(args.PrevLogIndex); rf.afterMismatch(args.PrevLogIndex)"),
    ("replication.go", "rf.entry(index).Term == rf.currentTerm", r#"(rf.entry(index).Term == rf.currentTerm || is("mistake=commit-old-term"))"#),
    ("replication.go", "Raft) storeEntries(", "Raft) _("),
    ("snapshot.go", "Raft) compact(", "Raft) _("),
    ("snapshot.go", "rf.log, rf.lastIncludedIndex,", "rf.log, _,"),
];

fn lab_of_shape(shape: u64) -> Folder {
    let folder = lab(&EDITS);
    fs::write(folder.file("src/raft/styles.go"), STYLES).unwrap();
    rename(&folder, "rf.lastIncludedIndex", "rf.covered()");
    rename(&folder, "rf.log[0].Term", "rf.lastIncludedTerm");
    rename(&folder, "reply.Term = rf.currentTerm", "reply.Term = rf.replyTerm(args.Term)");
    // The deposed leader has more entries than replace them.
    rename(&folder, "cfg.rafts[first].Start(102)", &"cfg.rafts[first].Start(102);".repeat(4));
    let shape = usize::try_from(shape).unwrap();
    for (old, new) in NAMES[0].into_iter().zip(NAMES[shape % NAMES.len()]) {
        rename(&folder, old, new);
    }
    if shape / NAMES.len() % 2 == 1 {
        rename(&folder, "type LogEntry struct {", "type LogEntry struct { Index int");
        rename(&folder, "{Term: term, Command:", "{Index: index, Term: term, Command:");
    }
    folder
}

/// The style of a variant, its mistake, and the scenario for that.
fn draw(seed: u64) -> (String, &'static str, &'static str) {
    let mut state = seed;
    let mut below = |count: usize| {
        state = (state ^ (state >> 29)).wrapping_add(1).wrapping_mul(0x9e37_79b9_7f4a_7c15);
        usize::try_from(state >> 40).unwrap() % count
    };
    let style = CHOICES.map(|(name, all)| format!("{name}={}", all[below(all.len())])).join(" ");
    let (mistake, scenario) = MISTAKES[below(MISTAKES.len())];
    (style, mistake, scenario)
}

pub(super) fn program(built: &Arc<ChildProgram>, style: String) -> Program {
    let built = built.clone();
    Program::new(move || {
        let mut command = built.command();
        command.env("STYLE", &style);
        command
    })
}

/// The seeds of the variants that got a wrong verdict.
#[derive(Debug, Default, PartialEq)]
struct Score {
    accused: Vec<u64>,
    without_verdict: Vec<u64>,
    mistake_missed: Vec<u64>,
}

impl Score {
    fn add(&mut self, built: &Arc<ChildProgram>, seed: u64) {
        let (style, mistake, scenario) = draw(seed);
        let correct = program(built, style.clone());
        let directed =
            [scenario, "stale-tail", "install-restart"].map(|it| Plan::directed(it, seed));
        let plans = directed.into_iter().chain([Plan { snapshots: true, ..Plan::random(seed) }]);
        let verdicts = plans.map(|plan| {
            let run = Run::new(&correct, &plan).unwrap();
            let verdict = Verdict::of(&run.recording);
            if verdict.exit_code() != 0 {
                println!("{seed}: {style}: {plan}: {:?} {:?}", run.defect, verdict.gaps());
            }
            verdict
        });
        match Verdict::worst_of(verdicts) {
            Verdict::Fail(_) => self.accused.push(seed),
            Verdict::Inconclusive(_) => self.without_verdict.push(seed),
            Verdict::Pass(_) => {}
        }
        let wrong = program(built, format!("{style} mistake={mistake}"));
        let mut runs = (0..3).map(|it| Run::new(&wrong, &Plan::directed(scenario, it)).unwrap());
        if runs.all(|run| run.defect.is_none()) {
            println!("{seed}: {style} mistake={mistake}: not found");
            self.mistake_missed.push(seed);
        }
    }
}

fn search_with_driver(seeds: Range<u64>) {
    let (seeds, mut score) = (Vec::from_iter(seeds), Score::default());
    for alike in seeds.chunk_by(|a, b| a / VARIANTS_PER_BUILD == b / VARIANTS_PER_BUILD) {
        let folder = lab_of_shape(alike[0] / VARIANTS_PER_BUILD);
        let lab = Lab::find(&folder.file("src/raft")).unwrap();
        let built = Arc::new(ChildProgram::build(&lab).unwrap());
        for seed in alike {
            score.add(&built, *seed);
        }
    }
    assert_eq!(score, Score::default(), "of {} variants", seeds.len());
}

/// In the course's tests, the recorder is a part of the Raft's package and reads at each `Unlock`.
fn passes_stress(shape: u64, style: &str) -> bool {
    let folder = lab_of_shape(shape);
    let mut command = Command::new(env!("CARGO_BIN_EXE_raft-sim"));
    command.args(["stress", "src/raft", "-run", "Rejoin|Figure8|Snapshot", "--seeds", "0..2"]);
    let output = command.current_dir(&folder.0).env("STYLE", style).output().unwrap();
    if !output.status.success() {
        let text = [output.stdout, output.stderr].concat();
        println!("shape {shape}: {style}\n{}", String::from_utf8_lossy(&text));
    }
    output.status.success()
}

mod with_go {
    use super::*;

    #[test]
    #[ignore = "needs Go: cargo xtask test labs"]
    fn a_few_variants_are_neither_accused_nor_excused() {
        search_with_driver(0..12);
    }

    #[test]
    #[ignore = "needs Go: cargo xtask test labs"]
    fn entries_behind_the_end_of_a_log_are_not_read_in_a_test() {
        assert!(passes_stress(0, "head=term end=index extra=highest heartbeat=plain"));
    }
}

mod with_go_long {
    use super::*;

    fn seeds() -> Range<u64> {
        let number = |name, default| std::env::var(name).map_or(default, |it| it.parse().unwrap());
        let first = number("FIRST_VARIANT", 0);
        first..first + number("VARIANTS", 200)
    }

    #[test]
    #[ignore = "needs Go: cargo xtask test long-labs"]
    fn no_variant_is_accused_or_excused() {
        search_with_driver(seeds());
    }

    /// Each needs a build of its own.
    #[test]
    #[ignore = "needs Go: cargo xtask test long-labs"]
    fn every_twelfth_variant_passes_the_tests_of_its_course() {
        let fails = |seed: &u64| !passes_stress(seed / VARIANTS_PER_BUILD, &draw(*seed).0);
        assert_eq!(Vec::from_iter(seeds().step_by(12).filter(fails)), [0_u64; 0]);
    }
}
