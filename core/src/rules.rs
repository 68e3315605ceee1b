//! The decisions that make Raft safe, all on one page.
//!
//! Each rule is a pure function. It takes facts and returns a verdict. The core calls these
//! functions through [`Config::rules`](crate::Config::rules) and makes no safety decision
//! elsewhere. A simulator can therefore replace one rule by a broken one and prove that its
//! checkers notice, and a student can see what goes wrong without the rule. `docs/rules.md` lists
//! all rules, each with a scene in which it is missing.
//!
//! Section numbers refer to the Raft paper ("In Search of an Understandable Consensus Algorithm",
//! extended version) unless the comment names the thesis.

mod facts;

use alloc::sync::Arc;
use core::cmp::Ordering;
use core::fmt;
use core::ops::Deref;

pub use self::facts::{
    CampaignCheck, CommitCheck, LeaseCheck, NonVoterProgress, ReadId, Rejection, Tally, TermCheck,
    TermVerdict, VoteRequest, VoteVerdict,
};
use crate::EntryId;
use crate::proto::eraftpb::MessageType;
use crate::types::COPIES_FOR_SPEED;

/// The rules that a peer follows. `Rules::default()` contains the rules of the paper.
///
/// The fields are plain functions, so a rule cannot keep state.
#[derive(Clone, Copy)]
pub struct Rules {
    /// The number of votes that make a quorum. See [`quorum`].
    pub quorum: fn(voters: usize) -> usize,
    /// Decides whether a candidate gets the vote. See [`grant_vote`].
    pub grant_vote: fn(&VoteRequest) -> VoteVerdict,
    /// The vote that a peer keeps when its term changes. See [`vote_in_term`].
    pub vote_in_term: fn(old_term: u64, new_term: u64, vote: u64) -> u64,
    /// The result of the votes received so far. See [`tally`].
    pub tally: fn(granted: usize, refused: usize, quorum: usize, voters: usize) -> Tally,
    /// Decides whether another answer of the same voter counts. See [`answer_counts`].
    pub answer_counts: fn(earlier: Option<bool>) -> bool,
    /// Decides whether votes stay valid when the role changes. See [`votes_survive`].
    pub votes_survive: fn(old_term: u64, new_term: u64) -> bool,
    /// Combines the election results of both halves of a joint configuration. See [`joint_tally`].
    pub joint_tally: fn(incoming: Tally, outgoing: Tally) -> Tally,
    /// Combines the commit indices of both halves of a joint configuration. See [`joint_commit`].
    pub joint_commit: fn(incoming: u64, outgoing: u64) -> u64,
    /// Decides whether a voter ignores a vote request because its leader is alive. See
    /// [`lease_in_force`].
    pub lease_in_force: fn(&LeaseCheck) -> bool,
    /// Decides whether a peer may campaign. See [`may_campaign`].
    pub may_campaign: fn(&CampaignCheck) -> bool,
    /// The term that a peer campaigns for. See [`campaign_term`].
    pub campaign_term: fn(term: u64, is_candidate: bool) -> u64,
    /// Decides how to treat a message of another term. See [`compare_terms`].
    pub compare_terms: fn(&TermCheck) -> TermVerdict,
    /// Decides whether the election timer keeps running when the term changes. See
    /// [`timer_survives_term`].
    pub timer_survives_term: fn(follows: bool, from_leader: bool) -> bool,
    /// The number of ticks until the next campaign. See [`election_timeout`].
    pub election_timeout: fn(base: u32, draw: u32) -> u32,
    /// Decides whether the follower's log contains the entry before an append. See [`log_matches`].
    pub log_matches: fn(previous: EntryId, own_term: Option<u64>) -> bool,
    /// Decides whether the leader's entry replaces an entry in the log. See [`conflicts`].
    pub conflicts: fn(incoming: EntryId, own_term: u64) -> bool,
    /// The follower's commit index after an append. See [`follower_commit`].
    pub follower_commit: fn(committed: u64, leader_commit: u64, last_new: u64) -> u64,
    /// The index that a follower acknowledges after an append. See [`append_acknowledged`].
    pub append_acknowledged: fn(last_new: u64, own_last: u64) -> u64,
    /// The commit index that a heartbeat or its answer may confirm. See [`heartbeat_commit`].
    pub heartbeat_commit: fn(committed: u64, matched: u64) -> u64,
    /// The index up to which a follower knows that its log is the leader's. See [`known_to_match`].
    pub known_to_match: fn(acknowledged: u64, last: EntryId, term: u64) -> u64,
    /// Decides whether the answer to an append means that the follower accepted it. See
    /// [`is_acknowledgement`].
    pub is_acknowledgement: fn(reject: bool) -> bool,
    /// The highest number that a quorum has reached. See [`common_index`].
    pub common_index: fn(
        quorum: usize,
        voters: &mut [u64],
        others: &mut dyn Iterator<Item = NonVoterProgress>,
    ) -> u64,
    /// The leader's commit index after an acknowledgement. See [`leader_commit`].
    pub leader_commit: fn(&CommitCheck) -> u64,
    /// The next index to probe after a rejection. See [`next_after_rejection`].
    pub next_after_rejection: fn(&Rejection) -> Option<u64>,
    /// Decides whether the answer to a heartbeat ends a pause. See [`pause_lifted`].
    pub pause_lifted: fn(window_full: bool) -> bool,
    /// Decides whether a snapshot contains anything new. See [`accept_snapshot`].
    pub accept_snapshot: fn(snapshot: u64, committed: u64) -> bool,
    /// Decides whether the log already contains the snapshot's last entry. See [`snapshot_in_log`].
    pub snapshot_in_log: fn(snapshot: EntryId, own_term: Option<u64>) -> bool,
    /// Decides whether a leader knows the commit index well enough to serve reads. See
    /// [`may_read`].
    pub may_read: fn(committed_term: Option<u64>, term: u64) -> bool,
    /// The position of the next read. See [`read_position`].
    pub read_position: fn(sent: u64, confirmed: u64) -> u64,
    /// The highest confirmed read position. See [`reads_confirmed`].
    pub reads_confirmed: fn(quorum_position: u64, sent: u64, confirmed: u64) -> u64,
    /// Decides whether the leader's answer confirms a follower's read. See [`answers_read`].
    pub answers_read: fn(asked: ReadId, answered: ReadId) -> bool,
    /// The duration of a leader's lease in ticks. See [`lease_length`].
    pub lease_length: fn(election_timeout: u32, shortest_promise: u32) -> u32,
    /// Decides whether a membership change may be appended. See [`may_change_membership`].
    pub may_change_membership: fn(pending: u64, applied: u64) -> bool,
    /// The term in which a peer starts. See [`term_at_start`].
    pub term_at_start: fn(stored: u64, last_term: u64) -> u64,
    /// The commit index with which a peer starts. See [`commit_at_start`].
    pub commit_at_start: fn(stored: u64, earlier_change: u64) -> u64,
}

