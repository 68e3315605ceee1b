// Time: back and forth, the scrubber, branches. A replay is the same run, digest for digest.

import assert from "node:assert/strict";
import { test } from "node:test";

import { launch } from "../lib/browser.mjs";
import { assertSound, leader, open, state, until } from "../lib/cluster.mjs";
import { QUIET, context, selectPeer, tool } from "../lib/page.mjs";
import { serve } from "../lib/server.mjs";

async function start(t, query = "?seed=7&paused=1", options = {}) {
  const browser = await launch(t, options);
  return { browser, page: await open(browser, await serve(t), query) };
}

const digest = (page) => page.evaluate(() => window.raft.digest());
const button = (page, name) => page.getByRole("button", { name, exact: true });

test("steps back undo steps forward, by step and by tick", async (t) => {
  const { browser, page } = await start(t);
  await page.evaluate(() => window.raft.step(300));
  const before = { digest: await digest(page), ...(await state(page)) };
  for (let n = 0; n < 5; n += 1) await button(page, "Back one step").click();
  assert.ok((await state(page)).events_handled <= before.events_handled - 5);
  await page.getByText("in the past", { exact: true }).waitFor();
  await page.keyboard.press("Shift+ArrowLeft");
  assert.ok((await state(page)).now_us < before.now_us - 40_000);
  await button(page, "Now").click();
  assert.equal(await digest(page), before.digest);
  await page.getByText("in the past", { exact: true }).waitFor({ state: "detached" });
  assert.equal(await button(page, "Now").count(), 0);
  await page.keyboard.press("ArrowLeft");
  await page.keyboard.press("Shift+ArrowLeft");
  await page.keyboard.press("End");
  assert.equal(await digest(page), before.digest);
  await assertSound(page, browser);
});

test("the space bar plays and pauses, whatever was clicked before", async (t) => {
  const { browser, page } = await start(t);
  await button(page, "Step forward").click();
  await page.keyboard.press("Space");
  await until(page, ({ running }) => running);
  await selectPeer(page, 3);
  await context(page).getByRole("button", { name: "Crash peer 3" }).click();
  await page.keyboard.press("Space");
  await until(page, ({ running, peers }) => !running && !peers[2].up);
  // Who came by keyboard presses the button.
  await button(page, "Step forward").focus();
  const { events_handled: before } = await state(page);
  await page.keyboard.press("Space");
  await until(page, ({ events_handled }, before) => events_handled > before, before);
  assert.equal((await state(page)).running, false);
  await assertSound(page, browser);
});

test("the scrubber leads to any moment, and going on from there is the same run", async (t) => {
  const { browser, page } = await start(t);
  await page.evaluate(() => window.raft.step(2000));
  const end = await digest(page);
  const { head_us } = await state(page);
  const scrubber = page.getByRole("slider", { name: "Moment" });
  await scrubber.fill(String(Math.floor(head_us / 2000)));
  const half = await state(page);
  assert.ok(Math.abs(half.now_us - head_us / 2) <= 1_000, `${half.now_us} of ${head_us}`);
  assert.match(await scrubber.getAttribute("aria-valuetext"), /^\d+\.\d{3} s$/);
  // On through what is known and beyond, and back to where it ended.
  await page.evaluate((head_us) => {
    while (window.raft.state().now_us <= head_us) window.raft.step(50);
    window.raft.goTo(head_us);
  }, head_us);
  assert.equal(await digest(page), end);
  await assertSound(page, browser);
});

test("what is done in the past starts a branch; all stay, can be named and shown again", async (t) => {
  const { browser, page } = await start(t);
  await page.evaluate(() => window.raft.step(1500));
  const end = await digest(page);
  await page.evaluate(() => window.raft.back(700));
  await selectPeer(page, 3);
  await button(page, "Crash peer 3").click();
  assert.equal((await state(page)).branch, 2);
  await page.evaluate(() => window.raft.step(200));
  // The strip shows the other one, and leads to it.
  const other = page.getByRole("contentinfo").getByRole("button", { name: /^Show / });
  await other.click();
  assert.equal((await state(page)).branch, 1);
  await other.click();
  assert.equal((await state(page)).branch, 2);
  await button(page, "Diagram").click();
  await page.getByText("branch 2", { exact: true }).click();
  const tree = page.getByRole("list", { name: "Branches" });
  await tree.waitFor();
  assert.equal(await tree.locator("li").count(), 2);
  await tree.getByLabel("Name of branch 2").fill("without three");
  await tree.getByLabel("Name of branch 2").press("Enter");
  await tree.getByRole("button", { name: "Show without three" }).waitFor();
  await tree.getByRole("button", { name: "Show main" }).click();
  assert.equal((await state(page)).branch, 1);
  assert.equal(await digest(page), end);
  await tree.getByRole("button", { name: "Remove without three" }).click();
  await tree.waitFor({ state: "detached" });
  assert.equal(await other.count(), 0, "there is nothing to choose from any more");
  await assertSound(page, browser);
});

