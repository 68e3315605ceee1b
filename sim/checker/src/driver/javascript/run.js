// The state of one run, and the events of the peer that is running.

import { SENTENCES } from "./sentences.js";

/**
 * @typedef {{ term: number, command: unknown }} Entry
 * @typedef {{ base: number, baseTerm: number, snapshot: string | null, entries: Entry[] }} SavedLog
 * @typedef {{ term: number, vote: number | null, log: SavedLog }} Disk
 * @typedef {Record<string, unknown>} Line An event of the peer protocol.
 * @typedef {object} Step What a peer does up to a `save`, or up to the end of its handler.
 * @property {Line[]} events
 * @property {Line[]} notes They follow the events, because a note would split a change of the peer.
 * @property {Disk} [disk] What the `save` writes.
 * @property {boolean} [unsaved] True if a message tells what no earlier `save` has written.
 * @typedef {object} Machine A peer from its start to its crash.
 * @property {number} id
 * @property {Step[]} steps The first is shown next. The others wait for the disk.
 * @property {number} applied The last index that the service has.
 * @property {Error} [earlyApply] The place of the last apply beyond `commitIndex`.
 * @property {Error} [earlyCommit] The place of the last commit beyond the log.
 * @property {Disk} saved What its last `save` has written, or is writing.
 * @property {any} [peer] The student's `Peer`.
 * @property {any} [store] The student's `Store`, from stage 9 on.
 * @property {[string, number, unknown][]} beforeStore The calls that wait for the store to be made.
 * @property {Map<number, number>} covered For each term, the last index that its requests to this peer have covered.
 * @property {Map<string, number>} waiting The id of the call that waits here for each request.
 * @property {Map<string, string>} fields The student's own fields, as they were reported last.
 */

/** The stage from which each part of Raft is asked for. */
export const STAGE = { replicate: 4, repair: 5, crashes: 7, snapshots: 8, serve: 9, retries: 10, reads: 11 };
/** The most changes and messages in one handler. */
const EVENTS_MAX = 5_000;
/** Further prints of one handler are dropped. */
const NOTES_MAX = 20;
const NOTE_CHARS_MAX = 300;
const LINES_AHEAD = 10;

/** For questions and answers, which must survive a script that replaces the global ones. */
export const { parse, stringify } = JSON;

export const run = {
  /** @type {string[]} The script. */
  lines: [],
  stage: 0,
  hasSources: false,
  size: 0,
  nowUs: 0,
  /** That of the latest message or call. */
  lastId: 0,
  /** The name of the student's method that the runtime has called. */
  handler: "",
  /** The peer whose message is being handled, or 0. */
  sender: 0,
  /** The type of the message that is being sent. */
  sending: "",
  /** The events and the notes since the last question. */
  events: 0,
  notes: 0,
  /** @type {Disk[]} By id. */
  disks: [],
  /** The machine that is running. It is missing until the first start. */
  machine: /** @type {Machine} */ (/** @type {unknown} */ (undefined)),
};

export const allIds = () => Array.from({ length: run.size }, (_, at) => at + 1);

/** A wrong use of the API. */
export class Misuse extends Error {
  /**
   * @param {keyof typeof SENTENCES} kind
   * @param {unknown[]} values The values for the sentence.
   */
  constructor(kind, ...values) {
    const [en, zh] = /** @type {(...values: unknown[]) => string[]} */ (SENTENCES[kind])(...values);
    super(en);
    this.kind = kind;
    this.text = { en, zh };
  }

  /**
   * Moves the error to an earlier place, or to the first line that matches a pattern.
   * @param {Error | RegExp} place
   */
  at(place) {
    if (place instanceof Error) {
      this.stack = place.stack;
    } else {
      this.stack = stackAt(place);
    }
    return this;
  }
}

/**
 * A stack with the first line of the script that matches a pattern.
 * @param {RegExp} pattern
 */
export function stackAt(pattern) {
  const at = run.lines.findIndex((text) => pattern.test(withoutComment(text)));
  return at < 0 ? "" : stackOf(at + 1);
}

/**
 * QuickJS knows no line for the read of a field, and names an earlier one. Returns the next line that
 * has the read, or else that one.
 * @param {number} line
 * @param {(text: string) => boolean} hasRead
 */
