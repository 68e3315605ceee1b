//! Keeps the public items of the libraries from changing by accident.
//!
//! rustdoc describes a library as JSON, and `raft-api` turns that into a listing with one item in a
//! line. The listings are committed, so each change shows in a diff. The JSON of a release is
//! generated once and kept in the cache folder, and the working tree must still have its items,
//! both with the default features and with none.

use std::fs;
use std::path::{Path, PathBuf};
use std::process::Command;

use anyhow::{Context as _, Result, bail, ensure};

use crate::optimised;
use crate::project::{Project, shown};
use crate::sh;
use crate::tools;

/// The released versions and their commits. Programs that were written for them must still compile.
pub(crate) const RELEASES: [Release; 6] = [
    Release { version: "0.1.0", commit: "7066ada", libraries: 4, may_grow: true },
    Release { version: "0.2.0", commit: "e2751e5", libraries: 5, may_grow: true },
    Release { version: "0.3.0", commit: "3d41ff8c", libraries: 5, may_grow: false },
    Release { version: "0.4.0", commit: "c52ac346", libraries: 6, may_grow: false },
    Release { version: "0.5.0", commit: "a7d89e95", libraries: 6, may_grow: false },
    Release { version: "0.6.0", commit: "8693c052", libraries: 6, may_grow: false },
];

/// The published libraries, the newest last. Each may depend on those before it.
const LIBRARIES: [&str; 6] =
    ["raft-core", "raft-kv", "raft-kv-native", "raft-sim", "raft-recorder", "raft-node"];

/// The lints of `cargo semver-checks` that [`Release::may_grow`] tolerates. They report a new
/// variant or field, which breaks only a program that lists all variants or all fields.
const MAY_GROW: [&str; 3] = [
    // Breaks a `match` without `_`.
    "enum_variant_added",
    // Breaks `Type { a, b }`, but not `Type { a, ..Type::default() }`.
    "constructible_struct_adds_field",
    // Breaks a pattern without `..`.
    "enum_struct_variant_field_added",
];

/// The end of the lints about an item that has left the documentation. It still compiles.
const NOW_HIDDEN: &str = "_now_doc_hidden";

/// The JSON output is unstable, so it needs `-Z unstable-options`.
const RUSTDOC_FLAGS: &str =
    "-Z unstable-options --document-hidden-items --output-format=json --cap-lints=allow";

/// With the same profile, all versions share their compiled dependencies. It inherits from `release`,
/// because each version's `dev` has other overrides for packages. Nothing runs, so nothing is optimised.
const PROFILE: [&str; 5] = [
    "profile.api.inherits='release'",
    "profile.api.opt-level=0",
    "profile.api.lto='off'",
    "profile.api.codegen-units=16",
    "profile.api.panic='unwind'",
];

#[derive(Clone, Copy, Debug)]
pub(crate) struct Release {
    pub(crate) version: &'static str,
    pub(crate) commit: &'static str,
    /// How many of [`LIBRARIES`] it has.
    libraries: usize,
    /// True only before 0.3.0, which has added fields and variants to exhaustive types.
    may_grow: bool,
}

impl Release {
    fn libraries(self) -> &'static [&'static str] {
        &LIBRARIES[..self.libraries]
    }

    fn tolerates(self, lint: &str) -> bool {
        (self.may_grow && MAY_GROW.contains(&lint)) || lint.ends_with(NOW_HIDDEN)
    }
}

/// With which features the libraries are described.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum Features {
    /// The default ones, and those that the libraries turn on in each other.
    Default,
    /// As for a user of one library with `default-features = false`.
    None,
}

impl Features {
    fn name(self) -> &'static str {
        match self {
            Self::Default => "default-features",
            Self::None => "no-default-features",
        }
    }

    /// The arguments of each run of cargo that it takes to describe `libraries`.
    fn cargo_runs<'a>(self, libraries: &[&'a str]) -> Vec<Vec<&'a str>> {
        let libraries = libraries.iter();
        match self {
            Self::Default => vec![libraries.flat_map(|name| ["-p", name]).collect()],
            // In a single run, one library would turn on features of another.
            Self::None => libraries.map(|name| vec!["-p", name, "--no-default-features"]).collect(),
        }
    }
}

