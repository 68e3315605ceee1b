// The manual: its search, its navigation and its Chinese pages.

import assert from "node:assert/strict";
import { test } from "node:test";

import { axeFaults, installAxe } from "./lib/axe.mjs";
import { launch } from "./lib/browser.mjs";
import { serve } from "./lib/server.mjs";

/** Queries, each with an address that must be among its first three results. */
const QUESTIONS = [
  ["config.go:594: one(7412) failed to reach agreement", "troubleshooting.html#one-failed-to-reach-agreement"],
  ["apply error: server 0 apply out of order, expected index 10, got 18", "troubleshooting.html#apply-out-of-order"],
  ["TestFigure8Unreliable2C", "troubleshooting.html#one-failed-to-reach-agreement"],
  ["deadlock applych", "troubleshooting.html#test-timed-out"],
  ["flaky", "stress.html"],
  ["my test fails sometimes", "stress.html"],
  ["split brain", "glossary.html#raft"],
  ["fault injection", "peers.html"],
  ["which go version do I need?", "install.html#go-versions"],
  ["exit code 3", "command-line.html#exit-codes"],
  ["minimize", "sweeping.html#reproduce-and-minimise-a-failure"],
  ["embed a lesson in my slides", "lessons.html#showing-a-lesson"],
  ["recover from a lost majority", "library.html#a-lost-majority"],
  ["is there a way to remove servers", "playground.html#add-or-remove-peers"],
  ["two nodes, kill one, never elected", "faq.html#how-many-peers-can-fail"],
  ["TestFailNoAgree2B", "troubleshooting.html#by-the-name-of-a-6824-test"],
  ["how to compact log and generate snapshot", "library.html#snapshots-and-log-compaction"],
  ["nextIndex conflicting term optimization", "faq.html#how-does-fast-backup-skip-a-conflicting-term"],
  ["Lab3 SpeedTest", "troubleshooting.html#operations-completed-too-slowly"],
  ["memory leak in 2b tests", "troubleshooting.html#signal-killed"],
  ["zstd build constraints exclude all Go files", "troubleshooting.html#zstd-build-constraints-exclude-all-go-files"],
  ["follower error write fails respond", "faq.html#how-does-a-follower-respond-if-its-write-fails"],
  ["ErrProposalDropped", "library.html#proposaldropped"],
  ["disk based FSM", "library.html#a-state-machine-on-disk"],
  ["followers commit index", "library.html#a-followers-lag-and-commit-index"],
  ["node reapplies logs on every restart", "library.html#restarts"],
  ["homework", "puzzles.html"],
  ["syntax error", "editor.html#syntax-errors"],
  ["I8", "invariants.html#i8"],
  ["porcup", "histories.html#jepsen-and-porcupine"],
  ["测试偶尔失败怎么复现", "stress.zh.html"],
  ["死锁", "troubleshooting.zh.html#test-timed-out"],
];

async function openManual(t, file, { change, ...options } = {}) {
  const browser = await launch(t, options);
  const page = await browser.context.newPage();
  await page.goto(`${await serve(t, { change })}manual/${file}`);
  return { page, errors: browser.errors };
}

/** Resolves to the addresses of the results. */
async function search(page, query) {
  await page.getByRole("searchbox").fill(query);
  await page.getByRole("status").filter({ hasNotText: "…" }).waitFor();
  return page.locator(".results a").evaluateAll((links) => links.map((link) => link.getAttribute("href")));
}

test("one search answers a question, within the content policy", async (t) => {
  const { page, errors } = await openManual(t, "performance.html");
  const missed = [];
  for (const [query, address] of QUESTIONS) {
    const first = (await search(page, query)).slice(0, 3);
    if (!first.includes(address)) missed.push({ query, first });
  }
  assert.deepEqual(missed, []);
  for (const query of ["qqqq", "(*[\\"]) assert.deepEqual(await search(page, query), []);
  for (const [one, other] of [["PreVote", "pre-vote"], ["replies", "reply"], ["processes", "process"]]) {
    assert.deepEqual(await search(page, one), await search(page, other));
  }
  await search(page, "snapshot qqqq");
  assert.match(await page.getByRole("status").innerText(), /Not in the manual: qqqq$/);
  await search(page, "iframe");
  assert.match(await page.locator(".results").innerText(), /<iframe src=/);
  assert.deepEqual(errors, []);
});

test("the keyboard opens, walks and closes the results", async (t) => {
  const { page } = await openManual(t, "contents.html");
  await page.keyboard.press("/");
  await page.keyboard.type("exit codes");
  await page.keyboard.press("Enter");
  await page.waitForURL(/command-line.html#exit-codes$/);
  await search(page, "snapshot");
  for (const key of ["ArrowDown", "Escape"]) await page.keyboard.press(key);
  await page.locator(".results").waitFor({ state: "hidden" });
  const [, second] = await search(page, "flaky");
  for (const key of ["ArrowDown", "ArrowDown", "Enter"]) await page.keyboard.press(key);
  await page.waitForURL(({ href }) => href.endsWith(second));
});

test("a search that cannot load a page says so, and tries again", async (t) => {
  let status = 503;
  const change = (path, answer) => (path.endsWith("zoo.html") ? { ...answer, status } : answer);
  const { page } = await openManual(t, "contents.html", { change });
  await search(page, "flaky");
  await page.getByText("could not be loaded").waitFor();
  status = 200;
  await page.keyboard.press("Enter");
  await page.waitForURL(/stress.html$/);
});

test("a reader of Chinese stays with the Chinese pages", async (t) => {
  const { page } = await openManual(t, "your-raft.html");
  await page.getByRole("link", { name: "中文" }).click();
  await page.getByRole("link", { name: "下一页" }).click();
  await page.waitForURL(/stress.zh.html$/);
  assert.equal((await search(page, "request timeout"))[0], "troubleshooting.zh.html#panic-request-timeout");
});

test("the manual fits and is accessible on a laptop and a phone, in both themes", async (t) => {
  const { page } = await openManual(t, "testing.html", { bypassCSP: true, viewport: { width: 1280, height: 720 } });
  assert.ok((await page.locator("[aria-current]").boundingBox()).y < 700, "the sidebar shows the current page");
  await installAxe(page);
  await search(page, "snapshot");
  for (const [width, colorScheme] of [[1280, "light"], [320, "dark"]]) {
    await page.setViewportSize({ width, height: 720 });
    await page.emulateMedia({ colorScheme });
    assert.ok((await page.evaluate(() => document.documentElement.scrollWidth)) <= width);
    assert.deepEqual(await axeFaults(page), []);
  }
});
