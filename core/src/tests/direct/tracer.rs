//! A tracer receives all events with their facts.

use alloc::vec;
use alloc::vec::Vec;

use crate::eraftpb::{Entry, HardState, Message};
use crate::tests::harness::*;
use crate::{
    Ballot, CommitBasis, Event, Ignored, MemStorage, QuorumProgress, RawNode, Rejected, Tracer,
    VoteCount,
};

type Traced = RawNode<MemStorage, Vec<Event>>;

fn traced(id: u64, peers: &[u64]) -> Traced {
    RawNode::with_tracer(&config(id, peers), MemStorage::new(), Vec::new()).unwrap()
}

/// The events since the last call.
fn events(node: &mut Traced) -> Vec<Event> {
    core::mem::take(node.tracer_mut())
}

/// The names of the events, which are at the start of their `Debug` form.
fn names(events: &[Event]) -> Vec<alloc::string::String> {
    let name = |event: &Event| {
        let text = alloc::format!("{event:?}");
        text.split([' ', '(']).next().unwrap_or_default().into()
    };
    events.iter().map(name).collect()
}

fn turn(node: &mut Traced) -> Vec<Message> {
    let mut ready = node.ready().unwrap();
    persist_to(node.store_mut(), &ready);
    let messages = core::mem::take(&mut ready.messages);
    node.advance(ready).unwrap();
    messages
}

#[test]
fn direct_start_is_traced() {
    let mut node = traced(2, &[1, 2, 3]);
    let events = events(&mut node);
    assert_eq!(names(&events), ["ConfigurationChanged", "Became", "Started"]);
    let Some(Event::Started { voters, term: 0, committed: 0, .. }) = events.last() else {
        panic!("{events:?}");
    };
    assert_eq!(voters, &[1, 2, 3]);
}

#[test]
fn direct_each_step_of_an_election_is_traced() {
    let mut node = traced(1, &[1, 2, 3]);
    events(&mut node);
    node.campaign().unwrap();
    let campaign = ["CampaignStarted", "Became", "VoteRequested", "VoteRequested"];
    assert_eq!(names(&events(&mut node)), campaign);
    node.step(vote_answer(3, 1, false)).unwrap();
    let refused = events(&mut node);
    assert!(
        matches!(
            refused[..],
            [
                Event::VoteReceived { ballot: Ballot::Vote, from: 3, granted: false, term: 1 },
                Event::VotesCounted { granted: 1, refused: 1, .. },
            ]
        ),
        "{refused:?}"
    );
    node.step(vote_answer(2, 1, true)).unwrap();
    let won = events(&mut node);
    assert_eq!(names(&won), ["VoteReceived", "VotesCounted", "CommitCounted", "Became"]);
    let Event::VotesCounted { halves, .. } = &won[1] else { panic!("{won:?}") };
    assert_eq!(halves[..], [VoteCount { granted: 2, refused: 1, quorum: 2, voters: 3 }]);
    assert!(matches!(won[3], Event::Became { role: Leader, term: 1, leader: 1 }));
}

#[test]
fn direct_commit_and_acknowledgement_are_traced_with_their_indices() {
    let mut node = traced(1, &[1, 2, 3]);
    node.campaign().unwrap();
    node.step(vote_answer(2, 1, true)).unwrap();
    turn(&mut node);
    events(&mut node);
    node.step(Message { term: 1, index: 1, ..msg(MsgAppendResponse, 2, 1) }).unwrap();
    let told = events(&mut node);
    assert!(
        matches!(
            told[..],
            [
                Event::Acknowledged { from: 2, index: 1 },
                Event::CommitCounted { committed: 0, quorum_index: 1, term: 1, commit: 1, .. },
                Event::Committed { from: 0, to: 1, by: CommitBasis::Counted },
            ]
        ),
        "{told:?}"
    );
    let Event::CommitCounted { halves, quorum_term, .. } = &told[1] else { panic!("{told:?}") };
    assert_eq!(halves[..], [QuorumProgress { reached: vec![(1, 1), (2, 1), (3, 0)], quorum: 2 }]);
    assert_eq!(*quorum_term, Some(1));
}