/// Which items a description has.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum Items {
    /// For `raft-api`.
    Public,
    /// For `cargo semver-checks`, which also looks at private fields.
    All,
}

impl Items {
    fn name(self) -> &'static str {
        match self {
            Self::Public => "public",
            Self::All => "all",
        }
    }
}

/// Returns the commit of a release that the repository lacks, as a shallow clone does.
pub(crate) fn missing_release(project: &Project) -> Option<&'static str> {
    RELEASES.into_iter().map(|release| release.commit).find(|commit| {
        let object = format!("{commit}^{{commit}}");
        !sh::succeeds(sh::command("git", &project.root).args(["cat-file", "-e", &object]))
    })
}

/// `cargo xtask api`: writes the listings anew.
///
/// # Errors
/// A library does not compile, or a listing cannot be written.
pub(crate) fn write_listings(project: &Project) -> Result<()> {
    let tool = optimised::program(project, "raft-api")?;
    let now = describe_tree(project, Items::Public, Features::Default)?;
    for (file, listing) in listings(project, &tool, &now)? {
        fs::write(&file, listing).with_context(|| format!("cannot write {}", file.display()))?;
        println!("wrote {}", shown(&file));
    }
    Ok(())
}

/// Checks that programs for the latest release still compile, that new types can grow, and that the
/// committed listings are up to date. A clone without the releases checks only the listings.
///
/// That release has passed this check against the one before it, so it stands for all of them.
///
/// # Errors
/// An item was removed, changed or has grown, a new type is exhaustive, or a listing is out of date.
pub(crate) fn check(project: &Project) -> Result<()> {
    let tool = optimised::program(project, "raft-api")?;
    let now = describe_tree(project, Items::Public, Features::Default)?;
    if missing_release(project).is_none() {
        let [.., latest] = RELEASES;
        check_release(project, &tool, latest, &now, Features::Default)?;
        check_new_types(project, &tool, &now)?;
        let without_features = describe_tree(project, Items::Public, Features::None)?;
        check_release(project, &tool, latest, &without_features, Features::None)?;
    }
    for (file, listing) in listings(project, &tool, &now)? {
        let committed = fs::read_to_string(&file).unwrap_or_default();
        if !committed.lines().eq(listing.lines()) {
            bail!("{} is out of date; run `cargo xtask api` to regenerate it", shown(&file));
        }
    }
    Ok(())
}

/// Compares the items of the libraries with those of each release before the latest.
///
/// # Errors
/// An item was removed, changed or has grown.
pub(crate) fn check_older_releases(project: &Project) -> Result<()> {
    let tool = optimised::program(project, "raft-api")?;
    let [older @ .., _] = RELEASES;
    for features in [Features::Default, Features::None] {
        let now = describe_tree(project, Items::Public, features)?;
        older.into_iter().try_for_each(|it| check_release(project, &tool, it, &now, features))?;
    }
    Ok(())
}

/// Compares the libraries with each release by `cargo semver-checks`. It knows breaks that no
/// listing shows: a type that is no longer `Send`, or a variant with another discriminant.
///
/// # Errors
/// The tool finds a break, or the libraries cannot be compared.
pub(crate) fn check_semver(project: &Project) -> Result<()> {
    let tool = tools::cargo_semver_checks().ensure(project)?;
    let tool = sh::executable(&tool, "cargo-semver-checks");
    for features in [Features::Default, Features::None] {
        let now = describe_tree(project, Items::All, features)?;
        for release in RELEASES {
            let before = released(project, release, Items::All, features)?;
            ensure_compatible(release, features, &breaks(project, &tool, release, &before, &now)?)?;
        }
    }
    Ok(())
}

/// The file of each library's listing, and what it should contain.
fn listings(project: &Project, tool: &Path, now: &Path) -> Result<Vec<(PathBuf, String)>> {
    let folder = project.root.join("xtask").join("api").join("listings");
    let listing = |package: &str| {
        let items = sh::read(Command::new(tool).arg("list").arg(described(now, package)))?;
        let head = format!("// The public items of {package}. `cargo xtask api` writes this file.");
        Ok((folder.join(package).with_extension("txt"), format!("{head}\n{items}\n")))
    };
    LIBRARIES.into_iter().map(listing).collect()
}

