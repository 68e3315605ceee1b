// The inside of a recorded peer: a raftstore's finding opens there, and other recordings show what they have.

import assert from "node:assert/strict";
import { test } from "node:test";

import { axeFaults, installAxe } from "./lib/axe.mjs";
import { launch } from "./lib/browser.mjs";
import { open } from "./lib/cluster.mjs";
import { layoutFaults } from "./lib/layout.mjs";
import { button, press } from "./lib/lessons.mjs";
import { QUIET, context, panel, selectPeer } from "./lib/page.mjs";
import { drop, recording, shown } from "./lib/recordings.mjs";
import { serve } from "./lib/server.mjs";
import { variants } from "./lib/variants.mjs";

const FACTS = "Store 5 acknowledges <b>entry 6</b>.";
const SEND = { is: "send", messages: [["MsgAppendResponse", 2]], source: "kv/raftstore/peer_msg_handler.go:138" };
const PERSIST = { is: "persist", entries: [6, 6], disk: [6, 2, 5, 6, 5, 5] };

/** Store 5 gets entry 6, and handles it in these phases. Its `SEND` violates a rule. */
const raftstore = (phases) =>
  [
    { recording: 1, made_by: "TinyKV", test: "TestBasic2B", region: 1 },
    { at: 10, peer: 2, do: "send", id: 1, to: 5, type: "MsgAppend", term: 6, index: 5, entries: 1 },
    { at: 20, peer: 5, do: "receive", id: 1 },
    { at: 20, peer: 5, do: "log", after: 5, entries: [[6, "put a=1"]] },
    { at: 30, do: "note", kind: "sent_before_saved", text: FACTS, about: { peer: 5, ready: 3, phase: phases.indexOf(SEND) } },
    { at: 40, peer: 2, do: "timeout" },
    { at: 40, peer: 5, do: "ready", recording: 1, counted: false, number: 3, inputs: 1, disk: [6, 2, 5, 5, 5, 5], phases },
  ].map((line) => `${JSON.stringify(line)}\n`).join("");

async function opened(t, text, options) {
  const page = await open(await launch(t, { bypassCSP: true, ...options }), await serve(t), `?${QUIET}`);
  await drop(page, { "run.jsonl": text });
  return page;
}

const isInside = (page, peer) => page.getByRole("heading", { name: `Inside peer ${peer}` }).waitFor();
const phases = (page, which = "") => page.locator(`.recorded-phases ${which} b`).allTextContents();
const diskHas = (page, text) => page.locator(".inside-disk").getByText(text).waitFor();

for (const [width, height, touch] of variants([[1280, 600, false], [390, 664, true]])) {
  test(`a finding opens inside its peer, with the wrong phase marked, at ${width} px`, async (t) => {
    const page = await opened(t, raftstore([SEND, PERSIST, { is: "advance" }]), { viewport: { width, height }, hasTouch: touch });
    await isInside(page, 5);
    assert.deepEqual(await phases(page), ["Send", "Persist", "Advance"]);
    assert.deepEqual(await phases(page, ".wrong"), ["Send"]);
    assert.match(await page.locator(".came-in").innerText(), /from peer 2/);
    await panel(page).getByText(FACTS).waitFor();
    await diskHas(page, "last 5");
    await installAxe(page);
    assert.deepEqual([await axeFaults(page), await layoutFaults(page, { touch })], [[], []]);

    await page.getByRole("button", { name: /^Persist/ }).press("Enter");
    await diskHas(page, "last 6");
    assert.equal(await button(page, "Crash here").count(), 0);

    await press(page, "Whole verdict");
    await context(page).getByText(FACTS).waitFor();
    await context(page).locator("button.main").click();
    await isInside(page, 5);
    assert.deepEqual(await phases(page, ".wrong"), ["Send"]);
  });
}

test("a long Ready is folded around its wrong phase", async (t) => {
  const answers = Array.from({ length: 20 }, (_, index) => ({ is: "answer", index }));
  const page = await opened(t, raftstore([...answers, SEND, ...answers.slice(0, 4), PERSIST]));
  await button(page, "16 earlier").waitFor();
  assert.deepEqual(await phases(page, ".wrong"), ["Send"]);
  await press(page, "2 later");
  await page.getByRole("button", { name: /^Persist/ }).waitFor();
});

test("a recording without Readys shows what a peer did after its last input", async (t) => {
  const page = await opened(t, recording("TestAgree", { broken: true }));
  await shown(page, "TestAgree");
  await selectPeer(page, 0);
  await press(page, "Look inside");
  await isInside(page, 0);
  await page.getByRole("heading", { name: "Then it" }).waitFor();
  await diskHas(page, "not recorded");
  assert.ok((await page.locator(".inside-memory .cell").count()) > 0);
  await selectPeer(page, 1);
  await isInside(page, 1);
});
