//! Priorities (raft-rs) and elections: a preferred peer that cannot lead must not prevent others
//! from leading.

use alloc::vec::Vec;

use crate::eraftpb::{ConfChangeType, HardState, Message};
use crate::rules::VoteVerdict;
use crate::tests::harness::*;
use crate::tests::timed::Timed;
use crate::{Appends, Config, Outcome};

/// A voter with priority 9 answers a candidate with the same log and priority 0.
fn votes(voter: &mut TestRaft) -> bool {
    let last = voter.log.last_id().unwrap();
    let (term, log_term, index) = (voter.term + 1, last.term, last.index);
    let request = Message { term, log_term, index, ..msg(MsgRequestVote, 2, 1) };
    voter.step(request).unwrap() == Outcome::Handled
}

fn preferred(peers: &[u64], log: &[u64], commit: u64) -> TestRaft {
    let mut storage = terms(log);
    storage.set_hard_state(HardState { term: 1, vote: 0, commit });
    stored_with(1, peers, storage, |config| config.priority = 9)
}

#[test]
fn direct_preferred_voter_that_can_lead_refuses_the_less_preferred() {
    assert!(!votes(&mut preferred(&[1, 2, 3], &[1], 0)));
}

#[test]
fn direct_preferred_peer_that_may_not_campaign_votes_for_others() {
    assert!(votes(&mut preferred(&[2, 3], &[1], 0)), "no voter yet, or none any more");
    let learner = members_of(&[2, 3], &[1]);
    let config = Config { priority: 9, peers: Vec::new(), ..config(1, &[]) };
    assert!(votes(&mut crate::Raft::new(&config, learner).unwrap()), "a learner");

    let mut restoring = preferred(&[1, 2, 3], &[1], 0);
    restoring.become_follower(1, 2);
    let snapshot = Some(snapshot(1, 5, &[1, 2, 3]).into());
    restoring.step(Message { term: 1, snapshot, ..msg(MsgSnapshot, 2, 1) }).unwrap();
    assert!(restoring.log.pending_snapshot().is_some());
    assert!(votes(&mut restoring), "a snapshot waits to be saved");

    let mut changing = preferred(&[1, 2, 3], &[1], 0);
    let change = conf_change(ConfChangeType::RemoveNode, 1);
    let mut entry = entry(1, 2);
    (entry.entry_type, entry.data) = (1, prost::Message::encode_to_vec(&change).into());
    let append = Message { term: 1, log_term: 1, index: 1, commit: 2, ..msg(MsgAppend, 2, 1) };
    changing.step(Message { entries: [entry].into(), ..append }).unwrap();
    assert!(votes(&mut changing), "its removal is committed and not applied");
}

/// The peer does not reach enough voters. After its first unsuccessful campaign it votes for
/// others.
#[test]
fn direct_preferred_voter_that_campaigned_in_vain_votes_for_others() {
    for pre_vote in [false, true] {
        let mut raft = stored_with(1, &[1, 2, 3], terms(&[1]), |config| {
            (config.priority, config.pre_vote) = (9, pre_vote);
        });
        raft.step(hup(1)).unwrap();
        assert!(!votes(&mut raft), "it may win yet");
        raft.step(hup(1)).unwrap();
        assert!(votes(&mut raft));
        raft.step(Message { term: raft.term, ..msg(MsgHeartbeat, 2, 1) }).unwrap();
        assert!(!votes(&mut raft), "a leader was found: now it has another chance");
    }
}

/// Peer 1 reaches only peer 2, and the others reach each other. The priority of peer 1 must not
/// block an election forever.
#[test]
fn direct_no_combination_of_priorities_keeps_connected_voters_without_a_leader() {
    for pre_vote in [false, true] {
        for combination in 0..27 {
            let priorities = [combination % 3, combination / 3 % 3, combination / 9];
            let mut all = Timed::of(5, |config| {
                let of = |id: u64| priorities.get(usize::try_from(id - 1).unwrap()).copied();
                config.priority = of(config.id).unwrap_or(0);
                (config.pre_vote, config.check_quorum) = (pre_vote, pre_vote);
            });
            all.crash(4);
            all.crash(5);
            all.network.separate(&[1], &[3]);
            // Campaigns of peers that cannot win delay the one that can, so this may take some
            // time.
            let found = (0..200).any(|_| {
                all.tick(10);
                !all.leaders().is_empty()
            });
            assert!(found, "{priorities:?}, pre-vote {pre_vote}");
            assert_eq!(all.leaders(), [2]);
        }
    }
}

#[test]
fn direct_leadership_goes_to_a_less_preferred_peer_and_stays_there() {
    for (pre_vote, appends) in [(false, Appends::Coalesced), (true, Appends::Eager)] {
        let mut all = Timed::of(3, |config| {
            config.priority = if config.id == 2 { 0 } else { 9 };
            (config.pre_vote, config.check_quorum) = (pre_vote, pre_vote);
            config.appends = appends;
        });
        all.elect(1);
        all.at(1).transfer_leader(2).unwrap();
        all.run();
        assert_eq!(all.leaders(), [2]);
        all.tick(100);
        assert_eq!(all.leaders(), [2]);
    }
}

/// A leadership transfer ignores priorities but not the log.
#[test]
fn direct_transfer_does_not_excuse_an_older_log() {
    let mut raft = preferred(&[1, 2, 3], &[1, 1], 0);
    let context = bytes::Bytes::from_static(b"CampaignTransfer");
    let request = Message { term: 2, log_term: 1, index: 1, context, ..msg(MsgRequestVote, 2, 1) };
    let outcome = raft.step(request).unwrap();
    let Outcome::Rejected(crate::Rejected::Vote { verdict, .. }) = outcome else {
        panic!("{outcome:?}");
    };
    assert!(matches!(verdict, VoteVerdict::LogBehind { .. }));
}
