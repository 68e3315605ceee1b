// What released versions of the page stored and handed out: tests/samples has it.

import assert from "node:assert/strict";
import { existsSync, readFileSync, readdirSync } from "node:fs";
import { test } from "node:test";

import { launch } from "./lib/browser.mjs";
import { PATIENCE_MS, assertSound, leader, open, state, until } from "./lib/cluster.mjs";
import { codeBox } from "./lib/code-editor.mjs";
import { restore } from "./lib/indexed-db.mjs";
import { more, panel, tool, toolbar } from "./lib/page.mjs";
import { drop, shown } from "./lib/recordings.mjs";
import { serve } from "./lib/server.mjs";
import { answered, termsOf } from "./lib/what-if.mjs";

const SAMPLES = new URL("../samples/", import.meta.url);
const VERSIONS = readdirSync(SAMPLES, { withFileTypes: true }).filter((entry) => entry.isDirectory());

const press = (page, name, options) => page.getByRole("button", { name, ...options }).click();
const notice = (page, text) => page.getByRole("alert").getByText(text);

/** Compares what peers have on their disks with what they had, value by value. */
function assertKept(now, then) {
  const stored = ({ id, up, term, vote, applied, last_index: last, log, keys }) => ({ id, up, term, vote, applied, last, log, keys });
  assert.deepEqual(now.peers.map(stored), then.peers.map(stored));
  assert.deepEqual([now.seed, now.now_us, now.saved], [then.seed, then.now_us, then.saved]);
}

