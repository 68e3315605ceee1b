//! What the steps do that only `--all` runs.

use std::process::Command;

use anyhow::Result;

use super::checks::{passes, real_nodes_with};
use super::report::Outcome;
use crate::project::Project;
use crate::{
    built_page, engines, installs, interop, labs, node, optimised, platforms, raft_rs, releases,
    sh, tools, world,
};

/// Runs the tests in Firefox and WebKitGTK. If a browser is missing and cannot be installed, the
/// step skips it and names it in the outcome.
pub(super) fn engines(project: &Project) -> Result<Outcome> {
    let mut node = sh::command(node::ensure()?.node, &built_page::scripts(project));
    node.args(["--test", "--test-reporter=spec", "engines/storage.mjs", "engines/flows.mjs"]);
    node.env("DIST", built_page::dir(project)?);
    let mut missing = Vec::new();
    for engine in &engines::ENGINES {
        match engine.ensure() {
            Ok(program) => drop(node.env(engine.variable, program)),
            Err(error) => missing.push(format!("skipped {}: {error:#}", engine.name)),
        }
    }
    match missing.len() {
        0 => passes(&mut node),
        len if len == engines::ENGINES.len() => Ok(Outcome::left_out(&missing.join("; "))),
        _ => passes(&mut node).map(|_| Outcome::passed_but(&missing.join("; "))),
    }
}

pub(super) fn e2e(project: &Project) -> Result<Outcome> {
    sh::run(built_page::script(project, "variants")?.env("ALL_VARIANTS", "1"))?;
    passes(&mut built_page::script(project, "alone")?)
}

pub(super) fn flows(project: &Project) -> Result<Outcome> {
    passes(&mut built_page::script(project, "nightly")?)
}

pub(super) fn visits(project: &Project) -> Result<Outcome> {
    passes(built_page::script(project, "visits")?.env("VISITS", "80"))
}

pub(super) fn install(project: &Project) -> Result<Outcome> {
    installs::check(project).map(|()| Outcome::Passed)
}

/// The commands of the README that need a build of their own.
pub(super) fn readme(project: &Project) -> Result<Outcome> {
    sh::run(project.cargo().args(["run", "--example", "tcp"]))?;
    passes(&mut built_page::script_without_page(project, "trunk")?)
}

pub(super) fn deny(project: &Project) -> Result<Outcome> {
    let dir = tools::cargo_deny().ensure(project)?;
    let deny = || sh::command(sh::executable(&dir, "cargo-deny"), &project.root);
    let check = ["--workspace", "--features", raft_rs::FEATURES, "check", "--hide-inclusion-graph"];
    sh::run(deny().args(check).args(["licenses", "bans", "sources"]))?;
    // The database of advisories cannot be reached from every network.
    if !sh::succeeds(deny().args(["fetch", "db"])) {
        return Ok(Outcome::passed_but("advisories were skipped: the database is unreachable"));
    }
    passes(deny().args(check).arg("advisories"))
}

/// More seeds for the tests with random runs than the step `slow` gives them.
const MORE_SEEDS: [(&str, &str); 15] = [
    ("EXAMPLE_SEEDS", "2000"),
    ("FULL_SIZES", "1"),
    ("FUZZ_CLUSTERS", "30000"),
    ("FUZZ_INPUTS", "500000"),
    ("KILL_SEEDS", "20"),
    ("LOG_SEEDS", "20000"),
    ("MIT_SEEDS", "200"),
    ("NODE_SEEDS", "20000"),
    ("POWER_SEEDS", "200"),
    ("REPLAY_SEEDS", "100000"),
    ("SEEDS", "200"),
    ("STAGE_SEEDS", "500"),
    ("TINYKV_SEEDS", "20"),
    ("VISITS", "2000"),
    ("WHAT_IF_SEEDS", "100000"),
];

/// The command that runs the tests of these targets with more seeds, ignored or not. The caller may
/// add filters.
fn with_more_seeds(project: &Project, targets: &[&str]) -> Command {
    let mut cargo = optimised::cargo(project, "test");
    cargo.args(targets).args(["--no-fail-fast", "--", "--include-ignored"]).envs(MORE_SEEDS);
    cargo
}

pub(super) fn fuzz(project: &Project) -> Result<Outcome> {
    let mut cargo = project.cargo();
    cargo.args(["check", "--locked", "--manifest-path", "fuzz/Cargo.toml", "--target-dir"]);
    // Nothing is linked, so this spares the build of libFuzzer, and its C++ compiler.
    passes(cargo.arg(project.target_dir()).env("CUSTOM_LIBFUZZER_PATH", "unused/libfuzzer.a"))
}

pub(super) fn core(project: &Project) -> Result<Outcome> {
    passes(&mut with_more_seeds(project, &["--test", "library", "--test", "examples"]))
}

pub(super) fn core_mutants(project: &Project) -> Result<Outcome> {
    crate::mutants::mutants(project, &[]).map(|()| Outcome::Passed)
}

pub(super) fn native(project: &Project) -> Result<Outcome> {
    sh::run(&mut with_more_seeds(project, &["--test", "native", "--test", "memory"]))?;
    let filters = ["seeds::", "tinykv::", "blind::", "--skip", "with_go", "--nocapture"];
    passes(with_more_seeds(project, &["--test", "suite"]).args(filters))
}

pub(super) fn what_if(project: &Project) -> Result<Outcome> {
    let mut what_if = project.cargo();
    what_if.args(["test", "--profile", "dev", "-p", "raft-what-if", "--"]).envs(MORE_SEEDS);
    sh::run(what_if.args(["--include-ignored", "--nocapture"]))?;
    let filters = ["what_if", "rearranged", "--nocapture"];
    passes(with_more_seeds(project, &["--lib", "--test", "suite"]).args(filters))
}

