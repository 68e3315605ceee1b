//! The requests of clients, and the faults of a key-value service, as sentences.

use std::fmt;

use raft_model::say;
use raft_model::scenario::TextStyle;

use crate::recording::client_action::{Answer, AnswerOutcome, ClientAction, Request, RequestOp};
use crate::recording::clients::{Cause, TiedRequest};
use crate::recording::{Finding, Recording, Symptom};

/// The end of a longer value is shown, because appends change that.
const SHOWN_CHARS_MAX: usize = 40;

fn quoted(value: &str) -> String {
    match value.char_indices().rev().nth(SHOWN_CHARS_MAX) {
        Some((at, letter)) => format!("{:?}", format!("…{}", &value[at + letter.len_utf8()..])),
        None => format!("{value:?}"),
    }
}

/// Writes the request as the labs' clerks get it, such as `Append("k", "c")`.
impl fmt::Display for Request {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let (key, value) = (quoted(&self.key), quoted(&self.value));
        match (self.op, self.version) {
            (RequestOp::Get, _) => write!(f, "Get({key})"),
            (RequestOp::Append, _) => write!(f, "Append({key}, {value})"),
            (RequestOp::Put, None) => write!(f, "Put({key}, {value})"),
            (RequestOp::Put, Some(version)) => write!(f, "Put({key}, {value}, version {version})"),
        }
    }
}

impl Answer {
    /// The answer with the labs' names, such as `ErrMaybe`.
    pub fn text(&self, request: &Request) -> String {
        match (self.outcome, request.op, self.version) {
            (AnswerOutcome::Ok, RequestOp::Get, None) | (AnswerOutcome::Error, ..) => {
                quoted(&self.value)
            }
            (AnswerOutcome::Ok, RequestOp::Get, Some(version)) => {
                format!("{}, version {version}", quoted(&self.value))
            }
            (AnswerOutcome::Ok, ..) => "OK".into(),
            (AnswerOutcome::NoKey, ..) => "ErrNoKey".into(),
            (AnswerOutcome::WrongVersion, ..) => "ErrVersion".into(),
            (AnswerOutcome::Maybe, ..) => "ErrMaybe".into(),
        }
    }
}

impl ClientAction {
    pub(super) fn sentence(&self, style: TextStyle) -> String {
        match self {
            Self::Request(request) => {
                let Request { id, client, .. } = request;
                say!(
                    style,
                    "Client {client} starts request {id}: {request}",
                    "客户端 {client} 发起请求 {id}：{request}"
                )
            }
            Self::Call { id, request, to } => say!(
                style,
                "Request {request} is sent to peer {to} as call {id}",
                "请求 {request} 作为调用 {id} 发往节点 {to}"
            ),
            Self::Result { id, peer, text } => {
                say!(style, "Peer {peer} replies to call {id}", "节点 {peer} 回复调用 {id}")
                    + &super::events::after_colon(Some(text))
            }
            Self::CallFailed { id } => say!(style, "Call {id} fails", "调用 {id} 失败"),
            Self::Answer(Answer { id, outcome, value, .. }) => {
                let told = match outcome {
                    AnswerOutcome::Ok if value.is_empty() => "OK".into(),
                    AnswerOutcome::Ok | AnswerOutcome::Error => quoted(value),
                    other => <&str>::from(other).into(),
                };
                say!(style, "Request {id} returns: {told}", "请求 {id} 结束：{told}")
            }
        }
    }
}

impl TiedRequest {
    /// What the logs show of the request. Empty if they show nothing.
    pub fn in_logs(&self, style: TextStyle) -> String {
        let indexes: Vec<_> = self.entries.iter().map(|entry| entry.index).collect();
        let indexes = super::listed(&indexes);
        let entries = match self.entries.len() {
            0 => None,
            1 => Some(say!(style, "entry {indexes}", "条目 {indexes}")),
            _ => Some(say!(style, "entries {indexes}", "条目 {indexes}")),
        };
        let server = self.server.map(|server| {
            let (peer, applied) = (server.peer, server.applied);
            say!(
                style,
                "from peer {peer}, which had applied up to entry {applied}",
                "来自节点 {peer}，它已应用到条目 {applied}"
            )
        });
        entries.into_iter().chain(server).collect::<Vec<_>>().join(say!(style, &"; ", &"；"))
    }
}

