// The search box of the manual: its results and its keys.

import { WORD, createIndex, search, stems, unknownWords } from "./ranking.js";
import { loadSections } from "./sections.js";

/** @import { IndexedSection } from "./ranking.js" */
/** @import { Section } from "./sections.js" */

/** The characters of an excerpt, and how many of them may stand before the first match. */
const EXCERPT_LENGTH = 160;
const EXCERPT_LEAD = 50;
const UNKNOWN_WORDS_MAX = 4;

const box = /** @type {HTMLElement} */ (document.querySelector(".search"));
const input = /** @type {HTMLInputElement} */ (box.querySelector("input"));
const results = /** @type {HTMLElement} */ (box.querySelector(".results"));
const [status, list] = results.children;

const isChinese = document.documentElement.lang.startsWith("zh");
const TEXTS = isChinese
  ? {
      loading: "正在搜索…",
      found: "结果：",
      unknown: "。手册中没有：",
      none: "没有找到。只有部分页面译成了中文，请换个词，或改用英文搜索，例如 editor、draft。",
      failed: "无法加载手册。按回车键重试。",
    }
  : {
      loading: "Searching…",
      found: "Results: ",
      unknown: ". Not in the manual: ",
      none: "Nothing found. Try other words.",
      failed: "The manual could not be loaded. Press Enter to try again.",
    };

/** @type {Map<string, Promise<IndexedSection[]>>} */
const indexes = new Map();

/**
 * Loads the index of the query's language once. Resolves to null if that fails.
 * @param {string} query
 */
async function indexFor(query) {
  const contents = isChinese || /\p{Script=Han}/u.test(query) ? "contents.zh.html" : "contents.html";
  const index = indexes.get(contents) ?? loadSections(contents).then(createIndex);
  indexes.set(contents, index);
  try {
    return await index;
  } catch {
    indexes.delete(contents);
    return null;
  }
}

async function showResults() {
  const query = input.value;
  results.hidden = query.trim() === "";
  list.replaceChildren();
  if (results.hidden) return;
  status.textContent = TEXTS.loading;
  const index = await indexFor(query);
  if (query !== input.value) return;
  const found = index ? search(index, query) : [];
  list.replaceChildren(...found.map(({ section, block }) => resultItem(section, excerpt(block, query))));
  if (!index || found.length === 0) {
    status.textContent = index ? TEXTS.none : TEXTS.failed;
    return;
  }
  // The results may rest on the least important words of the query alone.
  const unknown = unknownWords(index, query).slice(0, UNKNOWN_WORDS_MAX).join(", ");
  status.textContent = TEXTS.found + found.length + (unknown && TEXTS.unknown + unknown);
}

/**
 * @param {Section} section
 * @param {(Node | string)[]} text
 */
function resultItem({ address, page, heading }, text) {
  const link = element("a", element("strong", address.includes("#") ? `${page} › ${heading}` : heading), ...text);
  link.setAttribute("href", address);
  return element("li", link);
}

/**
 * The part of `block` around its first match, with the words of `query` marked.
 * @param {string} block
 * @param {string} query
 */
function excerpt(block, query) {
  const wanted = new Set(stems(query));
  /** @param {string} word */
  const isWanted = (word) => wanted.has(stems(word)[0]);
  const words = [...block.matchAll(WORD)];
  const first = words.find(([word]) => isWanted(word))?.index ?? 0;
  const earliest = Math.min(first - EXCERPT_LEAD, block.length - EXCERPT_LENGTH);
  const start = earliest > 0 ? words.find(({ index }) => index >= earliest)?.index : 0;
  const end = words.find(({ index }) => index > (start ?? 0) + EXCERPT_LENGTH)?.index;
  const text = `${start ? "…" : ""}${block.slice(start, end)}${end ? "…" : ""}`;
  const parts = text.split(new RegExp(`(${WORD.source})`, WORD.flags));
  return parts.map((part) => (isWanted(part) ? element("mark", part) : part));
}

/**
 * @param {string} tag
 * @param {(Node | string)[]} children
 */
function element(tag, ...children) {
  const created = document.createElement(tag);
  created.append(...children);
  return created;
}

/** @param {KeyboardEvent} event */
async function handleKey(event) {
  // An input method uses these keys to choose characters. Safari tells that only by the code 229.
  if (event.isComposing || event.keyCode === 229) return;
  if (event.key === "Escape") {
    input.focus();
    results.hidden = true;
  } else if (event.key === "Enter" && event.target === input) {
    await showResults();
    list.querySelector("a")?.click();
  } else if (event.key === "ArrowDown" || event.key === "ArrowUp") {
    event.preventDefault();
    const stops = [input, ...list.querySelectorAll("a")];
    const at = stops.findIndex((stop) => stop === event.target);
    stops[at + (event.key === "ArrowDown" ? 1 : -1)]?.focus();
  }
}

input.addEventListener("input", showResults);
input.addEventListener("focus", showResults);
box.addEventListener("keydown", handleKey);
list.addEventListener("click", () => (results.hidden = true));
for (const type of ["pointerdown", "focusin"]) {
  document.addEventListener(type, (event) => {
    if (!event.composedPath().includes(box)) results.hidden = true;
  });
}
document.addEventListener("keydown", (event) => {
  if (event.key !== "/" || event.target === input || event.ctrlKey || event.metaKey) return;
  event.preventDefault();
  input.focus();
  input.select();
});
// The reader may have typed before this script arrived.
if (document.activeElement === input) showResults();
