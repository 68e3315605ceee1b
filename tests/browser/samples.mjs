// Lets a released page write what it stores and hands out: `DIST=page node samples.mjs <folder>`.
// See tests/samples/README.md.

import { mkdir, readFile, writeFile } from "node:fs/promises";
import { join } from "node:path";

import { launch } from "./lib/browser.mjs";
import { leader, open, state, until } from "./lib/cluster.mjs";
import { inDraftMenu, write as writeCode } from "./lib/code-editor.mjs";
import { dump } from "./lib/indexed-db.mjs";
import { QUIET, more, selectPeer, tool, toolbar } from "./lib/page.mjs";
import { drop, shown } from "./lib/recordings.mjs";
import { manage } from "./lib/saved.mjs";
import { serve } from "./lib/server.mjs";
import { answered, termsOf } from "./lib/what-if.mjs";

const [folder] = process.argv.slice(2);
if (!folder) {
  console.error("usage: DIST=<built page> node samples.mjs <folder>");
  process.exit(2);
}
await mkdir(folder, { recursive: true });

/** Stands in for a test, at whose end all is closed. */
const ends = [];
const t = { after: (end) => ends.push(end) };

const write = (name, content) => writeFile(join(folder, name), content);
const json = (value) => `${JSON.stringify(value)}\n`;
const earlier = (name) => readFile(new URL(`../samples/${name}`, import.meta.url), "utf8");
const fragment = (link) => link.slice(link.indexOf("#") + 1);
const press = (page, name, options) => page.getByRole("button", { name, exact: true, ...options }).click();

/** What the browser saves when a button is pressed. */
async function saved(page, where, name) {
  const [download] = await Promise.all([page.waitForEvent("download"), press(where, name)]);
  return readFile(await download.path());
}

/** Sessions, a log that is cut so that who joins needs a snapshot, and a machine to join on. */
const SCENARIO = {
  version: 2,
  seed: 42,
  peers: 3,
  spares: 1,
  settings: { sessions: true, log_gc_ticks: 1, log_gc_entries: 2 },
};

const browser = await launch(t);
const url = await serve(t);

/** The first cluster, as any visitor has it. */
async function firstCluster() {
  const page = await open(browser, url, `?speed=16&${QUIET}`);
  await page.getByText("saved", { exact: true }).waitFor();
  await leader(page);
  for (const [key, value] of [["colour", "teal"], ["größe", "值 ✓"], ["empty", ""]]) {
    await page.evaluate(([key, value]) => window.raft.put(key, value), [key, value]);
  }
  await page.evaluate(() => window.raft.pause());
  await page.close();
}

/** A cluster of its own: a run that was saved, with sessions, a snapshot and a new member. */
async function secondCluster() {
  const page = await open(browser, url, "?memory=1&speed=16");
  await page.evaluate((scenario) => window.raft.open({ scenario }), SCENARIO);
  await page.evaluate(() => window.raft.play());
  await leader(page);
  await more(page, "Clusters");
  const dialog = page.getByRole("dialog", { name: "Clusters" });
  await press(dialog, "Save…");
  await dialog.getByLabel("Name", { exact: true }).fill("Übung 2");
  await press(dialog, "Save this run");
  await dialog.waitFor({ state: "hidden" });
  await page.getByText("saved", { exact: true }).waitFor();
  await page.evaluate(() => window.raft.play());
  await leader(page);
  await page.evaluate(async () => {
    for (let n = 1; n <= 5; n += 1) await window.raft.put(`k${n}`, `v${n}`);
    await window.raft.delete("k2");
    const changes = [{ store: 4, role: "voter" }];
    window.raft.apply({ request: { client: 0, op: { members: { changes } } } });
  });
  // The new member has all of it, by a snapshot.
  await until(page, ({ peers }) => peers[3].up && peers[3].keys.length === 4);
  await page.evaluate(() => window.raft.put("k6", "after the change"));
  await until(page, ({ peers }) => peers.every(({ keys }) => keys.length === 5));
  await page.evaluate(() => window.raft.pause());
  await page.close();
}

/** What the page shows of a saved cluster when it is opened and stands still. */
async function reopened(name) {
  const page = await open(browser, url, "?paused=1");
  await more(page, "Clusters");
  const dialog = page.getByRole("dialog", { name: "Clusters" });
  const line = dialog.getByRole("listitem").filter({ hasText: name });
  await line.waitFor();
  if (await line.getByText("open here").count() === 0) {
    await press(dialog, `Open: ${name}`);
    await dialog.waitFor({ state: "hidden" });
    await more(page, "Clusters");
  }
  await line.getByText("open here").waitFor();
  const [download] = await Promise.all([page.waitForEvent("download"), manage(dialog, "Export", name)]);
  const file = await readFile(await download.path());
  await page.keyboard.press("Escape");
  const shown = await state(page);
  const link = await page.evaluate(() => window.raft.link()).catch((error) => String(error));
  await page.close();
  return { shown, file, link };
}

async function links() {
  const page = await open(browser, url, "?seed=42&paused=1");
  await page.evaluate(() => {
    window.raft.step(400);
    window.raft.put("k", "v");
    window.raft.step(60);
    window.raft.crash(2);
    window.raft.step(200);
  });
  await write("moment.link", await page.evaluate(() => window.raft.link()));
  await tool(page, "Events");
  await page.keyboard.press("3");
  await write("view.link", await sharedLink(page));
  await write("run.json", await saved(page, page, /^File/));
  await page.close();
}

