// The messages of the paper's figures 2 and 13: what they must have, and what the rules learn of them.

import { Misuse, STAGE, cut, isCount, run, shown } from "./run.js";

/** @import { Line } from "./run.js" */
/** @typedef {Record<string, any>} Message */

const FITS = {
  number: isCount,
  boolean: (/** @type {unknown} */ value) => typeof value === "boolean",
  array: Array.isArray,
  data: (/** @type {unknown} */ value) => typeof value === "string",
};

/**
 * Checks a field of a message, and returns it.
 * @param {Message} m
 * @param {string} name
 * @param {keyof typeof FITS} kind
 */
function field(m, name, kind, neededFromStage = 1) {
  const value = m[name];
  if (FITS[kind](value) || (value === undefined && run.stage < neededFromStage)) return value;
  throw new Misuse(`field_${kind}`, cut(m.type, 40), name, shown(value));
}

/** @type {Record<string, (m: Message) => Line>} Each checks the fields of its type, and reports them. */
const TYPES = {
  RequestVote: (m) => ({
    type: "vote",
    index: field(m, "lastLogIndex", "number", STAGE.repair),
    log_term: field(m, "lastLogTerm", "number", STAGE.repair),
  }),
  RequestVoteReply: (m) => ({ type: "vote_response", reject: !field(m, "voteGranted", "boolean") }),
  AppendEntries: (m) => ({
    type: "append",
    index: field(m, "prevLogIndex", "number", STAGE.replicate),
    log_term: field(m, "prevLogTerm", "number", STAGE.replicate),
    entries: field(m, "entries", "array", STAGE.replicate)?.length ?? 0,
    commit: field(m, "leaderCommit", "number", STAGE.replicate),
  }),
  AppendEntriesReply(m) {
    const success = field(m, "success", "boolean");
    if (success) checkMatchIndex(m);
    return { type: "append_response", reject: !success, index: success ? m.matchIndex : undefined };
  },
  InstallSnapshot(m) {
    const [index, term] = [field(m, "lastIncludedIndex", "number"), field(m, "lastIncludedTerm", "number")];
    field(m, "data", "data");
    return { type: "snapshot", index, log_term: term };
  },
  InstallSnapshotReply: () => ({ type: "snapshot_response" }),
};

/** Pre-votes and TinyKV's heartbeats are not in the paper, so they have several names. */
const EXTENSION = /^(?:Msg)?(?:Request)?(PreVote|Heartbeat)(?:Request)?(Reply|Response|Resp|Ack)?$/i;

/**
 * What the rules learn of a pre-vote or a heartbeat. Undefined for any other message.
 * @param {Message} m
 * @returns {Line | undefined}
 */
function describeExtension(m) {
  const isFlagged = m.type.startsWith("RequestVote") && (m.preVote ?? m.isPreVote ?? m.prevote ?? m.pre);
  if (!isFlagged && Object.hasOwn(TYPES, m.type)) return undefined;
  const [, name, reply] = EXTENSION.exec(isFlagged ? m.type.replace("Vote", "PreVote") : m.type) ?? [];
  if (!name) return undefined;
  const type = (name.toLowerCase() === "prevote" ? "pre_vote" : "heartbeat") + (reply ? "_response" : "");
  const agrees = m.voteGranted ?? m.success;
  return { type, reject: reply && typeof agrees === "boolean" ? !agrees : undefined };
}

/** @param {Message} m It arrives at the running peer, which may answer it later, or together with others. */
export function noteCovered(m) {
  const { covered } = run.machine;
  const last = m.lastIncludedIndex ?? m.prevLogIndex + m.entries?.length;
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
 * @returns {Line}
 */
export function describeMessage(m) {
  if (typeof m?.type !== "string") throw new Misuse("message", shown(m));
  const known = Object.hasOwn(TYPES, m.type) && TYPES[m.type];
  const extension = describeExtension(m);
  // The scenarios choose messages by their types, so they would not see a misspelt one.
  if (!known && !extension && /vote|^(msg)?app(?!l)|append|snap/i.test(m.type)) {
    throw new Misuse("message_type", shown(m.type), Object.keys(TYPES).join(", "));
  }
  const term = field(m, "term", "number");
  const described = extension ?? (known ? known(m) : { type: cut(m.type, 40) });
  described.term = term;
  return described;
}
