// A teacher's draft, a student's attempt and a reader's place survive other tabs, slips and reloads.

import assert from "node:assert/strict";
import { readFile } from "node:fs/promises";
import { test } from "node:test";

import { launch, temporaryProfile } from "../lib/browser.mjs";
import { open, state, until } from "../lib/cluster.mjs";
import { codeBox, write as writeCode } from "../lib/code-editor.mjs";
import { markersIn } from "../lib/ledger.mjs";
import { button, goToStep, isAtStep, press } from "../lib/lessons.mjs";
import { QUIET, more, panel, selectPeer, tool, toolbar } from "../lib/page.mjs";
import { drop } from "../lib/recordings.mjs";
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

test("a draft and code that are called saved survive a killed browser", async (t) => {
  const [profile, url] = [await temporaryProfile(t), await serve(t)];
  let browser = await launch(t, { profile });
  const [author, coder] = [await write(await open(browser, url, MEMORY)), await open(browser, url, "#write=1")];
  for (let round = 1; round <= 5; round += 1) {
    await field(author, "Title").fill(`Week ${round}`);
    await writeCode(coder, `// version ${round}`);
  }
  await author.getByText("This browser keeps your draft.").waitFor();
  await coder.getByText("saved in this browser").waitFor();
  await browser.kill();
  browser = await launch(t, { profile });
  assert.equal(await field(await write(await open(browser, url, MEMORY)), "Title").inputValue(), "Week 5");
  assert.equal(await codeBox(await open(browser, url, "#write=1")).innerText(), "// version 5");
});

test("a start takes the newer of the two copies of a draft, also if that is a deletion", async (t) => {
  const { tab } = await start(t);
  const page = await write(await tab());
  const isKept = () => page.getByText("This browser keeps your draft.").waitFor();
  const snapshot = () => page.evaluate(() => ({ ...localStorage }));
  /** The title at the next start, if localStorage is as it was earlier. */
  const titleAfter = async (earlier) => {
    await page.evaluate((earlier) => (localStorage.clear(), Object.assign(localStorage, earlier), 0), earlier);
    return (await draft(await tab()))?.scene.title;
  };
  await field(page, "Title").fill("Old");
  const old = await snapshot();
  await field(page, "Title").fill("New");
  await isKept();
  await page.bringToFront();
  assert.equal(await titleAfter(old), "New");
  // A tab of 0.8.0 writes only localStorage.
  const now = await snapshot();
  assert.equal(await titleAfter({ ...now, [DRAFT]: now[DRAFT].replace("New", "Newer") }), "Newer");
  await page.bringToFront();
  const copied = page.evaluate(() => new Promise((resolve) => addEventListener("raft-work-copied", () => resolve())));
  await press(page, "Discard draft");
  await copied;
  assert.equal(await titleAfter(now), undefined);
});

test("work that is not on the disk is not called saved", async (t) => {
  const { browser, tab } = await start(t);
  await browser.context.addInitScript(() => {
    IDBObjectStore.prototype.put = () => {
      throw new DOMException("full", "QuotaExceededError");
    };
  });
  const author = await write(await tab());
  await author.getByRole("alert").getByText("cannot keep the draft").waitFor();
  const coder = await tab("#write=1");
  await writeCode(coder, "// mine");
  await coder.getByText("not saved", { exact: true }).waitFor();
});

test("an invalid draft is kept, Share says why, and its file opens in the editor", async (t) => {
  const { browser, tab } = await start(t);
  const page = await write(await tab());
  await field(page, "Title").fill("Week nine");
  await page.getByText("Picture, bold words, chapter and source").click();
  await page.getByLabel(/^Bold words/).fill(Array.from({ length: 13 }, (_, at) => `word${at}`).join(", "));
  await field(page, "Text of step 1").fill("Later work");
  await shows(await write(await tab()), "Later work");
  await page.bringToFront();
  await toolbar(page, "Share");
  const dialog = page.getByRole("dialog");
  await dialog.getByRole("alert").getByText("13").waitFor();
  const [download] = await Promise.all([page.waitForEvent("download"), press(dialog, "Save draft as file")]);
  const other = await (await start(t)).tab();
  await drop(other, { "draft.json": await readFile(await download.path(), "utf8") });
  await shows(other, "Later work");
  assert.deepEqual(await draft(other), await draft(page));
  assert.deepEqual(browser.errors, []);
});

test("readers see the picture of Add step, also after a reload and after trying the lesson out", async (t) => {
  const { browser, tab } = await start(t);
  const page = await write(await tab());
  await field(page, "Title").fill("Week nine");
  await field(page, "Text of step 1").fill("One");
  const detours = [
    async () => {},
    () => page.waitForFunction(() => location.hash.length > 80).then(() => page.reload()),
    async () => (await press(page, "Try it out"), await isAtStep(page, 1), page.keyboard.press("Escape")),
  ];
  const down = async (it) => (await state(it)).peers.filter(({ up }) => !up).map(({ id }) => id);
  for (const [at, detour] of detours.entries()) {
    await detour();
    await field(page, "Title").waitFor();
    await crash(page, at + 1);
    await press(page, "Add step");
    await field(page, `Text of step ${at + 2}`).fill("Next");
    await toolbar(page, "Share");
    const link = await page.getByRole("textbox", { name: "Link" }).inputValue();
    await page.keyboard.press("Escape");
    const reader = await (await start(t)).tab(link.slice(link.indexOf("#")));
    await goToStep(reader, at + 2);
    assert.ok((await down(reader)).includes(at + 1));
    assert.deepEqual(await down(reader), await down(page));
  }
  assert.deepEqual(browser.errors, []);
});

test("a move in another student's result leaves their name on it", async (t) => {
  const friend = await (await start(t)).tab(PUZZLE);
  await solve(friend, "Kim");
  await friend.evaluate(() => window.raft.undo());
  await toolbar(friend, "Share");
  const link = await friend.getByRole("textbox", { name: "Hand in my work so far" }).inputValue();
  const { tab } = await start(t);
  await (await tab()).evaluate(() => localStorage.setItem("raft-playground-name", "Ada"));
  const page = await tab(link.slice(link.indexOf("#")));
  await crash(page, 2);
  await toolbar(page, "Share");
  assert.equal(await nameField(page).inputValue(), "Kim");
  assert.equal(await stored(page, "raft-playground-name"), "Ada");
});
