// The Store tool, and data such as people put into it.

import { state } from "./cluster.mjs";

export const REAL_PAIRS = [
  ["user:1001", '{"name":"Ada","city":"London","languages":["English","French"]}'],
  ["session:9f86d081884c7d659a2feaa0c55ad015a3bf4f1b2b0b822cd15d6c15", "x".repeat(200)],
  ["🙂", "👩‍👩‍👧 🇸🇪 two\nlines"],
  ["城市:杭州:西湖区", "上有天堂，下有苏杭。欲把西湖比西子，淡妆浓抹总相宜。"],
];

export const user = (n) => [`user:${n}`, JSON.stringify({ name: `User ${n}`, city: ["杭州", "Lund", "São Paulo"][n % 3] })];
export const users = (count) => Array.from({ length: count }, (_, n) => user(n));
export const putLines = (pairs) => pairs.map(([key, value]) => `put ${key} ${value}\n`).join("");

export const prompt = (page) => page.locator(".console").getByRole("textbox");
export const latest = (page) => page.locator(".said li").last();
export const row = (page, key) => page.locator(".keys-table tbody").filter({ has: page.getByRole("button", { name: key, exact: true }) });

/** Pastes into the console and presses Enter. The browser must have the permissions of `CLIPBOARD`. */
export async function paste(page, text) {
  await page.evaluate((text) => navigator.clipboard.writeText(text), text);
  await prompt(page).press("ControlOrMeta+v");
  await page.keyboard.press("Enter");
}
export const CLIPBOARD = { permissions: ["clipboard-read", "clipboard-write"] };

/** The keys of the peer that has applied most. */
export async function stored(page) {
  const { peers } = await state(page);
  return new Map(peers.sort((a, b) => b.applied - a.applied)[0].keys);
}

/** Writes many keys at once, without the console. */
export const fill = (page, pairs) =>
  page.evaluate((pairs) => {
    for (let at = 0; at < pairs.length; at += 16) {
      const ops = pairs.slice(at, at + 16).map(([key, value]) => ({ put: { key, value } }));
      window.raft.apply({ request: { op: { batch: { ops } } } });
      window.raft.step(100);
    }
    window.raft.step(1000);
  }, pairs);

/** Runs in the page: the next transactions fail in this way. */
export function breakDatabase(fault) {
  const put = IDBObjectStore.prototype.put;
  IDBObjectStore.prototype.put = function (...values) {
    if (fault === "quota") throw new DOMException("full", "QuotaExceededError");
    const request = put.apply(this, values);
    request.addEventListener("success", () => this.transaction.abort());
    return request;
  };
}
