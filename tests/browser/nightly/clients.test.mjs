// What clients see: the console, the keys of the store, workloads, and the one order that explains all
// answers.

import assert from "node:assert/strict";
import { test } from "node:test";

import { launch } from "../lib/browser.mjs";
import { PATIENCE_MS, assertSound, leader, open, state, until, values } from "../lib/cluster.mjs";
import { QUIET, panel, tool } from "../lib/page.mjs";
import { serve } from "../lib/server.mjs";

/** The page with a leader, and one of its tools in sight. */
async function start(t, name, options = { viewport: { width: 1440, height: 1000 } }) {
  const browser = await launch(t, options);
  const page = await open(browser, await serve(t), `?seed=7&memory=1&speed=4&${QUIET}`);
  await tool(page, name);
  await leader(page);
  return { browser, page };
}

/** Types a command into the console and sends it, as a person would. */
async function ask(page, line) {
  await page.getByRole("textbox", { name: "Command" }).fill(line);
  await page.keyboard.press("Enter");
}

async function fromMenu(page, name) {
  await page.locator(".store-menu summary").click();
  await panel(page).getByRole("button", { name }).click();
}

const requests = (page) => page.getByRole("list", { name: "Requests" });
const latest = (page) => requests(page).getByRole("listitem").last();

test("cas writes only if the key holds what is expected, and says what it holds", async (t) => {
  const { browser, page } = await start(t, "Store");
  await ask(page, "cas n - 1");
  await latest(page).getByText("swapped", { exact: true }).waitFor({ timeout: PATIENCE_MS });
  await until(page, ({ peers }) => peers.every(({ keys }) => keys.some(([key, value]) => key === "n" && value === "1")));
  await ask(page, "cas n 7 8");
  await latest(page).getByText("not swapped, it holds 1").waitFor({ timeout: PATIENCE_MS });
  assert.deepEqual(new Set(values(await state(page), "n")), new Set(["1"]));
  await assertSound(page, browser);
});

test("the console explains what it does not understand, and remembers lines", async (t) => {
  const { browser, page } = await start(t, "Store");
  const command = page.getByRole("textbox", { name: "Command" });
  await ask(page, "incr x");
  const problem = panel(page).getByRole("alert");
  await problem.getByText(/no command.*“incr”/).waitFor();
  await command.fill("put x");
  assert.equal(await problem.count(), 0, "a new line is a new try");
  await page.keyboard.press("Enter");
  await problem.getByText(/put .*: put x 8/).waitFor();
  await ask(page, "batch put x 8; get x");
  await latest(page).getByText("OK; 8").waitFor({ timeout: PATIENCE_MS });
  await ask(page, "scan a z @1");
  await page.keyboard.press("ArrowUp");
  await page.keyboard.press("ArrowUp");
  assert.equal(await command.inputValue(), "batch put x 8; get x");
  await page.keyboard.press("ArrowDown");
  assert.equal(await command.inputValue(), "scan a z @1");
  await command.fill("");
  // An example is ready to be sent, with the word marked that people change.
  await panel(page).getByRole("button", { name: "put", exact: true }).click();
  await page.keyboard.type("9");
  assert.equal(await command.inputValue(), "put x 9");
  await assertSound(page, browser);
});

test("a request and its key are selected together wherever they are shown", async (t) => {
  const { browser, page } = await start(t, "Store");
  await page.evaluate(() => Promise.all([window.raft.put("a", "1"), window.raft.put("b", "2")]));
  const key = page.getByRole("table", { name: "Keys" }).getByRole("button", { name: "a", exact: true });
  await key.click();
  assert.equal(await key.getAttribute("aria-expanded"), "true");
  const put = requests(page).getByRole("button", { name: "put a 1" });
  await put.click();
  assert.equal(await put.getAttribute("aria-pressed"), "true");
  assert.equal(await key.getAttribute("aria-expanded"), "false");
  // The same request, among what clients saw.
  await panel(page).getByRole("button", { name: "What clients saw: linearizable" }).click();
  const seen = panel(page).getByRole("button", { name: "Client 0: put a 1, OK", pressed: true });
  await seen.waitFor();
  await panel(page).getByRole("heading", { name: "put a 1 → OK" }).waitFor();
  // What was selected in the store goes with it.
  const back = panel(page).getByRole("button", { name: "Back", exact: true });
  await back.click();
  await requests(page).waitFor();
  await back.click();
  await page.getByRole("heading", { name: "Try this" }).waitFor();
  await assertSound(page, browser);
});