/// Compares the descriptions in the folder `now` with those of `release`.
fn check_release(
    project: &Project,
    tool: &Path,
    release: Release,
    now: &Path,
    features: Features,
) -> Result<()> {
    let before = released(project, release, Items::Public, features)?;
    let mut command = Command::new(tool);
    command.arg(if release.may_grow { "lost" } else { "broken" });
    for package in release.libraries() {
        command.arg(described(&before, package)).arg(described(now, package));
    }
    let broken: Vec<_> = sh::read(&mut command)?.lines().map(str::to_owned).collect();
    ensure_compatible(release, features, &broken)
}

fn ensure_compatible(release: Release, features: Features, broken: &[String]) -> Result<()> {
    broken.iter().for_each(|line| println!("{line}"));
    ensure!(
        broken.is_empty(),
        "the changes above break compatibility with {} ({}); see Compatibility in CONTRIBUTING.md",
        release.version,
        features.name()
    );
    Ok(())
}

/// Checks that the types which the latest release lacks can get more fields and variants.
fn check_new_types(project: &Project, tool: &Path, now: &Path) -> Result<()> {
    let [.., latest] = RELEASES;
    let before = released(project, latest, Items::Public, Features::Default)?;
    let mut types = Vec::new();
    for package in LIBRARIES {
        let mut command = Command::new(tool);
        command.arg("exhaustive").arg(described(now, package));
        command.args(latest.libraries().contains(&package).then(|| described(&before, package)));
        types.extend(sh::read(&mut command)?.lines().map(|name| format!("{name} in {package}")));
    }
    ensure!(types.is_empty(), "new types need #[non_exhaustive]: {}", types.join(", "));
    Ok(())
}

/// The lints of `cargo semver-checks` that fail between two folders of descriptions.
fn breaks(
    project: &Project,
    tool: &Path,
    release: Release,
    before: &Path,
    now: &Path,
) -> Result<Vec<String>> {
    let mut broken = Vec::new();
    for package in release.libraries() {
        let mut command = sh::command(tool, &project.root);
        command.args(["semver-checks", "--color", "never", "--release-type", "minor"]);
        command.arg("--baseline-rustdoc").arg(described(before, package));
        command.arg("--current-rustdoc").arg(described(now, package));
        println!("$ {}", sh::show(&command));
        let output = command.output().context("cannot start cargo-semver-checks")?;
        let text = String::from_utf8_lossy(&output.stdout);
        print!("{text}");
        let findings: Vec<_> = findings(&text).collect();
        if !output.status.success() && findings.is_empty() {
            bail!("{package}: {}", String::from_utf8_lossy(&output.stderr).trim());
        }
        let breaks = findings.into_iter().filter(|finding| !release.tolerates(finding));
        broken.extend(breaks.map(|finding| format!("{package}: {finding}")));
    }
    Ok(broken)
}

/// The folder with the description of a release. Creates the description if it is missing.
fn released(
    project: &Project,
    release: Release,
    items: Items,
    features: Features,
) -> Result<PathBuf> {
    let commit = release.commit;
    // Each version of the compiler writes another format.
    let rustc = sh::read(sh::command("rustc", &project.root).arg("--version"))?;
    let rustc = rustc.split(' ').nth(1).unwrap_or_default().to_owned();
    let kept = project.cache.join("api").join(format!("{commit}-{rustc}-{}", items.name()));
    let kept = kept.join(features.name());
    if release.libraries().iter().all(|package| described(&kept, package).is_file()) {
        return Ok(kept);
    }
    println!("generating rustdoc JSON for {commit} (first run only)");
    let source = target_dir(project).join("source");
    if source.exists() {
        fs::remove_dir_all(&source).context("cannot remove an older copy of the release")?;
    }
    let mut clone = sh::command("git", &project.root);
    clone.args(["clone", "--quiet", "--shared", "--no-checkout", "."]).arg(&source);
    sh::run(&mut clone)?;
    sh::run(sh::command("git", &source).args(["checkout", "--quiet", "--detach", commit]))?;
    describe(project, &source, release.libraries(), items, features, &kept)?;
    fs::remove_dir_all(&source).context("cannot remove the copy of the release")?;
    Ok(kept)
}

