// What one press destroys in a run, one Undo brings back. `nightly/undo.test.mjs` has the rarer ways.

import assert from "node:assert/strict";
import { test } from "node:test";

import { assertSound, until } from "./lib/cluster.mjs";
import { button, clusters } from "./lib/saved.mjs";
import { keys, pausedCluster, put, rewindAndPut, undo, undoNotice } from "./lib/undo.mjs";
import { TRIPS, arrive, returnButton } from "./lib/visit.mjs";

test("Undo saves the keys again that a kept branch has replaced, and a double click does not undo", async (t) => {
  const { browser, page } = await pausedCluster(t);
  await rewindAndPut(page, "late", "other");
  await button(page, "Keep this").dblclick();
  await until(page, ({ saved }) => saved);
  assert.deepEqual(await keys(page), ["other"]);
  await undo(page);
  await until(page, ({ saved }) => saved);
  await page.reload();
  await page.waitForFunction(() => window.raft?.state().saved);
  assert.deepEqual(await keys(page), ["late"]);

  const dialog = await clusters(page);
  await button(dialog, /^Rename, copy/).dblclick();
  await button(dialog, "Copy: Cluster 1").waitFor();
  await assertSound(page, browser);
});

test("a run in memory with writes waits behind another view, and Undo opens it after its end", async (t) => {
  const { browser, page } = await pausedCluster(t);
  await TRIPS.scenario[0](page);
  await page.evaluate(() => window.raft.crash(1));
  await returnButton(page).click();
  await until(page, ({ saved }) => saved);
  assert.equal(await undoNotice(page).count(), 0, "a fault brings no notice");

  await TRIPS.scenario[0](page);
  await put(page, "mine");
  await TRIPS.recording[0](page);
  await arrive(page, TRIPS.recording[1]);
  await returnButton(page).click();
  await page.locator(TRIPS.scenario[1]).waitFor();
  assert.deepEqual(await keys(page), ["mine"]);
  await returnButton(page).click();
  await until(page, ({ saved }) => saved);
  await undo(page);
  assert.deepEqual(await keys(page), ["mine"]);
  await assertSound(page, browser);
});
