//! Hears of each run of a check, names the causes, and prints their status as soon as it is known.

use std::cmp::Reverse;
use std::collections::BTreeMap;
use std::time::Instant;

use raft_sim::internal::verdict::{Cause, Observation, Signature};

use super::known::{Folder, Known, Reproducer, file_stem, shortened};
use super::screen::place_of;
use super::search::Command;
use crate::output::{Colour, Output, counted};
use crate::summary::{Found, Listener, Outcome};

#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) enum Status {
    New,
    StillThere,
    Fixed,
    /// It has not shown, but the runs do not prove a fix.
    NotSeen,
}

/// A cause that this check has found.
#[derive(Clone)]
pub(super) struct Named {
    pub(super) name: String,
    pub(super) status: Status,
    pub(super) cause: Cause,
}

pub(super) struct Run {
    pub(super) command: Command,
    pub(super) package: String,
    pub(super) outcome: Outcome,
}

pub(super) struct Tracker {
    pub(super) known: Vec<Known>,
    pub(super) found: Vec<Named>,
    pub(super) runs: Vec<Run>,
    /// The command and the package whose runs come in.
    pub(super) search: (Command, String),
    pub(super) has_leader_in_scenarios: bool,
    pub(super) has_leader_in_tests: bool,
    folder: Folder,
    start: Instant,
    out: Output,
}

impl Status {
    pub(super) fn word(self) -> &'static str {
        match self {
            Self::New => "new",
            Self::StillThere => "still there",
            Self::Fixed => "fixed",
            Self::NotSeen => "not seen",
        }
    }
}

impl Run {
    fn has(&self, signature: &Signature) -> bool {
        self.outcome.observation.causes.iter().any(|it| it.signature == *signature)
    }
}

impl Listener for Tracker {
    fn counts(&self, cause: &Cause) -> bool {
        // Without a recorder, a cause that is listed already would come again as a bare message.
        let is_race = matches!(cause.signature, Signature::Race(_));
        self.search.0 != Command::Race || is_race || self.found.is_empty()
    }

    fn hear(&mut self, outcome: Outcome, found: &Found) {
        let (command, package) = self.search.clone();
        match command {
            Command::Peers => self.has_leader_in_scenarios |= outcome.has_leader,
            Command::Stress | Command::Race => self.has_leader_in_tests |= outcome.has_leader,
        }
        self.out.show_status(format!(
            "{}, {}",
            counted(self.runs.len() as u64 + 1, "run"),
            outcome.name
        ));
        self.runs.push(Run { command, package, outcome });
        for cause in found.found() {
            // Until a scenario has a leader, we may have started the Raft wrongly.
            if self.has_leader_in_scenarios || self.is_in_tests(cause) {
                self.announce(cause);
            }
        }
    }
}

impl Tracker {
    pub(super) fn new(known: Vec<Known>, folder: Folder, out: &Output) -> Self {
        Self {
            known,
            found: Vec::new(),
            runs: Vec::new(),
            search: (Command::Peers, String::new()),
            has_leader_in_scenarios: false,
            has_leader_in_tests: false,
            folder,
            start: Instant::now(),
            out: out.clone(),
        }
    }

    /// Names a cause and prints it, unless that is done.
    pub(super) fn announce(&mut self, cause: &Cause) {
        if self.found.iter().any(|it| it.cause.signature == cause.signature) {
            return;
        }
        let is_it =
            |known: &&Known| known.baseline.key == cause.key() && !self.has_found(&known.name);
        let (name, status) = match self.known.iter().find(is_it) {
            Some(known) if known.is_fixed => (known.name.clone(), Status::New),
            Some(known) => (known.name.clone(), Status::StillThere),
            None => (self.new_name(cause), Status::New),
        };
        self.say(status, &name, &place_of(cause));
        self.found.push(Named { name, status, cause: cause.clone() });
    }

    /// A second panic in one function gets a number.
    fn new_name(&self, cause: &Cause) -> String {
        let first = self.runs.iter().find(|run| run.has(&cause.signature));
        let name = shortened(&cause.name(first.map_or("", |run| &run.outcome.name)));
        let mut names = [name.clone()]
            .into_iter()
            .chain((2..u32::MAX).map(|number| format!("{name}-{number}")));
        names.find(|name| !self.has_found(name) && !self.folder.has(name)).unwrap_or_default()
    }

    /// Some file systems ignore case.
    pub(super) fn has_found(&self, name: &str) -> bool {
        self.found.iter().any(|it| file_stem(&it.name).eq_ignore_ascii_case(&file_stem(name)))
    }

    pub(super) fn has_seen(&self, known: &Known) -> bool {
        self.runs.iter().any(|run| run.outcome.observation.shows(&known.baseline.key))
    }

    pub(super) fn is_in_tests(&self, cause: &Cause) -> bool {
        self.runs.iter().any(|run| run.command != Command::Peers && run.has(&cause.signature))
    }

    pub(super) fn say(&self, status: Status, name: &str, detail: &str) {
        let colour = match status {
            Status::New | Status::StillThere => Colour::Red,
            Status::Fixed => Colour::Green,
            Status::NotSeen => Colour::Yellow,
        };
        let word = self.out.paint(colour, &format!("{:11}", status.word()));
        let line = format!("{:4}s  {word}  {name:36}  {detail}", self.start.elapsed().as_secs());
        self.out.say(line.trim_end());
    }

    /// The first run with a cause of each test and scenario, the most reliable first.
    pub(super) fn reproducers(&self, cause: &Cause) -> Vec<Reproducer> {
        let mut by_test = BTreeMap::<_, Vec<&Run>>::new();
        for run in &self.runs {
            by_test.entry((run.command, &run.package, &run.outcome.name)).or_default().push(run);
        }
        // The added run makes one failure in one run weigh less than three in three.
        let per_mille = |runs: &[&Run]| {
            1000 * runs.iter().filter(|it| it.has(&cause.signature)).count() / (runs.len() + 1)
        };
        let mut tests = Vec::from_iter(by_test.into_values());
        tests.sort_by_cached_key(|runs| Reverse(per_mille(runs)));
        let reproducer = |runs: Vec<&Run>| {
            let Run { command, package, outcome } =
                runs.iter().find(|it| it.has(&cause.signature))?;
            let (package, test) = (package.clone(), outcome.name.clone());
            Some(Reproducer { command: *command, package, test, seed: outcome.seed })
        };
        tests.into_iter().filter_map(reproducer).collect()
    }

    /// What a reproducer has shown with this seed, if it has run.
    pub(super) fn observation(&self, of: &Reproducer, seed: u64) -> Option<&Observation> {
        let is_it = |Run { command, package, outcome }: &&Run| {
            (outcome.seed, *command, package, &outcome.name)
                == (seed, of.command, &of.package, &of.test)
        };
        self.runs.iter().find(is_it).map(|run| &run.outcome.observation)
    }

    pub(super) fn observations(&self, of: &Reproducer) -> Vec<&Observation> {
        of.seeds().filter_map(|seed| self.observation(of, seed)).collect()
    }
}
