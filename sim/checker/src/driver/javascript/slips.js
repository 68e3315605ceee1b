// Notices slips of JavaScript that throw no error, such as a misspelt field.
//
// Correct code reads missing fields, too. So a *slip* ends no run, and is shown only beside a
// failure. Slips are looked for only in a run that has sources.

import { cut, lineOfRead, placesIn, run, stackAt, withoutComment } from "./run.js";
import { SLIPS } from "./sentences.js";

/** @typedef {{ kind: string, text: { en: string, zh: string }, line?: number }} Slip */

const SLIPS_MAX = 3;
/** JavaScript itself asks any object for these. */
const ASKED_BY_THE_ENGINE = ["toJSON", "then"];
const STATE_NAMES = ["currentTerm", "votedFor", "commitIndex"];

/** @type {Map<string, Slip>} By what they are about. */
const slips = new Map();
/** @type {Map<string, number | undefined>} The line that first read each missing field. */
const firstReads = new Map();
/** The fields that were written, each as `this.name` or, for messages and other data, as `.name`. */
const written = new Set();
let haveSlipsChanged = false;

const lineHere = () => placesIn(new Error().stack)[0]?.line;

/**
 * The line that reads a field right now.
 * @param {string} name
 */
function lineThatReads(name) {
  const line = lineHere();
  return line ? lineOfRead(line, (text) => text.includes(name)) : undefined;
}

/** @type {(subject: string, kind: keyof typeof SLIPS, line: number | undefined, ...values: string[]) => void} */
function addSlip(subject, kind, line, ...values) {
  if (slips.has(subject)) return;
  const [en, zh] = /** @type {(...values: string[]) => string[]} */ (SLIPS[kind])(...values.map((it) => cut(it, 40)));
  slips.set(subject, { kind, text: { en, zh }, line });
  haveSlipsChanged = true;
}

/** @param {string} field */
function noteWritten(field) {
  written.add(field);
  if (slips.delete(field)) haveSlipsChanged = true;
}

/**
 * A prototype that only the names reach which an object lacks.
 * @param {"this" | ""} owner
 */
const watcher = (owner) =>
  new Proxy(
    {},
    {
      get(target, name, receiver) {
        if (typeof name === "symbol" || name in target) return Reflect.get(target, name, receiver);
        const field = `${owner}.${name}`;
        if (firstReads.has(field) || ASKED_BY_THE_ENGINE.includes(name)) return undefined;
        const line = lineThatReads(name);
        firstReads.set(field, line);
        const [, after = ""] = withoutComment(run.lines[(line ?? 0) - 1] ?? "").split(name);
        const expectsNothing = /^\s*(\?\?|\?\.|[!=]==? *(undefined|null))/.test(after);
        if (line && !expectsNothing && !written.has(field)) addSlip(field, owner ? "unset" : "absent", line, name);
        return undefined;
      },
    },
  );
const DATA_WATCHER = watcher("");

/** @param {object[]} prototypes Those of the classes that a student extends. */
export function lookForSlips(prototypes) {
  for (const prototype of prototypes) Object.setPrototypeOf(prototype, watcher("this"));
  for (const [type, wrong, right] of /** @type {const} */ ([[Set, "length", "size"], [Map, "length", "size"], [Array, "size", "length"]])) {
    Object.defineProperty(type.prototype, wrong, {
      get: () => void (slips.has(type.name) || addSlip(type.name, "size", lineThatReads(wrong), type.name, wrong, right)),
      set(value) {
        Object.defineProperty(this, wrong, { value, writable: true, enumerable: true });
      },
    });
  }
}

/**
 * Watches which fields the script reads of a message, an entry or a request.
 * @template {object} T
 * @param {T} data
 * @returns {T}
 */
export function watched(data) {
  if (!run.hasSources) return data;
  for (const name of Object.keys(data)) noteWritten(`.${name}`);
  return Object.setPrototypeOf(data, DATA_WATCHER);
}

/** @param {string} name A field of a message that JSON cannot carry. */
export const noteLostField = (name) => slips.has(`lost ${name}`) || addSlip(`lost ${name}`, "lost", lineHere(), name);

/**
 * Looks at one of the student's own fields.
 * @param {string} name
 * @param {boolean} hasNaN
 */
export function noteOwnField(name, hasNaN) {
  const field = `this.${name}`;
  /** @type {(pattern: string) => number | undefined} */
  const lineWith = (pattern) => (/^\w+$/.test(name) ? placesIn(stackAt(new RegExp(pattern)))[0]?.line : undefined);
  if (hasNaN && !slips.has(`NaN ${name}`)) {
    const place = `\\.${name}\\b(\\[[^\\]]*\\])?`;
    const line = firstReads.get(field) ?? lineWith(`${place}\\s*(\\+\\+|--|[-+]=)|(\\+\\+|--)\\w+${place}`);
    addSlip(`NaN ${name}`, "nan", line, name);
  }
  if (written.has(field)) return;
  noteWritten(field);
  const meant = STATE_NAMES.find((it) => distance(it.toLowerCase(), name.toLowerCase()) <= 2);
  if (meant) addSlip(`like ${name}`, "resembles", lineWith(`\\.${name}\\s*[-+]?=[^=]`), name, meant);
}

/**
 * The fewest letters to add, remove or replace, or 3 if that is more than 2.
 * @type {(one: string, other: string, spent?: number) => number}
 */
function distance(one, other, spent = 0) {
  if (spent > 2 || one === other) return spent;
  if (one && one[0] === other[0]) return distance(one.slice(1), other.slice(1), spent);
  const ways = [[one.slice(1), other], [one, other.slice(1)], [one.slice(1), other.slice(1)]];
  return Math.min(...ways.map(([first, second]) => distance(first, second, spent + 1)));
}

/** All slips so far, if they differ from those of the last call. */
export function changedSlips() {
  if (!haveSlipsChanged) return undefined;
  haveSlipsChanged = false;
  return [...slips.values()].slice(0, SLIPS_MAX);
}
