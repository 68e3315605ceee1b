//! The end of a check: its JSON, and the data of its last screen.

use raft_checker::driver::Directed;
use raft_checker::verdict::{Cause, Gap, Signature, TestResult};
use serde_json::{Value, json};

use super::{Checker, is_usual_in_unit_tests};
use crate::check::known::{Reproducer, file_stem};
use crate::check::score::Score;
use crate::check::screen::{Explained, Races, Screen};
use crate::check::search::Command;
use crate::check::tracker::{Run, Status, Tracker};
use crate::summary::{Listed, about_own_test};

impl Checker<'_> {
    fn races(&self) -> Races {
        let tracker = self.tracker.borrow();
        let all = || tracker.runs.iter().filter(|it| it.command == Command::Race);
        let passed = all().filter(|it| it.outcome.result == Some(TestResult::Passed));
        // A scenario can show a race, too.
        let has_race = |run: &&Run| run.outcome.observation.causes.iter().any(Cause::is_race);
        let others = tracker.runs.iter().filter(|it| it.command != Command::Race).filter(has_race);
        let (runs, unfinished) = (
            all().chain(others).count() as u64,
            passed.filter(|it| !it.outcome.observation.is_complete).count(),
        );
        let found = tracker.found.iter().filter(|it| it.cause.is_race());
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

    /// Returns true if no invariant could be checked in the runs that were asked for.
    fn has_only_testers_verdict(&self) -> bool {
        let (runs, gaps) = (&self.tracker.borrow().runs, Gap::all_in(&self.summary.coverage));
        let are_unit_tests = runs.iter().all(|it| self.unit_tests.contains(&it.outcome.name));
        let are_races = runs.iter().all(|it| it.command == Command::Race);
        let has_usual_gaps = !gaps.is_empty() && gaps.iter().all(is_usual_in_unit_tests);
        !runs.is_empty() && (are_races || are_unit_tests && has_usual_gaps)
    }

    pub(super) fn report(mut self) -> u8 {
        self.summary.is_unrecorded = self.has_only_testers_verdict();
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
        summary.file_stems =
            found.iter().map(|it| (it.cause.signature.clone(), file_stem(&it.name))).collect();
        let (runs, early_ends, notes) =
            (summary.runs, summary.early_ends.clone(), summary.coverage.notes.clone());
        let extent = code.extent() + summary.judge();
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
        let explained = explained(&conclusion.listed, &tracker);
        let shown = conclusion.listed.get(explained.shown);
        let found_in =
            shown.map(|it| situation_of(&it.excerpt.cause, &tracker)).unwrap_or_default();
        if let Some(file) = shown.and_then(|it| it.file.as_deref()) {
            out.open_instead(file);
        }
        mark_failures_under_detector(&mut conclusion.listed, &tracker);
        let not_reached = not_reached_in(&results);
        let mut json = conclusion.json.take();
        (json["causes"], json["searches"]) = (json!(conclusion.causes), results.into());
        (json["fixed"], json["not_seen"]) = (json!(fixed), json!(not_seen));
        (json["course_tests"], json["races"]) = (score.json(), json!(races));
        json["part"] = json!(code.progress.reached());
        out.tell(&json);
        let (fixed, not_seen) = (fixed.len(), not_seen.len());
        let screen = Screen {
            code,
            conclusion,
            names,
            explained,
            extent,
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

/// Chooses the causes to explain. They are listed by harm.
fn explained(listed: &[Listed], tracker: &Tracker) -> Explained {
    let cause = |at: &usize| &listed[*at].excerpt.cause;
    let (mut failing, others): (Vec<_>, Vec<_>) =
        (0..listed.len()).partition(|at| fails_plain_test(&listed[*at], tracker));
    failing.sort_by_key(|at| !cause(at).is_explained());
    let order = [&failing[..], &others].concat();
    let first_test = tracker.failed_unit_tests().next().map(|(_, it)| &it.cause.signature);
    let unit_test = order.iter().copied().find(|at| Some(&cause(at).signature) == first_test);
    let shown = unit_test.or(order.first().copied()).unwrap_or(0);
    let best_diagnosis = |all: &[usize]| {
        let all = all.iter().filter(|at| cause(at).is_explained() && Some(**at) != unit_test);
        // Only the detector's races may be harmless. A shared request has changed a message.
        let is_of_detector = |at| matches!(cause(at).signature, Signature::Race(_));
        let best = all.min_by_key(|at| (**at != shown, is_of_detector(*at)));
        best.copied().filter(|at| *at != shown)
    };
    let diagnoses = [&others, &failing].into_iter().filter_map(|it| best_diagnosis(it)).collect();
    let others = order.into_iter().filter(|at| *at != shown).collect();
    Explained { shown, is_printed: unit_test.is_some(), diagnoses, others }
}

/// Returns true if the cause fails a test of the course without the race detector.
fn fails_plain_test(listed: &Listed, tracker: &Tracker) -> bool {
    listed.failed_test.is_some() && tracker.is_found_by(Command::Stress, &listed.excerpt.cause)
}

/// The score counts only the runs without the race detector, so it may show such a test as passed.
fn mark_failures_under_detector(listed: &mut [Listed], tracker: &Tracker) {
    for listed in listed.iter_mut().filter(|it| !fails_plain_test(it, tracker)) {
        listed.failed_test.iter_mut().for_each(|test| *test += " with -race");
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
        Err(_) => about_own_test(&test).unwrap_or(test),
    }
}
