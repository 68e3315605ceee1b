// A tab of a random visit. It finds its buttons inside the page, because Playwright's search by role
// and its checks of the layout would take most of a visit's time.

import { PATIENCE_MS } from "./cluster.mjs";

/** @typedef {import("playwright-core").Page} Page */

/**
 * @typedef {object} Button
 * @property {string} name
 * @property {string} region The part of the page that has it.
 * @property {boolean} isNew True if it was not there when the buttons were last listed.
 * @property {boolean} confirms True if it answers a question with yes.
 */

/** Runs in each page before its own scripts, and defines `window.visitor`. */
export function installVisitor() {
  if (location.href === "about:blank") return;
  const REGIONS = [".parked", ".undo-notice", ".notice", "dialog", ".menu", ".code-editor", ".lesson", "#tool", ".context", ".toolbar", "nav"];
  const QUESTIONS = ".confirm, .asks, .code-notices .stopped";
  const nameOf = (element) => (element.getAttribute("aria-label") ?? element.labels?.[0]?.textContent ?? element.textContent).trim();
  const usable = (selector) => [...(document.querySelector("dialog:modal") ?? document).querySelectorAll(selector)].filter((it) => !it.disabled);
  const frame = () => new Promise(requestAnimationFrame);
  let listed = [];
  let known = new Set();

  window.visitor = {
    /** What the page has put on the clipboard. */
    copied: [],
    shown: (selector) => usable(selector).filter((it) => it.checkVisibility()),
    /** Also finds a button in a closed menu. */
    named: (pattern, within) => usable(`${within} button`).find((it) => new RegExp(pattern).test(nameOf(it))),
    nameOf,
    async settle() {
      do await frame().then(frame);
      while (!window.raft || document.querySelector(".code-editor-status, .code-editor:empty"));
    },
    listButtons() {
      // The steps know the buttons by their English names.
      listed = this.shown("button, summary").filter((it) => !(it.closest(".menu") && nameOf(it) === "中文"));
      const before = known;
      known = new Set(listed.map(nameOf));
      return listed.map((it) => ({
        name: nameOf(it),
        region: REGIONS.find((region) => it.closest(region)) ?? "body",
        isNew: !before.has(nameOf(it)),
        confirms: it.closest(QUESTIONS) !== null && /^(Yes|Delete)/.test(nameOf(it)),
      }));
    },
    /** Where a pointer hits a listed button. Null if something covers it. */
    aimAt(at) {
      listed[at].scrollIntoView({ block: "nearest", inline: "nearest" });
      const { left, top, width, height } = listed[at].getBoundingClientRect();
      const point = [left + width / 2, top + height / 2];
      return listed[at].contains(document.elementFromPoint(...point)) ? point : null;
    },
  };
  navigator.clipboard.writeText = async (text) => void window.visitor.copied.push(text);
  // The code editor starts a worker for each core.
  Object.defineProperty(navigator, "hardwareConcurrency", { value: 1 });
}

/** How many frames a button or a view may take to appear, before a step does without it. */
const APPEAR_FRAMES = 30;

export class VisitedTab {
  /** @param {Page} page */
  constructor(page) {
    this.page = page;
    page.setDefaultTimeout(PATIENCE_MS);
    page.on("filechooser", () => {});
  }

  /** @param {string} [url] Without it, the tab reloads. */
  async load(url) {
    await (url ? this.page.goto(url) : this.page.reload());
    await this.settle();
    await this.page.evaluate(() => window.raftDeferredCode?.());
    await this.settle();
  }

  /** Waits until the page has drawn the result of the last action. */
  settle() {
    return this.page.evaluate(() => window.visitor.settle());
  }

  /** @param {boolean} plays */
  setPlaying(plays) {
    return this.page.evaluate((plays) => {
      try {
        window.raft[plays ? "play" : "pause"]();
      } catch {
        // A tab that watches another tab's cluster has no say in its time.
      }
    }, plays);
  }

