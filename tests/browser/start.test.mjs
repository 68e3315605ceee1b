// How the page starts: something to see at once, and progress.

import assert from "node:assert/strict";
import { createServer } from "node:http";
import { readFile } from "node:fs/promises";
import { join } from "node:path";
import { test } from "node:test";

import { defer } from "./lib/cleanup.mjs";
import { launch } from "./lib/browser.mjs";
import { assertSound, open, PATIENCE_MS } from "./lib/cluster.mjs";
import { programOf } from "./lib/release.mjs";
import { DIST, serve } from "./lib/server.mjs";

const SITE_WORKER = { status: 200, type: "text/javascript", headers: { "service-worker-allowed": "/" }, body: "" };

test("while the program comes, a bar with a name shows how much of it is here", async (t) => {
  const wasm = await programOf(DIST);
  const bytes = await readFile(join(DIST, wasm));
  const half = Math.floor(bytes.length / 2);
  let finish;
  const url = await slowServer(t, wasm, (response) => {
    response.write(bytes.subarray(0, half));
    finish = () => response.end(bytes.subarray(half));
  });
  const browser = await launch(t);
  const page = await browser.context.newPage();
  await page.goto(url, { waitUntil: "commit" });
  const bar = page.getByRole("progressbar", { name: "Loading five peers…" });
  await bar.waitFor();
  const share = () => {
    const { value, max } = document.getElementById("boot-progress");
    return max > 1 && value / max > 0.4;
  };
  await page.waitForFunction(share, null, { timeout: PATIENCE_MS });
  const [value, max] = await bar.evaluate(({ value, max }) => [value, max]);
  assert.equal(max, bytes.length);
  assert.ok(value <= half);
  finish();
  await page.waitForFunction(() => window.raft !== undefined, null, { timeout: PATIENCE_MS });
  assert.equal(await bar.count(), 0);
  await assertSound(page, browser);
});

test("a page that fails to load leaves the service worker of the site above it alone", async (t) => {
  const change = (path, answer) => (path.endsWith(".wasm") ? { ...answer, status: 404 } : path === "site.js" ? SITE_WORKER : answer);
  const url = await serve(t, { change });
  const page = await (await launch(t, { serviceWorkers: "allow" })).context.newPage();
  await page.goto(`${url}icon.svg`);
  await page.evaluate(() => navigator.serviceWorker.register("site.js", { scope: "/" }).then(() => navigator.serviceWorker.ready).then(() => {}));
  await page.goto(url, { waitUntil: "commit" });
  // The error appears after the one automatic reload.
  await page.getByRole("alert").waitFor();
  const seen = await page.evaluate(async () => [performance.getEntriesByType("navigation")[0].type, (await navigator.serviceWorker.getRegistrations()).length]);
  assert.deepEqual(seen, ["reload", 1]);
});

test("a script that an extension puts into the page may fail, and the page goes on", async (t) => {
  const browser = await launch(t);
  const page = await open(browser, await serve(t), "?seed=42&paused=1");
  await page.evaluate(() => {
    const script = document.createElement("script");
    document.body.append(script);
    script.dispatchEvent(new Event("error"));
  });
  await page.getByRole("button", { name: "Play" }).waitFor();
  await assertSound(page, browser);
});

/** Serves the page, but lets `answer` decide when the bytes of `slow` come. */
async function slowServer(t, slow, answer) {
  const inner = await serve(t, { base: "/" });
  const server = createServer(async (request, response) => {
    if (request.url.endsWith(slow)) {
      response.writeHead(200, { "content-type": "application/wasm" });
      answer(response);
      return;
    }
    const { status, headers, body } = await fetch(new URL(request.url, inner)).then(async (it) => ({
      status: it.status,
      headers: { "content-type": it.headers.get("content-type") },
      body: Buffer.from(await it.arrayBuffer()),
    }));
    response.writeHead(status, headers).end(body);
  });
  await new Promise((resolve) => server.listen(0, "127.0.0.1", resolve));
  defer(t, () => {
    server.closeAllConnections();
    return new Promise((resolve) => server.close(resolve));
  });
  return `http://127.0.0.1:${server.address().port}/`;
}
