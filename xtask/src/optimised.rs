//! The optimised build of the tests, and the ignored tests that run in it.
//!
//! `cargo test` compiles without optimisation, and ignores each test that is slow there or needs
//! more than Rust. The reason of such a test ends with the step that runs it:
//! `#[ignore = "needs Go: cargo xtask test labs"]`. All those steps share one build, with the
//! profile `dev`. Each command here selects the whole workspace and the same features, because
//! cargo would compile the dependencies again for any other selection.

use std::collections::BTreeSet;
use std::path::PathBuf;
use std::process::{Command, Stdio};

use anyhow::{Result, ensure};

use crate::project::Project;
use crate::sh;

/// What precedes the name of the step in the reason of an ignored test.
pub(crate) const RUN_BY: &str = ": cargo xtask test ";

/// Windows limits a command line to 32,767 characters.
const NAMES_A_COMMAND: usize = if cfg!(windows) { 150 } else { usize::MAX };

/// `cargo <subcommand>` for the optimised build.
pub(crate) fn cargo(project: &Project, subcommand: &str) -> Command {
    let mut cargo = project.cargo();
    cargo.args([subcommand, "--workspace", "--profile", "dev"]);
    cargo
}

/// Builds the program `name` of the workspace, and returns its path.
///
/// # Errors
/// The program does not compile.
pub(crate) fn program(project: &Project, name: &str) -> Result<PathBuf> {
    // An example makes cargo include the features that dev-dependencies ask for.
    sh::run(cargo(project, "build").args(["--example", "cluster", "--bin", name]))?;
    Ok(sh::executable(&project.target_dir().join("debug"), name))
}

/// Runs the ignored tests that name `step`. `prepare` may add variables and arguments of the test
/// runner to the command.
///
/// # Errors
/// A test fails or does not compile, or no test names `step`.
pub(crate) fn run_ignored(
    project: &Project,
    step: &str,
    prepare: impl Fn(&mut Command) -> Result<()>,
) -> Result<()> {
    // Some tests start an example.
    sh::run(cargo(project, "build").args(["--examples", "--tests"]))?;
    // `--list` has no reasons. With `--bench`, the runner prints each test as ignored, with its reason.
    let mut list = cargo(project, "test");
    list.args(["--quiet", "--tests", "--", "--bench", "--format", "pretty", "--color", "never"]);
    let listing = sh::read(list.stderr(Stdio::inherit()))?;
    let names = Vec::from_iter(ignored_for(step, &listing));
    ensure!(!names.is_empty(), "no ignored test refers to step `{step}`");
    for names in names.chunks(NAMES_A_COMMAND) {
        let mut tests = cargo(project, "test");
        tests.args(["--tests", "--no-fail-fast", "--", "--ignored", "--exact"]);
        prepare(&mut tests)?;
        println!("$ {} <{} names>", sh::show(&tests), names.len());
        sh::run_quietly(tests.args(names))?;
    }
    Ok(())
}

/// The tests in the output of a test runner whose reason names `step`.
fn ignored_for<'a>(step: &str, listing: &'a str) -> BTreeSet<&'a str> {
    let ending = format!("{RUN_BY}{step}");
    let lines = listing.lines().filter(|line| line.ends_with(&ending));
    lines.filter_map(|line| line.strip_prefix("test ")?.split(' ').next()).collect()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_step_gets_the_tests_that_name_it_and_no_others() {
        let listing = "running 4 tests\n\
            test a::quick ... ignored\n\
            test a::go ... ignored, needs Go: cargo xtask test labs\n\
            test b::panics - should panic ... ignored, needs Go: cargo xtask test labs\r\n\
            test b::long ... ignored, needs Go: cargo xtask test long-labs\n";
        assert_eq!(ignored_for("labs", listing), ["a::go", "b::panics"].into());
        assert_eq!(ignored_for("long-labs", listing), ["b::long"].into());
    }
}
