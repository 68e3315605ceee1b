//! Helpers that run other programs, print their command lines and check their exit status.

use std::env;
use std::ffi::OsStr;
use std::fs;
use std::path::{Path, PathBuf};
use std::process::{Command, Stdio};

use anyhow::{Context as _, Result, bail};

/// A command in `dir`. It has no standard input, because no command may wait for an answer of the
/// user.
pub(crate) fn command(program: impl AsRef<OsStr>, dir: &Path) -> Command {
    let mut command = Command::new(program);
    command.current_dir(dir).stdin(Stdio::null());
    // `cargo run` has described xtask's own package in these. The build script of `ring` watches
    // them, so a cargo that inherits them would rebuild what a plain `cargo test` has built.
    for (name, _) in std::env::vars_os() {
        let text = name.to_string_lossy();
        if text.starts_with("CARGO_PKG_") || text.starts_with("CARGO_MANIFEST_") {
            command.env_remove(name);
        }
    }
    command
}

/// Like [`command`], for a program that gets only the processor time that others leave.
#[cfg(not(windows))]
pub(crate) fn at_low_priority(program: &Path, dir: &Path) -> Command {
    let mut nice = command("nice", dir);
    nice.args(["-n", "19"]).arg(program);
    nice
}

/// Like [`command`], for a program that gets only the processor time that others leave.
#[cfg(windows)]
pub(crate) fn at_low_priority(program: &Path, dir: &Path) -> Command {
    const IDLE_PRIORITY_CLASS: u32 = 0x40;
    let mut idle = command(program, dir);
    std::os::windows::process::CommandExt::creation_flags(&mut idle, IDLE_PRIORITY_CLASS);
    idle
}

/// Prints the command line and runs `command`. The program writes to our stdout and stderr.
///
/// # Errors
/// The program cannot be started, or it ends with another status than success.
pub(crate) fn run(command: &mut Command) -> Result<()> {
    println!("$ {}", show(command));
    run_quietly(command)
}

/// Like [`run`], but does not print the command line.
///
/// # Errors
/// As [`run`].
pub(crate) fn run_quietly(command: &mut Command) -> Result<()> {
    let name = name_of(command);
    let status = command.status().with_context(|| format!("cannot start `{name}`"))?;
    if !status.success() {
        bail!("`{name}` failed ({status})");
    }
    Ok(())
}

/// Runs `command` quietly and returns what it wrote to its standard output, trimmed.
///
/// # Errors
/// The program cannot be started, ends with another status than success, or writes no UTF-8.
pub(crate) fn read(command: &mut Command) -> Result<String> {
    let name = name_of(command);
    let output = command.output().with_context(|| format!("cannot start `{name}`"))?;
    if !output.status.success() {
        let stderr = String::from_utf8_lossy(&output.stderr);
        bail!("`{name}` failed ({}): {}", output.status, stderr.trim());
    }
    let text = String::from_utf8(output.stdout)
        .with_context(|| format!("the output of `{name}` is not valid UTF-8"))?;
    Ok(text.trim().to_owned())
}

/// Runs `command` without any output. Returns true if it succeeded.
pub(crate) fn succeeds(command: &mut Command) -> bool {
    command
        .stdout(Stdio::null())
        .stderr(Stdio::null())
        .status()
        .is_ok_and(|status| status.success())
}

/// Makes an empty folder, in place of what is there.
///
/// # Errors
/// The system refuses.
pub(crate) fn empty_folder(folder: &Path) -> Result<()> {
    let removed = if folder.exists() { fs::remove_dir_all(folder) } else { Ok(()) };
    let made = removed.and_then(|()| fs::create_dir_all(folder));
    made.with_context(|| format!("cannot create {}", folder.display()))
}

/// The first executable with this name on `PATH`.
pub(crate) fn which(name: &str) -> Option<PathBuf> {
    // On Windows, npm and the programs that it installs are scripts.
    let endings: &[_] = if cfg!(windows) { &[".exe", ".cmd"] } else { &[""] };
    find(name, endings, &env::var_os("PATH")?)
}

fn find(name: &str, endings: &[&str], path: &OsStr) -> Option<PathBuf> {
    let files_in = |dir: PathBuf| endings.iter().map(move |end| dir.join(format!("{name}{end}")));
    env::split_paths(path).flat_map(files_in).find(|file| file.is_file())
}

/// Returns true if `PATH` has an executable with this name.
pub(crate) fn is_on_path(name: &str) -> bool {
    which(name).is_some()
}

/// The path of program `name` in folder `dir`, with `.exe` on Windows.
pub(crate) fn executable(dir: &Path, name: &str) -> PathBuf {
    dir.join(format!("{name}{}", env::consts::EXE_SUFFIX))
}

/// Puts `dirs` before everything else on the `PATH` of `command`.
///
/// # Errors
/// One of the folders has a character that a `PATH` cannot hold.
pub(crate) fn prefix_path(command: &mut Command, dirs: &[PathBuf]) -> Result<()> {
    let old = env::var_os("PATH").unwrap_or_default();
    let all = dirs.iter().cloned().chain(env::split_paths(&old));
    let path = env::join_paths(all).context("cannot add a tool folder to PATH")?;
    command.env("PATH", path);
    Ok(())
}

/// Formats `command` as a shell line: the variables that it sets, except `PATH`, then the program
/// and its arguments.
pub(crate) fn show(command: &Command) -> String {
    let variables =
        command.get_envs().filter(|(key, _)| *key != "PATH").filter_map(|(key, value)| {
            Some(format!("{}={}", key.display(), quote(&value?.display().to_string())))
        });
    let program = name_of(command);
    let args = command.get_args().map(|arg| quote(&arg.display().to_string()));
    variables.chain([program]).chain(args).collect::<Vec<_>>().join(" ")
}

fn quote(word: &str) -> String {
    let plain = |c: char| c.is_ascii_alphanumeric() || "-_./=:,@+".contains(c);
    if !word.is_empty() && word.chars().all(plain) { word.to_owned() } else { format!("'{word}'") }
}

/// The last part of the program's path, such as `cargo`.
fn name_of(command: &Command) -> String {
    let program = Path::new(command.get_program());
    program.file_stem().unwrap_or(program.as_os_str()).display().to_string()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_command_is_shown_as_one_would_type_it() {
        let mut cargo = Command::new("/some/where/cargo");
        cargo.args(["clippy", "--", "-D", "two words", ""]).env("PATH", "/x").env("FLAGS", "-D w");
        assert_eq!(show(&cargo), "FLAGS='-D w' cargo clippy -- -D 'two words' ''");
    }

    #[test]
    fn a_program_is_found_with_any_of_the_systems_endings() {
        let temporary = tempfile::tempdir().unwrap();
        let dir = temporary.path();
        for name in ["npm", "npm.cmd"] {
            fs::write(dir.join(name), "").unwrap();
        }
        assert_eq!(find("npm", &[".exe", ".cmd"], dir.as_os_str()), Some(dir.join("npm.cmd")));
    }

    #[test]
    fn a_program_that_is_not_there_is_an_error_with_its_name() {
        let error = run(&mut command("no-such-program", Path::new("."))).unwrap_err();
        assert!(error.to_string().contains("no-such-program"), "{error}");
        assert!(!succeeds(&mut command("no-such-program", Path::new("."))));
        assert_eq!(which("no-such-program"), None);
    }
}
