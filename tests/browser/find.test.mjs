// The search field: questions as people type them, and where its results lead.

import assert from "node:assert/strict";
import { test } from "node:test";

import { axeFaults, installAxe } from "./lib/axe.mjs";
import { launch } from "./lib/browser.mjs";
import { assertSound, open, until } from "./lib/cluster.mjs";
import { layoutFaults } from "./lib/layout.mjs";
import { find } from "./lib/page.mjs";
import { serve } from "./lib/server.mjs";

const results = (page) => page.locator(".found [data-row]");

/** Each query, with the title of one of its first three results. */
const QUERIES = [
  ["heartbeat delete entries", /truncat/i],
  ["why does a new leader append a dummy entry", /no-op/],
  ["选举超时和心跳间隔设多长合适", /election timer/],
  ["split brain", /split brain/],
  ["make a gif", /^Share/],
  ["failed to reach agreement", /failed to reach agreement/],
];

test("questions in either language find their answers, and an answer leads to its lesson", async (t) => {
  const browser = await launch(t);
  const page = await open(browser, await serve(t), "?seed=7&paused=1");
  for (const [query, title] of QUERIES) {
    await page.locator(".find input").fill(query);
    await page.locator(".found li:nth-child(-n + 3) b").getByText(title).first().waitFor();
  }
  const [manual] = await Promise.all([browser.context.waitForEvent("page"), find(page, "how many peers can fail")]);
  await manual.waitForURL(/faq\.html#how-many-peers-can-fail$/);
  await manual.locator("#how-many-peers-can-fail + p a[href*=scene]").click();
  await manual.locator(".lesson").waitFor();
  await assertSound(page, browser);
});

test("the name of a tool finds that tool first", async (t) => {
  const page = await open(await launch(t), await serve(t), "?seed=7&paused=1");
  for (const [query, title] of [["faults", "Faults"], ["Store", "Store"], ["故障", "Faults"], ["History", "History"]]) {
    await page.locator(".find input").fill(query);
    await results(page).first().locator("b").getByText(title, { exact: true }).waitFor();
  }
});

test("what is typed after the key of the search arrives, even before the next frame", async (t) => {
  const page = await open(await launch(t), await serve(t), "?seed=7&paused=1");
  await page.evaluate(() => void (window.requestAnimationFrame = () => 0));
  await page.keyboard.type("/leader");
  assert.equal(await page.locator(".find input").inputValue(), "leader");
});

test("by keyboard, results crash the leader and open a setting, a bug and an unlisted lesson", async (t) => {
  const browser = await launch(t);
  const page = await open(browser, await serve(t), "?seed=7&paused=1");
  await page.evaluate(() => window.raft.step(400));
  await find(page, "kill the leader");
  await until(page, ({ peers }) => peers.filter((peer) => !peer.up).length === 1);
  await find(page, "pre_vote");
  await page.getByRole("switch", { name: "Pre-vote" }).and(page.locator(":focus")).waitFor();
  // With its results in sight, Enter opens the dialog before the key is over.
  await page.locator(".find input").fill("first_index");
  await results(page).first().getByText("First log index").waitFor();
  await page.keyboard.press("Enter");
  await page.getByRole("dialog").locator(".sought select:focus").waitFor();
  await page.keyboard.press("Escape");
  await find(page, "bug 35");
  await page.getByText(/^Bug 35 · /).waitFor();
  await page.getByRole("button", { name: "See it happen" }).and(page.locator(":focus")).waitFor();
  await page.locator(".find input").fill("the forgotten vote");
  await results(page).first().getByText("The forgotten vote").waitFor();
  await page.keyboard.press("ArrowDown");
  await page.keyboard.press("Enter");
  await page.getByRole("heading", { name: "The forgotten vote" }).waitFor();
  assert.deepEqual(browser.errors, []);
});

test("on a phone, the search fits, and works after its script has failed to load", async (t) => {
  const browser = await launch(t, { viewport: { width: 360, height: 640 }, hasTouch: true, isMobile: true, bypassCSP: true });
  let isDown = true;
  const change = (path, answer) => (isDown && path === "manual/ranking.js" ? { ...answer, status: 503 } : answer);
  const page = await open(browser, await serve(t, { change }), "?seed=7&paused=1");
  await page.locator(".find input").tap();
  await page.keyboard.type("puzzle");
  await page.getByText(/search could not be loaded/).waitFor();
  isDown = false;
  // A load that is under way may still fail.
  for (let tries = 0; !(await results(page).count()); tries += 1) {
    await page.locator(".find input").fill(tries % 2 ? "puzzles" : "Puzzles");
  }
  await installAxe(page);
  assert.deepEqual(await axeFaults(page), []);
  await results(page).filter({ hasText: /^PuzzlesTool/ }).tap();
  await page.getByRole("button", { name: "Begin" }).waitFor();
  assert.deepEqual([...(await layoutFaults(page, { touch: true })), ...(await axeFaults(page))], []);
  await page.getByRole("button", { name: "Begin" }).tap();
  await page.getByText("Two crowns").first().waitFor();
});
