// The service worker alone, with a server and a cache storage that fail in every way: whatever the
// browser has kept or lost, a visitor whose server answers gets the page.

import assert from "node:assert/strict";
import { createHash } from "node:crypto";
import { readFile } from "node:fs/promises";
import { test } from "node:test";
import { createContext, runInContext } from "node:vm";

const SCOPE = "https://example.org/raft/";
const FILES = { "./": "<!doctype html>the page", "./start-0123456789abcdef.js": "start()" };
const SCRIPT = await readFile(new URL("../../www/sw.js", import.meta.url), "utf8");

const sha256 = (text) => `sha256-${createHash("sha256").update(text).digest("base64")}`;
const at = (file) => new URL(file, SCOPE).href;
const failure = (name) => Object.assign(new Error(`the browser says ${name}`), { name });

/** Cache storage as it should be; tests replace what shall fail. */
function storage() {
  const all = new Map();
  return {
    all,
    open: async (name) => {
      if (!all.has(name)) all.set(name, new Map());
      const files = all.get(name);
      return {
        match: async (url) => files.get(url)?.clone(),
        keys: async () => [...files.keys()].map((url) => ({ url })),
        put: async (url, response) => {
          if (response.headers.get("vary") === "*") throw new TypeError("Vary header contains *");
          files.set(url, response);
        },
      };
    },
    keys: async () => [...all.keys()],
    delete: async (name) => all.delete(name),
  };
}

/** Starts the worker of a release that has `FILES`; `server` has what `fetch` returns, by address. */
function start({ caches = storage(), active = null, onLine = true, published = FILES } = {}) {
  const server = new Map(
    Object.entries(published).map(([file, text]) => [at(file), () => new Response(text)]),
  );
  const listeners = {};
  const told = [];
  const timers = [];
  const clients = {
    claim: async () => {},
    matchAll: async () => [{ postMessage: (data) => told.push(data) }],
  };
  const self = { registration: { scope: SCOPE, active }, clients, skipWaiting() {} };
  const asked = [];
  const fetch = async (request) => {
    const url = request.url ?? request;
    asked.push(url);
    if (!server.has(url)) throw new TypeError("Failed to fetch");
    return server.get(url)();
  };
  // Nobody waits in a test: time passes when `late` is called.
  const setTimeout = (call, _, argument) => timers.push(() => call(argument));
  const addEventListener = (type, listener) => (listeners[type] = listener);
  const navigator = { onLine };
  const builtIn = { URL, Response, Headers, Uint8Array, crypto, btoa };
  const web = { ...builtIn, self, navigator, caches, fetch, setTimeout, addEventListener };
  const files = Object.fromEntries(
    Object.entries(published).map(([file, text]) => [file, sha256(text)]),
  );
  const release = JSON.stringify({ version: "1", files });
  const script = SCRIPT.replace('{ version: "", files: {} }', release);
  runInContext(script, createContext(web));
  const happen = (type, event = {}) =>
    new Promise((resolve) => {
      listeners[type]({ ...event, waitUntil: resolve, respondWith: resolve });
    });
  return {
    server,
    caches,
    told,
    asked,
    install: () => happen("install"),
    activate: () => happen("activate"),
    late: () => timers.splice(0).forEach((call) => call()),
    /** What the page gets for a file. */
    visit: async (file) => {
      const request = { url: at(file), method: "GET" };
      return (await happen("fetch", { request })).text();
    },
    /** Why the page is not kept. */
    mend: async () => {
      let answer;
      await happen("message", {
        data: "mend",
        ports: [{ postMessage: (data) => (answer = data) }],
      });
      return answer;
    },
    kept: () => [...(caches.all.get("raft-playground /raft/ 1") ?? [])],
  };
}

/** The page opens, with all of its files. */
async function assertOpens(worker, what) {
  for (const [file, text] of Object.entries(FILES)) {
    assert.equal(await worker.visit(file), text, `${what}: ${file}`);
  }
}

test("what is kept whole needs no server", async () => {
  const worker = start();
  await worker.install();
  worker.server.clear();
  await assertOpens(worker);
  assert.equal(await worker.mend(), "");
});

