//! The Chinese texts for errors of a peer, its store and its core. The English texts come from the
//! errors' `Display` implementations.

use raft_core::proto::errorpb;
use raft_core::{
    ConfChangeError, DropReason, Error as CoreError, Malformed, SnapshotRequestError, StorageError,
};
use raft_kv::Error;
use raft_sim::{DiskError, Failure, Refusal};

use super::Lang;
use super::errors::InWords;
use super::format::say;
use super::store_details;

/// Implements [`InWords`] for errors that have an English text and a function for the Chinese one.
macro_rules! in_chinese {
    ($($error:ty: $chinese:ident)+) => {
        $(impl InWords for $error {
            fn in_words(&self, lang: Lang) -> String {
                match lang {
                    Lang::En => self.to_string(),
                    Lang::Zh => $chinese(self),
                }
            }
        })+
    };
}

/// The text for `NotLeader` names the leader, if the leader is known.
impl InWords for Error {
    fn in_words(&self, lang: Lang) -> String {
        match (self, lang) {
            (Self::NotLeader { leader: Some(leader), .. }, _) => {
                let id = leader.store_id;
                say!(lang, "it does not lead: ask peer {id}", "它不是领导者，请问节点 {id}")
            }
            (Self::NotLeader { .. }, _) => lang
                .pick("it does not lead, and knows no leader", "它不是领导者，也不知道谁是")
                .into(),
            (_, Lang::En) => self.to_string(),
            (_, Lang::Zh) => store(self),
        }
    }
}

in_chinese! {
    CoreError: core
    DropReason: dropped
    ConfChangeError: conf_change
    StorageError: storage
    Malformed: malformed
    DiskError: disk
}

impl InWords for Failure {
    fn in_words(&self, lang: Lang) -> String {
        match self {
            Self::Disk(error) => error.in_words(lang),
            Self::Peer(error) => error.in_words(lang),
        }
    }
}

impl InWords for Refusal {
    fn in_words(&self, lang: Lang) -> String {
        match self {
            Self::NoLeader => lang.pick("no leader was found in time", "未能及时找到领导者").into(),
            Self::Peer(error) => error.in_words(lang),
        }
    }
}

/// An error in the answer to a client. If the error has no known kind, its `message` is shown.
impl InWords for errorpb::Error {
    fn in_words(&self, lang: Lang) -> String {
        Error::from_pb(self).map_or_else(|| self.message.clone(), |error| error.in_words(lang))
    }
}

fn store(error: &Error) -> String {
    let detail = |text| error.detail().map_or(text, store_details::in_chinese);
    match error {
        Error::NotLeader { region_id, .. } => {
            format!("区域（region）{region_id} 的领导者是别的节点")
        }
        Error::StaleCommand => "命令已过时（StaleCommand）：日志位置被覆盖或领导者已更换".into(),
        Error::KeyNotInRegion { key, region } => {
            format!("键 {} 不在区域 {} 内（KeyNotInRegion）", key.escape_ascii(), region.id)
        }
        Error::EpochNotMatch(_) => "区域的版本（epoch）已改变（EpochNotMatch）".into(),
        Error::StoreNotMatch { request, actual } => {
            format!("发给存储 {request} 的请求到了存储 {actual}")
        }
        Error::PeerNotMatch { request, actual } => {
            format!("发给节点 {request} 的请求到了节点 {actual}")
        }
        Error::RegionNotFound(id) => format!("区域 {id} 不在这个存储上（RegionNotFound）"),
        Error::SessionExpired(client) => format!("会话 {client} 未知或已过期"),
        Error::StaleSequence { client, last } => {
            format!("会话 {client} 的第 {last} 个命令已执行过，这个更旧")
        }
        Error::AnswerForgotten { client, sequence } => {
            format!("会话 {client} 的第 {sequence} 个命令已执行过，其结果已不再保留")
        }
        Error::TooLarge { bytes, max } => format!("命令有 {bytes} 字节，最多允许 {max} 字节"),
        Error::Invalid(why) => format!("无效请求：{}", detail(*why)),
        Error::UnknownCf(name) => format!("没有列族 {name:?}"),
        Error::Snapshot(why) => format!("快照被拒绝：{}", detail(*why)),
        Error::Busy(why) => format!("忙：{}", detail(*why)),
        Error::Raft(error) => core(error),
        Error::NotBootstrapped(id) => format!("存储上没有区域 {id}，需先初始化"),
        Error::Corrupt { key, reason } => format!("记录 {key} 无法解码：{reason}"),
        Error::Inconsistent(why) => format!("记录互相矛盾：{why}"),
        // Errors that later versions add stay in English.
        other => other.to_string(),
    }
}

fn core(error: &CoreError) -> String {
    match error {
        CoreError::Config(error) => format!("无效配置：{error}"),
        CoreError::Storage(error) => format!("存储：{}", storage(error)),
        CoreError::ProposalDropped(reason) => format!("提议被丢弃：{}", dropped(reason)),
        CoreError::ReadDropped(reason) => format!("读请求被丢弃：{}", dropped(reason)),
        CoreError::StepLocalMsg(kind) => format!("不接受来自网络的本地消息 {kind:?}"),
        CoreError::StepPeerNotFound(id) => format!("节点 {id} 不是成员"),
        CoreError::Malformed(error) => format!("不合规的消息：{}", malformed(error)),
        CoreError::ConfChange(error) => format!("成员变更被拒绝：{}", conf_change(error)),
        CoreError::SnapshotRequestDropped(reason) => {
            format!("快照请求被丢弃：{}", snapshot_request(*reason))
        }
        // The other errors occur only if the caller misuses the core, so they stay in English.
        other => other.to_string(),
    }
}

