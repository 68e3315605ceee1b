//! The output and the exit code of the command line.

mod formats;
mod logs;
mod sweep;

use std::fs;
use std::io::Write as _;
use std::path::PathBuf;
use std::process::{Command, Stdio};

use raft_model::scenario::{Quantity, Scenario};
use raft_world::World;
use raft_world::bugs::MinimalScenario;
use raft_world::sharing::SharedRun;
use serde_json::Value;

use crate::support::assert_mentions;

/// The output and the exit code of one call.
#[derive(Debug)]
struct Run {
    code: i32,
    out: String,
    err: String,
}

fn run_with(args: &[&str], input: &str) -> Run {
    let mut child = Command::new(env!("CARGO_BIN_EXE_raft-sim"))
        .args(args)
        .stdin(Stdio::piped())
        .stdout(Stdio::piped())
        .stderr(Stdio::piped())
        .spawn()
        .unwrap();
    child.stdin.take().unwrap().write_all(input.as_bytes()).unwrap();
    let output = child.wait_with_output().unwrap();
    let text = |bytes| String::from_utf8(bytes).unwrap();
    let code = output.status.code().unwrap();
    Run { code, out: text(output.stdout), err: text(output.stderr) }
}

fn run(args: &str) -> Run {
    run_with(&args.split_whitespace().collect::<Vec<_>>(), "")
}

impl Run {
    fn json(&self) -> Value {
        serde_json::from_str(&self.out).unwrap_or_else(|error| panic!("{error}: {self:?}"))
    }
}

/// Creates a separate folder for a test.
fn folder(name: &str) -> PathBuf {
    let folder = PathBuf::from(env!("CARGO_TARGET_TMPDIR")).join(name);
    fs::create_dir_all(&folder).unwrap();
    folder
}

/// Five peers, and the first election.
const QUIET: &str = r#"{"version":1,"seed":1,"peers":5}"#;

