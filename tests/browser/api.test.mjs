// What `window.raft` takes, gives back and refuses.

import assert from "node:assert/strict";
import { readFile } from "node:fs/promises";
import { test } from "node:test";

import { launch } from "./lib/browser.mjs";
import { assertSound, open, until } from "./lib/cluster.mjs";
import { serve } from "./lib/server.mjs";

const SEED = "12345678901234567891";

async function paused(t, query = "?seed=1&paused=1") {
  const browser = await launch(t);
  return { browser, page: await open(browser, await serve(t), query) };
}

test("each call that the manual shows is there", async (t) => {
  const manual = await readFile(new URL("../../docs/api.md", import.meta.url), "utf8");
  const shown = new Set(Array.from(manual.matchAll(/\braft\.(\w+)\(/g), ([, name]) => name));
  const { page } = await paused(t);
  assert.deepEqual(new Set(await page.evaluate(() => Object.keys(window.raft))), shown);
});

test("a seed of 64 bits keeps its digits on every way", async (t) => {
  const { browser, page } = await paused(t, `?seed=${SEED}&paused=1`);
  const digest = await page.evaluate(() => window.raft.digest());
  const given = await page.evaluate(() => [
    window.raft.seed(),
    window.raft.state().seed,
    window.raft.scenario().seed,
  ]);
  assert.deepEqual(given, [SEED, SEED, SEED]);

  const ways = {
    "what scenario() returns": () => ({ scenario: window.raft.scenario() }),
    "a BigInt": (seed) => ({ scenario: { ...window.raft.scenario(), seed: BigInt(seed) } }),
    "a string": (seed) => ({ scenario: { ...window.raft.scenario(), seed } }),
    "a link": () => window.raft.link(),
    "an address": () => `${location.href.split("#")[0]}#${window.raft.link()}`,
  };
  for (const [way, shared] of Object.entries(ways)) {
    await page.evaluate(`window.raft.open((${shared})("${SEED}"))`);
    assert.equal(await page.evaluate(() => window.raft.seed()), SEED, way);
    assert.equal(await page.evaluate(() => window.raft.digest()), digest, way);
  }
  const [text, big, rounded] = await page.evaluate(
    (seed) =>
      Promise.all(
        [seed, BigInt(seed), BigInt(Number(seed))].map((seed) =>
          window.raft.background({ digest: { seed, ms: 100 } }),
        ),
      ),
    SEED,
  );
  assert.deepEqual(text, big);
  assert.notDeepEqual(text, rounded);
  await assertSound(page, browser);
});

test("a seed that a number holds stays a number", async (t) => {
  const { browser, page } = await paused(t, "?seed=9007199254740991&paused=1");
  assert.equal(await page.evaluate(() => window.raft.scenario().seed), Number.MAX_SAFE_INTEGER);
  await assertSound(page, browser);
});

test("whole numbers come as numbers, as BigInts and as digits", async (t) => {
  const { browser, page } = await paused(t);
  const handled = await page.evaluate(() => [5, 5n, "5"].map((events) => window.raft.step(events)));
  assert.deepEqual(handled, [5, 5, 5]);
  await page.evaluate(() => {
    window.raft.crash("2");
    window.raft.crash(3n);
    window.raft.apply({ restart: { peer: 3n } });
    window.raft.partition([[1n, 2]]);
    window.raft.goTo(0.5);
  });
  await page.evaluate(() => window.raft.play());
  await until(page, ({ now_us }) => now_us > 0);
  await assertSound(page, browser);
});

test("arguments of the wrong kind are refused by name, and nothing happens", async (t) => {
  const { browser, page } = await paused(t);
  const calls = {
    "raft.scan(5)": /raft\.scan: .*\bstart\b.*string/,
    "raft.scan('a', {})": /raft\.scan: .*\bend\b.*string/,
    "raft.scan('a', 'b', 1.5e300)": /raft\.scan: .*\bpeer\b/,
    "raft.get()": /raft\.get: .*\bkey\b.*string/,
    "raft.put('k', 1)": /raft\.put: .*\bvalue\b.*string/,
    "raft.put('k', 'v', 'two')": /raft\.put: .*\bpeer\b/,
    "raft.delete(null)": /raft\.delete: .*\bkey\b.*string/,
    "raft.crash()": /raft\.crash\(id\)/,
    "raft.crash(-1)": /raft\.crash\(id\)/,
    "raft.restart({})": /raft\.restart\(id\)/,
    "raft.partition(1)": /raft\.partition\(groups\)/,
    "raft.partition([1, 2])": /raft\.partition\(groups\)/,
    "raft.apply()": /raft\.apply\(command\)/,
    "raft.apply({ dance: {} })": /raft\.apply\(command\): unknown variant `dance`/,
    "raft.step(NaN)": /raft\.step\(events\)/,
    "raft.step(-1)": /raft\.step\(events\)/,
    "raft.step(1e12)": /raft\.step\(events\): .*\b10000000\b/,
    "raft.back('x')": /raft\.back\(events\)/,
    "raft.goTo()": /raft\.goTo\(at_us\)/,
    "raft.goTo(2 ** 53)": /raft\.goTo\(at_us\): 9007199254740992 is above 2\^53 - 1/,
    "raft.speed('fast')": /raft\.speed\(factor\)/,
    "raft.events([])": /raft\.events\(count\)/,
    "raft.open()": /raft\.open\(shared\)/,
    "raft.open(5)": /raft\.open\(shared\)/,
    "raft.open({ scenario: { ...raft.scenario(), seed: 2 ** 60 } })": /raft\.open\(shared\): seed .*2\^53 - 1/,
    "raft.background({ digest: { seed: 2 ** 60, ms: 1 } })": /raft\.background\(task\): seed is above/,
  };
  const before = await page.evaluate(() => JSON.stringify(window.raft.state()));
  for (const [call, expected] of Object.entries(calls)) {
    const outcome = await page.evaluate(`(() => { try { ${call}; return "done" } catch (error) { return String(error) } })()`);
    assert.match(outcome, expected, call);
  }
  const nested = await page.evaluate(() => {
    const task = {};
    task.judge = task;
    try {
      window.raft.background(task);
    } catch (error) {
      return String(error);
    }
  });
  assert.match(nested, /nested too deeply/);
  assert.equal(await page.evaluate(() => JSON.stringify(window.raft.state())), before);
  await assertSound(page, browser);
});

test("a write with sessions resolves to its own answer, not to that of the session's opening", async (t) => {
  const { browser, page } = await paused(t);
  await page.evaluate(() => {
    const scenario = window.raft.scenario();
    window.raft.open({ scenario: { ...scenario, settings: { ...scenario.settings, sessions: true } } });
    window.raft.speed(16);
    window.raft.play();
  });
  await until(page, ({ peers }) => peers.some(({ role }) => role === "leader"));
  assert.equal(await page.evaluate(() => window.raft.put("k", "v")), "ok");
  assert.deepEqual(await page.evaluate(() => window.raft.get("k")), { value: "v" });
  await assertSound(page, browser);
});

/**
 * The names in the first column of the manual's tables, from a heading to the next one. Of a call such as
 * `raft.step(n = 1)`, only `step`.
 *
 * @param {string} manual
 * @param {string} heading
 * @returns {string[]}
 */
function listed(manual, heading) {
  const section = manual.split(`\n${heading}\n`)[1].split("\n#")[0];
  const cells = section.match(/^\| `[^|]*/gm) ?? [];
  return cells.flatMap((cell) => [...cell.matchAll(/`(?:raft\.)?(\w+)[^`]*`/g)].map(([, name]) => name));
}

test("the manual lists every call, and every field of the results", async (t) => {
  const manual = await readFile(new URL("../../docs/api.md", import.meta.url), "utf8");
  const { browser, page } = await paused(t);
  const sections = await page.evaluate(async () => {
    const { raft } = window;
    raft.step(100);
    const { judged } = await raft.background({ judge: raft.scenario() });
    return {
      "## Calls": Object.keys(raft),
      "## The state": Object.keys(raft.state()),
      "### A peer": Object.keys(raft.state().peers[0]),
      "## An event": Object.keys(raft.events()[0]),
      "## Frame times": Object.keys(raft.frames()),
      "### A verdict": Object.keys(judged),
    };
  });
  for (const [heading, names] of Object.entries(sections)) {
    assert.deepEqual(listed(manual, heading).sort(), names.sort(), heading);
  }
  await assertSound(page, browser);
});
