//! Checks that the libraries still have everything that each release had.
//!
//! rustdoc describes the public items of a library as JSON. The JSON of a release is generated
//! once and kept in the cache folder. `cargo semver-checks` compares it with the JSON of the
//! working tree.

use std::fs;
use std::path::{Path, PathBuf};

use anyhow::{Context as _, Result, bail};

use crate::project::Project;
use crate::sh;
use crate::tools;

/// The released versions and their commits. Programs that were written for them must still compile.
const RELEASES: [(&str, &str); 2] = [("0.1.0", "7066ada"), ("0.2.0", "e2751e5")];

/// The published libraries, with the names that rustdoc gives their files.
const LIBRARIES: [(&str, &str); 3] =
    [("raft-core", "raft_core"), ("raft-kv", "raft_kv"), ("raft-sim", "raft_sim")];

/// The lints of `cargo semver-checks` that this check tolerates. They report a new variant or
/// field, which breaks only a program that lists all variants or all fields.
const MAY_GROW: [&str; 3] = [
    // Breaks a `match` without `_`.
    "enum_variant_added",
    // Breaks `Type { a, b }`, but not `Type { a, ..Type::default() }`.
    "constructible_struct_adds_field",
    // Breaks a pattern without `..`.
    "enum_struct_variant_field_added",
];

/// The same rustdoc options as `cargo semver-checks` uses. The JSON output is unstable, so it needs
/// `-Z unstable-options`.
const RUSTDOC_FLAGS: &str = "-Z unstable-options --document-private-items \
                             --document-hidden-items --output-format=json --cap-lints=allow";

/// Returns the commit of a release that the repository lacks, as a shallow clone does.
pub(crate) fn missing_release(project: &Project) -> Option<&'static str> {
    RELEASES.into_iter().map(|(_, commit)| commit).find(|commit| {
        let object = format!("{commit}^{{commit}}");
        !sh::succeeds(sh::command("git", &project.root).args(["cat-file", "-e", &object]))
    })
}

/// Compares every library with each of its releases.
///
/// # Errors
/// An item was removed or changed, or the libraries cannot be compared.
pub(crate) fn check(project: &Project) -> Result<()> {
    let tool = tools::cargo_semver_checks().ensure(project)?;
    let tool = sh::executable(&tool, "cargo-semver-checks");
    let target = project.target_dir().join("api");
    let now = target.join("now");
    describe(project, &project.root, &target, &now)?;
    for (version, commit) in RELEASES {
        let broken = compare(project, &tool, &released(project, &target, commit)?, &now)?;
        if !broken.is_empty() {
            bail!("what version {version} offered is gone or has changed: {}", broken.join(", "));
        }
    }
    Ok(())
}

/// Returns the findings of `tool` and of `raft-signatures` between two folders of descriptions.
fn compare(project: &Project, tool: &Path, before: &Path, now: &Path) -> Result<Vec<String>> {
    let mut broken = Vec::new();
    for (package, file) in LIBRARIES {
        let mut command = sh::command(tool, &project.root);
        command.args(["semver-checks", "--color", "never", "--release-type", "minor"]);
        command.arg("--baseline-rustdoc").arg(described(before, file));
        command.arg("--current-rustdoc").arg(described(now, file));
        println!("$ {}", sh::show(&command));
        let output = command.output().context("cargo-semver-checks does not start")?;
        let text = String::from_utf8_lossy(&output.stdout);
        print!("{text}");
        let findings: Vec<_> = findings(&text).collect();
        if !output.status.success() && findings.is_empty() {
            bail!("{package}: {}", String::from_utf8_lossy(&output.stderr).trim());
        }
        let breaks = findings.into_iter().filter(|finding| !MAY_GROW.contains(finding));
        broken.extend(breaks.map(|finding| format!("{package}: {finding}")));
        // `cargo semver-checks` does not compare types.
        let mut types = project.cargo();
        types.args(["run", "--quiet", "-p", "raft-signatures", "--"]);
        types.arg(described(before, file)).arg(described(now, file));
        if sh::run(&mut types).is_err() {
            broken.push(format!("{package}: types"));
        }
    }
    Ok(broken)
}

/// The folder with the description of a release. Creates the description if it is missing.
fn released(project: &Project, target: &Path, commit: &str) -> Result<PathBuf> {
    // Each version of the compiler writes another format.
    let rustc = sh::read(sh::command("rustc", &project.root).arg("--version"))?;
    let rustc = rustc.split(' ').nth(1).unwrap_or_default().to_owned();
    let kept = project.cache.join("api").join(format!("{commit}-{rustc}"));
    if LIBRARIES.iter().all(|(_, file)| described(&kept, file).is_file()) {
        return Ok(kept);
    }
    println!("describing the libraries of {commit}, once");
    let source = target.join("source");
    if source.exists() {
        fs::remove_dir_all(&source).context("cannot remove an older copy of the release")?;
    }
    let mut clone = sh::command("git", &project.root);
    clone.args(["clone", "--quiet", "--shared", "--no-checkout", "."]).arg(&source);
    sh::run(&mut clone)?;
    sh::run(sh::command("git", &source).args(["checkout", "--quiet", "--detach", commit]))?;
    describe(project, &source, target, &kept)?;
    fs::remove_dir_all(&source).context("cannot remove the copy of the release")?;
    Ok(kept)
}

/// Describes the libraries in `source` with rustdoc, and puts the files into `folder`.
fn describe(project: &Project, source: &Path, target: &Path, folder: &Path) -> Result<()> {
    let mut cargo = project.cargo();
    cargo.current_dir(source).args(["doc", "--locked", "--no-deps", "--lib", "--target-dir"]);
    cargo.arg(target).args(LIBRARIES.iter().flat_map(|(package, _)| ["-p", package]));
    cargo.env("RUSTC_BOOTSTRAP", "1").env("RUSTDOCFLAGS", RUSTDOC_FLAGS);
    sh::run(&mut cargo)?;
    fs::create_dir_all(folder).with_context(|| format!("cannot make {}", folder.display()))?;
    for (package, file) in LIBRARIES {
        fs::copy(described(&target.join("doc"), file), described(folder, file))
            .with_context(|| format!("rustdoc has not described {package}"))?;
    }
    Ok(())
}

fn described(folder: &Path, file: &str) -> PathBuf {
    folder.join(file).with_extension("json")
}

/// Returns the names of the failed lints in a report. A failure looks like this: `--- failure
/// enum_missing: pub enum removed or renamed ---`.
fn findings(report: &str) -> impl Iterator<Item = &str> {
    report.lines().filter_map(|line| line.strip_prefix("--- failure ")?.split(':').next())
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_report_names_what_it_found() {
        let report = "Checking raft-core\n\n--- failure enum_missing: pub enum removed ---\n\n\
                      Failed in:\n  enum A\n--- failure enum_variant_added: more ---\n";
        assert_eq!(findings(report).collect::<Vec<_>>(), ["enum_missing", "enum_variant_added"]);
        assert_eq!(findings("no semver update required").count(), 0);
    }
}
