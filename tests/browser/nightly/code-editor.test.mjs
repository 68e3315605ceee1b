// "Write your Raft": mistakes, drafts, links, live play and the phone.

import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import { test } from "node:test";

import { axeFaults, installAxe } from "../lib/axe.mjs";
import { launch } from "../lib/browser.mjs";
import { open, state, until } from "../lib/cluster.mjs";
import { SOLUTION, VOTES_TWICE, check, codeBox, inDraftMenu, keptDrafts } from "../lib/code-editor.mjs";
import { lineOf, linkTo, runChecks, solutionWith, write } from "../lib/code-editor.mjs";
import { solutionOf } from "../lib/jobs.mjs";
import { layoutFaults } from "../lib/layout.mjs";
import { press } from "../lib/lessons.mjs";
import { selectPeer } from "../lib/page.mjs";
import { serve } from "../lib/server.mjs";

async function openEditor(t, address = "#write=1", options = {}) {
  const [browser, url] = [await launch(t, options), await serve(t)];
  const page = await open(browser, url, address);
  await codeBox(page).waitFor({ state: "attached" });
  return { browser, url, page };
}

async function assertReadable(page, { touch = false } = {}) {
  await installAxe(page);
  assert.deepEqual([...(await layoutFaults(page, { touch })), ...(await axeFaults(page))], []);
}

test("a stage that has passed leads on after Stop, and says what was not checked", async (t) => {
  const { page } = await openEditor(t, linkTo(solutionOf(11), 9));
  await press(page, "Run checks");
  await page.getByRole("button", { name: "9. Serve: passed" }).waitFor({ timeout: 300_000 });
  await press(page, "Stop checks");
  await page.getByText(/Stage 9 passed.*Not all earlier/).waitFor();
  await press(page, "Next stage");
  await page.getByRole("heading", { name: "Stage 10" }).waitFor();
});

test("a whole Raft passes all stages, and each check has a title", async (t) => {
  const { browser, page } = await openEditor(t, linkTo(solutionOf(11), 11));
  await runChecks(page);
  await page.getByText(/Stages 1 to 11 passed\. \d+ checks in \d+ runs/).waitFor();
  for (const stage of await page.locator(".stages button").all()) {
    await stage.click();
    const titles = await page.locator(".check-list .title").allInnerTexts();
    assert.ok(titles.length >= 3 && titles.every((title) => /^[A-Z].* /.test(title)), String(titles));
  }
  await assertReadable(page);
  assert.deepEqual(browser.errors, []);
});

test("a short Raft passes the first eight stages, and rules no check out", async (t) => {
  const { browser, page } = await openEditor(t, linkTo(SOLUTION, 8));
  await runChecks(page);
  await page.getByText("Stages 1 to 8 passed. 80 checks in").waitFor();
  assert.equal(await page.getByText("never reaches").count(), 0);
  assert.deepEqual(browser.errors, []);
});

test("each kind of mistake is told at its line, and the page goes on", async (t) => {
  const { browser, page } = await openEditor(t);
  const vote = "this.save(); // the vote";
  const line = lineOf(SOLUTION, vote);
  await write(page, "class Peer extends Raft {\n  onTick() { this.save(; }\n}");
  await page.locator(".underlined").waitFor();
  assert.equal(await page.locator(".cm-content .message").count(), 0, "typing only underlines");
  await page.keyboard.press("F8");
  await page.locator(".message", { hasText: /Line 2 .*syntax/ }).waitFor();
  for (const mistake of ["null.term;", "this.log.at(7);", "this.currentTerm = NaN;", "for (;;) this.log.lastIndex;"]) {
    await write(page, solutionWith(vote, mistake));
    await runChecks(page);
    await page.locator(".message", { hasText: new RegExp(`Peer \\d stopped .*line ${line},`) }).waitFor();
    await page.locator(".cm-line.mistake.cm-activeLine", { hasText: mistake }).waitFor();
  }
  await write(page, solutionWith(vote, 'throw new Error("<img src=x>");'));
  await runChecks(page);
  await page.locator(".message", { hasText: "<img src=x>" }).waitFor();
  await assertReadable(page);
  assert.deepEqual(browser.errors, []);
});

