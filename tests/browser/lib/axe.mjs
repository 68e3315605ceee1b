// Accessibility, as far as axe-core finds it.

import { readFileSync } from "node:fs";
import { createRequire } from "node:module";

const AXE = readFileSync(createRequire(import.meta.url).resolve("axe-core/axe.min.js"), "utf8");

/** Puts axe into the page. Its policy would refuse that, so the browser must ignore it: `bypassCSP`. */
export const installAxe = (page) => page.evaluate(AXE);

/** axe takes each item of a flex box for a word, but a long key is one word in several items. */
function isNamedByItsText(selector) {
  const element = document.querySelector(selector);
  return element !== null && element.ariaLabel === element.textContent;
}

/** All that axe finds in the open view, one line each. */
export async function axeFaults(page) {
  // A colour in the middle of its transition has less contrast than at either end.
  await page.evaluate(() => document.getAnimations().forEach((change) => change.finish()));
  const { violations } = await page.evaluate(() => window.axe.run(document, { resultTypes: ["violations"] }));
  const faults = [];
  for (const { id, nodes } of violations) {
    for (const { target, html, failureSummary } of nodes) {
      if (id === "label-content-name-mismatch" && (await page.evaluate(isNamedByItsText, target[0]))) continue;
      faults.push(`${id}: ${target} ${html} ${failureSummary}`);
    }
  }
  return faults;
}