/// The headline of a finding about clients.
pub(super) fn headline(
    recording: &Recording,
    finding: &Finding,
    style: TextStyle,
) -> Option<String> {
    let [(_, first, _), (_, second, _)] = recording.facts_of(recording.fault_behind(finding)?);
    let (value, client) = (quoted(&first.value), second.client);
    Some(match (finding.symptom, first.op, second.op) {
        (Symptom::WriteTwice, RequestOp::Append, _) => {
            say!(style, "The append of {value} took effect twice.", "追加 {value} 生效了两次。")
        }
        (Symptom::WriteTwice, ..) => {
            say!(style, "The put of {value} took effect twice.", "写入 {value} 生效了两次。")
        }
        (Symptom::WriteMissed, RequestOp::Get, _) => {
            say!(
                style,
                "A read misses a write that an earlier read saw.",
                "一次读取漏掉了先前的读取已看到的写入。"
            )
        }
        (Symptom::WriteMissed, _, RequestOp::Put) => {
            say!(style, "A put ignores an acknowledged write.", "一次写入无视了已确认的写入。")
        }
        (Symptom::ClientWaits, ..) => say!(
            style,
            "Client {client} gets no reply even after all faults have healed.",
            "故障已经结束，客户端 {client} 却得不到回复。"
        ),
        (symptom, ..) => symptom.headline_for_clients(style).into(),
    })
}

impl Symptom {
    /// The headline of a symptom of clients, without its values.
    pub(super) fn headline_for_clients(self, style: TextStyle) -> &'static str {
        match self {
            Self::WriteTwice => say!(style, &"A write took effect twice.", &"一次写入生效了两次。"),
            Self::WriteMissed => say!(
                style,
                &"A read misses an acknowledged write.",
                &"一次读取漏掉了已确认的写入。"
            ),
            Self::WriteLost => {
                say!(style, &"An acknowledged write never took effect.", &"已确认的写入从未生效。")
            }
            Self::ValueNeverWritten => {
                say!(
                    style,
                    &"A read returns a value never written to that key.",
                    &"读到的值从未有人写入该键。"
                )
            }
            Self::RefusedPutTakesEffect => {
                say!(
                    style,
                    &"A put that took effect is reported as rejected.",
                    &"已生效的写入却被告知遭到拒绝。"
                )
            }
            Self::RequestFails => say!(
                style,
                &"A clerk gives up and returns an error.",
                &"客户端放弃重试，返回了错误。"
            ),
            Self::ClientWaits => {
                say!(style, &"A client never gets a reply.", &"客户端得不到回复。")
            }
            _ => say!(
                style,
                &"The client history is not linearizable.",
                &"没有任何请求顺序能解释这些回复。"
            ),
        }
    }

    /// The usual causes of a symptom of clients.
    pub(super) fn advice_for_clients(self, style: TextStyle) -> &'static str {
        match self {
            Self::WriteTwice => say!(
                style,
                &"your duplicate detection. A retry must reuse the request id, every server must check that id when it applies the entry, and snapshots must include the duplicate table.",
                &"重复请求的检查。重试必须沿用请求的编号，每台服务器都要在应用条目时检查该编号，编号表也要存入快照。"
            ),
            Self::WriteMissed | Self::WriteLost => say!(
                style,
                &"your handlers and snapshots. A Get must go through the log, a handler may report success only after its own entry is applied, and a snapshot must contain everything applied up to its index.",
                &"处理函数和快照。Get 必须经过日志；处理函数只能在自己的条目被应用之后才确认；快照必须包含到其索引为止已应用的全部内容。"
            ),
            Self::ValueNeverWritten => say!(
                style,
                &"how a handler gets its result, which must come from its own entry. Also, the clerk needs a fresh reply struct for each call: gob does not overwrite a field with a zero value.",
                &"处理函数取得结果的方式。结果必须来自它自己的条目；客户端每次调用都要用新的 reply 结构体，因为 gob 不会用空值覆盖字段。"
            ),
            Self::RefusedPutTakesEffect => say!(
                style,
                &"your clerk's Put. ErrVersion is only reliable on the first call: if an earlier call may have reached a log, return ErrMaybe instead.",
                &"客户端的 Put。只有第一次调用得到的 ErrVersion 才可信：只要之前有调用可能进入过日志，就必须返回 ErrMaybe。"
            ),
            Self::RequestFails | Self::ClientWaits => say!(
                style,
                &"your clerk's retry loop, and how handlers wait. The clerk must keep trying all servers until one completes the request, and a handler must return when its peer loses leadership.",
                &"客户端的循环和处理函数的等待。客户端必须轮流尝试所有服务器，直到请求完成；节点不再是领导者时，处理函数必须返回。"
            ),
            _ => say!(
                style,
                &"your apply loop. Servers must modify the store only there, deterministically, and compute each result at that point. Also check that a snapshot restores the entire state and nothing else.",
                &"应用条目的地方。所有服务器只能在这里、以相同方式修改存储，结果也必须在这一刻取得。还要检查快照是否恰好恢复了全部状态。"
            ),
        }
    }
}

impl Cause {
    /// What the recording shows, and where to look. None if the cause is unknown.
    pub(super) fn advice(self, style: TextStyle) -> Option<String> {
        self.for_wrong_answer(style).or_else(|| self.for_waiting_client(style))
    }

