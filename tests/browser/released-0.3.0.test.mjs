// The page opens what version 0.3.0 was the first to store or hand out: see tests/samples.

import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import { test } from "node:test";

import { launch } from "./lib/browser.mjs";
import { open } from "./lib/cluster.mjs";
import { codeBox } from "./lib/code-editor.mjs";
import { press } from "./lib/lessons.mjs";
import { tool } from "./lib/page.mjs";
import { serve } from "./lib/server.mjs";

const read = (name) => readFileSync(new URL(`../samples/0.3.0/${name}`, import.meta.url), "utf8");

async function assertShowsTheCode(page) {
  await page.getByRole("heading", { name: "Stage 2" }).waitFor();
  await codeBox(page).getByText("// 我的 Raft, not begun").waitFor();
}

test("links of 0.3.0 have their code and their result of a puzzle", async (t) => {
  const browser = await launch(t);
  const url = await serve(t);
  await assertShowsTheCode(await open(browser, url, `?memory=1#${read("code.fragment")}`));

  const page = await open(browser, url, "?memory=1&paused=1");
  await tool(page, "Lessons");
  await press(page, "Check results");
  await page.getByLabel("Paste links").fill(`${url}#${read("result.link")}`);
  await page.getByText("1 of 1 solved").waitFor();
  await press(page, "学号 17");
  await press(page, "Watch this run");
  await page.getByText("Solved, in 4 moves.").waitFor();
  assert.deepEqual(browser.errors, []);
});

test("drafts and the moves in a puzzle that 0.3.0 kept in the browser are still there", async (t) => {
  const browser = await launch(t);
  const url = await serve(t);
  const page = await open(browser, url, "?memory=1&paused=1");
  await page.evaluate((texts) => void Object.assign(localStorage, texts), JSON.parse(read("local-storage.json")));
  await page.reload();
  await tool(page, "Code");
  await assertShowsTheCode(page);

  const puzzle = await open(browser, url, "?memory=1&puzzle=small-circle");
  await puzzle.getByText("Solved, in 4 moves.").waitFor();

  const author = await open(browser, url, "?memory=1&paused=1");
  await tool(author, "Lessons");
  await press(author, "Go on writing");
  assert.equal(await author.getByLabel("Title").inputValue(), "Half a lesson");
  assert.equal(await author.getByLabel("Text of step 1").inputValue(), "All peers run.");
  assert.deepEqual(browser.errors, []);
});
