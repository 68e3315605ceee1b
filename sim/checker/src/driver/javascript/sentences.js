// What a student is told of each kind of mistake, in English and in Chinese.

/** @satisfies {Record<string, (...values: any[]) => [string, string]>} */
export const SENTENCES = {
  // Errors of JavaScript.
  syntax: (reason) => [
    `Syntax error: ${reason}. A bracket or a comma may be missing here or on an earlier line.`,
    `JavaScript 无法读懂这里：${reason}。这里或前面可能少了括号或逗号。`,
  ],
  full_width: (sign, ascii) => [
    `Syntax error: this line has the full-width character ${sign}. Replace it by ${ascii}, and switch your input method to English punctuation.`,
    `这一行有全角字符 ${sign}，JavaScript 无法读懂。请把它换成半角的 ${ascii}，并把输入法切换到英文标点。`,
  ],
  module: () => [
    "Modules are not supported. Remove `import`, `export`, `require` and `module.exports`: the checks find `class Peer` by name.",
    "这里没有模块。请去掉 `import`、`export`、`require` 和 `module.exports`：检查会按名字找到 `class Peer`。",
  ],
  read_only: () => [
    "This line modifies a read-only value: an entry, a command, `this.others` or `this.raft`. Make a copy, such as `{ ...entry }`.",
    "这一行修改了只读的内容：条目、命令、`this.others` 或 `this.raft`。请先复制一份，例如 `{ ...entry }`。",
  ],
  exception: (what) => [`This line threw an error: ${what}`, `这一行抛出了错误：${what}`],
  unknown_name: (name) => [
    `\`${name}\` is not defined. Declare it with \`let\` or \`const\`, or write \`this.${name}\` for a field.`,
    `没有名为 \`${name}\` 的变量。请用 \`let\` 或 \`const\` 声明；如果是字段，请写 \`this.${name}\`。`,
  ],
  no_this: (name) => [
    `\`${name}\` is not defined. Write \`this.${name}\`.`,
    `没有名为 \`${name}\` 的变量。请写 \`this.${name}\`。`,
  ],
  no_function: () => [
    "This line calls something that is not a function. Is the name misspelt, or is the method not implemented yet?",
    "这一行调用的不是函数。是名字拼错了，还是这个方法还没有写？",
  ],
  no_fields: () => [
    "This line reads the fields of a value that is `undefined` or `null`, such as the command of an empty entry.",
    "这一行读取了 `undefined` 或 `null` 的字段，例如空条目的命令。",
  ],
  no_object: (name) => [
    `This line accesses \`${name}\` on a value that is \`undefined\` or \`null\`. A field has no value until you set it, and your own fields are lost in a crash.`,
    `这一行使用了 \`undefined\` 或 \`null\` 的 \`${name}\`。字段在赋值之前没有值，而且你自己的字段会在崩溃时丢失。`,
  ],

  // Limits.
  endless: () => [
    "This code did not finish within two million steps and was stopped. Is there an infinite loop? A handler must return: time passes only between handlers.",
    "这里的代码运行了两百万步仍未结束，已被终止。是否有循环永不结束？处理函数必须返回：时间只在两次调用之间流逝。",
  ],
  recursion: () => [
    "Infinite recursion: these method calls never return.",
    "这里的方法在无休止地互相调用。",
  ],
  memory: () => [
    "Your peers exceeded the memory limit of 64 MB. Is an array or a string growing without bound?",
    "你的节点用完了 64 MB 内存。是否有数组或字符串在无限增长？",
  ],
  busy: (most) => [
    `A single handler call produced more than ${most} state changes and messages. Is there an infinite loop?`,
    `一次处理中的修改和消息超过了 ${most} 次。是否有循环永不结束？`,
  ],
  flood: (most) => [
    `Your peers sent more than ${most} messages in one second. Does every reply immediately trigger a new request, even when nothing has changed? If so, each heartbeat starts another endless request-reply loop.`,
    `你的节点在一秒内发送了超过 ${most} 条消息。是否每个回复都会立刻引发新的请求，即使什么都没有改变？那样的话，每次心跳都会多出一轮永不结束的往返。`,
  ],
  outside: (name) => [
    `\`${name}\` is not available. A peer can perform I/O only through \`this.send\`, \`this.save\` and \`this.apply\`.`,
    `这里没有 \`${name}\`。节点只能通过 \`this.send\`、\`this.save\` 和 \`this.apply\` 与外界联系。`,
  ],
  timer: (name) => [
    `\`${name}\` is not available. \`onTick\` is called every 50 ms: use it to decrement a counter.`,
    `这里没有 \`${name}\`。\`onTick\` 每 50 ms 被调用一次：请在那里对一个数字倒数。`,
  ],
  async: () => [
    "A method cannot be `async`. `this.send` returns immediately, and the reply arrives later, in `onMessage`.",
    "方法不能是 `async` 的。`this.send` 会立刻返回，回复稍后才到达 `onMessage`。",
  ],

  // The class.
  no_class: () => [
    "The code must define `class Peer extends Raft`.",
    "代码必须定义 `class Peer extends Raft`。",
  ],
  no_super: () => [
    "The constructor must begin with `super();`.",
    "构造函数必须以 `super();` 开头。",
  ],
  no_handler: (name) => [
    `The class must define a method named exactly \`${name}\`.`,
    `类中需要有方法 \`${name}\`，拼写必须完全一致。`,
  ],
  own_peer: () => [
    "Do not create peers yourself. The simulator calls `new Peer()` on every start and restart.",
    "请不要自己创建节点。模拟器会在每次启动时调用 `new Peer()`。",
  ],
  own_method: (name, given) => [
    `\`${name}\` is already defined by \`${given}\`. Rename your method.`,
    `\`${name}\` 是 \`${given}\` 提供的方法。请给你的方法换个名字。`,
  ],
  own_role: (name) => [
    `The cluster view and the invariant checks ignore \`${name}\`. Store the role in \`this.role\`.`,
    `画面和不变式检查看不到 \`${name}\`。请把角色保存在 \`this.role\` 中。`,
  ],
  class_field: () => [
    "Do not declare this field: `Raft` already defines it, and initialises it or restores it from disk.",
    "请不要声明这个字段：`Raft` 已经提供了它，其值是初始值或来自磁盘。",
  ],
  given: (name) => [
    `\`this.${name}\` is provided for you and cannot be reassigned.`,
    `\`this.${name}\` 是提供给你的，不能替换。`,
  ],
  returned: (what) => [
    `\`onMessage\` returned ${what}, but its return value is ignored. Send a reply with \`this.send(m.from, reply)\`.`,
    `\`onMessage\` 返回了 ${what}，但返回值不会发给任何人。请用 \`this.send(m.from, reply)\` 发送回复。`,
  ],

  // The state.
  count: (name, value) => [
    `\`${name}\` must be a non-negative integer, not ${value}. Was it computed from a missing field?`,
    `\`${name}\` 必须是不小于 0 的整数，不能是 ${value}。它所依据的字段是否缺失？`,
  ],
  role: (name, value) => [
    `\`${name}\` must be "follower", "candidate" or "leader", not ${value}.`,
    `\`${name}\` 必须是 "follower"、"candidate" 或 "leader"，不能是 ${value}。`,
  ],
  vote: (name, value) => [
    `\`${name}\` must be a peer id or \`null\`, not ${value}. The sender of a message is \`m.from\`.`,
    `\`${name}\` 必须是节点的 id 或 \`null\`，不能是 ${value}。消息的发送者是 \`m.from\`。`,
  ],
  commit_beyond: (commit, last) => [
    `\`commitIndex\` is now ${commit}, but the log ends at ${last}. A follower must not commit past the last entry covered by the AppendEntries.`,
    `\`commitIndex\` 现在是 ${commit}，但日志只到 ${last}。跟随者最多只能提交到这个 AppendEntries 所覆盖的最后一个条目。`,
  ],
  apply: (index, command) => [
    `\`this.apply\` expects an index (starting at 1) and the entry's command, but got ${index} and ${command}. Write \`this.apply(i, this.log.at(i).command)\`.`,
    `\`this.apply\` 需要从 1 开始的索引和条目的命令，收到的却是 ${index} 和 ${command}。请写 \`this.apply(i, this.log.at(i).command)\`。`,
  ],
  not_committed: (index, commit) => [
    `This line applied entry ${index}, but \`commitIndex\` is ${commit}. Only committed entries may be applied.`,
    `这一行应用了条目 ${index}，但 \`commitIndex\` 是 ${commit}。只有已提交的条目才能应用。`,
  ],

  own_copy: (index) => [
    `This line commits entry ${index} by counting the leader's own copy, which has not been persisted. A crash now would leave the entry on a minority. Call \`this.save()\` before counting it.`,
    `这一行提交了条目 ${index}，并把领导者自己尚未保存的副本计算在内。此时若崩溃，该条目就只存在于少数节点上。请先调用 \`this.save()\` 再计数。`,
  ],

  // The log.
  no_array: (name) => [
    `\`this.log\` is not an array and has no property ${name}. Available: \`lastIndex\`, \`lastTerm\`, \`at(i)\`, \`termAt(i)\`, \`after(i)\`, \`append(entry)\` and \`cutAfter(i)\`.`,
    `\`this.log\` 不是数组，没有 ${name}。它有 \`lastIndex\`、\`lastTerm\`、\`at(i)\`、\`termAt(i)\`、\`after(i)\`、\`append(entry)\` 和 \`cutAfter(i)\`。`,
  ],
  index: (value) => [
    `A log index must be an integer, not ${value}. Was it computed from a missing or uninitialised field?`,
    `日志的索引必须是整数，这里却是 ${value}。它所依据的字段是否缺失，或者还没有赋值？`,
  ],
  index_beyond: (index, last) => [
    `There is no entry ${index}: the log ends at ${last}. Compare the index with \`this.log.lastIndex\` first.`,
    `没有条目 ${index}：日志只到 ${last}。请先把索引和 \`this.log.lastIndex\` 比较。`,
  ],
  index_below: (index) => [
    `There is no entry ${index}: the first entry has index 1. \`termAt(0)\` is 0, and \`nextIndex\` must be at least 1.`,
    `没有条目 ${index}：第一个条目的索引是 1。\`termAt(0)\` 是 0，\`nextIndex\` 不能小于 1。`,
  ],
  index_replaced: (index, base) => [
    `Entry ${index} has been compacted: the snapshot covers the log up to ${base}. Compare the index with \`this.log.base\` first. On startup and after installing a snapshot, set \`lastApplied\` to \`this.log.base\`.`,
    `条目 ${index} 已不存在：快照取代了直到 ${base} 的日志。请先把索引和 \`this.log.base\` 比较。启动后以及安装快照后，\`lastApplied\` 都必须在那里。`,
  ],
  entry: (value) => [
    `An entry must be \`{ term, command }\`, where the command is \`null\` or the string passed to \`onPropose\`. Found ${value}.`,
    `条目的形式是 \`{ term, command }\`，其中命令是 \`onPropose\` 收到的文本或 \`null\`。这里却是 ${value}。`,
  ],
  no_data: (name) => [
    `The field ${name} cannot be persisted or sent. An entry may contain strings, numbers, arrays and plain objects, but not a Set, Map, function or \`NaN\`.`,
    `字段 ${name} 既不能保存也不能发送。条目可以包含文本、数字、数组和普通对象，但不能包含 Set、Map、函数或 \`NaN\`。`,
  ],
  entry_list: () => [
    "`append` takes entries, not an array. Write `this.log.append(...entries)`.",
    "`append` 接受的是条目，不是数组。请写 `this.log.append(...entries)`。",
  ],
  compact: (index, term) => [
    `\`compact\` takes the snapshot's last index, the term of that entry, and the data. The first two arguments were ${index} and ${term}.`,
    `\`compact\` 需要快照的最后索引、该条目的任期和数据。前两个参数却是 ${index} 和 ${term}。`,
  ],
  old_snapshot: (index, base) => [
    `This snapshot ends at ${index}, but the current snapshot already covers up to ${base}. Snapshots can arrive late, so ignore stale ones.`,
    `这个快照只到 ${index}，而日志已有的快照已经到了 ${base}。快照可能迟到：没有带来新内容的快照应当忽略。`,
  ],
  snapshot_term: (index, right, wrong) => [
    `Entry ${index} has term ${right}, but the snapshot ending at that entry was given term ${wrong}. Later AppendEntries and RequestVote RPCs are checked against that term: use \`this.log.termAt(index)\`.`,
    `条目 ${index} 的任期是 ${right}，而以它结尾的快照却被标成任期 ${wrong}。之后的追加和投票都要与这个任期比较：请使用 \`this.log.termAt(index)\`。`,
  ],
  snapshot_data: (index, data) => [
    `${data} is not the snapshot data for index ${index}. Pass the data that came with this index, from \`onCompact\`, InstallSnapshot or \`this.log.snapshot\`.`,
    `${data} 不是截至 ${index} 的快照数据。请原样传递与该索引一起得到的数据，它来自 \`onCompact\`、InstallSnapshot 或 \`this.log.snapshot\`。`,
  ],

  // Messages.
  receiver: (to) => [
    `\`this.send(to, message)\` expects one of the ids in \`this.others\`, but got ${to}. Loop over them with \`for (const to of this.others)\`, and reply to \`m.from\`.`,
    `\`this.send(to, message)\` 需要 \`this.others\` 中的某个 id，收到的却是 ${to}。请用 \`for (const to of this.others)\` 遍历，回复则发给 \`m.from\`。`,
  ],
  message: (value) => [
    `A message must be an object with a \`type\` and a \`term\`. Found ${value}.`,
    `消息是带有 \`type\` 和 \`term\` 的对象。这里却是 ${value}。`,
  ],
  message_type: (type, known) => [
    `Unknown message type ${type}. Available: ${known}, plus PreVote, Heartbeat and their replies.`,
    `检查不认识类型 ${type}。它们认识的是 ${known}，以及 PreVote、Heartbeat 和它们的回复。`,
  ],
  field_number: (type, name, value) => [
    `${type} requires \`${name}\` to be a non-negative integer. Found ${value}.`,
    `${type} 需要 \`${name}\`，它是不小于 0 的整数。这里却是 ${value}。`,
  ],
  field_boolean: (type, name, value) => [
    `${type} requires \`${name}\` to be \`true\` or \`false\`. Found ${value}.`,
    `${type} 需要 \`${name}\`，它是 \`true\` 或 \`false\`。这里却是 ${value}。`,
  ],
  field_array: (type, name, value) => [
    `${type} requires \`${name}\` to be an array (possibly empty). Found ${value}.`,
    `${type} 需要 \`${name}\`，它是数组，可以为空。这里却是 ${value}。`,
  ],
  field_data: (type, name, value) => [
    `${type} requires \`${name}\` to be \`this.log.snapshot\`. Found ${value}.`,
    `${type} 需要 \`${name}\`，即 \`this.log.snapshot\`。这里却是 ${value}。`,
  ],
  match_too_far: (index, covered) => [
    `This reply acknowledges the log up to ${index}, but the leader's requests covered it only up to ${covered}. Later entries may differ from the leader's: \`matchIndex\` is \`prevLogIndex\` plus the number of entries, or a snapshot's last index.`,
    `这个回复确认了直到 ${index} 的日志，但领导者的请求只覆盖到 ${covered}。后面的条目可能与领导者的不同：\`matchIndex\` 应是 \`prevLogIndex\` 加上条目的数量，或快照的最后一个索引。`,
  ],
  match_index: (value) => [
    `A successful AppendEntriesReply must include \`matchIndex\`, the last index that the request covered: a delayed reply has to identify what it acknowledges. Found ${value}.`,
    `成功的 AppendEntriesReply 需要 \`matchIndex\`，即该请求覆盖的最后一个索引：迟到的回复必须说明它确认了什么。这里却是 ${value}。`,
  ],

  // The store.
  no_store: () => [
    "From stage 9 on, the code must define `class Store extends Service`.",
    "从第 9 阶段起，代码必须定义 `class Store extends Service`。",
  ],
  own_store: () => [
    "Do not create stores yourself. From stage 9 on, the simulator calls `new Store()` on every start and restart.",
    "请不要自己创建存储。从第 9 阶段起，模拟器会在每次启动时调用 `new Store()`。",
  ],
  request: (value) => [
    `\`reply\` and \`refuse\` take a request, or any object with its \`client\` and \`seq\`. Found ${value}.`,
    `\`reply\` 和 \`refuse\` 需要一个请求，或任何带有其 \`client\` 和 \`seq\` 的对象。这里收到的却是 ${value}。`,
  ],
  read_value: (value) => [
    `The reply to a get must be the key's value as a string, or \`undefined\` if the key is missing. Found ${value}.`,
    `对 get 的回复是该键的文本；键不存在时是 \`undefined\`。这里却是 ${value}。`,
  ],
  snapshot_text: (value) => [
    `\`takeSnapshot\` must return a string, such as the result of \`JSON.stringify\`, but it returned ${value}.`,
    `\`takeSnapshot\` 必须返回文本，例如 \`JSON.stringify\` 的结果。它返回的却是 ${value}。`,
  ],
  unconfirmed_read: (count, size, sender) => [
    `This line replies to a get, but at most ${count} of ${size} peers (including this one) have confirmed leadership. Another leader may have committed a write in the meantime. Count only replies to messages sent after the get arrived, count each peer once, and ignore earlier terms.${sender ? ` The message just received from peer ${sender} is a reply to one sent before the get. Does it echo a number from an older term, or from before a crash?` : ""}`,
    `这一行回复了一个 get，但 ${size} 个节点中最多只有 ${count} 个（包括自己）确认过它。在此期间，另一个领导者可能已经提交了写入。只能统计对 get 到达之后发出的消息的回复，每个节点只算一次，更早任期的都不算。${sender ? `刚从节点 ${sender} 收到的消息，回复的是 get 到达之前的消息。它是否带回了更旧任期或崩溃之前的编号？` : ""}`,
  ],
  read_in_log: () => [
    "This line appends an entry even though clients are only reading. In this stage, a leader confirms a read with a round of messages. It needs only one entry from its own term.",
    "客户端只在读取，这一行却追加了条目。在本阶段，领导者通过一轮消息来确认读取。它只需要一个本任期的条目。",
  ],
};

