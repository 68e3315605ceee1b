// `trunk serve` makes the same page of `www/index.html` as `cargo xtask serve` does.

import assert from "node:assert/strict";
import { spawn } from "node:child_process";
import { once } from "node:events";
import { createServer } from "node:net";
import { test } from "node:test";
import { fileURLToPath } from "node:url";

import { launch } from "../lib/browser.mjs";
import { defer } from "../lib/cleanup.mjs";
import { leader, open } from "../lib/cluster.mjs";

const ROOT = fileURLToPath(new URL("../../..", import.meta.url));
const ASK_EVERY_MS = 500;

async function freePort() {
  const server = createServer().listen(0, "127.0.0.1");
  await once(server, "listening");
  const { port } = server.address();
  server.close();
  await once(server, "close");
  return port;
}

test("trunk builds and serves the page", async (t) => {
  const port = await freePort();
  // `--` hands over to trunk: to end this process is to end trunk.
  const args = ["xtask", "serve", "--port", String(port), "--"];
  const trunk = spawn("cargo", args, { cwd: ROOT, stdio: ["ignore", "inherit", "inherit"] });
  defer(t, () => trunk.kill());

  const url = `http://127.0.0.1:${port}/`;
  // It listens once the page is built.
  while (!(await fetch(url).catch(() => null))?.ok) {
    assert.equal(trunk.exitCode, null, "trunk has ended");
    await new Promise((resolve) => setTimeout(resolve, ASK_EVERY_MS));
  }
  const browser = await launch(t);
  const page = await open(browser, url);
  await leader(page);
  assert.match(await (await fetch(`${url}manual/contents.html`)).text(), /<h1 id="manual">/);
  for (const name of ["raft-worker.js", "raft-worker_bg.wasm", "editor/index.js", "gallery.txt", "mit/recorder.go"]) {
    assert.doesNotMatch((await fetch(url + name)).headers.get("content-type"), /html/, name);
  }
  assert.deepEqual(browser.errors, []);
});
