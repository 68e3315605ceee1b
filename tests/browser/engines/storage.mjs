// What the page keeps in other engines than Chromium's. `cargo xtask test engines` runs this; it sets
// FIREFOX and WEBKIT_PYTHON to what is installed.

import assert from "node:assert/strict";
import { test } from "node:test";

import { temporaryProfile } from "../lib/cleanup.mjs";
import { SPEED } from "../lib/cluster.mjs";
import { ENGINES, start } from "../lib/engines.mjs";
import { QUIET } from "../lib/page.mjs";
import { serve } from "../lib/server.mjs";

/** The address of a page that plays fast, and in which nobody writes but the test. */
const served = async (t) => `${await serve(t)}?speed=${SPEED}&${QUIET}`;

const notices = (tab) => tab.evaluate(() => raft.state().notices);
const isSaved = (tab) => tab.until(() => raft.state().saved);

/** Puts many values at once, and resolves to those that were acknowledged while others were not. */
async function burst(tab) {
  await tab.evaluate(() => {
    window.acknowledged = {};
    for (let n = 0; n < 400; n += 1) {
      const [key, value] = [`key ${n}`, `value ${n}`];
      raft.put(key, value).then((answer) => {
        if (answer === "ok") window.acknowledged[key] = value;
      });
    }
  });
  await tab.until(() => Object.keys(window.acknowledged).length >= 20);
  return tab.evaluate(() => window.acknowledged);
}

const LESSON_FIELD = ".lesson-editor textarea";

/** Adds text at the end of a field, or of the code, which is in a shadow root. */
const type = (tab, selector, text) =>
  tab.until((selector, text) => {
    const field = (document.querySelector(".code-text")?.shadowRoot ?? document).querySelector(selector);
    field?.focus();
    field?.setSelectionRange?.(field.value.length, field.value.length);
    return !!field && document.execCommand("insertText", false, text);
  }, selector, text);

const stores = (tab, ...texts) =>
  tab.until((texts) => Object.values(localStorage).some((record) => texts.every((text) => record.includes(text))), texts);

async function assertKept(tab, acknowledged) {
  const found = await tab.evaluate(async () => Object.fromEntries((await raft.scan()).pairs));
  for (const [key, value] of Object.entries(acknowledged)) assert.equal(found[key], value, key);
}

for (const [name, engine] of Object.entries(ENGINES)) {
  const skip = !engine.program && "not installed";
  const check = (what, body) => test(`${name}: ${what}`, { skip }, body);

  check("a browser killed in the middle of a burst of puts keeps every acknowledged one", async (t) => {
    const url = await served(t);
    const profile = await temporaryProfile(t);
    const killed = await start(t, engine, profile);
    const tab = await killed.open(url);
    await isSaved(tab);
    const acknowledged = await burst(tab);
    await killed.kill();

    const browser = await start(t, engine, profile);
    const back = await browser.open(url);
    assert.deepEqual(await notices(back), []);
    await assertKept(back, acknowledged);
    assert.deepEqual([...killed.errors, ...browser.errors], []);
  });

  check("a second tab is told of the first, and takes over all that was acknowledged", async (t) => {
    const url = await served(t);
    const browser = await start(t, engine, await temporaryProfile(t));
    const first = await browser.open(url);
    await isSaved(first);
    await burst(first);
    const second = await browser.open(url);
    assert.match(String(await notices(second)), /^Another tab .*running/);
    await second.press("Take over here");
    await isSaved(second);
    await first.until(() => !raft.state().saved);
    assert.match(String(await notices(first)), /taken the cluster over/);
    await assertKept(second, await first.evaluate(() => window.acknowledged));
    assert.deepEqual(await notices(second), []);

    await second.evaluate(() => raft.put("later", "in the second tab"));
    await first.evaluate(() => {
      URL.createObjectURL = (file) => ((window.exported = file), "#");
      HTMLAnchorElement.prototype.click = () => {};
    });
    for (const name of ["Clusters", "Rename, copy, export or delete Cluster 1", "Export: Cluster 1"]) await first.press(name);
    await first.until(() => window.exported !== undefined);
    assert.ok(await first.evaluate(async () => (await window.exported.text()).includes("in the second tab")));
    assert.deepEqual(browser.errors, []);
  });

  check("two tabs write one lesson and one Raft, and neither undoes the other", async (t) => {
    const browser = await start(t, engine, await temporaryProfile(t));
    const url = `${await serve(t)}?memory=1&paused=1&${QUIET}`;
    const [first, second] = [await browser.open(url), await browser.open(url)];
    await first.press("Lessons");
    await first.press("Write one of your own");
    await type(first, LESSON_FIELD, "first-tab");
    await second.press("Lessons");
    await second.until(() => [...document.querySelectorAll("button")].some((it) => /^Go on writing/.test(it.textContent) && !it.click()));
    await second.until((field) => document.querySelector(field)?.value.includes("first-tab"), LESSON_FIELD);
    await type(second, LESSON_FIELD, " second-tab");
    await first.until((field) => document.querySelector(field).value.includes("second-tab"), LESSON_FIELD);
    await type(first, LESSON_FIELD, " first-again");
    await stores(second, "first-tab second-tab first-again");

    await first.press("Code");
    await type(first, ".cm-content", "/* first-tab */");
    await stores(second, "/* first-tab */");
    await second.press("Code");
    await type(second, ".cm-content", "/* second-tab */");
    await first.until(() => document.querySelector(".code-text").shadowRoot.textContent.includes("second-tab"));
    await type(first, ".cm-content", "/* first-again */");
    await stores(second, "/* first-tab */", "/* second-tab */", "/* first-again */");
    assert.deepEqual(browser.errors, []);
  });

  check("a database whose making was broken off is no cluster", async (t) => {
    const url = await served(t);
    const browser = await start(t, engine, await temporaryProfile(t));
    const tab = await browser.open(url);
    await isSaved(tab);
    // WebKit lists it from then on, with version 0.
    await tab.evaluate(
      () =>
        new Promise((resolve) => {
          const request = indexedDB.open("raft-playground.1", 2);
          request.onupgradeneeded = () => request.transaction.abort();
          request.onerror = (event) => resolve(event.preventDefault());
        }),
    );
    // WebKit reports an error if a reload interrupts the download of the service worker.
    await tab.until(() => navigator.serviceWorker.controller !== null);
    await tab.reload();
    await isSaved(tab);
    await tab.press("Clusters");
    await tab.until(() => document.querySelectorAll("dialog[open] li").length > 0);
    const clusters = await tab.evaluate(() => document.querySelectorAll("dialog[open] li").length);
    assert.equal(clusters, 1);
    assert.deepEqual(browser.errors, []);
  });
}