fn snapshot_request(reason: SnapshotRequestError) -> String {
    match reason {
        SnapshotRequestError::Leader => "领导者不能请求快照".into(),
        SnapshotRequestError::NoLeader => "没有领导者".into(),
        SnapshotRequestError::Pending => "已有快照在等待".into(),
        SnapshotRequestError::OldTerm { last_term, term } => {
            format!("最后条目的任期是 {last_term}，而不是 {term}")
        }
        other => other.to_string(),
    }
}

fn dropped(reason: &DropReason) -> String {
    match reason {
        DropReason::NoLeader => "没有领导者".into(),
        DropReason::ForwardingDisabled(leader) => format!("领导者是 {leader}，而转发已关闭"),
        DropReason::NotMember => "领导者已不是成员".into(),
        DropReason::Transferring(to) => format!("正在把领导权移交给 {to}"),
        DropReason::Empty => "提议没有条目".into(),
        DropReason::ConfChange(error) => conf_change(error),
        DropReason::UncommittedSize { proposed, uncommitted, max } => {
            format!("在 {uncommitted} 字节未提交之外再加 {proposed} 字节，超过 {max}")
        }
        DropReason::TooManyReads(pending) => format!("已有 {pending} 个读在等待"),
        DropReason::LeadershipLost => "失去了领导权".into(),
        other => other.to_string(),
    }
}

fn conf_change(error: &ConfChangeError) -> String {
    match error {
        ConfChangeError::SimpleInJoint => "联合配置中不能做简单变更".into(),
        ConfChangeError::NotSimple => "没有进入联合配置就变更了多个投票者".into(),
        ConfChangeError::AlreadyJoint => "已处于联合配置".into(),
        ConfChangeError::NoVotersToJoin => "没有投票者的配置不能进入联合配置".into(),
        ConfChangeError::NotJoint => "不在联合配置中，无从退出".into(),
        ConfChangeError::NoVoters => "移除了所有投票者".into(),
        ConfChangeError::UnknownType(kind) => format!("未知的变更类型 {kind}"),
        ConfChangeError::UnknownTransition(kind) => format!("未知的过渡方式 {kind}"),
        ConfChangeError::Contradiction => "配置自相矛盾".into(),
        ConfChangeError::Superseded(index) => format!("快照已超过到 {index} 为止的条目"),
        ConfChangeError::Pending { index, applied } => {
            format!("索引 {index} 处可能有未应用的成员变更（已应用到 {applied}）")
        }
        ConfChangeError::LeaveJointFirst => "必须先退出联合配置".into(),
        ConfChangeError::NothingToLeave => "不在联合配置中，拒绝空的成员变更".into(),
        other => other.to_string(),
    }
}

fn storage(error: &StorageError) -> String {
    match error {
        StorageError::Compacted => "该索引已被压缩".into(),
        StorageError::Unavailable => "该索引处还没有条目".into(),
        StorageError::SnapshotOutOfDate => "该索引比已有快照旧".into(),
        StorageError::SnapshotTemporarilyUnavailable => "快照暂时不可用，正在生成".into(),
        StorageError::Gap { last, first } => {
            format!("日志缺口：末尾是 {last}，追加从 {first} 开始")
        }
        StorageError::Inconsistent { what, value, min, max } => {
            format!("记录不一致：{what} 是 {value}，超出 {min} 到 {max}")
        }
        StorageError::Corrupt(what) => format!("记录损坏：{what}"),
        other => other.to_string(),
    }
}

/// The Chinese text for a malformed message, which no correct peer sends.
fn malformed(error: &Malformed) -> String {
    match error {
        Malformed::UnknownType(kind) => format!("未知的消息类型 {kind}"),
        Malformed::UnknownEntryType(kind) => format!("未知的条目类型 {kind}"),
        Malformed::Addresses { from, to } => format!("发送者 {from} 与接收者 {to} 不是两个节点"),
        Malformed::WrongReceiver(id) => format!("是发给节点 {id} 的"),
        Malformed::NoTerm(kind) => format!("{kind:?} 没有任期"),
        Malformed::EntryOrder { found, expected } => {
            format!("应是条目 {expected} 的位置却是 {found}")
        }
        Malformed::EntryTerm { index, term, min, max } => {
            format!("条目 {index} 的任期是 {term}，超出 {min} 到 {max}")
        }
        Malformed::AckBeyondLog { index, last } => {
            format!("确认了索引 {index}，而日志只到 {last}")
        }
        Malformed::TermRange(term) => format!("任期 {term} 超出范围"),
        Malformed::IndexRange(index) => format!("索引 {index} 超出范围"),
        Malformed::NoSnapshotMetadata => "快照缺少元数据".into(),
        Malformed::ConfChange => "成员变更无法解码".into(),
        Malformed::ReadEntries(count) => format!("读请求带有 {count} 个条目"),
        Malformed::CommittedConflict { index, theirs, own } => {
            format!("任期 {theirs} 的条目 {index} 与任期 {own} 的已提交条目矛盾")
        }
        other => other.to_string(),
    }
}

fn disk(error: &DiskError) -> String {
    match error {
        DiskError::Full => "磁盘已满".into(),
        DiskError::PowerLost => "写到一半时磁盘断电".into(),
        DiskError::Write => "磁盘写入失败".into(),
        DiskError::Sync => "磁盘落盘失败，谁也不知道哪些已持久".into(),
        DiskError::Torn { there, of } => {
            format!("磁盘上的最后一次写入不完整：{of} 条记录只有 {there} 条，校验和不符")
        }
        DiskError::Damaged { record, found, written } => {
            format!(
                "磁盘上的记录已损坏（{record}）：校验和是 {found:016x}，写入时是 {written:016x}"
            )
        }
    }
}
