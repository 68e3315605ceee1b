//! The table of the steps of `cargo xtask test`, and of the parts that `--all` is split into.

use anyhow::Result;

use super::report::Outcome;
use super::{checks, long_checks as long};
use crate::browser::BROWSER;
use crate::labs::PYTHON;
use crate::node::NODE;
use crate::packages::{Package, System};
use crate::platforms::QEMU;
use crate::project::Project;
use crate::sh;
use crate::tools::PIP;

type Check = fn(&Project) -> Result<Outcome>;

/// A check of CI.
pub(super) struct Step {
    /// The name on the command line.
    pub(super) name: &'static str,
    /// The description in `help`.
    pub(super) about: &'static str,
    /// The programs that it needs beside Rust and the tools that xtask installs.
    pub(super) needs: &'static [&'static Package],
    /// True if `--no-browser` leaves it out.
    pub(super) needs_browser: bool,
    /// True if it tests what [`PAGE`] has built.
    pub(super) needs_page: bool,
    /// True if it runs only with `--all`, in its part, or by its name.
    pub(super) on_request: bool,
    pub(super) check: Check,
}

/// Builds the page for the steps that test it.
pub(super) const PAGE: &str = "page";
/// [`PAGE`] starts to build after these first steps, which should not wait for its tool to compile.
pub(super) const ALONE: [&str; 3] = ["fmt", "imports", "native"];

/// All steps in the order in which they run. The two that take seconds come first. The native tests
/// follow: they say the most about a change, and later steps reuse their builds.
#[rustfmt::skip]
pub(super) const STEPS: &[Step] = &[
    step("fmt", "check formatting", checks::fmt),
    step("imports", "check the import order of each crate's modules", checks::imports),
    step("native", "cargo test --workspace", checks::native),
    step("slow", "run the slow tests (optimised), tests that need Python, and the examples", checks::slow).needs(&[&PYTHON]),
    step("clippy", "run clippy for the native target", checks::clippy),
    step("clippy-wasm", "run clippy for the wasm target", checks::clippy_wasm),
    step("scripts", "lint and type-check new JavaScript, TypeScript and Python", checks::scripts).needs(&[&GIT, &NODE, &PIP]),
    step("docs", "check that the documentation builds without warnings", checks::docs),
    step("no-std", "build the core for wasm (with no imports) and for bare metal", checks::no_std),
    step("labs", "lint the Go sources; record and test Go implementations of Raft", checks::labs).needs(FOR_GO),
    step("sweep", "check all invariants on 5,000 clusters, covering every fault type", checks::sweep),
    step("node", "check linearizability of real servers under kills, pauses and partitions", checks::real_nodes),
    step("wasm", "run the browser tests in headless Chromium", checks::wasm).in_browser().needs(&[&BROWSER]),
    step(PAGE, "build the playground in release mode", checks::page).in_browser().needs(&[&NODE]),
    step("size", "check the playground's initial download against its size limit", checks::size).on_page().needs(&[&NODE]),
    step("e2e", "test the main user flows in headless Chromium", checks::e2e).on_page().needs(FOR_FLOWS),
    long("engines", "test the main user flows and persistence in Firefox and WebKitGTK", long::engines).on_page().needs(&[&NODE]),
    long("long-flows", "test all other flows in headless Chromium", long::flows).on_page().needs(FOR_FLOWS),
    long("long-e2e", "test the main flows in every size, theme and language, and performance", long::e2e).on_page().needs(FOR_FLOWS),
    long("long-visits", "check that 80 random visits with two tabs lose no work", long::visits).on_page().needs(FOR_FLOWS),
    long("long-install", "check that the archive, wheel and cargo install builds each report a finding", long::install).on_page().needs(&[&GIT, &NODE, &PIP, &BROWSER]),
    long("long-readme", "check that both serve commands follow edits, and that cargo run --example tcp works", long::readme).in_browser().needs(FOR_FLOWS),
    long("deny", "audit dependency licences, sources and advisories", long::deny),
    long("fuzz", "check that the targets for libFuzzer compile", long::fuzz),
    long("long-core", "run the core's MIT, fuzz and replay tests with more seeds", long::core),
    long("long-core-mutants", "check that the core's quick tests catch every unlisted mutant", long::core_mutants).needs(&[&GIT]),
    long("long-native", "run TinyKV, kill and power-loss tests with more seeds; full-size and blind bug tests", long::native),
    long("long-page", "hold 10,000 visits in a simulated browser against the promises of the page", long::page),
    long("long-what-if", "test 100,000 typed logs and 20,000 rearranged log files", long::what_if),
    long("long-captions", "test the captions and panels of 2,000 visits", long::captions),
    long("long-solutions", "test the correct JavaScript solutions with more seeds", long::solutions),
    long("long-stages", "check that each mutant of two JavaScript Rafts fails a stage or is listed as correct", long::stages),
    long("long-node", "test real servers (100,000 requests, rolling upgrades) and 20,000 simulated clusters", long::nodes),
    long("slow-variants", "run the further variants and seeds of the slow tests", long::slow_variants),
    long("lab-variants", "run the further variants of the tests that need Go", long::lab_variants).needs(FOR_GO),
    long("long-labs", "check that classic bugs in Go Rafts are found and runs reproduce on four Go versions and older ones", long::labs).needs(FOR_GO),
    long("long-blame", "check on pairs of bugs in Go Rafts that the cause which is blamed for a test fails it", long::blame).needs(FOR_GO),
    long("long-mutants", "check that every unlisted mutant of a Go Raft and its service is caught", long::mutants).needs(FOR_GO),
    long("long-platforms", "compile Rust and Go for macOS and Windows; reproduce a stress seed on arm64", long::platforms).needs(&[&PIP, &QEMU]),
    long("interop", "check all invariants on 500 clusters mixed with raft-rs nodes", long::short_interop),
    long("long-interop", "run 30,000 clusters mixed with raft-rs nodes", long::interop),
    long("long-releases", "check the core for regressions against the latest release, also in mixed clusters", long::releases).needs(&[&GIT]),
    long("long-sweep", "test 60,000 clusters under faults, the bug zoo, and release build digests", long::sweep),
];

