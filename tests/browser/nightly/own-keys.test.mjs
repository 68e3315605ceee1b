// No fault, button or reload takes a user's keys.

import assert from "node:assert/strict";
import { createHash } from "node:crypto";
import { test } from "node:test";

import { launch } from "../lib/browser.mjs";
import { assertSound, open, state, until } from "../lib/cluster.mjs";
import { DISK_FAULTS, applyAll } from "../lib/disk-faults.mjs";
import { QUIET, more, tool } from "../lib/page.mjs";
import { button, clusters, manage, notice, press } from "../lib/saved.mjs";
import { serve } from "../lib/server.mjs";
import { breakDatabase, row, stored } from "../lib/store.mjs";
import { PAUSED, pausedCluster, put, rewindAndPut, undo, undoNotice } from "../lib/undo.mjs";
import { drawn } from "../lib/views.mjs";

const exact = { exact: true };
const run = (page) => page.evaluate(() => window.raft.step(1500));
const valueOf = async (page, key) => (await run(page), (await stored(page)).get(key));
/** Text that no link can hold. */
const noise = (bytes) => createHash("shake256", { outputLength: bytes }).update("noise").digest("base64url");

/** Reloads, and resolves to true if the page has asked first. */
async function reload(page) {
  let hasAsked = false;
  const accept = (dialog) => ((hasAsked = true), dialog.accept());
  page.on("dialog", accept);
  await page.reload();
  await page.waitForFunction(() => window.raft);
  await page.evaluate(() => window.raft.pause());
  page.off("dialog", accept);
  return hasAsked;
}

async function deleteRow(page, key) {
  await tool(page, "Store");
  await press(page, key, exact);
  await button(row(page, key), "Delete").click();
  await undoNotice(page).waitFor();
}

async function openOther(page) {
  const dialog = await clusters(page);
  await press(dialog, /^Open: /);
  await dialog.waitFor({ state: "detached" });
  await until(page, ({ saved }) => saved);
  await page.evaluate(() => window.raft.pause());
}

for (const [name, commands] of Object.entries(DISK_FAULTS)) {
  test(`two reloads after the disk fault ${name} are ordinary power cuts`, async (t) => {
    const { browser, page } = await pausedCluster(t);
    await put(page, "name", "Ada");
    await run(page);
    const bad = (await state(page)).peers.filter(({ role }) => role === "follower").map(({ id }) => id).slice(0, 2);
    await applyAll(page, bad.flatMap((peer) => commands(peer)[0]));
    await put(page, "city", "Paris");
    await run(page);
    await applyAll(page, bad.flatMap((peer) => commands(peer)[1]));
    await put(page, "last");
    for (let reloads = 0; reloads < 2; reloads += 1) assert.equal(await reload(page), false);
    await run(page);
    const { peers, notices, saved } = await state(page);
    assert.deepEqual([saved, notices, await valueOf(page, "name"), await valueOf(page, "city")], [true, [], "Ada", "Paris"]);
    const down = peers.filter(({ up }) => !up).map(({ id }) => id);
    assert.deepEqual(down, ["tear", "corrupt"].includes(name) ? bad : []);
    await drawn(page);
    assert.equal(await page.locator(".toolbar").getByText("Untrusted disk").count(), Number(["corrupt", "lie", "roll_back", "wipe"].includes(name)));
    await applyAll(page, ["heal_all"]);
    await put(page, "healed");
    await run(page);
    assert.ok((await state(page)).peers.every(({ up, keys }) => up && keys.length === 4));
    await assertSound(page, browser);
  });
}

test("the Undo of a delete is offered until the key is back on the saved run", async (t) => {
  const { browser, page } = await pausedCluster(t);
  await put(page, "motto", "mine");
  const dialog = await clusters(page);
  await manage(dialog, "Copy", "Cluster 1");
  await button(dialog, /^Open: /).waitFor();
  await press(dialog, "Close");
  await deleteRow(page, "motto");
  await run(page);
  await openOther(page);
  assert.equal(await undoNotice(page).count(), 0, "the copy has lost nothing");
  await openOther(page);

  await applyAll(page, [1, 2, 3].map((peer) => ({ crash: { peer } })));
  await undo(page);
  await run(page);
  await applyAll(page, ["heal_all"]);
  assert.equal(await valueOf(page, "motto"), undefined);
  await page.evaluate(() => window.raft.back(5));
  await undo(page);
  await run(page);
  await undoNotice(page).waitFor({ state: "detached" });
  await reload(page);
  assert.equal(await valueOf(page, "motto"), "mine");
  await assertSound(page, browser);
});

test("the Undo of a delete replaces a newer value only at a second press, and offers that in turn", async (t) => {
  const { page } = await pausedCluster(t);
  await put(page, "motto", "old");
  await deleteRow(page, "motto");
  await run(page);
  await put(page, "motto", "new");
  for (const expected of ["new", "old", "new"]) {
    await undo(page);
    assert.equal(await valueOf(page, "motto"), expected);
    await undoNotice(page).getByText("another value").waitFor();
  }
});

