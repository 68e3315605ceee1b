//! Where to look for the cause of a finding. The advice depends on the symptom, on what the peer
//! was doing, and on the names that the user's course has for things.

use raft_model::invariants::evidence::Evidence;
use raft_model::say;
use raft_model::scenario::TextStyle;

use super::stages;
use crate::recording::clients::Fault;
use crate::recording::course::Course;
use crate::recording::raftstore_rule::RaftstoreRule;
use crate::recording::{
    Action, Content, Entry, Event, Finding, Recording, Sighting, Symptom, Vote,
};

/// The paper's names, and those of TinyKV's skeleton.
const TINYKV_NAMES: [(&str, &str); 10] = [
    ("votedFor", "Vote"),
    ("currentTerm", "Term"),
    ("commitIndex", "RaftLog.committed"),
    ("lastApplied", "RaftLog.applied"),
    ("matchIndex", "Progress.Match"),
    ("nextIndex", "Progress.Next"),
    ("prevLogIndex", "m.Index"),
    ("prevLogTerm", "m.LogTerm"),
    ("lastIncludedIndex", "Metadata.Index"),
    ("lastIncludedTerm", "Metadata.Term"),
];

/// Replaces the paper's names by those of the course.
pub(super) fn in_names_of(course: Course, text: &str) -> String {
    let names = if course == Course::TinyKv { &TINYKV_NAMES[..] } else { &[] };
    names.iter().fold(text.into(), |text, (paper, own)| text.replace(paper, own))
}

impl Recording {
    /// The places in the user's code that usually cause a finding.
    pub fn advice_on(&self, finding: &Finding, style: TextStyle) -> String {
        if let Some(message) = finding.own_message() {
            return message.advice(self, style);
        }
        let usual = usual_advice(self, finding, style);
        let Some(message) = finding.wrong_message.as_ref() else { return usual };
        // The advice on a stall has the hint already.
        if self.stall.is_some() && !message.is_certain(self) {
            return usual;
        }
        message.advice_on_effect(self, &usual, style)
    }

    /// [`Self::advice_on`] in English, for a report that lists the wrong message among its facts.
    pub fn advice_after_facts(&self, finding: &Finding) -> String {
        let style = TextStyle::English;
        let Some(message) = finding.message_before() else {
            return self.advice_on(finding, style);
        };
        let time = self.time(message.moment.at_us, style);
        let advice = format!("the message at {time}. Check {}", message.advice(self, style));
        match message.is_certain(self) {
            true => advice,
            false => format!(
                "{advice} If that is by design, check {}",
                usual_advice(self, finding, style)
            ),
        }
    }
}

fn usual_advice(recording: &Recording, finding: &Finding, style: TextStyle) -> String {
    use Symptom::*;
    let for_cause = |fault: &Fault| match recording.header.stage {
        Some(stage) => stages::for_cause(stage, fault.cause, style),
        None => fault.cause.advice(style),
    };
    if let Some(advice) = recording.fault_behind(finding).and_then(for_cause) {
        return advice;
    }
    // The diagnosis has seen why nobody leads.
    if let Some(stall) = recording
        .stall
        .as_ref()
        .filter(|it| finding.symptom == NoLeader && it.wrong_message.is_none())
        && let Some(explanation) = stall.rows[stall.chosen].explanation(recording, style)
        && recording.header.tasks
    {
        return explanation.advice;
    }
    let course = recording.course();
    let symptom = match finding.symptom {
        symptom if recording.cleared_vote(finding).is_some() => symptom,
        TwoVotes | OwnVoteGivenAway if restarts_between(recording, finding) => VoteLost,
        symptom => symptom,
    };
    let of_tinykv = || for_dropped(recording, finding, style).or(for_tinykv(symptom, style));
    let of_course = if course == Course::TinyKv { of_tinykv() } else { None };
    let of_course = for_leaders_entry(recording, finding, style).or(of_course);
    let of_course = of_course.or(stages::for_symptom(recording, symptom, style));
    let advice = match of_course.or_else(|| for_situation(recording, finding, style)) {
        Some(advice) => in_names_of(course, advice),
        None => in_names_of(course, &symptom.where_to_look(style)),
    };
    match symptom {
        TwoLeaders | LeaderLacksEntry | CommitWithoutMajority | NoLeader | NoAgreement => {
            with_members(advice, recording, style)
        }
        VoteLost | TermLost | EntriesLost => advice + on_storage(recording, style),
        _ => advice,
    }
}

