//! `cargo xtask bench --world`: measures the simulator under load, natively and in Chromium.

use std::process::Command;

use anyhow::{Context as _, Result, bail};

use crate::browser;
use crate::project::Project;
use crate::rust;
use crate::sh;

/// The number of measurements on each platform. The fastest one counts, because other load on the
/// machine can only make a round slower.
const ROUNDS: usize = 3;
/// The number of seeds in a measurement.
const SEEDS: &str = "40";
/// The number of seeds with `--quick`.
const QUICK_SEEDS: &str = "8";

/// One measurement.
#[derive(Debug, PartialEq)]
struct Figures {
    /// Virtual seconds per real second.
    pace: f64,
    /// The digest of the runs.
    digest: String,
}

/// Measures the simulator natively and in Chromium, in turns, and prints both speeds and their
/// ratio.
///
/// # Errors
/// A missing tool cannot be installed, a run breaks a rule, or the two platforms give different
/// digests.
pub(crate) fn bench(project: &Project, args: &[String]) -> Result<()> {
    let (mut json, mut seeds) = (false, SEEDS);
    for arg in args {
        match arg.as_str() {
            "--json" => json = true,
            "--quick" => seeds = QUICK_SEEDS,
            other => bail!("unknown option `{other}` for `bench --world`; see `cargo xtask help`"),
        }
    }
    let mut native_pace = 0f64;
    let mut browser_pace = 0f64;
    let mut chromium = in_chromium(project, seeds)?;
    for _ in 0..ROUNDS {
        let native = measure(&mut natively(project, seeds))?;
        let browser = measure(&mut chromium)?;
        if native.digest != browser.digest {
            bail!("the runs differ: {} natively, {} in Chromium", native.digest, browser.digest);
        }
        native_pace = native_pace.max(native.pace);
        browser_pace = browser_pace.max(browser.pace);
    }
    let ratio = browser_pace / native_pace;
    if json {
        println!(
            "{{\"native\":{native_pace:.1},\"chromium\":{browser_pace:.1},\"ratio\":{ratio:.3}}}"
        );
    } else {
        println!(
            "virtual seconds simulated per second (five busy peers, one core): {native_pace:.0} \
             natively, {browser_pace:.0} in Chromium, ratio {ratio:.2}"
        );
    }
    Ok(())
}

fn natively(project: &Project, seeds: &str) -> Command {
    let mut cargo = project.cargo();
    cargo.args(["run", "--profile", "release-lto", "--quiet", "-p", "raft-sim", "--"]);
    cargo.args(["bench", "--json", "--seeds", seeds]);
    cargo
}

fn in_chromium(project: &Project, seeds: &str) -> Result<Command> {
    let mut cargo = project.cargo();
    // Without `--quiet`, because cargo would pass it to the runner, which does not know it.
    cargo.args(["test", "--profile", "release-lto", "--target", rust::WASM, "-p", "raft-world"]);
    cargo.args(["--test", "speed"]);
    browser::drive(project, &mut cargo)?;
    // A browser has no environment variables. The program reads this one at compile time.
    cargo.env("RAFT_BUSY_SEEDS", seeds);
    cargo.args(["--", "--include-ignored", "--nocapture"]);
    Ok(cargo)
}

/// Runs a measurement and reads the line of JSON that it prints.
fn measure(command: &mut Command) -> Result<Figures> {
    eprintln!("$ {}", sh::show(command));
    let text = sh::read(command)?;
    figures(&text).with_context(|| format!("no measurements found in the output:\n{text}"))
}

/// Finds the figures in the output of a program.
fn figures(text: &str) -> Option<Figures> {
    let line = text.lines().find(|line| line.contains("\"virtual_seconds_per_second\""))?;
    let value = |name: &str| {
        let (_, rest) = line.split_once(&format!("\"{name}\":"))?;
        rest.split([',', '}']).next().map(|value| value.trim_matches('"'))
    };
    let pace = value("virtual_seconds_per_second")?.parse().ok()?;
    Some(Figures { pace, digest: value("digest")?.to_owned() })
}

/// Checks that the release build gives the same digest as `sim/world/tests/digest.rs` expects of the
/// other builds.
///
/// # Errors
/// The digest differs, or the runs fail.
pub(crate) fn check_digest(project: &Project) -> Result<()> {
    let file = project.root.join("sim").join("world").join("tests").join("busy-digest.txt");
    let expected = std::fs::read_to_string(&file)
        .with_context(|| format!("cannot read {}", file.display()))?;
    let found = measure(&mut natively(project, "2"))?.digest;
    if found != expected.trim() {
        bail!("digest mismatch for the busy runs: expected {}, found {found}", expected.trim());
    }
    Ok(())
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn figures_are_found_among_other_lines() {
        let text = "running 1 test\n\
                    {\"digest\":\"05e7\",\"seeds\":20,\"virtual_seconds_per_second\":163.5}\n\
                    test how_fast ... ok";
        assert_eq!(figures(text), Some(Figures { pace: 163.5, digest: "05e7".into() }));
        assert_eq!(figures("running 0 tests"), None);
    }
}
