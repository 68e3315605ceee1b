// Steps that the tests of "Write your Raft" share.

import assert from "node:assert/strict";
import { deflateSync } from "node:zlib";

import { sample } from "./jobs.mjs";
import { press } from "./lessons.mjs";

/** @typedef {import("playwright-core").Page} Page */

/** How long the checks of all stages may take on a busy machine, in milliseconds. */
const CHECKS_MS = 540_000;

/** A Raft that passes all stages. */
export const SOLUTION = sample("solution.js");

/**
 * The solution with one part replaced.
 * @type {(part: string, by: string) => string}
 */
export function solutionWith(part, by) {
  assert.ok(SOLUTION.includes(part), `the solution has no ${part}`);
  return SOLUTION.replace(part, () => by);
}

/** Fails in stage 1: a peer votes for everybody who asks. */
export const VOTES_TWICE = solutionWith("(this.votedFor === null || this.votedFor === m.from)", "true");

/** @type {(code: string, part: string) => number} */
export const lineOf = (code, part) => code.split("\n").findIndex((line) => line.includes(part)) + 1;

/** @type {(code: string, stage?: number) => string} */
export const linkTo = (code, stage = 1) => `#write=${stage}&code=${deflateSync(code).toString("base64url")}`;

/** @type {(page: Page) => import("playwright-core").Locator} */
export const codeBox = (page) => page.locator(".cm-content");

/**
 * Replaces all code, as pasting does.
 * @type {(page: Page, code: string) => Promise<void>}
 */
export async function write(page, code) {
  await codeBox(page).press("ControlOrMeta+a");
  await codeBox(page).evaluate((box, text) => {
    const clipboardData = new DataTransfer();
    clipboardData.setData("text/plain", text);
    box.dispatchEvent(new ClipboardEvent("paste", { clipboardData, bubbles: true, cancelable: true }));
  }, code);
}

/**
 * Runs the checks, and waits for their end.
 * @param {Page} page
 */
export async function runChecks(page) {
  await press(page, "Run checks");
  await page.getByRole("button", { name: "Run checks" }).waitFor({ timeout: CHECKS_MS });
}

/** @type {(page: Page, title: string) => import("playwright-core").Locator} */
export const check = (page, title) => page.locator(".check-list button").filter({ hasText: title });

/** @type {(page: Page, entry: string | RegExp) => Promise<void>} */
export async function inDraftMenu(page, entry) {
  await page.locator(".drafts summary").click();
  await page.locator(".drafts").getByRole("button", { name: entry }).click();
}

/**
 * The code of each draft that the browser keeps, in the order of the alphabet.
 * @type {(page: Page) => Promise<string[]>}
 */
export const keptDrafts = (page) =>
  page.evaluate(() =>
    Object.keys(localStorage)
      .filter((key) => key.startsWith("raft-playground-code "))
      .map((key) => JSON.parse(localStorage.getItem(key) ?? "").code)
      .sort(),
  );
