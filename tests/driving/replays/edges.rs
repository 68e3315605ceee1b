//! Single replays, each for one line of `raft/members/replay.rs` or `unindexed.rs`.

use raft_core::eraftpb::MessageType::{MsgAppendResponse, MsgRequestVoteResponse};

use super::*;

/// A restart of peer 1, and what its application does. An index of 0 means that it does not.
#[derive(Clone, Copy, Debug, Default)]
struct Restart {
    /// The first voters are `1..=voters`.
    voters: u64,
    /// `.` is a command. `v4`, `l4` and `r4` make peer 4 a voter or a learner, or remove it. `[v4,r1]`
    /// enters a joint configuration, and `[]` leaves it. All peers refuse a change that ends with `!`.
    log: &'static str,
    /// The index of the stored members.
    stored: u64,
    applied: u64,
    /// The number of entries that the peer does not know to be committed at its start.
    uncommitted: u64,
    /// The index of a snapshot from before the restart. If it is applied, the log begins there.
    old_snapshot: u64,
    names_index: bool,
    has_snapshot: bool,
    /// `Config::peers`.
    peers: &'static [u64],
    /// Each batch has one entry.
    one_by_one: bool,
    /// The application takes a snapshot after this entry.
    snapshot_at: u64,
    /// It refuses the changes up to this index.
    skips: u64,
    /// It neither applies nor refuses this change.
    omits: u64,
}

fn change(text: &str) -> ConfChangeV2 {
    let steps = text.trim_matches(['[', ']']).split_terminator(',').flat_map(|step| {
        let kind = [AddNode, AddLearnerNode, RemoveNode]["vlr".find(&step[..1]).unwrap()];
        simple(kind, step[1..].parse().unwrap()).changes
    });
    let form =
        if text.starts_with('[') && text != "[]" { joint(AddNode, 1) } else { leave_joint() };
    ConfChangeV2 { changes: steps.collect(), ..form }
}

/// For example `1 2 && 1 + 3`: the voters, the outgoing voters, and the learners.
fn text(members: &ConfState) -> String {
    let part = |sign, ids: &[u64]| {
        ids.iter().fold(String::from(if ids.is_empty() { "" } else { sign }), |it, id| {
            format!("{it} {id}")
        })
    };
    let parts = [
        part("", &members.voters),
        part(" &&", &members.voters_outgoing),
        part(" +", &members.learners),
    ];
    parts.concat().trim().to_owned()
}

impl Restart {
    fn history(&self) -> History {
        let mut history = History::new(self.voters);
        for word in self.log.split(' ') {
            match word {
                "." => history.push(Entry::default(), history.at(history.last()).clone()),
                _ => history.propose(change(word.trim_end_matches('!')), word.ends_with('!')),
            }
        }
        history
    }

    fn start(&self, history: &History) -> RawNode<Disk> {
        let driver =
            Driver { names_index: self.names_index, has_snapshot: self.has_snapshot, ..BARE };
        let mut disk = history.disk(driver, self.stored, history.last() - self.uncommitted);
        if let index @ 1.. = self.old_snapshot {
            disk.log.create_snapshot(index, Some(history.at(index).clone()), "").unwrap();
            if index <= self.applied {
                disk.log.compact(index).unwrap();
            }
        }
        let (applied, max_committed_size_per_ready) = (self.applied, self.one_by_one.into());
        let config = Config {
            applied,
            max_committed_size_per_ready,
            peers: self.peers.into(),
            ..Config::new(1)
        };
        RawNode::restart(&config, disk).unwrap()
    }

    fn replay(
        &self,
        node: &mut RawNode<Disk>,
        history: &History,
        results: &mut Vec<String>,
    ) -> Result<()> {
        let mut members = history.at(self.applied).clone();
        let mut heartbeat =
            Some(Message { commit: history.last(), ..from_peer_2(MessageType::MsgHeartbeat) });
        while node.has_ready() || heartbeat.take().is_some_and(|it| node.step(it).is_ok()) {
            let ready = node.ready()?;
            for entry @ &Entry { index, .. } in &ready.committed_entries {
                match conf_change_of(entry)?.filter(|_| index != self.omits) {
                    Some(_) if index <= self.skips || history.refused.contains(&index) => {
                        node.refuse_conf_change();
                    }
                    Some(change) => {
                        members = node.apply_conf_change(&change)?;
                        node.store_mut().store(index, members.clone());
                        results.push(text(&members));
                    }
                    None => {}
                }
                if index == self.snapshot_at {
                    node.store_mut().driver.has_snapshot = true;
                    node.store_mut().log.create_snapshot(index, Some(members.clone()), "").unwrap();
                }
            }
            node.advance(ready)?;
        }
        Ok(())
    }

    /// The result of each change that the application applies, and then an error or the members.
    fn run(&self) -> String {
        let (history, mut results) = (self.history(), Vec::new());
        let mut node = self.start(&history);
        let end = self
            .replay(&mut node, &history, &mut results)
            .err()
            .map(|error| format!("{error:?}, "));
        let members = text(&node.raft().tracker().conf_state());
        format!("{} => {}{members}", results.join(", "), end.unwrap_or_default())
    }

