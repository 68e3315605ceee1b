//! The faults of links, messages, processes, clocks, disks and clients. A fault changes only what
//! it names.
//!
//! The table below each enum is the only list of its faults. Menus, the history, reports, the terminal
//! and `docs/faults.md` are made from these tables.

use std::fmt;

use serde::{Deserialize, Serialize};

use crate::scenario::condition::{LinkState, MachineState};
use crate::scenario::wording::{describe, display_sentences};
use crate::scenario::{HOUR_US, Quantity, ScenarioError, Span, in_range};

/// Some of the directed links between peers.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "snake_case", deny_unknown_fields)]
pub enum Links {
    /// Every link.
    #[default]
    All,
    /// The link from one peer to another.
    One {
        /// The id of the sender.
        from: u64,
        /// The id of the receiver.
        to: u64,
    },
    /// Both links between two peers.
    Between {
        /// The id of one peer.
        a: u64,
        /// The id of the other peer.
        b: u64,
    },
    /// All links from a peer.
    From {
        /// The id of the sender.
        peer: u64,
    },
    /// All links to a peer.
    Into {
        /// The id of the receiver.
        peer: u64,
    },
    /// All links from and to a peer.
    Of {
        /// The id of the peer.
        peer: u64,
    },
}

/// A fault of a link. It affects all messages that are sent later. Each kind of fault is set
/// separately, and stays until it is set again or mended.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "snake_case", deny_unknown_fields)]
pub enum LinkFault {
    /// Some messages are lost.
    Loss {
        /// Probability in parts of 1,000.
        permille: u32,
    },
    /// Some messages arrive twice. The copy has its own delay, so it may arrive first.
    Duplicate {
        /// Probability in parts of 1,000.
        permille: u32,
    },
    /// Messages take this time. They overtake each other unless
    /// [`Settings::fifo`](crate::scenario::Settings::fifo) forbids it.
    Delay {
        /// The time for each message.
        span: Span,
    },
    /// Some messages take longer than usual: the heavy tail of the distribution.
    Tail {
        /// Probability in parts of 1,000.
        permille: u32,
        /// The maximum additional time.
        max_us: u64,
    },
    /// Some messages arrive a second time, much later.
    Replay {
        /// Probability in parts of 1,000.
        permille: u32,
        /// The time from sending to the arrival of the copy.
        delay: Span,
    },
    /// All messages are lost, including those in flight.
    Cut,
    /// The link holds back up to 1,000 messages until it is freed.
    Clog,
    /// The link is no longer clogged, and all messages that it held arrive at once.
    Burst,
    /// The link works as the settings say, and all messages that it held arrive at once.
    Mend,
}

describe! {
    LinkFault, link: &LinkState;

    Cut
        "Cut" "切断"
        "cut: nothing gets through" "切断，什么都过不去"
        if !link.cut;
    Clog
        "Clog" "堵塞"
        "clogged: messages pile up" "堵塞，消息积压"
        if !link.clogged;
    Burst
        "Unclog" "疏通"
        "free again: all that piled up arrives at once" "疏通，积压的消息一起到达"
        if link.clogged;
    Loss { permille: share = 500 }
        "Drop {permille} of messages" "丢失 {permille} 的消息"
        "{permille} of the messages are lost" "{permille} 的消息丢失"
        if link.loss_permille != permille;
    Duplicate { permille: share = 100 }
        "Duplicate {permille} of messages" "使 {permille} 的消息到达两次"
        "{permille} of the messages arrive twice" "{permille} 的消息到达两次"
        if link.duplicate_permille != permille;
    Delay { span: span = Span { min_us: 100_000, max_us: 300_000 } }
        "Delay messages" "放慢消息"
        "messages travel for {span}" "消息在路上 {span}"
        if link.delay != span;
    Tail { permille: share = 10, max_us: time = 2_000_000 }
        "Add a long delay to {permille} of messages" "使 {permille} 的消息严重迟到"
        "{permille} of the messages are up to {max_us} late" "{permille} 的消息最多迟到 {max_us}";
    Replay { permille: share = 20, delay: span = Span { min_us: 2_000_000, max_us: 9_000_000 } }
        "Replay {permille} of messages later" "稍后重放 {permille} 的消息"
        "{permille} of the messages come again after {delay}" "{permille} 的消息在 {delay} 后再次到达";
    Mend
        "Repair" "修复"
        "mended" "已修复";
}