test("while a run is on a long way nothing is done to it, and who goes elsewhere stays there", async (t) => {
  const { browser, page } = await start(t);
  await page.evaluate(() => {
    const moment = { events: 1e9, at_us: 24 * 3600e6 };
    window.raft.open({ scenario: window.raft.scenario(), moment });
  });
  await selectPeer(page, 3);
  await button(page, "Crash peer 3").click();
  await page.getByText("still seeking").waitFor();
  assert.ok((await state(page)).peers[2].up);
  await page.keyboard.press("Home");
  await page.waitForTimeout(200);
  assert.equal((await state(page)).now_us, 0);
  await assertSound(page, browser);
});

test("Ctrl Z goes back to before the last command", async (t) => {
  const { browser, page } = await start(t);
  await page.evaluate(() => window.raft.step(500));
  const before = await digest(page);
  await page.keyboard.press("2");
  await page.keyboard.press("x");
  await until(page, ({ peers }) => !peers[1].up);
  await page.evaluate(() => window.raft.step(100));
  await page.keyboard.press("Control+z");
  await until(page, ({ peers }) => peers[1].up);
  assert.equal(await digest(page), before);
  await assertSound(page, browser);
});

test("looking back writes nothing; what is done there and kept is what the next visit finds", async (t) => {
  const { browser, page } = await start(t, `?speed=16&${QUIET}`);
  await page.getByText("saved", { exact: true }).waitFor();
  await leader(page);
  assert.equal(await page.evaluate(() => window.raft.put("k", "first")), "ok");
  const written = (await state(page)).now_us;
  // What is asked in the same moment belongs to it.
  await until(page, ({ now_us }, written) => now_us > written, written);
  assert.equal(await page.evaluate(() => window.raft.put("k", "second")), "ok");
  await page.evaluate((at) => window.raft.goTo(at), written);
  assert.deepEqual(await page.evaluate(() => window.raft.get("k")), { value: "first" });
  // At once, before what was written then is written again.
  assert.equal(await page.evaluate(() => (window.raft.play(), window.raft.put("other", "branch"))), "ok");
  await page.evaluate(() => window.raft.keep());
  await until(page, ({ saved }) => saved);
  await page.reload();
  await page.waitForFunction(() => window.raft !== undefined);
  assert.deepEqual(await page.evaluate(() => window.raft.scan()), {
    pairs: [["k", "first"], ["other", "branch"]],
  });
  await assertSound(page, browser);
});

test("any of a hundred thousand events is there at once", async (t) => {
  const { browser, page } = await start(t);
  const times = await page.evaluate(() => {
    while (window.raft.state().events_handled < 100_000) window.raft.step(1000);
    const { head_us } = window.raft.state();
    const times = [];
    for (let n = 1; n <= 60; n += 1) {
      const began = performance.now();
      window.raft.goTo(Math.floor((head_us * ((n * 37) % 61)) / 61));
      times.push(performance.now() - began);
    }
    return times.sort((a, b) => a - b);
  });
  const at = (share) => times[Math.floor(share * (times.length - 1))];
  console.log(`going to any moment: p50 ${at(0.5).toFixed(1)} ms, p95 ${at(0.95).toFixed(1)} ms, most ${at(1).toFixed(1)} ms`);
  // A wide margin: machines differ, and this one may be busy.
  assert.ok(at(0.95) < 250, JSON.stringify(times));
  await assertSound(page, browser);
});

test("an event says why, and leads to what caused it", async (t) => {
  const { browser, page } = await start(t);
  await page.evaluate(() => {
    while (!window.raft.state().peers.some((peer) => peer.role === "leader")) window.raft.step();
  });
  const events = await tool(page, "Events");
  const line = events.getByRole("list", { name: "Events, latest first" }).getByRole("button", {
    name: / leads term /,
  });
  await line.first().click();
  const why = events.locator(".why-lens");
  await why.getByText("5.2").first().waitFor();
  await why.locator("summary").click();
  const caused = why.getByRole("button", { name: /^Caused by event \d+$/ });
  const cause = Number(/\d+/.exec(await caused.innerText())[0]);
  await caused.click();
  await button(page, `Caused by event ${cause}`).waitFor({ state: "detached" });
  await why.getByRole("button", { name: /^Go to \d/ }).click();
  assert.equal((await state(page)).events_handled, cause);
  await assertSound(page, browser);
});

