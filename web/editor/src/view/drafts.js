// The user's drafts. Each has a key of its own in localStorage, so that nothing that arrives later,
// such as a file or a link, can replace one.
//
// Several tabs may show one draft. Each remembers the record that it has seen last, and takes in what
// the others have changed since then before it writes.

/** @import { Page } from "./types.js" */

const PREFIX = "raft-playground-code ";
/** The version of a stored draft. */
const VERSION = 1;
/** Begins the id of a draft that came with a link, until the user makes it their own. */
const COPY_OF_LINK = "linked-";

/**
 * @typedef {object} Draft
 * @property {string} id
 * @property {string} name
 * @property {string} code
 * @property {number} stage The stage that was open last, from 1.
 * @property {number} usedMs When it was last opened or changed.
 * @property {Record<string, [string, number, boolean?]>} passed For each passed check, the fingerprint
 *   of the code that passed it, the number of runs, and whether its situation was ruled out.
 * @property {string | null} seen The record as this tab has last read or written it. It is not stored.
 */

/**
 * The drafts that the browser refused to keep. They last until the tab closes.
 *
 * @type {Map<string, Draft>}
 */
const refused = new Map();

/**
 * A write takes time to reach other tabs. One that stores a result meanwhile stores the code from
 * before the edit with it, which must not count as a change.
 *
 * @type {{ id: string, before: string, ms: number }[]}
 */
let edits = [];
const EDIT_TRAVELS_MS = 1000;
const recentEdits = () => edits.filter(({ ms }) => performance.now() - ms < EDIT_TRAVELS_MS);

/** @type {(draft: Draft, code: string) => void} */
export function edit(draft, code) {
  edits = [...recentEdits(), { id: draft.id, before: draft.code, ms: performance.now() }];
  draft.code = code;
}

export const newId = () => crypto.getRandomValues(new Uint32Array(2)).join("-");

/** @type {(name: string, code: string, stage: number) => Draft} */
export function newDraft(name, code, stage) {
  // An editor has one kind of line break, and line numbers must agree with it.
  return { id: newId(), name, code: code.replace(/^\uFEFF/, "").replace(/\r\n?/g, "\n"), stage, usedMs: 0, passed: {}, seen: null };
}

/** @param {Draft} draft */
export const isCopyOfLink = ({ id }) => id.startsWith(COPY_OF_LINK);

/**
 * It does not take the place of a draft that the user already has.
 *
 * @type {(code: string, stage: number) => Draft}
 */
export function draftOfLink(code, stage) {
  const draft = newDraft("linked.js", code, stage);
  return allDrafts().every(isCopyOfLink) ? draft : { ...draft, id: COPY_OF_LINK + draft.id };
}

/**
 * A record that is damaged or of a newer version stays in the browser, but is no draft here.
 *
 * @param {string | null} key
 * @param {string | null} text
 * @returns {Draft | undefined}
 */
function readDraft(key, text) {
  if (!key?.startsWith(PREFIX)) return undefined;
  try {
    const { version, name, code, stage, usedMs, passed } = JSON.parse(text ?? "");
    if (version !== VERSION || typeof code !== "string") return undefined;
    const id = key.slice(PREFIX.length);
    return { id, name: String(name), code, stage: Number(stage), usedMs: Number(usedMs), passed: { ...passed }, seen: text };
  } catch {
    return undefined;
  }
}

/** All drafts, the last used first. */
export function allDrafts() {
  /** @type {Draft[]} */
  let stored = [];
  try {
    stored = Object.keys(localStorage).flatMap((key) => readDraft(key, localStorage.getItem(key)) ?? []);
  } catch {
    // A browser without storage has no drafts. `keep` tells the user.
  }
  return [...refused.values(), ...stored.filter(({ id }) => !refused.has(id))].sort((a, b) => b.usedMs - a.usedMs);
}

/**
 * Takes in what other tabs have stored since this one has looked. The stage stays that of this tab.
 * If both have changed the code, the stored code wins, and `displaced` is that of this tab.
 *
 * @param {Page} page
 * @param {Draft} draft
 * @returns {{ isDeleted?: boolean, displaced?: string }}
 */
export function takeStored(page, draft) {
  const key = PREFIX + draft.id;
  let text = draft.seen;
  try {
    text = localStorage.getItem(key);
  } catch {
    // A browser without storage shares nothing between tabs.
  }
  if (text === draft.seen) return {};
  const [seen, stored] = [readDraft(key, draft.seen), readDraft(key, text)];
  const isEdited = draft.code !== seen?.code;
  if (text === null) return { isDeleted: !isEdited };
  if (!stored) {
    // A newer page has written the record, so this tab goes on under another key.
    refused.delete(draft.id);
    Object.assign(draft, { id: newId(), seen: null });
    return { isDeleted: !isEdited };
  }
  for (const check of Object.keys({ ...seen?.passed, ...stored.passed })) {
    if (!stored.passed[check]) delete draft.passed[check];
    else if (String(stored.passed[check]) !== String(seen?.passed[check])) draft.passed[check] = stored.passed[check];
  }
  draft.seen = text;
  if (stored.code === seen?.code) return {};
  if (recentEdits().some(({ id, before }) => id === draft.id && before === stored.code)) {
    keep(page, draft);
    return {};
  }
  const displaced = isEdited && draft.code !== stored.code ? draft.code : undefined;
  draft.code = stored.code;
  refused.delete(draft.id);
  return { displaced };
}

/** @type {(page: Page, draft: Draft) => ReturnType<Page["durability"]>} */
export const durability = (page, { id }) => page.durability(PREFIX + id);

/** @param {Draft} draft */
export const isRefused = ({ id }) => refused.has(id);

/**
 * Returns false if the browser refuses. Call `takeStored` first.
 *
 * @param {Page} page
 * @param {Draft} draft
 */
export function keep(page, draft) {
  draft.usedMs = Date.now();
  const { id, name, code, stage, usedMs, passed } = draft;
  const text = JSON.stringify({ version: VERSION, name, code, stage, usedMs, passed });
  try {
    localStorage.setItem(PREFIX + id, text);
    page.copyToDisk(PREFIX + id);
    draft.seen = text;
    refused.delete(id);
  } catch {
    refused.set(id, draft);
    addEventListener("beforeunload", warnOfLoss);
  }
  return !refused.has(id);
}

/** @param {Event} event */
function warnOfLoss(event) {
  if (refused.size > 0) event.preventDefault();
}

/** @type {(page: Page, draft: Draft) => void} */
export function remove(page, { id }) {
  refused.delete(id);
  try {
    localStorage.removeItem(PREFIX + id);
    page.copyToDisk(PREFIX + id);
  } catch {
    // Nothing was stored.
  }
}

/**
 * Tells whether a result is about this code and this version of the checks (FNV-1a).
 *
 * @param {string} code
 */
export function fingerprint(code) {
  const text = document.documentElement.dataset.commit + code;
  let hash = 0x811c9dc5;
  for (let at = 0; at < text.length; at++) hash = Math.imul(hash ^ text.charCodeAt(at), 0x01000193);
  return `${code.length}:${hash >>> 0}`;
}