/// A fault of one message on its way.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "snake_case", deny_unknown_fields)]
pub enum FlightFault {
    /// The message is lost.
    Drop,
    /// The message arrives a second time.
    Duplicate {
        /// The time between both arrivals.
        delay_us: u64,
    },
    /// The message is held until it is released.
    Hold,
    /// The message arrives now.
    Release,
    /// The message arrives at another time than planned.
    Move {
        /// The new time. A time in the past means now.
        at_us: u64,
    },
}

describe! {
    FlightFault, is_held: bool;

    Hold
        "Hold" "扣住"
        "held" "被扣住"
        if !is_held;
    Release
        "Release" "放行"
        "released" "被放行"
        if is_held;
    Duplicate { delay_us: time = 10_000 }
        "Duplicate" "复制"
        "duplicated: a copy follows after {delay_us}" "被复制，副本在 {delay_us} 后到达";
    Drop
        "Drop" "丢弃"
        "dropped" "被丢弃";
    Move { at_us: time = 3_000_000 }
        "Change arrival time" "改变到达时间"
        "moved to {at_us}" "改为在 {at_us} 到达";
}

/// An action on the process of a peer. In scenario files each of them is a command of its own.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum ProcessFault {
    /// The process stops at once.
    Crash,
    /// The process starts from its disk.
    Restart,
    /// The process pauses, and its input waits.
    Pause,
    /// The process continues, and handles the input that waited.
    Resume,
    /// The election timer of the peer fires now.
    Campaign,
}

describe! {
    ProcessFault of peer, machine: &MachineState;

    Crash
        "Crash {peer}" "使{peer} 崩溃" ["Crash" "崩溃"]
        "{peer} crashes" "{peer} 崩溃"
        if machine.is_up;
    Restart
        "Restart {peer}" "重启{peer}" ["Restart" "重启"]
        "{peer} restarts from disk" "{peer} 从磁盘启动"
        if !machine.is_up;
    Pause
        "Pause {peer}" "暂停{peer}" ["Pause" "暂停"]
        "{peer} is paused" "{peer} 暂停"
        if machine.is_up && !machine.is_paused;
    Resume
        "Resume {peer}" "恢复{peer}" ["Resume" "继续运行"]
        "{peer} resumes" "{peer} 恢复运行"
        if machine.is_paused;
    Campaign
        "Let {peer} ask for votes" "让{peer} 请求投票" ["Ask for votes now" "立即请求投票"]
        "{peer}'s election timer expires" "{peer} 的选举定时器到期"
        if machine.may_campaign;
}

/// The step of a write at which a machine crashes.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "snake_case", deny_unknown_fields)]
pub enum CrashPoint {
    /// Before the write: nothing of it is on the disk.
    BeforeWrite,
    /// The write is durable, but no message has left.
    AfterWrite,
    /// The write is durable, and some of its messages have left.
    AfterSending {
        /// The number of messages that have left. If the write has fewer messages, all have left.
        messages: u32,
    },
    /// The write is durable, and all messages and answers have left, but the peer has not yet noted
    /// that the write is complete.
    AfterAnswers,
}

describe! {
    CrashPoint, machine: &MachineState;

    BeforeWrite
        "Before it is written" "写入之前"
        "before anything is written" "下一次写入之前"
        if machine.has_peer;
    AfterWrite
        "Written, nothing sent" "已写入，未发送"
        "after the write, before anything is sent" "下一次写入之后、发送之前"
        if machine.has_peer;
    AfterSending { messages: number = 1 }
        "Written, {messages} sent" "已写入，只发出 {messages} 条消息"
        "after the write and {messages} of its messages" "下一次写入并发出 {messages} 条消息之后"
        if machine.has_peer;
    AfterAnswers
        "Written, all sent" "已写入，全部发出"
        "after the write, its messages and its answers" "下一次写入、消息和回复都发出之后"
        if machine.has_peer;
}