export function lineOfRead(line, hasRead) {
  const later = run.lines.slice(line - 1, line + LINES_AHEAD).findIndex((text) => hasRead(withoutComment(text)));
  return line + Math.max(later, 0);
}

/** @type {(line: number) => string} */
export const stackOf = (line) => `at <anonymous> (<input>:${line})`;

/** @type {(text: string) => string} */
export const withoutComment = (text) => text.split("//")[0];

/** @type {(name: string) => RegExp} Matches the first line of a method. */
export const methodNamed = (name) => new RegExp(`^\\s*${name}\\s*\\(`);

/** @param {unknown} value @returns {value is number} */
export const isCount = (value) => Number.isSafeInteger(value) && /** @type {number} */ (value) >= 0;

/**
 * The places of the script in a stack, the innermost first. QuickJS calls evaluated code `<input>`.
 * @param {unknown} stack
 */
export function placesIn(stack) {
  /** @type {{ line: number, column: number, name: string }[]} */
  const places = [];
  for (const frame of String(stack).split("\n")) {
    const end = frame.indexOf("<input>:");
    if (end < 0) continue;
    const [line, column] = frame.slice(end + 8).split(":").map((digits) => parseInt(digits));
    const name = frame.slice(frame.indexOf("at ") + 3, end - 2);
    places.push({ line, column, name: name.startsWith("<") ? "" : name });
  }
  // Many scripts send all messages through one helper, whose line explains nothing. So begin at its
  // caller if that line names the type of the message.
  /** @type {(at: number) => boolean | undefined} */
  const namesType = (at) => run.lines[places[at]?.line - 1]?.split(/["'`]/).includes(run.sending);
  return run.sending && namesType(1) && !namesType(0) ? places.slice(1) : places;
}

/** @param {unknown} stack */
export const sourceIn = (stack) => placesIn(stack).map((it) => `peer.js:${it.line} ${it.name}`.trim());

/**
 * Calls a method of the student's `Peer` or `Store`.
 * @param {any} owner
 * @param {string} name
 * @param {unknown} [first]
 * @param {unknown} [second]
 */
export function callMethod(owner, name, first, second) {
  if (!(name in owner) || typeof owner[name] !== "function") {
    throw new Misuse("no_handler", name).at(owner === run.machine.peer ? /\bPeer\b/ : /\bclass\s+Store\b/);
  }
  const outer = run.handler;
  run.handler = name;
  const result = second !== undefined ? owner[name](first, second) : first !== undefined ? owner[name](first) : owner[name]();
  if (typeof result?.then === "function") throw new Misuse("async").at(/\basync\b/);
  run.handler = outer;
  return result;
}

export const lastStep = () => run.machine.steps[run.machine.steps.length - 1];

/**
 * Reports something that the running peer does.
 * @param {Line} event
 */
export function emit(event) {
  if (++run.events > EVENTS_MAX) throw new Misuse("busy", EVENTS_MAX);
  event.peer = run.machine.id;
  if (run.hasSources) event.source = sourceIn(new Error().stack);
  lastStep().events.push(event);
}

/**
 * A value as a student would write it, cut to a length for sentences.
 * @param {unknown} value
 */
export function shown(value, most = 60) {
  /** @type {(key: string, part: unknown) => unknown} */
  const plain = (_, part) => (part instanceof Set || part instanceof Map ? [...part] : part);
  let text;
  try {
    const isData = typeof value === "string" || typeof value === "object";
    text = isData ? JSON.stringify(value, plain) : String(value);
  } catch {
    text = "{…}";
  }
  return cut(String(text), most);
}

/** @type {(text: string, most: number) => string} */
export const cut = (text, most) => wellFormed(text.length > most ? `${text.slice(0, most)}…` : text);

/** @type {(text: string) => string} JSON with half a character would not be read. */
export const wellFormed = (text) => /** @type {any} */ (text).toWellFormed();

/** @param {unknown[]} values */
export function print(...values) {
  if (++run.notes > NOTES_MAX) return;
  const words = values.map((it) => (typeof it === "string" ? it : shown(it, NOTE_CHARS_MAX)));
  const text = `peer ${run.machine.id}: ${cut(words.join(" "), NOTE_CHARS_MAX)}`;
  const source = run.hasSources ? sourceIn(new Error().stack) : undefined;
  lastStep().notes.push({ do: "note", text, source });
}
