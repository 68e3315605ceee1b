// A teacher's draft, a student's attempt and a reader's place survive other tabs, slips and reloads.

import assert from "node:assert/strict";
import { test } from "node:test";

import { launch } from "../lib/browser.mjs";
import { open, state, until } from "../lib/cluster.mjs";
import { markersIn } from "../lib/ledger.mjs";
import { button, isAtStep, press } from "../lib/lessons.mjs";
import { QUIET, more, panel, selectPeer, tool, toolbar } from "../lib/page.mjs";
import { serve } from "../lib/server.mjs";

const MEMORY = `?seed=42&paused=1&${QUIET}`;
const PUZZLE = "?puzzle=small-circle";
const DRAFT = "raft-playground-draft";

const stored = (page, key) => page.evaluate((key) => localStorage.getItem(key), key);
const draft = async (page) => JSON.parse(await stored(page, DRAFT));
const steps = async (page) => (await draft(page)).scene.steps;
const undo = (page) => page.locator(".undo-notice").last().getByRole("button", { name: "Undo" }).click();
const field = (page, name) => page.getByRole("textbox", { name, exact: true });
const nameField = (page) => page.getByLabel("Name or student number").last();
const shows = (page, text) =>
  page.waitForFunction((text) => [...document.querySelectorAll("input, textarea")].some((it) => it.value === text), text);

/** Keeps a tab from hearing of other tabs, as if it were frozen. */
const missStorageEvents = (context) =>
  context.addInitScript(() => addEventListener("storage", (event) => event.stopImmediatePropagation()));

async function start(t) {
  const browser = await launch(t);
  const url = await serve(t);
  await browser.context.grantPermissions(["clipboard-read", "clipboard-write"]);
  return { browser, url, tab: (query = MEMORY) => open(browser, url, query) };
}

async function write(page) {
  await tool(page, "Lessons");
  await page.getByRole("button", { name: /^(Write one of your own|Go on writing)/ }).click();
  await field(page, "Title").waitFor();
  return page;
}

async function copied(page, copy) {
  await page.evaluate(() => navigator.clipboard.writeText(""));
  await copy.click();
  await page.getByText("Copied").first().waitFor();
  return page.evaluate(() => navigator.clipboard.readText());
}

const crash = (page, peer) => page.evaluate((peer) => void window.raft.apply({ crash: { peer } }), peer);
const hasMoves = (page, count) => page.waitForFunction((count) => document.querySelectorAll(".moves li").length === count, count);

async function solve(page, name) {
  await page.evaluate(() => {
    window.raft.pause();
    for (const peer of [3, 4, 5]) window.raft.apply({ crash: { peer } });
    window.raft.apply({ request: { op: { put: { key: "x", value: "1" } }, to: 1 } });
    window.raft.step(1500);
  });
  await press(page, "A heartbeat makes a follower commit all that it has.");
  await nameField(page).fill(name);
}

test("idle tabs follow the draft, the attempt and the patterns", async (t) => {
  const { browser, tab } = await start(t);
  const [first, second] = [await tab(), await tab()];
  await field(await write(first), "Title").fill("Week nine");
  await shows(await write(second), "Week nine");
  await field(second, "Title").fill("Week ten");
  await shows(first, "Week ten");

  const [one, two] = [await tab(PUZZLE), await tab(PUZZLE)];
  await solve(one, "Ada");
  await shows(two, "Ada");

  const [left, right] = [await tab("?memory=1#tab=patterns"), await tab("?memory=1#tab=patterns")];
  await field(left, "Patterns").fill("# mine");
  await shows(right, "# mine");
  for (const page of browser.context.pages()) assert.equal(await page.locator(".undo-notice").count(), 0);
  assert.deepEqual(browser.errors, []);
});

test("a draft that a tab of 0.7.0 overwrites comes back with Undo", async (t) => {
  const { tab } = await start(t);
  const [first, second] = [await tab(), await tab()];
  await field(await write(first), "Title").fill("Week nine");
  await shows(await write(second), "Week nine");
  const older = await stored(second, DRAFT);
  await field(first, "Title").fill("Week ten");
  await shows(second, "Week ten");
  // More edits than the page keeps Undos.
  for (let week = 1; week <= 25; week++) {
    await second.evaluate(([key, text]) => localStorage.setItem(key, text), [DRAFT, older.replace("nine", week)]);
    await shows(first, `Week ${week}`);
  }
  await undo(first);
  await shows(first, "Week ten");
  assert.equal((await draft(first)).scene.title, "Week ten");
});

