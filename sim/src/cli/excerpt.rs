//! The few lines about a cause that `check` shows without `-v`.

use raft_sim::TextStyle;
use raft_sim::internal::verdict::{Cause, Harm, Signature};
use raft_sim::internal::{advice_after_facts, quoted_facts, raftstore_findings, stall_in};
use raft_sim::recording::Recording;

const STYLE: TextStyle = TextStyle::English;

pub(crate) struct Excerpt {
    /// As the saved run shows it.
    pub(crate) cause: Cause,
    pub(crate) facts: Vec<String>,
    pub(crate) advice: Option<String>,
}

impl Excerpt {
    /// `failure` is what the test or the program has printed. Its first line is the cause's headline.
    pub(crate) fn new(cause: &Cause, recording: Option<&Recording>, failure: Option<&str>) -> Self {
        let (facts, advice) = recording.and_then(|it| explanation(cause, it)).unzip();
        let printed = failure.unwrap_or_default().lines().skip(1).map(str::trim);
        let facts = facts
            .unwrap_or_else(|| printed.filter(|it| !it.is_empty()).map(String::from).collect());
        Self { cause: cause.clone(), facts, advice }
    }
}

/// The facts and the advice that a recording has for a cause.
fn explanation(cause: &Cause, recording: &Recording) -> Option<(Vec<String>, String)> {
    let timed = |at_us, fact: &str| format!("{}  {fact}", recording.time(at_us, STYLE));
    match (&cause.signature, cause.harm, stall_in(recording)) {
        (Signature::Raftstore(rule), ..) => {
            let finding = raftstore_findings(recording).into_iter().find(|it| it.rule == *rule)?;
            Some((vec![timed(finding.moment.at_us, finding.facts)], rule.advice(STYLE).into()))
        }
        (Signature::Stall(_) | Signature::WrongMessage(..), Harm::NoProgress, Some(stall)) => {
            let row = &stall.rows[stall.chosen];
            Some((row.facts_with_places(recording), row.explanation(recording, STYLE)?.advice))
        }
        _ => {
            let finding = recording.findings().get(cause.finding?)?;
            let facts = quoted_facts(recording, finding).into_iter();
            let facts = facts.map(|fact| timed(fact.at_us, &fact.with_place()));
            Some((facts.collect(), advice_after_facts(recording, finding)))
        }
    }
}
