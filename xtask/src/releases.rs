//! `cargo xtask releases`: compares the core with its latest release under the same workloads.
//!
//! The workspace must build without the history of git. So this module generates a package outside
//! of it, which links `tests/releases` with each core and compiles the adapter once for each.

use std::collections::BTreeSet;
use std::fs;
use std::path::{Path, PathBuf};

use anyhow::{Context as _, Result, ensure};

use crate::project::Project;
use crate::sh;

/// The commit of the latest release.
const LATEST: &str = "47f1378e";

/// The commit of 0.7.0, the last release whose log does not state the members.
const WITHOUT_STATED_MEMBERS: &str = "54b4542f";

/// A commit, a workload, and a count in which that commit is known to be worse than another.
const REGRESSIONS: [(&str, &str, &str, &str); 7] = [
    ("3d41ff8c", "slow-disks", "writes applied", "e2751e5"),
    ("3d41ff8c", "follower-overload", "reads answered", "e2751e5"),
    ("3d41ff8c", "unapplied-log", "entries read", "e2751e5"),
    ("c52ac346", "hung-leader-lagging", "longest wait", "3d41ff8c"),
    ("c52ac346", "hung-leader-joining", "longest wait", "3d41ff8c"),
    ("c52ac346", "slow-disks-recover", "longest wait", "3d41ff8c"),
    ("c52ac346", "slow-network-recovers", "longest wait", "3d41ff8c"),
];

const PROGRAM: &str = "compare-releases";

/// Says why the releases cannot be built, if that is so.
pub(crate) fn why_missing(project: &Project) -> Option<String> {
    let mut git = sh::command("git", &project.root);
    let is_whole = sh::read(git.args(["rev-parse", "--is-shallow-repository"]))
        .is_ok_and(|answer| answer == "false");
    (!is_whole)
        .then(|| "the releases are not in the git history: run `git fetch --unshallow`".into())
}

/// Runs the comparison with these arguments.
///
/// # Errors
/// A core cannot be built, or today's is clearly worse than the release.
pub(crate) fn releases(project: &Project, args: &[String]) -> Result<()> {
    let named = args.windows(2).filter(|pair| ["--today", "--against"].contains(&&*pair[0]));
    let program = build(project, named.map(|pair| &*pair[1]))?;
    sh::run(sh::command(program, &project.root).args(args))
}

/// Checks that the comparison finds the known [`REGRESSIONS`], and none in the working tree.
///
/// # Errors
/// It misses a known regression, or finds a new one.
pub(crate) fn check(project: &Project) -> Result<()> {
    let program = build(project, REGRESSIONS.iter().flat_map(|it| [it.0, it.3]))?;
    for (commit, workload, count, release) in REGRESSIONS {
        let mut command = sh::command(&program, &project.root);
        command.args(["--today", commit, "--against", release, "--workload", workload]);
        let output = command.output()?;
        let finding = format!("{workload}, {count}: today is worse than {release}");
        let found = String::from_utf8_lossy(&output.stdout).contains(&format!("FAILED: {finding}"));
        ensure!(
            found && !output.status.success(),
            "`{}` did not report: {finding}",
            sh::show(&command)
        );
        println!("as expected with --today {commit}: {finding}");
    }
    sh::run(&mut sh::command(program, &project.root))
}

/// Builds `raft-kv-server` of the latest release.
///
/// # Errors
/// The history lacks it, or it does not compile.
pub(crate) fn server(project: &Project) -> Result<PathBuf> {
    let folder = project.target_dir().join("releases").join(format!("server-{LATEST}"));
    let program = sh::executable(&folder.join("target").join("debug"), "raft-kv-server");
    if !program.is_file() {
        sh::empty_folder(&folder)?;
        let mut git = sh::command("git", &project.root);
        sh::run(git.args(["archive", "-o"]).arg(folder.join("tree.tar")).arg(LATEST))?;
        sh::run(sh::command("tar", &folder).args(["-xf", "tree.tar"]))?;
        let build = ["build", "--locked", "-p", "raft-node", "--target-dir", "target"];
        sh::run(project.cargo().current_dir(&folder).args(build))?;
    }
    Ok(program)
}

