// Saves a draft as a file.

import { element } from "./dom.js";

/** @import { Draft } from "./drafts.js" */

/** How long a browser may take to read a download, while it asks where to save it. */
const SAVE_MS = 60_000;

/** @param {Draft} draft */
export function download({ name, code }) {
  const href = URL.createObjectURL(new Blob([code], { type: "text/javascript" }));
  element("a", { href, download: name }).click();
  setTimeout(() => URL.revokeObjectURL(href), SAVE_MS);
}
