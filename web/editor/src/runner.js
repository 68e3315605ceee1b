// Gives jobs to the worker, and ends it if a job is cancelled or stuck. Jobs and answers are JSON:
// see `sim/checker/src/driver/stages/job.rs`.

/// <reference path="./bundled.d.ts" />
/* global raftEditorWorker */

// The engine's fuel does not count the time inside a built-in function such as `sort`. So the
// watchdog ends a worker that is silent for five seconds. It adds up short waits, so that the time
// of a suspended computer does not count.
const WATCH_EVERY_MS = 500;
const SILENT_WATCHES_MAX = 10;
/** Ten minutes for a job whose code is slow but never silent. The longest check of a correct Raft needs less than one. */
const WATCHES_MAX = 1_200;

const DONE = '{"is":"done"}';
const TEXTS = {
  stuck: {
    en: "Your code did not return for seconds, and was stopped. Look for a loop around a slow call, such as sorting or copying a huge array.",
    zh: "你的代码连续数秒没有返回，已被终止。请查找包含耗时调用的循环，例如对巨大的数组排序或复制。",
  },
  too_slow: {
    en: "Your code has run for ten minutes, and was stopped. Does each handler do something slow, such as sorting or copying a huge array?",
    zh: "你的代码已运行了十分钟，已被终止。是否每次处理都在做很耗时的事，例如对巨大的数组排序或复制？",
  },
  not_loaded: {
    en: "The checks could not be loaded or have stopped. That is no fault of your code. Try again when you are online, or reload the page.",
    zh: "检查程序未能加载或已停止，这与你的代码无关。请在联网时重试，或重新加载页面。",
  },
};

/** @type {Promise<WebAssembly.Module[]> | undefined} */
let modules;

/** @param {string} name */
async function compile(name) {
  const response = await fetch(new URL(name, import.meta.url));
  if (!response.ok) throw new Error(`${response.status} for ${response.url}`);
  return WebAssembly.compile(await response.arrayBuffer());
}

/** Compiles both programs once, so that a new worker starts quickly. */
function compiled() {
  modules ??= Promise.all(["checks.wasm", "quickjs.wasm"].map(compile));
  modules.catch(() => (modules = undefined));
  return modules;
}

/**
 * A runner does one job at a time. `ask` and `stop` cancel the job before, which gives no further
 * answer then.
 * @param {(answer: string) => void} onAnswer
 */
export function startRunner(onAnswer) {
  /** @type {Worker | undefined} */
  let worker;
  /** @type {{ silence: number, age: number, watchdog?: ReturnType<typeof setInterval> } | undefined} */
  let running;
  let stops = 0;

  function finish() {
    clearInterval(running?.watchdog);
    running = undefined;
  }

  function stop() {
    stops += 1;
    finish();
    if (!worker) return;
    worker.onmessage = worker.onerror = null;
    worker.terminate();
    worker = undefined;
  }

  /** @param {keyof typeof TEXTS} kind */
  function fail(kind) {
    stop();
    // Still running, until the listener has seen the mistake: it may ask or stop.
    const failed = (running = { silence: 0, age: 0 });
    onAnswer(JSON.stringify({ is: "mistake", mistake: { kind, text: TEXTS[kind] } }));
    if (running === failed) receive(DONE);
  }

  /** @param {string | null} answer `null` only says that the worker gets on. */
  function receive(answer) {
    if (!running) return;
    running.silence = 0;
    running.watchdog ??= answer === DONE ? undefined : setInterval(watch, WATCH_EVERY_MS);
    if (answer === DONE) finish();
    if (answer !== null) onAnswer(answer);
  }

  function watch() {
    if (!running) return;
    if (++running.silence > SILENT_WATCHES_MAX) fail("stuck");
    else if (++running.age > WATCHES_MAX) fail("too_slow");
  }

  /**
   * Gives the worker a message, unless `stop` is called before the programs are there.
   * @param {string} [job]
   */
  async function post(job) {
    const stopsBefore = stops;
    const [checks, quickjs] = await compiled();
    if (stops !== stopsBefore) return;
    worker ??= raftEditorWorker();
    worker.onmessage = ({ data }) => receive(data);
    worker.onerror = (event) => {
      event.preventDefault();
      if (running) fail("not_loaded");
      else stop();
    };
    worker.postMessage({ job, checks, quickjs });
  }

  /** @param {string} job */
  async function ask(job) {
    if (running) stop();
    const asked = (running = { silence: 0, age: 0 });
    await post(job).catch(() => running === asked && fail("not_loaded"));
  }

  /** Starts the worker and its engine ahead of a job. Only a job reports a failure. */
  function warmUp() {
    if (!worker && !running) post().catch(() => {});
  }

  return { ask, stop, warmUp };
}