/// A fault of a machine's clock.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "snake_case", deny_unknown_fields)]
pub enum ClockFault {
    /// The clock runs faster or slower, from its next tick on. A frozen clock runs again.
    Rate {
        /// The speed in thousandths. 1,000 is the normal speed.
        permille: u32,
    },
    /// The clock jumps forward: this number of ticks happens at once.
    Jump {
        /// The size of the jump.
        ticks: u32,
    },
    /// The clock stops until a rate is set again.
    Freeze,
}

describe! {
    ClockFault, machine: &MachineState;

    Freeze
        "Freeze the clock" "停住时钟"
        "stands still" "停住"
        if !machine.is_frozen;
    Rate { permille @ 1_000: number = 1_000 }
        "Run at normal speed" "恢复正常速度"
        "runs as it should" "恢复正常"
        if !machine.is_on_time;
    Rate { permille: share = 300 }
        "Run at {permille} speed" "改为 {permille} 的速度"
        "runs at {permille} of its speed" "以 {permille} 的速度走";
    Jump { ticks: number = 10 }
        "Jump forward by {ticks} ticks" "向前跳 {ticks} 个 tick"
        "jumps forward by {ticks} ticks" "向前跳 {ticks} 个 tick";
}

/// A fault of a machine's disk.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "snake_case", deny_unknown_fields)]
pub enum DiskFault {
    /// Each sync takes this time.
    Slow {
        /// The time for each sync.
        sync: Span,
    },
    /// The disk is full. The peer stops at its next write, and again after a restart.
    Full,
    /// The next write fails and changes nothing on the disk. The peer stops.
    FailWrite,
    /// The next sync fails, and the peer stops. The unsynced writes may be durable or not.
    FailSync,
    /// A torn write: the power fails during the next write. Only the first or the last half of its
    /// records is on the disk. At its next start the peer notices this, and stops. No other fault
    /// splits a write.
    Tear,
    /// A damaged record: the disk returns other bytes than were written. At its next start, the
    /// peer reports the record and stops. If the record is overwritten earlier, the damage has no
    /// effect.
    Corrupt {
        /// The number of the record, counted over both engines. After the last record the count
        /// starts again.
        record: u64,
    },
    /// Keeps a copy of the durable state, for [`RollBack`](Self::RollBack).
    KeepImage,
    /// The machine stops, and its disk goes back to the copy. Without a copy nothing happens. Raft
    /// does not claim to survive this, because the peer forgets promises that others rely on.
    RollBack,
    /// The machine stops, and its disk goes back to its first state. Raft does not claim to survive
    /// this, either.
    Wipe,
    /// The disk works as the settings say. Damaged records are restored from a good copy, and a
    /// torn write is undone. If the disk has lied, all that the peer can read now becomes durable.
    Mend,
    /// The disk lies: it reports every sync as done, but makes nothing durable until it is mended.
    /// A crash resets the disk to the moment when it began to lie. Raft does not claim to survive
    /// this, because the peer forgets promises that others rely on.
    Lie,
}