/// Builds the program with the working tree, the releases from which clusters upgrade, and `commits`.
fn build<'a>(project: &Project, commits: impl Iterator<Item = &'a str>) -> Result<PathBuf> {
    let suite = project.root.join("tests").join("releases");
    let mut package = Package::new(&suite);
    let tree = Source { package: "raft-core".to_owned(), folder: project.root.clone() };
    let tree = package.add_core("tree", &tree);
    let latest = package.add_core(LATEST, &extract(project, LATEST)?);
    let earlier =
        package.add_core(WITHOUT_STATED_MEMBERS, &extract(project, WITHOUT_STATED_MEMBERS)?);
    let mut others = Vec::new();
    for commit in BTreeSet::from_iter(commits) {
        others.push(package.add_core(commit, &extract(project, commit)?));
    }
    let call = format!("raft_releases::main({tree}, {latest}, {earlier}, &[{}])", others.join(","));
    let main = format!("{}fn main() -> std::process::ExitCode {{ {call} }}\n", package.modules);

    let folder = project.target_dir().join("releases").join(PROGRAM);
    fs::create_dir_all(folder.join("src"))?;
    write_if_changed(&folder.join("Cargo.toml"), &package.manifest)?;
    write_if_changed(&folder.join("src").join("main.rs"), &main)?;
    // All cores get the workspace's versions of their dependencies.
    fs::copy(project.root.join("Cargo.lock"), folder.join("Cargo.lock"))?;
    let mut cargo = project.cargo();
    sh::run(cargo.current_dir(folder).args(["build", "--target-dir"]).arg(project.target_dir()))?;
    Ok(sh::executable(&project.target_dir().join("debug"), PROGRAM))
}

/// The source code of one core.
struct Source {
    package: String,
    folder: PathBuf,
}

/// The text of the generated package.
struct Package {
    manifest: String,
    modules: String,
    adapter: PathBuf,
}

impl Package {
    fn new(suite: &Path) -> Self {
        let manifest = format!(
            "[workspace]\n\
             [package]\nname = {PROGRAM:?}\nedition = \"2024\"\n\
             [profile.dev]\nopt-level = 1\ndebug = false\n\
             [dependencies]\nraft-releases.path = {suite:?}\n"
        );
        Self { manifest, modules: String::new(), adapter: suite.join("adapter").join("mod.rs") }
    }

    /// Links the core in `source`, and returns an expression for its `raft_releases::Core`.
    fn add_core(&mut self, name: &str, source: &Source) -> String {
        let library = source.package.replace('-', "_");
        let dependency = format!("{}.path = {:?}\n", source.package, source.folder);
        if !self.manifest.contains(&dependency) {
            self.manifest += &dependency;
            self.modules += &format!(
                "mod with_{library} {{ use {library} as tested; #[path = {:?}] pub mod adapter; }}\n",
                self.adapter
            );
        }
        format!("with_{library}::adapter::core({name:?})")
    }
}

/// Takes the core of `commit` from git, unless an earlier run has done so.
fn extract(project: &Project, commit: &str) -> Result<Source> {
    let git = || sh::command("git", &project.root);
    let object = format!("{commit}^{{commit}}");
    let hash = sh::read(git().args(["rev-parse", "--verify", "--short=12", &object]))
        .with_context(|| format!("commit `{commit}` not found in the git history"))?;
    // Cargo refuses two packages with the same name and version.
    let package = format!("raft-core-{hash}");
    let folder = project.target_dir().join("releases").join(&package);
    if !folder.join("Cargo.toml").is_file() {
        sh::empty_folder(&folder)?;
        // Cargo looks for the examples and tests that the manifest names.
        let paths = ["core/src", "proto", "build.rs", "examples", "tests"];
        sh::run(git().args(["archive", "-o"]).arg(folder.join("core.tar")).arg(&hash).args(paths))?;
        sh::run(sh::command("tar", &folder).args(["-xf", "core.tar"]))?;
        let manifest = sh::read(git().args(["show", &format!("{hash}:Cargo.toml")]))?;
        let renamed = manifest.replace("name = \"raft-core\"", &format!("name = {package:?}"));
        fs::write(folder.join("Cargo.toml"), renamed)?;
    }
    Ok(Source { package, folder })
}

/// Leaves an equal file alone, because cargo compiles a newer file again.
fn write_if_changed(file: &Path, text: &str) -> Result<()> {
    if fs::read_to_string(file).is_ok_and(|old| old == text) {
        return Ok(());
    }
    fs::write(file, text).with_context(|| format!("cannot write {}", file.display()))
}
