// Writes links to What if, each with the logs that the page shows: `DIST=page node samples-what-if.mjs <folder>`.
// A text that the page refuses is left out. See tests/samples/README.md.

import { writeFile } from "node:fs/promises";
import { join } from "node:path";
import { test } from "node:test";

import { launch } from "./lib/browser.mjs";
import { open } from "./lib/cluster.mjs";
import { serve } from "./lib/server.mjs";
import { answered, termsOf } from "./lib/what-if.mjs";

const TEXTS = [
  "S1: 1 2 4\nS2: 1 2 down\nS3: -",
  "A: [1][2][3][4]\nB: [1][2]\nC: [1]",
  "Node 1: 1 3 3\nNode 2: 1 3\nNode 3: 1 2\nleader: N1",
  "logs = [[1, 1, 2],\n        [1, 1],\n        [1]]",
];

test("the links are written", async (t) => {
  const [browser, url, links] = [await launch(t), await serve(t), []];
  for (const text of TEXTS) {
    const page = await open(browser, url, `?memory=1#logs=${encodeURIComponent(text)}`);
    await answered(page);
    if ((await page.locator("[aria-invalid]").count()) === 0) links.push({ fragment: new URL(page.url()).hash, logs: await termsOf(page) });
    await page.close();
  }
  await writeFile(join(process.argv[2], "what-if.json"), `${JSON.stringify(links)}\n`);
});
