//! The safety properties: those of the paper's figure 3, and what they rest on.

use std::collections::{BTreeMap, BTreeSet, VecDeque};

use raft_core::eraftpb::{ConfState, Entry, Message, MessageType};
use raft_core::{EntryId, Raft, StateRole, Storage as _};
use raft_test_support::{App, Disk, hash};

use super::peer::{Output, Peer};

/// The id of a peer and the number of its starts.
type Life = (u64, u64);

/// Facts about all peers since the start of the run.
#[derive(Default)]
pub(super) struct Checker {
    /// For each term the peer that has sent messages as its leader.
    leaders: BTreeMap<u64, Life>,
    /// For each voter and term the candidate.
    pub(super) votes: BTreeMap<(u64, u64), u64>,
    /// For each entry that was sent the term of the entry before it, and the hash of its content.
    entries: BTreeMap<EntryId, (u64, u64)>,
    /// The state machine at each index, and a term in which that index was already committed.
    apps: BTreeMap<u64, (App, u64)>,
    /// For each open read the highest known commit index at the time of its request, oldest first.
    reads: BTreeMap<(Life, Vec<u8>), VecDeque<u64>>,
    /// The index of the first membership change that took effect.
    first_change: Option<u64>,
    /// The index of the last one, or 0.
    pub(super) last_change: u64,
    used_contexts: BTreeSet<(u64, Vec<u8>)>,
    pub(super) answered_reads: u32,
}

impl Checker {
    /// The highest index that a peer has applied.
    pub(super) fn applied(&self) -> u64 {
        self.apps.last_key_value().map_or(0, |(&index, _)| index)
    }

    /// The latest members, unless they have never changed.
    pub(super) fn changed_members(&self) -> Option<&ConfState> {
        self.apps.get(&self.last_change).map(|(app, _)| &app.members)
    }

    /// Records a read. Returns true if its peer has never used this context.
    pub(super) fn read_requested(&mut self, life: Life, context: Vec<u8>, committed: u64) -> bool {
        let committed = committed.max(self.applied());
        self.reads.entry((life, context.clone())).or_default().push_back(committed);
        self.used_contexts.insert((life.0, context))
    }

    /// Returns true if a read of this peer is neither answered nor dropped.
    pub(super) fn has_open_read(&self, peer: &Peer) -> bool {
        peer.node().is_some() && self.reads.keys().any(|(life, _)| *life == peer.life())
    }

    /// Checks a peer and what it has just done.
    pub(super) fn check(&mut self, peer: &Peer, out: &Output) {
        out.messages.iter().for_each(|message| self.check_message(peer.life(), message));
        let term = peer.node().map_or(u64::MAX, |node| node.raft().term());
        self.first_change = self.first_change.or(out.changes.first().copied());
        self.last_change = out.changes.iter().copied().fold(self.last_change, u64::max);
        out.applied.iter().for_each(|app| self.check_applied(peer, app, term));
        if !out.applied.is_empty() {
            self.check_members(peer);
        }
        for read in &out.reads {
            self.answered_reads += 1;
            let committed = self.oldest_read(peer.life(), &read.context);
            let id = peer.config.id;
            assert!(
                read.index >= committed,
                "peer {id} reads at {}, before {committed}",
                read.index
            );
        }
        for read in &out.dropped_reads {
            self.oldest_read(peer.life(), &read.context);
        }
        if let Some(node) = peer.node() {
            self.check_state(node.raft());
        }
    }

    fn oldest_read(&mut self, life: Life, context: &[u8]) -> u64 {
        let key = (life, context.to_vec());
        let Some(mut open) = self.reads.remove(&key) else {
            panic!("peer {} ends a read that nobody waits for", life.0)
        };
        let oldest = open.pop_front().unwrap();
        if !open.is_empty() {
            self.reads.insert(key, open);
        }
        oldest
    }

    fn check_message(&mut self, sender: Life, message: &Message) {
        use MessageType::*;
        let term = message.term;
        match message.msg_type() {
            MsgAppend | MsgHeartbeat | MsgSnapshot => {
                let leader = *self.leaders.entry(term).or_insert(sender);
                assert_eq!(leader, sender, "two leaders of term {term}");
                self.check_log_matching(message);
            }
            MsgRequestVote => {
                assert!(
                    message.log_term < term,
                    "a campaign for a term with a leader: {message:?}"
                );
                self.check_vote(message.from, term, message.from);
            }
            MsgRequestVoteResponse if !message.reject => {
                self.check_vote(message.from, term, message.to);
            }
            _ => {}
        }
    }