test("the cards, the shortcut, the settings and the workloads spare the user's keys", async (t) => {
  const { browser, page } = await pausedCluster(t);
  const own = ["a", "x", "y", "z"];
  for (const key of own) await put(page, key, "1");
  await press(page.locator(".tries"), /^Write a key/);
  await press(page.locator(".tries"), /^Let a client write/);
  await page.keyboard.press("r");
  await run(page);
  await put(page, "saved");
  await reload(page);
  await more(page, "Settings");
  await page.getByLabel("Write interval").fill("100");
  await page.keyboard.press("Tab");
  await tool(page, "Store");
  await page.locator(".store-menu summary").click();
  await press(page, /^More clients/);
  await press(page, "Start workload");
  const end = await page.evaluate(() => (window.raft.speed(16), window.raft.play(), window.raft.state().now_us + 5_000_000));
  await until(page, ({ now_us: now }, end) => now > end, end);
  const keys = await stored(page);
  assert.deepEqual([...own, "a2"].map((key) => keys.get(key)), ["1", "1", "1", "1", "1"]);
  assert.ok(["x2", "y2", "z2"].every((key) => keys.has(key)), [...keys.keys()].join());
  await assertSound(page, browser);
});

test("a run that cannot be saved says so, and the next visit opens the previous cluster", async (t) => {
  const { browser, url, page } = await pausedCluster(t);
  await put(page, "name", "Ada");
  await page.evaluate(() => window.raft.open({ scenario: { version: 2, seed: 7, peers: 3 } }));
  const dialog = await clusters(page);
  await press(dialog, "Save…");
  await page.evaluate(() => {
    const put = IDBObjectStore.prototype.put;
    IDBObjectStore.prototype.put = function (...values) {
      if (this.name === "raft") throw new DOMException("full", "QuotaExceededError");
      return put.apply(this, values);
    };
  });
  await press(dialog, "Save this run");
  await dialog.locator(".outcome").getByText("could not be saved").waitFor();
  await page.close();
  const next = await open(browser, url, PAUSED);
  assert.equal(await valueOf(next, "name"), "Ada");
  assert.equal(await (await clusters(next)).getByRole("listitem").count(), 1);
  const recording = await open(browser, url, "#recording=example");
  assert.equal(await button(await clusters(recording), "Save…").count(), 0, "a recording has no disks");
});

test("reloads keep a run in memory without a question, also a long one that plays", async (t) => {
  const browser = await launch(t);
  const page = await open(browser, await serve(t), `?seed=42&speed=4&${QUIET}`);
  await tool(page, "Store");
  for (const [key, value] of [["first", "1"], ["big", noise(9_000)], ["last", "3"]]) {
    assert.equal(await page.evaluate((pair) => window.raft.put(...pair), [key, value]), "ok");
    for (let reloads = 0; reloads < 2; reloads += 1) assert.equal(await reload(page), false);
    assert.equal(await valueOf(page, key), value);
    await page.evaluate(() => window.raft.play());
  }
  await page.locator(".keys-table").waitFor();
  assert.equal(await undoNotice(page).count(), 0);
  await assertSound(page, browser);
});

test("after reloads, Undo opens a side branch and a cluster whose database has failed", async (t) => {
  const { page } = await pausedCluster(t);
  await rewindAndPut(page, "late", "other");
  for (let reloads = 0; reloads < 2; reloads += 1) assert.equal(await reload(page), false);
  assert.deepEqual([await valueOf(page, "late"), await valueOf(page, "other")], ["v", undefined]);
  await page.evaluate(breakDatabase, "quota");
  await page.evaluate(() => void window.raft.put("first", "v"));
  await run(page);
  await until(page, ({ saved }) => !saved);
  await put(page, "unsaved");
  await Promise.all([page.waitForEvent("load"), press(page.locator(".notice"), "Reload")]);
  for (const key of ["unsaved", "other"]) {
    await undo(page);
    assert.equal(await valueOf(page, key), "v");
  }
});

test("a reload asks only if the browser has no room for the user's writes, and never in a lesson", async (t) => {
  const browser = await launch(t);
  await browser.context.addInitScript(() => {
    const { setItem } = Storage.prototype;
    Storage.prototype.setItem = function (...pair) {
      if (this === sessionStorage) throw new DOMException("full", "QuotaExceededError");
      setItem.apply(this, pair);
    };
  });
  const page = await open(browser, await serve(t), `?seed=42&paused=1&${QUIET}`);
  await page.keyboard.press("k");
  assert.equal(await reload(page), false, "poking asks nothing");
  await tool(page, "Store");
  await put(page, "mine");
  assert.equal(await reload(page), true);
  await put(page, "mine");
  await press(await tool(page, "Lessons"), /five minutes/);
  await page.locator(".in-lesson").waitFor();
  assert.equal(await reload(page), false);
});

test("a refusal to keep the storage is told once, with the download of the work", async (t) => {
  const [browser, url] = [await launch(t), await serve(t)];
  await browser.context.addInitScript(() => void (navigator.storage.persist = async () => ((window.hasAsked = true), false)));
  const page = await open(browser, url, PAUSED);
  await until(page, ({ saved }) => saved);
  await press(page.locator(".tries"), /^Write a key/);
  await run(page);
  assert.deepEqual((await state(page)).notices, []);
  await put(page, "mine");
  await notice(page, "may delete it").waitFor();
  const [download] = await Promise.all([page.waitForEvent("download"), press(page.locator(".notice"), "Save as a file")]);
  assert.equal(download.suggestedFilename(), "cluster-1.raft");
  await reload(page);
  await put(page, "later");
  await page.waitForFunction(() => window.hasAsked);
  await drawn(page);
  assert.deepEqual((await state(page)).notices, []);
});