pub(super) fn captions(project: &Project) -> Result<Outcome> {
    let filters = ["every_caption", "every_demo", "--nocapture"];
    passes(page_state_tests(project).args(filters).envs(MORE_SEEDS))
}

pub(super) fn page(project: &Project) -> Result<Outcome> {
    passes(page_state_tests(project).arg("random_visits::").env("PAGE_VISITS", "0..10000"))
}

/// Full optimisation wins back the time of its build.
fn page_state_tests(project: &Project) -> Command {
    let mut cargo = project.cargo();
    cargo.args(["test", "--release", "-p", "raft-page-state", "--lib", "--", "--include-ignored"]);
    cargo
}

pub(super) fn solutions(project: &Project) -> Result<Outcome> {
    let filters = ["stages::", "--skip", "stages::mutants::"];
    passes(with_more_seeds(project, &["--test", "suite"]).args(filters))
}

pub(super) fn stages(project: &Project) -> Result<Outcome> {
    optimised::run_ignored(project, "long-stages", |tests| {
        tests.arg("--nocapture");
        Ok(())
    })?;
    Ok(Outcome::Passed)
}

pub(super) fn nodes(project: &Project) -> Result<Outcome> {
    // Full optimisation, with the core's own checks, wins back the time of its build.
    let mut search = project.cargo();
    search.args(["test", "--profile", "interop", "-p", "raft-node", "--lib", "--", "--ignored"]);
    sh::run(search.arg("simulation::tests::random_runs").envs(MORE_SEEDS))?;
    let requests = ("NODE_REQUESTS", "100000");
    real_nodes_with(project, "node", &[requests])?;
    if let Some(reason) = releases::why_missing(project) {
        return Ok(Outcome::passed_but(&reason));
    }
    let server = releases::server(project)?;
    real_nodes_with(
        project,
        "long-node",
        &[requests, ("RELEASED_SERVER", &server.to_string_lossy())],
    )
}

pub(super) fn slow_variants(project: &Project) -> Result<Outcome> {
    optimised::run_ignored(project, "slow-variants", |_| Ok(())).map(|()| Outcome::Passed)
}

pub(super) fn lab_variants(project: &Project) -> Result<Outcome> {
    labs::test(project, "lab-variants").map(|()| Outcome::Passed)
}

pub(super) fn labs(project: &Project) -> Result<Outcome> {
    labs::test_with_all_versions(project, "long-labs")?;
    Ok(match labs::go_of_2022() {
        Some(_) => Outcome::Passed,
        None => Outcome::passed_but("Go 1.17 was skipped: set GO_1_17 to its GOROOT"),
    })
}

pub(super) fn blame(project: &Project) -> Result<Outcome> {
    labs::test(project, "long-blame").map(|()| Outcome::Passed)
}

pub(super) fn mutants(project: &Project) -> Result<Outcome> {
    let go = [tools::go().ensure(project)?];
    let prepare = |tests: &mut Command| sh::prefix_path(tests.arg("--nocapture"), &go);
    optimised::run_ignored(project, "long-mutants", prepare).map(|()| Outcome::Passed)
}

pub(super) fn platforms(project: &Project) -> Result<Outcome> {
    match cfg!(target_os = "linux") {
        true => platforms::check(project).map(|()| Outcome::Passed),
        false => Ok(Outcome::left_out("requires Linux")),
    }
}

/// No other step builds these tests, as raft-rs is off by default.
pub(super) fn short_interop(project: &Project) -> Result<Outcome> {
    if !raft_rs::builds() {
        return Ok(Outcome::left_out(raft_rs::MISSING));
    }
    sh::run(interop_tests(project).arg("--tests"))?;
    interop::interop(project, &["--seeds", "500"].map(str::to_owned)).map(|()| Outcome::Passed)
}

fn interop_tests(project: &Project) -> Command {
    let mut cargo = project.cargo();
    cargo.args(["test", "--profile", "interop", "-p", "raft-interop", "--features", "raft-rs"]);
    cargo
}

pub(super) fn interop(project: &Project) -> Result<Outcome> {
    if !raft_rs::builds() {
        return Ok(Outcome::left_out(raft_rs::MISSING));
    }
    let args = ["--seeds", "30000"].map(str::to_owned);
    interop::interop(project, &args)?;
    // These break a rule that only one seed in thousands needs.
    passes(interop_tests(project).args(["--test", "interop", "checkers::", "--", "--ignored"]))
}

pub(super) fn releases(project: &Project) -> Result<Outcome> {
    match releases::why_missing(project) {
        Some(why) => Ok(Outcome::left_out(&why)),
        None => releases::check(project).map(|()| Outcome::Passed),
    }
}

/// Runs the sweep with the profile of the packages. First checks that a
/// seed gives the same run in this profile as in the test build, and that the search catches each
/// bug of the zoo within 300 seeds from three of five starts.
pub(super) fn sweep(project: &Project) -> Result<Outcome> {
    world::check_digest(project)?;
    let raft_sim = || {
        let mut cargo = project.cargo();
        cargo.args(["run", "--quiet", "--profile", "release-lto", "-p", "raft-sim", "--"]);
        cargo
    };
    sh::run(raft_sim().args(["zoo", "--starts", "5", "--seeds", "300"]))?;
    passes(raft_sim().args(["sweep", "--seeds", "0..60000"]))
}
