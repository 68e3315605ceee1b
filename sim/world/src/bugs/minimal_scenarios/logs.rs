//! Appends, conflicts, commit indices.

use raft_model::invariants::Invariant::{
    CommitDurability, CommitRule, Convergence, ElectionSafety, LogMatching, Monotonicity, Outbox,
    StateMachineSafety,
};
use raft_model::scenario::{CrashPoint, DiskFault, LinkFault, Links};

use super::builder::{ScenarioBuilder, exactly};
use super::{MinimalScenario, minimal};

pub(super) const SCENARIOS: &[MinimalScenario] = &[
    minimal(1, CommitRule, older_term),
    minimal(8, CommitDurability, an_append_comes_twice),
    minimal(9, StateMachineSafety, a_tail_beyond_the_append),
    minimal(10, StateMachineSafety, a_deposed_leader),
    minimal(14, ElectionSafety, a_leader_that_hears_nothing),
    minimal(15, CommitDurability, two_tails),
    minimal(16, CommitDurability, a_rejection),
    minimal(18, CommitDurability, a_slow_disk),
    minimal(23, StateMachineSafety, a_deposed_leader),
    minimal(24, Outbox, a_missed_entry),
    minimal(25, LogMatching, another_term_at_the_same_index),
    minimal(32, CommitDurability, an_acknowledgement_comes_late),
    minimal(43, CommitDurability, the_second_of_three),
    minimal(54, Convergence, a_lost_append),
    minimal(27, Convergence, peer_that_missed_two_terms),
    minimal(78, LogMatching, an_older_entry_wins),
    minimal(83, Monotonicity, a_rejection_comes_twice),
    minimal(84, CommitDurability, a_write_on_two_of_five),
    minimal(85, Convergence, one_answer_for_several_writes),
];

/// n1 is cut off with a write that no other peer has, and n2 leads the next term.
fn a_deposed_leader() -> ScenarioBuilder {
    deposed(ScenarioBuilder::of(3)).at(600).heal()
}

fn deposed(script: ScenarioBuilder) -> ScenarioBuilder {
    script.at(100).campaign(1).at(300).partition(&[1]).put(1, "x", "unheard").at(400).campaign(2)
}

fn older_term() -> ScenarioBuilder {
    ScenarioBuilder::of(3)
        .with(|settings| settings.append_bytes_max = 1)
        .at(100)
        .campaign(1)
        .at(300)
        .put_and_crash(1)
        .at(400)
        .restart(1)
        .campaign(1)
}

fn an_append_comes_twice() -> ScenarioBuilder {
    let again = LinkFault::Replay { permille: 1_000, delay: exactly(23) };
    ScenarioBuilder::of(2)
        .at(100)
        .campaign(1)
        .at(300)
        .link(Links::One { from: 1, to: 2 }, again)
        .put(1, "x", "one")
        .at(305)
        .put(1, "x", "two")
}

fn another_term_at_the_same_index() -> ScenarioBuilder {
    deposed(ScenarioBuilder::of(3)).at(500).campaign(3).at(600).heal()
}

fn peer_that_missed_two_terms() -> ScenarioBuilder {
    ScenarioBuilder::of(3)
        .quick_elections()
        // Each attempt is answered at once, and each answer leads to the next attempt.
        .with(|settings| settings.latency = exactly(100))
        .at(100)
        .partition(&[1])
        .campaign(2)
        .at(450)
        .campaign(3)
        .at(800)
        .heal_all()
}

/// The first write reaches all peers, but n1 gets no acknowledgement. Its later writes reach no
/// other peer.
fn writes_of_a_cut_off_leader(unheard: &[&str]) -> ScenarioBuilder {
    let script = ScenarioBuilder::of(3)
        .with(|settings| settings.append_bytes_max = 1)
        .at(100)
        .campaign(1)
        .at(300)
        .put(1, "x", "heard")
        .at(325)
        .partition(&[1]);
    let script = unheard.iter().fold(script, |script, key| script.put(1, key, "unheard"));
    script.at(400).campaign(2).at(500).campaign(3)
}

