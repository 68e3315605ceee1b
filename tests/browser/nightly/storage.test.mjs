// What browsers do to a page that keeps a cluster: tabs that load early, are frozen or come and go, a full
// disk, and storage that is closed, denied or less safe than it seems.

import assert from "node:assert/strict";
import { readFile } from "node:fs/promises";
import { test } from "node:test";

import { launch } from "../lib/browser.mjs";
import { PATIENCE_MS, SPEED, assertSound, open, state, until } from "../lib/cluster.mjs";
import { QUIET, more } from "../lib/page.mjs";
import { create, manage } from "../lib/saved.mjs";
import { serve } from "../lib/server.mjs";
import { drawn } from "../lib/views.mjs";

const QUERY = `?speed=${SPEED}&${QUIET}`;

const press = (page, name) => page.getByRole("button", { name, exact: true }).click();
const notice = (page, text) => page.getByRole("alert").getByText(text);
const put = (page, key, value) =>
  page.evaluate(([key, value]) => window.raft.put(key, value), [key, value]);
const get = (page, key) => page.evaluate((key) => window.raft.get(key), key);
const isSaved = ({ saved, notices }) => saved && notices.length === 0;

/** Freezes a page or wakes it up, as browsers do with tabs in the background. */
async function lifecycle(browser, page, state) {
  // Playwright makes each page believe that it has the focus; such a page is never frozen. Only its own
  // connection to the page can change that.
  const own = page._connection.toImpl(page).delegate._mainFrameSession._client;
  const enabled = state === "active";
  await own.send("Emulation.setFocusEmulationEnabled", { enabled });
  const session = await browser.context.newCDPSession(page);
  await session.send("Page.setWebLifecycleState", { state });
}

/** Runs in the page: counts the transactions that have not ended. */
function countTransactions() {
  const { transaction } = IDBDatabase.prototype;
  window.transactions = 0;
  IDBDatabase.prototype.transaction = function (...values) {
    const begun = transaction.apply(this, values);
    window.transactions += 1;
    for (const end of ["complete", "abort"]) begun.addEventListener(end, () => (window.transactions -= 1));
    return begun;
  };
}

/** Stops the writes, as hiding a tab does before it is frozen. Frozen in a write, a tab keeps its lock. */
async function stopWriting(page) {
  await page.evaluate(() => window.raft.pause());
  await drawn(page);
  await until(page, () => window.transactions === 0);
}

/** A page whose saved cluster holds `value` at `k`, and what opens further ones. */
async function keeps(t, value) {
  const browser = await launch(t);
  await browser.context.addInitScript(countTransactions);
  const url = await serve(t);
  const another = () => open(browser, url, QUERY);
  const page = await another();
  await until(page, isSaved);
  assert.equal(await put(page, "k", value), "ok");
  return { browser, page, another };
}

test("a page that is loaded before it is opened waits, and then has the saved cluster", async (t) => {
  const { browser, page, another } = await keeps(t, "kept");
  await page.close();
  await browser.context.addInitScript(() => {
    // The empty page before it has no locks.
    if (location.protocol === "about:") return;
    let prerendering = true;
    Object.defineProperty(document, "prerendering", { get: () => prerendering });
    const opened = new Promise((resolve) => document.addEventListener("prerenderingchange", resolve));
    const request = LockManager.prototype.request;
    LockManager.prototype.request = async function (...args) {
      if (prerendering) await opened;
      return request.apply(this, args);
    };
    window.activate = () => {
      prerendering = false;
      document.dispatchEvent(new Event("prerenderingchange"));
    };
    window.addEventListener("TrunkApplicationStarted", () => setTimeout(window.activate, 1_500));
  });
  const next = await another();
  await until(next, isSaved);
  assert.deepEqual(await get(next, "k"), { value: "kept" });
  await assertSound(next, browser);
});

