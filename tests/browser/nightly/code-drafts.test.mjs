// "Write your Raft" keeps the user's work: with a second tab, a link, and a visit to another tool.

import assert from "node:assert/strict";
import { test } from "node:test";

import { launch } from "../lib/browser.mjs";
import { open } from "../lib/cluster.mjs";
import { SOLUTION, VOTES_TWICE, check, codeBox, inDraftMenu, keptDrafts, linkTo, runChecks, write } from "../lib/code-editor.mjs";
import { button, press } from "../lib/lessons.mjs";
import { tool } from "../lib/page.mjs";
import { drop } from "../lib/recordings.mjs";
import { serve } from "../lib/server.mjs";

const shows = (page, text) => codeBox(page).getByText(text).first().waitFor();

async function editorWith(t, code) {
  const [browser, url] = [await launch(t), await serve(t)];
  const page = await open(browser, url, "#write=1");
  await write(page, code);
  return { browser, url, page };
}

/** A second tab with the editor. A frozen one hears nothing of the first. */
async function secondTab({ browser, url }, { isFrozen = false } = {}) {
  if (isFrozen) {
    await browser.context.addInitScript(() => {
      for (const event of ["storage", "focus"]) addEventListener(event, (it) => it.stopImmediatePropagation());
    });
  }
  const page = await open(browser, url, "#write=1");
  await codeBox(page).waitFor();
  return page;
}

const storedPasses = (page) =>
  page.evaluate(() => Object.entries(localStorage).flatMap(([key, text]) => (key.startsWith("raft-playground-code ") ? Object.keys(JSON.parse(text).passed) : [])));

test("an idle tab shows the passes of another, and a frozen one does not erase them", async (t) => {
  const first = await editorWith(t, "// old");
  const [idle, frozen] = [await secondTab(first), await secondTab(first, { isFrozen: true })];
  await write(first.page, SOLUTION);
  await runChecks(first.page);
  const passes = await storedPasses(first.page);
  assert.ok(passes.length > 0);
  await button(idle, "1. Elect: passed").waitFor();
  for (const tab of [idle, frozen]) {
    await press(tab, "2. Heartbeats: not run");
    assert.deepEqual([await storedPasses(tab), await keptDrafts(tab)], [passes, [SOLUTION]]);
  }
});

test("an edit in a frozen tab yields to newer code, and Undo brings it back as a draft", async (t) => {
  const first = await editorWith(t, "// old");
  const frozen = await secondTab(first, { isFrozen: true });
  await write(first.page, "// newer");
  await frozen.waitForFunction(() => Object.values(localStorage).join().includes("// newer"));
  await write(frozen, "// from the old copy");
  await shows(frozen, "// newer");
  assert.deepEqual(await keptDrafts(frozen), ["// newer"]);
  await press(frozen, "Undo");
  await shows(frozen, "// from the old copy");
  assert.deepEqual(await keptDrafts(frozen), ["// from the old copy", "// newer"]);
  assert.deepEqual(first.browser.errors, []);
});

test("a draft that another tab has deleted is not called saved, and comes back only when asked", async (t) => {
  const first = await editorWith(t, "// mine");
  const [{ page }, other] = [first, await secondTab(first)];
  await inDraftMenu(other, "Delete this draft");
  await press(other, "Delete");
  await page.locator(".code-head .unsaved").waitFor();
  await press(page, "2. Heartbeats: not run");
  assert.deepEqual(await keptDrafts(page), []);
  await press(page, "Save it again");
  assert.deepEqual(await keptDrafts(page), ["// mine"]);
});

test("a failed check and the history outlast its lesson, another draft and a reload", async (t) => {
  const { page } = await editorWith(t, VOTES_TWICE);
  await runChecks(page);
  await check(page, "Two candidates").filter({ hasText: "failed" }).click();
  await write(page, "// deleted by mistake");
  await page.locator(".lesson-links").getByRole("button").first().click();
  await page.locator(".in-lesson").waitFor();
  await page.keyboard.press("Escape");
  await page.locator(".run-head .standing.failed").waitFor();
  await page.locator(".sentence.broken").waitFor();

  await inDraftMenu(page, "New draft from");
  await inDraftMenu(page, /^peer\.js/);
  await page.locator(".run-head .standing.failed").waitFor();
  await page.reload();
  await shows(page, "// deleted by mistake");
  await codeBox(page).press("ControlOrMeta+z");
  assert.deepEqual(await keptDrafts(page), [VOTES_TWICE]);
});

test("Back and Code lead to the user's own draft, also after an edit of linked code", async (t) => {
  const { url, page } = await editorWith(t, "// mine");
  await page.goto(url + linkTo("// theirs"));
  await shows(page, "// theirs");
  await page.goBack();
  await shows(page, "// mine");
  await page.goForward();
  await shows(page, "// theirs");
  await write(page, "// theirs, edited");
  await page.reload();
  await shows(page, "// theirs, edited");
  await press(page, "Close the editor");
  await tool(page, "Code");
  await shows(page, "// mine");

  await inDraftMenu(page, /^linked\.js/);
  await press(page, "Make it my draft");
  await press(page, "Close the editor");
  await tool(page, "Code");
  await shows(page, "// theirs, edited");
  assert.deepEqual(await keptDrafts(page), ["// mine", "// theirs, edited"]);
});

test("a script that is dropped beside the code opens as a draft", async (t) => {
  const { page } = await editorWith(t, "// mine");
  await drop(page, { "raft.js": "// dropped" });
  await shows(page, "// dropped");
  assert.deepEqual(await keptDrafts(page), ["// dropped", "// mine"]);
});

test("the first edit asks the browser to keep its storage", async (t) => {
  const [browser, url] = [await launch(t), await serve(t)];
  await browser.context.addInitScript(() => {
    window.requests = 0;
    navigator.storage.persist = async () => (window.requests += 1) < 0;
  });
  const page = await open(browser, url, "#write=1");
  await press(page, "2. Heartbeats: not run");
  assert.equal(await page.evaluate(() => window.requests), 0);
  await write(page, "// mine");
  await page.waitForFunction(() => window.requests === 1);
});
