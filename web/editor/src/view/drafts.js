// The user's drafts. Each has a key of its own in localStorage, so that nothing that arrives later,
// such as a file or a link, can replace one.

const PREFIX = "raft-playground-code ";
/** The version of a stored draft. */
const VERSION = 1;

/**
 * @typedef {object} Draft
 * @property {string} id
 * @property {string} name
 * @property {string} code
 * @property {number} stage The stage that was open last, from 1.
 * @property {number} usedMs When it was last opened or changed.
 * @property {Record<string, [string, number, boolean?]>} passed For each passed check, the fingerprint
 *   of the code that passed it, the number of runs, and whether its situation was ruled out.
 */

/**
 * The drafts that the browser refused to keep. They last until the tab closes.
 *
 * @type {Map<string, Draft>}
 */
const refused = new Map();

/** @type {(name: string, code: string, stage: number) => Draft} */
export function newDraft(name, code, stage) {
  const id = crypto.getRandomValues(new Uint32Array(2)).join("-");
  // An editor has one kind of line break, and line numbers must agree with it.
  return { id, name, code: code.replace(/^\uFEFF/, "").replace(/\r\n?/g, "\n"), stage, usedMs: 0, passed: {} };
}

/**
 * A record that is damaged or of a newer version stays in the browser, but is no draft here.
 *
 * @param {string | null} key
 * @param {string | null} text
 * @returns {Draft | undefined}
 */
export function readDraft(key, text) {
  if (!key?.startsWith(PREFIX)) return undefined;
  try {
    const { version, name, code, stage, usedMs, passed } = JSON.parse(text ?? "");
    if (version !== VERSION || typeof code !== "string") return undefined;
    const id = key.slice(PREFIX.length);
    return { id, name: String(name), code, stage: Number(stage), usedMs: Number(usedMs), passed: { ...passed } };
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
 * Returns false if the browser refuses.
 *
 * @param {Draft} draft
 */
export function keep(draft) {
  draft.usedMs = Date.now();
  const { id, ...fields } = draft;
  try {
    localStorage.setItem(PREFIX + id, JSON.stringify({ version: VERSION, ...fields }));
    refused.delete(id);
  } catch {
    refused.set(id, draft);
    addEventListener("beforeunload", warnOfLoss);
  }
  return !refused.has(id);
}

/** Asks the browser not to clear the drafts by itself, as Safari does after a week. It may refuse. */
export const askToKeepDrafts = () => void navigator.storage?.persist?.().catch(() => {});

/** @param {Event} event */
function warnOfLoss(event) {
  if (refused.size > 0) event.preventDefault();
}

/** @param {Draft} draft */
export function remove({ id }) {
  refused.delete(id);
  try {
    localStorage.removeItem(PREFIX + id);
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