    /// The first members that the peer tells peer 2, when it leads after the replay.
    fn told(&self) -> Option<String> {
        self.told_by(&mut self.start(&self.history()))
    }

    fn told_by(&self, node: &mut RawNode<Disk>) -> Option<String> {
        self.replay(node, &self.history(), &mut Vec::new()).ok()?;
        node.campaign().ok()?;
        let vote = Message { term: 2, ..from_peer_2(MsgRequestVoteResponse) };
        let context = "MembersUnknown".into();
        let request = Message {
            term: 2,
            reject: true,
            request_snapshot: 1,
            context,
            ..from_peer_2(MsgAppendResponse)
        };
        for message in [vote, request] {
            let ready = node.ready().ok()?;
            node.store_mut().log.append(&ready.entries).unwrap();
            node.advance(ready).ok()?;
            node.step(message).ok()?;
        }
        let snapshot = node.ready().ok()?.messages.pop()?.snapshot?;
        Some(text(&snapshot.metadata.filter(|it| it.index == 0)?.conf_state?))
    }
}

/// A restart after the whole `log` was applied and its members were stored.
fn after(voters: u64, log: &'static str) -> Restart {
    Restart { voters, log, stored: log.split(' ').count() as u64, ..Restart::default() }
}

fn with_snapshot(voters: u64, log: &'static str) -> Restart {
    Restart { has_snapshot: true, ..after(voters, log) }
}

#[test]
fn the_stored_members_are_the_first_ones_only_if_they_cannot_contain_a_change() {
    for names_index in [false, true] {
        for log in [". .", ". v3", ". l4", ". r3", ". [l3]"] {
            let voters = if log == ". v3" { 2 } else { 3 };
            let restart = Restart { names_index, ..after(voters, log) };
            let first = text(restart.history().at(0));
            for applied in 0..=2 {
                let expected = (log == ". .").then(|| first.clone());
                assert_eq!(Restart { applied, ..restart }.told(), expected, "{restart:?}");
            }
            assert_eq!(Restart { stored: 1, ..restart }.told(), Some(first), "{restart:?}");
        }
    }
}

#[test]
fn a_peer_that_started_with_the_first_members_tells_them_without_asking_for_a_snapshot() {
    let restart = Restart { names_index: true, stored: 0, ..after(1, "v2") };
    let mut node = restart.start(&restart.history());
    assert_eq!(restart.told_by(&mut node).unwrap(), "1");
    assert_eq!(node.store().snapshots_read.get(), 0);
}

#[test]
fn configured_peers_that_were_updated_are_not_taken_for_the_first_members() {
    for applied in [0, 5] {
        let told = |peers| Restart { applied, peers, ..after(3, ". l4 v4 r3 l5") }.told();
        assert_eq!(told(&[1, 2, 3]).unwrap(), "1 2 3");
        for peers in [&[1, 2, 4][..], &[1, 2, 3, 4], &[1, 2], &[1, 3], &[1, 2, 3, 9]] {
            assert_eq!(told(peers), None, "{peers:?}");
        }
    }
    assert_eq!(after(1, ". v1 v2").told(), None);
}

#[test]
fn the_first_members_from_a_replay_outlast_a_snapshot() {
    let restart = Restart { names_index: true, snapshot_at: 1, ..with_snapshot(1, ". v2") };
    for (one_by_one, uncommitted) in [(false, 0), (true, 0), (false, 1)] {
        assert_eq!(Restart { one_by_one, uncommitted, ..restart }.told().unwrap(), "1");
    }
}

#[test]
fn a_replay_from_the_start_finds_the_first_members_before_an_uncommitted_change() {
    let restart = Restart { uncommitted: 1, snapshot_at: 1, ..with_snapshot(1, "v2") };
    assert_eq!(restart.told().unwrap(), "1");
}

#[test]
fn the_configured_peers_are_the_first_members_if_the_log_leads_from_them_to_the_stored_ones() {
    let restart = Restart { names_index: true, peers: &[1, 2], ..after(2, ". v3") };
    assert_eq!(restart.told().unwrap(), "1 2");
    assert_eq!(Restart { stored: 1, one_by_one: true, ..restart }.told().unwrap(), "1 2");
}

#[test]
fn a_replay_of_one_batch_without_a_change_reads_no_snapshot() {
    let restart = Restart { names_index: true, ..with_snapshot(2, ".") };
    let history = restart.history();
    let mut node = restart.start(&history);
    history.replay(&mut node, 0, 1).unwrap();
    assert_eq!(node.store().snapshots_read.get(), 0);
}

#[test]
fn a_snapshot_that_the_replay_has_not_reached_says_nothing_about_the_members_before_it() {
    let restart = Restart { names_index: true, old_snapshot: 1, ..with_snapshot(1, "v2 v3") };
    assert_eq!((restart.told(), &*restart.run()), (None, "1 2 3, 1 2 3 => 1 2 3"));
    let restart = Restart { old_snapshot: 3, peers: &[1], ..with_snapshot(1, "l3! v1 l3") };
    assert_eq!(restart.run(), "1 + 3, 1 + 3 => 1 + 3");
}

