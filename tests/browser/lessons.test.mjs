// Lessons where teachers use them: the story with its reload, a remote, an embedded page, a phone.

import assert from "node:assert/strict";
import { test } from "node:test";

import { axeFaults, installAxe } from "./lib/axe.mjs";
import { launch } from "./lib/browser.mjs";
import { leader, open, state, until, values } from "./lib/cluster.mjs";
import { button, goToStep, isAtStep, narrates, press } from "./lib/lessons.mjs";
import { QUIET, more, panel, selectPeer, tool } from "./lib/page.mjs";
import { serve } from "./lib/server.mjs";

const PHONE = { viewport: { width: 375, height: 667 }, hasTouch: true, isMobile: true };
const height = async (locator) => (await locator.boundingBox())?.height ?? 0;

test("the story is offered, comes back from IndexedDB, and hands over its cluster", async (t) => {
  const browser = await launch(t, PHONE);
  const page = await open(browser, await serve(t));
  await page.getByRole("button", { name: /Raft in five minutes/ }).tap();
  await press(page, "Write x=7");
  await narrates(page, "there is one truth");
  await goToStep(page, 15);
  await narrates(page, "Your browser’s own button works too.");
  await Promise.all([page.waitForEvent("load"), press(page, "Reload the page")]);
  await narrates(page, "And x is still 9.");
  const restored = await state(page);
  assert.deepEqual(values(restored, "x"), ["9", "9", "9", "9", "9"]);
  // A cluster that was only replayed would have the commands of the story behind it.
  await press(page, "Back");
  await narrates(page, "Your browser’s own button works too.");
  assert.ok(restored.events_handled < (await state(page)).events_handled);
  await page.reload();
  await narrates(page, "And x is still 9.");
  await press(page, "Next");
  await press(page, "Open the playground");
  await page.getByRole("button", { name: /Crash three peers/ }).waitFor();
  await until(page, ({ saved }) => saved);
  assert.deepEqual(browser.errors, []);
});

test("an embedded story has its picture, and restarts its peers without a reload", async (t) => {
  const browser = await launch(t, { viewport: { width: 720, height: 640 } });
  const url = await serve(t);
  const page = await open(browser, url, "?embed=1&scene=five-minutes");
  await goToStep(page, 10);
  assert.ok((await height(page.locator(".ring"))) >= 240);
  await page.getByRole("table").waitFor();
  await goToStep(page, 15);
  await press(page, "Restart all five");
  await narrates(page, "And x is still 9.");
  const plain = await open(browser, url, "?embed=1&seed=7");
  assert.ok((await height(plain.locator(".ring"))) >= 240);
  assert.deepEqual(browser.errors, []);
});

test("a click on a chapter's name goes to its first step", async (t) => {
  const page = await open(await launch(t), await serve(t), "?scene=five-minutes");
  const chapter = page.locator(".lesson-progress .chapter").filter({ hasText: "The log" });
  const firstStep = await chapter.locator("i").first().getAttribute("title");
  await chapter.getByText("The log").click();
  await page.getByRole("img", { name: firstStep }).waitFor();
});

test("PageDown alone leads through a lesson in the large view, and stops at its end", async (t) => {
  const browser = await launch(t);
  const page = await open(browser, await serve(t), "?scene=commit-rule&large=1");
  for (let presses = 0; presses < 20; presses++) await page.keyboard.press("PageDown");
  await narrates(page, "A leader commits only entries of its own term");
  await button(page, "Finish").waitFor();
  await page.keyboard.press("PageUp");
  await narrates(page, "When may it commit that entry?");
  await page.keyboard.press("a");
  await page.getByRole("button", { name: "At once your guess" }).waitFor();
  await page.keyboard.press("Escape");
  await button(page, "Explore from here").waitFor();
  await installAxe(page);
  assert.deepEqual(await axeFaults(page), []);
  assert.deepEqual(browser.errors, []);
});

test("on a phone, Figure 8 shows its logs with its text, and dooms no entry too early", async (t) => {
  const browser = await launch(t, PHONE);
  const page = await open(browser, await serve(t), "?scene=commit-rule");
  await goToStep(page, 3);
  await narrates(page, "Can a later leader still overwrite the entry?");
  await page.getByText("x=red on 3 of 5").waitFor();
  assert.equal(await page.getByRole("row").count(), 6);
  const scrolls = (text) => text.scrollHeight > text.clientHeight;
  assert.equal(await page.locator(".narrator-text").evaluate(scrolls), false);
  await more(page, "Explore from here");
  await page.getByRole("tab", { name: "Logs" }).tap();
  await page.locator(".logs .cell.stored").first().waitFor();
  assert.equal(await page.locator(".logs .doomed").count(), 0);
  assert.deepEqual(browser.errors, []);
});

