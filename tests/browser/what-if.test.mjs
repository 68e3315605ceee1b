// The view "What if": typed logs, their answers, and the runs that show them.

import assert from "node:assert/strict";
import { readFile } from "node:fs/promises";
import { test } from "node:test";

import { axeFaults, installAxe } from "./lib/axe.mjs";
import { launch } from "./lib/browser.mjs";
import { assertSound, leader, open, state } from "./lib/cluster.mjs";
import { layoutFaults } from "./lib/layout.mjs";
import { button, narrates, press } from "./lib/lessons.mjs";
import { download } from "./lib/recordings.mjs";
import { serve } from "./lib/server.mjs";
import { variants } from "./lib/variants.mjs";

const link = (logs) => `#logs=${encodeURIComponent(logs.replaceAll("/", "\n"))}`;
const says = (page, text) => page.locator(".question-cards").filter({ hasText: text }).waitFor();
const cell = (page, peer, index) => page.locator(".what-if .log-row").nth(peer).locator("> span").nth(index);
const textBox = (page) => page.locator("#logs-text");
const lengths = async (page) => (await state(page)).peers.map((peer) => peer.last_index);

async function playToEnd(page) {
  await page.locator(".narrator").waitFor();
  while (!(await button(page, "Back to the logs").isVisible())) await page.keyboard.press("ArrowRight");
}

test("text and cells edit one value, which a mistake and a reload keep", async (t) => {
  const browser = await launch(t);
  const page = await open(browser, await serve(t), "?seed=1&speed=16");
  await leader(page);
  await page.evaluate(() => window.raft.put("k", "v"));
  await press(page, "What if");
  await press(page, "From my cluster");
  await says(page, "Entries 6 and 7 of");

  await textBox(page).clear();
  await textBox(page).pressSequentially("1 1 3\n1 2 3\n1 x 2");
  await page.getByRole("alert").getByText(/Line 3: “x” .*term/).waitFor();
  for (let left = "x 2".length; left > 0; left--) await page.keyboard.press("Backspace");
  await says(page, "No: Log Matching");
  await cell(page, 2, 2).click();
  await page.keyboard.type("1");
  await says(page, "It takes 2 elections");
  await press(page, "Figure 7");
  await says(page, "(d)");
  await textBox(page).press("Escape");
  await textBox(page).press("Control+z");
  await says(page, "It takes 2 elections");
  await page.waitForURL((url) => url.hash === link("1 1 3/1 1 3/1/"));
  await page.reload();
  await says(page, "Entries 1 to 3 of peer 1");
  await assertSound(page, browser);
});

test("each answer can be watched, and leads back to the logs or on to the playground", async (t) => {
  const browser = await launch(t);
  const page = await open(browser, await serve(t), link("1 2/1 2/1 3 3"));
  await press(page, "Show how");
  await playToEnd(page);
  assert.deepEqual(await lengths(page), [2, 2, 3]);
  await press(page, "Back to the logs");

  await cell(page, 1, 2).click();
  await says(page, "No, although");
  await press(page, "Show how it is lost");
  await playToEnd(page);
  await narrates(page, /Entry 2 .*no longer/);
  assert.deepEqual(await lengths(page), [4, 4, 4]);
  await page.keyboard.press("Escape");

  await cell(page, 2, 0).click();
  await press(page, "Let peer 2 win");
  await playToEnd(page);
  assert.equal((await state(page)).peers[1].role, "leader");
  await press(page, "Back to the logs");

  await press(page, "Explore from here");
  await page.locator(".stage").waitFor();
  assert.deepEqual(await lengths(page), [2, 2, 3]);
  await assertSound(page, browser);
});

test("a pasted excerpt is read, offered its cluster, and repaired", async (t) => {
  const browser = await launch(t);
  const page = await open(browser, await serve(t), link("Question 3/leader: 1 1 2 4 4/follower: 1 1 2 3 3 3 (slow)"));
  await page.getByRole("status").getByText("Question 3").waitFor();
  await press(page, "List the round trips");
  const nextIndexes = page.locator(".round-trips td:first-child");
  await page.getByRole("radio", { name: "Figure 2" }).waitFor();
  assert.deepEqual(await nextIndexes.allInnerTexts(), ["6", "5", "4"]);
  await page.getByRole("radio", { name: "Fast backup" }).click();
  await page.getByRole("cell", { name: "XTerm 3, XIndex 4" }).waitFor();
  await press(page, "Watch our core");
  await playToEnd(page);
  assert.deepEqual(await lengths(page), [6, 6, 0]);
  await press(page, "Back to the logs");

  await page.getByRole("combobox", { name: "Leader" }).selectOption("follower");
  await says(page, "How does follower repair leader?");
  await press(page, "Use 3 peers");
  await says(page, "Show how");
  await press(page, "Explore from here");
  await page.locator(".stage").waitFor();
  assert.deepEqual(await lengths(page), [5, 6, 0]);
  await assertSound(page, browser);
});

