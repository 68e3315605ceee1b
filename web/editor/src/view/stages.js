// The tasks of the stages, and the titles of their checks. The simulator says which checks a stage
// has.

import { say } from "./language.js";

/**
 * @typedef {object} Stage
 * @property {string} name
 * @property {string} goal
 * @property {string[]} steps
 * @property {string} sections The parts of the paper to read.
 * @property {number} [figure] The figure of the paper, unless it is figure 2.
 */

/** @returns {Stage[]} */
export const stages = () => [
  {
    name: say("Elect", "选举"),
    goal: say("elect a leader", "选出领导者"),
    steps: say(
      [
        "When the timer runs out, become a candidate: begin a new term, vote for yourself, draw a new timeout, and send RequestVote to the others.",
        "Adopt the newer term of a request, as a follower without a vote. Grant one vote a term, and none for an older term. A granted vote resets your timer.",
        "Lead once a majority has voted for you in this term. A reply may arrive twice.",
      ],
      [
        "计时器到期时成为候选人：开始新任期，给自己投票，重新随机一个超时时间，并向其他节点发送 RequestVote。",
        "请求的任期更新时，采用该任期，成为尚未投票的跟随者。每个任期只投一票，不给旧任期投票。投出选票后重置计时器。",
        "在本任期得到多数节点的选票后成为领导者。同一个回复可能到达两次。",
      ],
    ),
    sections: "§5.2",
  },
  {
    name: say("Heartbeats", "心跳"),
    goal: say("keep the leader", "保持领导地位"),
    steps: say(
      [
        "A leader sends AppendEntries without entries at once, and then every second tick. For now, `type` and `term` are enough.",
        "A peer that gets one of its term is a follower, keeps its vote, and resets its timer. It sends an AppendEntriesReply with `success: true`.",
      ],
      [
        "领导者当选后立即发送不含条目的 AppendEntries，之后每两个 tick 发送一次。目前只需要 `type` 和 `term`。",
        "收到本任期 AppendEntries 的节点成为跟随者，保留自己的投票，并重置计时器。它发送带 `success: true` 的 AppendEntriesReply。",
      ],
    ),
    sections: "§5.2",
  },
  {
    name: say("Terms", "任期"),
    goal: say("respect terms", "遵守任期"),
    steps: say(
      [
        "Any message with a newer term, also a reply, makes you a follower of that term, without a vote.",
        "A message with an older term counts for nothing and resets no timer. If it is a request, refuse it, so that its sender learns your term.",
      ],
      [
        "任何任期更新的消息（包括回复）都会让你成为该任期的跟随者，且尚未投票。",
        "任期更旧的消息一律无效，也不会重置计时器。如果它是请求，就拒绝它，让发送者得知你的任期。",
      ],
    ),
    sections: "§5.1",
  },
  {
    name: say("Replicate", "复制"),
    goal: say("replicate commands", "复制命令"),
    steps: say(
      [
        "In `onPropose`, a leader appends the command. Each AppendEntries now has the entries from the follower's `nextIndex` on.",
        "A follower obeys the five rules for AppendEntries. Its reply has `matchIndex`, the last index that the request covered.",
        "The leader commits what a majority has stored. Every peer calls `this.apply` for each committed entry, in order.",
      ],
      [
        "领导者在 `onPropose` 中追加命令，每个 AppendEntries 都带上从该跟随者的 `nextIndex` 开始的条目。",
        "跟随者遵守 AppendEntries 的五条规则。回复中带上 `matchIndex`，即该请求覆盖的最后一个索引。",
        "领导者提交多数节点已存储的条目。每个节点按顺序对已提交的条目调用 `this.apply`。",
      ],
    ),
    sections: "§5.3",
  },
  {
    name: say("Repair logs", "修复日志"),
    goal: say("repair logs", "修复日志"),
    steps: say(
      [
        "When a follower refuses an append, lower its `nextIndex` and try again, until the logs match.",
        "RequestVote now has `lastLogIndex` and `lastLogTerm`. Vote only for a log that is at least as up to date as yours: compare the last terms first, and then the lengths.",
      ],
      [
        "跟随者拒绝追加时，减小它的 `nextIndex` 并重试，直到两份日志吻合。",
        "RequestVote 现在带上 `lastLogIndex` 和 `lastLogTerm`。只给日志至少和你一样新的候选人投票：先比较最后一个条目的任期，再比较日志长度。",
      ],
    ),
    sections: "§5.3, §5.4.1",
  },
  {
    name: say("Commit safely", "安全提交"),
    goal: say("commit safely", "安全地提交"),
    steps: say(
      [
        "An entry of an older term can be overwritten even if a majority has it. Count copies only for entries of your own term; earlier ones are committed with them.",
        "A new leader knows nothing about its followers, also if it has led before.",
      ],
      [
        "旧任期的条目即使已存于多数节点，也可能被覆盖。只为本任期的条目统计副本数；更早的条目随之一起提交。",
        "新领导者对跟随者一无所知，即使它以前当过领导者。",
      ],
    ),
    sections: "§5.4.2",
    figure: 8,
  },
  {
    name: say("Crashes", "崩溃"),
    goal: say("survive a crash", "挺过崩溃"),
    steps: say(
      [
        "So far, your state was saved for you. From now on, only `this.save()` writes to the disk.",
        "Save the term, the vote and the log before you send a message that depends on them, and before you count your own copy.",
      ],
      [
        "到目前为止，状态都是自动保存的。从现在起，只有 `this.save()` 会写入磁盘。",
        "在发送依赖任期、投票或日志的消息之前，以及在把自己的副本计入多数之前，先保存它们。",
      ],
    ),
    sections: "§5.3, §5.5",
  },
  {
    name: say("Snapshots", "快照"),
    goal: say("take snapshots", "使用快照"),
    steps: say(
      [
        "In `onCompact`, compact the log and save. At a start, apply the saved snapshot.",
        "Send InstallSnapshot to a follower that needs entries up to `this.log.base`. It compacts, saves and applies, unless it has committed that far.",
        "A late append may begin inside your snapshot.",
      ],
      [
        "在 `onCompact` 中压缩日志并保存。启动时，应用已保存的快照。",
        "如果跟随者需要 `this.log.base` 及之前的条目，就发送 InstallSnapshot。跟随者压缩日志、保存并应用快照，除非它已经提交到了那里。",
        "迟到的追加请求可能从你的快照内部开始。",
      ],
    ),
    sections: "§7",
    figure: 13,
  },
];

