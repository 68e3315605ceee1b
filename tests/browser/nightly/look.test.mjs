// What a person sees: it fits a phone, it says what it is doing, and it keeps up.

import assert from "node:assert/strict";
import { test } from "node:test";

import { launch } from "../lib/browser.mjs";
import { assertSound, leader, open, until } from "../lib/cluster.mjs";
import { QUIET, context, more, panel, selectPeer, tool } from "../lib/page.mjs";
import { serve } from "../lib/server.mjs";

for (const width of [375, 768, 1440]) {
  test(`at ${width} px nothing sticks out, and everything is within reach`, async (t) => {
    const browser = await launch(t, { viewport: { width, height: 812 } });
    const page = await open(browser, await serve(t), `?seed=42&speed=16&${QUIET}`);
    await leader(page);
    const overflow = await page.evaluate(() => document.documentElement.scrollWidth - innerWidth);
    assert.equal(overflow, 0);
    const reach = async (within, name) => {
      const button = within.getByRole("button", { name, exact: true });
      await button.scrollIntoViewIfNeeded();
      const box = await button.boundingBox();
      assert.ok(box.x >= 0 && box.x + box.width <= width, `${name} at ${JSON.stringify(box)}`);
      assert.ok(box.y >= 0 && box.y + box.height <= 812, `${name} at ${JSON.stringify(box)}`);
      if (width < 600) assert.ok(box.height >= 44, `${name} is too low for a finger`);
    };
    const player = page.getByRole("contentinfo");
    for (const name of ["Back one step", "Pause", "Step forward"]) await reach(player, name);
    await selectPeer(page, 5);
    await reach(context(page), "Crash peer 5");
    await tool(page, "Store");
    await reach(panel(page), "Send");
    await assertSound(page, browser);
  });
}

for (const colorScheme of ["light", "dark"]) {
  test(`a person who prefers ${colorScheme} gets it, and may change it for good`, async (t) => {
    const browser = await launch(t, { colorScheme });
    const page = await open(browser, await serve(t), "?seed=42&paused=1");
    const theme = () => page.evaluate(() => document.documentElement.dataset.theme);
    assert.equal(await theme(), colorScheme);
    const other = colorScheme === "light" ? "dark" : "light";
    const choose = async (name) => {
      await page.locator("details.more > summary").click();
      await page.getByRole("radio", { name, exact: true }).click();
      await page.keyboard.press("Escape");
    };
    await choose(other === "dark" ? "Dark" : "Light");
    assert.equal(await theme(), other);
    await page.reload();
    await page.waitForFunction(() => window.raft !== undefined);
    assert.equal(await theme(), other);
    await choose("Auto");
    assert.equal(await theme(), colorScheme, "as the system has it");
    await page.emulateMedia({ colorScheme: other });
    await page.locator(`html[data-theme=${other}]`).waitFor();
    await assertSound(page, browser);
  });
}

test("a new run takes place, peers and settings, and says in words what cannot be", async (t) => {
  const browser = await launch(t);
  const page = await open(browser, await serve(t), "?seed=42&paused=1");
  await page.getByRole("button", { name: "New run" }).click();
  const dialog = page.getByRole("dialog", { name: "New run" });
  const press = (name) => dialog.getByRole("button", { name }).click();
  await dialog.getByText(/only in memory[^.]* ends/).waitFor();
  await dialog.getByRole("radio", { name: /^Continents/ }).check({ force: true });
  await dialog.getByRole("combobox", { name: "Peers", exact: true }).selectOption("3");
  await dialog.getByRole("textbox", { name: "Seed" }).fill("99");
  await press(/^More settings/);
  const heartbeat = dialog.getByRole("textbox", { name: "Heartbeat" });
  assert.equal(await heartbeat.inputValue(), "200");
  await heartbeat.fill("999999");
  await dialog.getByText("from 20 to 20000 ms").waitFor();
  await heartbeat.fill("210");
  await dialog.getByText(/tick.* 20 ms: 200 or 220/).first().waitFor();
  await press("Network");
  await press("Start");
  await dialog.getByRole("alert").getByText(/^Heartbeat: clocks tick/).waitFor();
  await heartbeat.and(page.locator(":focus")).waitFor();
  await heartbeat.fill("220");
  await dialog.getByText("1 changed").waitFor();
  await press("Heartbeat: reset to 200");
  assert.equal(await heartbeat.inputValue(), "200");
  await press("Start");
  await until(page, ({ seed, peers, running }) => seed === "99" && peers.length === 3 && running);
  await page.getByText("3 peers, several continents").waitFor();
  await assertSound(page, browser);
});

