//! All bugs of the catalogue with their texts, in the order of their numbers.

use raft_model::invariants::Invariant::*;
use raft_model::say;
use raft_model::scenario::nemesis::FaultClass;
use raft_model::scenario::{Reads, Settings, Span, TextStyle};

use super::Implementation::{self, Missing};
use super::{BrokenCluster, Bug, broken_rules as rules};
use crate::world::ClusterVariant;

/// A cluster with this bug, under all faults and with random settings.
const fn under_all_faults(variant: fn() -> ClusterVariant) -> Implementation {
    with_settings(variant, |_| {})
}

/// Like [`under_all_faults`], but `tweak` sets some of the settings.
const fn with_settings(
    variant: fn() -> ClusterVariant,
    tweak: fn(&mut Settings),
) -> Implementation {
    Implementation::Broken(BrokenCluster { variant, tweak, classes: &[], crowded: false })
}

/// Like [`with_settings`], but only under these faults.
const fn under_faults(
    classes: &'static [FaultClass],
    variant: fn() -> ClusterVariant,
    tweak: fn(&mut Settings),
) -> Implementation {
    Implementation::Broken(BrokenCluster { variant, tweak, classes, crowded: false })
}

/// Like [`under_faults`], but with few peers and many requests.
const fn busy_cluster(
    classes: &'static [FaultClass],
    variant: fn() -> ClusterVariant,
    tweak: fn(&mut Settings),
) -> Implementation {
    Implementation::Broken(BrokenCluster { variant, tweak, classes, crowded: true })
}

/// Campaigns while links hold messages back, so that late messages arrive all at once.
const CLOGS_AND_CAMPAIGNS: &[FaultClass] = &[FaultClass::Clogs, FaultClass::Campaigns];

/// Faults that can keep an old leader from learning that another peer was elected.
const DEPOSED_UNAWARE: &[FaultClass] = &[
    FaultClass::Isolation,
    FaultClass::Partitions,
    FaultClass::OneWayCuts,
    FaultClass::Clogs,
    FaultClass::Campaigns,
];

/// Faults that cut off a leader while clocks run at different speeds.
const CLOCKS_AND_CUTS: &[FaultClass] = &[
    FaultClass::Drift,
    FaultClass::Freezes,
    FaultClass::Pauses,
    FaultClass::Partitions,
    FaultClass::Isolation,
    FaultClass::Campaigns,
];

/// Each append carries one entry, and several appends are in flight.
fn one_entry_per_append(settings: &mut Settings) {
    settings.append_bytes_max = 1;
    settings.appends_in_flight_max = 8;
}

/// The state machine applies one entry with each write.
fn one_entry_per_write(settings: &mut Settings) {
    settings.apply_bytes_max = 1;
}

/// Leaders without a quorum step down. Reads use no lease, so they do not rely on this check.
fn check_quorum(settings: &mut Settings) {
    (settings.check_quorum, settings.pre_vote) = (true, true);
    settings.reads = Reads::Index;
}

fn quick_retries_and_leases(settings: &mut Settings) {
    quick_retries(settings);
    settings.reads = Reads::Lease;
    settings.check_quorum = true;
}

/// Clients do not wait for their earlier requests, and ask another peer after 300 ms. A leader does
/// not step down until it sees a later term.
fn quick_retries(settings: &mut Settings) {
    settings.sessions = false;
    settings.client_timeout_us = 300_000;
    quick_elections(settings);
}

/// Leaders do not check their quorum. Reads use no lease, because a lease needs this check.
fn no_check_quorum(settings: &mut Settings) {
    index_reads(settings);
    settings.check_quorum = false;
}

/// Elections are quick and without pre-votes, and leaders do not check their quorum.
fn quick_elections(settings: &mut Settings) {
    no_check_quorum(settings);
    settings.pre_vote = false;
    (settings.tick_us, settings.election_tick, settings.heartbeat_tick) = (20_000, 10, 1);
    settings.latency = Span { min_us: 500, max_us: 5_000 };
    settings.sync = Span { min_us: 1, max_us: 1_000 };
}

fn no_pre_vote(settings: &mut Settings) {
    settings.pre_vote = false;
}

/// Only pre-votes protect a leader from returning peers. Leaders do not check their quorum.
fn only_pre_vote(settings: &mut Settings) {
    no_check_quorum(settings);
    settings.pre_vote = true;
}

/// Logs keep all their entries, and each append carries one entry.
fn one_entry_per_append_and_no_snapshots(settings: &mut Settings) {
    one_entry_per_append(settings);
    no_check_quorum(settings);
    settings.log_gc_entries = 128_000;
}

/// Only one append is in flight.
fn one_append_in_flight(settings: &mut Settings) {
    settings.appends_in_flight_max = 1;
}

fn index_reads(settings: &mut Settings) {
    settings.reads = Reads::Index;
}

/// Logs are compacted early, so that a peer that was away needs a snapshot.
fn short_logs(settings: &mut Settings) {
    settings.log_gc_ticks = 1;
    settings.log_gc_entries = 2;
}

/// All messages take the same time, which is longer than a tick.
fn slow_network(settings: &mut Settings) {
    settings.tick_us = 50_000;
    settings.latency = Span { min_us: 100_000, max_us: 100_000 };
}

const NO_ROLL_BACK: &str =
    "membership changes take effect when applied, and applied entries are never truncated";