test("a write that no majority has is told as a change to come", async (t) => {
  const { browser, page } = await start(t, "Store");
  const id = await leader(page);
  await page.evaluate(() => window.raft.put("x", "3"));
  await page.evaluate((id) => {
    window.raft.pause();
    window.raft.partition([[id]]);
    void window.raft.put("x", "7", id);
    for (let n = 0; n < 40; n += 1) window.raft.step();
  }, id);
  const row = page.getByRole("table", { name: "Keys" }).getByRole("row").filter({ hasText: "3 → 7" });
  await row.click();
  await page.locator(".holders > div", { hasText: "not applied yet" }).getByText(`Peer ${id}`, { exact: true }).waitFor();
  await assertSound(page, browser);
});

test("a workload runs, one order explains its answers, and it stops", async (t) => {
  const { browser, page } = await start(t, "Store");
  const choose = (name, label) => page.getByRole("combobox", { name, exact: true }).selectOption({ label });
  await fromMenu(page, "More clients");
  await choose("What they do", "increment one key (cas)");
  await choose("How often", "every 100 ms");
  // Longer than anybody looks on here.
  await choose("For how long", "10 min");
  await page.getByRole("button", { name: "Start workload" }).click();
  await page.getByRole("button", { name: "Stop: increment one key" }).waitFor();
  await panel(page).getByRole("button", { name: /What clients saw/ }).click();
  // On a busy machine the first verdict may be of hundreds.
  const verdict = page.getByText(/Linearizable: ([2-9]\d|\d{3,}) operations of 4 clients/);
  await verdict.waitFor({ timeout: PATIENCE_MS });
  await page.evaluate(() => window.raft.pause());
  const drawing = panel(page).getByRole("group", { name: "Requests" });
  await drawing.getByRole("button", { name: /^Client \d: cas counter .*swapped/ }).first().waitFor();
  await panel(page).getByText("One order explains").waitFor();
  const newest = await drawing.getByRole("button").last().getAttribute("aria-label");
  await panel(page).getByRole("button", { name: "Earlier requests" }).click();
  assert.equal(await drawing.getByRole("button", { name: newest, exact: true }).count(), 0);
  await panel(page).getByRole("button", { name: "Latest" }).click();
  await drawing.getByRole("button", { name: newest, exact: true }).first().waitFor();

  await panel(page).getByRole("button", { name: "Back", exact: true }).click();
  await fromMenu(page, "4 clients ask");
  await page.getByRole("button", { name: /^Stop: increment one key/ }).click();
  const { commands } = await page.evaluate(() => window.raft.scenario());
  assert.ok(commands.length > 20 && commands.every(({ command }) => command.request.client > 0));
  assert.equal(await page.getByRole("button", { name: /^Stop: / }).count(), 0);
  await assertSound(page, browser);
});

test("answers that no order explains are marked, and the page says why", async (t) => {
  const { browser, page } = await start(t, "Store");
  // Without sessions, a write that comes again later overwrites what came after it.
  await page.evaluate(() => {
    const { raft } = window;
    raft.pause();
    const delay = { min_us: 300_000, max_us: 500_000 };
    raft.apply({ clients: { fault: { replay: { permille: 1000, delay } } } });
    const ask = (op) => {
      raft.apply({ request: { op } });
      const end = raft.state().now_us + 180_000;
      while (raft.state().now_us < end) raft.step();
    };
    for (let n = 1; n <= 20; n += 1) {
      ask({ put: { key: "x", value: `${n}` } });
      ask({ get: { key: "x" } });
    }
  });
  await panel(page).getByRole("button", { name: "Not linearizable." }).click({ timeout: PATIENCE_MS });
  const why = panel(page).getByRole("alert");
  await why.getByText(/^Not linearizable: \d+ replies/).waitFor();
  await why.getByText(/Writes .*more than once/).waitFor();
  assert.ok((await panel(page).locator(".blamed").count()) >= 2);
  assert.equal(await panel(page).locator(".thread").count(), 0, "there is no order to draw");
  await assertSound(page, browser);
});

test("on a phone a request is sent, a workload started, and nothing is wider than the screen", async (t) => {
  const { browser, page } = await start(t, "Store", { viewport: { width: 375, height: 812 } });
  await panel(page).getByRole("button", { name: "put", exact: true }).click();
  await panel(page).getByRole("button", { name: "Send", exact: true }).click();
  await latest(page).getByText("OK", { exact: true }).waitFor({ timeout: PATIENCE_MS });
  await fromMenu(page, "More clients");
  await page.getByRole("button", { name: "Start workload" }).click();
  await page.getByRole("button", { name: /^Stop: / }).waitFor();
  const wide = () => page.evaluate(() => {
    const panel = document.getElementById("sheet-body");
    return [panel.scrollWidth - panel.clientWidth, document.documentElement.scrollWidth - innerWidth];
  });
  assert.ok((await wide()).every((by) => by <= 0), `${await wide()}`);
  await panel(page).getByRole("button", { name: /What clients saw/ }).click();
  assert.ok((await wide()).every((by) => by <= 0), `${await wide()}`);
  await assertSound(page, browser);
});
