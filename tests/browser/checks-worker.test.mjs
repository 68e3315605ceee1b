// The worker that runs a learner's or a stranger's JavaScript: its verdicts, its limits, and what the
// code can reach.

import assert from "node:assert/strict";
import { spawnSync } from "node:child_process";
import { mkdtemp, readFile, rm, writeFile } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { test } from "node:test";

import { launch } from "./lib/browser.mjs";
import { defer } from "./lib/cleanup.mjs";
import { assertSound, open } from "./lib/cluster.mjs";
import { answersTo, answersToAll, mistakeIn, notPassed, sample, solutionOf } from "./lib/jobs.mjs";
import { withBuiltPage } from "./lib/raft-sim.mjs";
import { kept } from "./lib/release.mjs";
import { serve } from "./lib/server.mjs";

const QUERY = "?seed=1&paused=1";
const peerWith = (body) => `class Peer extends Raft { onTick() {} onMessage() {}\n${body}\n}`;
const once = (code) => ({ do: "record", code, check: "first-election" });

/** The texts that peer 1 has printed. */
const printsIn = ({ run }) =>
  run.recording
    .trim()
    .split("\n")
    .map((line) => JSON.parse(line).text)
    .filter((text) => text?.startsWith("peer 1: "))
    .map((text) => text.slice("peer 1: ".length));

async function start(t, serverOptions, browserOptions) {
  const browser = await launch(t, browserOptions);
  const url = await serve(t, serverOptions);
  return { browser, url, page: await open(browser, url, QUERY) };
}

test("the page and the terminal give the same verdicts and the same recordings", async (t) => {
  const { page } = await start(t);
  const folder = await mkdtemp(join(tmpdir(), "raft-playground-script-"));
  defer(t, () => rm(folder, { recursive: true, force: true }));
  const { program, ...options } = withBuiltPage(folder);
  for (const stage of [1, 3, 5, 6]) {
    const code = solutionOf(stage - 1 || 1).replace("isFree && (", stage === 1 ? "(" : "$&");
    await writeFile(join(folder, "peer.js"), code);
    const { stdout } = spawnSync(program, ["peers", "peer.js", `--stage=${stage}`, "--json"], options);
    const { checks, failures } = JSON.parse(stdout);
    const ofStage = checks.filter((row) => row.stage === checks.at(-1).stage);
    const jobs = ofStage.map(({ check }) => ({ do: "check", code, check }));
    const answers = (await answersToAll(page, jobs)).flat();
    const verdicts = (all) => all.map(({ check, outcome }) => [check, outcome]);
    assert.deepEqual(verdicts(answers), verdicts(ofStage));
    assert.equal(answers.at(-1).run.recording, await readFile(join(folder, failures[0].recording), "utf8"));
  }
});

test("endless loops, floods, lack of memory and wrong uses of the API end at their lines", async (t) => {
  const { browser, page } = await start(t);
  const scripts = sample("errors.txt")
    .split("\n--- ")
    .slice(1)
    .map((block) => {
      const [, kind, check, body] = /^(\S+) (\S+)\r?\n(.*)$/s.exec(block);
      return { kind, check, code: body.includes("Peer") ? body : peerWith(body) };
    });
  const all = await answersToAll(
    page,
    scripts.map(({ check, code }) => ({ do: "record", check, code })),
  );
  const lineOf = (code) => code.split(/\r?\n/).findIndex((line) => line.endsWith("// here")) + 1 || null;
  assert.deepEqual(
    all.map(mistakeIn).map((mistake) => [mistake?.kind, mistake?.line]),
    scripts.map(({ kind, code }) => [kind, lineOf(code)]),
  );
  await assertSound(page, browser);
});

test("code finds nothing that leads to the network, the storage or the page", async (t) => {
  const requests = [];
  const { browser, page } = await start(t, { change: (path, answer) => (requests.push(path), answer) });
  await answersTo(page, { do: "syntax", code: "" });
  const stored = () => page.evaluate(async () => [await indexedDB.databases(), { ...localStorage }, await caches.keys()]);
  const [before, requestsBefore] = [await stored(), requests.length];

  const [answer] = await answersTo(
    page,
    once(`
      const world = (() => {}).constructor("return this")();
      console.log(world === globalThis && (0, eval)("this") === globalThis);
      const names = Object.getOwnPropertyNames(world);
      while (names.length > 0) console.log(...names.splice(0, 10));
      import("./from-the-script.js");
      ${peerWith("")}`),
  );
  const [isSameWorld, ...lines] = printsIn(answer);
  assert.equal(isSameWorld, "true");
  const LANGUAGE = new RegExp(
    "^(\\w*(Error|Array)|(Shared)?ArrayBuffer|Atomics|BigInt|Boolean|DataView|Date|(Async)?DisposableStack|Function|" +
      "Infinity|Iterator|JSON|(Weak)?(Map|Set)|Math|NaN|Number|Object|Proxy|Reflect|RegExp|String|Symbol|" +
      "(de|en)codeURI(Component)?|(un)?escape|eval|globalThis|is(Finite|NaN)|parse(Float|Int)|undefined)$",
  );
  const names = lines.join(" ").split(" ");
  assert.deepEqual(names.filter((name) => !LANGUAGE.test(name)).sort(), ["Raft", "Service", "console"]);

  const calls = ['fetch("from-the-script")', 'indexedDB.open("a")', "localStorage.a = 1", "document.title = 1"];
  const all = await answersToAll(page, calls.map(once));
  assert.deepEqual(new Set(all.map((answers) => mistakeIn(answers).kind)), new Set(["outside"]));
  assert.deepEqual(await stored(), before);
  assert.deepEqual(
    requests.slice(requestsBefore).filter((path) => !/^editor-\w+\/worker\.js$/.test(path)),
    [],
  );
  await assertSound(page, browser);
});

