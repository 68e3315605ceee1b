// The student's own fields as texts, for the editor to show at each event.

import { cut, run } from "./run.js";
import { noteOwnField } from "./slips.js";

/** The picture shows these. */
const GIVEN_FIELDS = new Set(["currentTerm", "votedFor", "role", "commitIndex", "log", "id", "others", "raft"]);
const FIELDS_MAX = 32;
const FIELD_CHARS_MAX = 160;
/** The most values that one field shows, so that a large one costs no time. */
const VALUES_MAX = 40;

/**
 * @param {any} value
 * @param {{ left: number, hasNaN: boolean }} progress
 * @returns {string}
 */
function textOfValue(value, progress) {
  progress.left -= 1;
  progress.hasNaN ||= Number.isNaN(value);
  if (typeof value === "string") return JSON.stringify(cut(value, FIELD_CHARS_MAX));
  if (typeof value === "function") return "function";
  if (typeof value !== "object" || value === null) return String(value);
  if (value === run.machine.peer || value === run.machine.store) return "this";
  const isList = Array.isArray(value) || value instanceof Set;
  const parts = [];
  for (const part of isList || value instanceof Map ? value : Object.entries(value)) {
    if (progress.left <= 0) {
      parts.push("…");
      break;
    }
    parts.push(isList ? textOfValue(part, progress) : `${String(part[0])}: ${textOfValue(part[1], progress)}`);
  }
  const name = isList || value instanceof Map || value.constructor === Object ? "" : (value.constructor?.name ?? "");
  return Array.isArray(value) ? `[${parts.join(", ")}]` : `${name}{${parts.join(", ")}}`;
}

/**
 * The fields of the running peer and its store that have changed since the last call.
 * @param {boolean} isIdle True after a tick without events, which rarely changes more than a timer.
 */
export function changedFields(isIdle) {
  const { peer, store, fields } = run.machine;
  /** @type {Record<string, string> | undefined} */
  let changed;
  for (const [prefix, owner] of [["", peer], ["store.", store ?? {}]]) {
    for (const name of Object.keys(owner).slice(0, FIELDS_MAX)) {
      if (GIVEN_FIELDS.has(name) || (isIdle && typeof owner[name] === "object")) continue;
      const progress = { left: VALUES_MAX, hasNaN: false };
      const [label, text] = [prefix + cut(name, 40), cut(textOfValue(owner[name], progress), FIELD_CHARS_MAX)];
      if (fields.get(label) === text) continue;
      fields.set(label, text);
      (changed ??= {})[label] = text;
      noteOwnField(name, progress.hasNaN);
    }
  }
  return changed;
}