static PAPER: Rules = Rules {
    quorum,
    grant_vote,
    vote_in_term,
    tally,
    answer_counts,
    votes_survive,
    joint_tally,
    joint_commit,
    lease_in_force,
    may_campaign,
    campaign_term,
    compare_terms,
    timer_survives_term,
    election_timeout,
    log_matches,
    conflicts,
    follower_commit,
    append_acknowledged,
    heartbeat_commit,
    known_to_match,
    is_acknowledgement,
    common_index,
    leader_commit,
    next_after_rejection,
    pause_lifted,
    accept_snapshot,
    snapshot_in_log,
    may_read,
    read_position,
    reads_confirmed,
    answers_read,
    lease_length,
    may_change_membership,
    term_at_start,
    commit_at_start,
};

impl Default for Rules {
    fn default() -> Self {
        PAPER
    }
}

/// The rules of one peer. All peers with the paper's rules share one copy.
#[derive(Clone, Debug, Default)]
pub struct RuleBook(Option<Arc<Rules>>);

impl RuleBook {
    /// Calls `decide` with the rules. The compiler makes a second copy of `decide` in which the
    /// paper's rules are inlined. Use this function for decisions that every message needs.
    #[cfg_attr(not(target_family = "wasm"), inline(always))]
    pub(crate) fn with<R>(&self, decide: impl FnOnce(&Rules) -> R) -> R {
        match &self.0 {
            None if COPIES_FOR_SPEED => decide(&PAPER),
            _ => decide(self),
        }
    }
}

