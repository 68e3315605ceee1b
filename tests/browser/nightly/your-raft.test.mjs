// The tool "Your lab" with several files, damaged files, plain logs, and a browser that stores nothing.

import assert from "node:assert/strict";
import { readFile } from "node:fs/promises";
import { test } from "node:test";
import { fileURLToPath } from "node:url";

import { launch } from "../lib/browser.mjs";
import { open, state, until } from "../lib/cluster.mjs";
import { panel, tool, toolbar } from "../lib/page.mjs";
import { PATTERN, PLAIN_LOG, choose, download, drop, recording, shown } from "../lib/recordings.mjs";
import { kept } from "../lib/release.mjs";
import { serve } from "../lib/server.mjs";

const source = (path) => fileURLToPath(new URL(`../../../${path}`, import.meta.url));
const button = (page, name) => page.getByRole("button", { name });
const notice = (page, hasText) => page.locator(".notice").filter({ hasText }).waitFor();

function flow(name, steps, { query = "?paused=1&speed=1", ...options } = {}) {
  test(name, async (t) => {
    const browser = await launch(t, options);
    await steps(await open(browser, await serve(t), query));
    assert.deepEqual(browser.errors, []);
  });
}

flow("of several tests the failed one opens, and a sound one plays to its end", async (page) => {
  await choose(page, { a: recording("<i>Sound</i>"), b: recording("TestBroken", { broken: true }) });
  await shown(page, "TestBroken");
  await button(page, /^<i>Sound/).click();
  await shown(page, "<i>Sound</i>");
  await until(page, (now) => now.now_us === 530_000 && !now.running);
  await button(page, "No violations").waitFor();
});

flow("the files of three peers are one recording", async (page) => {
  await drop(page, { ...[0, 1, 2].map((only) => recording("TestParts", { only })) });
  await shown(page, "TestParts");
  assert.deepEqual((await state(page)).notices, []);
  await button(await tool(page, "Your lab"), "Your recordings (1)").waitFor();
});

flow("a file that is slow to read does not replace the one that was dropped after it", async (page) => {
  await page.evaluate(() => {
    const { arrayBuffer } = Blob.prototype;
    Blob.prototype.arrayBuffer = async function () {
      Blob.prototype.arrayBuffer = arrayBuffer;
      await new Promise((resolve) => (window.finishReading = resolve));
      return arrayBuffer.call(this);
    };
    const { put } = IDBObjectStore.prototype;
    window.saved = 0;
    IDBObjectStore.prototype.put = function (...args) {
      if (this.name === "recordings") this.transaction.addEventListener("complete", () => (window.saved += 1));
      return put.apply(this, args);
    };
  });
  await drop(page, { slow: recording("TestSound") });
  await page.waitForFunction(() => window.finishReading);
  await drop(page, { quick: recording("TestBroken", { broken: true }) });
  await tool(page, "Store");
  await page.evaluate(() => window.finishReading());
  await page.waitForFunction(() => window.saved === 2);
  await button(await tool(page, "Your lab"), "Your recordings (2)").waitFor();
  assert.match(await page.locator(".toolbar").textContent(), /Your Raft in TestBroken/);
});

flow("a damaged file shows the rest, and a useless one closes it and loses nothing", async (page) => {
  const text = recording("TestCut").replace('"do":"apply"', '"do":apply').slice(0, -9);
  await choose(page, { "windows.jsonl": Buffer.from(`\ufeff${text}`, "utf16le").subarray(0, -1) });
  await notice(page, /lines skipped: 1\b.*truncated.* line 92/);
  await shown(page, "TestCut");
  const picture = await readFile(source("www/icon-192.png"));
  await choose(page, { "a.png": picture, empty: "", newer: '{"recording":2}' });
  await notice(page, /a\.png [^:]*: [^.]*binary/);
  await notice(page, /empty [^:]*: [^.]*empty/);
  await notice(page, /newer [^:]*: [^.]*version 2/);
  // Its verdict would pass for that of the refused files.
  await page.getByText("Your Raft in TestCut").waitFor({ state: "detached" });
  await button(await tool(page, "Your lab"), "Your recordings (1)").click();
  await button(page, /^TestCut/).click();
  await shown(page, "TestCut");
});

flow("a recording that the browser cannot save stays until the tab closes", async (page) => {
  await page.evaluate(() => {
    const { put } = IDBObjectStore.prototype;
    IDBObjectStore.prototype.put = function (...args) {
      if (this.name === "recordings") throw new DOMException("full", "QuotaExceededError");
      return put.apply(this, args);
    };
  });
  await drop(page, { a: recording("TestFull") });
  await notice(page, /not saved: .*full/);
  await button(page, "Close the recording").click();
  await button(await tool(page, "Your lab"), "Your recordings (1)").click();
  await button(page, /^TestFull/).click();
  await shown(page, "TestFull");
  await page.waitForURL(/recording=/);
  await page.reload();
  await notice(page, /not have.* recording/);
});

flow("a trace of etcd opens, also from Share", async (page) => {
  await toolbar(page, "Share");
  await page.getByLabel("Open a file").setInputFiles(source("sim/tests/import/etcd.ndjson"));
  await shown(page, "etcd.ndjson");
  await button(page, "No violations").waitFor();
});

