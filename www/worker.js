// Runs the wasm program in a web worker, with the module that the page has already compiled. The
// program sees that it is in a worker and waits for jobs: see `web/src/platform/worker.rs`.

const early = [];

async function start({ bindings, module }) {
  const { default: init } = await import(bindings);
  await init({ module_or_path: module });
  removeEventListener("message", receive);
  for (const data of early) dispatchEvent(new MessageEvent("message", { data }));
}

function receive({ data }) {
  if (typeof data === "string") {
    early.push(data);
  } else {
    // `reportError` fires the `error` event on the page's `Worker` object.
    start(data).catch(reportError);
  }
}

addEventListener("message", receive);