impl Deref for RuleBook {
    type Target = Rules;

    fn deref(&self) -> &Rules {
        self.0.as_deref().unwrap_or(&PAPER)
    }
}

impl From<Rules> for RuleBook {
    fn from(rules: Rules) -> Self {
        Self(Some(Arc::new(rules)))
    }
}

impl fmt::Debug for Rules {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.debug_struct("Rules").finish_non_exhaustive()
    }
}

/// A quorum is a majority (5.2). Any two majorities have a peer in common. So a term can have two
/// leaders only if that peer votes twice, and a leader can lack a committed entry only if that peer
/// loses data.
pub fn quorum(voters: usize) -> usize {
    voters / 2 + 1
}

/// A voter gives one vote in each term, to the first candidate that asks (5.2). The candidate's log
/// must be at least as new as the voter's log (5.4.1).
///
/// The first condition allows only one leader in each term. The second condition ensures that the
/// leader has all committed entries: the quorum that stored an entry and the quorum that votes have
/// a peer in common, and this peer refuses a candidate without the entry. A repeated request gets
/// the same answer, because the first answer may be lost.
///
/// A pre-vote for a later term compares only the logs (thesis 9.6). If two logs are equal, the
/// candidate with the higher priority is preferred (raft-rs). A preference must not leave the
/// cluster without a leader, so there are three exceptions:
///
/// - A newer log always wins.
/// - A voter with a higher priority still grants its vote if it is unlikely to become leader: it
///   may not campaign, or it has started two campaigns since it last knew a leader.
/// - A candidate that the old leader chose as its successor gets the vote.
pub fn grant_vote(request: &VoteRequest) -> VoteVerdict {
    if request.voted_for != request.candidate && !request.pre_vote_ahead {
        if request.voted_for != 0 {
            return VoteVerdict::AlreadyVoted(request.voted_for);
        }
        if request.leader != 0 {
            return VoteVerdict::HasLeader(request.leader);
        }
    }
    let (theirs, own) = (request.candidate_last, request.own_last);
    if !log_is_up_to_date(theirs, own) {
        return VoteVerdict::LogBehind { theirs, own };
    }
    let own_turn = theirs == own && request.own_prospects && !request.transfer;
    let (theirs, own) = (request.candidate_priority, request.own_priority);
    if own_turn && theirs < own {
        return VoteVerdict::LowPriority { theirs, own };
    }
    VoteVerdict::Grant
}

/// The log with the later last term is newer. If the terms are equal, the longer log is newer
/// (5.4.1). If only the length counted, a log with old uncommitted entries could win against a log
/// with committed entries of a newer term.
pub fn log_is_up_to_date(candidate: EntryId, voter: EntryId) -> bool {
    match candidate.term.cmp(&voter.term) {
        Ordering::Greater => true,
        Ordering::Equal => candidate.index >= voter.index,
        Ordering::Less => false,
    }
}

/// The vote is free again in a new term and stays the same within a term (5.2). A candidate that
/// becomes a follower in the same term must remember its vote. Otherwise it could vote twice.
pub fn vote_in_term(old_term: u64, new_term: u64, vote: u64) -> u64 {
    if old_term == new_term { vote } else { 0 }
}

/// A quorum of granted votes wins the election. The election is lost when so many voters refused
/// that a quorum is no longer possible (5.2).
pub fn tally(granted: usize, refused: usize, quorum: usize, voters: usize) -> Tally {
    if granted >= quorum {
        Tally::Won
    } else if voters.saturating_sub(refused) < quorum {
        Tally::Lost
    } else {
        Tally::Pending
    }
}

/// Only the first answer of a voter counts in an election (5.2), because the network may deliver an
/// answer twice.
pub fn answer_counts(earlier: Option<bool>) -> bool {
    earlier.is_none()
}

/// Votes are valid only for the campaign in which they were requested (5.2). A peer that granted
/// its vote in an earlier campaign, or granted a pre-vote, may have voted for another candidate
/// since.
pub fn votes_survive(_old_term: u64, _new_term: u64) -> bool {
    false
}