    fn for_wrong_answer(self, style: TextStyle) -> Option<String> {
        Some(match self {
            Self::RetryApplied { first, second } => say!(
                style,
                "your duplicate detection. The clerk retried the write, so it is in the log as entries {first} and {second}. A retry must reuse the request id, and every server must check and record that id when it applies the entry, not in the handler.",
                "重复请求的检查。客户端重发了这次写入，所以它在日志里是条目 {first} 和 {second}。重试必须沿用请求的编号；每台服务器都要在应用条目时（而不是在处理函数里）检查并记下该编号。"
            ),
            Self::RetryAppliedAfterSnapshot { first, second, peer } => say!(
                style,
                "how you save and restore snapshots. The write is in the log as entries {first} and {second}, and peer {peer} restored a snapshot taken between them. The duplicate table must be saved in the snapshot, and restored both on startup and from applyCh.",
                "写入和读取快照的地方。这次写入在日志里是条目 {first} 和 {second}，节点 {peer} 在两者之间从快照恢复了状态。重复请求表必须存入快照，并在启动时和从 applyCh 收到快照时都恢复。"
            ),
            Self::EntryAppliedTwice { index } => say!(
                style,
                "the code that modifies the store, and the index you pass to Snapshot. The write appears only as entry {index}, so that entry was executed twice: by both the handler and the applier, or again after a snapshot that included it.",
                "修改存储的地方，以及传给 Snapshot 的索引。这次写入只有条目 {index}，所以该条目被执行了两次：处理函数和应用线程各一次，或者快照里一次、快照之后又一次。"
            ),
            Self::NeverCommitted => say!(
                style,
                "your write handler and your clerk. No peer applied an entry containing this write. A handler may report success only after its own entry is applied, never on a timeout, and the clerk must not treat a failed call as a success.",
                "写入的处理函数和客户端。没有任何节点应用过含有这次写入的条目。处理函数只能在自己的条目被应用之后确认，不能因超时而确认；客户端不能把失败的调用当作成功。"
            ),
            Self::OtherEntryAwaited { peer } => say!(
                style,
                "how a handler waits for its entry. Peer {peer} lost leadership during this call, so a different entry may appear at the index that Start returned. Compare the applied command's full id, or its term, and make the clerk retry if it differs.",
                "处理函数等待自己条目的地方。节点 {peer} 在这次调用期间失去了领导权，所以 Start 返回的索引上可能出现别的条目。要比较被应用命令的完整编号或任期，不同就让客户端重试。"
            ),
            Self::ReadWithoutEntry { peer, applied, index } => say!(
                style,
                "your Get handler. Peer {peer} did not append an entry for this request. It had applied only up to entry {applied}, but the write is entry {index}. A peer that thinks it is the leader may be deposed or lagging, so reads must go through the log (paper, section 8).",
                "Get 的处理函数。节点 {peer} 没有为这个请求添加条目，它只应用到条目 {applied}，而那次写入是条目 {index}。自认为是领导者的节点可能已被取代，也可能还没追上：读取必须经过日志（论文第 8 节）。"
            ),
            Self::ReadBeforeApply { peer, applied, index } => say!(
                style,
                "how a handler waits for its entry. Peer {peer} replied when it had applied only up to entry {applied}, but the write is entry {index}. A handler may return a result only after its own entry is applied, never on a timeout.",
                "处理函数等待自己条目的地方。节点 {peer} 回复时只应用到条目 {applied}，而那次写入是条目 {index}。处理函数只能在自己的条目被应用之后回复，不能因超时而回复。"
            ),
            Self::SnapshotLacksWrite { peer, index } => say!(
                style,
                "how you save and restore snapshots. Peer {peer} restored a snapshot that should contain the write (entry {index}). Save the entire state as of the index you pass to Snapshot, and restore it both on startup and from applyCh.",
                "写入和读取快照的地方。节点 {peer} 的状态来自一个本应包含这次写入（条目 {index}）的快照。要保存传给 Snapshot 的索引处的完整状态，并在启动时和从 applyCh 收到快照时都恢复。"
            ),
            Self::AppliedWithoutEffect { peer, index } => say!(
                style,
                "your duplicate detection, and how a Get obtains its result. Peer {peer} had applied the write (entry {index}), so it either skipped the entry or read from elsewhere. Each clerk needs a unique id and each request a new number, followers must apply just as leaders do, and a duplicate Get still needs a result.",
                "重复请求的检查，以及 Get 取得结果的地方。节点 {peer} 已应用这次写入（条目 {index}），所以它要么跳过了该条目，要么用别处的值作答。每个客户端要有自己的编号，每个请求要有新的序号；跟随者必须和领导者一样应用条目；重发的 Get 也需要结果。"
            ),
            Self::RefusedOnRetry => say!(
                style,
                "your clerk's Put. It retried the put, and the second call saw the version written by the first. If an earlier call failed or got ErrWrongLeader, return ErrMaybe instead of ErrVersion.",
                "客户端的 Put。它重发了这次写入，第二次调用遇到的正是第一次写下的版本。只要之前有调用失败或得到 ErrWrongLeader，ErrVersion 就必须变成 ErrMaybe。"
            ),
            _ => return None,
        })
    }

