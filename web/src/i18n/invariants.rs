//! Texts for each invariant: its name, its section of the paper, and the consequence of a
//! violation. The page calls invariants "rules". `evidence.rs` has the facts of a single violation.

use raft_sim::{Invariant, Violation};

use super::Citation::{self, Figure, File, Paper, Thesis};
use super::Lang;
use super::format::{Ms, say};

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct InvariantWords {
    pub id: &'static str,
    /// The rule in a few words.
    pub name: &'static str,
    pub says: &'static str,
    /// The sections that describe the invariant.
    pub section: &'static [Citation],
    /// The consequence of a violation.
    pub broken: &'static str,
}

#[derive(Clone, Debug, PartialEq, Eq)]
pub struct ViolationWords {
    /// One sentence that names the peer, the time and the broken rule.
    pub headline: String,
    pub before: String,
    /// The later fact, which contradicts `before`.
    pub now: String,
    pub entry: Option<String>,
}

/// The texts of one invariant. Each array holds the English and the Chinese text.
struct Words {
    section: &'static [Citation],
    name: [&'static str; 2],
    says: [&'static str; 2],
    broken: [&'static str; 2],
}

impl Lang {
    pub fn invariant(self, invariant: Invariant) -> InvariantWords {
        let Words { section, name, says, broken } = words(invariant);
        let pick = |[en, zh]: [&'static str; 2]| self.pick(en, zh);
        InvariantWords {
            id: invariant.id(),
            name: pick(name),
            says: pick(says),
            section,
            broken: pick(broken),
        }
    }

    /// The texts for a violation.
    pub fn violation(self, violation: &Violation) -> ViolationWords {
        let Violation { invariant, at_us, peer, entry, evidence, .. } = violation;
        let InvariantWords { id, name, .. } = self.invariant(*invariant);
        let at = Ms(*at_us);
        let headline = match peer {
            0 => say!(
                self,
                "A rule is broken at {at}: {name} ({id})",
                "{at} 时规则被破坏：{name}（{id}）"
            ),
            _ => say!(
                self,
                "Peer {peer} breaks a rule at {at}: {name} ({id})",
                "节点 {peer} 在 {at} 破坏了规则：{name}（{id}）"
            ),
        };
        let entry = entry.map(|id| self.at(id));
        let [before, now] = evidence.each_ref().map(|fact| self.evidence(fact));
        ViolationWords { headline, before, now, entry }
    }
}

fn words(invariant: Invariant) -> Words {
    use Invariant::*;
    match invariant {
        ElectionSafety | VoteOnce | LeaderCompleteness | LeaderAppendOnly => {
            of_elections(invariant)
        }
        LogMatching | CommitDurability | CommitRule | Truncation | LogOrder => of_logs(invariant),
        Membership | Monotonicity | Outbox | DiskMirror | Determinism => of_members(invariant),
        StateMachineSafety | SnapshotFidelity | ReadFreshness | ExactlyOnce
        | AcknowledgedWrites => of_store(invariant),
        _ => of_the_end(invariant),
    }
}

/// Returns the texts of the invariants about elections.
fn of_elections(invariant: Invariant) -> Words {
    match invariant {
        Invariant::ElectionSafety => Words {
            section: &[Paper("5.2")],
            name: ["one leader in a term", "一个任期一个领导者"],
            says: [
                "A term has at most one leader, however long the run is.",
                "无论运行多久，一个任期至多有一个领导者。",
            ],
            broken: [
                "Two leaders write different entries at the same place.",
                "两个领导者会在同一位置写入不同的条目。",
            ],
        },
        Invariant::VoteOnce => Words {
            section: &[Paper("5.2")],
            name: ["one vote in a term", "一个任期投一票"],
            says: [
                "A vote is saved before it is sent, and does not change within its term.",
                "选票先落盘再发出，在其任期内不再改变。",
            ],
            broken: [
                "A peer that votes twice can elect two leaders.",
                "投两次票的节点可能选出两个领导者。",
            ],
        },
        Invariant::LeaderCompleteness => Words {
            section: &[Paper("5.4")],
            name: ["a new leader has all that is committed", "新领导者拥有所有已提交的条目"],
            says: [
                "A leader has every entry that was committed in an earlier term.",
                "领导者拥有更早任期中所有已提交的条目。",
            ],
            broken: [
                "It overwrites what clients were told is done.",
                "它会覆盖已向客户端确认的写入。",
            ],
        },
        _ => Words {
            section: &[Paper("5.3")],
            name: ["a leader only adds to its log", "领导者只追加日志"],
            says: [
                "A leader never changes or deletes an entry of its own log.",
                "领导者从不修改或删除自己日志中的条目。",
            ],
            broken: [
                "Its followers hold copies of what it no longer has.",
                "跟随者保存的副本，领导者自己已经没有了。",
            ],
        },
    }
}

/// Returns the texts of the invariants about the log.
fn of_logs(invariant: Invariant) -> Words {
    match invariant {
        Invariant::LogMatching => Words {
            section: &[Paper("5.3")],
            name: ["same index and term, same log so far", "索引和任期相同，则之前的日志相同"],
            says: [
                "Entries with the same index and term are equal, and so are all entries before them.",
                "索引和任期都相同的条目内容相同，其之前的条目也都相同。",
            ],
            broken: [
                "Comparing one entry no longer shows whether two logs agree.",
                "比较一个条目不再能说明两份日志是否一致。",
            ],
        },
        Invariant::CommitDurability => Words {
            section: &[Paper("5.3"), Figure(2)],
            name: ["a majority has saved what is committed", "已提交的条目已在多数派落盘"],
            says: [
                "A committed entry is on the disks of a majority. While members change, of both majorities.",
                "已提交的条目在多数派的磁盘上；成员变更期间在新旧两个多数派的磁盘上。",
            ],
            broken: ["It can be lost although few peers crash.", "少数节点崩溃就可能丢失它。"],
        },
        Invariant::CommitRule => Words {
            section: &[Paper("5.4.2"), Figure(8)],
            name: ["a leader counts only copies of its own term", "领导者只统计当前任期条目的副本"],
            says: [
                "A leader commits by counting the copies of an entry of its own term. Older entries come along.",
                "领导者只通过统计当前任期条目的副本来提交，旧任期的条目随之提交。",
            ],
            broken: [
                "Another leader can still replace the older entry (figure 8).",
                "别的领导者仍可能覆盖那个旧条目（图 8）。",
            ],
        },
        Invariant::Truncation => Words {
            section: &[Paper("5.3"), Paper("5.4")],
            name: ["committed entries are never deleted", "已提交的条目从不被删除"],
            says: [
                "A committed entry is never cut off a log. Only a snapshot takes its place.",
                "已提交的条目从不从日志中截断，只会被快照取代。",
            ],
            broken: ["What was safe is gone from a log.", "本已安全的内容从某份日志中消失。"],
        },
        _ => Words {
            section: &[Figure(2)],
            name: ["a log is in order", "日志次序正确"],
            says: [
                "End of the snapshot ≤ applied ≤ committed ≤ end of the log. Terms never fall along a log.",
                "快照末尾 ≤ 已应用 ≤ 已提交 ≤ 日志末尾；日志中的任期也不减。",
            ],
            broken: [
                "A peer executes or commits what it does not have.",
                "节点会应用或提交它没有的条目。",
            ],
        },
    }
}

/// Returns the texts of the invariants about each peer and about membership.
fn of_members(invariant: Invariant) -> Words {
    match invariant {
        Invariant::Membership => Words {
            section: &[Paper("6"), Thesis("4.1")],
            name: ["old and new majorities share a peer", "新旧多数派有共同的节点"],
            says: [
                "Members change one step at a time, by committed entries. With several at once, both majorities must agree.",
                "成员通过已提交的条目逐步变更；一次变更多个时，新旧两个多数派都必须同意。",
            ],
            broken: ["Two groups can elect a leader each.", "两组节点可能各自选出一个领导者。"],
        },
        Invariant::Monotonicity => Words {
            section: &[Paper("5.1"), Figure(2)],
            name: ["a peer never goes back", "节点从不后退"],
            says: [
                "Its term and what a leader knows of others never fall. Here its commit index and applied index never fall either: TinyKV saves them, the paper does not.",
                "任期不后退，领导者所知的进度也不后退。这里提交和应用索引也不后退：TinyKV 保存它们，论文并不要求。",
            ],
            broken: [
                "It forgets what it has promised, or does things twice.",
                "它会忘记承诺过的事，或重复做已做过的事。",
            ],
        },
        Invariant::Outbox => Words {
            section: &[Figure(2), Thesis("3.8")],
            name: ["a peer says only what it has saved", "先落盘，后发送"],
            says: [
                "The term and the entries that a message speaks of are on disk before it leaves.",
                "消息提到的任期和条目已经落盘，消息才会发出。",
            ],
            broken: ["After a crash it does not keep its word.", "崩溃之后，它无法遵守说过的话。"],
        },
        Invariant::DiskMirror => Words {
            section: &[Figure(2)],
            name: ["a peer starts as it stopped", "节点从停止处继续"],
            says: [
                "A peer starts with exactly the term, vote and log that it has saved.",
                "节点启动时的任期、选票和日志，正是它已落盘的内容。",
            ],
            broken: [
                "After a restart it breaks promises of its own.",
                "重启之后，它会违背自己的承诺。",
            ],
        },
        _ => Words {
            section: &[File("docs/architecture.md")],
            name: ["the same run can be played again", "同一运行可以重放"],
            says: [
                "The same start and the same commands give the same run in every browser.",
                "同样的开始和同样的命令，在任何浏览器中都得到同样的运行。",
            ],
            broken: ["A bug that was found cannot be looked at again.", "发现的缺陷无法重现。"],
        },
    }
}

/// Returns the texts of the invariants about stores and clients.
fn of_store(invariant: Invariant) -> Words {
    match invariant {
        Invariant::StateMachineSafety => Words {
            section: &[Paper("5.4.3")],
            name: ["all stores execute the same commands", "所有存储执行相同的命令"],
            says: [
                "All peers apply the same committed entries, in order and once.",
                "所有节点按顺序、恰好一次地应用相同的已提交条目。",
            ],
            broken: [
                "The same question gets different answers from then on.",
                "从此以后，同一个读请求会得到不同的回答。",
            ],
        },
        Invariant::SnapshotFidelity => Words {
            section: &[Paper("7")],
            name: ["a snapshot is true", "快照如实"],
            says: [
                "A snapshot is the store after its last entry, and never takes a peer back.",
                "快照就是其最后一个条目之后的存储状态，且从不使节点后退。",
            ],
            broken: [
                "Peers that install it have another store than the rest.",
                "安装快照的节点，其存储与别人不同。",
            ],
        },
        Invariant::ReadFreshness => Words {
            section: &[Paper("8"), Thesis("6.4")],
            name: ["no read is too old", "不会读到旧值"],
            says: [
                "A read sees all that was confirmed or read before it was asked.",
                "读请求能看到在它发出之前已被确认或读到的一切。",
            ],
            broken: [
                "A client writes a value and reads an older one.",
                "客户端写入了新值，却读到旧值。",
            ],
        },
        Invariant::ExactlyOnce => Words {
            section: &[Paper("8"), Thesis("6.3")],
            name: ["each command is executed once", "每个命令只执行一次"],
            says: [
                "A command takes effect once. If it is asked again, it gets the same answer.",
                "命令只生效一次；重复请求得到相同的回答。",
            ],
            broken: [
                "A second try counts twice, or nobody answers it.",
                "重试的请求会生效两次，或得不到回答。",
            ],
        },
        _ => Words {
            section: &[Paper("5.4"), Paper("8")],
            name: ["a confirmed write stays", "已确认的写入不会丢失"],
            says: [
                "A write that was confirmed to its client is committed, and is never lost.",
                "向客户端确认过的写入已提交，且一直保留。",
            ],
            broken: [
                "A client was told \u{201c}done\u{201d}, and its write is gone.",
                "客户端被告知写入完成，写入却丢失了。",
            ],
        },
    }
}

/// Returns the texts of the invariants that are checked at the end of a run.
fn of_the_end(invariant: Invariant) -> Words {
    match invariant {
        Invariant::Linearizability => Words {
            section: &[Paper("8")],
            name: ["answers as if from one machine", "回答如同来自一台机器"],
            says: [
                "Each request takes effect at one moment between question and answer: the answers are linearizable.",
                "每个请求都在发出与回答之间的某一瞬间生效：回答是线性一致的（linearizable）。",
            ],
            broken: [
                "No order of the requests explains what clients saw.",
                "没有任何顺序能解释客户端看到的结果。",
            ],
        },
        Invariant::Convergence => Words {
            section: &[Paper("5.6")],
            name: ["once healed, all peers agree", "恢复之后，所有节点一致"],
            says: [
                "Soon after the last fault is gone all peers agree, and writes and reads succeed.",
                "最后一个故障消除后，所有节点很快一致，读写都能成功。",
            ],
            broken: [
                "Nothing is in its way, and the cluster does not recover.",
                "已没有任何障碍，集群仍不能恢复正常。",
            ],
        },
        Invariant::MajorityProgress => Words {
            section: &[Paper("5.6")],
            name: ["a majority is enough to go on", "多数派能继续工作"],
            says: [
                "The cluster goes on while a majority is there, even if the others never return.",
                "只要多数派还在，集群就能继续工作，即使其余节点永不恢复。",
            ],
            broken: [
                "Enough peers run, and still no write is done.",
                "运行的节点已足够，写入却仍无法完成。",
            ],
        },
        Invariant::Quiet => Words {
            section: &[Paper("5.2")],
            name: ["a healthy cluster is quiet", "正常的集群是安静的"],
            says: [
                "While all agree, nobody asks for votes, and little more than heartbeats is sent.",
                "所有节点一致时，没有节点请求投票，除心跳外几乎不发送消息。",
            ],
            broken: [
                "Peers ask for votes or send without need.",
                "节点无缘无故地请求投票或发送消息。",
            ],
        },
        _ => Words {
            section: &[Thesis("9.6")],
            name: ["a returning peer disturbs nobody", "返回的节点不干扰集群"],
            says: [
                "With pre-vote, a peer that was cut off returns without a new term.",
                "使用预投票（pre-vote）时，被隔离的节点返回后不会提高任期。",
            ],
            broken: [
                "A healthy leader has to step down without need.",
                "正常工作的领导者被迫退位。",
            ],
        },
    }
}
