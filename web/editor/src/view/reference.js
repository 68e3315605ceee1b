// The reference of the API. `docs/javascript.md` has the same in the manual.

import { say } from "./language.js";
import { messageTypes, requestFields } from "./messages.js";

/** @type {(names: string[]) => string} */
const listed = (names) => names.map((name) => `\`${name}\``).join(say(", ", "、"));

/** @returns {{ title: string, intro?: string, rows: [signature: string, text: string][] }[]} */
export const reference = () => [
  {
    title: say("What you write", "你要编写的部分"),
    intro: say(
      "Each peer runs your `class Peer extends Raft`. A method runs to its end before the next is called. There are no timers, promises or `async`. Add any fields and methods that you like; a crash loses them.",
      "每个节点都运行你的 `class Peer extends Raft`。一个方法执行完毕后，才会调用下一个。这里没有定时器、Promise 和 `async`。你可以随意添加字段和方法，崩溃时它们会丢失。",
    ),
    rows: [
      ["constructor()", say("Runs at the start, and after each crash. Call `super()` first.", "在启动时和每次崩溃后运行。请先调用 `super()`。")],
      ["onTick()", say("Runs every 50 ms. Count ticks for your timeouts. A store may have one, too.", "每 50 毫秒运行一次。通过数 tick 来实现超时。存储也可以有这个方法。")],
      ["onMessage(m)", say("A request or a reply has arrived. `m.from` is its sender.", "收到一个请求或回复。`m.from` 是发送者。")],
      ["onPropose(command)", say("A client wants this command in the log. Only a leader takes it.", "客户端希望把这条命令写入日志。只有领导者才接受它。")],
      ["onCompact(index, data)", say("The service offers `data`, its snapshot after the entry `index`.", "服务提供了快照 `data`，即应用条目 `index` 之后的状态。")],
    ],
  },
  {
    title: say("State", "状态"),
    intro: say("The picture and the checks see these fields. Assign to them as usual.", "图示和检查都能看到这些字段。像平常一样给它们赋值即可。"),
    rows: [
      ["this.id", say("The number of this peer, from 1.", "本节点的编号，从 1 开始。")],
      ["this.others", say("The numbers of the other peers, as an array. A cluster has 3, 4 or 5 peers.", "其他节点的编号组成的数组。集群有 3、4 或 5 个节点。")],
      ["this.currentTerm", say("Begins at 0.", "从 0 开始。")],
      ["this.votedFor", say("A peer's number, or `null`.", "某个节点的编号，或 `null`。")],
      ["this.role", say('`"follower"`, `"candidate"` or `"leader"`. Each start is as a follower.', '`"follower"`、`"candidate"` 或 `"leader"`。每次启动时都是跟随者。')],
      ["this.commitIndex", say("0 at each start. `lastApplied`, `nextIndex` and `matchIndex` are yours to add.", "每次启动时为 0。`lastApplied`、`nextIndex` 和 `matchIndex` 需要你自己添加。")],
      ["this.log", say("The log. It is no array: use the methods below.", "日志。它不是数组，请使用下面的方法。")],
    ],
  },
  {
    title: say("Actions", "操作"),
    rows: [
      ["this.send(to, message)", say("Sends a copy. It may be lost, late or doubled. It returns nothing: a reply is another message.", "发送消息的副本。消息可能丢失、迟到或重复。此方法没有返回值：回复是另一条消息。")],
      ["this.apply(index, command)", say("Gives a committed command to the service. Apply each index once, in order; after a restart, begin again.", "把已提交的命令交给服务。每个索引按顺序应用一次；重启后从头再来。")],
      ["this.save()", say("Writes `currentTerm`, `votedFor` and the log with its snapshot to the disk, and then goes on. Before stage 7 this happens by itself.", "把 `currentTerm`、`votedFor` 和日志（连同快照）写入磁盘，然后继续执行。第 7 阶段之前会自动保存。")],
      ["this.applySnapshot(index, data)", say("Replaces the state of the service by a snapshot. The next entry to apply is `index + 1`.", "用快照替换服务的状态。下一个要应用的条目是 `index + 1`。")],
      ["console.log(…)", say("Shows at its line when you step through a run, and under History, Events.", "逐步查看运行时显示在对应的代码行旁，也会出现在“历史”的“事件”中。")],
      ["Math.random()", say("Comes from the run's seed, so each run can be repeated.", "由本次运行的种子决定，因此每次运行都可以复现。")],
    ],
  },
  {
    title: say("The log", "日志"),
    intro: say("Indexes count from 1, as in the paper. An entry is `{ term, command }`, with any further fields of plain data. It cannot be changed.", "与论文一样，索引从 1 开始。条目的形式是 `{ term, command }`，还可以带有其他普通数据字段。条目不能修改。"),
    rows: [
      ["this.log.lastIndex", say("0 in an empty log.", "日志为空时是 0。")],
      ["this.log.lastTerm", say("0 in an empty log.", "日志为空时是 0。")],
      ["this.log.at(index)", say("The entry. It is an error if the log does not have it.", "返回该条目。日志中没有它时会报错。")],
      ["this.log.termAt(index)", say("The entry's term. It also works for 0, and for `base`. Beyond `lastIndex` it is an error.", "返回该条目的任期。对 0 和 `base` 也有效。超过 `lastIndex` 时会报错。")],
      ["this.log.after(index, most?)", say("An array of the entries from `index + 1` on.", "返回从 `index + 1` 开始的条目数组。")],
      ["this.log.append(...entries)", say("Adds entries at the end.", "在末尾添加条目。")],
      ["this.log.cutAfter(index)", say("Removes the entries from `index + 1` on.", "删除从 `index + 1` 开始的条目。")],
      ["this.log.compact(index, term, data)", say("Replaces the entries up to `index` by the snapshot `data`. `index` may be beyond the end. Later entries stay, so cut them first if they conflict.", "用快照 `data` 替换直到 `index` 的条目。`index` 可以超出日志末尾。之后的条目会保留，如有冲突请先删除。")],
      ["this.log.base", say("The last index in the snapshot; 0 without one.", "快照中的最后一个索引；没有快照时是 0。")],
      ["this.log.baseTerm", say("The term of that entry.", "该条目的任期。")],
      ["this.log.snapshot", say("The snapshot's `data`.", "快照的 `data`。")],
    ],
  },
  {
    title: say("Messages", "消息"),
    intro: say(
      'A message is an object with `type`, `term` and the fields of figures 2 and 13, such as `{ type: "RequestVoteReply", term: 3, voteGranted: true }`. You may add fields and types of your own. The checks also know PreVote and Heartbeat, with their replies.',
      '消息是一个对象，包含 `type`、`term` 以及图 2 和图 13 中的字段，例如 `{ type: "RequestVoteReply", term: 3, voteGranted: true }`。你可以添加自己的字段和类型。检查也认识 PreVote、Heartbeat 及它们的回复。',
    ),
    rows: Object.entries(messageTypes()).map(([type, { text, fields }]) => [type, `${listed(Object.keys(fields))}${say(". ", "。")}${text}`]),
  },
  {
    title: say("The store", "存储"),
    intro: say(
      `From stage 9 on, each peer also runs your \`class Store extends Service\`. A request has ${listed(Object.keys(requestFields()))}. A client has one at a time, and tries the next peer after a refusal or 1.5 s.`,
      `从第 9 阶段起，每个节点还会运行你的 \`class Store extends Service\`。请求包含 ${listed(Object.keys(requestFields()))}。客户端同一时间只有一个请求；被拒绝或等待 1.5 秒后，它会尝试下一个节点。`,
    ),
    rows: [
      ["onRequest(request)", say('A client asks this peer. `op` is `"get"`, `"put"` or `"append"`. `seq` counts the requests of `client`, and a retry keeps it.', '客户端向本节点发来请求。`op` 是 `"get"`、`"put"` 或 `"append"`。`seq` 是 `client` 的请求序号，重试时不变。')],
      ["onApply(index, command)", say("Your Raft has called `this.apply`. The command of an empty entry is `null`.", "你的 Raft 调用了 `this.apply`。空条目的命令是 `null`。")],
      ["takeSnapshot()", say("Returns the whole state as a text, which `onCompact` gets as `data`.", "以文本形式返回全部状态，`onCompact` 会把它作为 `data` 收到。")],
      ["onSnapshot(index, data)", say("Your Raft has called `this.applySnapshot`.", "你的 Raft 调用了 `this.applySnapshot`。")],
      ["this.raft", say("This peer's `Peer`. Call `this.raft.onPropose(command)` with a text or a plain object, or any method of your own. It may keep a function of yours, and call it later.", "本节点的 `Peer`。可以用文本或普通对象调用 `this.raft.onPropose(command)`，也可以调用你自己的任何方法。它也可以保存你的函数，稍后再调用。")],
      ["this.reply(request, value?)", say("Replies to the request with this `client` and `seq`, if it waits at this peer. Otherwise it does nothing. `value` is what a get has read.", "如果具有这个 `client` 和 `seq` 的请求正在本节点等待，就回复它，否则什么也不做。`value` 是 get 读到的值。")],
      ["this.refuse(request)", say("Sends the client on to the next peer.", "让客户端去尝试下一个节点。")],
    ],
  },
  {
    title: say("Keys", "快捷键"),
    rows: [
      ["Ctrl+Enter", say("Runs the checks, or replays live play with your edits.", "运行检查，或用你的修改重放实时运行。")],
      ["F8", say("Visits the marked lines; with Shift, backwards.", "依次跳到有标记的行；按住 Shift 则反向。")],
      ["Ctrl+F", say("Finds and replaces.", "查找和替换。")],
      ["Escape, Tab", say("Leaves the code. Then Space plays, and ← and → step through the run.", "离开代码区。之后可用空格键播放，用 ← 和 → 逐步查看。")],
    ],
  },
];
