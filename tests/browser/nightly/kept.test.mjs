// What the browser has kept of the page may be lost or damaged. As long as the server answers, the
// page opens, and it says whether it would without one.

import assert from "node:assert/strict";
import { readFile, writeFile } from "node:fs/promises";
import { join } from "node:path";
import { test } from "node:test";

import { launch } from "../lib/browser.mjs";
import { assertSound, open, PATIENCE_MS } from "../lib/cluster.mjs";
import { more } from "../lib/page.mjs";
import { commitOf, copyOfPage, kept, nextScripts, offline } from "../lib/release.mjs";
import { serve } from "../lib/server.mjs";

const QUERY = "?seed=42&paused=1";

const launchKeeping = (t) => launch(t, { serviceWorkers: "allow" });

const started = (page) =>
  page.waitForFunction(() => window.raft !== undefined, null, { timeout: PATIENCE_MS });

// Each runs in the page, for every file that is kept, and gets its cache, its address and its bytes.
const DAMAGES = {
  lost: (cache, url) => cache.delete(url),
  empty: (cache, url) => cache.put(url, new Response("")),
  "cut short": (cache, url, bytes) => cache.put(url, new Response(bytes.slice(0, 1000))),
  "another page": (cache, url) =>
    cache.put(url, new Response("Please log in", { headers: { "content-type": "text/html" } })),
  "an error": (cache, url, bytes) => cache.put(url, new Response(bytes, { status: 503 })),
};

test("whatever has become of the kept files, the page opens, and has them anew", async (t) => {
  const browser = await launchKeeping(t);
  const page = await open(browser, await serve(t), QUERY);
  await kept(page);
  for (const [what, damage] of Object.entries(DAMAGES)) {
    await page.evaluate(`(async (damage) => {
      const cache = await caches.open((await caches.keys())[0]);
      for (const { url } of await cache.keys()) {
        await damage(cache, url, await (await cache.match(url)).arrayBuffer());
      }
    })(${damage})`);
    await page.reload();
    await started(page);
    assert.equal(await offline(page), "", what);
  }
  await browser.context.setOffline(true);
  await page.reload();
  await started(page);
  await assertSound(page, browser);
});

for (const [what, open] of [
  ["fails", '() => Promise.reject(new DOMException("", "UnknownError"))'],
  ["never answers", "() => new Promise(() => {})"],
]) {
  test(`with a cache storage that ${what} the page comes from the server`, async (t) => {
    const folder = await copyOfPage(t);
    const worker = join(folder, "sw.js");
    const broken = `addEventListener("fetch", () => { CacheStorage.prototype.open = ${open}; });\n`;
    await writeFile(worker, broken + (await readFile(worker, "utf8")));
    const browser = await launchKeeping(t);
    const page = await browser.open(`${await serve(t, { folder })}${QUERY}`);
    await page.evaluate(() => navigator.serviceWorker.ready.then(() => {}));
    await page.reload();
    await started(page);
    await assertSound(page, browser);
  });
}

test("half lost while the server has the next release, the page opens as that one", async (t) => {
  const folder = await copyOfPage(t);
  const browser = await launchKeeping(t);
  const page = await open(browser, await serve(t, { folder }), QUERY);
  await kept(page);
  await page.evaluate(async () => {
    const cache = await caches.open((await caches.keys())[0]);
    for (const { url } of await cache.keys()) if (url.includes("/start-")) await cache.delete(url);
  });
  // The browser's other cache would do as well.
  const session = await browser.context.newCDPSession(page);
  await session.send("Network.clearBrowserCache");
  await nextScripts(folder, "next");
  await page.reload();
  const isNext = () => window.raft && document.documentElement.dataset.commit === "next";
  await page.waitForFunction(isNext, null, { timeout: PATIENCE_MS });
});

test("a server that redirects the folder, or varies by everything, is kept all the same", async (t) => {
  const browser = await launchKeeping(t);
  const headers = { vary: "*" };
  const url = await serve(t, {
    change: (path, answer) =>
      path === ""
        ? { ...answer, status: 302, headers: { location: "index.html" } }
        : { ...answer, headers },
  });
  const page = await open(browser, url, QUERY);
  assert.equal(await offline(page), "");
  await page.goto(`${url}${QUERY}`);
  await started(page);
  await browser.context.setOffline(true);
  await page.goto(`${url}?seed=7&paused=1`);
  await started(page);
  await assertSound(page, browser);
});

test("a page that is changed on its way works, and says that it is not kept", async (t) => {
  const browser = await launchKeeping(t);
  const change = (path, answer) =>
    path === "" ? { ...answer, body: `${answer.body}<!-- by a proxy -->` } : answer;
  const page = await open(browser, await serve(t, { change }), QUERY);
  assert.match(await offline(page), /not as .*published/);
  await more(page, "Help");
  await page.getByRole("button", { name: "About" }).click();
  await page.getByText(/not open.*not keep/).waitFor();
  await assertSound(page, browser);
});

test("who clears the site's data is offered no newer version", async (t) => {
  const browser = await launchKeeping(t);
  const url = await serve(t);
  const page = await open(browser, url, QUERY);
  await kept(page);
  await page.reload();
  await started(page);
  const session = await browser.context.newCDPSession(page);
  const origin = new URL(url).origin;
  await session.send("Storage.clearDataForOrigin", { origin, storageTypes: "all" });
  // Another visit brings back what was cleared, for this page as well.
  const other = await open(browser, url, QUERY);
  await kept(other);
  const update = await page.evaluate(async () => {
    const { controller } = navigator.serviceWorker;
    // Questions are answered in turn: whatever the page has asked before is answered by then.
    const { port1, port2 } = new MessageChannel();
    const answered = new Promise((resolve) => (port1.onmessage = resolve));
    controller?.postMessage("version", [port2]);
    if (controller) await answered;
    return document.documentElement.dataset.update;
  });
  assert.equal(update, undefined);
  assert.equal(await commitOf(page), await commitOf(other));
});

test("two deployments on one origin are two apps", async (t) => {
  const browser = await launch(t, { serviceWorkers: "allow", whole: true });
  const id = async (base) => {
    const page = await open(browser, await serve(t, { base }), QUERY);
    const session = await browser.context.newCDPSession(page);
    return new URL((await session.send("Page.getAppId")).appId).pathname;
  };
  assert.deepEqual([await id("/one/"), await id("/two/")], ["/one/", "/two/"]);
});
