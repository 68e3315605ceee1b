//! The first page of the help, and the completions for shells.

use std::ffi::OsString;
use std::fmt::Write as _;

use clap::{ColorChoice, Command, CommandFactory as _, FromArgMatches as _, ValueEnum as _};
use clap_complete::Shell;

use super::Args;

/// The commands under their headings. clap knows only one heading for all of them.
const GROUPS: [(&str, &[&str]); 7] = [
    ("Start here", &["check", "open"]),
    ("Debug your Raft", &["record", "stress", "peers", "get-go"]),
    ("Check another program's output", &["play", "check-history"]),
    ("Study", &["logs"]),
    ("Simulate one run", &["run", "replay", "shrink", "workload", "compare"]),
    ("Share a run", &["trace", "verify", "report"]),
    ("Simulate many runs", &["sweep", "merge", "zoo", "bench"]),
];

#[derive(Debug, clap::Args)]
#[command(after_help = "\
Examples:
  source <(raft-sim completions bash)                                   in ~/.bashrc
  source <(raft-sim completions zsh)                                    in ~/.zshrc, after compinit
  raft-sim completions fish | source                                    in config.fish
  raft-sim completions powershell | Out-String | Invoke-Expression      in $PROFILE")]
pub(crate) struct CompletionsArgs {
    shell: Shell,
}

impl CompletionsArgs {
    /// The script that completes commands and options in the shell.
    pub(crate) fn script(&self) -> String {
        let mut script = Vec::new();
        clap_complete::generate(self.shell, &mut Args::command(), "raft-sim", &mut script);
        // For bash, clap_complete 4.6 spells a name with a dash in two ways, and then finds no
        // command's options.
        String::from_utf8_lossy(&script).trim_end().replace("raft__subcmd__sim", "raft__sim")
    }
}

/// Reads the command line. Prints the help or an error and ends the program if it must.
pub(crate) fn parse(words: Vec<OsString>) -> Args {
    // The help and the errors of clap have colours, too, so `--color` must be known before.
    match color_option(&words) {
        ColorChoice::Always => anstream::ColorChoice::Always.write_global(),
        ColorChoice::Never => anstream::ColorChoice::Never.write_global(),
        ColorChoice::Auto => {}
    }
    let matches = with_groups(Args::command()).get_matches_from(words);
    Args::from_arg_matches(&matches).unwrap_or_else(|error| error.exit())
}

fn color_option(words: &[OsString]) -> ColorChoice {
    let mut parts = words.iter().filter_map(|word| word.to_str()).flat_map(|it| it.splitn(2, '='));
    let value = parts.find(|part| *part == "--color").and_then(|_| parts.next());
    value.and_then(|value| ColorChoice::from_str(value, false).ok()).unwrap_or_default()
}

fn with_groups(command: Command) -> Command {
    let (header, literal) =
        (*command.get_styles().get_header(), *command.get_styles().get_literal());
    let grouped: Vec<_> = GROUPS.iter().flat_map(|(_, names)| *names).copied().collect();
    // A new command that has no group yet is still listed.
    let names = command.get_subcommands().map(Command::get_name);
    let others: Vec<_> = names.filter(|name| !grouped.contains(name)).collect();
    let mut list = String::new();
    for (heading, names) in GROUPS.into_iter().chain([("Other", &others[..])]) {
        // Writing to a `String` cannot fail.
        let _ = writeln!(list, "\n{header}{heading}:{header:#}");
        for name in names {
            let about = command.find_subcommand(name).and_then(Command::get_about);
            let about = about.map(ToString::to_string).unwrap_or_default();
            let _ = writeln!(list, "  {literal}{name:<15}{literal:#}{about}");
        }
    }
    command.help_template(format!(
        "{{about}}\n\n{{usage-heading}} {{usage}}\n{list}\n{header}Options:{header:#}\n\
         {{options}}{{after-help}}"
    ))
}
