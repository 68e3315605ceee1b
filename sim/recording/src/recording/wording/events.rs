//! Observations and messages as sentences. They say what was recorded, and guess no reasons.

use raft_core::{EntryId, StateRole};
use raft_model::say;
use raft_model::scenario::TextStyle;

use super::{known, listed};
use crate::recording::peer_name::{Notation, PeerName};
use crate::recording::{Action, Blockage, Message, MessageType, Observation};

impl Observation {
    /// The observation as a sentence without a full stop.
    pub fn sentence(&self, style: TextStyle) -> String {
        Notation::Decimal.observation(self, style)
    }

    fn subject(&self) -> Option<u64> {
        match self {
            Self::Started { peer, .. }
            | Self::Role { peer, .. }
            | Self::Voted { peer, .. }
            | Self::Committed { peer, .. }
            | Self::Removed { peer, .. }
            | Self::Appended { peer, .. } => Some(*peer),
            Self::Line(action) => action.peer(),
        }
    }
}

impl Notation {
    /// `Message::sentence` in this notation.
    pub fn message(self, message: &Message, from: u64, style: TextStyle) -> String {
        let (from, to, details) =
            (self.name(from), self.name(message.to), message.details(style).join(", "));
        format!("{from} → {to} {}{}", message.title(style), after_colon(Some(&details)))
    }

    /// [`Observation::sentence`] in this notation.
    pub fn observation(self, seen: &Observation, style: TextStyle) -> String {
        let peer = self.name(seen.subject().unwrap_or(0));
        match seen {
            Observation::Started { again: false, .. } => {
                say!(style, "Peer {peer} starts", "节点 {peer} 启动")
            }
            Observation::Started { again: true, .. } => {
                say!(style, "Peer {peer} restarts", "节点 {peer} 重启")
            }
            Observation::Role { term, from, to, .. } => {
                role(peer, &known(*term), (*from, *to), style)
            }
            Observation::Voted { candidate, .. } => {
                let candidate = self.name(*candidate);
                say!(
                    style,
                    "Peer {peer} has voted for peer {candidate}",
                    "节点 {peer} 的票记在节点 {candidate}"
                )
            }
            Observation::Committed { index, leads: true, entry, .. } => {
                let command =
                    after_colon(entry.as_ref().and_then(|entry| entry.command.as_deref()));
                say!(
                    style,
                    "Peer {peer} commits entry {index}{command}",
                    "节点 {peer} 提交条目 {index}{command}"
                )
            }
            Observation::Committed { index, .. } => say!(
                style,
                "Peer {peer} sets its commit index to {index}",
                "节点 {peer} 把提交索引设为 {index}"
            ),
            Observation::Removed { first: EntryId { index, term }, .. } => say!(
                style,
                "Peer {peer} truncates its log from entry {index} (term {term})",
                "节点 {peer} 删除从 {index}（任期 {term}）起的条目"
            ),
            Observation::Appended { first, last, entry, .. } if first == last => {
                let (term, command) = (entry.term, after_colon(entry.command.as_deref()));
                say!(
                    style,
                    "Peer {peer} appends entry {last} (term {term}){command}",
                    "节点 {peer} 存下条目 {last}（任期 {term}）{command}"
                )
            }
            Observation::Appended { first, last, .. } => say!(
                style,
                "Peer {peer} appends entries {first} to {last}",
                "节点 {peer} 存下条目 {first} 至 {last}"
            ),
            Observation::Line(action) => line(action, peer, style),
        }
    }
}

fn role(
    peer: PeerName,
    term: &str,
    roles: (Option<StateRole>, Option<StateRole>),
    style: TextStyle,
) -> String {
    match roles {
        (_, Some(StateRole::Leader)) => {
            say!(
                style,
                "Peer {peer} is the leader in term {term}",
                "节点 {peer} 成为任期 {term} 的领导者"
            )
        }
        (_, Some(StateRole::Candidate)) => {
            say!(
                style,
                "Peer {peer} starts an election in term {term}",
                "节点 {peer} 在任期 {term} 参选"
            )
        }
        (_, Some(StateRole::PreCandidate)) => {
            say!(style, "Peer {peer} starts a pre-vote", "节点 {peer} 询问自己能否当选")
        }
        (Some(StateRole::Leader), Some(_)) => {
            say!(style, "Peer {peer} steps down in term {term}", "节点 {peer} 在任期 {term} 退位")
        }
        (_, Some(StateRole::Follower)) => say!(
            style,
            "Peer {peer} is a follower in term {term}",
            "节点 {peer} 在任期 {term} 是跟随者"
        ),
        (_, None) => say!(style, "Peer {peer} is in term {term}", "节点 {peer} 处于任期 {term}"),
    }
}

