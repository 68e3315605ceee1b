//! Disks, snapshots, members.

use raft_model::invariants::Invariant::{
    CommitDurability, Convergence, Determinism, DiskMirror, LeaderCompleteness, Membership, Outbox,
    SnapshotFidelity, StateMachineSafety, Truncation,
};
use raft_model::scenario::Role::{Gone, Learner, Voter};
use raft_model::scenario::{DiskFault, LinkFault, Links};

use super::builder::{ScenarioBuilder, exactly};
use super::{MinimalScenario, minimal};

pub(super) const SCENARIOS: &[MinimalScenario] = &[
    minimal(17, Outbox, a_campaign),
    minimal(36, SnapshotFidelity, a_new_peer_after_a_write),
    minimal(37, Membership, a_new_peer_restarts),
    minimal(38, Truncation, a_snapshot_comes_twice),
    minimal(39, SnapshotFidelity, a_snapshot_in_the_middle),
    minimal(40, StateMachineSafety, a_snapshot_over_a_tail),
    minimal(41, DiskMirror, a_tail_on_the_disk),
    minimal(42, Outbox, two_snapshots),
    minimal(44, Membership, a_change_too_early),
    minimal(45, Membership, two_changes),
    minimal(46, Membership, half_a_joint_configuration),
    minimal(48, Membership, a_leader_leaves),
    minimal(49, CommitDurability, a_learner_joins),
    minimal(53, Convergence, a_new_peer_joins),
    minimal(55, Determinism, an_idle_cluster),
    minimal(56, Determinism, an_idle_cluster),
    minimal(57, DiskMirror, crash_between_two_engines),
    minimal(71, Membership, new_half_has_an_entry),
    minimal(87, SnapshotFidelity, a_first_snapshot),
    minimal(88, Membership, a_snapshot_without_a_voter),
    minimal(90, LeaderCompleteness, a_candidate_with_old_members),
];

fn a_campaign() -> ScenarioBuilder {
    ScenarioBuilder::of(3).at(100).campaign(1)
}

fn an_idle_cluster() -> ScenarioBuilder {
    ScenarioBuilder::of(5)
}

fn a_new_peer_restarts() -> ScenarioBuilder {
    ScenarioBuilder::of(3)
        .spares(1)
        .at(100)
        .campaign(1)
        .at(300)
        .members(1, &[(4, Learner)])
        .at(1_000)
        .crash(4)
        .at(1_100)
        .restart(4)
}

fn a_new_peer_joins() -> ScenarioBuilder {
    a_new_peer(ScenarioBuilder::of(3).quick_elections()).at(400).heal_all()
}

fn a_new_peer(script: ScenarioBuilder) -> ScenarioBuilder {
    script.spares(1).at(100).campaign(1).at(300).members(1, &[(4, Voter)])
}

/// The log is compacted as soon as two entries are applied.
fn short_logs() -> ScenarioBuilder {
    ScenarioBuilder::of(3)
        .with(|settings| (settings.log_gc_ticks, settings.log_gc_entries) = (1, 2))
}

fn a_snapshot_comes_twice() -> ScenarioBuilder {
    let again = LinkFault::Replay { permille: 1_000, delay: exactly(1_000) };
    a_new_peer(short_logs()).at(400).link(Links::One { from: 1, to: 4 }, again).at(900).puts(1, 2)
}

fn two_snapshots() -> ScenarioBuilder {
    a_new_peer(short_logs()).at(1_000).partition(&[4]).puts(1, 2).at(1_300).heal()
}

fn a_snapshot_in_the_middle() -> ScenarioBuilder {
    a_new_peer(ScenarioBuilder::of(3).with(|settings| settings.apply_bytes_max = 1))
        .at(500)
        .puts(1, 8)
        // The writes are committed, and n1 applies them one by one.
        .at(537)
        .disk(1, DiskFault::Slow { sync: exactly(300) })
}

fn a_snapshot_over_a_tail() -> ScenarioBuilder {
    short_logs()
        .at(100)
        .campaign(1)
        .at(300)
        .partition(&[1])
        .puts(1, 3)
        .campaign(2)
        .at(400)
        .put(2, "x", "new")
        .at(700)
        .heal()
}

