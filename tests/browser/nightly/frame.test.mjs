// The page stands there before its program has come, and nothing moves when the program takes over.

import assert from "node:assert/strict";
import { test } from "node:test";

import { launch } from "../lib/browser.mjs";
import { PATIENCE_MS } from "../lib/cluster.mjs";
import { serve } from "../lib/server.mjs";

// What a person may look at or point to meanwhile.
const PARTS = [
  ".toolbar",
  ".logo",
  ".page-name",
  ".rail",
  ".sheet",
  ".stage",
  ".ring",
  ".sentence",
  ".side, .phone-sheet",
  ".player",
];

/** The size for which www/index.html has the peers. In other windows the program places them anew. */
const DRAWN_FOR = 1280;

/** The edges of each of `parts` within the window: left, top, right, bottom. */
const places = (page, parts) =>
  page.evaluate((parts) => {
    const isVisible = ({ top, width }) => width > 0 && top < innerHeight;
    const edges = ({ left, top, right, bottom }) => [left, top, right, Math.min(bottom, innerHeight)];
    // In a wide font, a phone's buttons cut off the end of the name. Its letters must still stay.
    const box = (element) => {
      const contents = new Range();
      contents.selectNodeContents(element);
      return (element.matches(".page-name") ? contents : element).getBoundingClientRect();
    };
    const all = (part) =>
      [...document.querySelectorAll(part)]
        .map(box)
        .filter(isVisible)
        .map(edges);
    return Object.fromEntries(parts.map((part) => [part, all(part)]));
  }, parts);

/** The parts that are elsewhere than before, by a pixel or more, with both places. */
function moved(before, after) {
  const stays = (part) => {
    const [old, now] = [before[part].flat(), after[part].flat()];
    return old.length === now.length && old.every((edge, at) => Math.abs(edge - now[at]) < 1);
  };
  return Object.keys(before)
    .filter((part) => !stays(part))
    .map((part) => `${part}: from ${before[part].join(" and ")} to ${after[part].join(" and ")}`);
}

for (const [width, height] of [[1280, 720], [1000, 700], [375, 667]]) {
  for (const locale of ["en", "zh-CN"]) {
    test(`nothing moves when the program takes over, ${width} × ${height}, ${locale}`, async (t) => {
      const browser = await launch(t, { viewport: { width, height }, locale });
      let arrive;
      const arrived = new Promise((resolve) => (arrive = resolve));
      await browser.context.route("**/*.wasm", async (route) => {
        await arrived;
        await route.continue();
      });
      const page = await browser.context.newPage();
      await page.goto(`${await serve(t)}?paused=1`, { waitUntil: "domcontentloaded" });
      await page.getByRole("progressbar").waitFor();
      const parts = width === DRAWN_FOR ? [...PARTS, ".ring .peer .body"] : PARTS;
      const before = await places(page, parts);
      assert.equal(before[".ring"].length, 1, "there is something to see");
      arrive();
      await page.waitForFunction(() => window.raft !== undefined, null, { timeout: PATIENCE_MS });
      assert.equal(await page.getByRole("progressbar").count(), 0);
      // The ring learns its size in its first frame, before that is painted.
      await page.evaluate(() => new Promise((resolve) => requestAnimationFrame(() => setTimeout(resolve))));
      assert.deepEqual(moved(before, await places(page, parts)), []);
    });
  }
}
