//! Advice for a Raft that is written in stages. It replaces the advice that speaks of threads, locks
//! and bytes, because such a Raft has none.

use raft_model::say;
use raft_model::scenario::TextStyle;

use crate::recording::clients::Cause;
use crate::recording::stall::Diagnosis;
use crate::recording::wrong_message::MessageRule;
use crate::recording::{Recording, Symptom, stage};

pub(super) fn for_symptom(
    recording: &Recording,
    symptom: Symptom,
    style: TextStyle,
) -> Option<&'static str> {
    use Symptom::*;
    let stage = recording.header.stage?;
    Some(match symptom {
        CommittedEntryCut if stage < stage::SNAPSHOTS => say!(
            style,
            &"how a follower truncates its log. Truncate only at an entry whose term conflicts, and only for an AppendEntries from the current term: reject stale ones first.",
            &"跟随者截断日志的地方。只能从任期不同的条目处截断，而且只能因为当前任期的追加：任期更旧的追加必须先被拒绝。"
        ),
        EntriesLost => say!(
            style,
            &"how a follower appends entries or installs a snapshot. It must persist them before acknowledging them.",
            &"跟随者追加条目或安装快照的地方。它必须先保存，再确认。"
        ),
        AppliesOutOfOrder | AppliesBehindSnapshot => say!(
            style,
            &"how you apply entries. Apply each exactly once and in order. lastApplied must never decrease, and a snapshot must advance it.",
            &"应用条目的地方：每个条目按顺序应用一次。lastApplied 不能变小，快照必须提高它。"
        ),
        SnapshotNotApplied | SnapshotNotSaved => say!(
            style,
            &"how you install a snapshot, and your startup code. The service is empty after a crash, and needs the snapshot before any later entry.",
            &"安装快照的地方，以及节点启动的地方。崩溃后服务是空的，必须先得到日志的快照，再得到后面的条目。"
        ),
        NoAgreement => say!(
            style,
            &"how the leader decreases nextIndex and retries after a rejected or lost message.",
            &"领导者在被拒绝或消息丢失后降低 nextIndex 并重发的地方。"
        ),
        WriteTwice => say!(
            style,
            &"onApply. A retry has the same client and seq as the original, so a request may be in the log twice. Track each client's last seq in onApply, and include that table in the snapshot.",
            &"onApply。重试与第一次尝试的 client 和 seq 相同，可能在日志中出现两次。请在那里记住每个客户端最后的 seq，并把这张表放进快照。"
        ),
        WriteMissed if stage >= stage::READS => say!(
            style,
            &"how your store serves a get. A leader may reply only after it has committed and applied an entry from its current term, even if it was leader before. Otherwise check your snapshots: they must save and restore all data.",
            &"存储回复 get 的地方。领导者必须先提交并应用一个当前任期的条目才能回复，即使它以前当过领导者。否则请检查快照：它必须保存并恢复全部数据。"
        ),
        ValueNeverWritten => say!(
            style,
            &"how onApply modifies the data. A put replaces the key's value, and an append extends it exactly once. A missing key counts as an empty string, but += turns it into \"undefined\".",
            &"onApply 中修改数据的地方。put 替换该键的文本，append 在其末尾追加，且只追加一次。不存在的键视为空文本，但 += 会把它变成 \"undefined\"。"
        ),
        WriteMissed | WriteLost | AnswersContradict => say!(
            style,
            &"your store's replies and snapshots. Modify the data only in onApply, identically on every peer. Reply to a write only from onApply, and reply to a get with the key's value. Snapshots must save and restore all data.",
            &"存储回复请求的地方，以及它的快照。只能在 onApply 中修改数据，且每个节点的做法必须相同。写入只能在那里回复，get 要回复该键的文本。快照必须保存并恢复全部数据。"
        ),
        ClientWaits => say!(
            style,
            &"onRequest and onApply. A peer that is not the leader must reject requests immediately. A leader must reply to every request, including retries and gets for missing keys.",
            &"onRequest 和 onApply。不是领导者的节点必须立即拒绝。领导者必须回复每个请求，包括重试和读取不存在的键。"
        ),
        _ => return None,
    })
}

pub(super) fn for_message(
    recording: &Recording,
    rule: MessageRule,
    style: TextStyle,
) -> Option<&'static str> {
    (recording.header.stage.is_some() && rule == MessageRule::SenderDoesNotLead).then(|| {
        say!(
            style,
            &"the code that sends it, and how a leader handles a newer term. Only the elected leader of the current term may send it.",
            &"发送它的地方，以及领导者得知更新任期的地方。只有赢得当前任期的节点才能发送它。"
        )
    })
}

