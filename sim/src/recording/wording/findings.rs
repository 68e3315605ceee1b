//! Findings as sentences for the author of the Raft: what went wrong, and where to look.

use super::known;
use crate::recording::{Finding, Recording, Symptom};
use crate::scenario::wording::{TextStyle, say};

impl Recording {
    /// The finding in one short sentence.
    pub fn headline(&self, finding: &Finding, style: TextStyle) -> String {
        let [other, peer] = finding.sightings.each_ref().map(|seen| self.number_of(seen.id));
        let (term, index) = (known(finding.sightings[1].peer.state.term), known(finding.index));
        match finding.symptom {
            Symptom::CommitsDiffer | Symptom::AppliesDiffer if other == peer => say!(
                style,
                "Peer {peer} has two versions of entry {index}.",
                "节点 {peer} 的条目 {index} 前后不一致。"
            ),
            symptom => headline(symptom, style, other, peer, &term, &index),
        }
    }
}

impl Symptom {
    /// The usual causes, as places in the user's code. Names are those of figure 2 of the paper.
    #[expect(clippy::too_many_lines, reason = "a table")]
    pub fn where_to_look(self, style: TextStyle) -> String {
        use Symptom::*;
        let place = match self {
            TwoLeaders => say!(
                style,
                &"where a candidate counts votes. It needs more than half of all peers, each once, and must ignore answers to its requests of an earlier term.",
                &"候选者计票的地方。它需要超过半数节点的票，每个节点只算一次，并且必须忽略对旧任期请求的回答。"
            ),
            TwoVotes => say!(
                style,
                &"where you grant a vote, and where you clear votedFor. Grant only if it is empty or names this candidate; clear it only when the term rises.",
                &"同意投票和清空 votedFor 的地方。只有它为空或正是该候选者时才能同意；只有任期变大时才能清空。"
            ),
            VoteLost => say!(
                style,
                &"where you save and load votedFor. It must be saved after each change, before the answer leaves.",
                &"保存和读取 votedFor 的地方。每次改变后，都必须在发出回答之前保存。"
            ),
            TermLost => say!(
                style,
                &"where you save and load currentTerm. It must be saved after each change, before a message leaves, and nothing may reset it at the start.",
                &"保存和读取 currentTerm 的地方。每次改变后，都必须在发出消息之前保存，启动时也不能重置。"
            ),
            EntriesLost => say!(
                style,
                &"where a follower appends. It must save the entries before it answers with success, and load all of them at the start.",
                &"跟随者追加条目的地方。它必须先保存条目再回答成功，启动时要全部读回。"
            ),
            TermFalls => say!(
                style,
                &"where you take the term of a message. Compare it with currentTerm as it is now: the message may be late.",
                &"采用消息中任期的地方。要和此刻的 currentTerm 比较：消息可能迟到。"
            ),
            CommitFalls => say!(
                style,
                &"where a follower sets commitIndex. A late append, an old snapshot or a new leader may name a lower one: only ever raise it.",
                &"跟随者设置 commitIndex 的地方。迟到的追加、旧快照或新领导者可能给出更小的值：它只能变大。"
            ),
            LeaderCutsLog => say!(
                style,
                &"where you handle an append. Refuse one of an older term, and become a follower before you take one of a newer term.",
                &"处理追加的地方。拒绝旧任期的追加；接受新任期的追加之前，先变成跟随者。"
            ),
            CommittedEntryCut => say!(
                style,
                &"where a follower cuts its log. It may cut only at an entry whose term differs: a late append or snapshot must leave later entries alone.",
                &"跟随者截断日志的地方。只能从任期不同的条目处截断：迟到的追加或快照不能删除后面的条目。"
            ),
            LogsDiffer | TermsOutOfOrder => say!(
                style,
                &"where a follower compares prevLogIndex and prevLogTerm with its log, and where the leader builds an append: it must copy the entries.",
                &"跟随者用 prevLogIndex 和 prevLogTerm 核对日志的地方，以及领导者构造追加的地方：条目必须复制一份。"
            ),
            LeaderLacksEntry => say!(
                style,
                &"where a voter compares logs: the term of the last entry decides first, then the length (paper, 5.4.1). Also where a candidate counts late votes.",
                &"投票者比较日志的地方：先比最后条目的任期，再比长度（论文 5.4.1 节）。另请检查候选者是否计入了迟到的票。"
            ),
            OldTermCommitted => say!(
                style,
                &"where your leader moves commitIndex. It may count copies only of an entry of its own term (paper, figure 8).",
                &"领导者推进 commitIndex 的地方。它只能对自己任期的条目统计副本数（论文图 8）。"
            ),
            CommitWithoutMajority => say!(
                style,
                &"where your leader sets and counts matchIndex: take it from what was sent, ignore answers of an older term, reset it after an election. Or a follower confirms more than the append brought, or cuts its log on a late one.",
                &"领导者设置和统计 matchIndex 的地方：按发出的内容计算，忽略旧任期的回答，当选后重置。也可能是跟随者确认了超出本次追加的条目，或因迟到的追加截断了日志。"
            ),
            FollowerCommitsAlone | CommitsDiffer => say!(
                style,
                &"where a follower sets commitIndex. It may commit only entries that are known to match the leader's log, also on a heartbeat.",
                &"跟随者设置 commitIndex 的地方。它只能提交确认与领导者日志一致的条目，心跳也不例外。"
            ),
            AppliesDiffer => say!(
                style,
                &"the first broken rule, if there is an earlier one. Otherwise where you apply: only up to commitIndex, and mind the offset after a snapshot.",
                &"如果更早还有规则被破坏，先看第一条。否则看应用条目的地方：只能应用到 commitIndex，并注意快照之后的偏移。"
            ),
            AppliesOutOfOrder => say!(
                style,
                &"where you apply. One thread must hand over each entry once and in order, and lastApplied must never go back.",
                &"应用条目的地方。应由一个线程按顺序把每个条目交出一次，lastApplied 不能变小。"
            ),
            NoLeader => say!(
                style,
                &"where you restart the election timer: only for the current leader, a granted vote and an own campaign, each time with a new random length.",
                &"重置选举计时器的地方：只在收到现任领导者的消息、同意投票和自己参选时重置，每次重新取随机时长。"
            ),
            NoAgreement => say!(
                style,
                &"where your leader lowers nextIndex and sends again after a refusal or a loss, and whether a lock is held while a call waits.",
                &"领导者在被拒绝或消息丢失后降低 nextIndex 并重发的地方；另请检查等待调用时是否持有锁。"
            ),
        };
        place.into()
    }
}