/// The parts of `--all`, which `nightly.yml` runs side by side. Each works in a fresh clone, and
/// should take at most 45 minutes of CPU.
pub(super) const PARTS: &[(&str, &[&str])] = &[
    ("form", &["native", "fmt", "imports", "clippy", "clippy-wasm", "docs", "no-std", "wasm"]),
    ("tests", &["slow", "scripts", "slow-variants", "sweep", "node"]),
    ("go", &["labs", "lab-variants"]),
    ("page", &[PAGE, "size", "e2e", "engines"]),
    ("flows", &[PAGE, "long-flows"]),
    ("variants", &[PAGE, "long-e2e"]),
    ("visits", &[PAGE, "long-visits"]),
    ("install", &[PAGE, "long-install"]),
    ("readme", &["long-readme", "deny"]),
    ("core", &["fuzz", "long-core", "interop", "long-interop", "long-releases"]),
    ("core-mutants", &["long-core-mutants"]),
    ("store", &["long-native"]),
    ("what-if", &["long-what-if"]),
    ("captions", &["long-captions", "long-page"]),
    ("solutions", &["long-solutions"]),
    ("stages", &["long-stages"]),
    ("node", &["long-node", "long-platforms"]),
    ("labs", &["long-labs"]),
    ("blame", &["long-blame"]),
    ("mutants", &["long-mutants"]),
    ("sweep", &["long-sweep"]),
];

/// pip installs Go.
const FOR_GO: &[&Package] = &[&GIT, &PYTHON, &PIP];
const FOR_FLOWS: &[&Package] = &[&NODE, &BROWSER];

const GIT: Package = Package {
    name: "git",
    packages: &[
        (System::Debian, "git"),
        (System::Ubuntu, "git"),
        (System::Fedora, "git"),
        (System::Arch, "git"),
        (System::Mac, "git"),
        (System::Windows, "Git.Git"),
    ],
    elsewhere: None,
    note: None,
    is_present: || sh::is_on_path("git"),
};

const fn step(name: &'static str, about: &'static str, check: Check) -> Step {
    Step {
        name,
        about,
        needs: &[],
        needs_browser: false,
        needs_page: false,
        on_request: false,
        check,
    }
}

const fn long(name: &'static str, about: &'static str, check: Check) -> Step {
    Step { on_request: true, ..step(name, about, check) }
}

impl Step {
    const fn needs(self, needs: &'static [&'static Package]) -> Self {
        Self { needs, ..self }
    }

    const fn in_browser(self) -> Self {
        Self { needs_browser: true, ..self }
    }

    const fn on_page(self) -> Self {
        Self { needs_page: true, ..self.in_browser() }
    }
}
