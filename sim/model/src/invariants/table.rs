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
        title: "one leader per term" "一个任期一个领导者",
        violation: "became a second leader in one term" "成为同一任期的第二个领导者",
        statement:
            "At most one leader is ever elected in a given term."
            "无论运行多久，一个任期至多有一个领导者。",
        if_broken:
            "Two leaders can write different entries at the same index."
            "两个领导者可能在同一位置写入不同的条目。",
    }

    VoteOnce "I2" "one vote a term" {
        kind: Safety, timing: EveryEvent, group: Elections, sections: [Paper("5.2")],
        title: "one vote per term" "一个任期投一票",
        violation: "violated one vote per term" "违反了一个任期只投一票",
        statement:
            "A vote is persisted before it is sent, and never changes within a term."
            "选票先持久化再发出，在其任期内不再改变。",
        if_broken:
            "A peer that votes twice can elect two leaders."
            "投两次票的节点可能选出两个领导者。",
    }

    LeaderAppendOnly "I3" "leader append-only" {
        kind: Safety, timing: EveryEvent, group: Elections, sections: [Paper("5.3")],
        title: "a leader only appends to its log" "领导者只追加日志",
        violation: "rewrote its log as leader" "作为领导者改写了自己的日志",
        statement:
            "A leader never overwrites or deletes entries in its own log."
            "领导者从不修改或删除自己日志中的条目。",
        if_broken:
            "Followers keep entries that their leader no longer has."
            "跟随者保存的副本，领导者自己已经没有了。",
    }

    LogMatching "I4" "log matching" {
        kind: Safety, timing: EveryEvent, group: Logs, sections: [Paper("5.3")],
        title: "same index and term, same log prefix" "索引和任期相同，则之前的日志相同",
        violation: "violated log matching" "违反了日志匹配",
        statement:
            "Entries with the same index and term are identical, and so are all preceding entries."
            "索引和任期都相同的条目内容相同，其之前的条目也都相同。",
        if_broken:
            "Comparing one entry no longer proves that two logs match."
            "比较一个条目不再能说明两份日志是否一致。",
    }

    LeaderCompleteness "I5" "leader completeness" {
        kind: Safety, timing: EveryEvent, group: Elections, sections: [Paper("5.4")],
        title: "a new leader has all committed entries" "新领导者拥有所有已提交的条目",
        violation: "leads without a committed entry" "缺少已提交的条目却成为领导者",
        statement:
            "A leader has every entry that was committed in an earlier term."
            "领导者拥有更早任期中所有已提交的条目。",
        if_broken:
            "The new leader overwrites acknowledged writes."
            "它会覆盖已向客户端确认的写入。",
    }

    StateMachineSafety "I6" "state machine safety" {
        kind: Safety, timing: EveryEvent, group: Store, sections: [Paper("5.4.3")],
        title: "all stores apply the same commands" "所有存储执行相同的命令",
        violation: "violated state machine safety" "违反了状态机安全性",
        statement:
            "All peers apply the same committed entries, in order and exactly once."
            "所有节点按顺序、恰好一次地应用相同的已提交条目。",
        if_broken:
            "State machines diverge, so the same read returns different results on different \
             peers."
            "从此以后，同一个读请求会得到不同的回复。",
    }

    CommitDurability "I7" "commit durability" {
        kind: Safety, timing: EveryEvent, group: Logs, sections: [Paper("5.3"), Figure(2)],
        title: "commits are durable on a majority" "已提交的条目已在多数派持久化",
        violation: "committed without a durable majority" "在多数派持久化之前就提交",
        statement:
            "A committed entry is persisted on a majority. During a membership change, it is persisted on a majority of both the old and the new voters."
            "已提交的条目在多数派的磁盘上；成员变更期间在新旧两个多数派的磁盘上。",
        if_broken:
            "A committed entry can be lost even if only a minority crashes."
            "少数节点崩溃就可能丢失它。",
    }

    CommitRule "I8" "commit rule" {
        kind: Safety, timing: EveryEvent, group: Logs, sections: [Paper("5.4.2"), Figure(8)],
        title: "only current-term entries commit directly" "领导者只统计当前任期条目的副本",
        violation: "committed an old-term entry directly" "直接提交了旧任期的条目",
        statement:
            "A leader commits an entry by counting replicas only if the entry is from its current term. Earlier entries are committed along with it."
            "领导者只通过统计当前任期条目的副本来提交，旧任期的条目随之提交。",
        if_broken:
            "Another leader can still overwrite the older entry (Figure 8)."
            "别的领导者仍可能覆盖那个旧条目（图 8）。",
    }

    Truncation "I9" "truncation" {
        kind: Safety, timing: EveryEvent, group: Logs, sections: [Paper("5.3"), Paper("5.4")],
        title: "committed entries are never deleted" "已提交的条目从不被删除",
        violation: "deleted a committed entry" "删除了已提交的条目",
        statement:
            "A committed entry is never truncated from a log. Only a snapshot may replace it."
            "已提交的条目从不从日志中截断，只会被快照取代。",
        if_broken:
            "A committed entry disappears from a log."
            "本已安全的内容从某份日志中消失。",
    }

    LogOrder "I10" "log order" {
        kind: Safety, timing: EveryEvent, group: Logs, sections: [Figure(2)],
        title: "indexes and terms are ordered" "日志次序正确",
        violation: "has indexes or terms out of order" "的索引或任期次序有误",
        statement:
            "On each peer, snapshot index ≤ applied index ≤ commit index ≤ last log index. Along the log, indexes are consecutive and terms never decrease."
            "快照末尾 ≤ 已应用 ≤ 已提交 ≤ 日志末尾；日志中的索引连续，任期不减。",
        if_broken:
            "A peer applies or commits entries that it does not have."
            "节点会应用或提交它没有的条目。",
    }

    Monotonicity "I11" "monotonicity" {
        kind: Safety, timing: EveryEvent, group: Members, sections: [Paper("5.1"), Figure(2)],
        title: "terms and indexes never decrease" "任期和索引从不减小",
        violation: "let a term or an index decrease" "让任期或索引减小了",
        statement:
            "A peer's term and a leader's match indexes never decrease. Here, neither do the commit and applied indexes: unlike the paper, TinyKV persists them."
            "任期不后退，领导者所知的进度也不后退。这里提交和应用索引也不后退：TinyKV 保存它们，论文并不要求。",
        if_broken:
            "A peer loses state that others rely on, or repeats work."
            "它会忘记承诺过的事，或重复做已做过的事。",
    }

    Outbox "I12" "outbox" {
        kind: Safety, timing: EveryEvent, group: Members, sections: [Figure(2), Thesis("3.8")],
        title: "a peer persists before it sends" "先持久化，后发送",
        violation: "sent before persisting" "在持久化之前就发送了消息",
        statement:
            "A peer sends a message only after persisting the term and entries that the message depends on."
            "消息提到的任期和条目已经持久化，消息才会发出。",
        if_broken:
            "A crash loses state that the peer has already reported to others."
            "崩溃之后，它无法遵守说过的话。",
    }

    SnapshotFidelity "I13" "snapshot fidelity" {
        kind: Safety, timing: EveryEvent, group: Store, sections: [Paper("7")],
        title: "snapshots are accurate" "快照如实",
        violation: "has a wrong or stale snapshot" "的快照有误或已过时",
        statement:
            "A snapshot contains exactly the store's state as of its last included entry, and never rolls a peer back to an older state."
            "快照就是其最后一个条目之后的存储状态，且从不使节点后退。",
        if_broken:
            "Peers that install the snapshot diverge from the rest."
            "安装快照的节点，其存储与别人不同。",
    }

    Membership "I14" "membership" {
        kind: Safety, timing: EveryEvent, group: Members, sections: [Paper("6"), Thesis("4.1")],
        title: "old and new majorities overlap" "新旧多数派有共同的节点",
        violation: "broke a rule of membership changes" "违反了成员变更的规则",
        statement:
            "Membership changes one step at a time, through committed entries. Changing several members at once requires both the old and the new majority."
            "成员通过已提交的条目逐步变更；一次变更多个时，新旧两个多数派都必须同意。",
        if_broken:
            "Two groups can each elect a leader."
            "两组节点可能各自选出一个领导者。",
    }

    ReadFreshness "I15" "read freshness" {
        kind: Safety, timing: EveryEvent, group: Store, sections: [Paper("8"), Thesis("6.4")],
        title: "no stale reads" "不会读到旧值",
        violation: "served a stale read" "返回了过期的读取结果",
        statement:
            "A read sees every write that was acknowledged or observed before the read was sent."
            "读请求能看到在它发出之前已被确认或读到的一切。",
        if_broken:
            "A client writes a value and then reads a stale one."
            "客户端写入了新值，却读到旧值。",
    }

    Linearizability "I16" "linearizability" {
        kind: Safety, timing: AgainstAllAnswers, group: AtTheEnd, sections: [Paper("8")],
        title: "requests are linearizable" "请求满足线性一致性",
        violation: "is not linearizable" "不满足线性一致性",
        statement:
            "Each request appears to take effect atomically between its call and its reply, as if on a single machine."
            "每个请求都在发出与回复之间的某一瞬间生效：回复是线性一致的（linearizable）。",
        if_broken:
            "No sequential order of the requests explains what clients observed."
            "没有任何顺序能解释客户端看到的结果。",
    }

    ExactlyOnce "I17" "exactly once" {
        kind: Safety, timing: EveryEvent, group: Store, sections: [Paper("8"), Thesis("6.3")],
        title: "each command is executed once" "每个命令只执行一次",
        violation: "did not handle a command exactly once" "没有恰好一次地处理命令",
        statement:
            "A command takes effect exactly once. A retry gets the same reply."
            "命令只生效一次；重复请求得到相同的回复。",
        if_broken:
            "A retried command is applied twice, or never gets a reply."
            "重试的请求会生效两次，或得不到回复。",
    }

    AcknowledgedWrites "I18" "acknowledged writes" {
        kind: Safety, timing: EveryEventAndAtTheEnd, group: Store, sections: [Paper("5.4"), Paper("8")],
        title: "acknowledged writes survive" "已确认的写入不会丢失",
        violation: "acknowledged a write that is not safe" "确认了不安全的写入",
        statement:
            "An acknowledged write is committed and is never lost."
            "向客户端确认过的写入已提交，且一直保留。",
        if_broken:
            "A write is lost after the client was told that it succeeded."
            "客户端被告知写入完成，写入却丢失了。",
    }

    DiskMirror "I19" "disk mirror" {
        kind: Safety, timing: EveryEvent, group: Members, sections: [Figure(2)],
        title: "a restart restores saved state" "重启后恢复已持久化的状态",
        violation: "does not match its disk" "与自己的磁盘不一致",
        statement:
            "A peer restarts with exactly the term, vote and log that it persisted."
            "节点启动时的任期、选票和日志，正是它已持久化的内容。",
        if_broken:
            "After a restart, a peer contradicts its earlier messages."
            "重启之后，它会违背自己的承诺。",
    }

    Determinism "I20" "determinism" {
        kind: Safety, timing: BySecondRun, group: AtTheEnd, sections: [File("docs/architecture.md")],
        title: "runs are reproducible" "运行可以复现",
        violation: "ran differently the second time" "第二次运行的结果不同",
        statement:
            "The same initial state and commands produce the same run, on every machine and in every browser."
            "同样的开始和同样的命令，在任何机器和浏览器中都得到同样的运行。",
        if_broken:
            "A failure cannot be reproduced."
            "发现的错误无法复现。",
    }

    Convergence "L1" "convergence" {
        kind: Liveness, timing: AfterTheHeal, group: AtTheEnd, sections: [Paper("5.6")],
        title: "a healed cluster converges" "恢复之后，所有节点一致",
        violation: "did not converge after the faults" "在故障消除后没有达成一致",
        statement:
            "Soon after the last fault ends, all peers converge, and reads and writes succeed."
            "最后一个故障消除后，所有节点很快一致，读写都能成功。",
        if_broken:
            "The cluster does not recover, even though no faults remain."
            "已没有任何障碍，集群仍不能恢复正常。",
    }

    MajorityProgress "L2" "majority progress" {
        kind: Liveness, timing: AfterTheHeal, group: AtTheEnd, sections: [Paper("5.6")],
        title: "a majority can make progress" "多数派能继续工作",
        violation: "stalled with a majority up" "在多数派正常时停滞",
        statement:
            "The cluster stays available while a majority is up, even if the other peers never return."
            "只要多数派还在，集群就能继续工作，即使其余节点永不恢复。",
        if_broken:
            "A majority is up, but no write completes."
            "运行的节点已足够，写入却仍无法完成。",
    }

    Quiet "L3" "quiet" {
        kind: Liveness, timing: AfterTheHeal, group: AtTheEnd, sections: [Paper("5.2")],
        title: "a healthy cluster is quiet" "正常的集群是安静的",
        violation: "did not go quiet after converging" "达成一致后没有安静下来",
        statement:
            "Once peers have converged, no elections start, and traffic is little more than heartbeats."
            "所有节点一致时，没有节点请求投票，除心跳外几乎不发送消息。",
        if_broken:
            "Peers start unnecessary elections or send redundant messages."
            "节点无缘无故地请求投票或发送消息。",
    }

    Undisturbed "L4" "undisturbed" {
        kind: Liveness, timing: AfterTheHeal, group: AtTheEnd, sections: [Thesis("9.6")],
        title: "a rejoining peer is not disruptive" "返回的节点不干扰集群",
        violation: "was disrupted by a rejoining peer" "被重新连上的节点干扰",
        statement:
            "With pre-vote, a disconnected peer rejoins without forcing the others into a new term."
            "使用预投票（pre-vote）时，被隔离的节点返回后不会提高任期。",
        if_broken:
            "A healthy leader is forced to step down."
            "正常工作的领导者被迫退位。",
    }
}
