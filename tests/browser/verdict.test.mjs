// A failed test without a broken safety rule opens at "Why it stalled", with the user's lines as text.

import assert from "node:assert/strict";
import { test } from "node:test";

import { launch } from "./lib/browser.mjs";
import { open, until } from "./lib/cluster.mjs";
import { QUIET } from "./lib/page.mjs";
import { drop, recording, shown } from "./lib/recordings.mjs";
import { serve } from "./lib/server.mjs";

const FIRST_REFUSAL_US = 1_005_000;

/** Peer 2 misses entry 2, and then refuses the append after it once a second. */
function stalled() {
  const lines = [
    { recording: 1, package: "raft", quotes: { "raft.go:6": "before()", "raft.go:7": "\treply.Note = \"<b>no</b>\"" } },
    { at: 200_000, peer: 0, do: "propose", command: "y" },
    { at: 200_000, peer: 0, do: "log", after: 1, entries: [[1, "y"]] },
  ];
  for (let id = 100; id < 900; id += 100) {
    const at = id * 10_000;
    const refusal = { type: "append_response", answers: id, reject: true, source: "raft.go:7 AppendEntries" };
    lines.push(
      { at, peer: 0, do: "send", id, to: 2, type: "append", term: 1, index: 2, log_term: 1, entries: 0 },
      { at: at + 5_000, peer: 2, do: "receive", id },
      { at: at + 5_000, peer: 2, do: "send", id: id + 1, to: 0, ...refusal },
    );
  }
  lines.push({ at: 9_000_000, do: "end", passed: false, text: "one(104) failed to reach agreement" });
  return recording("TestRejoin", { writes: 1 }) + lines.map((line) => `${JSON.stringify(line)}\n`).join("");
}

test("a stalled run says why, quotes a line, and leads to the first refusal", async (t) => {
  const page = await open(await launch(t), await serve(t), `?${QUIET}`);
  const button = (name) => page.getByRole("button", { name });
  await drop(page, { "run.jsonl": stalled() });
  await shown(page, "TestRejoin");
  await button("Stalled").waitFor();
  await page.getByText(/No safety.* peer 2 never caught/).waitFor();
  assert.match(await page.locator(".covered").innerText(), /Package raft\..*0 snapshots taken.*I13: no snapshots/s);

  const refused = button(/AppendEntries .*rejected 8 times/);
  assert.equal(await refused.getAttribute("aria-pressed"), "true");
  await page.getByText('reply.Note = "<b>no</b>"').first().click();
  await page.locator(".quote pre").getByText("before()").waitFor();

  const ticks = await page.locator(".stall .chosen rect").evaluateAll((all) => all.map((it) => it.getBoundingClientRect().x));
  assert.equal(new Set(ticks).size, 8, "each refusal has its own place on the time axis");

  await refused.press("ArrowUp");
  await page.locator(".stall-lens").getByText(/Peer 0 was .*leader/).waitFor();
  await page.keyboard.press("ArrowDown");
  await page.locator(".stall-lens").getByText(/beyond the end/).waitFor();
  await page.keyboard.press("Enter");
  await until(page, (now, us) => now.now_us === us, FIRST_REFUSAL_US);
});

test("a failed test of a node has its finding as the headline", async (t) => {
  const page = await open(await launch(t), await serve(t), `?${QUIET}`);
  const text = 'the rule "<b>300</b> in all" is broken';
  const [header, ...events] = recording("bank", { writes: 1 }).trim().split("\n").map((line) => JSON.parse(line));
  const lines = [
    { ...header, made_by: "raft-node", fails_elsewhere: true },
    ...events,
    { at: 9_000_000, do: "end", passed: false, text },
  ];
  await drop(page, { "run.jsonl": lines.map((line) => `${JSON.stringify(line)}\n`).join("") });
  await shown(page, "bank");
  await page.getByRole("heading", { name: text }).waitFor();
});