test("a tab that has missed a change overwrites nothing, and offers its own work", async (t) => {
  const { browser, tab } = await start(t);
  await missStorageEvents(browser.context);
  const [first, second] = [await tab(), await tab()];
  await field(await write(first), "Title").fill("Week nine");
  await shows(await write(second), "Week nine");
  await field(first, "Title").fill("Newer");
  await field(second, "Text of step 1").fill("From the old copy");
  assert.equal((await draft(second)).scene.title, "Newer");
  await undo(second);
  await shows(second, "From the old copy");
  await undo(second);
  await shows(second, "Newer");

  const [one, two] = [await tab(PUZZLE), await tab(PUZZLE)];
  await solve(one, "Ada");
  await crash(two, 2);
  await shows(two, "Ada");
  await undo(two);
  await hasMoves(two, 1);
  await press(two, "Open my solution");
  await shows(two, "Ada");

  const [left, right] = [await tab("?memory=1#tab=patterns"), await tab("?memory=1#tab=patterns")];
  await field(left, "Patterns").fill("# newer");
  await field(right, "Patterns").fill("# older");
  await shows(right, "# newer");
  await undo(right);
  await shows(right, "# older\n# newer");
  assert.deepEqual(browser.errors, []);
});

test("a removed step, a replaced draft and a discarded one come back", async (t) => {
  const { browser, tab } = await start(t);
  const page = await write(await tab());
  await field(page, "Text of step 1").fill("One");
  await press(page, "Add step");
  await field(page, "Text of step 2").fill("Two");
  const written = await draft(page);
  const slips = [
    () => press(page, "Remove step 2"),
    () => press(page, "Discard draft"),
    () => tool(page, "Lessons").then(() => press(page, "Write your own from this")),
  ];
  for (const slip of slips) {
    await slip();
    assert.notDeepEqual(await draft(page), written);
    await undo(page);
    await shows(page, "Two");
    assert.deepEqual(await draft(page), written);
  }
  assert.deepEqual(browser.errors, []);
});

test("a recording stays in its step, whatever the author does next", async (t) => {
  const { browser, tab } = await start(t);
  const page = await write(await tab());
  await press(page, "Add what happens next");
  const endings = [
    () => press(page, "Add step"),
    () => press(page, "Move step 1 down").then(() => press(page, "Move step 2 up")),
    () => press(page, "Show step 1 in the picture"),
    () => press(page, "Drop it").then(() => undo(page)),
    () => selectPeer(page, 1).then(() => page.locator(".task-line").getByRole("button", { name: "Keep this" }).click()),
  ];
  for (const [at, end] of endings.entries()) {
    await page.getByRole("button", { name: /^Step 1 of/ }).click();
    await press(page, "Record what happens next");
    await crash(page, at + 1);
    await end();
    await page.locator(".recording, .task-line.capturing").waitFor({ state: "detached" });
    assert.deepEqual((await steps(page))[0].reveal.commands, [{ crash: { peer: at + 1 } }]);
  }
  assert.deepEqual(browser.errors, []);
});

test("lists are typed while the cluster plays", async (t) => {
  const { browser, tab } = await start(t);
  const page = await write(await tab());
  await page.evaluate(() => window.raft.play());
  await page.getByText("About the lesson").click();
  await page.getByText("Picture, bold words").click();
  for (const [label, text] of [["Helps with these labs", "MIT: 3B"], ["Bold words, with commas", "leader, term"]]) {
    for (const key of text) {
      await field(page, label).press(key);
      await until(page, ({ now_us }, before) => now_us > before, (await state(page)).now_us);
    }
    assert.equal(await field(page, label).inputValue(), text);
  }
  const { labs, steps } = (await draft(page)).scene;
  assert.deepEqual([labs, steps[0].words], [{ MIT: "3B" }, ["leader", "term"]]);
  assert.deepEqual(browser.errors, []);
});

test("a lesson holds the teacher's own run only if they choose it", async (t) => {
  const { browser, tab } = await start(t);
  const page = await tab();
  await page.evaluate(() => {
    window.raft.step(1500);
    void window.raft.put("salary", "secret");
    window.raft.step(1500);
  });
  await field(await write(page), "Title").fill("Week nine");
  await field(page, "Text of step 1").fill("One");
  await press(page, "Try it out");
  await isAtStep(page, 1);
  await page.keyboard.press("Escape");
  await press(page, "Add step");
  await press(page, "Leave this and return to your run");
  await press(await write(page), "Add step");
  assert.deepEqual((await steps(page)).map((step) => step.moment), [undefined, undefined, undefined]);
  assert.doesNotMatch(await stored(page, DRAFT), /secret/);
  await press(page, "Discard draft");
  await press(page, "Write on this run");
  assert.match(await stored(page, DRAFT), /secret/);
  assert.deepEqual(browser.errors, []);
});