impl Blockage {
    pub(super) fn sentence(self, peer: u64, style: TextStyle) -> String {
        match self {
            Self::TookLock => {
                say!(
                    style,
                    "A thread on peer {peer} acquired the lock",
                    "节点 {peer} 的一个线程取得了锁"
                )
            }
            Self::WaitsWithLock => say!(
                style,
                "A thread on peer {peer} blocks while holding the lock",
                "节点 {peer} 的一个线程持有锁并在等待"
            ),
            Self::ServiceWaits => say!(
                style,
                "The service on peer {peer} has stopped reading entries",
                "节点 {peer} 的服务不再读取条目"
            ),
            Self::InHandleRaftReady | Self::InHandleMsg | Self::InProposeRaftCommand => {
                say!(
                    style,
                    "The worker of store {peer} is waiting",
                    "store {peer} 的 worker 在等待"
                )
            }
            Self::Returned => {
                say!(
                    style,
                    "The worker of store {peer} continues",
                    "store {peer} 的 worker 继续运行"
                )
            }
            Self::WaitsForLock => {
                say!(
                    style,
                    "A thread on peer {peer} is waiting for the lock",
                    "节点 {peer} 的一个线程在等锁"
                )
            }
        }
    }
}

fn line(action: &Action, peer: PeerName, style: TextStyle) -> String {
    match action {
        Action::Crash { error: None, .. } => {
            say!(style, "Peer {peer} crashes", "节点 {peer} 崩溃")
        }
        Action::Crash { error, .. } => {
            say!(style, "Peer {peer} stops", "节点 {peer} 停止") + &after_colon(error.as_deref())
        }
        Action::Snapshot { index, .. } => say!(
            style,
            "Peer {peer} has a snapshot up to entry {index}",
            "节点 {peer} 有了到条目 {index} 为止的快照"
        ),
        Action::Apply { index: 0, snapshot: true, .. } => {
            say!(style, "Peer {peer} has no snapshot to load", "节点 {peer} 没有可加载的快照")
        }
        Action::Apply { index, snapshot: true, .. } => say!(
            style,
            "Peer {peer} applies a snapshot up to entry {index}",
            "节点 {peer} 应用到条目 {index} 为止的快照"
        ),
        Action::Apply { index, command, .. } => {
            say!(style, "Peer {peer} applies entry {index}", "节点 {peer} 应用条目 {index}")
                + &after_colon(command.as_deref())
        }
        Action::Propose { command, .. } => {
            say!(style, "Peer {peer} receives a command", "节点 {peer} 收到命令")
                + &after_colon(Some(command))
        }
        Action::Timeout { .. } => {
            say!(style, "Peer {peer}'s election timer expires", "节点 {peer} 选举超时")
        }
        Action::Partition { groups } => {
            let joined = groups.iter().filter(|group| group.len() > 1);
            let groups =
                joined.map(|group| format!("{{{}}}", listed(group))).collect::<Vec<_>>().join(" ");
            match groups.is_empty() {
                true => say!(style, "All peers are disconnected", "节点之间都不连通"),
                false => say!(style, "Only peers {groups} are connected", "只有节点 {groups} 连通"),
            }
        }
        Action::Heal => say!(style, "All peers are connected", "所有节点都已连通"),
        Action::Note(note) => first_line(&note.text),
        Action::Case => say!(style, "The test creates a new cluster", "测试建立了新的集群"),
        Action::Expect { peers, .. } => {
            let peers = listed(peers);
            say!(style, "Peers {peers} have had time to recover", "节点 {peers} 已有足够的时间恢复")
        }
        Action::Members { peer, voters } => {
            let voters = listed(voters);
            say!(style, "Peer {peer} has voters {voters}", "节点 {peer} 的成员是 {voters}")
        }
        Action::SnapshotBytes { peer, index, holds, .. } => say!(
            style,
            "Peer {peer}'s snapshot should cover {index} entries, but covers {holds}",
            "节点 {peer} 的快照应包含 {index} 个条目，实际包含 {holds} 个"
        ),
        Action::Blocked { peer, how, .. } => how.sentence(*peer, style),
        Action::Client(action) => action.sentence(style),
        Action::End { passed: true, .. } => say!(style, "The test passes", "测试通过"),
        Action::End { text, .. } => {
            say!(style, "The test fails", "测试失败") + &after_colon(Some(text))
        }
        // These actions need no sentence here. Other `Observation` variants describe the changes of
        // a peer, and `Message::sentence` describes messages.
        Action::Start { .. }
        | Action::State { .. }
        | Action::Log { .. }
        | Action::Send { .. }
        | Action::Receive { .. }
        | Action::Lost { .. }
        | Action::Reply { .. } => String::new(),
    }
}

