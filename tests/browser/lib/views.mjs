// Every view of the page, one after the other, to look for what nobody can read, reach or hear.

import assert from "node:assert/strict";

import { axeFaults, installAxe } from "./axe.mjs";
import { launch } from "./browser.mjs";
import { assertSound, leader, open } from "./cluster.mjs";
import { layoutFaults } from "./layout.mjs";
import { PATTERN, PLAIN_LOG, drop, recording } from "./recordings.mjs";
import { serve } from "./server.mjs";
import { REAL_PAIRS } from "./store.mjs";

/** The tools, as addresses name them. */
const TOOLS = [
  "lessons",
  "puzzles",
  "console",
  "answers",
  "faults",
  "checks",
  "bugs",
  "search",
  "inside",
  "history",
  "events",
  "charts",
  "your-raft",
  "recordings",
  "test-output",
  "patterns",
  "shapes",
  "time",
];
const SELECTED = ["peer 2", "peer 4", "client", "link 1 2", "entry 2 1", "entry 8 6", `key ${REAL_PAIRS[1][0]}`];

/** Phones and tablets are touched. A finger needs more room than a pointer. */
const isTouched = ({ width, height }) => width < 900 || height < 500;

/** Two frames: one that draws, and one that has been drawn. */
export const drawn = (page) =>
  page.evaluate(() => new Promise((done) => requestAnimationFrame(() => requestAnimationFrame(done))));

async function address(page, pairs) {
  await page.evaluate((hash) => (location.hash = hash), new URLSearchParams(pairs).toString());
  await drawn(page);
}

async function lookAtTools(page, look) {
  for (const tab of TOOLS) {
    await address(page, { tab });
    await look(`the tool ${tab}`);
    await page.keyboard.press("Escape");
    await page.keyboard.press("Escape");
  }
}

async function lookAtSelected(page, look) {
  for (const selected of SELECTED) {
    await address(page, { selected });
    await look(`${selected}, selected`);
    await address(page, { selected, tab: "inspector" });
    await look(`every field of ${selected}`);
    await page.keyboard.press("Escape");
    await page.keyboard.press("Escape");
  }
}

/** Looks at the menu and at every dialog that it or the toolbar opens. */
async function lookAtMenu(page, look) {
  const menu = page.locator("details.more > summary");
  await menu.click();
  await look("the menu");
  const dialog = page.getByRole("dialog");
  const entries = page.locator("nav.menu > button:visible");
  const dialogs = [];
  for (let at = 0; at < (await entries.count()); at += 1) {
    const name = (await entries.nth(at).textContent()).trim();
    await entries.nth(at).click();
    await drawn(page);
    if ((await dialog.count()) > 0) {
      dialogs.push(name);
      await look(`the dialog ${name}`);
      const folded = dialog.locator("summary:visible, [aria-expanded=false]:visible");
      if ((await folded.count()) > 0) {
        await folded.first().click();
        await look(`the dialog ${name}, unfolded`);
      }
    }
    await page.keyboard.press("Escape");
    await page.keyboard.press("Escape");
    if (!(await entries.first().isVisible())) await menu.click();
  }
  await page.keyboard.press("Escape");
  assert.ok(dialogs.length >= 3, `the menu has only these dialogs: ${dialogs}`);
  for (const button of await page.locator(".toolbar > [aria-haspopup=dialog]:visible").all()) {
    await button.click();
    await dialog.waitFor();
    await look(`the dialog ${await button.textContent()}`);
    await page.keyboard.press("Escape");
  }
}

/** Looks at a plain log, at the example, and at a recording with every tool. */
async function lookAtRecordings(page, look) {
  await drop(page, { "test.log": PLAIN_LOG, "raft.patterns": PATTERN });
  await page.locator(".log-lines .understood").first().waitFor();
  // The log is shown once it is saved.
  await page.locator(".toolbar").getByText("test.log").waitFor({ state: "attached" });
  await look("the patterns of a log");
  await address(page, { recording: "example" });
  await page.locator(".your-raft .acts .main").click();
  await look("the example");
  await drop(page, { "run.jsonl": recording("TestFigure8Unreliable3C", { broken: true }) });
  await page.locator("#tool").waitFor({ state: "detached" });
  await look("a recording");
  await lookAtTools(page, (view) => look(`${view} of a recording`));
}

/**
 * Asserts that everything can be read, reached and heard in each view of a window of this size. `look` is
 * "light", "dark", "forced" (the colours of the system) or "still" (reduced motion); `zoom` is how much
 * larger somebody has made the page.
 */
export async function assertViews(t, { width, height, look, locale, zoom = 1, axe = false }) {
  const size = { width: Math.round(width / zoom), height: Math.round(height / zoom) };
  const touch = isTouched(size) && zoom === 1;
  const browser = await launch(t, {
    locale,
    viewport: size,
    deviceScaleFactor: zoom,
    hasTouch: touch,
    isMobile: touch,
    colorScheme: look === "dark" ? "dark" : "light",
    forcedColors: look === "forced" ? "active" : "none",
    reducedMotion: look === "still" ? "reduce" : "no-preference",
    bypassCSP: true,
  });
  const page = await open(browser, await serve(t), "?seed=7&speed=16");
  await leader(page);
  for (const pair of REAL_PAIRS) await page.evaluate((pair) => window.raft.put(...pair), pair);
  // In this order, so that the page always says that it waits.
  await page.evaluate(() => window.raft.pause());
  await page.evaluate(() => window.raft.crash(4));
  await page.locator(".past-pill").waitFor();
  if (axe) await installAxe(page);
  // Each fault with the first view that has it: some are in all of them.
  const found = new Map();
  const search = async (view) => {
    const faults = [...(await layoutFaults(page, { touch })), ...(axe ? await axeFaults(page) : [])];
    for (const fault of faults) if (!found.has(fault)) found.set(fault, view);
  };
  await search("the first sight");
  await lookAtTools(page, search);
  await lookAtSelected(page, search);
  await lookAtMenu(page, search);
  await assertSound(page, browser);
  await lookAtRecordings(page, search);
  assert.deepEqual([...found].map(([fault, view]) => `${view}: ${fault}`), []);
  assert.deepEqual(browser.errors, []);
}
