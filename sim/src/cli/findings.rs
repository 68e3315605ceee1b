//! Prints the verdict on a recording.

use raft_sim::recording::{Content, Finding, Recording};
use raft_sim::{Invariant, TextStyle};
use serde_json::{Value, json};

use crate::output::{Colour, Output};

const STYLE: TextStyle = TextStyle::English;

/// Prints the first broken invariant in full, and each later one in a single line. Also prints
/// which parts of the file were left out or not judged.
pub(crate) fn say(recording: &Recording, out: &Output) {
    match recording.findings() {
        [] => out.say(&out.paint(Colour::Green, "no rule that can be judged is broken")),
        [first, later @ ..] => {
            out.say(&out.paint(Colour::Red, &summary(recording, first)));
            for (seen, fact) in first.sightings.iter().zip(facts(recording, first)) {
                out.say(&printable(&format!(
                    "{:>10}  {fact}",
                    recording.time(seen.moment.at_us, STYLE)
                )));
            }
            out.say(&format!("The rule: {}", first.violation.invariant.statement()));
            out.say(&format!("Where to look: {}", first.symptom.where_to_look(STYLE)));
            for finding in later {
                out.say(&format!("later: {}", summary(recording, finding)));
            }
        }
    }
    if recording.is_staged() {
        out.say("not judged: clusters in which the test plays a peer's part itself");
    }
    for problem in recording.problems() {
        out.say(&out.paint(Colour::Yellow, &printable(&problem.to_string())));
    }
}

/// A finding in one line.
pub(crate) fn summary(recording: &Recording, finding: &Finding) -> String {
    let time = recording.time(finding.moment().at_us, STYLE);
    format!("{} ({}, at {time})", recording.headline(finding, STYLE), finding.violation.invariant)
}

/// Prints the invariants that were not judged, and why.
pub(crate) fn say_unjudged(recording: &Recording, out: &Output) {
    let mut groups: Vec<(Content, Vec<&str>)> = Vec::new();
    for invariant in Invariant::ALL {
        let Some(missing) = recording.missing_for(invariant) else { continue };
        match groups.iter_mut().find(|(content, _)| *content == missing) {
            Some((_, invariants)) => invariants.push(invariant.name()),
            None => groups.push((missing, vec![invariant.name()])),
        }
    }
    for (missing, invariants) in groups {
        out.say(&format!("not judged without {}: {}", missing.name(STYLE), invariants.join(", ")));
    }
}

pub(crate) fn say_how_to_open(file: &str, out: &Output) {
    out.say(&format!("see it: open {} and drop {file} on the page", out.page()));
}

/// The verdict as JSON. Peers have the user's numbers.
pub(crate) fn json(recording: &Recording) -> Value {
    let violation = |finding: &Finding| {
        let ([before, now], violation) = (facts(recording, finding), &finding.violation);
        json!({
            "invariant": violation.invariant.id(),
            "name": violation.invariant.name(),
            "at_us": violation.at_us,
            "peer": (violation.peer != 0).then(|| recording.number_of(violation.peer)),
            "headline": recording.headline(finding, STYLE),
            "before": before,
            "now": now,
        })
    };
    let unjudged =
        Invariant::ALL.into_iter().filter(|invariant| recording.missing_for(*invariant).is_some());
    json!({
        "peers": recording.header().peers,
        "events": recording.events().len(),
        "passed": recording.test_result().map(|(passed, _)| passed),
        "violations": recording.findings().iter().map(violation).collect::<Vec<_>>(),
        "not_judged": unjudged.map(Invariant::id).collect::<Vec<_>>(),
        "problems": recording.problems().iter().map(ToString::to_string).collect::<Vec<_>>(),
    })
}

fn facts(recording: &Recording, finding: &Finding) -> [String; 2] {
    finding.violation.evidence.each_ref().map(|fact| fact.in_english(recording))
}

/// Replaces control characters by spaces, so that text from a file cannot control the terminal.
pub(crate) fn printable(text: &str) -> String {
    text.replace(char::is_control, " ")
}