test("an embedded hand-out checks guesses", async (t) => {
  const page = await open(await launch(t), await serve(t), `?embed=1${link("1 1/1 1/1")}&hide=1`);
  await press(page, "No");
  await says(page, "Not quite");
  assert.equal(await page.locator(".what-if .committed, .what-if .answer, textarea:visible").count(), 0);
  await cell(page, 1, 0).click();
  await cell(page, 2, 0).click();
  await button(page, "Check").first().click();
  await says(page, "Right");
});

test("Share saves typed logs and those of the playground as a picture", async (t) => {
  const browser = await launch(t);
  const page = await open(browser, await serve(t), link("a<b&c: 1 77 77/d: 1"));
  const saved = async (format) => readFile(await (await download(page, button(page, `Save as ${format}`))).path());
  await says(page, "Show how");
  await press(page, "Share");
  assert.match(String(await saved("SVG")), />a&lt;b&amp;c<.*>77</);
  assert.equal((await saved("PNG")).toString("latin1", 1, 4), "PNG");
  await page.keyboard.press("Escape");
  await press(page, "Explore from here");
  await page.locator(".stage").waitFor();
  await press(page, "Share");
  await page.getByText("Picture of the logs").click();
  assert.match(String(await saved("SVG")), />77<.*>x=1</);
  await page.keyboard.press("Escape");
  await page.evaluate(async () => {
    const { raft } = window;
    await raft.open({ scenario: { version: raft.scenario().version, seed: 7, peers: 3 } });
    raft.pause();
    const run = (us) => {
      const end = raft.state().now_us + us;
      while (raft.state().now_us < end) raft.step(10);
    };
    run(3_000_000);
    for (const [key, value] of [["price", "12500"], ["a-long-key", "a long value"], ["count", "42"]]) {
      raft.put(key, value);
      run(300_000);
    }
  });
  await press(page, "Share");
  await page.getByText("Picture of the logs").click();
  const svg = String(await saved("SVG"));
  assert.match(svg, />count=42</);
  const texts = [...svg.matchAll(/<text[^>]*>(.*?)<\/text>/g)].map(([, text]) => text);
  const cells = await page.locator(".logs-picture .entry > span").evaluateAll((all) =>
    all.map((cell) => ({ text: cell.textContent, fits: cell.scrollWidth <= cell.parentElement.clientWidth })));
  assert.deepEqual(cells.filter(({ text, fits }) => text && !(fits && texts.includes(text))), []);
  await assertSound(page, browser);
});

test("the text survives a search that cannot be loaded", async (t) => {
  const browser = await launch(t, { serviceWorkers: "block" });
  await browser.context.route(/raft-worker.*wasm/, (route) => route.abort());
  const page = await open(browser, await serve(t), link("1 5/1 5/1"));
  const again = page.getByRole("button", { name: "could not be loaded" });
  await again.waitFor();
  await browser.context.unrouteAll();
  await again.click();
  await says(page, "Entries 1 and 2 of peer 1");
});

for (const [width, height, colorScheme, locale] of variants([[1280, 600, "light", "en"], [375, 667, "dark", "zh-CN"]])) {
  test(`all of Figure 7 is in reach at ${width} × ${height}, ${colorScheme}, ${locale}`, async (t) => {
    const touch = width < 900;
    const browser = await launch(t, { viewport: { width, height }, colorScheme, locale, hasTouch: touch, isMobile: touch, bypassCSP: true });
    const page = await open(browser, await serve(t), link(""));
    await page.getByRole("button", { name: / 7$/ }).click();
    await says(page, "(d)");
    await cell(page, 2, 0).click();
    await page.locator(".doomed").first().waitFor();
    await installAxe(page);
    const faults = async () => [...(await layoutFaults(page, { touch })), ...(await axeFaults(page))];
    assert.deepEqual(await faults(), []);
    await page.locator(touch ? ".question-cards [role=radio]" : ".question-cards section button").last().click();
    await page.locator(".round-trips").waitFor();
    assert.deepEqual(await faults(), []);
  });
}
