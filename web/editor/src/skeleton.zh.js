// 每个节点都运行这个类。`Raft` 为它提供了论文中的状态：
//   this.currentTerm, this.votedFor, this.log, this.commitIndex
//   this.role    "follower"、"candidate" 或 "leader"
//   this.id, this.others    自己的 id，以及其他节点的 id
// 你可以随意添加自己的字段和方法。
class Peer extends Raft {
  // 在启动时运行，每次崩溃后再次运行。
  constructor() {
    super();
    this.resetTimer();
  }

  resetTimer() {
    this.timer = 6 + Math.floor(Math.random() * 7); // 单位是 tick
  }

  // 每 50 毫秒运行一次。
  onTick() {
    // 第 1 阶段：倒数。数到 0 时开始新任期并拉票：
    //   this.send(to, { type: "RequestVote", term: ... })
    // 第 2 阶段：领导者每两个 tick 发送一次 AppendEntries。
  }

  /** @param {object} m 来自节点 `m.from` 的消息。 */
  onMessage(m) {
    // 第 1 阶段：回复 RequestVote，并统计选票：
    //   { type: "RequestVoteReply", term: ..., voteGranted: ... }
    // 第 3 阶段：更新的任期让你成为跟随者，
    // 任期更旧的消息一律无效。
  }

  /** @param {string} command 来自客户端。 */
  onPropose(command) {
    // 第 4 阶段：领导者追加这条命令，并复制它。
  }

  /** @type {(index: number, data: string) => void} */
  onCompact(index, data) {
    // 第 8 阶段：`data` 取代直到 `index` 的日志。
  }
}
