//! Scenarios for bugs in a store's execution of commands, its answers and its data.

use super::builder::ScenarioBuilder;
use super::{MinimalScenario, minimal};
use crate::invariants::Invariant::{AcknowledgedWrites, ExactlyOnce, Linearizability};
use crate::scenario::Op;
use crate::scenario::faults::ClientFault;

pub(super) const SCENARIOS: &[MinimalScenario] = &[
    minimal(
        58,
        Linearizability,
        a_batch_is_read,
        "A client writes two keys at once, and is told that both are written. Then it reads the \
         second: it holds nothing.",
    ),
    minimal(
        59,
        Linearizability,
        a_range_before_a_key,
        "A client deletes the keys before x. The range ends without its end, so x stays and \
         nothing is deleted. Who takes the end along deletes one key.",
    ),
    minimal(
        60,
        Linearizability,
        nothing_is_deleted,
        "A client deletes all keys of an empty store, and is told that there was one.",
    ),
    minimal(
        61,
        Linearizability,
        a_short_scan,
        "The store holds two keys, and a client asks for one pair. It gets both.",
    ),
    minimal(
        62,
        Linearizability,
        an_empty_value,
        "A client writes an empty value and reads it. An empty value is a value: to be told that \
         there is no such key is another answer.",
    ),
    minimal(
        63,
        Linearizability,
        a_comparison_fails,
        "A client expects another value than x holds, so nothing is swapped. It is to be told what \
         x holds, and is told that there is no x.",
    ),
    minimal(
        64,
        ExactlyOnce,
        an_answer_is_repeated,
        "The network brings a client's write twice. It is executed once, and both copies get the \
         same answer. A store that did not keep it answers the second with nothing, and if the \
         first answer is lost, the client never hears of its write.",
    ),
    minimal(
        65,
        AcknowledgedWrites,
        a_write_is_replaced,
        "n1 is cut off with a write that nobody else has, while n2 is elected and commits an entry \
         in its place. Back among the others n1 sees that, and must not say that the write is \
         done.",
    ),
    minimal(
        66,
        ExactlyOnce,
        a_replaced_write_is_answered,
        "n1 is cut off with a write that nobody else has, while n2 is elected and commits an entry \
         in its place. Back among the others n1 knows that the write is lost, and owes its client \
         an answer.",
    ),
    minimal(
        67,
        AcknowledgedWrites,
        a_key_is_deleted,
        "A client writes a key and deletes it. If the disk keeps it, the key is there again after \
         the next start.",
    ),
];

/// n1 leads three peers.
fn one_leads() -> ScenarioBuilder {
    ScenarioBuilder::of(3).at(100).campaign(1).at(300)
}

fn put(key: &str) -> Op {
    Op::Put { key: key.into(), value: "new".into() }
}

fn a_batch_is_read() -> ScenarioBuilder {
    one_leads().ask(1, Op::Batch { ops: vec![put("x"), put("y")] }).at(500).get(1, "y")
}

fn a_range_before_a_key() -> ScenarioBuilder {
    let range = Op::DeleteRange { start: String::new(), end: "x".into() };
    one_leads().put(1, "x", "new").at(500).ask(1, range)
}

fn nothing_is_deleted() -> ScenarioBuilder {
    one_leads().ask(1, Op::DeleteRange { start: String::new(), end: String::new() })
}

fn a_short_scan() -> ScenarioBuilder {
    let scan = Op::Scan { start: String::new(), end: String::new(), limit: 1 };
    one_leads().puts(1, 2).at(500).ask(1, scan)
}

fn an_empty_value() -> ScenarioBuilder {
    one_leads().put(1, "x", "").at(500).get(1, "x")
}

fn a_comparison_fails() -> ScenarioBuilder {
    let swap = Op::Cas { key: "x".into(), expected: Some("old".into()), new: None };
    one_leads().put(1, "x", "new").at(500).ask(1, swap)
}

fn an_answer_is_repeated() -> ScenarioBuilder {
    one_leads()
        .with(|settings| settings.sessions = true)
        .clients(ClientFault::Duplicate { permille: 1_000 })
        .put(1, "x", "once")
}

/// Only n1 has the entry of a write, and the first entry of n2 replaces that entry.
fn a_write_is_replaced() -> ScenarioBuilder {
    one_leads().partition(&[1]).put(1, "x", "unheard").at(400).campaign(2).at(500).heal()
}

fn a_replaced_write_is_answered() -> ScenarioBuilder {
    one_leads()
        .quick_elections()
        .partition(&[1])
        .put(1, "x", "unheard")
        .at(400)
        .campaign(2)
        .at(500)
        .heal_all()
}

fn a_key_is_deleted() -> ScenarioBuilder {
    one_leads().put(1, "x", "new").at(500).ask(1, Op::Delete { key: "x".into() })
}
