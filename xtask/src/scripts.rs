//! Checks the JavaScript, TypeScript and Python files. ESLint and Ruff lint them, and `tsc` and
//! Pyright check the types of those that are no tests. The settings are in `xtask/scripts`.

use std::fs;
use std::path::{Path, PathBuf};
use std::process::Command;

use anyhow::{Context as _, Result, bail, ensure};
use tempfile::NamedTempFile;

use crate::node;
use crate::project::Project;
use crate::sh;
use crate::tools;

const JAVASCRIPT: [&str; 8] = ["js", "mjs", "cjs", "jsx", "ts", "mts", "cts", "tsx"];
const PYTHON: [&str; 1] = ["py"];

/// Files that released versions have written. They must stay as they are.
const SAMPLES: &str = "tests/samples/";

/// The installed linters and type checkers.
struct Checkers {
    node: PathBuf,
    ruff: PathBuf,
    /// The folder with the settings and the npm packages.
    settings: PathBuf,
    /// A folder for generated settings.
    scratch: PathBuf,
}

/// Checks each script of the project that is not exempt, committed or not.
///
/// # Errors
/// A tool cannot be installed, or it has a complaint.
pub(crate) fn check(project: &Project) -> Result<()> {
    let checkers = Checkers::ensure(project)?;
    let mut git = sh::command("git", &project.root);
    let all = sh::read(git.args(["ls-files", "-z", "--cached", "--others", "--exclude-standard"]))?;
    let exempt = fs::read_to_string(checkers.settings.join("exempt.txt"))?;
    let exempt: Vec<_> = exempt.lines().filter(|line| !line.starts_with('#')).collect();
    if let Some(gone) = exempt.iter().find(|file| !project.root.join(file).is_file()) {
        bail!("{gone} no longer exists: remove it from xtask/scripts/exempt.txt");
    }
    let is_checked = |file: &&str| {
        !exempt.contains(file) && !file.starts_with(SAMPLES) && project.root.join(file).is_file()
    };
    let files: Vec<_> = all.split('\0').filter(is_checked).collect();
    let failed = checkers.objecting(&project.root, &files)?;
    ensure!(failed.is_empty(), "{} reported errors", failed.join(" and "));
    Ok(())
}

impl Checkers {
    fn ensure(project: &Project) -> Result<Self> {
        let node = node::ensure()?;
        let settings = project.root.join("xtask").join("scripts");
        node.install_packages(&settings)?;
        // `tsc` needs the types of the packages that the editor imports.
        node.install_editor_packages(&project.root)?;
        let ruff = sh::executable(&tools::ruff().ensure(project)?, "ruff");
        Ok(Self { node: node.node, ruff, settings, scratch: project.target_dir() })
    }

    /// Runs each tool on its share of `files`, which are relative to `root`. Returns the names of
    /// the tools that have a complaint.
    fn objecting(&self, root: &Path, files: &[&str]) -> Result<Vec<&'static str>> {
        type Check = fn(&Checkers, &Path, &[&str]) -> Result<bool>;
        let (javascript, python) = (of_kind(files, &JAVASCRIPT), of_kind(files, &PYTHON));
        let checks: [(_, Check, _); 4] = [
            ("tsc", Self::tsc, without_tests(&javascript)),
            ("ESLint", Self::eslint, javascript),
            ("Pyright", Self::pyright, without_tests(&python)),
            ("Ruff", Self::ruff, python),
        ];
        let mut objecting = Vec::new();
        for (name, check, files) in checks {
            println!("files for {name}: {}", files.len());
            if !files.is_empty() && !check(self, root, &files)? {
                objecting.push(name);
            }
        }
        Ok(objecting)
    }

    fn npm_program(&self, root: &Path, script: &str) -> Command {
        let mut node = sh::command(&self.node, root);
        node.arg(self.settings.join("node_modules").join(script));
        node
    }

    fn eslint(&self, root: &Path, files: &[&str]) -> Result<bool> {
        let mut eslint = self.npm_program(root, "eslint/bin/eslint.js");
        eslint.arg("--config").arg(self.settings.join("eslint.config.mjs"));
        passes(eslint.arg("--max-warnings=0").args(files))
    }

    fn ruff(&self, root: &Path, files: &[&str]) -> Result<bool> {
        let mut ruff = sh::command(&self.ruff, root);
        ruff.args(["check", "--no-cache", "--config"]).arg(self.settings.join("ruff.toml"));
        passes(ruff.args(files))
    }

    fn pyright(&self, root: &Path, files: &[&str]) -> Result<bool> {
        passes(self.npm_program(root, "pyright/index.js").args(files))
    }

    fn tsc(&self, root: &Path, files: &[&str]) -> Result<bool> {
        // `tsc` takes either settings from a file or files from its command line.
        let listed: Vec<_> = files.iter().map(|file| root.join(file)).collect();
        let base = self.settings.join("tsconfig.json");
        let config = NamedTempFile::with_suffix_in(".json", &self.scratch)?.into_temp_path();
        fs::write(&config, format!("{{ \"extends\": {base:?}, \"files\": {listed:?} }}"))?;
        // The package `typescript` is an older version, whose API typescript-eslint needs.
        let mut tsc = self.npm_program(root, "typescript-7/bin/tsc");
        let output = tsc.args(["--pretty", "false", "--project"]).arg(&config).output();
        let output = output.context("cannot start tsc")?;
        let report = String::from_utf8_lossy(&output.stdout);
        ensure!(output.status.success() || report.contains("error TS"), "tsc failed: {report}");
        let errors: Vec<_> = report.lines().filter(|line| counts(line, files)).collect();
        errors.iter().for_each(|error| println!("{error}"));
        Ok(errors.is_empty())
    }
}

