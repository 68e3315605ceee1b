// The watchdog of the editor's runner alone, with a worker and a clock of the test's own.

import assert from "node:assert/strict";
import { test } from "node:test";

import { startRunner } from "../../web/editor/src/runner.js";

/** The smallest valid wasm module. */
const EMPTY_MODULE = new Uint8Array([0, 0x61, 0x73, 0x6d, 1, 0, 0, 0]);

/** Starts a job, and resolves once its worker has it. */
async function startJob(t) {
  t.mock.method(globalThis, "fetch", async () => new Response(EMPTY_MODULE));
  let watch;
  t.mock.method(globalThis, "setInterval", (call) => ((watch = call), 1));
  const answers = [];
  const worker = { isEnded: false, terminate: () => (worker.isEnded = true) };
  globalThis.raftEditorWorker = () => worker;
  await new Promise((resolve) => {
    worker.postMessage = resolve;
    startRunner((text) => answers.push(JSON.parse(text))).ask("{}");
  });
  const showLife = () => worker.onmessage?.({ data: null });
  showLife();
  const waitSeconds = (seconds) => Array.from({ length: 2 * seconds }, watch);
  return { worker, showLife, waitSeconds, kinds: () => answers.map(({ is, mistake }) => mistake?.kind ?? is) };
}

test("a worker that is silent for more than five seconds is ended", async (t) => {
  const { worker, waitSeconds, kinds } = await startJob(t);
  waitSeconds(5);
  assert.deepEqual([worker.isEnded, kinds()], [false, []]);
  waitSeconds(1);
  assert.deepEqual([worker.isEnded, kinds()], [true, ["stuck", "done"]]);
});

test("a worker that is slow but never silent is ended after ten minutes", async (t) => {
  const { worker, showLife, waitSeconds, kinds } = await startJob(t);
  for (let seconds = 0; seconds < 600; seconds += 4) {
    waitSeconds(4);
    showLife();
  }
  assert.deepEqual(kinds(), []);
  waitSeconds(1);
  assert.deepEqual([worker.isEnded, kinds()], [true, ["too_slow", "done"]]);
});