#[test]
fn a_workload_becomes_commands_that_repeat_its_run() {
    let file = folder("workload").join("busy.json");
    let file = file.to_str().unwrap();
    let args = ["workload", "-", "--kind", "counter", "--seconds", "5", "--out", file, "--json"];
    let loaded = run_with(&args, QUIET);
    assert_eq!(loaded.code, 0, "{loaded:?}");
    assert!(loaded.json()["requests"].as_u64() > Some(20), "{loaded:?}");
    assert_eq!(loaded.json()["requests"], loaded.json()["commands"]);
    assert!(fs::read_to_string(file).unwrap().contains(r#""cas""#));
    assert_eq!(run_with(&["run", file, "--json"], "").json()["digest"], loaded.json()["digest"]);
}

#[test]
fn a_workload_shows_a_bug_that_needs_clients_and_ends_at_a_broken_rule() {
    assert_eq!(run_with(&["run", "-", "--bug", "63"], QUIET).code, 0);
    let counter = run_with(&["workload", "-", "--bug", "63", "--kind", "counter"], QUIET);
    assert_eq!(counter.code, 1, "{counter:?}");
    // Bug 2 shows at the first campaign.
    let early = run_with(&["workload", "-", "--bug", "2", "--seconds", "600", "--json"], QUIET);
    assert!(early.code == 1 && early.json()["requests"].as_u64() < Some(10), "{early:?}");
}

#[test]
fn a_workload_keeps_the_healing_last_and_begins_where_saved_disks_end() {
    let file = folder("workload").join("healed.json");
    let healed =
        r#"{"version":1,"seed":1,"peers":3,"commands":[{"at_us":3000000,"command":"heal_all"}]}"#;
    let loaded = run_with(&["workload", "-", "--out", file.to_str().unwrap()], healed);
    assert_eq!(loaded.code, 0, "{loaded:?}");
    let written =
        SharedRun::from_file(&fs::read_to_string(&file).unwrap()).unwrap().scenario.commands;
    assert!(
        written.len() > 10
            && written.last().unwrap().command == raft_model::scenario::Command::HealAll
    );

    let link = include_str!("../../../tests/samples/0.1.0/disks.link").trim();
    let mut late = SharedRun::from_link(link).unwrap().scenario;
    late.commands.clear();
    assert!(World::new(&late).unwrap().now_us() > 2_000_000);
    let args = ["workload", "-", "--seconds", "2", "--json"];
    let loaded = run_with(&args, &serde_json::to_string(&late).unwrap());
    assert!(loaded.json()["requests"].as_u64() > Some(3), "{loaded:?}");
}

#[test]
fn a_comparison_names_the_first_event_that_differs() {
    let pre_vote = !Scenario::new(1).settings.pre_vote;
    let [other, same] = [pre_vote, !pre_vote].map(|on| format!("pre_vote={on}"));
    let compared = run_with(&["compare", "-", "--with", &other, "--with", &same, "--json"], QUIET);
    assert_eq!(compared.code, 0, "{compared:?}");
    let all = compared.json();
    let [other, same] = [&all["others"][0], &all["others"][1]];
    let events = ["without", "with"].map(|run| other["difference"][run].as_str().unwrap());
    assert_eq!(events.map(|event| event.contains("MsgRequestPreVote")), [!pre_vote, pre_vote]);
    assert_eq!((&same["difference"], &same["run"]), (&Value::Null, &all["run"]));

    let buggy = run_with(&["compare", "-", "--with", "bug=2"], QUIET);
    assert!(buggy.code == 1 && buggy.out.starts_with("no violation found"), "{buggy:?}");
    let every = run_with(&["compare", "-"], QUIET);
    assert!(
        every.out.contains("with reads=lease:") && every.out.contains("with fifo="),
        "{every:?}"
    );
}

#[test]
fn a_wrong_change_or_workload_is_refused_before_anything_runs() {
    for (args, reason) in [
        ("compare --seed 1 --with pre_vote", "invalid change"),
        ("compare --seed 1 --with reads=fast", "invalid change"),
        ("compare --seed 1 --with bug=999", "unknown bug"),
        ("compare --seed 1 --with loss_permille=2000", "loss_permille=2000: "),
        ("compare --seed 1 --with latency_us=9..3", "latency_us=9..3: "),
        ("workload --seed 1 --kind all", "conflict, counter"),
        ("workload --seed 1 --clients 9", "1..=8"),
    ] {
        let refused = run(args);
        assert!(refused.code == 2 && refused.err.contains(reason), "{args}: {refused:?}");
        assert_eq!(refused.out, "");
    }
}

#[test]
fn help_shows_examples_and_exit_codes() {
    let help = run("--help");
    assert_eq!(help.code, 0);
    for command in [
        "run",
        "replay",
        "shrink",
        "sweep",
        "merge",
        "zoo",
        "trace",
        "verify",
        "report",
        "bench",
        "check-history",
    ] {
        assert!(help.out.contains(command), "{command}");
        let own = run(&format!("{command} --help"));
        assert_eq!(own.code, 0);
        assert!(own.out.contains("Examples:") && own.out.contains("--json"), "{command}");
    }
    assert!(help.out.contains("Exit codes:"));
    assert!(!help.out.contains('\x1b'), "no colour without a terminal");
}

#[test]
fn wrong_arguments_are_refused_by_name() {
    for (args, reason) in [
        ("", "Usage"),
        ("sweep", "--seeds"),
        ("sweep --seeds 5", "0..1000"),
        ("sweep --seeds 5..5", "empty"),
        ("sweep --seeds 0..9 --shard 3/3", "2/3"),
        ("sweep --seeds 5..1", "empty"),
        ("sweep --seeds=-5..3", "0..1000"),
        ("sweep --seeds 0..18446744073709551616", "0..1000"),
        ("sweep --seeds 0..9 --shard 5/3", "2/3"),
        ("sweep --seeds 0..9 --shard 1/0", "0/1"),
        ("sweep --seeds 0..9 --shard half", "3/64"),
        ("sweep --seeds 0..9 --time NaN", "500ms"),
        ("sweep --seeds 0..9 --time 99999999999999999h", "500ms"),
        ("sweep --seeds 0..9 --faults-for 0s", "500ms"),
        ("sweep --seeds 0..9 --faults-for 61m", "limit of 1h"),
        ("sweep --seeds 0..9 --jobs 1025", "1 to 1024"),
        ("sweep --seeds 0..9 --requests 1001", "--requests"),
        ("sweep --seeds 0..9 --time 5x", "500ms"),
        ("sweep --seeds 0..9 --faults rain", "loss, "),
        ("sweep --seeds 0..9 --jobs 0", "--jobs"),
        ("sweep --seeds 0..9 --peers 10", "--peers"),
        ("sweep --seeds 0..9 --bug 47", "cannot occur"),
        ("zoo --id 9999", "unknown bug"),
        ("run", "SCENARIO"),
        ("run file --seed 1", "cannot be used with"),
        ("run file --peers 3", "--peers requires --seed"),
        ("shrink file --faults loss", "--faults requires --seed"),
        ("replay --seed 1 --digest xyz", "hexadecimal"),
    ] {
        let refused = run(args);
        assert_eq!(refused.code, 2, "{args}");
        assert!(refused.err.contains(reason), "{args}: {}", refused.err);
        assert_eq!(refused.out, "", "{args}");
    }
}

#[test]
fn a_file_that_is_no_scenario_is_refused() {
    let read = |text: &str| run_with(&["run", "-"], text);
    assert_eq!(read(r#"{"version":1,"seed":1,"peers":3}"#).code, 0);
    for (text, reason) in [
        ("", "empty"),
        ("{}", "missing field"),
        (r#"{"version":1,"seed":1,"peers":3,"magic":1}"#, "unknown field"),
        (r#"{"version":1,"seed":1,"peers":0}"#, &Quantity::NumberOfPeers.to_string()),
        (r#"{"version":9,"seed":1,"peers":3}"#, "version 9"),
        (r#"{"version":0,"seed":1,"peers":3}"#, "version 0"),
        (r#"{"version":1,"seed":1,"peers":3,"bug":99}"#, "no bug 99"),
        (r#"{"version":1,"seed":1,"peers":3,"bug":47}"#, "bug 47 cannot"),
        (
            r#"{"version":1,"seed":1,"peers":3,"commands":[{"at_us":18446744073709551615,"command":"heal"}]}"#,
            &Quantity::TimeOfCommand.to_string(),
        ),
    ] {
        let refused = read(text);
        assert_eq!(refused.code, 2, "{text}");
        assert!(refused.err.contains(reason), "{text}: {}", refused.err);
    }
    let folder = folder("damaged");
    let refused = |name: &str, bytes: &[u8]| {
        let path = folder.join(name);
        fs::write(&path, bytes).unwrap();
        let path = path.to_str().unwrap();
        ["run", "replay", "shrink"].map(|command| {
            let refused = run(&format!("{command} {path}"));
            assert_eq!((refused.code, refused.out.as_str()), (2, ""), "{command} {name}");
            refused.err
        })
    };
    assert!(refused("bytes.json", b"\xff\xfe{").iter().all(|err| err.contains("UTF-16")));
    let large = refused("large.json", &vec![b' '; (32 << 20) + 1]);
    assert!(large.iter().all(|err| err.contains("32 MiB")), "{large:?}");
    assert_mentions(&read("{}").err, &["error: standard input ", "scenario"]);
    let missing = run("run no-such-file.json --json");
    assert_eq!(missing.code, 2);
    assert!(missing.json()["error"].as_str().unwrap().starts_with("no-such-file.json: "));
}

#[test]
#[ignore = "slow: cargo xtask test slow"]
fn a_bug_is_found_shrunk_written_and_replayed() {
    let folder = folder("found");
    let out = folder.to_str().unwrap();
    let found = run(&format!("sweep --seeds 0..50 --bug 4 --stop-after 1 --json --out {out}"));
    assert_eq!(found.code, 1, "{found:?}");
    let summary = found.json();
    assert_eq!(summary["violations"], 1);
    let failure = &summary["failures"][0];
    assert_eq!(failure["violation"]["invariant"], "I2");
    assert!(failure["commands"].as_u64().unwrap() <= 10, "{failure}");
    assert!(failure["commands"].as_u64() < failure["commands_drawn"].as_u64());

    let file = failure["file"].as_str().unwrap();
    let digest = failure["digest"].as_str().unwrap();
    let again = run(&format!("replay {file} --bug 4 --json --last 3 --digest {digest}"));
    assert_eq!(again.code, 1, "{again:?}");
    let lines: Vec<Value> =
        again.out.lines().map(|line| serde_json::from_str(line).unwrap()).collect();
    assert!(lines.len() > 1 && lines[0]["text"].is_string());
    let verdict = lines.last().unwrap();
    assert_eq!(verdict["violation"], failure["violation"]);
    assert_eq!(verdict["digest"], *digest);
    let other = run(&format!("replay {file} --bug 4 --digest 0"));
    assert_eq!(other.code, 2);
    assert_mentions(&other.err, &["digest", digest, "0000000000000000"]);
    assert_eq!(failure["scenario"]["bug"], 4, "the scenario names its bug");
    let alone = run(&format!("replay {file} --digest {digest}"));
    assert_eq!(alone.code, 1, "the file is all that it takes: {alone:?}");
    assert_eq!(run(&format!("run {file} --honest")).code, 0, "an honest cluster survives it");
    let odd = run(&format!("run {file} --bug 5"));
    assert_eq!(odd.code, 2);
    assert_mentions(&odd.err, &["bug 4", "not 5", "--honest"]);

    let drawn = folder.join(format!("seed-{}.drawn.json", failure["seed"]));
    let small = folder.join("small.json");
    let (drawn, small) = (drawn.to_str().unwrap(), small.to_str().unwrap());
    let shrunk = run(&format!("shrink {drawn} --bug 4 --out {small}"));
    assert_eq!(shrunk.code, 1, "{shrunk:?}");
    assert_eq!(fs::read(small).unwrap(), fs::read(file).unwrap(), "the same as in the sweep");
    let nothing = run(&format!("shrink {small} --honest"));
    assert_eq!(nothing.code, 2);
    assert!(nothing.err.contains("nothing to shrink"), "{}", nothing.err);
}

#[test]
#[ignore = "slow: cargo xtask test slow"]
fn the_written_scenarios_of_the_zoo_contain_their_bug() {
    let folder = folder("stories");
    let out = folder.to_str().unwrap();
    // Bug 55 shows only when two runs are compared.
    assert_eq!(run(&format!("zoo --id 4 --id 55 --seeds 20 --tries 10 --out {out}")).code, 0);
    for name in ["story-04", "bug-04", "story-55", "bug-55"] {
        let told = run(&format!("run {out}/{name}.json"));
        assert_eq!(told.code, 1, "{name}: {told:?}");
        let honest = run(&format!("run {out}/{name}.json --honest"));
        assert_eq!(honest.code, 0, "{name}: {honest:?}");
    }
}

#[test]
fn a_printed_scenario_can_be_run_as_it_stands() {
    let found = run("sweep --seeds 0..50 --bug 21 --stop-after 1");
    assert_eq!(found.code, 1, "{found:?}");
    let scenario = found.out.lines().find(|line| line.starts_with('{')).unwrap();
    let again = run_with(&["run", "-"], scenario);
    assert_eq!(again.code, 1, "{again:?}");
    let digest = |text: &str| {
        let from = text.find("digest ").unwrap() + 7;
        text[from..from + 16].to_owned()
    };
    assert_eq!(digest(&again.out), digest(&found.out));
    let violation = again.out.lines().next().unwrap();
    assert!(found.out.contains(violation), "{violation}");
}

#[test]
fn a_link_holds_the_whole_scenario_and_is_as_good_as_a_file() {
    let page = "https://example.org/raft/";
    let found = run(&format!("sweep --seeds 0..50 --bug 4 --stop-after 1 --json --page {page}"));
    let summary = found.json();
    let failure = &summary["failures"][0];
    let link = failure["link"].as_str().unwrap();
    let text = link.strip_prefix(page).and_then(|rest| rest.strip_prefix('#')).unwrap();
    let scenario: Scenario = serde_json::from_value(failure["scenario"].clone()).unwrap();
    assert_eq!(SharedRun::from_link(text), Ok(SharedRun::from(scenario)));
    let digest = failure["digest"].as_str().unwrap();
    for link in [link, text] {
        let again = run_with(&["replay", link, "--digest", digest], "");
        assert_eq!(again.code, 1, "{again:?}");
        let piped = run_with(&["run", "-"], link);
        assert_eq!(piped.code, 1, "{piped:?}");
        let damaged = run_with(&["run", &link[..link.len() - 1]], "");
        assert_eq!(damaged.code, 2);
        assert!(damaged.err.contains("corrupt"), "{}", damaged.err);
    }
}

#[test]
fn a_trace_is_the_same_run_until_somebody_changes_it() {
    let path = folder("trace").join("run.jsonl");
    let file = path.to_str().unwrap();
    let written = run(&format!("trace --seed 3 --faults-for 2s --every 100 --out {file}"));
    assert_eq!(written.code, 0, "{written:?}");
    let printed = run("trace --seed 3 --faults-for 2s --every 100");
    let text = fs::read_to_string(&path).unwrap();
    assert_eq!(printed.out, text);
    assert!(text.lines().all(|line| serde_json::from_str::<Value>(line).is_ok()));
    let same = run(&format!("verify {file}"));
    assert!(same.code == 0 && same.out.starts_with("trace verified: "), "{same:?}");
    assert_eq!(run_with(&["verify", "-", "--json"], &text).json()["same"], true);
    let odd = folder("trace").join("odd.jsonl");
    fs::write(&odd, text.replacen("\"n\":7,", "\"n\":8,", 1)).unwrap();
    let other = run(&format!("verify {}", odd.display()));
    assert_eq!(other.code, 1, "{other:?}");
    assert!(other.out.contains("line 8 differs") && other.out.contains("the run:"), "{other:?}");
    let nothing = run_with(&["verify", "-"], "");
    assert!(nothing.code == 2 && nothing.err.contains("header"), "{nothing:?}");
    assert_eq!(run("trace --seed 3 --every 0").code, 2);
}

#[test]
fn a_report_is_markdown_or_rust() {
    let story = r#"{"version":1,"seed":1,"peers":3,"commands":[{"at_us":1500000,"command":{"crash":{"peer":2}}}]}"#;
    let report = |args: &[&str]| {
        let args: Vec<_> = ["report", "-"].iter().chain(args).copied().collect();
        let report = run_with(&args, story);
        assert_eq!(report.code, 0, "{report:?}");
        report
    };
    let words = report(&["--page", "https://example.org/"]).out;
    let step = words.lines().find(|line| line.starts_with("1. ")).unwrap();
    assert_mentions(step, &["1.5 s", "n2", "crash"]);
    assert!(words.contains("(https://example.org/#1"), "{words}");
    assert!(report(&["--rust"]).out.contains("#[test]\nfn seed_1_breaks_no_rule()"));
    let late = run("report --seed 3 --bug 26 --faults-for 5s");
    assert!(late.out.contains("**L1 "), "{late:?}");
    assert!(report(&["--json"]).json()["markdown"].as_str().unwrap().starts_with("# A Raft"));
}

#[test]
fn the_zoo_reports_each_bug() {
    let hunted = run("zoo --id 4 --id 21 --id 47 --starts 3 --seeds 20 --json");
    assert_eq!(hunted.code, 0, "{hunted:?}");
    let bugs: Vec<Value> =
        hunted.out.lines().map(|line| serde_json::from_str(line).unwrap()).collect();
    let ids: Vec<_> = bugs.iter().map(|bug| bug["id"].as_u64().unwrap()).collect();
    assert_eq!(ids, [4, 21, 47]);
    assert_eq!((&bugs[0]["caught"], &bugs[0]["invariant"]), (&true.into(), &"I2".into()));
    assert!(bugs[0]["seeds"].as_u64().unwrap() >= 1);
    assert_eq!(bugs[0]["starts"].as_array().unwrap().len(), 3);
    assert_eq!((&bugs[2]["caught"], &bugs[2]["invariant"]), (&false.into(), &Value::Null));
    assert!(bugs[2]["missing"].is_string());
    assert_eq!((&bugs[0]["honest"], &bugs[2]["honest"]), (&true.into(), &Value::Null));
    assert_eq!((&bugs[0]["directed"], &bugs[2]["directed"]), (&true.into(), &false.into()));
    assert_eq!(bugs[0]["story"], MinimalScenario::of(4).unwrap().story);
    let alive = run("zoo --id 4 --seeds 0 --json");
    assert_eq!(alive.code, 1, "{alive:?}");
    let table = run("zoo --id 4 --seeds 20 --markdown");
    let rows: Vec<_> = table.out.lines().collect();
    assert!(rows.len() == 3 && rows[1].starts_with("| ---"), "{rows:?}");
    assert!(rows[2].starts_with("| 4 | ") && rows[2].ends_with(" | I2 | 2 |"), "{rows:?}");
}

#[test]
fn a_replay_prints_happenings_and_on_demand_decisions() {
    let told = run("replay --seed 3 --faults-for 2s --last 0");
    assert_eq!(told.code, 0, "{}", told.err);
    assert!(told.out.contains("started from its disk") && told.out.contains("commit"));
    let inside = run("replay --seed 3 --faults-for 2s --last 0 --inside");
    assert!(inside.out.lines().count() > told.out.lines().count());
    let last_line = |run: &Run| run.out.lines().last().unwrap().to_owned();
    assert_eq!(last_line(&told), last_line(&inside), "listening changes no run");
    assert_eq!(run("replay --seed 3 --faults-for 2s --last 5").out.lines().count(), 7);
}

#[test]
#[ignore = "slow: cargo xtask test slow"]
fn the_bench_measures_for_the_given_time() {
    let bench = run("bench --time 200ms --json");
    assert_eq!(bench.code, 0, "{bench:?}");
    let figures = bench.json();
    assert!(figures["virtual_seconds_per_second"].as_f64().unwrap() > 0.0);
    let asked = figures["asked_per_virtual_second"].as_f64().unwrap();
    assert!((190.0..210.0).contains(&asked), "{asked}");
    assert_eq!(figures["violations"], 0);
}

#[test]
fn a_history_is_judged_with_a_reason() {
    let write = r#"{"process":1,"type":"invoke","f":"put","key":"k","value":"a","time":0}
{"process":1,"type":"ok","time":5}
{"process":2,"type":"invoke","f":"get","key":"k","time":6}
"#;
    let judge = |read: &str, args: &[&str]| {
        let args: Vec<_> = ["check-history", "-"].iter().chain(args).copied().collect();
        run_with(&args, &format!("{write}{read}\n"))
    };
    let marked = run_with(&["check-history", "-"], &format!("\u{feff}{write}"));
    assert_eq!((marked.code, marked.err.as_str()), (0, ""), "a byte order mark is no part of it");
    let fresh = r#"{"process":2,"type":"ok","value":"a","time":9}"#;
    let right = judge(fresh, &["--json", "--witness"]);
    assert_eq!((right.code, &right.json()["verdict"]), (0, &"linearizable".into()));
    assert_eq!(right.json()["witness"].as_array().unwrap().len(), 2);
    let stale = r#"{"process":2,"type":"ok","value":null,"time":9}"#;
    let wrong = judge(stale, &["--json"]);
    assert_eq!((wrong.code, &wrong.json()["verdict"]), (1, &"not_linearizable".into()));
    assert!(wrong.json()["now"].as_str().unwrap().contains("get k"));
    let words = judge(stale, &[]);
    assert!(words.code == 1 && words.out.starts_with("not linearizable: "), "{words:?}");
    let odd = judge("{}", &[]);
    assert!(odd.code == 2 && odd.err.starts_with("error: standard input: line 4: "), "{odd:?}");
    let wrong = judge(r#"{"process":2,"type":"ok","time":-9}"#, &[]);
    assert!(wrong.code == 2 && !wrong.err.contains("line 1"), "{wrong:?}");
}

/// The output of a program as `PowerShell` saves it: UTF-16 with a byte order mark and Windows line
/// ends.
fn from_windows(text: &str) -> Vec<u8> {
    let text = format!("\u{feff}{}", text.replace('\n', "\r\n"));
    text.encode_utf16().flat_map(u16::to_le_bytes).collect()
}

#[test]
#[ignore = "slow: cargo xtask test slow"]
fn a_file_is_read_however_a_person_saved_it() {
    let folder = folder("saved");
    let drawn = run("sweep --seeds 0..50 --bug 4 --stop-after 1 --json").json();
    let scenario = drawn["failures"][0]["scenario"].to_string();
    let shared = SharedRun::from_json(&scenario).unwrap();
    let link = format!("https://example.org/#{}", shared.to_link().unwrap());
    let digest = drawn["failures"][0]["digest"].as_str().unwrap().to_owned();
    let indented = serde_json::to_string_pretty(&drawn["failures"][0]["scenario"]).unwrap();
    let trailing = indented.replace("\n}", ",\n}").replace("\"version\": 1", "\"version\": 1.0");
    for (name, bytes) in [
        ("mark.json", format!("\u{feff}{scenario}").into_bytes()),
        ("windows.json", from_windows(&indented)),
        ("trailing.json", trailing.clone().into()),
        (
            "text.json",
            trailing.replace("\"peers\": ", "// five or so\n\"bug\": null, \"peers\": ").into(),
        ),
        ("list.json", format!("[\n{scenario}\n]\n").into()),
        ("link.txt", from_windows(&format!("{link}\n"))),
        ("fence.md", format!("```json\n{indented}\n```\n").into()),
    ] {
        let path = folder.join(name);
        fs::write(&path, bytes).unwrap();
        let path = path.to_str().unwrap();
        let read = run(&format!("run {path} --bug 4 --json"));
        assert_eq!((read.code, read.err.as_str()), (1, ""), "{name}: {read:?}");
        assert_eq!(read.json()["digest"], digest.as_str(), "{name}");
        assert!(run(&format!("report {path} --bug 4")).out.starts_with('#'), "{name}");
    }
    let trace = run("trace --seed 1 --peers 3 --faults-for 1s");
    let path = folder.join("run.jsonl");
    fs::write(&path, from_windows(&trace.out)).unwrap();
    let same = run(&format!("verify {}", path.display()));
    assert_eq!(same.code, 0, "{same:?}");
}

#[test]
fn an_invalid_scenario_is_refused_with_the_problem() {
    for (text, why) in [
        (
            "{\"version\":1,\n\"seed\":\"x\",\"peers\":3}",
            &["line 2: seed: ", "\"x\"", "integer"][..],
        ),
        (
            "{\"version\":1,\"seed\":1,\"peers\":3,\"commands\":[{\"at_us\":0.5,\"command\":\"heal\"}]}",
            &["line 1: commands[0].at_us: ", "0.5", "integer"],
        ),
        ("{\"version\":1,\"seed\":1,\"peers\":null}", &["line 1: ", "missing", "`peers`"]),
        ("a letter", &["JSON", "link"]),
        ("[]", &["object", "list", " 0"]),
        ("", &["empty"]),
    ] {
        let refused = run_with(&["run", "-"], text);
        assert_eq!(refused.code, 2, "{text}");
        assert_mentions(&refused.err, why);
    }
}

#[test]
fn a_history_without_an_answer_is_not_called_linearizable() {
    let put = r#"{"process":1,"type":"invoke","f":"put","key":"k","value":"a"}"#;
    for (text, operations) in [
        ("", 0),
        ("\n \n", 0),
        ("[]", 0),
        ("// nothing yet\n# at all\n", 0),
        (r#"{"process":"nemesis","type":"info","f":"start"}"#, 0),
        (put, 1),
        (&format!("{put}\n{}", r#"{"process":1,"type":"info"}"#), 1),
        (&format!("{put}\n{}", r#"{"process":1,"type":"fail"}"#), 1),
    ] {
        let words = run_with(&["check-history", "-"], text);
        assert_eq!(words.code, 3, "{text}: {words:?}");
        assert!(words.out.starts_with("nothing to check: "), "{text}: {}", words.out);
        let json = run_with(&["check-history", "-", "--json"], text).json();
        assert_eq!(
            (&json["verdict"], &json["operations"]),
            (&"no_answers".into(), &operations.into())
        );
    }
}

#[test]
fn a_store_with_empty_values_for_missing_keys_needs_an_option() {
    let text = r#"{"process":1,"type":"invoke","f":"get","key":"k"}
{"process":1,"type":"ok","value":""}
"#;
    let strict = run_with(&["check-history", "-"], text);
    assert_eq!(strict.code, 1, "{strict:?}");
    assert!(strict.out.contains("--empty-is-missing"), "{}", strict.out);
    assert_eq!(run_with(&["check-history", "-", "--empty-is-missing"], text).code, 0);
}

/// A vote is given twice at 45.6 s, long after the usual end of the run.
const LATE: &str = r#"{"scenario":{"version":1,"seed":5,"peers":5,"bug":4,
    "settings":{"loss_permille":500}},"moment":{"at_us":60000000}}"#;

#[test]
#[ignore = "slow: cargo xtask test slow"]
fn a_run_goes_on_to_its_moment() {
    for command in ["run", "replay", "trace", "compare", "shrink"] {
        let late = run_with(&[command, "-"], LATE);
        assert_eq!(late.code, 1, "{command}: {}", late.err);
    }
    assert!(run_with(&["report", "-"], LATE).out.contains("I2"));
    assert!(run_with(&["report", "-", "--rust"], LATE).out.contains("breaks_i2"));
    let early = LATE.replace("60000000", "1000");
    assert!(run_with(&["run", "-"], &early).out.contains("5.000 virtual s"));
}

#[test]
#[ignore = "slow: cargo xtask test slow"]
fn links_and_files_keep_the_moment_that_their_run_needs() {
    let file = folder("late").join("late.json");
    let file = file.to_str().unwrap();
    for command in ["run", "shrink"] {
        let late = run_with(&[command, "-", "--out", file, "--json"], LATE).json();
        for again in [file, late["link"].as_str().unwrap()] {
            let again = run_with(&["run", again, "--json"], "").json();
            assert_eq!(again["violation"], late["violation"], "{command}");
        }
    }
}

#[test]
fn a_file_cannot_control_the_terminal() {
    let name = r"\u001b]0;title\u0007\u001b[2J\u009b\u202e";
    let refused = format!(r#"{{"version":1,"seed":1,"peers":3,"at":1,"do":"{name}","{name}":1}}"#);
    let played = format!(r#"{{"at":1,"peer":0,"do":"propose","command":"{name}"}}"#);
    for (command, file) in [("run", &refused), ("play", &refused), ("play", &played)] {
        for options in [&[][..], &["--json"]] {
            let Run { out, err, .. } = run_with(&[&[command, "-"], options].concat(), file);
            let all = out + &err;
            assert!(!all.contains(['\x1b', '\x07', '\u{9b}', '\u{202e}']), "{all:?}");
        }
    }
}