/** @type {Record<string, [en: string, zh: string]>} */
const TITLES = {
  "first-election": ["The first election, without faults", "第一次选举，没有故障"],
  "lost-votes": ["The votes of the first election are lost", "第一次选举的选票丢失"],
  "two-candidates": ["Two candidates ask the same voter", "两个候选人向同一个节点拉票"],
  "split-network": ["Five peers are split into two and three", "五个节点被分成两个和三个"],
  "doubled-vote": ["In a split network, each vote arrives twice", "网络分区时，每张选票到达两次"],
  "changing-voters": ["In each term, another peer votes for a candidate", "每个任期都是另一个节点给候选人投票"],
  quiet: ["The leader stays for 20 quiet seconds", "平静的 20 秒内领导者不变"],
  "leader-crashes": ["The leader crashes", "领导者崩溃"],
  "late-candidate": ["A rival asks for a vote after a heartbeat", "心跳之后，另一个候选人来拉票"],
  "late-vote": ["A vote arrives in a later term", "选票在之后的任期才到达"],
  "deposed-leader": ["An old leader hears only replies", "旧领导者只能收到回复"],
  "deaf-leader": ["An old leader hears nothing, and keeps sending", "旧领导者收不到消息，却一直在发送"],
  "first-commands": ["The first commands, without faults", "最初的几条命令，没有故障"],
  "last-command": ["No further command follows the last", "最后一条命令之后再无命令"],
  "follower-returns": ["A follower misses entries", "跟随者错过了一些条目"],
  "no-majority": ["Three of five peers are down", "五个节点中有三个宕机"],
  "late-append": ["An append arrives after a newer one", "追加请求晚于更新的请求到达"],
  "late-answer": ["A reply arrives when the log has grown", "回复到达时日志已经变长"],
  "follower-behind": ["A new leader meets a short log", "新领导者遇到较短的日志"],
  "longer-follower": ["A heartbeat meets a longer log", "心跳遇到更长的日志"],
  "stale-candidate": ["The longest log lacks a committed entry", "最长的日志缺少一个已提交的条目"],
  "old-leader-returns": ["An old leader returns with wrong entries", "旧领导者带着错误的条目归来"],
  "stale-tail": ["A follower's log begins right and ends wrong", "跟随者的日志开头正确、结尾错误"],
  "old-entries": ["A new leader replicates entries of an older term", "新领导者复制旧任期的条目"],
  "answer-of-old-term": ["A reply arrives when its leader leads again", "回复到达时，领导者已再次当选"],
  "random-faults": ["Runs with random faults", "带随机故障的运行"],
  "crash-after-request": ["A candidate crashes right after asking", "候选人拉票后立即崩溃"],
  "crash-after-vote": ["A voter crashes right after voting", "节点投票后立即崩溃"],
  "voter-restarts": ["A voter restarts between two requests", "节点在两次拉票之间重启"],
  "crash-after-append": ["A follower crashes right after its reply", "跟随者回复后立即崩溃"],
  "leader-restarts": ["A leader restarts, and the only other copy is down", "领导者重启，而唯一的另一份副本已宕机"],
  "all-restart": ["All peers restart after a commit", "提交之后所有节点重启"],
  "random-crashes": ["Runs with random faults and crashes", "带随机故障和崩溃的运行"],
  "snapshot-install": ["A follower needs a snapshot", "跟随者需要快照"],
  "snapshot-restart": ["All peers take a snapshot, and restart", "所有节点生成快照后重启"],
  "install-restart": ["A follower restarts right after a snapshot", "跟随者安装快照后立即重启"],
  "snapshot-passed-on": ["A peer passes on a snapshot that it got", "节点转发它收到的快照"],
  "late-snapshot": ["A snapshot arrives after later entries", "快照晚于后续条目到达"],
  "overtaken-snapshot": ["A snapshot arrives after a newer one", "快照晚于更新的快照到达"],
  "late-snapshot-answer": ["The reply to a snapshot is late", "对快照的回复迟到"],
  "snapshot-over-tail": ["A snapshot ends amid wrong entries", "快照止于一段错误条目的中间"],
  "snapshot-before-tail": ["A snapshot ends before confirmed entries", "快照止于已确认的条目之前"],
  "append-below-snapshot": ["An append begins inside a snapshot", "追加请求从快照内部开始"],
  "snapshot-lost": ["A snapshot is lost, and then a reply", "快照丢失，随后回复也丢失"],
  "random-snapshots": ["Runs with random faults and snapshots", "带随机故障和快照的运行"],
};

/** @param {string} check */
export const titleOf = (check) => (TITLES[check] ? say(...TITLES[check]) : check);