test("a command of the reader opens the playground, and the way back undoes it", async (t) => {
  const browser = await launch(t);
  const page = await open(browser, await serve(t), "?scene=newer-log");
  await selectPeer(page, 3);
  await page.getByRole("menuitem", { name: "Crash peer 3" }).click();
  await page.getByRole("button", { name: /^Paused/ }).waitFor();
  await press(page, "Back to the lesson");
  await isAtStep(page, 1);
  assert.equal((await state(page)).peers[2].up, true);
  await press(page, "No");
  await press(page, /^Why: .*refuses peer 1/);
  await page.getByRole("dialog").getByRole("heading", { name: /refuses peer 1/ }).waitFor();
  assert.deepEqual(browser.errors, []);
});

test("the caption tells of a read and of a reload, and answers “Why?”", async (t) => {
  const browser = await launch(t);
  const page = await open(browser, await serve(t), `?${QUIET}`);
  const caption = (text) => page.locator(".sentence").filter({ hasText: text }).waitFor();
  await leader(page);
  await page.evaluate(() => window.raft.put("name", "Ada"));
  await page.evaluate(() => window.raft.get("name"));
  await caption("The client reads name = Ada.");
  await press(page, "Why?");
  await page.getByRole("dialog").getByRole("heading", { level: 3 }).waitFor();
  const other = await browser.context.newPage();
  await page.close();
  await other.goto(`${page.url().split("?")[0]}?${QUIET}&paused=1`);
  await other.getByText(/5 disks .*restored.*IndexedDB/).first().waitFor();
  assert.deepEqual(browser.errors, []);
});

test("the page runs without its lessons, says so, and starts the one that was asked for when they come", async (t) => {
  const browser = await launch(t, { serviceWorkers: "block" });
  let answer = (route) => route.fulfill({ body: "<html>" });
  await browser.context.route(/gallery/, (route) => answer(route));
  const page = await open(browser, await serve(t));
  await tool(page, "Lessons");
  await panel(page).getByText(/lessons.* not .*loaded/).waitFor();

  const asked = new Promise((resolve) => (answer = resolve));
  await page.keyboard.press("l");
  const route = await asked;
  await panel(page).getByText("Loading the lessons").waitFor();
  await route.continue();
  await isAtStep(page, 1);
});

test("a lesson's picture shows what the client has read, on a phone too", async (t) => {
  const [browser, url] = [await launch(t, PHONE), await serve(t)];
  for (const [scene, step, value] of [["stale-read", 1, "1"], ["lost-answer", 2, "1"], ["lost-answer", 4, "2"]]) {
    const page = await open(browser, url, `?scene=${scene}`);
    await goToStep(page, step);
    await page.locator(".guesses button").first().click();
    await page.locator(".last-read:visible", { hasText: `x at peer 1: ${value}` }).waitFor();
    await page.close();
  }
});

test("a read gives away no answer, and a long one covers no leader", async (t) => {
  const page = await open(await launch(t, PHONE), await serve(t), `?${QUIET}`);
  await page.evaluate(() => {
    const [key, value] = ["settings/printer/location", "second floor, beside the kitchen"];
    const step = (command, more) => ({ text: "A step.", picture: "ring", commands: [command], play_us: 400_000, ...more });
    const question = { text: "What was read?", answers: ["The location", "Nothing"], right: 0 };
    const steps = [
      step({ campaign: { peer: 1 } }),
      step({ request: { op: { put: { key, value } }, to: 1 } }),
      step({ request: { op: { get: { key } }, to: 1 } }, { question, reveal: { text: "The location.", play_us: 0 } }),
    ];
    window.raft.open({ scenario: { version: 1, seed: 1, peers: 5, settings: { election_tick: 10_000 } }, scene: { title: "A read", steps } });
  });
  await goToStep(page, 3);
  await page.locator(".guesses button").first().waitFor();
  assert.equal(await page.locator(".last-read").count(), 0);
  await page.locator(".guesses button").first().click();
  const read = await page.locator(".last-read", { hasText: "second floor" }).boundingBox();
  const top = await page.locator(".lesson-ring .peer").first().boundingBox();
  assert.ok(read.x + read.width <= top.x, JSON.stringify({ read, top }));
});
