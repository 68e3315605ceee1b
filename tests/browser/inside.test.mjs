// The inside of a peer: steps through a Ready, crashes between its phases, links and lessons.

import assert from "node:assert/strict";
import { test } from "node:test";

import { axeFaults, installAxe } from "./lib/axe.mjs";
import { launch } from "./lib/browser.mjs";
import { assertSound, open, until } from "./lib/cluster.mjs";
import { layoutFaults } from "./lib/layout.mjs";
import { button, goToStep, press } from "./lib/lessons.mjs";
import { selectPeer } from "./lib/page.mjs";
import { serve } from "./lib/server.mjs";
import { variants } from "./lib/variants.mjs";

const isBefore = (page, phase) => page.locator(`.phase-${phase}[aria-current]`).waitFor();
const keys = (page) => page.locator(".inside-key").allTextContents();
const saved = (page) => page.locator(".inside-disk .cell > span").allTextContents();

/** Opens the leader just after it has applied a=1, with these further view settings. */
async function afterWrite(t, view, options) {
  const [browser, url] = [await launch(t, { bypassCSP: true, ...options }), await serve(t)];
  const page = await open(browser, url, "?paused=1&memory=1");
  const commands = [
    { at_us: 0, command: { campaign: { peer: 1 } } },
    { at_us: 500_000, command: { request: { op: { put: { key: "a", value: "1" } }, to: 1 } } },
  ];
  const settings = { election_tick: 10_000, first_index: 1, latency: { min_us: 10_000, max_us: 10_000 }, sync: { min_us: 5000, max_us: 5000 } };
  const scenario = { version: 1, seed: 1, peers: 2, settings, commands };
  await page.evaluate((run) => window.raft.open(run), { scenario, moment: { at_us: 900_000 }, view: { tab: "inside", selected: "peer 1", ...view } });
  return { browser, page, url };
}

test("a card leads inside the leader, and a click on a follower shows its refusal", async (t) => {
  const browser = await launch(t);
  const page = await open(browser, await serve(t), "?paused=1");
  await page.evaluate(() => window.raft.step(600));
  await page.locator(".try", { hasText: "Look inside" }).click();
  await page.getByRole("heading", { name: "Inside peer 3" }).waitFor();
  await selectPeer(page, 4);
  await press(page, "Send it a=1");
  const refusal = page.locator(".came-in", { hasText: "NotLeader" });
  for (let step = 0; step < 12 && (await refusal.count()) === 0; step += 1) await press(page, "Step");
  await refusal.waitFor();
  assert.equal(await page.locator(".inside-work:not(.idle)").count(), 0);
  await assertSound(page, browser);
});

test("the keyboard steps through a Ready, and each crash leaves the disk that was shown", async (t) => {
  const { browser, page } = await afterWrite(t, { phase: "persist" });
  for (const phase of ["persist", "send", "answer", "advance"]) {
    await isBefore(page, phase);
    const disk = [["no-op", "a=1"], phase === "persist" ? [] : ["a=1"]];
    assert.deepEqual([await saved(page), await keys(page)], disk);
    assert.equal(await page.locator(".of-clients .inside-request").count(), phase === "advance" ? 0 : 1);
    await page.keyboard.press("x");
    await page.locator(`.interrupted .phase-${phase}[aria-current]`).waitFor();
    assert.deepEqual([await saved(page), await keys(page)], disk);
    await button(page, "Undo").press("Enter");
    await button(page, "Crash here").waitFor();
    await page.keyboard.press("ArrowRight");
  }
  await button(page, /^Step through/).waitFor();
  await page.keyboard.press("ArrowLeft");
  await isBefore(page, "advance");
  await assertSound(page, browser);
});

test("a crash that is undone at once leaves the run saved", async (t) => {
  const page = await open(await launch(t), await serve(t), "?paused=1#tab=inside&selected=peer%203");
  for (const name of ["Step", "Step", "Crash here", "Undo"]) await press(page, name);
  await isBefore(page, "send");
  await until(page, ({ saved, peers }) => saved && peers[2].up);
});

test("stepping through a Ready keeps the run saved, and a crash tells what becomes of the write", async (t) => {
  const page = await open(await launch(t), await serve(t), "?paused=1");
  await page.evaluate(() => window.raft.step(600));
  await page.locator(".try", { hasText: "Look inside" }).click();
  await press(page, "Step through next Ready");
  await isBefore(page, "persist");
  await press(page, "Send it a=1");
  const committed = page.locator(".stage .what", { hasText: "(a=1) is committed" });
  for (let step = 0; step < 30 && (await committed.count()) === 0; step += 1) await press(page, "Step");
  await press(page, "Crash here");
  await page.locator(".stage .sentence", { hasText: /before applying .*a = 1 survives/s }).waitFor();
  await until(page, ({ saved }) => saved);
});

test("a name says what it is for and what last changed it, and “Why?” lists all names", async (t) => {
  const { browser, page } = await afterWrite(t, { phase: "done" });
  await press(page, "stabled");
  const dialog = page.getByRole("dialog", { name: "Why?" });
  await dialog.getByText(/stabled went from 1 to 2.*Advance/).waitFor();
  await press(dialog, "Explain that event");
  await press(dialog, "CommittedEntries");
  await dialog.getByText(/Ready \d+ had CommittedEntries.*MsgAppendResponse/).waitFor();
  await installAxe(page);
  assert.deepEqual(await axeFaults(page), []);
  await assertSound(page, browser);
});

test("the address and an embedded page keep the peer and the phase", async (t) => {
  const { browser, page, url } = await afterWrite(t, { phase: "send" });
  await isBefore(page, "send");
  await press(page, "Step");
  await isBefore(page, "answer");
  await press(page, "Share");
  const link = await page.getByRole("dialog").getByRole("textbox").first().inputValue();
  for (const query of ["", "?embed=1"]) {
    const other = await browser.open(url + query + new URL(link).hash);
    await isBefore(other, "answer");
    assert.deepEqual(await keys(other), ["a=1"]);
  }
  assert.deepEqual(browser.errors, []);
});

test("a lesson shows the peer and the phase that each beat names", async (t) => {
  const browser = await launch(t);
  const page = await open(browser, await serve(t), "?scene=ready-loop");
  await goToStep(page, 2);
  await isBefore(page, "persist");
  assert.deepEqual(await saved(page), ["no-op"]);
  await page.keyboard.press("b");
  await isBefore(page, "send");
  assert.deepEqual(await saved(page), ["no-op", "a=1"]);
  await goToStep(page, 6);
  await page.getByRole("heading", { name: "Inside peer 2" }).waitFor();
  assert.deepEqual(browser.errors, []);
});

for (const [width, height, colorScheme, locale] of variants([[1280, 600, "light", "en"], [375, 667, "dark", "zh-CN"]])) {
  test(`each phase and a crash can be read and heard at ${width} × ${height}`, async (t) => {
    const touch = width < 900;
    const { page } = await afterWrite(t, { phase: "persist" }, { viewport: { width, height }, colorScheme, locale, hasTouch: touch, isMobile: touch });
    await isBefore(page, "persist");
    await installAxe(page);
    for (const key of ["ArrowRight", "ArrowRight", "ArrowRight", "x"]) {
      await page.keyboard.press(key);
      assert.deepEqual([...(await layoutFaults(page, { touch })), ...(await axeFaults(page))], []);
    }
  });
}
