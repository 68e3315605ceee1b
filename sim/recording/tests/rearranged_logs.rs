//! Rotated, reversed, joined and exported logs get the verdict of the plain ones, or none.
//!
//! `LOG_SEEDS` sets the number of random clusters.

use raft_checker::verdict::Verdict;
use raft_model::scenario::WorldRng;
use serde_json::{Value, json};

use raft_recording::log_import::{self, Patterns, Run, propose_patterns, runs_in};

const IDS: [u64; 5] = [0x3c1f_9a7b, 0x8d52_e6a0, 0xe07b_44d1, 0x51aa_0c93, 0xb694_0fe2];
const LAB_PATTERNS: &str = "\
{time} S{peer} restarts in term {term} => start; state role=follower
{time} S{peer} is a {role} in term {term} => state
{time} S{peer} applies {index}: {command} => apply";

/// A file's lines.
type File = Vec<String>;

#[derive(Clone, Copy, Debug, PartialEq)]
enum Logger {
    /// zap's JSON, with milliseconds.
    Zap,
    /// The library's own, with whole seconds.
    Library,
    Lab,
}

#[derive(Clone, Copy, Debug, PartialEq)]
enum Fault {
    None,
    TwoLeaders,
    WipedDisk,
}

struct Cluster {
    logger: Logger,
    now_ms: u64,
    /// One for each member.
    files: Vec<File>,
}

impl Cluster {
    /// `@` stands for the member's id. A lab has no line for some sentences.
    fn log(&mut self, member: usize, etcd: &str, lab: &str) {
        self.now_ms += 2;
        let (seconds, text) =
            (self.now_ms / 1_000, etcd.replace('@', &format!("{:x}", IDS[member])));
        let clock = format!("{:02}:{:02}:{:02}", seconds / 3_600, seconds / 60 % 60, seconds % 60);
        let exact = format!("{clock}.{:03}", self.now_ms % 1_000);
        self.files[member].push(match self.logger {
            Logger::Zap => json!({ "ts": format!("2026-03-01T{exact}Z"), "msg": text }).to_string(),
            Logger::Library => format!("raft2026/03/01 {clock} INFO: {text}"),
            Logger::Lab if lab.is_empty() => return,
            Logger::Lab => format!("2026/03/01 {exact} S{member} {lab}"),
        });
    }

    fn role(&mut self, member: usize, role: &str, term: u64) {
        self.log(
            member,
            &format!("@ became {role} at term {term}"),
            &format!("is a {role} in term {term}"),
        );
    }

    fn start(&mut self, member: usize, term: u64) {
        self.log(member, &format!("@ became follower at term {term}"), "");
        self.log(
            member,
            &format!("newRaft @ [peers: [], term: {term}, commit: 3]"),
            &format!("restarts in term {term}"),
        );
    }

    fn elect(&mut self, leader: usize, term: u64, voters: &[usize]) {
        let (id, log) = (IDS[leader], "logterm: 1, index: 3");
        self.role(leader, "candidate", term);
        for other in IDS[..self.files.len()].iter().filter(|other| **other != id) {
            self.log(
                leader,
                &format!("@ [{log}] sent MsgVote request to {other:x} at term {term}"),
                "",
            );
        }
        for &voter in voters {
            self.role(voter, "follower", term);
            self.log(
                voter,
                &format!("@ [{log}, vote: 0] cast MsgVote for {id:x} [{log}] at term {term}"),
                "",
            );
            self.log(
                leader,
                &format!("@ received MsgVoteResp from {:x} at term {term}", IDS[voter]),
                "",
            );
        }
        self.role(leader, "leader", term);
    }

    fn random(rng: &mut WorldRng, logger: Logger, fault: Fault) -> Vec<File> {
        let (members, terms) = (rng.pick(&[3, 5]), 2 + rng.below(5));
        let mut cluster = Self { logger, now_ms: 3_600_000, files: vec![File::new(); members] };
        (0..members).for_each(|member| cluster.start(member, 1));
        let faulty_term = 2 + rng.below(terms - 1);
        for term in 2..=terms {
            cluster.now_ms += rng.pick(&[10, 900, 2_000, 300_000, 3_500_000]);
            let leader = rng.position(members);
            let mut voters: Vec<_> = (1..members).map(|it| (leader + it) % members).collect();
            let last = voters.pop_if(|_| fault == Fault::TwoLeaders && term == faulty_term);
            cluster.elect(leader, term, &voters);
            cluster.now_ms += rng.pick(&[1_500, 400_000]);
            last.into_iter().for_each(|rival| cluster.elect(rival, term, &[]));
            if fault == Fault::WipedDisk && term == faulty_term {
                cluster.start(voters[0], 0);
            } else if rng.chance(300) {
                cluster.start(voters[0], term);
            }
        }
        cluster.files
    }
}

