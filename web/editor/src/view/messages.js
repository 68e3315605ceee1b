// The types of messages and their fields, for the reference, completion and hover.

import { say } from "./language.js";

/** @typedef {{ text: string, fields: Record<string, string> }} MessageType */

/** @returns {Record<string, string>} */
export const commonFields = () => ({
  type: say("The type of the message, such as `RequestVote`.", "消息的类型，例如 `RequestVote`。"),
  term: say("The sender's `currentTerm`.", "发送者的 `currentTerm`。"),
  from: say("The sender's id. `this.send` adds it.", "发送者的 id，由 `this.send` 添加。"),
});

/** @returns {Record<string, MessageType>} */
export const messageTypes = () => ({
  RequestVote: {
    text: say("A candidate asks for a vote. It needs its fields from stage 5 on.", "候选者请求投票。从第 5 阶段起需要这些字段。"),
    fields: {
      lastLogIndex: say("The index of the candidate's last entry.", "候选者最后一个条目的索引。"),
      lastLogTerm: say("The term of the candidate's last entry.", "候选者最后一个条目的任期。"),
    },
  },
  RequestVoteReply: {
    text: say("A vote, or its refusal.", "投票，或拒绝投票。"),
    fields: { voteGranted: say("True if the candidate gets the vote.", "候选者得到这张票时为 true。") },
  },
  AppendEntries: {
    text: say("The leader's entries, or without any a heartbeat. It needs its fields from stage 4 on.", "领导者的条目；不带条目时就是心跳。从第 4 阶段起需要这些字段。"),
    fields: {
      prevLogIndex: say("The index just before the first of `entries`.", "`entries` 中第一个条目之前的索引。"),
      prevLogTerm: say("The term of the leader's entry at `prevLogIndex`.", "领导者在 `prevLogIndex` 处条目的任期。"),
      entries: say("An array of entries, which may be empty.", "条目组成的数组，可以为空。"),
      leaderCommit: say("The leader's `commitIndex`.", "领导者的 `commitIndex`。"),
    },
  },
  AppendEntriesReply: {
    text: say("A reply does not know its request, so from stage 4 on a success has `matchIndex`.", "回复并不知道它对应哪个请求，所以从第 4 阶段起，成功的回复要带上 `matchIndex`。"),
    fields: {
      success: say("True if the follower has the entry at `prevLogIndex`, with `prevLogTerm`.", "跟随者在 `prevLogIndex` 处有任期为 `prevLogTerm` 的条目时为 true。"),
      matchIndex: say("The last index that the request covered.", "该请求覆盖的最后一个索引。"),
    },
  },
  InstallSnapshot: {
    text: say("The leader's snapshot. Answer it with an AppendEntriesReply whose `matchIndex` is `lastIncludedIndex`.", "领导者的快照。用 AppendEntriesReply 回复它，其 `matchIndex` 为 `lastIncludedIndex`。"),
    fields: {
      lastIncludedIndex: say("The last index that the snapshot replaces.", "快照所取代的最后一个索引。"),
      lastIncludedTerm: say("The term of that entry.", "该条目的任期。"),
      data: say("The leader's `this.log.snapshot`.", "领导者的 `this.log.snapshot`。"),
    },
  },
});

/** @returns {Record<string, string>} */
export const requestFields = () => ({
  client: say("The number of the client.", "客户端的编号。"),
  seq: say("Counts the client's requests from 1. A retry has the same number.", "该客户端请求的序号，从 1 开始。重试时序号不变。"),
  op: say('`"get"`, `"put"` or `"append"`.', '`"get"`、`"put"` 或 `"append"`。'),
  key: say("The key, a text.", "键，是文本。"),
  value: say("The text that a put stores, or that an append adds at the end.", "put 要存入的文本，或 append 要追加到末尾的文本。"),
});
