//! The requests of clients, and the faults of a key-value service, as sentences.

use std::fmt;

use crate::external::recording::client_action::{
    Answer, AnswerOutcome, ClientAction, Request, RequestOp,
};
use crate::external::recording::clients::{Cause, TiedRequest};
use crate::external::recording::harm::is_harmless;
use crate::external::recording::{Finding, Recording, Symptom};
use crate::scenario::wording::{TextStyle, say};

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
                    "Client {client} begins request {id}: {request}",
                    "客户端 {client} 发起请求 {id}：{request}"
                )
            }
            Self::Call { id, request, to } => say!(
                style,
                "Request {request} goes to peer {to} as call {id}",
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
                    other => AnswerOutcome::WORDS[*other as usize].into(),
                };
                say!(style, "Request {id} ends: {told}", "请求 {id} 结束：{told}")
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
            "Client {client} gets no answer, although the faults are over.",
            "故障已经结束，客户端 {client} 却得不到回答。"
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
                    &"A read returns what nobody wrote to its key.",
                    &"读到的值从未有人写入该键。"
                )
            }
            Self::RefusedPutTakesEffect => {
                say!(
                    style,
                    &"A put that took effect is reported as refused.",
                    &"已生效的写入却被告知遭到拒绝。"
                )
            }
            Self::RequestFails => say!(
                style,
                &"A clerk gives up, and returns an error.",
                &"客户端放弃重试，返回了错误。"
            ),
            Self::ClientWaits => say!(style, &"A client gets no answer.", &"客户端得不到回答。"),
            _ => say!(
                style,
                &"No order of the requests explains their answers.",
                &"没有任何请求顺序能解释这些回答。"
            ),
        }
    }

    /// The usual causes of a symptom of clients.
    pub(super) fn advice_for_clients(self, style: TextStyle) -> &'static str {
        match self {
            Self::WriteTwice => say!(
                style,
                &"your check for duplicates. A retry must keep the id of its request, each server must check that id when it applies the entry, and the table of ids belongs in the snapshot.",
                &"重复请求的检查。重试必须沿用请求的编号，每台服务器都要在应用条目时检查该编号，编号表也要存入快照。"
            ),
            Self::WriteMissed | Self::WriteLost => say!(
                style,
                &"your handlers and your snapshots. A Get must go through the log, a handler may confirm only its own entry once that is applied, and a snapshot must hold all that was applied up to its index.",
                &"处理函数和快照。Get 必须经过日志；处理函数只能在自己的条目被应用之后才确认；快照必须包含到其索引为止已应用的全部内容。"
            ),
            Self::ValueNeverWritten => say!(
                style,
                &"how a handler gets its result. It must be that of its own entry, and the clerk needs a new reply struct for each call: gob does not overwrite a field with an empty value.",
                &"处理函数取得结果的方式。结果必须来自它自己的条目；客户端每次调用都要用新的 reply 结构体，因为 gob 不会用空值覆盖字段。"
            ),
            Self::RefusedPutTakesEffect => say!(
                style,
                &"your clerk's Put. ErrVersion is true only for the first call: after any call that may have reached a log, it must become ErrMaybe.",
                &"客户端的 Put。只有第一次调用得到的 ErrVersion 才可信：只要之前有调用可能进入过日志，就必须返回 ErrMaybe。"
            ),
            Self::RequestFails | Self::ClientWaits => say!(
                style,
                &"your clerk's loop, and the handlers' waits. The clerk must try all servers until one has done the request, and a handler must return when its peer no longer leads.",
                &"客户端的循环和处理函数的等待。客户端必须轮流尝试所有服务器，直到请求完成；节点不再是领导者时，处理函数必须返回。"
            ),
            _ => say!(
                style,
                &"where you apply an entry. All servers must change the store only there, in the same way, and each result must be taken at that moment. Also check that a snapshot restores the whole state, and nothing else.",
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
                "your check for duplicates. The clerk sent the write again, so it is in the log as entries {first} and {second}. A retry must keep the id of its request, and every server must check and store that id when it applies the entry, not in the handler.",
                "重复请求的检查。客户端重发了这次写入，所以它在日志里是条目 {first} 和 {second}。重试必须沿用请求的编号；每台服务器都要在应用条目时（而不是在处理函数里）检查并记下该编号。"
            ),
            Self::RetryAppliedAfterSnapshot { first, second, peer } => say!(
                style,
                "where you write and read a snapshot. The write is in the log as entries {first} and {second}, and peer {peer} took its state from a snapshot between them. The table of duplicates must be saved in the snapshot, and restored both at a start and from applyCh.",
                "写入和读取快照的地方。这次写入在日志里是条目 {first} 和 {second}，节点 {peer} 在两者之间从快照恢复了状态。重复请求表必须存入快照，并在启动时和从 applyCh 收到快照时都恢复。"
            ),
            Self::EntryAppliedTwice { index } => say!(
                style,
                "where you change the store, and the index that you give Snapshot. The write has only entry {index}, so that entry was executed twice: in the handler and by the applier, or in a snapshot and after it.",
                "修改存储的地方，以及传给 Snapshot 的索引。这次写入只有条目 {index}，所以该条目被执行了两次：处理函数和应用线程各一次，或者快照里一次、快照之后又一次。"
            ),
            Self::NeverCommitted => say!(
                style,
                "your write handler and your clerk. No peer has applied an entry with this write. A handler may confirm it only after its own entry is applied, not on a timeout, and the clerk must not take a failed call for a success.",
                "写入的处理函数和客户端。没有任何节点应用过含有这次写入的条目。处理函数只能在自己的条目被应用之后确认，不能因超时而确认；客户端不能把失败的调用当作成功。"
            ),
            Self::OtherEntryAwaited { peer } => say!(
                style,
                "where a handler waits for its entry. Peer {peer} lost the leadership during this call, so another entry may come at the index that Start returned. Compare the whole id of the applied command, or its term, and tell the clerk to try again if it differs.",
                "处理函数等待自己条目的地方。节点 {peer} 在这次调用期间失去了领导权，所以 Start 返回的索引上可能出现别的条目。要比较被应用命令的完整编号或任期，不同就让客户端重试。"
            ),
            Self::ReadWithoutEntry { peer, applied, index } => say!(
                style,
                "your Get handler. Peer {peer} added no entry for this request. It had applied only up to entry {applied}, and the write is entry {index}. A peer that believes it leads may have been replaced, or may be behind: a read must go through the log (paper, section 8).",
                "Get 的处理函数。节点 {peer} 没有为这个请求添加条目，它只应用到条目 {applied}，而那次写入是条目 {index}。自认为是领导者的节点可能已被取代，也可能还没追上：读取必须经过日志（论文第 8 节）。"
            ),
            Self::ReadBeforeApply { peer, applied, index } => say!(
                style,
                "where a handler waits for its entry. Peer {peer} answered when it had applied only up to entry {applied}, and the write is entry {index}. A handler may answer only after its own entry is applied, and must not answer on a timeout.",
                "处理函数等待自己条目的地方。节点 {peer} 回答时只应用到条目 {applied}，而那次写入是条目 {index}。处理函数只能在自己的条目被应用之后回答，不能因超时而回答。"
            ),
            Self::SnapshotLacksWrite { peer, index } => say!(
                style,
                "where you write and read a snapshot. Peer {peer} took its state from a snapshot that should hold the write, entry {index}. Save the whole state as it is at the index that you give Snapshot, and restore it both at a start and from applyCh.",
                "写入和读取快照的地方。节点 {peer} 的状态来自一个本应包含这次写入（条目 {index}）的快照。要保存传给 Snapshot 的索引处的完整状态，并在启动时和从 applyCh 收到快照时都恢复。"
            ),
            Self::AppliedWithoutEffect { peer, index } => say!(
                style,
                "your check for duplicates, and where a Get takes its result. Peer {peer} had applied the write, entry {index}, so it skipped the entry or answered from elsewhere. Each clerk needs its own id and each request a new number, followers must apply as leaders do, and a repeated Get needs a result, too.",
                "重复请求的检查，以及 Get 取得结果的地方。节点 {peer} 已应用这次写入（条目 {index}），所以它要么跳过了该条目，要么用别处的值作答。每个客户端要有自己的编号，每个请求要有新的序号；跟随者必须和领导者一样应用条目；重发的 Get 也需要结果。"
            ),
            Self::RefusedOnRetry => say!(
                style,
                "your clerk's Put. It sent the put again, and the second call met the version that the first had written. After any call that failed or got ErrWrongLeader, ErrVersion must become ErrMaybe.",
                "客户端的 Put。它重发了这次写入，第二次调用遇到的正是第一次写下的版本。只要之前有调用失败或得到 ErrWrongLeader，ErrVersion 就必须变成 ErrMaybe。"
            ),
            _ => return None,
        })
    }

    fn for_waiting_client(self, style: TextStyle) -> Option<String> {
        Some(match self {
            Self::ServiceWaits { peer } => say!(
                style,
                "the loop that reads applyCh. The server of peer {peer} is stuck. That loop must never end, and never wait for a handler, which may have given up: give the handler's channel a buffer, send to it once, and do not wait while you hold the lock.",
                "读取 applyCh 的循环。节点 {peer} 的服务器卡住了。这个循环不能退出，也不能等待可能已经放弃的处理函数：给处理函数的通道留缓冲，只发送一次，持有锁时不要等待。"
            ),
            Self::HandlerNeverReturns { peer } => say!(
                style,
                "where a handler waits for its entry. The one at peer {peer} never returns. Its entry may be replaced, covered by a snapshot, skipped as a duplicate, or applied before it waits: wake it in each case, or let it give up after a time.",
                "处理函数等待自己条目的地方。节点 {peer} 上的处理函数一直没有返回。它的条目可能被替换、被快照覆盖、被当作重复而跳过，或在它开始等待之前就已应用：每种情况都要唤醒它，或者让它超时放弃。"
            ),
            Self::ClerkStopsCalling => say!(
                style,
                "your clerk's loop. Its last call has ended, and it neither returns nor calls again.",
                "客户端的循环。它的最后一次调用已经结束，它却既不返回，也不再调用。"
            ),
            Self::LeaderNeverAsked { leader, calls } => say!(
                style,
                "where your clerk chooses a server. None of its last {calls} calls went to peer {leader}, which leads. It must move on to the next server after a failed call, too.",
                "客户端选择服务器的地方。它最近的 {calls} 次调用都没有发给领导者节点 {leader}。调用失败之后，它也必须换下一台服务器。"
            ),
            Self::LeaderAskedInVain { leader, calls } => say!(
                style,
                "the handler's reply, and what your clerk makes of it. Peer {leader} leads, and was called {calls} times in vain. A repeated request needs its answer, too. The clerk needs a new reply struct for each call: gob does not overwrite a field with an empty value.",
                "处理函数的回复，以及客户端如何理解它。节点 {leader} 是领导者，却被白白调用了 {calls} 次。重发的请求也需要回答。客户端每次调用都要用新的 reply 结构体，因为 gob 不会用空值覆盖字段。"
            ),
            _ => return None,
        })
    }
}

