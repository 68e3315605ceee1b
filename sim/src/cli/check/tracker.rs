//! Hears of each run of a check, names the causes, and prints their status as soon as it is known.

use std::cmp::Reverse;
use std::collections::BTreeMap;
use std::time::Instant;

use raft_checker::verdict::{Cause, Colour, Observation, Signature};
use raft_labs::Lab;
use textwrap::core::display_width;

use super::details::{in_full, short_place};
use super::known::{CONFIRMATIONS, Folder, Known, Reproducer, file_stem, shortened};
use super::search::Command;
use crate::excerpt::Excerpt;
use crate::findings::printable;
use crate::output::rows::{cut, wrapped};
use crate::output::{COLUMNS, Output, counted};
use crate::summary::{Found, Listener, Outcome};

/// The columns of a line of progress before the name of its cause, and those for the name.
const STATUS_COLUMNS: usize = 20;
const NAME_COLUMNS: usize = 36;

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
    has_leader_in_scenarios: bool,
    has_candidate_in_scenarios: bool,
    /// True if a cause of a scenario explains by itself why that had no leader.
    has_explained_scenario: bool,
    /// A test that fails may have elected its leader by luck.
    has_leader_in_passed_test: bool,
    /// False if only unit tests run.
    pub(super) has_cluster_tests: bool,
    /// What runs now and what follows, and when its share of `--time` ends.
    pub(super) phase: (String, Option<Instant>),
    /// False if no causes are kept for the next check.
    pub(super) remembers: bool,
    /// The unit tests whose failure is printed.
    printed_tests: Vec<String>,
    lab: Lab,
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
    fn reproducer(&self) -> Reproducer {
        let (package, test) = (self.package.clone(), self.outcome.name.clone());
        Reproducer { command: self.command, package, test, seed: self.outcome.seed }
    }

    fn has(&self, signature: &Signature) -> bool {
        self.outcome.observation.causes.iter().any(|it| it.signature == *signature)
    }
}

impl Listener for Tracker {
    fn counts(&self, cause: &Cause) -> bool {
        // Without a recorder, a cause that is listed already would come again as a bare message.
        self.search.0 != Command::Race || cause.is_race() || self.found.is_empty()
    }

    fn hear(&mut self, outcome: Outcome) {
        let (command, package) = self.search.clone();
        let Observation { causes, is_complete, .. } = &outcome.observation;
        if command == Command::Peers {
            self.has_leader_in_scenarios |= outcome.has_leader;
            self.has_explained_scenario |= causes.iter().any(|it| it.holds_with_any_start);
        } else {
            self.has_leader_in_passed_test |= outcome.has_leader && *is_complete;
        }
        self.has_candidate_in_scenarios |= outcome.has_candidate;
        let (phase, end) = &self.phase;
        let time = match end.map(|end| end.saturating_duration_since(Instant::now()).as_secs()) {
            None => "not limited by --time".into(),
            Some(0) => "finishing".into(),
            Some(seconds) => format!("{seconds} s left"),
        };
        let runs = counted(self.runs.len() as u64 + 1, "run");
        self.out.show_status(format!("{phase} ({time}): {runs}, {}", outcome.name));
        self.runs.push(Run { command, package, outcome });
    }

    fn seeds_to_confirm(&self, found: &Found) -> Vec<u64> {
        let has_new =
            |run: &&Run| found.found().any(|it| run.has(&it.signature) && self.is_due(it));
        let Some(run) = self.runs.last().filter(|_| self.remembers).filter(has_new) else {
            return Vec::new();
        };
        run.reproducer().seeds().skip(1).take(CONFIRMATIONS).collect()
    }

    fn announce(&mut self, found: &Found) {
        for cause in found.found() {
            if self.is_due(cause) {
                self.name(cause);
            }
        }
        self.say_new_unit_test();
    }

    fn announce_confirmed(&mut self, found: &Found) {
        for cause in found.found() {
            if self.is_due(cause)
                && self.reproducers(cause).iter().any(|it| self.always_shows(it, cause))
            {
                self.name(cause);
            }
        }
    }
}

impl Tracker {
    pub(super) fn new(lab: &Lab, folder: Folder, out: &Output) -> Self {
        Self {
            known: folder.read(out),
            found: Vec::new(),
            runs: Vec::new(),
            search: (Command::Peers, String::new()),
            has_leader_in_scenarios: false,
            has_candidate_in_scenarios: false,
            has_explained_scenario: false,
            has_leader_in_passed_test: false,
            has_cluster_tests: true,
            phase: (String::new(), None),
            remembers: true,
            printed_tests: Vec::new(),
            lab: lab.clone(),
            folder,
            start: Instant::now(),
            out: out.clone(),
        }
    }

