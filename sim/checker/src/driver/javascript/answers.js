// Writes answers as JSON. The most frequent ones come from templates, which are faster than `stringify`.

import { run, stringify } from "./run.js";
import { changedSlips } from "./slips.js";

/** @import { Line, Step } from "./run.js" */

/** @type {(ask: number, events: string, more?: string) => string} */
export const answerWith = (ask, events, more = "") => `{"answer":${ask},"events":[${events}]${more}}`;

/** @param {Line} event */
function jsonOf(event) {
  if (event.do !== "send" || run.hasSources) return stringify(event);
  // The protocol takes `null` for a missing field.
  const { peer, id, to, type, term, index = null, log_term = null, entries = null, commit = null, reject = null } = event;
  const about = `"index":${index},"log_term":${log_term},"entries":${entries},"commit":${commit},"reject":${reject}`;
  return `{"do":"send","peer":${peer},"id":${id},"to":${to},"type":${stringify(type)},"term":${term},${about}}`;
}

/**
 * Tells what a step has that was not told yet.
 * @param {number} ask
 * @param {Step} step
 * @param {Record<string, string>} [fields] The student's own fields that have changed.
 */
export function answerOfStep(ask, step, fields) {
  const { events, notes, disk, unsaved } = step;
  const slips = changedSlips();
  let lines = "";
  for (let at = 0; at < events.length; at++) lines += (lines && ",") + jsonOf(events[at]);
  for (let at = 0; at < notes.length; at++) lines += (lines && ",") + stringify(notes[at]);
  if (lines) events.length = notes.length = 0;
  step.unsaved = undefined;
  let more = disk ? `,"saving":true` : "";
  if (unsaved) more += `,"unsaved":true`;
  if (fields) more += `,"fields":${stringify(fields)}`;
  if (slips) more += `,"slips":${stringify(slips)}`;
  return answerWith(ask, lines, more);
}
