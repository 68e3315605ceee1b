// Saved clusters: the list of them, their files, a second tab, and what is damaged or refused.

import assert from "node:assert/strict";
import { readFile } from "node:fs/promises";
import { test } from "node:test";

import { launch } from "../lib/browser.mjs";
import { assertSound, leader, open, state, until } from "../lib/cluster.mjs";
import { more } from "../lib/page.mjs";
import { named } from "../lib/release.mjs";
import { QUERY, button, clusters, create, get, keeps, manage, memoryOnly, notice, press, put, saved } from "../lib/saved.mjs";
import { serve } from "../lib/server.mjs";

/** Changes the last byte of a record, as a bad disk would. Runs in the browser. */
async function damage({ of, record }) {
  const answer = (request) =>
    new Promise((resolve, reject) => {
      request.onsuccess = () => resolve(request.result);
      request.onerror = () => reject(request.error);
    });
  const database = await answer(indexedDB.open("raft-playground"));
  const store = database.transaction(of, "readwrite").objectStore(of);
  const keys = await answer(store.getAllKeys());
  const key = keys.find((key) => key === record || key[0] === record);
  const value = await answer(store.get(key));
  const bytes = new Uint8Array(value.buffer ?? value);
  bytes[bytes.length - 1] ^= 1;
  await answer(store.put(value, key));
  database.close();
}

test("clusters are made, named, copied, opened and deleted, and a reload keeps the one of the tab", async (t) => {
  const { browser, page } = await keeps(t, "first");

  await create(page, "Lab 2");
  await until(page, ({ peers, saved }) => saved && peers.every((peer) => peer.keys.length === 0));
  assert.equal(await put(page, "k", "second"), "ok");
  await page.reload();
  await page.waitForFunction(() => window.raft !== undefined);
  assert.deepEqual(await get(page, "k"), { value: "second" });

  const dialog = await clusters(page);
  const line = (name) => dialog.getByRole("listitem").filter({ hasText: name });
  await line("Lab 2").getByText("open here").waitFor();
  await line("Lab 2").getByText(/5 peers · \d+ kB/).waitFor();
  await manage(dialog, "Rename", "Lab 2");
  await dialog.getByLabel("Name", { exact: true }).fill("Lab 3");
  await press(dialog, "Rename", { exact: true });
  await manage(dialog, "Copy", "Lab 3");
  await line("Lab 3, copy").waitFor();
  await manage(dialog, "Delete…", "Lab 3, copy");
  await press(dialog, "Delete for good");
  await line("Lab 3, copy").waitFor({ state: "detached" });

  await press(dialog, "Open: Cluster 1");
  await dialog.waitFor({ state: "hidden" });
  await saved(page).waitFor();
  assert.deepEqual(await get(page, "k"), { value: "first" });
  await assertSound(page, browser);
});

test("a cluster goes into a file and comes back as one of its own; other files are refused", async (t) => {
  const { browser, page } = await keeps(t, "exported");
  const dialog = await clusters(page);
  const [download] = await Promise.all([page.waitForEvent("download"), manage(dialog, "Export", "Cluster 1")]);
  const bytes = await readFile(await download.path());

  const choose = (buffer) =>
    dialog.getByLabel("From a file").setInputFiles({ name: "c", mimeType: "", buffer });
  await choose(Buffer.from("a letter to my aunt"));
  await dialog.getByText(/not a cluster.*Nothing was changed/).waitFor();
  const damaged = Buffer.from(bytes);
  damaged[damaged.length >> 1] ^= 1;
  await choose(damaged);
  await dialog.getByText(/fails its checksum/).waitFor();
  assert.equal(await dialog.getByRole("listitem").count(), 1);

  await choose(bytes);
  await dialog.getByText("Imported as").waitFor();
  assert.equal(await dialog.getByRole("listitem").count(), 2);
  await press(dialog, "Open: Cluster 2");
  await dialog.waitFor({ state: "hidden" });
  assert.deepEqual(await get(page, "k"), { value: "exported" });
  await assertSound(page, browser);
});

