// After a slow render, yew pauses its queue until a timer fires. The browser handles keys before
// timers, so on a busy machine many keys fall into that pause.

import assert from "node:assert/strict";
import { test } from "node:test";

import { launch } from "./lib/browser.mjs";
import { QUIET, tool } from "./lib/page.mjs";
import { serve } from "./lib/server.mjs";
import { CLIPBOARD } from "./lib/store.mjs";
import { drawn } from "./lib/views.mjs";

/** Makes one render look slow, and holds yew's timer back until `work` is done. */
async function whilePaused(page, work) {
  const resume = await page.waitForFunction(() => {
    if (window.resumeYew) return window.resumeYew;
    const [{ now }, { setTimeout }] = [Date, window];
    let lateMs = 0;
    Date.now = () => now() + (lateMs += 20);
    window.setTimeout = (run, ms) => (ms === 0 ? ((window.resumeYew = run), 0) : setTimeout(run, ms));
    window.dispatchEvent(new Event("resize"));
    // This follows the microtask in which yew renders.
    queueMicrotask(() => ([Date.now, window.setTimeout] = [now, setTimeout]));
    return false;
  });
  await work();
  await resume.evaluate((run) => run());
  await drawn(page);
}

/** Opens the page without the code of its tools. That arrives with `load`. */
async function openWithoutTools(browser, url, address) {
  const page = await browser.context.newPage();
  let arrive;
  const arrived = new Promise((resolve) => (arrive = resolve));
  await page.route(/deferred.*\.wasm$/, (route) => arrived.then(() => route.continue()));
  await page.goto(`${url}?paused=1&memory=1&${QUIET}${address}`);
  await page.locator(".ring canvas").waitFor();
  const load = async () => {
    arrive();
    await page.evaluate(() => window.raftDeferredCode());
    await drawn(page);
  };
  return { page, load };
}

const text = (page) => page.locator("#tool :focus").inputValue();
const requests = (page) => page.evaluate(() => window.raft.scenario().commands.map(({ command }) => command.request?.op));
const PUT = { put: { key: "color", value: "red" } };

test("keys that follow a slow render", async (t) => {
  const [browser, url] = [await launch(t, CLIPBOARD), await serve(t)];
  for (const isLoaded of [false, true]) {
    const when = isLoaded ? "a loaded tool" : "a tool that is still loading";
    await t.test(`Enter, Backspace, arrows and a paste edit the text of ${when}`, async () => {
      const { page, load } = await openWithoutTools(browser, url, "#tab=test-output");
      if (isLoaded) await load();
      await page.evaluate(() => navigator.clipboard.writeText("2B"));
      await whilePaused(page, async () => {
        await page.keyboard.type("FAIL\n3xy");
        for (const key of ["Backspace", "ArrowLeft", "ControlOrMeta+v"]) await page.keyboard.press(key);
      });
      await load();
      assert.equal(await text(page), "FAIL\n32Bx");
      await page.close();
    });

    await t.test(`a click opens ${when} before the next key`, async () => {
      const { page, load } = await openWithoutTools(browser, url, "");
      if (isLoaded) await load();
      await whilePaused(page, async () => {
        await tool(page, "Store");
        await page.keyboard.type("put color red\nget x");
      });
      await load();
      assert.deepEqual([await text(page), await requests(page)], ["get x", [PUT]]);
      await page.close();
    });
  }

  await t.test("Enter sends a line if the tool arrives just before it", async () => {
    const { page, load } = await openWithoutTools(browser, url, "");
    await tool(page, "Store");
    await page.keyboard.type("put color red");
    await whilePaused(page, async () => {
      await load();
      await page.keyboard.type("\nget x");
    });
    assert.deepEqual([await text(page), await requests(page)], ["get x", [PUT]]);
    await page.close();
  });

  await t.test("a shortcut cancels the browser's own action in time", async () => {
    const { page, load } = await openWithoutTools(browser, url, "");
    await load();
    await page.evaluate(() => window.addEventListener("keydown", (event) => (window.isCancelled = event.defaultPrevented)));
    await whilePaused(page, () => page.keyboard.press("Space"));
    assert.equal(await page.evaluate(() => window.isCancelled), true);
  });
  assert.deepEqual(browser.errors, []);
});
