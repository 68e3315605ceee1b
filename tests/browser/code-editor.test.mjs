// "Write your Raft": from the skeleton over a failed check to a passed stage, and the own store.

import assert from "node:assert/strict";
import { test } from "node:test";

import { launch } from "./lib/browser.mjs";
import { open, until } from "./lib/cluster.mjs";
import { SOLUTION, VOTES_TWICE, check, codeBox, keptDrafts, runChecks, write } from "./lib/code-editor.mjs";
import { solutionOf } from "./lib/jobs.mjs";
import { button, press } from "./lib/lessons.mjs";
import { tool } from "./lib/page.mjs";
import { serve } from "./lib/server.mjs";

test("a learner sees why a check fails, mends it, and finds the draft again", async (t) => {
  const browser = await launch(t);
  const page = await open(browser, await serve(t), "?quiet=1");
  await tool(page, "Code");

  await runChecks(page);
  await check(page, "The first election, without").getByText("No new elections").waitFor();
  assert.equal(await page.locator(".standing.passed").count(), 0, "the skeleton passes nothing");

  await write(page, VOTES_TWICE);
  await runChecks(page);
  await check(page, "Two candidates").filter({ hasText: "failed" }).click();
  await page.locator(".sentence.broken").waitFor();
  assert.equal(await page.locator(".sightings > div").count(), 2);
  await page.locator(".sightings .quote summary").first().click();
  await page.locator(".cm-line.fact.cm-activeLine", { hasText: "RequestVoteReply: yes" }).waitFor();

  await write(page, SOLUTION);
  await page.getByText("failed before your edit").first().waitFor({ state: "attached" });
  await page.keyboard.press("Control+Enter");
  await page.getByText("Stage 1 passed.").waitFor({ timeout: 120_000 });
  await press(page, "Next stage");

  await page.reload();
  await page.getByRole("heading", { name: "Stage 2" }).waitFor();
  await button(page, "1. Elect: passed").waitFor();
  await codeBox(page).getByText("isMajority").first().waitFor();
  assert.deepEqual(await keptDrafts(page), [SOLUTION]);
  await press(page, "Close the editor");
  await until(page, ({ saved }) => saved);
  assert.deepEqual(browser.errors, []);
});

test("a learner's store keeps a typed value when its leader crashes", async (t) => {
  const browser = await launch(t);
  const page = await open(browser, await serve(t), "?speed=2#write=9");
  await press(page, "Add its skeleton");
  await codeBox(page).getByText("extends Service").waitFor();
  await write(page, solutionOf(11));
  await press(page, "11. Reads: not run");
  await press(page, "Play live");
  const ask = async (line, answer) => {
    await page.getByLabel("A request to your store").fill(line);
    await page.keyboard.press("Enter");
    await page.locator(".own-console li", { hasText: answer }).waitFor();
  };
  await ask("put x", "Type put");
  await ask("put x 8", "put x 8 → ok");
  await page.getByRole("button", { name: /^Crash peer/ }).click();
  await page.getByRole("button", { name: /^Peer \d, .*down/i }).waitFor();
  await ask("get x", "get x → 8");
  assert.deepEqual(browser.errors, []);
});
