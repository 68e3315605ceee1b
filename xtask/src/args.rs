//! The command line.

use std::ffi::OsString;
use std::path::PathBuf;

use anyhow::{Result, bail};
use lexopt::Parser;
use lexopt::prelude::*;

/// The text that `cargo xtask help` prints above the list of the test steps.
pub(crate) const HELP: &str = "\
Usage: cargo xtask <command> [options]

  serve   build the playground, serve it locally and rebuild it on every change
            --port N      listen on port N (default: 8080, or the next free one)
            --open        open the playground in a browser
            --release     serve an optimised build
            -- ARGS…      use `trunk serve` instead, with these options
  test    run everything that CI runs and print a summary
            --all         also run the steps that CI skips
            --part NAME   run one part of --all (see below)
            --skip STEP   skip this step
            --no-browser  skip the steps that need a browser
            --fail-fast   stop at the first step that fails
            STEP…         run only these steps (see below)
  scenes  run the scenes in a folder, either ours (tests/golden) or etcd raft's
            DIR…          folders of .txt files
            --semantic    ignore log lines when comparing
            --rewrite     update the files with the current output
  bench   benchmark the core against raft-rs, or its wasm build against native
            --wasm        run the wasm build in Node.js
            --json        print one JSON object per row
            --quick       run a tenth of the workload for a rough estimate
            --prost       build raft-rs with the prost codec, which the core uses
            --world       benchmark the simulator under load, natively and in Chromium
            --page        benchmark the playground in dist/: frames, clicks and seeking
            --node        benchmark the key-value server against the etcd on PATH
            --state-mb N  with --node: compare N MB of state against 1 MB
  releases  compare this core with the latest release on the same workloads
            --today C     test the core at commit C instead of the working tree
            --against C   compare with the core at commit C instead
            --workload W  run only this workload
            --seeds N     number of seeds per workload (default: 100)
            --start S     first seed (default: 0)
            --trace       print the plan and the events of each run
  mutants mutate the core line by line and list the mutants that its tests miss
            TEXT          run only mutants whose file, function or line contains this text
  interop run clusters that mix our nodes with raft-rs nodes, one per seed
            --seeds N     number of seeds (default: 2000)
            --start S     first seed (default: 0)
            --jobs J      number of threads (default: all cores)
            --trace       print every event instead
  dist    build the playground for release into dist/ and print its size
  package bundle raft-sim and the playground as an archive and a wheel in target/packages
            --page DIR    use this playground build instead of building dist/
            --target T    build for this target (same OS and architecture), such as musl
  screenshots [NAME...]
          retake the named pictures of docs/pictures, or all, from the build in dist/
  help    print this help

Missing tools are built once into a per-user cache folder (~/.cache/raft-playground);
set RAFT_PLAYGROUND_CACHE to use a different folder.
";

/// A parsed command line.
#[derive(Debug, PartialEq, Eq)]
pub(crate) enum Command {
    /// Print the list of commands.
    Help,
    /// Serve the page while working on it.
    Serve(ServeOptions),
    /// Run what CI runs.
    Test(TestOptions),
    /// Play scenes.
    Scenes(ScenesOptions),
    /// Run the benchmarks with these arguments.
    Bench(Vec<String>),
    /// Run clusters of our nodes and raft-rs nodes, with these arguments.
    Interop(Vec<String>),
    /// Compare the core with its latest release, with these arguments.
    Releases(Vec<String>),
    /// Test the mutants of the core, with these arguments.
    Mutants(Vec<String>),
    /// Build the release page.
    Dist,
    /// Build the files of a release.
    Package(PackageOptions),
    /// Take the screenshots for `docs/playground.md`.
    Screenshots(Vec<String>),
}

/// Options of `serve`.
#[derive(Debug, Default, PartialEq, Eq)]
pub(crate) struct ServeOptions {
    /// None means the first free port from 8080 on.
    pub(crate) port: Option<u16>,
    /// Open a browser once the page is built.
    pub(crate) open: bool,
    /// Build with the release profile and `wasm-opt`.
    pub(crate) release: bool,
    /// Build and serve the page with `trunk serve` and these options.
    pub(crate) trunk_args: Option<Vec<String>>,
}

