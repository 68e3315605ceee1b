//! Votes, terms, time-outs.

use super::builder::{ScenarioBuilder, exactly};
use super::{MinimalScenario, minimal};
use crate::invariants::Invariant::{
    CommitDurability, Convergence, DiskMirror, ElectionSafety, LeaderCompleteness,
    MajorityProgress, Outbox, Undisturbed, VoteOnce,
};
use crate::scenario::faults::{LinkFault, Links};

pub(super) const SCENARIOS: &[MinimalScenario] = &[
    minimal(
        2,
        DiskMirror,
        a_campaign,
        "n1 campaigns, and votes for itself first. If that vote is not on its disk when it asks the \
         others for theirs, a crash makes it forget, and it may vote for another in the same term.",
    ),
    minimal(
        3,
        Outbox,
        a_campaign,
        "n1 campaigns in the next term. If the term is not on its disk when it asks for votes, a \
         crash takes it back to the old one, and it may live through the same term twice.",
    ),
    minimal(
        4,
        VoteOnce,
        two_candidates,
        "n1 and n2 campaign at the same moment, and each asks the other, who has just voted for \
         itself. A peer that forgets its vote grants a second one in the same term: both may win it.",
    ),
    minimal(
        5,
        LeaderCompleteness,
        candidate_that_missed_a_write,
        "n3 is cut off while a write is committed, then returns and campaigns. Whoever votes for it \
         without a look at its log makes a leader that lacks an acknowledged write.",
    ),
    minimal(
        6,
        LeaderCompleteness,
        longer_log_of_an_older_term,
        "n1 stops with a write on its disk that nobody else has. n2 is elected and commits an entry \
         of its own, then n1 returns and campaigns. The logs are equally long, but that of n1 ends in \
         an older term. If only the length counts, n1 is elected and overwrites what is committed.",
    ),
    minimal(
        7,
        LeaderCompleteness,
        candidate_that_missed_a_write,
        "n3 is cut off while a write is committed, then returns and campaigns. Its log ends in the \
         same term as the others', but earlier. If only the last term counts, it is elected without \
         the write.",
    ),
    minimal(
        19,
        ElectionSafety,
        late_votes,
        "n1 campaigns, and the answers are held up. It campaigns once more in the next term, in which \
         n2 votes for n3. Then the votes of the earlier term arrive: counted in this one, they make a \
         second leader of it.",
    ),
    minimal(
        20,
        ElectionSafety,
        a_vote_of_an_earlier_campaign,
        "n1 campaigns and hears n2 alone. It campaigns once more, and hears n3 alone, while n2 votes \
         for n4. If the vote of n2 from the earlier term still counts, both n1 and n4 lead this one.",
    ),
    minimal(
        21,
        CommitDurability,
        a_campaign,
        "n1 campaigns among three. If half of the peers, rounded down, is a quorum, its own vote \
         elects it and its own disk commits its first entry: two others know nothing of either.",
    ),
    minimal(
        26,
        Convergence,
        three_candidates,
        "All three peers campaign at once and vote for themselves. If that vote outlives its term, \
         nobody can ever vote for anybody else again.",
    ),
    minimal(
        28,
        Convergence,
        slow_messages,
        "A message travels for longer than the moments at which clocks tick differ. With equal \
         time-outs every peer campaigns before it hears of the others, in each term anew.",
    ),
    minimal(
        29,
        MajorityProgress,
        a_split_vote,
        "Once all is well the judge stops one of three peers for good. The other two happen to campaign \
         at the same time, and each has voted for itself. Who campaigns again in the same term gets \
         the same answer for ever: only a new term brings new votes.",
    ),
    minimal(
        33,
        VoteOnce,
        a_campaign,
        "n1 campaigns in the next term. A voter that does not enter a later term than its own grants \
         a vote in a term of which its disk knows nothing, and never counts it as given.",
    ),
    minimal(
        34,
        Convergence,
        a_candidate_that_cannot_win,
        "n3 missed a write and cannot win, but campaigns first, and messages travel for long. If each \
         request that the others refuse makes them wait anew, n3 is first again and again, and nobody \
         campaigns who could win.",
    ),
    minimal(
        35,
        ElectionSafety,
        a_vote_comes_twice,
        "n1 and n2 are cut off from the other three. The vote of n2 comes twice: counted twice, with \
         that of n1 itself, it makes three of five, while the others elect n3 in the same term.",
    ),
    minimal(
        50,
        Undisturbed,
        with_pre_vote,
        "Once all is well the judge cuts off a follower, has something written, and lets it return. It \
         asks whether it would win, for a term that nobody has entered. If the question alone raises \
         the others' term, it deposes a leader that serves everybody.",
    ),
    minimal(
        51,
        Undisturbed,
        with_pre_vote,
        "Once all is well the judge cuts off a follower, has something written, and lets it return. It \
         asks whether it would win, which it would not: its log is older. Told that it would, it \
         campaigns, and deposes a leader that serves everybody.",
    ),
    minimal(
        52,
        Convergence,
        a_leader_without_answers,
        "Once all is well the judge cuts every way into the leader. Its heartbeats still arrive and \
         keep the others from electing anybody, while nothing it sends is ever acknowledged. Only \
         a leader that steps down when no quorum answers ends that.",
    ),
    minimal(
        74,
        LeaderCompleteness,
        longer_log_of_an_older_term,
        "n1 stops with a write on its disk that nobody else has. n2 is elected and commits an \
         entry at the same index, then n1 returns and campaigns. The length may decide only \
         between equal terms. If it is enough alone, n1 is elected without the entry.",
    ),
    minimal(
        75,
        CommitDurability,
        two_of_four,
        "Four peers are split in the middle. Half of the voters, rounded up, is a majority of \
         three or five, but not of four: n1 is elected and commits with n2, and the other two \
         could do the same.",
    ),
    minimal(
        76,
        ElectionSafety,
        two_votes_of_three_answers,
        "n1 and n3 campaign among five, and n1 reaches only n2 and n3. It has three answers, its \
         own among them, and two are votes. If most of a quorum's answers are enough, n1 leads \
         the term in which n4 and n5 elect n3.",
    ),
    minimal(
        81,
        VoteOnce,
        a_campaign,
        "n1 votes for itself and wins. If every change of role clears the vote, n1 forgets it \
         within the term. A candidate that loses forgets it, too, and may vote a second time.",
    ),
    minimal(
        82,
        Convergence,
        a_follower_one_term_ahead,
        "n3 wins a pre-vote, enters the next term and is cut off while a write is committed. It \
         cannot win any more, and refuses the appends of the older term. If n1 ignores the term \
         in these answers, n3 never catches up.",
    ),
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
    // The seed decides which peer campaigns first.
    ScenarioBuilder::of(3)
        .seed(42)
        .quick_elections()
        .with(|settings| settings.latency = exactly(350))
        .at(100)
        .campaign(1)
        .at(1_000)
        .partition(&[3])
        .put(1, "x", "missed")
        .at(2_500)
        .crash(1)
        .campaign(3)
        .at(2_600)
        .heal_all()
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