    fn check_vote(&mut self, voter: u64, term: u64, candidate: u64) {
        let first = *self.votes.entry((voter, term)).or_insert(candidate);
        assert_eq!(first, candidate, "two votes of peer {voter} in term {term}");
    }

    fn check_log_matching(&mut self, append: &Message) {
        let mut previous_term = append.log_term;
        for entry in &append.entries {
            // Some transports drop the context.
            let content = (previous_term, hash(&Entry { context: "".into(), ..entry.clone() }));
            let id = EntryId::of(entry);
            assert_eq!(*self.entries.entry(id).or_insert(content), content, "two entries {id}");
            previous_term = entry.term;
        }
    }

    fn check_applied(&mut self, peer: &Peer, app: &App, term: u64) {
        let (known, _) = self.apps.entry(app.index).or_insert((app.clone(), term));
        assert_eq!(
            (known.term, &known.data),
            (app.term, &app.data),
            "histories differ at {}",
            app.index
        );
        let members = known.members.clone();
        if self.knows_members_at(peer, app.index) {
            assert_eq!(
                members,
                app.members,
                "members differ at {}: {}",
                app.index,
                peer.describe()
            );
        }
    }

    /// Before the first change a peer may know no members.
    fn knows_members_at(&self, peer: &Peer, index: u64) -> bool {
        self.first_change.is_some_and(|first| first <= index) && peer.knows_members_at(index)
    }

    /// After a replay the core must count the same members as its application.
    fn check_members(&self, peer: &Peer) {
        let Some(node) = peer.node() else { return };
        let (raft, app) = (node.raft(), &node.store().app);
        let awaits_snapshot = raft.log().first_index().unwrap() > app.index + 1;
        if self.knows_members_at(peer, app.index)
            && app.index >= peer.replays_until
            && !awaits_snapshot
        {
            let members = raft.tracker().conf_state();
            assert_eq!(members, app.members, "the core has other members: {}", peer.describe());
        }
    }

    fn check_state(&self, raft: &Raft<Disk>) {
        let (id, log) = (raft.id(), raft.log());
        let has = |app: &App| {
            app.index < log.first_index().unwrap() || log.holds(EntryId::new(app.term, app.index))
        };
        if let Some((_, (app, _))) = self.apps.range(..=log.committed()).next_back() {
            assert!(has(app), "peer {id} has committed another entry at {}", app.index);
        }
        match raft.role() {
            StateRole::Leader => {
                let earlier = self.apps.values().rfind(|(_, term)| *term < raft.term());
                assert!(
                    earlier.is_none_or(|(app, _)| has(app)),
                    "leader {id} lacks a committed entry"
                );
            }
            // Only the majorities before and after one change are sure to have a peer in common.
            StateRole::Candidate => {
                assert!(unapplied_changes(raft) < 2, "peer {id} campaigns with outdated members");
            }
            StateRole::Follower | StateRole::PreCandidate => {}
        }
    }
}

/// The number of membership changes in the log that the peer has not applied.
pub(super) fn unapplied_changes(raft: &Raft<Disk>) -> usize {
    let log = raft.log();
    let entries = log.all_entries().unwrap();
    entries.iter().filter(|entry| entry.index > log.applied() && entry.entry_type != 0).count()
}

/// Checks that the disk contains the data that a message depends on: the table in the documentation
/// of `Ready`.
pub(super) fn check_promise(raft: &Raft<Disk>, message: &Message) {
    use MessageType::*;
    let log = raft.log().storage().synced();
    let state = log.initial_state().unwrap().hard_state;
    let last = log.last_index().unwrap();
    // In a later term the peer may have replaced what it has promised.
    let later = state.term > message.term;
    let current = state.term == message.term;
    let is_kept = match message.msg_type() {
        MsgRequestVote => {
            // A candidate that has lost may already have taken the winner's log.
            let has_log = last >= message.index
                || raft.role() != StateRole::Candidate
                || raft.term() > message.term;
            later || current && state.vote == message.from && has_log
        }
        MsgRequestVoteResponse if !message.reject => later || current && state.vote == message.to,
        MsgAppendResponse if !message.reject => later || current && last >= message.index,
        MsgAppend | MsgHeartbeat | MsgSnapshot | MsgTimeoutNow | MsgReadIndexResp => {
            later || current && state.vote == message.from
        }
        // The answer promises to wait for a lease.
        MsgHeartbeatResponse if message.priority > 0 => state.term > 0,
        _ => true,
    };
    assert!(is_kept, "only {state:?} and {last} entries are on disk for {message:?}");
}
