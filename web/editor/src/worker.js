// The editor's worker. It joins two wasm programs: the checks, and the engine that they ask. A job
// runs to its end without a pause, so `runner.js` cancels it by ending the worker.

/// <reference path="./bundled.d.ts" />

import init, { limits, runtime, work } from "raft-checks";

import { enginesOf } from "./engine.js";

const SIGN_OF_LIFE_MS = 250;
let lastSign = -Infinity;
/** @type {Promise<ReturnType<typeof enginesOf>> | undefined} */
let ready;

/** Tells the watchdog that the student's code has returned. */
function showLife() {
  if (performance.now() - lastSign < SIGN_OF_LIFE_MS) return;
  lastSign = performance.now();
  postMessage(null);
}

/**
 * A message without a job only makes the worker ready.
 * @param {{ job?: string, checks: WebAssembly.Module, quickjs: WebAssembly.Module }} message
 */
async function doJob({ job, checks, quickjs }) {
  ready ??= init({ module_or_path: checks }).then(() => enginesOf(quickjs, runtime(), JSON.parse(limits())));
  const engines = await ready;
  if (job === undefined) return;
  // This starts the watchdog.
  postMessage(null);
  work(job, {
    startEngine() {
      const engine = engines.start();
      return { ask: (/** @type {Uint8Array} */ line) => (showLife(), engine.ask(line)) };
    },
    answer: (/** @type {string} */ answer) => postMessage(answer),
  });
  engines.end();
}

// `reportError` fires the `error` event on the page's `Worker` object.
addEventListener("message", ({ data }) => doJob(data).catch(reportError));
