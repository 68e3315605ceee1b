// Completes the names of the API after `this.`, `log.` and `m.`.

import { reference } from "./reference.js";

/** @import { CompletionSource } from "@codemirror/autocomplete" */

const MESSAGE_FIELDS = [
  ["type", "term", "from", "lastLogIndex", "lastLogTerm", "voteGranted", "success", "matchIndex"],
  ["prevLogIndex", "prevLogTerm", "entries", "leaderCommit", "lastIncludedIndex", "lastIncludedTerm", "data"],
].flat();

/** @type {CompletionSource} */
export function completeApi(context) {
  const typed = context.matchBefore(/\b(this|log|m)\.\w*/);
  if (!typed) return null;
  const [owner] = typed.text.split(".");
  const options = reference().flatMap(({ rows }) => rows).flatMap(([signature, info]) => {
    const [, of, label, detail] = /^(?:this\.)?(this|log)\.(\w+)(.*)/.exec(signature) ?? [];
    return of === owner ? [{ label, detail, info: info.replaceAll("`", "") }] : [];
  });
  if (owner === "m") options.push(...MESSAGE_FIELDS.map((label) => ({ label, detail: "", info: "" })));
  if (owner === "this") {
    // The user's own fields, but not the one that is being typed.
    const { doc } = context.state;
    const rest = doc.sliceString(0, typed.from) + doc.sliceString(typed.to);
    const own = new Set([...rest.matchAll(/\bthis\.(\w+)/g)].map(([, name]) => name));
    options.forEach(({ label }) => own.delete(label));
    options.push(...[...own].map((label) => ({ label, detail: "", info: "" })));
  }
  return { from: typed.from + owner.length + 1, options, validFor: /^\w*$/ };
}
