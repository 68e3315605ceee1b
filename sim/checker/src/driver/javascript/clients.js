// The clients of a student's store. A client has one *request* at a time, and makes *calls* to one
// peer after the other until it has an answer.

import { forgetWitnesses } from "./reads.js";
import { Misuse, STAGE, run } from "./run.js";

/** @import { Line } from "./run.js" */
/**
 * @typedef {{ client: number, seq: number, op: string, key: string, value?: string }} Request
 * @typedef {object} Client
 * @property {number} seq The number of its requests so far.
 * @property {number} peer The peer that it calls next.
 * @property {{ id: number, request: Request }} [open] The request that has no answer yet.
 * @typedef {object} Call
 * @property {Client} client
 * @property {Request} request
 * @property {boolean} mayBeLogged True unless it is certain that no entry was made of the call.
 * @property {string} [value] What the store has replied. It is missing after a refusal.
 */

/** A client waits this long for the result of a call. */
export const CALL_TIMEOUT_US = 1_500_000;
/** A late copy of a write may be appended during a read. So many entries in a row are no accident. */
const ENTRIES_DURING_READS = 3;

/** @type {Map<number, Client>} */
const clients = new Map();
/** @type {Map<number, Call>} The calls that have not ended. */
export const calls = new Map();
let entriesDuringReads = 0;

/** @type {(client: Client) => Line} */
function callNext(client) {
  const [id, open] = [++run.lastId, /** @type {NonNullable<Client["open"]>} */ (client.open)];
  calls.set(id, { client, request: open.request, mayBeLogged: false });
  return { do: "call", id, request: open.id, to: client.peer };
}

/** @type {(client: Client, outcome: string, value?: string) => Line} */
function giveAnswer(client, outcome, value) {
  const { id, request } = /** @type {NonNullable<Client["open"]>} */ (client.open);
  forgetWitnesses(request);
  client.open = undefined;
  return { do: "answer", id, outcome, value };
}

/** @type {(question: Record<string, any>) => Line} */
export function beginRequest({ id, client: number, op, key, value }) {
  const client = clients.get(number) ?? { seq: 0, peer: 1 + ((number - 1) % run.size) };
  clients.set(number, client);
  const request = { client: number, seq: ++client.seq, op, key, ...(op === "get" ? {} : { value }) };
  client.open = { id, request };
  if (op !== "get") entriesDuringReads = 0;
  return callNext(client);
}

/**
 * @param {number} id
 * @param {boolean} hasFailed True if the client learns nothing of the result.
 */
export function endCall(id, hasFailed) {
  const { client, request, mayBeLogged, value } = /** @type {Call} */ (calls.get(id));
  calls.delete(id);
  if (!hasFailed && value !== undefined) return giveAnswer(client, "ok", value);
  client.peer = 1 + (client.peer % run.size);
  // Until a store knows duplicates, a second entry would make the write take effect twice.
  const givesUp = run.stage < STAGE.retries && request.op !== "get" && mayBeLogged;
  return givesUp ? giveAnswer(client, "maybe") : callNext(client);
}

/** Is called before the running peer appends. In the last stage, reads add no entries. */
export function checkAppend() {
  const { role, log, currentTerm } = run.machine.peer;
  // A new leader needs one entry of its own term.
  if (run.stage < STAGE.reads || role !== "leader" || log.lastTerm !== currentTerm) return;
  const open = [...clients.values()].flatMap((client) => client.open?.request.op ?? []);
  const onlyReads = open.length > 0 && open.every((op) => op === "get");
  if (onlyReads && ++entriesDuringReads >= ENTRIES_DURING_READS) throw new Misuse("read_in_log");
}