fn shuffled<T>(rng: &mut WorldRng, mut items: Vec<T>) -> Vec<T> {
    (1..items.len()).rev().for_each(|at| items.swap(at, rng.position(at + 1)));
    items
}

fn exported(rng: &mut WorldRng, file: &File) -> String {
    let record = |line: &String| serde_json::from_str(line).unwrap_or_else(|_| json!(line));
    let records: Vec<Value> = file.iter().map(record).collect();
    let pretty = |value: &Value| serde_json::to_string_pretty(value).unwrap() + "\n";
    match rng.below(8) {
        0 => json!(records).to_string(),
        1 => pretty(&json!(records)),
        2 => pretty(&json!({ "events": records, "next": "a" })),
        3 if records[0].is_object() => records.iter().map(pretty).collect(),
        _ => file.join("\n"),
    }
}

/// The same lines in other files, and the names of what was done to them.
fn rearranged(rng: &mut WorldRng, mut files: Vec<File>) -> (Vec<String>, Vec<&'static str>) {
    let mut changes = Vec::new();
    let mut chooses =
        |name, rng: &mut WorldRng| rng.chance(500).then(|| changes.push(name)).is_some();
    if chooses("rotated", rng) {
        for _ in 0..=rng.below(4) {
            let at = rng.position(files.len());
            let cut = 1 + rng.position(files[at].len());
            let rest = files[at].split_off(cut);
            files.extend((!rest.is_empty()).then_some(rest));
        }
    }
    if chooses("reversed", rng) {
        files.iter_mut().for_each(|file| file.reverse());
    }
    files = shuffled(rng, files);
    if chooses("joined", rng) {
        files = files.chunks(2 + rng.position(files.len())).map(<[File]>::concat).collect();
    }
    (files.iter().map(|file| exported(rng, file)).collect(), changes)
}

fn exit_code(logger: Logger, texts: &[String]) -> u8 {
    let logs: Vec<_> = texts.iter().map(|text| ("log", text.as_str())).collect();
    let patterns =
        if logger == Logger::Lab { LAB_PATTERNS.into() } else { propose_patterns(&logs).unwrap() };
    let runs = Patterns::read(&patterns).translate_logs(&logs);
    Verdict::worst_of(runs.iter().map(|run| Verdict::of(&log_import::read(&run.text).unwrap())))
        .exit_code()
}

#[test]
#[ignore = "slow: cargo xtask test slow"]
fn rearranged_logs_get_the_verdict_of_the_plain_ones_or_none() {
    check_clusters(std::env::var("LOG_SEEDS").map_or(1_000, |text| text.parse().unwrap()));
}

#[test]
fn a_few_rearranged_logs_get_the_verdict_of_the_plain_ones_or_none() {
    check_clusters(40);
}

fn check_clusters(seeds: u64) {
    let (mut of_etcd, mut undecided, mut wrong) = (0, 0, Vec::new());
    for seed in 0..seeds {
        let rng = &mut WorldRng::new(seed);
        let logger = rng.pick(&[Logger::Zap, Logger::Library, Logger::Lab]);
        let fault = rng.pick(&[Fault::None, Fault::None, Fault::TwoLeaders, Fault::WipedDisk]);
        let files = Cluster::random(rng, logger, fault);
        let plain =
            exit_code(logger, &files.iter().map(|file| file.join("\n")).collect::<Vec<_>>());
        // A lab's log has no message that shows a term as saved.
        let is_visible =
            fault == Fault::TwoLeaders || fault == Fault::WipedDisk && logger != Logger::Lab;
        assert_eq!(plain, u8::from(is_visible), "seed {seed}: {logger:?}, {fault:?}");
        let (texts, changes) = rearranged(rng, files);
        let code = exit_code(logger, &texts);
        of_etcd += u64::from(logger != Logger::Lab);
        undecided += u64::from(logger != Logger::Lab && code == 3);
        if code != plain && code != 3 {
            wrong.push(format!(
                "seed {seed}: {code} for {logger:?}, {fault:?}, {changes:?}\n{}",
                texts.join("\n--\n")
            ));
        }
    }
    println!("{undecided} of {of_etcd} clusters of etcd get no verdict");
    assert!(wrong.is_empty(), "{} are wrong; {}", wrong.len(), wrong[0]);
    assert!(undecided * 5 < of_etcd);
}