test("a solution outlives later attempts and a friend's result, and the name goes along", async (t) => {
  const { browser, tab } = await start(t);
  const friend = await (await start(t)).tab(PUZZLE);
  await solve(friend, "Kim");
  const link = await copied(friend, button(friend, "Copy my result"));
  const page = await tab(PUZZLE);
  await solve(page, "Robin");
  await press(page, "Try in fewer moves");
  await crash(page, 2);
  const before = await page.evaluate(() => ({ ...localStorage }));

  const other = await tab(link.slice(link.indexOf("#")));
  await nameField(other).press("x");
  await other.evaluate(() => document.activeElement.blur());
  await other.keyboard.press("Control+z");
  await hasMoves(other, 3);
  await crash(other, 2);
  await hasMoves(other, 4);
  assert.deepEqual(await other.evaluate(() => ({ ...localStorage })), before);
  await press(other, "Open my own");
  await hasMoves(other, 1);
  await press(other, "Open my solution");
  await shows(other, "Robin");
  await press(other, "Next puzzle");
  await toolbar(other, "Share");
  await shows(other, "Robin");

  await nameField(other).fill("Robin Vale");
  const work = await copied(other, other.getByRole("region", { name: "Hand in my work so far" }).getByRole("button"));
  const teacher = await tab();
  await tool(teacher, "Lessons");
  await press(teacher, "Check results");
  const file = { name: "results.txt", mimeType: "text/plain", buffer: Buffer.from(work) };
  await teacher.locator("dialog input[type=file]").setInputFiles(file);
  await button(teacher, "Robin Vale").waitFor();
  assert.equal(await teacher.locator("dialog input[type=file]").inputValue(), "");
  await press(teacher, "Clear");
  await teacher.locator("dialog").getByRole("button", { name: "Undo" }).click();
  await button(teacher, "Robin Vale").waitFor();
  assert.deepEqual(browser.errors, []);
});

test("the address of a puzzle without moves leads to the reader's own attempt", async (t) => {
  const { browser, tab } = await start(t);
  const page = await tab(PUZZLE);
  await page.waitForURL(/#/);
  const blank = new URL(page.url()).hash;
  await crash(page, 2);
  const later = await tab(blank);
  await hasMoves(later, 1);
  await crash(later, 3);
  await hasMoves(page, 2);
  assert.deepEqual(browser.errors, []);
});

test("a puzzle's clock stops where a result ends", async (t) => {
  const { browser, tab } = await start(t);
  const page = await tab(PUZZLE);
  await crash(page, 3);
  await page.evaluate(() => {
    for (let calls = 0; calls < 500 && window.raft.state().now_us < 30 * 60e6; calls++) window.raft.step(20_000);
  });
  await panel(page).getByText(/clock has stopped/).waitFor();
  await crash(page, 4);
  assert.equal((await state(page)).now_us, 30 * 60e6);
  await hasMoves(page, 1);
  assert.deepEqual(browser.errors, []);
});

test("a reload while exploring keeps the run and the way back to the lesson", async (t) => {
  const { browser, tab } = await start(t);
  const page = await tab("?scene=leader-crash");
  await isAtStep(page, 1);
  await more(page, "Explore from here");
  const address = page.url();
  await crash(page, 4);
  await page.evaluate(() => window.raft.pause());
  await page.waitForURL((url) => url.href !== address);
  await page.reload();
  await press(page, "Back to the lesson");
  await isAtStep(page, 1);
  await until(page, ({ peers }) => peers[3].up);
  assert.deepEqual(browser.errors, []);
});

test("with full storage, a draft, an attempt and patterns work, and say that they are not kept", async (t) => {
  const { browser, tab } = await start(t);
  await browser.context.addInitScript(() => {
    Storage.prototype.setItem = () => {
      throw new DOMException("full", "QuotaExceededError");
    };
  });
  const warns = (page) => page.locator(".problem", { hasText: "cannot keep" }).waitFor();
  const teacher = await write(await tab());
  await field(teacher, "Title").fill("Week nine");
  await warns(teacher);
  await press(teacher, "Discard draft");
  await undo(teacher);
  await shows(teacher, "Week nine");

  const student = await tab(PUZZLE);
  await solve(student, "Ada");
  await warns(student);
  await press(student, "Try in fewer moves");
  await undo(student);
  await shows(student, "Ada");

  const reader = await tab("?memory=1#tab=patterns");
  await field(reader, "Patterns").fill("# mine");
  await warns(reader);
  assert.deepEqual(browser.errors, []);
});

test("the link of an open Share dialog has the writes that were sent meanwhile", async (t) => {
  const { browser, tab } = await start(t);
  const page = await tab();
  await toolbar(page, "Share");
  const link = page.getByRole("dialog").locator(".link-text");
  const before = await link.inputValue();
  await page.evaluate(() => void window.raft.put("mk1z", "v"));
  await page.waitForFunction((before) => document.querySelector(".link-text").value !== before, before);
  assert.deepEqual(markersIn(await copied(page, button(page, "Copy link"))), ["mk1z"]);
  assert.deepEqual(browser.errors, []);
});