/// Makes [`ZOO`] and the texts of the bugs from one row for each bug:
///
/// ```text
/// bug(number, &[invariants that may catch it], implementation)
///     "the mistake as a clause" "……"
///     "The explanation: what goes wrong in the bug's minimal scenario."
///     "……";
/// ```
macro_rules! bugs {
    ($(
        bug($id:literal, $expected:expr, $make:expr)
        $mistake:literal $mistake_zh:literal
        $explanation:literal $explanation_zh:literal;
    )+) => {
        /// All bugs, in the order of their numbers.
        pub const ZOO: &[Bug] =
            &[$(Bug { id: $id, name: $mistake, expected: $expected, make: $make }),+];

        /// The mistake of a bug as a clause for newcomers: "a peer votes twice in a term".
        pub const fn bug_mistake(id: u32, style: TextStyle) -> Option<&'static str> {
            match id {
                $($id => Some(say!(style, &$mistake, &$mistake_zh)),)+
                _ => None,
            }
        }

        /// What a bug leads to, in a few sentences. If the bug has a minimal scenario, the text
        /// describes that run.
        pub const fn bug_explanation(id: u32, style: TextStyle) -> Option<&'static str> {
            match id {
                $($id => Some(say!(style, &$explanation, &$explanation_zh)),)+
                _ => None,
            }
        }
    };
}