test("one job leaves nothing behind for the next", async (t) => {
  const { page } = await start(t);
  const code = `if (!globalThis.hasRun) console.log("first");\nglobalThis.hasRun = true;\n${peerWith("")}`;
  const all = await answersToAll(page, [once(code), once(code)]);
  assert.deepEqual(all.flat().map(printsIn), [["first"], ["first"]]);
});

test("a run is the same after scripts that have changed, filled or broken the engine", async (t) => {
  const { page } = await start(t);
  const harms = [
    "Math.floor = () => 3;",
    "for (this.kept = []; ; ) this.kept.push(new Uint8Array(1 << 20));",
    "for (;;);",
    "let deep = []; for (let i = 0; i < 1e5; i++) deep = [deep]; JSON.stringify(deep);",
  ];
  // The second run of the solution begins at the images that the first has left.
  const solution = [once(solutionOf(1)), once(solutionOf(1))];
  const all = await answersToAll(page, [...solution, ...harms.flatMap((harm) => [once(peerWith(`onTick() { ${harm} }`)), ...solution])]);
  assert.deepEqual(notPassed(all[0]), []);
  for (const answers of all.filter((_, at) => at % 3 !== 2)) assert.deepEqual(answers, all[0]);
});

test("code that is stuck inside the engine is ended, and the page draws meanwhile", async (t) => {
  const { browser, page } = await start(t);
  const job = once(peerWith("onTick() { const all = new Uint8Array(3e7); for (;;) all.reverse(); }"));
  const [mistake, frames] = await page.evaluate(async (job) => {
    const answers = [];
    (await window.raftEditor()).startRunner((text) => answers.push(JSON.parse(text))).ask(JSON.stringify(job));
    let frames = 0;
    while (answers.at(-1)?.is !== "done") {
      await new Promise(requestAnimationFrame);
      if (answers.at(-1)?.is === "running") frames += 1;
    }
    return [answers.at(-2).mistake, frames];
  }, job);
  assert.equal(mistake.kind, "stuck");
  assert.ok(frames > 2, `${frames} frames`);
  await assertSound(page, browser);
});

test("data that is too deep for the engine ends its job, and the next one runs", async (t) => {
  const { page } = await start(t);
  const [deep, next] = await answersToAll(page, [
    once(peerWith("onTick() { let deep = []; for (let i = 0; i < 1e5; i++) deep = [deep]; JSON.stringify(deep); }")),
    once(solutionOf(1)),
  ]);
  assert.match(mistakeIn(deep).kind, /^(engine|recursion)$/);
  assert.deepEqual(notPassed(next), []);
});

test("a new job cancels the one before, which gives no further answer", async (t) => {
  const { page } = await start(t);
  const answers = await page.evaluate(async (code) => {
    const { startRunner } = await window.raftEditor();
    const answers = [];
    await new Promise((resolve) => {
      const runner = startRunner((text) => {
        const { is } = JSON.parse(text);
        if (answers.push(is) === 1) runner.ask(JSON.stringify({ do: "syntax", code: "(" }));
        if (is === "done") resolve();
      });
      runner.ask(JSON.stringify({ do: "check", code, check: "random-snapshots" }));
    });
    return answers;
  }, solutionOf(8));
  assert.deepEqual(answers, ["running", "mistake", "done"]);
});

test("files that do not arrive are named, and are loaded at the next try", async (t) => {
  let lost = /^editor-/;
  const change = (path, answer) => (lost.test(path) ? { status: 404, type: "text/plain", body: "" } : answer);
  const { page } = await start(t, { change });
  const job = { do: "syntax", code: "" };
  await assert.rejects(answersTo(page, job));
  for (lost of [/quickjs\.wasm$/, /^editor-.*worker\.js$/]) {
    assert.equal(mistakeIn(await answersTo(page, job)).kind, "not_loaded");
  }
  lost = /^none$/;
  assert.deepEqual(await answersTo(page, job), []);
});

test("the editor loads on first use, and then works offline", async (t) => {
  const requests = [];
  let isOffline = false;
  const change = (path, answer) => (requests.push(path), isOffline ? { ...answer, status: 503, body: "" } : answer);
  const { browser, url, page } = await start(t, { change }, { serviceWorkers: "allow" });
  await kept(page);
  assert.deepEqual(
    requests.filter((path) => path.startsWith("editor")),
    [],
  );
  await page.evaluate(() => window.raftEditor().then(() => {}));
  await page.locator("html[data-editor-offline='']").waitFor({ state: "attached" });

  isOffline = true;
  await browser.context.setOffline(true);
  const later = await open(browser, url, QUERY);
  assert.deepEqual(notPassed(await answersTo(later, { do: "check", code: solutionOf(1), check: "first-election" })), []);
});
