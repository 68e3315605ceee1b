//! Error texts for a value that is outside its allowed range.

use raft_sim::Quantity;

use super::Lang;
use super::format::{Ms, say};

/// The unit of a value.
enum Unit {
    Letters,
    /// The value is in microseconds.
    Time,
    Number,
}

impl Lang {
    pub(super) fn quantity(self, quantity: Quantity) -> &'static str {
        let (en, zh, _) = words(quantity);
        self.pick(en, zh)
    }

    pub(super) fn out_of_range(self, quantity: Quantity, value: u64, min: u64, max: u64) -> String {
        let (en, zh, unit) = words(quantity);
        match unit {
            Unit::Letters if min == 0 => {
                say!(self, "the {en} may have {max} characters at most", "{zh}最多 {max} 个字节")
            }
            Unit::Letters => say!(
                self,
                "the {en} must have {min} to {max} characters",
                "{zh}须有 {min} 到 {max} 个字节（一个汉字占 3 个）"
            ),
            Unit::Time => {
                let (value, min, max) = (Ms(value), Ms(min), Ms(max));
                say!(
                    self,
                    "the {en} must be {min} to {max}, not {value}",
                    "{zh}须为 {min} 到 {max}，而不是 {value}"
                )
            }
            Unit::Number => say!(
                self,
                "the {en} must be {min} to {max}, not {value}",
                "{zh}须为 {min} 到 {max}，而不是 {value}"
            ),
        }
    }
}

/// The names in English and in Chinese, and the unit.
#[rustfmt::skip]
#[expect(clippy::too_many_lines, reason = "a table")]
fn words(quantity: Quantity) -> (&'static str, &'static str, Unit) {
    use Quantity::*;
    use Unit::{Letters, Number, Time};
    match quantity {
        LongValuesKib => ("total size in KiB of values over 1 KiB", "超过 1 KiB 的值的总大小（KiB）", Number),
        Answer => ("answer", "答案", Letters),
        AppendsInFlight => ("number of appends in flight", "在途追加数", Number),
        BytesOfDisks => ("size of the disks in bytes", "磁盘的字节数", Number),
        Client => ("number of the client", "客户端编号", Number),
        ClientDeadline => ("client deadline", "客户端期限", Time),
        ClientLoss => ("clients' loss in permille", "客户端丢失率（千分之）", Number),
        ClientTimeout => ("client time-out", "客户端超时", Time),
        ClockJump => ("clock's jump in ticks", "时钟跳跃（tick）", Number),
        ClockRate => ("clock's speed in permille", "时钟速度（千分之）", Number),
        Copies => ("number of copies", "副本数", Number),
        Delay => ("delay", "延迟", Time),
        DelayOfCopy => ("delay of the copy", "副本的延迟", Time),
        DelayTail => ("share of late messages in permille", "迟到消息比例（千分之）", Number),
        DiskSyncTime => ("disk sync time", "落盘时间", Time),
        Duplication => ("duplication in permille", "重复率（千分之）", Number),
        ElectionTicks => ("number of ticks of an election time-out", "选举超时 tick 数", Number),
        EndOfTrace => ("end of a trace", "轨迹的结束时间", Time),
        Explanation => ("explanation", "解释", Letters),
        FirstIndex => ("first index", "第一个索引", Number),
        HeartbeatTicks => ("number of ticks of a heartbeat", "心跳 tick 数", Number),
        KeyLength => ("key", "键", Letters),
        LanguageCode => ("language code", "语言代码", Letters),
        Latency => ("latency", "延迟", Time),
        LatencyOfFarStores => ("latency of far peers", "远处节点的延迟", Time),
        LengthOfRecord => ("length of a record", "记录的长度", Number),
        LengthOfRecordKey => ("length of a record's key", "记录的键长", Number),
        LengthOfView => ("value of a view setting", "视图设置的值", Letters),
        LengthOfViewName => ("name of a view setting", "视图设置的名称", Letters),
        LongestExtraDelay => ("longest extra delay", "最长额外延迟", Time),
        Loss => ("loss in permille", "丢失率（千分之）", Number),
        NameOfCourse => ("name of a course", "课程名称", Letters),
        NumberOfAnswers => ("number of answers", "答案数", Number),
        FirstLineBytes => ("number of bytes of the first line", "第一行的字节数", Number),
        NumberOfChanges => ("number of changes", "变更数", Number),
        NumberOfCommands => ("number of commands", "命令数", Number),
        SolutionCommands => ("number of commands of a solution", "解答的命令数", Number),
        StepCommands => ("number of commands of a step", "一步的命令数", Number),
        NumberOfDisks => ("number of disks", "磁盘数", Number),
        NumberOfEvents => ("number of events", "事件数", Number),
        EventsBetweenDigests => ("number of events between two digests", "两个摘要之间的事件数", Number),
        NumberOfFarStores => ("number of far peers", "远处节点数", Number),
        NumberOfKinds => ("number of kinds of messages", "消息种类数", Number),
        NumberOfLanguages => ("number of languages", "语言数", Number),
        NumberOfMessages => ("number of messages", "消息数", Number),
        NumberOfPartsOfCheck => ("number of parts of a check", "检查的部分数", Number),
        NumberOfPeers => ("number of peers", "节点数", Number),
        NumberOfPowerCuts => ("number of power cuts", "断电次数", Number),
        NumberOfReasons => ("number of reasons", "理由数", Number),
        NumberOfRecords => ("number of records", "记录数", Number),
        NumberOfSteps => ("number of steps", "步骤数", Number),
        NumberOfStores => ("number of machines", "机器数", Number),
        NumberOfLastRequest => ("number of the last request", "最后一个请求的编号", Number),
        NumberOfViews => ("number of view settings", "视图设置数", Number),
        NumberOfWays => ("number of directions of links", "链路方向数", Number),
        PartOfCourse => ("part of a course", "课程的部分", Letters),
        PauseBetweenWrites => ("pause between writes", "写入间隔", Time),
        Question => ("question", "问题", Letters),
        Reason => ("reason", "理由", Letters),
        Replay => ("replay in permille", "重放率（千分之）", Number),
        ReplayDelay => ("delay of a replay", "重放延迟", Time),
        RightAnswer => ("number of the right answer", "正确答案的编号", Number),
        Speed => ("speed in permille", "速度（千分之）", Number),
        Summary => ("summary", "简介", Letters),
        TaskOfStep => ("task of a step", "一步的任务", Letters),
        TextOfStep => ("text of each step", "每一步的文字", Letters),
        Tick => ("tick", "时钟 tick", Time),
        TimeOfCommand => ("time of a command", "命令的时间", Time),
        TimeOfFilter => ("duration of the filter", "过滤器的持续时间", Time),
        TimeOfMoment => ("time of the moment", "时刻", Time),
        TimeOfStep => ("time of a step", "一步的时长", Time),
        TimeOfStart => ("time of the start", "起始时间", Time),
        Title => ("title", "标题", Letters),
        ValueLength => ("value", "值", Letters),
        VersionOfProgram => ("version of the program", "程序的版本", Letters),
        WaitingTimeOfSolution => ("waiting time of a solution", "解答的等待时间", Time),
        WriteBackTime => ("write-back time", "写回时间", Time),
    }
}
