//! Visits to the whole page, with all its events in any order.
//!
//! A visit is a list of numbers, and each number draws one step from the state that it meets. So any
//! part of a visit is a visit, too, and a failure shrinks by leaving numbers out.

use std::collections::{BTreeMap, BTreeSet};
use std::ops::Range;
use std::panic::{AssertUnwindSafe, catch_unwind};
use std::sync::Mutex;
use std::thread;

use raft_model::scenario::{Command, WorldRng};

use super::browser::Machine;
use super::draw::{Draw, Step};
use super::promises::{Checked, Picture, name_of, opens_one_screen};
use super::visit::Visit;
use crate::action::{RunAction, UiAction};
use crate::event::{Event, Key, ScriptCall};
use crate::screen::{Badge, Content};
use crate::tool::Tool;

const STEPS: u64 = 200;
/// The characters of a step in a report.
const STEP_CHARS_MAX: usize = 160;

/// What random visits must meet, so that the test cannot pass for lack of cases.
const CASES: [&str; 15] = [
    "own run",
    "shared run",
    "embedded run",
    "lesson",
    "draft",
    "puzzle",
    "replay",
    "recording",
    "editor",
    "What if",
    "a phase that is not saved",
    "an observed cluster",
    "a side branch",
    "an acknowledged write",
    "three screens",
];

/// What a visit notes on its way.
#[derive(Default)]
struct Notes {
    /// None unless the steps are to be reported.
    steps: Option<Vec<String>>,
    cases: BTreeSet<&'static str>,
    /// The number of steps that were begun.
    taken: usize,
}

fn draw(machine: &Machine, seed: u64, number: u64) -> Draw<'_> {
    let mut random = WorldRng::new(seed << 16 | number);
    // A visitor stays in one tab for a while.
    let at = usize::from(machine.tabs.len() > 1 && (number / 8 % 3 == 1) != (random.below(8) == 0));
    Draw { random, machine, at, mark: format!("m{number}m"), taste: seed << 20 }
}

/// Takes the steps with these numbers. In every fourth visit a twin takes them too, by other routes.
fn visit(seed: u64, numbers: &[u64], notes: &mut Notes) -> Checked {
    let mut first = Machine::default();
    first.open_tab("?seed=1");
    let address = draw(&first, seed, STEPS).address();
    notes.steps.iter_mut().for_each(|steps| steps.push(format!("Open {address:.STEP_CHARS_MAX$}")));
    let begin = || {
        let visit = Visit::at(&address, seed);
        // A slow machine needs several frames for a seek.
        visit.machine.origin.glance_ms.set(if seed % 4 == 1 { 1.0 } else { 0.0 });
        visit
    };
    let (mut visit, mut twin) = (begin(), seed.is_multiple_of(4).then(begin));
    for &number in numbers {
        notes.taken += 1;
        let mut drawn = draw(&visit.machine, seed, number);
        let (step, at, mark) = (drawn.step(), drawn.at, drawn.mark);
        notes.steps.iter_mut().for_each(|steps| steps.push(describe(&visit.machine, at, &step)));
        if let Step::Send(Event::User(UiAction::Act(RunAction::Open(link)))) = &step {
            opens_one_screen(link)?;
        }
        visit.take(at, step, &mark)?;
        if let Some(twin) = &mut twin {
            let step = by_other_route(draw(&twin.machine, seed, number).step(), &twin.machine, at);
            twin.take(at, step, &mark)?;
            let [one, other] = [&visit, twin].map(|it| Picture::of(&it.machine.tabs[at].page));
            if one != other {
                return Err(format!("two routes to one action give one state\n{one:?}\n{other:?}"));
            }
        }
        note_cases(&visit.machine, at, &mut notes.cases);
    }
    Ok(())
}

/// The key for a control, or else the script for a control and the control for a script.
fn by_other_route(step: Step, machine: &Machine, at: usize) -> Step {
    let page = &machine.tabs[at].page;
    let (view, simulation) = (page.view(), page.simulation());
    let has_shortcuts = page.shown_lesson().is_none()
        && !matches!(page.content(), Content::WhatIf)
        && view.dialog.is_none();
    let is_up = |peer| simulation.world().node(peer).is_some_and(raft_world::hardware::Node::is_up);
    let key_of = |action: &RunAction| match action {
        _ if !has_shortcuts => None,
        RunAction::SetRunning(running) if *running != simulation.is_running() => Some(" "),
        RunAction::StepForward if !view.large && view.front_tool() != Some(Tool::Inside) => {
            Some("ArrowRight")
        }
        RunAction::GoToStart => Some("Home"),
        _ => match action.commands() {
            [Command::Crash { peer }]
                if Picture::of(page).selected_peer() == Some(*peer) && is_up(*peer) =>
            {
                Some("x")
            }
            _ => None,
        },
    };
    Step::Send(match step {
        Step::Send(Event::User(UiAction::Act(action))) => match key_of(&action) {
            Some(name) => Event::Key(Key { name: name.into(), ..Key::default() }),
            None => Event::Script(ScriptCall::Act(action)),
        },
        Step::Send(Event::Script(ScriptCall::Act(action))) => Event::User(UiAction::Act(action)),
        step => return step,
    })
}

