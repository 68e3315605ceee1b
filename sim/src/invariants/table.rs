//! The only list of the invariants.
//!
//! The enum [`Invariant`], the page's panel "Rules", the terminal's reports and
//! `docs/invariants.md` are made from this table. Traces and links contain the id and the name, so
//! these two never change. A new row goes at the end; `docs/extending.md` has an example.

use super::row::Citation::{Figure, File, Paper, Thesis};
use super::row::invariants;

invariants! {
    ElectionSafety "I1" "election safety" {
        kind: Safety, timing: EveryEvent, group: Elections, sections: [Paper("5.2")],
        title: "one leader in a term" "一个任期一个领导者",
        statement:
            "A term has at most one leader, however long the run is."
            "无论运行多久，一个任期至多有一个领导者。",
        if_broken:
            "Two leaders can write different entries at the same index."
            "两个领导者可能在同一位置写入不同的条目。",
    }

    VoteOnce "I2" "one vote a term" {
        kind: Safety, timing: EveryEvent, group: Elections, sections: [Paper("5.2")],
        title: "one vote in a term" "一个任期投一票",
        statement:
            "A vote is saved before it is sent, and does not change within its term."
            "选票先落盘再发出，在其任期内不再改变。",
        if_broken:
            "A peer that votes twice can elect two leaders."
            "投两次票的节点可能选出两个领导者。",
    }

    LeaderAppendOnly "I3" "leader append-only" {
        kind: Safety, timing: EveryEvent, group: Elections, sections: [Paper("5.3")],
        title: "a leader only adds to its log" "领导者只追加日志",
        statement:
            "A leader never changes or deletes an entry of its own log."
            "领导者从不修改或删除自己日志中的条目。",
        if_broken:
            "Followers hold copies of entries that their leader no longer has."
            "跟随者保存的副本，领导者自己已经没有了。",
    }

    LogMatching "I4" "log matching" {
        kind: Safety, timing: EveryEvent, group: Logs, sections: [Paper("5.3")],
        title: "same index and term, same log so far" "索引和任期相同，则之前的日志相同",
        statement:
            "Entries with the same index and term are equal, and so are all entries before them."
            "索引和任期都相同的条目内容相同，其之前的条目也都相同。",
        if_broken:
            "Comparing one entry no longer shows whether two logs agree."
            "比较一个条目不再能说明两份日志是否一致。",
    }

    LeaderCompleteness "I5" "leader completeness" {
        kind: Safety, timing: EveryEvent, group: Elections, sections: [Paper("5.4")],
        title: "a new leader has all that is committed" "新领导者拥有所有已提交的条目",
        statement:
            "A leader has every entry that was committed in an earlier term."
            "领导者拥有更早任期中所有已提交的条目。",
        if_broken:
            "The new leader overwrites what clients were told is done."
            "它会覆盖已向客户端确认的写入。",
    }

    StateMachineSafety "I6" "state machine safety" {
        kind: Safety, timing: EveryEvent, group: Store, sections: [Paper("5.4.3")],
        title: "all stores execute the same commands" "所有存储执行相同的命令",
        statement:
            "All peers apply the same committed entries, in order and once."
            "所有节点按顺序、恰好一次地应用相同的已提交条目。",
        if_broken:
            "From then on, the same read gets different answers from different peers."
            "从此以后，同一个读请求会得到不同的回答。",
    }

    CommitDurability "I7" "commit durability" {
        kind: Safety, timing: EveryEvent, group: Logs, sections: [Paper("5.3"), Figure(2)],
        title: "a majority has saved what is committed" "已提交的条目已在多数派落盘",
        statement:
            "A committed entry is on the disks of a majority. While members change, it is on the disks of both the old and the new majority."
            "已提交的条目在多数派的磁盘上；成员变更期间在新旧两个多数派的磁盘上。",
        if_broken:
            "A committed entry can be lost although only a minority crashes."
            "少数节点崩溃就可能丢失它。",
    }

    CommitRule "I8" "commit rule" {
        kind: Safety, timing: EveryEvent, group: Logs, sections: [Paper("5.4.2"), Figure(8)],
        title: "a leader counts only copies of its own term" "领导者只统计当前任期条目的副本",
        statement:
            "A leader commits an entry by counting its copies only if the entry is from the leader's own term. Older entries are committed with it."
            "领导者只通过统计当前任期条目的副本来提交，旧任期的条目随之提交。",
        if_broken:
            "Another leader can still replace the older entry (figure 8)."
            "别的领导者仍可能覆盖那个旧条目（图 8）。",
    }

    Truncation "I9" "truncation" {
        kind: Safety, timing: EveryEvent, group: Logs, sections: [Paper("5.3"), Paper("5.4")],
        title: "committed entries are never deleted" "已提交的条目从不被删除",
        statement:
            "A committed entry is never cut off a log. Only a snapshot may take its place."
            "已提交的条目从不从日志中截断，只会被快照取代。",
        if_broken:
            "An entry that counted as safe is gone from a log."
            "本已安全的内容从某份日志中消失。",
    }

    LogOrder "I10" "log order" {
        kind: Safety, timing: EveryEvent, group: Logs, sections: [Figure(2)],
        title: "a log is in order" "日志次序正确",
        statement:
            "On each peer, end of the snapshot ≤ applied ≤ committed ≤ end of the log, and terms never fall along the log."
            "快照末尾 ≤ 已应用 ≤ 已提交 ≤ 日志末尾；日志中的任期也不减。",
        if_broken:
            "A peer executes or commits what it does not have."
            "节点会应用或提交它没有的条目。",
    }

    Monotonicity "I11" "monotonicity" {
        kind: Safety, timing: EveryEvent, group: Members, sections: [Paper("5.1"), Figure(2)],
        title: "a peer never goes back" "节点从不后退",
        statement:
            "A peer's term never falls, nor does what a leader knows about other logs. Here commit index and applied index never fall either: TinyKV saves them, the paper does not."
            "任期不后退，领导者所知的进度也不后退。这里提交和应用索引也不后退：TinyKV 保存它们，论文并不要求。",
        if_broken:
            "A peer forgets what it has promised, or does things twice."
            "它会忘记承诺过的事，或重复做已做过的事。",
    }

    Outbox "I12" "outbox" {
        kind: Safety, timing: EveryEvent, group: Members, sections: [Figure(2), Thesis("3.8")],
        title: "a peer says only what it has saved" "先落盘，后发送",
        statement:
            "A peer sends a message only after it has saved the term and the entries that the message vouches for."
            "消息提到的任期和条目已经落盘，消息才会发出。",
        if_broken:
            "After a crash, a peer has forgotten what it told the others."
            "崩溃之后，它无法遵守说过的话。",
    }

    SnapshotFidelity "I13" "snapshot fidelity" {
        kind: Safety, timing: EveryEvent, group: Store, sections: [Paper("7")],
        title: "a snapshot is true" "快照如实",
        statement:
            "A snapshot holds exactly the store as it was after the snapshot's last entry, and never takes a peer back to an older state."
            "快照就是其最后一个条目之后的存储状态，且从不使节点后退。",
        if_broken:
            "Peers that install the snapshot hold other data than the rest."
            "安装快照的节点，其存储与别人不同。",
    }

    Membership "I14" "membership" {
        kind: Safety, timing: EveryEvent, group: Members, sections: [Paper("6"), Thesis("4.1")],
        title: "old and new majorities share a peer" "新旧多数派有共同的节点",
        statement:
            "Members change one step at a time, by committed entries. If several change at once, the old and the new majority must both agree."
            "成员通过已提交的条目逐步变更；一次变更多个时，新旧两个多数派都必须同意。",
        if_broken:
            "Two groups can elect a leader each."
            "两组节点可能各自选出一个领导者。",
    }

    ReadFreshness "I15" "read freshness" {
        kind: Safety, timing: EveryEvent, group: Store, sections: [Paper("8"), Thesis("6.4")],
        title: "no read is too old" "不会读到旧值",
        statement:
            "A read sees every write that was confirmed, or read by somebody, before the read was sent."
            "读请求能看到在它发出之前已被确认或读到的一切。",
        if_broken:
            "A client writes a value and reads an older one."
            "客户端写入了新值，却读到旧值。",
    }

    Linearizability "I16" "linearizability" {
        kind: Safety, timing: AgainstAllAnswers, group: AtTheEnd, sections: [Paper("8")],
        title: "answers as if from one machine" "回答如同来自一台机器",
        statement:
            "Each request seems to take effect at one moment between its sending and its answer, as on a single machine."
            "每个请求都在发出与回答之间的某一瞬间生效：回答是线性一致的（linearizable）。",
        if_broken:
            "No order of the requests explains what clients saw."
            "没有任何顺序能解释客户端看到的结果。",
    }

    ExactlyOnce "I17" "exactly once" {
        kind: Safety, timing: EveryEvent, group: Store, sections: [Paper("8"), Thesis("6.3")],
        title: "each command is executed once" "每个命令只执行一次",
        statement:
            "A command takes effect once. If the client sends it again, it gets the same answer."
            "命令只生效一次；重复请求得到相同的回答。",
        if_broken:
            "A retry counts twice, or nobody answers it."
            "重试的请求会生效两次，或得不到回答。",
    }

    AcknowledgedWrites "I18" "acknowledged writes" {
        kind: Safety, timing: EveryEventAndAtTheEnd, group: Store, sections: [Paper("5.4"), Paper("8")],
        title: "a confirmed write stays" "已确认的写入不会丢失",
        statement:
            "A write that was confirmed to its client is committed, and is never lost."
            "向客户端确认过的写入已提交，且一直保留。",
        if_broken:
            "A client was told “done”, and its write is gone."
            "客户端被告知写入完成，写入却丢失了。",
    }

    DiskMirror "I19" "disk mirror" {
        kind: Safety, timing: EveryEvent, group: Members, sections: [Figure(2)],
        title: "a peer starts as it stopped" "节点从停止处继续",
        statement:
            "A peer starts with exactly the term, vote and log that it has saved."
            "节点启动时的任期、选票和日志，正是它已落盘的内容。",
        if_broken:
            "After a restart, a peer breaks its own promises."
            "重启之后，它会违背自己的承诺。",
    }

    Determinism "I20" "determinism" {
        kind: Safety, timing: BySecondRun, group: AtTheEnd, sections: [File("docs/architecture.md")],
        title: "the same run can be played again" "同一运行可以重放",
        statement:
            "The same start and the same commands give the same run, on every machine and in every browser."
            "同样的开始和同样的命令，在任何机器和浏览器中都得到同样的运行。",
        if_broken:
            "A bug that was found cannot be looked at again."
            "发现的缺陷无法重现。",
    }

    Convergence "L1" "convergence" {
        kind: Liveness, timing: AfterTheHeal, group: AtTheEnd, sections: [Paper("5.6")],
        title: "once healed, all peers agree" "恢复之后，所有节点一致",
        statement:
            "Soon after the last fault has ended, all peers agree, and writes and reads succeed."
            "最后一个故障消除后，所有节点很快一致，读写都能成功。",
        if_broken:
            "The cluster does not recover, although nothing is in its way."
            "已没有任何障碍，集群仍不能恢复正常。",
    }

    MajorityProgress "L2" "majority progress" {
        kind: Liveness, timing: AfterTheHeal, group: AtTheEnd, sections: [Paper("5.6")],
        title: "a majority is enough to go on" "多数派能继续工作",
        statement:
            "The cluster keeps working while a majority runs, even if the other peers never return."
            "只要多数派还在，集群就能继续工作，即使其余节点永不恢复。",
        if_broken:
            "Enough peers run, and still no write is done."
            "运行的节点已足够，写入却仍无法完成。",
    }

    Quiet "L3" "quiet" {
        kind: Liveness, timing: AfterTheHeal, group: AtTheEnd, sections: [Paper("5.2")],
        title: "a healthy cluster is quiet" "正常的集群是安静的",
        statement:
            "While all peers agree, nobody asks for votes, and little more than heartbeats is sent."
            "所有节点一致时，没有节点请求投票，除心跳外几乎不发送消息。",
        if_broken:
            "Peers ask for votes or send without need."
            "节点无缘无故地请求投票或发送消息。",
    }

    Undisturbed "L4" "undisturbed" {
        kind: Liveness, timing: AfterTheHeal, group: AtTheEnd, sections: [Thesis("9.6")],
        title: "a returning peer disturbs nobody" "返回的节点不干扰集群",
        statement:
            "With pre-vote, a peer that was cut off returns without forcing a new term on the others."
            "使用预投票（pre-vote）时，被隔离的节点返回后不会提高任期。",
        if_broken:
            "A healthy leader has to step down without need."
            "正常工作的领导者被迫退位。",
    }
}