for (const { name: version } of VERSIONS) {
  const read = (name) => readFileSync(new URL(`${version}/${name}`, SAMPLES));
  const json = (name) => JSON.parse(read(name));
  const link = (name) => read(name).toString();

  if (existsSync(new URL(`${version}/what-if.json`, SAMPLES))) {
    test(`links to What if of ${version} show their logs in an embed, after one question at most`, async (t) => {
      const [browser, url] = [await launch(t), await serve(t)];
      for (const { fragment, logs } of json("what-if.json")) {
        const page = await open(browser, url, `?embed=1${fragment}`);
        await answered(page);
        if (version < "0.6.0" && (await page.locator("#logs-text").isVisible())) await press(page, /^(Skip it|They are terms)$/);
        await page.locator(".question-cards section").first().waitFor();
        assert.deepEqual(await termsOf(page), logs);
        await page.close();
      }
      assert.deepEqual(browser.errors, []);
    });
  }

  // Some versions have samples only of the formats that are new in them.
  if (!existsSync(new URL(`${version}/clusters.json`, SAMPLES))) continue;

  /** A browser that has what the page of that version stored. */
  const returning = async (t) => {
    const browser = await launch(t);
    const url = await serve(t);
    const page = await browser.context.newPage();
    // Of this origin, and without a program.
    await page.goto(`${url}icon.svg`);
    await page.evaluate(restore, json("databases.json"));
    await page.close();
    // For a picture the browser looks for an icon that there is not.
    browser.errors.length = 0;
    return { browser, url };
  };

  test(`clusters that ${version} saved open with everything that their peers had, and go on`, async (t) => {
    const { browser, url } = await returning(t);
    const page = await open(browser, url, "?paused=1&speed=16");
    assert.equal(await page.evaluate(() => document.documentElement.dataset.theme), "dark");
    await page.locator("summary").and(page.getByLabel("更多")).click();
    await page.getByRole("radio", { name: "English" }).click();
    await page.keyboard.press("Escape");
    for (const [name, then] of Object.entries(json("clusters.json"))) {
      await more(page, "Clusters");
      const dialog = page.getByRole("dialog", { name: "Clusters" });
      const line = dialog.getByRole("listitem").filter({ hasText: name });
      await line.waitFor({ timeout: PATIENCE_MS });
      if (await line.getByText("open here").count() === 0) await press(dialog, `Open: ${name}`);
      else await page.keyboard.press("Escape");
      await dialog.waitFor({ state: "hidden" });
      await until(page, ({ saved, seed }, expected) => saved && seed === expected, then.seed);
      assertKept(await state(page), then);
      assert.deepEqual((await state(page)).notices, []);
    }
    for (const [name, { peers }] of Object.entries(json("clusters.json")).reverse()) {
      await more(page, "Clusters");
      const dialog = page.getByRole("dialog", { name: "Clusters" });
      const line = dialog.getByRole("listitem").filter({ hasText: name });
      await line.waitFor({ timeout: PATIENCE_MS });
      if (await line.getByText("open here").count() === 0) await press(dialog, `Open: ${name}`);
      else await page.keyboard.press("Escape");
      await dialog.waitFor({ state: "hidden" });
      await page.evaluate(() => window.raft.play());
      await leader(page);
      assert.deepEqual(await page.evaluate(() => window.raft.scan()), { pairs: peers[0].keys });
      await page.evaluate(() => window.raft.put("new", "value"));
      await until(page, (now) => now.peers.every(({ keys }) => keys.some(([key]) => key === "new")));
      await page.evaluate(() => window.raft.pause());
    }
    await assertSound(page, browser);
  });

  if (version !== "0.1.0") {
    test(`the drafts, moves, recordings and patterns that ${version} kept are still there`, async (t) => {
      const { browser, url } = await returning(t);
      const page = await open(browser, url, "?memory=1&paused=1");
      await page.locator("summary").and(page.getByLabel("更多")).click();
      await page.getByRole("radio", { name: "English" }).click();
      await page.keyboard.press("Escape");
      await press(await tool(page, "Your lab"), "Your recordings (3)");
      await press(page, /^voter-restarts-0/);
      await shown(page, "voter-restarts-0");
      await drop(page, { "again.log": readFileSync(new URL("0.2.0/plain.log", SAMPLES), "utf8") });
      const patterns = json("databases.json").localStorage["raft-playground-patterns"];
      assert.equal(await page.getByRole("textbox", { name: "Patterns" }).inputValue(), patterns);

      const author = await open(browser, url, "?memory=1&paused=1");
      await press(await tool(author, "Lessons"), "Go on writing");
      await press(author, "Step 2 of 2");
      assert.equal(await author.getByLabel("Text of step 2").inputValue(), "Crash it.");
      for (const fragment of ["write=2", link("code.fragment")]) {
        await codeBox(await open(browser, url, `?memory=1#${fragment}`)).getByText("// 我的 Raft, not begun").waitFor();
      }
      for (const address of ["?memory=1&puzzle=small-circle", `?memory=1#${link("result.link")}`]) {
        await (await open(browser, url, address)).getByText("Solved, in 4 moves.").waitFor();
      }
      assert.deepEqual(browser.errors, []);
    });
  }

  test(`a cluster that ${version} exported is imported whole`, async (t) => {
    const browser = await launch(t);
    const page = await open(browser, await serve(t), "?paused=1");
    await more(page, "Clusters");
    const dialog = page.getByRole("dialog", { name: "Clusters" });
    const file = { name: "cluster.raft", mimeType: "", buffer: read("cluster.raft") };
    await dialog.getByLabel("From a file").setInputFiles(file);
    await dialog.getByText("Imported as").waitFor();
    await press(dialog, /^Open: Übung 2/);
    await dialog.waitFor({ state: "hidden" });
    const then = json("clusters.json")["Übung 2"];
    await until(page, ({ saved, seed }, expected) => saved && seed === expected, then.seed);
    assertKept(await state(page), then);
    await assertSound(page, browser);
  });

  test(`a link of ${version} opens where it stood`, async (t) => {
    const browser = await launch(t);
    const url = await serve(t);
    const page = await open(browser, url, `#${link("view.link")}`);
    // A later link has a digest, which shows that the run is still the same.
    if (version === "0.1.0") await notice(page, /shared by version 0\.1\.0\. Version .* run/).waitFor();
    // Only this sample names a tool beside its selection.
    if (version === "0.1.0") await panel(page).getByRole("list", { name: "Events, latest first" }).waitFor();
    await page.getByRole("button", { name: /^Peer 3/, pressed: true }).waitFor();
    assert.equal(await notice(page, /shared by/).count(), Number(version === "0.1.0"));
    const { seed, peers } = await state(page);
    assert.deepEqual([seed, peers[1].up], ["42", false]);
    // What this page shares is its own.
    const own = await page.evaluate(() => window.raft.link());
    const again = await open(browser, url, `#${own}`);
    await until(again, ({ now_us: now }, then) => now === then, (await state(page)).now_us);
    assert.equal(await again.evaluate(() => window.raft.digest()), await page.evaluate(() => window.raft.digest()));
    assert.equal(await notice(again, /shared by/).count(), 0);
    await assertSound(again, browser);
  });

  test(`a link of ${version} to disks starts the peers from them`, async (t) => {
    const browser = await launch(t);
    const page = await open(browser, await serve(t), `#${link("disks.link")}`);
    const then = json("clusters.json")["Übung 2"];
    const keys = ({ peers }) => peers.map(({ log, keys }) => ({ log, keys }));
    assert.deepEqual(keys(await state(page)), keys(then));
    await assertSound(page, browser);
  });

  test(`lessons and stories that were shared from ${version} are told with every word`, async (t) => {
    const browser = await launch(t);
    const url = await serve(t);
    const lesson = await open(browser, url, `#${link("lesson.link")}`);
    await lesson.getByRole("heading", { name: "Wer führt? 谁是领导者" }).waitFor();
    for (const text of ["<b>Peer 3</b> is about to stop.", "What happens next?", "An election", "Nothing"]) {
      await lesson.getByText(text).first().waitFor();
    }
    await press(lesson, "Nothing");
    await lesson.getByRole("button", { name: "Nothing right" }).waitFor();
    await press(lesson, "Next");
    await lesson.getByText("Crash it.").waitFor();
    await lesson.evaluate(() => window.raft.crash(3));
    await lesson.getByText("Done", { exact: true }).waitFor();
    if (existsSync(new URL(`${version}/story.link`, SAMPLES))) {
      const story = await open(browser, url, `#${link("story.link")}`);
      await story.getByRole("img", { name: /^Step \d of \d$/ }).waitFor();
    }
    // It tells of a mistake that breaks a rule.
    assert.deepEqual(browser.errors, []);
  });

  test(`a trace and a run that ${version} saved open from their files`, async (t) => {
    const browser = await launch(t);
    const page = await open(browser, await serve(t), "?memory=1&paused=1");
    const choose = async (name) => {
      await toolbar(page, "Share");
      const buffer = read(name);
      await page.getByLabel("Open a file").setInputFiles({ name, mimeType: "", buffer });
    };
    await choose("page.trace.jsonl");
    await page.getByText(/all \d+ lines .*same|first difference.* event \d+/).waitFor();
    await until(page, ({ seed }) => seed === "7");
    await page.keyboard.press("Escape");
    await choose("run.json");
    await until(page, ({ seed, peers }) => seed === "42" && !peers[1].up);
    await assertSound(page, browser);
  });
}
