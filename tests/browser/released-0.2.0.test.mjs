// The page opens what version 0.2.0 was the first to store or hand out: see tests/samples.

import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import { test } from "node:test";

import { launch } from "./lib/browser.mjs";
import { open, state, until } from "./lib/cluster.mjs";
import { restore } from "./lib/indexed-db.mjs";
import { tool, toolbar } from "./lib/page.mjs";
import { drop, shown } from "./lib/recordings.mjs";
import { narrates } from "./lib/lessons.mjs";
import { serve } from "./lib/server.mjs";

const read = (name) => readFileSync(new URL(`../samples/0.2.0/${name}`, import.meta.url), "utf8");
const button = (page, name) => page.getByRole("button", { name });
const press = (page, name) => page.getByRole("button", { name, exact: true }).click();

/** Waits until a recording stands at its first broken rule, and checks the roles of its peers. */
async function assertStopsAt(page, name, us, roles) {
  await shown(page, name);
  await until(page, (now, us) => now.now_us === us && !now.running, us);
  await button(page, /^\d+ violations?(, \d+ ahead)?$/).waitFor();
  assert.deepEqual((await state(page)).peers.map(({ role }) => role), roles);
}

test("recordings and patterns that 0.2.0 kept in the browser are still there", async (t) => {
  const browser = await launch(t);
  const url = await serve(t);
  const blank = await browser.context.newPage();
  // Of this origin, and without a program.
  await blank.goto(`${url}icon.svg`);
  await blank.evaluate(restore, JSON.parse(read("kept-recordings.json")));
  await blank.close();
  // For a picture the browser looks for an icon that there is not.
  browser.errors.length = 0;

  const page = await open(browser, url, "?paused=1");
  const list = async () => {
    await tool(page, "Your lab");
    await button(page, "Your recordings (2)").click();
  };
  await list();
  await button(page, /^voter-restarts-0/).click();
  await assertStopsAt(page, "voter-restarts-0", 870_548, ["leader", "candidate", "follower"]);
  await list();
  await button(page, /^plain\.log/).click();
  await assertStopsAt(page, "plain.log", 200_000, ["leader", "follower", "leader"]);

  await drop(page, { "again.log": read("plain.log") });
  await page.getByText("9 of 10 lines understood").waitFor();
  assert.equal(await page.getByRole("textbox", { name: "Patterns" }).inputValue(), read("raft.patterns"));
  assert.deepEqual(browser.errors, []);
});

test("a lesson that 0.2.0 shared has its task, its solution and its reasons", async (t) => {
  const browser = await launch(t);
  const page = await open(browser, await serve(t), `#${read("task.link")}`);
  await page.getByRole("heading", { name: "A peer rests" }).waitFor();
  await page.getByText("Let peer 2 stop.").waitFor();
  await press(page, "Three of five");
  await page.getByText("Two are no majority.").waitFor();
  assert.equal((await state(page)).peers[1].up, true);
  await press(page, "Show me");
  await narrates(page, "Done");
  assert.equal((await state(page)).peers[1].up, false);
  assert.deepEqual(browser.errors, []);
});

test("a lesson that 0.2.0 saved as a file goes on after the reader has done its task", async (t) => {
  const browser = await launch(t);
  const page = await open(browser, await serve(t), "?memory=1&paused=1");
  await toolbar(page, "Share");
  const file = { name: "lesson.json", mimeType: "", buffer: Buffer.from(read("late-vote.lesson.json")) };
  await page.getByLabel("Open a file").setInputFiles(file);
  await page.getByRole("heading", { name: "The late yes" }).waitFor();
  await page.evaluate(() => window.raft.apply({ campaign: { peer: 3 } }));
  await narrates(page, "Done");
  assert.equal((await state(page)).peers[2].role, "leader");
  await press(page, "Next");
  await page.getByRole("img", { name: "Step 2 of 5" }).waitFor();
  assert.deepEqual(browser.errors, []);
});