fn a_tail_beyond_the_append() -> ScenarioBuilder {
    writes_of_a_cut_off_leader(&["y"]).at(600).heal()
}

fn two_tails() -> ScenarioBuilder {
    // n3 has the vote of n2. The partition keeps the first entry of n3 from reaching n2.
    writes_of_a_cut_off_leader(&["y", "z"]).at(530).partition(&[2])
}

fn a_leader_that_hears_nothing() -> ScenarioBuilder {
    ScenarioBuilder::of(3)
        .at(100)
        .campaign(1)
        .at(300)
        .cut_links_to(1)
        .campaign(2)
        .at(400)
        .put(1, "x", "late")
}

fn a_rejection() -> ScenarioBuilder {
    ScenarioBuilder::of(2)
        .at(100)
        .campaign(1)
        .at(200)
        .partition(&[2])
        .put(1, "x", "missed")
        .at(300)
        .heal()
}

fn an_acknowledgement_comes_late() -> ScenarioBuilder {
    let back = Links::One { from: 2, to: 1 };
    ScenarioBuilder::of(5)
        .at(100)
        .campaign(1)
        .at(300)
        .partition(&[1, 2])
        .link(back, LinkFault::Clog)
        .puts(1, 2)
        .at(400)
        .crash(2)
        .campaign(3)
        .at(500)
        .partition(&[])
        .at(1_500)
        .campaign(1)
        // n1 has won the election again. Its first entry reaches only n3.
        .at(1_530)
        .partition(&[1, 2, 3])
        .at(1_600)
        .link(back, LinkFault::Burst)
}

fn the_second_of_three() -> ScenarioBuilder {
    ScenarioBuilder::of(3).at(100).campaign(2)
}

fn a_lost_append() -> ScenarioBuilder {
    ScenarioBuilder::of(3)
        .quick_elections()
        .with(|settings| settings.appends_in_flight_max = 1)
        .at(100)
        .campaign(1)
        .at(300)
        .partition(&[3])
        .put(1, "x", "lost")
        .at(400)
        .heal_all()
}

fn a_slow_disk() -> ScenarioBuilder {
    ScenarioBuilder::of(2)
        .at(100)
        .campaign(1)
        .at(300)
        .disk(1, DiskFault::Slow { sync: exactly(100) })
        .put(1, "x", "new")
}

fn a_missed_entry() -> ScenarioBuilder {
    ScenarioBuilder::of(3)
        .at(100)
        .campaign(1)
        .at(200)
        .partition(&[3])
        .put(1, "x", "missed")
        .at(300)
        .heal()
}

fn an_older_entry_wins() -> ScenarioBuilder {
    ScenarioBuilder::of(3)
        .at(100)
        .campaign(1)
        .at(300)
        .put_and_crash(1)
        .at(400)
        .campaign(2)
        // The next disk write of n2 contains its first entry as leader.
        .at(410)
        .crash_at(2, CrashPoint::AfterWrite)
        .at(500)
        .restart(1)
        .restart(2)
        // The first campaign fails, because the peers have already voted in the term of n2.
        .campaign(1)
        .campaign(1)
}

fn a_rejection_comes_twice() -> ScenarioBuilder {
    let again = LinkFault::Replay { permille: 1_000, delay: exactly(100) };
    a_rejection().link(Links::One { from: 2, to: 1 }, again)
}

fn a_write_on_two_of_five() -> ScenarioBuilder {
    ScenarioBuilder::of(5).at(100).campaign(1).at(300).partition(&[1, 2]).put(1, "x", "new")
}

fn one_answer_for_several_writes() -> ScenarioBuilder {
    ScenarioBuilder::of(2)
        .quick_elections()
        .at(100)
        .campaign(1)
        .at(300)
        .puts(1, 5)
        .at(400)
        .heal_all()
}