test("a tab that waits for the saved cluster opens it when the other tab is closed", async (t) => {
  const { browser, page, another } = await keeps(t, "first");
  const second = await another();
  await notice(second, /Another tab is running/).waitFor();
  await page.close();
  await until(second, isSaved);
  assert.deepEqual(await get(second, "k"), { value: "first" });
  assert.equal(await put(second, "k", "second"), "ok");
  await second.reload();
  await second.waitForFunction(() => window.raft !== undefined);
  assert.deepEqual(await get(second, "k"), { value: "second" });
  await assertSound(second, browser);
});

test("a tab in which somebody works is offered the saved cluster, and keeps its run until then", async (t) => {
  const { browser, page, another } = await keeps(t, "first");
  const second = await another();
  await notice(second, /Another tab is running/).waitFor();
  assert.equal(await put(second, "mine", "in memory"), "ok");
  await page.close();
  await notice(second, /No other tab/).waitFor();
  assert.equal(await notice(second, /Another tab is running/).count(), 0);
  assert.deepEqual(await get(second, "mine"), { value: "in memory" });
  await press(second, "Open my cluster");
  await until(second, isSaved);
  assert.deepEqual(await get(second, "k"), { value: "first" });
  await assertSound(second, browser);
});

test("a frozen tab that watched keeps nobody from the cluster", async (t) => {
  const { browser, page, another } = await keeps(t, "first");
  await stopWriting(page);
  const watching = await another();
  await press(watching, "Watch");
  await notice(watching, /You are watching/).waitFor();
  // Frozen in the middle of reading, it would hold up the next owner's writes until it wakes up.
  await until(watching, ({ peers }) => peers.some(({ keys }) => keys.some(([key]) => key === "k")));
  await lifecycle(browser, watching, "frozen");
  await page.close();
  const next = await another();
  await until(next, isSaved);
  assert.deepEqual(await get(next, "k"), { value: "first" });
  await assertSound(next, browser);
});

test("a tab that is frozen lets the cluster go, and learns who has it when it wakes up", async (t) => {
  const { browser, page, another } = await keeps(t, "first");
  await stopWriting(page);
  await lifecycle(browser, page, "frozen");
  const next = await another();
  await until(next, isSaved);
  assert.equal(await put(next, "k", "next"), "ok");
  await lifecycle(browser, page, "active");
  await notice(page, /taken the cluster over/).waitFor();
  assert.deepEqual(await get(next, "k"), { value: "next" });
  await assertSound(next, browser);
});

test("a tab that is frozen and woken up goes on", async (t) => {
  const { browser, page } = await keeps(t, "first");
  await lifecycle(browser, page, "frozen");
  await lifecycle(browser, page, "active");
  assert.equal(await put(page, "k", "second"), "ok");
  await until(page, isSaved);
  await assertSound(page, browser);
});

test("a full disk is no safe place, and the notice saves the cluster as a file", async (t) => {
  const { browser, page } = await keeps(t, "first");
  await page.evaluate(() => {
    const original = IDBObjectStore.prototype.put;
    window.free = () => (IDBObjectStore.prototype.put = original);
    IDBObjectStore.prototype.put = () => {
      throw new DOMException("full", "QuotaExceededError");
    };
  });
  await put(page, "k", "in memory");
  await notice(page, /full disk.*lose all/).waitFor();
  const [download] = await Promise.all([page.waitForEvent("download"), press(page, "Save as a file")]);
  const buffer = await readFile(await download.path());
  await page.evaluate(() => window.free());

  await page.getByRole("alert").getByRole("button", { name: "Clusters" }).click();
  const dialog = page.getByRole("dialog", { name: "Clusters" });
  await dialog.getByLabel("From a file").setInputFiles({ name: "c", mimeType: "", buffer });
  await dialog.getByText("Imported as").waitFor();
  await press(dialog, "Open: Cluster 2");
  await dialog.waitFor({ state: "hidden" });
  await until(page, isSaved);
  assert.deepEqual(await get(page, "k"), { value: "in memory" }, "with what was done since");
  await assertSound(page, browser);
});