/// The lines from the first fact of a finding to the second.
fn actions_between<'a>(
    recording: &'a Recording,
    finding: &Finding,
) -> impl Iterator<Item = &'a Action> + use<'a> {
    let [from, to] = finding.sightings.each_ref().map(|seen| seen.moment.events);
    (from + 1..=to).flat_map(|event| recording.events_of(event)).map(|event| &event.action)
}

fn restarts_between(recording: &Recording, finding: &Finding) -> bool {
    let start = Action::Start { peer: recording.number_of(finding.sightings[1].id) };
    actions_between(recording, finding).any(|action| *action == start)
}

/// Returns true if the peer's latest snapshot is the one with which it has started.
fn has_loaded_snapshot(recording: &Recording, seen: &Sighting) -> bool {
    let number = recording.number_of(seen.id);
    let has_snapshot = |change: &&[Event]| {
        change
            .iter()
            .any(|line| matches!(line.action, Action::Snapshot { peer, .. } if peer == number))
    };
    let mut changes = (1..=seen.moment.events).rev().map(|event| recording.events_of(event));
    changes
        .find(has_snapshot)
        .is_some_and(|change| matches!(change[0].action, Action::Start { .. }))
}

fn for_situation(
    recording: &Recording,
    finding: &Finding,
    style: TextStyle,
) -> Option<&'static str> {
    use Symptom::*;
    let seen = &finding.sightings[1];
    let mut change = recording.events_of(seen.moment.events).iter();
    let takes_snapshot = change.any(|line| matches!(line.action, Action::Snapshot { .. }));
    let has_restarted =
        matches!(finding.violation.evidence[0], Evidence::RestartsWithSnapshot { .. });
    let is_tinykv = recording.course() == Course::TinyKv;
    let has_campaigned =
        recording.events.iter().any(|it| matches!(it.action, Action::Timeout { .. }));
    Some(match finding.symptom {
        TwoVotes | OwnVoteGivenAway
            if is_tinykv && finding.sightings[0].peer.state.vote == Some(Vote::Nobody) =>
        {
            say!(
                style,
                &"your voting code. Vote was still empty after the first of these votes: a voter must set Vote, and a candidate must set it to its own id.",
                &"投票的地方。第一次投票时 Vote 仍为空：投票者必须设置 Vote，候选者必须把 Vote 设为自己。"
            )
        }
        NoLeader if is_tinykv && has_campaigned && !recording.has(Content::Messages) => say!(
            style,
            &"Ready. No peer has sent a message: Ready must return the messages in msgs, and HasReady must report them.",
            &"Ready。没有任何节点发出过消息：Ready 必须返回 msgs 中的消息，HasReady 也必须报告它们。"
        ),
        CommitFalls | CommittedEntryCut if is_tinykv && takes_snapshot => {
            say!(
                style,
                &"handleSnapshot. A snapshot may be stale: if it ends at or before RaftLog.committed, or the log contains its last entry, the follower must keep its log and just reply.",
                &"handleSnapshot。快照可能迟到：如果它不超过 RaftLog.committed，或者日志里已有它的最后一个条目，跟随者必须保留日志，只作回复。"
            )
        }
        CommitFalls | CommittedEntryCut | LeaderCutsLog | LogsDiffer | TermsOutOfOrder
            if takes_snapshot =>
        {
            say!(
                style,
                &"how you create or install a snapshot. It replaces only the entries up to its index: later matching entries must keep their indexes, and commitIndex must not decrease.",
                &"生成或安装快照的地方。快照只替换其索引之前的条目：后面一致的条目必须留在原来的索引上，commitIndex 不能变小。"
            )
        }
        CommitFalls if seen.peer.leads() => say!(
            style,
            &"how the leader updates commitIndex. After an election matchIndex resets to 0, so the majority's index may be below commitIndex. Never decrease commitIndex.",
            &"领导者推进 commitIndex 的地方。当选后 matchIndex 从 0 开始，多数派的进度可能低于已提交的位置：它只能变大。"
        ),
        SnapshotErased | WrongSnapshotSent
            if has_loaded_snapshot(recording, &finding.sightings[0]) =>
        {
            say!(
                style,
                &"your startup code. This peer has restarted since its last snapshot: it must also load the snapshot data (ReadSnapshot), so that it can persist and send it again.",
                &"节点启动的地方。该节点在上一次快照之后重启过：它还必须读回快照数据（ReadSnapshot），才能再次保存和发送。"
            )
        }
        AppliesBehindSnapshot if has_restarted => say!(
            style,
            &"your startup code. The service has already loaded the snapshot, so lastApplied and commitIndex must start at lastIncludedIndex, which must also be persisted.",
            &"节点启动的地方。服务已经加载了保存的快照，所以 lastApplied 和 commitIndex 必须从 lastIncludedIndex 开始，这个索引本身也必须保存。"
        ),
        _ => return None,
    })
}