fn note_cases(machine: &Machine, at: usize, cases: &mut BTreeSet<&'static str>) {
    let page = &machine.tabs[at].page;
    cases.insert(name_of(page.content()));
    cases.extend((page.screens().len() > 2).then_some("three screens"));
    cases.extend(match page.badge() {
        Badge::WithinEvent => Some("a phase that is not saved"),
        Badge::Observed => Some("an observed cluster"),
        Badge::SideBranch => Some("a side branch"),
        Badge::Saved { .. } => machine
            .traces
            .resolved
            .iter()
            .any(|it| it.1.is_some())
            .then_some("an acknowledged write"),
        Badge::InMemory => None,
    });
}

fn describe(machine: &Machine, at: usize, step: &Step) -> String {
    let tab = &machine.tabs[at];
    let text = match step {
        Step::Send(event) => format!("{event:?}"),
        Step::Finish { job, fails } => {
            format!("{}: {}", if *fails { "Fail" } else { "Finish" }, tab.jobs[*job])
        }
        step => format!("{step:?}"),
    };
    format!("tab {}, {}: {text:.STEP_CHARS_MAX$}", at + 1, name_of(tab.page.content()))
}

/// The broken promise. A panic of the page is one, too.
fn failure(seed: u64, numbers: &[u64], notes: &mut Notes) -> Option<String> {
    catch_unwind(AssertUnwindSafe(|| visit(seed, numbers, notes)))
        .unwrap_or_else(|_| Err("nothing panics".into()))
        .err()
}

/// Leaves out as many steps as it can while the same promise breaks, and tells the rest.
fn shrunk(seed: u64, mut numbers: Vec<u64>, broken: &str) -> String {
    let promise = |text: &str| {
        text.lines().next().unwrap_or_default().replace(|c: char| c.is_ascii_digit(), "")
    };
    let still_fails = |numbers: &[u64]| {
        failure(seed, numbers, &mut Notes::default())
            .is_some_and(|it| promise(&it) == promise(broken))
    };
    let mut size = numbers.len().div_ceil(2);
    while size > 0 {
        let (before, mut from) = (numbers.len(), 0);
        while from < numbers.len() {
            let rest = [&numbers[..from], &numbers[numbers.len().min(from + size)..]].concat();
            if still_fails(&rest) { numbers = rest } else { from += size }
        }
        size = if size == 1 && numbers.len() < before { 1 } else { size / 2 };
    }
    let mut notes = Notes { steps: Some(Vec::new()), ..Notes::default() };
    let broken = failure(seed, &numbers, &mut notes).unwrap_or_default();
    format!("visit {seed} breaks: {broken}\n  {}", notes.steps.unwrap_or_default().join("\n  "))
}

/// Makes these visits on all cores. Reports the first for each broken promise. Returns the cases met.
fn check(seeds: Range<u64>) -> BTreeSet<&'static str> {
    let (seeds, found) = (Mutex::new(seeds), Mutex::new((BTreeSet::new(), BTreeMap::new())));
    let numbers = Vec::from_iter(0..STEPS);
    let work = || {
        for seed in std::iter::from_fn(|| seeds.lock().unwrap().next()) {
            let mut notes = Notes::default();
            let broken = failure(seed, &numbers, &mut notes);
            let (cases, failures) = &mut *found.lock().unwrap();
            cases.append(&mut notes.cases);
            if let Some(broken) = broken {
                let promise = broken
                    .lines()
                    .next()
                    .unwrap_or_default()
                    .replace(|c: char| c.is_ascii_digit(), "");
                failures.entry(promise).or_insert((seed, notes.taken, broken));
            }
        }
    };
    let cores = thread::available_parallelism().map_or(1, usize::from);
    thread::scope(|scope| (0..cores).for_each(|_| drop(scope.spawn(work))));
    let (cases, failures) = found.into_inner().unwrap();
    let reports: Vec<_> = failures
        .values()
        .map(|(seed, taken, broken)| shrunk(*seed, numbers[..*taken].into(), broken))
        .collect();
    assert!(reports.is_empty(), "{}", reports.join("\n\n"));
    cases
}

#[test]
fn a_few_random_visits_keep_the_promises_of_the_page() {
    assert!(check(0..8).len() > CASES.len() / 2);
}

/// In the first, a cluster is deleted while another tab takes it. The second selects a key twice.
/// In the third, a tab crashes after it has left the run of an unsent text.
#[test]
fn rare_visits_keep_the_promises_of_the_page() {
    for seed in [22_521, 35_852, 251] {
        check(seed..seed + 1);
    }
}

/// `PAGE_VISITS=0..50000` selects the seeds.
#[test]
#[ignore = "slow: cargo xtask test slow"]
fn random_visits_meet_every_screen_and_keep_the_promises_of_the_page() {
    let seeds = std::env::var("PAGE_VISITS").unwrap_or_else(|_| "0..200".into());
    let (from, to) = seeds.split_once("..").unwrap();
    let cases = check(from.parse().unwrap()..to.parse().unwrap());
    assert_eq!(CASES.into_iter().filter(|case| !cases.contains(case)).collect::<Vec<_>>(), [""; 0]);
}
