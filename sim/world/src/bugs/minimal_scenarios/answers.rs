//! Scenarios for bugs in a store's execution of commands, its answers and its data.

use raft_model::invariants::Invariant::{AcknowledgedWrites, ExactlyOnce, Linearizability};
use raft_model::scenario::{ClientFault, Op};

use super::builder::ScenarioBuilder;
use super::{MinimalScenario, minimal};

pub(super) const SCENARIOS: &[MinimalScenario] = &[
    minimal(58, Linearizability, a_batch_is_read),
    minimal(59, Linearizability, a_range_before_a_key),
    minimal(60, Linearizability, nothing_is_deleted),
    minimal(61, Linearizability, a_short_scan),
    minimal(62, Linearizability, an_empty_value),
    minimal(63, Linearizability, a_comparison_fails),
    minimal(64, ExactlyOnce, an_answer_is_repeated),
    minimal(65, AcknowledgedWrites, a_write_is_replaced),
    minimal(66, ExactlyOnce, a_replaced_write_is_answered),
    minimal(67, AcknowledgedWrites, a_key_is_deleted),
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