/// Options of `test`.
#[derive(Debug, Default, PartialEq, Eq)]
pub(crate) struct TestOptions {
    /// Also run the steps that CI leaves out.
    pub(crate) all: bool,
    /// Run the steps of this part of `--all`.
    pub(crate) part: Option<String>,
    /// The names of steps to leave out.
    pub(crate) skipped: Vec<String>,
    /// Leave out the steps that need a browser.
    pub(crate) no_browser: bool,
    /// Stop at the first step that fails.
    pub(crate) fail_fast: bool,
    /// The names of the steps to run. If empty, the steps of CI run, or every step with `--all`.
    pub(crate) steps: Vec<String>,
}

/// Options of `scenes`.
#[derive(Debug, Default, PartialEq, Eq)]
pub(crate) struct ScenesOptions {
    /// Folders or files, as they were typed.
    pub(crate) folders: Vec<PathBuf>,
    /// Leave log lines out of the comparison.
    pub(crate) semantic: bool,
    /// Replace the expected output in the files by the present one.
    pub(crate) rewrite: bool,
}

/// Options of `package`.
#[derive(Debug, Default, PartialEq, Eq)]
pub(crate) struct PackageOptions {
    /// The folder of a built page.
    pub(crate) page: Option<PathBuf>,
    /// A target triple of Rust.
    pub(crate) target: Option<String>,
}

/// Parses the arguments after `cargo xtask`.
///
/// # Errors
/// An unknown command or option, a value that is missing or malformed, or text that is not UTF-8.
pub(crate) fn parse(args: impl IntoIterator<Item = OsString>) -> Result<Command> {
    let mut args = Parser::from_args(args);
    let command = match args.next()? {
        Some(Value(command)) => command.string()?,
        None | Some(Long("help") | Short('h')) => return Ok(Command::Help),
        Some(option) => return Err(option.unexpected().into()),
    };
    if asks_for_help(&mut args)? {
        return Ok(Command::Help);
    }
    match command.as_str() {
        "serve" => Ok(Command::Serve(serve_options(&mut args)?)),
        "test" => Ok(Command::Test(test_options(&mut args)?)),
        "scenes" => Ok(Command::Scenes(scenes_options(&mut args)?)),
        "bench" => Ok(Command::Bench(remaining(&mut args)?)),
        "interop" => Ok(Command::Interop(remaining(&mut args)?)),
        "releases" => Ok(Command::Releases(remaining(&mut args)?)),
        "mutants" => Ok(Command::Mutants(remaining(&mut args)?)),
        "dist" => without_options(&mut args, Command::Dist),
        "package" => Ok(Command::Package(package_options(&mut args)?)),
        "screenshots" => Ok(Command::Screenshots(remaining(&mut args)?)),
        "help" => Ok(Command::Help),
        other => bail!("unknown command `{other}`; see `cargo xtask help`"),
    }
}

/// Every command has `--help`, even if it passes its other options to another program.
fn asks_for_help(args: &mut Parser) -> Result<bool> {
    let args = args.raw_args()?;
    let mut options = args.as_slice().iter().take_while(|arg| *arg != "--");
    Ok(options.any(|arg| arg == "--help" || arg == "-h"))
}

/// The remaining arguments.
fn remaining(args: &mut Parser) -> Result<Vec<String>> {
    args.raw_args()?.map(|arg| Ok(arg.string()?)).collect()
}

fn without_options(args: &mut Parser, command: Command) -> Result<Command> {
    match args.next()? {
        None => Ok(command),
        Some(arg) => Err(arg.unexpected().into()),
    }
}

fn serve_options(args: &mut Parser) -> Result<ServeOptions> {
    let mut options = ServeOptions::default();
    loop {
        if args.try_raw_args().is_some_and(|args| args.peek().is_some_and(|arg| arg == "--")) {
            options.trunk_args = Some(remaining(args)?.split_off(1));
        }
        match args.next()? {
            Some(Long("open")) => options.open = true,
            Some(Long("release")) => options.release = true,
            Some(Long("port")) => options.port = Some(args.value()?.parse_with(port)?),
            Some(arg) => return Err(arg.unexpected().into()),
            None => return Ok(options),
        }
    }
}

fn port(text: &str) -> Result<u16, String> {
    match text.parse() {
        Ok(port) if port > 0 => Ok(port),
        _ => Err("the port must be a number from 1 to 65535".to_owned()),
    }
}