/// Runs a tool, and prints its report if it fails.
fn passes(tool: &mut Command) -> Result<bool> {
    let output = tool.output().with_context(|| format!("cannot start `{}`", sh::show(tool)))?;
    if !output.status.success() {
        print!("{}", String::from_utf8_lossy(&[output.stdout, output.stderr].concat()));
    }
    Ok(output.status.success())
}

/// `tsc` also checks the files that ours import, and those may be exempt. An error in a script
/// counts only if the script is in `files`. Other errors, as in the settings, always count.
fn counts(line: &str, files: &[&str]) -> bool {
    match line.split_once("): error TS").and_then(|(place, _)| place.rsplit_once('(')) {
        Some((file, _)) => files.contains(&file) || of_kind(&[file], &JAVASCRIPT).is_empty(),
        None => line.starts_with("error TS"),
    }
}

fn of_kind<'a>(files: &[&'a str], extensions: &[&str]) -> Vec<&'a str> {
    let fits = |file: &&str| file.rsplit_once('.').is_some_and(|(_, it)| extensions.contains(&it));
    files.iter().copied().filter(fits).collect()
}

fn without_tests<'a>(files: &[&'a str]) -> Vec<&'a str> {
    files.iter().copied().filter(|file| !file.split('/').any(|part| part == "tests")).collect()
}

#[cfg(test)]
mod with_checkers {
    use super::*;

    /// Each file, and the tools that must object to it.
    const FILES: [(&str, &str, &[&str]); 11] = [
        ("www/good.js", "/** @type {(n: number) => number} */\nexport const id = (n) => n;\n", &[]),
        ("www/untyped.js", "export const id = (n) => n;\n", &["tsc"]),
        ("www/imports.js", "export { id } from \"./untyped.js\";\n", &[]),
        ("www/unused.js", "const unused = 1;\n", &["ESLint"]),
        ("www/wrong.ts", "export const one: string = 1;\n", &["tsc"]),
        ("www/any.ts", "export const one: any = 1;\n", &["ESLint"]),
        ("tests/unknown.mjs", "export const id = (n) => m + n;\n", &["ESLint"]),
        ("good.py", "def same(n: int) -> int:\n    return n\n", &[]),
        ("wrong.py", "def same(n: int) -> str:\n    return n\n", &["Pyright"]),
        ("untyped.py", "def same(n):\n    return n\n", &["Ruff"]),
        ("tests/untyped.py", "def same(n):\n    return n\n", &[]),
    ];

    #[test]
    #[ignore = "needs the linters: cargo xtask test scripts"]
    fn each_tool_objects_to_its_kind_of_mistake_and_to_nothing_else() {
        let checkers = Checkers::ensure(&Project::find().unwrap()).unwrap();
        let temporary = tempfile::tempdir().unwrap();
        let root = temporary.path();
        for (file, text, objecting) in FILES {
            fs::create_dir_all(root.join(file).parent().unwrap()).unwrap();
            fs::write(root.join(file), text).unwrap();
            assert_eq!(checkers.objecting(root, &[file]).unwrap(), objecting, "{file}");
        }
    }
}
