//! Votes, terms, time-outs.

use raft_model::invariants::Invariant::{
    CommitDurability, Convergence, DiskMirror, ElectionSafety, LeaderCompleteness,
    MajorityProgress, Outbox, Undisturbed, VoteOnce,
};
use raft_model::scenario::{LinkFault, Links};

use super::builder::{ScenarioBuilder, exactly};
use super::{MinimalScenario, minimal};

pub(super) const SCENARIOS: &[MinimalScenario] = &[
    minimal(2, DiskMirror, a_campaign),
    minimal(3, Outbox, a_campaign),
    minimal(4, VoteOnce, two_candidates),
    minimal(5, LeaderCompleteness, candidate_that_missed_a_write),
    minimal(6, LeaderCompleteness, longer_log_of_an_older_term),
    minimal(7, LeaderCompleteness, candidate_that_missed_a_write),
    minimal(19, ElectionSafety, late_votes),
    minimal(20, ElectionSafety, a_vote_of_an_earlier_campaign),
    minimal(21, CommitDurability, a_campaign),
    minimal(26, Convergence, three_candidates),
    minimal(28, Convergence, slow_messages),
    minimal(29, MajorityProgress, a_split_vote),
    minimal(33, VoteOnce, a_campaign),
    minimal(34, MajorityProgress, a_candidate_that_cannot_win),
    minimal(35, ElectionSafety, a_vote_comes_twice),
    minimal(50, Undisturbed, with_pre_vote),
    minimal(51, Undisturbed, with_pre_vote),
    minimal(52, Convergence, a_leader_without_answers),
    minimal(74, LeaderCompleteness, longer_log_of_an_older_term),
    minimal(75, CommitDurability, two_of_four),
    minimal(76, ElectionSafety, two_votes_of_three_answers),
    minimal(81, VoteOnce, a_campaign),
    minimal(82, Convergence, a_follower_one_term_ahead),
];

fn two_candidates() -> ScenarioBuilder {
    ScenarioBuilder::of(3).at(100).campaign(1).campaign(2)
}

fn candidate_that_missed_a_write() -> ScenarioBuilder {
    ScenarioBuilder::of(3)
        .at(100)
        .campaign(1)
        .at(300)
        .partition(&[3])
        .put(1, "x", "new")
        .at(400)
        .heal()
        .campaign(3)
}

fn longer_log_of_an_older_term() -> ScenarioBuilder {
    ScenarioBuilder::of(3)
        .at(100)
        .campaign(1)
        .at(300)
        .put_and_crash(1)
        .at(400)
        .campaign(2)
        .at(500)
        .restart(1)
        // The first campaign fails, because n2 already has the votes of that term.
        .campaign(1)
        .campaign(1)
}

fn late_votes() -> ScenarioBuilder {
    ScenarioBuilder::of(3)
        .at(100)
        .link(Links::Into { peer: 1 }, LinkFault::Clog)
        .campaign(1)
        .at(200)
        .campaign(3)
        .at(210)
        .campaign(1)
        .at(300)
        .heal()
}

fn a_vote_of_an_earlier_campaign() -> ScenarioBuilder {
    ScenarioBuilder::of(5)
        .at(100)
        .partition(&[1, 2])
        .campaign(1)
        .at(200)
        .partition(&[1, 3])
        .campaign(1)
        // In the term of the first campaign, n2 has voted for n1.
        .campaign(4)
        .campaign(4)
}

fn a_vote_comes_twice() -> ScenarioBuilder {
    let twice = LinkFault::Duplicate { permille: 1_000 };
    ScenarioBuilder::of(5)
        .at(100)
        .partition(&[1, 2])
        .link(Links::One { from: 2, to: 1 }, twice)
        .campaign(1)
        .campaign(3)
}

fn a_split_vote() -> ScenarioBuilder {
    // The seed decides whether both campaign at the same time.
    ScenarioBuilder::of(3)
        .seed(1)
        .quick_elections()
        .with(|settings| settings.latency = exactly(200))
        .at(100)
        .heal_all()
}

fn a_candidate_that_cannot_win() -> ScenarioBuilder {
    // The judge lets a peer with an older log campaign again and again.
    ScenarioBuilder::of(3).quick_elections().at(100).heal_all()
}

fn a_campaign() -> ScenarioBuilder {
    ScenarioBuilder::of(3).at(100).campaign(1)
}

fn three_candidates() -> ScenarioBuilder {
    ScenarioBuilder::of(3)
        .quick_elections()
        .at(100)
        .campaign(1)
        .campaign(2)
        .campaign(3)
        .at(200)
        .heal_all()
}

fn slow_messages() -> ScenarioBuilder {
    ScenarioBuilder::of(3)
        .quick_elections()
        .with(|settings| settings.latency = exactly(100))
        .at(100)
        .heal_all()
}

fn with_pre_vote() -> ScenarioBuilder {
    ScenarioBuilder::of(3)
        .quick_elections()
        .with(|settings| settings.pre_vote = true)
        .at(100)
        .heal_all()
}

fn a_leader_without_answers() -> ScenarioBuilder {
    ScenarioBuilder::of(3)
        .quick_elections()
        .with(|settings| (settings.pre_vote, settings.check_quorum) = (true, true))
        .at(100)
        .heal_all()
}

fn two_of_four() -> ScenarioBuilder {
    ScenarioBuilder::of(4).at(100).partition(&[1, 2]).campaign(1)
}

fn two_votes_of_three_answers() -> ScenarioBuilder {
    ScenarioBuilder::of(5)
        .at(100)
        .link(Links::One { from: 1, to: 4 }, LinkFault::Cut)
        .link(Links::One { from: 1, to: 5 }, LinkFault::Cut)
        .campaign(1)
        .campaign(3)
}

fn a_follower_one_term_ahead() -> ScenarioBuilder {
    ScenarioBuilder::of(3)
        .with(|settings| settings.pre_vote = true)
        .at(100)
        .campaign(1)
        .at(300)
        .campaign(3)
        // n3 has won the pre-vote. Its requests for votes have not left yet.
        .at(321)
        .partition(&[3])
        .put(1, "x", "missed")
        .at(500)
        .heal_all()
}
