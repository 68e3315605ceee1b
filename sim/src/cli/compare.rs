//! The command `compare`: compares a run with a second run in which one setting is changed.

use crate::simulated_verdict::of_judged;
use raft_checker::verdict;
use raft_model::scenario::{Reads, Scenario, ScenarioError};
use raft_world::judge::Verdict;
use raft_world::sharing::SharedRun;
use raft_world::timeline::Timeline;
use raft_world::timeline::comparison::{Comparison, Divergence, EventSummary, SettingChange};
use raft_world::{EventKind, World};
use serde_json::{Value, json};

use crate::args::{CompareArgs, SeedOptions};
use crate::files::{self, SelectedRun};
use crate::output::{Output, seconds};
use crate::run::judged;

/// The runs advance in steps of this length, so that no event is dropped from memory before it is
/// compared.
const STEP_US: u64 = 100_000;

pub(crate) fn compare(args: &CompareArgs, out: &Output) -> Result<u8, String> {
    let SelectedRun { scenario, trial, moment_us } = files::selected_run(&args.which)?;
    let out = &out.with_moment(moment_us);
    let changes =
        if args.with.is_empty() { SettingChange::all(&scenario) } else { args.with.clone() };
    let refuse = |change, error: ScenarioError| format!("{change}: {error}");
    for &change in &changes {
        World::validate_scenario(&change.apply_to(&scenario))
            .map_err(|error| refuse(change, error))?;
    }
    let first = judged(&scenario, &trial, moment_us, out)?;
    out.say_judged(&first, &args.which.words());
    let mut verdicts = vec![of_judged(&first)];
    let mut others = Vec::new();
    // Compare only up to the end of the scenario. The judge runs on after that time, but only to
    // check the recovery.
    let end_us = SharedRun::from(scenario.clone()).end_us().max(moment_us.unwrap_or(0));
    for change in changes {
        let changed = change.apply_to(&scenario);
        let bug = changed.bug.and_then(raft_world::bugs::Bug::by_id);
        let verdict = judged(
            &changed,
            &files::trial(&SeedOptions { bug, ..args.which.drawn.clone() })?,
            moment_us,
            out,
        )?;
        let found = divergence(&scenario, change, end_us).map_err(|error| refuse(change, error))?;
        out.say(&format!("\nwith {change}:"));
        say_divergence(found.as_ref(), end_us, out);
        out.say_judged(&verdict, "");
        if let Some(limit) = limit_of_raft(change).filter(|_| verdict.violation.is_some()) {
            out.say(&format!("this is not necessarily a bug: {limit}"));
        }
        verdicts.push(of_judged(&verdict));
        others.push(other_json(change, found.as_ref(), &verdict, out));
    }
    out.tell(&json!({ "run": out.verdict(&first), "others": others }));
    Ok(verdict::Verdict::worst_of(verdicts).exit_code())
}

/// The assumption of Raft that the change may break, if there is one.
fn limit_of_raft(change: SettingChange) -> Option<&'static str> {
    match change {
        SettingChange::Latency(_) | SettingChange::ElectionTimeout(_) => {
            Some("Raft requires message latency to be well below its timeouts")
        }
        SettingChange::Loss(_) => Some("Raft needs most of its messages to arrive"),
        SettingChange::Reads(Reads::Lease) => {
            Some("leases require clocks that run at the same rate")
        }
        _ => None,
    }
}

/// The first event up to `end_us` that differs between the runs with and without the change.
fn divergence(
    scenario: &Scenario,
    change: SettingChange,
    end_us: u64,
) -> Result<Option<Divergence>, ScenarioError> {
    let mut timeline = Timeline::new(World::new(scenario)?);
    let mut comparison = Comparison::new(&timeline, change)?;
    let mut now_us = timeline.world().now_us();
    while now_us < end_us && comparison.divergence().is_none() {
        now_us = end_us.min(now_us + STEP_US);
        timeline.run_until(now_us, || true);
        comparison.follow(&timeline, || true);
    }
    Ok(comparison.divergence().cloned())
}

fn say_divergence(found: Option<&Divergence>, end_us: u64, out: &Output) {
    let Some(Divergence { event, here, there }) = found else {
        return out.say(&format!("the runs are identical for the first {:.3} s", seconds(end_us)));
    };
    out.say(&format!("the runs diverge at event {event}"));
    for (name, summary) in [("without", here), ("with", there)] {
        let text = summary.as_ref().map_or("no such event".into(), told);
        out.say(&format!("  {name:<7} {text}"));
    }
}

fn told(summary: &EventSummary) -> String {
    let EventSummary { at_us, kind, peer, sent } = summary;
    let mut text = format!("{:.6} s ", seconds(*at_us));
    if *peer != 0 {
        text += &format!("n{peer}: ");
    }
    text += event_words(*kind);
    for (kind, receivers) in sent {
        let receivers: Vec<_> = receivers.iter().map(|id| format!("n{id}")).collect();
        let kind = kind.map_or("a snapshot chunk", |kind| kind.as_str_name());
        text += &format!("; sends {kind} to {}", receivers.join(", "));
    }
    text
}

fn event_words(kind: EventKind) -> &'static str {
    match kind {
        EventKind::Tick => "the clock ticks",
        EventKind::Arrival => "a message arrives or is lost",
        EventKind::Synced => "a write becomes durable",
        EventKind::Flush => "the disk syncs earlier writes",
        EventKind::Asked => "a request arrives",
        EventKind::Answered => "a client receives a reply",
        EventKind::Impatience => "a client attempt times out",
        EventKind::Deadline => "a client gives up",
        EventKind::Retry => "a client retries",
        EventKind::Command => "a command runs",
        EventKind::RuleEnd => "a filter expires",
        EventKind::RegularWrite => "the background client writes",
        EventKind::Recorded => "a recorded change",
    }
}

fn other_json(
    change: SettingChange,
    found: Option<&Divergence>,
    verdict: &Verdict,
    out: &Output,
) -> Value {
    let difference = found.map(|Divergence { event, here, there }| {
        json!({ "event": event, "without": here.as_ref().map(told), "with": there.as_ref().map(told) })
    });
    json!({ "change": change.to_string(), "difference": difference, "run": out.verdict(verdict) })
}