#[test]
fn a_snapshot_that_the_replay_has_not_reached_does_not_identify_a_joint_configuration() {
    let restart = Restart { applied: 1, old_snapshot: 2, ..with_snapshot(3, "[v4] [] [v4]") };
    let history = restart.history();
    let mut node = restart.start(&history);
    node.store_mut().log.compact(1).unwrap();
    assert_eq!(history.replay(&mut node, 0, 3), Err(Error::MembersIndexUnknown(2)));
}

#[test]
fn the_last_change_of_a_replay_returns_the_stored_members_even_if_earlier_results_were_guesses() {
    let results = Restart { names_index: true, ..after(1, "v1! v2 r2") }.run();
    assert!(results.ends_with(", 1 => 1"), "{results}");
}

#[test]
fn a_snapshot_in_a_replay_is_an_error_only_if_it_has_unconfirmed_later_members() {
    let exact = Restart { uncommitted: 1, snapshot_at: 1, ..with_snapshot(1, "l3 v3") };
    assert_eq!(exact.run(), "1 + 3, 1 3 => 1 3");
    let beyond = Restart { stored: 1, skips: 1, snapshot_at: 2, ..with_snapshot(2, "l3 [l2] []") };
    assert_eq!(beyond.run(), "1 && 1 2 + 3, 1 + 2 3 => 1 + 2 3");
    let later = Restart { peers: &[1], snapshot_at: 1, ..after(1, "l3 v3! v2") };
    assert_eq!(later.run(), "1 2 + 3 => SnapshotDuringReplay(1), 1 2 + 3");
}

#[test]
fn an_omitted_change_brings_the_stored_members_back() {
    let restart = Restart { omits: 2, one_by_one: true, ..with_snapshot(1, "v2 v3 .") };
    assert_eq!(restart.run(), "1 2 => ConfChangeNotApplied(2), 1 2 3");
}

#[test]
fn the_stored_members_return_at_the_end_of_the_committed_changes() {
    for skips in [0, 1] {
        let restart = Restart { uncommitted: 1, ..with_snapshot(2, "v1 v3") };
        let history = restart.history();
        let mut node = restart.start(&history);
        history.replay(&mut node, skips, 1).unwrap();
        assert_eq!(text(&node.raft().tracker().conf_state()), "1 2 3");
    }
}

#[test]
fn members_that_rest_on_a_change_that_may_have_been_refused_are_not_used_without_need() {
    let restart = Restart { applied: 1, ..with_snapshot(1, "v3 v2 l3") };
    assert_eq!(restart.run(), "1 2 + 3, 1 2 + 3 => 1 2 + 3");
}

#[test]
fn no_doubt_remains_about_a_change_that_was_applied_or_agrees_with_the_stored_roles() {
    let applied = Restart { stored: 0, peers: &[1], ..after(2, "v2! l2 v1") };
    assert_eq!(applied.run(), "1 + 2, 1 + 2 => 1 + 2");
    assert_eq!(Restart { peers: &[1], ..after(2, "v2! [l1]") }.run(), "2 && 1 2 => 2 && 1 2");
}

#[test]
fn only_the_end_of_the_stored_joint_configuration_waits_for_a_later_beginning() {
    for (restart, end) in [
        (Restart { stored: 1, ..after(1, "[v2] [] l3 [r3]! r1 [v2]") }, "=> 2 && 2 + 3"),
        (Restart { stored: 1, ..with_snapshot(1, "[r3] . [] [v2,v3] [] [r3]") }, "=> 1 2 && 1 2 3"),
        (Restart { stored: 1, applied: 1, old_snapshot: 1, ..after(2, "[l1] []") }, "=> 2 + 1"),
    ] {
        assert!(restart.run().ends_with(end), "{restart:?}: {}", restart.run());
    }
}

#[test]
fn a_removal_of_the_last_voter_is_left_out_only_if_a_later_committed_change_repeats_it() {
    let repeated = Restart { uncommitted: 1, one_by_one: true, ..after(1, "v3 r3 [r1,v3] []") };
    assert!(repeated.run().ends_with("=> 3"), "{}", repeated.run());
    assert!(after(3, ". v1 r2 r1 v2 r3").run().ends_with("=> ConfChange(NoVoters), 1"));
}

#[test]
fn a_replay_ends_with_its_last_entry_although_a_newer_change_is_being_applied() {
    let history = after(1, "v2 v3").history();
    let disk = history.disk(Driver { names_index: true, ..BARE }, 1, 2);
    let mut node =
        RawNode::restart(&Config { async_persist: true, ..Config::new(1) }, disk).unwrap();
    node.ready().unwrap();
    node.apply_conf_change(&change("v2")).unwrap();
    node.on_applied(1).unwrap();
    assert!(!node.is_replaying());
}