/// The advice for a finding about an entry that a leader has appended with another term than its own.
fn for_leaders_entry(
    recording: &Recording,
    finding: &Finding,
    style: TextStyle,
) -> Option<&'static str> {
    let (Sighting { moment, peer, .. }, index) = (&finding.sightings[1], finding.index?);
    let term = peer.log.entry(index)?.term;
    let mut change = recording.events_of(moment.events).iter();
    let is_wrong = match finding.symptom {
        Symptom::LogsDiffer | Symptom::TermsOutOfOrder => peer.state.term? != term,
        // No leader has term 0.
        Symptom::OldTermCommitted => term == 0,
        _ => false,
    };
    let takes_snapshot = change.any(|line| matches!(line.action, Action::Snapshot { .. }));
    (is_wrong && peer.leads() && !takes_snapshot).then(|| {
        say!(
            style,
            &"how the leader appends an entry to its own log. It must give every new entry its currentTerm, whether that is a proposed command or a no-op.",
            &"领导者向自己的日志追加条目的地方。无论是提议的命令还是空条目，每个新条目都必须带上领导者的 currentTerm。"
        )
    })
}

/// The advice for a command that has entered no log.
fn for_dropped(recording: &Recording, finding: &Finding, style: TextStyle) -> Option<&'static str> {
    let Evidence::HasNotApplied { command, .. } = &finding.violation.evidence[1] else {
        return None;
    };
    let is_it = |entry: &Entry| entry.command.as_deref() == Some(command);
    let mut actions = recording.events.iter().map(|event| &event.action);
    let is_logged =
        actions.any(|it| matches!(it, Action::Log { entries, .. } if entries.iter().any(is_it)));
    (!is_logged).then(|| {
        say!(
            style,
            &"how the leader handles proposals: it dropped all of them. A leadership transfer must be aborted after an election timeout, and a new leader must start with no leadTransferee.",
            &"领导者接受提案的地方：它丢弃了每一个提案。领导权转移必须在一个选举超时后结束，新领导者上任时不能留有 leadTransferee。"
        )
    })
}

/// Adapts the advice on a failure that depends on the members which a peer counts.
pub(super) fn with_members(advice: String, recording: &Recording, style: TextStyle) -> String {
    match recording.raftstore_lines.iter().any(|(_, rule)| *rule == RaftstoreRule::MembersDiffer) {
        true => RaftstoreRule::MembersDiffer.advice(style).into(),
        false => advice + on_members(recording, style),
    }
}

/// An addition to the advice on majorities. It is empty unless a TinyKV has changed its members.
fn on_members(recording: &Recording, style: TextStyle) -> &'static str {
    if recording.course() != Course::TinyKv || recording.coverage.met.member_changes == 0 {
        return "";
    }
    say!(
        style,
        &" The membership changed, so also check addNode, removeNode and handleSnapshot. Majorities must be computed from the current Prs, a snapshot's ConfState must replace Prs, and a peer that is not in Prs must not campaign.",
        &"成员变更过，所以也请检查 addNode、removeNode 和 handleSnapshot。每次都必须按当前的 Prs 计算多数派，快照的 ConfState 必须替换 Prs，不在 Prs 中的节点不能参选。"
    )
}

/// An addition to the advice on what a crash has lost. It is empty unless the user's raftstore ran.
fn on_storage(recording: &Recording, style: TextStyle) -> &'static str {
    if recording.header.region.is_none() {
        return "";
    }
    say!(
        style,
        &" In the raftstore, SaveReadyState in peer_storage.go must persist everything in the Ready, and nothing may delete it.",
        &"在 raftstore 一侧，peer_storage.go 中的 SaveReadyState 必须写入 Ready 中的全部内容，而且之后不能被删除。"
    )
}

