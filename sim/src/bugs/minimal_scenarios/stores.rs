//! Disks, snapshots, members.

use super::builder::{ScenarioBuilder, exactly};
use super::{MinimalScenario, minimal};
use crate::invariants::Invariant::{
    CommitDurability, Convergence, Determinism, DiskMirror, LeaderCompleteness, Membership, Outbox,
    SnapshotFidelity, StateMachineSafety, Truncation,
};
use crate::scenario::Role::{Gone, Learner, Voter};
use crate::scenario::faults::{DiskFault, LinkFault, Links};

pub(super) const SCENARIOS: &[MinimalScenario] = &[
    minimal(
        17,
        Outbox,
        a_campaign,
        "n1 campaigns. If its request for votes leaves before its new term and its vote for itself \
         are on disk, a crash makes it forget them, and it may vote for another in the same term.",
    ),
    minimal(
        36,
        SnapshotFidelity,
        a_new_peer_after_a_write,
        "A client writes in a session, and n4 joins by a snapshot. Without the sessions n4 would \
         execute a retry of the write again, as the only one.",
    ),
    minimal(
        37,
        Membership,
        a_new_peer_restarts,
        "n4 joins as a learner by a snapshot that says so, and restarts. Who does not keep the members \
         of the snapshot takes it for a voter then, and counts other majorities than everybody else.",
    ),
    minimal(
        38,
        Truncation,
        a_snapshot_comes_twice,
        "n4 joins by a snapshot and takes what is written since. Then a slow copy of the snapshot \
         reaches it; who installs that once more loses committed entries.",
    ),
    minimal(
        39,
        SnapshotFidelity,
        a_snapshot_in_the_middle,
        "The disk of n1 is slow, so n1 has applied less than it knows to be committed when n4 needs \
         a snapshot. Labelled with the commit index it claims entries that it does not contain, and \
         n4 never gets them.",
    ),
    minimal(
        40,
        StateMachineSafety,
        a_snapshot_over_a_tail,
        "n1 has writes that nobody else has, and gets a snapshot from n2 that ends where one of them \
         stands. That entry is of another term: who goes on from it as if it were the snapshot's last \
         one commits what was never the leader's.",
    ),
    minimal(
        41,
        DiskMirror,
        a_tail_on_the_disk,
        "n1 has two writes that nobody else has, and gives them up for one entry of n2. If the \
         second stays on its disk, it comes back with the next restart, behind an entry that it \
         never followed.",
    ),
    minimal(
        42,
        Outbox,
        two_snapshots,
        "n4 joins by a snapshot, falls behind, and gets another. If the first one's receipt is taken \
         for the second's, n4 acknowledges what is not on its disk yet.",
    ),
    minimal(
        44,
        Membership,
        a_change_too_early,
        "n1 is elected and asked for a new peer before an entry of its own term is committed. A \
         change of its predecessor may still be committed that it does not know of: with two such \
         changes majorities need not share a peer.",
    ),
    minimal(
        45,
        Membership,
        two_changes,
        "Two new peers are asked for at once. If the second change does not wait until the first is \
         applied, majorities before and after the two need not share a peer.",
    ),
    minimal(
        46,
        Membership,
        half_a_joint_configuration,
        "n4 and n5 are to take the place of n2 and n3, who are cut off while both halves must agree. \
         n4 campaigns: the new half elects it, while the old one may elect n2 in the same term.",
    ),
    minimal(
        48,
        Membership,
        a_leader_leaves,
        "n2 hears nobody and proposes n4 in place of n1. n1 is elected with that entry in its log, \
         and leads until both halves agree that the change is over. Of the new one n3 alone has the \
         entry that says so: if n1 still counts itself, it commits it.",
    ),
    minimal(
        49,
        CommitDurability,
        a_learner_joins,
        "n4 joins as a learner, and n1 is alone with it. If a learner counts, n1 commits what one of \
         three voters has.",
    ),
    minimal(
        53,
        Convergence,
        a_new_peer_joins,
        "n4 joins. The log that n1 has does not begin at the beginning, so n4 needs a snapshot. \
         Without one it never has the same as the others.",
    ),
    minimal(
        55,
        Determinism,
        an_idle_cluster,
        "Five peers elect a leader. If a map of the process decides to whom each sends first, the same \
         scenario gives another run each time.",
    ),
    minimal(
        56,
        Determinism,
        an_idle_cluster,
        "Five peers elect a leader. If a hash of the machine's word decides to whom each sends first, \
         a run in a browser is another than the same one natively.",
    ),
    minimal(
        57,
        DiskMirror,
        crash_between_two_engines,
        "n4 stops while it writes the snapshot by which it joins. Its log and its state machine are \
         in two engines; written one after the other, the one says that the entries are there and \
         the other has none of them.",
    ),
    minimal(
        71,
        Membership,
        new_half_has_an_entry,
        "n4 and n5 are to take the place of n2 and n3, who are cut off while both halves must \
         agree. n1 commits the end of the change with n4 and n5. The old half has no majority for \
         that entry, and may elect a leader without it.",
    ),
    minimal(
        87,
        SnapshotFidelity,
        a_first_snapshot,
        "n4 joins by a snapshot of all that n1 has applied. Labelled with the index before, the \
         snapshot contains an entry that it does not claim, and n4 would apply that entry again.",
    ),
    minimal(
        88,
        Membership,
        a_snapshot_without_a_voter,
        "n3 is cut off while n4 is removed and n5 joins as a learner. n3 catches up by a snapshot \
         and restarts. If it adds the snapshot's voters to its own, it still counts n4.",
    ),
    minimal(
        90,
        LeaderCompleteness,
        a_candidate_with_old_members,
        "n4 and n5 join. n3 knows that the change is committed, but its slow disk has not applied \
         it. n2 and n3 are cut off while the other three commit a write. If n3 campaigns now, it \
         counts three voters, and n2 elects it without the write.",
    ),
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