/// The start of a user's text, short enough for a sentence.
fn first_line(text: &str) -> String {
    let line = text.trim().lines().next().unwrap_or_default();
    match line.char_indices().nth(160) {
        Some((end, _)) => format!("{}…", &line[..end]),
        None => line.into(),
    }
}

pub(super) fn after_colon(text: Option<&str>) -> String {
    text.filter(|text| !text.is_empty())
        .map(|text| format!(": {}", first_line(text)))
        .unwrap_or_default()
}

impl Message {
    /// The kind of the message in a few words, for the start of a line.
    pub fn title(&self, style: TextStyle) -> String {
        use MessageType::*;
        let title = match (&self.kind, self.reject) {
            (Vote, _) => say!(style, &"RequestVote", &"投票请求"),
            (PreVote, _) => say!(style, &"Pre-vote request", &"预投票请求"),
            (VoteResponse, Some(false)) => say!(style, &"Vote granted", &"同意投票"),
            (VoteResponse, Some(true)) => say!(style, &"Vote denied", &"拒绝投票"),
            (PreVoteResponse, Some(false)) => say!(style, &"Pre-vote granted", &"同意预投票"),
            (PreVoteResponse, Some(true)) => say!(style, &"Pre-vote denied", &"拒绝预投票"),
            (VoteResponse | PreVoteResponse, None) => {
                say!(style, &"Vote reply", &"给候选者的回复")
            }
            (Append, _) if self.entries == Some(0) => {
                say!(style, &"Empty AppendEntries", &"空的追加")
            }
            (Append, _) => say!(style, &"AppendEntries", &"追加"),
            (AppendResponse, Some(false)) => say!(style, &"AppendEntries accepted", &"接受追加"),
            (AppendResponse, Some(true)) => say!(style, &"AppendEntries rejected", &"拒绝追加"),
            (AppendResponse, None) => say!(style, &"AppendEntries reply", &"追加的回复"),
            (Heartbeat, _) => say!(style, &"Heartbeat", &"心跳"),
            (HeartbeatResponse, _) => say!(style, &"Heartbeat reply", &"心跳的回复"),
            (Snapshot, _) => say!(style, &"InstallSnapshot", &"快照"),
            (SnapshotResponse, _) => say!(style, &"InstallSnapshot reply", &"快照的回复"),
            (TimeoutNow, _) => say!(style, &"TimeoutNow", &"立即参选的指令"),
            (Other(name), _) => return first_line(name),
        };
        title.into()
    }

    /// The recorded numbers of the message, each with its meaning.
    pub fn details(&self, style: TextStyle) -> Vec<String> {
        let term = self.term.map(|term| say!(style, "term {term}", "任期 {term}"));
        let of_term = self.log_term.map(|term| say!(style, " (term {term})", "（任期 {term}）"));
        let of_term = of_term.unwrap_or_default();
        let index = self.index.map(|index| match self.kind {
            MessageType::Vote | MessageType::PreVote => {
                say!(style, "log ends at {index}{of_term}", "日志止于 {index}{of_term}")
            }
            MessageType::Append => {
                say!(style, "after entry {index}{of_term}", "接在条目 {index}{of_term}之后")
            }
            _ => say!(style, "index {index}", "索引 {index}"),
        });
        let entries = self.entries.filter(|count| *count > 0).map(|count| match count {
            1 => say!(style, "1 entry", "1 个条目"),
            _ => say!(style, "{count} entries", "{count} 个条目"),
        });
        let commit = self.commit.map(|index| say!(style, "commit {index}", "提交索引 {index}"));
        let by_test = self.by_test.then(|| say!(style, "injected by the test", "由测试写出"));
        [term, entries, index, commit, by_test].into_iter().flatten().collect()
    }

    /// Describes the message: its sender, its receiver, its kind and its numbers.
    pub(crate) fn sentence(&self, from: u64, style: TextStyle) -> String {
        Notation::Decimal.message(self, from, style)
    }
}
