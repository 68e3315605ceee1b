// A random visit that makes work of each kind in two tabs, and presses whatever the page offers.
//
// Unlike the visit of `visit.mjs` it has no model of the page, only a ledger of markers. After each
// step every marker is still stored, unless the visitor has confirmed a question, or Undo brings it
// back. What the page hands out must hold the markers of that moment, and open in another profile.

import assert from "node:assert/strict";
import { readFile } from "node:fs/promises";
import { test } from "node:test";

import { launch } from "./browser.mjs";
import { PATIENCE_MS } from "./cluster.mjs";
import { codeBox } from "./code-editor.mjs";
import { DISK_FAULTS, applyAll } from "./disk-faults.mjs";
import { Ledger, markersIn, readStored } from "./ledger.mjs";
import { QUIET } from "./page.mjs";
import { Random } from "./random.mjs";
import { serve } from "./server.mjs";
import { VisitedTab, installVisitor } from "./visited-tab.mjs";

const STEPS = 24;
const PROFILE = { serviceWorkers: "block", reducedMotion: "reduce", locale: "en" };
const QUERY = `?${QUIET}&paused=1`;

/** The steps about each kind of work. A visit takes two kinds, so that its steps meet each other. */
const STEPS_OF_KIND = {
  cluster: ["saveKey", "saveKey", "changePast", "exportCluster"],
  lesson: ["writeLesson", "writeLesson", "writeLesson", "copyLesson"],
  code: ["writeCode", "writeCode", "copyCode"],
  puzzle: ["solvePuzzle", "typeName", "copyResult"],
  unsaved: ["leaveUnsentText", "leaveRunInMemory"],
};
const KINDS = ["cluster", "cluster", "lesson", "lesson", "code", "puzzle", "unsaved"];
const COMMON_STEPS = ["click", "click", "click", "click", "doubleClick", "doubleClick", "shortcut", "switchTab", "switchTab", "switchTab", "reload"];
const SHORTCUTS = ["Escape", "Control+z", "Home", "End", "Shift+ArrowLeft", "Delete", "f", "c", "r", "k", "g", "l"];

const LESSON_FIELDS = ".lesson-editor :is(textarea, input:not([type]), input[type=text])";
const NAME_FIELD = "input[aria-label^='Name or student number']";

/**
 * Defines a test for each seed. They share one browser, and each has a profile of its own.
 *
 * @param {number[]} seeds
 */
export function testWorkVisits(seeds) {
  test("random visits with two tabs lose no work", async (t) => {
    const browser = (await launch(t)).context.browser();
    const url = await serve(t, { change: (path, answer) => ({ ...answer, headers: { "cache-control": "max-age=3600" } }) });
    for (const seed of seeds) {
      await t.test(`visit ${seed}`, async () => {
        const visit = new WorkVisit(browser, url, seed);
        try {
          await visit.run();
        } catch (cause) {
          throw new Error(`${cause.message}\nafter: ${visit.steps.join("; ")}`, { cause });
        } finally {
          await visit.close();
        }
      });
    }
  });
}

export class WorkVisit {
  /** What has been done, for the message of a failure. @type {string[]} */
  steps = [];
  ledger = new Ledger();
  /** The first tab is in front. @type {VisitedTab[]} */
  tabs = [];
  #profiles = [];
  #exceptions = [];
  /** @type {VisitedTab | undefined} */
  #reader;

  /**
   * @param {import("playwright-core").Browser} browser
   * @param {string} url
   * @param {number} seed
   */
  constructor(browser, url, seed) {
    Object.assign(this, { browser, url, seed, random: new Random(seed), disks: new Random(seed * 7919) });
    // The first numbers of neighbouring seeds are alike.
    for (let skipped = 0; skipped < 3; skipped += 1) this.random.fraction();
  }

  get tab() {
    return this.tabs[0];
  }

