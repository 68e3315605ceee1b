// What a visitor gets before the program, and what is loaded only on first use.

import assert from "node:assert/strict";
import { test } from "node:test";

import { launch } from "./lib/browser.mjs";
import { leader } from "./lib/cluster.mjs";
import { press } from "./lib/lessons.mjs";
import { drop, recording, shown } from "./lib/recordings.mjs";
import { kept } from "./lib/release.mjs";
import { serve } from "./lib/server.mjs";

const DEFERRED = /deferred.*\.wasm$/;

test("the page says what Raft is before its program arrives", async (t) => {
  for (const [locale, question] of Object.entries({ en: "What is Raft?", zh: "什么是 Raft？" })) {
    const page = await (await launch(t, { locale })).context.newPage();
    await page.route("**/*.wasm", () => {});
    await page.goto(await serve(t), { waitUntil: "commit" });
    await page.getByRole("heading", { name: question }).waitFor();
    assert.equal(await page.locator(".introduction:visible").count(), 1);
  }
});

test("the cluster needs no deferred code, and a first recording opens offline", async (t) => {
  const browser = await launch(t, { serviceWorkers: "allow" });
  const page = await browser.context.newPage();
  await page.goto(`${await serve(t)}?speed=16`);
  await page.locator(".try").first().waitFor();
  await leader(page);
  const loaded = await page.evaluate("performance.getEntriesByType('resource').map(({ name }) => name).join()");
  assert.doesNotMatch(loaded, /deferred/);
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
    [(page) => page.goto(`${url}?scene=replication`), ".lesson [data-focus]:focus"],
    [(page) => page.keyboard.press("k"), "form.ask textarea:focus"],
  ];
  for (const [act, shown] of ways) {
    const page = await browser.context.newPage();
    await page.goto(`${url}?paused=1&memory=1`);
    await page.locator(".try").first().waitFor();
    await act(page);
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
  await linked.getByText(/code for recordings.* not .*loaded/i).waitFor();
  assert.match(linked.url(), /#recording=example$/);

  const page = await browser.context.newPage();
  await page.goto(`${url}?paused=1#tab=recordings`);
  await page.locator(".deferred").getByText("could not be loaded").waitFor();
  await drop(page, { "a.jsonl": recording("TestLate") });
  await page.locator(".notice").getByText("could not be loaded").waitFor();
  await browser.context.unroute(DEFERRED);
  await press(page, "Try again");
  await page.locator(".your-raft").waitFor();
});