test("a kept file that is not the one of the release is replaced by the server's", async () => {
  const redirected = Object.defineProperty(new Response(FILES["./"]), "redirected", {
    value: true,
  });
  redirected.clone = () => redirected;
  const broken = new Response("");
  broken.clone = () => ({
    ok: true,
    clone: () => ({ arrayBuffer: () => Promise.reject(failure("AbortError")) }),
  });
  const damaged = {
    lost: undefined,
    empty: new Response(""),
    "cut short": new Response("<!doctype"),
    "a log-in page": new Response("Please log in"),
    "an error": new Response(FILES["./"], { status: 500 }),
    redirected,
    unreadable: broken,
  };
  for (const [what, response] of Object.entries(damaged)) {
    const worker = start();
    await worker.install();
    const files = worker.caches.all.get("raft-playground /raft/ 1");
    for (const url of files.keys()) response ? files.set(url, response) : files.delete(url);
    await assertOpens(worker, what);
    worker.server.clear();
    await assertOpens(worker, `${what}, then offline`);
  }
});

test("a cache storage that fails leaves the page to the server", async () => {
  const failing = {
    open: () => Promise.reject(failure("UnknownError")),
    keys: () => Promise.reject(failure("UnknownError")),
    delete: () => Promise.reject(failure("UnknownError")),
  };
  // An older release is in control, and may be what cannot open: this one takes its place.
  const worker = start({ caches: { ...storage(), ...failing }, active: {} });
  await worker.install();
  await assert.rejects(worker.activate());
  await assertOpens(worker, "after an update");
  assert.match(await worker.mend(), /UnknownError/);
  // Without one, no worker is needed, and the page is told why it is not kept.
  const first = start({ caches: { ...storage(), ...failing } });
  await assert.rejects(first.install(), { name: "UnknownError" });
  assert.match(first.told[0].notKept, /UnknownError/);
});

test("a full disk keeps nobody from the page", async () => {
  const caches = storage();
  const { open } = caches;
  caches.open = async (name) => ({
    ...(await open(name)),
    put: () => Promise.reject(failure("QuotaExceededError")),
  });
  const worker = start({ caches, active: {} });
  await worker.install();
  await worker.activate();
  await assertOpens(worker);
  assert.match(await worker.mend(), /QuotaExceededError/);
});

test("a cache storage that never answers is waited for once", async () => {
  const worker = start({ caches: { ...storage(), open: () => new Promise(() => {}) } });
  const visit = worker.visit("./");
  worker.late();
  assert.equal(await visit, FILES["./"]);
});

test("a slow cache storage is waited for where there is no network", async () => {
  const caches = storage();
  const worker = start({ caches, onLine: false });
  await worker.install();
  const { open } = caches;
  let answer;
  const slow = new Promise((resolve) => (answer = resolve));
  caches.open = (name) => slow.then(() => open(name));
  worker.asked.length = 0;
  const visit = worker.visit("./");
  worker.late();
  answer();
  assert.equal(await visit, FILES["./"]);
  assert.deepEqual(worker.asked, []);
});

test("a server that redirects the folder or varies by everything is kept all the same", async () => {
  const worker = start();
  const [page] = worker.server.keys();
  worker.server.set(page, () => {
    const response = new Response(FILES["./"], {
      headers: { vary: "*", "x-frame-options": "DENY" },
    });
    return Object.defineProperty(response, "redirected", { value: true });
  });
  await worker.install();
  const [[, response]] = worker.kept();
  assert.equal(response.redirected, false);
  assert.deepEqual([...response.headers.keys()], ["content-type", "x-frame-options"]);
});

test("half a release is not taken, and what is changed on its way is not kept", async () => {
  for (const answer of [() => new Response("", { status: 404 }), () => new Response("changed")]) {
    const worker = start({ active: {} });
    worker.server.set(at("./"), answer);
    await assert.rejects(worker.install());
    assert.deepEqual(worker.kept(), []);
  }
});

test("once the server has the next release, what is lost comes from that one", async () => {
  const worker = start();
  await worker.install();
  worker.caches.all.clear();
  worker.server.set(at("./"), () => new Response("the next page"));
  assert.equal(await worker.visit("./"), "the next page");
});

test("an update keeps the editor only for a visitor who has used it", async () => {
  const editor = "./editor-0123456789abcdef/index.js";
  for (const old of ["./", "./editor-fedcba9876543210/index.js"]) {
    const worker = start({ published: { ...FILES, [editor]: "edit()" } });
    await (await worker.caches.open("raft-playground /raft/ 0")).put(at(old), new Response("old"));
    await worker.install();
    assert.equal(await worker.mend(), "");
    assert.equal(worker.asked.includes(at(editor)), old !== "./", old);
  }
});
