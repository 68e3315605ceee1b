//! Counts instructions with valgrind's callgrind. Unlike a time, the count does not depend on the
//! processor's model or on other load.
//!
//! The program runs itself under callgrind, which counts only inside the function `measured`. That
//! includes the driver's loop and the allocator. It fails if work grows faster than the log.

#[cfg(target_family = "wasm")]
fn main() {}

#[cfg(not(target_family = "wasm"))]
fn main() -> anyhow::Result<()> {
    instructions::run()
}

#[cfg(not(target_family = "wasm"))]
mod instructions {
    use std::io::ErrorKind;
    use std::process::Command;
    use std::{env, fs};

    use anyhow::{Context as _, Result, bail, ensure};
    use bytes::Bytes;
    use raft_bench::example::Example;
    use raft_bench::ours::{self, Ours};
    use raft_bench::rows::{self, Row};
    use raft_bench::theirs::{self, Theirs};
    use raft_bench::work::{GROUPS, LARGE};
    use raft_bench::{Cluster, work};

    /// A multiple of the distance between two compactions, so that each commit has its share.
    const COMMITS: u64 = 4 * raft_bench::COMPACT_EVERY;

    /// The name of each row, its workload, and the number of pieces among which it is divided.
    const ROWS: [(&str, &str, u64); 6] = [
        ("a commit in the loop of examples/minimal.rs", "example", COMMITS),
        ("a commit with `ready_into` and no queue", "commit", COMMITS),
        ("catching up 100000 entries of 16 B, each", "catch-up", 100_000),
        ("catching up 10000 entries of 16 KiB, each", "catch-up-large", 10_000),
        ("replaying 10000 entries of 16 KiB, each", "replay-large", 10_000),
        ("a tick of an idle group that nobody asks", "tick", GROUPS * rows::TICKS),
    ];

    /// Rows that compare 100,000 entries with 10,000 in this core, each with its highest ratio.
    const GROWTH: [(&str, &str, f64); 3] = [
        ("catching up ten times the entries of 16 KiB", "catch-up-large", 12.0),
        ("replaying ten times the entries of 16 KiB", "replay-large", 12.0),
        ("a snapshot before ten times the entries", "snapshot", 1.2),
    ];

    pub(super) fn run() -> Result<()> {
        let args: Vec<String> = env::args().skip(1).collect();
        match args.iter().map(String::as_str).collect::<Vec<_>>()[..] {
            ["--ours", workload, count] => run_ours(workload, count.parse()?),
            ["--theirs", workload, count] => run_theirs(workload, count.parse()?),
            ref options => print_rows(options.contains(&"--json")),
        }
    }

    #[inline(never)]
    fn measured(work: &mut dyn FnMut()) {
        std::hint::black_box(work)();
    }

    fn payload() -> Bytes {
        Bytes::from(vec![7; 16])
    }

    /// Measures `work` after a first round, which gives the vectors their final size.
    fn second_round(mut work: impl FnMut()) {
        work();
        measured(&mut work);
    }

    fn run_ours(workload: &str, count: u64) -> Result<()> {
        match workload {
            "example" => {
                let (mut cluster, payload) = (Example::start(), payload());
                second_round(|| cluster.commit(&payload, count));
            }
            "tick" => {
                let (mut groups, _) = rows::idle_groups();
                second_round(|| rows::visit(&mut groups, |it: &mut ours::Peer| it.tick().is_ok()));
            }
            "snapshot" => {
                let mut cluster = work::cluster_with_laggard::<Ours>(count, 16);
                cluster.compact_leader(2);
                measured(&mut || cluster.offer_snapshot());
            }
            _ => run_shared::<Ours>(workload, count)?,
        }
        Ok(())
    }

    fn run_theirs(workload: &str, count: u64) -> Result<()> {
        match workload {
            "example" => {
                let (mut cluster, payload) = (Theirs::new(3), payload());
                second_round(|| cluster.commit_as_example(&payload, count));
            }
            "tick" => {
                let (_, mut groups) = rows::idle_groups();
                second_round(|| rows::visit(&mut groups, theirs::Peer::tick));
            }
            _ => run_shared::<Theirs>(workload, count)?,
        }
        Ok(())
    }

    fn run_shared<C: Cluster>(workload: &str, count: u64) -> Result<()> {
        let (size, catch_up): (_, fn(&mut C)) = match workload {
            "commit" => {
                let (mut cluster, payload) = (C::new(3), payload());
                second_round(|| work::commit(&mut cluster, &payload, 1, count));
                return Ok(());
            }
            "catch-up" => (16, work::catch_up),
            "catch-up-large" => (LARGE, work::catch_up),
            "replay-large" => (LARGE, work::replay),
            _ => bail!("unknown workload `{workload}`"),
        };
        let mut cluster = work::cluster_with_laggard::<C>(count, size);
        let before = cluster.counters().applied;
        measured(&mut || catch_up(&mut cluster));
        ensure!(cluster.counters().applied - before >= count, "entries were not applied");
        Ok(())
    }

    fn print_rows(json: bool) -> Result<()> {
        let version = Command::new("valgrind").arg("--version").output();
        if version.is_err_and(|error| error.kind() == ErrorKind::NotFound) {
            eprintln!("instructions are not counted, because valgrind is not installed");
            return Ok(());
        }
        let print = |name: &str, ours, peer| {
            let row = Row { name: name.into(), unit: "instructions", ours, peer };
            println!("{}", if json { row.json().to_string() } else { row.to_string() });
        };
        for (name, workload, count) in ROWS {
            let [ours, peer] = ["--ours", "--theirs"].map(|side| total(side, workload, count));
            print(name, ours? / count as f64, peer? / count as f64);
        }
        let mut too_steep = Vec::new();
        for (name, workload, limit) in GROWTH {
            let (long, short) =
                (total("--ours", workload, 100_000)?, total("--ours", workload, 10_000)?);
            print(name, long, short);
            too_steep.extend((long > limit * short).then_some((name, limit)));
        }
        ensure!(too_steep.is_empty(), "these rows exceed their highest ratio: {too_steep:?}");
        Ok(())
    }

    /// The instructions that a run of this program with these arguments measures.
    fn total(side: &str, workload: &str, count: u64) -> Result<f64> {
        let file = tempfile::NamedTempFile::new()?.into_temp_path();
        let output = Command::new("valgrind")
            .args(["--tool=callgrind", &format!("--callgrind-out-file={}", file.display())])
            .arg("--toggle-collect=*instructions::measured*")
            .arg(env::current_exe()?)
            .args([side, workload, &count.to_string()])
            .output()
            .context("valgrind cannot be run")?;
        if !output.status.success() {
            bail!("callgrind failed:\n{}", String::from_utf8_lossy(&output.stderr));
        }
        let profile = fs::read_to_string(&file).context("callgrind's profile cannot be read")?;
        let summary = profile.lines().find_map(|line| line.strip_prefix("summary:"));
        let total = summary.context("callgrind's profile has no summary")?.trim().parse()?;
        ensure!(total > 0.0, "callgrind has not found the function `measured`");
        Ok(total)
    }
}
