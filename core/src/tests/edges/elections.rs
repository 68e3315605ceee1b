use super::*;
use crate::error::{Error, Malformed};
use crate::{Ballot, Ignored, Outcome, ReadOnly, rules};

/// A peer in term 2 with an entry of term 1, which it does not know to be committed.
fn with_uncommitted_entry(share_commit: bool) -> TestNode {
    let mut node = peer_on(terms(&[1]), |config| config.share_commit = share_commit);
    node.campaign().unwrap();
    node
}

fn with_commit(message: Message) -> Message {
    Message { commit: 1, commit_term: 1, ..message }
}

#[test]
fn a_vote_request_names_the_last_committed_entry() {
    let mut node = peer(|config| config.share_commit = true);
    node.step(append(0, &[empty()], 1)).unwrap();
    work(&mut node);
    node.campaign().unwrap();
    let request = &work(&mut node)[0];
    assert_eq!((request.commit, request.commit_term), (1, 1));
}

#[test]
fn a_refused_vote_commits_only_with_share_commit_and_also_from_an_older_term() {
    let stale_rejection = Message { reject: true, ..from(2, MsgAppendResponse) };
    for (share_commit, message, committed) in [
        (true, vote_answer(2, 2, false), 1),
        (false, vote_answer(2, 2, false), 0),
        (true, vote_answer(2, 1, false), 1),
        (true, vote_answer(2, 1, true), 0),
        (true, stale_rejection, 0),
    ] {
        let mut node = with_uncommitted_entry(share_commit);
        node.step(with_commit(message.clone())).unwrap();
        assert_eq!(node.raft().log().committed(), committed, "{message:?}");
    }
}

#[test]
fn a_leader_commits_nothing_because_of_a_vote() {
    let mut node = with_uncommitted_entry(true);
    node.step(vote_answer(2, 2, true)).unwrap();
    node.step(with_commit(vote_answer(3, 1, false))).unwrap();
    assert_eq!((node.raft().role(), node.raft().log().committed()), (Leader, 0));
}

#[test]
fn a_pre_vote_for_the_current_term_respects_the_vote_of_that_term() {
    let mut node = peer(|_| {});
    node.step(from(2, MsgRequestVote)).unwrap();
    assert!(matches!(node.step(from(3, MsgRequestPreVote)), Ok(Outcome::Rejected(_))));
}

#[test]
fn a_campaign_that_a_lease_prevents_names_its_ballot() {
    let mut node = peer(|config| {
        (config.read_only, config.check_quorum, config.pre_vote) =
            (ReadOnly::LeaseBased, true, true);
    });
    node.step(from(2, MsgHeartbeat)).unwrap();
    let Ok(Outcome::Ignored(Ignored::LeaseInForce { ballot, .. })) = node.campaign() else {
        panic!()
    };
    assert_eq!(ballot, Ballot::PreVote);
}

#[test]
fn a_candidate_that_is_removed_cannot_win() {
    let mut node = peer(|_| {});
    node.campaign().unwrap();
    node.apply_conf_change(&conf_change(ConfChangeType::RemoveNode, 1).into()).unwrap();
    for voter in [2, 3] {
        node.step(vote_answer(voter, 1, true)).unwrap();
    }
    assert_eq!(node.raft().role(), Candidate);
}

#[test]
fn only_a_refused_pre_vote_may_lack_a_term() {
    let mut node = peer(|_| {});
    for (kind, reject) in [(MsgRequestPreVoteResponse, false), (MsgRequestVoteResponse, true)] {
        let result = node.step(Message { reject, ..msg(kind, 2, 1) });
        assert_eq!(result, Err(Error::Malformed(Malformed::NoTerm(kind))));
    }
}

#[test]
fn only_a_newer_term_from_the_application_deposes_a_leader() {
    let mut node = leading(|_| {});
    node.learn_term(2, 1);
    assert_eq!(node.raft().role(), Leader);
    node.learn_term(2, 2);
    assert_eq!((node.raft().role(), node.raft().progress(2)), (Follower, None));
}

#[test]
fn only_a_follower_without_a_new_leader_keeps_its_timer_in_a_new_term() {
    let cases = [(true, false), (true, true), (false, false), (false, true)];
    let survives =
        cases.map(|(follows, from_leader)| rules::timer_survives_term(follows, from_leader));
    assert_eq!(survives, [true, false, false, false]);
}

fn heartbeat_without_quorum(term: u64) -> Message {
    Message { term, reject: true, ..from(2, MsgHeartbeat) }
}

#[test]
fn the_leader_of_a_new_term_restarts_the_timer_even_without_a_quorum() {
    let mut node = peer(|_| {});
    node.tick_many(5).unwrap();
    assert_eq!(node.raft().election_elapsed(), 5);
    node.step(heartbeat_without_quorum(1)).unwrap();
    assert_eq!(node.raft().election_elapsed(), 0);
}

#[test]
fn a_preferred_peer_forgets_its_lost_campaigns_when_it_finds_a_leader() {
    let mut node = peer(|config| config.priority = 1);
    node.campaign().unwrap();
    node.campaign().unwrap();
    node.step(heartbeat_without_quorum(3)).unwrap();
    let outcome = node.step(Message { term: 4, ..from(3, MsgRequestVote) });
    assert!(matches!(outcome, Ok(Outcome::Rejected(_))), "{outcome:?}");
}

#[test]
fn a_pre_candidate_takes_entries_from_a_leader_without_a_quorum_until_a_change_is_committed() {
    let mut node = peer(|config| config.pre_vote = true);
    node.step(heartbeat_without_quorum(1)).unwrap();
    node.campaign().unwrap();
    node.step(append(0, &[empty(), add(4).into()], 1)).unwrap();
    assert_eq!((node.raft().role(), node.raft().log().last_index()), (PreCandidate, 2));
    node.step(append(2, &[], 2)).unwrap();
    assert_eq!(node.raft().role(), Follower);
}

#[test]
fn a_removed_leader_names_no_learner_as_its_successor() {
    let mut node = leading(|_| {});
    node.apply_conf_change(&conf_change(ConfChangeType::AddLearnerNode, 2).into()).unwrap();
    node.apply_conf_change(&conf_change(ConfChangeType::RemoveNode, 1).into()).unwrap();
    let order = work(&mut node).into_iter().find(|message| kind(message) == MsgTimeoutNow);
    assert_eq!(order.map(|order| order.to), Some(3));
}
