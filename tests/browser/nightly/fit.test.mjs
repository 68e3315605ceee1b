// Browsers that cannot run the page, frames that keep it from its files, and scripts of others: what
// `boot.js` says, and what it passes over.

import assert from "node:assert/strict";
import { readFile } from "node:fs/promises";
import { test } from "node:test";

import { launch } from "../lib/browser.mjs";
import { assertSound, open, PATIENCE_MS } from "../lib/cluster.mjs";
import { serve } from "../lib/server.mjs";

const ROOT = new URL("../../../", import.meta.url);

// What runs before the page's scripts, and what the page says then.
const OLD = {
  "WebAssembly is switched off": [() => delete window.WebAssembly, /has it switched off/],
  "WebAssembly is that of 2017": [
    () => (WebAssembly.validate = () => false),
    /too old[^]*WebAssembly 2.0/,
  ],
  "there are no modules": [
    () => delete HTMLScriptElement.prototype.noModule,
    /too old[^]*type=module/,
  ],
  "there are no large numbers": [() => delete window.BigInt, /too old[^]*BigInt/],
  "there are no dialogs": [
    () => delete HTMLDialogElement.prototype.showModal,
    /too old[^]*<dialog>/,
  ],
};

test("a browser that is too old is told so, and starts nothing", async (t) => {
  const url = await serve(t);
  for (const [what, [remove, text]] of Object.entries(OLD)) {
    const browser = await launch(t);
    await browser.context.addInitScript(remove);
    const page = await browser.context.newPage();
    await page.goto(url);
    const alert = page.getByRole("alert");
    await alert.waitFor({ timeout: PATIENCE_MS });
    assert.match(await alert.innerText(), text, what);
    const loaded = await page.evaluate(() => performance.getEntriesByName("raft-started").length);
    assert.equal(loaded, 0, what);
    await browser.close();
  }
});

test("a browser that does not know 'wasm-unsafe-eval' is told that it is too old", async (t) => {
  // Such a browser ignores the keyword, as this one ignores one that does not exist.
  const change = (path, answer) => {
    if (path !== "") return answer;
    return { ...answer, body: String(answer.body).replace("wasm-unsafe-eval", "unknown-keyword") };
  };
  const page = await (await launch(t)).context.newPage();
  await page.goto(await serve(t, { change }));
  const alert = page.getByRole("alert");
  await alert.waitFor({ timeout: PATIENCE_MS });
  assert.match(await alert.innerText(), /too old[^]*wasm-unsafe-eval/);
});

test("what speaks to old browsers is written in their JavaScript", async () => {
  const script = await readFile(new URL("www/boot.js", ROOT), "utf8");
  const code = script.replace(/\/\*[^]*?\*\/|\/\/ .*|"[^"\n]*"|\/\S+\/\w*(?=[.)])/g, "0");
  const young = /,\s*\)|=>|`|\?\.|\?\?|\.\.\.|\b(?:let|const|class|async|await|of)\b|\bcatch \{/;
  assert.equal(young.exec(code)?.[0], undefined);
});

test("the page and its manual name the same oldest browsers", async () => {
  const [page, manual] = await Promise.all(
    ["www/index.html", "docs/playground.md"].map((file) => readFile(new URL(file, ROOT), "utf8")),
  );
  const text = page.replace(/\s+/g, " ");
  const rows = [...manual.matchAll(/^\| (Chrome|Firefox|Safari)[^|]*\| ([\d.]+) /gm)];
  assert.equal(rows.length, 3);
  for (const [, name, version] of rows) {
    assert.match(text, new RegExp(`${name}( and Edge)? ${version.replace(".", "\\.")}\\D`));
  }
});

test("errors of other scripts are theirs, and one of the page's own is told", async (t) => {
  const browser = await launch(t);
  const page = await open(browser, await serve(t), "?seed=42&paused=1");
  await page.evaluate(() => {
    const thrown = (at) =>
      Object.assign(new Error("theirs"), { stack: `Error: theirs\n    at ${at}` });
    const fail = (init) => window.dispatchEvent(new ErrorEvent("error", init));
    const reject = (reason) => {
      const promise = Promise.resolve();
      window.dispatchEvent(new PromiseRejectionEvent("unhandledrejection", { promise, reason }));
    };
    fail({ message: "Script error." });
    fail({ message: "ResizeObserver loop completed with undelivered notifications." });
    fail({ message: "x", filename: "chrome-extension://abc/content.js", error: thrown("x") });
    // What an extension writes into the page itself has the page's address.
    fail({ message: "x", filename: location.href });
    reject(undefined);
    reject("cancelled");
    reject(new DOMException("no", "AbortError"));
    try {
      window.raft.scan(5);
    } catch (error) {
      fail({ message: error.message, error });
      reject(error);
    }
    reject(thrown(`f (moz-extension://abc/content.js:1:2)\n    at g (${location.href}:1:1)`));
  });
  const crash = page.getByRole("alertdialog", { name: "The playground has stopped" });
  assert.equal(await crash.isVisible(), false);
  await assertSound(page, browser);
  await page.evaluate(() => {
    const reason = new Error("unreachable");
    reason.stack = "RuntimeError: unreachable\n    at wasm://wasm/00c0ffee:wasm-function[7]:0x1f";
    const promise = Promise.resolve();
    window.dispatchEvent(new PromiseRejectionEvent("unhandledrejection", { promise, reason }));
  });
  await crash.getByText("wasm-function[7]").waitFor();
});

/** Opens the page in a frame that may run scripts and nothing else, as other sites embed pages. */
async function framed(t, headers) {
  const browser = await launch(t);
  const url = await serve(t, { change: (path, answer) => ({ ...answer, headers }) });
  const body = `<iframe sandbox="allow-scripts" src="${url}" width="1280" height="720"></iframe>`;
  const outer = await serve(t, { change: () => ({ status: 200, type: "text/html", body }) });
  const page = await browser.context.newPage();
  await page.goto(outer);
  return page.frameLocator("iframe");
}

test("in a frame that is a sandbox the page runs in memory, and says so", async (t) => {
  const frame = await framed(t, { "access-control-allow-origin": "*" });
  await frame.getByText("memory only").waitFor({ timeout: PATIENCE_MS });
  await frame.getByText("may not store anything").waitFor();
});

test("in a sandbox that the server does not serve, the page says what is the matter", async (t) => {
  const frame = await framed(t, {});
  await frame.getByText("allow-same-origin").first().waitFor({ timeout: PATIENCE_MS });
  assert.equal(await frame.getByText("Loading five peers").isVisible(), false);
});
