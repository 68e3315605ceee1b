//! One command on one package. It is built when it is first needed.

use std::num::NonZeroUsize;
use std::sync::Arc;
use std::time::Duration;

use raft_labs::{Course, Part, Service};
use serde::{Deserialize, Serialize};
use serde_json::Value;

use crate::args::{CheckArgs, Packages};
use crate::lab::{self, Code, Stop};
use crate::output::{Output, quoted};
use crate::peers::Scenarios;
use crate::stress::Tests;
use crate::summary::{Reruns, Summary};

/// A unit test may loop for ever, and under the race detector a busy test can take minutes. So each
/// gets one of so many shares of the check's time, and at least [`TEST_LIMIT_MIN`].
const TEST_SHARES: u32 = 12;
const TEST_LIMIT_MIN: Duration = Duration::from_secs(5);

#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub(super) enum Command {
    Peers,
    Stress,
    /// `stress` with Go's race detector, and without a recorder.
    Race,
}

pub(super) struct Search {
    pub(super) command: Command,
    pub(super) is_of_unit_tests: bool,
    code: Arc<Code>,
    pub(super) time: Option<Duration>,
    built: Option<Result<Built, Stop>>,
}

pub(super) enum Built {
    Scenarios(Scenarios),
    Tests(Tests),
}

impl Search {
    /// The searches for the parts that are written, from the Raft upwards. They share `time`. Those
    /// for races come late, because their first build is slow. The unit tests are listed last, and run first.
    pub(super) fn all(Code { lab, service, progress }: &Code, time: Option<Duration>) -> Vec<Self> {
        let mut all = vec![(Command::Peers, None), (Command::Stress, None)];
        if let Some(service) = service {
            let machine =
                service.state_machine(lab).filter(|_| !progress.lacks(Part::StateMachine));
            all.extend(machine.map(|it| (Command::Stress, Some(it))));
            if !progress.lacks(Part::Service) {
                all.extend([Command::Peers, Command::Stress].map(|it| (it, Some(service.clone()))));
            }
        }
        let time = time.map(|time| time / u32::try_from(all.len()).unwrap_or(1));
        if lab.course != Course::TinyKv || progress.has(Part::Raftstore) {
            let of_tests = all.clone().into_iter().filter(|(it, _)| *it == Command::Stress);
            all.extend(of_tests.map(|(_, service)| (Command::Race, service)));
        }
        let search = |(command, service)| {
            let code = Arc::new(Code { lab: lab.clone(), service, progress: progress.clone() });
            let time = time.filter(|_| command != Command::Race);
            Self { command, is_of_unit_tests: false, code, time, built: None }
        };
        let mut all = Vec::from_iter(all.into_iter().map(search));
        if lab.course == Course::TinyKv {
            all.retain(|it| it.command != Command::Stress || progress.has(Part::Raftstore));
            all.push(Self {
                is_of_unit_tests: true,
                time: None,
                ..search((Command::Stress, None))
            });
        }
        all
    }

    /// What it runs, for the status line.
    pub(super) fn title(&self) -> &'static str {
        match self.command {
            _ if self.is_of_unit_tests => "unit tests",
            Command::Peers => "scenarios",
            Command::Stress => "tests",
            Command::Race => "races",
        }
    }

    pub(super) fn package(&self) -> &str {
        self.code.tested_package()
    }

    pub(super) fn command_line(&self) -> String {
        let folder = quoted(&lab::path_of(&self.code.lab, self.package()));
        match self.command {
            Command::Peers => format!("raft-sim peers {folder}"),
            Command::Stress => format!("raft-sim stress {folder}"),
            Command::Race => format!("raft-sim stress {folder} -race"),
        }
    }

    pub(super) fn built(
        &mut self,
        args: &CheckArgs,
        summary: &mut Summary,
        out: &Output,
    ) -> Result<&mut Built, Stop> {
        let built = self.built.take().unwrap_or_else(|| self.build(args, summary, out));
        self.built.insert(built).as_mut().map_err(|stop| stop.clone())
    }

    fn build(&self, args: &CheckArgs, summary: &mut Summary, out: &Output) -> Result<Built, Stop> {
        let (code, folder) = (&self.code, lab::path_of(&self.code.lab, self.package()).into());
        if self.command == Command::Peers {
            return Scenarios::build(code, &args.for_peers(folder, self.time), out)
                .map(Built::Scenarios);
        }
        let limit = args.search_time().map(|time| (time / TEST_SHARES).max(TEST_LIMIT_MIN));
        let mut args = args.for_stress(folder, self.time);
        if self.command == Command::Race {
            (args.race, args.time, args.count) = (true, None, Some(NonZeroUsize::MIN));
            args.race_limit = limit;
            // These tests of TinyKV are single-threaded.
            args.skip = (code.lab.course == Course::TinyKv).then(|| "(2A[ABC]|3A)$".into());
            let service = Some(Service::without_recorder(&code.lab, self.package())?);
            let code = Code { lab: code.lab.clone(), service, progress: code.progress.clone() };
            return Tests::build(&code.into(), &args, summary, &out.for_details())
                .map(Built::Tests);
        }
        if self.is_of_unit_tests {
            // They have no clock, so a second round adds nothing.
            (args.real_time, args.count) = (true, Some(NonZeroUsize::MIN));
            args.packages = Packages::UnitTests(limit.unwrap_or(TEST_LIMIT_MIN));
        } else if code.lab.course == Course::TinyKv {
            args.packages = Packages::WithoutUnitTests;
        }
        Tests::build(code, &args, summary, out).map(Built::Tests)
    }
}

impl Built {
    /// The names of its tests or directed scenarios.
    pub(super) fn names(&self) -> Vec<String> {
        match self {
            Self::Scenarios(scenarios) => scenarios.names(),
            Self::Tests(tests) => tests.names(),
        }
    }

    /// Adds the search to `summary`, and returns its own figures as JSON.
    pub(super) fn search(&mut self, summary: &mut Summary, out: &Output) -> Result<Value, Stop> {
        match self {
            Self::Scenarios(scenarios) => scenarios.search(summary, out),
            Self::Tests(tests) => tests.search(summary, out),
        }
    }

    pub(super) fn rerun(&self, reruns: &Reruns<'_>, summary: &mut Summary) {
        match self {
            Self::Scenarios(scenarios) => scenarios.rerun(reruns, summary),
            Self::Tests(tests) => tests.rerun(reruns, summary),
        }
    }
}
