//! Each finding in one sentence.

use raft_model::invariants::evidence::Evidence;
use raft_model::say;
use raft_model::scenario::TextStyle;

use super::known;
use crate::recording::peer_name::PeerName;
use crate::recording::{Finding, Recording, Symptom};

impl Recording {
    /// The finding in one short sentence.
    pub fn headline(&self, finding: &Finding, style: TextStyle) -> String {
        if let Some(message) = finding.own_message() {
            return message.headline(self, style);
        }
        if let Some(headline) = super::clients::headline(self, finding, style) {
            return headline;
        }
        let [other, peer] = finding.sightings.each_ref().map(|seen| PeerName::of(self, seen.id));
        let (term, index) = (known(finding.sightings[1].peer.state.term), known(finding.index));
        match finding.symptom {
            Symptom::CommitsDiffer | Symptom::AppliesDiffer if other == peer => say!(
                style,
                "Peer {peer} has two versions of entry {index}.",
                "节点 {peer} 的条目 {index} 前后不一致。"
            ),
            symptom => empty_snapshot(finding, [other, peer], style)
                .unwrap_or_else(|| headline(symptom, style, other, peer, &term, &index)),
        }
    }
}

/// The headline if the bytes of a snapshot are missing altogether.
fn empty_snapshot(
    finding: &Finding,
    [other, peer]: [PeerName; 2],
    style: TextStyle,
) -> Option<String> {
    use Evidence::{GetsSnapshotBytes, RestartsWithoutSnapshot, SavesSnapshotBytes};
    Some(match (finding.symptom, &*finding.violation.evidence) {
        (Symptom::SnapshotNotSaved, [RestartsWithoutSnapshot { .. }, _]) => say!(
            style,
            "Peer {peer} restarts with an empty snapshot.",
            "节点 {peer} 重启时日志已截短，快照却是空的。"
        ),
        (_, [_, SavesSnapshotBytes { holds: 0, .. }]) => say!(
            style,
            "Peer {peer} persists an empty snapshot.",
            "节点 {peer} 用空快照覆盖了已保存的快照。"
        ),
        (Symptom::WrongSnapshotSent, [_, GetsSnapshotBytes { holds: 0, .. }]) => {
            say!(style, "Peer {other} sends an empty snapshot.", "节点 {other} 发出了空快照。")
        }
        (_, [_, GetsSnapshotBytes { holds: 0, .. }]) => say!(
            style,
            "Peer {peer} gives its service an empty snapshot.",
            "节点 {peer} 把空快照交给了服务。"
        ),
        _ => return None,
    })
}

