// Writes what `window.raft` answers since version 0.4.0: `DIST=page node samples-0.4.0.mjs <folder>`.
// See tests/samples/README.md.

import { writeFile } from "node:fs/promises";
import { join } from "node:path";

import { launch } from "./lib/browser.mjs";
import { open } from "./lib/cluster.mjs";
import { serve } from "./lib/server.mjs";
import { answers } from "./lib/signatures.mjs";

const [folder] = process.argv.slice(2);
if (!folder) {
  console.error("usage: DIST=<built page> node samples-0.4.0.mjs <folder>");
  process.exit(2);
}

/** @type {(() => Promise<void>)[]} */
const ends = [];
/** Stands in for a test, at whose end all is closed. */
const t = { after: (/** @type {() => Promise<void>} */ end) => ends.push(end) };
try {
  const all = await answers(await launch(t), await serve(t), open);
  await writeFile(join(folder, "window.raft.json"), `${JSON.stringify(all)}\n`);
} finally {
  for (const end of ends.reverse()) await end();
}