/** @satisfies {Record<string, (...values: string[]) => [string, string]>} */
export const SLIPS = {
  unset: (name) => [
    `\`this.${name}\` is read but never assigned, so it is \`undefined\`. Is it misspelt or uninitialised?`,
    `\`this.${name}\` 被读取，却从未被写入，所以它是 \`undefined\`。是拼错了，还是缺少初始值？`,
  ],
  absent: (name) => [
    `\`${name}\` is read, but no message, entry or request has had such a field, so it is \`undefined\`. Is it misspelt?`,
    `\`${name}\` 被读取，但没有任何消息、条目或请求带有这个字段，所以它是 \`undefined\`。是拼错了吗？`,
  ],
  nan: (name) => [
    `\`this.${name}\` contains \`NaN\`, which is never equal to, less than or greater than any value. It results from arithmetic on \`undefined\`.`,
    `\`this.${name}\` 中有 \`NaN\`，它不等于、不小于也不大于任何值。它来自用 \`undefined\` 做运算。`,
  ],
  resembles: (name, meant) => [
    `\`this.${name}\` is not a built-in field. Did you mean \`this.${meant}\`?`,
    `\`this.${name}\` 是你自己的字段。你是想写 \`this.${meant}\` 吗？`,
  ],
  size: (type, wrong, right) => [
    `\`${wrong}\` is \`undefined\` on this ${type}. Use \`${right}\`.`,
    `这个 ${type} 的 \`${wrong}\` 是 \`undefined\`。请写 \`${right}\`。`,
  ],
  lost: (name) => [
    `The field \`${name}\` of this message is dropped: a Set, a Map, a function or \`NaN\` cannot be sent.`,
    `这条消息的字段 \`${name}\` 无法送达：Set、Map、函数和 \`NaN\` 都不能发送。`,
  ],
};
