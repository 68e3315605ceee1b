// The notice that offers an Undo, and a paused cluster with something to lose.

import assert from "node:assert/strict";

import { launch } from "./browser.mjs";
import { open, state, until } from "./cluster.mjs";
import { QUIET } from "./page.mjs";
import { serve } from "./server.mjs";
import { drawn } from "./views.mjs";
import { request } from "./visit.mjs";

export const PAUSED = `?${QUIET}&paused=1`;

export const undoNotice = (page) => page.locator(".undo-notice:visible");

export async function undo(page) {
  await undoNotice(page).locator(".main").click();
  await drawn(page);
}

export async function pausedCluster(t, options) {
  const [browser, url] = [await launch(t, options), await serve(t)];
  const page = await open(browser, url, PAUSED);
  await until(page, ({ saved }) => saved);
  return { browser, url, page };
}

export const put = async (page, key, value = "v") => assert.equal(await request(page, "put", key, value), "ok");

export const keys = async (page) => (await request(page, "scan")).pairs.map(([key]) => key);

/** Saves the key `late`, goes back to before it, and writes `other` on a side branch. */
export async function rewindAndPut(page, late, other) {
  await page.evaluate(() => window.raft.step(1000));
  const { now_us: before } = await state(page);
  await page.evaluate(() => window.raft.step(50));
  await put(page, late);
  await page.evaluate((at) => window.raft.goTo(at), before);
  await put(page, other);
}
