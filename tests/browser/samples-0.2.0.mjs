// Lets the page of version 0.2.0 write the formats that are new in it:
// `DIST=page node samples-0.2.0.mjs <folder>`. The folder must already hold `plain.log` and
// `voter-restarts-0.jsonl`. See tests/samples/README.md.

import { readFile, writeFile } from "node:fs/promises";
import { join } from "node:path";

import { launch } from "./lib/browser.mjs";
import { leader, open } from "./lib/cluster.mjs";
import { dump } from "./lib/indexed-db.mjs";
import { QUIET, more, panel, selectPeer, tool } from "./lib/page.mjs";
import { download, drop, shown } from "./lib/recordings.mjs";
import { serve } from "./lib/server.mjs";
import { answers } from "./lib/signatures.mjs";

/** @typedef {import("playwright-core").Page} Page */

const PATTERNS = `# The lines of plain.log, except the tester's.
{time} S{peer} is a {role} in term {term} => state vote={peer}
{time} S{peer} -> S{to} {type} {Term:{term} => send
{time} S{peer} votes for S{from} in term {term} => receive; state role=follower vote={from}
{time} S{peer} becomes leader in term {term} => state role=leader
{time} S{peer} stores {index} in term {term}: {command} => log
{time} S{peer} commits {commit} => state
{time} S{peer} applies {index}: {command} => apply
`;

const [folder] = process.argv.slice(2);
if (!folder) {
  console.error("usage: DIST=<built page> node samples-0.2.0.mjs <folder>");
  process.exit(2);
}

/** @type {(() => Promise<void>)[]} */
const ends = [];
/** Stands in for a test, at whose end all is closed. */
const t = { after: (/** @type {() => Promise<void>} */ end) => ends.push(end) };

/** @type {(name: string) => Promise<string>} */
const read = (name) => readFile(join(folder, name), "utf8");
/** @type {(name: string, content: string | Uint8Array) => Promise<void>} */
const write = (name, content) => writeFile(join(folder, name), content);
/** @type {(page: Page, name: string) => import("playwright-core").Locator} */
const button = (page, name) => page.getByRole("button", { name, exact: true });
/** @type {(page: Page, name: string) => Promise<void>} */
const press = (page, name) => button(page, name).click();

/**
 * Presses a button, and writes the file that the browser saves into the folder.
 * @param {Page} page
 * @param {string} label
 * @param {string} name
 */
async function save(page, label, name) {
  const file = await download(page, page.getByRole("button", { name: label }));
  await write(name, await readFile(await file.path()));
}

const browser = await launch(t);
const url = await serve(t);

/** Two recordings that the browser keeps: one of `raft-sim peers`, and one made by patterns. */
async function recordings() {
  const page = await open(browser, url, "?memory=1&paused=1");
  await drop(page, { "voter-restarts-0.jsonl": await read("voter-restarts-0.jsonl") });
  await shown(page, "voter-restarts-0");
  await drop(page, { "plain.log": await read("plain.log") });
  await page.getByRole("textbox", { name: "Patterns" }).fill(PATTERNS);
  await page.getByText("9 of 10 lines understood").waitFor();
  await save(page, "Save the patterns", "raft.patterns");
  await press(page, "Play the log");
  await shown(page, "plain.log");
  await more(page, "Share");
  await save(page, "Save as a file", "plain.recording.jsonl");
  await tool(page, "Your Raft");
  await page.getByRole("button", { name: "Your recordings (2)" }).waitFor();
  await write("kept-recordings.json", `${JSON.stringify(await page.evaluate(dump))}\n`);
  await page.close();
}

/** A lesson from the editor: a task with a recorded solution, reasons, and a translation. */
async function writtenLesson() {
  await browser.context.grantPermissions(["clipboard-read", "clipboard-write"]);
  const page = await open(browser, url, `?seed=42&speed=16&${QUIET}`);
  await leader(page);
  await press(page, "Pause");
  await tool(page, "Lessons");
  await press(page, "Write one of your own");
  await page.getByLabel("Title").fill("A peer rests");
  await page.getByLabel("Text of step 1").fill("All peers run.");
  await press(page, "Add a task");
  await page.getByLabel("Task", { exact: true }).fill("Let peer 2 stop.");
  await page.getByLabel("Done when").selectOption({ label: "a peer is down" });
  await page.getByLabel("Peer", { exact: true }).selectOption("2");
  await press(page, "Record how it is done");
  await selectPeer(page, 2);
  await press(page, "Crash peer 2");
  await press(page, "Keep this");
  await press(page, "Add a question");
  await page.getByLabel("Question").fill("How many may stop?");
  await page.getByRole("textbox", { name: "Answer 1", exact: true }).fill("Two of five");
  await page.getByRole("textbox", { name: "Answer 2", exact: true }).fill("Three of five");
  await page.getByLabel("Why answer 2 is wrong").fill("Two are no majority.");
  await panel(page).getByRole("radio", { name: "中文" }).click();
  await page.getByLabel("Text of step 1").fill("所有节点都在运行。");
  await save(page, "Save lesson as file", "task.lesson.json");
  await press(page, "Copy link to the lesson");
  await page.getByText("Copied").waitFor();
  const link = await page.evaluate(() => navigator.clipboard.readText());
  await write("task.link", link.slice(link.indexOf("#") + 1));
  await press(page, "Throw draft away");
  await page.close();
}

/** A lesson of the page, saved from the editor. It has timed steps and a second run. */
async function copiedLesson() {
  const page = await open(browser, url, "?memory=1&paused=1");
  await page.keyboard.press("g");
  await press(page, "The late yes");
  await press(page, "Write your own from this");
  await save(page, "Save lesson as file", "late-vote.lesson.json");
  await page.close();
}

try {
  await recordings();
  await writtenLesson();
  await copiedLesson();
  await write("window.raft.json", `${JSON.stringify(await answers(browser, url, open))}\n`);
  if (browser.errors.length > 0) throw new Error(browser.errors.join("\n"));
} finally {
  for (const end of ends.reverse()) await end();
}