  async run() {
    const profile = await this.#newProfile();
    // The first page draws the cluster's seed from here.
    await profile.addInitScript((seed) => {
      if (location.href === "about:blank" || localStorage.length > 0) return;
      crypto.getRandomValues = (array) => (delete crypto.getRandomValues, array.fill(seed));
    }, this.seed);
    this.tabs.push(await this.#newTab(profile));
    const kinds = [this.random.pick(KINDS), this.random.pick(KINDS)];
    const ownSteps = kinds.flatMap((kind) => STEPS_OF_KIND[kind]);
    for (let step = 0; step < STEPS; step += 1) {
      const name = this.random.pick(this.random.pick([ownSteps, COMMON_STEPS]));
      this.steps.push(name);
      await this[name]();
      await this.tab.setPlaying(false);
      await this.#assertNothingLost();
      assert.deepEqual(this.#exceptions, []);
    }
    if (kinds.includes("cluster")) await this.#assertClusterOpens();
  }

  async close() {
    for (const profile of this.#profiles) await profile.close();
  }

  async #newProfile() {
    const profile = await this.browser.newContext(PROFILE);
    this.#profiles.push(profile);
    profile.on("weberror", (error) => this.#exceptions.push(error.error().stack));
    await profile.addInitScript(installVisitor);
    return profile;
  }

  async #newTab(profile) {
    const tab = new VisitedTab(await profile.newPage());
    await tab.load(this.url + QUERY);
    return tab;
  }

  /** @param {string} detail */
  #note(detail) {
    this.steps.push(`${this.steps.pop()} ${detail}`);
  }

  // The ledger

  #stored() {
    return readStored(this.tab.page);
  }

  async #missing() {
    return this.ledger.missingFrom(await this.#stored());
  }

