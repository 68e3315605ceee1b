// The event log: it tells who decided what, and why.

import assert from "node:assert/strict";
import { test } from "node:test";

import { launch } from "../lib/browser.mjs";
import { PATIENCE_MS, assertSound, leader, open, until } from "../lib/cluster.mjs";
import { QUIET, tool } from "../lib/page.mjs";
import { serve } from "../lib/server.mjs";

async function start(t, query = `?memory=1&paused=1&${QUIET}`) {
  const browser = await launch(t);
  const page = await open(browser, await serve(t), query);
  await tool(page, "Events");
  return { browser, page };
}

/**
 * Steps until a peer leads and has sent heartbeats, and resolves to its id. A run that plays would
 * forget the details of the election while a busy machine gets to the test's next line.
 */
async function elect(page) {
  await page.evaluate(() => {
    while (!window.raft.state().peers.some((peer) => peer.up && peer.role === "leader")) window.raft.step();
    window.raft.step(200);
  });
  return leader(page);
}

const lines = (page) => page.getByRole("list", { name: "Events, latest first" }).locator("li");

test("the end of a leader and the election after it are told with their reasons", async (t) => {
  const { browser, page } = await start(t);
  const old = await elect(page);
  await page.evaluate((id) => window.raft.crash(id), old);
  await elect(page);
  const told = (text) => lines(page).filter({ hasText: text }).first().waitFor({ timeout: PATIENCE_MS });
  await told(`The leader, peer ${old}, crashed`);
  await told(/Peer \d starts term \d+ .*votes/);
  await told(/Peer \d leads term \d+ .*votes.* peers \d, \d and \d/);
  // No raw pairs of numbers at first sight.
  assert.doesNotMatch((await lines(page).allInnerTexts()).join("\n"), /\(\d+,\d+\)/);
  // Who knows etcd's log finds it in the same line.
  const vote = lines(page).filter({ hasText: / votes for / }).first();
  assert.match(await vote.getAttribute("title"), /cast MsgVote for \d/);
  await vote.getByRole("button").click();
  const why = page.locator(".why-lens");
  await why.getByText("is as new as").waitFor();
  for (const log of await why.locator("figure").allInnerTexts()) assert.match(log, /^Log of peer \d/);
  await why.getByText(/one candidate per term/).waitFor();
  const causes = why.getByRole("list", { name: "What led to it" });
  assert.match(await causes.innerText(), /^You crashed peer \d\s+peer \d timed out\s+peer \d asked for votes$/);
  // A cause is explained in its turn, and one more click leads to its moment.
  await causes.getByRole("button", { name: `You crashed peer ${old}` }).click();
  await lines(page).filter({ has: page.locator("[aria-pressed=true]") }).getByText("crashed").waitFor();
  await why.getByRole("button", { name: /^Go to \d/ }).click();
  await until(page, ({ peers }, dead) => peers.every((peer) => peer.id === dead || peer.role !== "leader"), old);
  await assertSound(page, browser);
});

test("the list shows what matters, a topic, or every message, and the lines of a peer", async (t) => {
  const { browser, page } = await start(t);
  const leading = await elect(page);
  const heartbeats = lines(page).filter({ hasText: "eartbeat" });
  assert.equal(await heartbeats.count(), 0);
  const filter = (name) => page.getByRole("radio", { name }).click();
  await filter("Elections");
  await lines(page).filter({ hasText: /Peer \d .*\d of 5 votes: a majority/ }).first().waitFor();
  await filter("Every message");
  await heartbeats.first().waitFor();
  await filter("Elections");
  await page.getByLabel("Events of").selectOption({ label: "Peer 2" });
  const shown = await lines(page).allInnerTexts();
  assert.ok(shown.length > 0 && shown.every((line) => /2/.test(line)), shown.join("\n"));
  await page.getByLabel("Events of").selectOption({ label: "All peers" });
  // What is selected comes to the front; the events are one click away.
  await page.keyboard.press(String(leading));
  await tool(page, "Events");
  await page.locator(".event-rows li.mine").first().waitFor();
  const mine = await page.locator(".event-rows li.mine").allInnerTexts();
  assert.ok(mine.some((line) => line.includes(`Peer ${leading} leads term`)), mine.join("\n"));
  assert.ok(mine.length < (await lines(page).count()), "those of others are not marked");
  await assertSound(page, browser);
});

test("arrows explain line after line, and Enter goes to the moment", async (t) => {
  const { browser, page } = await start(t);
  await elect(page);
  const rows = lines(page).getByRole("button");
  await rows.first().focus();
  await page.keyboard.press("ArrowDown");
  await page.keyboard.press("ArrowDown");
  const third = page.locator(".event-rows li:nth-child(3) [aria-pressed=true]");
  await third.waitFor();
  await page.locator(".why-lens").getByText("Why?").waitFor();
  const event = Number((await third.getAttribute("data-row")).split(" ")[1]);
  await page.keyboard.press("Enter");
  await until(page, ({ events_handled: handled }, there) => handled === there, event);
  await assertSound(page, browser);
});

test("window.raft.events gives the same lines", async (t) => {
  const { browser, page } = await start(t, "?seed=7&paused=1");
  const events = await page.evaluate(() => {
    while (!window.raft.state().peers.some((peer) => peer.role === "leader")) window.raft.step();
    return window.raft.events(400);
  });
  const vote = events.find((event) => / votes for /.test(event.text));
  assert.equal(typeof vote.number, "number");
  assert.match(vote.etcd, /cast MsgVote/);
  assert.equal(vote.detail, false);
  assert.ok(events.every((event, at) => at === 0 || event.number < events[at - 1].number));
  await assert.rejects(page.evaluate(() => window.raft.events("all")), /takes a whole number/);
  await assertSound(page, browser);
});
