//! Reads, leases, sessions.

use raft_model::invariants::Invariant::{AcknowledgedWrites, ExactlyOnce, ReadFreshness};
use raft_model::scenario::{ClientFault, ClockFault, DiskFault, LinkFault, Links, Op, Reads};

use super::builder::{ScenarioBuilder, exactly};
use super::{MinimalScenario, minimal};

pub(super) const SCENARIOS: &[MinimalScenario] = &[
    minimal(11, ReadFreshness, a_new_leader_is_asked),
    minimal(12, ReadFreshness, a_minority_is_asked),
    minimal(13, ReadFreshness, a_slow_clock),
    minimal(22, ExactlyOnce, a_write_comes_twice),
    minimal(30, ReadFreshness, a_slow_state_machine),
    minimal(31, ReadFreshness, a_second_read),
    minimal(72, ReadFreshness, an_answer_of_an_earlier_term),
    minimal(73, ReadFreshness, voters_restart_in_a_lease),
    minimal(77, ExactlyOnce, a_copy_after_the_next_write),
    minimal(79, ReadFreshness, a_second_read),
    minimal(80, ReadFreshness, one_write_is_not_applied),
    minimal(86, ReadFreshness, a_transfer_of_an_earlier_term),
    minimal(89, AcknowledgedWrites, a_write_after_a_lost_one),
];

fn a_new_leader_is_asked() -> ScenarioBuilder {
    ScenarioBuilder::of(3)
        .at(100)
        .campaign(1)
        .at(300)
        .put(1, "x", "new")
        // The followers have acknowledged the write, but will not learn that it is committed.
        .at(333)
        .cut_links_from(1)
        .at(400)
        .campaign(2)
        // The first entry of n2 is lost.
        .at(430)
        .partition(&[2])
        .at(440)
        .heal()
        .get(2, "x")
}

fn a_minority_is_asked() -> ScenarioBuilder {
    ScenarioBuilder::of(5)
        .at(100)
        .campaign(1)
        .at(300)
        .partition(&[1, 2])
        .campaign(3)
        .at(500)
        .get(1, "x")
}

fn a_slow_clock() -> ScenarioBuilder {
    ScenarioBuilder::of(3)
        .with(|settings| (settings.reads, settings.check_quorum) = (Reads::Lease, true))
        // A peer that has just started may not vote for one election time-out.
        .at(2_560)
        .campaign(1)
        .at(3_300)
        .clock(1, ClockFault::Rate { permille: 100 })
        .partition(&[1])
        // The leases that n1 relies on have now expired on the followers.
        .at(5_700)
        .campaign(2)
        .at(5_900)
        .get(1, "x")
}

fn a_write_comes_twice() -> ScenarioBuilder {
    ScenarioBuilder::of(3)
        .with(|settings| settings.sessions = true)
        .at(100)
        .campaign(1)
        .at(300)
        .clients(ClientFault::Duplicate { permille: 1_000 })
        .put(1, "x", "once")
}

fn a_slow_state_machine() -> ScenarioBuilder {
    ScenarioBuilder::of(3)
        .with(|settings| settings.apply_bytes_max = 1)
        .at(100)
        .campaign(1)
        .at(300)
        .puts(1, 6)
        // The writes are committed, and n1 applies them one by one. Before the read, n1 confirms
        // that it still leads.
        .at(327)
        .get(1, "k6")
        .at(339)
        .disk(1, DiskFault::Slow { sync: exactly(200) })
}

fn a_second_read() -> ScenarioBuilder {
    let to_n1 = Links::Into { peer: 1 };
    ScenarioBuilder::of(3)
        .at(100)
        .campaign(1)
        .at(300)
        .link(to_n1, LinkFault::Clog)
        .get(1, "x")
        .at(400)
        .campaign(2)
        .at(600)
        .get(1, "x")
        .at(700)
        .link(to_n1, LinkFault::Burst)
}

fn an_answer_of_an_earlier_term() -> ScenarioBuilder {
    let back = Links::One { from: 2, to: 1 };
    ScenarioBuilder::of(3)
        .at(100)
        .campaign(1)
        .at(300)
        .link(back, LinkFault::Clog)
        .get(1, "x")
        .at(400)
        .campaign(3)
        .at(500)
        .campaign(1)
        .at(600)
        .campaign(2)
        .at(700)
        // Otherwise n3 would tell n1 of the later term.
        .link(Links::One { from: 3, to: 1 }, LinkFault::Cut)
        .get(1, "x")
        .at(800)
        .link(back, LinkFault::Burst)
}

fn voters_restart_in_a_lease() -> ScenarioBuilder {
    ScenarioBuilder::of(3)
        .with(|settings| (settings.reads, settings.check_quorum) = (Reads::Lease, true))
        .at(100)
        .campaign(1)
        .at(1_000)
        .partition(&[1])
        .crash(2)
        .restart(2)
        .crash(3)
        .restart(3)
        .campaign(2)
        .at(1_200)
        .get(1, "x")
}

fn a_copy_after_the_next_write() -> ScenarioBuilder {
    ScenarioBuilder::of(3)
        .with(|settings| settings.sessions = true)
        .at(100)
        .campaign(1)
        .at(300)
        .clients(ClientFault::Replay { permille: 1_000, delay: exactly(500) })
        .put(1, "x", "one")
        .put(1, "x", "two")
}

fn one_write_is_not_applied() -> ScenarioBuilder {
    ScenarioBuilder::of(3)
        .with(|settings| settings.apply_bytes_max = 1)
        .at(100)
        .campaign(1)
        .at(300)
        .puts(1, 6)
        .at(327)
        .get(1, "k6")
        .at(339)
        .disk(1, DiskFault::Slow { sync: exactly(200) })
}

fn a_transfer_of_an_earlier_term() -> ScenarioBuilder {
    let to_n2 = Links::One { from: 1, to: 2 };
    ScenarioBuilder::of(3)
        .with(|settings| (settings.reads, settings.check_quorum) = (Reads::Lease, true))
        // A peer that has just started may not vote for one election time-out.
        .at(2_560)
        .campaign(1)
        .at(2_800)
        .link(to_n2, LinkFault::Clog)
        .ask(1, Op::TransferLeader { to: 2 })
        .at(2_900)
        .ask(1, Op::TransferLeader { to: 3 })
        .at(3_600)
        .partition(&[3])
        .link(to_n2, LinkFault::Burst)
        .at(3_800)
        .get(3, "x")
}

fn a_write_after_a_lost_one() -> ScenarioBuilder {
    ScenarioBuilder::of(3)
        .with(|settings| (settings.sessions, settings.client_deadline_us) = (true, 1_000_000))
        .at(100)
        .campaign(1)
        .at(300)
        .put(1, "x", "one")
        .at(500)
        .clients(ClientFault::Loss { permille: 1_000 })
        .put(1, "x", "lost")
        .at(1_600)
        .clients(ClientFault::Loss { permille: 0 })
        .put(1, "x", "two")
}