/// Both halves must elect the candidate, and the election is lost if one half refuses (section 6).
/// Otherwise the old voters and the new voters could elect two different leaders.
pub fn joint_tally(incoming: Tally, outgoing: Tally) -> Tally {
    match (incoming, outgoing) {
        (Tally::Won, Tally::Won) => Tally::Won,
        (Tally::Lost, _) | (_, Tally::Lost) => Tally::Lost,
        _ => Tally::Pending,
    }
}

/// An entry is committed when a quorum of each half has it (section 6).
pub fn joint_commit(incoming: u64, outgoing: u64) -> u64 {
    incoming.min(outgoing)
}

/// A voter ignores candidates for an election time-out after each message from its leader (thesis
/// 4.2.3, 6.4.1). A removed peer or a restarted peer then cannot depose the leader, and leases are
/// safe. The leader can make an exception when it transfers its leadership.
///
/// If reads use leases, the answer to a heartbeat is a promise to wait. The promise stays valid
/// even if the voter forgets its leader because of a newer term.
pub fn lease_in_force(check: &LeaseCheck) -> bool {
    let &LeaseCheck { check_quorum, leader, elapsed, timeout, transfer, promised } = check;
    check_quorum && !transfer && (promised || leader != 0 && elapsed < timeout)
}

/// Only a voter may campaign (thesis 4.2.1), and only if its log and its members are not about to
/// change. A snapshot that is not yet persisted will replace both. A committed membership change
/// that is not yet applied means that other peers may already use a different majority (etcd issue
/// 12133).
pub fn may_campaign(check: &CampaignCheck) -> bool {
    let &CampaignCheck { is_voter, snapshot_pending, unapplied_change } = check;
    is_voter && !snapshot_pending && !unapplied_change
}

/// Each campaign uses a new term (5.2). After a split vote, the voters have used their votes for
/// the old term. A second campaign in the same term would get the same answers.
pub fn campaign_term(term: u64, _is_candidate: bool) -> u64 {
    term.saturating_add(1)
}

/// Terms are the logical clock of Raft (5.1). A peer ignores a message with an older term, and
/// becomes a follower when it sees a newer term. Without this rule a deposed leader could continue
/// to commit entries, and a peer could count answers that belong to an earlier term.
///
/// Pre-votes are the exception (thesis 9.6). A pre-vote request carries a term that its sender has
/// not entered, and a granted pre-vote repeats that term. If these messages changed the term, a
/// peer that only asks whether it could win would depose the leader.
pub fn compare_terms(check: &TermCheck) -> TermVerdict {
    let &TermCheck { own, theirs, kind, reject } = check;
    match theirs.cmp(&own) {
        Ordering::Less => TermVerdict::Stale,
        Ordering::Equal => TermVerdict::Current,
        Ordering::Greater => match kind {
            MessageType::MsgRequestPreVote => TermVerdict::Hypothetical,
            MessageType::MsgRequestPreVoteResponse if !reject => TermVerdict::Hypothetical,
            _ => TermVerdict::StepDown,
        },
    }
}

/// The election timer restarts only for a message from the leader or for a granted vote (5.2). A
/// newer term alone does not restart it. Otherwise a peer that campaigns often but cannot win would
/// stop other peers from campaigning. A leader or candidate that steps down starts a new timer.
///
/// The timer also keeps running if the leader reports that no quorum answers it, because the peer
/// that waits for this leader may be the one that can win an election.
pub fn timer_survives_term(follows: bool, from_leader: bool) -> bool {
    follows && !from_leader
}

/// A random time-out between `base` and `2 * base` (5.2). `draw` is uniform in `0..base`. Equal
/// time-outs would split the vote again and again.
pub fn election_timeout(base: u32, draw: u32) -> u32 {
    base.saturating_add(draw)
}

/// The consistency check of AppendEntries (5.3). The follower must have the entry before the new
/// entries, with the same term. By induction the logs are then equal up to that entry (Log
/// Matching).
pub fn log_matches(previous: EntryId, own_term: Option<u64>) -> bool {
    own_term == Some(previous.term)
}

