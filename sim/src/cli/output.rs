//! Prints the results of all commands as coloured text or as JSON, and shows a progress bar.

mod printable;

use std::io::{self, IsTerminal as _, Write as _};
use std::time::{Duration, Instant};

use raft_sim::judge::Verdict;
use raft_sim::{Scenario, Violation};
use serde_json::{Value, json};

use self::printable::{printable, printable_with_colours};
use crate::args::Args;
use crate::{BROKEN, CLEAN, TOO_LITTLE, USAGE, files};

/// The output of the program: text or JSON.
#[derive(Clone, Debug)]
pub(crate) struct Output {
    pub(crate) json: bool,
    progress: bool,
    colour: bool,
    page: String,
    /// The moment that links carry, if their runs go on behind their usual end.
    moment_us: Option<u64>,
}

/// Colours of a terminal.
#[derive(Clone, Copy, Debug)]
pub(crate) enum Colour {
    Red = 31,
    Green = 32,
    Yellow = 33,
}

impl Output {
    pub(crate) fn new(args: &Args) -> Self {
        // https://no-color.org
        let no_colour = std::env::var_os("NO_COLOR").is_some_and(|value| !value.is_empty());
        Self {
            json: args.json,
            progress: io::stderr().is_terminal() && !args.quiet,
            colour: io::stdout().is_terminal() && !no_colour && !args.json,
            page: args.page.clone(),
            moment_us: None,
        }
    }

    /// The same output, with this moment in its links.
    pub(crate) fn with_moment(&self, moment_us: Option<u64>) -> Self {
        Self { moment_us, ..self.clone() }
    }

    /// Prints a line of text, unless the output is JSON.
    pub(crate) fn say(&self, line: &str) {
        if self.colour {
            print_exactly(&printable_with_colours(line));
        } else if !self.json {
            print(line);
        }
    }

    /// Prints a line of JSON, unless the output is text.
    pub(crate) fn tell(&self, value: &Value) {
        if self.json {
            print(&value.to_string());
        }
    }

    pub(crate) fn error(&self, reason: &str) {
        self.tell(&json!({ "error": reason }));
        // Ignore a failed write to stderr, because there is no other place to report it.
        let _ = writeln!(io::stderr(), "error: {}", printable(reason));
    }

    pub(crate) fn paint(&self, colour: Colour, text: &str) -> String {
        if self.colour { format!("\x1b[{}m{text}\x1b[0m", colour as u8) } else { text.into() }
    }

    /// The URL of the page.
    pub(crate) fn page(&self) -> &str {
        &self.page
    }

    /// The URL that opens a scenario in the page.
    pub(crate) fn link(&self, scenario: &Scenario) -> Option<String> {
        files::link(&files::shared(scenario, self.moment_us), &self.page)
    }

    pub(crate) fn violation(&self, violation: &Violation) -> String {
        self.paint(Colour::Red, &violation.to_string())
    }

    /// Prints the verdict on a run. `again` holds the command-line arguments that select this run.
    /// They appear in the advice to shrink a scenario that is too long for a link.
    pub(crate) fn say_verdict(&self, verdict: &Verdict, again: &str) {
        let Verdict { violation, virtual_us, events, digest, scenario, coverage } = verdict;
        self.say(&match violation {
            Some(violation) => self.violation(violation),
            None if coverage.undecided() > 0 => self.paint(
                Colour::Yellow,
                "no rule is broken, but the history of the clients is too hard to judge",
            ),
            None => self.paint(Colour::Green, "no rule is broken"),
        });
        let time = seconds(*virtual_us);
        self.say(&format!(
            "{}, {}, {time:.3} virtual s, {events} events, digest {digest:016x}",
            counted(scenario.peers, "peer"),
            counted(scenario.commands.len() as u64, "command")
        ));
        if violation.is_some() {
            self.say_link(scenario, again);
        }
    }

    pub(crate) fn say_link(&self, scenario: &Scenario, again: &str) {
        match self.link(scenario) {
            Some(link) => self.say(&format!("open it: {link}")),
            None if again.is_empty() => self.say("too long for a link"),
            None => self.say(&format!(
                "too long for a link: raft-sim shrink {again} --out FILE makes it shorter"
            )),
        }
    }

