// Turns whatever was thrown into sentences at a line of the script.

import { loopNear } from "./loops.js";
import { Misuse, cut, lineOfRead, methodNamed, placesIn, run, shown, stackAt, stackOf } from "./run.js";

/** The texts that the runtime puts before the script. They are equally long, and have no line break. */
export const BEFORE_COMPILING = '"use strict";throw 0;    ';
export const BEFORE_RUNNING = '"use strict";(function(){';

const GIVEN = /^\s*(currentTerm|votedFor|role|commitIndex|log|id|others)\s*(=|;|$)/;
const TIMERS = ["setTimeout", "setInterval", "clearTimeout", "clearInterval", "queueMicrotask", "Promise"];
const MODULE_NAMES = ["module", "exports", "require"];
const OUTSIDE = ["fetch", "process", "window", "document", "self", "localStorage", "indexedDB"];
/** A destructuring, or a call such as `Object.keys`. */
const TAKES_FIELDS = /\}\s*(=[^=>]|\)\s*(\{|=>)|of\b)|\bObject\.\w+\(/;

/**
 * Finds the sentence for an error of the engine.
 * @param {any} error
 * @param {boolean} isCompiling
 */
function misuseBehind(error, isCompiling) {
  // QuickJS throws `null` if it has no memory even for the error.
  if (error === null) return new Misuse("memory");
  if (!(error instanceof Error)) return new Misuse("exception", shown(error));
  const message = cut(String(error.message), 200);
  const line = run.lines[placesIn(error.stack)[0]?.line - 1] ?? "";
  if (isCompiling) return syntaxError(message, line);
  if (message === "interrupted") return new Misuse("endless");
  if (/^(out of memory|string too long)/.test(message)) return new Misuse("memory");
  if (/stack (size|overflow)/.test(message)) return new Misuse("recursion");
  if (/^'?this'? is not initialized/.test(message)) return new Misuse("no_super");
  const [, name] = /^'?([\w$]+)'? is not defined$/.exec(message) ?? [];
  if (name === "Peer") return new Misuse("no_class");
  if (TIMERS.includes(name)) return new Misuse("timer", name);
  if (MODULE_NAMES.includes(name)) return new Misuse("module");
  if (OUTSIDE.includes(name)) return new Misuse("outside", name);
  if (name) return new Misuse(name in (run.machine?.peer ?? {}) ? "no_this" : "unknown_name", name);
  if (message === "not a function") return new Misuse("no_function");
  if (/is read-only|is not extensible/.test(message)) return new Misuse("read_only");
  if (/^cannot convert undefined or null to object/i.test(message)) return new Misuse("no_fields");
  const [, property] = /property '(.*)' of (undefined|null)$/.exec(message) ?? [];
  if (property) return new Misuse("no_object", property);
  return new Misuse("exception", `${cut(String(error.name), 40)}: ${message}`);
}

/**
 * Corrects a stack that is missing or not exact.
 * @param {string} kind
 * @param {unknown} stack
 */
function stackFor(kind, stack) {
  const lines = placesIn(stack).map(({ line }) => line);
  // A thrown text has no stack, and neither has an error for which no memory was left.
  if (lines.length === 0 && run.handler) return stackAt(methodNamed(run.handler));
  if (kind === "no_fields") return stackOf(lineOfRead(lines[0], (text) => TAKES_FIELDS.test(text)));
  const loop = kind === "endless" && loopNear(lines);
  return loop ? stackOf(loop) : stack;
}

/**
 * Returns the fields of a `Mistake` that the error decides, and the stack that it is about.
 * @param {any} error
 * @param {boolean} isCompiling
 */
export function explain(error, isCompiling) {
  const isClassField = /not configurable/.test(error?.message) && run.machine?.peer;
  const known = isClassField ? new Misuse("class_field").at(GIVEN) : error;
  const { kind, text } = known instanceof Misuse ? known : misuseBehind(error, isCompiling);
  const stack = stackFor(kind, known?.stack);
  // The runtime's own text after the script has no line in the editor.
  const place = placesIn(stack).find(({ line }) => line <= run.lines.length);
  const column = place && place.column - (place.line === 1 ? BEFORE_RUNNING.length : 0);
  return { mistake: { kind, text, line: place?.line, column: column && column > 0 ? column : undefined }, stack };
}

/** The punctuation of a Chinese input method that is not simply a wider form of an ASCII sign. */
const CHINESE_SIGNS = new Map(Object.entries({ "。": ".", "、": ",", "【": "[", "】": "]", "“": '"', "”": '"', "‘": "'", "’": "'", "《": "<", "》": ">" }));
const FULL_WIDTH_OFFSET = 0xfee0;

/** @type {(message: string, line: string) => Misuse} */
function syntaxError(message, line) {
  if (/^\s*(import|export)\b/.test(line)) return new Misuse("module");
  const code = line.replace(/(["'`])(?:\\.|(?!\1).)*\1|\/\*.*?(?:\*\/|$)|\/\/.*/g, "");
  const sign = [...code].find((it) => CHINESE_SIGNS.has(it) || /[\uff01-\uff5e]/.test(it));
  if (!sign) return new Misuse("syntax", message);
  return new Misuse("full_width", sign, CHINESE_SIGNS.get(sign) ?? String.fromCharCode(sign.charCodeAt(0) - FULL_WIDTH_OFFSET));
}
