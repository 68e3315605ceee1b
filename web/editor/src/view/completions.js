// Completes the names of the API, and explains the one under the pointer.

import { hoverTooltip } from "@codemirror/view";

import { element, prose } from "./dom.js";
import { commonFields, messageTypes, requestFields } from "./messages.js";
import { reference } from "./reference.js";

/** @import { CompletionSource } from "@codemirror/autocomplete" */
/** @typedef {{ label: string, detail?: string, text?: string }} Name */

const ROLES = ["follower", "candidate", "leader"];
/** The text before a name that says what kind of name it is. */
const CONTEXT_CHARS = 400;
const STORE_MEMBER = /^(raft|reply|refuse)$/;

/** @type {(fields: Record<string, string>) => Name[]} */
const namesOf = (fields) => Object.entries(fields).map(([label, text]) => ({ label, text }));

/** @param {"this" | "log" | ""} owner Without one, the methods that the student writes. */
const membersOf = (owner) =>
  reference().flatMap(({ rows }) => rows).flatMap(([signature, text]) => {
    const [, of = "", label, detail] = /^(?:(?:this\.)?(this|log)\.)?([a-z]\w+)(\(.*|$)/.exec(signature) ?? [];
    return label && of === owner && (of || detail) ? [{ label, detail, text }] : [];
  });

/**
 * The names that can stand at a place.
 *
 * @param {string} before The code before the place.
 * @returns {Name[]}
 */
function namesAfter(before) {
  const isInStore = before.lastIndexOf("class Store") > before.lastIndexOf("class Peer");
  const [near, types] = [before.slice(-CONTEXT_CHARS), messageTypes()];
  const [, owner] = /(\w+)\??\.$/.exec(near) ?? [];
  if (owner === "log") return membersOf("log");
  if (owner === "this" || owner === "raft") {
    return membersOf("this").filter(({ label }) => STORE_MEMBER.test(label) === (isInStore && owner === "this"));
  }
  if (/^(request|req|command)$/.test(owner)) return namesOf(requestFields());
  if (/^(m|msg|message|args|reply)$/.test(owner)) {
    return [commonFields(), ...Object.values(types).map(({ fields }) => fields)].flatMap(namesOf);
  }
  if (owner) return [];
  if (/\brole\s*[!=]+\s*["'`]$/.test(near)) return ROLES.map((label) => ({ label }));
  if (/([:(,=]|\bcase)\s*["'`]$/.test(near)) return Object.entries(types).map(([label, { text }]) => ({ label, text }));
  // The start of a field in an object that is not closed yet.
  const [call] = /[^;{}]*\{[^;{}]*$/.exec(near) ?? [""];
  if (!/[{,]\s*$/.test(call)) return [];
  const type = Object.keys(types).find((name) => new RegExp(`["'\`]${name}["'\`]`).test(call));
  const known = type || /\bsend\(/.test(call) ? namesOf({ ...commonFields(), ...(type && types[type].fields) }) : [];
  return known.filter(({ label }) => label !== "from");
}

/** @type {CompletionSource} */
export function completeApi({ state: { doc }, pos, explicit }) {
  const from = pos - (/\w*$/.exec(doc.sliceString(doc.lineAt(pos).from, pos))?.[0].length ?? 0);
  const before = doc.sliceString(0, from);
  // After a comma or a brace, a list that opens by itself would take the next Enter.
  if (from === pos && !explicit && !/(\.|\b(type|role)\s*[:!=]+\s*["'`])$/.test(before.slice(-CONTEXT_CHARS))) return null;
  const names = namesAfter(before);
  if (/\bthis\.$/.test(before.slice(-CONTEXT_CHARS))) {
    // The user's own fields, but not the one that is being typed.
    const own = new Set([...`${before} ${doc.sliceString(pos)}`.matchAll(/\bthis\.(\w+)/g)].map(([, name]) => name));
    membersOf("this").forEach(({ label }) => own.delete(label));
    names.push(...[...own].map((label) => ({ label })));
  }
  const options = names.map(({ label, detail, text }) => ({ label, detail, info: text?.replaceAll("`", ""), boost: 1 }));
  return options.length > 0 ? { from, options, validFor: /^\w*$/ } : null;
}

export const hoverApi = hoverTooltip(({ state }, pos) => {
  const word = state.wordAt(pos);
  if (!word) return null;
  const [label, before] = [state.sliceDoc(word.from, word.to), state.sliceDoc(0, word.from)];
  const name = [...namesAfter(before), ...membersOf("")].find((it) => it.label === label);
  const { detail = "", text } = name ?? {};
  if (!text) return null;
  const create = () => ({ dom: element("div.explanation", {}, element("code", {}, label + detail), element("p", {}, prose(text))) });
  return { pos: word.from, end: word.to, above: true, create };
});