fn a_leader_leaves() -> ScenarioBuilder {
    ScenarioBuilder::of(3)
        .spares(1)
        .at(100)
        .campaign(2)
        .at(300)
        .cut_links_to(2)
        .members(2, &[(1, Gone), (4, Voter)])
        .at(400)
        .campaign(1)
}

fn a_learner_joins() -> ScenarioBuilder {
    ScenarioBuilder::of(3)
        .spares(1)
        .at(100)
        .campaign(1)
        .at(300)
        .members(1, &[(4, Learner)])
        .at(1_000)
        .partition(&[1, 4])
        .put(1, "x", "learnt")
}

fn a_tail_on_the_disk() -> ScenarioBuilder {
    ScenarioBuilder::of(3)
        .at(100)
        .campaign(1)
        .at(300)
        .partition(&[1])
        .puts(1, 2)
        .at(400)
        .campaign(2)
        .at(500)
        .heal()
}

fn a_change_too_early() -> ScenarioBuilder {
    ScenarioBuilder::of(3).spares(1).at(100).campaign(1).at(120).members(1, &[(4, Voter)])
}

fn a_new_peer_after_a_write() -> ScenarioBuilder {
    ScenarioBuilder::of(3)
        .spares(1)
        .with(|settings| settings.sessions = true)
        .at(100)
        .campaign(1)
        .at(300)
        .put(1, "x", "once")
        .at(600)
        .members(1, &[(4, Voter)])
}

fn two_changes() -> ScenarioBuilder {
    ScenarioBuilder::of(3)
        .spares(2)
        .at(100)
        .campaign(1)
        .at(300)
        .members(1, &[(4, Voter)])
        .members(1, &[(5, Voter)])
}

fn half_a_joint_configuration() -> ScenarioBuilder {
    ScenarioBuilder::of(3)
        .spares(2)
        .at(100)
        .campaign(1)
        .at(300)
        .members(1, &[(2, Gone), (3, Gone), (4, Voter), (5, Voter)])
        // The entry that enters the joint configuration is committed and applied. The entry that
        // leaves the joint configuration is not.
        .at(345)
        .partition(&[2, 3])
        .at(800)
        .campaign(4)
}

fn crash_between_two_engines() -> ScenarioBuilder {
    // The seed decides which half of the write survives.
    a_new_peer(ScenarioBuilder::of(3).seed(3))
        // A read needs a round of heartbeats. The first heartbeat to n4 creates its peer.
        .at(400)
        .get(1, "x")
        // The snapshot has arrived, and writing it takes 2 ms.
        .at(463)
        .crash(4)
}

fn new_half_has_an_entry() -> ScenarioBuilder {
    ScenarioBuilder::of(3)
        .spares(2)
        .at(100)
        .campaign(1)
        .at(300)
        .members(1, &[(2, Gone), (3, Gone), (4, Voter), (5, Voter)])
        // The entry that enters the joint configuration is committed and applied. The entry that
        // leaves the joint configuration is not.
        .at(345)
        .partition(&[2, 3])
}

fn a_first_snapshot() -> ScenarioBuilder {
    a_new_peer(ScenarioBuilder::of(3))
}

fn a_snapshot_without_a_voter() -> ScenarioBuilder {
    ScenarioBuilder::of(4)
        .spares(1)
        .with(|settings| (settings.log_gc_ticks, settings.log_gc_entries) = (1, 2))
        .at(100)
        .campaign(1)
        .at(300)
        .partition(&[3])
        // Without a learner, a restart takes the voters from the region instead.
        .members(1, &[(4, Gone), (5, Learner)])
        .at(700)
        .heal()
        .at(1_500)
        .crash(3)
        .restart(3)
}

fn a_candidate_with_old_members() -> ScenarioBuilder {
    ScenarioBuilder::of(3)
        .spares(2)
        .with(|settings| settings.apply_bytes_max = 1)
        .at(100)
        .campaign(1)
        .at(300)
        .disk(3, DiskFault::Slow { sync: exactly(1_000) })
        // n3 must apply these writes before the change, one with each sync.
        .puts(1, 2)
        .members(1, &[(4, Voter), (5, Voter)])
        .at(1_200)
        .partition(&[2, 3])
        .put(1, "x", "new")
        .campaign(3)
}
