use super::*;
use crate::tracker::RejectionKind;
use crate::{Inflights, Progress, Rules};

fn probing(matched: u64, next: u64) -> Progress {
    let mut progress = Progress::new(next, Inflights::new(8, 0));
    progress.matched = matched;
    progress
}

fn replicating(matched: u64, sent: u64) -> Progress {
    let mut progress = probing(matched, matched + 1);
    progress.become_replicate();
    progress.sent_append(sent, 0, sent);
    progress
}

fn reject(progress: &mut Progress, index: u64, check: Option<u16>) -> RejectionKind {
    progress.reject(index, index, check, &Rules::default())
}

#[test]
fn a_commit_index_beyond_the_entries_that_may_have_arrived_is_sent_again() {
    let (mut unreachable, mut rejected) = (replicating(3, 9), replicating(3, 9));
    unreachable.become_probe();
    reject(&mut rejected, 5, None);
    assert_eq!((unreachable.sent_commit, rejected.sent_commit), (3, 3));
}

#[test]
fn a_follower_that_has_committed_all_that_it_was_sent_needs_no_higher_commit_index() {
    assert!(!replicating(3, 5).can_bump_commit(9));
}

#[test]
fn a_successor_keeps_up_if_the_committed_entries_are_on_their_way() {
    let rank = |mut progress: Progress, priority| {
        progress.priority = priority;
        progress.rank_as_successor(3, 5)
    };
    let beats_a_complete_log = |progress| rank(progress, 1) > rank(replicating(5, 5), 0);
    let followers = [replicating(3, 5), replicating(3, 4), probing(3, 6)];
    assert_eq!(followers.map(beats_a_complete_log), [true, false, false]);
}

#[test]
fn only_a_probe_at_the_acknowledged_entry_can_be_denied() {
    assert_eq!(reject(&mut replicating(3, 3), 5, None), RejectionKind::StepBack);
}

#[test]
fn only_the_probes_of_a_follower_that_has_denied_an_entry_are_numbered() {
    let mut progress = probing(3, 4);
    assert_eq!((progress.is_in_doubt(), progress.next_check_number()), (false, None));
    reject(&mut progress, 3, None);
    assert_eq!((progress.is_in_doubt(), progress.next_check_number()), (true, Some(1)));
}

#[test]
fn a_follower_that_denies_even_index_0_is_asked_again_at_once_only_the_first_time() {
    let mut progress = probing(0, 1);
    let is_paused = [(); 2].map(|()| {
        let check = progress.next_check_number();
        assert_eq!(reject(&mut progress, 0, check), RejectionKind::Denial);
        progress.is_paused()
    });
    assert_eq!(is_paused, [false, true]);
}

#[test]
fn a_new_commit_index_schedules_no_append_that_could_not_tell_it() {
    let mut node = leading(|_| {});
    node.propose("a").unwrap();
    assert!(!node.raft().progress(2).unwrap().append_due);
}

#[test]
fn the_tracker_knows_the_index_of_a_quorum_and_tells_a_rule_which_non_voter_leads() {
    let mut node = leading(|config| config.step_down_on_removal = false);
    assert_eq!(node.raft().tracker().quorum_index(&Rules::default()), 1);
    node.apply_conf_change(&conf_change(ConfChangeType::AddLearnerNode, 1).into()).unwrap();
    let common_index =
        |_, _: &mut [u64], others: &mut dyn Iterator<Item = crate::rules::NonVoterProgress>| {
            others.filter(|other| other.own).count() as u64
        };
    let rules = Rules { common_index, ..Rules::default() };
    assert_eq!(node.raft().tracker().quorum_of(1, |_, _| 0, &rules), 1);
}
