// How quick the Store is when it is full. The times are printed, and only their ratio is asserted.

import assert from "node:assert/strict";
import { test } from "node:test";

import { launch } from "../../lib/browser.mjs";
import { leader, open } from "../../lib/cluster.mjs";
import { tool } from "../../lib/page.mjs";
import { serve } from "../../lib/server.mjs";
import { CLIPBOARD, fill, latest, paste, putLines, users } from "../../lib/store.mjs";

/** The saved cluster of a first visit, with an open Store. */
async function store(t, keys) {
  const browser = await launch(t, CLIPBOARD);
  const page = await open(browser, await serve(t), "?speed=1");
  await leader(page);
  await fill(page, users(keys));
  await tool(page, "Store");
  return { browser, page };
}

/** The main thread's mean CPU time for a frame, while a client keeps writing. */
async function frameMs({ browser, page }) {
  await page.evaluate(() => window.raft.apply({ write_every: { every_us: 450_000 } }));
  const session = await browser.context.newCDPSession(page);
  await session.send("Performance.enable", { timeDomain: "threadTicks" });
  const after = async (frames) => {
    await page.evaluate(async (frames) => {
      for (let n = 0; n < frames; n += 1) await new Promise(requestAnimationFrame);
    }, frames);
    const { metrics } = await session.send("Performance.getMetrics");
    return 1000 * metrics.find(({ name }) => name === "TaskDuration").value;
  };
  const before = await after(180);
  return ((await after(900)) - before) / 900;
}

/** Runs in the page: the time from a change of the filter until its count is painted. */
async function filterMs([text, count]) {
  const [input, began] = [document.querySelector(".key-tools input"), performance.now()];
  input.value = text;
  input.dispatchEvent(new InputEvent("input", { bubbles: true }));
  do await new Promise(requestAnimationFrame);
  while (!document.querySelector(".key-count").textContent.startsWith(`${count} of`));
  await new Promise((painted) => setTimeout(painted));
  return performance.now() - began;
}

test("an open Store with 10,000 keys, beside one with 10", async (t) => {
  const small = await store(t, 10);
  const few = await frameMs(small);
  await small.page.close();
  const full = await store(t, 10_000);
  const many = await frameMs(full);
  console.log(`a frame takes ${few.toFixed(2)} ms with 10 keys and ${many.toFixed(2)} ms with 10,000: ${(many / few).toFixed(2)} times`);
  for (const [text, count] of [["user", "10,000"], ["user:7", "1,111"], ["7421", "1"]]) {
    const ms = await full.page.evaluate(filterMs, [text, count]);
    console.log(`the filter ${text} answers in ${ms.toFixed(0)} ms`);
  }
  // A wide margin: machines have other things to do.
  assert.ok(many < 3 * few);
});

test("a thousand pasted commands", async (t) => {
  const { page } = await store(t, 0);
  const began = performance.now();
  await paste(page, putLines(users(1000)));
  await latest(page).getByText("1,000 OK").waitFor({ timeout: 120_000 });
  console.log(`1,000 pasted commands are saved after ${((performance.now() - began) / 1000).toFixed(1)} s`);
});
