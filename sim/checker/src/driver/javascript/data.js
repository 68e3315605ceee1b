// What entries and commands may hold. They are copied, so that peers share no objects.

import { Misuse, STAGE, run, shown, wellFormed } from "./run.js";
import { watched } from "./slips.js";

const COMMAND_CHARS_MAX = 1_000;
const DEPTH_MAX = 20;

/** @type {(value: unknown) => boolean} True if JSON would turn it into something else. */
export const isLostInJson = (value) =>
  typeof value === "object" ? value instanceof Set || value instanceof Map : typeof value === "function" || Number.isNaN(value);

/**
 * A copy that cannot be changed.
 * @param {any} value
 * @param {string} name The field that has it.
 * @returns {any}
 */
export function frozenCopy(value, name = "", depth = 0) {
  if (isLostInJson(value) || depth > DEPTH_MAX) throw new Misuse("no_data", shown(name));
  if (typeof value !== "object" || value === null) return value;
  if (Array.isArray(value)) return Object.freeze(value.map((part) => frozenCopy(part, name, depth + 1)));
  const fields = Object.entries(value).map(([field, part]) => [field, frozenCopy(part, field, depth + 1)]);
  return Object.freeze(watched(Object.fromEntries(fields)));
}

/**
 * `null` is an empty entry. A store makes its own commands, which may be objects.
 * @param {any} command
 */
export function isCommand(command) {
  if (command === null) return true;
  const isObject = run.stage >= STAGE.serve && typeof command === "object" && !("term" in command && "command" in command);
  const text = isObject ? commandText(command) : command;
  return typeof text === "string" && text.length <= COMMAND_CHARS_MAX && wellFormed(text) === text;
}

/**
 * A command as the picture shows it. A client's request is written short, such as `x=8`.
 * @param {any} command
 * @returns {string}
 */
export function commandText(command) {
  const text = typeof command === "string" ? command : undefined;
  if (command === null || run.stage < STAGE.serve) return text ?? "";
  const { op, key, value } = { ...(text === undefined ? command : parsedOrNothing(text)) };
  if (op === "get") return `get ${key}`;
  return op === "put" || op === "append" ? `${key}${op === "put" ? "=" : "+="}${value}` : (text ?? JSON.stringify(command));
}

/** @param {string} text */
function parsedOrNothing(text) {
  try {
    return text.startsWith("{") ? JSON.parse(text) : undefined;
  } catch {
    return undefined;
  }
}