/// Two entries with the same index and different terms conflict (5.3). The follower then removes
/// its entry and all entries after it. Without a conflict it removes nothing, because a delayed
/// append must not delete entries that the follower acknowledged later.
pub fn conflicts(incoming: EntryId, own_term: u64) -> bool {
    incoming.term != own_term
}

/// The follower takes the leader's commit index, but only up to the last entry that this append
/// confirmed (figure 2, AppendEntries 5). Later entries in its log may differ from the leader's
/// log. The commit index never decreases.
pub fn follower_commit(committed: u64, leader_commit: u64, last_new: u64) -> u64 {
    committed.max(leader_commit.min(last_new))
}

/// The follower acknowledges only the entries that the append confirmed (figure 2, AppendEntries).
/// Later entries in its log may differ from the leader's log.
pub fn append_acknowledged(last_new: u64, _own_last: u64) -> u64 {
    last_new
}

/// A heartbeat does not compare entries. It can only commit entries that are known to be equal in
/// both logs. For the same reason a leader accepts a follower's commit index only up to `matched`.
/// The rule comes from etcd (`bcastHeartbeat`).
pub fn heartbeat_commit(committed: u64, matched: u64) -> u64 {
    committed.min(matched)
}

/// A follower does not rely on the leader's memory of what it has acknowledged, because its disk
/// may have lost those writes and contain the old entries again. It knows that its log is the
/// leader's up to the index that it has `acknowledged` in this term since its start, and up to its
/// end if the last entry has the leader's term (5.3). A heartbeat commits nothing beyond that.
pub fn known_to_match(acknowledged: u64, last: EntryId, term: u64) -> u64 {
    if last.term >= term { last.index } else { acknowledged }
}

/// Only a positive answer tells which entries a follower has (5.3). A rejection names an entry that
/// the follower does not have.
pub fn is_acknowledgement(reject: bool) -> bool {
    !reject
}

/// The highest log index or read position that a quorum of the voters has reached (5.3). For
/// example, with the values 3, 5 and 8 and a quorum of 2 the result is 5. Members that are not
/// voters of this majority do not count. This includes a leader that is being removed (thesis
/// 4.2.2), because its copy of the log may disappear with it.
///
/// The function may reorder `voters`.
pub fn common_index(
    quorum: usize,
    voters: &mut [u64],
    _others: &mut dyn Iterator<Item = NonVoterProgress>,
) -> u64 {
    // Insertion sort is faster for so few numbers.
    const FEW: usize = 11;
    let Some(position) = voters.len().checked_sub(quorum) else {
        return 0;
    };
    if voters.len() > FEW {
        voters.sort_unstable();
    } else {
        for filled in 1..voters.len() {
            let number = voters[filled];
            let mut place = filled;
            while place > 0 && voters[place - 1] > number {
                voters[place] = voters[place - 1];
                place -= 1;
            }
            voters[place] = number;
        }
    }
    voters.get(position).copied().unwrap_or(0)
}

/// A leader counts copies only for entries of its own term. Older entries are committed together
/// with them (5.4.2). Figure 8 shows why: an entry of an older term can be overwritten although a
/// majority stored it. The commit index never decreases.
pub fn leader_commit(check: &CommitCheck) -> u64 {
    if check.quorum_term == Some(check.term) {
        check.committed.max(check.quorum_index)
    } else {
        check.committed
    }
}

/// After a rejection the leader tries an earlier index, where the two logs may be equal (5.3). The
/// result is `None` if the rejection is outdated, because it answers an older append.
///
/// A follower that rejects an entry which it acknowledged before has lost data, for example because
/// its disk was restored from a backup. The result is then an index at or below `matched`, and
/// earlier acknowledgements no longer count. One rejection is not enough, because the network may
/// deliver an old rejection late or twice. The leader therefore repeats the append with a check
/// number, and believes the loss only if a second rejection contains this number.
pub fn next_after_rejection(rejection: &Rejection) -> Option<u64> {
    let Rejection { rejected, hint, matched, next, pipelined, denials } = *rejection;
    if pipelined {
        // Later appends may be in flight, so only the entries up to `matched` are certain.
        return (rejected > matched).then_some(matched + 1);
    }
    // Only one append is in flight in the probe state: the one before `next`.
    let known = if denials > 1 { 0 } else { matched };
    (next.checked_sub(1) == Some(rejected))
        .then(|| rejected.min(hint.saturating_add(1)).max(known + 1))
}

