//! These tests make one mistake at a time. One of the ordinary clusters must then fail.

use std::panic::catch_unwind;

use raft_core::Rules;
use raft_core::rules::{self, VoteVerdict};

use crate::cluster::{self, Mistakes};
use crate::{CLUSTERS, cluster_input};

fn notices_mistakes(name: &str, mistakes: Mistakes) {
    let fails =
        |number, mistakes| catch_unwind(|| cluster::run(&cluster_input(number), mistakes)).is_err();
    let failing = (0..CLUSTERS)
        .find(|&number| fails(number, mistakes) && !fails(number, Mistakes::default()));
    println!("{name}: cluster {failing:?} fails");
    assert!(failing.is_some(), "{name}: nobody noticed");
}

fn notices(name: &str, rules: Rules) {
    notices_mistakes(name, Mistakes { rules, ..Mistakes::default() });
}

#[test]
fn clusters_notice_votes_that_are_given_twice() {
    let grant_vote = |request: &rules::VoteRequest| match rules::grant_vote(request) {
        VoteVerdict::AlreadyVoted(_) => VoteVerdict::Grant,
        verdict => verdict,
    };
    notices("two votes", Rules { grant_vote, ..Rules::default() });
}

#[test]
fn clusters_notice_votes_for_older_logs() {
    let grant_vote = |request: &rules::VoteRequest| match rules::grant_vote(request) {
        VoteVerdict::LogBehind { .. } => VoteVerdict::Grant,
        verdict => verdict,
    };
    notices("older logs", Rules { grant_vote, ..Rules::default() });
}

#[test]
fn clusters_notice_new_members_that_decide_alone() {
    let joint_commit = |incoming, _| incoming;
    let joint_tally = |incoming, _| incoming;
    notices("new members alone", Rules { joint_commit, joint_tally, ..Rules::default() });
}

#[test]
fn clusters_notice_membership_changes_at_the_same_time() {
    let may_change_membership = |_, _| true;
    notices("two changes", Rules { may_change_membership, ..Rules::default() });
}

#[test]
fn clusters_notice_reads_that_nobody_confirms() {
    let reads_confirmed = |_, sent, _| sent;
    notices("unconfirmed reads", Rules { reads_confirmed, ..Rules::default() });
}

#[test]
fn clusters_notice_reads_before_a_leader_knows_what_is_committed() {
    notices("early reads", Rules { may_read: |_, _| true, ..Rules::default() });
}

#[test]
fn clusters_notice_heartbeats_that_commit_what_was_not_checked() {
    let heartbeat_commit = |committed, _| committed;
    notices("heartbeats", Rules { heartbeat_commit, ..Rules::default() });
}

#[test]
fn clusters_notice_followers_that_keep_what_conflicts() {
    notices("conflicts", Rules { conflicts: |_, _| false, ..Rules::default() });
}

#[test]
fn clusters_notice_leases_that_hold_nobody_back() {
    notices("no leases", Rules { lease_in_force: |_| false, ..Rules::default() });
}

#[test]
fn clusters_notice_campaigns_that_should_not_be() {
    notices("campaigns", Rules { may_campaign: |_| true, ..Rules::default() });
}

#[test]
fn clusters_notice_vote_requests_that_leave_before_the_write() {
    notices_mistakes(
        "early requests",
        Mistakes { early_vote_requests: true, ..Mistakes::default() },
    );
}

#[test]
fn clusters_notice_a_start_in_a_term_before_the_log() {
    notices("stored term", Rules { term_at_start: |stored, _| stored, ..Rules::default() });
}

#[test]
fn clusters_notice_a_start_with_two_uncommitted_changes() {
    notices("stored commit", Rules { commit_at_start: |stored, _| stored, ..Rules::default() });
}

#[test]
fn clusters_notice_followers_that_commit_their_old_tail() {
    notices("old tail", Rules { known_to_match: |_, last, _| last.index, ..Rules::default() });
}

#[test]
fn clusters_notice_old_answers_that_confirm_new_reads() {
    notices("any answer", Rules { answers_read: |_, _| true, ..Rules::default() });
}

#[test]
fn clusters_notice_answers_from_before_a_restart() {
    let answers_read =
        |asked: rules::ReadId, answered: rules::ReadId| asked.number <= answered.number;
    notices("answers to an earlier start", Rules { answers_read, ..Rules::default() });
}

#[test]
fn clusters_notice_leases_that_outlast_a_promise() {
    notices("long leases", Rules { lease_length: |timeout, _| timeout - 1, ..Rules::default() });
}
