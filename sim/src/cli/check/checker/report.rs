//! The end of a check: its JSON, and the data of its last screen.

use raft_sim::foreign::Directed;
use raft_sim::internal::verdict::{Cause, Signature, TestResult};
use serde_json::{Value, json};

use super::Checker;
use crate::check::known::{Reproducer, file_stem};
use crate::check::score::Score;
use crate::check::screen::{Races, Screen};
use crate::check::search::Command;
use crate::check::tracker::{Status, Tracker};

impl Checker<'_> {
    fn races(&self) -> Races {
        let tracker = self.tracker.borrow();
        let all = || tracker.runs.iter().filter(|it| it.command == Command::Race);
        let passed = all().filter(|it| it.outcome.result == Some(TestResult::Passed));
        let (runs, unfinished) =
            (all().count() as u64, passed.filter(|it| !it.outcome.observation.is_complete).count());
        let found =
            tracker.found.iter().filter(|it| matches!(it.cause.signature, Signature::Race(_)));
        let reason = match self.searches.iter().any(|it| it.command == Command::Race) {
            true => "no test ran with -race",
            false => "the tests are single-threaded before part 2B",
        };
        let not_checked = self.race_obstacle.clone().or_else(|| (runs == 0).then(|| reason.into()));
        Races { unfinished, runs, found: found.count(), not_checked }
    }

    /// The names of the known causes that have this status now.
    fn retried_with(&self, status: Status) -> Vec<String> {
        let known = self.retried.iter().filter(|it| self.status_of(it) == status);
        known.map(|it| it.name.clone()).collect()
    }

    pub(super) fn report(self) -> u8 {
        let [fixed, not_seen] = [Status::Fixed, Status::NotSeen].map(|it| self.retried_with(it));
        let races = self.races();
        let Self { args, code, out, mut summary, tracker, results, listed, .. } = self;
        let tracker = tracker.borrow();
        let Tracker { found, runs, .. } = &*tracker;
        let has_run = |(command, package, name): &&(Command, String, String)| {
            runs.iter()
                .any(|it| (&it.command, &it.package, &it.outcome.name) == (command, package, name))
        };
        let selection =
            args.run.as_ref().map(|_| (listed.iter().filter(has_run).count(), listed.len()));
        let tests = listed
            .iter()
            .filter(|it| it.0 == Command::Stress && (args.selects(&it.2) || has_run(it)));
        let of_tests = runs.iter().filter(|it| it.command == Command::Stress);
        let score = Score::new(
            tests.map(|it| (&*it.1, &*it.2)),
            &Vec::from_iter(of_tests.map(|it| (&*it.package, &it.outcome))),
        );
        summary.is_unrecorded =
            !runs.is_empty() && runs.iter().all(|it| it.command == Command::Race);
        summary.file_stems =
            found.iter().map(|it| (it.cause.signature.clone(), file_stem(&it.name))).collect();
        let (runs, early_ends, notes) =
            (summary.runs, summary.early_ends.clone(), summary.coverage.notes.clone());
        out.show_status("saving the recordings".into());
        let mut conclusion = summary.conclude(args.verbose, &code.extent(), &out.for_details());
        out.clear_status();
        let named =
            Vec::from_iter(conclusion.listed.iter().map(|it| tracker.named(&it.excerpt.cause)));
        for (json, named) in conclusion.causes.iter_mut().zip(&named) {
            (json["name"], json["status"]) =
                (json!(named.map(|it| &it.name)), json!(named.map(|it| it.status.word())));
        }
        let names = named.iter().map(|named| named.map_or("", |it| &it.name)).collect();
        let first_test = tracker.failed_unit_tests().next().map(|(_, it)| &it.cause.signature);
        let causes = || conclusion.listed.iter().map(|it| &it.excerpt.cause);
        let shown = causes().position(|it| Some(&it.signature) == first_test).unwrap_or(0);
        let found_in = causes().nth(shown).map(|it| situation_of(it, &tracker)).unwrap_or_default();
        if let Some(file) = conclusion.listed.get(shown).and_then(|it| it.file.as_deref()) {
            out.open_instead(file);
        }
        let not_reached = not_reached_in(&results);
        let mut json = conclusion.json.take();
        (json["causes"], json["searches"]) = (json!(conclusion.causes), results.into());
        (json["fixed"], json["not_seen"]) = (json!(fixed), json!(not_seen));
        (json["course_tests"], json["races"]) = (score.json(), json!(races));
        json["part"] = json!(code.progress.reached());
        out.tell(&json);
        let (fixed, not_seen) = (fixed.len(), not_seen.len());
        let notes = Vec::from_iter(notes);
        let screen = Screen {
            code,
            conclusion,
            names,
            shown,
            found_in,
            not_reached,
            score,
            races,
            runs,
            fixed,
            not_seen,
            selection,
            early_ends,
            notes,
        };
        screen.say(args.verbose, out);
        screen.conclusion.verdict.exit_code()
    }
}

fn not_reached_in(searches: &[Value]) -> Vec<String> {
    let names = searches.iter().filter_map(|it| it["not_reached"].as_array()).flatten();
    names.filter_map(Value::as_str).map(String::from).collect()
}

/// The test or scenario that shows a cause most reliably.
fn situation_of(cause: &Cause, tracker: &Tracker) -> String {
    let Some(Reproducer { command, test, .. }) = tracker.reproducers(cause).into_iter().next()
    else {
        return String::new();
    };
    match Directed::named(&test) {
        Ok(scenario) => format!("{test}: {}", scenario.about),
        Err(_) if command == Command::Peers => "a run with random faults".into(),
        Err(_) => test,
    }
}