fn test_options(args: &mut Parser) -> Result<TestOptions> {
    let mut options = TestOptions::default();
    while let Some(arg) = args.next()? {
        match arg {
            Long("all") => options.all = true,
            Long("part") => options.part = Some(args.value()?.string()?),
            Long("skip") => options.skipped.push(args.value()?.string()?),
            Long("no-browser") => options.no_browser = true,
            Long("fail-fast") => options.fail_fast = true,
            Value(step) => options.steps.push(step.string()?),
            option => return Err(option.unexpected().into()),
        }
    }
    Ok(options)
}

fn package_options(args: &mut Parser) -> Result<PackageOptions> {
    let mut options = PackageOptions::default();
    while let Some(arg) = args.next()? {
        match arg {
            Long("page") => options.page = Some(args.value()?.into()),
            Long("target") => options.target = Some(args.value()?.string()?),
            option => return Err(option.unexpected().into()),
        }
    }
    Ok(options)
}

fn scenes_options(args: &mut Parser) -> Result<ScenesOptions> {
    let mut options = ScenesOptions::default();
    while let Some(arg) = args.next()? {
        match arg {
            Long("semantic") => options.semantic = true,
            Long("rewrite") => options.rewrite = true,
            Value(folder) => options.folders.push(folder.into()),
            option => return Err(option.unexpected().into()),
        }
    }
    if options.folders.is_empty() {
        bail!("`scenes` requires a folder, such as tests/golden");
    }
    Ok(options)
}

#[cfg(test)]
mod tests {
    use super::*;

    fn parse_words(line: &str) -> Result<Command> {
        parse(line.split_whitespace().map(OsString::from))
    }

    #[test]
    fn no_arguments_and_every_spelling_of_help_print_the_help() {
        for line in ["", "help", "--help", "-h", "serve --help", "test -h"] {
            assert_eq!(parse_words(line).unwrap(), Command::Help, "{line:?}");
        }
    }

    #[test]
    fn serve_takes_a_port_flags_and_the_rest_for_trunk() {
        let expected = ServeOptions {
            port: Some(9000),
            open: true,
            release: true,
            trunk_args: Some(vec!["--address".into(), "0.0.0.0".into()]),
        };
        for port in ["--port 9000", "--port=9000"] {
            let line = format!("serve {port} --open --release -- --address 0.0.0.0");
            let command = parse_words(&line).unwrap();
            assert_eq!(command, Command::Serve(expected.clone_for_test()));
        }
    }

    #[test]
    fn two_dashes_alone_ask_for_trunk() {
        let options = ServeOptions { trunk_args: Some(Vec::new()), ..ServeOptions::default() };
        assert_eq!(parse_words("serve --").unwrap(), Command::Serve(options));
        assert_eq!(parse_words("serve").unwrap(), Command::Serve(ServeOptions::default()));
    }

    #[test]
    fn a_port_that_is_none_is_refused_with_the_range() {
        for line in ["serve --port 0", "serve --port 70000", "serve --port http"] {
            let error = parse_words(line).unwrap_err().to_string();
            assert!(error.contains("from 1 to 65535"), "{line}: {error}");
        }
        assert!(parse_words("serve --port").is_err());
    }

    #[test]
    fn test_takes_flags_and_step_names() {
        let Command::Test(options) = parse_words("test --all --no-browser fmt clippy").unwrap()
        else {
            panic!("not `test`");
        };
        assert!(options.all && options.no_browser && !options.fail_fast);
        assert_eq!(options.steps, ["fmt", "clippy"]);
    }

    #[test]
    fn scenes_takes_folders_and_flags() {
        let line = "scenes tests/golden /tmp/other --semantic";
        let Command::Scenes(options) = parse_words(line).unwrap() else {
            panic!("not `scenes`");
        };
        assert!(options.semantic && !options.rewrite);
        assert_eq!(options.folders, [PathBuf::from("tests/golden"), PathBuf::from("/tmp/other")]);
    }

    #[test]
    fn unknown_arguments_are_errors() {
        for line in [
            "sevre",
            "serve --fast",
            "test --browser",
            "dist --release",
            "package --page",
            "scenes",
            "scenes tests/golden --lax",
        ] {
            assert!(parse_words(line).is_err(), "{line}");
        }
    }

    impl ServeOptions {
        fn clone_for_test(&self) -> Self {
            Self { trunk_args: self.trunk_args.clone(), ..*self }
        }
    }
}