    fn for_waiting_client(self, style: TextStyle) -> Option<String> {
        Some(match self {
            Self::ServiceWaits { peer } => say!(
                style,
                "the loop that reads applyCh. The server on peer {peer} is stuck. That loop must never exit or block on a handler, which may have given up: use a buffered channel for the handler, send to it once, and do not block while holding the lock.",
                "读取 applyCh 的循环。节点 {peer} 的服务器卡住了。这个循环不能退出，也不能等待可能已经放弃的处理函数：给处理函数的通道留缓冲，只发送一次，持有锁时不要等待。"
            ),
            Self::HandlerNeverReturns { peer } => say!(
                style,
                "how a handler waits for its entry. The handler on peer {peer} never returns. Its entry may be overwritten, covered by a snapshot, skipped as a duplicate, or applied before it starts waiting: wake it in each case, or add a timeout.",
                "处理函数等待自己条目的地方。节点 {peer} 上的处理函数一直没有返回。它的条目可能被替换、被快照覆盖、被当作重复而跳过，或在它开始等待之前就已应用：每种情况都要唤醒它，或者让它超时放弃。"
            ),
            Self::ClerkStopsCalling => say!(
                style,
                "your clerk's retry loop. Its last call has finished, but it neither returns nor retries.",
                "客户端的循环。它的最后一次调用已经结束，它却既不返回，也不再调用。"
            ),
            Self::LeaderNeverAsked { leader, calls } => say!(
                style,
                "how your clerk picks a server. None of its last {calls} calls went to the leader, peer {leader}. It must also move on to the next server after a failed call.",
                "客户端选择服务器的地方。它最近的 {calls} 次调用都没有发给领导者节点 {leader}。调用失败之后，它也必须换下一台服务器。"
            ),
            Self::LeaderAskedInVain { leader, calls } => say!(
                style,
                "the handler's reply, and how your clerk handles it. The leader, peer {leader}, was called {calls} times without success. A duplicate request still needs its reply. The clerk needs a fresh reply struct for each call: gob does not overwrite a field with a zero value.",
                "处理函数的回复，以及客户端如何理解它。节点 {leader} 是领导者，却被白白调用了 {calls} 次。重发的请求也需要回复。客户端每次调用都要用新的 reply 结构体，因为 gob 不会用空值覆盖字段。"
            ),
            _ => return None,
        })
    }
}

impl Recording {
    /// Says whether a finding is the fault of the Raft or of the service. None without clients.
    pub fn blame_for(&self, finding: &Finding, style: TextStyle) -> Option<&'static str> {
        let is_first = self.first_harmful().is_some_and(|first| first.symptom == finding.symptom);
        Some(match self.fault_behind(finding) {
            _ if self.clients.is_empty() => return None,
            None if self.is_harmless(finding) => {
                say!(style, &"The bug is in your Raft.", &"问题在 Raft。")
            }
            Some(_) if !self.coverage.unread_state().is_empty() => say!(
                style,
                &"The bug may be in your service or in your Raft: many Raft invariants could not be checked.",
                &"问题可能在服务，也可能在 Raft：Raft 的许多不变式无法检查。"
            ),
            Some(_) if is_first && self.stall.is_none() && self.findings[0] != *finding => {
                say!(
                    style,
                    &"The bug is probably in your service or its clerk: the earlier Raft violation did not affect any applied entry.",
                    &"问题多半在服务或它的客户端：Raft 之前违反的不变式没有改变任何已应用的内容。"
                )
            }
            Some(_) if is_first && self.stall.is_none() && self.header.tasks => say!(
                style,
                &"The bug is in your store or its read path: the Raft invariants hold up to this \
                  point.",
                &"问题在存储或它的读取方式：到这里为止 Raft 的不变式都成立。"
            ),
            Some(_) if is_first && self.stall.is_none() => say!(
                style,
                &"The bug is in your service or its clerk: the Raft invariants were checked in the same run and hold up to this point.",
                &"问题在服务或它的客户端：同一次运行也检查了 Raft 的不变式，到此为止它们都成立。"
            ),
            _ => say!(
                style,
                &"The bug is in your Raft. Fix it first: the service depends on a correct Raft.",
                &"问题在 Raft。请先修好它：否则上面的服务不可能正确。"
            ),
        })
    }
}