/// Figure 8: copies of an entry from an older term are counted, but the entry is not committed by
/// them alone.
#[test]
fn direct_delayed_commit_is_traced_with_its_reason() {
    let mut storage = terms(&[1, 1]);
    storage.set_hard_state(HardState { term: 1, vote: 2, commit: 0 });
    let config = config(1, &[1, 2, 3, 4, 5]);
    let mut node = RawNode::with_tracer(&config, storage, Vec::new()).unwrap();
    node.campaign().unwrap();
    for voter in [2, 3] {
        node.step(vote_answer(voter, node.raft().term(), true)).unwrap();
    }
    turn(&mut node);
    events(&mut node);
    let term = node.raft().term();
    let mut acknowledge = |from, index| {
        node.step(Message { term, index, ..msg(MsgAppendResponse, from, 1) }).unwrap();
        let counted = |event: &Event| matches!(event, Event::CommitCounted { .. });
        core::mem::take(node.tracer_mut()).into_iter().find(counted).unwrap()
    };
    let few = acknowledge(2, 2);
    assert!(
        matches!(few, Event::CommitCounted { quorum_index: 0, quorum_term: None, commit: 0, .. }),
        "{few:?}"
    );
    let old = acknowledge(3, 2);
    let Event::CommitCounted { quorum_index: 2, quorum_term: Some(1), commit: 0, halves, .. } = old
    else {
        panic!("{old:?}");
    };
    assert_eq!(halves[0].reached, [(1, 3), (2, 2), (3, 2), (4, 0), (5, 0)]);
    assert_eq!(halves[0].quorum, 3);
}

#[test]
fn direct_election_time_out_is_traced_with_its_limit() {
    let mut node = traced(1, &[1, 2, 3]);
    events(&mut node);
    let limit = node.raft().randomized_election_timeout();
    for _ in 0..limit {
        node.tick().unwrap();
    }
    let told = events(&mut node);
    let Event::ElectionTimedOut { elapsed, timeout } = told[0] else { panic!("{told:?}") };
    assert_eq!((elapsed, timeout), (limit, limit));
    assert_eq!(names(&told)[1..3], ["CampaignStarted", "Became"]);
}

#[test]
fn direct_follower_traces_replaced_entries() {
    let mut node = traced(2, &[1, 2, 3]);
    let append = |term, entries: Vec<Entry>| Message { term, entries, ..msg(MsgAppend, 1, 2) };
    node.step(append(1, entries_of(&[1, 1]))).unwrap();
    turn(&mut node);
    events(&mut node);
    node.step(append(2, entries_of(&[1, 2]))).unwrap();
    let told = names(&events(&mut node));
    assert_eq!(told, ["HigherTerm", "Became", "Conflict", "UnstableReplaced"]);
}

#[test]
fn direct_ignored_and_rejected_messages_are_traced_once() {
    let mut node = traced(1, &[1, 2, 3]);
    node.step(Message { term: 5, ..msg(MsgHeartbeat, 2, 1) }).unwrap();
    events(&mut node);
    node.step(Message { term: 4, ..msg(MsgHeartbeat, 3, 1) }).unwrap();
    let told = events(&mut node);
    let [Event::Ignored { reason: Ignored::LowerTerm { theirs: 4, own: 5, .. }, from: 3, .. }] =
        told[..]
    else {
        panic!("{told:?}");
    };
    node.step(Message { term: 5, log_term: 5, index: 9, ..msg(MsgAppend, 2, 1) }).unwrap();
    let told = events(&mut node);
    assert!(matches!(told[0], Event::AppendRefused { from: 2, own_term: 0, .. }), "{told:?}");
    assert!(matches!(told[1], Event::Rejected(Rejected::Append { .. })), "{told:?}");
    assert_eq!(told.len(), 2);
    assert!(node.propose("data").is_ok(), "handed on");
    node.step(Message { term: 6, ..msg(MsgRequestVote, 3, 1) }).unwrap();
    events(&mut node);
    assert!(node.propose("data").is_err());
    assert_eq!(names(&events(&mut node)), ["ProposalDropped"]);
}

