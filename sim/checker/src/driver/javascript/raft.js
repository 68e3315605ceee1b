// The class that a student extends. Each change of the paper's state reports itself as an event.

import { commandText, frozenCopy, isCommand, isLostInJson } from "./data.js";
import { checkOwnCopy, diskOf, tellsUnsaved } from "./disk.js";
import { Log } from "./log.js";
import { describeMessage } from "./messages.js";
import { newsToSend } from "./reads.js";
import { Misuse, STAGE, allIds, emit, isCount, lastStep, run, shown } from "./run.js";
import { isSnapshotOf, tellStore } from "./service.js";
import { noteLostField } from "./slips.js";

/** @import { News } from "./reads.js" */
/** @import { Disk } from "./run.js" */

export const ROLES = ["follower", "candidate", "leader"];
/** The most messages of all peers in one virtual second. Heartbeats need about 100. */
const MESSAGES_MAX = 5_000;

/** @type {Map<number, { json: string, news?: News }>} The messages in flight, as JSON, so that peers share no arrays. */
export const network = new Map();
const traffic = { second: 0, messages: 0 };

/** @type {(value: unknown) => boolean} */
const isPeer = (value) => isCount(value) && value >= 1 && value <= run.size;

/** @type {Record<string, { reported: string, fits: (value: any) => boolean, kind: "count" | "role" | "vote" }>} */
const FIELDS = {
  currentTerm: { reported: "term", fits: isCount, kind: "count" },
  commitIndex: { reported: "commit", fits: isCount, kind: "count" },
  role: { reported: "role", fits: (value) => ROLES.includes(value), kind: "role" },
  votedFor: { reported: "vote", fits: (value) => value === null || isPeer(value), kind: "vote" },
};

/**
 * Defines the paper's fields. They are not configurable, so that a class field of the same name
 * fails instead of hiding the changes.
 * @param {any} peer
 * @param {Disk} disk
 */
function defineState(peer, disk) {
  /** @type {Record<string, any>} */
  const state = { currentTerm: disk.term, role: "follower", votedFor: disk.vote, commitIndex: 0 };
  emit({ do: "state", term: disk.term, role: "follower", vote: disk.vote ?? -1, commit: 0 });
  const log = new Log(disk.log);
  for (const [name, { reported, fits, kind }] of Object.entries(FIELDS)) {
    /** @param {any} value */
    const set = (value) => {
      if (!fits(value)) throw new Misuse(kind, name, shown(value));
      if (value === state[name]) return;
      if (name === "commitIndex" && state.role === "leader") checkOwnCopy(value);
      state[name] = value;
      if (name === "commitIndex" && value > log.lastIndex) run.machine.earlyCommit = new Error();
      emit({ do: "state", [reported]: value ?? -1 });
    };
    Object.defineProperty(peer, name, { get: () => state[name], set, enumerable: true });
  }
  const { id } = run.machine;
  const others = Object.freeze(allIds().filter((other) => other !== id));
  for (const [name, value] of Object.entries({ id, others, log })) {
    const set = () => {
      throw new Misuse("given", name);
    };
    Object.defineProperty(peer, name, { get: () => value, set, enumerable: true });
  }
}

export class Raft {
  constructor() {
    if (run.machine.peer !== undefined || new.target === Raft) {
      throw new Misuse("own_peer").at(/\bnew\s+(Peer|Raft)\b/);
    }
    run.machine.peer = this;
    defineState(this, run.machine.saved);
  }

  /**
   * @param {number} to
   * @param {Record<string, any>} message
   */
  send(to, message) {
    const from = run.machine.id;
    if (!isPeer(to) || to === from) throw new Misuse("receiver", shown(to));
    run.sending = String(message?.type);
    // A plain copy, in which our own reads of missing fields are no slips of the student.
    const fields = typeof message === "object" && message !== null ? { ...message, from } : message;
    const event = describeMessage(fields);
    const second = Math.floor(run.nowUs / 1e6);
    traffic.messages = second === traffic.second ? traffic.messages + 1 : 1;
    traffic.second = second;
    // A reply is rarely the cause of a flood, so wait a little for the next request.
    const most = message.type.endsWith("Reply") ? 2 * MESSAGES_MAX : MESSAGES_MAX;
    if (traffic.messages > most) throw new Misuse("flood", MESSAGES_MAX);
    if (run.hasSources) Object.entries(fields).forEach(([name, value]) => isLostInJson(value) && noteLostField(name));
    if (tellsUnsaved(event)) lastStep().unsaved = true;
    network.set(++run.lastId, { json: JSON.stringify(fields), news: newsToSend() });
    event.do = "send";
    event.id = run.lastId;
    event.to = to;
    emit(event);
    run.sending = "";
  }

  /** What follows is shown, and leaves, only when the simulator has ended the write. */
  save() {
    if (run.stage < STAGE.crashes) return;
    lastStep().disk = run.machine.saved = diskOf(run.machine.peer);
    run.machine.steps.push({ events: [], notes: [] });
  }

  /**
   * @param {number} index
   * @param {unknown} command
   */
  apply(index, command) {
    if (!isCount(index) || index === 0 || !isCommand(command)) {
      throw new Misuse("apply", shown(index), shown(command));
    }
    const { machine } = run;
    machine.applied = index;
    if (index > machine.peer.commitIndex) machine.earlyApply = new Error();
    emit({ do: "apply", index, command: command === null ? undefined : commandText(command) });
    if (run.stage >= STAGE.serve) tellStore("onApply", index, frozenCopy(command));
  }

  /**
   * @param {number} index
   * @param {string} data
   */
  applySnapshot(index, data) {
    if (index === 0 && data === null) return;
    if (!isCount(index) || !isSnapshotOf(index, data)) throw new Misuse("snapshot_data", shown(index), shown(data));
    run.machine.applied = index;
    emit({ do: "apply", index, snapshot: true });
    tellStore("onSnapshot", index, data);
  }
}