describe! {
    DiskFault, machine: &MachineState;

    Slow { sync: span = Span { min_us: 100_000, max_us: 300_000 } }
        "Slow the disk" "放慢磁盘"
        "needs {sync} for a sync" "每次同步需要 {sync}";
    Full
        "Fill the disk" "写满磁盘"
        "is full" "已满"
        if !machine.disk.full;
    FailWrite
        "Fail the next write" "使下一次写入失败"
        "will fail its next write" "下一次写入将失败"
        if !machine.disk.failing;
    FailSync
        "Fail the next sync" "使下一次同步失败"
        "will fail its next sync" "下一次同步将失败"
        if !machine.disk.failing;
    Tear
        "Tear the next write" "使下一次写入只写一半"
        "will tear its next write" "下一次写入将只写一半"
        if !machine.disk.failing;
    Lie
        "Lie about syncs" "谎报同步"
        "reports syncs as done and loses them in a crash: outside Raft's model, anything may break"
        "谎报同步完成，崩溃时全部丢失：超出 Raft 的模型，任何不变式都可能被违反"
        if !machine.disk.failing, survivable: false;
    Corrupt { record: number = 4 }
        "Corrupt a record" "损坏一条记录"
        "has a damaged record" "有一条记录损坏";
    Mend
        "Repair the disk" "修复磁盘"
        "works again" "恢复工作"
        if machine.disk.is_faulty();
    KeepImage
        "Keep a copy" "保存副本"
        "is copied" "被复制保存";
    RollBack
        "Roll back to the copy" "回退到副本"
        "is rolled back to an old copy: outside Raft's model, anything may break"
        "回退到旧副本：超出 Raft 的模型，任何不变式都可能被违反"
        if machine.disk.has_image, survivable: false;
    Wipe
        "Wipe the disk" "清空磁盘"
        "is wiped, the peer forgets all its promises: outside Raft's model, anything may break"
        "被清空，节点忘记所有承诺：超出 Raft 的模型，任何不变式都可能被违反"
        if true, survivable: false;
}

/// A fault between clients and peers. It affects everything that is sent later. Each kind of fault
/// is set separately, and stays until it is set again or everything is healed.
///
/// While a copy of a request is under way, the request cannot end as refused.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "snake_case", deny_unknown_fields)]
pub enum ClientFault {
    /// Some requests never reach their peer, and some answers never reach their client.
    Loss {
        /// Probability in parts of 1,000.
        permille: u32,
    },
    /// Some requests reach their peer twice, each time with its own delay.
    Duplicate {
        /// Probability in parts of 1,000.
        permille: u32,
    },
    /// Some requests reach their peer a second time, perhaps long after the client has got its
    /// answer.
    Replay {
        /// Probability in parts of 1,000.
        permille: u32,
        /// The time from sending to the arrival of the copy.
        delay: Span,
    },
    /// Sends `copies` copies of every open request at once, to the peer of its latest attempt.
    Storm {
        /// The number of copies.
        copies: u32,
    },
}

describe! {
    ClientFault;

    Loss { permille: share = 100 }
        "Drop {permille} of requests and replies" "丢失 {permille} 的请求和回复"
        "clients lose {permille} of their requests and answers" "客户端丢失 {permille} 的请求和回复";
    Duplicate { permille: share = 100 }
        "Duplicate {permille} of requests" "使 {permille} 的请求到达两次"
        "{permille} of the clients' requests arrive twice" "客户端 {permille} 的请求到达两次";
    Replay { permille: share = 100, delay: span = Span { min_us: 500_000, max_us: 6_000_000 } }
        "Replay {permille} of requests later" "稍后重放 {permille} 的请求"
        "{permille} of the clients' requests come again after {delay}"
        "客户端 {permille} 的请求在 {delay} 后再次到达";
    Storm { copies: number = 5 }
        "Resend every request {copies} times" "把每个请求再发 {copies} 次"
        "a storm: every client sends its request {copies} times more" "请求风暴：每个客户端把请求再发 {copies} 次";
}

impl Links {
    /// Returns true if this set contains the link from `from` to `to`.
    pub fn contain(self, from: u64, to: u64) -> bool {
        match self {
            Self::All => true,
            Self::One { from: a, to: b } => (from, to) == (a, b),
            Self::Between { a, b } => (from, to) == (a, b) || (from, to) == (b, a),
            Self::From { peer } => from == peer,
            Self::Into { peer } => to == peer,
            Self::Of { peer } => from == peer || to == peer,
        }
    }