/// Every answer to a heartbeat ends a pause (etcd `MsgHeartbeatResp`), even if the window is full.
/// If the appends in the window were lost, no acknowledgement would ever free the window. The
/// leader sends one more append to find out.
pub fn pause_lifted(_window_full: bool) -> bool {
    true
}

/// A snapshot is useful only if it ends after the commit index (7). An older one would undo applied
/// entries.
pub fn accept_snapshot(snapshot: u64, committed: u64) -> bool {
    snapshot > committed
}

/// If the log contains the snapshot's last entry, it contains everything in the snapshot, and the
/// follower keeps its log (7). Otherwise the snapshot replaces the whole log. An entry with the
/// same index and another term does not count: the leader never had this entry or those after it.
pub fn snapshot_in_log(snapshot: EntryId, own_term: Option<u64>) -> bool {
    own_term == Some(snapshot.term)
}

/// A leader knows the commit index only after an entry of its own term is committed (section 8).
/// Before that, its commit index may be lower than the one of the previous leader.
pub fn may_read(committed_term: Option<u64>, term: u64) -> bool {
    committed_term == Some(term)
}

/// Each read gets a new number, its position (thesis 6.4). A read must not share the position of an
/// earlier read, because the heartbeats for that position were sent before this read arrived. A new
/// leader may have committed a write since the followers answered them.
pub fn read_position(sent: u64, _confirmed: u64) -> u64 {
    sent.saturating_add(1)
}

/// A read is confirmed when a quorum has answered a heartbeat that was sent after the read arrived
/// (thesis 6.4). The leader numbers the heartbeats. A late answer therefore cannot confirm a newer
/// read, and an answer with an unknown number confirms nothing.
pub fn reads_confirmed(quorum_position: u64, sent: u64, confirmed: u64) -> u64 {
    quorum_position.min(sent).max(confirmed)
}

/// The leader's answer confirms the request that it repeats, and the earlier ones of the same start
/// (thesis 6.4). The same context is not enough: the application may have used it before, or before
/// a restart, and the index in the answer to that request lacks the writes since.
pub fn answers_read(asked: ReadId, answered: ReadId) -> bool {
    asked.start == answered.start && asked.number <= answered.number
}

/// A lease ends before any peer may vote for another leader (thesis 6.4.1). Each follower states in
/// its answer to a heartbeat how long it promises to wait: for its own election time-out, or not at
/// all if it does not use leases. The lease is one tick shorter than the shortest promise, because
/// a follower may count its first tick directly after the heartbeat.
pub fn lease_length(election_timeout: u32, shortest_promise: u32) -> u32 {
    election_timeout.min(shortest_promise).saturating_sub(1)
}

/// Only one membership change may be in progress (thesis 4.1). With two changes at the same time,
/// the old majority and the new majority might have no peer in common.
pub fn may_change_membership(pending: u64, applied: u64) -> bool {
    pending <= applied
}

/// A peer starts at least in the term of its last entry (5.1). A crash may have come between the
/// write of a leader's entries or snapshot and the write of that leader's term. In its older term
/// the peer would confirm the new log to a deposed leader, or campaign for a term that already has
/// a leader. It has not voted in the newer term, because it would have stored that term first.
pub fn term_at_start(stored: u64, last_term: u64) -> u64 {
    stored.max(last_term)
}

/// Of the membership changes in a log only the last one can be uncommitted, because a leader
/// appends a change only after the one before it is committed (thesis 4.1). A crash may have come
/// between the write of the entries and the write of the commit index. A peer that trusted the
/// stored index would campaign with members that are two changes old, whose majority need not meet
/// the current one. `earlier_change` is the index of the last change but one, or 0.
pub fn commit_at_start(stored: u64, earlier_change: u64) -> u64 {
    stored.max(earlier_change)
}

#[cfg(test)]
mod tests;