    /// The verdict as JSON.
    pub(crate) fn verdict(&self, verdict: &Verdict) -> Value {
        let Verdict { violation, virtual_us, events, digest, scenario, coverage } = verdict;
        json!({
            "seed": scenario.seed,
            "peers": scenario.peers,
            "commands": scenario.commands.len(),
            "virtual_seconds": seconds(*virtual_us),
            "events": events,
            "digest": format!("{digest:016x}"),
            "violations": u8::from(violation.is_some()),
            "undecided": coverage.undecided(),
            "violation": violation.as_ref().map(violation_json),
            "link": violation.as_ref().and_then(|_| self.link(scenario)),
        })
    }
}

pub(crate) fn violation_json(violation: &Violation) -> Value {
    let Violation { invariant, at_us, peer, before, now, .. } = violation;
    json!({
        "invariant": invariant.id(),
        "name": invariant.name(),
        "at_us": at_us,
        "peer": peer,
        "before": before,
        "now": now,
    })
}

/// Formats a count and its noun, such as `1 seed` or `0 seeds`.
pub(crate) fn counted(count: u64, name: &str) -> String {
    if count == 1 { format!("1 {name}") } else { format!("{count} {name}s") }
}

/// A warning about undecided histories.
pub(crate) fn too_hard(histories: u64) -> String {
    match histories {
        1 => "1 history was too hard to judge".into(),
        more => format!("{more} histories were too hard to judge"),
    }
}

/// Converts virtual time to seconds.
#[expect(clippy::cast_precision_loss, reason = "to look at")]
pub(crate) fn seconds(time_us: u64) -> f64 {
    time_us as f64 / 1e6
}

/// The exit code for the verdict on one scenario.
pub(crate) fn code(verdict: &Verdict) -> u8 {
    match (&verdict.violation, verdict.coverage.undecided()) {
        (Some(_), _) => BROKEN,
        (None, 0) => CLEAN,
        (None, _) => TOO_LITTLE,
    }
}

/// Prints a line without the characters that would control a terminal.
pub(crate) fn print(line: &str) {
    print_exactly(&printable(line));
}

/// Prints a line of a file that is compared byte by byte. Only a terminal gets it changed.
pub(crate) fn print_file_line(line: &str) {
    if io::stdout().is_terminal() { print(line) } else { print_exactly(line) }
}

/// Prints a line. Ends the program if the pipe is closed, as after `| head`, or if the disk is
/// full.
fn print_exactly(line: &str) {
    let Err(error) = writeln!(io::stdout(), "{line}") else { return };
    if error.kind() != io::ErrorKind::BrokenPipe {
        let _ = writeln!(io::stderr(), "error: the output cannot be written: {error}");
    }
    // An exit would leave the temporary folders of `record` and `peers` behind.
    if !crate::interrupt::raise() {
        std::process::exit(USAGE.into());
    }
}

/// A line on the terminal that shows the progress.
#[derive(Debug)]
pub(crate) struct Progress {
    shown: bool,
    what: &'static str,
    all: u64,
    done: u64,
    start: Instant,
    last: Option<Instant>,
}

impl Progress {
    pub(crate) fn new(out: &Output, what: &'static str, all: u64) -> Self {
        let start = Instant::now();
        Self { shown: out.progress, what, all, done: 0, start, last: None }
    }

    /// Counts one more finished item.
    pub(crate) fn step(&mut self, note: &str) {
        self.done += 1;
        self.show(note);
    }

    /// Sets the number of finished items.
    pub(crate) fn at(&mut self, done: u64) {
        self.done = done;
        self.show("");
    }

    fn show(&mut self, note: &str) {
        let fresh = self.last.is_some_and(|last| last.elapsed() < Duration::from_millis(100));
        if !self.shown || fresh {
            return;
        }
        self.last = Some(Instant::now());
        let Self { what, all, done, start, .. } = self;
        let filled = usize::try_from(*done * 24 / (*all).max(1)).unwrap_or(24).min(24);
        let (bar, rest) = ("━".repeat(filled), " ".repeat(24 - filled));
        let elapsed = start.elapsed().as_secs();
        // Ignore the error: the work does not depend on this line.
        let _ = write!(io::stderr(), "\r\x1b[K{bar}{rest} {done}/{all} {what}, {elapsed} s{note}");
        let _ = io::stderr().flush();
    }

    /// Removes the line, so that other lines can be printed.
    pub(crate) fn clear(&mut self) {
        if self.shown && self.last.take().is_some() {
            let _ = write!(io::stderr(), "\r\x1b[K");
            let _ = io::stderr().flush();
        }
    }
}