    /// Names a cause and prints it, unless that is done.
    pub(super) fn name(&mut self, cause: &Cause) {
        if self.named(cause).is_some() {
            return;
        }
        let is_it =
            |known: &&Known| cause.has_key(&known.baseline.key) && !self.has_found(&known.name);
        let known = self.known.iter().filter(is_it).min_by_key(|it| it.baseline.key != cause.key());
        let (name, status) = match known {
            Some(known) if known.is_fixed => (known.name.clone(), Status::New),
            Some(known) => (known.name.clone(), Status::StillThere),
            None => (self.new_name(cause), Status::New),
        };
        let place = cause.quote.as_ref().map(short_place).unwrap_or_default();
        self.say(status, &name, &printable(&place));
        self.found.push(Named { name, status, cause: cause.clone() });
    }

    pub(super) fn named(&self, cause: &Cause) -> Option<&Named> {
        self.found.iter().find(|it| it.cause.signature == cause.signature)
    }

    /// Each failed run of a unit test, with the name of the test.
    pub(super) fn failed_unit_tests(&self) -> impl Iterator<Item = (&String, &Excerpt)> {
        self.runs.iter().filter_map(|it| Some((&it.outcome.name, it.outcome.unit_test.as_ref()?)))
    }

    fn say_new_unit_test(&mut self) {
        let new = self.failed_unit_tests().find(|(test, _)| !self.printed_tests.contains(test));
        let Some((test, excerpt)) = new else { return };
        // One panic may fail many tests, and has a name of its own.
        if !excerpt.cause.is_unit_test() {
            self.say_line(Colour::Red, "failed", test, "");
        }
        let lines = match self.printed_tests.is_empty() {
            true => in_full(excerpt, &self.lab),
            false => cut(wrapped("       ", &excerpt.headline), 1),
        };
        lines.iter().for_each(|line| self.out.say(line));
        self.printed_tests.push(test.clone());
    }

    fn is_due(&self, cause: &Cause) -> bool {
        self.named(cause).is_none() && (self.is_started() || self.holds_with_any_start(cause))
    }

    /// Returns true once the scenarios get as far as the tests can show that the Raft gets, or
    /// show why they do not.
    fn is_started(&self) -> bool {
        match self.has_cluster_tests {
            true => self.has_leader_in_scenarios || self.has_explained_scenario,
            // Unit tests bypass `RawNode`. If they pass, a new peer can campaign, and no more is known.
            false => self.has_candidate_in_scenarios || self.failed_unit_tests().next().is_some(),
        }
    }

    /// How to start a Raft is our guess. Returns true if the course's tests contradict it.
    pub(super) fn is_started_wrongly(&self) -> bool {
        let has_run = |command| self.runs.iter().any(|it| it.command == command);
        let works_in_tests = if self.has_cluster_tests {
            self.has_leader_in_passed_test
        } else {
            has_run(Command::Stress)
        };
        has_run(Command::Peers) && works_in_tests && !self.is_started()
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

    /// Returns true if a wrong start of the Raft cannot be the reason for the cause.
    pub(super) fn holds_with_any_start(&self, cause: &Cause) -> bool {
        cause.holds_with_any_start
            || self.is_found_by(Command::Stress, cause)
            || self.is_found_by(Command::Race, cause)
    }

    pub(super) fn is_found_by(&self, command: Command, cause: &Cause) -> bool {
        self.runs.iter().any(|run| run.command == command && run.has(&cause.signature))
    }

    pub(super) fn say(&self, status: Status, name: &str, detail: &str) {
        let colour = match status {
            Status::New | Status::StillThere => Colour::Red,
            Status::Fixed => Colour::Green,
            Status::NotSeen => Colour::Yellow,
        };
        self.say_line(colour, status.word(), name, detail);
    }

    fn say_line(&self, colour: Colour, word: &str, name: &str, detail: &str) {
        let word = self.out.paint(colour, &format!("{word:11}"));
        let rest = match format!("{name:NAME_COLUMNS$}  {detail}").trim_end() {
            rest if STATUS_COLUMNS + display_width(rest) <= COLUMNS => rest.to_owned(),
            _ => format!("{name}\n{:STATUS_COLUMNS$}{detail}", ""),
        };
        let text = format!("{:4}s  {word}  {rest}", self.start.elapsed().as_secs());
        text.trim_end().lines().for_each(|line| self.out.say(line));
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
            runs.into_iter().find(|it| it.has(&cause.signature)).map(Run::reproducer)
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

    pub(super) fn always_shows(&self, reproducer: &Reproducer, cause: &Cause) -> bool {
        self.observations(reproducer).iter().all(|it| it.shows(&cause.key()))
    }

    pub(super) fn observations(&self, of: &Reproducer) -> Vec<&Observation> {
        of.seeds().filter_map(|seed| self.observation(of, seed)).collect()
    }
}
