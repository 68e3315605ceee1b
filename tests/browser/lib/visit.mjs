// A random visit, held against a model of the writes that the page has acknowledged as saved.

import assert from "node:assert/strict";

import { state, until } from "./cluster.mjs";
import { Random } from "./random.mjs";
import { memoryOnly } from "./saved.mjs";
import { breakDatabase } from "./store.mjs";
import { drawn } from "./views.mjs";

/** Presses a button without Playwright's checks of the layout, which take most of a step's time. */
const press = (page, name) => page.getByRole("button", { name }).first().dispatchEvent("click");
const enter = (page, hash) => page.evaluate((hash) => void (location.hash = hash), hash);

export const returnButton = (page) => page.locator(".parked").getByRole("button", { name: /return/ });

/** Calls `raft.put`, `raft.get` or `raft.scan`, and steps the paused run until it resolves. */
export const request = (page, call, ...values) =>
  page.evaluate(async ([call, values]) => {
    let result;
    window.raft[call](...values).then((it) => (result = it));
    await Promise.resolve();
    while (result === undefined) {
      window.raft.step(200);
      await new Promise((next) => setTimeout(next));
    }
    return result;
  }, [call, values]);

/** Reload and Forward need the view's address, which follows when its run has reached its moment. */
export async function arrive(page, shown) {
  await page.locator(shown).first().waitFor();
  await page.waitForURL(/#1|logs=|write=|recording=/);
}

/** How each other view is opened, and an element that shows that it is there. */
export const TRIPS = {
  lesson: [(page) => page.keyboard.press("l"), ".in-lesson"],
  puzzle: [(page) => enter(page, "tab=puzzles").then(() => press(page, /Three elections/i)), ".puzzle"],
  whatIf: [(page) => press(page, /^What if/), ".what-if .log-row"],
  editor: [(page) => enter(page, "write=1"), ".writing"],
  recording: [(page) => enter(page, "recording=example"), ".run.recorded"],
  scenario: [(page) => page.evaluate(() => window.raft.open({ scenario: { version: 1, seed: 99, peers: 3 } })), ".run[title='seed 99']"],
};

export class Visit {
  /** What has been done, for the message of a failure. */
  steps = [];
  /** The model: each write of the saved run, with the time of its acknowledgement. */
  writes = [];

  constructor(page, seed) {
    Object.assign(this, { page, random: new Random(seed) });
  }

  choose(...names) {
    this.steps.push(this.random.pick(names));
    return this.steps.at(-1);
  }

  /** Each step begins and ends in the present of the saved run. */
  async step() {
    await this[this.choose("write", "trip", "trip", "branch", "branch", "readPast", "reload", "failToSave")]();
    await until(this.page, ({ saved }) => saved);
    await this.page.evaluate(() => window.raft.pause());
    await this.assertKeys(this.writes);
  }

  async assertKeys(writes) {
    const { pairs } = await request(this.page, "scan");
    assert.deepEqual(pairs.map(([key]) => key), writes.map(({ key }) => key).sort());
  }

  async write(writes = this.writes) {
    // Let the time of the last acknowledgement pass, so that this write is not part of that moment.
    await this.page.evaluate(() => window.raft.step(50));
    const key = `k${this.steps.push("put")}`;
    assert.equal(await request(this.page, "put", key, "v"), "ok");
    const { saved, now_us: atUs } = await state(this.page);
    assert.equal(saved, writes === this.writes);
    writes.push({ key, atUs });
  }

  /** Writes until the saving ends. No write may be acknowledged that the reload then lacks. */
  async failToSave(fault = this.choose("quota", "abort")) {
    // When this is saved, no transaction is left that could fail before the next write is sent.
    await this.write();
    if (fault !== "size") await this.page.evaluate(breakDatabase, fault);
    // The state decides, because a busy page draws its label later.
    while ((await state(this.page)).saved) {
      const key = `k${this.steps.push("put")}`;
      const result = await request(this.page, "put", key, "v".repeat(fault === "size" ? 65_536 : 1));
      if (result === "ok") this.writes.push({ key });
      else assert.equal(result, "unknown");
    }
    await memoryOnly(this.page).waitFor();
    await this.reload();
  }

  async reload() {
    await this.page.reload();
    await this.page.waitForFunction(() => window.raft !== undefined);
    for (const write of this.writes) write.atUs = undefined;
  }

  digest() {
    return this.page.evaluate(() => window.raft.digest());
  }

  /** Goes to a moment that has saved writes before and after it. Returns those before it. */
  async goToPast() {
    await this.write();
    const last = this.random.pick(this.writes.filter(({ atUs }) => atUs));
    await this.write();
    const present = await this.digest();
    await this.page.evaluate((at) => window.raft.goTo(at), last.atUs);
    return { present, writes: this.writes.slice(0, this.writes.indexOf(last) + 1) };
  }

  async readPast() {
    const { present, writes } = await this.goToPast();
    await this.assertKeys(writes);
    await this.page.evaluate(() => window.raft.goTo(window.raft.state().head_us));
    await this.assertReturned(present);
  }

  async branch() {
    const { present, writes } = await this.goToPast();
    const command = this.random.pick(["heal", { campaign: { peer: 2 } }]);
    await this.page.evaluate((command) => (window.raft.apply(command), window.raft.step(500)), command);
    await this.write(writes);
    const end = this.choose("keep", "reload", "trip", "leave", "leave");
    if (end === "keep") {
      await press(this.page, "Keep this");
      await until(this.page, ({ saved }) => saved);
      this.writes = writes;
      if (this.choose("reload", "stay") === "reload") await this.reload();
    } else if (end === "reload") {
      await this.reload();
    } else if (end === "trip") {
      const branch = await this.digest();
      const [start, shown] = TRIPS[this.choose("lesson", "whatIf", "scenario")];
      await start(this.page);
      await arrive(this.page, shown);
      const isBack = this.choose("back", "return") === "back";
      await (isBack ? this.page.goBack() : returnButton(this.page).dispatchEvent("click"));
      await this.page.locator(".parked .main").waitFor();
      assert.equal(await this.digest(), branch);
      await returnButton(this.page).dispatchEvent("click");
      await this.assertReturned(present);
    } else {
      await this.leave(present, ".parked .main");
    }
  }

  async trip() {
    const present = await this.digest();
    const name = this.choose(...Object.keys(TRIPS));
    const [start, shown] = TRIPS[name];
    await start(this.page);
    await arrive(this.page, shown);
    if (name === "scenario") await this.write([]);
    if (this.choose("reload", "leave", "leave") === "leave") return this.leave(present, shown);
    await this.reload();
    await this.page.locator(shown).first().waitFor();
    await this.page.goBack();
    await this.page.locator(shown).first().waitFor({ state: "detached" });
  }

  /** Returns to the saved run, and perhaps visits the other view again through the history. */
  async leave(present, shown) {
    const isBack = this.choose("back", "return") === "back";
    await (isBack ? this.page.goBack() : returnButton(this.page).dispatchEvent("click"));
    await this.assertReturned(present);
    if (this.choose("again", "stay") === "stay") return;
    await (isBack ? this.page.goForward() : this.page.goBack());
    await this.page.locator(shown).first().waitFor();
    await this.leave(present, shown);
  }

  async assertReturned(present) {
    await this.page.locator(".parked").waitFor({ state: "detached" });
    await drawn(this.page);
    const { saved, running } = await state(this.page);
    assert.deepEqual({ saved, running, digest: await this.digest() }, { saved: true, running: false, digest: present });
  }
}
