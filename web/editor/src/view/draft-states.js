// What this tab knows of each draft beside its stored record: the editor's history, and the failed
// checks with their runs. It outlives the `Workspace`, which ends when the user leaves the editor.

import { allDrafts, isCopyOfLink } from "./drafts.js";

/** @import { Result } from "./checks.js" */
/** @import { EditorSnapshot } from "./code-view.js" */
/** @import { Draft } from "./drafts.js" */
/** @import { Workspace } from "./workspace.js" */

/**
 * @typedef {object} DraftState
 * @property {Draft} draft
 * @property {Map<string, Result>} results
 * @property {EditorSnapshot} [editor]
 * @property {Pick<Workspace, "linked" | "chosen" | "view" | "tab" | "mistake">} [left] What was shown last.
 */

/** sessionStorage holds the last shown draft's id and history under this key, during a reload. */
const RELOAD_KEY = "raft-playground-editor-history";

/** The last opened first. @type {DraftState[]} */
let states = [];

/**
 * The state of a draft that is about to be shown.
 *
 * @param {Draft} draft
 * @returns {DraftState}
 */
export function openState(draft) {
  const state = states.find((it) => it.draft.id === draft.id) ?? { draft, results: new Map() };
  states = [state, ...states.filter((it) => it !== state)];
  return state;
}

/** @param {Draft} draft */
export function forgetState(draft) {
  states = states.filter((it) => it.draft !== draft);
}

/** The draft that the editor opens with: the last one of this tab, or else of any tab. */
export function ownDraft() {
  const own = allDrafts().filter((draft) => !isCopyOfLink(draft));
  const here = states.flatMap((state) => own.find(({ id }) => id === state.draft.id) ?? []);
  return here.at(0) ?? own.at(0);
}

/**
 * The code of a link, or else a skeleton, that this tab has shown and the user has not changed.
 *
 * @param {string} [linked]
 */
export const untouchedDraft = (linked) => states.find(({ draft, left }) => draft.usedMs === 0 && left?.linked === linked)?.draft;

export function keepForReload() {
  const [last] = states;
  try {
    if (last) sessionStorage.setItem(RELOAD_KEY, JSON.stringify({ id: last.draft.id, editor: last.editor }));
  } catch {
    // Only the history is lost.
  }
}

export function restoreAfterReload() {
  if (states.length > 0) return;
  try {
    const { id, editor } = JSON.parse(sessionStorage.getItem(RELOAD_KEY) ?? "");
    sessionStorage.removeItem(RELOAD_KEY);
    const draft = allDrafts().find((it) => it.id === id);
    if (draft) openState(draft).editor = editor;
  } catch {
    // Nothing was kept.
  }
}
