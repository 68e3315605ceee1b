// Homework: a puzzle is handed out and solved, and the results are checked.

import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import { test } from "node:test";
import { crc32, deflateRawSync, inflateRawSync } from "node:zlib";

import { axeFaults, installAxe } from "./lib/axe.mjs";
import { launch } from "./lib/browser.mjs";
import { open, until } from "./lib/cluster.mjs";
import { button, press } from "./lib/lessons.mjs";
import { panel, selectPeer, tool } from "./lib/page.mjs";
import { serve } from "./lib/server.mjs";

const sees = (page, text) => panel(page).getByText(text).first().waitFor({ timeout: 60_000 });

async function crash(page, peer) {
  await selectPeer(page, peer);
  await press(page, `Crash peer ${peer}`);
}

/** The same result under another name. */
function renamed(link, name) {
  const [address, fragment] = link.split("#");
  const run = JSON.parse(inflateRawSync(Buffer.from(fragment.slice(1), "base64url").subarray(4)).toString());
  const deflated = deflateRawSync(JSON.stringify({ ...run, view: { ...run.view, name } }));
  const checksum = Buffer.alloc(4);
  checksum.writeUInt32BE(crc32(deflated));
  return `${address}#${fragment[0]}${Buffer.concat([checksum, deflated]).toString("base64url")}`;
}

test("a puzzle is solved and handed in, and 200 results become a table and a file", async (t) => {
  const browser = await launch(t);
  const url = await serve(t);
  await browser.context.grantPermissions(["clipboard-read", "clipboard-write"]);
  const page = await open(browser, url, "?puzzle=small-circle");
  assert.doesNotMatch(await (await tool(page, "Invariants")).innerText(), /heartbeat commits|inject(ed| a) bug/i);
  await press(page, "Back to the puzzle");
  await press(page, "Show a hint");
  for (const peer of [3, 4, 5, 2]) await crash(page, peer);
  await press(page, "Undo");
  await until(page, ({ peers }) => peers[1].up && !peers[4].up);
  // The browser keeps the moves, so the address of the puzzle leads back to them.
  await page.goto(`${url}?puzzle=small-circle`);
  await sees(page, "Crash peer 5");
  await press(page, "Write to peer 1");
  await page.getByRole("button", { name: /^Paused/ }).click();
  await sees(page, "What is the bug?");
  await page.keyboard.press("a");
  await sees(page, /Not A: .*no invariant/);
  await press(page, "Watch that run");
  await until(page, ({ violation }) => !violation);
  await press(page, "Back to my run");
  await press(page, "A heartbeat makes a follower commit all that it has.");
  await sees(page, "Solved, in 4 moves.");
  await page.getByLabel("Name or student number").fill("=<b>Ada</b>");
  await press(page, "Copy my result");
  await sees(page, "Copied");
  const link = await page.evaluate(() => navigator.clipboard.readText());

  const teacher = await open(browser, url, "?memory=1&paused=1");
  await tool(teacher, "Lessons");
  await press(teacher, "Check results");
  const links = [link, ...Array.from({ length: 198 }, (_, at) => renamed(link, `Student ${at}`)), link.slice(0, -10)];
  await teacher.getByLabel("Paste links").fill(links.join(" "));
  await teacher.getByText("199 of 199 solved").waitFor({ timeout: 180_000 });
  await teacher.getByRole("row", { name: /Result 200.*cut short/ }).waitFor();
  const [download] = await Promise.all([teacher.waitForEvent("download"), press(teacher, "Save as CSV")]);
  const lines = readFileSync(await download.path(), "utf8").split("\r\n");
  assert.equal(lines[1], "'=<b>Ada</b>,2: A small circle,Solved,2,1,4,Student 0,1,");
  await button(teacher, "=<b>Ada</b>").first().press("Enter");
  await sees(teacher, "Solved, in 4 moves.");
  await installAxe(teacher);
  assert.deepEqual(await axeFaults(teacher), []);
  await press(teacher, "Back");
  await press(teacher, "Check results");
  await teacher.getByText("199 of 199 solved").waitFor();
  assert.deepEqual(browser.errors, []);
});

test("a puzzle refuses a fault that breaks even a correct Raft", async (t) => {
  const browser = await launch(t);
  const page = await open(browser, await serve(t), "?puzzle=newcomer");
  await crash(page, 2);
  await selectPeer(page, 2);
  await press(page, "Disk");
  assert.equal(await button(page, "Wipe the disk").count(), 0);
  await page.evaluate(() => window.raft.apply({ disk: { peer: 2, fault: "wipe" } }));
  await page.getByText(/no fault .*correct Raft/).waitFor();
  await press(page, "Back to the puzzle");
  assert.equal(await page.locator(".moves li").count(), 1);
  await press(page, "Leave the puzzle");
  await until(page, ({ saved }) => saved);
  assert.deepEqual(browser.errors, []);
});
