//! Reads, leases, sessions.

use super::builder::{ScenarioBuilder, exactly};
use super::{MinimalScenario, minimal};
use crate::invariants::Invariant::{AcknowledgedWrites, ExactlyOnce, ReadFreshness};
use crate::scenario::faults::{ClientFault, ClockFault, DiskFault, LinkFault, Links};
use crate::scenario::{Op, Reads};

pub(super) const SCENARIOS: &[MinimalScenario] = &[
    minimal(
        11,
        ReadFreshness,
        a_new_leader_is_asked,
        "n1 acknowledges a write and falls silent before the others hear that it is committed. n2 is \
         elected: it has the write, but does not know so before an entry of its own is committed. A \
         read that does not wait for that sees the state without the write.",
    ),
    minimal(
        12,
        ReadFreshness,
        a_minority_is_asked,
        "n1 and n2 are cut off from the others, who elect n3 and commit its first entry. n1 \
         still believes that it leads. If one answer to a heartbeat is enough, it serves a read \
         without that entry, and without any write that may follow.",
    ),
    minimal(
        13,
        ReadFreshness,
        a_slow_clock,
        "The clock of n1 runs ten times slower than the others'. n1 is cut off, and after an \
         election time-out n2 is elected and commits its first entry; by the clock of n1 its \
         lease has only begun, and it serves a read without that entry.",
    ),
    minimal(
        22,
        ExactlyOnce,
        a_write_comes_twice,
        "The network brings each of a client's requests twice. The second copy of a write carries \
         the same number in its session; who executes it again writes twice.",
    ),
    minimal(
        30,
        ReadFreshness,
        a_slow_state_machine,
        "n1 knows that six writes are committed, and applies one at a time to a slow disk. It is \
         confirmed that n1 leads, but a read that does not wait until the last write is applied \
         misses it.",
    ),
    minimal(
        31,
        ReadFreshness,
        a_second_read,
        "n1 asks the others for a read whether it still leads, and the answers are held up. \
         Meanwhile n2 is elected and commits its first entry. A second read comes to n1: if it \
         takes the round of the first one, the late answers confirm it without that entry.",
    ),
    minimal(
        72,
        ReadFreshness,
        an_answer_of_an_earlier_term,
        "n2 confirms the first read of n1, and the answer is held up. n1 is deposed and elected \
         again. Then n2 is elected, and n1 does not hear of it. Each term numbers its reads from \
         1, so the late answer confirms the next read, without the entry of n2.",
    ),
    minimal(
        73,
        ReadFreshness,
        voters_restart_in_a_lease,
        "n1 is cut off with a lease: the others have promised not to vote for an election \
         time-out. Both restart and know no leader, so they elect n2 at once. n2 commits its first \
         entry, and n1 serves a read without it.",
    ),
    minimal(
        77,
        ExactlyOnce,
        a_copy_after_the_next_write,
        "A client writes twice, and a copy of the first write arrives after the second. A store \
         that compares its number only with the last one takes it for new, and the first value \
         returns.",
    ),
    minimal(
        79,
        ReadFreshness,
        a_second_read,
        "The answers that confirm a read of n1 are held up, while n2 is elected and commits its \
         first entry. A second read comes to n1 and starts a round of its own. If the late \
         answers release both reads, the second misses that entry.",
    ),
    minimal(
        80,
        ReadFreshness,
        one_write_is_not_applied,
        "n1 knows that its writes are committed, and applies one at a time to a slow disk. A read \
         must wait until its index is applied. If it waits only until that index is the next to \
         apply, it misses the last write.",
    ),
    minimal(
        86,
        ReadFreshness,
        a_transfer_of_an_earlier_term,
        "n1 tells n2 to take over, and the message is held up. n1 hands over to n3 instead, which \
         is then cut off with a lease. The old message arrives. A transfer overrides leases, so \
         n2 is elected at once, and n3 serves a read without the entry of n2.",
    ),
    minimal(
        89,
        AcknowledgedWrites,
        a_write_after_a_lost_one,
        "The second write of a session is lost, and its client gives up. The third write skips a \
         number. A store that executes only the next number takes it for a repetition, and \
         acknowledges it without effect.",
    ),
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
