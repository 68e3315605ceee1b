// What released versions of the page stored, handed out and promised to scripts: tests/samples has it.

import assert from "node:assert/strict";
import { existsSync, readFileSync, readdirSync } from "node:fs";
import { test } from "node:test";

import { launch } from "./lib/browser.mjs";
import { PATIENCE_MS, assertSound, leader, open, state, until } from "./lib/cluster.mjs";
import { restore } from "./lib/indexed-db.mjs";
import { more, panel, toolbar } from "./lib/page.mjs";
import { serve } from "./lib/server.mjs";
import { answers, lost } from "./lib/signatures.mjs";
import { answered, termsOf } from "./lib/what-if.mjs";

const SAMPLES = new URL("../samples/", import.meta.url);
// The next version gets the samples of its page when it is released.
const VERSIONS = readdirSync(SAMPLES, { withFileTypes: true }).filter(({ name }) => existsSync(new URL(`${name}/commands.txt`, SAMPLES)));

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

  test(`scripts written for window.raft of ${version} find every function, argument and answer`, async (t) => {
    const browser = await launch(t);
    const kept = json("window.raft.json");
    const now = await answers(browser, await serve(t), open, kept.map(({ call }) => call));
    const changed = kept.map(({ call, answer }, at) => lost(answer, now[at].answer, call[0]));
    assert.deepEqual(changed.filter(Boolean), []);
    assert.deepEqual(browser.errors, []);
  });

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

  // A version has samples only of the formats that are new in it.
  if (version !== "0.1.0" && !existsSync(new URL(`${version}/clusters.json`, SAMPLES))) continue;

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
    // Who knows the old page is told once where its buttons went.
    await page.getByRole("status").getByText("new order").waitFor();
    await press(page, "Dismiss");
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

  test(`a link of ${version} opens where it stood, and the page says that another version made it`, async (t) => {
    const browser = await launch(t);
    const url = await serve(t);
    const page = await open(browser, url, `#${link("view.link")}`);
    await notice(page, new RegExp(`shared by version ${version.replaceAll(".", "\\.")}\\. Version .* run`)).waitFor();
    await panel(page).getByRole("list", { name: "Events, latest first" }).waitFor();
    await page.getByRole("button", { name: /^Peer 3/, pressed: true }).waitFor();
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
    const story = await open(browser, url, `#${link("story.link")}`);
    await story.getByRole("img", { name: /^Step \d of \d$/ }).waitFor();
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
