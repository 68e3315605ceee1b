// Lets the page write the formats that are new in version 0.3.0:
// `DIST=page node samples-0.3.0.mjs <folder>`. See tests/samples/README.md.

import { writeFile } from "node:fs/promises";
import { join } from "node:path";

import { launch } from "./lib/browser.mjs";
import { open } from "./lib/cluster.mjs";
import { inDraftMenu, write } from "./lib/code-editor.mjs";
import { press } from "./lib/lessons.mjs";
import { selectPeer, tool } from "./lib/page.mjs";
import { serve } from "./lib/server.mjs";
import { answers } from "./lib/signatures.mjs";

/** @typedef {import("playwright-core").Page} Page */

const CODE = "// 我的 Raft, not begun\nclass Peer {}\n";

const [folder] = process.argv.slice(2);
if (!folder) {
  console.error("usage: DIST=<built page> node samples-0.3.0.mjs <folder>");
  process.exit(2);
}

/** @type {(() => Promise<void>)[]} */
const ends = [];
/** Stands in for a test, at whose end all is closed. */
const t = { after: (/** @type {() => Promise<void>} */ end) => ends.push(end) };
const browser = await launch(t);
const url = await serve(t);

/** @type {(page: Page, name: string) => Promise<void>} */
async function saveCopiedLink(page, name) {
  await page.getByText(/copied/i).first().waitFor();
  const link = await page.evaluate(() => navigator.clipboard.readText());
  await writeFile(join(folder, name), link.slice(link.indexOf("#") + 1));
}

async function code() {
  const page = await open(browser, url, "?memory=1&paused=1#write=2");
  await write(page, CODE);
  await inDraftMenu(page, "Copy a link to my code");
  await saveCopiedLink(page, "code.fragment");
  await page.close();
}

async function puzzle() {
  const page = await open(browser, url, "?memory=1&puzzle=small-circle");
  for (const peer of [3, 4, 5]) {
    await selectPeer(page, peer);
    await press(page, `Crash peer ${peer}`);
  }
  await press(page, "Write to peer 1");
  await press(page, "A heartbeat makes a follower commit all that it has.");
  await page.getByLabel("Name or student number").fill("学号 17");
  await press(page, "Copy my result");
  await saveCopiedLink(page, "result.link");
  await page.close();
}

/** Leaves a draft of a lesson, and saves all texts that the browser has by then. */
async function lessonDraft() {
  const page = await open(browser, url, "?memory=1&paused=1");
  await tool(page, "Lessons");
  await press(page, "Write one of your own");
  await page.getByLabel("Title").fill("Half a lesson");
  await page.getByLabel("Text of step 1").fill("All peers run.");
  await page.waitForFunction(() => localStorage.getItem("raft-playground-draft")?.includes("All peers run."));
  const texts = await page.evaluate(() => ({ ...localStorage }));
  await writeFile(join(folder, "local-storage.json"), `${JSON.stringify(texts, null, 2)}\n`);
}

try {
  await browser.context.grantPermissions(["clipboard-read", "clipboard-write"]);
  await code();
  await puzzle();
  await lessonDraft();
  await writeFile(join(folder, "window.raft.json"), `${JSON.stringify(await answers(browser, url, open))}\n`);
  if (browser.errors.length > 0) throw new Error(browser.errors.join("\n"));
} finally {
  for (const end of ends.reverse()) await end();
}