/// Says whether a finding is the fault of the Raft or of the service. None without clients.
pub fn blame_for(
    recording: &Recording,
    finding: &Finding,
    style: TextStyle,
) -> Option<&'static str> {
    let is_first = recording.first_harmful().is_some_and(|first| first.symptom == finding.symptom);
    Some(match recording.fault_behind(finding) {
        _ if recording.clients.is_empty() => return None,
        None if is_harmless(recording, finding) => {
            say!(style, &"The fault is in your Raft.", &"问题在 Raft。")
        }
        Some(_) if !recording.coverage.unread_state().is_empty() => say!(
            style,
            &"The fault may be in your service or in your Raft: many of Raft's rules could not be judged.",
            &"问题可能在服务，也可能在 Raft：Raft 的许多规则无法检查。"
        ),
        Some(_) if is_first && recording.stall.is_none() && recording.findings[0] != *finding => {
            say!(
                style,
                &"The fault is probably in your service or its clerk: Raft's earlier violation has changed nothing that was applied.",
                &"问题多半在服务或它的客户端：Raft 之前违反的规则没有改变任何已应用的内容。"
            )
        }
        Some(_) if is_first && recording.stall.is_none() && recording.origin.tasks => say!(
            style,
            &"The fault is in your store, or in how it reads: Raft's rules hold up to here.",
            &"问题在存储或它的读取方式：到这里为止 Raft 的规则都成立。"
        ),
        Some(_) if is_first && recording.stall.is_none() => say!(
            style,
            &"The fault is in your service or its clerk: Raft's rules were judged in the same run, and hold up to here.",
            &"问题在服务或它的客户端：同一次运行也检查了 Raft 的规则，到此为止它们都成立。"
        ),
        _ => say!(
            style,
            &"The fault is in your Raft. Mend it first: the service cannot be right above it.",
            &"问题在 Raft。请先修好它：否则上面的服务不可能正确。"
        ),
    })
}
