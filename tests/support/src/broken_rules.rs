//! Wrong versions of the core's rules. The suites use them to prove that their checks can fail, and
//! scenes to show why a rule is needed. `docs/rules.md` explains the correct rules.
//!
//! Scene files contain these names, and the suites' seeds and bounds are tuned to the exact
//! behaviour. So add a row for a similar mistake, and do not change an existing one.

use std::str::FromStr;

use raft_core::Rules;
use raft_core::rules::{self, Rejection, Tally, TermVerdict, VoteRequest, VoteVerdict};

/// Each row has a variant, its name in a scene, and the field of [`Rules`] that it replaces.
macro_rules! broken_rules {
    ($($variant:ident $name:literal: $rule:ident = $wrong:expr;)+) => {
        /// One rule of the core, replaced by a wrong one.
        #[derive(Clone, Copy, Debug)]
        pub enum BrokenRule {
            $($variant),+
        }

        impl BrokenRule {
            /// Replaces this rule in `rules`, and keeps the others.
            pub fn apply(self, rules: &mut Rules) {
                match self {
                    $(Self::$variant => rules.$rule = $wrong),+
                }
            }
        }

        impl FromStr for BrokenRule {
            type Err = ();

            fn from_str(name: &str) -> Result<Self, ()> {
                match name {
                    $($name => Ok(Self::$variant),)+
                    _ => Err(()),
                }
            }
        }
    };
}

impl BrokenRule {
    /// The correct rules, except for this one.
    pub fn rules(self) -> Rules {
        let mut rules = Rules::default();
        self.apply(&mut rules);
        rules
    }
}

broken_rules! {
    // Terms and elections
    ObeyOldTerms "obey-old-terms": compare_terms = |terms| match terms.theirs > terms.own {
        true => TermVerdict::StepDown,
        false => TermVerdict::Current,
    };
    VoteForAll "vote-for-all": grant_vote = |_| VoteVerdict::Grant;
    // These two turn a refusal into a vote, and so skip the checks that come after it.
    VoteTwice "vote-twice": grant_vote = |request| match rules::grant_vote(request) {
        VoteVerdict::AlreadyVoted(_) => VoteVerdict::Grant,
        verdict => verdict,
    };
    VoteForOlderLog "vote-for-older-log": grant_vote = |request| match rules::grant_vote(request) {
        VoteVerdict::LogBehind { .. } => VoteVerdict::Grant,
        verdict => verdict,
    };
    // These two hide a fact from the correct rule, which still makes its other checks.
    IgnoreOwnVote "ignore-own-vote": grant_vote =
        |request| rules::grant_vote(&VoteRequest { voted_for: 0, leader: 0, ..*request });
    IgnoreOwnLog "ignore-own-log": grant_vote =
        |request| rules::grant_vote(&VoteRequest { own_last: request.candidate_last, ..*request });
    ForgetVotes "forget-votes": vote_in_term = |_, _, _| 0;
    HalfIsEnough "half-is-enough": quorum = |voters| voters / 2;
    HalfButAtLeastOne "half-but-at-least-one": quorum = |voters| (voters / 2).max(1);
    OneVoteWins "one-vote-wins": tally = |_, _, _, _| Tally::Won;
    RepeatsCount "repeats-count": answer_counts = |_| true;
    VotesSurvive "votes-survive": votes_survive = |_, _| true;
    AnybodyCampaigns "anybody-campaigns": may_campaign = |_| true;
    SameTermAgain "same-term-again": campaign_term =
        |term, again| if again { term } else { term + 1 };
    EqualTimeOuts "equal-time-outs": election_timeout = |base, _| base;
    AnyTermResets "any-term-resets": timer_survives_term = |_, _| false;

    // Replication
    AppendUnchecked "append-unchecked": log_matches = |_, _| true;
    AppendByIndex "append-by-index": log_matches = |_, own_term| own_term.is_some();
    KeepConflicts "keep-conflicts": conflicts = |_, _| false;
    AcknowledgeTheTail "acknowledge-the-tail": append_acknowledged = |_, own_last| own_last;
    NoIsYes "no-is-yes": is_acknowledgement = |_| true;
    NeverStepBack "never-step-back": next_after_rejection = |_| None;
    StepBackByOne "step-back-by-one": next_after_rejection = |rejection| {
        let &Rejection { rejected, matched, .. } = rejection;
        rules::next_after_rejection(rejection).map(|_| rejected.max(matched + 1))
    };
    FullIsFull "full-is-full": pause_lifted = |window_full| !window_full;

    // The commit index
    CommitOldTerms "commit-old-terms": leader_commit =
        |check| check.committed.max(check.quorum_index);
    CommitQuorumIndex "commit-quorum-index": leader_commit = |check| check.quorum_index;
    AnyOrder "any-order": common_index = |quorum, voters, _| voters[voters.len() - quorum];
    LearnersCount "learners-count": common_index = |quorum, voters, others| {
        let mut numbers: Vec<u64> = voters.to_vec();
        numbers.extend(others.map(|other| other.reached));
        rules::common_index(quorum, &mut numbers, &mut std::iter::empty())
    };
    RashHeartbeats "rash-heartbeats": heartbeat_commit = |committed, _| committed;
    CommitTheTail "commit-the-tail": follower_commit =
        |committed, leader_commit, _| committed.max(leader_commit);
    TrustTheTail "trust-the-tail": known_to_match = |_, last, _| last.index;

    // Snapshots and restarts
    AnySnapshot "any-snapshot": accept_snapshot = |_, _| true;
    SnapshotByIndex "snapshot-by-index": snapshot_in_log = |_, own_term| own_term.is_some();
    StoredTerm "stored-term": term_at_start = |stored, _| stored;
    StoredCommit "stored-commit": commit_at_start = |stored, _| stored;

    // Membership
    ChangesAtOnce "changes-at-once": may_change_membership = |_, _| true;
    HalfAJointElects "half-a-joint-elects": joint_tally =
        |incoming, outgoing| if outgoing == Tally::Won { Tally::Won } else { incoming };
    HalfAJointCommits "half-a-joint-commits": joint_commit = u64::max;
    NewVotersElect "new-voters-elect": joint_tally = |incoming, _| incoming;
    NewVotersCommit "new-voters-commit": joint_commit = |incoming, _| incoming;

    // Reads and leases
    ReadAtOnce "read-at-once": may_read = |_, _| true;
    ReadWithOthers "read-with-others": read_position = |sent, confirmed| sent.max(confirmed + 1);
    ReadUnconfirmed "read-unconfirmed": reads_confirmed = |_, sent, _| sent;
    AnyAnswerReads "any-answer-reads": answers_read = |_, _| true;
    AnswersSurviveRestart "answers-survive-restart": answers_read =
        |asked, answered| asked.number <= answered.number;
    NoLease "no-lease": lease_in_force = |_| false;
    OwnLeaseLength "own-lease-length": lease_length = |timeout, _| timeout - 1;
}
