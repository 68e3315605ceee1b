// The editor's runner alone, with a worker and a clock of the test's own.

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

/** A runner whose workers note their jobs. `posted` resolves at the next message. */
function runnerWithWorkers(t) {
  t.mock.method(globalThis, "fetch", async () => new Response(EMPTY_MODULE));
  const [workers, answers] = [[], []];
  let tell;
  globalThis.raftEditorWorker = () => {
    const worker = { jobs: [], terminate() {}, postMessage: ({ job }) => tell(worker.jobs.push(job)) };
    workers.push(worker);
    return worker;
  };
  const posted = () => new Promise((resolve) => (tell = resolve));
  return { runner: startRunner((text) => answers.push(text)), workers, answers, posted };
}

test("a job gets the worker that was warmed up", async (t) => {
  const { runner, workers, posted } = runnerWithWorkers(t);
  runner.warmUp();
  await posted();
  runner.warmUp();
  await Promise.all([posted(), runner.ask("{}")]);
  assert.deepEqual(workers.map(({ jobs }) => jobs), [[undefined, "{}"]]);
});

test("a stop ends a warm-up that has no worker yet", async (t) => {
  const { runner, workers, posted } = runnerWithWorkers(t);
  runner.warmUp();
  runner.stop();
  await Promise.all([posted(), runner.ask("{}")]);
  assert.deepEqual(workers.map(({ jobs }) => jobs), [["{}"]]);
});

test("a warm-up that fails says nothing, and the job gets a new worker", async (t) => {
  const { runner, workers, answers, posted } = runnerWithWorkers(t);
  runner.warmUp();
  await posted();
  workers[0].onerror({ preventDefault() {} });
  await Promise.all([posted(), runner.ask("{}")]);
  assert.deepEqual([workers.map(({ jobs }) => jobs), answers], [[[undefined], ["{}"]], []]);
});