test("the large view goes from sentence to sentence, and is in the address", async (t) => {
  const browser = await launch(t, { viewport: { width: 1280, height: 720 } });
  const url = await serve(t);
  const page = await open(browser, url, "?seed=42&paused=1&large=1");
  const sentence = page.locator(".sentence .what");
  const toolbar = page.locator("header.toolbar");
  await page.getByRole("region", { name: "Logs" }).waitFor();
  assert.equal(await toolbar.count(), 0);
  const first = await sentence.innerText();
  await page.keyboard.press("PageDown");
  await until(page, ({ running, now_us: now }) => !running && now > 0);
  await sentence.filter({ hasNotText: first }).waitFor();
  await page.getByRole("button", { name: "Back by one sentence" }).click();
  await page.getByText(first).waitFor();
  const size = await sentence.evaluate((what) => parseFloat(getComputedStyle(what).fontSize));
  assert.ok(size >= 38, `${size} px at 1280`);
  await page.waitForTimeout(1_000);
  const again = await open(browser, page.url());
  await again.getByRole("button", { name: "Leave the large view" }).waitFor();
  for (const key of ["Escape", "v"]) {
    await page.keyboard.press(key);
    await toolbar.waitFor();
    await page.keyboard.press("v");
    await toolbar.waitFor({ state: "detached" });
  }
  await page.getByRole("button", { name: "Leave the large view" }).click();
  await toolbar.waitFor();
  await assertSound(page, browser);
});

test("dialogs and the menu give the keyboard back to what had it", async (t) => {
  const browser = await launch(t);
  const page = await open(browser, await serve(t), "?seed=42&paused=1");
  const focused = () => page.evaluate(() => document.activeElement.getAttribute("aria-label") ?? document.activeElement.innerText);
  const menu = page.locator("details.more > summary");
  await menu.focus();
  await page.keyboard.press("Enter");
  await page.keyboard.press("Tab");
  assert.match(await focused(), /^Clusters/);
  await page.keyboard.press("ArrowDown");
  assert.match(await focused(), /^Settings/);
  await page.keyboard.press("ArrowDown");
  assert.match(await focused(), /^Compare/);
  await page.keyboard.press("Escape");
  assert.equal(await focused(), "More");
  await page.keyboard.press("Enter");
  await page.keyboard.press("Tab");
  await page.keyboard.press("Enter");
  await page.getByRole("dialog", { name: "Clusters" }).waitFor();
  await page.keyboard.press("Escape");
  await page.getByRole("dialog").waitFor({ state: "detached" });
  assert.equal(await focused(), "More");
  await page.getByRole("button", { name: "New run" }).click();
  await page.keyboard.press("Escape");
  await page.getByRole("dialog").waitFor({ state: "detached" });
  assert.match(await focused(), /^New run/);
  await assertSound(page, browser);
});

test("while the program loads the page says so", async (t) => {
  const browser = await launch(t);
  const url = await serve(t);
  const page = await browser.context.newPage();
  let release;
  const held = new Promise((resolve) => (release = resolve));
  await page.route("**/*.wasm", async (route) => {
    await held;
    await route.continue();
  });
  await page.goto(url, { waitUntil: "commit" });
  await page.getByText("Loading five peers…").waitFor();
  release();
  await page.getByRole("button", { name: "Pause" }).waitFor();
  assert.equal(await page.getByText("Loading five peers…").count(), 0);
  await assertSound(page, browser);
});

test("a program that cannot be loaded is reported with a way on", async (t) => {
  const browser = await launch(t);
  const url = await serve(t);
  const page = await browser.context.newPage();
  await page.route("**/*.wasm", (route) => route.fulfill({ status: 200, body: "not wasm" }));
  await page.goto(url);
  await page.getByRole("alert", { name: "The playground could not be loaded" }).waitFor();
  await page.unroute("**/*.wasm");
  await page.getByRole("button", { name: "Reload" }).click();
  await page.getByRole("button", { name: "Pause" }).waitFor();
});

test("without WebAssembly the page says what is missing", async (t) => {
  const browser = await launch(t);
  const page = await browser.context.newPage();
  await page.addInitScript(() => delete window.WebAssembly);
  await page.goto(await serve(t));
  await page.getByRole("alert").getByText("browser cannot run").waitFor();
});

test("while the page is hidden, or the machine sleeps, virtual time stands still", async (t) => {
  const browser = await launch(t);
  const page = await open(browser, await serve(t), "?memory=1&speed=1");
  await leader(page);
  const passed = await page.evaluate(async () => {
    const frame = () => new Promise((resolve) => requestAnimationFrame(resolve));
    const sleep = () => {
      const end = performance.now() + 1000;
      while (performance.now() < end);
    };
    const hide = (hidden) => {
      Object.defineProperty(document, "hidden", { value: hidden, configurable: true });
      document.dispatchEvent(new Event("visibilitychange"));
    };
    const measure = async (gap) => {
      await frame();
      // After a slow frame, yew leaves work to a timer. That work belongs to the time before the gap.
      await new Promise((resolve) => setTimeout(resolve));
      const before = window.raft.state().now_us;
      gap();
      await frame();
      return window.raft.state().now_us - before;
    };
    const asleep = await measure(sleep);
    const hidden = await measure(() => {
      hide(true);
      sleep();
      hide(false);
    });
    return { asleep, hidden };
  });
  assert.ok(passed.asleep <= 120_000, `${passed.asleep} us passed in a sleep of 1 s`);
  assert.equal(passed.hidden, 0, "the gap does not count at all");
  await assertSound(page, browser);
});