test("a second tab watches without writing, and is offered the cluster when the first one goes", async (t) => {
  const browser = await launch(t);
  const url = await serve(t);
  const first = await open(browser, url, QUERY);
  await saved(first).waitFor();
  assert.equal(await put(first, "k", "one"), "ok");
  const second = await open(browser, url, QUERY);
  await notice(second, /Another tab is running/).waitFor();
  await press(second, "Watch", { exact: true });
  await notice(second, /You are watching/).waitFor();
  const shows = ({ peers }, value) =>
    peers.some((peer) => peer.keys.some(([key, found]) => key === "k" && found === value));
  await until(second, shows, "one");
  assert.equal(await put(first, "k", "two"), "ok");
  await until(second, shows, "two");

  await press(second, "Play");
  await notice(second, /run is read-only/).waitFor();
  await first.close();
  await notice(second, /has let it go/).waitFor();
  await press(second, "Take over here");
  await saved(second).waitFor();
  await second.locator(".side > .problem").waitFor({ state: "detached" });
  // It runs at once.
  assert.deepEqual(await get(second, "k"), { value: "two" });
  await assertSound(second, browser);
});

test("a damaged record keeps its peer down, and says which", async (t) => {
  const { browser, url, page } = await keeps(t, "v");
  // A page that keeps nothing itself.
  const editor = await open(browser, url, "?memory=1&paused=1");
  await page.close();
  await editor.evaluate(damage, { of: "raft", record: 2 });

  const again = await open(browser, url, QUERY);
  await notice(again, /disk.* peer 2 .*damaged/).waitFor();
  assert.equal((await state(again)).peers[1].up, false);
  await leader(again);
  assert.deepEqual(await get(again, "k"), { value: "v" });
  await assertSound(again, browser);
});

test("a cluster without its record can be exported, and is deleted only when asked twice", async (t) => {
  const { browser, url, page } = await keeps(t, "v");
  const editor = await open(browser, url, "?memory=1&paused=1");
  await page.close();
  await editor.evaluate(damage, { of: "meta", record: "cluster" });

  const again = await open(browser, url, QUERY);
  await notice(again, /cluster record .*damaged/).waitFor();
  const notices = again.locator(".notices");
  await press(notices, "Clusters");
  const dialog = again.getByRole("dialog", { name: "Clusters" });
  await Promise.all([again.waitForEvent("download"), manage(dialog, "Export", "Cluster 1")]);
  await press(dialog, "Close");
  await press(notices, "Delete and start anew");
  await press(notices, "Keep");
  await press(notices, "Delete and start anew");
  await memoryOnly(again).waitFor();
  await press(notices, "Delete for good");
  await saved(again).waitFor();
  await until(again, ({ peers }) => peers.every((peer) => peer.keys.length === 0));
  await assertSound(again, browser);
});

test("nothing leads back to a cluster that was deleted", async (t) => {
  const browser = await launch(t);
  const page = await open(browser, await serve(t), QUERY);
  await saved(page).waitFor();
  await create(page, "Lab 3");
  await saved(page).waitFor();
  const link = await page.evaluate(() => window.raft.link());
  await page.evaluate((link) => void (location.hash = link), link);
  // A parked run keeps its cluster open, and a reload ends it.
  await memoryOnly(page).waitFor();
  await page.reload();
  await button(page, "Open my cluster").waitFor();
  const dialog = await clusters(page);
  await manage(dialog, "Delete…", "Lab 3");
  await press(dialog, "Delete for good");
  await dialog.getByText("Deleted", { exact: true }).waitFor();
  await press(dialog, "Close");
  assert.equal(await button(page, "Open my cluster").count(), 0);
  await assertSound(page, browser);
});

test("where the browser refuses its storage, the page says so and works in memory", async (t) => {
  const browser = await launch(t);
  await browser.context.addInitScript(() => {
    IDBFactory.prototype.open = () => {
      throw new DOMException("The user denied permission.", "SecurityError");
    };
  });
  const page = await open(browser, await serve(t), QUERY);
  await notice(page, /refused.* storage/).waitFor();
  await memoryOnly(page).waitFor();
  assert.equal(await put(page, "k", "v"), "ok");
  await more(page, "Clusters");
  await page.getByRole("dialog").getByText(/refused.* storage/).waitFor();
  await assertSound(page, browser);
});

test("when the browser has no room left, what was acknowledged stays and the cluster goes on", async (t) => {
  const { browser, page } = await keeps(t, "kept");
  const answer = page.evaluate(() => {
    IDBObjectStore.prototype.put = () => {
      throw new DOMException("No room.", "QuotaExceededError");
    };
    return window.raft.put("more", "v");
  });
  await notice(page, /no room.* cluster/).waitFor();
  await memoryOnly(page).waitFor();
  assert.equal(await answer, "unknown");
  assert.equal(await page.evaluate(() => window.raft.put("later", "v")), "ok", "in memory");
  await press(page, "Reload");
  await page.waitForFunction(() => window.raft !== undefined);
  await saved(page).waitFor();
  assert.deepEqual(await get(page, "k"), { value: "kept" });
  await assertSound(page, browser);
});