bugs! {
    bug(1, &[CommitRule, LeaderCompleteness],
        with_settings(rules::counts_older_terms, one_entry_per_append))
        "an old-term entry is committed by counting replicas" "旧任期的条目因副本过半而提交"
        "Peer 1 is re-elected and finds an entry from an earlier term on a majority. It commits the entry, but another leader can still overwrite it: Figure 8 of the paper."
        "节点 1 再次当选，发现一个旧任期的条目已在多数节点上，便认为它已提交。但别的领导者仍可能覆盖它，这就是论文的图 8。";
    bug(2, &[VoteOnce, DiskMirror], under_all_faults(rules::forgets_votes))
        "a vote is not persisted" "选票没有持久化"
        "A peer grants its vote and crashes. It restarts with no record of the vote, and may vote for another peer in the same term."
        "节点投票后崩溃。它重启后已忘记这一票，可能在同一任期再投给别的节点。";
    bug(3, &[Outbox, VoteOnce, Monotonicity, DiskMirror], under_all_faults(rules::forgets_terms))
        "the term is not persisted" "任期没有持久化"
        "A peer starts an election and crashes. It restarts in the old term, and may enter the new one a second time."
        "节点发起选举后崩溃。它重启后回到旧任期，可能把新任期再经历一次。";
    bug(4, &[VoteOnce, ElectionSafety], under_all_faults(rules::votes_twice))
        "a peer votes twice in a term" "节点在一个任期投两次票"
        "Peers 1 and 2 request votes at the same time. Peer 3 forgets that it voted for one and also votes for the other, so both may become leader."
        "节点 1 和 2 同时请求投票。节点 3 忘了已同意其中一个，又同意了另一个：两者都可能当选。";
    bug(5, &[LeaderCompleteness], under_all_faults(rules::votes_without_log_check))
        "voters skip the up-to-date check" "投票时不看日志新旧"
        "Peer 3 is disconnected while a key is written. It reconnects and wins an election, so the new leader is missing an acknowledged write."
        "写入一个键时节点 3 被隔离。它回来后请求投票并当选，于是新领导者缺少一个已向客户端确认的写入。";
    bug(6, &[LeaderCompleteness], under_all_faults(rules::compares_lengths))
        "voters compare only log length" "只比较日志的长度"
        "Peer 1 has a stale entry that no other peer has. Its log is as long as the others', so it is elected and overwrites a committed entry."
        "节点 1 有一个别人都没有的旧条目。它的日志与别人一样长，因此当选，并覆盖了已提交的条目。";
    bug(7, &[LeaderCompleteness], under_all_faults(rules::compares_terms))
        "voters compare only the last log term" "只比较日志最后的任期"
        "Peer 3 misses a write. Its log is shorter than the others' but ends in the same term, so it is elected without the write."
        "节点 3 缺少一个写入。它的日志末尾与别人任期相同，只是更短，却仍然当选。";
    bug(8, &[Truncation, CommitDurability, Outbox], under_all_faults(rules::always_truncates))
        "every AppendEntries truncates the log" "每次追加都截断日志"
        "A duplicate of an old AppendEntries arrives. Peer 2 already has the entry, but truncates the entries after it, which were counted as replicated."
        "一条旧消息重复到达。节点 2 已有其中的条目，却删掉了其后的全部条目，而这些条目已被计为保存。";
    bug(9, &[StateMachineSafety, CommitDurability],
        with_settings(rules::commits_own_tail, one_entry_per_append_and_no_snapshots))
        "a follower commits unverified entries" "跟随者提交了未核对的末尾条目"
        "The leader's commit index is 9. Peer 1 has a different entry at index 9, and applies it."
        "领导者说条目 9 及之前都已提交。节点 1 也有条目 9，却是另一个条目，它把这个条目应用了。";
    bug(10, &[StateMachineSafety, Convergence], under_all_faults(rules::heartbeat_commits_too_much))
        "a heartbeat commits unverified entries" "心跳让跟随者提交未核对的条目"
        "A heartbeat carries the leader's commit index but has no consistency check. Peer 1 commits the stale entry that it has at that index."
        "心跳不比较日志。它告诉节点 1 领导者提交到了哪里，节点 1 就在同一位置提交了自己的旧条目。";
    bug(11, &[ReadFreshness, Linearizability],
        with_settings(rules::reads_before_own_commit, index_reads))
        "a new leader serves reads too early" "新领导者过早处理读请求"
        "A new leader does not yet know which entries are committed. It serves a read immediately, and the read misses an acknowledged write."
        "新领导者还不知道哪些条目已提交。它立即处理读请求，漏掉了已向客户端确认的写入。";
    bug(12, &[ReadFreshness, Linearizability],
        busy_cluster(DEPOSED_UNAWARE, rules::reads_without_quorum, quick_retries))
        "a leader confirms reads with only one peer" "领导者只问一个节点就处理读请求"
        "Peers 1 and 2 are partitioned from the rest, which elect a new leader. Peer 1 confirms its leadership with peer 2 alone, and returns a stale value."
        "节点 1、2 被隔离，其余节点选出了新领导者。节点 1 只向节点 2 确认自己仍是领导者，便返回了旧值。";
    bug(13, &[ReadFreshness, Linearizability],
        busy_cluster(CLOCKS_AND_CUTS, ClusterVariant::default, quick_retries_and_leases))
        "a lease ignores clock drift" "租约忽略了时钟误差"
        "Peer 1's clock runs at a tenth of normal speed. Its lease still looks valid long after a new leader is elected, so it returns a stale value."
        "节点 1 的时钟慢了十倍。别人早已选出新领导者，它却以为租约仍然有效，于是返回旧值。";
    bug(14, &[Truncation, StateMachineSafety, ElectionSafety, VoteOnce],
        under_all_faults(rules::takes_older_terms))
        "messages from stale terms are accepted" "旧任期的消息仍被执行"
        "Peer 1 does not know that peer 2 is now the leader. Peer 3 accepts entries from both, and loses entries that peer 2 committed."
        "节点 1 不知道节点 2 已是领导者。节点 3 同时接受两者的条目，丢掉了节点 2 已提交的内容。";
    bug(15, &[CommitDurability, Outbox, StateMachineSafety],
        with_settings(rules::acknowledges_own_tail, one_entry_per_append_and_no_snapshots))
        "a follower acknowledges more than it was sent" "跟随者确认了没有收到的条目"
        "The leader sends one entry. Peer 1 acknowledges its whole log, including stale entries, and the leader counts them as replicas of its own."
        "领导者发送一个条目。节点 1 却确认了整份日志，包括旧条目，领导者误以为那是自己条目的副本。";
    bug(16, &[CommitDurability, LogOrder, Convergence],
        under_all_faults(rules::rejection_is_success))
        "a rejection counts as success" "把拒绝当作成功"
        "Peer 2 is missing an entry and rejects an AppendEntries. The leader treats the reply as a success, and commits an entry that peer 2 never had."
        "节点 2 缺少一个条目并拒绝追加。领导者却把回复计为一个副本，提交了节点 2 从未有过的条目。";
    bug(17, &[Outbox, VoteOnce, CommitDurability], under_all_faults(rules::acknowledges_too_early))
        "messages are sent before state is persisted" "承诺持久化之前消息就已发出"
        "Peer 1 requests votes before its own vote is on disk. If it crashes now, it loses that vote and may vote for another peer."
        "节点 1 自己的选票还没有持久化，就去请求投票。如果此时崩溃，它会忘记这一票，可能再投给别人。";
    bug(18, &[CommitDurability], under_all_faults(rules::counts_unwritten_entries))
        "a leader counts its own entry before persisting it" "领导者在持久化之前就计入自己的副本"
        "The leader's disk is slow. It counts itself and one follower, and commits an entry that is on only one disk."
        "领导者的磁盘很慢。它把自己和一个跟随者计入，提交了一个只在一块磁盘上的条目。";
    bug(19, &[ElectionSafety, LeaderCompleteness],
        under_faults(CLOGS_AND_CAMPAIGNS, rules::takes_late_votes, quick_elections))
        "a late vote counts in the next term" "迟到的赞成票计入下一个任期"
        "Peer 1 campaigns in two terms. Votes from the first term arrive during the second and are counted, so one term has two leaders."
        "节点 1 先后在两个任期请求投票。第一次的回复在第二个任期才到，却被计入，于是一个任期有了两个领导者。";
    bug(20, &[ElectionSafety, Convergence], with_settings(rules::keeps_votes, no_pre_vote))
        "votes carry over to the next election" "上一次选举的选票仍然有效"
        "Peer 1 gets one vote in each of two terms and adds them up, reaching a majority that never existed."
        "节点 1 在两个任期各得到一票，并把它们相加，凑出了一个从未存在的多数派。";
    bug(21, &[CommitDurability, ElectionSafety], under_all_faults(rules::half_a_quorum))
        "half of the peers count as a majority" "半数节点就算多数派"
        "One peer out of three can elect a leader and commit entries without the other two knowing."
        "三个节点中只要一个就能选出领导者并提交条目，另外两个毫不知情。";
    bug(22, &[ExactlyOnce, Linearizability], under_all_faults(rules::executes_again))
        "a duplicate command is executed twice" "重复到达的命令被执行两次"
        "The network delivers a request twice. Its sequence number identifies it as a duplicate, but is never checked."
        "网络把同一请求送到两次。请求的编号表明它们是同一个，却没有节点检查。";
    bug(23, &[StateMachineSafety, LogMatching, LogOrder, CommitDurability],
        under_all_faults(rules::never_truncates))
        "a follower keeps conflicting entries" "跟随者保留与领导者冲突的条目"
        "Peer 1 has a stale entry that conflicts with the new leader's log. It keeps the entry and commits it."
        "节点 1 的某个位置上是旧条目，新领导者在那里是另一个条目。节点 1 保留自己的并提交。";
    bug(24, &[LogMatching, LogOrder, Outbox], under_all_faults(rules::skips_log_check))
        "AppendEntries skips the consistency check" "追加条目时不检查前一个条目"
        "Peer 3 misses an entry. It accepts the next one anyway, and acknowledges a log with a gap."
        "节点 3 缺少一个条目，却照样接受下一个，确认了一份有缺口的日志。";
    bug(25, &[LogMatching], under_all_faults(rules::checks_index_only))
        "AppendEntries ignores prevLogTerm" "追加条目时不检查前一个条目的任期"
        "Peer 1 has an entry at the right index, but from a different term. It appends the leader's next entry after it, mixing two histories in one log."
        "节点 1 在该位置有条目，但任期不同。它把领导者的下一个条目接在后面：一份日志里混入了两段历史。";
    bug(26, &[Convergence], under_all_faults(rules::vote_outlives_term))
        "the vote is not reset in a new term" "选票在任期结束后仍不失效"
        "All peers vote for themselves. They keep those votes in later terms instead of resetting them, so no leader is ever elected."
        "所有节点都投给自己。新任期本应重新投票，它们却一直保留旧选票，永远选不出领导者。";
    bug(27, &[Convergence], under_all_faults(rules::never_steps_back))
        "a leader never decrements nextIndex" "领导者从不回退重试"
        "Peer 1 rejects an entry because it is missing the preceding ones. The leader keeps retrying the same entry."
        "节点 1 缺少之前的条目，因此拒绝追加。领导者却一再发送同一个条目。";
    bug(28, &[Convergence],
        under_faults(&[FaultClass::Isolation], rules::fixed_timeouts, slow_network))
        "election timeouts are not randomised" "所有节点的选举超时相同"
        "All peers time out together and vote for themselves, so every term ends in a split vote."
        "所有节点同时请求投票，并都投给自己，每个任期都是如此。";
    bug(29, &[Convergence, MajorityProgress], with_settings(rules::keeps_term, no_pre_vote))
        "a candidate retries in the same term" "候选者在同一任期重复请求投票"
        "Two candidates split the vote evenly. They retry without incrementing the term, and get the same replies forever."
        "两个节点同时请求投票，各得一半。它们不进入新任期就再次请求，得到的回复永远一样。";
    bug(30, &[ReadFreshness, Linearizability],
        with_settings(rules::serves_too_early, |settings| {
            index_reads(settings);
            one_entry_per_write(settings);
        }))
        "a read does not wait for the last write" "读请求不等最后的写入生效"
        "The leader has committed six writes, but has applied only some of them. It serves a read without waiting for the rest."
        "领导者知道六个写入已提交，但存储中只应用了一部分，它却立即从存储中回复。";
    bug(31, &[ReadFreshness, Linearizability],
        busy_cluster(CLOGS_AND_CAMPAIGNS, rules::read_joins_older_round, quick_retries))
        "a read reuses an old leadership check" "读请求沿用更早的确认"
        "Peer 1 confirms its leadership for one read. The replies arrive late and are reused for a second read, even though a new leader has since been elected."
        "节点 1 为一个读请求确认自己仍是领导者。迟到的回复也被用于第二个读请求，而其间别的节点已当选。";
    bug(32, &[StateMachineSafety, LogOrder, CommitDurability],
        under_all_faults(rules::takes_late_acknowledgements))
        "an acknowledgement from a stale term counts" "旧任期迟到的确认仍被计入"
        "Peer 2 acknowledges an entry, but the reply is delayed. By the time it arrives, a different entry is at that index, and is counted as replicated."
        "节点 2 确认了一个条目，回复却被延迟。等它到达时，同一位置已是另一个条目，却被计为已保存。";
    bug(33, &[VoteOnce, Convergence, Quiet], under_all_faults(rules::never_steps_down))
        "a higher term is ignored" "忽略更高的任期"
        "A peer grants a vote without advancing to the candidate's term. It therefore has no record of the vote, and may vote again."
        "节点没有进入新任期，却在其中投了票。它不会记住这一票，因而可能再投一次。";
    bug(34, &[Convergence, MajorityProgress], under_all_faults(rules::any_term_resets_timer))
        "denying a vote resets the election timer" "拒绝投票也会重置选举定时器"
        "Peer 3 missed a write and cannot win, but always times out first. The others deny it their votes and reset their timers, so peers that could win never campaign."
        "节点 3 缺少写入，无法当选，却总是最先请求投票。其他节点拒绝后又重新计时，能当选的节点始终没有机会。";
    bug(35, &[ElectionSafety, Membership, LeaderCompleteness],
        under_all_faults(rules::counts_votes_twice))
        "a duplicate vote counts twice" "重复到达的选票算作两票"
        "The network delivers peer 2's vote twice. Peer 1 counts both copies and becomes leader with two of five votes."
        "网络把节点 2 的选票送到两次。重复计票后，节点 1 只凭五票中的两票就成了领导者。";
    bug(36, &[ExactlyOnce, SnapshotFidelity],
        with_settings(rules::snapshot_without_sessions, short_logs))
        "a snapshot omits client sessions" "快照缺少请求编号"
        "Peer 4 starts from a snapshot. It has no record of which requests were executed, so it executes a duplicate that the other peers skip."
        "节点 4 从快照开始运行。它不知道哪些请求已执行过，于是再次执行了别人都跳过的请求。";
    bug(37, &[Membership, SnapshotFidelity],
        with_settings(rules::snapshot_without_members, short_logs))
        "a snapshot omits the membership" "快照缺少成员信息"
        "Peer 4 joins from a snapshot and restarts. It no longer knows who the voters are, so its quorums differ from the other peers'."
        "节点 4 通过快照加入后重启。它忘了谁有投票权，计算出的多数派与别人不同。";
    bug(38, &[Monotonicity, SnapshotFidelity, Truncation],
        with_settings(rules::takes_old_snapshots, short_logs))
        "a stale snapshot is installed" "安装了过时的快照"
        "A delayed duplicate of a snapshot reaches peer 4 long after it has moved on. It rolls back to the snapshot and loses all later entries."
        "一份迟到的快照到达节点 4，而它早已更新。它退回到快照的状态，丢掉了之后的内容。";
    bug(39, &[SnapshotFidelity, StateMachineSafety], with_settings(rules::snapshot_labelled_commit, |settings| {
            short_logs(settings);
            one_entry_per_write(settings);
        }))
        "a snapshot claims entries that it lacks" "快照声称包含实际没有的条目"
        "The leader's disk is slow, so its store lags behind. It labels a snapshot of the store with the commit index, and peer 4 never receives the unapplied entries."
        "领导者的磁盘很慢，存储落后于已提交的位置。它给快照标上最新的提交位置，节点 4 就永远得不到中间的条目。";
    bug(40, &[StateMachineSafety, LogMatching, Truncation, Convergence],
        with_settings(rules::keeps_tail_under_snapshot, short_logs))
        "entries after a snapshot are not checked" "快照之后的条目未经核对"
        "Peer 1 has stale entries and receives a snapshot. It keeps the entries that follow the snapshot, even though the leader never had them."
        "节点 1 有旧条目，又收到快照。它保留了快照末尾之后的条目，而领导者从未有过这些条目。";
    bug(41, &[DiskMirror, LeaderCompleteness], under_all_faults(rules::keeps_tails))
        "truncated entries reappear after a restart" "已删除的条目在重启后再次出现"
        "Peer 1 replaces two stale entries with one new entry. The second stale entry stays on disk, and reappears after a restart."
        "节点 1 用一个新条目替换了两个旧条目。第二个旧条目仍留在磁盘上，重启后再次出现。";
    bug(42, &[Outbox], with_settings(rules::mixes_up_snapshots, short_logs))
        "saving an old snapshot acknowledges a new one" "旧快照的持久化确认了新快照"
        "Peer 4 receives two snapshots. Once the first is persisted, it acknowledges the second, which is not yet on disk."
        "节点 4 先后收到两份快照。第一份持久化后，它却确认了尚未持久化的第二份。";
    bug(43, &[CommitDurability], under_all_faults(rules::unsorted_quorum_index))
        "match indexes are not sorted for commit" "从未排序的列表读取多数派位置"
        "Three peers have match indexes 4, 9 and 5. The median is 5, which a majority has. Without sorting, the middle value is 9, which only the leader has."
        "三个节点分别保存到 4、9、5。排序后中间是 5，多数派都有。不排序就取到 9，而只有领导者有它。";
    bug(44, &[Membership, LeaderCompleteness], under_all_faults(rules::changes_members_too_early))
        "a new leader changes membership too early"
        "新领导者尚未得知上次变更就再次变更成员"
        "A new leader adds a peer before committing an entry in its own term. It may be unaware of a change that its predecessor started."
        "新领导者还没有提交自己任期的条目就添加节点。它可能不知道前任已开始的成员变更。";
    bug(45, &[Membership, ElectionSafety], under_all_faults(rules::changes_at_once))
        "two membership changes overlap" "两次成员变更重叠进行"
        "The second change starts before the first completes. Majorities of the original and final configurations may not overlap."
        "第一次变更尚未完成，第二次就开始了。变更前后的两个多数派可能没有共同的节点。";
    bug(46, &[Membership, ElectionSafety], under_all_faults(rules::one_half_elects))
        "only the new members elect a leader" "只由新成员选出领导者"
        "Peers 4 and 5 are replacing 2 and 3. Until the change completes, an election needs both the old and the new majority, but the new members elect a leader alone."
        "节点 4、5 将替换节点 2、3。完成之前，新旧两组成员都必须同意，但新成员独自选出了领导者。";
    bug(47, &[Membership], Missing(NO_ROLL_BACK))
        "an overwritten membership change is not undone" "成员变更的条目被替换后成员没有恢复"
        "In the paper, a membership change takes effect as soon as it is in the log. If its entry is overwritten, the old configuration must be restored."
        "论文中，成员变更一进入日志就生效。如果该条目被替换，应恢复原来的成员。";
    bug(48, &[CommitDurability, Membership], under_all_faults(rules::counts_removed_leader))
        "a removed leader counts itself" "已被移除的领导者仍计入自己"
        "Peer 1 remains leader until its own removal is committed. It should no longer count itself towards the quorum, but it does."
        "节点 1 在自己的移除提交之前仍是领导者。它自己的副本已不应计入，却仍被计入。";
    bug(49, &[CommitDurability, Membership], under_all_faults(rules::counts_learners))
        "learners count towards the quorum" "没有投票权的节点也被计入"
        "Peer 4 is a learner and cannot vote. The leader counts it anyway, and commits an entry that only one of three voters has."
        "节点 4 只是学习者，没有投票权。领导者却计入它的副本，提交了三个投票者中只有一个拥有的条目。";
    bug(50, &[Undisturbed, Convergence], with_settings(rules::pre_vote_raises_term, only_pre_vote))
        "a pre-vote increments the term" "预投票提高了任期"
        "Peer 3 reconnects after a partition and starts a pre-vote. The pre-vote alone increments the term and deposes a healthy leader."
        "节点 3 被隔离后回来，只是发起预投票。仅仅这一询问就提高了任期，使正常工作的领导者退位。";
    bug(51, &[Undisturbed, Quiet, Convergence],
        with_settings(rules::pre_votes_without_log_check, only_pre_vote))
        "a pre-vote skips the up-to-date check" "预投票不看日志新旧"
        "Peer 3 missed a write but still wins the pre-vote. It starts an election that it cannot win, and deposes a healthy leader."
        "节点 3 缺少写入。它发起预投票，得到同意，于是发起一场赢不了的选举，使正常工作的领导者退位。";
    bug(52, &[Convergence], with_settings(rules::checks_no_quorum, check_quorum))
        "a leader with no quorum never steps down" "收不到回复的领导者不退位"
        "The leader can send messages but not receive them. Its heartbeats prevent a new election, and no write ever completes."
        "领导者能发送却收不到任何消息。它的心跳使其他节点无法选出新领导者，写入永远无法完成。";
    bug(53, &[Convergence], with_settings(rules::sends_no_snapshots, short_logs))
        "a leader never sends snapshots" "领导者从不发送快照"
        "Peer 4 needs entries that the leader has compacted. It can only catch up from a snapshot, and never receives one."
        "节点 4 需要的条目已被领导者丢弃，只有快照能帮它，而它永远收不到。";
    bug(54, &[Convergence], with_settings(rules::window_stays_full, one_append_in_flight))
        "a lost message blocks replication" "丢失的追加使后续发送停滞"
        "The leader waits for a reply before sending more entries. The message was lost, so no reply comes, and replication to peer 3 stalls forever."
        "领导者要等到回复才继续发送。消息已丢失，回复不会到来，节点 3 再也收不到任何条目。";
    bug(55, &[Determinism], under_all_faults(rules::sends_in_map_order))
        "message order is nondeterministic" "发送次序由偶然决定"
        "The program sends messages in a different order each time it runs, so neither runs nor bugs can be reproduced."
        "程序每次启动后的发送次序都不同。同一运行无法重放，错误也就无法复现。";
    bug(56, &[Determinism], under_all_faults(rules::sends_in_hash_order))
        "message order depends on the CPU architecture" "发送次序由处理器字长决定"
        "The same scenario runs differently in the browser and on a server, so a bug found on one does not reproduce on the other."
        "浏览器中的运行与服务器上的不同，在那里发现的错误在这里无法复现。";
    bug(57, &[DiskMirror, Monotonicity, Convergence],
        under_all_faults(rules::writes_engines_separately))
        "the log and store are not saved atomically" "日志与存储先后分别持久化"
        "Peer 4 crashes while persisting a snapshot. Its log records the entries as present, but its store has none of them."
        "节点 4 在保存快照时崩溃。日志显示条目已在，存储中却一个也没有。";
    bug(58, &[Linearizability, AcknowledgedWrites], under_all_faults(rules::loses_end_of_batch))
        "the last write in a batch is lost" "一批写入中的最后一个丢失"
        "A client writes two keys in one batch. The batch is acknowledged, but the second key is missing."
        "客户端一次写入两个键，并被告知都已写入，第二个却不存在。";
    bug(59, &[Linearizability, AcknowledgedWrites], under_all_faults(rules::deletes_end_of_range))
        "a range delete removes one key too many" "删除范围时多删一个键"
        "A client deletes all keys before x, but x is deleted too."
        "客户端删除 x 之前的所有键，x 也一起被删除。";
    bug(60, &[Linearizability], under_all_faults(rules::miscounts_range))
        "the store miscounts deleted keys" "存储数错了删除的键"
        "A client deletes all keys in an empty store, and the reply reports one deleted key."
        "客户端删除空存储中的所有键，却被告知删除了一个。";
    bug(61, &[Linearizability], under_all_faults(rules::scans_too_much))
        "a scan exceeds its limit" "扫描返回的比要求的多"
        "A client requests one key-value pair and gets two."
        "客户端只要一个键值对，却得到两个。";
    bug(62, &[Linearizability], under_all_faults(rules::misses_empty_values))
        "an empty value is treated as a missing key" "把空值当作不存在的键"
        "A client writes an empty value. Reading it back reports that the key does not exist."
        "客户端写入空值，读取时却被告知没有这个键。";
    bug(63, &[Linearizability], under_all_faults(rules::hides_what_it_found))
        "a failed swap omits the current value" "交换失败时不返回现有的值"
        "A compare-and-swap fails because the key has a different value. The reply should include that value, but reports that the key does not exist."
        "客户端想替换一个值，但键的值已不同。它应得知现有的值，却被告知没有这个键。";
    bug(64, &[ExactlyOnce], under_all_faults(rules::forgets_answers))
        "a retried request gets an empty reply" "重复的请求得到空的回复"
        "The reply to a write is lost, and the client retries. The store detects the duplicate, but has not cached the reply."
        "写入的回复丢失，客户端重试。存储知道已执行过，却没有保留当时的回复。";
    bug(65, &[AcknowledgedWrites], under_all_faults(rules::acknowledges_lost_writes))
        "an overwritten entry is acknowledged" "已被替换的写入仍被确认"
        "Peer 1 is disconnected with an unreplicated write. The new leader overwrites the entry, but peer 1 still reports success to its client."
        "节点 1 被隔离，手中的写入别人都没有。新领导者在同一位置写入了别的条目，节点 1 却告诉客户端写入完成。";
    bug(66, &[ExactlyOnce], under_all_faults(rules::hides_lost_writes))
        "an overwritten entry gets no reply" "已被替换的写入得不到回复"
        "Peer 1 is disconnected with a pending write, and the entry is overwritten. The client should get an error, but waits forever."
        "节点 1 被隔离，手中的写入被别的条目取代。客户端应得知写入已丢失，却一直等待。";
    bug(67, &[AcknowledgedWrites, StateMachineSafety, SnapshotFidelity, Linearizability],
        under_all_faults(rules::keeps_deleted))
        "deleted keys come back" "已删除的键重新出现"
        "A client writes a key and deletes it. The key stays on disk, and reappears after a restart."
        "客户端写入一个键又删除它。磁盘没有删掉它，重启后它再次出现。";
    bug(68, &[ExactlyOnce], under_all_faults(rules::serves_forgotten_sessions))
        "an expired session is still served" "为已被遗忘的会话继续服务"
        "The store tracks the latest requests of a thousand clients. It has evicted one client, but executes its request anyway, possibly for the second time."
        "存储只记住一千个客户端的最近请求。某个客户端已被遗忘，它的请求却仍被执行，也许已是第二次。";
    bug(69, &[ExactlyOnce], under_all_faults(rules::forgets_sessions_in_use))
        "the most active client is evicted first" "先忘记最活跃的客户端"
        "To make room, the store evicts the most recently used session instead of the least recently used one."
        "为腾出空间，存储忘记了刚刚发出请求的客户端，而不是最久没有请求的那个。";
    bug(70, &[SnapshotFidelity], with_settings(rules::snapshot_sees_later_writes, short_logs))
        "a snapshot changes during transfer" "快照在发送过程中改变"
        "A large snapshot is sent in chunks. A concurrent write appears only in the later chunks, so the snapshot is inconsistent."
        "较大的快照分几段发送。其间的写入只出现在后面几段里，各段不再一致。";
    bug(71, &[Membership, CommitDurability], under_all_faults(rules::one_half_commits))
        "the new members commit without the old ones" "新成员不经旧成员就提交"
        "A joint configuration needs both the old and the new majority. Peer 1 counts only the new members, so the old ones may elect a leader that lacks the entry."
        "成员变更期间，新旧成员都必须同意。节点 1 只问了新成员，旧成员可能选出缺少该条目的领导者。";
    bug(72, &[ReadFreshness, Linearizability],
        under_all_faults(rules::takes_late_heartbeat_answers))
        "a stale heartbeat reply counts" "旧任期的心跳回复被计入"
        "A delayed reply from an earlier term reaches peer 1. Peer 1 treats it as proof that it is still the leader, and serves a stale value."
        "更早任期的回复迟到了。节点 1 以此认定自己仍是领导者，返回了旧值。";
    bug(73, &[ReadFreshness, Linearizability], under_all_faults(rules::forgets_promise))
        "a restarted peer ignores the leader's lease" "重启后忘记对领导者的承诺"
        "The followers must not vote during peer 1's lease. They restart and vote immediately, while peer 1 is still serving lease reads."
        "其他节点曾向节点 1 承诺暂不投票。它们重启后立即投票，而节点 1 仍凭租约处理读请求。";
    bug(74, &[LeaderCompleteness], under_all_faults(rules::takes_newer_or_longer))
        "a long but stale log wins a vote" "日志够长就能得票，哪怕更旧"
        "Peer 1's log is as long as the others', but ends in an older term. It is elected despite missing a committed entry."
        "节点 1 的日志和别人一样长，但末尾任期更旧。它当选了，却缺少已提交的条目。";
    bug(75, &[CommitDurability, ElectionSafety, Membership, LeaderCompleteness],
        under_all_faults(rules::rounds_quorum_up))
        "two of four peers count as a majority" "四个节点中的两个被当作多数派"
        "Four peers are partitioned into two pairs. Peer 1 leads and commits with one other peer, and the other pair could do the same."
        "四个节点被分成两半。节点 1 只靠另一个节点就当选并提交，另一半也能这样做。";
    bug(76, &[ElectionSafety, Membership, LeaderCompleteness],
        under_all_faults(rules::counts_answers))
        "a majority of replies is enough to win" "多数回复同意就算当选"
        "Peer 1 has replies from three of five peers, and two grant their vote. It becomes leader, while three peers elect peer 3 in the same term."
        "五个节点中节点 1 得到三个回复，其中两个是赞成票。它成为领导者，而同一任期里三个节点选出了节点 3。";
    bug(77, &[ExactlyOnce, Linearizability], under_all_faults(rules::executes_old_copies))
        "a stale duplicate request is executed again" "请求的旧副本被再次执行"
        "A client writes twice. A duplicate of the first write arrives after the second, and restores the old value."
        "客户端写了两次。第一次写入的副本在第二次之后到达，旧值又回来了。";
    bug(78, &[LogMatching, StateMachineSafety, CommitDurability, LogOrder, Outbox],
        under_all_faults(rules::keeps_later_terms))
        "only a higher term overwrites an entry" "只有更新的条目才能替换已有条目"
        "Peer 1 is re-elected and sends an entry from an old term. Peer 2 keeps its own newer entry at that index, so the logs diverge."
        "节点 1 再次当选，发来一个旧任期的条目。节点 2 保留了自己在该位置上更新的条目，两份日志从此不同。";
    bug(79, &[ReadFreshness, Linearizability], under_all_faults(rules::confirms_all_reads))
        "one confirmed read releases all others" "一个读请求得到确认就放行全部"
        "Delayed replies confirm an old read on peer 1. It also serves a newer read, even though another peer is now the leader."
        "迟到的回复确认了节点 1 较早的读请求。它连较新的读请求也一并处理，而此时领导者已是别的节点。";
    bug(80, &[ReadFreshness, Linearizability], under_all_faults(rules::serves_one_entry_early))
        "a read is served one entry too early" "读请求早了一个条目就被处理"
        "Peer 1 has one committed write left to apply. It serves a read first, and the read misses the write."
        "节点 1 还有一个已提交的写入没有应用。它提前回复了读请求，结果漏掉了这次写入。";
    bug(81, &[VoteOnce, ElectionSafety], under_all_faults(rules::new_role_clears_vote))
        "a role change clears the vote" "角色一变就清空选票"
        "Peer 1 wins and clears its own vote. A losing candidate does the same, and may vote again in the same term."
        "节点 1 当选后忘了自己投过票。落选的候选者也会忘记，可能在同一任期再投一票。";
    bug(82, &[Convergence, MajorityProgress, Quiet, Undisturbed],
        under_all_faults(rules::misses_terms_of_answers))
        "a higher term in a reply is ignored" "忽略回复中更新的任期"
        "Peer 3 is a term ahead, but cannot win. Peer 1 sees the higher term in a reply but does not step down, so peer 3 never catches up."
        "节点 3 的任期更新，却无法当选。节点 1 收到它的回复后不退位，节点 3 永远追不上。";
    bug(83, &[Monotonicity, Convergence, Quiet], under_all_faults(rules::takes_late_rejections))
        "a stale rejection lowers matchIndex" "过时的拒绝让领导者回退"
        "A duplicate rejection arrives after peer 2 has caught up. Peer 1 forgets what peer 2 has acknowledged."
        "节点 2 追上之后，一份拒绝的副本才到达。节点 1 忘了节点 2 已确认的条目。";
    bug(84, &[CommitDurability, Membership, StateMachineSafety, LeaderCompleteness, Truncation],
        under_all_faults(rules::heartbeat_commits_matched))
        "a heartbeat commits a follower's whole log" "心跳提交跟随者的全部条目"
        "Only two of five peers have a write. A heartbeat tells peer 2 to commit it."
        "五个节点中只有两个有这次写入，心跳却让节点 2 提交它。";
    bug(85, &[CommitRule, Convergence, MajorityProgress],
        under_all_faults(rules::commits_one_entry))
        "a reply commits only one entry" "一个回复只提交一个条目"
        "One reply acknowledges several writes. Peer 1 commits only one entry per reply, so the last write waits forever."
        "一个回复确认了多次写入。节点 1 每个回复只提交一个条目，最后的写入永远等不到提交。";
    bug(86, &[ReadFreshness, Linearizability], under_all_faults(rules::takes_late_transfers))
        "a stale leadership transfer is accepted" "服从旧任期的领导权转移"
        "A stale leadership transfer request reaches peer 2. It is elected immediately, while peer 3 is still serving lease reads."
        "旧的接任指令迟到了。节点 2 立即当选，而节点 3 仍凭租约处理读请求。";
    bug(87, &[SnapshotFidelity, StateMachineSafety, Membership, Convergence],
        under_all_faults(rules::snapshot_labelled_early))
        "a snapshot's index is one too low" "快照的索引少了一"
        "A snapshot contains one more entry than its index indicates. Peer 4 would apply that \
         entry twice."
        "快照比它声明的多含一个条目，节点 4 会把该条目应用两次。";
    bug(88, &[Membership, SnapshotFidelity, DiskMirror, Convergence],
        under_all_faults(rules::snapshot_adds_voters))
        "a snapshot never removes members" "快照不移除成员"
        "Peer 3 misses the removal of peer 4 and receives a snapshot. It keeps peer 4 as a voter, and computes the wrong quorum."
        "节点 3 错过了节点 4 的移除，随后收到快照。它仍把节点 4 当作投票者，算出的多数派与别人不同。";
    bug(89, &[Linearizability, AcknowledgedWrites, ExactlyOnce, Convergence],
        under_all_faults(rules::takes_gap_for_repeat))
        "a request after a gap counts as a duplicate" "跳号的请求被当作重复"
        "A client gives up on a lost write. Its next write skips a sequence number, and gets an old reply without being executed."
        "客户端放弃了一次丢失的写入。下一次写入跳过一个序号，没有执行就得到了旧的回复。";
    bug(90, &[LeaderCompleteness, ElectionSafety, Membership, CommitDurability, StateMachineSafety],
        under_all_faults(rules::campaigns_with_old_members))
        "a peer campaigns with stale membership" "节点按过时的成员名单竞选"
        "Peer 3 has not yet applied the addition of two peers. It wins with two of five votes, and is missing a committed write."
        "节点 3 还没应用两个节点加入的变更。它凭五票中的两票当选，却缺少已提交的写入。";
}
