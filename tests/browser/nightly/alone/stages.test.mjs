// How long a learner with a correct Raft waits for the checks of "Write your Raft".

import assert from "node:assert/strict";
import { test } from "node:test";

import { launch } from "../../lib/browser.mjs";
import { open } from "../../lib/cluster.mjs";
import { runChecks, write } from "../../lib/code-editor.mjs";
import { solutionOf } from "../../lib/jobs.mjs";
import { serve } from "../../lib/server.mjs";

const STAGES = 11;
/** From this stage on, the last check has random runs. */
const FIRST_RANDOM = 6;

/** Presses "Run checks". Returns the seconds until `count` rows have a result, and how many have passed. */
const timeOfChecks = (page, count) =>
  page.getByRole("button", { name: "Run checks" }).evaluate(async (button, count) => {
    const rows = (status) => document.querySelectorAll(`.check-list .standing${status}`).length;
    const began = performance.now();
    button.click();
    await new Promise((resolve) => {
      const observer = new MutationObserver(() => rows(":not(.open, .running)") >= count && resolve(observer.disconnect()));
      observer.observe(document.querySelector(".checks"), { subtree: true, attributes: true });
    });
    return { seconds: (performance.now() - began) / 1000, passed: rows(".passed") };
  }, count);

/** A learner reads the task first. The workers start meanwhile, and answer only after that. */
async function workersAreReady(page) {
  const wanted = await page.evaluate(() => Math.min(navigator.hardwareConcurrency, 4));
  for (let ready = 0; ready < wanted; ) {
    const answers = await Promise.allSettled(page.workers().map((worker) => worker.evaluate(() => true)));
    ready = answers.filter(({ status }) => status === "fulfilled").length;
    await page.evaluate(() => new Promise(requestAnimationFrame));
  }
}

test("the directed checks of each stage, and all checks of all stages", async (t) => {
  const browser = await launch(t);
  const page = await open(browser, await serve(t), "#write=1");
  await write(page, solutionOf(STAGES));
  const times = [];
  for (let stage = 1; stage <= STAGES; stage++) {
    await page.locator(".stages button").nth(stage - 1).click();
    await page.locator(".checks h2").getByText(`Stage ${stage}:`).waitFor();
    await workersAreReady(page);
    const directed = (await page.locator(".check-list li").count()) - Number(stage >= FIRST_RANDOM);
    const { seconds, passed } = await timeOfChecks(page, directed);
    assert.ok(passed >= directed, `stage ${stage}: ${passed} of ${directed}`);
    times.push(seconds.toFixed(1));
  }
  t.diagnostic(`directed checks of stages 1 to ${STAGES}: ${times.join(", ")} s; the goal is about 1 s each`);

  await page.locator(".stages button").first().click();
  await page.locator(".stages button").last().click();
  const began = performance.now();
  await runChecks(page);
  t.diagnostic(`all checks of all stages: ${((performance.now() - began) / 1000).toFixed(0)} s`);
  await page.getByText(`Stages 1 to ${STAGES} passed.`).waitFor();
  assert.deepEqual(browser.errors, []);
});
