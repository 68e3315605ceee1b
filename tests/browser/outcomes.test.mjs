// The outcomes of the user's last gesture stay listed, and lead to their moments.

import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import { test } from "node:test";

import { launch } from "./lib/browser.mjs";
import { open, state } from "./lib/cluster.mjs";
import { serve } from "./lib/server.mjs";

const scenario = JSON.parse(readFileSync(new URL("../samples/0.5.0/refused-write.json", import.meta.url)));

test("a lost write is listed first, and a row pauses at its moment without losing the list", async (t) => {
  const page = await open(await launch(t), await serve(t), "?seed=7&paused=1");
  await page.evaluate((scenario) => window.raft.open({ scenario, moment: { at_us: 2_000_000 } }), scenario);
  const rows = page.getByRole("list", { name: "Since you healed the network" }).getByRole("button");
  await page.locator(".outcomes.brief").getByText("Your write is lost.").waitFor();
  assert.equal(await rows.count(), 1, "a pause leaves room for the messages");
  await page.evaluate(() => window.raft.play());
  await rows.nth(3).waitFor();
  const listed = await rows.allInnerTexts();

  await rows.nth(1).press("Enter");
  await page.locator(".outcomes [aria-current]").waitFor();
  const { running, now_us } = await state(page);
  assert.ok(!running && now_us > 1_300_000 && now_us < 2_000_000, `${now_us}`);
  assert.deepEqual(await rows.allInnerTexts(), listed);

  await rows.first().click();
  await page.locator(".phase-answer").getByText("StaleCommand").waitFor();
  await page.keyboard.press("ArrowLeft");
  await page.getByRole("button", { name: "Back", exact: true }).click();
  await rows.nth(3).waitFor();
  assert.deepEqual(await rows.allInnerTexts(), listed);
});