/** A run in which `x = 4` was written and answered, and its open diagram. */
async function diagram(t, options = {}) {
  const { browser, page } = await start(t, `?seed=7&paused=1&${QUIET}`, options);
  await page.evaluate(async () => {
    while (!window.raft.state().peers.some((peer) => peer.role === "leader")) window.raft.step();
    window.raft.step(300);
    const answer = window.raft.put("x", "4");
    window.raft.step(200);
    await answer;
  });
  const tools = page.getByRole("tab", { name: "Tools" });
  if (await tools.isVisible()) await tools.click();
  await button(page, "Diagram").click();
  return { browser, page, shown: page.getByRole("region", { name: "Diagram" }) };
}

test("the diagram tells how a write came to its answer, and leads to any moment", async (t) => {
  const { browser, page, shown } = await diagram(t);
  await shown.getByText(/^x = 4, .*reply: \d+ ms$/).waitFor();
  await shown.getByText("Six messages decided it.").waitFor();
  assert.equal(await shown.locator(".way").count(), 6);
  const picture = shown.getByRole("img", { name: /^Space-time diagram/ });
  const place = await picture.boundingBox();
  const { now_us: before } = await state(page);
  await page.mouse.click(place.x + 80, place.y + 6);
  await until(page, ({ now_us }, before) => now_us < before, before);
  // Heartbeats come only with all messages.
  const count = async () => Number(/\d+/.exec(await picture.getAttribute("aria-label"))[0]);
  const few = await count();
  await shown.getByRole("radio", { name: "All" }).click();
  assert.ok((await count()) > few);
  await button(page, "Close the diagram").click();
  await shown.waitFor({ state: "detached" });
  await assertSound(page, browser);
});

test("the frame on the strip moves what the diagram shows, by pointer and by keys", async (t) => {
  const { browser, page, shown } = await diagram(t);
  const frame = page.getByRole("slider", { name: "Part in the diagram", exact: true });
  const begin = async () => Number(await frame.getAttribute("aria-valuenow"));
  const first = await begin();
  await frame.focus();
  await page.keyboard.press("ArrowLeft");
  const second = await begin();
  assert.ok(second < first, `${second} after ${first}`);
  const { x, y, width, height } = await frame.boundingBox();
  const { now_us: before } = await state(page);
  await page.mouse.move(x + width / 3, y + height / 2);
  await page.mouse.down();
  await page.mouse.move(x + width / 3 - 60, y + height / 2, { steps: 4 });
  await page.mouse.up();
  assert.ok((await begin()) < second);
  assert.equal((await state(page)).now_us, before, "the present stays where it is");
  const end = page.getByRole("slider", { name: "End of the part in the diagram" });
  const last = Number(await end.getAttribute("aria-valuenow"));
  await end.focus();
  await page.keyboard.press("ArrowRight");
  assert.ok(Number(await end.getAttribute("aria-valuenow")) > last);
  await shown.getByRole("button", { name: "Follow" }).click();
  assert.ok((await begin()) > second);
  await assertSound(page, browser);
});

test("on a phone the open diagram takes the page", async (t) => {
  const { browser, page, shown } = await diagram(t, { viewport: { width: 375, height: 667 } });
  const place = await shown.boundingBox();
  assert.ok(place.width === 375 && place.height > 500, JSON.stringify(place));
  await button(page, "Close the diagram").click();
  await shown.waitFor({ state: "detached" });
  await assertSound(page, browser);
});

test("every field has the core's name, and what the last event changed has a dot", async (t) => {
  const { browser, page } = await start(t);
  await page.evaluate(() => window.raft.step(300));
  await selectPeer(page, 3);
  await button(page, "Show every field").click();
  const fields = page.getByRole("region", { name: "Every field of peer 3" });
  await fields.getByRole("heading", { name: "Memory" }).waitFor();
  const changed = fields.getByRole("img", { name: "changed by the last event" });
  for (let n = 0; n < 60 && (await changed.count()) === 0; n += 1) {
    await button(page, "Step forward").click();
  }
  assert.ok((await changed.count()) > 0);
  await page.keyboard.press("Escape");
  await fields.waitFor({ state: "detached" });
  await context(page).getByRole("heading", { name: /^Peer 3/ }).waitFor();
  await assertSound(page, browser);
});