/// A Raft of TinyKV has no threads and saves nothing itself: all goes through `Ready`.
fn for_tinykv(symptom: Symptom, style: TextStyle) -> Option<&'static str> {
    use Symptom::*;
    Some(match symptom {
        VoteLost | TermLost => say!(
            style,
            &"HardState. HasReady and Ready must report every change to Term and Vote, a candidate must set Vote to its own id, and newRaft must load both from Storage.InitialState.",
            &"HardState。HasReady 和 Ready 必须报告 Term 和 Vote 的每次变化，候选者必须把 Vote 设为自己，newRaft 必须从 Storage.InitialState 读回两者。"
        ),
        EntriesLost => say!(
            style,
            &"RaftLog.stabled. Ready.Entries must contain every entry after it, so it must decrease when entries are overwritten, and increase only in Advance.",
            &"RaftLog.stabled。Ready.Entries 必须包含它之后的全部条目，所以追加替换条目时它必须变小，而且只能在 Advance 中变大。"
        ),
        AppliesOutOfOrder | AppliesBehindSnapshot => say!(
            style,
            &"nextEnts and Advance. Ready.CommittedEntries must start right after RaftLog.applied. Advance and snapshots increase that index, and it must never decrease.",
            &"nextEnts 和 Advance。Ready.CommittedEntries 必须紧接在 RaftLog.applied 之后；Advance 和快照会提高它，它不能变小。"
        ),
        SnapshotGoesBack => say!(
            style,
            &"handleSnapshot. A stale snapshot, one that ends at or before RaftLog.committed, must not become pendingSnapshot. Also, Advance must clear pendingSnapshot.",
            &"handleSnapshot。快照可能迟到：不超过 RaftLog.committed 的快照不能成为 pendingSnapshot。另外，Advance 必须清空 pendingSnapshot。"
        ),
        SnapshotNotApplied => say!(
            style,
            &"handleSnapshot and Ready. A snapshot that replaces the log must become pendingSnapshot, and HasReady and Ready must report it.",
            &"handleSnapshot 和 Ready。替换日志的快照必须成为 pendingSnapshot，HasReady 和 Ready 必须报告它。"
        ),
        CommitWithoutMajority => say!(
            style,
            &"how the leader updates and counts matchIndex: ignore replies from older terms, and reset it after an election. Or a follower acknowledges more than it was sent, or drops acknowledged entries on a stale AppendEntries or in handleSnapshot.",
            &"领导者设置和统计 matchIndex 的地方：忽略旧任期的回复，当选后重置。也可能是跟随者确认了超出本次追加的条目，或因迟到的追加、在 handleSnapshot 中丢掉了已确认的条目。"
        ),
        TermFalls => say!(
            style,
            &"the code that adopts a message's term. The message may be stale, and local messages such as MsgTransferLeader have term 0.",
            &"采用消息中任期的地方。消息可能迟到，而 MsgTransferLeader 这样的本地消息任期为 0。"
        ),
        NoAgreement => say!(
            style,
            &"how the leader decreases nextIndex after a rejection and retries lost messages: a heartbeat reply must trigger the retry. Every AppendEntries and snapshot needs a reply.",
            &"领导者在被拒绝后降低 nextIndex、在消息丢失后重发的地方：心跳的回复必须触发重发。每个追加和快照都需要回复。"
        ),
        TailKept => say!(
            style,
            &"handleSnapshot. A snapshot that becomes pendingSnapshot must replace all of RaftLog.entries, because the raftstore also deletes all persisted entries.",
            &"handleSnapshot。成为 pendingSnapshot 的快照必须替换整个 RaftLog.entries，因为 raftstore 也会删除所有已保存的条目。"
        ),
        _ => return None,
    })
}