/// Describes the working tree, and returns the folder of the descriptions.
fn describe_tree(project: &Project, items: Items, features: Features) -> Result<PathBuf> {
    let folder = target_dir(project).join(items.name()).join(features.name());
    describe(project, &project.root, &LIBRARIES, items, features, &folder).map(|()| folder)
}

/// Describes the libraries in `source` with rustdoc, and copies the files into `folder`.
fn describe(
    project: &Project,
    source: &Path,
    libraries: &[&str],
    items: Items,
    features: Features,
    folder: &Path,
) -> Result<()> {
    let target = target_dir(project);
    let private = if items == Items::All { " --document-private-items" } else { "" };
    // All versions and features write the same files. Cargo could take an old one for up to date.
    let written = target.join("doc");
    if written.exists() {
        fs::remove_dir_all(&written).context("cannot remove stale rustdoc JSON")?;
    }
    for arguments in features.cargo_runs(libraries) {
        let mut cargo = project.cargo();
        cargo.current_dir(source).args(["doc", "--locked", "--no-deps", "--lib", "--target-dir"]);
        cargo.arg(&target).args(arguments).args(["--profile", "api"]);
        cargo.args(PROFILE.iter().flat_map(|it| ["--config", it]));
        cargo.env("RUSTC_BOOTSTRAP", "1").env("RUSTDOCFLAGS", format!("{RUSTDOC_FLAGS}{private}"));
        sh::run(cargo.env("CARGO_INCREMENTAL", "0"))?;
    }
    fs::create_dir_all(folder).with_context(|| format!("cannot create {}", folder.display()))?;
    for package in libraries {
        fs::copy(described(&written, package), described(folder, package))
            .with_context(|| format!("rustdoc produced no JSON for {package}"))?;
    }
    Ok(())
}

/// `RUSTC_BOOTSTRAP` makes cargo compile some dependencies again, so these builds stay apart.
fn target_dir(project: &Project) -> PathBuf {
    project.target_dir().join("api")
}

fn described(folder: &Path, package: &str) -> PathBuf {
    folder.join(package.replace('-', "_")).with_extension("json")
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
    fn only_the_first_two_releases_tolerate_growth() {
        for (position, release) in RELEASES.into_iter().enumerate() {
            assert!(MAY_GROW.iter().all(|lint| release.tolerates(lint) == (position < 2)));
            assert!(!release.tolerates("enum_missing"));
        }
    }

    #[test]
    fn an_item_behind_a_feature_is_missing_even_if_another_library_turns_it_on() {
        let project = Project::find().unwrap();
        let source = project.target_dir().join("tmp").join("api-features");
        let write = |folder: &Path, name: &str, manifest: &str, code: &str| {
            fs::create_dir_all(folder.join("src")).unwrap();
            let package = format!("package = {{ name = '{name}', edition = '2024' }}");
            fs::write(folder.join("Cargo.toml"), format!("{package}\n{manifest}")).unwrap();
            fs::write(folder.join("src").join("lib.rs"), code).unwrap();
        };
        write(&source, "office", "dependencies.post.path = 'post'\n[workspace]", "");
        let code = r#"#[cfg(feature = "air")] pub fn send_by_air() {}"#;
        write(&source.join("post"), "post", "features = { default = ['air'], air = [] }", code);
        sh::run(project.cargo().current_dir(&source).arg("generate-lockfile")).unwrap();
        let has_item = |features: Features| {
            let folder = source.join(features.name());
            describe(&project, &source, &["post", "office"], Items::Public, features, &folder)
                .unwrap();
            fs::read_to_string(described(&folder, "post")).unwrap().contains("send_by_air")
        };
        assert!(has_item(Features::Default));
        assert!(!has_item(Features::None));
    }

    #[test]
    fn a_report_names_what_it_found() {
        let report = "Checking raft-core\n\n--- failure enum_missing: pub enum removed ---\n\n\
                      Failed in:\n  enum A\n--- failure enum_variant_added: more ---\n";
        assert_eq!(findings(report).collect::<Vec<_>>(), ["enum_missing", "enum_variant_added"]);
        assert_eq!(findings("no semver update required").count(), 0);
    }
}