#[expect(clippy::too_many_lines, reason = "a table")]
fn headline(
    symptom: Symptom,
    style: TextStyle,
    other: u64,
    peer: u64,
    term: &str,
    index: &str,
) -> String {
    use Symptom::*;
    match symptom {
        TwoLeaders => say!(
            style,
            "Peers {other} and {peer} both lead term {term}.",
            "节点 {other} 和 {peer} 都是任期 {term} 的领导者。"
        ),
        TwoVotes => say!(
            style,
            "Peer {peer} votes twice in one term.",
            "节点 {peer} 在同一任期投了两次票。"
        ),
        VoteLost => {
            say!(style, "Peer {peer} forgets its vote in a crash.", "节点 {peer} 崩溃后忘了投票。")
        }
        TermLost => {
            say!(style, "Peer {peer} forgets its term in a crash.", "节点 {peer} 崩溃后忘了任期。")
        }
        EntriesLost => say!(
            style,
            "Peer {peer} loses entry {index} in a crash.",
            "节点 {peer} 崩溃后丢了条目 {index}。"
        ),
        TermFalls => {
            say!(style, "Peer {peer} goes back to term {term}.", "节点 {peer} 退回任期 {term}。")
        }
        CommitFalls => {
            say!(style, "Peer {peer} lowers its commit index.", "节点 {peer} 降低了提交索引。")
        }
        LeaderCutsLog => say!(
            style,
            "Leader {peer} removes its own entry {index}.",
            "领导者 {peer} 删除了自己的条目 {index}。"
        ),
        CommittedEntryCut => say!(
            style,
            "Peer {peer} removes committed entry {index}.",
            "节点 {peer} 删除了已提交的条目 {index}。"
        ),
        LogsDiffer => say!(
            style,
            "Two logs share entry {index}, but differ.",
            "两份日志都有条目 {index}，内容却不同。"
        ),
        TermsOutOfOrder => say!(
            style,
            "Terms fall along the log of peer {peer}.",
            "节点 {peer} 的日志中任期变小了。"
        ),
        LeaderLacksEntry => say!(
            style,
            "Peer {peer} leads without committed entry {index}.",
            "节点 {peer} 缺少已提交的条目 {index} 却当选了。"
        ),
        OldTermCommitted => say!(
            style,
            "Peer {peer} commits entry {index} of an older term.",
            "节点 {peer} 提交了旧任期的条目 {index}。"
        ),
        CommitsDiffer => say!(
            style,
            "Peers {other} and {peer} commit different entries at {index}.",
            "节点 {other} 和 {peer} 在索引 {index} 提交了不同的条目。"
        ),
        AppliesDiffer => say!(
            style,
            "Peers {other} and {peer} do not agree on entry {index}.",
            "节点 {other} 和 {peer} 对条目 {index} 不一致。"
        ),
        AppliesOutOfOrder => say!(
            style,
            "Peer {peer} applies entry {index} out of order.",
            "节点 {peer} 没有按顺序应用条目 {index}。"
        ),
        NoLeader => {
            say!(style, "A healthy majority elects no leader.", "健康的多数派选不出领导者。")
        }
        NoAgreement => say!(
            style,
            "Peer {peer} is healthy, but does not catch up.",
            "节点 {peer} 是健康的，却没有跟上。"
        ),
        CommitWithoutMajority | FollowerCommitsAlone => say!(
            style,
            "Peer {peer} commits entry {index} without a majority.",
            "节点 {peer} 未达多数派就提交了条目 {index}。"
        ),
    }
}
