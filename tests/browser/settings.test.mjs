// A running cluster gets another peer and other settings, and keeps them.

import assert from "node:assert/strict";
import { test } from "node:test";

import { launch } from "./lib/browser.mjs";
import { assertSound, leader, open, state, until, values } from "./lib/cluster.mjs";
import { context, more, panel, selectPeer, toolbar } from "./lib/page.mjs";
import { QUERY, button, press, put, saved } from "./lib/saved.mjs";
import { serve } from "./lib/server.mjs";

const commands = (page) => page.evaluate(() => window.raft.scenario().commands.map(({ command }) => command));

test("a new peer and new settings keep the keys, and outlive a reload in the middle of the join", async (t) => {
  const browser = await launch(t);
  const page = await open(browser, await serve(t), QUERY);
  await leader(page);
  await put(page, "mine", "1");
  await page.evaluate(() => window.raft.pause());
  await more(page, "Settings");
  const timeout = panel(page).getByRole("textbox", { name: "Election timeout" });
  const before = await timeout.inputValue();
  await timeout.fill("10");
  await timeout.press("Enter");
  await panel(page).getByText(/^Not applied/).waitFor();
  await timeout.fill("900");
  await timeout.press("Enter");
  await page.locator(".stage").getByText("Election timeout = 900 ms to 1800 ms").first().waitFor();
  await panel(page).getByRole("switch", { name: "Pre-vote" }).click();
  await button(page, "Add a peer").dblclick();
  await page.getByText("6 peers").or(page.getByText("Peer 6 is being added.")).first().waitFor();
  const given = (await commands(page)).slice(-3);
  assert.deepEqual(given.map((it) => Object.keys(it)[0]), ["configure", "configure", "add_peer"]);
  await until(page, ({ saved }) => saved);

  await page.reload();
  await saved(page).waitFor();
  await page.locator(".run").getByRole("button", { name: /^6 peers/ }).click();
  await until(page, ({ peers }) => peers.length === 6 && peers[5].applied > 0);
  assert.deepEqual(values(await state(page), "mine"), Array(6).fill("1"));
  assert.equal(await timeout.inputValue(), "900");
  assert.ok(await panel(page).getByRole("switch", { name: "Pre-vote" }).isChecked());
  await toolbar(page, "New run");
  await press(page, /^More settings/);
  assert.equal(await page.getByRole("dialog").getByRole("textbox", { name: "Election timeout" }).inputValue(), before);
  await assertSound(page, browser);
});

test("a rewind to before a peer was added ends its selection", async (t) => {
  const browser = await launch(t);
  const page = await open(browser, await serve(t), `${QUERY}&memory=1`);
  await leader(page);
  await press(page, "Add a peer");
  await until(page, ({ peers }) => peers[5]?.applied > 0);
  await page.evaluate(() => window.raft.pause());
  await selectPeer(page, 6);
  await context(page).getByRole("heading", { name: /^Peer 6/ }).waitFor();
  await page.getByRole("slider").press("Home");
  await until(page, ({ peers }) => peers.length === 5);
  await context(page).getByRole("heading", { name: /^Peer 6/ }).waitFor({ state: "detached" });
  await page.getByRole("slider").press("End");
  await until(page, ({ peers }) => peers.length === 6);
  assert.equal(await page.getByRole("button", { name: /^Peer 6,/ }).getAttribute("aria-pressed"), "false");
  await assertSound(page, browser);
});

test("on a phone, a tap on the name of a setting flips its switch", async (t) => {
  const browser = await launch(t, { viewport: { width: 375, height: 667 }, hasTouch: true, isMobile: true });
  const page = await open(browser, await serve(t), QUERY);
  await more(page, "Settings");
  const preVote = panel(page).getByRole("switch", { name: "Pre-vote" });
  const before = await preVote.isChecked();
  await panel(page).locator("label", { hasText: /^Pre-vote$/ }).tap();
  await preVote.and(panel(page).getByRole("switch", { checked: !before })).waitFor();
});