/// None if the advice for the symptom says as much.
pub(super) fn for_cause(stage: u64, cause: Cause, style: TextStyle) -> Option<String> {
    Some(match cause {
        Cause::RetryApplied { first, second } => say!(
            style,
            "onApply. The client retried the write, so it is in the log as entries {first} and {second}, with the same client and seq. Every peer must skip the duplicate at apply time. Checking in onRequest is too early.",
            "onApply。客户端重发了这次写入，所以它以相同的 client 和 seq 作为条目 {first} 和 {second} 出现在日志中。每个节点都必须在应用时跳过第二个。在 onRequest 中检查为时过早。"
        ),
        Cause::RetryAppliedAfterSnapshot { first, second, peer } => say!(
            style,
            "takeSnapshot and onSnapshot. The write is in the log as entries {first} and {second}, and peer {peer} restored a snapshot taken between them. The snapshot must include each client's last seq, onSnapshot must replace the table with that copy, and only onApply may update it.",
            "takeSnapshot 和 onSnapshot。这次写入作为条目 {first} 和 {second} 出现在日志中，而节点 {peer} 的状态来自两者之间的快照。快照中必须包含每个客户端最后的 seq，onSnapshot 必须用它替换这张表，而且只有 onApply 可以修改这张表。"
        ),
        Cause::SnapshotLacksWrite { peer, index } => say!(
            style,
            "takeSnapshot and onSnapshot. Peer {peer} restored a snapshot that should contain the write (entry {index}). Note that JSON.stringify turns a Map into an empty object.",
            "takeSnapshot 和 onSnapshot。节点 {peer} 的状态来自一个快照，它本应包含这次写入（条目 {index}）。JSON.stringify 会把 Map 变成空对象。"
        ),
        Cause::NeverCommitted | Cause::OtherEntryAwaited { .. } => say!(
            style,
            "how your store replies. Reply only when the entry for this exact request is applied: a deposed leader's entry may be overwritten by another at the same index.",
            "存储回复请求的地方。只有应用了这个请求自己的条目之后才能回复：被取代的领导者的条目可能被同一索引处的另一个条目替换。"
        ),
        Cause::ReadWithoutEntry { peer, applied, index }
        | Cause::ReadBeforeApply { peer, applied, index } => {
            let remedy = match stage >= stage::READS {
                true => say!(
                    style,
                    &"A leader may serve a read only after it has committed an entry from its own term, a majority has replied to messages sent after the read arrived, and it has applied everything committed by then.",
                    &"领导者必须满足三个条件才能回复：已提交一个本任期的条目；多数节点回复了它在读请求到达之后发出的消息；已应用当时已提交的全部条目。"
                ),
                false => say!(
                    style,
                    &"A peer that thinks it is the leader may have been deposed. Append the get to the log and reply in onApply, or confirm leadership as in stage 11.",
                    &"自认为是领导者的节点可能已被取代。请把 get 写入日志并在 onApply 中回复，或者像第 11 阶段那样确认它。"
                ),
            };
            say!(
                style,
                "how your store serves a get. Peer {peer} had applied only up to entry {applied}, but the write is entry {index}. {remedy}",
                "存储回复 get 的地方。节点 {peer} 只应用到条目 {applied}，而这次写入是条目 {index}。{remedy}"
            )
        }
        Cause::AppliedWithoutEffect { peer, index } => say!(
            style,
            "onApply, and how a get obtains its value. Peer {peer} had applied the write (entry {index}), so it either skipped it or read from elsewhere. Followers must apply just as leaders do, and each client has its own seq.",
            "onApply，以及 get 取值的地方。节点 {peer} 已应用这次写入（条目 {index}），所以它要么跳过了它，要么是从别处取的值。跟随者与领导者应用条目的方式必须相同，每个客户端的 seq 各自独立。"
        ),
        _ => return None,
    })
}

pub(super) fn for_diagnosis(
    recording: &Recording,
    diagnosis: Diagnosis,
    style: TextStyle,
) -> Option<&'static str> {
    recording.header.stage?;
    Some(match diagnosis {
        Diagnosis::VotesUnanswered => say!(
            style,
            &"how a candidate sends RequestVote to all other peers, and how they handle it. A peer must reply regardless of its role.",
            &"候选者询问所有其他节点的地方，以及节点处理 RequestVote 的地方。它在任何角色下都必须回复。"
        ),
        Diagnosis::NotApplied { last_us: None, .. } => say!(
            style,
            &"how you apply entries. Entries are committed, but this.apply is never called. Call it whenever commitIndex advances, and make sure lastApplied is initialised.",
            &"应用条目的地方。条目已经提交，但 this.apply 从未被调用。commitIndex 每次增大都必须走到那里，lastApplied 也需要初始值。"
        ),
        Diagnosis::NotApplied { .. } => say!(
            style,
            &"how you apply entries. Whenever commitIndex advances, call this.apply for every entry up to it. A snapshot must set lastApplied to its index.",
            &"应用条目的地方。commitIndex 每次增大，都必须对直到它的所有条目调用 this.apply；快照之后 lastApplied 必须位于快照的索引。"
        ),
        _ => return None,
    })
}
