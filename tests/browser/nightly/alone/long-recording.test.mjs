// A recording of 500,000 events opens, and every moment of it can be reached. The test reports the times.

import assert from "node:assert/strict";
import { writeFile } from "node:fs/promises";
import { join } from "node:path";
import { test } from "node:test";

import { launch, temporaryProfile } from "../../lib/browser.mjs";
import { open } from "../../lib/cluster.mjs";
import { EVENTS_PER_WRITE, choose, recording } from "../../lib/recordings.mjs";
import { serve } from "../../lib/server.mjs";

const WRITES = Math.ceil(500_000 / EVENTS_PER_WRITE);
const JUMPS = 20;

test("500,000 events open and scrub", async (t) => {
  const file = join(await temporaryProfile(t), "long.jsonl");
  await writeFile(file, recording("TestLong", { writes: WRITES }));
  const browser = await launch(t);
  const page = await open(browser, await serve(t), "?paused=1");
  page.setDefaultTimeout(300_000);

  const began = performance.now();
  await choose(page, file);
  await page.waitForURL(/recording=/);
  t.diagnostic(`opened in ${((performance.now() - began) / 1000).toFixed(1)} s; the goal is 10 s`);
  // The whole state has three long logs, which would take seconds to leave the browser.
  const { head_us, notices } = await page.evaluate(() => ({ ...window.raft.state(), peers: [] }));
  assert.deepEqual([head_us, notices], [WRITES * 100_000 + 30_000, []]);

  const times = [];
  for (let jump = 1; jump <= JUMPS; jump += 1) {
    const index = 1 + ((jump * 11_239) % WRITES);
    const took = await page.evaluate(async (us) => {
      const began = performance.now();
      window.raft.goTo(us);
      await new Promise(requestAnimationFrame);
      return Math.round(performance.now() - began);
    }, index * 100_000 + 30_000);
    times.push(took);
    assert.equal(await page.evaluate(() => window.raft.state().peers[2].committed), index);
  }
  times.sort((a, b) => a - b);
  t.diagnostic(`a jump with its frame: median ${times[JUMPS / 2]} ms, longest ${times.at(-1)} ms`);
  assert.deepEqual(browser.errors, []);
});
