//! All bugs of the catalogue with their texts, in the order of their numbers.

use super::Implementation::Missing;
use super::{BrokenCluster, Bug, Implementation, broken_rules as rules};
use crate::invariants::Invariant::*;
use crate::scenario::nemesis::FaultClass;
use crate::scenario::wording::{TextStyle, say};
use crate::scenario::{Reads, Settings, Span};
use crate::world::variant::ClusterVariant;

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

const NO_ROLL_BACK: &str = "members change when their entry is applied, and that is never cut";

/// The bugs of version 0.1.0. Programs written for that version expect an array of this length.
pub const ALL: [Bug; 57] = match BUGS.first_chunk() {
    Some(first) => *first,
    None => panic!("bugs are only added"),
};

/// Makes [`BUGS`] and the texts of the bugs from one row for each bug:
///
/// ```text
/// bug(number, "name in the terminal", &[invariants that may catch it], implementation)
///     "the mistake as a clause, for the page" "……"
///     "The explanation: what goes wrong in the bug's minimal scenario."
///     "……";
/// ```
macro_rules! bugs {
    ($(
        bug($id:literal, $name:literal, $expected:expr, $make:expr)
        $mistake:literal $mistake_zh:literal
        $explanation:literal $explanation_zh:literal;
    )+) => {
        /// All bugs, in the order of their numbers.
        pub const BUGS: [Bug; [$($id),+].len()] =
            [$(Bug { id: $id, name: $name, expected: $expected, make: $make }),+];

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
    bug(1, "an older term's entry is committed by counting", &[CommitRule, LeaderCompleteness],
        with_settings(rules::counts_older_terms, one_entry_per_append))
        "an old entry is committed because three peers have it" "旧任期的条目因副本过半而提交"
        "Peer 1 leads again and finds an entry of an older term on a majority. It takes the entry for safe, but another leader may still replace it: figure 8 of the paper."
        "节点 1 再次当选，发现一个旧任期的条目已在多数节点上，便认为它已提交。但别的领导者仍可能覆盖它，这就是论文的图 8。";
    bug(2, "the vote is not persisted", &[VoteOnce, DiskMirror],
        under_all_faults(rules::forgets_votes))
        "a vote is not saved" "选票没有落盘"
        "A peer gives its vote and crashes. It has forgotten the vote when it comes back, and may vote for another peer in the same term."
        "节点投票后崩溃。它重启后已忘记这一票，可能在同一任期再投给别的节点。";
    bug(3, "the term is not persisted", &[Outbox, VoteOnce, Monotonicity, DiskMirror],
        under_all_faults(rules::forgets_terms))
        "the term is not saved" "任期没有落盘"
        "A peer starts an election and crashes. It comes back in the old term, and may live through the new one twice."
        "节点发起选举后崩溃。它重启后回到旧任期，可能把新任期再经历一次。";
    bug(4, "a peer votes twice in a term", &[VoteOnce, ElectionSafety],
        under_all_faults(rules::votes_twice))
        "a peer votes twice in a term" "节点在一个任期投两次票"
        "Peers 1 and 2 ask for votes at the same moment. Peer 3 forgets that it has said yes to one, and says yes to the other: both may lead."
        "节点 1 和 2 同时请求投票。节点 3 忘了已同意其中一个，又同意了另一个：两者都可能当选。";
    bug(5, "votes do not ask how new a log is", &[LeaderCompleteness],
        under_all_faults(rules::votes_without_log_check))
        "voters do not ask how new a log is" "投票时不看日志新旧"
        "Peer 3 is cut off while a key is written. Back again, it asks for votes and gets them, so the new leader lacks a write that was confirmed to the client."
        "写入一个键时节点 3 被隔离。它回来后请求投票并当选，于是新领导者缺少一个已向客户端确认的写入。";
    bug(6, "logs are compared by length only", &[LeaderCompleteness],
        under_all_faults(rules::compares_lengths))
        "only the length of logs is compared" "只比较日志的长度"
        "Peer 1 has an old entry that nobody else has. Its log is as long as the others', so it is elected, and replaces an entry that was committed."
        "节点 1 有一个别人都没有的旧条目。它的日志与别人一样长，因此当选，并覆盖了已提交的条目。";
    bug(7, "logs are compared by the last term only", &[LeaderCompleteness],
        under_all_faults(rules::compares_terms))
        "only the last terms of logs are compared" "只比较日志最后的任期"
        "Peer 3 misses a write. Its log ends in the same term as the others', only earlier, so it is elected without the write."
        "节点 3 缺少一个写入。它的日志末尾与别人任期相同，只是更短，却仍然当选。";
    bug(8, "every append cuts the log", &[Truncation, CommitDurability, Outbox],
        under_all_faults(rules::always_truncates))
        "each message with entries cuts the log" "每次追加都截断日志"
        "An old message comes a second time. Peer 2 has its entry already, but deletes all that follows, and that was counted as stored."
        "一条旧消息重复到达。节点 2 已有其中的条目，却删掉了其后的全部条目，而这些条目已被计为保存。";
    bug(9, "a follower commits its own tail", &[StateMachineSafety, CommitDurability],
        with_settings(rules::commits_own_tail, one_entry_per_append_and_no_snapshots))
        "a follower commits entries that were not checked" "跟随者提交了未核对的末尾条目"
        "The leader says that all up to entry 9 is committed. Peer 1 has an entry 9, but another one, and applies that."
        "领导者说条目 9 及之前都已提交。节点 1 也有条目 9，却是另一个条目，它把这个条目应用了。";
    bug(10, "a heartbeat commits what a follower may not hold",
        &[StateMachineSafety, Convergence],
        under_all_faults(rules::heartbeat_commits_too_much))
        "a heartbeat commits entries that were not checked" "心跳让跟随者提交未核对的条目"
        "A heartbeat does not compare logs. It tells peer 1 how far the leader has committed, and peer 1 commits an old entry that it has at that place."
        "心跳不比较日志。它告诉节点 1 领导者提交到了哪里，节点 1 就在同一位置提交了自己的旧条目。";
    bug(11, "reads are served before a commit of the own term", &[ReadFreshness, Linearizability],
        with_settings(rules::reads_before_own_commit, index_reads))
        "a new leader answers reads too early" "新领导者过早回答读请求"
        "A new leader does not know yet which entries are committed. It answers a read at once, without a write that was confirmed to its client."
        "新领导者还不知道哪些条目已提交。它立即回答读请求，漏掉了已向客户端确认的写入。";
    bug(12, "reads are served without a quorum", &[ReadFreshness, Linearizability],
        busy_cluster(DEPOSED_UNAWARE, rules::reads_without_quorum, quick_retries))
        "a leader answers reads after asking one peer" "领导者只问一个节点就回答读请求"
        "Peers 1 and 2 are cut off, and the others elect a leader. Peer 1 asks peer 2 alone whether it still leads, and answers with an old value."
        "节点 1、2 被隔离，其余节点选出了新领导者。节点 1 只向节点 2 确认自己仍是领导者，便返回了旧值。";
    bug(13, "a lease ignores that clocks drift", &[ReadFreshness, Linearizability],
        busy_cluster(CLOCKS_AND_CUTS, ClusterVariant::default, quick_retries_and_leases))
        "a lease ignores that clocks differ" "租约忽略了时钟误差"
        "The clock of peer 1 runs ten times too slowly. Its lease seems valid while the others have long elected a new leader, so it answers with an old value."
        "节点 1 的时钟慢了十倍。别人早已选出新领导者，它却以为租约仍然有效，于是返回旧值。";
    bug(14, "messages of older terms are taken",
        &[Truncation, StateMachineSafety, ElectionSafety, VoteOnce],
        under_all_faults(rules::takes_older_terms))
        "messages of old terms are obeyed" "旧任期的消息仍被执行"
        "Peer 1 does not know that peer 2 leads by now. Peer 3 takes entries from both of them, and loses what peer 2 has committed."
        "节点 1 不知道节点 2 已是领导者。节点 3 同时接受两者的条目，丢掉了节点 2 已提交的内容。";
    bug(15, "a follower vouches for its tail", &[CommitDurability, Outbox, StateMachineSafety],
        with_settings(rules::acknowledges_own_tail, one_entry_per_append_and_no_snapshots))
        "a follower confirms more than it was sent" "跟随者确认了没有收到的条目"
        "The leader sends one entry. Peer 1 confirms its whole log, old entries included, and the leader takes them for copies of its own."
        "领导者发送一个条目。节点 1 却确认了整份日志，包括旧条目，领导者误以为那是自己条目的副本。";
    bug(16, "a rejection counts as success", &[CommitDurability, LogOrder, Convergence],
        under_all_faults(rules::rejection_is_success))
        "a no is taken for a yes" "把拒绝当作成功"
        "Peer 2 lacks an entry and says so. The leader counts the answer as a copy, and commits what peer 2 never had."
        "节点 2 缺少一个条目并拒绝追加。领导者却把回复计为一个副本，提交了节点 2 从未有过的条目。";
    bug(17, "messages leave before their promise is durable", &[Outbox, VoteOnce, CommitDurability],
        under_all_faults(rules::acknowledges_too_early))
        "a message leaves before its promise is saved" "承诺落盘之前消息就已发出"
        "Peer 1 asks for votes before its own vote is on disk. If it crashes now, it forgets that vote and may give it to another peer."
        "节点 1 自己的选票还没有落盘，就去请求投票。如果此时崩溃，它会忘记这一票，可能再投给别人。";
    bug(18, "a leader counts its entry before it is durable", &[CommitDurability],
        under_all_faults(rules::counts_unwritten_entries))
        "a leader counts its own copy before it is saved" "领导者在落盘之前就计入自己的副本"
        "The disk of the leader is slow. It counts itself and one follower, and commits an entry that a single disk holds."
        "领导者的磁盘很慢。它把自己和一个跟随者计入，提交了一个只在一块磁盘上的条目。";
    bug(19, "a late vote counts in another term", &[ElectionSafety, LeaderCompleteness],
        under_faults(CLOGS_AND_CAMPAIGNS, rules::takes_late_votes, quick_elections))
        "a late yes counts in the next term" "迟到的赞成票计入下一个任期"
        "Peer 1 asks for votes in two terms. The answers from the first one arrive in the second and are counted there, so a term gets two leaders."
        "节点 1 先后在两个任期请求投票。第一次的回复在第二个任期才到，却被计入，于是一个任期有了两个领导者。";
    bug(20, "votes of an earlier campaign count", &[ElectionSafety, Convergence],
        with_settings(rules::keeps_votes, no_pre_vote))
        "votes of the last election still count" "上一次选举的选票仍然有效"
        "Peer 1 gets one vote in each of two terms and adds them up. Together they make a majority that never existed."
        "节点 1 在两个任期各得到一票，并把它们相加，凑出了一个从未存在的多数派。";
    bug(21, "half of the peers are a quorum", &[CommitDurability, ElectionSafety],
        under_all_faults(rules::half_a_quorum))
        "half of the peers are a majority" "半数节点就算多数派"
        "One peer of three is enough to elect a leader and to commit. The other two know nothing of it."
        "三个节点中只要一个就能选出领导者并提交条目，另外两个毫不知情。";
    bug(22, "a retried command is executed again", &[ExactlyOnce, Linearizability],
        under_all_faults(rules::executes_again))
        "a command that comes twice is executed twice" "重复到达的命令被执行两次"
        "The network brings a request twice. The number of the request shows that it is the same one, but nobody looks at it."
        "网络把同一请求送到两次。请求的编号表明它们是同一个，却没有节点检查。";
    bug(23, "entries in conflict are kept", &[StateMachineSafety, LogMatching, LogOrder, CommitDurability],
        under_all_faults(rules::never_truncates))
        "a follower keeps entries that the leader does not have" "跟随者保留与领导者冲突的条目"
        "Peer 1 has an old entry where the new leader has another one. It keeps its own and commits it."
        "节点 1 的某个位置上是旧条目，新领导者在那里是另一个条目。节点 1 保留自己的并提交。";
    bug(24, "an append is taken without a look at what is before it",
        &[LogMatching, LogOrder, Outbox],
        under_all_faults(rules::skips_log_check))
        "entries are added without a look at those before" "追加条目时不检查前一个条目"
        "Peer 3 misses an entry. It takes the next one all the same, and confirms a log with a hole."
        "节点 3 缺少一个条目，却照样接受下一个，确认了一份有缺口的日志。";
    bug(25, "an append is taken if the entry before it is there, of whatever term", &[LogMatching],
        under_all_faults(rules::checks_index_only))
        "entries are added after an entry of any term" "追加条目时不检查前一个条目的任期"
        "Peer 1 has an entry at the right place, but of another term. It adds the leader's next entry behind it: two histories in one log."
        "节点 1 在该位置有条目，但任期不同。它把领导者的下一个条目接在后面：一份日志里混入了两段历史。";
    bug(26, "a vote outlives its term", &[Convergence], under_all_faults(rules::vote_outlives_term))
        "an old vote still binds in the next term" "选票在任期结束后仍不失效"
        "All peers vote for themselves. A new term should bring new votes, but they keep the old ones, and nobody is ever elected."
        "所有节点都投给自己。新任期本应重新投票，它们却一直保留旧选票，永远选不出领导者。";
    bug(27, "a leader never steps back to where logs agree", &[Convergence],
        under_all_faults(rules::never_steps_back))
        "a leader never tries an earlier entry" "领导者从不回退重试"
        "Peer 1 refuses an entry, because it lacks those before it. The leader sends the same entry again and again."
        "节点 1 缺少之前的条目，因此拒绝追加。领导者却一再发送同一个条目。";
    bug(28, "all election time-outs are equal", &[Convergence],
        under_faults(&[FaultClass::Isolation], rules::fixed_timeouts, slow_network))
        "all peers wait equally long for a leader" "所有节点的选举超时相同"
        "All peers ask for votes at the same moment and vote for themselves, in each term anew."
        "所有节点同时请求投票，并都投给自己，每个任期都是如此。";
    bug(29, "a candidate campaigns again in the same term", &[Convergence, MajorityProgress],
        with_settings(rules::keeps_term, no_pre_vote))
        "a candidate asks again in the same term" "候选人在同一任期重复请求投票"
        "Two peers ask at the same time, and both get half of the votes. They ask again without a new term, and get the same answers for ever."
        "两个节点同时请求投票，各得一半。它们不进入新任期就再次请求，得到的回复永远一样。";
    bug(30, "a read is answered before its index is applied", &[ReadFreshness, Linearizability],
        with_settings(rules::serves_too_early, |settings| {
            index_reads(settings);
            one_entry_per_write(settings);
        }))
        "a read does not wait for the last write" "读请求不等最后的写入生效"
        "The leader knows that six writes are committed, but its store has only some of them yet. It answers from the store at once."
        "领导者知道六个写入已提交，但存储中只应用了一部分，它却立即从存储中回答。";
    bug(31, "a read reuses an older round", &[ReadFreshness, Linearizability],
        busy_cluster(CLOGS_AND_CAMPAIGNS, rules::read_joins_older_round, quick_retries))
        "a read relies on an older question" "读请求沿用更早的确认"
        "For one read, peer 1 asks whether it still leads. The answers come late and are used for a second read, too, though another peer was elected meanwhile."
        "节点 1 为一个读请求确认自己仍是领导者。迟到的回复也被用于第二个读请求，而其间别的节点已当选。";
    bug(32, "an acknowledgement of an older term counts",
        &[StateMachineSafety, LogOrder, CommitDurability],
        under_all_faults(rules::takes_late_acknowledgements))
        "a late confirmation of an old term counts" "旧任期迟到的确认仍被计入"
        "Peer 2 confirms an entry, and the answer is held up. When it arrives, another entry stands at that place, and is counted as stored."
        "节点 2 确认了一个条目，回复却被延迟。等它到达时，同一位置已是另一个条目，却被计为已保存。";
    bug(33, "nobody steps down for a higher term", &[VoteOnce, Convergence, Quiet],
        under_all_faults(rules::never_steps_down))
        "a higher term is ignored" "忽略更高的任期"
        "A peer gives its vote in a term that it has not entered. So it does not remember the vote, and may give another one."
        "节点没有进入新任期，却在其中投了票。它不会记住这一票，因而可能再投一次。";
    bug(34, "a refused vote resets the election timer", &[Convergence, MajorityProgress],
        under_all_faults(rules::any_term_resets_timer))
        "a refused request for votes restarts the timer" "拒绝投票也会重置选举定时器"
        "Peer 3 missed a write and cannot win, but always asks first. The others say no and start to wait anew, so those who could win never ask."
        "节点 3 缺少写入，无法当选，却总是最先请求投票。其他节点拒绝后又重新计时，能当选的节点始终没有机会。";
    bug(35, "one vote that comes twice counts twice",
        &[ElectionSafety, Membership, LeaderCompleteness],
        under_all_faults(rules::counts_votes_twice))
        "a vote that arrives twice counts twice" "重复到达的选票算作两票"
        "The network brings the vote of peer 2 twice. Counted twice, it makes peer 1 a leader with two of five votes."
        "网络把节点 2 的选票送到两次。重复计票后，节点 1 只凭五票中的两票就成了领导者。";
    bug(36, "a snapshot has no sessions", &[ExactlyOnce, SnapshotFidelity],
        with_settings(rules::snapshot_without_sessions, short_logs))
        "a snapshot lacks the numbers of requests" "快照缺少请求编号"
        "Peer 4 starts from a snapshot. It does not know which requests were executed, so it executes one again that all others skip."
        "节点 4 从快照开始运行。它不知道哪些请求已执行过，于是再次执行了别人都跳过的请求。";
    bug(37, "a snapshot has no members", &[Membership, SnapshotFidelity],
        with_settings(rules::snapshot_without_members, short_logs))
        "a snapshot lacks the members" "快照缺少成员信息"
        "Peer 4 joins by a snapshot and restarts. It has forgotten who has a vote, and counts other majorities than the rest."
        "节点 4 通过快照加入后重启。它忘了谁有投票权，计算出的多数派与别人不同。";
    bug(38, "an old snapshot is taken", &[Monotonicity, SnapshotFidelity, Truncation],
        with_settings(rules::takes_old_snapshots, short_logs))
        "an old snapshot is installed" "安装了过时的快照"
        "A slow copy of a snapshot reaches peer 4 when it has long gone on. It goes back to the snapshot and loses what came after."
        "一份迟到的快照到达节点 4，而它早已更新。它退回到快照的状态，丢掉了之后的内容。";
    bug(39, "a snapshot of what is applied is labelled with the commit index",
        &[SnapshotFidelity, StateMachineSafety], with_settings(rules::snapshot_labelled_commit, |settings| {
            short_logs(settings);
            one_entry_per_write(settings);
        }))
        "a snapshot claims entries that it lacks" "快照声称包含实际没有的条目"
        "The disk of the leader is slow, so its store lags behind. It labels a snapshot of the store with the newest committed entry, and peer 4 never gets those between."
        "领导者的磁盘很慢，存储落后于已提交的位置。它给快照标上最新的提交位置，节点 4 就永远得不到中间的条目。";
    bug(40, "a snapshot leaves a tail in conflict",
        &[StateMachineSafety, LogMatching, Truncation, Convergence],
        with_settings(rules::keeps_tail_under_snapshot, short_logs))
        "entries after a snapshot are not checked" "快照之后的条目未经核对"
        "Peer 1 has old entries and gets a snapshot. It keeps its entries after the end of the snapshot, though the leader never had them."
        "节点 1 有旧条目，又收到快照。它保留了快照末尾之后的条目，而领导者从未有过这些条目。";
    bug(41, "entries that were cut come back at a restart", &[DiskMirror, LeaderCompleteness],
        under_all_faults(rules::keeps_tails))
        "deleted entries come back after a restart" "已删除的条目在重启后重现"
        "Peer 1 replaces two old entries by one new entry. The second old one stays on its disk, and is there again after the next start."
        "节点 1 用一个新条目替换了两个旧条目。第二个旧条目仍留在磁盘上，重启后再次出现。";
    bug(42, "an older snapshot's write acknowledges a newer one", &[Outbox],
        with_settings(rules::mixes_up_snapshots, short_logs))
        "saving an old snapshot confirms a new one" "旧快照的落盘确认了新快照"
        "Peer 4 gets two snapshots. When the first is saved, it confirms the second, which is not on its disk yet."
        "节点 4 先后收到两份快照。第一份落盘后，它却确认了尚未落盘的第二份。";
    bug(43, "the quorum's index is taken from an unsorted list", &[CommitDurability],
        under_all_faults(rules::unsorted_quorum_index))
        "a majority is read from an unsorted list" "从未排序的列表读取多数派位置"
        "Three peers have stored up to 4, 9 and 5. Sorted, the middle one is 5: a majority has that. Unsorted it is 9, which only the leader has."
        "三个节点分别保存到 4、9、5。排序后中间是 5，多数派都有。不排序就取到 9，而只有领导者有它。";
    bug(44, "members change before a commit of the own term", &[Membership, LeaderCompleteness],
        under_all_faults(rules::changes_members_too_early))
        "members change before a new leader knows the last change"
        "新领导者尚未得知上次变更就再次变更成员"
        "A new leader adds a peer before it has committed an entry of its own. It may not know of a change that its predecessor has begun."
        "新领导者还没有提交自己任期的条目就添加节点。它可能不知道前任已开始的成员变更。";
    bug(45, "two changes of members at once", &[Membership, ElectionSafety],
        under_all_faults(rules::changes_at_once))
        "two changes of members overlap" "两次成员变更重叠进行"
        "The second change begins before the first is done. A majority before and a majority after the two need not share a peer."
        "第一次变更尚未完成，第二次就开始了。变更前后的两个多数派可能没有共同的节点。";
    bug(46, "one half of a joint configuration elects", &[Membership, ElectionSafety],
        under_all_faults(rules::one_half_elects))
        "only the new members elect a leader" "只由新成员选出领导者"
        "Peers 4 and 5 are to replace 2 and 3. Until that is done, old and new members must both agree, but the new ones elect a leader alone."
        "节点 4、5 将替换节点 2、3。完成之前，新旧两组成员都必须同意，但新成员独自选出了领导者。";
    bug(47, "members are not set back when their entry is cut", &[Membership],
        Missing(NO_ROLL_BACK))
        "members stay changed when their entry is replaced" "成员变更的条目被替换后成员没有恢复"
        "In the paper, a change of members counts as soon as it is in the log. If its entry is replaced, the old members must be back."
        "论文中，成员变更一进入日志就生效。如果该条目被替换，应恢复原来的成员。";
    bug(48, "a leader that was removed counts itself", &[CommitDurability, Membership],
        under_all_faults(rules::counts_removed_leader))
        "a removed leader counts itself" "已被移除的领导者仍计入自己"
        "Peer 1 leads until its own removal is committed. Its own copy does not count any more, but it counts it."
        "节点 1 在自己的移除提交之前仍是领导者。它自己的副本已不应计入，却仍被计入。";
    bug(49, "learners count", &[CommitDurability, Membership], under_all_faults(rules::counts_learners))
        "peers without a vote are counted" "没有投票权的节点也被计入"
        "Peer 4 only learns and has no vote. The leader counts its copy, and commits what one of three voters has."
        "节点 4 只是学习者，没有投票权。领导者却计入它的副本，提交了三个投票者中只有一个拥有的条目。";
    bug(50, "a pre-vote raises the term", &[Undisturbed, Convergence],
        with_settings(rules::pre_vote_raises_term, only_pre_vote))
        "the question before an election raises the term" "预投票提高了任期"
        "Peer 3 was cut off, returns and only asks who would vote for it. The question alone raises the term and unseats a healthy leader."
        "节点 3 被隔离后回来，只是询问谁会投票给它。仅仅这一询问就提高了任期，使正常工作的领导者退位。";
    bug(51, "a pre-vote does not ask how new a log is", &[Undisturbed, Quiet, Convergence],
        with_settings(rules::pre_votes_without_log_check, only_pre_vote))
        "the question before an election ignores the log" "预投票不看日志新旧"
        "Peer 3 missed a write. It asks who would vote for it and hears yes, starts an election that it cannot win, and unseats a healthy leader."
        "节点 3 缺少写入。它询问谁会投票给它，得到同意，于是发起一场赢不了的选举，使正常工作的领导者退位。";
    bug(52, "no leader checks its quorum", &[Convergence],
        with_settings(rules::checks_no_quorum, check_quorum))
        "a leader that nobody answers stays" "收不到响应的领导者不退位"
        "The leader can send but hears nobody. Its heartbeats keep the others from electing a new one, and no write is ever done."
        "领导者能发送却收不到任何消息。它的心跳使其他节点无法选出新领导者，写入永远无法完成。";
    bug(53, "a leader drops what a follower lacks and sends no snapshot", &[Convergence],
        with_settings(rules::sends_no_snapshots, short_logs))
        "a leader sends no snapshot" "领导者从不发送快照"
        "Peer 4 needs entries that the leader has dropped. Only a snapshot could help it, and it never gets one."
        "节点 4 需要的条目已被领导者丢弃，只有快照能帮它，而它永远收不到。";
    bug(54, "the window of appends is not freed by a loss", &[Convergence],
        with_settings(rules::window_stays_full, one_append_in_flight))
        "a lost message blocks all further ones" "丢失的追加使后续发送停滞"
        "The leader waits for an answer before it sends more. The message was lost, so the answer never comes, and peer 3 gets nothing again."
        "领导者要等到回复才继续发送。消息已丢失，回复不会到来，节点 3 再也收不到任何条目。";
    bug(55, "the order of a map or a clock decides", &[Determinism], under_all_faults(rules::sends_in_map_order))
        "chance decides in which order peers send" "发送次序由偶然决定"
        "The program sends in an order that differs from start to start. The same run cannot be played twice, so no bug can be looked at again."
        "程序每次启动后的发送次序都不同。同一运行无法重放，缺陷也就无法重现。";
    bug(56, "a hash depends on the machine's word", &[Determinism], under_all_faults(rules::sends_in_hash_order))
        "the kind of processor decides in which order peers send" "发送次序由处理器字长决定"
        "A run in the browser differs from the same run on a server, so a bug found there does not show here."
        "浏览器中的运行与服务器上的不同，在那里发现的缺陷在这里无法重现。";
    bug(57, "the two engines are written one after the other",
        &[DiskMirror, Monotonicity, Convergence],
        under_all_faults(rules::writes_engines_separately))
        "log and store are saved one after the other" "日志与存储先后分别落盘"
        "Peer 4 crashes while it saves a snapshot. Its log says that the entries are there, and its store has none of them."
        "节点 4 在保存快照时崩溃。日志显示条目已在，存储中却一个也没有。";
    bug(58, "the last write of a batch is lost", &[Linearizability, AcknowledgedWrites],
        under_all_faults(rules::loses_end_of_batch))
        "the last write of several is lost" "一批写入中的最后一个丢失"
        "A client writes two keys at once and is told that both are written. The second one is not there."
        "客户端一次写入两个键，并被告知都已写入，第二个却不存在。";
    bug(59, "a range is deleted with the key at its end", &[Linearizability, AcknowledgedWrites],
        under_all_faults(rules::deletes_end_of_range))
        "deleting a range takes one key too many" "删除范围时多删一个键"
        "A client deletes all keys before x. The key x goes with them."
        "客户端删除 x 之前的所有键，x 也一起被删除。";
    bug(60, "a store miscounts the keys that it deletes", &[Linearizability],
        under_all_faults(rules::miscounts_range))
        "the store miscounts deleted keys" "存储数错了删除的键"
        "A client deletes all keys of an empty store, and is told that there was one."
        "客户端删除空存储中的所有键，却被告知删除了一个。";
    bug(61, "a scan returns more than its limit", &[Linearizability], under_all_faults(rules::scans_too_much))
        "a scan returns more than was asked for" "扫描返回的比要求的多"
        "A client asks for one pair of key and value, and gets two."
        "客户端只要一个键值对，却得到两个。";
    bug(62, "an empty value is taken for a missing key", &[Linearizability],
        under_all_faults(rules::misses_empty_values))
        "an empty value is taken for a missing key" "把空值当作不存在的键"
        "A client writes an empty value. When it reads the key, it is told that there is no such key."
        "客户端写入空值，读取时却被告知没有这个键。";
    bug(63, "a failed comparison hides what the key holds", &[Linearizability],
        under_all_faults(rules::hides_what_it_found))
        "a failed swap hides the value" "交换失败时不返回现有的值"
        "A client wants to replace a value, but the key holds another one. It should hear which, and is told that there is no such key."
        "客户端想替换一个值，但键的值已不同。它应得知现有的值，却被告知没有这个键。";
    bug(64, "a repeated command is answered with nothing", &[ExactlyOnce],
        under_all_faults(rules::forgets_answers))
        "a repeated request gets an empty answer" "重复的请求得到空的回答"
        "The answer to a write is lost, and the client asks again. The store knows that it is done, but has not kept the answer."
        "写入的回复丢失，客户端再次请求。存储知道已执行过，却没有保留当时的回答。";
    bug(65, "a write is acknowledged although its entry was replaced", &[AcknowledgedWrites],
        under_all_faults(rules::acknowledges_lost_writes))
        "a replaced write is reported as done" "已被替换的写入仍被确认"
        "Peer 1 is cut off with a write that nobody else has. The new leader puts another entry there, and peer 1 tells its client that the write is done."
        "节点 1 被隔离，手中的写入别人都没有。新领导者在同一位置写入了别的条目，节点 1 却告诉客户端写入完成。";
    bug(66, "a write whose entry was replaced is never answered", &[ExactlyOnce],
        under_all_faults(rules::hides_lost_writes))
        "a replaced write is never answered" "已被替换的写入得不到回答"
        "Peer 1 is cut off with a write, and another entry takes its place. Its client should hear that the write is lost, but waits for ever."
        "节点 1 被隔离，手中的写入被别的条目取代。客户端应得知写入已丢失，却一直等待。";
    bug(67, "deleted keys stay on the disk",
        &[AcknowledgedWrites, StateMachineSafety, SnapshotFidelity, Linearizability],
        under_all_faults(rules::keeps_deleted))
        "deleted keys come back" "已删除的键重新出现"
        "A client writes a key and deletes it. The disk keeps it, so it is there again after the next start."
        "客户端写入一个键又删除它。磁盘没有删掉它，重启后它再次出现。";
    bug(68, "a forgotten session is served", &[ExactlyOnce],
        under_all_faults(rules::serves_forgotten_sessions))
        "a client is served whose requests were forgotten" "为已被遗忘的会话继续服务"
        "The store remembers the last requests of a thousand clients. It has forgotten one of them, but executes its request all the same, perhaps for the second time."
        "存储只记住一千个客户端的最近请求。某个客户端已被遗忘，它的请求却仍被执行，也许已是第二次。";
    bug(69, "the session in use is forgotten first", &[ExactlyOnce],
        under_all_faults(rules::forgets_sessions_in_use))
        "the most active client is forgotten first" "先忘记最活跃的客户端"
        "To make room, the store forgets the client that has just asked, not the one that has been silent for longest."
        "为腾出空间，存储忘记了刚刚发出请求的客户端，而不是最久没有请求的那个。";
    bug(70, "a snapshot shows writes that came after it", &[SnapshotFidelity],
        with_settings(rules::snapshot_sees_later_writes, short_logs))
        "a snapshot changes while it is sent" "快照在发送过程中改变"
        "A large snapshot goes in several pieces. A write between them shows in the later ones only, so the pieces do not fit together."
        "较大的快照分几段发送。其间的写入只出现在后面几段里，各段不再一致。";
    bug(71, "the new half of a joint configuration commits alone",
        &[Membership, CommitDurability],
        under_all_faults(rules::one_half_commits))
        "the new members commit without the old ones" "新成员不经旧成员就提交"
        "While members change, old and new ones must both agree. Peer 1 asks only the new ones, so the old ones may elect a leader that lacks the entry."
        "成员变更期间，新旧成员都必须同意。节点 1 只问了新成员，旧成员可能选出缺少该条目的领导者。";
    bug(72, "an answer to a heartbeat of an older term counts",
        &[ReadFreshness, Linearizability],
        under_all_faults(rules::takes_late_heartbeat_answers))
        "an old answer to a heartbeat counts" "旧任期的心跳回答被计入"
        "An answer from an earlier term reaches peer 1 late. Peer 1 takes it as proof that it still leads, and serves an old value."
        "更早任期的回答迟到了。节点 1 以此认定自己仍是领导者，返回了旧值。";
    bug(73, "a restart forgets the promise behind a lease",
        &[ReadFreshness, Linearizability],
        under_all_faults(rules::forgets_promise))
        "a restart forgets a promise to the leader" "重启后忘记对领导者的承诺"
        "The others have promised peer 1 not to vote for a while. They restart and vote at once, while peer 1 still serves reads by its lease."
        "其他节点曾向节点 1 承诺暂不投票。它们重启后立即投票，而节点 1 仍凭租约处理读请求。";
    bug(74, "a log wins a vote if it is newer or as long",
        &[LeaderCompleteness],
        under_all_faults(rules::takes_newer_or_longer))
        "a long log wins a vote, even an old one" "日志够长就能得票，哪怕更旧"
        "The log of peer 1 is as long as the others, but ends in an older term. It is elected, and lacks a committed entry."
        "节点 1 的日志和别人一样长，但末尾任期更旧。它当选了，却缺少已提交的条目。";
    bug(75, "half of an even number of voters is a quorum",
        &[CommitDurability, ElectionSafety, Membership, LeaderCompleteness],
        under_all_faults(rules::rounds_quorum_up))
        "two of four peers count as a majority" "四个节点中的两个被当作多数派"
        "Four peers are split in the middle. Peer 1 leads and commits with one other peer, and the other half could do the same."
        "四个节点被分成两半。节点 1 只靠另一个节点就当选并提交，另一半也能这样做。";
    bug(76, "a majority of the answers elects",
        &[ElectionSafety, Membership, LeaderCompleteness],
        under_all_faults(rules::counts_answers))
        "most of the answers are enough to win" "多数回答同意就算当选"
        "Peer 1 has three answers of five, and two of them are votes. It leads, while three peers elect peer 3 in the same term."
        "五个节点中节点 1 得到三个回答，其中两个是赞成票。它成为领导者，而同一任期里三个节点选出了节点 3。";
    bug(77, "only the last command of a session is recognised",
        &[ExactlyOnce, Linearizability],
        under_all_faults(rules::executes_old_copies))
        "an old copy of a request is executed again" "请求的旧副本被再次执行"
        "A client writes twice. A copy of the first write arrives after the second, and brings the old value back."
        "客户端写了两次。第一次写入的副本在第二次之后到达，旧值又回来了。";
    bug(78, "only an entry of a later term replaces another",
        &[LogMatching, StateMachineSafety, CommitDurability, LogOrder, Outbox],
        under_all_faults(rules::keeps_later_terms))
        "only a newer entry replaces another" "只有更新的条目才能替换已有条目"
        "Peer 1 leads again and sends an entry of an old term. Peer 2 keeps its own newer entry at that place, so the logs differ."
        "节点 1 再次当选，发来一个旧任期的条目。节点 2 保留了自己在该位置上更新的条目，两份日志从此不同。";
    bug(79, "a confirmed read releases all that wait",
        &[ReadFreshness, Linearizability],
        under_all_faults(rules::confirms_all_reads))
        "one confirmed read releases all others" "一个读请求得到确认就放行全部"
        "Late answers confirm an old read of peer 1. It also serves a newer read, although another peer leads by now."
        "迟到的回答确认了节点 1 较早的读请求。它连较新的读请求也一并处理，而此时领导者已是别的节点。";
    bug(80, "a read is answered one entry too early",
        &[ReadFreshness, Linearizability],
        under_all_faults(rules::serves_one_entry_early))
        "a read is answered one entry too early" "读请求早了一个条目就被回答"
        "Peer 1 has one committed write left to apply. It answers a read before that, and the read misses the write."
        "节点 1 还有一个已提交的写入没有应用。它提前回答了读请求，结果漏掉了这次写入。";
    bug(81, "a change of role clears the vote",
        &[VoteOnce, ElectionSafety],
        under_all_faults(rules::new_role_clears_vote))
        "a new role clears the vote" "角色一变就清空选票"
        "Peer 1 wins and forgets its own vote. A candidate that loses forgets it, too, and may vote again in the same term."
        "节点 1 当选后忘了自己投过票。落选的候选人也会忘记，可能在同一任期再投一票。";
    bug(82, "a newer term in an answer is ignored",
        &[Convergence, MajorityProgress, Quiet, Undisturbed],
        under_all_faults(rules::misses_terms_of_answers))
        "a newer term in an answer is ignored" "忽略回答中更新的任期"
        "Peer 3 is a term ahead, but cannot win. It tells peer 1, which does not step down, so peer 3 never catches up."
        "节点 3 的任期更新，却无法当选。节点 1 收到它的回答后不退位，节点 3 永远追不上。";
    bug(83, "an outdated rejection sets a leader back",
        &[Monotonicity, Convergence, Quiet],
        under_all_faults(rules::takes_late_rejections))
        "an old rejection sets the leader back" "过时的拒绝让领导者回退"
        "A copy of a rejection arrives after peer 2 has caught up. Peer 1 forgets what peer 2 has acknowledged."
        "节点 2 追上之后，一份拒绝的副本才到达。节点 1 忘了节点 2 已确认的条目。";
    bug(84, "a heartbeat commits all that a follower holds",
        &[CommitDurability, Membership, StateMachineSafety, LeaderCompleteness, Truncation],
        under_all_faults(rules::heartbeat_commits_matched))
        "a heartbeat commits all that a follower has" "心跳提交跟随者的全部条目"
        "Only two of five peers have a write. A heartbeat tells peer 2 to commit it."
        "五个节点中只有两个有这次写入，心跳却让节点 2 提交它。";
    bug(85, "an acknowledgement commits one entry at most",
        &[CommitRule, Convergence, MajorityProgress],
        under_all_faults(rules::commits_one_entry))
        "an answer commits only one entry" "一个回答只提交一个条目"
        "One answer acknowledges several writes. Peer 1 commits one entry for each answer, so the last write waits for ever."
        "一个回答确认了多次写入。节点 1 每个回答只提交一个条目，最后的写入永远等不到提交。";
    bug(86, "a transfer of an older term is obeyed",
        &[ReadFreshness, Linearizability],
        under_all_faults(rules::takes_late_transfers))
        "an old handover is obeyed" "服从旧任期的领导权转移"
        "An old order to take over reaches peer 2 late. It is elected at once, while peer 3 still serves reads by its lease."
        "旧的接任指令迟到了。节点 2 立即当选，而节点 3 仍凭租约处理读请求。";
    bug(87, "a snapshot is labelled one entry too early",
        &[SnapshotFidelity, StateMachineSafety, Membership, Convergence],
        under_all_faults(rules::snapshot_labelled_early))
        "a snapshot names one entry too few" "快照的索引少了一"
        "A snapshot contains one entry more than it says. Peer 4 would apply that entry twice."
        "快照比它声明的多含一个条目，节点 4 会把该条目应用两次。";
    bug(88, "a snapshot adds voters and removes none",
        &[Membership, SnapshotFidelity, DiskMirror, Convergence],
        under_all_faults(rules::snapshot_adds_voters))
        "a snapshot removes no members" "快照不移除成员"
        "Peer 3 misses the removal of peer 4 and gets a snapshot. It keeps peer 4 as a voter, and counts other majorities."
        "节点 3 错过了节点 4 的移除，随后收到快照。它仍把节点 4 当作投票者，算出的多数派与别人不同。";
    bug(89, "a command after a gap is taken for a repetition",
        &[Linearizability, AcknowledgedWrites, ExactlyOnce, Convergence],
        under_all_faults(rules::takes_gap_for_repeat))
        "a request after a gap counts as a repeat" "跳号的请求被当作重复"
        "A client gives up a lost write. Its next write skips a number, and gets an old answer without being executed."
        "客户端放弃了一次丢失的写入。下一次写入跳过一个序号，没有执行就得到了旧的回答。";
    bug(90, "a peer campaigns before it applies a change of members",
        &[LeaderCompleteness, ElectionSafety, Membership, CommitDurability, StateMachineSafety],
        under_all_faults(rules::campaigns_with_old_members))
        "a peer campaigns with outdated members" "节点按过时的成员名单竞选"
        "Peer 3 has not yet applied that two peers joined. It wins with two votes of five, and lacks a committed write."
        "节点 3 还没应用两个节点加入的变更。它凭五票中的两票当选，却缺少已提交的写入。";
}
