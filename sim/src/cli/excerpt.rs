//! The few lines about a cause that `check` shows without `-v`.

use raft_labs::label_of;
use raft_sim::TextStyle;
use raft_sim::internal::go_test::first_own_line;
use raft_sim::internal::verdict::{Cause, Harm, Signature};
use raft_sim::internal::{
    FailedAssertion, advice_after_facts, failed_assertion, quoted_facts, raftstore_findings,
    stall_in,
};
use raft_sim::recording::Recording;

const STYLE: TextStyle = TextStyle::English;

pub(crate) struct Excerpt {
    /// As the saved run shows it.
    pub(crate) cause: Cause,
    pub(crate) facts: Vec<String>,
    pub(crate) advice: Option<String>,
    /// Set if the cause is the failure of a unit test.
    pub(crate) assertion: Option<FailedAssertion>,
}

const SLOW_TEST: &str = "if the test is only slow, raise its limit with a longer --time";

impl Excerpt {
    /// `failure` is what the test or the program has printed. Its first line is the cause's headline.
    pub(crate) fn new(cause: &Cause, recording: Option<&Recording>, failure: Option<&str>) -> Self {
        let (facts, advice) = recording.and_then(|it| explanation(cause, it)).unzip();
        let assertion = recording.and_then(failed_assertion).filter(|_| facts.is_none());
        let facts = facts.unwrap_or_else(|| match &assertion {
            // Later lines of the output are about other assertions.
            Some(assertion) if cause.is_unit_test() => {
                let is_timeout = assertion.message.starts_with("panic: ");
                let place = assertion.quote.iter().filter(|_| is_timeout);
                let place = place.map(|it| format!("still running at {}", it.place()));
                let has_short_limit = match &cause.signature {
                    Signature::UnitTest(name) => label_of(name).is_some(),
                    _ => false,
                };
                let hint = (is_timeout && has_short_limit).then(|| SLOW_TEST.to_owned());
                place.chain(hint).chain(after_headline(&assertion.message)).collect()
            }
            _ => after_headline(failure.unwrap_or_default()),
        });
        Self { cause: cause.clone(), facts, advice, assertion }
    }
}

/// The lines of a failure after its first. Of a stack, only the lab's own frames remain.
fn after_headline(failure: &str) -> Vec<String> {
    let lines = Vec::from_iter(failure.lines().skip(1).map(str::trim).filter(|it| !it.is_empty()));
    let stack = lines.iter().position(|line| line.starts_with("goroutine "));
    let (message, stack) = lines.split_at(stack.unwrap_or(lines.len()));
    let frame = |pair: &[&str]| {
        // As in `6.5840/raft.(*Raft).send(0xc000)`.
        let path = pair[0].strip_suffix(')')?.rsplit_once('(')?.0.rsplit('/').next()?;
        let function = path.split('.').skip(1).find(|part| !part.starts_with('('))?;
        Some(format!("{}, in {}", first_own_line(pair[1])?, function.replace("recStep", "Step")))
    };
    message.iter().map(|line| (*line).into()).chain(stack.windows(2).filter_map(frame)).collect()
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