    pub(crate) fn validate(
        self,
        known: impl Fn(u64) -> Result<(), ScenarioError>,
    ) -> Result<(), ScenarioError> {
        match self {
            Self::All => Ok(()),
            Self::One { from: a, to: b } | Self::Between { a, b } => {
                known(a).and_then(|()| known(b))
            }
            Self::From { peer } | Self::Into { peer } | Self::Of { peer } => known(peer),
        }
    }
}

impl LinkFault {
    pub(crate) fn validate(self) -> Result<(), ScenarioError> {
        match self {
            Self::Loss { permille } => in_range(Quantity::Loss, permille.into(), 0, 1_000),
            Self::Duplicate { permille } => {
                in_range(Quantity::Duplication, permille.into(), 0, 1_000)
            }
            Self::Delay { span } => span.validate(Quantity::Delay),
            Self::Tail { permille, max_us } => {
                in_range(Quantity::DelayTail, permille.into(), 0, 1_000)?;
                in_range(Quantity::LongestExtraDelay, max_us, 1, HOUR_US)
            }
            Self::Replay { permille, delay } => {
                in_range(Quantity::Replay, permille.into(), 0, 1_000)?;
                delay.validate(Quantity::ReplayDelay)
            }
            Self::Cut | Self::Clog | Self::Burst | Self::Mend => Ok(()),
        }
    }
}

impl FlightFault {
    pub(crate) fn validate(self) -> Result<(), ScenarioError> {
        match self {
            Self::Duplicate { delay_us } => in_range(Quantity::DelayOfCopy, delay_us, 0, HOUR_US),
            Self::Move { .. } | Self::Drop | Self::Hold | Self::Release => Ok(()),
        }
    }
}

impl ClockFault {
    pub(crate) fn validate(self) -> Result<(), ScenarioError> {
        match self {
            Self::Rate { permille } => in_range(Quantity::ClockRate, permille.into(), 100, 10_000),
            Self::Jump { ticks } => in_range(Quantity::ClockJump, ticks.into(), 1, 1_000),
            Self::Freeze => Ok(()),
        }
    }
}

impl DiskFault {
    pub(crate) fn validate(self) -> Result<(), ScenarioError> {
        match self {
            Self::Slow { sync } => sync.validate(Quantity::DiskSyncTime),
            _ => Ok(()),
        }
    }
}

impl ClientFault {
    pub(crate) fn validate(self) -> Result<(), ScenarioError> {
        match self {
            Self::Loss { permille } => in_range(Quantity::ClientLoss, permille.into(), 0, 1_000),
            Self::Duplicate { permille } => {
                in_range(Quantity::Duplication, permille.into(), 0, 1_000)
            }
            Self::Replay { permille, delay } => {
                in_range(Quantity::Replay, permille.into(), 0, 1_000)?;
                delay.validate(Quantity::ReplayDelay)
            }
            Self::Storm { copies } => in_range(Quantity::Copies, copies.into(), 1, 100),
        }
    }
}

impl fmt::Display for Links {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::All => f.write_str("all links"),
            Self::One { from, to } => write!(f, "the link n{from} → n{to}"),
            Self::Between { a, b } => write!(f, "the links n{a} ⇄ n{b}"),
            Self::From { peer } => write!(f, "all links from n{peer}"),
            Self::Into { peer } => write!(f, "all links to n{peer}"),
            Self::Of { peer } => write!(f, "all links of n{peer}"),
        }
    }
}

display_sentences!(LinkFault FlightFault CrashPoint ClockFault DiskFault ClientFault);

/// A duration or a time, shown in milliseconds. A fraction of 0 is left out.
pub struct Millis(pub u64);

impl fmt::Display for Millis {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let (whole, rest) = (self.0 / 1_000, self.0 % 1_000);
        if rest == 0 { write!(f, "{whole} ms") } else { write!(f, "{whole}.{rest:03} ms") }
    }
}

impl fmt::Display for Span {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{} to {}", Millis(self.min_us), Millis(self.max_us))
    }
}