#[expect(clippy::too_many_lines, reason = "a table")]
fn headline(
    symptom: Symptom,
    style: TextStyle,
    other: PeerName,
    peer: PeerName,
    term: &str,
    index: &str,
) -> String {
    use Symptom::*;
    match symptom {
        WrongMessage(_) => {
            say!(style, "Peer {peer} mishandles a message.", "节点 {peer} 错误地处理了一条消息。")
        }
        TwoLeaders => say!(
            style,
            "Peers {other} and {peer} are both leaders in term {term}.",
            "节点 {other} 和 {peer} 都是任期 {term} 的领导者。"
        ),
        TwoVotes => say!(
            style,
            "Peer {peer} votes twice in one term.",
            "节点 {peer} 在同一任期投了两次票。"
        ),
        VoteLost => {
            say!(
                style,
                "Peer {peer} forgets its vote after a crash.",
                "节点 {peer} 崩溃后忘了投票。"
            )
        }
        TermLost => {
            say!(
                style,
                "Peer {peer} forgets its term after a crash.",
                "节点 {peer} 崩溃后忘了任期。"
            )
        }
        EntriesLost => say!(
            style,
            "Peer {peer} loses entry {index} in a crash.",
            "节点 {peer} 崩溃后丢了条目 {index}。"
        ),
        TermFalls => {
            say!(style, "Peer {peer}'s term decreases to {term}.", "节点 {peer} 退回任期 {term}。")
        }
        CommitFalls => {
            say!(style, "Peer {peer}'s commit index decreases.", "节点 {peer} 降低了提交索引。")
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
            "Terms are out of order in peer {peer}'s log.",
            "节点 {peer} 的日志中任期变小了。"
        ),
        IndexesOutOfOrder => say!(
            style,
            "Entry {index} of peer {peer}'s log has another Index.",
            "节点 {peer} 日志中第 {index} 个条目的 Index 与位置不符。"
        ),
        LeaderLacksEntry => say!(
            style,
            "Leader {peer} is missing committed entry {index}.",
            "节点 {peer} 缺少已提交的条目 {index} 却当选了。"
        ),
        OldTermCommitted => say!(
            style,
            "Peer {peer} commits entry {index} from an older term.",
            "节点 {peer} 提交了旧任期的条目 {index}。"
        ),
        CommitsDiffer => say!(
            style,
            "Peers {other} and {peer} commit different entries at index {index}.",
            "节点 {other} 和 {peer} 在索引 {index} 提交了不同的条目。"
        ),
        AppliesDiffer => say!(
            style,
            "Peers {other} and {peer} disagree on entry {index}.",
            "节点 {other} 和 {peer} 对条目 {index} 不一致。"
        ),
        AppliesOutOfOrder => say!(
            style,
            "Peer {peer} applies entry {index} out of order.",
            "节点 {peer} 没有按顺序应用条目 {index}。"
        ),
        NoLeader => {
            say!(style, "A healthy majority fails to elect a leader.", "健康的多数派选不出领导者。")
        }
        NoAgreement => say!(
            style,
            "Peer {peer} is healthy, but does not catch up.",
            "节点 {peer} 是健康的，却没有跟上。"
        ),
        OwnVoteGivenAway => say!(
            style,
            "Candidate {peer} steps down and votes again.",
            "节点 {peer} 放弃参选后，在同一任期又投了票。"
        ),
        TailKept => say!(
            style,
            "Peer {peer} keeps stale entry {index} after a snapshot.",
            "节点 {peer} 在与之矛盾的快照后面保留了条目 {index}。"
        ),
        SnapshotGoesBack => say!(
            style,
            "A stale snapshot rolls peer {peer} back to entry {index}.",
            "旧快照让节点 {peer} 的服务退回到条目 {index}。"
        ),
        AppliesBehindSnapshot => say!(
            style,
            "Peer {peer} applies entry {index} after a newer snapshot.",
            "节点 {peer} 在已包含条目 {index} 的快照之后又应用了它。"
        ),
        SnapshotNotApplied => say!(
            style,
            "Peer {peer} skips the snapshot before entry {index}.",
            "节点 {peer} 没有先应用快照，就应用了条目 {index}。"
        ),
        SnapshotNotSaved => say!(
            style,
            "Peer {peer} restarts with a stale snapshot.",
            "节点 {peer} 重启时，快照和日志之间有空缺。"
        ),
        SnapshotErased => say!(
            style,
            "Peer {peer} replaces its snapshot with an older one.",
            "节点 {peer} 用更旧的快照覆盖了已保存的快照。"
        ),
        WrongSnapshotSent => say!(
            style,
            "Peer {other} sends a snapshot with the wrong data.",
            "节点 {other} 发出的快照，数据与索引不符。"
        ),
        WrongSnapshotApplied => say!(
            style,
            "Peer {peer} applies a snapshot with the wrong data.",
            "节点 {peer} 交给服务的快照，数据与索引不符。"
        ),
        EndlessElections => say!(
            style,
            "A healthy cluster keeps holding elections.",
            "健康的集群不断地选出新的领导者。"
        ),
        WriteTwice
        | WriteMissed
        | WriteLost
        | ValueNeverWritten
        | RefusedPutTakesEffect
        | AnswersContradict
        | RequestFails
        | ClientWaits => symptom.headline_for_clients(style).into(),
        CommitWithoutMajority | FollowerCommitsAlone => say!(
            style,
            "Peer {peer} commits entry {index} without a majority.",
            "节点 {peer} 未达多数派就提交了条目 {index}。"
        ),
    }
}