  /** Waits until `holds` does, and returns false if it never does. */
  async #eventually(holds) {
    const end = performance.now() + PATIENCE_MS / 4;
    while (!(await holds())) {
      if (performance.now() > end) return false;
      await this.tab.settle();
    }
    return true;
  }

  async #assertNothingLost() {
    const missing = await this.#missing();
    if (missing.length === 0) return;
    const hasUndo = await this.#eventually(async () => (await this.#missing()).length === 0 || (await this.#undo()));
    assert.ok(hasUndo, `lost without an Undo: ${this.ledger.describe(missing)}`);
    const isBack = await this.#eventually(async () => (await this.#missing()).length === 0);
    assert.ok(isBack, `lost in spite of Undo: ${this.ledger.describe(await this.#missing())}`);
  }

  async #undo() {
    const isPressed = await this.tab.press(/^Undo$/, ".undo-notice");
    if (isPressed) this.#note("(Undo)");
    return isPressed;
  }

  /** @type {(marker: string, kind: string) => Promise<void>} */
  async #expectStored(marker, kind) {
    this.#note(marker);
    const isStored = async () => [...(await this.#stored()).values()].flat().includes(marker);
    assert.ok(await this.#eventually(isStored), `never stored: ${marker} (${kind})`);
    this.ledger.add(marker, kind);
  }

  /** Lets time run in half of the cases, so that the page draws while the visitor types. */
  async #perhapsPlay() {
    if (this.random.pick([true, false])) await this.tab.setPlaying(true);
  }

  // Steps that know nothing of the page

  async click(clicks = 1) {
    const all = await this.tab.listButtons();
    // Like a person, the visitor is drawn to what has just appeared. Each region is as likely as any other.
    const fresh = all.filter(({ isNew }) => isNew);
    const buttons = fresh.length > 0 ? this.random.pick([fresh, fresh, all]) : all;
    const region = this.random.pick([...new Set(buttons.map(({ region }) => region))]);
    const button = this.random.pick(buttons.filter((button) => button.region === region));
    if (!button || !(await this.tab.click(all.indexOf(button), clicks))) return;
    this.#note(`"${button.name.slice(0, 40)}"`);
    if (!button.confirms) return;
    await this.#eventually(async () => !(await this.tab.shows(".asks")));
    this.ledger.release(await this.#missing());
  }

  doubleClick() {
    return this.click(2);
  }

  async shortcut() {
    const key = this.random.pick(SHORTCUTS);
    this.#note(key);
    await this.tab.pressKey(key);
    // Where the page has no use for Ctrl+Z, the browser takes back typing. Its Redo is the way back.
    if (key === "Control+z" && (await this.#missing()).length > 0) await this.tab.pressKey("Control+Shift+z");
  }

  async switchTab() {
    if (this.tabs.length === 1) this.tabs.push(await this.#newTab(this.tab.page.context()));
    this.tabs.reverse();
    await this.tab.page.bringToFront();
    await this.tab.settle();
  }

  reload() {
    return this.tab.load();
  }

  // Clusters

  /** Leaves whatever covers the visitor's own run. */
  async #returnToOwnRun() {
    await this.tab.closeDialog();
    for (let views = 0; views < 3; views += 1) {
      if (!(await this.tab.press(/return/i, ".parked")) && !(await this.tab.press(/^Leave|^Close the (editor|recording)|^Back to the playground/))) break;
    }
  }

  #isSaved() {
    return this.tab.page.evaluate(() => window.raft.state().saved);
  }

  async #openSavedCluster() {
    await this.#returnToOwnRun();
    if (await this.#isSaved()) return true;
    if (!(await this.tab.shows(".notice"))) await this.tab.load(this.url + QUERY);
    if (await this.tab.press(/^Take over here/)) {
      this.#note("(Take over)");
      await this.#eventually(() => this.#isSaved());
    }
    return this.#isSaved();
  }

  async saveKey() {
    if (!(await this.#openSavedCluster())) return;
    await this.tab.page.evaluate(() => {
      window.raft.goTo(window.raft.state().head_us);
      window.raft.step(500);
    });
    const marker = this.ledger.newMarker();
    const [before, after] = await this.#diskFault();
    await applyAll(this.tab.page, before);
    if ((await this.tab.put(marker)) && (await this.#isSaved())) await this.#expectStored(marker, "key");
    await applyAll(this.tab.page, after);
  }

  /** In half of the cases, a fault of the first peer's disk. The other disks keep the markers. */
  async #diskFault() {
    const { peers, violation } = await this.tab.page.evaluate(() => window.raft.state());
    if (peers.length < 3 || violation || this.disks.pick([true, false])) return [[], []];
    const name = this.disks.pick(Object.keys(DISK_FAULTS));
    this.#note(`(${name})`);
    return DISK_FAULTS[name](1);
  }

  /** A marker in the database is lost, too, if its cluster does not start. */
  async #assertClusterOpens() {
    this.steps.push("a last reload");
    await this.saveKey();
    if (!(await this.#isSaved())) return;
    const look = () => this.tab.page.evaluate(() => window.raft.state());
    const before = await look();
    await this.tab.load(this.url + QUERY);
    assert.ok(await this.#openSavedCluster(), `the cluster does not open: ${(await look()).notices}`);
    await this.tab.page.evaluate(() => window.raft.step(1500));
    const { peers, violation } = await look();
    assert.ok(before.violation || !violation, `the reload has made up a violation: ${violation}`);
    const keysOf = (all) => JSON.stringify(all.map(({ keys }) => keys));
    this.#assertHolds("the reloaded cluster", keysOf(peers), markersIn(keysOf(before.peers.slice(1))));
  }

  /** Starts a branch before the last saved key, and clicks something. */
  async changePast() {
    if (!(await this.#openSavedCluster())) return;
    const before = await this.tab.page.evaluate(() => window.raft.state().head_us);
    await this.saveKey();
    await this.tab.listButtons();
    await this.tab.page.evaluate((at) => (window.raft.goTo(at), window.raft.heal(), window.raft.step(100)), before);
    await this.tab.settle();
    await this.click();
  }

  async exportCluster() {
    await this.tab.closeDialog();
    if (!(await this.tab.press(/^Clusters/)) || !(await this.tab.comesToShow("dialog li"))) return;
    const numbers = (await this.tab.listButtons()).flatMap(({ name }) => /^Rename, .* delete Cluster (\d+)$/.exec(name)?.[1] ?? []);
    const number = this.random.pick(numbers);
    if (!(await this.tab.press(new RegExp(`^Rename, .* delete Cluster ${number}$`)))) return;
    const expected = (await this.#stored()).get(number === "1" ? "raft-playground" : `raft-playground.${number - 1}`) ?? [];
    const [download] = await Promise.all([this.tab.page.waitForEvent("download"), this.tab.press(new RegExp(`^Export: Cluster ${number}$`))]);
    const buffer = await readFile(await download.path());
    this.#assertHolds(`the export of Cluster ${number}`, buffer.toString("latin1"), expected);
    if (expected.length === 0) return;
    const reader = await this.#openReader();
    await reader.press(/^Clusters/);
    await reader.page.locator("dialog input[type=file]").setInputFiles({ name: "cluster.raft", mimeType: "application/octet-stream", buffer });
    const holdsAll = (markers) => expected.every((marker) => markers.includes(marker));
    const isImported = async () => [...(await readStored(reader.page)).values()].some(holdsAll);
    assert.ok(await this.#eventually(isImported), `another profile cannot import Cluster ${number}`);
  }

  // What leaves the page

  /** @type {(what: string, text: string, expected: string[]) => void} */
  #assertHolds(what, text, expected) {
    const found = markersIn(text);
    const lacking = this.ledger.markers().filter((marker) => expected.includes(marker) && !found.includes(marker));
    assert.ok(lacking.length === 0, `${what} lacks ${this.ledger.describe(lacking)}`);
  }

  /** The page in another person's browser. */
  async #openReader(link = this.url + QUERY) {
    this.#reader ??= new VisitedTab(await (await this.#newProfile()).newPage());
    await this.#reader.page.goto("about:blank");
    await this.#reader.load(link);
    return this.#reader;
  }

  /** The link that a button copies. The page may refuse, as it does for a lesson without a text. */
  async #copy(name, within) {
    await this.tab.takeCopied();
    if (!(await this.tab.press(name, within))) return undefined;
    for (let tries = 0; tries < 5; tries += 1) {
      const [link] = await this.tab.takeCopied();
      if (link) return link;
      await this.tab.settle();
    }
    return undefined;
  }

  // Lessons

  async #openLessonEditor() {
    await this.tab.closeDialog();
    if (await this.tab.shows(".lesson-editor")) return true;
    await this.#returnToOwnRun();
    const begin = () => this.tab.press(/^(Write one of your own|Go on writing)/);
    if (!(await begin()) && (await this.tab.openTool("Lessons")) && (await this.tab.comesToShow("#tool li"))) await begin();
    return this.tab.comesToShow(".lesson-editor");
  }

  async writeLesson() {
    if (!(await this.#openLessonEditor())) return;
    await this.#assertNothingLost();
    await this.#perhapsPlay();
    const marker = this.ledger.newMarker();
    const field = await this.tab.type(LESSON_FIELDS, ` ${marker}`, this.random.fraction());
    if (field !== null) await this.#expectStored(marker, `lesson: ${field.slice(0, 30)}`);
  }

  async copyLesson() {
    if (!(await this.#openLessonEditor())) return;
    const expected = markersIn(await this.tab.typedText());
    const link = await this.#copy(/^Copy link to the lesson/);
    if (!link) return;
    this.#assertHolds("the link to the lesson", link, expected);
    assert.ok(await (await this.#openReader(link)).comesToShow(".in-lesson"), "another profile cannot open the lesson");
  }

  // Code

  async #openCode() {
    await this.tab.closeDialog();
    if (!(await this.tab.shows(".code-pane")) && !(await this.tab.openTool("Code"))) await this.tab.page.evaluate(() => void (location.hash = "write=1"));
    await codeBox(this.tab.page).waitFor();
  }

  async writeCode() {
    await this.#openCode();
    const marker = this.ledger.newMarker();
    await codeBox(this.tab.page).press("ControlOrMeta+Home");
    await this.tab.page.keyboard.insertText(`// ${marker}\n`);
    await this.#expectStored(marker, "code");
  }

  async copyCode() {
    await this.#openCode();
    const expected = markersIn(await codeBox(this.tab.page).innerText());
    const link = await this.#copy(/^Copy a link to my code/);
    if (!link || expected.length === 0) return;
    const { page } = await this.#openReader(link);
    await page.locator(".code-notices .linked").waitFor();
    this.#assertHolds("the link to the code", await codeBox(page).innerText(), expected);
  }

  // Puzzles

  /** @returns {Promise<boolean>} */
  async #openPuzzle() {
    await this.tab.closeDialog();
    if (!(await this.tab.shows(".puzzle"))) await this.tab.load(`${this.url}?puzzle=small-circle`);
    await this.tab.setPlaying(false);
    return this.tab.comesToShow(".puzzle");
  }

  /** The marker is the value of a write among the moves. Only a newer solution may replace it. */
  async solvePuzzle() {
    if (this.ledger.markers("solution").length > 0 || !(await this.#openPuzzle())) return;
    const marker = this.ledger.newMarker();
    await this.tab.page.evaluate((value) => {
      try {
        for (const peer of [3, 4, 5]) window.raft.apply({ crash: { peer } });
        window.raft.apply({ request: { op: { put: { key: "x", value } }, to: 1 } });
        window.raft.step(1500);
      } catch {
        // After random moves, or in another puzzle, these moves may be refused.
      }
    }, marker);
    await this.tab.settle();
    const isAnswered = await this.tab.press(/A heartbeat makes a follower commit all/);
    if (isAnswered && (await this.tab.comesToShow(NAME_FIELD))) await this.#expectStored(marker, "solution");
  }

  async typeName() {
    if (!(await this.#openPuzzle())) return;
    if (!(await this.tab.shows(NAME_FIELD))) await this.tab.press(/^Share$/);
    const marker = this.ledger.newMarker();
    if ((await this.tab.type(NAME_FIELD, marker)) !== null) await this.#expectStored(marker, "name");
  }

  async copyResult() {
    if (!(await this.tab.shows(NAME_FIELD))) await this.typeName();
    const expected = markersIn(await this.tab.typedText());
    const link = (await this.#copy(/^Copy my result/)) ?? (await this.#copy(/^Copy link/, `section:has(${NAME_FIELD})`));
    if (!link) return;
    this.#assertHolds("the link to the result", link, expected);
    assert.ok(await (await this.#openReader(link)).comesToShow(".puzzle"), "another profile cannot open the result");
  }

  // Work that is not stored. Each step looks at something else, comes back, and expects the marker.

  async #lookElsewhere() {
    const place = this.random.pick(["Code", "What if", "Faults", "Puzzles", "a lesson"]);
    this.#note(`(${place})`);
    await (place === "a lesson" ? this.tab.pressKey("l") : this.tab.openTool(place));
    await this.tab.settle();
    await this.#returnToOwnRun();
  }

  async leaveUnsentText() {
    await this.#returnToOwnRun();
    const openStore = async () => (await this.tab.shows("form.ask")) || ((await this.tab.openTool("Store")) && this.tab.comesToShow("form.ask"));
    if (!(await openStore())) return;
    const field = this.random.pick(["form.ask textarea", ".store-form textarea"]);
    if (!(await this.tab.shows(field))) await this.tab.press(/^Add key/);
    await this.#perhapsPlay();
    const marker = this.ledger.newMarker();
    if ((await this.tab.type(field, marker)) === null) return;
    await this.#lookElsewhere();
    await openStore();
    assert.ok(await this.#eventually(async () => (await this.tab.typedText()).includes(marker)), `lost: unsent text in ${field}`);
  }

  async leaveRunInMemory() {
    await this.#returnToOwnRun();
    await this.tab.page.evaluate((seed) => window.raft.open({ scenario: { version: 2, seed, peers: 3 } }), this.seed);
    await this.tab.page.evaluate(() => window.raft.step(1500));
    const marker = this.ledger.newMarker();
    if (!(await this.tab.put(marker))) return;
    await this.#lookElsewhere();
    const isShown = () => this.tab.page.evaluate((marker) => JSON.stringify(window.raft.state().peers).includes(marker), marker);
    assert.ok((await isShown()) || ((await this.#undo()) && (await this.#eventually(isShown))), "lost: a key of a run in memory");
  }
}