test("a cluster that a frozen tab has open is deleted, and the dialog says what is left", async (t) => {
  const { browser, page, another } = await keeps(t, "first");
  const frozen = await another();
  await frozen.evaluate(async () => {
    // The browser closes a connection that nothing refers to.
    window.opening = indexedDB.open("raft-playground");
    await new Promise((resolve) => (window.opening.onsuccess = resolve));
  });
  await lifecycle(browser, frozen, "frozen");
  const dialog = page.getByRole("dialog", { name: "Clusters" });
  await create(page, "Next");
  await more(page, "Clusters");
  await manage(dialog, "Delete…", "Cluster 1");
  await press(dialog, "Delete for good");
  await dialog.getByText(/sleep.*cluster open/).waitFor({ timeout: PATIENCE_MS });
  assert.equal(await dialog.getByRole("listitem").count(), 1);
  await frozen.close();
  const names = () => page.evaluate(async () => (await indexedDB.databases()).map(({ name }) => name));
  while ((await names()).includes("raft-playground"));
  await assertSound(page, browser);
});

test("a page that waits for storage is shown meanwhile, and has the cluster once it can", async (t) => {
  const { browser, page, another } = await keeps(t, "first");
  // A deletion that waits for this page holds back whoever wants to open the database.
  await browser.context.addInitScript(() => {
    const original = IDBFactory.prototype.open;
    IDBFactory.prototype.open = function (...args) {
      const request = original.apply(this, args);
      if (args[0] !== "raft-playground" || window.late) return request;
      window.late = true;
      request.addEventListener("success", (event) => {
        event.stopImmediatePropagation();
        window.comes = () => request.onsuccess(event);
      });
      return request;
    };
  });
  await page.close();
  const next = await another();
  await notice(next, /not opened.* yet/).waitFor();
  await next.evaluate(() => window.comes());
  await until(next, isSaved);
  assert.deepEqual(await get(next, "k"), { value: "first" });
  await assertSound(next, browser);
});

test("a cluster goes on when the browser has closed its database", async (t) => {
  const { browser, page } = await keeps(t, "first");
  await page.evaluate(() => {
    const original = IDBDatabase.prototype.transaction;
    IDBDatabase.prototype.transaction = function () {
      IDBDatabase.prototype.transaction = original;
      this.close();
      this.dispatchEvent(new Event("close"));
      throw new DOMException("Connection to Indexed Database server lost.", "UnknownError");
    };
  });
  assert.equal(await put(page, "k", "second"), "ok");
  await until(page, isSaved);
  await page.reload();
  await page.waitForFunction(() => window.raft !== undefined);
  assert.deepEqual(await get(page, "k"), { value: "second" });
  await assertSound(page, browser);
});

test("where a page may store nothing it runs in memory and says so", async (t) => {
  const browser = await launch(t);
  await browser.context.addInitScript(() => {
    if (location.protocol === "about:") return;
    const get = () => {
      throw new DOMException("The operation is insecure.", "SecurityError");
    };
    for (const name of ["indexedDB", "localStorage", "sessionStorage"]) {
      Object.defineProperty(window, name, { get });
    }
    LockManager.prototype.request = async () => get();
    LockManager.prototype.query = async () => get();
  });
  const page = await open(browser, await serve(t), QUERY);
  await notice(page, /refused its storage/).waitFor();
  assert.equal(await put(page, "k", "v"), "ok");
  assert.equal((await state(page)).saved, false);
  await assertSound(page, browser);
});

test("a browser that does not wait for its disk is no safe place from a power cut, and the page says so", async (t) => {
  const browser = await launch(t);
  await browser.context.addInitScript(() => delete IDBTransaction.prototype.durability);
  const page = await open(browser, await serve(t), QUERY);
  await notice(page, /power cut.*last writes/).waitFor();
  await page.getByTitle(/power cut.*last writes/).waitFor();
  assert.equal(await put(page, "k", "v"), "ok");
  await assertSound(page, browser);
});