flow("patterns are written beside the log, saved and loaded", async (page) => {
  await drop(page, { "test.log": PLAIN_LOG });
  await page.getByText("2 of 3 lines understood").waitFor();
  const editor = page.getByRole("textbox", { name: "Patterns" });
  await editor.fill("S{server} => state");
  await page.getByText("unknown placeholder {server}").waitFor();
  await editor.fill("");
  await editor.pressSequentially(PATTERN);
  await page.getByText("2 of 3 lines understood").waitFor();
  await button(page, "Show only the others").click();
  await page.locator(".log-lines li:only-child", { hasText: "<b>sleeps</b>" }).waitFor();
  const file = await download(page, button(page, "Save the patterns"));
  await editor.fill("my draft");
  await page.getByLabel("Choose a log or patterns").setInputFiles(await file.path());
  await button(page, "Play the log").click();
  await shown(page, "test.log");
  await button(page, "1 violation").waitFor();
  await page.reload();
  await button(await tool(page, "Your lab"), "Open a plain log").click();
  assert.equal(await editor.inputValue(), `${PATTERN}\n# my draft`);
});

flow("a verdict goes with its log, also if the next one has the same name", async (page) => {
  const log = (lines) => ({ "test.log": lines.map((line, at) => `10:00:00.${150 + at} ${line}\n`).join("") });
  const sound = [
    "S0 becomes candidate in term 1",
    "S1 becomes candidate in term 1",
    "S0 -> S2 RequestVote term 1",
    "S2 votes for S0 in term 1",
    "S0 becomes leader in term 1",
    "S0 -> S2 AppendEntries term 1",
  ];
  await drop(page, log(sound));
  await shown(page, "test.log");
  const editor = page.getByRole("textbox", { name: "Patterns" });
  await editor.fill((await editor.inputValue()).replace(/^# Proposed.*\n/, ""));
  await button(page, "Play the log").click();
  await button(page, "No violations").waitFor();
  await drop(page, log([...sound, "S1 becomes leader in term 1"]));
  await button(page, /^\d+ violations?/).waitFor();
  await drop(page, log(sound));
  await button(page, "No violations").waitFor();
  await drop(page, { "test.log": "FAIL\traft [build failed]\n" });
  await button(page, "No violations").waitFor({ state: "detached" });
});

flow("a pasted log is drawn by guessed patterns, and its lines stay with the recording", async (page) => {
  await button(await tool(page, "Your lab"), "Open a plain log").click();
  await page.getByRole("textbox", { name: "Paste a log here" }).fill(PLAIN_LOG);
  await shown(page, "pasted.log");
  await notice(page, /patterns .*inferred/);
  await button(page, "Add a pattern for this line").click();
  await page.getByText("3 of 3 lines understood").waitFor();
  await page.waitForURL(/recording=/);
  await page.reload();
  await notice(page, /patterns .*inferred/);
  await (await tool(page, "Events")).getByText(/Peer 1 .*leader.* term 1/).first().click();
  await page.getByText("pasted.log:3 10:00:00.300 S1 becomes leader in term 1").waitFor();
});

flow("two tests in one file are two recordings", async (page) => {
  await drop(page, { both: `${recording("TestOne")}\n${recording("TestTwo")}` });
  await button(page, /^TestTwo/).waitFor();
  await button(page, "No violations").waitFor();
});

flow("a long member id has a short label, and is whole when its peer is selected", async (page) => {
  const id = "10276657743932975437";
  await drop(page, { ids: `{"at":0,"peer":${id},"do":"state","term":1,"role":"leader"}` });
  await shown(page, "ids");
  await page.locator(".stage .number", { hasText: /^…437$/ }).waitFor();
  await page.getByRole("rowheader", { name: "…437" }).click();
  await page.getByRole("heading", { name: id }).waitFor();
});

flow("the output of a test leads to a lesson, recorded or pasted", async (page) => {
  await drop(page, { a: recording("TestBroken", { broken: true }) });
  await shown(page, "TestBroken");
  await button(await tool(page, "Your lab"), "What did your test print?").click();
  await button(page, "The late vote").waitFor();
  await panel(page).getByRole("textbox").fill("apply error: commit index=6 server=0 1 != server=4 2");
  await button(page, "Counted too early").click();
  await page.getByRole("heading", { name: "Counted too early" }).waitFor();
});

flow("the recorders are those of raft-sim", async (page) => {
  await button(await tool(page, "Your lab"), "Or add one Go file").click();
  for (const [name, folder] of Object.entries({ "6.5840": "mit", TinyKV: "tinykv" })) {
    await page.getByRole("radio", { name }).click();
    const file = await download(page, button(page, "Save recorder.go"));
    assert.equal(file.suggestedFilename(), "recorder.go");
    const saved = await readFile(await file.path(), "utf8");
    assert.match(saved, /^\/\/ Records the tests/);
    // The file for 6.5840 is joined from parts, of which this is the last.
    const last = source(`labs/go/recorder/${folder}/${folder === "mit" ? "applies" : "recorder"}.go`);
    assert.ok(saved.endsWith((await readFile(last, "utf8")).slice(-500)), last);
  }
});

async function solveExample(page) {
  await button(await tool(page, "Your lab"), "Try an example").click();
  await button(page, /^\d+ violations?(, \d+ ahead)?$/).waitFor();
  for (let hint = 0; hint < 3; hint += 1) await button(page, "Give me a hint").click();
  await button(page, "Counted too early").waitFor();
}

flow("the hints of the example end at its lesson", solveExample);

flow(
  "the example and a recorder need no network",
  async (page) => {
    await kept(page);
    await page.context().setOffline(true);
    await page.reload();
    await solveExample(page);
    await button(await tool(page, "Your lab"), "Or add one Go file").click();
    await download(page, button(page, "Save recorder.go"));
  },
  { serviceWorkers: "allow" },
);
