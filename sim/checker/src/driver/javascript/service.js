// The class that a student's `Store` extends, and the service above a peer that has no store.

import { calls } from "./clients.js";
import { commandText } from "./data.js";
import { checkWitnesses, noteArrival } from "./reads.js";
import { Misuse, STAGE, callMethod, cut, emit, methodNamed, run, shown } from "./run.js";
import { watched } from "./slips.js";

/** @type {(request: any) => string} */
const keyOfRequest = ({ client, seq }) => `${client} ${seq}`;
/** The snapshots that stores have made, each as its index and its data. */
const snapshots = new Set();

/** @type {(index: number) => string} Without a store, the service's state is a text that names its index. */
const stateAfter = (index) => `state after ${index}`;

/** @type {(index: number, data: unknown) => boolean} */
export const isSnapshotOf = (index, data) =>
  run.stage < STAGE.serve ? data === stateAfter(index) : snapshots.has(`${index} ${data}`);

/** The data of the running peer's service. */
export function takeSnapshot() {
  const { store, applied } = run.machine;
  if (!store) return stateAfter(applied);
  const data = callMethod(store, "takeSnapshot");
  if (typeof data !== "string") throw new Misuse("snapshot_text", shown(data)).at(methodNamed("takeSnapshot"));
  snapshots.add(`${applied} ${data}`);
  return data;
}

/**
 * Hands the store an entry or a snapshot. What the constructor of `Peer` applies waits for the store.
 * @param {string} name
 * @param {number} index
 * @param {unknown} content
 */
export function tellStore(name, index, content) {
  const { store, beforeStore } = run.machine;
  if (store) callMethod(store, name, index, content);
  else if (run.stage >= STAGE.serve) beforeStore.push([name, index, content]);
}

/** @param {any} Store */
export function startStore(Store) {
  run.machine.store = new Store();
  for (const call of run.machine.beforeStore.splice(0)) tellStore(...call);
}

/** @param {number} id A call that arrives at the running peer. */
export function serve(id) {
  const { store, peer, waiting } = run.machine;
  const call = /** @type {import("./clients.js").Call} */ (calls.get(id));
  const [key, { lastIndex }] = [keyOfRequest(call.request), peer.log];
  waiting.set(key, id);
  noteArrival(call.request);
  callMethod(store, "onRequest", watched({ ...call.request }));
  const hasAppended = peer.log.lastIndex > lastIndex;
  if (hasAppended) run.machine.steps[0].events.unshift({ do: "propose", peer: peer.id, command: commandText(call.request) });
  call.mayBeLogged = hasAppended || waiting.has(key) || call.value !== undefined;
}

/**
 * Ends the call that waits at the running peer for this request, if there is one.
 * @param {any} request
 * @param {string} [value]
 */
function giveResult(request, value) {
  if (typeof request?.client !== "number" || typeof request.seq !== "number") throw new Misuse("request", shown(request));
  const [{ waiting }, key] = [run.machine, keyOfRequest(request)];
  const id = waiting.get(key) ?? 0;
  const call = calls.get(id);
  waiting.delete(key);
  if (!call) return;
  const isRead = call.request.op === "get";
  if (value !== undefined && isRead && typeof value !== "string") throw new Misuse("read_value", shown(value));
  if (value !== undefined) checkWitnesses(call.request);
  call.value = value === undefined ? undefined : isRead ? cut(value, 10_000) : "";
  emit({ do: "result", id, text: value === undefined ? "refused" : isRead ? shown(value) : "ok" });
}

export class Service {
  constructor() {
    const { peer } = run.machine;
    if (run.stage < STAGE.serve || !peer || run.machine.store) throw new Misuse("own_store").at(/\bnew\s+(Store|Service)\b/);
    Object.defineProperty(this, "raft", { value: peer });
  }

  /**
   * @param {unknown} request
   * @param {string | null} [value] What a get has read.
   */
  reply(request, value) {
    giveResult(request, value ?? "");
  }

  /** @param {unknown} request */
  refuse(request) {
    giveResult(request);
  }
}