  /** @param {string} selector */
  shows(selector) {
    return this.page.evaluate((selector) => window.visitor.shown(selector).length > 0, selector);
  }

  /** @param {string} selector */
  async comesToShow(selector) {
    for (let frames = 0; frames < APPEAR_FRAMES; frames += 2) {
      if (await this.shows(selector)) return true;
      await this.settle();
    }
    return false;
  }

  /**
   * Returns false if there is no such button.
   *
   * @param {RegExp} name
   * @param {string} [within] A selector.
   */
  press(name, within = "") {
    return this.page.evaluate(async ([name, within]) => {
      const button = window.visitor.named(name, within);
      button?.click();
      if (button) await window.visitor.settle();
      return button !== undefined;
    }, [name.source, within]);
  }

  /** @param {string} name A tool of the rail. */
  openTool(name) {
    return this.press(new RegExp(`^${name}$`), "nav[aria-label=Tools]");
  }

  /** @param {string} key */
  async pressKey(key) {
    await this.page.evaluate(() => document.activeElement?.blur());
    await this.page.keyboard.press(key);
    await this.settle();
  }

  async closeDialog() {
    if (await this.page.evaluate(() => document.querySelector("dialog:modal") !== null)) await this.pressKey("Escape");
  }

  /** @returns {Promise<Button[]>} */
  listButtons() {
    return this.page.evaluate(() => window.visitor.listButtons());
  }

  /**
   * Clicks with the mouse. The second click of two hits whatever the first has put there.
   *
   * @param {number} at An index into the last list of buttons.
   * @param {number} clicks
   */
  async click(at, clicks) {
    const point = await this.page.evaluate((at) => window.visitor.aimAt(at), at);
    if (!point) return false;
    await this.page.mouse.move(...point);
    for (let clickCount = 1; clickCount <= clicks; clickCount += 1) {
      await this.page.mouse.down({ clickCount });
      await this.page.mouse.up({ clickCount });
      await this.settle();
    }
    return true;
  }

  /**
   * Types at the end of a field. Returns its name, or null if no field has room.
   *
   * @param {string} selector
   * @param {string} text
   * @param {number} [fraction] Chooses among several fields.
   */
  async type(selector, text, fraction = 0) {
    const name = await this.page.evaluate(([selector, length, fraction]) => {
      const hasRoom = (it) => !it.readOnly && !(it.maxLength >= 0 && it.value.length + length > it.maxLength);
      const fields = window.visitor.shown(selector).filter(hasRoom);
      const field = fields[Math.floor(fraction * fields.length)];
      field?.focus();
      field?.setSelectionRange(field.value.length, field.value.length);
      return field ? window.visitor.nameOf(field) : null;
    }, [selector, text.length, fraction]);
    if (name === null) return null;
    // A frame between two parts shows whether drawing overwrites the field.
    for (const part of [text.slice(0, 2), text.slice(2)]) {
      await this.page.keyboard.insertText(part);
      await this.settle();
    }
    await this.page.evaluate(() => document.activeElement?.blur());
    return name;
  }

  /** The text of all shown fields. */
  typedText() {
    return this.page.evaluate(() => window.visitor.shown("input, textarea").map((it) => it.value).join(" "));
  }

  /**
   * Writes a key, and steps the run until the reply. Returns false if the cluster does not take it.
   *
   * @param {string} key
   */
  put(key) {
    return this.page.evaluate(async (key) => {
      let result;
      const fail = () => (result = "refused");
      Promise.resolve().then(() => window.raft.put(key, "v")).then((it) => (result = it), fail);
      for (let steps = 0; steps < 20 && result === undefined; steps += 1) {
        await Promise.resolve().then(() => window.raft.step(100)).catch(fail);
        await new Promise(requestAnimationFrame);
      }
      return result === "ok";
    }, key);
  }

  /** The texts that the page has copied since the last call. @returns {Promise<string[]>} */
  takeCopied() {
    return this.page.evaluate(() => window.visitor.copied.splice(0));
  }
}
