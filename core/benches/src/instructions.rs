//! Counts the instructions of a commit with valgrind's callgrind. Unlike a time, the count does not
//! depend on the processor's model or on other load.
//!
//! The program runs itself under callgrind with 8,192 and with 4,096 commits. The difference of the
//! two totals leaves out the start of the program and the election. It includes the driver's loop
//! and the allocator.

#[cfg(target_family = "wasm")]
fn main() {}

#[cfg(not(target_family = "wasm"))]
fn main() -> anyhow::Result<()> {
    instructions::run()
}

#[cfg(not(target_family = "wasm"))]
mod instructions {
    use std::io::ErrorKind;
    use std::process::{self, Command};
    use std::{env, fs};

    use anyhow::{Context as _, Result, bail};
    use bytes::Bytes;
    use raft_bench::ours::{Ours, OursByValue};
    use raft_bench::rows::Row;
    use raft_bench::theirs::Theirs;
    use raft_bench::{Cluster, work};

    const NAME: &str = "instructions a commit, 3 nodes, one at a time";
    const NAME_BY_VALUE: &str = "the same with `ready`, `step` and `advance`";
    /// A multiple of the distance between two compactions, so that each commit has its share.
    const COMMITS: u64 = 4 * work::COMPACT_EVERY;

    pub(super) fn run() -> Result<()> {
        let args: Vec<String> = env::args().skip(1).collect();
        match args.iter().map(String::as_str).collect::<Vec<_>>()[..] {
            ["--ours", count] => commit::<Ours>(count.parse()?),
            ["--by-value", count] => commit::<OursByValue>(count.parse()?),
            ["--theirs", count] => commit::<Theirs>(count.parse()?),
            ref options => print_rows(options.contains(&"--json"))?,
        }
        Ok(())
    }

    fn commit<C: Cluster>(count: u64) {
        work::commit(&mut C::new(3), &Bytes::from(vec![7; 16]), 1, count);
    }

    fn print_rows(json: bool) -> Result<()> {
        let version = Command::new("valgrind").arg("--version").output();
        if version.is_err_and(|error| error.kind() == ErrorKind::NotFound) {
            eprintln!("{NAME}: not counted, because valgrind is not installed");
            return Ok(());
        }
        let peer = of_one_commit("--theirs")?;
        for (name, option) in [(NAME, "--ours"), (NAME_BY_VALUE, "--by-value")] {
            let ours = of_one_commit(option)?;
            let row = Row { name: name.into(), unit: "instructions", ours, peer };
            println!("{}", if json { row.json().to_string() } else { row.to_string() });
        }
        Ok(())
    }

    fn of_one_commit(option: &str) -> Result<f64> {
        Ok((total(option, 2 * COMMITS)? - total(option, COMMITS)?) / COMMITS as f64)
    }

    /// The instructions of a whole run of this program with `option` and `commits`.
    fn total(option: &str, commits: u64) -> Result<f64> {
        let file = env::temp_dir().join(format!("raft-bench-callgrind-{}", process::id()));
        let output = Command::new("valgrind")
            .args(["--tool=callgrind", &format!("--callgrind-out-file={}", file.display())])
            .arg(env::current_exe()?)
            .args([option, &commits.to_string()])
            .output()
            .context("valgrind cannot be run")?;
        let profile =
            fs::read_to_string(&file).and_then(|text| fs::remove_file(&file).map(|()| text));
        if !output.status.success() {
            bail!("callgrind failed:\n{}", String::from_utf8_lossy(&output.stderr));
        }
        let profile = profile.context("callgrind's profile cannot be read")?;
        let summary = profile.lines().find_map(|line| line.strip_prefix("summary:"));
        Ok(summary.context("callgrind's profile has no summary")?.trim().parse()?)
    }
}