#[test]
fn direct_idle_leader_traces_nothing() {
    let mut node = traced(1, &[1]);
    node.campaign().unwrap();
    while node.has_ready() {
        turn(&mut node);
    }
    events(&mut node);
    for _ in 0..5 * ELECTION_TICK {
        node.tick().unwrap();
    }
    assert_eq!(names(&events(&mut node)), Vec::<&str>::new());
}

/// One tracer can receive the events of several peers, so it needs their ids.
#[test]
fn direct_tracer_receives_the_id_of_the_peer() {
    #[derive(Default)]
    struct Ids(Vec<u64>);
    impl Tracer for Ids {
        fn trace(&mut self, id: u64, _: Event) {
            self.0.push(id);
        }
    }
    let mut node =
        RawNode::with_tracer(&config(7, &[7]), MemStorage::new(), Ids::default()).unwrap();
    node.campaign().unwrap();
    assert!(node.tracer().0.len() > 3 && node.tracer().0.iter().all(|&id| id == 7));
}

/// A tracer must not change the behaviour of a peer.
#[test]
fn direct_tracer_changes_nothing() {
    let mut plain = node(1, &[1, 2, 3]);
    let mut listened = traced(1, &[1, 2, 3]);
    let script = vec![
        vote_answer(2, 1, true),
        Message { term: 1, index: 1, ..msg(MsgAppendResponse, 2, 1) },
        Message { entries: vec![data_entry(0, 0, "data")], ..msg(MsgPropose, 3, 1) },
        Message { term: 1, index: 2, ..msg(MsgAppendResponse, 3, 1) },
        Message { term: 4, log_term: 1, index: 9, ..msg(MsgRequestVote, 3, 1) },
    ];
    plain.campaign().unwrap();
    listened.campaign().unwrap();
    for message in script {
        assert_eq!(plain.step(message.clone()), listened.step(message));
        assert_eq!(settle(&mut plain), {
            let mut messages = Vec::new();
            while listened.has_ready() {
                messages.extend(turn(&mut listened));
            }
            messages
        });
        assert_eq!(plain.raft().hard_state(), listened.raft().hard_state());
    }
}

#[test]
fn direct_commit_from_a_read_answer_is_traced() {
    let mut storage = terms(&[1, 1]);
    storage.set_hard_state(HardState { term: 1, vote: 2, commit: 1 });
    let mut node = RawNode::with_tracer(&config(1, &[1, 2, 3]), storage, Vec::new()).unwrap();
    node.step(Message { term: 1, ..msg(MsgHeartbeat, 2, 1) }).unwrap();
    node.tracer_mut().clear();
    let entries = vec![entry(0, 0)];
    let answer = Message { term: 1, index: 2, entries, ..msg(MsgReadIndexResp, 2, 1) };
    node.step(answer).unwrap();
    let by = CommitBasis::Read;
    assert_eq!(node.tracer()[0], Event::Committed { from: 1, to: 2, by });
}

#[test]
fn direct_end_of_a_transfer_is_traced() {
    let mut raft = traced(1, &[1, 2, 3]);
    raft.campaign().unwrap();
    raft.ready().unwrap();
    raft.step(vote_answer(2, 1, true)).unwrap();
    raft.transfer_leader(2).unwrap();
    raft.tracer_mut().clear();
    for _ in 0..ELECTION_TICK {
        raft.tick().unwrap();
    }
    assert!(raft.tracer().iter().any(|e| matches!(e, Event::TransferEnded { to: 2, term: 1 })));
}