impl Symptom {
    /// The usual causes, as places in the user's code. Names are those of figure 2 of the paper.
    #[expect(clippy::too_many_lines, reason = "a table")]
    pub(crate) fn where_to_look(self, style: TextStyle) -> String {
        use Symptom::*;
        let place = match self {
            WrongMessage(_) => return self.as_violation().where_to_look(style),
            TwoLeaders => say!(
                style,
                &"how a candidate counts votes. It needs a majority of all peers, must count each peer once, and must ignore replies to requests from earlier terms.",
                &"候选者计票的地方。它需要超过半数节点的票，每个节点只算一次，并且必须忽略对旧任期请求的回复。"
            ),
            TwoVotes => say!(
                style,
                &"how you grant votes and clear votedFor. Grant a vote only if votedFor is empty or already this candidate; clear it only when the term increases.",
                &"同意投票和清空 votedFor 的地方。只有它为空或正是该候选者时才能同意；只有任期变大时才能清空。"
            ),
            VoteLost => say!(
                style,
                &"how you persist and restore votedFor. Persist it after every change, before sending the reply.",
                &"保存和读取 votedFor 的地方。每次改变后，都必须在发出回复之前保存。"
            ),
            TermLost => say!(
                style,
                &"how you persist and restore currentTerm. Persist it after every change, before sending any message, and do not reset it on startup.",
                &"保存和读取 currentTerm 的地方。每次改变后，都必须在发出消息之前保存，启动时也不能重置。"
            ),
            EntriesLost => say!(
                style,
                &"how a follower appends entries. It must persist them before replying with success, and restore all of them on startup.",
                &"跟随者追加条目的地方。它必须先保存条目再回复成功，启动时要全部读回。"
            ),
            TermFalls => say!(
                style,
                &"the code that adopts a message's term. The message may be stale, so compare its term with the latest currentTerm.",
                &"采用消息中任期的地方。要和此刻的 currentTerm 比较：消息可能迟到。"
            ),
            CommitFalls => say!(
                style,
                &"how a follower sets commitIndex. A stale AppendEntries, an old snapshot or a new leader may report a lower value. Never decrease it.",
                &"跟随者设置 commitIndex 的地方。迟到的追加、旧快照或新领导者可能给出更小的值：它只能变大。"
            ),
            LeaderCutsLog => say!(
                style,
                &"your AppendEntries handler. Reject a request from an older term, and step down to follower before accepting one from a newer term.",
                &"处理追加的地方。拒绝旧任期的追加；接受新任期的追加之前，先变成跟随者。"
            ),
            CommittedEntryCut => say!(
                style,
                &"how a follower truncates its log. Truncate only at an entry whose term conflicts: a stale AppendEntries or snapshot must not remove later entries.",
                &"跟随者截断日志的地方。只能从任期不同的条目处截断：迟到的追加或快照不能删除后面的条目。"
            ),
            LogsDiffer | TermsOutOfOrder => say!(
                style,
                &"how a follower checks prevLogIndex and prevLogTerm against its log, and how the leader builds AppendEntries: it must copy the entries.",
                &"跟随者用 prevLogIndex 和 prevLogTerm 核对日志的地方，以及领导者构造追加的地方：条目必须复制一份。"
            ),
            IndexesOutOfOrder => say!(
                style,
                &"how entries are appended. Each must have the Index after that of the one before it. A follower must skip the entries that it has, or that its snapshot has replaced.",
                &"追加条目的地方。每个条目的 Index 必须紧接前一个条目。跟随者必须跳过已有的条目，以及已被快照替换的条目。"
            ),
            LeaderLacksEntry => say!(
                style,
                &"the up-to-date check in RequestVote: compare last log terms first, then log lengths (paper, 5.4.1). Also check that candidates ignore stale votes.",
                &"投票者比较日志的地方：先比最后条目的任期，再比长度（论文 5.4.1 节）。另请检查候选者是否计入了迟到的票。"
            ),
            OldTermCommitted => say!(
                style,
                &"how the leader advances commitIndex. It may count replicas only for entries from its current term (paper, Figure 8).",
                &"领导者推进 commitIndex 的地方。它只能对自己任期的条目统计副本数（论文图 8）。"
            ),
            CommitWithoutMajority => say!(
                style,
                &"how the leader updates and counts matchIndex: set it from the request, ignore replies from older terms, and reset it after an election. Or a follower acknowledges more than it was sent, or truncates on a stale AppendEntries.",
                &"领导者设置和统计 matchIndex 的地方：按发出的内容计算，忽略旧任期的回复，当选后重置。也可能是跟随者确认了超出本次追加的条目，或因迟到的追加截断了日志。"
            ),
            FollowerCommitsAlone | CommitsDiffer => say!(
                style,
                &"how a follower sets commitIndex. It may commit only entries that are known to match the leader's log, even on a heartbeat.",
                &"跟随者设置 commitIndex 的地方。它只能提交确认与领导者日志一致的条目，心跳也不例外。"
            ),
            AppliesDiffer => say!(
                style,
                &"the first violation, if there is an earlier one. Otherwise your apply loop: stop at commitIndex, and check the index offset after a snapshot.",
                &"如果更早还有不变式被违反，先看第一条。否则看应用条目的地方：只能应用到 commitIndex，并注意快照之后的偏移。"
            ),
            AppliesOutOfOrder => say!(
                style,
                &"your apply loop. A single thread must deliver each entry exactly once and in order, and lastApplied must never decrease.",
                &"应用条目的地方。应由一个线程按顺序把每个条目交出一次，lastApplied 不能变小。"
            ),
            NoLeader => say!(
                style,
                &"your election timer. Reset it only when you hear from the current leader, grant a vote or start an election, each time with a new random timeout.",
                &"重置选举定时器的地方：只在收到现任领导者的消息、同意投票和自己参选时重置，每次重新取随机时长。"
            ),
            NoAgreement => say!(
                style,
                &"how the leader decreases nextIndex and retries after a rejected or lost RPC. Also check that no lock is held during an RPC.",
                &"领导者在被拒绝或消息丢失后降低 nextIndex 并重发的地方；另请检查等待调用时是否持有锁。"
            ),
            OwnVoteGivenAway => say!(
                style,
                &"how a candidate steps down. This second vote is harmless, because the peer no longer counts its own. But if the same code clears a vote for another peer, a term can have two leaders: clear votedFor only when the term increases.",
                &"候选者变成跟随者的地方。这第二张票本身无害，因为该节点不再计算自己的票。但如果同一段代码也会清除投给别人的票，一个任期就可能有两个领导者：只有任期变大时才能清空 votedFor。"
            ),
            TailKept => say!(
                style,
                &"how a follower installs a snapshot. It may keep later entries only if its own entry at lastIncludedIndex has term lastIncludedTerm (paper, Figure 13).",
                &"跟随者安装快照的地方。只有它在 lastIncludedIndex 处的条目任期等于 lastIncludedTerm 时，才能保留后面的条目（论文图 13）。"
            ),
            SnapshotGoesBack => say!(
                style,
                &"how a follower installs a snapshot and delivers it to the service. Ignore a stale snapshot, one that ends at or before commitIndex, and never deliver an entry ahead of a pending snapshot.",
                &"跟随者安装快照并交给服务的地方。快照可能迟到：不超过 commitIndex 的快照要忽略，也不能让条目抢在等待交付的快照前面。"
            ),
            AppliesBehindSnapshot => say!(
                style,
                &"your apply loop. A single thread must deliver both snapshots and entries, in order. A snapshot must advance lastApplied, and entries batched before it must not be delivered after it.",
                &"交付快照和条目的地方。两者必须由一个线程按顺序交付。快照必须提高 lastApplied，在它之前取出的条目不能在它之后交付。"
            ),
            SnapshotNotApplied => say!(
                style,
                &"how you deliver snapshots. The service must receive the latest installed snapshot before any later entry, even if that snapshot arrives while entries or an older snapshot are still pending.",
                &"把快照交给服务的地方。服务必须先得到最新安装的快照，再得到后面的条目；即使快照到达时还有条目或更旧的快照在等待交付，也是如此。"
            ),
            SnapshotNotSaved => say!(
                style,
                &"how you compact the log, both for your own snapshots and for the leader's. Persist the snapshot in the same write as the compacted log.",
                &"截短日志的地方，包括自己生成的快照和领导者发来的快照。快照数据必须和截短后的日志在同一次写入中保存。"
            ),
            SnapshotErased => say!(
                style,
                &"your persistence code. Every save also overwrites the snapshot, so always pass the latest data: keep it whenever you create or install a snapshot, and reload it on startup.",
                &"保存状态的地方。每次保存也会替换快照，所以必须传入最新的快照数据：生成或安装快照时要记下它，启动时要读回它。"
            ),
            WrongSnapshotSent => say!(
                style,
                &"how the leader builds InstallSnapshot. The data must correspond to lastIncludedIndex: keep it whenever you create or install a snapshot, and reload it on startup.",
                &"领导者为快照消息取数据的地方。数据必须对应 lastIncludedIndex：生成或安装快照时要记下它，启动时要读回它。"
            ),
            WrongSnapshotApplied => say!(
                style,
                &"how a follower stores the leader's snapshot and delivers it to the service. The data and its index must be stored together and read together.",
                &"跟随者保存领导者的快照并交给服务的地方。数据和索引必须一起保存、一起读取。"
            ),
            EndlessElections => say!(
                style,
                &"your timers. A leader must not start elections, and must send heartbeats well within the election timeout. Every heartbeat must reset the follower's timer.",
                &"定时器。领导者不能参选，心跳间隔必须远小于选举超时，每次心跳都要重置跟随者的定时器。"
            ),
            WriteTwice
            | WriteMissed
            | WriteLost
            | ValueNeverWritten
            | RefusedPutTakesEffect
            | AnswersContradict
            | RequestFails
            | ClientWaits => self.advice_for_clients(style),
        };
        place.into()
    }
}