async function sharedLink(page) {
  await toolbar(page, "Share");
  return fragment(await page.getByRole("textbox", { name: "Link" }).inputValue());
}

async function copiedLink(page) {
  await page.getByText(/copied/i).first().waitFor();
  return fragment(await page.evaluate(() => navigator.clipboard.readText()));
}

/** A short run as a trace: the heartbeats are few. */
async function trace() {
  const page = await open(browser, url, "?memory=1&paused=1");
  const settings = { heartbeat_tick: 9, sessions: true };
  await page.evaluate((scenario) => {
    window.raft.open({ scenario });
    while (!window.raft.state().peers.some((peer) => peer.role === "leader")) window.raft.step();
    window.raft.put("k", "v");
    window.raft.step(50);
  }, { version: 2, seed: 7, peers: 3, settings });
  await toolbar(page, "Share");
  await page.getByText("report, Rust test, trace").click();
  await write("page.trace.jsonl", await saved(page, page, /^Trace/));
  await page.close();
}

/** A lesson that was written in the page's editor. */
async function lesson() {
  const page = await open(browser, url, `?seed=42&speed=16&${QUIET}`);
  await leader(page);
  await page.evaluate(() => window.raft.pause());
  await tool(page, "Lessons");
  await press(page, "Write one of your own");
  await page.getByLabel("Title").fill("Wer führt? 谁是领导者");
  await page.getByLabel("Text of step 1").fill("<b>Peer 3</b> is about to stop.\nWhat then?");
  await press(page, "Add a question");
  await page.getByLabel("Question").fill("What happens next?");
  await page.getByRole("textbox", { name: "Answer 1", exact: true }).fill("An election");
  await page.getByRole("textbox", { name: "Answer 2", exact: true }).fill("Nothing");
  await page.getByLabel("Answer 2 is right").check();
  await press(page, "Add step");
  await page.getByLabel("Text of step 2").fill("Crash it.");
  await press(page, "Add a task");
  await page.getByLabel("Done when").selectOption({ label: "a peer is down" });
  await page.getByLabel("Peer", { exact: true }).selectOption("3");
  await press(page, "Copy link to the lesson");
  await write("lesson.link", await copiedLink(page));
  await page.close();
}

async function code() {
  const page = await open(browser, url, "?memory=1&paused=1#write=2");
  await writeCode(page, "// 我的 Raft, not begun\nclass Peer {}\n");
  await inDraftMenu(page, "Copy a link to my code");
  await write("code.fragment", await copiedLink(page));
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
  await page.getByLabel("Name or student number").blur();
  await press(page, "Copy my result");
  await write("result.link", await copiedLink(page));
  await page.close();
}

/** Recordings that the browser keeps: one of `raft-sim peers`, and a log with guessed and with typed patterns. */
async function recordings() {
  const page = await open(browser, url, "?memory=1&paused=1");
  await drop(page, { "voter-restarts-0.jsonl": await earlier("0.2.0/voter-restarts-0.jsonl") });
  await shown(page, "voter-restarts-0");
  await drop(page, { "plain.log": await earlier("0.2.0/plain.log") });
  await page.getByRole("textbox", { name: "Patterns" }).fill(await earlier("0.2.0/raft.patterns"));
  await page.getByText("9 of 10 lines understood").waitFor();
  await press(page, "Play the log");
  await shown(page, "plain.log");
  await tool(page, "Your lab");
  await page.getByRole("button", { name: "Your recordings (3)" }).waitFor();
  await page.close();
}

/** Links to What if, each with the logs that the page shows. */
async function typedLogs() {
  const all = [];
  for (const text of ["S1: 1 2 4\nS2: 1 2 down\nS3: -", "甲: [1][2][3] + 100%\n乙: [1][2]\n丙: [1]", "logs = [[1, 1, 2],\n  [1, 1],\n  [1]]"]) {
    const page = await open(browser, url, `?memory=1#logs=${encodeURIComponent(text)}`);
    await answered(page);
    if ((await page.locator("[aria-invalid]").count()) === 0) all.push({ fragment: new URL(page.url()).hash, logs: await termsOf(page) });
    await page.close();
  }
  await write("what-if.json", json(all));
}

try {
  await browser.context.grantPermissions(["clipboard-read", "clipboard-write"]);
  await links();
  await trace();
  await lesson();
  await code();
  await puzzle();
  await recordings();
  await typedLogs();
  await firstCluster();
  await secondCluster();
  const clusters = { "Cluster 1": await reopened("Cluster 1"), "Übung 2": await reopened("Übung 2") };
  const page = await open(browser, url, "?memory=1&paused=1");
  await page.locator("details.more > summary").click();
  await page.getByRole("radio", { name: "Dark" }).click();
  await page.getByRole("radio", { name: "中文" }).click();
  await write("databases.json", json(await page.evaluate(dump)));
  const shown = Object.entries(clusters).map(([name, { shown }]) => [name, shown]);
  await write("clusters.json", json(Object.fromEntries(shown)));
  await write("cluster.raft", clusters["Übung 2"].file);
  await write("disks.link", clusters["Übung 2"].link);
  if (browser.errors.length > 0) throw new Error(browser.errors.join("\n"));
} finally {
  for (const end of ends.reverse()) await end();
}
