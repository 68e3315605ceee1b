use super::*;
use crate::eraftpb::ConfChangeTransition;
use crate::error::{ConfChangeError, Error};
use crate::{Event, Ignored, Outcome};

/// A follower whose application has reported these changes as applied, and has not passed them yet.
fn with_late_changes(ids: &[u64]) -> TestNode {
    let mut node = peer(|_| {});
    let entries = Vec::from_iter(ids.iter().map(|&id| add(id).into()));
    node.step(append(0, &entries, ids.len() as u64)).unwrap();
    let ready = node.ready().unwrap();
    persist(&mut node, &ready);
    node.advance(ready).unwrap();
    node
}

#[test]
fn changes_may_be_passed_after_the_advance_but_all_of_them() {
    for (passed, result) in [(1, Err(Error::ConfChangeNotApplied(2))), (2, Ok(()))] {
        let mut node = with_late_changes(&[4, 5]);
        (0..passed).for_each(|_| node.refuse_conf_change());
        assert_eq!(node.tick_many(2 * ELECTION_TICK), result);
    }
}

#[test]
fn a_successor_campaigns_when_its_late_change_is_passed() {
    let mut node = with_late_changes(&[4]);
    node.step(from(2, MsgTimeoutNow)).unwrap();
    assert_eq!(node.raft().role(), Follower);
    node.apply_conf_change(&add(4)).unwrap();
    assert_eq!(node.raft().role(), Candidate);
}

#[test]
fn a_late_change_does_not_alter_the_members_of_a_newer_snapshot() {
    let mut node = with_late_changes(&[4]);
    node.step(snapshot_message(snapshot(1, 9, &[1, 2, 3]))).unwrap();
    assert_eq!(node.apply_conf_change(&add(4)), Err(ConfChangeError::Superseded(1).into()));
    assert_eq!(members(node.raft()), [1, 2, 3]);
}

#[test]
fn a_change_is_superseded_even_if_its_batch_is_reported_after_the_snapshot_has_arrived() {
    let mut node = peer(|_| {});
    node.step(append(0, &[add(4).into()], 1)).unwrap();
    let ready = node.ready().unwrap();
    persist(&mut node, &ready);
    node.step(snapshot_message(snapshot(1, 9, &[1, 2, 3]))).unwrap();
    node.advance(ready).unwrap();
    assert_eq!(node.apply_conf_change(&add(4)), Err(ConfChangeError::Superseded(1).into()));
}

#[test]
fn a_snapshot_excuses_the_changes_before_it_and_not_those_after_it() {
    let mut node = with_late_changes(&[4]);
    node.step(snapshot_message(snapshot(1, 9, &[1, 2, 3]))).unwrap();
    work(&mut node);
    node.step(append(9, &[add(5).into()], 10)).unwrap();
    work(&mut node);
    assert_eq!(members(node.raft()), [1, 2, 3, 5]);
}

#[test]
fn a_forwarded_change_without_peers_only_leaves_a_joint_configuration() {
    let change =
        ConfChangeV2 { transition: ConfChangeTransition::Explicit.into(), ..Default::default() };
    let proposal = Message { entries: [change.into()].into(), ..msg(MsgPropose, 2, 1) };
    let refused = Outcome::Ignored(Ignored::ConfChange(ConfChangeError::NothingToLeave));
    assert_eq!(leading(|_| {}).step(proposal), Ok(refused));
}

#[test]
fn after_a_change_the_leader_probes_only_members_that_lag() {
    let mut node = leading(|_| {});
    node.report_unreachable(2);
    node.apply_conf_change(&add(4)).unwrap();
    assert_eq!(Vec::from_iter(work(&mut node).iter().map(|message| message.to)), [4]);
}

#[test]
fn a_change_behind_an_unapplied_one_does_not_state_the_members() {
    let mut node = leading(|it| (it.safeguards, it.validate_conf_changes) = (true, false));
    for id in [4, 5] {
        node.step(Message { entries: [add(id).into()].into(), ..msg(MsgPropose, 2, 1) }).unwrap();
    }
    work(&mut node);
    let stated = Vec::from_iter(node.store().all_entries()[1..].iter().map(Entry::stated_members));
    assert_eq!(stated, [Some(voters(&[1, 2, 3])), None]);
}

#[test]
fn only_the_commit_of_a_change_needs_a_flush() {
    for (entry, must_sync) in [(empty(), false), (add(4).into(), true)] {
        let mut node = peer(|config| config.safeguards = true);
        node.step(append(0, &[entry], 0)).unwrap();
        work(&mut node);
        node.step(append(1, &[], 1)).unwrap();
        assert_eq!(node.ready().unwrap().must_sync, must_sync);
    }
}

#[test]
fn other_stored_members_are_reported_unless_they_are_newer() {
    for (stored_at, is_reported) in [(1, true), (2, true), (3, false)] {
        let config = config(1, &[1, 2, 3]);
        let mut node = RawNode::with_tracer(&config, MemStorage::new(), Vec::new()).unwrap();
        node.step(append(0, &[empty(), add(4).into(), empty()], 2)).unwrap();
        let ready = node.ready().unwrap();
        persist(&mut node, &ready);
        node.apply_conf_change(&add(4)).unwrap();
        node.store_mut().set_members(stored_at, voters(&[1, 2, 3]));
        node.advance(ready).unwrap();
        let is_report = |event: &Event| matches!(event, Event::MembersNotStored { index: 2, .. });
        assert_eq!(node.tracer().iter().any(is_report), is_reported);
    }
}

#[test]
fn stored_members_may_differ_while_a_committed_change_states_the_current_ones() {
    let stated = stating(add(5).into(), &[1, 2, 3, 4]);
    for (next, commit, is_reported) in
        [(stated.clone(), 2, false), (stated, 1, true), (add(5).into(), 2, true)]
    {
        let config = Config { max_committed_size_per_ready: 1, ..config(1, &[1, 2, 3]) };
        let mut node = RawNode::with_tracer(&config, MemStorage::new(), Vec::new()).unwrap();
        node.step(append(0, &[add(4).into(), next], commit)).unwrap();
        let ready = node.ready().unwrap();
        persist(&mut node, &ready);
        node.apply_conf_change(&add(4)).unwrap();
        node.advance(ready).unwrap();
        let is_report = |event: &Event| matches!(event, Event::MembersNotStored { .. });
        assert_eq!(node.tracer().iter().any(is_report), is_reported);
    }
}
