// The messages of the paper's figures 2 and 13: what they must have, and what the rules learn of them.

import { Misuse, STAGE, cut, isCount, run, shown } from "./run.js";

/**
 * @typedef {Record<string, any>} Message
 * @typedef {[name: string, kind: keyof typeof FITS, neededFromStage: number]} Field
 */

const FITS = {
  number: isCount,
  boolean: (/** @type {unknown} */ value) => typeof value === "boolean",
  array: Array.isArray,
  data: (/** @type {unknown} */ value) => typeof value === "string",
};

/** @type {Record<string, { fields: Field[], report: (m: Message) => object }>} */
const TYPES = {
  RequestVote: {
    fields: [
      ["lastLogIndex", "number", STAGE.repair],
      ["lastLogTerm", "number", STAGE.repair],
    ],
    report: (m) => ({ type: "vote", index: m.lastLogIndex, log_term: m.lastLogTerm }),
  },
  RequestVoteReply: {
    fields: [["voteGranted", "boolean", 1]],
    report: (m) => ({ type: "vote_response", reject: !m.voteGranted }),
  },
  AppendEntries: {
    fields: [
      ["prevLogIndex", "number", STAGE.replicate],
      ["prevLogTerm", "number", STAGE.replicate],
      ["entries", "array", STAGE.replicate],
      ["leaderCommit", "number", STAGE.replicate],
    ],
    report: (m) => ({
      type: "append",
      index: m.prevLogIndex,
      log_term: m.prevLogTerm,
      entries: m.entries?.length ?? 0,
      commit: m.leaderCommit,
    }),
  },
  AppendEntriesReply: {
    fields: [["success", "boolean", 1]],
    report: (m) => ({ type: "append_response", reject: !m.success, index: m.success ? m.matchIndex : undefined }),
  },
  InstallSnapshot: {
    fields: [
      ["lastIncludedIndex", "number", 1],
      ["lastIncludedTerm", "number", 1],
      ["data", "data", 1],
    ],
    report: (m) => ({ type: "snapshot", index: m.lastIncludedIndex, log_term: m.lastIncludedTerm }),
  },
  InstallSnapshotReply: { fields: [], report: () => ({ type: "snapshot_response" }) },
};

/** Pre-votes and TinyKV's heartbeats are not in the paper, so they have several names. */
const EXTENSION = /^(?:Msg)?(?:Request)?(PreVote|Heartbeat)(?:Request)?(Reply|Response|Resp|Ack)?$/i;

/**
 * What the rules learn of a pre-vote or a heartbeat. Undefined for any other message.
 * @param {Message} m
 */
function describeExtension(m) {
  const isFlagged = m.type.startsWith("RequestVote") && (m.preVote ?? m.isPreVote ?? m.prevote ?? m.pre);
  const [, name, reply] = EXTENSION.exec(isFlagged ? m.type.replace("Vote", "PreVote") : m.type) ?? [];
  if (!name) return undefined;
  const type = (name.toLowerCase() === "prevote" ? "pre_vote" : "heartbeat") + (reply ? "_response" : "");
  const agrees = m.voteGranted ?? m.success;
  return { type, reject: reply && typeof agrees === "boolean" ? !agrees : undefined };
}

/** @type {(m: Message, field: Field) => void} */
function checkField(m, [name, kind, neededFromStage]) {
  if (FITS[kind](m[name]) || (m[name] === undefined && run.stage < neededFromStage)) return;
  throw new Misuse(`field_${kind}`, cut(m.type, 40), name, shown(m[name]));
}

/** @param {Message} m It arrives at the running peer, which may answer it later, or together with others. */
export function noteCovered(m) {
  const [{ covered }, last] = [run.machine, m.lastIncludedIndex ?? m.prevLogIndex + m.entries?.length];
  if (last >= (covered.get(m.term) ?? 0)) covered.set(m.term, last);
}

/**
 * A wrong index would show only at the leader, as an entry that its log lacks.
 * @param {Message} m
 */
function checkMatchIndex({ matchIndex: index, term }) {
  if (index === undefined && run.stage < STAGE.replicate) return;
  if (!isCount(index)) throw new Misuse("match_index", shown(index));
  const covered = run.machine.covered.get(term) ?? Infinity;
  if (index <= covered) return;
  // The leader also has all that is committed, and all up to an entry of its own term.
  const { log, commitIndex } = run.machine.peer;
  if (index <= Math.max(commitIndex, log.base)) return;
  if (index > log.lastIndex || log.termAt(index) !== term) throw new Misuse("match_too_far", index, covered);
}

/**
 * Checks a message, and returns its fields for the event `send`.
 * @param {Message} m
 */
export function describeMessage(m) {
  if (typeof m?.type !== "string") throw new Misuse("message", shown(m));
  const known = Object.hasOwn(TYPES, m.type) && TYPES[m.type];
  const extension = known && !m.type.startsWith("RequestVote") ? undefined : describeExtension(m);
  // The scenarios choose messages by their types, so they would not see a misspelt one.
  if (!known && !extension && /vote|^(msg)?app(?!l)|append|snap/i.test(m.type)) {
    throw new Misuse("message_type", shown(m.type), Object.keys(TYPES).join(", "));
  }
  checkField(m, ["term", "number", 1]);
  if (extension || !known) return { type: cut(m.type, 40), ...extension, term: m.term };
  for (const field of known.fields) checkField(m, field);
  if (m.type === "AppendEntriesReply" && m.success) checkMatchIndex(m);
  return { ...known.report(m), term: m.term };
}
