// `raft-sim open` shows each kind of file at its finding, and the page carries its manual.

import assert from "node:assert/strict";
import { writeFile } from "node:fs/promises";
import { join } from "node:path";
import { test } from "node:test";

import { launch, temporaryProfile } from "./lib/browser.mjs";
import { open, state, until } from "./lib/cluster.mjs";
import { QUIET, tool } from "./lib/page.mjs";
import { output, served, withBuiltPage } from "./lib/raft-sim.mjs";
import { BROKEN_US, PATTERN, PLAIN_LOG, recording, shown } from "./lib/recordings.mjs";
import { kept } from "./lib/release.mjs";
import { serve } from "./lib/server.mjs";

const OPEN = ["open", "--port", "0"];

test("a recording and a plain log open at their broken rule", async (t) => {
  const setup = withBuiltPage(await temporaryProfile(t));
  const broken = recording("TestTwoLeaders", { broken: true });
  const files = { "a b.jsonl": broken, log: PLAIN_LOG, patterns: PATTERN };
  for (const [name, text] of Object.entries(files)) await writeFile(join(setup.cwd, name), text);
  const browser = await launch(t, { serviceWorkers: "allow" });

  const page = await open(browser, await served(t, setup, [...OPEN, "a b.jsonl"]));
  await shown(page, "TestTwoLeaders");
  await until(page, (now, us) => now.now_us === us && !now.running, BROKEN_US);
  await page.waitForURL(/recording=/);
  await page.reload();
  await shown(page, "TestTwoLeaders");
  await (await tool(page, "Your lab")).getByText("it serves this page").waitFor();
  assert.deepEqual(await page.evaluate(() => navigator.serviceWorker.getRegistrations()), []);

  const log = await open(browser, await served(t, setup, [...OPEN, "patterns", "log"]));
  await log.getByRole("button", { name: /^\d+ violations?$/ }).waitFor();
  assert.deepEqual(browser.errors, []);
});

test("a failed unit test opens inside its peer, at the assertion", async (t) => {
  const setup = withBuiltPage(await temporaryProfile(t));
  const facts = [
    { is: "call", text: "becomeLeader()" },
    { is: "changed", text: "Lead 0 → <b>3</b>", asserted: true, source: ["raft.go:7 becomeLeader"] },
  ];
  const lines = [
    { recording: 1, made_by: "TinyKV", test: "TestLead2AA", steps: true },
    { at: 0, peer: 1, do: "state", term: 1, role: "follower" },
    { at: 1000, peer: 2, do: "state", term: 1, role: "leader" },
    { at: 2000, do: "note", text: "lead = 3, want 2", assertion: { peer: 2, facts } },
    { at: 3000, do: "case" },
    { at: 4000, do: "end", passed: false, text: "raft_test.go:9: lead = 3, want 2" },
  ];
  await writeFile(join(setup.cwd, "run.jsonl"), lines.map((line) => `${JSON.stringify(line)}\n`).join(""));
  const page = await open(await launch(t), await served(t, setup, [...OPEN, "run.jsonl"]));
  await page.getByRole("heading", { name: "Inside peer 2" }).waitFor();
  assert.equal((await state(page)).now_us, 2000);
  assert.equal(await page.locator(".assertion strong").innerText(), facts[1].text);
  await page.getByRole("button", { name: "Whole verdict" }).click();
  await page.getByRole("button", { name: "Show the moment" }).click();
  await page.getByText("raft.go:7").waitFor();
});

test("a scenario, its trace and its link open at their broken rule", async (t) => {
  const setup = withBuiltPage(await temporaryProfile(t));
  const sweep = "sweep --seeds 0..100 --bug 4 --stop-after 1 --json --out .".split(" ");
  const [{ seed, link, violation }] = JSON.parse(output(setup, sweep)).failures;
  output(setup, ["trace", `seed-${seed}.json`, "--out", "trace.jsonl"]);
  const browser = await launch(t);
  for (const file of [`seed-${seed}.json`, "trace.jsonl", link]) {
    const page = await open(browser, await served(t, setup, [...OPEN, file]));
    await until(page, (now) => now.violation !== null && !now.running);
    assert.equal((await state(page)).now_us, violation.at_us, file);
    await page.close();
  }
  assert.deepEqual(browser.errors, []);
});

test("the address of a raft-sim that has ended says what to do", async (t) => {
  const page = await open(await launch(t), await serve(t), "#files=0123");
  await page.getByText("not served any more").waitFor();
});

test("the manual loads on first use, and then without a network", async (t) => {
  const browser = await launch(t, { serviceWorkers: "allow" });
  const url = await serve(t);
  const page = await open(browser, url, `?${QUIET}&paused=1`);
  const loaded = await page.evaluate(() => JSON.stringify(performance.getEntries()));
  assert.doesNotMatch(loaded, /manual/);
  await kept(page);

  await browser.context.setOffline(true);
  const link = (await tool(page, "Your lab")).getByRole("link", { name: "Manual" });
  const [manual] = await Promise.all([browser.context.waitForEvent("page"), link.click()]);
  await manual.getByRole("heading", { name: "Your Raft", exact: true }).waitFor();
  await manual.getByRole("link", { name: "Manual", exact: true }).click();
  await manual.getByRole("main").getByRole("link", { name: "Glossary" }).click();
  await manual.waitForURL(`${url}manual/glossary.html`);
  await manual.getByRole("searchbox").fill("flaky");
  await manual.getByRole("search").getByRole("link", { name: "Reproduce a flaky test" }).waitFor();
});

test("the page links to the install guide, because a fork may have no release", async (t) => {
  const browser = await launch(t);
  const links = async (attribute) => {
    const html = (body) =>
      `${body}`.replace(/ data-repository="[^"]*"/, "").replace("<html", `<html ${attribute}`);
    const change = (path, answer) => (path ? answer : { ...answer, body: html(answer.body) });
    const page = await open(browser, await serve(t, { change }), `?${QUIET}&paused=1`);
    await (await tool(page, "Your lab")).getByRole("link", { name: "Manual" }).waitFor();
    const all = await page.locator("#app a[href]").all();
    return Promise.all(all.map((link) => link.getAttribute("href")));
  };
  const manual = "manual/your-raft.html";
  for (const attribute of ["", 'data-repository="https://example.org/raft"']) {
    assert.deepEqual(await links(attribute), [`${manual}#1-get-raft-sim`, manual]);
  }
});

test("files are compressed for a client that accepts it", async (t) => {
  const url = await served(t, withBuiltPage(await temporaryProfile(t)), OPEN);
  const plain = await fetch(url, { headers: { "accept-encoding": "identity" } });
  const packed = await fetch(url, { headers: { "accept-encoding": "gzip" } });
  assert.deepEqual([plain, packed].map(({ headers }) => headers.get("content-encoding")), [null, "gzip"]);
  assert.equal(await packed.text(), await plain.text());
});
