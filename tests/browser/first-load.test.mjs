// What a visitor gets before the program, and what is loaded after it.

import assert from "node:assert/strict";
import { test } from "node:test";

import { launch } from "./lib/browser.mjs";
import { leader } from "./lib/cluster.mjs";
import { press } from "./lib/lessons.mjs";
import { drop, recording, shown } from "./lib/recordings.mjs";
import { kept } from "./lib/release.mjs";
import { serve } from "./lib/server.mjs";

const DEFERRED = /deferred.*\.wasm$/;

/** Resolves to the page's request for the deferred code, which then waits. */
const held = (page) => new Promise((resolve) => void page.route(DEFERRED, resolve, { times: 1 }));

test("the page says what Raft is before its program arrives", async (t) => {
  for (const [locale, question] of Object.entries({ en: "What is Raft?", zh: "什么是 Raft？" })) {
    const page = await (await launch(t, { locale })).context.newPage();
    await page.route("**/*.wasm", () => {});
    await page.goto(await serve(t), { waitUntil: "commit" });
    await page.getByRole("heading", { name: question }).waitFor();
    assert.equal(await page.locator(".introduction:visible").count(), 1);
  }
});

test("the deferred code comes before the service worker, and a first recording opens offline", async (t) => {
  const browser = await launch(t, { serviceWorkers: "allow" });
  const page = await browser.context.newPage();
  const asked = held(page);
  await page.goto(`${await serve(t)}?speed=16`);
  await page.locator(".try").first().waitFor();
  await leader(page);
  assert.equal(await page.evaluate("navigator.serviceWorker.getRegistration()"), undefined);
  await (await asked).continue();
  await page.unroute(DEFERRED);
  await kept(page);
  await browser.context.setOffline(true);
  await page.reload();
  await page.locator(".ring canvas").waitFor();
  await drop(page, { "a.jsonl": recording("TestOffline") });
  await shown(page, "TestOffline");
});

test("a tool, a dialog, a lesson and the console each wait for their code", async (t) => {
  const [browser, url] = [await launch(t), await serve(t)];
  const ways = [
    [(page) => page.locator(".try", { hasText: "Look inside" }).click(), ".inside"],
    [(page) => press(page, "New run"), "dialog .window-body"],
    [(page) => page.keyboard.press("l"), ".lesson [data-focus]:focus"],
    [(page) => page.keyboard.press("k"), "form.ask textarea:focus"],
  ];
  for (const [act, shown] of ways) {
    const page = await browser.context.newPage();
    const asked = held(page);
    await page.goto(`${url}?paused=1&memory=1`);
    await page.locator(".try").first().waitFor();
    await act(page);
    await page.locator(".deferred").first().waitFor();
    await (await asked).continue();
    await page.locator(shown).waitFor();
    await page.close();
  }
  assert.deepEqual(browser.errors, []);
});

test("deferred code that is not the published one is refused, and can be loaded again", async (t) => {
  const [browser, url] = [await launch(t), await serve(t)];
  // A valid module, so that only its checksum can refuse it.
  const body = Buffer.from("\0asm\x01\0\0\0");
  await browser.context.route(DEFERRED, (/** @type {import("playwright-core").Route} */ route) => route.fulfill({ body }));
  const linked = await browser.context.newPage();
  await linked.goto(`${url}#recording=example`);
  await linked.locator("#failed").getByText(/code for recordings.* not .*loaded/i).waitFor();
  assert.match(linked.url(), /#recording=example$/);

  const page = await browser.context.newPage();
  await page.goto(`${url}?paused=1#tab=recordings`);
  await page.locator(".deferred").getByText("could not be loaded").waitFor();
  await drop(page, { "a.jsonl": recording("TestLate") });
  await page.locator(".notice").getByText("could not be loaded").waitFor();
  await browser.context.unroute(DEFERRED);
  await press(page.locator(".deferred"), "Try again");
  await page.locator(".your-raft").waitFor();
  await press(page.locator(".notice"), "Try again");
  await shown(page, "TestLate");
});

test("a worker's task fails without the deferred code, and the next one loads that code", async (t) => {
  const browser = await launch(t);
  await browser.context.route(DEFERRED, (route) => route.fulfill({ status: 503 }));
  const page = await browser.context.newPage();
  await page.goto(`${await serve(t)}?paused=1`);
  await page.waitForFunction(() => window.raft);
  const digest = () => page.evaluate("raft.background({ digest: { seed: 1, ms: 100 } })");
  await assert.rejects(digest(), /could not be loaded/);
  await browser.context.unroute(DEFERRED);
  assert.match((await digest()).digest, /^[0-9a-f]{16}$/);
});

test("a link to a lesson that cannot be loaded offers to load it again", async (t) => {
  const browser = await launch(t);
  await browser.context.route(/gallery/, (route) => route.fulfill({ status: 503 }));
  const page = await browser.context.newPage();
  await page.goto(`${await serve(t)}?scene=replication`);
  await page.locator("#failed").waitFor();
  await browser.context.unroute(/gallery/);
  await press(page, "Reload");
  await page.locator(".lesson").waitFor();
});