fn texts(cluster: &Cluster) -> Vec<String> {
    cluster.files.iter().filter(|file| !file.is_empty()).map(|file| file.join("\n")).collect()
}

#[test]
fn members_that_name_each_other_are_one_cluster_after_any_pause() {
    let mut cluster = Cluster { logger: Logger::Zap, now_ms: 0, files: vec![File::new(); 5] };
    cluster.elect(0, 2, &[1]);
    cluster.now_ms += 3_000_000;
    cluster.elect(2, 2, &[3]);
    assert_eq!(exit_code(Logger::Zap, &texts(&cluster)), 1);
}

#[test]
fn a_wiped_member_in_the_file_of_others_begins_no_new_cluster() {
    let mut cluster = Cluster { logger: Logger::Zap, now_ms: 0, files: vec![File::new(); 5] };
    cluster.elect(0, 2, &[1, 2, 3, 4]);
    let before = std::mem::take(&mut cluster.files[1]);
    cluster.now_ms += 5_000;
    cluster.start(1, 0);
    let files = [cluster.files[..3].concat(), [before, cluster.files[3..].concat()].concat()];
    assert_ne!(exit_code(Logger::Zap, &files.map(|file| file.join("\n"))), 0);
}

#[test]
fn what_cannot_be_sorted_out_gets_no_verdict() {
    let files = Cluster::random(&mut WorldRng::new(1), Logger::Zap, Fault::None);
    let plain: Vec<String> = files.iter().map(|file| file.join("\n")).collect();
    let with_first = |text: String| [&[text], &plain[1..]].concat();
    let other_cluster = plain.iter().map(|text| {
        IDS.iter().fold(text.clone(), |text, id| {
            text.replace(&format!("{id:x}"), &format!("{:x}", id + 1))
        })
    });
    let without_times = |file: &File| {
        file.iter()
            .rev()
            .map(|line| line.replace("2026-03-01T0", "").replace(':', ": "))
            .collect::<File>()
            .join("\n")
    };
    for (name, texts) in [
        ("overlapping exports", with_first(format!("{}\n{}", plain[0], files[0][2..].join("\n")))),
        ("no line breaks", with_first(format!("export: {}", files[0].join(" ")))),
        ("two clusters", plain.iter().cloned().chain(other_cluster).collect()),
        ("reversed, without times", files.iter().map(without_times).collect()),
    ] {
        assert_eq!(exit_code(Logger::Zap, &texts), 3, "{name}");
    }
}

#[test]
fn a_state_trace_may_be_rotated_reversed_or_an_array() {
    let lines: File =
        include_str!("../../tests/import/etcd.ndjson").lines().map(String::from).collect();
    let read = |texts: &[String]| {
        let runs = runs_in(&texts.iter().map(|text| ("trace", text.as_str())).collect::<Vec<_>>());
        let events = |run: &Run| log_import::read(&run.text).unwrap().events().to_vec();
        runs.iter().map(events).collect::<Vec<_>>()
    };
    let (plain, (old, new)) = (read(&[lines.join("\n")]), lines.split_at(lines.len() / 2));
    let records: Vec<Value> =
        lines.iter().filter_map(|line| serde_json::from_str(line).ok()).collect();
    assert_eq!(read(&[new.join("\n"), old.join("\n")]), plain);
    assert_eq!(read(&[[new, old].concat().join("\n")]), plain);
    assert_eq!(read(&[lines.iter().rev().cloned().collect::<File>().join("\n")]), plain);
    assert_eq!(read(&[json!(records).to_string()]), plain);
    assert_eq!(read(&[serde_json::to_string_pretty(&records).unwrap()]), plain);
}