test("the page's keys rest while the user types, and Escape then Tab leaves the code", async (t) => {
  const { page } = await openEditor(t);
  await codeBox(page).press("ControlOrMeta+a");
  await page.keyboard.type("1 v ? g");
  assert.deepEqual(await keptDrafts(page), ["1 v ? g"]);
  assert.equal(await page.locator("dialog[open], #tool, .selected-head").count(), 0);
  await page.keyboard.press("Escape");
  await page.keyboard.press("Tab");
  await page.locator(".cm-focused").waitFor({ state: "detached" });
});

test("code from a link waits for a click, and never replaces a draft", async (t) => {
  const { browser, url, page } = await openEditor(t);
  await browser.context.grantPermissions(["clipboard-read", "clipboard-write"]);
  await write(page, VOTES_TWICE);
  await inDraftMenu(page, "Copy a link");
  await page.getByText("The link is copied").waitFor();
  const link = await page.evaluate(() => navigator.clipboard.readText());
  await write(page, "// mine");
  await page.close();

  const reader = await open(browser, link);
  await reader.getByText("came with a link").waitFor();
  await press(reader, "API");
  await press(reader, "2. Heartbeats: not run");
  await press(reader, "1. Elect: not run");
  assert.equal(reader.workers().length, 0, "nothing has run");
  await runChecks(reader);
  await check(reader, "Two candidates").filter({ hasText: "failed" }).waitFor();
  assert.deepEqual(await keptDrafts(reader), ["// mine"]);
  await press(reader, "My draft");
  await codeBox(reader).getByText("// mine").waitFor();

  await reader.goto(url + linkTo("// theirs"));
  await codeBox(reader).getByText("// theirs").waitFor();
  await write(reader, "// theirs, edited");
  assert.deepEqual(await keptDrafts(reader), ["// mine", "// theirs, edited"]);
  assert.match(new URL(reader.url()).hash, /^#write=1&draft=[\w-]+$/);

  const newcomer = await open(await launch(t), url + linkTo("// theirs"));
  await codeBox(newcomer).getByText("// theirs").waitFor();
  await press(newcomer, "My draft");
  await codeBox(newcomer).getByText("// theirs").waitFor({ state: "detached" });

  for (const damaged of [link.slice(0, -9), `${url}#write=99&code=%%%`, url + linkTo(" ".repeat(200_001))]) {
    await reader.goto(damaged);
    await reader.getByText("damaged or cut short").waitFor();
    await press(reader, "Dismiss");
  }
  assert.deepEqual(await keptDrafts(reader), ["// mine", "// theirs, edited"]);
  assert.deepEqual(browser.errors, []);
});

test("drafts come from files, go into files, and follow another tab", async (t) => {
  const { browser, url, page } = await openEditor(t);
  const choose = async (buffer) => {
    const [chooser] = await Promise.all([page.waitForEvent("filechooser"), inDraftMenu(page, "Open a file")]);
    await chooser.setFiles({ name: "old.js", mimeType: "text/javascript", buffer });
  };
  await write(page, "// first");
  await choose(Buffer.from("\uFEFF// 二\r\n// b"));
  await codeBox(page).getByText("// 二").waitFor();
  await inDraftMenu(page, "Delete this draft");
  await press(page, "Delete");
  await choose(Buffer.from("\uFEFF// 二\r\n// b", "utf16le"));
  await codeBox(page).getByText("// 二").waitFor();
  for (const bad of [Buffer.from([0x41, 0xff, 0xfe]), Buffer.alloc(200_001, " ")]) {
    await choose(bad);
    await page.getByText("old.js was not opened").waitFor();
    await press(page, "Dismiss");
  }
  const [download] = await Promise.all([page.waitForEvent("download"), inDraftMenu(page, "Save as a file")]);
  assert.equal(readFileSync(await download.path(), "utf8"), "// 二\n// b");
  assert.equal(download.suggestedFilename(), "old.js");
  await inDraftMenu(page, "Delete this draft");
  await press(page, "Delete");
  assert.deepEqual(await keptDrafts(page), ["// first"]);

  const other = await open(browser, url, "#write=1");
  await write(other, "// from the other tab");
  await codeBox(page).getByText("// from the other tab").waitFor();
  await other.evaluate(() => {
    Storage.prototype.setItem = () => {
      throw new DOMException("full", "QuotaExceededError");
    };
  });
  await write(other, "// refused");
  await other.getByText("not save your code").waitFor();
  assert.deepEqual(browser.errors, []);
});

test("a draft of version 1 opens, and records that cannot be read stay as they are", async (t) => {
  const { browser, page } = await openEditor(t);
  const records = {
    "raft-playground-code 1-1": '{"version":1,"name":"peer.js","code":"// kept","stage":3,"usedMs":1,"passed":{}}',
    "raft-playground-code 2-2": '{"version":2,"name":"peer.js","code":"// newer","stage":3,"usedMs":2}',
    "raft-playground-code 3-3": '{"version":1,"na',
  };
  await page.evaluate((records) => Object.assign(localStorage, records), records);
  await page.reload();
  await codeBox(page).getByText("// kept").waitFor();
  await write(page, "// changed");
  const stored = await page.evaluate(() => ({ ...localStorage }));
  for (const key of Object.keys(records).slice(1)) assert.equal(stored[key], records[key]);
  // The reload cancels the workers that are still loading.
  assert.deepEqual(browser.errors.filter((error) => !/^net::ERR_ABORTED: .*\/editor-\w+\//.test(error)), []);
});

/** Plays until this time of the live run, and pauses. */
async function playUntil(page, us) {
  await page.evaluate(() => window.raft.play());
  await until(page, ({ now_us }, us) => now_us >= us, us);
  await page.evaluate(() => window.raft.pause());
}

test("live play takes faults and writes, goes back, and replays with edits", async (t) => {
  const { browser, page } = await openEditor(t, "?speed=2#write=7");
  const peers = (pattern) => page.getByRole("button", { name: new RegExp(`^Peer \\d, .*${pattern}`, "i") });
  const written = page.locator(".logs .cell.committed", { hasText: "x=1" });
  await write(page, SOLUTION);
  await press(page, "Play live");
  await peers("leader").waitFor();
  await press(page, "Write a key");
  await written.nth(4).waitFor();
  await page.getByRole("button", { name: /^Crash peer/ }).click();
  await peers("down").waitFor();
  const crashed = (await peers("down").getAttribute("aria-label")).match(/\d/)[0];
  // The first recording ends after 10 s.
  await playUntil(page, 12_000_000);
  await peers("leader").waitFor();
  await assertReadable(page);

  const { now_us } = await state(page);
  await write(page, solutionWith("this.timer = 2;", 'this.timer = 2; console.log("beat");'));
  await press(page, "Replay with my edits");
  await peers("leader").click();
  await page.locator(".did", { hasText: "beat" }).waitFor();
  assert.equal((await state(page)).now_us, now_us);
  assert.match(await peers("down").getAttribute("aria-label"), new RegExp(`^Peer ${crashed}`));

  await page.getByRole("slider").fill("0");
  await selectPeer(page, 1);
  await page.getByRole("button", { name: /^Cut off/ }).click();
  await page.getByRole("button", { name: /^Heal/ }).waitFor();
  await playUntil(page, now_us);
  assert.equal((await peers("down").count()) + (await written.count()), 0, "the later commands are gone");
  assert.deepEqual(browser.errors, []);
});

test("live play waits for a slow worker, and keeps a pause that comes meanwhile", async (t) => {
  const { browser, page } = await openEditor(t, "?speed=16#write=7");
  await page.evaluate(() => {
    const post = Worker.prototype.postMessage;
    Worker.prototype.postMessage = function (message) {
      const send = () => post.call(this, message);
      if (!window.release && JSON.parse(message.job ?? "{}").until_us > 10_000_000) window.release = send;
      else send();
    };
  });
  await write(page, SOLUTION);
  await press(page, "Play live");
  const waiting = await until(page, ({ now_us }) => now_us >= 10_000_000).then(() => state(page));
  assert.equal(waiting.running, true);
  const end = await page.getByRole("slider").getAttribute("max");
  await page.evaluate(() => (window.raft.pause(), window.release()));
  await page.getByRole("slider").and(page.locator(`:not([max="${end}"])`)).waitFor();
  const { running, now_us } = await state(page);
  assert.deepEqual({ running, now_us }, { running: false, now_us: waiting.now_us });
  assert.deepEqual(browser.errors, []);
});

test("live play stops where a rule breaks, and the mended code gets past it", async (t) => {
  const { browser, page } = await openEditor(t, "?speed=2#write=7");
  await write(page, SOLUTION.replaceAll("this.save();", ""));
  await press(page, "Play live");
  await page.getByRole("button", { name: /^Peer \d, .*leader/i }).waitFor();
  await page.getByText("No violations").waitFor();
  await page.getByRole("button", { name: /^Crash peer/ }).click();
  await page.getByRole("button", { name: /^Restart peer/ }).click();
  await page.locator(".sentence.broken").waitFor();
  await page.locator(".sightings").waitFor();
  await write(page, SOLUTION);
  await press(page, "Replay with my edits");
  await page.getByText("No violations").waitFor();
  assert.deepEqual(browser.errors, []);
});

test("a phone runs checks, reads a failure, and edits only when asked", async (t) => {
  const phone = { viewport: { width: 390, height: 844 }, hasTouch: true, isMobile: true, colorScheme: "dark" };
  const { browser, page } = await openEditor(t, linkTo(VOTES_TWICE), phone);
  await runChecks(page);
  await assertReadable(page, { touch: true });
  await check(page, "Two candidates").click();
  await page.locator(".sentence.broken").waitFor();
  await assertReadable(page, { touch: true });
  await page.locator(".sightings .quote summary").first().click();
  await page.locator(".cm-line.fact").first().waitFor();
  assert.equal(await codeBox(page).getAttribute("contenteditable"), "false");
  await assertReadable(page, { touch: true });
  await press(page, "Edit here");
  assert.equal(await codeBox(page).getAttribute("contenteditable"), "true");
  assert.deepEqual(browser.errors, []);
});

test("a check that was not reached does not pass, and says what it waited for", async (t) => {
  const { page } = await openEditor(t, linkTo(solutionOf(7), 8));
  await runChecks(page);
  await page.locator(".check-list button", { hasText: "not reached" }).first().click();
  await page.locator(".run-head", { hasText: "does not pass" }).waitFor();
  await page.locator(".covered").waitFor();
  assert.doesNotMatch(await page.locator(".own-run").innerText(), /test pass/);
  assert.equal(await page.locator(".stages .passed, .rules-badge").count(), 0);
});

test("the editor follows the page into Chinese", async (t) => {
  const { page } = await openEditor(t);
  await runChecks(page);
  await page.locator(".toolbar .more > summary").click();
  await page.getByText("中文").click();
  await page.keyboard.press("Escape");
  await page.getByRole("heading", { name: "第 1 阶段" }).waitFor();
  await check(page, "两个候选者").click();
  assert.doesNotMatch(await page.locator(".run-head").innerText(), /\b[a-z]{3,} [a-z]{3,}\b/);
});

test("in Chinese, the skeleton and the situation of a failure are Chinese, too", async (t) => {
  const { page } = await openEditor(t, "#write=1", { locale: "zh-CN" });
  await codeBox(page).getByText("每个节点都运行这个类").waitFor();
  await write(page, VOTES_TWICE);
  await page.keyboard.press("Control+Enter");
  await check(page, "两个候选者").filter({ hasText: "失败" }).click();
  await page.locator(".sightings").waitFor();
  for (const text of await page.locator(".own-run .advice").allInnerTexts()) assert.doesNotMatch(text, /\b[a-z]{3,} [a-z]{3,}\b/);
});

test("a translated skeleton has the same code", () => {
  const code = (name) => readFileSync(new URL(`../../../web/editor/src/${name}.js`, import.meta.url), "utf8").replace(/\/\/.*|\/\*.*\*\//g, "");
  for (const name of ["skeleton", "store-skeleton"]) assert.equal(code(`${name}.zh`), code(name));
});

test("a misspelt field is named, and a selected peer shows its own fields", async (t) => {
  const { browser, page } = await openEditor(t, linkTo(solutionWith("m.lastLogIndex", "m.lastLogIdx")));
  await runChecks(page);
  await check(page, "The first election, without").click();
  await page.locator(".run-head .slip", { hasText: "lastLogIdx" }).getByRole("button").click();
  await page.locator(".cm-activeLine", { hasText: "m.lastLogIdx" }).waitFor();
  await selectPeer(page, 2);
  await page.getByRole("group", { name: "Your fields on peer 2" }).getByText("lastApplied").waitFor();
  await page.locator(".own-fields .changed", { hasText: "→" }).first().waitFor();
  await assertReadable(page);
  assert.deepEqual(browser.errors, []);
});

test("completion and hover know the messages", async (t) => {
  const { page } = await openEditor(t);
  const offered = (name) => page.locator(".cm-tooltip-autocomplete li", { hasText: name }).waitFor();
  for (const [typed, name] of [
    ['this.send(1, { type: "', "InstallSnapshot"],
    ['this.send(1, { type: "AppendEntries", prev', "prevLogTerm"],
    ['this.role = "', "candidate"],
    ["class Store extends Service { a() { this.re", "refuse"],
  ]) {
    await write(page, " ");
    await page.keyboard.type(typed);
    await offered(name);
  }
  await write(page, "m.leaderCommit");
  await codeBox(page).locator(".cm-line").hover({ position: { x: 60, y: 8 } });
  await page.locator(".explanation", { hasText: "The leader's commitIndex" }).waitFor();
});

test("five peers do not overlap in a window of 560 px, in any view", async (t) => {
  const wrong = solutionWith("this.votes = new Set([this.id]);", "this.votes ??= new Set([this.id]);");
  const { page } = await openEditor(t, linkTo(wrong), { viewport: { width: 1280, height: 560 } });
  const peers = page.getByRole("button", { name: /^Peer \d, / });
  const assertApart = () =>
    page.waitForFunction(() => {
      const places = [...document.querySelectorAll(".own-picture [aria-label^='Peer ']")].map((it) => it.getScreenCTM());
      return places.length === 5 && places.every((a) => places.every((b) => a === b || Math.hypot(a.e - b.e, a.f - b.f) > 40 * a.a));
    });
  await runChecks(page);
  await check(page, "In each term, another").click();
  await assertApart();
  await press(page, "Diagram");
  await assertApart();
  await press(page, "Diagram");
  await press(page, "4. Replicate: not run");
  await press(page, "Play live");
  await peers.nth(4).waitFor();
  await assertApart();
});

test("a page without the editor says what to install, and one without a network says so", async (t) => {
  const browser = await launch(t);
  const cases = [
    [{ status: 200, type: "text/javascript", body: 'export const missing = "Node.js";' }, "Install Node.js 26"],
    [{ status: 404, type: "text/plain", body: "" }, /editor .*not .*loaded/],
  ];
  for (const [instead, text] of cases) {
    const url = await serve(t, { change: (path, answer) => (/^editor.*\/index\.js$/.test(path) ? instead : answer) });
    const page = await open(browser, url, "#write=1");
    await page.getByText(text).waitFor();
    await press(page, "Close the editor");
    await until(page, ({ saved }) => saved);
  }
});
